//! Simulated touts among simulated fans.

use super::fixtures::{query_number, run_ops};
use harness::{TestRegion, TestRegionSpec};
use lab::test_sale::TestSale as _;
use load::LoadOptions;
use load::crowd_control::CrowdControl;
use load::crowd_orders::{KeptTickets, ToutTally};
use load::crowd_tally::BuyerOutcome;
use serde_json::json;
use std::sync::Arc;
use std::time::Duration;
use tests::crowd::{crowd, verify_books};
use tests::wait_until;

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_report_shows_what_touts_and_fans_keep_after_a_review_and_with_a_check() {
    let extra_config = tests::human_check::SANDBOX_SECTION.to_owned();
    let spec = TestRegionSpec { extra_config, ..TestRegionSpec::default() };
    let region = &TestRegion::start(spec).await.unwrap();
    let tier = json!({"tier": "A", "price": {"amount": 900, "currency": "EUR"}, "total": 12});
    let mut concert = json!({"tiers": [tier], "max_per_order": 1, "max_per_person": 2,
        "hold_ms": 600_000, "named": true});
    region.create_concert("demo", concert.clone()).await.unwrap();
    let options =
        LoadOptions { touts: 6, lapse: 0.0, cancel: 0.0, ..crowd("demo", 6, Duration::ZERO) };

    // The crowd lasts as long as the hold of the tout's session that never pays.
    let control = Arc::<CrowdControl>::default();
    let target = region.load_target();
    let buyers = load::run_controlled(&target, &options, None, control.clone());
    let seller = async {
        wait_until("the others have seen their tickets", async || control.sold() == 11).await;
        let review = run_ops(region, &["concert", "review", "demo", "--refund", "--yes"]).await;
        assert_eq!(review["refunded"], 3, "{review}");
        let refunded = "SELECT count(*) FROM reservation WHERE state = 'refunded'";
        wait_until("the money is back", async || query_number(region, refunded).await == 3).await;
        let end_hold = "UPDATE reservation SET hold_expires_at = now() WHERE state = 'held'";
        region.sql().await.unwrap().execute(end_hold, &[]).await.unwrap();
    };
    let done = tokio::join!(buyers, seller).0.unwrap();

    let (touts, fans) = (KeptTickets { bought: 5, kept: 2 }, KeptTickets { bought: 6, kept: 6 });
    assert_eq!(done.touts, Some(ToutTally { touts, fans, share: 0.25 }));
    assert_eq!(done.crowd.tally.count(BuyerOutcome::Expired), 1);

    concert["human_check"] = json!(true);
    region.create_concert("checked", concert).await.unwrap();
    let options = LoadOptions { concert: "checked".to_owned(), ..options };
    let done = region.run_load(&options).await.unwrap();
    assert_eq!(done.touts, Some(ToutTally { fans, ..ToutTally::default() }));
    assert_eq!(done.crowd.tally.count(BuyerOutcome::Refused), 6);

    region.wait_until_settled(Duration::from_mins(1)).await.unwrap();
    verify_books(region).await;
}
