-- The database of one region: its share of every concert's tickets, all decided reservations, and
-- the ledger that proves both.
--
-- Three rules hold everywhere:
--   * A transaction that changes a counter of `quota` first takes the concert lock:
--     `UPDATE concert_lock SET commit_seq = commit_seq + 1`. Its ledger rows carry that number.
--     Lock order: region, concert_lock, reservation, quota.
--   * The constraints of `quota` prevent an oversell even if the program is wrong. Its counters
--     never decrease.
--   * `ledger` is append-only until a concert is archived. A transaction that moves tickets inserts their row here.
--
-- Every statement of a sale finds its rows by one index, whatever the statistics say; see
-- `region-node/src/db/mod.rs`. Tables that grow with the number of buyers have no foreign keys to
-- concerts and tiers: each would cost a look-up and a row lock per row, and both outlast those rows.

CREATE TYPE reservation_state AS ENUM (
    'held',        -- tickets are on hold until `hold_expires_at`
    'expiring',    -- the hold has expired, and its payment is being cancelled at the provider
    'sold',
    'rejected',
    'expired',     -- not paid in time
    'cancelled',   -- by the buyer, or with the concert
    'voided',      -- ended because of too many polls
    'refunded',
    'alias'        -- a repeated join: `alias_of` is the entry of the reservation
);

CREATE TYPE ledger_kind AS ENUM (
    'grant',       -- from the pool to this region
    'return',      -- from this region to the pool
    'hold',        -- from available to held
    'release',     -- from held to available
    'sell',        -- from held to sold
    'refund'       -- from sold to available
);

-- The region, and its registration with the arbiters. One row.
--
-- A database identity is the text `system:timeline:copy`, see `database_identity`. Only the database
-- with the registered identity may hold and sell tickets.
CREATE TABLE region (
    only_row               boolean PRIMARY KEY DEFAULT true CHECK (only_row),
    region                 text NOT NULL,
    copy_id                uuid NOT NULL,     -- random; to be renewed in each copy of the database
    mode                   text NOT NULL DEFAULT 'standalone' CHECK (mode IN ('standalone', 'arbiters')),
    incarnation            bigint NOT NULL DEFAULT 0, -- newest known incarnation of the arbiters
    registered_incarnation bigint,            -- incarnation of the arbiters that registered the region
    epoch                  bigint,            -- number of the registration
    write_offs             jsonb NOT NULL DEFAULT '{}', -- the latest write-off of each region that had one
    registered_identity    text,              -- identity of the registered database
    halt_reason            jsonb,             -- why the database `halted_identity` may never sell again
    halt_text              text,              -- the same as an instruction for the operator
    halted_identity        text,
    last_contact_at        timestamptz,       -- last contact with an arbiter
    stock_confirmed_at     timestamptz,       -- when `global_stock` last had all changes of the arbiters
    concerts_incarnation   bigint NOT NULL DEFAULT 0, -- `concert` has the changes of these arbiters
    concerts_version       bigint NOT NULL DEFAULT 0, -- up to this version
    draining               boolean NOT NULL DEFAULT false, -- serves its queue and takes no joins, as the arbiters say
    CONSTRAINT registration_is_complete
        CHECK (num_nulls(registered_incarnation, epoch, registered_identity) IN (0, 3)),
    CONSTRAINT halt_is_complete CHECK (num_nulls(halt_reason, halt_text, halted_identity) IN (0, 3))
);

-- The identity of this database: PostgreSQL's system identifier, its timeline, which a promotion
-- raises, and `region.copy_id`. The timeline comes from the current WAL file, because the last
-- checkpoint still has the old one for a while after a promotion. PL/pgSQL plans the query once per
-- connection; every transaction of a region under arbiters runs it.
CREATE FUNCTION database_identity() RETURNS text LANGUAGE plpgsql STABLE AS $$
BEGIN
    RETURN (
        SELECT c.system_identifier || ':'
               || ('x' || substr(pg_walfile_name(pg_current_wal_lsn()), 1, 8))::bit(32)::bigint
               || ':' || replace(r.copy_id::text, '-', '')
        FROM region r, pg_control_system() c);
END $$;

