//! `boxoffice`: the servers and the operators' commands in one program, which needs no source tree.
//!
//! This crate only dispatches. It is compiled after all others, so code here delays every build.

mod help_layout;
mod serve;

use anyhow::{Context as _, Result};
use clap::builder::{Resettable, StyledStr};
use clap::{Command, CommandFactory as _, FromArgMatches as _, Parser, Subcommand};
use clap_complete::Shell;
use cluster::command_run::{block_on, finish};
use cluster::home::ClusterHome;
use cluster::{CommandContext, output};
use commands::SharedCommand;
use common::program_name;
use std::path::PathBuf;
use std::process::ExitCode;

/// Sell concert tickets from several regions. `boxoffice up` starts a trial on this machine.
#[derive(Debug, Parser)]
#[command(name = "boxoffice", bin_name = "boxoffice", max_term_width = 100)]
#[command(version = common::program_version::text())]
struct CommandLine {
    /// Print the result as JSON; messages go to standard error
    #[arg(long, global = true)]
    json: bool,
    /// Folder of the installation's keys and profile, or of the local cluster [default:
    /// $XDG_DATA_HOME/boxoffice, else ~/.local/share/boxoffice]
    #[arg(long, global = true, env = "BOXOFFICE_HOME", value_name = "FOLDER")]
    home: Option<PathBuf>,
    #[command(subcommand)]
    command: BoxofficeCommand,
}

#[derive(Debug, Subcommand)]
enum BoxofficeCommand {
    /// Write the keys, the operator's profile and each site's files for an installation
    Init(install::InitArgs),
    /// Check an installation, and name the fix for each failure
    Doctor(doctor::DoctorArgs),
    /// Run a node, an arbiter or an edge
    Serve {
        #[command(subcommand)]
        server: serve::ServerCommand,
    },
    #[command(flatten)]
    Shared(Box<SharedCommand>),
    /// Print the script with which a shell completes these commands
    Completions {
        /// Shell that reads the script
        shell: Shell,
    },
}

/// Runs the command line and returns its exit code.
pub fn main() -> ExitCode {
    program_name::set_installed();
    let parsed = CommandLine::from_arg_matches(&definition().get_matches());
    finish(run(parsed.unwrap_or_else(|error| error.exit())))
}

fn run(CommandLine { json, home, command }: CommandLine) -> Result<()> {
    // Only on demand, because the account of a server may have no home folder.
    let context = move || -> Result<CommandContext> {
        let home = home.or_else(default_home).context("no home folder: name one with --home")?;
        Ok(CommandContext { json, home: ClusterHome::new(Some(home))? })
    };
    match command {
        BoxofficeCommand::Init(args) => {
            block_on(install::run(&context()?, args, Some(serve::check_config)))
        }
        BoxofficeCommand::Doctor(args) => block_on(doctor::run(&context()?, args)),
        BoxofficeCommand::Serve { server } => server.run(),
        BoxofficeCommand::Shared(command) => block_on(command.run(&context()?)),
        BoxofficeCommand::Completions { shell } => {
            // Not straight to standard output: `generate` panics if that is closed.
            let mut script: Vec<u8> = Vec::new();
            clap_complete::generate(shell, &mut definition(), "boxoffice", &mut script);
            output::line(String::from_utf8(script)?.trim_end());
            Ok(())
        }
    }
}

/// Follows the XDG Base Directory Specification, which ignores empty and relative values.
fn default_home() -> Option<PathBuf> {
    let named = std::env::var_os("XDG_DATA_HOME").map(PathBuf::from).filter(|it| it.is_absolute());
    let data = named.or_else(|| Some(std::env::home_dir()?.join(".local/share")))?;
    Some(data.join("boxoffice"))
}

fn definition() -> Command {
    help_layout::arrange(adapt_help(CommandLine::command()))
}

/// Names this program in the help of a command and of all below it.
fn adapt_help(command: Command) -> Command {
    let [about, long_about, after, long_after] = [
        command.get_about(),
        command.get_long_about(),
        command.get_after_help(),
        command.get_after_long_help(),
    ]
    .map(rename);
    let is_up = command.get_name() == "up";
    command
        .about(about)
        .long_about(long_about)
        .after_help(after)
        .after_long_help(long_after)
        .mut_args(|arg| {
            let [help, long_help] = [arg.get_help(), arg.get_long_help()].map(rename);
            // An installed program has only one build.
            let is_hidden = arg.is_hide_set() || (is_up && arg.get_id() == "release");
            arg.help(help).long_help(long_help).hide(is_hidden)
        })
        .mut_subcommands(adapt_help)
}

fn rename(help: Option<&StyledStr>) -> Resettable<StyledStr> {
    help.map_or(Resettable::Reset, |help| {
        // Examples have no backticks, and help contains no text of users.
        let text = program_name::in_message(help).replace("cargo ops", program_name::name());
        Resettable::Value(text.into())
    })
}
