//! A region with locked concerts or a full pool goes on reporting, and does not count as lost.

use arbiter_api::ConcertOrder;
use deadpool_postgres::Object;
use harness::local::testing::TestDatabase;
use inventory::limits::{CATALOG_STALE, DATABASE_LOST_AFTER};
use inventory::peers::outage_watch::{self, OutageWatch};
use quota_protocol::{PoolId, QuotaCommand};
use region_api::Timestamp;
use std::sync::Arc;
use std::time::Duration;
use store::db::Db;
use tests::region::{db_config, migrated_database};
use tests::wait_until;
use tokio_postgres::Client;
use tokio_util::sync::CancellationToken;

use super::arbiter::{TestArbiter, east, tickets};
use super::region::Region;
use super::sql::definition;

struct BusyRegion {
    arbiter: TestArbiter,
    region: Region,
    /// Outside the region's pools.
    sql: Client,
    database: TestDatabase,
}

fn pool_of(concert: &str) -> PoolId {
    format!("{concert}/A").parse().unwrap()
}

async fn occupy(db: &Db, connections: usize) -> Vec<Object> {
    let mut occupied = Vec::new();
    for _ in 0..connections {
        occupied.push(db.client().await.unwrap());
    }
    occupied
}

impl BusyRegion {
    /// Starts a region with ten tickets of each concert.
    async fn start(concerts: &[&str]) -> Self {
        let arbiter = TestArbiter::start().await;
        for concert in concerts {
            let (mut state, pool) = (arbiter.state.lock(), pool_of(concert));
            state.issuer.apply(&QuotaCommand::CreatePool { pool, total: tickets(99), seats: None });
            state.concerts.push(ConcertOrder::new(pool.concert, definition(&[99])));
            state.concerts_version += 1;
        }
        let database = migrated_database().await;
        let region = Region::new(database.address().clone(), &arbiter, None).await;
        region.registered().await;
        let sql = database.address().connect().await.unwrap();
        let busy = Self { arbiter, region, sql, database };
        for concert in concerts {
            busy.order(concert, 10, 0);
            busy.wait_for_report(concert, 10, 0).await;
        }
        busy
    }

    /// Sets the totals that the arbiter grants and asks back.
    fn order(&self, concert: &str, granted: u64, returned: u64) {
        let (mut state, pool) = (self.arbiter.state.lock(), pool_of(concert));
        let (region, granted) = (east(), tickets(granted));
        let epoch = state.issuer.current_registration(&region).epoch;
        state.issuer.apply(&QuotaCommand::GrantUpTo { region, epoch, pool, granted, seats: None });
        state.asks.insert(pool, tickets(returned));
    }

    async fn wait_for_report(&self, concert: &str, granted: u64, returned: u64) {
        wait_until(&format!("{concert} reports {granted} and {returned}"), async || {
            let floor = self.arbiter.state.lock().issuer.slice(&east(), &pool_of(concert)).floor;
            (floor.granted.get(), floor.returned.get()) == (granted, returned)
        })
        .await;
    }

    async fn wait_for_heartbeats(&self) {
        let heard = self.arbiter.state.lock().long_polls;
        wait_until("heartbeats", async || self.arbiter.state.lock().long_polls > heard + 3).await;
    }

    async fn wait_for_row(&self, rows: &str) {
        let select = format!("SELECT FROM {rows}");
        wait_until(rows, async || !self.sql.query(&select, &[]).await.unwrap().is_empty()).await;
    }

