//! The arguments of `ops concert`, and its short subcommands: create, show, pause, resume, close,
//! reopen and notice.

use super::cancellation::{self, CancelArgs};
use super::catalogue_fields::{keep_fields, used_settings};
use super::catalogue_flags::CatalogueFlags;
use super::change::{self, ChangeArgs};
use super::dates::{TypedDates, check_draw, instant_of, usage};
use super::drafts;
use super::draw_flags::DrawFlags;
use super::ensure_demo;
use super::export::{self, ExportArgs};
use super::gate_flags::GateFlags;
use super::import::{self, ImportArgs};
use super::list::{self, ListArgs};
use super::messages::{self, MailedConcert, MessageArgs};
use super::pass_fields::keep_passes;
use super::picture_upload::upload_picture;
use super::revenue::{self, RevenueArgs};
use super::review::{self, ReviewArgs};
use super::save::{fetch_concert, fetch_stored_definition, save_concert, wait_until_applied};
use super::seat_fields;
use super::show::{fetch_shown_definition, print, print_defined};
use super::typed_tiers::{TypedTier, parse_tier, resolve_tiers};
use super::value_parsers::{parse_duration_ms, parse_time};
use super::{waiting_list, warnings};
use crate::confirmation::Confirmation;
use crate::excess_orders::{self, ExcessArgs};
use crate::seat_maps::SeatMapStore;
use crate::settlement::{archive, find_payment, settle};
use crate::{CommandContext, living_regions, output};
use anyhow::Result;
use arbiter_api::CommandReply;
use clap::Subcommand;
use cluster::arbiter_client::ArbiterClient;
use cluster::client::AdminClient;
use cluster::{ClusterFile, RegionAccess};
use region_api::wire::{Concert, ConcertDefinition, ConcertState, NoticeRequest, ReopenRequest};
use region_api::{
    ConcertName, RegionName, SeatMap, SeatMapId, Timestamp, TitleText, TypedTime, VenueZone,
};
use serde_json::{Value, json};

/// Arguments of `ops concert`.
#[derive(Debug, clap::Args)]
pub struct ConcertArgs {
    #[command(subcommand)]
    command: ConcertSubcommand,
}

