-- Prints the tickets of a region, inherited ones included, for `cargo ops region write-off --tickets`.
-- Run it with `psql --no-psqlrc --no-align --tuples-only` on the database that count-sales.sql counted.
SELECT (to_jsonb(t) || jsonb_build_object(
           'region', (SELECT region FROM region), 'currency', price_currency, 'code', '',
           'reservation', coalesce(signed_id, ''), 'refunded', refund_id IS NOT NULL))::text AS ticket
FROM ticket_with_seat t
UNION ALL
SELECT (to_jsonb(t) || '{"code": ""}')::text FROM written_off_ticket t
