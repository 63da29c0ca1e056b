//! Simulated buyers on a waiting list.

use harness::{TestRegion, TestRegionSpec};
use lab::test_sale::TestSale as _;
use load::LoadOptions;
use load::crowd_tally::BuyerOutcome;
use load::waiting_list::ListTally;
use serde_json::json;
use std::time::Duration;
use tests::buyer::Buyer;
use tests::crowd::{crowd, verify_books};
use tests::wait_until;

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn simulated_buyers_confirm_their_entries_and_pay_for_added_tickets() {
    let (smtp_url, viewer) = tests::start_mail_viewer().await;
    let extra_config = format!("\n[mail]\nsmtp_url = '{smtp_url}'\nfrom = 'shop@example.org'\n");
    let spec = TestRegionSpec { extra_config, ..TestRegionSpec::default() };
    let region = TestRegion::start(spec).await.unwrap();
    let set_total = async |total: u32| {
        let price = json!({"amount": 900, "currency": "EUR"});
        let definition = json!({"tiers": [{"tier": "A", "price": price, "total": total}],
            "max_per_order": 1, "waiting_list_hold_ms": 600_000});
        region.create_concert("demo", definition).await.unwrap();
    };
    set_total(1).await;
    Buyer::new(&region).await.buy(&region, 1).await;

    let (buyers, waiting_list) = (crowd("demo", 4, Duration::ZERO), Some(Duration::from_secs(100)));
    let options = LoadOptions { lapse: 0.0, cancel: 0.0, waiting_list, ..buyers };
    let refused = region.run_load(&options).await.err().unwrap();
    assert!(refused.to_string().contains("mail viewer"), "{refused}");

    let options = LoadOptions { mail_viewer: Some(viewer), ..options };
    let sql = region.sql().await.unwrap();
    let seller = async {
        let waiting = "SELECT FROM list_entry WHERE state = 'waiting'";
        wait_until("all wait", async || sql.query(waiting, &[]).await.unwrap().len() == 4).await;
        set_total(5).await;
    };
    let done = tokio::join!(region.run_load(&options), seller).0.unwrap();
    assert_eq!(done.crowd.tally.count(BuyerOutcome::Sold), 4, "{:?}", done.crowd.tally.problems());
    assert_eq!(done.list_tally(), Some(ListTally { entered: 4, confirmed: 4, offered: 4 }));

    region.wait_until_settled(Duration::from_mins(1)).await.unwrap();
    let proven = verify_books(&region).await.proven;
    assert!(proven.iter().any(|line| line.contains("offer of a waiting list")), "{proven:?}");
}
