//! Gives a hold the prices that its buyer chose with the join, or that a discount code opens.
//!
//! Neither the queue nor the allocator knows prices or codes. They wait in `join_prices` and
//! `join_discount` until a hold of their buyer is first shown, mailed or paid. The rows name the
//! buyer and not the entry, so they outlast a draw, a lost queue and a change to other tickets.
//! The discount of a code with a limit is stored as `CATEGORY@TIER`, and goes only to a hold that
//! has taken from that tier.

use super::choice::{LockedHold, PriceChange, PriceChoiceError, change_prices};
use crate::limits::{
    DISCOUNT_BATCH_MAX, DISCOUNT_PAUSE, DISCOUNT_WAIT, DISCOUNT_WAITERS_MAX, DISCOUNTS_WAITING_MAX,
};
use futures::FutureExt as _;
use futures::future::BoxFuture;
use region_api::wire::{CategoryName, ConcertDefinition};
use region_api::{CodeAccess, Entry, UserHash};
use std::time::Duration;
use store::db::batcher::{BatchLimits, DbBatcher};
use store::db::statements::statements;
use store::db::{Db, DbError, query, query_opt};
use tokio::sync::Semaphore;

statements! {
    /// Sorted, so that the batches of two nodes cannot deadlock.
    STORE_DISCOUNTS finds [] = "
INSERT INTO join_discount (concert_id, user_hash, category)
SELECT concert_id, user_hash, unnest(string_to_array(list, ' '))
FROM unnest($1::integer[], $2::uuid[], $3::text[]) AS j (concert_id, user_hash, list)
ORDER BY 1, 2, 3
ON CONFLICT DO NOTHING";

    /// The last choice of a buyer replaces the earlier ones.
    STORE_PRICES finds [] = "
INSERT INTO join_prices (concert_id, user_hash, categories)
SELECT DISTINCT ON (concert_id, user_hash) concert_id, user_hash, string_to_array(list, ' ')
FROM unnest($1::integer[], $2::uuid[], $3::text[])
    WITH ORDINALITY AS j (concert_id, user_hash, list, n)
ORDER BY concert_id, user_hash, n DESC
ON CONFLICT (concert_id, user_hash) DO UPDATE SET categories = excluded.categories";

    TAKE_PRICES finds ["join_prices_pkey(concert_id, user_hash)"] = "
DELETE FROM join_prices WHERE concert_id = $1 AND user_hash = $2 RETURNING categories";

    TAKE_DISCOUNTS finds ["join_discount_pkey(concert_id, user_hash)"] = "
DELETE FROM join_discount WHERE concert_id = $1 AND user_hash = $2 RETURNING category";
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum CategorySource {
    /// A code has opened them.
    Code,
    /// The buyer has chosen one for each ticket.
    Choice,
}

/// Price categories of one join.
struct JoinCategories {
    source: CategorySource,
    concert_id: i32,
    user: UserHash,
    categories: Vec<String>,
}

/// Stores the discounts and prices of joins in batches, because a whole crowd may have them.
/// Uses one connection at a time.
pub struct DiscountWriter {
    batcher: DbBatcher<JoinCategories, ()>,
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

    /// Keeps the categories that a code has opened for the buyer's next hold.
    pub async fn keep(&self, concert_id: i32, user: UserHash, categories: &[CategoryName]) {
        let access = CodeAccess { prices: categories.to_vec(), ..CodeAccess::default() };
        self.keep_of_code(concert_id, user, &access).await;
    }

    /// Like [`Self::keep`], for a code that may have a limit.
    pub async fn keep_of_code(&self, concert_id: i32, user: UserHash, access: &CodeAccess) {
        let (source, categories) = (CategorySource::Code, access.discounts().collect());
        self.write(JoinCategories { source, concert_id, user, categories }).await;
    }

    /// Keeps a category for each ticket of that hold. An empty list withdraws an earlier choice.
    pub async fn keep_choice(&self, concert_id: i32, user: UserHash, names: &[CategoryName]) {
        let (source, categories) =
            (CategorySource::Choice, names.iter().map(ToString::to_string).collect());
        self.write(JoinCategories { source, concert_id, user, categories }).await;
    }

    /// A few joins wait briefly for the write, because their holds may come at once. A crowd does
    /// not wait. The write goes on in both cases.
    async fn write(&self, join: JoinCategories) {
        let write = self.batcher.try_run(join);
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

/// Stores the discounts first, because a chosen price may need its code.
async fn store_batch(db: Db, batch: Vec<JoinCategories>) -> Result<Vec<()>, DbError> {
    for (source, sql) in
        [(CategorySource::Code, STORE_DISCOUNTS.sql), (CategorySource::Choice, STORE_PRICES.sql)]
    {
        let (mut concerts, mut users, mut lists) = (Vec::new(), Vec::new(), Vec::new());
        for join in batch.iter().filter(|join| join.source == source) {
            concerts.push(join.concert_id);
            users.push(join.user.to_uuid());
            lists.push(join.categories.join(" "));
        }
        if lists.is_empty() {
            continue;
        }
        while let Err(error) = db.query(sql, &[&concerts, &users, &lists]).await {
            if !error.is_transient() {
                return Err(error);
            }
            tokio::time::sleep(DISCOUNT_WAIT).await;
        }
    }
    Ok(vec![(); batch.len()])
}

/// Gives a hold the discounts and prices that its buyer has joined with. `entry` is no alias.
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
        // Read in the reverse order of the writes, so that no choice is seen without its code.
        let chosen = query_opt(&tx, TAKE_PRICES.sql, &[&concert_id, &user]).await?;
        let chosen: Vec<String> = chosen.map(|row| row.get("categories")).unwrap_or_default();
        let mut opened = Vec::new();
        for row in query(&tx, TAKE_DISCOUNTS.sql, &[&concert_id, &user]).await? {
            let stored: &str = row.get("category");
            let name = match stored.split_once('@') {
                Some((name, limit)) if hold.has_taken_from(limit) => name.to_owned(),
                Some(_) => continue,
                None => stored.to_owned(),
            };
            // A repeated join must not undo what the buyer has chosen since.
            if !hold.chosen.opened.contains(&name) {
                opened.extend(CategoryName::new(&name).ok());
            }
        }

        // Any other error says that the code has no price for this tier.
        if let Err(PriceChoiceError::Db(error)) = hold.lower_prices(&tx, &opened).await {
            return Err(error);
        }
        if !chosen.is_empty() {
            let names = hold.prices().nearest_choice(&chosen);
            // After any other error, the buyer chooses on the page of the hold.
            if let Err(PriceChoiceError::Db(error)) = hold.store(&tx, &names).await {
                return Err(error);
            }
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
