//! Tests of the rules for buyers who are away.

use sale::allocate::TicketsByTier;
use sale::passes::PassPools;
use sale::presence::{AwaitedPools, TimeThere, hoped_for, is_late_hold, take};
use sale::waiting_list::WishStage::{Called, Queued, Skipped, Waiting};
use sale::waiting_list::{ListSurvey, ListWish, RegionList};

/// One ticket of tier 0 and two of tier 1. The pass 64 takes from both.
fn stock() -> (TicketsByTier, PassPools) {
    let passes = PassPools::new([(64, vec![0, 1])]);
    (TicketsByTier::new([1, 2]).with_passes(&passes), passes)
}

#[test]
fn a_buyer_is_there_for_the_pause_with_its_jitter_and_three_minutes() {
    for (pause_ms, has_link, owed_ms, stored_ms) in [
        (5_000, false, 186_500, 231_500),
        (60_000, false, 258_000, 378_000),
        (30_000, true, 519_000, 579_000),
    ] {
        assert_eq!(TimeThere::after_answer(pause_ms, has_link), TimeThere { owed_ms, stored_ms });
    }
}

#[test]
fn a_hold_within_two_minutes_of_the_join_is_not_late() {
    let are_late = [0, 121_000, 121_001].map(|now_ms| is_late_hold(1_000, now_ms));
    assert_eq!(are_late, [false, false, true]);
}

#[test]
fn buyers_hope_for_two_fifths_of_the_unsold_tickets_or_one_order() {
    assert_eq!([0, 3, 5, 1_000].map(|unsold| hoped_for(unsold, 4)), [0, 3, 4, 400]);
}

#[test]
fn a_request_takes_from_its_first_product_that_has_enough() {
    let cases: [(&[u8], u16, bool, [u64; 2]); 4] = [
        (&[0, 1], 1, true, [0, 2]),
        (&[0, 1], 2, true, [1, 0]),
        (&[64], 1, true, [0, 1]),
        (&[64, 0], 2, false, [1, 2]),
    ];
    for (tiers, need, is_served, left) in cases {
        let mut tickets = stock().0;
        assert_eq!(take(&mut tickets, tiers, need), is_served, "{need} of {tiers:?}");
        assert_eq!([0, 1].map(|tier| tickets.in_tier(tier)), left, "{need} of {tiers:?}");
    }
}

#[test]
fn a_pool_is_awaited_if_a_wish_of_any_region_fits_it() {
    let wish = |stage, quantity, tiers: &[u8]| ListWish {
        stage,
        quantity,
        tiers: tiers.to_vec(),
        ..ListWish::default()
    };
    let or_fewer = ListWish { any_quantity: true, ..wish(Queued, 4, &[0]) };
    for (case, wish, has_list, expected) in [
        ("a join", wish(Queued, 1, &[0]), false, [true, false]),
        ("a pair", wish(Queued, 2, &[0, 1]), false, [false, true]),
        ("any quantity", or_fewer, false, [true, false]),
        ("a pass", wish(Queued, 1, &[64]), false, [true, true]),
        ("an entry", wish(Waiting, 1, &[1]), true, [false, true]),
        ("a removed list", wish(Waiting, 1, &[1]), false, [false, false]),
        ("a skipped entry", wish(Skipped, 1, &[1]), true, [false, false]),
        ("a call", wish(Called, 1, &[1]), true, [false, true]),
        ("a call with its hold", wish(Called, 0, &[1]), true, [false, false]),
    ] {
        let (tickets, passes) = stock();
        let list = RegionList { wishes: vec![wish], ..RegionList::default() };
        let here = ListSurvey { own: list.clone(), passes, ..ListSurvey::default() };
        let there = ListSurvey { own: RegionList::default(), others: vec![list], ..here.clone() };
        for survey in [here, there] {
            let awaited = AwaitedPools::of(&survey, &tickets, has_list);
            assert_eq!([0, 1].map(|pool| awaited.has_any(&[pool])), expected, "{case}");
        }
    }
}
