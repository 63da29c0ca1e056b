//! Ends the holds that the buyers of a crowd abandon. A concert can then have holds that are long
//! enough for a slow machine, and no test waits for their end. The node still expires them.

use harness::TestRegion;
use lab::test_sale::TestSale;
use load::crowd_plan::BuyerBehaviour;
use load::{LoadOptions, LoadResult};
use std::time::Duration;
use tokio_postgres::Client;
use uuid::Uuid;

/// Holds of this length outlast any test.
pub const LONG_HOLD_MS: u64 = 600_000;
const SEARCH_EVERY: Duration = Duration::from_millis(400);

/// Buyers get a second to see their holds, and those of `$2` start a payment first.
/// Skips locked rows, to avoid a deadlock with the node.
const END_HOLDS: &str = "
UPDATE reservation SET hold_expires_at = now() WHERE (concert_id, entry) IN (
    SELECT concert_id, entry FROM reservation
    WHERE state = 'held' AND hold_expires_at > now() AND held_at < now() - interval '1 s'
      AND (request_id = ANY ($1) OR request_id = ANY ($2) AND intent IS NOT NULL)
    FOR NO KEY UPDATE SKIP LOCKED)";

/// The requests of a crowd whose buyers will neither pay nor cancel.
pub struct UnpaidHolds {
    without_payment: Vec<Uuid>,
    with_payment: Vec<Uuid>,
}

impl UnpaidHolds {
    /// Finds them in the plan of the crowd with these options.
    pub async fn of(sale: &impl TestSale, options: &LoadOptions) -> Self {
        let plan = load::fetch_plan(&sale.load_target(), options).await.unwrap();
        let requests_of = |behaviour| {
            let buyers = plan.iter().filter(|buyer| buyer.behaviour == behaviour);
            buyers.map(|buyer| Uuid::from_u128(buyer.request_id)).collect()
        };
        Self {
            without_payment: requests_of(BuyerBehaviour::Lapses),
            with_payment: requests_of(BuyerBehaviour::StartsAndLapses),
        }
    }

    /// Ends their holds in these databases until `buyers` is ready.
    pub async fn end_during<T>(&self, databases: &[Client], buyers: impl Future<Output = T>) -> T {
        tokio::select! {
            done = buyers => done,
            never = self.end_for_ever(databases) => never,
        }
    }

    async fn end_for_ever(&self, databases: &[Client]) -> ! {
        loop {
            tokio::time::sleep(SEARCH_EVERY).await;
            for sql in databases {
                sql.execute(END_HOLDS, &[&self.without_payment, &self.with_payment]).await.unwrap();
            }
        }
    }
}

/// Runs a crowd to its end, and ends the holds that it abandons.
pub async fn run_crowd(test_region: &TestRegion, options: &LoadOptions) -> LoadResult {
    finish_crowd(test_region, options, test_region.run_load(options)).await.unwrap()
}

/// Waits for `buyers`, a crowd with these options, and ends the holds that it abandons.
pub async fn finish_crowd<T>(
    test_region: &TestRegion,
    options: &LoadOptions,
    buyers: impl Future<Output = T>,
) -> T {
    let unpaid = UnpaidHolds::of(test_region, options).await;
    unpaid.end_during(&[test_region.sql().await.unwrap()], buyers).await
}
