//! A cancelled concert: every order is refunded once, while the provider fails, is slow and
//! restarts, and the node crashes at each step.

use harness::cluster::read_secret;
use harness::local::own_address;
use harness::sandbox::faults::{PaidAfterCancel, SandboxFaults};
use harness::sandbox::{self, ProviderRefund, SandboxConfig};
use harness::{TestRegion, TestRegionSpec};
use lab::test_sale::TestSale as _;
use load::LoadOptions;
use serde_json::{Value, json};
use std::net::SocketAddr;
use std::time::Duration;
use tests::buyer::Buyer;
use tests::crowd::{crowd, crowd_size, verify_books};
use tests::raw_http::assert_refused;
use tests::wait_within;
use tokio::net::TcpListener;
use tokio::task::JoinHandle;
use tokio_util::sync::CancellationToken;
use uuid::Uuid;

use super::fixtures::*;
use super::other_regions::door_list;
use super::refunds::is_admitted;

/// Each leaves work for the next one.
const CRASHES: [&str; 5] = [
    "cancellation.before_commit",
    "cancellation.after_commit",
    "payments.refund.before_call:5",
    "payments.refund.after_call:5",
    "payments.refund.after_commit:5",
];

/// A payment provider that keeps its payments in a file.
struct RestartingProvider {
    address: SocketAddr,
    config: SandboxConfig,
    stop: CancellationToken,
    task: JoinHandle<()>,
}

impl RestartingProvider {
    /// Starts a region with such a provider.
    async fn with_region() -> (TestRegion, Self) {
        let listener = TcpListener::bind((own_address(), 0)).await.unwrap();
        let address = listener.local_addr().unwrap();
        let url = format!("http://{address}");
        let spec = TestRegionSpec { sandbox_url: Some(url.clone()), ..TestRegionSpec::default() };
        let test_region = TestRegion::start(spec).await.unwrap();
        let secrets = test_region.secrets();
        let [key, token] = [&secrets.payment_key, &secrets.sandbox_control_token]
            .map(|file| read_secret(file).unwrap());
        let mut config = SandboxConfig::new(&url, &key, &token);
        config.record = Some(test_region.folder().join("provider-record"));
        config.processing = Duration::from_secs(1);
        config.retry_most = Duration::from_secs(2);
        let secret = read_secret(&test_region.own_secrets().webhook_secret).unwrap();
        let webhooks = format!("http://{}/v1/webhooks/stripe", test_region.public());
        // These tests are not about the pace of payments.
        config.has_rate_limits = false;
        config.add_webhook(None, webhooks, &secret);
        (test_region, Self::start(listener, config))
    }

    fn start(listener: TcpListener, config: SandboxConfig) -> Self {
        let (address, stop) = (listener.local_addr().unwrap(), CancellationToken::new());
        let run = sandbox::run(listener, config.clone(), stop.clone());
        let task = tokio::spawn(async { run.await.unwrap() });
        Self { address, config, stop, task }
    }

    async fn count_refunds(&self) -> usize {
        let request =
            reqwest::Client::new().get(format!("http://{}/control/refunds", self.address));
        let answer = request.bearer_auth(&self.config.control_token).send().await.unwrap();
        answer.json::<Vec<ProviderRefund>>().await.unwrap().len()
    }

    /// It simulates no faults afterwards.
    async fn restart(self) -> Self {
        self.stop.cancel();
        self.task.await.unwrap();
        Self::start(TcpListener::bind(self.address).await.unwrap(), self.config)
    }
}

/// Lets `buyers` buy, and returns the number of orders and their price.
async fn sell(test_region: &TestRegion, buyers: u64) -> (i64, i64) {
    let over = Duration::from_millis(buyers * 10);
    let until = Duration::from_secs(150) + over * 3;
    let options = LoadOptions { lapse: 0.0, cancel: 0.0, until, ..crowd("demo", buyers, over) };
    test_region.run_load(&options).await.unwrap();
    let sold = "SELECT count(*), sum(amount)::bigint FROM reservation WHERE state = 'sold'";
    let sold = test_region.sql().await.unwrap().query_one(sold, &[]).await.unwrap();
    assert!(sold.get::<_, i64>(0) >= buyers as i64, "only {} orders", sold.get::<_, i64>(0));
    (sold.get(0), sold.get(1))
}