    /// Locks all concerts but `demo`, until the returned connection ends its transaction.
    async fn lock_concerts(&self) -> Client {
        let client = self.database.address().connect().await.unwrap();
        let locked = "concert_id IN (SELECT concert_id FROM concert WHERE concert <> 'demo')";
        let lock = format!(
            "BEGIN; UPDATE concert_lock SET commit_seq = commit_seq WHERE {locked};
             UPDATE quota SET granted = granted WHERE {locked}"
        );
        client.batch_execute(&lock).await.unwrap();
        client
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn locked_concerts_delay_only_their_own_grants_and_returns() {
    let busy = BusyRegion::start(&["aria", "ballet", "choir", "demo"]).await;
    let lock = busy.lock_concerts().await;
    let orders = [("aria", 15, 0), ("ballet", 10, 3), ("choir", 15, 3)];
    for (concert, granted, returned) in orders {
        busy.order(concert, granted, returned);
    }
    // A move that gave up its place in line would never get the lock of a contended concert.
    let in_line = "pg_stat_activity WHERE datname = current_database() AND wait_event_type = 'Lock'
                   AND query_start < now() - interval '1 s' HAVING count(*) >= 3";
    busy.wait_for_row(in_line).await;

    busy.sql.batch_execute("UPDATE region SET stock_confirmed_at = NULL").await.unwrap();
    busy.order("demo", 20, 4);
    busy.wait_for_report("demo", 20, 4).await;
    busy.wait_for_row("region WHERE stock_confirmed_at IS NOT NULL").await;

    lock.batch_execute("ROLLBACK").await.unwrap();
    busy.wait_for_heartbeats().await;
    for (concert, granted, returned) in orders {
        busy.wait_for_report(concert, granted, returned).await;
    }
    busy.arbiter.audit(&busy.region.services().db).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_change_of_a_locked_concert_stops_no_heartbeat_and_is_not_lost() {
    let busy = BusyRegion::start(&["aria"]).await;
    let lock = busy.lock_concerts().await;
    let change = |change: fn(&mut ConcertOrder)| {
        let mut state = busy.arbiter.state.lock();
        change(&mut state.concerts[0]);
        state.concerts_version += 1;
    };
    change(|order| order.definition.title = "New".to_owned());
    busy.wait_for_row("concert WHERE title = 'New'").await;

    change(|order| order.definition.max_per_order = 1);
    busy.wait_for_heartbeats().await;
    lock.batch_execute("ROLLBACK").await.unwrap();
    busy.wait_for_row("concert WHERE max_per_order = 1").await;

    let lock = busy.lock_concerts().await;
    change(|order| order.archived_at = Some(Timestamp::from_ms(store::clock::now_ms())));
    busy.wait_for_heartbeats().await;
    lock.batch_execute("ROLLBACK").await.unwrap();
    busy.wait_for_row("concert WHERE archived_at IS NOT NULL").await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_region_with_a_full_pool_reports_refreshes_its_catalog_and_keeps_its_database() {
    let busy = BusyRegion::start(&["demo"]).await;
    busy.region.wait_until_on_sale().await;
    let (db, catalog) = (&busy.region.services().db, busy.region.catalog());
    let _buyers = occupy(db, db_config(busy.database.address()).pool_size).await;
    assert!(db.is_pool_full());
    let watch = Arc::new(OutageWatch::at_start());
    let start_forgotten = tokio::time::sleep(DATABASE_LOST_AFTER);
    tokio::spawn(outage_watch::run(watch.clone(), db.clone(), CancellationToken::new()));

    busy.order("demo", 20, 4);
    busy.wait_for_report("demo", 20, 4).await;
    wait_until("the catalog has the stock", async || {
        catalog.view("demo").unwrap().parts().snapshot.stock[0].available() == 16
    })
    .await;
    let stale_ms = CATALOG_STALE.as_millis() as u64;
    assert!(catalog.ready_age_max_ms(false) > stale_ms);
    assert_eq!(catalog.ready_age_max_ms(true), stale_ms);

    start_forgotten.await;
    wait_until("the database has answered", async || !watch.is_database_lost()).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_report_without_a_free_connection_keeps_the_session() {
    let busy = BusyRegion::start(&["demo"]).await;
    let services = busy.region.services();
    let session = async || -> Vec<i32> {
        let select = "SELECT array(SELECT pid FROM pg_stat_activity
            WHERE datname = current_database() AND application_name = 'region-node quota')";
        busy.sql.query_one(select, &[]).await.unwrap().get(0)
    };
    let before = session().await;

    let occupied = occupy(&services.db.reserved(), 2).await;
    wait_until("reports fail", async || !services.arbiter_lease.link_status().connected).await;
    drop(occupied);
    busy.wait_for_heartbeats().await;
    assert_eq!(session().await, before);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn grants_arrive_although_reports_are_requested_faster_than_they_are_answered() {
    let busy = BusyRegion::start(&["demo"]).await;
    let services = busy.region.services().clone();
    busy.arbiter.state.lock().round_trip = Some(Duration::from_millis(120));
    let sales = tokio::spawn(async move {
        let mut batches = tokio::time::interval(Duration::from_millis(10));
        loop {
            batches.tick().await;
            services.arbiter_lease.request_report();
        }
    });

    for granted in [20, 30] {
        busy.order("demo", granted, 0);
        busy.wait_for_report("demo", granted, 0).await;
    }
    sales.abort();
}
