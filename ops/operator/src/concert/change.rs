//! `ops concert change`: changes single settings of a concert and keeps the others.

use super::catalogue_flags::CatalogueFlags;
use super::catalogue_parsers::{
    Setting, parse_count_or_none, parse_factor_or_none, parse_time_or_none, parse_zone_or_none,
};
use super::dates::{TypedDates, check_draw, usage};
use super::differences::differences;
use super::draw_flags::DrawFlags;
use super::gate_flags::GateFlags;
use super::picture_upload::upload_picture;
use super::save::{fetch_concert, fetch_stored_definition, save_change};
use super::seat_fields;
use super::show::print_defined;
use super::typed_tiers::{TypedTier, parse_tier, resolve_tiers};
use super::value_parsers::{parse_draw_per, parse_duration_ms, parse_time};
use super::warnings;
use crate::clock::now;
use crate::confirmation::Confirmation;
use crate::seat_maps::SeatMapStore;
use crate::{CommandContext, CommandFailure, output};
use anyhow::{Context as _, Result};
use arbiter_api::ConcertOrder;
use cluster::ClusterFile;
use cluster::arbiter_client::ArbiterClient;
use region_api::wire::setting::ConcertSetting;
use region_api::wire::{ConcertDefinition, ConcertState, DrawPer};
use region_api::{ConcertName, RegionName, SeatMap, TitleText, TypedTime, VenueZone};

/// Arguments of `ops concert change`.
#[derive(Debug, clap::Args)]
#[command(after_help = "\
Until the sale has ended:
  texts and times   at any time
  --refundable      at any time, also for tickets that are already sold
  prices, --hold    for new holds; existing holds and orders keep theirs
  --vat-rate        for orders that are paid from now on
  codes, --hidden   for new joins; those who wait keep their places
  limits            for new holds; nobody loses tickets
  more tickets      at any time, also in a new tier
  fewer tickets     only those that no region has: `cargo ops quota move` takes them back
  passes            new ones and prices at any time; the tiers of a pass stay
  a train           places, prices, times and names at any time; its route and classes stay
  numbered seats    with `cargo ops seats move`
  a gate            address, rate and capacity at any time; running visits go on
  a draw            until its entry opens; tiers and limits then stay until it is done
Never: the names, order and currencies of existing tiers, and the number of shards.
A draft gets other tiers, or another hall, with `cargo ops concert import`.
The end, the doors and a timetable move with --starts. So do the windows until the first has
begun, the end of the sale unless it is more than a day before the start, and the end of returns
if the concert moves before it.")]
#[command(mut_group("ChangedSettings", |group| group.args(CatalogueFlags::ids())))]
pub struct ChangeArgs {
    /// Name of the concert
    name: ConcertName,
    /// Region to show the concert from; without arbiters, the region that sells it [default: the
    /// first that is not written off]
    #[arg(long)]
    region: Option<RegionName>,
    #[command(flatten)]
    changes: ChangedSettings,
    #[command(flatten)]
    catalogue: CatalogueFlags,
    #[command(flatten)]
    confirmation: Confirmation,
}

impl ChangeArgs {
    /// Whether a flag was typed that regions ignore after the sale.
    pub(super) fn concern_the_sale(&self) -> bool {
        self.changes.concern_the_sale() || self.catalogue.concern_the_sale()
    }

    /// The definition with the typed settings.
    pub(super) fn apply(
        self,
        mut before: ConcertDefinition,
        is_sale_over: bool,
        map: Option<&SeatMap>,
    ) -> Result<ConcertDefinition> {
        self.catalogue.products.set_train(&mut before).map_err(usage)?;
        for new in resolve_tiers(&self.changes.tiers, &before.tiers, map)? {
            match before.tiers.iter_mut().find(|tier| tier.tier == new.tier) {
                Some(tier) => (tier.total, tier.price) = (new.total, new.price),
                None => before.tiers.push(new),
            }
        }
        self.catalogue.products.set_passes(&mut before).map_err(usage)?;
        let mut changed = self.changes.apply(before, &self.catalogue, is_sale_over)?;
        check_draw(&changed)?;
        self.catalogue.apply(&mut changed).map_err(usage)?;
        Ok(changed)
    }
}

