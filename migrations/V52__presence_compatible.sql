-- Tickets go to buyers who are there.

-- Each row of an entry has the same values. No index has `there_until`, and pages leave room, so
-- that a sign of life adds no index entry.
ALTER TABLE waitlist
    -- The buyer is away after this time. NULL: never. The default is the longest pause between
    -- polls, the age of the progress document and the three minutes of grace.
    ADD COLUMN there_until timestamptz DEFAULT now() + interval '270 s',
    -- Set some seconds after `there_until`, and cleared by the next sign of life.
    ADD COLUMN is_away boolean NOT NULL DEFAULT false,
    -- When the mail "Come back" was stored. 'infinity': the buyer is away, and has an address.
    ADD COLUMN reminded_at timestamptz,
    SET (fillfactor = 70);
CREATE INDEX waitlist_there ON waitlist (concert_id, tier, min_quantity, arrival_ms, entry) WHERE NOT is_away;

-- Holds that may give way, with what their buyers asked for. Whoever deletes the row decides: an
-- answer or a mail that is about to show the hold, or the transaction that releases it.
CREATE TABLE unseen_hold (
    concert_id   integer NOT NULL,
    entry        bigint NOT NULL,
    quantity     smallint NOT NULL,
    any_quantity boolean NOT NULL,
    tiers        smallint[] NOT NULL,
    PRIMARY KEY (concert_id, entry)
);

-- While buyers wait, the nodes that answer polls write this row. The region's own silence is no
-- absence of its buyers.
CREATE TABLE poll_clock (
    only_row      boolean PRIMARY KEY DEFAULT true CHECK (only_row),
    running_at    timestamptz NOT NULL DEFAULT '-infinity', -- the latest write
    silent_at     timestamptz NOT NULL DEFAULT now(),       -- polls may have gone unanswered until then
    older_node_at timestamptz NOT NULL DEFAULT '-infinity'  -- a node ran that records no sign of life
) WITH (autovacuum_analyze_threshold = 100000); -- an ANALYZE would end the region's idle time
INSERT INTO poll_clock DEFAULT VALUES;
