//! Heartbeats that wait until there is something new for their region.

use std::{
    collections::{BTreeMap, BTreeSet},
    time::Instant,
};

use quota_protocol::RegionId;

use super::request::{HeartbeatReply, RegionKnowledge, ReplySender};
use crate::limits::POLLS_PER_REGION_MAX;

/// A waiting heartbeat.
pub(super) struct LongPoll {
    pub(super) knows: RegionKnowledge,
    pub(super) until: Instant,
    pub(super) reply: ReplySender<HeartbeatReply>,
}

/// All waiting heartbeats.
#[derive(Default)]
pub(super) struct LongPolls {
    waiting: BTreeMap<RegionId, Vec<LongPoll>>,
}

impl LongPolls {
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

    /// Removes all heartbeats, because another arbiter leads.
    pub(super) fn clear(&mut self) -> Vec<LongPoll> {
        std::mem::take(&mut self.waiting).into_values().flatten().collect()
    }
}
