//! Tests of a region's database: migrations, the assignment to a region, reading a sale in
//! progress, concert definitions, and what the schema refuses.

mod away_buyers;
mod continuation;
mod export;
mod inherited_tickets;
mod lost_orders;
mod mail_queue;
mod moved_concerts;
mod people;
mod pictures;
mod revenue;
mod search;
mod seat_books;
mod waiting_list;

use harness::local::testing;
use inventory::catalog::status::{ReservationState, StoredReservation, load_statuses};
use inventory::fencing::restore_search;
use inventory::peers::copied_regions::mark_replaced;
use refinery_core::{Migration, Runner};
use region_api::wire::{ConcertDefinition, LedgerCursor, LedgerTable};
use region_api::{ConcertName, Entry, RegionName};
use std::assert_matches;
use store::concerts::concert_lock::NoFencing;
use store::concerts::snapshot::load_snapshot;
use store::concerts::{self, PutConcertError, settlement};
use store::db::{Db, DbError};
use store::{ledger, migrate};
use tests::region::east;

async fn connect(database: &testing::TestDatabase) -> Db {
    tests::region::connect(database.address()).await
}

fn name() -> ConcertName {
    ConcertName::new("demo").unwrap()
}

fn definition(totals: &[u64]) -> ConcertDefinition {
    tests::region::definition(totals, 4)
}

#[tokio::test]
async fn an_empty_database_is_assigned_to_its_region_for_good() {
    let database = testing::database().await.unwrap();
    let db = connect(&database).await;
    let east = east();
    let (first, second) = tokio::join!(db.migrate(&east), db.migrate(&east));
    let (first, second) = (first.unwrap(), second.unwrap());
    assert_eq!(first, second, "two nodes that start together agree");
    let west = RegionName::new("west").unwrap();
    assert!(matches!(db.migrate(&west).await, Err(DbError::OtherRegion { .. })));
}

#[tokio::test]
async fn a_starting_node_computes_the_search_texts_that_are_missing() {
    let database = testing::database().await.unwrap();
    let db = connect(&database).await;
    db.migrate(&east()).await.unwrap();
    let client = db.client().await.unwrap();
    // More than one batch.
    let insert = "
        INSERT INTO concert (concert, title, venue, sale_opens_at, hold_ms, max_per_order,
            max_per_person, guests, challenge, shards)
        SELECT 'c' || n, 'Café', 'C' || n, now(), 60000, 4, 4, true, false, 1
        FROM generate_series(1, 1001) n";
    client.batch_execute(insert).await.unwrap();

    db.migrate(&east()).await.unwrap();
    let filled = "SELECT count(*) FROM concert WHERE search_text = 'cafe ' || concert";
    assert_eq!(client.query_one(filled, &[]).await.unwrap().get::<_, i64>(0), 1001);
}

#[tokio::test]
async fn a_database_of_a_newer_version_is_refused_and_not_changed() {
    let database = testing::database().await.unwrap();
    let db = connect(&database).await;
    db.migrate(&east()).await.unwrap();
    let newer = migrate::newest_version() + 7;
    let client = db.client().await.unwrap();
    const VERSIONS: &str = "SELECT count(*) FROM refinery_schema_history";
    let before: i64 = client.query_one(VERSIONS, &[]).await.unwrap().get(0);
    let record = format!(
        "INSERT INTO refinery_schema_history VALUES ({newer}, 'from_the_future', \
         '2030-01-01T00:00:00Z', '1')"
    );
    client.batch_execute(&record).await.unwrap();
    let error = db.migrate(&east()).await.unwrap_err();
    assert_matches!(error, DbError::NewerSchema { database, .. } if database == newer, "{error}");
    assert!(error.to_string().contains("start the newer program"), "{error}");
    assert_eq!(client.query_one(VERSIONS, &[]).await.unwrap().get::<_, i64>(0), before + 1);
}

#[tokio::test]
async fn a_database_of_an_unreleased_version_is_refused_and_not_changed() {
    let database = testing::database().await.unwrap();
    let db = connect(&database).await;
    db.migrate(&east()).await.unwrap();
    let client = db.client().await.unwrap();
    // The unreleased versions had another first migration, and up to five more.
    let history = "UPDATE refinery_schema_history SET checksum = '1';
                   DELETE FROM refinery_schema_history WHERE version > 1;
                   INSERT INTO refinery_schema_history VALUES (6, 'revocations', '', '6');
                   DROP TABLE revocation_to_send, revocation";
    client.batch_execute(history).await.unwrap();
    let error = db.migrate(&east()).await.unwrap_err();
    assert_matches!(error, DbError::UnreleasedSchema, "{error}");
    assert!(error.to_string().contains("cargo ops down --wipe"), "{error}");
    let missing = "SELECT to_regclass('revocation') IS NULL";
    assert!(client.query_one(missing, &[]).await.unwrap().get::<_, bool>(0));
}

