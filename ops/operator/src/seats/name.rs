//! `ops seats name`: names a stored map.

use crate::seat_maps::SeatMapStore;
use crate::{CommandContext, output};
use anyhow::Result;
use cluster::ClusterFile;
use region_api::{RegionName, SeatMapId, TitleText};

/// Arguments of `ops seats name`.
#[derive(Debug, clap::Args)]
pub(super) struct SeatNameArgs {
    /// Id of the map, as `seats list` shows it
    map: SeatMapId,
    /// Name of the hall; "" removes it
    name: TitleText,
    /// Without arbiters, the region that has it [default: the first]
    #[arg(long)]
    region: Option<RegionName>,
}

pub(super) async fn run(context: &CommandContext, args: SeatNameArgs) -> Result<()> {
    let cluster = &ClusterFile::read(&context.home)?;
    let maps = SeatMapStore { cluster, region: args.region.as_ref() };
    let named = maps.rename(args.map, args.name.into()).await?;
    if context.json {
        return output::json(&named);
    }
    output::line(match named.name.as_str() {
        "" => "The hall has no name now. It may be deleted once no concert uses it.".to_owned(),
        name => format!("The hall is called {name}."),
    });
    Ok(())
}
