-- Cards that buyers save for a draw, and the charges of its winners.
-- Lock order: draw, draw_card; and reservation, card_charge, payment.

-- One card serves all entries of a buyer in a draw. The provider has the card; this table has its ids.
CREATE TABLE draw_card (
    draw           text NOT NULL,
    user_hash      uuid NOT NULL,
    card_hash      uuid,                       -- keyed hash of the card's fingerprint
    saved_at       timestamptz,                -- the card counts if this is before the close
    consent        jsonb NOT NULL DEFAULT '{}', -- by currency: the highest charge that the buyer agreed to, minor units
    consented_at   timestamptz NOT NULL DEFAULT now(),
    created_at     timestamptz NOT NULL DEFAULT now(),
    closes_at      timestamptz NOT NULL DEFAULT now(), -- of the draw's entry
    customer       text,                       -- NULL before its creation at the provider, and after its deletion
    payment_method text,
    session        text,                       -- the provider's page on which the buyer enters the card, while it is open
    checkout_url   text,
    session_at     timestamptz,
    check_after    timestamptz NOT NULL DEFAULT now(), -- when to read that page, or to delete the customer
    PRIMARY KEY (draw, user_hash),
    CHECK ((card_hash IS NULL) = (saved_at IS NULL)),
    CHECK (num_nulls(session, checkout_url, session_at) IN (0, 3))
);
CREATE UNIQUE INDEX draw_card_session ON draw_card (session) WHERE session IS NOT NULL;
CREATE INDEX draw_card_check ON draw_card (check_after) WHERE session_at IS NOT NULL;
CREATE INDEX draw_card_customer ON draw_card (draw, check_after) WHERE customer IS NOT NULL;

-- This region's winners who have saved a card, unless their tickets are free.
CREATE TABLE card_charge (
    concert_id integer NOT NULL,
    entry      bigint NOT NULL,
    draw       text NOT NULL,
    user_hash  uuid NOT NULL,
    state      text NOT NULL CHECK (state IN (
        'waiting',                             -- for the hold, or for the provider; the buyer cannot pay
        'refused',                             -- the buyer pays
        'above_consent',                       -- never charged; the buyer pays
        'ended')),                             -- sold, or the hold has ended or never came
    intent     text,                           -- the only payment that may be confirmed with the card
    created_at timestamptz NOT NULL DEFAULT now(),
    attempts   integer NOT NULL DEFAULT 0,
    try_after  timestamptz NOT NULL DEFAULT now(),
    PRIMARY KEY (concert_id, entry)
);
CREATE INDEX card_charge_due ON card_charge (try_after) WHERE state = 'waiting';

-- A trigger, so that the charge exists before the hold: its buyer can never pay at the same time.
CREATE FUNCTION plan_card_charges() RETURNS trigger LANGUAGE plpgsql AS $$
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
CREATE TRIGGER plan_card_charges AFTER INSERT ON draw_place REFERENCING NEW TABLE AS placed
    FOR EACH STATEMENT EXECUTE FUNCTION plan_card_charges();
