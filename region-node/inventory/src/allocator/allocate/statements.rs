//! The SQL statements of the allocator's transaction, prepared on the allocator's connection.

use crate::allocator::deferred_queue;
use futures::future::BoxFuture;
use store::concerts::{concert_lock, snapshot};
use store::db::DbError;
use store::db::statements::{for_each_concert, statements};
use store::notifications;
use store::payment_pace::sql::RESERVE_OPENINGS;
use tokio_postgres::{Client, Statement};

/// The prepared statements. Those that every batch needs take several concerts at once; the last
/// column of their rows is the concert's id.
pub(super) struct AllocatorStatements {
    pub(super) lock: Statement,
    pub(super) concerts: Statement,
    pub(super) preview: Statement,
    pub(super) withdraw_intent: Statement,
    pub(super) stock: Statement,
    pub(super) free_seats: Statement,
    pub(super) generations: Statement,
    pub(super) rejected_ranges: Statement,
    pub(super) reservations: Statement,
    pub(super) identities: Statement,
    pub(super) deferred_queue: Statement,
    pub(super) move_cursors: Statement,
    pub(super) copy_ledger: Statement,
    pub(super) count_held_tickets: Statement,
    pub(super) copy_reservations: Statement,
    pub(super) insert_holds: Statement,
    pub(super) find_conflicts: Statement,
    pub(super) insert_non_holds: Statement,
    pub(super) insert_deferred: Statement,
    pub(super) insert_unseen: Statement,
    pub(super) lock_deferred: Statement,
    pub(super) delete_deferred: Statement,
    pub(super) send_range_rejections: Statement,
    pub(super) store_notifications: Statement,
}

