//! The entries of a draw, its course, and the invariant `winner_served`.
//!
//! The entry closes by the clock. On a slow machine a join comes too late, which its receipt says.

use super::buying::random_wish;
use crate::breach::{Checked, Rule};
use crate::clients::{REGIONS, text};
use crate::model::{Order, OrderState, Wish};
use crate::plan::Phase;
use crate::setup::{Feature, TIERS};
use crate::walk::Walk;
use futures::future::try_join_all;
use rand::RngExt as _;
use rand::seq::SliceRandom as _;
use serde_json::{Value, json};

/// A few persons with the same wish enter for one night or for all, and rank their wishes.
pub(super) async fn enter(walk: &mut Walk) -> Checked {
    let Some(wish) = random_wish(walk) else { return Ok(()) };
    let nights = if walk.dice.random_bool(0.7) { walk.live_nights() } else { vec![wish.night] };
    let wishes = Vec::from_iter(nights.iter().map(|&night| Wish { night, ..wish.clone() }));
    let persons = vec![wishes; walk.dice.random_range(1..=4)];

    for entries in walk.join(persons).await?.chunks(nights.len()) {
        let mut ranked = Vec::new();
        for order in entries.iter().map(|at| &walk.orders[*at]).filter(|it| it.is_open()) {
            let tiers = order.wish.tiers.iter().map(|tier| TIERS[*tier]);
            ranked.extend(tiers.map(|tier| json!({"reservation": order.id, "tier": tier})));
        }
        ranked.shuffle(&mut walk.dice);
        if ranked.len() > 1 {
            let (buyer, path) = (&walk.orders[entries[0]].buyer, path(walk, "/wishes"));
            let answer = buyer.send("PUT", &path, json!({"wishes": ranked})).await?;
            Rule::ANSWER.require(matches!(answer.status, 204 | 409), answer)?;
        }
    }
    Ok(())
}

fn path(walk: &Walk, below: &str) -> String {
    format!("/v1/draws/{}{below}", walk.name)
}

/// Waits until the draw has one of these states in each of the regions. Returns its status there.
async fn wait_for_state(walk: &Walk, regions: &[usize], states: &[&str]) -> Checked<Vec<Value>> {
    let is_reached = |draw: &Value| states.iter().any(|state| draw["state"] == *state);
    let mut statuses = Vec::new();
    for region in regions {
        statuses.push(walk.clients.operator(*region).wait_for(&path(walk, ""), is_reached).await?);
    }
    Ok(statuses)
}

async fn supply_beacon(walk: &Walk, region: usize) -> Checked {
    let operator = walk.clients.operator(region);
    let round = operator.get(&path(walk, "")).await?["round"].take();
    let beacon_path = format!("/control/beacon/{round}");
    let beacon = walk.clients.sandbox().wait_for(&beacon_path, |_| true).await?;
    operator.ask("PUT", &path(walk, "/beacon"), beacon).await.map(drop)
}

/// The entry closes while a region is down. The others may get the beacon, and go on without it.
pub(crate) async fn close_without(walk: &mut Walk, down: usize) -> Checked {
    walk.note(format_args!("{} is down", REGIONS[down]));
    let others = Vec::from_iter((0..REGIONS.len()).filter(|region| *region != down));
    wait_for_state(walk, &others, &["sealed"]).await?;
    if !walk.setup.has(Feature::EarlyBeacon) {
        return Ok(());
    }

    supply_beacon(walk, others[0]).await?;
    let has_beacon = |draw: &Value| draw["beacon"].is_string();
    let status = walk.clients.operator(others[1]).wait_for(&path(walk, ""), has_beacon).await?;
    // On a slow machine, the region has sealed its list before it went down.
    let has_list =
        status["seals"].as_array().unwrap().iter().any(|it| it["region"] == REGIONS[down]);
    Rule::ONE_DRAW.require(has_list || status["state"] == "sealed", &status)?;

    if walk.setup.has(Feature::SkippedRegion) {
        walk.note(format_args!("{} is skipped", REGIONS[down]));
        walk.clients.ops(&format!("draw skip {} {} --yes", walk.name, REGIONS[down])).await?;
        wait_for_state(walk, &others, &["drawn", "done"]).await?;
    }
    Ok(())
}