CREATE TABLE concert (
    concert_id       integer GENERATED ALWAYS AS IDENTITY PRIMARY KEY,
    concert          text NOT NULL UNIQUE -- name in URLs; a bound in the pattern would be seven times slower
        CHECK (concert ~ '^[a-z0-9][a-z0-9-]*$' AND length(concert) <= 32),
    title            text NOT NULL,
    venue            text NOT NULL,
    starts_at        timestamptz,
    sale_opens_at    timestamptz NOT NULL,
    sale_closes_at   timestamptz,             -- `starts_at` if the definition has no other time
    closed_at        timestamptz,             -- when the sale had ended and every buyer had an answer
    cancelled_at     timestamptz,
    voiding_due_at   timestamptz,             -- cancelled, and holds or valid tickets may be left: when to go on
    voided_to_entry  bigint NOT NULL DEFAULT -1,      -- last reservation that the cancellation has dealt with
    notice           text,                    -- message to everybody who waits
    refundable       boolean NOT NULL DEFAULT false,  -- whether buyers may return tickets
    sale_paused      boolean NOT NULL DEFAULT false,  -- nobody gets tickets on hold, all keep their places
    settling_since   timestamptz,             -- from then on it cannot be changed; a reopening clears it
    settled_at       timestamptz,             -- its books agreed with the payment provider
    archived_at      timestamptz,             -- its books are in a file, and this row is their summary
    archive_sha256   text,                    -- of that file
    tickets_sold     bigint,                  -- in this region, until it was archived
    tickets_refunded bigint,
    deleted_at       timestamptz,             -- when its other rows were gone, but for `archived_payment`
    hold_ms          bigint NOT NULL CHECK (hold_ms BETWEEN 1000 AND 86400000),
    max_per_order    smallint NOT NULL CHECK (max_per_order BETWEEN 1 AND 100),
    max_per_person   smallint NOT NULL CHECK (max_per_person BETWEEN 1 AND 1000),
    max_per_identity smallint CHECK (max_per_identity BETWEEN 1 AND 1000),  -- NULL: no identity needed
    guests           boolean NOT NULL DEFAULT true,   -- whether buyers without an account are admitted
    challenge        boolean NOT NULL DEFAULT false,  -- whether sessions need a solved challenge
    waitlist_factor  double precision CHECK (waitlist_factor >= 1), -- requests to keep per unsold ticket; NULL: all
    shards           smallint NOT NULL CHECK (shards BETWEEN 1 AND 1024),   -- queue shards; never changes
    hash_key         smallint NOT NULL DEFAULT 1 CHECK (hash_key BETWEEN 1 AND 255), -- hashes its buyers; never changes
    has_queue        boolean NOT NULL DEFAULT false,  -- it has rows in `queue_generation`; not part of `version`
    version          bigint NOT NULL DEFAULT 1        -- raised by every change of this row or its tiers
);
CREATE INDEX concert_voiding ON concert (voiding_due_at) WHERE voiding_due_at IS NOT NULL;
-- Background tasks find their concerts by these indexes, so that the others cost nothing.
CREATE INDEX concert_opening ON concert (sale_opens_at) WHERE closed_at IS NULL AND NOT has_queue;
CREATE INDEX concert_closing ON concert (sale_closes_at) WHERE closed_at IS NULL;
CREATE INDEX concert_on_sale ON concert (concert_id) WHERE closed_at IS NULL AND has_queue;
CREATE INDEX concert_with_queue ON concert (concert_id) WHERE has_queue;
-- The orders of lists. Concerts without a date are last.
CREATE INDEX concert_by_opening ON concert (sale_opens_at, concert);
CREATE INDEX concert_by_date ON concert (coalesce(starts_at, '9999-01-01 00:00+00'), concert);
CREATE INDEX concert_to_delete ON concert (archived_at) WHERE archived_at IS NOT NULL AND deleted_at IS NULL;
CREATE INDEX concert_deleted ON concert (deleted_at) WHERE deleted_at IS NOT NULL;

-- Price categories.
CREATE TABLE tier (
    concert_id     integer NOT NULL REFERENCES concert,
    tier           smallint NOT NULL CHECK (tier BETWEEN 0 AND 63), -- position in the definition; never reused
    name           text NOT NULL CHECK (name ~ '^[A-Za-z0-9][A-Za-z0-9_-]*$' AND length(name) <= 16),
    title          text NOT NULL,
    price_amount   bigint NOT NULL CHECK (price_amount >= 0),       -- minor units
    price_currency text NOT NULL CHECK (price_currency ~ '^[A-Z]{3}$'),
    PRIMARY KEY (concert_id, tier),
    UNIQUE (concert_id, name)
);

-- The row that a transaction locks before it moves tickets of a concert.
--
-- A transaction that waited for this lock sees the new version of this row, but the old versions of
-- all others. So everything that decides whether it may continue stands here: the last three columns
-- are copies of the region's, written under this lock.
CREATE TABLE concert_lock (
    concert_id          integer PRIMARY KEY REFERENCES concert,
    commit_seq          bigint NOT NULL DEFAULT 0 CHECK (commit_seq >= 0), -- number of these transactions
    halt_reason         text,                  -- why no tickets may move; NULL: they may
    epoch               bigint,
    registered_identity text,
    halted_identity     text
) WITH (fillfactor = 50);                      -- every batch updates a row: its versions share a page
CREATE INDEX concert_lock_halted ON concert_lock (concert_id) WHERE halt_reason IS NOT NULL;

-- Ticket counters of the quota protocol, one row per tier.
CREATE TABLE quota (
    concert_id integer NOT NULL,
    tier       smallint NOT NULL,
    granted    bigint NOT NULL DEFAULT 0 CHECK (granted >= 0),  -- from the pool to this region
    returned   bigint NOT NULL DEFAULT 0 CHECK (returned >= 0), -- from this region to the pool
    held_in    bigint NOT NULL DEFAULT 0 CHECK (held_in >= 0),  -- ever put on hold
    released   bigint NOT NULL DEFAULT 0 CHECK (released >= 0), -- holds that ended without a sale
    sold       bigint NOT NULL DEFAULT 0 CHECK (sold >= 0),     -- without those in `sale_to_roll_up`
    refunded   bigint NOT NULL DEFAULT 0 CHECK (refunded >= 0),
    -- Part of `held_in` and `sold` without ledger rows: sold by lost databases before a write-off.
    seeded     bigint NOT NULL DEFAULT 0 CHECK (seeded >= 0 AND seeded <= sold),
    -- When the last of the buyers who ever got tickets joined. Buyers without tickets can compare.
    last_served_arrival_ms bigint NOT NULL DEFAULT 0,
    PRIMARY KEY (concert_id, tier),
    FOREIGN KEY (concert_id, tier) REFERENCES tier,
    -- available = granted - returned - held - sold + refunded, with held = held_in - released - sold
    CONSTRAINT available_not_negative CHECK (granted - returned - held_in + released + refunded >= 0),
    CONSTRAINT held_not_negative CHECK (held_in - released - sold >= 0),
    CONSTRAINT refunded_at_most_sold CHECK (refunded <= sold)
) WITH (fillfactor = 50);

