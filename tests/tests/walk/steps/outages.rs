//! A region's node is down while it has holds and offers. Their time must not run meanwhile.

use super::waiting_list::OpenList;
use crate::breach::{Checked, Rule, eventually};
use crate::clients::{Caller, REGIONS};
use crate::model::OrderState;
use crate::setup::Feature;
use crate::walk::Walk;
use futures::future::try_join_all;
use region_api::Timestamp;
use serde_json::Value;
use std::time::Duration;

/// What a walk has in the region that goes down.
#[derive(Default)]
pub(crate) struct ExposedHolds {
    holds: Vec<ExposedHold>,
    /// Its only entrant has an offer.
    list: Option<OpenList>,
}

struct ExposedHold {
    buyer: Caller,
    path: String,
    end: Timestamp,
    /// The end of the ticket's day, or its departure.
    sale_end: Option<Timestamp>,
}

fn read_end(shown: &Value) -> Checked<Timestamp> {
    Rule::DEADLINE.require(shown["status"] == "held", shown)?;
    Ok(serde_json::from_value(shown["hold_expires_at"].clone()).unwrap())
}

impl ExposedHold {
    async fn read(buyer: Caller, path: String, sale_end: Option<Timestamp>) -> Checked<Self> {
        // Polls are answered from the node's cache, which may be older than an offer.
        let end = eventually(async || read_end(&buyer.get(&path).await?)).await?;
        Ok(Self { buyer, path, end, sale_end })
    }

    async fn check(&self, outage: Duration) -> Checked {
        let latest = self.sale_end.map_or(Timestamp::MAX, |it| it.max(self.end));
        let owed = self.end.plus_ms(outage.as_millis() as u64).min(latest);
        let end = eventually(async || {
            let end = read_end(&self.buyer.get(&self.path).await?)?;
            Rule::DEADLINE.require(end >= owed, format_args!("it ends at {end}, before {owed}"))?;
            Ok(end)
        })
        .await?;
        Rule::SALE_END.require(end <= latest, format_args!("a hold ends at {end}, after {latest}"))
    }
}

/// Reads the deadlines in a region, perhaps after it has made an offer.
pub(crate) async fn expose_holds(walk: &mut Walk, region: usize) -> Checked {
    let mut exposed = ExposedHolds::default();
    if walk.setup.has(Feature::OfferInOutage)
        && let Some(mut list) = OpenList::open(walk, |_, _| true).await?
    {
        let (buyer, path) = list.make_offer_in(walk, region).await?;
        let sale_end = walk.nights[list.wish.night].sale_end(list.wish.tiers[0]);
        exposed.holds.push(ExposedHold::read(buyer, path, sale_end).await?);
        exposed.list = Some(list);
    }

    let held = walk.orders.iter().filter(|it| it.state == OrderState::Held);
    let reads = held.filter(|it| it.wish.region == region).map(|order| {
        let sale_end = walk.nights[order.wish.night].sale_end(order.tier);
        ExposedHold::read(order.buyer.clone(), order.path(""), sale_end)
    });
    exposed.holds.extend(try_join_all(reads).await?);
    walk.note(format_args!("{} goes down with {} holds", REGIONS[region], exposed.holds.len()));
    walk.exposed = exposed;
    Ok(())
}

/// Each hold has got the outage's length back, and the offer can be answered.
pub(crate) async fn check_holds(walk: &mut Walk, outage: Duration) -> Checked {
    let ExposedHolds { holds, list } = std::mem::take(&mut walk.exposed);
    try_join_all(holds.iter().map(|hold| hold.check(outage))).await?;
    if let Some(mut list) = list {
        list.serve(walk).await?;
        list.close(walk).await?;
    }
    walk.wait_for_owed().await
}
