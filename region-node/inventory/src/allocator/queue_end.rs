//! "End the queue": an operator rejects everybody who waits in this region as sold out. The sale,
//! the holds and the waiting list go on.
//!
//! One transaction does all of it, so a crash leaves nothing half done. It needs no allocator, and
//! so also works in a pause. Only winners of a draw who still wait for their hold keep their place.

use super::housekeeping::trim_rejected;
use super::rejected_ranges::{self, ShardRange, whole_generation};
use crate::fencing::generations;
use crate::fencing::services::{RegionServices, RegionServicesError};
use common::http::Refusal;
use deadpool_postgres::Transaction;
use queue::ShardState;
use region_api::{Code, Entry, Timestamp};
use serde_json::json;
use store::concerts::ConcertRow;
use store::concerts::concert_lock::{self, FencingSource as _};
use store::concerts::snapshot::{self, QueueGeneration};
use store::db::statements::statements;
use store::db::{DbError, execute, query, query_one, to_u64};
use store::notifications::event::NotificationEvent;
use store::notifications::store::{self as notifications, NotificationSubject};
use uuid::Uuid;

statements! {
    /// `$2` is this region. Only the entries of a draw have `joined_ms`.
    EMPTY_DEFERRED_QUEUE finds [
        "waitlist_pkey(concert_id)", "draw_place_entry(concert_id, region, entry)",
    ] = "
WITH removed AS (
    DELETE FROM waitlist w WHERE w.concert_id = $1 AND (w.joined_ms IS NULL OR (
        SELECT coalesce(p.tier, p.substitute_tier) FROM draw_place p
        WHERE p.concert_id = $1 AND p.region = $2 AND p.entry = w.entry LIMIT 1) IS NULL)
    RETURNING entry, user_hash, joined_ms IS NOT NULL AS is_reserve
), entries AS (
    SELECT DISTINCT entry, user_hash, is_reserve FROM removed
), messages AS (
    INSERT INTO outbox (concert_id, entry, user_hash, state)
    SELECT $1, entry, user_hash, 'rejected' FROM entries
)
SELECT count(*) AS entries, ARRAY(SELECT entry FROM entries WHERE is_reserve) AS reserves
FROM entries";

    /// A hold that gave way would put its buyer back into the ended queue. Locks in the order of
    /// `note_seen`, which would otherwise deadlock with it.
    KEEP_UNSEEN_HOLDS finds ["unseen_hold_pkey(concert_id)"] = "
DELETE FROM unseen_hold WHERE ctid = ANY (ARRAY(
    SELECT ctid FROM unseen_hold WHERE concert_id = $1 ORDER BY entry FOR UPDATE))";
}

/// A new version makes allocators and the readers of the progress document look again.
const RAISE_VERSION: &str = "UPDATE concert SET version = version + 1 WHERE concert_id = $1";

const WAS_DONE: &str = "
SELECT EXISTS (
    SELECT FROM operator_action WHERE action = 'end queue' AND details @> $1::jsonb)";

/// Refuses a concert whose queue cannot be ended now.
pub fn check_may_end(concert: &ConcertRow) -> Result<(), Refusal> {
    let (definition, now) = (&concert.definition, Timestamp::from_ms(store::clock::now_ms()));
    let has_closed = definition.sale_closes_at.is_some_and(|at| at <= now);
    let why = if definition.gate.is_some() {
        "a gate cannot sell out: close it to send its visitors away"
    } else if has_closed || concert.closed_at_ms.is_some() {
        "the sale is over, so nobody waits"
    } else if concert.awaits_draw() {
        "the draw is not done: its queue can be ended only afterwards"
    } else if definition.draft || now < definition.joins_open_at() {
        "the sale has not opened, so nobody waits"
    } else {
        return Ok(());
    };
    Err(Refusal::new(Code::Conflict, why))
}