CREATE FUNCTION quota_only_grows() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
    IF NEW.granted < OLD.granted OR NEW.returned < OLD.returned OR NEW.held_in < OLD.held_in
        OR NEW.released < OLD.released OR NEW.sold < OLD.sold OR NEW.refunded < OLD.refunded
    THEN
        RAISE EXCEPTION 'quota of concert % tier %: a counter would decrease', OLD.concert_id, OLD.tier
            USING ERRCODE = 'check_violation';
    END IF;
    RETURN NEW;
END $$;
CREATE TRIGGER quota_only_grows BEFORE UPDATE ON quota FOR EACH ROW EXECUTE FUNCTION quota_only_grows();

-- Unsold tickets of all regions together, as the arbiters reported them last. Decides what buyers are
-- shown and whether they are rejected early, never what is sold.
CREATE TABLE global_stock (
    concert_id     integer NOT NULL,
    tier           smallint NOT NULL,
    unsold_at_most bigint NOT NULL CHECK (unsold_at_most >= 0),
    sold_out       boolean NOT NULL,           -- no region and no arbiter has unsold tickets
    PRIMARY KEY (concert_id, tier),
    FOREIGN KEY (concert_id, tier) REFERENCES tier
) WITH (fillfactor = 20);

-- How far the queue of each shard is decided. A generation that Redis has lost keeps its row.
CREATE TABLE queue_generation (
    concert_id   integer NOT NULL REFERENCES concert,
    shard        smallint NOT NULL,
    generation   smallint NOT NULL CHECK (generation BETWEEN 1 AND 4095),
    cursor_seq   bigint NOT NULL DEFAULT 0,    -- last sequence number that is decided
    tail_seq     bigint NOT NULL DEFAULT 0,    -- highest sequence number known to be assigned
    lost_at      timestamptz,                  -- when a newer generation replaced it
    survived_seq bigint,                       -- last sequence number that Redis still had then
    PRIMARY KEY (concert_id, shard, generation),
    CHECK (cursor_seq BETWEEN 0 AND tail_seq),
    CHECK ((lost_at IS NULL) = (survived_seq IS NULL))
) WITH (fillfactor = 20);
-- One current generation per shard.
CREATE UNIQUE INDEX queue_generation_current ON queue_generation (concert_id, shard) WHERE lost_at IS NULL;

CREATE FUNCTION cursor_only_grows() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
    IF NEW.cursor_seq < OLD.cursor_seq OR NEW.tail_seq < OLD.tail_seq THEN
        RAISE EXCEPTION 'queue of concert % shard % generation %: cursor or tail would decrease',
            OLD.concert_id, OLD.shard, OLD.generation USING ERRCODE = 'check_violation';
    END IF;
    RETURN NEW;
END $$;
CREATE TRIGGER cursor_only_grows BEFORE UPDATE ON queue_generation
    FOR EACH ROW EXECUTE FUNCTION cursor_only_grows();

-- Decided reservations. An entry without a row here is still queued, unless a rejected range covers
-- it. The transaction that inserts the row first decides the reservation.
CREATE TABLE reservation (
    concert_id      integer NOT NULL,
    entry           bigint NOT NULL CHECK (entry >= 0), -- shard << 52 | generation << 40 | sequence number
    user_hash       uuid NOT NULL,
    request_id      uuid,                      -- the client's; NULL if only the signed id was left
    identity_hash   uuid,                      -- where the concert requires an identity
    arrival_ms      bigint NOT NULL,           -- time of the join, milliseconds since 1970
    state           reservation_state NOT NULL,
    reason          text CHECK (reason IN
        ('sold_out', 'limit', 'sale_closed', 'too_many_polls', 'late_payment', 'held_elsewhere', 'concert_cancelled')),
    tier            smallint,                  -- NULL: no ticket was ever held
    quantity        smallint NOT NULL CHECK (quantity >= 1),
    refunded_tickets smallint NOT NULL DEFAULT 0 CHECK (refunded_tickets BETWEEN 0 AND quantity), -- all: 'refunded'
    amount          bigint,                    -- price in minor units, fixed when the tickets are held
    held_at         timestamptz,
    pay_opens_at    timestamptz,               -- the buyer can pay from then on; NULL: at once
    hold_expires_at timestamptz,
    extended        boolean NOT NULL DEFAULT false, -- the hold was extended for a slow bank, which is possible once
    more_time       boolean NOT NULL DEFAULT false, -- the hold was extended for the buyer, which is possible once
    revived         boolean NOT NULL DEFAULT false, -- held and sold again after a late payment
    intent          text,                      -- payment intent at the provider
    last_payment    text CHECK (last_payment IN ('refused', 'processing')), -- by the buyer's bank; only shown
    last_payment_at timestamptz,               -- the provider's time of that, because its webhooks may overtake one another
    signed_id       text,                      -- the reservation id as the buyer has it, for the ticket
    alias_of        bigint,
    commit_seq      bigint,                    -- of the transaction that held the tickets
    changed_at      timestamptz NOT NULL DEFAULT now(),
    PRIMARY KEY (concert_id, entry),
    CHECK (state NOT IN ('held', 'expiring', 'sold', 'refunded', 'expired')
           OR num_nulls(tier, amount, held_at, hold_expires_at, commit_seq) = 0),
    CHECK ((state = 'alias') = (alias_of IS NOT NULL))
);
-- One reservation per request. Also finds all reservations of a buyer.
CREATE UNIQUE INDEX reservation_request ON reservation (concert_id, user_hash, request_id) WHERE state <> 'alias';
-- One active reservation per buyer.
CREATE UNIQUE INDEX reservation_active ON reservation (concert_id, user_hash) WHERE state IN ('held', 'expiring');
CREATE INDEX reservation_identity ON reservation (concert_id, identity_hash, arrival_ms)
    WHERE identity_hash IS NOT NULL AND state IN ('held', 'expiring', 'sold');
