-- Copies the rows of release afaddab from the schema `afaddab` to the empty tables of schema version 2.
-- The setting `boxoffice.hash_key` has the id of the keys that hashed the buyers.

-- With the same `copy_id`, the database keeps its identity and its registration.
INSERT INTO region (region, copy_id, mode, incarnation, registered_incarnation, epoch,
    registered_identity, halt_reason, halt_text, halted_identity, last_contact_at)
SELECT region, identity, mode, incarnation, registered_incarnation, epoch,
    registered_as, halted, halted_text, halted_as, last_contact_at
FROM afaddab.region;

-- A cancellation only closed the sale. With `voiding_due_at`, nodes refund the orders that are left.
INSERT INTO concert (concert_id, concert, title, venue, starts_at, sale_opens_at, closed_at,
    cancelled_at, hold_ms, max_per_order, max_per_person, max_per_identity, guests, challenge,
    waitlist_factor, shards, version, sale_closes_at, voiding_due_at, hash_key, has_queue)
OVERRIDING SYSTEM VALUE
SELECT concert_id, concert, title, venue, starts_at, sale_opens_at, closed_at,
    cancelled_at, hold_ms, max_per_order, max_per_person, max_per_identity, guests, challenge,
    waitlist_factor, shards, version, coalesce(sale_closes_at, starts_at), cancelled_at,
    current_setting('boxoffice.hash_key')::smallint,
    EXISTS (SELECT FROM afaddab.queue_generation g WHERE g.concert_id = c.concert_id)
FROM afaddab.concert c;

-- These tables have the same columns in the same order, some under new names.
INSERT INTO tier SELECT * FROM afaddab.tier;
INSERT INTO concert_lock SELECT * FROM afaddab.book;
INSERT INTO queue_generation SELECT * FROM afaddab.queue_generation;
INSERT INTO waitlist SELECT * FROM afaddab.waiting;
INSERT INTO rejected_range SELECT * FROM afaddab.rejected_range;
INSERT INTO webhook_event SELECT * FROM afaddab.webhook_event;

INSERT INTO quota (concert_id, tier, granted, returned, held_in, released, sold, refunded, seeded,
    last_served_arrival_ms)
SELECT concert_id, tier, granted, returned, held_in, released, sold, refunded, seeded,
    coalesce(served.arrival_ms, 0)
FROM afaddab.quota LEFT JOIN (
    SELECT concert_id, tier, max(arrival_ms) AS arrival_ms FROM afaddab.reservation
    WHERE held_at IS NOT NULL GROUP BY concert_id, tier
) served USING (concert_id, tier);

INSERT INTO global_stock (concert_id, tier, unsold_at_most, sold_out)
SELECT concert_id, tier, unsold_at_most, sold_out FROM afaddab.elsewhere;

-- Orders were refunded only as a whole.
INSERT INTO reservation (concert_id, entry, user_hash, request_id, identity_hash, arrival_ms, reason,
    tier, quantity, amount, held_at, hold_expires_at, extended, revived, intent, alias_of, changed_at,
    signed_id, commit_seq, state, refunded_tickets)
SELECT concert_id, entry, user_hash, request_id, identity_hash, arrival_ms, reason,
    tier, quantity, amount, held_at, hold_expires_at, extended, revived, intent, alias_of, changed_at,
    id_text, book, state::text::reservation_state, CASE state WHEN 'refunded' THEN quantity ELSE 0 END
FROM afaddab.reservation;

INSERT INTO ledger (ledger_id, concert_id, commit_seq, kind, tier, entry, tickets, at)
OVERRIDING SYSTEM VALUE
SELECT ledger_id, concert_id, book, kind::text::ledger_kind, tier, entry, tickets, at
FROM afaddab.ledger;
INSERT INTO sale_to_roll_up SELECT * FROM afaddab.unfolded;
INSERT INTO sales_rollup SELECT * FROM afaddab.fold;

INSERT INTO outbox (outbox_id, concert_id, entry, user_hash, state) OVERRIDING SYSTEM VALUE
SELECT outbox_id, concert_id, entry, user_hash, state::text::reservation_state FROM afaddab.outbox;

