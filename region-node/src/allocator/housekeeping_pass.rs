//! Selects the concerts for [`housekeeping`]: once a second those with buyers, rarely the others.

use super::merged_queue::MergedQueue;
use super::{AllocatedConcert, Allocator, BATCH_WAIT, housekeeping};
use crate::db::concerts::{self, ConcertRow};
use crate::db::{Db, DbError, waitlist};
use crate::fencing::generations;
use crate::fencing::services::{RegionServices, RegionServicesError};
use futures::{StreamExt as _, stream};
use std::time::{Duration, Instant};

/// Interval of the passes. Each reads all concert definitions.
const HOUSEKEEPING_INTERVAL: Duration = Duration::from_secs(1);
/// A quiet concert has its turn in one of so many passes, unless it has changed.
const QUIET_PASSES: u32 = 10;
/// Time for quiet concerts in one pass, because nothing is decided meanwhile.
const QUIET_TIME_MAX: Duration = Duration::from_millis(250);
/// Quiet concerts between two looks at the time.
const QUIET_AT_ONCE: usize = 16;
/// Concerts in housekeeping at once: each waits for a few dozen answers of Redis and PostgreSQL.
const HOUSEKEEPING_AT_ONCE: usize = 4;

impl Allocator<'_> {
    /// Reads all concert definitions, and runs housekeeping for active and changed concerts and for
    /// a part of the quiet ones.
    pub(super) async fn run_housekeeping(&mut self) -> Result<(), RegionServicesError> {
        let services = self.services;
        let turn = self.passes % QUIET_PASSES;
        self.passes = self.passes.wrapping_add(1);
        let mut active = services.queue.active_concerts().await?;
        if self.concerts.is_empty() {
            // A new allocator knows no concert yet, and must not look at all of them first.
            active.extend(concerts_with_waiting_buyers(&services.db).await?);
        }
        let (mut due, mut quiet) = (Vec::new(), Vec::new());
        for concert in concerts::load_all(&services.db).await? {
            let id = concert.concert_id;
            let has_turn = id.unsigned_abs() % QUIET_PASSES == turn;
            match self.concerts.remove(&id) {
                Some(state) if !state.is_unchanged(&concert) => due.push((concert, Some(state))),
                state if active.contains(&id) => due.push((concert, state)),
                Some(state) if !has_turn => {
                    self.concerts.insert(id, state);
                }
                state => quiet.push((concert, state)),
            }
        }
        let mut can_allocate = services.arbiter_lease.is_registered();
        can_allocate &= self.refresh_concerts(due).await?;
        let began = Instant::now();
        // Begins at a random one, so that each has its turn even if the time is never enough.
        let first = (rand::random::<f64>() * quiet.len() as f64) as usize;
        quiet.rotate_left(first);
        while !quiet.is_empty() && began.elapsed() < QUIET_TIME_MAX {
            let next = quiet.split_off(quiet.len().saturating_sub(QUIET_AT_ONCE));
            can_allocate &= self.refresh_concerts(next).await?;
        }
        let left = quiet.into_iter().filter_map(|(row, state)| Some((row.concert_id, state?)));
        self.concerts.extend(left);
        let interval = if can_allocate { HOUSEKEEPING_INTERVAL } else { BATCH_WAIT };
        self.housekeeping_at = Instant::now() + interval;
        Ok(())
    }

    /// Runs housekeeping for these concerts. Returns `false` if one waits for the arbiters.
    async fn refresh_concerts(
        &mut self,
        due: Vec<(ConcertRow, Option<AllocatedConcert>)>,
    ) -> Result<bool, RegionServicesError> {
        let services = self.services;
        let mut can_allocate = true;
        let refresh = |(concert, state)| async move {
            let result = refresh_concert(services, &concert, state).await;
            (concert, result)
        };
        let mut refreshed = stream::iter(due).map(refresh).buffer_unordered(HOUSEKEEPING_AT_ONCE);
        while let Some((concert, result)) = refreshed.next().await {
            let state = match result {
                Ok(state) => state,
                Err(RegionServicesError::AwaitingArbiters { .. }) => {
                    can_allocate = false;
                    AllocatedConcert::paused(concert)
                }
                Err(error) if error.is_transient() => return Err(error),
                // An error in one concert does not stop the others.
                Err(error) => {
                    tracing::error!(
                        %error, concert = %concert.concert,
                        "allocator.concert_skipped"
                    );
                    AllocatedConcert::paused(concert)
                }
            };
            self.concerts.insert(state.concert.concert_id, state);
        }
        Ok(can_allocate)
    }
}

/// Returns the ids of the concerts with undecided entries, as far as SQL knows them.
async fn concerts_with_waiting_buyers(db: &Db) -> Result<Vec<i32>, DbError> {
    let rows = db.query(waitlist::CONCERTS_WITH_WAITING_BUYERS.sql, &[]).await?;
    Ok(rows.iter().map(|row| row.get(0)).collect())
}

/// Runs [`housekeeping`] for one concert. Keeps what was read from its queue, unless it has
/// changed.
async fn refresh_concert(
    services: &RegionServices,
    concert: &ConcertRow,
    state: Option<AllocatedConcert>,
) -> Result<AllocatedConcert, RegionServicesError> {
    let paused = AllocatedConcert::paused(concert.clone());
    if concert.halted.is_some() || !services.arbiter_lease.is_registered() {
        return Ok(paused);
    }
    match services.check_not_rolled_back(concert).await {
        Err(RegionServicesError::Db(DbError::DatabaseRolledBack { .. })) => return Ok(paused),
        result => result?,
    }
    let mut generations = generations::ensure(services, concert).await?;
    let tails = services.queue.shards(concert.queue()).await?;
    generations::note_tails(services, concert.concert_id, &generations, &tails).await?;
    let mut cursors_advanced = false;
    let waitlist = loop {
        let housekeeping = match housekeeping::run(services, concert, &tails).await {
            Err(RegionServicesError::Db(error)) => {
                services.halt_if_rolled_back(&concert.concert, &error).await?;
                return Err(error.into());
            }
            other => other?,
        };
        if let Some(commit_seq) = housekeeping.commit_seq {
            services.note_commit_seq(concert.concert_id, commit_seq);
        }
        cursors_advanced |= housekeeping.cursors_advanced;
        if housekeeping.rejected == 0 {
            break housekeeping.waitlist;
        }
    };
    if cursors_advanced {
        generations = crate::db::generations::load(&services.db, concert.concert_id).await?;
    }
    let kept = state.filter(|state| {
        !cursors_advanced && !state.paused && state.merged_queue.covers(&generations)
    });
    let has_undecided = housekeeping::has_undecided_entries(&generations, &tails);
    let state = kept.unwrap_or_else(|| AllocatedConcert {
        merged_queue: MergedQueue::new(concert.queue(), &generations),
        no_stock: false,
        paused: false,
        ..paused
    });
    // The next batch tells the arbiters if tickets have returned and nobody here needs them.
    let may_have_returned = state.no_stock && state.concert.commit_seq != concert.commit_seq;
    let has_work = has_undecided || waitlist > 0 || !state.to_trim.is_empty() || may_have_returned;
    Ok(AllocatedConcert { concert: concert.clone(), waitlist, quiet: !has_work, ..state })
}
