//! The statements of an export. `$1` is the concert, `$2` the key after which a page begins, and
//! `$3` its number of rows. `WITH TIES` keeps the rows of one order together.

use store::db::statements::statements;

statements! {
    /// `$4` has the entries of further orders.
    OWN_TICKETS finds [
        "ticket_concert_id_entry_number_key(concert_id, entry)",
        "reservation_pkey(concert_id, entry)", "contact_pkey(concert_id, entry, user_hash)",
        "invoice_order(concert_id, entry)",
    ] = "
WITH page AS MATERIALIZED (
    (SELECT * FROM ticket WHERE concert_id = $1 AND entry > $2
     ORDER BY entry FETCH FIRST ($3) ROWS WITH TIES)
    UNION ALL
    SELECT t.* FROM unnest($4::bigint[]) asked (entry) CROSS JOIN LATERAL (
        SELECT * FROM ticket t WHERE t.concert_id = $1 AND t.entry = asked.entry OFFSET 0
    ) t
)
SELECT t.entry AS position, (SELECT region FROM region) AS region, t.ticket_id, t.entry, t.number,
       t.status, t.issued_at, t.used_at, t.refund_id IS NOT NULL AS refunded,
       (t.transferred_at IS NOT NULL OR t.owner_hash <> r.user_hash) IS TRUE AS transferred,
       t.voided_at IS NOT NULL AS voided, r.lines -> (t.number - 1) AS line, r.amount,
       r.quantity, r.intent, r.paid_by, r.arrival_ms, NULL::text AS reservation, n.name AS tier,
       n.price_currency AS currency, c.name, c.email, d.invoice, d.documented, t.seat,
       r.user_hash, r.identity_hash,
       CASE WHEN r.paid_by IS NULL THEN 0 ELSE owed_by_hand($1, t.entry, NULL) END AS owed_by_hand
FROM page t
CROSS JOIN LATERAL (
    SELECT * FROM reservation r WHERE r.concert_id = $1 AND r.entry = t.entry LIMIT 1
) r
CROSS JOIN LATERAL (SELECT * FROM tier n WHERE n.concert_id = $1 AND n.tier = t.tier LIMIT 1) n
LEFT JOIN LATERAL (
    SELECT coalesce(names[t.number], name) AS name, nullif(email, '') AS email FROM contact c
    WHERE c.concert_id = $1 AND c.entry = t.entry AND c.user_hash = r.user_hash LIMIT 1
) c ON true
CROSS JOIN LATERAL (
    SELECT (array_agg(document ->> 'number' ORDER BY ordinal DESC)
                FILTER (WHERE ordinal = 1 OR document ? 'is_correction'))[1] AS invoice,
           sum((document ->> 'amount')::bigint
               * CASE WHEN document ->> 'kind' = 'invoice' THEN 1 ELSE -1 END)::bigint AS documented
    FROM invoice i WHERE i.concert_id = $1 AND i.entry = t.entry
) d";

    /// Has the columns of [`OWN_TICKETS`]. Entries repeat after a write-off, so the time of the
    /// sale is the key. No index has that order, and each page sorts the keys that are left.
    /// `$4` has the buyers of further orders.
    INHERITED_TICKETS finds [
        "ticket_copy_not_cancelled(concert)", "ticket_copy_ended(concert)",
        "ticket_copy_pkey(ticket_id)", "ticket_copy_user(user_hash)",
    ] = "
WITH inherited AS MATERIALIZED (
    SELECT ticket_id, (extract(epoch FROM issued_at) * 1000000)::bigint AS position
    FROM written_off_ticket WHERE concert_id = $1
), page AS MATERIALIZED (
    (SELECT * FROM inherited WHERE inherited.position > $2
     ORDER BY inherited.position FETCH FIRST ($3) ROWS WITH TIES)
    UNION ALL
    SELECT ticket_id, (extract(epoch FROM issued_at) * 1000000)::bigint
    FROM unnest($4::uuid[]) asked (buyer)
    CROSS JOIN LATERAL (SELECT * FROM ticket_copy t WHERE t.user_hash = asked.buyer OFFSET 0) t
    JOIN copied_write_off w USING (region)
    WHERE issued_at <= w.written_off_at
        AND t.concert = (SELECT c.concert FROM concert c WHERE c.concert_id = $1)
)
SELECT page.position, t.region, t.ticket_id, t.entry, t.number, t.status, t.issued_at, t.used_at,
       t.refunded OR t.refund_owed IS NOT NULL AS refunded, t.voided_at IS NOT NULL AS voided,
       (t.owner_hash <> t.user_hash) IS TRUE AS transferred,
       t.line, t.amount, t.quantity, t.intent, t.paid_by,
       NULL::bigint AS arrival_ms, t.reservation, t.tier, t.currency, NULL::text AS name,
       NULL::text AS email, NULL::text AS invoice, NULL::bigint AS documented, t.seat,
       t.user_hash, t.identity_hash,
       CASE WHEN t.paid_by IS NULL THEN 0 ELSE owed_by_hand($1, t.entry, t.user_hash) END
           AS owed_by_hand
FROM page
CROSS JOIN LATERAL (SELECT * FROM ticket_copy t WHERE t.ticket_id = page.ticket_id LIMIT 1) t";

    /// `$4` has the reasons for which such a payment goes back.
    PAYMENTS_WITHOUT_TICKET finds ["refund_concert(concert_id)"] = "
WITH of_concert AS MATERIALIZED (
    SELECT intent, amount, currency, created_at FROM refund
    WHERE concert_id = $1 AND reason = ANY ($4::text[])
)
SELECT * FROM of_concert WHERE intent > $2 ORDER BY intent LIMIT $3";

    /// `$1` has the payments.
    PAYMENT_RECORDS finds ["refund_intent(intent)"] = "
SELECT asked.intent, reversals_of(asked.intent) AS reversals, f.unsent, f.paid_otherwise
FROM unnest($1::text[]) asked (intent) CROSS JOIN LATERAL (
    SELECT coalesce(sum(greatest(coalesce(open_amount, amount) - pending_amount, 0))
               FILTER (WHERE done_at IS NULL), 0)::bigint AS unsent,
           coalesce(sum(paid_otherwise), 0)::bigint AS paid_otherwise
    FROM refund f WHERE f.intent = asked.intent
) f";

    INVOICES finds ["invoice_order(concert_id, entry)"] = "
SELECT entry, ordinal, document, coalesce(paid_by, order_paid_by($1, entry)) AS paid_by
FROM invoice WHERE concert_id = $1 AND entry > $2
ORDER BY entry FETCH FIRST ($3) ROWS WITH TIES";

    /// `$1` and `$2` are times as JSON has them, so their order is that of their texts.
    INVOICES_OF_PERIOD finds ["invoice_issued(document)"] = r#"
SELECT document, coalesce(paid_by, order_paid_by(concert_id, entry)) AS paid_by FROM invoice
WHERE (document ->> 'issued_at') COLLATE "C" > $1 AND (document ->> 'issued_at') COLLATE "C" < $2
ORDER BY (document ->> 'issued_at') COLLATE "C" FETCH FIRST ($3) ROWS WITH TIES"#;

    /// Has the columns of [`INVOICES_OF_PERIOD`]. No index has the times of copies.
    COPIED_INVOICES finds ["invoice_copy_pkey(region, ROW(series,)"] = "
SELECT series, position, content -> 'document' AS document, NULL::text AS paid_by
FROM invoice_copy WHERE region = $1 AND (series, position) > ($2, $3)
ORDER BY series, position LIMIT $4";

    PERIOD_STATE finds ["invoice_due_pkey()"] = "
SELECT (SELECT min(halt_reason) FROM concert_lock JOIN concert c USING (concert_id)
        WHERE c.archived_at IS NULL) AS halt_reason,
       (SELECT concert_id FROM invoice_due ORDER BY concert_id, due_id LIMIT 1) IS NOT NULL
           AS has_due_invoices";

    /// `$1` is the concert's name.
    CONCERT finds ["invoice_due_pkey(concert_id)"] = "
SELECT c.concert_id, c.time_zone, c.archived_at IS NOT NULL AS is_archived,
       ARRAY(SELECT name FROM tier n WHERE n.concert_id = c.concert_id AND wheelchair)
           AS wheelchair_tiers, c.settings -> 'personal_codes' AS personal_codes,
       (SELECT halt_reason FROM concert_lock l WHERE l.concert_id = c.concert_id) AS halt_reason,
       (SELECT due_id FROM invoice_due d WHERE d.concert_id = c.concert_id
        ORDER BY due_id LIMIT 1) IS NOT NULL AS has_due_invoices
FROM concert c WHERE c.concert = $1";
}
