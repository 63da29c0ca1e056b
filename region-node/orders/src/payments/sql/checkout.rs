//! Payments on the provider's page. Such a payment is stored under the id of its checkout session.
//! When the buyer has paid, the id of the payment intent replaces it, because refunds and disputes
//! refer to the intent.

use super::settle::{PaymentReport, is_paid_hold};
use deadpool_postgres::Transaction;
use region_api::payment_page_prefix;
use store::db::statements::statements;
use store::db::{DbError, execute};

statements! {
    /// Skips locked reservations, because a transaction that locks many rows could deadlock if it
    /// waited. Payments are locked after their reservation, and are waited for: a skipped one would
    /// keep the id of its session. They are changed by key and not by `ctid`, because this
    /// statement cannot see the position that a row got during the wait.
    REPLACE_SESSION_IDS finds [
        "reservation_pkey(concert_id, entry)", "payment_pkey(intent)",
    ] = concat!("
WITH paid AS MATERIALIZED (
    SELECT r.ctid, r.intent AS session, report.intent
    FROM unnest($1::text[], $2::text[], $3::bigint[], $4::bigint[])
        report (intent, concert, entry, held_at_s)
    CROSS JOIN LATERAL (
        SELECT ctid, intent FROM reservation r
        WHERE r.concert_id = (SELECT concert_id FROM concert c WHERE c.concert = report.concert)
          AND r.entry = report.entry AND ", is_paid_hold!("report.held_at_s"), "
        LIMIT 1 FOR NO KEY UPDATE SKIP LOCKED
    ) r
    CROSS JOIN LATERAL (
        SELECT FROM payment p WHERE p.intent = r.intent LIMIT 1 FOR UPDATE
    ) payment
    WHERE starts_with(r.intent, '", payment_page_prefix!(), "')
      AND (SELECT p.intent FROM payment p WHERE p.intent = report.intent LIMIT 1) IS NULL
), payments AS (
    UPDATE payment p SET intent = (SELECT jsonb_object_agg(session, intent) FROM paid) ->> p.intent
    WHERE p.intent = ANY (ARRAY(SELECT session FROM paid))
)
UPDATE reservation r SET intent = paid.intent FROM paid WHERE r.ctid = paid.ctid");
}

/// Replaces the ids of paid checkout sessions by those of their payment intents. Does nothing for
/// other payments.
pub(super) async fn replace_session_ids(
    tx: &Transaction<'_>,
    reports: &[PaymentReport<'_>],
) -> Result<(), DbError> {
    let (mut intents, mut concerts, mut entries) = (Vec::new(), Vec::new(), Vec::new());
    let mut held_at_s = Vec::new();
    for report in reports {
        if let Some(metadata) = report.metadata.filter(|metadata| metadata.checkout) {
            intents.push(report.intent);
            concerts.push(metadata.concert.as_str());
            entries.push(metadata.entry);
            held_at_s.push(metadata.held_at_s);
        }
    }
    if !intents.is_empty() {
        execute(tx, REPLACE_SESSION_IDS.sql, &[&intents, &concerts, &entries, &held_at_s]).await?;
    }
    Ok(())
}