/// Ends the queue. Returns `false` for a repeated `request_id`, which rejects no later join.
pub async fn end_queue(
    services: &RegionServices,
    concert: &ConcertRow,
    request_id: Uuid,
    operator: &str,
) -> Result<bool, Refusal> {
    check_may_end(concert)?;
    services.check_not_rolled_back(concert).await?;
    let tails = generations::ensure(services, concert).await?.tails;
    let Some(ended) = commit_end(services, concert, &tails, request_id, operator).await? else {
        return Ok(false);
    };

    // Not needed for the result: a new join replaces a rejected entry that Redis still has.
    if let Err(error) = trim_queue(services, concert, &ended).await {
        tracing::warn!(%error, concert.id = %concert.concert, "queue.end_not_trimmed");
    }
    Ok(true)
}

async fn trim_queue(
    services: &RegionServices,
    concert: &ConcertRow,
    ended: &[QueueGeneration],
) -> Result<(), RegionServicesError> {
    let ranges = Vec::from_iter(ended.iter().filter_map(whole_generation));
    trim_rejected(services, concert, &ranges, ended).await
}

/// Returns the generations with their former cursors, or `None` for a repeated request.
async fn commit_end(
    services: &RegionServices,
    concert: &ConcertRow,
    tails: &[ShardState],
    request_id: Uuid,
    operator: &str,
) -> Result<Option<Vec<QueueGeneration>>, DbError> {
    let id = concert.concert_id;
    let mut client = concert_lock::client_after_holders(&services.db, id).await?;
    let tx = client.transaction().await?;
    execute(&tx, RAISE_VERSION, &[&id]).await?;
    let commit_seq = concert_lock::lock(&tx, id, services.fencing_token(id)).await?.commit_seq;
    let mut details = json!({ "concert": concert.concert, "request_id": request_id });
    if query_one(&tx, WAS_DONE, &[&details]).await?.get::<_, bool>(0) {
        tx.rollback().await?;
        return Ok(None);
    }

    let rows = query(&tx, snapshot::GENERATIONS, &[&id]).await?;
    let ended =
        Vec::from_iter(rows.iter().map(|row| QueueGeneration::read(row).with_tail_in(tails)));
    let rejected = Vec::from_iter(ended.iter().filter_map(range_to_reject));
    let assigned = Vec::from_iter(ended.iter().filter_map(whole_generation));
    rejected_ranges::store_queue_end(&tx, id, commit_seq, &rejected).await?;
    rejected_ranges::advance_cursors(&tx, id, &assigned).await?;
    execute(&tx, KEEP_UNSEEN_HOLDS.sql, &[&id]).await?;
    let deferred = empty_deferred_queue(services, &tx, id).await?;

    details["entries"] = json!(deferred + ended.iter().map(|it| it.undecided()).sum::<u64>());
    concert_lock::record_operator_action(&tx, operator, "end queue", &details).await?;
    tx.commit().await?;
    services.note_commit_seq(id, to_u64(commit_seq));
    Ok(Some(ended))
}

/// A lost generation may have assigned any number, and none of them must be reclaimed.
fn range_to_reject(known: &QueueGeneration) -> Option<ShardRange> {
    let tail_seq = if known.survived_seq.is_some() { Entry::SEQUENCE_MAX } else { known.tail_seq };
    whole_generation(&QueueGeneration { tail_seq, ..*known })
}

/// Returns the number of removed entries. Reserves get the mail of a draw's losers, because they
/// were told that they may leave.
async fn empty_deferred_queue(
    services: &RegionServices,
    tx: &Transaction<'_>,
    concert_id: i32,
) -> Result<u64, DbError> {
    let region = services.region.as_str();
    let row = query_one(tx, EMPTY_DEFERRED_QUEUE.sql, &[&concert_id, &region]).await?;
    let entries: Vec<i64> = row.get("reserves");
    let reserves =
        Vec::from_iter(entries.iter().map(|&entry| NotificationSubject::order(concert_id, entry)));
    let channels = services.db.enabled_channels();
    notifications::store(tx, channels, NotificationEvent::DrawLost, reserves.into_iter()).await?;
    Ok(to_u64(row.get("entries")))
}
