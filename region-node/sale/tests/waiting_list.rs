//! Tests of the plan of a waiting list's round.

use proptest::prelude::*;
use region_api::pack_products;
use sale::passes::PassPools;
use sale::waiting_list::OpenTickets::{All, AtMost, Exactly};
use sale::waiting_list::{ListSurvey, ListWish, ListedStock, OpenTickets, RegionList, WishStage};

/// An entry for tier 0, whose user has the number of its place.
fn entry(place: u8, quantity: u16) -> ListWish {
    let (place_ms, user) = (place.into(), [place; 16]);
    ListWish { place_ms, user, quantity, tiers: vec![0], ..ListWish::default() }
}

fn in_stage(stage: WishStage, place: u8) -> ListWish {
    ListWish { stage, ..entry(place, 1) }
}

/// A region without tickets, for which the arbiters report so many.
fn reported(unsold: u32) -> ListedStock {
    ListedStock { reported: Some(unsold), ..ListedStock::default() }
}

fn list(stock: ListedStock, wishes: Vec<ListWish>) -> RegionList {
    RegionList { tiers: vec![stock], wishes, ..RegionList::default() }
}

fn alone(stock: ListedStock, wishes: Vec<ListWish>) -> ListSurvey {
    ListSurvey { own: list(stock, wishes), ..ListSurvey::default() }
}

/// The called places, and the open tickets of tier 0.
fn outcome(survey: &ListSurvey) -> (Vec<u8>, OpenTickets) {
    let plan = survey.plan();
    (plan.calls.iter().map(|call| call.user[0]).collect(), plan.open[0])
}

#[test]
fn entries_are_outdated_while_their_region_lacks_a_public_product() {
    let knowing = |public: &[u16], wishes| RegionList {
        public_products: Some(public.iter().copied().collect()),
        ..list(reported(1), wishes)
    };
    for (other, is_outdated) in [
        (knowing(&[0], vec![entry(1, 1)]), true),
        (knowing(&[0], vec![in_stage(WishStage::Queued, 1)]), false),
        (knowing(&[0, 1, 64], vec![entry(1, 1)]), false),
        (list(reported(1), vec![entry(1, 1)]), false),
    ] {
        let own = knowing(&[0, 1], Vec::new());
        let survey = ListSurvey { own, others: vec![other], ..ListSurvey::default() };
        assert_eq!(survey.has_outdated_entries(), is_outdated, "{survey:?}");
    }
}

#[test]
fn free_tickets_go_to_the_first_entries_that_fit() {
    use WishStage::{Called, Queued, Skipped};
    let last_read = |quantity| ListWish { has_more: true, ..entry(1, quantity) };
    for (case, free, wishes, called, open) in [
        ("by place", 1, vec![entry(2, 1), entry(1, 1)], vec![1], AtMost(0)),
        ("a pair is passed", 1, vec![entry(1, 2), entry(2, 1)], vec![2], AtMost(0)),
        ("no entry fits", 1, vec![entry(1, 2)], vec![], All),
        ("tickets are left", 9, vec![entry(1, 2)], vec![1], AtMost(7)),
        ("a call keeps its ticket", 1, vec![entry(1, 1), in_stage(Called, 2)], vec![], AtMost(0)),
        ("the queue is first", 1, vec![entry(1, 1), in_stage(Queued, 2)], vec![], AtMost(0)),
        ("only a queue", 1, vec![in_stage(Queued, 1)], vec![], All),
        ("a busy buyer", 1, vec![in_stage(Skipped, 1)], vec![], Exactly(1)),
        ("unread entries fit", 5, vec![last_read(2), entry(2, 1)], vec![1], AtMost(0)),
        ("unread entries do not", 3, vec![last_read(2), entry(2, 1)], vec![1, 2], AtMost(0)),
    ] {
        assert_eq!(outcome(&alone(reported(free), wishes)), (called, open), "{case}");
    }
}