#[tokio::test(flavor = "multi_thread")]
async fn every_order_of_a_cancelled_concert_is_refunded_once_despite_faults_and_crashes() {
    let (mut test_region, mut provider) = RestartingProvider::with_region().await;
    let buyers = crowd_size(250) as u64;
    let tier = json!({ "tier": "A", "price": { "amount": 5000, "currency": "EUR" },
                       "total": buyers * 4 + 10 });
    test_region.create_concert("demo", json!({ "tiers": [tier] })).await.unwrap();
    let (owner, paying) = (Buyer::new(&test_region).await, Buyer::new(&test_region).await);
    let (sold, held) = tokio::join!(owner.buy(&test_region, 2), paying.hold(1));
    let (orders, price) = sell(&test_region, buyers).await;
    // Its money arrives although the payment is closed.
    paying.payment(&held).await;
    let faults = SandboxFaults {
        fail_before: 0.1,
        fail_after: 0.1,
        slow_ms: 100,
        webhook_copies: 2,
        paid_after_cancel: PaidAfterCancel::CancelFails,
        ..SandboxFaults::default()
    };
    test_region.set_provider_faults(&faults).await.unwrap();
    let unconfirmed = try_ops(&test_region, &["concert", "cancel", "demo"]).await;
    assert_eq!(unconfirmed.status.code(), Some(2));

    for (number, fail_point) in CRASHES.into_iter().enumerate() {
        test_region.nodes[0].kill();
        test_region.nodes[0].start_again(&[("BOXOFFICE_NODE_CRASH_AT", fail_point)]).unwrap();
        if number == 0 {
            test_region.wait_until_ready().await.unwrap();
            // The node may crash before it answers.
            try_ops(&test_region, &["concert", "cancel", "demo", "--yes", "--patience=0s"]).await;
        }
        assert!(test_region.nodes[0].ends_within(Duration::from_mins(1)).await, "{fail_point}");
        if fail_point.contains("after_call") {
            provider = provider.restart().await;
            test_region.set_provider_faults(&faults).await.unwrap();
        }
    }
    test_region.nodes[0].kill();
    test_region.nodes[0].start_again(&[]).unwrap();
    test_region.wait_until_ready().await.unwrap();
    let most = Duration::from_mins(2) + Duration::from_millis(buyers * 20);
    wait_within(most, "most refunds were tried under faults", async || {
        tokio::time::sleep(Duration::from_millis(200)).await;
        let late = "SELECT count(*) FROM refund WHERE reason = 'late_payment'";
        let done = query_number(&test_region, "SELECT count(done_at) FROM refund").await;
        done > orders / 2 && query_number(&test_region, late).await == 1
    })
    .await;
    test_region.set_provider_faults(&SandboxFaults::default()).await.unwrap();

    // For a cancelled concert, the command needs no confirmation.
    let account = run_ops(&test_region, &["concert", "cancel", "demo"]).await;
    let expected = json!([{ "currency": "EUR", "orders": orders, "other_refunds": 1,
        "refunded_amount": price + 5000, "open": 0, "disputed": 0, "open_amount": 0 }]);
    assert_eq!(account["totals"], expected, "{account}");
    test_region.wait_until_settled(most).await.unwrap();
    verify_books(&test_region).await;
    let payments = test_region.evidence().await.unwrap().provider.unwrap();
    assert_eq!(payments.len() as i64, orders + 1);
    assert!(payments.iter().all(|paid| paid.kept == 0), "{payments:?}");
    assert_eq!(provider.count_refunds().await, payments.len(), "one refund for each payment");
    assert_buyers_are_told(&test_region, &owner, &sold).await;
    assert_eq!(paying.poll(&held).await.json()["reason"], "late_payment");
    assert_eq!(door_list(&test_region).await.void.len() as i64, price / 5000);
    provider.stop.cancel();
}

async fn assert_buyers_are_told(test_region: &TestRegion, owner: &Buyer, sold: &Value) {
    let shown = owner.poll(sold["reservation"].as_str().unwrap()).await.json();
    assert_eq!([&shown["status"], &shown["reason"]], ["refunded", "concert_cancelled"]);
    assert!(!is_admitted(test_region, owner, &sold["tickets"][0]).await);
    assert_refused(&owner.ask(Uuid::new_v4(), 1).await, 409, "sale_closed", "cancelled");
}
