//! Saves a concert's definition, and waits until the regions show a change that the arbiters have
//! accepted.

use crate::arbiter_client::ArbiterClient;
use crate::client::{self, AdminClient, ErrorAnswer};
use crate::{ClusterError, ClusterFile, RegionAccess};
use crate::{living_regions, output};
use anyhow::Result;
use arbiter_api::{ChangeConcertRequest, CommandReply, ConcertOrder};
use region_api::wire::setting::CONCERT_SETTINGS;
use region_api::wire::{
    CodeSeries, Concert, ConcertDefinition, ConcertState, PriceCategory, TierAvailability,
    TierDefinition,
};
use region_api::{ConcertName, RegionName};
use serde_json::{Value, json};
use std::time::{Duration, Instant};

/// Time limit for a change to reach all regions: a heartbeat, and reserve for a busy machine.
const EVERYWHERE_WITHIN: Duration = Duration::from_secs(15);
/// Time to wait for a region's first tickets: two heartbeats.
const STOCKED_WITHIN: Duration = Duration::from_secs(2);

/// Creates or changes a concert and returns it as buyers see it.
pub async fn save_concert(
    cluster: &ClusterFile,
    region: Option<&RegionName>,
    name: &ConcertName,
    definition: &ConcertDefinition,
) -> Result<Concert> {
    let (path, region) = (format!("/v1/concerts/{name}"), cluster.region(region)?);
    if cluster.arbiters.is_empty() {
        let _: Value = AdminClient::of(region)?.put(&path, definition).await?;
        return fetch_concert(region, name).await;
    }
    let _: CommandReply = ArbiterClient::of(cluster)?.put(&path, definition).await?;
    wait_until_saved(cluster, region, name, definition).await
}

/// Like [`save_concert`], but arbiters refuse the change unless they still have `from`.
pub async fn save_change(
    cluster: &ClusterFile,
    region: Option<&RegionName>,
    name: &ConcertName,
    from: ConcertDefinition,
    to: &ConcertDefinition,
) -> Result<Concert> {
    if cluster.arbiters.is_empty() {
        return save_concert(cluster, region, name, to).await;
    }
    let change = ChangeConcertRequest { from, to: to.clone() };
    let path = format!("/v1/concerts/{name}/change");
    let _: CommandReply = ArbiterClient::of(cluster)?.post(&path, &change).await?;
    wait_until_saved(cluster, cluster.region(region)?, name, to).await
}

/// The definition that [`save_concert`] would replace; `None` for a new concert.
pub async fn fetch_stored_definition(
    cluster: &ClusterFile,
    region: Option<&RegionName>,
    name: &ConcertName,
) -> Result<Option<ConcertDefinition>> {
    if cluster.arbiters.is_empty() {
        return fetch_region_definition(cluster.region(region)?, name).await;
    }
    let (arbiters, path) = (ArbiterClient::of(cluster)?, format!("/v1/concerts/{name}"));
    Ok(unless_missing(arbiters.get::<ConcertOrder>(&path).await)?.map(|order| order.definition))
}

/// A region's definition. `None` if it lacks the concert.
pub async fn fetch_region_definition(
    region: &RegionAccess,
    name: &ConcertName,
) -> Result<Option<ConcertDefinition>> {
    unless_missing(AdminClient::of(region)?.get(&format!("/v1/concerts/{name}/definition")).await)
}

fn is_missing(error: &anyhow::Error) -> bool {
    error.downcast_ref().is_some_and(|it: &ErrorAnswer| it.status == 404)
}

fn unless_missing<T>(answer: Result<T>) -> Result<Option<T>> {
    match answer {
        Err(error) if is_missing(&error) => Ok(None),
        answer => answer.map(Some),
    }
}

/// Waits until the regions have a definition from the arbiters, and returns the concert.
pub async fn wait_until_saved(
    cluster: &ClusterFile,
    region: &RegionAccess,
    name: &ConcertName,
    definition: &ConcertDefinition,
) -> Result<Concert> {
    let is_applied = |shown: &Concert| matches_definition(shown, definition);
    let with_offers =
        Some(definition).filter(|it| it.uses_catalogue() || it.code_limit().is_some());
    let region = wait_in_all_regions(cluster, region, name, with_offers, is_applied).await?;
    wait_until_stocked(region, name).await
}