#[test]
fn a_call_names_the_first_tier_that_fits_and_the_tickets_that_it_has() {
    let wish = ListWish { tiers: vec![7, 0, 1], any_quantity: true, ..entry(1, 4) };
    let mut survey = alone(reported(0), vec![wish]);
    survey.own.tiers.push(reported(3));
    let plan = survey.plan();
    assert_eq!((plan.calls[0].tier, plan.calls[0].quantity), (1, 3));
    assert_eq!(plan.open, [All, AtMost(0)]);
}

#[test]
fn held_tickets_are_kept_if_they_are_offered_or_an_entry_could_get_them() {
    let held = ListedStock { held: 2, ..reported(2) };
    assert_eq!(outcome(&alone(held, vec![])).1, All);
    assert_eq!(outcome(&alone(held, vec![entry(1, 2)])), (vec![], Exactly(0)));
    assert!(alone(held, vec![entry(1, 2)]).plan().is_quiet);
    assert!(!alone(held, vec![in_stage(WishStage::Called, 1)]).plan().is_quiet);
    assert_eq!(outcome(&alone(ListedStock { offered: 1, ..held }, vec![])).1, Exactly(1));
}

#[test]
fn a_recovery_a_silent_region_and_an_unreported_sale_free_no_ticket() {
    let stock = ListedStock { available: 1, ..reported(3) };
    let survey = alone(stock, vec![entry(1, 1), entry(2, 1)]);
    assert_eq!(outcome(&survey).0, [1, 2]);

    let doubts: [fn(&mut ListSurvey); 3] = [
        |it| it.own.is_recovering = true,
        |it| it.lacks_region = true,
        |it| it.own.tiers[0].just_sold = 2,
    ];
    for doubt in doubts {
        let mut survey = survey.clone();
        doubt(&mut survey);
        assert_eq!(outcome(&survey).0, [1]);
    }
}

#[test]
fn a_region_keeps_a_ticket_without_a_call_until_the_arbiters_have_reported_it() {
    let east = list(ListedStock { available: 1, ..reported(1) }, vec![]);
    for (reported, called) in [(None, vec![]), (Some(0), vec![]), (Some(1), vec![1])] {
        let stock = ListedStock { reported, ..ListedStock::default() };
        let survey = ListSurvey { others: vec![east.clone()], ..alone(stock, vec![entry(1, 1)]) };
        assert_eq!(outcome(&survey), (called, AtMost(0)));
    }
}

#[test]
fn a_ticket_that_two_regions_list_while_it_moves_causes_one_call() {
    let stock = ListedStock { available: 1, ..reported(1) };
    let others = vec![list(stock, vec![entry(1, 1)])];
    assert!(ListSurvey { others, ..alone(stock, vec![entry(2, 1)]) }.plan().calls.is_empty());
}

#[test]
fn parties_are_passed_after_a_call_found_no_run_until_the_supply_changes() {
    let seats = ListedStock { has_seats: true, ..reported(4) };
    let mut survey = alone(seats, vec![entry(1, 2), entry(2, 2), entry(3, 1)]);
    assert_eq!(outcome(&survey).0, [1], "one party at a time");

    let supply = survey.plan().calls[0].supply;
    survey.own.wishes[0].missed_supply.insert(0, supply);
    assert_eq!(outcome(&survey).0, [3]);

    survey.own.wishes.pop();
    survey.own.tiers[0] = ListedStock { ended: 1, reported: Some(3), ..seats };
    assert_eq!(outcome(&survey), (vec![], All), "a sale joins no seats");
    survey.own.tiers[0].reported = Some(4);
    assert_eq!(outcome(&survey).0, [1], "a return may");
}

