//! `ops concert …`: creates, shows, pauses, closes and reopens concerts. The longer commands have
//! modules of their own: those declared here, [`excess_orders`] and [`crate::settlement`].
//!
//! With arbiters, a concert exists in every region, and commands return when all reachable regions
//! have applied the change. A standalone region has its own concerts and their whole quota.

pub mod cancellation;
pub mod change;
pub mod import;
pub mod import_file;
pub mod list;

use crate::cli::CommandContext;
use crate::clock::now;
use crate::excess_orders::{self, ExcessArgs};
use crate::output;
use crate::settlement::{archive, find_payment, settle};
use crate::status::state_text;
use anyhow::{Result, anyhow};
use arbiter_api::{CommandReply, ConcertQuery};
use cancellation::CancelArgs;
use change::ChangeArgs;
use clap::Subcommand;
use harness::cluster::arbiter_client::ArbiterClient;
use harness::cluster::client::{self, AdminClient};
use harness::cluster::{ClusterFile, RegionAccess};
use import::ImportArgs;
use list::ListArgs;
use region_api::wire::{
    Concert, ConcertDefinition, ConcertState, NoticeRequest, ReopenRequest, TierAvailability,
    TierDefinition,
};
use region_api::{ConcertName, Currency, Money, RegionName, TierName, Timestamp};
use serde_json::{Value, json};
use std::time::{Duration, Instant};
use time::OffsetDateTime;
use time::format_description::well_known::Rfc3339;

/// Time limit for a change to reach all regions: a heartbeat, and reserve for a busy machine.
const EVERYWHERE_WITHIN: Duration = Duration::from_secs(15);
/// Time to wait for a region's first tickets: two heartbeats.
const STOCKED_WITHIN: Duration = Duration::from_secs(2);
/// Name of the concert that `up` creates.
const DEMO: &str = "demo";

/// Arguments of `ops concert`.
#[derive(Debug, clap::Args)]
pub struct ConcertArgs {
    #[command(subcommand)]
    command: ConcertSubcommand,
}

#[derive(Debug, Subcommand)]
enum ConcertSubcommand {
    /// Create a concert, or replace its whole definition
    Create(Box<CreateArgs>),
    /// Create the concert `demo`, if it does not exist
    Demo,
    /// Change single settings of a concert, such as prices or the number of tickets
    Change(Box<ChangeArgs>),
    /// Create or change many concerts from a CSV or JSON file
    Import(ImportArgs),
    /// List and search concerts
    List(ListArgs),
    /// Show a concert as buyers see it
    Show(ConcertSelection),
    /// Pause the sale in all regions: nobody gets tickets on hold, and waiting buyers keep their
    /// places
    Pause(ConcertSelection),
    /// Resume a paused sale
    Resume(ConcertSelection),
    /// End the sale and reject all waiting buyers
    Close(ConcertSelection),
    /// Open a closed sale again. Buyers who were rejected have to join again
    Reopen {
        #[command(flatten)]
        selection: ConcertSelection,
        /// New end of the sale: RFC 3339. Required if the former one has passed
        #[arg(long, value_parser = parse_time)]
        closes: Option<Timestamp>,
    },
    /// Cancel the concert for good and refund all orders. Run it again to see the account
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
    /// List orders above a buyer's ticket limit, which can be sold while a region is away, and
    /// refund them
    Excess(ExcessArgs),
    /// Compare the books of ended sales with the payment provider, print the account, and forbid
    /// further changes. Tickets stay valid
    Settle(settle::SettleArgs),
    /// Write the books of settled concerts into signed files, then delete them in all regions
    Archive(archive::ArchiveArgs),
    /// Find the order of a payment for an archived concert, and later disputes
    FindPayment(find_payment::FindPaymentArgs),
}

#[derive(Debug, clap::Args)]
struct ConcertSelection {
    /// Name of the concert
    name: ConcertName,
    /// Region to show the concert from; without arbiters, the region that sells it [default: the
    /// first]
    #[arg(long)]
    region: Option<RegionName>,
}

