//! A region without HTTP: its database, its Redis and its services, and a check that recomputes all
//! books from their rows.
//!
//! The check compares large tables by grouping their union. Without statistics, PostgreSQL may
//! answer a join by reading one table again for each row of the other.

use harness::local::testing::{self, TestDatabase};
use inventory::allocator::Allocator;
use inventory::allocator::allocate::QueuedRequest;
use inventory::fencing::generations;
use inventory::fencing::services::{RegionServices, RegionServicesError};
use queue::Queue;
use region_api::wire::{ConcertDefinition, PassDefinition, Products};
use region_api::{ConcertName, Entry, SeatMap, TierName};
use std::collections::BTreeMap;
use std::sync::Arc;
use store::concerts::snapshot::load_snapshot;
use store::concerts::{self, ConcertRow};
use tests::region::{migrated_database, queue_config};

pub(crate) struct SaleRegion {
    pub(crate) _database: TestDatabase,
    pub(crate) redis: harness::local::LocalRedis,
    pub(crate) folder: tempfile::TempDir,
    pub(crate) services: Arc<RegionServices>,
    pub(crate) concert: ConcertRow,
}

pub(crate) fn definition(totals: &[u64]) -> ConcertDefinition {
    tests::region::definition(totals, 3)
}

/// With a pass for the first two tiers.
pub(crate) fn festival(totals: &[u64]) -> ConcertDefinition {
    let days = definition(totals);
    let takes = days.tiers[..2].iter().map(|day| day.tier.clone()).collect();
    let weekend =
        PassDefinition::new(TierName::new("weekend").unwrap(), days.tiers[0].price, takes);
    ConcertDefinition { passes: vec![weekend], ..days }
}

impl SaleRegion {
    pub(crate) async fn new(definition: &ConcertDefinition) -> SaleRegion {
        Self::in_hall(None, definition).await
    }

    /// Like [`Self::new`], with the map that the definition names.
    pub(crate) async fn in_hall(map: Option<&SeatMap>, definition: &ConcertDefinition) -> Self {
        let (database, redis) = (migrated_database().await, testing::redis().await.unwrap());
        let folder = tempfile::tempdir().unwrap();
        let region = tests::region::east();
        let db = tests::region::connect(database.address()).await;
        db.migrate(&region).await.unwrap();
        if let Some(map) = map {
            store::seat_maps::store(&db, map).await.unwrap();
        }
        let queue = Queue::connect(&queue_config(&redis)).await.unwrap();
        let services = RegionServices::new(db, queue, region, folder.path().into()).unwrap();
        let concert = Self::put(&services, definition).await;
        generations::ensure(&services, &concert).await.unwrap();
        SaleRegion { _database: database, redis, folder, services, concert }
    }

    pub(crate) async fn put(
        services: &RegionServices,
        definition: &ConcertDefinition,
    ) -> ConcertRow {
        let name = ConcertName::new("demo").unwrap();
        concerts::put(&services.db, &name, definition, 3, 1, "operator", services).await.unwrap()
    }

    pub(crate) fn id(&self) -> i32 {
        self.concert.concert_id
    }

    /// Joins as the user with this number and returns the queue entry.
    pub(crate) async fn join(
        &self,
        user: u64,
        quantity: u8,
        tiers: &[u8],
        any_quantity: bool,
    ) -> QueuedRequest {
        let queue = (&self.services.queue, self.concert.queue());
        // Entries of the same millisecond would be ordered by their shards.
        tokio::time::sleep(std::time::Duration::from_millis(1)).await;
        crate::allocator_steps::join(queue.0, queue.1, user, quantity, tiers, any_quantity).await
    }

    /// Runs this number of rounds of an allocator, or fewer if one fails.
    pub(crate) async fn allocate(&self, rounds: usize) -> Result<(), RegionServicesError> {
        let mut allocator = Allocator::without_lock(&self.services).await?;
        for _ in 0..rounds {
            allocator.round().await?;
        }
        Ok(())
    }

    pub(crate) async fn count(&self, sql: &str) -> i64 {
        self.services.db.client().await.unwrap().query_one(sql, &[]).await.unwrap().get(0)
    }

    pub(crate) async fn exec(&self, sql: &str) {
        self.services.db.client().await.unwrap().batch_execute(sql).await.unwrap();
    }

