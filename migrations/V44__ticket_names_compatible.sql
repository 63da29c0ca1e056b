-- The name on each ticket of an order, by the ticket's number. NULL unless the concert is `named`.
-- A buyer who gives only these has a contact with an empty `name` and `email`.
ALTER TABLE contact ADD COLUMN names text[];

-- A name can change while its ticket stays as it is. Its pass at Google then has to follow.
CREATE FUNCTION note_other_names() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
    UPDATE google_pass SET due_at = now() WHERE concert_version IS NULL AND ticket_id = ANY (ARRAY(
        SELECT ticket_id FROM ticket WHERE concert_id = NEW.concert_id AND entry = NEW.entry
            AND has_google_pass AND NEW.names[number] IS DISTINCT FROM OLD.names[number]));
    RETURN NULL;
END $$;
CREATE TRIGGER note_other_names AFTER UPDATE OF names ON contact FOR EACH ROW
    EXECUTE FUNCTION note_other_names();
