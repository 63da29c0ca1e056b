//! The classes and objects that the region has stored at Google Wallet, and which of them are due.
//!
//! Invariant: a row is due whenever Google may have something else than its ticket and concert say.
//! Whatever happens during a claim therefore leaves the row due.

use region_api::wire::SoldTicket;
use std::time::Duration;
use store::db::statements::statements;
use store::db::{Db, DbError, to_i64};
use time::OffsetDateTime;
use uuid::Uuid;

statements! {
    FLAG_TICKET finds ["ticket_pkey(ticket_id)", "ticket_copy_pkey(ticket_id)"] = "
WITH own AS (
    UPDATE ticket SET has_google_pass = true WHERE ticket_id = $1 AND has_google_pass IS NULL
)
UPDATE ticket_copy SET has_google_pass = true WHERE ticket_id = $1 AND has_google_pass IS NULL";

    /// Due at once, because the ticket may have changed during the call to Google.
    RECORD finds [] = "
INSERT INTO google_pass AS known
    (id, concert_id, ticket_id, holder_hash, language, concert_version, digest, due_at)
VALUES ($1, $5, $6, $7, $8, 1, $2, now()), ($3, $5, $6, $7, $8, NULL, $4, now())
ON CONFLICT (id) DO UPDATE
SET due_at = now(), digest = CASE WHEN known.digest = excluded.digest THEN known.digest END";

    MARK_CLASSES finds ["google_pass_class(concert_version)"] = "
UPDATE google_pass p SET due_at = now()
WHERE concert_version > 0 AND due_at IS NULL
    AND concert_version <> (SELECT version FROM concert c WHERE c.concert_id = p.concert_id)";

    CLAIM finds ["google_pass_due(due_at)", "google_pass_pkey(id)"] = "
UPDATE google_pass p SET due_at = now() + make_interval(secs => $2)
WHERE id = ANY (ARRAY(
    SELECT id FROM google_pass WHERE due_at <= now() ORDER BY due_at LIMIT $1
    FOR NO KEY UPDATE SKIP LOCKED))
RETURNING id, ticket_id, holder_hash, language, concert_version IS NOT NULL AS is_class, digest,
          due_at, (SELECT archived_at FROM concert c WHERE c.concert_id = p.concert_id)
              IS NOT NULL AS is_archived";

    /// `$3` is NULL without a call to Google. A call that has met another one may have come first.
    FINISH finds ["google_pass_pkey(id)"] = "
UPDATE google_pass
SET digest = CASE WHEN $3::bytea IS NULL THEN digest WHEN due_at = $2 THEN $3::bytea END,
    due_at = CASE WHEN due_at = $2 THEN NULL WHEN $3::bytea IS NULL THEN due_at ELSE now() END,
    concert_version = CASE WHEN concert_version IS NOT NULL THEN $4::bigint END
WHERE id = $1";

    FORGET finds ["google_pass_pkey(id)"] = "DELETE FROM google_pass WHERE id = $1";
}

/// A class or an object as it was sent to Google.
pub struct SentResource<'a> {
    /// Its id at Google.
    pub id: &'a str,
    /// Of its content.
    pub digest: Vec<u8>,
}

/// A claimed row.
pub struct DueResource {
    /// Its id at Google.
    pub id: String,
    /// For a class, any of its tickets.
    pub ticket: Uuid,
    /// The ticket's holder when the pass was made.
    pub holder_hash: Option<Uuid>,
    /// Tag of the pass's language.
    pub language: String,
    /// Otherwise it is an object.
    pub is_class: bool,
    /// Whether its concert is archived. `ticket` then means nothing.
    pub is_archived: bool,
    /// Of what Google has, if that is known.
    pub digest: Option<Vec<u8>>,
    claimed_until: OffsetDateTime,
}

/// Records the pass of a ticket, after Google has stored it.
pub async fn record(
    db: &Db,
    concert_id: i32,
    sold: &SoldTicket,
    language: &str,
    [class, object]: [SentResource<'_>; 2],
) -> Result<(), DbError> {
    // Two transactions, so that this cannot deadlock with a refund, which changes both rows.
    let (ticket, holder) = (&sold.ticket_id, &sold.holder_hash);
    db.execute(FLAG_TICKET.sql, &[ticket]).await?;
    db.execute(
        RECORD.sql,
        &[
            &class.id,
            &class.digest,
            &object.id,
            &object.digest,
            &concert_id,
            ticket,
            holder,
            &language,
        ],
    )
    .await
    .map(drop)
}

/// Makes the classes of changed concerts due.
pub async fn mark_changed_classes(db: &Db) -> Result<(), DbError> {
    db.execute(MARK_CLASSES.sql, &[]).await.map(drop)
}

/// Claims the rows that have been due the longest. Unfinished ones are due again after `lease`.
pub async fn claim(db: &Db, most: u64, lease: Duration) -> Result<Vec<DueResource>, DbError> {
    let rows = db.query(CLAIM.sql, &[&to_i64(most), &lease.as_secs_f64()]).await?;
    Ok(Vec::from_iter(rows.iter().map(|row| DueResource {
        id: row.get("id"),
        ticket: row.get("ticket_id"),
        holder_hash: row.get("holder_hash"),
        language: row.get("language"),
        is_class: row.get("is_class"),
        is_archived: row.get("is_archived"),
        digest: row.get("digest"),
        claimed_until: row.get("due_at"),
    })))
}

impl DueResource {
    /// Ends the claim. `sent` is the digest of the new content, if Google got one.
    pub async fn finish(
        &self,
        db: &Db,
        sent: Option<Vec<u8>>,
        concert_version: u64,
    ) -> Result<(), DbError> {
        let version = to_i64(concert_version);
        db.execute(FINISH.sql, &[&self.id, &self.claimed_until, &sent, &version]).await.map(drop)
    }

    /// Deletes the row of a ticket that the region no longer knows.
    pub async fn forget(&self, db: &Db) -> Result<(), DbError> {
        db.execute(FORGET.sql, &[&self.id]).await.map(drop)
    }
}
