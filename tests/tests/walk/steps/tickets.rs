//! Steps that change a sold ticket: transfers, returns, refunds, voiding and new addresses.

use super::doors::scan_former_code;
use super::late_codes::{QR_CODE, read_code};
use crate::breach::{Checked, Rule, eventually};
use crate::model::{Order, Ticket, TicketState};
use crate::setup::Feature;
use crate::walk::Walk;
use rand::RngExt as _;
use rand::seq::IndexedRandom as _;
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

/// Gives a ticket to a new person, or back to its buyer, unless its doors are open.
pub(super) async fn transfer(walk: &mut Walk) -> Checked {
    let is_allowed = walk.setup.has(Feature::Transfers);
    let chosen = choose_ticket(walk, "is transferred", |it| is_allowed && is_unused(it));
    let Some(at) = chosen else { return Ok(()) };
    let (are_doors_open, ticket) = (walk.are_doors_open(at), &mut walk.tickets[at]);
    let order = &walk.orders[ticket.order];
    let friend = match ticket.given_to.is_some() && walk.dice.random_bool(0.3) {
        true => None,
        false => Some(walk.clients.new_guest(order.wish.region).await?),
    };

    let [from, to] = [&ticket.given_to, &friend].map(|it| it.as_ref().unwrap_or(&order.buyer));
    let path = format!("/v1/tickets/{}", ticket.id);
    let link = from.send("POST", &format!("{path}/transfer"), Value::Null).await?;
    if are_doors_open {
        walk.note("  no, its doors are open");
        return Rule::DOORS_OPEN.require(link.status == 409, &link);
    }
    let link = link.success()?;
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
    let is_late = night.are_doors_open(order.tier);

    let ask = async |is_owed: bool| {
        let body = json!({"tickets": [ticket.id]});
        let answer = order.buyer.send("POST", &order.path("/refund"), body).await?;
        Rule::RETURNS_END.require(!is_late || answer.status == 409, &answer)?;
        let is_owed = is_owed && !is_late;
        Rule::RETURN.require(answer.status == 202 || answer.status == 409 && !is_owed, &answer)?;
        Ok(answer.status == 202)
    };
    let is_accepted = match (walk.setup.has(Feature::ReturnsIfWanted), is_sold_out) {
        // The region learns of the last sales elsewhere a moment later.
        (true, true) if !is_late => eventually(async || ask(true).await).await?,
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
    let entry = order.entry();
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
    let entry = order.entry();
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

/// An operator sends an order to a new address.
pub(super) async fn change_address(walk: &mut Walk) -> Checked {
    let Some((of, email)) = choose_address(walk, "gets a new address") else { return Ok(()) };
    let (path, body) = (staff_path(walk, of, "contact"), json!({ "email": email }));
    walk.clients.operator(walk.orders[of].wish.region).ask("PUT", &path, body).await?;
    enter_address(walk, of, email).await
}

/// The buyer has mistyped the address, and corrects it.
pub(super) async fn correct_address(walk: &mut Walk) -> Checked {
    let Some((of, email)) = choose_address(walk, "gets a corrected address") else { return Ok(()) };
    let order = &walk.orders[of];
    order.buyer.ask("PUT", &order.path("/contact"), json!({"name": "Ann", "email": email})).await?;
    enter_address(walk, of, email).await
}

fn is_kept(ticket: &Ticket) -> bool {
    is_unused(ticket) && ticket.given_to.is_none()
}

/// An order and its new address, which is then owed all its mails. So the order must have had no
/// refund.
fn choose_address(walk: &mut Walk, event: &str) -> Option<(usize, String)> {
    let refunded = walk.tickets.iter().filter(|it| it.is_void() || it.refunded_part > 0);
    let refunded = Vec::from_iter(refunded.map(|it| it.order));
    let at = choose_ticket(walk, event, |it| is_kept(it) && !refunded.contains(&it.order))?;
    Some((
        walk.tickets[at].order,
        format!("new{}@{}.example", walk.dice.random::<u64>(), walk.name),
    ))
}

/// Whoever reads the former address tries its codes and links.
async fn enter_address(walk: &mut Walk, of: usize, email: String) -> Checked {
    walk.orders[of].is_owed_move_mail = false;
    let Some(former_email) = walk.orders[of].email.replace(email) else { return Ok(()) };

    for at in 0..walk.tickets.len() {
        let (are_doors_open, ticket) = (walk.are_doors_open(at), &mut walk.tickets[at]);
        if ticket.order == of && is_kept(ticket) {
            let shown = walk.orders[of].buyer.get(&format!("/v1/tickets/{}", ticket.id)).await?;
            let former = ticket.renew_code(read_code(walk.delivery, &shown)?, are_doors_open)?;
            ticket.has_copied_link = false;
            scan_former_code(walk, at, former).await?;
        }
    }
    let stranger = walk.clients.visitor(walk.orders[of].wish.region);
    for link in walk.clients.mail.linked_paths(&former_email, "/r/") {
        let page = stranger.send("GET", &link, Value::Null).await?;
        Rule::STRAY_LINK.require(!page.text.contains(QR_CODE), &page)?;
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
