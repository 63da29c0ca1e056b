//! The region's registration with the arbiters, as known to this node: epoch, halt, last contact,
//! connection.
//!
//! The sync task updates it about once a second, and after each change it makes. It is a cache for
//! early checks and status pages. The decisive check happens in the transaction that moves tickets,
//! see [`crate::concerts::concert_lock`].

use super::{RegionHolderState, WriteOffs};
use arbiter_api::sync::{BackupAssignments, RegionWriteOff};
use arc_swap::{ArcSwap, ArcSwapOption};
use parking_lot::Mutex;
use region_api::{RegionName, Timestamp};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::time::Instant;
use tokio::sync::Notify;

/// This node's copy of the region's registration.
#[derive(Debug)]
pub struct ArbiterLease {
    is_standalone: bool,
    /// How long the region may make holds without contact to the arbiters, if there is a limit.
    autonomy_ms: Option<u64>,
    snapshot: ArcSwapOption<LeaseSnapshot>,
    write_offs: ArcSwap<WriteOffs>,
    backup_regions: ArcSwap<BackupAssignments>,
    /// The database's clock at the first update, in milliseconds since 1970.
    started_ms: AtomicU64,
    link_status: Mutex<ArbiterLinkStatus>,
    report_requested: Notify,
    /// Whether the end of the autonomy was logged.
    autonomy_ended: AtomicBool,
}

#[derive(Debug)]
struct LeaseSnapshot {
    holder_state: RegionHolderState,
    /// The epoch under which this database may move tickets; 0 if it is not registered.
    epoch: u64,
    /// Registered and not halted.
    registered: bool,
    at: Instant,
}

/// State of the connection to the arbiters, for status pages.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct ArbiterLinkStatus {
    /// Whether the last exchange succeeded. Always `false` on nodes that do not sync.
    pub connected: bool,
    /// The arbiter that answered last.
    pub leader_url: Option<String>,
}

impl ArbiterLease {
    /// Lease of a standalone region, which never needs an arbiter.
    pub fn standalone() -> Self {
        Self::new(true, None)
    }

    /// Lease of a region that is managed by arbiters.
    pub fn under_arbiters(autonomy_ms: Option<u64>) -> Self {
        Self::new(false, autonomy_ms)
    }

    fn new(is_standalone: bool, autonomy_ms: Option<u64>) -> Self {
        Self {
            is_standalone,
            autonomy_ms,
            snapshot: ArcSwapOption::empty(),
            write_offs: ArcSwap::default(),
            backup_regions: ArcSwap::default(),
            started_ms: AtomicU64::new(0),
            link_status: Mutex::default(),
            report_requested: Notify::new(),
            autonomy_ended: AtomicBool::new(false),
        }
    }

    /// Whether the region has no arbiters.
    pub fn is_standalone(&self) -> bool {
        self.is_standalone
    }

    /// The current epoch: 0 before the database is registered, `None` in a standalone region.
    pub fn epoch(&self) -> Option<u64> {
        let epoch = || self.snapshot.load().as_ref().map_or(0, |snapshot| snapshot.epoch);
        (!self.is_standalone).then(epoch)
    }

    /// The last known state. `None` before the first update and in a standalone region.
    pub fn holder_state(&self) -> Option<RegionHolderState> {
        self.snapshot.load().as_ref().map(|snapshot| snapshot.holder_state.clone())
    }

    /// Why this database was halted, as an instruction for the operator.
    pub fn halted_text(&self) -> Option<String> {
        let snapshot = self.snapshot.load();
        snapshot.as_ref().and_then(|snapshot| snapshot.holder_state.halted_text.clone())
    }

    /// The latest write-off of each region that had one.
    pub fn write_offs(&self) -> Arc<WriteOffs> {
        self.write_offs.load_full()
    }

    /// The latest write-off of a region, if it had one.
    pub fn write_off(&self, region: &RegionName) -> Option<RegionWriteOff> {
        let write_offs = self.write_offs.load();
        let found = write_offs.iter().find(|(known, _)| known.as_str() == region.as_str());
        found.map(|(_, write_off)| *write_off)
    }

    /// All regions that were ever written off, with the time of the latest write-off.
    pub fn written_off_regions(&self) -> Vec<(RegionName, Timestamp)> {
        let write_offs = self.write_offs.load();
        let named = write_offs.iter().filter_map(|(region, write_off)| {
            Some((RegionName::new(region.as_str()).ok()?, write_off.at))
        });
        named.collect()
    }