#[derive(Debug, Default, clap::Args)]
#[group(required = true)]
struct ChangedSettings {
    /// Total and price of an existing or a new tier, such as A=1200@120.00EUR, or only the
    /// price: A@120.00EUR. May be repeated
    #[arg(long = "tier", value_parser = parse_tier)]
    tiers: Vec<TypedTier>,
    /// Title
    #[arg(long)]
    title: Option<TitleText>,
    /// Place of the concert
    #[arg(long)]
    venue: Option<TitleText>,
    /// Start of the concert: "2031-06-12 20:00" in its time zone, 2031-06-12T20:00-07:00, or none
    #[arg(long, value_parser = parse_time_or_none)]
    starts: Option<Setting<TypedTime>>,
    /// End of the concert, or none
    #[arg(long, value_parser = parse_time_or_none)]
    ends: Option<Setting<TypedTime>>,
    /// Opening of the doors, not after the start; or none
    #[arg(long, value_parser = parse_time_or_none)]
    doors_open: Option<Setting<TypedTime>>,
    /// Zone of the venue, such as America/Los_Angeles, or none. Times that you do not give keep
    /// their instants
    #[arg(long, allow_hyphen_values = true, value_parser = parse_zone_or_none)]
    time_zone: Option<Setting<VenueZone>>,
    /// Start of the sale: a time as for --starts, or now
    #[arg(long, value_parser = parse_time)]
    opens: Option<TypedTime>,
    /// End of the sale; with none, the start of the concert
    #[arg(long, value_parser = parse_time_or_none)]
    closes: Option<Setting<TypedTime>>,
    /// Time that a buyer has to pay; at a gate, the length of a visit
    #[arg(long = "hold", value_name = "DURATION", value_parser = parse_duration_ms)]
    hold_ms: Option<u64>,
    /// Most tickets in one order
    #[arg(long)]
    max_per_order: Option<u16>,
    /// Most tickets of one buyer in all orders
    #[arg(long)]
    max_per_person: Option<u16>,
    /// Most tickets for one identity document, or none. Earlier joins without a document do not
    /// count
    #[arg(long, value_parser = parse_count_or_none)]
    max_per_identity: Option<Setting<u16>>,
    /// Sell only to signed-in buyers; --no-guests=false ends that
    #[arg(long, num_args = 0..=1, require_equals = true, default_missing_value = "true")]
    no_guests: Option<bool>,
    /// Require a solved challenge for a new session; --challenge=false ends that
    #[arg(long, num_args = 0..=1, require_equals = true, default_missing_value = "true")]
    challenge: Option<bool>,
    /// Waiting requests for each unsold ticket of a tier, at least 1; with none, no limit
    #[arg(long, value_parser = parse_factor_or_none)]
    waitlist_factor: Option<Setting<f64>>,
    /// Let buyers return unused tickets until the doors open; --refundable=false ends that
    #[arg(long, num_args = 0..=1, require_equals = true, default_missing_value = "true")]
    refundable: Option<bool>,
    // Not flattened from `DrawFlags`, because clap would then leave the required group empty.
    /// Opening of the entry. Gives a draw to a concert without one, until its sale opens. With
    /// none, the concert has no draw
    #[arg(long, value_parser = parse_time_or_none)]
    entry_opens: Option<Setting<TypedTime>>,
    /// Close of the entry
    #[arg(long, value_parser = parse_time)]
    entry_closes: Option<TypedTime>,
    /// Name of the draw. Concerts with the same name share one draw
    #[arg(long, value_name = "NAME")]
    draw: Option<ConcertName>,
    /// Time of the draw
    #[arg(long, value_parser = parse_time)]
    draw_at: Option<TypedTime>,
    /// Let reserves wait so long for winners who get no tickets although all regions answer
    #[arg(long = "draw-wait", value_name = "DURATION", value_parser = parse_duration_ms)]
    draw_wait_ms: Option<u64>,
    /// Unit that gets one number in the draw
    #[arg(long, value_name = "user|identity|card|code", value_parser = parse_draw_per)]
    draw_per: Option<DrawPer>,
    /// Require a saved card for an entry; --save-card=false ends that
    #[arg(long, num_args = 0..=1, require_equals = true, default_missing_value = "true")]
    save_card: Option<bool>,
    /// Address of the shop behind a gate
    #[arg(long, value_name = "URL")]
    gate: Option<String>,
    /// Most visits of a gate that begin in a minute, in all regions together
    #[arg(long, value_name = "N")]
    admit_per_min: Option<u32>,
    /// Most visitors of a gate at once
    #[arg(long, value_name = "N", conflicts_with = "tiers")]
    capacity: Option<u64>,
}

