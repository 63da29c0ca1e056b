//! The states of a concert and an entry with a draw.

use region_api::wire::{
    DrawPer, DrawReceipt, DrawResult, DrawSettings, DrawState, DrawStatus, RegionSeal,
    WinnersSummary,
};

use super::*;
use crate::draws::proof_view::{ProofFacts, render_proof};
use crate::reservation::draw_view::{EntryFacts, EntryStage, render_entry};

/// A draw whose entry opens so many minutes from now, closes 10 later, and is drawn after 20.
pub(super) fn with_draw(opens_in: i64, state: DrawState) -> Concert {
    let at = |later: i64| now().ms().saturating_add_signed((opens_in + later) * 60_000);
    let [entry_opens_at, entry_closes_at, draw_at] = [0, 10, 20].map(at).map(Timestamp::from_ms);
    let (name, per) = (concert().concert, DrawPer::User);
    let (wait_ms, save_card) = (1_000, false);
    let draw =
        DrawSettings { name, entry_opens_at, entry_closes_at, draw_at, wait_ms, per, save_card };
    Concert { draw: Some(draw), draw_state: Some(state), ..concert() }
}

pub(super) fn entry_id(arrival_ms: u64) -> ReservationId {
    ReservationId {
        region: concert().region,
        concert: concert().concert,
        entry: Entry::new(0, 1, 7).unwrap(),
        arrival_ms,
        user: UserHash([7; 16]),
        quantity: 2,
        tiers: [0].into_iter().collect(),
        any_quantity: false,
        identity: None,
    }
}

pub(super) fn status(concert: &Concert) -> DrawStatus {
    let (root, signed, region) = ("ab".repeat(32), String::new(), concert.region.clone());
    let last_number = Some("10".repeat(32));
    DrawStatus {
        draw: concert.concert.clone(),
        state: DrawState::Done,
        settings: concert.draw.clone().unwrap(),
        concerts: vec![concert.concert.clone()],
        terms: "boxoffice-draw-1 night-ferries 123 night-ferries/front=2200".into(),
        round: 123,
        paused: false,
        entries: 20_000,
        winners: Some(WinnersSummary {
            count: 1_100,
            root: root.clone(),
            persons: 20_000,
            last_number,
        }),
        seals: vec![RegionSeal {
            region,
            count: 20_000,
            root,
            sealed_at: now(),
            late: true,
            signed,
        }],
        missing: vec![RegionName::new("west").unwrap()],
        skipped: Default::default(),
        beacon: Some("cd".repeat(48)),
        winners_waiting: 0,
        region: concert.region.clone(),
        as_of: now(),
    }
}

pub(super) fn receipt(result: DrawResult) -> DrawReceipt {
    DrawReceipt {
        draw: concert().concert,
        state: DrawState::Done,
        result,
        wishes: Vec::new(),
        has_card: false,
        line: Some("a line".into()),
        index: Some(1),
        path: Vec::new(),
        number: Some("44".repeat(32)),
        place: Some(5_321),
        won: None,
        region: concert().region,
    }
}

#[test]
fn a_concert_takes_entries_before_its_sale_opens_and_later_says_who_comes_first() {
    use ConcertState::{Announced, Open};
    for (opens_in, state, expected) in [
        (5, Announced, "Entry to the draw opens on Friday 15 January 2027 at 10:08"),
        (-5, Announced, "Enter the draw</span></button>"),
        (-15, Announced, "The entry to the draw has closed"),
        (-15, Open, "you queue behind its winners and reserves"),
    ] {
        let concert = Concert { state, ..with_draw(opens_in, DrawState::Open) };
        let html = render_in(&concert, "en");
        assert!(html.contains(expected), "{expected}: {html}");
        assert_eq!(html.contains("Join the queue</span></button>"), opens_in == -15);
        headings("/", |request| render_in(&concert, &request.language().tag));
    }
}

