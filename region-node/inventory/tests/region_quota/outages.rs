//! Tests of a region whose database was replaced, or that cannot reach the arbiters.

use harness::local::testing;
use std::assert_matches;
use std::time::Duration;
use store::concerts::concert_lock::{self, FencingToken};
use store::db::DbError;
use tests::region::migrated_database;
use tests::wait_until;

use super::arbiter::{TestArbiter, east, pool};
use super::region::Region;
use super::sql::definition;

/// Starts a region with five tickets, two of them held, and waits until the arbiter knows that.
async fn region_with_five(
    address: &harness::local::postgres::DatabaseAddress,
    arbiter: &TestArbiter,
) -> Region {
    arbiter.define(&definition(&[100]));
    let region = Region::new(address.clone(), arbiter, None).await;
    region.registered().await;
    region.wait_until_on_sale().await;
    arbiter.grant("A", 5);
    let request = region.join(1, 2).await;
    region.held(&request).await;
    wait_until_known(&region, arbiter).await;
    region
}

/// Waits until the arbiter's floor equals the region's counters.
async fn wait_until_known(region: &Region, arbiter: &TestArbiter) {
    wait_until("the arbiter knows the row", || async {
        region.counters("A").await == arbiter.pool("A").3
    })
    .await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn an_older_copy_of_the_database_halts_and_says_what_to_do() {
    let arbiter = TestArbiter::start().await;
    let database = migrated_database().await;
    let mut region = region_with_five(database.address(), &arbiter).await;
    region.stop().await;
    let mut admin = database.superuser().clone();
    admin.database = "postgres".into();
    let admin = admin.connect().await.unwrap();
    let (name, copy) =
        (database.address().database.clone(), format!("{}_copy", database.address().database));
    let owner = &database.address().user;
    admin
        .batch_execute(&format!("CREATE DATABASE {copy} TEMPLATE {name} OWNER {owner}"))
        .await
        .unwrap();
    region.start().await;
    region.registered().await;
    region.wait_until_on_sale().await;
    let later = region.join(2, 2).await;
    region.held(&later).await;
    wait_until_known(&region, &arbiter).await;
    region.stop().await;
    // The copy has the same identity and epoch. Only the floor shows that it is older.
    region.address.database.clone_from(&copy);
    region.folder.push("of-the-copy");
    region.start().await;
    wait_until("halted", || async { region.own().await.halted_text.is_some() }).await;
    let why = region.own().await.halted_text.unwrap();
    for words in
        ["gone back in time", "held_in of demo/A is 2, but 4 was reported", "region continue"]
    {
        assert!(why.contains(words), "{why}");
    }
    wait_until("the node knows", || async { !region.services().arbiter_lease.is_registered() })
        .await;
    wait_until("every concert says so", || async {
        let view = region.catalog().view("demo");
        view.is_some_and(|view| view.parts().snapshot.halted.as_deref() == Some(why.as_str()))
    })
    .await;
    let request = region.join(3, 1).await;
    region.assert_stays_queued(&request, Duration::from_millis(500)).await;
    // The halt is stored, so it lasts without an arbiter and after a restart.
    arbiter.away(true);
    region.stop().await;
    region.start().await;
    let mut client = region.services().db.client().await.unwrap();
    let tx = client.transaction().await.unwrap();
    let locked = concert_lock::lock(&tx, 1, FencingToken { commit_seq: 0, epoch: Some(1) }).await;
    assert_matches!(&locked, Err(DbError::RegionHalted { why: said }) if *said == why);
    drop(tx);
    drop(client);
    region.wait_until_on_sale().await;
    region.assert_stays_queued(&request, Duration::from_millis(500)).await;
    region.stop().await;
    admin.batch_execute(&format!("DROP DATABASE {copy} WITH (FORCE)")).await.unwrap();
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_promoted_standby_sells_nothing_until_it_is_registered_even_over_an_older_connection() {
    let arbiter = TestArbiter::start().await;
    let mut server = testing::private_postgres().await.unwrap();
    let address = server.ensure_database("boxoffice", "secret", "boxoffice").await.unwrap();
    let mut region = region_with_five(&address, &arbiter).await;
    let before = region.own().await.stored.identity;
    region.stop().await;
    server.stop();
    let standby = server.log().with_file_name("data").join("standby.signal");
    std::fs::write(&standby, "").unwrap();
    server.start_again().await.unwrap();
    // A node's own pool does not connect to a standby. The lock must not rely on that.
    let refused = store::db::Db::connect(&tests::region::db_config(&address)).await;
    assert!(refused.is_err());
    let manager = deadpool_postgres::Manager::new(address.config(), tokio_postgres::NoTls);
    let pool = deadpool_postgres::Pool::builder(manager).build().unwrap();
    let backend = "SELECT pg_backend_pid()::bigint, pg_is_in_recovery()";
    let row = pool.get().await.unwrap().query_one(backend, &[]).await.unwrap();
    let (pid, standby): (i64, bool) = (row.get(0), row.get(1));
    assert!(standby);
    let admin = server.superuser("postgres").connect().await.unwrap();
    assert!(admin.query_one("SELECT pg_promote()", &[]).await.unwrap().get::<_, bool>(0));
    let mut client = pool.get().await.unwrap();
    assert_eq!(
        client.query_one(backend, &[]).await.unwrap().get::<_, i64>(0),
        pid,
        "the connection survived the promotion"
    );
    let tx = client.transaction().await.unwrap();
    let locked = concert_lock::lock(&tx, 1, FencingToken { commit_seq: 0, epoch: Some(1) }).await;
    assert_matches!(locked, Err(DbError::Unregistered));
    drop(tx);
    // The region sells only after an arbiter has registered the database.
    arbiter.away(true);
    region.start().await;
    region.wait_until_on_sale().await;
    let request = region.join(2, 1).await;
    region.assert_stays_queued(&request, Duration::from_millis(700)).await;
    arbiter.away(false);
    region.held(&request).await;
    let own = region.own().await;
    let now = own.stored.identity;
    assert_eq!(
        (now.system, now.timeline, now.copy),
        (before.system, before.timeline + 1, before.copy)
    );
    assert_eq!(own.stored.registration.unwrap().epoch.get(), 2);
    arbiter.audit(&region.services().db).await;
    region.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_database_is_registered_while_buyers_occupy_all_pooled_connections() {
    let arbiter = TestArbiter::start().await;
    arbiter.away(true);
    let database = migrated_database().await;
    let mut region = Region::new(database.address().clone(), &arbiter, None).await;
    let mut occupied = Vec::new();
    for _ in 0..tests::region::db_config(database.address()).pool_size {
        occupied.push(region.services().db.client().await.unwrap());
    }
    assert!(!region.services().arbiter_lease.is_registered());
    arbiter.away(false);
    region.registered().await;
    drop(occupied);
    region.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_draining_region_keeps_its_tickets_while_it_cannot_read_its_queue() {
    let arbiter = TestArbiter::start().await;
    let database = migrated_database().await;
    let mut region = region_with_five(database.address(), &arbiter).await;
    arbiter.state.lock().draining = true;
    wait_until("the region drains", || async { region.services().arbiter_lease.is_draining() })
        .await;
    region.redis.kill();
    let heard = arbiter.state.lock().long_polls;
    let reports = async |more: u64| {
        wait_until("further reports", || async { arbiter.state.lock().long_polls >= heard + more })
            .await;
    };
    // The first report may have been made before Redis was killed.
    reports(2).await;
    arbiter.request_return("A", 3);
    reports(5).await;
    assert_eq!(region.counters("A").await.returned.get(), 0);
    region.redis.start_again().await.unwrap();
    wait_until("three came back", || async { arbiter.pool("A").2 == 3 }).await;
    region.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_region_restarts_and_sells_with_no_arbiter_reachable() {
    let arbiter = TestArbiter::start().await;
    let database = migrated_database().await;
    let mut region = region_with_five(database.address(), &arbiter).await;
    arbiter.away(true);
    region.stop().await;
    // Without a configured autonomy, it does not matter how long ago the last contact was.
    let client = database.connect().await.unwrap();
    let long_ago = "UPDATE region SET last_contact_at = now() - interval '1 week'";
    client.batch_execute(long_ago).await.unwrap();
    region.start().await;
    region.wait_until_on_sale().await;
    let request = region.join(2, 2).await;
    region.held(&request).await;
    assert!(!region.services().arbiter_lease.link_status().connected);
    assert!(!region.services().arbiter_lease.contacted_since_start());
    // A database that is far ahead of the rollback guard may be any copy, so the region waits for
    // the arbiters.
    region.stop().await;
    client.batch_execute("UPDATE concert_lock SET commit_seq = commit_seq + 1000").await.unwrap();
    region.start().await;
    region.wait_until_on_sale().await;
    let request = region.join(3, 1).await;
    region.assert_stays_queued(&request, Duration::from_secs(1)).await;
    arbiter.away(false);
    region.held(&request).await;
    wait_until_known(&region, &arbiter).await;
    arbiter.audit(&region.services().db).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn after_its_autonomy_a_region_accepts_joins_and_makes_no_holds_until_an_arbiter_answers() {
    let arbiter = TestArbiter::start().await;
    arbiter.define(&definition(&[100]));
    let database = migrated_database().await;
    let mut region = Region::new(database.address().clone(), &arbiter, Some(6_000)).await;
    region.registered().await;
    region.wait_until_on_sale().await;
    arbiter.grant("A", 5);
    let first = region.join(1, 1).await;
    region.held(&first).await;
    arbiter.away(true);
    let second = region.join(2, 1).await;
    region.held(&second).await;
    wait_until("the autonomy ends", || async { !region.services().arbiter_lease.may_hold() }).await;
    let third = region.join(3, 1).await;
    region.assert_stays_queued(&third, Duration::from_millis(700)).await;
    // A restart does not extend the autonomy.
    region.stop().await;
    region.start().await;
    wait_until("the lease is read", || async { region.services().arbiter_lease.is_registered() })
        .await;
    region.wait_until_on_sale().await;
    region.assert_stays_queued(&third, Duration::from_millis(700)).await;
    assert!(!region.services().arbiter_lease.may_hold());
    // Held reservations can still be cancelled.
    let given_up = inventory::holds::cancel::cancel_reservation(
        &region.services().db,
        1,
        &second,
        inventory::holds::cancel::CancelReason::BuyerRequest,
        &**region.services(),
    );
    given_up.await.unwrap();
    arbiter.away(false);
    region.held(&third).await;
    region.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_region_returns_the_tickets_of_a_tier_that_it_missed_before_the_sale_closed() {
    let arbiter = TestArbiter::start().await;
    let database = migrated_database().await;
    let mut region = region_with_five(database.address(), &arbiter).await;
    arbiter.away(true);
    // A reply that is still under way could contain the new tier.
    wait_until("no contact", || async { !region.services().arbiter_lease.link_status().connected })
        .await;
    arbiter.define(&definition(&[100, 10]));
    arbiter.grant("B", 4);
    arbiter.close();
    arbiter.away(false);
    wait_until("the grant is stored", || async { region.counters("B").await.granted.get() == 4 })
        .await;
    arbiter.request_return("B", 4);
    wait_until("the figures of the new tier are final", || async {
        arbiter.state.lock().issuer.slice(&east(), &pool("B")).is_used_up()
    })
    .await;
    arbiter.audit(&region.services().db).await;
    region.stop().await;
}
