-- A pass at Google can have a name from `names`, or the `name` of an order of the box office.
CREATE FUNCTION note_deleted_names() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
    UPDATE google_pass SET due_at = now() WHERE concert_version IS NULL AND ticket_id = ANY (ARRAY(
        SELECT ticket_id FROM ticket WHERE concert_id = OLD.concert_id AND entry = OLD.entry
            AND has_google_pass));
    RETURN NULL;
END $$;
CREATE TRIGGER note_deleted_names AFTER DELETE ON contact FOR EACH ROW
    WHEN (OLD.name <> '' OR OLD.names IS NOT NULL) EXECUTE FUNCTION note_deleted_names();
