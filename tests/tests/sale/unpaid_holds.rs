//! Ends the holds of the buyers of a crowd who will not pay. A concert can then have holds that
//! are long enough for a slow machine, and no test waits for their end.

use harness::TestRegion;
use load::crowd_plan::{BuyerBehaviour, CrowdSpec, PlannedBuyer};
use load::{LoadOptions, LoadResult};
use ops::test_sale::TestSale as _;
use std::time::Duration;
use uuid::Uuid;

/// Length of holds that every paying buyer can pay in time.
pub(crate) const PAYABLE_HOLD_MS: u64 = 60_000;

/// Ends the holds of the requests `$1`, and those of `$2` once their payment has started.
const END_HOLDS: &str = "
UPDATE reservation SET hold_expires_at = now() WHERE (concert_id, entry) IN (
    SELECT concert_id, entry FROM reservation
    WHERE state = 'held' AND hold_expires_at > now()
      AND (request_id = ANY ($1) OR request_id = ANY ($2) AND intent IS NOT NULL)
    FOR NO KEY UPDATE SKIP LOCKED)";

/// Runs a crowd to its end, and ends the holds that it will not pay.
pub(crate) async fn run_crowd(test_region: &TestRegion, options: &LoadOptions) -> LoadResult {
    finish_crowd(test_region, options, test_region.run_load(options)).await.unwrap()
}

/// Waits for `buyers`, a crowd with these options, and ends the holds that it will not pay.
pub(crate) async fn finish_crowd<T>(
    test_region: &TestRegion,
    options: &LoadOptions,
    buyers: impl Future<Output = T>,
) -> T {
    let plan = plan_crowd(test_region, options).await;
    let requests_of = |behaviour: BuyerBehaviour| -> Vec<Uuid> {
        let matching = plan.iter().filter(|buyer| buyer.behaviour == behaviour);
        matching.map(|buyer| Uuid::from_u128(buyer.request_id)).collect()
    };
    let without_payment = requests_of(BuyerBehaviour::Lapses);
    let with_payment = requests_of(BuyerBehaviour::StartsAndLapses);

    let sql = test_region.sql().await.unwrap();
    let end_holds = async {
        loop {
            tokio::time::sleep(Duration::from_millis(300)).await;
            sql.execute(END_HOLDS, &[&without_payment, &with_payment]).await.unwrap();
        }
    };
    tokio::select! {
        done = buyers => done,
        () = end_holds => unreachable!(),
    }
}

/// Returns the buyers that [`load::run`] plans for these options, apart from their regions.
async fn plan_crowd(test_region: &TestRegion, options: &LoadOptions) -> Vec<PlannedBuyer> {
    let concert = test_region.public_concert(&options.concert).await.unwrap();
    let spec = CrowdSpec {
        users: options.users,
        seed: options.seed,
        spread: vec![1.0],
        tiers: concert.tiers.len(),
        quantity_max: u8::try_from(concert.max_per_order.min(concert.max_per_person)).unwrap(),
        over: options.over,
        curve: options.curve,
        lapse: options.lapse,
        cancel: options.cancel,
        double: options.double,
    };
    spec.plan()
}
