//! The shop's settings: their checks, and changes of the document.

use proptest::prelude::*;
use proptest::test_runner::RngSeed;
use region_api::body::parse;
use region_api::shop::{ShopChange, ShopChangeRefused, ShopDocument, ShopKey, ShopSettings};
use serde_json::{Value, json};

fn change(body: &Value) -> Result<ShopChange, String> {
    parse(body.to_string().as_bytes()).map_err(|error| error.to_string())
}

#[test]
fn a_change_keeps_other_keys_and_may_need_the_revision_that_was_seen() {
    let mut document = ShopDocument::default();
    let mut apply = |body: Value| document.apply(&change(&body).unwrap());
    apply(json!({ "settings": { "name": "Tide", "contact": "", "vat_id": "DE1" } })).unwrap();
    let stale = apply(json!({ "settings": { "name": "Ebb" }, "if_revision": 0 }));
    assert_eq!(stale, Err(ShopChangeRefused));
    apply(json!({ "settings": { "vat_id": null }, "if_revision": 1 })).unwrap();
    let expected = json!({ "revision": 2, "settings": { "name": "Tide", "contact": "" } });
    assert_eq!(json!(document), expected);
}

#[test]
fn a_bad_value_is_refused_with_its_key() {
    let svg = ShopSettings::encode_file(b"<svg xmlns='http://www.w3.org/2000/svg'/>");
    assert!(change(&json!({ "settings": { "logo": svg } })).is_ok());
    for (key, value, reason) in [
        ("name", "a\nb", "one line"),
        ("name", " ", "is empty"),
        ("address", &"ä".repeat(201), "has 201 characters"),
        ("terms_url", "javascript:alert(1)", "http or https"),
        ("privacy_url", "https://ann:secret@tide.example", "without user"),
        ("time_zone", "Europe/Atlantis", "must be a time zone"),
        ("colour", "#ff0", "contrast"),
        ("logo", "logo.png", "Base64"),
        ("logo", "AAAA", "is no PNG"),
        ("mail_logo", &svg, "is an SVG file"),
        ("languages", "de,,en", "such as de,en"),
        ("country", "Germany", "such as DE"),
        ("e_invoices", "yes", "must be true"),
        ("color", "#d6336c", "may have only name, "),
    ] {
        let error = change(&json!({ "settings": { key: value } })).unwrap_err();
        assert!(error.contains(reason) && (error.contains(key) || key == "color"), "{error}");
    }
}

proptest! {
    #![proptest_config(ProptestConfig { rng_seed: RngSeed::Fixed(1), ..Default::default() })]

    #[test]
    fn an_accepted_text_is_one_line_and_survives_the_form(
        typed in "(https?://|de|en|d6336c|[a.,:@#/ \nä-]){0,6}",
    ) {
        for key in ShopKey::ALL {
            let value = key.normalise(&typed);
            if key.check(&value).is_ok() {
                prop_assert!(!value.contains(char::is_control), "{}", key.name);
                prop_assert_eq!(key.normalise(&value), value);
            }
        }
    }
}
