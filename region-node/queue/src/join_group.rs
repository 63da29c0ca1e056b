//! Joins of one queue shard that are sent to Redis together: a *group*.
//!
//! A request adds its item to the shard's open group and waits in a [`PendingJoin`]. The committer
//! of the server that holds the shard takes the groups, sends them and completes each exactly once.
//! An item stays in its group when its client disconnects. A group that is dropped without an
//! answer fails with [`JoinError::Unknown`], so that no request waits for ever.

use crate::limits::GROUP_ITEMS_MAX;
use crate::mark_timer::MarkTimer;
use crate::redis_names::ShardKeys;
use crate::types::{AcceptedJoin, AssignedSequence, JoinError, JoinOutcome, QueueItem};
use crate::wire_format::{self, JoinException, NoNewEntry};
use foldhash::HashSet;
use parking_lot::Mutex;
use region_api::Entry;
use std::collections::VecDeque;
use std::pin::Pin;
use std::sync::atomic::{AtomicU64, AtomicUsize, Ordering};
use std::sync::{Arc, OnceLock};
use std::task::{Context, Poll, Waker};
use std::time::Duration;

/// Collects the joins of one queue shard.
#[derive(Debug)]
pub(crate) struct ShardIntake {
    pub(crate) shard: u16,
    pub(crate) keys: ShardKeys,
    /// Highest number known to be assigned: `generation << 40 | sequence`.
    assigned: AtomicU64,
    /// Shared by all shards of the concert.
    pub(crate) mark_timer: Arc<MarkTimer>,
    open_groups: Mutex<VecDeque<OpenGroup>>,
}

/// A group that still accepts items.
#[derive(Debug)]
struct OpenGroup {
    completion: Arc<GroupCompletion>,
    /// The argument of the function call; its head is written when the group is taken.
    payload: Vec<u8>,
    /// Users with an item in this group.
    users: HashSet<[u8; 16]>,
    items: u32,
}

/// Connects a group with the requests that wait for it.
#[derive(Debug, Default)]
struct GroupCompletion {
    result: OnceLock<GroupResult>,
    wakers: Mutex<Vec<Waker>>,
}

/// The result of a group.
#[derive(Debug)]
pub(crate) enum GroupResult {
    /// All items have new entries with consecutive sequence numbers, except for `exceptions`.
    Stored { generation: u16, arrival_ms: u64, first_seq: u64, exceptions: Vec<JoinException> },
    /// No item is known to be stored.
    Failed(JoinError),
}

/// Result of adding an item.
pub(crate) enum AddedJoin {
    /// The item is in a group, at `index`. `is_first`: the shard had no items before, so its
    /// server's committer must be notified.
    Added { pending: PendingJoin, index: u32, is_first: bool },
    /// Another join of the same user is in progress. Try again when it is complete.
    UserIsJoining(PendingJoin),
}

impl ShardIntake {
    pub(crate) fn new(concert_id: i32, shard: u16, mark_timer: Arc<MarkTimer>) -> Self {
        let keys = ShardKeys::new(concert_id, shard);
        Self { shard, keys, assigned: AtomicU64::new(0), mark_timer, open_groups: Mutex::default() }
    }

    /// Notes that a sequence number was assigned. Redis refuses joins if it does not know the
    /// number, because then it has lost entries.
    pub(crate) fn note_assigned(&self, generation: u16, sequence: u64) {
        self.assigned.fetch_max(u64::from(generation) << 40 | sequence, Ordering::Relaxed);
    }

    /// The highest number known to be assigned.
    pub(crate) fn assigned(&self) -> AssignedSequence {
        let assigned = self.assigned.load(Ordering::Relaxed);
        AssignedSequence {
            shard: self.shard,
            generation: (assigned >> 40) as u16,
            sequence: assigned & Entry::SEQUENCE_MAX,
        }
    }

    /// Adds an item to the last open group. `waker` belongs to the task that will wait for it.
    pub(crate) fn add(&self, item: &QueueItem, waker: &Waker) -> AddedJoin {
        let mut groups = self.open_groups.lock();
        if let Some(group) = groups.iter().rev().find(|group| group.users.contains(&item.user.0)) {
            return AddedJoin::UserIsJoining(PendingJoin::new(&group.completion, waker));
        }
        let is_first = groups.is_empty();
        let mut group = match groups.pop_back() {
            Some(group) if (group.items as usize) < GROUP_ITEMS_MAX => group,
            full => {
                groups.extend(full);
                OpenGroup::new()
            }
        };
        let index = group.items;
        group.items += 1;
        group.users.insert(item.user.0);
        wire_format::write_item(&mut group.payload, item);
        let pending = PendingJoin::new(&group.completion, waker);
        groups.push_back(group);
        AddedJoin::Added { pending, index, is_first }
    }