/// Stores a sale of the region east in the first schema, as the first version of the node did.
async fn store_sale_in_first_schema(db: &Db) {
    let schema = include_str!("../../../../migrations/V1__region.sql");
    let first = Migration::unapplied("V1__region", schema).unwrap();
    let mut client = db.client().await.unwrap();
    let client: &mut tokio_postgres::Client = &mut client;
    client.batch_execute("SET statement_timeout = 0").await.unwrap();
    Runner::new(&[first]).run_async(client).await.unwrap();
    let assign = "INSERT INTO region (region, copy_id) VALUES ('east', gen_random_uuid())";
    client.batch_execute(assign).await.unwrap();
    client.batch_execute(include_str!("sale.sql")).await.unwrap();
}

#[tokio::test]
async fn a_migration_gives_way_to_a_running_sale_and_is_tried_again() {
    let database = testing::database().await.unwrap();
    let (db, east) = (connect(&database).await, east());
    store_sale_in_first_schema(&db).await;
    let old_node = db.client().await.unwrap();
    old_node.batch_execute("BEGIN; SELECT FROM reservation").await.unwrap();

    // The migration has locked `concert` when it waits for `reservation`.
    let sale = async {
        let waits = "SELECT FROM pg_locks
                     WHERE NOT granted AND pg_backend_pid() = ANY (pg_blocking_pids(pid))";
        let is_waiting = async || !old_node.query(waits, &[]).await.unwrap().is_empty();
        tests::watch_until("the migration waits", is_waiting).await;
        old_node.batch_execute("SELECT FROM concert; COMMIT").await.unwrap();
    };
    tokio::join!(db.migrate(&east), sale).0.unwrap();
    assert_eq!(concerts::load_all(&db).await.unwrap().len(), 1);
}

#[tokio::test]
async fn a_sale_in_progress_is_read_as_it_was_stored_before_an_upgrade() {
    let database = testing::database().await.unwrap();
    let db = connect(&database).await;
    store_sale_in_first_schema(&db).await;
    db.migrate(&east()).await.unwrap();
    let all = concerts::load_all(&db).await.unwrap();
    assert_eq!((all.len(), all[0].commit_seq), (1, 4));
    let snapshot = load_snapshot(&db, all[0].concert_id).await.unwrap();
    assert_eq!((snapshot.stock[0].available(), snapshot.stock[0].held()), (94, 2));
    assert_eq!((snapshot.stock[0].unsold(), snapshot.deferred_queue.count), (96, 1));
    assert_eq!(snapshot.stock[0].unsold_anywhere(), Some(4000));
    let entries: Vec<_> =
        [1, 2, 4, 9].map(|n| (all[0].concert_id, Entry::new(0, 1, n).unwrap())).into();
    let found = load_statuses(&db, &entries).await.unwrap();
    assert!(matches!(&found[0], StoredReservation::Decided(row)
            if row.state == ReservationState::Held));
    assert!(matches!(&found[1], StoredReservation::Decided(row)
            if row.tickets.len() == 4 && row.quantity == 4));
    assert_matches!(found[2], StoredReservation::Deferred { arrival_ms: 1004, .. });
    assert_eq!(found[3], StoredReservation::NotStored);
    assert_eq!(
        walk(&db, 2).await,
        walk(&db, 1_000).await,
        "small pages and one large page have the same rows"
    );
}

/// Reads all pages of the ledger and returns the number of rows of each table, which must match the
/// reported state.
async fn walk(db: &Db, most: u32) -> Vec<(LedgerTable, u64)> {
    let mut counts: Vec<(LedgerTable, u64)> = LedgerTable::ALL.map(|kind| (kind, 0)).into();
    let mut cursor = LedgerCursor::start();
    loop {
        let page = ledger::load_page(db, &name(), &cursor, most).await.unwrap();
        counts.iter_mut().find(|(kind, _)| *kind == page.rows.table()).unwrap().1 +=
            page.rows.count() as u64;
        let Some(next) = page.next else {
            let state: Vec<_> =
                page.state.counts.iter().map(|count| (count.kind, count.rows)).collect();
            assert_eq!(counts, state);
            assert!(counts.iter().filter(|(_, rows)| *rows > 0).count() >= 6, "{counts:?}");
            return counts;
        };
        cursor = next;
    }
}

