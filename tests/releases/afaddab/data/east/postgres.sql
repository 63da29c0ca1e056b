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
INSERT INTO public.book VALUES (4, 7, NULL, 1, '7454915631795073118:1:2b49d55531b3486f9c44ef3600fb4293', NULL);
INSERT INTO public.book VALUES (1, 24, NULL, 1, '7454915631795073118:1:2b49d55531b3486f9c44ef3600fb4293', NULL);
INSERT INTO public.book VALUES (7, 5, NULL, 1, '7454915631795073118:1:2b49d55531b3486f9c44ef3600fb4293', NULL);
INSERT INTO public.book VALUES (3, 6, NULL, 1, '7454915631795073118:1:2b49d55531b3486f9c44ef3600fb4293', NULL);
INSERT INTO public.concert OVERRIDING SYSTEM VALUE VALUES (1, 'spring', 'spring', '', NULL, '2025-01-01 12:00:18.294+00', NULL, NULL, NULL, 86400000, 4, 4, NULL, true, false, NULL, 1, 2, '2025-01-01 12:00:18.355775+00');
INSERT INTO public.concert OVERRIDING SYSTEM VALUE VALUES (3, 'summer', 'summer', '', NULL, '2025-01-01 12:00:21.394+00', NULL, NULL, NULL, 86400000, 4, 4, NULL, true, false, NULL, 2, 2, '2025-01-01 12:00:21.524026+00');
INSERT INTO public.concert OVERRIDING SYSTEM VALUE VALUES (4, 'small', 'small', '', NULL, '2025-01-01 12:00:23.071+00', NULL, NULL, NULL, 86400000, 4, 4, NULL, true, false, NULL, 1, 2, '2025-01-01 12:00:23.154067+00');
INSERT INTO public.concert OVERRIDING SYSTEM VALUE VALUES (7, 'past', 'past', '', NULL, '2025-01-01 12:00:24.359+00', '2025-01-01 12:00:54.455951+00', '2025-01-01 12:00:54.750698+00', NULL, 86400000, 4, 4, NULL, true, false, NULL, 1, 4, '2025-01-01 12:00:24.403695+00');
INSERT INTO public.elsewhere VALUES (7, 0, 0, true, '2025-01-01 12:00:59.218134+00');
INSERT INTO public.elsewhere VALUES (4, 0, 3, false, '2025-01-01 12:00:59.218134+00');
INSERT INTO public.elsewhere VALUES (1, 0, 8, false, '2025-01-01 12:00:59.218134+00');
INSERT INTO public.elsewhere VALUES (1, 1, 0, true, '2025-01-01 12:00:59.218134+00');
INSERT INTO public.elsewhere VALUES (3, 0, 106, false, '2025-01-01 12:00:59.218134+00');
INSERT INTO public.fold VALUES (6, 3, 4);
INSERT INTO public.fold VALUES (7, 3, 4);
INSERT INTO public.fold VALUES (12, 1, 8);
INSERT INTO public.fold VALUES (14, 1, 11);
INSERT INTO public.fold VALUES (16, 1, 15);
INSERT INTO public.fold VALUES (21, 1, 21);
INSERT INTO public.fold VALUES (25, 7, 4);
INSERT INTO public.ledger OVERRIDING SYSTEM VALUE VALUES (1, 1, 1, 'grant', 0, NULL, 7, '2025-01-01 12:00:19.165974+00');
INSERT INTO public.ledger OVERRIDING SYSTEM VALUE VALUES (2, 3, 1, 'grant', 0, NULL, 50, '2025-01-01 12:00:22.276015+00');
INSERT INTO public.ledger OVERRIDING SYSTEM VALUE VALUES (3, 4, 1, 'grant', 0, NULL, 2, '2025-01-01 12:00:23.530181+00');
INSERT INTO public.ledger OVERRIDING SYSTEM VALUE VALUES (4, 3, 2, 'hold', 0, 4504699138998273, 3, '2025-01-01 12:00:27.488508+00');
INSERT INTO public.ledger OVERRIDING SYSTEM VALUE VALUES (5, 3, 3, 'hold', 0, 4504699138998274, 3, '2025-01-01 12:00:27.719322+00');
INSERT INTO public.ledger OVERRIDING SYSTEM VALUE VALUES (6, 3, NULL, 'sell', 0, 4504699138998273, 3, '2025-01-01 12:00:28.618903+00');
INSERT INTO public.ledger OVERRIDING SYSTEM VALUE VALUES (7, 3, NULL, 'sell', 0, 4504699138998274, 3, '2025-01-01 12:00:28.826951+00');
INSERT INTO public.ledger OVERRIDING SYSTEM VALUE VALUES (8, 3, 5, 'return', 0, NULL, 1, '2025-01-01 12:00:29.22931+00');
INSERT INTO public.ledger OVERRIDING SYSTEM VALUE VALUES (9, 1, 2, 'hold', 0, 1099511627777, 2, '2025-01-01 12:00:32.302622+00');
INSERT INTO public.ledger OVERRIDING SYSTEM VALUE VALUES (10, 1, 4, 'release', 0, 1099511627777, 2, '2025-01-01 12:00:33.852696+00');
INSERT INTO public.ledger OVERRIDING SYSTEM VALUE VALUES (11, 1, 6, 'hold', 0, 1099511627778, 2, '2025-01-01 12:00:34.034267+00');
INSERT INTO public.ledger OVERRIDING SYSTEM VALUE VALUES (12, 1, NULL, 'sell', 0, 1099511627778, 2, '2025-01-01 12:00:34.881497+00');
INSERT INTO public.ledger OVERRIDING SYSTEM VALUE VALUES (13, 1, 9, 'hold', 0, 1099511627779, 2, '2025-01-01 12:00:36.44968+00');
INSERT INTO public.ledger OVERRIDING SYSTEM VALUE VALUES (14, 1, NULL, 'sell', 0, 1099511627779, 2, '2025-01-01 12:00:37.956481+00');
INSERT INTO public.ledger OVERRIDING SYSTEM VALUE VALUES (15, 1, 12, 'hold', 0, 1099511627780, 2, '2025-01-01 12:00:39.548477+00');
INSERT INTO public.ledger OVERRIDING SYSTEM VALUE VALUES (16, 1, NULL, 'sell', 0, 1099511627780, 2, '2025-01-01 12:00:41.080921+00');
INSERT INTO public.ledger OVERRIDING SYSTEM VALUE VALUES (17, 1, 14, 'grant', 0, NULL, 3, '2025-01-01 12:00:41.204581+00');
INSERT INTO public.ledger OVERRIDING SYSTEM VALUE VALUES (18, 1, 16, 'refund', 0, 1099511627780, 2, '2025-01-01 12:00:42.674904+00');
INSERT INTO public.ledger OVERRIDING SYSTEM VALUE VALUES (19, 1, 18, 'grant', 1, NULL, 2, '2025-01-01 12:00:51.016612+00');
INSERT INTO public.ledger OVERRIDING SYSTEM VALUE VALUES (20, 1, 19, 'hold', 1, 1099511627781, 2, '2025-01-01 12:00:51.039972+00');
INSERT INTO public.ledger OVERRIDING SYSTEM VALUE VALUES (21, 1, NULL, 'sell', 1, 1099511627781, 2, '2025-01-01 12:00:52.307914+00');
INSERT INTO public.ledger OVERRIDING SYSTEM VALUE VALUES (22, 1, 22, 'hold', 0, 1099511627782, 2, '2025-01-01 12:00:52.605793+00');
INSERT INTO public.ledger OVERRIDING SYSTEM VALUE VALUES (23, 7, 1, 'grant', 0, NULL, 2, '2025-01-01 12:00:53.545632+00');
INSERT INTO public.ledger OVERRIDING SYSTEM VALUE VALUES (24, 7, 2, 'hold', 0, 1099511627777, 2, '2025-01-01 12:00:53.578391+00');
INSERT INTO public.ledger OVERRIDING SYSTEM VALUE VALUES (25, 7, NULL, 'sell', 0, 1099511627777, 2, '2025-01-01 12:00:54.317434+00');
INSERT INTO public.ledger OVERRIDING SYSTEM VALUE VALUES (26, 4, 2, 'hold', 0, 1099511627777, 2, '2025-01-01 12:00:55.247581+00');
INSERT INTO public.ledger OVERRIDING SYSTEM VALUE VALUES (27, 4, 5, 'grant', 0, NULL, 1, '2025-01-01 12:00:56.87357+00');
INSERT INTO public.ledger OVERRIDING SYSTEM VALUE VALUES (28, 4, 6, 'hold', 0, 1099511627779, 1, '2025-01-01 12:00:56.881642+00');
INSERT INTO public.operator_act OVERRIDING SYSTEM VALUE VALUES (1, '2025-01-01 12:00:18.355775+00', 'arbiters', '{"act": "put concert", "concert": "spring"}');
INSERT INTO public.operator_act OVERRIDING SYSTEM VALUE VALUES (2, '2025-01-01 12:00:21.524026+00', 'arbiters', '{"act": "put concert", "concert": "summer"}');
INSERT INTO public.operator_act OVERRIDING SYSTEM VALUE VALUES (3, '2025-01-01 12:00:23.154067+00', 'arbiters', '{"act": "put concert", "concert": "small"}');
INSERT INTO public.operator_act OVERRIDING SYSTEM VALUE VALUES (4, '2025-01-01 12:00:24.403695+00', 'arbiters', '{"act": "put concert", "concert": "past"}');
INSERT INTO public.operator_act OVERRIDING SYSTEM VALUE VALUES (5, '2025-01-01 12:00:32.144816+00', 'operator: test', '{"act": "accept books", "halted": null, "concert": "summer", "witnessed": 5, "book_after": 6, "book_before": 5}');
INSERT INTO public.operator_act OVERRIDING SYSTEM VALUE VALUES (6, '2025-01-01 12:00:54.455951+00', 'arbiters', '{"act": "close", "concert": "past"}');
INSERT INTO public.payment VALUES ('pi_EgArAZLsunQI2yWhkNFPpdl1', 'sandbox', 3, 4504699138998273, 7500, 'EUR', 'succeeded', 'pi_EgArAZLsunQI2yWhkNFPpdl1_secret_2eNYJ31yOsZUjubAT9j3hvzo', 'http://127.0.41.1:8090/checkout/pi_EgArAZLsunQI2yWhkNFPpdl1?client_secret=pi_EgArAZLsunQI2yWhkNFPpdl1_secret_2eNYJ31yOsZUjubAT9j3hvzo', '2025-01-01 12:00:28.508476+00', '2025-01-01 12:00:28.618903+00', '2025-01-01 12:00:28.618903+00');
INSERT INTO public.payment VALUES ('pi_Ms5VGg3EPGxBHik5sHXjgfKg', 'sandbox', 3, 4504699138998274, 7500, 'EUR', 'succeeded', 'pi_Ms5VGg3EPGxBHik5sHXjgfKg_secret_ojpBBjJo70mXYkoGy4hMAWmd', 'http://127.0.41.1:8090/checkout/pi_Ms5VGg3EPGxBHik5sHXjgfKg?client_secret=pi_Ms5VGg3EPGxBHik5sHXjgfKg_secret_ojpBBjJo70mXYkoGy4hMAWmd', '2025-01-01 12:00:28.684143+00', '2025-01-01 12:00:28.826951+00', '2025-01-01 12:00:28.826951+00');
INSERT INTO public.payment VALUES ('pi_vdy134hKaEdpih3JeoX9LvIg', 'sandbox', 1, 1099511627777, 2000, 'EUR', 'refunded', 'pi_vdy134hKaEdpih3JeoX9LvIg_secret_3G4RBOvogbpUr9cmDhUQ9Yby', 'http://127.0.41.1:8090/checkout/pi_vdy134hKaEdpih3JeoX9LvIg?client_secret=pi_vdy134hKaEdpih3JeoX9LvIg_secret_3G4RBOvogbpUr9cmDhUQ9Yby', '2025-01-01 12:00:33.776519+00', '2025-01-01 12:00:34.126522+00', '2025-01-01 12:00:33.852696+00');
INSERT INTO public.payment VALUES ('pi_youE3K0ox8A3t6TrABT669MC', 'sandbox', 1, 1099511627778, 2000, 'EUR', 'succeeded', 'pi_youE3K0ox8A3t6TrABT669MC_secret_U1YbImv2J8ngS9SO6o4JPkMn', 'http://127.0.41.1:8090/checkout/pi_youE3K0ox8A3t6TrABT669MC?client_secret=pi_youE3K0ox8A3t6TrABT669MC_secret_U1YbImv2J8ngS9SO6o4JPkMn', '2025-01-01 12:00:34.80165+00', '2025-01-01 12:00:34.881497+00', '2025-01-01 12:00:34.881497+00');
INSERT INTO public.payment VALUES ('pi_XRgIbM70srqU1xugO0mJPi8A', 'sandbox', 1, 1099511627779, 2000, 'EUR', 'succeeded', 'pi_XRgIbM70srqU1xugO0mJPi8A_secret_DGMwyJFhJXGY4m94QGMJ3SLA', 'http://127.0.41.1:8090/checkout/pi_XRgIbM70srqU1xugO0mJPi8A?client_secret=pi_XRgIbM70srqU1xugO0mJPi8A_secret_DGMwyJFhJXGY4m94QGMJ3SLA', '2025-01-01 12:00:37.893476+00', '2025-01-01 12:00:37.956481+00', '2025-01-01 12:00:37.956481+00');
INSERT INTO public.payment VALUES ('pi_IUA9J2opdzEqhMqrc5YzToMa', 'sandbox', 1, 1099511627780, 2000, 'EUR', 'refunded', 'pi_IUA9J2opdzEqhMqrc5YzToMa_secret_CYQ7Jk1vAesoLeQkOXagL48A', 'http://127.0.41.1:8090/checkout/pi_IUA9J2opdzEqhMqrc5YzToMa?client_secret=pi_IUA9J2opdzEqhMqrc5YzToMa_secret_CYQ7Jk1vAesoLeQkOXagL48A', '2025-01-01 12:00:41.012123+00', '2025-01-01 12:00:42.674904+00', '2025-01-01 12:00:41.080921+00');
INSERT INTO public.payment VALUES ('pi_p7poSXaEzwxZxu11VybV0UL0', 'sandbox', 1, 1099511627782, 2000, 'EUR', 'open', 'pi_p7poSXaEzwxZxu11VybV0UL0_secret_wfzID1MyCWFbSBS8rEZhw2Sq', 'http://127.0.41.1:8090/checkout/pi_p7poSXaEzwxZxu11VybV0UL0?client_secret=pi_p7poSXaEzwxZxu11VybV0UL0_secret_wfzID1MyCWFbSBS8rEZhw2Sq', '2025-01-01 12:00:53.332765+00', '2025-01-01 12:00:53.332765+00', '2025-01-02 12:39:38.027793+00');
INSERT INTO public.payment VALUES ('pi_cNPVSdefyWW5u78jOMbJdDJK', 'sandbox', 7, 1099511627777, 2000, 'EUR', 'succeeded', 'pi_cNPVSdefyWW5u78jOMbJdDJK_secret_OybMTZKm3WMQsvPtLPXbVp0i', 'http://127.0.41.1:8090/checkout/pi_cNPVSdefyWW5u78jOMbJdDJK?client_secret=pi_cNPVSdefyWW5u78jOMbJdDJK_secret_OybMTZKm3WMQsvPtLPXbVp0i', '2025-01-01 12:00:54.138996+00', '2025-01-01 12:00:54.317434+00', '2025-01-01 12:00:54.317434+00');
INSERT INTO public.payment VALUES ('pi_IYJukYwIzHyjd9wdDm8itXks', 'sandbox', 4, 1099511627777, 2000, 'EUR', 'open', 'pi_IYJukYwIzHyjd9wdDm8itXks_secret_GTWMkWKclIBs2x3bWvESZswq', 'http://127.0.41.1:8090/checkout/pi_IYJukYwIzHyjd9wdDm8itXks?client_secret=pi_IYJukYwIzHyjd9wdDm8itXks_secret_GTWMkWKclIBs2x3bWvESZswq', '2025-01-01 12:00:56.680411+00', '2025-01-01 12:00:56.680411+00', '2025-01-02 12:36:21.172581+00');
INSERT INTO public.payment VALUES ('pi_00PpibW0oYNxajtPrM4czj8H', 'sandbox', 4, 1099511627779, 1000, 'EUR', 'open', 'pi_00PpibW0oYNxajtPrM4czj8H_secret_ZBu8X2gnyzwqPkxLVge8dBt9', 'http://127.0.41.1:8090/checkout/pi_00PpibW0oYNxajtPrM4czj8H?client_secret=pi_00PpibW0oYNxajtPrM4czj8H_secret_ZBu8X2gnyzwqPkxLVge8dBt9', '2025-01-01 12:00:57.524559+00', '2025-01-01 12:00:57.524559+00', '2025-01-02 12:10:21.857642+00');
INSERT INTO public.queue_generation VALUES (3, 0, 1, 0, 0, NULL, NULL);
INSERT INTO public.queue_generation VALUES (3, 1, 1, 2, 2, NULL, NULL);
INSERT INTO public.queue_generation VALUES (1, 0, 1, 6, 6, NULL, NULL);
INSERT INTO public.queue_generation VALUES (7, 0, 1, 2, 2, NULL, NULL);
INSERT INTO public.queue_generation VALUES (4, 0, 1, 3, 3, NULL, NULL);
INSERT INTO public.quota VALUES (4, 0, 3, 0, 3, 0, 0, 0, 1, '2b49d555-31b3-486f-9c44-ef3600fb4293', 0);
INSERT INTO public.quota VALUES (1, 1, 2, 0, 2, 0, 2, 0, 1, '2b49d555-31b3-486f-9c44-ef3600fb4293', 0);
INSERT INTO public.quota VALUES (1, 0, 10, 0, 10, 2, 6, 2, 1, '2b49d555-31b3-486f-9c44-ef3600fb4293', 0);
INSERT INTO public.quota VALUES (3, 0, 50, 1, 6, 0, 6, 0, 1, '2b49d555-31b3-486f-9c44-ef3600fb4293', 0);
INSERT INTO public.quota VALUES (7, 0, 2, 0, 2, 0, 2, 0, 1, '2b49d555-31b3-486f-9c44-ef3600fb4293', 0);
INSERT INTO public.refinery_schema_history VALUES (1, 'region', '2025-01-01T12:00:09.948869084Z', '1928271061514151905');
INSERT INTO public.refinery_schema_history VALUES (2, 'cancelled_payments', '2025-01-01T12:00:10.337107587Z', '5735669381833457791');
INSERT INTO public.refinery_schema_history VALUES (3, 'buyers', '2025-01-01T12:00:10.352750867Z', '6286048684066563381');
INSERT INTO public.refinery_schema_history VALUES (4, 'arbiters', '2025-01-01T12:00:10.368749177Z', '8633417555122667348');
INSERT INTO public.refund VALUES ('019421bd-2f2d-766c-8af1-d65e6f76d9a6', 'pi_vdy134hKaEdpih3JeoX9LvIg', 1, 1099511627777, 2000, 'late_payment', 're_uODN4WjjXLqdVDyJKFBxQBXb', '2025-01-01 12:00:34.012483+00', '2025-01-01 12:00:34.126522+00', 1, '2025-01-01 12:00:39.111066+00');
INSERT INTO public.region VALUES (true, 'east', '2b49d555-31b3-486f-9c44-ef3600fb4293', '7454915631795073118', '2025-01-01 12:00:10.389634+00', 'arbiters', 0, 0, 1, '7454915631795073118:1:2b49d55531b3486f9c44ef3600fb4293', NULL, NULL, NULL, '2025-01-01 12:00:59.240096+00');
INSERT INTO public.rejected_range VALUES (1, 0, 1, 1, 6, 'sold_out', '{4,2}', 3, '2025-01-01 12:00:33.075481+00');
INSERT INTO public.rejected_range VALUES (1, 0, 1, 1, 6, 'sold_out', '{4,0}', 24, '2025-01-01 12:00:53.672345+00');
INSERT INTO public.rejected_range VALUES (7, 0, 1, 1, 1, 'sold_out', '{2}', 3, '2025-01-01 12:00:53.761718+00');
INSERT INTO public.rejected_range VALUES (7, 0, 1, 1, 2, 'sale_closed', NULL, 5, '2025-01-01 12:00:54.750698+00');
INSERT INTO public.rejected_range VALUES (4, 0, 1, 1, 4, 'sold_out', '{3}', 3, '2025-01-01 12:00:55.741932+00');
INSERT INTO public.reservation VALUES (3, 4504699138998273, '47b61dc0-bf51-d7b1-b2bb-09eec7a4d467', '28a22329-58e0-6eeb-cb3f-b2f0cfd1060a', NULL, 1735732827393, 'sold', NULL, 0, 3, 7500, '2025-01-01 12:00:27.488508+00', '2025-01-02 12:24:42.583508+00', false, false, 'pi_EgArAZLsunQI2yWhkNFPpdl1', NULL, 2, '2025-01-01 12:00:28.618903+00', 'EQEEAwRlYXN0BnN1bW1lcgAQAQAAAAABAZQhvRUBR7YdwL9R17Gyuwnux6TUZwDrvg1kVlLplBqOnx6J0kPj');
INSERT INTO public.reservation VALUES (3, 4504699138998274, '0b381004-88c3-c173-825e-95167924a944', '3a010d32-e56c-e31d-8c43-19b6bbba74e4', NULL, 1735732827638, 'sold', NULL, 0, 3, 7500, '2025-01-01 12:00:27.719322+00', '2025-01-02 12:51:31.910322+00', false, false, 'pi_Ms5VGg3EPGxBHik5sHXjgfKg', NULL, 3, '2025-01-01 12:00:28.826951+00', 'EQEEAwRlYXN0BnN1bW1lcgAQAQAAAAACAZQhvRX2CzgQBIjDwXOCXpUWeSSpRAAR3B1XvSfnnSysodTXRP4a');
INSERT INTO public.reservation VALUES (1, 1099511627777, '4db5cf37-74e4-f189-9913-b5624d38446b', '7addc6b9-ebb7-4139-97a5-337157b3df73', NULL, 1735732832269, 'cancelled', 'late_payment', 0, 2, 2000, '2025-01-01 12:00:32.302622+00', '2025-01-02 12:23:06.921622+00', false, false, 'pi_vdy134hKaEdpih3JeoX9LvIg', NULL, 2, '2025-01-01 12:00:34.012483+00', 'EQEEAgRlYXN0BnNwcmluZwAAAQAAAAABAZQhvSgNTbXPN3Tk8YmZE7ViTThEawBy5dHWNHO5rPA6X82gYlYQ');
INSERT INTO public.reservation VALUES (1, 1099511627778, 'b40f2dcc-88f8-d387-db7a-dda4c8b0e339', '13f1276d-09d1-4527-a780-4faabe84a512', NULL, 1735732833988, 'sold', NULL, 0, 2, 2000, '2025-01-01 12:00:34.034267+00', '2025-01-02 12:51:15.228267+00', false, false, 'pi_youE3K0ox8A3t6TrABT669MC', NULL, 6, '2025-01-01 12:00:34.881497+00', 'EQEEAgRlYXN0BnNwcmluZwAAAQAAAAACAZQhvS7EtA8tzIj404fbet2kyLDjOQBMSGF4gOPUsnMfrRF3_kRx');
INSERT INTO public.reservation VALUES (1, 1099511627779, 'fd95b34e-3004-3ca4-bd97-24849caf0264', 'd6af9cb6-888d-47a6-a464-bb9c814a6de5', NULL, 1735732836414, 'sold', NULL, 0, 2, 2000, '2025-01-01 12:00:36.44968+00', '2025-01-02 13:09:04.90068+00', false, false, 'pi_XRgIbM70srqU1xugO0mJPi8A', NULL, 9, '2025-01-01 12:00:37.956481+00', 'EQEEAgRlYXN0BnNwcmluZwAAAQAAAAADAZQhvTg-_ZWzTjAEPKS9lySEnK8CZACjyntLR6RPUGRM3PgvDQLe');
INSERT INTO public.reservation VALUES (1, 1099511627780, 'd7e1330f-32b9-d0b8-ba5f-5de283cf73c0', '02381b3e-6a46-47d4-914d-208e80827304', NULL, 1735732839515, 'refunded', NULL, 0, 2, 2000, '2025-01-01 12:00:39.548477+00', '2025-01-02 12:46:06.848477+00', false, false, 'pi_IUA9J2opdzEqhMqrc5YzToMa', NULL, 12, '2025-01-01 12:00:42.674904+00', 'EQEEAgRlYXN0BnNwcmluZwAAAQAAAAAEAZQhvURb1-EzDzK50Li6X13ig89zwADiZD5naFMePOFUpzFvJGDO');
INSERT INTO public.reservation VALUES (1, 1099511627781, 'a8a3eeb4-4d59-57d7-e748-aa61d882dd06', 'c26c99ec-c657-4c0f-9d95-0897bc269cf3', NULL, 1735732850849, 'sold', NULL, 1, 2, 0, '2025-01-01 12:00:51.039972+00', '2025-01-02 12:12:47.122972+00', false, false, NULL, NULL, 19, '2025-01-01 12:00:52.307914+00', 'EQEEAgRlYXN0BnNwcmluZwAAAQAAAAAFAZQhvXChqKPutE1ZV9fnSKph2ILdBgFqWd_bBl7zZ91N71L4dXth');
INSERT INTO public.reservation VALUES (1, 1099511627782, 'adb2cd7f-ceb8-1611-0fc2-a70207af7640', '69260265-dac2-4fc8-a374-faf9f2453e9a', NULL, 1735732852555, 'held', NULL, 0, 2, 2000, '2025-01-01 12:00:52.605793+00', '2025-01-02 12:39:38.027793+00', false, false, 'pi_p7poSXaEzwxZxu11VybV0UL0', NULL, 22, '2025-01-01 12:00:52.605793+00', 'EQEEAgRlYXN0BnNwcmluZwAAAQAAAAAGAZQhvXdLrbLNf864FhEPwqcCB692QABEEf_XwIjclou4ph3n0A9q');
INSERT INTO public.reservation VALUES (7, 1099511627777, 'e69020eb-bcd1-732c-aa6f-9dd984d99adb', 'aaf030e7-1cd5-4c85-9cfe-ab2737527edf', NULL, 1735732853377, 'sold', NULL, 0, 2, 2000, '2025-01-01 12:00:53.578391+00', '2025-01-02 12:56:25.289391+00', false, false, 'pi_cNPVSdefyWW5u78jOMbJdDJK', NULL, 2, '2025-01-01 12:00:54.317434+00', 'EQEEAgRlYXN0BHBhc3QAAAEAAAAAAQGUIb16geaQIOu80XMsqm-d2YTZmtsAm0Mq6nkXhjfwxBjfwy2GPg');
INSERT INTO public.reservation VALUES (4, 1099511627777, '3b9ee35c-b184-47ba-bc81-4aa8dca34dd1', '98289f8c-f5ad-4527-8612-a749ae0f4ffb', NULL, 1735732855217, 'held', NULL, 0, 2, 2000, '2025-01-01 12:00:55.247581+00', '2025-01-02 12:36:21.172581+00', false, false, 'pi_IYJukYwIzHyjd9wdDm8itXks', NULL, 2, '2025-01-01 12:00:55.247581+00', 'EQEEAgRlYXN0BXNtYWxsAAABAAAAAAEBlCG9gbE7nuNcsYRHuryBSqjco03RALpzc2Ziks8Y99PpWgEePSE');
INSERT INTO public.reservation VALUES (4, 1099511627779, '1954893b-07da-0294-0c49-05f1a1fbff15', '8d561051-cbef-4a8d-9aa6-95bca1ee592d', NULL, 1735732856743, 'held', NULL, 0, 1, 1000, '2025-01-01 12:00:56.881642+00', '2025-01-02 12:10:21.857642+00', false, false, 'pi_00PpibW0oYNxajtPrM4czj8H', NULL, 6, '2025-01-01 12:00:56.881642+00', 'EQEEAQRlYXN0BXNtYWxsAAABAAAAAAMBlCG9h6cZVIk7B9oClAxJBfGh-_8VAEhkaf7bEWD8NpZHgFPCl4k');
INSERT INTO public.ticket VALUES ('019421bd-1a1c-72bf-a1f8-54573a5b7bac', 3, 4504699138998273, 1, 0, '47b61dc0-bf51-d7b1-b2bb-09eec7a4d467', 'valid', '2025-01-01 12:00:28.618903+00', NULL);
INSERT INTO public.ticket VALUES ('019421bd-1a1c-72bf-a1f8-5458133efc3e', 3, 4504699138998273, 2, 0, '47b61dc0-bf51-d7b1-b2bb-09eec7a4d467', 'valid', '2025-01-01 12:00:28.618903+00', NULL);
INSERT INTO public.ticket VALUES ('019421bd-1a1c-72bf-a1f8-54592a3ff4b5', 3, 4504699138998273, 3, 0, '47b61dc0-bf51-d7b1-b2bb-09eec7a4d467', 'valid', '2025-01-01 12:00:28.618903+00', NULL);
INSERT INTO public.ticket VALUES ('019421bd-1ac9-74f5-97c7-7c1e51acc64f', 3, 4504699138998274, 1, 0, '0b381004-88c3-c173-825e-95167924a944', 'valid', '2025-01-01 12:00:28.826951+00', NULL);
INSERT INTO public.ticket VALUES ('019421bd-1ac9-74f5-97c7-7c1f0e89bb1f', 3, 4504699138998274, 2, 0, '0b381004-88c3-c173-825e-95167924a944', 'valid', '2025-01-01 12:00:28.826951+00', NULL);
INSERT INTO public.ticket VALUES ('019421bd-1ac9-74f5-97c7-7c20722b753a', 3, 4504699138998274, 3, 0, '0b381004-88c3-c173-825e-95167924a944', 'valid', '2025-01-01 12:00:28.826951+00', NULL);
INSERT INTO public.ticket VALUES ('019421bd-328d-70a0-9171-d5b7812c62c9', 1, 1099511627778, 1, 0, 'b40f2dcc-88f8-d387-db7a-dda4c8b0e339', 'valid', '2025-01-01 12:00:34.881497+00', NULL);
INSERT INTO public.ticket VALUES ('019421bd-328d-70a0-9171-d5b8396d27d0', 1, 1099511627778, 2, 0, 'b40f2dcc-88f8-d387-db7a-dda4c8b0e339', 'valid', '2025-01-01 12:00:34.881497+00', NULL);
INSERT INTO public.ticket VALUES ('019421bd-3e5c-77a5-a4b1-2f62767cc97f', 1, 1099511627779, 2, 0, 'fd95b34e-3004-3ca4-bd97-24849caf0264', 'valid', '2025-01-01 12:00:37.956481+00', NULL);
INSERT INTO public.ticket VALUES ('019421bd-3e5c-77a5-a4b1-2f615b3aa1c6', 1, 1099511627779, 1, 0, 'fd95b34e-3004-3ca4-bd97-24849caf0264', 'used', '2025-01-01 12:00:37.956481+00', '2025-01-01 12:00:42.6173+00');
INSERT INTO public.ticket VALUES ('019421bd-4a8b-724b-96b1-137017b00974', 1, 1099511627780, 1, 0, 'd7e1330f-32b9-d0b8-ba5f-5de283cf73c0', 'void', '2025-01-01 12:00:41.080921+00', NULL);
INSERT INTO public.ticket VALUES ('019421bd-4a8b-724b-96b1-1371b1fb2c0d', 1, 1099511627780, 2, 0, 'd7e1330f-32b9-d0b8-ba5f-5de283cf73c0', 'void', '2025-01-01 12:00:41.080921+00', NULL);
INSERT INTO public.ticket VALUES ('019421bd-7656-76fd-9003-f656aca4563d', 1, 1099511627781, 1, 1, 'a8a3eeb4-4d59-57d7-e748-aa61d882dd06', 'valid', '2025-01-01 12:00:52.307914+00', NULL);
INSERT INTO public.ticket VALUES ('019421bd-7656-76fd-9003-f6579f11e5ba', 1, 1099511627781, 2, 1, 'a8a3eeb4-4d59-57d7-e748-aa61d882dd06', 'valid', '2025-01-01 12:00:52.307914+00', NULL);
INSERT INTO public.ticket VALUES ('019421bd-7e39-7367-8993-63e51429cb30', 7, 1099511627777, 1, 0, 'e69020eb-bcd1-732c-aa6f-9dd984d99adb', 'valid', '2025-01-01 12:00:54.317434+00', NULL);
INSERT INTO public.ticket VALUES ('019421bd-7e39-7367-8993-63e626e2e1c5', 7, 1099511627777, 2, 0, 'e69020eb-bcd1-732c-aa6f-9dd984d99adb', 'valid', '2025-01-01 12:00:54.317434+00', NULL);
INSERT INTO public.tier VALUES (1, 0, 'A', 'A', 1000, 'EUR');
INSERT INTO public.tier VALUES (1, 1, 'F', 'F', 0, 'EUR');
INSERT INTO public.tier VALUES (3, 0, 'A', 'A', 2500, 'EUR');
INSERT INTO public.tier VALUES (4, 0, 'A', 'A', 1000, 'EUR');
INSERT INTO public.tier VALUES (7, 0, 'A', 'A', 1000, 'EUR');
INSERT INTO public.waiting VALUES (4, 1099511627778, 0, 2, 1735732856717, '74c2f85b-0f6f-aa94-7b41-f089061634dd', 'c8ccec0a-e17e-49e9-8789-a9dd0d90bfc7', NULL, 2, false, '{0}');
INSERT INTO public.webhook_event VALUES ('evt_SkYaHzeF2BhoUBZtL6B2jKnQ', 'succeeded', '{"kind": "succeeded", "event": "evt_SkYaHzeF2BhoUBZtL6B2jKnQ", "amount": 7500, "intent": "pi_EgArAZLsunQI2yWhkNFPpdl1", "attached": {"entry": 4504699138998273, "region": "east", "concert": "summer"}, "currency": "EUR"}', '2025-01-01 12:00:28.59257+00', '2025-01-01 12:00:28.618903+00', 1, '2025-01-01 12:00:33.600049+00');
INSERT INTO public.webhook_event VALUES ('evt_TJORQmzT7UAIGLH2JDEibKvi', 'succeeded', '{"kind": "succeeded", "event": "evt_TJORQmzT7UAIGLH2JDEibKvi", "amount": 7500, "intent": "pi_Ms5VGg3EPGxBHik5sHXjgfKg", "attached": {"entry": 4504699138998274, "region": "east", "concert": "summer"}, "currency": "EUR"}', '2025-01-01 12:00:28.784127+00', '2025-01-01 12:00:28.826951+00', 1, '2025-01-01 12:00:33.813679+00');
INSERT INTO public.webhook_event VALUES ('evt_OwyMsjLKvzxAFCApbTpPsu7t', 'succeeded', '{"kind": "succeeded", "event": "evt_OwyMsjLKvzxAFCApbTpPsu7t", "amount": 2000, "intent": "pi_vdy134hKaEdpih3JeoX9LvIg", "attached": {"entry": 1099511627777, "region": "east", "concert": "spring"}, "currency": "EUR"}', '2025-01-01 12:00:33.954708+00', '2025-01-01 12:00:34.012483+00', 1, '2025-01-01 12:00:38.963855+00');
INSERT INTO public.webhook_event VALUES ('evt_VG2HL3eTWWFGSXpMDaVAs5Wo', 'refunded', '{"kind": "refunded", "event": "evt_VG2HL3eTWWFGSXpMDaVAs5Wo", "amount": 2000, "intent": "pi_vdy134hKaEdpih3JeoX9LvIg", "attached": {"entry": 1099511627777, "region": "east", "concert": "spring"}, "currency": "EUR"}', '2025-01-01 12:00:34.120668+00', '2025-01-01 12:00:34.151081+00', 1, '2025-01-01 12:00:39.12937+00');
INSERT INTO public.webhook_event VALUES ('evt_9slbEgkbKZehAEJJ5mdetXFB', 'succeeded', '{"kind": "succeeded", "event": "evt_9slbEgkbKZehAEJJ5mdetXFB", "amount": 2000, "intent": "pi_youE3K0ox8A3t6TrABT669MC", "attached": {"entry": 1099511627778, "region": "east", "concert": "spring"}, "currency": "EUR"}', '2025-01-01 12:00:34.865431+00', '2025-01-01 12:00:34.881497+00', 1, '2025-01-01 12:00:39.871929+00');
INSERT INTO public.webhook_event VALUES ('evt_wFT43qhuELvPKpfPIgluL7OG', 'succeeded', '{"kind": "succeeded", "event": "evt_wFT43qhuELvPKpfPIgluL7OG", "amount": 2000, "intent": "pi_XRgIbM70srqU1xugO0mJPi8A", "attached": {"entry": 1099511627779, "region": "east", "concert": "spring"}, "currency": "EUR"}', '2025-01-01 12:00:37.942409+00', '2025-01-01 12:00:37.956481+00', 1, '2025-01-01 12:00:42.948452+00');
INSERT INTO public.webhook_event VALUES ('evt_6WuTqxk54kZ5L1f126KWmjHm', 'succeeded', '{"kind": "succeeded", "event": "evt_6WuTqxk54kZ5L1f126KWmjHm", "amount": 2000, "intent": "pi_IUA9J2opdzEqhMqrc5YzToMa", "attached": {"entry": 1099511627780, "region": "east", "concert": "spring"}, "currency": "EUR"}', '2025-01-01 12:00:41.06126+00', '2025-01-01 12:00:41.080921+00', 1, '2025-01-01 12:00:46.065509+00');
INSERT INTO public.webhook_event VALUES ('evt_GdZK3JxcMPbt8xSFLg7XiT2b', 'refunded', '{"kind": "refunded", "event": "evt_GdZK3JxcMPbt8xSFLg7XiT2b", "amount": 2000, "intent": "pi_IUA9J2opdzEqhMqrc5YzToMa", "attached": {"entry": 1099511627780, "region": "east", "concert": "spring"}, "currency": "EUR"}', '2025-01-01 12:00:42.64232+00', '2025-01-01 12:00:42.674904+00', 1, '2025-01-01 12:00:47.64354+00');
INSERT INTO public.webhook_event VALUES ('evt_vQZvmPQFjdbJ79qCVdbCpVdB', 'succeeded', '{"kind": "succeeded", "event": "evt_vQZvmPQFjdbJ79qCVdbCpVdB", "amount": 2000, "intent": "pi_cNPVSdefyWW5u78jOMbJdDJK", "attached": {"entry": 1099511627777, "region": "east", "concert": "past"}, "currency": "EUR"}', '2025-01-01 12:00:54.305262+00', '2025-01-01 12:00:54.317434+00', 1, '2025-01-01 12:00:59.313994+00');
SELECT pg_catalog.setval('public.concert_concert_id_seq', 17, true);
SELECT pg_catalog.setval('public.ledger_ledger_id_seq', 28, true);
SELECT pg_catalog.setval('public.operator_act_act_id_seq', 6, true);
SELECT pg_catalog.setval('public.outbox_outbox_id_seq', 9, true);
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
