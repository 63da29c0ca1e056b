//! Marks silent buyers as away, and does what they are still owed: a mail while they have a chance,
//! and tickets that nobody else wants. A full table loses those who are away longest.
//!
//! No statement here waits for a row of the deferred queue. One that is locked has its turn in the
//! next round.

use crate::allocator::allocate::QueuedRequest;
use crate::allocator::sale_products::SaleProducts;
use crate::fencing::services::RegionServices;
use crate::limits::{AWAY_BUYERS_AT_ONCE, GATE_PLACE_KEPT, REMINDER_AWAITED_FOR};
use sale::allocate::TicketsByTier;
use sale::presence::{self, UNWANTED_AFTER_MS};
use store::concerts::ConcertRow;
use store::concerts::concert_lock::{self, FencingSource as _};
use store::db::statements::statements;
use store::db::{Db, DbError, execute, query, to_smallints, to_u64};
use store::notifications::event::NotificationEvent;
use store::notifications::store::{self as notifications, NotificationSubject};
use tokio_postgres::Row;

/// SQL: the first `$3` entries of the concert `$1` that meet a condition, and that the tickets `$2`
/// could serve. These are by tier and pass.
macro_rules! first_that_fit {
    ($condition:literal) => {
        concat!(
            "
SELECT entry, arrival_ms, user_hash, request_id, identity_hash, quantity, any_quantity, tiers,
       reminded_at = 'infinity' AND is_away AS lacks_mail
FROM waitlist w
WHERE concert_id = $1 AND tier = tiers[1] AND (",
            $condition,
            ")
    AND EXISTS (SELECT FROM unnest(w.tiers) t WHERE ($2::smallint[])[t + 1] >= w.min_quantity)
ORDER BY arrival_ms LIMIT $3"
        )
    };
}

/// SQL: the rows of the entries `$2` of the concert `$1` that are still away, locked.
macro_rules! rows_still_away {
    () => {
        "ARRAY(
    SELECT w.ctid FROM unnest($2::bigint[]) chosen (entry) CROSS JOIN LATERAL (
        SELECT ctid, is_away FROM waitlist w WHERE w.concert_id = $1 AND w.entry = chosen.entry
        OFFSET 0 FOR UPDATE SKIP LOCKED
    ) w WHERE w.is_away)"
    };
}

