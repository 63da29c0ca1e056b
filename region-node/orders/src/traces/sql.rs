//! Traces of sampled joins: stored by the node that took the join, then claimed again and again by
//! any node, until all steps are exported.

use crate::limits;
use region_api::ReservationId;
use store::db::{Db, DbError, to_i64};

const STORE: &str = "
INSERT INTO trace (concert, entry, arrival_ms, signed_id, traceparent, request_id)
VALUES ($1, $2, $3, $4, $5, $6) ON CONFLICT DO NOTHING";

/// The pause is half of the trace's age, so a wait of hours costs only some dozen reads.
const CLAIM: &str = "
WITH due AS MATERIALIZED (
    SELECT ctid FROM trace WHERE read_after <= now()
    ORDER BY read_after LIMIT $1 FOR NO KEY UPDATE SKIP LOCKED
)
UPDATE trace SET read_after = now() + least((now() - created_at) / 2, make_interval(secs => $2))
                              + interval '1 second'
WHERE ctid = ANY (ARRAY(SELECT ctid FROM due))
RETURNING signed_id, traceparent, request_id, exported,
          created_at < now() - make_interval(secs => $3) AS is_overdue";

/// A complete trace no longer needs the reservation id, which contains the buyer's hashes.
const RECORD: &str = "
UPDATE trace SET exported = $4, read_after = CASE WHEN $5 THEN NULL ELSE read_after END,
                 signed_id = CASE WHEN $5 THEN '' ELSE signed_id END
WHERE concert = $1 AND entry = $2 AND arrival_ms = $3";

const DELETE_OLD: &str = "
DELETE FROM trace WHERE ctid = ANY (ARRAY(
    SELECT ctid FROM trace WHERE created_at < now() - make_interval(secs => $2)
    ORDER BY created_at LIMIT $1 FOR UPDATE SKIP LOCKED))";

/// The trace of a reservation.
#[derive(Debug, Clone)]
pub struct StoredTrace {
    /// The reservation id as the buyer has it.
    pub signed_id: String,
    /// The span of the join, as a W3C header.
    pub traceparent: String,
    /// `x-request-id` of the join.
    pub request_id: String,
}

/// A trace whose reservation may have new steps.
#[derive(Debug, Clone)]
pub struct ClaimedTrace {
    pub trace: StoredTrace,
    /// Ids of the spans that were exported before.
    pub exported: Vec<i64>,
    /// Older than [`limits::TRACE_FOLLOWED_FOR`].
    pub is_overdue: bool,
}

/// Stores the trace of a new reservation.
pub async fn store(db: &Db, id: &ReservationId, trace: &StoredTrace) -> Result<(), DbError> {
    let (concert, entry, arrival_ms) = key(id);
    let StoredTrace { signed_id, traceparent, request_id } = trace;
    db.execute(STORE, &[&concert, &entry, &arrival_ms, signed_id, traceparent, request_id]).await?;
    Ok(())
}

/// Claims the traces that are due.
pub async fn claim(db: &Db) -> Result<Vec<ClaimedTrace>, DbError> {
    let pause_max_s = limits::TRACE_READ_PAUSE_MAX.as_secs_f64();
    let followed_s = limits::TRACE_FOLLOWED_FOR.as_secs_f64();
    let rows = db.query(CLAIM, &[&limits::TRACES_READ_MAX, &pause_max_s, &followed_s]).await?;
    let claimed = rows.iter().map(|row| ClaimedTrace {
        trace: StoredTrace {
            signed_id: row.get("signed_id"),
            traceparent: row.get("traceparent"),
            request_id: row.get("request_id"),
        },
        exported: row.get("exported"),
        is_overdue: row.get("is_overdue"),
    });
    Ok(claimed.collect())
}

/// Records all exported spans of a trace. A complete trace is not claimed again.
pub(crate) async fn record_exported(
    db: &Db,
    id: &ReservationId,
    exported: &[i64],
    is_complete: bool,
) -> Result<(), DbError> {
    let (concert, entry, arrival_ms) = key(id);
    db.execute(RECORD, &[&concert, &entry, &arrival_ms, &exported, &is_complete]).await?;
    Ok(())
}

/// Deletes some of the traces that are older than [`limits::TRACE_KEPT_FOR`].
pub(crate) async fn delete_old(db: &Db) -> Result<(), DbError> {
    let kept_s = limits::TRACE_KEPT_FOR.as_secs_f64();
    db.execute(DELETE_OLD, &[&limits::TRACES_READ_MAX, &kept_s]).await?;
    Ok(())
}

fn key(id: &ReservationId) -> (&str, i64, i64) {
    (id.concert.as_str(), id.entry.to_i64(), to_i64(id.arrival_ms))
}
