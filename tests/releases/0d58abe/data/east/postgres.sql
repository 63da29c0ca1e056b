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
    'refund'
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
CREATE FUNCTION public.has_invoice(of_concert integer, of_entry bigint, buyer uuid) RETURNS boolean
    LANGUAGE sql STABLE
    AS $$
    SELECT user_hash = buyer AND lines -> 0 ? 'vat_rate' AND state IN ('sold', 'refunded')
        AND amount > 0
    FROM reservation WHERE concert_id = of_concert AND entry = of_entry
$$;
CREATE FUNCTION public.hash_email(email text) RETURNS bytea
    LANGUAGE sql STABLE
    AS $$
    SELECT sha256(convert_to('invoice recipient ' || lower(email), 'UTF8'))
$$;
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
BEGIN
    INSERT INTO notification (notification_id, channel, event, message_id, concert_id, entry, ticket_id, transfers)
    SELECT DISTINCT ON (lower(o.email))
        gen_random_uuid(), 'mail', 'owner.message', NEW.message_id, t.concert_id, t.entry, t.ticket_id, t.transfers
    FROM ticket t CROSS JOIN LATERAL (
        SELECT email FROM owner_contact o WHERE o.ticket_id = t.ticket_id AND o.transfers = t.transfers LIMIT 1
    ) o
    WHERE t.concert_id = NEW.concert_id AND t.transfers > 0
        AND (t.status <> 'void' OR 'concert_cancelled' = coalesce(t.refund_reason,
            (SELECT reason FROM reservation r WHERE r.concert_id = t.concert_id AND r.entry = t.entry)))
        AND (SELECT bool_or((SELECT bool_or(m.message_id = NEW.message_id) FROM message_recipient m
                             WHERE m.concert_id = k.concert_id AND m.entry = k.entry))
             FROM contact k WHERE lower(k.email) = lower(o.email)) IS NOT TRUE;
    RETURN NULL;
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
    CONSTRAINT ticket_check CHECK (((status <> 'used'::text) OR (used_at IS NOT NULL))),
    CONSTRAINT ticket_number_check CHECK ((number >= 1)),
    CONSTRAINT ticket_status_check CHECK ((status = ANY (ARRAY['valid'::text, 'void'::text, 'used'::text])))
);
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
    WHERE t.concert_id = NEW.concert_id AND t.transfers > 0;
    RETURN NULL;
END $$;
CREATE FUNCTION public.note_concert_move() RETURNS trigger
    LANGUAGE plpgsql
    AS $$
DECLARE
    has_new_place boolean := plain_place(OLD.venue) <> plain_place(NEW.venue)
        OR plain_place(nullif(OLD.address, '')) <> plain_place(nullif(NEW.address, ''));
    has_new_time boolean := OLD.starts_at IS DISTINCT FROM NEW.starts_at
        OR OLD.ends_at <> NEW.ends_at OR OLD.doors_open_at <> NEW.doors_open_at
        OR venue_clock(OLD.starts_at, OLD.time_zone) <> venue_clock(NEW.starts_at, NEW.time_zone);
BEGIN
    IF (has_new_place OR has_new_time) IS NOT TRUE THEN
        RETURN NEW;
    END IF;
    -- Changes in quick succession share one mail.
    IF OLD.mailed_to_entry IS NULL THEN
        NEW.former_starts_at := OLD.starts_at;
        NEW.former_time_zone := OLD.time_zone;
        NEW.former_venue := NULL;
    END IF;
    IF has_new_place AND NEW.former_venue IS NULL THEN
        NEW.former_venue := concat_ws(', ', nullif(OLD.venue, ''), nullif(OLD.address, ''));
    END IF;
    NEW.moved_at := clock_timestamp();
    NEW.mailed_to_entry := (SELECT -1 FROM contact WHERE concert_id = OLD.concert_id LIMIT 1);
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
CREATE FUNCTION public.note_waiting_entry() RETURNS trigger
    LANGUAGE plpgsql
    AS $$
BEGIN
    PERFORM note_list_due(NEW.concert_id, NEW.tiers, NULL);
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
BEGIN
    IF EXISTS (SELECT FROM concert c WHERE c.concert = NEW.concert AND c.cancelled_at IS NOT NULL) THEN
        NEW.status := 'void';
        NEW.refund_owed := coalesce(NEW.refund_owed, true);
    END IF;
    RETURN NEW;
