//! Loads the concerts that requests miss in the cache.
//!
//! One task looks up all waiting names with one query, and pauses afterwards. So a flood of unknown
//! names costs the database little, and none has to be remembered: a new concert is found at once.

use parking_lot::Mutex;
use region_api::ConcertName;
use std::collections::HashSet;
use std::sync::Arc;
use std::time::Duration;
use store::concerts::concert_activity;
use store::db::DbError;
use tokio::sync::{Notify, oneshot};

use super::concert_view::ConcertView;
use super::view_builder::ViewBuilder;
use super::{CatalogError, ConcertCatalog, ConcertViews};
use crate::limits;

/// Pause after each query.
const LOOKUP_PAUSE: Duration = Duration::from_millis(10);
/// Concerts that are loaded before the requests for them are answered.
const LOADED_AT_ONCE: usize = 100;

type LookupResult = Result<Option<Arc<ConcertView>>, CatalogError>;
type PendingLookup = (ConcertName, oneshot::Sender<LookupResult>);

/// Requests that wait for the loader.
#[derive(Default)]
pub(super) struct PendingLookups {
    waiting: Mutex<Vec<PendingLookup>>,
    added: Notify,
}

impl PendingLookups {
    pub(super) async fn wait_for(&self, concert: ConcertName) -> LookupResult {
        let (response, received) = oneshot::channel();
        {
            let mut waiting = self.waiting.lock();
            if waiting.len() >= limits::CONCERT_LOOKUPS_MAX {
                return Err(CatalogError::Overloaded);
            }
            waiting.push((concert, response));
        }
        self.added.notify_one();
        let received = tokio::time::timeout(limits::CONCERT_LOOKUP_TIMEOUT, received).await;
        received.ok().and_then(Result::ok).unwrap_or(Err(CatalogError::Unavailable))
    }
}

/// Answers lookups for ever.
pub(super) async fn run(catalog: &ConcertCatalog, builder: &ViewBuilder) {
    loop {
        catalog.lookups.added.notified().await;
        let mut lookups = std::mem::take(&mut *catalog.lookups.waiting.lock());
        let loaded = load(catalog, builder, &mut lookups).await;
        let rest = loaded.map(|()| None).map_err(|error| {
            tracing::debug!(%error, "catalog.lookup_failed");
            CatalogError::Unavailable
        });
        for (_, response) in lookups {
            // The client may have disconnected.
            let _ = response.send(rest.clone());
        }
        tokio::time::sleep(LOOKUP_PAUSE).await;
    }
}

/// Answers the lookups of concerts that exist, and leaves the others.
async fn load(
    catalog: &ConcertCatalog,
    builder: &ViewBuilder,
    lookups: &mut Vec<PendingLookup>,
) -> Result<(), DbError> {
    answer_cached(catalog, lookups);
    let names: HashSet<&str> = lookups.iter().map(|(concert, _)| concert.as_str()).collect();
    if names.is_empty() {
        return Ok(());
    }
    let ids = concert_activity::find_ids(&builder.db, &Vec::from_iter(names)).await?;
    for ids in ids.chunks(LOADED_AT_ONCE) {
        let built = builder.build_all(ids).await?;
        catalog.views.rcu(|views| {
            let mut views = ConcertViews::clone(views);
            for view in &built {
                views.entry(view.parts().concert.concert.clone()).or_insert_with(|| view.clone());
            }
            views
        });
        answer_cached(catalog, lookups);
    }
    Ok(())
}

fn answer_cached(catalog: &ConcertCatalog, lookups: &mut Vec<PendingLookup>) {
    for (concert, response) in std::mem::take(lookups) {
        match catalog.view(concert.as_str()) {
            Some(view) => drop(response.send(Ok(Some(view)))),
            None => lookups.push((concert, response)),
        }
    }
}
