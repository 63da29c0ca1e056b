//! The progress of the search for payers, and the payers that it has found.
//!
//! A search ends when its concert has no payment left that is older than the search and unread. It
//! stores the payers of all concerts that it meets, so the next search may need no call.

use super::hash_mailbox;
use crate::limits::{PAYMENT_LIFE, PROVIDER_CLOCK_MARGIN};
use crate::provider::ChargedPayer;
use region_api::review::PayerSearch;
use region_api::{ConcertHasher, ConcertName, KeyRing};
use std::ops::RangeInclusive;
use std::time::Duration;
use store::db::due_work::WorkKind;
use store::db::statements::statements;
use store::db::{Db, DbError, seconds, to_i64, to_u64};
use time::OffsetDateTime;

statements! {
    /// The payments that the search of the concert `$1` has yet to find.
    UNREAD finds ["payment_reservation(concert_id)"] returns UnreadPayments {
        payments: i64, first_at: Option<OffsetDateTime>, last_at: Option<OffsetDateTime>,
    } = "
SELECT count(*) AS payments, min(created_at) AS first_at, max(changed_at) AS last_at FROM (
    SELECT status, payer_read, created_at, changed_at FROM payment WHERE concert_id = $1
    ORDER BY concert_id, entry OFFSET 0
) p WHERE status = 'succeeded' AND payer_read IS NULL
    AND changed_at <= (SELECT begun_at FROM payer_search WHERE concert_id = $1)";

    /// The unread payments among `$1`, with their positions there, from 1.
    CONCERTS finds ["payment_pkey(intent)"]
    returns PaidConcert { number: i64, concert: String, hash_key: i16 } = "
SELECT number, c.concert, c.hash_key FROM unnest($1::text[]) WITH ORDINALITY listed (intent, number)
CROSS JOIN LATERAL (SELECT * FROM payment p WHERE p.intent = listed.intent LIMIT 1) p
CROSS JOIN LATERAL (SELECT * FROM concert c WHERE c.concert_id = p.concert_id LIMIT 1) c
WHERE p.payer_read IS NULL";

    /// A locked payment stays unread until the next search.
    STORE_PAYERS finds ["payment_pkey(intent)"] = "
WITH found AS MATERIALIZED (
    SELECT p.ctid, listed.payer, listed.mailbox, listed.holder
    FROM unnest($1::text[], $2::uuid[], $3::uuid[], $4::uuid[])
        listed (intent, payer, mailbox, holder)
    CROSS JOIN LATERAL (
        SELECT ctid FROM payment p WHERE p.intent = listed.intent
        LIMIT 1 FOR NO KEY UPDATE SKIP LOCKED
    ) p
)
UPDATE payment p SET payer_read = true, payer = found.payer, mailbox = found.mailbox,
    account_holder = found.holder
FROM found WHERE p.ctid = found.ctid";
}

/// A claimed page of a search.
#[derive(Debug)]
pub(crate) struct SearchPage {
    concert_id: i32,
    /// When the unread payments were opened, seconds since 1970. `None` if there are none.
    pub(crate) opened_s: Option<RangeInclusive<i64>>,
    /// The last payment of the previous page.
    pub(crate) position: Option<String>,
}

/// Begins to look up the payers of a concert, unless that runs already or all are known.
pub async fn begin_search(db: &Db, concert_id: i32) -> Result<(), DbError> {
    let begin = "INSERT INTO payer_search (concert_id) VALUES ($1) ON CONFLICT DO NOTHING";
    db.execute(begin, &[&concert_id]).await?;
    if load_unread(db, concert_id).await?.payments == 0 {
        return end(db, concert_id).await;
    }
    db.wake(WorkKind::PayerSearch);
    Ok(())
}

async fn load_unread(db: &Db, concert_id: i32) -> Result<UnreadPayments, DbError> {
    Ok(UnreadPayments::read(&db.query_one(UNREAD.sql, &[&concert_id]).await?))
}

async fn end(db: &Db, concert_id: i32) -> Result<(), DbError> {
    db.execute("DELETE FROM payer_search WHERE concert_id = $1", &[&concert_id]).await.map(drop)
}

