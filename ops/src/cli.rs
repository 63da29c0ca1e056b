//! The command line: all subcommands and their exit codes.
//!
//! Exit codes: 0 done, 1 a check or anything else failed, 2 wrong usage, 3 the cluster cannot be
//! reached. Each subcommand is a module with its arguments and a function `run`. Results go to
//! standard output, see [`operator::output`].

pub use operator::{CommandContext, CommandFailure};

use clap::{Parser, Subcommand};
use cluster::home::ClusterHome;
use common::server::install_crypto_provider;
use std::path::PathBuf;
use std::process::ExitCode;

/// Start, load, measure and verify Boxoffice clusters.
#[derive(Debug, Parser)]
#[command(name = "cargo ops", bin_name = "cargo ops", version, about, max_term_width = 100)]
struct CommandLine {
    /// Print the result as JSON; messages go to standard error
    #[arg(long, global = true)]
    json: bool,
    /// State folder of the local cluster [default: .boxoffice in the source tree]
    #[arg(long, global = true, env = "BOXOFFICE_HOME", value_name = "FOLDER")]
    home: Option<PathBuf>,
    #[command(subcommand)]
    command: OpsCommand,
}

#[derive(Debug, Subcommand)]
enum OpsCommand {
    /// Start a local cluster, or the parts of it that are not running
    Up(operator::up::UpArgs),
    /// Stop the local cluster
    Down(operator::down::DownArgs),
    /// Show the state of all servers, and the tickets sold and available
    Status(operator::status::StatusArgs),
    /// Watch the sale on one screen, as in the console
    Dashboard(operator::dashboard::DashboardArgs),
    /// Run three regions in containers
    Docker(crate::docker::DockerArgs),
    /// Build Debian packages of the servers, for machines with systemd
    Package(crate::package::PackageArgs),
    /// Check formatting, lints and dependencies, and run all tests
    Test(crate::test::TestArgs),
    /// Manage concerts: create, import, list, change, pause, cancel, settle, archive
    Concert(operator::concert::ConcertArgs),
    /// Export or delete a person's data
    People(operator::people::PeopleArgs),
    /// Show where a concert's tickets are, and move them between regions
    Quota(operator::quota::QuotaArgs),
    /// Show, add, drain or write off regions, and promote their standby servers
    Region(operator::region::RegionArgs),
    /// Show the arbiters, add or remove them, and back up their state
    Arbiter(operator::arbiter::ArbiterArgs),
    /// Make encrypted backups of regions and arbiters, and restore them
    Backup(operator::backup::BackupArgs),
    /// Create, rotate and revoke the keys that sign sessions, reservation ids and tickets
    Keys(operator::keys::KeysArgs),
    /// Issue, renew and revoke the certificates of regions, arbiters and operators
    Certificate(operator::certificate::CertificateArgs),
    /// Send simulated buyers, then verify the books
    Load(load::LoadOptions),
    /// Verify the books of all regions against the ledgers and the arbiters' logs
    Verify(operator::verify_command::VerifyArgs),
    /// Measure performance, each value beside a baseline from the same run
    Bench(crate::bench::BenchOptions),
    /// Break a server or a network during a sale, and judge what buyers noticed
    Drill(crate::drill::DrillArgs),
    /// Simulate arbiters, regions and buyers under faults, in virtual time
    Simulate(crate::simulate::SimulateArgs),
    /// Show which region buyers are sent to, and drain regions
    Edge(operator::edge::EdgeArgs),
    /// Run a payment provider that moves no money
    Sandbox(operator::sandbox::SandboxArgs),
    /// Run a mail server that delivers nothing and shows its mails in a browser
    MailViewer(operator::mail_viewer::MailViewerArgs),
    /// Show one buyer's way from the click to the ticket, with times
    Trace(operator::trace::TraceArgs),
    /// Check whether tickets are genuine, and refund them
    Ticket(operator::ticket::TicketArgs),
    /// Show refunds that have not arrived, and resolve those that failed
    Refund(operator::refund::OpenRefundArgs),
    /// Show the messages to the seller's own system, and send them again
    Webhook(operator::webhook::WebhookArgs),
    /// Show the mails to buyers, and send them again
    Mail(operator::webhook::WebhookArgs),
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
    let cli = CommandLine::parse();
    match run(cli) {
        Ok(()) => ExitCode::SUCCESS,
        Err(error) => {
            operator::output::note(format_args!("error: {error:#}"));
            ExitCode::from(CommandFailure::exit_code(&error))
        }
    }
}

fn run(cli: CommandLine) -> anyhow::Result<()> {
    install_crypto_provider();
    let context = CommandContext { json: cli.json, home: ClusterHome::new(cli.home)? };
    let runtime = tokio::runtime::Builder::new_multi_thread().enable_all().build()?;
    runtime.block_on(dispatch(&context, cli.command))
}

async fn dispatch(context: &CommandContext, command: OpsCommand) -> anyhow::Result<()> {
    match command {
        OpsCommand::Up(args) => operator::up::run(context, args).await,
        OpsCommand::Down(args) => operator::down::run(context, args).await,
        OpsCommand::Status(args) => operator::status::run(context, args).await,
        OpsCommand::Dashboard(args) => operator::dashboard::run(context, args).await,
        OpsCommand::Docker(args) => crate::docker::run(context, args).await,
        OpsCommand::Package(args) => crate::package::run(context, args),
        OpsCommand::Test(args) => crate::test::run(context, args).await,
        OpsCommand::Concert(args) => operator::concert::run(context, args).await,
        OpsCommand::People(args) => operator::people::run(context, args).await,
        OpsCommand::Quota(args) => operator::quota::run(context, args).await,
        OpsCommand::Region(args) => operator::region::run(context, args).await,
        OpsCommand::Arbiter(args) => operator::arbiter::run(context, args).await,
        OpsCommand::Backup(args) => operator::backup::run(context, args).await,
        OpsCommand::Keys(args) => operator::keys::run(context, args).await,
        OpsCommand::Certificate(args) => operator::certificate::run(context, args).await,
        OpsCommand::Simulate(args) => crate::simulate::run(context, args).await,
        OpsCommand::Load(options) => operator::load_command::run(context, options).await,
        OpsCommand::Verify(args) => operator::verify_command::run(context, args).await,
        OpsCommand::Bench(options) => crate::bench::run(context, options).await,
        OpsCommand::Drill(args) => crate::drill::run(context, args).await,
        OpsCommand::Edge(args) => operator::edge::run(context, args).await,
        OpsCommand::Sandbox(args) => operator::sandbox::run(context, args).await,
        OpsCommand::MailViewer(args) => operator::mail_viewer::run(context, args).await,
        OpsCommand::Refund(args) => operator::refund::run(context, args).await,
        OpsCommand::Ticket(args) => operator::ticket::run(context, args).await,
        OpsCommand::Trace(args) => operator::trace::run(context, args).await,
        OpsCommand::Mail(args) => operator::webhook::run_for_mails(context, args).await,
        OpsCommand::Webhook(args) => operator::webhook::run(context, args).await,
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
