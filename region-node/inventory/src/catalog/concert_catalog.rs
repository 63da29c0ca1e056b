//! [`ConcertCatalog`]: the cached concerts, and the figures that are refreshed with them.
//!
//! All tasks of a node share it. Requests read snapshots, which [`loader`] and [`refresh`] replace.

use super::concert_lists::ConcertLists;
use super::concert_view::ConcertView;
use super::known_buyers::KnownBuyers;
use super::loader::{self, PendingLookups};
use super::refresh;
use super::revocations::Revocations;
use super::view_builder::ViewBuilder;
use crate::limits;
use arc_swap::{ArcSwap, Guard};
use common::http::Refusal;
use foldhash::fast::RandomState;
use futures::future::join_all;
use parking_lot::Mutex;
use queue::Queue;
use region_api::wire::TicketSums;
use region_api::{ConcertName, Entry, RegionName};
use std::cmp::Reverse;
use std::collections::{HashMap, HashSet};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::time::Instant;
use store::db::{Db, DbError};
use store::{clock, concerts};
use tokio::sync::Notify;
use tokio_util::sync::CancellationToken;

/// Concerts by name.
pub type ConcertViews = HashMap<ConcertName, Arc<ConcertView>, RandomState>;

/// Cache of concerts.
pub struct ConcertCatalog {
    pub(super) views: ArcSwap<ConcertViews>,
    pub(super) lookups: PendingLookups,
    /// Recent pages of the list of concerts.
    pub lists: ConcertLists,
    /// Ids of the concerts that stay cached even if they are not used.
    pub(super) pinned: Mutex<HashSet<i32>>,
    /// Tickets of every concert on sale, some seconds old.
    pub(super) on_sale: Mutex<foldhash::HashMap<i32, TicketSums>>,
    pub(super) wake: Notify,
    pub(super) refreshed: Notify,
    /// The database's clock when this node started, milliseconds since 1970. This machine's clock
    /// until the first refresh.
    clock_base_ms: AtomicU64,
    /// Entries cancelled through this node since their concert was last refreshed.
    pub(super) cancelled: Mutex<HashSet<(i32, Entry), RandomState>>,
    /// Whether `cancelled` has entries: checked by every poll, so that few need the lock.
    any_cancelled: AtomicBool,
    /// Users who have bought tickets.
    pub buyers: KnownBuyers,
    /// Revoked sessions.
    pub revocations: Revocations,
    started: Instant,
    pub(super) refreshed_at_ms: AtomicU64,
    /// A refresh has failed since then, and not only because the database was busy.
    pub(super) has_failed: AtomicBool,
    /// Whether any waiting list needs rounds, as of the last refresh.
    pub(crate) has_due_lists: AtomicBool,
    /// Undecided reservations of all active concerts, as of the last refresh.
    pub(super) waiting: AtomicU64,
    /// Joins through this node that may be missing in `waiting`.
    pub(super) joined: AtomicU64,
}

impl Default for ConcertCatalog {
    fn default() -> Self {
        Self {
            views: ArcSwap::default(),
            lookups: PendingLookups::default(),
            lists: ConcertLists::default(),
            pinned: Mutex::default(),
            on_sale: Mutex::default(),
            wake: Notify::new(),
            refreshed: Notify::new(),
            clock_base_ms: AtomicU64::new(clock::now_ms()),
            cancelled: Mutex::default(),
            any_cancelled: AtomicBool::new(false),
            buyers: KnownBuyers::default(),
            revocations: Revocations::default(),
            started: Instant::now(),
            refreshed_at_ms: AtomicU64::new(0),
            has_failed: AtomicBool::new(false),
            has_due_lists: AtomicBool::new(false),
            waiting: AtomicU64::new(0),
            joined: AtomicU64::new(0),
        }
    }
}

