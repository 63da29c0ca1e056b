//! The pages of exports that downloads wait for, and the nodes' answers.
//!
//! Unlike a search for an order, a question goes to only one node of its region, so that the
//! database reads each page once. A page stays here only until its download takes it.

use std::{collections::BTreeMap, sync::Arc};

use arbiter_api::export::{ExportAnswer, ExportQuestion};
use quota_protocol::RegionId;
use region_api::{
    ConcertName,
    export::{ExportPage, ExportQuery},
};
use tokio::{
    sync::{OwnedSemaphorePermit, Semaphore, oneshot, watch},
    time::timeout,
};

use crate::limits::{EXPORT_PAGE_ATTEMPTS, EXPORT_PAGE_TIMEOUT, EXPORTS_AT_ONCE_MAX};

/// The open questions by their ids, and the permits for downloads.
pub struct ExportPages {
    open: watch::Sender<BTreeMap<u64, AwaitedPage>>,
    downloads: Arc<Semaphore>,
}

struct AwaitedPage {
    region: RegionId,
    /// `None` once a node has it.
    question: Option<ExportQuestion>,
    answer: oneshot::Sender<Result<ExportPage, String>>,
}

/// Removes a question when its request ends, also if the operator disconnects.
struct QuestionGuard<'a>(&'a ExportPages, u64);

impl Drop for QuestionGuard<'_> {
    fn drop(&mut self) {
        self.0.open.send_modify(|open| drop(open.remove(&self.1)));
    }
}

impl Default for ExportPages {
    fn default() -> Self {
        let downloads = Arc::new(Semaphore::new(EXPORTS_AT_ONCE_MAX));
        Self { open: watch::Sender::default(), downloads }
    }
}

impl ExportPages {
    /// The permit to keep one file in memory. `None` while too many others are there.
    pub(crate) fn begin_download(&self) -> Option<OwnedSemaphorePermit> {
        self.downloads.clone().try_acquire_owned().ok()
    }

    /// Asks a region for a page. Repeats the question, because the node that took it may have died.
    pub(crate) async fn ask(
        &self,
        region: RegionId,
        operator: &str,
        concert: &ConcertName,
        query: &ExportQuery,
    ) -> Result<ExportPage, String> {
        for _ in 0..EXPORT_PAGE_ATTEMPTS {
            // Random, so that an answer to another leader's question fits none here.
            let id = uuid::Uuid::new_v4().as_u64_pair().1;
            let (operator, concert, query) = (operator.to_owned(), concert.clone(), query.clone());
            let question = Some(ExportQuestion { id, operator, concert, query });
            let (answer, answered) = oneshot::channel();
            let awaited = AwaitedPage { region, question, answer };
            self.open.send_modify(|open| drop(open.insert(id, awaited)));

            let _guard = QuestionGuard(self, id);
            if let Ok(Ok(page)) = timeout(EXPORT_PAGE_TIMEOUT, answered).await {
                return page;
            }
        }
        Err("no node answers".to_owned())
    }

    /// Waits until a region has a question that none of its nodes has taken.
    pub async fn wait_for_question(&self, region: RegionId) {
        let is_new = |page: &AwaitedPage| page.region == region && page.question.is_some();
        drop(self.open.subscribe().wait_for(|open| open.values().any(is_new)).await);
    }

    /// Takes one such question for a node.
    pub fn take_question(&self, region: RegionId) -> Option<ExportQuestion> {
        let mut taken = None;
        self.open.send_if_modified(|open| {
            let mut of_region = open.values_mut().filter(|page| page.region == region);
            taken = of_region.find_map(|page| page.question.take());
            false
        });
        taken
    }

    /// Passes a region's answer on. Drops it if this region has no such question.
    pub fn note_answer(&self, region: RegionId, ExportAnswer { id, page }: ExportAnswer) {
        self.open.send_if_modified(|open| {
            if open.get(&id).is_some_and(|awaited| awaited.region == region)
                && let Some(awaited) = open.remove(&id)
            {
                drop(awaited.answer.send(page));
            }
            false
        });
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    async fn ask(pages: &ExportPages, region: RegionId) -> String {
        let (concert, query) = ("demo".parse().unwrap(), ExportQuery::default());
        pages.ask(region, "ann", &concert, &query).await.unwrap_err()
    }

    #[tokio::test]
    async fn a_question_goes_to_one_node_of_its_region_and_to_another_if_that_is_silent() {
        let pages = ExportPages::default();
        let [east, west]: [RegionId; 2] = ["east", "west"].map(|name| name.parse().unwrap());
        let answer = |id, text: &str| ExportAnswer { id, page: Err(text.to_owned()) };
        let nodes = async {
            pages.wait_for_question(east).await;
            assert_eq!(pages.take_question(west), None);
            let first = pages.take_question(east).unwrap();
            assert_eq!(pages.take_question(east), None);

            // Ends the first attempt, as its time limit does.
            pages.open.send_modify(BTreeMap::clear);
            pages.wait_for_question(east).await;
            let second = pages.take_question(east).unwrap();
            pages.note_answer(east, answer(first.id, "too late"));
            pages.note_answer(west, answer(second.id, "not asked"));
            pages.note_answer(east, answer(second.id, "the answer"));
        };
        assert_eq!(tokio::join!(ask(&pages, east), nodes).0, "the answer");

        let mut abandoned = Box::pin(ask(&pages, west));
        assert!(futures::poll!(&mut abandoned).is_pending() && !pages.open.borrow().is_empty());
        drop(abandoned);
        assert!(pages.open.borrow().is_empty());
    }
}
