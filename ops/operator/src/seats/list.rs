//! `ops seats list`: the stored maps.

use crate::seat_maps::SeatMapStore;
use crate::{CommandContext, output};
use anyhow::Result;
use cluster::ClusterFile;
use region_api::RegionName;

/// Arguments of `ops seats list`.
#[derive(Debug, clap::Args)]
pub(super) struct SeatListArgs {
    /// Without arbiters, the region that has them [default: the first]
    #[arg(long)]
    region: Option<RegionName>,
}

pub(super) async fn run(context: &CommandContext, args: SeatListArgs) -> Result<()> {
    let cluster = &ClusterFile::read(&context.home)?;
    let list = SeatMapStore { cluster, region: args.region.as_ref() }.list().await?;
    if context.json {
        return output::json(&list);
    }
    if list.seat_maps.is_empty() {
        output::note("No map is stored. Store one with `cargo ops seats import FILE`.");
        return Ok(());
    }

    let columns = ["seat map", "seats", "concerts", "venue", "best sections", "name"];
    let mut table = output::table(&columns);
    for map in list.seat_maps {
        let (seats, concerts) = (map.seats.to_string(), map.concerts.to_string());
        table.add_row([
            map.seat_map.to_string(),
            seats,
            concerts,
            map.venue,
            map.sections.join(", "),
            map.name,
        ]);
    }
    output::line(table);
    Ok(())
}
