//! Seats on the pages.

use region_api::seat_map::{MapPoint, SeatBlock, SeatPlan};
use region_api::{SeatMap, SeatRun};

use super::*;
use crate::reservation::reservation_view::reservation_row;
use crate::seat_pages::choice_view::{SeatChoiceFacts, render_seat_choice};
use crate::tickets::seat_view::SeatsInHall;

/// Four seats in a row, whose section has markup in its name.
fn map(has_coordinates: bool) -> SeatMap {
    let points = (0..4).filter(|_| has_coordinates).map(|x| MapPoint { x, y: 5 });
    let names = ["1", "2", "3", "4"].map(String::from).to_vec();
    let block = SeatBlock::new("<b>\"Box\"".into(), "A".into(), names, &Vec::from_iter(points));
    let stage = has_coordinates.then_some(MapPoint { x: 2, y: 0 });
    SeatMap::new(&SeatPlan { stage, ..SeatPlan::new(vec![block]) }).unwrap()
}

fn seated_concert() -> Concert {
    let mut concert = concert();
    concert.tiers[0].seated = true;
    concert
}

fn with_seats(map: &SeatMap, status: ReservationStatus) -> Reservation {
    Reservation { seats: map.ticket_seats(SeatRun::new(1, 2), false), ..reservation(status) }
}

