//! The outbox task tells Redis which reservations reached a final state, so that their buyers can
//! join again.
//!
//! Messages are sent first and deleted afterwards. A crash in between sends them twice, which
//! changes nothing.

pub mod sql;

use crate::fencing::services::{RegionServices, RegionServicesError};
use foldhash::HashMap;
use futures::TryFutureExt as _;
use queue::{ConcertQueue, FinalEntry, QueueError};
use std::sync::Arc;
use std::time::Duration;
use store::db::background::{BackgroundTask, NextRound};
use store::db::due_work::WorkKind;
use store::db::{DbError, db_fail_point};
use tokio_util::sync::CancellationToken;

/// Pause after a batch that was not full.
const INTERVAL: Duration = Duration::from_millis(100);
/// Messages sent at once.
const BATCH_MAX: i64 = 1_000;

/// Runs until shutdown.
pub async fn run(services: Arc<RegionServices>, shutdown: CancellationToken) {
    let task = BackgroundTask::on_work("outbox", &services.db, WorkKind::Outbox).finishing();
    task.run(&shutdown, &*services, |services| {
        let next = |sent| NextRound::after_batch(sent as u64, BATCH_MAX as u64, INTERVAL);
        Box::pin(round(services).map_ok(next))
    })
    .await;
}

/// Sends one batch of messages. Returns their number.
pub async fn round(services: &RegionServices) -> Result<usize, RegionServicesError> {
    let messages = sql::load_oldest(&services.db, BATCH_MAX).await?;
    if messages.is_empty() {
        return Ok(0);
    }
    let mut by_concert: HashMap<i32, (ConcertQueue, Vec<FinalEntry>)> = HashMap::default();
    for message in &messages {
        let concert = by_concert
            .entry(message.queue.concert_id)
            .or_insert_with(|| (message.queue, Vec::new()));
        concert.1.push(message.final_entry);
    }
    let send = |(queue, items): (ConcertQueue, Vec<FinalEntry>)| async move {
        services.queue.mark_final(queue, &items).await.err().map(|error| (queue.concert_id, error))
    };
    let sent = futures::future::join_all(by_concert.into_values().map(send)).await;
    // A queue that cannot be reached keeps only its own messages.
    let failed: HashMap<i32, QueueError> = sent.into_iter().flatten().collect();
    fail_point_before_delete()?;
    let sent = messages.iter().filter(|message| !failed.contains_key(&message.queue.concert_id));
    let sent: Vec<i64> = sent.map(|message| message.outbox_id).collect();
    sql::delete(&services.db, &sent).await?;
    match failed.into_values().next() {
        Some(error) if sent.is_empty() => Err(error.into()),
        _ => Ok(sent.len()),
    }
}

fn fail_point_before_delete() -> Result<(), DbError> {
    db_fail_point!("outbox.between_send_and_delete");
    Ok(())
}
