-- The waiting list repeats the check of a join at an entry's turn, so an entry keeps its codes.
ALTER TABLE list_entry
    -- Folded shared codes. '*' stands for one that is unknown, as in all entries of release 0.1.3.
    ADD COLUMN codes  text[] NOT NULL DEFAULT '{*}',
    -- Why it was passed or has ended, or why its offer has no discount: a `WaitingListReason`.
    ADD COLUMN reason text;
