-- Heartbeats update the only row of `region` every two seconds. Each automatic ANALYZE of it ends
-- the region's idle time, and discards the plans of all statements that read it.
ALTER TABLE region SET (autovacuum_analyze_threshold = 100000);

-- No plan needs the statistics of these columns, which take most of their tables' ANALYZE.
ALTER TABLE invoice ALTER document SET STATISTICS 0;
ALTER TABLE invoice_copy ALTER content SET STATISTICS 0;
ALTER TABLE order_summary ALTER shares SET STATISTICS 0;
