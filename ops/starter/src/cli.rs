//! The start of `cargo ops`: runs this crate's commands, and passes all else to the program `ops`.

use crate::build_profile::BuildProfile;
use crate::{down, mail_viewer, sandbox, up};
use clap::Parser;
use cluster::command_run::{block_on, finish};
use cluster::home::ClusterHome;
use cluster::{CommandContext, output};
use std::path::PathBuf;
use std::process::ExitCode;

/// The options of every command.
#[derive(Debug, clap::Args)]
#[command(about = None, long_about = None)]
pub struct GlobalOptions {
    /// Print the result as JSON; messages go to standard error
    #[arg(long, global = true)]
    json: bool,
    /// State folder of the local cluster [default: .boxoffice in the source tree]
    #[arg(long, global = true, env = "BOXOFFICE_HOME", value_name = "FOLDER")]
    home: Option<PathBuf>,
}

impl GlobalOptions {
    /// Finds the state folder.
    pub fn into_context(self) -> anyhow::Result<CommandContext> {
        Ok(CommandContext { json: self.json, home: ClusterHome::new(self.home)? })
    }
}

#[derive(Parser)]
struct StarterCommandLine {
    #[command(flatten)]
    options: GlobalOptions,
    #[command(subcommand)]
    command: StarterCommand,
}

#[derive(clap::Subcommand)]
enum StarterCommand {
    Up(up::UpArgs),
    Down(down::DownArgs),
    Sandbox(sandbox::SandboxArgs),
    MailViewer(mail_viewer::MailViewerArgs),
}

/// Runs the command line. `ops` also prints help and usage errors, because it knows all commands.
pub fn main() -> ExitCode {
    finish(match StarterCommandLine::try_parse() {
        Ok(line) => block_on(run(line)),
        Err(_) => pass_to_ops(),
    })
}

async fn run(line: StarterCommandLine) -> anyhow::Result<()> {
    let context = &line.options.into_context()?;
    match line.command {
        StarterCommand::Up(args) => up::run(context, args).await,
        StarterCommand::Down(args) => down::run(context, args).await,
        StarterCommand::Sandbox(args) => sandbox::run(context, args).await,
        StarterCommand::MailViewer(args) => mail_viewer::run(context, args).await,
    }
}

fn pass_to_ops() -> anyhow::Result<()> {
    if !std::env::current_exe()?.with_file_name("ops").exists() {
        output::note("compiling the other commands for their first use, in about a minute");
    }
    BuildProfile::own().continue_in_ops(&[])
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_starting_and_stopping_need_no_other_program() {
        for (line, is_own) in [
            ("--json up --regions 2 --home trial", true),
            ("down --wipe", true),
            ("mail-viewer", true),
            ("--home up status", false),
            ("up --help", false),
            ("--version", false),
        ] {
            let words = ["starter"].into_iter().chain(line.split(' '));
            assert_eq!(StarterCommandLine::try_parse_from(words).is_ok(), is_own, "{line}");
        }
    }
}
