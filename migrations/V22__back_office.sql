-- What the back office reads and writes.

-- Orders: search, changed addresses and void tickets.

-- One row for each word in the name of a paid order's buyer.
CREATE TABLE contact_word (
    concert_id integer NOT NULL,
    entry      bigint NOT NULL,
    user_hash  uuid NOT NULL,
    word       text COLLATE "C" NOT NULL,  -- without case and accents
    all_words  text COLLATE "C" NOT NULL,  -- sorted, each after a space
    sold_at    timestamptz NOT NULL,       -- with all_words, a search needs no other row
    PRIMARY KEY (concert_id, entry, user_hash, word),
    FOREIGN KEY (concert_id, entry, user_hash) REFERENCES contact ON DELETE CASCADE
);
CREATE INDEX contact_word_start ON contact_word (word, concert_id);

CREATE INDEX operator_action_order ON operator_action ((details -> 'concert_id'), (details -> 'entry'))
    WHERE details ? 'entry';

ALTER TABLE ticket ADD COLUMN voided_at timestamptz;  -- by staff, without a refund
ALTER TABLE ticket_copy ADD COLUMN voided_at timestamptz;

-- A won dispute makes the tickets of its payment valid again, also at a node of an earlier version.
CREATE FUNCTION keep_void() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
    NEW.status := 'void';
    RETURN NEW;
END $$;
CREATE TRIGGER keep_void BEFORE UPDATE ON ticket FOR EACH ROW
    WHEN (NEW.voided_at IS NOT NULL) EXECUTE FUNCTION keep_void();
CREATE TRIGGER keep_void BEFORE UPDATE ON ticket_copy FOR EACH ROW
    WHEN (NEW.voided_at IS NOT NULL) EXECUTE FUNCTION keep_void();

-- Summaries of orders, and revenue. Triggers only note that an order has changed. A task computes
-- its summary afterwards, so that sales share no counter.

-- One row for each order with tickets, also for those that are inherited from written-off regions.
CREATE TABLE order_summary (
    concert_id       integer NOT NULL,
    entry            bigint NOT NULL,
    region           text COLLATE "C" NOT NULL, -- that sold it
    sold_at          timestamptz NOT NULL,      -- in whole milliseconds
    copied_user      uuid,                      -- of an inherited order: `ticket_copy.user_hash`
    number           text NOT NULL,             -- this and the following: as in the export
    tier             text NOT NULL,
    currency         text NOT NULL,
    paid_by          text NOT NULL,
    tickets          integer NOT NULL,
    refunded_tickets integer NOT NULL,
    paid             bigint NOT NULL,
    refunded         bigint NOT NULL,
    owed             bigint NOT NULL,
    disputed         bigint NOT NULL,
    code             text NOT NULL DEFAULT '',  -- as in `revenue`
    shares           jsonb NOT NULL,            -- the rows that it has added to `revenue`
    PRIMARY KEY (entry, concert_id, region, sold_at) -- entries repeat after a write-off
);
CREATE INDEX order_summary_time ON order_summary (sold_at);
CREATE INDEX order_summary_concert ON order_summary (concert_id, sold_at);

-- The sums of all `order_summary.shares`, as `RevenueSums` of the API. They outlast the archiving.
CREATE TABLE revenue (
    concert_id       integer NOT NULL,
    day              text NOT NULL,             -- of the sale, at the venue: 2031-06-30
    tier             text NOT NULL,
    category         text NOT NULL,
    code             text NOT NULL,             -- folded; empty without one
    currency         text NOT NULL,
    orders           bigint NOT NULL,
    tickets          bigint NOT NULL,
    refunded_tickets bigint NOT NULL,
    paid             bigint NOT NULL,
    refunded         bigint NOT NULL,
    tax              bigint NOT NULL,
    tax_refunded     bigint NOT NULL,
    fees             bigint NOT NULL,
    owed             bigint NOT NULL,
    disputed         bigint NOT NULL,
    at_provider      bigint NOT NULL,
    PRIMARY KEY (concert_id, day, tier, category, code, currency)
) WITH (fillfactor = 70);

-- The last code that a buyer used for a reservation, whose row may not exist yet.
CREATE TABLE order_code (
    concert_id integer NOT NULL,
    entry      bigint NOT NULL,
    user_hash  uuid NOT NULL,
    code       text NOT NULL,                  -- folded
    PRIMARY KEY (concert_id, entry, user_hash)
);

