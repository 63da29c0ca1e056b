//! The end of a rush: tickets that are all on hold, and buyers who get none.

use super::*;
use region_api::venue_zone::VenueZone;

const LIST_FORM: &str = "id=\"list\"";
const JOIN_AGAIN: &str = "Choose tickets again";

/// Front seats are on hold until 09:15 UTC, and all other tickets are sold.
fn all_on_hold() -> Concert {
    let mut concert = Concert {
        waiting_list_hold_ms: Some(3_600_000),
        time_zone: Some(VenueZone::from_stored("Asia/Tokyo".into())),
        notice: Some("We have added <Thursday>: https://tickets.example/thursday.".into()),
        ..concert()
    };
    concert.queue.estimated_wait_ms = None;
    concert.tiers.iter_mut().for_each(|tier| tier.availability = TierAvailability::SoldOut);
    concert.tiers[0].availability = TierAvailability::NoneHere;
    concert.tiers[0].on_hold_until = Some("2027-01-15T09:15:00Z".parse().unwrap());
    concert
}

/// Checks the page of a wish for front seats in all languages, and returns it in English.
fn render_wish(concert: &Concert, reservation: &Reservation, has_enough: bool) -> String {
    let render = |request: &PageRequest<'_>| {
        let facts = ReservationFacts {
            wished: vec![WishedTier { has_enough, ..wished(&concert.tiers[0]) }],
            ..new_facts(concert, reservation)
        };
        render_reservation(request, facts).unwrap()
    };
    headings("/r/abc", render);
    render(&PageRequest::for_tests("en", "/r/abc", &TimeZone::UTC))
}

fn render_loser(concert: &Concert, has_enough: bool) -> String {
    let reason = Some(ReservationReason::SoldOut);
    let rejected = Reservation { reason, ..reservation(ReservationStatus::Rejected) };
    render_wish(concert, &rejected, has_enough)
}

fn assert_in_order(html: &str, parts: &[&str]) {
    parts.iter().fold(html, |rest, part| {
        rest.split_once(part).unwrap_or_else(|| panic!("{part}: {html}")).1
    });
}

#[test]
fn list_and_page_of_a_concert_say_until_when_all_tickets_are_on_hold() {
    let (mut concert, zone) = (all_on_hold(), TimeZone::UTC);
    let request = PageRequest::for_tests("en", "/", &zone);
    let status = |concert: &Concert| concert_row(&request, concert).status.to_plain_text();
    assert_eq!(status(&concert), "All on hold until about 18:15 JST");
    headings("/", |request| render_in(&concert, &request.language().tag));
    let parts = [
        "All tickets are sold or on hold",
        "18:15 JST",
        "Cannot get the tickets",
        "/waiting-list?",
    ];
    assert_in_order(&render_in(&concert, "en"), &parts);

    concert.tiers[0].on_hold_until = Some("2027-01-15T15:05:00Z".parse().unwrap());
    assert_eq!(status(&concert), "All on hold until about Sat 16 Jan 2027, 00:05 JST");
    concert.tiers[1].availability = TierAvailability::Few;
    assert!(status(&concert).starts_with("On sale now"));
    assert!(!render_in(&concert, "en").contains("sold or on hold"));
}

#[test]
fn a_buyer_with_a_poor_chance_is_asked_to_stay_and_offered_the_list() {
    let (concert, likely) = (all_on_hold(), reservation(ReservationStatus::Queued));
    let poor =
        Reservation { chance: Some(Chance::Slight), estimated_wait_ms: None, ..likely.clone() };
    let parts = [
        "&lt;Thursday&gt;: <a href=\"https://tickets.example/thursday\">",
        "not paid by about 18:15 JST",
        "Keep this page open",
        "/waiting-list?quantity=2",
        "later_tiers=true",
        "reservation=abc",
        "An address does not replace this page",
        "Updated at 18:03:20 JST",
    ];
    assert_in_order(&render_wish(&concert, &poor, false), &parts);
    assert!(!render_wish(&concert, &likely, true).contains("waiting-list"));
}

