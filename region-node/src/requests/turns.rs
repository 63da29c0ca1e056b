//! The order of requests while the processors are the limit: payments, then joins, then polls.
//! TLS handshakes get a fixed share of the turns.
//!
//! Tokio has no priorities, so a payment would wait for the whole run queue at each `await`. When
//! that queue is long, joins and polls wait here instead, and a task returns a few of them at a
//! time. A turn ends when its request resumes, so a slow database never occupies one.
//!
//! The signals are the numbers of runnable tasks and of unanswered payments. They need no timer,
//! and a node that has few requests on a busy machine never makes them wait. Once payments have
//! piled up, slow rounds get fewer turns.
//!
//! Concurrency: one mutex, used only while requests take turns. `is_granting` and
//! `may_be_overloaded` change only while it is locked.

use parking_lot::Mutex;
use sale::overload::{OverloadHistory, OverloadLevel};
use std::collections::VecDeque;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, OnceLock};
use std::time::{Duration, Instant};
use tokio::runtime::{Handle, RuntimeMetrics};
use tokio::sync::oneshot;

use super::admission::RequestKind;
use crate::limits;

/// Makes joins and polls wait while the runtime is behind.
pub(super) struct RequestTurns {
    runtime: OnceLock<RuntimeMetrics>,
    created_at: Instant,
    /// Whether the task that grants turns runs. It does as long as a request waits.
    is_granting: AtomicBool,
    /// Payments have piled up since granting last ended.
    is_paced: AtomicBool,
    /// False only if the level is normal, which saves the lock and the clock.
    may_be_overloaded: AtomicBool,
    waiting: Mutex<WaitingRequests>,
}

impl RequestTurns {
    pub(super) fn new() -> Self {
        Self {
            runtime: OnceLock::new(),
            created_at: Instant::now(),
            is_granting: AtomicBool::new(false),
            is_paced: AtomicBool::new(false),
            may_be_overloaded: AtomicBool::new(false),
            waiting: Mutex::default(),
        }
    }

    /// Whether a new request needs a turn. It does while others wait, so that it overtakes none.
    /// `payments`: requests of that kind in progress.
    pub(super) fn must_wait(&self, kind: RequestKind, payments: usize) -> bool {
        if !matches!(kind, RequestKind::BeforeJoin | RequestKind::Join | RequestKind::Poll) {
            return false;
        }
        if payments > self.runtime().num_workers() * limits::PAYMENTS_PER_WORKER_MAX {
            self.is_paced.store(true, Ordering::Relaxed);
            return true;
        }
        self.is_granting.load(Ordering::Relaxed)
            || self.runtime().global_queue_depth() > limits::RUNNABLE_TASKS_MAX
    }

    /// Waits for a turn. Cancel-safe.
    pub(super) async fn wait(self: &Arc<Self>, kind: RequestKind) {
        self.wait_in(|waiting, now_ms, sender| waiting.push(kind, now_ms, sender)).await;
    }

    /// Like [`Self::wait`], for a TLS handshake.
    pub(super) async fn wait_for_handshake(self: &Arc<Self>) {
        self.wait_in(WaitingRequests::push_handshake).await;
    }

    async fn wait_in(
        self: &Arc<Self>,
        push: impl FnOnce(&mut WaitingRequests, u64, oneshot::Sender<GrantedTurn>),
    ) {
        let (sender, turn) = oneshot::channel();
        let now_ms = self.now_ms();
        let was_granting = {
            let mut waiting = self.waiting.lock();
            push(&mut waiting, now_ms, sender);
            self.is_granting.swap(true, Ordering::Relaxed)
        };
        if !was_granting {
            tokio::spawn(self.clone().grant_turns());
        }
        drop(turn.await);
    }

    /// The level that follows from the recent waits.
    pub(super) fn level(&self) -> OverloadLevel {
        if !self.may_be_overloaded.load(Ordering::Relaxed) {
            return OverloadLevel::Normal;
        }
        let waiting = self.waiting.lock();
        let level = waiting.history.level(self.now_ms());
        self.may_be_overloaded.store(level != OverloadLevel::Normal, Ordering::Relaxed);
        level
    }