/// Waits until the region has tickets and returns the concert. Returns it without tickets after
/// [`STOCKED_WITHIN`], because some regions get none in advance.
async fn wait_until_stocked(region: &RegionAccess, name: &ConcertName) -> Result<Concert> {
    let deadline = Instant::now() + STOCKED_WITHIN;
    loop {
        // One node of the region may know the concert a moment before the other.
        let shown = fetch_concert(region, name).await;
        let is_stocked = shown.as_ref().is_ok_and(|shown| {
            shown.draft
                || shown.tiers.iter().all(|tier| tier.availability != TierAvailability::NoneHere)
        });
        if is_stocked || Instant::now() > deadline {
            return shown;
        }
        tokio::time::sleep(Duration::from_millis(50)).await;
    }
}

/// Returns whether a region already shows this definition.
pub fn matches_definition(shown: &Concert, definition: &ConcertDefinition) -> bool {
    let tier = |(shown, defined): (&region_api::wire::ConcertTier, TierDefinition)| {
        (&shown.tier, shown.price, shown.fee) == (&defined.tier, defined.price, defined.fee)
            && public_amounts(&shown.prices) == public_amounts(&defined.prices)
    };
    let (name, region) = (shown.concert.clone(), shown.region.clone());
    let mut wanted = Concert::with_settings(name, definition, region, shown.as_of);
    wanted.sale_closes_at = definition.sale_ends_at();
    // The shop shows only the translations of its public tiers.
    let mut found = shown.clone();
    wanted.tiers.clone_from(&shown.tiers);
    wanted.drop_unused_translations();
    found.drop_unused_translations();
    let (found, wanted) = (json!(found), json!(wanted));
    let mut lacking = CONCERT_SETTINGS.iter().filter(|it| found[it.name] != wanted[it.name]);
    // A sale that is over takes nothing else from a definition.
    if is_over(shown) {
        return has_windows(shown, definition) && !lacking.any(|it| it.changes_after_sale());
    }
    // A node shows more than the shop does.
    let shown_tiers = || shown.tiers.iter().filter(|tier| !tier.hidden);
    let public_tiers = || definition.listed_products().map(|it| it.body).filter(|it| !it.hidden);
    lacking.next().is_none()
        && shown.draw == definition.draw_settings(&shown.concert)
        && shown.gate == definition.gate
        && has_windows(shown, definition)
        && shown.stops == definition.stops
        && has_trip_prices(shown, definition)
        && shown_tiers().count() == public_tiers().count()
        && shown_tiers().zip(public_tiers()).all(tier)
}

/// Also compares the timetable.
fn has_windows(shown: &Concert, definition: &ConcertDefinition) -> bool {
    shown.stop_times == definition.stop_times
        && definition.tiers.iter().all(|tier| {
            let (found, window) =
                (shown.product(tier.tier.as_str()), (tier.admits_from, tier.admits_until));
            found.is_none_or(|it| (it.admits_from, it.admits_until) == window)
        })
}

/// Compares only the trips that buyers see.
fn has_trip_prices(shown: &Concert, definition: &ConcertDefinition) -> bool {
    let names = shown.trip_prices.keys().chain(definition.trip_prices.keys());
    let mut public = names.filter(|name| shown.product(name.as_str()).is_some());
    public.all(|name| shown.trip_prices.get(name) == definition.trip_prices.get(name))
}

fn public_amounts(prices: &[PriceCategory]) -> Vec<i64> {
    prices.iter().filter(|it| !it.needs_code).map(|it| it.amount).collect()
}

fn is_over(shown: &Concert) -> bool {
    matches!(shown.state, ConcertState::Closed | ConcertState::Cancelled)
}

/// Whether a region has the codes, hidden tiers and discounts of a definition, which buyers'
/// answers do not show. If it does not tell, those answers have to suffice.
async fn has_offers(region: &RegionAccess, name: &ConcertName, wanted: &ConcertDefinition) -> bool {
    let Ok(Some(stored)) = fetch_region_definition(region, name).await else { return true };
    let (stored, wanted) = (stored.without_limit_stock(), &wanted.clone().without_limit_stock());
    let offers = |of: &ConcertDefinition| -> Vec<_> {
        let bodies = of.listed_products().map(|it| it.body);
        bodies.map(|it| (it.price, it.fee, it.hidden, it.prices)).collect()
    };
    stored.codes == wanted.codes
        && has_series(&stored.personal_codes, &wanted.personal_codes)
        && offers(&stored) == offers(wanted)
}

