//! `ops seats block` and `ops seats release`.

use super::command::fetch_seated_concert;
use super::moves::PlannedSeatMove;
use super::selection::SeatSelection;
use crate::seat_maps::SeatMapStore;
use crate::{CommandContext, CommandFailure};
use anyhow::Result;
use cluster::ClusterFile;
use region_api::wire::{HouseAction, HouseMove};
use region_api::{ConcertName, RegionName};

/// Arguments of both commands.
#[derive(Debug, clap::Args)]
pub(super) struct HouseSeatArgs {
    /// Name of the concert
    concert: ConcertName,
    #[command(flatten)]
    selection: SeatSelection,
    /// Show the seats, but change nothing
    #[arg(long)]
    dry_run: bool,
    /// Without arbiters, the region that sells the concert [default: the first]
    #[arg(long)]
    region: Option<RegionName>,
}

pub(super) async fn run(
    context: &CommandContext,
    action: HouseAction,
    args: HouseSeatArgs,
) -> Result<()> {
    let cluster = &ClusterFile::read(&context.home)?;
    let maps = SeatMapStore { cluster, region: args.region.as_ref() };
    let (before, map) = fetch_seated_concert(maps, &args.concert).await?;
    let planned = args.selection.find(&map, &before.tiers).and_then(|seats| {
        let HouseMove { with_new_tier, moved } =
            before.plan_house_move(action, &seats, &map).map_err(|error| error.to_string())?;
        PlannedSeatMove::new(&before, with_new_tier, moved, &map)
    });
    let planned = planned.map_err(CommandFailure::Usage)?;
    planned.carry_out(context, maps, &args.concert, args.dry_run).await
}
