//! Puts copied orders and the changes of their seats into the order in which they happened, so that
//! every seat is free before it is taken again. Pure.

use region_api::Timestamp;
use region_api::wire::SoldTicket;
use std::collections::BTreeSet;

/// `copies` are sorted by their sales. The result has each order as it was sold, and again after
/// each change of its seats.
pub(super) fn in_order_of_events(copies: &[SoldTicket]) -> Vec<SoldTicket> {
    let sale = |it: &SoldTicket| (it.concert.clone(), it.issued_at, it.entry);
    let mut states = Vec::new();
    for order in copies.chunk_by(|a, b| sale(a) == sale(b)) {
        let changes = order.iter().flat_map(SoldTicket::former_seats).map(|it| it.until);
        let mut at = order[0].issued_at;
        states.push((at, state_after(order, None)));
        for change in BTreeSet::from_iter(changes) {
            at = at.max(change);
            states.push((at, state_after(order, Some(change))));
        }
    }
    states.sort_by_cached_key(|(at, order)| (order[0].concert.clone(), *at));
    states.into_iter().flat_map(|(_, order)| order).collect()
}

/// The order without later changes of seats. A refund has no time, so it comes as early as it can:
/// after the last change of any of its tickets.
fn state_after(order: &[SoldTicket], change: Option<Timestamp>) -> Vec<SoldTicket> {
    let next = |it: &SoldTicket| it.former_seats().iter().position(|it| Some(it.until) > change);
    let mut state = order.to_vec();
    for ticket in &mut state {
        if order.iter().any(|it| it.refund_id == ticket.refund_id && next(it).is_some()) {
            ticket.refund_id = None;
        }
        if let Some((next, former)) = next(ticket).zip(ticket.former_seats.as_mut()) {
            ticket.seat = Some(former[next].seat);
            former.truncate(next);
        }
    }
    state
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    /// A ticket that was sold at the second `entry`, and has left seats at later ones.
    fn copy(entry: u64, former: &[(u32, u64)], seat: u32, is_refunded: bool) -> SoldTicket {
        let (id, at) = (uuid::Uuid::new_v4(), |second: u64| Timestamp::from_ms(second * 1000));
        let former = former.iter().map(|(seat, until)| json!({"seat": seat, "until": at(*until)}));
        let copy = json!({
            "ticket_id": id, "region": "east", "concert": "demo", "tier": "A", "entry": entry,
            "number": 1, "quantity": 1, "user_hash": id, "code": "", "reservation": "", "amount": 0,
            "currency": "EUR", "status": "valid", "issued_at": at(entry), "seat": seat,
            "former_seats": Vec::from_iter(former), "refund_id": is_refunded.then_some(id),
        });
        serde_json::from_value(copy).unwrap()
    }

    #[test]
    fn a_seat_is_left_before_the_next_ticket_takes_it() {
        // The first two swap their seats by way of a third. One is refunded, and its seat is sold.
        let copies = [
            copy(1, &[(10, 3), (30, 5)], 20, true),
            copy(2, &[(20, 4)], 10, false),
            copy(6, &[], 20, false),
        ];
        let events = in_order_of_events(&copies).into_iter().map(|it| {
            let refund = if it.refund_id.is_some() { " refunded" } else { "" };
            format!("{}: {}{refund}", it.entry, it.seat.unwrap())
        });
        let expected = ["1: 10", "2: 20", "1: 30", "2: 10", "1: 20 refunded", "6: 20"];
        assert_eq!(Vec::from_iter(events), expected);
    }
}
