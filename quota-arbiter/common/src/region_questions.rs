//! Open questions to all regions, such as searches for an order, and the regions' answers.

use std::{
    collections::{BTreeMap, BTreeSet},
    time::Duration,
};

use quota_protocol::RegionId;
use tokio::{sync::watch, time::timeout};

/// Questions whose operators wait, by their ids.
pub struct RegionQuestions<Question, Answer>(
    watch::Sender<BTreeMap<u64, OpenQuestion<Question, Answer>>>,
);

struct OpenQuestion<Question, Answer> {
    question: Question,
    answers: BTreeMap<RegionId, Answer>,
}

/// Removes a question when its request ends, also if the operator disconnects.
struct QuestionGuard<'a, Question, Answer>(&'a RegionQuestions<Question, Answer>, u64);

impl<Question, Answer> Drop for QuestionGuard<'_, Question, Answer> {
    fn drop(&mut self) {
        self.0.0.send_modify(|open| drop(open.remove(&self.1)));
    }
}

impl<Question, Answer> Default for RegionQuestions<Question, Answer> {
    fn default() -> Self {
        Self(watch::Sender::default())
    }
}

impl<Question: Clone, Answer: Clone> RegionQuestions<Question, Answer> {
    /// Asks all regions, and waits until the `awaited` ones have answered or the time is over.
    pub async fn ask(
        &self,
        question: Question,
        awaited: &BTreeSet<RegionId>,
        wait: Duration,
    ) -> BTreeMap<RegionId, Answer> {
        // Random, so that an answer to another leader's question fits none here.
        let id = uuid::Uuid::new_v4().as_u64_pair().1;
        let asked = OpenQuestion { question, answers: BTreeMap::new() };
        self.0.send_modify(|open| drop(open.insert(id, asked)));
        let _guard = QuestionGuard(self, id);
        let mut changes = self.0.subscribe();
        let is_complete = |asked: &OpenQuestion<Question, Answer>| {
            awaited.iter().all(|region| asked.answers.contains_key(region))
        };
        let complete = changes.wait_for(|open| open.get(&id).is_none_or(is_complete));
        drop(timeout(wait, complete).await);
        self.0.borrow().get(&id).map(|asked| asked.answers.clone()).unwrap_or_default()
    }

    /// Waits until there is a question that a region has not answered.
    pub async fn wait_for_question(&self, region: RegionId) {
        let is_new = |asked: &OpenQuestion<Question, Answer>| !asked.answers.contains_key(&region);
        drop(self.0.subscribe().wait_for(|open| open.values().any(is_new)).await);
    }

    /// The questions that a region has not answered, with their ids.
    pub fn open_for(&self, region: RegionId) -> Vec<(u64, Question)> {
        let open = self.0.borrow();
        let new = open.iter().filter(|(_, asked)| !asked.answers.contains_key(&region));
        new.map(|(id, asked)| (*id, asked.question.clone())).collect()
    }

    /// Stores a region's answer. Drops it if its question is no longer open.
    pub fn note_answer(&self, region: RegionId, id: u64, answer: Answer) {
        self.0.send_modify(|open| {
            if let Some(asked) = open.get_mut(&id) {
                asked.answers.insert(region, answer);
            }
        });
    }
}