    /// Runs until no request waits, also during a shutdown.
    async fn grant_turns(self: Arc<Self>) {
        let (runtime, turn) = (self.runtime(), GrantedTurn::default());
        let (workers, mut paced) = (runtime.num_workers(), runtime.num_workers());
        loop {
            let begun = Instant::now();
            // Resumes after tokio's next check for I/O, which an idle worker makes at once.
            tokio::task::yield_now().await;

            let unused = Arc::strong_count(&turn) - 1;
            let mut count = count_turns(workers, runtime.global_queue_depth(), unused);
            if self.is_paced.load(Ordering::Relaxed) {
                paced = pace_turns(workers, paced, begun.elapsed());
                count = count.min(paced);
            }
            let requests = self.take_next(count);
            if requests.is_empty() {
                return;
            }
            ::metrics::counter!("boxoffice_http_turns_total").increment(requests.len() as u64);
            for request in requests {
                // Fails if the client has just left, which ends the turn.
                drop(request.sender.send(turn.clone()));
            }
        }
    }

    /// Removes up to `count` requests and records their waits. If there is none, granting ends.
    fn take_next(&self, count: usize) -> Vec<WaitingRequest> {
        let mut waiting = self.waiting.lock();
        let requests: Vec<_> = std::iter::from_fn(|| waiting.pop())
            .filter(|request| !request.sender.is_closed())
            .take(count)
            .collect();

        if let Some(since_ms) = requests.iter().map(|request| request.since_ms).min() {
            let now_ms = self.now_ms();
            waiting.history.record(now_ms, now_ms.saturating_sub(since_ms));
            self.may_be_overloaded.store(true, Ordering::Relaxed);
        } else {
            self.is_granting.store(false, Ordering::Relaxed);
            self.is_paced.store(false, Ordering::Relaxed);
        }
        requests
    }

    fn runtime(&self) -> &RuntimeMetrics {
        self.runtime.get_or_init(|| Handle::current().metrics())
    }

    fn now_ms(&self) -> u64 {
        self.created_at.elapsed().as_millis() as u64
    }
}

/// Turns to grant in one round, while `unused` earlier ones are still in the run queue. At least 1.
///
/// Tasks in tokio's shared queue (`runnable`) reduce the number: new connections begin there, and
/// a worker rarely takes them while it has tasks of its own.
fn count_turns(workers: usize, runnable: usize, unused: usize) -> usize {
    let most = workers * limits::TURNS_PER_WORKER_MAX;
    let least = workers * limits::TURNS_PER_WORKER_MIN;
    most.saturating_sub(runnable).max(least).saturating_sub(unused).max(1)
}

/// Most turns of the next round, after one with at most `last` has taken this time.
fn pace_turns(workers: usize, last: usize, round: Duration) -> usize {
    let next = if round > limits::TURN_ROUND_MAX { last / 2 } else { last + workers };
    next.clamp(workers, workers * limits::TURNS_PER_WORKER_MAX)
}

/// Its reference count shows how many requests have got a turn and have not resumed yet.
type GrantedTurn = Arc<()>;

struct WaitingRequest {
    /// Position in the order of arrival, among all that wait.
    number: u64,
    since_ms: u64,
    sender: oneshot::Sender<GrantedTurn>,
}

#[derive(Default)]
struct WaitingRequests {
    joins: VecDeque<WaitingRequest>,
    polls: VecDeque<WaitingRequest>,
    handshakes: VecDeque<WaitingRequest>,
    arrived: u64,
    requests_since_handshake: u64,
    joins_since_poll: u64,
    history: OverloadHistory,
}

impl WaitingRequests {
    fn push(&mut self, kind: RequestKind, since_ms: u64, sender: oneshot::Sender<GrantedTurn>) {
        let requests = if kind == RequestKind::Poll { &mut self.polls } else { &mut self.joins };
        requests.push_back(WaitingRequest { number: self.arrived, since_ms, sender });
        self.arrived += 1;
    }

    fn push_handshake(&mut self, since_ms: u64, sender: oneshot::Sender<GrantedTurn>) {
        self.handshakes.push_back(WaitingRequest { number: self.arrived, since_ms, sender });
        self.arrived += 1;
    }

