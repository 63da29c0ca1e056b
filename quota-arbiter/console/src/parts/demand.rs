//! Asks all regions for the demand of a concert.

use std::time::Instant;

use arbiter_api::ConcertOrder;
use region_api::wire::concert_demand::{ConcertDemand, RegionDemand};

use crate::{
    contents::demand_table::DemandTable,
    context::ConsoleContext,
    limits::{DEMAND_FIRST_WAIT, DEMAND_REFRESH},
    relay::{RegionCall, Relay},
};

/// `None` for a concert that has no count of its demand.
pub(crate) async fn ask_demand(relay: &Relay, order: &ConcertOrder) -> Option<DemandTable> {
    let definition = &order.definition;
    if definition.draft || definition.gate.is_some() || order.archived_at.is_some() {
        return None;
    }
    let call = RegionCall::get(format!("/v1/concerts/{}/demand", order.concert));
    let asked = relay.ask_all::<RegionDemand>(&call).await;

    let mut gaps = asked.notices("buyers");
    let lost = relay.written_off().iter();
    gaps.extend(lost.map(|region| format!("{region} was written off: its buyers are missing.")));

    let demand = ConcertDemand::of_regions(asked.answers.into_iter().map(|(_, it)| it).collect());
    Some(DemandTable::new(order, &demand, gaps))
}

/// The latest answer to this person. Asks again in the background, so that a silent region does not
/// delay "Live".
pub(crate) async fn watch_demand(
    context: &ConsoleContext,
    relay: Relay,
    operator: String,
    order: &ConcertOrder,
) -> Option<DemandTable> {
    let key = (order.concert, operator);
    let latest = {
        let mut watched = context.memory.demands.lock();
        watched.retain(|_, (asked_at, _)| asked_at.elapsed() < 3 * DEMAND_REFRESH);
        let latest = watched.get(&key).and_then(|(_, table)| table.clone());
        if watched.get(&key).is_some_and(|(asked_at, _)| asked_at.elapsed() < DEMAND_REFRESH) {
            return latest;
        }
        watched.insert(key.clone(), (Instant::now(), latest.clone()));
        latest
    };

    let (memory, order) = (context.memory.clone(), order.clone());
    let asking = tokio::spawn(async move {
        let table = ask_demand(&relay, &order).await;
        memory.demands.lock().entry(key).and_modify(|(_, kept)| kept.clone_from(&table));
        table
    });
    match latest {
        Some(table) => Some(table),
        None => tokio::time::timeout(DEMAND_FIRST_WAIT, asking).await.ok()?.ok()?,
    }
}
