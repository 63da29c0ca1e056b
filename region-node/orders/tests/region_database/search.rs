//! Staff find orders by the words of names, addresses and invoices, until the buyer is erased.

use super::east;
use super::export::region_with_sales;
use orders::back_office::search;
use orders::settlement::people;
use region_api::wire::OrderSearch;
use region_api::wire::people::PersonRequest;
use store::db::Db;
use tests::wait_until;
use tokio_util::sync::CancellationToken;

/// The first order has a contact and a corrected invoice, and the second only a billing address.
/// An earlier release has summarised both.
const BUYERS: &str = r#"
INSERT INTO contact (concert_id, entry, user_hash, signed_id, name, email, language)
SELECT 1, entry, user_hash, '', 'Jo Müller', 'first.last@exmaple.org', 'en'
FROM reservation WHERE entry = 1::bigint << 40 | 1;
INSERT INTO billing_address
SELECT 1, entry, user_hash, CASE quantity WHEN 2 THEN '{"name": "Alt KG"}'::jsonb
    ELSE '{"name": "Beispiel Bau GmbH", "address": "Kai 1", "vat_id": "DE123"}' END
FROM reservation WHERE state = 'sold';
INSERT INTO invoice (series, position, concert_id, entry, ordinal, document)
SELECT series, 5, 1, 1::bigint << 40 | 1, 1, jsonb_set(document, '{buyer,name}', '"Neuland AG"')
FROM invoice WHERE position = 1;
UPDATE order_summary SET has_words = false;
DELETE FROM summary_due"#;

/// The last digit of each found entry, after a `~` if they are only similar.
async fn find(db: &Db, text: &str) -> String {
    let asked = OrderSearch { search: text.to_owned(), ..OrderSearch::default() };
    let list = search::find(db, &east(), &asked).await.unwrap();
    let entries = list.orders.iter().map(|order| (order.cursor.entry % 16).to_string());
    list.is_similar.then(|| "~".to_owned()).into_iter().chain(entries).collect()
}

#[tokio::test]
async fn old_orders_are_found_by_what_a_caller_knows_and_an_erased_buyer_is_not() {
    let (_database, db) = region_with_sales().await;
    let zone: region_api::VenueZone = "UTC".parse().unwrap();
    let summarise = async || {
        orders::revenue::catch_up(&db, &zone).await.unwrap();
        db.query("SELECT FROM summary_due", &[]).await.unwrap().is_empty()
    };
    wait_until("all orders are summarised", &summarise).await;
    db.client().await.unwrap().batch_execute(BUYERS).await.unwrap();
    let shutdown = CancellationToken::new();
    tokio::spawn(orders::revenue::run(db.clone(), zone.clone(), shutdown.clone()));
    wait_until("a new node adds the words", async || find(&db, "jo").await == "1").await;
    shutdown.cancel();

    let searches = [
        ("Mueller", "1"),
        ("first.last", "1"),
        ("Jo <First.Last@exmaple.org>", "1"),
        ("first.last@example.org", "~1"),
        ("@exmaple.org", "1"),
        ("alt kg", "1"),
        ("neuland", "1"),
    ];
    for (text, expected) in searches.into_iter().chain([("Beispiel Bau", "2"), ("de123", "2")]) {
        assert_eq!(find(&db, text).await, expected, "{text}");
    }
    let at_the_door = "SELECT FROM contact_word WHERE all_words <> ' jo muller'";
    assert!(db.query(at_the_door, &[]).await.unwrap().is_empty());

    let person = PersonRequest { users: Vec::new(), email: Some("first.last@exmaple.org".into()) };
    people::forget(&db, &person, "ann").await.unwrap();
    db.execute("INSERT INTO summary_due (concert_id, scope) VALUES (1, 'later')", &[])
        .await
        .unwrap();
    wait_until("the orders are summarised again", &summarise).await;
    for (text, _) in searches {
        assert_eq!(find(&db, text).await, "", "{text}");
    }
    db.execute("DELETE FROM billing_address", &[]).await.unwrap();
    assert_eq!(find(&db, "Beispiel").await, "");
}
