//! The subcommands of `ops seats`.

use super::{house, import, list, moves, name, show};
use crate::seat_maps::SeatMapStore;
use crate::{CommandContext, CommandFailure};
use anyhow::{Context as _, Result};
use clap::Subcommand;
use region_api::wire::{ConcertDefinition, HouseAction};
use region_api::{ConcertName, SeatMap};

/// Arguments of `ops seats`.
#[derive(Debug, clap::Args)]
pub struct SeatsArgs {
    #[command(subcommand)]
    command: SeatsSubcommand,
}

#[derive(Debug, Subcommand)]
enum SeatsSubcommand {
    /// Read a hall from a pretix seating plan, a CSV file or a workbook, and store its map
    Import(import::SeatImportArgs),
    /// List the stored maps
    List(list::SeatListArgs),
    /// Name a hall. A hall with a name is kept, also when no concert uses it
    Name(name::SeatNameArgs),
    /// Show the categories of a map, or the seats in each tier of a concert
    Show(show::SeatShowArgs),
    /// Move unsold seats to another tier, or take them out of sale
    Move(Box<moves::SeatMoveArgs>),
    /// Block unsold seats for the house. Only the box office can issue them
    Block(Box<house::HouseSeatArgs>),
    /// Put blocked seats on sale again
    Release(Box<house::HouseSeatArgs>),
}

/// Runs the subcommand.
pub async fn run(context: &CommandContext, args: SeatsArgs) -> Result<()> {
    match args.command {
        SeatsSubcommand::Import(args) => import::run(context, args).await,
        SeatsSubcommand::List(args) => list::run(context, args).await,
        SeatsSubcommand::Name(args) => name::run(context, args).await,
        SeatsSubcommand::Show(args) => show::run(context, args).await,
        SeatsSubcommand::Move(args) => moves::run(context, *args).await,
        SeatsSubcommand::Block(args) => house::run(context, HouseAction::Block, *args).await,
        SeatsSubcommand::Release(args) => house::run(context, HouseAction::Release, *args).await,
    }
}

/// The definition of a concert with seats, and its map.
pub(crate) async fn fetch_seated_concert(
    maps: SeatMapStore<'_>,
    name: &ConcertName,
) -> Result<(ConcertDefinition, SeatMap)> {
    let stored = crate::concert::save::fetch_stored_definition(maps.cluster, maps.region, name);
    let missing = || format!("there is no concert {name}; see `cargo ops concert list`");
    let definition = stored.await?.with_context(missing)?;
    let unseated = || CommandFailure::Usage(format!("{name} has no numbered seats"));
    let map = maps.fetch(definition.seat_map.ok_or_else(unseated)?).await?;
    Ok((definition, map))
}