#[derive(Debug, Subcommand)]
enum ConcertSubcommand {
    /// Create a concert, or replace its definition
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

#[derive(Debug, clap::Args)]
#[command(after_help = "\
An existing concert gets the defaults of the flags that you leave out. Only the settings from
--description to --code stay until you change or remove them. So do its seats, passes and windows.

With --seat-map, a tier names its seats in place of a total:
  --tier Balcony@45.00EUR               the category of this name
  --tier 'A=Front stalls@89.00EUR'      another category; join several with +
  --tier W=wheelchair@45.00EUR          the wheelchair spaces with their companion seats
  --tier B=all@59.00EUR                 all seats that no other tier has
  --tier standing=300@25.00EUR          tickets without seats")]
pub(super) struct CreateArgs {
    #[command(flatten)]
    selection: ConcertSelection,
    /// Tier as NAME=TOTAL@PRICE, such as A=1000@120.00EUR. Write the decimals: a price without
    /// them is in minor units. Repeat for each tier
    #[arg(long = "tier", value_parser = parse_tier)]
    #[arg(required_unless_present_any = ["capacity", "stops", "classes"])]
    tiers: Vec<TypedTier>,
    /// Id of the hall's map, as `cargo ops seats import` prints it
    #[arg(long, value_name = "ID", conflicts_with = "capacity")]
    seat_map: Option<SeatMapId>,
    /// Start of the sale: a time as for --starts, or now
    #[arg(long, default_value = "now", value_parser = parse_time)]
    opens: TypedTime,
    /// End of the sale [default: the start of the concert, or the end of its last window]
    #[arg(long, value_parser = parse_time)]
    closes: Option<TypedTime>,
    /// Start of the concert: "2031-06-12 20:00" in its time zone, or 2031-06-12T20:00-07:00
    #[arg(long, value_parser = parse_time)]
    starts: Option<TypedTime>,
    /// End of the concert
    #[arg(long, value_parser = parse_time)]
    ends: Option<TypedTime>,
    /// Opening of the doors, not after the start
    #[arg(long, value_parser = parse_time)]
    doors_open: Option<TypedTime>,
    /// Zone of the venue, such as America/Los_Angeles [default: the offset in --starts]
    #[arg(long, allow_hyphen_values = true)]
    time_zone: Option<VenueZone>,
    /// Time that a buyer has to pay; at a gate, the length of a visit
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
    title: Option<TitleText>,
    /// Place of the concert
    #[arg(long, default_value = "")]
    venue: TitleText,
    /// Sell only to signed-in buyers
    #[arg(long)]
    no_guests: bool,
    /// Require a solved challenge for a new session
    #[arg(long)]
    challenge: bool,
    /// Let buyers return unused tickets until the doors open
    #[arg(long)]
    refundable: bool,
    /// Waiting requests for each unsold ticket of a tier, at least 1 [default: no limit]
    #[arg(long)]
    waitlist_factor: Option<f64>,
    /// Number of queue shards. Cannot be changed later
    #[arg(long)]
    shards: Option<u16>,
    #[command(flatten)]
    draw: DrawFlags,
    #[command(flatten)]
    gate: GateFlags,
    #[command(flatten)]
    catalogue: CatalogueFlags,
    #[command(flatten)]
    confirmation: Confirmation,
}

impl CreateArgs {
    /// The likely mistakes in these flags, which give the definition `new`.
    pub(super) fn warnings(
        &self,
        new: &ConcertDefinition,
        stored: Option<&ConcertDefinition>,
    ) -> Vec<String> {
        let mut all = warnings::of_prices(&self.tiers, &self.catalogue);
        all.extend(warnings::of_values(new, stored));
        all.extend(stored.and_then(|old| warnings::of_resets(&self.selection.name, new, old)));
        all
    }