CREATE INDEX reservation_hold_end ON reservation (hold_expires_at) WHERE state IN ('held', 'expiring');
CREATE INDEX reservation_pay_opens ON reservation (pay_opens_at) WHERE state = 'held' AND pay_opens_at IS NOT NULL;
CREATE UNIQUE INDEX reservation_intent ON reservation (intent) WHERE intent IS NOT NULL;
-- Entries that left the queue before they were decided: nodes read the newest, for their answers to polls.
CREATE INDEX reservation_departure ON reservation (concert_id, changed_at)
    WHERE state IN ('cancelled', 'voided') AND commit_seq IS NULL;

-- Entries that were decided while all matching tickets were on hold: one row for each accepted tier.
CREATE TABLE waitlist (
    concert_id    integer NOT NULL,
    entry         bigint NOT NULL,
    tier          smallint NOT NULL,
    min_quantity  smallint NOT NULL CHECK (min_quantity >= 1), -- fewest tickets that the buyer accepts
    arrival_ms    bigint NOT NULL,
    user_hash     uuid NOT NULL,
    request_id    uuid,
    identity_hash uuid,
    quantity      smallint NOT NULL,
    any_quantity  boolean NOT NULL,
    tiers         smallint[] NOT NULL,         -- all accepted tiers, in order of preference
    PRIMARY KEY (concert_id, entry, tier)
);
-- With two tickets available, entries that need more are not read. `min_quantity > 0` is always true:
-- it keeps statements that do not repeat it from using this index instead of the primary key.
CREATE INDEX waitlist_order ON waitlist (concert_id, tier, min_quantity, arrival_ms, entry) WHERE min_quantity > 0;
-- One row per entry, by arrival: nodes read the size of the waitlist every second.
CREATE INDEX waitlist_arrival ON waitlist (concert_id, arrival_ms) WHERE tier = tiers[1];

-- Consecutive entries of a shard that are all rejected, as one row. Does not apply to entries with a
-- row in `reservation` or `waitlist`.
CREATE TABLE rejected_range (
    concert_id integer NOT NULL REFERENCES concert,
    shard      smallint NOT NULL,
    generation smallint NOT NULL,
    from_seq   bigint NOT NULL,                -- first sequence number
    to_seq     bigint NOT NULL,                -- last sequence number
    reason     text NOT NULL CHECK (reason IN ('sold_out', 'sale_closed')),
    -- Unsold tickets by tier, at most 32767: rejects only entries that these cannot serve. NULL: all.
    unsold     smallint[],
    commit_seq bigint NOT NULL,
    at         timestamptz NOT NULL DEFAULT now(),
    PRIMARY KEY (concert_id, shard, generation, commit_seq, from_seq),
    CHECK (to_seq >= from_seq)
);

-- Every movement of tickets.
CREATE TABLE ledger (
    ledger_id  bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY,
    concert_id integer NOT NULL,
    commit_seq bigint,                         -- NULL for a sale, which does not take the concert lock
    kind       ledger_kind NOT NULL,
    tier       smallint NOT NULL,
    entry      bigint,                         -- of the reservation; NULL for grant and return
    tickets    integer NOT NULL CHECK (tickets > 0),
    at         timestamptz NOT NULL DEFAULT now(),
    granted_by jsonb,                          -- of a grant by the arbiters: arbiter, term and log_index, for traces
    -- For audits and for the deletion of archived concerts. A sale only appends to its own last page.
    CONSTRAINT ledger_concert UNIQUE (concert_id, ledger_id),
    CHECK ((kind = 'sell') = (commit_seq IS NULL)),
    CHECK ((kind IN ('grant', 'return')) = (entry IS NULL))
);
CREATE INDEX ledger_entry ON ledger (concert_id, entry) WHERE kind <> 'hold';

CREATE FUNCTION append_only() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
    RAISE EXCEPTION '% is append-only', TG_TABLE_NAME USING ERRCODE = 'restrict_violation';
END $$;
CREATE TRIGGER ledger_append_only BEFORE UPDATE OR TRUNCATE ON ledger
    FOR EACH STATEMENT EXECUTE FUNCTION append_only();

CREATE FUNCTION deleted_only_if_archived() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
    IF EXISTS (
        SELECT FROM deleted d
        WHERE (SELECT archived_at FROM concert c WHERE c.concert_id = d.concert_id) IS NULL
    ) THEN
        RAISE EXCEPTION '% is append-only', TG_TABLE_NAME USING ERRCODE = 'restrict_violation';
    END IF;
    RETURN NULL;
