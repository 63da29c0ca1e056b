//! The command line of `cargo ops`: the shared commands, and those for developers.

use clap::{Parser, Subcommand};
use cluster::CommandContext;
use cluster::command_run::{block_on, finish};
use commands::SharedCommand;
use starter::cli::GlobalOptions;
use std::process::ExitCode;

/// Start, load, measure and verify Boxoffice clusters.
#[derive(Debug, Parser)]
#[command(name = "cargo ops", bin_name = "cargo ops", about, max_term_width = 100)]
#[command(version = common::program_version::text())]
struct CommandLine {
    #[command(flatten)]
    options: GlobalOptions,
    #[command(subcommand)]
    command: OpsCommand,
}

#[derive(Debug, Subcommand)]
enum OpsCommand {
    /// Write the keys, the operator's profile and each site's files for an installation
    Init(install::InitArgs),
    /// Check an installation, and name the fix for each failure
    Doctor(doctor::DoctorArgs),
    #[command(flatten)]
    Shared(Box<SharedCommand>),
    /// Run three regions in containers
    Docker(lab::docker::DockerArgs),
    /// Build Debian packages of `boxoffice` and of each server
    Package(lab::package::PackageArgs),
    /// Check formatting, lints and dependencies, and run all tests
    Test(crate::test::TestArgs),
    /// Measure performance, each value beside a baseline from the same run
    Bench(lab::bench::BenchArgs),
    /// Break a server or a network during a sale, and judge what buyers noticed
    Drill(lab::drill::DrillArgs),
    /// Simulate arbiters, regions and buyers under faults, in virtual time
    Simulate(lab::simulate::SimulateArgs),
}

/// Returns the names of all subcommands.
pub fn commands() -> Vec<String> {
    <CommandLine as clap::CommandFactory>::command()
        .get_subcommands()
        .map(|command| command.get_name().to_owned())
        .collect()
}

/// Runs the command line and returns its exit code.
pub fn main() -> ExitCode {
    finish(run(CommandLine::parse()))
}

fn run(cli: CommandLine) -> anyhow::Result<()> {
    block_on(dispatch(&cli.options.into_context()?, cli.command))
}

async fn dispatch(context: &CommandContext, command: OpsCommand) -> anyhow::Result<()> {
    match command {
        OpsCommand::Init(args) => install::run(context, args, None).await,
        OpsCommand::Doctor(args) => doctor::run(context, args).await,
        OpsCommand::Shared(command) => command.run(context).await,
        OpsCommand::Docker(args) => lab::docker::run(context, args).await,
        OpsCommand::Package(args) => lab::package::run(context, args),
        OpsCommand::Test(args) => crate::test::run(context, args).await,
        OpsCommand::Simulate(args) => lab::simulate::run(context, args).await,
        OpsCommand::Bench(args) => lab::bench::run_command(context, args).await,
        OpsCommand::Drill(args) => lab::drill::run(context, args).await,
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use clap::CommandFactory as _;

    #[test]
    fn the_command_line_is_well_formed() {
        CommandLine::command().debug_assert();
    }
}