impl ChangedSettings {
    fn draw_flags(&self) -> DrawFlags {
        let Self { entry_closes, draw_at, draw_wait_ms, draw_per, save_card, .. } = *self;
        let (draw, entry_opens) = (self.draw.clone(), self.entry_opens.and_then(Setting::value));
        DrawFlags { entry_opens, entry_closes, draw, draw_at, draw_wait_ms, draw_per, save_card }
    }

    fn gate_flags(&self) -> GateFlags {
        let Self { admit_per_min, capacity, .. } = *self;
        GateFlags { gate: self.gate.clone(), admit_per_min, capacity }
    }

    fn concern_the_sale(&self) -> bool {
        let has_limits = self.max_per_order.or(self.max_per_person).is_some()
            || self.max_per_identity.is_some()
            || self.no_guests.or(self.challenge).is_some()
            || self.waitlist_factor.is_some();
        let has_times = self.opens.is_some()
            || self.closes.or(self.entry_opens).is_some()
            || self.hold_ms.is_some();
        let has_rules = self.draw_flags().are_given() || self.gate_flags().are_given();
        has_limits || has_times || has_rules || !self.tiers.is_empty()
    }

    fn apply(
        self,
        mut before: ConcertDefinition,
        catalogue: &CatalogueFlags,
        is_sale_over: bool,
    ) -> Result<ConcertDefinition> {
        let (draw, gate) = (self.draw_flags(), self.gate_flags());
        remove_if_none(self.entry_opens, &mut before.draw);
        let CatalogueFlags { public_opens, refundable_until, announce_at, .. } = *catalogue;
        TypedDates {
            time_zone: remove_if_none(self.time_zone, &mut before.time_zone),
            starts: remove_if_none(self.starts, &mut before.starts_at),
            ends: remove_if_none(self.ends, &mut before.ends_at),
            doors_open: remove_if_none(self.doors_open, &mut before.doors_open_at),
            opens: self.opens,
            closes: remove_if_none(self.closes, &mut before.sale_closes_at),
            public_opens,
            refundable_until,
            announce_at,
            admits: catalogue.products.admits.clone(),
            stop_times: catalogue.products.stop_times.clone(),
            draw,
        }
        .apply(&mut before, is_sale_over)
        .map_err(usage)?;

        let mut changed = ConcertDefinition {
            title: self.title.map_or(before.title, String::from),
            venue: self.venue.map_or(before.venue, String::from),
            hold_ms: self.hold_ms.unwrap_or(before.hold_ms),
            max_per_order: self.max_per_order.unwrap_or(before.max_per_order),
            max_per_person: self.max_per_person.unwrap_or(before.max_per_person),
            max_per_identity: self.max_per_identity.map_or(before.max_per_identity, Setting::value),
            guests: self.no_guests.map_or(before.guests, |is_refused| !is_refused),
            challenge: self.challenge.unwrap_or(before.challenge),
            waitlist_factor: self.waitlist_factor.map_or(before.waitlist_factor, Setting::value),
            refundable: self.refundable.unwrap_or(before.refundable),
            ..before
        };
        gate.change(&mut changed)?;
        Ok(changed)
    }
}

