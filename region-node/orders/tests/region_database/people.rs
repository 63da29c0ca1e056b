//! What an address selects, what an erasure leaves, and when contacts end by themselves.

use super::export::region_with_sales;
use harness::local::testing::TestDatabase;
use orders::invoices::billing_address;
use orders::notifications::sql::contact::remove_old;
use orders::settlement::people;
use region_api::wire::people::PersonRequest;
use serde_json::json;
use store::db::Db;
use tests::wait_until;
use uuid::Uuid;

/// One user has ordered as Yara, and for Quentin, whose order first went to Xaver. Yara has given
/// a ticket to Wendy. The third order, which has expired, is Yara's as well.
const PEOPLE: &str = r#"
UPDATE reservation SET user_hash = lpad('7', 32, '0')::uuid;
INSERT INTO contact (concert_id, entry, user_hash, signed_id, name, email, language, names, changes)
SELECT 1, 1::bigint << 40 | n, lpad('7', 32, '0')::uuid, n::text, name, email, 'en', names::text[],
    changes::jsonb
FROM (VALUES (1, 'Yara', 'yara@example.org', '{Yara,Wendy}', NULL),
    (2, 'Quentin', 'quentin@example.org', NULL, '{"9.5": {"from": "Xaver", "to": "Xaver Moss"},
        "10.5": {"from": "Xaver Moss, Xaver@example.org", "to": "Quentin, quentin@example.org"},
        "11.5": {"from": "Q", "to": "Quentin"}}')) given (n, name, email, names, changes);
INSERT INTO billing_address
VALUES (1, 1::bigint << 40 | 1, lpad('7', 32, '0')::uuid, '{"name": "Yara", "address": "Pier 9"}');
INSERT INTO invoice_recipient (signed_id, concert_id, entry, user_hash, email_hash, email)
VALUES ('3', 1, 1::bigint << 40 | 3, lpad('7', 32, '0')::uuid, hash_email('yara@example.org'),
    'yara@example.org');
INSERT INTO person_salt VALUES (lpad('7', 32, '0')::uuid, gen_random_uuid());
WITH given AS (
    UPDATE ticket SET owner_hash = gen_random_uuid(), transfers = 1
    WHERE entry = 1::bigint << 40 | 1 AND number = 2 RETURNING *)
INSERT INTO owner_contact
SELECT ticket_id, 1, 1, owner_hash, 'wendy@example.org', 'en' FROM given;
INSERT INTO list_entry (concert_id, user_hash, quantity, any_quantity, tiers, name, email, language,
    place_ms, state)
VALUES (1, gen_random_uuid(), 1, false, '{0}', 'Yara', 'yara@example.org', 'en', 1, 'waiting');
INSERT INTO summary_due (concert_id, scope) VALUES (1, 'later')"#;

async fn region_with_people() -> (TestDatabase, Db) {
    let (database, db) = region_with_sales().await;
    run(&db, PEOPLE).await;
    let zone: region_api::VenueZone = "UTC".parse().unwrap();
    wait_until("the search has all words", async || {
        orders::revenue::catch_up(&db, &zone).await.unwrap();
        db.query("SELECT FROM summary_due", &[]).await.unwrap().is_empty()
    })
    .await;
    (database, db)
}

async fn run(db: &Db, sql: &str) {
    db.client().await.unwrap().batch_execute(sql).await.unwrap();
}

fn address_of(name: &str) -> PersonRequest {
    PersonRequest { users: Vec::new(), email: Some(format!("{name}@example.org")) }
}

/// Every column of the database that has this text in any row.
async fn columns_with(db: &Db, text: &str) -> String {
    let tables = "SELECT tablename::text FROM pg_tables WHERE schemaname = 'public' ORDER BY 1";
    let mut found = Vec::new();
    for table in db.query(tables, &[]).await.unwrap() {
        let table: &str = table.get(0);
        let columns = format!(
            "SELECT DISTINCT key FROM {table} t, jsonb_each_text(to_jsonb(t))
             WHERE value ILIKE '%{text}%' ORDER BY 1"
        );
        let rows = db.client().await.unwrap().query(columns.as_str(), &[]).await.unwrap();
        found.extend(rows.iter().map(|row| format!("{table}.{}", row.get::<_, &str>(0))));
    }
    found.join(" ")
}

#[tokio::test]
async fn an_address_exports_only_its_own_orders_and_a_user_all() {
    let (_database, db) = region_with_people().await;
    let user = PersonRequest { users: vec![Uuid::from_u128(7)], email: None };
    for (person, orders, expected) in [
        (address_of("yara"), 2, "yara pier"),
        (address_of("quentin"), 1, "quentin"),
        (address_of("xaver"), 0, "xaver"),
        (address_of("wendy"), 0, "wendy"),
        (address_of("aver"), 0, ""),
        (user, 3, "yara pier quentin xaver"),
    ] {
        let data = people::export(&db, &person, "ann").await.unwrap();
        let text = json!(data).to_string().to_lowercase();
        let words = ["yara", "pier", "quentin", "xaver", "wendy"].into_iter();
        let found = Vec::from_iter(words.filter(|word| text.contains(word))).join(" ");
        assert_eq!((data.reservations.len(), found.as_str()), (orders, expected), "{text}");
        assert_eq!(data.is_empty(), expected.is_empty());
    }
}

#[tokio::test]
async fn nothing_of_an_erased_person_remains_in_any_column_and_all_of_the_others() {
    let (_database, db) = region_with_people().await;
    let words = "contact_word.all_words contact_word.word";
    let expected = format!(
        "billing_address.address contact.email contact.name contact.names {words} \
         invoice_recipient.email list_entry.email list_entry.name order_word.all_words \
         order_word.word"
    );
    assert_eq!(columns_with(&db, "yara").await, expected);
    assert_eq!(columns_with(&db, "xaver").await, "contact.changes");

    let names = ["xaver", "yara", "wendy", "quentin"];
    for (erased, name) in names.into_iter().enumerate() {
        let mut others = Vec::new();
        for other in &names[erased + 1..] {
            others.push((other, columns_with(&db, other).await));
        }
        assert!(people::forget(&db, &address_of(name), "ann").await.unwrap().contacts > 0);
        assert_eq!(columns_with(&db, name).await, "", "{name}");
        for (other, before) in others {
            assert_eq!(columns_with(&db, other).await, before, "{other} after {name}");
        }
        assert_eq!(people::forget(&db, &address_of(name), "ann").await.unwrap().contacts, 0);
    }

    let user = PersonRequest { users: vec![Uuid::from_u128(7)], email: None };
    assert_eq!(people::forget(&db, &user, "ann").await.unwrap().salts, 1, "no address deletes it");
}

#[tokio::test]
async fn contacts_of_a_concert_without_a_date_end_a_year_after_its_last_order() {
    let (_database, db) = region_with_people().await;
    let kept = "SELECT concat_ws(' ', (SELECT count(*) FROM contact),
        (SELECT count(*) FROM owner_contact), (SELECT count(*) FROM billing_address),
        (SELECT count(*) FROM list_entry))";
    let old = "UPDATE concert SET sale_opens_at = now() - interval '3 years';
               UPDATE ticket SET issued_at = now() - interval '366 days'";
    let last_order = |days: u32| {
        format!("UPDATE ticket SET issued_at = now() - interval '{days} days' WHERE number = 4")
    };
    let state = |it: &str| format!("UPDATE reservation SET state = '{it}' WHERE quantity = 3");
    for (change, expected) in [
        (format!("{old}; UPDATE queue_generation SET cursor_seq = tail_seq"), "2 1 1 1"),
        (format!("DELETE FROM waitlist; {}", last_order(364)), "2 1 1 1"),
        (format!("{}; {}", last_order(366), state("held")), "2 1 1 1"),
        (format!("{}; UPDATE queue_generation SET tail_seq = 21", state("expired")), "2 1 1 1"),
        ("UPDATE queue_generation SET cursor_seq = tail_seq".to_owned(), "0 0 0 1"),
        ("UPDATE list_entry SET created_at = now() - interval '366 days'".to_owned(), "0 0 0 0"),
    ] {
        run(&db, &change).await;
        remove_old(&db).await.unwrap();
        billing_address::remove_old(&db).await.unwrap();
        assert_eq!(db.query_one(kept, &[]).await.unwrap().get::<_, &str>(0), expected, "{change}");
    }
}
