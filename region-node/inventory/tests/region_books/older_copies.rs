//! Tests of a sale after an operator has accepted an older database or changed the definition, and
//! with a broken state folder.

use super::sale_region::{SaleRegion, definition};
use inventory::holds::cancel::{CancelReason, cancel_reservation};
use inventory::holds::reclaim::{ReclaimResult, reclaim};
use orders::payments::sql::load_payables;
use orders::payments::sql::settle::sell_free;
use region_api::Timestamp;
use std::assert_matches;
use std::time::Duration;
use store::concerts;
use store::db::DbError;

/// The older copy lacks decisions whose queue entries are no longer in Redis.
#[tokio::test]
async fn buyers_whose_decisions_an_accepted_older_database_lacks_reclaim_their_places() {
    let region = SaleRegion::new(&definition(&[10])).await;
    let mut joined = vec![region.join(1, 1, &[0], false).await];
    region.allocate(4).await.unwrap();
    region
        .exec(
            "CREATE TABLE copied_generation AS SELECT * FROM queue_generation;
             CREATE TABLE copied_lock AS SELECT * FROM concert_lock;
             CREATE TABLE copied_entry AS SELECT entry FROM reservation;",
        )
        .await;
    for user in 2..8 {
        joined.push(region.join(user, 1, &[0], false).await);
    }
    region.allocate(4).await.unwrap();
    region.services.write_rollback_guard().await.unwrap();
    region
        .exec(
            "ALTER TABLE ledger DISABLE TRIGGER USER;
             ALTER TABLE quota DISABLE TRIGGER USER;
             ALTER TABLE queue_generation DISABLE TRIGGER USER;
             DELETE FROM reservation WHERE entry NOT IN (SELECT entry FROM copied_entry);
             DELETE FROM ledger WHERE entry NOT IN (SELECT entry FROM copied_entry);
             UPDATE quota SET held_in = 1;
             UPDATE concert_lock SET commit_seq = c.commit_seq FROM copied_lock c;
             UPDATE queue_generation g SET cursor_seq = c.cursor_seq, tail_seq = c.tail_seq
                 FROM copied_generation c WHERE c.shard = g.shard;",
        )
        .await;
    // The next transaction notices the older copy.
    let during = region.join(19, 1, &[0], false).await;
    assert!(region.allocate(1).await.unwrap_err().to_string().contains("older copy"));
    let name = &region.concert.concert;
    let concert = concerts::load(&region.services.db, name).await.unwrap().unwrap();
    region.services.accept_database(&concert, "operator").await.unwrap();
    for request in &joined[1..] {
        assert_eq!(region.state(request).await, "none");
        let reclaimed = reclaim(&region.services.db, region.id(), request, &*region.services).await;
        assert_eq!(reclaimed.unwrap(), ReclaimResult::Requeued, "{request:?}");
    }
    // Still in the queue if no decisions of its shard were lost.
    reclaim(&region.services.db, region.id(), &during, &*region.services).await.unwrap();
    let newcomer = region.join(20, 1, &[0], false).await;
    region.allocate(4).await.unwrap();
    joined.extend([during, newcomer]);
    for request in &joined {
        assert_eq!(region.state(request).await, "held", "{request:?}");
    }
    region.audit(&joined).await;
}

#[tokio::test]
async fn an_older_database_confirms_no_sale_cancellation_or_payment() {
    let mut free = definition(&[10]);
    free.tiers[0].price.amount = 0;
    let region = SaleRegion::new(&free).await;
    let (services, id) = (&*region.services, region.id());
    let held = region.join(1, 1, &[0], false).await.entry.to_i64();
    region.allocate(4).await.unwrap();
    let queued = region.join(2, 1, &[0], false).await;
    services.note_commit_seq(id, 1_000);
    let sold = sell_free(&services.db, id, held, "id", services).await;
    assert_matches!(sold, Err(DbError::DatabaseRolledBack { .. }));
    let left =
        cancel_reservation(&services.db, id, &queued, CancelReason::BuyerRequest, services).await;
    assert_matches!(left, Err(DbError::DatabaseRolledBack { .. }));
    let payable = load_payables(&services.db, &[(id, held)], services).await.unwrap().remove(0);
    assert_matches!(payable, Err(DbError::DatabaseRolledBack { .. }));
}

