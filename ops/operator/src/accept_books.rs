//! `ops region accept-books`: continues the sales of a region on an older copy of its database.

use crate::confirmation::Confirmation;
use crate::{CommandContext, CommandFailure, lost_orders, output};
use anyhow::{Context as _, Result, bail};
use arbiter_api::advice;
use cluster::client::AdminClient;
use cluster::{ClusterError, ClusterFile, RegionAccess};
use region_api::body::Checked as _;
use region_api::wire::{AcceptBooksRequest, Concert, ConcertList, ConcertState, NodeStatus};
use region_api::{ConcertName, RegionName};
use serde_json::{Value, json};
use std::collections::BTreeSet;

/// What a restore undoes without a trace.
pub(crate) const LOST_STAFF_WORK: &str = "\
Repeat what staff did after the backup:
  - tickets that were issued or voided at the box office, and refunds paid in another way
  - door phones that were signed out, and revoked sessions and tokens
  - people who were forgotten
  - personal codes that were made or revoked
  - unless the arbiters still have them: new, changed, postponed, paused, closed and cancelled \
concerts and days, moved seats, and revoked certificates";

/// Arguments of `ops region accept-books`.
#[derive(Debug, clap::Args)]
pub(crate) struct AcceptBooksArgs {
    /// The region
    region: RegionName,
    /// Why the newer database can never commit again. Stored in the region's audit log
    #[arg(long, value_name = "TEXT")]
    reason: String,
    #[command(flatten)]
    confirmation: Confirmation,
}

pub(crate) async fn run(context: &CommandContext, args: AcceptBooksArgs) -> Result<()> {
    let AcceptBooksArgs { region: name, reason, confirmation } = args;
    let checked = AcceptBooksRequest { reason: reason.clone() }.check();
    checked.map_err(|error| CommandFailure::Usage(error.to_string()))?;
    let cluster = ClusterFile::read(&context.home)?;
    let region = cluster.region(Some(&name))?;

    let status: NodeStatus = AdminClient::of(region)?.get("/v1/status").await?;
    if status.arbiter.is_some_and(|arbiter| arbiter.halted.is_some()) {
        bail!(CommandFailure::Check(format!(
            "nothing was done: the arbiters have halted {name}. To go on with its database, run \
             `{}`",
            advice::about(advice::REGION_CONTINUE, &name)
        )));
    }
    let what = format!(
        "{name} continues with its present database. Paid orders that it lacks are issued again \
         if possible. The others are refunded, unless their concert may have been archived since, \
         and their tickets go on sale again. If the newer database can still commit, tickets are \
         sold twice.\n{LOST_STAFF_WORK}"
    );
    confirmation.ask(&what, name.as_str())?;

    let node = AdminClient::of(region)?;
    let issued = lost_orders::reissue(&node, lost_orders::find_payments(&node).await, None).await;
    let issued = issued.context("the books are not accepted; repeat this command")?.len();
    let accepted = accept_all(region, &reason).await?;
    if accepted.is_empty() {
        let why = "nothing was done: the database has no concert. Create the lost ones first";
        bail!(CommandFailure::Check(why.to_owned()));
    }
    if context.json {
        return output::json(
            &json!({"region": name, "accepted": accepted, "issued_again": issued}),
        );
    }
    output::line(format_args!(
        "✓ {name} has accepted its books; concerts: {}; lost orders issued again: {issued}",
        accepted.len()
    ));
    Ok(())
}

/// Accepts the books at each node, because each has its own rollback guard. Takes every concert
/// that is not archived: if the guards are lost too, nothing shows which ones have changed.
pub(crate) async fn accept_all(
    region: &RegionAccess,
    reason: &str,
) -> Result<BTreeSet<ConcertName>> {
    let concerts = list_concerts(&AdminClient::of(region)?).await?;
    let concerts = Vec::from_iter(concerts.into_iter().map(|concert| concert.concert));
    let nodes = running_nodes(region).await?;
    let request = AcceptBooksRequest { reason: reason.to_owned() };
    for concert in &concerts {
        let path = format!("/v1/concerts/{concert}/accept-books");
        for node in &nodes {
            let accepted = node.post::<Value>(&path, &request).await;
            accepted.context("not all books are accepted; repeat this command")?;
        }
    }
    Ok(concerts.into_iter().collect())
}

/// Open sales are last, because each acceptance ends the series of invoices that a sale begins.
pub(crate) async fn list_concerts(admin: &AdminClient) -> Result<Vec<Concert>> {
    let (mut concerts, mut after) = (Vec::new(), Some(String::new()));
    while let Some(place) = after {
        let page: ConcertList = admin.get(&format!("/v1/concerts?after={place}")).await?;
        concerts.extend(page.concerts);
        after = page.next;
    }
    concerts.sort_by_key(|concert| concert.state == ConcertState::Open);
    Ok(concerts)
}

/// Passes over a silent node, whose machine may be lost with the database.
async fn running_nodes(region: &RegionAccess) -> Result<Vec<AdminClient>> {
    let mut nodes = Vec::new();
    for url in region.admin_urls() {
        let access = RegionAccess { admin: url.clone(), admins: Vec::new(), ..region.clone() };
        let node = AdminClient::of(&access)?;
        match node.get::<Value>("/healthz").await {
            Ok(_) => nodes.push(node),
            Err(_) => output::note(format_args!(
                "warning: {url} does not answer. If it halts a concert later, repeat this command"
            )),
        }
    }
    if nodes.is_empty() {
        bail!(ClusterError::Unreachable(format!("no node of {} answers", region.region)));
    }
    Ok(nodes)
}
