//! Decides when summaries are computed: slowly in the background, and a few before a read.

use super::summaries::{SummaryBatch, summarise_batch};
use crate::limits::{
    CATCH_UP_CHANGES_MAX, CATCH_UP_PAUSE, CATCH_UP_TIME_MAX, SUMMARY_INTERVAL, SUMMARY_REST_FACTOR,
    SUMMARY_REST_MAX,
};
use futures::future::BoxFuture;
use inventory::holds::sales_rollup::sql::concerts_with_sales_to_roll_up;
use region_api::VenueZone;
use std::time::Instant;
use store::db::background::{BackgroundTask, NextRound};
use store::db::due_work::WorkKind;
use store::db::statements::statements;
use store::db::{Db, DbError};
use tokio::time::sleep;
use tokio_util::sync::CancellationToken;

statements! {
    /// The concert of each of the first `$2` changes after the concert `$1`.
    DUE_CONCERTS finds ["summary_due_pkey(concert_id)"] = "
SELECT concert_id FROM summary_due WHERE concert_id > $1 AND coalesce(retry_at <= now(), true)
ORDER BY concert_id, due_id LIMIT $2";

    /// Nodes of earlier releases take due orders too, so a migration cannot do this. The last node
    /// of an upgrade finds what they have written.
    NOTE_WITHOUT_WORDS finds ["order_summary_without_words(concert_id)"] = "
INSERT INTO summary_due (concert_id, scope)
SELECT concert_id, 'later' FROM concert c WHERE archived_at IS NULL AND (
    SELECT true FROM order_summary s
    WHERE s.concert_id = c.concert_id AND NOT has_words AND copied_user IS NULL
    ORDER BY number LIMIT 1)";
}

/// Runs until shutdown. `shop_zone` is the zone of a concert that has none.
pub async fn run(db: Db, shop_zone: VenueZone, shutdown: CancellationToken) {
    let task = BackgroundTask::on_work("summaries", &db, WorkKind::Summaries);
    task.run(&shutdown, (&db, shop_zone, true), |(db, zone, is_first)| {
        Box::pin(async move {
            if *is_first {
                db.execute(NOTE_WITHOUT_WORDS.sql, &[]).await?;
                *is_first = false;
            }
            run_round(db, zone).await
        })
    })
    .await;
}

/// Gives each concert one batch, so that neither a large nor a failing one holds up the others.
async fn run_round(db: &Db, shop_zone: &VenueZone) -> Result<NextRound, DbError> {
    let (next_at, mut concert_id) = (Instant::now() + SUMMARY_INTERVAL, i32::MIN);
    while let Some(next) = load_due_concerts(db, concert_id, 1).await?.pop() {
        concert_id = next;
        let began = Instant::now();
        if let Err(error) = summarise_batch(db, concert_id, shop_zone).await {
            tracing::warn!(%error, concert_id, "revenue.postponed");
        }
        let worked = began.elapsed();
        let is_selling = !concerts_with_sales_to_roll_up(db).await?.is_empty();
        let factor = if is_selling { SUMMARY_REST_FACTOR } else { 1 };
        sleep((worked * factor).min(SUMMARY_REST_MAX)).await;
    }
    Ok(NextRound::WhenDue(next_at.saturating_duration_since(Instant::now())))
}

/// Adds the changes of each concert that has few, so that staff see what they have just done.
pub fn catch_up<'a>(db: &'a Db, shop_zone: &'a VenueZone) -> BoxFuture<'a, Result<(), DbError>> {
    Box::pin(async move {
        let (began, mut concert_id) = (Instant::now(), i32::MIN);
        while began.elapsed() < CATCH_UP_TIME_MAX {
            let due = load_due_concerts(db, concert_id, CATCH_UP_CHANGES_MAX).await?;
            let Some(&next) = due.first() else { break };
            concert_id = next;
            if due.len() as i64 == CATCH_UP_CHANGES_MAX && due.last() == Some(&next) {
                continue;
            }

            while began.elapsed() < CATCH_UP_TIME_MAX {
                match summarise_batch(db, concert_id, shop_zone).await {
                    Ok(SummaryBatch::Busy) => sleep(CATCH_UP_PAUSE).await,
                    // The task logs an error, and the other concerts stay readable.
                    Ok(SummaryBatch::Done) | Err(_) => break,
                }
            }
        }
        Ok(())
    })
}

async fn load_due_concerts(db: &Db, after: i32, changes: i64) -> Result<Vec<i32>, DbError> {
    let rows = db.query(DUE_CONCERTS.sql, &[&after, &changes]).await?;
    Ok(rows.iter().map(|row| row.get("concert_id")).collect())
}
