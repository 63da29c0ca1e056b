-- The latest time at which a node could take payments. No hold ends after it. One row.
CREATE TABLE hold_clock (
    only_row   boolean PRIMARY KEY DEFAULT true CHECK (only_row),
    running_at timestamptz -- NULL until the first node has written it
) WITH (autovacuum_analyze_threshold = 100000); -- an ANALYZE would end the region's idle time
INSERT INTO hold_clock DEFAULT VALUES;
