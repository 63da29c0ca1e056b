//! Writes a node's entries, and bounds what they take from other sales. All losers of a stadium
//! come at the same moment.
//!
//! The first entries of guests share a statement, and the confirmations of a list a transaction. An
//! account, a change or a second entry of an address takes its own transaction.

use common::http::Refusal;
use deadpool_postgres::{PoolError, TimeoutType};
use region_api::UserHash;
use region_api::wire::WaitingListStatus;
use store::db::batcher::DbBatcher;
use store::db::shared_query::{QueryKey, SharedQuery};
use store::db::{Db, DbError};
use tokio::sync::{Semaphore, SemaphorePermit};
use uuid::Uuid;

use super::changes::{self, ListEntryError, RequestedListEntry};
use super::confirmations::{self, ListConfirmation};
use super::first_entries::{self, FirstListEntry};
use super::sizes::WaitingListSizes;
use super::stored::{self, StoredListEntry};
use crate::limits::{
    LIST_BATCH_MAX, LIST_BATCH_PAUSE, LIST_CONFIRMATIONS_MAX, LIST_CROWD_REQUESTS,
    LIST_TRANSACTION_WAIT_MAX, LIST_TRANSACTIONS_MAX,
};

/// The batches and the transactions of a node's entries.
pub struct ListEntryWriter {
    db: Db,
    /// The lists that this node has counted.
    pub sizes: WaitingListSizes,
    first_entries: DbBatcher<FirstListEntry, bool>,
    confirmations: DbBatcher<ListConfirmation, bool>,
    by_user: SharedQuery,
    by_link: SharedQuery,
    requests: Semaphore,
    requests_max: usize,
    transactions: Semaphore,
}

impl ListEntryWriter {
    /// Starts the tasks of the batches. [`Self::admit`] lets `requests_max` requests pass at once.
    pub fn start(db: Db, requests_max: usize) -> Self {
        let shared = db.clone();
        let store_all = move |entries| first_entries::store_all(shared.clone(), entries);
        let shared = db.clone();
        let confirm_all = move |entries| confirmations::confirm_all(shared.clone(), entries);
        Self {
            by_user: SharedQuery::start(&db, stored::OF_USER.sql, &["concert", "id"]),
            by_link: SharedQuery::start(&db, stored::OF_LINK.sql, &["id"]),
            db,
            sizes: WaitingListSizes::default(),
            first_entries: DbBatcher::spawn_paced(LIST_BATCH_MAX, LIST_BATCH_PAUSE, store_all),
            confirmations: DbBatcher::spawn_paced(
                LIST_CONFIRMATIONS_MAX,
                LIST_BATCH_PAUSE,
                confirm_all,
            ),
            requests: Semaphore::new(requests_max),
            requests_max,
            transactions: Semaphore::new(LIST_TRANSACTIONS_MAX),
        }
    }

    /// Admits a request that makes or confirms an entry, until the result is dropped.
    pub fn admit(&self) -> Result<SemaphorePermit<'_>, Refusal> {
        let permit = self.requests.try_acquire();
        permit.map_err(|_| Refusal::overloaded("too many people are entering waiting lists"))
    }

    /// Whether many requests are in progress.
    pub fn is_crowded(&self) -> bool {
        self.requests_max - self.requests.available_permits() >= LIST_CROWD_REQUESTS
    }

    /// Like [`StoredListEntry::of_user`], as part of a batch.
    pub async fn find_of_user(
        &self,
        concert_id: i32,
        user: UserHash,
    ) -> Result<Option<StoredListEntry>, DbError> {
        let key = QueryKey { concert_id, id: Some(user.to_uuid()), ..QueryKey::default() };
        StoredListEntry::read(self.by_user.query_opt(key).await?)
    }

    /// Like [`StoredListEntry::of_link`], as part of a batch.
    pub async fn find_of_link(&self, key: Uuid) -> Result<Option<StoredListEntry>, DbError> {
        let key = QueryKey { id: Some(key), ..QueryKey::default() };
        StoredListEntry::read(self.by_link.query_opt(key).await?)
    }

    /// Stores the entry of a buyer who has none, unconfirmed and as part of a batch. Returns
    /// `false` if it needs [`Self::enter`], which also reports any error.
    pub async fn enter_first(&self, new: &RequestedListEntry<'_>) -> bool {
        if new.has_account || self.sizes.is_full(&self.db, new.concert_id).await.unwrap_or(true) {
            return false;
        }
        self.first_entries.run(FirstListEntry::of(new)).await.unwrap_or(false)
    }

    /// See [`changes::enter`].
    pub async fn enter(&self, new: &RequestedListEntry<'_>) -> Result<(), ListEntryError> {
        let _turn = self.wait_for_turn().await?;
        changes::enter(&self.db, &self.sizes, new).await
    }

    /// Like [`changes::confirm`], as part of a batch if possible. Returns the entry as it is then.
    pub async fn confirm(
        &self,
        mut entry: StoredListEntry,
    ) -> Result<Option<StoredListEntry>, ListEntryError> {
        if entry.status != WaitingListStatus::Unconfirmed {
            return Ok(Some(entry));
        }
        let is_full = self.sizes.is_full(&self.db, entry.concert_id).await?;
        if !is_full && self.confirmations.run(ListConfirmation::of(&entry)).await? {
            entry.status = WaitingListStatus::Waiting;
            return Ok(Some(entry));
        }

        let _turn = self.wait_for_turn().await?;
        changes::confirm(&self.db, &self.sizes, &entry).await?;
        Ok(StoredListEntry::of_link(&self.db, entry.link.key).await?)
    }

    async fn wait_for_turn(&self) -> Result<SemaphorePermit<'_>, DbError> {
        match tokio::time::timeout(LIST_TRANSACTION_WAIT_MAX, self.transactions.acquire()).await {
            Ok(Ok(turn)) => Ok(turn),
            _ => Err(PoolError::Timeout(TimeoutType::Wait).into()),
        }
    }
}
