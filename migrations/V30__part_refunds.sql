-- Refunds of a part of a ticket's price, and the cancellation of one day.

-- Parts. A ticket's line lists them under `refunds`, so its copies have them too.

-- The sum of a line's parts: of all, or of that for one cancelled day.
CREATE FUNCTION refunded_parts(line jsonb, of_day text DEFAULT NULL) RETURNS bigint
LANGUAGE plpgsql IMMUTABLE AS $$
BEGIN
    IF line -> 'refunds' IS NULL THEN
        RETURN 0;
    END IF;
    RETURN (SELECT coalesce(sum(amount), 0)
            FROM jsonb_to_recordset(line -> 'refunds') part (amount bigint, day text)
            WHERE of_day IS NULL OR day = of_day);
END $$;

-- Parts are only appended, so the line with more of them is the newer one.
CREATE FUNCTION has_more_parts(line jsonb, other jsonb) RETURNS boolean LANGUAGE sql IMMUTABLE AS $$
    SELECT coalesce(jsonb_array_length(line -> 'refunds'), 0)
        > coalesce(jsonb_array_length(other -> 'refunds'), 0)
$$;

-- True: if the selling region is written off, its heir adds missing parts and sends their money.
ALTER TABLE ticket_copy ADD COLUMN parts_due boolean;
CREATE INDEX ticket_copy_parts_due ON ticket_copy (region, issued_at) WHERE parts_due;

-- Cancelled days.

ALTER TABLE tier ADD COLUMN cancelled_at timestamptz; -- of a pass: once it has no day left

ALTER TABLE concert
    ADD COLUMN days_voided_to_entry bigint,    -- like `voided_to_entry`; NULL: no day is cancelled
    -- A node of an earlier release takes `voiding_due_at` for the cancellation of the whole
    -- concert. Its batch fails instead.
    ADD CONSTRAINT voided_only_if_cancelled
        CHECK (cancelled_at IS NOT NULL OR voided_to_entry = -1) NOT VALID;

ALTER TABLE reservation DROP CONSTRAINT reservation_reason_check,
    ADD CONSTRAINT reservation_reason_check CHECK (reason IN ('sold_out', 'limit', 'sale_closed',
        'too_many_polls', 'late_payment', 'held_elsewhere', 'concert_cancelled',
        'day_cancelled')) NOT VALID;

-- Triggers, so that no way of storing a definition undoes a cancellation or skips its refunds.
CREATE FUNCTION keep_cancelled() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
    NEW.cancelled_at := OLD.cancelled_at;
    RETURN NEW;
END $$;
CREATE TRIGGER keep_cancelled BEFORE UPDATE OF cancelled_at ON tier FOR EACH ROW
    WHEN (OLD.cancelled_at IS NOT NULL) EXECUTE FUNCTION keep_cancelled();

CREATE FUNCTION note_cancelled_day() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
    UPDATE concert SET days_voided_to_entry = -1, voiding_due_at = now()
    WHERE concert_id = NEW.concert_id;
    RETURN NULL;
END $$;
CREATE TRIGGER note_new_cancelled_day AFTER INSERT ON tier FOR EACH ROW
    WHEN (NEW.cancelled_at IS NOT NULL) EXECUTE FUNCTION note_cancelled_day();
CREATE TRIGGER note_cancelled_day AFTER UPDATE OF cancelled_at ON tier FOR EACH ROW
    WHEN (OLD.cancelled_at IS NULL AND NEW.cancelled_at IS NOT NULL)
    EXECUTE FUNCTION note_cancelled_day();

CREATE OR REPLACE FUNCTION void_cancelled_copy() RETURNS trigger LANGUAGE plpgsql AS $$
DECLARE
    id integer;
    is_cancelled boolean;
    has_cancelled_day boolean;
BEGIN
    SELECT concert_id, cancelled_at IS NOT NULL, days_voided_to_entry IS NOT NULL
    INTO id, is_cancelled, has_cancelled_day FROM concert c WHERE c.concert = NEW.concert;
    IF has_cancelled_day AND NOT is_cancelled THEN
        SELECT cancelled_at IS NOT NULL INTO is_cancelled
        FROM tier t WHERE t.concert_id = id AND t.name = NEW.tier;
    END IF;
    IF is_cancelled THEN
        NEW.status := 'void';
        NEW.refund_owed := coalesce(NEW.refund_owed, true);
    END IF;
    IF TG_OP = 'INSERT' AND has_cancelled_day OR has_more_parts(NEW.line, OLD.line) THEN
        NEW.parts_due := true;
    END IF;
    RETURN NEW;
END $$;
