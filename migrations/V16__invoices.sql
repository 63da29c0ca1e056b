-- Invoices and credit notes. Sales and refunds only note that an order is due. A task numbers the
-- documents afterwards, so that payments share no counter. It waits while the configuration lacks
-- `name` or `address` of `[seller]`.

-- Series of numbers. Each belongs to one database under one registration, so that no copy of the
-- database can continue it.
CREATE TABLE invoice_series (
    series        text PRIMARY KEY,            -- the region's name and six random characters
    origin        text NOT NULL,               -- `series_origin()` when it began
    last_position integer NOT NULL DEFAULT 0,  -- of its newest document
    began_at      timestamptz NOT NULL DEFAULT now(),
    ended_at      timestamptz                  -- NULL: the current series
) WITH (fillfactor = 50);
CREATE UNIQUE INDEX invoice_series_current ON invoice_series ((true)) WHERE ended_at IS NULL;

-- A restore may keep the database's identity. But restored files need a start of PostgreSQL, and a
-- restored dump creates the table anew.
CREATE FUNCTION series_origin() RETURNS text LANGUAGE sql STABLE AS $$
    SELECT concat_ws(' ', database_identity(), registered_incarnation, epoch,
        extract(epoch FROM pg_postmaster_start_time()), 'invoice_series'::regclass::oid)
    FROM region
$$;

-- Issued documents. They outlast the archiving of their concert and `people forget`.
CREATE TABLE invoice (
    series     text NOT NULL,
    position   integer NOT NULL CHECK (position >= 1), -- within the series
    concert_id integer NOT NULL,
    entry      bigint NOT NULL,                -- of the order
    ordinal    integer NOT NULL CHECK (ordinal >= 1), -- within the order; 1 is its invoice
    user_hash  uuid,                           -- only if the document names the buyer
    document   jsonb NOT NULL,                 -- `Invoice` of the API
    PRIMARY KEY (series, position)
);
CREATE UNIQUE INDEX invoice_order ON invoice (concert_id, entry, ordinal);
CREATE INDEX invoice_user ON invoice (user_hash) WHERE user_hash IS NOT NULL;
CREATE TRIGGER invoice_append_only BEFORE UPDATE OR DELETE OR TRUNCATE ON invoice
    FOR EACH STATEMENT EXECUTE FUNCTION append_only();

-- The neighbours of a document in its series, for the pages of the ledger: they may belong to
-- other concerts.
CREATE FUNCTION position_before(of_series text, own integer) RETURNS integer
LANGUAGE sql STABLE AS $$
    SELECT coalesce(max(position), 0) FROM invoice WHERE series = of_series AND position < own
$$;
CREATE FUNCTION position_after(of_series text, own integer) RETURNS integer
LANGUAGE sql STABLE AS $$
    SELECT coalesce(
        (SELECT min(position) FROM invoice WHERE series = of_series AND position > own),
        (SELECT last_position + 1 FROM invoice_series WHERE series = of_series), 0)
$$;

-- Orders that may lack a document. Each change adds a row, so that none waits for the task.
CREATE TABLE invoice_due (
    concert_id integer NOT NULL,
    due_id     bigint GENERATED ALWAYS AS IDENTITY,
    entry      bigint NOT NULL,
    noted_at   timestamptz NOT NULL DEFAULT now(),
    PRIMARY KEY (concert_id, due_id)
);

-- Triggers, so that no way of selling or refunding can leave a document out.
CREATE FUNCTION note_order_due() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
    INSERT INTO invoice_due (concert_id, entry) VALUES (NEW.concert_id, NEW.entry);
    RETURN NULL;
END $$;
CREATE TRIGGER order_due AFTER UPDATE OF state, refunded_tickets, lines ON reservation FOR EACH ROW
    WHEN (NEW.lines -> 0 ? 'vat_rate' AND NEW.state IN ('sold', 'refunded') AND NEW.amount > 0)
    EXECUTE FUNCTION note_order_due();

CREATE FUNCTION note_payment_due() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
    WITH paid AS MATERIALIZED (
        SELECT concert_id, entry, state, lines FROM reservation WHERE intent = NEW.intent
    )
    INSERT INTO invoice_due (concert_id, entry)
    SELECT concert_id, entry FROM paid
    WHERE lines -> 0 ? 'vat_rate' AND state IN ('sold', 'refunded');
    RETURN NULL;
END $$;
CREATE TRIGGER new_reversal_due AFTER INSERT ON reversal
    FOR EACH ROW EXECUTE FUNCTION note_payment_due();
CREATE TRIGGER changed_reversal_due AFTER UPDATE OF status, amount ON reversal FOR EACH ROW
    WHEN ((OLD.status, OLD.amount) <> (NEW.status, NEW.amount))
    EXECUTE FUNCTION note_payment_due();
CREATE TRIGGER paid_otherwise_due AFTER UPDATE OF paid_otherwise ON refund FOR EACH ROW
    WHEN (OLD.paid_otherwise <> NEW.paid_otherwise) EXECUTE FUNCTION note_payment_due();

-- The address that a buyer gave for the invoice. Personal data, like `contact`.
CREATE TABLE billing_address (
    concert_id integer NOT NULL,
    entry      bigint NOT NULL,                -- of the reservation
    user_hash  uuid NOT NULL,
    address    jsonb NOT NULL,                 -- `BillingAddress` of the API
    PRIMARY KEY (concert_id, entry)
);
CREATE INDEX billing_address_user ON billing_address (user_hash);
