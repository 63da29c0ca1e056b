//! A sold order with its tickets, and the rules for which of them a requester may refund.

use super::manual_refund::ManualRefundError;
use crate::prices::offer::takes_last_full_price;
use region_api::wire::OrderLine;
use store::db::statements::statements;
use store::db::{DbError, ReadColumns as _};
use tokio_postgres::Row;
use uuid::Uuid;

/// Has a row if the books of the concert `$1` are final.
pub(super) const IS_SETTLED: &str =
    "SELECT FROM concert WHERE concert_id = $1 AND settled_at IS NOT NULL";

statements! {
    /// Runs after the statement that locks the tickets, so that it sees every exit before the lock.
    SOLD_TICKETS finds [
        "reservation_pkey(concert_id, entry)", "door_event_pkey(ticket_id, kind)",
        "ticket_concert_id_entry_number_key(concert_id, entry)",
    ] = "
SELECT o.entry, t.ticket_id, t.number, t.status, t.refund_id IS NOT NULL AS is_refunded,
       r.lines -> (t.number - 1) AS line, (t.owner_hash <> r.user_hash) IS TRUE AS is_given_away,
       (SELECT true FROM door_event e WHERE e.ticket_id = t.ticket_id AND kind = 'exit' LIMIT 1)
           IS TRUE AS has_exited
FROM unnest($2::bigint[]) o (entry)
CROSS JOIN LATERAL (
    SELECT * FROM reservation r WHERE r.concert_id = $1 AND r.entry = o.entry LIMIT 1
) r
CROSS JOIN LATERAL (
    SELECT * FROM ticket t WHERE t.concert_id = $1 AND t.entry = o.entry ORDER BY t.number OFFSET 0
) t
WHERE r.state = 'sold'";
}

/// An order, and the tickets that this transaction has chosen to refund.
#[derive(Default)]
pub(super) struct RefundableOrder {
    /// Its rows of [`SOLD_TICKETS`].
    pub(super) tickets: Vec<Row>,
    pub(super) chosen: Vec<Uuid>,
}

pub(super) fn ticket_id(ticket: &Row) -> Uuid {
    ticket.get("ticket_id")
}

impl RefundableOrder {
    /// The tickets that are neither refunded nor chosen.
    fn remaining(&self) -> impl Iterator<Item = &Row> {
        let is_gone = |it: &Row| it.get("is_refunded") || self.chosen.contains(&ticket_id(it));
        self.tickets.iter().filter(move |ticket| !is_gone(ticket))
    }

    /// Chooses the remaining tickets with these numbers, or all.
    pub(super) fn choose_for_operator(
        &mut self,
        numbers: Option<&[u16]>,
    ) -> Result<(), ManualRefundError> {
        let is_known = |number: u16| self.tickets.iter().any(|it| it.small("number") == number);
        if let Some(unknown) = numbers.into_iter().flatten().find(|number| !is_known(**number)) {
            return Err(ManualRefundError::UnknownTicket(unknown.to_string()));
        }

        let is_named = |it: &&Row| numbers.is_none_or(|all| all.contains(&it.small("number")));
        let named: Vec<Uuid> = self.remaining().filter(is_named).map(ticket_id).collect();
        self.chosen.extend(named);
        Ok(())
    }

    /// Whether a chosen ticket that is not void was used at the door, or has a new owner.
    pub(super) fn has_chosen_used_or_transferred(&self) -> bool {
        let mut chosen = self.tickets.iter().filter(|it| self.chosen.contains(&ticket_id(it)));
        chosen.any(|ticket| match ticket.get::<_, &str>("status") {
            "valid" => ticket.get("has_exited") || ticket.get("is_given_away"),
            status => status == "used",
        })
    }

    /// Chooses all remaining tickets among `asked`, or none.
    pub(super) fn choose_for_buyer(&mut self, asked: &[Uuid]) -> Result<(), ManualRefundError> {
        let named: Vec<&Row> =
            self.remaining().filter(|ticket| asked.contains(&ticket_id(ticket))).collect();
        // First, so that the buyer does not learn whether the new owner has used the ticket.
        if let Some(ticket) = named.iter().find(|ticket| ticket.get("is_given_away")) {
            return Err(ManualRefundError::GivenAway(ticket_id(ticket)));
        }
        let is_known = |id: Uuid| self.tickets.iter().any(|ticket| ticket_id(ticket) == id);
        if let Some(unknown) = asked.iter().find(|id| !is_known(**id)) {
            return Err(ManualRefundError::UnknownTicket(unknown.to_string()));
        }
        for ticket in &named {
            match ticket.get::<_, &str>("status") {
                "valid" if !ticket.get::<_, bool>("has_exited") => {}
                "valid" | "used" => return Err(ManualRefundError::Used(ticket_id(ticket))),
                _ => return Err(ManualRefundError::Disputed(ticket_id(ticket))),
            }
        }

        let named: Vec<Uuid> = named.into_iter().map(ticket_id).collect();
        if !named.is_empty() && self.needs_full_price_of(&named)? {
            return Err(ManualRefundError::NeedsFullPrice);
        }
        self.chosen.extend(named);
        Ok(())
    }

    /// Whether `returned` has the last full-price ticket, and other tickets need it.
    fn needs_full_price_of(&self, returned: &[Uuid]) -> Result<bool, DbError> {
        let mut lines = Vec::new();
        for ticket in self.remaining() {
            let line: Option<OrderLine> = ticket.json_or_null("line")?;
            lines.extend(line.map(|line| (line, returned.contains(&ticket_id(ticket)))));
        }
        Ok(takes_last_full_price(lines.iter().map(|(line, is_returned)| (line, *is_returned))))
    }
}
