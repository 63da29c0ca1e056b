//! Passes, windows and trains in the form.

use askama::Template as _;
use region_api::wire::ConcertDefinition;
use serde_json::json;

use super::{
    form::ConcertForm,
    layout::ConcertFormPage,
    mistakes::FormMistakes,
    tests::{new_form, read, typed},
};

fn festival_form() -> ConcertForm {
    let texts = [
        ("starts_at", "2047-06-14T14:00"),
        ("ends_at", "2047-06-15T23:00"),
        ("tier-0-name", "stalls"),
        ("tier-1-title", "Saturday"),
        ("tier-1-price", "90"),
        ("tier-1-total", "100"),
        ("tier-1-admits_from", "2047-06-15T12:00"),
        ("tier-1-admits_until", "2047-06-15T23:00"),
        ("pass-0-title", "Weekend"),
        ("pass-0-price", "150"),
        ("pass-0-hidden", "on"),
        ("pass-0-opens-tier-0", "on"),
        ("pass-0-opens-tier-1", "on"),
        ("code-0-text", "FANS-47"),
        ("code-0-opens-pass-0", "on"),
    ];
    typed(new_form(), &texts)
}

fn train_form() -> ConcertForm {
    let texts = [
        ("tier-0-title", ""),
        ("tier-0-price", ""),
        ("tier-0-total", ""),
        ("starts_at", "2047-06-14T20:00"),
        ("stops", "Berlin \r\n\r\nHalle\r\nErfurt"),
        ("class-0-title", "Second class"),
        ("class-0-price", "12"),
        ("class-0-total", "300"),
        ("class-0-category-0-title", "Child"),
        ("class-0-category-0-price", "6"),
        ("trip-0-class", "0"),
        ("trip-0-from", "0"),
        ("trip-0-to", "2"),
        ("trip-0-price", "20"),
    ];
    let mut form = typed(new_form(), &texts);
    form.remove_blank_rows();
    form
}

#[test]
fn a_pass_takes_the_ticked_tiers_and_a_code_opens_it() {
    let festival = read(&festival_form()).unwrap();
    assert_eq!(json!(festival.passes[0].takes), json!(["stalls", "saturday"]));
    assert_eq!(json!(festival.codes[0].tiers), json!(["weekend"]));
    let from = festival.tiers[1].admits_from.unwrap();
    assert_eq!(festival.time_text(from), "2047-06-15 12:00 CEST");
}

#[test]
fn the_page_has_each_saved_value_and_an_untouched_form_changes_nothing() {
    for new in [festival_form(), train_form()] {
        let saved = read(&new).unwrap();
        let form = ConcertForm::edit(saved.clone());
        assert_eq!(read(&form), Ok(saved));
        let html = ConcertFormPage::new(&form, &FormMistakes::default(), "").render().unwrap();
        for field in form.values.fields().filter(|it| form.values.is_filled(it)) {
            assert!(field == "concert" || html.contains(&format!("name=\"{field}\"")), "{field}");
        }
    }
}

#[test]
fn windows_follow_the_start_and_a_copy_needs_new_ones() {
    let festival = read(&festival_form()).unwrap();
    let mut form = ConcertForm::edit(festival.clone());
    for (start, day) in [("2047-06-21", "2047-06-22"), ("2047-06-07", "2047-06-08")] {
        form.values.set("starts_at", &format!("{start}T14:00"));
        form.follow_start();
        let from = read(&form).unwrap().tiers[1].admits_from.unwrap();
        assert_eq!(festival.time_text(from), format!("{day} 12:00 CEST"));
    }
    assert!(read(&ConcertForm::copy(festival)).unwrap_err().at("tier-1-admits_from").is_some());
}

#[test]
fn a_timetable_follows_the_start_and_a_published_stop_can_be_corrected() {
    let texts = [("starts_at", "2047-06-14T23:00"), ("stop_times", "23:00\r\n23:40\r\n01:05")];
    let train = read(&typed(train_form(), &texts)).unwrap();
    assert_eq!(train.time_text(train.stop_times[2]), "2047-06-15 01:05 CEST");

    let texts = [("starts_at", "2047-06-14T23:30"), ("stops", "Berlin\nHalle (Saale)\nErfurt")];
    let mut form = typed(ConcertForm::edit(train.clone()), &texts);
    form.follow_start();
    let late = read(&form).unwrap();
    assert_eq!(late.stop_times_text(), "23:30, 00:10, 01:35");
    assert_eq!(late.check_change(&train), Ok(()));
}

#[test]
fn a_class_sets_all_its_legs_and_a_draft_can_lose_a_stop() {
    let train = read(&train_form()).unwrap();
    let trip = train.product_named("second-1-3").unwrap().body;
    assert_eq!(trip.title, "Berlin – Erfurt, Second class");
    assert_eq!((trip.total, trip.price.amount, trip.prices[0].amount), (300, 2_000, 1_000));

    let draft = ConcertForm::edit(ConcertDefinition { draft: true, ..train });
    let mut form = typed(draft, &[("class-0-total", "400"), ("tier-1-price", "9")]);
    let legs = |form: &ConcertForm| {
        Vec::from_iter(read(form).unwrap().tiers.into_iter().map(|it| (it.total, it.price.amount)))
    };
    assert_eq!(legs(&form), [(400, 1_200), (400, 900)]);
    form.press("remove-trip-0");
    assert_eq!(legs(&typed(form, &[("stops", "Berlin\nHalle")])), [(400, 1_200)]);
}

#[test]
fn a_mistake_is_at_its_field() {
    let one_day = typed(festival_form(), &[("pass-0-opens-tier-1", "")]);
    for (form, field, text, expected) in [
        (one_day, "pass-0-opens-tier-0", "", "Must name the tiers"),
        (festival_form(), "pass-0-name", "stalls", "Is in use"),
        (festival_form(), "tier-1-admits_until", "", "Is missing"),
        (new_form(), "stops", "Berlin\nHalle", "A train needs a class"),
        (train_form(), "stops", "Berlin\nHalle\nHalle", "Halle is named twice"),
        (train_form(), "stop_times", "20:00, 20:40", "Has 2 times for 3 stops"),
        (train_form(), "stop_times", "20:00, 2040", "\"2040\" is no time"),
        (train_form(), "class-0-total", "", "Enter how many places"),
        (train_form(), "trip-0-to", "0", "Choose a stop"),
    ] {
        let mistakes = read(&typed(form, &[(field, text)])).unwrap_err();
        assert!(mistakes.at(field).is_some_and(|it| it.starts_with(expected)), "{mistakes:?}");
    }
}
