-- What Google Wallet and search engines have to learn about changed tickets and concerts.

-- The classes and objects that this region has stored at Google Wallet.
CREATE TABLE google_pass (
    id              text PRIMARY KEY,          -- at Google
    concert_id      integer NOT NULL,
    ticket_id       uuid NOT NULL,             -- in `ticket` or `ticket_copy`; for a class, any of its tickets
    holder_hash     uuid,                      -- of the ticket when the pass was made
    language        text NOT NULL,
    concert_version bigint,                    -- with which a class was compared; NULL: an object
    digest          bytea,                     -- of what Google has; NULL: not known
    due_at          timestamptz                -- when to compare it with its ticket; NULL: it is current
);
CREATE INDEX google_pass_concert ON google_pass (concert_id);
CREATE INDEX google_pass_object ON google_pass (ticket_id) WHERE concert_version IS NULL;
CREATE INDEX google_pass_class ON google_pass (concert_version) WHERE concert_version > 0;
CREATE INDEX google_pass_due ON google_pass (due_at) WHERE due_at IS NOT NULL;

-- With the flag, a change of any other ticket runs no trigger.
ALTER TABLE ticket ADD COLUMN has_google_pass boolean;
ALTER TABLE ticket_copy ADD COLUMN has_google_pass boolean;

CREATE FUNCTION note_google_pass() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
    UPDATE google_pass SET due_at = now() WHERE ticket_id = OLD.ticket_id AND concert_version IS NULL;
    RETURN NULL;
END $$;
CREATE TRIGGER note_google_pass AFTER UPDATE ON ticket FOR EACH ROW
    WHEN (OLD.has_google_pass) EXECUTE FUNCTION note_google_pass();
CREATE TRIGGER note_google_pass AFTER UPDATE ON ticket_copy FOR EACH ROW
    WHEN (OLD.has_google_pass) EXECUTE FUNCTION note_google_pass();

-- The start that the public knew before the present one.
ALTER TABLE concert ADD COLUMN previous_starts_at timestamptz;

CREATE FUNCTION keep_previous_start() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
    IF OLD.settings -> 'draft' IS DISTINCT FROM 'true'
        AND ((OLD.settings ->> 'announce_at')::timestamptz > now()) IS NOT TRUE
    THEN
        NEW.previous_starts_at := coalesce(OLD.starts_at, OLD.previous_starts_at);
    END IF;
    NEW.previous_starts_at := nullif(NEW.previous_starts_at, NEW.starts_at);
    RETURN NEW;
END $$;
CREATE TRIGGER keep_previous_start BEFORE UPDATE OF starts_at ON concert FOR EACH ROW
    WHEN (OLD.starts_at IS DISTINCT FROM NEW.starts_at) EXECUTE FUNCTION keep_previous_start();
