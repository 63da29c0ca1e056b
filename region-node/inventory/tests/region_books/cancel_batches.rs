//! Cancellations that share transactions. These tests have one thread, so requests that are made
//! together form one batch.

use super::sale_region::{SaleRegion, definition};
use futures::future::{Either, join_all, select};
use inventory::allocator::allocate::QueuedRequest;
use inventory::catalog::status::{ReservationState, StoredReservation, load_statuses};
use inventory::holds::cancel::CancelReason::{BuyerRequest, TooManyPolls};
use inventory::holds::cancel::CancelResult::{HoldReleased, LeftQueue, OtherBuyer, Unchanged};
use inventory::holds::canceller::Canceller;
use std::assert_matches;
use store::concerts::concert_lock::{self, FencingSource as _};
use store::db::DbError;

/// Six buyers, of whom the first three have holds.
async fn sale() -> (SaleRegion, Vec<QueuedRequest>, Canceller) {
    let region = SaleRegion::new(&definition(&[3])).await;
    let mut joined = Vec::new();
    for user in 0..6 {
        joined.push(region.join(user, 1, &[0], false).await);
    }
    region.allocate(4).await.unwrap();
    let canceller = Canceller::new(region.services.clone());
    (region, joined, canceller)
}

#[tokio::test]
async fn a_batch_gives_each_cancellation_the_result_that_it_would_get_alone() {
    let (region, joined, canceller) = sale().await;
    let (db, id) = (&region.services.db, region.id());
    let commit_seq = concert_lock::read(db, id).await.unwrap().0 + 1;
    let foreign = QueuedRequest { user: joined[5].user, ..joined[2].clone() };
    let cases = [
        (&joined[0], BuyerRequest, HoldReleased { intent: None, commit_seq }),
        (&joined[0], BuyerRequest, Unchanged(ReservationState::Cancelled)),
        (&joined[1], BuyerRequest, HoldReleased { intent: None, commit_seq }),
        (&joined[2], TooManyPolls, Unchanged(ReservationState::Held)),
        (&foreign, BuyerRequest, OtherBuyer),
        (&joined[3], BuyerRequest, LeftQueue),
        (&joined[4], TooManyPolls, LeftQueue),
        (&joined[4], BuyerRequest, Unchanged(ReservationState::Voided)),
    ];

    let cancels = cases.iter().map(|case| canceller.cancel(id, case.0.clone(), case.1));
    for (outcome, (request, _, expected)) in join_all(cancels).await.into_iter().zip(&cases) {
        let outcome = outcome.unwrap();
        assert_eq!(outcome.result, *expected);
        if *expected == LeftQueue {
            let stored = load_statuses(db, &[(id, request.entry)]).await.unwrap();
            assert_eq!(stored, [StoredReservation::Decided(outcome.departure.unwrap())]);
        }
    }
    let transactions = "SELECT count(DISTINCT xmin::text) FROM reservation WHERE state <> 'held'";
    assert_eq!(region.count(transactions).await, 2);
    assert_eq!(region.count("SELECT count(*) FROM outbox").await, 4);
    assert_eq!(region.services.fencing_token(id).commit_seq, commit_seq);
    region.audit(&joined).await;

    region.exec("UPDATE concert_lock SET halt_reason = 'a test'").await;
    for request in [&joined[2], &joined[5]] {
        let error = canceller.cancel(id, request.clone(), BuyerRequest).await.unwrap_err();
        assert_matches!(error.unshared(), DbError::Halted { .. }, "{error}");
    }
}

#[tokio::test]
async fn a_row_that_the_allocator_is_writing_keeps_only_its_own_buyer_waiting() {
    let (region, joined, canceller) = sale().await;
    let mut client = region.services.db.client().await.unwrap();
    let allocator = client.transaction().await.unwrap();
    let (id, entry, user) = (region.id(), joined[3].entry.to_i64(), joined[3].user.to_uuid());
    concert_lock::lock(&allocator, id, region.services.fencing_token(id)).await.unwrap();
    let reject = "
        INSERT INTO reservation (concert_id, entry, user_hash, arrival_ms, state, quantity)
        VALUES ($1, $2, $3, 1, 'rejected', 1)";
    allocator.execute(reject, &[&id, &entry, &user]).await.unwrap();

    let cancel = |n: usize| Box::pin(canceller.cancel(id, joined[n].clone(), BuyerRequest));
    let Either::Right((other, blocked)) = select(cancel(3), cancel(4)).await else {
        panic!("the cancellation did not wait for the allocator's decision");
    };
    assert_eq!(other.unwrap().result, LeftQueue);
    allocator.commit().await.unwrap();
    assert_eq!(blocked.await.unwrap().result, Unchanged(ReservationState::Rejected));
}