statements! {
    /// Winners and reserves of a draw have `joined_ms`. Returns the rows that it has marked.
    MARK_AWAY finds ["waitlist_there(concert_id)", "contact_pkey(concert_id, entry, user_hash)"] = "
UPDATE waitlist w SET is_away = true, reminded_at = coalesce(reminded_at, (
    SELECT timestamptz 'infinity' FROM contact c
    WHERE c.concert_id = w.concert_id AND c.entry = w.entry AND c.user_hash = w.user_hash
        AND c.email <> '' LIMIT 1))
WHERE ctid = ANY (ARRAY(
    SELECT ctid FROM waitlist
    WHERE concert_id = $1 AND NOT is_away AND there_until < now() AND joined_ms IS NULL
    ORDER BY tier, min_quantity, arrival_ms, entry FOR NO KEY UPDATE SKIP LOCKED))";

    /// Those who are there, and those who may come back because of a mail of the last `$4` seconds.
    FIRST_EXPECTED finds ["waitlist_arrival(concert_id)"] =
        first_that_fit!("NOT is_away OR reminded_at > now() - make_interval(secs => $4)");

    NOTE_REMINDED finds ["waitlist_pkey(concert_id, entry)"] = concat!("
UPDATE waitlist SET reminded_at = now() WHERE ctid = ANY (", rows_still_away!(), ")
RETURNING concert_id, entry, tier = tiers[1] AS is_first");

    /// Those who have been away for `$4` seconds.
    FIRST_AWAY finds ["waitlist_arrival(concert_id)"] =
        first_that_fit!("is_away AND there_until <= now() - make_interval(secs => $4)");

    READMIT finds ["waitlist_pkey(concert_id, entry)"] = concat!("
UPDATE waitlist SET is_away = false, there_until = now() + make_interval(secs => $3)
WHERE ctid = ANY (", rows_still_away!(), ")");

    LONGEST_AWAY finds ["waitlist_arrival(concert_id)"] = "
SELECT entry, there_until FROM (
    SELECT * FROM waitlist WHERE concert_id = $1 AND tier = tiers[1] ORDER BY arrival_ms OFFSET 0
) w WHERE is_away";

    /// `$3` is the commit sequence. The allocator drops a row that stays because it was locked.
    REJECT finds ["waitlist_pkey(concert_id, entry)"] = concat!("
WITH removed AS (
    DELETE FROM waitlist WHERE ctid = ANY (", rows_still_away!(), ") RETURNING *
), rejected AS (
    INSERT INTO reservation (concert_id, entry, user_hash, request_id, identity_hash, arrival_ms,
        state, reason, quantity, refusal)
    SELECT $1, entry, user_hash, request_id, identity_hash, arrival_ms, 'rejected', 'sold_out',
        quantity, jsonb_build_object('commit_seq', $3::bigint, 'tiers', tiers,
            'min_quantity', min_quantity, 'waitlist_full', true)
    FROM removed ON CONFLICT DO NOTHING
    RETURNING entry, user_hash
)
INSERT INTO outbox (concert_id, entry, user_hash, state)
SELECT $1, entry, user_hash, 'rejected' FROM rejected");
}

/// The away buyers of one concert.
pub(super) struct AwayBuyers<'a> {
    pub(super) db: &'a Db,
    pub(super) concert: &'a ConcertRow,
    pub(super) products: &'a SaleProducts,
}

impl AwayBuyers<'_> {
    /// Marks those whose time has passed.
    pub(super) async fn mark(&self) -> Result<(), DbError> {
        self.db.execute(MARK_AWAY.sql, &[&self.concert.concert_id]).await.map(drop)
    }

    /// Stores a mail for those whom these tickets would reach if they came back.
    pub(super) async fn remind(&self, tickets: &[u64]) -> Result<(), DbError> {
        let awaited_s = REMINDER_AWAITED_FOR.as_secs_f64();
        let served = self.first_served(FIRST_EXPECTED.sql, tickets, awaited_s).await?;
        let lacks_mail = |row: &&Row| row.get::<_, Option<bool>>("lacks_mail") == Some(true);
        let entries = entries_of(served.iter().filter(lacks_mail));
        if entries.is_empty() {
            return Ok(());
        }

        let mut client = self.db.client().await?;
        let tx = client.transaction().await?;
        let rows = query(&tx, NOTE_REMINDED.sql, &[&self.concert.concert_id, &entries]).await?;
        let buyers = rows.iter().filter(|row| row.get("is_first")).map(NotificationSubject::read);
        let buyers = Vec::from_iter(buyers).into_iter();
        let channels = self.db.enabled_channels();
        notifications::store(&tx, channels, NotificationEvent::PlaceKept, buyers).await?;
        Ok(tx.commit().await?)
    }

    /// Lets the earliest whom these tickets can serve count as there, until the tickets have had
    /// time to arrive from other regions. Holds and reports of demand need no other rule for them.
    pub(super) async fn readmit(&self, tickets: &[u64]) -> Result<(), DbError> {
        let is_gate = self.concert.definition.gate.is_some();
        let away_s = if is_gate { GATE_PLACE_KEPT.as_secs_f64() } else { 0.0 };
        let entries = entries_of(self.first_served(FIRST_AWAY.sql, tickets, away_s).await?.iter());
        if !entries.is_empty() {
            let (id, for_s) = (self.concert.concert_id, UNWANTED_AFTER_MS as f64 / 1_000.0);
            self.db.execute(READMIT.sql, &[&id, &entries, &for_s]).await?;
        }
        Ok(())
    }

    /// The rows of one of the statements above that get tickets, if each takes the fewest.
    async fn first_served(
        &self,
        select: &'static str,
        tickets: &[u64],
        seconds: f64,
    ) -> Result<Vec<Row>, DbError> {
        let capped = tickets.iter().map(|&count| count.min(i16::MAX as u64) as u16);
        let by_product = to_smallints(&self.products.unsold_by_number(&Vec::from_iter(capped)));
        let id = self.concert.concert_id;
        let rows =
            self.db.query(select, &[&id, &by_product, &AWAY_BUYERS_AT_ONCE, &seconds]).await?;

        let mut stock: TicketsByTier = self.products.stock(tickets.iter().copied());
        let mut served = Vec::new();
        for row in rows {
            let request = QueuedRequest::read(&row)?;
            if presence::take(&mut stock, &request.tiers, request.min_quantity()) {
                served.push(row);
            }
        }
        Ok(served)
    }

    /// Rejects up to `excess` of those who are away longest.
    pub(super) async fn reject_longest_away(
        &self,
        services: &RegionServices,
        excess: u64,
    ) -> Result<(), DbError> {
        let id = self.concert.concert_id;
        let mut rows = self.db.query(LONGEST_AWAY.sql, &[&id]).await?;
        rows.sort_by_cached_key(|row| row.get::<_, std::time::SystemTime>("there_until"));
        let entries = entries_of(rows.iter().take(excess as usize));

        for entries in entries.chunks(AWAY_BUYERS_AT_ONCE as usize) {
            let mut client = self.db.client_for_concert(id).await?;
            let tx = client.transaction().await?;
            let locked = concert_lock::lock(&tx, id, services.fencing_token(id)).await?;
            execute(&tx, REJECT.sql, &[&id, &entries, &locked.commit_seq]).await?;
            tx.commit().await?;
            services.note_commit_seq(id, to_u64(locked.commit_seq));
        }
        Ok(())
    }
}

fn entries_of<'a>(rows: impl Iterator<Item = &'a Row>) -> Vec<i64> {
    rows.map(|row| row.get("entry")).collect()
}
