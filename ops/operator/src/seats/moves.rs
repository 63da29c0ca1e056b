//! `ops seats move`: moves unsold seats between tiers, and in and out of sale.

use super::command::fetch_seated_concert;
use super::selection::SeatSelection;
use crate::concert::save::{save_concert, wait_until_saved};
use crate::seat_maps::{SeatMapStore, count_text, short_names};
use crate::{CommandContext, CommandFailure, output};
use anyhow::{Context as _, Result};
use arbiter_api::{ChangeConcertRequest, CommandReply};
use cluster::ClusterFile;
use cluster::arbiter_client::ArbiterClient;
use cluster::client::AdminClient;
use region_api::body::Checked as _;
use region_api::wire::{ConcertDefinition, SeatMove, TierDefinition};
use region_api::{ConcertName, Money, RegionName, SeatMap, SeatSet, TierName};
use serde_json::{Value, json};

/// Arguments of `ops seats move`.
#[derive(Debug, clap::Args)]
#[command(after_help = "\
All seats move, or none. A wheelchair space takes its companion seats along.

  cargo ops seats move theatre --section Stalls --row C --seat 6-9 --to house --price 0EUR --hidden
  cargo ops seats move theatre --from house --to A
  cargo ops seats move theatre --section Balcony --row C-D --out-of-sale")]
pub(super) struct SeatMoveArgs {
    /// Name of the concert
    concert: ConcertName,
    #[command(flatten)]
    selection: SeatSelection,
    /// Tier that gets the seats
    #[arg(long, value_name = "TIER", required_unless_present = "out_of_sale")]
    to: Option<TierName>,
    /// Take the seats out of sale
    #[arg(long, conflicts_with_all = ["to", "price"])]
    out_of_sale: bool,
    /// Create the tier of --to with this price, such as 45.00EUR
    #[arg(long, value_parser = Money::parse_tier_price)]
    price: Option<Money>,
    /// Keep the new tier for the box office and for buyers with its code
    #[arg(long, requires = "price")]
    hidden: bool,
    /// Sell wheelchair spaces in the new tier
    #[arg(long, requires = "price")]
    wheelchair: bool,
    /// Show the seats, but move nothing
    #[arg(long)]
    dry_run: bool,
    /// Without arbiters, the region that sells the concert [default: the first]
    #[arg(long)]
    region: Option<RegionName>,
    /// Has no effect: the command asks nothing
    #[arg(long = "yes")]
    _yes: bool,
}

/// A move that the definition and the map allow.
#[derive(Debug)]
pub(super) struct PlannedSeatMove {
    map: SeatMap,
    before: ConcertDefinition,
    /// The definition with the new tier, which has no seats yet.
    with_new_tier: Option<ConcertDefinition>,
    moved: SeatMove,
    pub(super) after: ConcertDefinition,
}

impl SeatMoveArgs {
    pub(super) fn plan(
        &self,
        before: &ConcertDefinition,
        map: &SeatMap,
    ) -> Result<PlannedSeatMove, String> {
        let moved =
            SeatMove { seats: self.selection.find(map, &before.tiers)?, to: self.to.clone() };
        let with_new_tier = self.new_tier(before)?.map(|tier| {
            let tiers = before.tiers.iter().cloned().chain([tier]).collect();
            ConcertDefinition { tiers, ..before.clone() }
        });
        PlannedSeatMove::new(before, with_new_tier, moved, map)
    }

    /// A tier that exists as described is accepted, so that the command can be repeated.
    fn new_tier(&self, before: &ConcertDefinition) -> Result<Option<TierDefinition>, String> {
        let (Some(name), Self { hidden, wheelchair, .. }) = (&self.to, self) else {
            return Ok(None);
        };
        let known = before.tiers.iter().find(|tier| tier.tier == *name);
        match (known, self.price) {
            (None, Some(price)) => {
                let tier = TierDefinition::new(name.clone(), price, 0).with_seats(SeatSet::EMPTY);
                Ok(Some(TierDefinition { hidden: *hidden, wheelchair: *wheelchair, ..tier }))
            }
            (None, None) => {
                let names = Vec::from_iter(before.tiers.iter().map(|tier| tier.tier.as_str()));
                Err(format!(
                    "there is no tier {name}, only {}; --price creates it",
                    names.join(", ")
                ))
            }
            (Some(it), Some(price))
                if (it.price, it.hidden, it.wheelchair) != (price, *hidden, *wheelchair) =>
            {
                Err(format!("tier {name} exists with other settings; leave out --price"))
            }
            (Some(_), _) => Ok(None),
        }
    }
}

