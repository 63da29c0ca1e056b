-- Money of the box office that has to go back. The provider never had it, so it is owed until a
-- member of staff records that they have paid it. Triggers store it, so no kind of refund omits it.
CREATE TABLE hand_refund (
    refund_id   uuid PRIMARY KEY,
    concert_id  integer NOT NULL,
    entry       bigint NOT NULL,
    copied_user uuid,                          -- as in `order_summary`
    reservation text,                          -- the signed id, which gives the order's number
    paid_by     text NOT NULL,                 -- `cash` or `terminal`
    amount      bigint NOT NULL CHECK (amount > 0), -- minor units
    currency    text NOT NULL,
    reason      text NOT NULL,
    created_at  timestamptz NOT NULL DEFAULT now(),
    done_at     timestamptz,
    done_by     text                           -- the operator in whose till it counts; NULL if a restore lost that
);
CREATE INDEX hand_refund_order ON hand_refund (concert_id, entry);
CREATE INDEX hand_refund_open ON hand_refund (refund_id) WHERE done_at IS NULL;
CREATE INDEX hand_refund_done ON hand_refund (done_at);

-- The ids of the order's refunds that staff have paid. Copies carry them, so that none is owed again
-- after a write-off or a restore.
ALTER TABLE ticket ADD COLUMN paid_refunds uuid[];
ALTER TABLE ticket_copy ADD COLUMN paid_refunds uuid[];

CREATE FUNCTION note_paid_refund() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
    IF NEW.copied_user IS NULL THEN
        UPDATE ticket t SET paid_refunds = array_append(t.paid_refunds, NEW.refund_id)
        WHERE t.concert_id = NEW.concert_id AND t.entry = NEW.entry;
    ELSE
        UPDATE ticket_copy t SET paid_refunds = array_append(t.paid_refunds, NEW.refund_id)
        WHERE t.user_hash = NEW.copied_user AND t.entry = NEW.entry;
    END IF;
    RETURN NULL;
END $$;
CREATE TRIGGER note_paid_refund AFTER UPDATE OF done_at ON hand_refund FOR EACH ROW
    WHEN (OLD.done_at IS NULL AND NEW.done_at IS NOT NULL) EXECUTE FUNCTION note_paid_refund();

-- Refunds from before this table counted as paid at once. The till shows those of two days.
INSERT INTO hand_refund (refund_id, concert_id, entry, reservation, paid_by, amount, currency,
    reason, created_at, done_at, done_by)
SELECT gen_random_uuid(), r.concert_id, r.entry, r.signed_id, r.paid_by, back.amount,
       t.price_currency, 'operator', at, at, operator
FROM operator_action
CROSS JOIN LATERAL (
    SELECT coalesce(details -> 'amount' ->> 'amount', details ->> 'amount')::bigint
) back (amount)
JOIN reservation r
    ON r.concert_id = (details ->> 'concert_id')::integer AND r.entry = (details ->> 'entry')::bigint
JOIN tier t ON t.concert_id = r.concert_id AND t.tier = r.tier
WHERE action IN ('refund order', 'refund amount') AND at > now() - interval '49 hours'
    AND r.paid_by IN ('cash', 'terminal') AND back.amount > 0;

CREATE FUNCTION owe_by_hand(r reservation, id uuid, owed bigint, why text) RETURNS void
LANGUAGE plpgsql AS $$
BEGIN
    INSERT INTO hand_refund AS known
        (refund_id, concert_id, entry, reservation, paid_by, amount, currency, reason)
    SELECT id, r.concert_id, r.entry, r.signed_id, r.paid_by, owed, price_currency, why
    FROM tier t WHERE t.concert_id = r.concert_id AND t.tier = r.tier AND owed > 0
    ON CONFLICT (refund_id) DO UPDATE SET amount = known.amount + excluded.amount;
END $$;

CREATE FUNCTION owe_ticket_by_hand() RETURNS trigger LANGUAGE plpgsql AS $$
DECLARE
    r reservation;
    line jsonb;
