-- The conditions of a concert that a buyer has accepted with a payment, or with a saved card.
CREATE TABLE accepted_conditions (
    concert_id integer NOT NULL,
    entry      bigint NOT NULL,
    hash       text NOT NULL,                  -- SHA-256 of the text as shown, hexadecimal
    language   text,                           -- of the page; NULL through the API
    at         timestamptz NOT NULL DEFAULT now(),
    PRIMARY KEY (concert_id, entry, hash)
);