    /// The next request or handshake.
    fn pop(&mut self) -> Option<WaitingRequest> {
        // Handshakes that have timed out must not use up the share of the others.
        while self.handshakes.front().is_some_and(|it| it.sender.is_closed()) {
            self.handshakes.pop_front();
        }
        let is_due = self.requests_since_handshake >= limits::REQUEST_TURNS_PER_HANDSHAKE;
        if (!is_due || self.handshakes.is_empty())
            && let Some(request) = self.pop_request()
        {
            self.requests_since_handshake += 1;
            return Some(request);
        }
        self.requests_since_handshake = 0;
        self.handshakes.pop_front()
    }

    /// The next request. A poll never overtakes a join, and joins leave a share to earlier polls.
    fn pop_request(&mut self) -> Option<WaitingRequest> {
        let Some(join) = self.joins.front() else { return self.polls.pop_front() };
        let has_earlier_poll = self.polls.front().is_some_and(|poll| poll.number < join.number);
        if has_earlier_poll && self.joins_since_poll >= limits::JOIN_TURNS_PER_POLL {
            self.joins_since_poll = 0;
            return self.polls.pop_front();
        }
        self.joins_since_poll += 1;
        self.joins.pop_front()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use futures::FutureExt;

    #[test]
    fn joins_go_first_and_leave_every_fourth_turn_to_earlier_polls() {
        // Letters are joins, digits are polls.
        for (arrivals, expected) in [
            ("123", "123"),
            ("1a2b", "ab12"),
            ("1234abcdefg", "abc1def2g34"),
            ("abcde12fghi", "abcde1fgh2i"),
        ] {
            let mut waiting = WaitingRequests::default();
            for name in arrivals.chars() {
                let kind = if name.is_numeric() { RequestKind::Poll } else { RequestKind::Join };
                waiting.push(kind, 0, oneshot::channel().0);
            }
            let order: String = std::iter::from_fn(|| waiting.pop())
                .map(|request| char::from(arrivals.as_bytes()[request.number as usize]))
                .collect();
            assert_eq!(order, expected);
        }
    }

    #[test]
    fn requests_overtake_handshakes_and_leave_them_every_seventh_turn() {
        let (mut waiting, mut turns) = (WaitingRequests::default(), Vec::new());
        waiting.push_handshake(0, oneshot::channel().0);
        for number in 1..=10 {
            let (sender, turn) = oneshot::channel();
            turns.push(turn);
            match number {
                1..=3 => waiting.push_handshake(0, sender),
                _ => waiting.push(RequestKind::Poll, 0, sender),
            }
        }
        let order: Vec<_> = std::iter::from_fn(|| waiting.pop()).map(|it| it.number).collect();
        assert_eq!(order, [4, 5, 6, 7, 8, 9, 1, 10, 2, 3]);
    }

    #[test]
    fn turns_refill_a_short_run_queue_and_never_stop() {
        for (workers, runnable, unused, turns) in
            [(1, 0, 0, 32), (8, 0, 0, 256), (2, 10, 20, 34), (2, 5_000, 0, 16), (2, 0, 100, 1)]
        {
            assert_eq!(count_turns(workers, runnable, unused), turns);
        }
    }

    #[test]
    fn slow_rounds_halve_the_turns_and_quick_ones_restore_them() {
        let (quick, slow) = (limits::TURN_ROUND_MAX, limits::TURN_ROUND_MAX * 2);
        for (last, round, next) in [(64, slow, 32), (2, slow, 2), (2, quick, 4), (64, quick, 64)] {
            assert_eq!(pace_turns(2, last, round), next);
        }
    }

    #[tokio::test]
    async fn waiting_ends_and_begins_again_after_a_client_has_left() {
        let turns = Arc::new(RequestTurns::new());
        assert!(turns.wait(RequestKind::Join).now_or_never().is_none());
        assert!(turns.must_wait(RequestKind::Poll, 0));
        while turns.must_wait(RequestKind::Poll, 0) {
            tokio::task::yield_now().await;
        }
        turns.wait(RequestKind::Poll).await;
    }

    #[test]
    fn a_long_wait_raises_the_level_which_falls_without_further_requests() {
        let mut turns = RequestTurns::new();
        let (sender, _turn) = oneshot::channel();
        turns.waiting.lock().push(RequestKind::Poll, 0, sender);
        turns.created_at -= Duration::from_secs(1);
        assert_eq!(turns.take_next(1).len(), 1);
        assert_ne!(turns.level(), OverloadLevel::Normal);

        turns.created_at -= Duration::from_secs(20);
        assert_eq!(turns.level(), OverloadLevel::Normal);
    }
}