BEGIN
    SELECT * INTO r FROM reservation WHERE concert_id = NEW.concert_id AND entry = NEW.entry;
    IF r.paid_by IN ('cash', 'terminal') THEN
        line := r.lines -> (NEW.number - 1);
        PERFORM owe_by_hand(r, NEW.refund_id,
            coalesce((line ->> 'amount')::bigint - refunded_parts(line), r.amount / r.quantity)::bigint,
            coalesce(NEW.refund_reason, 'operator'));
    END IF;
    RETURN NULL;
END $$;
CREATE TRIGGER owe_ticket_by_hand AFTER UPDATE OF refund_id ON ticket FOR EACH ROW
    WHEN (OLD.refund_id IS NULL AND NEW.refund_id IS NOT NULL) EXECUTE FUNCTION owe_ticket_by_hand();

CREATE FUNCTION owe_parts_by_hand() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
    PERFORM owe_by_hand(NEW, (part ->> 'id')::uuid, (part ->> 'amount')::bigint,
        CASE WHEN part ->> 'day' IS NULL THEN 'amount' ELSE 'day_cancelled' END)
    FROM jsonb_path_query(NEW.lines, '$[*].refunds[*]') part
    WHERE part -> 'id' NOT IN (SELECT jsonb_path_query(OLD.lines, '$[*].refunds[*].id'));
    RETURN NULL;
END $$;
CREATE TRIGGER owe_parts_by_hand AFTER UPDATE OF lines ON reservation FOR EACH ROW
    WHEN (OLD.paid_by IN ('cash', 'terminal')) EXECUTE FUNCTION owe_parts_by_hand();

-- The heir of a written-off region owes what it refunds itself, and what that region or an earlier
-- heir had refunded and not paid.
CREATE FUNCTION owe_copy_by_hand() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
    INSERT INTO hand_refund
        (refund_id, concert_id, entry, copied_user, reservation, paid_by, amount, currency, reason)
    SELECT md5(NEW.ticket_id || owed.cause)::uuid, c.concert_id, NEW.entry, NEW.user_hash,
           NEW.reservation, NEW.paid_by, owed.amount, NEW.currency, 'region_lost'
    FROM concert c, (
        SELECT 'ticket', NEW.refund_id, coalesce((NEW.line ->> 'amount')::bigint - refunded_parts(NEW.line),
            NEW.amount / NEW.quantity)::bigint
        WHERE NEW.refunded AND NEW.refund_checked
        UNION ALL
        SELECT part ->> 'id', (part ->> 'id')::uuid, (part ->> 'amount')::bigint
        FROM jsonb_path_query(NEW.line, '$.refunds[*]') part
    ) owed (cause, first_id, amount)
    WHERE c.concert = NEW.concert AND c.archived_at IS NULL AND owed.amount > 0
        AND (NEW.paid_refunds && ARRAY[owed.first_id, md5(NEW.ticket_id || owed.cause)::uuid]) IS NOT TRUE
    ON CONFLICT DO NOTHING;
    RETURN NULL;
END $$;
CREATE TRIGGER owe_copy_by_hand AFTER UPDATE OF refund_checked, parts_due ON ticket_copy FOR EACH ROW
    WHEN (NEW.paid_by IN ('cash', 'terminal') AND (
        NEW.refund_checked AND OLD.refund_checked IS NOT TRUE OR OLD.parts_due AND NOT NEW.parts_due))
    EXECUTE FUNCTION owe_copy_by_hand();

CREATE FUNCTION note_hand_refund_summary() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
    PERFORM note_summary_due(NEW.concert_id, NEW.entry, NEW.copied_user);
    RETURN NULL;
END $$;
CREATE TRIGGER note_hand_refund_summary AFTER INSERT OR UPDATE OF done_at ON hand_refund
    FOR EACH ROW EXECUTE FUNCTION note_hand_refund_summary();

-- What staff still have to pay back for an order.
CREATE FUNCTION owed_by_hand(of_concert integer, of_entry bigint, of_copied_user uuid) RETURNS bigint
LANGUAGE plpgsql STABLE AS $$
BEGIN
    RETURN (SELECT coalesce(sum(amount), 0) FROM hand_refund
            WHERE concert_id = of_concert AND entry = of_entry AND done_at IS NULL
                AND copied_user IS NOT DISTINCT FROM of_copied_user);
END $$;
