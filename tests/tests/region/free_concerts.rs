//! Tests of a node without a payment provider.

use serde_json::{Value, json};
use tests::buyer::Buyer;
use tests::raw_http::assert_refused;
use uuid::Uuid;

use super::fixtures::*;

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_node_without_a_provider_sells_only_free_concerts() {
    let price = json!({ "amount": 0, "currency": "EUR" });
    let free = json!({ "tiers": [{ "tier": "A", "price": price, "total": 10 }] });
    let mut region = region_with_spec(Default::default(), 10, free).await;
    region.create_concert("earlier", definition(10, json!({}))).await.unwrap();
    let settings = [
        ("BOXOFFICE_NODE_PAYMENTS__PROVIDER", "none"),
        ("BOXOFFICE_NODE_PAYMENTS__SECRET_KEY_FILE", "missing"),
    ];
    region.nodes[0].kill();
    region.nodes[0].start_again(&settings).unwrap();
    region.wait_until_ready().await.unwrap();

    let refused = region.create_concert("later", definition(10, json!({}))).await.unwrap_err();
    assert!(refused.to_string().contains("no payment provider"), "{refused}");
    let buyer = Buyer::new(&region).await;
    let refused = buyer.ask_for("earlier", "A", Uuid::new_v4(), 1).await;
    assert_refused(&refused, 503, "unavailable", "a join for tickets with a price");
    assert!(refused.text().contains("no payment provider"), "{}", refused.text());

    let path = format!("/v1/reservations/{}/payment", buyer.hold(1).await);
    let sold = buyer.call("POST", &path, &Value::Null).await;
    assert_eq!(query_number(&region, "SELECT count(*) FROM ticket").await, 1, "{}", sold.text());
}
