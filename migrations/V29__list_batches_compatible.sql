-- A batch of confirmations has many entries with the same wish. Other transactions see none of
-- them before the commit, so it is enough to make their tiers due once.
CREATE OR REPLACE FUNCTION note_waiting_entry() RETURNS trigger LANGUAGE plpgsql AS $$
DECLARE
    wish  text := format(' %s%s', NEW.concert_id, NEW.tiers);
    noted text := coalesce(current_setting('boxoffice.noted_wishes', true), '');
BEGIN
    IF strpos(noted, wish) = 0 THEN
        PERFORM note_list_due(NEW.concert_id, NEW.tiers, NULL);
        PERFORM set_config('boxoffice.noted_wishes', noted || wish, true);
    END IF;
    RETURN NULL;
END $$;
