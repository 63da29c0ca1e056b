//! Golden tests of the response and request bodies. Clients rely on every field and value.

use expect_test::{Expect, expect};
use region_api::wire::*;
use region_api::{Code, Money, Problem, Timestamp};
use serde::Serialize;
use serde::de::DeserializeOwned;
use uuid::Uuid;

/// Compares the JSON of `value` with `expected` and reads it back.
fn assert_json<T: Serialize + DeserializeOwned + PartialEq + std::fmt::Debug>(
    value: &T,
    expected: Expect,
) {
    let json = serde_json::to_string_pretty(value).unwrap();
    expected.assert_eq(&json);
    assert_eq!(&serde_json::from_str::<T>(&json).unwrap(), value);
}

fn at(ms: u64) -> Timestamp {
    Timestamp::from_ms(1_700_000_000_000 + ms)
}

fn euros(amount: i64) -> Money {
    Money { amount, currency: "EUR".parse().unwrap() }
}

#[test]
fn golden_concert() {
    let tier = ConcertTier {
        tier: "A".parse().unwrap(),
        title: "Stalls".into(),
        price: euros(12_000),
        fee: None,
        prices: Vec::new(),
        hidden: false,
        seated: false,
        wheelchair: false,
        admits_from: None,
        admits_until: None,
        takes: Vec::new(),
        windows: Vec::new(),
        sale_closes_at: None,
        cancelled: Vec::new(),
        availability: TierAvailability::NoneHere,
        on_hold_until: Some(at(40_000)),
    };
    let definition = ConcertDefinition::new("Demo".into(), at(0), Vec::new());
    let (name, region) = ("demo".parse().unwrap(), "east".parse().unwrap());
    let concert = Concert {
        venue: "Hall".into(),
        starts_at: Some(at(86_400_000)),
        state: ConcertState::Open,
        tiers: vec![tier],
        queue: QueueSummary { waiting: 1_234, estimated_wait_ms: Some(8_000) },
        ..Concert::with_settings(name, &definition, region, at(5))
    };
    assert_json(
        &concert,
        expect![[r#"
        {
          "concert": "demo",
          "title": "Demo",
          "venue": "Hall",
          "starts_at": "2023-11-15T22:13:20.000Z",
          "sale_opens_at": "2023-11-14T22:13:20.000Z",
          "sale_closes_at": null,
          "state": "open",
          "paused": false,
          "notice": null,
          "refundable": false,
          "hold_ms": 600000,
          "max_per_order": 4,
          "max_per_person": 4,
          "max_per_identity": null,
          "guests": true,
          "challenge": false,
          "tiers": [
            {
              "tier": "A",
              "title": "Stalls",
              "price": {
                "amount": 12000,
                "currency": "EUR"
              },
              "availability": "none_here",
              "on_hold_until": "2023-11-14T22:14:00.000Z"
            }
          ],
          "queue": {
            "waiting": 1234,
            "estimated_wait_ms": 8000
          },
          "as_of": "2023-11-14T22:13:20.005Z",
          "region": "east"
        }"#]],
    );
}

#[test]
fn golden_join() {
    let request = JoinRequest {
        request_id: Uuid::from_u128(7),
        quantity: 2,
        tiers: ["A", "B"].map(|name| name.parse().unwrap()).into_iter().collect(),
        any_quantity: false,
        identity: None,
        code: None,
        price_code: None,
    };
    assert_json(
        &request,
        expect![[r#"
        {
          "request_id": "00000000-0000-0000-0000-000000000007",
          "quantity": 2,
          "tiers": [
            "A",
            "B"
          ],
          "any_quantity": false
        }"#]],
    );
    let answer = JoinAnswer {
        reservation: "EQ".into(),
        status: ReservationStatus::Queued,
        position: Some(57),
        estimated_wait_ms: Some(4_000),
        poll_after_ms: Some(5_000),
        region: "east".parse().unwrap(),
        url: "http://127.0.11.1:8080/v1/reservations/EQ".into(),
    };
    assert_json(
        &answer,
        expect![[r#"
        {
          "reservation": "EQ",
          "status": "queued",
          "position": 57,
          "estimated_wait_ms": 4000,
          "poll_after_ms": 5000,
          "region": "east",
          "url": "http://127.0.11.1:8080/v1/reservations/EQ"
        }"#]],
    );
}

fn reservation() -> Reservation {
    Reservation {
        reservation: "EQ".into(),
        concert: "demo".parse().unwrap(),
        status: ReservationStatus::Queued,
        reason: None,
        position: Some(57),
        estimated_wait_ms: None,
        chance: Some(Chance::Likely),
        poll_after_ms: Some(5_000),
        tier: None,
        quantity: 2,
        amount: None,
        lines: Vec::new(),
        prices: Vec::new(),
        pay_opens_at: None,
        hold_expires_at: None,
        more_time_available: false,
        last_payment: None,
        pass_url: None,
        tickets: vec![],
        refunded_tickets: vec![],
        seats: vec![],
        first_seat: None,
        notice: None,
        region: "east".parse().unwrap(),
        as_of: at(0),
    }
}

#[test]
fn golden_reservation() {
    assert_json(
        &reservation(),
        expect![[r#"
        {
          "reservation": "EQ",
          "concert": "demo",
          "status": "queued",
          "reason": null,
          "position": 57,
          "estimated_wait_ms": null,
          "chance": "likely",
          "poll_after_ms": 5000,
          "tier": null,
          "quantity": 2,
          "amount": null,
          "pay_opens_at": null,
          "hold_expires_at": null,
          "more_time_available": false,
          "last_payment": null,
          "tickets": [],
          "region": "east",
          "as_of": "2023-11-14T22:13:20.000Z"
        }"#]],
    );
    let sold = Reservation {
        status: ReservationStatus::Sold,
        reason: Some(ReservationReason::LatePayment),
        position: None,
        chance: None,
        poll_after_ms: None,
        tier: Some("A".parse().unwrap()),
        amount: Some(euros(24_000)),
        tickets: vec![Uuid::from_u128(1), Uuid::from_u128(2)],
        ..reservation()
    };
    assert_json(
        &sold,
        expect![[r#"
        {
          "reservation": "EQ",
          "concert": "demo",
          "status": "sold",
          "reason": "late_payment",
          "position": null,
          "estimated_wait_ms": null,
          "chance": null,
          "poll_after_ms": null,
          "tier": "A",
          "quantity": 2,
          "amount": {
            "amount": 24000,
            "currency": "EUR"
          },
          "pay_opens_at": null,
          "hold_expires_at": null,
          "more_time_available": false,
          "last_payment": null,
          "tickets": [
            "00000000-0000-0000-0000-000000000001",
            "00000000-0000-0000-0000-000000000002"
          ],
          "region": "east",
          "as_of": "2023-11-14T22:13:20.000Z"
        }"#]],
    );
}

#[test]
fn golden_payment_and_ticket() {
    let payment = PaymentAnswer {
        provider: ProviderName::Sandbox,
        intent: "pi_1".into(),
        client_secret: Some("pi_1_secret_2".into()),
        publishable_key: None,
        seller_name: None,
        checkout_url: None,
        expires_at: at(0),
    };
    assert_json(
        &payment,
        expect![[r#"
        {
          "provider": "sandbox",
          "intent": "pi_1",
          "client_secret": "pi_1_secret_2",
          "checkout_url": null,
          "expires_at": "2023-11-14T22:13:20.000Z"
        }"#]],
    );
    assert!(!format!("{payment:?}").contains("secret_2"));
    let ticket = Ticket {
        ticket: Uuid::from_u128(1),
        concert: "demo".parse().unwrap(),
        tier: "A".parse().unwrap(),
        line: None,
        reservation: "EQ".into(),
        status: TicketStatus::Valid,
        code: "FQ".into(),
        code_from: None,
        transfer: None,
        name: None,
        seat: None,
    };
    assert_json(
        &ticket,
        expect![[r#"
        {
          "ticket": "00000000-0000-0000-0000-000000000001",
          "concert": "demo",
          "tier": "A",
          "reservation": "EQ",
          "status": "valid",
          "code": "FQ"
        }"#]],
    );
}

#[test]
fn golden_ticket_check_and_overview() {
    let check = TicketCheckAnswer {
        valid: true,
        first_use: true,
        first_used_at: Some(at(0)),
        reason: None,
        ticket: Some(Uuid::from_u128(1)),
        concert: Some("demo".parse().unwrap()),
        tier: Some("A".parse().unwrap()),
        category: None,
        category_title: None,
        seat: None,
        proof: None,
        holder: Some(true),
        name: None,
        transferred: false,
    };
    assert_json(
        &check,
        expect![[r#"
        {
          "valid": true,
          "first_use": true,
          "first_used_at": "2023-11-14T22:13:20.000Z",
          "reason": null,
          "ticket": "00000000-0000-0000-0000-000000000001",
          "concert": "demo",
          "tier": "A",
          "holder": true
        }"#]],
    );
    let overview =
        BuyerOverview { unreachable: vec!["east".parse().unwrap()], ..BuyerOverview::default() };
    assert_json(
        &overview,
        expect![[r#"
        {
          "reservations": [],
          "tickets": [],
          "unreachable": [
            "east"
          ]
        }"#]],
    );
}

#[test]
fn golden_problem() {
    let problem =
        Problem::new(Code::Overloaded, "too many requests in flight").retry_after_ms(1_001);
    assert_json(
        &problem,
        expect![[r#"
        {
          "type": "urn:boxoffice:problem:overloaded",
          "title": "Too busy at the moment",
          "status": 503,
          "detail": "too many requests in flight",
          "code": "overloaded",
          "side_effects": "none",
          "retry_after_ms": 1001
        }"#]],
    );
    assert_eq!(problem.retry_after_seconds(), Some(2));
    let unknown =
        Problem::new(Code::Unavailable, "the queue did not confirm").unknown_side_effects();
    assert_json(
        &unknown,
        expect![[r#"
        {
          "type": "urn:boxoffice:problem:unavailable",
          "title": "A server that this needs is away",
          "status": 503,
          "detail": "the queue did not confirm",
          "code": "unavailable",
          "side_effects": "unknown"
        }"#]],
    );
}

#[test]
fn every_problem_code_has_its_status() {
    let table: Vec<String> = Code::ALL
        .iter()
        .map(|code| {
            assert_eq!(serde_json::to_string(code).unwrap(), format!("\"{code}\""));
            assert_eq!(code.type_uri(), format!("urn:boxoffice:problem:{code}"));
            assert!(!code.title().is_empty());
            format!("{code} {}", code.status())
        })
        .collect();
    let expected = [
        "invalid_request 400",
        "unauthenticated 401",
        "challenge_required 401",
        "forbidden 403",
        "code_required 403",
        "not_found 404",
        "method_not_allowed 405",
        "conflict 409",
        "sale_not_open 409",
        "sale_closed 409",
        "sold_out 409",
        "limit_exceeded 422",
        "too_large 413",
        "rate_limited 429",
        "overloaded 503",
        "unavailable 503",
        "internal 500",
        "seat_taken 409",
        "single_seat 422",
    ];
    assert_eq!(table, expected);
}

fn json_words<T: Serialize>(values: &[T]) -> String {
    let words = values.iter().map(|value| serde_json::to_string(value).unwrap().replace('"', ""));
    words.collect::<Vec<_>>().join("|")
}

#[test]
fn golden_values_of_enums() {
    use TierAvailability::{Few, NoneHere, Plenty, SoldOut};
    assert_eq!(json_words(&[Plenty, Few, NoneHere, SoldOut]), "plenty|few|none_here|sold_out");
    use ConcertState::{Announced, Cancelled, Closed, Open};
    let states = [Announced, Open, Closed, Cancelled];
    assert_eq!(json_words(&states), "announced|open|closed|cancelled");
    let statuses = [
        ReservationStatus::Queued,
        ReservationStatus::Held,
        ReservationStatus::Sold,
        ReservationStatus::Rejected,
        ReservationStatus::Expired,
        ReservationStatus::Cancelled,
        ReservationStatus::Voided,
        ReservationStatus::Refunded,
    ];
    let expected = "queued|held|sold|rejected|expired|cancelled|voided|refunded";
    assert_eq!(json_words(&statuses), expected);
    let reasons = ReservationReason::ALL;
    let expected = "sold_out|limit|sale_closed|too_many_polls|late_payment|held_elsewhere|\
         region_lost|concert_cancelled|day_cancelled";
    assert_eq!(json_words(&reasons), expected);
    assert!(reasons.iter().all(|reason| reason.as_str().parse() == Ok(*reason)));
    let chances = [Chance::Likely, Chance::Unlikely, Chance::Slight];
    assert_eq!(json_words(&chances), "likely|unlikely|slight");
    let tickets = [TicketStatus::Valid, TicketStatus::Void, TicketStatus::Used];
    assert_eq!(json_words(&tickets), "valid|void|used");
}

#[test]
fn schemas_contain_the_bounds_of_the_fields() {
    use utoipa::PartialSchema as _;
    let schema = serde_json::to_value(JoinRequest::schema()).unwrap();
    assert_eq!(schema["additionalProperties"], serde_json::json!(false));
    assert_eq!(schema["required"], serde_json::json!(["request_id", "quantity", "tiers"]));
    assert_eq!(schema["properties"]["quantity"]["maximum"], serde_json::json!(100));
    assert_eq!(schema["properties"]["tiers"]["maxItems"], serde_json::json!(8));
    let region = serde_json::to_value(region_api::RegionName::schema()).unwrap();
    assert_eq!(region["pattern"], serde_json::json!("^[a-z0-9][a-z0-9-]{0,15}$"));
}
