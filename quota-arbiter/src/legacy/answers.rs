//! The parts of answers that exist for release afaddab.

use std::collections::BTreeMap;

use arbiter_api::{CommittedLogItem, RegionQuota};
use quota_protocol::{PoolId, RegionId, issuer::RegionState, policy::RebalancingPolicy};
use raft::eraftpb::Entry;
use region_api::Timestamp;

use crate::state::legacy::OriginalEntry;
use crate::{log_entry::UnreadableEntry, state::ReplicatedState};

/// A converted entry, with the content that afaddab showed.
pub(crate) fn log_item(
    entry: &Entry,
    original: &[u8],
) -> Result<CommittedLogItem, UnreadableEntry> {
    let OriginalEntry { proposed_at_ms, work } = serde_json::from_slice(original)?;
    Ok(CommittedLogItem {
        index: entry.index,
        term: entry.term,
        proposed_at: Timestamp::from_ms(proposed_at_ms),
        who: work["request"]["who"].as_str().map(str::to_owned),
        work,
        converted: true,
    })
}

/// Divides the unallocated tickets of a pool among the active regions, by queue and weight.
pub(crate) fn set_earmarks(
    state: &ReplicatedState,
    policy: &RebalancingPolicy,
    pool: &PoolId,
    regions: &mut BTreeMap<RegionId, RegionQuota>,
) {
    let floor = policy.weight_floor.get().max(1);
    let weights = regions.iter().map(|(region, quota)| {
        let least = floor.saturating_mul(u64::from(state.weight(&pool.concert, region)));
        if quota.state == RegionState::Active { quota.queue.get().max(least) } else { 0 }
    });
    let weights: Vec<u64> = weights.collect();

    let unallocated = state.pool(pool).map(|known| known.unallocated).unwrap_or_default();
    for (quota, earmark) in regions.values_mut().zip(unallocated.split_by_weight(&weights)) {
        quota.earmark = earmark;
    }
}