pub(super) async fn run(context: &CommandContext, args: SeatMoveArgs) -> Result<()> {
    let cluster = &ClusterFile::read(&context.home)?;
    let maps = SeatMapStore { cluster, region: args.region.as_ref() };
    let (before, map) = fetch_seated_concert(maps, &args.concert).await?;
    let planned = args.plan(&before, &map).map_err(CommandFailure::Usage)?;
    planned.carry_out(context, maps, &args.concert, args.dry_run).await
}

impl PlannedSeatMove {
    pub(super) fn new(
        before: &ConcertDefinition,
        with_new_tier: Option<ConcertDefinition>,
        moved: SeatMove,
        map: &SeatMap,
    ) -> Result<Self, String> {
        let after = with_new_tier.as_ref().unwrap_or(before).with_seats_moved(map, &moved);
        let after = after.map_err(|error| error.message)?;
        after.check().map_err(|error| error.to_string())?;
        Ok(Self { map: map.clone(), before: before.clone(), with_new_tier, moved, after })
    }

    /// Moves the seats, and prints the result.
    pub(super) async fn carry_out(
        &self,
        context: &CommandContext,
        maps: SeatMapStore<'_>,
        concert: &ConcertName,
        dry_run: bool,
    ) -> Result<()> {
        let Self { map, before, moved: SeatMove { seats, to }, after, .. } = self;
        let is_changed = after != before;
        if is_changed && !dry_run {
            self.save(maps, concert).await?;
        }

        if context.json {
            let (count, changed) = (seats.count(), is_changed && !dry_run);
            return output::json(
                &json!({"seats": count, "numbers": seats, "to": to, "changed": changed}),
            );
        }
        let count = count_text(seats.count(), "seat");
        output::line(format_args!("{count}: {}", short_names(map, seats)));
        for tier in &after.tiers {
            let former = before.tiers.iter().find(|it| it.tier == tier.tier);
            let former = former.map_or(0, |it| it.total);
            if former != tier.total {
                output::line(format_args!("tier {}: {former} → {}", tier.tier, tier.total));
            }
        }
        if !is_changed {
            output::note("nothing to change: they are there already");
        } else if dry_run {
            output::note("dry run, nothing was moved");
        }
        Ok(())
    }

    async fn save(&self, maps: SeatMapStore<'_>, concert: &ConcertName) -> Result<()> {
        let SeatMapStore { cluster, region } = maps;
        let Some(to) = self.with_new_tier.clone() else {
            return send_move(maps, concert, &self.moved).await.context("the move failed");
        };
        let failure = "the new tier exists, but the move failed";
        if cluster.arbiters.is_empty() {
            save_concert(cluster, region, concert, &to).await?;
            return send_move(maps, concert, &self.moved).await.context(failure);
        }

        let change = ChangeConcertRequest { from: self.before.clone(), to };
        let path = format!("/v1/concerts/{concert}/change");
        let _: CommandReply = ArbiterClient::of(cluster)?.post(&path, &change).await?;
        send_move(maps, concert, &self.moved).await.context(failure)?;
        wait_until_saved(cluster, cluster.region(None)?, concert, &self.after).await.map(drop)
    }
}

/// Sends a move to the arbiters, or to the standalone region.
pub(crate) async fn send_move(
    SeatMapStore { cluster, region }: SeatMapStore<'_>,
    concert: &ConcertName,
    moved: &SeatMove,
) -> Result<()> {
    if !cluster.arbiters.is_empty() {
        return ArbiterClient::of(cluster)?.move_seats(concert, moved).await.map(drop);
    }
    let path = format!("/v1/concerts/{concert}/seat-moves");
    AdminClient::of(cluster.region(region)?)?.post::<Value>(&path, moved).await.map(drop)
}
