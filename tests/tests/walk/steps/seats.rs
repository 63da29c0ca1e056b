//! A buyer chooses other seats for a hold, and staff for a sold ticket.

use super::buying::join_alone;
use super::tickets::staff_path;
use crate::breach::{Checked, Rule, eventually};
use crate::clients::text;
use crate::model::{Order, OrderState, TicketState};
use crate::stock::{Place, TierStock};
use crate::walk::Walk;
use rand::seq::IndexedRandom as _;
use serde_json::json;

/// Chooses any run of the hold's tier, mostly a free one.
pub(super) async fn choose_seats(walk: &mut Walk) -> Checked {
    if !walk.setup.has_seat_choice() {
        return Ok(());
    }
    if seated_holds(walk).is_empty() {
        join_alone(walk).await?;
    }
    let Some(&at) = seated_holds(walk).choose(&mut walk.dice) else { return Ok(()) };
    let Order { person, tier, .. } = walk.orders[at];
    let (night, own) = (walk.orders[at].wish.night, walk.orders[at].places.clone());

    let mut stock = walk.nights[night].tiers[tier].clone();
    stock.set(&own, Place::Free);
    let seats = stock.find(&[Place::Free, Place::Held, Place::Sold]);
    let runs = seats.windows(own.len()).filter(|run| stock.largest_order(run) == own.len());
    let runs = Vec::from_iter(runs);
    let weight = |run: &&[usize]| if must_be_granted(&stock, run) { 4 } else { 1 };
    let wanted = runs.choose_weighted(&mut walk.dice, weight).unwrap().to_vec();
    walk.note(format_args!("p{person} wants the places {wanted:?} for {own:?} of {stock}"));

    let (order, offset) = (&walk.orders[at], walk.setup.first_seat(tier));
    if !ask_for_seats(order, offset + wanted[0], must_be_granted(&stock, &wanted)).await? {
        let shown = order.buyer.get(&order.path("")).await?;
        return Rule::SEATS_KEPT.require(shown["first_seat"] == offset + own[0], &shown);
    }
    walk.orders[at].places = stock.hold(own.len(), wanted)?;
    walk.nights[night].tiers[tier] = stock;
    Ok(())
}

/// Staff give a ticket any free seat of its tier, whoever has the ticket.
pub(super) async fn reseat(walk: &mut Walk) -> Checked {
    let choices = walk.tickets.iter().enumerate().flat_map(|(at, ticket)| {
        let order = &walk.orders[ticket.order];
        let night = &walk.nights[order.wish.night];
        let may_move = ticket.record.state == TicketState::Unused && !night.is_cancelled;
        let stock = night.tiers.get(order.tier).filter(|stock| may_move && stock.has_seats);
        stock.map(TierStock::free).into_iter().flatten().map(move |place| (at, place))
    });
    let choices = Vec::from_iter(choices);
    let Some(&(at, place)) = choices.choose(&mut walk.dice) else { return Ok(()) };
    walk.note(format_args!("ticket {at} gets the place {place}"));

    let (of, position) = (walk.tickets[at].order, walk.tickets[at].position);
    let (path, order) = (staff_path(walk, of, "seats"), &walk.orders[of]);
    let seat = walk.setup.first_seat(order.tier) + place;
    let body = json!({"ticket_numbers": [position + 1], "seats": seat.to_string()});
    let operator = walk.clients.operator(order.wish.region);
    // Regions learn of freed seats a moment late.
    eventually(async || {
        let answer = operator.send("PUT", &path, body.clone()).await?;
        Rule::CHOICE.require(answer.status == 200, &answer)
    })
    .await?;
    let owner = walk.tickets[at].given_to.as_ref().unwrap_or(&order.buyer);
    let shown = owner.get(&format!("/v1/tickets/{}", walk.tickets[at].id)).await?;
    let [row, name] = ["row", "seat"].map(|part| text(&shown["seat"][part]));
    Rule::ANSWER.require(walk.setup.place_of(order.tier, &row, &name) == place, &shown)?;

    let stock = &mut walk.nights[order.wish.night].tiers[order.tier];
    stock.set(&[place], Place::Sold);
    stock.restock(&[std::mem::replace(&mut walk.orders[of].places[position], place)]);
    Ok(())
}

fn seated_holds(walk: &Walk) -> Vec<usize> {
    walk.orders_where(|it| {
        it.state == OrderState::Held
            && walk.nights[it.wish.night].stocks(it.tier).all(|stock| stock.has_seats)
    })
}

/// Whether the run is free, and leaves no avoidable single seat.
fn must_be_granted(stock: &TierStock, run: &[usize]) -> bool {
    let is_free = |place: &&Place| **place == Place::Free;
    let left = stock.places[..run[0]].iter().rev().take_while(is_free).count();
    let right = stock.places[run[0]..].iter().take_while(is_free).count().checked_sub(run.len());
    right.is_some_and(|right| left + right == 1 || (left != 1 && right != 1))
}

/// Returns whether the hold has got the seats. Regions learn of freed seats a moment late, so a
/// choice that is owed is repeated.
async fn ask_for_seats(order: &Order, first_seat: usize, is_owed: bool) -> Checked<bool> {
    eventually(async || {
        let body = json!({ "first_seat": first_seat });
        let answer = order.buyer.send("PUT", &order.path("/seats"), body).await?;
        let is_granted = answer.body["first_seat"] == first_seat;
        let may_be_refused = match answer.body["code"].as_str() {
            Some("seat_taken" | "single_seat") => !is_owed,
            _ => answer.body["detail"] == "a hold can change its seats 10 times",
        };
        Rule::CHOICE.require(is_granted || may_be_refused, &answer)?;
        Ok(is_granted)
    })
    .await
}
