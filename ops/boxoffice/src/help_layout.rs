//! Groups the commands and the flags of a concert in the help, and adds examples.

use clap::{Arg, Command};

/// Headings with their commands. A test checks that no command is missing.
const COMMAND_GROUPS: [(&str, &str); 4] = [
    ("Install", "plan init serve doctor edge keys certificate team token upgrade completions"),
    (
        "Sell",
        "concert seats codes draw order ticket invoice refund status dashboard quota channel mail \
         webhook trace people door shop",
    ),
    ("Recover", "alerts backup region arbiter verify"),
    ("Try", "up down load sandbox mail-viewer"),
];

/// Headings with the flags of `concert create` and `change`. All others stay below "Options".
const FLAG_GROUPS: [(&str, &str); 4] = [
    ("Options for dates", "opens closes starts ends doors-open time-zone"),
    (
        "Options for the crowd",
        "hold max-per-order max-per-person max-per-identity guests no-guests challenge \
         waitlist-factor shards",
    ),
    ("Options for a draw", "entry-opens entry-closes draw draw-at draw-wait draw-per save-card"),
    ("Options for a gate", "gate admit-per-min capacity"),
];

const EXAMPLES: &str = "
  boxoffice up                                       # a trial on this machine
  boxoffice init --example > boxoffice.toml          # edit it for a real installation
  boxoffice init boxoffice.toml
  boxoffice concert create spring --tier A=500@49.00EUR
  boxoffice ticket issue spring --tier A --paid-by cash --reason door --anytime
  boxoffice doctor                                   # names the fix for each failure
  boxoffice help concert create";

const CREATE_EXAMPLES: &str = "
  boxoffice concert create reading --tier A=80@0EUR
  boxoffice concert create spring --tier A=500@49.00EUR --tier guests=20@0EUR --hidden guests
  boxoffice concert create gala --tier A=900@120.00EUR --starts 2041-06-12T20:00+02:00";

const ISSUE_EXAMPLES: &str = "
  boxoffice ticket issue spring --tier guests --name 'Ann Lee' --reason press --anytime
  boxoffice ticket issue spring --tier A --quantity 2 --paid-by cash --reason door --anytime";

/// Changes only the help of `program`.
pub(crate) fn arrange(program: Command) -> Command {
    let style = *program.get_styles().get_header();
    let groups = COMMAND_GROUPS.map(|(heading, names)| {
        format!("{style}{heading}:{style:#}\n{}\n", list_commands(&program, names))
    });
    let template = format!(
        "{{about}}\n\n{{usage-heading}} {{usage}}\n\n{}{style}Options:{style:#}\n{{options}}\
         {{after-help}}",
        groups.concat()
    );

    add_examples(program.help_template(template), EXAMPLES)
        .mut_subcommand("concert", |concert| {
            concert
                .mut_subcommand("create", |it| add_examples(it.mut_args(group), CREATE_EXAMPLES))
                .mut_subcommand("change", |it| it.mut_args(group))
        })
        .mut_subcommand("ticket", |ticket| {
            ticket.mut_subcommand("issue", |it| add_examples(it, ISSUE_EXAMPLES))
        })
}

/// clap has one list of subcommands, so each group is rendered as the list of an empty command.
fn list_commands(program: &Command, names: &'static str) -> String {
    let commands = names.split(' ').filter_map(|name| {
        Some(Command::new(name).about(program.find_subcommand(name)?.get_about()?.clone()))
    });
    let list = Command::new("group").subcommands(commands).disable_help_subcommand(true);
    list.max_term_width(100).help_template("{subcommands}").render_help().ansi().to_string()
}

fn group(flag: Arg) -> Arg {
    let has_flag = |names: &str| names.split(' ').any(|name| flag.get_long() == Some(name));
    match FLAG_GROUPS.iter().find(|(_, names)| has_flag(names)) {
        Some((heading, _)) => flag.help_heading(*heading),
        None => flag,
    }
}

fn add_examples(command: Command, lines: &str) -> Command {
    let style = *command.get_styles().get_header();
    let before = command.get_after_help().map(|text| format!("{text}\n\n")).unwrap_or_default();
    command.after_help(format!("{before}{style}Examples:{style:#}{lines}"))
}
