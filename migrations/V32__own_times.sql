-- A ticket's own times: the windows of its tier or pass, or its trip in a train with a timetable.

ALTER TABLE tier
    -- Both are derived from the definition. NULL: the concert's times apply.
    ADD COLUMN own_times        jsonb,
    ADD COLUMN starts_at        timestamptz,
    -- Each window that was replaced, with the time of that. They tell the day of an admission.
    ADD COLUMN former_windows   jsonb,
    -- The last change of a tier's window or a trip's times that its owners must hear of.
    ADD COLUMN moved_at         timestamptz,
    ADD COLUMN former_starts_at timestamptz;

UPDATE tier t SET (own_times, starts_at) = (
    SELECT jsonb_build_object('windows', jsonb_agg(
               jsonb_build_object('from', admits_from, 'until', admits_until)
               ORDER BY admits_from, admits_until)),
           min(admits_from)
    FROM (SELECT DISTINCT admits_from, admits_until FROM tier p
          WHERE p.concert_id = t.concert_id AND p.tier = ANY (coalesce(t.takes, ARRAY[t.tier]))
              AND admits_from IS NOT NULL) w
    HAVING count(*) > 0)
WHERE concert_id IN (SELECT concert_id FROM tier WHERE admits_from IS NOT NULL);

-- `moved_at` is the last move of the concert or of any of its products.
ALTER TABLE concert
    ADD COLUMN times_moved_at  timestamptz,    -- concerns the products without own times
    ADD COLUMN place_moved_at  timestamptz,    -- concerns those that are still to be used at the venue
    ADD COLUMN zone_moved_at   timestamptz,    -- concerns all
    ADD COLUMN mailed_moves_at timestamptz,    -- earlier runs of mails were about the moves until then
    ADD COLUMN mailed_to_user  uuid;           -- position in the waiting list, which follows the buyers

UPDATE concert SET zone_moved_at = moved_at WHERE mailed_to_entry IS NOT NULL;

-- The rows of `tier` whose `moved_at` concerns a product with own times.
CREATE FUNCTION moving_tiers(t tier) RETURNS smallint[] LANGUAGE sql IMMUTABLE AS $$
    SELECT CASE WHEN t.own_times ? 'trip' OR t.takes IS NULL THEN ARRAY[t.tier] ELSE t.takes END
$$;

