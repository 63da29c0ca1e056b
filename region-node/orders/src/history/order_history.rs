//! The history of one reservation, read from the records that the sale writes anyway. Read-only.
//!
//! Operators see it, and traces are made from it. No step contains personal data.

use region_api::wire::{
    GrantSource, OrderHistory, OrderStep, Products, ReservationReason, ReservationStatus,
};
use region_api::{
    ConcertName, Currency, Money, OrderNumber, ReservationId, TicketSeat, TierPreferences,
    Timestamp, UserHash,
};
use sale::early_rejection::min_quantity;
use store::concerts::snapshot::RejectedRange;
use store::db::statements::statements;
use store::db::{Db, DbError, ReadColumns as _, to_i16, to_i64};
use store::seat_maps;
use tokio_postgres::Row;

statements! {
    JOIN_OF_ENTRY finds ["reservation_pkey(concert_id, entry)"] = "
SELECT arrival_ms, user_hash, quantity FROM reservation
WHERE concert_id = (SELECT concert_id FROM concert WHERE concert = $1) AND entry = $2";

    /// One row for a known concert. The buyer is compared, because entries that Redis lost may have
    /// been numbered again.
    PLACE finds [
        "reservation_pkey(concert_id, entry)", "waitlist_pkey(concert_id, entry)",
        "list_entry_pkey(concert_id, user_hash)",
    ] = "
SELECT c.concert_id, r.entry, r.state::text, r.reason, g.cursor_seq, g.survived_seq, g.lost_at,
       t.traceparent, t.request_id, first.alias_of, w.user_hash = $3 AS waitlisted, r.amount,
       (SELECT price_currency FROM tier n WHERE n.concert_id = c.concert_id AND n.tier = r.tier),
       (SELECT wheelchair FROM tier n WHERE n.concert_id = c.concert_id AND n.tier = r.tier)
           IS TRUE AS wheelchair, c.seat_map, r.first_seat, r.quantity,
       NULL::integer[] AS changed_seats, -- the step of the hold names the seats that were sold
       (SELECT CASE WHEN l.entry = $2 THEN place_ms END FROM list_entry l
        WHERE l.concert_id = c.concert_id AND l.user_hash = $3) AS list_place_ms
FROM concert c
LEFT JOIN LATERAL (
    SELECT * FROM reservation r WHERE r.concert_id = c.concert_id AND r.entry = $2 LIMIT 1
) first ON first.user_hash = $3
LEFT JOIN LATERAL (
    SELECT * FROM reservation r
    WHERE r.concert_id = c.concert_id AND r.entry = coalesce(first.alias_of, first.entry) LIMIT 1
) r ON true
LEFT JOIN LATERAL (
    SELECT * FROM waitlist w
    WHERE w.concert_id = c.concert_id AND w.entry = coalesce(first.alias_of, $2)
    ORDER BY tier LIMIT 1
) w ON true
LEFT JOIN queue_generation g ON g.concert_id = c.concert_id AND g.shard = $4 AND g.generation = $5
LEFT JOIN trace t ON t.concert = $1 AND t.entry = $2 AND t.arrival_ms = $6
WHERE c.concert = $1";

    /// One row for an entry of a draw.
    IN_DRAW finds [
        "draw_entry_pkey(concert_id, entry)", "draw_place_entry(concert_id, region, entry)",
    ] = "
SELECT d.draw, d.state = 'done' AS is_done, CASE
    WHEN p.tier IS NOT NULL THEN format('has won %s of tier %s', p.tickets,
        (SELECT name FROM tier n WHERE n.concert_id = $1 AND n.tier = p.tier))
    WHEN p.place IS NOT NULL THEN format('is reserve %s', p.place - d.winners + 1)
    WHEN d.winners IS NOT NULL THEN 'has not won' ELSE 'waits for the result' END AS result
FROM (SELECT user_hash FROM draw_entry WHERE concert_id = $1 AND entry = $2 LIMIT 1) e
JOIN draw d ON d.draw = (SELECT draw_name FROM concert WHERE concert_id = $1)
LEFT JOIN LATERAL (
    SELECT * FROM draw_place
    WHERE concert_id = $1 AND region = (SELECT region FROM region) AND entry = $2 LIMIT 1
) p ON true
WHERE e.user_hash = $3";

    /// Steps of one transaction have the same time, and are ordered by `rank`. A pass shows
    /// the ledger rows of its first pool. A release before the present hold is one that gave way.
    STEPS finds [
        "reservation_pkey(concert_id, entry)",
        "ledger_entry(concert_id, entry)",
        "payment_reservation(concert_id, entry)",
        "accepted_conditions_pkey(concert_id, entry)",
        "webhook_event_intent(payload)",
        "refund_intent(intent)",
        "ticket_concert_id_entry_number_key(concert_id, entry)",
        "door_event_pkey(ticket_id)",
        "notification_reservation(concert_id, entry)",
    ] = "
WITH r AS MATERIALIZED (
    SELECT r.*, (SELECT name FROM tier n WHERE n.concert_id = $1 AND n.tier = r.tier) AS tier_name
    FROM reservation r WHERE concert_id = $1 AND entry = $2
), grants AS MATERIALIZED (
    SELECT * FROM ledger WHERE concert_id = $1 AND entry IS NULL AND kind <> 'hold'
), last_grant AS MATERIALIZED (
    SELECT g.*, (SELECT name FROM tier n WHERE n.concert_id = $1 AND n.tier = g.tier) AS tier_name
    FROM r CROSS JOIN LATERAL (
        SELECT * FROM grants WHERE kind = 'grant' AND commit_seq <= r.commit_seq
            AND tier = ANY (coalesce(r.pools, ARRAY[r.tier]))
        ORDER BY ledger_id DESC LIMIT 1) g
), movements AS MATERIALIZED (
    SELECT *, kind = 'release' AND NOT EXISTS (
        SELECT FROM r WHERE r.revived OR r.held_at <= l.at OR r.commit_seq <= l.commit_seq
    ) AS gave_way
    FROM ledger l WHERE concert_id = $1 AND entry = $2 AND kind <> 'hold'
), payments AS MATERIALIZED (
    SELECT * FROM payment WHERE concert_id = $1 AND entry = $2
), webhooks AS MATERIALIZED (
    SELECT e.* FROM payments p CROSS JOIN LATERAL (
        SELECT * FROM webhook_event WHERE payload ->> 'intent' = p.intent LIMIT 100) e
), refunds AS MATERIALIZED (
    SELECT f.* FROM payments p CROSS JOIN LATERAL (
        SELECT * FROM refund WHERE intent = p.intent LIMIT 100) f
), tickets AS MATERIALIZED (
    SELECT * FROM ticket WHERE concert_id = $1 AND entry = $2 ORDER BY number
), door_events AS MATERIALIZED (
    SELECT e.*, t.number FROM tickets t CROSS JOIN LATERAL (
        SELECT * FROM door_event e WHERE e.ticket_id = t.ticket_id AND kind <> 'admitted'
        LIMIT 100) e
)
SELECT *, (SELECT granted_by FROM last_grant WHERE rank = 1) FROM (
SELECT at, 1 AS rank, 'quota.granted' AS step,
       format('%s of tier %s came to this region', tickets, tier_name) AS text
FROM last_grant
UNION ALL
SELECT held_at, 2, 'hold.made',
       format('%s of tier %s, in batch %s', quantity, tier_name, commit_seq)
FROM r WHERE held_at IS NOT NULL
UNION ALL
SELECT pay_opens_at, 3, 'payment.allowed', 'after a wait for the provider''s limit of calls'
FROM r WHERE pay_opens_at <= CASE WHEN state = 'held' THEN now() ELSE changed_at END
UNION ALL
SELECT at, 4, 'conditions.accepted', concat('SHA-256 ', hash, ', language ' || language)
FROM accepted_conditions WHERE concert_id = $1 AND entry = $2
UNION ALL
SELECT created_at, 4, 'payment.opened', format('%s at %s', intent, provider) FROM payments
UNION ALL
SELECT received_at, 5, 'webhook.received', format('%s (%s)', kind, event_id) FROM webhooks
UNION ALL
SELECT changed_at, 6, 'payment.' || status, intent FROM payments WHERE status <> 'open'
UNION ALL
SELECT issued_at, 6, 'payment.succeeded', 'at the box office: ' || paid_by
FROM r, tickets WHERE number = 1 AND paid_by IS NOT NULL
UNION ALL
SELECT at, 7,
       CASE WHEN kind = 'release' AND commit_seq <= (SELECT commit_seq FROM r WHERE NOT revived)
           THEN 'seats.exchanged' ELSE 'ledger.' || kind END,
       format('%s, in row %s of the ledger', tickets, ledger_id)
FROM movements WHERE NOT gave_way AND tier = (SELECT coalesce(pools[1], tier) FROM r)
UNION ALL
SELECT min(at), 2, 'hold.gave_way', format('%s, unseen; the buyer keeps the place', max(tickets))
FROM movements WHERE gave_way GROUP BY commit_seq
UNION ALL
SELECT issued_at, 8, 'tickets.issued',
       string_agg(format('%s (%s)', ticket_id, concat_ws(', ', status, line ->> 'category',
           (line ->> 'amount') || ' minor units')), ', ' ORDER BY number)
FROM (SELECT *, (SELECT lines FROM r) -> (number - 1) AS line FROM tickets) t GROUP BY issued_at
UNION ALL
SELECT transferred_at, 8, 'ticket.transferred', format('number %s, transfer %s', number, transfers)
FROM tickets WHERE transferred_at IS NOT NULL
UNION ALL
SELECT used_at, 9, 'ticket.used', format('number %s, at the door', number)
FROM tickets WHERE used_at IS NOT NULL
UNION ALL
-- The stored time lacks its microseconds, and must not come before the step that preceded it.
SELECT least(admitted_at + interval '999 microseconds', at), 9, 'ticket.used',
       format('number %s, at the door', number)
FROM door_events WHERE kind IN ('mistake', 'exit')
UNION ALL
SELECT at, 10, 'ticket.' || kind, format('number %s, %s', number, CASE kind
    WHEN 'mistake' THEN 'check-in taken back' WHEN 'exit' THEN 'the guest may enter again'
    ELSE 'reported afterwards' END)
FROM door_events
UNION ALL
SELECT changed_at, 10, 'reservation.' || state, coalesce(reason, '')
FROM r WHERE state NOT IN ('held', 'expiring', 'sold')
UNION ALL
SELECT part.at, 10, 'ticket.part_refunded',
       concat(format('number %s, %s minor units', number, part.amount), ', for ' || part.day)
FROM r, tickets, jsonb_to_recordset(r.lines -> (number - 1) -> 'refunds')
    part (at timestamptz, amount bigint, day text)
UNION ALL
SELECT created_at, 11, 'refund.requested', reason FROM refunds
UNION ALL
SELECT done_at, 12, 'refund.confirmed', coalesce(provider_refund, '')
FROM refunds WHERE done_at IS NOT NULL
UNION ALL
SELECT v.changed_at, 12, 'reversal.' || v.status, concat_ws(': ', v.id, v.failure)
FROM payments p, json_populate_recordset(NULL::reversal, reversals_of(p.intent)) v
WHERE v.refund_id IS NULL OR v.status <> 'succeeded'
UNION ALL
SELECT CASE WHEN state = 'waiting' THEN created_at ELSE try_after END, 13, 'notification.' || state,
       concat_ws(': ', format('%s %s', channel, event), last_result)
FROM notification WHERE concert_id = $1 AND entry = $2
) steps ORDER BY at, rank";
}

