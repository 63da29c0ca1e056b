SET statement_timeout = 0;
SET lock_timeout = 0;
SET idle_in_transaction_session_timeout = 0;
SET client_encoding = 'UTF8';
SET standard_conforming_strings = on;
SELECT pg_catalog.set_config('search_path', '', false);
SET check_function_bodies = false;
SET xmloption = content;
SET client_min_messages = warning;
SET row_security = off;
CREATE TYPE public.ledger_kind AS ENUM (
    'grant',
    'return',
    'hold',
    'release',
    'sell',
    'refund',
    'unseat',
    'reseat'
);
CREATE TYPE public.reservation_state AS ENUM (
    'held',
    'expiring',
    'sold',
    'rejected',
    'expired',
    'cancelled',
    'voided',
    'refunded',
    'alias'
);
CREATE FUNCTION public.advance_codes_mails() RETURNS trigger
    LANGUAGE plpgsql
    AS $$
BEGIN
    UPDATE codes_mail_due SET due_at = now() WHERE concert_id = NEW.concert_id AND due_at > now();
    RETURN NULL;
END $$;
CREATE FUNCTION public.append_only() RETURNS trigger
    LANGUAGE plpgsql
    AS $$
BEGIN
    RAISE EXCEPTION '% is append-only', TG_TABLE_NAME USING ERRCODE = 'restrict_violation';
END $$;
CREATE FUNCTION public.code_limit(settings jsonb, max_per_order smallint) RETURNS smallint
    LANGUAGE sql IMMUTABLE
    AS $$
    SELECT CASE WHEN settings ? 'personal_codes'
        THEN coalesce((settings ->> 'max_per_code')::smallint, max_per_order) END
$$;
CREATE FUNCTION public.cursor_only_grows() RETURNS trigger
    LANGUAGE plpgsql
    AS $$
BEGIN
    IF NEW.cursor_seq < OLD.cursor_seq OR NEW.tail_seq < OLD.tail_seq THEN
        RAISE EXCEPTION 'queue of concert % shard % generation %: cursor or tail would decrease',
            OLD.concert_id, OLD.shard, OLD.generation USING ERRCODE = 'check_violation';
    END IF;
    RETURN NEW;
END $$;
CREATE FUNCTION public.database_identity() RETURNS text
    LANGUAGE plpgsql STABLE
    AS $$
BEGIN
    RETURN (
        SELECT c.system_identifier || ':'
               || ('x' || substr(pg_walfile_name(pg_current_wal_lsn()), 1, 8))::bit(32)::bigint
               || ':' || replace(r.copy_id::text, '-', '')
        FROM region r, pg_control_system() c);
END $$;
CREATE FUNCTION public.delete_order_words() RETURNS trigger
    LANGUAGE plpgsql
    AS $$
BEGIN
    DELETE FROM order_word
    WHERE concert_id = OLD.concert_id AND entry = OLD.entry AND user_hash = OLD.user_hash;
    RETURN NULL;
END $$;
CREATE FUNCTION public.deleted_only_if_archived() RETURNS trigger
    LANGUAGE plpgsql
    AS $$
BEGIN
    IF EXISTS (
        SELECT FROM deleted d
        WHERE (SELECT archived_at FROM concert c WHERE c.concert_id = d.concert_id) IS NULL
    ) THEN
        RAISE EXCEPTION '% is append-only', TG_TABLE_NAME USING ERRCODE = 'restrict_violation';
    END IF;
    RETURN NULL;
END $$;
CREATE FUNCTION public.delivery_rank(channel text, event text) RETURNS integer
    LANGUAGE sql IMMUTABLE
    AS $$
    SELECT CASE WHEN event = 'access.requested' THEN -1
                WHEN channel <> 'mail' OR event IN ('tickets.held', 'card.refused') THEN 0
                WHEN event IN ('order.paid', 'link.requested', 'owner.received') THEN 1 ELSE 2 END
$$;
CREATE FUNCTION public.end_order_access() RETURNS trigger
    LANGUAGE plpgsql
    AS $$
BEGIN
    NEW.access_code_until := NULL;
    NEW.access_mails_until := NULL;
    NEW.access_grants := NULL;
    RETURN NEW;
END $$;
SET default_tablespace = '';
SET default_table_access_method = heap;
CREATE TABLE public.ticket (
    ticket_id uuid NOT NULL,
    concert_id integer NOT NULL,
    entry bigint NOT NULL,
    number smallint NOT NULL,
    tier smallint NOT NULL,
    holder_hash uuid NOT NULL,
    status text NOT NULL,
    issued_at timestamp with time zone DEFAULT now() NOT NULL,
    used_at timestamp with time zone,
    refund_id uuid,
    changed_in bigint DEFAULT ((pg_current_xact_id())::text)::bigint NOT NULL,
    owner_hash uuid,
    transfers integer,
    offer_key uuid,
    transferred_at timestamp with time zone,
    seat integer,
    refund_reason text,
    voided_at timestamp with time zone,
    former_seats jsonb,
    has_google_pass boolean,
    link_digest uuid,
    CONSTRAINT ticket_check CHECK (((status <> 'used'::text) OR (used_at IS NOT NULL))),
    CONSTRAINT ticket_number_check CHECK ((number >= 1)),
    CONSTRAINT ticket_status_check CHECK ((status = ANY (ARRAY['valid'::text, 'void'::text, 'used'::text])))
);
CREATE FUNCTION public.gets_message(t public.ticket, order_reason text, is_for_tier boolean) RETURNS boolean
    LANGUAGE sql IMMUTABLE
    AS $$
    SELECT t.status <> 'void' OR coalesce(t.refund_reason, order_reason) = 'concert_cancelled'
        OR is_for_tier AND t.refund_reason = 'day_cancelled'
$$;
CREATE FUNCTION public.has_invoice(of_concert integer, of_entry bigint, buyer uuid) RETURNS boolean
    LANGUAGE sql STABLE
    AS $$
    SELECT user_hash = buyer AND lines -> 0 ? 'vat_rate' AND state IN ('sold', 'refunded')
        AND amount > 0
    FROM reservation WHERE concert_id = of_concert AND entry = of_entry
$$;
CREATE FUNCTION public.has_more_parts(line jsonb, other jsonb) RETURNS boolean
    LANGUAGE sql IMMUTABLE
    AS $$
    SELECT coalesce(jsonb_array_length(line -> 'refunds'), 0)
        > coalesce(jsonb_array_length(other -> 'refunds'), 0)
$$;
CREATE FUNCTION public.hash_email(email text) RETURNS bytea
    LANGUAGE sql STABLE
    AS $$
    SELECT sha256(convert_to('invoice recipient ' || lower(email), 'UTF8'))
$$;
CREATE FUNCTION public.keep_cancelled() RETURNS trigger
    LANGUAGE plpgsql
    AS $$
BEGIN
    NEW.cancelled_at := OLD.cancelled_at;
    RETURN NEW;
END $$;
CREATE FUNCTION public.keep_former_limits() RETURNS trigger
    LANGUAGE plpgsql
    AS $$
BEGIN
    PERFORM FROM region FOR SHARE;
    PERFORM FROM concert_lock WHERE concert_id = OLD.concert_id FOR NO KEY UPDATE;
    INSERT INTO former_limits
        (concert_id, replaced_at, max_per_order, max_per_person, max_per_identity)
    VALUES (OLD.concert_id, clock_timestamp(), OLD.max_per_order, OLD.max_per_person,
        coalesce(OLD.max_per_identity, code_limit(OLD.settings, OLD.max_per_order)));
    RETURN NULL;
END $$;
CREATE FUNCTION public.keep_previous_start() RETURNS trigger
    LANGUAGE plpgsql
    AS $$
BEGIN
    IF OLD.settings -> 'draft' IS DISTINCT FROM 'true'
        AND ((OLD.settings ->> 'announce_at')::timestamptz > now()) IS NOT TRUE
    THEN
        NEW.previous_starts_at := coalesce(OLD.starts_at, OLD.previous_starts_at);
    END IF;
    NEW.previous_starts_at := nullif(NEW.previous_starts_at, NEW.starts_at);
    RETURN NEW;
END $$;
CREATE FUNCTION public.keep_void() RETURNS trigger
    LANGUAGE plpgsql
    AS $$
BEGIN
    NEW.status := 'void';
    RETURN NEW;
END $$;
CREATE FUNCTION public.longest_run(seats int4multirange) RETURNS integer
    LANGUAGE plpgsql IMMUTABLE STRICT PARALLEL SAFE
    AS $$
BEGIN
    RETURN (SELECT coalesce(max(upper(run) - lower(run)), 0) FROM (SELECT unnest(seats) AS run) runs);
END $$;
CREATE FUNCTION public.mail_message_to_owners() RETURNS trigger
    LANGUAGE plpgsql
    AS $$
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
CREATE FUNCTION public.mail_owner(t public.ticket, event text) RETURNS void
    LANGUAGE sql
    AS $$
    INSERT INTO notification (notification_id, channel, event, concert_id, entry, ticket_id, transfers)
    SELECT gen_random_uuid(), 'mail', event, t.concert_id, t.entry, t.ticket_id, t.transfers
    FROM owner_contact o WHERE o.ticket_id = t.ticket_id AND o.transfers = t.transfers
$$;
CREATE FUNCTION public.mail_owner_of_void_ticket() RETURNS trigger
    LANGUAGE plpgsql
    AS $$
BEGIN
    PERFORM mail_owner(NEW, 'owner.voided');
    RETURN NULL;
END $$;
CREATE FUNCTION public.mail_owners_of_moved_concert() RETURNS trigger
    LANGUAGE plpgsql
    AS $$
BEGIN
    PERFORM mail_owner(t, 'owner.moved') FROM ticket t
    WHERE t.concert_id = NEW.concert_id AND t.transfers > 0
        AND tstzrange(OLD.moved_at, NEW.moved_at, '(]') @> product_moved_at(t.concert_id, t.tier);
    RETURN NULL;
END $$;
CREATE TABLE public.tier (
    concert_id integer NOT NULL,
    tier smallint NOT NULL,
    name text NOT NULL,
    title text NOT NULL,
    price_amount bigint NOT NULL,
    price_currency text NOT NULL,
    fee bigint,
    prices jsonb,
    hidden boolean,
    seats text,
    wheelchair boolean,
    takes smallint[],
    admits_from timestamp with time zone,
    admits_until timestamp with time zone,
    cancelled_at timestamp with time zone,
    own_times jsonb,
    starts_at timestamp with time zone,
    former_windows jsonb,
    moved_at timestamp with time zone,
    former_starts_at timestamp with time zone,
    CONSTRAINT tier_name_check CHECK (((name ~ '^(code-limit[.])?[A-Za-z0-9][A-Za-z0-9_-]*$'::text) AND (length(name) <= 16))),
    CONSTRAINT tier_price_amount_check CHECK ((price_amount >= 0)),
    CONSTRAINT tier_price_currency_check CHECK ((price_currency ~ '^[A-Z]{3}$'::text)),
    CONSTRAINT tier_tier_check CHECK (((tier >= 0) AND ((tier < 64) = (takes IS NULL))))
);
CREATE FUNCTION public.moving_tiers(t public.tier) RETURNS smallint[]
    LANGUAGE sql IMMUTABLE
    AS $$
    SELECT CASE WHEN t.own_times ? 'trip' OR t.takes IS NULL THEN ARRAY[t.tier] ELSE t.takes END
$$;
CREATE FUNCTION public.note_cancelled_day() RETURNS trigger
    LANGUAGE plpgsql
    AS $$
BEGIN
    UPDATE concert SET days_voided_to_entry = -1, voiding_due_at = now()
    WHERE concert_id = NEW.concert_id;
    RETURN NULL;
END $$;
CREATE FUNCTION public.note_concert_move() RETURNS trigger
    LANGUAGE plpgsql
    AS $$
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
CREATE FUNCTION public.note_concert_summaries() RETURNS trigger
    LANGUAGE plpgsql
    AS $$
BEGIN
    INSERT INTO summary_due (concert_id, scope)
    VALUES (NEW.concert_id, 'later'), (NEW.concert_id, 'inherited');
    RETURN NULL;
END $$;
CREATE FUNCTION public.note_copied_summaries() RETURNS trigger
    LANGUAGE plpgsql
    AS $$
BEGIN
    IF (SELECT write_offs <> '{}' FROM region) THEN
        PERFORM note_summary_due(
            (SELECT concert_id FROM concert c WHERE c.concert = t.concert), entry, user_hash)
        FROM copied t JOIN copied_write_off w USING (region)
        WHERE t.issued_at <= w.written_off_at GROUP BY concert, entry, user_hash;
    END IF;
    RETURN NULL;
END $$;
CREATE FUNCTION public.note_global_rise() RETURNS trigger
    LANGUAGE plpgsql
    AS $$
BEGIN
    PERFORM note_list_due(NEW.concert_id, ARRAY[NEW.tier], least(OLD.unsold_at_most, OLD.longest_run));
    RETURN NULL;
END $$;
CREATE FUNCTION public.note_google_pass() RETURNS trigger
    LANGUAGE plpgsql
    AS $$
BEGIN
    UPDATE google_pass SET due_at = now() WHERE ticket_id = OLD.ticket_id AND concert_version IS NULL;
    RETURN NULL;
END $$;
CREATE FUNCTION public.note_inheritance() RETURNS trigger
    LANGUAGE plpgsql
    AS $$
BEGIN
    PERFORM note_inherited_summaries();
    RETURN NULL;
END $$;
CREATE FUNCTION public.note_inherited_summaries() RETURNS void
    LANGUAGE sql
    AS $$
    INSERT INTO summary_due (concert_id, scope)
    SELECT concert_id, 'inherited' FROM concert c
    WHERE (SELECT write_offs <> '{}' FROM region) AND archived_at IS NULL AND (
        (SELECT true FROM ticket_copy t WHERE t.concert = c.concert AND refund_owed IS NULL LIMIT 1)
        OR (SELECT true FROM ticket_copy t WHERE t.concert = c.concert AND status <> 'valid' LIMIT 1))
$$;
CREATE FUNCTION public.note_list_due(id integer, due_tiers smallint[], open_at_most bigint) RETURNS void
    LANGUAGE plpgsql
    AS $$
BEGIN
    IF (SELECT settings ? 'waiting_list_hold_ms' AND cancelled_at IS NULL
               AND coalesce(sale_closes_at > now(), true)
        FROM concert WHERE concert_id = id)
    THEN
        -- Callers lock the rows of a concert in different orders. The first number is arbitrary.
        PERFORM pg_advisory_xact_lock(1818850164, id);
        INSERT INTO list_due AS d (concert_id, tier, open_tickets)
        SELECT DISTINCT id, pool, open_at_most
        FROM unnest(due_tiers) product, unnest(coalesce(
            (SELECT takes FROM tier t WHERE t.concert_id = id AND t.tier = product), ARRAY[product])) pool
        ON CONFLICT (concert_id, tier) DO UPDATE
        SET open_tickets = least(d.open_tickets, excluded.open_tickets), version = d.version + 1;
    END IF;
END $$;
CREATE FUNCTION public.note_new_link() RETURNS trigger
    LANGUAGE plpgsql
    AS $$
BEGIN
    UPDATE ticket t SET link_digest = NULL
    WHERE t.concert_id = NEW.concert_id AND t.entry = NEW.entry AND NEW.user_hash = (
        SELECT user_hash FROM reservation r WHERE r.concert_id = t.concert_id AND r.entry = t.entry);
    RETURN NULL;
END $$;
CREATE FUNCTION public.note_order_due() RETURNS trigger
    LANGUAGE plpgsql
    AS $$
BEGIN
    INSERT INTO invoice_due (concert_id, entry) VALUES (NEW.concert_id, NEW.entry);
    RETURN NULL;
END $$;
CREATE FUNCTION public.note_order_summary() RETURNS trigger
    LANGUAGE plpgsql
    AS $$
BEGIN
    PERFORM note_summary_due(NEW.concert_id, NEW.entry, NULL);
    RETURN NULL;
END $$;
CREATE FUNCTION public.note_other_names() RETURNS trigger
    LANGUAGE plpgsql
    AS $$
BEGIN
    UPDATE google_pass SET due_at = now() WHERE concert_version IS NULL AND ticket_id = ANY (ARRAY(
        SELECT ticket_id FROM ticket WHERE concert_id = NEW.concert_id AND entry = NEW.entry
            AND has_google_pass AND NEW.names[number] IS DISTINCT FROM OLD.names[number]));
    RETURN NULL;
END $$;
CREATE FUNCTION public.note_paid_by() RETURNS trigger
    LANGUAGE plpgsql
    AS $$
BEGIN
    NEW.paid_by := order_paid_by(NEW.concert_id, NEW.entry);
    RETURN NEW;
END $$;
CREATE FUNCTION public.note_payment_due() RETURNS trigger
    LANGUAGE plpgsql
    AS $$
BEGIN
    WITH paid AS MATERIALIZED (
        SELECT concert_id, entry, state, lines FROM reservation WHERE intent = NEW.intent
    )
    INSERT INTO invoice_due (concert_id, entry)
    SELECT concert_id, entry FROM paid
    WHERE lines -> 0 ? 'vat_rate' AND state IN ('sold', 'refunded');
    RETURN NULL;
END $$;
CREATE FUNCTION public.note_payment_summary() RETURNS trigger
    LANGUAGE plpgsql
    AS $$
BEGIN
    PERFORM note_summary_due(concert_id, entry, NULL) FROM reservation WHERE intent = NEW.intent;
    IF NOT FOUND THEN
        PERFORM note_summary_due(NEW.concert_id, entry, user_hash)
        FROM ticket_copy WHERE intent = NEW.intent LIMIT 1;
    END IF;
    RETURN NULL;
END $$;
CREATE FUNCTION public.note_picture() RETURNS trigger
    LANGUAGE plpgsql
    AS $$
BEGIN
    INSERT INTO picture (picture) VALUES (NEW.settings ->> 'picture') ON CONFLICT DO NOTHING;
    RETURN NULL;
END $$;
CREATE FUNCTION public.note_quota_rise() RETURNS trigger
    LANGUAGE plpgsql
    AS $$
DECLARE
    largest_order bigint;                      -- that this region could serve before the rise
BEGIN
    IF (SELECT settings ? 'waiting_list_hold_ms' FROM concert WHERE concert_id = NEW.concert_id) IS NOT TRUE THEN
        RETURN NULL;
    END IF;
    SELECT least(OLD.granted + OLD.refunded - OLD.returned - s.sold,
                 CASE WHEN OLD.held_in = OLD.released + s.sold THEN OLD.longest_free_run END) INTO largest_order
    FROM (SELECT NEW.sold + coalesce(sum(tickets), 0) AS sold FROM sale_to_roll_up
          WHERE concert_id = NEW.concert_id AND tier = NEW.tier) s;
    largest_order := greatest(largest_order, 0);
    IF (SELECT mode = 'standalone' FROM region) THEN
        IF EXISTS (SELECT FROM list_entry WHERE concert_id = NEW.concert_id AND state = 'waiting' AND min_quantity > 0) THEN
            PERFORM note_list_due(NEW.concert_id, ARRAY[NEW.tier], largest_order);
        END IF;
    -- A grant of the arbiters only moves tickets.
    ELSIF NEW.refunded > OLD.refunded THEN
        PERFORM note_list_due(NEW.concert_id, ARRAY[NEW.tier], greatest(largest_order, (
            SELECT least(unsold_at_most, longest_run) FROM global_stock
            WHERE concert_id = NEW.concert_id AND tier = NEW.tier)));
    END IF;
    RETURN NULL;
END $$;
CREATE FUNCTION public.note_resumed_list() RETURNS trigger
    LANGUAGE plpgsql
    AS $$
BEGIN
    PERFORM note_list_due(NEW.concert_id, ARRAY(
        SELECT DISTINCT unnest(tiers) FROM list_entry
        WHERE concert_id = NEW.concert_id AND state IN ('waiting', 'offered')), 0);
    RETURN NULL;
END $$;
CREATE FUNCTION public.note_sold_summaries() RETURNS trigger
    LANGUAGE plpgsql
    AS $$
BEGIN
    INSERT INTO summary_due (concert_id, entry)
    SELECT concert_id, entry FROM issued WHERE number = 1;
    RETURN NULL;
END $$;
CREATE FUNCTION public.note_summary_due(of_concert integer, of_entry bigint, of_copied_user uuid) RETURNS void
    LANGUAGE plpgsql
    AS $$
BEGIN
    INSERT INTO summary_due (concert_id, entry, copied_user)
    SELECT concert_id, of_entry, of_copied_user FROM concert
    WHERE concert_id = of_concert AND archived_at IS NULL;
END $$;
CREATE FUNCTION public.note_ticket_change() RETURNS trigger
    LANGUAGE plpgsql
    AS $$
BEGIN
    NEW.changed_in := pg_current_xact_id()::text::bigint;
    RETURN NEW;
END $$;
CREATE FUNCTION public.note_tier_move() RETURNS trigger
    LANGUAGE plpgsql
    AS $$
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
CREATE FUNCTION public.note_waiting_entry() RETURNS trigger
    LANGUAGE plpgsql
    AS $$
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
CREATE FUNCTION public.order_paid_by(of_concert integer, of_entry bigint) RETURNS text
    LANGUAGE plpgsql STABLE
    AS $$
BEGIN
    RETURN coalesce(
        (SELECT coalesce(paid_by, 'provider') FROM reservation
         WHERE concert_id = of_concert AND entry = of_entry),
        (SELECT min(paid_by) FROM invoice WHERE concert_id = of_concert AND entry = of_entry));
END $$;
CREATE FUNCTION public.packed_seats(seats int4multirange) RETURNS bigint[]
    LANGUAGE plpgsql IMMUTABLE STRICT PARALLEL SAFE
    AS $$
BEGIN
    RETURN ARRAY(SELECT lower(run)::bigint << 32 | upper(run) FROM (SELECT unnest(seats) AS run) runs);
END $$;
CREATE FUNCTION public.payment_check_now() RETURNS trigger
    LANGUAGE plpgsql
    AS $$
BEGIN
    WITH locked AS MATERIALIZED (
        SELECT ctid, status FROM payment WHERE concert_id = NEW.concert_id AND entry = NEW.entry FOR NO KEY UPDATE
    )
    UPDATE payment SET check_after = now() WHERE ctid = ANY (ARRAY(SELECT ctid FROM locked WHERE status = 'open'));
    RETURN NULL;
END $$;
CREATE FUNCTION public.plain_place(place text) RETURNS text
    LANGUAGE sql IMMUTABLE
    AS $$
    SELECT regexp_replace(
        regexp_replace(lower(place),
            '[-\s.,;:!/()"''\u00a0\u060c\u2010-\u201f\u3000-\u3002\uff08\uff09\uff0c]+', ' ', 'g'),
        '(?<![0-9]) | (?![0-9])', '', 'g')
$$;
CREATE FUNCTION public.plan_card_charges() RETURNS trigger
    LANGUAGE plpgsql
    AS $$
BEGIN
    INSERT INTO card_charge (concert_id, entry, draw, user_hash, state)
    SELECT p.concert_id, p.entry, p.draw, e.user_hash,
           CASE WHEN t.price_amount * p.tickets <= (k.consent ->> t.price_currency)::bigint
               THEN 'waiting' ELSE 'above_consent' END
    FROM placed p
    CROSS JOIN LATERAL (
        SELECT user_hash FROM draw_entry e WHERE e.concert_id = p.concert_id AND e.entry = p.entry LIMIT 1
    ) e
    CROSS JOIN LATERAL (SELECT * FROM draw_card k WHERE k.draw = p.draw AND k.user_hash = e.user_hash LIMIT 1) k
    CROSS JOIN LATERAL (SELECT * FROM tier t WHERE t.concert_id = p.concert_id AND t.tier = p.tier LIMIT 1) t
    WHERE p.tier IS NOT NULL AND p.region = (SELECT region FROM region)
      AND k.payment_method IS NOT NULL AND t.price_amount > 0
    ON CONFLICT DO NOTHING;
    RETURN NULL;
END $$;
CREATE FUNCTION public.position_after(of_series text, own integer) RETURNS integer
    LANGUAGE sql STABLE
    AS $$
    SELECT coalesce(
        (SELECT min(position) FROM invoice WHERE series = of_series AND position > own),
        (SELECT last_position + 1 FROM invoice_series WHERE series = of_series), 0)
$$;
CREATE FUNCTION public.position_before(of_series text, own integer) RETURNS integer
    LANGUAGE sql STABLE
    AS $$
    SELECT coalesce(max(position), 0) FROM invoice WHERE series = of_series AND position < own
$$;
CREATE FUNCTION public.product_moved_at(id integer, product smallint) RETURNS timestamp with time zone
    LANGUAGE sql STABLE
    AS $$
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
CREATE FUNCTION public.product_starts_at(id integer, product smallint) RETURNS timestamp with time zone
    LANGUAGE sql STABLE
    AS $$
    SELECT coalesce(t.starts_at, c.starts_at)
    FROM concert c, tier t WHERE c.concert_id = id AND t.concert_id = id AND t.tier = product
$$;
CREATE FUNCTION public.quota_only_grows() RETURNS trigger
    LANGUAGE plpgsql
    AS $$
BEGIN
    IF NEW.granted < OLD.granted OR NEW.returned < OLD.returned OR NEW.held_in < OLD.held_in
        OR NEW.released < OLD.released OR NEW.sold < OLD.sold OR NEW.refunded < OLD.refunded
    THEN
        RAISE EXCEPTION 'quota of concert % tier %: a counter would decrease', OLD.concert_id, OLD.tier
            USING ERRCODE = 'check_violation';
    END IF;
    RETURN NEW;
END $$;
CREATE FUNCTION public.refunded_parts(line jsonb, of_day text DEFAULT NULL::text) RETURNS bigint
    LANGUAGE plpgsql IMMUTABLE
    AS $$
BEGIN
    IF line -> 'refunds' IS NULL THEN
        RETURN 0;
    END IF;
    RETURN (SELECT coalesce(sum(amount), 0)
            FROM jsonb_to_recordset(line -> 'refunds') part (amount bigint, day text)
            WHERE of_day IS NULL OR day = of_day);
END $$;
CREATE FUNCTION public.refuse_older_sender() RETURNS trigger
    LANGUAGE plpgsql
    AS $$
BEGIN
    RAISE 'this message is not for all buyers, and is left to a newer node';
END $$;
CREATE FUNCTION public.refuse_replaced_invoice() RETURNS trigger
    LANGUAGE plpgsql
    AS $$
BEGIN
    IF NEW.document -> 'corrects' <> (
        SELECT document -> 'number' FROM invoice
        WHERE concert_id = NEW.concert_id AND entry = NEW.entry AND ordinal < NEW.ordinal
            AND document @> '{"is_correction": true, "kind": "invoice"}'
        ORDER BY ordinal DESC LIMIT 1
    ) THEN
        RAISE EXCEPTION 'a correction has replaced this invoice: upgrade the node';
    END IF;
    RETURN NEW;
END $$;
CREATE FUNCTION public.reversals_of(payment text) RETURNS json
    LANGUAGE sql STABLE
    AS $$
    SELECT coalesce(json_agg(r), '[]') FROM (SELECT * FROM reversal WHERE intent = payment ORDER BY id) r
$$;
CREATE FUNCTION public.revise_concert() RETURNS trigger
    LANGUAGE plpgsql
    AS $$
BEGIN
    -- Calendars count revisions in seconds.
    NEW.revised_at := greatest(now(), OLD.revised_at + interval '1 second');
    IF (NEW.title, NEW.venue) <> (OLD.title, OLD.venue) AND NEW.search_text = OLD.search_text THEN
        NEW.search_text := NULL;
    END IF;
    RETURN NEW;
END $$;
CREATE FUNCTION public.revise_concert_of_tier() RETURNS trigger
    LANGUAGE plpgsql
    AS $$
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
CREATE FUNCTION public.seat_count(seats int4multirange) RETURNS bigint
    LANGUAGE plpgsql IMMUTABLE STRICT PARALLEL SAFE
    AS $$
BEGIN
    RETURN (SELECT coalesce(sum(upper(run) - lower(run)), 0) FROM (SELECT unnest(seats) AS run) runs);
END $$;
CREATE FUNCTION public.seat_run(first_seat integer, seats integer) RETURNS int4range
    LANGUAGE sql IMMUTABLE PARALLEL SAFE
    AS $$
    SELECT CASE WHEN first_seat IS NOT NULL THEN int4range(first_seat, first_seat + seats) END
$$;
CREATE FUNCTION public.series_origin() RETURNS text
    LANGUAGE sql STABLE
    AS $$
    SELECT concat_ws(' ', database_identity(), registered_incarnation, epoch,
        extract(epoch FROM pg_postmaster_start_time()), 'invoice_series'::regclass::oid)
    FROM region
$$;
CREATE FUNCTION public.set_waiting_since() RETURNS trigger
    LANGUAGE plpgsql
    AS $$
BEGIN
    NEW.waiting_since := now();
    RETURN NEW;
END $$;
CREATE FUNCTION public.skip_compared_refund() RETURNS trigger
    LANGUAGE plpgsql
    AS $$
BEGIN
    IF EXISTS (SELECT FROM reversal WHERE intent = OLD.intent)
        OR EXISTS (SELECT FROM refund WHERE intent = OLD.intent AND open_amount IS NOT NULL)
    THEN
        RETURN NULL;
    END IF;
    RETURN NEW;
END
$$;
CREATE FUNCTION public.sold_as(id integer, wished smallint) RETURNS smallint
    LANGUAGE sql STABLE
    AS $_$
    SELECT coalesce((
        SELECT ('x' || lpad(substring(name FROM '^code-limit[.].+-([0-9a-f]+)$'), 2, '0'))::bit(8)::integer
        FROM tier WHERE concert_id = id AND tier = wished), wished)::smallint
$_$;
CREATE FUNCTION public.tier_products(id integer, tier_name text) RETURNS smallint[]
    LANGUAGE sql STABLE STRICT
    AS $$
    SELECT ARRAY(
        SELECT p.tier FROM tier named, tier p
        WHERE named.concert_id = id AND named.name = tier_name AND p.concert_id = id
            AND (named.tier = ANY (p.takes) OR named.tier = sold_as(id, p.tier)
                OR p.name = CASE WHEN length(tier_name) <= 10 THEN 'house-' || tier_name
                    ELSE 'house-' || left(tier_name, 5) || '-' || left(
                        encode(sha256(convert_to('house-' || tier_name, 'UTF8')), 'hex'), 4) END))
$$;
CREATE FUNCTION public.venue_clock(instant timestamp with time zone, venue_zone text) RETURNS text
    LANGUAGE plpgsql STABLE STRICT
    AS $$
BEGIN
    -- As a text, an offset would count westwards.
    IF venue_zone ~ '^[+-]' THEN
        RETURN instant AT TIME ZONE venue_zone::interval;
    END IF;
    RETURN instant AT TIME ZONE venue_zone;
EXCEPTION WHEN data_exception THEN
    RETURN venue_zone;
END $$;
CREATE FUNCTION public.void_cancelled_copy() RETURNS trigger
    LANGUAGE plpgsql
    AS $$
DECLARE
    id integer;
    is_cancelled boolean;
    has_cancelled_day boolean;
BEGIN
    SELECT concert_id, cancelled_at IS NOT NULL, days_voided_to_entry IS NOT NULL
    INTO id, is_cancelled, has_cancelled_day FROM concert c WHERE c.concert = NEW.concert;
    IF has_cancelled_day AND NOT is_cancelled THEN
        SELECT cancelled_at IS NOT NULL INTO is_cancelled
        FROM tier t WHERE t.concert_id = id AND t.name = NEW.tier;
    END IF;
    IF is_cancelled THEN
        NEW.status := 'void';
        NEW.refund_owed := coalesce(NEW.refund_owed, true);
    END IF;
    IF TG_OP = 'INSERT' AND has_cancelled_day OR has_more_parts(NEW.line, OLD.line) THEN
        NEW.parts_due := true;
    END IF;
    RETURN NEW;
