//! A Redis that was restored from an older copy, alone or together with the database.

use super::sale_region::{SaleRegion, definition};
use crate::allocator_steps::user_hash;
use inventory::catalog::{self, ConcertCatalog};
use inventory::fencing::generations;
use queue::{JoinError, Queue, QueueItem, shard_of};
use std::sync::Arc;
use tests::region::{east, queue_config};

#[tokio::test]
async fn a_new_node_does_not_assign_numbers_again_before_an_allocator_has_seen_the_loss() {
    let mut region = SaleRegion::new(&definition(&[10])).await;
    let (log, backup) = (region.redis.folder().join("appendonlydir"), region.folder.path());
    let copied = std::process::Command::new("cp").arg("-a").arg(&log).arg(backup).status();
    assert!(copied.unwrap().success());
    let decided = region.join(1, 1, &[0], false).await;
    region.allocate(4).await.unwrap();
    assert_eq!(region.state(&decided).await, "held");

    region.redis.kill();
    for file in std::fs::read_dir(backup.join("appendonlydir")).unwrap().map(Result::unwrap) {
        std::fs::copy(file.path(), log.join(file.file_name())).unwrap();
    }
    region.redis.start_again().await.unwrap();

    let queue = Queue::connect(&queue_config(&region.redis)).await.unwrap();
    let (concerts, db) = (Arc::new(ConcertCatalog::default()), region.services.db.clone());
    tokio::spawn(catalog::run(concerts.clone(), db, queue.clone(), east(), Default::default()));
    tests::wait_until("the concert is loaded", async || concerts.find("demo").await.is_ok()).await;

    let shard = decided.entry.shard();
    let user = (2..100).map(user_hash).find(|user| shard_of(user, region.concert.shards) == shard);
    let item = QueueItem {
        user: user.unwrap(),
        request_id: uuid::Uuid::new_v4(),
        quantity: 1,
        tiers: decided.tiers,
        any_quantity: false,
        identity: None,
    };
    let joined = queue.join(region.concert.queue(), item).await;
    assert_eq!(joined, Err(JoinError::NoGeneration { shard }));
}

#[tokio::test]
async fn a_node_that_knows_a_later_generation_than_both_servers_begins_the_one_after_it() {
    let region = SaleRegion::new(&definition(&[10])).await;
    let survivor = region.join(1, 1, &[0], false).await;
    for shard in 0..region.concert.shards {
        region.services.queue.note_assigned(region.concert.queue(), shard, 3, 5);
    }

    generations::ensure(&region.services, &region.concert).await.unwrap();
    let newcomer = region.join(2, 1, &[0], false).await;
    assert_eq!(newcomer.entry.generation(), 4);
    region.allocate(4).await.unwrap();
    assert_eq!([region.state(&survivor).await, region.state(&newcomer).await], ["held"; 2]);
}

#[tokio::test]
async fn accepted_books_get_a_new_generation_and_keep_their_queue() {
    let region = SaleRegion::new(&definition(&[10])).await;
    let waiting = region.join(1, 1, &[0], false).await;

    region.services.accept_database(&region.concert, "operator").await.unwrap();
    let newcomer = region.join(2, 1, &[0], false).await;
    assert_eq!(newcomer.entry.generation(), 2);
    region.allocate(4).await.unwrap();
    assert_eq!([region.state(&waiting).await, region.state(&newcomer).await], ["held"; 2]);
}
