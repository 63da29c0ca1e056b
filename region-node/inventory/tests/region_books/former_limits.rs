//! The record of replaced ticket limits, by which an audit judges earlier holds.

use super::sale_region::{SaleRegion, definition};
use region_api::wire::ConcertDefinition;
use region_api::wire::ledger::LedgerCursor;
use store::ledger;
use tests::wait_until;

#[tokio::test]
async fn the_ledger_has_each_replaced_limit() {
    let region = SaleRegion::new(&definition(&[10])).await;
    let limits = [(4, 4, None), (3, 4, None), (3, 6, None), (3, 6, Some(5)), (3, 6, None)];
    for (max_per_order, max_per_person, max_per_identity) in limits {
        let base = ConcertDefinition { title: "Another title".to_owned(), ..definition(&[10]) };
        let changed = ConcertDefinition { max_per_order, max_per_person, max_per_identity, ..base };
        SaleRegion::put(&region.services, &changed).await;
    }
    let (db, start) = (&region.services.db, LedgerCursor::start());
    let page = ledger::load_page(db, &region.concert.concert, &start, 1).await.unwrap();
    let former = page.state.former_limits.iter();
    let former = former.map(|old| (old.max_per_order, old.max_per_person, old.max_per_identity));
    assert_eq!(former.collect::<Vec<_>>(), limits[..4]);
}

#[tokio::test]
async fn limits_count_as_replaced_only_after_the_running_batch() {
    let region = SaleRegion::new(&definition(&[10])).await;
    let mut client = region.services.db.client().await.unwrap();
    let batch = client.transaction().await.unwrap();
    let lock = "SET LOCAL idle_in_transaction_session_timeout = 0;
                SELECT FROM concert_lock FOR NO KEY UPDATE";
    batch.batch_execute(lock).await.unwrap();
    let end_batch = async {
        let waiting = "SELECT count(*) FROM pg_stat_activity
                       WHERE datname = current_database() AND wait_event_type = 'Lock'";
        wait_until("the change waits", async || region.count(waiting).await > 0).await;
        let ended_us = region.count("SELECT (extract(epoch FROM now()) * 1e6)::bigint").await;
        batch.rollback().await.unwrap();
        ended_us
    };
    let lowered = ConcertDefinition { max_per_order: 1, ..definition(&[10]) };
    let (_, ended_us) = tokio::join!(SaleRegion::put(&region.services, &lowered), end_batch);
    let replaced = "SELECT (extract(epoch FROM replaced_at) * 1e6)::bigint FROM former_limits";
    assert!(region.count(replaced).await > ended_us);
}