#[test]
fn a_return_is_wanted_only_if_it_lets_a_wish_fit() {
    let wants =
        |free, wishes, tickets, run| alone(reported(free), wishes).wants_return(0, tickets, run);
    assert!(!wants(0, vec![], 1, 9));
    assert!(wants(0, vec![entry(1, 1)], 2, 9));
    assert!(!wants(0, vec![entry(1, 2)], 1, 9));
    assert!(wants(1, vec![entry(1, 2)], 1, 9), "with the ticket that is left");
    assert!(!wants(0, vec![entry(1, 2)], 2, 1), "the seats are apart");
    assert!(!wants(1, vec![entry(1, 1)], 1, 9), "an earlier return serves the entry");
    assert!(!wants(1, vec![in_stage(WishStage::Called, 1)], 1, 9));
}

/// Tiers 0 and 1 with so many tickets, and an entry at place 1 for product 130, which takes both.
fn with_pass_entry(unsold: [u32; 2]) -> ListSurvey {
    let wishes = vec![ListWish { tiers: pack_products([130]), ..entry(1, 1) }];
    let own = RegionList { tiers: unsold.map(reported).into(), wishes, ..RegionList::default() };
    ListSurvey { own, passes: PassPools::new([(130, vec![0, 1])]), ..ListSurvey::default() }
}

#[test]
fn an_entry_for_a_pass_takes_all_its_tiers_or_keeps_none() {
    let plan = with_pass_entry([5, 1]).plan();
    assert_eq!((plan.calls[0].tier, plan.open), (130, vec![AtMost(4), AtMost(0)]));
    assert_eq!(outcome(&with_pass_entry([5, 0])), (vec![], All));

    for (unsold, called) in [([1, 1], 1), ([1, 0], 2)] {
        let mut survey = with_pass_entry(unsold);
        survey.own.wishes.push(entry(2, 1));
        assert_eq!(outcome(&survey).0, [called]);
    }

    let mut crowd = with_pass_entry([9, 3]);
    crowd.own.wishes[0].has_more = true;
    assert_eq!(crowd.plan().open, [AtMost(6), AtMost(0)], "unread entries get what fits them");
}

#[test]
fn a_return_is_wanted_if_it_completes_a_pass() {
    for (unsold, returned, is_wanted) in
        [([0, 0], 130, true), ([0, 0], 1, false), ([5, 0], 1, true), ([5, 0], 0, false)]
    {
        assert_eq!(with_pass_entry(unsold).wants_return(returned, 1, 9), is_wanted, "{unsold:?}");
    }
}

proptest! {
    #[test]
    fn three_regions_together_call_the_same_entries_as_one_list(
        free in 0..20_u32,
        entries in prop::collection::vec((0..3_usize, 1..5_u16), 0..20),
    ) {
        let mut lists = vec![list(reported(free), Vec::new()); 3];
        let (mut left, mut expected) = (free, Vec::new());
        for ((region, quantity), place) in entries.into_iter().zip(0_u8..) {
            lists[region].wishes.push(entry(place, quantity));
            if u32::from(quantity) <= left {
                left -= u32::from(quantity);
                expected.push(place);
            }
        }

        let mut called = Vec::new();
        for region in 0..3 {
            let mut others = lists.clone();
            let own = others.remove(region);
            called.extend(outcome(&ListSurvey { own, others, ..ListSurvey::default() }).0);
        }
        called.sort_unstable();
        prop_assert_eq!(called, expected);
    }
}

#[test]
fn a_skipped_entry_is_passed_only_if_its_tickets_are_free_at_its_turn_and_it_gets_no_others() {
    let skipped = |place| in_stage(WishStage::Skipped, place);
    for (free, wishes, passed) in [
        (1, vec![skipped(1), entry(2, 1), skipped(3)], vec![1]),
        (0, vec![skipped(1)], vec![]),
        (2, vec![entry(1, 1), skipped(1)], vec![]),
    ] {
        let plan = alone(reported(free), wishes).plan();
        assert_eq!(Vec::from_iter(plan.passed.iter().map(|user| user[0])), passed);
    }
}
