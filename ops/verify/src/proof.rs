//! States in words what an audit has proven and what it could not check.
//!
//! A statement counts as proven only if all data that it needs was read.

use crate::AuditEvidence;
use crate::arbiter_history::{ReplayStart, ReplayedHistory};
use crate::concert_books::ConcertBooks;
use quota_protocol::issuer::RegionState;
use quota_protocol::{PoolId, RegionId};
use region_api::RegionName;
use std::collections::BTreeMap;

/// Regions that were written off, and until when. Requests that such a region accepted before that
/// time were lost with its database.
#[derive(Debug, Default)]
pub struct LostRegions {
    /// Milliseconds since 1970. If the log no longer contains the write-off: time of the first row
    /// in the region's current database, or the maximum.
    until_ms: BTreeMap<String, u64>,
    /// All regions that were written off, also those whose tables could be read, and when. The
    /// maximum if the log no longer contains the write-off.
    written_off_ms: BTreeMap<String, u64>,
    /// Accepted joins that were lost with a region.
    pub requests: u64,
    /// Unrefunded payments for such joins, without a copied ticket.
    pub payments: u64,
}

impl LostRegions {
    /// Finds lost regions in the arbiters' history. Written-off regions whose tables could still be
    /// read do not count as lost.
    pub(crate) fn from_history(history: Option<&ReplayedHistory>, books: &[ConcertBooks]) -> Self {
        let read = |region: &RegionId| {
            books.iter().any(|books| books.state.region.as_str() == region.as_str())
        };
        let regions = history.iter().flat_map(|history| history.after.issuer.regions());
        let regions = regions.filter(|(_, registered)| registered.fenced.is_some());
        let logged_ms = |region: &RegionId| {
            let write_off = history.and_then(|history| history.after.written_off.get(region));
            write_off.map(|write_off| write_off.at_ms)
        };
        let written_off_ms = regions
            .clone()
            .map(|(region, _)| (region.to_string(), logged_ms(region).unwrap_or(u64::MAX)))
            .collect();
        let lost_regions = regions.filter(|(region, registered)| {
            !(registered.state == RegionState::WrittenOff && read(region))
        });
        let lost_regions = lost_regions.map(|(region, _)| {
            let region_books =
                books.iter().filter(|books| books.state.region.as_str() == region.as_str());
            let first_row_ms =
                || region_books.flat_map(|books| &books.ledger).map(|row| row.at.ms()).min();
            (region.to_string(), logged_ms(region).or_else(first_row_ms).unwrap_or(u64::MAX))
        });
        Self { until_ms: lost_regions.collect(), written_off_ms, requests: 0, payments: 0 }
    }

    /// True if requests that the region accepted at this time were lost.
    pub fn covers(&self, region: &str, at_ms: u64) -> bool {
        self.until_ms.get(region).is_some_and(|until| at_ms < *until)
    }

    /// True if buyers may have been told that what the region accepted at this time has ended,
    /// whatever its tables say.
    pub(crate) fn has_ended_all(&self, region: &str, at_ms: u64) -> bool {
        self.written_off_ms.get(region).is_some_and(|written_off_ms| at_ms <= *written_off_ms)
    }

    /// True if the region lost any requests.
    pub fn contains(&self, region: &str) -> bool {
        self.until_ms.contains_key(region)
    }
}

