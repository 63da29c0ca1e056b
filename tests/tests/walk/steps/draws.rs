//! The entries of a draw, its course, and the invariant `winner_served`.
//!
//! The entry closes by the clock. On a slow machine a join comes too late, which its receipt says.

use super::buying::random_wish;
use crate::breach::{Checked, Rule};
use crate::clients::{REGIONS, text};
use crate::model::{Order, OrderState, Wish};
use crate::plan::Phase;
use crate::setup::TIERS;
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

/// Waits until the draw has one of these states in each region. Returns its status.
async fn wait_for_state(walk: &Walk, states: &[&str]) -> Checked<Value> {
    let is_reached = |draw: &Value| states.iter().any(|state| draw["state"] == *state);
    let mut status = Value::Null;
    for region in 0..REGIONS.len() {
        status = walk.clients.operator(region).wait_for(&path(walk, ""), is_reached).await?;
    }
    Ok(status)
}

/// Leads the draw from the close of its entry to its end.
pub(crate) async fn run_draw(walk: &mut Walk) -> Checked {
    let round = wait_for_state(walk, &["sealed"]).await?["round"].take();
    walk.take_steps(Phase::Sealed).await?;

    walk.phase = Phase::Sale;
    let beacon_path = format!("/control/beacon/{round}");
    let beacon = walk.clients.sandbox().wait_for(&beacon_path, |_| true).await?;
    walk.clients.operator(0).ask("PUT", &path(walk, "/beacon"), beacon).await?;
    wait_for_state(walk, &["drawn", "done"]).await?;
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
