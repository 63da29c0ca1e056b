-- The part of `released` whose holds gave way unseen. Those do not count as unpaid.
ALTER TABLE quota ADD COLUMN gave_way bigint NOT NULL DEFAULT 0;