impl ConcertCatalog {
    /// The cached concerts. All active ones are among them.
    pub fn views(&self) -> Guard<Arc<ConcertViews>> {
        self.views.load()
    }
    /// One concert, if it is cached. See [`Self::find`].
    pub fn view(&self, concert: &str) -> Option<Arc<ConcertView>> {
        self.views.load().get(concert).inspect(|view| view.note_used()).cloned()
    }
    /// One concert; `None` if there is no such concert. Loads it unless it is cached.
    pub async fn find(&self, concert: &str) -> Result<Option<Arc<ConcertView>>, CatalogError> {
        if let Some(view) = self.view(concert) {
            return Ok(Some(view));
        }
        self.check_database()?;
        let Ok(concert) = ConcertName::new(concert) else { return Ok(None) };
        // Boxed, because this rare case would make the future of every request larger.
        Box::pin(self.lookups.wait_for(concert)).await
    }
    /// Loads those of these concerts that are not cached, without waiting for the next refresh.
    pub(crate) async fn load_missing(&self, db: &Db, mut ids: HashSet<i32>) -> Result<(), DbError> {
        for view in self.views.load().values() {
            ids.remove(&view.concert_id());
        }
        let missing = concerts::load_these(db, &Vec::from_iter(ids)).await?;
        // After a failure the next refresh loads them.
        let loaded = join_all(missing.iter().map(|row| self.find(row.concert.as_str())));
        tokio::time::timeout(limits::CATALOG_REFRESH, loaded).await.ok();
        Ok(())
    }
    /// Fails at once where a request would wait for the database in vain.
    pub(super) fn check_database(&self) -> Result<(), CatalogError> {
        let age_ms = self.age_ms().ok_or(CatalogError::NotLoaded)?;
        let is_recent = age_ms <= limits::CATALOG_STALE.as_millis() as u64;
        is_recent.then_some(()).ok_or(CatalogError::Unavailable)
    }
    /// The concerts of a node's status and metrics: halted ones, those with the longest queues,
    /// then the newest.
    pub fn reported(&self) -> Vec<Arc<ConcertView>> {
        let (views, pinned) = (self.views.load(), self.pinned.lock());
        let is_pinned = |view: &&Arc<ConcertView>| pinned.contains(&view.concert_id());
        let mut reported: Vec<_> = views.values().filter(is_pinned).cloned().collect();
        reported.sort_by_key(|view| {
            Reverse((view.parts().snapshot.halted.is_some(), view.waiting(), view.concert_id()))
        });
        reported.truncate(limits::STATUS_CONCERTS_MAX);
        reported
    }
    /// Sums up the tickets of the concerts on sale other than these.
    pub fn tickets_on_sale_except(&self, views: &[Arc<ConcertView>]) -> TicketSums {
        let except: foldhash::HashSet<i32> = views.iter().map(|view| view.concert_id()).collect();
        let on_sale = self.on_sale.lock();
        on_sale.iter().filter(|(id, _)| !except.contains(id)).map(|(_, sums)| *sums).sum()
    }
    /// Undecided reservations of all concerts: as of the last refresh, plus later joins through
    /// this node. So the number keeps growing while the database is unavailable and nothing is
    /// decided.
    pub fn waiting(&self) -> u64 {
        self.waiting.load(Ordering::Relaxed) + self.joined.load(Ordering::Relaxed)
    }
    /// Whether buyers wait, or the opening of a concert in memory is at most `within` away.
    pub fn is_sale_near(&self, within: std::time::Duration) -> bool {
        let opens_near = |view: &ConcertView| {
            let opens_at = view.parts().concert.definition.sale_opens_at;
            u128::from(opens_at.ms().abs_diff(self.now_ms())) <= within.as_millis()
        };
        self.waiting() > 0 || self.views().iter().any(|(_, view)| opens_near(view))
    }
    /// Counts a new queue entry.
    pub fn note_joined(&self) {
        self.joined.fetch_add(1, Ordering::Relaxed);
    }
    /// Estimate of the database's clock, milliseconds since 1970, for sale windows and webhook
    /// signatures. It advances steadily between refreshes, even if this machine's clock is changed.
    /// While the database's clock is wrong, this follows the clocks that contradict it.
    pub fn now_ms(&self) -> u64 {
        self.clock_base_ms.load(Ordering::Relaxed) + self.uptime_ms(Instant::now())
    }
    /// Milliseconds from this node's start to `moment`.
    pub(super) fn uptime_ms(&self, moment: Instant) -> u64 {
        (moment - self.started).as_millis() as u64
    }
    /// Corrects [`Self::now_ms`] by the time that the database gave for a query sent at `asked_at`.
    /// The database read its clock at an unknown moment since then, so only an estimate outside
    /// that span is wrong. A slow answer must not set the clock back: that would close a sale that
    /// has just opened.
    pub(super) fn correct_clock(&self, database_ms: u64, asked_at: Instant) {
        let base_if_read_at = |moment| database_ms.saturating_sub(self.uptime_ms(moment));
        let (lowest, highest) = (base_if_read_at(Instant::now()), base_if_read_at(asked_at));
        let base = self.clock_base_ms.load(Ordering::Relaxed).clamp(lowest, highest);
        self.clock_base_ms.store(base, Ordering::Relaxed);
    }
    /// Time since the last refresh, milliseconds. `None` before the first one.
    pub fn age_ms(&self) -> Option<u64> {
        let at = self.refreshed_at_ms.load(Ordering::Relaxed);
        (at > 0).then(|| self.uptime_ms(Instant::now()).saturating_sub(at))
    }
    /// The age beyond which the node is not ready, milliseconds. Higher while refreshes are only
    /// slow: the buyers of a busy node would overload the next one.
    pub fn ready_age_max_ms(&self, is_database_lost: bool) -> u64 {
        let is_broken = is_database_lost || self.has_failed.load(Ordering::Relaxed);
        let age_max = if is_broken { limits::CATALOG_STALE } else { limits::BUSY_CATALOG_STALE };
        age_max.as_millis() as u64
    }

