//! Steps that change a sold ticket: transfers, returns, refunds, voiding and new addresses.

use super::late_codes::read_code;
use crate::breach::{Checked, Rule, eventually};
use crate::days::Timing;
use crate::model::{Order, Ticket, TicketState};
use crate::setup::Feature;
use crate::walk::Walk;
use rand::RngExt as _;
use rand::seq::IndexedRandom as _;
use region_api::ReservationId;
use serde_json::{Value, json};
use uuid::Uuid;

/// Chooses a ticket that fulfils a condition, and notes what happens to it. Prefers the oldest
/// ones, so that several steps meet at one ticket.
pub(super) fn choose_ticket(
    walk: &mut Walk,
    event: &str,
    is: impl Fn(&Ticket) -> bool,
) -> Option<usize> {
    let tickets = Vec::from_iter((0..walk.tickets.len()).filter(|at| is(&walk.tickets[*at])));
    let at = *tickets.choose_weighted(&mut walk.dice, |at| 1.0 / (at + 1) as f64).ok()?;
    let person = walk.orders[walk.tickets[at].order].person;
    walk.note(format_args!("ticket {at} of p{person} {event}"));
    Some(at)
}

fn is_unused(ticket: &Ticket) -> bool {
    ticket.record.state == TicketState::Unused
}

/// Gives a ticket to a new person, or back to its buyer.
pub(super) async fn transfer(walk: &mut Walk) -> Checked {
    let is_allowed = walk.setup.has(Feature::Transfers);
    let chosen = choose_ticket(walk, "is transferred", |it| is_allowed && is_unused(it));
    let Some(ticket) = chosen.map(|at| &mut walk.tickets[at]) else { return Ok(()) };
    let order = &walk.orders[ticket.order];
    let friend = match ticket.given_to.is_some() && walk.dice.random_bool(0.3) {
        true => None,
        false => Some(walk.clients.new_guest(order.wish.region).await?),
    };

    let [from, to] = [&ticket.given_to, &friend].map(|it| it.as_ref().unwrap_or(&order.buyer));
    let path = format!("/v1/tickets/{}", ticket.id);
    let link = from.ask("POST", &format!("{path}/transfer"), Value::Null).await?;
    let mark = walk.dice.random::<u64>();
    let wants_mails = walk.dice.random_bool(0.4) || walk.setup.has_late_codes();
    let email = wants_mails.then(|| format!("owner{mark}@{}.example", walk.name));
    let name = walk.setup.has_names().then(|| format!("Owner {mark}"));
    let body = json!({"key": link["key"], "email": email, "name": name});
    let accepted = to.ask("POST", &format!("{path}/accept"), body).await?;
    Rule::NAME.require(accepted["name"] == json!(name), &accepted)?;
    (ticket.given_to, ticket.owner_email, ticket.record.name) = (friend, email, name);
    ticket.replace_code(read_code(walk.delivery, &accepted)?)
}

/// The buyer returns a ticket. Where that needs demand, it is owed only for a sold-out tier: a
/// waiting buyer may be rejected at any moment.
pub(super) async fn give_back(walk: &mut Walk) -> Checked {
    let is_allowed = walk.setup.has(Feature::Returns);
    let may_return = |it: &Ticket| is_allowed && is_unused(it) && it.given_to.is_none();
    let Some(at) = choose_ticket(walk, "is returned", may_return) else { return Ok(()) };
    let (ticket, order) = (&walk.tickets[at], &walk.orders[walk.tickets[at].order]);
    let night = &walk.nights[order.wish.night];
    let is_sold_out =
        night.is_on_sale(order.tier) && night.stocks(order.tier).any(|it| it.unsold().is_empty());
    let begun = Vec::from_iter(night.days_of(order.tier).filter(|it| it.timing != Timing::Ahead));
    // The manual does not say whether the start of a cancelled day ends the returns of a pass.
    let (may_be_late, is_late) = (!begun.is_empty(), begun.iter().any(|day| !day.is_cancelled));

    let ask = async |is_owed: bool| {
        let body = json!({"tickets": [ticket.id]});
        let answer = order.buyer.send("POST", &order.path("/refund"), body).await?;
        Rule::RETURNS_END.require(!is_late || answer.status == 409, &answer)?;
        let is_owed = is_owed && !may_be_late;
        Rule::RETURN.require(answer.status == 202 || answer.status == 409 && !is_owed, &answer)?;
        Ok(answer.status == 202)
    };
    let is_accepted = match (walk.setup.has(Feature::ReturnsIfWanted), is_sold_out) {
        // The region learns of the last sales elsewhere a moment later.
        (true, true) if !may_be_late => eventually(async || ask(true).await).await?,
        (needs_demand, _) => ask(!needs_demand).await?,
    };
    if is_accepted {
        put_on_sale(walk, at)
    } else {
        walk.note("  it is too late, or nobody wants it")
    }
    Ok(())
}

/// An operator refunds a ticket, whoever has it.
pub(super) async fn refund(walk: &mut Walk) -> Checked {
    let is_paid = |it: &Ticket| is_unused(it) || it.record.state == TicketState::Blocked;
    let Some(at) = choose_ticket(walk, "is refunded", is_paid) else { return Ok(()) };
    refund_ticket(walk, at).await
}

