-- Numbered seats. Every new column is NULL for a tier without seats.

CREATE TABLE seat_map (
    seat_map  text PRIMARY KEY CHECK (seat_map ~ '^[0-9a-f]{64}$'), -- SHA-256 of `json`
    json      text NOT NULL,
    stored_at timestamptz NOT NULL DEFAULT now()
);

ALTER TABLE concert ADD COLUMN seat_map text REFERENCES seat_map;
CREATE INDEX concert_seat_map ON concert (seat_map) WHERE seat_map IS NOT NULL;

ALTER TABLE tier
    ADD COLUMN seats      text,                -- as in the definition: '0-16,18-29'
    ADD COLUMN wheelchair boolean;

CREATE FUNCTION seat_count(seats int4multirange) RETURNS bigint
LANGUAGE plpgsql IMMUTABLE STRICT PARALLEL SAFE AS $$
BEGIN
    RETURN (SELECT coalesce(sum(upper(run) - lower(run)), 0) FROM (SELECT unnest(seats) AS run) runs);
END $$;

CREATE FUNCTION longest_run(seats int4multirange) RETURNS integer
LANGUAGE plpgsql IMMUTABLE STRICT PARALLEL SAFE AS $$
BEGIN
    RETURN (SELECT coalesce(max(upper(run) - lower(run)), 0) FROM (SELECT unnest(seats) AS run) runs);
END $$;

-- The seats of an order; NULL without seats.
CREATE FUNCTION seat_run(first_seat integer, seats integer) RETURNS int4range
LANGUAGE sql IMMUTABLE PARALLEL SAFE AS $$
    SELECT CASE WHEN first_seat IS NOT NULL THEN int4range(first_seat, first_seat + seats) END
$$;

-- Each run as one number, with its first seat in the upper half and its end in the lower.
-- PostgreSQL sends this array fifteen times as fast as the set itself.
CREATE FUNCTION packed_seats(seats int4multirange) RETURNS bigint[]
LANGUAGE plpgsql IMMUTABLE STRICT PARALLEL SAFE AS $$
BEGIN
    RETURN ARRAY(SELECT lower(run)::bigint << 32 | upper(run) FROM (SELECT unnest(seats) AS run) runs);
END $$;

-- All that takes time per run is a generated column, which PostgreSQL computes only in an UPDATE
-- that sets its source. So a hold does not count the owned seats, and a sale reads no set.
ALTER TABLE quota
    ADD COLUMN owned_seats     int4multirange, -- granted and not returned: free, held or sold
    ADD COLUMN free_seats      int4multirange,
    ADD COLUMN returning_seats int4multirange, -- of the last return, until the arbiters have accepted it
    ADD COLUMN owned_count bigint GENERATED ALWAYS AS (seat_count(owned_seats)) STORED,
    ADD COLUMN free_count  bigint GENERATED ALWAYS AS (seat_count(free_seats)) STORED,
    ADD COLUMN longest_free_run integer GENERATED ALWAYS AS (longest_run(free_seats)) STORED,
    ADD COLUMN seat_sets_agree boolean GENERATED ALWAYS AS (
        (owned_seats IS NULL) = (free_seats IS NULL)
        AND free_seats <@ owned_seats AND NOT returning_seats && owned_seats) STORED,
    -- Refuses a seat that is held twice or freed twice, and a hold without seats.
    ADD CONSTRAINT seats_match_counters CHECK (
        seat_sets_agree
        AND owned_count = granted - returned
        AND free_count = granted - returned - held_in + released + refunded
    );

-- With a BEFORE trigger, every UPDATE would compute all generated columns.
CREATE OR REPLACE TRIGGER quota_only_grows AFTER UPDATE ON quota
    FOR EACH ROW EXECUTE FUNCTION quota_only_grows();

-- The most adjacent seats that one order can still get. NULL while any region has unsold seats.
ALTER TABLE global_stock ADD COLUMN longest_run integer;

-- The sets of a stadium change too often to compress them.
ALTER TABLE quota
    ALTER COLUMN owned_seats SET STORAGE EXTERNAL,
    ALTER COLUMN free_seats SET STORAGE EXTERNAL;

ALTER TABLE reservation ADD COLUMN first_seat integer; -- ticket n has the seat first_seat + n - 1
ALTER TABLE ledger ADD COLUMN seats int4multirange;
ALTER TABLE ticket ADD COLUMN seat integer;
ALTER TABLE ticket_copy ADD COLUMN seat integer;

-- The last guard. A disputed ticket is void, but keeps its seat.
CREATE UNIQUE INDEX ticket_seat ON ticket (concert_id, seat)
    WHERE seat IS NOT NULL AND refund_id IS NULL;

-- Replaced to get the new column of `ticket_copy`.
CREATE OR REPLACE VIEW written_off_ticket AS
SELECT c.concert_id, t.* FROM concert c
CROSS JOIN copied_write_off w
CROSS JOIN LATERAL (
    SELECT * FROM (
        SELECT * FROM ticket_copy WHERE concert = c.concert AND refund_owed IS NULL
        UNION ALL
        SELECT * FROM ticket_copy
        WHERE concert = c.concert AND status <> 'valid' AND refund_owed IS NOT NULL
    ) t WHERE t.region = w.region OFFSET 0
) t
WHERE t.issued_at <= w.written_off_at;

-- `ticket_with_order` with the seat. That view stays as it is, because running nodes of an earlier
-- version have prepared `SELECT *` on it.
CREATE VIEW ticket_with_seat AS
SELECT t.ticket_id, t.changed_in, c.concert, n.name AS tier, t.tier AS tier_no, t.number, t.status,
       t.issued_at, t.used_at, t.entry, r.arrival_ms, r.user_hash, r.quantity, r.identity_hash,
       r.signed_id, r.amount, n.price_currency, r.intent, t.refund_id,
       r.lines -> (t.number - 1) AS line, r.paid_by, t.owner_hash, t.transfers,
       CASE WHEN t.owner_hash IS NOT NULL THEN t.holder_hash END AS holder_hash, t.seat
FROM ticket t
CROSS JOIN LATERAL (
    SELECT * FROM reservation r WHERE r.concert_id = t.concert_id AND r.entry = t.entry LIMIT 1
) r
CROSS JOIN LATERAL (SELECT * FROM concert c WHERE c.concert_id = t.concert_id LIMIT 1) c
CROSS JOIN LATERAL (
    SELECT * FROM tier n WHERE n.concert_id = t.concert_id AND n.tier = t.tier LIMIT 1
) n;
