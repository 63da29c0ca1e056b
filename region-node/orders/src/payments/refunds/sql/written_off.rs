//! Payments to regions that were written off: the progress of the search for them at the provider,
//! their refunds, and the refunds that such a region decided and may not have sent.

use super::refunds::notify_lost_orders;
use crate::history::lost_order::name_order;
use crate::limits;
use crate::tickets::sql::inherited_tickets;
use region_api::{RegionName, Timestamp};
use sale::payment::RefundReason;
use std::ops::RangeInclusive;
use std::time::Duration;
use store::db::seconds;
use store::db::statements::statements;
use store::db::{Db, DbError, query};
use time::OffsetDateTime;
use uuid::Uuid;

statements! {
    /// The entry is that of the lost region. Copies that are void have their own refunds.
    /// An archived concert has no copies left to look at.
    REFUND_WITHOUT_TICKET finds ["ticket_copy_intent(intent)"] = "
INSERT INTO refund (refund_id, intent, concert_id, entry, amount, currency, reason, lost_order)
SELECT gen_random_uuid(), paid.intent,
       coalesce((SELECT c.concert_id FROM concert c WHERE c.concert = paid.concert), 0),
       paid.entry, paid.amount, paid.currency, $5::text, paid.lost_order
FROM unnest($1::text[], $2::bigint[], $3::text[], $4::bigint[], $6::text[], $7::text[])
    paid (intent, amount, concert, entry, currency, lost_order)
CROSS JOIN LATERAL (
    SELECT count(*) AS tickets FROM ticket_copy t
    WHERE t.intent = paid.intent
) copied
WHERE copied.tickets = 0
    AND (SELECT archived_at FROM concert c WHERE c.concert = paid.concert) IS NULL
ON CONFLICT (intent) WHERE is_last DO NOTHING RETURNING refund_id";

    /// The newest first: their refunds are the most likely to be unsent.
    NEXT_REFUND_TO_CHECK finds ["ticket_copy_refund_to_check(region, issued_at)"] = "
SELECT ticket_id, intent FROM ticket_copy
WHERE region = $1 AND issued_at <= $2 AND refunded AND refund_checked IS NULL
ORDER BY issued_at DESC LIMIT 1";

    LACKS_REVERSALS finds ["ticket_copy_intent(intent)", "reversal_pkey(intent)"] = "
SELECT (SELECT count(*) FILTER (WHERE NOT refunded) FROM ticket_copy WHERE intent = $1) > 0
   AND (SELECT count(*) FROM reversal WHERE intent = $1) = 0";

    MARK_CHECKED finds ["ticket_copy_pkey(ticket_id)"] = "
UPDATE ticket_copy SET refund_checked = true WHERE ticket_id = $1";
}

/// A ticket that a lost region had refunded. The region may not have sent its money.
#[derive(Debug)]
pub struct RefundedCopy {
    pub ticket_id: Uuid,
    /// Its payment; `None` for a free ticket.
    pub intent: Option<String>,
}

/// A payment that a lost region received.
#[derive(Debug)]
pub struct LostPayment {
    /// The region that received it.
    pub region: String,
    /// `pi_…`
    pub intent: String,
    /// Minor units.
    pub amount: i64,
    /// ISO 4217.
    pub currency: String,
    /// Name of the concert.
    pub concert: String,
    /// Queue entry in the lost region.
    pub entry: i64,
}

/// A search through the payments of a region that was written off.
#[derive(Debug)]
pub struct PaymentSearch {
    pub region: String,
    /// Time of the write-off.
    pub written_off_at: Timestamp,
    /// When the payments were opened, seconds since 1970.
    pub opened_s: RangeInclusive<i64>,
    /// The last payment that was looked at.
    pub position: Option<String>,
}

/// Begins a search, once for each write-off. Without effect while another region may have copies
/// that this one lacks, because it cannot tell which payments bought tickets.
pub async fn begin_search(
    db: &Db,
    region: &RegionName,
    written_off_at: Timestamp,
) -> Result<(), DbError> {
    if !inherited_tickets::has_copied(db, region, written_off_at).await? {
        return Ok(());
    }
    // Until its last change was copied, the region itself has dealt with older payments.
    let begin = "
        INSERT INTO payment_search (region, written_off_at, opened_after, first_opened_after)
        VALUES ($1, $2,
            least((SELECT changed_at FROM copied_region WHERE region = $1), $2::timestamptz)
                - make_interval(secs => $3),
            (SELECT min(sale_opens_at) FROM concert WHERE archived_at IS NULL))
        ON CONFLICT DO NOTHING";
    let life = seconds(limits::PAYMENT_LIFE);
    db.execute(begin, &[&region.as_str(), &written_off_at.to_datetime(), &life]).await?;
    Ok(())
}

/// Claims a search for one page. Another node may claim it after `lease`.
pub async fn claim_search(db: &Db, lease: Duration) -> Result<Option<PaymentSearch>, DbError> {
    let claim = "
        UPDATE payment_search SET try_after = now() + make_interval(secs => $1)
        WHERE (region, written_off_at) = (
            SELECT region, written_off_at FROM payment_search WHERE try_after <= now()
            ORDER BY try_after LIMIT 1 FOR NO KEY UPDATE SKIP LOCKED
        )
        RETURNING region, written_off_at, position,
            least(opened_after, first_opened_after) AS opened_after";
    let Some(row) = db.query_opt(claim, &[&seconds(lease)]).await? else { return Ok(None) };
    let written_off_at: OffsetDateTime = row.get("written_off_at");
    let opened_after: OffsetDateTime = row.get("opened_after");
    let opened_until = written_off_at + limits::PAYMENT_LIFE;
    Ok(Some(PaymentSearch {
        region: row.get("region"),
        written_off_at: Timestamp::from_datetime(written_off_at),
        opened_s: opened_after.unix_timestamp()..=opened_until.unix_timestamp(),
        position: row.get("position"),
    }))
}

