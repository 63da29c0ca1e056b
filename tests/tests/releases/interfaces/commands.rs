//! `commands.txt`: commands, and after a colon their flags, arguments, values and variables.
//!
//! `--hold=` takes a value, `--curve=spike` takes this one, and `<1>` is the first argument.

use super::help_text::{CommandHelp, PROGRAMS, ask_for_help, current_programs};
use crate::intended_breaks::IntendedBreaks;
use crate::release::Release;
use std::collections::BTreeSet;
use std::path::Path;

fn entries_of(help: &CommandHelp) -> Vec<String> {
    let mut parts = Vec::new();
    for (index, argument) in help.arguments.iter().enumerate() {
        let mark = if argument.syntax.contains('<') { "=" } else { "" };
        let flags = argument.syntax.split([' ', ',', '[', '=', '.']);
        let flags = flags.filter(|word| word.starts_with('-'));
        let mut names: Vec<String> = flags.map(|flag| format!("{flag}{mark}")).collect();
        if names.is_empty() {
            // Positional arguments come first.
            names.push(format!("<{}>=", index + 1));
        }
        for name in names {
            parts.extend(argument.possible_values().iter().map(|value| format!("{name}{value}")));
            parts.push(name);
        }
        parts.extend(argument.note("env").map(|name| format!("${}", name.trim_end_matches('='))));
    }
    let variables = help.epilogue.split_whitespace().filter(|word| word.starts_with("BOXOFFICE_"));
    parts.extend(variables.map(|name| format!("${name}")));

    let parts = parts.iter().map(|part| format!("{}: {part}", help.command));
    parts.chain([help.command.clone()]).collect()
}

fn entries_below(programs: &Path, command: &str) -> Vec<String> {
    CommandHelp::read_all(programs, command).iter().flat_map(entries_of).collect()
}

pub(super) fn entries(programs: &Path) -> BTreeSet<String> {
    PROGRAMS
        .iter()
        .chain(&["boxoffice"])
        .flat_map(|program| entries_below(programs, program))
        .collect()
}

/// Whether a command accepts a flag or value. The help does not show those that are aliases.
fn accepts(programs: &Path, command: &str, part: &str) -> bool {
    let ask = |word: &str| ask_for_help(programs, &format!("{command} {word}"));
    match part.split_once('=') {
        Some(("<1>", value)) => !value.is_empty() && ask(value).status.success(),
        _ if !part.starts_with('-') => false,
        Some((flag, "")) => ask(flag).stderr.starts_with(b"error: a value is required"),
        _ => ask(part).status.success(),
    }
}

#[test]
fn released_commands_and_flags_exist() {
    let programs = current_programs();
    let mut today = entries(&programs);
    let breaks = IntendedBreaks::read();
    let release = Release::last();
    for entry in release.list("commands.txt") {
        match entry.split_once(": ") {
            _ if today.contains(&entry) => {}
            // A removed name may stay hidden, for an error that says what to type.
            _ if breaks.find("commands.txt", &entry).is_some() => {}
            None => today.extend(entries_below(&programs, &entry)),
            Some((command, part)) if accepts(&programs, command, part) => today.extend([entry]),
            Some(_) => {}
        }
    }
    let advice = "Keep these commands and flags, or accept the old names with clap's `alias`.";
    release.assert_kept("commands.txt", &today, advice);
}

#[test]
fn the_search_for_aliases_accepts_only_what_a_program_knows() {
    let programs = current_programs();
    for part in ["--check", "--roles=", "--roles=intake"] {
        assert!(accepts(&programs, "region-node", part), "{part}");
    }
    for part in ["--gone", "--gone=", "--check=", "--roles", "--roles=gone", "<1>=", "$GONE"] {
        assert!(!accepts(&programs, "region-node", part), "{part}");
    }
    assert!(!accepts(&programs, "ops bench", "<1>=gone"));
    assert!(accepts(&programs, "ops bench", "<1>=poll"));
    assert!(entries_below(&programs, "ops concert gone").is_empty());
}