#[test]
fn a_loser_gets_the_list_first_and_chooses_again_only_among_free_tickets() {
    let mut concert = all_on_hold();
    let html = render_loser(&concert, false);
    let link = "<a href=\"https://tickets.example/thursday\">";
    let parts = ["<h1", "you did not get tickets", "18:15 JST", link, LIST_FORM, "Last buyer"];
    assert_in_order(&html, &parts);
    assert!(!html.contains(JOIN_AGAIN) && !html.contains("are paid for"), "{html}");

    (concert.tiers[0].availability, concert.tiers[0].on_hold_until) = (TierAvailability::Few, None);
    assert_in_order(&render_loser(&concert, false), &[LIST_FORM, JOIN_AGAIN]);
    assert_in_order(&render_loser(&concert, true), &[JOIN_AGAIN, LIST_FORM]);

    concert.tiers[0].availability = TierAvailability::SoldOut;
    let html = render_loser(&concert, false);
    assert_in_order(&html, &["<h1", "Sorry, no tickets are left", LIST_FORM]);
    assert!(!html.contains(JOIN_AGAIN), "{html}");
}

#[test]
fn a_buyer_on_the_list_is_led_to_the_entry_and_not_asked_to_join() {
    use region_api::wire::WaitingListStatus::{Ended, Waiting};
    let (concert, zone) = (all_on_hold(), TimeZone::UTC);
    let reason = Some(ReservationReason::SoldOut);
    let rejected = Reservation { reason, ..reservation(ReservationStatus::Rejected) };
    for status in [Waiting, Ended] {
        let facts = ReservationFacts {
            wished: vec![wished(&concert.tiers[0])],
            list_status: Some(status),
            ..new_facts(&concert, &rejected)
        };
        let request = PageRequest::for_tests("en", "/r/abc", &zone);
        let html = render_reservation(&request, facts).unwrap();
        assert_eq!(html.contains("You are on the waiting list"), status == Waiting, "{html}");
        assert_eq!(html.contains("Join the waiting list"), status == Ended, "{html}");
    }
}

#[test]
fn fewer_tickets_are_no_choice_with_a_limit_of_one() {
    let single = Concert { max_per_order: 1, ..concert() };
    assert!(render_in(&concert(), "en").contains("Fewer tickets are fine"));
    assert!(!render_in(&single, "en").contains("Fewer tickets are fine"));
}

#[test]
fn the_form_of_a_loser_presets_later_tiers_unless_they_may_not_suit() {
    let is_preset = |concert: &Concert| {
        render_loser(concert, false).contains(r#"name="later_tiers" value="true" checked"#)
    };
    let mut concert = all_on_hold();
    concert.tiers[0].hidden = true;
    assert!(is_preset(&concert));
    concert.public_opens_at = Some(concert.as_of.plus_ms(60_000));
    assert!(!is_preset(&concert), "the code may not open the presale");
    concert.tiers[0].hidden = false;
    assert!(is_preset(&concert));
    concert.tiers[0].wheelchair = true;
    assert!(!is_preset(&concert));
}

#[test]
fn a_join_that_the_list_may_have_cancelled_leads_to_the_entry() {
    let cancelled = Reservation { amount: None, ..reservation(ReservationStatus::Cancelled) };
    let html = render_wish(&all_on_hold(), &cancelled, false);
    assert_in_order(&html, &["<h1", "no longer in the queue", "/night-ferries/waiting-list"]);
    assert!(!html.contains("You left the queue"), "{html}");
}

#[test]
fn a_loser_who_joined_before_the_last_buyer_reads_how_that_can_be() {
    let (concert, reason) = (concert(), Some(ReservationReason::SoldOut));
    let rejected = Reservation { reason, ..reservation(ReservationStatus::Rejected) };
    let served_until = Some(now().plus_ms(5_000));
    let facts = ReservationFacts {
        wished: vec![WishedTier { served_until, ..wished(&concert.tiers[0]) }],
        ..new_facts(&concert, &rejected)
    };
    let zone = TimeZone::UTC;
    let html = render_reservation(&PageRequest::for_tests("en", "/r/abc", &zone), facts).unwrap();
    assert_in_order(&html, &["Last buyer", "away from this page", "after your wait had ended"]);
}

#[test]
fn somebody_without_tickets_sees_that_the_others_came_earlier() {
    let sold_out =
        |reservation: &mut Reservation| reservation.reason = Some(ReservationReason::SoldOut);
    let text = without_tags(&render_front_seats(sold_out, ReservationStatus::Rejected));
    for part in [
        "Last buyer of Front seats10:00:00.400",
        "You10:00:00.712",
        "in the order in which they joined",
    ] {
        assert!(text.contains(part), "{part}: {text}");
    }
}
