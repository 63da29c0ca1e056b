//! Checks the arbiters' logs against each other, against their snapshots and against the leader's
//! totals. Replays the log to the state before and after the regions' ledgers were read.
//!
//! Arbiters drop old entries, and restored arbiters start from a backup. The replay then begins
//! with the oldest state available; [`ReplayStart`] says which.

use crate::arbiter_log::{ArbiterLog, INITIAL_INDEX, ReplayBase};
use crate::problems::ProblemList;
use crate::replay::LogReplay;
use arbiter_api::QuotaView;
use quota_protocol::PoolId;
use quota_protocol::invariant::invariant_conservation;
use serde::Serialize;
use std::collections::BTreeMap;

/// The `place` of problems that concern the arbiters.
pub(crate) const ARBITERS: &str = "arbiters";
const INVARIANT: &str = "invariant_logs";

/// The records that were read from the arbiters.
#[derive(Debug, Clone)]
pub struct ArbiterEvidence {
    /// Logs of all arbiters that answered.
    pub logs: Vec<ArbiterLog>,
    /// Arbiters that did not answer, each with the error.
    pub unreachable_arbiters: Vec<(u64, String)>,
    /// Log index before the first ledger was read.
    pub index_before_ledgers: u64,
    /// The leader's totals of every concert, read after the ledgers.
    pub quota_views: Vec<QuotaView>,
    /// True if no ticket moved during the reading.
    pub at_rest: bool,
}

/// The replayed log at two moments: before and after the ledgers were read.
pub struct ReplayedHistory {
    pub(crate) before: LogReplay,
    /// State after the last entry.
    pub after: LogReplay,
    /// Where the replay began.
    pub start: ReplayStart,
    /// True if the replayed log ends before the last entry that the leader had.
    pub(crate) is_behind: bool,
}

/// Where a replay began.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum ReplayStart {
    /// At an empty state: the log is complete.
    Beginning,
    /// At the backup from which the arbiters were restored.
    Restored,
    /// At a snapshot; earlier entries were dropped.
    Snapshot {
        /// Last entry included in the snapshot.
        index: u64,
        /// Arbiters whose later snapshot equals the replayed state at that entry.
        confirmed_by: usize,
    },
}

/// Checks that all arbiters have the same entries, that replaying them breaks no rule of the
/// protocol, and that the result equals every later snapshot and the leader's totals.
pub fn invariant_logs(
    arbiter_evidence: &ArbiterEvidence,
    problems: &mut ProblemList,
) -> Option<ReplayedHistory> {
    let mut entries_by_index: BTreeMap<u64, (u64, &arbiter_api::CommittedLogItem)> =
        BTreeMap::new();
    for log in &arbiter_evidence.logs {
        for item in &log.entries {
            let (first, seen) = entries_by_index.entry(item.index).or_insert((log.id, item));
            if (seen.term, &seen.work) != (item.term, &item.work) {
                let detail =
                    format!("entry {} differs between arbiters {first} and {}", item.index, log.id);
                problems.add(INVARIANT, ARBITERS, detail);
            }
        }
        let mut last = 0;
        for item in &log.entries {
            if item.index <= last {
                problems.add(
                    INVARIANT,
                    ARBITERS,
                    format!("arbiter {}: entry {} after entry {last}", log.id, item.index),
                );
            }
            last = item.index;
        }
    }
    check_gaps(arbiter_evidence, &entries_by_index, problems);
    // A newer state would not tell which returns were accepted before the ledgers were read.
    let usable = arbiter_evidence.logs.iter().filter(|log| {
        log.is_whole() && log.base.index <= arbiter_evidence.index_before_ledgers.max(INITIAL_INDEX)
    });
    // Prefer a log that is up to date over one that starts earlier: an isolated arbiter answers
    // with its old entries.
    let is_behind = |log: &ArbiterLog| log.read_to < required_index(arbiter_evidence);
    let Some(log) =
        usable.min_by_key(|log| (is_behind(log), log.base.index, std::cmp::Reverse(log.read_to)))
    else {
        let why = "no reachable arbiter has a snapshot with all entries after it; run \
                   verify again if a log was truncated meanwhile";
        problems.add(INVARIANT, ARBITERS, why.to_owned());
        return None;
    };
    match replay_log(arbiter_evidence, log, problems) {
        Ok(history) => Some(history),
        Err(why) => {
            problems.add(INVARIANT, ARBITERS, why);
            None
        }
    }
}

/// Index that a log must reach to be compared with the ledgers and with the leader's totals.
fn required_index(arbiter_evidence: &ArbiterEvidence) -> u64 {
    arbiter_evidence
        .quota_views
        .iter()
        .map(|view| view.meta.index)
        .fold(arbiter_evidence.index_before_ledgers, u64::max)
}

