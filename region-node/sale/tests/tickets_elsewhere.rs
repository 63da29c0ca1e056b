//! Ticket limits of buyers who use several regions.

use sale::limits::{PEER_SILENCE_GAP_MAX, PEER_SKIPPED_AFTER, SKIPPED_PEER_ASKED_EVERY};
use sale::tickets_elsewhere::{
    BuyerStatus, PeerContact, RegionAnswers, TicketsElsewhere, registrar,
};
use std::time::Duration;

/// Buyers whose registrar is region 0, 1 and 2.
const BUYERS: [u128; 3] = [30, 31, 32];

fn tickets(tickets: u32, last_held_ms: u64) -> TicketsElsewhere {
    TicketsElsewhere { tickets, last_held_ms: Some(last_held_ms), ..Default::default() }
}

#[test]
fn earlier_tickets_elsewhere_count_towards_the_limits() {
    let (user, document) = (tickets(3, 999), tickets(2, 5_000));
    let free = |of_user, of_identity| BuyerStatus::Free { of_user, of_identity };
    assert_eq!(BuyerStatus::new(user, Some(document), 1_000), free(3, 2));
    assert_eq!(BuyerStatus::new(user, None, 1_000), free(3, 0));
    assert_eq!(BuyerStatus::new(TicketsElsewhere::default(), None, 1_000), free(0, 0));
}

#[test]
fn a_hold_elsewhere_ends_older_requests() {
    assert_eq!(BuyerStatus::new(tickets(1, 1_000), None, 1_000), BuyerStatus::HasTickets);
    let on_hold = TicketsElsewhere { on_hold: true, ..tickets(1, 1) };
    assert_eq!(BuyerStatus::new(on_hold, None, 1_000), BuyerStatus::HasTickets);
}

#[test]
fn nothing_is_decided_about_a_buyer_who_is_being_decided_elsewhere() {
    let (free, deciding) =
        (TicketsElsewhere::default(), TicketsElsewhere { is_deciding: true, ..tickets(0, 0) });
    assert_eq!(BuyerStatus::new(deciding, None, 1_000), BuyerStatus::Undecided);
    assert_eq!(BuyerStatus::new(free, Some(deciding), 1_000), BuyerStatus::Undecided);
}

#[test]
fn the_tickets_of_all_regions_are_added_up() {
    let mut answers = RegionAnswers::new(3);
    answers.add_tickets(7, tickets(1, 5));
    answers.add_tickets(7, TicketsElsewhere { on_hold: true, ..tickets(2, 4) });
    assert_eq!(answers.of(7), TicketsElsewhere { on_hold: true, ..tickets(3, 5) });
    assert_eq!(answers.of(8), TicketsElsewhere::default());
}

#[test]
fn only_buyers_who_may_have_tickets_in_a_silent_region_wait_for_it() {
    assert_eq!(BUYERS.map(|buyer| registrar(buyer, 3)), [0, 1, 2]);
    let waiting = |answers: &RegionAnswers| BUYERS.map(|buyer| answers.of(buyer).is_deciding);
    let mut answers = RegionAnswers::new(3);
    answers.add_question(2, BUYERS[1]);
    assert_eq!(waiting(&answers), [false; 3], "all regions have answered");
    answers.add_silence(2, false);
    assert_eq!(waiting(&answers), [false, true, true], "region 2 asked about one, registered one");
    answers.add_silence(0, true);
    assert_eq!(waiting(&answers), [true; 3], "the registrar of buyer 0 is skipped");
    let mut answers = RegionAnswers::new(3);
    answers.add_silence(2, true);
    assert_eq!((waiting(&answers), answers.skipped().collect()), ([false; 3], vec![2]));
}

#[test]
fn regions_are_asked_again_about_buyers_whom_others_have_asked_about() {
    let mut answers = RegionAnswers::new(3);
    answers.add_tickets(BUYERS[0], tickets(1, 5));
    answers.add_tickets(BUYERS[1], tickets(2, 5));
    answers.add_question(2, BUYERS[1]);
    assert_eq!(answers.begin_second_round(), [BUYERS[1]].into());
    assert_eq!(answers.of(BUYERS[0]), tickets(1, 5));
    answers.add_tickets(BUYERS[1], tickets(3, 6));
    assert_eq!(answers.of(BUYERS[1]), tickets(3, 6), "only the second answer counts");
}

#[test]
fn a_region_is_skipped_after_ten_seconds_without_an_answer_and_then_asked_now_and_then() {
    let (start, gap) = (Duration::from_secs(100), PEER_SILENCE_GAP_MAX);
    let mut contact = PeerContact::default();
    assert!(!contact.may_skip(start) && contact.is_due(start));
    contact.note(start, false);
    contact.note(start + gap, false);
    let long = start + PEER_SKIPPED_AFTER;
    assert!(!contact.may_skip(start + gap) && contact.is_due(start + gap));
    contact.note(long, false);
    assert!(contact.may_skip(long) && !contact.is_due(long));
    assert!(contact.is_due(long + SKIPPED_PEER_ASKED_EVERY));
    contact.note(long + SKIPPED_PEER_ASKED_EVERY, true);
    assert!(!contact.may_skip(long * 2));
}

#[test]
fn two_failures_far_apart_are_not_one_long_silence() {
    let (start, later) = (Duration::from_secs(100), Duration::from_secs(150));
    let mut contact = PeerContact::default();
    contact.note(start, false);
    contact.note(later, false);
    assert!(!contact.may_skip(later));
}

/// One region's way to a hold for a buyer who may have one ticket.
#[derive(Debug, Clone, Copy, Default)]
struct RegionSteps {
    done: u8,
    announced: bool,
    is_free: bool,
    holds: bool,
}

/// Whether some order of the steps of two regions lets both hold a ticket.
fn may_both_hold(regions: [RegionSteps; 2], announces: bool) -> bool {
    if regions.iter().all(|region| region.holds) {
        return true;
    }
    (0..2).any(|at| {
        let (mut next, other) = (regions, regions[1 - at]);
        let region = &mut next[at];
        match region.done {
            0 => region.announced = announces,
            // The other region reads its announcements first, then its holds.
            1 => region.is_free = !other.announced,
            2 => region.is_free &= !other.holds,
            3 => region.holds = region.is_free,
            4 => region.announced = false,
            _ => return false,
        }
        region.done += 1;
        may_both_hold(next, announces)
    })
}

#[test]
fn in_no_order_of_steps_do_two_regions_hold_tickets_for_the_same_buyer() {
    assert!(!may_both_hold(Default::default(), true));
    assert!(may_both_hold(Default::default(), false), "without announcements they would");
}
