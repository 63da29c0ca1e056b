//! A region in this process without HTTP: real PostgreSQL and Redis, the catalog, an allocator and
//! the sync task.

use crate::allocator_steps::join;
use harness::local::postgres::DatabaseAddress;
use harness::local::testing;
use inventory::allocator::allocate::QueuedRequest;
use inventory::allocator::{self, AllocatorState};
use inventory::catalog::{self, ConcertCatalog};
use inventory::fencing::services::RegionServices;
use inventory::fencing::{generations, rollback_guard};
use inventory::quota;
use inventory::quota::arbiter_client::ArbiterClientConfig;
use queue::Queue;
use quota_protocol::SliceCounters;
use region_api::{ConcertName, Entry, RegionName};
use std::path::PathBuf;
use std::sync::Arc;
use std::time::{Duration, Instant};
use store::concerts;
use store::holder::arbiter_lease::ArbiterLease;
use store::holder::{self, RegionHolderState};
use tests::region::{connect, queue_config};
use tests::wait_until;
use tokio::task::JoinSet;
use tokio_util::sync::CancellationToken;

use super::arbiter::{TestArbiter, pool};
use super::certificates::region_config;

pub(crate) struct Region {
    pub(crate) address: DatabaseAddress,
    pub(crate) redis: harness::local::LocalRedis,
    pub(crate) folder: PathBuf,
    pub(crate) config: ArbiterClientConfig,
    pub(crate) running: Option<RegionTasks>,
    _folder: tempfile::TempDir,
}

/// The parts of a region that a restart replaces.
pub(crate) struct RegionTasks {
    pub(crate) services: Arc<RegionServices>,
    pub(crate) catalog: Arc<ConcertCatalog>,
    tasks: JoinSet<()>,
    shutdown: CancellationToken,
}

impl Region {
    pub(crate) async fn new(
        address: DatabaseAddress,
        arbiter: &TestArbiter,
        autonomy_ms: Option<u64>,
    ) -> Self {
        let folder = tempfile::tempdir().unwrap();
        let files = folder.path().join("certificates");
        std::fs::create_dir(&files).unwrap();
        let config = region_config(&arbiter.authority, &files, &arbiter.urls, autonomy_ms);
        let redis = testing::redis().await.unwrap();
        let mut region = Self {
            address,
            redis,
            folder: folder.path().join("state"),
            config,
            running: None,
            _folder: folder,
        };
        region.start().await;
        region
    }

    pub(crate) async fn start(&mut self) {
        common::server::install_crypto_provider();
        let east = RegionName::new("east").unwrap();
        let db = connect(&self.address).await;
        db.migrate(&east).await.unwrap();
        holder::check_region_mode(&db, true).await.unwrap();
        let queue = Queue::connect(&queue_config(&self.redis)).await.unwrap();
        let arbiter_lease = Arc::new(ArbiterLease::under_arbiters(self.config.autonomy_ms));
        let services = RegionServices::with_arbiter_lease(
            arbiter_lease,
            db.clone(),
            queue.clone(),
            east.clone(),
            self.folder.clone(),
        )
        .unwrap();
        let (catalog, allocator) =
            (Arc::new(ConcertCatalog::default()), Arc::new(AllocatorState::default()));
        let shutdown = CancellationToken::new();
        let stop = || shutdown.clone();
        let mut tasks = JoinSet::new();
        tasks.spawn(catalog::run(catalog.clone(), db, queue, east, stop()));
        tasks.spawn(rollback_guard::run(services.clone(), stop()));
        tasks.spawn(allocator::run(services.clone(), allocator.clone(), stop()));
        let parts = quota::SyncContext {
            services: services.clone(),
            catalog: catalog.clone(),
            allocator,
            config: self.config.clone(),
            shards: 2,
        };
        tasks.spawn(quota::run(parts, stop()));
        self.running = Some(RegionTasks { services, catalog, tasks, shutdown });
    }

    pub(crate) async fn stop(&mut self) {
        let Some(mut running) = self.running.take() else { return };
        running.shutdown.cancel();
        while let Some(ended) = running.tasks.join_next().await {
            ended.unwrap();
        }
    }

    pub(crate) fn services(&self) -> &Arc<RegionServices> {
        &self.running.as_ref().unwrap().services
    }

    pub(crate) fn catalog(&self) -> &Arc<ConcertCatalog> {
        &self.running.as_ref().unwrap().catalog
    }

    pub(crate) async fn own(&self) -> RegionHolderState {
        holder::read(&self.services().db).await.unwrap()
    }

    pub(crate) async fn counters(&self, tier: &str) -> SliceCounters {
        self.own().await.stored.rows.get(&pool(tier)).map(|row| row.counters).unwrap_or_default()
    }

    /// Waits until the region has the concert and its queue.
    pub(crate) async fn wait_until_on_sale(&self) {
        wait_until("the concert is on sale", || async {
            let name = ConcertName::new("demo").unwrap();
            let Some(row) = concerts::load(&self.services().db, &name).await.unwrap() else {
                return false;
            };
            generations::ensure(self.services(), &row).await.unwrap();
            self.catalog().view("demo").is_some()
        })
        .await;
    }

    pub(crate) async fn registered(&self) {
        wait_until("registered", || async { self.services().arbiter_lease.may_hold() }).await;
    }

    /// Joins the queue as this user.
    pub(crate) async fn join(&self, user: u64, quantity: u8) -> QueuedRequest {
        let view = self.catalog().view("demo").unwrap();
        join(&self.services().queue, view.queue(), user, quantity, &[0], false).await
    }

    pub(crate) async fn state(&self, entry: Entry) -> Option<String> {
        let client = self.services().db.client().await.unwrap();
        let sql = "SELECT state::text FROM reservation WHERE entry = $1";
        client.query_opt(sql, &[&entry.to_i64()]).await.unwrap().map(|row| row.get(0))
    }

    pub(crate) async fn held(&self, request: &QueuedRequest) {
        wait_until("held", || async { self.state(request.entry).await.as_deref() == Some("held") })
            .await;
    }

    /// Checks that the entry stays undecided for this time.
    pub(crate) async fn assert_stays_queued(&self, request: &QueuedRequest, long: Duration) {
        let begun = Instant::now();
        while begun.elapsed() < long {
            assert_eq!(self.state(request.entry).await, None);
            tokio::time::sleep(Duration::from_millis(20)).await;
        }
    }

    pub(crate) async fn count(&self, sql: &str) -> i64 {
        self.services().db.client().await.unwrap().query_one(sql, &[]).await.unwrap().get(0)
    }
}