    fn seat_map_after(&self, stored: Option<&ConcertDefinition>) -> Option<SeatMapId> {
        self.seat_map.or_else(|| stored?.seat_map)
    }
}

/// Runs the subcommand.
pub async fn run(context: &CommandContext, args: ConcertArgs) -> Result<()> {
    let cluster = ClusterFile::read(&context.home)?;
    match args.command {
        ConcertSubcommand::Create(mut args) => {
            let CreateArgs { selection, catalogue, .. } = &mut *args;
            upload_picture(&cluster, selection.region.as_ref(), catalogue).await?;
            create_concert(context, &cluster, &args).await
        }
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
        ConcertSubcommand::Close(selection) => {
            let is_closed = |shown: &Concert| {
                matches!(shown.state, ConcertState::Closed | ConcertState::Cancelled)
            };
            print(context, &change_sale(&cluster, &selection, "close", is_closed).await?)
        }
        ConcertSubcommand::Reopen { selection, closes, confirmation } => {
            let closes = closing_time(&cluster, &selection, closes).await?;
            confirmation.ask_or_warn(&closing_warnings(&cluster, &selection, closes).await)?;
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

async fn create_concert(
    context: &CommandContext,
    cluster: &ClusterFile,
    create: &CreateArgs,
) -> Result<()> {
    let ConcertSelection { name, region } = &create.selection;
    let stored = fetch_stored_definition(cluster, region.as_ref(), name).await?;
    let stored = stored.map(ConcertDefinition::without_limit_stock);
    let maps = SeatMapStore { cluster, region: region.as_ref() };
    let map = maps.fetch_if_named(create.seat_map_after(stored.as_ref())).await?;
    let definition = definition_of(create, stored.as_ref(), map.as_ref())?;
    let mut doubts = create.warnings(&definition, stored.as_ref());
    doubts.extend(warnings::of_invoices(cluster, &[(&definition, stored.as_ref())]).await);
    doubts.extend(warnings::of_human_check(cluster, &[(&definition, stored.as_ref())]).await);
    create.confirmation.ask_or_warn(&doubts)?;
    let concert = save_concert(cluster, region.as_ref(), name, &definition).await?;
    if let Some(map) = &map {
        seat_fields::remarks(&definition, stored.as_ref(), map).iter().for_each(output::note);
    }

    let after = used_settings(&definition);
    let (mut kept, mut removed) = (Vec::new(), Vec::new());
    for (name, value) in stored.iter().flat_map(used_settings) {
        match after.iter().find(|(known, _)| *known == name) {
            Some((_, new)) if *new == value => kept.push(name),
            Some(_) => {}
            None => removed.push(name),
        }
    }
    for (what, names) in [("Kept", kept), ("Removed", removed)] {
        if !names.is_empty() {
            output::note(format_args!("{what} from the former definition: {}", names.join(", ")));
        }
    }
    print_defined(context, &concert, Some(&definition))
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

/// The definition that the flags describe, with the fields that stay from the `stored` one.
pub(super) fn definition_of(
    create: &CreateArgs,
    stored: Option<&ConcertDefinition>,
    map: Option<&SeatMap>,
) -> Result<ConcertDefinition> {
    let seat_map = create.seat_map_after(stored);
    let in_same_hall = stored.filter(|stored| stored.seat_map == seat_map);
    let title =
        create.title.clone().map_or_else(|| create.selection.name.to_string(), String::from);
    let mut definition = ConcertDefinition {
        venue: create.venue.clone().into(),
        hold_ms: create.hold_ms,
        max_per_order: create.max_per_order,
        max_per_person: create.max_per_person,
        max_per_identity: create.max_per_identity,
        guests: !create.no_guests,
        challenge: create.challenge,
        refundable: create.refundable,
        waitlist_factor: create.waitlist_factor,
        shards: create.shards,
        seat_map,
        ..ConcertDefinition::new(title, crate::clock::now(), Vec::new())
    };

    let products = &create.catalogue.products;
    products.set_train(&mut definition).map_err(usage)?;
    let (legs, mut known) = (definition.tiers.len(), definition.tiers.clone());
    known.extend(in_same_hall.into_iter().flat_map(|it| it.tiers.clone()));
    for new in resolve_tiers(&create.tiers, &known, map)? {
        match definition.tiers[..legs].iter_mut().find(|leg| leg.tier == new.tier) {
            Some(leg) => (leg.total, leg.price) = (new.total, new.price),
            None => definition.tiers.push(new),
        }
    }

    if let Some(stored) = stored {
        keep_fields(&mut definition, stored, |_, _| false);
        keep_passes(&mut definition, stored, |_, _| false);
        // Kept windows move from the former start to the typed one.
        if definition.tiers.iter().any(|tier| tier.window().is_some()) {
            definition.starts_at = create.starts.and(stored.starts_at);
        }
    }
    products.set_passes(&mut definition).map_err(usage)?;

    let CatalogueFlags { public_opens, refundable_until, announce_at, .. } = create.catalogue;
    let CreateArgs { starts, ends, doors_open, closes, .. } = *create;
    let (time_zone, opens) = (create.time_zone.clone(), Some(create.opens));
    TypedDates {
        time_zone,
        starts,
        ends,
        doors_open,
        opens,
        closes,
        public_opens,
        refundable_until,
        announce_at,
        admits: products.admits.clone(),
        stop_times: products.stop_times.clone(),
        draw: create.draw.clone(),
    }
    .apply(&mut definition, false)
    .map_err(usage)?;
    create.gate.clone().create(&mut definition)?;
    check_draw(&definition)?;
    create.catalogue.clone().apply(&mut definition).map_err(usage)?;
    Ok(definition)
}
