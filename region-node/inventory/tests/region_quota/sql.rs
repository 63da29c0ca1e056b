//! The database of a region under arbiters, without the rest of the region.

use harness::local::testing::TestDatabase;
use region_api::wire::ConcertDefinition;
use region_api::{ConcertName, RegionName};
use store::concerts::concert_lock::{FencingSource, FencingToken, NoFencing};
use store::db::Db;
use store::{concerts, holder};
use tests::region::{connect, migrated_database};
use uuid::Uuid;

/// The fencing token with which a node writes.
pub(crate) struct FencedNode(pub(crate) FencingToken);

impl FencingSource for FencedNode {
    fn fencing_token(&self, _: i32) -> FencingToken {
        self.0
    }
}

pub(crate) struct RegionDatabase {
    pub(crate) db: Db,
    _database: TestDatabase,
}

pub(crate) fn definition(totals: &[u64]) -> ConcertDefinition {
    tests::region::definition(totals, 2)
}

impl RegionDatabase {
    pub(crate) async fn new(region: &str) -> Self {
        let database = migrated_database().await;
        let db = connect(database.address()).await;
        db.migrate(&RegionName::new(region).unwrap()).await.unwrap();
        holder::check_region_mode(&db, true).await.unwrap();
        Self { db, _database: database }
    }

    pub(crate) async fn put(&self, totals: &[u64]) {
        let name = ConcertName::new("demo").unwrap();
        concerts::put(&self.db, &name, &definition(totals), 2, 1, "arbiters", &NoFencing)
            .await
            .unwrap();
    }

    pub(crate) fn id(&self) -> i32 {
        1
    }

    /// Makes the database another copy of itself, as a restore does.
    pub(crate) async fn renew(&self, copy: u128) {
        let client = self.db.client().await.unwrap();
        client.execute("UPDATE region SET copy_id = $1", &[&Uuid::from_u128(copy)]).await.unwrap();
    }

    pub(crate) async fn execute(&self, sql: &str) {
        self.db.client().await.unwrap().batch_execute(sql).await.unwrap();
    }

    pub(crate) async fn count(&self, sql: &str) -> i64 {
        self.db.client().await.unwrap().query_one(sql, &[]).await.unwrap().get(0)
    }

    /// Checks that every quota row equals the sum of its ledger rows and its seeded sales.
    pub(crate) async fn audit(&self) {
        let wrong = "SELECT count(*) FROM quota q CROSS JOIN LATERAL (
                SELECT coalesce(sum(tickets) FILTER (WHERE kind = 'grant'), 0) AS granted,
                       coalesce(sum(tickets) FILTER (WHERE kind = 'return'), 0) AS returned,
                       coalesce(sum(tickets) FILTER (WHERE kind = 'hold'), 0) AS held_in,
                       coalesce(sum(tickets) FILTER (WHERE kind = 'release'), 0) AS released,
                       coalesce(sum(tickets) FILTER (WHERE kind = 'sell'), 0) AS sold,
                       coalesce(sum(tickets) FILTER (WHERE kind = 'refund'), 0) AS refunded
                FROM ledger l WHERE l.concert_id = q.concert_id AND l.tier = q.tier) l
            WHERE (q.granted, q.returned, q.held_in, q.released, q.refunded)
                  <> (l.granted, l.returned, l.held_in + q.seeded, l.released, l.refunded)
               OR q.sold + (SELECT coalesce(sum(tickets), 0) FROM sale_to_roll_up u
                            WHERE u.concert_id = q.concert_id AND u.tier = q.tier) <> l.sold +
                            q.seeded";
        assert_eq!(self.count(wrong).await, 0, "ledger and quota disagree");
        let wrong_seats = "SELECT count(*) FROM quota q WHERE owned_seats <> (
                SELECT coalesce(range_agg(int4range(seat, seat + 1)), '{}') FROM (
                    SELECT seat FROM ledger l, unnest(l.seats) run,
                        generate_series(lower(run), upper(run) - 1) seat
                    WHERE l.concert_id = q.concert_id AND l.tier = q.tier AND entry IS NULL
                    GROUP BY seat HAVING sum(CASE kind WHEN 'grant' THEN 1 ELSE -1 END) = 1) s)";
        assert_eq!(self.count(wrong_seats).await, 0, "the ledger gives other owned seats");
    }
}
