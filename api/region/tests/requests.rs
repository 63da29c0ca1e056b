//! Tests of request bodies: a body out of bounds is refused with the name of the wrong field.

use expect_test::expect;
use proptest::prelude::*;
use region_api::body::{Checked, parse};
use region_api::wire::*;
use serde::de::DeserializeOwned;
use serde_json::{Value, json};

fn refusal<T: DeserializeOwned + Checked>(body: &str) -> String {
    match parse::<T>(body.as_bytes()) {
        Ok(_) => format!("accepted {body}"),
        Err(error) => error.to_string(),
    }
}

const REQUEST_ID: &str = r#""request_id":"00000000-0000-0000-0000-000000000007""#;

#[test]
fn a_join_out_of_bounds_is_refused_with_its_field() {
    for (fields, expected) in [
        (r#""quantity":0,"tiers":["A"]"#, "quantity: must be 1 to 100"),
        (r#""quantity":101,"tiers":["A"]"#, "quantity: must be 1 to 100"),
        (
            r#""quantity":70000,"tiers":["A"]"#,
            "quantity: invalid value: integer `70000`, expected u16",
        ),
        (r#""quantity":-1,"tiers":["A"]"#, "quantity: invalid value: integer `-1`, expected u16"),
        (
            r#""quantity":2.5,"tiers":["A"]"#,
            "quantity: invalid type: floating point `2.5`, expected u16",
        ),
        (r#""quantity":"2","tiers":["A"]"#, "quantity: invalid type: string \"2\", expected u16"),
        (r#""quantity":null,"tiers":["A"]"#, "quantity: invalid type: null, expected u16"),
        (r#""quantity":2,"tiers":[]"#, "tiers: must be 1 to 8"),
        (r#""quantity":2,"tiers":["A","B","C","D","E","F","G","H","I"]"#, "tiers: must be 1 to 8"),
        (r#""quantity":2,"tiers":["A","B","A"]"#, "tiers[2]: A is named twice"),
        (r#""quantity":2,"tiers":["A","-"]"#, "tiers[1]: a tier must match"),
        (r#""quantity":2,"tiers":"A""#, "tiers: invalid type: string"),
        (r#""quantity":2,"tiers":["A"],"any_quantity":1"#, "any_quantity: invalid type: integer"),
        (r#""quantity":2,"tiers":["A"],"identity":"""#, "identity: must be 1 to 128"),
        (r#""quantity":2,"tiers":["A"],"identity":"a b""#, "identity: must be 1 to 128"),
        (r#""quantity":2,"tiers":["A"],"more":1"#, "unknown field `more`"),
        (r#""quantity":2"#, "missing field `tiers`"),
        (r#""tiers":["A"]"#, "missing field `quantity`"),
        (r#""quantity":2,"quantity":2,"tiers":["A"]"#, "duplicate field `quantity`"),
    ] {
        let found = refusal::<JoinRequest>(&format!("{{{REQUEST_ID},{fields}}}"));
        assert!(found.contains(expected), "{fields}: {found}");
    }
    let bad_id = refusal::<JoinRequest>(r#"{"request_id":"7","quantity":2,"tiers":["A"]}"#);
    assert!(bad_id.starts_with("request_id: "), "{bad_id}");
}

#[test]
fn a_body_that_is_no_json_object_is_refused() {
    let trailing = format!("{{{REQUEST_ID},\"quantity\":2,\"tiers\":[\"A\"]}} x");
    for not_json in ["", "{", "nonsense", "{\"quantity\":}", "\u{0}", &trailing] {
        assert!(refusal::<JoinRequest>(not_json).starts_with("not JSON"), "{not_json}");
    }
    // Code derived by serde alone would accept an array with the fields in their order.
    let array = r#"["00000000-0000-0000-0000-000000000007",2,["A"],false]"#;
    for no_object in [array, "[]", "1", "null", "\"x\""] {
        let found = refusal::<JoinRequest>(no_object);
        assert!(found.starts_with("body: "), "{no_object}: {found}");
    }
}

#[test]
fn other_requests_out_of_bounds_are_refused_with_their_field() {
    assert_eq!(refusal::<SessionRequest>("{}"), "accepted {}");
    assert!(refusal::<SessionRequest>(r#"{"challenge":null}"#).starts_with("accepted"));
    let long_token = format!(r#"{{"id_token":"{}"}}"#, "x".repeat(12_289));
    let long_solution =
        format!(r#"{{"challenge":{{"nonce":"n","solution":"{}"}}}}"#, "x".repeat(65));
    for (body, expected) in [
        (r#"{"user":"x"}"#, "user: unknown field `user`"),
        (&long_token, "id_token: longer than"),
        (&long_solution, "challenge.solution: longer than"),
        (r#"{"challenge":{"nonce":1,"solution":"x"}}"#, "challenge.nonce: invalid type"),
        (r#"{"challenge":["n","s"]}"#, "challenge: invalid type: sequence"),
    ] {
        let found = refusal::<SessionRequest>(body);
        assert!(found.starts_with(expected), "expected {expected}, got {found}");
    }
    assert!(refusal::<TicketCheckRequest>(r#"{"code":""}"#).starts_with("code: "));
    let long_code = format!(r#"{{"code":"{}"}}"#, "x".repeat(500));
    assert!(refusal::<TicketCheckRequest>(&long_code).starts_with("code: "));
    assert!(refusal::<AcceptBooksRequest>(r#"{"reason":" "}"#).starts_with("reason: "));
    let no_reason = r#"{"entry":7,"reason":""}"#;
    assert!(refusal::<RefundOrderRequest>(no_reason).starts_with("reason: "));
}

#[test]
fn a_refusal_quotes_at_most_a_few_hundred_characters() {
    let long = "é".repeat(8_000);
    for body in [format!(r#"{{{REQUEST_ID},"quantity":"{long}"}}"#), format!(r#"{{"{long}":1}}"#)] {
        let refused = refusal::<JoinRequest>(&body);
        assert!(refused.chars().count() < 700, "{} characters", refused.chars().count());
    }
}

#[test]
fn debug_output_of_requests_shows_no_secret() {
    let join = format!(r#"{{{REQUEST_ID},"quantity":1,"tiers":["A"],"identity":"document"}}"#);
    let join: JoinRequest = parse(join.as_bytes()).unwrap();
    let session: SessionRequest = parse(br#"{"id_token":"header.payload.tag"}"#).unwrap();
    let check: TicketCheckRequest = parse(br#"{"code":"secretcode"}"#).unwrap();
    let shown = format!("{join:?} {session:?} {check:?}");
    for secret in ["document", "payload", "secretcode"] {
        assert!(!shown.contains(secret), "{shown}");
    }
}

const DEFINITION: &str = r#"{"title":"Demo","sale_opens_at":"2026-01-01T10:00:00Z",
    "tiers":[{"tier":"A","price":{"amount":12000,"currency":"EUR"},"total":1000}]}"#;

fn definition() -> ConcertDefinition {
    parse(DEFINITION.as_bytes()).unwrap()
}

#[test]
fn golden_definition_with_defaults() {
    let json = serde_json::to_string_pretty(&definition()).unwrap();
    assert_eq!(serde_json::from_str::<ConcertDefinition>(&json).unwrap(), definition());
    expect![[r#"
        {
          "title": "Demo",
          "venue": "",
          "starts_at": null,
          "sale_opens_at": "2026-01-01T10:00:00.000Z",
          "sale_closes_at": null,
          "hold_ms": 600000,
          "max_per_order": 4,
          "max_per_person": 4,
          "guests": true,
          "challenge": false,
          "tiers": [
            {
              "tier": "A",
              "title": "",
              "price": {
                "amount": 12000,
                "currency": "EUR"
              },
              "total": 1000
            }
          ]
        }"#]]
    .assert_eq(&json);
    assert_eq!(definition().tiers[0].title(), "A");
}

#[test]
fn a_definition_out_of_bounds_is_refused_with_its_field() {
    // JSON pointer of the changed field, its new value, begin of the expected message.
    let table = [
        ("/title", json!(" "), "title: must not be empty"),
        ("/title", json!("x".repeat(201)), "title: longer than 200"),
        ("/sale_opens_at", json!("tomorrow"), "sale_opens_at: an instant must be"),
        ("/starts_at", json!("2026-01-01T10:00:00Z"), "starts_at: must be after"),
        ("/sale_closes_at", json!("2026-01-01T10:00:00Z"), "sale_closes_at: must be after"),
        ("/ends_at", json!("2031-01-01T10:00:00Z"), "ends_at: needs starts_at"),
        ("/doors_open_at", json!("2031-01-01T10:00:00Z"), "doors_open_at: needs starts_at"),
        ("/time_zone", json!("Europe/Hamburg"), "time_zone: must be a time zone"),
        ("/hold_ms", json!(999), "hold_ms: must be 1000 to 86400000"),
        ("/hold_ms", json!(86_400_001), "hold_ms: must be 1000 to 86400000"),
        ("/max_per_order", json!(0), "max_per_order: must be 1 to 100"),
        ("/max_per_order", json!(101), "max_per_order: must be 1 to 100"),
        ("/max_per_person", json!(0), "max_per_person: must be 1 to 1000"),
        ("/max_per_identity", json!(0), "max_per_identity: must be 1 to 1000"),
        ("/waitlist_factor", json!(0.9), "waitlist_factor: must be"),
        ("/shards", json!(1_025), "shards: must be 1 to 1024"),
        ("/tiers", json!([]), "tiers: must be 1 to 64"),
        ("/tiers/0", json!(["A", "A", {"amount": 1, "currency": "EUR"}, 1]), "tiers[0]: invalid"),
        ("/tiers/0/price", json!([12_000, "EUR"]), "tiers[0].price: invalid type: seq"),
        ("/tiers/0/tier", json!("A B"), "tiers[0].tier: a tier must match"),
        ("/tiers/0/title", json!("x".repeat(201)), "tiers[0].title: longer"),
        ("/tiers/0/price/amount", json!(-1), "tiers[0].price.amount: must be"),
        ("/tiers/0/price/amount", json!(100_000_000), "tiers[0].price.amount: must be"),
        ("/tiers/0/price/currency", json!("eur"), "tiers[0].price.currency: a currency"),
        ("/tiers/0/total", json!(10_000_001), "tiers[0].total: must be 0 to 10000000"),
        ("/tiers/0/total", json!(-1), "tiers[0].total: invalid value"),
        ("/tiers/0/colour", json!(1), "tiers[0].colour: unknown field `colour`"),
        ("/weights", json!({}), "weights: must name 1 to 64"),
        ("/weights", json!({"east": 0}), "weights: must not all be 0"),
        ("/weights", json!({"east": 1_000_001}), "weights.east: must be 0 to 1000000"),
    ];
    for (pointer, value, expected) in table {
        let mut body: Value = serde_json::from_str(DEFINITION).unwrap();
        let (parent, field) = pointer.rsplit_once('/').unwrap();
        match body.pointer_mut(parent).unwrap() {
            Value::Array(elements) => elements[field.parse::<usize>().unwrap()] = value,
            object => object[field] = value,
        }
        let found = refusal::<ConcertDefinition>(&body.to_string());
        assert!(found.starts_with(expected), "expected {expected}, got {found}");
    }
}

#[test]
fn a_definition_with_a_repeated_tier_or_an_invalid_region_is_refused() {
    let mut repeated: Value = serde_json::from_str(DEFINITION).unwrap();
    let tier = repeated["tiers"][0].clone();
    repeated["tiers"].as_array_mut().unwrap().push(tier);
    let found = refusal::<ConcertDefinition>(&repeated.to_string());
    assert_eq!(found, "tiers[1].tier: A is defined twice");
    let mut bad_region: Value = serde_json::from_str(DEFINITION).unwrap();
    bad_region["weights"] = json!({"East": 1});
    let found = refusal::<ConcertDefinition>(&bad_region.to_string());
    assert!(found.contains("a region must match"), "{found}");
}

#[test]
fn a_changed_definition_keeps_tiers_and_shards() {
    let before = definition();
    let refused_field = |new: &ConcertDefinition, old: &ConcertDefinition| {
        new.check_change(old).err().map(|error| error.field)
    };
    let renamed = ConcertDefinition { title: "Other".into(), ..before.clone() };
    assert_eq!(refused_field(&renamed, &before), None);
    let mut more_tiers = before.clone();
    more_tiers.tiers[0].total = 0;
    more_tiers.tiers[0].price.amount = 1;
    let second = TierDefinition { tier: "B".parse().unwrap(), ..more_tiers.tiers[0].clone() };
    more_tiers.tiers.push(second);
    assert_eq!(refused_field(&more_tiers, &before), None);
    assert_eq!(refused_field(&before, &more_tiers).unwrap(), "tiers");
    let mut swapped = more_tiers.clone();
    swapped.tiers.swap(0, 1);
    assert_eq!(refused_field(&swapped, &more_tiers).unwrap(), "tiers[0].tier");
    let mut dollars = before.clone();
    dollars.tiers[0].price.currency = "USD".parse().unwrap();
    assert_eq!(refused_field(&dollars, &before).unwrap(), "tiers[0].price.currency");
    let with_shards = |shards| ConcertDefinition { shards, ..before.clone() };
    assert_eq!(refused_field(&with_shards(Some(9)), &with_shards(Some(8))).unwrap(), "shards");
    assert_eq!(refused_field(&with_shards(None), &with_shards(Some(8))), None);
    assert_eq!(refused_field(&with_shards(Some(8)), &with_shards(None)).unwrap(), "shards");
}

#[test]
fn a_definition_names_the_concert_of_its_url_or_none() {
    let (demo, other) = ("demo".parse().unwrap(), "other".parse().unwrap());
    assert_eq!(definition().check_name(&demo), Ok(()));
    let named = ConcertDefinition { concert: Some("demo".parse().unwrap()), ..definition() };
    assert_eq!(named.check_name(&demo), Ok(()));
    assert_eq!(named.check_name(&other).unwrap_err().field, "concert");
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(5_000))]

    #[test]
    fn arbitrary_bodies_cause_no_panic(
        bytes in prop::collection::vec(any::<u8>(), 0..200),
        json_like in "[\\[\\]{}:,\"a-z0-9._-]{0,80}",
    ) {
        for body in [bytes.as_slice(), json_like.as_bytes()] {
            let _ = parse::<JoinRequest>(body);
            let _ = parse::<SessionRequest>(body);
            let _ = parse::<ConcertDefinition>(body);
            let _ = parse::<TicketCheckRequest>(body);
            let _ = parse::<AcceptBooksRequest>(body);
        }
    }
}
