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
CREATE FUNCTION public.keep_former_limits() RETURNS trigger
    LANGUAGE plpgsql
    AS $$
BEGIN
    PERFORM FROM region FOR SHARE;
    PERFORM FROM concert_lock WHERE concert_id = OLD.concert_id FOR NO KEY UPDATE;
    INSERT INTO former_limits (concert_id, replaced_at, max_per_order, max_per_person, max_per_identity)
    VALUES (OLD.concert_id, clock_timestamp(), OLD.max_per_order, OLD.max_per_person, OLD.max_per_identity);
    RETURN NULL;
END $$;
CREATE FUNCTION public.longest_run(seats int4multirange) RETURNS integer
    LANGUAGE plpgsql IMMUTABLE STRICT PARALLEL SAFE
    AS $$
BEGIN
    RETURN (SELECT coalesce(max(upper(run) - lower(run)), 0) FROM (SELECT unnest(seats) AS run) runs);
END $$;
CREATE FUNCTION public.note_concert_move() RETURNS trigger
    LANGUAGE plpgsql
    AS $$
BEGIN
    -- Changes in quick succession share one mail.
    IF OLD.mailed_to_entry IS NULL THEN
        NEW.former_starts_at := OLD.starts_at;
        NEW.former_time_zone := OLD.time_zone;
        NEW.former_venue := OLD.venue;
    END IF;
    NEW.moved_at := clock_timestamp();
    NEW.mailed_to_entry := (SELECT -1 FROM contact WHERE concert_id = OLD.concert_id LIMIT 1);
    RETURN NEW;
END $$;
CREATE FUNCTION public.note_order_due() RETURNS trigger
    LANGUAGE plpgsql
    AS $$
BEGIN
    INSERT INTO invoice_due (concert_id, entry) VALUES (NEW.concert_id, NEW.entry);
    RETURN NULL;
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
CREATE FUNCTION public.note_ticket_change() RETURNS trigger
    LANGUAGE plpgsql
    AS $$