    /// Remembers a cancelled queue entry until the next refresh reads it.
    pub fn note_cancelled(&self, concert_id: i32, entry: Entry) {
        let mut cancelled = self.cancelled.lock();
        cancelled.insert((concert_id, entry));
        self.any_cancelled.store(true, Ordering::Release);
    }
    /// Whether this entry was cancelled through this node since the last refresh.
    pub fn is_cancelled(&self, concert_id: i32, entry: Entry) -> bool {
        self.any_cancelled.load(Ordering::Acquire)
            && self.cancelled.lock().contains(&(concert_id, entry))
    }

    /// Forgets these entries, because their concerts have been read.
    pub(super) fn forget_cancelled(&self, noted: &[(i32, Entry)]) {
        let mut cancelled = self.cancelled.lock();
        for key in noted {
            cancelled.remove(key);
        }
        self.any_cancelled.store(!cancelled.is_empty(), Ordering::Release);
    }

    /// Triggers a refresh after a change made here, and waits for it, at most twice the refresh
    /// interval.
    pub async fn refresh_now(&self) {
        self.lists.expire();
        // The first refresh may have begun before the change, so wait for two.
        for _ in 0..2 {
            let done = self.refreshed.notified();
            self.wake.notify_one();
            if tokio::time::timeout(limits::CATALOG_REFRESH * 2, done).await.is_err() {
                return;
            }
        }
    }
}

/// Why a concert or a list cannot be shown now.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum CatalogError {
    /// The node has just started.
    #[error("this node has not read its concerts yet")]
    NotLoaded,
    /// Too many requests wait for the database.
    #[error("too many requests wait for concerts to be read")]
    Overloaded,
    /// The database failed, or took too long.
    #[error("the concerts cannot be read from the database at the moment")]
    Unavailable,
}

/// Loads concerts and keeps them current until shutdown.
pub async fn run(
    catalog: Arc<ConcertCatalog>,
    db: Db,
    queue: Queue,
    region: RegionName,
    shutdown: CancellationToken,
) {
    let builder = ViewBuilder::new(db.urgent(), queue, region);
    tokio::select! {
        () = shutdown.cancelled() => {}
        () = refresh::run(&catalog, &builder) => {}
        () = loader::run(&catalog, &builder) => {}
    }
}

impl From<CatalogError> for Refusal {
    fn from(error: CatalogError) -> Self {
        match error {
            CatalogError::Overloaded => Self::overloaded(error.to_string()),
            _ => Self::unavailable(error.to_string(), "catalog"),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::time::Duration;

    #[test]
    fn a_slow_answer_of_the_database_does_not_set_the_clock_back() {
        let catalog = ConcertCatalog::default();
        let (asked_at, database_ms) = (Instant::now(), catalog.now_ms());
        std::thread::sleep(Duration::from_millis(50));
        let before_ms = catalog.now_ms();
        catalog.correct_clock(database_ms + 10, asked_at);
        assert!(catalog.now_ms() >= before_ms);
    }

    #[test]
    fn a_wrong_clock_is_corrected_in_both_directions() {
        const HOUR_MS: u64 = 3_600_000;
        let catalog = ConcertCatalog::default();
        for database_ms in [catalog.now_ms() + HOUR_MS, catalog.now_ms() - HOUR_MS] {
            let asked_at = Instant::now();
            catalog.correct_clock(database_ms, asked_at);
            let ahead_ms = catalog.now_ms().checked_sub(database_ms).unwrap();
            assert!(u128::from(ahead_ms) <= asked_at.elapsed().as_millis() + 1);
        }
    }
}