-- When the tickets of a product last got another time or place.
CREATE FUNCTION product_moved_at(id integer, product smallint) RETURNS timestamptz
LANGUAGE sql STABLE AS $$
    SELECT greatest(c.zone_moved_at,
        CASE WHEN t.own_times @> '{"trip": {"is_first_stop": false}}' THEN NULL
             WHEN (t.own_times #>> '{windows,-1,until}')::timestamptz < c.place_moved_at THEN NULL
             ELSE c.place_moved_at END,
        CASE WHEN t.own_times IS NULL THEN c.times_moved_at ELSE (
            SELECT max(p.moved_at) FROM tier p
            WHERE p.concert_id = id AND p.tier = ANY (moving_tiers(t))
        ) END)
    FROM concert c, tier t WHERE c.concert_id = id AND t.concert_id = id AND t.tier = product
$$;

-- Starts the mails about a move, or starts them again. Moves in quick succession share one mail.
CREATE FUNCTION with_move_mails(c concert) RETURNS concert LANGUAGE plpgsql AS $$
BEGIN
    IF c.mailed_to_entry IS NULL THEN
        c.mailed_moves_at := c.moved_at;
        c.former_starts_at := c.starts_at;
        c.former_time_zone := c.time_zone;
        c.former_venue := NULL;
    END IF;
    c.moved_at := greatest(clock_timestamp(), c.moved_at + interval '1 us');
    c.mailed_to_entry := coalesce(
        (SELECT -1 FROM contact WHERE concert_id = c.concert_id LIMIT 1),
        (SELECT -1 FROM list_entry WHERE concert_id = c.concert_id LIMIT 1));
    RETURN c;
END $$;

-- Adding or removing a detail compares with NULL, and moves nothing.
CREATE OR REPLACE FUNCTION note_concert_move() RETURNS trigger LANGUAGE plpgsql AS $$
DECLARE
    has_new_place boolean := plain_place(OLD.venue) <> plain_place(NEW.venue)
        OR plain_place(nullif(OLD.address, '')) <> plain_place(nullif(NEW.address, ''));
    has_new_zone boolean :=
        venue_clock(NEW.starts_at, OLD.time_zone) <> venue_clock(NEW.starts_at, NEW.time_zone);
    has_new_time boolean := OLD.starts_at IS DISTINCT FROM NEW.starts_at
        OR OLD.ends_at <> NEW.ends_at OR OLD.doors_open_at <> NEW.doors_open_at;
    marked concert;
BEGIN
    IF (has_new_place OR has_new_zone OR has_new_time) IS NOT TRUE THEN
        RETURN NEW;
    END IF;
    marked := with_move_mails(OLD);
    NEW.moved_at := marked.moved_at;
    NEW.mailed_moves_at := marked.mailed_moves_at;
    NEW.mailed_to_entry := marked.mailed_to_entry;
    NEW.former_starts_at := marked.former_starts_at;
    NEW.former_time_zone := marked.former_time_zone;
    NEW.former_venue := coalesce(marked.former_venue, CASE WHEN has_new_place
        THEN concat_ws(', ', nullif(OLD.venue, ''), nullif(OLD.address, '')) END);
    IF has_new_place THEN
        NEW.place_moved_at := NEW.moved_at;
    END IF;
    IF has_new_zone THEN
        NEW.zone_moved_at := NEW.moved_at;
    END IF;
    IF has_new_time THEN
        NEW.times_moved_at := NEW.moved_at;
    END IF;
    RETURN NEW;
END $$;

-- Prolonging a window, adding a timetable and removing either leave every ticket true.
CREATE FUNCTION note_tier_move() RETURNS trigger LANGUAGE plpgsql AS $$
DECLARE
    is_mail_pending boolean := (
        SELECT mailed_to_entry IS NOT NULL AND OLD.moved_at > coalesce(mailed_moves_at, '-infinity')
        FROM concert WHERE concert_id = OLD.concert_id);
BEGIN
    IF OLD.admits_from IS NOT NULL
        AND (OLD.admits_from, OLD.admits_until) IS DISTINCT FROM (NEW.admits_from, NEW.admits_until)
    THEN
        NEW.former_windows := coalesce(OLD.former_windows, '[]') || jsonb_build_object(
            'tier', OLD.tier, 'from', OLD.admits_from, 'until', OLD.admits_until,
            'replaced_at', date_trunc('milliseconds', clock_timestamp()));
    END IF;

    IF NEW.own_times ? 'trip' AND (OLD.own_times ? 'trip') IS NOT TRUE THEN
        -- Until now, its owners had the times of the whole train.
        SELECT times_moved_at, former_starts_at INTO NEW.moved_at, NEW.former_starts_at
        FROM concert WHERE concert_id = OLD.concert_id;
    ELSIF OLD.own_times #> '{trip,times}' <> NEW.own_times #> '{trip,times}'
        OR NEW.admits_from IS NOT NULL AND OLD.admits_from IS DISTINCT FROM NEW.admits_from
        OR NEW.admits_until < OLD.admits_until
    THEN
        NEW.moved_at := clock_timestamp();
        IF is_mail_pending IS NOT TRUE THEN
            NEW.former_starts_at := nullif(OLD.starts_at, NEW.starts_at);
        END IF;
    END IF;
    RETURN NEW;
END $$;
CREATE TRIGGER note_tier_move BEFORE UPDATE ON tier FOR EACH ROW
    WHEN ((OLD.admits_from, OLD.admits_until, OLD.own_times)
        IS DISTINCT FROM (NEW.admits_from, NEW.admits_until, NEW.own_times))
    EXECUTE FUNCTION note_tier_move();

-- Deferred, so that the many rows of one definition change their concert only once.
CREATE FUNCTION revise_concert_of_tier() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
    UPDATE concert SET revised_at = greatest(now(), revised_at + interval '1 second')
    WHERE concert_id = NEW.concert_id
        AND current_setting('boxoffice.revised', true) IS DISTINCT FROM concert_id::text;
    PERFORM set_config('boxoffice.revised', NEW.concert_id::text, true);

    UPDATE concert c
    SET (moved_at, mailed_moves_at, mailed_to_entry, former_starts_at, former_time_zone, former_venue) = (
        SELECT moved_at, mailed_moves_at, mailed_to_entry, former_starts_at, former_time_zone, former_venue
        FROM with_move_mails(c))
    WHERE concert_id = NEW.concert_id AND NEW.moved_at > coalesce(moved_at, '-infinity');
    RETURN NULL;
END $$;
CREATE CONSTRAINT TRIGGER revise_concert_of_tier AFTER UPDATE ON tier
    DEFERRABLE INITIALLY DEFERRED FOR EACH ROW
    WHEN ((OLD.admits_from, OLD.admits_until, OLD.own_times, OLD.cancelled_at)
        IS DISTINCT FROM (NEW.admits_from, NEW.admits_until, NEW.own_times, NEW.cancelled_at))
    EXECUTE FUNCTION revise_concert_of_tier();

-- Deferred too: of two moves in one transaction, only the later one mails an owner.
CREATE OR REPLACE FUNCTION mail_owners_of_moved_concert() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
    PERFORM mail_owner(t, 'owner.moved') FROM ticket t
    WHERE t.concert_id = NEW.concert_id AND t.transfers > 0
        AND tstzrange(OLD.moved_at, NEW.moved_at, '(]') @> product_moved_at(t.concert_id, t.tier);
    RETURN NULL;
END $$;
DROP TRIGGER mail_owners_of_moved_concert ON concert;
CREATE CONSTRAINT TRIGGER mail_owners_of_moved_concert AFTER UPDATE ON concert
    DEFERRABLE INITIALLY DEFERRED FOR EACH ROW
    WHEN (OLD.moved_at IS DISTINCT FROM NEW.moved_at) EXECUTE FUNCTION mail_owners_of_moved_concert();

-- Reminders. A concert has one for each time at which tickets start.
CREATE FUNCTION product_starts_at(id integer, product smallint) RETURNS timestamptz
LANGUAGE sql STABLE AS $$
    SELECT coalesce(t.starts_at, c.starts_at)
    FROM concert c, tier t WHERE c.concert_id = id AND t.concert_id = id AND t.tier = product
$$;

CREATE OR REPLACE FUNCTION mail_message_to_owners() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
    INSERT INTO notification (notification_id, channel, event, message_id, concert_id, entry, ticket_id, transfers)
    SELECT DISTINCT ON (lower(o.email))
        gen_random_uuid(), 'mail', 'owner.message', NEW.message_id, t.concert_id, t.entry, t.ticket_id, t.transfers
    FROM ticket t CROSS JOIN LATERAL (
        SELECT email FROM owner_contact o WHERE o.ticket_id = t.ticket_id AND o.transfers = t.transfers LIMIT 1
    ) o
    WHERE t.concert_id = NEW.concert_id AND t.transfers > 0
        AND (NOT NEW.is_reminder OR product_starts_at(t.concert_id, t.tier) = NEW.at)
        AND (t.status <> 'void' OR 'concert_cancelled' = coalesce(t.refund_reason,
            (SELECT reason FROM reservation r WHERE r.concert_id = t.concert_id AND r.entry = t.entry)))
        AND (SELECT bool_or((SELECT bool_or(m.message_id = NEW.message_id) FROM message_recipient m
                             WHERE m.concert_id = k.concert_id AND m.entry = k.entry))
             FROM contact k WHERE lower(k.email) = lower(o.email)) IS NOT TRUE;
    RETURN NULL;
END $$;
