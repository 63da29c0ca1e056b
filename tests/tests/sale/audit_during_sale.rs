//! `ops verify` while buyers join and pay: no false alarm, and damage is still found.

use super::support::{concert_with_long_holds, start};
use harness::cluster::client;
use harness::{TestRegion, TestRegionSpec};
use lab::test_sale::TestSale as _;
use load::LoadOptions;
use region_api::wire::ledger::ReservationRowState;
use std::time::Duration;
use tests::crowd::{crowd, verify_books};
use verify::{AuditEvidence, AuditSources, audit, audit_until_settled};

async fn region_with_concert() -> TestRegion {
    let test_region = start(TestRegionSpec::default()).await;
    test_region.create_concert("spring", concert_with_long_holds(20_000)).await.unwrap();
    test_region
}

#[tokio::test(flavor = "multi_thread")]
async fn a_running_sale_raises_no_alarm_and_its_deleted_ticket_is_found() {
    let test_region = region_with_concert().await;
    let sql = test_region.sql_superuser().await.unwrap();
    // In waves, so that a slow machine gets fewer buyers.
    let wave = LoadOptions { lapse: 0.0, ..crowd("spring", 25, Duration::from_secs(1)) };
    let sale = async {
        loop {
            test_region.run_load(&wave).await.unwrap();
        }
    };
    let audits = async {
        while verify_books(&test_region).await.looked_at.tickets < 100 {}

        let delete = "SET session_replication_role = replica; DELETE FROM ticket \
                      WHERE ticket_id = (SELECT ticket_id FROM ticket LIMIT 1)";
        sql.batch_execute(delete).await.unwrap();
        // A real sale has no records of its buyers.
        let mut sources = AuditSources::of(&test_region.servers(), None, Vec::new()).unwrap();
        sources.records.clear();
        audit_until_settled(&client::http().unwrap(), &sources).await.unwrap().0
    };

    let verdict = tokio::select! {
        verdict = audits => verdict,
        never = sale => never,
    };
    let broken: Vec<_> = verdict.problems.iter().map(|problem| problem.invariant).collect();
    assert_eq!(broken, ["invariant_tickets"], "{:#?}", verdict.problems);
}

#[tokio::test(flavor = "multi_thread")]
async fn books_that_never_rest_are_read_as_of_one_moment() {
    // Replaces the oldest of two full pages of rows by a new one.
    const WRITE: &str = "UPDATE concert_lock SET commit_seq = commit_seq + 1; \
        UPDATE reservation SET entry = entry + 2000 \
        WHERE entry = (SELECT min(entry) FROM reservation)";
    let test_region = region_with_concert().await;
    let sql = test_region.sql_superuser().await.unwrap();
    sql.batch_execute(&insert_cancelled(2_000)).await.unwrap();
    let writes = async {
        loop {
            sql.batch_execute(WRITE).await.unwrap();
        }
    };

    let evidence = tokio::select! {
        evidence = test_region.evidence() => evidence.unwrap(),
        never = writes => never,
    };
    let rows = &evidence.books[0].reservations;
    assert!(rows.iter().map(|row| row.entry - rows[0].entry).eq(0..2_000));
}

#[tokio::test(flavor = "multi_thread")]
async fn a_buyer_who_left_may_remain_in_the_deferred_queue_and_a_rejected_one_may_not() {
    const WAIT: &str = "INSERT INTO waitlist (concert_id, entry, tier, min_quantity, arrival_ms, \
            user_hash, quantity, any_quantity, tiers) \
        SELECT concert_id, entry, 0, 1, arrival_ms, user_hash, 1, false, '{0}' FROM reservation";
    let test_region =
        start(TestRegionSpec { nodes: vec![vec!["intake"]], ..TestRegionSpec::default() }).await;
    test_region.create_concert("spring", concert_with_long_holds(10)).await.unwrap();
    let sql = test_region.sql_superuser().await.unwrap();
    sql.batch_execute(&format!("{}; {WAIT}", insert_cancelled(1))).await.unwrap();
    verify_books(&test_region).await;

    sql.batch_execute("UPDATE reservation SET state = 'rejected', reason = 'limit'").await.unwrap();
    let problems = test_region.verify().await.unwrap().problems;
    assert!(
        problems.iter().any(|it| it.detail.ends_with("still in the deferred queue")),
        "{problems:?}"
    );
}

/// A join that is repeated after a failover of Redis becomes an alias of the first one.
#[tokio::test(flavor = "multi_thread")]
async fn the_tickets_of_a_buyer_with_an_alias_are_those_of_the_real_reservation() {
    let test_region = region_with_concert().await;
    let buyer =
        LoadOptions { lapse: 0.0, cancel: 0.0, ..crowd("spring", 1, Duration::from_secs(1)) };
    test_region.run_load(&buyer).await.unwrap();
    let mut evidence = test_region.evidence().await.unwrap();
    let misses_tickets = |evidence: &AuditEvidence| {
        audit(evidence).problems.iter().any(|it| it.detail.ends_with("was never issued"))
    };

    evidence.books[0].tickets.iter_mut().for_each(|ticket| ticket.entry += 1);
    assert!(misses_tickets(&evidence));

    let rows = &mut evidence.books[0].reservations;
    let mut real = rows[0].clone();
    real.entry += 1;
    (rows[0].state, rows[0].alias_of) = (ReservationRowState::Alias, Some(real.entry));
    rows.push(real);
    assert!(!misses_tickets(&evidence));
}

/// SQL for the rows of buyers who left the queue. Switches off the session's triggers.
fn insert_cancelled(buyers: u32) -> String {
    let first = region_api::Entry::new(0, 1, 1).unwrap().to_i64();
    format!(
        "SET session_replication_role = replica; \
         INSERT INTO reservation (concert_id, entry, user_hash, arrival_ms, state, quantity) \
         SELECT concert_id, {first} + n, gen_random_uuid(), 1, 'cancelled', 1 \
         FROM concert, generate_series(1, {buyers}) n"
    )
}
