//! `ops concert publish`, `preview` and `delete`.

use super::command::{ConcertSelection, fetch_from_any};
use super::save::{fetch_stored_definition, save_change, wait_until_gone};
use super::show::print_defined;
use crate::backup::ArchiveStore;
use crate::clock::now;
use crate::confirmation::Confirmation;
use crate::{CommandContext, output};
use anyhow::{Context as _, Result};
use arbiter_api::CommandReply;
use cluster::ClusterFile;
use cluster::arbiter_client::ArbiterClient;
use cluster::client::AdminClient;
use region_api::preview::ShopLinks;
use region_api::wire::ConcertDefinition;
use serde_json::{Value, json};

/// Ends a draft. The time of the announcement stays.
pub(super) async fn publish(
    context: &CommandContext,
    cluster: &ClusterFile,
    selection: &ConcertSelection,
) -> Result<()> {
    let (name, region) = (&selection.name, selection.region.as_ref());
    let stored = fetch_stored_definition(cluster, region, name).await?;
    let from = stored.with_context(|| format!("there is no concert {name}"))?;
    let to = ConcertDefinition { draft: false, ..from.clone() };

    let concert = save_change(cluster, region, name, from, &to).await?;
    if let Some(at) = to.announce_at.filter(|at| *at > now()) {
        output::note(format_args!("The shop hides {name} until {}.", to.time_text(at)));
    }
    print_defined(context, &concert, Some(&to))
}

/// Prints the link to the preview.
pub(super) async fn preview(
    context: &CommandContext,
    cluster: &ClusterFile,
    selection: &ConcertSelection,
) -> Result<()> {
    let (region, _) = fetch_from_any(cluster, selection).await?;
    let path = format!("/v1/concerts/{}/preview", selection.name);
    let links: ShopLinks = AdminClient::of(region)?.get(&path).await?;
    let url = links.preview_url.context("a preview needs the role programme or admin")?;
    if context.json {
        return output::json(&json!({"concert": selection.name, "url": url}));
    }
    output::line(url);
    Ok(())
}

/// Deletes a concert without buyers.
pub(super) async fn delete(
    context: &CommandContext,
    cluster: &ClusterFile,
    selection: &ConcertSelection,
    confirmation: Confirmation,
) -> Result<()> {
    let name = &selection.name;
    let consequences = format!("This deletes {name} for good. Its name cannot be used again.");
    confirmation.ask(&consequences, name.as_str())?;

    let path = format!("/v1/concerts/{name}");
    if cluster.arbiters.is_empty() {
        let region = cluster.region(selection.region.as_ref())?;
        let _: Value = AdminClient::of(region)?.delete(&path).await?;
    } else {
        let stored = fetch_stored_definition(cluster, None, name).await?;
        let is_draft = stored.is_some_and(|definition| definition.draft);
        let store = ArchiveStore::of(&context.home)?;
        let _: CommandReply = ArbiterClient::of(cluster)?.delete(&path).await?;
        wait_until_gone(cluster, name).await;

        // Arbiters from an older backup would miss the deleted rows, and halt the regions.
        match store {
            _ if is_draft => {}
            Some(store) => store.renew_daily_backup().await,
            None => output::note("This home has no backups. Back up the arbiters now."),
        }
    }
    if context.json {
        return output::json(&json!({"concert": name, "deleted": true}));
    }
    output::line(format_args!("{name} is deleted"));
    Ok(())
}
