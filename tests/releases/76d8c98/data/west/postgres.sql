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
CREATE FUNCTION public.note_ticket_change() RETURNS trigger
    LANGUAGE plpgsql
    AS $$
BEGIN
    NEW.changed_in := pg_current_xact_id()::text::bigint;
    RETURN NEW;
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
CREATE TABLE public.buyer_question (
    concert text NOT NULL,
    buyer uuid NOT NULL,
    region text NOT NULL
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
    times_given smallint DEFAULT 1 NOT NULL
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
    CONSTRAINT halt_is_complete CHECK ((num_nulls(halt_reason, halt_text, halted_identity) = ANY (ARRAY[0, 3]))),
    CONSTRAINT region_mode_check CHECK ((mode = ANY (ARRAY['standalone'::text, 'arbiters'::text]))),
    CONSTRAINT region_only_row_check CHECK (only_row),
    CONSTRAINT registration_is_complete CHECK ((num_nulls(registered_incarnation, epoch, registered_identity) = ANY (ARRAY[0, 3])))
);
CREATE VIEW public.copied_write_off AS
 SELECT copied.region,
    copied.copied_since,
    copied.written_off_at
   FROM ( SELECT c.region,
            c.copied_since,
            ( SELECT (((r.write_offs -> c.region) ->> 'at'::text))::timestamp with time zone AS timestamptz
                   FROM public.region r) AS written_off_at
           FROM public.copied_region c
          WHERE (NOT c.is_replaced)
         OFFSET 0) copied
  WHERE (copied.written_off_at IS NOT NULL);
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
    CONSTRAINT notification_event_check CHECK ((event = ANY (ARRAY['tickets.held'::text, 'order.paid'::text, 'order.refunded'::text, 'tickets.refunded'::text, 'payment.returned'::text, 'ticket.checked_in'::text]))),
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
    try_after timestamp with time zone DEFAULT now() NOT NULL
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
    CONSTRAINT available_not_negative CHECK ((((((granted - returned) - held_in) + released) + refunded) >= 0)),
    CONSTRAINT held_not_negative CHECK ((((held_in - released) - sold) >= 0)),
    CONSTRAINT quota_check CHECK (((seeded >= 0) AND (seeded <= sold))),
    CONSTRAINT quota_granted_check CHECK ((granted >= 0)),
    CONSTRAINT quota_held_in_check CHECK ((held_in >= 0)),
    CONSTRAINT quota_refunded_check CHECK ((refunded >= 0)),
    CONSTRAINT quota_released_check CHECK ((released >= 0)),
    CONSTRAINT quota_returned_check CHECK ((returned >= 0)),
    CONSTRAINT quota_sold_check CHECK ((sold >= 0)),
    CONSTRAINT refunded_at_most_sold CHECK ((refunded <= sold))
)
WITH (fillfactor='50');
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
    CONSTRAINT refund_amount_check CHECK ((amount > 0))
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
    CONSTRAINT reservation_check CHECK (((refunded_tickets >= 0) AND (refunded_tickets <= quantity))),
    CONSTRAINT reservation_check1 CHECK (((state <> ALL (ARRAY['held'::public.reservation_state, 'expiring'::public.reservation_state, 'sold'::public.reservation_state, 'refunded'::public.reservation_state, 'expired'::public.reservation_state])) OR (num_nulls(tier, amount, held_at, hold_expires_at, commit_seq) = 0))),
    CONSTRAINT reservation_check2 CHECK (((state = 'alias'::public.reservation_state) = (alias_of IS NOT NULL))),
    CONSTRAINT reservation_entry_check CHECK ((entry >= 0)),
    CONSTRAINT reservation_last_payment_check CHECK ((last_payment = ANY (ARRAY['refused'::text, 'processing'::text]))),
    CONSTRAINT reservation_quantity_check CHECK ((quantity >= 1)),
    CONSTRAINT reservation_reason_check CHECK ((reason = ANY (ARRAY['sold_out'::text, 'limit'::text, 'sale_closed'::text, 'too_many_polls'::text, 'late_payment'::text, 'held_elsewhere'::text, 'concert_cancelled'::text])))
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
    CONSTRAINT ticket_copy_status_check CHECK ((status = ANY (ARRAY['valid'::text, 'void'::text, 'used'::text])))
);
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
    t.refund_checked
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
            t_1.refund_checked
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
                    ticket_copy.refund_checked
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
                    ticket_copy.refund_checked
                   FROM public.ticket_copy
                  WHERE ((ticket_copy.concert = c.concert) AND (ticket_copy.status <> 'valid'::text) AND (ticket_copy.refund_owed IS NOT NULL))) t_1
          WHERE (t_1.region = w.region)
         OFFSET 0) t)
  WHERE (t.issued_at <= w.written_off_at);
