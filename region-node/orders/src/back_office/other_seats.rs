//! Gives sold tickets other seats of their tier.
//!
//! Invariant: one transaction frees the old seats, takes the new ones and changes the tickets, so
//! a failure leaves the order as it was. Counters, prices and codes stay.

use common::http::Refusal;
use deadpool_postgres::Transaction;
use region_api::limits::FORMER_SEATS_MAX;
use region_api::wire::{FormerSeat, ReseatAnswer, ReseatRequest};
use region_api::{Code, InvalidField, SeatMap, SeatSet, Timestamp};
use serde_json::{Value, json};
use std::time::Duration;
use store::concerts::concert_lock;
use store::db::statements::statements;
use store::db::{DbError, EnabledChannels, ReadColumns as _, SeatColumn};
use store::db::{execute, query, query_one, to_u64, write_error};
use store::notifications::event::NotificationEvent;
use store::notifications::store::{NotificationSubject, store};
use uuid::Uuid;

use super::changes::OrderEditor;

statements! {
    /// `$3` is the buyer.
    TICKETS_TO_RESEAT finds ["ticket_concert_id_entry_number_key(concert_id, entry)"]
    returns TicketToReseat {
        ticket_id: Uuid, number: i16, status: String, seat: Option<i32>,
        former_seats: Option<Value>, is_buyers: bool,
    } = "
SELECT ticket_id, number, status, seat, former_seats, coalesce(owner_hash = $3, true) AS is_buyers
FROM ticket WHERE concert_id = $1 AND entry = $2 ORDER BY number";

    /// Which of the seats `$3` the order's tier has here.
    WISHED_SEATS finds ["reservation_pkey(concert_id, entry)"] = "
SELECT q.free_seats * $3::int4multirange AS free, q.owned_seats * $3 - q.free_seats AS taken,
       c.cancelled_at IS NOT NULL AS is_cancelled, c.settling_since IS NOT NULL AS is_settling,
       statement_timestamp() AS now
FROM quota q, concert c
WHERE q.concert_id = $1 AND c.concert_id = $1
    AND q.tier = (SELECT tier FROM reservation WHERE concert_id = $1 AND entry = $2)";

    /// NULL ends the wish.
    SET_WISH finds ["reservation_pkey(concert_id, entry)"] = "
UPDATE reservation SET wished_seats = $3::int4multirange,
    wish_until = CASE WHEN $3 IS NOT NULL THEN now() + make_interval(secs => $4) END
WHERE concert_id = $1 AND entry = $2 RETURNING pg_notify('report_requested', '')";

    SET_SEAT finds ["ticket_pkey(ticket_id)"] = "
UPDATE ticket SET seat = $2, former_seats = coalesce(former_seats, '[]') || $3::jsonb
WHERE ticket_id = $1";

    /// Follows [`SET_SEAT`]. `$4` are the old seats and `$5` the new ones. The old ones may
    /// complete a run for an entry of the waiting list.
    BOOK_SEATS finds [
        "reservation_pkey(concert_id, entry)",
        "ticket_concert_id_entry_number_key(concert_id, entry)",
    ] = "
WITH sold AS (
    UPDATE reservation SET changed_seats = ARRAY(
        SELECT seat FROM ticket WHERE concert_id = $1 AND entry = $2 ORDER BY number)
    WHERE concert_id = $1 AND entry = $2 RETURNING tier
), ledger_rows AS (
    INSERT INTO ledger (concert_id, commit_seq, kind, tier, entry, tickets, seats)
    VALUES ($1, $3, 'unseat', (SELECT tier FROM sold), $2, seat_count($4), $4),
           ($1, $3, 'reseat', (SELECT tier FROM sold), $2, seat_count($5), $5)
)
UPDATE quota q SET free_seats = q.free_seats + $4::int4multirange - $5::int4multirange
FROM sold WHERE q.concert_id = $1 AND q.tier = sold.tier
RETURNING note_list_due($1, ARRAY[q.tier], NULL), pg_notify('report_requested', '')";

    MAIL_OWNER finds ["ticket_pkey(ticket_id)", "owner_contact_pkey(ticket_id, transfers)"] = "
SELECT mail_owner(t, 'owner.reseated'), (
    SELECT true FROM owner_contact o WHERE o.ticket_id = $1 AND o.transfers = t.transfers
) IS TRUE AS has_address
FROM ticket t WHERE ticket_id = $1";
}

