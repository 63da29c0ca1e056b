//! A waiting list in the operators' counts and export, and the deletion of its personal data.

use super::export::{all_pages, region_with_sales};
use super::name;
use futures::future::join_all;
use harness::local::testing::TestDatabase;
use orders::export::{count_list_entries, find_list_entries};
use orders::notifications::sql::contact::remove_old;
use orders::settlement::{archive, people};
use orders::waiting_list::changes::{ListEntryError, RequestedListEntry};
use orders::waiting_list::stored::StoredListEntry;
use orders::waiting_list::writer::ListEntryWriter;
use queue::QueueItem;
use region_api::UserHash;
use region_api::export::ExportKind;
use region_api::export::waiting_list::ListEntrySearch;
use region_api::wire::Contact;
use region_api::wire::people::PersonRequest;
use serde_json::json;
use store::db::{Db, DbError};

/// Bob and Cy have the same place. Ann's offer is the sold order of `sale.sql`.
const ENTRIES: &str = "
INSERT INTO tier VALUES (1, 1, 'B', 'B', 1000, 'EUR'), (1, 2, 'C', 'C', 1000, 'EUR');
INSERT INTO list_entry (concert_id, user_hash, quantity, any_quantity, tiers, name, email, language,
    place_ms, state, entry)
SELECT 1, lpad(n::text, 32, '0')::uuid, n, false, tiers::smallint[], name, name || '@example.org',
    'en', place_ms, state, entry
FROM (VALUES (4, 'ann', '{0}', 1, 'ended', 1::bigint << 40 | 2),
    (2, 'bob', '{1,0}', 5, 'waiting', NULL), (3, 'cy', '{0}', 5, 'waiting', NULL),
    (1, 'dee', '{0}', 2, 'unconfirmed', NULL)) given (n, name, tiers, place_ms, state, entry)";

async fn region_with_list() -> (TestDatabase, Db) {
    let (database, db) = region_with_sales().await;
    db.client().await.unwrap().batch_execute(ENTRIES).await.unwrap();
    (database, db)
}

async fn stored_entries(db: &Db) -> usize {
    db.query("SELECT FROM list_entry", &[]).await.unwrap().len()
}

#[tokio::test]
async fn confirmed_entries_are_counted_by_tier_and_exported_by_place() {
    let (_database, db) = region_with_list().await;
    let expected = json!({"entries": 2, "tickets": 5, "unconfirmed": 1, "offered": 0, "tiers": {
        "A": {"entries": 2, "tickets": 5}, "B": {"entries": 1, "tickets": 2},
        "C": {"entries": 0, "tickets": 0}}});
    assert_eq!(json!(count_list_entries(&db, &name()).await.unwrap()), expected);
    let unknown = count_list_entries(&db, &"other".parse().unwrap()).await;
    assert!(matches!(unknown, Err(DbError::NoConcert)));

    for lines in [1, 2, 100] {
        let pages = all_pages(&db, ExportKind::WaitingList, lines).await.unwrap();
        let found = pages.iter().flat_map(|page| &page.waiting_list);
        let found = found.map(|it| format!("{} {} {}", it.name, it.state, it.tiers.concat()));
        assert_eq!(Vec::from_iter(found), ["ann bought A", "bob waiting BA", "cy waiting A"]);
    }
}

#[tokio::test]
async fn staff_find_entries_of_any_state_by_a_part_and_page_through_all() {
    let (_database, db) = region_with_list().await;
    let more = "UPDATE list_entry SET name = 'Bob Müßig' WHERE name = 'bob';
        INSERT INTO list_entry (concert_id, user_hash, quantity, any_quantity, tiers, name, email,
            language, place_ms, state)
        SELECT 1, gen_random_uuid(), 1, false, '{0}', '', n || '@x.example', 'en', 9, 'ended'
        FROM generate_series(1, 100) n";
    db.client().await.unwrap().batch_execute(more).await.unwrap();
    let find = async |search: &str, after| {
        let asked = ListEntrySearch { search: search.to_owned(), after };
        find_list_entries(&db, &"east".parse().unwrap(), 1, &asked).await.unwrap()
    };

    for (search, expected) in [("muessig BO", 1), ("Dee@Example.org", 1), (".org", 4), ("%", 0)] {
        assert_eq!(find(search, None).await.entries.len(), expected, "{search}");
    }
    let first = find("", None).await;
    let second = find("", first.next).await;
    assert_eq!((first.entries.len(), second.entries.len(), second.next), (100, 4, None));
}

#[tokio::test]
async fn an_entry_is_deleted_with_its_person_or_a_month_after_the_concert() {
    let (_database, db) = region_with_list().await;
    let bob = PersonRequest { users: Vec::new(), email: Some("Bob@Example.org".to_owned()) };
    let found = people::export(&db, &bob, "ann").await.unwrap().waiting_list_entries;
    assert!(found.len() == 1 && found[0]["name"] == "bob", "{found:?}");
    assert_eq!(people::forget(&db, &bob, "ann").await.unwrap().contacts, 1);

    for (days, expected) in [(29, 3), (31, 0)] {
        let age = format!("UPDATE concert SET starts_at = now() - interval '{days} days'");
        db.client().await.unwrap().batch_execute(&age).await.unwrap();
        remove_old(&db).await.unwrap();
        assert_eq!(stored_entries(&db).await, expected, "after {days} days");
    }
}