-- All payments were payment intents. A `checkout_url` would now mark a checkout session and hide the
-- client secret. Only the sandbox set it, from `intent` and `client_secret`.
INSERT INTO payment (intent, provider, concert_id, entry, amount, currency, status, client_secret,
    created_at, changed_at, check_after)
SELECT intent, provider, concert_id, entry, amount, currency, status, client_secret,
    created_at, changed_at, check_after
FROM afaddab.payment;

INSERT INTO refund (refund_id, intent, concert_id, entry, amount, reason, provider_refund, created_at,
    done_at, attempts, try_after, currency)
SELECT refund_id, intent, concert_id, entry, amount, reason, provider_refund, created_at,
    done_at, attempts, try_after, (SELECT currency FROM afaddab.payment p WHERE p.intent = r.intent)
FROM afaddab.refund r;

-- Tickets were refunded only at the provider, so their `refund_id` has no row in `refund`. Orders get
-- different past numbers as `changed_in`, because the backup region reads each number in one message.
WITH orders AS MATERIALIZED (
    SELECT concert_id, entry, CASE state WHEN 'refunded' THEN gen_random_uuid() END AS refund_id,
        1 + row_number() OVER () % pg_current_xact_id()::text::bigint AS changed_in
    FROM afaddab.reservation WHERE (concert_id, entry) IN (SELECT concert_id, entry FROM afaddab.ticket)
)
INSERT INTO ticket (ticket_id, concert_id, entry, number, tier, holder_hash, status, issued_at, used_at,
    refund_id, changed_in)
SELECT ticket_id, concert_id, entry, number, tier, holder_hash, status, issued_at, used_at,
    refund_id, changed_in
FROM afaddab.ticket JOIN orders USING (concert_id, entry);

INSERT INTO operator_action (action_id, at, operator, action, details) OVERRIDING SYSTEM VALUE
SELECT act_id, at, who, what ->> 'act', what - 'act' FROM afaddab.operator_act;
UPDATE operator_action SET action = 'accept database', details = jsonb_build_object(
    'concert', details -> 'concert', 'halt_reason', details -> 'halted',
    'commit_seq_before', details -> 'book_before', 'commit_seq_after', details -> 'book_after',
    'noted_seq', details -> 'witnessed')
WHERE action = 'accept books';

SELECT setval('concert_concert_id_seq', last_value, is_called) FROM afaddab.concert_concert_id_seq;
SELECT setval('ledger_ledger_id_seq', last_value, is_called) FROM afaddab.ledger_ledger_id_seq;
SELECT setval('outbox_outbox_id_seq', last_value, is_called) FROM afaddab.outbox_outbox_id_seq;
SELECT setval('operator_action_action_id_seq', last_value, is_called)
FROM afaddab.operator_act_act_id_seq;

-- Regions held tickets without asking each other, so buyers may exceed their limits over all regions.
-- The region's own name stands for all others.
INSERT INTO unchecked_region (region, began_at, ended_at)
SELECT (SELECT region FROM region), date_trunc('second', min(held_at)), now()
FROM afaddab.reservation HAVING count(held_at) > 0;

-- Limits that a change had lowered were not recorded. They were at least what buyers have. A concert
-- that was never changed has version 2.
INSERT INTO former_limits (concert_id, replaced_at, max_per_order, max_per_person, max_per_identity)
SELECT concert_id, now(), greatest(max_per_order, of_order), greatest(max_per_person, of_person),
    CASE WHEN of_identity > max_per_identity THEN of_identity ELSE max_per_identity END
FROM afaddab.concert JOIN (
    SELECT concert_id, max(quantity) AS of_order, max(of_person) AS of_person,
        max(of_identity) FILTER (WHERE identity_hash IS NOT NULL) AS of_identity
    FROM (
        SELECT concert_id, quantity, identity_hash,
            sum(quantity) OVER (PARTITION BY concert_id, user_hash) AS of_person,
            sum(quantity) OVER (PARTITION BY concert_id, identity_hash) AS of_identity
        FROM afaddab.reservation WHERE state IN ('held', 'expiring', 'sold')
    ) orders GROUP BY concert_id
) most USING (concert_id)
WHERE version > 2
    AND (of_order > max_per_order OR of_person > max_per_person OR of_identity > max_per_identity);
