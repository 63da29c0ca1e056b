//! Gives a hold the price that a discount code opens.
//!
//! Neither the queue nor the allocator knows codes. What the code of a join opens waits in
//! `join_discount` until a hold of its buyer is first shown, mailed or paid. The rows name the
//! buyer and not the entry, so they outlast a draw, a lost queue and a change to other tickets.

use super::choice::{LockedHold, PriceChange, PriceChoiceError, change_prices};
use crate::limits::{
    DISCOUNT_BATCH_MAX, DISCOUNT_PAUSE, DISCOUNT_WAIT, DISCOUNT_WAITERS_MAX, DISCOUNTS_WAITING_MAX,
};
use futures::FutureExt as _;
use futures::future::BoxFuture;
use region_api::wire::{CategoryName, ConcertDefinition};
use region_api::{Entry, UserHash};
use std::time::Duration;
use store::db::batcher::{BatchLimits, DbBatcher};
use store::db::statements::statements;
use store::db::{Db, DbError, query};
use tokio::sync::Semaphore;

statements! {
    /// Sorted, so that the batches of two nodes cannot deadlock.
    STORE_DISCOUNTS finds [] = "
INSERT INTO join_discount (concert_id, user_hash, category)
SELECT * FROM unnest($1::integer[], $2::uuid[], $3::text[]) ORDER BY 1, 2, 3
ON CONFLICT DO NOTHING";

    TAKE_DISCOUNTS finds ["join_discount_pkey(concert_id, user_hash)"] = "
DELETE FROM join_discount WHERE concert_id = $1 AND user_hash = $2 RETURNING category";
}

/// The categories that the code of one join has opened.
struct JoinDiscount {
    concert_id: i32,
    user: UserHash,
    categories: Vec<CategoryName>,
}

/// Stores the discounts of joins in batches, because the whole crowd of a presale may have one.
/// Uses one connection at a time.
pub struct DiscountWriter {
    batcher: DbBatcher<JoinDiscount, ()>,
    waiting_joins: Semaphore,
}

impl DiscountWriter {
    /// Starts its task, which ends when the writer is dropped.
    pub fn start(db: Db) -> Self {
        let limits = BatchLimits {
            size_max: DISCOUNT_BATCH_MAX,
            waiting_max: DISCOUNTS_WAITING_MAX,
            at_once: 1,
            gather: Duration::ZERO,
            pause: DISCOUNT_PAUSE,
        };
        let batcher = DbBatcher::spawn_with(limits, move |batch| store_batch(db.clone(), batch));
        Self { batcher, waiting_joins: Semaphore::new(DISCOUNT_WAITERS_MAX) }
    }

    /// Keeps categories for the buyer's next hold. A few joins wait briefly for the write, because
    /// their holds may come at once. A crowd does not wait. The write goes on in both cases.
    pub async fn keep(&self, concert_id: i32, user: UserHash, categories: &[CategoryName]) {
        let discount = JoinDiscount { concert_id, user, categories: categories.to_vec() };
        let write = self.batcher.try_run(discount);
        let stored = match self.waiting_joins.try_acquire() {
            Ok(_permit) => tokio::time::timeout(DISCOUNT_WAIT, write).await.ok(),
            // The first poll hands the discount to the batcher.
            Err(_) => write.now_or_never(),
        };
        if let Some(Err(error)) = stored {
            tracing::warn!(%error, "discount.not_stored");
        }
    }
}

async fn store_batch(db: Db, batch: Vec<JoinDiscount>) -> Result<Vec<()>, DbError> {
    let (mut concerts, mut users, mut names) = (Vec::new(), Vec::new(), Vec::new());
    for discount in &batch {
        for category in &discount.categories {
            concerts.push(discount.concert_id);
            users.push(discount.user.to_uuid());
            names.push(category.to_string());
        }
    }
    while let Err(error) = db.query(STORE_DISCOUNTS.sql, &[&concerts, &users, &names]).await {
        if !error.is_transient() {
            return Err(error);
        }
        tokio::time::sleep(DISCOUNT_WAIT).await;
    }
    Ok(vec![(); batch.len()])
}

/// Gives a hold the discounts that its buyer has joined with, if any. `entry` is no alias.
pub fn apply_join_discounts<'a>(
    db: &'a Db,
    concert_id: i32,
    entry: Entry,
    definition: &'a ConcertDefinition,
) -> BoxFuture<'a, Result<(), DbError>> {
    Box::pin(async move {
        let mut client = db.client().await?;
        let tx = client.transaction().await?;
        let hold = LockedHold::lock(&tx, concert_id, entry, definition).await?;
        let Some(mut hold) = hold.filter(|hold| !hold.chosen.has_payment) else { return Ok(()) };

        let user = hold.user.to_uuid();
        let mut opened = Vec::new();
        for row in query(&tx, TAKE_DISCOUNTS.sql, &[&concert_id, &user]).await? {
            let name: String = row.get("category");
            // A repeated join must not undo what the buyer has chosen since.
            if !hold.chosen.opened.contains(&name) {
                opened.extend(CategoryName::new(&name).ok());
            }
        }

        // Any other error says that the code has no price for this tier.
        if let Err(PriceChoiceError::Db(error)) = hold.lower_prices(&tx, &opened).await {
            return Err(error);
        }
        tx.commit().await.map_err(DbError::from)
    })
}

/// Opens the categories of a code for a hold, and gives it their discount. `entry` is no alias.
pub async fn apply_code(
    db: &Db,
    concert_id: i32,
    entry: Entry,
    definition: &ConcertDefinition,
    opened: &[CategoryName],
) -> Result<(), PriceChoiceError> {
    change_prices(db, concert_id, entry, definition, PriceChange::Discount(opened)).await
}