statements! {
    CONCERTS finds [] = "
SELECT version,
       closed_at IS NOT NULL OR cancelled_at IS NOT NULL
           OR coalesce(sale_closes_at <= now(), false) AS sale_ended,
       EXISTS (SELECT FROM provider_limit) AS has_provider_limit,
       (extract(epoch FROM now() - timestamptz '2000-01-01 00:00:00+00') * 1000000)::bigint
           AS now_us, concert_id
FROM concert WHERE concert_id = ANY ($1)";

    PREVIEW finds ["waitlist_pkey(concert_id)"] = "
SELECT coalesce(array_agg(available), '{}') AS available,
       coalesce(array_agg(coalesce(longest_free_run, available)), '{}') AS largest_orders,
       EXISTS (SELECT FROM waitlist WHERE concert_id = $1) AS has_waitlist
FROM (SELECT granted - returned - held_in + released + refunded AS available, longest_free_run
      FROM quota WHERE concert_id = $1 ORDER BY tier) q";

    FREE_SEATS finds [] = "
SELECT packed_seats(free_seats) AS free_seats FROM quota WHERE concert_id = $1 ORDER BY tier";

    /// Leaves rows that could expire before the transaction ends; `$2` is that time in seconds.
    WITHDRAW_INTENT finds ["hold_intent_batch(batch)"] = "
DELETE FROM hold_intent
WHERE batch = ANY ($1) AND expires_at > now() + make_interval(secs => $2)";

    BUYER_RESERVATIONS finds ["reservation_request(concert_id, user_hash)"] = "
SELECT r.user_hash, r.entry, r.state IN ('held', 'expiring') AS active,
       CASE WHEN r.state = 'sold' THEN r.quantity - r.refunded_tickets ELSE 0::smallint END AS sold,
       r.request_id, r.concert_id
FROM unnest($1::integer[], $2::uuid[]) u (concert_id, user_hash)
CROSS JOIN LATERAL (
    SELECT * FROM reservation r
    WHERE r.concert_id = u.concert_id AND r.user_hash = u.user_hash AND r.state <> 'alias'
    ORDER BY r.request_id
) r";

    IDENTITIES finds ["reservation_identity(concert_id, identity_hash)"] = "
SELECT i.identity_hash, least(sum(r.quantity - r.refunded_tickets), 32767)::smallint AS tickets,
       i.concert_id
FROM unnest($1::integer[], $2::uuid[]) i (concert_id, identity_hash)
CROSS JOIN LATERAL (
    SELECT * FROM reservation r
    WHERE r.concert_id = i.concert_id AND r.identity_hash = i.identity_hash
        AND r.state IN ('held', 'expiring', 'sold')
    ORDER BY r.arrival_ms
) r
GROUP BY i.concert_id, i.identity_hash";

    /// For each tier or pass with stock, and for each number of tickets that the stock can serve,
    /// the first buyers who are there, by arrival or by their places in a draw. A train has
    /// hundreds of trips, so the numbers end at the largest order that waits for each.
    SERVABLE_DEFERRED_QUEUE finds [
        "waitlist_pkey(concert_id)",
        "waitlist_there(concert_id, tier)",
        "waitlist_there(concert_id, tier, min_quantity)",
    ] = "
SELECT DISTINCT ON (w.arrival_ms, w.entry)
       w.entry, coalesce(w.joined_ms, w.arrival_ms) AS arrival_ms, w.user_hash, w.request_id,
       w.identity_hash, w.quantity, w.any_quantity, w.tiers
FROM (
    SELECT array(
        SELECT least(granted - returned - held_in + released + refunded, longest_free_run, 100)
        FROM quota WHERE concert_id = $1 ORDER BY tier) AS largest_orders OFFSET 0
) stock
CROSS JOIN tier t
CROSS JOIN LATERAL (
    SELECT min_quantity FROM waitlist w
    WHERE w.concert_id = $1 AND w.tier = t.tier AND NOT w.is_away
    ORDER BY w.min_quantity DESC LIMIT 1
) largest
CROSS JOIN LATERAL generate_series(1, least(largest.min_quantity, (
    SELECT min(stock.largest_orders[pool + 1]) FROM unnest(coalesce(t.takes, ARRAY[t.tier])) pool
))) n
CROSS JOIN LATERAL (
    SELECT * FROM waitlist w
    WHERE w.concert_id = $1 AND w.tier = t.tier AND w.min_quantity = n AND NOT w.is_away
    ORDER BY w.arrival_ms, w.entry LIMIT $2
) w
WHERE t.concert_id = $1 AND EXISTS (SELECT FROM waitlist WHERE concert_id = $1)
ORDER BY w.arrival_ms, w.entry LIMIT $2";

    /// `$1` has each concert once, so that no plan reads the rows of others.
    MOVE_CURSORS finds [] = "
UPDATE queue_generation g
SET cursor_seq = c.to_seq, tail_seq = greatest(g.tail_seq, c.tail_seq, c.to_seq)
FROM unnest($2::integer[], $3::smallint[], $4::smallint[], $5::bigint[], $6::bigint[], $7::bigint[])
    c (concert_id, shard, generation, from_seq, to_seq, tail_seq)
WHERE g.concert_id = ANY ($1) AND g.concert_id = c.concert_id AND g.shard = c.shard
    AND g.generation = c.generation AND g.cursor_seq = c.from_seq";

    /// Columns in the order of `write::encode_ledger_rows`.
    COPY_LEDGER finds [] = "
COPY ledger (concert_id, commit_seq, kind, tier, entry, tickets, seats) FROM STDIN BINARY";

    COUNT_HELD_TICKETS finds [] = "
UPDATE quota q SET held_in = q.held_in + s.tickets, free_seats = q.free_seats - s.seats,
    last_served_arrival_ms = greatest(q.last_served_arrival_ms, s.arrival_ms)
FROM unnest($2::smallint[], $3::bigint[], $4::bigint[], $5::int4multirange[])
    s (tier, tickets, arrival_ms, seats)
WHERE q.concert_id = $1 AND q.tier = s.tier";

    /// Columns in the order of `write::encode_reservations`.
    COPY_RESERVATIONS finds [] = "
COPY reservation (concert_id, entry, user_hash, request_id, identity_hash, arrival_ms, state, tier,
    quantity, amount, held_at, hold_expires_at, commit_seq, pay_opens_at, first_seat, pools)
FROM STDIN BINARY";

    /// Writes the holds that have no conflict: those of small batches, and of one whose `COPY` met
    /// an existing row. `$1` as in `MOVE_CURSORS`.
    INSERT_HOLDS finds [] = "
WITH held AS (
    INSERT INTO reservation (concert_id, entry, user_hash, request_id, identity_hash, arrival_ms,
        state, tier, quantity, amount, held_at, hold_expires_at, commit_seq, pay_opens_at,
        first_seat, pools)
    SELECT h.concert_id, h.entry, h.user_hash, h.request_id, h.identity_hash, h.arrival_ms, 'held',
        h.tier, h.quantity, h.amount, now(),
        now() + (h.opens_after_ms + h.hold_ms) * interval '1 ms', h.commit_seq,
        now() + nullif(h.opens_after_ms, 0) * interval '1 ms', h.first_seat, h.pools::smallint[]
    FROM unnest($2::integer[], $3::bigint[], $4::bigint[], $5::uuid[], $6::uuid[], $7::uuid[],
        $8::bigint[], $9::smallint[], $10::smallint[], $11::bigint[], $12::bigint[], $13::bigint[],
        $14::integer[], $15::text[])
        h (concert_id, commit_seq, entry, user_hash, request_id, identity_hash, arrival_ms, tier,
            quantity, amount, hold_ms, opens_after_ms, first_seat, pools)
    ON CONFLICT DO NOTHING
    RETURNING concert_id, commit_seq, entry, coalesce(pools, ARRAY[tier]) AS pools, quantity,
        arrival_ms, seat_run(first_seat, quantity) AS seats
), by_pool AS NOT MATERIALIZED (
    SELECT *, unnest(pools) AS tier FROM held
), ledger_rows AS (
    INSERT INTO ledger (concert_id, commit_seq, kind, tier, entry, tickets, seats)
    SELECT concert_id, commit_seq, 'hold', tier, entry, quantity, multirange(seats) FROM by_pool
), counters AS (
    UPDATE quota q SET held_in = q.held_in + s.tickets, free_seats = q.free_seats - s.seats,
        last_served_arrival_ms = greatest(q.last_served_arrival_ms, s.arrival_ms)
    FROM (SELECT concert_id, tier, sum(quantity) AS tickets, max(arrival_ms) AS arrival_ms,
              range_agg(seats) AS seats
          FROM by_pool GROUP BY concert_id, tier) s
    WHERE q.concert_id = ANY ($1) AND q.concert_id = s.concert_id AND q.tier = s.tier
)
SELECT count(*) FROM held";

    /// Requests that got no row because of a conflict, each with the reservation that caused it.
    FIND_CONFLICTS finds [
        "reservation_pkey(concert_id, entry)",
        "reservation_request(concert_id, user_hash)",
    ] = "
SELECT h.n, existing.entry
FROM unnest($2::bigint[], $3::uuid[], $4::uuid[]) WITH ORDINALITY
    h (entry, user_hash, request_id, n)
CROSS JOIN LATERAL (
    SELECT min(r.entry) AS entry FROM (
        SELECT * FROM reservation r
        WHERE r.concert_id = $1 AND r.user_hash = h.user_hash AND r.state <> 'alias'
        ORDER BY r.request_id
    ) r WHERE r.state IN ('held', 'expiring') OR r.request_id = h.request_id
) existing
LEFT JOIN LATERAL (
    SELECT entry FROM reservation r WHERE r.concert_id = $1 AND r.entry = h.entry LIMIT 1
) own ON true
WHERE own.entry IS NULL";

    /// A hold with an alias does not give way, because the alias needs its row.
    INSERT_NON_HOLDS finds ["unseen_hold_pkey(concert_id, entry)"] = "
WITH seen AS (
    DELETE FROM unseen_hold WHERE ctid = ANY (ARRAY(
        SELECT u.ctid FROM unnest($10::bigint[]) a (entry) CROSS JOIN LATERAL (
            SELECT ctid FROM unseen_hold u WHERE u.concert_id = $1 AND u.entry = a.entry LIMIT 1
        ) u WHERE a.entry IS NOT NULL))
), decided AS (
    INSERT INTO reservation
        (concert_id, entry, user_hash, request_id, identity_hash, arrival_ms, state, reason,
            quantity, alias_of, refusal)
    SELECT $1, o.entry, o.user_hash, o.request_id, o.identity_hash, o.arrival_ms,
        o.state::reservation_state, o.reason, o.quantity, o.alias_of, o.refusal
    FROM unnest($2::bigint[], $3::uuid[], $4::uuid[], $5::uuid[], $6::bigint[], $7::text[],
        $8::text[], $9::smallint[], $10::bigint[], $11::jsonb[])
        o (entry, user_hash, request_id, identity_hash, arrival_ms, state, reason, quantity,
            alias_of, refusal)
    ON CONFLICT DO NOTHING
    RETURNING entry, user_hash, state
)
INSERT INTO outbox (concert_id, entry, user_hash, state)
SELECT $1, entry, user_hash, state FROM decided";

    INSERT_DEFERRED finds [] = "
INSERT INTO waitlist (concert_id, entry, tier, min_quantity, arrival_ms, user_hash, request_id,
    identity_hash, quantity, any_quantity, tiers)
SELECT $1, w.entry, t.tier, w.min_quantity, w.arrival_ms, w.user_hash, w.request_id,
    w.identity_hash, w.quantity, w.any_quantity, w.tiers::smallint[]
FROM unnest($2::bigint[], $3::smallint[], $4::bigint[], $5::uuid[], $6::uuid[], $7::uuid[],
    $8::smallint[], $9::boolean[], $10::text[])
    w (entry, min_quantity, arrival_ms, user_hash, request_id, identity_hash, quantity,
        any_quantity, tiers)
CROSS JOIN LATERAL unnest(w.tiers::smallint[]) t (tier)
ON CONFLICT DO NOTHING";

    INSERT_UNSEEN finds [] = "
INSERT INTO unseen_hold (concert_id, entry, quantity, any_quantity, tiers)
SELECT $1, entry, quantity, any_quantity, tiers::smallint[]
FROM unnest($2::bigint[], $3::smallint[], $4::boolean[], $5::text[])
    u (entry, quantity, any_quantity, tiers)
ON CONFLICT DO NOTHING";

    /// Follows `deferred_queue::LOCK_ENTRIES`.
    DELETE_DEFERRED finds ["waitlist_pkey(concert_id, entry)"] = "
WITH rows AS MATERIALIZED (
    SELECT w.ctid FROM unnest($1::integer[], $2::bigint[]) decided (concert_id, entry)
    CROSS JOIN LATERAL (
        SELECT ctid FROM waitlist w
        WHERE w.concert_id = decided.concert_id AND w.entry = decided.entry OFFSET 0
    ) w
)
DELETE FROM waitlist WHERE ctid = ANY (ARRAY(SELECT ctid FROM rows))";

    SEND_RANGE_REJECTIONS finds [] = "
INSERT INTO outbox (concert_id, entry, user_hash, state)
SELECT $1, s.entry, s.user_hash, 'rejected'
FROM unnest($2::bigint[], $3::uuid[]) s (entry, user_hash)";
}

