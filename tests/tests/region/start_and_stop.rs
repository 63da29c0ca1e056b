//! Tests of what probes and balancers see of a node that starts or stops.

use nix::sys::signal::Signal;
use std::net::SocketAddr;
use std::time::Duration;
use tests::buyer::Buyer;
use tests::{raw_http, watch_until};
use tokio::io::AsyncReadExt as _;
use tokio::net::TcpStream;

use super::fixtures::*;

async fn probe(port: SocketAddr, path: &str) -> u16 {
    raw_http::ask(port, "GET", path, &[], b"").await.status
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_node_lives_before_its_database_answers_and_serves_without_redis() {
    let mut region = region(10).await;
    let (public, admin) = (region.public(), region.nodes[0].admin);
    region.nodes[0].kill();
    region.postgres.kill();
    region.nodes[0].start_again(&[]).unwrap();
    region.nodes[0].wait_for_port(admin).await.unwrap();
    assert_eq!((probe(admin, "/healthz").await, probe(admin, "/servingz").await), (200, 503));
    assert!(TcpStream::connect(public).await.is_err());

    region.postgres.start_again().await.unwrap();
    region.wait_until_ready().await.unwrap();
    region.redis.kill();
    watch_until("joins are refused", async || probe(public, "/readyz").await == 503).await;
    for port in [public, admin] {
        assert_eq!((probe(port, "/healthz").await, probe(port, "/servingz").await), (200, 200));
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_node_with_an_empty_state_folder_follows_its_idle_time_and_its_stop_delay() {
    let mut region = region(10).await;
    let public = region.public();
    let settings = [
        ("BOXOFFICE_NODE_STATE_DIR", "empty-state"),
        ("BOXOFFICE_NODE_PUBLIC__IDLE_TIMEOUT_MS", "1000"),
        ("BOXOFFICE_NODE_PUBLIC__STOP_DELAY_MS", "600000"),
    ];
    region.nodes[0].kill();
    region.nodes[0].start_again(&settings).unwrap();
    region.wait_until_ready().await.unwrap();
    let buyer = Buyer::new(&region).await;

    let mut silent = TcpStream::connect(public).await.unwrap();
    let closed = tokio::time::timeout(Duration::from_secs(10), silent.read_u8()).await;
    closed.expect("closed before the default of 15 s").unwrap_err();

    region.nodes[0].signal(Signal::SIGTERM);
    watch_until("the node is stopping", async || probe(public, "/servingz").await == 503).await;
    assert_eq!(probe(public, "/readyz").await, 503);
    buyer.hold(1).await;

    region.nodes[0].kill();
    region.nodes[0].start_again(&[("BOXOFFICE_NODE_PUBLIC__STOP_DELAY_MS", "100")]).unwrap();
    region.wait_until_ready().await.unwrap();
    region.nodes[0].signal(Signal::SIGTERM);
    assert!(region.nodes[0].exits_within(Duration::from_secs(30)).await.unwrap().success());
}
