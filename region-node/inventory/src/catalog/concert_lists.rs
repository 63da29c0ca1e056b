//! Answers lists and searches of concerts from the database, and keeps each page for a moment.
//!
//! One search and one plain list are read at a time, so that no crowd of visitors can take the
//! database from the buyers. While the database is unavailable, the last result of a page is used.

use parking_lot::Mutex;
use region_api::RegionName;
use region_api::wire::{Concert, ConcertList};
use std::collections::HashMap;
use std::sync::Arc;
use std::time::{Duration, Instant};
use store::concerts::concert_list::{self, ListPlace, ListQuery};
use store::concerts::{self, snapshot};
use store::db::{Db, DbError};
use tokio::sync::Semaphore;

use super::concert_view::ConcertView;
use super::{CatalogError, ConcertCatalog, all_on_hold};
use crate::limits;

/// How long a page is kept at least.
const PAGE_LIFE_MIN: Duration = Duration::from_millis(500);
/// A page is kept this many times as long as its search took, which may have read all concerts.
const PAGE_LIFE_FACTOR: u32 = 10;

struct CachedList {
    list: Arc<ConcertList>,
    fresh_until: Instant,
}

/// Recent pages of lists.
pub struct ConcertLists {
    pages: Mutex<HashMap<ListQuery, CachedList>>,
    first_pages: Semaphore,
    searches: Semaphore,
}

impl Default for ConcertLists {
    fn default() -> Self {
        Self {
            pages: Mutex::default(),
            first_pages: Semaphore::new(1),
            searches: Semaphore::new(1),
        }
    }
}

impl ConcertLists {
    /// Lets the next requests read their pages again.
    pub(super) fn expire(&self) {
        let now = Instant::now();
        self.pages.lock().values_mut().for_each(|page| page.fresh_until = now);
    }

    fn fresh(&self, query: &ListQuery) -> Option<Arc<ConcertList>> {
        let pages = self.pages.lock();
        pages.get(query).filter(|page| page.fresh_until > Instant::now()).map(|p| p.list.clone())
    }

    fn store(&self, query: &ListQuery, list: Arc<ConcertList>, life: Duration) {
        let mut pages = self.pages.lock();
        if pages.len() >= limits::CACHED_LISTS_MAX {
            let oldest = pages.iter().min_by_key(|(_, page)| page.fresh_until);
            if let Some(oldest) = oldest.map(|(query, _)| query.clone()) {
                pages.remove(&oldest);
            }
        }
        pages.insert(query.clone(), CachedList { list, fresh_until: Instant::now() + life });
    }
}

impl ConcertCatalog {
    /// Returns one page of a list.
    pub async fn list(
        &self,
        db: &Db,
        region: &RegionName,
        query: &ListQuery,
    ) -> Result<Arc<ConcertList>, CatalogError> {
        let lists = &self.lists;
        if let Some(list) = lists.fresh(query) {
            return Ok(list);
        }
        let former = lists.pages.lock().get(query).map(|page| page.list.clone());
        if let Err(error) = self.check_database() {
            return former.ok_or(error);
        }
        let is_first_page = query.search.is_empty() && query.after == ListPlace::default();
        let read = async {
            let _turn =
                if is_first_page { &lists.first_pages } else { &lists.searches }.acquire().await;
            match lists.fresh(query) {
                Some(list) => Ok(list),
                None => self.read_list(db, region, query).await,
            }
        };
        match tokio::time::timeout(limits::CONCERT_LOOKUP_TIMEOUT, read).await {
            Ok(Ok(list)) => Ok(list),
            Ok(Err(error)) => {
                tracing::warn!(%error, "catalog.list_failed");
                former.ok_or(CatalogError::Unavailable)
            }
            Err(_) => former.ok_or(CatalogError::Overloaded),
        }
    }

    async fn read_list(
        &self,
        db: &Db,
        region: &RegionName,
        query: &ListQuery,
    ) -> Result<Arc<ConcertList>, DbError> {
        let began = Instant::now();
        let page = concert_list::find(db, query).await?;
        let life = PAGE_LIFE_MIN.max(began.elapsed() * PAGE_LIFE_FACTOR);
        let rows = concerts::load_these(db, &page.ids).await?;
        let ids: Vec<i32> = rows.iter().map(|row| row.concert_id).collect();
        let stocks = snapshot::load_stocks(db, &ids).await?;
        let (views, now_ms) = (self.views.load_full(), self.now_ms());
        let mut found: HashMap<i32, Concert> = HashMap::new();
        for (row, stock) in rows.into_iter().zip(stocks) {
            let (concert_id, cached) = (row.concert_id, views.get(&row.concert));
            let mut view = ConcertView::without_queue(region, row, stock, now_ms);
            view.hold_ends = all_on_hold::load(db, &view).await?;
            let mut concert = view.concert(now_ms);
            // Every concert with waiting buyers is cached.
            if let Some(cached) = cached {
                concert.queue = cached.concert(now_ms).queue;
            }
            found.insert(concert_id, concert);
        }
        let concerts = page.ids.iter().filter_map(|id| found.remove(id)).collect();
        let list = Arc::new(ConcertList { concerts, next: page.next.map(|next| next.to_string()) });
        self.lists.store(query, list.clone(), life);
        Ok(list)
    }
}
