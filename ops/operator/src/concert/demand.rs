//! `ops concert demand`: the people who asked for tickets in all regions, and what became of them.

use crate::all_regions::{self, RegionAnswers};
use crate::{CommandContext, output};
use anyhow::Result;
use cluster::ClusterFile;
use region_api::ConcertName;
use region_api::wire::concert_demand::ConcertDemand;
use serde_json::json;

/// Runs the command.
pub(super) async fn run(
    context: &CommandContext,
    cluster: &ClusterFile,
    name: &ConcertName,
) -> Result<()> {
    let path = format!("/v1/concerts/{name}/demand");
    let RegionAnswers { answers, missing_regions } =
        all_regions::get::<ConcertDemand>(cluster, &path).await?;
    let mut demand = ConcertDemand::default();
    answers.iter().for_each(|(_, of_region)| demand.include(of_region));

    if context.json {
        let mut fields = json!(demand);
        (fields["concert"], fields["missing_regions"]) = (json!(name), json!(missing_regions));
        output::json(&fields)?;
    } else {
        print_demand(&demand);
    }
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
