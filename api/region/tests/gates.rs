//! The passes of gates, the bounds of their definitions, and the addresses to which they lead.

use crate::common::{any_concert, any_entry};
use proptest::prelude::*;
use proptest::test_runner::RngSeed;
use region_api::gate_pass::{GateKey, Visit};
use region_api::wire::{ConcertDefinition, GateDefinition};
use region_api::{Entry, Timestamp, UserHash};
use serde_json::{Value, json};

const SECRET: &str = "0123456789abcdef0123456789abcdef";
const NOW_MS: u64 = 1_900_000_000_000;
/// Computed with Python's `hmac`, by the rules of Queue-it's Python connector 3.7.0.
const PASS: &str = "e_spring~q_25833973-58b8-8fe2-b0e6-de5ffebf1931~ts_1900000060~ce_false~cv_9~\
    rt_queue~h_21c120a78a1b3fe0eef6256ba889cbbe7c0942d544ebfd32fbf21859f62e3f6a";

fn sign(concert: &str, entry: Entry, now_ms: u64, length_ms: u64) -> Option<String> {
    let visit = Visit {
        concert: &concert.parse().unwrap(),
        region: &"east".parse().unwrap(),
        entry,
        user: UserHash([1; 16]),
        ends_at: Timestamp::from_ms(NOW_MS + length_ms),
    };
    GateKey::new(SECRET).sign(&visit, Timestamp::from_ms(now_ms))
}

fn verify(pass: &str, concert: &str, now_ms: u64) -> Option<u64> {
    GateKey::new(SECRET).verify(pass, concert, Timestamp::from_ms(now_ms)).map(Timestamp::ms)
}

#[test]
fn a_pass_has_the_format_of_the_connectors_and_one_id_for_a_visit() {
    let sign = |entry, now_ms| sign("spring", Entry::from_i64(entry).unwrap(), now_ms, 600_000);
    assert_eq!(sign(7, NOW_MS).unwrap(), PASS);
    assert_eq!(verify(PASS, "spring", NOW_MS), Some(NOW_MS + 600_000));
    assert_eq!(GateKey::new("other").verify(PASS, "spring", Timestamp::from_ms(NOW_MS)), None);

    let id = |pass: &str| pass.split('~').nth(1).unwrap().to_owned();
    assert_eq!(id(&sign(7, NOW_MS + 90_000).unwrap()), id(PASS));
    assert_ne!(id(&sign(8, NOW_MS).unwrap()), id(PASS));
}

proptest! {
    #![proptest_config(ProptestConfig { rng_seed: RngSeed::Fixed(1), ..Default::default() })]

    #[test]
    fn a_pass_counts_only_at_its_gate_and_ends_in_the_last_minute_of_its_visit(
        (concert, other, entry) in (any_concert(), any_concert(), any_entry()),
        (age_ms, length_ms) in (0..400_000_u64, 180_000..900_000_u64),
    ) {
        let (concert, now_ms) = (concert.as_str(), NOW_MS + age_ms);
        let Some(pass) = sign(concert, entry, now_ms, length_ms) else {
            prop_assert!(length_ms < age_ms + 121_000);
            return Ok(());
        };
        let ends_ms = verify(&pass, concert, now_ms).unwrap();
        prop_assert!(ends_ms <= NOW_MS + length_ms && NOW_MS + length_ms < ends_ms + 60_000);
        prop_assert_eq!(verify(&pass, concert, ends_ms - 1), Some(ends_ms));
        prop_assert_eq!(verify(&pass, concert, ends_ms), None);
        prop_assert_eq!(verify(&pass, other.as_str(), now_ms).is_some(), other.as_str() == concert);
        // Connectors skip a field with a second underscore.
        prop_assert!(pass.split('~').all(|field| field.matches('_').count() == 1));
    }

    #[test]
    fn an_edited_pass_is_refused(
        (at, cut, new) in (0..=PASS.len(), 0..4_usize, "[0-9a-z~_é]{0,3}"),
    ) {
        let edited = [&PASS[..at], &new, &PASS[PASS.len().min(at + cut)..]].concat();
        prop_assert_eq!(verify(&edited, "spring", NOW_MS).is_some(), edited == PASS);
    }

    #[test]
    fn every_target_leads_to_the_shop(target in r"(https?:)?[/\\]{0,3}[a-z.@:/\\?#%\t ]{0,20}") {
        let page = shop().shop_page(Some(&target)).unwrap();
        prop_assert!(page.as_str().starts_with("https://shop.example/"), "{}", page);
    }
}