#[tokio::test]
async fn an_older_database_answers_for_no_ticket_of_its_concert_until_it_is_accepted() {
    let region = SaleRegion::new(&definition(&[10])).await;
    let (services, name) = (&*region.services, &region.concert.concert);
    region.join(1, 1, &[0], false).await;
    region.allocate(4).await.unwrap();
    services.note_commit_seq(region.id(), 1_000);
    for concert in [Some(name), None] {
        let checked = services.check_has_all_commits(concert).await;
        assert_matches!(checked, Err(DbError::DatabaseRolledBack { .. }));
    }
    services.check_has_all_commits(Some(&"another".parse().unwrap())).await.unwrap();

    let concert = concerts::load(&services.db, name).await.unwrap().unwrap();
    services.accept_database(&concert, "operator").await.unwrap();
    services.check_has_all_commits(None).await.unwrap();
}

/// The allocator has read the definition when the operator changes it.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_sale_that_is_extended_at_the_last_moment_goes_on() {
    let scenario = fail::FailScenario::setup();
    let closes_at = |in_ms: i64| {
        let now_ms = i64::try_from(store::clock::now_ms()).unwrap();
        Some(Timestamp::from_ms(u64::try_from(now_ms + in_ms).unwrap()))
    };
    let mut closing = definition(&[10]);
    closing.sale_closes_at = closes_at(300);
    let region = SaleRegion::new(&closing).await;
    let request = region.join(1, 1, &[0], false).await;
    tokio::time::sleep(Duration::from_millis(400)).await;
    let mut extended = definition(&[10]);
    extended.sale_closes_at = closes_at(600_000);
    let (services, runtime) = (region.services.clone(), tokio::runtime::Handle::current());
    fail::cfg_callback("housekeeping.before_lock", move || {
        fail::remove("housekeeping.before_lock");
        let (services, extended) = (services.clone(), extended.clone());
        let change = async move { SaleRegion::put(&services, &extended).await };
        tokio::task::block_in_place(|| runtime.block_on(change));
    })
    .unwrap();
    region.allocate(1).await.unwrap();
    assert_eq!(region.count("SELECT count(*) FROM concert WHERE closed_at IS NOT NULL").await, 0);
    tokio::time::sleep(Duration::from_millis(1_100)).await;
    region.allocate(3).await.unwrap();
    assert_eq!(region.state(&request).await, "held");
    scenario.teardown();
}

#[tokio::test]
async fn one_unwritable_file_does_not_keep_other_concerts_from_being_noted() {
    let region = SaleRegion::new(&definition(&[10])).await;
    let mut others = Vec::new();
    for n in 0..8 {
        let name = region_api::ConcertName::new(&format!("other-{n}")).unwrap();
        let (db, services) = (&region.services.db, &*region.services);
        let put = concerts::put(db, &name, &definition(&[5]), 3, 1, "operator", services).await;
        others.push(put.unwrap());
    }
    region.allocate(1).await.unwrap();
    region.services.write_rollback_guard().await.unwrap();
    let books = region.folder.path().join("books");
    let _ = std::fs::remove_file(books.join("demo"));
    std::fs::create_dir(books.join("demo")).unwrap();
    for concert_id in others.iter().map(|other| other.concert_id).chain([region.id()]) {
        region.services.note_commit_seq(concert_id, 77);
    }
    assert!(region.services.write_rollback_guard().await.is_err());
    for other in &others {
        let noted = std::fs::read_to_string(books.join(other.concert.as_str())).unwrap();
        assert_eq!(noted.trim(), "77", "{}", other.concert);
    }
}

#[tokio::test]
async fn a_missing_concert_puts_the_database_in_doubt_also_at_a_node_that_never_had_it() {
    let region = SaleRegion::new(&definition(&[10])).await;
    let checked = region.services.check_not_rolled_back_by_name(&"lost".parse().unwrap()).await;
    assert!(checked.unwrap_err().to_string().contains("region accept-books"));
}
