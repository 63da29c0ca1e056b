//! Names on tickets: buyers give them while they wait, and staff change one.

use super::doors::scan_former_code;
use super::late_codes::read_code;
use super::tickets::{choose_ticket, staff_path};
use crate::breach::{Checked, Rule};
use crate::model::{Order, OrderState, Ticket, TicketState};
use crate::walk::Walk;
use rand::RngExt as _;
use rand::seq::IndexedRandom as _;
use serde_json::{Value, json};
use uuid::Uuid;

pub(super) fn guest_name(order: usize, position: usize) -> String {
    format!("Gäst <{order}> {position}")
}

/// The body of `PUT …/names`.
pub(super) fn names_of(order: usize, tickets: usize) -> Value {
    json!({"names": Vec::from_iter((0..tickets).map(|position| guest_name(order, position)))})
}

/// A buyer in the queue or the draw names all wished tickets. A smaller hold keeps the first names.
pub(super) async fn name_early(walk: &mut Walk) -> Checked {
    let waits = |it: &Order| it.is_open() && it.state != OrderState::Held;
    let Some(&at) = walk.orders_where(waits).choose(&mut walk.dice) else { return Ok(()) };
    let person = walk.orders[at].person;
    walk.note(format_args!("p{person} gives the names"));

    let order = &mut walk.orders[at];
    let answer =
        order.buyer.send("PUT", &order.path("/names"), names_of(at, order.wish.quantity)).await?;
    // The next poll judges a rejection that came first.
    if !(order.is_queued() && answer.status == 409) {
        answer.success()?;
        order.has_names = true;
    }
    Ok(())
}

/// Staff give a ticket another name, whoever has it. A former code must be refused at once.
pub(super) async fn rename(walk: &mut Walk) -> Checked {
    let is_unused = |it: &Ticket| it.record.state == TicketState::Unused;
    let Some(at) = choose_ticket(walk, "is renamed", is_unused) else { return Ok(()) };
    let name = format!("改名 {}", walk.dice.random::<u32>());
    let path = staff_path(walk, walk.tickets[at].order, "name");
    let are_doors_open = walk.are_doors_open(at);

    let ticket = &mut walk.tickets[at];
    let order = &walk.orders[ticket.order];
    let body =
        json!({"ticket_number": ticket.position + 1, "name": name, "request_id": Uuid::new_v4()});
    walk.clients.operator(order.wish.region).ask("PUT", &path, body).await?;
    let owner = ticket.given_to.as_ref().unwrap_or(&order.buyer);
    let shown = owner.get(&format!("/v1/tickets/{}", ticket.id)).await?;
    Rule::NAME.require(shown["name"] == name, &shown)?;

    let former = ticket.renew_code(read_code(walk.delivery, &shown)?, are_doors_open)?;
    ticket.record.name = Some(name);
    scan_former_code(walk, at, former).await
}
