-- Prints the sales of a region as options for `cargo ops region write-off`. Run it on the newest
-- copy of the region's database, after all copies are fenced. For `--counted FILE`, run it with
-- `psql --no-psqlrc --no-align --tuples-only`.
SELECT format('--sold %1$s/%2$s=%3$s --refunded %1$s/%2$s=%4$s', c.concert, t.name,
              q.sold + (SELECT coalesce(sum(s.tickets), 0) FROM sale_to_roll_up s
                        WHERE (s.concert_id, s.tier) = (q.concert_id, q.tier)),
              q.refunded)
       -- Sold seats are neither free nor held. Those from before an earlier write-off have no ticket here.
       || CASE WHEN seats.taken IS NULL THEN '' ELSE format(' --seats %s/%s=%s', c.concert, t.name, (
              SELECT string_agg(concat_ws('-', lower(run), nullif(upper(run) - 1, lower(run))), ',' ORDER BY run)
              FROM unnest(seats.taken - (
                  SELECT coalesce(range_agg(int4range(first_seat, first_seat + quantity)), '{}')
                  FROM (SELECT (to_jsonb(r) ->> 'first_seat')::integer AS first_seat, quantity FROM reservation r
                        WHERE (r.concert_id, r.tier) = (q.concert_id, q.tier)
                            AND r.state IN ('held', 'expiring')) held
              )) run
          )) END AS options
FROM quota q JOIN tier t USING (concert_id, tier) JOIN concert c USING (concert_id)
-- Read through JSON, because the databases of earlier releases lack the columns of seats.
CROSS JOIN LATERAL (
    SELECT (to_jsonb(q) ->> 'owned_seats')::int4multirange - (to_jsonb(q) ->> 'free_seats')::int4multirange AS taken
) seats
UNION ALL
SELECT format('--sold-in-total %s', (SELECT coalesce(sum(sold), 0) FROM quota)
                                    + (SELECT coalesce(sum(tickets), 0) FROM sale_to_roll_up))
ORDER BY 1
