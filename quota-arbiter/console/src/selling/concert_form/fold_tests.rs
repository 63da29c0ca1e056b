//! Which folds of the form are open, and what it asks before it publishes.

use askama::Template as _;
use region_api::Timestamp;

use super::{
    confirmation::warnings,
    form::ConcertForm,
    layout::ConcertFormPage,
    mistakes::FormMistakes,
    tests::{new_form, read, stored, typed},
};

/// The first word of each open fold.
fn open_folds(form: &ConcertForm, wrong_field: &str) -> String {
    let mut mistakes = FormMistakes::default();
    mistakes.add(wrong_field, "is wrong");
    let html = ConcertFormPage::new(form, &mistakes, "").render().unwrap();
    let folds = html.split("class=\"fold\" open>").skip(1);
    let summaries = folds.map(|it| it.split_once("<summary>").unwrap().1);
    Vec::from_iter(summaries.filter_map(|it| it.split([' ', ',', ':', '<']).next())).join(" ")
}

#[test]
fn a_fold_is_open_if_it_is_needed_or_has_a_mistake_a_change_or_an_unusual_value() {
    let plain = || ConcertForm::edit(read(&new_form()).unwrap());
    let abroad = read(&typed(new_form(), &[("vat_id", "XX1")])).unwrap();
    for (form, wrong_field, expected) in [
        (typed(ConcertForm::create(), &[("draft", "on")]), "", "Tickets Announcement"),
        (plain(), "", ""),
        (plain(), "hold_ms", "Rules Limits"),
        (plain(), "tier-0-fee", "Tickets Fee"),
        (typed(plain(), &[("tier-0-total", "5")]), "", "Tickets"),
        (ConcertForm::edit(abroad), "", "Web"),
        // Its category for a code and its hidden tier are inside the closed tickets.
        (ConcertForm::edit(stored()), "", "Conditions Fee Draw"),
    ] {
        assert_eq!(open_folds(&form, wrong_field), expected, "{wrong_field}");
    }
    let html = ConcertFormPage::new(&plain(), &FormMistakes::default(), "").render().unwrap();
    assert!(html.contains("· 1 tier, 1,200 tickets") && html.contains("· opens Sat 12 Jan 2047"));
}

#[test]
fn only_publishing_asks_about_gaps() {
    let asked = |form: ConcertForm, texts: &[(&str, &str)], now: &str| {
        let form = typed(form, texts);
        warnings(&form, &read(&form).unwrap(), now.parse::<Timestamp>().unwrap()).join(" ")
    };
    let (before, after) = ("2046-01-01T00:00:00Z", "2048-01-01T00:00:00Z");
    let all = "It has no date, so its tickets have none. It has no venue. It has neither a poster \
               nor a description.";
    assert_eq!(asked(new_form(), &[], before), all);
    assert_eq!(asked(new_form(), &[("draft", "on")], before), "");

    let whole = [("starts_at", "2047-06-12T20:00"), ("venue", "Dome"), ("description", "Songs")];
    assert_eq!(asked(new_form(), &whole, before), "");
    assert!(asked(new_form(), &whole, after).starts_with("Its date has passed."));
    let hidden = typed(new_form(), &[("tier-0-hidden", "on")]);
    assert!(asked(hidden, &whole, before).starts_with("All its tickets are hidden"));

    let saved = |draft| ConcertForm::edit(read(&typed(new_form(), &[("draft", draft)])).unwrap());
    assert_eq!(asked(saved("on"), &[("draft", "")], before), all);
    assert_eq!(asked(saved(""), &[("title", "Other")], before), "");
}
