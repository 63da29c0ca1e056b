//! The form of a concert before its sale opens.

use super::*;

fn announced() -> Concert {
    Concert { state: ConcertState::Announced, sale_opens_at: now().plus_ms(50_000), ..concert() }
}

fn attribute(concert: &Concert, name: &str) -> Option<String> {
    let html = render_in(concert, "en");
    Some(html.split_once(&format!(" {name}=\""))?.1.split_once('"')?.0.to_owned())
}

#[test]
fn the_form_counts_down_to_the_sale_and_then_to_the_end_of_its_presale() {
    let (sale, public) = (announced().sale_opens_at, Some(now().plus_ms(90_000)));
    for (concert, expected) in [
        (announced(), Some(sale)),
        (Concert { public_opens_at: public, ..announced() }, Some(sale)),
        (Concert { public_opens_at: public, ..concert() }, public),
        (Concert { guests: false, ..announced() }, None),
        (concert(), None),
    ] {
        assert_eq!(attribute(&concert, "data-opens"), expected.map(|at| at.to_string()));
        headings("/", |request| render_in(&concert, &request.language().tag));
    }
}

#[test]
fn a_code_can_be_checked_before_the_opening() {
    let presale = Concert { public_opens_at: Some(now().plus_ms(90_000)), ..announced() };
    let code_only = Concert { tiers: Vec::new(), has_tier_codes: true, ..announced() };
    for (concert, expected) in [(presale, true), (code_only, true), (announced(), false)] {
        assert_eq!(render_in(&concert, "en").contains("Use the code</button>"), expected);
    }
}

#[test]
fn a_new_time_or_price_replaces_the_form_but_fewer_tickets_do_not() {
    let is_replaced = |change: fn(&mut Concert)| {
        let mut changed = announced();
        change(&mut changed);
        attribute(&changed, "data-version") != attribute(&announced(), "data-version")
    };
    assert!(is_replaced(|it| it.sale_opens_at = now().plus_ms(60_000)));
    assert!(is_replaced(|it| it.tiers[0].price = euros(1)));
    assert!(!is_replaced(|it| it.tiers[0].availability = TierAvailability::NoneHere));
}

#[test]
fn a_public_page_stays_the_same_from_second_to_second() {
    let zone = TimeZone::UTC;
    let request = PageRequest::for_tests("en", "/concerts/night-ferries", &zone).timeless();
    for concert in [announced(), concert()] {
        let [first, later] = [now(), now().plus_ms(40_000)].map(|now| {
            let (form, problems) = (JoinForm::default(), JoinFormProblems::default());
            render_concert(&request, &concert, &form, problems, now).unwrap()
        });
        assert_eq!(first, later);
    }
}