/// `None` unless the concert has a search. One that waits reports on the one that runs.
pub(super) async fn load_progress(
    db: &Db,
    concert_id: i32,
) -> Result<Option<PayerSearch>, DbError> {
    let running = "
        SELECT listed, failure FROM payer_search
        WHERE EXISTS (SELECT FROM payer_search WHERE concert_id = $1) ORDER BY begun_at LIMIT 1";
    let Some(row) = db.query_opt(running, &[&concert_id]).await? else { return Ok(None) };
    let left = to_u64(load_unread(db, concert_id).await?.payments);
    Ok(Some(PayerSearch { left, listed: to_u64(row.get("listed")), failure: row.get("failure") }))
}

/// Claims the next page of the oldest search. Another node may claim it after `lease`.
pub(crate) async fn claim(db: &Db, lease: Duration) -> Result<Option<SearchPage>, DbError> {
    let claim = "
        UPDATE payer_search SET try_after = now() + make_interval(secs => $1)
        WHERE concert_id = (SELECT concert_id FROM payer_search ORDER BY begun_at LIMIT 1)
            AND try_after <= now()
        RETURNING concert_id, position";
    let Some(row) = db.query_opt(claim, &[&seconds(lease)]).await? else { return Ok(None) };
    let concert_id = row.get("concert_id");

    // A restored database learns of a payment up to its whole life after it was opened.
    let UnreadPayments { first_at, last_at, .. } = load_unread(db, concert_id).await?;
    let opened_s = first_at.zip(last_at).map(|(first_at, last_at)| {
        let (from, until) = (first_at - PAYMENT_LIFE, last_at + PROVIDER_CLOCK_MARGIN);
        from.unix_timestamp()..=until.unix_timestamp()
    });
    Ok(Some(SearchPage { concert_id, opened_s, position: row.get("position") }))
}

impl SearchPage {
    /// Stores that the search has listed payments up to `last`. Without one, the search ends.
    pub(crate) async fn complete(
        &self,
        db: &Db,
        listed: usize,
        last: Option<&str>,
    ) -> Result<(), DbError> {
        let Some(last) = last else { return end(db, self.concert_id).await };
        let advance = "
            UPDATE payer_search
            SET position = $2, listed = listed + $3, failure = NULL, try_after = now()
            WHERE concert_id = $1 AND position IS NOT DISTINCT FROM $4";
        let listed = to_i64(listed as u64);
        db.execute(advance, &[&self.concert_id, &last, &listed, &self.position]).await.map(drop)
    }

    /// Stores why the page could not be read. It is repeated after `pause`.
    pub(crate) async fn fail(&self, db: &Db, why: &str, pause: Duration) -> Result<(), DbError> {
        let fail = "
            UPDATE payer_search SET failure = $2, try_after = now() + make_interval(secs => $3)
            WHERE concert_id = $1";
        db.execute(fail, &[&self.concert_id, &why, &seconds(pause)]).await.map(drop)
    }
}

/// Stores the hashes of these payers with this region's payments. Skips a concert whose key the
/// ring lacks.
pub(crate) async fn store(db: &Db, ring: &KeyRing, paid: &[ChargedPayer]) -> Result<(), DbError> {
    let listed = Vec::from_iter(paid.iter().map(|it| it.intent.as_str()));
    let rows = db.query(CONCERTS.sql, &[&listed]).await?;
    let hash = |PaidConcert { number, concert, hash_key }| {
        let charged = paid.get(usize::try_from(number - 1).ok()?)?;
        let concert = ConcertName::new(&concert).ok()?;
        let hasher = ConcertHasher::new(ring, u8::try_from(hash_key).ok()?).ok()?;
        let hash = |kind: &str, text: &Option<String>| {
            Some(hasher.identity(&concert, &format!("{kind} {}", text.as_ref()?)).to_uuid())
        };
        let (payer, holder) =
            (hash("payer", &charged.payer), hash("holder", &charged.account_holder));
        let mailbox = charged.email.as_deref().and_then(|it| hash_mailbox(&hasher, &concert, it));
        Some((charged.intent.as_str(), payer, mailbox, holder))
    };
    let (intents, payers, mailboxes, holders): (Vec<_>, Vec<_>, Vec<_>, Vec<_>) =
        rows.iter().map(PaidConcert::read).filter_map(hash).collect();
    db.execute(STORE_PAYERS.sql, &[&intents, &payers, &mailboxes, &holders]).await.map(drop)
}
