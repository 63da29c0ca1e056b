-- The rows that list, search and revenue read, for a million orders in ten concerts over 100 days.
-- Buyers share 20 first names; one in a hundred is called Smith.
SET session_replication_role = replica;
SET statement_timeout = 0;

CREATE TEMPORARY VIEW sample AS
SELECT (ARRAY(SELECT concert_id FROM concert WHERE concert LIKE 'past-%' ORDER BY 1))[1 + n % 10]
           AS concert_id,
       n, :first_entry + n AS entry, lpad(to_hex(n), 32, '0')::uuid AS user_hash,
       date_trunc('second', now()) - (1000000 - n) * interval '8640 ms' AS sold_at,
       ('{ann,ben,carla,david,emma,felix,grace,hugo,ida,jon,kim,lena,maria,noah,olga,paul,rosa,
          sam,tina,wei}'::text[])[1 + n / 10 % 20] AS first_name,
       CASE WHEN n % 101 = 0 THEN 'smith' ELSE left(md5((n % 49999)::text), 8) END AS last_name
FROM generate_series(1, 1000000) n;

INSERT INTO reservation (concert_id, entry, user_hash, request_id, arrival_ms, state, tier,
                         quantity, amount, held_at, hold_expires_at, commit_seq)
SELECT concert_id, entry, user_hash, user_hash, n, 'sold', 0, 1, 1000, sold_at, sold_at, 1
FROM sample;

INSERT INTO contact (concert_id, entry, user_hash, signed_id, name, email, language)
SELECT concert_id, entry, user_hash, '', first_name || ' ' || last_name,
       'buyer' || n || '@example.org', 'en'
FROM sample;

INSERT INTO order_word (concert_id, entry, user_hash, word, all_words, sold_at)
SELECT concert_id, entry, user_hash, unnest(ARRAY[first_name, last_name]),
       ' ' || least(first_name, last_name) || ' ' || greatest(first_name, last_name), sold_at
FROM (SELECT * FROM sample OFFSET 0) once;

INSERT INTO order_summary (concert_id, entry, region, sold_at, number, tier, currency, paid_by,
                           tickets, refunded_tickets, paid, refunded, owed, disputed, shares,
                           has_words)
SELECT concert_id, entry, 'east', sold_at, 'EAST-0-1-' || n || '-BCDF', 'A', 'EUR', 'provider',
       1, 0, 1000, 0, 0, 0, '[]', true
FROM sample;

INSERT INTO revenue (concert_id, day, tier, category, code, currency, orders, tickets,
                     refunded_tickets, paid, refunded, tax, tax_refunded, fees, owed, disputed,
                     at_provider)
SELECT concert_id, day::text, 'A', 'full', 'code' || code, 'EUR', sold, sold,
       0, 1000 * sold, 0, 0, 0, 0, 0, 0, 1000 * sold
FROM (
    SELECT concert_id, sold_at::date AS day, n % 21 AS code, count(*) AS sold FROM sample
    GROUP BY 1, 2, 3
) sums;

ANALYZE;
