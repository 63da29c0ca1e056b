//! The part of the command line that `boxoffice` and `cargo ops` share.
//!
//! Exit codes: 0 done, 1 a check or anything else failed, 2 wrong usage, 3 the cluster cannot be
//! reached, 4 the machine was too slow for a drill.

use crate::CommandContext;
use clap::Subcommand;
use futures::future::LocalBoxFuture;

/// The commands of this crate. A program flattens them into its own.
#[derive(Debug, Subcommand)]
#[command(about = None, long_about = None)]
pub enum OperatorCommand {
    /// Start a local cluster, or the parts of it that are not running
    Up(starter::up::UpArgs),
    /// Stop the local cluster
    Down(starter::down::DownArgs),
    /// Show the state of all servers, and the tickets sold and available
    Status(crate::status::StatusArgs),
    /// Watch the sale on one screen, as in the console
    Dashboard(crate::dashboard::DashboardArgs),
    /// Send urgent findings by mail or webhook, and call a heartbeat address
    Alerts(crate::alerts::AlertsArgs),
    /// Manage concerts: create, import, list, change, pause, cancel, settle, archive
    Concert(crate::concert::ConcertArgs),
    /// Show and change the seller's name, logo, colour, legal links and languages
    Shop(crate::shop::ShopArgs),
    /// Import seat maps, show the seats of a concert, and move them between tiers
    Seats(crate::seats::SeatsArgs),
    /// Export and revoke personal codes
    Codes(crate::codes::CodesArgs),
    /// Show, watch, export and verify draws
    Draw(crate::draw::DrawArgs),
    /// Export or delete a person's data
    People(crate::people::PeopleArgs),
    /// Show where a concert's tickets are, and move them between regions
    Quota(crate::quota::QuotaArgs),
    /// Let other systems sell a share of the tickets
    Channel(crate::channel::ChannelArgs),
    /// Show, add, drain or write off regions, and promote their standby servers
    Region(crate::region::RegionArgs),
    /// Show the arbiters, add or remove them, and back up their state
    Arbiter(crate::arbiter::ArbiterArgs),
    /// Make encrypted backups of regions and arbiters, and restore them
    Backup(crate::backup::BackupArgs),
    /// Create, rotate and revoke the keys that sign sessions, reservation ids and tickets
    Keys(crate::keys::KeysArgs),
    /// Issue, renew and revoke the certificates of regions, arbiters and operators
    Certificate(crate::certificate::CertificateArgs),
    /// Give people their own tokens, with roles
    Token(crate::token::TokenArgs),
    /// Convert the data and keys of a stopped installation of release 0.1.0
    Upgrade(crate::legacy::UpgradeArgs),
    /// Compute the servers that an opening needs, and how long its sale takes
    Plan(crate::plan::PlanArgs),
    /// Send simulated buyers, then verify the books
    Load(load::LoadOptions),
    /// Verify the books of all regions against the ledgers and the arbiters' logs
    Verify(crate::verify_command::VerifyArgs),
    /// Show which region buyers are sent to, and drain regions
    Edge(crate::edge::EdgeArgs),
    /// Run a payment provider that moves no money
    Sandbox(starter::sandbox::SandboxArgs),
    /// Run a mail server that delivers nothing and shows its mails in a browser
    MailViewer(starter::mail_viewer::MailViewerArgs),
    /// Show one buyer's way from the click to the ticket, with times
    Trace(crate::trace::TraceArgs),
    /// Find orders, send their tickets again, and change their address
    Order(crate::order::OrderArgs),
    /// Issue, check, refund and void tickets
    Ticket(crate::ticket::TicketArgs),
    /// Print, export and correct invoices and credit notes
    Invoice(crate::invoice::InvoiceArgs),
    /// Find, admit and count guests at the entrance, and sign phones in
    Door(crate::door::DoorArgs),
    /// Invite people to the console, change their roles, and remove them
    Team(crate::team::TeamArgs),
    /// Show refunds that have not arrived, and resolve those that failed
    Refund(crate::refund::OpenRefundArgs),
    /// Show the messages to the seller's own system, and send them again
    Webhook(crate::webhook::WebhookArgs),
    /// Show the mails to buyers, and send them again
    Mail(crate::webhook::WebhookArgs),
}

impl OperatorCommand {
    /// Runs the command. Without the box, each program would compile all commands again.
    #[inline(never)]
    pub fn run(self, context: &CommandContext) -> LocalBoxFuture<'_, anyhow::Result<()>> {
        Box::pin(self.dispatch(context))
    }

    async fn dispatch(self, context: &CommandContext) -> anyhow::Result<()> {
        match self {
            Self::Up(args) => starter::up::run(context, args).await,
            Self::Down(args) => starter::down::run(context, args).await,
            Self::Status(args) => crate::status::run(context, args).await,
            Self::Dashboard(args) => crate::dashboard::run(context, args).await,
            Self::Alerts(args) => crate::alerts::run(context, args).await,
            Self::Concert(args) => crate::concert::run(context, args).await,
            Self::Shop(args) => crate::shop::run(context, args).await,
            Self::Seats(args) => crate::seats::run(context, args).await,
            Self::Codes(args) => crate::codes::run(context, args).await,
            Self::Door(args) => crate::door::run(context, args).await,
            Self::Draw(args) => crate::draw::run(context, args).await,
            Self::People(args) => crate::people::run(context, args).await,
            Self::Quota(args) => crate::quota::run(context, args).await,
            Self::Channel(args) => crate::channel::run(context, args).await,
            Self::Region(args) => crate::region::run(context, args).await,
            Self::Arbiter(args) => crate::arbiter::run(context, args).await,
            Self::Backup(args) => crate::backup::run(context, args).await,
            Self::Keys(args) => crate::keys::run(context, args).await,
            Self::Certificate(args) => crate::certificate::run(context, args).await,
            Self::Team(args) => crate::team::run(context, args).await,
            Self::Token(args) => crate::token::run(context, args),
            Self::Upgrade(args) => crate::legacy::run(context, args).await,
            Self::Plan(args) => crate::plan::run(context, args).await,
            Self::Load(options) => crate::load_command::run(context, options).await,
            Self::Verify(args) => crate::verify_command::run(context, args).await,
            Self::Edge(args) => crate::edge::run(context, args).await,
            Self::Sandbox(args) => starter::sandbox::run(context, args).await,
            Self::MailViewer(args) => starter::mail_viewer::run(context, args).await,
            Self::Refund(args) => crate::refund::run(context, args).await,
            Self::Order(args) => crate::order::run(context, args).await,
            Self::Ticket(args) => crate::ticket::run(context, args).await,
            Self::Invoice(args) => crate::invoice::run(context, args).await,
            Self::Trace(args) => crate::trace::run(context, args).await,
            Self::Mail(args) => crate::webhook::run_for_mails(context, args).await,
            Self::Webhook(args) => crate::webhook::run(context, args).await,
        }
    }
}