#[tokio::test]
async fn only_the_current_backup_region_counts_the_tickets_of_a_written_off_region() {
    let database = testing::database().await.unwrap();
    let db = connect(&database).await;
    db.migrate(&east()).await.unwrap();
    concerts::put(&db, &name(), &definition(&[100]), 8, 1, "operator", &NoFencing).await.unwrap();
    let client = db.client().await.unwrap();
    let refunded_copy = r#"
        UPDATE concert SET closed_at = now(), settling_since = now(), settled_at = now();
        INSERT INTO copied_region (region, database, change) VALUES ('west', '', 1);
        INSERT INTO ticket_copy (ticket_id, region, concert, tier, entry, number, quantity,
            user_hash, reservation, code, amount, currency, status, issued_at, refunded)
        VALUES (gen_random_uuid(), 'west', 'demo', 'A', 1, 1, 1,
            gen_random_uuid(), '', '', 1000, 'EUR', 'void', now(), true)"#;
    client.batch_execute(refunded_copy).await.unwrap();
    let work = "1 refunds of tickets of written-off regions, \
                1 searches for payments to written-off regions";
    mark_replaced(&db, |_| false).await.unwrap();
    let write_off = r#"UPDATE region SET write_offs = '{"west": {"at": "2099-01-01T00:00:00Z"}}'"#;
    client.batch_execute(write_off).await.unwrap();
    // The last step is a region that is added after the write-off, and so has no copies.
    for (is_backup, expected) in [(false, (0, "")), (true, (1, work)), (false, (1, work))] {
        mark_replaced(&db, |_| is_backup).await.unwrap();
        let counted = client.query("SELECT FROM written_off_ticket", &[]).await.unwrap().len();
        let status = settlement::load(&db, &[name()]).await.unwrap().remove(0);
        assert_eq!((counted, status.waits_for.join(", ").as_str()), expected);
    }
}

#[tokio::test]
async fn the_archive_of_a_settled_concert_waits_for_the_search_after_a_restore() {
    let database = testing::database().await.unwrap();
    let db = connect(&database).await;
    db.migrate(&east()).await.unwrap();
    concerts::put(&db, &name(), &definition(&[100]), 8, 1, "operator", &NoFencing).await.unwrap();
    let settle = "UPDATE concert SET closed_at = now(), settling_since = now(), settled_at = now()";
    db.client().await.unwrap().batch_execute(settle).await.unwrap();
    let waits_for = async || settlement::load(&db, &[name()]).await.unwrap().remove(0).waits_for;
    assert_eq!(waits_for().await, Vec::<String>::new());

    restore_search::begin(&db).await.unwrap();
    assert_eq!(waits_for().await, ["1 search for the payments that a restore has lost"]);
}

#[tokio::test]
async fn the_archive_of_a_concert_waits_for_the_draw_that_it_shares() {
    let database = testing::database().await.unwrap();
    let db = connect(&database).await;
    db.migrate(&east()).await.unwrap();
    for concert in [name(), "other".parse().unwrap()] {
        concerts::put(&db, &concert, &definition(&[9]), 8, 1, "ann", &NoFencing).await.unwrap();
    }
    let waits_after = async |change: &str| {
        db.client().await.unwrap().batch_execute(change).await.unwrap();
        settlement::load(&db, &[name()]).await.unwrap().remove(0).waits_for.join(", ")
    };
    let settle = "UPDATE concert SET draw_name = 'tour';
        UPDATE concert SET closed_at = now(), settling_since = now(), settled_at = now()
        WHERE concert <> 'other'";
    assert_eq!(waits_after(settle).await, "the end of the draw tour");
    let finish = "INSERT INTO draw (draw, state, terms, beacon, winners, winners_root, persons)
                  VALUES ('tour', 'done', '', '', 0, '', 0)";
    assert_eq!(waits_after(finish).await, "");
    assert_eq!(waits_after("DELETE FROM draw; UPDATE concert SET closed_at = now()").await, "");
}

