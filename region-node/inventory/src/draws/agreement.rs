//! Decides when the lists of a draw are final. Pure, and without a time limit.
//!
//! A region takes no list from a skipped one. So once all others know the decision and have the
//! same lists, no further list can appear among them. The skipped region has used its own list
//! only if one of them has it, and otherwise follows their result.

use region_api::RegionName;
use region_api::wire::{DrawState, DrawStatus, RegionSeal};
use std::collections::BTreeSet;

/// The regions whose lists a region has.
fn lists_of(status: &DrawStatus) -> BTreeSet<&RegionName> {
    status.seals.iter().map(|seal| &seal.region).collect()
}

/// The regions whose lists take part; `None` while the region `own` has to wait. `peers` are all
/// other regions, and `awaited` those that are neither skipped nor written off.
///
/// After a draw, totals may change and keys may be retired. A region that comes later then finds
/// that a seal `is_refused`. It uses no list and has no winners, or else it would never sell.
pub(super) fn final_lists<'a>(
    own: &'a DrawStatus,
    peers: &[&RegionName],
    awaited: &[&RegionName],
    answers: &[&'a DrawStatus],
    is_refused: impl Fn(&RegionSeal) -> bool,
) -> Option<BTreeSet<&'a RegionName>> {
    let lists = lists_of(own);
    let drawn = answers.iter().filter(|it| it.state >= DrawState::Drawn);
    if let Some(drawn) = drawn.max_by_key(|it| it.seals.len()) {
        let mut used = lists_of(drawn);
        used.retain(|region| **region == own.region || peers.contains(region));
        if used.is_subset(&lists) {
            return Some(used);
        }
        let is_lost = |seal: &RegionSeal| !lists.contains(&seal.region) && is_refused(seal);
        let gives_up = drawn.state == DrawState::Done && drawn.seals.iter().any(is_lost);
        return gives_up.then(BTreeSet::new);
    }
    if own.skipped.contains_key(&own.region) {
        return None;
    }

    let is_complete = peers.iter().chain([&&own.region]).all(|region| lists.contains(*region))
        && answers.iter().any(|it| lists_of(it).contains(&own.region));
    let agrees = |region: &&RegionName| {
        answers.iter().find(|it| it.region == **region).is_some_and(|it| {
            lists.contains(*region)
                && lists_of(it) == lists
                && it.skipped.keys().eq(own.skipped.keys())
        })
    };
    (is_complete || awaited.iter().all(agrees)).then_some(lists)
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    /// `REGION STATE LISTS SKIPPED`, with one letter for each region. Seals of `x` are refused.
    fn status(text: &str) -> DrawStatus {
        let (at, fields) = ("2030-01-01T00:00:00Z", Vec::from_iter(text.split(' ')));
        let seal = |region: char| {
            json!({"region": region, "count": 0, "root": "", "sealed_at": at, "late": false,
                "signed": ""})
        };
        let skipped = fields.get(3).into_iter().flat_map(|it| it.chars());
        let skipped = serde_json::Map::from_iter(skipped.map(|it| (it.to_string(), json!(at))));
        let status = json!({
            "draw": "tour", "region": fields[0], "state": fields[1], "skipped": skipped,
            "seals": Vec::from_iter(fields[2].chars().map(seal)), "concerts": [], "terms": "",
            "round": 1, "paused": false, "entries": 0, "missing": [], "winners_waiting": 0,
            "as_of": at, "settings": {"name": "tour", "entry_opens_at": at, "entry_closes_at": at,
                "draw_at": at, "wait_ms": 1_000, "per": "user", "save_card": false},
        });
        serde_json::from_value(status).unwrap()
    }

    #[test]
    fn no_two_regions_draw_with_different_lists() {
        for (own, answers, expected) in [
            ("e sealed esw", vec!["w sealed ew"], Some("esw")),
            ("e sealed ew", vec!["w sealed ew"], None),
            // The others could still skip it.
            ("s sealed esw", vec!["e sealed ew", "w sealed ew"], None),
            ("e sealed ew s", vec!["w sealed ew s"], Some("ew")),
            ("e sealed ew s", vec![], None),
            // West may still get the list of south, or has it.
            ("e sealed ew s", vec!["w sealed ew"], None),
            ("e sealed ew s", vec!["w sealed esw s"], None),
            ("e sealed ew s", vec!["w drawn esw"], None),
            ("e sealed esw s", vec!["w sealed esw s"], Some("esw")),
            ("e sealed e sw", vec![], Some("e")),
            ("s sealed esw s", vec!["e sealed ew s", "w sealed ew s"], None),
            ("s sealed esw s", vec!["e done ew s"], Some("ew")),
            ("s sealed es s", vec!["e done ew s"], None),
            ("s sealed es", vec!["e drawn ex"], None),
            ("s sealed es", vec!["e done ex"], Some("")),
            ("s sealed es s", vec!["w done ", "e done e sw"], Some("e")),
        ] {
            let case = format!("{own} {answers:?}");
            let (own, answers) = (status(own), Vec::from_iter(answers.into_iter().map(status)));
            let all = ["e", "s", if case.contains('x') { "x" } else { "w" }];
            let all = all.map(|it| RegionName::new(it).unwrap());
            let peers = Vec::from_iter(all.iter().filter(|it| **it != own.region));
            let mut awaited = peers.clone();
            awaited.retain(|it| !own.skipped.contains_key(*it));
            let is_refused = |seal: &RegionSeal| seal.region.as_str() == "x";
            let lists = final_lists(&own, &peers, &awaited, &Vec::from_iter(&answers), is_refused);
            let lists = lists.map(|it| String::from_iter(it.into_iter().map(RegionName::as_str)));
            assert_eq!(lists.as_deref(), expected, "{case}");
        }
    }
}