/// Statements of the prefetching connection.
pub(super) struct PrefetchStatements {
    pub(super) commit_seq: Statement,
    pub(super) reservations: Statement,
    pub(super) reserve_openings: Statement,
}

impl PrefetchStatements {
    /// Prepares the statements on the prefetching connection.
    pub(super) fn prepare(client: &Client) -> BoxFuture<'_, Result<Self, DbError>> {
        Box::pin(async move {
            let commit_seq = "SELECT commit_seq FROM concert_lock WHERE concert_id = $1";
            Ok(Self {
                commit_seq: client.prepare(commit_seq).await?,
                reservations: client.prepare(BUYER_RESERVATIONS.sql).await?,
                reserve_openings: client.prepare(RESERVE_OPENINGS.sql).await?,
            })
        })
    }
}

impl AllocatorStatements {
    /// Prepares the statements on the allocator's connection.
    pub(super) fn prepare(client: &Client) -> BoxFuture<'_, Result<Self, DbError>> {
        Box::pin(async move {
            Ok(Self {
                lock: client.prepare(concert_lock::LOCK_ALL).await?,
                concerts: client.prepare(CONCERTS.sql).await?,
                preview: client.prepare(PREVIEW.sql).await?,
                withdraw_intent: client.prepare(WITHDRAW_INTENT.sql).await?,
                stock: client.prepare(&for_each_concert(snapshot::STOCK)).await?,
                free_seats: client.prepare(FREE_SEATS.sql).await?,
                generations: client.prepare(&for_each_concert(snapshot::GENERATIONS)).await?,
                rejected_ranges: client
                    .prepare(&for_each_concert(snapshot::REJECTED_RANGES))
                    .await?,
                reservations: client.prepare(BUYER_RESERVATIONS.sql).await?,
                identities: client.prepare(IDENTITIES.sql).await?,
                deferred_queue: client
                    .prepare(&for_each_concert(SERVABLE_DEFERRED_QUEUE.sql))
                    .await?,
                move_cursors: client.prepare(MOVE_CURSORS.sql).await?,
                copy_ledger: client.prepare(COPY_LEDGER.sql).await?,
                count_held_tickets: client.prepare(COUNT_HELD_TICKETS.sql).await?,
                copy_reservations: client.prepare(COPY_RESERVATIONS.sql).await?,
                insert_holds: client.prepare(INSERT_HOLDS.sql).await?,
                find_conflicts: client.prepare(FIND_CONFLICTS.sql).await?,
                insert_non_holds: client.prepare(INSERT_NON_HOLDS.sql).await?,
                insert_deferred: client.prepare(INSERT_DEFERRED.sql).await?,
                insert_unseen: client.prepare(INSERT_UNSEEN.sql).await?,
                lock_deferred: client.prepare(deferred_queue::LOCK_ENTRIES.sql).await?,
                delete_deferred: client.prepare(DELETE_DEFERRED.sql).await?,
                send_range_rejections: client.prepare(SEND_RANGE_REJECTIONS.sql).await?,
                store_notifications: client.prepare(notifications::store::STORE.sql).await?,
            })
        })
    }
}
