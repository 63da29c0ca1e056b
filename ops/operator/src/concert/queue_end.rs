//! `ops concert end-queue`: turns all who wait away, in every region that answers.

use super::command::ConcertSelection;
use crate::all_regions;
use crate::confirmation::Confirmation;
use crate::{CommandContext, CommandFailure, output};
use anyhow::Result;
use cluster::ClusterFile;
use region_api::wire::sale_change::{EndQueueRequest, WaitingBuyers};
use serde_json::{Value, json};

/// Counts the buyers, asks, and ends the queue. Fails if a region has not confirmed it.
pub(super) async fn run(
    context: &CommandContext,
    cluster: &ClusterFile,
    ConcertSelection { name, region }: ConcertSelection,
    confirmation: Confirmation,
) -> Result<()> {
    let mut chosen = cluster.clone();
    if region.is_some() || cluster.arbiters.is_empty() {
        chosen.regions = vec![cluster.region(region.as_ref())?.clone()];
    }
    let path = format!("/v1/concerts/{name}/end-queue");
    let counted = all_regions::get::<WaitingBuyers>(&chosen, &path).await?;
    let waiting: u64 = counted.answers.iter().map(|(_, it)| it.waiting).sum();
    let effect = format!(
        "Waiting buyers in the regions that answer: {waiting}. All are rejected as sold out, and \
         lose their places. The sale, the holds and the waiting list go on."
    );
    confirmation.ask(&effect, name.as_str())?;

    let request = EndQueueRequest { request_id: uuid::Uuid::new_v4() };
    let mut ended = all_regions::post::<Value>(&chosen, &path, &request).await?;
    // A long queue may take more time than one request has.
    if !ended.missing_regions.is_empty() {
        ended = all_regions::post(&chosen, &path, &request).await?;
    }

    let regions = Vec::from_iter(ended.answers.iter().map(|(region, _)| region.as_str()));
    let missing = Vec::from_iter(ended.missing_regions.iter().map(|region| region.as_str()));
    if context.json {
        output::json(&json!({ "concert": name, "ended": regions, "missing_regions": missing }))?;
    } else if !regions.is_empty() {
        output::line(format_args!("✓ the queue of {name} has ended in {}", regions.join(", ")));
    }
    if missing.is_empty() {
        return Ok(());
    }
    let why = format!(
        "no answer from {}: buyers may still wait there; repeat the command later with --region",
        missing.join(", ")
    );
    Err(CommandFailure::Unreachable(why).into())
}
