-- Effects on buyers that the conversion of a database of release afaddab has, one sentence each.

SELECT format('concert %s is cancelled and still has orders (%s); the new nodes will refund them',
    concert, count(*))
FROM concert JOIN reservation USING (concert_id)
WHERE cancelled_at IS NOT NULL AND state = 'sold' GROUP BY concert

UNION ALL
SELECT format('the sale of %s will be closed, because sales now end at `starts_at`; to keep it open, '
    'give it a `sale_closes_at` first', concert)
FROM concert WHERE sale_closes_at IS NULL AND starts_at <= greatest(now(), sale_opens_at)

ORDER BY 1