    /// Replaces the known write-offs.
    pub fn set_write_offs(&self, write_offs: WriteOffs) {
        self.write_offs.store(Arc::new(write_offs));
    }

    /// The backup region of each region. Empty until the arbiters have assigned them.
    pub fn backup_regions(&self) -> Arc<BackupAssignments> {
        self.backup_regions.load_full()
    }

    /// Replaces the known backup regions.
    pub fn set_backup_regions(&self, assigned: BackupAssignments) {
        self.backup_regions.store(Arc::new(assigned));
    }

    /// Stores a state that was read from the database.
    pub fn update(&self, holder_state: RegionHolderState) {
        // Only the first call sets it.
        let _ = self.started_ms.compare_exchange(
            0,
            holder_state.now_ms.max(1),
            Ordering::Relaxed,
            Ordering::Relaxed,
        );
        self.set_write_offs(holder_state.write_offs.clone());
        self.set_backup_regions(holder_state.backup_regions.clone());
        let holder = holder_state.holder();
        let epoch = holder.epoch().map_or(0, |epoch| epoch.get());
        let registered = holder.epoch().is_some() && holder.halted().is_none()
            || holder_state.stored.registration.is_some()
                && common::fail_points::is_switched_off("fencing.rollback_guard");
        // A new registration has no recorded contact yet; its autonomy has not ended.
        let contacted = holder_state.last_contact_ms.is_some();
        self.snapshot.store(Some(Arc::new(LeaseSnapshot {
            holder_state,
            epoch,
            registered,
            at: Instant::now(),
        })));
        let autonomy_ended =
            contacted && self.autonomy_left_ms() == Some(0) && self.is_registered();
        if self.autonomy_ended.swap(autonomy_ended, Ordering::Relaxed) != autonomy_ended {
            if autonomy_ended {
                tracing::warn!("quota.autonomy_ended");
            } else {
                tracing::info!("quota.autonomy_restored");
            }
        }
    }

    /// Whether any node of the region has reached the arbiters since this node started.
    pub fn contacted_since_start(&self) -> bool {
        let started_ms = self.started_ms.load(Ordering::Relaxed);
        let contacted = |snapshot: &Arc<LeaseSnapshot>| {
            snapshot
                .holder_state
                .last_contact_ms
                .is_some_and(|at| started_ms > 0 && at >= started_ms)
        };
        self.is_standalone() || self.snapshot.load().as_ref().is_some_and(contacted)
    }

    /// Whether this database is registered and not halted. Always true in a standalone region.
    pub fn is_registered(&self) -> bool {
        self.is_standalone()
            || self.snapshot.load().as_ref().is_some_and(|snapshot| snapshot.registered)
    }

    /// Whether an operator has drained the region. Never in a standalone region.
    pub fn is_draining(&self) -> bool {
        self.snapshot.load().as_ref().is_some_and(|snapshot| snapshot.holder_state.draining)
    }

    /// Whether the region may make new holds: registered, and with remaining autonomy.
    pub fn may_hold(&self) -> bool {
        self.is_registered() && self.autonomy_left_ms() != Some(0)
    }

    /// Milliseconds until the region may make no more holds, unless it reaches the arbiters. `None`
    /// without a limit. The last contact is stored, so a restart does not extend the time.
    pub fn autonomy_left_ms(&self) -> Option<u64> {
        let autonomy_ms = self.autonomy_ms?;
        let snapshot = self.snapshot.load();
        let left_ms = snapshot.as_ref().and_then(|snapshot| {
            let now_ms = snapshot.holder_state.now_ms + snapshot.at.elapsed().as_millis() as u64;
            let silent_ms = now_ms.saturating_sub(snapshot.holder_state.last_contact_ms?);
            Some(autonomy_ms.saturating_sub(silent_ms))
        });
        Some(left_ms.unwrap_or(0))
    }

    /// State of the connection to the arbiters.
    pub fn link_status(&self) -> ArbiterLinkStatus {
        self.link_status.lock().clone()
    }

    /// Stores the state of the connection. Returns whether `connected` changed.
    pub fn set_link_status(&self, link_status: ArbiterLinkStatus) -> bool {
        let mut known = self.link_status.lock();
        let changed = known.connected != link_status.connected;
        *known = link_status;
        changed
    }

    /// Requests a report to the arbiters before the next heartbeat, because buyers wait for missing
    /// tickets or tickets were returned that nobody here needs.
    pub fn request_report(&self) {
        self.report_requested.notify_one();
    }

    /// Waits for [`Self::request_report`].
    pub async fn report_requested(&self) {
        self.report_requested.notified().await;
    }
}