#[test]
fn the_heading_of_an_entry_names_its_state() {
    use DrawResult::{Lost, NoCard, OtherEntry};
    use DrawState::{Done, Drawn, Open, Sealed};
    use ReservationStatus::{Cancelled, Queued, Rejected};
    for (opens_in, state, joined_after, status_now, result, expected) in [
        (-5, Open, 1, Queued, None, "You are in the draw"),
        (-15, Sealed, 1, Queued, None, "You are in the draw"),
        (-15, Sealed, 1, Queued, Some(NoCard), "You are not in the draw"),
        (-15, Sealed, 11, Queued, None, "You are in the queue behind the draw"),
        // A winner in the deferred queue is not told before the hold.
        (-25, Drawn, 1, Queued, None, "The draw is taking place"),
        (-25, Done, 1, Queued, None, "You are on the reserve list"),
        (-5, Open, 1, Cancelled, None, "You withdrew your entry"),
        (-25, Done, 1, Rejected, Some(Lost), "Sorry, you did not win the draw"),
        (-25, Done, 1, Rejected, Some(OtherEntry), "You are a reserve with another entry"),
    ] {
        let concert = with_draw(opens_in, state);
        let (status, receipt) = (status(&concert), result.map(receipt));
        let joined_at = status.settings.entry_opens_at.plus_ms(joined_after * 60_000);
        let reason = (status_now == Rejected).then_some(ReservationReason::SoldOut);
        let reservation = Reservation { amount: None, reason, ..reservation(status_now) };
        let facts = ReservationFacts { joined_at, ..new_facts(&concert, &reservation) };
        let entry = EntryFacts {
            stage: EntryStage::of(&facts, state >= Drawn).unwrap(),
            id: &entry_id(joined_at.ms()),
            draw: &status.settings,
            status: Some(&status),
            card: None,
            receipt: receipt.as_ref(),
        };
        let shown = headings("/r/abc", |request| render_entry(request, &facts, &entry).unwrap());
        assert_eq!(shown[0], expected);
    }
}

#[test]
fn a_proof_explains_the_result_and_names_late_and_missing_lists() {
    let concerts = [with_draw(-25, DrawState::Done)];
    let (status, id, receipt) = (status(&concerts[0]), entry_id(0), receipt(DrawResult::Lost));
    let (status, entry) = (&status, Some((&id, &receipt)));
    let facts = ProofFacts { status, concerts: &concerts, beacon_key: None, entry, now: now() };
    headings("/r/abc/draw", |request| render_proof(request, &facts).unwrap());

    let zone = TimeZone::UTC;
    let request = PageRequest::for_tests("en", "/r/abc/draw", &zone);
    let html = render_proof(&request, &facts).unwrap();
    for text in [
        "Your number put you at about place 5,300 of 20,000 people.",
        "The tickets ran out before your turn, after 1,100 winners.",
        "Sealed late",
        "This list did not arrive in time",
        "/public/123\"",
    ] {
        assert!(html.contains(text), "{text}: {html}");
    }
    let html = render_proof(&request, &ProofFacts { beacon_key: Some("0a"), ..facts }).unwrap();
    assert!(html.contains("--beacon-key 0a") && !html.contains("drand.sh"), "{html}");
}

#[test]
fn entrants_read_why_a_draw_waits_and_that_their_region_was_skipped() {
    use DrawState::{Closed, Done, Drawn, Sealed};
    let zone = TimeZone::UTC;
    let request = PageRequest::for_tests("en", "/r/abc", &zone);
    let (region, beacon) = ("waits until all of our servers", "waits for its public random value");
    for (opens_in, state, has_beacon, expected) in [
        (-20, Sealed, true, None),
        (-25, Closed, false, Some(region)),
        (-25, Sealed, false, Some(beacon)),
        (-25, Sealed, true, Some(region)),
        (-25, Drawn, true, Some(region)),
    ] {
        let concert = with_draw(opens_in, state);
        let status = DrawStatus { state, beacon: has_beacon.then(String::new), ..status(&concert) };
        let reservation = Reservation { amount: None, ..reservation(ReservationStatus::Queued) };
        let (stage, id, draw) = (EntryStage::Drawing, &entry_id(0), &status.settings);
        let entry =
            EntryFacts { stage, id, draw, status: Some(&status), card: None, receipt: None };
        let html = render_entry(&request, &new_facts(&concert, &reservation), &entry).unwrap();
        assert_eq!([region, beacon].into_iter().find(|text| html.contains(text)), expected);
    }

    let concerts = [with_draw(-25, Done)];
    let own = concerts[0].region.clone();
    let (missing, skipped) = (vec![own.clone()], [(own, now())].into());
    let status = &DrawStatus { seals: Vec::new(), missing, skipped, ..status(&concerts[0]) };
    let receipt = DrawReceipt { line: None, number: None, ..receipt(DrawResult::Lost) };
    let (id, concerts) = (entry_id(0), &concerts[..]);
    let entry = Some((&id, &receipt));
    let facts = ProofFacts { status, concerts, beacon_key: None, entry, now: now() };
    let html = render_proof(&request, &facts).unwrap();
    for text in ["The draw went on without it", "the seller decided to go on without waiting"] {
        assert!(html.contains(text), "{text}: {html}");
    }
    headings("/r/abc/draw", |request| render_proof(request, &facts).unwrap());
}
