//! Gives the waiting list the tiers, passes and trips that a new definition adds or stops hiding.
//!
//! Invariant: both steps are in the transaction of the definition, so no join sees such a product
//! before it is kept. Lock order: entries, concert lock, `list_due`.

use crate::clock::now_ms;
use crate::db::statements::statements;
use crate::db::{DbError, ReadColumns as _, to_i16};
use crate::limits::LIST_ENTRIES_PER_BATCH;
use region_api::wire::{ConcertDefinition, Product, Products};
use region_api::{ProductNo, TierNo, unpack_products};
use std::collections::{BTreeMap, BTreeSet};
use tokio_postgres::Transaction;
use uuid::Uuid;

statements! {
    LOCK_NEXT_ENTRIES finds ["list_entry_pkey(concert_id, user_hash)"] = "
SELECT ctid::text AS address, user_hash, tiers, state = 'waiting' AS is_waiting FROM list_entry
WHERE concert_id = $1 AND user_hash > $2 AND later_tiers AND state IN ('unconfirmed', 'waiting')
ORDER BY user_hash LIMIT $3 FOR NO KEY UPDATE";

    APPEND_TIERS finds [] = "
UPDATE list_entry SET tiers = tiers || $2::smallint[]
WHERE ctid = ANY (ARRAY(SELECT unnest($1::text[])::tid))";
}

/// What a definition puts on sale for everybody.
struct LaterProducts<'a> {
    definition: &'a ConcertDefinition,
    products: &'a Products,
    /// The products that needed no code before.
    public_before: BTreeSet<ProductNo>,
    added: Vec<&'a Product>,
}

impl<'a> LaterProducts<'a> {
    /// Leaves out wheelchair spaces, and a pass of tiers that were all public: it adds no tickets.
    fn new(
        definition: &'a ConcertDefinition,
        products: &'a Products,
        public_before: BTreeSet<ProductNo>,
        now_ms: u64,
    ) -> Self {
        let is_new = |number: ProductNo| !public_before.contains(&number);
        let added = products.iter().filter(|product| {
            !product.body.hidden
                && is_new(product.number)
                && product.pools.iter().any(|&pool| is_new(pool.into()))
                && product.pools.iter().all(|&pool| !definition.tiers[usize::from(pool)].wheelchair)
                && !products.is_past(product.number, now_ms)
        });
        let added = added.collect();
        Self { definition, products, public_before, added }
    }

    /// Those that an entry with these packed products lacks. A trip must have the entry's stops.
    fn missing_in(&self, tiers: &[u8]) -> Vec<i16> {
        let numbers = unpack_products(tiers).map(|no| self.definition.sold_as(no));
        let wished = Vec::from_iter(numbers.filter_map(|no| self.products.get(no)));
        let stops = |product: &Product| product.trip.map(|trip| (trip.from, trip.to));
        let missing = self.added.iter().copied().filter(|&added| {
            wished.iter().all(|it| it.number != added.number)
                && (added.trip.is_none() || wished.iter().any(|&it| stops(it) == stops(added)))
        });
        missing.map(|it| to_i16(it.number)).collect()
    }

    /// Their pools, without those that buyers can see as tiers already.
    fn new_pools(&self) -> BTreeSet<TierNo> {
        let pools = self.added.iter().flat_map(|it| it.pools.iter().copied());
        pools.filter(|&pool| !self.public_before.contains(&ProductNo::from(pool))).collect()
    }
}

/// Appends the new products to the entries that accept them. Returns the pools to [`keep`].
/// Requires the lock on the concert's row, and the tiers of the former definition.
pub(super) async fn add_to_entries(
    tx: &Transaction<'_>,
    concert_id: i32,
    definition: &ConcertDefinition,
    has_arbiters: bool,
) -> Result<BTreeSet<TierNo>, DbError> {
    let select = "SELECT tier, hidden IS NOT TRUE AS is_public FROM tier WHERE concert_id = $1";
    let stored = tx.query(select, &[&concert_id]).await?;
    let public = stored.iter().filter(|row| row.get::<_, bool>("is_public"));
    let public_before = public.map(|row| row.small("tier")).collect();
    let (products, now_ms) = (Products::new(definition), now_ms());
    let later = LaterProducts::new(definition, &products, public_before, now_ms);
    if stored.is_empty() || later.added.is_empty() {
        return Ok(BTreeSet::new());
    }

    // Only a round can tell whether entries wait in other regions.
    let has_opened = !definition.draft && definition.sale_opens_at.ms() <= now_ms;
    let (mut is_wanted, mut after) = (has_arbiters && has_opened, Uuid::nil());
    loop {
        let size = LIST_ENTRIES_PER_BATCH;
        let entries = tx.query(LOCK_NEXT_ENTRIES.sql, &[&concert_id, &after, &size]).await?;
        let Some(last) = entries.last() else { break };
        after = last.get("user_hash");

        let mut by_missing: BTreeMap<Vec<i16>, Vec<String>> = BTreeMap::new();
        for entry in &entries {
            let tiers: Vec<u8> = entry.tiers();
            let missing = later.missing_in(&tiers);
            if !missing.is_empty() {
                is_wanted |= entry.get::<_, bool>("is_waiting");
                by_missing.entry(missing).or_default().push(entry.get("address"));
            }
        }
        for (missing, addresses) in by_missing {
            tx.execute(APPEND_TIERS.sql, &[&addresses, &missing]).await?;
        }
    }
    Ok(if is_wanted { later.new_pools() } else { BTreeSet::new() })
}

/// Hides all tickets of these pools from new joins until a round of the list has seen them.
pub(super) async fn keep(
    tx: &Transaction<'_>,
    concert_id: i32,
    pools: BTreeSet<TierNo>,
) -> Result<(), DbError> {
    if !pools.is_empty() {
        let pools = Vec::from_iter(pools.into_iter().map(i16::from));
        tx.execute("SELECT note_list_due($1, $2, 0)", &[&concert_id, &pools]).await?;
    }
    Ok(())
}
