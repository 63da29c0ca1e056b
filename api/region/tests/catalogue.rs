//! The fields of format 5: texts, price categories, codes, the tax rate, and terms of return.

use proptest::prelude::*;
use proptest::test_runner::RngSeed;
use region_api::wire::{AccessCode, ConcertDefinition, VatRate};
use region_api::{body, limits};
use serde_json::{Value, json};

fn plain() -> Value {
    let tier =
        |name| json!({"tier": name, "price": {"amount": 5000, "currency": "EUR"}, "total": 9});
    json!({"title": "T", "sale_opens_at": "2031-01-01T00:00:00Z", "tiers": [tier("A"), tier("B")]})
}

/// Each field of format 5, as a JSON pointer with a valid value.
fn fields() -> [(&'static str, Value); 12] {
    let prices = json!([{"name": "child", "amount": 2500},
        {"name": "club", "amount": 0, "needs_code": true}]);
    let codes = json!([{"code": "Fans-31", "presale": true, "tiers": ["B"], "prices": ["club"]}]);
    [
        ("/description", json!("One.\r\n\r\n\tTwo.")),
        ("/address", json!("Quay 1")),
        ("/picture_url", json!("https://pictures.example/a.jpg")),
        ("/public_opens_at", json!("2031-01-02T00:00:00Z")),
        ("/codes", codes),
        ("/vat_rate", json!(8.875)),
        ("/transferable", json!(true)),
        ("/refundable_until", json!("2031-02-01T00:00:00Z")),
        ("/refundable_if_wanted", json!(true)),
        ("/tiers/0/fee", json!(5000)),
        ("/tiers/0/prices", prices),
        ("/tiers/1/hidden", json!(true)),
    ]
}

pub(crate) fn with(mut definition: Value, (pointer, value): (&str, Value)) -> Value {
    let (parent, name) = pointer.rsplit_once('/').unwrap();
    definition.pointer_mut(parent).unwrap()[name] = value;
    definition
}

fn full() -> Value {
    fields().into_iter().fold(with(plain(), ("/refundable", json!(true))), with)
}

fn parse(definition: &Value) -> Result<ConcertDefinition, String> {
    body::parse(definition.to_string().as_bytes()).map_err(|error| error.to_string())
}

#[track_caller]
fn assert_refused<const N: usize>(cases: [(&str, Value, &str); N]) {
    for (pointer, value, expected) in cases {
        let said = parse(&with(full(), (pointer, value))).err().unwrap_or_default();
        assert!(said.starts_with(expected), "{pointer}: expected {expected:?}, got {said:?}");
        assert!(!said.contains("Fans"), "a refusal repeats a code: {said}");
    }
}

#[test]
fn each_field_counts_as_catalogue_and_is_not_written_while_it_is_unused() {
    let (without, all) = (parse(&plain()).unwrap(), parse(&full()).unwrap());
    assert_eq!((without.uses_catalogue(), all.uses_catalogue()), (false, true));
    assert_eq!(parse(&json!(all)), Ok(all.clone()));
    assert!(!format!("{all:?}").contains("Fans"));
    for (pointer, value) in fields() {
        assert_eq!(json!(without).pointer(pointer), None);
        let one: ConcertDefinition =
            serde_json::from_value(with(plain(), (pointer, value))).unwrap();
        assert!(one.uses_catalogue(), "{pointer}");
    }
}

#[test]
fn impossible_texts_and_terms_are_refused() {
    let longest = "é".repeat(limits::DESCRIPTION_MAX_BYTES / 2);
    parse(&with(full(), ("/description", json!(longest)))).unwrap();
    let saved_cards = json!({"entry_opens_at": "2030-12-01T00:00:00Z", "save_card": true});
    assert_refused([
        ("/description", json!(longest + "a"), "description: has 2001 bytes"),
        ("/picture_url", json!("stage.jpg"), "picture_url: must be an address"),
        ("/picture_url", json!("javascript:alert(1)"), "picture_url: must be an address"),
        ("/picture_url", json!("https://a:b@pictures.example/"), "picture_url: must be an"),
        ("/max_per_identity", json!(2), "transferable: tickets that are bound to an identity"),
        ("/refundable", json!(false), "refundable_until: needs refundable"),
        ("/draw", saved_cards, "tiers[0].prices: a saved card is charged"),
        ("/vat_rate", json!(100.001), "vat_rate: must be a percentage"),
    ]);
    let said = parse(&with(plain(), ("/refundable_if_wanted", json!(true)))).unwrap_err();
    assert_eq!(said, "refundable_if_wanted: needs refundable");
}

#[test]
fn a_pasted_text_is_cleaned_and_a_valid_one_is_stored_as_it_was_sent() {
    let of_tiers = ["/tiers/0/title", "/tiers/0/prices/0/title", "/tiers/0/prices/0/proof"];
    for pointer in ["/title", "/venue", "/address", "/description"].into_iter().chain(of_tiers) {
        for (sent, stored) in [("\ta\u{1b}b\r\n", "a b"), ("a  b ", "a  b ")] {
            let parsed = json!(parse(&with(full(), (pointer, json!(sent)))).unwrap());
            assert_eq!(parsed.pointer(pointer), Some(&json!(stored)), "{pointer}");
        }
    }
}

#[test]
fn a_code_may_be_a_word_of_any_script() {
    for code in ["नमस्ते", "ที่นั่ง", "வணக்கம்", "علی\u{200c}رضا", "Cafe\u{301}", "FANS–31"]
    {
        let parsed = parse(&with(full(), ("/codes/0/code", json!(code))));
        assert_eq!(parsed.err(), None, "{code}");
    }
}

#[test]
fn a_gate_has_texts_and_a_presale_but_nothing_about_selling() {
    let gate = json!({"title": "T", "sale_opens_at": "2031-01-01T00:00:00Z", "description": "D",
        "gate": {"shop_url": "https://shop.example/", "admit_per_min": 60},
        "public_opens_at": "2031-01-02T00:00:00Z", "codes": [{"code": "fans", "presale": true}],
        "tiers": [{"tier": "visit", "price": {"amount": 0, "currency": "EUR"}, "total": 9}]});
    parse(&gate).unwrap();
    for (change, field) in [
        (("/vat_rate", json!(0)), "vat_rate"),
        (("/transferable", json!(true)), "transferable"),
        (("/tiers/0/fee", json!(0)), "tiers[0].fee"),
        (("/tiers/0/hidden", json!(true)), "tiers[0].hidden"),
        (("/tiers/0/prices", json!([{"name": "child", "amount": 0}])), "tiers[0].prices"),
    ] {
        let said = parse(&with(gate.clone(), change)).unwrap_err();
        assert_eq!(said, format!("{field}: a gate sells nothing"));
    }
}

#[test]
fn impossible_fees_and_categories_are_refused() {
    let many = |count: usize, title: &str| -> Value {
        let one =
            |it| json!({"name": format!("c{it}"), "amount": 0, "title": title, "proof": title});
        (0..count).map(one).collect()
    };
    parse(&with(full(), ("/tiers/1/prices", many(10, "")))).unwrap();
    assert_refused([
        ("/tiers/0/fee", json!(5001), "tiers[0].fee: is a part of the price"),
        ("/tiers/0/fee", json!(-1), "tiers[0].fee: is a part of the price"),
        ("/tiers/0/prices/0/fee", json!(2501), "tiers[0].prices[0].fee: is a part of the price"),
        ("/tiers/0/prices/0/amount", json!(-1), "tiers[0].prices[0].amount: must be 0 to"),
        ("/tiers/0/prices/0/amount", json!(i64::MAX), "tiers[0].prices[0].amount: must be 0 to"),
        ("/tiers/0/prices/0/name", json!("Full"), "tiers[0].prices[0].name: full is the tier's"),
        ("/tiers/0/prices/0/name", json!("club"), "tiers[0].prices[1].name: club is defined twice"),
        ("/tiers/1/prices", many(11, ""), "tiers[1].prices: must be at most 10"),
        ("/tiers/1/prices", many(10, &"🎉".repeat(200)), "tiers: all texts, price categories"),
    ]);
}

#[test]
fn a_category_that_nobody_could_pay_is_refused_unless_it_was_stored() {
    let cheap = parse(&with(full(), ("/tiers/0/prices/0/amount", json!(1)))).unwrap();
    assert_eq!(cheap.check_prices(None).unwrap_err().field, "tiers[0].prices[0].amount");
    cheap.check_prices(Some(&cheap)).unwrap();

    let mut free = parse(&full()).unwrap();
    free.tiers.iter_mut().for_each(|tier| tier.price.amount = 0);
    assert!(!free.is_free(), "a category has a price");
}

#[test]
fn codes_that_are_too_short_ambiguous_or_useless_are_refused() {
    let codes = |texts: Vec<String>| -> Value {
        texts.iter().map(|code| json!({"code": code, "presale": true})).collect()
    };
    let numbered = |count: usize| codes((0..count).map(|it| format!("{it:032}")).collect());
    parse(&with(full(), ("/codes", numbered(50)))).unwrap();
    assert_refused([
        ("/codes", numbered(51), "codes: must be at most 50"),
        ("/codes/0/code", json!("a-b-c"), "codes[0].code: must have 4 to 32"),
        ("/codes/0/code", json!("a".repeat(33)), "codes[0].code: must have 4 to 32"),
        ("/codes/0/code", json!("Fans<31>"), "codes[0].code: must have 4 to 32"),
        ("/codes", codes(vec!["Fans-Été".into(), "FANS ETE".into()]), "codes[1].code: is defined"),
        ("/codes", json!([{"code": "Fans"}]), "codes[0].code: opens nothing"),
        ("/codes/0/tiers", json!(["A"]), "codes[0].tiers: A is not a hidden tier"),
        ("/codes/0/prices", json!(["child"]), "codes[0].prices: child is not a price category"),
        ("/public_opens_at", Value::Null, "codes[0].presale: needs public_opens_at"),
        ("/public_opens_at", json!("2031-01-01T00:00:00Z"), "public_opens_at: must be after"),
        ("/codes/0/presale", json!(false), "public_opens_at: needs a code"),
    ]);
    for typed in ["fans31", " FANS-31 ", "Fäns_3 1", "ＦＡＮＳ３１"] {
        assert_eq!(AccessCode::fold(typed), "fans31", "{typed}");
    }
}

#[test]
fn a_rate_is_never_rounded() {
    for (typed, expected) in [("0", 0), ("7,7", 7_700), (" 8.875 % ", 8_875), ("100％", 100_000)] {
        assert_eq!(typed.parse().map(VatRate::thousandths), Ok(expected), "{typed}");
    }
    for typed in ["", "%", "-1", "100.001", "8.8755", "0.0004", "NaN", "inf", "1e99", "1,000.5"] {
        assert!(typed.parse::<VatRate>().is_err(), "{typed}");
    }
    assert_eq!(json!("19.0".parse::<VatRate>().unwrap()).to_string(), "19");
}

proptest! {
    #![proptest_config(ProptestConfig { rng_seed: RngSeed::Fixed(1), ..Default::default() })]

    #[test]
    fn a_rate_survives_typing_printing_and_json(
        thousandths in 0..=VatRate::WHOLE,
        (mark, sign) in ("[.,]", "( ?%)?"),
        further_digit in 1..=9,
    ) {
        let number = format!("{}{mark}{:03}", thousandths / 1_000, thousandths % 1_000);
        let rate: VatRate = format!("{number}{sign}").parse().unwrap();
        prop_assert_eq!(rate.thousandths(), thousandths);
        prop_assert_eq!(rate.to_string().parse(), Ok(rate));
        prop_assert_eq!(serde_json::from_str(&json!(rate).to_string()).ok(), Some(rate));
        let too_exact = format!("{number}{further_digit}");
        prop_assert!(too_exact.parse::<VatRate>().is_err());
    }
}