    pub(crate) async fn state(&self, request: &QueuedRequest) -> String {
        let sql = "SELECT state::text FROM reservation WHERE concert_id = $1 AND entry = $2";
        let client = self.services.db.client().await.unwrap();
        let row = client.query_opt(sql, &[&self.id(), &request.entry.to_i64()]).await.unwrap();
        row.map_or("none".into(), |row| row.get(0))
    }

    /// Sells a held reservation as the payment service does: the row, the ledger, the pending
    /// rollup, the outbox.
    pub(crate) async fn sell(&self, entry: Entry) -> bool {
        let sql = "WITH paid AS (
                UPDATE reservation SET state = 'sold', changed_at = now()
                WHERE concert_id = $1 AND entry = $2 AND state = 'held'
                RETURNING entry, user_hash, tier, pools, quantity, first_seat
            ), booked AS (
                INSERT INTO ledger (concert_id, kind, tier, entry, tickets, seats)
                SELECT $1, 'sell', unnest(coalesce(pools, ARRAY[tier])), entry, quantity,
                    multirange(seat_run(first_seat, quantity))
                FROM paid
                RETURNING ledger_id, tier, tickets
            ), told AS (
                INSERT INTO outbox (concert_id, entry, user_hash, state)
                SELECT $1, entry, user_hash, 'sold' FROM paid
            )
            INSERT INTO sale_to_roll_up (ledger_id, concert_id, tier, tickets)
            SELECT ledger_id, $1, tier, tickets FROM booked";
        let client = self.services.db.client().await.unwrap();
        client.execute(sql, &[&self.id(), &entry.to_i64()]).await.unwrap() > 0
    }

    /// Checks all invariants of the books. `joined` are the confirmed queue entries.
    pub(crate) async fn audit(&self, joined: &[QueuedRequest]) {
        self.audit_holds(joined, 1).await;
    }

    /// Like [`Self::audit`], for sales in which late payments may have held tickets a second time.
    pub(crate) async fn audit_with_revivals(&self, joined: &[QueuedRequest]) {
        self.audit_holds(joined, 2).await;
    }

    async fn audit_holds(&self, joined: &[QueuedRequest], holds_max: i64) {
        self.invariant_ledger_matches_quota().await;
        self.invariant_reservations_match_ledger(holds_max).await;
        self.invariant_seats().await;
        self.invariant_limits().await;
        self.invariant_nobody_lost(joined).await;
    }

    async fn invariant_ledger_matches_quota(&self) {
        let wrong = "SELECT count(*) FROM quota q CROSS JOIN LATERAL (
                SELECT coalesce(sum(tickets) FILTER (WHERE kind = 'grant'), 0) AS granted,
                       coalesce(sum(tickets) FILTER (WHERE kind = 'return'), 0) AS returned,
                       coalesce(sum(tickets) FILTER (WHERE kind = 'hold'), 0) AS held_in,
                       coalesce(sum(tickets) FILTER (WHERE kind = 'release'), 0) AS released,
                       coalesce(sum(tickets) FILTER (WHERE kind = 'sell'), 0) AS sold,
                       coalesce(sum(tickets) FILTER (WHERE kind = 'refund'), 0) AS refunded
                FROM ledger l WHERE l.concert_id = q.concert_id AND l.tier = q.tier) l
            WHERE (q.granted, q.returned, q.held_in, q.released, q.refunded)
                  <> (l.granted, l.returned, l.held_in, l.released, l.refunded)
               OR q.sold + (SELECT coalesce(sum(tickets), 0) FROM sale_to_roll_up u
                            WHERE u.concert_id = q.concert_id AND u.tier = q.tier) <> l.sold
               OR q.granted - q.returned - q.held_in + q.released + q.refunded < 0
               OR q.held_in - q.released - l.sold < 0";
        assert_eq!(self.count(wrong).await, 0, "ledger and quota disagree");
        let future_rows = "SELECT count(*) FROM ledger l JOIN concert_lock c USING (concert_id)
            WHERE l.commit_seq > c.commit_seq";
        assert_eq!(self.count(future_rows).await, 0, "a commit sequence above the current one");
        let wrong_rollups = "SELECT count(*) FROM (SELECT FROM (
                SELECT ledger_id, 1 AS sales FROM ledger WHERE kind = 'sell'
                UNION ALL SELECT ledger_id, -1 FROM sales_rollup
                UNION ALL SELECT ledger_id, -1 FROM sale_to_roll_up
            ) s GROUP BY ledger_id HAVING sum(sales) <> 0) wrong";
        assert_eq!(self.count(wrong_rollups).await, 0, "every sale is rolled up once or pending");
    }

    async fn invariant_reservations_match_ledger(&self, holds_max: i64) {
        let wrong = format!(
            "WITH both_tables AS (
                SELECT concert_id, entry, unnest(coalesce(pools, ARRAY[tier])) AS tier, state::text,
                    NULL AS kind, multirange(seat_run(first_seat, quantity)) AS seats,
                    CASE WHEN state IN ('held', 'expiring', 'sold') THEN -quantity ELSE 0 END AS n,
                    false AS is_former
                FROM reservation
                UNION ALL
                SELECT concert_id, entry, tier, NULL, kind::text, seats,
                    CASE kind WHEN 'hold' THEN tickets WHEN 'sell' THEN 0 ELSE -tickets END,
                    kind IN ('hold', 'release') AND (
                        SELECT r.tier IS NULL OR (l.commit_seq < r.commit_seq) IS TRUE
                        FROM reservation r WHERE r.concert_id = l.concert_id AND r.entry = l.entry
                    ) IS NOT FALSE
                FROM ledger l WHERE entry IS NOT NULL
            ), orders AS (
                SELECT is_former, max(state) AS state, sum(n) AS surplus,
                    count(*) FILTER (WHERE kind = 'hold') AS holds,
                    count(DISTINCT coalesce(seats::text, '')) AS seat_sets
                FROM both_tables GROUP BY concert_id, entry, tier, is_former
            )
            SELECT count(*) FROM orders
            WHERE surplus <> 0
               OR (NOT is_former AND (state IS NULL OR seat_sets > 1 OR holds > {holds_max}))
               OR (state IN ('held', 'expiring', 'expired') AND holds <> 1)
               OR (state = 'sold' AND holds < 1)"
        );
        assert_eq!(self.count(&wrong).await, 0, "a reservation's row and its ledger rows disagree");
    }

    async fn invariant_seats(&self) {
        let wrong_free = "SELECT count(*) FROM quota q CROSS JOIN LATERAL (
                SELECT coalesce(range_agg(seat_run(first_seat, quantity)), '{}') AS seats,
                       coalesce(sum(quantity), 0) AS tickets
                FROM reservation r WHERE r.concert_id = q.concert_id AND r.tier = q.tier
                    AND state IN ('held', 'expiring', 'sold')) r
            WHERE free_seats <> owned_seats - r.seats
               OR owned_seats IS NOT NULL AND seat_count(r.seats) <> r.tickets";
        assert_eq!(self.count(wrong_free).await, 0, "a seat is neither free nor in one order");
    }

    async fn invariant_limits(&self) {
        let most = i64::from(self.concert.definition.max_per_person);
        let over = format!(
            "SELECT count(*) FROM (SELECT user_hash FROM reservation
             WHERE state IN ('held', 'expiring', 'sold')
             GROUP BY concert_id, user_hash HAVING sum(quantity) > {most}) o"
        );
        assert_eq!(self.count(&over).await, 0, "a user is over the limit");
    }

    async fn invariant_nobody_lost(&self, joined: &[QueuedRequest]) {
        let snapshot = load_snapshot(&self.services.db, self.id()).await.unwrap();
        let asked: Vec<_> = joined.iter().map(|request| (self.id(), request.entry)).collect();
        let found =
            inventory::catalog::status::load_statuses(&self.services.db, &asked).await.unwrap();
        let mut left: BTreeMap<(u16, u16), Vec<u64>> = BTreeMap::new();
        for generation in &snapshot.generations {
            let (shard, number) = (generation.shard, generation.generation);
            let rest = self.services.queue.read_entries(
                self.concert.queue(),
                shard,
                number,
                generation.cursor_seq,
                100_000,
            );
            let rest =
                rest.await.unwrap().into_iter().map(|queued| queued.entry.sequence()).collect();
            left.insert((shard, number), rest);
        }
        let products = Products::new(&self.concert.definition);
        for (request, found) in joined.iter().zip(found) {
            let entry = request.entry;
            let queued = left
                .get(&(entry.shard(), entry.generation()))
                .is_some_and(|rest| rest.binary_search(&entry.sequence()).is_ok());
            let range = snapshot.rejected_ranges.iter().any(|r| {
                r.rejects_products(entry, request.min_quantity(), &request.tiers, &products)
            });
            let known = found != inventory::catalog::status::StoredReservation::NotStored;
            assert!(known || range || queued, "{entry:?} is lost");
        }
    }
}