pub(super) async fn refund_ticket(walk: &mut Walk, at: usize) -> Checked {
    let (ticket, order) = (&walk.tickets[at], &walk.orders[walk.tickets[at].order]);
    let entry = ReservationId::parse_unverified(&order.id).unwrap().entry.to_i64();
    let path = format!("/v1/concerts/{}/refund-order", walk.nights[order.wish.night].name);
    let body = json!({"entry": entry, "ticket_numbers": [ticket.position + 1], "reason": "walk"});
    walk.clients.operator(order.wish.region).ask("POST", &path, body).await?;
    put_on_sale(walk, at);
    Ok(())
}

/// An operator refunds a part of a ticket's price, or all that is left. The ticket stays valid.
pub(super) async fn refund_amount(walk: &mut Walk) -> Checked {
    let Some(at) = choose_ticket(walk, "gets money back", |it| it.kept() > 0) else {
        return Ok(());
    };
    let amount = walk.dice.random_range(1..=1500).min(walk.tickets[at].kept());
    walk.tickets[at].refunded_part += amount;

    let (ticket, order) = (&walk.tickets[at], &walk.orders[walk.tickets[at].order]);
    let entry = ReservationId::parse_unverified(&order.id).unwrap().entry.to_i64();
    let path = format!("/v1/concerts/{}/refund-amount", walk.nights[order.wish.night].name);
    let body = json!({"entry": entry, "ticket_numbers": [ticket.position + 1], "reason": "walk",
        "amount": {"amount": amount, "currency": "EUR"}, "request_id": Uuid::new_v4()});
    walk.clients.operator(order.wish.region).ask("POST", &path, body).await?;
    wait_for_refunded_part(order, ticket).await
}

pub(super) async fn wait_for_refunded_part(order: &Order, ticket: &Ticket) -> Checked {
    eventually(async || {
        let shown = order.buyer.get(&order.path("")).await?;
        let refunds = shown["lines"][ticket.position]["refunds"].as_array().into_iter().flatten();
        let sum: u64 = refunds.filter_map(|refund| refund["amount"].as_u64()).sum();
        let owed = ticket.refunded_part;
        Rule::ANSWER.require(sum == owed, format_args!("{owed} must have gone back: {shown}"))
    })
    .await
}

/// A route of an order at the operators' port.
pub(super) fn staff_path(walk: &Walk, order: usize, action: &str) -> String {
    let order = &walk.orders[order];
    format!(
        "/v1/concerts/{}/orders/{}/{action}",
        walk.nights[order.wish.night].name,
        order.number()
    )
}

/// An operator voids a ticket, whoever has it. Its place stays sold.
pub(super) async fn void(walk: &mut Walk) -> Checked {
    let Some(at) = choose_ticket(walk, "is voided", is_unused) else { return Ok(()) };
    let ticket = &walk.tickets[at];
    let path = staff_path(walk, ticket.order, "void");
    let body = json!({"ticket_numbers": [ticket.position + 1], "reason": "walk"});
    walk.clients.operator(walk.orders[ticket.order].wish.region).ask("POST", &path, body).await?;
    walk.tickets[at].record.state = TicketState::Blocked;
    Ok(())
}

/// An operator sends an order to a new address, which is then owed all its mails. So the order must
/// have had no refund.
pub(super) async fn change_address(walk: &mut Walk) -> Checked {
    let refunded = walk.tickets.iter().filter(|it| it.is_void() || it.refunded_part > 0);
    let refunded = Vec::from_iter(refunded.map(|it| it.order));
    let is_kept = |it: &Ticket| is_unused(it) && it.given_to.is_none();
    let may_change = |it: &Ticket| is_kept(it) && !refunded.contains(&it.order);
    let Some(at) = choose_ticket(walk, "gets a new address", may_change) else { return Ok(()) };
    let (of, mark) = (walk.tickets[at].order, walk.dice.random::<u64>());
    let email = format!("new{mark}@{}.example", walk.name);
    let (path, body) = (staff_path(walk, of, "contact"), json!({ "email": email }));
    walk.clients.operator(walk.orders[of].wish.region).ask("PUT", &path, body).await?;

    let order = &mut walk.orders[of];
    order.is_owed_move_mail = false;
    if order.email.replace(email).is_none() {
        return Ok(());
    }
    for ticket in walk.tickets.iter_mut().filter(|it| it.order == of && is_kept(it)) {
        let shown = order.buyer.get(&format!("/v1/tickets/{}", ticket.id)).await?;
        ticket.replace_code(read_code(walk.delivery, &shown)?)?;
    }
    Ok(())
}

pub(super) fn put_on_sale(walk: &mut Walk, ticket: usize) {
    let ticket = &mut walk.tickets[ticket];
    let order = &walk.orders[ticket.order];
    ticket.record.state = TicketState::Void;
    for (pool, places) in order.places_by_pool() {
        walk.nights[order.wish.night].tiers[pool].restock(&[places[ticket.position]]);
    }
}
