//! Stores signs of life, and that a hold is about to be shown. Both are batched, and committed
//! before the answer leaves.

use crate::holds::unseen::note_seen;
use crate::limits::SIGNS_PER_BATCH_MAX;
use region_api::Entry;
use store::db::batcher::DbBatcher;
use store::db::statements::statements;
use store::db::{Db, DbError, to_i64};

statements! {
    /// Returns the positions in the arrays that it has stored. It waits for no row, so it cannot
    /// deadlock: a locked entry is being decided, or was overdue and polls again soon.
    STORE_SIGNS finds ["waitlist_pkey(concert_id, entry)"] = "
WITH found AS MATERIALIZED (
    SELECT w.ctid, s.n, now() + s.for_ms * interval '1 ms' AS until
    FROM unnest($1::integer[], $2::bigint[], $3::bigint[]) WITH ORDINALITY
        s (concert_id, entry, for_ms, n)
    CROSS JOIN LATERAL (
        SELECT ctid FROM waitlist w WHERE w.concert_id = s.concert_id AND w.entry = s.entry
        OFFSET 0 FOR NO KEY UPDATE SKIP LOCKED
    ) w
)
UPDATE waitlist w SET is_away = false, there_until = greatest(w.there_until, found.until),
    reminded_at = nullif(w.reminded_at, 'infinity')
FROM found WHERE w.ctid = found.ctid RETURNING found.n";
}

/// A request about an entry of the deferred queue.
#[derive(Debug, Clone, Copy)]
pub struct SignOfLife {
    /// The entry's concert.
    pub concert_id: i32,
    pub entry: Entry,
    /// How long its buyer counts as there from now.
    pub for_ms: u64,
}

/// Handle of a node's two batching tasks.
pub struct SignWriter {
    signs: DbBatcher<SignOfLife, bool>,
    seen: DbBatcher<(i32, i64), ()>,
}

impl SignWriter {
    /// Starts the tasks, which end when the writer is dropped.
    pub fn start(db: &Db) -> Self {
        let (for_signs, for_holds) = (db.clone(), db.clone());
        let signs = DbBatcher::spawn_for_crowd(SIGNS_PER_BATCH_MAX, move |signs: Vec<_>| {
            let db = for_signs.clone();
            async move { store_signs(&db, &signs).await }
        });
        let seen = DbBatcher::spawn_for_crowd(SIGNS_PER_BATCH_MAX, move |holds: Vec<_>| {
            let (db, results) = (for_holds.clone(), vec![(); holds.len()]);
            async move { note_seen(&db, holds).await.map(|()| results) }
        });
        Self { signs, seen }
    }

    /// Returns whether the sign is stored.
    pub async fn store(&self, sign: SignOfLife) -> Result<bool, DbError> {
        self.signs.try_run(sign).await
    }

    /// Afterwards the hold cannot give way, or it has given way: read it again.
    pub async fn note_seen(&self, concert_id: i32, entry: Entry) -> Result<(), DbError> {
        self.seen.run((concert_id, entry.to_i64())).await
    }
}

/// Returns for each sign whether it is stored. Of two for one entry, only one is.
pub async fn store_signs(db: &Db, signs: &[SignOfLife]) -> Result<Vec<bool>, DbError> {
    let concerts = Vec::from_iter(signs.iter().map(|sign| sign.concert_id));
    let entries = Vec::from_iter(signs.iter().map(|sign| sign.entry.to_i64()));
    let times_ms = Vec::from_iter(signs.iter().map(|sign| to_i64(sign.for_ms)));
    let mut is_stored = vec![false; signs.len()];
    for row in db.query(STORE_SIGNS.sql, &[&concerts, &entries, &times_ms]).await? {
        is_stored[row.get::<_, i64>(0) as usize - 1] = true;
    }
    Ok(is_stored)
}