INSERT INTO public.archived_payment VALUES ('pi_7F1rMv6cxkguV2CVzo0SiVm2', 3, 'east', 1099511627777, 2000, 'EUR', 'copied', '[]', '2025-01-01 12:00:25.476223+00');
INSERT INTO public.concert OVERRIDING SYSTEM VALUE VALUES (2, 'summer', 'summer', '', NULL, '2025-01-01 12:00:14.106+00', NULL, NULL, NULL, NULL, -1, NULL, true, false, NULL, NULL, NULL, NULL, NULL, NULL, NULL, 3600000, 4, 4, NULL, true, false, NULL, 1, 1, true, 1);
INSERT INTO public.concert OVERRIDING SYSTEM VALUE VALUES (3, 'past', 'past', '', NULL, '2025-01-01 12:00:15.095+00', '2025-01-01 12:00:20.767068+00', '2025-01-01 12:00:21.652037+00', NULL, NULL, -1, NULL, true, false, '2025-01-01 12:00:21.889417+00', '2025-01-01 12:00:22.973186+00', '2025-01-01 12:00:23.43729+00', '41756da238ed4de6ceb7e0e6b6aa0559cba826979319d57e56605d0297cedb7a', 0, 0, '2025-01-01 12:00:25.509426+00', 3600000, 4, 4, NULL, true, false, NULL, 1, 1, false, 6);
INSERT INTO public.concert OVERRIDING SYSTEM VALUE VALUES (1, 'spring', 'spring', '', NULL, '2025-01-01 12:00:13.272+00', NULL, NULL, NULL, NULL, -1, NULL, true, true, NULL, NULL, NULL, NULL, NULL, NULL, NULL, 3600000, 4, 4, NULL, true, false, NULL, 1, 1, true, 2);
INSERT INTO public.concert_lock VALUES (2, 4, NULL, 1, '7454915638252836170:1:f005dd00fb2e4918965be7f366e07898', NULL);
INSERT INTO public.concert_lock VALUES (1, 5, NULL, 1, '7454915638252836170:1:f005dd00fb2e4918965be7f366e07898', NULL);
INSERT INTO public.contact VALUES (1, 1099511627777, '8f076a59-9532-c0f9-5b6a-ecb5247fe847', 'EQEEAgR3ZXN0BnNwcmluZwAAAQAAAAABAZQhvRc2jwdqWZUywPlbauy1JH_oRwCb6PhGq_Ty_X6_9q1Jz6V2', 'Test Buyer', 'buyer@example.org', 'en', 1);
INSERT INTO public.copied_region VALUES ('east', '7454915618813633608:1:a53a528cbf3445539419b5bfb8b4d321', 888, '2025-01-01 12:00:12.229772+00', false, '2025-01-01 12:00:34.653235+00');
INSERT INTO public.global_stock VALUES (2, 0, 191, false);
INSERT INTO public.global_stock VALUES (1, 0, 194, false);
INSERT INTO public.ledger OVERRIDING SYSTEM VALUE VALUES (1, 1, 1, 'grant', 0, NULL, 100, '2025-01-01 12:00:13.51251+00', '{"term": 2, "arbiter": 1, "log_index": 8}');
INSERT INTO public.ledger OVERRIDING SYSTEM VALUE VALUES (2, 2, 1, 'grant', 0, NULL, 100, '2025-01-01 12:00:14.406534+00', '{"term": 2, "arbiter": 1, "log_index": 12}');
INSERT INTO public.ledger OVERRIDING SYSTEM VALUE VALUES (4, 2, 2, 'hold', 0, 1099511627777, 1, '2025-01-01 12:00:16.267598+00', NULL);
INSERT INTO public.ledger OVERRIDING SYSTEM VALUE VALUES (5, 2, 2, 'hold', 0, 1099511627778, 3, '2025-01-01 12:00:16.267598+00', NULL);
INSERT INTO public.ledger OVERRIDING SYSTEM VALUE VALUES (6, 2, 3, 'hold', 0, 1099511627779, 2, '2025-01-01 12:00:16.550774+00', NULL);
INSERT INTO public.ledger OVERRIDING SYSTEM VALUE VALUES (7, 2, NULL, 'sell', 0, 1099511627777, 1, '2025-01-01 12:00:17.192473+00', NULL);
INSERT INTO public.ledger OVERRIDING SYSTEM VALUE VALUES (8, 2, NULL, 'sell', 0, 1099511627778, 3, '2025-01-01 12:00:17.325206+00', NULL);
INSERT INTO public.ledger OVERRIDING SYSTEM VALUE VALUES (9, 2, NULL, 'sell', 0, 1099511627779, 2, '2025-01-01 12:00:17.60177+00', NULL);
INSERT INTO public.ledger OVERRIDING SYSTEM VALUE VALUES (11, 1, 2, 'return', 0, NULL, 100, '2025-01-01 12:00:26.722766+00', NULL);
INSERT INTO public.ledger OVERRIDING SYSTEM VALUE VALUES (12, 1, 3, 'grant', 0, NULL, 99, '2025-01-01 12:00:26.98708+00', '{"term": 2, "arbiter": 1, "log_index": 26}');
INSERT INTO public.ledger OVERRIDING SYSTEM VALUE VALUES (13, 1, 4, 'hold', 0, 1099511627777, 2, '2025-01-01 12:00:27.995164+00', NULL);
INSERT INTO public.ledger OVERRIDING SYSTEM VALUE VALUES (14, 1, NULL, 'sell', 0, 1099511627777, 2, '2025-01-01 12:00:29.153718+00', NULL);
INSERT INTO public.notification VALUES ('019421bc-edae-766d-ba8e-4d513c02c6f2', 'webhook', 'order.paid', 2, 1099511627778, NULL, NULL, 'delivered', '2025-01-01 12:00:17.325206+00', 1, '2025-01-01 12:00:18.17615+00', NULL);
INSERT INTO public.notification VALUES ('019421bc-eec3-7210-a187-8832690f53cd', 'webhook', 'order.paid', 2, 1099511627779, NULL, NULL, 'delivered', '2025-01-01 12:00:17.60177+00', 1, '2025-01-01 12:00:18.178745+00', NULL);
INSERT INTO public.notification VALUES ('019421bc-ed31-7070-84c6-9599325fc11c', 'webhook', 'order.paid', 2, 1099511627777, NULL, NULL, 'delivered', '2025-01-01 12:00:17.192473+00', 1, '2025-01-01 12:00:18.179823+00', NULL);
INSERT INTO public.notification VALUES ('019421bd-1bef-710a-af07-65e32c714ff6', 'webhook', 'order.paid', 1, 1099511627777, NULL, NULL, 'delivered', '2025-01-01 12:00:29.153718+00', 1, '2025-01-01 12:00:29.740742+00', NULL);
INSERT INTO public.notification VALUES ('019421bd-1bef-710a-af07-65e2156c74ae', 'mail', 'order.paid', 1, 1099511627777, NULL, NULL, 'delivered', '2025-01-01 12:00:29.153718+00', 1, '2025-01-01 12:00:29.792106+00', NULL);
INSERT INTO public.operator_action OVERRIDING SYSTEM VALUE VALUES (1, '2025-01-01 12:00:13.329288+00', 'arbiters', 'put concert', '{"concert": "spring"}', NULL);
INSERT INTO public.operator_action OVERRIDING SYSTEM VALUE VALUES (2, '2025-01-01 12:00:13.308+00', 'test', 'arbiter command', '{"command": "{\"put_concert\":{\"concert\":\"spring\"}}", "concerts": ["spring"]}', 1);
INSERT INTO public.operator_action OVERRIDING SYSTEM VALUE VALUES (3, '2025-01-01 12:00:14.1585+00', 'arbiters', 'put concert', '{"concert": "summer"}', NULL);
INSERT INTO public.operator_action OVERRIDING SYSTEM VALUE VALUES (4, '2025-01-01 12:00:14.128+00', 'test', 'arbiter command', '{"command": "{\"put_concert\":{\"concert\":\"summer\"}}", "concerts": ["summer"]}', 2);
INSERT INTO public.operator_action OVERRIDING SYSTEM VALUE VALUES (5, '2025-01-01 12:00:15.133154+00', 'arbiters', 'put concert', '{"concert": "past"}', NULL);
INSERT INTO public.operator_action OVERRIDING SYSTEM VALUE VALUES (6, '2025-01-01 12:00:15.113+00', 'test', 'arbiter command', '{"command": "{\"put_concert\":{\"concert\":\"past\"}}", "concerts": ["past"]}', 3);
INSERT INTO public.operator_action OVERRIDING SYSTEM VALUE VALUES (7, '2025-01-01 12:00:20.767068+00', 'arbiters', 'close', '{"concert": "past"}', NULL);
INSERT INTO public.operator_action OVERRIDING SYSTEM VALUE VALUES (8, '2025-01-01 12:00:20.733+00', 'test', 'arbiter command', '{"command": "{\"close_concert\":{\"concert\":\"past\"}}", "concerts": ["past"]}', 4);
INSERT INTO public.operator_action OVERRIDING SYSTEM VALUE VALUES (9, '2025-01-01 12:00:21.889417+00', 'arbiters', 'begin settlement', '{"concert": "past"}', NULL);
INSERT INTO public.operator_action OVERRIDING SYSTEM VALUE VALUES (10, '2025-01-01 12:00:21.857+00', 'test', 'arbiter command', '{"command": "{\"advance_settlement\":{\"concerts\":[\"past\"],\"stage\":\"settling\"}}", "concerts": ["past"]}', 5);
INSERT INTO public.operator_action OVERRIDING SYSTEM VALUE VALUES (11, '2025-01-01 12:00:22.973186+00', 'arbiters', 'settle concert', '{"concert": "past"}', NULL);
INSERT INTO public.operator_action OVERRIDING SYSTEM VALUE VALUES (12, '2025-01-01 12:00:22.939+00', 'test', 'arbiter command', '{"command": "{\"advance_settlement\":{\"concerts\":[\"past\"],\"stage\":\"settled\"}}", "concerts": ["past"]}', 6);
INSERT INTO public.operator_action OVERRIDING SYSTEM VALUE VALUES (13, '2025-01-01 12:00:23.43729+00', 'arbiters', 'archive concert', '{"concert": "past"}', NULL);
INSERT INTO public.operator_action OVERRIDING SYSTEM VALUE VALUES (14, '2025-01-01 12:00:23.402+00', 'test', 'arbiter command', '{"command": "{\"advance_settlement\":{\"concerts\":[\"past\"],\"stage\":\"archived\"}}", "concerts": ["past"]}', 7);
INSERT INTO public.operator_action OVERRIDING SYSTEM VALUE VALUES (15, '2025-01-01 12:00:35.081525+00', 'arbiters', 'pause sale', '{"concert": "spring"}', NULL);
INSERT INTO public.operator_action OVERRIDING SYSTEM VALUE VALUES (16, '2025-01-01 12:00:35.041+00', 'test', 'arbiter command', '{"command": "{\"pause_concert\":{\"concert\":\"spring\",\"paused\":true}}", "concerts": ["spring"]}', 8);
INSERT INTO public.payment VALUES ('pi_lHdCOQ8U9dOrq22JuRkytQoZ', 'sandbox', 2, 1099511627777, 1000, 'EUR', 'succeeded', false, 'pi_lHdCOQ8U9dOrq22JuRkytQoZ_secret_mzwGMHUwuVO5sfyQasrjT7aU', NULL, '2025-01-01 12:00:17.156376+00', '2025-01-01 12:00:17.192473+00', '2025-01-01 13:01:51.332598+00');
INSERT INTO public.payment VALUES ('pi_QM1MKinPGT819E6HY38Yk3Jc', 'sandbox', 2, 1099511627778, 3000, 'EUR', 'succeeded', false, 'pi_QM1MKinPGT819E6HY38Yk3Jc_secret_tDxorV4qGpd7PaPUqr27uGIG', NULL, '2025-01-01 12:00:17.291836+00', '2025-01-01 12:00:17.325206+00', '2025-01-01 13:01:32.909598+00');
INSERT INTO public.payment VALUES ('pi_u0OIRJf5lJSIxx2k1lYtY5XD', 'sandbox', 2, 1099511627779, 2000, 'EUR', 'succeeded', false, 'pi_u0OIRJf5lJSIxx2k1lYtY5XD_secret_mwIN5q7lx1K1PT1VaWfieIkY', NULL, '2025-01-01 12:00:17.5792+00', '2025-01-01 12:00:17.60177+00', '2025-01-01 13:00:56.957774+00');
INSERT INTO public.payment VALUES ('pi_Rcw7VMTQBnWUHu8EvAepe0He', 'sandbox', 1, 1099511627777, 2000, 'EUR', 'succeeded', false, 'pi_Rcw7VMTQBnWUHu8EvAepe0He_secret_FeOoI1XR8P05QSOLfOe3NqrX', NULL, '2025-01-01 12:00:29.116057+00', '2025-01-01 12:00:29.153718+00', '2025-01-01 13:02:20.819164+00');
INSERT INTO public.person_salt VALUES ('def5aecf-5074-8599-babd-b7f9a37ecc22', 'b80e2830-c2b8-e802-bb6d-c9196146cbba');
INSERT INTO public.queue_generation VALUES (2, 0, 1, 3, 3, NULL, NULL);
INSERT INTO public.queue_generation VALUES (1, 0, 1, 1, 1, NULL, NULL);
INSERT INTO public.quota VALUES (2, 0, 100, 0, 6, 0, 6, 0, 0, 1735732816518);
INSERT INTO public.quota VALUES (1, 0, 199, 100, 2, 0, 2, 0, 0, 1735732827958);
INSERT INTO public.refinery_schema_history VALUES (1, 'region', '2025-01-01T12:00:10.657646535Z', '4065342079909430207');
INSERT INTO public.refinery_schema_history VALUES (2, 'former_limits', '2025-01-01T12:00:11.39642255Z', '6146694395872070801');
INSERT INTO public.region VALUES (true, 'west', 'f005dd00-fb2e-4918-965b-e7f366e07898', 'arbiters', 0, 0, 1, '{}', '7454915638252836170:1:f005dd00fb2e4918965be7f366e07898', NULL, NULL, NULL, '2025-01-01 12:00:36.300411+00', '2025-01-01 12:00:36.293807+00', 0, 8, false);
INSERT INTO public.reservation VALUES (2, 1099511627777, '166b9b51-bfbd-0c68-ae61-e24fff3e1073', 'eb9e0ef9-dccf-e649-2261-13c9f026ec16', NULL, 1735732816201, 'sold', NULL, 0, 1, 0, 1000, '2025-01-01 12:00:16.267598+00', NULL, '2025-01-01 13:01:51.332598+00', false, false, false, 'pi_lHdCOQ8U9dOrq22JuRkytQoZ', NULL, NULL, 'EQEEAQR3ZXN0BnN1bW1lcgAAAQAAAAABAZQhvOlJFmubUb-9DGiuYeJP_z4QcwDYgVa1TH3PvsOmE5i8KU1q', NULL, 2, '2025-01-01 12:00:17.192473+00');
INSERT INTO public.reservation VALUES (2, 1099511627778, '3cacfa1e-46ca-8c80-f8af-2808746331c5', 'f44a5948-aaf0-b536-9ecd-7c9da746b5fd', NULL, 1735732816217, 'sold', NULL, 0, 3, 0, 3000, '2025-01-01 12:00:16.267598+00', NULL, '2025-01-01 13:01:32.909598+00', false, false, false, 'pi_QM1MKinPGT819E6HY38Yk3Jc', NULL, NULL, 'EQEEAwR3ZXN0BnN1bW1lcgAAAQAAAAACAZQhvOlZPKz6HkbKjID4rygIdGMxxQAwI0xh0K_dVxXLnn7Kl1Rb', NULL, 2, '2025-01-01 12:00:17.325206+00');
INSERT INTO public.reservation VALUES (2, 1099511627779, 'e1faec44-f5c2-ee74-f3e4-e2543d0d4f23', 'a03a545a-fe1d-cc87-9863-64e157c36241', NULL, 1735732816518, 'sold', NULL, 0, 2, 0, 2000, '2025-01-01 12:00:16.550774+00', NULL, '2025-01-01 13:00:56.957774+00', false, false, false, 'pi_u0OIRJf5lJSIxx2k1lYtY5XD', NULL, NULL, 'EQEEAgR3ZXN0BnN1bW1lcgAAAQAAAAADAZQhvOqG4frsRPXC7nTz5OJUPQ1PIwDy5pzEWmD3dh5x4NLiQspL', NULL, 3, '2025-01-01 12:00:17.60177+00');
INSERT INTO public.reservation VALUES (1, 1099511627777, '8f076a59-9532-c0f9-5b6a-ecb5247fe847', 'c882fc07-0f2b-4bce-99aa-d150c57cf32b', NULL, 1735732827958, 'sold', NULL, 0, 2, 0, 2000, '2025-01-01 12:00:27.995164+00', NULL, '2025-01-01 13:02:20.819164+00', false, false, false, 'pi_Rcw7VMTQBnWUHu8EvAepe0He', NULL, NULL, 'EQEEAgR3ZXN0BnNwcmluZwAAAQAAAAABAZQhvRc2jwdqWZUywPlbauy1JH_oRwCb6PhGq_Ty_X6_9q1Jz6V2', NULL, 4, '2025-01-01 12:00:29.153718+00');
INSERT INTO public.sales_rollup VALUES (7, 2, 4);
INSERT INTO public.sales_rollup VALUES (8, 2, 4);
INSERT INTO public.sales_rollup VALUES (9, 2, 4);
INSERT INTO public.sales_rollup VALUES (14, 1, 5);
INSERT INTO public.ticket VALUES ('019421bc-ed31-7070-84c6-9597e92bbcc3', 2, 1099511627777, 1, 0, '166b9b51-bfbd-0c68-ae61-e24fff3e1073', 'valid', '2025-01-01 12:00:17.192473+00', NULL, NULL, 768);
INSERT INTO public.ticket VALUES ('019421bc-edae-766d-ba8e-4d4d525db608', 2, 1099511627778, 1, 0, '3cacfa1e-46ca-8c80-f8af-2808746331c5', 'valid', '2025-01-01 12:00:17.325206+00', NULL, NULL, 772);
INSERT INTO public.ticket VALUES ('019421bc-edae-766d-ba8e-4d4eabd90372', 2, 1099511627778, 2, 0, '3cacfa1e-46ca-8c80-f8af-2808746331c5', 'valid', '2025-01-01 12:00:17.325206+00', NULL, NULL, 772);
INSERT INTO public.ticket VALUES ('019421bc-edae-766d-ba8e-4d4f08fee9e7', 2, 1099511627778, 3, 0, '3cacfa1e-46ca-8c80-f8af-2808746331c5', 'valid', '2025-01-01 12:00:17.325206+00', NULL, NULL, 772);
INSERT INTO public.ticket VALUES ('019421bc-eec3-7210-a187-882ff3de4ff9', 2, 1099511627779, 1, 0, 'e1faec44-f5c2-ee74-f3e4-e2543d0d4f23', 'valid', '2025-01-01 12:00:17.60177+00', NULL, NULL, 778);
INSERT INTO public.ticket VALUES ('019421bc-eec3-7210-a187-883035314d83', 2, 1099511627779, 2, 0, 'e1faec44-f5c2-ee74-f3e4-e2543d0d4f23', 'valid', '2025-01-01 12:00:17.60177+00', NULL, NULL, 778);
INSERT INTO public.ticket VALUES ('019421bd-1bef-710a-af07-65e0100cd4ce', 1, 1099511627777, 1, 0, '8f076a59-9532-c0f9-5b6a-ecb5247fe847', 'valid', '2025-01-01 12:00:29.153718+00', NULL, NULL, 836);
INSERT INTO public.ticket VALUES ('019421bd-1bef-710a-af07-65e1ae22dd9c', 1, 1099511627777, 2, 0, '8f076a59-9532-c0f9-5b6a-ecb5247fe847', 'valid', '2025-01-01 12:00:29.153718+00', NULL, NULL, 836);
INSERT INTO public.ticket_copy VALUES ('019421bc-ed8f-70d3-bc2d-762ee114b243', 'east', 'summer', 'A', 1099511627777, 1, 3, '0ef6b0ad-4a7c-9b5c-2a50-4b3bc674392a', NULL, 'EQEEAwRlYXN0BnN1bW1lcgAAAQAAAAABAZQhvOlRDvawrUp8m1wqUEs7xnQ5KgA6-_C3GLwHg3d7uDr9gwCA', 'GAGUIbztj3DTvC12LuEUskMO9rCtSnybXCpQSzvGdDkqBnN1bW1lcgFBBGVhc3STri9e1zBqUCoFtC42xkpSLL7XlgfsUwSzr4IyPwyj4BuioRisaqfyKK-8YxGgvIgLKVsmauR95iBiSDbwBLgH', 3000, 'EUR', 'pi_eeXBwO2WIiSrw0UPMYSnEFnn', 'valid', '2025-01-01 12:00:17.285+00', NULL, false, NULL, NULL, NULL, NULL);
INSERT INTO public.ticket_copy VALUES ('019421bc-ed8f-70d3-bc2d-762f62eab4e3', 'east', 'summer', 'A', 1099511627777, 2, 3, '0ef6b0ad-4a7c-9b5c-2a50-4b3bc674392a', NULL, 'EQEEAwRlYXN0BnN1bW1lcgAAAQAAAAABAZQhvOlRDvawrUp8m1wqUEs7xnQ5KgA6-_C3GLwHg3d7uDr9gwCA', 'GAGUIbztj3DTvC12L2LqtOMO9rCtSnybXCpQSzvGdDkqBnN1bW1lcgFBBGVhc3T3cq2MNd93ZhI0R03EcxHbkBiSfayq1kRqruvEzv3S5XNYqfB3LaF4R8n-JMUx93_l3m0gg5eAraeeXamzPDkJ', 3000, 'EUR', 'pi_eeXBwO2WIiSrw0UPMYSnEFnn', 'valid', '2025-01-01 12:00:17.285+00', NULL, false, NULL, NULL, NULL, NULL);
INSERT INTO public.ticket_copy VALUES ('019421bc-ed8f-70d3-bc2d-763080084354', 'east', 'summer', 'A', 1099511627777, 3, 3, '0ef6b0ad-4a7c-9b5c-2a50-4b3bc674392a', NULL, 'EQEEAwRlYXN0BnN1bW1lcgAAAQAAAAABAZQhvOlRDvawrUp8m1wqUEs7xnQ5KgA6-_C3GLwHg3d7uDr9gwCA', 'GAGUIbztj3DTvC12MIAIQ1QO9rCtSnybXCpQSzvGdDkqBnN1bW1lcgFBBGVhc3TmEbifrcrLXapXBj_U_OLOnwCLhA24tlM6DKJbV6jmOHCLIfPxYYZ2ArLoJIHbprYmZEKl-5BaTWrayBBJE1wK', 3000, 'EUR', 'pi_eeXBwO2WIiSrw0UPMYSnEFnn', 'valid', '2025-01-01 12:00:17.285+00', NULL, false, NULL, NULL, NULL, NULL);
INSERT INTO public.ticket_copy VALUES ('019421bd-12d8-7203-8c80-a78258f78dd5', 'east', 'spring', 'A', 1099511627777, 1, 2, '31ef71c2-9ed7-8f05-bb50-6da8076e4014', NULL, 'EQEEAgRlYXN0BnNwcmluZwAAAQAAAAABAZQhvQ4jMe9xwp7XjwW7UG2oB25AFAAf3BO9JHSixDeJIUDszCAV', 'GAGUIb0S2HIDjICnglj3jdUx73HCntePBbtQbagHbkAUBnNwcmluZwFBBGVhc3TMvMtFaIcTojobmwPcsygRqV67eGW8TE8Q-_RVhxdITnKKXmCO9wZ_3Su_-baeInwi5CgOtOQGdbBAYZ9Z0tgB', 2000, 'EUR', 'pi_88xnNIJ1dlyylsvpM5r4BXxE', 'valid', '2025-01-01 12:00:26.829+00', NULL, false, NULL, NULL, NULL, NULL);
INSERT INTO public.ticket_copy VALUES ('019421bd-12d8-7203-8c80-a783a987eba5', 'east', 'spring', 'A', 1099511627777, 2, 2, '31ef71c2-9ed7-8f05-bb50-6da8076e4014', NULL, 'EQEEAgRlYXN0BnNwcmluZwAAAQAAAAABAZQhvQ4jMe9xwp7XjwW7UG2oB25AFAAf3BO9JHSixDeJIUDszCAV', 'GAGUIb0S2HIDjICng6mH66Ux73HCntePBbtQbagHbkAUBnNwcmluZwFBBGVhc3T5OBxBrJP8X6dLlXaSbAT-RkBzUVJLlynsMcGAJZ-gC0mznpHNQfHttDIEPo7V4iuEbHgcblOzJAUVA-vTW5wH', 2000, 'EUR', 'pi_88xnNIJ1dlyylsvpM5r4BXxE', 'valid', '2025-01-01 12:00:26.829+00', NULL, false, NULL, NULL, NULL, NULL);
INSERT INTO public.ticket_copy VALUES ('019421bd-22a0-704b-a356-4b4c33cdfde8', 'east', 'spring', 'A', 1099511627778, 2, 2, '73e8ddda-a653-cdf4-0706-dce5dabcdfb0', NULL, 'EQEEAgRlYXN0BnNwcmluZwAAAQAAAAACAZQhvSBDc-jd2qZTzfQHBtzl2rzfsAA8PZyk_QFL47BYZFU5P7RA', 'GAGUIb0ioHBLo1ZLTDPN_ehz6N3aplPN9AcG3OXavN-wBnNwcmluZwFBBGVhc3TEvO3n_f-V9MHz_C7wgXeTyPCuCi2m8YHbl26j00uuSXV8qs3NyCc66-QQIgPji9zK5ey1iz27EbsD23c8ZnoC', 2000, 'EUR', 'pi_qhZ9TNLk5GUoURmwjeR5vcNQ', 'valid', '2025-01-01 12:00:30.878+00', NULL, false, NULL, NULL, NULL, NULL);
INSERT INTO public.ticket_copy VALUES ('019421bd-22a0-704b-a356-4b4b50b52c1c', 'east', 'spring', 'A', 1099511627778, 1, 2, '73e8ddda-a653-cdf4-0706-dce5dabcdfb0', NULL, 'EQEEAgRlYXN0BnNwcmluZwAAAQAAAAACAZQhvSBDc-jd2qZTzfQHBtzl2rzfsAA8PZyk_QFL47BYZFU5P7RA', 'GAGUIb0ioHBLo1ZLS1C1LBxz6N3aplPN9AcG3OXavN-wBnNwcmluZwFBBGVhc3SVBhV7evHG-gbzLMMCDjy-cNydFQK8jaFhMszHSBgdngXCwff-rU7_HWif3PaqSllUi7HiSZjxX--_jTZwmQ8D', 2000, 'EUR', 'pi_qhZ9TNLk5GUoURmwjeR5vcNQ', 'used', '2025-01-01 12:00:30.878+00', '2025-01-01 12:00:32.015+00', false, NULL, NULL, NULL, NULL);
INSERT INTO public.ticket_copy VALUES ('019421bd-29a4-7060-b62b-1a7263174c1d', 'east', 'spring', 'A', 1099511627779, 1, 2, 'e111ef8d-42e2-9301-a7a0-53a87da4ee9c', NULL, 'EQEEAgRlYXN0BnNwcmluZwAAAQAAAAADAZQhvScq4RHvjULikwGnoFOofaTunAC1syt9JiN1C_tvKTMydQZ-', 'GAGUIb0ppHBgtisacmMXTB3hEe-NQuKTAaegU6h9pO6cBnNwcmluZwFBBGVhc3SeJgWUF2feD7vCu8QAYXaJXUjUAD9BrdGono2JAB3XvSRSsYvxj77LuLuQQC1l3hqX_0bh0nrrRdQMRczIdIgL', 2000, 'EUR', 'pi_CzZWFgeP0ykep7950OBmUzm3', 'void', '2025-01-01 12:00:32.673+00', NULL, true, '019421bd-2e65-7098-b34e-a2fe12ce5cf3', NULL, NULL, NULL);
INSERT INTO public.ticket_copy VALUES ('019421bd-29a4-7060-b62b-1a73ccbe3cc4', 'east', 'spring', 'A', 1099511627779, 2, 2, 'e111ef8d-42e2-9301-a7a0-53a87da4ee9c', NULL, 'EQEEAgRlYXN0BnNwcmluZwAAAQAAAAADAZQhvScq4RHvjULikwGnoFOofaTunAC1syt9JiN1C_tvKTMydQZ-', 'GAGUIb0ppHBgtisac8y-PMThEe-NQuKTAaegU6h9pO6cBnNwcmluZwFBBGVhc3QoFTGgSwgobj5oE5dv-To7qoFjklz2A-98vVCGV1ZOA5uEiOVUYq12l9RhnWL-Hb8HXKoLi9Y4wm4ioeSHEo8O', 2000, 'EUR', 'pi_CzZWFgeP0ykep7950OBmUzm3', 'void', '2025-01-01 12:00:32.673+00', NULL, true, '019421bd-2e65-7098-b34e-a2fe12ce5cf3', NULL, NULL, NULL);
INSERT INTO public.tier VALUES (1, 0, 'A', 'A', 1000, 'EUR');
INSERT INTO public.tier VALUES (2, 0, 'A', 'A', 1000, 'EUR');
INSERT INTO public.webhook_event VALUES ('evt_XvaokqqixHlxaQhVurkKaNyz', 'succeeded', '{"kind": "succeeded", "event": "evt_XvaokqqixHlxaQhVurkKaNyz", "amount": 1000, "intent": "pi_lHdCOQ8U9dOrq22JuRkytQoZ", "attached": {"entry": 1099511627777, "region": "west", "concert": "summer", "checkout": false, "held_at_s": 1735732816}, "currency": "EUR", "created_s": 1735732817}', '2025-01-01 12:00:17.180938+00', '2025-01-01 12:00:17.192473+00', 1, '2025-01-01 12:00:22.189479+00');
INSERT INTO public.webhook_event VALUES ('evt_lKVtl4baGOpLcw3P0UsyJE0c', 'succeeded', '{"kind": "succeeded", "event": "evt_lKVtl4baGOpLcw3P0UsyJE0c", "amount": 3000, "intent": "pi_QM1MKinPGT819E6HY38Yk3Jc", "attached": {"entry": 1099511627778, "region": "west", "concert": "summer", "checkout": false, "held_at_s": 1735732816}, "currency": "EUR", "created_s": 1735732817}', '2025-01-01 12:00:17.321886+00', '2025-01-01 12:00:17.325206+00', 1, '2025-01-01 12:00:22.324099+00');
INSERT INTO public.webhook_event VALUES ('evt_snjI8oVNHsKY1MzWtsf3KNbX', 'succeeded', '{"kind": "succeeded", "event": "evt_snjI8oVNHsKY1MzWtsf3KNbX", "amount": 2000, "intent": "pi_u0OIRJf5lJSIxx2k1lYtY5XD", "attached": {"entry": 1099511627779, "region": "west", "concert": "summer", "checkout": false, "held_at_s": 1735732816}, "currency": "EUR", "created_s": 1735732817}', '2025-01-01 12:00:17.593717+00', '2025-01-01 12:00:17.60177+00', 1, '2025-01-01 12:00:22.598255+00');
INSERT INTO public.webhook_event VALUES ('evt_R7c9Gnd6IHpO2Qap8HaOO4HB', 'succeeded', '{"kind": "succeeded", "event": "evt_R7c9Gnd6IHpO2Qap8HaOO4HB", "amount": 2000, "intent": "pi_Rcw7VMTQBnWUHu8EvAepe0He", "attached": {"entry": 1099511627777, "region": "west", "concert": "spring", "checkout": false, "held_at_s": 1735732827}, "currency": "EUR", "created_s": 1735732829}', '2025-01-01 12:00:29.144235+00', '2025-01-01 12:00:29.153718+00', 1, '2025-01-01 12:00:34.148418+00');
SELECT pg_catalog.setval('public.concert_concert_id_seq', 4, true);
SELECT pg_catalog.setval('public.ledger_ledger_id_seq', 14, true);
SELECT pg_catalog.setval('public.operator_action_action_id_seq', 16, true);
SELECT pg_catalog.setval('public.outbox_outbox_id_seq', 4, true);
SELECT pg_catalog.setval('public.revocation_revocation_id_seq', 1, false);
ALTER TABLE ONLY public.archived_payment
    ADD CONSTRAINT archived_payment_pkey PRIMARY KEY (intent);