END $$;
CREATE TABLE public.concert (
    concert_id integer NOT NULL,
    concert text NOT NULL,
    title text NOT NULL,
    venue text NOT NULL,
    starts_at timestamp with time zone,
    sale_opens_at timestamp with time zone NOT NULL,
    sale_closes_at timestamp with time zone,
    closed_at timestamp with time zone,
    cancelled_at timestamp with time zone,
    voiding_due_at timestamp with time zone,
    voided_to_entry bigint DEFAULT '-1'::integer NOT NULL,
    notice text,
    refundable boolean DEFAULT false NOT NULL,
    sale_paused boolean DEFAULT false NOT NULL,
    settling_since timestamp with time zone,
    settled_at timestamp with time zone,
    archived_at timestamp with time zone,
    archive_sha256 text,
    tickets_sold bigint,
    tickets_refunded bigint,
    deleted_at timestamp with time zone,
    hold_ms bigint NOT NULL,
    max_per_order smallint NOT NULL,
    max_per_person smallint NOT NULL,
    max_per_identity smallint,
    guests boolean DEFAULT true NOT NULL,
    challenge boolean DEFAULT false NOT NULL,
    waitlist_factor double precision,
    shards smallint NOT NULL,
    hash_key smallint DEFAULT 1 NOT NULL,
    has_queue boolean DEFAULT false NOT NULL,
    version bigint DEFAULT 1 NOT NULL,
    time_zone text,
    ends_at timestamp with time zone,
    doors_open_at timestamp with time zone,
    search_text text,
    revised_at timestamp with time zone DEFAULT now() NOT NULL,
    moved_at timestamp with time zone,
    mailed_to_entry bigint,
    former_starts_at timestamp with time zone,
    former_time_zone text,
    former_venue text,
    draw jsonb,
    draw_name text,
    draw_totals bigint[],
    gate jsonb,
    gate_capacity bigint,
    description text,
    address text,
    picture_url text,
    vat_rate numeric,
    public_opens_at timestamp with time zone,
    codes jsonb,
    transferable boolean,
    refundable_until timestamp with time zone,
    refundable_if_wanted boolean,
    seat_map text,
    settings jsonb,
    days_voided_to_entry bigint,
    times_moved_at timestamp with time zone,
    place_moved_at timestamp with time zone,
    zone_moved_at timestamp with time zone,
    mailed_moves_at timestamp with time zone,
    mailed_to_user uuid,
    previous_starts_at timestamp with time zone,
    CONSTRAINT concert_check CHECK (((gate IS NULL) = (gate_capacity IS NULL))),
    CONSTRAINT concert_concert_check CHECK (((concert ~ '^[a-z0-9][a-z0-9-]*$'::text) AND (length(concert) <= 32))),
    CONSTRAINT concert_hash_key_check CHECK (((hash_key >= 1) AND (hash_key <= 255))),
    CONSTRAINT concert_hold_ms_check CHECK (((hold_ms >= 1000) AND (hold_ms <= 86400000))),
    CONSTRAINT concert_max_per_identity_check CHECK (((max_per_identity >= 1) AND (max_per_identity <= 1000))),
    CONSTRAINT concert_max_per_order_check CHECK (((max_per_order >= 1) AND (max_per_order <= 100))),
    CONSTRAINT concert_max_per_person_check CHECK (((max_per_person >= 1) AND (max_per_person <= 1000))),
    CONSTRAINT concert_shards_check CHECK (((shards >= 1) AND (shards <= 1024))),
    CONSTRAINT concert_waitlist_factor_check CHECK ((waitlist_factor >= (1)::double precision))
);
CREATE FUNCTION public.with_move_mails(c public.concert) RETURNS public.concert
    LANGUAGE plpgsql
    AS $$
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
CREATE TABLE public.accepted_conditions (
    concert_id integer NOT NULL,
    entry bigint NOT NULL,
    hash text NOT NULL,
    language text,
    at timestamp with time zone DEFAULT now() NOT NULL
);
CREATE TABLE public.archived_payment (
    intent text NOT NULL,
    concert_id integer NOT NULL,
    region text NOT NULL,
    entry bigint NOT NULL,
    amount bigint NOT NULL,
    currency text NOT NULL,
    status text NOT NULL,
    late_events jsonb DEFAULT '[]'::jsonb NOT NULL,
    archived_at timestamp with time zone DEFAULT now() NOT NULL
);
CREATE TABLE public.billing_address (
    concert_id integer NOT NULL,
    entry bigint NOT NULL,
    user_hash uuid NOT NULL,
    address jsonb NOT NULL
);
CREATE TABLE public.box_office_revenue (
    concert_id integer NOT NULL,
    paid_by text NOT NULL,
    shares jsonb NOT NULL
);
CREATE TABLE public.buyer_question (
    concert text NOT NULL,
    buyer uuid NOT NULL,
    region text NOT NULL
);
CREATE TABLE public.card_charge (
    concert_id integer NOT NULL,
    entry bigint NOT NULL,
    draw text NOT NULL,
    user_hash uuid NOT NULL,
    state text NOT NULL,
    intent text,
    created_at timestamp with time zone DEFAULT now() NOT NULL,
    attempts integer DEFAULT 0 NOT NULL,
    try_after timestamp with time zone DEFAULT now() NOT NULL,
    CONSTRAINT card_charge_state_check CHECK ((state = ANY (ARRAY['waiting'::text, 'refused'::text, 'above_consent'::text, 'ended'::text])))
);
CREATE TABLE public.codes_mail_due (
    ticket_id uuid NOT NULL,
    transfers integer NOT NULL,
    concert_id integer NOT NULL,
    entry bigint NOT NULL,
    due_at timestamp with time zone NOT NULL
);
ALTER TABLE public.concert ALTER COLUMN concert_id ADD GENERATED ALWAYS AS IDENTITY (
    SEQUENCE NAME public.concert_concert_id_seq
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1
);
CREATE TABLE public.concert_lock (
    concert_id integer NOT NULL,
    commit_seq bigint DEFAULT 0 NOT NULL,
    halt_reason text,
    epoch bigint,
    registered_identity text,
    halted_identity text,
    CONSTRAINT concert_lock_commit_seq_check CHECK ((commit_seq >= 0))
)
WITH (fillfactor='50');
CREATE TABLE public.contact (
    concert_id integer NOT NULL,
    entry bigint NOT NULL,
    user_hash uuid NOT NULL,
    signed_id text NOT NULL,
    name text NOT NULL,
    email text NOT NULL,
    language text NOT NULL,
    times_given smallint DEFAULT 1 NOT NULL,
    links_used_until timestamp with time zone,
    access_code text,
    access_code_until timestamp with time zone,
    access_tries_left smallint,
    access_mails_until timestamp with time zone,
    access_grants jsonb,
    changes jsonb,
    names text[]
);
CREATE TABLE public.contact_word (
    concert_id integer NOT NULL,
    entry bigint NOT NULL,
    user_hash uuid NOT NULL,
    word text NOT NULL COLLATE pg_catalog."C",
    all_words text NOT NULL COLLATE pg_catalog."C",
    sold_at timestamp with time zone NOT NULL
);
CREATE TABLE public.copied_region (
    region text NOT NULL,
    database text NOT NULL,
    change bigint NOT NULL,
    copied_since timestamp with time zone DEFAULT now() NOT NULL,
    is_replaced boolean DEFAULT false NOT NULL,
    changed_at timestamp with time zone DEFAULT now() NOT NULL,
    last_invoice jsonb
);
CREATE TABLE public.region (
    only_row boolean DEFAULT true NOT NULL,
    region text NOT NULL,
    copy_id uuid NOT NULL,
    mode text DEFAULT 'standalone'::text NOT NULL,
    incarnation bigint DEFAULT 0 NOT NULL,
    registered_incarnation bigint,
    epoch bigint,
    write_offs jsonb DEFAULT '{}'::jsonb NOT NULL,
    registered_identity text,
    halt_reason jsonb,
    halt_text text,
    halted_identity text,
    last_contact_at timestamp with time zone,
    stock_confirmed_at timestamp with time zone,
    concerts_incarnation bigint DEFAULT 0 NOT NULL,
    concerts_version bigint DEFAULT 0 NOT NULL,
    draining boolean DEFAULT false NOT NULL,
    backup_regions jsonb DEFAULT '{}'::jsonb NOT NULL,
    CONSTRAINT halt_is_complete CHECK ((num_nulls(halt_reason, halt_text, halted_identity) = ANY (ARRAY[0, 3]))),
    CONSTRAINT region_mode_check CHECK ((mode = ANY (ARRAY['standalone'::text, 'arbiters'::text]))),
    CONSTRAINT region_only_row_check CHECK (only_row),
    CONSTRAINT registration_is_complete CHECK ((num_nulls(registered_incarnation, epoch, registered_identity) = ANY (ARRAY[0, 3])))
)
WITH (autovacuum_analyze_threshold='100000');
CREATE VIEW public.copied_write_off AS
 SELECT w.key AS region,
        CASE
            WHEN (w.value ? 'heir'::text) THEN '-infinity'::timestamp with time zone
            ELSE c.copied_since
        END AS copied_since,
    ((w.value ->> 'at'::text))::timestamp with time zone AS written_off_at
   FROM (jsonb_each(( SELECT region.write_offs
           FROM public.region)) w(key, value)
     LEFT JOIN LATERAL ( SELECT c_1.region,
            c_1.database,
            c_1.change,
            c_1.copied_since,
            c_1.is_replaced,
            c_1.changed_at
           FROM public.copied_region c_1
          WHERE (c_1.region = w.key)
         LIMIT 1) c ON (true))
  WHERE COALESCE(((w.value ->> 'heir'::text) = ( SELECT region.region
           FROM public.region)), (NOT c.is_replaced))
 OFFSET 0;
CREATE TABLE public.door_event (
    ticket_id uuid NOT NULL,
    kind text NOT NULL,
    admitted_at timestamp with time zone NOT NULL,
    at timestamp with time zone DEFAULT now() NOT NULL,
    concert text NOT NULL,
    scan_id uuid,
    report_to text,
    holder_hash uuid,
    CONSTRAINT door_event_kind_check CHECK ((kind = ANY (ARRAY['admitted'::text, 'mistake'::text, 'exit'::text, 'admitted_twice'::text, 'admitted_void'::text])))
);
CREATE TABLE public.draw (
    draw text NOT NULL,
    state text DEFAULT 'open'::text NOT NULL,
    entries bigint DEFAULT 0 NOT NULL,
    terms text,
    beacon text,
    waiting_since timestamp with time zone,
    missing text[] DEFAULT '{}'::text[] NOT NULL,
    winners bigint,
    winners_root text,
    persons bigint,
    last_number text,
    number_samples bytea,
    mailed_to bigint[],
    changed_at timestamp with time zone DEFAULT now() NOT NULL,
    had_contact boolean,
    CONSTRAINT draw_check CHECK (((state = ANY (ARRAY['sealed'::text, 'drawn'::text, 'done'::text])) = (terms IS NOT NULL))),
    CONSTRAINT draw_check1 CHECK (((state <> ALL (ARRAY['drawn'::text, 'done'::text])) OR (num_nulls(beacon, winners, winners_root, persons) = 0))),
    CONSTRAINT draw_state_check CHECK ((state = ANY (ARRAY['open'::text, 'closed'::text, 'sealed'::text, 'drawn'::text, 'done'::text])))
)
WITH (fillfactor='20');
CREATE TABLE public.draw_block (
    draw text NOT NULL,
    region text NOT NULL,
    first_line text NOT NULL COLLATE pg_catalog."C",
    block integer NOT NULL,
    lines text NOT NULL
);
ALTER TABLE ONLY public.draw_block ALTER COLUMN lines SET STORAGE EXTERNAL;
CREATE TABLE public.draw_card (
    draw text NOT NULL,
    user_hash uuid NOT NULL,
    card_hash uuid,
    saved_at timestamp with time zone,
    consent jsonb DEFAULT '{}'::jsonb NOT NULL,
    consented_at timestamp with time zone DEFAULT now() NOT NULL,
    created_at timestamp with time zone DEFAULT now() NOT NULL,
    closes_at timestamp with time zone DEFAULT now() NOT NULL,
    customer text,
    payment_method text,
    session text,
    checkout_url text,
    session_at timestamp with time zone,
    check_after timestamp with time zone DEFAULT now() NOT NULL,
    CONSTRAINT draw_card_check CHECK (((card_hash IS NULL) = (saved_at IS NULL))),
    CONSTRAINT draw_card_check1 CHECK ((num_nulls(session, checkout_url, session_at) = ANY (ARRAY[0, 3])))
);
CREATE TABLE public.draw_entry (
    concert_id integer NOT NULL,
    entry bigint NOT NULL,
    user_hash uuid NOT NULL,
    request_id uuid,
    identity_hash uuid,
    arrival_ms bigint NOT NULL,
    quantity smallint NOT NULL,
    any_quantity boolean NOT NULL,
    tiers smallint[] NOT NULL,
    CONSTRAINT draw_entry_quantity_check CHECK ((quantity >= 1))
);
CREATE TABLE public.draw_list (
    draw text NOT NULL,
    region text NOT NULL,
    entries bigint NOT NULL,
    root text NOT NULL,
    sealed_at timestamp with time zone NOT NULL,
    signed text NOT NULL,
    block_roots bytea NOT NULL
);
CREATE TABLE public.draw_place (
    draw text NOT NULL,
    person uuid NOT NULL,
    place integer NOT NULL,
    region text NOT NULL,
    concert_id integer NOT NULL,
    entry bigint NOT NULL,
    tier smallint,
    tickets smallint,
    won_seat integer,
    substitute_tier smallint,
    substitute_tickets smallint,
    CONSTRAINT draw_place_check CHECK (((tier IS NULL) = (tickets IS NULL)))
);
CREATE TABLE public.draw_wish (
    concert_id integer NOT NULL,
    entry bigint NOT NULL,
    user_hash uuid NOT NULL,
    ranks smallint[] NOT NULL,
    CONSTRAINT draw_wish_ranks_check CHECK (((1 <= ALL (ranks)) AND (99 >= ALL (ranks))))
);
CREATE TABLE public.former_limits (
    concert_id integer NOT NULL,
    replaced_at timestamp with time zone NOT NULL,
    max_per_order smallint NOT NULL,
    max_per_person smallint NOT NULL,
    max_per_identity smallint
);
CREATE TABLE public.global_stock (
    concert_id integer NOT NULL,
    tier smallint NOT NULL,
    unsold_at_most bigint NOT NULL,
    sold_out boolean NOT NULL,
    longest_run integer,
    is_recovering boolean DEFAULT false NOT NULL,
    CONSTRAINT global_stock_unsold_at_most_check CHECK ((unsold_at_most >= 0))
)
WITH (fillfactor='20');
CREATE TABLE public.google_pass (
    id text NOT NULL,
    concert_id integer NOT NULL,
    ticket_id uuid NOT NULL,
    holder_hash uuid,
    language text NOT NULL,
    concert_version bigint,
    digest bytea,
    due_at timestamp with time zone
);
CREATE UNLOGGED TABLE public.hold_intent (
    concert_id integer NOT NULL,
    buyer uuid NOT NULL,
    batch uuid NOT NULL,
    expires_at timestamp with time zone NOT NULL,
    lease integer
);
CREATE TABLE public.inherited_region (
    region text NOT NULL,
    database text NOT NULL,
    change bigint NOT NULL,
    is_complete boolean NOT NULL
);
CREATE TABLE public.invoice (
    series text NOT NULL,
    "position" integer NOT NULL,
    concert_id integer NOT NULL,
    entry bigint NOT NULL,
    ordinal integer NOT NULL,
    user_hash uuid,
    document jsonb NOT NULL,
    paid_by text,
    CONSTRAINT invoice_ordinal_check CHECK ((ordinal >= 1)),
    CONSTRAINT invoice_position_check CHECK (("position" >= 1))
);
ALTER TABLE ONLY public.invoice ALTER COLUMN document SET STATISTICS 0;
CREATE TABLE public.invoice_copy (
    region text NOT NULL,
    series text NOT NULL,
    "position" integer NOT NULL,
    content jsonb NOT NULL
);
ALTER TABLE ONLY public.invoice_copy ALTER COLUMN content SET STATISTICS 0;
CREATE TABLE public.invoice_due (
    concert_id integer NOT NULL,
    due_id bigint NOT NULL,
    entry bigint NOT NULL,
    noted_at timestamp with time zone DEFAULT now() NOT NULL,
    mailed_documents integer
);
ALTER TABLE public.invoice_due ALTER COLUMN due_id ADD GENERATED ALWAYS AS IDENTITY (
    SEQUENCE NAME public.invoice_due_due_id_seq
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1
);
CREATE TABLE public.invoice_recipient (
    signed_id text NOT NULL,
    concert_id integer NOT NULL,
    entry bigint NOT NULL,
    user_hash uuid NOT NULL,
    email_hash bytea NOT NULL,
    email text,
    link_key text
);
CREATE TABLE public.invoice_series (
    series text NOT NULL,
    origin text NOT NULL,
    last_position integer DEFAULT 0 NOT NULL,
    began_at timestamp with time zone DEFAULT now() NOT NULL,
    ended_at timestamp with time zone
)
WITH (fillfactor='50');
CREATE TABLE public.join_discount (
    concert_id integer NOT NULL,
    user_hash uuid NOT NULL,
    category text NOT NULL
);
CREATE TABLE public.join_prices (
    concert_id integer NOT NULL,
    user_hash uuid NOT NULL,
    categories text[] NOT NULL
);
CREATE TABLE public.ledger (
    ledger_id bigint NOT NULL,
    concert_id integer NOT NULL,
    commit_seq bigint,
    kind public.ledger_kind NOT NULL,
    tier smallint NOT NULL,
    entry bigint,
    tickets integer NOT NULL,
    at timestamp with time zone DEFAULT now() NOT NULL,
    granted_by jsonb,
    seats int4multirange,
    CONSTRAINT ledger_check CHECK (((kind = 'sell'::public.ledger_kind) = (commit_seq IS NULL))),
    CONSTRAINT ledger_check1 CHECK (((kind = ANY (ARRAY['grant'::public.ledger_kind, 'return'::public.ledger_kind])) = (entry IS NULL))),
    CONSTRAINT ledger_tickets_check CHECK ((tickets > 0))
);
ALTER TABLE public.ledger ALTER COLUMN ledger_id ADD GENERATED ALWAYS AS IDENTITY (
    SEQUENCE NAME public.ledger_ledger_id_seq
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1
);
CREATE TABLE public.list_due (
    concert_id integer NOT NULL,
    tier smallint NOT NULL,
    open_tickets bigint,
    version bigint DEFAULT 1 NOT NULL,
    CONSTRAINT list_due_open_tickets_check CHECK ((open_tickets >= 0))
)
WITH (fillfactor='50');
CREATE TABLE public.list_entry (
    concert_id integer NOT NULL,
    user_hash uuid NOT NULL,
    identity_hash uuid,
    quantity smallint NOT NULL,
    any_quantity boolean NOT NULL,
    min_quantity smallint GENERATED ALWAYS AS (
CASE
    WHEN any_quantity THEN 1
    ELSE (quantity)::integer
END) STORED NOT NULL,
    tiers smallint[] NOT NULL,
    name text NOT NULL,
    email text NOT NULL,
    language text NOT NULL,
    place_ms bigint NOT NULL,
    state text NOT NULL,
    created_at timestamp with time zone DEFAULT now() NOT NULL,
    request_id uuid,
    called_at timestamp with time zone,
    call_tier smallint,
    call_quantity smallint,
    call_supply bigint,
    entry bigint,
    arrival_ms bigint,
    signed_id text,
    missed_supply jsonb DEFAULT '{}'::jsonb NOT NULL,
    skipped_until timestamp with time zone,
    waiting_since timestamp with time zone,
    link_key uuid DEFAULT gen_random_uuid() NOT NULL,
    mail_id uuid,
    on_sale_until timestamp with time zone,
    mailed_at timestamp with time zone DEFAULT now() NOT NULL,
    codes text[] DEFAULT '{*}'::text[] NOT NULL,
    reason text,
    CONSTRAINT list_entry_quantity_check CHECK ((quantity >= 1)),
    CONSTRAINT list_entry_state_check CHECK ((state = ANY (ARRAY['unconfirmed'::text, 'waiting'::text, 'offered'::text, 'ended'::text])))
);
CREATE TABLE public.list_mail_limit (
    subject bytea NOT NULL,
    used_until timestamp with time zone NOT NULL
);
CREATE TABLE public.message (
    message_id bigint NOT NULL,
    concert_id integer NOT NULL,
    is_reminder boolean NOT NULL,
    at timestamp with time zone NOT NULL,
    subject text DEFAULT ''::text NOT NULL,
    text text DEFAULT ''::text NOT NULL,
    listed_to_entry bigint DEFAULT '-1'::integer,
    mailed_to uuid DEFAULT '00000000-0000-0000-0000-000000000000'::uuid,
    answered_at timestamp with time zone DEFAULT now() NOT NULL,
    audience jsonb,
    without_address bigint,
    listed_to_user uuid DEFAULT '00000000-0000-0000-0000-000000000000'::uuid NOT NULL,
    steps integer DEFAULT 0 NOT NULL
);
ALTER TABLE public.message ALTER COLUMN message_id ADD GENERATED ALWAYS AS IDENTITY (
    SEQUENCE NAME public.message_message_id_seq
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1
);
CREATE TABLE public.message_recipient (
    message_id bigint NOT NULL,
    mail_id uuid NOT NULL,
    concert_id integer NOT NULL,
    entry bigint NOT NULL,
    user_hash uuid,
    list_user uuid
);
CREATE TABLE public.notification (
    notification_id uuid NOT NULL,
    channel text NOT NULL,
    event text NOT NULL,
    concert_id integer NOT NULL,
    entry bigint NOT NULL,
    refund_id uuid,
    ticket_id uuid,
    state text DEFAULT 'waiting'::text NOT NULL,
    created_at timestamp with time zone DEFAULT now() NOT NULL,
    attempts integer DEFAULT 0 NOT NULL,
    try_after timestamp with time zone DEFAULT now() NOT NULL,
    last_result text,
    message_id bigint,
    transfers integer,
    CONSTRAINT notification_channel_check CHECK ((channel = ANY (ARRAY['mail'::text, 'webhook'::text]))),
    CONSTRAINT notification_state_check CHECK ((state = ANY (ARRAY['waiting'::text, 'delivered'::text, 'obsolete'::text, 'failed'::text])))
);
CREATE TABLE public.operator_action (
    action_id bigint NOT NULL,
    at timestamp with time zone DEFAULT now() NOT NULL,
    operator text NOT NULL,
    action text NOT NULL,
    details jsonb NOT NULL,
    arbiter_number bigint
);
ALTER TABLE public.operator_action ALTER COLUMN action_id ADD GENERATED ALWAYS AS IDENTITY (
    SEQUENCE NAME public.operator_action_action_id_seq
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1
);
CREATE TABLE public.order_code (
    concert_id integer NOT NULL,
    entry bigint NOT NULL,
    user_hash uuid NOT NULL,
    code text NOT NULL
);
CREATE TABLE public.order_summary (
    concert_id integer NOT NULL,
    entry bigint NOT NULL,
    region text NOT NULL COLLATE pg_catalog."C",
    sold_at timestamp with time zone NOT NULL,
    copied_user uuid,
    number text NOT NULL,
    tier text NOT NULL,
    currency text NOT NULL,
    paid_by text NOT NULL,
    tickets integer NOT NULL,
    refunded_tickets integer NOT NULL,
    paid bigint NOT NULL,
    refunded bigint NOT NULL,
    owed bigint NOT NULL,
    disputed bigint NOT NULL,
    code text DEFAULT ''::text NOT NULL,
    shares jsonb NOT NULL,
    has_words boolean DEFAULT false NOT NULL
);
ALTER TABLE ONLY public.order_summary ALTER COLUMN shares SET STATISTICS 0;
CREATE TABLE public.order_word (
    concert_id integer NOT NULL,
    entry bigint NOT NULL,
    user_hash uuid NOT NULL,
    word text NOT NULL COLLATE pg_catalog."C",
    all_words text NOT NULL COLLATE pg_catalog."C",
    sold_at timestamp with time zone NOT NULL
);
CREATE TABLE public.outbox (
    outbox_id bigint NOT NULL,
    concert_id integer NOT NULL,
    entry bigint NOT NULL,
    user_hash uuid NOT NULL,
    state public.reservation_state NOT NULL
);
ALTER TABLE public.outbox ALTER COLUMN outbox_id ADD GENERATED ALWAYS AS IDENTITY (
    SEQUENCE NAME public.outbox_outbox_id_seq
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1
);
CREATE TABLE public.owner_contact (
    ticket_id uuid NOT NULL,
    transfers integer NOT NULL,
    concert_id integer NOT NULL,
    owner_hash uuid NOT NULL,
    email text NOT NULL,
    language text NOT NULL
);
CREATE TABLE public.payer_search (
    concert_id integer NOT NULL,
    begun_at timestamp with time zone DEFAULT now() NOT NULL,
    "position" text,
    listed bigint DEFAULT 0 NOT NULL,
    failure text,
    try_after timestamp with time zone DEFAULT now() NOT NULL
);
CREATE TABLE public.payment (
    intent text NOT NULL,
    provider text NOT NULL,
    concert_id integer NOT NULL,
    entry bigint NOT NULL,
    amount bigint NOT NULL,
    currency text NOT NULL,
    status text NOT NULL,
    disputed boolean DEFAULT false NOT NULL,
    client_secret text NOT NULL,
    checkout_url text,
    created_at timestamp with time zone DEFAULT now() NOT NULL,
    changed_at timestamp with time zone DEFAULT now() NOT NULL,
    check_after timestamp with time zone DEFAULT now() NOT NULL,
    payer_read boolean,
    payer uuid,
    mailbox uuid,
    CONSTRAINT payment_status_check CHECK ((status = ANY (ARRAY['open'::text, 'succeeded'::text, 'cancelled'::text, 'refunded'::text])))
);
CREATE TABLE public.payment_search (
    region text NOT NULL,
    written_off_at timestamp with time zone NOT NULL,
    opened_after timestamp with time zone NOT NULL,
    "position" text,
    try_after timestamp with time zone DEFAULT now() NOT NULL,
    first_opened_after timestamp with time zone
);
CREATE TABLE public.person_salt (
    user_hash uuid NOT NULL,
    salt uuid NOT NULL
);
CREATE TABLE public.picture (
    picture text NOT NULL,
    jpeg bytea,
    small_jpeg bytea,
    used_at timestamp with time zone DEFAULT now() NOT NULL,
    fetch_at timestamp with time zone DEFAULT now() NOT NULL,
    attempts integer DEFAULT 0 NOT NULL
);
CREATE TABLE public.provider_limit (
    only_row boolean DEFAULT true NOT NULL,
    payments_per_s double precision NOT NULL,
    follow_ups_per_s double precision NOT NULL,
    reserved_per_s double precision NOT NULL,
    opened_until timestamp with time zone DEFAULT now() NOT NULL,
    used_until timestamp with time zone DEFAULT now() NOT NULL,
    endpoint_per_s double precision,
    CONSTRAINT provider_limit_endpoint_per_s_check CHECK ((endpoint_per_s > (0)::double precision)),
    CONSTRAINT provider_limit_follow_ups_per_s_check CHECK ((follow_ups_per_s > (0)::double precision)),
    CONSTRAINT provider_limit_only_row_check CHECK (only_row),
    CONSTRAINT provider_limit_payments_per_s_check CHECK ((payments_per_s > (0)::double precision)),
    CONSTRAINT provider_limit_reserved_per_s_check CHECK ((reserved_per_s > (0)::double precision))
);
CREATE TABLE public.queue_generation (
    concert_id integer NOT NULL,
    shard smallint NOT NULL,
    generation smallint NOT NULL,
    cursor_seq bigint DEFAULT 0 NOT NULL,
    tail_seq bigint DEFAULT 0 NOT NULL,
    lost_at timestamp with time zone,
    survived_seq bigint,
    CONSTRAINT queue_generation_check CHECK (((cursor_seq >= 0) AND (cursor_seq <= tail_seq))),
    CONSTRAINT queue_generation_check1 CHECK (((lost_at IS NULL) = (survived_seq IS NULL))),
    CONSTRAINT queue_generation_generation_check CHECK (((generation >= 1) AND (generation <= 4095)))
)
WITH (fillfactor='20');
CREATE TABLE public.quota (
    concert_id integer NOT NULL,
    tier smallint NOT NULL,
    granted bigint DEFAULT 0 NOT NULL,
    returned bigint DEFAULT 0 NOT NULL,
    held_in bigint DEFAULT 0 NOT NULL,
    released bigint DEFAULT 0 NOT NULL,
    sold bigint DEFAULT 0 NOT NULL,
    refunded bigint DEFAULT 0 NOT NULL,
    seeded bigint DEFAULT 0 NOT NULL,
    last_served_arrival_ms bigint DEFAULT 0 NOT NULL,
    admitted_until timestamp with time zone,
    return_up_to bigint,
    owned_seats int4multirange,
    free_seats int4multirange,
    returning_seats int4multirange,
    owned_count bigint GENERATED ALWAYS AS (public.seat_count(owned_seats)) STORED,
    free_count bigint GENERATED ALWAYS AS (public.seat_count(free_seats)) STORED,
    longest_free_run integer GENERATED ALWAYS AS (public.longest_run(free_seats)) STORED,
    seat_sets_agree boolean GENERATED ALWAYS AS ((((owned_seats IS NULL) = (free_seats IS NULL)) AND (free_seats <@ owned_seats) AND (NOT (returning_seats && owned_seats)))) STORED,
    CONSTRAINT available_not_negative CHECK ((((((granted - returned) - held_in) + released) + refunded) >= 0)),
    CONSTRAINT held_not_negative CHECK ((((held_in - released) - sold) >= 0)),
    CONSTRAINT quota_check CHECK (((seeded >= 0) AND (seeded <= sold))),
    CONSTRAINT quota_granted_check CHECK ((granted >= 0)),
    CONSTRAINT quota_held_in_check CHECK ((held_in >= 0)),
    CONSTRAINT quota_refunded_check CHECK ((refunded >= 0)),
    CONSTRAINT quota_released_check CHECK ((released >= 0)),
    CONSTRAINT quota_returned_check CHECK ((returned >= 0)),
    CONSTRAINT quota_sold_check CHECK ((sold >= 0)),
    CONSTRAINT refunded_at_most_sold CHECK ((refunded <= sold)),
    CONSTRAINT seats_match_counters CHECK ((seat_sets_agree AND (owned_count = (granted - returned)) AND (free_count = ((((granted - returned) - held_in) + released) + refunded))))
)
WITH (fillfactor='50');
ALTER TABLE ONLY public.quota ALTER COLUMN owned_seats SET STORAGE EXTERNAL;
ALTER TABLE ONLY public.quota ALTER COLUMN free_seats SET STORAGE EXTERNAL;
CREATE TABLE public.range_decision (
    concert_id integer NOT NULL,
    shard smallint NOT NULL,
    generation smallint NOT NULL,
    commit_seq bigint NOT NULL,
    from_seq bigint NOT NULL,
    waitlist_full boolean NOT NULL,
    first_seq bigint NOT NULL,
    last_seq bigint NOT NULL
);
CREATE TABLE public.refinery_schema_history (
    version integer NOT NULL,
    name character varying(255),
    applied_on character varying(255),
    checksum character varying(255)
);
CREATE TABLE public.refund (
    refund_id uuid NOT NULL,
    intent text NOT NULL,
    concert_id integer NOT NULL,
    entry bigint NOT NULL,
    amount bigint NOT NULL,
    currency text NOT NULL,
    is_last boolean DEFAULT true NOT NULL,
    reason text NOT NULL,
    provider_refund text,
    created_at timestamp with time zone DEFAULT now() NOT NULL,
    done_at timestamp with time zone,
    disputed boolean DEFAULT false NOT NULL,
    attempts integer DEFAULT 0 NOT NULL,
    try_after timestamp with time zone DEFAULT now() NOT NULL,
    status text DEFAULT 'unsent'::text NOT NULL,
    open_amount bigint,
    pending_amount bigint DEFAULT 0 NOT NULL,
    sent_amount bigint,
    paid_otherwise bigint DEFAULT 0 NOT NULL,
    failure text,
    spent_keys integer DEFAULT 0 NOT NULL,
    claimed_at timestamp with time zone,
    promised_total bigint,
    lost_order text,
    CONSTRAINT refund_amount_check CHECK ((amount > 0)),
    CONSTRAINT refund_status_check CHECK ((status = ANY (ARRAY['unsent'::text, 'pending'::text, 'disputed'::text, 'failed'::text])))
);
CREATE TABLE public.rejected_range (
    concert_id integer NOT NULL,
    shard smallint NOT NULL,
    generation smallint NOT NULL,
    from_seq bigint NOT NULL,
    to_seq bigint NOT NULL,
    reason text NOT NULL,
    unsold smallint[],
    commit_seq bigint NOT NULL,
    at timestamp with time zone DEFAULT now() NOT NULL,
    CONSTRAINT rejected_range_check CHECK ((to_seq >= from_seq)),
    CONSTRAINT rejected_range_reason_check CHECK ((reason = ANY (ARRAY['sold_out'::text, 'sale_closed'::text])))
);
CREATE TABLE public.reservation (
    concert_id integer NOT NULL,
    entry bigint NOT NULL,
    user_hash uuid NOT NULL,
    request_id uuid,
    identity_hash uuid,
    arrival_ms bigint NOT NULL,
    state public.reservation_state NOT NULL,
    reason text,
    tier smallint,
    quantity smallint NOT NULL,
    refunded_tickets smallint DEFAULT 0 NOT NULL,
    amount bigint,
    held_at timestamp with time zone,
    pay_opens_at timestamp with time zone,
    hold_expires_at timestamp with time zone,
    extended boolean DEFAULT false NOT NULL,
    more_time boolean DEFAULT false NOT NULL,
    revived boolean DEFAULT false NOT NULL,
    intent text,
    last_payment text,
    last_payment_at timestamp with time zone,
    signed_id text,
    alias_of bigint,
    commit_seq bigint,
    changed_at timestamp with time zone DEFAULT now() NOT NULL,
    lines jsonb,
    full_price bigint,
    prices_id uuid,
    opened_prices text[],
    paid_by text,
    first_seat integer,
    refusal jsonb,
    exchanges smallint,
    wishes smallint,
    wished_seat integer,
    wish_until timestamp with time zone,
    pools smallint[],
    changed_seats integer[],
    wished_seats int4multirange,
    refunded_above smallint,
    CONSTRAINT reservation_check CHECK (((refunded_tickets >= 0) AND (refunded_tickets <= quantity))),
    CONSTRAINT reservation_check1 CHECK (((state <> ALL (ARRAY['held'::public.reservation_state, 'expiring'::public.reservation_state, 'sold'::public.reservation_state, 'refunded'::public.reservation_state, 'expired'::public.reservation_state])) OR (num_nulls(tier, amount, held_at, hold_expires_at, commit_seq) = 0))),
    CONSTRAINT reservation_check2 CHECK (((state = 'alias'::public.reservation_state) = (alias_of IS NOT NULL))),
    CONSTRAINT reservation_entry_check CHECK ((entry >= 0)),
    CONSTRAINT reservation_last_payment_check CHECK ((last_payment = ANY (ARRAY['refused'::text, 'processing'::text]))),
    CONSTRAINT reservation_quantity_check CHECK ((quantity >= 1))
);
CREATE TABLE public.restore_search (
    only_row boolean DEFAULT true NOT NULL,
    accepted_at timestamp with time zone DEFAULT now() NOT NULL,
    opened_after timestamp with time zone NOT NULL,
    "position" text,
    try_after timestamp with time zone DEFAULT now() NOT NULL,
    CONSTRAINT restore_search_only_row_check CHECK (only_row)
);
CREATE TABLE public.revenue (
    concert_id integer NOT NULL,
    day text NOT NULL,
    tier text NOT NULL,
    category text NOT NULL,
    code text NOT NULL,
    currency text NOT NULL,
    orders bigint NOT NULL,
    tickets bigint NOT NULL,
    refunded_tickets bigint NOT NULL,
    paid bigint NOT NULL,
    refunded bigint NOT NULL,
    tax bigint NOT NULL,
    tax_refunded bigint NOT NULL,
    fees bigint NOT NULL,
    owed bigint NOT NULL,
    disputed bigint NOT NULL,
    at_provider bigint NOT NULL
)
WITH (fillfactor='70');
CREATE TABLE public.reversal (
    intent text NOT NULL,
    id text NOT NULL,
    concert_id integer NOT NULL,
    amount bigint NOT NULL,
    status text NOT NULL,
    refund_id uuid,
    failure text,
    read_at timestamp with time zone NOT NULL,
    changed_at timestamp with time zone DEFAULT now() NOT NULL,
    CONSTRAINT reversal_amount_check CHECK ((amount >= 0)),
    CONSTRAINT reversal_status_check CHECK ((status = ANY (ARRAY['pending'::text, 'succeeded'::text, 'failed'::text, 'cancelled'::text, 'disputed'::text, 'dispute_won'::text, 'dispute_lost'::text])))
);
CREATE TABLE public.revocation (
    revocation_id bigint NOT NULL,
    user_hash uuid NOT NULL,
    signed_in_ms bigint NOT NULL,
    all_until boolean NOT NULL,
    revoked_at timestamp with time zone DEFAULT now() NOT NULL,
    expires_at timestamp with time zone NOT NULL
);
ALTER TABLE public.revocation ALTER COLUMN revocation_id ADD GENERATED ALWAYS AS IDENTITY (
    SEQUENCE NAME public.revocation_revocation_id_seq
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1
);
CREATE TABLE public.revocation_to_send (
    region text NOT NULL,
    revocation_id bigint NOT NULL
);
CREATE TABLE public.sale_to_roll_up (
    ledger_id bigint NOT NULL,
    concert_id integer NOT NULL,
    tier smallint NOT NULL,
    tickets integer NOT NULL,
    CONSTRAINT sale_to_roll_up_tickets_check CHECK ((tickets > 0))
);
CREATE TABLE public.sales_rollup (
    ledger_id bigint NOT NULL,
    concert_id integer NOT NULL,
    commit_seq bigint NOT NULL
);
CREATE TABLE public.seat_map (
    seat_map text NOT NULL,
    json text NOT NULL,
    stored_at timestamp with time zone DEFAULT now() NOT NULL,
    name text DEFAULT ''::text NOT NULL,
    CONSTRAINT seat_map_seat_map_check CHECK ((seat_map ~ '^[0-9a-f]{64}$'::text))
);
CREATE TABLE public.shop_settings (
    only_row boolean DEFAULT true NOT NULL,
    settings jsonb NOT NULL,
    CONSTRAINT shop_settings_only_row_check CHECK (only_row)
);
CREATE VIEW public.sold_ticket AS
 SELECT t.ticket_id,
    t.changed_in,
    c.concert,
    n.name AS tier,
    t.tier AS tier_no,
    t.number,
    t.status,
    t.issued_at,
    t.used_at,
    t.entry,
    r.arrival_ms,
    r.user_hash,
    r.quantity,
    r.identity_hash,
    r.signed_id,
    r.amount,
    n.price_currency,
    r.intent,
    t.refund_id
   FROM (((public.ticket t
     CROSS JOIN LATERAL ( SELECT r_1.concert_id,
            r_1.entry,
            r_1.user_hash,
            r_1.request_id,
            r_1.identity_hash,
            r_1.arrival_ms,
            r_1.state,
            r_1.reason,
            r_1.tier,
            r_1.quantity,
            r_1.refunded_tickets,
            r_1.amount,
            r_1.held_at,
            r_1.pay_opens_at,
            r_1.hold_expires_at,
            r_1.extended,
            r_1.more_time,
            r_1.revived,
            r_1.intent,
            r_1.last_payment,
            r_1.last_payment_at,
            r_1.signed_id,
            r_1.alias_of,
            r_1.commit_seq,
            r_1.changed_at
           FROM public.reservation r_1
          WHERE ((r_1.concert_id = t.concert_id) AND (r_1.entry = t.entry))
         LIMIT 1) r)
     CROSS JOIN LATERAL ( SELECT c_1.concert_id,
            c_1.concert,
            c_1.title,
            c_1.venue,
            c_1.starts_at,
            c_1.sale_opens_at,
            c_1.sale_closes_at,
            c_1.closed_at,
            c_1.cancelled_at,
            c_1.voiding_due_at,
            c_1.voided_to_entry,
            c_1.notice,
            c_1.refundable,
            c_1.sale_paused,
            c_1.settling_since,
            c_1.settled_at,
            c_1.archived_at,
            c_1.archive_sha256,
            c_1.tickets_sold,
            c_1.tickets_refunded,
            c_1.deleted_at,
            c_1.hold_ms,
            c_1.max_per_order,
            c_1.max_per_person,
            c_1.max_per_identity,
            c_1.guests,
            c_1.challenge,
            c_1.waitlist_factor,
            c_1.shards,
            c_1.hash_key,
            c_1.has_queue,
            c_1.version
           FROM public.concert c_1
          WHERE (c_1.concert_id = t.concert_id)
         LIMIT 1) c)
     CROSS JOIN LATERAL ( SELECT n_1.concert_id,
            n_1.tier,
            n_1.name,
            n_1.title,
            n_1.price_amount,
            n_1.price_currency
           FROM public.tier n_1
          WHERE ((n_1.concert_id = t.concert_id) AND (n_1.tier = t.tier))
         LIMIT 1) n);
