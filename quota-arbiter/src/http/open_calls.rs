//! The [calls](arbiter_api::calls) that pages wait for.
//!
//! Invariant: at most one node gets a call, and only while its page waits. So a region that returns
//! never runs a call of which the operator has read that nothing was done.

use std::{
    collections::{BTreeMap, BTreeSet},
    time::Duration,
};

use arbiter_api::calls::RelayedCall;
use arbiter_common::backend::{CallAnswer, CallFailure};
use bytes::Bytes;
use parking_lot::Mutex;
use region_api::RegionName;
use tokio::{
    sync::{Semaphore, oneshot, watch},
    time::{Instant, timeout_at},
};

use crate::limits::{CALL_TAKEN_TIMEOUT, OPEN_CALLS_MAX};

/// The open calls by their ids.
pub(crate) struct OpenCalls {
    open: watch::Sender<BTreeMap<u64, OpenCall>>,
    places: Semaphore,
    /// Regions that have missed a call and have not asked since. Their calls fail at once, so that
    /// a long outage neither slows every page nor fills the places.
    silent: Mutex<BTreeSet<RegionName>>,
}

struct OpenCall {
    region: RegionName,
    /// `None` once a node has it.
    call: Option<RelayedCall>,
    upload: Bytes,
    answer: oneshot::Sender<CallAnswer>,
}

/// Removes a call when its request ends, also if the operator disconnects.
struct CallGuard<'a>(&'a OpenCalls, u64);

impl Drop for CallGuard<'_> {
    fn drop(&mut self) {
        self.0.remove_if(self.1, |_| true);
    }
}

impl Default for OpenCalls {
    fn default() -> Self {
        let places = Semaphore::new(OPEN_CALLS_MAX);
        Self { open: watch::Sender::default(), places, silent: Mutex::default() }
    }
}

impl OpenCalls {
    /// Offers a call to the nodes of a region, and waits at most `patience` for the answer.
    pub(crate) async fn send(
        &self,
        region: &RegionName,
        call: RelayedCall,
        upload: Bytes,
        patience: Duration,
    ) -> Result<CallAnswer, CallFailure> {
        if self.silent.lock().contains(region) {
            return Err(CallFailure::NotTaken);
        }
        let (id, begun) = (call.id, Instant::now());
        let taken_by = begun + CALL_TAKEN_TIMEOUT.min(patience);
        let Ok(Ok(_place)) = timeout_at(taken_by, self.places.acquire()).await else {
            return Err(CallFailure::Busy);
        };
        let (answer, mut answered) = oneshot::channel();
        let call = OpenCall { region: region.clone(), call: Some(call), upload, answer };
        self.open.send_modify(|open| drop(open.insert(id, call)));
        let _guard = CallGuard(self, id);

        if let Ok(answer) = timeout_at(taken_by, &mut answered).await {
            return answer.map_err(|_| CallFailure::Unanswered);
        }
        if self.remove_if(id, |open| open.call.is_some()).is_some() {
            self.silent.lock().insert(region.clone());
            // Wakes a node that has just begun to wait.
            self.open.send_modify(|_| {});
            return Err(CallFailure::NotTaken);
        }
        let answer = timeout_at(begun + patience, answered).await;
        answer.ok().and_then(Result::ok).ok_or(CallFailure::Unanswered)
    }

    /// Waits until a region has calls that none of its nodes has taken, and takes them.
    pub(crate) async fn take(&self, region: &RegionName) -> Vec<RelayedCall> {
        let (mut changes, mut taken) = (self.open.subscribe(), Vec::new());
        loop {
            self.silent.lock().remove(region);
            self.open.send_if_modified(|open| {
                let of_region = open.values_mut().filter(|it| it.region == *region);
                taken.extend(of_region.filter_map(|it| it.call.take()));
                false
            });
            if !taken.is_empty() || changes.changed().await.is_err() {
                return taken;
            }
        }
    }