/// Another operator may have revoked further codes meanwhile.
fn has_series(stored: &[CodeSeries], wanted: &[CodeSeries]) -> bool {
    let has = |(stored, wanted): (&CodeSeries, &CodeSeries)| {
        *stored == CodeSeries { revoked: stored.revoked.union(&wanted.revoked), ..wanted.clone() }
    };
    stored.len() == wanted.len() && stored.iter().zip(wanted).all(has)
}

/// Waits until every region shows the change. Prints a message for regions that do not show it in
/// time: they will apply it when they reach the arbiters again.
/// Returns a region that shows it, if possible the `preferred` one.
pub async fn wait_until_applied<'a>(
    cluster: &'a ClusterFile,
    preferred: &'a RegionAccess,
    name: &ConcertName,
    is_applied: impl Fn(&Concert) -> bool,
) -> Result<&'a RegionAccess> {
    wait_in_all_regions(cluster, preferred, name, None, is_applied).await
}

/// Like [`wait_until_applied`], and until the regions have the offers of a definition.
async fn wait_in_all_regions<'a>(
    cluster: &'a ClusterFile,
    preferred: &'a RegionAccess,
    name: &ConcertName,
    with_offers: Option<&ConcertDefinition>,
    is_applied: impl Fn(&Concert) -> bool,
) -> Result<&'a RegionAccess> {
    let regions = living_regions::fetch(cluster).await;
    let deadline = Instant::now() + EVERYWHERE_WITHIN;
    let mut showing = None;
    'regions: for &region in &regions {
        loop {
            let shown = fetch_concert(region, name).await.ok().filter(|shown| is_applied(shown));
            let is_done = match (shown, with_offers) {
                (Some(shown), Some(wanted)) if !is_over(&shown) => {
                    has_offers(region, name, wanted).await
                }
                (shown, _) => shown.is_some(),
            };
            if is_done {
                break;
            }
            if Instant::now() > deadline {
                output::note(format_args!(
                    "region {} has not applied the change yet: it is not running, or cannot reach \
                     the arbiters (`cargo ops status`)",
                    region.region
                ));
                continue 'regions;
            }
            tokio::time::sleep(Duration::from_millis(50)).await;
        }
        if showing.is_none() || region == preferred {
            showing = Some(region);
        }
    }
    let substitute = regions.first().copied().filter(|_| !regions.contains(&preferred));
    Ok(showing.or(substitute).unwrap_or(preferred))
}

/// Waits until no region that answers shows a deleted concert.
pub async fn wait_until_gone(cluster: &ClusterFile, name: &ConcertName) {
    let deadline = Instant::now() + EVERYWHERE_WITHIN;
    for region in living_regions::fetch(cluster).await {
        while fetch_concert(region, name).await.is_ok() && Instant::now() < deadline {
            tokio::time::sleep(Duration::from_millis(50)).await;
        }
    }
}

/// Asks the shop, or else a node: a new shop may still lack its DNS name or its certificate, and no
/// shop shows a concert before its announcement.
pub async fn fetch_concert(region: &RegionAccess, name: &ConcertName) -> Result<Concert> {
    let path = format!("/v1/concerts/{name}");
    let http = client::http_trusting(&region.admin_ca_file)?;
    match client::fetch_json(http.get(format!("{}{path}", region.public))).await {
        Err(error) if error.is::<ClusterError>() => {
            AdminClient::of(region)?.get(&format!("{path}/details")).await
        }
        Err(error) if is_missing(&error) => {
            let Ok(node) = AdminClient::of(region) else { return Err(error) };
            // A public concert is still on its way to the shop, for which callers wait.
            let found = node.get::<Concert>(&format!("{path}/details")).await.ok();
            found.filter(|it| it.draft || it.announce_at.is_some()).ok_or(error)
        }
        answer => answer,
    }
}