ALTER TABLE ONLY public.buyer_question
    ADD CONSTRAINT buyer_question_pkey PRIMARY KEY (concert, buyer, region);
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
ALTER TABLE ONLY public.global_stock
    ADD CONSTRAINT global_stock_pkey PRIMARY KEY (concert_id, tier);
ALTER TABLE ONLY public.hold_intent
    ADD CONSTRAINT hold_intent_pkey PRIMARY KEY (concert_id, buyer, batch);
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
CREATE INDEX concert_by_date ON public.concert USING btree (COALESCE(starts_at, '9999-01-01 00:00:00+00'::timestamp with time zone), concert);
CREATE INDEX concert_by_opening ON public.concert USING btree (sale_opens_at, concert);
CREATE INDEX concert_closing ON public.concert USING btree (sale_closes_at) WHERE (closed_at IS NULL);
CREATE INDEX concert_deleted ON public.concert USING btree (deleted_at) WHERE (deleted_at IS NOT NULL);
CREATE INDEX concert_lock_halted ON public.concert_lock USING btree (concert_id) WHERE (halt_reason IS NOT NULL);
CREATE INDEX concert_on_sale ON public.concert USING btree (concert_id) WHERE ((closed_at IS NULL) AND has_queue);
CREATE INDEX concert_opening ON public.concert USING btree (sale_opens_at) WHERE ((closed_at IS NULL) AND (NOT has_queue));
CREATE INDEX concert_to_delete ON public.concert USING btree (archived_at) WHERE ((archived_at IS NOT NULL) AND (deleted_at IS NULL));
CREATE INDEX concert_voiding ON public.concert USING btree (voiding_due_at) WHERE (voiding_due_at IS NOT NULL);
CREATE INDEX concert_with_queue ON public.concert USING btree (concert_id) WHERE has_queue;
CREATE INDEX contact_email ON public.contact USING btree (lower(email));
CREATE INDEX former_limits_concert ON public.former_limits USING btree (concert_id, replaced_at);
CREATE INDEX hold_intent_batch ON public.hold_intent USING btree (batch);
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
CREATE INDEX revocation_by_operator ON public.revocation USING btree (revoked_at) WHERE all_until;
CREATE INDEX revocation_expires ON public.revocation USING btree (expires_at);
CREATE INDEX revocation_revoked ON public.revocation USING btree (revoked_at);
CREATE INDEX revocation_to_send_revocation ON public.revocation_to_send USING btree (revocation_id);
CREATE INDEX ticket_changed ON public.ticket USING btree (changed_in);
CREATE INDEX ticket_copy_ended ON public.ticket_copy USING btree (concert) WHERE (status <> 'valid'::text);
CREATE INDEX ticket_copy_identity ON public.ticket_copy USING btree (identity_hash) WHERE (identity_hash IS NOT NULL);
CREATE INDEX ticket_copy_intent ON public.ticket_copy USING btree (intent);
CREATE INDEX ticket_copy_not_cancelled ON public.ticket_copy USING btree (concert) WHERE (refund_owed IS NULL);
CREATE INDEX ticket_copy_refund_owed ON public.ticket_copy USING btree (region, issued_at) WHERE refund_owed;
CREATE INDEX ticket_copy_refund_to_check ON public.ticket_copy USING btree (region, issued_at) WHERE (refunded AND (refund_checked IS NULL));
CREATE INDEX ticket_copy_use_to_report ON public.ticket_copy USING btree (region) WHERE use_to_report;
CREATE INDEX ticket_copy_user ON public.ticket_copy USING btree (user_hash);
CREATE INDEX ticket_ended ON public.ticket USING btree (concert_id) WHERE (status <> 'valid'::text);
CREATE INDEX ticket_issued ON public.ticket USING btree (issued_at);
CREATE INDEX trace_created ON public.trace USING btree (created_at);
CREATE INDEX trace_due ON public.trace USING btree (read_after) WHERE (read_after IS NOT NULL);
CREATE INDEX waitlist_arrival ON public.waitlist USING btree (concert_id, arrival_ms) WHERE (tier = tiers[1]);
CREATE INDEX waitlist_order ON public.waitlist USING btree (concert_id, tier, min_quantity, arrival_ms, entry) WHERE (min_quantity > 0);
CREATE INDEX webhook_event_intent ON public.webhook_event USING btree (((payload ->> 'intent'::text)));
CREATE INDEX webhook_event_open ON public.webhook_event USING btree (try_after) WHERE (processed_at IS NULL);
CREATE TRIGGER cursor_only_grows BEFORE UPDATE ON public.queue_generation FOR EACH ROW EXECUTE FUNCTION public.cursor_only_grows();
CREATE TRIGGER keep_former_limits AFTER UPDATE ON public.concert FOR EACH ROW WHEN ((((old.max_per_order IS DISTINCT FROM new.max_per_order) OR (old.max_per_person IS DISTINCT FROM new.max_per_person)) OR (old.max_per_identity IS DISTINCT FROM new.max_per_identity))) EXECUTE FUNCTION public.keep_former_limits();
CREATE TRIGGER ledger_append_only BEFORE UPDATE OR TRUNCATE ON public.ledger FOR EACH STATEMENT EXECUTE FUNCTION public.append_only();
CREATE TRIGGER ledger_deleted_only_if_archived AFTER DELETE ON public.ledger REFERENCING OLD TABLE AS deleted FOR EACH STATEMENT EXECUTE FUNCTION public.deleted_only_if_archived();
CREATE TRIGGER payment_check_now AFTER UPDATE OF state ON public.reservation FOR EACH ROW WHEN (((new.intent IS NOT NULL) AND (new.state <> ALL (ARRAY['held'::public.reservation_state, 'expiring'::public.reservation_state])) AND ((new.state <> 'sold'::public.reservation_state) OR (new.intent IS DISTINCT FROM old.intent)))) EXECUTE FUNCTION public.payment_check_now();
CREATE TRIGGER quota_only_grows BEFORE UPDATE ON public.quota FOR EACH ROW EXECUTE FUNCTION public.quota_only_grows();
CREATE TRIGGER ticket_changes BEFORE UPDATE ON public.ticket FOR EACH ROW EXECUTE FUNCTION public.note_ticket_change();
CREATE TRIGGER ticket_copy_cancelled BEFORE INSERT OR UPDATE ON public.ticket_copy FOR EACH ROW EXECUTE FUNCTION public.void_cancelled_copy();
ALTER TABLE ONLY public.concert_lock
    ADD CONSTRAINT concert_lock_concert_id_fkey FOREIGN KEY (concert_id) REFERENCES public.concert(concert_id);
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
