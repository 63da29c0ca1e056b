//! The allocator's main task: takes a lease, renews it, runs the scheduler meanwhile, and starts
//! again after losing a server. As coordinator it also cleans up after dead and hanging allocators.
//!
//! This task updates [`AllocatorState`], which other tasks read.
//!
//! Invariant: the scheduler stops and the node's share becomes empty when a renewal fails.

use super::concert_share::ConcertShare;
use super::hold_pace::HoldPace;
use super::scheduler::Allocator;
use crate::fencing::services::{RegionServices, RegionServicesError, backoff};
use arc_swap::ArcSwap;
use metrics::{counter, gauge};
use std::sync::Arc;
use std::time::Duration;
use store::db::DbError;
use store::leases::allocator_lease::{AllocatorLease, StuckAfter};
use tokio::time::{Instant, sleep_until};
use tokio_util::sync::CancellationToken;

/// How often an allocator renews its lease and reads those of the others.
const RENEWAL_INTERVAL: Duration = Duration::from_secs(1);
/// The server ends a lease that was not renewed for this long.
const LEASE_SILENCE_MAX: Duration = Duration::from_secs(10);
/// Longest pause before the next attempt while the primary database is away. Nothing is decided
/// until the allocator has found the new one.
const PRIMARY_RETRY_MAX: Duration = Duration::from_secs(1);
/// How often the coordinator cleans up while no lease begins or ends.
const CLEAN_UP_INTERVAL: Duration = Duration::from_secs(10);
/// The server's limits for statements and idle transactions are shorter than `transaction`.
/// `without_lease` lets a commit finish whose node has just died.
const STUCK_AFTER: StuckAfter =
    StuckAfter { transaction: Duration::from_mins(1), without_lease: Duration::from_secs(5) };

/// The responsibilities of this node's allocator; shared with the sync task and the status pages.
#[derive(Debug, Default)]
pub struct AllocatorState {
    pub(super) share: ArcSwap<ConcertShare>,
    /// Limits the holds while the node is overloaded.
    pub hold_pace: HoldPace,
}

impl AllocatorState {
    /// Whether this node holds a lease.
    pub fn is_active(&self) -> bool {
        !self.share.load().leases.is_empty()
    }

    /// Whether this node does the work that concerns the whole region.
    pub fn is_coordinator(&self) -> bool {
        self.share.load().is_coordinator
    }

    /// Whether this node decides the queue of a concert.
    pub fn decides(&self, concert_id: i32) -> bool {
        self.share.load().contains(concert_id)
    }

    pub(super) fn lease(&self) -> i32 {
        self.share.load().own
    }

    pub(super) fn set_share(&self, share: ConcertShare) {
        self.share.store(Arc::new(share));
        gauge!("boxoffice_allocator_active").set(f64::from(u8::from(self.is_active())));
    }
}

/// Runs until shutdown. Takes a lease, decides batches, and reconnects after every failure.
pub async fn run(
    services: Arc<RegionServices>,
    state: Arc<AllocatorState>,
    shutdown: CancellationToken,
) {
    let mut failures = 0;
    loop {
        let began = Instant::now();
        let primary_changed = services.db.primary_changed();
        let ended = tokio::select! {
            ended = shutdown.run_until_cancelled(allocate(&services, &state)) => ended,
            () = primary_changed => None,
        };
        state.set_share(ConcertShare::default());
        if shutdown.is_cancelled() {
            return;
        }
        let Some(Err(error)) = ended else { continue };

        failures = if began.elapsed() > LEASE_SILENCE_MAX { 1 } else { failures + 1 };
        counter!("boxoffice_allocator_failures_total").increment(1);
        tracing::warn!(%error, failures, "allocator.restarting");
        let pause = match error.is_primary_lost() {
            true => backoff(failures).min(PRIMARY_RETRY_MAX),
            false => backoff(failures),
        };
        shutdown.run_until_cancelled(tokio::time::sleep(pause)).await;
    }
}

/// Takes a lease and decides batches until an error occurs.
async fn allocate(
    services: &Arc<RegionServices>,
    state: &Arc<AllocatorState>,
) -> Result<!, RegionServicesError> {
    let mut lease = AllocatorLease::take(&services.db, LEASE_SILENCE_MAX).await?;
    renew_lease(&mut lease, services, state).await?;
    let work = async { Allocator::new(services, state.clone()).await?.run().await };
    tokio::select! {
        result = work => result,
        result = keep_lease(&mut lease, services, state) => result.map_err(Into::into),
    }
}

/// Renews the lease until it is lost. Meanwhile passes requests for a report to the coordinator.
async fn keep_lease(
    lease: &mut AllocatorLease,
    services: &RegionServices,
    state: &AllocatorState,
) -> Result<!, DbError> {
    let arbiter_lease = &services.arbiter_lease;
    let (mut renew_at, mut cleaned_at) = (Instant::now() + RENEWAL_INTERVAL, Instant::now());
    loop {
        let another_reports = !lease.is_coordinator && !arbiter_lease.is_standalone();
        tokio::select! {
            () = sleep_until(renew_at) => {
                renew_at = Instant::now() + services.db.idle().align(RENEWAL_INTERVAL);
                renew_lease(lease, services, state).await?;
            }
            () = sleep_until(cleaned_at + CLEAN_UP_INTERVAL), if lease.is_coordinator => {
                cleaned_at = Instant::now();
                lease.clean_up(STUCK_AFTER).await?;
            }
            () = arbiter_lease.report_requested(), if another_reports => {
                lease.request_report().await?;
            }
            () = lease.report_requested() => arbiter_lease.request_report(),
        }
    }
}

/// Renews the lease, and adopts a new share if another lease has begun or ended.
async fn renew_lease(
    lease: &mut AllocatorLease,
    services: &RegionServices,
    state: &AllocatorState,
) -> Result<(), DbError> {
    let mut leases = lease.renew().await?;
    if common::fail_points::is_switched_off("allocator.takeover") {
        leases = std::cmp::max_by_key(state.share.load().leases.clone(), leases, Vec::len);
    }
    let mut share = ConcertShare { own: lease.id, leases, is_coordinator: lease.is_coordinator };
    if share == **state.share.load() {
        return Ok(());
    }
    if share.is_coordinator {
        lease.clean_up(STUCK_AFTER).await?;
        if !state.is_coordinator() {
            let is_standalone = services.arbiter_lease.is_standalone();
            match services.payment_pace.resume(&services.db.reserved(), is_standalone).await {
                // The next renewal tries again.
                Err(error) if error.is_busy() => share.is_coordinator = false,
                resumed => resumed?,
            }
        }
    }
    let (allocators, is_coordinator) = (share.leases.len(), share.is_coordinator);
    tracing::info!(allocators, is_coordinator, "allocator.share_changed");
    state.set_share(share);
    Ok(())
}
