-- Prints the tickets of a region, inherited ones included, for `cargo ops region write-off --tickets`.
-- Run it with `psql --no-psqlrc --no-align --tuples-only` on the database that count-sales.sql counted.
-- The output has the buyers' addresses, on which their links depend.
SELECT (to_jsonb(t) || jsonb_build_object(
           'region', (SELECT region FROM region), 'currency', price_currency, 'code', '',
           'reservation', coalesce(signed_id, ''), 'refunded', refund_id IS NOT NULL,
           'former_seats', (SELECT to_jsonb(v) -> 'former_seats' FROM ticket v WHERE v.ticket_id = t.ticket_id),
           'link_digest', (SELECT to_jsonb(v) -> 'link_digest' FROM ticket v WHERE v.ticket_id = t.ticket_id),
           'paid_refunds', (SELECT to_jsonb(v) -> 'paid_refunds' FROM ticket v WHERE v.ticket_id = t.ticket_id),
           'is_test', (SELECT nullif(p.provider = 'stripe_test', false) FROM payment p WHERE p.intent = t.intent),
           'link_of', (SELECT jsonb_build_array(k.signed_id, k.email)
                       FROM ticket v JOIN contact k USING (concert_id, entry)
                       WHERE v.ticket_id = t.ticket_id AND k.user_hash = t.user_hash AND k.email <> ''),
           'voided_at', (SELECT to_jsonb(v) -> 'voided_at' FROM ticket v WHERE v.ticket_id = t.ticket_id)))::text AS ticket
FROM ticket_with_seat t
UNION ALL
SELECT (to_jsonb(t) || to_jsonb(c) || '{"code": ""}')::text
FROM written_off_ticket t JOIN ticket_copy c USING (ticket_id)
