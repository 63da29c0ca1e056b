//! Keeps the cached concerts current, and drops those that nobody uses.
//!
//! One query reads the stamps of all cached concerts, and only those that have changed or have
//! buyers are read again. Comparing stamps needs no message that could be lost, and also notices a
//! concert that was deleted and a database that was replaced.

use metrics::gauge;
use queue::MarkAges;
use std::collections::{HashMap, HashSet};
use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::{Duration, Instant};
use store::concerts::concert_activity::{self, ConcertStamp};
use store::db::{Db, DbError};
use tokio::time::sleep;

use super::concert_view::ConcertView;
use super::known_buyers::BuyersProgress;
use super::view_builder::ViewBuilder;
use super::{ConcertCatalog, ConcertViews};
use crate::limits;

/// How long after a mark its joins may still arrive in Redis.
const JOINS_AFTER_MARK: Duration = Duration::from_secs(3);
/// A concert that requests use is read again after this time, even if nothing seems to have
/// changed: its mark may be missing.
const USED_VIEW_LIFE: Duration = Duration::from_secs(5);

/// Age and source of a cached concert's view.
struct CachedConcert {
    /// Read before its view was built; `None` if the loader built the view.
    stamp: Option<ConcertStamp>,
    built_at: Instant,
    used_at: Instant,
}

/// State of the task.
#[derive(Default)]
struct CatalogRefresher {
    cached: HashMap<i32, CachedConcert>,
    buyers: BuyersProgress,
    sums_due_at: Option<Instant>,
}

/// Refreshes the catalog for ever. Every second refresh looks only for changed definitions.
pub(super) async fn run(catalog: &ConcertCatalog, builder: &ViewBuilder) {
    let mut refresher = CatalogRefresher::default();
    let (mut failing, mut is_full) = (false, true);
    loop {
        let began = Instant::now();
        let refreshed = match is_full {
            true => refresher.refresh_all(catalog, builder).await,
            false => refresher.refresh_definitions(catalog, builder).await,
        };
        match (&refreshed, failing) {
            (Ok(()), true) => tracing::info!("catalog.refresh_recovered"),
            (Err(error), false) => tracing::warn!(%error, "catalog.refresh_failed"),
            _ => {}
        }
        failing = refreshed.is_err();
        if !refreshed.is_err_and(|error| error.is_busy()) {
            catalog.has_failed.store(failing, Ordering::Relaxed);
        }
        catalog.refreshed.notify_waiters();

        let (idle, until) = (builder.db.idle(), refresher.sums_due_at.unwrap_or(began));
        let is_current = is_full && !failing && idle.is_idle_since(Some(began));
        is_full = tokio::select! {
            () = sleep(limits::CATALOG_REFRESH / 2), if !is_current => !is_full || failing,
            () = confirm_while_unused(catalog, builder, until), if is_current => true,
            () = idle.wait_for_activity(), if is_current => true,
            () = catalog.wake.notified() => true,
        };
    }
}

/// Counts the catalog of an idle region as refreshed, until buyers come or the time is over.
async fn confirm_while_unused(catalog: &ConcertCatalog, builder: &ViewBuilder, until: Instant) {
    loop {
        sleep(store::clock::until_next(limits::CATALOG_REFRESH)).await;
        let is_used = catalog.views.load().values().any(|it| it.is_used() || it.has_undecided());
        if is_used || until <= Instant::now() {
            return;
        }
        if builder.queue.has_marks().await.unwrap_or(true) || !builder.db.idle().is_idle() {
            return;
        }
        catalog.refreshed_at_ms.store(catalog.uptime_ms(Instant::now()).max(1), Ordering::Relaxed);
    }
}

impl CatalogRefresher {
    async fn refresh_definitions(
        &mut self,
        catalog: &ConcertCatalog,
        builder: &ViewBuilder,
    ) -> Result<(), DbError> {
        let views = catalog.views.load_full();
        let ids: Vec<i32> = views.values().map(|view| view.concert_id()).collect();
        let versions = concert_activity::load_versions(&builder.db, &ids).await?;
        let has_changed = |view: &&Arc<ConcertView>| {
            versions.get(&view.concert_id()) != Some(&view.parts().concert.version)
        };
        let changed: Vec<i32> =
            views.values().filter(has_changed).map(|v| v.concert_id()).collect();
        publish(catalog, &builder.build_all(&changed).await?, &HashSet::new());
        Ok(())
    }

    async fn refresh_all(
        &mut self,
        catalog: &ConcertCatalog,
        builder: &ViewBuilder,
    ) -> Result<(), DbError> {
        let db = &builder.db;
        // First, because the node becomes ready once the concerts have been read.
        catalog.revocations.refresh(db).await?;
        let asked_at = Instant::now();
        let notable = concert_activity::notable(db, limits::NOTABLE_CONCERTS_MAX).await?;
        catalog.correct_clock(db.clock().best_time_ms(asked_at, notable.now_ms), asked_at);
        catalog.has_due_lists.store(notable.has_due_lists, Ordering::Relaxed);
        // Without Redis nobody can join.
        let marks = builder.queue.marks(None).await.ok();
        if marks.as_ref().is_none_or(|marks| !marks.is_empty()) {
            db.idle().note_activity();
        }
        let noted: Vec<_> = catalog.cancelled.lock().iter().copied().collect();
        let cancelled: Vec<i32> = noted.iter().map(|(id, _)| *id).collect();
        let joined = catalog.joined.load(Ordering::Relaxed);
        let pinned = notable.ids.into_iter().chain(marks.iter().flat_map(|m| m.keys().copied()));
        let no_marks = MarkAges::default();
        let marked = marks.as_ref().unwrap_or(&no_marks);
        let built = self.rebuild(catalog, builder, pinned.collect(), marked, &cancelled).await?;
        let is_unmarked = |view: &&Arc<ConcertView>| {
            view.has_undecided() && marks.is_some() && !marked.contains_key(&view.concert_id())
        };
        for view in built.iter().filter(is_unmarked) {
            // The next refresh tries again.
            let _ = builder.queue.mark_active(view.concert_id()).await;
        }
        self.refresh_sums(catalog, db).await?;
        let views = catalog.views.load_full();
        catalog.waiting.store(views.values().map(|view| view.waiting()).sum(), Ordering::Relaxed);
        catalog.joined.fetch_sub(joined, Ordering::Relaxed);
        let halted = views.values().filter(|view| view.parts().snapshot.halted.is_some());
        gauge!("boxoffice_halted_concerts").set(halted.count() as f64);
        // These entries had been written to the database before it was read.
        catalog.forget_cancelled(&noted);
        catalog.refreshed_at_ms.store(catalog.uptime_ms(Instant::now()).max(1), Ordering::Relaxed);
        catalog.buyers.refresh(db, &mut self.buyers, notable.now_ms).await
    }

