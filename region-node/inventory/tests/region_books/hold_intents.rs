//! Other regions see a buyer's hold intent or the hold, and only in the concert that has it.

use super::prefetch::hold_all;
use super::sale_region::{SaleRegion, definition};
use crate::allocator_steps::{commit_batch, open_batch};
use inventory::allocator::allocate::{
    AllocatorConnection, BatchDecision, HoldIntent, QueuedRequest,
};
use region_api::wire::{BuyerTicketsAnswer, BuyerTicketsRequest};
use region_api::{ConcertName, RegionName};
use std::assert_matches;
use store::concerts::concert_lock::FencingToken;
use store::db::DbError;
use store::leases::buyer_limits::{self, HoldIntentOrigin};
use uuid::Uuid;

const ALLOCATOR: HoldIntentOrigin = HoldIntentOrigin::Allocator { lease: 0 };

pub(super) fn about(concert: &str, users: &[Uuid]) -> BuyerTicketsRequest {
    let concert = ConcertName::new(concert).unwrap();
    BuyerTicketsRequest { concert, users: users.to_vec(), identities: Vec::new() }
}

/// Announces a buyer, runs the statement `meanwhile`, and holds two tickets for the buyer.
async fn hold(
    region: &SaleRegion,
    request: &QueuedRequest,
    meanwhile: &str,
) -> Result<bool, DbError> {
    let (db, requests) = (&region.services.db, std::slice::from_ref(request));
    let announced = [about("demo", &[request.user.to_uuid()])];
    let batch = buyer_limits::announce(db, &announced, ALLOCATOR).await?[0];
    db.client().await?.batch_execute(meanwhile).await?;
    let connection = AllocatorConnection::connect(db, 0).await?;
    let snapshot = open_batch(&connection, region.id(), FencingToken::default(), requests).await?;
    let hold_intent = Some(HoldIntent { batch, buyers: 1 });
    let decided = BatchDecision { hold_intent, ..hold_all(requests, &snapshot) };
    commit_batch(&connection, region.id(), &snapshot, requests, &decided).await
}

#[tokio::test]
async fn a_batch_holds_nothing_if_its_hold_intent_is_gone_or_about_to_expire() {
    let region = SaleRegion::new(&definition(&[10])).await;
    let request = region.join(1, 2, &[0], false).await;
    for loss in ["DELETE FROM hold_intent", "UPDATE hold_intent SET expires_at = now() + '30 s'"] {
        let result = hold(&region, &request, loss).await;
        assert_matches!(result, Err(DbError::ConcurrentWrite), "{loss}: {result:?}");
        assert_eq!(region.count("SELECT held_in FROM quota").await, 0);
    }
}

#[tokio::test]
async fn an_unchecked_period_lasts_until_the_batches_that_skipped_the_region_have_ended() {
    let region = SaleRegion::new(&definition(&[10])).await;
    let (db, west) = (&region.services.db, RegionName::new("west").unwrap());
    let announce = async || {
        buyer_limits::announce(db, &[about("demo", &[Uuid::new_v4()])], ALLOCATOR).await.unwrap()[0]
    };
    let mut skipping = Vec::new();
    for _ in 0..2 {
        skipping.push(announce().await);
        buyer_limits::begin_unchecked(db, &west).await.unwrap();
    }
    // This batch gets an answer, and is still running at the end.
    announce().await;

    for batch in skipping {
        buyer_limits::end_unchecked(db, &west).await.unwrap();
        assert!(buyer_limits::is_unchecked(db, &west).await.unwrap());
        buyer_limits::withdraw(db, batch).await.unwrap();
    }
    buyer_limits::end_unchecked(db, &west).await.unwrap();
    assert!(!buyer_limits::is_unchecked(db, &west).await.unwrap());
    assert_eq!(region.count("SELECT count(*) FROM unchecked_region").await, 1);
}

#[tokio::test]
async fn requests_in_one_message_are_answered_each_for_its_own_concert_and_buyers() {
    let region = SaleRegion::new(&definition(&[10])).await;
    let (db, request) = (&region.services.db, region.join(1, 2, &[0], false).await);
    hold(&region, &request, "").await.unwrap();
    let (holding, announced, new) = (request.user.to_uuid(), Uuid::new_v4(), Uuid::new_v4());
    buyer_limits::announce(db, &[about("demo", &[announced])], ALLOCATOR).await.unwrap();
    let requests = [
        about("other", &[holding, announced]),
        about("demo", &[]),
        about("demo", &[new, holding]),
        about("demo", &[announced]),
    ];
    let west = RegionName::new("west").unwrap();
    let answers = buyer_limits::answer(db, &requests, &west, |buyer| buyer == new, None).await;
    let summary = |BuyerTicketsAnswer { buyers, questions }| {
        let buyers = buyers.iter().map(|found| (found.buyer, found.tickets, found.is_deciding));
        (Vec::from_iter(buyers), Vec::from_iter(questions.iter().map(|asked| asked.buyer)))
    };
    let expected = [
        (vec![], vec![]),
        (vec![], vec![]),
        (vec![(holding, 2, false)], vec![new]),
        (vec![(announced, 0, true)], vec![]),
    ];
    assert_eq!(Vec::from_iter(answers.unwrap().into_iter().map(summary)), expected);
}