BEGIN
    NEW.changed_in := pg_current_xact_id()::text::bigint;
    RETURN NEW;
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
SET default_tablespace = '';
SET default_table_access_method = heap;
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
    links_used_until timestamp with time zone
);
CREATE TABLE public.copied_region (
    region text NOT NULL,
    database text NOT NULL,
    change bigint NOT NULL,
    copied_since timestamp with time zone DEFAULT now() NOT NULL,
    is_replaced boolean DEFAULT false NOT NULL,
    changed_at timestamp with time zone DEFAULT now() NOT NULL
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
);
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
    CONSTRAINT invoice_ordinal_check CHECK ((ordinal >= 1)),
    CONSTRAINT invoice_position_check CHECK (("position" >= 1))
);
CREATE TABLE public.invoice_due (
    concert_id integer NOT NULL,
    due_id bigint NOT NULL,
    entry bigint NOT NULL,
    noted_at timestamp with time zone DEFAULT now() NOT NULL
);
ALTER TABLE public.invoice_due ALTER COLUMN due_id ADD GENERATED ALWAYS AS IDENTITY (
    SEQUENCE NAME public.invoice_due_due_id_seq
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1
);
CREATE TABLE public.invoice_series (
    series text NOT NULL,
    origin text NOT NULL,
    last_position integer DEFAULT 0 NOT NULL,
    began_at timestamp with time zone DEFAULT now() NOT NULL,
    ended_at timestamp with time zone
)
WITH (fillfactor='50');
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
    CONSTRAINT ticket_check CHECK (((status <> 'used'::text) OR (used_at IS NOT NULL))),
    CONSTRAINT ticket_number_check CHECK ((number >= 1)),
    CONSTRAINT ticket_status_check CHECK ((status = ANY (ARRAY['valid'::text, 'void'::text, 'used'::text])))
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
    CONSTRAINT tier_name_check CHECK (((name ~ '^[A-Za-z0-9][A-Za-z0-9_-]*$'::text) AND (length(name) <= 16))),
    CONSTRAINT tier_price_amount_check CHECK ((price_amount >= 0)),
    CONSTRAINT tier_price_currency_check CHECK ((price_currency ~ '^[A-Z]{3}$'::text)),
    CONSTRAINT tier_tier_check CHECK (((tier >= 0) AND (tier <= 63)))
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
    ended_at timestamp with time zone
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
INSERT INTO public.archived_payment VALUES ('pi_DcInAupmOVDQTxp3zbPihcls', 3, 'east', 1099511627777, 2000, 'EUR', 'succeeded', '[]', '2025-01-01 12:00:28.786761+00');
INSERT INTO public.billing_address VALUES (7, 1099511627777, '762e13ed-e8f9-5c83-5b59-c0affcc4c24a', '{"name": "Ebb & Flow", "address": "Quay 1"}');
INSERT INTO public.concert OVERRIDING SYSTEM VALUE VALUES (2, 'summer', 'summer', '', NULL, '2025-01-01 12:00:14.971+00', NULL, NULL, NULL, NULL, -1, NULL, true, false, NULL, NULL, NULL, NULL, NULL, NULL, NULL, 3600000, 4, 4, NULL, true, false, NULL, 1, 1, true, 1, NULL, NULL, NULL, 'summer', '2025-01-01 12:00:15.119395+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.concert OVERRIDING SYSTEM VALUE VALUES (3, 'past', 'past', '', NULL, '2025-01-01 12:00:15.923+00', '2025-01-01 12:00:23.840566+00', '2025-01-01 12:00:23.949751+00', NULL, NULL, -1, NULL, true, false, '2025-01-01 12:00:24.937892+00', '2025-01-01 12:00:26.206009+00', '2025-01-01 12:00:26.776819+00', '740266af390d334294905070d14cf707f8710de43693eee3334aed739f598182', 2, 0, '2025-01-01 12:00:28.891893+00', 3600000, 4, 4, NULL, true, false, NULL, 1, 1, false, 6, NULL, NULL, NULL, 'past', '2025-01-01 12:00:16.025985+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.concert OVERRIDING SYSTEM VALUE VALUES (4, 'jubilee', 'Jubilee', 'Harbour Hall', '2025-06-12 18:00:00+00', '2025-03-01 09:00:00+00', '2025-06-12 16:00:00+00', NULL, NULL, NULL, -1, NULL, true, false, NULL, NULL, NULL, NULL, NULL, NULL, NULL, 420000, 3, 6, 5, false, true, 2.5, 2, 1, false, 1, 'Europe/Berlin', '2025-06-12 21:00:00+00', '2025-06-12 17:00:00+00', 'jubilee harbour hall', '2025-01-01 12:00:37.966176+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, 'Fifty years.

With guests.', 'Example Pier 2', 'https://pictures.example/jubilee.jpg', 8.1, '2025-03-03 09:00:00+00', '[{"code": "FANS-31", "tiers": ["B"], "prices": ["child"], "presale": true}]', NULL, '2025-06-01 09:00:00+00', true, NULL);
INSERT INTO public.concert OVERRIDING SYSTEM VALUE VALUES (5, 'ballot', 'ballot', '', NULL, '2025-01-01 12:00:37+00', NULL, NULL, NULL, NULL, -1, NULL, false, false, NULL, NULL, NULL, NULL, NULL, NULL, NULL, 600000, 4, 4, NULL, true, false, NULL, 1, 1, true, 1, NULL, NULL, NULL, 'ballot', '2025-01-01 12:00:38.043399+00', NULL, NULL, NULL, NULL, NULL, '{"per": "user", "draw_at": "2025-01-01T13:00:47.000Z", "wait_ms": 120000, "save_card": false, "entry_opens_at": "2025-01-01T12:00:37.000Z", "entry_closes_at": "2025-01-01T13:00:37.000Z"}', 'ballot', '{2}', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.concert OVERRIDING SYSTEM VALUE VALUES (7, 'play', 'play', '', NULL, '2025-01-01 12:00:38.303+00', NULL, NULL, NULL, NULL, -1, NULL, true, false, NULL, NULL, NULL, NULL, NULL, NULL, NULL, 3600000, 4, 4, NULL, true, false, NULL, 1, 1, true, 1, NULL, NULL, NULL, 'play', '2025-01-01 12:00:38.458677+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, 19, NULL, NULL, true, NULL, NULL, '3d6994b9a8ab5e81355aaa38ac8a303e566241dad3fb450d9d4fc7f3d325231c');
INSERT INTO public.concert OVERRIDING SYSTEM VALUE VALUES (6, 'gala', 'gala', '', NULL, '2025-01-01 12:00:38+00', NULL, NULL, NULL, NULL, -1, NULL, false, false, NULL, NULL, NULL, NULL, NULL, NULL, NULL, 600000, 4, 4, NULL, true, false, NULL, 1, 1, true, 5, NULL, NULL, NULL, 'gala', '2025-01-01 12:00:38.187464+00', NULL, NULL, NULL, NULL, NULL, '{"per": "user", "draw_at": "2025-01-01T12:00:58.000Z", "wait_ms": 120000, "save_card": false, "entry_opens_at": "2025-01-01T12:00:38.000Z", "entry_closes_at": "2025-01-01T12:00:48.000Z"}', 'gala', '{2}', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.concert OVERRIDING SYSTEM VALUE VALUES (9, 'lobby', 'lobby', '', NULL, '2020-01-01 00:00:00+00', NULL, NULL, NULL, NULL, -1, NULL, false, false, NULL, NULL, NULL, NULL, NULL, NULL, NULL, 3600000, 4, 4, NULL, true, false, NULL, 8, 1, true, 1, NULL, NULL, NULL, 'lobby', '2025-01-01 12:01:06.014403+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, '{"shop_url": "https://shop.example/start?lang=en", "admit_per_min": 600}', 10, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.concert OVERRIDING SYSTEM VALUE VALUES (1, 'spring', 'spring', '', NULL, '2025-01-01 12:00:12.769+00', NULL, NULL, NULL, NULL, -1, NULL, true, true, NULL, NULL, NULL, NULL, NULL, NULL, NULL, 3600000, 4, 4, NULL, true, false, NULL, 1, 1, true, 2, NULL, NULL, NULL, 'spring', '2025-01-01 12:00:12.900204+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.concert_lock VALUES (2, 3, NULL, 1, '7454915617249164930:1:d9f0fb81ce4045388ba5045fdafeca08', NULL);
INSERT INTO public.concert_lock VALUES (4, 0, NULL, 1, '7454915617249164930:1:d9f0fb81ce4045388ba5045fdafeca08', NULL);
INSERT INTO public.concert_lock VALUES (5, 1, NULL, 1, '7454915617249164930:1:d9f0fb81ce4045388ba5045fdafeca08', NULL);
INSERT INTO public.concert_lock VALUES (7, 3, NULL, 1, '7454915617249164930:1:d9f0fb81ce4045388ba5045fdafeca08', NULL);
INSERT INTO public.concert_lock VALUES (6, 6, NULL, 1, '7454915617249164930:1:d9f0fb81ce4045388ba5045fdafeca08', NULL);
INSERT INTO public.concert_lock VALUES (1, 9, NULL, 1, '7454915617249164930:1:d9f0fb81ce4045388ba5045fdafeca08', NULL);
INSERT INTO public.concert_lock VALUES (9, 2, NULL, 1, '7454915617249164930:1:d9f0fb81ce4045388ba5045fdafeca08', NULL);
INSERT INTO public.contact VALUES (1, 1099511627777, '5034cc3d-9ddb-7cdc-fecc-d2fa8aaec376', 'EQEEAgRlYXN0BnNwcmluZwAAAQAAAAABAZQhvRwtUDTMPZ3bfNz-zNL6iq7DdgAZogsZizwMiYkm-YtSnFJt', 'Test Buyer', 'buyer@example.org', 'en', 1, NULL);
INSERT INTO public.contact VALUES (1, 1099511627778, 'c0e7ea84-cf44-d947-5020-19c52f1bd2cc', 'EQEEAgRlYXN0BnNwcmluZwAAAQAAAAACAZQhvSutwOfqhM9E2UdQIBnFLxvSzABCFquwUK6C6vt8UP7u3YbG', 'Test Buyer', 'buyer@example.org', 'en', 1, NULL);
INSERT INTO public.contact VALUES (1, 1099511627779, '25d774b4-2a04-2154-f902-ae79703bbaba', 'EQEEAgRlYXN0BnNwcmluZwAAAQAAAAADAZQhvTTCJdd0tCoEIVT5Aq55cDu6ugAo-A3FUiL3YNd6go-mdqtn', 'Test Buyer', 'buyer@example.org', 'en', 1, NULL);
INSERT INTO public.contact VALUES (7, 1099511627777, '762e13ed-e8f9-5c83-5b59-c0affcc4c24a', 'EQEEAgRlYXN0BHBsYXkAAAEAAAAAAQGUIb1Dt3YuE-3o-VyDW1nAr_zEwkoA6sgifb1vL1tHkMuAFZ4bZA', 'Test Buyer', 'buyer@example.org', 'en', 1, NULL);
INSERT INTO public.contact VALUES (1, 1099511627780, '49350b78-61de-f495-0d33-8b53bbde7742', 'EQEEAgRlYXN0BnNwcmluZwAAAQAAAAAEAZQhva5gSTULeGHe9JUNM4tTu953QgAXxWmfoYv5E2ECyVmoo7ei', 'Test Buyer', 'buyer@example.org', 'en', 1, NULL);
INSERT INTO public.copied_region VALUES ('west', '7454915629007896242:1:b145ccea57d240609fe4f11e91f50fdb', 975, '2025-01-01 12:00:11.734195+00', false, '2025-01-01 12:01:01.374189+00');
INSERT INTO public.draw VALUES ('ballot', 'open', 1, NULL, NULL, NULL, '{}', NULL, NULL, NULL, NULL, NULL, NULL, '2025-01-01 12:00:38.8218+00');
INSERT INTO public.draw VALUES ('gala', 'done', 1, 'boxoffice-draw-1 gala 14309832 gala/A=2', '945be12040a147471e5b318f800a8b7f78336b00a086b6a2cbe5c26ec8eb192859592d71b583a5ea3a49cb9490a35296', '2025-01-01 12:01:00.250039+00', '{}', 1, '2e8e4baf5eadc7927c4057b7cdef5fba35610f3135435cdd4e217b5cbb633947', 2, '25619fc7e3135072c01c202c45707ee844579cef4a83f8506b7d12fb46d8dca9', '\x25619fc7e3135072416f68dc894e0bbe', NULL, '2025-01-01 12:01:00.762541+00');
INSERT INTO public.draw_block VALUES ('gala', 'east', '', 0, 'boxoffice-draw-1 gala 14309832 gala/A=2
6b283863acdeda4b3649cecb12f3fb37 gala 1099511627777 2 2 1:A
');
INSERT INTO public.draw_block VALUES ('gala', 'west', '', 0, 'boxoffice-draw-1 gala 14309832 gala/A=2
d5171a50664678fb89e2c2650c78ae37 gala 1099511627777 2 2 1:A
');
INSERT INTO public.draw_entry VALUES (5, 1099511627777, '8eae4d62-ab4f-aee9-d543-45907f4ed73e', 'db8024ef-2e32-4c44-9afb-766a475473df', NULL, 1735732838127, 2, false, '{0}');
INSERT INTO public.draw_entry VALUES (6, 1099511627777, '640a7d02-c252-0f07-2555-1ebd82509388', 'dd90f233-51aa-43e2-8f6e-eada23c48d83', NULL, 1735732838266, 2, false, '{0}');
INSERT INTO public.draw_list VALUES ('gala', 'east', 1, '540b75896105521614b6b2d10100491ae7e15d7761444dd8a97646c3d1bee28b', '2025-01-01 12:00:49.028+00', 'eyJhbGciOiJFZERTQSJ9.eyJkcmF3X3Rlcm1zIjoiYm94b2ZmaWNlLWRyYXctMSBnYWxhIDE0MzA5ODMyIGdhbGEvQT0yIiwicmVnaW9uIjoiZWFzdCIsImNvdW50IjoxLCJyb290IjoiNTQwYjc1ODk2MTA1NTIxNjE0YjZiMmQxMDEwMDQ5MWFlN2UxNWQ3NzYxNDQ0ZGQ4YTk3NjQ2YzNkMWJlZTI4YiIsInNlYWxlZF9hdCI6IjIwMjUtMDEtMDFUMTI6MDA6NDkuMDI4WiJ9.UJLleAhmGHwFsY5vVLlOsvRzr-QbkHaR2bBStutQqRbGoPVsTftH5lkVIO1ZAqjTJNGgMzn_AwF_rXlddFabDw', '\x540b75896105521614b6b2d10100491ae7e15d7761444dd8a97646c3d1bee28b');
INSERT INTO public.draw_list VALUES ('gala', 'west', 1, '6c63f975c553a8359320bd5a645a01355b10e59e7dfd888263982cb19783a5b3', '2025-01-01 12:00:49.022+00', 'eyJhbGciOiJFZERTQSJ9.eyJkcmF3X3Rlcm1zIjoiYm94b2ZmaWNlLWRyYXctMSBnYWxhIDE0MzA5ODMyIGdhbGEvQT0yIiwicmVnaW9uIjoid2VzdCIsImNvdW50IjoxLCJyb290IjoiNmM2M2Y5NzVjNTUzYTgzNTkzMjBiZDVhNjQ1YTAxMzU1YjEwZTU5ZTdkZmQ4ODgyNjM5ODJjYjE5NzgzYTViMyIsInNlYWxlZF9hdCI6IjIwMjUtMDEtMDFUMTI6MDA6NDkuMDIyWiJ9.yEEDcIniygC3SBnXkMtZCUG4wh98GBSYsHrQpRf3by2NUqeKxlHiBYfGLto0trqBp1VbBUuqEecrPBloDeyfDQ', '\x6c63f975c553a8359320bd5a645a01355b10e59e7dfd888263982cb19783a5b3');
INSERT INTO public.draw_place VALUES ('gala', 'd5171a50-6646-78fb-89e2-c2650c78ae37', 0, 'west', 6, 1099511627777, 0, 2);
INSERT INTO public.draw_place VALUES ('gala', '6b283863-acde-da4b-3649-cecb12f3fb37', 1, 'east', 6, 1099511627777, NULL, NULL);
INSERT INTO public.global_stock VALUES (2, 0, 191, false, NULL);
INSERT INTO public.global_stock VALUES (5, 0, 2, false, NULL);
INSERT INTO public.global_stock VALUES (1, 0, 194, false, NULL);
INSERT INTO public.global_stock VALUES (7, 0, 96, false, NULL);
INSERT INTO public.global_stock VALUES (6, 0, 0, true, NULL);
INSERT INTO public.global_stock VALUES (7, 1, 192, false, NULL);
INSERT INTO public.global_stock VALUES (9, 0, 10, false, NULL);
INSERT INTO public.invoice VALUES ('east-k6h4v2', 1, 7, 1099511627777, 1, '762e13ed-e8f9-5c83-5b59-c0affcc4c24a', '{"tax": 1884, "kind": "invoice", "buyer": {"name": "Ebb & Flow", "address": "Quay 1"}, "lines": [{"fee": 250, "tax": 942, "amount": 5900, "ticket": 1}, {"fee": 250, "tax": 942, "amount": 5900, "ticket": 2}], "order": "EAST-0-1-1-PBKP", "amount": 11800, "number": "east-k6h4v2-000001", "seller": {"name": "Tide Concerts", "vat_id": "XX123", "address": "Example Pier 2"}, "concert": {"name": "play", "tier": "A", "title": "play", "venue": ""}, "paid_at": "2025-01-01T12:00:40.518Z", "currency": "EUR", "vat_rate": 19, "issued_at": "2025-01-01T12:00:41.127Z"}');
INSERT INTO public.invoice_series VALUES ('east-k6h4v2', '7454915617249164930:1:d9f0fb81ce4045388ba5045fdafeca08 0 1 1735732803.943295 17102', 1, '2025-01-01 12:00:41.117429+00', NULL);
INSERT INTO public.ledger OVERRIDING SYSTEM VALUE VALUES (1, 1, 1, 'grant', 0, NULL, 100, '2025-01-01 12:00:13.673759+00', '{"term": 2, "arbiter": 1, "log_index": 8}', NULL);
INSERT INTO public.ledger OVERRIDING SYSTEM VALUE VALUES (2, 2, 1, 'grant', 0, NULL, 100, '2025-01-01 12:00:15.742566+00', '{"term": 2, "arbiter": 1, "log_index": 12}', NULL);
INSERT INTO public.ledger OVERRIDING SYSTEM VALUE VALUES (4, 2, 2, 'hold', 0, 1099511627777, 3, '2025-01-01 12:00:17.089611+00', NULL, NULL);
INSERT INTO public.ledger OVERRIDING SYSTEM VALUE VALUES (5, 2, NULL, 'sell', 0, 1099511627777, 3, '2025-01-01 12:00:18.20747+00', NULL, NULL);
INSERT INTO public.ledger OVERRIDING SYSTEM VALUE VALUES (9, 1, 2, 'hold', 0, 1099511627777, 2, '2025-01-01 12:00:29.28831+00', NULL, NULL);
INSERT INTO public.ledger OVERRIDING SYSTEM VALUE VALUES (10, 1, NULL, 'sell', 0, 1099511627777, 2, '2025-01-01 12:00:30.397829+00', NULL, NULL);
INSERT INTO public.ledger OVERRIDING SYSTEM VALUE VALUES (11, 1, 4, 'hold', 0, 1099511627778, 2, '2025-01-01 12:00:33.229339+00', NULL, NULL);
INSERT INTO public.ledger OVERRIDING SYSTEM VALUE VALUES (12, 1, NULL, 'sell', 0, 1099511627778, 2, '2025-01-01 12:00:34.398021+00', NULL, NULL);
INSERT INTO public.ledger OVERRIDING SYSTEM VALUE VALUES (13, 1, 6, 'hold', 0, 1099511627779, 2, '2025-01-01 12:00:35.541433+00', NULL, NULL);
INSERT INTO public.ledger OVERRIDING SYSTEM VALUE VALUES (14, 1, NULL, 'sell', 0, 1099511627779, 2, '2025-01-01 12:00:36.752805+00', NULL, NULL);
INSERT INTO public.ledger OVERRIDING SYSTEM VALUE VALUES (15, 1, 8, 'refund', 0, 1099511627779, 2, '2025-01-01 12:00:37.863243+00', NULL, NULL);
INSERT INTO public.ledger OVERRIDING SYSTEM VALUE VALUES (16, 7, 1, 'grant', 0, NULL, 20, '2025-01-01 12:00:39.050985+00', '{"term": 2, "arbiter": 1, "log_index": 40}', '{[11,21),[33,43)}');
INSERT INTO public.ledger OVERRIDING SYSTEM VALUE VALUES (17, 7, 1, 'grant', 1, NULL, 100, '2025-01-01 12:00:39.050985+00', '{"term": 2, "arbiter": 1, "log_index": 40}', NULL);
INSERT INTO public.ledger OVERRIDING SYSTEM VALUE VALUES (18, 7, 2, 'hold', 0, 1099511627777, 2, '2025-01-01 12:00:39.402412+00', NULL, '{[11,13)}');
INSERT INTO public.ledger OVERRIDING SYSTEM VALUE VALUES (19, 7, NULL, 'sell', 0, 1099511627777, 2, '2025-01-01 12:00:40.518088+00', NULL, '{[11,13)}');
INSERT INTO public.ledger OVERRIDING SYSTEM VALUE VALUES (20, 9, 1, 'grant', 0, NULL, 5, '2025-01-01 12:01:06.092677+00', '{"term": 2, "arbiter": 1, "log_index": 53}', NULL);
INSERT INTO public.ledger OVERRIDING SYSTEM VALUE VALUES (21, 1, 9, 'hold', 0, 1099511627780, 2, '2025-01-01 12:01:06.676574+00', NULL, NULL);
INSERT INTO public.ledger OVERRIDING SYSTEM VALUE VALUES (22, 9, 2, 'return', 0, NULL, 1, '2025-01-01 12:01:08.246284+00', NULL, NULL);
INSERT INTO public.notification VALUES ('019421bc-f130-7722-bf17-d267cbe3f829', 'webhook', 'order.paid', 2, 1099511627777, NULL, NULL, 'delivered', '2025-01-01 12:00:18.20747+00', 1, '2025-01-01 12:00:18.88+00', NULL);
INSERT INTO public.notification VALUES ('019421bd-20c5-712f-9ee9-9c5d233275bf', 'webhook', 'order.paid', 1, 1099511627777, NULL, NULL, 'delivered', '2025-01-01 12:00:30.397829+00', 1, '2025-01-01 12:00:31.00521+00', NULL);
INSERT INTO public.notification VALUES ('019421bd-20c5-712f-9ee9-9c5ca75c9a5c', 'mail', 'order.paid', 1, 1099511627777, NULL, NULL, 'delivered', '2025-01-01 12:00:30.397829+00', 1, '2025-01-01 12:00:31.354181+00', NULL);
INSERT INTO public.notification VALUES ('019421bd-3063-72c5-81fe-548c32ab351f', 'webhook', 'order.paid', 1, 1099511627778, NULL, NULL, 'delivered', '2025-01-01 12:00:34.398021+00', 1, '2025-01-01 12:00:34.523794+00', NULL);
INSERT INTO public.notification VALUES ('019421bd-3063-72c5-81fe-548bae440bad', 'mail', 'order.paid', 1, 1099511627778, NULL, NULL, 'delivered', '2025-01-01 12:00:34.398021+00', 1, '2025-01-01 12:00:35.06653+00', NULL);
INSERT INTO public.notification VALUES ('019421bd-34b7-72f9-9fad-d484c9216ef2', 'webhook', 'ticket.checked_in', 1, 1099511627778, NULL, '019421bd-3063-72c5-81fe-54893b2841db', 'delivered', '2025-01-01 12:00:35.512663+00', 1, '2025-01-01 12:00:36.044828+00', NULL);
INSERT INTO public.notification VALUES ('019421bd-3996-773e-b472-44a98810a7d4', 'webhook', 'order.paid', 1, 1099511627779, NULL, NULL, 'delivered', '2025-01-01 12:00:36.752805+00', 1, '2025-01-01 12:00:37.567744+00', NULL);
INSERT INTO public.notification VALUES ('019421bd-3995-73b4-a8f6-97b079a3051d', 'mail', 'order.paid', 1, 1099511627779, NULL, NULL, 'delivered', '2025-01-01 12:00:36.752805+00', 1, '2025-01-01 12:00:37.657519+00', NULL);
INSERT INTO public.notification VALUES ('019421bd-3dfc-70db-b194-bb3c15db548e', 'webhook', 'order.refunded', 1, 1099511627779, '019421bd-3df2-708a-a9d9-57f76d5e704e', NULL, 'delivered', '2025-01-01 12:00:37.863243+00', 1, '2025-01-01 12:00:38.087224+00', NULL);
INSERT INTO public.notification VALUES ('019421bd-3dfc-70db-b194-bb3b219288ff', 'mail', 'order.refunded', 1, 1099511627779, '019421bd-3df2-708a-a9d9-57f76d5e704e', NULL, 'delivered', '2025-01-01 12:00:37.863243+00', 1, '2025-01-01 12:00:38.269201+00', NULL);
INSERT INTO public.notification VALUES ('019421bd-484f-759e-affd-c84be90993c1', 'webhook', 'order.paid', 7, 1099511627777, NULL, NULL, 'delivered', '2025-01-01 12:00:40.518088+00', 1, '2025-01-01 12:00:40.618578+00', NULL);
INSERT INTO public.notification VALUES ('019421bd-484f-759e-affd-c84acba970eb', 'mail', 'order.paid', 7, 1099511627777, NULL, NULL, 'delivered', '2025-01-01 12:00:40.518088+00', 1, '2025-01-01 12:00:40.854379+00', NULL);
INSERT INTO public.operator_action OVERRIDING SYSTEM VALUE VALUES (1, '2025-01-01 12:00:12.900204+00', 'arbiters', 'put concert', '{"concert": "spring"}', NULL);
INSERT INTO public.operator_action OVERRIDING SYSTEM VALUE VALUES (2, '2025-01-01 12:00:12.837+00', 'test', 'arbiter command', '{"command": "{\"put_concert\":{\"concert\":\"spring\"}}", "concerts": ["spring"]}', 1);
INSERT INTO public.operator_action OVERRIDING SYSTEM VALUE VALUES (3, '2025-01-01 12:00:15.119395+00', 'arbiters', 'put concert', '{"concert": "summer"}', NULL);
INSERT INTO public.operator_action OVERRIDING SYSTEM VALUE VALUES (4, '2025-01-01 12:00:15.03+00', 'test', 'arbiter command', '{"command": "{\"put_concert\":{\"concert\":\"summer\"}}", "concerts": ["summer"]}', 2);
INSERT INTO public.operator_action OVERRIDING SYSTEM VALUE VALUES (5, '2025-01-01 12:00:16.025985+00', 'arbiters', 'put concert', '{"concert": "past"}', NULL);
INSERT INTO public.operator_action OVERRIDING SYSTEM VALUE VALUES (6, '2025-01-01 12:00:15.969+00', 'test', 'arbiter command', '{"command": "{\"put_concert\":{\"concert\":\"past\"}}", "concerts": ["past"]}', 3);
INSERT INTO public.operator_action OVERRIDING SYSTEM VALUE VALUES (7, '2025-01-01 12:00:23.840566+00', 'arbiters', 'close', '{"concert": "past"}', NULL);
INSERT INTO public.operator_action OVERRIDING SYSTEM VALUE VALUES (8, '2025-01-01 12:00:23.757+00', 'test', 'arbiter command', '{"command": "{\"close_concert\":{\"concert\":\"past\"}}", "concerts": ["past"]}', 4);
INSERT INTO public.operator_action OVERRIDING SYSTEM VALUE VALUES (9, '2025-01-01 12:00:24.937892+00', 'arbiters', 'begin settlement', '{"concert": "past"}', NULL);
INSERT INTO public.operator_action OVERRIDING SYSTEM VALUE VALUES (10, '2025-01-01 12:00:24.899+00', 'test', 'arbiter command', '{"command": "{\"advance_settlement\":{\"concerts\":[\"past\"],\"stage\":\"settling\"}}", "concerts": ["past"]}', 5);
INSERT INTO public.operator_action OVERRIDING SYSTEM VALUE VALUES (11, '2025-01-01 12:00:26.206009+00', 'arbiters', 'settle concert', '{"concert": "past"}', NULL);
INSERT INTO public.operator_action OVERRIDING SYSTEM VALUE VALUES (12, '2025-01-01 12:00:26.166+00', 'test', 'arbiter command', '{"command": "{\"advance_settlement\":{\"concerts\":[\"past\"],\"stage\":\"settled\"}}", "concerts": ["past"]}', 6);
INSERT INTO public.operator_action OVERRIDING SYSTEM VALUE VALUES (13, '2025-01-01 12:00:26.776819+00', 'arbiters', 'archive concert', '{"concert": "past"}', NULL);
INSERT INTO public.operator_action OVERRIDING SYSTEM VALUE VALUES (14, '2025-01-01 12:00:26.76+00', 'test', 'arbiter command', '{"command": "{\"advance_settlement\":{\"concerts\":[\"past\"],\"stage\":\"archived\"}}", "concerts": ["past"]}', 7);
INSERT INTO public.operator_action OVERRIDING SYSTEM VALUE VALUES (15, '2025-01-01 12:00:37.966176+00', 'arbiters', 'put concert', '{"concert": "jubilee"}', NULL);
INSERT INTO public.operator_action OVERRIDING SYSTEM VALUE VALUES (16, '2025-01-01 12:00:37.926+00', 'test', 'arbiter command', '{"command": "{\"put_concert\":{\"concert\":\"jubilee\"}}", "concerts": ["jubilee"]}', 8);
INSERT INTO public.operator_action OVERRIDING SYSTEM VALUE VALUES (17, '2025-01-01 12:00:38.043399+00', 'arbiters', 'put concert', '{"concert": "ballot"}', NULL);
INSERT INTO public.operator_action OVERRIDING SYSTEM VALUE VALUES (18, '2025-01-01 12:00:38.017+00', 'test', 'arbiter command', '{"command": "{\"put_concert\":{\"concert\":\"ballot\"}}", "concerts": ["ballot"]}', 9);
INSERT INTO public.operator_action OVERRIDING SYSTEM VALUE VALUES (19, '2025-01-01 12:00:38.187464+00', 'arbiters', 'put concert', '{"concert": "gala"}', NULL);
INSERT INTO public.operator_action OVERRIDING SYSTEM VALUE VALUES (20, '2025-01-01 12:00:38.143+00', 'test', 'arbiter command', '{"command": "{\"put_concert\":{\"concert\":\"gala\"}}", "concerts": ["gala"]}', 10);
INSERT INTO public.operator_action OVERRIDING SYSTEM VALUE VALUES (21, '2025-01-01 12:00:38.458677+00', 'arbiters', 'put concert', '{"concert": "play"}', NULL);
INSERT INTO public.operator_action OVERRIDING SYSTEM VALUE VALUES (22, '2025-01-01 12:00:38.358+00', 'test', 'arbiter command', '{"command": "{\"put_concert\":{\"concert\":\"play\"}}", "concerts": ["play"]}', 12);
INSERT INTO public.operator_action OVERRIDING SYSTEM VALUE VALUES (23, '2025-01-01 12:01:05.714+00', 'test', 'arbiter command', '{"command": "{\"set_channel\":{\"channel\":\"agency\",\"pool\":\"play/S\",\"request\":{\"given\":10,\"limit\":20,\"returned\":2}}}", "concerts": ["play"]}', 13);
INSERT INTO public.operator_action OVERRIDING SYSTEM VALUE VALUES (24, '2025-01-01 12:01:06.014403+00', 'arbiters', 'put concert', '{"concert": "lobby"}', NULL);
INSERT INTO public.operator_action OVERRIDING SYSTEM VALUE VALUES (25, '2025-01-01 12:01:06.002+00', 'test', 'arbiter command', '{"command": "{\"put_concert\":{\"concert\":\"lobby\"}}", "concerts": ["lobby"]}', 14);
INSERT INTO public.operator_action OVERRIDING SYSTEM VALUE VALUES (26, '2025-01-01 12:01:07.82767+00', 'arbiters', 'pause sale', '{"concert": "spring"}', NULL);
INSERT INTO public.operator_action OVERRIDING SYSTEM VALUE VALUES (27, '2025-01-01 12:01:07.809+00', 'test', 'arbiter command', '{"command": "{\"pause_concert\":{\"concert\":\"spring\",\"paused\":true}}", "concerts": ["spring"]}', 15);
INSERT INTO public.payment VALUES ('pi_7bgqxEPSWSi8NNki6hhfQdKG', 'sandbox', 2, 1099511627777, 3000, 'EUR', 'succeeded', false, 'pi_7bgqxEPSWSi8NNki6hhfQdKG_secret_wYifIe7S5YXUXGSXcD8nfTsY', NULL, '2025-01-01 12:00:18.106929+00', '2025-01-01 12:00:18.20747+00', '2025-01-01 13:03:12.412611+00');
INSERT INTO public.payment VALUES ('pi_ywSXVTDv1Y6IX9K9zhHxfKQa', 'sandbox', 1, 1099511627777, 2000, 'EUR', 'succeeded', false, 'pi_ywSXVTDv1Y6IX9K9zhHxfKQa_secret_QGLWkLr6KIt8z8x3apz7mrzZ', NULL, '2025-01-01 12:00:30.367119+00', '2025-01-01 12:00:30.397829+00', '2025-01-01 13:01:45.19331+00');
INSERT INTO public.payment VALUES ('pi_GbCW20YiPIgapfRHx3akHZYX', 'sandbox', 1, 1099511627778, 2000, 'EUR', 'succeeded', false, 'pi_GbCW20YiPIgapfRHx3akHZYX_secret_ppcLb5TkWZw92VyqO03jZmpn', NULL, '2025-01-01 12:00:34.376619+00', '2025-01-01 12:00:34.398021+00', '2025-01-01 13:02:23.883339+00');
INSERT INTO public.payment VALUES ('pi_je89f6yrzOqJSpiXo3eepQLA', 'sandbox', 1, 1099511627779, 2000, 'EUR', 'refunded', false, 'pi_je89f6yrzOqJSpiXo3eepQLA_secret_lAOFNM22oe4ukH4ZD3NvZncB', NULL, '2025-01-01 12:00:36.683712+00', '2025-01-01 12:00:37.911763+00', '2025-01-01 13:02:10.366433+00');
INSERT INTO public.payment VALUES ('pi_3rBo1Ln2BFv340aKOQcvw5zC', 'sandbox', 7, 1099511627777, 11800, 'EUR', 'succeeded', false, 'pi_3rBo1Ln2BFv340aKOQcvw5zC_secret_fkdUUar1OyMfVJWevWwbFIYU', NULL, '2025-01-01 12:00:40.490182+00', '2025-01-01 12:00:40.518088+00', '2025-01-01 13:01:00.135412+00');
INSERT INTO public.payment VALUES ('pi_Aw9lXMub4pCwLDgswubLUXZZ', 'sandbox', 1, 1099511627780, 2000, 'EUR', 'open', false, 'pi_Aw9lXMub4pCwLDgswubLUXZZ_secret_HdMVSRwCadHcrpuyIZ4ebZLg', NULL, '2025-01-01 12:01:07.773852+00', '2025-01-01 12:01:07.773852+00', '2025-01-01 13:01:32.186574+00');
INSERT INTO public.person_salt VALUES ('298636a0-2033-4cf5-3139-8632191ae056', 'feb068e4-c374-2b6b-6f12-3623b541da37');
INSERT INTO public.queue_generation VALUES (1, 0, 1, 4, 5, NULL, NULL);
INSERT INTO public.queue_generation VALUES (2, 0, 1, 1, 1, NULL, NULL);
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
INSERT INTO public.quota VALUES (2, 0, 100, 0, 3, 0, 3, 0, 0, 1735732817054, NULL, NULL, NULL, NULL, NULL, DEFAULT, DEFAULT, DEFAULT, DEFAULT);
INSERT INTO public.quota VALUES (4, 0, 0, 0, 0, 0, 0, 0, 0, 0, NULL, NULL, NULL, NULL, NULL, DEFAULT, DEFAULT, DEFAULT, DEFAULT);
INSERT INTO public.quota VALUES (4, 1, 0, 0, 0, 0, 0, 0, 0, 0, NULL, NULL, NULL, NULL, NULL, DEFAULT, DEFAULT, DEFAULT, DEFAULT);
INSERT INTO public.quota VALUES (5, 0, 0, 0, 0, 0, 0, 0, 0, 0, NULL, NULL, NULL, NULL, NULL, DEFAULT, DEFAULT, DEFAULT, DEFAULT);
INSERT INTO public.quota VALUES (6, 0, 0, 0, 0, 0, 0, 0, 0, 0, NULL, NULL, NULL, NULL, NULL, DEFAULT, DEFAULT, DEFAULT, DEFAULT);
INSERT INTO public.quota VALUES (7, 1, 100, 0, 0, 0, 0, 0, 0, 0, NULL, NULL, NULL, NULL, NULL, DEFAULT, DEFAULT, DEFAULT, DEFAULT);
INSERT INTO public.quota VALUES (7, 0, 20, 0, 2, 0, 2, 0, 0, 1735732839351, NULL, NULL, '{[11,21),[33,43)}', '{[13,21),[33,43)}', NULL, DEFAULT, DEFAULT, DEFAULT, DEFAULT);
INSERT INTO public.quota VALUES (1, 0, 100, 0, 8, 0, 6, 2, 0, 1735732866656, NULL, NULL, NULL, NULL, NULL, DEFAULT, DEFAULT, DEFAULT, DEFAULT);
INSERT INTO public.quota VALUES (9, 0, 5, 1, 0, 0, 0, 0, 0, 0, NULL, 1, NULL, NULL, NULL, DEFAULT, DEFAULT, DEFAULT, DEFAULT);
INSERT INTO public.refinery_schema_history VALUES (1, 'region', '2025-01-01T12:00:08.080529975Z', '4065342079909430207');
INSERT INTO public.refinery_schema_history VALUES (2, 'former_limits', '2025-01-01T12:00:09.133408717Z', '6146694395872070801');
INSERT INTO public.refinery_schema_history VALUES (3, 'reversals', '2025-01-01T12:00:09.150448577Z', '15713835701903990902');
INSERT INTO public.refinery_schema_history VALUES (4, 'endpoint_limit', '2025-01-01T12:00:09.186062617Z', '7493588263837558834');
INSERT INTO public.refinery_schema_history VALUES (5, 'restore_search', '2025-01-01T12:00:09.190661496Z', '7062802536885242854');
INSERT INTO public.refinery_schema_history VALUES (6, 'backup_regions', '2025-01-01T12:00:09.223773483Z', '16287003861900706837');
INSERT INTO public.refinery_schema_history VALUES (7, 'concert_times', '2025-01-01T12:00:09.240184886Z', '7594010926882131667');
INSERT INTO public.refinery_schema_history VALUES (8, 'buyer_mails', '2025-01-01T12:00:09.248428373Z', '2813883981653306397');
INSERT INTO public.refinery_schema_history VALUES (9, 'door_events', '2025-01-01T12:00:09.270117392Z', '11897267873679858268');
INSERT INTO public.refinery_schema_history VALUES (10, 'copy_changes', '2025-01-01T12:00:09.33199458Z', '6327203148529819903');
INSERT INTO public.refinery_schema_history VALUES (11, 'draws', '2025-01-01T12:00:09.498271477Z', '12482179579712914383');
INSERT INTO public.refinery_schema_history VALUES (12, 'saved_cards', '2025-01-01T12:00:09.642767844Z', '7992996515043014013');
INSERT INTO public.refinery_schema_history VALUES (13, 'gates', '2025-01-01T12:00:09.698405396Z', '16073445196644950634');
INSERT INTO public.refinery_schema_history VALUES (14, 'running_draws_compatible', '2025-01-01T12:00:09.710002206Z', '14508564618091320075');
INSERT INTO public.refinery_schema_history VALUES (15, 'catalogue', '2025-01-01T12:00:09.726013275Z', '803070172899174892');
INSERT INTO public.refinery_schema_history VALUES (16, 'invoices', '2025-01-01T12:00:09.813984693Z', '8543250450916597782');
INSERT INTO public.refinery_schema_history VALUES (17, 'transfers', '2025-01-01T12:00:09.94612687Z', '6906350753431653548');
INSERT INTO public.refinery_schema_history VALUES (18, 'seats', '2025-01-01T12:00:09.974180782Z', '7919413253144455001');
INSERT INTO public.refund VALUES ('019421bd-3df2-708a-a9d9-57f76d5e704e', 'pi_je89f6yrzOqJSpiXo3eepQLA', 1, 1099511627779, 2000, 'EUR', true, 'buyer', 're_X2jYXVctUS9cPEUqaOvJYs88', '2025-01-01 12:00:37.863243+00', '2025-01-01 12:00:37.911763+00', false, 1, '2025-01-01 12:00:37.911763+00', 'unsent', 0, 0, 2000, 0, NULL, 0, '2025-01-01 12:00:37.893931+00', NULL);
INSERT INTO public.region VALUES (true, 'east', 'd9f0fb81-ce40-4538-8ba5-045fdafeca08', 'arbiters', 0, 0, 1, '{}', '7454915617249164930:1:d9f0fb81ce4045388ba5045fdafeca08', NULL, NULL, NULL, '2025-01-01 12:01:07.336109+00', '2025-01-01 12:01:07.334091+00', 0, 14, false, '{"east": "west", "west": "east"}');
INSERT INTO public.rejected_range VALUES (6, 0, 1, 1, 1, 'sold_out', NULL, 5, '2025-01-01 12:01:00.762541+00');
INSERT INTO public.reservation VALUES (2, 1099511627777, '84926544-6eff-de27-b482-165308401e50', '28a22329-58e0-6eeb-cb3f-b2f0cfd1060a', NULL, 1735732817054, 'sold', NULL, 0, 3, 0, 3000, '2025-01-01 12:00:17.089611+00', NULL, '2025-01-01 13:03:12.412611+00', false, false, false, 'pi_7bgqxEPSWSi8NNki6hhfQdKG', NULL, NULL, 'EQEEAwRlYXN0BnN1bW1lcgAAAQAAAAABAZQhvOyehJJlRG7_3ie0ghZTCEAeUABUzkfmWjMpLo1IvJCWIvL8', NULL, 2, '2025-01-01 12:00:18.20747+00', NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.reservation VALUES (1, 1099511627777, '5034cc3d-9ddb-7cdc-fecc-d2fa8aaec376', '3bc925d0-01b6-48f9-b792-3f0a8767454e', NULL, 1735732829229, 'sold', NULL, 0, 2, 0, 2000, '2025-01-01 12:00:29.28831+00', NULL, '2025-01-01 13:01:45.19331+00', false, false, false, 'pi_ywSXVTDv1Y6IX9K9zhHxfKQa', NULL, NULL, 'EQEEAgRlYXN0BnNwcmluZwAAAQAAAAABAZQhvRwtUDTMPZ3bfNz-zNL6iq7DdgAZogsZizwMiYkm-YtSnFJt', NULL, 2, '2025-01-01 12:00:30.397829+00', NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.reservation VALUES (1, 1099511627778, 'c0e7ea84-cf44-d947-5020-19c52f1bd2cc', 'e5fdd01c-f80b-4dcb-806a-327fd746298f', NULL, 1735732833197, 'sold', NULL, 0, 2, 0, 2000, '2025-01-01 12:00:33.229339+00', NULL, '2025-01-01 13:02:23.883339+00', false, false, false, 'pi_GbCW20YiPIgapfRHx3akHZYX', NULL, NULL, 'EQEEAgRlYXN0BnNwcmluZwAAAQAAAAACAZQhvSutwOfqhM9E2UdQIBnFLxvSzABCFquwUK6C6vt8UP7u3YbG', NULL, 4, '2025-01-01 12:00:34.398021+00', NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.reservation VALUES (1, 1099511627779, '25d774b4-2a04-2154-f902-ae79703bbaba', '8f0644dc-f2ce-41bd-ac4c-d7dd44857b83', NULL, 1735732835522, 'refunded', NULL, 0, 2, 2, 2000, '2025-01-01 12:00:35.541433+00', NULL, '2025-01-01 13:02:10.366433+00', false, false, false, 'pi_je89f6yrzOqJSpiXo3eepQLA', NULL, NULL, 'EQEEAgRlYXN0BnNwcmluZwAAAQAAAAADAZQhvTTCJdd0tCoEIVT5Aq55cDu6ugAo-A3FUiL3YNd6go-mdqtn', NULL, 6, '2025-01-01 12:00:37.863243+00', NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.reservation VALUES (7, 1099511627777, '762e13ed-e8f9-5c83-5b59-c0affcc4c24a', 'dad8d483-1500-40bb-9083-35c0e405e366', NULL, 1735732839351, 'sold', NULL, 0, 2, 0, 11800, '2025-01-01 12:00:39.402412+00', NULL, '2025-01-01 13:01:00.135412+00', false, false, false, 'pi_3rBo1Ln2BFv340aKOQcvw5zC', NULL, NULL, 'EQEEAgRlYXN0BHBsYXkAAAEAAAAAAQGUIb1Dt3YuE-3o-VyDW1nAr_zEwkoA6sgifb1vL1tHkMuAFZ4bZA', NULL, 2, '2025-01-01 12:00:40.518088+00', '[{"fee": 250, "amount": 5900, "vat_rate": 19}, {"fee": 250, "amount": 5900, "vat_rate": 19}]', NULL, NULL, NULL, NULL, 11);
INSERT INTO public.reservation VALUES (1, 1099511627780, '49350b78-61de-f495-0d33-8b53bbde7742', 'e513ea4b-00d6-4a55-a438-580f3e32203b', NULL, 1735732866656, 'held', NULL, 0, 2, 0, 2000, '2025-01-01 12:01:06.676574+00', NULL, '2025-01-01 13:01:32.186574+00', false, false, false, 'pi_Aw9lXMub4pCwLDgswubLUXZZ', NULL, NULL, 'EQEEAgRlYXN0BnNwcmluZwAAAQAAAAAEAZQhva5gSTULeGHe9JUNM4tTu953QgAXxWmfoYv5E2ECyVmoo7ei', NULL, 9, '2025-01-01 12:01:06.676574+00', NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.reversal VALUES ('pi_je89f6yrzOqJSpiXo3eepQLA', 're_X2jYXVctUS9cPEUqaOvJYs88', 1, 2000, 'succeeded', '019421bd-3df2-708a-a9d9-57f76d5e704e', NULL, '2025-01-01 12:00:37.893931+00', '2025-01-01 12:00:37.911763+00');
INSERT INTO public.sales_rollup VALUES (5, 2, 3);
INSERT INTO public.sales_rollup VALUES (10, 1, 3);
INSERT INTO public.sales_rollup VALUES (12, 1, 5);
INSERT INTO public.sales_rollup VALUES (14, 1, 7);
INSERT INTO public.sales_rollup VALUES (19, 7, 3);
INSERT INTO public.seat_map VALUES ('3d6994b9a8ab5e81355aaa38ac8a303e566241dad3fb450d9d4fc7f3d325231c', '{"version":1,"blocks":[{"section":"Stalls","row":"1","seats":[1,1,10],"x":[0,8,8,8,8,8,8,8,8,8],"y":[0,0,0,0,0,0,0,0,0,0]},{"section":"Stalls","row":"2","seats":[1,1,10],"x":[0,8,8,8,8,8,8,8,8,8],"y":[8,0,0,0,0,0,0,0,0,0]},{"section":"Stalls","row":"3","seats":[1,1,10],"x":[0,8,8,8,8,8,8,8,8,8],"y":[16,0,0,0,0,0,0,0,0,0]},{"section":"Stalls","row":"4","seats":[1,1,10],"x":[0,8,8,8,8,8,8,8,8,8],"y":[24,0,0,0,0,0,0,0,0,0]},{"section":"Stalls","row":"5","seats":[1,1,10],"x":[0,8,8,8,8,8,8,8,8,8],"y":[32,0,0,0,0,0,0,0,0,0]},{"section":"Stalls","row":"6","seats":[1,1,10],"x":[0,8,8,8,8,8,8,8,8,8],"y":[40,0,0,0,0,0,0,0,0,0]},{"section":"Stalls","row":"7","seats":[1,1,10],"x":[0,8,8,8,8,8,8,8,8,8],"y":[48,0,0,0,0,0,0,0,0,0]},{"section":"Stalls","row":"8","seats":[1,1,10],"x":[0,8,8,8,8,8,8,8,8,8],"y":[56,0,0,0,0,0,0,0,0,0]},{"section":"Stalls","row":"9","seats":[1,1,10],"x":[0,8,8,8,8,8,8,8,8,8],"y":[64,0,0,0,0,0,0,0,0,0]},{"section":"Stalls","row":"10","seats":[1,1,10],"x":[0,8,8,8,8,8,8,8,8,8],"y":[72,0,0,0,0,0,0,0,0,0]}],"categories":[{"name":"Stalls","seats":"0-9,11-20,22-31,33-42,44-53,55-64,66-75,77-86,88-97,99-108"}],"wheelchair_spaces":[{"space":99,"companions":"100"}],"stage":{"x":36,"y":-16}}', '2025-01-01 12:00:38.45373+00');
INSERT INTO public.ticket VALUES ('019421bc-f130-7722-bf17-d2631adda349', 2, 1099511627777, 1, 0, '84926544-6eff-de27-b482-165308401e50', 'valid', '2025-01-01 12:00:18.20747+00', NULL, NULL, 787, NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.ticket VALUES ('019421bc-f130-7722-bf17-d264061303b0', 2, 1099511627777, 2, 0, '84926544-6eff-de27-b482-165308401e50', 'valid', '2025-01-01 12:00:18.20747+00', NULL, NULL, 787, NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.ticket VALUES ('019421bc-f130-7722-bf17-d26580bf34bd', 2, 1099511627777, 3, 0, '84926544-6eff-de27-b482-165308401e50', 'valid', '2025-01-01 12:00:18.20747+00', NULL, NULL, 787, NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.ticket VALUES ('019421bd-20c5-712f-9ee9-9c5a2ea05ecf', 1, 1099511627777, 1, 0, '5034cc3d-9ddb-7cdc-fecc-d2fa8aaec376', 'valid', '2025-01-01 12:00:30.397829+00', NULL, NULL, 861, NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.ticket VALUES ('019421bd-20c5-712f-9ee9-9c5b72f7d21d', 1, 1099511627777, 2, 0, '5034cc3d-9ddb-7cdc-fecc-d2fa8aaec376', 'valid', '2025-01-01 12:00:30.397829+00', NULL, NULL, 861, NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.ticket VALUES ('019421bd-3063-72c5-81fe-548a0854b330', 1, 1099511627778, 2, 0, 'c0e7ea84-cf44-d947-5020-19c52f1bd2cc', 'valid', '2025-01-01 12:00:34.398021+00', NULL, NULL, 880, NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.ticket VALUES ('019421bd-3063-72c5-81fe-54893b2841db', 1, 1099511627778, 1, 0, 'c0e7ea84-cf44-d947-5020-19c52f1bd2cc', 'used', '2025-01-01 12:00:34.398021+00', '2025-01-01 12:00:35.512663+00', NULL, 890, NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.ticket VALUES ('019421bd-3995-73b4-a8f6-97aed168db4e', 1, 1099511627779, 1, 0, '25d774b4-2a04-2154-f902-ae79703bbaba', 'void', '2025-01-01 12:00:36.752805+00', NULL, '019421bd-3df2-708a-a9d9-57f76d5e704e', 910, NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.ticket VALUES ('019421bd-3995-73b4-a8f6-97afd96d7879', 1, 1099511627779, 2, 0, '25d774b4-2a04-2154-f902-ae79703bbaba', 'void', '2025-01-01 12:00:36.752805+00', NULL, '019421bd-3df2-708a-a9d9-57f76d5e704e', 910, NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.ticket VALUES ('019421bd-484f-759e-affd-c848d5300c68', 7, 1099511627777, 1, 0, '057721e1-b187-4c46-a100-50199f527fed', 'valid', '2025-01-01 12:00:40.518088+00', NULL, NULL, 971, '3d4da118-0513-aff3-b2f7-67b268d20c7a', 1, NULL, '2025-01-01 12:00:41.636216+00', 11);
INSERT INTO public.ticket VALUES ('019421bd-484f-759e-affd-c849e55a98f8', 7, 1099511627777, 2, 0, '762e13ed-e8f9-5c83-5b59-c0affcc4c24a', 'valid', '2025-01-01 12:00:40.518088+00', NULL, NULL, 972, NULL, NULL, '43b990f8-e745-06e2-e057-3db7b78a912c', NULL, 12);
INSERT INTO public.ticket_copy VALUES ('019421bc-f09a-73d8-a40f-7799197aa12d', 'west', 'summer', 'A', 1099511627777, 1, 1, 'db71dfc6-31b3-9411-0fdc-5460a0ce962b', NULL, 'EQEEAQR3ZXN0BnN1bW1lcgAAAQAAAAABAZQhvOya23HfxjGzlBEP3FRgoM6WKwA0jnFAr57_Qhyg_NO36al6', 'GAGUIbzwmnPYpA93mRl6oS3bcd_GMbOUEQ_cVGCgzpYrBnN1bW1lcgFBBHdlc3T7cswVP_PSqyQn_rP59q6X5m_2FsSrskFdeR5E8BrI9Xy1ijqXz5qGfkjHg420tCGx3jUudHDL74EhemSxt4ME', 1000, 'EUR', 'pi_nWjwYnkypBIQDW5vGrRt5o4x', 'valid', '2025-01-01 12:00:18.054+00', NULL, false, NULL, NULL, NULL, NULL, 792, NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.ticket_copy VALUES ('019421bc-f13f-7366-9bd5-01052bfed9a9', 'west', 'summer', 'A', 1099511627778, 1, 3, '5b643fc1-85e1-31e5-5aec-d0fd0f97a0c7', NULL, 'EQEEAwR3ZXN0BnN1bW1lcgAAAQAAAAACAZQhvOygW2Q_wYXhMeVa7ND9D5egxwAG3ZnTZlPF1etYGCYt47y4', 'GAGUIbzxP3Nmm9UBBSv-2albZD_BheEx5Vrs0P0Pl6DHBnN1bW1lcgFBBHdlc3RV3NsbXZcXFHx8Wxm825GAHdyk6xsdIp9ENXukLI1b2ZOS9JXL9ua2fp1vo2GrCfwXqGzJ87nH3m3gQicZ3XYF', 3000, 'EUR', 'pi_YmRumdR2OJMfEVprz4OML6GJ', 'valid', '2025-01-01 12:00:18.222+00', NULL, false, NULL, NULL, NULL, NULL, 792, NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.ticket_copy VALUES ('019421bc-f13f-7366-9bd5-0106c5f57a22', 'west', 'summer', 'A', 1099511627778, 2, 3, '5b643fc1-85e1-31e5-5aec-d0fd0f97a0c7', NULL, 'EQEEAwR3ZXN0BnN1bW1lcgAAAQAAAAACAZQhvOygW2Q_wYXhMeVa7ND9D5egxwAG3ZnTZlPF1etYGCYt47y4', 'GAGUIbzxP3Nmm9UBBsX1eiJbZD_BheEx5Vrs0P0Pl6DHBnN1bW1lcgFBBHdlc3SY0BiXQKIQn_x-gCQoXZgOM-6XxAbstiE4D0V8vVmsNU0GfmhcMxi24GtZgGWdxsKzTKmUHdo_rhnVl7qU1o4E', 3000, 'EUR', 'pi_YmRumdR2OJMfEVprz4OML6GJ', 'valid', '2025-01-01 12:00:18.222+00', NULL, false, NULL, NULL, NULL, NULL, 792, NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.ticket_copy VALUES ('019421bc-f13f-7366-9bd5-010758feec18', 'west', 'summer', 'A', 1099511627778, 3, 3, '5b643fc1-85e1-31e5-5aec-d0fd0f97a0c7', NULL, 'EQEEAwR3ZXN0BnN1bW1lcgAAAQAAAAACAZQhvOygW2Q_wYXhMeVa7ND9D5egxwAG3ZnTZlPF1etYGCYt47y4', 'GAGUIbzxP3Nmm9UBB1j-7BhbZD_BheEx5Vrs0P0Pl6DHBnN1bW1lcgFBBHdlc3RuForfjtTJn4s35NRQbbhlp1iaL4EGA_V9KTu6637BjEm8LFrBq8r6I36D9-Y7rKXZcNTG5nbe60zO7r7SCLMM', 3000, 'EUR', 'pi_YmRumdR2OJMfEVprz4OML6GJ', 'valid', '2025-01-01 12:00:18.222+00', NULL, false, NULL, NULL, NULL, NULL, 792, NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.ticket_copy VALUES ('019421bc-f694-755f-b881-1ef3df2efc16', 'west', 'summer', 'A', 1099511627779, 1, 2, '9cf2d546-a27b-ccf6-aa99-73b412cadb7d', NULL, 'EQEEAgR3ZXN0BnN1bW1lcgAAAQAAAAADAZQhvO3anPLVRqJ7zPaqmXO0EsrbfQC1fUPh-f-9Xwu6vq6DRJvp', 'GAGUIbz2lHVfuIEe898u_Bac8tVGonvM9qqZc7QSytt9BnN1bW1lcgFBBHdlc3R9uZ1b5JCxJDIzRqOStoGt89wVFP2mRMtLuGcZL53Im97Lj1Rp4aR6AU5wZsO8MZIq47Xf0Ny3jxk_XRZc8xgO', 2000, 'EUR', 'pi_bJxuZxKGL6Nufj2aE84SiqNS', 'valid', '2025-01-01 12:00:19.598+00', NULL, false, NULL, NULL, NULL, NULL, 794, NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.ticket_copy VALUES ('019421bc-f694-755f-b881-1ef49b96b76a', 'west', 'summer', 'A', 1099511627779, 2, 2, '9cf2d546-a27b-ccf6-aa99-73b412cadb7d', NULL, 'EQEEAgR3ZXN0BnN1bW1lcgAAAQAAAAADAZQhvO3anPLVRqJ7zPaqmXO0EsrbfQC1fUPh-f-9Xwu6vq6DRJvp', 'GAGUIbz2lHVfuIEe9JuWt2qc8tVGonvM9qqZc7QSytt9BnN1bW1lcgFBBHdlc3SmYjBRkSxdWqpDBY5n7eLK76Hwez5Hhova2eBGytICSaHmbDAbUWlLDgvlJLeggBwf7Pg2JKkQrSzuRGYlmG8B', 2000, 'EUR', 'pi_bJxuZxKGL6Nufj2aE84SiqNS', 'valid', '2025-01-01 12:00:19.598+00', NULL, false, NULL, NULL, NULL, NULL, 794, NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.ticket_copy VALUES ('019421bd-275a-70b7-a81d-28f398c4e125', 'west', 'spring', 'A', 1099511627777, 1, 2, '02f56a57-00a8-99e4-a586-4fb9892af873', NULL, 'EQEEAgR3ZXN0BnNwcmluZwAAAQAAAAABAZQhvSULAvVqVwComeSlhk-5iSr4cwBxIuPa7xP8oPWWLKK6ZC8J', 'GAGUIb0nWnC3qB0o85jE4SUC9WpXAKiZ5KWGT7mJKvhzBnNwcmluZwFBBHdlc3TJeOF11ycQLcxWueA1vkLblkSzSyFKpgEFj__U9XXwZM0yMrp3DKd32oOUt4iixTPJS-KZKPeL_TqpOFK9-2kF', 2000, 'EUR', 'pi_aCEW3kWUtp5Itflo8syt4FGa', 'valid', '2025-01-01 12:00:32.087+00', NULL, false, NULL, NULL, NULL, NULL, 869, NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.ticket_copy VALUES ('019421bd-275a-70b7-a81d-28f45cf3c2e6', 'west', 'spring', 'A', 1099511627777, 2, 2, '02f56a57-00a8-99e4-a586-4fb9892af873', NULL, 'EQEEAgR3ZXN0BnNwcmluZwAAAQAAAAABAZQhvSULAvVqVwComeSlhk-5iSr4cwBxIuPa7xP8oPWWLKK6ZC8J', 'GAGUIb0nWnC3qB0o9FzzwuYC9WpXAKiZ5KWGT7mJKvhzBnNwcmluZwFBBHdlc3T45mWz01URKSuyN7DF3C8dSkoT6_nyZyWnZQDcuRTXwJYue85Epzu_i_aHkG8ggrIiCqVRRp7t3Z1Avo-UL9QC', 2000, 'EUR', 'pi_aCEW3kWUtp5Itflo8syt4FGa', 'valid', '2025-01-01 12:00:32.087+00', NULL, false, NULL, NULL, NULL, NULL, 869, NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.ticket_copy VALUES ('019421bd-4f67-72c6-b015-91ea611b518c', 'west', 'play', 'A', 1099511627777, 1, 2, '18981386-5a6a-e96f-7272-9ea437187267', NULL, 'EQEEAgR3ZXN0BHBsYXkAAAEAAAAAAQGUIb1MuRiYE4ZaaulvcnKepDcYcmcAkQNK--_mcRwTVqY1qer4sw', 'GAGUIb1PZ3LGsBWR6mEbUYwYmBOGWmrpb3JynqQ3GHJnBHBsYXkBQQR3ZXN0XxfM0K21VB67DDYY-9KAR2CAPW63BtfbsXlsUCEQxzD74ght0QadSWwMmiXHuTSsiMLv1FFpXnpxEwJhtCtTDw', 11800, 'EUR', 'pi_wOuikwJMQn0pcOLLDME11ivK', 'void', '2025-01-01 12:00:42.341+00', NULL, true, '019421bd-53c1-720d-b427-f05b13db315a', NULL, NULL, NULL, 978, '{"fee": 250, "amount": 5900, "vat_rate": 19}', NULL, NULL, NULL, NULL, 0);
INSERT INTO public.ticket_copy VALUES ('019421bd-4f67-72c6-b015-91eb6a263064', 'west', 'play', 'A', 1099511627777, 2, 2, '18981386-5a6a-e96f-7272-9ea437187267', NULL, 'EQEEAgR3ZXN0BHBsYXkAAAEAAAAAAQGUIb1MuRiYE4ZaaulvcnKepDcYcmcAkQNK--_mcRwTVqY1qer4sw', 'GAGUIb1PZ3LGsBWR62omMGQYmBOGWmrpb3JynqQ3GHJnBHBsYXkBQQR3ZXN0DCI1PUGlsHY5-njl82yYvUpnIA3WfRkKenUzHvS6bC_R6NIgmVO2bYLJUUNBF7KEiOrA2biN7qvoDwwwC7Z5Ag', 11800, 'EUR', 'pi_wOuikwJMQn0pcOLLDME11ivK', 'void', '2025-01-01 12:00:42.341+00', NULL, true, '019421bd-53c1-720d-b427-f05b13db315a', NULL, NULL, NULL, 978, '{"fee": 250, "amount": 5900, "vat_rate": 19}', NULL, NULL, NULL, NULL, 1);
INSERT INTO public.ticket_copy VALUES ('019421bd-998b-7151-8c5a-eaf426f34b50', 'west', 'gala', 'A', 1099511627777, 1, 2, '609075dc-8d64-d2fc-02c4-52d12bf30dcf', NULL, 'EQEEAgR3ZXN0BGdhbGEAAAEAAAAAAQGUIb0_kmCQddyNZNL8AsRS0SvzDc8AU_x74iryL1uH91RG903VwA', 'GAGUIb2Zi3FRjFrq9CbzS1BgkHXcjWTS_ALEUtEr8w3PBGdhbGEBQQR3ZXN0p5-DNMrYfE8b_XMsUjG7voFtno21CQrxuawQBam5Oe_wWJL-akcBF2hgzIeglCJgB1GIz5VOXA8cdJKNYzHoAw', 2000, 'EUR', 'pi_f04xfMqBFqExHtbZBxEV9EPn', 'valid', '2025-01-01 12:01:01.32+00', NULL, false, NULL, NULL, NULL, NULL, 1004, NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.ticket_copy VALUES ('019421bd-998b-7151-8c5a-eaf5156f8e01', 'west', 'gala', 'A', 1099511627777, 2, 2, '609075dc-8d64-d2fc-02c4-52d12bf30dcf', NULL, 'EQEEAgR3ZXN0BGdhbGEAAAEAAAAAAQGUIb0_kmCQddyNZNL8AsRS0SvzDc8AU_x74iryL1uH91RG903VwA', 'GAGUIb2Zi3FRjFrq9RVvjgFgkHXcjWTS_ALEUtEr8w3PBGdhbGEBQQR3ZXN0E__WoIt1Sl4UULku3nI9Ezr1Ba-6Qu6nirLwX4S9UGFRO5w4Duxl-4G18f6asid3Nm83s34dN57YVd4p7tcIBg', 2000, 'EUR', 'pi_f04xfMqBFqExHtbZBxEV9EPn', 'valid', '2025-01-01 12:01:01.32+00', NULL, false, NULL, NULL, NULL, NULL, 1004, NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.tier VALUES (1, 0, 'A', 'A', 1000, 'EUR', NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.tier VALUES (2, 0, 'A', 'A', 1000, 'EUR', NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.tier VALUES (4, 0, 'A', 'Stalls', 5900, 'EUR', 250, '[{"fee": 100, "name": "child", "proof": "Proof of age", "title": "Child", "amount": 2500, "needs_code": true, "needs_full_price": true}]', NULL, NULL, NULL);
INSERT INTO public.tier VALUES (4, 1, 'B', 'B', 0, 'EUR', NULL, NULL, true, NULL, NULL);
INSERT INTO public.tier VALUES (5, 0, 'A', 'A', 1000, 'EUR', NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.tier VALUES (6, 0, 'A', 'A', 1000, 'EUR', NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.tier VALUES (7, 0, 'A', 'A', 5900, 'EUR', 250, NULL, NULL, '0-9,11-20,22-31,33-42,44-53,55-64,66-75,77-86,88-97,101-108', NULL);
INSERT INTO public.tier VALUES (7, 1, 'S', 'S', 2500, 'EUR', NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.tier VALUES (9, 0, 'A', 'A', 0, 'EUR', NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.webhook_event VALUES ('evt_82Dj1KPU2UXuwRToELNKFk7p', 'succeeded', '{"kind": "succeeded", "event": "evt_82Dj1KPU2UXuwRToELNKFk7p", "amount": 3000, "intent": "pi_7bgqxEPSWSi8NNki6hhfQdKG", "attached": {"entry": 1099511627777, "region": "east", "concert": "summer", "checkout": false, "held_at_s": 1735732817, "installation": "cf7ab2c2f7e809235149d02225ae6eb3"}, "currency": "EUR", "created_s": 1735732818}', '2025-01-01 12:00:18.174918+00', '2025-01-01 12:00:18.20747+00', 1, '2025-01-01 12:00:23.199727+00');
INSERT INTO public.webhook_event VALUES ('evt_mIfcVNI34UzJ2PsQFVJWU2co', 'succeeded', '{"kind": "succeeded", "event": "evt_mIfcVNI34UzJ2PsQFVJWU2co", "amount": 2000, "intent": "pi_ywSXVTDv1Y6IX9K9zhHxfKQa", "attached": {"entry": 1099511627777, "region": "east", "concert": "spring", "checkout": false, "held_at_s": 1735732829, "installation": "cf7ab2c2f7e809235149d02225ae6eb3"}, "currency": "EUR", "created_s": 1735732830}', '2025-01-01 12:00:30.387811+00', '2025-01-01 12:00:30.397829+00', 1, '2025-01-01 12:00:35.391633+00');
INSERT INTO public.webhook_event VALUES ('evt_KzSjBKu700bXv1Fum5Kvyh4M', 'succeeded', '{"kind": "succeeded", "event": "evt_KzSjBKu700bXv1Fum5Kvyh4M", "amount": 2000, "intent": "pi_GbCW20YiPIgapfRHx3akHZYX", "attached": {"entry": 1099511627778, "region": "east", "concert": "spring", "checkout": false, "held_at_s": 1735732833, "installation": "cf7ab2c2f7e809235149d02225ae6eb3"}, "currency": "EUR", "created_s": 1735732834}', '2025-01-01 12:00:34.388158+00', '2025-01-01 12:00:34.398021+00', 1, '2025-01-01 12:00:39.394729+00');
INSERT INTO public.webhook_event VALUES ('evt_zurov93TsauY6sPLl1K8IIXe', 'succeeded', '{"kind": "succeeded", "event": "evt_zurov93TsauY6sPLl1K8IIXe", "amount": 2000, "intent": "pi_je89f6yrzOqJSpiXo3eepQLA", "attached": {"entry": 1099511627779, "region": "east", "concert": "spring", "checkout": false, "held_at_s": 1735732835, "installation": "cf7ab2c2f7e809235149d02225ae6eb3"}, "currency": "EUR", "created_s": 1735732836}', '2025-01-01 12:00:36.740635+00', '2025-01-01 12:00:36.752805+00', 1, '2025-01-01 12:00:41.749785+00');
INSERT INTO public.webhook_event VALUES ('evt_7MK4d3iphnvA5WwqEPiuFVuu', 'refunded', '{"kind": "refunded", "event": "evt_7MK4d3iphnvA5WwqEPiuFVuu", "amount": 2000, "intent": "pi_je89f6yrzOqJSpiXo3eepQLA", "attached": {"entry": 1099511627779, "region": "east", "concert": "spring", "checkout": false, "held_at_s": 1735732835, "installation": "cf7ab2c2f7e809235149d02225ae6eb3"}, "currency": "EUR", "created_s": 1735732837}', '2025-01-01 12:00:37.91375+00', '2025-01-01 12:00:37.940519+00', 1, '2025-01-01 12:00:42.923528+00');
INSERT INTO public.webhook_event VALUES ('evt_lOUGv2oIX9GWcgMoTEe30Zr4', 'succeeded', '{"kind": "succeeded", "event": "evt_lOUGv2oIX9GWcgMoTEe30Zr4", "amount": 11800, "intent": "pi_3rBo1Ln2BFv340aKOQcvw5zC", "attached": {"entry": 1099511627777, "region": "east", "concert": "play", "checkout": false, "held_at_s": 1735732839, "installation": "cf7ab2c2f7e809235149d02225ae6eb3"}, "currency": "EUR", "created_s": 1735732840}', '2025-01-01 12:00:40.504538+00', '2025-01-01 12:00:40.518088+00', 1, '2025-01-01 12:00:45.515509+00');
SELECT pg_catalog.setval('public.concert_concert_id_seq', 10, true);
SELECT pg_catalog.setval('public.invoice_due_due_id_seq', 1, true);
SELECT pg_catalog.setval('public.ledger_ledger_id_seq', 22, true);
SELECT pg_catalog.setval('public.operator_action_action_id_seq', 27, true);
SELECT pg_catalog.setval('public.outbox_outbox_id_seq', 8, true);
SELECT pg_catalog.setval('public.revocation_revocation_id_seq', 1, false);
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
ALTER TABLE ONLY public.invoice_due
    ADD CONSTRAINT invoice_due_pkey PRIMARY KEY (concert_id, due_id);
ALTER TABLE ONLY public.invoice
    ADD CONSTRAINT invoice_pkey PRIMARY KEY (series, "position");
ALTER TABLE ONLY public.invoice_series
    ADD CONSTRAINT invoice_series_pkey PRIMARY KEY (series);
ALTER TABLE ONLY public.ledger
    ADD CONSTRAINT ledger_concert UNIQUE (concert_id, ledger_id);
ALTER TABLE ONLY public.ledger
    ADD CONSTRAINT ledger_pkey PRIMARY KEY (ledger_id);
ALTER TABLE ONLY public.notification
    ADD CONSTRAINT notification_pkey PRIMARY KEY (notification_id);
ALTER TABLE ONLY public.operator_action
    ADD CONSTRAINT operator_action_pkey PRIMARY KEY (action_id);
ALTER TABLE ONLY public.outbox
    ADD CONSTRAINT outbox_pkey PRIMARY KEY (outbox_id);
ALTER TABLE ONLY public.payment
    ADD CONSTRAINT payment_pkey PRIMARY KEY (intent);
ALTER TABLE ONLY public.payment_search
    ADD CONSTRAINT payment_search_pkey PRIMARY KEY (region, written_off_at);
ALTER TABLE ONLY public.person_salt
    ADD CONSTRAINT person_salt_pkey PRIMARY KEY (user_hash);
ALTER TABLE ONLY public.provider_limit
    ADD CONSTRAINT provider_limit_pkey PRIMARY KEY (only_row);
ALTER TABLE ONLY public.queue_generation
    ADD CONSTRAINT queue_generation_pkey PRIMARY KEY (concert_id, shard, generation);
ALTER TABLE ONLY public.quota
    ADD CONSTRAINT quota_pkey PRIMARY KEY (concert_id, tier);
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
CREATE INDEX concert_running ON public.concert USING gist (tstzrange(starts_at, GREATEST(starts_at, ends_at, sale_closes_at))) WHERE (starts_at < GREATEST(ends_at, sale_closes_at));
CREATE INDEX concert_seat_map ON public.concert USING btree (seat_map) WHERE (seat_map IS NOT NULL);
CREATE INDEX concert_to_delete ON public.concert USING btree (archived_at) WHERE ((archived_at IS NOT NULL) AND (deleted_at IS NULL));
CREATE INDEX concert_to_mail ON public.concert USING btree (moved_at) WHERE (mailed_to_entry IS NOT NULL);
CREATE INDEX concert_voiding ON public.concert USING btree (voiding_due_at) WHERE (voiding_due_at IS NOT NULL);
CREATE INDEX concert_with_queue ON public.concert USING btree (concert_id) WHERE has_queue;
CREATE INDEX contact_email ON public.contact USING btree (lower(email));
CREATE INDEX door_event_concert ON public.door_event USING btree (concert);
CREATE INDEX door_event_to_report ON public.door_event USING btree (report_to) WHERE (report_to IS NOT NULL);
CREATE INDEX draw_card_check ON public.draw_card USING btree (check_after) WHERE (session_at IS NOT NULL);
CREATE INDEX draw_card_customer ON public.draw_card USING btree (draw, check_after) WHERE (customer IS NOT NULL);
CREATE UNIQUE INDEX draw_card_session ON public.draw_card USING btree (session) WHERE (session IS NOT NULL);
CREATE INDEX draw_entry_user ON public.draw_entry USING btree (user_hash);
CREATE UNIQUE INDEX draw_place_entry ON public.draw_place USING btree (concert_id, region, entry);
CREATE INDEX former_limits_concert ON public.former_limits USING btree (concert_id, replaced_at);
CREATE INDEX hold_intent_batch ON public.hold_intent USING btree (batch);
CREATE UNIQUE INDEX invoice_order ON public.invoice USING btree (concert_id, entry, ordinal);
CREATE UNIQUE INDEX invoice_series_current ON public.invoice_series USING btree ((true)) WHERE (ended_at IS NULL);
CREATE INDEX invoice_user ON public.invoice USING btree (user_hash) WHERE (user_hash IS NOT NULL);
CREATE INDEX ledger_entry ON public.ledger USING btree (concert_id, entry) WHERE (kind <> 'hold'::public.ledger_kind);
CREATE INDEX notification_due ON public.notification USING btree (channel, try_after) WHERE (state = 'waiting'::text);
CREATE INDEX notification_reservation ON public.notification USING btree (concert_id, entry);
CREATE UNIQUE INDEX operator_action_copied ON public.operator_action USING btree (arbiter_number, at) WHERE (arbiter_number IS NOT NULL);
CREATE INDEX payment_cancelled ON public.payment USING btree (check_after) WHERE ((status = 'cancelled'::text) AND (check_after < 'infinity'::timestamp with time zone));
CREATE INDEX payment_open ON public.payment USING btree (check_after) WHERE (status = 'open'::text);
CREATE INDEX payment_reservation ON public.payment USING btree (concert_id, entry);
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
CREATE TRIGGER invoice_append_only BEFORE DELETE OR UPDATE OR TRUNCATE ON public.invoice FOR EACH STATEMENT EXECUTE FUNCTION public.append_only();
CREATE TRIGGER keep_former_limits AFTER UPDATE ON public.concert FOR EACH ROW WHEN ((((old.max_per_order IS DISTINCT FROM new.max_per_order) OR (old.max_per_person IS DISTINCT FROM new.max_per_person)) OR (old.max_per_identity IS DISTINCT FROM new.max_per_identity))) EXECUTE FUNCTION public.keep_former_limits();
CREATE TRIGGER ledger_append_only BEFORE UPDATE OR TRUNCATE ON public.ledger FOR EACH STATEMENT EXECUTE FUNCTION public.append_only();
CREATE TRIGGER ledger_deleted_only_if_archived AFTER DELETE ON public.ledger REFERENCING OLD TABLE AS deleted FOR EACH STATEMENT EXECUTE FUNCTION public.deleted_only_if_archived();
CREATE TRIGGER new_reversal_due AFTER INSERT ON public.reversal FOR EACH ROW EXECUTE FUNCTION public.note_payment_due();
CREATE TRIGGER note_concert_move BEFORE UPDATE OF starts_at, ends_at, venue ON public.concert FOR EACH ROW WHEN ((((old.starts_at IS DISTINCT FROM new.starts_at) OR (old.venue IS DISTINCT FROM new.venue)) OR (old.ends_at <> new.ends_at))) EXECUTE FUNCTION public.note_concert_move();
CREATE TRIGGER order_due AFTER UPDATE OF state, refunded_tickets, lines ON public.reservation FOR EACH ROW WHEN ((((new.lines -> 0) ? 'vat_rate'::text) AND (new.state = ANY (ARRAY['sold'::public.reservation_state, 'refunded'::public.reservation_state])) AND (new.amount > 0))) EXECUTE FUNCTION public.note_order_due();
CREATE TRIGGER paid_otherwise_due AFTER UPDATE OF paid_otherwise ON public.refund FOR EACH ROW WHEN ((old.paid_otherwise <> new.paid_otherwise)) EXECUTE FUNCTION public.note_payment_due();
CREATE TRIGGER payment_check_now AFTER UPDATE OF state ON public.reservation FOR EACH ROW WHEN (((new.intent IS NOT NULL) AND (new.state <> ALL (ARRAY['held'::public.reservation_state, 'expiring'::public.reservation_state])) AND ((new.state <> 'sold'::public.reservation_state) OR (new.intent IS DISTINCT FROM old.intent)))) EXECUTE FUNCTION public.payment_check_now();
CREATE TRIGGER plan_card_charges AFTER INSERT ON public.draw_place REFERENCING NEW TABLE AS placed FOR EACH STATEMENT EXECUTE FUNCTION public.plan_card_charges();
CREATE TRIGGER quota_only_grows AFTER UPDATE ON public.quota FOR EACH ROW EXECUTE FUNCTION public.quota_only_grows();
CREATE TRIGGER refund_claimed_by_old_node BEFORE UPDATE OF attempts ON public.refund FOR EACH ROW WHEN (((new.attempts > old.attempts) AND (NOT (new.claimed_at IS DISTINCT FROM old.claimed_at)))) EXECUTE FUNCTION public.skip_compared_refund();
CREATE TRIGGER revise_concert BEFORE UPDATE OF title, venue, starts_at, ends_at, cancelled_at ON public.concert FOR EACH ROW WHEN ((((((old.title IS DISTINCT FROM new.title) OR (old.venue IS DISTINCT FROM new.venue)) OR (old.starts_at IS DISTINCT FROM new.starts_at)) OR (old.ends_at IS DISTINCT FROM new.ends_at)) OR (old.cancelled_at IS DISTINCT FROM new.cancelled_at))) EXECUTE FUNCTION public.revise_concert();
CREATE TRIGGER revise_concert_details BEFORE UPDATE OF description, address, picture_url ON public.concert FOR EACH ROW WHEN ((((old.description IS DISTINCT FROM new.description) OR (old.address IS DISTINCT FROM new.address)) OR (old.picture_url IS DISTINCT FROM new.picture_url))) EXECUTE FUNCTION public.revise_concert();
CREATE TRIGGER ticket_changes BEFORE UPDATE ON public.ticket FOR EACH ROW EXECUTE FUNCTION public.note_ticket_change();
CREATE TRIGGER ticket_copy_cancelled BEFORE INSERT OR UPDATE ON public.ticket_copy FOR EACH ROW EXECUTE FUNCTION public.void_cancelled_copy();
CREATE TRIGGER ticket_copy_changes BEFORE INSERT OR UPDATE ON public.ticket_copy FOR EACH ROW EXECUTE FUNCTION public.note_ticket_change();
ALTER TABLE ONLY public.concert_lock
    ADD CONSTRAINT concert_lock_concert_id_fkey FOREIGN KEY (concert_id) REFERENCES public.concert(concert_id);
ALTER TABLE ONLY public.concert
    ADD CONSTRAINT concert_seat_map_fkey FOREIGN KEY (seat_map) REFERENCES public.seat_map(seat_map);
ALTER TABLE ONLY public.draw_list
    ADD CONSTRAINT draw_list_draw_fkey FOREIGN KEY (draw) REFERENCES public.draw(draw);
ALTER TABLE ONLY public.former_limits
    ADD CONSTRAINT former_limits_concert_id_fkey FOREIGN KEY (concert_id) REFERENCES public.concert(concert_id);
ALTER TABLE ONLY public.global_stock
    ADD CONSTRAINT global_stock_concert_id_tier_fkey FOREIGN KEY (concert_id, tier) REFERENCES public.tier(concert_id, tier);
ALTER TABLE ONLY public.payment
    ADD CONSTRAINT payment_concert_id_entry_fkey FOREIGN KEY (concert_id, entry) REFERENCES public.reservation(concert_id, entry);
ALTER TABLE ONLY public.queue_generation
    ADD CONSTRAINT queue_generation_concert_id_fkey FOREIGN KEY (concert_id) REFERENCES public.concert(concert_id);
ALTER TABLE ONLY public.quota
    ADD CONSTRAINT quota_concert_id_tier_fkey FOREIGN KEY (concert_id, tier) REFERENCES public.tier(concert_id, tier);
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