END $$;
CREATE TRIGGER ledger_deleted_only_if_archived AFTER DELETE ON ledger REFERENCING OLD TABLE AS deleted
    FOR EACH STATEMENT EXECUTE FUNCTION deleted_only_if_archived();

-- Sales that are not yet counted in `quota.sold`, so that payments need no concert lock.
CREATE TABLE sale_to_roll_up (
    ledger_id  bigint NOT NULL,
    concert_id integer NOT NULL,
    tier       smallint NOT NULL,
    tickets    integer NOT NULL CHECK (tickets > 0),
    PRIMARY KEY (concert_id, ledger_id),
    FOREIGN KEY (concert_id, ledger_id) REFERENCES ledger (concert_id, ledger_id)
);

-- Sales that are counted in `quota.sold`, each with the commit sequence of the transaction that did it.
CREATE TABLE sales_rollup (
    ledger_id  bigint NOT NULL,
    concert_id integer NOT NULL,
    commit_seq bigint NOT NULL,
    PRIMARY KEY (concert_id, ledger_id),
    FOREIGN KEY (concert_id, ledger_id) REFERENCES ledger (concert_id, ledger_id)
);

-- Final states of reservations that still have to be sent to Redis, so that the buyer may join again.
CREATE TABLE outbox (
    outbox_id  bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY,
    concert_id integer NOT NULL,
    entry      bigint NOT NULL,
    user_hash  uuid NOT NULL,
    state      reservation_state NOT NULL
);

-- Traces of sampled joins: a few rows per second at most, deleted after some days.
CREATE TABLE trace (
    concert     text NOT NULL,
    entry       bigint NOT NULL,
    arrival_ms  bigint NOT NULL,               -- entries that Redis lost are numbered again
    signed_id   text NOT NULL,                 -- the reservation id as the buyer has it; empty once the trace is complete
    traceparent text NOT NULL,                 -- the span of the join, as a W3C header
    request_id  text NOT NULL,                 -- `x-request-id` of the join
    exported    bigint[] NOT NULL DEFAULT '{}', -- ids of the spans that were exported
    created_at  timestamptz NOT NULL DEFAULT now(),
    read_after  timestamptz DEFAULT now(),     -- when to look for new steps; NULL: the trace is complete
    PRIMARY KEY (concert, entry, arrival_ms)
);
CREATE INDEX trace_due ON trace (read_after) WHERE read_after IS NOT NULL;
CREATE INDEX trace_created ON trace (created_at);

-- Payments at the provider. A reservation can have several, but only one buys it.
CREATE TABLE payment (
    intent        text PRIMARY KEY,            -- the provider's id of the payment
    provider      text NOT NULL,
    concert_id    integer NOT NULL,
    entry         bigint NOT NULL,
    amount        bigint NOT NULL,             -- minor units
    currency      text NOT NULL,
    status        text NOT NULL CHECK (status IN ('open', 'succeeded', 'cancelled', 'refunded')),
    disputed      boolean NOT NULL DEFAULT false, -- the buyer's bank has taken the money back
    client_secret text NOT NULL,               -- authorises the buyer's browser at the provider
    checkout_url  text,                        -- the provider's payment page
    created_at    timestamptz NOT NULL DEFAULT now(),
    changed_at    timestamptz NOT NULL DEFAULT now(),
    -- When to ask the provider next. Also for cancelled payments, because a bank may still deliver the
    -- money; `infinity` after the last check.
    check_after   timestamptz NOT NULL DEFAULT now(),
    FOREIGN KEY (concert_id, entry) REFERENCES reservation
);
CREATE INDEX payment_reservation ON payment (concert_id, entry);
CREATE INDEX payment_open ON payment (check_after) WHERE status = 'open';
CREATE INDEX payment_cancelled ON payment (check_after) WHERE status = 'cancelled' AND check_after < 'infinity';

-- When a hold ends, its open payments are checked at once, so that they are cancelled at the provider.
-- A sale has no open payment but its own, unless another payment bought it.
CREATE FUNCTION payment_check_now() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
    WITH locked AS MATERIALIZED (
        SELECT ctid, status FROM payment WHERE concert_id = NEW.concert_id AND entry = NEW.entry FOR NO KEY UPDATE
    )
    UPDATE payment SET check_after = now() WHERE ctid = ANY (ARRAY(SELECT ctid FROM locked WHERE status = 'open'));
    RETURN NULL;
END $$;
CREATE TRIGGER payment_check_now AFTER UPDATE OF state ON reservation
    FOR EACH ROW
    WHEN (NEW.intent IS NOT NULL AND NEW.state NOT IN ('held', 'expiring')
          AND (NEW.state <> 'sold' OR NEW.intent IS DISTINCT FROM OLD.intent))
    EXECUTE FUNCTION payment_check_now();

-- Payments for archived concerts, for disputes. Deleted after 18 months.
CREATE TABLE archived_payment (
    intent      text PRIMARY KEY,
    concert_id  integer NOT NULL,
    region      text NOT NULL,                 -- sold the order
    entry       bigint NOT NULL,               -- of the order, in that region
    amount      bigint NOT NULL,
    currency    text NOT NULL,
    status      text NOT NULL,                 -- as in `payment`; `copied`: known from another region's ticket
    late_events jsonb NOT NULL DEFAULT '[]',   -- kind and time of the webhooks since
    archived_at timestamptz NOT NULL DEFAULT now()
);
CREATE INDEX archived_payment_age ON archived_payment (archived_at);