/// The payments that a search refunds if they have no ticket: recent ones, and older ones unless
/// their buyers may have been at the concert.
#[derive(Debug)]
pub struct RefundScope {
    recent_from_s: i64,
    coming_concerts: Vec<String>,
}

impl RefundScope {
    /// Loads the scope of a search for payments for these concerts.
    pub async fn load(db: &Db, search: &PaymentSearch, concerts: &[&str]) -> Result<Self, DbError> {
        let select = "
            SELECT opened_after, ARRAY(
                SELECT concert FROM concert WHERE concert = ANY ($3::text[]) AND (
                    cancelled_at IS NOT NULL OR coalesce(starts_at > now(), settled_at IS NULL))
            ) AS concerts
            FROM payment_search WHERE region = $1 AND written_off_at = $2";
        let written_off_at = search.written_off_at.to_datetime();
        let row = db.query_one(select, &[&search.region, &written_off_at, &concerts]).await?;
        let recent_from_s = row.get::<_, OffsetDateTime>("opened_after").unix_timestamp();
        Ok(Self { recent_from_s, coming_concerts: row.get("concerts") })
    }

    /// Whether it includes the payment of a hold that was made at this time.
    pub fn includes(&self, concert: &str, held_at_s: Option<i64>) -> bool {
        held_at_s >= Some(self.recent_from_s) || self.coming_concerts.iter().any(|it| it == concert)
    }
}

/// Stores that a search has come to this payment.
pub(crate) async fn advance_search(
    db: &Db,
    search: &PaymentSearch,
    position: &str,
) -> Result<(), DbError> {
    let advance = "
        UPDATE payment_search SET position = $3, try_after = now()
        WHERE region = $1 AND written_off_at = $2";
    let written_off_at = search.written_off_at.to_datetime();
    db.execute(advance, &[&search.region, &written_off_at, &position]).await?;
    Ok(())
}

/// Stores that a search has come to its end. It begins again after `pause`, as long as buyers may
/// still pay.
pub(crate) async fn end_search(
    db: &Db,
    search: &PaymentSearch,
    pause: Duration,
) -> Result<(), DbError> {
    let end = "
        UPDATE payment_search SET position = NULL, first_opened_after = NULL, try_after = CASE
            WHEN now() < written_off_at + make_interval(secs => $3)
                THEN now() + make_interval(secs => $4)
            ELSE 'infinity' END
        WHERE region = $1 AND written_off_at = $2";
    let written_off_at = search.written_off_at.to_datetime();
    let (life, pause) = (seconds(limits::PAYMENT_LIFE), seconds(pause));
    db.execute(end, &[&search.region, &written_off_at, &life, &pause]).await?;
    Ok(())
}

/// Stores refunds for those payments that bought no ticket, as far as tickets are copied here. Each
/// payment is refunded once. Returns the number of new refunds.
pub(crate) async fn refund_without_ticket(db: &Db, paid: &[LostPayment]) -> Result<u64, DbError> {
    let intents: Vec<&str> = paid.iter().map(|payment| payment.intent.as_str()).collect();
    let amounts: Vec<i64> = paid.iter().map(|payment| payment.amount).collect();
    let concerts: Vec<&str> = paid.iter().map(|payment| payment.concert.as_str()).collect();
    let entries: Vec<i64> = paid.iter().map(|payment| payment.entry).collect();
    let currencies: Vec<&str> = paid.iter().map(|payment| payment.currency.as_str()).collect();
    let orders =
        Vec::from_iter(paid.iter().map(|it| name_order(&it.region, &it.concert, it.entry)));
    let reason = RefundReason::UnknownReservation.as_str();
    let sql = REFUND_WITHOUT_TICKET.sql;

    let mut client = db.client().await?;
    let tx = client.transaction().await?;
    let rows =
        query(&tx, sql, &[&intents, &amounts, &concerts, &entries, &reason, &currencies, &orders])
            .await?;
    let refunds: Vec<Uuid> = rows.iter().map(|row| row.get("refund_id")).collect();
    notify_lost_orders(&tx, db, &refunds).await?;
    tx.commit().await?;
    Ok(refunds.len() as u64)
}

/// Loads a ticket that a region refunded before its write-off, and whose money was not checked yet.
pub async fn next_refund_to_check(
    db: &Db,
    region: &RegionName,
    written_off_at: Timestamp,
) -> Result<Option<RefundedCopy>, DbError> {
    let until = written_off_at.to_datetime();
    let row = db.query_opt(NEXT_REFUND_TO_CHECK.sql, &[&region.as_str(), &until]).await?;
    Ok(row.map(|row| RefundedCopy { ticket_id: row.get("ticket_id"), intent: row.get("intent") }))
}

/// Whether a payment has unrefunded copied tickets, and no refund or dispute in this database.
pub(crate) async fn lacks_reversals(db: &Db, intent: &str) -> Result<bool, DbError> {
    Ok(db.query_one(LACKS_REVERSALS.sql, &[&intent]).await?.get(0))
}

/// Ends the check of a ticket.
pub async fn mark_checked(db: &Db, ticket_id: Uuid) -> Result<(), DbError> {
    db.execute(MARK_CHECKED.sql, &[&ticket_id]).await.map(drop)
}