fn shop() -> GateDefinition {
    GateDefinition { shop_url: "https://shop.example/tour/".to_owned(), admit_per_min: 60 }
}

#[test]
fn a_target_is_followed_only_within_the_shop_and_loses_its_pass() {
    let long = format!("/{}", "a".repeat(2_000));
    for (target, path) in [
        ("/cart?a=1#top", "/cart?a=1#top"),
        ("may", "/tour/may"),
        ("https://SHOP.example:443/cart", "/cart"),
        ("/cart?queueittoken=old", "/cart"),
        ("/cart?a=1&queueittoken=old&b=%26", "/cart?a=1&b=%26"),
        ("http://shop.example/cart", "/tour/"),
        ("https://shop.example:8443/cart", "/tour/"),
        ("https://shop.example.org/", "/tour/"),
        ("https://shop.example@other.example/", "/tour/"),
        ("https://user@shop.example/cart", "/tour/"),
        ("//other.example/", "/tour/"),
        ("/\\other.example/", "/tour/"),
        ("/\t/other.example/", "/tour/"),
        ("blob:https://shop.example/1", "/tour/"),
        ("javascript:alert(1)", "/tour/"),
        ("https://[", "/tour/"),
        (&long, "/tour/"),
    ] {
        let page = shop().shop_page(Some(target)).unwrap();
        assert_eq!(page.as_str(), format!("https://shop.example{path}"), "{target}");
    }

    let with_pass = |target| shop().pass_url(target, "a~b").unwrap();
    assert_eq!(with_pass(None), "https://shop.example/tour/?queueittoken=a~b");
    assert_eq!(with_pass(Some("/?a=1#top")), "https://shop.example/?a=1&queueittoken=a~b#top");
}

#[test]
fn a_gate_sells_nothing_and_has_an_address_a_rate_and_time_for_a_pass() {
    let tier = |total, amount| {
        let price = json!({"amount": amount, "currency": "EUR"});
        json!({"tier": "visit", "title": "", "total": total, "price": price})
    };
    let refused_field = |pointer: &str, value: Value| {
        let mut fields = json!({
            "title": "T", "sale_opens_at": "2031-01-01T00:00:00Z", "tiers": [tier(100, 0)],
            "gate": shop(), "hold_ms": 600_000, "refundable": false, "draw": null,
        });
        *fields.pointer_mut(pointer).unwrap() = value;
        let definition: ConcertDefinition = serde_json::from_value(fields).unwrap();
        definition.check_gate().err().map(|error| error.field).unwrap_or_default()
    };
    let draw = |card| json!({"entry_opens_at": "2030-01-01T00:00:00Z", "save_card": card});
    let long = format!("https://shop.example/{}", "a".repeat(2_000));

    for (pointer, value, field) in [
        ("/gate/shop_url", json!("http://127.0.0.1:8000/a?b=c"), ""),
        ("/gate/shop_url", json!("shop.example"), "gate.shop_url"),
        ("/gate/shop_url", json!("ftp://shop.example/"), "gate.shop_url"),
        ("/gate/shop_url", json!("https://a:b@shop.example/"), "gate.shop_url"),
        ("/gate/shop_url", json!("https://shop.example/\r\na"), "gate.shop_url"),
        ("/gate/shop_url", json!(long), "gate.shop_url"),
        ("/gate/admit_per_min", json!(0), "gate.admit_per_min"),
        ("/gate/admit_per_min", json!(1_000_000), ""),
        ("/gate/admit_per_min", json!(1_000_001), "gate.admit_per_min"),
        ("/tiers", json!([tier(1, 0), tier(1, 0)]), "tiers"),
        ("/tiers", json!([tier(1, 100)]), "tiers[0].price.amount"),
        ("/tiers", json!([tier(0, 0)]), "tiers[0].total"),
        ("/hold_ms", json!(179_999), "hold_ms"),
        ("/hold_ms", json!(180_000), ""),
        ("/refundable", json!(true), "refundable"),
        ("/draw", draw(false), ""),
        ("/draw", draw(true), "draw.save_card"),
    ] {
        assert_eq!(refused_field(pointer, value.clone()), field, "{pointer}: {value}");
    }
}
