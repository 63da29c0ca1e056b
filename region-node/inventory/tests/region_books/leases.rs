//! The coordinator cleans up after dead allocators, and leaves living ones alone.

use super::hold_intents::about;
use super::sale_region::{SaleRegion, definition};
use inventory::allocator::allocate::AllocatorConnection;
use inventory::allocator::{self, AllocatorState};
use inventory::fencing::services::RegionServices;
use std::sync::Arc;
use std::time::Duration;
use store::holder::arbiter_lease::ArbiterLease;
use store::leases::allocator_lease::{
    CONNECTION_LOCK, LEASE_LOCK, StuckAfter, terminate_stuck_connections,
};
use store::leases::buyer_limits::{self, HoldIntentOrigin};
use tokio_util::sync::CancellationToken;
use uuid::Uuid;

const LONG: Duration = Duration::from_mins(1);
const WITHOUT_LEASE: StuckAfter = StuckAfter { transaction: LONG, without_lease: Duration::ZERO };

/// A node that stops during a `COPY` keeps the concert lock. No timeout of PostgreSQL ends that.
#[tokio::test]
async fn an_allocator_that_never_finishes_loses_its_connection() {
    let region = SaleRegion::new(&definition(&[10])).await;
    let request = region.join(1, 2, &[0], false).await;
    let db = &region.services.db;
    let (stuck, coordinator) = (db.client().await.unwrap(), db.client().await.unwrap());
    let begin = format!(
        "SELECT pg_advisory_lock({LEASE_LOCK}, 7), pg_advisory_lock_shared({CONNECTION_LOCK}, 7);
         BEGIN; SELECT FROM concert_lock WHERE concert_id = {} FOR UPDATE",
        region.id()
    );
    stuck.batch_execute(&begin).await.unwrap();
    let copy = stuck.copy_in::<_, bytes::Bytes>("COPY outbox FROM STDIN BINARY").await.unwrap();
    let terminate = async |after| terminate_stuck_connections(&coordinator, after).await.unwrap();
    assert!(!terminate(WITHOUT_LEASE).await, "the connection was closed too early");
    let at_once = StuckAfter { transaction: Duration::ZERO, without_lease: LONG };
    assert!(terminate(at_once).await);
    assert!(std::pin::pin!(copy).finish().await.is_err());
    tests::wait_until("no stuck allocator is left", async || !terminate(at_once).await).await;
    region.allocate(2).await.unwrap();
    assert_eq!(region.state(&request).await, "held");
    region.audit(&[request]).await;
}

/// Another region would miss a hold that is committed after its announcement was withdrawn.
#[tokio::test]
async fn hold_intents_stay_while_a_connection_of_their_allocator_is_left() {
    let region = SaleRegion::new(&definition(&[10])).await;
    let db = &region.services.db;
    let coordinator = db.client().await.unwrap();
    let (living, hanging, dead) = (1, 2, 3);
    coordinator.execute("SELECT pg_advisory_lock($1, $2)", &[&LEASE_LOCK, &living]).await.unwrap();
    let _living = AllocatorConnection::connect(db, living).await.unwrap();
    let _hanging = AllocatorConnection::connect(db, hanging).await.unwrap();
    let allocators = [living, hanging, dead].map(|lease| HoldIntentOrigin::Allocator { lease });
    for by in allocators.into_iter().chain([HoldIntentOrigin::LatePayment]) {
        buyer_limits::announce(db, &[about("demo", &[Uuid::new_v4()])], by).await.unwrap();
    }
    let left = async || -> Vec<Option<i32>> {
        buyer_limits::withdraw_of_ended_allocators(&coordinator).await.unwrap();
        let select = "SELECT array_agg(lease ORDER BY lease) FROM hold_intent";
        coordinator.query_one(select, &[]).await.unwrap().get(0)
    };
    assert_eq!(left().await, [Some(living), Some(hanging), None]);
    assert!(terminate_stuck_connections(&coordinator, WITHOUT_LEASE).await.unwrap());
    tests::wait_until("the intent ends", async || left().await == [Some(living), None]).await;
}

/// Otherwise tickets for the concerts of the other nodes would wait for the next heartbeat.
#[tokio::test]
async fn a_request_for_a_report_reaches_the_coordinator_from_another_node() {
    let region = SaleRegion::new(&definition(&[10])).await;
    let (folder, shutdown) = (tempfile::tempdir().unwrap(), CancellationToken::new());
    let start_node = async || {
        let lease = Arc::new(ArbiterLease::under_arbiters(None));
        let RegionServices { db, queue, region, .. } = &*region.services;
        let (db, queue, region) = (db.clone(), queue.clone(), region.clone());
        let folder = folder.path().to_owned();
        let services = RegionServices::with_arbiter_lease(lease.clone(), db, queue, region, folder);
        let state = Arc::new(AllocatorState::default());
        tokio::spawn(allocator::run(services.unwrap(), state.clone(), shutdown.clone()));
        tests::wait_until("the node has a lease", async || state.is_active()).await;
        (lease, state.is_coordinator())
    };
    let ((coordinator, is_first), (other, is_second)) = (start_node().await, start_node().await);
    assert_eq!((is_first, is_second), (true, false));
    other.request_report();
    tokio::time::timeout(Duration::from_secs(20), coordinator.report_requested()).await.unwrap();
    shutdown.cancel();
}
