//! The pages of a festival and of a train.

use rand::rngs::SmallRng;
use rand::{RngExt as _, SeedableRng as _};
use region_api::wire::{ConcertDefinition, PassDefinition, TierDefinition, TrainClass};

use super::*;
use crate::concerts::trip_choice::{TripChoice, choose_trip};

fn name(text: &str) -> TierName {
    TierName::new(text).unwrap()
}

fn on_sale(definition: ConcertDefinition) -> Concert {
    let products = definition.listed_products();
    let tiers = products.map(|it| it.public(&definition, TierAvailability::Plenty)).collect();
    let ConcertDefinition { stops, classes, trip_prices, .. } = definition;
    Concert { tiers, stops, classes, trip_prices, ..concert() }
}

/// Its last leg is sold out.
fn train() -> Concert {
    let mut definition = ConcertDefinition::new(String::new(), now(), Vec::new());
    definition.stops = ["Berlin", "Halle", "Erfurt", "Bamberg"].map(String::from).into();
    definition.classes = vec![TrainClass::new(name("second"), euros(1_200), 10)];
    definition.trip_prices.insert(name("second-1-3"), euros(1_900));
    definition.make_legs();
    let mut train = on_sale(definition);
    train.tiers[2].availability = TierAvailability::SoldOut;
    train
}

fn festival() -> Concert {
    let days = [("fri", 11), ("sat", 12)].map(|(tier, day)| TierDefinition {
        admits_from: format!("2027-06-{day}T12:00:00Z").parse().ok(),
        admits_until: format!("2027-06-{day}T21:00:00Z").parse().ok(),
        ..TierDefinition::new(name(tier), euros(8_000), 10)
    });
    let mut definition = ConcertDefinition::new(String::new(), now(), days.into());
    let takes = vec![name("fri"), name("sat")];
    definition.passes = vec![PassDefinition::new(name("weekend"), euros(15_000), takes)];
    on_sale(definition)
}

/// Checks the page in all languages, and returns its English text.
fn english_text(render: impl Fn(&PageRequest<'_>) -> String) -> String {
    headings("/", &render);
    let zone = TimeZone::get("Europe/Amsterdam").unwrap();
    without_tags(&render(&PageRequest::for_tests("en", "/", &zone)))
}

fn form_text(concert: &Concert, query: &str) -> String {
    let form = JoinForm::read(query.as_bytes());
    english_text(|it| render_concert(it, concert, &form, Default::default(), now()).unwrap())
}

fn ticket_text(concert: &Concert, tier: &str) -> String {
    let mut order = super::tickets::family_order(concert, "A");
    order.tickets[0].tier = name(tier);
    english_text(|request| render_tickets(request, &order, now()).unwrap())
}

#[test]
fn the_pages_of_a_train_name_the_trip_and_no_concert() {
    let cancelled = Concert { state: ConcertState::Cancelled, ..train() };
    for (text, expected) in [
        (form_text(&train(), ""), ["Berlin – Bamberg", "This trip is sold out"]),
        (form_text(&train(), "to=3"), ["Berlin – Erfurt", "€19.00"]),
        (form_text(&train(), "first=second-2-3"), ["Halle – Erfurt", "€12.00"]),
        (form_text(&cancelled, ""), ["This train is cancelled", "€36.00"]),
        (ticket_text(&train(), "second-2-4"), ["Halle – Bamberg", "this code on the train"]),
        (ticket_text(&train(), "second-2-3"), ["Halle – Erfurt", "first stop: Saturday"]),
    ] {
        assert!(expected.iter().all(|part| text.contains(part)), "{expected:?}: {text}");
        assert!(!text.to_lowercase().contains("concert"), "{text}");
    }
}

#[test]
fn the_pages_of_a_train_with_a_timetable_have_the_times_of_the_trip() {
    let times = [0, 60, 125, 190].map(|minutes| now().plus_ms(minutes * 60_000));
    let (time_zone, venue) = ("Europe/Lisbon".parse().ok(), "Berlin Hbf".to_owned());
    let train = Concert { stop_times: times.into(), time_zone, venue, as_of: now(), ..train() };
    let [_, halle, _, bamberg] = times.map(|at| at.to_string()[11..16].to_owned());

    let (form, ticket) = (form_text(&train, ""), ticket_text(&train, "second-2-4"));
    assert!(
        form.contains("Halle – Bamberg") && form.contains(&format!("Halle, {halle}")),
        "{form}"
    );
    for text in [&form, &ticket] {
        assert!(text.contains(&format!("{halle} – {bamberg}")), "{text}");
    }
    assert!(!ticket.contains("first stop") && !ticket.contains("Berlin"), "{ticket}");
}

#[test]
fn a_join_needs_stops_in_the_order_of_travel_whose_price_the_buyer_has_seen() {
    for (query, mistake, tier) in [
        ("from=1&to=3&n.second-1-3.full=1", None, "second-1-3"),
        ("from=2&to=3&first=second", None, "second-2-3"),
        ("from=2&to=3&n.second-1-3.full=1", Some("trip-changed"), "second-2-3"),
        ("from=2&to=3&n.second-1-3.full=1&show_trip=true", None, "second-2-3"),
        ("from=3&to=2&n.second-1-3.full=1", Some("trip-backwards"), "second-3-4"),
    ] {
        let mut form = JoinForm::read(query.as_bytes());
        assert_eq!(TripChoice::mistake(&train(), &form), mistake, "{query}");
        choose_trip(&train(), &mut form).unwrap();
        assert_eq!(form.first, tier, "{query}");
    }
}

#[test]
fn any_stops_lead_to_a_trip_that_can_be_sent_again() {
    let train = train();
    for seed in 0..300 {
        let rng = &mut SmallRng::seed_from_u64(seed);
        let [a, b, c, d] = [(); 4].map(|()| rng.random_range(-1..6_i32));
        let query = format!("from={a}&to={b}&n.second-{c}-{d}.full=1");
        let mut form = JoinForm::read(query.as_bytes());
        assert_eq!(choose_trip(&train, &mut form).unwrap().tiers.len(), 1, "{query}");
        let again = JoinForm::read(form.to_query().as_bytes());
        assert_eq!(TripChoice::mistake(&train, &again), None, "{query}");
    }
}

#[test]
fn a_ticket_of_a_festival_names_its_own_days() {
    let days = ["Friday 11", "Saturday 12"].map(|it| format!("{it} June 2027, 14:00 – 23:00"));
    for (tier, expected) in [("fri", [true, false]), ("weekend", [true, true])] {
        let text = ticket_text(&festival(), tier);
        assert_eq!(days.each_ref().map(|day| text.contains(day)), expected, "{text}");
    }
    assert!(form_text(&festival(), "").contains("Includes: fri + sat"));

    let returnable = Concert { refundable: true, transferable: true, ..festival() };
    assert!(form_text(&returnable, "").contains("until it becomes valid"));
}
