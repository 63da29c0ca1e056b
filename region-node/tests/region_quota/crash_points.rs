//! Crashes a real node at every step between it and the arbiter and restarts it. No ticket may be
//! lost or counted twice.

use harness::{TestRegion, TestRegionSpec};
use inventory::quota::arbiter_client::ArbiterClientConfig;
use quota_protocol::holder::SliceRow;
use std::collections::BTreeMap;
use std::path::PathBuf;
use std::time::Duration;
use store::db::Db;
use store::holder;
use tests::buyer::{Buyer, reservation};
use tests::region::{connect, definition};
use tests::wait_until;
use uuid::Uuid;

use super::arbiter::{TestArbiter, east, pool};
use super::certificates::region_config;

/// The table `[arbiter]` of a node's configuration.
fn as_toml(arbiter: &ArbiterClientConfig) -> String {
    let path = |path: &PathBuf| format!("{:?}", path.display().to_string());
    let urls: Vec<String> = arbiter.urls.iter().map(|url| format!("{:?}", url.as_str())).collect();
    let autonomy = arbiter.autonomy_ms.map(|ms| format!("autonomy_ms = {ms}\n"));
    format!(
        "\n[arbiter]\nurls = [{}]\nca_file = {}\ncertificate_file = {}\nkey_file = {}\n{}",
        urls.join(", "),
        path(&arbiter.ca_file),
        path(&arbiter.certificate_file),
        path(&arbiter.key_file),
        autonomy.unwrap_or_default()
    )
}

pub(crate) struct CrashingNode {
    pub(crate) test_region: TestRegion,
    pub(crate) arbiter: TestArbiter,
    db: Db,
    _folder: tempfile::TempDir,
}

impl CrashingNode {
    /// Starts a region of one node with ten tickets, two of them held.
    pub(crate) async fn start() -> Self {
        let arbiter = TestArbiter::start().await;
        arbiter.define(&definition(&[100], 2));
        let folder = tempfile::tempdir().unwrap();
        let config = region_config(&arbiter.authority, folder.path(), &arbiter.urls, None);
        let test_region = TestRegion::start(TestRegionSpec {
            extra_config: as_toml(&config),
            ..TestRegionSpec::default()
        })
        .await
        .unwrap();
        let address = test_region.postgres.superuser("boxoffice");
        let db = connect(&address).await;
        let node = Self { test_region, arbiter, db, _folder: folder };
        wait_until("shown", || async { node.test_region.public_concert("demo").await.is_ok() })
            .await;
        // The arbiters grant nothing to a region that has not registered.
        wait_until("registered", async || {
            node.arbiter.state.lock().issuer.current_registration(&east()).identity.is_some()
        })
        .await;
        node.arbiter.grant("A", 10);
        node.buy(2).await;
        node
    }

    async fn rows(&self) -> BTreeMap<quota_protocol::PoolId, SliceRow> {
        holder::read(&self.db).await.unwrap().stored.rows
    }

    /// Joins for this number of tickets and waits for the hold.
    async fn buy(&self, quantity: u32) {
        let (buyer, request) = (Buyer::new(&self.test_region).await, Uuid::new_v4());
        wait_until("joined", async || {
            matches!(buyer.ask(request, quantity).await.status, 200 | 202)
        })
        .await;
        let joined = reservation(&buyer.ask(request, quantity).await);
        buyer.until(&joined, &["held"]).await;
    }

    /// Restarts the node so that it crashes at this fail point, triggers that, and starts it again.
    async fn crash_at(&mut self, point: &str, cause: impl AsyncFn(&Self)) {
        self.test_region.nodes[0].kill();
        cause(self).await;
        self.test_region.nodes[0].start_again(&[("BOXOFFICE_NODE_CRASH_AT", point)]).unwrap();
        assert!(
            self.test_region.nodes[0].ends_within(Duration::from_secs(30)).await,
            "{point} was never reached"
        );
        self.test_region.nodes[0].start_again(&[]).unwrap();
        self.test_region.wait_until_ready().await.unwrap();
    }

    /// Waits until the region and the arbiter agree, and checks the invariants.
    async fn wait_until_consistent(&self, point: &str) {
        wait_until(point, || async {
            let rows = self.rows().await;
            self.arbiter.audit(&self.db).await;
            let row = rows[&pool("A")].counters;
            let (free, granted, accepted, floor) = self.arbiter.pool("A");
            let same =
                row == floor && granted == row.granted.get() && accepted == row.returned.get();
            same && free + row.available().get() + row.held().get() == 100
        })
        .await;
        let sql = self.test_region.sql().await.unwrap();
        let ledger = "SELECT sum(tickets) FILTER (WHERE kind = 'grant'),
                             sum(tickets) FILTER (WHERE kind = 'return')
                      FROM ledger";
        let row = sql.query_one(ledger, &[]).await.unwrap();
        let (granted, returned): (Option<i64>, Option<i64>) = (row.get(0), row.get(1));
        let counters = self.rows().await[&pool("A")].counters;
        assert_eq!(granted.unwrap_or(0) as u64, counters.granted.get(), "{point}");
        assert_eq!(returned.unwrap_or(0) as u64, counters.returned.get(), "{point}");
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_crash_between_debit_and_report_loses_no_ticket() {
    let mut node = CrashingNode::start().await;
    for point in ["quota.deliver.before_commit", "quota.deliver.after_commit"] {
        node.crash_at(point, async |node| node.arbiter.grant("A", 3)).await;
        node.wait_until_consistent(point).await;
    }
    for (point, returned) in [("quota.return.before_commit", 2), ("quota.return.after_commit", 4)] {
        node.crash_at(point, async |node| node.arbiter.request_return("A", 2)).await;
        // Both sides also agree before the return, and the next request counts from this one.
        wait_until("two came back", async || node.arbiter.pool("A").2 == returned).await;
        node.wait_until_consistent(point).await;
    }
    node.arbiter.state.lock().asks.clear();
    node.crash_at("quota.before_report", async |_| {}).await;
    node.wait_until_consistent("quota.before_report").await;
    let row = node.rows().await[&pool("A")].counters;
    assert_eq!((row.granted.get(), row.returned.get(), row.held().get()), (16, 4, 2));
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn after_a_crash_during_registration_a_node_continues_under_the_new_epoch() {
    let mut node = CrashingNode::start().await;
    for point in ["quota.before_register", "quota.adopt.before_commit", "quota.adopt.after_commit"]
    {
        node.crash_at(point, async |node| {
            // A restore from a backup changes the identity of a database, and keeps its rows.
            let sql = node.test_region.sql().await.unwrap();
            sql.execute("UPDATE region SET copy_id = gen_random_uuid()", &[]).await.unwrap();
        })
        .await;
        node.buy(1).await;
        node.wait_until_consistent(point).await;
    }
    let epoch = node.rows().await[&pool("A")].epoch.get();
    assert_eq!(epoch, 4, "one epoch for each database");
}