-- Orders whose summary may be outdated. Each change adds a row, so that none waits for the task.
CREATE TABLE summary_due (
    concert_id  integer NOT NULL,
    due_id      bigint GENERATED ALWAYS AS IDENTITY,
    -- `order`; `later`: all own orders after `entry`; `inherited`: all inherited orders
    scope       text NOT NULL DEFAULT 'order',
    entry       bigint NOT NULL DEFAULT -1,
    copied_user uuid,                          -- as in `order_summary`
    PRIMARY KEY (concert_id, due_id)
);
INSERT INTO summary_due (concert_id, scope)
SELECT concert_id, 'later' FROM concert c
WHERE archived_at IS NULL AND (SELECT true FROM ticket t WHERE t.concert_id = c.concert_id LIMIT 1);

-- Once for a whole batch of sales.
CREATE FUNCTION note_sold_summaries() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
    INSERT INTO summary_due (concert_id, entry)
    SELECT concert_id, entry FROM issued WHERE number = 1;
    RETURN NULL;
END $$;
CREATE TRIGGER note_sold_summaries AFTER INSERT ON ticket REFERENCING NEW TABLE AS issued
    FOR EACH STATEMENT EXECUTE FUNCTION note_sold_summaries();

-- The revenue of an archived concert is final, because its rows are being deleted.
CREATE FUNCTION note_summary_due(of_concert integer, of_entry bigint, of_copied_user uuid)
RETURNS void LANGUAGE plpgsql AS $$
BEGIN
    INSERT INTO summary_due (concert_id, entry, copied_user)
    SELECT concert_id, of_entry, of_copied_user FROM concert
    WHERE concert_id = of_concert AND archived_at IS NULL;
END $$;

CREATE FUNCTION note_order_summary() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
    PERFORM note_summary_due(NEW.concert_id, NEW.entry, NULL);
    RETURN NULL;
END $$;
CREATE TRIGGER note_order_summary AFTER UPDATE ON ticket FOR EACH ROW
    WHEN ('void' IN (OLD.status, NEW.status)
        OR (OLD.ticket_id, OLD.issued_at) <> (NEW.ticket_id, NEW.issued_at))
    EXECUTE FUNCTION note_order_summary();
CREATE TRIGGER note_order_summary AFTER UPDATE OF lines ON reservation FOR EACH ROW
    WHEN (OLD.state IN ('sold', 'refunded')) EXECUTE FUNCTION note_order_summary();
-- Credit notes decide how much tax has gone back.
CREATE TRIGGER note_order_summary AFTER INSERT ON invoice FOR EACH ROW
    WHEN (NEW.ordinal > 1) EXECUTE FUNCTION note_order_summary();

CREATE FUNCTION note_payment_summary() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
    PERFORM note_summary_due(concert_id, entry, NULL) FROM reservation WHERE intent = NEW.intent;
    IF NOT FOUND THEN
        PERFORM note_summary_due(NEW.concert_id, entry, user_hash)
        FROM ticket_copy WHERE intent = NEW.intent LIMIT 1;
    END IF;
    RETURN NULL;
END $$;
CREATE TRIGGER note_payment_summary AFTER INSERT OR UPDATE OF status, amount ON reversal
    FOR EACH ROW EXECUTE FUNCTION note_payment_summary();
CREATE TRIGGER note_payment_summary
    AFTER INSERT OR UPDATE OF amount, open_amount, pending_amount, paid_otherwise, done_at ON refund
    FOR EACH ROW EXECUTE FUNCTION note_payment_summary();

CREATE FUNCTION note_copied_summaries() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
    IF (SELECT write_offs <> '{}' FROM region) THEN
        PERFORM note_summary_due(
            (SELECT concert_id FROM concert c WHERE c.concert = t.concert), entry, user_hash)
        FROM copied t JOIN copied_write_off w USING (region)
        WHERE t.issued_at <= w.written_off_at GROUP BY concert, entry, user_hash;
    END IF;
    RETURN NULL;
END $$;
CREATE TRIGGER note_new_summaries AFTER INSERT ON ticket_copy REFERENCING NEW TABLE AS copied
    FOR EACH STATEMENT EXECUTE FUNCTION note_copied_summaries();
CREATE TRIGGER note_changed_summaries AFTER UPDATE ON ticket_copy REFERENCING NEW TABLE AS copied
    FOR EACH STATEMENT EXECUTE FUNCTION note_copied_summaries();

-- The conditions are those of the two indexes that find the copies of a concert.
CREATE FUNCTION note_inherited_summaries() RETURNS void LANGUAGE sql AS $$
    INSERT INTO summary_due (concert_id, scope)
    SELECT concert_id, 'inherited' FROM concert c
    WHERE (SELECT write_offs <> '{}' FROM region) AND archived_at IS NULL AND (
        (SELECT true FROM ticket_copy t WHERE t.concert = c.concert AND refund_owed IS NULL LIMIT 1)
        OR (SELECT true FROM ticket_copy t WHERE t.concert = c.concert AND status <> 'valid' LIMIT 1))
