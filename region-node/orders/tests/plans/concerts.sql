-- Two concerts: the sale of the first is over, the sale of the second has not begun.
INSERT INTO concert (concert, title, venue, sale_opens_at, hold_ms, max_per_order, max_per_person, shards)
    SELECT 'c' || n, 'A concert', 'A hall', now(), 60000, 1, 1, 8 FROM generate_series(1, 2) n;
INSERT INTO tier (concert_id, tier, name, title, price_amount, price_currency)
    SELECT n, 0, 'A', 'A', 1000, 'EUR' FROM generate_series(1, 2) n;
INSERT INTO concert_lock (concert_id) SELECT n FROM generate_series(1, 2) n;
INSERT INTO quota (concert_id, tier, granted) SELECT n, 0, 100000 FROM generate_series(1, 2) n;
