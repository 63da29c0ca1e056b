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
        RAISE EXCEPTION 'queue of concert % shard % generation %: it would go back', OLD.concert_id, OLD.shard,
            OLD.generation USING ERRCODE = 'check_violation';
    END IF;
    RETURN NEW;
END $$;
CREATE FUNCTION public.database_identity() RETURNS text
    LANGUAGE sql STABLE
    AS $$
    SELECT c.system_identifier || ':' || ('x' || substr(pg_walfile_name(pg_current_wal_lsn()), 1, 8))::bit(32)::bigint
           || ':' || replace(r.identity::text, '-', '')
    FROM region r, pg_control_system() c
$$;
CREATE FUNCTION public.payment_check_now() RETURNS trigger
    LANGUAGE plpgsql
    AS $$
BEGIN
    UPDATE payment SET check_after = now()
        WHERE concert_id = NEW.concert_id AND entry = NEW.entry AND status = 'open';
    RETURN NULL;
END $$;
CREATE FUNCTION public.quota_only_grows() RETURNS trigger
    LANGUAGE plpgsql
    AS $$
BEGIN
    IF NEW.granted < OLD.granted OR NEW.returned < OLD.returned OR NEW.held_in < OLD.held_in
        OR NEW.released < OLD.released OR NEW.sold < OLD.sold OR NEW.refunded < OLD.refunded
        OR NEW.epoch < OLD.epoch
    THEN
        RAISE EXCEPTION 'quota of concert % tier %: a column would go down', OLD.concert_id, OLD.tier
            USING ERRCODE = 'check_violation';
    END IF;
    RETURN NEW;