const RANGES: &str = "
SELECT * FROM rejected_range
WHERE concert_id = $1 AND shard = $2 AND generation = $3 AND $4 BETWEEN from_seq AND to_seq
ORDER BY commit_seq";

/// Loads the history of a reservation of this region. `None` if this database has no record of it.
pub async fn load(db: &Db, id: &ReservationId) -> Result<Option<OrderHistory>, DbError> {
    let (shard, generation) = (to_i16(id.entry.shard()), to_i16(id.entry.generation()));
    let (concert, entry, user) = (id.concert.as_str(), id.entry.to_i64(), id.user.to_uuid());
    let arrival_ms = to_i64(id.arrival_ms);
    let place =
        db.query_opt(PLACE.sql, &[&concert, &entry, &user, &shard, &generation, &arrival_ms]).await;
    let Some(place) = place? else { return Ok(None) };
    let concert_id: i32 = place.get("concert_id");
    let in_draw = db.query_opt(IN_DRAW.sql, &[&concert_id, &entry, &user]).await?;
    let traceparent: Option<&str> = place.get("traceparent");
    let mut history = OrderHistory {
        region: id.region.clone(),
        concert: id.concert.clone(),
        entry: place.get::<_, Option<i64>>("entry").unwrap_or(entry),
        status: ReservationStatus::Queued,
        reason: None,
        amount: parse_amount(&place),
        trace_id: traceparent.and_then(|header| header.split('-').nth(1)).map(str::to_owned),
        request_id: place.get("request_id"),
        steps: vec![joined_step(id, &place, in_draw.as_ref())],
    };
    if let Some(state) = place.get::<_, Option<&str>>("state") {
        history.status = parse_status(state)?;
        history.reason = parse_reason(&place);
        let rows = db.query(STEPS.sql, &[&concert_id, &history.entry]).await?;
        history.steps.extend(rows.iter().map(read_step));
        name_seats(&mut history.steps, &seat_maps::load_order_seats(db, &place).await?);
        // Only the grant can be earlier than the join; otherwise two clocks differ.
        if let [joined, next, ..] = &mut history.steps[..]
            && next.step == OrderStep::GRANTED
            && next.at < joined.at
        {
            std::mem::swap(joined, next);
        }
        return Ok(Some(history));
    }
    if is_deferred(&place) {
        let rows = db.query(STEPS.sql, &[&concert_id, &entry]).await?;
        history.steps.extend(rows.iter().map(read_step).filter(|it| it.step == "hold.gave_way"));
        return Ok(Some(history));
    }
    if in_draw.is_some_and(|row| !row.get::<_, bool>("is_done")) {
        return Ok(Some(history));
    }
    if let Some(range) = find_rejected_range(db, concert_id, id).await? {
        (history.status, history.reason) = (ReservationStatus::Rejected, parse_reason(&range));
        history.steps.push(step_of(&range, "reservation.rejected", range.get("reason")));
        return Ok(Some(history));
    }
    let sequence = id.entry.sequence();
    if place.number_or_null("survived_seq").is_some_and(|survived| sequence > survived) {
        history.steps.push(OrderStep {
            at: Timestamp::from_datetime(place.get("lost_at")),
            step: "queue.lost".to_owned(),
            text: "Redis lost the entry; the buyer's next poll restores it".to_owned(),
            granted_by: None,
        });
        return Ok(Some(history));
    }
    let is_queued = place.number_or_null("cursor_seq").is_some_and(|cursor| sequence > cursor);
    Ok(is_queued.then_some(history))
}

