//! The arguments of `ops concert`, and its short subcommands: show, pause, resume, close, reopen
//! and notice.

use super::cancellation::{self, CancelArgs};
use super::change::{self, ChangeArgs};
use super::create::{self, CreateArgs};
use super::dates::{instant_of, usage};
use super::demand;
use super::drafts;
use super::export::{self, ExportArgs};
use super::import::{self, ImportArgs};
use super::list::{self, ListArgs};
use super::messages::{self, MailedConcert, MessageArgs};
use super::revenue::{self, RevenueArgs};
use super::review::{self, ReviewArgs};
use super::save::{fetch_concert, fetch_stored_definition, wait_until_applied};
use super::show::{fetch_shown_definition, print, print_defined};
use super::value_parsers::parse_time;
use super::{queue_end, waiting_list, warnings};
use crate::confirmation::Confirmation;
use crate::excess_orders::{self, ExcessArgs};
use crate::settlement::{archive, find_payment, settle};
use crate::{CommandContext, living_regions};
use anyhow::Result;
use arbiter_api::CommandReply;
use clap::Subcommand;
use cluster::arbiter_client::ArbiterClient;
use cluster::client::AdminClient;
use cluster::{ClusterFile, RegionAccess};
use region_api::wire::{Concert, ConcertDefinition, ConcertState, NoticeRequest, ReopenRequest};
use region_api::{ConcertName, RegionName, Timestamp, TypedTime};
use serde_json::{Value, json};

/// Arguments of `ops concert`.
#[derive(Debug, clap::Args)]
pub struct ConcertArgs {
    #[command(subcommand)]
    command: ConcertSubcommand,
}

#[derive(Debug, Subcommand)]
enum ConcertSubcommand {
    /// Create a concert
    Create(Box<CreateArgs>),
    /// Create the concert `demo` and a few others unless `demo` exists, and a theatre, a festival
    /// and a train
    Demo,
    /// Change single settings of a concert, such as prices or the number of tickets
    Change(Box<ChangeArgs>),
    /// Create or change many concerts from a CSV, .xlsx or JSON file
    Import(ImportArgs),
    /// List and search concerts
    List(ListArgs),
    /// Show a concert with its prices, hidden tiers and codes
    Show(ConcertSelection),
    /// Print a link that shows a draft or an unannounced concert, and sells nothing
    Preview(ConcertSelection),
    /// End a draft: buyers see the concert now, or from its --announce-at
    Publish(ConcertSelection),
    /// Delete a concert that has no orders, holds or entries. Its name stays taken
    Delete {
        #[command(flatten)]
        selection: ConcertSelection,
        #[command(flatten)]
        confirmation: Confirmation,
    },
    /// Pause the sale in all regions: nobody gets tickets on hold, and waiting buyers keep their
    /// places
    Pause(ConcertSelection),
    /// Resume a paused sale
    Resume(ConcertSelection),
    /// Reject all waiting buyers as sold out, in all regions or only in --region. The sale, the
    /// holds and the waiting list go on
    EndQueue {
        #[command(flatten)]
        selection: ConcertSelection,
        #[command(flatten)]
        confirmation: Confirmation,
    },
    /// End the sale and reject all waiting buyers
    Close(ConcertSelection),
    /// Open a closed sale again. Buyers who were rejected have to join again
    Reopen {
        #[command(flatten)]
        selection: ConcertSelection,
        /// New end of the sale. Required if the former one has passed
        #[arg(long, value_parser = parse_time)]
        closes: Option<TypedTime>,
        #[command(flatten)]
        confirmation: Confirmation,
    },
    /// Cancel the concert or one tier for good, and refund it. Run it again to see the account
    Cancel(CancelArgs),
    /// Show a message to everybody who waits, on the pages and in the API
    Notice {
        #[command(flatten)]
        selection: ConcertSelection,
        /// One line of up to 300 characters. It is not translated
        #[arg(required_unless_present = "remove")]
        text: Option<String>,
        /// Remove the message
        #[arg(long, conflicts_with = "text")]
        remove: bool,
    },
    /// Send a mail to all buyers, one tier or the waiting list, one for each address
    Message(MessageArgs),
    /// List the messages and reminders to buyers, and count their mails
    Messages(MailedConcert),
    /// List orders above a buyer's ticket limit, which can be sold while a region is away, and
    /// refund them
    Excess(ExcessArgs),
    /// Find the orders of one card or one e-mail address that together are above the limit per
    /// person, and refund the surplus
    Review(ReviewArgs),
    /// Write the tickets or the invoices of all regions to standard output, as CSV
    Export(ExportArgs),
    /// Show what buyers have paid and got back, by tier, category, code or day
    Revenue(RevenueArgs),
    /// Count the people who asked for tickets, by tier: who bought, waits, is away or got nothing
    Demand {
        /// Name of the concert
        name: ConcertName,
    },
    /// Count the buyers on the waiting list, and the tickets that they want, by tier. Or list, find
    /// or remove its entries
    WaitingList(waiting_list::WaitingListArgs),
    /// Compare the books of ended sales with the payment provider, print the account, and forbid
    /// further changes. Tickets stay valid
    Settle(settle::SettleArgs),
    /// Write the books of settled concerts into signed files, then delete them in all regions
    Archive(archive::ArchiveArgs),
    /// Find the order of a payment for an archived concert, and later disputes
    FindPayment(find_payment::FindPaymentArgs),
}