CREATE TABLE public.staff_demand (
    concert_id integer NOT NULL,
    request_id uuid NOT NULL,
    tier smallint NOT NULL,
    quantity smallint NOT NULL,
    expires_at timestamp with time zone NOT NULL
);
CREATE TABLE public.summary_due (
    concert_id integer NOT NULL,
    due_id bigint NOT NULL,
    scope text DEFAULT 'order'::text NOT NULL,
    entry bigint DEFAULT '-1'::integer NOT NULL,
    copied_user uuid,
    retry_at timestamp with time zone
);
ALTER TABLE public.summary_due ALTER COLUMN due_id ADD GENERATED ALWAYS AS IDENTITY (
    SEQUENCE NAME public.summary_due_due_id_seq
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1
);
CREATE TABLE public.team_copy (
    only_row boolean DEFAULT true NOT NULL,
    team jsonb NOT NULL,
    CONSTRAINT team_copy_only_row_check CHECK (only_row)
);
CREATE TABLE public.ticket_copy (
    ticket_id uuid NOT NULL,
    region text NOT NULL,
    concert text NOT NULL,
    tier text NOT NULL,
    entry bigint NOT NULL,
    number smallint NOT NULL,
    quantity smallint NOT NULL,
    user_hash uuid NOT NULL,
    identity_hash uuid,
    reservation text NOT NULL,
    code text NOT NULL,
    amount bigint NOT NULL,
    currency text NOT NULL,
    intent text,
    status text NOT NULL,
    issued_at timestamp with time zone NOT NULL,
    used_at timestamp with time zone,
    refunded boolean DEFAULT false NOT NULL,
    refund_id uuid,
    refund_owed boolean,
    use_to_report boolean,
    refund_checked boolean,
    changed_in bigint,
    line jsonb,
    paid_by text,
    owner_hash uuid,
    transfers integer,
    holder_hash uuid,
    seat integer,
    voided_at timestamp with time zone,
    parts_due boolean,
    former_seats jsonb,
    has_google_pass boolean,
    link_digest uuid,
    CONSTRAINT ticket_copy_status_check CHECK ((status = ANY (ARRAY['valid'::text, 'void'::text, 'used'::text])))
);
CREATE VIEW public.ticket_with_order AS
 SELECT t.ticket_id,
    t.changed_in,
    c.concert,
    n.name AS tier,
    t.tier AS tier_no,
    t.number,
    t.status,
    t.issued_at,
    t.used_at,
    t.entry,
    r.arrival_ms,
    r.user_hash,
    r.quantity,
    r.identity_hash,
    r.signed_id,
    r.amount,
    n.price_currency,
    r.intent,
    t.refund_id,
    (r.lines -> (t.number - 1)) AS line,
    r.paid_by,
    t.owner_hash,
    t.transfers,
        CASE
            WHEN (t.owner_hash IS NOT NULL) THEN t.holder_hash
            ELSE NULL::uuid
        END AS holder_hash
   FROM (((public.ticket t
     CROSS JOIN LATERAL ( SELECT r_1.concert_id,
            r_1.entry,
            r_1.user_hash,
            r_1.request_id,
            r_1.identity_hash,
            r_1.arrival_ms,
            r_1.state,
            r_1.reason,
            r_1.tier,
            r_1.quantity,
            r_1.refunded_tickets,
            r_1.amount,
            r_1.held_at,
            r_1.pay_opens_at,
            r_1.hold_expires_at,
            r_1.extended,
            r_1.more_time,
            r_1.revived,
            r_1.intent,
            r_1.last_payment,
            r_1.last_payment_at,
            r_1.signed_id,
            r_1.alias_of,
            r_1.commit_seq,
            r_1.changed_at,
            r_1.lines,
            r_1.full_price,
            r_1.prices_id,
            r_1.opened_prices,
            r_1.paid_by
           FROM public.reservation r_1
          WHERE ((r_1.concert_id = t.concert_id) AND (r_1.entry = t.entry))
         LIMIT 1) r)
     CROSS JOIN LATERAL ( SELECT c_1.concert_id,
            c_1.concert,
            c_1.title,
            c_1.venue,
            c_1.starts_at,
            c_1.sale_opens_at,
            c_1.sale_closes_at,
            c_1.closed_at,
            c_1.cancelled_at,
            c_1.voiding_due_at,
            c_1.voided_to_entry,
            c_1.notice,
            c_1.refundable,
            c_1.sale_paused,
            c_1.settling_since,
            c_1.settled_at,
            c_1.archived_at,
            c_1.archive_sha256,
            c_1.tickets_sold,
            c_1.tickets_refunded,
            c_1.deleted_at,
            c_1.hold_ms,
            c_1.max_per_order,
            c_1.max_per_person,
            c_1.max_per_identity,
            c_1.guests,
            c_1.challenge,
            c_1.waitlist_factor,
            c_1.shards,
            c_1.hash_key,
            c_1.has_queue,
            c_1.version,
            c_1.time_zone,
            c_1.ends_at,
            c_1.doors_open_at,
            c_1.search_text,
            c_1.revised_at,
            c_1.moved_at,
            c_1.mailed_to_entry,
            c_1.former_starts_at,
            c_1.former_time_zone,
            c_1.former_venue,
            c_1.draw,
            c_1.draw_name,
            c_1.draw_totals,
            c_1.gate,
            c_1.gate_capacity,
            c_1.description,
            c_1.address,
            c_1.picture_url,
            c_1.vat_rate,
            c_1.public_opens_at,
            c_1.codes,
            c_1.transferable,
            c_1.refundable_until,
            c_1.refundable_if_wanted
           FROM public.concert c_1
          WHERE (c_1.concert_id = t.concert_id)
         LIMIT 1) c)
     CROSS JOIN LATERAL ( SELECT n_1.concert_id,
            n_1.tier,
            n_1.name,
            n_1.title,
            n_1.price_amount,
            n_1.price_currency,
            n_1.fee,
            n_1.prices,
            n_1.hidden
           FROM public.tier n_1
          WHERE ((n_1.concert_id = t.concert_id) AND (n_1.tier = t.tier))
         LIMIT 1) n);
CREATE VIEW public.ticket_with_seat AS
 SELECT t.ticket_id,
    t.changed_in,
    c.concert,
    n.name AS tier,
    t.tier AS tier_no,
    t.number,
    t.status,
    t.issued_at,
    t.used_at,
    t.entry,
    r.arrival_ms,
    r.user_hash,
    r.quantity,
    r.identity_hash,
    r.signed_id,
    r.amount,
    n.price_currency,
    r.intent,
    t.refund_id,
    (r.lines -> (t.number - 1)) AS line,
    r.paid_by,
    t.owner_hash,
    t.transfers,
        CASE
            WHEN (t.owner_hash IS NOT NULL) THEN t.holder_hash
            ELSE NULL::uuid
        END AS holder_hash,
    t.seat
   FROM (((public.ticket t
     CROSS JOIN LATERAL ( SELECT r_1.concert_id,
            r_1.entry,
            r_1.user_hash,
            r_1.request_id,
            r_1.identity_hash,
            r_1.arrival_ms,
            r_1.state,
            r_1.reason,
            r_1.tier,
            r_1.quantity,
            r_1.refunded_tickets,
            r_1.amount,
            r_1.held_at,
            r_1.pay_opens_at,
            r_1.hold_expires_at,
            r_1.extended,
            r_1.more_time,
            r_1.revived,
            r_1.intent,
            r_1.last_payment,
            r_1.last_payment_at,
            r_1.signed_id,
            r_1.alias_of,
            r_1.commit_seq,
            r_1.changed_at,
            r_1.lines,
            r_1.full_price,
            r_1.prices_id,
            r_1.opened_prices,
            r_1.paid_by,
            r_1.first_seat
           FROM public.reservation r_1
          WHERE ((r_1.concert_id = t.concert_id) AND (r_1.entry = t.entry))
         LIMIT 1) r)
     CROSS JOIN LATERAL ( SELECT c_1.concert_id,
            c_1.concert,
            c_1.title,
            c_1.venue,
            c_1.starts_at,
            c_1.sale_opens_at,
            c_1.sale_closes_at,
            c_1.closed_at,
            c_1.cancelled_at,
            c_1.voiding_due_at,
            c_1.voided_to_entry,
            c_1.notice,
            c_1.refundable,
            c_1.sale_paused,
            c_1.settling_since,
            c_1.settled_at,
            c_1.archived_at,
            c_1.archive_sha256,
            c_1.tickets_sold,
            c_1.tickets_refunded,
            c_1.deleted_at,
            c_1.hold_ms,
            c_1.max_per_order,
            c_1.max_per_person,
            c_1.max_per_identity,
            c_1.guests,
            c_1.challenge,
            c_1.waitlist_factor,
            c_1.shards,
            c_1.hash_key,
            c_1.has_queue,
            c_1.version,
            c_1.time_zone,
            c_1.ends_at,
            c_1.doors_open_at,
            c_1.search_text,
            c_1.revised_at,
            c_1.moved_at,
            c_1.mailed_to_entry,
            c_1.former_starts_at,
            c_1.former_time_zone,
            c_1.former_venue,
            c_1.draw,
            c_1.draw_name,
            c_1.draw_totals,
            c_1.gate,
            c_1.gate_capacity,
            c_1.description,
            c_1.address,
            c_1.picture_url,
            c_1.vat_rate,
            c_1.public_opens_at,
            c_1.codes,
            c_1.transferable,
            c_1.refundable_until,
            c_1.refundable_if_wanted,
            c_1.seat_map
           FROM public.concert c_1
          WHERE (c_1.concert_id = t.concert_id)
         LIMIT 1) c)
     CROSS JOIN LATERAL ( SELECT n_1.concert_id,
            n_1.tier,
            n_1.name,
            n_1.title,
            n_1.price_amount,
            n_1.price_currency,
            n_1.fee,
            n_1.prices,
            n_1.hidden,
            n_1.seats,
            n_1.wheelchair
           FROM public.tier n_1
          WHERE ((n_1.concert_id = t.concert_id) AND (n_1.tier = t.tier))
         LIMIT 1) n);
CREATE TABLE public.trace (
    concert text NOT NULL,
    entry bigint NOT NULL,
    arrival_ms bigint NOT NULL,
    signed_id text NOT NULL,
    traceparent text NOT NULL,
    request_id text NOT NULL,
    exported bigint[] DEFAULT '{}'::bigint[] NOT NULL,
    created_at timestamp with time zone DEFAULT now() NOT NULL,
    read_after timestamp with time zone DEFAULT now()
);
CREATE TABLE public.unchecked_region (
    region text NOT NULL,
    began_at timestamp with time zone DEFAULT now() NOT NULL,
    ended_at timestamp with time zone,
    skipped_at timestamp with time zone DEFAULT now() NOT NULL
);
CREATE TABLE public.waitlist (
    concert_id integer NOT NULL,
    entry bigint NOT NULL,
    tier smallint NOT NULL,
    min_quantity smallint NOT NULL,
    arrival_ms bigint NOT NULL,
    user_hash uuid NOT NULL,
    request_id uuid,
    identity_hash uuid,
    quantity smallint NOT NULL,
    any_quantity boolean NOT NULL,
    tiers smallint[] NOT NULL,
    joined_ms bigint,
    CONSTRAINT waitlist_min_quantity_check CHECK ((min_quantity >= 1))
);
CREATE TABLE public.webhook_event (
    event_id text NOT NULL,
    kind text NOT NULL,
    payload jsonb NOT NULL,
    received_at timestamp with time zone DEFAULT now() NOT NULL,
    processed_at timestamp with time zone,
    attempts integer DEFAULT 0 NOT NULL,
    try_after timestamp with time zone DEFAULT now() NOT NULL
);
CREATE VIEW public.written_off_ticket AS
 SELECT c.concert_id,
    t.ticket_id,
    t.region,
    t.concert,
    t.tier,
    t.entry,
    t.number,
    t.quantity,
    t.user_hash,
    t.identity_hash,
    t.reservation,
    t.code,
    t.amount,
    t.currency,
    t.intent,
    t.status,
    t.issued_at,
    t.used_at,
    t.refunded,
    t.refund_id,
    t.refund_owed,
    t.use_to_report,
    t.refund_checked,
    t.changed_in,
    t.line,
    t.paid_by,
    t.owner_hash,
    t.transfers,
    t.holder_hash,
    t.seat
   FROM ((public.concert c
     CROSS JOIN public.copied_write_off w)
     CROSS JOIN LATERAL ( SELECT t_1.ticket_id,
            t_1.region,
            t_1.concert,
            t_1.tier,
            t_1.entry,
            t_1.number,
            t_1.quantity,
            t_1.user_hash,
            t_1.identity_hash,
            t_1.reservation,
            t_1.code,
            t_1.amount,
            t_1.currency,
            t_1.intent,
            t_1.status,
            t_1.issued_at,
            t_1.used_at,
            t_1.refunded,
            t_1.refund_id,
            t_1.refund_owed,
            t_1.use_to_report,
            t_1.refund_checked,
            t_1.changed_in,
            t_1.line,
            t_1.paid_by,
            t_1.owner_hash,
            t_1.transfers,
            t_1.holder_hash,
            t_1.seat
           FROM ( SELECT ticket_copy.ticket_id,
                    ticket_copy.region,
                    ticket_copy.concert,
                    ticket_copy.tier,
                    ticket_copy.entry,
                    ticket_copy.number,
                    ticket_copy.quantity,
                    ticket_copy.user_hash,
                    ticket_copy.identity_hash,
                    ticket_copy.reservation,
                    ticket_copy.code,
                    ticket_copy.amount,
                    ticket_copy.currency,
                    ticket_copy.intent,
                    ticket_copy.status,
                    ticket_copy.issued_at,
                    ticket_copy.used_at,
                    ticket_copy.refunded,
                    ticket_copy.refund_id,
                    ticket_copy.refund_owed,
                    ticket_copy.use_to_report,
                    ticket_copy.refund_checked,
                    ticket_copy.changed_in,
                    ticket_copy.line,
                    ticket_copy.paid_by,
                    ticket_copy.owner_hash,
                    ticket_copy.transfers,
                    ticket_copy.holder_hash,
                    ticket_copy.seat
                   FROM public.ticket_copy
                  WHERE ((ticket_copy.concert = c.concert) AND (ticket_copy.refund_owed IS NULL))
                UNION ALL
                 SELECT ticket_copy.ticket_id,
                    ticket_copy.region,
                    ticket_copy.concert,
                    ticket_copy.tier,
                    ticket_copy.entry,
                    ticket_copy.number,
                    ticket_copy.quantity,
                    ticket_copy.user_hash,
                    ticket_copy.identity_hash,
                    ticket_copy.reservation,
                    ticket_copy.code,
                    ticket_copy.amount,
                    ticket_copy.currency,
                    ticket_copy.intent,
                    ticket_copy.status,
                    ticket_copy.issued_at,
                    ticket_copy.used_at,
                    ticket_copy.refunded,
                    ticket_copy.refund_id,
                    ticket_copy.refund_owed,
                    ticket_copy.use_to_report,
                    ticket_copy.refund_checked,
                    ticket_copy.changed_in,
                    ticket_copy.line,
                    ticket_copy.paid_by,
                    ticket_copy.owner_hash,
                    ticket_copy.transfers,
                    ticket_copy.holder_hash,
                    ticket_copy.seat
                   FROM public.ticket_copy
                  WHERE ((ticket_copy.concert = c.concert) AND (ticket_copy.status <> 'valid'::text) AND (ticket_copy.refund_owed IS NOT NULL))) t_1
          WHERE (t_1.region = w.region)
         OFFSET 0) t)
  WHERE (t.issued_at <= w.written_off_at);