    /// Sums up the tickets on sale when that is due: less often if there are many concerts.
    async fn refresh_sums(&mut self, catalog: &ConcertCatalog, db: &Db) -> Result<(), DbError> {
        if self.sums_due_at.is_none_or(|at| at <= Instant::now()) {
            let on_sale = concert_activity::tickets_on_sale(db).await?;
            let (shortest, longest) = limits::TICKET_SUMS_INTERVALS.into_inner();
            let interval = limits::TICKET_SUMS_PAUSE_PER_CONCERT * on_sale.len() as u32;
            self.sums_due_at = Some(Instant::now() + interval.clamp(shortest, longest));
            *catalog.on_sale.lock() = on_sale;
        }
        Ok(())
    }

    /// Builds the views that are missing or out of date, and returns them. `cancelled`: concerts in
    /// which buyers have left the queue.
    async fn rebuild(
        &mut self,
        catalog: &ConcertCatalog,
        builder: &ViewBuilder,
        mut pinned: HashSet<i32>,
        marks: &MarkAges,
        cancelled: &[i32],
    ) -> Result<Vec<Arc<ConcertView>>, DbError> {
        let (views, now) = (catalog.views.load_full(), Instant::now());
        let mut stale: HashSet<i32> = cancelled.iter().copied().collect();
        for view in views.values() {
            let id = view.concert_id();
            let new = CachedConcert { stamp: None, built_at: now, used_at: now };
            let cached = self.cached.entry(id).or_insert(new);
            let is_used = view.take_used();
            cached.used_at = if is_used { now } else { cached.used_at };
            let age = now - cached.built_at;
            let may_have_joins = marks.get(&id).is_some_and(|mark| *mark < age + JOINS_AFTER_MARK);
            if view.has_undecided() {
                pinned.insert(id);
            }
            if view.has_undecided() || may_have_joins || (is_used && age >= USED_VIEW_LIFE) {
                stale.insert(id);
            }
        }
        let mut dropped = self.unused(&pinned);
        let kept = self.cached.keys().filter(|id| !dropped.contains(id)).chain(&pinned);
        let kept = Vec::from_iter(kept.copied().collect::<HashSet<i32>>());
        let stamps = concert_activity::load_stamps(&builder.db, &kept).await?;
        dropped.extend(kept.iter().filter(|id| !stamps.contains_key(id)));
        let has_changed = |id: &i32| {
            stamps.get(id).is_some_and(|stamp| {
                stale.contains(id) || self.cached.get(id).and_then(|c| c.stamp) != Some(*stamp)
            })
        };
        let changed: Vec<i32> = kept.into_iter().filter(has_changed).collect();
        let built = builder.build_all(&changed).await?;
        for id in built.iter().map(|view| view.concert_id()) {
            let used_at = self.cached.get(&id).map_or(now, |cached| cached.used_at);
            let stamp = stamps.get(&id).copied();
            self.cached.insert(id, CachedConcert { stamp, built_at: now, used_at });
        }
        publish(catalog, &built, &dropped);
        for id in dropped {
            self.cached.remove(&id);
            builder.forget(id);
        }
        *catalog.pinned.lock() = pinned;
        Ok(built)
    }

    /// The concerts that have to leave the cache.
    fn unused(&self, pinned: &HashSet<i32>) -> HashSet<i32> {
        let unpinned = self.cached.iter().filter(|(id, _)| !pinned.contains(id));
        let mut by_use: Vec<_> = unpinned.map(|(id, c)| (c.used_at.elapsed(), *id)).collect();
        by_use.sort_unstable();
        let in_use = by_use.partition_point(|(unused, _)| *unused < limits::CACHED_CONCERT_LIFE);
        by_use
            .into_iter()
            .skip(in_use.min(store::limits::CACHED_CONCERTS_MAX))
            .map(|(_, id)| id)
            .collect()
    }
}

fn publish(catalog: &ConcertCatalog, built: &[Arc<ConcertView>], dropped: &HashSet<i32>) {
    if built.is_empty() && dropped.is_empty() {
        return;
    }
    let before = catalog.views.rcu(|views| {
        let mut views = ConcertViews::clone(views);
        views.retain(|_, view| !dropped.contains(&view.concert_id()));
        views.extend(built.iter().map(|view| (view.parts().concert.concert.clone(), view.clone())));
        views
    });
    for view in built {
        let row = &view.parts().concert;
        let former = before.get(&row.concert);
        if former.is_some_and(|former| former.take_used()) {
            view.note_used();
        }
        if former.is_some_and(|former| former.parts().concert.version != row.version) {
            catalog.lists.expire();
        }
    }
}
