//! The changes of a concert about which its buyers get a mail.

use super::connect;
use harness::local::testing;
use region_api::wire::ConcertDefinition;
use serde_json::{Value, json};
use tests::region::east;

const CONCERT: &str = "
INSERT INTO concert (concert, title, venue, address, starts_at, doors_open_at, time_zone,
    sale_opens_at, hold_ms, max_per_order, max_per_person, guests, challenge, shards)
VALUES ('may', 'May', 'Bay Hall', 'Quay 1-2', '2047-06-12 18:00Z', '2047-06-12 17:00Z',
    'Europe/Berlin', now(), 60000, 4, 4, true, false, 1)";

#[tokio::test]
async fn a_concert_keeps_the_last_other_start_that_was_public() {
    let database = testing::database().await.unwrap();
    let db = connect(&database).await;
    db.migrate(&east()).await.unwrap();

    let hidden = json!({ "announce_at": june("01T10") });
    for (start, more, previous) in [
        ("10T18", json!({ "draft": true }), None),
        ("11T18", hidden, None),
        ("12T18", json!({}), None),
        ("13T18", json!({}), Some("12T18")),
        ("13T18", json!({ "venue": "Other hall" }), Some("12T18")),
        ("12T18", json!({}), Some("13T18")),
    ] {
        let mut fields = json!({
            "title": "May", "starts_at": june(start), "sale_opens_at": june("02T10"),
            "tiers": [{ "tier": "A", "price": { "amount": 900, "currency": "EUR" }, "total": 9 }],
        });
        fields.as_object_mut().unwrap().extend(more.as_object().unwrap().clone());
        let definition = region_api::body::parse(fields.to_string().as_bytes()).unwrap();
        let name = "may".parse().unwrap();
        let stored = store::concerts::define(&db, &name, &definition, 1, 1, "").await.unwrap();
        let expected = previous.map(|at| serde_json::from_value(june(at)).unwrap());
        assert_eq!(stored.previous_starts_at, expected, "{start} {more}");
    }
}

#[tokio::test]
async fn buyers_get_a_mail_only_if_their_tickets_say_a_wrong_time_or_place() {
    let database = testing::database().await.unwrap();
    let db = connect(&database).await;
    db.migrate(&east()).await.unwrap();
    let client = db.client().await.unwrap();
    client.batch_execute(CONCERT).await.unwrap();

    let (no_mail, new_time, new_place) =
        ((false, None), (true, None), (true, Some("Bay Hall, Quay 1-2")));
    for (change, expected) in [
        ("address = 'Other Street 5'", new_place),
        ("address = 'Quay 12'", new_place),
        ("venue = 'Bay Hall 东'", new_place),
        ("venue = 'bay-hall,', address = 'Quay，1 – 2.'", no_mail),
        ("address = NULL", no_mail),
        ("starts_at = '2047-06-12 19:00Z', venue = 'Bay hall'", new_time),
        ("doors_open_at = '2047-06-12 16:00Z'", new_time),
        ("ends_at = '2047-06-12 21:00Z'", no_mail),
        ("time_zone = 'Europe/London'", new_time),
        ("time_zone = 'Europe/Newer_Than_The_Database'", new_time),
        ("time_zone = 'Europe/Paris'", no_mail),
        ("time_zone = '+02:00'", no_mail),
    ] {
        client.batch_execute(&format!("BEGIN; UPDATE concert SET {change}")).await.unwrap();
        let noted = "SELECT moved_at IS NOT NULL, former_venue FROM concert";
        let row = client.query_one(noted, &[]).await.unwrap();
        assert_eq!((row.get::<_, bool>(0), row.get::<_, Option<&str>>(1)), expected, "{change}");
        client.batch_execute("ROLLBACK").await.unwrap();
    }
}

fn june(day_and_hour: &str) -> Value {
    json!(format!("2047-06-{day_and_hour}:00:00Z"))
}