#[tokio::test]
async fn a_changed_definition_grants_or_withdraws_tickets_or_is_refused() {
    let database = testing::database().await.unwrap();
    let db = connect(&database).await;
    db.migrate(&east()).await.unwrap();
    let put = async |definition: &ConcertDefinition| {
        concerts::put(&db, &name(), definition, 8, 1, "operator", &NoFencing).await
    };
    let first = put(&definition(&[100, 50])).await.unwrap();
    assert_eq!((first.shards, first.commit_seq, first.definition.tiers[1].total), (4, 1, 50));
    let again = put(&definition(&[100, 50])).await.unwrap();
    assert_eq!(again, first, "a repeated definition has no effect");
    let less = put(&definition(&[100, 20, 5])).await.unwrap();
    assert_eq!((less.definition.tiers[1].total, less.definition.tiers[2].total), (20, 5));
    assert!(less.version > first.version && less.commit_seq == first.commit_seq + 1);
    assert!(
        matches!(put(&definition(&[100])).await, Err(PutConcertError::Invalid(_))),
        "a tier cannot be removed"
    );
    let client = db.client().await.unwrap();
    client.batch_execute("UPDATE quota SET held_in = 90 WHERE tier = 0").await.unwrap();
    let refused = put(&definition(&[80, 20, 5])).await;
    assert_matches!(refused, Err(PutConcertError::TotalTooLow { in_use: 90, wanted: 80, .. }));
    let ledger = client
        .query("SELECT kind::text, tier, tickets, commit_seq FROM ledger ORDER BY ledger_id", &[])
        .await
        .unwrap();
    let ledger: Vec<(String, i16, i32, i64)> =
        ledger.iter().map(|row| (row.get(0), row.get(1), row.get(2), row.get(3))).collect();
    let row = |kind: &str, tier, tickets, commit_seq| (kind.to_owned(), tier, tickets, commit_seq);
    assert_eq!(
        ledger,
        [
            row("grant", 0, 100, 1),
            row("grant", 1, 50, 1),
            row("return", 1, 30, 2),
            row("grant", 2, 5, 2)
        ]
    );
    let closed = concerts::close(&db, &name(), "operator").await.unwrap();
    assert!(closed.definition.sale_closes_at.is_some());
    assert_eq!(concerts::close(&db, &name(), "operator").await.unwrap(), closed);
}

#[tokio::test]
async fn the_schema_refuses_an_oversell_a_shrinking_column_and_a_changed_ledger() {
    let database = testing::database().await.unwrap();
    let db = connect(&database).await;
    db.migrate(&east()).await.unwrap();
    concerts::put(&db, &name(), &definition(&[100]), 8, 1, "operator", &NoFencing).await.unwrap();
    let client = db.client().await.unwrap();
    for wrong in [
        "UPDATE quota SET held_in = 101",
        "UPDATE quota SET released = 1",
        "UPDATE quota SET sold = 1",
        "UPDATE quota SET refunded = 1",
        "UPDATE quota SET granted = 99",
        "UPDATE quota SET held_in = -1",
        "UPDATE ledger SET tickets = 1",
        "DELETE FROM ledger",
        "TRUNCATE ledger CASCADE",
    ] {
        let error = DbError::from(client.batch_execute(wrong).await.unwrap_err());
        let code = match &error {
            DbError::Postgres(error) => error.code().unwrap().code().to_owned(),
            other => panic!("{other}"),
        };
        assert!(code == "23514" || code == "23001", "{wrong}: {error}");
        assert!(!error.is_transient(), "{wrong}");
    }
}

#[tokio::test]
async fn a_charge_never_gets_a_rejected_card() {
    let database = testing::database().await.unwrap();
    let db = connect(&database).await;
    db.migrate(&east()).await.unwrap();
    let client = db.client().await.unwrap();
    let two_winners = include_str!("../plans/crowd.sql").replace("(1, 5000)", "(1, 2)");
    let reject = "UPDATE draw_card SET saved_at = NULL, card_hash = NULL WHERE customer = 'cus_1'";
    for script in [include_str!("../plans/concerts.sql"), two_winners.as_str(), reject] {
        client.batch_execute(script).await.unwrap();
    }

    let mut statements = orders::statement_list::all().into_iter();
    let claim =
        statements.find(|(module, it)| (*module, it.name) == ("payments::charges", "CLAIM"));
    let rows = db.query(claim.unwrap().1.sql, &[&2_i64, &60.0_f64]).await.unwrap();
    let mut cards: Vec<Option<&str>> = rows.iter().map(|row| row.get("payment_method")).collect();
    cards.sort_unstable();
    assert_eq!(cards, [None, Some("pm_2")]);
}
