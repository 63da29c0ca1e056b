-- Messages to one tier or to the waiting list, and the orders that a message cannot reach.

ALTER TABLE message
    ADD COLUMN audience        jsonb,          -- a `MessageAudience`; NULL: all buyers
    ADD COLUMN without_address bigint,         -- orders, when the listing of recipients began
    -- The position of that listing in a waiting list.
    ADD COLUMN listed_to_user  uuid NOT NULL DEFAULT '00000000-0000-0000-0000-000000000000',
    ADD COLUMN steps           integer NOT NULL DEFAULT 0; -- raised by each batch

-- A node of an earlier release would mail all buyers. It raises no `steps`, so its batch fails.
CREATE FUNCTION refuse_older_sender() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
    RAISE 'this message is not for all buyers, and is left to a newer node';
END $$;
CREATE TRIGGER refuse_older_sender BEFORE UPDATE OF listed_to_entry, mailed_to ON message
    FOR EACH ROW WHEN (NEW.audience IS NOT NULL AND NEW.steps = OLD.steps)
    EXECUTE FUNCTION refuse_older_sender();

-- A recipient on a waiting list has `list_user` in place of `user_hash`, and the entry -1.
ALTER TABLE message_recipient
    ALTER user_hash DROP NOT NULL,
    ADD COLUMN list_user uuid,
    ADD FOREIGN KEY (concert_id, list_user) REFERENCES list_entry
        ON DELETE CASCADE ON UPDATE CASCADE;
CREATE INDEX message_recipient_listed ON message_recipient (list_user, concert_id)
    WHERE list_user IS NOT NULL;

-- The product with this name, the passes and trips that take it, and its house seats. NULL without
-- a name. The names of house seats are those of `house_name` in region-api.
CREATE FUNCTION tier_products(id integer, tier_name text) RETURNS smallint[]
LANGUAGE sql STABLE STRICT AS $$
    SELECT ARRAY(
        SELECT p.tier FROM tier named, tier p
        WHERE named.concert_id = id AND named.name = tier_name AND p.concert_id = id
            AND (named.tier = ANY (p.takes) OR named.tier = sold_as(id, p.tier)
                OR p.name = CASE WHEN length(tier_name) <= 10 THEN 'house-' || tier_name
                    ELSE 'house-' || left(tier_name, 5) || '-' || left(
                        encode(sha256(convert_to('house-' || tier_name, 'UTF8')), 'hex'), 4) END))
$$;

-- Whether the owner of a ticket gets a message. One to a tier also follows its cancellation.
CREATE FUNCTION gets_message(t ticket, order_reason text, is_for_tier boolean) RETURNS boolean
LANGUAGE sql IMMUTABLE AS $$
    SELECT t.status <> 'void' OR coalesce(t.refund_reason, order_reason) = 'concert_cancelled'
        OR is_for_tier AND t.refund_reason = 'day_cancelled'
$$;

CREATE OR REPLACE FUNCTION mail_message_to_owners() RETURNS trigger LANGUAGE plpgsql AS $$
DECLARE
    products smallint[] := tier_products(NEW.concert_id, NEW.audience ->> 'tier');
BEGIN
    IF NEW.audience = '"waiting_list"' THEN
        RETURN NULL;
    END IF;
    INSERT INTO notification
        (notification_id, channel, event, message_id, concert_id, entry, ticket_id, transfers)
    SELECT DISTINCT ON (lower(o.email)) gen_random_uuid(), 'mail', 'owner.message', NEW.message_id,
        t.concert_id, t.entry, t.ticket_id, t.transfers
    FROM ticket t CROSS JOIN LATERAL (
        SELECT email FROM owner_contact o
        WHERE o.ticket_id = t.ticket_id AND o.transfers = t.transfers LIMIT 1
    ) o
    WHERE t.concert_id = NEW.concert_id AND t.transfers > 0
        AND coalesce(t.tier = ANY (products), true)
        AND (NOT NEW.is_reminder OR product_starts_at(t.concert_id, t.tier) = NEW.at)
        AND gets_message(t, (
            SELECT reason FROM reservation r WHERE r.concert_id = t.concert_id AND r.entry = t.entry
        ), products IS NOT NULL)
        AND (SELECT bool_or((SELECT bool_or(m.message_id = NEW.message_id) FROM message_recipient m
                             WHERE m.concert_id = k.concert_id AND m.entry = k.entry))
             FROM contact k WHERE lower(k.email) = lower(o.email)) IS NOT TRUE;
    RETURN NULL;
END $$;