-- Webhooks of the payment provider. They are stored first and applied afterwards.
CREATE TABLE webhook_event (
    event_id     text PRIMARY KEY,             -- the provider's id; recognises repeated webhooks
    kind         text NOT NULL,
    payload      jsonb NOT NULL,               -- only the needed fields: never a buyer's name or card
    received_at  timestamptz NOT NULL DEFAULT now(),
    processed_at timestamptz,
    attempts     integer NOT NULL DEFAULT 0,
    try_after    timestamptz NOT NULL DEFAULT now()
);
CREATE INDEX webhook_event_open ON webhook_event (try_after) WHERE processed_at IS NULL;
CREATE INDEX webhook_event_intent ON webhook_event ((payload ->> 'intent')); -- for the history of an order

-- Refunds. Requested from the provider until it confirms them. A payment has one for each time that
-- some of its tickets were returned, and at most one that returns the rest.
CREATE TABLE refund (
    refund_id       uuid PRIMARY KEY,          -- also the idempotency key at the provider
    intent          text NOT NULL,
    concert_id      integer NOT NULL,
    entry           bigint NOT NULL,
    amount          bigint NOT NULL CHECK (amount > 0), -- minor units
    currency        text NOT NULL,
    is_last         boolean NOT NULL DEFAULT true, -- returns all that is left of the payment
    reason          text NOT NULL,
    provider_refund text,                      -- the provider's id of the refund
    created_at      timestamptz NOT NULL DEFAULT now(),
    done_at         timestamptz,               -- when the provider confirmed it
    disputed        boolean NOT NULL DEFAULT false, -- waits for the end of a dispute
    attempts        integer NOT NULL DEFAULT 0,
    try_after       timestamptz NOT NULL DEFAULT now()
);
CREATE INDEX refund_open ON refund (try_after) WHERE done_at IS NULL;
CREATE UNIQUE INDEX refund_last ON refund (intent) WHERE is_last;
CREATE INDEX refund_intent ON refund (intent);
CREATE INDEX refund_concert ON refund (concert_id);

-- Calls per second that the region may make to the payment provider. One row, or none without a limit.
-- Follow-ups are calls that close the payments of expired holds, and refunds.
CREATE TABLE provider_limit (
    only_row         boolean PRIMARY KEY DEFAULT true CHECK (only_row),
    payments_per_s   double precision NOT NULL CHECK (payments_per_s > 0),
    follow_ups_per_s double precision NOT NULL CHECK (follow_ups_per_s > 0),
    reserved_per_s   double precision NOT NULL CHECK (reserved_per_s > 0), -- for everything, without contact to the arbiters
    opened_until     timestamptz NOT NULL DEFAULT now(), -- until then, the holds made so far fill the limit of payments
    used_until       timestamptz NOT NULL DEFAULT now() -- until then, the follow-ups made so far fill their limit
);

CREATE TABLE ticket (
    ticket_id   uuid PRIMARY KEY,
    concert_id  integer NOT NULL,
    entry       bigint NOT NULL,
    number      smallint NOT NULL CHECK (number >= 1), -- 1..quantity within its reservation
    tier        smallint NOT NULL,
    holder_hash uuid NOT NULL,                 -- the buyer's identity if the concert requires one, otherwise the user
    status      text NOT NULL CHECK (status IN ('valid', 'void', 'used')),
    issued_at   timestamptz NOT NULL DEFAULT now(),
    used_at     timestamptz,                   -- when it was checked at the entrance
    refund_id   uuid,                          -- it was refunded; also a row of `refund` if we send money back
    changed_in  bigint NOT NULL DEFAULT pg_current_xact_id()::text::bigint, -- transaction of the last change
    UNIQUE (concert_id, entry, number),
    FOREIGN KEY (concert_id, entry) REFERENCES reservation,
    CHECK (status <> 'used' OR used_at IS NOT NULL)
);
-- Nodes read the newest sales, for the ticket limit per person.
CREATE INDEX ticket_issued ON ticket (issued_at);
-- Tickets that admit nobody any more, for doors without a connection.
CREATE INDEX ticket_ended ON ticket (concert_id) WHERE status <> 'valid';
-- The backup region reads changes in this order.
CREATE INDEX ticket_changed ON ticket (changed_in);

CREATE FUNCTION note_ticket_change() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
    NEW.changed_in := pg_current_xact_id()::text::bigint;
    RETURN NEW;
END $$;
CREATE TRIGGER ticket_changes BEFORE UPDATE ON ticket FOR EACH ROW EXECUTE FUNCTION note_ticket_change();

-- Name and e-mail address that a buyer gave for a reservation, also while it is queued and has no row.
-- No other table contains them.
CREATE TABLE contact (
    concert_id  integer NOT NULL,
    entry       bigint NOT NULL,               -- of the reservation
    user_hash   uuid NOT NULL,                 -- the buyer: entries that Redis lost are numbered again
    signed_id   text NOT NULL,                 -- the reservation id as the buyer has it
    name        text NOT NULL,
    email       text NOT NULL,
    language    text NOT NULL,                 -- of the mails: tag of a language of the pages
    times_given smallint NOT NULL DEFAULT 1,
    PRIMARY KEY (concert_id, entry, user_hash)
);
-- Operators find a buyer's orders by the address.
CREATE INDEX contact_email ON contact (lower(email));

