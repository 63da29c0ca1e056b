//! Tests of the provider's limits of calls, and of how a region keeps them.

use super::payment_region::PaymentRegion;
use common::reloaded::Reloaded;
use common::secret_versions::SecretVersions;
use futures::future::join_all;
use harness::sandbox::{self, SandboxConfig};
use orders::provider::stripe::StripeClient;
use serde_json::json;
use store::payment_pace::sql::{self as pace, ProviderLimits};
use tests::watch_until;
use tokio::net::TcpListener;
use tokio_util::sync::CancellationToken;

#[tokio::test]
async fn a_call_that_meets_the_limit_of_its_endpoint_is_repeated() {
    let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let url = format!("http://{}", listener.local_addr().unwrap());
    let config = SandboxConfig::new(&url, "sk_test", "control");
    tokio::spawn(sandbox::run(listener, config, CancellationToken::new()));
    let key = Reloaded::fixed(SecretVersions::single("sk_test"));
    let client = StripeClient::new("sandbox", url.parse().unwrap(), key).unwrap();

    watch_until("the provider has refused a call", async || {
        for page in join_all((0..15).map(|_| client.list_payments(0..=1, None))).await {
            page.unwrap();
        }
        client.watch.counts().failed > 0
    })
    .await;
}

#[tokio::test]
async fn refunds_count_against_one_endpoint_and_forwarded_events_against_the_total() {
    let region = PaymentRegion::without_background(1, |_| {}).await;
    let limits = ProviderLimits { payments: 0.25, follow_ups: 1.0, reserved: 1.0, endpoint: 0.25 };
    pace::store_limits(&region.db, Some(limits)).await.unwrap();
    region.sql.execute("UPDATE provider_limit SET used_until = '2999-01-01'", &[]).await.unwrap();
    let used_s = "SELECT extract(epoch FROM used_until - '2999-01-01')::bigint FROM provider_limit";

    pace::count_spread_calls(&region.db, 10, 10).await.unwrap();
    assert_eq!(region.query_number(used_s).await, 40);

    let intent = json!({"id": "pi_1", "amount_received": 500, "currency": "eur"});
    let event = json!({"id": "evt_1", "type": "payment_intent.succeeded",
        "data": {"object": intent}});
    region.payments.receive_forwarded_webhook(event.to_string().as_bytes()).await.unwrap_err();
    assert_eq!(region.query_number(used_s).await, 41);
}
