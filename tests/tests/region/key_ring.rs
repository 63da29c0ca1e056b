//! A running node follows the file of its key ring.

use harness::cluster::secrets::write_once;
use region_api::KeyPurpose;
use serde_json::Value;
use tests::buyer::Buyer;
use tests::wait_until;

use super::fixtures::*;

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_damaged_ring_changes_nothing_and_a_retired_key_is_refused_without_a_restart() {
    let test_region = region(10).await;
    let (file, mut ring) = (test_region.own_secrets().ring, test_region.ring().unwrap());
    let is_logged =
        |event| std::fs::read_to_string(test_region.nodes[0].log()).unwrap().contains(event);
    let status = async |buyer: &Buyer| buyer.call("GET", "/v1/me", &Value::Null).await.status;
    let early = Buyer::new(&test_region).await;

    write_once(&file, &ring.to_json()[..100]).unwrap();
    wait_until("the node reports the file", async || is_logged("keys.new_ring_refused")).await;
    assert_eq!(status(&early).await, 200);

    ring.rotate(KeyPurpose::Session, &rand::random(), true).unwrap();
    write_once(&file, &ring.to_json()).unwrap();
    wait_until("the node uses the new ring", async || is_logged("keys.ring_reloaded")).await;
    assert_eq!(status(&early).await, 200);
    let late = Buyer::new(&test_region).await;

    ring.retire(KeyPurpose::Session, 1).unwrap();
    write_once(&file, &ring.to_json()).unwrap();
    wait_until("the retired key is refused", async || status(&early).await == 401).await;
    assert_eq!(status(&late).await, 200);
}