/// Like [`load`], for the decided reservation with this order number.
pub async fn load_by_number(
    db: &Db,
    concert: ConcertName,
    number: &OrderNumber,
) -> Result<Option<OrderHistory>, DbError> {
    let row = db.query_opt(JOIN_OF_ENTRY.sql, &[&concert.as_str(), &number.entry.to_i64()]).await?;
    let Some(row) = row else { return Ok(None) };
    let id = ReservationId {
        region: number.region.clone(),
        concert,
        entry: number.entry,
        arrival_ms: row.number("arrival_ms"),
        user: UserHash::from_uuid(row.get("user_hash")),
        quantity: u8::try_from(row.small("quantity")).unwrap_or(u8::MAX),
        // The buyer's wishes matter only to reservations without a row.
        tiers: TierPreferences::new(),
        any_quantity: false,
        identity: None,
    };
    if number.fits(&id) { load(db, &id).await } else { Ok(None) }
}

/// Adds the seats to the step of the hold.
fn name_seats(steps: &mut [OrderStep], seats: &[TicketSeat]) {
    let hold = steps.iter_mut().find(|step| step.step == "hold.made");
    if let (Some(hold), Some(names)) = (hold, TicketSeat::describe_order(seats)) {
        hold.text += &format!(": {names}");
    }
}

