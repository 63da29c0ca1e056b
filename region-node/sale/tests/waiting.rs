//! Tests of early rejection and of what waiting buyers are told.

use proptest::prelude::*;
use sale::allocate::*;
use sale::early_rejection::*;
use sale::waiting::*;

const HOLD_MS: u64 = 600_000;

#[test]
fn the_chance_depends_on_what_usually_comes_back() {
    let outlook = |wanted_before| TierOutlook {
        wanted_before,
        available: 10,
        held: 100,
        unsold_elsewhere: 0,
        paid_permille: 800,
    };
    let chance = |wanted_before| best_chance(2, [outlook(wanted_before)]);
    // 20 tickets usually come back: likely up to 10 + 10, unlikely up to 10 + 40.
    assert_eq!(chance(18), ChanceLevel::Likely);
    assert_eq!(chance(19), ChanceLevel::Unlikely);
    assert_eq!(chance(48), ChanceLevel::Unlikely);
    assert_eq!(chance(49), ChanceLevel::Slight);
    let one_elsewhere = TierOutlook { unsold_elsewhere: 1, ..outlook(49) };
    assert_eq!(best_chance(2, [one_elsewhere]), ChanceLevel::Unlikely);
    assert_eq!(best_chance(2, [outlook(49), outlook(0)]), ChanceLevel::Likely);
    assert_eq!(best_chance(2, []), ChanceLevel::Slight);
    let largest = TierOutlook { paid_permille: u16::MAX, ..outlook(u64::MAX) };
    assert_eq!(best_chance(100, [largest]), ChanceLevel::Slight, "no overflow");
}

#[test]
fn a_deferred_queue_keeps_factor_times_the_unsold_tickets() {
    assert_eq!(deferred_queue_capacity(2.0, 1_000), 2_000);
    assert_eq!(deferred_queue_capacity(1.5, 3), 5);
    assert_eq!(deferred_queue_capacity(0.1, 7), 7);
    assert_eq!(deferred_queue_capacity(f64::NAN, 7), 7);
    assert_eq!(deferred_queue_capacity(1e300, u64::MAX), u64::MAX);
}

#[test]
fn the_pause_between_polls_grows_from_5_to_30_seconds() {
    for (position, pause_ms) in [
        (Some(0), 5_000),
        (Some(10_000), 10_000),
        (Some(50_000), 30_000),
        (Some(u64::MAX), 30_000),
        (None, 30_000),
    ] {
        assert_eq!(poll_after_ms(position, HOLD_MS), pause_ms, "{position:?}");
    }
}

#[test]
fn no_hold_ends_between_two_polls() {
    assert_eq!(poll_after_ms(None, 30_000), 10_000);
    assert_eq!(poll_after_ms(Some(25_000), 30_000), 7_500);
    assert_eq!(poll_after_ms(None, 90_000), 30_000);
    assert_eq!(poll_after_ms(None, 1_000), 5_000, "never more often than at the head");
    assert_eq!(poll_after_ms(None, u64::MAX), 30_000);
}

#[test]
fn the_21st_poll_within_10_seconds_exceeds_the_limit() {
    let mut polls = PollHistory::default();
    assert!((0..20).all(|poll| !polls.record(1_000 + poll * 499)));
    assert!(polls.record(1_000 + 9_999));
}

#[test]
fn two_polls_a_second_never_exceed_the_limit() {
    let mut polls = PollHistory::default();
    assert!((0..200).all(|poll| !polls.record(poll * 500)));
}

#[test]
fn polls_are_counted_anew_after_the_clock_was_set_back() {
    let mut polls = PollHistory::default();
    assert!((0..20).all(|_| !polls.record(9_000)));
    assert!(!polls.record(5));
    assert_eq!(polls.last_ms(), Some(5));
}

