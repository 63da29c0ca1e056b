-- Prints the sales of a region as options for `cargo ops region write-off`. Run it on the newest
-- copy of the region's database, after all copies are fenced.
SELECT format('--sold %1$s/%2$s=%3$s --refunded %1$s/%2$s=%4$s', c.concert, t.name,
              q.sold + (SELECT coalesce(sum(s.tickets), 0) FROM sale_to_roll_up s
                        WHERE (s.concert_id, s.tier) = (q.concert_id, q.tier)),
              q.refunded) AS options
FROM quota q JOIN tier t USING (concert_id, tier) JOIN concert c USING (concert_id)
UNION ALL
SELECT format('--sold-in-total %s', (SELECT coalesce(sum(sold), 0) FROM quota)
                                    + (SELECT coalesce(sum(tickets), 0) FROM sale_to_roll_up))
ORDER BY 1
