-- A sale in progress in a region with arbiters: one reservation is held, one sold and one expired, one
-- entry is on the waitlist, and one is rejected by a range. The region was once halted because its
-- database had another identity.
UPDATE region SET mode = 'arbiters', incarnation = 1, registered_incarnation = 1, epoch = 3,
    registered_identity = '7:1:00000000000000000000000000000011', halt_reason = '"a reason"', halt_text = 'a reason',
    halted_identity = '7:1:00000000000000000000000000000010', last_contact_at = now(), stock_confirmed_at = now();
INSERT INTO concert (concert, title, venue, sale_opens_at, hold_ms, max_per_order, max_per_person, shards)
    VALUES ('demo', 'A concert', 'A hall', now(), 600000, 4, 4, 1);
INSERT INTO tier VALUES (1, 0, 'A', 'A', 1000, 'EUR');
INSERT INTO concert_lock (concert_id, commit_seq, epoch, registered_identity, halted_identity)
    SELECT 1, 4, epoch, registered_identity, halted_identity FROM region;
INSERT INTO quota (concert_id, tier, granted, held_in, released, sold) VALUES (1, 0, 100, 9, 3, 4);
INSERT INTO global_stock (concert_id, tier, unsold_at_most, sold_out) VALUES (1, 0, 4000, false);
INSERT INTO queue_generation (concert_id, shard, generation, cursor_seq, tail_seq) VALUES (1, 0, 1, 4, 20);
INSERT INTO reservation
    (concert_id, entry, user_hash, request_id, arrival_ms, state, tier, quantity, amount, held_at, hold_expires_at,
     commit_seq)
VALUES
    (1, 1::bigint << 40 | 1, gen_random_uuid(), gen_random_uuid(), 1001, 'held', 0, 2, 2000, now(), now(), 2),
    (1, 1::bigint << 40 | 2, gen_random_uuid(), gen_random_uuid(), 1002, 'sold', 0, 4, 4000, now(), now(), 2),
    (1, 1::bigint << 40 | 3, gen_random_uuid(), gen_random_uuid(), 1003, 'expired', 0, 3, 3000, now(), now(), 2);
INSERT INTO waitlist
    (concert_id, entry, tier, min_quantity, arrival_ms, user_hash, request_id, quantity, any_quantity, tiers)
    VALUES (1, 1::bigint << 40 | 4, 0, 4, 1004, gen_random_uuid(), gen_random_uuid(), 4, false, '{0}');
INSERT INTO rejected_range (concert_id, shard, generation, from_seq, to_seq, reason, unsold, commit_seq)
    VALUES (1, 0, 1, 5, 20, 'sold_out', '{1}', 4);
INSERT INTO ledger (concert_id, commit_seq, kind, tier, entry, tickets) VALUES
    (1, 1, 'grant', 0, NULL, 100), (1, 2, 'hold', 0, 1::bigint << 40 | 1, 2), (1, 2, 'hold', 0, 1::bigint << 40 | 2, 4),
    (1, 2, 'hold', 0, 1::bigint << 40 | 3, 3), (1, 3, 'release', 0, 1::bigint << 40 | 3, 3),
    (1, NULL, 'sell', 0, 1::bigint << 40 | 2, 4);
INSERT INTO sales_rollup (ledger_id, concert_id, commit_seq) VALUES (6, 1, 4);
INSERT INTO ticket (ticket_id, concert_id, entry, number, tier, holder_hash, status)
    SELECT gen_random_uuid(), 1, 1::bigint << 40 | 2, n, 0, gen_random_uuid(), 'valid' FROM generate_series(1, 4) n;
