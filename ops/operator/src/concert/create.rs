//! `ops concert create`.
//!
//! Invariant: it never changes an existing concert, because flags that are left out would go back
//! to their defaults. Repeating it succeeds if it describes the concert as it is.

use super::catalogue_fields::keep_fields;
use super::catalogue_flags::CatalogueFlags;
use super::dates::{TypedDates, check_draw, usage};
use super::differences::differences;
use super::draw_flags::DrawFlags;
use super::gate_flags::GateFlags;
use super::pass_fields::keep_passes;
use super::picture_upload::upload_picture;
use super::save::{fetch_stored_definition, save_change, save_concert};
use super::show::print_defined;
use super::typed_tiers::{TypedTier, parse_tier, resolve_tiers};
use super::value_parsers::{command_time, parse_duration_ms, parse_time};
use super::{seat_fields, warnings};
use crate::confirmation::Confirmation;
use crate::seat_maps::SeatMapStore;
use crate::{CommandContext, CommandFailure, output};
use anyhow::Result;
use cluster::ClusterFile;
use region_api::wire::ConcertDefinition;
use region_api::{
    ConcertName, RegionName, SeatMap, SeatMapId, Timestamp, TitleText, TypedTime, VenueZone,
};

/// Arguments of `ops concert create`.
#[derive(Debug, clap::Args)]
#[command(after_help = "\
This never changes an existing concert; `cargo ops concert change` does. Repeating the command
succeeds as long as it describes the concert.

With --seat-map, a tier names its seats in place of a total:
  --tier Balcony@45.00EUR               the category of this name
  --tier 'A=Front stalls@89.00EUR'      another category; join several with +
  --tier W=wheelchair@45.00EUR          the wheelchair spaces with their companion seats
  --tier B=all@59.00EUR                 all seats that no other tier has
  --tier standing=300@25.00EUR          tickets without seats")]
pub(super) struct CreateArgs {
    /// Name of the concert
    name: ConcertName,
    /// Region to show the concert from; without arbiters, the region that sells it [default: the
    /// first that is not written off]
    #[arg(long)]
    region: Option<RegionName>,
    /// Tier as NAME=TOTAL@PRICE, such as A=1000@120.00EUR. A price needs the decimals of its
    /// currency, unless it is 0. Repeat for each tier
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
    fn seat_map_after(&self, stored: Option<&ConcertDefinition>) -> Option<SeatMapId> {
        self.seat_map.or_else(|| stored?.seat_map)
    }
}

/// Runs the command.
pub(super) async fn run(
    context: &CommandContext,
    cluster: &ClusterFile,
    mut create: CreateArgs,
) -> Result<()> {
    upload_picture(cluster, create.region.as_ref(), &mut create.catalogue).await?;
    let (name, region) = (&create.name, create.region.as_ref());
    let stored = fetch_stored_definition(cluster, region, name).await?;
    let before = stored.clone().map(ConcertDefinition::without_limit_stock);
    let maps = SeatMapStore { cluster, region };
    let map = maps.fetch_if_named(create.seat_map_after(before.as_ref())).await?;
    let definition = definition_of(&create, before.as_ref(), map.as_ref())?;

    if let Some((stored, before)) = stored.zip(before) {
        check_is_repetition(name, &before, definition)?;
        // Servers still refuse a concert that is archived, and the command waits for all regions.
        let concert = save_change(cluster, region, name, stored, &before).await?;
        output::note(format_args!("{name} exists already; nothing was changed."));
        return print_defined(context, &concert, Some(&before));
    }

    create.confirmation.ask_if_doubtful(&warnings::of_concert(cluster, &definition, None).await)?;
    let concert = save_concert(cluster, region, name, &definition).await?;
    if let Some(map) = &map {
        seat_fields::remarks(&definition, None, map).iter().for_each(output::note);
    }
    print_defined(context, &concert, Some(&definition))
}

