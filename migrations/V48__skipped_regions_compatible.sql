-- The regions for which a draw does not wait, each with the time of the operator's decision.
-- A skipped region keeps its own list in `draw_list`, also if it is in `missing`.
ALTER TABLE draw ADD COLUMN skipped jsonb NOT NULL DEFAULT '{}';
