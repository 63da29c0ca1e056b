//! `ops concert waiting-list`: counts, lists and removes the entries of all regions.

use super::save::fetch_stored_definition;
use crate::confirmation::Confirmation;
use crate::{CommandContext, CommandFailure, all_regions, output};
use anyhow::Result;
use cluster::ClusterFile;
use cluster::client::AdminClient;
use region_api::export::waiting_list::{
    FoundListEntry, ListEntryPage, ListEntryRemoval, ListEntrySearch,
};
use region_api::wire::waiting_list::counts::WaitingListCounts;
use region_api::{ConcertName, EmailAddress, RegionName};
use serde_json::{Value, json};

/// Arguments of `ops concert waiting-list`.
#[derive(Debug, clap::Args)]
pub(super) struct WaitingListArgs {
    /// Name of the concert
    name: ConcertName,
    /// List the entries, the longest waiting first
    #[arg(long)]
    entries: bool,
    /// List the entries with these parts of a name or an address
    #[arg(long, value_name = "TEXT")]
    search: Option<String>,
    /// Remove the entries of this address. An open offer goes to the next buyer
    #[arg(long, value_name = "ADDRESS", conflicts_with_all = ["entries", "search"])]
    remove: Option<EmailAddress>,
    #[command(flatten)]
    confirmation: Confirmation,
}

/// Runs the command.
pub(super) async fn run(
    context: &CommandContext,
    cluster: &ClusterFile,
    WaitingListArgs { name, entries, search, remove, confirmation }: WaitingListArgs,
) -> Result<()> {
    let removed = remove.as_ref().map(EmailAddress::as_str);
    let Some(search) = removed.or(search.as_deref()).or(entries.then_some("")) else {
        return count(context, cluster, &name).await;
    };
    let path = format!("/v1/concerts/{name}/waiting-list");
    let (mut entries, missing_regions) = find(cluster, &path, search).await?;

    if let Some(address) = removed {
        entries.retain(|it| it.line.email.eq_ignore_ascii_case(address));
        if entries.is_empty() {
            all_regions::fail_if_missing(&missing_regions, "entries")?;
            return Err(CommandFailure::Check(format!("{address} is not on this list")).into());
        }
        let effect = "The place is lost for good, and no mail is sent.";
        confirmation.ask(&format!("{}\n{effect}", describe(&entries)), name.as_str())?;
        for FoundListEntry { id, line } in &entries {
            let region = AdminClient::of(cluster.region(Some(&line.region))?)?;
            region.post::<Value>(&format!("{path}/remove"), &ListEntryRemoval { id: *id }).await?;
        }
    }

    if context.json {
        let field = if removed.is_some() { "removed" } else { "found" };
        output::json(&json!({ field: entries, "missing_regions": missing_regions }))?;
    } else if let Some(address) = removed {
        output::line(format_args!("✓ {address} is removed from the waiting list of {name}"));
    } else {
        output::line(describe(&entries));
    }
    all_regions::fail_if_missing(&missing_regions, "entries")
}

/// Reads all pages. Returns the entries, and the regions that are missing on any page.
async fn find(
    cluster: &ClusterFile,
    list: &str,
    search: &str,
) -> Result<(Vec<FoundListEntry>, Vec<RegionName>)> {
    let mut asked = ListEntrySearch { search: search.to_owned(), after: None };
    let (mut entries, mut missing) = (Vec::new(), std::collections::BTreeSet::new());
    loop {
        let pages = all_regions::post(cluster, &format!("{list}/search"), &asked).await?;
        missing.extend(pages.missing_regions);
        let page = ListEntryPage::merge(pages.answers.into_iter().map(|(_, it)| it).collect());
        entries.extend(page.entries);
        asked.after = page.next;
        if asked.after.is_none() {
            return Ok((entries, missing.into_iter().collect()));
        }
    }
}

fn describe(entries: &[FoundListEntry]) -> String {
    let mut table = output::table(&["since", "address", "name", "tickets", "state", "region"]);
    for FoundListEntry { line, .. } in entries {
        table.add_row([
            line.since.to_string(),
            line.email.clone(),
            line.name.clone(),
            format!("{} × {}", line.quantity, line.tiers.join(" or ")),
            line.state.clone(),
            line.region.to_string(),
        ]);
    }
    table.to_string()
}

async fn count(context: &CommandContext, cluster: &ClusterFile, name: &ConcertName) -> Result<()> {
    let add = |regions: Vec<WaitingListCounts>| {
        let mut counts = WaitingListCounts::default();
        regions.iter().for_each(|of_region| counts.include(of_region));
        counts
    };
    let missing_regions =
        all_regions::print_sum(context, cluster, name, "waiting-list", add, print_counts).await?;

    if !context.json
        && let Ok(Some(definition)) = fetch_stored_definition(cluster, None, name).await
        && definition.waiting_list_hold_ms.is_none()
    {
        output::note(format_args!("{name} has no waiting list; --waiting-list 12h starts one"));
    }
    all_regions::fail_if_missing(&missing_regions, "entries")
}

fn print_counts(counts: &WaitingListCounts) {
    let WaitingListCounts { entries, tickets, unconfirmed, offered, tiers } = counts;
    let mut table = output::table(&["tier", "entries", "tickets"]);
    for (tier, demand) in tiers {
        table.add_row([tier.clone(), demand.entries.to_string(), demand.tickets.to_string()]);
    }
    table.add_row(["any tier".to_owned(), entries.to_string(), tickets.to_string()]);
    output::line(table);
    output::line(format_args!("open offers: {offered}; unconfirmed addresses: {unconfirmed}"));
}
