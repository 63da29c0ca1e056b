//! Records which codes a buyer has used, for the revenue by code.
//!
//! An order has one key: its folded codes, sorted and joined by `+`. So the rows of the revenue
//! still add up to its total.
//!
//! A node stores the codes of 2,000 joins a second and keeps 100,000 waiting. It drops those of
//! further joins, and loses the waiting ones when it stops. These orders count as without a code,
//! like those of earlier releases or of a lost database. No price depends on this.

use crate::limits::{
    CODE_PAUSE, CODES_PER_ORDER_MAX, DISCOUNT_BATCH_MAX, DISCOUNT_WAIT, DISCOUNTS_WAITING_MAX,
};
use common::logging::LogRateLimit;
use futures::FutureExt as _;
use region_api::wire::AccessCode;
use region_api::{Entry, UserHash};
use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;
use store::db::batcher::{BatchLimits, DbBatcher};
use store::db::statements::statements;
use store::db::{Db, DbError};
use tokio_postgres::types::ToSql;
use uuid::Uuid;

statements! {
    /// An order may be sold before its code arrives. It keeps at most `$5` codes.
    STORE_CODES finds ["ticket_concert_id_entry_number_key(concert_id, entry)"] = "
WITH stored AS (
    INSERT INTO order_code AS known (concert_id, entry, user_hash, code)
    SELECT * FROM unnest($1::integer[], $2::bigint[], $3::uuid[], $4::text[])
    ON CONFLICT (concert_id, entry, user_hash) DO UPDATE SET code = array_to_string(ARRAY(
        SELECT DISTINCT one COLLATE \"C\"
        FROM string_to_table(known.code || '+' || excluded.code, '+') one ORDER BY 1 LIMIT $5
    ), '+')
    WHERE NOT string_to_array(known.code, '+') @> string_to_array(excluded.code, '+')
    RETURNING concert_id, entry
)
SELECT note_summary_due(s.concert_id, s.entry, NULL) FROM stored s CROSS JOIN LATERAL (
    SELECT FROM ticket t WHERE t.concert_id = s.concert_id AND t.entry = s.entry LIMIT 1
) sold";
}

struct UsedCode {
    concert_id: i32,
    entry: i64,
    user: Uuid,
    typed: String,
}

/// Stores codes in batches, because the whole crowd of a presale has one.
pub struct CodeWriter {
    batcher: DbBatcher<UsedCode, ()>,
    loss_log: LogRateLimit,
}

impl CodeWriter {
    /// Starts its task, which ends when the writer is dropped.
    pub fn start(db: Db) -> Self {
        let limits = BatchLimits {
            size_max: DISCOUNT_BATCH_MAX,
            waiting_max: DISCOUNTS_WAITING_MAX,
            at_once: 1,
            gather: Duration::ZERO,
            pause: CODE_PAUSE,
        };
        let batcher = DbBatcher::spawn_with(limits, move |batch| store_batch(db.clone(), batch));
        Self { batcher, loss_log: LogRateLimit::default() }
    }

    /// Records an accepted code without waiting. If the write is lost, the order counts as one
    /// without a code.
    pub fn record(&self, concert_id: i32, entry: Entry, user: UserHash, typed: &str) {
        let (entry, user, typed) = (entry.to_i64(), user.to_uuid(), typed.to_owned());
        // The first poll hands the code to the batcher.
        let stored =
            self.batcher.try_run(UsedCode { concert_id, entry, user, typed }).now_or_never();
        if let Some(Err(error)) = stored
            && let Some(suppressed) = self.loss_log.allow()
        {
            tracing::warn!(%error, suppressed, "revenue.code_not_stored");
        }
    }
}

async fn store_batch(db: Db, batch: Vec<UsedCode>) -> Result<Vec<()>, DbError> {
    // Sorted, so that the batches of two nodes cannot deadlock.
    let mut orders: BTreeMap<_, BTreeSet<String>> = BTreeMap::new();
    for used in &batch {
        let codes = orders.entry((used.concert_id, used.entry, used.user)).or_default();
        codes.insert(AccessCode::fold(&used.typed));
    }
    let (concerts, entries, users): (Vec<i32>, Vec<i64>, Vec<Uuid>) =
        orders.keys().copied().collect();
    let key = |codes: BTreeSet<String>| {
        Vec::from_iter(codes.into_iter().take(CODES_PER_ORDER_MAX.into())).join("+")
    };
    let (codes, most) =
        (Vec::from_iter(orders.into_values().map(key)), i64::from(CODES_PER_ORDER_MAX));

    let values: [&(dyn ToSql + Sync); 5] = [&concerts, &entries, &users, &codes, &most];
    while let Err(error) = db.execute(STORE_CODES.sql, &values).await {
        if !error.is_transient() {
            tracing::warn!(%error, "revenue.code_not_stored");
            return Err(error);
        }
        tokio::time::sleep(DISCOUNT_WAIT).await;
    }
    Ok(vec![(); batch.len()])
}
