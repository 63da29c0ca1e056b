//! The statements of calls and offers. Lock order: entry, reservation.

use store::db::statements::statements;

statements! {
    OPEN_CALLS finds ["list_entry_call(concert_id)", "reservation_pkey(concert_id, entry)"] = "
SELECT e.user_hash, e.identity_hash, e.request_id, e.call_tier, e.any_quantity, e.entry,
       e.tiers, e.codes, CASE WHEN r.state = 'held' AND NOT r.extended
           THEN (extract(epoch FROM r.hold_expires_at) * 1000)::bigint END AS expires_at_ms,
       e.arrival_ms, coalesce(r.quantity, e.call_quantity) AS quantity,
       e.state = 'offered' AS is_offered, r.state::text, r.reason,
       (r.state = 'held' AND NOT r.extended AND r.hold_expires_at > (
           SELECT greatest(sale_closes_at, r.pay_opens_at) + hold_ms * interval '1 ms' FROM concert
           WHERE concert_id = $1 AND sale_closes_at <= now())) IS TRUE AS outlasts_sale,
       (extract(epoch FROM now() - e.called_at) * 1000)::bigint AS age_ms
FROM list_entry e LEFT JOIN LATERAL (
    SELECT * FROM reservation r WHERE r.concert_id = $1 AND r.entry = e.entry LIMIT 1
) r ON r.user_hash = e.user_hash
WHERE e.concert_id = $1 AND e.state IN ('waiting', 'offered') AND e.request_id IS NOT NULL
    AND e.call_quantity > 0
ORDER BY e.called_at";

    /// Does nothing if the buyer has changed the wish since the plan.
    BEGIN_CALL finds ["list_entry_pkey(concert_id, user_hash)"] = "
WITH own AS MATERIALIZED (
    SELECT * FROM list_entry WHERE concert_id = $1 AND user_hash = $2 FOR NO KEY UPDATE
)
UPDATE list_entry SET request_id = gen_random_uuid(), called_at = now(), call_tier = $3::smallint,
    call_quantity = $4::smallint, call_supply = $5, entry = NULL, signed_id = NULL
WHERE concert_id = $1 AND user_hash = $2 AND (
    SELECT state = 'waiting' AND request_id IS NULL
        AND sold_as($1, $3::smallint) IN (SELECT sold_as($1, wished) FROM unnest(tiers) wished)
        AND $4::smallint BETWEEN min_quantity AND quantity
        AND coalesce(called_at < now() - make_interval(secs => $6), true) FROM own)";

    /// Whether the join from which the entry has its place has got tickets since the entry was last
    /// changed.
    HAS_BOUGHT finds [
        "reservation_request(concert_id, user_hash)", "list_entry_pkey(concert_id, user_hash)",
    ] = "
SELECT count(*) > 0
FROM (SELECT * FROM list_entry WHERE concert_id = $1 AND user_hash = $2 LIMIT 1) e, (
    SELECT * FROM reservation WHERE concert_id = $1 AND user_hash = $2 AND state <> 'alias'
    ORDER BY request_id OFFSET 0
) r
WHERE r.state = 'sold' AND r.arrival_ms = e.place_ms AND r.changed_at > e.waiting_since";

    STORE_JOIN finds ["list_entry_pkey(concert_id, user_hash)"] = "
WITH own AS MATERIALIZED (
    SELECT * FROM list_entry WHERE concert_id = $1 AND user_hash = $2 FOR NO KEY UPDATE
)
UPDATE list_entry SET entry = $4, arrival_ms = $5, signed_id = $6
WHERE concert_id = $1 AND user_hash = $2 AND (SELECT request_id = $3 FROM own)";

    /// `$4`: the call found no adjacent seats. `$5`: seconds for which the entry is skipped.
    KEEP_PLACE finds ["list_entry_pkey(concert_id, user_hash)"] = "
WITH own AS MATERIALIZED (
    SELECT * FROM list_entry WHERE concert_id = $1 AND user_hash = $2 FOR NO KEY UPDATE
)
UPDATE list_entry SET request_id = NULL, entry = NULL, signed_id = NULL,
    missed_supply = missed_supply
        || CASE WHEN $4 THEN jsonb_build_object(call_tier, call_supply) ELSE '{}' END,
    skipped_until = now() + make_interval(secs => $5)
WHERE concert_id = $1 AND user_hash = $2
    AND (SELECT request_id = $3 AND state = 'waiting' FROM own)";

    /// With a reason `$4`, the buyer gets the mail `$5`.
    END_ENTRY finds ["list_entry_pkey(concert_id, user_hash)"] = "
WITH own AS MATERIALIZED (
    SELECT * FROM list_entry WHERE concert_id = $1 AND user_hash = $2 FOR NO KEY UPDATE
), ended AS (
    UPDATE list_entry SET state = 'ended', reason = $4::text,
        mail_id = CASE WHEN $4 IS NULL THEN mail_id ELSE $5 END
    WHERE concert_id = $1 AND user_hash = $2
        AND (SELECT request_id = $3 AND state <> 'ended' FROM own)
    RETURNING mail_id
)
INSERT INTO notification (notification_id, channel, event, concert_id, entry)
SELECT mail_id, 'mail', 'list.passed', $1, -1 FROM ended WHERE $4 IS NOT NULL";

    /// Leaves an entry the products `$4`, ends one without any, and mails the reason `$5`. Does
    /// nothing if the entry has changed since it was read with `waiting_since` `$3`.
    PASS_ENTRY finds ["list_entry_pkey(concert_id, user_hash)"] = "
WITH own AS MATERIALIZED (
    SELECT * FROM list_entry WHERE concert_id = $1 AND user_hash = $2 FOR NO KEY UPDATE
), passed AS (
    UPDATE list_entry SET tiers = coalesce(nullif($4::smallint[], '{}'), tiers), reason = $5,
        state = CASE WHEN $4 = '{}' THEN 'ended' ELSE state END, mail_id = $6
    WHERE concert_id = $1 AND user_hash = $2 AND (
        SELECT state = 'waiting' AND request_id IS NULL AND waiting_since IS NOT DISTINCT FROM $3
        FROM own)
    RETURNING mail_id
)
INSERT INTO notification (notification_id, channel, event, concert_id, entry)
SELECT mail_id, 'mail', 'list.passed', $1, -1 FROM passed";

    /// `$4` is the length of the offer, which cannot be extended, and `$6` the end of its product's
    /// sale. `$5` is the id of its mail. The others are the [`super::call_terms::CallTerms`].
    MAKE_OFFER finds [
        "list_entry_pkey(concert_id, user_hash)", "reservation_pkey(concert_id, entry)",
        "join_discount_pkey(concert_id, user_hash)",
    ] = "
WITH own AS MATERIALIZED (
    SELECT * FROM list_entry WHERE concert_id = $1 AND user_hash = $2 FOR NO KEY UPDATE
), hold AS MATERIALIZED (
    SELECT state FROM reservation
    WHERE concert_id = $1 AND entry = (SELECT entry FROM own) FOR NO KEY UPDATE
), extended AS (
    UPDATE reservation SET more_time = true, changed_at = now(),
        signed_id = coalesce(signed_id, (SELECT signed_id FROM own)),
        hold_expires_at = least(greatest(now(), pay_opens_at) + $4::bigint * interval '1 ms',
            CASE WHEN (SELECT called_at < on_sale_until FROM own) THEN hold_expires_at END,
            (SELECT sale_closes_at FROM concert WHERE concert_id = $1), $6::timestamptz)
    WHERE concert_id = $1 AND entry = (SELECT entry FROM own) AND (SELECT state = 'held' FROM hold)
        AND (SELECT request_id = $3 AND state = 'waiting' FROM own)
    RETURNING entry
), given AS (
    INSERT INTO contact (concert_id, entry, user_hash, signed_id, name, email, language)
    SELECT $1, own.entry, $2, signed_id, name, email, language FROM own, extended
    ON CONFLICT (concert_id, entry, user_hash) DO UPDATE
    SET name = excluded.name, email = excluded.email WHERE contact.email = ''
), mail AS (
    INSERT INTO notification (notification_id, channel, event, concert_id, entry)
    SELECT $5, 'mail', 'tickets.held', $1, entry FROM extended
), discounted AS (
    INSERT INTO join_discount SELECT $1, $2, unnest($7::text[]) FROM extended ON CONFLICT DO NOTHING
), stopped AS (
    DELETE FROM join_discount WHERE concert_id = $1 AND user_hash = $2
        AND category <> ALL ($8::text[]) AND EXISTS (SELECT FROM extended)
    RETURNING category
), counted AS (
    INSERT INTO order_code SELECT $1, entry, $2, $11::text FROM extended WHERE $11 <> ''
    ON CONFLICT DO NOTHING
)
UPDATE list_entry SET state = 'offered', reason = coalesce($10::text,
    CASE WHEN NOT $9::boolean AND EXISTS (SELECT FROM stopped) THEN 'discount_gone' END)
WHERE concert_id = $1 AND user_hash = $2 AND EXISTS (SELECT FROM extended)";

    /// After an early end of the sale, an offer lasts as long as any other hold. It never outlasts
    /// `$3`, the end of its product's sale.
    SHORTEN_OFFER finds ["reservation_pkey(concert_id, entry)"] = "
WITH hold AS MATERIALIZED (
    SELECT state FROM reservation WHERE concert_id = $1 AND entry = $2 FOR NO KEY UPDATE
)
UPDATE reservation r SET changed_at = now(), hold_expires_at = least(hold_expires_at, $3, (
    SELECT greatest(sale_closes_at, r.pay_opens_at) + hold_ms * interval '1 ms' FROM concert
    WHERE concert_id = $1 AND sale_closes_at <= now()))
WHERE concert_id = $1 AND entry = $2 AND (SELECT state = 'held' FROM hold)";
}
