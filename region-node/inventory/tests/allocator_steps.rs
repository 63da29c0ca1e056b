//! Joins, and single steps of the allocator's transaction.

use inventory::allocator::allocate::{
    AllocatorConnection, BatchDecision, BatchSnapshot, BatchToRead, BatchToWrite, QueuedRequest,
};
use queue::{ConcertQueue, Queue, QueueItem};
use region_api::UserHash;
use store::concerts::concert_lock::FencingToken;
use store::db::DbError;
use uuid::Uuid;

/// Hash of the user with this number. Users with consecutive numbers belong to different shards.
pub(crate) fn user_hash(user: u64) -> UserHash {
    let mut bytes = [0; 16];
    bytes[..8].copy_from_slice(&user.wrapping_mul(0x9e37_79b9_7f4a_7c15).to_be_bytes());
    bytes[8..].copy_from_slice(&user.to_be_bytes());
    UserHash(bytes)
}

/// Joins the queue and returns what the allocator reads there.
pub(crate) async fn join(
    queue: &Queue,
    concert: ConcertQueue,
    user: u64,
    quantity: u8,
    tiers: &[u8],
    any_quantity: bool,
) -> QueuedRequest {
    let item = QueueItem {
        user: user_hash(user),
        request_id: Uuid::new_v4(),
        quantity,
        tiers: tiers.iter().copied().collect(),
        any_quantity,
        identity: None,
    };
    let joined = queue.join(concert, item).await.unwrap();
    QueuedRequest {
        entry: joined.entry,
        arrival_ms: joined.arrival_ms,
        user: joined.item.user,
        request_id: Some(joined.item.request_id),
        identity: None,
        quantity: joined.item.quantity.into(),
        tiers: joined.item.tiers,
        any_quantity,
    }
}

/// Opens the allocator's transaction for one batch, without prefetched rows and deferred queue.
pub(crate) async fn open_batch(
    connection: &AllocatorConnection,
    concert_id: i32,
    token: FencingToken,
    requests: &[QueuedRequest],
) -> Result<BatchSnapshot, DbError> {
    let batch = BatchToRead { concert_id, token, requests, prefetched: None };
    Ok(connection.open(&[batch], 0, None).await?.remove(0))
}

/// Commits the transaction of [`open_batch`]. Returns `false` if a hold had a conflict.
pub(crate) async fn commit_batch(
    connection: &AllocatorConnection,
    concert_id: i32,
    snapshot: &BatchSnapshot,
    requests: &[QueuedRequest],
    decided: &BatchDecision,
) -> Result<bool, DbError> {
    let batch = BatchToWrite { concert_id, snapshot, requests, decided };
    connection.commit(&[batch], &tokio::sync::Notify::new()).await
}