fn festival() -> Value {
    let price = json!({"amount": 900, "currency": "EUR"});
    let day = |name: &str, day: u8| {
        json!({"tier": name, "total": 1, "price": price,
            "admits_from": june(&format!("{day}T10")), "admits_until": june(&format!("{day}T22"))})
    };
    json!({"title": "T", "sale_opens_at": june("01T00"), "starts_at": june("14T12"),
        "ends_at": june("20T00"),
        "passes": [{"tier": "both", "price": price, "takes": ["fri", "sat"]}],
        "tiers": [day("fri", 14), day("sat", 15), {"tier": "bar", "total": 1, "price": price}]})
}

fn train(hours: &[u8]) -> Value {
    let times = Vec::from_iter(hours.iter().map(|hour| june(&format!("14T{hour}"))));
    json!({"title": "T", "sale_opens_at": june("01T00"), "time_zone": "UTC",
        "starts_at": times.first().unwrap_or(&june("14T10")), "stop_times": times,
        "stops": ["A", "B", "C", "D"],
        "classes": [{"class": "x", "total": 1, "price": {"amount": 900, "currency": "EUR"}}]})
}

#[tokio::test]
async fn a_move_concerns_only_the_tickets_of_that_day_or_stop_during_and_after_the_sale() {
    const MOVED: &str = "
        SELECT coalesce(string_agg(name, ' ' ORDER BY tier), '') FROM tier
        WHERE concert_id = $1 AND product_moved_at(concert_id, tier) IS NOT NULL";
    let database = testing::database().await.unwrap();
    let db = connect(&database).await;
    db.migrate(&east()).await.unwrap();

    let changed = |fields: &[(&str, &str)]| {
        let mut changed = festival();
        fields.iter().for_each(|(field, at)| *changed.pointer_mut(field).unwrap() = june(at));
        changed
    };
    let sunday = [("/tiers/1/admits_from", "16T10"), ("/tiers/1/admits_until", "16T22")];
    let cases = [
        (festival(), changed(&sunday), "sat both"),
        (festival(), changed(&[("/tiers/0/admits_until", "14T20")]), "fri both"),
        (festival(), changed(&[("/tiers/0/admits_until", "15T02")]), ""),
        (festival(), changed(&[("/starts_at", "14T14")]), "bar"),
        (train(&[10, 11, 13, 15]), train(&[10, 12, 13, 15]), "x-1-2 x-2-3 x-2-4"),
        (train(&[]), train(&[10, 11, 13, 15]), ""),
        (train(&[]), train(&[11, 11, 13, 15]), "x-1-2 x-2-3 x-3-4 x-1-3 x-1-4 x-2-4"),
    ];
    for (number, (before, after, expected)) in cases.iter().enumerate() {
        let [before, after] = [before, after].map(|it| {
            region_api::body::parse::<ConcertDefinition>(it.to_string().as_bytes()).unwrap()
        });
        let name_of = |number| after.product(number).unwrap().body.tier.to_string();
        let announced = Vec::from_iter(after.moved_products(&before).into_iter().map(name_of));
        assert_eq!(announced.join(" "), *expected, "the console's question");

        for is_over in [false, true] {
            let name = format!("case-{number}-{is_over}").parse().unwrap();
            let first = store::concerts::define(&db, &name, &before, 1, 1, "").await.unwrap();
            let last = match is_over {
                true => store::concerts::set_details(&db, &name, &after, "").await.unwrap(),
                false => store::concerts::define(&db, &name, &after, 1, 1, "").await.unwrap(),
            };
            let moved = db.query_one(MOVED, &[&first.concert_id]).await.unwrap();
            assert_eq!(moved.get::<_, &str>(0), *expected, "{name}");
            assert!(last.revised_at > first.revised_at, "calendars miss {name}");
            assert_eq!(last.definition.stop_times, after.stop_times);
        }
    }
}