INSERT INTO public.archived_payment VALUES ('pi_aJpeE8FbKEuTIPv9Ktyrw2sF', 3, 'east', 1099511627777, 2000, 'EUR', 'copied', '[]', '2025-01-01 12:00:33.918761+00');
INSERT INTO public.buyer_question VALUES ('club', 'd72fc634-8c0d-3863-6f64-657300000001', 'east');
INSERT INTO public.concert OVERRIDING SYSTEM VALUE VALUES (2, 'summer', 'summer', '', NULL, '2025-01-01 12:00:18.111+00', NULL, NULL, NULL, NULL, -1, NULL, true, false, NULL, NULL, NULL, NULL, NULL, NULL, NULL, 3600000, 4, 4, NULL, true, false, NULL, 1, 1, true, 1, NULL, NULL, NULL, 'summer', '2025-01-01 12:00:18.263932+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.concert OVERRIDING SYSTEM VALUE VALUES (11, 'club', 'club', '', NULL, '2025-01-01 12:01:20.301+00', NULL, NULL, NULL, NULL, -1, NULL, false, false, NULL, NULL, NULL, NULL, NULL, NULL, NULL, 3600000, 4, 4, NULL, true, false, NULL, 1, 1, true, 2, NULL, NULL, NULL, 'club', '2025-01-01 12:01:20.473024+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, '2025-03-01 09:00:00+00', '[{"code": "RADIO", "limit": 4, "presale": true, "counted_in": "code-limit.1"}]', NULL, NULL, NULL, NULL, '{"passes": [{"tier": "code-limit.1-0", "price": {"amount": 1000, "currency": "EUR"}, "takes": ["A", "code-limit.1"], "title": "A", "hidden": true}], "max_per_code": 2, "personal_codes": [{"name": "fans", "count": 3, "secret": "da6db3cf6576faa3a21603e63b381748d5947812c7ba92d497421b04bed900e6", "presale": true, "revoked": "2"}]}', NULL, NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.concert OVERRIDING SYSTEM VALUE VALUES (3, 'past', 'past', '', NULL, '2025-01-01 12:00:19.593+00', '2025-01-01 12:00:27.483495+00', '2025-01-01 12:00:28.148132+00', NULL, NULL, -1, NULL, true, false, '2025-01-01 12:00:28.523697+00', '2025-01-01 12:00:29.989463+00', '2025-01-01 12:00:31.860009+00', 'b24c3dd538cac912ae7234d798eb6779d9f9d0b9f8c7ff8fffceecf63b450bbe', 0, 0, '2025-01-01 12:00:33.978063+00', 3600000, 4, 4, NULL, true, false, NULL, 1, 1, false, 6, NULL, NULL, NULL, 'past', '2025-01-01 12:00:19.7802+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.concert OVERRIDING SYSTEM VALUE VALUES (4, 'jubilee', 'Jubilee', 'Harbour Hall', '2025-06-12 18:00:00+00', '2025-03-01 09:00:00+00', '2025-06-12 16:00:00+00', NULL, NULL, NULL, -1, NULL, true, false, NULL, NULL, NULL, NULL, NULL, NULL, NULL, 420000, 3, 6, 5, false, true, 2.5, 2, 1, false, 1, 'Europe/Berlin', '2025-06-12 21:00:00+00', '2025-06-12 17:00:00+00', 'jubilee harbour hall', '2025-01-01 12:00:42.751751+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, 'Fifty years.

With guests.', 'Example Pier 2', 'https://pictures.example/jubilee.jpg', 8.1, '2025-03-03 09:00:00+00', '[{"code": "FANS-31", "tiers": ["B"], "prices": ["child"], "presale": true}]', NULL, '2025-06-01 09:00:00+00', true, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.concert OVERRIDING SYSTEM VALUE VALUES (5, 'ballot', 'ballot', '', NULL, '2025-01-01 12:00:42+00', NULL, NULL, NULL, NULL, -1, NULL, false, false, NULL, NULL, NULL, NULL, NULL, NULL, NULL, 600000, 4, 4, NULL, true, false, NULL, 1, 1, true, 1, NULL, NULL, NULL, 'ballot', '2025-01-01 12:00:42.872184+00', NULL, NULL, NULL, NULL, NULL, '{"per": "user", "draw_at": "2025-01-01T13:00:52.000Z", "wait_ms": 120000, "save_card": false, "entry_opens_at": "2025-01-01T12:00:42.000Z", "entry_closes_at": "2025-01-01T13:00:42.000Z"}', 'ballot', '{2}', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.concert OVERRIDING SYSTEM VALUE VALUES (7, 'play', 'play', '', NULL, '2025-01-01 12:00:43.822+00', NULL, NULL, NULL, NULL, -1, NULL, true, false, NULL, NULL, NULL, NULL, NULL, NULL, NULL, 3600000, 4, 4, NULL, true, false, NULL, 1, 1, true, 1, NULL, NULL, NULL, 'play', '2025-01-01 12:00:45.12217+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, 19, NULL, NULL, true, NULL, NULL, 'd1297469cae50efc6b46c215af2ff321411bc7e6e9b41fe46e2b27fba5c2cc6c', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.concert OVERRIDING SYSTEM VALUE VALUES (13, 'opera', 'opera', '', NULL, '2025-01-01 12:01:28.577+00', NULL, NULL, NULL, NULL, -1, NULL, false, false, NULL, NULL, NULL, NULL, NULL, NULL, NULL, 3600000, 4, 4, NULL, true, false, NULL, 1, 1, true, 1, NULL, NULL, NULL, 'opera', '2025-01-01 12:01:29.150043+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, 19, NULL, NULL, NULL, NULL, NULL, 'd1297469cae50efc6b46c215af2ff321411bc7e6e9b41fe46e2b27fba5c2cc6c', '{"door_search": true, "seat_choice": "always"}', NULL, NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.concert OVERRIDING SYSTEM VALUE VALUES (15, 'meadow', 'meadow', '', NULL, '2025-01-01 12:01:35.841+00', NULL, NULL, NULL, NULL, -1, NULL, false, false, NULL, NULL, NULL, NULL, NULL, NULL, NULL, 3600000, 4, 4, NULL, true, false, NULL, 1, 1, true, 1, NULL, NULL, NULL, 'meadow', '2025-01-01 12:01:35.997989+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, '{"passes": [{"tier": "weekend", "price": {"amount": 15000, "currency": "EUR"}, "takes": ["fri", "sat"], "title": ""}]}', NULL, NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.concert OVERRIDING SYSTEM VALUE VALUES (6, 'gala', 'gala', '', NULL, '2025-01-01 12:00:43+00', NULL, NULL, NULL, NULL, -1, NULL, false, false, NULL, NULL, NULL, NULL, NULL, NULL, NULL, 600000, 4, 4, NULL, true, false, NULL, 1, 1, true, 5, NULL, NULL, NULL, 'gala', '2025-01-01 12:00:43.267582+00', NULL, NULL, NULL, NULL, NULL, '{"per": "user", "draw_at": "2025-01-01T12:01:03.000Z", "wait_ms": 120000, "save_card": false, "entry_opens_at": "2025-01-01T12:00:43.000Z", "entry_closes_at": "2025-01-01T12:00:53.000Z"}', 'gala', '{2}', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.concert OVERRIDING SYSTEM VALUE VALUES (9, 'lobby', 'lobby', '', NULL, '2020-01-01 00:00:00+00', NULL, NULL, NULL, NULL, -1, NULL, false, false, NULL, NULL, NULL, NULL, NULL, NULL, NULL, 3600000, 4, 4, NULL, true, false, NULL, 8, 1, true, 1, NULL, NULL, NULL, 'lobby', '2025-01-01 12:01:10.153564+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, '{"shop_url": "https://shop.example/start?lang=en", "admit_per_min": 600}', 10, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.concert OVERRIDING SYSTEM VALUE VALUES (10, 'reunion', 'reunion', '', NULL, '2025-01-01 12:01:11.974+00', NULL, NULL, NULL, NULL, -1, NULL, true, false, NULL, NULL, NULL, NULL, NULL, NULL, NULL, 3600000, 4, 4, NULL, true, false, NULL, 1, 1, true, 1, NULL, NULL, NULL, 'reunion', '2025-01-01 12:01:12.243388+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, '{"waiting_list_hold_ms": 7200000}', NULL, NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.concert OVERRIDING SYSTEM VALUE VALUES (16, 'express', 'express', '', NULL, '2025-01-01 12:01:40.285+00', NULL, NULL, NULL, NULL, -1, NULL, false, false, NULL, NULL, NULL, NULL, NULL, NULL, NULL, 3600000, 4, 4, NULL, true, false, NULL, 1, 1, true, 1, NULL, NULL, NULL, 'express berlin halle erfurt bamberg munchen express ', '2025-01-01 12:01:40.547458+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, '{"stops": ["Berlin", "Halle", "Erfurt", "Bamberg", "München"], "classes": [{"class": "cabin"}], "trip_prices": {"cabin-3-5": {"amount": 2000, "currency": "EUR"}}}', NULL, NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.concert OVERRIDING SYSTEM VALUE VALUES (17, 'premiere', 'premiere', '', '2025-06-12 18:00:00+00', '2025-01-01 12:01:44.619+00', '2025-06-12 18:00:00+00', NULL, NULL, NULL, -1, NULL, false, false, NULL, NULL, NULL, NULL, NULL, NULL, NULL, 600000, 4, 4, NULL, true, false, NULL, 1, 1, true, 1, NULL, NULL, NULL, 'premiere auftakt premiere ', '2025-01-01 12:01:45.618104+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, 0, NULL, NULL, NULL, NULL, NULL, NULL, '{"draft": true, "vat_id": "XX456", "picture": "3faa9ed1e68898c87b158ee9b16b57b4bf848075bc0c920684aca0119787da25", "unlisted": true, "announce_at": "2025-01-01T11:00:00.000Z", "translations": {"de": {"title": "Auftakt"}}, "vat_exemption": "Culture", "remind_before_ms": 86400000}', NULL, NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.concert OVERRIDING SYSTEM VALUE VALUES (19, 'finale', 'finale', '', '2025-01-10 18:00:00+00', '2025-01-01 12:01:50.674+00', '2025-01-10 18:00:00+00', NULL, NULL, NULL, -1, NULL, false, false, NULL, NULL, NULL, NULL, NULL, NULL, NULL, 3600000, 4, 4, NULL, true, false, NULL, 1, 1, true, 1, NULL, NULL, NULL, 'finale', '2025-01-01 12:01:51.562098+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, '{"conditions": "Adults", "codes_before_ms": 172800000}', NULL, NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.concert OVERRIDING SYSTEM VALUE VALUES (20, 'sleeper', 'sleeper', '', '2025-01-01 22:40:00+00', '2025-01-01 12:01:50.832+00', '2025-01-01 23:55:00+00', NULL, NULL, NULL, -1, NULL, false, false, NULL, NULL, NULL, NULL, NULL, NULL, NULL, 3600000, 4, 4, NULL, true, false, NULL, 1, 1, true, 1, 'Europe/Berlin', '2025-01-02 01:03:00+00', NULL, 'sleeper berlin halle erfurt sleeper ', '2025-01-01 12:01:51.562098+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, '{"stops": ["Berlin", "Halle", "Erfurt"], "classes": [{"class": "bed"}], "stop_times": ["2025-01-01T22:40:00.000Z", "2025-01-01T23:55:00.000Z", "2025-01-02T01:03:00.000Z"]}', NULL, NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.concert OVERRIDING SYSTEM VALUE VALUES (21, 'cabaret', 'cabaret', '', NULL, '2025-01-01 12:01:51.854+00', NULL, NULL, NULL, NULL, -1, NULL, false, false, NULL, NULL, NULL, NULL, NULL, NULL, NULL, 3600000, 4, 4, NULL, true, false, NULL, 1, 1, true, 1, NULL, NULL, NULL, 'cabaret', '2025-01-01 12:01:53.036019+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, 19, NULL, NULL, NULL, NULL, NULL, '42137b7fe0d0b976a57d04f15008fd93036e8c98549e077d7c7192eec5c13dd8', '{"named": true}', NULL, NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.concert OVERRIDING SYSTEM VALUE VALUES (18, 'fair', 'fair', '', NULL, '2025-01-01 12:01:50.393+00', NULL, NULL, NULL, NULL, -1, NULL, false, false, NULL, NULL, NULL, NULL, NULL, NULL, NULL, 3600000, 4, 4, NULL, true, false, NULL, 1, 1, true, 2, NULL, NULL, NULL, 'fair', '2025-01-01 12:01:59.290328+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, '{"passes": [{"tier": "weekend", "price": {"amount": 10000, "currency": "EUR"}, "takes": ["fri", "sat"], "title": ""}]}', -1, NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.concert OVERRIDING SYSTEM VALUE VALUES (1, 'spring', 'spring', '', NULL, '2025-01-01 12:00:16.454+00', NULL, NULL, NULL, NULL, -1, NULL, true, true, NULL, NULL, NULL, NULL, NULL, NULL, NULL, 3600000, 4, 4, NULL, true, false, NULL, 1, 1, true, 2, NULL, NULL, NULL, 'spring', '2025-01-01 12:00:16.870111+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.concert_lock VALUES (2, 4, NULL, 1, '7454915621952662650:1:7bd07216eee745828c4b9e596d109efa', NULL);
INSERT INTO public.concert_lock VALUES (4, 0, NULL, 1, '7454915621952662650:1:7bd07216eee745828c4b9e596d109efa', NULL);
INSERT INTO public.concert_lock VALUES (5, 0, NULL, 1, '7454915621952662650:1:7bd07216eee745828c4b9e596d109efa', NULL);
INSERT INTO public.concert_lock VALUES (6, 6, NULL, 1, '7454915621952662650:1:7bd07216eee745828c4b9e596d109efa', NULL);
INSERT INTO public.concert_lock VALUES (7, 5, NULL, 1, '7454915621952662650:1:7bd07216eee745828c4b9e596d109efa', NULL);
INSERT INTO public.concert_lock VALUES (10, 0, NULL, 1, '7454915621952662650:1:7bd07216eee745828c4b9e596d109efa', NULL);
INSERT INTO public.concert_lock VALUES (9, 5, NULL, 1, '7454915621952662650:1:7bd07216eee745828c4b9e596d109efa', NULL);
INSERT INTO public.concert_lock VALUES (11, 1, NULL, 1, '7454915621952662650:1:7bd07216eee745828c4b9e596d109efa', NULL);
INSERT INTO public.concert_lock VALUES (1, 4, NULL, 1, '7454915621952662650:1:7bd07216eee745828c4b9e596d109efa', NULL);
INSERT INTO public.concert_lock VALUES (13, 1, NULL, 1, '7454915621952662650:1:7bd07216eee745828c4b9e596d109efa', NULL);
INSERT INTO public.concert_lock VALUES (15, 1, NULL, 1, '7454915621952662650:1:7bd07216eee745828c4b9e596d109efa', NULL);
INSERT INTO public.concert_lock VALUES (16, 0, NULL, 1, '7454915621952662650:1:7bd07216eee745828c4b9e596d109efa', NULL);
INSERT INTO public.concert_lock VALUES (17, 0, NULL, 1, '7454915621952662650:1:7bd07216eee745828c4b9e596d109efa', NULL);
INSERT INTO public.concert_lock VALUES (20, 1, NULL, 1, '7454915621952662650:1:7bd07216eee745828c4b9e596d109efa', NULL);
INSERT INTO public.concert_lock VALUES (21, 0, NULL, 1, '7454915621952662650:1:7bd07216eee745828c4b9e596d109efa', NULL);
INSERT INTO public.concert_lock VALUES (19, 3, NULL, 1, '7454915621952662650:1:7bd07216eee745828c4b9e596d109efa', NULL);
INSERT INTO public.concert_lock VALUES (18, 6, NULL, 1, '7454915621952662650:1:7bd07216eee745828c4b9e596d109efa', NULL);
INSERT INTO public.contact VALUES (1, 1099511627777, '0c56b5c5-5f9c-a799-10af-44c2aed1790f', 'EQEEAgR3ZXN0BnNwcmluZwAAAQAAAAABAZQhvTfBDFa1xV-cp5kQr0TCrtF5DwDwoaah15pOyqT7ohMzbqL-', 'Test Buyer', 'buyer@example.org', 'en', 1, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.contact VALUES (7, 1099511627777, 'eba0d12c-5e8f-08a6-7a96-cca7c93f9053', 'EQEEAgR3ZXN0BHBsYXkAAAEAAAAAAQGUIb1pLOug0SxejwimepbMp8k_kFMAKyd-KrfVuIh5gahdWVHbmw', 'Test Buyer', 'buyer@example.org', 'en', 1, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.contact_word VALUES (1, 1099511627777, '0c56b5c5-5f9c-a799-10af-44c2aed1790f', 'buyer', ' buyer test', '2025-01-01 12:00:37.557+00');
INSERT INTO public.contact_word VALUES (1, 1099511627777, '0c56b5c5-5f9c-a799-10af-44c2aed1790f', 'test', ' buyer test', '2025-01-01 12:00:37.557+00');
INSERT INTO public.contact_word VALUES (7, 1099511627777, 'eba0d12c-5e8f-08a6-7a96-cca7c93f9053', 'buyer', ' buyer test', '2025-01-01 12:00:50.728+00');
INSERT INTO public.contact_word VALUES (7, 1099511627777, 'eba0d12c-5e8f-08a6-7a96-cca7c93f9053', 'test', ' buyer test', '2025-01-01 12:00:50.728+00');
INSERT INTO public.copied_region VALUES ('east', '7454915614489775182:1:672d6680ee0d45218662c15e62009148', 1454, '2025-01-01 12:00:14.600844+00', false, '2025-01-01 12:02:00.955573+00', '{"series": "east-rcgbq4", "position": 4}');
INSERT INTO public.draw VALUES ('ballot', 'open', 0, NULL, NULL, NULL, '{}', NULL, NULL, NULL, NULL, NULL, NULL, '2025-01-01 12:00:43.154081+00', NULL);
INSERT INTO public.draw VALUES ('gala', 'done', 1, 'boxoffice-draw-1 gala 14309833 gala/A=2', 'a99fa124353be159841012fe23bc393dfd43171145000b4b1a2d81d9821e3ba906d788f4fa42a7555506aa3a8f83ca6f', '2025-01-01 12:01:03.587517+00', '{}', 1, 'e2da49fd4b06fbbd42413f0f9852cf73d00add54929864fd0957c2c664790d12', 2, 'd9e1b6907939eca220fb7606e009a32cbad4ee31ccf414681e0e240ee73f012b', '\xd9e1b6907939eca2f90c6c2b6a1233c9', NULL, '2025-01-01 12:01:04.219306+00', true);
INSERT INTO public.draw_block VALUES ('gala', 'west', '', 0, 'boxoffice-draw-1 gala 14309833 gala/A=2
5114cb12cee520e8e3db3fdc0048d48a gala 1099511627777 2 2 1:A
');
INSERT INTO public.draw_block VALUES ('gala', 'east', '', 0, 'boxoffice-draw-1 gala 14309833 gala/A=2
5cfa367bd4f617deb0ca8114be12211d gala 1099511627777 2 2 1:A
');
INSERT INTO public.draw_entry VALUES (6, 1099511627777, 'e6451034-2bb0-a741-2470-ef23bbebcb7f', '9dbfe7f8-b3c1-4832-8ba7-3f88b8916be1', NULL, 1735732844364, 2, false, '{0}');
INSERT INTO public.draw_list VALUES ('gala', 'west', 1, 'de0b79e35aaee32befed7222fd27333b197c49b63cf5e08fdf8ee12012c7b69f', '2025-01-01 12:00:54.311+00', 'eyJhbGciOiJFZERTQSJ9.eyJkcmF3X3Rlcm1zIjoiYm94b2ZmaWNlLWRyYXctMSBnYWxhIDE0MzA5ODMzIGdhbGEvQT0yIiwicmVnaW9uIjoid2VzdCIsImNvdW50IjoxLCJyb290IjoiZGUwYjc5ZTM1YWFlZTMyYmVmZWQ3MjIyZmQyNzMzM2IxOTdjNDliNjNjZjVlMDhmZGY4ZWUxMjAxMmM3YjY5ZiIsInNlYWxlZF9hdCI6IjIwMjUtMDEtMDFUMTI6MDA6NTQuMzExWiJ9.QfDLfkwN2wxBeElGV6QfAKrPD0xNSAq5fIHq4U4pFkCVnn5o5NvEHV3p9s3Ef2ACGoLHkDum6TUs8HYzgMCvCg', '\xde0b79e35aaee32befed7222fd27333b197c49b63cf5e08fdf8ee12012c7b69f');
INSERT INTO public.draw_list VALUES ('gala', 'east', 1, 'b56f74b38b3f33f8be19ff1172a3c6f9762a25e16d2cfaf76337ef2a91bc29da', '2025-01-01 12:00:54.138+00', 'eyJhbGciOiJFZERTQSJ9.eyJkcmF3X3Rlcm1zIjoiYm94b2ZmaWNlLWRyYXctMSBnYWxhIDE0MzA5ODMzIGdhbGEvQT0yIiwicmVnaW9uIjoiZWFzdCIsImNvdW50IjoxLCJyb290IjoiYjU2Zjc0YjM4YjNmMzNmOGJlMTlmZjExNzJhM2M2Zjk3NjJhMjVlMTZkMmNmYWY3NjMzN2VmMmE5MWJjMjlkYSIsInNlYWxlZF9hdCI6IjIwMjUtMDEtMDFUMTI6MDA6NTQuMTM4WiJ9.xz3nZn34thUkf4RHueg0CJ1QWdDeTdU4MFaDaxpP5yWTRS1frLQA3Sf11Ee-Q8b5dzCxQNa66S35aLh3H6JlAw', '\xb56f74b38b3f33f8be19ff1172a3c6f9762a25e16d2cfaf76337ef2a91bc29da');
INSERT INTO public.draw_place VALUES ('gala', '5cfa367b-d4f6-17de-b0ca-8114be12211d', 0, 'east', 6, 1099511627777, 0, 2, NULL, NULL, NULL);
INSERT INTO public.draw_place VALUES ('gala', '5114cb12-cee5-20e8-e3db-3fdc0048d48a', 1, 'west', 6, 1099511627777, NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.global_stock VALUES (2, 0, 191, false, NULL, false);
INSERT INTO public.global_stock VALUES (5, 0, 2, false, NULL, false);
INSERT INTO public.global_stock VALUES (1, 0, 194, false, NULL, false);
INSERT INTO public.global_stock VALUES (7, 0, 96, false, NULL, false);
INSERT INTO public.global_stock VALUES (6, 0, 0, true, NULL, false);
INSERT INTO public.global_stock VALUES (7, 1, 192, false, NULL, false);
INSERT INTO public.global_stock VALUES (9, 0, 10, false, NULL, false);
INSERT INTO public.global_stock VALUES (10, 0, 2, false, NULL, false);
INSERT INTO public.global_stock VALUES (11, 0, 196, false, NULL, false);
INSERT INTO public.global_stock VALUES (11, 1, 2, false, NULL, false);
INSERT INTO public.global_stock VALUES (13, 0, 96, false, NULL, false);
INSERT INTO public.global_stock VALUES (15, 0, 198, false, NULL, false);
INSERT INTO public.global_stock VALUES (15, 1, 2, false, NULL, false);
INSERT INTO public.global_stock VALUES (16, 2, 2, false, NULL, false);
INSERT INTO public.global_stock VALUES (16, 3, 2, false, NULL, false);
INSERT INTO public.global_stock VALUES (16, 0, 0, true, NULL, false);
INSERT INTO public.global_stock VALUES (16, 1, 0, true, NULL, false);
INSERT INTO public.global_stock VALUES (20, 0, 20, false, NULL, false);
INSERT INTO public.global_stock VALUES (18, 0, 198, false, NULL, false);
INSERT INTO public.global_stock VALUES (20, 1, 18, false, NULL, false);
INSERT INTO public.global_stock VALUES (19, 0, 198, false, NULL, false);
INSERT INTO public.global_stock VALUES (21, 0, 12, false, NULL, false);
INSERT INTO public.global_stock VALUES (18, 1, 198, false, NULL, false);
INSERT INTO public.invoice VALUES ('west-x33w9j', 1, 7, 1099511627777, 1, NULL, '{"tax": 1884, "kind": "invoice", "lines": [{"fee": 250, "tax": 942, "amount": 5900, "ticket": 1}, {"fee": 250, "tax": 942, "amount": 5900, "ticket": 2}], "order": "WEST-0-1-1-CDLZ", "amount": 11800, "number": "west-x33w9j-000001", "seller": {"name": "Tide Concerts", "vat_id": "XX123", "address": "Example Pier 2", "time_zone": "Etc/UTC"}, "concert": {"name": "play", "tier": "A", "title": "play", "venue": ""}, "paid_at": "2025-01-01T12:00:50.728Z", "currency": "EUR", "vat_rate": 19, "issued_at": "2025-01-01T12:00:51.093Z"}', 'provider');
INSERT INTO public.invoice VALUES ('west-x33w9j', 2, 7, 1099511627777, 2, NULL, '{"tax": 1884, "kind": "credit_note", "lines": [{"fee": 250, "tax": 942, "amount": 5900, "ticket": 1}, {"fee": 250, "tax": 942, "amount": 5900, "ticket": 2}], "order": "WEST-0-1-1-CDLZ", "amount": 11800, "number": "west-x33w9j-000002", "seller": {"name": "Tide Concerts", "vat_id": "XX123", "address": "Example Pier 2", "time_zone": "Etc/UTC"}, "concert": {"name": "play", "tier": "A", "title": "play", "venue": ""}, "paid_at": "2025-01-01T12:00:50.728Z", "corrects": "west-x33w9j-000001", "currency": "EUR", "vat_rate": 19, "issued_at": "2025-01-01T12:00:52.891Z"}', 'provider');
INSERT INTO public.invoice_copy VALUES ('east', 'east-rcgbq4', 1, '{"at": {"series": "east-rcgbq4", "position": 1}, "ordinal": 1, "document": {"tax": 1884, "kind": "invoice", "lines": [{"fee": 250, "tax": 942, "amount": 5900, "ticket": 1}, {"fee": 250, "tax": 942, "amount": 5900, "ticket": 2}], "order": "EAST-0-1-1-DZDN", "amount": 11800, "number": "east-rcgbq4-000001", "seller": {"name": "Tide Concerts", "vat_id": "XX123", "address": "Example Pier 2", "time_zone": "Etc/UTC"}, "concert": {"name": "play", "tier": "A", "title": "play", "venue": ""}, "paid_at": "2025-01-01T12:00:47.388Z", "currency": "EUR", "vat_rate": 19, "issued_at": "2025-01-01T12:00:47.651Z"}}');
INSERT INTO public.invoice_copy VALUES ('east', 'east-rcgbq4', 2, '{"at": {"series": "east-rcgbq4", "position": 2}, "ordinal": 1, "document": {"tax": 1884, "kind": "invoice", "lines": [{"tax": 942, "amount": 5900, "ticket": 1}, {"tax": 942, "amount": 5900, "ticket": 2}], "order": "EAST-0-1-1-CKFG", "amount": 11800, "number": "east-rcgbq4-000002", "seller": {"name": "Tide Concerts", "vat_id": "XX123", "address": "Example Pier 2", "time_zone": "Etc/UTC"}, "concert": {"name": "opera", "tier": "A", "title": "opera", "venue": ""}, "paid_at": "2025-01-01T12:01:31.999Z", "currency": "EUR", "vat_rate": 19, "issued_at": "2025-01-01T12:01:32.623Z"}}');
INSERT INTO public.invoice_copy VALUES ('east', 'east-rcgbq4', 3, '{"at": {"series": "east-rcgbq4", "position": 3}, "ordinal": 1, "document": {"tax": 1884, "kind": "invoice", "lines": [{"tax": 942, "amount": 5900, "ticket": 1}, {"tax": 942, "amount": 5900, "ticket": 2}], "order": "EAST-0-1-1-ZQLB", "amount": 11800, "number": "east-rcgbq4-000003", "seller": {"name": "Tide Box Office", "vat_id": "XX123", "address": "Example Pier 2", "time_zone": "Etc/UTC"}, "concert": {"name": "cabaret", "tier": "A", "title": "cabaret", "venue": ""}, "paid_at": "2025-01-01T12:01:56.821Z", "currency": "EUR", "vat_rate": 19, "issued_at": "2025-01-01T12:01:57.214Z"}}');
INSERT INTO public.invoice_copy VALUES ('east', 'east-rcgbq4', 4, '{"at": {"series": "east-rcgbq4", "position": 4}, "ordinal": 2, "document": {"tax": 200, "kind": "credit_note", "lines": [{"tax": 200, "amount": 1250}], "order": "EAST-0-1-1-ZQLB", "amount": 1250, "number": "east-rcgbq4-000004", "seller": {"name": "Tide Box Office", "vat_id": "XX123", "address": "Example Pier 2", "time_zone": "Etc/UTC"}, "concert": {"name": "cabaret", "tier": "A", "title": "cabaret", "venue": ""}, "paid_at": "2025-01-01T12:01:56.821Z", "corrects": "east-rcgbq4-000003", "currency": "EUR", "vat_rate": 19, "issued_at": "2025-01-01T12:02:00.692Z"}}');
INSERT INTO public.invoice_series VALUES ('west-x33w9j', '7454915621952662650:1:7bd07216eee745828c4b9e596d109efa 0 1 1735732804.210688 17102', 2, '2025-01-01 12:00:51.017999+00', NULL);
INSERT INTO public.ledger OVERRIDING SYSTEM VALUE VALUES (1, 1, 1, 'grant', 0, NULL, 100, '2025-01-01 12:00:17.38001+00', '{"term": 2, "arbiter": 1, "log_index": 8}', NULL);
INSERT INTO public.ledger OVERRIDING SYSTEM VALUE VALUES (2, 2, 1, 'grant', 0, NULL, 100, '2025-01-01 12:00:18.518905+00', '{"term": 2, "arbiter": 1, "log_index": 12}', NULL);
INSERT INTO public.ledger OVERRIDING SYSTEM VALUE VALUES (4, 2, 2, 'hold', 0, 1099511627777, 1, '2025-01-01 12:00:21.712534+00', NULL, NULL);
INSERT INTO public.ledger OVERRIDING SYSTEM VALUE VALUES (5, 2, 2, 'hold', 0, 1099511627778, 3, '2025-01-01 12:00:21.712534+00', NULL, NULL);
INSERT INTO public.ledger OVERRIDING SYSTEM VALUE VALUES (6, 2, 3, 'hold', 0, 1099511627779, 2, '2025-01-01 12:00:21.921808+00', NULL, NULL);
INSERT INTO public.ledger OVERRIDING SYSTEM VALUE VALUES (7, 2, NULL, 'sell', 0, 1099511627777, 1, '2025-01-01 12:00:22.591622+00', NULL, NULL);
INSERT INTO public.ledger OVERRIDING SYSTEM VALUE VALUES (8, 2, NULL, 'sell', 0, 1099511627778, 3, '2025-01-01 12:00:22.679909+00', NULL, NULL);
INSERT INTO public.ledger OVERRIDING SYSTEM VALUE VALUES (9, 2, NULL, 'sell', 0, 1099511627779, 2, '2025-01-01 12:00:23.058676+00', NULL, NULL);
INSERT INTO public.ledger OVERRIDING SYSTEM VALUE VALUES (11, 1, 2, 'hold', 0, 1099511627777, 2, '2025-01-01 12:00:36.383727+00', NULL, NULL);
INSERT INTO public.ledger OVERRIDING SYSTEM VALUE VALUES (12, 1, NULL, 'sell', 0, 1099511627777, 2, '2025-01-01 12:00:37.557379+00', NULL, NULL);
INSERT INTO public.ledger OVERRIDING SYSTEM VALUE VALUES (13, 7, 1, 'grant', 0, NULL, 20, '2025-01-01 12:00:45.381245+00', '{"term": 2, "arbiter": 1, "log_index": 43}', '{[11,21),[33,43)}');
INSERT INTO public.ledger OVERRIDING SYSTEM VALUE VALUES (14, 7, 1, 'grant', 1, NULL, 100, '2025-01-01 12:00:45.381245+00', '{"term": 2, "arbiter": 1, "log_index": 43}', NULL);
INSERT INTO public.ledger OVERRIDING SYSTEM VALUE VALUES (15, 7, 2, 'hold', 0, 1099511627777, 2, '2025-01-01 12:00:49.046448+00', NULL, '{[15,17)}');
INSERT INTO public.ledger OVERRIDING SYSTEM VALUE VALUES (16, 7, NULL, 'sell', 0, 1099511627777, 2, '2025-01-01 12:00:50.72812+00', NULL, '{[15,17)}');
INSERT INTO public.ledger OVERRIDING SYSTEM VALUE VALUES (17, 7, 4, 'refund', 0, 1099511627777, 2, '2025-01-01 12:00:52.148085+00', NULL, '{[15,17)}');
INSERT INTO public.ledger OVERRIDING SYSTEM VALUE VALUES (18, 7, 5, 'return', 1, NULL, 8, '2025-01-01 12:01:09.292599+00', NULL, NULL);
INSERT INTO public.ledger OVERRIDING SYSTEM VALUE VALUES (19, 9, 1, 'grant', 0, NULL, 5, '2025-01-01 12:01:10.573251+00', '{"term": 2, "arbiter": 1, "log_index": 58}', NULL);
INSERT INTO public.ledger OVERRIDING SYSTEM VALUE VALUES (20, 9, 2, 'hold', 0, 1099511627777, 1, '2025-01-01 12:01:10.700175+00', NULL, NULL);
INSERT INTO public.ledger OVERRIDING SYSTEM VALUE VALUES (21, 9, 3, 'grant', 0, NULL, 2, '2025-01-01 12:01:11.850612+00', '{"term": 2, "arbiter": 1, "log_index": 62}', NULL);
INSERT INTO public.ledger OVERRIDING SYSTEM VALUE VALUES (22, 9, 4, 'return', 0, NULL, 1, '2025-01-01 12:01:15.729801+00', NULL, NULL);
INSERT INTO public.ledger OVERRIDING SYSTEM VALUE VALUES (23, 9, 5, 'return', 0, NULL, 1, '2025-01-01 12:01:21.089459+00', NULL, NULL);
INSERT INTO public.ledger OVERRIDING SYSTEM VALUE VALUES (24, 11, 1, 'grant', 0, NULL, 100, '2025-01-01 12:01:21.272131+00', '{"term": 2, "arbiter": 1, "log_index": 74}', NULL);
INSERT INTO public.ledger OVERRIDING SYSTEM VALUE VALUES (25, 11, 1, 'grant', 1, NULL, 2, '2025-01-01 12:01:21.272131+00', '{"term": 2, "arbiter": 1, "log_index": 74}', NULL);
INSERT INTO public.ledger OVERRIDING SYSTEM VALUE VALUES (26, 13, 1, 'grant', 0, NULL, 20, '2025-01-01 12:01:29.433028+00', '{"term": 2, "arbiter": 1, "log_index": 84}', '{[11,21),[33,43)}');
INSERT INTO public.ledger OVERRIDING SYSTEM VALUE VALUES (27, 15, 1, 'grant', 0, NULL, 100, '2025-01-01 12:01:36.654475+00', '{"term": 2, "arbiter": 1, "log_index": 93}', NULL);
INSERT INTO public.ledger OVERRIDING SYSTEM VALUE VALUES (28, 15, 1, 'grant', 1, NULL, 2, '2025-01-01 12:01:36.654475+00', '{"term": 2, "arbiter": 1, "log_index": 93}', NULL);
INSERT INTO public.ledger OVERRIDING SYSTEM VALUE VALUES (29, 20, 1, 'grant', 0, NULL, 10, '2025-01-01 12:01:51.991856+00', '{"term": 2, "arbiter": 1, "log_index": 112}', NULL);
INSERT INTO public.ledger OVERRIDING SYSTEM VALUE VALUES (30, 20, 1, 'grant', 1, NULL, 10, '2025-01-01 12:01:51.991856+00', '{"term": 2, "arbiter": 1, "log_index": 112}', NULL);
INSERT INTO public.ledger OVERRIDING SYSTEM VALUE VALUES (31, 18, 1, 'grant', 0, NULL, 100, '2025-01-01 12:01:52.164847+00', '{"term": 2, "arbiter": 1, "log_index": 112}', NULL);
INSERT INTO public.ledger OVERRIDING SYSTEM VALUE VALUES (32, 18, 1, 'grant', 1, NULL, 100, '2025-01-01 12:01:52.164847+00', '{"term": 2, "arbiter": 1, "log_index": 112}', NULL);
INSERT INTO public.ledger OVERRIDING SYSTEM VALUE VALUES (33, 19, 1, 'grant', 0, NULL, 100, '2025-01-01 12:01:52.239196+00', '{"term": 2, "arbiter": 1, "log_index": 112}', NULL);
INSERT INTO public.ledger OVERRIDING SYSTEM VALUE VALUES (34, 19, 2, 'return', 0, NULL, 100, '2025-01-01 12:01:54.690737+00', NULL, NULL);
INSERT INTO public.ledger OVERRIDING SYSTEM VALUE VALUES (35, 18, 2, 'return', 0, NULL, 100, '2025-01-01 12:01:54.77388+00', NULL, NULL);
INSERT INTO public.ledger OVERRIDING SYSTEM VALUE VALUES (36, 18, 3, 'return', 1, NULL, 100, '2025-01-01 12:01:54.866715+00', NULL, NULL);
INSERT INTO public.ledger OVERRIDING SYSTEM VALUE VALUES (37, 19, 3, 'grant', 0, NULL, 99, '2025-01-01 12:01:55.333478+00', '{"term": 2, "arbiter": 1, "log_index": 121}', NULL);
INSERT INTO public.ledger OVERRIDING SYSTEM VALUE VALUES (38, 18, 4, 'grant', 0, NULL, 99, '2025-01-01 12:01:55.417652+00', '{"term": 2, "arbiter": 1, "log_index": 121}', NULL);
INSERT INTO public.ledger OVERRIDING SYSTEM VALUE VALUES (39, 18, 4, 'grant', 1, NULL, 99, '2025-01-01 12:01:55.417652+00', '{"term": 2, "arbiter": 1, "log_index": 121}', NULL);
INSERT INTO public.ledger OVERRIDING SYSTEM VALUE VALUES (40, 1, 4, 'return', 0, NULL, 98, '2025-01-01 12:02:07.245007+00', NULL, NULL);
INSERT INTO public.list_due VALUES (10, 0, 0, 1);
INSERT INTO public.list_entry VALUES (10, 'e1f3533d-7beb-5165-26cc-e72050b522cd', NULL, 2, false, DEFAULT, '{0}', '', 'ben@example.org', 'en', 1735732877719, 'waiting', '2025-01-01 12:01:17.722292+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, '{}', NULL, '2025-01-01 12:01:17.839584+00', '3af1fb2a-91bc-48c8-a56b-99ca5e8910ef', '019421bd-d997-75d2-95dc-afc492a96be2', NULL, '2025-01-01 12:01:17.722292+00', '{}', NULL);
INSERT INTO public.list_mail_limit VALUES ('\xb174888431bc0faedc816cae4cbcbee766f659a5b63350343914ab7999b7574d', '2025-01-01 13:01:17.722292+00');
INSERT INTO public.message OVERRIDING SYSTEM VALUE VALUES (1, 13, false, '2025-01-01 12:01:33.87+00', 'Rain', 'Hello', NULL, NULL, '2025-01-01 12:01:34.955795+00', NULL, 0, '00000000-0000-0000-0000-000000000000', 2);
INSERT INTO public.notification VALUES ('019421bd-0415-7114-9638-d8403e7e637b', 'webhook', 'order.paid', 2, 1099511627779, NULL, NULL, 'delivered', '2025-01-01 12:00:23.058676+00', 1, '2025-01-01 12:00:23.407323+00', NULL, NULL, NULL);
INSERT INTO public.notification VALUES ('019421bd-024e-73d4-beeb-886d3acab3b9', 'webhook', 'order.paid', 2, 1099511627777, NULL, NULL, 'delivered', '2025-01-01 12:00:22.591622+00', 1, '2025-01-01 12:00:23.464179+00', NULL, NULL, NULL);
INSERT INTO public.notification VALUES ('019421bd-02a3-73a3-ac4b-e5d50925a58e', 'webhook', 'order.paid', 2, 1099511627778, NULL, NULL, 'delivered', '2025-01-01 12:00:22.679909+00', 1, '2025-01-01 12:00:23.464179+00', NULL, NULL, NULL);
INSERT INTO public.notification VALUES ('019421bd-3cf0-75c2-8fa4-d000c9d276ee', 'webhook', 'order.paid', 1, 1099511627777, NULL, NULL, 'delivered', '2025-01-01 12:00:37.557379+00', 1, '2025-01-01 12:00:38.06464+00', NULL, NULL, NULL);
INSERT INTO public.notification VALUES ('019421bd-3cf0-75c2-8fa4-cfffbb484bc5', 'mail', 'order.paid', 1, 1099511627777, NULL, NULL, 'delivered', '2025-01-01 12:00:37.557379+00', 1, '2025-01-01 12:00:38.169828+00', NULL, NULL, NULL);
INSERT INTO public.notification VALUES ('019421bd-703c-7429-90f4-e62bff5c88dd', 'webhook', 'order.paid', 7, 1099511627777, NULL, NULL, 'delivered', '2025-01-01 12:00:50.72812+00', 1, '2025-01-01 12:00:51.03496+00', NULL, NULL, NULL);
INSERT INTO public.notification VALUES ('019421bd-703c-7429-90f4-e62ace19be1a', 'mail', 'order.paid', 7, 1099511627777, NULL, NULL, 'delivered', '2025-01-01 12:00:50.72812+00', 1, '2025-01-01 12:00:51.444618+00', NULL, NULL, NULL);
INSERT INTO public.notification VALUES ('019421bd-7604-77bd-9ce7-a42e2034e9f8', 'webhook', 'order.refunded', 7, 1099511627777, '019421bd-75c7-7364-8de2-1e9db1bffa5c', NULL, 'delivered', '2025-01-01 12:00:52.148085+00', 1, '2025-01-01 12:00:52.895213+00', NULL, NULL, NULL);
INSERT INTO public.notification VALUES ('019421bd-7604-77bd-9ce7-a42dbc54a158', 'mail', 'order.refunded', 7, 1099511627777, '019421bd-75c7-7364-8de2-1e9db1bffa5c', NULL, 'delivered', '2025-01-01 12:00:52.148085+00', 1, '2025-01-01 12:00:53.722065+00', NULL, NULL, NULL);
INSERT INTO public.notification VALUES ('019421bd-d997-75d2-95dc-afc492a96be2', 'mail', 'list.entered', 10, -1, NULL, NULL, 'delivered', '2025-01-01 12:01:17.722292+00', 1, '2025-01-01 12:01:17.813695+00', NULL, NULL, NULL);
INSERT INTO public.operator_action OVERRIDING SYSTEM VALUE VALUES (1, '2025-01-01 12:00:16.870111+00', 'arbiters', 'put concert', '{"concert": "spring"}', NULL);
INSERT INTO public.operator_action OVERRIDING SYSTEM VALUE VALUES (2, '2025-01-01 12:00:16.629+00', 'test', 'arbiter command', '{"command": "{\"put_concert\":{\"concert\":\"spring\"}}", "concerts": ["spring"]}', 1);
INSERT INTO public.operator_action OVERRIDING SYSTEM VALUE VALUES (3, '2025-01-01 12:00:18.263932+00', 'arbiters', 'put concert', '{"concert": "summer"}', NULL);
INSERT INTO public.operator_action OVERRIDING SYSTEM VALUE VALUES (4, '2025-01-01 12:00:18.21+00', 'test', 'arbiter command', '{"command": "{\"put_concert\":{\"concert\":\"summer\"}}", "concerts": ["summer"]}', 2);
INSERT INTO public.operator_action OVERRIDING SYSTEM VALUE VALUES (5, '2025-01-01 12:00:19.7802+00', 'arbiters', 'put concert', '{"concert": "past"}', NULL);
INSERT INTO public.operator_action OVERRIDING SYSTEM VALUE VALUES (6, '2025-01-01 12:00:19.704+00', 'test', 'arbiter command', '{"command": "{\"put_concert\":{\"concert\":\"past\"}}", "concerts": ["past"]}', 3);
INSERT INTO public.operator_action OVERRIDING SYSTEM VALUE VALUES (7, '2025-01-01 12:00:27.483495+00', 'arbiters', 'close', '{"concert": "past"}', NULL);
INSERT INTO public.operator_action OVERRIDING SYSTEM VALUE VALUES (8, '2025-01-01 12:00:27.406+00', 'test', 'arbiter command', '{"command": "{\"close_concert\":{\"concert\":\"past\"}}", "concerts": ["past"]}', 4);
INSERT INTO public.operator_action OVERRIDING SYSTEM VALUE VALUES (9, '2025-01-01 12:00:28.523697+00', 'arbiters', 'begin settlement', '{"concert": "past"}', NULL);
INSERT INTO public.operator_action OVERRIDING SYSTEM VALUE VALUES (10, '2025-01-01 12:00:28.443+00', 'test', 'arbiter command', '{"command": "{\"advance_settlement\":{\"concerts\":[\"past\"],\"stage\":\"settling\"}}", "concerts": ["past"]}', 5);
INSERT INTO public.operator_action OVERRIDING SYSTEM VALUE VALUES (11, '2025-01-01 12:00:29.989463+00', 'arbiters', 'settle concert', '{"concert": "past"}', NULL);
INSERT INTO public.operator_action OVERRIDING SYSTEM VALUE VALUES (12, '2025-01-01 12:00:29.912+00', 'test', 'arbiter command', '{"command": "{\"advance_settlement\":{\"concerts\":[\"past\"],\"stage\":\"settled\"}}", "concerts": ["past"]}', 6);
INSERT INTO public.operator_action OVERRIDING SYSTEM VALUE VALUES (13, '2025-01-01 12:00:31.860009+00', 'arbiters', 'archive concert', '{"concert": "past"}', NULL);
INSERT INTO public.operator_action OVERRIDING SYSTEM VALUE VALUES (14, '2025-01-01 12:00:31.801+00', 'test', 'arbiter command', '{"command": "{\"advance_settlement\":{\"concerts\":[\"past\"],\"stage\":\"archived\"}}", "concerts": ["past"]}', 7);
INSERT INTO public.operator_action OVERRIDING SYSTEM VALUE VALUES (15, '2025-01-01 12:00:42.751751+00', 'arbiters', 'put concert', '{"concert": "jubilee"}', NULL);
INSERT INTO public.operator_action OVERRIDING SYSTEM VALUE VALUES (16, '2025-01-01 12:00:42.713+00', 'test', 'arbiter command', '{"command": "{\"put_concert\":{\"concert\":\"jubilee\"}}", "concerts": ["jubilee"]}', 8);
INSERT INTO public.operator_action OVERRIDING SYSTEM VALUE VALUES (17, '2025-01-01 12:00:42.872184+00', 'arbiters', 'put concert', '{"concert": "ballot"}', NULL);
INSERT INTO public.operator_action OVERRIDING SYSTEM VALUE VALUES (18, '2025-01-01 12:00:42.837+00', 'test', 'arbiter command', '{"command": "{\"put_concert\":{\"concert\":\"ballot\"}}", "concerts": ["ballot"]}', 9);
INSERT INTO public.operator_action OVERRIDING SYSTEM VALUE VALUES (19, '2025-01-01 12:00:43.267582+00', 'arbiters', 'put concert', '{"concert": "gala"}', NULL);
INSERT INTO public.operator_action OVERRIDING SYSTEM VALUE VALUES (20, '2025-01-01 12:00:43.159+00', 'test', 'arbiter command', '{"command": "{\"put_concert\":{\"concert\":\"gala\"}}", "concerts": ["gala"]}', 10);
INSERT INTO public.operator_action OVERRIDING SYSTEM VALUE VALUES (21, '2025-01-01 12:00:45.12217+00', 'arbiters', 'put concert', '{"concert": "play"}', NULL);
INSERT INTO public.operator_action OVERRIDING SYSTEM VALUE VALUES (22, '2025-01-01 12:00:44.968+00', 'test', 'arbiter command', '{"command": "{\"put_concert\":{\"concert\":\"play\"}}", "concerts": ["play"]}', 12);
INSERT INTO public.operator_action OVERRIDING SYSTEM VALUE VALUES (23, '2025-01-01 12:01:09.488+00', 'test', 'arbiter command', '{"command": "{\"set_channel\":{\"channel\":\"agency\",\"pool\":\"play/S\",\"request\":{\"given\":10,\"limit\":20,\"returned\":2}}}", "concerts": ["play"]}', 13);
INSERT INTO public.operator_action OVERRIDING SYSTEM VALUE VALUES (24, '2025-01-01 12:01:10.153564+00', 'arbiters', 'put concert', '{"concert": "lobby"}', NULL);
INSERT INTO public.operator_action OVERRIDING SYSTEM VALUE VALUES (25, '2025-01-01 12:01:09.988+00', 'test', 'arbiter command', '{"command": "{\"put_concert\":{\"concert\":\"lobby\"}}", "concerts": ["lobby"]}', 14);
INSERT INTO public.operator_action OVERRIDING SYSTEM VALUE VALUES (26, '2025-01-01 12:01:12.243388+00', 'arbiters', 'put concert', '{"concert": "reunion"}', NULL);
INSERT INTO public.operator_action OVERRIDING SYSTEM VALUE VALUES (27, '2025-01-01 12:01:12.201+00', 'test', 'arbiter command', '{"command": "{\"put_concert\":{\"concert\":\"reunion\"}}", "concerts": ["reunion"]}', 15);
INSERT INTO public.operator_action OVERRIDING SYSTEM VALUE VALUES (28, '2025-01-01 12:01:20.473024+00', 'arbiters', 'put concert', '{"concert": "club"}', NULL);
INSERT INTO public.operator_action OVERRIDING SYSTEM VALUE VALUES (29, '2025-01-01 12:01:20.403+00', 'test', 'arbiter command', '{"command": "{\"put_concert\":{\"concert\":\"club\"}}", "concerts": ["club"]}', 16);
INSERT INTO public.operator_action OVERRIDING SYSTEM VALUE VALUES (30, '2025-01-01 12:01:22.608428+00', 'arbiters', 'put concert', '{"concert": "club"}', NULL);
INSERT INTO public.operator_action OVERRIDING SYSTEM VALUE VALUES (31, '2025-01-01 12:01:22.514+00', 'test', 'arbiter command', '{"command": "{\"change_concert\":{\"concert\":\"club\"}}", "concerts": ["club"]}', 17);
INSERT INTO public.operator_action OVERRIDING SYSTEM VALUE VALUES (32, '2025-01-01 12:01:29.150043+00', 'arbiters', 'put concert', '{"concert": "opera"}', NULL);
INSERT INTO public.operator_action OVERRIDING SYSTEM VALUE VALUES (33, '2025-01-01 12:01:29.046+00', 'test', 'arbiter command', '{"command": "{\"put_concert\":{\"concert\":\"opera\"}}", "concerts": ["opera"]}', 18);
INSERT INTO public.operator_action OVERRIDING SYSTEM VALUE VALUES (34, '2025-01-01 12:01:33.87+00', 'test', 'arbiter command', '{"command": "{\"send_message\":{\"concert\":\"opera\",\"mail\":{\"subject\":\"Rain\",\"text\":\"Hello\"}}}", "concerts": ["opera"]}', 19);
INSERT INTO public.operator_action OVERRIDING SYSTEM VALUE VALUES (35, '2025-01-01 12:01:35.997989+00', 'arbiters', 'put concert', '{"concert": "meadow"}', NULL);
INSERT INTO public.operator_action OVERRIDING SYSTEM VALUE VALUES (36, '2025-01-01 12:01:35.956+00', 'test', 'arbiter command', '{"command": "{\"put_concert\":{\"concert\":\"meadow\"}}", "concerts": ["meadow"]}', 20);
INSERT INTO public.operator_action OVERRIDING SYSTEM VALUE VALUES (37, '2025-01-01 12:01:40.547458+00', 'arbiters', 'put concert', '{"concert": "express"}', NULL);
INSERT INTO public.operator_action OVERRIDING SYSTEM VALUE VALUES (38, '2025-01-01 12:01:40.469+00', 'test', 'arbiter command', '{"command": "{\"put_concert\":{\"concert\":\"express\"}}", "concerts": ["express"]}', 21);
INSERT INTO public.operator_action OVERRIDING SYSTEM VALUE VALUES (39, '2025-01-01 12:01:45.618104+00', 'arbiters', 'put concert', '{"concert": "premiere"}', NULL);
INSERT INTO public.operator_action OVERRIDING SYSTEM VALUE VALUES (40, '2025-01-01 12:01:45.551+00', 'test', 'arbiter command', '{"command": "{\"put_concert\":{\"concert\":\"premiere\"}}", "concerts": ["premiere"]}', 22);
INSERT INTO public.operator_action OVERRIDING SYSTEM VALUE VALUES (41, '2025-01-01 12:01:51.033371+00', 'arbiters', 'put concert', '{"concert": "fair"}', NULL);
INSERT INTO public.operator_action OVERRIDING SYSTEM VALUE VALUES (42, '2025-01-01 12:01:50.9+00', 'test', 'arbiter command', '{"command": "{\"put_concert\":{\"concert\":\"fair\"}}", "concerts": ["fair"]}', 27);
INSERT INTO public.operator_action OVERRIDING SYSTEM VALUE VALUES (43, '2025-01-01 12:01:51.562098+00', 'arbiters', 'put concert', '{"concert": "finale"}', NULL);
INSERT INTO public.operator_action OVERRIDING SYSTEM VALUE VALUES (44, '2025-01-01 12:01:51.562098+00', 'arbiters', 'put concert', '{"concert": "sleeper"}', NULL);
INSERT INTO public.operator_action OVERRIDING SYSTEM VALUE VALUES (45, '2025-01-01 12:01:51.18+00', 'test', 'arbiter command', '{"command": "{\"put_concert\":{\"concert\":\"finale\"}}", "concerts": ["finale"]}', 30);
INSERT INTO public.operator_action OVERRIDING SYSTEM VALUE VALUES (46, '2025-01-01 12:01:51.247+00', 'test', 'arbiter command', '{"command": "{\"put_concert\":{\"concert\":\"sleeper\"}}", "concerts": ["sleeper"]}', 31);
INSERT INTO public.operator_action OVERRIDING SYSTEM VALUE VALUES (47, '2025-01-01 12:01:53.036019+00', 'arbiters', 'put concert', '{"concert": "cabaret"}', NULL);
INSERT INTO public.operator_action OVERRIDING SYSTEM VALUE VALUES (48, '2025-01-01 12:01:52.911+00', 'test', 'arbiter command', '{"command": "{\"put_concert\":{\"concert\":\"cabaret\"}}", "concerts": ["cabaret"]}', 32);
INSERT INTO public.operator_action OVERRIDING SYSTEM VALUE VALUES (49, '2025-01-01 12:01:59.290328+00', 'arbiters', 'put concert', '{"concert": "fair"}', NULL);
INSERT INTO public.operator_action OVERRIDING SYSTEM VALUE VALUES (50, '2025-01-01 12:01:59.172+00', 'test', 'arbiter command', '{"command": "{\"cancel_tier\":{\"concert\":\"fair\",\"tier\":\"sat\"}}", "concerts": ["fair"]}', 33);
INSERT INTO public.operator_action OVERRIDING SYSTEM VALUE VALUES (51, '2025-01-01 12:02:04.926092+00', 'arbiters', 'pause sale', '{"concert": "spring"}', NULL);
INSERT INTO public.operator_action OVERRIDING SYSTEM VALUE VALUES (52, '2025-01-01 12:02:04.875+00', 'test', 'arbiter command', '{"command": "{\"pause_concert\":{\"concert\":\"spring\",\"paused\":true}}", "concerts": ["spring"]}', 34);
INSERT INTO public.order_summary VALUES (2, 1099511627777, 'west', '2025-01-01 12:00:22.591+00', NULL, 'WEST-0-1-1-FSGL', 'A', 'EUR', 'provider', 1, 0, 1000, 0, 0, 0, '', '[{"day": "2025-01-01", "tax": 0, "fees": 0, "owed": 0, "paid": 1000, "tier": "A", "orders": 1, "tickets": 1, "category": "full", "currency": "EUR", "disputed": 0, "refunded": 0, "at_provider": 1000, "tax_refunded": 0, "refunded_tickets": 0}]', true);
INSERT INTO public.order_summary VALUES (2, 1099511627778, 'west', '2025-01-01 12:00:22.679+00', NULL, 'WEST-0-1-2-ZVGH', 'A', 'EUR', 'provider', 3, 0, 3000, 0, 0, 0, '', '[{"day": "2025-01-01", "tax": 0, "fees": 0, "owed": 0, "paid": 3000, "tier": "A", "orders": 1, "tickets": 3, "category": "full", "currency": "EUR", "disputed": 0, "refunded": 0, "at_provider": 3000, "tax_refunded": 0, "refunded_tickets": 0}]', true);
INSERT INTO public.order_summary VALUES (2, 1099511627779, 'west', '2025-01-01 12:00:23.058+00', NULL, 'WEST-0-1-3-TJJF', 'A', 'EUR', 'provider', 2, 0, 2000, 0, 0, 0, '', '[{"day": "2025-01-01", "tax": 0, "fees": 0, "owed": 0, "paid": 2000, "tier": "A", "orders": 1, "tickets": 2, "category": "full", "currency": "EUR", "disputed": 0, "refunded": 0, "at_provider": 2000, "tax_refunded": 0, "refunded_tickets": 0}]', true);
INSERT INTO public.order_summary VALUES (1, 1099511627777, 'west', '2025-01-01 12:00:37.557+00', NULL, 'WEST-0-1-1-VVTC', 'A', 'EUR', 'provider', 2, 0, 2000, 0, 0, 0, '', '[{"day": "2025-01-01", "tax": 0, "fees": 0, "owed": 0, "paid": 2000, "tier": "A", "orders": 1, "tickets": 2, "category": "full", "currency": "EUR", "disputed": 0, "refunded": 0, "at_provider": 2000, "tax_refunded": 0, "refunded_tickets": 0}]', true);
INSERT INTO public.order_summary VALUES (7, 1099511627777, 'west', '2025-01-01 12:00:50.728+00', NULL, 'WEST-0-1-1-CDLZ', 'A', 'EUR', 'provider', 2, 2, 11800, 11800, 0, 0, '', '[{"day": "2025-01-01", "tax": 1884, "fees": 500, "owed": 0, "paid": 11800, "tier": "A", "orders": 1, "tickets": 2, "category": "full", "currency": "EUR", "disputed": 0, "refunded": 11800, "at_provider": 0, "tax_refunded": 1884, "refunded_tickets": 2}]', true);
INSERT INTO public.order_word VALUES (1, 1099511627777, '0c56b5c5-5f9c-a799-10af-44c2aed1790f', '@example.org', ' @example.org buyer test', '2025-01-01 12:00:37.557+00');
INSERT INTO public.order_word VALUES (1, 1099511627777, '0c56b5c5-5f9c-a799-10af-44c2aed1790f', 'buyer', ' @example.org buyer test', '2025-01-01 12:00:37.557+00');
INSERT INTO public.order_word VALUES (1, 1099511627777, '0c56b5c5-5f9c-a799-10af-44c2aed1790f', 'test', ' @example.org buyer test', '2025-01-01 12:00:37.557+00');
INSERT INTO public.order_word VALUES (7, 1099511627777, 'eba0d12c-5e8f-08a6-7a96-cca7c93f9053', '@example.org', ' @example.org buyer test', '2025-01-01 12:00:50.728+00');
INSERT INTO public.order_word VALUES (7, 1099511627777, 'eba0d12c-5e8f-08a6-7a96-cca7c93f9053', 'buyer', ' @example.org buyer test', '2025-01-01 12:00:50.728+00');
INSERT INTO public.order_word VALUES (7, 1099511627777, 'eba0d12c-5e8f-08a6-7a96-cca7c93f9053', 'test', ' @example.org buyer test', '2025-01-01 12:00:50.728+00');
INSERT INTO public.payment VALUES ('pi_3g0N4bUaU0QjKIR2q7vys6zf', 'sandbox', 2, 1099511627777, 1000, 'EUR', 'succeeded', false, 'pi_3g0N4bUaU0QjKIR2q7vys6zf_secret_WFmlUa7c5pXdJR4OElFWH7oy', NULL, '2025-01-01 12:00:22.496584+00', '2025-01-01 12:00:22.591622+00', '2025-01-01 13:02:44.201534+00', NULL, NULL, NULL);
INSERT INTO public.payment VALUES ('pi_4HTgGiSLeqZewQrOx4mbKBFB', 'sandbox', 2, 1099511627778, 3000, 'EUR', 'succeeded', false, 'pi_4HTgGiSLeqZewQrOx4mbKBFB_secret_d5m1yHKFrE5OBkpqpeP5dkQu', NULL, '2025-01-01 12:00:22.637852+00', '2025-01-01 12:00:22.679909+00', '2025-01-01 13:03:13.183534+00', NULL, NULL, NULL);
INSERT INTO public.payment VALUES ('pi_c3ElOgootgDALAcVNZ0mEplF', 'sandbox', 2, 1099511627779, 2000, 'EUR', 'succeeded', false, 'pi_c3ElOgootgDALAcVNZ0mEplF_secret_oKgysiOJG5J2ZUVA0mhpPyl7', NULL, '2025-01-01 12:00:22.946474+00', '2025-01-01 12:00:23.058676+00', '2025-01-01 13:00:40.600808+00', NULL, NULL, NULL);
INSERT INTO public.payment VALUES ('pi_nkrnLsM7gTGLgpSkmueU4pNA', 'sandbox', 1, 1099511627777, 2000, 'EUR', 'succeeded', false, 'pi_nkrnLsM7gTGLgpSkmueU4pNA_secret_sS789SCs8t7E6mj6PemimT6t', NULL, '2025-01-01 12:00:37.489778+00', '2025-01-01 12:00:37.557379+00', '2025-01-01 13:00:36.565727+00', NULL, NULL, NULL);
INSERT INTO public.payment VALUES ('pi_EaJDXeOBbCDi7tkkjiz30CE4', 'sandbox', 7, 1099511627777, 11800, 'EUR', 'refunded', false, 'pi_EaJDXeOBbCDi7tkkjiz30CE4_secret_mftXJCjP2w0UWhQrWE2Jjn0P', NULL, '2025-01-01 12:00:50.700137+00', '2025-01-01 12:00:52.612811+00', '2025-01-01 13:01:51.188448+00', NULL, NULL, NULL);
INSERT INTO public.person_salt VALUES ('4bb3ef92-3292-fc9e-a175-d0329fddbc9c', 'd9837cfc-4ef7-2377-ee64-88904825e679');
INSERT INTO public.picture VALUES ('3faa9ed1e68898c87b158ee9b16b57b4bf848075bc0c920684aca0119787da25', '\xffd8ffe000104a46494600010200000200020000ffc0001108003a003a03011100021101031101ffdb0043000503040404030504040405050506070c08070707070f0b0b090c110f1212110f111113161c1713141a1511111821181a1d1d1f1f1f13172224221e241c1e1f1effdb0043010505050706070e08080e1e1411141e1e1e1e1e1e1e1e1e1e1e1e1e1e1e1e1e1e1e1e1e1e1e1e1e1e1e1e1e1e1e1e1e1e1e1e1e1e1e1e1e1e1e1e1e1e1e1e1e1effc4001f0000010501010101010100000000000000000102030405060708090a0bffc400b5100002010303020403050504040000017d01020300041105122131410613516107227114328191a1082342b1c11552d1f02433627282090a161718191a25262728292a3435363738393a434445464748494a535455565758595a636465666768696a737475767778797a838485868788898a92939495969798999aa2a3a4a5a6a7a8a9aab2b3b4b5b6b7b8b9bac2c3c4c5c6c7c8c9cad2d3d4d5d6d7d8d9dae1e2e3e4e5e6e7e8e9eaf1f2f3f4f5f6f7f8f9faffc4001f0100030101010101010101010000000000000102030405060708090a0bffc400b51100020102040403040705040400010277000102031104052131061241510761711322328108144291a1b1c109233352f0156272d10a162434e125f11718191a262728292a35363738393a434445464748494a535455565758595a636465666768696a737475767778797a82838485868788898a92939495969798999aa2a3a4a5a6a7a8a9aab2b3b4b5b6b7b8b9bac2c3c4c5c6c7c8c9cad2d3d4d5d6d7d8d9dae2e3e4e5e6e7e8e9eaf2f3f4f5f6f7f8f9faffda000c03010002110311003f00f966b5242800a002800a002800a002801634792458e34677621555464927a00293692bb19edfa57eccfe36bbd3e1b9bad4f47b196450cd6f23bb3c7ecc5548cfd09fad7c7d5e34c1426e318ca4975d35fc4f4a395556aeda459ff865ff00177fd0c1a1fe72ff00f1159ffaef84ff009f72fc3fccafec9a9fcc83fe197fc5dff430687f9cbffc451febbe13fe7dcbf0ff0030fec9a9fcc83fe197fc5dff00430687f9cbff00c451febbe13fe7dcbf0ff30fec9a9fcc80fecbfe2fc1c6bfa113db265ffe229ffaef83ff009f72fc3fcc3fb26aff00323c77c61e1cd57c27e22bad075a8043796c406da72ac08c8653dc1073fcf06beab078ca58da31ad45de2cf3aad29529384b7322ba8ccdcf87e01f1ef8781ffa0a5b7fe8d5ae3cc3fdd2aff865f9335a3fc48faa3f43ebf093ebc2800a00e3342f0f789ad3e276b5aedef8b24bcd16eadd52db4a39c5bb7cb86c670b8dadc8e5b773d2bd6c462f0d3c053a30a569a7acbbff005a7a1cd0a75156949cae9f43b3af24e93e3afdb100ff0085b517fd82e1ff00d0e4afd5b833fe45cffc4ff247cee69fc7f91e335f5879a2c6ef1c8b246ec8ea432b29c10474229349ab31ec7d7dfb22f88fc43af783352875bb8b8bc82c6e962b4b99c96620ae5a3dc7aedf94f3c8dd8e98afcb78c30787c36260e8a49c95da5f9dbcff0043e832cab39d36a5ad8f6caf903d30a00f3df0d681e0fb5f8cbe20d6b4ff0010cb73e23b8b555bcd38dc861021f2f9db8cff000a75240dddb22bddc562f193cb29519d3b534f495b77af5fbfd4e3a74e92af29297bdd8d9f8b5aaeaba1fc36d7b56d1149bfb6b4678885ddb3a02f8ff6412dcf1c735c993d0a588c752a55be16f5ff002f9ec69899ca14a528ee7c0da9ea37faa5e3de6a57b717b72ff7a59e42ee7f13cd7ed94a8d3a31e4a7149765a1f2b29393bc9dcad5a126bf82ada0bcf19689697512cb04fa8411ca8dd195a45041fa835cb8d9ca186a928bb3517f91a5249d48a7dd1fa11a3e97a768da745a7695636f656908c470c081157f015f8656af52bcdd4ab26dbeacfae8c230568ab22e5645050079d7866f7e1e4bf19f5fb4d234f78fc5d1da837f73b1c2489fbbc85c9db9c94c90067d4d7bd8aa5982cb294aacbf737f7569bebf3ef6d4e3a72a2f112515ef753d11943295600823041ef5e16c759f167ed4fa2691a0fc4f169a369d6f616f25847334502044de59f270381d074afd6f853135b1380e6ab27269b577db43e6f31a71856b455b43ca2be98e02c6997b3e9da95aea16c409ed6649a324646e560c3f5159d5a71ab095396cd5bef2a327169ae87d65a57ed31e089b4f864d474fd62d6eca8f3628e149115bbed6dc323ea07d2bf32abc158d8cdaa728b5d356bf43de8e6b49ad53b96bfe1a4fe1e7fcf1d73ff0153ff8bacffd4ccc7bc7ef7fe457f6a50f30ff008693f879ff003c75cffc054ffe2e8ff53331ef1fbdff00907f6a50f32bc7fb437c2f8af65be8f4dd512ea650b2ceb611891c0e819b7e481ef56f84734715072565d2eedf90bfb4b0e9decfee273fb4a7c3c00916fae9f616a9ff00c5d47fa9998f78fdeffc87fda947ccf9b3e30f8d5bc7de38b9d7c5a9b5b7d8b05b44c72cb1ae71b88ee4927db38e719afd0326cb565b85542f77bb7e6cf1b155fdbd47338faf54e60a002800a002800a002800a002800a002800a002800a002800a002803fffd9', '\xffd8ffe000104a46494600010200000100010000ffc0001108003a003a03011100021101031101ffdb0043000503040404030504040405050506070c08070707070f0b0b090c110f1212110f111113161c1713141a1511111821181a1d1d1f1f1f13172224221e241c1e1f1effdb0043010505050706070e08080e1e1411141e1e1e1e1e1e1e1e1e1e1e1e1e1e1e1e1e1e1e1e1e1e1e1e1e1e1e1e1e1e1e1e1e1e1e1e1e1e1e1e1e1e1e1e1e1e1e1e1e1effc4001f0000010501010101010100000000000000000102030405060708090a0bffc400b5100002010303020403050504040000017d01020300041105122131410613516107227114328191a1082342b1c11552d1f02433627282090a161718191a25262728292a3435363738393a434445464748494a535455565758595a636465666768696a737475767778797a838485868788898a92939495969798999aa2a3a4a5a6a7a8a9aab2b3b4b5b6b7b8b9bac2c3c4c5c6c7c8c9cad2d3d4d5d6d7d8d9dae1e2e3e4e5e6e7e8e9eaf1f2f3f4f5f6f7f8f9faffc4001f0100030101010101010101010000000000000102030405060708090a0bffc400b51100020102040403040705040400010277000102031104052131061241510761711322328108144291a1b1c109233352f0156272d10a162434e125f11718191a262728292a35363738393a434445464748494a535455565758595a636465666768696a737475767778797a82838485868788898a92939495969798999aa2a3a4a5a6a7a8a9aab2b3b4b5b6b7b8b9bac2c3c4c5c6c7c8c9cad2d3d4d5d6d7d8d9dae2e3e4e5e6e7e8e9eaf2f3f4f5f6f7f8f9faffda000c03010002110311003f00f966b5242800a002800a002800a002801634792458e34677621555464927a00293692bb03dbf4bfd99fc6d77610dcdd6a7a3d8cb22866b791dd9e3f662aa467e84fd6be3eaf1a60a13718c6524bae9afe27a51caeab576d22cff00c32ff8bbfe860d0ff397ff0088acff00d77c27fcfb97e1fe657f6554fe641ff0cbfe2eff00a18343fce5ff00e228ff005df09ff3ee5f87f987f6554fe641ff000cbfe2effa18343fce5ffe228ff5df09ff003ee5f87f987f6554fe6407f65ff17e0e35fd089ed932ff00f114ff00d77c1ffcfb97e1fe63fecaabfcc8f1df18787355f09f886eb41d6a010de5b101b69cab0232194f7041cff3c1afaac1e3296368c6b51778b3ceab4a54a4e12dcc8aea33373e1f807c7be1e07fe8296dff00a356b8f30ff74abfe197e4cd68ff00123ea8fd0fafc24faf0a0028038bd0bc3de26b4f89bacebb7be2c92ef45bab754b6d28e716edf2e1b19c2e36b72396ddcf4af5f118bc34f014e8c295a69eb2effd69e872429d45565272ba7d0ed2bc83acf8ebf6c403fe16d45ff60b87ff004392bf56e0cff9173ff13fc91f3b9a7f1fe478cd7d61e68b1bbc722c91bb23a90caca70411d08a4d26acc7b1f5efec8de23f10ebde0cd461d6ee2e2f20b1ba58ad2e67259882b968f71ebb7e53cf23763a62bf2de30c1e1f0d8983a2927257697e76f3fd0f7f2dab39d36a5ad8f6daf903d40a00f3cf0de83e10b5f8cbafeb5a7f8825b9f115c5aaade69e6e430810f97cedc67f853a9206eed915ef62b178c9e594a8ce9da9a7a4adbbd7afdfea70d385355e5252f7bb1b3f16b55d5743f86faeeada22937f6d68cf110bbb67405f1fec825b9e38e6b8f27a14b118ea54ab7c2debfe5f3d8d71339429ca51dcf81f53d46ff54bc7bcd4af6e2f6e5fef4b3c85dcfe279afdb2951a7463c94e292ecb43e5a52727793b95ab424d7f055b4179e32d12d2ea259609f50823951ba32b48a083f506b971b39430d5251766a2ff00234a493a914fba3f41f47d2f4ed1b4e8b4ed2ac6decad61188e181022afe02bf0cad5ea579ba9564db7d59f5b08460ad15645dac8b0a00f39f0cdefc3c97e336bf69a469ef1f8ba3b506fee76384913f7790b93b739299200cfa9af7f154b305965295597ee6feead37d7e7deda9c54e545d7928af7ba9e8aca194ab00411820f7af0763b0f8b3f6a6d1348d07e278b4d1b4eb7b0b792c2399a2810226f2cf9381c0e83a57eb7c2989ad89c0735593934dabbeda1f3598538c2b5a2ada1e515f4c709634cbd9f4ed4ad750b6204f6b324d19232372b061fa8acead38d584a9cb66adf7951938b4d743eb1d2bf697f044da7c326a3a7eb16b745479b1470a488addf6b6e191f503e95f99d5e0ac6c66d53945ae9ab5fa1eec734a4d6a9dcb7ff0d25f0f7fe78eb9ff0080a9ff00c5d65fea6663de3f7bff0022bfb5287987fc3497c3dff9e3ae7fe02a7ff1747fa9998f78fdeffc83fb5287995e3fda1be17c57b2df47a6ea897532859675b08c48e0740cdbf240f7ab7c239a38a8392b2e9776fc85fda5874ef67f7131fda4fe1e0048b7d70fb0b54ffe2ea3fd4ccc7bc7ef7fe43fed3a3e67cdbf183c6ade3ef1bdcebe2d4dadbec582da2639658d738dc4772493ed9c738cd7e819365ab2dc2aa17bbddbf3678f89adede6e671f5ea9cc140050014005001400500140050014005001400500140050014005007ffd9', '2025-01-01 12:01:46.208557+00', '2025-01-01 12:01:48.015203+00', 1);
INSERT INTO public.queue_generation VALUES (18, 0, 1, 0, 0, NULL, NULL);
INSERT INTO public.queue_generation VALUES (19, 0, 1, 0, 0, NULL, NULL);
INSERT INTO public.queue_generation VALUES (2, 0, 1, 3, 3, NULL, NULL);
INSERT INTO public.queue_generation VALUES (20, 0, 1, 0, 0, NULL, NULL);
INSERT INTO public.queue_generation VALUES (1, 0, 1, 1, 1, NULL, NULL);
INSERT INTO public.queue_generation VALUES (5, 0, 1, 0, 0, NULL, NULL);
INSERT INTO public.queue_generation VALUES (21, 0, 1, 0, 0, NULL, NULL);
INSERT INTO public.queue_generation VALUES (6, 0, 1, 1, 1, NULL, NULL);
INSERT INTO public.queue_generation VALUES (7, 0, 1, 1, 1, NULL, NULL);
INSERT INTO public.queue_generation VALUES (9, 1, 1, 0, 0, NULL, NULL);
INSERT INTO public.queue_generation VALUES (9, 2, 1, 0, 0, NULL, NULL);
INSERT INTO public.queue_generation VALUES (9, 3, 1, 0, 0, NULL, NULL);
INSERT INTO public.queue_generation VALUES (9, 4, 1, 0, 0, NULL, NULL);
INSERT INTO public.queue_generation VALUES (9, 5, 1, 0, 0, NULL, NULL);
INSERT INTO public.queue_generation VALUES (9, 6, 1, 0, 0, NULL, NULL);
INSERT INTO public.queue_generation VALUES (9, 7, 1, 0, 0, NULL, NULL);
INSERT INTO public.queue_generation VALUES (9, 0, 1, 1, 1, NULL, NULL);
INSERT INTO public.queue_generation VALUES (10, 0, 1, 0, 0, NULL, NULL);
INSERT INTO public.queue_generation VALUES (11, 0, 1, 0, 0, NULL, NULL);
INSERT INTO public.queue_generation VALUES (13, 0, 1, 0, 0, NULL, NULL);
INSERT INTO public.queue_generation VALUES (15, 0, 1, 0, 0, NULL, NULL);
INSERT INTO public.queue_generation VALUES (16, 0, 1, 0, 0, NULL, NULL);
INSERT INTO public.queue_generation VALUES (17, 0, 1, 0, 0, NULL, NULL);
INSERT INTO public.quota VALUES (20, 1, 10, 0, 0, 0, 0, 0, 0, 0, NULL, NULL, NULL, NULL, NULL, DEFAULT, DEFAULT, DEFAULT, DEFAULT);
INSERT INTO public.quota VALUES (18, 0, 199, 100, 0, 0, 0, 0, 0, 0, NULL, NULL, NULL, NULL, NULL, DEFAULT, DEFAULT, DEFAULT, DEFAULT);
INSERT INTO public.quota VALUES (18, 1, 199, 100, 0, 0, 0, 0, 0, 0, NULL, NULL, NULL, NULL, NULL, DEFAULT, DEFAULT, DEFAULT, DEFAULT);
INSERT INTO public.quota VALUES (2, 0, 100, 0, 6, 0, 6, 0, 0, 1735732821801, NULL, NULL, NULL, NULL, NULL, DEFAULT, DEFAULT, DEFAULT, DEFAULT);
INSERT INTO public.quota VALUES (11, 0, 100, 0, 0, 0, 0, 0, 0, 0, NULL, NULL, NULL, NULL, NULL, DEFAULT, DEFAULT, DEFAULT, DEFAULT);
INSERT INTO public.quota VALUES (11, 1, 2, 0, 0, 0, 0, 0, 0, 0, NULL, NULL, NULL, NULL, NULL, DEFAULT, DEFAULT, DEFAULT, DEFAULT);
INSERT INTO public.quota VALUES (4, 0, 0, 0, 0, 0, 0, 0, 0, 0, NULL, NULL, NULL, NULL, NULL, DEFAULT, DEFAULT, DEFAULT, DEFAULT);
INSERT INTO public.quota VALUES (4, 1, 0, 0, 0, 0, 0, 0, 0, 0, NULL, NULL, NULL, NULL, NULL, DEFAULT, DEFAULT, DEFAULT, DEFAULT);
INSERT INTO public.quota VALUES (5, 0, 0, 0, 0, 0, 0, 0, 0, 0, NULL, NULL, NULL, NULL, NULL, DEFAULT, DEFAULT, DEFAULT, DEFAULT);
INSERT INTO public.quota VALUES (6, 0, 0, 0, 0, 0, 0, 0, 0, 0, NULL, NULL, NULL, NULL, NULL, DEFAULT, DEFAULT, DEFAULT, DEFAULT);
INSERT INTO public.quota VALUES (9, 0, 7, 2, 1, 0, 0, 0, 0, 1735732870315, '2025-01-01 12:01:09.6003+00', 0, NULL, NULL, NULL, DEFAULT, DEFAULT, DEFAULT, DEFAULT);
INSERT INTO public.quota VALUES (13, 0, 20, 0, 0, 0, 0, 0, 0, 0, NULL, NULL, '{[11,21),[33,43)}', '{[11,21),[33,43)}', NULL, DEFAULT, DEFAULT, DEFAULT, DEFAULT);
INSERT INTO public.quota VALUES (7, 0, 20, 0, 2, 0, 2, 2, 0, 1735732848940, NULL, NULL, '{[11,21),[33,43)}', '{[11,21),[33,43)}', NULL, DEFAULT, DEFAULT, DEFAULT, DEFAULT);
INSERT INTO public.quota VALUES (7, 1, 100, 8, 0, 0, 0, 0, 0, 0, NULL, NULL, NULL, NULL, NULL, DEFAULT, DEFAULT, DEFAULT, DEFAULT);
INSERT INTO public.quota VALUES (15, 0, 100, 0, 0, 0, 0, 0, 0, 0, NULL, NULL, NULL, NULL, NULL, DEFAULT, DEFAULT, DEFAULT, DEFAULT);
INSERT INTO public.quota VALUES (15, 1, 2, 0, 0, 0, 0, 0, 0, 0, NULL, NULL, NULL, NULL, NULL, DEFAULT, DEFAULT, DEFAULT, DEFAULT);
INSERT INTO public.quota VALUES (16, 0, 0, 0, 0, 0, 0, 0, 0, 0, NULL, NULL, NULL, NULL, NULL, DEFAULT, DEFAULT, DEFAULT, DEFAULT);
INSERT INTO public.quota VALUES (16, 1, 0, 0, 0, 0, 0, 0, 0, 0, NULL, NULL, NULL, NULL, NULL, DEFAULT, DEFAULT, DEFAULT, DEFAULT);
INSERT INTO public.quota VALUES (10, 0, 0, 0, 0, 0, 0, 0, 0, 0, NULL, NULL, NULL, NULL, NULL, DEFAULT, DEFAULT, DEFAULT, DEFAULT);
INSERT INTO public.quota VALUES (16, 2, 0, 0, 0, 0, 0, 0, 0, 0, NULL, NULL, NULL, NULL, NULL, DEFAULT, DEFAULT, DEFAULT, DEFAULT);
INSERT INTO public.quota VALUES (1, 0, 100, 98, 2, 0, 2, 0, 0, 1735732836289, NULL, NULL, NULL, NULL, NULL, DEFAULT, DEFAULT, DEFAULT, DEFAULT);
INSERT INTO public.quota VALUES (16, 3, 0, 0, 0, 0, 0, 0, 0, 0, NULL, NULL, NULL, NULL, NULL, DEFAULT, DEFAULT, DEFAULT, DEFAULT);
INSERT INTO public.quota VALUES (17, 0, 0, 0, 0, 0, 0, 0, 0, 0, NULL, NULL, NULL, NULL, NULL, DEFAULT, DEFAULT, DEFAULT, DEFAULT);
INSERT INTO public.quota VALUES (20, 0, 10, 0, 0, 0, 0, 0, 0, 0, NULL, NULL, NULL, NULL, NULL, DEFAULT, DEFAULT, DEFAULT, DEFAULT);
INSERT INTO public.quota VALUES (21, 0, 0, 0, 0, 0, 0, 0, 0, 0, NULL, NULL, '{}', '{}', NULL, DEFAULT, DEFAULT, DEFAULT, DEFAULT);
INSERT INTO public.quota VALUES (19, 0, 199, 100, 0, 0, 0, 0, 0, 0, NULL, NULL, NULL, NULL, NULL, DEFAULT, DEFAULT, DEFAULT, DEFAULT);
INSERT INTO public.refinery_schema_history VALUES (1, 'region', '2025-01-01T12:00:06.159146329Z', '4065342079909430207');
INSERT INTO public.refinery_schema_history VALUES (2, 'former_limits', '2025-01-01T12:00:09.071355732Z', '6146694395872070801');
INSERT INTO public.refinery_schema_history VALUES (3, 'reversals', '2025-01-01T12:00:09.170952256Z', '15713835701903990902');
INSERT INTO public.refinery_schema_history VALUES (4, 'endpoint_limit', '2025-01-01T12:00:09.259370235Z', '7493588263837558834');
INSERT INTO public.refinery_schema_history VALUES (5, 'restore_search', '2025-01-01T12:00:09.278235537Z', '7062802536885242854');
INSERT INTO public.refinery_schema_history VALUES (6, 'backup_regions', '2025-01-01T12:00:09.336318415Z', '16287003861900706837');
INSERT INTO public.refinery_schema_history VALUES (7, 'concert_times', '2025-01-01T12:00:09.416924864Z', '7594010926882131667');
INSERT INTO public.refinery_schema_history VALUES (8, 'buyer_mails', '2025-01-01T12:00:09.442955988Z', '2813883981653306397');
INSERT INTO public.refinery_schema_history VALUES (9, 'door_events', '2025-01-01T12:00:09.479736413Z', '11897267873679858268');
INSERT INTO public.refinery_schema_history VALUES (10, 'copy_changes', '2025-01-01T12:00:09.580083983Z', '6327203148529819903');
INSERT INTO public.refinery_schema_history VALUES (11, 'draws', '2025-01-01T12:00:09.825151497Z', '12482179579712914383');
INSERT INTO public.refinery_schema_history VALUES (12, 'saved_cards', '2025-01-01T12:00:10.21043269Z', '7992996515043014013');
INSERT INTO public.refinery_schema_history VALUES (13, 'gates', '2025-01-01T12:00:10.395732342Z', '16073445196644950634');
INSERT INTO public.refinery_schema_history VALUES (14, 'running_draws_compatible', '2025-01-01T12:00:10.42177611Z', '14508564618091320075');
INSERT INTO public.refinery_schema_history VALUES (15, 'catalogue', '2025-01-01T12:00:10.463164541Z', '803070172899174892');
INSERT INTO public.refinery_schema_history VALUES (16, 'invoices', '2025-01-01T12:00:10.575732143Z', '8543250450916597782');
INSERT INTO public.refinery_schema_history VALUES (17, 'transfers', '2025-01-01T12:00:10.886677787Z', '6906350753431653548');
INSERT INTO public.refinery_schema_history VALUES (18, 'seats', '2025-01-01T12:00:10.985090695Z', '7919413253144455001');
INSERT INTO public.refinery_schema_history VALUES (19, 'settings_compatible', '2025-01-01T12:00:11.260621219Z', '13022666525401127328');
INSERT INTO public.refinery_schema_history VALUES (20, 'owed_tickets', '2025-01-01T12:00:11.301242773Z', '10473114125864490552');
INSERT INTO public.refinery_schema_history VALUES (21, 'invoice_files', '2025-01-01T12:00:11.403837188Z', '11664650961384323600');
INSERT INTO public.refinery_schema_history VALUES (22, 'back_office', '2025-01-01T12:00:11.543770223Z', '9356101048744984833');
INSERT INTO public.refinery_schema_history VALUES (23, 'shop', '2025-01-01T12:00:12.011201584Z', '8057724822333076122');
INSERT INTO public.refinery_schema_history VALUES (24, 'waiting_list', '2025-01-01T12:00:12.085284752Z', '17851693525026170024');
INSERT INTO public.refinery_schema_history VALUES (25, 'seat_choice', '2025-01-01T12:00:12.545388338Z', '15109307684482113660');
INSERT INTO public.refinery_schema_history VALUES (26, 'passes', '2025-01-01T12:00:12.568806842Z', '7155750665724014437');
INSERT INTO public.refinery_schema_history VALUES (27, 'tour_compatible', '2025-01-01T12:00:12.586734138Z', '15764936338452953081');
INSERT INTO public.refinery_schema_history VALUES (28, 'statistics_compatible', '2025-01-01T12:00:12.605254304Z', '660264790584532275');
INSERT INTO public.refinery_schema_history VALUES (29, 'list_batches_compatible', '2025-01-01T12:00:12.622318966Z', '4292072864326774139');
INSERT INTO public.refinery_schema_history VALUES (30, 'part_refunds', '2025-01-01T12:00:12.642343077Z', '3201077139018961057');
INSERT INTO public.refinery_schema_history VALUES (31, 'list_codes', '2025-01-01T12:00:12.712444592Z', '11420806097585895432');
INSERT INTO public.refinery_schema_history VALUES (32, 'own_times', '2025-01-01T12:00:12.741212078Z', '16985138574993490256');
INSERT INTO public.refinery_schema_history VALUES (33, 'lost_orders_compatible', '2025-01-01T12:00:12.830524642Z', '1408866279358377375');
INSERT INTO public.refinery_schema_history VALUES (34, 'hall_names_compatible', '2025-01-01T12:00:12.904919884Z', '4203989231105203631');
INSERT INTO public.refinery_schema_history VALUES (35, 'shop_settings_compatible', '2025-01-01T12:00:12.925186509Z', '16775710948249953899');
INSERT INTO public.refinery_schema_history VALUES (36, 'staff_tasks_compatible', '2025-01-01T12:00:12.968273448Z', '11141309730345588126');
INSERT INTO public.refinery_schema_history VALUES (37, 'team_copy_compatible', '2025-01-01T12:00:13.083290275Z', '2414769988717841435');
INSERT INTO public.refinery_schema_history VALUES (38, 'message_audiences', '2025-01-01T12:00:13.133731531Z', '4496091839315906293');
INSERT INTO public.refinery_schema_history VALUES (39, 'other_seats', '2025-01-01T12:00:13.176320127Z', '9050361866124408381');
INSERT INTO public.refinery_schema_history VALUES (40, 'outside_copies_compatible', '2025-01-01T12:00:13.214632019Z', '4885906210219820560');
INSERT INTO public.refinery_schema_history VALUES (41, 'review_compatible', '2025-01-01T12:00:13.328395059Z', '4765368857109586192');
INSERT INTO public.refinery_schema_history VALUES (42, 'late_codes_compatible', '2025-01-01T12:00:13.384313506Z', '4984720084736983178');
INSERT INTO public.refinery_schema_history VALUES (43, 'conditions_compatible', '2025-01-01T12:00:13.496145873Z', '12021640075153076889');
INSERT INTO public.refinery_schema_history VALUES (44, 'ticket_names_compatible', '2025-01-01T12:00:13.578076599Z', '14279776687600638907');
INSERT INTO public.refund VALUES ('019421bd-75c7-7364-8de2-1e9db1bffa5c', 'pi_EaJDXeOBbCDi7tkkjiz30CE4', 7, 1099511627777, 11800, 'EUR', true, 'buyer', 're_yzC8vdxxI0LQldE8iuyQICkR', '2025-01-01 12:00:52.148085+00', '2025-01-01 12:00:52.612811+00', false, 1, '2025-01-01 12:00:52.612811+00', 'unsent', 0, 0, 11800, 0, NULL, 0, '2025-01-01 12:00:52.547102+00', NULL, NULL);
INSERT INTO public.region VALUES (true, 'west', '7bd07216-eee7-4582-8c4b-9e596d109efa', 'arbiters', 0, 0, 1, '{}', '7454915621952662650:1:7bd07216eee745828c4b9e596d109efa', NULL, NULL, NULL, '2025-01-01 12:02:08.76086+00', '2025-01-01 12:02:08.760597+00', 0, 27, false, '{"east": "west", "west": "east"}');
INSERT INTO public.rejected_range VALUES (6, 0, 1, 1, 1, 'sold_out', NULL, 5, '2025-01-01 12:01:04.219306+00');
INSERT INTO public.reservation VALUES (2, 1099511627777, '1a595c71-8190-1276-2e45-2b7d62de7c77', 'eb9e0ef9-dccf-e649-2261-13c9f026ec16', NULL, 1735732821472, 'sold', NULL, 0, 1, 0, 1000, '2025-01-01 12:00:21.712534+00', NULL, '2025-01-01 13:02:44.201534+00', false, false, false, 'pi_3g0N4bUaU0QjKIR2q7vys6zf', NULL, NULL, 'EQEEAQR3ZXN0BnN1bW1lcgAAAQAAAAABAZQhvP3gGllccYGQEnYuRSt9Yt58dwD5kmq0DYWc2DKEnTxnaqiA', NULL, 2, '2025-01-01 12:00:22.591622+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.reservation VALUES (2, 1099511627778, '43913cd9-cd15-d177-3aa0-f21aa99e3103', 'f44a5948-aaf0-b536-9ecd-7c9da746b5fd', NULL, 1735732821472, 'sold', NULL, 0, 3, 0, 3000, '2025-01-01 12:00:21.712534+00', NULL, '2025-01-01 13:03:13.183534+00', false, false, false, 'pi_4HTgGiSLeqZewQrOx4mbKBFB', NULL, NULL, 'EQEEAwR3ZXN0BnN1bW1lcgAAAQAAAAACAZQhvP3gQ5E82c0V0Xc6oPIaqZ4xAwAH0OkZmOEL3kfWlZHB5U3A', NULL, 2, '2025-01-01 12:00:22.679909+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.reservation VALUES (2, 1099511627779, 'd2511f03-203b-a257-407f-72aa039d0c27', 'a03a545a-fe1d-cc87-9863-64e157c36241', NULL, 1735732821801, 'sold', NULL, 0, 2, 0, 2000, '2025-01-01 12:00:21.921808+00', NULL, '2025-01-01 13:00:40.600808+00', false, false, false, 'pi_c3ElOgootgDALAcVNZ0mEplF', NULL, NULL, 'EQEEAgR3ZXN0BnN1bW1lcgAAAQAAAAADAZQhvP8p0lEfAyA7oldAf3KqA50MJwB3mxnHx5hG7qjQL3pZnW53', NULL, 3, '2025-01-01 12:00:23.058676+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.reservation VALUES (1, 1099511627777, '0c56b5c5-5f9c-a799-10af-44c2aed1790f', '1405e754-eae3-4858-ba16-b8c5af2e8482', NULL, 1735732836289, 'sold', NULL, 0, 2, 0, 2000, '2025-01-01 12:00:36.383727+00', NULL, '2025-01-01 13:00:36.565727+00', false, false, false, 'pi_nkrnLsM7gTGLgpSkmueU4pNA', NULL, NULL, 'EQEEAgR3ZXN0BnNwcmluZwAAAQAAAAABAZQhvTfBDFa1xV-cp5kQr0TCrtF5DwDwoaah15pOyqT7ohMzbqL-', NULL, 2, '2025-01-01 12:00:37.557379+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.reservation VALUES (7, 1099511627777, 'eba0d12c-5e8f-08a6-7a96-cca7c93f9053', '96e93a62-46cf-4a3d-80d4-c628dfcc0a42', NULL, 1735732848940, 'refunded', NULL, 0, 2, 2, 11800, '2025-01-01 12:00:49.046448+00', NULL, '2025-01-01 13:01:51.188448+00', false, false, false, 'pi_EaJDXeOBbCDi7tkkjiz30CE4', NULL, NULL, 'EQEEAgR3ZXN0BHBsYXkAAAEAAAAAAQGUIb1pLOug0SxejwimepbMp8k_kFMAKyd-KrfVuIh5gahdWVHbmw', NULL, 2, '2025-01-01 12:00:52.148085+00', '[{"fee": 250, "amount": 5900, "vat_rate": 19}, {"fee": 250, "amount": 5900, "vat_rate": 19}]', NULL, NULL, NULL, NULL, 15, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.reservation VALUES (9, 1099511627777, 'f5a59a3a-1ad0-8528-71b9-a23a7cece017', '0d312001-82b3-4812-ad02-9b2a2a844aca', NULL, 1735732870315, 'held', NULL, 0, 1, 0, 0, '2025-01-01 12:01:10.700175+00', NULL, '2025-01-01 13:01:38.963175+00', false, false, false, NULL, NULL, NULL, NULL, NULL, 2, '2025-01-01 12:01:10.700175+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.revenue VALUES (2, '2025-01-01', 'A', 'full', '', 'EUR', 3, 6, 0, 6000, 0, 0, 0, 0, 0, 0, 6000);
INSERT INTO public.revenue VALUES (1, '2025-01-01', 'A', 'full', '', 'EUR', 1, 2, 0, 2000, 0, 0, 0, 0, 0, 0, 2000);
INSERT INTO public.revenue VALUES (7, '2025-01-01', 'A', 'full', '', 'EUR', 1, 2, 2, 11800, 11800, 1884, 1884, 500, 0, 0, 0);
INSERT INTO public.reversal VALUES ('pi_EaJDXeOBbCDi7tkkjiz30CE4', 're_yzC8vdxxI0LQldE8iuyQICkR', 7, 11800, 'succeeded', '019421bd-75c7-7364-8de2-1e9db1bffa5c', NULL, '2025-01-01 12:00:52.547102+00', '2025-01-01 12:00:52.612811+00');
INSERT INTO public.sales_rollup VALUES (7, 2, 4);
INSERT INTO public.sales_rollup VALUES (8, 2, 4);
INSERT INTO public.sales_rollup VALUES (9, 2, 4);
INSERT INTO public.sales_rollup VALUES (12, 1, 3);
INSERT INTO public.sales_rollup VALUES (16, 7, 3);
INSERT INTO public.seat_map VALUES ('d1297469cae50efc6b46c215af2ff321411bc7e6e9b41fe46e2b27fba5c2cc6c', '{"version":2,"blocks":[{"section":"Stalls","row":"1","seats":[1,1,10],"x":[0,8,8,8,8,8,8,8,8,8],"y":[0,0,0,0,0,0,0,0,0,0]},{"section":"Stalls","row":"2","seats":[1,1,10],"x":[0,8,8,8,8,8,8,8,8,8],"y":[8,0,0,0,0,0,0,0,0,0]},{"section":"Stalls","row":"3","seats":[1,1,10],"x":[0,8,8,8,8,8,8,8,8,8],"y":[16,0,0,0,0,0,0,0,0,0]},{"section":"Stalls","row":"4","seats":[1,1,10],"x":[0,8,8,8,8,8,8,8,8,8],"y":[24,0,0,0,0,0,0,0,0,0]},{"section":"Stalls","row":"5","seats":[1,1,10],"x":[0,8,8,8,8,8,8,8,8,8],"y":[32,0,0,0,0,0,0,0,0,0]},{"section":"Stalls","row":"6","seats":[1,1,10],"x":[0,8,8,8,8,8,8,8,8,8],"y":[40,0,0,0,0,0,0,0,0,0]},{"section":"Stalls","row":"7","seats":[1,1,10],"x":[0,8,8,8,8,8,8,8,8,8],"y":[48,0,0,0,0,0,0,0,0,0]},{"section":"Stalls","row":"8","seats":[1,1,10],"x":[0,8,8,8,8,8,8,8,8,8],"y":[56,0,0,0,0,0,0,0,0,0]},{"section":"Stalls","row":"9","seats":[1,1,10],"x":[0,8,8,8,8,8,8,8,8,8],"y":[64,0,0,0,0,0,0,0,0,0]},{"section":"Stalls","row":"10","seats":[1,1,10],"x":[0,8,8,8,8,8,8,8,8,8],"y":[72,0,0,0,0,0,0,0,0,0]}],"categories":[{"name":"Stalls","seats":"0-9,11-20,22-31,33-42,44-53,55-64,66-75,77-86,88-97,99-108"}],"wheelchair_spaces":[{"space":99,"companions":"100"}],"from_middle":"0-9,11-20,22-31,33-42,44-53,55-64,66-75,77-86,88-97"}', '2025-01-01 12:00:45.105564+00', '');
INSERT INTO public.seat_map VALUES ('42137b7fe0d0b976a57d04f15008fd93036e8c98549e077d7c7192eec5c13dd8', '{"version":1,"blocks":[{"row":"A","seats":[1,1,14]}],"categories":[{"name":"","seats":"0-13"}]}', '2025-01-01 12:01:53.014339+00', '');
INSERT INTO public.shop_settings VALUES (true, '{"logo": "iVBORw0KGgoAAAANSUhEUgAAADoAAAA6CAIAAABu2d1/AAABe0lEQVR42u2ZMWoCURCGPUWwCQRUCAjBoAQCQmAJJKRKYR8PoL2FZSor24AH2ANI6jTp0tmkzglyA/3hwUMsnjPLuLuDP0y37My3j5l/5s02LpqXjqxBXOISl7jEJS5xa4nb77Ven69LM4QriNtpX32uhtvfl5INQRFajbtZZ+WzBkNoHe50fFMVazAAKHArSYODlFDgfucPhrH/f55QRnC7mA2ErwCgMtyP97vo+e/rse64+fI+qg1Ouu644YDfRl2524pxtUZcpTiofOpwodKoD2FZHDWoQeir2bAj+TCE1rWJON+YtGLIrbC342l6yjkykcmlRzIDpE8XgRLDjXTenU9uTfIB6Zj+cgQyGM/RP8tRg9CozwzXJBkwYaHg0gODQTKYlFoUUXg7YalZCZl8IisoZLZtAn4gYcJLSpE2wRGHuKfDhUhBVpGUDnDj5Qfm4PLjDDcmg3x9ocN1thZxtnRyttLztzB1to7mvwniEpe4xCUucYm7ZztajxxML+TrWAAAAABJRU5ErkJggg==", "name": "Tide Box Office", "colour": "#d6336c", "languages": "en,de", "terms_url": "https://tickets.example/terms"}');
INSERT INTO public.team_copy VALUES (true, '{"digest": "577cf91e575fcc609fdeee76702718b3978bf66a6b62869c23ace6af4544bcd4", "members": [{"id": 1735732907352, "name": "kim", "roles": ["finance", "box_office"]}, {"id": 1735732907744, "name": "lee", "roles": ["programme"]}], "last_member_id": 1735732907744}');
INSERT INTO public.ticket VALUES ('019421bd-024d-7357-a412-f08b5ea5d4cc', 2, 1099511627777, 1, 0, '1a595c71-8190-1276-2e45-2b7d62de7c77', 'valid', '2025-01-01 12:00:22.591622+00', NULL, NULL, 813, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.ticket VALUES ('019421bd-02a3-73a3-ac4b-e5d19f74ef69', 2, 1099511627778, 1, 0, '43913cd9-cd15-d177-3aa0-f21aa99e3103', 'valid', '2025-01-01 12:00:22.679909+00', NULL, NULL, 815, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.ticket VALUES ('019421bd-02a3-73a3-ac4b-e5d2e4c1ba55', 2, 1099511627778, 2, 0, '43913cd9-cd15-d177-3aa0-f21aa99e3103', 'valid', '2025-01-01 12:00:22.679909+00', NULL, NULL, 815, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.ticket VALUES ('019421bd-02a3-73a3-ac4b-e5d3c0ca297b', 2, 1099511627778, 3, 0, '43913cd9-cd15-d177-3aa0-f21aa99e3103', 'valid', '2025-01-01 12:00:22.679909+00', NULL, NULL, 815, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.ticket VALUES ('019421bd-0415-7114-9638-d83da2d85cf1', 2, 1099511627779, 1, 0, 'd2511f03-203b-a257-407f-72aa039d0c27', 'valid', '2025-01-01 12:00:23.058676+00', NULL, NULL, 819, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.ticket VALUES ('019421bd-0415-7114-9638-d83ef058ad1f', 2, 1099511627779, 2, 0, 'd2511f03-203b-a257-407f-72aa039d0c27', 'valid', '2025-01-01 12:00:23.058676+00', NULL, NULL, 819, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.ticket VALUES ('019421bd-3cec-7398-870b-9bf5852d4440', 1, 1099511627777, 1, 0, '0c56b5c5-5f9c-a799-10af-44c2aed1790f', 'valid', '2025-01-01 12:00:37.557379+00', NULL, NULL, 872, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.ticket VALUES ('019421bd-3cec-7398-870b-9bf6253328ae', 1, 1099511627777, 2, 0, '0c56b5c5-5f9c-a799-10af-44c2aed1790f', 'valid', '2025-01-01 12:00:37.557379+00', NULL, NULL, 872, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.ticket VALUES ('019421bd-703c-7429-90f4-e628764eaaec', 7, 1099511627777, 1, 0, 'eba0d12c-5e8f-08a6-7a96-cca7c93f9053', 'void', '2025-01-01 12:00:50.72812+00', NULL, '019421bd-75c7-7364-8de2-1e9db1bffa5c', 945, NULL, NULL, NULL, NULL, 15, 'buyer', NULL, NULL, NULL, NULL);
INSERT INTO public.ticket VALUES ('019421bd-703c-7429-90f4-e629aef9ab7b', 7, 1099511627777, 2, 0, 'eba0d12c-5e8f-08a6-7a96-cca7c93f9053', 'void', '2025-01-01 12:00:50.72812+00', NULL, '019421bd-75c7-7364-8de2-1e9db1bffa5c', 945, NULL, NULL, NULL, NULL, 16, 'buyer', NULL, NULL, NULL, NULL);
INSERT INTO public.ticket_copy VALUES ('019421bd-02a6-7337-ae4e-bf815e3b6d57', 'east', 'summer', 'A', 1099511627777, 1, 3, '407e1f64-7275-302b-68b2-28a3d8ef93de', NULL, 'EQEEAwRlYXN0BnN1bW1lcgAAAQAAAAABAZQhvP3VQH4fZHJ1MCtosiij2O-T3gATcbFgX7DWaIvxzfGYVum2', 'GAGUIb0CpnM3rk6_gV47bVdAfh9kcnUwK2iyKKPY75PeBnN1bW1lcgFBBGVhc3SR7wuplhcjeV4pzwVJmrsKoEQc8324dhnNh0-OF1opvyQU5zyu9I8Xtq5NDoI2K4hcKSx3EhPhMnoBvK0OKmoE', 3000, 'EUR', 'pi_zjnV9rezHW0KZiBL6UaPH8VZ', 'valid', '2025-01-01 12:00:22.674+00', NULL, false, NULL, NULL, NULL, NULL, 828, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, '00000000-0000-0000-0000-000000000000');
INSERT INTO public.ticket_copy VALUES ('019421bd-02a6-7337-ae4e-bf82bb4e1d9d', 'east', 'summer', 'A', 1099511627777, 2, 3, '407e1f64-7275-302b-68b2-28a3d8ef93de', NULL, 'EQEEAwRlYXN0BnN1bW1lcgAAAQAAAAABAZQhvP3VQH4fZHJ1MCtosiij2O-T3gATcbFgX7DWaIvxzfGYVum2', 'GAGUIb0CpnM3rk6_grtOHZ1Afh9kcnUwK2iyKKPY75PeBnN1bW1lcgFBBGVhc3RMeXmRaBDf_3TcCGmP5PlHotFJTGAYLzg8HhAtR256DirKamnzABWOoqn2QBozCn3HvYOhWSHYAQENWaLdVFsC', 3000, 'EUR', 'pi_zjnV9rezHW0KZiBL6UaPH8VZ', 'valid', '2025-01-01 12:00:22.674+00', NULL, false, NULL, NULL, NULL, NULL, 828, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, '00000000-0000-0000-0000-000000000000');
INSERT INTO public.ticket_copy VALUES ('019421bd-02a6-7337-ae4e-bf838d3a0cd3', 'east', 'summer', 'A', 1099511627777, 3, 3, '407e1f64-7275-302b-68b2-28a3d8ef93de', NULL, 'EQEEAwRlYXN0BnN1bW1lcgAAAQAAAAABAZQhvP3VQH4fZHJ1MCtosiij2O-T3gATcbFgX7DWaIvxzfGYVum2', 'GAGUIb0CpnM3rk6_g406DNNAfh9kcnUwK2iyKKPY75PeBnN1bW1lcgFBBGVhc3RGYtcxbOdqXP89PBkEOexKroafCUYIlWkSEENENUJJ7yQkh2ej-PDuPlvqUTWrZ4AVkY6LFaF4N3WS-rjm_yQD', 3000, 'EUR', 'pi_zjnV9rezHW0KZiBL6UaPH8VZ', 'valid', '2025-01-01 12:00:22.674+00', NULL, false, NULL, NULL, NULL, NULL, 828, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, '00000000-0000-0000-0000-000000000000');
INSERT INTO public.ticket_copy VALUES ('019421bd-32d2-73cd-8a80-d3902143cbbf', 'east', 'spring', 'A', 1099511627777, 1, 2, '5d8720f3-4a6f-4c09-01b9-67a641551bcc', NULL, 'EQEEAgRlYXN0BnNwcmluZwAAAQAAAAABAZQhvTA3XYcg80pvTAkBuWemQVUbzABNuRST8uNa5hgDxgQt9qsC', 'GAGUIb0y0nPNioDTkCFDy79dhyDzSm9MCQG5Z6ZBVRvMBnNwcmluZwFBBGVhc3QDgyaagHhjzhaO5kSwJXflvj8fO3kZA3Ji9YJcwt3lMxFLDJsylAfccJZIQZiVdNDaesHhkit7h479yUv6SQkA', 2000, 'EUR', 'pi_zfaCN1JTv5grkFm2T9xl13Ri', 'valid', '2025-01-01 12:00:35.014+00', NULL, false, NULL, NULL, NULL, NULL, 863, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, '40d36339-7980-ae90-a305-9916e688e56e');
INSERT INTO public.ticket_copy VALUES ('019421bd-32d2-73cd-8a80-d391d4749f91', 'east', 'spring', 'A', 1099511627777, 2, 2, '5d8720f3-4a6f-4c09-01b9-67a641551bcc', NULL, 'EQEEAgRlYXN0BnNwcmluZwAAAQAAAAABAZQhvTA3XYcg80pvTAkBuWemQVUbzABNuRST8uNa5hgDxgQt9qsC', 'GAGUIb0y0nPNioDTkdR0n5FdhyDzSm9MCQG5Z6ZBVRvMBnNwcmluZwFBBGVhc3QNMXoa5sIk1Wq7N1MhyOEvdtlEuq5v2CpwJZt_iL2Nv9Z_V9cK8h5P4IMTADBHfMkpg5wFih0MLh3RvjfPIBsD', 2000, 'EUR', 'pi_zfaCN1JTv5grkFm2T9xl13Ri', 'valid', '2025-01-01 12:00:35.014+00', NULL, false, NULL, NULL, NULL, NULL, 863, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, '40d36339-7980-ae90-a305-9916e688e56e');
INSERT INTO public.ticket_copy VALUES ('019421bd-4487-74a2-b2ab-cb10ee8f0b74', 'east', 'spring', 'A', 1099511627778, 2, 2, 'f19cf935-79ea-d3b0-9e70-e58df0074028', NULL, 'EQEEAgRlYXN0BnNwcmluZwAAAQAAAAACAZQhvUHv8Zz5NXnq07CecOWN8AdAKAAFn7wBwWcQzdpF9QvbUkYX', 'GAGUIb1Eh3SisqvLEO6PC3TxnPk1eerTsJ5w5Y3wB0AoBnNwcmluZwFBBGVhc3SsK5w4-AmE6h2J2VAElY3fYdJ_8nObABdcrP7kyFxyQ_dTpRAWRbAVOUuJ1zQqK1uO2FDvZJFGBCBV1HOlYMMB', 2000, 'EUR', 'pi_hX0LxusBkU2KUuXz6l3Q2iAb', 'valid', '2025-01-01 12:00:39.552+00', NULL, false, NULL, NULL, NULL, NULL, 884, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, '28f6214f-c2d4-de68-d1f3-26eb692dcb67');
INSERT INTO public.ticket_copy VALUES ('019421bd-4487-74a2-b2ab-cb0f4a25ca18', 'east', 'spring', 'A', 1099511627778, 1, 2, 'f19cf935-79ea-d3b0-9e70-e58df0074028', NULL, 'EQEEAgRlYXN0BnNwcmluZwAAAQAAAAACAZQhvUHv8Zz5NXnq07CecOWN8AdAKAAFn7wBwWcQzdpF9QvbUkYX', 'GAGUIb1Eh3SisqvLD0olyhjxnPk1eerTsJ5w5Y3wB0AoBnNwcmluZwFBBGVhc3Q_tNwmprpJylUODeEZ98LSOrjn75N7NaHoJhpe3d24k29jHH-DS4tqQQF8HBkCblFAHxL7RcR30bM3PtcIasAI', 2000, 'EUR', 'pi_hX0LxusBkU2KUuXz6l3Q2iAb', 'used', '2025-01-01 12:00:39.552+00', '2025-01-01 12:00:40.702+00', false, NULL, NULL, NULL, NULL, 887, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, '28f6214f-c2d4-de68-d1f3-26eb692dcb67');
INSERT INTO public.ticket_copy VALUES ('019421bd-4bd0-70c0-9246-d6ad88bcc2a0', 'east', 'spring', 'A', 1099511627779, 1, 2, '15dd0777-f0d2-ff52-0fb0-dd976fbf0990', NULL, 'EQEEAgRlYXN0BnNwcmluZwAAAQAAAAADAZQhvUkQFd0Hd_DS_1IPsN2Xb78JkADX9pCzldmj6KupTK9toSMt', 'GAGUIb1L0HDAkkbWrYi8wqAV3Qd38NL_Ug-w3ZdvvwmQBnNwcmluZwFBBGVhc3REeGp-jjgITe56mzyIIgBRSZfUDnTRq5fOCDkMDovTk8KOvkc5a9piY9bbEAbfBo2QMDzQTmAYU2uDPqYit3EH', 2000, 'EUR', 'pi_aco0kPcHgvN8GZsGmv1vfpaR', 'void', '2025-01-01 12:00:41.398+00', NULL, true, '019421bd-509b-7792-8ca1-3829a25e16ec', NULL, NULL, NULL, 906, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, '1cfab315-4b69-ae1e-fd28-e332fd9b7ee4');
INSERT INTO public.ticket_copy VALUES ('019421bd-4bd0-70c0-9246-d6ae1067b84e', 'east', 'spring', 'A', 1099511627779, 2, 2, '15dd0777-f0d2-ff52-0fb0-dd976fbf0990', NULL, 'EQEEAgRlYXN0BnNwcmluZwAAAQAAAAADAZQhvUkQFd0Hd_DS_1IPsN2Xb78JkADX9pCzldmj6KupTK9toSMt', 'GAGUIb1L0HDAkkbWrhBnuE4V3Qd38NL_Ug-w3ZdvvwmQBnNwcmluZwFBBGVhc3SdSMm6JrsyIduaqC0PsZOLlZDQhf0oVxNZp-TJO8eoqB8ecex6p3-K-8y5lSC2bXtwkJALAYb94LnOMzpHuAUP', 2000, 'EUR', 'pi_aco0kPcHgvN8GZsGmv1vfpaR', 'void', '2025-01-01 12:00:41.398+00', NULL, true, '019421bd-509b-7792-8ca1-3829a25e16ec', NULL, NULL, NULL, 906, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, '1cfab315-4b69-ae1e-fd28-e332fd9b7ee4');
INSERT INTO public.ticket_copy VALUES ('019421bd-632f-7351-b5aa-c25ce4a9c733', 'east', 'play', 'A', 1099511627777, 1, 2, 'e7380e24-4c3d-82a0-c3c9-3e2314bf2802', NULL, 'EQEEAgRlYXN0BHBsYXkAAAEAAAAAAQGUIb1eFOc4DiRMPYKgw8k-IxS_KAIAo8yBsLOXn7Ojpj8Z5Mj37A', 'GAGUIb1jL3NRtarCXOSpxzOuprr-9mBKfoNCJC-uh-egBHBsYXkBQQRlYXN0M995al5q_LkELB7CAv6aAOTejEvCzCMxfrS1TvondQ9TEQGOs3Hnyl3Io3ALM4R5f52ug4GHjp8HxR5Q1ZF3Dw', 11800, 'EUR', 'pi_61gxp0dQEkP0MZLPQL6GRVcD', 'valid', '2025-01-01 12:00:47.388+00', NULL, false, NULL, NULL, NULL, NULL, 929, '{"fee": 250, "amount": 5900, "vat_rate": 19}', NULL, 'c88f3aa1-97de-3143-ab4d-866eba9e50ba', 1, 'aea6bafe-f660-4a7e-8342-242fae87e7a0', 4, NULL, NULL, NULL, NULL, 'cd304421-950e-8343-775f-5741e0202a36');
INSERT INTO public.ticket_copy VALUES ('019421bd-632f-7351-b5aa-c25d342f31c2', 'east', 'play', 'A', 1099511627777, 2, 2, 'e7380e24-4c3d-82a0-c3c9-3e2314bf2802', NULL, 'EQEEAgRlYXN0BHBsYXkAAAEAAAAAAQGUIb1eFOc4DiRMPYKgw8k-IxS_KAIAo8yBsLOXn7Ojpj8Z5Mj37A', 'GAGUIb1jL3NRtarCXTQvMcLnOA4kTD2CoMPJPiMUvygCBHBsYXkBQQRlYXN0lyIBb5CHDYKQ9zpeFPe9U-PHUMQbyrgXsFfWCsdKXjGXJpijQMXZg8KdKBX9CgdDyHHCEiub8uVDyUa6msHwBg', 11800, 'EUR', 'pi_61gxp0dQEkP0MZLPQL6GRVcD', 'valid', '2025-01-01 12:00:47.388+00', NULL, false, NULL, NULL, NULL, NULL, 929, '{"fee": 250, "amount": 5900, "vat_rate": 19}', NULL, NULL, NULL, NULL, 5, NULL, NULL, NULL, NULL, 'cd304421-950e-8343-775f-5741e0202a36');
INSERT INTO public.ticket_copy VALUES ('019421bd-a940-7386-ab86-f7e3952baf81', 'east', 'gala', 'A', 1099511627777, 1, 2, 'ebf80812-f6a6-b857-02da-9404657c588a', NULL, 'EQEEAgRlYXN0BGdhbGEAAAEAAAAAAQGUIb1Wu-v4CBL2prhXAtqUBGV8WIoA7x1JWCUeEZwhguMMK9_3jQ', 'GAGUIb2pQHOGq4b345Urr4Hr-AgS9qa4VwLalARlfFiKBGdhbGEBQQRlYXN0huLpZD8Uwo1R1oqFLtYbpu9hvHIUJ4uWgWDbAs6RsvSOLePFRD1BPj6btvxXF3A1-xToq7h-UPwb2nV9oqorBA', 2000, 'EUR', 'pi_nf8BkeJBpGbZBmExC71LVNp8', 'valid', '2025-01-01 12:01:05.314+00', NULL, false, NULL, NULL, NULL, NULL, 988, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, '4609bab6-cd90-17bb-382d-12e5076247f6');
INSERT INTO public.ticket_copy VALUES ('019421bd-a940-7386-ab86-f7e40f780cb5', 'east', 'gala', 'A', 1099511627777, 2, 2, 'ebf80812-f6a6-b857-02da-9404657c588a', NULL, 'EQEEAgRlYXN0BGdhbGEAAAEAAAAAAQGUIb1Wu-v4CBL2prhXAtqUBGV8WIoA7x1JWCUeEZwhguMMK9_3jQ', 'GAGUIb2pQHOGq4b35A94DLXr-AgS9qa4VwLalARlfFiKBGdhbGEBQQRlYXN0sSzbtojtJBTQLzqrr7VsfGsspeR0GAjmATzKvviPqG2ocSdF-68ldg6CJzPD0KdZXb5n4V8aCBE3gWbrAWf1Ag', 2000, 'EUR', 'pi_nf8BkeJBpGbZBmExC71LVNp8', 'valid', '2025-01-01 12:01:05.314+00', NULL, false, NULL, NULL, NULL, NULL, 988, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, '4609bab6-cd90-17bb-382d-12e5076247f6');
INSERT INTO public.ticket_copy VALUES ('019421bd-d37c-710d-9940-1070aeddbbe5', 'east', 'reunion', 'A', 1099511627777, 1, 2, '2cf4d884-f717-1eb9-92bf-dd3f0c109a94', NULL, 'EQEEAgRlYXN0B3JldW5pb24AAAEAAAAAAQGUIb3OISz02IT3Fx65kr_dPwwQmpQACuUfJoQFnsY9WJnZqxEcTg', 'GAGUIb3TfHENmUAQcK7du-Us9NiE9xceuZK_3T8MEJqUB3JldW5pb24BQQRlYXN05b7g1XvvZ4sn-5qroaf6va6UlvVFnbNVA8FItye0fv7L5U1UPpeHhBGZrumk9cFrYeUReSBZxwkZqMF-I7PhDg', 2000, 'EUR', 'pi_Nnz1z7oRjaw9umEaxt7mvrfo', 'void', '2025-01-01 12:01:16.112+00', NULL, true, '019421bd-da84-7121-b812-ece89a81752e', NULL, NULL, NULL, 1034, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, 'a6c05b07-aa3a-6445-30bf-ad3971945446');
INSERT INTO public.ticket_copy VALUES ('019421bd-d37c-710d-9940-107129b8cc98', 'east', 'reunion', 'A', 1099511627777, 2, 2, '2cf4d884-f717-1eb9-92bf-dd3f0c109a94', NULL, 'EQEEAgRlYXN0B3JldW5pb24AAAEAAAAAAQGUIb3OISz02IT3Fx65kr_dPwwQmpQACuUfJoQFnsY9WJnZqxEcTg', 'GAGUIb3TfHENmUAQcSm4zJgs9NiE9xceuZK_3T8MEJqUB3JldW5pb24BQQRlYXN0NJ3iKl6e8CQm93mZsVBqRvZOH5UP0hyvk-R9QjdCFvN3GzEhOa6wB3OZJryYewkCilII-I1szDifjVV8SIhQCw', 2000, 'EUR', 'pi_Nnz1z7oRjaw9umEaxt7mvrfo', 'void', '2025-01-01 12:01:16.112+00', NULL, true, '019421bd-da84-7121-b812-ece89a81752e', NULL, NULL, NULL, 1034, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, 'a6c05b07-aa3a-6445-30bf-ad3971945446');
INSERT INTO public.ticket_copy VALUES ('019421bd-f51f-7747-b760-3b3aa64944bb', 'east', 'club', 'A', 1099511627777, 1, 2, '46201fa9-d93d-0867-d1e6-627fed14359a', 'd72fc634-8c0d-3863-6f64-657300000001', 'EQEGAgRlYXN0BGNsdWIAAAEAAAAAAQGUIb3vm0YgH6nZPQhn0eZif-0UNZoA1y_GNIwNOGNvZGVzAAAAAauSAixRNIVRfWY0ORIICiE', 'GAGUIb31H3dHt2A7OqZJRLvXL8Y0jA04Y29kZXMAAAABBGNsdWIBQQRlYXN0k8CmR1H5m6nqeFKMnUJG83h6Zh1nK52liUcAJZUL0MWXG6kbBqko0c21fHVxRuNE3g_d1SW2PDHlbOXH1-mjBw', 2000, 'EUR', 'pi_Spprn7JysCTAMXDOjWXihV9j', 'valid', '2025-01-01 12:01:24.724+00', NULL, false, NULL, NULL, NULL, NULL, 1066, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, 'f66e2fb1-2cb6-bb84-1885-ef6d716e210a');
INSERT INTO public.ticket_copy VALUES ('019421bd-f51f-7747-b760-3b3b8d210798', 'east', 'club', 'A', 1099511627777, 2, 2, '46201fa9-d93d-0867-d1e6-627fed14359a', 'd72fc634-8c0d-3863-6f64-657300000001', 'EQEGAgRlYXN0BGNsdWIAAAEAAAAAAQGUIb3vm0YgH6nZPQhn0eZif-0UNZoA1y_GNIwNOGNvZGVzAAAAAauSAixRNIVRfWY0ORIICiE', 'GAGUIb31H3dHt2A7O40hB5jXL8Y0jA04Y29kZXMAAAABBGNsdWIBQQRlYXN0NM8__9105u9c0GQlAmaDf1aMRkTC3q9j2Usqp1kH48QRR-xjjqwB8eYlP9DGw-FBpuKxqCRShHW65H92TnP6Cg', 2000, 'EUR', 'pi_Spprn7JysCTAMXDOjWXihV9j', 'valid', '2025-01-01 12:01:24.724+00', NULL, false, NULL, NULL, NULL, NULL, 1066, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, 'f66e2fb1-2cb6-bb84-1885-ef6d716e210a');
INSERT INTO public.ticket_copy VALUES ('019421bd-fe26-74d4-9fb0-69494c81129f', 'east', 'club', 'A', 1099511627778, 1, 2, '0a4cc614-dfe5-2217-16ac-9b0897063b4e', NULL, 'EQEEAgRlYXN0BGNsdWIAAAEAAAAAAgGUIb37IApMxhTf5SIXFqybCJcGO05AGzVXgZIqwWTWF2JoOqL_kQ', 'GAGUIb3-JnTUn7BpSUyBEp8KTMYU3-UiFxasmwiXBjtOBGNsdWIBQQRlYXN03FAwZLbqiRijwSbD-Bf75ESxTkm4V0M7X1qgoPg_M2_VrFz3v3f7F71L6YwYZ8EDd4TEc5ISgjxMfjEA0wY9AA', 2000, 'EUR', 'pi_fbdQlaBFfzupVwjfC0TDJs5E', 'valid', '2025-01-01 12:01:27.047+00', NULL, false, NULL, NULL, NULL, NULL, 1070, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, '222215b5-eaa0-c0ed-ea37-81b71f3d1346');
INSERT INTO public.ticket_copy VALUES ('019421bd-fe26-74d4-9fb0-694ae64b87a5', 'east', 'club', 'A', 1099511627778, 2, 2, '0a4cc614-dfe5-2217-16ac-9b0897063b4e', NULL, 'EQEEAgRlYXN0BGNsdWIAAAEAAAAAAgGUIb37IApMxhTf5SIXFqybCJcGO05AGzVXgZIqwWTWF2JoOqL_kQ', 'GAGUIb3-JnTUn7BpSuZLh6UKTMYU3-UiFxasmwiXBjtOBGNsdWIBQQRlYXN0a1QDSUf9La0F-tTFCwm4bxS4aavJ8hIYBQ4jheMKFWKWrxneRO825dUFJo4W_xtY6xVISMt9HDCoOfq4PeMyBA', 2000, 'EUR', 'pi_fbdQlaBFfzupVwjfC0TDJs5E', 'valid', '2025-01-01 12:01:27.047+00', NULL, false, NULL, NULL, NULL, NULL, 1070, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, '222215b5-eaa0-c0ed-ea37-81b71f3d1346');
INSERT INTO public.ticket_copy VALUES ('019421be-1168-7556-b0e5-347814dd8b7e', 'east', 'opera', 'A', 1099511627777, 1, 2, '18eaac57-7ec6-eac8-aa44-3d2d6daf2e26', NULL, 'EQEEAgRlYXN0BW9wZXJhAAABAAAAAAEBlCG-CowY6qxXfsbqyKpEPS1try4mALXoT4HJJlLMHcolzOXp0Y0', 'GAGUIb4RaHVWsOU0eBTdi34Y6qxXfsbqyKpEPS1try4mBW9wZXJhAUEEZWFzdHff2ytmayn3l06Sk4iYplC3hz2TM4KbunroQ0r23OidxLtASv4qRtJ6oiWqdySoTLPjrZodCsXv8aeSAMXzGwU', 11800, 'EUR', 'pi_HrdZnFTRGLkN0HHeKfgyDAug', 'valid', '2025-01-01 12:01:31.999+00', NULL, false, NULL, NULL, NULL, NULL, 1082, '{"amount": 5900, "vat_rate": 19}', NULL, NULL, NULL, NULL, 70, NULL, NULL, NULL, NULL, 'cb6bfb6e-b85c-aece-40f2-999056bb368b');
INSERT INTO public.ticket_copy VALUES ('019421be-1168-7556-b0e5-34793e151645', 'east', 'opera', 'A', 1099511627777, 2, 2, '18eaac57-7ec6-eac8-aa44-3d2d6daf2e26', NULL, 'EQEEAgRlYXN0BW9wZXJhAAABAAAAAAEBlCG-CowY6qxXfsbqyKpEPS1try4mALXoT4HJJlLMHcolzOXp0Y0', 'GAGUIb4RaHVWsOU0eT4VFkUY6qxXfsbqyKpEPS1try4mBW9wZXJhAUEEZWFzdHKEYcAJfUDK-TpQ7z0chn2UYjHLpSqmcuj4KIFtlrpiUbQ6oL4YjAe4bTlASzBmeCb_apG8oxtxet3-VFbYzgc', 11800, 'EUR', 'pi_HrdZnFTRGLkN0HHeKfgyDAug', 'valid', '2025-01-01 12:01:31.999+00', NULL, false, NULL, NULL, NULL, NULL, 1082, '{"amount": 5900, "vat_rate": 19}', NULL, NULL, NULL, NULL, 71, NULL, NULL, NULL, NULL, 'cb6bfb6e-b85c-aece-40f2-999056bb368b');
INSERT INTO public.ticket_copy VALUES ('019421be-3d4b-708c-9c2f-fc1bb254f48d', 'east', 'express', 'cabin-1-3', 1099511627777, 1, 2, '8b963f41-a564-5e18-7ed7-5e05756b5b32', NULL, 'EQEIAgRlYXN0B2V4cHJlc3MAAAEAAAAAAQGUIb44dIuWP0GlZF4YftdeBXVrWzKBgJ8V-Q8aNRVsKdg3_hIj_bc', 'GAGUIb49S3CMnC_8G7JU9I2Llj9BpWReGH7XXgV1a1syB2V4cHJlc3MJY2FiaW4tMS0zBGVhc3QebYgNwZNKkwLqzzODku_3ozfanU94a0YqSPa90iiJkNDvGGMgqQp32gBJ1G0-1TnCtPzw8FNagUNmJwPzW-gP', 4800, 'EUR', 'pi_fcSewnU1Swp7I0vA7eR60e47', 'valid', '2025-01-01 12:01:43.231+00', NULL, false, NULL, NULL, NULL, NULL, 1115, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, 'a0d17116-5e9c-019c-65ee-8d4290103c5f');
INSERT INTO public.ticket_copy VALUES ('019421be-3d4b-708c-9c2f-fc1c62124323', 'east', 'express', 'cabin-1-3', 1099511627777, 2, 2, '8b963f41-a564-5e18-7ed7-5e05756b5b32', NULL, 'EQEIAgRlYXN0B2V4cHJlc3MAAAEAAAAAAQGUIb44dIuWP0GlZF4YftdeBXVrWzKBgJ8V-Q8aNRVsKdg3_hIj_bc', 'GAGUIb49S3CMnC_8HGISQyOLlj9BpWReGH7XXgV1a1syB2V4cHJlc3MJY2FiaW4tMS0zBGVhc3Rb71iRiZfM_amWC541N5o2yqO1d2g2OMgQvz8JXzscdaOmuOBZyXWWmi9o0eXe1moCjESKyJieF_SNefYVnGsO', 4800, 'EUR', 'pi_fcSewnU1Swp7I0vA7eR60e47', 'valid', '2025-01-01 12:01:43.231+00', NULL, false, NULL, NULL, NULL, NULL, 1115, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, 'a0d17116-5e9c-019c-65ee-8d4290103c5f');
INSERT INTO public.ticket_copy VALUES ('019421be-68e8-752e-9bbc-560a870ed02b', 'east', 'sleeper', 'bed-2-3', 1099511627777, 1, 2, '7c813734-290d-0bfa-3f9d-6e23e1a268f0', NULL, 'EQEEAgRlYXN0B3NsZWVwZXIAAAEAAAAAAQGUIb5jSXyBNzQpDQv6P51uI-GiaPABOJv7_16XbMg6iO4Nzpv3Dw', 'GAGUIb5o6HUum7xWCocO0Ct8gTc0KQ0L-j-dbiPhomjwB3NsZWVwZXIHYmVkLTItMwRlYXN0W5Ul1iS2zmnQNz7qNogns-IaqbViWcbHpXlYUJvnEOQTp3HuNAUB2estGf_ak4qBvY_3oLBVkdjaPBIjrzVpDA', 2400, 'EUR', 'pi_9ZrezpC01cf3hR4V0YMo8Ilp', 'valid', '2025-01-01 12:01:54.38+00', NULL, false, NULL, NULL, NULL, NULL, 1165, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, 'b3fbe617-ad05-4321-2da2-0830385f7fa7');
INSERT INTO public.ticket_copy VALUES ('019421be-68e8-752e-9bbc-560bfa9aefac', 'east', 'sleeper', 'bed-2-3', 1099511627777, 2, 2, '7c813734-290d-0bfa-3f9d-6e23e1a268f0', NULL, 'EQEEAgRlYXN0B3NsZWVwZXIAAAEAAAAAAQGUIb5jSXyBNzQpDQv6P51uI-GiaPABOJv7_16XbMg6iO4Nzpv3Dw', 'GAGUIb5o6HUum7xWC_qa76x8gTc0KQ0L-j-dbiPhomjwB3NsZWVwZXIHYmVkLTItMwRlYXN0HyknJHGab-cRYIYs8COqXe_YQZmNfbyuPeohkTgYs2iQ4LHpwTkgkq75QnQO2UisQgOl9JopWW61EtqI2P3SDg', 2400, 'EUR', 'pi_9ZrezpC01cf3hR4V0YMo8Ilp', 'valid', '2025-01-01 12:01:54.38+00', NULL, false, NULL, NULL, NULL, NULL, 1165, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, 'b3fbe617-ad05-4321-2da2-0830385f7fa7');
INSERT INTO public.ticket_copy VALUES ('019421be-689f-734f-bf5c-60801a329b96', 'east', 'fair', 'weekend', 1099511627777, 1, 2, 'b41fac31-3f00-f53c-31b0-0f0d72057d42', NULL, 'EQEEAgRlYXN0BGZhaXIAAAEAAAAAAQGUIb5jF7QfrDE_APU8MbAPDXIFfUJA5AZlwVGISkF6ZPmy6x195g', 'GAGUIb5on3NPv1xggBoym5a0H6wxPwD1PDGwDw1yBX1CBGZhaXIHd2Vla2VuZARlYXN0-oFXheglXKAkp-JaJr-PjgXChPuPFRw1eHjUIGo66G-zR4UxEdxfnNZ-Qx3SC1bDGBb_AQ8vIgKwz3IDt8KXAQ', 20000, 'EUR', 'pi_igGaMx47ywWD14xSGdOrKePZ', 'valid', '2025-01-01 12:01:54.311+00', NULL, false, NULL, NULL, NULL, NULL, 1189, '{"amount": 10000, "refunds": [{"at": "2025-01-01T12:02:00.037Z", "id": "ceacd981-5336-815e-8697-b5c9e42a7950", "day": "sat", "amount": 6000}]}', NULL, NULL, NULL, NULL, NULL, NULL, true, NULL, NULL, 'bfd6c11c-90bf-04ee-c2a2-b36dc9b54142');
INSERT INTO public.ticket_copy VALUES ('019421be-2c20-72ca-941f-44f9204349b1', 'east', 'meadow', 'weekend', 1099511627777, 2, 2, 'd2f03cc0-9d18-a1d9-c48b-fee599e5792e', NULL, 'EQEEAgRlYXN0Bm1lYWRvdwAAAQAAAAABAZQhvich0vA8wJ0YodnEi_7lmeV5LkDUZOSOg_wVRWltpbs0xcZC', 'GAGUIb4sIHLKlB9E-SBDSbHS8DzAnRih2cSL_uWZ5XkuBm1lYWRvdwd3ZWVrZW5kBGVhc3R_P7KwR6nq2nsmVT5mv6mV_fS7HctjxDcjm_zzS3HkI0GBuCU_VYiVTKFrXgZPigosfBU291TPxXC7g1K4UkIK', 30000, 'EUR', 'pi_81wre1fLa4oW1OtrA9vIQzj4', 'valid', '2025-01-01 12:01:38.838+00', NULL, false, NULL, NULL, NULL, NULL, 1102, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, '449c1e88-c979-6b53-9b5e-f23f042e5db7');
INSERT INTO public.ticket_copy VALUES ('019421be-2c20-72ca-941f-44f894287783', 'east', 'meadow', 'weekend', 1099511627777, 1, 2, 'd2f03cc0-9d18-a1d9-c48b-fee599e5792e', NULL, 'EQEEAgRlYXN0Bm1lYWRvdwAAAQAAAAABAZQhvich0vA8wJ0YodnEi_7lmeV5LkDUZOSOg_wVRWltpbs0xcZC', 'GAGUIb4sIHLKlB9E-JQod4PS8DzAnRih2cSL_uWZ5XkuBm1lYWRvdwd3ZWVrZW5kBGVhc3QBfz4g0s5pVfO1RqkHAvN0qiRmD9qU1ami7pV7hBo-sn7IJGAk4OZzh4GZ7Sr_hwHTeWyhpOCr_ZSo8Ay7PuUJ', 30000, 'EUR', 'pi_81wre1fLa4oW1OtrA9vIQzj4', 'used', '2025-01-01 12:01:38.838+00', '2025-01-01 12:01:40.066+00', false, NULL, NULL, NULL, NULL, 1112, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, '449c1e88-c979-6b53-9b5e-f23f042e5db7');
INSERT INTO public.ticket_copy VALUES ('019421be-6f68-77e6-b9f0-26b7ed2561e0', 'east', 'finale', 'A', 1099511627777, 1, 2, 'c7e96f0f-9f8b-2b99-5daa-b1e7c3e006b0', NULL, 'EQEEAgRlYXN0BmZpbmFsZQAAAQAAAAABAZQhvmOux-lvD5-LK5ldqrHnw-AGsACvkplGyfynYquKFOLXUU5P', 'GAGUIb5vaHfmufAmt-0lYeDH6W8Pn4srmV2qsefD4AawBmZpbmFsZQFBBGVhc3TfjsTpuntM_VaEtQl8oJXB3SrKbqal9Qf6KzkSOAPcc-ySWYCxBlqxYr1U9sQ7RuvP1JUy1bmPh_izjDlvqc8I', 2000, 'EUR', 'pi_MZXcDIFg73bX5vVbESBIGSym', 'valid', '2025-01-01 12:01:55.962+00', NULL, false, NULL, NULL, NULL, NULL, 1176, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, '5988dc5f-c182-aecf-ec72-d2dbc336bfb6');
INSERT INTO public.ticket_copy VALUES ('019421be-6f69-7777-a21d-3d8ed8bf3a7d', 'east', 'finale', 'A', 1099511627777, 2, 2, 'c7e96f0f-9f8b-2b99-5daa-b1e7c3e006b0', NULL, 'EQEEAgRlYXN0BmZpbmFsZQAAAQAAAAABAZQhvmOux-lvD5-LK5ldqrHnw-AGsACvkplGyfynYquKFOLXUU5P', 'GAGUIb5vaXd3oh09jti_On3H6W8Pn4srmV2qsefD4AawBmZpbmFsZQFBBGVhc3TMZQYkKkh7rgikJamQFf1wObKuMkipnzDZMCGBflSFlx3WSTyubUupmL7AD62RLCUwD8PKqBsUEDOj1Kl3AF4F', 2000, 'EUR', 'pi_MZXcDIFg73bX5vVbESBIGSym', 'valid', '2025-01-01 12:01:55.962+00', NULL, false, NULL, NULL, NULL, NULL, 1176, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, '5988dc5f-c182-aecf-ec72-d2dbc336bfb6');
INSERT INTO public.ticket_copy VALUES ('019421be-7330-73bd-8971-f11b43bc7966', 'east', 'fair', 'sat', 1099511627778, 1, 2, 'c144cc0f-9465-e518-c1be-32b70d7e21d8', NULL, 'EQEEAgRlYXN0BGZhaXIAAAEAAAAAAgGUIb5unMFEzA-UZeUYwb4ytw1-IdgBli3X29knvoFmdHgowDqXWg', 'GAGUIb5zMHO9iXHxG0O8eWbBRMwPlGXlGMG-MrcNfiHYBGZhaXIDc2F0BGVhc3Sq9TGkkN6bauVdNe4zOJ-gAQN4V3BPGwTtlK5B9-AjyRV6ws5YIwlaNB-aO3rSHBWcVSKdLXzd30Rm4PDWgUwN', 18000, 'EUR', 'pi_KaSIfGqlyhBmTUW69DXvM5DG', 'void', '2025-01-01 12:01:57.002+00', NULL, true, '019421be-7f3e-763d-a996-a54660efb842', true, NULL, NULL, 1189, NULL, NULL, NULL, NULL, NULL, NULL, NULL, true, NULL, NULL, '40120698-b2c1-3932-0247-cc67bd3b26d0');
INSERT INTO public.ticket_copy VALUES ('019421be-7330-73bd-8971-f11c3fcac874', 'east', 'fair', 'sat', 1099511627778, 2, 2, 'c144cc0f-9465-e518-c1be-32b70d7e21d8', NULL, 'EQEEAgRlYXN0BGZhaXIAAAEAAAAAAgGUIb5unMFEzA-UZeUYwb4ytw1-IdgBli3X29knvoFmdHgowDqXWg', 'GAGUIb5zMHO9iXHxHD_KyHTBRMwPlGXlGMG-MrcNfiHYBGZhaXIDc2F0BGVhc3RPMmGidWEmbkk8EKj3K7jFIYfQQXES3WjpQMfAwVr3CCILaghwwWdVhOojqeHLaD_RmN71YvHW4w8eP5Cd35kJ', 18000, 'EUR', 'pi_KaSIfGqlyhBmTUW69DXvM5DG', 'void', '2025-01-01 12:01:57.002+00', NULL, true, '019421be-7f3e-763d-a996-a54660efb842', true, NULL, NULL, 1189, NULL, NULL, NULL, NULL, NULL, NULL, NULL, true, NULL, NULL, '40120698-b2c1-3932-0247-cc67bd3b26d0');
INSERT INTO public.ticket_copy VALUES ('019421be-7292-76c2-8888-2d48a390dadd', 'east', 'cabaret', 'A', 1099511627777, 1, 2, '50321ec1-15c6-1564-ab84-101c4c05b2f6', NULL, 'EQEEAgRlYXN0B2NhYmFyZXQAAAEAAAAAAQGUIb5nh1AyHsEVxhVkq4QQHEwFsvYAG_W-uRDEJmnnWi0dJrHHrA', 'GAGUIb5yknbCiIgtSKOQ2t1QMh7BFcYVZKuEEBxMBbL2B2NhYmFyZXQBQQRlYXN0Z9yW1begnOaos3Z9v9iWzBd29M6PekogghU6hH4-Rb-SnFIu4W4kHCKlx2WstJ8DVJM-tNxQJErDR2e8fi1UDw', 11800, 'EUR', 'pi_TzlMq4TH1bVYjudIGIeK5Tgw', 'valid', '2025-01-01 12:01:56.821+00', NULL, false, NULL, NULL, NULL, NULL, 1189, '{"amount": 5900, "refunds": [{"at": "2025-01-01T12:02:00.144Z", "id": "307e15fc-6c4b-8301-8097-5f720e8b426a", "amount": 1250}], "vat_rate": 19}', NULL, NULL, NULL, NULL, 4, NULL, true, '[{"seat": 0, "until": "2025-01-01T12:01:59.161Z"}]', NULL, '34707719-e5d7-9b1b-e24f-bf0158b85848');
INSERT INTO public.ticket_copy VALUES ('019421be-7292-76c2-8888-2d49a628faab', 'east', 'cabaret', 'A', 1099511627777, 2, 2, '50321ec1-15c6-1564-ab84-101c4c05b2f6', NULL, 'EQEEAgRlYXN0B2NhYmFyZXQAAAEAAAAAAQGUIb5nh1AyHsEVxhVkq4QQHEwFsvYAG_W-uRDEJmnnWi0dJrHHrA', 'GAGUIb5yknbCiIgtSaYo-qtQMh7BFcYVZKuEEBxMBbL2B2NhYmFyZXQBQQRlYXN03LjoL2xxkGvE729NJwStuWRXDdl5aJDb-g_5ClJG88ABum9FV-mHVIRyawJbx8He2xCO7fDUgk0tsQpf3ubMAw', 11800, 'EUR', 'pi_TzlMq4TH1bVYjudIGIeK5Tgw', 'valid', '2025-01-01 12:01:56.821+00', NULL, false, NULL, NULL, NULL, NULL, 1189, '{"amount": 5900, "vat_rate": 19}', NULL, NULL, NULL, NULL, 5, NULL, NULL, '[{"seat": 1, "until": "2025-01-01T12:01:59.161Z"}]', NULL, '34707719-e5d7-9b1b-e24f-bf0158b85848');
INSERT INTO public.ticket_copy VALUES ('019421be-689f-734f-bf5c-6081523582af', 'east', 'fair', 'weekend', 1099511627777, 2, 2, 'b41fac31-3f00-f53c-31b0-0f0d72057d42', NULL, 'EQEEAgRlYXN0BGZhaXIAAAEAAAAAAQGUIb5jF7QfrDE_APU8MbAPDXIFfUJA5AZlwVGISkF6ZPmy6x195g', 'GAGUIb5on3NPv1xggVI1gq-0H6wxPwD1PDGwDw1yBX1CBGZhaXIHd2Vla2VuZARlYXN0RQanRzJzV8G2KuQvsJlBD3dgeUA2bsn4j9MUqbdiZVFy7vSq7NZmHcGu7V7YV4nhQ1tz39SAxblJdTUGUugGAA', 20000, 'EUR', 'pi_igGaMx47ywWD14xSGdOrKePZ', 'valid', '2025-01-01 12:01:54.311+00', NULL, false, NULL, NULL, NULL, NULL, 1189, '{"amount": 10000, "refunds": [{"at": "2025-01-01T12:02:00.037Z", "id": "ceacd981-5336-815e-8697-b5c9e42a7950", "day": "sat", "amount": 6000}]}', NULL, NULL, NULL, NULL, NULL, NULL, true, NULL, NULL, 'bfd6c11c-90bf-04ee-c2a2-b36dc9b54142');
INSERT INTO public.tier VALUES (1, 0, 'A', 'A', 1000, 'EUR', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.tier VALUES (2, 0, 'A', 'A', 1000, 'EUR', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.tier VALUES (4, 0, 'A', 'Stalls', 5900, 'EUR', 250, '[{"fee": 100, "name": "child", "proof": "Proof of age", "title": "Child", "amount": 2500, "needs_code": true, "needs_full_price": true}]', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.tier VALUES (4, 1, 'B', 'B', 0, 'EUR', NULL, NULL, true, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.tier VALUES (5, 0, 'A', 'A', 1000, 'EUR', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.tier VALUES (6, 0, 'A', 'A', 1000, 'EUR', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.tier VALUES (7, 0, 'A', 'A', 5900, 'EUR', 250, NULL, NULL, '0-9,11-20,22-31,33-42,44-53,55-64,66-75,77-86,88-97,101-108', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.tier VALUES (7, 1, 'S', 'S', 2500, 'EUR', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.tier VALUES (9, 0, 'A', 'A', 0, 'EUR', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.tier VALUES (10, 0, 'A', 'A', 1000, 'EUR', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.tier VALUES (11, 0, 'A', 'A', 1000, 'EUR', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.tier VALUES (11, 1, 'code-limit.1', 'code-limit.1', 0, 'EUR', NULL, NULL, true, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.tier VALUES (11, 64, 'code-limit.1-0', 'A', 1000, 'EUR', NULL, NULL, true, NULL, NULL, '{0,1}', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.tier VALUES (13, 0, 'A', 'A', 5900, 'EUR', NULL, NULL, NULL, '0-9,11-20,22-31,33-42,44-53,55-64,66-75,77-86,88-97,101-108', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.tier VALUES (15, 0, 'fri', 'fri', 8000, 'EUR', NULL, NULL, NULL, NULL, NULL, NULL, '2025-01-01 11:00:00+00', '2025-01-01 23:00:00+00', NULL, '{"windows": [{"from": "2025-01-01T11:00:00.000Z", "until": "2025-01-01T23:00:00.000Z"}]}', '2025-01-01 11:00:00+00', NULL, NULL, NULL);
INSERT INTO public.tier VALUES (15, 1, 'sat', 'sat', 9000, 'EUR', NULL, NULL, NULL, NULL, NULL, NULL, '2025-01-02 11:00:00+00', '2025-01-02 23:00:00+00', NULL, '{"windows": [{"from": "2025-01-02T11:00:00.000Z", "until": "2025-01-02T23:00:00.000Z"}]}', '2025-01-02 11:00:00+00', NULL, NULL, NULL);
INSERT INTO public.tier VALUES (15, 64, 'weekend', 'weekend', 15000, 'EUR', NULL, NULL, NULL, NULL, NULL, '{0,1}', NULL, NULL, NULL, '{"windows": [{"from": "2025-01-01T11:00:00.000Z", "until": "2025-01-01T23:00:00.000Z"}, {"from": "2025-01-02T11:00:00.000Z", "until": "2025-01-02T23:00:00.000Z"}]}', '2025-01-01 11:00:00+00', NULL, NULL, NULL);
INSERT INTO public.tier VALUES (16, 0, 'cabin-1-2', 'Berlin – Halle, cabin', 1200, 'EUR', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.tier VALUES (16, 1, 'cabin-2-3', 'Halle – Erfurt, cabin', 1200, 'EUR', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.tier VALUES (16, 2, 'cabin-3-4', 'Erfurt – Bamberg, cabin', 1200, 'EUR', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.tier VALUES (16, 3, 'cabin-4-5', 'Bamberg – München, cabin', 1200, 'EUR', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.tier VALUES (16, 128, 'cabin-1-3', 'Berlin – Erfurt, cabin', 2400, 'EUR', NULL, NULL, NULL, NULL, NULL, '{0,1}', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.tier VALUES (16, 129, 'cabin-1-4', 'Berlin – Bamberg, cabin', 3600, 'EUR', NULL, NULL, NULL, NULL, NULL, '{0,1,2}', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.tier VALUES (16, 130, 'cabin-1-5', 'Berlin – München, cabin', 4800, 'EUR', NULL, NULL, NULL, NULL, NULL, '{0,1,2,3}', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.tier VALUES (16, 131, 'cabin-2-4', 'Halle – Bamberg, cabin', 2400, 'EUR', NULL, NULL, NULL, NULL, NULL, '{1,2}', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.tier VALUES (16, 132, 'cabin-2-5', 'Halle – München, cabin', 3600, 'EUR', NULL, NULL, NULL, NULL, NULL, '{1,2,3}', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.tier VALUES (16, 133, 'cabin-3-5', 'Erfurt – München, cabin', 2000, 'EUR', NULL, NULL, NULL, NULL, NULL, '{2,3}', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.tier VALUES (17, 0, 'A', 'A', 1000, 'EUR', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.tier VALUES (18, 0, 'fri', 'fri', 6000, 'EUR', NULL, NULL, NULL, NULL, NULL, NULL, '2025-01-01 11:00:00+00', '2025-01-01 23:00:00+00', NULL, '{"windows": [{"from": "2025-01-01T11:00:00.000Z", "until": "2025-01-01T23:00:00.000Z"}]}', '2025-01-01 11:00:00+00', NULL, NULL, NULL);
INSERT INTO public.tier VALUES (19, 0, 'A', 'A', 1000, 'EUR', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.tier VALUES (20, 0, 'bed-1-2', 'Berlin – Halle, bed', 1200, 'EUR', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, '{"trip": {"stop": "Berlin", "times": {"from": "2025-01-01T22:40:00.000Z", "until": "2025-01-01T23:55:00.000Z"}, "is_first_stop": true}}', '2025-01-01 22:40:00+00', NULL, NULL, NULL);
INSERT INTO public.tier VALUES (20, 1, 'bed-2-3', 'Halle – Erfurt, bed', 1200, 'EUR', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, '{"trip": {"stop": "Halle", "times": {"from": "2025-01-01T23:55:00.000Z", "until": "2025-01-02T01:03:00.000Z"}, "is_first_stop": false}}', '2025-01-01 23:55:00+00', NULL, NULL, NULL);
INSERT INTO public.tier VALUES (20, 128, 'bed-1-3', 'Berlin – Erfurt, bed', 2400, 'EUR', NULL, NULL, NULL, NULL, NULL, '{0,1}', NULL, NULL, NULL, '{"trip": {"stop": "Berlin", "times": {"from": "2025-01-01T22:40:00.000Z", "until": "2025-01-02T01:03:00.000Z"}, "is_first_stop": true}}', '2025-01-01 22:40:00+00', NULL, NULL, NULL);
INSERT INTO public.tier VALUES (21, 0, 'A', 'A', 5900, 'EUR', NULL, NULL, NULL, '0-13', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.tier VALUES (18, 1, 'sat', 'sat', 9000, 'EUR', NULL, NULL, NULL, NULL, NULL, NULL, '2025-01-02 11:00:00+00', '2025-01-02 23:00:00+00', '2025-01-01 12:01:59.172+00', '{"windows": [{"from": "2025-01-02T11:00:00.000Z", "until": "2025-01-02T23:00:00.000Z"}]}', '2025-01-02 11:00:00+00', NULL, NULL, NULL);
INSERT INTO public.tier VALUES (18, 64, 'weekend', 'weekend', 10000, 'EUR', NULL, NULL, NULL, NULL, NULL, '{0,1}', NULL, NULL, NULL, '{"windows": [{"from": "2025-01-01T11:00:00.000Z", "until": "2025-01-01T23:00:00.000Z"}]}', '2025-01-01 11:00:00+00', NULL, NULL, NULL);
INSERT INTO public.webhook_event VALUES ('evt_UYhmjhM9VgnzWvUOAwQvltJt', 'succeeded', '{"kind": "succeeded", "event": "evt_UYhmjhM9VgnzWvUOAwQvltJt", "amount": 1000, "intent": "pi_3g0N4bUaU0QjKIR2q7vys6zf", "attached": {"entry": 1099511627777, "region": "west", "concert": "summer", "checkout": false, "held_at_s": 1735732821, "installation": "68ddaf58ec92d9781f68f05db7409c09"}, "currency": "EUR", "created_s": 1735732822}', '2025-01-01 12:00:22.591622+00', '2025-01-01 12:00:22.591622+00', 0, '2025-01-01 12:00:22.591622+00');
INSERT INTO public.webhook_event VALUES ('evt_a46I6phiJXPYSAPLFW4RzUUw', 'succeeded', '{"kind": "succeeded", "event": "evt_a46I6phiJXPYSAPLFW4RzUUw", "amount": 3000, "intent": "pi_4HTgGiSLeqZewQrOx4mbKBFB", "attached": {"entry": 1099511627778, "region": "west", "concert": "summer", "checkout": false, "held_at_s": 1735732821, "installation": "68ddaf58ec92d9781f68f05db7409c09"}, "currency": "EUR", "created_s": 1735732822}', '2025-01-01 12:00:22.679909+00', '2025-01-01 12:00:22.679909+00', 0, '2025-01-01 12:00:22.679909+00');
INSERT INTO public.webhook_event VALUES ('evt_Q1clsxFkqralTTim2fe5Z762', 'succeeded', '{"kind": "succeeded", "event": "evt_Q1clsxFkqralTTim2fe5Z762", "amount": 2000, "intent": "pi_c3ElOgootgDALAcVNZ0mEplF", "attached": {"entry": 1099511627779, "region": "west", "concert": "summer", "checkout": false, "held_at_s": 1735732821, "installation": "68ddaf58ec92d9781f68f05db7409c09"}, "currency": "EUR", "created_s": 1735732823}', '2025-01-01 12:00:23.058676+00', '2025-01-01 12:00:23.058676+00', 0, '2025-01-01 12:00:23.058676+00');
INSERT INTO public.webhook_event VALUES ('evt_dDzndhpLvLrwiGnuj32E84qR', 'succeeded', '{"kind": "succeeded", "event": "evt_dDzndhpLvLrwiGnuj32E84qR", "amount": 2000, "intent": "pi_nkrnLsM7gTGLgpSkmueU4pNA", "attached": {"entry": 1099511627777, "region": "west", "concert": "spring", "checkout": false, "held_at_s": 1735732836, "installation": "68ddaf58ec92d9781f68f05db7409c09"}, "currency": "EUR", "created_s": 1735732837}', '2025-01-01 12:00:37.557379+00', '2025-01-01 12:00:37.557379+00', 0, '2025-01-01 12:00:37.557379+00');
INSERT INTO public.webhook_event VALUES ('evt_c2FmxsbuVsC5ERz18ZZHwUXN', 'succeeded', '{"kind": "succeeded", "event": "evt_c2FmxsbuVsC5ERz18ZZHwUXN", "amount": 11800, "intent": "pi_EaJDXeOBbCDi7tkkjiz30CE4", "attached": {"entry": 1099511627777, "region": "west", "concert": "play", "checkout": false, "held_at_s": 1735732849, "installation": "68ddaf58ec92d9781f68f05db7409c09"}, "currency": "EUR", "created_s": 1735732850}', '2025-01-01 12:00:50.72812+00', '2025-01-01 12:00:50.72812+00', 0, '2025-01-01 12:00:50.72812+00');
INSERT INTO public.webhook_event VALUES ('evt_xLCQzpmGGbTKXT7azytMBXO3', 'refunded', '{"kind": "refunded", "event": "evt_xLCQzpmGGbTKXT7azytMBXO3", "amount": 11800, "intent": "pi_EaJDXeOBbCDi7tkkjiz30CE4", "attached": {"entry": 1099511627777, "region": "west", "concert": "play", "checkout": false, "held_at_s": 1735732849, "installation": "68ddaf58ec92d9781f68f05db7409c09"}, "currency": "EUR", "created_s": 1735732852}', '2025-01-01 12:00:52.66035+00', '2025-01-01 12:00:52.885102+00', 1, '2025-01-01 12:00:57.750795+00');
SELECT pg_catalog.setval('public.concert_concert_id_seq', 23, true);
SELECT pg_catalog.setval('public.invoice_due_due_id_seq', 3, true);
SELECT pg_catalog.setval('public.ledger_ledger_id_seq', 40, true);
SELECT pg_catalog.setval('public.message_message_id_seq', 1, true);
SELECT pg_catalog.setval('public.operator_action_action_id_seq', 52, true);
SELECT pg_catalog.setval('public.outbox_outbox_id_seq', 7, true);
SELECT pg_catalog.setval('public.revocation_revocation_id_seq', 1, false);
SELECT pg_catalog.setval('public.summary_due_due_id_seq', 11, true);
ALTER TABLE ONLY public.accepted_conditions
    ADD CONSTRAINT accepted_conditions_pkey PRIMARY KEY (concert_id, entry, hash);
ALTER TABLE ONLY public.archived_payment
    ADD CONSTRAINT archived_payment_pkey PRIMARY KEY (intent);
ALTER TABLE ONLY public.billing_address
    ADD CONSTRAINT billing_address_pkey PRIMARY KEY (concert_id, entry);
ALTER TABLE ONLY public.buyer_question
    ADD CONSTRAINT buyer_question_pkey PRIMARY KEY (concert, buyer, region);
ALTER TABLE ONLY public.card_charge
    ADD CONSTRAINT card_charge_pkey PRIMARY KEY (concert_id, entry);
ALTER TABLE ONLY public.codes_mail_due
    ADD CONSTRAINT codes_mail_due_pkey PRIMARY KEY (ticket_id, transfers);
ALTER TABLE ONLY public.concert
    ADD CONSTRAINT concert_concert_key UNIQUE (concert);
ALTER TABLE ONLY public.concert_lock
    ADD CONSTRAINT concert_lock_pkey PRIMARY KEY (concert_id);
ALTER TABLE ONLY public.concert
    ADD CONSTRAINT concert_pkey PRIMARY KEY (concert_id);
ALTER TABLE ONLY public.contact
    ADD CONSTRAINT contact_pkey PRIMARY KEY (concert_id, entry, user_hash);
ALTER TABLE ONLY public.contact_word
    ADD CONSTRAINT contact_word_pkey PRIMARY KEY (concert_id, entry, user_hash, word);
ALTER TABLE ONLY public.copied_region
    ADD CONSTRAINT copied_region_pkey PRIMARY KEY (region);
ALTER TABLE ONLY public.door_event
    ADD CONSTRAINT door_event_pkey PRIMARY KEY (ticket_id, kind, admitted_at);
ALTER TABLE ONLY public.draw_block
    ADD CONSTRAINT draw_block_pkey PRIMARY KEY (draw, region, first_line);
ALTER TABLE ONLY public.draw_card
    ADD CONSTRAINT draw_card_pkey PRIMARY KEY (draw, user_hash);
ALTER TABLE ONLY public.draw_entry
    ADD CONSTRAINT draw_entry_pkey PRIMARY KEY (concert_id, entry);
ALTER TABLE ONLY public.draw_list
    ADD CONSTRAINT draw_list_pkey PRIMARY KEY (draw, region);
ALTER TABLE ONLY public.draw
    ADD CONSTRAINT draw_pkey PRIMARY KEY (draw);
ALTER TABLE ONLY public.draw_place
    ADD CONSTRAINT draw_place_pkey PRIMARY KEY (draw, person);
ALTER TABLE ONLY public.draw_wish
    ADD CONSTRAINT draw_wish_pkey PRIMARY KEY (concert_id, entry, user_hash);
ALTER TABLE ONLY public.global_stock
    ADD CONSTRAINT global_stock_pkey PRIMARY KEY (concert_id, tier);
ALTER TABLE ONLY public.google_pass
    ADD CONSTRAINT google_pass_pkey PRIMARY KEY (id);
ALTER TABLE ONLY public.hold_intent
    ADD CONSTRAINT hold_intent_pkey PRIMARY KEY (concert_id, buyer, batch);
ALTER TABLE ONLY public.inherited_region
    ADD CONSTRAINT inherited_region_pkey PRIMARY KEY (region);
ALTER TABLE ONLY public.invoice_copy
    ADD CONSTRAINT invoice_copy_pkey PRIMARY KEY (region, series, "position");
ALTER TABLE ONLY public.invoice_due
    ADD CONSTRAINT invoice_due_pkey PRIMARY KEY (concert_id, due_id);
ALTER TABLE ONLY public.invoice
    ADD CONSTRAINT invoice_pkey PRIMARY KEY (series, "position");
ALTER TABLE ONLY public.invoice_recipient
    ADD CONSTRAINT invoice_recipient_pkey PRIMARY KEY (signed_id);
ALTER TABLE ONLY public.invoice_series
    ADD CONSTRAINT invoice_series_pkey PRIMARY KEY (series);
ALTER TABLE ONLY public.join_discount
    ADD CONSTRAINT join_discount_pkey PRIMARY KEY (concert_id, user_hash, category);
ALTER TABLE ONLY public.join_prices
    ADD CONSTRAINT join_prices_pkey PRIMARY KEY (concert_id, user_hash);
ALTER TABLE ONLY public.ledger
    ADD CONSTRAINT ledger_concert UNIQUE (concert_id, ledger_id);
ALTER TABLE ONLY public.ledger
    ADD CONSTRAINT ledger_pkey PRIMARY KEY (ledger_id);
ALTER TABLE ONLY public.list_due
    ADD CONSTRAINT list_due_pkey PRIMARY KEY (concert_id, tier);
ALTER TABLE ONLY public.list_entry
    ADD CONSTRAINT list_entry_pkey PRIMARY KEY (concert_id, user_hash);
ALTER TABLE ONLY public.list_mail_limit
    ADD CONSTRAINT list_mail_limit_pkey PRIMARY KEY (subject);
ALTER TABLE ONLY public.message
    ADD CONSTRAINT message_concert_id_is_reminder_at_key UNIQUE (concert_id, is_reminder, at);
ALTER TABLE ONLY public.message
    ADD CONSTRAINT message_pkey PRIMARY KEY (message_id);
ALTER TABLE ONLY public.message_recipient
    ADD CONSTRAINT message_recipient_pkey PRIMARY KEY (message_id, mail_id);
ALTER TABLE ONLY public.notification
    ADD CONSTRAINT notification_pkey PRIMARY KEY (notification_id);
ALTER TABLE ONLY public.operator_action
    ADD CONSTRAINT operator_action_pkey PRIMARY KEY (action_id);
ALTER TABLE ONLY public.order_code
    ADD CONSTRAINT order_code_pkey PRIMARY KEY (concert_id, entry, user_hash);
ALTER TABLE ONLY public.order_summary
    ADD CONSTRAINT order_summary_pkey PRIMARY KEY (entry, concert_id, region, sold_at);
ALTER TABLE ONLY public.order_word
    ADD CONSTRAINT order_word_pkey PRIMARY KEY (concert_id, entry, user_hash, word);
ALTER TABLE ONLY public.outbox
    ADD CONSTRAINT outbox_pkey PRIMARY KEY (outbox_id);
ALTER TABLE ONLY public.owner_contact
    ADD CONSTRAINT owner_contact_pkey PRIMARY KEY (ticket_id, transfers);
ALTER TABLE ONLY public.payer_search
    ADD CONSTRAINT payer_search_pkey PRIMARY KEY (concert_id);
ALTER TABLE ONLY public.payment
    ADD CONSTRAINT payment_pkey PRIMARY KEY (intent);
ALTER TABLE ONLY public.payment_search
    ADD CONSTRAINT payment_search_pkey PRIMARY KEY (region, written_off_at);
ALTER TABLE ONLY public.person_salt
    ADD CONSTRAINT person_salt_pkey PRIMARY KEY (user_hash);
ALTER TABLE ONLY public.picture
    ADD CONSTRAINT picture_pkey PRIMARY KEY (picture);
ALTER TABLE ONLY public.provider_limit
    ADD CONSTRAINT provider_limit_pkey PRIMARY KEY (only_row);
ALTER TABLE ONLY public.queue_generation
    ADD CONSTRAINT queue_generation_pkey PRIMARY KEY (concert_id, shard, generation);
ALTER TABLE ONLY public.quota
    ADD CONSTRAINT quota_pkey PRIMARY KEY (concert_id, tier);
ALTER TABLE ONLY public.range_decision
    ADD CONSTRAINT range_decision_pkey PRIMARY KEY (concert_id, shard, generation, commit_seq, from_seq, waitlist_full);
ALTER TABLE ONLY public.refinery_schema_history
    ADD CONSTRAINT refinery_schema_history_pkey PRIMARY KEY (version);
ALTER TABLE ONLY public.refund
    ADD CONSTRAINT refund_pkey PRIMARY KEY (refund_id);
ALTER TABLE ONLY public.region
    ADD CONSTRAINT region_pkey PRIMARY KEY (only_row);
ALTER TABLE ONLY public.rejected_range
    ADD CONSTRAINT rejected_range_pkey PRIMARY KEY (concert_id, shard, generation, commit_seq, from_seq);
ALTER TABLE ONLY public.reservation
    ADD CONSTRAINT reservation_pkey PRIMARY KEY (concert_id, entry);
ALTER TABLE public.reservation
    ADD CONSTRAINT reservation_reason_check CHECK ((reason = ANY (ARRAY['sold_out'::text, 'limit'::text, 'sale_closed'::text, 'too_many_polls'::text, 'late_payment'::text, 'held_elsewhere'::text, 'concert_cancelled'::text, 'day_cancelled'::text]))) NOT VALID;
ALTER TABLE ONLY public.restore_search
    ADD CONSTRAINT restore_search_pkey PRIMARY KEY (only_row);
ALTER TABLE ONLY public.revenue
    ADD CONSTRAINT revenue_pkey PRIMARY KEY (concert_id, day, tier, category, code, currency);
ALTER TABLE ONLY public.reversal
    ADD CONSTRAINT reversal_pkey PRIMARY KEY (intent, id);
ALTER TABLE ONLY public.revocation
    ADD CONSTRAINT revocation_pkey PRIMARY KEY (revocation_id);
ALTER TABLE ONLY public.revocation_to_send
    ADD CONSTRAINT revocation_to_send_pkey PRIMARY KEY (region, revocation_id);
ALTER TABLE ONLY public.revocation
    ADD CONSTRAINT revocation_user_hash_signed_in_ms_all_until_key UNIQUE (user_hash, signed_in_ms, all_until);
ALTER TABLE ONLY public.sale_to_roll_up
    ADD CONSTRAINT sale_to_roll_up_pkey PRIMARY KEY (concert_id, ledger_id);
ALTER TABLE ONLY public.sales_rollup
    ADD CONSTRAINT sales_rollup_pkey PRIMARY KEY (concert_id, ledger_id);
ALTER TABLE ONLY public.seat_map
    ADD CONSTRAINT seat_map_pkey PRIMARY KEY (seat_map);
ALTER TABLE ONLY public.shop_settings
    ADD CONSTRAINT shop_settings_pkey PRIMARY KEY (only_row);
ALTER TABLE ONLY public.staff_demand
    ADD CONSTRAINT staff_demand_pkey PRIMARY KEY (concert_id, request_id);
ALTER TABLE ONLY public.summary_due
    ADD CONSTRAINT summary_due_pkey PRIMARY KEY (concert_id, due_id);
ALTER TABLE ONLY public.team_copy
    ADD CONSTRAINT team_copy_pkey PRIMARY KEY (only_row);
ALTER TABLE ONLY public.ticket
    ADD CONSTRAINT ticket_concert_id_entry_number_key UNIQUE (concert_id, entry, number);
ALTER TABLE ONLY public.ticket_copy
    ADD CONSTRAINT ticket_copy_pkey PRIMARY KEY (ticket_id);
ALTER TABLE ONLY public.ticket
    ADD CONSTRAINT ticket_pkey PRIMARY KEY (ticket_id);
ALTER TABLE ONLY public.tier
    ADD CONSTRAINT tier_concert_id_name_key UNIQUE (concert_id, name);
ALTER TABLE ONLY public.tier
    ADD CONSTRAINT tier_pkey PRIMARY KEY (concert_id, tier);
ALTER TABLE ONLY public.trace
    ADD CONSTRAINT trace_pkey PRIMARY KEY (concert, entry, arrival_ms);
ALTER TABLE ONLY public.unchecked_region
    ADD CONSTRAINT unchecked_region_pkey PRIMARY KEY (region, began_at);
ALTER TABLE public.concert
    ADD CONSTRAINT voided_only_if_cancelled CHECK (((cancelled_at IS NOT NULL) OR (voided_to_entry = '-1'::integer))) NOT VALID;
ALTER TABLE ONLY public.waitlist
    ADD CONSTRAINT waitlist_pkey PRIMARY KEY (concert_id, entry, tier);
ALTER TABLE ONLY public.webhook_event
    ADD CONSTRAINT webhook_event_pkey PRIMARY KEY (event_id);
CREATE INDEX archived_payment_age ON public.archived_payment USING btree (archived_at);
CREATE INDEX billing_address_user ON public.billing_address USING btree (user_hash);
CREATE INDEX box_office_revenue_concert ON public.box_office_revenue USING btree (concert_id);
CREATE INDEX card_charge_due ON public.card_charge USING btree (try_after) WHERE (state = 'waiting'::text);
CREATE INDEX codes_mail_due_at ON public.codes_mail_due USING btree (due_at);
CREATE INDEX concert_by_date ON public.concert USING btree (COALESCE(starts_at, '9999-01-01 00:00:00+00'::timestamp with time zone), concert);
CREATE INDEX concert_by_opening ON public.concert USING btree (sale_opens_at, concert);
CREATE INDEX concert_closing ON public.concert USING btree (sale_closes_at) WHERE (closed_at IS NULL);
CREATE INDEX concert_deleted ON public.concert USING btree (deleted_at) WHERE (deleted_at IS NOT NULL);
CREATE INDEX concert_lock_halted ON public.concert_lock USING btree (concert_id) WHERE (halt_reason IS NOT NULL);
CREATE INDEX concert_of_draw ON public.concert USING btree (draw_name) WHERE (draw_name IS NOT NULL);
CREATE INDEX concert_of_running_draw ON public.concert USING btree (draw_name) WHERE ((draw_name IS NOT NULL) AND (closed_at IS NULL));
CREATE INDEX concert_on_sale ON public.concert USING btree (concert_id) WHERE ((closed_at IS NULL) AND has_queue);
CREATE INDEX concert_opening ON public.concert USING btree (sale_opens_at) WHERE ((closed_at IS NULL) AND (NOT has_queue));
CREATE INDEX concert_picture ON public.concert USING btree (((settings ->> 'picture'::text))) WHERE (((settings ->> 'picture'::text) IS NOT NULL) AND (deleted_at IS NULL));
CREATE INDEX concert_running ON public.concert USING gist (tstzrange(starts_at, GREATEST(starts_at, ends_at, sale_closes_at))) WHERE (starts_at < GREATEST(ends_at, sale_closes_at));
CREATE INDEX concert_seat_map ON public.concert USING btree (seat_map) WHERE (seat_map IS NOT NULL);
CREATE INDEX concert_to_delete ON public.concert USING btree (archived_at) WHERE ((archived_at IS NOT NULL) AND (deleted_at IS NULL));
CREATE INDEX concert_to_mail ON public.concert USING btree (moved_at) WHERE (mailed_to_entry IS NOT NULL);
CREATE INDEX concert_to_remind ON public.concert USING btree (starts_at) WHERE (settings ? 'remind_before_ms'::text);
CREATE INDEX concert_voiding ON public.concert USING btree (voiding_due_at) WHERE (voiding_due_at IS NOT NULL);
CREATE INDEX concert_with_queue ON public.concert USING btree (concert_id) WHERE has_queue;
CREATE INDEX contact_email ON public.contact USING btree (lower(email));
CREATE INDEX contact_word_start ON public.contact_word USING btree (word, concert_id);
CREATE INDEX door_event_concert ON public.door_event USING btree (concert);
CREATE INDEX door_event_to_report ON public.door_event USING btree (report_to) WHERE (report_to IS NOT NULL);
CREATE INDEX draw_card_check ON public.draw_card USING btree (check_after) WHERE (session_at IS NOT NULL);
CREATE INDEX draw_card_customer ON public.draw_card USING btree (draw, check_after) WHERE (customer IS NOT NULL);
CREATE UNIQUE INDEX draw_card_session ON public.draw_card USING btree (session) WHERE (session IS NOT NULL);
CREATE INDEX draw_entry_user ON public.draw_entry USING btree (user_hash);
CREATE UNIQUE INDEX draw_place_entry ON public.draw_place USING btree (concert_id, region, entry);
CREATE INDEX former_limits_concert ON public.former_limits USING btree (concert_id, replaced_at);
CREATE INDEX google_pass_class ON public.google_pass USING btree (concert_version) WHERE (concert_version > 0);
CREATE INDEX google_pass_concert ON public.google_pass USING btree (concert_id);
CREATE INDEX google_pass_due ON public.google_pass USING btree (due_at) WHERE (due_at IS NOT NULL);
CREATE INDEX google_pass_object ON public.google_pass USING btree (ticket_id) WHERE (concert_version IS NULL);
CREATE INDEX hold_intent_batch ON public.hold_intent USING btree (batch);
CREATE INDEX invoice_issued ON public.invoice USING btree (((document ->> 'issued_at'::text)) COLLATE "C");
CREATE UNIQUE INDEX invoice_order ON public.invoice USING btree (concert_id, entry, ordinal);
CREATE INDEX invoice_recipient_address ON public.invoice_recipient USING btree (email) WHERE (email IS NOT NULL);
CREATE INDEX invoice_recipient_email_hash ON public.invoice_recipient USING btree (email_hash);
CREATE INDEX invoice_recipient_user ON public.invoice_recipient USING btree (user_hash);
CREATE UNIQUE INDEX invoice_series_current ON public.invoice_series USING btree ((true)) WHERE (ended_at IS NULL);
CREATE INDEX invoice_user ON public.invoice USING btree (user_hash) WHERE (user_hash IS NOT NULL);
CREATE INDEX ledger_entry ON public.ledger USING btree (concert_id, entry) WHERE (kind <> 'hold'::public.ledger_kind);
CREATE INDEX list_entry_call ON public.list_entry USING btree (concert_id, called_at) WHERE ((state = ANY (ARRAY['waiting'::text, 'offered'::text])) AND (request_id IS NOT NULL) AND (call_quantity > 0));
CREATE INDEX list_entry_email ON public.list_entry USING btree (lower(email));
CREATE INDEX list_entry_link ON public.list_entry USING btree (link_key);
CREATE INDEX list_entry_mail ON public.list_entry USING btree (mail_id);
CREATE INDEX list_entry_order ON public.list_entry USING btree (concert_id, tiers, min_quantity, place_ms, user_hash) WHERE ((state = 'waiting'::text) AND (min_quantity > 0));
CREATE INDEX list_entry_user ON public.list_entry USING btree (user_hash) WHERE (quantity > 0);
CREATE INDEX message_open ON public.message USING btree (message_id) WHERE (mailed_to IS NOT NULL);
CREATE INDEX message_recipient_contact ON public.message_recipient USING btree (concert_id, entry);
CREATE INDEX message_recipient_listed ON public.message_recipient USING btree (list_user, concert_id) WHERE (list_user IS NOT NULL);
CREATE INDEX notification_due ON public.notification USING btree (channel, try_after) WHERE (state = 'waiting'::text);
CREATE INDEX notification_message ON public.notification USING btree (message_id) WHERE (message_id IS NOT NULL);
CREATE INDEX notification_rank ON public.notification USING btree (channel, public.delivery_rank(channel, event), try_after) WHERE (state = 'waiting'::text);
CREATE INDEX notification_reservation ON public.notification USING btree (concert_id, entry);
CREATE UNIQUE INDEX operator_action_copied ON public.operator_action USING btree (arbiter_number, at) WHERE (arbiter_number IS NOT NULL);
CREATE INDEX operator_action_order ON public.operator_action USING btree (((details -> 'concert_id'::text)), ((details -> 'entry'::text))) WHERE (details ? 'entry'::text);
CREATE INDEX operator_action_restore ON public.operator_action USING btree (at) WHERE (action = ANY (ARRAY['accept database'::text, 'continue region'::text]));
CREATE INDEX operator_action_till ON public.operator_action USING btree (at) WHERE (action = ANY (ARRAY['issue tickets'::text, 'refund order'::text, 'refund amount'::text]));
CREATE INDEX order_summary_box_office ON public.order_summary USING btree (concert_id, paid_by) WHERE (paid_by = ANY (ARRAY['guest'::text, 'cash'::text, 'terminal'::text]));
CREATE INDEX order_summary_concert ON public.order_summary USING btree (concert_id, sold_at);
CREATE INDEX order_summary_time ON public.order_summary USING btree (sold_at);
CREATE INDEX order_summary_without_words ON public.order_summary USING btree (concert_id, number) WHERE (NOT has_words);
CREATE INDEX order_word_start ON public.order_word USING btree (word);
CREATE INDEX owner_contact_email ON public.owner_contact USING btree (lower(email));
CREATE INDEX owner_contact_owner ON public.owner_contact USING btree (owner_hash);
CREATE INDEX payment_cancelled ON public.payment USING btree (check_after) WHERE ((status = 'cancelled'::text) AND (check_after < 'infinity'::timestamp with time zone));
CREATE INDEX payment_open ON public.payment USING btree (check_after) WHERE (status = 'open'::text);
CREATE INDEX payment_reservation ON public.payment USING btree (concert_id, entry);
CREATE INDEX picture_missing ON public.picture USING btree (fetch_at) WHERE (jpeg IS NULL);
CREATE UNIQUE INDEX queue_generation_current ON public.queue_generation USING btree (concert_id, shard) WHERE (lost_at IS NULL);
CREATE INDEX refund_concert ON public.refund USING btree (concert_id);
CREATE INDEX refund_intent ON public.refund USING btree (intent);
CREATE UNIQUE INDEX refund_last ON public.refund USING btree (intent) WHERE is_last;
CREATE INDEX refund_lost_order ON public.refund USING btree (lost_order) WHERE (lost_order IS NOT NULL);
CREATE INDEX refund_open ON public.refund USING btree (try_after) WHERE (done_at IS NULL);
CREATE UNIQUE INDEX reservation_active ON public.reservation USING btree (concert_id, user_hash) WHERE (state = ANY (ARRAY['held'::public.reservation_state, 'expiring'::public.reservation_state]));
CREATE INDEX reservation_departure ON public.reservation USING btree (concert_id, changed_at) WHERE ((state = ANY (ARRAY['cancelled'::public.reservation_state, 'voided'::public.reservation_state])) AND (commit_seq IS NULL));
CREATE INDEX reservation_hold_end ON public.reservation USING btree (hold_expires_at) WHERE (state = ANY (ARRAY['held'::public.reservation_state, 'expiring'::public.reservation_state]));
CREATE INDEX reservation_identity ON public.reservation USING btree (concert_id, identity_hash, arrival_ms) WHERE ((identity_hash IS NOT NULL) AND (state = ANY (ARRAY['held'::public.reservation_state, 'expiring'::public.reservation_state, 'sold'::public.reservation_state])));
CREATE UNIQUE INDEX reservation_intent ON public.reservation USING btree (intent) WHERE (intent IS NOT NULL);
CREATE INDEX reservation_pay_opens ON public.reservation USING btree (pay_opens_at) WHERE ((state = 'held'::public.reservation_state) AND (pay_opens_at IS NOT NULL));
CREATE UNIQUE INDEX reservation_request ON public.reservation USING btree (concert_id, user_hash, request_id) WHERE (state <> 'alias'::public.reservation_state);
CREATE INDEX reservation_wish ON public.reservation USING btree (wish_until) WHERE (wish_until IS NOT NULL);
CREATE INDEX reversal_concert ON public.reversal USING btree (concert_id);
CREATE INDEX revocation_by_operator ON public.revocation USING btree (revoked_at) WHERE all_until;
CREATE INDEX revocation_expires ON public.revocation USING btree (expires_at);
CREATE INDEX revocation_revoked ON public.revocation USING btree (revoked_at);
CREATE INDEX revocation_to_send_revocation ON public.revocation_to_send USING btree (revocation_id);
CREATE INDEX ticket_changed ON public.ticket USING btree (changed_in);
CREATE INDEX ticket_copy_changed ON public.ticket_copy USING btree (region, changed_in) WHERE (changed_in > 0);
CREATE INDEX ticket_copy_ended ON public.ticket_copy USING btree (concert) WHERE (status <> 'valid'::text);
CREATE INDEX ticket_copy_identity ON public.ticket_copy USING btree (identity_hash) WHERE (identity_hash IS NOT NULL);
CREATE INDEX ticket_copy_intent ON public.ticket_copy USING btree (intent);
CREATE INDEX ticket_copy_not_cancelled ON public.ticket_copy USING btree (concert) WHERE (refund_owed IS NULL);
CREATE INDEX ticket_copy_owner ON public.ticket_copy USING btree (owner_hash) WHERE (owner_hash IS NOT NULL);
CREATE INDEX ticket_copy_parts_due ON public.ticket_copy USING btree (region, issued_at) WHERE parts_due;
CREATE INDEX ticket_copy_refund_owed ON public.ticket_copy USING btree (region, issued_at) WHERE refund_owed;
CREATE INDEX ticket_copy_refund_to_check ON public.ticket_copy USING btree (region, issued_at) WHERE (refunded AND (refund_checked IS NULL));
CREATE INDEX ticket_copy_transferred ON public.ticket_copy USING btree (concert) WHERE (transfers > 0);
CREATE INDEX ticket_copy_use_to_report ON public.ticket_copy USING btree (region) WHERE use_to_report;
CREATE INDEX ticket_copy_user ON public.ticket_copy USING btree (user_hash);
CREATE INDEX ticket_copy_without_link ON public.ticket_copy USING btree (region) WHERE (link_digest IS NULL);
CREATE INDEX ticket_ended ON public.ticket USING btree (concert_id) WHERE (status <> 'valid'::text);
CREATE INDEX ticket_issued ON public.ticket USING btree (issued_at);
CREATE INDEX ticket_owner ON public.ticket USING btree (owner_hash) WHERE (owner_hash IS NOT NULL);
CREATE UNIQUE INDEX ticket_seat ON public.ticket USING btree (concert_id, seat) WHERE ((seat IS NOT NULL) AND (refund_id IS NULL));
CREATE INDEX ticket_transferred ON public.ticket USING btree (concert_id) WHERE (transfers > 0);
CREATE INDEX trace_created ON public.trace USING btree (created_at);
CREATE INDEX trace_due ON public.trace USING btree (read_after) WHERE (read_after IS NOT NULL);
CREATE INDEX waitlist_arrival ON public.waitlist USING btree (concert_id, arrival_ms) WHERE (tier = tiers[1]);
CREATE INDEX waitlist_order ON public.waitlist USING btree (concert_id, tier, min_quantity, arrival_ms, entry) WHERE (min_quantity > 0);
CREATE INDEX webhook_event_intent ON public.webhook_event USING btree (((payload ->> 'intent'::text)));
CREATE INDEX webhook_event_open ON public.webhook_event USING btree (try_after) WHERE (processed_at IS NULL);
CREATE TRIGGER advance_codes_mails AFTER UPDATE OF settings, starts_at, doors_open_at ON public.concert FOR EACH ROW WHEN (((old.settings ? 'codes_before_ms'::text) AND (((COALESCE(new.doors_open_at, new.starts_at) >= COALESCE(old.doors_open_at, old.starts_at)) AND ((new.settings -> 'codes_before_ms'::text) <= (old.settings -> 'codes_before_ms'::text))) IS NOT TRUE))) EXECUTE FUNCTION public.advance_codes_mails();
CREATE TRIGGER changed_reversal_due AFTER UPDATE OF status, amount ON public.reversal FOR EACH ROW WHEN (((old.status <> new.status) OR (old.amount <> new.amount))) EXECUTE FUNCTION public.note_payment_due();
CREATE TRIGGER cursor_only_grows BEFORE UPDATE ON public.queue_generation FOR EACH ROW EXECUTE FUNCTION public.cursor_only_grows();
CREATE TRIGGER delete_order_words AFTER DELETE ON public.billing_address FOR EACH ROW EXECUTE FUNCTION public.delete_order_words();
CREATE TRIGGER delete_order_words AFTER DELETE ON public.contact FOR EACH ROW EXECUTE FUNCTION public.delete_order_words();
CREATE TRIGGER end_order_access BEFORE UPDATE OF email ON public.contact FOR EACH ROW WHEN ((lower(old.email) <> lower(new.email))) EXECUTE FUNCTION public.end_order_access();
CREATE TRIGGER invoice_append_only BEFORE DELETE OR UPDATE OR TRUNCATE ON public.invoice FOR EACH STATEMENT EXECUTE FUNCTION public.append_only();
CREATE TRIGGER invoice_paid_by BEFORE INSERT ON public.invoice FOR EACH ROW EXECUTE FUNCTION public.note_paid_by();
CREATE TRIGGER keep_cancelled BEFORE UPDATE OF cancelled_at ON public.tier FOR EACH ROW WHEN ((old.cancelled_at IS NOT NULL)) EXECUTE FUNCTION public.keep_cancelled();
CREATE TRIGGER keep_former_limits AFTER UPDATE ON public.concert FOR EACH ROW WHEN (((((old.max_per_order IS DISTINCT FROM new.max_per_order) OR (old.max_per_person IS DISTINCT FROM new.max_per_person)) OR (old.max_per_identity IS DISTINCT FROM new.max_per_identity)) OR (public.code_limit(old.settings, old.max_per_order) IS DISTINCT FROM public.code_limit(new.settings, new.max_per_order)))) EXECUTE FUNCTION public.keep_former_limits();
CREATE TRIGGER keep_previous_start BEFORE UPDATE OF starts_at ON public.concert FOR EACH ROW WHEN ((old.starts_at IS DISTINCT FROM new.starts_at)) EXECUTE FUNCTION public.keep_previous_start();
CREATE TRIGGER keep_void BEFORE UPDATE ON public.ticket FOR EACH ROW WHEN ((new.voided_at IS NOT NULL)) EXECUTE FUNCTION public.keep_void();
CREATE TRIGGER keep_void BEFORE UPDATE ON public.ticket_copy FOR EACH ROW WHEN ((new.voided_at IS NOT NULL)) EXECUTE FUNCTION public.keep_void();
CREATE TRIGGER ledger_append_only BEFORE UPDATE OR TRUNCATE ON public.ledger FOR EACH STATEMENT EXECUTE FUNCTION public.append_only();
CREATE TRIGGER ledger_deleted_only_if_archived AFTER DELETE ON public.ledger REFERENCING OLD TABLE AS deleted FOR EACH STATEMENT EXECUTE FUNCTION public.deleted_only_if_archived();
CREATE TRIGGER mail_message_to_owners AFTER UPDATE OF mailed_to ON public.message FOR EACH ROW WHEN (((old.mailed_to IS NOT NULL) AND (new.mailed_to IS NULL))) EXECUTE FUNCTION public.mail_message_to_owners();
CREATE TRIGGER mail_owner_of_void_ticket AFTER UPDATE OF refund_id, voided_at ON public.ticket FOR EACH ROW WHEN (((new.transfers > 0) AND (old.refund_id IS NULL) AND (old.voided_at IS NULL) AND ((new.refund_id IS NOT NULL) OR (new.voided_at IS NOT NULL)))) EXECUTE FUNCTION public.mail_owner_of_void_ticket();
CREATE CONSTRAINT TRIGGER mail_owners_of_moved_concert AFTER UPDATE ON public.concert DEFERRABLE INITIALLY DEFERRED FOR EACH ROW WHEN ((old.moved_at IS DISTINCT FROM new.moved_at)) EXECUTE FUNCTION public.mail_owners_of_moved_concert();
CREATE TRIGGER new_reversal_due AFTER INSERT ON public.reversal FOR EACH ROW EXECUTE FUNCTION public.note_payment_due();
CREATE TRIGGER note_cancelled_day AFTER UPDATE OF cancelled_at ON public.tier FOR EACH ROW WHEN (((old.cancelled_at IS NULL) AND (new.cancelled_at IS NOT NULL))) EXECUTE FUNCTION public.note_cancelled_day();
CREATE TRIGGER note_changed_summaries AFTER UPDATE ON public.ticket_copy REFERENCING NEW TABLE AS copied FOR EACH STATEMENT EXECUTE FUNCTION public.note_copied_summaries();
CREATE TRIGGER note_concert_move BEFORE UPDATE OF starts_at, ends_at, doors_open_at, time_zone, venue, address ON public.concert FOR EACH ROW EXECUTE FUNCTION public.note_concert_move();
CREATE TRIGGER note_concert_summaries AFTER UPDATE OF time_zone ON public.concert FOR EACH ROW WHEN (((old.time_zone IS DISTINCT FROM new.time_zone) AND (new.archived_at IS NULL))) EXECUTE FUNCTION public.note_concert_summaries();
CREATE TRIGGER note_first_link AFTER INSERT ON public.contact FOR EACH ROW WHEN ((new.email <> ''::text)) EXECUTE FUNCTION public.note_new_link();
CREATE TRIGGER note_global_rise AFTER UPDATE ON public.global_stock FOR EACH ROW WHEN (((new.unsold_at_most > old.unsold_at_most) OR (new.longest_run > old.longest_run))) EXECUTE FUNCTION public.note_global_rise();
CREATE TRIGGER note_google_pass AFTER UPDATE ON public.ticket FOR EACH ROW WHEN (old.has_google_pass) EXECUTE FUNCTION public.note_google_pass();
CREATE TRIGGER note_google_pass AFTER UPDATE ON public.ticket_copy FOR EACH ROW WHEN (old.has_google_pass) EXECUTE FUNCTION public.note_google_pass();
CREATE TRIGGER note_inheritance AFTER UPDATE OF is_replaced ON public.copied_region FOR EACH ROW WHEN ((old.is_replaced <> new.is_replaced)) EXECUTE FUNCTION public.note_inheritance();
CREATE TRIGGER note_inheritance AFTER UPDATE OF write_offs ON public.region FOR EACH ROW WHEN ((old.write_offs <> new.write_offs)) EXECUTE FUNCTION public.note_inheritance();
CREATE TRIGGER note_new_cancelled_day AFTER INSERT ON public.tier FOR EACH ROW WHEN ((new.cancelled_at IS NOT NULL)) EXECUTE FUNCTION public.note_cancelled_day();
CREATE TRIGGER note_new_summaries AFTER INSERT ON public.ticket_copy REFERENCING NEW TABLE AS copied FOR EACH STATEMENT EXECUTE FUNCTION public.note_copied_summaries();
CREATE TRIGGER note_order_summary AFTER INSERT ON public.invoice FOR EACH ROW WHEN ((new.ordinal > 1)) EXECUTE FUNCTION public.note_order_summary();
CREATE TRIGGER note_order_summary AFTER UPDATE OF lines ON public.reservation FOR EACH ROW WHEN ((old.state = ANY (ARRAY['sold'::public.reservation_state, 'refunded'::public.reservation_state]))) EXECUTE FUNCTION public.note_order_summary();
CREATE TRIGGER note_order_summary AFTER UPDATE ON public.ticket FOR EACH ROW WHEN (((('void'::text = old.status) OR ('void'::text = new.status)) OR ((old.ticket_id <> new.ticket_id) OR (old.issued_at <> new.issued_at)))) EXECUTE FUNCTION public.note_order_summary();
CREATE TRIGGER note_other_link AFTER UPDATE OF email ON public.contact FOR EACH ROW WHEN ((new.email <> old.email)) EXECUTE FUNCTION public.note_new_link();
CREATE TRIGGER note_other_names AFTER UPDATE OF names ON public.contact FOR EACH ROW EXECUTE FUNCTION public.note_other_names();
CREATE TRIGGER note_payment_summary AFTER INSERT OR UPDATE OF amount, open_amount, pending_amount, paid_otherwise, done_at ON public.refund FOR EACH ROW EXECUTE FUNCTION public.note_payment_summary();
CREATE TRIGGER note_payment_summary AFTER INSERT OR UPDATE OF status, amount ON public.reversal FOR EACH ROW EXECUTE FUNCTION public.note_payment_summary();
CREATE TRIGGER note_picture AFTER INSERT OR UPDATE OF settings ON public.concert FOR EACH ROW WHEN (((new.settings ->> 'picture'::text) IS NOT NULL)) EXECUTE FUNCTION public.note_picture();
CREATE TRIGGER note_quota_rise AFTER UPDATE OF granted, refunded ON public.quota FOR EACH ROW WHEN (((new.granted > old.granted) OR (new.refunded > old.refunded))) EXECUTE FUNCTION public.note_quota_rise();
CREATE CONSTRAINT TRIGGER note_resumed_list AFTER UPDATE OF settings, sale_closes_at ON public.concert DEFERRABLE INITIALLY DEFERRED FOR EACH ROW WHEN (((new.settings ? 'waiting_list_hold_ms'::text) AND (((old.settings ? 'waiting_list_hold_ms'::text) IS NOT TRUE) OR (old.sale_closes_at <= now())))) EXECUTE FUNCTION public.note_resumed_list();
CREATE TRIGGER note_sold_summaries AFTER INSERT ON public.ticket REFERENCING NEW TABLE AS issued FOR EACH STATEMENT EXECUTE FUNCTION public.note_sold_summaries();
CREATE TRIGGER note_tier_move BEFORE UPDATE ON public.tier FOR EACH ROW WHEN ((((old.admits_from IS DISTINCT FROM new.admits_from) OR (old.admits_until IS DISTINCT FROM new.admits_until)) OR (old.own_times IS DISTINCT FROM new.own_times))) EXECUTE FUNCTION public.note_tier_move();
CREATE CONSTRAINT TRIGGER note_waiting_entry AFTER INSERT OR UPDATE OF state, tiers, quantity, any_quantity ON public.list_entry DEFERRABLE INITIALLY DEFERRED FOR EACH ROW WHEN ((new.state = 'waiting'::text)) EXECUTE FUNCTION public.note_waiting_entry();
CREATE TRIGGER order_due AFTER UPDATE OF state, refunded_tickets, lines ON public.reservation FOR EACH ROW WHEN ((((new.lines -> 0) ? 'vat_rate'::text) AND (new.state = ANY (ARRAY['sold'::public.reservation_state, 'refunded'::public.reservation_state])) AND (new.amount > 0))) EXECUTE FUNCTION public.note_order_due();
CREATE TRIGGER paid_otherwise_due AFTER UPDATE OF paid_otherwise ON public.refund FOR EACH ROW WHEN ((old.paid_otherwise <> new.paid_otherwise)) EXECUTE FUNCTION public.note_payment_due();
CREATE TRIGGER payment_check_now AFTER UPDATE OF state ON public.reservation FOR EACH ROW WHEN (((new.intent IS NOT NULL) AND (new.state <> ALL (ARRAY['held'::public.reservation_state, 'expiring'::public.reservation_state])) AND ((new.state <> 'sold'::public.reservation_state) OR (new.intent IS DISTINCT FROM old.intent)))) EXECUTE FUNCTION public.payment_check_now();
CREATE TRIGGER plan_card_charges AFTER INSERT ON public.draw_place REFERENCING NEW TABLE AS placed FOR EACH STATEMENT EXECUTE FUNCTION public.plan_card_charges();
CREATE TRIGGER quota_only_grows AFTER UPDATE ON public.quota FOR EACH ROW EXECUTE FUNCTION public.quota_only_grows();
CREATE TRIGGER refund_claimed_by_old_node BEFORE UPDATE OF attempts ON public.refund FOR EACH ROW WHEN (((new.attempts > old.attempts) AND (NOT (new.claimed_at IS DISTINCT FROM old.claimed_at)))) EXECUTE FUNCTION public.skip_compared_refund();
CREATE TRIGGER refuse_older_sender BEFORE UPDATE OF listed_to_entry, mailed_to ON public.message FOR EACH ROW WHEN (((new.audience IS NOT NULL) AND (new.steps = old.steps))) EXECUTE FUNCTION public.refuse_older_sender();
CREATE TRIGGER refuse_replaced_invoice BEFORE INSERT ON public.invoice FOR EACH ROW WHEN ((new.ordinal > 3)) EXECUTE FUNCTION public.refuse_replaced_invoice();
CREATE TRIGGER revise_concert BEFORE UPDATE OF title, venue, starts_at, ends_at, cancelled_at ON public.concert FOR EACH ROW WHEN ((((((old.title IS DISTINCT FROM new.title) OR (old.venue IS DISTINCT FROM new.venue)) OR (old.starts_at IS DISTINCT FROM new.starts_at)) OR (old.ends_at IS DISTINCT FROM new.ends_at)) OR (old.cancelled_at IS DISTINCT FROM new.cancelled_at))) EXECUTE FUNCTION public.revise_concert();
CREATE TRIGGER revise_concert_details BEFORE UPDATE OF description, address, picture_url ON public.concert FOR EACH ROW WHEN ((((old.description IS DISTINCT FROM new.description) OR (old.address IS DISTINCT FROM new.address)) OR (old.picture_url IS DISTINCT FROM new.picture_url))) EXECUTE FUNCTION public.revise_concert();
CREATE CONSTRAINT TRIGGER revise_concert_of_tier AFTER UPDATE ON public.tier DEFERRABLE INITIALLY DEFERRED FOR EACH ROW WHEN (((((old.admits_from IS DISTINCT FROM new.admits_from) OR (old.admits_until IS DISTINCT FROM new.admits_until)) OR (old.own_times IS DISTINCT FROM new.own_times)) OR (old.cancelled_at IS DISTINCT FROM new.cancelled_at))) EXECUTE FUNCTION public.revise_concert_of_tier();
CREATE TRIGGER revise_concert_picture BEFORE UPDATE OF settings ON public.concert FOR EACH ROW WHEN (((old.settings -> 'picture'::text) IS DISTINCT FROM (new.settings -> 'picture'::text))) EXECUTE FUNCTION public.revise_concert();
CREATE TRIGGER set_waiting_since BEFORE INSERT OR UPDATE OF state, tiers, quantity, any_quantity, place_ms ON public.list_entry FOR EACH ROW WHEN ((new.state = 'waiting'::text)) EXECUTE FUNCTION public.set_waiting_since();
CREATE TRIGGER ticket_changes BEFORE UPDATE ON public.ticket FOR EACH ROW EXECUTE FUNCTION public.note_ticket_change();
CREATE TRIGGER ticket_copy_cancelled BEFORE INSERT OR UPDATE ON public.ticket_copy FOR EACH ROW EXECUTE FUNCTION public.void_cancelled_copy();
CREATE TRIGGER ticket_copy_changes BEFORE INSERT OR UPDATE ON public.ticket_copy FOR EACH ROW EXECUTE FUNCTION public.note_ticket_change();
ALTER TABLE ONLY public.codes_mail_due
    ADD CONSTRAINT codes_mail_due_ticket_id_fkey FOREIGN KEY (ticket_id) REFERENCES public.ticket(ticket_id) ON DELETE CASCADE;
ALTER TABLE ONLY public.concert_lock
    ADD CONSTRAINT concert_lock_concert_id_fkey FOREIGN KEY (concert_id) REFERENCES public.concert(concert_id);
ALTER TABLE ONLY public.concert
    ADD CONSTRAINT concert_seat_map_fkey FOREIGN KEY (seat_map) REFERENCES public.seat_map(seat_map);
ALTER TABLE ONLY public.contact_word
    ADD CONSTRAINT contact_word_concert_id_entry_user_hash_fkey FOREIGN KEY (concert_id, entry, user_hash) REFERENCES public.contact(concert_id, entry, user_hash) ON DELETE CASCADE;
ALTER TABLE ONLY public.draw_list
    ADD CONSTRAINT draw_list_draw_fkey FOREIGN KEY (draw) REFERENCES public.draw(draw);
ALTER TABLE ONLY public.former_limits
    ADD CONSTRAINT former_limits_concert_id_fkey FOREIGN KEY (concert_id) REFERENCES public.concert(concert_id);
ALTER TABLE ONLY public.global_stock
    ADD CONSTRAINT global_stock_concert_id_tier_fkey FOREIGN KEY (concert_id, tier) REFERENCES public.tier(concert_id, tier);
ALTER TABLE ONLY public.message_recipient
    ADD CONSTRAINT message_recipient_concert_id_entry_user_hash_fkey FOREIGN KEY (concert_id, entry, user_hash) REFERENCES public.contact(concert_id, entry, user_hash) ON UPDATE CASCADE ON DELETE CASCADE;
ALTER TABLE ONLY public.message_recipient
    ADD CONSTRAINT message_recipient_concert_id_list_user_fkey FOREIGN KEY (concert_id, list_user) REFERENCES public.list_entry(concert_id, user_hash) ON UPDATE CASCADE ON DELETE CASCADE;
ALTER TABLE ONLY public.owner_contact
    ADD CONSTRAINT owner_contact_ticket_id_fkey FOREIGN KEY (ticket_id) REFERENCES public.ticket(ticket_id) ON DELETE CASCADE;
ALTER TABLE ONLY public.payment
    ADD CONSTRAINT payment_concert_id_entry_fkey FOREIGN KEY (concert_id, entry) REFERENCES public.reservation(concert_id, entry);
ALTER TABLE ONLY public.queue_generation
    ADD CONSTRAINT queue_generation_concert_id_fkey FOREIGN KEY (concert_id) REFERENCES public.concert(concert_id);
ALTER TABLE ONLY public.quota
    ADD CONSTRAINT quota_concert_id_tier_fkey FOREIGN KEY (concert_id, tier) REFERENCES public.tier(concert_id, tier);
ALTER TABLE ONLY public.range_decision
    ADD CONSTRAINT range_decision_concert_id_shard_generation_commit_seq_from_fkey FOREIGN KEY (concert_id, shard, generation, commit_seq, from_seq) REFERENCES public.rejected_range(concert_id, shard, generation, commit_seq, from_seq) ON DELETE CASCADE;
ALTER TABLE ONLY public.rejected_range
    ADD CONSTRAINT rejected_range_concert_id_fkey FOREIGN KEY (concert_id) REFERENCES public.concert(concert_id);
ALTER TABLE ONLY public.revocation_to_send
    ADD CONSTRAINT revocation_to_send_revocation_id_fkey FOREIGN KEY (revocation_id) REFERENCES public.revocation(revocation_id) ON DELETE CASCADE;
ALTER TABLE ONLY public.sale_to_roll_up
    ADD CONSTRAINT sale_to_roll_up_concert_id_ledger_id_fkey FOREIGN KEY (concert_id, ledger_id) REFERENCES public.ledger(concert_id, ledger_id);
ALTER TABLE ONLY public.sales_rollup
    ADD CONSTRAINT sales_rollup_concert_id_ledger_id_fkey FOREIGN KEY (concert_id, ledger_id) REFERENCES public.ledger(concert_id, ledger_id);
ALTER TABLE ONLY public.ticket
    ADD CONSTRAINT ticket_concert_id_entry_fkey FOREIGN KEY (concert_id, entry) REFERENCES public.reservation(concert_id, entry);
ALTER TABLE ONLY public.tier
    ADD CONSTRAINT tier_concert_id_fkey FOREIGN KEY (concert_id) REFERENCES public.concert(concert_id);
