-- Draws. A region copies the entries of a draw out of its queue, seals them as a list, fetches the
-- lists of the other regions, and computes the same winners as they do.
--
-- A cursor of `queue_generation` may now also pass an entry that is in `draw_entry`.
-- Lock order: draw, concert, concert_lock.

ALTER TABLE concert
    ADD COLUMN draw        jsonb,              -- as in the definition; NULL: no draw
    ADD COLUMN draw_name   text,
    ADD COLUMN draw_totals bigint[];           -- tickets of each tier in all regions
CREATE INDEX concert_of_draw ON concert (draw_name) WHERE draw_name IS NOT NULL;

-- `arrival_ms` orders the waitlist. For an entry of a draw it is a time that stands for its place,
-- and the time of its join is here.
ALTER TABLE waitlist ADD COLUMN joined_ms bigint;

-- A draw whose entry has opened.
CREATE TABLE draw (
    draw           text PRIMARY KEY,
    state          text NOT NULL DEFAULT 'open' CHECK (state IN ('open', 'closed', 'sealed', 'drawn', 'done')),
    entries        bigint NOT NULL DEFAULT 0,  -- its rows in `draw_entry`
    terms          text,                       -- first line of the public file; from `sealed`
    beacon         text,                       -- verified signature of its round, in hexadecimal
    waiting_since  timestamptz,                -- start of the wait for lists, then for winners; a pause moves it
    missing        text[] NOT NULL DEFAULT '{}', -- regions whose lists did not take part
    winners        bigint,                     -- in all regions; this and the next four from `drawn`
    winners_root   text,
    persons        bigint,
    last_number    text,                       -- highest number that won
    number_samples bytea,                      -- first 8 bytes of evenly spaced numbers, ascending
    mailed_to      bigint[],                   -- concert and entry up to which losers have mails; NULL: none are due
    changed_at     timestamptz NOT NULL DEFAULT now(), -- of `state`
    CHECK ((state IN ('sealed', 'drawn', 'done')) = (terms IS NOT NULL)),
    CHECK (state NOT IN ('drawn', 'done') OR num_nulls(beacon, winners, winners_root, persons) = 0)
) WITH (fillfactor = 20);

-- Joins that arrived before the close. Whether they take part is decided by the seal.
CREATE TABLE draw_entry (
    concert_id    integer NOT NULL,
    entry         bigint NOT NULL,
    user_hash     uuid NOT NULL,
    request_id    uuid,                        -- NULL if it was restored from its signed id
    identity_hash uuid,
    arrival_ms    bigint NOT NULL,
    quantity      smallint NOT NULL CHECK (quantity >= 1),
    any_quantity  boolean NOT NULL,
    tiers         smallint[] NOT NULL,         -- in the order of the join
    PRIMARY KEY (concert_id, entry)
);
CREATE INDEX draw_entry_user ON draw_entry (user_hash);

-- Ranks that a buyer has chosen, possibly before the entry is copied. Without a row: 1, 2, ….
CREATE TABLE draw_wish (
    concert_id integer NOT NULL,
    entry      bigint NOT NULL,
    user_hash  uuid NOT NULL,                  -- the buyer: entries that Redis lost are numbered again
    ranks      smallint[] NOT NULL CHECK (1 <= ALL (ranks) AND 99 >= ALL (ranks)), -- one for each of `tiers`
    PRIMARY KEY (concert_id, entry, user_hash)
);

-- The sealed lists of all regions.
CREATE TABLE draw_list (
    draw        text NOT NULL REFERENCES draw,
    region      text NOT NULL,
    entries     bigint NOT NULL,
    root        text NOT NULL,
    sealed_at   timestamptz NOT NULL,
    signed      text NOT NULL,                 -- the seal, signed by that region
    block_roots bytea NOT NULL,                -- 32 bytes for each row of `draw_block`
    PRIMARY KEY (draw, region)
);

-- 1,024 leaves of a list, so that a Merkle path needs one row. The first leaf of all is the terms.
CREATE TABLE draw_block (
    draw       text NOT NULL,
    region     text NOT NULL,
    first_line text COLLATE "C" NOT NULL,      -- empty in block 0
    block      integer NOT NULL,
    lines      text NOT NULL,                  -- each with its line feed
    PRIMARY KEY (draw, region, first_line)
);
-- Hashes hardly compress.
ALTER TABLE draw_block ALTER COLUMN lines SET STORAGE EXTERNAL;

-- The winners and reserves of all regions.
CREATE TABLE draw_place (
    draw       text NOT NULL,
    person     uuid NOT NULL,
    place      integer NOT NULL,               -- from 0: the winners by number, then the reserves
    region     text NOT NULL,
    concert_id integer NOT NULL,               -- in this database
    entry      bigint NOT NULL,                -- in the queue of `region`
    tier       smallint,                       -- NULL: a reserve
    tickets    smallint,
    PRIMARY KEY (draw, person),
    CHECK ((tier IS NULL) = (tickets IS NULL))
);
CREATE UNIQUE INDEX draw_place_entry ON draw_place (concert_id, region, entry);