#[derive(Debug, clap::Args)]
struct CreateArgs {
    #[command(flatten)]
    selection: ConcertSelection,
    /// Tier as NAME=TOTAL@PRICE, with the price in minor units, such as A=1000@12000EUR. Repeat for
    /// each tier
    #[arg(long = "tier", required = true, value_parser = parse_tier)]
    tiers: Vec<TierDefinition>,
    /// Start of the sale: RFC 3339, or now
    #[arg(long, default_value = "now", value_parser = parse_time)]
    opens: Timestamp,
    /// End of the sale: RFC 3339 [default: the start of the concert]
    #[arg(long, value_parser = parse_time)]
    closes: Option<Timestamp>,
    /// Start of the concert: RFC 3339
    #[arg(long, value_parser = parse_time)]
    starts: Option<Timestamp>,
    /// Time that a buyer has to pay
    #[arg(long = "hold", value_name = "DURATION", default_value = "10m")]
    #[arg(value_parser = parse_duration_ms)]
    hold_ms: u64,
    /// Most tickets in one order
    #[arg(long, default_value_t = 4)]
    max_per_order: u16,
    /// Most tickets of one buyer in all orders
    #[arg(long, default_value_t = 4)]
    max_per_person: u16,
    /// Most tickets for one identity document. Buyers have to enter one
    #[arg(long)]
    max_per_identity: Option<u16>,
    /// Title [default: the name]
    #[arg(long)]
    title: Option<String>,
    /// Place of the concert
    #[arg(long, default_value = "")]
    venue: String,
    /// Sell only to signed-in buyers
    #[arg(long)]
    no_guests: bool,
    /// Require a solved challenge for a new session
    #[arg(long)]
    challenge: bool,
    /// Let buyers return unused tickets until the concert starts
    #[arg(long)]
    refundable: bool,
    /// Length of the waitlist as a multiple of the unsold tickets, at least 1 [default: no limit]
    #[arg(long)]
    waitlist_factor: Option<f64>,
    /// Number of queue shards. Cannot be changed later
    #[arg(long)]
    shards: Option<u16>,
}