#[derive(Debug, clap::Args)]
pub(super) struct ConcertSelection {
    /// Name of the concert
    pub(super) name: ConcertName,
    /// Region to show the concert from; without arbiters, the region that sells it [default: the
    /// first that is not written off]
    #[arg(long)]
    pub(super) region: Option<RegionName>,
}

/// Runs the subcommand. The program brings the concerts of `concert demo`.
pub async fn run(
    context: &CommandContext,
    args: ConcertArgs,
    ensure_demo: impl AsyncFnOnce(&ClusterFile) -> Result<()>,
) -> Result<()> {
    let cluster = ClusterFile::read(&context.home)?;
    match args.command {
        ConcertSubcommand::Create(args) => create::run(context, &cluster, *args).await,
        ConcertSubcommand::Demo => ensure_demo(&cluster).await,
        ConcertSubcommand::Change(args) => change::run(context, &cluster, *args).await,
        ConcertSubcommand::Import(args) => import::run(context, &cluster, args).await,
        ConcertSubcommand::List(args) => list::run(context, &cluster, args).await,
        ConcertSubcommand::Cancel(cancel) => cancellation::run(context, &cluster, cancel).await,
        ConcertSubcommand::Message(args) => messages::send(context, &cluster, args).await,
        ConcertSubcommand::Messages(args) => messages::list(context, &cluster, args).await,
        ConcertSubcommand::Excess(excess) => excess_orders::run(context, &cluster, excess).await,
        ConcertSubcommand::Review(args) => review::run(context, &cluster, args).await,
        ConcertSubcommand::Revenue(args) => revenue::run(context, &cluster, args).await,
        ConcertSubcommand::WaitingList(args) => waiting_list::run(context, &cluster, args).await,
        ConcertSubcommand::Demand { name } => demand::run(context, &cluster, &name).await,
        ConcertSubcommand::Export(args) => export::run(context, &cluster, args).await,
        ConcertSubcommand::Settle(args) => settle::run(context, &cluster, args).await,
        ConcertSubcommand::Archive(args) => archive::run(context, &cluster, args).await,
        ConcertSubcommand::FindPayment(args) => find_payment::run(context, &cluster, args).await,
        ConcertSubcommand::Show(selection) => {
            let (region, concert) = fetch_from_any(&cluster, &selection).await?;
            if context.json {
                return print(context, &concert);
            }
            let definition = fetch_shown_definition(&cluster, region, &concert).await;
            print_defined(context, &concert, definition.as_ref())
        }
        ConcertSubcommand::Preview(chosen) => drafts::preview(context, &cluster, &chosen).await,
        ConcertSubcommand::Publish(chosen) => drafts::publish(context, &cluster, &chosen).await,
        ConcertSubcommand::Delete { selection, confirmation } => {
            drafts::delete(context, &cluster, &selection, confirmation).await
        }
        ConcertSubcommand::Pause(selection) => {
            let concert = change_sale(&cluster, &selection, "pause", |shown| shown.paused).await?;
            print(context, &concert)
        }
        ConcertSubcommand::Resume(selection) => {
            let is_resumed = |shown: &Concert| !shown.paused;
            print(context, &change_sale(&cluster, &selection, "resume", is_resumed).await?)
        }
        ConcertSubcommand::EndQueue { selection, confirmation } => {
            queue_end::run(context, &cluster, selection, confirmation).await
        }
        ConcertSubcommand::Close(selection) => {
            let is_closed = |shown: &Concert| {
                matches!(shown.state, ConcertState::Closed | ConcertState::Cancelled)
            };
            print(context, &change_sale(&cluster, &selection, "close", is_closed).await?)
        }
        ConcertSubcommand::Reopen { selection, closes, confirmation } => {
            let closes = closing_time(&cluster, &selection, closes).await?;
            confirmation.ask_if_doubtful(&closing_warnings(&cluster, &selection, closes).await)?;
            let body = ReopenRequest { sale_closes_at: closes };
            let is_open = |shown: &Concert| {
                shown.state != ConcertState::Closed
                    && closes.is_none_or(|at| shown.sale_closes_at == Some(at))
            };
            print(context, &change_sale_with(&cluster, &selection, "reopen", &body, is_open).await?)
        }
        ConcertSubcommand::Notice { selection, text, .. } => {
            let text = text.as_deref().map(region_api::title::clean_line);
            print(context, &set_notice(&cluster, &selection, text).await?)
        }
    }
}

