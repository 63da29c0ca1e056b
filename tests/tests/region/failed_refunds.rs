//! Operators see and resolve refunds that have not arrived, and settle a concert that had some.

use super::fixtures::*;
use harness::TestRegion;
use harness::sandbox::faults::SandboxFaults;
use serde_json::{Value, json};
use tests::buyer::{Buyer, change_payment};
use tests::raw_http::call;
use tests::wait_until;

/// Buys two tickets. Returns their payment.
async fn buy(test_region: &TestRegion) -> String {
    Buyer::new(test_region).await.buy(test_region, 2).await;
    let latest = "SELECT intent FROM payment ORDER BY created_at DESC LIMIT 1";
    test_region.sql().await.unwrap().query_one(latest, &[]).await.unwrap().get(0)
}

async fn change(test_region: &TestRegion, intent: &str, action: &str) {
    change_payment(test_region.http(), &test_region.cluster_file(), intent, action).await;
}

async fn ops(test_region: &TestRegion, command: &str) -> Value {
    run_ops(test_region, &command.split(' ').collect::<Vec<_>>()).await
}

async fn assert_ops_refuses(test_region: &TestRegion, command: &str, why: &str) {
    let output = try_ops(test_region, &command.split(' ').collect::<Vec<_>>()).await;
    let said = String::from_utf8([output.stdout, output.stderr].concat()).unwrap();
    assert!(!output.status.success() && said.contains(why), "{command}: {said}");
}

/// A gauge's value for failed refunds, without its fraction.
fn failed_gauge(metrics: &str, name: &str) -> Option<u64> {
    let line = metrics.lines().find(|line| line.starts_with(name) && line.contains("failed"))?;
    line.rsplit(' ').next()?.split('.').next()?.parse().ok()
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_goodwill_refund_is_in_the_account_once_it_has_arrived() {
    let test_region = &region(2).await;
    let intent = buy(test_region).await;
    let pending = SandboxFaults { refunds_pending: true, ..Default::default() };
    test_region.set_provider_faults(&pending).await.unwrap();
    change(test_region, &intent, "refund?amount=1000").await;
    ops(test_region, "concert close demo").await;
    assert_ops_refuses(test_region, "concert settle demo --yes", "has not arrived").await;

    change(test_region, &intent, "refund-succeeded").await;
    let stored = "SELECT count(*) FROM reversal WHERE status = 'succeeded'";
    wait_until("the books have it", async || query_number(test_region, stored).await == 1).await;
    for (option, at_provider) in [("", json!(9000)), (" --without-provider", Value::Null)] {
        let settled = ops(test_region, &format!("concert settle demo --yes{option}")).await;
        let money =
            json!({"received": 10_000, "refunded": 1000, "kept": 9000, "at_provider": at_provider});
        assert_eq!(settled["settled"]["demo"]["money"]["EUR"], money);
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_refunds_in_a_file_count_as_paid_also_after_an_interrupted_run() {
    let test_region = &region(8).await;
    let mut intents = Vec::new();
    for _ in 0..4 {
        intents.push(buy(test_region).await);
    }
    ops(test_region, "concert cancel demo --yes").await;
    test_region.wait_until_settled(std::time::Duration::from_secs(40)).await.unwrap();
    for intent in &intents {
        change(test_region, intent, "refund-failed").await;
    }
    ops(test_region, &format!("refund sync {}", intents.join(" "))).await;
    let failed = async || {
        let listed = ops(test_region, "refund list --failed").await["refunds"].take();
        let ids = listed.as_array().unwrap().iter().map(|it| it["id"].as_str().unwrap().to_owned());
        Vec::from_iter(ids)
    };
    let ids = failed().await;
    ops(test_region, &format!("refund paid {} --reason transfer --yes", ids[0])).await;

    let file = tempfile::NamedTempFile::new().unwrap();
    let paid = format!("refund paid --file {} --reason transfer --yes", file.path().display());
    std::fs::write(&file, format!("{}\npi_1\n", ids[1])).unwrap();
    assert_ops_refuses(test_region, &paid, "line 2 is not the id of a refund").await;
    std::fs::write(&file, format!("\u{feff}{}\r\n\r\n{}", ids[..3].join("\r\n"), ids[1])).unwrap();
    assert_eq!(ops(test_region, &paid).await, json!({"refunds": ids[1..3], "left_out": ids[..1]}));
    assert_eq!(failed().await, ids[3..]);
    assert_ops_refuses(test_region, &paid, "no id in the file").await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn failed_refunds_hold_up_the_settlement_until_an_operator_resolves_them() {
    let test_region = &mut region(6).await;
    let [first, second, disputed] =
        [buy(test_region).await, buy(test_region).await, buy(test_region).await];
    change(test_region, &disputed, "dispute?amount=600").await;
    change(test_region, &disputed, "dispute-lost").await;
    ops(test_region, "concert cancel demo --yes").await;
    test_region.wait_until_settled(std::time::Duration::from_secs(40)).await.unwrap();

    let without_webhooks = SandboxFaults { webhook_drop: 1.0, ..Default::default() };
    test_region.set_provider_faults(&without_webhooks).await.unwrap();
    change(test_region, &first, "refund-failed").await;
    change(test_region, &second, "refund-failed").await;
    assert_ops_refuses(test_region, "verify", "without a ticket").await;
    assert_ops_refuses(test_region, "refund sync pi_unknown", "payment").await;
    ops(test_region, &format!("refund sync {first} {second}")).await;
    assert_ops_refuses(test_region, "concert cancel demo --patience=0s", "2 failed refunds").await;
    assert_ops_refuses(test_region, "concert settle demo --wait=0s", "2 failed refunds").await;

    // A node counts the open refunds when it starts.
    test_region.nodes[0].kill();
    let age = "UPDATE refund SET created_at = now() - interval '150 min' WHERE intent = $1";
    test_region.sql().await.unwrap().execute(age, &[&first]).await.unwrap();
    test_region.nodes[0].start_again(&[]).unwrap();
    test_region.wait_until_ready().await.unwrap();
    let (node, token) = (test_region.nodes[0].admin, test_region.admin().unwrap().token);
    wait_until("the metrics have their number and the age of the older one", async || {
        let metrics = call(node, &token, "GET", "/metrics", &Value::Null).await.text();
        failed_gauge(&metrics, "boxoffice_open_refunds") == Some(2)
            && failed_gauge(&metrics, "boxoffice_oldest_open_refund_seconds")
                .is_some_and(|age_s| age_s / 3_600 == 2)
    })
    .await;

    wait_until("the status advises to list them", async || {
        let found = ops(test_region, "status").await["findings"].take();
        found[0]["command"] == arbiter_api::advice::REFUND_LIST
    })
    .await;

    let failed = ops(test_region, "refund list --failed").await["refunds"][0].take();
    assert_eq!(failed["failure"], "expired_or_canceled_card");
    let paid = format!("refund paid {} --reason transfer --yes", failed["id"].as_str().unwrap());
    assert_eq!(ops(test_region, &paid).await["paid"]["amount"], 10_000);
    assert_ops_refuses(test_region, &paid, "no failed refund").await;
    ops(test_region, "refund retry --failed").await;
    let money = json!({"received": 30_000, "refunded": 30_000, "lost_in_disputes": 600,
                       "paid_otherwise": 10_000, "kept": 0, "at_provider": 10_000});
    let settled = ops(test_region, "concert settle demo").await;
    assert_eq!(settled["settled"]["demo"]["money"]["EUR"], money);
}
