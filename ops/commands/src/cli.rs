//! The part of the command line that `boxoffice` and `cargo ops` share.
//!
//! Exit codes: 0 done, 1 a check or anything else failed, 2 wrong usage, 3 the cluster cannot be
//! reached, 4 the machine was too slow for a drill.

use clap::Subcommand;
use cluster::CommandContext;
use futures::future::LocalBoxFuture;
use starter::concert::ensure_demo;

/// The shared commands. A program flattens them into its own.
#[derive(Debug, Subcommand)]
#[command(about = None, long_about = None)]
pub enum SharedCommand {
    /// Start a local cluster, or the parts of it that are not running
    Up(starter::up::UpArgs),
    /// Stop the local cluster
    Down(starter::down::DownArgs),
    /// Show the state of all servers, and the tickets sold and available
    Status(operator::status::StatusArgs),
    /// Watch the sale on one screen, as in the console
    Dashboard(operator::dashboard::DashboardArgs),
    /// Send urgent findings by mail or webhook, and call a heartbeat address
    Alerts(operator::alerts::AlertsArgs),
    /// Manage concerts: create, import, list, change, pause, cancel, settle, archive
    Concert(operator::concert::ConcertArgs),
    /// Show and change the seller's name, logo, colour, legal links and languages
    Shop(operator::shop::ShopArgs),
    /// Import seat maps, show the seats of a concert, and move them between tiers
    Seats(operator::seats::SeatsArgs),
    /// Export and revoke personal codes
    Codes(operator::codes::CodesArgs),
    /// Show, watch, export and verify draws
    Draw(operator::draw::DrawArgs),
    /// Export or delete a person's data
    People(operator::people::PeopleArgs),
    /// Show where a concert's tickets are, and move them between regions
    Quota(operator::quota::QuotaArgs),
    /// Let other systems sell a share of the tickets
    Channel(operator::channel::ChannelArgs),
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
    /// Give people their own tokens, with roles
    Token(operator::token::TokenArgs),
    /// Convert the data and keys of a stopped installation of release 0.1.0
    Upgrade(crate::legacy::UpgradeArgs),
    /// Compute the servers that an opening needs, and how long its sale takes
    Plan(operator::plan::PlanArgs),
    /// Send simulated buyers, then verify the books
    Load(load::LoadOptions),
    /// Verify the books of all regions against the ledgers and the arbiters' logs
    Verify(operator::verify_command::VerifyArgs),
    /// Show which region buyers are sent to, and drain regions
    Edge(operator::edge::EdgeArgs),
    /// Run a payment provider that moves no money
    Sandbox(starter::sandbox::SandboxArgs),
    /// Run a mail server that delivers nothing and shows its mails in a browser
    MailViewer(starter::mail_viewer::MailViewerArgs),
    /// Show one buyer's way from the click to the ticket, with times
    Trace(operator::trace::TraceArgs),
    /// Find orders, send their tickets again, and change their address
    Order(operator::order::OrderArgs),
    /// Issue, check, refund and void tickets
    Ticket(operator::ticket::TicketArgs),
    /// Print, export and correct invoices and credit notes
    Invoice(operator::invoice::InvoiceArgs),
    /// Find, admit and count guests at the entrance, and sign phones in
    Door(operator::door::DoorArgs),
    /// Invite people to the console, change their roles, and remove them
    Team(operator::team::TeamArgs),
    /// Show refunds that have not arrived, and resolve those that failed
    Refund(operator::refund::OpenRefundArgs),
    /// Show the messages to the seller's own system, and send them again
    Webhook(operator::webhook::WebhookArgs),
    /// Show the mails to buyers, and send them again
    Mail(operator::webhook::WebhookArgs),
}

impl SharedCommand {
    /// Runs the command. Without the box, each program would compile all commands again.
    #[inline(never)]
    pub fn run(self, context: &CommandContext) -> LocalBoxFuture<'_, anyhow::Result<()>> {
        Box::pin(self.dispatch(context))
    }

    async fn dispatch(self, context: &CommandContext) -> anyhow::Result<()> {
        match self {
            Self::Up(args) => starter::up::run(context, args).await,
            Self::Down(args) => starter::down::run(context, args).await,
            Self::Status(args) => operator::status::run(context, args).await,
            Self::Dashboard(args) => operator::dashboard::run(context, args).await,
            Self::Alerts(args) => operator::alerts::run(context, args).await,
            Self::Concert(args) => operator::concert::run(context, args, ensure_demo).await,
            Self::Shop(args) => operator::shop::run(context, args).await,
            Self::Seats(args) => operator::seats::run(context, args).await,
            Self::Codes(args) => operator::codes::run(context, args).await,
            Self::Door(args) => operator::door::run(context, args).await,
            Self::Draw(args) => operator::draw::run(context, args).await,
            Self::People(args) => operator::people::run(context, args).await,
            Self::Quota(args) => operator::quota::run(context, args).await,
            Self::Channel(args) => operator::channel::run(context, args).await,
            Self::Region(args) => operator::region::run(context, args).await,
            Self::Arbiter(args) => operator::arbiter::run(context, args).await,
            Self::Backup(args) => operator::backup::run(context, args).await,
            Self::Keys(args) => operator::keys::run(context, args).await,
            Self::Certificate(args) => operator::certificate::run(context, args).await,
            Self::Team(args) => operator::team::run(context, args).await,
            Self::Token(args) => operator::token::run(context, args),
            Self::Upgrade(args) => crate::legacy::run(context, args).await,
            Self::Plan(args) => operator::plan::run(context, args).await,
            Self::Load(options) => crate::load_command::run(context, options).await,
            Self::Verify(args) => operator::verify_command::run(context, args).await,
            Self::Edge(args) => operator::edge::run(context, args).await,
            Self::Sandbox(args) => starter::sandbox::run(context, args).await,
            Self::MailViewer(args) => starter::mail_viewer::run(context, args).await,
            Self::Refund(args) => operator::refund::run(context, args).await,
            Self::Order(args) => operator::order::run(context, args).await,
            Self::Ticket(args) => operator::ticket::run(context, args).await,
            Self::Invoice(args) => operator::invoice::run(context, args).await,
            Self::Trace(args) => operator::trace::run(context, args).await,
            Self::Mail(args) => operator::webhook::run_for_mails(context, args).await,
            Self::Webhook(args) => operator::webhook::run(context, args).await,
        }
    }
}
