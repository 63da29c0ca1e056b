-- The first concert is sold out: no holds, no waitlist and no pending work.
INSERT INTO reservation (concert_id, entry, user_hash, request_id, arrival_ms, state, tier, quantity, amount, held_at,
        hold_expires_at, commit_seq, intent)
    SELECT 1, n, gen_random_uuid(), gen_random_uuid(), n, 'sold', 0, 1, 1000, now() - interval '1 day',
        now() - interval '1 day', 1, 'former_' || n
    FROM generate_series(1, 5000) n;
INSERT INTO payment (intent, provider, concert_id, entry, amount, currency, status, client_secret)
    SELECT 'former_' || n, 'sandbox', 1, n, 1000, 'EUR', 'succeeded', '' FROM generate_series(1, 5000) n;
INSERT INTO webhook_event (event_id, kind, payload, processed_at)
    SELECT 'former_' || n, 'succeeded', '{}', now() FROM generate_series(1, 5000) n;
INSERT INTO ledger (concert_id, commit_seq, kind, tier, entry, tickets) SELECT 1, 1, 'hold', 0, n, 1 FROM generate_series(1, 5000) n;
INSERT INTO ledger (concert_id, kind, tier, entry, tickets) SELECT 1, 'sell', 0, n, 1 FROM generate_series(1, 5000) n;
INSERT INTO sales_rollup (ledger_id, concert_id, commit_seq) SELECT ledger_id, 1, 1 FROM ledger WHERE kind = 'sell';
INSERT INTO ticket (ticket_id, concert_id, entry, number, tier, holder_hash, status)
    SELECT gen_random_uuid(), 1, n, 1, 0, gen_random_uuid(), 'valid' FROM generate_series(1, 5000) n;
INSERT INTO contact (concert_id, entry, user_hash, signed_id, name, email, language)
    SELECT concert_id, entry, user_hash, '', 'A', 'a@example.org', 'en' FROM reservation WHERE concert_id = 1;
INSERT INTO notification (notification_id, channel, event, concert_id, entry, state)
    SELECT gen_random_uuid(), 'mail', 'order.paid', 1, n, 'delivered' FROM generate_series(1, 5000) n;