$$;
SELECT note_inherited_summaries();

CREATE FUNCTION note_inheritance() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
    PERFORM note_inherited_summaries();
    RETURN NULL;
END $$;
CREATE TRIGGER note_inheritance AFTER UPDATE OF write_offs ON region FOR EACH ROW
    WHEN (OLD.write_offs <> NEW.write_offs) EXECUTE FUNCTION note_inheritance();
CREATE TRIGGER note_inheritance AFTER UPDATE OF is_replaced ON copied_region FOR EACH ROW
    WHEN (OLD.is_replaced <> NEW.is_replaced) EXECUTE FUNCTION note_inheritance();

-- In another zone, a sale may be on another day.
CREATE FUNCTION note_concert_summaries() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
    INSERT INTO summary_due (concert_id, scope)
    VALUES (NEW.concert_id, 'later'), (NEW.concert_id, 'inherited');
    RETURN NULL;
END $$;
CREATE TRIGGER note_concert_summaries AFTER UPDATE OF time_zone ON concert FOR EACH ROW
    WHEN (OLD.time_zone IS DISTINCT FROM NEW.time_zone AND NEW.archived_at IS NULL)
    EXECUTE FUNCTION note_concert_summaries();

-- Pictures.

CREATE TABLE picture (
    picture    text PRIMARY KEY,                   -- SHA-256 of `jpeg`
    jpeg       bytea,                              -- NULL until it is fetched from another region
    small_jpeg bytea,
    used_at    timestamptz NOT NULL DEFAULT now(), -- renewed daily while a concert names it
    fetch_at   timestamptz NOT NULL DEFAULT now(),
    attempts   integer NOT NULL DEFAULT 0
);
CREATE INDEX picture_missing ON picture (fetch_at) WHERE jpeg IS NULL;
CREATE INDEX concert_picture ON concert ((settings ->> 'picture'))
    WHERE settings ->> 'picture' IS NOT NULL AND deleted_at IS NULL;

CREATE FUNCTION note_picture() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
    INSERT INTO picture (picture) VALUES (NEW.settings ->> 'picture') ON CONFLICT DO NOTHING;
    RETURN NULL;
END $$;

CREATE TRIGGER note_picture AFTER INSERT OR UPDATE OF settings ON concert FOR EACH ROW
    WHEN (NEW.settings ->> 'picture' IS NOT NULL) EXECUTE FUNCTION note_picture();

CREATE TRIGGER revise_concert_picture BEFORE UPDATE OF settings ON concert FOR EACH ROW
    WHEN (OLD.settings -> 'picture' IS DISTINCT FROM NEW.settings -> 'picture')
    EXECUTE FUNCTION revise_concert();

-- Messages to buyers.

CREATE TABLE message (
    message_id      bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY,
    concert_id      integer NOT NULL,
    is_reminder     boolean NOT NULL,
    at              timestamptz NOT NULL,      -- when it was accepted; of a reminder, the concert's start
    subject         text NOT NULL DEFAULT '',
    text            text NOT NULL DEFAULT '',
    listed_to_entry bigint DEFAULT -1,         -- recipients are stored up to this contact; NULL: all are
    mailed_to       uuid DEFAULT '00000000-0000-0000-0000-000000000000', -- the same for their mails
    answered_at     timestamptz NOT NULL DEFAULT now(), -- the wait for other regions counts from here
    UNIQUE (concert_id, is_reminder, at)
);
CREATE INDEX message_open ON message (message_id) WHERE mailed_to IS NOT NULL;

-- One row for each address, with one of its orders.
CREATE TABLE message_recipient (
    message_id bigint NOT NULL,
    mail_id    uuid NOT NULL,                  -- keyed hash of message and address; the notification's id
    concert_id integer NOT NULL,
    entry      bigint NOT NULL,
    user_hash  uuid NOT NULL,
    PRIMARY KEY (message_id, mail_id),
    FOREIGN KEY (concert_id, entry, user_hash) REFERENCES contact ON DELETE CASCADE ON UPDATE CASCADE
);
CREATE INDEX message_recipient_contact ON message_recipient (concert_id, entry);

ALTER TABLE notification ADD COLUMN message_id bigint;
CREATE INDEX notification_message ON notification (message_id) WHERE message_id IS NOT NULL;

CREATE INDEX concert_to_remind ON concert (starts_at) WHERE settings ? 'remind_before_ms';
