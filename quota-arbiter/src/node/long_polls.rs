//! Heartbeats that wait until there is something new for their region.
//!
//! An answer counts as news only once. A region that cannot act on it, because its database is
//! unreachable, would otherwise ask again at once and without end.

use std::{
    collections::{BTreeMap, BTreeSet},
    time::Instant,
};

use quota_protocol::{PoolId, RegionId, Tickets, wire::SyncResponse};

use super::request::{HeartbeatReply, RegionKnowledge, ReplySender};
use crate::limits::POLLS_PER_REGION_MAX;

/// A waiting heartbeat.
pub(super) struct LongPoll {
    pub(super) knows: RegionKnowledge,
    pub(super) concerts_version: u64,
    pub(super) until: Instant,
    pub(super) reply: ReplySender<HeartbeatReply>,
}

/// All waiting heartbeats, and the latest answer to each region.
#[derive(Default)]
pub(super) struct LongPolls {
    waiting: BTreeMap<RegionId, Vec<LongPoll>>,
    /// Tickets granted and requested back in the latest answer.
    answered: BTreeMap<RegionId, BTreeMap<PoolId, (Tickets, Tickets)>>,
}

impl LongPolls {
    /// Whether an answer says more than the region knows and more than the previous answer.
    pub(super) fn has_news(
        &self,
        region: &RegionId,
        knows: &RegionKnowledge,
        answer: &SyncResponse,
    ) -> bool {
        let same_registration = answer.incarnation == knows.incarnation
            && Some(answer.epoch) == knows.epoch
            && answer.identity == Some(knows.identity);
        let previous = self.answered.get(region);
        !same_registration
            || answer.slices.iter().any(|slice| {
                let (granted, returned) = knows.rows.get(&slice.pool).copied().unwrap_or_default();
                let previous = previous.and_then(|rows| rows.get(&slice.pool)).copied();
                let previous = previous.unwrap_or_default();
                slice.granted > granted.max(previous.0)
                    || slice.return_up_to > returned.max(previous.1)
            })
    }

    /// Remembers the answer that a region gets now.
    pub(super) fn note_answer(&mut self, region: RegionId, answer: &SyncResponse) {
        let rows = answer.slices.iter();
        let rows = rows.map(|slice| (slice.pool, (slice.granted, slice.return_up_to)));
        self.answered.insert(region, rows.collect());
    }

    /// Adds a heartbeat. Returns the region's oldest one if there are too many now.
    pub(super) fn add(&mut self, region: RegionId, poll: LongPoll) -> Option<LongPoll> {
        let polls = self.waiting.entry(region).or_default();
        polls.retain(|poll| !poll.reply.is_closed());
        polls.push(poll);
        (polls.len() > POLLS_PER_REGION_MAX).then(|| polls.remove(0))
    }

    /// Removes all heartbeats of a region.
    pub(super) fn take(&mut self, region: &RegionId) -> Vec<LongPoll> {
        self.waiting.remove(region).unwrap_or_default()
    }

    /// Regions with waiting heartbeats.
    pub(super) fn regions(&self) -> BTreeSet<RegionId> {
        self.waiting.keys().copied().collect()
    }

    /// Removes the heartbeats that have waited for as long as they may.
    pub(super) fn take_expired(&mut self, now: Instant) -> Vec<(RegionId, LongPoll)> {
        let mut expired = Vec::new();
        for (region, polls) in &mut self.waiting {
            let old = polls.extract_if(.., |poll| poll.until <= now);
            expired.extend(old.map(|poll| (*region, poll)));
        }
        self.waiting.retain(|_, polls| !polls.is_empty());
        expired
    }

    /// Removes all heartbeats and forgets the answers, because another arbiter leads.
    pub(super) fn clear(&mut self) -> Vec<LongPoll> {
        self.answered.clear();
        std::mem::take(&mut self.waiting).into_values().flatten().collect()
    }
}