fn is_deferred(place: &Row) -> bool {
    place.get::<_, Option<bool>>("waitlisted") == Some(true)
}

fn joined_step(id: &ReservationId, place: &Row, in_draw: Option<&Row>) -> OrderStep {
    let (quantity, shard, sequence) = (id.quantity, id.entry.shard(), id.entry.sequence());
    let mut text = match id.entry.is_of_staff() {
        true => format!("staff ask for {quantity}, without the queue"),
        false => format!("asks for {quantity}, as number {sequence} of shard {shard}"),
    };
    if let Some(row) = in_draw {
        let [draw, result]: [&str; 2] = ["draw", "result"].map(|column| row.get(column));
        text += &format!("; entered the draw {draw}, and {result}");
    }
    if let Some(since) = place.number_or_null("list_place_ms").map(Timestamp::from_ms) {
        text += &format!("; called from the waiting list, with a place of {since}");
    }
    if place.get::<_, Option<i64>>("alias_of").is_some() {
        text.push_str("; repeats an earlier join, whose steps follow");
    } else if is_deferred(place) {
        text.push_str("; now in the deferred queue");
    }
    let (at, step) = (Timestamp::from_ms(id.arrival_ms), OrderStep::JOINED.to_owned());
    OrderStep { at, step, text, granted_by: None }
}