    /// Takes the oldest group, and says whether there are more.
    pub(crate) fn take(
        self: &Arc<Self>,
        in_flight: &Arc<AtomicUsize>,
    ) -> Option<(JoinGroup, bool)> {
        let mut groups = self.open_groups.lock();
        let mut group = groups.pop_front()?;
        let AssignedSequence { generation, sequence, .. } = self.assigned();
        let head = wire_format::group_head(generation, sequence, group.items as u16);
        group.payload[..head.len()].copy_from_slice(&head);
        let taken = JoinGroup {
            intake: self.clone(),
            payload: group.payload,
            items: group.items,
            completion: group.completion,
            in_flight: in_flight.clone(),
        };
        Some((taken, !groups.is_empty()))
    }

    /// Number of items that wait to be taken.
    pub(crate) fn waiting_items(&self) -> usize {
        self.open_groups.lock().iter().map(|group| group.items as usize).sum()
    }
}

impl OpenGroup {
    fn new() -> Self {
        let mut payload = Vec::with_capacity(2048);
        payload.resize(wire_format::GROUP_HEAD_BYTES, 0);
        Self { completion: Arc::default(), payload, users: HashSet::default(), items: 0 }
    }
}

/// A group that was taken to be sent.
pub(crate) struct JoinGroup {
    pub(crate) intake: Arc<ShardIntake>,
    pub(crate) payload: Vec<u8>,
    pub(crate) items: u32,
    completion: Arc<GroupCompletion>,
    /// Counts the joins of this node that wait for Redis.
    in_flight: Arc<AtomicUsize>,
}

impl JoinGroup {
    /// Wakes all requests of the group. Only the first call has an effect.
    pub(crate) fn complete(&self, result: GroupResult) {
        if let GroupResult::Stored { generation, first_seq, exceptions, .. } = &result {
            let stored = u64::from(self.items) - exceptions.len() as u64;
            self.intake.note_assigned(*generation, first_seq + stored - 1);
        }
        if self.completion.result.set(result).is_ok() {
            self.in_flight.fetch_sub(self.items as usize, Ordering::Relaxed);
            let wakers = std::mem::take(&mut *self.completion.wakers.lock());
            wakers.into_iter().for_each(Waker::wake);
        }
    }

    pub(crate) fn fail(&self, error: JoinError) {
        self.complete(GroupResult::Failed(error));
    }
}

impl Drop for JoinGroup {
    fn drop(&mut self) {
        if self.completion.result.get().is_none() {
            self.fail(JoinError::Unknown("the request was dropped on its way".to_owned()));
        }
    }
}

/// A request that waits for its group: a future that is ready when the group is complete.
pub(crate) struct PendingJoin {
    completion: Arc<GroupCompletion>,
    /// Index of this request's waker.
    waker: usize,
}

impl Future for PendingJoin {
    type Output = ();

    fn poll(self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<()> {
        if self.completion.result.get().is_some() {
            return Poll::Ready(());
        }
        let mut wakers = self.completion.wakers.lock();
        // `complete` sets the result before it takes the wakers. Without this second check a result
        // that was set in between would never wake this task.
        if self.completion.result.get().is_some() {
            return Poll::Ready(());
        }
        if let Some(waker) = wakers.get_mut(self.waker) {
            waker.clone_from(cx.waker());
        }
        Poll::Pending
    }
}

impl PendingJoin {
    fn new(completion: &Arc<GroupCompletion>, waker: &Waker) -> Self {
        let mut wakers = completion.wakers.lock();
        wakers.push(waker.clone());
        Self { completion: completion.clone(), waker: wakers.len() - 1 }
    }

    /// The result of the item at `index`. Must be called after the future was ready.
    pub(crate) fn result(
        &self,
        index: u32,
        shard: u16,
        item: QueueItem,
    ) -> Result<AcceptedJoin, JoinError> {
        let (generation, arrival_ms, first_seq, exceptions) = match self.completion.result.get() {
            Some(GroupResult::Stored { generation, arrival_ms, first_seq, exceptions }) => {
                (*generation, *arrival_ms, *first_seq, exceptions)
            }
            Some(GroupResult::Failed(error)) => return Err(error.clone()),
            None => return Err(JoinError::Unknown("the group is not complete".to_owned())),
        };
        match exceptions.binary_search_by_key(&index, |exception| exception.index) {
            Err(exceptions_before) => {
                let sequence = first_seq + u64::from(index) - exceptions_before as u64;
                let entry = Entry::new(shard, generation, sequence).ok_or_else(|| {
                    JoinError::Unknown(format!("sequence number {sequence} is out of range"))
                })?;
                Ok(AcceptedJoin { entry, arrival_ms, item, outcome: JoinOutcome::Fresh })
            }
            Ok(position) => match &exceptions[position].reason {
                NoNewEntry::Repeat(stored) => {
                    Ok(stored.answer(shard, &item, JoinOutcome::Repeat)?)
                }
                NoNewEntry::Final(stored) => Ok(stored.answer(shard, &item, JoinOutcome::Final)?),
                NoNewEntry::Conflict => Err(JoinError::Conflict),
                NoNewEntry::CoolDown { wait_ms } => {
                    Err(JoinError::CoolDown(Duration::from_millis(*wait_ms)))
                }
            },
        }
    }
}
