-- What the back office reads and writes.

-- Orders: search, changed addresses and void tickets.




-- Summaries of orders, revenue and corrected invoices.




-- Box office and door.




-- Drafts.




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