fn step_of(row: &Row, step: &str, text: String) -> OrderStep {
    let at = Timestamp::from_datetime(row.get("at"));
    OrderStep { at, step: step.to_owned(), text, granted_by: None }
}

/// A row of [`STEPS`].
fn read_step(row: &Row) -> OrderStep {
    let mut step = step_of(row, row.get("step"), row.get("text"));
    let source: Option<serde_json::Value> = row.get("granted_by");
    step.granted_by = source.and_then(|source| serde_json::from_value(source).ok());
    if let Some(GrantSource { arbiter, term, log_index }) = step.granted_by {
        step.text += &format!(" from arbiter {arbiter} (term {term}, log up to {log_index})");
    }
    step
}

fn parse_amount(place: &Row) -> Option<Money> {
    let currency = Currency::new(place.get::<_, Option<&str>>("price_currency")?).ok()?;
    Some(Money { amount: place.get::<_, Option<i64>>("amount")?, currency })
}

fn parse_status(state: &str) -> Result<ReservationStatus, DbError> {
    // Buyers see a hold until its payment is cancelled at the provider.
    let shown = if state == "expiring" { "held" } else { state };
    serde_json::from_value(shown.into())
        .map_err(|_| DbError::Corrupt(format!("reservation state {state:?}")))
}

fn parse_reason(row: &Row) -> Option<ReservationReason> {
    row.get::<_, Option<&str>>("reason")?.parse().ok()
}

/// The row of the first range that rejects this reservation.
async fn find_rejected_range(
    db: &Db,
    concert_id: i32,
    id: &ReservationId,
) -> Result<Option<Row>, DbError> {
    let (shard, generation) = (to_i16(id.entry.shard()), to_i16(id.entry.generation()));
    let sequence = to_i64(id.entry.sequence());
    let need = min_quantity(id.quantity.into(), id.any_quantity);
    let ranges = db.query(RANGES, &[&concert_id, &shard, &generation, &sequence]).await?;
    if ranges.is_empty() {
        return Ok(None);
    }

    let Some(concert) = store::concerts::load(db, &id.concert).await? else { return Ok(None) };
    let products = Products::new(&concert.definition);
    for row in ranges {
        if RejectedRange::read(&row)?.rejects_products(id.entry, need, &id.tiers, &products) {
            return Ok(Some(row));
        }
    }
    Ok(None)
}
