//! A rush whose waiting buyers leave.

use quota_simulator::{LeavingCrowd, QueueRules};

/// Ten minutes, and the 5 % by which a node spreads the ends of holds.
const HOLD_MS: u64 = 630_000;

#[test]
fn a_crowd_that_leaves_buys_99_percent_within_a_hold_of_the_floor_and_no_poller_is_passed() {
    let crowd = LeavingCrowd { buyers: 20_000, tickets: 2_000, patience_ms: 900_000 };
    let all_rules = [QueueRules::WholeHolds, QueueRules::Presence, QueueRules::Goodbyes];
    let results = all_rules.map(|rules| crowd.measure(rules, 0..11));
    assert!(results.iter().all(|it| (it.oversold, it.passed_pollers) == (0, 0)), "{results:?}");

    // The last ticket comes at the end of a hold, so chance moves its median by a whole one.
    for (share, holds) in [(0, 1), (2, 2)] {
        let [old, new, floor] = results.each_ref().map(|it| it.sold_ms[share]);
        let goal_ms = floor.unwrap() + holds * HOLD_MS;
        assert!(new.is_some_and(|sold_ms| sold_ms <= goal_ms), "{results:?}");
        assert!(old.is_none_or(|sold_ms| sold_ms > goal_ms), "{results:?}");
    }
}
