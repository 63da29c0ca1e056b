-- The sale of the second concert has just begun: every buyer has a hold and a payment, and as many
-- buyers are on the waitlist.
INSERT INTO reservation (concert_id, entry, user_hash, request_id, arrival_ms, state, tier, quantity, amount, held_at,
        hold_expires_at, commit_seq, intent)
    SELECT 2, n, gen_random_uuid(), gen_random_uuid(), n, 'held', 0, 1, 1000, now(), now() + interval '1 minute', 1,
        'crowd_' || n
    FROM generate_series(1, 5000) n;
INSERT INTO payment (intent, provider, concert_id, entry, amount, currency, status, client_secret, check_after)
    SELECT 'crowd_' || n, 'sandbox', 2, n, 1000, 'EUR', 'open', '', now() + interval '1 minute'
    FROM generate_series(1, 5000) n;
INSERT INTO webhook_event (event_id, kind, payload) SELECT 'crowd_' || n, 'succeeded', '{}' FROM generate_series(1, 5000) n;
INSERT INTO ledger (concert_id, commit_seq, kind, tier, entry, tickets) SELECT 2, 1, 'hold', 0, n, 1 FROM generate_series(1, 5000) n;
INSERT INTO ledger (concert_id, kind, tier, entry, tickets) SELECT 2, 'sell', 0, n, 1 FROM generate_series(1, 5000) n;
INSERT INTO sale_to_roll_up (ledger_id, concert_id, tier, tickets)
    SELECT ledger_id, 2, 0, 1 FROM ledger WHERE kind = 'sell' AND concert_id = 2;
INSERT INTO outbox (concert_id, entry, user_hash, state) SELECT 2, n, gen_random_uuid(), 'sold' FROM generate_series(1, 5000) n;
INSERT INTO ticket (ticket_id, concert_id, entry, number, tier, holder_hash, status)
    SELECT gen_random_uuid(), 2, n, 1, 0, gen_random_uuid(), 'valid' FROM generate_series(1, 5000) n;
INSERT INTO waitlist (concert_id, entry, tier, min_quantity, arrival_ms, user_hash, request_id, quantity, any_quantity, tiers)
    SELECT 2, 100000 + n, 0, 1, n, gen_random_uuid(), gen_random_uuid(), 1, false, '{0}' FROM generate_series(1, 5000) n;
INSERT INTO buyer_question (concert, buyer, region) SELECT 'second', gen_random_uuid(), 'west' FROM generate_series(1, 5000) n;
INSERT INTO contact (concert_id, entry, user_hash, signed_id, name, email, language)
    SELECT concert_id, entry, user_hash, '', 'A', 'a@example.org', 'en' FROM reservation WHERE concert_id = 2;
INSERT INTO notification (notification_id, channel, event, concert_id, entry)
    SELECT gen_random_uuid(), 'mail', 'tickets.held', 2, n FROM generate_series(1, 5000) n;
INSERT INTO unseen_hold SELECT 2, n, 1, false, '{0}' FROM generate_series(1, 5000) n;
INSERT INTO hold_intent (concert_id, buyer, batch, expires_at)
    SELECT 2, gen_random_uuid(), md5((n / 100)::text)::uuid, now() FROM generate_series(1, 5000) n;
-- The same buyers have entered a draw, with wishes and cards, and all have a place.
INSERT INTO draw_entry (concert_id, entry, user_hash, arrival_ms, quantity, any_quantity, tiers)
    SELECT 2, entry, user_hash, entry, 1, false, '{0}' FROM reservation WHERE concert_id = 2;
INSERT INTO draw_wish SELECT concert_id, entry, user_hash, '{1}' FROM draw_entry;
INSERT INTO draw_card (draw, user_hash, card_hash, saved_at, consent, customer, payment_method)
    SELECT 'c2', user_hash, user_hash, now(), '{"EUR": 1000}', 'cus_' || entry, 'pm_' || entry
    FROM draw_entry;
INSERT INTO draw_block SELECT 'c2', 'east', user_hash::text, entry, '' FROM draw_entry;
INSERT INTO draw_place SELECT 'c2', user_hash, entry, 'east', 2, entry, 0, 1 FROM draw_entry;
INSERT INTO accepted_conditions SELECT concert_id, entry, 'hash' FROM draw_entry;
