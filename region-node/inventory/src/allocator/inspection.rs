//! Slow walks through the concerts that are not active, for what no turn would notice: an older
//! copy of the database, and queues that have changed without a mark.
//!
//! They run in the task of every allocator, beside the scheduler, which never waits for them. Each
//! node verifies all concerts, because each has its own rollback guard, but sweeps only its share.

use super::AllocatorState;
use crate::fencing::generations;
use crate::fencing::services::{RegionServices, RegionServicesError, backoff};
use queue::{ConcertQueue, ShardState};
use std::time::Duration;
use store::concerts::snapshot::QueueGeneration;
use store::concerts::{self, concert_activity};
use store::db::DbError;

/// Concerts that are read at once for the check against an older copy of the database.
const VERIFIED_AT_ONCE: usize = 100;
/// A sweep through the concerts on sale has at most so many steps, which take a minute.
const SWEEP_STEPS: usize = 12;
const SWEEP_STEP_INTERVAL: Duration = Duration::from_secs(5);
const SWEPT_AT_ONCE_MIN: usize = 10;
/// How often to look whether the region is registered with the arbiters.
const REGISTRATION_POLL: Duration = Duration::from_millis(100);

/// Runs for as long as the allocator does. Repeats what fails: the scheduler notices the loss of a
/// server.
pub(super) async fn run(services: &RegionServices, state: &AllocatorState) -> ! {
    while !services.arbiter_lease.is_registered() {
        tokio::time::sleep(REGISTRATION_POLL).await;
    }
    let verify = async {
        let mut failures = 0;
        while let Err(error) = verify_concerts(services).await {
            failures += 1;
            tracing::warn!(%error, failures, "allocator.verification_retrying");
            tokio::time::sleep(backoff(failures)).await;
        }
    };
    futures::future::join(verify, sweep_for_ever(services, state)).await.1
}

/// Halts the concerts of which the database is an older copy: first those on sale, then all others
/// whose tickets have ever moved. Their turns would do so too, but payments, refunds and grants do
/// not wait for a turn. Another database always means a new allocator, so this runs once.
///
/// A concert that cannot be checked now does not keep the others from being checked.
async fn verify_concerts(services: &RegionServices) -> Result<(), RegionServicesError> {
    let mut result = Ok(());
    for ids in concert_activity::on_sale(&services.db).await?.chunks(VERIFIED_AT_ONCE) {
        result = result.and(verify_these(services, ids).await);
    }
    for names in services.concerts_in_guard()?.chunks(VERIFIED_AT_ONCE) {
        let names: Vec<&str> = names.iter().map(String::as_str).collect();
        let ids = concert_activity::find_ids(&services.db, &names).await?;
        result = result.and(verify_these(services, &ids).await);
    }
    result
}

async fn verify_these(services: &RegionServices, ids: &[i32]) -> Result<(), RegionServicesError> {
    let mut result = Ok(());
    for concert in concerts::load_these(&services.db, ids).await? {
        match services.check_not_rolled_back(&concert).await {
            Ok(())
            | Err(
                RegionServicesError::AwaitingArbiters { .. }
                | RegionServicesError::Db(DbError::DatabaseRolledBack { .. } | DbError::NoConcert),
            ) => {}
            Err(RegionServicesError::RollbackGuard(error)) => {
                tracing::warn!(%error, concert = %concert.concert, "concert.not_verified");
            }
            Err(error) => result = Err(error),
        }
    }
    result
}

async fn sweep_for_ever(services: &RegionServices, state: &AllocatorState) -> ! {
    let mut interval = tokio::time::interval(SWEEP_STEP_INTERVAL);
    interval.set_missed_tick_behavior(tokio::time::MissedTickBehavior::Delay);
    loop {
        // After a failure the next sweep begins one step later.
        let mut on_sale = concert_activity::on_sale(&services.db).await.unwrap_or_default();
        on_sale.retain(|concert_id| state.decides(*concert_id));
        if on_sale.is_empty() {
            interval.tick().await;
        }
        for ids in on_sale.chunks(on_sale.len().div_ceil(SWEEP_STEPS).max(SWEPT_AT_ONCE_MIN)) {
            interval.tick().await;
            if let Err(error) = sweep(services, ids).await {
                tracing::warn!(%error, "allocator.sweep_failed");
            }
        }
    }
}

/// Marks those of these concerts whose queue needs a turn.
async fn sweep(services: &RegionServices, ids: &[i32]) -> Result<(), RegionServicesError> {
    let recorded = generations::sql::load_each(&services.db, ids).await?;
    // A concert may have been archived since the sweep began. Its deleted queue would look lost.
    let concerts = concert_activity::load_open_queues(&services.db, ids).await?;
    let checks: Vec<_> =
        concerts.iter().map(|concert| mark_unless_decided(services, *concert, &recorded)).collect();
    futures::future::join_all(checks).await.into_iter().collect()
}

async fn mark_unless_decided(
    services: &RegionServices,
    concert: ConcertQueue,
    recorded: &foldhash::HashMap<i32, Vec<QueueGeneration>>,
) -> Result<(), RegionServicesError> {
    let recorded = recorded.get(&concert.concert_id).into_iter().flatten().copied();
    let current: Vec<_> = recorded.filter(|generation| generation.survived_seq.is_none()).collect();
    let tails = services.queue.shards(concert).await?;
    if !is_decided(concert.shards, &current, &tails) {
        services.queue.mark_active(concert.concert_id).await?;
    }
    Ok(())
}

/// Whether every shard exists in Redis as recorded in SQL, and ends at its cursor.
fn is_decided(shards: u16, current: &[QueueGeneration], tails: &[ShardState]) -> bool {
    let in_sql = current.iter().map(|sql| (sql.shard, sql.generation, sql.cursor_seq));
    let in_redis = tails.iter().map(|redis| (redis.shard, redis.generation, redis.tail_seq));
    current.len() == usize::from(shards) && in_sql.eq(in_redis)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn new_entries_and_lost_shards_need_a_turn() {
        let (shard, generation) = (0, 1);
        let sql =
            [QueueGeneration { shard, generation, cursor_seq: 4, tail_seq: 4, survived_seq: None }];
        let redis = |tail_seq| {
            [ShardState { shard, generation, head_seq: 1, tail_seq, tail_arrival_ms: 0 }]
        };
        assert!(is_decided(1, &sql, &redis(4)));
        assert!(!is_decided(1, &sql, &redis(5)), "a join without a mark");
        assert!(!is_decided(1, &sql, &redis(3)), "a lost entry");
        assert!(!is_decided(1, &sql, &[]), "a lost shard");
        assert!(!is_decided(2, &sql, &redis(4)), "a shard that was never begun");
    }
}