END $$;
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
    access_grants jsonb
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
    answered_at timestamp with time zone DEFAULT now() NOT NULL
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
    user_hash uuid NOT NULL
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
    shares jsonb NOT NULL
);
ALTER TABLE ONLY public.order_summary ALTER COLUMN shares SET STATISTICS 0;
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
    CONSTRAINT reservation_check CHECK (((refunded_tickets >= 0) AND (refunded_tickets <= quantity))),
    CONSTRAINT reservation_check1 CHECK (((state <> ALL (ARRAY['held'::public.reservation_state, 'expiring'::public.reservation_state, 'sold'::public.reservation_state, 'refunded'::public.reservation_state, 'expired'::public.reservation_state])) OR (num_nulls(tier, amount, held_at, hold_expires_at, commit_seq) = 0))),
    CONSTRAINT reservation_check2 CHECK (((state = 'alias'::public.reservation_state) = (alias_of IS NOT NULL))),
    CONSTRAINT reservation_entry_check CHECK ((entry >= 0)),
    CONSTRAINT reservation_last_payment_check CHECK ((last_payment = ANY (ARRAY['refused'::text, 'processing'::text]))),
    CONSTRAINT reservation_quantity_check CHECK ((quantity >= 1)),
    CONSTRAINT reservation_reason_check CHECK ((reason = ANY (ARRAY['sold_out'::text, 'limit'::text, 'sale_closed'::text, 'too_many_polls'::text, 'late_payment'::text, 'held_elsewhere'::text, 'concert_cancelled'::text])))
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
    CONSTRAINT seat_map_seat_map_check CHECK ((seat_map ~ '^[0-9a-f]{64}$'::text))
);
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
    CONSTRAINT tier_name_check CHECK (((name ~ '^(code-limit[.])?[A-Za-z0-9][A-Za-z0-9_-]*$'::text) AND (length(name) <= 16))),
    CONSTRAINT tier_price_amount_check CHECK ((price_amount >= 0)),
    CONSTRAINT tier_price_currency_check CHECK ((price_currency ~ '^[A-Z]{3}$'::text)),
    CONSTRAINT tier_tier_check CHECK (((tier >= 0) AND ((tier < 64) = (takes IS NULL))))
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
INSERT INTO public.archived_payment VALUES ('pi_PbEKX57OgMjaC1ejz6Ff2P62', 3, 'east', 1099511627777, 2000, 'EUR', 'succeeded', '[]', '2025-01-01 12:00:19.552595+00');
INSERT INTO public.billing_address VALUES (7, 1099511627777, 'f3973455-f636-043d-6129-e7ed34e38644', '{"name": "Ebb & Flow", "address": "Quay 1"}');
INSERT INTO public.concert OVERRIDING SYSTEM VALUE VALUES (2, 'summer', 'summer', '', NULL, '2025-01-01 12:00:08.42+00', NULL, NULL, NULL, NULL, -1, NULL, true, false, NULL, NULL, NULL, NULL, NULL, NULL, NULL, 3600000, 4, 4, NULL, true, false, NULL, 1, 1, true, 1, NULL, NULL, NULL, 'summer', '2025-01-01 12:00:08.470872+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.concert OVERRIDING SYSTEM VALUE VALUES (11, 'club', 'club', '', NULL, '2025-01-01 12:01:00.976+00', NULL, NULL, NULL, NULL, -1, NULL, false, false, NULL, NULL, NULL, NULL, NULL, NULL, NULL, 3600000, 4, 4, NULL, true, false, NULL, 1, 1, true, 2, NULL, NULL, NULL, 'club', '2025-01-01 12:01:01.108677+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, '2025-03-01 09:00:00+00', '[{"code": "RADIO", "limit": 4, "presale": true, "counted_in": "code-limit.1"}]', NULL, NULL, NULL, NULL, '{"passes": [{"tier": "code-limit.1-0", "price": {"amount": 1000, "currency": "EUR"}, "takes": ["A", "code-limit.1"], "title": "A", "hidden": true}], "max_per_code": 2, "personal_codes": [{"name": "fans", "count": 3, "secret": "28dcf8c1a549fc46284170e3a9a315558bc76dacffb941af92307f614e5e93f8", "presale": true, "revoked": "2"}]}');
INSERT INTO public.concert OVERRIDING SYSTEM VALUE VALUES (3, 'past', 'past', '', NULL, '2025-01-01 12:00:10.439+00', '2025-01-01 12:00:15.7315+00', '2025-01-01 12:00:16.075751+00', NULL, NULL, -1, NULL, true, false, '2025-01-01 12:00:16.407017+00', '2025-01-01 12:00:17.040021+00', '2025-01-01 12:00:17.542208+00', '7c0fee6d2f7a028570cf13dab722f8073749e7696aec8991c6c9a1f94a6cc69f', 2, 0, '2025-01-01 12:00:19.61954+00', 3600000, 4, 4, NULL, true, false, NULL, 1, 1, false, 6, NULL, NULL, NULL, 'past', '2025-01-01 12:00:10.471281+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.concert OVERRIDING SYSTEM VALUE VALUES (4, 'jubilee', 'Jubilee', 'Harbour Hall', '2025-06-12 18:00:00+00', '2025-03-01 09:00:00+00', '2025-06-12 16:00:00+00', NULL, NULL, NULL, -1, NULL, true, false, NULL, NULL, NULL, NULL, NULL, NULL, NULL, 420000, 3, 6, 5, false, true, 2.5, 2, 1, false, 1, 'Europe/Berlin', '2025-06-12 21:00:00+00', '2025-06-12 17:00:00+00', 'jubilee harbour hall', '2025-01-01 12:00:27.795183+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, 'Fifty years.

With guests.', 'Example Pier 2', 'https://pictures.example/jubilee.jpg', 8.1, '2025-03-03 09:00:00+00', '[{"code": "FANS-31", "tiers": ["B"], "prices": ["child"], "presale": true}]', NULL, '2025-06-01 09:00:00+00', true, NULL, NULL);
INSERT INTO public.concert OVERRIDING SYSTEM VALUE VALUES (5, 'ballot', 'ballot', '', NULL, '2025-01-01 12:00:27+00', NULL, NULL, NULL, NULL, -1, NULL, false, false, NULL, NULL, NULL, NULL, NULL, NULL, NULL, 600000, 4, 4, NULL, true, false, NULL, 1, 1, true, 1, NULL, NULL, NULL, 'ballot', '2025-01-01 12:00:27.837381+00', NULL, NULL, NULL, NULL, NULL, '{"per": "user", "draw_at": "2025-01-01T13:00:37.000Z", "wait_ms": 120000, "save_card": false, "entry_opens_at": "2025-01-01T12:00:27.000Z", "entry_closes_at": "2025-01-01T13:00:27.000Z"}', 'ballot', '{2}', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.concert OVERRIDING SYSTEM VALUE VALUES (7, 'play', 'play', '', NULL, '2025-01-01 12:00:28.08+00', NULL, NULL, NULL, NULL, -1, NULL, true, false, NULL, NULL, NULL, NULL, NULL, NULL, NULL, 3600000, 4, 4, NULL, true, false, NULL, 1, 1, true, 1, NULL, NULL, NULL, 'play', '2025-01-01 12:00:28.135691+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, 19, NULL, NULL, true, NULL, NULL, 'd1297469cae50efc6b46c215af2ff321411bc7e6e9b41fe46e2b27fba5c2cc6c', NULL);
INSERT INTO public.concert OVERRIDING SYSTEM VALUE VALUES (13, 'opera', 'opera', '', NULL, '2025-01-01 12:01:07.185+00', NULL, NULL, NULL, NULL, -1, NULL, false, false, NULL, NULL, NULL, NULL, NULL, NULL, NULL, 3600000, 4, 4, NULL, true, false, NULL, 1, 1, true, 1, NULL, NULL, NULL, 'opera', '2025-01-01 12:01:07.235509+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, 19, NULL, NULL, NULL, NULL, NULL, 'd1297469cae50efc6b46c215af2ff321411bc7e6e9b41fe46e2b27fba5c2cc6c', '{"door_search": true, "seat_choice": "always"}');
INSERT INTO public.concert OVERRIDING SYSTEM VALUE VALUES (15, 'meadow', 'meadow', '', NULL, '2025-01-01 12:01:12.703+00', NULL, NULL, NULL, NULL, -1, NULL, false, false, NULL, NULL, NULL, NULL, NULL, NULL, NULL, 3600000, 4, 4, NULL, true, false, NULL, 1, 1, true, 1, NULL, NULL, NULL, 'meadow', '2025-01-01 12:01:12.738823+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, '{"passes": [{"tier": "weekend", "price": {"amount": 15000, "currency": "EUR"}, "takes": ["fri", "sat"], "title": ""}]}');
INSERT INTO public.concert OVERRIDING SYSTEM VALUE VALUES (6, 'gala', 'gala', '', NULL, '2025-01-01 12:00:27+00', NULL, NULL, NULL, NULL, -1, NULL, false, false, NULL, NULL, NULL, NULL, NULL, NULL, NULL, 600000, 4, 4, NULL, true, false, NULL, 1, 1, true, 5, NULL, NULL, NULL, 'gala', '2025-01-01 12:00:27.902163+00', NULL, NULL, NULL, NULL, NULL, '{"per": "user", "draw_at": "2025-01-01T12:00:47.000Z", "wait_ms": 120000, "save_card": false, "entry_opens_at": "2025-01-01T12:00:27.000Z", "entry_closes_at": "2025-01-01T12:00:37.000Z"}', 'gala', '{2}', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.concert OVERRIDING SYSTEM VALUE VALUES (9, 'lobby', 'lobby', '', NULL, '2020-01-01 00:00:00+00', NULL, NULL, NULL, NULL, -1, NULL, false, false, NULL, NULL, NULL, NULL, NULL, NULL, NULL, 3600000, 4, 4, NULL, true, false, NULL, 8, 1, true, 1, NULL, NULL, NULL, 'lobby', '2025-01-01 12:00:53.275366+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, '{"shop_url": "https://shop.example/start?lang=en", "admit_per_min": 600}', 10, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.concert OVERRIDING SYSTEM VALUE VALUES (10, 'reunion', 'reunion', '', NULL, '2025-01-01 12:00:54.469+00', NULL, NULL, NULL, NULL, -1, NULL, true, false, NULL, NULL, NULL, NULL, NULL, NULL, NULL, 3600000, 4, 4, NULL, true, false, NULL, 1, 1, true, 1, NULL, NULL, NULL, 'reunion', '2025-01-01 12:00:54.527955+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, '{"waiting_list_hold_ms": 7200000}');
INSERT INTO public.concert OVERRIDING SYSTEM VALUE VALUES (16, 'express', 'express', '', NULL, '2025-01-01 12:01:16.252+00', NULL, NULL, NULL, NULL, -1, NULL, false, false, NULL, NULL, NULL, NULL, NULL, NULL, NULL, 3600000, 4, 4, NULL, true, false, NULL, 1, 1, true, 1, NULL, NULL, NULL, 'express berlin halle erfurt bamberg munchen express ', '2025-01-01 12:01:16.315653+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, '{"stops": ["Berlin", "Halle", "Erfurt", "Bamberg", "München"], "classes": [{"class": "cabin"}], "trip_prices": {"cabin-3-5": {"amount": 2000, "currency": "EUR"}}}');
INSERT INTO public.concert OVERRIDING SYSTEM VALUE VALUES (17, 'premiere', 'premiere', '', '2025-06-12 18:00:00+00', '2025-01-01 12:01:19.301+00', '2025-06-12 18:00:00+00', NULL, NULL, NULL, -1, NULL, false, false, NULL, NULL, NULL, NULL, NULL, NULL, NULL, 600000, 4, 4, NULL, true, false, NULL, 1, 1, true, 1, NULL, NULL, NULL, 'premiere auftakt premiere ', '2025-01-01 12:01:19.369561+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, 0, NULL, NULL, NULL, NULL, NULL, NULL, '{"draft": true, "vat_id": "XX456", "picture": "3faa9ed1e68898c87b158ee9b16b57b4bf848075bc0c920684aca0119787da25", "unlisted": true, "announce_at": "2025-01-01T11:00:00.000Z", "translations": {"de": {"title": "Auftakt"}}, "vat_exemption": "Culture", "remind_before_ms": 86400000}');
INSERT INTO public.concert OVERRIDING SYSTEM VALUE VALUES (1, 'spring', 'spring', '', NULL, '2025-01-01 12:00:06.709+00', NULL, NULL, NULL, NULL, -1, NULL, true, true, NULL, NULL, NULL, NULL, NULL, NULL, NULL, 3600000, 4, 4, NULL, true, false, NULL, 1, 1, true, 2, NULL, NULL, NULL, 'spring', '2025-01-01 12:00:06.747284+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.concert_lock VALUES (9, 4, NULL, 1, '7454915614623805627:1:d02fb58089754571b1f7b8823a4a7900', NULL);
INSERT INTO public.concert_lock VALUES (1, 9, NULL, 1, '7454915614623805627:1:d02fb58089754571b1f7b8823a4a7900', NULL);
INSERT INTO public.concert_lock VALUES (2, 3, NULL, 1, '7454915614623805627:1:d02fb58089754571b1f7b8823a4a7900', NULL);
INSERT INTO public.concert_lock VALUES (4, 0, NULL, 1, '7454915614623805627:1:d02fb58089754571b1f7b8823a4a7900', NULL);
INSERT INTO public.concert_lock VALUES (5, 1, NULL, 1, '7454915614623805627:1:d02fb58089754571b1f7b8823a4a7900', NULL);
INSERT INTO public.concert_lock VALUES (7, 3, NULL, 1, '7454915614623805627:1:d02fb58089754571b1f7b8823a4a7900', NULL);
INSERT INTO public.concert_lock VALUES (6, 8, NULL, 1, '7454915614623805627:1:d02fb58089754571b1f7b8823a4a7900', NULL);
INSERT INTO public.concert_lock VALUES (10, 7, NULL, 1, '7454915614623805627:1:d02fb58089754571b1f7b8823a4a7900', NULL);
INSERT INTO public.concert_lock VALUES (11, 6, NULL, 1, '7454915614623805627:1:d02fb58089754571b1f7b8823a4a7900', NULL);
INSERT INTO public.concert_lock VALUES (13, 5, NULL, 1, '7454915614623805627:1:d02fb58089754571b1f7b8823a4a7900', NULL);
INSERT INTO public.concert_lock VALUES (15, 4, NULL, 1, '7454915614623805627:1:d02fb58089754571b1f7b8823a4a7900', NULL);
INSERT INTO public.concert_lock VALUES (17, 0, NULL, 1, '7454915614623805627:1:d02fb58089754571b1f7b8823a4a7900', NULL);
INSERT INTO public.concert_lock VALUES (16, 5, NULL, 1, '7454915614623805627:1:d02fb58089754571b1f7b8823a4a7900', NULL);
INSERT INTO public.contact VALUES (1, 1099511627777, '54b4814b-96af-734b-f12c-2150423b88f4', 'EQEEAgRlYXN0BnNwcmluZwAAAQAAAAABAZQhvPfGVLSBS5avc0vxLCFQQjuI9ADnrqJSD1QIniT93M2m8yOc', 'Test Buyer', 'buyer@example.org', 'en', 1, NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.contact VALUES (1, 1099511627778, 'b5d2d3bf-5fa6-d490-bbf2-5380bd3300e0', 'EQEEAgRlYXN0BnNwcmluZwAAAQAAAAACAZQhvQlFtdLTv1-m1JC78lOAvTMA4AAQ8ua8zX1j4wpqB569vwVi', 'Test Buyer', 'buyer@example.org', 'en', 1, NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.contact VALUES (1, 1099511627779, 'eb2917e4-8f4b-0556-6324-0795ae63ef04', 'EQEEAgRlYXN0BnNwcmluZwAAAQAAAAADAZQhvQ_b6ykX5I9LBVZjJAeVrmPvBAB0_I9OsL8r_OFYIRkYVQAj', 'Test Buyer', 'buyer@example.org', 'en', 1, NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.contact VALUES (7, 1099511627777, 'f3973455-f636-043d-6129-e7ed34e38644', 'EQEEAgRlYXN0BHBsYXkAAAEAAAAAAQGUIb0dsPOXNFX2NgQ9YSnn7TTjhkQAAbTAXbsOD2CSWBbN5EtATQ', 'Test Buyer', 'buyer@example.org', 'en', 1, NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.contact VALUES (6, 1099511627777, '81a2852a-9034-5835-6905-9dddae6b0a56', 'EQEEAgRlYXN0BGdhbGEAAAEAAAAAAQGUIb0XI4GihSqQNFg1aQWd3a5rClYAkl1IO2lcgOH7v6n2wS6k5g', 'Test Buyer', 'buyer@example.org', 'en', 1, NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.contact VALUES (10, 1099511627777, '8d16bfd9-269f-8325-9a63-b8facc7e4da8', 'EQEEAgRlYXN0B3JldW5pb24AAAEAAAAAAQGUIb2HGY0Wv9kmn4MlmmO4-sx-TagAqdRmosSdeuxCuGPPa_twMg', 'Test Buyer', 'buyer@example.org', 'en', 1, NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.contact VALUES (10, 1099511627778, '359604a5-286c-c517-d10b-526b9e8ec70c', 'EQEEAgRlYXN0B3JldW5pb24AAAEAAAAAAgGUIb2UkjWWBKUobMUX0QtSa56OxwwAp3EF9GNBrcq-W0oh9UTmjg', '', 'ann@example.org', 'en', 1, NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.contact VALUES (11, 1099511627777, '7da4fe55-20fd-6716-eca2-cbf07d2255a2', 'EQEGAgRlYXN0BGNsdWIAAAEAAAAAAQGUIb2goH2k_lUg_WcW7KLL8H0iVaIAe0XV2FkVq2NvZGVzAAAAAYhfHMQZjmC7hrgRmDqtaSo', 'Test Buyer', 'buyer@example.org', 'en', 1, NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.contact VALUES (11, 1099511627778, '9310e8cc-5645-b9ec-297d-344a51e61170', 'EQEEAgRlYXN0BGNsdWIAAAEAAAAAAgGUIb2nlZMQ6MxWRbnsKX00SlHmEXBAdugC0_ea6cf4Lv4xLSU-ZA', 'Test Buyer', 'buyer@example.org', 'en', 1, NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.contact VALUES (13, 1099511627777, '796b7d72-7cd9-1464-023d-b29afb864088', 'EQEEAgRlYXN0BW9wZXJhAAABAAAAAAEBlCG9s315a31yfNkUZAI9spr7hkCIAJ2sE9-_WF3Ag08Bs9xa-9Y', 'Test Buyer', 'buyer@example.org', 'en', 1, NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.contact VALUES (15, 1099511627777, '64f8f243-9ad9-6868-ec4c-6435e1fbc7b0', 'EQEEAgRlYXN0Bm1lYWRvdwAAAQAAAAABAZQhvcr_ZPjyQ5rZaGjsTGQ14fvHsEBugqyBTlv9RLMSCVCwt6j6', 'Test Buyer', 'buyer@example.org', 'en', 1, NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.contact VALUES (16, 1099511627777, 'dddbd461-bc7f-25a2-b540-63207e16e0ee', 'EQEIAgRlYXN0B2V4cHJlc3MAAAEAAAAAAQGUIb3W4d3b1GG8fyWitUBjIH4W4O6BgLrbqFc7f7fKbFVS49v-KiI', 'Test Buyer', 'buyer@example.org', 'en', 1, NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.contact VALUES (1, 1099511627780, 'cf90b9e2-1aed-450d-81c6-5f8261156d9c', 'EQEEAgRlYXN0BnNwcmluZwAAAQAAAAAEAZQhveI9z5C54hrtRQ2Bxl-CYRVtnAB6QuMYv0fX5k57Q2717h9H', 'Test Buyer', 'buyer@example.org', 'en', 1, NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.contact_word VALUES (1, 1099511627777, '54b4814b-96af-734b-f12c-2150423b88f4', 'buyer', ' buyer test', '2025-01-01 12:00:21.043+00');
INSERT INTO public.contact_word VALUES (1, 1099511627777, '54b4814b-96af-734b-f12c-2150423b88f4', 'test', ' buyer test', '2025-01-01 12:00:21.043+00');
INSERT INTO public.contact_word VALUES (1, 1099511627778, 'b5d2d3bf-5fa6-d490-bbf2-5380bd3300e0', 'buyer', ' buyer test', '2025-01-01 12:00:24.967+00');
INSERT INTO public.contact_word VALUES (1, 1099511627778, 'b5d2d3bf-5fa6-d490-bbf2-5380bd3300e0', 'test', ' buyer test', '2025-01-01 12:00:24.967+00');
INSERT INTO public.contact_word VALUES (1, 1099511627779, 'eb2917e4-8f4b-0556-6324-0795ae63ef04', 'buyer', ' buyer test', '2025-01-01 12:00:26.651+00');
INSERT INTO public.contact_word VALUES (1, 1099511627779, 'eb2917e4-8f4b-0556-6324-0795ae63ef04', 'test', ' buyer test', '2025-01-01 12:00:26.651+00');
INSERT INTO public.contact_word VALUES (7, 1099511627777, 'f3973455-f636-043d-6129-e7ed34e38644', 'buyer', ' buyer test', '2025-01-01 12:00:30.767+00');
INSERT INTO public.contact_word VALUES (7, 1099511627777, 'f3973455-f636-043d-6129-e7ed34e38644', 'test', ' buyer test', '2025-01-01 12:00:30.767+00');
INSERT INTO public.contact_word VALUES (6, 1099511627777, '81a2852a-9034-5835-6905-9dddae6b0a56', 'buyer', ' buyer test', '2025-01-01 12:00:49.559+00');
INSERT INTO public.contact_word VALUES (6, 1099511627777, '81a2852a-9034-5835-6905-9dddae6b0a56', 'test', ' buyer test', '2025-01-01 12:00:49.559+00');
INSERT INTO public.contact_word VALUES (10, 1099511627777, '8d16bfd9-269f-8325-9a63-b8facc7e4da8', 'buyer', ' buyer test', '2025-01-01 12:00:57.188+00');
INSERT INTO public.contact_word VALUES (10, 1099511627777, '8d16bfd9-269f-8325-9a63-b8facc7e4da8', 'test', ' buyer test', '2025-01-01 12:00:57.188+00');
INSERT INTO public.contact_word VALUES (11, 1099511627777, '7da4fe55-20fd-6716-eca2-cbf07d2255a2', 'buyer', ' buyer test', '2025-01-01 12:01:03.812+00');
INSERT INTO public.contact_word VALUES (11, 1099511627777, '7da4fe55-20fd-6716-eca2-cbf07d2255a2', 'test', ' buyer test', '2025-01-01 12:01:03.812+00');
INSERT INTO public.contact_word VALUES (11, 1099511627778, '9310e8cc-5645-b9ec-297d-344a51e61170', 'buyer', ' buyer test', '2025-01-01 12:01:06.039+00');
INSERT INTO public.contact_word VALUES (11, 1099511627778, '9310e8cc-5645-b9ec-297d-344a51e61170', 'test', ' buyer test', '2025-01-01 12:01:06.039+00');
INSERT INTO public.contact_word VALUES (13, 1099511627777, '796b7d72-7cd9-1464-023d-b29afb864088', 'buyer', ' buyer test', '2025-01-01 12:01:09.173+00');
INSERT INTO public.contact_word VALUES (13, 1099511627777, '796b7d72-7cd9-1464-023d-b29afb864088', 'test', ' buyer test', '2025-01-01 12:01:09.173+00');
INSERT INTO public.contact_word VALUES (15, 1099511627777, '64f8f243-9ad9-6868-ec4c-6435e1fbc7b0', 'buyer', ' buyer test', '2025-01-01 12:01:15.111+00');
INSERT INTO public.contact_word VALUES (15, 1099511627777, '64f8f243-9ad9-6868-ec4c-6435e1fbc7b0', 'test', ' buyer test', '2025-01-01 12:01:15.111+00');
INSERT INTO public.contact_word VALUES (16, 1099511627777, 'dddbd461-bc7f-25a2-b540-63207e16e0ee', 'buyer', ' buyer test', '2025-01-01 12:01:18.179+00');
INSERT INTO public.contact_word VALUES (16, 1099511627777, 'dddbd461-bc7f-25a2-b540-63207e16e0ee', 'test', ' buyer test', '2025-01-01 12:01:18.179+00');
INSERT INTO public.copied_region VALUES ('west', '7454915620190097646:1:8bc5570d9f8e4dc28e9fd8a62ddab240', 938, '2025-01-01 12:00:05.668468+00', false, '2025-01-01 12:00:33.989262+00', '{"series": "west-w67m67", "position": 2}');
INSERT INTO public.draw VALUES ('ballot', 'open', 1, NULL, NULL, NULL, '{}', NULL, NULL, NULL, NULL, NULL, NULL, '2025-01-01 12:00:28.168758+00', NULL);
INSERT INTO public.draw VALUES ('gala', 'done', 1, 'boxoffice-draw-1 gala 14309828 gala/A=2', '8a2f5bdb945cfba059f9556fb5189aa95cc0ca2ad1f20438c6fb2b64c8e4f5618ce1a48781c75e989b1433ff987ab25b', '2025-01-01 12:00:48.264095+00', '{}', 1, 'd99785a10713d6a28f67b5034587b02f127b9767c67eebef78c812ce2ac62761', 2, '215204998189d2c774a9ce4dbef79065634452a7db60ace3b7d1fe5cf8348088', '\x215204998189d2c7f360691e4aa4c931', NULL, '2025-01-01 12:00:48.78698+00', true);
INSERT INTO public.draw_block VALUES ('gala', 'east', '', 0, 'boxoffice-draw-1 gala 14309828 gala/A=2
b64f8eaec1900fc6347172a9fde9bc9b gala 1099511627777 2 2 1:A
');
INSERT INTO public.draw_block VALUES ('gala', 'west', '', 0, 'boxoffice-draw-1 gala 14309828 gala/A=2
cd1b63e3f9cc9cf598c3b41f73659846 gala 1099511627777 2 2 1:A
');
INSERT INTO public.draw_entry VALUES (5, 1099511627777, '53ba9f85-816c-00a4-7a7e-c3232d58bf46', 'b901194a-65db-4733-9398-852759cd4def', NULL, 1735732827872, 2, false, '{0}');
INSERT INTO public.draw_entry VALUES (6, 1099511627777, '81a2852a-9034-5835-6905-9dddae6b0a56', '55dedfa6-5d77-4c50-ba4f-5844cf4119e7', NULL, 1735732827939, 2, false, '{0}');
INSERT INTO public.draw_list VALUES ('gala', 'east', 1, '0010e6cc795a7cb1daf6eae08233ae0edf50580cfe74090889a1c683f85b116e', '2025-01-01 12:00:38.034+00', 'eyJhbGciOiJFZERTQSJ9.eyJkcmF3X3Rlcm1zIjoiYm94b2ZmaWNlLWRyYXctMSBnYWxhIDE0MzA5ODI4IGdhbGEvQT0yIiwicmVnaW9uIjoiZWFzdCIsImNvdW50IjoxLCJyb290IjoiMDAxMGU2Y2M3OTVhN2NiMWRhZjZlYWUwODIzM2FlMGVkZjUwNTgwY2ZlNzQwOTA4ODlhMWM2ODNmODViMTE2ZSIsInNlYWxlZF9hdCI6IjIwMjUtMDEtMDFUMTI6MDA6MzguMDM0WiJ9.AgVpMeiRJhZccxPG2SdcHskYKOSe4vba21S0loJZUT0FwL3DYAtRIyL5W7lzeUviO2-8igk6h1mARa6WYxaqCg', '\x0010e6cc795a7cb1daf6eae08233ae0edf50580cfe74090889a1c683f85b116e');
INSERT INTO public.draw_list VALUES ('gala', 'west', 1, 'a6772d218b3b80e3da991b79b04020e08ce83971be836a0883c6514a6f49ea07', '2025-01-01 12:00:38.02+00', 'eyJhbGciOiJFZERTQSJ9.eyJkcmF3X3Rlcm1zIjoiYm94b2ZmaWNlLWRyYXctMSBnYWxhIDE0MzA5ODI4IGdhbGEvQT0yIiwicmVnaW9uIjoid2VzdCIsImNvdW50IjoxLCJyb290IjoiYTY3NzJkMjE4YjNiODBlM2RhOTkxYjc5YjA0MDIwZTA4Y2U4Mzk3MWJlODM2YTA4ODNjNjUxNGE2ZjQ5ZWEwNyIsInNlYWxlZF9hdCI6IjIwMjUtMDEtMDFUMTI6MDA6MzguMDIwWiJ9.11XisAYwcO2XRs4N7F_5YXe9FqNen7l3JtuzfKWldKbFSqaqELXwG5zSXlXI130PirXYk7ASf2WRa7X4Oll6Aw', '\xa6772d218b3b80e3da991b79b04020e08ce83971be836a0883c6514a6f49ea07');
INSERT INTO public.draw_place VALUES ('gala', 'b64f8eae-c190-0fc6-3471-72a9fde9bc9b', 0, 'east', 6, 1099511627777, 0, 2, NULL, NULL, NULL);
INSERT INTO public.draw_place VALUES ('gala', 'cd1b63e3-f9cc-9cf5-98c3-b41f73659846', 1, 'west', 6, 1099511627777, NULL, NULL, NULL, NULL, NULL);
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
INSERT INTO public.global_stock VALUES (16, 2, 2, false, NULL, false);
INSERT INTO public.global_stock VALUES (16, 3, 2, false, NULL, false);
INSERT INTO public.global_stock VALUES (15, 0, 198, false, NULL, false);
INSERT INTO public.global_stock VALUES (15, 1, 2, false, NULL, false);
INSERT INTO public.global_stock VALUES (16, 0, 0, true, NULL, false);
INSERT INTO public.global_stock VALUES (16, 1, 0, true, NULL, false);
INSERT INTO public.invoice VALUES ('east-rx3rhb', 1, 7, 1099511627777, 1, 'f3973455-f636-043d-6129-e7ed34e38644', '{"tax": 1884, "kind": "invoice", "buyer": {"name": "Ebb & Flow", "address": "Quay 1"}, "lines": [{"fee": 250, "tax": 942, "amount": 5900, "ticket": 1}, {"fee": 250, "tax": 942, "amount": 5900, "ticket": 2}], "order": "EAST-0-1-1-SMJJ", "amount": 11800, "number": "east-rx3rhb-000001", "seller": {"name": "Tide Concerts", "vat_id": "XX123", "address": "Example Pier 2", "time_zone": "Etc/UTC"}, "concert": {"name": "play", "tier": "A", "title": "play", "venue": ""}, "paid_at": "2025-01-01T12:00:30.767Z", "currency": "EUR", "vat_rate": 19, "issued_at": "2025-01-01T12:00:31.707Z"}', 'provider');
INSERT INTO public.invoice VALUES ('east-rx3rhb', 2, 13, 1099511627777, 1, NULL, '{"tax": 1884, "kind": "invoice", "lines": [{"tax": 942, "amount": 5900, "ticket": 1}, {"tax": 942, "amount": 5900, "ticket": 2}], "order": "EAST-0-1-1-DHKH", "amount": 11800, "number": "east-rx3rhb-000002", "seller": {"name": "Tide Concerts", "vat_id": "XX123", "address": "Example Pier 2", "time_zone": "Etc/UTC"}, "concert": {"name": "opera", "tier": "A", "title": "opera", "venue": ""}, "paid_at": "2025-01-01T12:01:09.173Z", "currency": "EUR", "vat_rate": 19, "issued_at": "2025-01-01T12:01:09.559Z"}', 'provider');
INSERT INTO public.invoice_copy VALUES ('west', 'west-w67m67', 1, '{"at": {"series": "west-w67m67", "position": 1}, "ordinal": 1, "document": {"tax": 1884, "kind": "invoice", "lines": [{"fee": 250, "tax": 942, "amount": 5900, "ticket": 1}, {"fee": 250, "tax": 942, "amount": 5900, "ticket": 2}], "order": "WEST-0-1-1-SMLZ", "amount": 11800, "number": "west-w67m67-000001", "seller": {"name": "Tide Concerts", "vat_id": "XX123", "address": "Example Pier 2", "time_zone": "Etc/UTC"}, "concert": {"name": "play", "tier": "A", "title": "play", "venue": ""}, "paid_at": "2025-01-01T12:00:32.476Z", "currency": "EUR", "vat_rate": 19, "issued_at": "2025-01-01T12:00:33.204Z"}}');
INSERT INTO public.invoice_copy VALUES ('west', 'west-w67m67', 2, '{"at": {"series": "west-w67m67", "position": 2}, "ordinal": 2, "document": {"tax": 1884, "kind": "credit_note", "lines": [{"fee": 250, "tax": 942, "amount": 5900, "ticket": 1}, {"fee": 250, "tax": 942, "amount": 5900, "ticket": 2}], "order": "WEST-0-1-1-SMLZ", "amount": 11800, "number": "west-w67m67-000002", "seller": {"name": "Tide Concerts", "vat_id": "XX123", "address": "Example Pier 2", "time_zone": "Etc/UTC"}, "concert": {"name": "play", "tier": "A", "title": "play", "venue": ""}, "paid_at": "2025-01-01T12:00:32.476Z", "corrects": "west-w67m67-000001", "currency": "EUR", "vat_rate": 19, "issued_at": "2025-01-01T12:00:33.962Z"}}');
INSERT INTO public.invoice_series VALUES ('east-rx3rhb', '7454915614623805627:1:d02fb58089754571b1f7b8823a4a7900 0 1 1735732802.036463 17102', 2, '2025-01-01 12:00:31.698156+00', NULL);
INSERT INTO public.ledger OVERRIDING SYSTEM VALUE VALUES (1, 1, 1, 'grant', 0, NULL, 100, '2025-01-01 12:00:07.42559+00', '{"term": 2, "arbiter": 1, "log_index": 8}', NULL);
INSERT INTO public.ledger OVERRIDING SYSTEM VALUE VALUES (2, 2, 1, 'grant', 0, NULL, 100, '2025-01-01 12:00:09.535841+00', '{"term": 2, "arbiter": 1, "log_index": 11}', NULL);
INSERT INTO public.ledger OVERRIDING SYSTEM VALUE VALUES (4, 2, 2, 'hold', 0, 1099511627777, 3, '2025-01-01 12:00:11.591421+00', NULL, NULL);
INSERT INTO public.ledger OVERRIDING SYSTEM VALUE VALUES (5, 2, NULL, 'sell', 0, 1099511627777, 3, '2025-01-01 12:00:12.551577+00', NULL, NULL);
INSERT INTO public.ledger OVERRIDING SYSTEM VALUE VALUES (9, 1, 2, 'hold', 0, 1099511627777, 2, '2025-01-01 12:00:19.938891+00', NULL, NULL);
INSERT INTO public.ledger OVERRIDING SYSTEM VALUE VALUES (10, 1, NULL, 'sell', 0, 1099511627777, 2, '2025-01-01 12:00:21.043626+00', NULL, NULL);
INSERT INTO public.ledger OVERRIDING SYSTEM VALUE VALUES (11, 1, 4, 'hold', 0, 1099511627778, 2, '2025-01-01 12:00:24.434489+00', NULL, NULL);
INSERT INTO public.ledger OVERRIDING SYSTEM VALUE VALUES (12, 1, NULL, 'sell', 0, 1099511627778, 2, '2025-01-01 12:00:24.967384+00', NULL, NULL);
INSERT INTO public.ledger OVERRIDING SYSTEM VALUE VALUES (13, 1, 6, 'hold', 0, 1099511627779, 2, '2025-01-01 12:00:26.121072+00', NULL, NULL);
INSERT INTO public.ledger OVERRIDING SYSTEM VALUE VALUES (14, 1, NULL, 'sell', 0, 1099511627779, 2, '2025-01-01 12:00:26.651671+00', NULL, NULL);
INSERT INTO public.ledger OVERRIDING SYSTEM VALUE VALUES (15, 1, 8, 'refund', 0, 1099511627779, 2, '2025-01-01 12:00:27.758039+00', NULL, NULL);
INSERT INTO public.ledger OVERRIDING SYSTEM VALUE VALUES (16, 7, 1, 'grant', 0, NULL, 20, '2025-01-01 12:00:28.838418+00', '{"term": 2, "arbiter": 1, "log_index": 41}', '{[0,10),[22,32)}');
INSERT INTO public.ledger OVERRIDING SYSTEM VALUE VALUES (17, 7, 1, 'grant', 1, NULL, 100, '2025-01-01 12:00:28.838418+00', '{"term": 2, "arbiter": 1, "log_index": 41}', NULL);
INSERT INTO public.ledger OVERRIDING SYSTEM VALUE VALUES (18, 7, 2, 'hold', 0, 1099511627777, 2, '2025-01-01 12:00:29.626503+00', NULL, '{[4,6)}');
INSERT INTO public.ledger OVERRIDING SYSTEM VALUE VALUES (19, 7, NULL, 'sell', 0, 1099511627777, 2, '2025-01-01 12:00:30.767538+00', NULL, '{[4,6)}');
INSERT INTO public.ledger OVERRIDING SYSTEM VALUE VALUES (20, 6, 5, 'grant', 0, NULL, 2, '2025-01-01 12:00:48.311968+00', '{"term": 2, "arbiter": 1, "log_index": 48}', NULL);
INSERT INTO public.ledger OVERRIDING SYSTEM VALUE VALUES (21, 6, 6, 'hold', 0, 1099511627777, 2, '2025-01-01 12:00:48.325235+00', NULL, NULL);
INSERT INTO public.ledger OVERRIDING SYSTEM VALUE VALUES (22, 6, NULL, 'sell', 0, 1099511627777, 2, '2025-01-01 12:00:49.559443+00', NULL, NULL);
INSERT INTO public.ledger OVERRIDING SYSTEM VALUE VALUES (23, 9, 1, 'grant', 0, NULL, 5, '2025-01-01 12:00:53.360379+00', '{"term": 2, "arbiter": 1, "log_index": 55}', NULL);
INSERT INTO public.ledger OVERRIDING SYSTEM VALUE VALUES (24, 9, 2, 'return', 0, NULL, 2, '2025-01-01 12:00:54.720124+00', NULL, NULL);
INSERT INTO public.ledger OVERRIDING SYSTEM VALUE VALUES (25, 9, 3, 'grant', 0, NULL, 1, '2025-01-01 12:00:55.926821+00', '{"term": 2, "arbiter": 1, "log_index": 64}', NULL);
INSERT INTO public.ledger OVERRIDING SYSTEM VALUE VALUES (26, 10, 2, 'grant', 0, NULL, 2, '2025-01-01 12:00:56.690263+00', '{"term": 2, "arbiter": 1, "log_index": 66}', NULL);
INSERT INTO public.ledger OVERRIDING SYSTEM VALUE VALUES (27, 10, 3, 'hold', 0, 1099511627777, 2, '2025-01-01 12:00:56.701829+00', NULL, NULL);
INSERT INTO public.ledger OVERRIDING SYSTEM VALUE VALUES (28, 10, NULL, 'sell', 0, 1099511627777, 2, '2025-01-01 12:00:57.188267+00', NULL, NULL);
INSERT INTO public.ledger OVERRIDING SYSTEM VALUE VALUES (29, 10, 5, 'refund', 0, 1099511627777, 2, '2025-01-01 12:00:59.021886+00', NULL, NULL);
INSERT INTO public.ledger OVERRIDING SYSTEM VALUE VALUES (30, 10, 6, 'hold', 0, 1099511627778, 2, '2025-01-01 12:01:00.0834+00', NULL, NULL);
INSERT INTO public.ledger OVERRIDING SYSTEM VALUE VALUES (31, 9, 4, 'grant', 0, NULL, 1, '2025-01-01 12:01:01.044715+00', '{"term": 2, "arbiter": 1, "log_index": 73}', NULL);
INSERT INTO public.ledger OVERRIDING SYSTEM VALUE VALUES (32, 11, 1, 'grant', 0, NULL, 100, '2025-01-01 12:01:01.928839+00', '{"term": 2, "arbiter": 1, "log_index": 76}', NULL);
INSERT INTO public.ledger OVERRIDING SYSTEM VALUE VALUES (33, 11, 1, 'grant', 1, NULL, 2, '2025-01-01 12:01:01.928839+00', '{"term": 2, "arbiter": 1, "log_index": 76}', NULL);
INSERT INTO public.ledger OVERRIDING SYSTEM VALUE VALUES (34, 11, 2, 'hold', 0, 1099511627777, 2, '2025-01-01 12:01:03.244344+00', NULL, NULL);
INSERT INTO public.ledger OVERRIDING SYSTEM VALUE VALUES (35, 11, NULL, 'sell', 0, 1099511627777, 2, '2025-01-01 12:01:03.812412+00', NULL, NULL);
INSERT INTO public.ledger OVERRIDING SYSTEM VALUE VALUES (36, 11, 4, 'hold', 0, 1099511627778, 2, '2025-01-01 12:01:04.96225+00', NULL, NULL);
INSERT INTO public.ledger OVERRIDING SYSTEM VALUE VALUES (37, 11, 4, 'hold', 1, 1099511627778, 2, '2025-01-01 12:01:04.96225+00', NULL, NULL);
INSERT INTO public.ledger OVERRIDING SYSTEM VALUE VALUES (38, 11, NULL, 'sell', 0, 1099511627778, 2, '2025-01-01 12:01:06.039774+00', NULL, NULL);
INSERT INTO public.ledger OVERRIDING SYSTEM VALUE VALUES (39, 11, NULL, 'sell', 1, 1099511627778, 2, '2025-01-01 12:01:06.039774+00', NULL, NULL);
INSERT INTO public.ledger OVERRIDING SYSTEM VALUE VALUES (40, 13, 1, 'grant', 0, NULL, 20, '2025-01-01 12:01:08.024015+00', '{"term": 2, "arbiter": 1, "log_index": 83}', '{[0,10),[22,32)}');
INSERT INTO public.ledger OVERRIDING SYSTEM VALUE VALUES (41, 13, 2, 'hold', 0, 1099511627777, 2, '2025-01-01 12:01:08.037413+00', NULL, '{[4,6)}');
INSERT INTO public.ledger OVERRIDING SYSTEM VALUE VALUES (42, 13, 3, 'grant', 0, NULL, 2, '2025-01-01 12:01:09.120733+00', '{"term": 2, "arbiter": 1, "log_index": 85}', '{[70,72)}');
INSERT INTO public.ledger OVERRIDING SYSTEM VALUE VALUES (43, 13, 4, 'release', 0, 1099511627777, 2, '2025-01-01 12:01:09.136703+00', NULL, '{[4,6)}');
INSERT INTO public.ledger OVERRIDING SYSTEM VALUE VALUES (44, 13, 4, 'hold', 0, 1099511627777, 2, '2025-01-01 12:01:09.136703+00', NULL, '{[70,72)}');
INSERT INTO public.ledger OVERRIDING SYSTEM VALUE VALUES (45, 13, NULL, 'sell', 0, 1099511627777, 2, '2025-01-01 12:01:09.173717+00', NULL, '{[70,72)}');
INSERT INTO public.ledger OVERRIDING SYSTEM VALUE VALUES (46, 15, 1, 'grant', 0, NULL, 100, '2025-01-01 12:01:13.028148+00', '{"term": 2, "arbiter": 1, "log_index": 90}', NULL);
INSERT INTO public.ledger OVERRIDING SYSTEM VALUE VALUES (47, 15, 1, 'grant', 1, NULL, 2, '2025-01-01 12:01:13.028148+00', '{"term": 2, "arbiter": 1, "log_index": 90}', NULL);
INSERT INTO public.ledger OVERRIDING SYSTEM VALUE VALUES (48, 15, 2, 'hold', 0, 1099511627777, 2, '2025-01-01 12:01:14.016141+00', NULL, NULL);
INSERT INTO public.ledger OVERRIDING SYSTEM VALUE VALUES (49, 15, 2, 'hold', 1, 1099511627777, 2, '2025-01-01 12:01:14.016141+00', NULL, NULL);
INSERT INTO public.ledger OVERRIDING SYSTEM VALUE VALUES (50, 15, NULL, 'sell', 0, 1099511627777, 2, '2025-01-01 12:01:15.111698+00', NULL, NULL);
INSERT INTO public.ledger OVERRIDING SYSTEM VALUE VALUES (51, 15, NULL, 'sell', 1, 1099511627777, 2, '2025-01-01 12:01:15.111698+00', NULL, NULL);
INSERT INTO public.ledger OVERRIDING SYSTEM VALUE VALUES (52, 16, 2, 'grant', 0, NULL, 2, '2025-01-01 12:01:17.48601+00', '{"term": 2, "arbiter": 1, "log_index": 95}', NULL);
INSERT INTO public.ledger OVERRIDING SYSTEM VALUE VALUES (53, 16, 2, 'grant', 1, NULL, 2, '2025-01-01 12:01:17.48601+00', '{"term": 2, "arbiter": 1, "log_index": 95}', NULL);
INSERT INTO public.ledger OVERRIDING SYSTEM VALUE VALUES (54, 16, 3, 'hold', 0, 1099511627777, 2, '2025-01-01 12:01:17.493644+00', NULL, NULL);
INSERT INTO public.ledger OVERRIDING SYSTEM VALUE VALUES (55, 16, 3, 'hold', 1, 1099511627777, 2, '2025-01-01 12:01:17.493644+00', NULL, NULL);
INSERT INTO public.ledger OVERRIDING SYSTEM VALUE VALUES (56, 16, NULL, 'sell', 0, 1099511627777, 2, '2025-01-01 12:01:18.179566+00', NULL, NULL);
INSERT INTO public.ledger OVERRIDING SYSTEM VALUE VALUES (57, 16, NULL, 'sell', 1, 1099511627777, 2, '2025-01-01 12:01:18.179566+00', NULL, NULL);
INSERT INTO public.ledger OVERRIDING SYSTEM VALUE VALUES (58, 1, 9, 'hold', 0, 1099511627780, 2, '2025-01-01 12:01:19.965926+00', NULL, NULL);
INSERT INTO public.list_due VALUES (10, 0, 0, 4);
INSERT INTO public.list_entry VALUES (10, '359604a5-286c-c517-d10b-526b9e8ec70c', NULL, 2, false, DEFAULT, '{0}', '', 'ann@example.org', 'en', 1735732858293, 'offered', '2025-01-01 12:00:58.294611+00', 'b8794931-f3bf-4890-b269-5cc695490f2e', '2025-01-01 12:01:00.047414+00', 0, 2, 4, 1099511627778, 1735732860050, 'EQEEAgRlYXN0B3JldW5pb24AAAEAAAAAAgGUIb2UkjWWBKUobMUX0QtSa56OxwwAp3EF9GNBrcq-W0oh9UTmjg', '{}', NULL, '2025-01-01 12:00:58.863102+00', '707011c6-74f7-4fc3-9e62-56925c8ca0dc', '019421bd-8db5-7001-ae7f-fd4d817498d0', NULL, '2025-01-01 12:00:58.294611+00');
INSERT INTO public.list_mail_limit VALUES ('\xb6a0d81763ab0187d307eeaa527e17bdb97327916991f4f3eb2a86957594d53e', '2025-01-01 13:00:58.294611+00');
INSERT INTO public.message OVERRIDING SYSTEM VALUE VALUES (1, 13, false, '2025-01-01 12:01:10.362+00', 'Rain', 'Hello', NULL, NULL, '2025-01-01 12:01:11.601602+00');
INSERT INTO public.message_recipient VALUES (1, '019421bd-bcda-fd7d-c5b4-021b73d55e3b', 13, 1099511627777, '796b7d72-7cd9-1464-023d-b29afb864088');
INSERT INTO public.notification VALUES ('019421bc-db08-77b3-920d-63af567b2910', 'webhook', 'order.paid', 2, 1099511627777, NULL, NULL, 'delivered', '2025-01-01 12:00:12.551577+00', 1, '2025-01-01 12:00:13.291636+00', NULL, NULL, NULL);
INSERT INTO public.notification VALUES ('019421bc-fc35-755a-9071-997707d2093e', 'webhook', 'order.paid', 1, 1099511627777, NULL, NULL, 'delivered', '2025-01-01 12:00:21.043626+00', 1, '2025-01-01 12:00:21.331279+00', NULL, NULL, NULL);
INSERT INTO public.notification VALUES ('019421bc-fc35-755a-9071-99767765ca69', 'mail', 'order.paid', 1, 1099511627777, NULL, NULL, 'delivered', '2025-01-01 12:00:21.043626+00', 1, '2025-01-01 12:00:21.910341+00', NULL, NULL, NULL);
INSERT INTO public.notification VALUES ('019421bd-0b88-73cc-9bfb-6d9e7b05e4b2', 'mail', 'order.paid', 1, 1099511627778, NULL, NULL, 'delivered', '2025-01-01 12:00:24.967384+00', 1, '2025-01-01 12:00:25.447062+00', NULL, NULL, NULL);
INSERT INTO public.notification VALUES ('019421bd-0b88-73cc-9bfb-6d9f7d4977e8', 'webhook', 'order.paid', 1, 1099511627778, NULL, NULL, 'delivered', '2025-01-01 12:00:24.967384+00', 1, '2025-01-01 12:00:25.846228+00', NULL, NULL, NULL);
INSERT INTO public.notification VALUES ('019421bd-0fd5-7359-b32b-989788262f37', 'webhook', 'ticket.checked_in', 1, 1099511627778, NULL, '019421bd-0b88-73cc-9bfb-6d9ccc5b205c', 'delivered', '2025-01-01 12:00:26.070287+00', 1, '2025-01-01 12:00:26.353523+00', NULL, NULL, NULL);
INSERT INTO public.notification VALUES ('019421bd-121c-7273-8803-64954c13de1b', 'webhook', 'order.paid', 1, 1099511627779, NULL, NULL, 'delivered', '2025-01-01 12:00:26.651671+00', 1, '2025-01-01 12:00:26.860643+00', NULL, NULL, NULL);
INSERT INTO public.notification VALUES ('019421bd-121c-7273-8803-64942e51145d', 'mail', 'order.paid', 1, 1099511627779, NULL, NULL, 'delivered', '2025-01-01 12:00:26.651671+00', 1, '2025-01-01 12:00:26.971047+00', NULL, NULL, NULL);
INSERT INTO public.notification VALUES ('019421bd-167b-70c7-b180-175fdd9b9afc', 'webhook', 'order.refunded', 1, 1099511627779, '019421bd-166f-764a-bc54-959840dbd082', NULL, 'delivered', '2025-01-01 12:00:27.758039+00', 1, '2025-01-01 12:00:28.374287+00', NULL, NULL, NULL);
INSERT INTO public.notification VALUES ('019421bd-167b-70c7-b180-175e519792b5', 'mail', 'order.refunded', 1, 1099511627779, '019421bd-166f-764a-bc54-959840dbd082', NULL, 'delivered', '2025-01-01 12:00:27.758039+00', 1, '2025-01-01 12:00:28.540132+00', NULL, NULL, NULL);
INSERT INTO public.notification VALUES ('019421bd-2230-70c4-b744-b27a6ce8ffa5', 'webhook', 'order.paid', 7, 1099511627777, NULL, NULL, 'delivered', '2025-01-01 12:00:30.767538+00', 1, '2025-01-01 12:00:30.883201+00', NULL, NULL, NULL);
INSERT INTO public.notification VALUES ('019421bd-2230-70c4-b744-b27951235138', 'mail', 'order.paid', 7, 1099511627777, NULL, NULL, 'delivered', '2025-01-01 12:00:30.767538+00', 1, '2025-01-01 12:00:32.106207+00', NULL, NULL, NULL);
INSERT INTO public.notification VALUES ('87c65a35-82f3-4749-be07-567269af335f', 'mail', 'ticket.given', 7, 1099511627777, NULL, '019421bd-2230-70c4-b744-b27723c08d78', 'delivered', '2025-01-01 12:00:31.880399+00', 1, '2025-01-01 12:00:32.114409+00', NULL, NULL, NULL);
INSERT INTO public.notification VALUES ('019421bd-6b9c-7329-95cb-011bc742a5f6', 'mail', 'order.paid', 6, 1099511627777, NULL, NULL, 'delivered', '2025-01-01 12:00:49.559443+00', 1, '2025-01-01 12:00:49.676852+00', NULL, NULL, NULL);
INSERT INTO public.notification VALUES ('019421bd-6b9c-7329-95cb-011c75283821', 'webhook', 'order.paid', 6, 1099511627777, NULL, NULL, 'delivered', '2025-01-01 12:00:49.559443+00', 1, '2025-01-01 12:00:50.458281+00', NULL, NULL, NULL);
INSERT INTO public.notification VALUES ('019421bd-896b-718a-a7a5-85d47367fda6', 'mail', 'order.paid', 10, 1099511627777, NULL, NULL, 'delivered', '2025-01-01 12:00:57.188267+00', 1, '2025-01-01 12:00:57.236306+00', NULL, NULL, NULL);
INSERT INTO public.notification VALUES ('019421bd-896b-718a-a7a5-85d50d8a356b', 'webhook', 'order.paid', 10, 1099511627777, NULL, NULL, 'delivered', '2025-01-01 12:00:57.188267+00', 1, '2025-01-01 12:00:57.980718+00', NULL, NULL, NULL);
INSERT INTO public.notification VALUES ('019421bd-8db5-7001-ae7f-fd4d817498d0', 'mail', 'list.entered', 10, -1, NULL, NULL, 'delivered', '2025-01-01 12:00:58.294611+00', 1, '2025-01-01 12:00:58.792935+00', NULL, NULL, NULL);
INSERT INTO public.notification VALUES ('019421bd-9098-759d-bdae-600bf2f26edc', 'mail', 'order.refunded', 10, 1099511627777, '019421bd-9094-718b-87c1-be535a06729e', NULL, 'delivered', '2025-01-01 12:00:59.021886+00', 1, '2025-01-01 12:00:59.355966+00', NULL, NULL, NULL);
INSERT INTO public.notification VALUES ('019421bd-9098-759d-bdae-600c39bd5137', 'webhook', 'order.refunded', 10, 1099511627777, '019421bd-9094-718b-87c1-be535a06729e', NULL, 'delivered', '2025-01-01 12:00:59.021886+00', 1, '2025-01-01 12:00:59.49268+00', NULL, NULL, NULL);
INSERT INTO public.notification VALUES ('019421bd-9790-7073-acff-ac66c2cce905', 'mail', 'tickets.held', 10, 1099511627778, NULL, NULL, 'delivered', '2025-01-01 12:01:00.816701+00', 1, '2025-01-01 12:01:00.92118+00', NULL, NULL, NULL);
INSERT INTO public.notification VALUES ('019421bd-a347-759f-8e8c-f6c6023f8123', 'webhook', 'order.paid', 11, 1099511627777, NULL, NULL, 'delivered', '2025-01-01 12:01:03.812412+00', 1, '2025-01-01 12:01:04.016345+00', NULL, NULL, NULL);
INSERT INTO public.notification VALUES ('019421bd-a347-759f-8e8c-f6c5d46c4032', 'mail', 'order.paid', 11, 1099511627777, NULL, NULL, 'delivered', '2025-01-01 12:01:03.812412+00', 1, '2025-01-01 12:01:04.460144+00', NULL, NULL, NULL);
INSERT INTO public.notification VALUES ('019421bd-abfb-7581-80a9-6a977400e326', 'webhook', 'order.paid', 11, 1099511627778, NULL, NULL, 'delivered', '2025-01-01 12:01:06.039774+00', 1, '2025-01-01 12:01:06.529306+00', NULL, NULL, NULL);
INSERT INTO public.notification VALUES ('019421bd-abfb-7581-80a9-6a96f3a721cf', 'mail', 'order.paid', 11, 1099511627778, NULL, NULL, 'delivered', '2025-01-01 12:01:06.039774+00', 1, '2025-01-01 12:01:06.991636+00', NULL, NULL, NULL);
INSERT INTO public.notification VALUES ('019421bd-b837-75de-ac0c-3aad44af5681', 'webhook', 'order.paid', 13, 1099511627777, NULL, NULL, 'delivered', '2025-01-01 12:01:09.173717+00', 1, '2025-01-01 12:01:10.04348+00', NULL, NULL, NULL);
INSERT INTO public.notification VALUES ('019421bd-b837-75de-ac0c-3aacf4848140', 'mail', 'order.paid', 13, 1099511627777, NULL, NULL, 'delivered', '2025-01-01 12:01:09.173717+00', 1, '2025-01-01 12:01:10.048831+00', NULL, NULL, NULL);
INSERT INTO public.notification VALUES ('019421bd-bcda-fd7d-c5b4-021b73d55e3b', 'mail', 'concert.message', 13, 1099511627777, NULL, NULL, 'delivered', '2025-01-01 12:01:11.601602+00', 1, '2025-01-01 12:01:12.608437+00', NULL, 1, NULL);
INSERT INTO public.notification VALUES ('019421bd-cf6a-73ea-afc5-2b00583347a1', 'webhook', 'order.paid', 15, 1099511627777, NULL, NULL, 'delivered', '2025-01-01 12:01:15.111698+00', 1, '2025-01-01 12:01:15.561263+00', NULL, NULL, NULL);
INSERT INTO public.notification VALUES ('019421bd-cf6a-73ea-afc5-2aff250f9ff9', 'mail', 'order.paid', 15, 1099511627777, NULL, NULL, 'delivered', '2025-01-01 12:01:15.111698+00', 1, '2025-01-01 12:01:16.15581+00', NULL, NULL, NULL);
INSERT INTO public.notification VALUES ('019421bd-d3bc-768d-961e-85d229bc0a9a', 'webhook', 'ticket.checked_in', 15, 1099511627777, NULL, '019421bd-cf6a-73ea-afc5-2afd2efa2f3a', 'delivered', '2025-01-01 12:01:16.220573+00', 1, '2025-01-01 12:01:17.072332+00', NULL, NULL, NULL);
INSERT INTO public.notification VALUES ('019421bd-db64-7027-bb5f-42418796a76c', 'webhook', 'order.paid', 16, 1099511627777, NULL, NULL, 'delivered', '2025-01-01 12:01:18.179566+00', 1, '2025-01-01 12:01:18.585435+00', NULL, NULL, NULL);
INSERT INTO public.notification VALUES ('019421bd-db64-7027-bb5f-42404fbaec80', 'mail', 'order.paid', 16, 1099511627777, NULL, NULL, 'delivered', '2025-01-01 12:01:18.179566+00', 1, '2025-01-01 12:01:18.739907+00', NULL, NULL, NULL);
INSERT INTO public.operator_action OVERRIDING SYSTEM VALUE VALUES (1, '2025-01-01 12:00:06.747284+00', 'arbiters', 'put concert', '{"concert": "spring"}', NULL);
INSERT INTO public.operator_action OVERRIDING SYSTEM VALUE VALUES (2, '2025-01-01 12:00:06.731+00', 'test', 'arbiter command', '{"command": "{\"put_concert\":{\"concert\":\"spring\"}}", "concerts": ["spring"]}', 1);
INSERT INTO public.operator_action OVERRIDING SYSTEM VALUE VALUES (3, '2025-01-01 12:00:08.470872+00', 'arbiters', 'put concert', '{"concert": "summer"}', NULL);
INSERT INTO public.operator_action OVERRIDING SYSTEM VALUE VALUES (4, '2025-01-01 12:00:08.455+00', 'test', 'arbiter command', '{"command": "{\"put_concert\":{\"concert\":\"summer\"}}", "concerts": ["summer"]}', 2);
INSERT INTO public.operator_action OVERRIDING SYSTEM VALUE VALUES (5, '2025-01-01 12:00:10.471281+00', 'arbiters', 'put concert', '{"concert": "past"}', NULL);
INSERT INTO public.operator_action OVERRIDING SYSTEM VALUE VALUES (6, '2025-01-01 12:00:10.464+00', 'test', 'arbiter command', '{"command": "{\"put_concert\":{\"concert\":\"past\"}}", "concerts": ["past"]}', 3);
INSERT INTO public.operator_action OVERRIDING SYSTEM VALUE VALUES (7, '2025-01-01 12:00:15.7315+00', 'arbiters', 'close', '{"concert": "past"}', NULL);
INSERT INTO public.operator_action OVERRIDING SYSTEM VALUE VALUES (8, '2025-01-01 12:00:15.702+00', 'test', 'arbiter command', '{"command": "{\"close_concert\":{\"concert\":\"past\"}}", "concerts": ["past"]}', 4);
INSERT INTO public.operator_action OVERRIDING SYSTEM VALUE VALUES (9, '2025-01-01 12:00:16.407017+00', 'arbiters', 'begin settlement', '{"concert": "past"}', NULL);
INSERT INTO public.operator_action OVERRIDING SYSTEM VALUE VALUES (10, '2025-01-01 12:00:16.387+00', 'test', 'arbiter command', '{"command": "{\"advance_settlement\":{\"concerts\":[\"past\"],\"stage\":\"settling\"}}", "concerts": ["past"]}', 5);
INSERT INTO public.operator_action OVERRIDING SYSTEM VALUE VALUES (11, '2025-01-01 12:00:17.040021+00', 'arbiters', 'settle concert', '{"concert": "past"}', NULL);
INSERT INTO public.operator_action OVERRIDING SYSTEM VALUE VALUES (12, '2025-01-01 12:00:17.019+00', 'test', 'arbiter command', '{"command": "{\"advance_settlement\":{\"concerts\":[\"past\"],\"stage\":\"settled\"}}", "concerts": ["past"]}', 6);
INSERT INTO public.operator_action OVERRIDING SYSTEM VALUE VALUES (13, '2025-01-01 12:00:17.542208+00', 'arbiters', 'archive concert', '{"concert": "past"}', NULL);
INSERT INTO public.operator_action OVERRIDING SYSTEM VALUE VALUES (14, '2025-01-01 12:00:17.526+00', 'test', 'arbiter command', '{"command": "{\"advance_settlement\":{\"concerts\":[\"past\"],\"stage\":\"archived\"}}", "concerts": ["past"]}', 7);
INSERT INTO public.operator_action OVERRIDING SYSTEM VALUE VALUES (15, '2025-01-01 12:00:27.795183+00', 'arbiters', 'put concert', '{"concert": "jubilee"}', NULL);
INSERT INTO public.operator_action OVERRIDING SYSTEM VALUE VALUES (16, '2025-01-01 12:00:27.783+00', 'test', 'arbiter command', '{"command": "{\"put_concert\":{\"concert\":\"jubilee\"}}", "concerts": ["jubilee"]}', 8);
INSERT INTO public.operator_action OVERRIDING SYSTEM VALUE VALUES (17, '2025-01-01 12:00:27.837381+00', 'arbiters', 'put concert', '{"concert": "ballot"}', NULL);
INSERT INTO public.operator_action OVERRIDING SYSTEM VALUE VALUES (18, '2025-01-01 12:00:27.829+00', 'test', 'arbiter command', '{"command": "{\"put_concert\":{\"concert\":\"ballot\"}}", "concerts": ["ballot"]}', 9);
INSERT INTO public.operator_action OVERRIDING SYSTEM VALUE VALUES (19, '2025-01-01 12:00:27.902163+00', 'arbiters', 'put concert', '{"concert": "gala"}', NULL);
INSERT INTO public.operator_action OVERRIDING SYSTEM VALUE VALUES (20, '2025-01-01 12:00:27.892+00', 'test', 'arbiter command', '{"command": "{\"put_concert\":{\"concert\":\"gala\"}}", "concerts": ["gala"]}', 10);
INSERT INTO public.operator_action OVERRIDING SYSTEM VALUE VALUES (21, '2025-01-01 12:00:28.135691+00', 'arbiters', 'put concert', '{"concert": "play"}', NULL);
INSERT INTO public.operator_action OVERRIDING SYSTEM VALUE VALUES (22, '2025-01-01 12:00:28.106+00', 'test', 'arbiter command', '{"command": "{\"put_concert\":{\"concert\":\"play\"}}", "concerts": ["play"]}', 12);
INSERT INTO public.operator_action OVERRIDING SYSTEM VALUE VALUES (23, '2025-01-01 12:00:53.166+00', 'test', 'arbiter command', '{"command": "{\"set_channel\":{\"channel\":\"agency\",\"pool\":\"play/S\",\"request\":{\"given\":10,\"limit\":20,\"returned\":2}}}", "concerts": ["play"]}', 13);
INSERT INTO public.operator_action OVERRIDING SYSTEM VALUE VALUES (24, '2025-01-01 12:00:53.275366+00', 'arbiters', 'put concert', '{"concert": "lobby"}', NULL);
INSERT INTO public.operator_action OVERRIDING SYSTEM VALUE VALUES (25, '2025-01-01 12:00:53.256+00', 'test', 'arbiter command', '{"command": "{\"put_concert\":{\"concert\":\"lobby\"}}", "concerts": ["lobby"]}', 14);
INSERT INTO public.operator_action OVERRIDING SYSTEM VALUE VALUES (26, '2025-01-01 12:00:54.527955+00', 'arbiters', 'put concert', '{"concert": "reunion"}', NULL);
INSERT INTO public.operator_action OVERRIDING SYSTEM VALUE VALUES (27, '2025-01-01 12:00:54.506+00', 'test', 'arbiter command', '{"command": "{\"put_concert\":{\"concert\":\"reunion\"}}", "concerts": ["reunion"]}', 15);
INSERT INTO public.operator_action OVERRIDING SYSTEM VALUE VALUES (28, '2025-01-01 12:01:01.108677+00', 'arbiters', 'put concert', '{"concert": "club"}', NULL);
INSERT INTO public.operator_action OVERRIDING SYSTEM VALUE VALUES (29, '2025-01-01 12:01:01.036+00', 'test', 'arbiter command', '{"command": "{\"put_concert\":{\"concert\":\"club\"}}", "concerts": ["club"]}', 16);
INSERT INTO public.operator_action OVERRIDING SYSTEM VALUE VALUES (30, '2025-01-01 12:01:02.978903+00', 'arbiters', 'put concert', '{"concert": "club"}', NULL);
INSERT INTO public.operator_action OVERRIDING SYSTEM VALUE VALUES (31, '2025-01-01 12:01:02.964+00', 'test', 'arbiter command', '{"command": "{\"change_concert\":{\"concert\":\"club\"}}", "concerts": ["club"]}', 17);
INSERT INTO public.operator_action OVERRIDING SYSTEM VALUE VALUES (32, '2025-01-01 12:01:07.235509+00', 'arbiters', 'put concert', '{"concert": "opera"}', NULL);
INSERT INTO public.operator_action OVERRIDING SYSTEM VALUE VALUES (33, '2025-01-01 12:01:07.21+00', 'test', 'arbiter command', '{"command": "{\"put_concert\":{\"concert\":\"opera\"}}", "concerts": ["opera"]}', 18);
INSERT INTO public.operator_action OVERRIDING SYSTEM VALUE VALUES (34, '2025-01-01 12:01:10.362+00', 'test', 'arbiter command', '{"command": "{\"send_message\":{\"concert\":\"opera\",\"mail\":{\"subject\":\"Rain\",\"text\":\"Hello\"}}}", "concerts": ["opera"]}', 19);
INSERT INTO public.operator_action OVERRIDING SYSTEM VALUE VALUES (35, '2025-01-01 12:01:12.738823+00', 'arbiters', 'put concert', '{"concert": "meadow"}', NULL);
INSERT INTO public.operator_action OVERRIDING SYSTEM VALUE VALUES (36, '2025-01-01 12:01:12.723+00', 'test', 'arbiter command', '{"command": "{\"put_concert\":{\"concert\":\"meadow\"}}", "concerts": ["meadow"]}', 20);
INSERT INTO public.operator_action OVERRIDING SYSTEM VALUE VALUES (37, '2025-01-01 12:01:16.315653+00', 'arbiters', 'put concert', '{"concert": "express"}', NULL);
INSERT INTO public.operator_action OVERRIDING SYSTEM VALUE VALUES (38, '2025-01-01 12:01:16.287+00', 'test', 'arbiter command', '{"command": "{\"put_concert\":{\"concert\":\"express\"}}", "concerts": ["express"]}', 21);
INSERT INTO public.operator_action OVERRIDING SYSTEM VALUE VALUES (39, '2025-01-01 12:01:19.335603+00', 'operator', 'upload picture', '{"bytes": 1847, "width": 58, "height": 58, "picture": "3faa9ed1e68898c87b158ee9b16b57b4bf848075bc0c920684aca0119787da25"}', NULL);
INSERT INTO public.operator_action OVERRIDING SYSTEM VALUE VALUES (40, '2025-01-01 12:01:19.369561+00', 'arbiters', 'put concert', '{"concert": "premiere"}', NULL);
INSERT INTO public.operator_action OVERRIDING SYSTEM VALUE VALUES (41, '2025-01-01 12:01:19.354+00', 'test', 'arbiter command', '{"command": "{\"put_concert\":{\"concert\":\"premiere\"}}", "concerts": ["premiere"]}', 22);
INSERT INTO public.operator_action OVERRIDING SYSTEM VALUE VALUES (42, '2025-01-01 12:01:20.610529+00', 'arbiters', 'pause sale', '{"concert": "spring"}', NULL);
INSERT INTO public.operator_action OVERRIDING SYSTEM VALUE VALUES (43, '2025-01-01 12:01:20.589+00', 'test', 'arbiter command', '{"command": "{\"pause_concert\":{\"concert\":\"spring\",\"paused\":true}}", "concerts": ["spring"]}', 23);
INSERT INTO public.order_code VALUES (11, 1099511627778, '9310e8cc-5645-b9ec-297d-344a51e61170', 'radio');
INSERT INTO public.order_summary VALUES (2, 1099511627777, 'east', '2025-01-01 12:00:12.551+00', NULL, 'EAST-0-1-1-FNHC', 'A', 'EUR', 'provider', 3, 0, 3000, 0, 0, 0, '', '[{"day": "2025-01-01", "tax": 0, "fees": 0, "owed": 0, "paid": 3000, "tier": "A", "orders": 1, "tickets": 3, "category": "full", "currency": "EUR", "disputed": 0, "refunded": 0, "at_provider": 3000, "tax_refunded": 0, "refunded_tickets": 0}]');
INSERT INTO public.order_summary VALUES (1, 1099511627777, 'east', '2025-01-01 12:00:21.043+00', NULL, 'EAST-0-1-1-ZMBB', 'A', 'EUR', 'provider', 2, 0, 2000, 0, 0, 0, '', '[{"day": "2025-01-01", "tax": 0, "fees": 0, "owed": 0, "paid": 2000, "tier": "A", "orders": 1, "tickets": 2, "category": "full", "currency": "EUR", "disputed": 0, "refunded": 0, "at_provider": 2000, "tax_refunded": 0, "refunded_tickets": 0}]');
INSERT INTO public.order_summary VALUES (1, 1099511627778, 'east', '2025-01-01 12:00:24.967+00', NULL, 'EAST-0-1-2-SWKC', 'A', 'EUR', 'provider', 2, 0, 2000, 0, 0, 0, '', '[{"day": "2025-01-01", "tax": 0, "fees": 0, "owed": 0, "paid": 2000, "tier": "A", "orders": 1, "tickets": 2, "category": "full", "currency": "EUR", "disputed": 0, "refunded": 0, "at_provider": 2000, "tax_refunded": 0, "refunded_tickets": 0}]');
INSERT INTO public.order_summary VALUES (1, 1099511627779, 'east', '2025-01-01 12:00:26.651+00', NULL, 'EAST-0-1-3-PLLN', 'A', 'EUR', 'provider', 2, 2, 2000, 2000, 0, 0, '', '[{"day": "2025-01-01", "tax": 0, "fees": 0, "owed": 0, "paid": 2000, "tier": "A", "orders": 1, "tickets": 2, "category": "full", "currency": "EUR", "disputed": 0, "refunded": 2000, "at_provider": 0, "tax_refunded": 0, "refunded_tickets": 2}]');
INSERT INTO public.order_summary VALUES (7, 1099511627777, 'east', '2025-01-01 12:00:30.767+00', NULL, 'EAST-0-1-1-SMJJ', 'A', 'EUR', 'provider', 2, 0, 11800, 0, 0, 0, '', '[{"day": "2025-01-01", "tax": 1884, "fees": 500, "owed": 0, "paid": 11800, "tier": "A", "orders": 1, "tickets": 2, "category": "full", "currency": "EUR", "disputed": 0, "refunded": 0, "at_provider": 11800, "tax_refunded": 0, "refunded_tickets": 0}]');
INSERT INTO public.order_summary VALUES (6, 1099511627777, 'east', '2025-01-01 12:00:49.559+00', NULL, 'EAST-0-1-1-MMCR', 'A', 'EUR', 'provider', 2, 0, 2000, 0, 0, 0, '', '[{"day": "2025-01-01", "tax": 0, "fees": 0, "owed": 0, "paid": 2000, "tier": "A", "orders": 1, "tickets": 2, "category": "full", "currency": "EUR", "disputed": 0, "refunded": 0, "at_provider": 2000, "tax_refunded": 0, "refunded_tickets": 0}]');
INSERT INTO public.order_summary VALUES (10, 1099511627777, 'east', '2025-01-01 12:00:57.188+00', NULL, 'EAST-0-1-1-LRXP', 'A', 'EUR', 'provider', 2, 2, 2000, 2000, 0, 0, '', '[{"day": "2025-01-01", "tax": 0, "fees": 0, "owed": 0, "paid": 2000, "tier": "A", "orders": 1, "tickets": 2, "category": "full", "currency": "EUR", "disputed": 0, "refunded": 2000, "at_provider": 0, "tax_refunded": 0, "refunded_tickets": 2}]');
INSERT INTO public.order_summary VALUES (11, 1099511627777, 'east', '2025-01-01 12:01:03.812+00', NULL, 'EAST-0-1-1-JRXV', 'A', 'EUR', 'provider', 2, 0, 2000, 0, 0, 0, 'series:fans', '[{"day": "2025-01-01", "tax": 0, "fees": 0, "owed": 0, "paid": 2000, "tier": "A", "orders": 1, "tickets": 2, "category": "full", "currency": "EUR", "disputed": 0, "refunded": 0, "at_provider": 2000, "tax_refunded": 0, "refunded_tickets": 0}]');
INSERT INTO public.order_summary VALUES (11, 1099511627778, 'east', '2025-01-01 12:01:06.039+00', NULL, 'EAST-0-1-2-XQBP', 'A', 'EUR', 'provider', 2, 0, 2000, 0, 0, 0, 'radio', '[{"day": "2025-01-01", "tax": 0, "fees": 0, "owed": 0, "paid": 2000, "tier": "A", "orders": 1, "tickets": 2, "category": "full", "currency": "EUR", "disputed": 0, "refunded": 0, "at_provider": 2000, "tax_refunded": 0, "refunded_tickets": 0}]');
INSERT INTO public.order_summary VALUES (13, 1099511627777, 'east', '2025-01-01 12:01:09.173+00', NULL, 'EAST-0-1-1-DHKH', 'A', 'EUR', 'provider', 2, 0, 11800, 0, 0, 0, '', '[{"day": "2025-01-01", "tax": 1884, "fees": 0, "owed": 0, "paid": 11800, "tier": "A", "orders": 1, "tickets": 2, "category": "full", "currency": "EUR", "disputed": 0, "refunded": 0, "at_provider": 11800, "tax_refunded": 0, "refunded_tickets": 0}]');
INSERT INTO public.order_summary VALUES (15, 1099511627777, 'east', '2025-01-01 12:01:15.111+00', NULL, 'EAST-0-1-1-BZFP', 'weekend', 'EUR', 'provider', 2, 0, 30000, 0, 0, 0, '', '[{"day": "2025-01-01", "tax": 0, "fees": 0, "owed": 0, "paid": 30000, "tier": "weekend", "orders": 1, "tickets": 2, "category": "full", "currency": "EUR", "disputed": 0, "refunded": 0, "at_provider": 30000, "tax_refunded": 0, "refunded_tickets": 0}]');
INSERT INTO public.order_summary VALUES (16, 1099511627777, 'east', '2025-01-01 12:01:18.179+00', NULL, 'EAST-0-1-1-QZMX', 'cabin-1-3', 'EUR', 'provider', 2, 0, 4800, 0, 0, 0, '', '[{"day": "2025-01-01", "tax": 0, "fees": 0, "owed": 0, "paid": 4800, "tier": "cabin-1-3", "orders": 1, "tickets": 2, "category": "full", "currency": "EUR", "disputed": 0, "refunded": 0, "at_provider": 4800, "tax_refunded": 0, "refunded_tickets": 0}]');
INSERT INTO public.payment VALUES ('pi_48Qh0rQ8v2Gq4prkiZTP4mWQ', 'sandbox', 2, 1099511627777, 3000, 'EUR', 'succeeded', false, 'pi_48Qh0rQ8v2Gq4prkiZTP4mWQ_secret_UZjWwmaQuq0uYixnYnSYIpqk', NULL, '2025-01-01 12:00:12.52979+00', '2025-01-01 12:00:12.551577+00', '2025-01-01 13:00:27.442421+00');
INSERT INTO public.payment VALUES ('pi_JIUp6p26cDK3i9ldeMwjBmln', 'sandbox', 1, 1099511627777, 2000, 'EUR', 'succeeded', false, 'pi_JIUp6p26cDK3i9ldeMwjBmln_secret_pVql74iDYfzFKxmBTmUEx8uh', NULL, '2025-01-01 12:00:21.02545+00', '2025-01-01 12:00:21.043626+00', '2025-01-01 13:02:16.340891+00');
INSERT INTO public.payment VALUES ('pi_IrpvGZMYsyIMPsCPfSctFjWg', 'sandbox', 1, 1099511627778, 2000, 'EUR', 'succeeded', false, 'pi_IrpvGZMYsyIMPsCPfSctFjWg_secret_HRJXsmdQNKydLW9qnQDuAhxO', NULL, '2025-01-01 12:00:24.956186+00', '2025-01-01 12:00:24.967384+00', '2025-01-01 13:00:31.026489+00');
INSERT INTO public.payment VALUES ('pi_BojDXleTfhpzR1ZqAaQ0VuQ6', 'sandbox', 1, 1099511627779, 2000, 'EUR', 'refunded', false, 'pi_BojDXleTfhpzR1ZqAaQ0VuQ6_secret_NHSlqHx3fw9RY8F9wFqgMnv0', NULL, '2025-01-01 12:00:26.643198+00', '2025-01-01 12:00:29.31978+00', '2025-01-01 13:02:28.864072+00');
INSERT INTO public.payment VALUES ('pi_v7gLssSTbant5FCnQO8AAlCN', 'sandbox', 7, 1099511627777, 11800, 'EUR', 'succeeded', false, 'pi_v7gLssSTbant5FCnQO8AAlCN_secret_rU4SrmfJHAJ7y3HdESROj6tE', NULL, '2025-01-01 12:00:30.731131+00', '2025-01-01 12:00:30.767538+00', '2025-01-01 13:03:04.948503+00');
INSERT INTO public.payment VALUES ('pi_2U3R2wR1nTnRWvY0LMcR1exR', 'sandbox', 6, 1099511627777, 2000, 'EUR', 'succeeded', false, 'pi_2U3R2wR1nTnRWvY0LMcR1exR_secret_6DZxOww3P1zXhEkQZCDPBYjw', NULL, '2025-01-01 12:00:49.540967+00', '2025-01-01 12:00:49.559443+00', '2025-01-01 12:11:12.340235+00');
INSERT INTO public.payment VALUES ('pi_wq24H0h6XXOYhvNEvOjBBfsS', 'sandbox', 10, 1099511627777, 2000, 'EUR', 'refunded', false, 'pi_wq24H0h6XXOYhvNEvOjBBfsS_secret_v6Z5jMAcmhmcUpphXD3U2NPA', NULL, '2025-01-01 12:00:57.172417+00', '2025-01-01 12:00:59.379963+00', '2025-01-01 13:03:56.627829+00');
INSERT INTO public.payment VALUES ('pi_1yMYx9txBuzE6SHqv4aZmx0d', 'sandbox', 11, 1099511627777, 2000, 'EUR', 'succeeded', false, 'pi_1yMYx9txBuzE6SHqv4aZmx0d_secret_vJAdxflIfXmzAxtp0tNZRH5D', NULL, '2025-01-01 12:01:03.788002+00', '2025-01-01 12:01:03.812412+00', '2025-01-01 13:01:05.884344+00');
INSERT INTO public.payment VALUES ('pi_fZiVpdxLyN6W2PZ6Y65pZU5A', 'sandbox', 11, 1099511627778, 2000, 'EUR', 'succeeded', false, 'pi_fZiVpdxLyN6W2PZ6Y65pZU5A_secret_uQj4WpDvbSaFvxPa988cIxJk', NULL, '2025-01-01 12:01:06.032761+00', '2025-01-01 12:01:06.039774+00', '2025-01-01 13:01:38.08325+00');
INSERT INTO public.payment VALUES ('pi_w0pqrp7vi0NJzieaN7bxjbB3', 'sandbox', 13, 1099511627777, 11800, 'EUR', 'succeeded', false, 'pi_w0pqrp7vi0NJzieaN7bxjbB3_secret_Hu5MNlZbR9yiKeg54oS3Ql5C', NULL, '2025-01-01 12:01:09.167361+00', '2025-01-01 12:01:09.173717+00', '2025-01-01 13:01:57.057413+00');
INSERT INTO public.payment VALUES ('pi_SUFCmc6N4kpnTrXchA1VA599', 'sandbox', 15, 1099511627777, 30000, 'EUR', 'succeeded', false, 'pi_SUFCmc6N4kpnTrXchA1VA599_secret_EmAZaZZudOiEm3dMwJXPDBow', NULL, '2025-01-01 12:01:15.103046+00', '2025-01-01 12:01:15.111698+00', '2025-01-01 13:02:32.298141+00');
INSERT INTO public.payment VALUES ('pi_DYtAoq3oqKYsnMhXZSok7vOS', 'sandbox', 16, 1099511627777, 4800, 'EUR', 'succeeded', false, 'pi_DYtAoq3oqKYsnMhXZSok7vOS_secret_P6k8PyY1d177KLvudbssHoyj', NULL, '2025-01-01 12:01:18.164212+00', '2025-01-01 12:01:18.179566+00', '2025-01-01 13:03:13.360644+00');
INSERT INTO public.payment VALUES ('pi_UF7cTPz1JFd33EdRMjSK3huZ', 'sandbox', 1, 1099511627780, 2000, 'EUR', 'open', false, 'pi_UF7cTPz1JFd33EdRMjSK3huZ_secret_bXCC4bcGNPen0ZvEbdbJV745', NULL, '2025-01-01 12:01:20.497515+00', '2025-01-01 12:01:20.497515+00', '2025-01-01 13:03:40.332926+00');
INSERT INTO public.person_salt VALUES ('e789815b-4ca4-d5cb-d809-7c2a94635ca0', 'de8a5923-11d0-d543-0f44-358a12f51151');
INSERT INTO public.picture VALUES ('3faa9ed1e68898c87b158ee9b16b57b4bf848075bc0c920684aca0119787da25', '\xffd8ffe000104a46494600010200000200020000ffc0001108003a003a03011100021101031101ffdb0043000503040404030504040405050506070c08070707070f0b0b090c110f1212110f111113161c1713141a1511111821181a1d1d1f1f1f13172224221e241c1e1f1effdb0043010505050706070e08080e1e1411141e1e1e1e1e1e1e1e1e1e1e1e1e1e1e1e1e1e1e1e1e1e1e1e1e1e1e1e1e1e1e1e1e1e1e1e1e1e1e1e1e1e1e1e1e1e1e1e1e1effc4001f0000010501010101010100000000000000000102030405060708090a0bffc400b5100002010303020403050504040000017d01020300041105122131410613516107227114328191a1082342b1c11552d1f02433627282090a161718191a25262728292a3435363738393a434445464748494a535455565758595a636465666768696a737475767778797a838485868788898a92939495969798999aa2a3a4a5a6a7a8a9aab2b3b4b5b6b7b8b9bac2c3c4c5c6c7c8c9cad2d3d4d5d6d7d8d9dae1e2e3e4e5e6e7e8e9eaf1f2f3f4f5f6f7f8f9faffc4001f0100030101010101010101010000000000000102030405060708090a0bffc400b51100020102040403040705040400010277000102031104052131061241510761711322328108144291a1b1c109233352f0156272d10a162434e125f11718191a262728292a35363738393a434445464748494a535455565758595a636465666768696a737475767778797a82838485868788898a92939495969798999aa2a3a4a5a6a7a8a9aab2b3b4b5b6b7b8b9bac2c3c4c5c6c7c8c9cad2d3d4d5d6d7d8d9dae2e3e4e5e6e7e8e9eaf2f3f4f5f6f7f8f9faffda000c03010002110311003f00f966b5242800a002800a002800a002801634792458e34677621555464927a00293692bb19edfa57eccfe36bbd3e1b9bad4f47b196450cd6f23bb3c7ecc5548cfd09fad7c7d5e34c1426e318ca4975d35fc4f4a395556aeda459ff865ff00177fd0c1a1fe72ff00f1159ffaef84ff009f72fc3fccafec9a9fcc83fe197fc5dff430687f9cbffc451febbe13fe7dcbf0ff0030fec9a9fcc83fe197fc5dff00430687f9cbff00c451febbe13fe7dcbf0ff30fec9a9fcc80fecbfe2fc1c6bfa113db265ffe229ffaef83ff009f72fc3fcc3fb26aff00323c77c61e1cd57c27e22bad075a8043796c406da72ac08c8653dc1073fcf06beab078ca58da31ad45de2cf3aad29529384b7322ba8ccdcf87e01f1ef8781ffa0a5b7fe8d5ae3cc3fdd2aff865f9335a3fc48faa3f43ebf093ebc2800a00e3342f0f789ad3e276b5aedef8b24bcd16eadd52db4a39c5bb7cb86c670b8dadc8e5b773d2bd6c462f0d3c053a30a569a7acbbff005a7a1cd0a75156949cae9f43b3af24e93e3afdb100ff0085b517fd82e1ff00d0e4afd5b833fe45cffc4ff247cee69fc7f91e335f5879a2c6ef1c8b246ec8ea432b29c10474229349ab31ec7d7dfb22f88fc43af783352875bb8b8bc82c6e962b4b99c96620ae5a3dc7aedf94f3c8dd8e98afcb78c30787c36260e8a49c95da5f9dbcff0043e832cab39d36a5ad8f6caf903d30a00f3df0d681e0fb5f8cbe20d6b4ff0010cb73e23b8b555bcd38dc861021f2f9db8cff000a75240dddb22bddc562f193cb29519d3b534f495b77af5fbfd4e3a74e92af29297bdd8d9f8b5aaeaba1fc36d7b56d1149bfb6b4678885ddb3a02f8ff6412dcf1c735c993d0a588c752a55be16f5ff002f9ec69899ca14a528ee7c0da9ea37faa5e3de6a57b717b72ff7a59e42ee7f13cd7ed94a8d3a31e4a7149765a1f2b29393bc9dcad5a126bf82ada0bcf19689697512cb04fa8411ca8dd195a45041fa835cb8d9ca186a928bb3517f91a5249d48a7dd1fa11a3e97a768da745a7695636f656908c470c081157f015f8656af52bcdd4ab26dbeacfae8c230568ab22e5645050079d7866f7e1e4bf19f5fb4d234f78fc5d1da837f73b1c2489fbbc85c9db9c94c90067d4d7bd8aa5982cb294aacbf737f7569bebf3ef6d4e3a72a2f112515ef753d11943295600823041ef5e16c759f167ed4fa2691a0fc4f169a369d6f616f25847334502044de59f270381d074afd6f853135b1380e6ab27269b577db43e6f31a71856b455b43ca2be98e02c6997b3e9da95aea16c409ed6649a324646e560c3f5159d5a71ab095396cd5bef2a327169ae87d65a57ed31e089b4f864d474fd62d6eca8f3628e149115bbed6dc323ea07d2bf32abc158d8cdaa728b5d356bf43de8e6b49ad53b96bfe1a4fe1e7fcf1d73ff0153ff8bacffd4ccc7bc7ef7fe457f6a50f30ff008693f879ff003c75cffc054ffe2e8ff53331ef1fbdff00907f6a50f32bc7fb437c2f8af65be8f4dd512ea650b2ceb611891c0e819b7e481ef56f84734715072565d2eedf90bfb4b0e9decfee273fb4a7c3c00916fae9f616a9ff00c5d47fa9998f78fdeffc87fda947ccf9b3e30f8d5bc7de38b9d7c5a9b5b7d8b05b44c72cb1ae71b88ee4927db38e719afd0326cb565b85542f77bb7e6cf1b155fdbd47338faf54e60a002800a002800a002800a002800a002800a002800a002800a002803fffd9', '\xffd8ffe000104a46494600010200000100010000ffc0001108003a003a03011100021101031101ffdb0043000503040404030504040405050506070c08070707070f0b0b090c110f1212110f111113161c1713141a1511111821181a1d1d1f1f1f13172224221e241c1e1f1effdb0043010505050706070e08080e1e1411141e1e1e1e1e1e1e1e1e1e1e1e1e1e1e1e1e1e1e1e1e1e1e1e1e1e1e1e1e1e1e1e1e1e1e1e1e1e1e1e1e1e1e1e1e1e1e1e1e1effc4001f0000010501010101010100000000000000000102030405060708090a0bffc400b5100002010303020403050504040000017d01020300041105122131410613516107227114328191a1082342b1c11552d1f02433627282090a161718191a25262728292a3435363738393a434445464748494a535455565758595a636465666768696a737475767778797a838485868788898a92939495969798999aa2a3a4a5a6a7a8a9aab2b3b4b5b6b7b8b9bac2c3c4c5c6c7c8c9cad2d3d4d5d6d7d8d9dae1e2e3e4e5e6e7e8e9eaf1f2f3f4f5f6f7f8f9faffc4001f0100030101010101010101010000000000000102030405060708090a0bffc400b51100020102040403040705040400010277000102031104052131061241510761711322328108144291a1b1c109233352f0156272d10a162434e125f11718191a262728292a35363738393a434445464748494a535455565758595a636465666768696a737475767778797a82838485868788898a92939495969798999aa2a3a4a5a6a7a8a9aab2b3b4b5b6b7b8b9bac2c3c4c5c6c7c8c9cad2d3d4d5d6d7d8d9dae2e3e4e5e6e7e8e9eaf2f3f4f5f6f7f8f9faffda000c03010002110311003f00f966b5242800a002800a002800a002801634792458e34677621555464927a00293692bb03dbf4bfd99fc6d77610dcdd6a7a3d8cb22866b791dd9e3f662aa467e84fd6be3eaf1a60a13718c6524bae9afe27a51caeab576d22cff00c32ff8bbfe860d0ff397ff0088acff00d77c27fcfb97e1fe657f6554fe641ff0cbfe2eff00a18343fce5ff00e228ff005df09ff3ee5f87f987f6554fe641ff000cbfe2effa18343fce5ffe228ff5df09ff003ee5f87f987f6554fe6407f65ff17e0e35fd089ed932ff00f114ff00d77c1ffcfb97e1fe63fecaabfcc8f1df18787355f09f886eb41d6a010de5b101b69cab0232194f7041cff3c1afaac1e3296368c6b51778b3ceab4a54a4e12dcc8aea33373e1f807c7be1e07fe8296dff00a356b8f30ff74abfe197e4cd68ff00123ea8fd0fafc24faf0a0028038bd0bc3de26b4f89bacebb7be2c92ef45bab754b6d28e716edf2e1b19c2e36b72396ddcf4af5f118bc34f014e8c295a69eb2effd69e872429d45565272ba7d0ed2bc83acf8ebf6c403fe16d45ff60b87ff004392bf56e0cff9173ff13fc91f3b9a7f1fe478cd7d61e68b1bbc722c91bb23a90caca70411d08a4d26acc7b1f5efec8de23f10ebde0cd461d6ee2e2f20b1ba58ad2e67259882b968f71ebb7e53cf23763a62bf2de30c1e1f0d8983a2927257697e76f3fd0f7f2dab39d36a5ad8f6daf903d40a00f3cf0de83e10b5f8cbafeb5a7f8825b9f115c5aaade69e6e430810f97cedc67f853a9206eed915ef62b178c9e594a8ce9da9a7a4adbbd7afdfea70d385355e5252f7bb1b3f16b55d5743f86faeeada22937f6d68cf110bbb67405f1fec825b9e38e6b8f27a14b118ea54ab7c2debfe5f3d8d71339429ca51dcf81f53d46ff54bc7bcd4af6e2f6e5fef4b3c85dcfe279afdb2951a7463c94e292ecb43e5a52727793b95ab424d7f055b4179e32d12d2ea259609f50823951ba32b48a083f506b971b39430d5251766a2ff00234a493a914fba3f41f47d2f4ed1b4e8b4ed2ac6decad61188e181022afe02bf0cad5ea579ba9564db7d59f5b08460ad15645dac8b0a00f39f0cdefc3c97e336bf69a469ef1f8ba3b506fee76384913f7790b93b739299200cfa9af7f154b305965295597ee6feead37d7e7deda9c54e545d7928af7ba9e8aca194ab00411820f7af0763b0f8b3f6a6d1348d07e278b4d1b4eb7b0b792c2399a2810226f2cf9381c0e83a57eb7c2989ad89c0735593934dabbeda1f3598538c2b5a2ada1e515f4c709634cbd9f4ed4ad750b6204f6b324d19232372b061fa8acead38d584a9cb66adf7951938b4d743eb1d2bf697f044da7c326a3a7eb16b745479b1470a488addf6b6e191f503e95f99d5e0ac6c66d53945ae9ab5fa1eec734a4d6a9dcb7ff0d25f0f7fe78eb9ff0080a9ff00c5d65fea6663de3f7bff0022bfb5287987fc3497c3dff9e3ae7fe02a7ff1747fa9998f78fdeffc83fb5287995e3fda1be17c57b2df47a6ea897532859675b08c48e0740cdbf240f7ab7c239a38a8392b2e9776fc85fda5874ef67f7131fda4fe1e0048b7d70fb0b54ffe2ea3fd4ccc7bc7ef7fe43fed3a3e67cdbf183c6ade3ef1bdcebe2d4dadbec582da2639658d738dc4772493ed9c738cd7e819365ab2dc2aa17bbddbf3678f89adede6e671f5ea9cc140050014005001400500140050014005001400500140050014005007ffd9', '2025-01-01 12:01:19.332696+00', '2025-01-01 12:01:19.332696+00', 0);
INSERT INTO public.queue_generation VALUES (2, 0, 1, 1, 1, NULL, NULL);
INSERT INTO public.queue_generation VALUES (17, 0, 1, 0, 0, NULL, NULL);
INSERT INTO public.queue_generation VALUES (10, 0, 1, 2, 2, NULL, NULL);
INSERT INTO public.queue_generation VALUES (1, 0, 1, 4, 5, NULL, NULL);
INSERT INTO public.queue_generation VALUES (11, 0, 1, 2, 2, NULL, NULL);
INSERT INTO public.queue_generation VALUES (13, 0, 1, 1, 1, NULL, NULL);
INSERT INTO public.queue_generation VALUES (5, 0, 1, 1, 1, NULL, NULL);
INSERT INTO public.queue_generation VALUES (6, 0, 1, 1, 1, NULL, NULL);
INSERT INTO public.queue_generation VALUES (7, 0, 1, 1, 1, NULL, NULL);
INSERT INTO public.queue_generation VALUES (9, 0, 1, 0, 0, NULL, NULL);
INSERT INTO public.queue_generation VALUES (9, 1, 1, 0, 0, NULL, NULL);
INSERT INTO public.queue_generation VALUES (9, 2, 1, 0, 0, NULL, NULL);
INSERT INTO public.queue_generation VALUES (9, 3, 1, 0, 0, NULL, NULL);
INSERT INTO public.queue_generation VALUES (9, 4, 1, 0, 0, NULL, NULL);
INSERT INTO public.queue_generation VALUES (9, 5, 1, 0, 0, NULL, NULL);
INSERT INTO public.queue_generation VALUES (9, 6, 1, 0, 0, NULL, NULL);
INSERT INTO public.queue_generation VALUES (9, 7, 1, 0, 0, NULL, NULL);
INSERT INTO public.queue_generation VALUES (15, 0, 1, 1, 1, NULL, NULL);
INSERT INTO public.queue_generation VALUES (16, 0, 1, 1, 1, NULL, NULL);
INSERT INTO public.quota VALUES (9, 0, 7, 2, 0, 0, 0, 0, 0, 0, NULL, 0, NULL, NULL, NULL, DEFAULT, DEFAULT, DEFAULT, DEFAULT);
INSERT INTO public.quota VALUES (2, 0, 100, 0, 3, 0, 3, 0, 0, 1735732811519, NULL, NULL, NULL, NULL, NULL, DEFAULT, DEFAULT, DEFAULT, DEFAULT);
INSERT INTO public.quota VALUES (1, 0, 100, 0, 8, 0, 6, 2, 0, 1735732879933, NULL, NULL, NULL, NULL, NULL, DEFAULT, DEFAULT, DEFAULT, DEFAULT);
INSERT INTO public.quota VALUES (4, 0, 0, 0, 0, 0, 0, 0, 0, 0, NULL, NULL, NULL, NULL, NULL, DEFAULT, DEFAULT, DEFAULT, DEFAULT);
INSERT INTO public.quota VALUES (4, 1, 0, 0, 0, 0, 0, 0, 0, 0, NULL, NULL, NULL, NULL, NULL, DEFAULT, DEFAULT, DEFAULT, DEFAULT);
INSERT INTO public.quota VALUES (5, 0, 0, 0, 0, 0, 0, 0, 0, 0, NULL, NULL, NULL, NULL, NULL, DEFAULT, DEFAULT, DEFAULT, DEFAULT);
INSERT INTO public.quota VALUES (7, 1, 100, 0, 0, 0, 0, 0, 0, 0, NULL, NULL, NULL, NULL, NULL, DEFAULT, DEFAULT, DEFAULT, DEFAULT);
INSERT INTO public.quota VALUES (7, 0, 20, 0, 2, 0, 2, 0, 0, 1735732829616, NULL, NULL, '{[0,10),[22,32)}', '{[0,4),[6,10),[22,32)}', NULL, DEFAULT, DEFAULT, DEFAULT, DEFAULT);
INSERT INTO public.quota VALUES (6, 0, 2, 0, 2, 0, 2, 0, 0, 1735732827939, NULL, NULL, NULL, NULL, NULL, DEFAULT, DEFAULT, DEFAULT, DEFAULT);
INSERT INTO public.quota VALUES (16, 1, 2, 0, 2, 0, 2, 0, 0, 1735732877025, NULL, NULL, NULL, NULL, NULL, DEFAULT, DEFAULT, DEFAULT, DEFAULT);
INSERT INTO public.quota VALUES (10, 0, 2, 0, 4, 0, 2, 2, 0, 1735732860050, NULL, NULL, NULL, NULL, NULL, DEFAULT, DEFAULT, DEFAULT, DEFAULT);
INSERT INTO public.quota VALUES (16, 0, 2, 0, 2, 0, 2, 0, 0, 1735732877025, NULL, NULL, NULL, NULL, NULL, DEFAULT, DEFAULT, DEFAULT, DEFAULT);
INSERT INTO public.quota VALUES (11, 1, 2, 0, 2, 0, 2, 0, 0, 1735732864917, NULL, NULL, NULL, NULL, NULL, DEFAULT, DEFAULT, DEFAULT, DEFAULT);
INSERT INTO public.quota VALUES (11, 0, 100, 0, 4, 0, 4, 0, 0, 1735732864917, NULL, NULL, NULL, NULL, NULL, DEFAULT, DEFAULT, DEFAULT, DEFAULT);
INSERT INTO public.quota VALUES (13, 0, 22, 0, 2, 0, 2, 0, 0, 1735732867965, NULL, NULL, '{[0,10),[22,32),[70,72)}', '{[0,10),[22,32)}', NULL, DEFAULT, DEFAULT, DEFAULT, DEFAULT);
INSERT INTO public.quota VALUES (15, 1, 2, 0, 2, 0, 2, 0, 0, 1735732873983, NULL, NULL, NULL, NULL, NULL, DEFAULT, DEFAULT, DEFAULT, DEFAULT);
INSERT INTO public.quota VALUES (15, 0, 100, 0, 2, 0, 2, 0, 0, 1735732873983, NULL, NULL, NULL, NULL, NULL, DEFAULT, DEFAULT, DEFAULT, DEFAULT);
INSERT INTO public.quota VALUES (16, 2, 0, 0, 0, 0, 0, 0, 0, 0, NULL, NULL, NULL, NULL, NULL, DEFAULT, DEFAULT, DEFAULT, DEFAULT);
INSERT INTO public.quota VALUES (16, 3, 0, 0, 0, 0, 0, 0, 0, 0, NULL, NULL, NULL, NULL, NULL, DEFAULT, DEFAULT, DEFAULT, DEFAULT);
INSERT INTO public.quota VALUES (17, 0, 0, 0, 0, 0, 0, 0, 0, 0, NULL, NULL, NULL, NULL, NULL, DEFAULT, DEFAULT, DEFAULT, DEFAULT);
INSERT INTO public.range_decision VALUES (10, 0, 1, 1, 1, false, 1, 7);
INSERT INTO public.range_decision VALUES (11, 0, 1, 6, 1, false, 6, 6);
INSERT INTO public.range_decision VALUES (16, 0, 1, 1, 1, false, 1, 1);
INSERT INTO public.range_decision VALUES (15, 0, 1, 4, 1, false, 4, 4);
INSERT INTO public.range_decision VALUES (16, 0, 1, 5, 1, false, 5, 5);
INSERT INTO public.refinery_schema_history VALUES (1, 'region', '2025-01-01T12:00:03.880321129Z', '4065342079909430207');
INSERT INTO public.refinery_schema_history VALUES (2, 'former_limits', '2025-01-01T12:00:04.322709997Z', '6146694395872070801');
INSERT INTO public.refinery_schema_history VALUES (3, 'reversals', '2025-01-01T12:00:04.33265196Z', '15713835701903990902');
INSERT INTO public.refinery_schema_history VALUES (4, 'endpoint_limit', '2025-01-01T12:00:04.347402108Z', '7493588263837558834');
INSERT INTO public.refinery_schema_history VALUES (5, 'restore_search', '2025-01-01T12:00:04.34933388Z', '7062802536885242854');
INSERT INTO public.refinery_schema_history VALUES (6, 'backup_regions', '2025-01-01T12:00:04.361165196Z', '16287003861900706837');
INSERT INTO public.refinery_schema_history VALUES (7, 'concert_times', '2025-01-01T12:00:04.371923729Z', '7594010926882131667');
INSERT INTO public.refinery_schema_history VALUES (8, 'buyer_mails', '2025-01-01T12:00:04.37587051Z', '2813883981653306397');
INSERT INTO public.refinery_schema_history VALUES (9, 'door_events', '2025-01-01T12:00:04.384748097Z', '11897267873679858268');
INSERT INTO public.refinery_schema_history VALUES (10, 'copy_changes', '2025-01-01T12:00:04.393435597Z', '6327203148529819903');
INSERT INTO public.refinery_schema_history VALUES (11, 'draws', '2025-01-01T12:00:04.435436043Z', '12482179579712914383');
INSERT INTO public.refinery_schema_history VALUES (12, 'saved_cards', '2025-01-01T12:00:04.489325664Z', '7992996515043014013');
INSERT INTO public.refinery_schema_history VALUES (13, 'gates', '2025-01-01T12:00:04.521122387Z', '16073445196644950634');
INSERT INTO public.refinery_schema_history VALUES (14, 'running_draws_compatible', '2025-01-01T12:00:04.52407865Z', '14508564618091320075');
INSERT INTO public.refinery_schema_history VALUES (15, 'catalogue', '2025-01-01T12:00:04.530943673Z', '803070172899174892');
INSERT INTO public.refinery_schema_history VALUES (16, 'invoices', '2025-01-01T12:00:04.548736056Z', '8543250450916597782');
INSERT INTO public.refinery_schema_history VALUES (17, 'transfers', '2025-01-01T12:00:04.615722805Z', '6906350753431653548');
INSERT INTO public.refinery_schema_history VALUES (18, 'seats', '2025-01-01T12:00:04.63142591Z', '7919413253144455001');
INSERT INTO public.refinery_schema_history VALUES (19, 'settings_compatible', '2025-01-01T12:00:04.670784002Z', '13022666525401127328');
INSERT INTO public.refinery_schema_history VALUES (20, 'owed_tickets', '2025-01-01T12:00:04.675389177Z', '10473114125864490552');
INSERT INTO public.refinery_schema_history VALUES (21, 'invoice_files', '2025-01-01T12:00:04.704529729Z', '11664650961384323600');
INSERT INTO public.refinery_schema_history VALUES (22, 'back_office', '2025-01-01T12:00:04.739702623Z', '9356101048744984833');
INSERT INTO public.refinery_schema_history VALUES (23, 'shop', '2025-01-01T12:00:04.836830912Z', '8057724822333076122');
INSERT INTO public.refinery_schema_history VALUES (24, 'waiting_list', '2025-01-01T12:00:04.866155089Z', '17851693525026170024');
INSERT INTO public.refinery_schema_history VALUES (25, 'seat_choice', '2025-01-01T12:00:04.929557356Z', '15109307684482113660');
INSERT INTO public.refinery_schema_history VALUES (26, 'passes', '2025-01-01T12:00:04.939393771Z', '7155750665724014437');
INSERT INTO public.refinery_schema_history VALUES (27, 'tour_compatible', '2025-01-01T12:00:04.941678996Z', '15764936338452953081');
INSERT INTO public.refinery_schema_history VALUES (28, 'statistics_compatible', '2025-01-01T12:00:04.942515284Z', '660264790584532275');
INSERT INTO public.refund VALUES ('019421bd-166f-764a-bc54-959840dbd082', 'pi_BojDXleTfhpzR1ZqAaQ0VuQ6', 1, 1099511627779, 2000, 'EUR', true, 'buyer', 're_9fHFnKA4XKOd6CYIE8Jkb6kL', '2025-01-01 12:00:27.758039+00', '2025-01-01 12:00:29.31978+00', false, 1, '2025-01-01 12:00:29.31978+00', 'unsent', 0, 0, 2000, 0, NULL, 0, '2025-01-01 12:00:29.317424+00', NULL);
INSERT INTO public.refund VALUES ('019421bd-9094-718b-87c1-be535a06729e', 'pi_wq24H0h6XXOYhvNEvOjBBfsS', 10, 1099511627777, 2000, 'EUR', true, 'buyer', 're_2NkZzNEi1PwHQbyRyFi1geh7', '2025-01-01 12:00:59.021886+00', '2025-01-01 12:00:59.379963+00', false, 1, '2025-01-01 12:00:59.379963+00', 'unsent', 0, 0, 2000, 0, NULL, 0, '2025-01-01 12:00:59.368012+00', NULL);
INSERT INTO public.region VALUES (true, 'east', 'd02fb580-8975-4571-b1f7-b8823a4a7900', 'arbiters', 0, 0, 1, '{}', '7454915614623805627:1:d02fb58089754571b1f7b8823a4a7900', NULL, NULL, NULL, '2025-01-01 12:01:20.513749+00', '2025-01-01 12:01:20.513687+00', 0, 22, false, '{"east": "west", "west": "east"}');
INSERT INTO public.rejected_range VALUES (6, 0, 1, 1, 1, 'sold_out', NULL, 7, '2025-01-01 12:00:48.78698+00');
INSERT INTO public.rejected_range VALUES (10, 0, 1, 1, 2, 'sold_out', '{2}', 1, '2025-01-01 12:00:56.634523+00');
INSERT INTO public.rejected_range VALUES (11, 0, 1, 1, 2, 'sold_out', '{32767,2}', 6, '2025-01-01 12:01:07.318467+00');
INSERT INTO public.rejected_range VALUES (16, 0, 1, 1, 1, 'sold_out', '{2,2,2,2}', 1, '2025-01-01 12:01:17.050526+00');
INSERT INTO public.rejected_range VALUES (15, 0, 1, 1, 1, 'sold_out', '{32767,2}', 4, '2025-01-01 12:01:17.087771+00');
INSERT INTO public.rejected_range VALUES (16, 0, 1, 1, 1, 'sold_out', '{0,0,2,2}', 5, '2025-01-01 12:01:20.113135+00');
INSERT INTO public.reservation VALUES (2, 1099511627777, '2eadada4-63cd-eba6-0a44-2f6d1406a580', '28a22329-58e0-6eeb-cb3f-b2f0cfd1060a', NULL, 1735732811519, 'sold', NULL, 0, 3, 0, 3000, '2025-01-01 12:00:11.591421+00', NULL, '2025-01-01 13:00:27.442421+00', false, false, false, 'pi_48Qh0rQ8v2Gq4prkiZTP4mWQ', NULL, NULL, 'EQEEAwRlYXN0BnN1bW1lcgAAAQAAAAABAZQhvNb_Lq2tpGPN66YKRC9tFAalgAAIc6ufz5ArTEhYlhy8-QsQ', NULL, 2, '2025-01-01 12:00:12.551577+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.reservation VALUES (1, 1099511627777, '54b4814b-96af-734b-f12c-2150423b88f4', '16ca7a20-5819-4d4e-ab54-05035e4a1c0b', NULL, 1735732819910, 'sold', NULL, 0, 2, 0, 2000, '2025-01-01 12:00:19.938891+00', NULL, '2025-01-01 13:02:16.340891+00', false, false, false, 'pi_JIUp6p26cDK3i9ldeMwjBmln', NULL, NULL, 'EQEEAgRlYXN0BnNwcmluZwAAAQAAAAABAZQhvPfGVLSBS5avc0vxLCFQQjuI9ADnrqJSD1QIniT93M2m8yOc', NULL, 2, '2025-01-01 12:00:21.043626+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.reservation VALUES (1, 1099511627778, 'b5d2d3bf-5fa6-d490-bbf2-5380bd3300e0', 'd285494a-0b3f-43eb-b6b4-9ce9bff33cad', NULL, 1735732824389, 'sold', NULL, 0, 2, 0, 2000, '2025-01-01 12:00:24.434489+00', NULL, '2025-01-01 13:00:31.026489+00', false, false, false, 'pi_IrpvGZMYsyIMPsCPfSctFjWg', NULL, NULL, 'EQEEAgRlYXN0BnNwcmluZwAAAQAAAAACAZQhvQlFtdLTv1-m1JC78lOAvTMA4AAQ8ua8zX1j4wpqB569vwVi', NULL, 4, '2025-01-01 12:00:24.967384+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.reservation VALUES (1, 1099511627779, 'eb2917e4-8f4b-0556-6324-0795ae63ef04', '3f84c658-1c1f-449a-ad72-36179623e216', NULL, 1735732826075, 'refunded', NULL, 0, 2, 2, 2000, '2025-01-01 12:00:26.121072+00', NULL, '2025-01-01 13:02:28.864072+00', false, false, false, 'pi_BojDXleTfhpzR1ZqAaQ0VuQ6', NULL, NULL, 'EQEEAgRlYXN0BnNwcmluZwAAAQAAAAADAZQhvQ_b6ykX5I9LBVZjJAeVrmPvBAB0_I9OsL8r_OFYIRkYVQAj', NULL, 6, '2025-01-01 12:00:27.758039+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.reservation VALUES (7, 1099511627777, 'f3973455-f636-043d-6129-e7ed34e38644', '183c9dc2-bf2c-4b94-9b5c-5881a892b8cd', NULL, 1735732829616, 'sold', NULL, 0, 2, 0, 11800, '2025-01-01 12:00:29.626503+00', NULL, '2025-01-01 13:03:04.948503+00', false, false, false, 'pi_v7gLssSTbant5FCnQO8AAlCN', NULL, NULL, 'EQEEAgRlYXN0BHBsYXkAAAEAAAAAAQGUIb0dsPOXNFX2NgQ9YSnn7TTjhkQAAbTAXbsOD2CSWBbN5EtATQ', NULL, 2, '2025-01-01 12:00:30.767538+00', '[{"fee": 250, "amount": 5900, "vat_rate": 19}, {"fee": 250, "amount": 5900, "vat_rate": 19}]', NULL, NULL, NULL, NULL, 4, NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.reservation VALUES (6, 1099511627777, '81a2852a-9034-5835-6905-9dddae6b0a56', '55dedfa6-5d77-4c50-ba4f-5844cf4119e7', NULL, 1735732827939, 'sold', NULL, 0, 2, 0, 2000, '2025-01-01 12:00:48.325235+00', NULL, '2025-01-01 12:11:12.340235+00', false, false, false, 'pi_2U3R2wR1nTnRWvY0LMcR1exR', NULL, NULL, 'EQEEAgRlYXN0BGdhbGEAAAEAAAAAAQGUIb0XI4GihSqQNFg1aQWd3a5rClYAkl1IO2lcgOH7v6n2wS6k5g', NULL, 6, '2025-01-01 12:00:49.559443+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.reservation VALUES (10, 1099511627777, '8d16bfd9-269f-8325-9a63-b8facc7e4da8', 'fee06adb-28af-4de0-bdcd-06d3aab1ad2f', NULL, 1735732856601, 'refunded', NULL, 0, 2, 2, 2000, '2025-01-01 12:00:56.701829+00', NULL, '2025-01-01 13:03:56.627829+00', false, false, false, 'pi_wq24H0h6XXOYhvNEvOjBBfsS', NULL, NULL, 'EQEEAgRlYXN0B3JldW5pb24AAAEAAAAAAQGUIb2HGY0Wv9kmn4MlmmO4-sx-TagAqdRmosSdeuxCuGPPa_twMg', NULL, 3, '2025-01-01 12:00:59.021886+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.reservation VALUES (10, 1099511627778, '359604a5-286c-c517-d10b-526b9e8ec70c', 'b8794931-f3bf-4890-b269-5cc695490f2e', NULL, 1735732860050, 'held', NULL, 0, 2, 0, 2000, '2025-01-01 12:01:00.0834+00', NULL, '2025-01-01 14:01:00.816701+00', false, true, false, NULL, NULL, NULL, 'EQEEAgRlYXN0B3JldW5pb24AAAEAAAAAAgGUIb2UkjWWBKUobMUX0QtSa56OxwwAp3EF9GNBrcq-W0oh9UTmjg', NULL, 6, '2025-01-01 12:01:00.816701+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.reservation VALUES (11, 1099511627777, '7da4fe55-20fd-6716-eca2-cbf07d2255a2', '6a559268-c50f-4c4a-8d4f-d36968ab4d22', '7b45d5d8-5915-ab63-6f64-657300000001', 1735732863136, 'sold', NULL, 0, 2, 0, 2000, '2025-01-01 12:01:03.244344+00', NULL, '2025-01-01 13:01:05.884344+00', false, false, false, 'pi_1yMYx9txBuzE6SHqv4aZmx0d', NULL, NULL, 'EQEGAgRlYXN0BGNsdWIAAAEAAAAAAQGUIb2goH2k_lUg_WcW7KLL8H0iVaIAe0XV2FkVq2NvZGVzAAAAAYhfHMQZjmC7hrgRmDqtaSo', NULL, 2, '2025-01-01 12:01:03.812412+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.reservation VALUES (11, 1099511627778, '9310e8cc-5645-b9ec-297d-344a51e61170', 'd930974c-71f6-4524-85da-2327f7408f04', NULL, 1735732864917, 'sold', NULL, 0, 2, 0, 2000, '2025-01-01 12:01:04.96225+00', NULL, '2025-01-01 13:01:38.08325+00', false, false, false, 'pi_fZiVpdxLyN6W2PZ6Y65pZU5A', NULL, NULL, 'EQEEAgRlYXN0BGNsdWIAAAEAAAAAAgGUIb2nlZMQ6MxWRbnsKX00SlHmEXBAdugC0_ea6cf4Lv4xLSU-ZA', NULL, 4, '2025-01-01 12:01:06.039774+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, '{0,1}');
INSERT INTO public.reservation VALUES (13, 1099511627777, '796b7d72-7cd9-1464-023d-b29afb864088', '920ac117-9d6b-4f1f-8399-46547c19c2b1', NULL, 1735732867965, 'sold', NULL, 0, 2, 0, 11800, '2025-01-01 12:01:08.037413+00', NULL, '2025-01-01 13:01:57.057413+00', false, false, false, 'pi_w0pqrp7vi0NJzieaN7bxjbB3', NULL, NULL, 'EQEEAgRlYXN0BW9wZXJhAAABAAAAAAEBlCG9s315a31yfNkUZAI9spr7hkCIAJ2sE9-_WF3Ag08Bs9xa-9Y', NULL, 4, '2025-01-01 12:01:09.173717+00', '[{"amount": 5900, "vat_rate": 19}, {"amount": 5900, "vat_rate": 19}]', NULL, NULL, NULL, NULL, 70, NULL, 1, 1, NULL, NULL, NULL);
INSERT INTO public.reservation VALUES (15, 1099511627777, '64f8f243-9ad9-6868-ec4c-6435e1fbc7b0', '921e35dd-8a8c-4f1b-bad7-b3f7a3b5b94a', NULL, 1735732873983, 'sold', NULL, 64, 2, 0, 30000, '2025-01-01 12:01:14.016141+00', NULL, '2025-01-01 13:02:32.298141+00', false, false, false, 'pi_SUFCmc6N4kpnTrXchA1VA599', NULL, NULL, 'EQEEAgRlYXN0Bm1lYWRvdwAAAQAAAAABAZQhvcr_ZPjyQ5rZaGjsTGQ14fvHsEBugqyBTlv9RLMSCVCwt6j6', NULL, 2, '2025-01-01 12:01:15.111698+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, '{0,1}');
INSERT INTO public.reservation VALUES (16, 1099511627777, 'dddbd461-bc7f-25a2-b540-63207e16e0ee', 'f9bcba94-c8a6-4764-9da3-89f6c0e6c8c0', NULL, 1735732877025, 'sold', NULL, 128, 2, 0, 4800, '2025-01-01 12:01:17.493644+00', NULL, '2025-01-01 13:03:13.360644+00', false, false, false, 'pi_DYtAoq3oqKYsnMhXZSok7vOS', NULL, NULL, 'EQEIAgRlYXN0B2V4cHJlc3MAAAEAAAAAAQGUIb3W4d3b1GG8fyWitUBjIH4W4O6BgLrbqFc7f7fKbFVS49v-KiI', NULL, 3, '2025-01-01 12:01:18.179566+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, '{0,1}');
INSERT INTO public.reservation VALUES (1, 1099511627780, 'cf90b9e2-1aed-450d-81c6-5f8261156d9c', 'fd1d8ad2-a548-44c2-9841-acfa0125c1bf', NULL, 1735732879933, 'held', NULL, 0, 2, 0, 2000, '2025-01-01 12:01:19.965926+00', NULL, '2025-01-01 13:03:40.332926+00', false, false, false, 'pi_UF7cTPz1JFd33EdRMjSK3huZ', NULL, NULL, 'EQEEAgRlYXN0BnNwcmluZwAAAQAAAAAEAZQhveI9z5C54hrtRQ2Bxl-CYRVtnAB6QuMYv0fX5k57Q2717h9H', NULL, 9, '2025-01-01 12:01:19.965926+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.revenue VALUES (2, '2025-01-01', 'A', 'full', '', 'EUR', 1, 3, 0, 3000, 0, 0, 0, 0, 0, 0, 3000);
INSERT INTO public.revenue VALUES (3, '2025-01-01', 'A', 'full', '', 'EUR', 1, 2, 0, 2000, 0, 0, 0, 0, 0, 0, 2000);
INSERT INTO public.revenue VALUES (1, '2025-01-01', 'A', 'full', '', 'EUR', 3, 6, 2, 6000, 2000, 0, 0, 0, 0, 0, 4000);
INSERT INTO public.revenue VALUES (7, '2025-01-01', 'A', 'full', '', 'EUR', 1, 2, 0, 11800, 0, 1884, 0, 500, 0, 0, 11800);
INSERT INTO public.revenue VALUES (6, '2025-01-01', 'A', 'full', '', 'EUR', 1, 2, 0, 2000, 0, 0, 0, 0, 0, 0, 2000);
INSERT INTO public.revenue VALUES (10, '2025-01-01', 'A', 'full', '', 'EUR', 1, 2, 2, 2000, 2000, 0, 0, 0, 0, 0, 0);
INSERT INTO public.revenue VALUES (11, '2025-01-01', 'A', 'full', 'series:fans', 'EUR', 1, 2, 0, 2000, 0, 0, 0, 0, 0, 0, 2000);
INSERT INTO public.revenue VALUES (11, '2025-01-01', 'A', 'full', 'radio', 'EUR', 1, 2, 0, 2000, 0, 0, 0, 0, 0, 0, 2000);
INSERT INTO public.revenue VALUES (13, '2025-01-01', 'A', 'full', '', 'EUR', 1, 2, 0, 11800, 0, 1884, 0, 0, 0, 0, 11800);
INSERT INTO public.revenue VALUES (15, '2025-01-01', 'weekend', 'full', '', 'EUR', 1, 2, 0, 30000, 0, 0, 0, 0, 0, 0, 30000);
INSERT INTO public.revenue VALUES (16, '2025-01-01', 'cabin-1-3', 'full', '', 'EUR', 1, 2, 0, 4800, 0, 0, 0, 0, 0, 0, 4800);
INSERT INTO public.reversal VALUES ('pi_BojDXleTfhpzR1ZqAaQ0VuQ6', 're_9fHFnKA4XKOd6CYIE8Jkb6kL', 1, 2000, 'succeeded', '019421bd-166f-764a-bc54-959840dbd082', NULL, '2025-01-01 12:00:29.317424+00', '2025-01-01 12:00:29.31978+00');
INSERT INTO public.reversal VALUES ('pi_wq24H0h6XXOYhvNEvOjBBfsS', 're_2NkZzNEi1PwHQbyRyFi1geh7', 10, 2000, 'succeeded', '019421bd-9094-718b-87c1-be535a06729e', NULL, '2025-01-01 12:00:59.368012+00', '2025-01-01 12:00:59.379963+00');
INSERT INTO public.sales_rollup VALUES (5, 2, 3);
INSERT INTO public.sales_rollup VALUES (10, 1, 3);
INSERT INTO public.sales_rollup VALUES (12, 1, 5);
INSERT INTO public.sales_rollup VALUES (14, 1, 7);
INSERT INTO public.sales_rollup VALUES (19, 7, 3);
INSERT INTO public.sales_rollup VALUES (22, 6, 8);
INSERT INTO public.sales_rollup VALUES (28, 10, 4);
INSERT INTO public.sales_rollup VALUES (35, 11, 3);
INSERT INTO public.sales_rollup VALUES (38, 11, 5);
INSERT INTO public.sales_rollup VALUES (39, 11, 5);
INSERT INTO public.sales_rollup VALUES (45, 13, 5);
INSERT INTO public.sales_rollup VALUES (50, 15, 3);
INSERT INTO public.sales_rollup VALUES (51, 15, 3);
INSERT INTO public.sales_rollup VALUES (56, 16, 4);
INSERT INTO public.sales_rollup VALUES (57, 16, 4);
INSERT INTO public.seat_map VALUES ('d1297469cae50efc6b46c215af2ff321411bc7e6e9b41fe46e2b27fba5c2cc6c', '{"version":2,"blocks":[{"section":"Stalls","row":"1","seats":[1,1,10],"x":[0,8,8,8,8,8,8,8,8,8],"y":[0,0,0,0,0,0,0,0,0,0]},{"section":"Stalls","row":"2","seats":[1,1,10],"x":[0,8,8,8,8,8,8,8,8,8],"y":[8,0,0,0,0,0,0,0,0,0]},{"section":"Stalls","row":"3","seats":[1,1,10],"x":[0,8,8,8,8,8,8,8,8,8],"y":[16,0,0,0,0,0,0,0,0,0]},{"section":"Stalls","row":"4","seats":[1,1,10],"x":[0,8,8,8,8,8,8,8,8,8],"y":[24,0,0,0,0,0,0,0,0,0]},{"section":"Stalls","row":"5","seats":[1,1,10],"x":[0,8,8,8,8,8,8,8,8,8],"y":[32,0,0,0,0,0,0,0,0,0]},{"section":"Stalls","row":"6","seats":[1,1,10],"x":[0,8,8,8,8,8,8,8,8,8],"y":[40,0,0,0,0,0,0,0,0,0]},{"section":"Stalls","row":"7","seats":[1,1,10],"x":[0,8,8,8,8,8,8,8,8,8],"y":[48,0,0,0,0,0,0,0,0,0]},{"section":"Stalls","row":"8","seats":[1,1,10],"x":[0,8,8,8,8,8,8,8,8,8],"y":[56,0,0,0,0,0,0,0,0,0]},{"section":"Stalls","row":"9","seats":[1,1,10],"x":[0,8,8,8,8,8,8,8,8,8],"y":[64,0,0,0,0,0,0,0,0,0]},{"section":"Stalls","row":"10","seats":[1,1,10],"x":[0,8,8,8,8,8,8,8,8,8],"y":[72,0,0,0,0,0,0,0,0,0]}],"categories":[{"name":"Stalls","seats":"0-9,11-20,22-31,33-42,44-53,55-64,66-75,77-86,88-97,99-108"}],"wheelchair_spaces":[{"space":99,"companions":"100"}],"from_middle":"0-9,11-20,22-31,33-42,44-53,55-64,66-75,77-86,88-97"}', '2025-01-01 12:00:28.131924+00');
INSERT INTO public.ticket VALUES ('019421bc-db08-77b3-920d-63ab6ab1757a', 2, 1099511627777, 1, 0, '2eadada4-63cd-eba6-0a44-2f6d1406a580', 'valid', '2025-01-01 12:00:12.551577+00', NULL, NULL, 793, NULL, NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.ticket VALUES ('019421bc-db08-77b3-920d-63ac76f0d056', 2, 1099511627777, 2, 0, '2eadada4-63cd-eba6-0a44-2f6d1406a580', 'valid', '2025-01-01 12:00:12.551577+00', NULL, NULL, 793, NULL, NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.ticket VALUES ('019421bc-db08-77b3-920d-63ad86a77880', 2, 1099511627777, 3, 0, '2eadada4-63cd-eba6-0a44-2f6d1406a580', 'valid', '2025-01-01 12:00:12.551577+00', NULL, NULL, 793, NULL, NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.ticket VALUES ('019421bc-fc35-755a-9071-99744adb4186', 1, 1099511627777, 1, 0, '54b4814b-96af-734b-f12c-2150423b88f4', 'valid', '2025-01-01 12:00:21.043626+00', NULL, NULL, 866, NULL, NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.ticket VALUES ('019421bc-fc35-755a-9071-997525a3a3b2', 1, 1099511627777, 2, 0, '54b4814b-96af-734b-f12c-2150423b88f4', 'valid', '2025-01-01 12:00:21.043626+00', NULL, NULL, 866, NULL, NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.ticket VALUES ('019421bd-0b88-73cc-9bfb-6d9d87561a64', 1, 1099511627778, 2, 0, 'b5d2d3bf-5fa6-d490-bbf2-5380bd3300e0', 'valid', '2025-01-01 12:00:24.967384+00', NULL, NULL, 887, NULL, NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.ticket VALUES ('019421bd-0b88-73cc-9bfb-6d9ccc5b205c', 1, 1099511627778, 1, 0, 'b5d2d3bf-5fa6-d490-bbf2-5380bd3300e0', 'used', '2025-01-01 12:00:24.967384+00', '2025-01-01 12:00:26.070287+00', NULL, 898, NULL, NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.ticket VALUES ('019421bd-121c-7273-8803-64927e2d6417', 1, 1099511627779, 1, 0, 'eb2917e4-8f4b-0556-6324-0795ae63ef04', 'void', '2025-01-01 12:00:26.651671+00', NULL, '019421bd-166f-764a-bc54-959840dbd082', 919, NULL, NULL, NULL, NULL, NULL, 'buyer', NULL);
INSERT INTO public.ticket VALUES ('019421bd-121c-7273-8803-6493d075ccc9', 1, 1099511627779, 2, 0, 'eb2917e4-8f4b-0556-6324-0795ae63ef04', 'void', '2025-01-01 12:00:26.651671+00', NULL, '019421bd-166f-764a-bc54-959840dbd082', 919, NULL, NULL, NULL, NULL, NULL, 'buyer', NULL);
INSERT INTO public.ticket VALUES ('019421bd-2230-70c4-b744-b27723c08d78', 7, 1099511627777, 1, 0, '34de17a6-58b2-4fd5-b0d5-a3823840da84', 'valid', '2025-01-01 12:00:30.767538+00', NULL, NULL, 988, '76229a13-6b5d-c2cd-0f18-5818a02ccd90', 1, NULL, '2025-01-01 12:00:31.880399+00', 4, NULL, NULL);
INSERT INTO public.ticket VALUES ('019421bd-2230-70c4-b744-b278690c8371', 7, 1099511627777, 2, 0, 'f3973455-f636-043d-6129-e7ed34e38644', 'valid', '2025-01-01 12:00:30.767538+00', NULL, NULL, 989, NULL, NULL, 'c41032ba-13cb-5718-e7a4-bc57acdc81e1', NULL, 5, NULL, NULL);
INSERT INTO public.ticket VALUES ('019421bd-6b9c-7329-95cb-0119daacf127', 6, 1099511627777, 1, 0, '81a2852a-9034-5835-6905-9dddae6b0a56', 'valid', '2025-01-01 12:00:49.559443+00', NULL, NULL, 1029, NULL, NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.ticket VALUES ('019421bd-6b9c-7329-95cb-011a357b2ef7', 6, 1099511627777, 2, 0, '81a2852a-9034-5835-6905-9dddae6b0a56', 'valid', '2025-01-01 12:00:49.559443+00', NULL, NULL, 1029, NULL, NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.ticket VALUES ('019421bd-896b-718a-a7a5-85d2e4666e02', 10, 1099511627777, 1, 0, '8d16bfd9-269f-8325-9a63-b8facc7e4da8', 'void', '2025-01-01 12:00:57.188267+00', NULL, '019421bd-9094-718b-87c1-be535a06729e', 1093, NULL, NULL, NULL, NULL, NULL, 'buyer', NULL);
INSERT INTO public.ticket VALUES ('019421bd-896b-718a-a7a5-85d39ad67e38', 10, 1099511627777, 2, 0, '8d16bfd9-269f-8325-9a63-b8facc7e4da8', 'void', '2025-01-01 12:00:57.188267+00', NULL, '019421bd-9094-718b-87c1-be535a06729e', 1093, NULL, NULL, NULL, NULL, NULL, 'buyer', NULL);
INSERT INTO public.ticket VALUES ('019421bd-a347-759f-8e8c-f6c37f1929d8', 11, 1099511627777, 1, 0, '7b45d5d8-5915-ab63-6f64-657300000001', 'valid', '2025-01-01 12:01:03.812412+00', NULL, NULL, 1143, NULL, NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.ticket VALUES ('019421bd-a347-759f-8e8c-f6c471b54091', 11, 1099511627777, 2, 0, '7b45d5d8-5915-ab63-6f64-657300000001', 'valid', '2025-01-01 12:01:03.812412+00', NULL, NULL, 1143, NULL, NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.ticket VALUES ('019421bd-abfb-7581-80a9-6a945ac653ef', 11, 1099511627778, 1, 0, '9310e8cc-5645-b9ec-297d-344a51e61170', 'valid', '2025-01-01 12:01:06.039774+00', NULL, NULL, 1161, NULL, NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.ticket VALUES ('019421bd-abfb-7581-80a9-6a9575921ac2', 11, 1099511627778, 2, 0, '9310e8cc-5645-b9ec-297d-344a51e61170', 'valid', '2025-01-01 12:01:06.039774+00', NULL, NULL, 1161, NULL, NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.ticket VALUES ('019421bd-b837-75de-ac0c-3aaa4b6ac914', 13, 1099511627777, 1, 0, '796b7d72-7cd9-1464-023d-b29afb864088', 'valid', '2025-01-01 12:01:09.173717+00', NULL, NULL, 1194, NULL, NULL, NULL, NULL, 70, NULL, NULL);
INSERT INTO public.ticket VALUES ('019421bd-b837-75de-ac0c-3aab262c3af0', 13, 1099511627777, 2, 0, '796b7d72-7cd9-1464-023d-b29afb864088', 'valid', '2025-01-01 12:01:09.173717+00', NULL, NULL, 1194, NULL, NULL, NULL, NULL, 71, NULL, NULL);
INSERT INTO public.ticket VALUES ('019421bd-cf6a-73ea-afc5-2afe7b0436fc', 15, 1099511627777, 2, 64, '64f8f243-9ad9-6868-ec4c-6435e1fbc7b0', 'valid', '2025-01-01 12:01:15.111698+00', NULL, NULL, 1232, NULL, NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.ticket VALUES ('019421bd-cf6a-73ea-afc5-2afd2efa2f3a', 15, 1099511627777, 1, 64, '64f8f243-9ad9-6868-ec4c-6435e1fbc7b0', 'used', '2025-01-01 12:01:15.111698+00', '2025-01-01 12:01:16.220573+00', NULL, 1243, NULL, NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.ticket VALUES ('019421bd-db64-7027-bb5f-423e2910a751', 16, 1099511627777, 1, 128, 'dddbd461-bc7f-25a2-b540-63207e16e0ee', 'valid', '2025-01-01 12:01:18.179566+00', NULL, NULL, 1266, NULL, NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.ticket VALUES ('019421bd-db64-7027-bb5f-423f172c8e1b', 16, 1099511627777, 2, 128, 'dddbd461-bc7f-25a2-b540-63207e16e0ee', 'valid', '2025-01-01 12:01:18.179566+00', NULL, NULL, 1266, NULL, NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.ticket_copy VALUES ('019421bc-daa0-7336-895a-40e62b9d0c4d', 'west', 'summer', 'A', 1099511627777, 1, 1, '06370c3c-0d8b-61a0-14fc-967532e50daf', NULL, 'EQEEAQR3ZXN0BnN1bW1lcgAAAQAAAAABAZQhvNb_BjcMPA2LYaAU_JZ1MuUNrwCJd5L2iRhQOfq-8ss5Tf6V', 'GAGUIbzaoHM2iVpA5iudDE0GNww8DYthoBT8lnUy5Q2vBnN1bW1lcgFBBHdlc3T9KlDvVx7unCDHiMP0dZJhha-AWeb3HmkNnYi9xFII0jP3yANs659fK6ukq4080R14eFu57IegBH8OBL2JsDAG', 1000, 'EUR', 'pi_ZKKAVdqSZh4jjo9Kbk0mLamH', 'valid', '2025-01-01 12:00:12.447+00', NULL, false, NULL, NULL, NULL, NULL, 797, NULL, NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.ticket_copy VALUES ('019421bc-db49-70ac-96a7-742856c16bc5', 'west', 'summer', 'A', 1099511627778, 1, 3, 'b0dd2dab-8357-0332-50f0-3dfedcd4583f', NULL, 'EQEEAwR3ZXN0BnN1bW1lcgAAAQAAAAACAZQhvNcBsN0tq4NXAzJQ8D3-3NRYPwDb1S_-0octRhEhyukf2Ifv', 'GAGUIbzbSXCslqd0KFbBa8Ww3S2rg1cDMlDwPf7c1Fg_BnN1bW1lcgFBBHdlc3Tf_REClrw4usoeO9qhWclo1rY5zi1Qvtzgg8n3TLe2S0BhutP4feoNYb2iWbt1Tp8T-QdPFaHkwM0wBsmd2ioE', 3000, 'EUR', 'pi_4osaum4jn3lQsAbfssB8MMlv', 'valid', '2025-01-01 12:00:12.615+00', NULL, false, NULL, NULL, NULL, NULL, 797, NULL, NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.ticket_copy VALUES ('019421bc-db49-70ac-96a7-7429bcf97d06', 'west', 'summer', 'A', 1099511627778, 2, 3, 'b0dd2dab-8357-0332-50f0-3dfedcd4583f', NULL, 'EQEEAwR3ZXN0BnN1bW1lcgAAAQAAAAACAZQhvNcBsN0tq4NXAzJQ8D3-3NRYPwDb1S_-0octRhEhyukf2Ifv', 'GAGUIbzbSXCslqd0Kbz5fQaw3S2rg1cDMlDwPf7c1Fg_BnN1bW1lcgFBBHdlc3QXNNVwJM-2uTRn_beekLu-vslyl6rrD7tmcen4hwstsvBjErQnrDJAmtmm_SXE3p8xzr_S2L-WqUFBMA-M3lsB', 3000, 'EUR', 'pi_4osaum4jn3lQsAbfssB8MMlv', 'valid', '2025-01-01 12:00:12.615+00', NULL, false, NULL, NULL, NULL, NULL, 797, NULL, NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.ticket_copy VALUES ('019421bc-db49-70ac-96a7-742a44d3d4aa', 'west', 'summer', 'A', 1099511627778, 3, 3, 'b0dd2dab-8357-0332-50f0-3dfedcd4583f', NULL, 'EQEEAwR3ZXN0BnN1bW1lcgAAAQAAAAACAZQhvNcBsN0tq4NXAzJQ8D3-3NRYPwDb1S_-0octRhEhyukf2Ifv', 'GAGUIbzbSXCslqd0KkTT1Kqw3S2rg1cDMlDwPf7c1Fg_BnN1bW1lcgFBBHdlc3QXsAVB3NiemM3qg7x_Xgq4AUq0LKB2_6FQ3S70GCJ1b-CmKmfzL28YJeHkJr82I-zerI-niz2g9afvthU8l1YK', 3000, 'EUR', 'pi_4osaum4jn3lQsAbfssB8MMlv', 'valid', '2025-01-01 12:00:12.615+00', NULL, false, NULL, NULL, NULL, NULL, 797, NULL, NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.ticket_copy VALUES ('019421bc-dc82-732f-85df-e077c03c7563', 'west', 'summer', 'A', 1099511627779, 1, 2, 'a3123f8c-8497-1368-367a-22ed69914ba9', NULL, 'EQEEAgR3ZXN0BnN1bW1lcgAAAQAAAAADAZQhvNgyoxI_jISXE2g2eiLtaZFLqQAbhTaBXkazUp9kMzSKuVwn', 'GAGUIbzcgnMvhd_gd8A8dWOjEj-MhJcTaDZ6Iu1pkUupBnN1bW1lcgFBBHdlc3RTqwbFmr9nUzuFzkiJA-SpIr_VHUsWwbTDZRKbvN8phOp6LqMWmGkXtyiMATxIfDQOYjDkU78aYsrgtJ3FVfUF', 2000, 'EUR', 'pi_DF8ZyeGjddnscDMSl3h0XBYD', 'valid', '2025-01-01 12:00:12.929+00', NULL, false, NULL, NULL, NULL, NULL, 802, NULL, NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.ticket_copy VALUES ('019421bc-dc82-732f-85df-e078144e6874', 'west', 'summer', 'A', 1099511627779, 2, 2, 'a3123f8c-8497-1368-367a-22ed69914ba9', NULL, 'EQEEAgR3ZXN0BnN1bW1lcgAAAQAAAAADAZQhvNgyoxI_jISXE2g2eiLtaZFLqQAbhTaBXkazUp9kMzSKuVwn', 'GAGUIbzcgnMvhd_geBROaHSjEj-MhJcTaDZ6Iu1pkUupBnN1bW1lcgFBBHdlc3QV9PwhWbVYSa2gnOJx_iBUlkh-G-BW80I3laeFR-fQqd-pmiWi9Knur3q41eVEUhfvmyzrem6goT16xaYl228F', 2000, 'EUR', 'pi_DF8ZyeGjddnscDMSl3h0XBYD', 'valid', '2025-01-01 12:00:12.929+00', NULL, false, NULL, NULL, NULL, NULL, 802, NULL, NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.ticket_copy VALUES ('019421bd-04ec-7319-8e15-e9b93972092f', 'west', 'spring', 'A', 1099511627777, 1, 2, '394ed63e-f55d-9bed-743c-1379164356fb', NULL, 'EQEEAgR3ZXN0BnNwcmluZwAAAQAAAAABAZQhvQCFOU7WPvVdm-10PBN5FkNW-wCPZi8biNBtev4KCuV2nDUF', 'GAGUIb0E7HMZjhXpuTlyCS85TtY-9V2b7XQ8E3kWQ1b7BnNwcmluZwFBBHdlc3QlQf_hQ5n_KWgrCzEDi_QTFoqCL444JZ3vXk-6spCduiqMZYu0GuqlUhbP9cp7fV9X37rbIrg9iJKDB1ZomjoP', 2000, 'EUR', 'pi_6pGAaKbK8LNgZeyVbUw2gd3P', 'valid', '2025-01-01 12:00:23.275+00', NULL, false, NULL, NULL, NULL, NULL, 878, NULL, NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.ticket_copy VALUES ('019421bd-04ec-7319-8e15-e9ba53397b57', 'west', 'spring', 'A', 1099511627777, 2, 2, '394ed63e-f55d-9bed-743c-1379164356fb', NULL, 'EQEEAgR3ZXN0BnNwcmluZwAAAQAAAAABAZQhvQCFOU7WPvVdm-10PBN5FkNW-wCPZi8biNBtev4KCuV2nDUF', 'GAGUIb0E7HMZjhXpulM5e1c5TtY-9V2b7XQ8E3kWQ1b7BnNwcmluZwFBBHdlc3QlEQA6e6sUJTtghpRDYcRRaAfzdLxD0Gxz6y1RDfu5GRlY6ddHQZuLuOTWFK1ki2vb08_d81FUz3EU308JitoG', 2000, 'EUR', 'pi_6pGAaKbK8LNgZeyVbUw2gd3P', 'valid', '2025-01-01 12:00:23.275+00', NULL, false, NULL, NULL, NULL, NULL, 878, NULL, NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.ticket_copy VALUES ('019421bd-28dd-7704-a05a-3facf51d613e', 'west', 'play', 'A', 1099511627777, 1, 2, 'ddf33e49-2857-b984-0586-d2af77bcd391', NULL, 'EQEEAgR3ZXN0BHBsYXkAAAEAAAAAAQGUIb0mmd3zPkkoV7mEBYbSr3e805EAPu0scB8Ta-83H_DwykiMvg', 'GAGUIb0o3XcEoFo_rPUdYT7d8z5JKFe5hAWG0q93vNORBHBsYXkBQQR3ZXN04tuG-WuWMWp81Unrow7L7OZZGoBaGbF-2kJnYAPOOJZ5u_f_XXBbgGKLEGe3oOqciRFPljlHQmXlH1-TFCI5BA', 11800, 'EUR', 'pi_71XnfzwJhfLJMEYF7ajKukeM', 'void', '2025-01-01 12:00:32.476+00', NULL, true, '019421bd-2d3a-7564-a6c9-8ee00c1decb3', NULL, NULL, NULL, 997, '{"fee": 250, "amount": 5900, "vat_rate": 19}', NULL, NULL, NULL, NULL, 15, NULL);
INSERT INTO public.ticket_copy VALUES ('019421bd-28dd-7704-a05a-3fad9c8672db', 'west', 'play', 'A', 1099511627777, 2, 2, 'ddf33e49-2857-b984-0586-d2af77bcd391', NULL, 'EQEEAgR3ZXN0BHBsYXkAAAEAAAAAAQGUIb0mmd3zPkkoV7mEBYbSr3e805EAPu0scB8Ta-83H_DwykiMvg', 'GAGUIb0o3XcEoFo_rZyGctvd8z5JKFe5hAWG0q93vNORBHBsYXkBQQR3ZXN0VV6Mu0aeT8BPQNSh-ANjRhZDbts6Gu4AL1_D5q4V-2GWEKU1pl1gBf8ex5OQ38lkETFA-8ZbSOXdHg8o570eCQ', 11800, 'EUR', 'pi_71XnfzwJhfLJMEYF7ajKukeM', 'void', '2025-01-01 12:00:32.476+00', NULL, true, '019421bd-2d3a-7564-a6c9-8ee00c1decb3', NULL, NULL, NULL, 997, '{"fee": 250, "amount": 5900, "vat_rate": 19}', NULL, NULL, NULL, NULL, 16, NULL);
INSERT INTO public.tier VALUES (1, 0, 'A', 'A', 1000, 'EUR', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.tier VALUES (2, 0, 'A', 'A', 1000, 'EUR', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.tier VALUES (4, 0, 'A', 'Stalls', 5900, 'EUR', 250, '[{"fee": 100, "name": "child", "proof": "Proof of age", "title": "Child", "amount": 2500, "needs_code": true, "needs_full_price": true}]', NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.tier VALUES (4, 1, 'B', 'B', 0, 'EUR', NULL, NULL, true, NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.tier VALUES (5, 0, 'A', 'A', 1000, 'EUR', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.tier VALUES (6, 0, 'A', 'A', 1000, 'EUR', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.tier VALUES (7, 0, 'A', 'A', 5900, 'EUR', 250, NULL, NULL, '0-9,11-20,22-31,33-42,44-53,55-64,66-75,77-86,88-97,101-108', NULL, NULL, NULL, NULL);
INSERT INTO public.tier VALUES (7, 1, 'S', 'S', 2500, 'EUR', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.tier VALUES (9, 0, 'A', 'A', 0, 'EUR', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.tier VALUES (10, 0, 'A', 'A', 1000, 'EUR', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.tier VALUES (11, 0, 'A', 'A', 1000, 'EUR', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.tier VALUES (11, 1, 'code-limit.1', 'code-limit.1', 0, 'EUR', NULL, NULL, true, NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.tier VALUES (11, 64, 'code-limit.1-0', 'A', 1000, 'EUR', NULL, NULL, true, NULL, NULL, '{0,1}', NULL, NULL);
INSERT INTO public.tier VALUES (13, 0, 'A', 'A', 5900, 'EUR', NULL, NULL, NULL, '0-9,11-20,22-31,33-42,44-53,55-64,66-75,77-86,88-97,101-108', NULL, NULL, NULL, NULL);
INSERT INTO public.tier VALUES (15, 0, 'fri', 'fri', 8000, 'EUR', NULL, NULL, NULL, NULL, NULL, NULL, '2025-01-01 11:00:00+00', '2025-01-01 23:00:00+00');
INSERT INTO public.tier VALUES (15, 1, 'sat', 'sat', 9000, 'EUR', NULL, NULL, NULL, NULL, NULL, NULL, '2025-01-02 11:00:00+00', '2025-01-02 23:00:00+00');
INSERT INTO public.tier VALUES (15, 64, 'weekend', 'weekend', 15000, 'EUR', NULL, NULL, NULL, NULL, NULL, '{0,1}', NULL, NULL);
INSERT INTO public.tier VALUES (16, 0, 'cabin-1-2', 'Berlin – Halle, cabin', 1200, 'EUR', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.tier VALUES (16, 1, 'cabin-2-3', 'Halle – Erfurt, cabin', 1200, 'EUR', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.tier VALUES (16, 2, 'cabin-3-4', 'Erfurt – Bamberg, cabin', 1200, 'EUR', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.tier VALUES (16, 3, 'cabin-4-5', 'Bamberg – München, cabin', 1200, 'EUR', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.tier VALUES (16, 128, 'cabin-1-3', 'Berlin – Erfurt, cabin', 2400, 'EUR', NULL, NULL, NULL, NULL, NULL, '{0,1}', NULL, NULL);
INSERT INTO public.tier VALUES (16, 129, 'cabin-1-4', 'Berlin – Bamberg, cabin', 3600, 'EUR', NULL, NULL, NULL, NULL, NULL, '{0,1,2}', NULL, NULL);
INSERT INTO public.tier VALUES (16, 130, 'cabin-1-5', 'Berlin – München, cabin', 4800, 'EUR', NULL, NULL, NULL, NULL, NULL, '{0,1,2,3}', NULL, NULL);
INSERT INTO public.tier VALUES (16, 131, 'cabin-2-4', 'Halle – Bamberg, cabin', 2400, 'EUR', NULL, NULL, NULL, NULL, NULL, '{1,2}', NULL, NULL);
INSERT INTO public.tier VALUES (16, 132, 'cabin-2-5', 'Halle – München, cabin', 3600, 'EUR', NULL, NULL, NULL, NULL, NULL, '{1,2,3}', NULL, NULL);
INSERT INTO public.tier VALUES (16, 133, 'cabin-3-5', 'Erfurt – München, cabin', 2000, 'EUR', NULL, NULL, NULL, NULL, NULL, '{2,3}', NULL, NULL);
INSERT INTO public.tier VALUES (17, 0, 'A', 'A', 1000, 'EUR', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.webhook_event VALUES ('evt_XLEcTO8wKHUjG68ckqxz0eSA', 'succeeded', '{"kind": "succeeded", "event": "evt_XLEcTO8wKHUjG68ckqxz0eSA", "amount": 3000, "intent": "pi_48Qh0rQ8v2Gq4prkiZTP4mWQ", "attached": {"entry": 1099511627777, "region": "east", "concert": "summer", "checkout": false, "held_at_s": 1735732811, "installation": "7ee81662f1e6ef703b8fe7ce7fcada08"}, "currency": "EUR", "created_s": 1735732812}', '2025-01-01 12:00:12.541961+00', '2025-01-01 12:00:12.551577+00', 1, '2025-01-01 12:00:17.543287+00');
INSERT INTO public.webhook_event VALUES ('evt_tb0FSu99fkBXN13VHfN3qtLy', 'succeeded', '{"kind": "succeeded", "event": "evt_tb0FSu99fkBXN13VHfN3qtLy", "amount": 2000, "intent": "pi_JIUp6p26cDK3i9ldeMwjBmln", "attached": {"entry": 1099511627777, "region": "east", "concert": "spring", "checkout": false, "held_at_s": 1735732819, "installation": "7ee81662f1e6ef703b8fe7ce7fcada08"}, "currency": "EUR", "created_s": 1735732821}', '2025-01-01 12:00:21.036228+00', '2025-01-01 12:00:21.043626+00', 1, '2025-01-01 12:00:26.039882+00');
INSERT INTO public.webhook_event VALUES ('evt_1nlVqIUegIHe2902UJgkdu0v', 'succeeded', '{"kind": "succeeded", "event": "evt_1nlVqIUegIHe2902UJgkdu0v", "amount": 2000, "intent": "pi_IrpvGZMYsyIMPsCPfSctFjWg", "attached": {"entry": 1099511627778, "region": "east", "concert": "spring", "checkout": false, "held_at_s": 1735732824, "installation": "7ee81662f1e6ef703b8fe7ce7fcada08"}, "currency": "EUR", "created_s": 1735732824}', '2025-01-01 12:00:24.960769+00', '2025-01-01 12:00:24.967384+00', 1, '2025-01-01 12:00:29.964355+00');
INSERT INTO public.webhook_event VALUES ('evt_wKqBUCVFUB7b9QJTFMh52zzM', 'succeeded', '{"kind": "succeeded", "event": "evt_wKqBUCVFUB7b9QJTFMh52zzM", "amount": 2000, "intent": "pi_BojDXleTfhpzR1ZqAaQ0VuQ6", "attached": {"entry": 1099511627779, "region": "east", "concert": "spring", "checkout": false, "held_at_s": 1735732826, "installation": "7ee81662f1e6ef703b8fe7ce7fcada08"}, "currency": "EUR", "created_s": 1735732826}', '2025-01-01 12:00:26.647803+00', '2025-01-01 12:00:26.651671+00', 1, '2025-01-01 12:00:31.648755+00');
INSERT INTO public.webhook_event VALUES ('evt_muZAJG9UqmMzk3v7s0sszeZk', 'refunded', '{"kind": "refunded", "event": "evt_muZAJG9UqmMzk3v7s0sszeZk", "amount": 2000, "intent": "pi_BojDXleTfhpzR1ZqAaQ0VuQ6", "attached": {"entry": 1099511627779, "region": "east", "concert": "spring", "checkout": false, "held_at_s": 1735732826, "installation": "7ee81662f1e6ef703b8fe7ce7fcada08"}, "currency": "EUR", "created_s": 1735732829}', '2025-01-01 12:00:29.323389+00', '2025-01-01 12:00:29.332916+00', 1, '2025-01-01 12:00:34.324736+00');
INSERT INTO public.webhook_event VALUES ('evt_sR0nnBvqhwTi9oznUyt9XTCq', 'succeeded', '{"kind": "succeeded", "event": "evt_sR0nnBvqhwTi9oznUyt9XTCq", "amount": 11800, "intent": "pi_v7gLssSTbant5FCnQO8AAlCN", "attached": {"entry": 1099511627777, "region": "east", "concert": "play", "checkout": false, "held_at_s": 1735732829, "installation": "7ee81662f1e6ef703b8fe7ce7fcada08"}, "currency": "EUR", "created_s": 1735732830}', '2025-01-01 12:00:30.754354+00', '2025-01-01 12:00:30.767538+00', 1, '2025-01-01 12:00:35.756197+00');
INSERT INTO public.webhook_event VALUES ('evt_7PZT4EgMucsX2MPs4hG2ftVU', 'succeeded', '{"kind": "succeeded", "event": "evt_7PZT4EgMucsX2MPs4hG2ftVU", "amount": 2000, "intent": "pi_2U3R2wR1nTnRWvY0LMcR1exR", "attached": {"entry": 1099511627777, "region": "east", "concert": "gala", "checkout": false, "held_at_s": 1735732848, "installation": "7ee81662f1e6ef703b8fe7ce7fcada08"}, "currency": "EUR", "created_s": 1735732849}', '2025-01-01 12:00:49.550585+00', '2025-01-01 12:00:49.559443+00', 1, '2025-01-01 12:00:54.556094+00');
INSERT INTO public.webhook_event VALUES ('evt_0tKKYe14X3jxJkF8jKafn6iQ', 'succeeded', '{"kind": "succeeded", "event": "evt_0tKKYe14X3jxJkF8jKafn6iQ", "amount": 2000, "intent": "pi_wq24H0h6XXOYhvNEvOjBBfsS", "attached": {"entry": 1099511627777, "region": "east", "concert": "reunion", "checkout": false, "held_at_s": 1735732856, "installation": "7ee81662f1e6ef703b8fe7ce7fcada08"}, "currency": "EUR", "created_s": 1735732857}', '2025-01-01 12:00:57.179708+00', '2025-01-01 12:00:57.188267+00', 1, '2025-01-01 12:01:02.183957+00');
INSERT INTO public.webhook_event VALUES ('evt_AYwbCcks22TmwENFnukaLwol', 'refunded', '{"kind": "refunded", "event": "evt_AYwbCcks22TmwENFnukaLwol", "amount": 2000, "intent": "pi_wq24H0h6XXOYhvNEvOjBBfsS", "attached": {"entry": 1099511627777, "region": "east", "concert": "reunion", "checkout": false, "held_at_s": 1735732856, "installation": "7ee81662f1e6ef703b8fe7ce7fcada08"}, "currency": "EUR", "created_s": 1735732859}', '2025-01-01 12:00:59.379383+00', '2025-01-01 12:00:59.417256+00', 1, '2025-01-01 12:01:04.39112+00');
INSERT INTO public.webhook_event VALUES ('evt_9scFjnY0EnlJZnhMmlyNCh3e', 'succeeded', '{"kind": "succeeded", "event": "evt_9scFjnY0EnlJZnhMmlyNCh3e", "amount": 2000, "intent": "pi_1yMYx9txBuzE6SHqv4aZmx0d", "attached": {"entry": 1099511627777, "region": "east", "concert": "club", "checkout": false, "held_at_s": 1735732863, "installation": "7ee81662f1e6ef703b8fe7ce7fcada08"}, "currency": "EUR", "created_s": 1735732863}', '2025-01-01 12:01:03.805247+00', '2025-01-01 12:01:03.812412+00', 1, '2025-01-01 12:01:08.806183+00');
INSERT INTO public.webhook_event VALUES ('evt_IXSra4HAozNDV3okoAiaXUMk', 'succeeded', '{"kind": "succeeded", "event": "evt_IXSra4HAozNDV3okoAiaXUMk", "amount": 2000, "intent": "pi_fZiVpdxLyN6W2PZ6Y65pZU5A", "attached": {"entry": 1099511627778, "region": "east", "concert": "club", "checkout": false, "held_at_s": 1735732864, "installation": "7ee81662f1e6ef703b8fe7ce7fcada08"}, "currency": "EUR", "created_s": 1735732866}', '2025-01-01 12:01:06.037019+00', '2025-01-01 12:01:06.039774+00', 1, '2025-01-01 12:01:11.038652+00');
INSERT INTO public.webhook_event VALUES ('evt_4UvNA9hlEtIe6DWkjMfgZwjD', 'succeeded', '{"kind": "succeeded", "event": "evt_4UvNA9hlEtIe6DWkjMfgZwjD", "amount": 11800, "intent": "pi_w0pqrp7vi0NJzieaN7bxjbB3", "attached": {"entry": 1099511627777, "region": "east", "concert": "opera", "checkout": false, "held_at_s": 1735732868, "installation": "7ee81662f1e6ef703b8fe7ce7fcada08"}, "currency": "EUR", "created_s": 1735732869}', '2025-01-01 12:01:09.172288+00', '2025-01-01 12:01:09.173717+00', 1, '2025-01-01 12:01:14.173026+00');
INSERT INTO public.webhook_event VALUES ('evt_oo3cjJ6uyJaZakASOFhobqg5', 'succeeded', '{"kind": "succeeded", "event": "evt_oo3cjJ6uyJaZakASOFhobqg5", "amount": 30000, "intent": "pi_SUFCmc6N4kpnTrXchA1VA599", "attached": {"entry": 1099511627777, "region": "east", "concert": "meadow", "checkout": false, "held_at_s": 1735732874, "installation": "7ee81662f1e6ef703b8fe7ce7fcada08"}, "currency": "EUR", "created_s": 1735732875}', '2025-01-01 12:01:15.106197+00', '2025-01-01 12:01:15.111698+00', 1, '2025-01-01 12:01:20.107013+00');
INSERT INTO public.webhook_event VALUES ('evt_oVeGjwgMwYrfMizM2OBWLzZR', 'succeeded', '{"kind": "succeeded", "event": "evt_oVeGjwgMwYrfMizM2OBWLzZR", "amount": 4800, "intent": "pi_DYtAoq3oqKYsnMhXZSok7vOS", "attached": {"entry": 1099511627777, "region": "east", "concert": "express", "checkout": false, "held_at_s": 1735732877, "installation": "7ee81662f1e6ef703b8fe7ce7fcada08"}, "currency": "EUR", "created_s": 1735732878}', '2025-01-01 12:01:18.172045+00', '2025-01-01 12:01:18.179566+00', 1, '2025-01-01 12:01:23.175658+00');
SELECT pg_catalog.setval('public.concert_concert_id_seq', 18, true);
SELECT pg_catalog.setval('public.invoice_due_due_id_seq', 2, true);
SELECT pg_catalog.setval('public.ledger_ledger_id_seq', 58, true);
SELECT pg_catalog.setval('public.message_message_id_seq', 1, true);
SELECT pg_catalog.setval('public.operator_action_action_id_seq', 43, true);
SELECT pg_catalog.setval('public.outbox_outbox_id_seq', 15, true);
SELECT pg_catalog.setval('public.revocation_revocation_id_seq', 1, false);
SELECT pg_catalog.setval('public.summary_due_due_id_seq', 23, true);
ALTER TABLE ONLY public.archived_payment
    ADD CONSTRAINT archived_payment_pkey PRIMARY KEY (intent);
ALTER TABLE ONLY public.billing_address
    ADD CONSTRAINT billing_address_pkey PRIMARY KEY (concert_id, entry);
ALTER TABLE ONLY public.buyer_question
    ADD CONSTRAINT buyer_question_pkey PRIMARY KEY (concert, buyer, region);
ALTER TABLE ONLY public.card_charge
    ADD CONSTRAINT card_charge_pkey PRIMARY KEY (concert_id, entry);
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
ALTER TABLE ONLY public.outbox
    ADD CONSTRAINT outbox_pkey PRIMARY KEY (outbox_id);
ALTER TABLE ONLY public.owner_contact
    ADD CONSTRAINT owner_contact_pkey PRIMARY KEY (ticket_id, transfers);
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
ALTER TABLE ONLY public.staff_demand
    ADD CONSTRAINT staff_demand_pkey PRIMARY KEY (concert_id, request_id);
ALTER TABLE ONLY public.summary_due
    ADD CONSTRAINT summary_due_pkey PRIMARY KEY (concert_id, due_id);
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
ALTER TABLE ONLY public.waitlist
    ADD CONSTRAINT waitlist_pkey PRIMARY KEY (concert_id, entry, tier);
ALTER TABLE ONLY public.webhook_event
    ADD CONSTRAINT webhook_event_pkey PRIMARY KEY (event_id);
CREATE INDEX archived_payment_age ON public.archived_payment USING btree (archived_at);
CREATE INDEX billing_address_user ON public.billing_address USING btree (user_hash);
CREATE INDEX card_charge_due ON public.card_charge USING btree (try_after) WHERE (state = 'waiting'::text);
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
CREATE INDEX notification_due ON public.notification USING btree (channel, try_after) WHERE (state = 'waiting'::text);
CREATE INDEX notification_message ON public.notification USING btree (message_id) WHERE (message_id IS NOT NULL);
CREATE INDEX notification_rank ON public.notification USING btree (channel, public.delivery_rank(channel, event), try_after) WHERE (state = 'waiting'::text);
CREATE INDEX notification_reservation ON public.notification USING btree (concert_id, entry);
CREATE UNIQUE INDEX operator_action_copied ON public.operator_action USING btree (arbiter_number, at) WHERE (arbiter_number IS NOT NULL);
CREATE INDEX operator_action_order ON public.operator_action USING btree (((details -> 'concert_id'::text)), ((details -> 'entry'::text))) WHERE (details ? 'entry'::text);
CREATE INDEX order_summary_concert ON public.order_summary USING btree (concert_id, sold_at);
CREATE INDEX order_summary_time ON public.order_summary USING btree (sold_at);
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
CREATE INDEX ticket_copy_refund_owed ON public.ticket_copy USING btree (region, issued_at) WHERE refund_owed;
CREATE INDEX ticket_copy_refund_to_check ON public.ticket_copy USING btree (region, issued_at) WHERE (refunded AND (refund_checked IS NULL));
CREATE INDEX ticket_copy_transferred ON public.ticket_copy USING btree (concert) WHERE (transfers > 0);
CREATE INDEX ticket_copy_use_to_report ON public.ticket_copy USING btree (region) WHERE use_to_report;
CREATE INDEX ticket_copy_user ON public.ticket_copy USING btree (user_hash);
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
CREATE TRIGGER changed_reversal_due AFTER UPDATE OF status, amount ON public.reversal FOR EACH ROW WHEN (((old.status <> new.status) OR (old.amount <> new.amount))) EXECUTE FUNCTION public.note_payment_due();
CREATE TRIGGER cursor_only_grows BEFORE UPDATE ON public.queue_generation FOR EACH ROW EXECUTE FUNCTION public.cursor_only_grows();
CREATE TRIGGER end_order_access BEFORE UPDATE OF email ON public.contact FOR EACH ROW WHEN ((lower(old.email) <> lower(new.email))) EXECUTE FUNCTION public.end_order_access();
CREATE TRIGGER invoice_append_only BEFORE DELETE OR UPDATE OR TRUNCATE ON public.invoice FOR EACH STATEMENT EXECUTE FUNCTION public.append_only();
CREATE TRIGGER invoice_paid_by BEFORE INSERT ON public.invoice FOR EACH ROW EXECUTE FUNCTION public.note_paid_by();
CREATE TRIGGER keep_former_limits AFTER UPDATE ON public.concert FOR EACH ROW WHEN (((((old.max_per_order IS DISTINCT FROM new.max_per_order) OR (old.max_per_person IS DISTINCT FROM new.max_per_person)) OR (old.max_per_identity IS DISTINCT FROM new.max_per_identity)) OR (public.code_limit(old.settings, old.max_per_order) IS DISTINCT FROM public.code_limit(new.settings, new.max_per_order)))) EXECUTE FUNCTION public.keep_former_limits();
CREATE TRIGGER keep_void BEFORE UPDATE ON public.ticket FOR EACH ROW WHEN ((new.voided_at IS NOT NULL)) EXECUTE FUNCTION public.keep_void();
CREATE TRIGGER keep_void BEFORE UPDATE ON public.ticket_copy FOR EACH ROW WHEN ((new.voided_at IS NOT NULL)) EXECUTE FUNCTION public.keep_void();
CREATE TRIGGER ledger_append_only BEFORE UPDATE OR TRUNCATE ON public.ledger FOR EACH STATEMENT EXECUTE FUNCTION public.append_only();
CREATE TRIGGER ledger_deleted_only_if_archived AFTER DELETE ON public.ledger REFERENCING OLD TABLE AS deleted FOR EACH STATEMENT EXECUTE FUNCTION public.deleted_only_if_archived();
CREATE TRIGGER mail_message_to_owners AFTER UPDATE OF mailed_to ON public.message FOR EACH ROW WHEN (((old.mailed_to IS NOT NULL) AND (new.mailed_to IS NULL))) EXECUTE FUNCTION public.mail_message_to_owners();
CREATE TRIGGER mail_owner_of_void_ticket AFTER UPDATE OF refund_id, voided_at ON public.ticket FOR EACH ROW WHEN (((new.transfers > 0) AND (old.refund_id IS NULL) AND (old.voided_at IS NULL) AND ((new.refund_id IS NOT NULL) OR (new.voided_at IS NOT NULL)))) EXECUTE FUNCTION public.mail_owner_of_void_ticket();
CREATE TRIGGER mail_owners_of_moved_concert AFTER UPDATE OF starts_at, ends_at, doors_open_at, time_zone, venue, address ON public.concert FOR EACH ROW WHEN ((old.moved_at IS DISTINCT FROM new.moved_at)) EXECUTE FUNCTION public.mail_owners_of_moved_concert();
CREATE TRIGGER new_reversal_due AFTER INSERT ON public.reversal FOR EACH ROW EXECUTE FUNCTION public.note_payment_due();
CREATE TRIGGER note_changed_summaries AFTER UPDATE ON public.ticket_copy REFERENCING NEW TABLE AS copied FOR EACH STATEMENT EXECUTE FUNCTION public.note_copied_summaries();
CREATE TRIGGER note_concert_move BEFORE UPDATE OF starts_at, ends_at, doors_open_at, time_zone, venue, address ON public.concert FOR EACH ROW EXECUTE FUNCTION public.note_concert_move();
CREATE TRIGGER note_concert_summaries AFTER UPDATE OF time_zone ON public.concert FOR EACH ROW WHEN (((old.time_zone IS DISTINCT FROM new.time_zone) AND (new.archived_at IS NULL))) EXECUTE FUNCTION public.note_concert_summaries();
CREATE TRIGGER note_global_rise AFTER UPDATE ON public.global_stock FOR EACH ROW WHEN (((new.unsold_at_most > old.unsold_at_most) OR (new.longest_run > old.longest_run))) EXECUTE FUNCTION public.note_global_rise();
CREATE TRIGGER note_inheritance AFTER UPDATE OF is_replaced ON public.copied_region FOR EACH ROW WHEN ((old.is_replaced <> new.is_replaced)) EXECUTE FUNCTION public.note_inheritance();
CREATE TRIGGER note_inheritance AFTER UPDATE OF write_offs ON public.region FOR EACH ROW WHEN ((old.write_offs <> new.write_offs)) EXECUTE FUNCTION public.note_inheritance();
CREATE TRIGGER note_new_summaries AFTER INSERT ON public.ticket_copy REFERENCING NEW TABLE AS copied FOR EACH STATEMENT EXECUTE FUNCTION public.note_copied_summaries();
CREATE TRIGGER note_order_summary AFTER INSERT ON public.invoice FOR EACH ROW WHEN ((new.ordinal > 1)) EXECUTE FUNCTION public.note_order_summary();
CREATE TRIGGER note_order_summary AFTER UPDATE OF lines ON public.reservation FOR EACH ROW WHEN ((old.state = ANY (ARRAY['sold'::public.reservation_state, 'refunded'::public.reservation_state]))) EXECUTE FUNCTION public.note_order_summary();
CREATE TRIGGER note_order_summary AFTER UPDATE ON public.ticket FOR EACH ROW WHEN (((('void'::text = old.status) OR ('void'::text = new.status)) OR ((old.ticket_id <> new.ticket_id) OR (old.issued_at <> new.issued_at)))) EXECUTE FUNCTION public.note_order_summary();
CREATE TRIGGER note_payment_summary AFTER INSERT OR UPDATE OF amount, open_amount, pending_amount, paid_otherwise, done_at ON public.refund FOR EACH ROW EXECUTE FUNCTION public.note_payment_summary();
CREATE TRIGGER note_payment_summary AFTER INSERT OR UPDATE OF status, amount ON public.reversal FOR EACH ROW EXECUTE FUNCTION public.note_payment_summary();
CREATE TRIGGER note_picture AFTER INSERT OR UPDATE OF settings ON public.concert FOR EACH ROW WHEN (((new.settings ->> 'picture'::text) IS NOT NULL)) EXECUTE FUNCTION public.note_picture();
CREATE TRIGGER note_quota_rise AFTER UPDATE OF granted, refunded ON public.quota FOR EACH ROW WHEN (((new.granted > old.granted) OR (new.refunded > old.refunded))) EXECUTE FUNCTION public.note_quota_rise();
CREATE CONSTRAINT TRIGGER note_resumed_list AFTER UPDATE OF settings, sale_closes_at ON public.concert DEFERRABLE INITIALLY DEFERRED FOR EACH ROW WHEN (((new.settings ? 'waiting_list_hold_ms'::text) AND (((old.settings ? 'waiting_list_hold_ms'::text) IS NOT TRUE) OR (old.sale_closes_at <= now())))) EXECUTE FUNCTION public.note_resumed_list();
CREATE TRIGGER note_sold_summaries AFTER INSERT ON public.ticket REFERENCING NEW TABLE AS issued FOR EACH STATEMENT EXECUTE FUNCTION public.note_sold_summaries();
CREATE CONSTRAINT TRIGGER note_waiting_entry AFTER INSERT OR UPDATE OF state, tiers, quantity, any_quantity ON public.list_entry DEFERRABLE INITIALLY DEFERRED FOR EACH ROW WHEN ((new.state = 'waiting'::text)) EXECUTE FUNCTION public.note_waiting_entry();
CREATE TRIGGER order_due AFTER UPDATE OF state, refunded_tickets, lines ON public.reservation FOR EACH ROW WHEN ((((new.lines -> 0) ? 'vat_rate'::text) AND (new.state = ANY (ARRAY['sold'::public.reservation_state, 'refunded'::public.reservation_state])) AND (new.amount > 0))) EXECUTE FUNCTION public.note_order_due();
CREATE TRIGGER paid_otherwise_due AFTER UPDATE OF paid_otherwise ON public.refund FOR EACH ROW WHEN ((old.paid_otherwise <> new.paid_otherwise)) EXECUTE FUNCTION public.note_payment_due();
CREATE TRIGGER payment_check_now AFTER UPDATE OF state ON public.reservation FOR EACH ROW WHEN (((new.intent IS NOT NULL) AND (new.state <> ALL (ARRAY['held'::public.reservation_state, 'expiring'::public.reservation_state])) AND ((new.state <> 'sold'::public.reservation_state) OR (new.intent IS DISTINCT FROM old.intent)))) EXECUTE FUNCTION public.payment_check_now();
CREATE TRIGGER plan_card_charges AFTER INSERT ON public.draw_place REFERENCING NEW TABLE AS placed FOR EACH STATEMENT EXECUTE FUNCTION public.plan_card_charges();
CREATE TRIGGER quota_only_grows AFTER UPDATE ON public.quota FOR EACH ROW EXECUTE FUNCTION public.quota_only_grows();
CREATE TRIGGER refund_claimed_by_old_node BEFORE UPDATE OF attempts ON public.refund FOR EACH ROW WHEN (((new.attempts > old.attempts) AND (NOT (new.claimed_at IS DISTINCT FROM old.claimed_at)))) EXECUTE FUNCTION public.skip_compared_refund();
CREATE TRIGGER refuse_replaced_invoice BEFORE INSERT ON public.invoice FOR EACH ROW WHEN ((new.ordinal > 3)) EXECUTE FUNCTION public.refuse_replaced_invoice();
CREATE TRIGGER revise_concert BEFORE UPDATE OF title, venue, starts_at, ends_at, cancelled_at ON public.concert FOR EACH ROW WHEN ((((((old.title IS DISTINCT FROM new.title) OR (old.venue IS DISTINCT FROM new.venue)) OR (old.starts_at IS DISTINCT FROM new.starts_at)) OR (old.ends_at IS DISTINCT FROM new.ends_at)) OR (old.cancelled_at IS DISTINCT FROM new.cancelled_at))) EXECUTE FUNCTION public.revise_concert();
CREATE TRIGGER revise_concert_details BEFORE UPDATE OF description, address, picture_url ON public.concert FOR EACH ROW WHEN ((((old.description IS DISTINCT FROM new.description) OR (old.address IS DISTINCT FROM new.address)) OR (old.picture_url IS DISTINCT FROM new.picture_url))) EXECUTE FUNCTION public.revise_concert();
CREATE TRIGGER revise_concert_picture BEFORE UPDATE OF settings ON public.concert FOR EACH ROW WHEN (((old.settings -> 'picture'::text) IS DISTINCT FROM (new.settings -> 'picture'::text))) EXECUTE FUNCTION public.revise_concert();
CREATE TRIGGER set_waiting_since BEFORE INSERT OR UPDATE OF state, tiers, quantity, any_quantity, place_ms ON public.list_entry FOR EACH ROW WHEN ((new.state = 'waiting'::text)) EXECUTE FUNCTION public.set_waiting_since();
CREATE TRIGGER ticket_changes BEFORE UPDATE ON public.ticket FOR EACH ROW EXECUTE FUNCTION public.note_ticket_change();
CREATE TRIGGER ticket_copy_cancelled BEFORE INSERT OR UPDATE ON public.ticket_copy FOR EACH ROW EXECUTE FUNCTION public.void_cancelled_copy();
CREATE TRIGGER ticket_copy_changes BEFORE INSERT OR UPDATE ON public.ticket_copy FOR EACH ROW EXECUTE FUNCTION public.note_ticket_change();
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
