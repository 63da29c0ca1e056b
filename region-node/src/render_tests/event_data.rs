//! The description of a concert for search engines.

use serde_json::{Value, json};

use super::*;

fn event_of(concert: &Concert) -> Option<Value> {
    let zone = TimeZone::get("Europe/Amsterdam").unwrap();
    let request = PageRequest::for_tests("de", "/concerts/night-ferries", &zone);
    let (form, problems) = (JoinForm::default(), JoinFormProblems::default());
    let html = render_concert(&request, concert, &form, problems, now()).unwrap();
    let (_, rest) = html.split_once("<script type=\"application/ld+json\">")?;
    Some(serde_json::from_str(rest.split_once('<').unwrap().0).unwrap())
}

#[test]
fn search_engines_get_the_public_facts_of_a_listed_concert() {
    let mut concert = Concert { title: "</script><!-- \"A\" & B".into(), ..concert() };
    concert.tiers[0].price = euros(123_450);
    concert.tiers[1].hidden = true;
    let event = event_of(&concert).unwrap();
    assert_eq!(event["name"], concert.title);
    assert_eq!(event["startDate"], "2027-06-12T20:00:00+02:00");
    assert_eq!(event["location"], json!({ "@type": "Place", "name": "Tidal Hall & Garden" }));
    let offers = event["offers"].as_array().unwrap().iter();
    let offers = offers.map(|it| ["price", "availability"].map(|key| it[key].as_str().unwrap()));
    assert_eq!(
        Vec::from_iter(offers),
        [["1234.50", "https://schema.org/InStock"], ["45.00", "https://schema.org/SoldOut"]]
    );
    assert_eq!(event["eventStatus"], "https://schema.org/EventScheduled");

    concert.previous_starts_at = "2027-01-12T19:00:00Z".parse().ok();
    let event = event_of(&concert).unwrap();
    assert_eq!(event["eventStatus"], "https://schema.org/EventRescheduled");
    assert_eq!(event["previousStartDate"], "2027-01-12T20:00:00+01:00");

    let event = event_of(&Concert { state: ConcertState::Cancelled, ..concert.clone() }).unwrap();
    assert_eq!(event["eventStatus"], "https://schema.org/EventCancelled");
    assert_eq!([event.get("offers"), event.get("previousStartDate")], [None; 2]);
    assert_eq!(event_of(&Concert { unlisted: true, ..concert.clone() }), None);
    assert_eq!(event_of(&Concert { starts_at: None, ..concert }), None);
}