/// Reads a concert in the region of `--region`, or else in the first living one that shows it.
pub(super) async fn fetch_from_any<'a>(
    cluster: &'a ClusterFile,
    selection: &ConcertSelection,
) -> Result<(&'a RegionAccess, Concert)> {
    let regions = match &selection.region {
        Some(name) => vec![cluster.region(Some(name))?],
        None => living_regions::fetch(cluster).await,
    };
    let mut failure = None;
    for region in regions {
        match fetch_concert(region, &selection.name).await {
            Ok(concert) => return Ok((region, concert)),
            Err(error) => failure = failure.or(Some(error)),
        }
    }
    Err(failure.unwrap_or_else(|| anyhow::anyhow!("the profile has no living region")))
}

/// The new end of a sale. Only a local time needs a region, which knows the concert's zone.
async fn closing_time(
    cluster: &ClusterFile,
    selection: &ConcertSelection,
    closes: Option<TypedTime>,
) -> Result<Option<Timestamp>> {
    let zone = match closes {
        Some(TypedTime::Local(_)) => fetch_from_any(cluster, selection).await?.1.time_zone,
        _ => None,
    };
    Ok(instant_of("--closes", closes, zone.as_ref()).map_err(usage)?)
}

/// The doubts about a new end of the sale. A concert that cannot be read has none: the change
/// itself reports the reason.
async fn closing_warnings(
    cluster: &ClusterFile,
    selection: &ConcertSelection,
    closes: Option<Timestamp>,
) -> Vec<String> {
    let stored = fetch_stored_definition(cluster, selection.region.as_ref(), &selection.name).await;
    let Ok(Some(old)) = stored else { return Vec::new() };
    let new = ConcertDefinition { sale_closes_at: closes.or(old.sale_closes_at), ..old.clone() };
    warnings::of_values(&new, Some(&old))
}

/// Sets or removes the message to waiting buyers, and returns the concert as buyers see it.
async fn set_notice(
    cluster: &ClusterFile,
    selection: &ConcertSelection,
    notice: Option<String>,
) -> Result<Concert> {
    let (path, body) =
        (format!("/v1/concerts/{}/notice", selection.name), NoticeRequest { notice });
    let mut region = cluster.region(selection.region.as_ref())?;
    if cluster.arbiters.is_empty() {
        let _: Value = AdminClient::of(region)?.put(&path, &body).await?;
    } else {
        let _: CommandReply = ArbiterClient::of(cluster)?.put(&path, &body).await?;
        let is_shown = |shown: &Concert| shown.notice == body.notice;
        region = wait_until_applied(cluster, region, &selection.name, is_shown).await?;
    }
    fetch_concert(region, &selection.name).await
}

/// Pauses, resumes or closes a sale and returns the concert as buyers see it.
async fn change_sale(
    cluster: &ClusterFile,
    selection: &ConcertSelection,
    action: &str,
    is_applied: impl Fn(&Concert) -> bool,
) -> Result<Concert> {
    change_sale_with(cluster, selection, action, &json!({}), is_applied).await
}

/// Like [`change_sale`], for an action with a body.
async fn change_sale_with(
    cluster: &ClusterFile,
    selection: &ConcertSelection,
    action: &str,
    body: &impl serde::Serialize,
    is_applied: impl Fn(&Concert) -> bool,
) -> Result<Concert> {
    let path = format!("/v1/concerts/{}/{action}", selection.name);
    let mut region = cluster.region(selection.region.as_ref())?;
    if cluster.arbiters.is_empty() {
        let _: Value = AdminClient::of(region)?.post(&path, body).await?;
    } else {
        let _: CommandReply = ArbiterClient::of(cluster)?.post(&path, body).await?;
        region = wait_until_applied(cluster, region, &selection.name, is_applied).await?;
    }
    fetch_concert(region, &selection.name).await
}