#[tokio::test]
async fn the_archiving_deletes_the_list() {
    let (_database, db) = region_with_list().await;
    let archived = "UPDATE concert SET archived_at = now(); INSERT INTO list_due VALUES (1, 0)";
    db.client().await.unwrap().batch_execute(archived).await.unwrap();
    archive::delete_rows(&db, &[1]).await.unwrap();
    assert_eq!(stored_entries(&db).await, 0);
    assert!(db.query("SELECT FROM list_due", &[]).await.unwrap().is_empty());
}

fn guest_entry(user: u8, mailbox: u8) -> RequestedListEntry<'static> {
    RequestedListEntry {
        concert_id: 1,
        join: QueueItem {
            user: UserHash([user; 16]),
            request_id: uuid::Uuid::nil(),
            quantity: 2,
            tiers: [0].into_iter().collect(),
            any_quantity: false,
            identity: None,
        },
        later_tiers: false,
        codes: Vec::new(),
        contact: Contact { name: "Kim".to_owned(), email: format!("fan{mailbox}@example.org") },
        language: "en",
        place_ms: 9,
        ended_offer: None,
        has_account: false,
    }
}

#[tokio::test]
async fn first_entries_share_a_transaction_and_count_against_the_limits_of_mails() {
    let (_database, db) = region_with_sales().await;
    ListEntryWriter::start(db.clone(), 1).enter(&guest_entry(1, 1)).await.unwrap();
    let writer = ListEntryWriter::start(db.clone(), 1);
    let _admitted = writer.admit().unwrap();
    assert!(writer.admit().is_err());
    assert_eq!(writer.sizes.count_before(&db, 1, i64::MAX).await.unwrap(), 0);

    let crowd = [(2, 2), (3, 1), (4, 4), (4, 5), (6, 2), (7, 7)].map(|it| guest_entry(it.0, it.1));
    let stored = join_all(crowd.iter().map(|entry| writer.enter_first(entry))).await;
    assert_eq!(stored, [true, false, true, false, false, true]);
    let count = "SELECT count(*), count(DISTINCT e.xmin::text)
        FROM list_entry e JOIN notification ON notification_id = mail_id";
    let row = db.query_one(count, &[]).await.unwrap();
    assert_eq!((row.get::<_, i64>(0), row.get::<_, i64>(1)), (4, 2));

    for user in [8, 9] {
        writer.enter(&guest_entry(user, 7)).await.unwrap();
    }
    let fourth = writer.enter(&guest_entry(10, 7)).await;
    assert!(matches!(fourth, Err(ListEntryError::TooManyMails(_))));
}

#[tokio::test]
async fn confirmations_share_a_transaction_and_leave_one_waiting_entry_for_each_address() {
    let (_database, db) = region_with_sales().await;
    let (writer, mut entries) = (ListEntryWriter::start(db.clone(), 1), Vec::new());
    for (user, mailbox) in [(1, 1), (2, 2), (3, 3), (4, 3)] {
        writer.enter(&guest_entry(user, mailbox)).await.unwrap();
        entries.extend(StoredListEntry::of_user(&db, 1, UserHash([user; 16])).await.unwrap());
    }

    // With a fresh count of the list, all reach the same batch.
    let writer = ListEntryWriter::start(db.clone(), 1);
    writer.sizes.count_before(&db, 1, 0).await.unwrap();
    let results = join_all(entries.into_iter().map(|entry| writer.confirm(entry))).await;
    assert!(results.iter().all(Result::is_ok));
    let count =
        "SELECT count(*), count(DISTINCT xmin::text), (SELECT count(*) FROM list_mail_limit)
        FROM list_entry WHERE state = 'waiting'";
    let row = db.query_one(count, &[]).await.unwrap();
    assert_eq!([0, 1, 2].map(|column: usize| row.get::<_, i64>(column)), [3, 2, 4]);
}

#[tokio::test]
async fn an_entry_for_tickets_that_only_the_arbiters_have_is_marked_as_on_sale() {
    let (_database, db) = region_with_sales().await;
    let empty_slice = "INSERT INTO tier VALUES (1, 1, 'B', 'B', 1000, 'EUR');
        INSERT INTO quota (concert_id, tier) VALUES (1, 1);
        INSERT INTO global_stock VALUES (1, 1, 2, false)";
    db.client().await.unwrap().batch_execute(empty_slice).await.unwrap();
    let writer = ListEntryWriter::start(db.clone(), 1);
    for quantity in [2, 3] {
        let mut entry = RequestedListEntry { has_account: true, ..guest_entry(quantity, quantity) };
        (entry.join.quantity, entry.join.tiers) = (quantity, [1].into_iter().collect());
        writer.enter(&entry).await.unwrap();
    }
    let marked = "SELECT quantity FROM list_entry WHERE on_sale_until IS NOT NULL";
    assert_eq!(db.query_one(marked, &[]).await.unwrap().get::<_, i16>(0), 2);
}
