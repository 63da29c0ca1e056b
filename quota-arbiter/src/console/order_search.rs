//! Open searches for an order, and the regions' answers to them.

use std::{
    collections::{BTreeMap, BTreeSet},
    time::Duration,
};

use arbiter_api::{
    limits::FOUND_ORDERS_MAX,
    order_search::{OrderAnswer, OrderQuestion},
};
use quota_protocol::RegionId;
use region_api::wire::OrderHistory;
use tokio::{sync::watch, time::timeout};

use crate::limits::ORDER_SEARCH_TIMEOUT;

type RegionAnswers = BTreeMap<RegionId, Vec<OrderHistory>>;

/// Searches whose operators wait, by the id of their question.
#[derive(Default)]
pub(crate) struct OrderSearches(watch::Sender<BTreeMap<u64, OpenSearch>>);

struct OpenSearch {
    text: String,
    answers: RegionAnswers,
}

/// Removes a search when its request ends, also if the operator disconnects.
struct SearchGuard<'a>(&'a OrderSearches, u64);

impl Drop for SearchGuard<'_> {
    fn drop(&mut self) {
        self.0.0.send_modify(|searches| drop(searches.remove(&self.1)));
    }
}

impl OrderSearches {
    /// Asks all regions, and waits until the `awaited` ones have answered or the time is over.
    pub(crate) async fn ask(&self, text: &str, awaited: &BTreeSet<RegionId>) -> RegionAnswers {
        // Random, so that an answer to another leader's question fits none here.
        let id = uuid::Uuid::new_v4().as_u64_pair().1;
        let search = OpenSearch { text: text.to_owned(), answers: BTreeMap::new() };
        self.0.send_modify(|searches| drop(searches.insert(id, search)));
        let _guard = SearchGuard(self, id);
        let mut changes = self.0.subscribe();
        let is_complete =
            |search: &OpenSearch| awaited.iter().all(|region| search.answers.contains_key(region));
        let complete = changes.wait_for(|searches| searches.get(&id).is_none_or(is_complete));
        drop(timeout(ORDER_SEARCH_TIMEOUT, complete).await);
        self.0.borrow().get(&id).map(|search| search.answers.clone()).unwrap_or_default()
    }

    /// The questions that a region has not answered. Waits at most `wait` for one.
    pub(crate) async fn wait_for_questions(
        &self,
        region: &RegionId,
        wait: Duration,
    ) -> Vec<OrderQuestion> {
        let open = |searches: &BTreeMap<u64, OpenSearch>| -> Vec<OrderQuestion> {
            let open = searches.iter().filter(|(_, search)| !search.answers.contains_key(region));
            open.map(|(id, search)| OrderQuestion { id: *id, text: search.text.clone() }).collect()
        };
        let mut changes = self.0.subscribe();
        drop(timeout(wait, changes.wait_for(|searches| !open(searches).is_empty())).await);
        open(&self.0.borrow())
    }

    /// Stores a region's answers. Those to questions that are no longer open are dropped.
    pub(crate) fn note_answers(&self, region: RegionId, answers: Vec<OrderAnswer>) {
        for OrderAnswer { id, mut orders } in answers {
            orders.truncate(FOUND_ORDERS_MAX);
            self.0.send_modify(|searches| {
                if let Some(search) = searches.get_mut(&id) {
                    search.answers.insert(region, orders);
                }
            });
        }
    }
}
