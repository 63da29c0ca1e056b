-- The review of orders. All columns are NULL until staff review a concert.

-- Hashes under the concert's key, from the payment's charge at the provider.
ALTER TABLE payment
    ADD COLUMN payer_read boolean,             -- true also if the charge names no payer
    ADD COLUMN payer      uuid,                -- of the card or account
    ADD COLUMN mailbox    uuid;                -- of its e-mail address

ALTER TABLE reservation ADD COLUMN refunded_above smallint; -- the limit for which it was refunded

-- A concert whose payers are being looked up. Only the oldest search runs.
CREATE TABLE payer_search (
    concert_id integer PRIMARY KEY,
    begun_at   timestamptz NOT NULL DEFAULT now(), -- later payments need another search
    position   text,                           -- the last listed payment; the newest comes first
    listed     bigint NOT NULL DEFAULT 0,      -- payments so far, of all concerts and regions
    failure    text,                           -- of the last call to the provider
    try_after  timestamptz NOT NULL DEFAULT now()
);