fn replay_log(
    arbiter_evidence: &ArbiterEvidence,
    log: &ArbiterLog,
    problems: &mut ProblemList,
) -> Result<ReplayedHistory, String> {
    let mut before = LogReplay::from(&log.base);
    for (id, pool) in before.issuer.pools() {
        invariant_conservation(&before.issuer, pool).map_err(|broken| {
            format!("in the snapshot at entry {}: {id}: {broken}", log.base.index)
        })?;
    }
    let confirmed_by = check_snapshots(arbiter_evidence, log, problems)?;
    before.advance(log, arbiter_evidence.index_before_ledgers)?;
    let mut after = before.clone();
    for view in &arbiter_evidence.quota_views {
        after.advance(log, view.meta.index)?;
        if log.read_to >= view.meta.index {
            compare_with_leader(view, &after, problems);
        }
    }
    after.advance(log, u64::MAX)?;
    let start = match (log.base.index, log.base.founded) {
        (INITIAL_INDEX, false) => ReplayStart::Beginning,
        (INITIAL_INDEX, true) => ReplayStart::Restored,
        (index, _) => ReplayStart::Snapshot { index, confirmed_by },
    };
    Ok(ReplayedHistory {
        before,
        after,
        start,
        is_behind: log.read_to < required_index(arbiter_evidence),
    })
}

/// Compares the snapshots of the other arbiters with the replayed state at the same entry. Returns
/// the number of equal ones.
fn check_snapshots(
    arbiter_evidence: &ArbiterEvidence,
    log: &ArbiterLog,
    problems: &mut ProblemList,
) -> Result<usize, String> {
    let mut others: Vec<(u64, &ReplayBase)> = arbiter_evidence
        .logs
        .iter()
        .filter(|other| other.id != log.id && other.base.index <= log.read_to)
        .map(|other| (other.id, &other.base))
        .collect();
    others.sort_by_key(|(_, base)| base.index);
    let (mut replay, mut confirmed) = (LogReplay::from(&log.base), 0);
    for (id, base) in others {
        replay.advance(log, base.index)?;
        if (&base.issuer, &base.concerts, &base.channels, &base.seat_maps)
            == (&replay.issuer, &replay.concerts, &replay.channels, &replay.seat_maps)
        {
            confirmed += usize::from(base.index > log.base.index);
        } else {
            let detail = format!(
                "the snapshot of arbiter {id} at entry {} differs from the replayed log",
                base.index
            );
            problems.add(INVARIANT, ARBITERS, detail);
        }
    }
    Ok(confirmed)
}

/// Reports entries that are missing in the middle of an arbiter's log.
fn check_gaps(
    arbiter_evidence: &ArbiterEvidence,
    entries_by_index: &BTreeMap<u64, (u64, &arbiter_api::CommittedLogItem)>,
    problems: &mut ProblemList,
) {
    for log in &arbiter_evidence.logs {
        let has: std::collections::HashSet<u64> =
            log.entries.iter().map(|item| item.index).collect();
        let within = entries_by_index
            .keys()
            .filter(|index| (log.first_index..=log.read_to).contains(*index));
        for index in within.filter(|index| !has.contains(*index)) {
            problems.add(
                "invariant_logs",
                ARBITERS,
                format!("arbiter {} lacks entry {index}", log.id),
            );
        }
    }
}

fn compare_with_leader(view: &QuotaView, replay: &LogReplay, problems: &mut ProblemList) {
    for tier in &view.tiers {
        let Ok(concert) = view.concert.as_str().parse() else { continue };
        let id = PoolId { concert, tier: tier.tier };
        let Some(pool) = replay.pool(&id) else {
            problems.add(INVARIANT, ARBITERS, format!("{id} is not in the log"));
            continue;
        };
        if (pool.total, pool.unallocated) != (tier.total, tier.pool) {
            let detail = format!(
                "{id}: arbiter {} reports {} of {} tickets in the pool, its log gives {} of {}",
                view.meta.node, tier.pool, tier.total, pool.unallocated, pool.total
            );
            problems.add(INVARIANT, ARBITERS, detail);
        }
        let shares = replay.channels.tiers.get(&id).cloned().unwrap_or_default();
        if shares != tier.channels {
            let detail = format!(
                "{id}: arbiter {} reports the channels {:?}, its log gives {shares:?}",
                view.meta.node, tier.channels
            );
            problems.add(INVARIANT, ARBITERS, detail);
        }
        for (region, reported) in &tier.regions {
            let slice = pool.slices.get(region).copied().unwrap_or_default();
            if (slice.granted, slice.accepted) != (reported.granted, reported.returned) {
                let detail = format!(
                    "{id}: arbiter {} reports {} granted to {region} and {} returned, its log \
                     gives {} and {}",
                    view.meta.node,
                    reported.granted,
                    reported.returned,
                    slice.granted,
                    slice.accepted
                );
                problems.add(INVARIANT, ARBITERS, detail);
            }
        }
    }
}