/// A ticket that leaves a seat for another.
pub(crate) struct SeatChange {
    pub(crate) ticket: Uuid,
    pub(crate) from: FormerSeat,
    pub(crate) to: u32,
}

/// The result of one attempt.
pub enum ReseatOutcome {
    /// With the commit sequence, if the tickets have changed.
    Done(ReseatAnswer, Option<u64>),
    /// The order's tier lacks `missing` in this region, and has the rest of `needed` free.
    Lacks { needed: SeatSet, missing: SeatSet },
}

/// Books the changes of one order. Requires the locks of its concert and its tickets.
pub(crate) async fn book_seats(
    tx: &Transaction<'_>,
    (concert_id, entry): (i32, i64),
    commit_seq: i64,
    changes: &[SeatChange],
) -> Result<(), DbError> {
    for SeatChange { ticket, from, to } in changes {
        execute(tx, SET_SEAT.sql, &[ticket, &to.cast_signed(), &json!([from])]).await?;
    }
    let old = SeatColumn(changes.iter().map(|it| it.from.seat).collect());
    let new = SeatColumn(changes.iter().map(|it| it.to).collect());
    execute(tx, BOOK_SEATS.sql, &[&concert_id, &entry, &commit_seq, &old, &new]).await.map(drop)
}

impl OrderEditor<'_> {
    /// Gives the tickets the seats of the request, if these are free here.
    pub async fn try_reseat(
        &self,
        request: &ReseatRequest,
        map: &SeatMap,
    ) -> Result<ReseatOutcome, Refusal> {
        let (id, order) = (self.order.concert_id, self.order.first());
        let mut client = self.db.client_for_concert(id).await?;
        let tx = client.transaction().await.map_err(DbError::from)?;
        let locked = concert_lock::lock(&tx, id, self.fencing).await.map_err(write_error)?;
        self.lock(&tx).await?;

        let wished = SeatColumn(request.seats.clone());
        let here = query_one(&tx, WISHED_SEATS.sql, &[&id, &order.entry, &wished]).await?;
        if here.get("is_cancelled") {
            return Err(conflict("the concert is cancelled"));
        } else if here.get("is_settling") {
            return Err(conflict("the settlement of the concert has begun"));
        }
        let rows =
            query(&tx, TICKETS_TO_RESEAT.sql, &[&id, &order.entry, &order.user_hash]).await?;
        let tickets = Vec::from_iter(rows.iter().map(TicketToReseat::read));
        let changes = plan_changes(&tickets, request, Timestamp::from_datetime(here.get("now")))?;

        if !changes.is_empty() && self.is_repeated(&tx, request.request_id).await? {
            return Err(conflict("this request has changed seats before; send a new one"));
        }

        let needed: SeatSet = changes.iter().map(|it| it.to).collect();
        let taken = needed.intersection(&here.seats("taken")?.unwrap_or_default());
        if !taken.is_empty() {
            return Err(seats_taken(map, &taken));
        }
        let name = |seat| map.describe(&SeatSet::from_iter([seat]));
        let names = changes.iter().map(|it| format!("{} → {}", name(it.from.seat), name(it.to)));
        let mut answer = ReseatAnswer { changes: names.collect(), ..ReseatAnswer::default() };
        if request.dry_run || changes.is_empty() {
            return Ok(ReseatOutcome::Done(answer, None));
        }
        let missing = needed.difference(&here.seats("free")?.unwrap_or_default());
        if !missing.is_empty() {
            return Ok(ReseatOutcome::Lacks { needed, missing });
        }

        book_seats(&tx, (id, order.entry), locked.commit_seq, &changes).await?;
        let changed = tickets.iter().filter(|it| changes.iter().any(|c| c.ticket == it.ticket_id));
        (answer.changed, answer.mailed) = (true, self.mail_owners(&tx, changed.collect()).await?);
        let from = Vec::from_iter(changes.iter().map(|it| name(it.from.seat))).join("; ");
        let to = Vec::from_iter(changes.iter().map(|it| name(it.to))).join("; ");
        let ids = Vec::from_iter(changes.iter().map(|it| it.ticket));
        let change = json!({ "from": from, "to": to });
        let details = json!({ "request_id": request.request_id, "tickets": ids, "change": change });
        self.commit(tx, "change seats", details).await.map_err(write_error)?;
        Ok(ReseatOutcome::Done(answer, Some(to_u64(locked.commit_seq))))
    }

    /// Asks the arbiters for seats, for at most `life`. `None` ends the wish.
    pub async fn wish_seats(&self, seats: Option<SeatSet>, life: Duration) -> Result<(), DbError> {
        let (id, entry) = (self.order.concert_id, self.order.first().entry);
        let (seats, life_s) = (seats.map(SeatColumn), life.as_secs_f64());
        self.db.execute(SET_WISH.sql, &[&id, &entry, &seats, &life_s]).await.map(drop)
    }

    /// Also tells the seller's system. Returns whether each ticket's owner gets a mail.
    async fn mail_owners(
        &self,
        tx: &Transaction<'_>,
        tickets: Vec<&TicketToReseat>,
    ) -> Result<bool, DbError> {
        let enabled = self.db.enabled_channels();
        let mail = enabled.mail && tickets.iter().any(|it| it.is_buyers);
        let order = NotificationSubject::order(self.order.concert_id, self.order.first().entry);
        let event = NotificationEvent::TicketsReseated;
        store(tx, EnabledChannels { mail, ..enabled }, event, [order].into_iter()).await?;
        if !enabled.mail {
            return Ok(false);
        }

        let mut mailed =
            !mail || self.load_contact(tx).await?.is_some_and(|it| !it.email.is_empty());
        for ticket in tickets.iter().filter(|it| !it.is_buyers) {
            let owner = query_one(tx, MAIL_OWNER.sql, &[&ticket.ticket_id]).await?;
            mailed &= owner.get::<_, bool>("has_address");
        }
        Ok(mailed)
    }
}