/// Runs the subcommand.
pub async fn run(context: &CommandContext, args: ConcertArgs) -> Result<()> {
    let cluster = ClusterFile::read(&context.home)?;
    match args.command {
        ConcertSubcommand::Create(create) => {
            let selection = &create.selection;
            print(
                context,
                &save_concert(
                    &cluster,
                    selection.region.as_ref(),
                    &selection.name,
                    &definition_of(&create),
                )
                .await?,
            )
        }
        ConcertSubcommand::Demo => ensure_demo(&cluster).await,
        ConcertSubcommand::Change(args) => change::run(context, &cluster, *args).await,
        ConcertSubcommand::Import(args) => import::run(context, &cluster, args).await,
        ConcertSubcommand::List(args) => list::run(context, &cluster, args).await,
        ConcertSubcommand::Cancel(cancel) => cancellation::run(context, &cluster, cancel).await,
        ConcertSubcommand::Excess(excess) => excess_orders::run(context, &cluster, excess).await,
        ConcertSubcommand::Settle(args) => settle::run(context, &cluster, args).await,
        ConcertSubcommand::Archive(args) => archive::run(context, &cluster, args).await,
        ConcertSubcommand::FindPayment(args) => find_payment::run(context, &cluster, args).await,
        ConcertSubcommand::Show(selection) => print(
            context,
            &fetch_concert(cluster.region(selection.region.as_ref())?, &selection.name).await?,
        ),
        ConcertSubcommand::Pause(selection) => {
            let concert = change_sale(&cluster, &selection, "pause", |shown| shown.paused).await?;
            print(context, &concert)
        }
        ConcertSubcommand::Resume(selection) => {
            let is_resumed = |shown: &Concert| !shown.paused;
            print(context, &change_sale(&cluster, &selection, "resume", is_resumed).await?)
        }
        ConcertSubcommand::Close(selection) => {
            let is_closed = |shown: &Concert| {
                matches!(shown.state, ConcertState::Closed | ConcertState::Cancelled)
            };
            print(context, &change_sale(&cluster, &selection, "close", is_closed).await?)
        }
        ConcertSubcommand::Reopen { selection, closes } => {
            let body = ReopenRequest { sale_closes_at: closes };
            let is_open = |shown: &Concert| {
                shown.state != ConcertState::Closed
                    && closes.is_none_or(|at| shown.sale_closes_at == Some(at))
            };
            print(context, &change_sale_with(&cluster, &selection, "reopen", &body, is_open).await?)
        }
        ConcertSubcommand::Notice { selection, text, .. } => {
            print(context, &set_notice(&cluster, &selection, text).await?)
        }
    }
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

/// Creates the demo concert if it does not exist.
pub async fn ensure_demo(cluster: &ClusterFile) -> Result<()> {
    let (region, name) = (cluster.region(None)?, ConcertName::new(DEMO)?);
    let exists = match cluster.arbiters.is_empty() {
        true => {
            let path = format!("/v1/status?concert={name}");
            let status: region_api::wire::NodeStatus = AdminClient::of(region)?.get(&path).await?;
            !status.concerts.is_empty()
        }
        false => {
            let query = ConcertQuery { search: DEMO.to_owned(), ..ConcertQuery::default() };
            let arbiters = ArbiterClient::of(cluster)?;
            let found = list::fetch_orders(&arbiters, query, usize::MAX).await?;
            found.iter().any(|order| order.concert.as_str() == DEMO)
        }
    };
    if exists {
        return Ok(());
    }
    let step = output::ProgressStep::begin("demo concert");
    let now = now();
    let definition = ConcertDefinition {
        concert: None,
        title: "The Demonstration".to_owned(),
        venue: "Loopback Hall".to_owned(),
        starts_at: Some(now.plus_ms(30 * 24 * 3600 * 1000)),
        sale_opens_at: now,
        sale_closes_at: None,
        hold_ms: 600_000,
        max_per_order: 4,
        max_per_person: 4,
        max_per_identity: None,
        guests: true,
        challenge: false,
        refundable: true,
        waitlist_factor: None,
        shards: None,
        tiers: vec![
            demo_tier("A", "Stalls", 1000, 12_000)?,
            demo_tier("B", "Balcony", 2000, 7_500)?,
        ],
        weights: None,
    };
    save_concert(cluster, None, &name, &definition).await?;
    step.done(format_args!("{DEMO}: 1000 tickets of tier A, 2000 of tier B"));
    Ok(())
}

fn demo_tier(name: &str, title: &str, total: u64, amount: i64) -> Result<TierDefinition> {
    let price = Money { amount, currency: Currency::new("EUR")? };
    Ok(TierDefinition { tier: TierName::new(name)?, title: title.to_owned(), price, total })
}

/// Creates or changes a concert and returns it as buyers see it.
pub(crate) async fn save_concert(
    cluster: &ClusterFile,
    region: Option<&RegionName>,
    name: &ConcertName,
    definition: &ConcertDefinition,
) -> Result<Concert> {
    let (path, region) = (format!("/v1/concerts/{name}"), cluster.region(region)?);
    if cluster.arbiters.is_empty() {
        let _: Value = AdminClient::of(region)?.put(&path, definition).await?;
        return fetch_concert(region, name).await;
    }
    let _: CommandReply = ArbiterClient::of(cluster)?.put(&path, definition).await?;
    wait_until_saved(cluster, region, name, definition).await
}

/// Waits until the regions have a definition from the arbiters, and returns the concert.
async fn wait_until_saved(
    cluster: &ClusterFile,
    region: &RegionAccess,
    name: &ConcertName,
    definition: &ConcertDefinition,
) -> Result<Concert> {
    let is_applied = |shown: &Concert| matches_definition(shown, definition);
    wait_until_stocked(wait_until_applied(cluster, region, name, is_applied).await?, name).await
}

/// Waits until the region has tickets and returns the concert. Returns it without tickets after
/// [`STOCKED_WITHIN`], because some regions get none in advance.
async fn wait_until_stocked(region: &RegionAccess, name: &ConcertName) -> Result<Concert> {
    let deadline = Instant::now() + STOCKED_WITHIN;
    loop {
        // One node of the region may know the concert a moment before the other.
        let shown = fetch_concert(region, name).await;
        let is_stocked = shown.as_ref().is_ok_and(|shown| {
            shown.tiers.iter().all(|tier| tier.availability != TierAvailability::NoneHere)
        });
        if is_stocked || Instant::now() > deadline {
            return shown;
        }
        tokio::time::sleep(Duration::from_millis(50)).await;
    }
}

/// Returns whether a region already shows this definition.
fn matches_definition(shown: &Concert, definition: &ConcertDefinition) -> bool {
    let tier = |(shown, defined): (&region_api::wire::ConcertTier, &TierDefinition)| {
        shown.tier == defined.tier && shown.price == defined.price
    };
    let has_details = shown.title == definition.title
        && shown.venue == definition.venue
        && (shown.starts_at, shown.refundable) == (definition.starts_at, definition.refundable);
    // A sale that is over takes nothing else from a definition.
    if matches!(shown.state, ConcertState::Closed | ConcertState::Cancelled) {
        return has_details;
    }
    has_details
        && shown.sale_opens_at == definition.sale_opens_at
        && shown.sale_closes_at == definition.sale_ends_at()
        && shown.hold_ms == definition.hold_ms
        && (shown.max_per_order, shown.max_per_person)
            == (definition.max_per_order, definition.max_per_person)
        && shown.tiers.len() == definition.tiers.len()
        && shown.tiers.iter().zip(&definition.tiers).all(tier)
}

/// Waits until every region shows the change. Prints a message for regions that do not show it in
/// time: they will apply it when they reach the arbiters again.
/// Returns a region that shows it, if possible the `preferred` one.
async fn wait_until_applied<'a>(
    cluster: &'a ClusterFile,
    preferred: &'a RegionAccess,
    name: &ConcertName,
    is_applied: impl Fn(&Concert) -> bool,
) -> Result<&'a RegionAccess> {
    let deadline = Instant::now() + EVERYWHERE_WITHIN;
    let mut showing = None;
    'regions: for region in &cluster.regions {
        while !fetch_concert(region, name).await.is_ok_and(|shown| is_applied(&shown)) {
            if Instant::now() > deadline {
                output::note(format_args!(
                    "region {} has not applied the change yet: it is not running, or cannot reach \
                     the arbiters (`cargo ops status`)",
                    region.region
                ));
                continue 'regions;
            }
            tokio::time::sleep(Duration::from_millis(50)).await;
        }
        if showing.is_none() || region == preferred {
            showing = Some(region);
        }
    }
    Ok(showing.unwrap_or(preferred))
}

