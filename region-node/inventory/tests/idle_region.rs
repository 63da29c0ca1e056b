//! Tests of the idle watch.

use harness::local::testing;
use std::time::{Duration, Instant};
use store::db::due_work::{self, WorkKind};
use store::db::idle_watch;
use tests::region::{connect, east, migrated_database};
use tests::wait_until;
use tokio_util::sync::CancellationToken;

#[tokio::test]
async fn a_commit_wakes_resting_tasks_and_a_heartbeat_does_not() {
    // The transactions of other tests would count too.
    let postgres = testing::private_postgres().await.unwrap();
    let db = connect(&postgres.ensure_database("idle", "idle", "idle").await.unwrap()).await;
    db.migrate(&east()).await.unwrap();
    store::holder::note_heartbeat(&db).await.unwrap();
    tokio::spawn(idle_watch::run(db.clone(), CancellationToken::new()));

    wait_until("the region stays idle during a heartbeat", async || {
        let Some(tag) = idle_watch::read_tag(&db).await else { return false };
        store::holder::note_heartbeat(&db).await.unwrap();
        idle_watch::read_tag(&db).await == Some(tag)
    })
    .await;
    let (read_at, tag) = (Instant::now(), idle_watch::read_tag(&db).await);
    let resting = db.clone();
    let task = tokio::spawn(async move { resting.idle().pause(Duration::ZERO).await });

    db.execute("UPDATE region SET draining = true", &[]).await.unwrap();
    assert!(idle_watch::read_tag(&db).await.is_none_or(|new| Some(new) != tag));
    wait_until("the task wakes", async || task.is_finished()).await;
    wait_until("the read is outdated", async || !db.idle().is_idle_since(Some(read_at))).await;
}

/// An `ANALYZE` commits, so it would end the idle time.
#[tokio::test]
async fn heartbeats_cause_no_automatic_analyze() {
    let postgres = testing::private_postgres().await.unwrap();
    let db = connect(&postgres.ensure_database("idle", "idle", "idle").await.unwrap()).await;
    db.migrate(&east()).await.unwrap();
    let sql = postgres.superuser("idle").connect().await.unwrap();
    let heartbeats = "UPDATE region SET last_contact_at = now(); UPDATE usual SET at = now();";
    for statements in [
        "CREATE TABLE usual AS SELECT now() AS at",
        &heartbeats.repeat(100),
        "SELECT pg_stat_force_next_flush()",
        "ALTER SYSTEM SET autovacuum_naptime = 1",
        "SELECT pg_reload_conf()",
    ] {
        sql.batch_execute(statements).await.unwrap();
    }

    let analyzed = "SELECT autoanalyze_count > 0 FROM pg_stat_user_tables WHERE relname = $1";
    let is_analyzed =
        async |table: &str| sql.query_one(analyzed, &[&table]).await.unwrap().get::<_, bool>(0);
    wait_until("a table with the usual settings is analyzed", async || is_analyzed("usual").await)
        .await;
    assert!(!is_analyzed("region").await);
}

#[tokio::test]
async fn a_sale_that_opens_or_closes_soon_is_work() {
    let database = migrated_database().await;
    let db = connect(database.address()).await;
    let mut statements = store::statement_list::BY_MODULE.iter().flat_map(|(_, all)| *all);
    let search = statements.find(|statement| statement.name == "HAS_WORK").unwrap();
    let insert = "
        INSERT INTO concert (concert, title, venue, sale_opens_at, hold_ms, max_per_order,
            max_per_person, shards)
        VALUES ('demo', 'Demo', 'Hall', now(), 60000, 1, 1, 1)";
    db.execute(insert, &[]).await.unwrap();

    for (change, has_work) in [
        ("sale_opens_at = now() + interval '1 day'", false),
        ("sale_opens_at = now() + interval '80 s'", true),
        ("has_queue = true", true),
        ("sale_opens_at = now() - interval '1 day'", false),
        ("sale_closes_at = now() + interval '80 s'", true),
        ("closed_at = now()", false),
    ] {
        db.execute(&format!("UPDATE concert SET {change}"), &[]).await.unwrap();
        let found = db.query_one(search.sql, &[&90.0_f64]).await.unwrap();
        assert_eq!(found.get::<_, bool>("has_work"), has_work, "{change}");
    }
}

#[tokio::test]
async fn a_hold_is_work_only_at_its_end_and_for_one_task() {
    let database = migrated_database().await;
    let db = connect(database.address()).await;
    let insert = "
        INSERT INTO reservation (concert_id, entry, user_hash, arrival_ms, state, tier, quantity,
            amount, commit_seq, held_at, hold_expires_at)
        VALUES (1, 1, gen_random_uuid(), 1, 'held', 0, 1, 1, 1, now(), now())";
    db.execute(insert, &[]).await.unwrap();

    for (change, within_s, expected) in [
        ("hold_expires_at = now() + interval '10 min'", 90, &[][..]),
        ("hold_expires_at = now() + interval '1 min'", 90, &[WorkKind::UnpaidHolds]),
        ("quantity = 2", 0, &[]),
        ("hold_expires_at = now(), intent = 'pi_1'", 0, &[WorkKind::PaymentChecks]),
    ] {
        db.execute(&format!("UPDATE reservation SET {change}"), &[]).await.unwrap();
        let due = due_work::find(&db, Duration::from_secs(within_s)).await.unwrap();
        assert_eq!(due, expected, "{change}");
    }
}