#[test]
fn the_wait_is_estimated_from_the_rate_of_decisions() {
    assert_eq!(estimated_wait_ms(8_000, 1_000.0), Some(8_000));
    assert_eq!(estimated_wait_ms(0, 1_000.0), Some(0));
    for unknown_rate in [0.0, -1.0, f64::NAN] {
        assert_eq!(estimated_wait_ms(1, unknown_rate), None);
    }
    assert_eq!(estimated_wait_ms(u64::MAX, 0.001), None, "longer than a day");
}

#[test]
fn the_rate_of_decisions_is_a_moving_average() {
    let mut rate = DecisionRate::default();
    assert_eq!(rate.per_s(), 0.0);
    rate.observe(1_000, 0);
    rate.observe(2_000, 500);
    assert_eq!(rate.per_s(), 500.0);
    rate.observe(2_000, 9_999);
    rate.observe(1_500, 9_999);
    assert_eq!(rate.per_s(), 500.0, "readings that are not later are ignored");
    rate.observe(12_000, 500);
    assert!((rate.per_s() - 250.0).abs() < 1e-9, "half after one half-life: {}", rate.per_s());
}

fn any_request() -> impl Strategy<Value = (Vec<u8>, u16, bool)> {
    let tiers = prop::sample::subsequence((0u8..5).collect::<Vec<u8>>(), 1..=5).prop_shuffle();
    (tiers, 1u16..8, any::<bool>())
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(2_000))]

    /// An entry is unservable exactly if it got nothing even when all unsold tickets were its own.
    #[test]
    fn only_unservable_entries_are_rejected_early(
        (tiers, quantity, any_quantity) in any_request(),
        unsold in prop::collection::vec(0u64..8, 1..5),
    ) {
        let unsold = TicketsByTier::new(unsold);
        let candidate = AllocationCandidate {
            user: [1; 16],
            identity: None,
            quantity,
            tiers: &tiers,
            any_quantity,
            owned_by_user: 0,
            owned_by_identity: 0,
        };
        let limits = TicketLimits { per_order: 100, per_person: 100, per_identity: None };
        let decisions = allocate(&limits, &unsold, None, &[candidate]).decisions;
        let served = matches!(decisions.first(), Some(AllocationDecision::Hold { .. }));
        let min_quantity = min_quantity(quantity, any_quantity);
        prop_assert_eq!(is_unservable(&tiers, min_quantity, &unsold), !served);
    }

    #[test]
    fn chances_never_improve_further_back(
        wanted_before in 0u64..1_000,
        more in 0u64..1_000,
        quantity in 1u16..8,
        available in 0u64..1_000,
        held in 0u64..1_000,
        unsold_elsewhere in 0u64..100,
        paid_permille in 0u16..=1_100,
    ) {
        let outlook =
            TierOutlook { wanted_before, available, held, unsold_elsewhere, paid_permille };
        let chance = best_chance(quantity, [outlook]);
        let further_back = TierOutlook { wanted_before: wanted_before + more, ..outlook };
        prop_assert!(best_chance(quantity, [further_back]) <= chance);
        let more_available = TierOutlook { available: available + more, ..outlook };
        prop_assert!(best_chance(quantity, [more_available]) >= chance);
    }

    #[test]
    fn pauses_between_polls_never_get_shorter_further_back(
        position in 0u64..200_000,
        more in 0u64..200_000,
        hold_ms in 1_000u64..86_400_000,
    ) {
        let pause_ms = poll_after_ms(Some(position), hold_ms);
        prop_assert!(pause_ms <= poll_after_ms(Some(position + more), hold_ms));
        prop_assert!((5_000..=30_000).contains(&pause_ms));
    }

    #[test]
    fn polls_are_counted_as_if_every_time_was_kept(
        pauses in prop::collection::vec(0u64..1_500, 0..80),
    ) {
        let (mut polls, mut times, mut now_ms) = (PollHistory::default(), Vec::new(), 0);
        for pause in pauses {
            now_ms += pause;
            times.push(now_ms);
            let recent = times.iter().filter(|&&time| now_ms - time < 10_000).count();
            prop_assert_eq!(polls.record(now_ms), recent > 20);
        }
    }
}
