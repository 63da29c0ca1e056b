//! Shared by the tests of whole sales: the concert, the crowd, and the check of the books.

use harness::TestRegion;
use lab::test_sale::TestSale as _;
use load::crowd_plan::ArrivalCurve;
use load::crowd_tally::{BuyerOutcome, CrowdReport};
use load::{LoadOptions, LoadResult};
use serde_json::{Value, json};
use std::time::Duration;
use tests::crowd::verify_books;
use tests::unpaid_holds::LONG_HOLD_MS;
use tokio::task::JoinHandle;
use verify::AuditVerdict;

pub(crate) fn crowd(concert: &str, users: u64, over: Duration) -> LoadOptions {
    LoadOptions { curve: ArrivalCurve::Spike, ..tests::crowd::crowd(concert, users, over) }
}

/// Starts a crowd and waits until it has read the concert. From then on it survives outages.
pub(crate) async fn start_crowd(
    test_region: &TestRegion,
    options: LoadOptions,
) -> JoinHandle<LoadResult> {
    let target = test_region.load_target();
    let (begin, begun) = tokio::sync::oneshot::channel();
    // First polled when the buyers begin to arrive.
    let arrivals_end = async move {
        begin.send(()).unwrap();
        std::future::pending::<()>().await;
    };
    let buyers = tokio::spawn(async move {
        load::run_until(&target, &options, false, arrivals_end).await.unwrap()
    });
    begun.await.expect("the crowd did not start");
    buyers
}

/// Tiers A and B with this number of tickets each, and holds of three seconds.
pub(crate) fn concert(tickets: u64) -> Value {
    let tier = |name: &str| {
        let price = json!({"amount": 4500, "currency": "EUR"});
        json!({"tier": name, "price": price, "total": tickets})
    };
    json!({"hold_ms": 3_000, "tiers": [tier("A"), tier("B")]})
}

/// Like [`concert`], for a test that needs its buyers to pay in time.
pub(crate) fn concert_with_long_holds(tickets: u64) -> Value {
    let mut definition = concert(tickets);
    definition["hold_ms"] = LONG_HOLD_MS.into();
    definition
}

/// Checks that every buyer got a proper answer and that the books balance. Returns the crowd's
/// report.
pub(crate) async fn assert_sale_in_order(
    test_region: &TestRegion,
    done: &LoadResult,
    users: u64,
) -> (CrowdReport, AuditVerdict) {
    let verdict = verify_books(test_region).await;
    let report = done.report(users, verdict.ok);
    let tally = &done.crowd.tally;
    assert_eq!(tally.count(BuyerOutcome::Error), 0, "{:?}", tally.problems());
    assert_eq!(report.voided, 0, "no reservation was voided for frequent polls");
    assert!(
        verdict.looked_at.accepted >= report.accepted && report.accepted > 0 && report.sold > 0,
        "{report:?}"
    );
    (report, verdict)
}

pub(crate) async fn start(spec: harness::TestRegionSpec) -> TestRegion {
    TestRegion::start(spec).await.unwrap_or_else(|error| panic!("{error:#}"))
}
