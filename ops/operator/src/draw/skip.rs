//! `ops draw skip`: has the arbiters store that a draw no longer waits for a region.

use super::source::{DrawSource, ask_all};
use crate::confirmation::Confirmation;
use crate::{CommandContext, CommandFailure, output};
use anyhow::Result;
use arbiter_api::CommandReply;
use cluster::ClusterFile;
use cluster::arbiter_client::ArbiterClient;
use region_api::RegionName;
use region_api::draw::DrawName;
use region_api::wire::DrawState;
use serde_json::json;

/// Arguments of `ops draw skip`.
#[derive(Debug, clap::Args)]
pub(super) struct SkipRegionArgs {
    /// Name of the draw
    name: DrawName,
    /// Region for which it waits
    region: RegionName,
    #[command(flatten)]
    confirmation: Confirmation,
}

/// Runs the command.
pub(super) async fn run(context: &CommandContext, args: SkipRegionArgs) -> Result<()> {
    let SkipRegionArgs { name, region, confirmation } = args;
    let cluster = ClusterFile::read(&context.home)?;
    let arbiters = ArbiterClient::of(&cluster)?;
    let sources = DrawSource::of_cluster(&cluster, &name)?;
    let asked = ask_all(&sources, DrawSource::status).await?;
    let mut statuses = asked.answers.iter().map(|(_, it)| &it.status);
    if statuses.clone().all(|it| it.state == DrawState::Done && !it.skipped.contains_key(&region)) {
        let why = format!("nothing was done: the draw {name} is over");
        return Err(CommandFailure::Check(why).into());
    }

    let has_list =
        statuses.any(|it| it.region != region && it.seals.iter().any(|seal| seal.region == region));
    let entrants = if has_list {
        "Its list has arrived and takes part, but no tickets are kept for its winners."
    } else {
        "Its entrants cannot win, and the public file shows this decision with its time."
    };
    let what = format!(
        "The draw {name} goes on without {region}, for good. {entrants}\nThe tickets of {region} \
         reach other winners only when it returns or is written off."
    );
    confirmation.ask(&what, region.as_str())?;

    let path = format!("/v1/draws/{name}/regions/{region}/skip");
    let reply: CommandReply = arbiters.post(&path, &json!({})).await?;
    if context.json {
        return output::json(&reply);
    }
    output::line(format_args!("✓ the draw {name} no longer waits for {region}"));
    Ok(())
}
