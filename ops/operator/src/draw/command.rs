//! The arguments of `ops draw`.

use super::beacon::{self, SupplyBeaconArgs};
use super::skip::{self, SkipRegionArgs};
use super::source::{DrawSelection, DrawSource};
use super::verify::{self, VerifyDrawArgs};
use super::watch::{self, WatchDrawArgs};
use super::{demand, export, show};
use crate::CommandContext;
use anyhow::Result;
use cluster::ClusterFile;
use region_api::draw::DrawName;

/// Arguments of `ops draw`.
#[derive(Debug, clap::Args)]
pub struct DrawArgs {
    #[command(subcommand)]
    command: DrawSubcommand,
}

#[derive(Debug, clap::Subcommand)]
enum DrawSubcommand {
    /// Show the times of a draw, its step in each region, its seals and its result
    Show(DrawSelection),
    /// Sum the persons and tickets that ask for each tier, by rank and region
    Demand {
        /// Name of the draw
        name: DrawName,
    },
    /// Follow a draw until it has winners, and save the seals that appear before its round
    Watch(WatchDrawArgs),
    /// Print the public file of a draw, and warn if regions have different ones
    Export(DrawSelection),
    /// Give the round of a draw to regions that cannot reach the beacon
    Beacon(SupplyBeaconArgs),
    /// Let a draw go on without a region that is away. Its entrants cannot win
    Skip(SkipRegionArgs),
    /// Check a public file, and compute its winners again. Needs no cluster
    Verify(Box<VerifyDrawArgs>),
}

/// Runs the subcommand.
pub async fn run(context: &CommandContext, args: DrawArgs) -> Result<()> {
    match args.command {
        DrawSubcommand::Show(selection) => show::run(context, &selection).await,
        DrawSubcommand::Demand { name } => {
            let sources = DrawSource::of_cluster(&ClusterFile::read(&context.home)?, &name)?;
            demand::run(context, &name, &sources).await
        }
        DrawSubcommand::Watch(args) => watch::run(context, args).await,
        DrawSubcommand::Export(selection) => export::run(context, &selection).await,
        DrawSubcommand::Beacon(args) => beacon::run(context, args).await,
        DrawSubcommand::Skip(args) => skip::run(context, args).await,
        DrawSubcommand::Verify(args) => verify::run(context, &args),
    }
}