/// Lists what the audit has proven, and what it could not prove.
pub(crate) fn describe_proof(
    evidence: &AuditEvidence,
    history: Option<&ReplayedHistory>,
    undecided: &BTreeMap<PoolId, &'static str>,
    lost_regions: &LostRegions,
) -> (Vec<String>, Vec<String>) {
    let (mut proven, mut not_proven) = (Vec::new(), Vec::new());
    let regions = join_names(evidence.status.iter().map(|status| status.region.to_string()));
    proven.push(format!("every ticket of {regions} has a hold, a grant and, if sold, a payment"));
    if let (Some(arbiter_evidence), Some(history)) = (&evidence.arbiter_evidence, history) {
        let incarnation = history.after.issuer.incarnation();
        let last = arbiter_evidence.logs.iter().map(|log| log.read_to).max().unwrap_or(0);
        let log_count = arbiter_evidence.logs.len();
        let result = if history.is_behind { "" } else { " and gives the leader's totals" };
        match history.start {
            ReplayStart::Beginning => proven.push(format!(
                "every command, grant and return since the cluster began (up to entry {last}) \
                 follows the rules of the quota protocol{result}; {log_count} logs agree"
            )),
            ReplayStart::Restored => {
                proven.push(format!(
                    "every command, grant and return since the arbiters were restored from a \
                     backup (incarnation {incarnation}) follows the rules of the quota \
                     protocol{result}; {log_count} logs agree"
                ));
                not_proven.push(
                    "commands, grants and returns before the restore: no arbiter has them. The \
                     regions' tickets were taken from their own ledgers, which contain all grants \
                     and returns"
                        .to_owned(),
                );
            }
            ReplayStart::Snapshot { index, confirmed_by } => {
                proven.push(format!(
                    "every command, grant and return after entry {index} follows the rules of the \
                     quota protocol{result}; {log_count} logs agree, and so do later snapshots of \
                     {confirmed_by} other arbiters"
                ));
                not_proven.push(format!(
                    "how the arbiters came to the state of entry {index}: the entries before it \
                     were dropped (the arbiters' `history_size_max_bytes`). That state is \
                     consistent and matches the complete ledgers of all regions"
                ));
            }
        }
        for (id, why) in &arbiter_evidence.unreachable_arbiters {
            not_proven.push(format!("that arbiter {id} has the same log: {why}"));
        }
        if history.after.issuer.recovering().is_some() {
            not_proven.push(
                "how many tickets are in the pool: after a restore, the arbiters wait for regions \
                 to register"
                    .to_owned(),
            );
        }
        describe_lost_databases(history, evidence, lost_regions, &mut not_proven);
        if history.is_behind {
            not_proven.push(
                "that the log gives the leader's totals: no reachable arbiter has a snapshot with \
                 all later entries"
                    .to_owned(),
            );
        }
        if arbiter_evidence.at_rest {
            let nothing = if undecided.is_empty() { ", and none is stranded" } else { "" };
            proven.push(format!(
                "all regions together hold and sell no more tickets than exist{nothing}"
            ));
            not_proven.extend(
                undecided
                    .iter()
                    .map(|(pool, why)| format!("that no ticket of {pool} is stranded: {why}")),
            );
        } else {
            not_proven
                .push("that no ticket is stranded: tickets moved during the audit".to_owned());
        }
    }
    for queue in evidence.books.iter().filter(|books| {
        books.queue_demand.as_ref().is_none_or(|queue_demand| !queue_demand.complete)
    }) {
        not_proven.push(format!(
            "the demand in the queue of {}: it was not read completely",
            queue.label()
        ));
    }
    if lost_regions.requests > 0 {
        let requests = lost_regions.requests;
        not_proven.push(format!(
            "the outcome of {requests} acknowledged requests: they were lost with a written-off \
             region"
        ));
    }
    (proven, not_proven)
}

/// Describes sales of databases that can no longer be read.
fn describe_lost_databases(
    history: &ReplayedHistory,
    evidence: &AuditEvidence,
    lost_regions: &LostRegions,
    not_proven: &mut Vec<String>,
) {
    let regions = history.after.issuer.regions().iter();
    for (region, registered) in regions.filter(|(region, _)| lost_regions.contains(region.as_str()))
    {
        let sold = if registered.state == RegionState::WrittenOff {
            let pools = history.after.issuer.pools().values();
            let slices = pools.filter_map(|pool| pool.slices.get(region));
            slices.map(|slice| slice.granted.saturating_sub(slice.accepted).get()).sum::<u64>()
        } else {
            count_seeded_sales(evidence, region)
        };
        let why = match evidence
            .unreadable
            .iter()
            .find(|(unreadable, _)| unreadable.as_str() == region.as_str())
        {
            Some((_, error)) => format!("its database is gone or cannot be read: {error}"),
            None if history.after.written_off.contains_key(region) => {
                "its database is gone".to_owned()
            }
            None => "its database is gone, and the log no longer has the counted sales".to_owned(),
        };
        not_proven.push(format!(
            "who bought the {sold} tickets that {region} had sold when it was written off ({}): \
             {why}",
            registered.fenced.as_deref().unwrap_or_default()
        ));
    }
}

fn count_seeded_sales(evidence: &AuditEvidence, region: &RegionId) -> u64 {
    let of_region =
        evidence.books.iter().filter(|books| books.state.region.as_str() == region.as_str());
    of_region.flat_map(|books| &books.state.quota).map(|row| row.seeded.unsigned_abs()).sum()
}

fn join_names(names: impl Iterator<Item = String>) -> String {
    names.collect::<Vec<_>>().join(", ")
}

/// The region that a payment was made for, from the metadata at the provider.
pub(crate) fn region_from_metadata(metadata: &BTreeMap<String, String>) -> Option<RegionName> {
    RegionName::new(metadata.get("region")?).ok()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::payments::invariant_provider;
    use crate::problems::ProblemList;
    use serde_json::json;

    #[test]
    fn money_of_a_written_off_region_without_a_ticket_is_a_problem_until_it_goes_back() {
        for (status, amount, expected) in
            [("failed", 500, 1), ("dispute_lost", 100, 1), ("succeeded", 500, 0)]
        {
            let payment = json!({
                "intent": "pi_1", "status": "succeeded", "amount": 500, "amount_refunded": 0,
                "kept": 500, "disputed": false, "currency": "eur", "created_s": 1,
                "metadata": {"region": "west"},
                "reversals": [{"id": "1", "amount": amount, "status": status}],
            });
            let provider = [serde_json::from_value(payment).unwrap()];
            let until_ms = [("west".to_owned(), u64::MAX)].into();
            let mut lost = LostRegions { until_ms, ..LostRegions::default() };
            let mut problems = ProblemList::default();
            invariant_provider(&[], &provider, &mut lost, &mut problems);
            assert_eq!(problems.into_problems().len(), expected, "{status}");
        }
    }
}
