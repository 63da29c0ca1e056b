-- Order links that outlast their region, and the mails about late codes.

-- The digest of the key in the order's link; nil if the order has no address. NULL in a copy that a
-- node of an earlier release has sent or stored. The backup region asks for those later.
ALTER TABLE ticket_copy ADD COLUMN link_digest uuid;
CREATE INDEX ticket_copy_without_link ON ticket_copy (region) WHERE link_digest IS NULL;

-- Only of an order that was restored from copies, and so has lost its address.
ALTER TABLE ticket ADD COLUMN link_digest uuid;

-- A new address has a new link, so the tickets are copied again. Unlike the statement that stores
-- the address, a trigger sees the tickets of a sale for which that statement has waited.
CREATE FUNCTION note_new_link() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
    UPDATE ticket t SET link_digest = NULL
    WHERE t.concert_id = NEW.concert_id AND t.entry = NEW.entry AND NEW.user_hash = (
        SELECT user_hash FROM reservation r WHERE r.concert_id = t.concert_id AND r.entry = t.entry);
    RETURN NULL;
END $$;
CREATE TRIGGER note_first_link AFTER INSERT ON contact FOR EACH ROW
    WHEN (NEW.email <> '') EXECUTE FUNCTION note_new_link();
CREATE TRIGGER note_other_link AFTER UPDATE OF email ON contact FOR EACH ROW
    WHEN (NEW.email <> OLD.email) EXECUTE FUNCTION note_new_link();

-- Somebody has got a mail without codes, and gets another one when they are ready.
CREATE TABLE codes_mail_due (
    ticket_id  uuid NOT NULL REFERENCES ticket ON DELETE CASCADE, -- for a buyer, the order's first
    transfers  integer NOT NULL,               -- of the recipient in `owner_contact`; 0: the buyer
    concert_id integer NOT NULL,
    entry      bigint NOT NULL,
    due_at     timestamptz NOT NULL,
    PRIMARY KEY (ticket_id, transfers)
);
CREATE INDEX codes_mail_due_at ON codes_mail_due (due_at);

-- The codes may be ready earlier now. A mail that turns out to be too early is put back.
CREATE FUNCTION advance_codes_mails() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
    UPDATE codes_mail_due SET due_at = now() WHERE concert_id = NEW.concert_id AND due_at > now();
    RETURN NULL;
END $$;
CREATE TRIGGER advance_codes_mails AFTER UPDATE OF settings, starts_at, doors_open_at ON concert
    FOR EACH ROW WHEN (OLD.settings ? 'codes_before_ms' AND (
        coalesce(NEW.doors_open_at, NEW.starts_at) >= coalesce(OLD.doors_open_at, OLD.starts_at)
        AND NEW.settings -> 'codes_before_ms' <= OLD.settings -> 'codes_before_ms') IS NOT TRUE)
    EXECUTE FUNCTION advance_codes_mails();