/// Refuses a definition that differs from the stored one in anything that flags can say.
fn check_is_repetition(
    name: &ConcertName,
    old: &ConcertDefinition,
    mut new: ConcertDefinition,
) -> Result<(), CommandFailure> {
    // `now` was an earlier time when the concert was created.
    let keep_if_now = |new: &mut Timestamp, old: Timestamp| {
        if *new == command_time() {
            *new = old.min(*new);
        }
    };
    keep_if_now(&mut new.sale_opens_at, old.sale_opens_at);
    if let Some((new, old)) = new.draw.as_mut().zip(old.draw.as_ref()) {
        keep_if_now(&mut new.entry_opens_at, old.entry_opens_at);
    }
    new.shards = new.shards.or(old.shards);
    new.weights.clone_from(&old.weights);
    for tier in &mut new.tiers {
        if let Some(old) = old.tiers.iter().find(|old| old.tier == tier.tier) {
            tier.title.clone_from(&old.title);
        }
    }

    let changes = differences(old, &new).join("\n  ");
    if changes.is_empty() {
        return Ok(());
    }
    Err(CommandFailure::Usage(format!(
        "nothing was saved: {name} has other settings, and a name stays taken, also if its concert \
         is deleted or archived. Choose another name, or run `cargo ops concert change {name}` \
         with the flags that should change. This command differs in:\n  {changes}"
    )))
}

/// The definition that the flags describe, with the fields that stay from the `stored` one.
pub(super) fn definition_of(
    create: &CreateArgs,
    stored: Option<&ConcertDefinition>,
    map: Option<&SeatMap>,
) -> Result<ConcertDefinition> {
    let seat_map = create.seat_map_after(stored);
    let in_same_hall = stored.filter(|stored| stored.seat_map == seat_map);
    let title = create.title.clone().map_or_else(|| create.name.to_string(), String::from);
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

#[cfg(test)]
mod tests {
    use super::*;
    use crate::concert::catalogue_tests::run_in_hall;

    const CREATE: &str = "create|may|--tier=A=9@50.00EUR";

    fn create(flags: &str) -> ConcertDefinition {
        run_in_hall(&format!("{CREATE}{flags}"), None, None).unwrap()
    }

    fn repeat(stored: &ConcertDefinition, flags: &str) -> Result<(), String> {
        let new = run_in_hall(&format!("{CREATE}{flags}"), Some(stored), None)?;
        check_is_repetition(&"may".parse().unwrap(), stored, new).map_err(|it| it.to_string())
    }

    #[test]
    fn an_existing_concert_loses_no_setting_and_gets_no_new_one() {
        for (former, flags, expected) in [
            ("|--opens=2097-01-01T10:00Z", "|--venue=Hall", "sale_opens_at: 2097"),
            ("|--refundable", "", "refundable: yes → no"),
            ("|--title=Spring", "", "title: \"Spring\" → \"may\""),
            ("|--no-guests", "", "guests: no → yes"),
            ("|--tier=B=5@9.00EUR", "", "total of tier B: 5 → none"),
            ("|--entry-opens=now", "", "draw.per: user → none"),
            ("|--draft", "|--venue=Hall", "venue: \"\" → \"Hall\""),
            ("", "|--vat-rate=19", "vat_rate: none → 19 %"),
        ] {
            let stored = create(former);
            let said = repeat(&stored, flags).unwrap_err();
            assert!(said.contains(expected) && said.contains("concert change may"), "{said}");
            assert_eq!(repeat(&stored, former), Ok(()));
        }
    }

    #[test]
    fn a_later_repetition_succeeds_despite_now_and_what_others_have_added() {
        let past = "|--opens=2020-01-01T10:00Z|--entry-opens=2020-01-01T09:00Z|--address=Quay 1";
        let mut stored = ConcertDefinition { shards: Some(4), ..create(past) };
        stored.tiers[0].title = "Stalls".to_owned();
        assert_eq!(repeat(&stored, "|--entry-opens=now"), Ok(()));
    }

    #[test]
    fn every_flag_with_a_price_refuses_one_without_decimals() {
        for flag in [
            "--tier=B=9@89EUR",
            "--fee=A=89EUR",
            "--price=A:kid=89EUR",
            "--price=A:kid=6.00EUR,fee=89EUR",
            "--pass=both=A+B@89EUR",
            "--class=second=9@89EUR",
            "--trip-price=second-1-3=89EUR",
        ] {
            for command in [CREATE, "change|may"] {
                let said = run_in_hall(&format!("{command}|{flag}"), None, None).unwrap_err();
                assert!(said.contains("write 89.00EUR or 0.89EUR"), "{said}");
            }
        }
    }
}