/// Removes the `stored` value if the flag is `none`, and otherwise returns the flag's value.
fn remove_if_none<T, S>(flag: Option<Setting<T>>, stored: &mut Option<S>) -> Option<T> {
    let value = flag?.value();
    stored.take_if(|_| value.is_none());
    value
}

/// A concert before its change.
struct StoredConcert {
    definition: ConcertDefinition,
    is_sale_over: bool,
    is_cancelled: bool,
}

impl StoredConcert {
    async fn fetch(
        cluster: &ClusterFile,
        region: Option<&RegionName>,
        name: &ConcertName,
    ) -> Result<Self> {
        if !cluster.arbiters.is_empty() {
            let path = format!("/v1/concerts/{name}");
            let order: ConcertOrder = ArbiterClient::of(cluster)?.get(&path).await?;
            // Its definition has no tiers any more, and the arbiters would name that instead.
            anyhow::ensure!(order.archived_at.is_none(), "{name} is archived, and cannot change");
            let (is_sale_over, is_cancelled) =
                (order.has_ended(now()), order.cancelled_at.is_some());
            return Ok(Self { definition: order.definition, is_sale_over, is_cancelled });
        }
        let definition = fetch_stored_definition(cluster, region, name).await?;
        let definition = definition.with_context(|| format!("there is no concert {name}"))?;
        let state = fetch_concert(cluster.region(region)?, name).await?.state;
        let is_cancelled = state == ConcertState::Cancelled;
        Ok(Self {
            definition,
            is_sale_over: is_cancelled || state == ConcertState::Closed,
            is_cancelled,
        })
    }
}

/// Whether the servers have left out codes, as they do for roles that may not edit concerts.
fn lacks_codes(definition: &ConcertDefinition) -> bool {
    match definition.personal_codes.first() {
        Some(series) => series.secret.is_empty(),
        None => definition.public_opens_at.is_some() && definition.codes.is_empty(),
    }
}

/// Runs the command.
pub async fn run(
    context: &CommandContext,
    cluster: &ClusterFile,
    mut args: ChangeArgs,
) -> Result<()> {
    let (name, region) = (args.name.clone(), args.region.clone());
    let region = region.as_ref();
    let StoredConcert { definition: from, is_sale_over, is_cancelled } =
        StoredConcert::fetch(cluster, region, &name).await?;
    if is_sale_over && args.concern_the_sale() {
        let newer = ConcertSetting::newer().filter(|it| it.changes_after_sale());
        let newer: String = newer.map(|it| it.flag() + ", ").collect();
        let why = format!(
            "the sale of {name} has ended, so only --title, --venue, --starts, --ends, \
             --doors-open, --admits, --stop-times, --time-zone, --description, --address, \
             --picture-url, {newer}--transferable and the terms of returns can change. \
             Run `cargo ops concert reopen {name}` first"
        );
        return Err(CommandFailure::Usage(why).into());
    }
    if lacks_codes(&from) {
        anyhow::bail!("changing {name} needs the role programme or admin");
    }

    upload_picture(cluster, region, &mut args.catalogue).await?;
    let needed_map = from.seat_map.filter(|_| !args.changes.tiers.is_empty());
    let map = SeatMapStore { cluster, region }.fetch_if_named(needed_map).await?;
    let (confirmation, before) = (args.confirmation, from.clone().without_limit_stock());
    let to = args.apply(before.clone(), is_sale_over, map.as_ref())?;
    confirmation.ask_if_doubtful(&warnings::of_concert(cluster, &to, Some(&before)).await)?;

    let concert = save_change(cluster, region, &name, from, &to).await?;
    differences(&before, &to).iter().for_each(output::note);
    if let Some(map) = &map {
        seat_fields::remarks(&to, Some(&before), map).iter().for_each(output::note);
    }
    if to.starts_at != before.starts_at
        && !is_cancelled
        && (is_sale_over || to.sale_ends_at().is_some_and(|at| at <= now()))
    {
        let program = common::program_name::name();
        output::note(format_args!("The sale is over. To sell on: {program} concert reopen {name}"));
    }
    print_defined(context, &concert, Some(&to))
}