/// Checks the page in all languages, and returns the English one.
fn english(render: impl Fn(&PageRequest<'_>) -> String) -> String {
    headings("/r/abc", &render);
    render(&PageRequest::for_tests("en", "/r/abc", &TimeZone::UTC))
}

/// The number of dots in the path after that of the hall.
fn count_marks(html: &str) -> usize {
    let path = html.split("<path stroke-width").nth(1).and_then(|rest| rest.split("/>").next());
    path.map_or(0, |path| path.matches("h0").count())
}

#[test]
fn a_hold_names_its_seats_and_marks_them_if_the_map_has_coordinates() {
    for (has_coordinates, marks) in [(true, 2), (false, 0)] {
        let (map, concert) = (map(has_coordinates), seated_concert());
        let hold = with_seats(&map, ReservationStatus::Held);
        let html = english(|request| {
            let hall = SeatsInHall::new(Some(&map), &[1, 2]);
            let facts = ReservationFacts { hall, ..new_facts(&concert, &hold) };
            render_reservation(request, facts).unwrap()
        });
        let names = "&lt;b&gt;&quot;Box&quot;, Row A, Seats 2, 3";
        assert!(without_tags(&html).contains(names) && !html.contains("\"Box"), "{html}");
        assert_eq!(html.contains(&format!("Marked: {names}\"")), has_coordinates, "{html}");
        assert_eq!((count_marks(&html), html.contains(">Stage<")), (marks, has_coordinates));
    }
}

#[test]
fn a_refunded_ticket_keeps_its_name_but_is_neither_marked_nor_listed() {
    let (map, concert) = (map(true), seated_concert());
    let mut sold = with_seats(&map, ReservationStatus::Sold);
    sold.tickets = vec![Uuid::nil(), Uuid::max()];
    sold.refunded_tickets = vec![Uuid::nil()];
    let ticket = |index: usize, status| Ticket {
        ticket: sold.tickets[index],
        concert: concert.concert.clone(),
        tier: concert.tiers[0].tier.clone(),
        seat: Some(sold.seats[index].clone()),
        line: None,
        reservation: "abc".into(),
        status,
        code: "CODE".into(),
        code_from: None,
        transfer: None,
        name: None,
    };
    let order = TicketOrder {
        concert: &concert,
        reservation: "abc",
        tickets: vec![ticket(0, TicketStatus::Void), ticket(1, TicketStatus::Valid)],
        hall: SeatsInHall::new(Some(&map), &[1, 2]),
        state: Default::default(),
        first_number: 1,
        quantity: 2,
        amount: sold.amount,
        guest: None,
        sold_at: now(),
        mail: None,
        access: TicketAccess::Changeable,
    };
    let html = english(|request| render_tickets(request, &order, now()).unwrap());
    assert!(html.contains("Seat 2<") && html.contains("Seat 3<"), "{html}");
    assert!(count_marks(&html) == 1 && html.contains("Row A, Seat 3\""), "{html}");

    let zone = TimeZone::UTC;
    let row = reservation_row(&PageRequest::for_tests("en", "/me", &zone), Some(&concert), &sold);
    assert_eq!(row.seats.unwrap().to_plain_text(), "<b>\"Box\", Row A, Seat 3");
}

#[test]
fn only_a_group_that_wants_seats_reads_that_they_must_be_adjacent() {
    use ReservationStatus::{Queued, Rejected};
    let concert = seated_concert();
    for (status, tier, quantity, any_quantity, expected) in [
        (Queued, 0, 2, false, Some("You are waiting for 2 seats next to each other")),
        (Queued, 0, 2, true, Some("If there are not 2 together, you get fewer")),
        (Queued, 0, 1, false, None),
        (Queued, 1, 2, false, None),
        (Rejected, 0, 3, false, Some("there are no 3 seats left next to each other")),
        (Rejected, 0, 3, true, None),
        (Rejected, 1, 3, false, None),
    ] {
        let reason = (status == Rejected).then_some(ReservationReason::SoldOut);
        let place = Reservation { quantity, reason, ..reservation(status) };
        let html = english(|request| {
            let wished = vec![wished(&concert.tiers[tier])];
            let facts = ReservationFacts { wished, any_quantity, ..new_facts(&concert, &place) };
            render_reservation(request, facts).unwrap()
        });
        assert_eq!(html.contains("next to each other"), expected.is_some(), "{html}");
        assert!(html.contains(expected.unwrap_or_default()), "{html}");
    }
}

#[test]
fn the_page_of_a_concert_explains_its_seats_also_before_the_sale() {
    const TEXTS: [&str; 3] = ["Numbered seats", "one wheelchair space", "best available seats"];
    let mut seated = seated_concert();
    (seated.tiers[2].seated, seated.tiers[2].wheelchair) = (true, true);
    let announced = Concert { state: ConcertState::Announced, ..seated.clone() };
    for (concert, count) in [(seated, 1), (announced, 1), (concert(), 0)] {
        let html = render_in(&concert, "en");
        assert_eq!(TEXTS.map(|text| html.matches(text).count()), [count; 3], "{html}");
    }
}

#[test]
fn a_hold_links_to_other_seats_only_while_they_can_change() {
    let (map, concert) = (map(true), seated_concert());
    let hold = with_seats(&map, ReservationStatus::Held);
    for may_change_seats in [true, false] {
        let html = english(|request| {
            let facts = ReservationFacts { may_change_seats, ..new_facts(&concert, &hold) };
            render_reservation(request, facts).unwrap()
        });
        assert_eq!(html.contains("href=\"/r/abc/seats\""), may_change_seats, "{html}");
    }
}

#[test]
fn the_choice_of_seats_lists_its_offers_or_says_that_it_is_closed() {
    let (map, mut concert) = (map(false), seated_concert());
    let hold = with_seats(&map, ReservationStatus::Held);
    for (is_open, is_hidden, offers, expected) in [
        (true, false, 2, "<summary>&lt;b&gt;&quot;Box&quot;, Row A</summary>"),
        (true, true, 2, "data-free=\"/v1/reservations/abc/seats?format=bits"),
        (false, false, 0, "<strong>Other people are waiting"),
    ] {
        concert.tiers[0].hidden = is_hidden;
        let facts = SeatChoiceFacts {
            concert: &concert,
            reservation: &hold,
            map: &map,
            own: SeatRun::new(1, 2),
            free: is_open.then_some(map.seats()),
            problem: None,
            near: None,
            from: None,
            now: now(),
        };
        let html = english(|request| render_seat_choice(request, &facts).unwrap());
        assert!(html.contains(expected), "{html}");
        assert_eq!(html.matches("<button name=\"first_seat\"").count(), offers, "{html}");
    }
}