async fn fetch_concert(region: &RegionAccess, name: &ConcertName) -> Result<Concert> {
    client::fetch_json(client::http()?.get(format!("{}/v1/concerts/{name}", region.public))).await
}

pub(crate) fn print(context: &CommandContext, concert: &Concert) -> Result<()> {
    if context.json {
        return output::json(concert);
    }
    print_table(concert);
    Ok(())
}

fn print_table(concert: &Concert) {
    output::line(format_args!(
        "{} ({}) in {}: {}{}, {} waiting, as of {}",
        concert.concert,
        concert.title,
        concert.region,
        state_text(concert.state),
        if concert.paused { ", paused" } else { "" },
        concert.queue.waiting,
        state_text(concert.as_of)
    ));
    if let Some(notice) = &concert.notice {
        output::line(format_args!("notice: {notice}"));
    }
    let mut table = output::table(&["tier", "title", "price", "availability"]);
    for tier in &concert.tiers {
        let price = format!("{} {} (minor units)", tier.price.amount, tier.price.currency.as_str());
        table.add_row([
            tier.tier.to_string(),
            tier.title.clone(),
            price,
            state_text(tier.availability),
        ]);
    }
    output::line(table);
}

fn definition_of(create: &CreateArgs) -> ConcertDefinition {
    ConcertDefinition {
        concert: None,
        title: create.title.clone().unwrap_or_else(|| create.selection.name.to_string()),
        venue: create.venue.clone(),
        starts_at: create.starts,
        sale_opens_at: create.opens,
        sale_closes_at: create.closes,
        hold_ms: create.hold_ms,
        max_per_order: create.max_per_order,
        max_per_person: create.max_per_person,
        max_per_identity: create.max_per_identity,
        guests: !create.no_guests,
        challenge: create.challenge,
        refundable: create.refundable,
        waitlist_factor: create.waitlist_factor,
        shards: create.shards,
        tiers: create.tiers.clone(),
        weights: None,
    }
}

/// Parses a tier such as `A=1000@12000EUR`.
pub(crate) fn parse_tier(text: &str) -> Result<TierDefinition> {
    let shape =
        || anyhow!("write a tier as NAME=TOTAL@PRICE in minor units, such as A=1000@12000EUR");
    let (name, rest) = text.split_once('=').ok_or_else(shape)?;
    let (total, price) = rest.split_once('@').ok_or_else(shape)?;
    let split = price.find(|c: char| !c.is_ascii_digit()).ok_or_else(shape)?;
    let (amount, currency) = price.split_at(split);
    let price =
        Money { amount: amount.parse().map_err(|_| shape())?, currency: Currency::new(currency)? };
    let total = total.parse().map_err(|_| shape())?;
    Ok(TierDefinition { tier: TierName::new(name)?, title: String::new(), price, total })
}

/// Parses a duration such as `10m` into milliseconds.
fn parse_duration_ms(text: &str) -> Result<u64> {
    Ok(u64::try_from(humantime::parse_duration(text)?.as_millis())?)
}

/// Parses `now` or an RFC 3339 time.
pub(crate) fn parse_time(text: &str) -> Result<Timestamp> {
    if text == "now" {
        return Ok(now());
    }
    let parsed = OffsetDateTime::parse(text, &Rfc3339);
    parsed
        .map(Timestamp::from_datetime)
        .map_err(|_| anyhow!("write `now` or an RFC 3339 time, such as 2030-01-31T18:00:00Z"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_tier_is_parsed_as_documented() {
        let read = parse_tier("A=1000@12000EUR").unwrap();
        assert_eq!((read.tier.as_str(), read.total, read.price.amount), ("A", 1000, 12_000));
        assert_eq!(read.price.currency.as_str(), "EUR");
        for wrong in
            ["A", "A=1", "A=1@EUR", "A=1@5", "=1@5EUR", "A=x@5EUR", "A=1@5euro", "A=-1@5EUR"]
        {
            assert!(parse_tier(wrong).is_err(), "{wrong}");
        }
    }

    #[test]
    fn a_time_is_now_or_rfc_3339() {
        assert_eq!(parse_time("2030-01-31T18:00:00Z").unwrap().ms(), 1_896_112_800_000);
        assert!(parse_time("now").unwrap().ms() > 1_700_000_000_000);
        assert!(parse_time("tomorrow").is_err());
    }
}
