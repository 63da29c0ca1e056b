//! Sends joins to Redis in batches, one committer task per server.
//!
//! While Redis processes a batch, the next joins gather in their groups. A single join is sent at
//! once; those of a crowd wait for each other, see [`crate::batch_pace`]. Groups of a slot that has
//! moved to another server are sent by a task of their own, so that no other group waits for them.

use crate::batch_pace::BatchPace;
use crate::join_group::{GroupResult, JoinGroup};
use crate::limits::{BUSY_ITEMS, BUSY_PAUSE, GATHER_ITEMS, WAIT_MAX};
use crate::redis_names::JOIN;
use crate::redis_server::{RedisCallError, RedisServer};
use crate::slot_router::SlotRouter;
use crate::types::{JoinError, QueueConfig, QueueError};
use crate::wire_format::{GroupAnswer, read_group_answer};
use redis::{Cmd, Pipeline, Value};
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::time::{Duration, Instant, UNIX_EPOCH};

pub(crate) struct Committer {
    pub(crate) config: QueueConfig,
    pub(crate) router: Arc<SlotRouter>,
    /// Joins of this node that wait for Redis.
    pub(crate) in_flight: Arc<AtomicUsize>,
}

impl Committer {
    /// The committer task of `server`. Ends when the server leaves the cluster or the queue is
    /// dropped.
    pub(crate) async fn run(self: Arc<Self>, server: Arc<RedisServer>) {
        let mut pace = BatchPace::new(self.config.batch_wait_max, Instant::now());
        loop {
            tokio::select! {
                () = server.stop.cancelled() => {
                    let error = "this server no longer holds any queue shard".to_owned();
                    fail_all(&self.take(&server, usize::MAX), &JoinError::Unavailable(error));
                    return;
                }
                () = server.committer_wakeup.notified() => {}
            }
            let mut is_busy = false;
            loop {
                if is_busy && server.waiting_items() < self.config.batch_items_max {
                    // A larger batch costs less per join than this pause.
                    tokio::time::sleep(self.config.batch_wait_max.min(BUSY_PAUSE)).await;
                } else {
                    // Lets requests that are ready to run add their joins first.
                    tokio::task::yield_now().await;
                }
                let groups = self.take(&server, self.config.batch_items_max);
                if groups.is_empty() {
                    break;
                }
                let items: usize = groups.iter().map(|group| group.items as usize).sum();
                is_busy = items >= BUSY_ITEMS;

                let wall_clock = UNIX_EPOCH.elapsed().unwrap_or(Duration::ZERO);
                let sent = Instant::now();
                let overlapping = items + self.commit(&server, groups).await;
                if !is_busy && let Some(deadline) = pace.deadline(sent, wall_clock, overlapping) {
                    self.gather(&server, &mut pace, deadline).await;
                }
            }
        }
    }

    /// Waits for the joins of the window that ends at `deadline`, and notes whether that helped.
    async fn gather(&self, server: &RedisServer, pace: &mut BatchPace, deadline: Instant) {
        let middle = deadline - self.config.batch_wait_max / 2;
        let Some(early) = self.count_joins_at(server, middle).await else { return };
        // After a slow answer or a late timer, too little of the window is left to judge it.
        let sees_second_half = Instant::now() < middle + self.config.batch_wait_max / 4;
        let Some(all) = self.count_joins_at(server, deadline).await else { return };
        if sees_second_half {
            pace.note_late_joins(all.saturating_sub(early), Instant::now());
        }
    }

    /// Returns how many joins wait at `time`, or `None` as soon as they are enough for a batch.
    async fn count_joins_at(&self, server: &RedisServer, time: Instant) -> Option<usize> {
        if time <= Instant::now() {
            return Some(server.waiting_items());
        }
        let config = &self.config;
        let enough = GATHER_ITEMS.min(config.batch_items_max);
        // Waiting must not make the node refuse joins as overloaded.
        let has_room = || self.in_flight.load(Ordering::Relaxed) < config.inflight_max / 4;
        let filled = async {
            while server.waiting_items() < enough && has_room() {
                server.committer_wakeup.notified().await;
            }
        };
        let is_filled = tokio::time::timeout_at(time.into(), filled).await.is_ok();
        (!is_filled).then(|| server.waiting_items())
    }

    /// Takes whole groups until they have `items_max` items or more.
    fn take(&self, server: &RedisServer, items_max: usize) -> Vec<JoinGroup> {
        let mut intakes = server.waiting_intakes.lock();
        let (mut groups, mut items) = (Vec::with_capacity(intakes.len()), 0);
        while items < items_max
            && let Some(intake) = intakes.pop_front()
        {
            if let Some((group, has_more)) = intake.take(&self.in_flight) {
                items += group.items as usize;
                groups.push(group);
                if has_more {
                    intakes.push_back(intake);
                }
            }
        }
        groups
    }

