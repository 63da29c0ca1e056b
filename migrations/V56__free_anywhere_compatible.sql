-- The part of `unsold_at_most` that no region has on hold. NULL if the arbiters do not report it.
ALTER TABLE global_stock ADD COLUMN free_at_most bigint;