-- Archives have a buyer only as a hash under this salt. Deleted when the buyer is to be forgotten.
CREATE TABLE person_salt (
    user_hash uuid PRIMARY KEY,
    salt      uuid NOT NULL                    -- 16 random bytes; the same in all regions
);

-- Messages about orders: mails to buyers, and webhooks to the seller's own system. The transaction that
-- holds, sells, refunds or checks tickets stores them, and a node sends them until they are delivered or
-- given up.
CREATE TABLE notification (
    notification_id uuid PRIMARY KEY,          -- the receiver recognises repeated deliveries by it
    channel         text NOT NULL CHECK (channel IN ('mail', 'webhook')),
    event           text NOT NULL CHECK (event IN
        ('tickets.held', 'order.paid', 'order.refunded', 'tickets.refunded', 'payment.returned', 'ticket.checked_in')),
    concert_id      integer NOT NULL,
    entry           bigint NOT NULL,           -- of the reservation
    refund_id       uuid,                      -- for `payment.returned` and the refunds of tickets
    ticket_id       uuid,                      -- for `ticket.checked_in`
    state           text NOT NULL DEFAULT 'waiting' CHECK (state IN ('waiting', 'delivered', 'obsolete', 'failed')),
    created_at      timestamptz NOT NULL DEFAULT now(),
    attempts        integer NOT NULL DEFAULT 0,
    try_after       timestamptz NOT NULL DEFAULT now(),
    last_result     text                       -- never contains a name or an address
);
CREATE INDEX notification_due ON notification (channel, try_after) WHERE state = 'waiting';
CREATE INDEX notification_reservation ON notification (concert_id, entry);

-- Tickets with what was sold, as regions show and copy them. The limits make PostgreSQL begin with the
-- ticket, whatever its statistics say.
CREATE VIEW sold_ticket AS
SELECT t.ticket_id, t.changed_in, c.concert, n.name AS tier, t.tier AS tier_no, t.number, t.status, t.issued_at, t.used_at,
       t.entry, r.arrival_ms, r.user_hash, r.quantity, r.identity_hash, r.signed_id, r.amount, n.price_currency, r.intent,
       t.refund_id
FROM ticket t
CROSS JOIN LATERAL (
    SELECT * FROM reservation r WHERE r.concert_id = t.concert_id AND r.entry = t.entry LIMIT 1
) r
CROSS JOIN LATERAL (SELECT * FROM concert c WHERE c.concert_id = t.concert_id LIMIT 1) c
CROSS JOIN LATERAL (SELECT * FROM tier n WHERE n.concert_id = t.concert_id AND n.tier = t.tier LIMIT 1) n;

-- Tickets that another region has sold. They count while that region is lost, and for good once it was
-- written off. Columns as in the messages between regions: concerts have other numbers there.
CREATE TABLE ticket_copy (
    ticket_id     uuid PRIMARY KEY,
    region        text NOT NULL,               -- sold the ticket
    concert       text NOT NULL,
    tier          text NOT NULL,
    entry         bigint NOT NULL,             -- of the reservation, in that region
    number        smallint NOT NULL,
    quantity      smallint NOT NULL,           -- tickets of the reservation
    user_hash     uuid NOT NULL,
    identity_hash uuid,
    reservation   text NOT NULL,               -- signed id
    code          text NOT NULL,               -- text of the QR code, signed by the selling region
    amount        bigint NOT NULL,             -- price of all tickets of the reservation, minor units
    currency      text NOT NULL,
    intent        text,                        -- payment intent at the provider; NULL: free tickets
    status        text NOT NULL CHECK (status IN ('valid', 'void', 'used')),
    issued_at     timestamptz NOT NULL,
    used_at       timestamptz,
    refunded      boolean NOT NULL DEFAULT false, -- void for good, also after a dispute is won
    refund_id     uuid,                        -- its refund in the selling region
    -- NULL: the concert is not cancelled. True: this region refunds it if the selling one is written off.
    refund_owed   boolean,
    use_to_report boolean,                     -- true: this region admitted it, and the selling one does not know
    refund_checked boolean                     -- true: after the write-off, its refund was compared with the provider
);
CREATE INDEX ticket_copy_user ON ticket_copy (user_hash);
CREATE INDEX ticket_copy_identity ON ticket_copy (identity_hash) WHERE identity_hash IS NOT NULL;
CREATE INDEX ticket_copy_ended ON ticket_copy (concert) WHERE status <> 'valid';
CREATE INDEX ticket_copy_intent ON ticket_copy (intent);
CREATE INDEX ticket_copy_use_to_report ON ticket_copy (region) WHERE use_to_report;
CREATE INDEX ticket_copy_not_cancelled ON ticket_copy (concert) WHERE refund_owed IS NULL;
CREATE INDEX ticket_copy_refund_owed ON ticket_copy (region, issued_at) WHERE refund_owed;
CREATE INDEX ticket_copy_refund_to_check ON ticket_copy (region, issued_at)
    WHERE refunded AND refund_checked IS NULL;

-- How far the tickets of another region are copied.
CREATE TABLE copied_region (
    region       text PRIMARY KEY,
    database     text NOT NULL,                -- identity of the copied database
    change       bigint NOT NULL,              -- its last change that is copied, see `ticket.changed_in`
    copied_since timestamptz NOT NULL DEFAULT now(), -- tickets from before an earlier write-off are missing
    is_replaced  boolean NOT NULL DEFAULT false, -- it has another backup region now; set when a node starts
    changed_at   timestamptz NOT NULL DEFAULT now()
);

