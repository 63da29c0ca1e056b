-- What a promoter adds to a concert: texts, price categories, tax, codes, the box office and
-- transfers. Each column is NULL where the feature is not used.

-- All as in the definition.
ALTER TABLE concert
    ADD COLUMN description          text,
    ADD COLUMN address              text,
    ADD COLUMN picture_url          text,
    ADD COLUMN vat_rate             numeric,   -- percent
    ADD COLUMN public_opens_at      timestamptz,
    ADD COLUMN codes                jsonb,
    ADD COLUMN transferable         boolean,
    ADD COLUMN refundable_until     timestamptz,
    ADD COLUMN refundable_if_wanted boolean;

-- The calendar entry has these too.
CREATE TRIGGER revise_concert_details
    BEFORE UPDATE OF description, address, picture_url ON concert FOR EACH ROW
    WHEN ((OLD.description, OLD.address, OLD.picture_url)
        IS DISTINCT FROM (NEW.description, NEW.address, NEW.picture_url))
    EXECUTE FUNCTION revise_concert();

ALTER TABLE tier
    ADD COLUMN fee    bigint,                  -- the part of `price_amount` that is a fee
    ADD COLUMN prices jsonb,                   -- price categories
    ADD COLUMN hidden boolean;

ALTER TABLE reservation
    -- One line for each ticket, by its number; their amounts add up to `amount`. NULL: all tickets
    -- have the same price, without fee or tax.
    ADD COLUMN lines   jsonb,
    -- The price of a ticket when the hold was made. NULL until the buyer chooses other prices.
    ADD COLUMN full_price bigint,
    -- New with each change of the prices. A payment names the one for which it was opened.
    ADD COLUMN prices_id uuid,
    ADD COLUMN opened_prices text[],           -- the categories that the buyer's codes have opened
    ADD COLUMN paid_by text;                   -- at the box office: `guest`, `cash` or `terminal`

-- The user to whom the ticket was transferred. `holder_hash` is then random. NULL: the buyer.
ALTER TABLE ticket
    ADD COLUMN owner_hash uuid,
    ADD COLUMN transfers  integer;             -- how often; tells which of two copies is newer

ALTER TABLE ticket_copy
    ADD COLUMN line        jsonb,
    ADD COLUMN paid_by     text,
    ADD COLUMN owner_hash  uuid,
    ADD COLUMN transfers   integer,
    ADD COLUMN holder_hash uuid;               -- only of a transferred ticket

-- As before, so that its `*` includes these columns.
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

-- `sold_ticket` with these columns. That view stays as it is, because running nodes of an earlier
-- release have prepared `SELECT *` on it.
CREATE VIEW ticket_with_order AS
SELECT t.ticket_id, t.changed_in, c.concert, n.name AS tier, t.tier AS tier_no, t.number, t.status,
       t.issued_at, t.used_at, t.entry, r.arrival_ms, r.user_hash, r.quantity, r.identity_hash,
       r.signed_id, r.amount, n.price_currency, r.intent, t.refund_id,
       r.lines -> (t.number - 1) AS line, r.paid_by, t.owner_hash, t.transfers,
       CASE WHEN t.owner_hash IS NOT NULL THEN t.holder_hash END AS holder_hash
FROM ticket t
CROSS JOIN LATERAL (
    SELECT * FROM reservation r WHERE r.concert_id = t.concert_id AND r.entry = t.entry LIMIT 1
) r
CROSS JOIN LATERAL (SELECT * FROM concert c WHERE c.concert_id = t.concert_id LIMIT 1) c
CROSS JOIN LATERAL (
    SELECT * FROM tier n WHERE n.concert_id = t.concert_id AND n.tier = t.tier LIMIT 1
) n;