    /// Sends and completes the groups. Returns how many other joins waited when Redis answered.
    async fn commit(self: &Arc<Self>, server: &Arc<RedisServer>, groups: Vec<JoinGroup>) -> usize {
        // A call may only use keys of one slot. A server without cluster accepts all groups in one.
        let groups_per_call = if self.config.cluster { 1 } else { groups.len() };
        let mut pipeline = Pipeline::with_capacity(groups.len() / groups_per_call + 1);
        for groups in groups.chunks(groups_per_call) {
            pipeline.add_command(join_command(groups));
        }
        let replicas = server.required_replicas();
        add_wait(&mut pipeline, replicas);
        let mut answers = match server.send_joins(&pipeline).await {
            Ok(answers) => answers.into_iter(),
            Err(error) => {
                self.router.request_refresh();
                fail_all(&groups, &error.into());
                return 0;
            }
        };
        // Counted before any client has its answer and can send its next join.
        let waiting = server.waiting_items();
        let replicated = check_replicas(replicas, answers.as_slice().last());
        let mut groups = groups.into_iter();
        while groups.len() > 0 {
            let groups: Vec<JoinGroup> = groups.by_ref().take(groups_per_call).collect();
            match RedisCallError::check(answers.next().unwrap_or(Value::Nil)) {
                Ok(answer) => complete_all(&groups, answer, &replicated),
                Err(
                    RedisCallError::Moved(_)
                    | RedisCallError::Ask(_)
                    | RedisCallError::Later(_)
                    | RedisCallError::NoFunction,
                ) => {
                    let committer = self.clone();
                    tokio::spawn(async move { committer.commit_elsewhere(groups, replicas).await });
                }
                Err(error) => fail_all(&groups, &error.into()),
            }
        }
        waiting
    }

    /// Sends the groups of one call again, to the server that holds their slot now.
    async fn commit_elsewhere(&self, groups: Vec<JoinGroup>, replicas: u32) {
        let Some(slot) = groups.first().map(|group| group.intake.keys.slot) else { return };
        let mut pipeline = Pipeline::with_capacity(2);
        pipeline.add_command(join_command(&groups));
        add_wait(&mut pipeline, replicas);
        match self.router.call(slot, &pipeline).await {
            Ok(answers) => {
                let replicated = check_replicas(replicas, answers.last());
                let answer = answers.into_iter().next().unwrap_or(Value::Nil);
                complete_all(&groups, answer, &replicated);
            }
            Err(error) => fail_all(&groups, &error.into()),
        }
    }
}

fn add_wait(pipeline: &mut Pipeline, replicas: u32) {
    if replicas > 0 {
        let timeout_ms = WAIT_MAX.as_millis() as u64;
        pipeline.cmd("WAIT").arg(replicas).arg(timeout_ms);
    }
}

/// Checks the answer to `WAIT`, the last one of a pipeline: how many replicas confirmed.
fn check_replicas(required: u32, last_answer: Option<&Value>) -> Result<(), JoinError> {
    match last_answer {
        _ if required == 0 => Ok(()),
        Some(Value::Int(confirmed)) if *confirmed >= i64::from(required) => Ok(()),
        Some(Value::Int(confirmed)) => {
            let text = format!("{confirmed} of {required} replicas confirmed in time");
            Err(JoinError::Unknown(text))
        }
        _ => Err(JoinError::Unknown("no answer about replicas".to_owned())),
    }
}

fn join_command(groups: &[JoinGroup]) -> Cmd {
    let payload_bytes: usize = groups.iter().map(|group| group.payload.len()).sum();
    // About 160 bytes for the four keys of a group.
    let bytes = payload_bytes + groups.len() * 160 + 64;
    let mut command = Cmd::with_capacity(3 + groups.len() * 5, bytes);
    command.arg("FCALL").arg(JOIN).arg(groups.len() * 4);
    for group in groups {
        let keys = &group.intake.keys;
        command.arg(&keys.meta).arg(&keys.stream).arg(&keys.users).arg(&keys.samples);
    }
    for group in groups {
        command.arg(group.payload.as_slice());
    }
    command
}

fn fail_all(groups: &[JoinGroup], error: &JoinError) {
    groups.iter().for_each(|group| group.fail(error.clone()));
}

/// Completes the groups of one call with the function's answer, one element per group.
fn complete_all(groups: &[JoinGroup], answer: Value, replicated: &Result<(), JoinError>) {
    let answers = match answer {
        Value::Array(answers) if answers.len() == groups.len() => answers,
        _ => return fail_all(groups, &JoinError::Unknown("malformed answer".to_owned())),
    };
    for (group, answer) in groups.iter().zip(answers) {
        let answer = match &answer {
            Value::BulkString(bytes) => read_group_answer(bytes),
            _ => Err(QueueError::Corrupt("malformed answer")),
        };
        group.complete(match (answer, replicated) {
            (Err(error), _) => GroupResult::Failed(JoinError::Unknown(error.to_string())),
            (Ok(GroupAnswer::NoGeneration | GroupAnswer::EntriesLost), _) => {
                GroupResult::Failed(JoinError::NoGeneration { shard: group.intake.shard })
            }
            (Ok(GroupAnswer::Stored { .. }), Err(error)) => GroupResult::Failed(error.clone()),
            (Ok(GroupAnswer::Stored { generation, arrival_ms, first_seq, exceptions }), Ok(())) => {
                GroupResult::Stored { generation, arrival_ms, first_seq, exceptions }
            }
        });
    }
}
