//! `ops concert demand`: the people who asked for tickets in all regions, and what became of them.

use crate::{CommandContext, all_regions, output};
use anyhow::Result;
use cluster::ClusterFile;
use region_api::ConcertName;
use region_api::wire::concert_demand::ConcertDemand;

/// Runs the command.
pub(super) async fn run(
    context: &CommandContext,
    cluster: &ClusterFile,
    name: &ConcertName,
) -> Result<()> {
    let add = ConcertDemand::of_regions;
    let missing_regions =
        all_regions::print_sum(context, cluster, name, "demand", add, print_demand).await?;
    all_regions::fail_if_missing(&missing_regions, "buyers")
}

fn print_demand(ConcertDemand { all, tiers, unrecorded_joins }: &ConcertDemand) {
    let headings = all.columns().map(|(heading, _)| heading.to_lowercase());
    let headings = std::iter::once("people (tickets)").chain(headings.iter().map(String::as_str));
    let mut table = output::table(&Vec::from_iter(headings));
    let tiers = tiers.iter().map(|(tier, outcomes)| (tier.as_str(), outcomes));
    for (tier, outcomes) in tiers.chain([("all tiers", all)]) {
        let cells = outcomes.columns().map(|(_, it)| format!("{} ({})", it.people, it.tickets));
        table.add_row(Vec::from_iter(std::iter::once(tier.to_owned()).chain(cells)));
    }
    output::line(table);
    if *unrecorded_joins > 0 {
        output::note(format_args!("joins that are not recorded, or not yet: {unrecorded_joins}"));
    }
}
