//! A concert's texts in other languages: the choice of a language, and the checks.

use region_api::body;
use region_api::wire::{ConcertDefinition, OrderLine};
use serde_json::{Value, json};

fn parse(translations: &Value) -> Result<ConcertDefinition, String> {
    let fields = json!({
        "title": "Spring", "sale_opens_at": "2031-03-01T09:00:00Z", "translations": translations,
        "tiers": [{"tier": "A", "price": {"amount": 5000, "currency": "EUR"}, "total": 10}],
    });
    body::parse(fields.to_string().as_bytes()).map_err(|error| error.to_string())
}

#[test]
fn a_reader_gets_the_closest_language_or_else_the_original() {
    let concert = parse(&json!({
        "de": {"title": "Frühling\n"}, "de-CH": {"title": "Früelig"}, "fr": {"title": " "},
        "pt-br": {"title": "Primavera"}, "zh-Hant": {"title": "春"},
    }));
    let concert = concert.unwrap();
    for (language, title) in [
        ("de", "Frühling"),
        ("de-AT", "Frühling"),
        ("de-ch", "Früelig"),
        ("pt", "Primavera"),
        ("fr", "Spring"),
        ("zh-Hans", "Spring"),
        ("", "Spring"),
    ] {
        assert_eq!(concert.title_in(language), title, "{language}");
    }
}

#[test]
fn a_sold_price_is_translated_by_its_wording() {
    let concert = parse(&json!({"de": {"texts": {"Child": "Kind", "Passport": ""}}})).unwrap();
    let (title, proof) = (Some("Child".to_owned()), Some("Passport".to_owned()));
    let mut line = OrderLine { title, proof, ..OrderLine::default() };
    concert.translations.of("de").translate_line(&mut line);
    assert_eq!((line.title.as_deref(), line.proof.as_deref()), (Some("Kind"), Some("Passport")));
}

#[test]
fn a_mistake_names_its_language_and_its_text() {
    let languages = |count: usize, texts: Value| {
        Value::Object((0..count).map(|number| (format!("de-{number}"), texts.clone())).collect())
    };
    for (translations, message) in [
        (json!({"German": {}}), "a tag such as de"),
        (json!({"de_DE": {}}), "a tag such as de"),
        (json!({"de": {}, "DE": {}}), "de is defined twice"),
        (json!({"de": {"venue": "Halle"}}), "unknown field"),
        (json!({"de": {"title": "x".repeat(201)}}), "de, title: longer than 200"),
        (json!({"de": {"description": "x".repeat(2_001)}}), "de, description: has 2001 bytes"),
        (json!({"de": {"texts": {"A": "x".repeat(201)}}}), "de, \"A\": longer than 200"),
        (json!({"de": {"texts": {"": "x"}}}), "must not be empty"),
        (languages(33, json!({})), "may have 32 languages"),
        (languages(8, json!({"description": "x".repeat(1_990)})), "above 16000 bytes"),
    ] {
        let error = parse(&translations).unwrap_err();
        assert!(error.contains(message), "{error}");
    }
}

#[test]
fn a_change_that_leaves_a_translation_behind_is_named_once() {
    let before = parse(&json!({"de": {"title": "Frühling", "texts": {"A": "Parkett"}}})).unwrap();
    assert!(before.likely_mistakes(None).is_empty());

    let mut after = ConcertDefinition { title: "Summer".to_owned(), ..before.clone() };
    after.tiers[0].title = "Stalls".to_owned();
    let found = after.likely_mistakes(Some(&before));
    let expected =
        ["still have the former title in de", "have \"A\" in de, but the concert does not"];
    assert_eq!(Vec::from_iter(found.iter().map(|it| it.message.as_str())), expected);
    assert!(after.likely_mistakes(Some(&after)).is_empty());
}