/// The refusal of seats that other tickets or holds have.
pub fn seats_taken(map: &SeatMap, seats: &SeatSet) -> Refusal {
    Refusal::new(Code::SeatTaken, format!("{}: sold or on hold", map.describe(seats)))
}

fn conflict(detail: impl Into<String>) -> Refusal {
    Refusal::new(Code::Conflict, detail.into())
}

/// A ticket that has one of the seats keeps it. So no ticket gets the old seat of another.
fn plan_changes(
    all: &[TicketToReseat],
    ReseatRequest { ticket_numbers: numbers, seats, .. }: &ReseatRequest,
    until: Timestamp,
) -> Result<Vec<SeatChange>, Refusal> {
    if let Some(unknown) = numbers.iter().find(|it| !(1..=all.len()).contains(&usize::from(**it))) {
        let message = format!("the order has no ticket {unknown}");
        return Err(InvalidField::new("ticket_numbers", message).into());
    }
    let is_chosen = |ticket: &&TicketToReseat| match numbers.is_empty() {
        true => ticket.status != "void",
        false => numbers.contains(&ticket.number.unsigned_abs()),
    };
    let seat_of = |ticket: &TicketToReseat| ticket.seat.unwrap_or_default().cast_unsigned();
    let tickets = Vec::from_iter(all.iter().filter(is_chosen));
    if tickets.is_empty() {
        return Err(conflict("all tickets of this order are refunded or void"));
    }
    for TicketToReseat { number, status, former_seats, .. } in &tickets {
        let changes = former_seats.as_ref().and_then(Value::as_array).map_or(0, Vec::len);
        let why = match status.as_str() {
            "used" => "was used at the door",
            "void" => "is refunded, void or disputed",
            _ if changes >= FORMER_SEATS_MAX => "has changed its seat too often",
            _ => continue,
        };
        return Err(conflict(format!("ticket {number} {why}")));
    }
    if seats.count() != tickets.len() as u64 {
        let message = format!("must be {}, one for each ticket", tickets.len());
        return Err(InvalidField::new("seats", message).into());
    }

    let arriving = seats.difference(&tickets.iter().map(|it| seat_of(it)).collect());
    let leaving = tickets.into_iter().filter(|it| !seats.contains(seat_of(it)));
    let changes = leaving.zip(arriving.iter()).map(|(ticket, to)| {
        let from = FormerSeat { seat: seat_of(ticket), until };
        SeatChange { ticket: ticket.ticket_id, from, to }
    });
    Ok(changes.collect())
}
