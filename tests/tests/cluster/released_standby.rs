//! The primary fails while its standby is released.

use harness::cluster::client::AdminClient;
use lab::full_cluster::{FullCluster, RunMode};
use nix::sys::signal::Signal;
use region_api::wire::NodeStatus;
use serde_json::{Value, json};
use tests::wait_until;

/// Leaves out the other regions, which would need most of a core.
async fn start_east() -> FullCluster {
    let mut cluster = FullCluster::new(RunMode::Processes).await.unwrap();
    // An arbiter is ready only with the others.
    for server in ["sandbox", "arbiter-"].map(|part| cluster.names_with(part)).concat() {
        cluster.start(&server).await.unwrap();
    }
    cluster.wait_until_ready("arbiter-1").await.unwrap();
    for server in cluster.names_with("east-") {
        cluster.start(&server).await.unwrap();
        cluster.wait_until_ready(&server).await.unwrap();
    }
    cluster
}

async fn list_released(cluster: &FullCluster) -> Value {
    let listed = cluster.run_as_operator("cargo ops region list --json 2>/dev/null").await.unwrap();
    serde_json::from_str::<Value>(&listed).unwrap()["regions"][0]["released_standbys"].take()
}

#[tokio::test(flavor = "multi_thread")]
async fn a_released_standby_is_promoted_only_as_an_older_copy() {
    let mut cluster = start_east().await;
    for (change, released) in [
        ("redis release --yes", json!(["redis"])),
        ("postgres release --yes", json!(["postgres", "redis"])),
        ("redis require", json!(["postgres"])),
    ] {
        cluster.run_as_operator(&format!("cargo ops region standby east {change}")).await.unwrap();
        assert_eq!(list_released(&cluster).await, released, "{change}");
    }

    cluster.end(&["east-postgres", "east-redis"], Signal::SIGKILL).await.unwrap();
    let promote = |server| format!("cargo ops region promote east {server} --fenced killed --yes");
    let refusal = format!("{:#}", cluster.run_as_operator(&promote("postgres")).await.unwrap_err());
    assert!(refusal.contains("nothing was done: the standby was released"), "{refusal}");
    cluster.run_as_operator(&promote("redis")).await.unwrap();
    assert_eq!(
        list_released(&cluster).await,
        json!(["postgres", "redis"]),
        "no standby is required"
    );

    cluster.run_as_operator(&(promote("postgres") + " --accept-loss")).await.unwrap();
    let node = AdminClient::of(&cluster.description.regions[0]).unwrap();
    wait_until("east halts", async || {
        let status = node.get::<NodeStatus>("/v1/status").await.ok();
        status.and_then(|it| it.arbiter?.halted).is_some_and(|it| it.contains("region continue"))
    })
    .await;
    cluster.run_as_operator("cargo ops region continue east --fenced killed --yes").await.unwrap();
}