    /// The file of a call. `None` if this region has no such call.
    pub(crate) fn upload(&self, region: &RegionName, id: u64) -> Option<Bytes> {
        self.open.borrow().get(&id).filter(|it| it.region == *region).map(|it| it.upload.clone())
    }

    /// Passes an answer on. Drops it if this region has no such call.
    pub(crate) fn note_answer(&self, region: &RegionName, id: u64, answer: CallAnswer) {
        if let Some(open) = self.remove_if(id, |open| open.region == *region) {
            drop(open.answer.send(answer));
        }
    }

    fn remove_if(&self, id: u64, condition: impl FnOnce(&OpenCall) -> bool) -> Option<OpenCall> {
        let mut removed = None;
        self.open.send_if_modified(|open| {
            if open.get(&id).is_some_and(condition) {
                removed = open.remove(&id);
            }
            false
        });
        removed
    }
}

#[cfg(test)]
mod tests {
    use futures::{FutureExt as _, poll};

    use super::*;

    const LONG: Duration = Duration::from_mins(1);
    const SHORT: Duration = Duration::from_millis(1);

    fn region(name: &str) -> RegionName {
        name.parse().unwrap()
    }

    async fn send(calls: &OpenCalls, id: u64, most: Duration) -> Result<CallAnswer, CallFailure> {
        let (method, path, token) = ("POST".into(), "/v1/pictures".into(), "token".into());
        let call = RelayedCall { id, method, path, token, member: None, json: None };
        calls.send(&region("east"), call, Bytes::from("file"), most).await
    }

    fn count_taken(calls: &OpenCalls, name: &str) -> usize {
        calls.take(&region(name)).now_or_never().map_or(0, |taken| taken.len())
    }

    #[tokio::test]
    async fn only_one_node_of_its_region_gets_and_answers_a_call() {
        let calls = OpenCalls::default();
        let mut sent = Box::pin(send(&calls, 7, LONG));
        assert!(poll!(&mut sent).is_pending());
        assert_eq!(["west", "east", "east"].map(|name| count_taken(&calls, name)), [0, 1, 0]);
        assert_eq!(calls.upload(&region("west"), 7), None);
        assert_eq!(calls.upload(&region("east"), 7), Some(Bytes::from("file")));

        let answer = |status| CallAnswer { status, body: Bytes::new() };
        calls.note_answer(&region("west"), 7, answer(500));
        calls.note_answer(&region("east"), 7, answer(200));
        assert_eq!(sent.await, Ok(answer(200)));
    }

    #[tokio::test]
    async fn no_node_gets_a_call_that_has_failed_or_was_abandoned() {
        let calls = OpenCalls::default();
        assert_eq!(send(&calls, 1, SHORT).await, Err(CallFailure::NotTaken));
        assert_eq!(send(&calls, 2, LONG).now_or_never(), Some(Err(CallFailure::NotTaken)));
        assert_eq!(count_taken(&calls, "east"), 0);

        // The region has asked again, so a call waits for it.
        assert!(send(&calls, 3, LONG).now_or_never().is_none());
        assert_eq!(count_taken(&calls, "east"), 0);
    }

    #[tokio::test]
    async fn the_outcome_of_a_call_that_a_silent_node_has_taken_is_unknown() {
        let calls = OpenCalls::default();
        let mut sent = Box::pin(send(&calls, 1, SHORT));
        assert!(poll!(&mut sent).is_pending());
        assert_eq!(count_taken(&calls, "east"), 1);
        assert_eq!(sent.await, Err(CallFailure::Unanswered));
    }

    #[tokio::test]
    async fn a_call_above_the_limit_is_refused() {
        let calls = OpenCalls { places: Semaphore::new(1), ..OpenCalls::default() };
        let mut first = Box::pin(send(&calls, 1, LONG));
        assert!(poll!(&mut first).is_pending());
        assert_eq!(send(&calls, 2, SHORT).await, Err(CallFailure::Busy));
    }
}
