//! A tout pays several orders with one card, and the seller reviews the orders.

use super::buying::{leave_order, pay_by_card, random_wish};
use super::tickets::put_on_sale;
use super::waiting_list::OpenList;
use crate::breach::{Checked, Rule, eventually};
use crate::model::{Order, OrderState, Ticket, TicketState, Wish};
use crate::setup::{CODE, pools};
use crate::walk::Walk;
use rand::seq::IndexedRandom as _;
use serde_json::Value;

/// The cards that persons share. The first is the tout's.
pub(super) const SHARED_CARDS: [&str; 2] = ["4000000000000011", "4000000000000029"];

/// Asks for free tickets, and pays any hold.
pub(super) async fn buy_as_tout(walk: &mut Walk) -> Checked {
    for _ in 0..4 {
        let wish = random_wish(walk).map(|wish| Wish { any_quantity: true, ..wish });
        if let Some(wish) = wish.filter(|it| walk.nights[it.night].can_serve(it)) {
            walk.join(vec![vec![wish]]).await?;
            walk.wait_for_owed().await?;
        }
        if let Some(at) = walk.orders_where(|it| it.state == OrderState::Held).pop() {
            pay_by_card(walk, at, Some(SHARED_CARDS[0])).await?;
        }
    }
    Ok(())
}

/// The seller cancels the surplus orders.
pub(super) async fn review(walk: &mut Walk) -> Checked {
    let Some((night, selected)) = find_surplus(walk).await? else { return Ok(()) };
    refund(walk, night, &selected).await
}

/// The same while somebody is on the waiting list.
pub(super) async fn review_for_list(walk: &mut Walk) -> Checked {
    let Some((night, selected)) = find_surplus(walk).await? else { return Ok(()) };
    // The model knows which seat an offer has only if no other is free.
    let is_standing = |it: &Order| !walk.nights[night].tiers[pools(it.tier).start].has_seats;
    let freed = selected.iter().copied().filter(|at| is_standing(&walk.orders[*at])).collect();
    // Buyers in a queue would come before the list.
    for at in walk.orders_where(|it| it.is_queued() && it.wish.night == night) {
        leave_order(walk, at).await?;
    }
    let Some(mut list) = OpenList::open_for(walk, freed).await? else { return Ok(()) };
    list.enter_for_one(walk, CODE, None).await?;

    refund(walk, night, &selected).await?;
    list.serve(walk).await?;
    list.close(walk).await
}

/// Reviews a night on which a card has paid twice. Returns it with the selected orders, if any.
async fn find_surplus(walk: &mut Walk) -> Checked<Option<(usize, Vec<usize>)>> {
    let mut nights = walk.live_nights();
    nights.retain(|at| SHARED_CARDS.iter().any(|card| paid_orders(walk, *at, card).len() > 1));
    let Some(&night) = nights.choose(&mut walk.dice) else { return Ok(None) };
    let selected = selected_orders(walk, &run_review(walk, night, "--json").await?)?;
    judge_selection(walk, night, &selected)?;
    Ok((!selected.is_empty()).then_some((night, selected)))
}

/// Repeats the command while a crashed region is missing, or it asks for another review.
async fn run_review(walk: &Walk, night: usize, flags: &str) -> Checked<Value> {
    let line = format!("concert review {} {flags}", walk.nights[night].name);
    eventually(async || {
        let review: Value =
            serde_json::from_str(&walk.clients.ops(&line).await?).unwrap_or_default();
        Rule::ANSWER.require(review["unsearched"] == 0, &review)?;
        Ok(review)
    })
    .await
}

fn selected_orders(walk: &Walk, review: &Value) -> Checked<Vec<usize>> {
    let groups = review["groups"].as_array().into_iter().flatten();
    let listed = groups.flat_map(|group| group["orders"].as_array().into_iter().flatten());
    let find = |listed: &Value| {
        let has_number = |it: &Order| listed["order"] == it.number().to_string();
        let found = walk.orders_where(|it| it.state == OrderState::Sold && has_number(it));
        let night = |at: &usize| review["concert"] == walk.nights[walk.orders[*at].wish.night].name;
        found.into_iter().find(night).ok_or_else(|| Rule::WITHIN_LIMIT.broken(listed))
    };
    listed.filter(|order| order["selected"] == true).map(find).collect()
}

/// The tickets that are not refunded, of each order that a card has paid.
fn paid_orders<'a>(walk: &'a Walk, night: usize, card: &str) -> Vec<Vec<&'a Ticket>> {
    let orders = walk.tickets_by_order().filter(|tickets| {
        let order = &walk.orders[tickets[0].order];
        order.wish.night == night && order.card == Some(card)
    });
    let live = orders.map(|tickets| Vec::from_iter(tickets.iter().filter(|it| !it.is_void())));
    live.filter(|tickets| !tickets.is_empty()).collect()
}

/// The model does not know the order of the holds, so it checks what holds for every order.
fn judge_selection(walk: &Walk, night: usize, selected: &[usize]) -> Checked {
    let limit = walk.setup.max_per_order;
    let is_plain =
        |it: &&Ticket| it.record.state == TicketState::Unused && it.former_codes.is_empty();
    let is_protected = |it: &&Ticket| it.record.state == TicketState::Used || it.given_to.is_some();
    let mut explained = 0;
    for card in SHARED_CARDS {
        let (lost, kept): (Vec<_>, Vec<_>) = paid_orders(walk, night, card)
            .into_iter()
            .partition(|it| selected.contains(&it[0].order));
        let kept_tickets = kept.concat().len();
        let detail =
            format!("{card} keeps {kept_tickets} tickets of {limit}, and loses {}", lost.len());
        let is_surplus = |order: &Vec<&Ticket>| {
            kept_tickets + order.len() > limit && !order.iter().any(is_protected)
        };
        Rule::WITHIN_LIMIT.require(lost.iter().all(is_surplus), &detail)?;
        Rule::SURPLUS
            .require(kept_tickets <= limit || !kept.concat().iter().all(is_plain), &detail)?;
        explained += lost.len();
    }
    Rule::WITHIN_LIMIT
        .require(explained == selected.len(), "an order with its own card is selected")
}

async fn refund(walk: &mut Walk, night: usize, selected: &[usize]) -> Checked {
    let persons = Vec::from_iter(selected.iter().map(|at| walk.orders[*at].person));
    walk.note(format_args!("a review cancels the orders of the persons {persons:?}"));
    run_review(walk, night, "--json --refund --yes").await?;
    for order in selected.iter().map(|at| &walk.orders[*at]) {
        order.buyer.wait_for(&order.path(""), |shown| shown["status"] == "refunded").await?;
    }
    for at in 0..walk.tickets.len() {
        if selected.contains(&walk.tickets[at].order) && !walk.tickets[at].is_void() {
            put_on_sale(walk, at);
        }
    }

    let again = run_review(walk, night, "--json --refund --yes").await?;
    Rule::REFUNDED_ONCE.require(selected_orders(walk, &again)?.is_empty(), &again)
}