-- The write-offs of the regions whose backup region this one is.
CREATE VIEW copied_write_off AS
SELECT * FROM (
    SELECT region, copied_since,
           (SELECT (r.write_offs -> c.region ->> 'at')::timestamptz FROM region r) AS written_off_at
    FROM copied_region c WHERE NOT is_replaced OFFSET 0
) copied WHERE written_off_at IS NOT NULL;

-- Copies of tickets that a region sold before its write-off. They are the only record of these sales, and
-- so part of this region's books. Each half has its index; copies of a cancelled concert are void.
CREATE VIEW written_off_ticket AS
SELECT c.concert_id, t.* FROM concert c
CROSS JOIN copied_write_off w
CROSS JOIN LATERAL (
    SELECT * FROM (
        SELECT * FROM ticket_copy WHERE concert = c.concert AND refund_owed IS NULL
        UNION ALL
        SELECT * FROM ticket_copy WHERE concert = c.concert AND status <> 'valid' AND refund_owed IS NOT NULL
    ) t WHERE t.region = w.region OFFSET 0
) t
WHERE t.issued_at <= w.written_off_at;

-- Copies of a cancelled concert stay void, also if the selling region has not heard of the cancellation yet.
CREATE FUNCTION void_cancelled_copy() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
    IF EXISTS (SELECT FROM concert c WHERE c.concert = NEW.concert AND c.cancelled_at IS NOT NULL) THEN
        NEW.status := 'void';
        NEW.refund_owed := coalesce(NEW.refund_owed, true);
    END IF;
    RETURN NEW;
END $$;
CREATE TRIGGER ticket_copy_cancelled BEFORE INSERT OR UPDATE ON ticket_copy
    FOR EACH ROW EXECUTE FUNCTION void_cancelled_copy();

-- Searches for payments to regions that were written off. Those without a copied ticket are refunded.
CREATE TABLE payment_search (
    region         text,
    written_off_at timestamptz,
    opened_after   timestamptz NOT NULL,       -- earlier payments were decided by the region itself
    position       text,                       -- last payment that was looked at; the newest comes first
    try_after      timestamptz NOT NULL DEFAULT now(),
    PRIMARY KEY (region, written_off_at)
);

-- Audit log of the operators' changes.
CREATE TABLE operator_action (
    action_id bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY,
    at        timestamptz NOT NULL DEFAULT now(),
    operator  text NOT NULL,
    action    text NOT NULL,
    details   jsonb NOT NULL,
    arbiter_number bigint                      -- of a command that was copied from the arbiters
);
-- Restored arbiters use numbers again, but at other times.
CREATE UNIQUE INDEX operator_action_copied ON operator_action (arbiter_number, at)
    WHERE arbiter_number IS NOT NULL;

-- Sign-ins that ended early: the buyer signed out, or an operator revoked them. Every node reads new
-- rows once a second and refuses the sessions.
CREATE TABLE revocation (
    revocation_id bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY,
    user_hash     uuid NOT NULL,
    signed_in_ms  bigint NOT NULL,             -- time of the sign-in, milliseconds since 1970
    all_until     boolean NOT NULL,            -- also revokes every earlier sign-in of this user
    revoked_at    timestamptz NOT NULL DEFAULT now(),
    expires_at    timestamptz NOT NULL,        -- the revoked sessions have expired by then
    UNIQUE (user_hash, signed_in_ms, all_until)
);
CREATE INDEX revocation_revoked ON revocation (revoked_at);
CREATE INDEX revocation_by_operator ON revocation (revoked_at) WHERE all_until;
CREATE INDEX revocation_expires ON revocation (expires_at);

-- Revocations that still have to be sent to another region. Deleted when that region has confirmed them.
CREATE TABLE revocation_to_send (
    region        text NOT NULL,
    revocation_id bigint NOT NULL REFERENCES revocation ON DELETE CASCADE,
    PRIMARY KEY (region, revocation_id)
);
CREATE INDEX revocation_to_send_revocation ON revocation_to_send (revocation_id); -- for the cascade

-- Buyers for whom this region is about to hold tickets. Another region that wants to do the same sees them and waits.
-- Not logged: after a crash nothing is held that they would announce.
CREATE UNLOGGED TABLE hold_intent (
    concert_id integer NOT NULL,
    buyer      uuid NOT NULL,                  -- hash of the user or of the identity document
    batch      uuid NOT NULL,                  -- the transaction that they are for
    expires_at timestamptz NOT NULL,
    lease      integer,                        -- of the allocator that made it; NULL for a late payment
    PRIMARY KEY (concert_id, buyer, batch)
);
CREATE INDEX hold_intent_batch ON hold_intent (batch);

-- Questions of other regions about buyers whose registrar this region is. The other region may hold tickets for the
-- buyer since. Without a question it has none, so nobody has to wait for its answer.
CREATE TABLE buyer_question (
    concert text NOT NULL,                     -- may be unknown here yet
    buyer   uuid NOT NULL,                     -- hash of the user or of the identity document
    region  text NOT NULL,                     -- the region that asked
    PRIMARY KEY (concert, buyer, region)
);

-- Times in which tickets were held without asking a region that did not answer. Buyers may have exceeded their
-- limits then.
CREATE TABLE unchecked_region (
    region   text NOT NULL,
    began_at timestamptz NOT NULL DEFAULT now(),
    ended_at timestamptz,                      -- NULL: still
    PRIMARY KEY (region, began_at)
);