/// Leads the draw from the return of the region to its end.
pub(crate) async fn run_draw(walk: &mut Walk) -> Checked {
    let all = Vec::from_iter(0..REGIONS.len());
    if !walk.setup.has(Feature::EarlyBeacon) {
        wait_for_state(walk, &all, &["sealed"]).await?;
        walk.take_steps(Phase::Sealed).await?;
        supply_beacon(walk, 0).await?;
    }

    walk.phase = Phase::Sale;
    let drawn = wait_for_state(walk, &all, &["drawn", "done"]).await?;
    let may_lack_one =
        walk.setup.has(Feature::EarlyBeacon) && walk.setup.has(Feature::SkippedRegion);
    for status in &drawn {
        let is_complete = may_lack_one || status["missing"] == json!([]);
        let is_same = status["winners"]["root"] == drawn[0]["winners"]["root"];
        Rule::ONE_DRAW.require(is_complete && is_same, format_args!("{status}, {}", drawn[0]))?;
    }
    serve_winners(walk).await?;

    for night in walk.live_nights() {
        let concert = &walk.nights[night].name;
        walk.clients.wait_until_shown(concert, "draw_state", json!("done")).await?;
    }
    serve_others(walk).await
}

async fn serve_winners(walk: &mut Walk) -> Checked {
    let entries = walk.orders_where(|order| order.state == OrderState::AwaitsDraw);
    let receipts = entries.iter().map(|at| &walk.orders[*at]).map(async |order| {
        order.buyer.wait_for(&order.path("/draw"), |it| it["result"] != "entered").await
    });
    for (receipt, at) in try_join_all(receipts).await?.iter().zip(entries) {
        let (order, result) = (&mut walk.orders[at], text(&receipt["result"]));
        if result == "won" {
            let (wish, won) = (&mut order.wish, &receipt["won"]);
            wish.tiers.retain(|tier| won["tier"] == TIERS[*tier]);
            (wish.quantity, wish.any_quantity) = (won["tickets"].as_u64().unwrap() as usize, false);
            order.state = OrderState::Queued;
        }
        let line =
            format!("  p{}, place {}: {result}, {}", order.person, receipt["place"], order.wish);
        order.draw_result = Some(result);
        walk.note(line);
    }

    walk.wait_for_owed().await?;
    let mut winners = walk.orders.iter().filter(|order| order.has_draw_result(&["won"]));
    winners.try_for_each(|Order { person, wish, state, .. }| {
        let detail = format!("p{person} has won {wish}: {}", walk.nights[wish.night]);
        Rule::WINNER.require(*state == OrderState::Held, detail)
    })
}

async fn serve_others(walk: &mut Walk) -> Checked {
    let others = walk.orders_where(|order| order.state == OrderState::AwaitsDraw);
    for at in &others {
        walk.orders[*at].state = OrderState::Queued;
    }
    walk.wait_for_owed().await?;

    // A winner who withdrew just after the close leaves tickets that the draw could not give away.
    for order in walk.orders.iter().filter(|it| it.draw_result.is_none() && !it.id.is_empty()) {
        if !walk.nights[order.wish.night].is_cancelled
            && order.buyer.get(&order.path("/draw")).await?["result"] == "won"
        {
            return Ok(());
        }
    }
    let entries = others.iter().map(|at| &walk.orders[*at]);
    for Order { person, wish, .. } in entries.filter(|it| !it.has_draw_result(&["too_late"])) {
        let holds = walk.orders_where(|it| it.person == *person && it.state == OrderState::Held);
        let night = &walk.nights[wish.night];
        Rule::ENTRANT.require(
            !holds.is_empty() || !night.can_serve(wish),
            format_args!("p{person} has nothing, and asked for {wish}: {night}"),
        )?;
    }
    Ok(())
}