END $$;
SET default_tablespace = '';
SET default_table_access_method = heap;
CREATE TABLE public.book (
    concert_id integer NOT NULL,
    book bigint DEFAULT 0 NOT NULL,
    halted text,
    epoch bigint,
    registered_as text,
    halted_as text,
    CONSTRAINT book_book_check CHECK ((book >= 0))
)
WITH (fillfactor='20');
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
    hold_ms bigint NOT NULL,
    max_per_order smallint NOT NULL,
    max_per_person smallint NOT NULL,
    max_per_identity smallint,
    guests boolean DEFAULT true NOT NULL,
    challenge boolean DEFAULT false NOT NULL,
    waitlist_factor double precision,
    shards smallint NOT NULL,
    version bigint DEFAULT 1 NOT NULL,
    created_at timestamp with time zone DEFAULT now() NOT NULL,
    CONSTRAINT concert_concert_check CHECK ((concert ~ '^[a-z0-9][a-z0-9-]{0,31}$'::text)),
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
CREATE TABLE public.elsewhere (
    concert_id integer NOT NULL,
    tier smallint NOT NULL,
    unsold_at_most bigint NOT NULL,
    sold_out boolean NOT NULL,
    heard_at timestamp with time zone DEFAULT now() NOT NULL,
    CONSTRAINT elsewhere_unsold_at_most_check CHECK ((unsold_at_most >= 0))
)
WITH (fillfactor='20');
CREATE TABLE public.fold (
    ledger_id bigint NOT NULL,
    concert_id integer NOT NULL,
    book bigint NOT NULL
);
CREATE TABLE public.ledger (
    ledger_id bigint NOT NULL,
    concert_id integer NOT NULL,
    book bigint,
    kind public.ledger_kind NOT NULL,
    tier smallint NOT NULL,
    entry bigint,
    tickets integer NOT NULL,
    at timestamp with time zone DEFAULT now() NOT NULL,
    CONSTRAINT ledger_check CHECK (((kind = 'sell'::public.ledger_kind) = (book IS NULL))),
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
CREATE TABLE public.operator_act (
    act_id bigint NOT NULL,
    at timestamp with time zone DEFAULT now() NOT NULL,
    who text NOT NULL,
    what jsonb NOT NULL
);
ALTER TABLE public.operator_act ALTER COLUMN act_id ADD GENERATED ALWAYS AS IDENTITY (
    SEQUENCE NAME public.operator_act_act_id_seq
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
    state public.reservation_state NOT NULL,
    at timestamp with time zone DEFAULT now() NOT NULL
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
    client_secret text NOT NULL,
    checkout_url text,
    created_at timestamp with time zone DEFAULT now() NOT NULL,
    changed_at timestamp with time zone DEFAULT now() NOT NULL,
    check_after timestamp with time zone DEFAULT now() NOT NULL,
    CONSTRAINT payment_status_check CHECK ((status = ANY (ARRAY['open'::text, 'succeeded'::text, 'cancelled'::text, 'refunded'::text])))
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
    epoch bigint DEFAULT 0 NOT NULL,
    registered_as uuid NOT NULL,
    seeded bigint DEFAULT 0 NOT NULL,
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
WITH (fillfactor='20');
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
    reason text NOT NULL,
    provider_refund text,
    created_at timestamp with time zone DEFAULT now() NOT NULL,
    done_at timestamp with time zone,
    attempts integer DEFAULT 0 NOT NULL,
    try_after timestamp with time zone DEFAULT now() NOT NULL,
    CONSTRAINT refund_amount_check CHECK ((amount > 0))
);
CREATE TABLE public.region (
    only_row boolean DEFAULT true NOT NULL,
    region text NOT NULL,
    identity uuid NOT NULL,
    system_identifier text NOT NULL,
    created_at timestamp with time zone DEFAULT now() NOT NULL,
    mode text DEFAULT 'standalone'::text NOT NULL,
    incarnation bigint DEFAULT 0 NOT NULL,
    registered_incarnation bigint,
    epoch bigint,
    registered_as text,
    halted jsonb,
    halted_text text,
    halted_as text,
    last_contact_at timestamp with time zone,
    CONSTRAINT halt_is_whole CHECK ((num_nulls(halted, halted_text, halted_as) = ANY (ARRAY[0, 3]))),
    CONSTRAINT region_mode_check CHECK ((mode = ANY (ARRAY['standalone'::text, 'arbiters'::text]))),
    CONSTRAINT region_only_row_check CHECK (only_row),
    CONSTRAINT registration_is_whole CHECK ((num_nulls(registered_incarnation, epoch, registered_as) = ANY (ARRAY[0, 3])))
);
CREATE TABLE public.rejected_range (
    concert_id integer NOT NULL,
    shard smallint NOT NULL,
    generation smallint NOT NULL,
    from_seq bigint NOT NULL,
    to_seq bigint NOT NULL,
    reason text NOT NULL,
    unsold smallint[],
    book bigint NOT NULL,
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
    amount bigint,
    held_at timestamp with time zone,
    hold_expires_at timestamp with time zone,
    extended boolean DEFAULT false NOT NULL,
    revived boolean DEFAULT false NOT NULL,
    intent text,
    alias_of bigint,
    book bigint,
    changed_at timestamp with time zone DEFAULT now() NOT NULL,
    id_text text,
    CONSTRAINT reservation_check CHECK (((state <> ALL (ARRAY['held'::public.reservation_state, 'expiring'::public.reservation_state, 'sold'::public.reservation_state, 'refunded'::public.reservation_state, 'expired'::public.reservation_state])) OR ((tier IS NOT NULL) AND (amount IS NOT NULL) AND (held_at IS NOT NULL) AND (hold_expires_at IS NOT NULL) AND (book IS NOT NULL)))),
    CONSTRAINT reservation_check1 CHECK (((state = 'alias'::public.reservation_state) = (alias_of IS NOT NULL))),
    CONSTRAINT reservation_entry_check CHECK ((entry >= 0)),
    CONSTRAINT reservation_quantity_check CHECK ((quantity >= 1)),
    CONSTRAINT reservation_reason_check CHECK ((reason = ANY (ARRAY['sold_out'::text, 'limit'::text, 'sale_closed'::text, 'too_many_polls'::text, 'late_payment'::text])))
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
    CONSTRAINT tier_name_check CHECK ((name ~ '^[A-Za-z0-9][A-Za-z0-9_-]{0,15}$'::text)),
    CONSTRAINT tier_price_amount_check CHECK ((price_amount >= 0)),
    CONSTRAINT tier_price_currency_check CHECK ((price_currency ~ '^[A-Z]{3}$'::text)),
    CONSTRAINT tier_tier_check CHECK (((tier >= 0) AND (tier <= 63)))
);
CREATE TABLE public.unfolded (
    ledger_id bigint NOT NULL,
    concert_id integer NOT NULL,
    tier smallint NOT NULL,
    tickets integer NOT NULL,
    CONSTRAINT unfolded_tickets_check CHECK ((tickets > 0))
);
CREATE TABLE public.waiting (
    concert_id integer NOT NULL,
    entry bigint NOT NULL,
    tier smallint NOT NULL,
    need smallint NOT NULL,
    arrival_ms bigint NOT NULL,
    user_hash uuid NOT NULL,
    request_id uuid,
    identity_hash uuid,
    quantity smallint NOT NULL,
    any_quantity boolean NOT NULL,
    tiers smallint[] NOT NULL,
    CONSTRAINT waiting_need_check CHECK ((need >= 1))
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
INSERT INTO public.book VALUES (3, 8, NULL, 1, '7454915659147030677:1:86064e1fb9fd4df394337c4dc6c84baf', NULL);
INSERT INTO public.book VALUES (4, 0, NULL, 1, '7454915659147030677:1:86064e1fb9fd4df394337c4dc6c84baf', NULL);
INSERT INTO public.book VALUES (1, 6, NULL, 1, '7454915659147030677:1:86064e1fb9fd4df394337c4dc6c84baf', NULL);
INSERT INTO public.book VALUES (7, 1, NULL, 1, '7454915659147030677:1:86064e1fb9fd4df394337c4dc6c84baf', NULL);
INSERT INTO public.concert OVERRIDING SYSTEM VALUE VALUES (1, 'spring', 'spring', '', NULL, '2025-01-01 12:00:18.294+00', NULL, NULL, NULL, 86400000, 4, 4, NULL, true, false, NULL, 1, 2, '2025-01-01 12:00:18.345387+00');
INSERT INTO public.concert OVERRIDING SYSTEM VALUE VALUES (3, 'summer', 'summer', '', NULL, '2025-01-01 12:00:21.394+00', NULL, NULL, NULL, 86400000, 4, 4, NULL, true, false, NULL, 2, 2, '2025-01-01 12:00:21.498349+00');
INSERT INTO public.concert OVERRIDING SYSTEM VALUE VALUES (4, 'small', 'small', '', NULL, '2025-01-01 12:00:23.071+00', NULL, NULL, NULL, 86400000, 4, 4, NULL, true, false, NULL, 1, 2, '2025-01-01 12:00:23.137089+00');
INSERT INTO public.concert OVERRIDING SYSTEM VALUE VALUES (7, 'past', 'past', '', NULL, '2025-01-01 12:00:24.359+00', '2025-01-01 12:00:54.477157+00', '2025-01-01 12:00:54.937394+00', NULL, 86400000, 4, 4, NULL, true, false, NULL, 1, 4, '2025-01-01 12:00:24.405746+00');
INSERT INTO public.elsewhere VALUES (7, 0, 0, true, '2025-01-01 12:01:00.620064+00');
INSERT INTO public.elsewhere VALUES (4, 0, 3, false, '2025-01-01 12:01:00.620064+00');
INSERT INTO public.elsewhere VALUES (1, 0, 8, false, '2025-01-01 12:01:00.620064+00');
INSERT INTO public.elsewhere VALUES (1, 1, 0, true, '2025-01-01 12:01:00.620064+00');
INSERT INTO public.elsewhere VALUES (3, 0, 106, false, '2025-01-01 12:01:00.620064+00');
INSERT INTO public.fold VALUES (7, 3, 6);
INSERT INTO public.fold VALUES (9, 3, 6);
INSERT INTO public.fold VALUES (10, 3, 6);
INSERT INTO public.fold VALUES (12, 3, 8);
INSERT INTO public.fold VALUES (15, 1, 5);
INSERT INTO public.ledger OVERRIDING SYSTEM VALUE VALUES (1, 1, 1, 'grant', 0, NULL, 7, '2025-01-01 12:00:19.164656+00');
INSERT INTO public.ledger OVERRIDING SYSTEM VALUE VALUES (2, 3, 1, 'grant', 0, NULL, 50, '2025-01-01 12:00:22.262493+00');
INSERT INTO public.ledger OVERRIDING SYSTEM VALUE VALUES (3, 3, 2, 'hold', 0, 1099511627777, 1, '2025-01-01 12:00:27.476959+00');
INSERT INTO public.ledger OVERRIDING SYSTEM VALUE VALUES (4, 3, 2, 'hold', 0, 1099511627778, 3, '2025-01-01 12:00:27.476959+00');
INSERT INTO public.ledger OVERRIDING SYSTEM VALUE VALUES (5, 3, 3, 'hold', 0, 1099511627779, 2, '2025-01-01 12:00:27.638637+00');
INSERT INTO public.ledger OVERRIDING SYSTEM VALUE VALUES (6, 3, 4, 'hold', 0, 1099511627780, 2, '2025-01-01 12:00:27.797308+00');
INSERT INTO public.ledger OVERRIDING SYSTEM VALUE VALUES (7, 3, NULL, 'sell', 0, 1099511627777, 1, '2025-01-01 12:00:28.44225+00');
INSERT INTO public.ledger OVERRIDING SYSTEM VALUE VALUES (8, 3, 5, 'return', 0, NULL, 42, '2025-01-01 12:00:28.74617+00');
INSERT INTO public.ledger OVERRIDING SYSTEM VALUE VALUES (9, 3, NULL, 'sell', 0, 1099511627779, 2, '2025-01-01 12:00:28.751622+00');
INSERT INTO public.ledger OVERRIDING SYSTEM VALUE VALUES (10, 3, NULL, 'sell', 0, 1099511627778, 3, '2025-01-01 12:00:28.899232+00');
INSERT INTO public.ledger OVERRIDING SYSTEM VALUE VALUES (11, 3, 7, 'grant', 0, NULL, 42, '2025-01-01 12:00:29.197525+00');
INSERT INTO public.ledger OVERRIDING SYSTEM VALUE VALUES (12, 3, NULL, 'sell', 0, 1099511627780, 2, '2025-01-01 12:00:29.736891+00');
INSERT INTO public.ledger OVERRIDING SYSTEM VALUE VALUES (13, 1, 2, 'return', 0, NULL, 3, '2025-01-01 12:00:40.895096+00');
INSERT INTO public.ledger OVERRIDING SYSTEM VALUE VALUES (14, 1, 3, 'hold', 0, 1099511627777, 2, '2025-01-01 12:00:47.768328+00');
INSERT INTO public.ledger OVERRIDING SYSTEM VALUE VALUES (15, 1, NULL, 'sell', 0, 1099511627777, 2, '2025-01-01 12:00:49.272663+00');
INSERT INTO public.operator_act OVERRIDING SYSTEM VALUE VALUES (1, '2025-01-01 12:00:18.345387+00', 'arbiters', '{"act": "put concert", "concert": "spring"}');
INSERT INTO public.operator_act OVERRIDING SYSTEM VALUE VALUES (2, '2025-01-01 12:00:21.498349+00', 'arbiters', '{"act": "put concert", "concert": "summer"}');
INSERT INTO public.operator_act OVERRIDING SYSTEM VALUE VALUES (3, '2025-01-01 12:00:23.137089+00', 'arbiters', '{"act": "put concert", "concert": "small"}');
INSERT INTO public.operator_act OVERRIDING SYSTEM VALUE VALUES (4, '2025-01-01 12:00:24.405746+00', 'arbiters', '{"act": "put concert", "concert": "past"}');
INSERT INTO public.operator_act OVERRIDING SYSTEM VALUE VALUES (5, '2025-01-01 12:00:54.477157+00', 'arbiters', '{"act": "close", "concert": "past"}');
INSERT INTO public.payment VALUES ('pi_DMMPeXKA5cjZQYvSKJcTubSl', 'sandbox', 3, 1099511627777, 2500, 'EUR', 'succeeded', 'pi_DMMPeXKA5cjZQYvSKJcTubSl_secret_l4pbDa22nNPoIhKSCbbecoNQ', 'http://127.0.41.1:8090/checkout/pi_DMMPeXKA5cjZQYvSKJcTubSl?client_secret=pi_DMMPeXKA5cjZQYvSKJcTubSl_secret_l4pbDa22nNPoIhKSCbbecoNQ', '2025-01-01 12:00:28.34596+00', '2025-01-01 12:00:28.44225+00', '2025-01-01 12:00:28.44225+00');
INSERT INTO public.payment VALUES ('pi_tnNUIMU8hVkho3Xuo7R7kcZs', 'sandbox', 3, 1099511627779, 5000, 'EUR', 'succeeded', 'pi_tnNUIMU8hVkho3Xuo7R7kcZs_secret_Ri9LJNCxmfpxaPemNNchS9YF', 'http://127.0.41.1:8090/checkout/pi_tnNUIMU8hVkho3Xuo7R7kcZs?client_secret=pi_tnNUIMU8hVkho3Xuo7R7kcZs_secret_Ri9LJNCxmfpxaPemNNchS9YF', '2025-01-01 12:00:28.647085+00', '2025-01-01 12:00:28.751622+00', '2025-01-01 12:00:28.751622+00');
INSERT INTO public.payment VALUES ('pi_um4zx3Ub1zqo8Zag0IpMCKWp', 'sandbox', 3, 1099511627778, 7500, 'EUR', 'succeeded', 'pi_um4zx3Ub1zqo8Zag0IpMCKWp_secret_vb1p62Np226v68oKa2VPjzyf', 'http://127.0.41.1:8090/checkout/pi_um4zx3Ub1zqo8Zag0IpMCKWp?client_secret=pi_um4zx3Ub1zqo8Zag0IpMCKWp_secret_vb1p62Np226v68oKa2VPjzyf', '2025-01-01 12:00:28.65096+00', '2025-01-01 12:00:28.899232+00', '2025-01-01 12:00:28.899232+00');
INSERT INTO public.payment VALUES ('pi_fndxvpgA3BZvjo4Y5A2EUJzz', 'sandbox', 3, 1099511627780, 5000, 'EUR', 'succeeded', 'pi_fndxvpgA3BZvjo4Y5A2EUJzz_secret_arbZ0LH37s9TSl1flf8ZjZMm', 'http://127.0.41.1:8090/checkout/pi_fndxvpgA3BZvjo4Y5A2EUJzz?client_secret=pi_fndxvpgA3BZvjo4Y5A2EUJzz_secret_arbZ0LH37s9TSl1flf8ZjZMm', '2025-01-01 12:00:29.698204+00', '2025-01-01 12:00:29.736891+00', '2025-01-01 12:00:29.736891+00');
INSERT INTO public.payment VALUES ('pi_VgrJQ4APNqlOc9Vy6EKYaBOe', 'sandbox', 1, 1099511627777, 2000, 'EUR', 'succeeded', 'pi_VgrJQ4APNqlOc9Vy6EKYaBOe_secret_7lEAjcp6ilC7OoiJouzaErNq', 'http://127.0.41.1:8090/checkout/pi_VgrJQ4APNqlOc9Vy6EKYaBOe?client_secret=pi_VgrJQ4APNqlOc9Vy6EKYaBOe_secret_7lEAjcp6ilC7OoiJouzaErNq', '2025-01-01 12:00:49.220771+00', '2025-01-01 12:00:49.272663+00', '2025-01-01 12:00:49.272663+00');
INSERT INTO public.queue_generation VALUES (3, 1, 1, 0, 0, NULL, NULL);
INSERT INTO public.queue_generation VALUES (4, 0, 1, 0, 0, NULL, NULL);
INSERT INTO public.queue_generation VALUES (7, 0, 1, 0, 0, NULL, NULL);
INSERT INTO public.queue_generation VALUES (3, 0, 1, 4, 4, NULL, NULL);
INSERT INTO public.queue_generation VALUES (1, 0, 1, 1, 1, NULL, NULL);
INSERT INTO public.quota VALUES (1, 1, 0, 0, 0, 0, 0, 0, 1, '86064e1f-b9fd-4df3-9433-7c4dc6c84baf', 0);
INSERT INTO public.quota VALUES (4, 0, 0, 0, 0, 0, 0, 0, 1, '86064e1f-b9fd-4df3-9433-7c4dc6c84baf', 0);
INSERT INTO public.quota VALUES (7, 0, 0, 0, 0, 0, 0, 0, 1, '86064e1f-b9fd-4df3-9433-7c4dc6c84baf', 0);
INSERT INTO public.quota VALUES (1, 0, 7, 3, 2, 0, 2, 0, 1, '86064e1f-b9fd-4df3-9433-7c4dc6c84baf', 0);
INSERT INTO public.quota VALUES (3, 0, 92, 42, 8, 0, 8, 0, 1, '86064e1f-b9fd-4df3-9433-7c4dc6c84baf', 0);
INSERT INTO public.refinery_schema_history VALUES (1, 'region', '2025-01-01T12:00:15.563939431Z', '1928271061514151905');
INSERT INTO public.refinery_schema_history VALUES (2, 'cancelled_payments', '2025-01-01T12:00:15.849924944Z', '5735669381833457791');
INSERT INTO public.refinery_schema_history VALUES (3, 'buyers', '2025-01-01T12:00:15.854135982Z', '6286048684066563381');
INSERT INTO public.refinery_schema_history VALUES (4, 'arbiters', '2025-01-01T12:00:15.868210709Z', '8633417555122667348');
INSERT INTO public.region VALUES (true, 'west', '86064e1f-b9fd-4df3-9433-7c4dc6c84baf', '7454915659147030677', '2025-01-01 12:00:15.882553+00', 'arbiters', 0, 0, 1, '7454915659147030677:1:86064e1fb9fd4df394337c4dc6c84baf', NULL, NULL, NULL, '2025-01-01 12:01:00.659323+00');
INSERT INTO public.rejected_range VALUES (1, 0, 1, 1, 1, 'sold_out', '{4,2}', 4, '2025-01-01 12:00:48.61771+00');
INSERT INTO public.rejected_range VALUES (1, 0, 1, 1, 1, 'sold_out', '{4,0}', 6, '2025-01-01 12:00:54.861104+00');
INSERT INTO public.reservation VALUES (3, 1099511627777, '3ccb0da2-4e10-02c4-4780-c4820d6148d0', 'eb9e0ef9-dccf-e649-2261-13c9f026ec16', NULL, 1735732827393, 'sold', NULL, 0, 1, 2500, '2025-01-01 12:00:27.476959+00', '2025-01-02 12:51:36.154959+00', false, false, 'pi_DMMPeXKA5cjZQYvSKJcTubSl', NULL, 2, '2025-01-01 12:00:28.44225+00', 'EQEEAQR3ZXN0BnN1bW1lcgAAAQAAAAABAZQhvRUBPMsNok4QAsRHgMSCDWFI0ACd3xtMpwqLlUhjMUJh2hNn');
INSERT INTO public.reservation VALUES (3, 1099511627779, '315f4b2e-9da0-6232-b3b1-6618503a9537', '65278361-2021-36df-42cb-0b2b0c27cb53', NULL, 1735732827563, 'sold', NULL, 0, 2, 5000, '2025-01-01 12:00:27.638637+00', '2025-01-02 12:38:58.359637+00', false, false, 'pi_tnNUIMU8hVkho3Xuo7R7kcZs', NULL, 3, '2025-01-01 12:00:28.751622+00', 'EQEFAgR3ZXN0BnN1bW1lcgAAAQAAAAADAZQhvRWrMV9LLp2gYjKzsWYYUDqVNwDz-UBZwtAokG6nCG2RuHZI');
INSERT INTO public.reservation VALUES (3, 1099511627778, '12659bee-e3ff-4c9e-885a-cdd089483aa6', 'f44a5948-aaf0-b536-9ecd-7c9da746b5fd', NULL, 1735732827408, 'sold', NULL, 0, 3, 7500, '2025-01-01 12:00:27.476959+00', '2025-01-02 13:04:46.120959+00', false, false, 'pi_um4zx3Ub1zqo8Zag0IpMCKWp', NULL, 2, '2025-01-01 12:00:28.899232+00', 'EQEEAwR3ZXN0BnN1bW1lcgAAAQAAAAACAZQhvRUQEmWb7uP_TJ6IWs3QiUg6pgBXeIMrEQ_dHpzikkMPZDh9');
INSERT INTO public.reservation VALUES (3, 1099511627780, '0204a5bb-e41f-caac-a39c-5eb6c5367328', 'a03a545a-fe1d-cc87-9863-64e157c36241', NULL, 1735732827708, 'sold', NULL, 0, 2, 5000, '2025-01-01 12:00:27.797308+00', '2025-01-02 12:57:35.218308+00', false, false, 'pi_fndxvpgA3BZvjo4Y5A2EUJzz', NULL, 4, '2025-01-01 12:00:29.736891+00', 'EQEEAgR3ZXN0BnN1bW1lcgAAAQAAAAAEAZQhvRY8AgSlu-QfyqyjnF62xTZzKACURwtkq1blPQRtHDVJC2Gv');
INSERT INTO public.reservation VALUES (1, 1099511627777, '06396548-e635-3f44-5c60-a0d4a14e45dd', 'd923d95a-7305-4c35-97d8-2356bbce8242', NULL, 1735732847722, 'sold', NULL, 0, 2, 2000, '2025-01-01 12:00:47.768328+00', '2025-01-02 12:54:45.255328+00', false, false, 'pi_VgrJQ4APNqlOc9Vy6EKYaBOe', NULL, 3, '2025-01-01 12:00:49.272663+00', 'EQEEAgR3ZXN0BnNwcmluZwAAAQAAAAABAZQhvWRqBjllSOY1P0RcYKDUoU5F3QBmc5pXGx78AN9rVxbLHcDY');
INSERT INTO public.ticket VALUES ('019421bd-1990-70cb-bc11-16c0b53d44e1', 3, 1099511627777, 1, 0, '3ccb0da2-4e10-02c4-4780-c4820d6148d0', 'valid', '2025-01-01 12:00:28.44225+00', NULL);
INSERT INTO public.ticket VALUES ('019421bd-1a78-75e4-b837-80ecae8715bf', 3, 1099511627779, 1, 0, '315f4b2e-9da0-6232-b3b1-6618503a9537', 'valid', '2025-01-01 12:00:28.751622+00', NULL);
INSERT INTO public.ticket VALUES ('019421bd-1a78-75e4-b837-80ed479e7769', 3, 1099511627779, 2, 0, '315f4b2e-9da0-6232-b3b1-6618503a9537', 'valid', '2025-01-01 12:00:28.751622+00', NULL);
INSERT INTO public.ticket VALUES ('019421bd-1b2a-74b3-918d-07a76b3bc3d2', 3, 1099511627778, 1, 0, '12659bee-e3ff-4c9e-885a-cdd089483aa6', 'valid', '2025-01-01 12:00:28.899232+00', NULL);
INSERT INTO public.ticket VALUES ('019421bd-1b2a-74b3-918d-07a814b30541', 3, 1099511627778, 2, 0, '12659bee-e3ff-4c9e-885a-cdd089483aa6', 'valid', '2025-01-01 12:00:28.899232+00', NULL);
INSERT INTO public.ticket VALUES ('019421bd-1b2a-74b3-918d-07a9cda75110', 3, 1099511627778, 3, 0, '12659bee-e3ff-4c9e-885a-cdd089483aa6', 'valid', '2025-01-01 12:00:28.899232+00', NULL);
INSERT INTO public.ticket VALUES ('019421bd-1e3e-7184-bb26-6a2a8cc544e5', 3, 1099511627780, 1, 0, '0204a5bb-e41f-caac-a39c-5eb6c5367328', 'valid', '2025-01-01 12:00:29.736891+00', NULL);
INSERT INTO public.ticket VALUES ('019421bd-1e3e-7184-bb26-6a2b9fa854a3', 3, 1099511627780, 2, 0, '0204a5bb-e41f-caac-a39c-5eb6c5367328', 'valid', '2025-01-01 12:00:29.736891+00', NULL);
INSERT INTO public.ticket VALUES ('019421bd-6a88-71b9-8c1a-c0c2bea1ca83', 1, 1099511627777, 1, 0, '06396548-e635-3f44-5c60-a0d4a14e45dd', 'valid', '2025-01-01 12:00:49.272663+00', NULL);
INSERT INTO public.ticket VALUES ('019421bd-6a88-71b9-8c1a-c0c30c9c2236', 1, 1099511627777, 2, 0, '06396548-e635-3f44-5c60-a0d4a14e45dd', 'valid', '2025-01-01 12:00:49.272663+00', NULL);
INSERT INTO public.tier VALUES (1, 0, 'A', 'A', 1000, 'EUR');
INSERT INTO public.tier VALUES (1, 1, 'F', 'F', 0, 'EUR');
INSERT INTO public.tier VALUES (3, 0, 'A', 'A', 2500, 'EUR');
INSERT INTO public.tier VALUES (4, 0, 'A', 'A', 1000, 'EUR');
INSERT INTO public.tier VALUES (7, 0, 'A', 'A', 1000, 'EUR');
INSERT INTO public.webhook_event VALUES ('evt_1h0pERZYALKDIDqYE7geJWbN', 'succeeded', '{"kind": "succeeded", "event": "evt_1h0pERZYALKDIDqYE7geJWbN", "amount": 2500, "intent": "pi_DMMPeXKA5cjZQYvSKJcTubSl", "attached": {"entry": 1099511627777, "region": "west", "concert": "summer"}, "currency": "EUR"}', '2025-01-01 12:00:28.410116+00', '2025-01-01 12:00:28.44225+00', 1, '2025-01-01 12:00:33.424578+00');
INSERT INTO public.webhook_event VALUES ('evt_lzys32Ds8YpbJXS8EZnTmILT', 'succeeded', '{"kind": "succeeded", "event": "evt_lzys32Ds8YpbJXS8EZnTmILT", "amount": 5000, "intent": "pi_tnNUIMU8hVkho3Xuo7R7kcZs", "attached": {"entry": 1099511627779, "region": "west", "concert": "summer"}, "currency": "EUR"}', '2025-01-01 12:00:28.701295+00', '2025-01-01 12:00:28.751622+00', 1, '2025-01-01 12:00:33.724168+00');
INSERT INTO public.webhook_event VALUES ('evt_kDiR99LEpgdhaPPk0WwlFiV9', 'succeeded', '{"kind": "succeeded", "event": "evt_kDiR99LEpgdhaPPk0WwlFiV9", "amount": 7500, "intent": "pi_um4zx3Ub1zqo8Zag0IpMCKWp", "attached": {"entry": 1099511627778, "region": "west", "concert": "summer"}, "currency": "EUR"}', '2025-01-01 12:00:28.713512+00', '2025-01-01 12:00:28.899232+00', 1, '2025-01-01 12:00:33.883199+00');
INSERT INTO public.webhook_event VALUES ('evt_IYwgsNOvntT8bpPKgonj4xiI', 'succeeded', '{"kind": "succeeded", "event": "evt_IYwgsNOvntT8bpPKgonj4xiI", "amount": 5000, "intent": "pi_fndxvpgA3BZvjo4Y5A2EUJzz", "attached": {"entry": 1099511627780, "region": "west", "concert": "summer"}, "currency": "EUR"}', '2025-01-01 12:00:29.715878+00', '2025-01-01 12:00:29.736891+00', 1, '2025-01-01 12:00:34.72379+00');
INSERT INTO public.webhook_event VALUES ('evt_WKIqqFGgWoaaCSLyZC2AESN6', 'succeeded', '{"kind": "succeeded", "event": "evt_WKIqqFGgWoaaCSLyZC2AESN6", "amount": 2000, "intent": "pi_VgrJQ4APNqlOc9Vy6EKYaBOe", "attached": {"entry": 1099511627777, "region": "west", "concert": "spring"}, "currency": "EUR"}', '2025-01-01 12:00:49.260848+00', '2025-01-01 12:00:49.272663+00', 1, '2025-01-01 12:00:54.268713+00');
SELECT pg_catalog.setval('public.concert_concert_id_seq', 17, true);
SELECT pg_catalog.setval('public.ledger_ledger_id_seq', 15, true);
SELECT pg_catalog.setval('public.operator_act_act_id_seq', 5, true);
SELECT pg_catalog.setval('public.outbox_outbox_id_seq', 5, true);
ALTER TABLE ONLY public.book
    ADD CONSTRAINT book_pkey PRIMARY KEY (concert_id);
ALTER TABLE ONLY public.concert
    ADD CONSTRAINT concert_concert_key UNIQUE (concert);
ALTER TABLE ONLY public.concert
    ADD CONSTRAINT concert_pkey PRIMARY KEY (concert_id);
ALTER TABLE ONLY public.elsewhere
    ADD CONSTRAINT elsewhere_pkey PRIMARY KEY (concert_id, tier);
ALTER TABLE ONLY public.fold
    ADD CONSTRAINT fold_pkey PRIMARY KEY (ledger_id);
ALTER TABLE ONLY public.ledger
    ADD CONSTRAINT ledger_pkey PRIMARY KEY (ledger_id);
ALTER TABLE ONLY public.operator_act
    ADD CONSTRAINT operator_act_pkey PRIMARY KEY (act_id);
ALTER TABLE ONLY public.outbox
    ADD CONSTRAINT outbox_pkey PRIMARY KEY (outbox_id);
ALTER TABLE ONLY public.payment
    ADD CONSTRAINT payment_pkey PRIMARY KEY (intent);
ALTER TABLE ONLY public.queue_generation
    ADD CONSTRAINT queue_generation_pkey PRIMARY KEY (concert_id, shard, generation);
ALTER TABLE ONLY public.quota
    ADD CONSTRAINT quota_pkey PRIMARY KEY (concert_id, tier);
ALTER TABLE ONLY public.refinery_schema_history
    ADD CONSTRAINT refinery_schema_history_pkey PRIMARY KEY (version);
ALTER TABLE ONLY public.refund
    ADD CONSTRAINT refund_intent_key UNIQUE (intent);
ALTER TABLE ONLY public.refund
    ADD CONSTRAINT refund_pkey PRIMARY KEY (refund_id);
ALTER TABLE ONLY public.region
    ADD CONSTRAINT region_pkey PRIMARY KEY (only_row);
ALTER TABLE ONLY public.rejected_range
    ADD CONSTRAINT rejected_range_pkey PRIMARY KEY (concert_id, shard, generation, book, from_seq);
ALTER TABLE ONLY public.reservation
    ADD CONSTRAINT reservation_pkey PRIMARY KEY (concert_id, entry);
ALTER TABLE ONLY public.ticket
    ADD CONSTRAINT ticket_concert_id_entry_number_key UNIQUE (concert_id, entry, number);
ALTER TABLE ONLY public.ticket
    ADD CONSTRAINT ticket_pkey PRIMARY KEY (ticket_id);
ALTER TABLE ONLY public.tier
    ADD CONSTRAINT tier_concert_id_name_key UNIQUE (concert_id, name);
ALTER TABLE ONLY public.tier
    ADD CONSTRAINT tier_pkey PRIMARY KEY (concert_id, tier);
ALTER TABLE ONLY public.unfolded
    ADD CONSTRAINT unfolded_pkey PRIMARY KEY (ledger_id);
ALTER TABLE ONLY public.waiting
    ADD CONSTRAINT waiting_pkey PRIMARY KEY (concert_id, entry, tier);
ALTER TABLE ONLY public.webhook_event
    ADD CONSTRAINT webhook_event_pkey PRIMARY KEY (event_id);
CREATE INDEX ledger_entry ON public.ledger USING btree (concert_id, entry) WHERE (kind <> 'hold'::public.ledger_kind);
CREATE INDEX payment_cancelled ON public.payment USING btree (check_after) WHERE ((status = 'cancelled'::text) AND (check_after < 'infinity'::timestamp with time zone));
CREATE INDEX payment_open ON public.payment USING btree (check_after) WHERE (status = 'open'::text);
CREATE INDEX payment_reservation ON public.payment USING btree (concert_id, entry);
CREATE UNIQUE INDEX queue_generation_current ON public.queue_generation USING btree (concert_id, shard) WHERE (lost_at IS NULL);
CREATE INDEX refund_open ON public.refund USING btree (try_after) WHERE (done_at IS NULL);
CREATE UNIQUE INDEX reservation_active ON public.reservation USING btree (concert_id, user_hash) WHERE (state = ANY (ARRAY['held'::public.reservation_state, 'expiring'::public.reservation_state]));
CREATE INDEX reservation_due ON public.reservation USING btree (hold_expires_at) WHERE (state = ANY (ARRAY['held'::public.reservation_state, 'expiring'::public.reservation_state]));
CREATE INDEX reservation_identity ON public.reservation USING btree (concert_id, identity_hash) WHERE ((identity_hash IS NOT NULL) AND (state = ANY (ARRAY['held'::public.reservation_state, 'expiring'::public.reservation_state, 'sold'::public.reservation_state])));
CREATE UNIQUE INDEX reservation_intent ON public.reservation USING btree (intent) WHERE (intent IS NOT NULL);
CREATE INDEX reservation_left ON public.reservation USING btree (concert_id, changed_at) WHERE ((state = ANY (ARRAY['cancelled'::public.reservation_state, 'voided'::public.reservation_state])) AND (book IS NULL));
CREATE UNIQUE INDEX reservation_request ON public.reservation USING btree (concert_id, user_hash, request_id) WHERE (state <> 'alias'::public.reservation_state);
CREATE INDEX ticket_issued ON public.ticket USING btree (issued_at);
CREATE INDEX unfolded_concert ON public.unfolded USING btree (concert_id, ledger_id);
CREATE INDEX waiting_arrival ON public.waiting USING btree (concert_id, arrival_ms) WHERE (tier = tiers[1]);
CREATE INDEX waiting_order ON public.waiting USING btree (concert_id, tier, need, arrival_ms, entry);
CREATE INDEX webhook_event_open ON public.webhook_event USING btree (try_after) WHERE (processed_at IS NULL);
CREATE TRIGGER cursor_only_grows BEFORE UPDATE ON public.queue_generation FOR EACH ROW EXECUTE FUNCTION public.cursor_only_grows();
CREATE TRIGGER ledger_append_only BEFORE DELETE OR UPDATE OR TRUNCATE ON public.ledger FOR EACH STATEMENT EXECUTE FUNCTION public.append_only();
CREATE TRIGGER payment_check_now AFTER UPDATE OF state ON public.reservation FOR EACH ROW WHEN (((new.intent IS NOT NULL) AND (new.state <> ALL (ARRAY['held'::public.reservation_state, 'expiring'::public.reservation_state])))) EXECUTE FUNCTION public.payment_check_now();
CREATE TRIGGER quota_only_grows BEFORE UPDATE ON public.quota FOR EACH ROW EXECUTE FUNCTION public.quota_only_grows();
ALTER TABLE ONLY public.book
    ADD CONSTRAINT book_concert_id_fkey FOREIGN KEY (concert_id) REFERENCES public.concert(concert_id);
ALTER TABLE ONLY public.elsewhere
    ADD CONSTRAINT elsewhere_concert_id_tier_fkey FOREIGN KEY (concert_id, tier) REFERENCES public.tier(concert_id, tier);
ALTER TABLE ONLY public.fold
    ADD CONSTRAINT fold_ledger_id_fkey FOREIGN KEY (ledger_id) REFERENCES public.ledger(ledger_id);
ALTER TABLE ONLY public.payment
    ADD CONSTRAINT payment_concert_id_entry_fkey FOREIGN KEY (concert_id, entry) REFERENCES public.reservation(concert_id, entry);
ALTER TABLE ONLY public.queue_generation
    ADD CONSTRAINT queue_generation_concert_id_fkey FOREIGN KEY (concert_id) REFERENCES public.concert(concert_id);
ALTER TABLE ONLY public.quota
    ADD CONSTRAINT quota_concert_id_tier_fkey FOREIGN KEY (concert_id, tier) REFERENCES public.tier(concert_id, tier);
ALTER TABLE ONLY public.rejected_range
    ADD CONSTRAINT rejected_range_concert_id_fkey FOREIGN KEY (concert_id) REFERENCES public.concert(concert_id);
ALTER TABLE ONLY public.ticket
    ADD CONSTRAINT ticket_concert_id_entry_fkey FOREIGN KEY (concert_id, entry) REFERENCES public.reservation(concert_id, entry);
ALTER TABLE ONLY public.tier
    ADD CONSTRAINT tier_concert_id_fkey FOREIGN KEY (concert_id) REFERENCES public.concert(concert_id);
ALTER TABLE ONLY public.unfolded
    ADD CONSTRAINT unfolded_ledger_id_fkey FOREIGN KEY (ledger_id) REFERENCES public.ledger(ledger_id);
