//! Helpers that several tests share: buyers, raw HTTP requests, and the database of a region. The
//! servers themselves come from the package `harness`.

#![allow(clippy::unwrap_used, reason = "helpers of tests")]

pub mod buyer;
pub mod certificates;
pub mod crowd;
pub mod gates;
pub mod human_check;
pub mod node_values;
pub mod passkeys;
pub mod proxy;
pub mod raw_http;
pub mod region;
pub mod seats;
pub mod unpaid_holds;
pub mod wallet_files;

pub use sale_model as model;

use harness::local::own_address;
use harness::{StateWait, TestCluster};
use std::time::{Duration, Instant};
use tokio::net::TcpListener;
use tokio_util::sync::CancellationToken;

const WAIT_MAX: Duration = Duration::from_secs(40);

/// Waits until a condition holds, for at most 40 seconds.
pub async fn wait_until(what: &str, condition: impl AsyncFnMut() -> bool) {
    wait_within(WAIT_MAX, what, condition).await;
}

/// Waits until a condition holds. Returns how long that took.
pub async fn wait_within(
    most: Duration,
    what: &str,
    condition: impl AsyncFnMut() -> bool,
) -> Duration {
    wait_with_pauses(StateWait::at_most(most), what, condition).await
}

/// Like [`wait_until`] with short pauses: to measure a time, or to catch a passing state.
pub async fn watch_until(what: &str, condition: impl AsyncFnMut() -> bool) {
    watch_within(WAIT_MAX, what, condition).await;
}

/// Like [`watch_until`], with another time limit.
pub async fn watch_within(most: Duration, what: &str, condition: impl AsyncFnMut() -> bool) {
    wait_with_pauses(StateWait::at_most(most).every_ms(10), what, condition).await;
}

async fn wait_with_pauses(
    wait: StateWait,
    what: &str,
    mut condition: impl AsyncFnMut() -> bool,
) -> Duration {
    let begun = Instant::now();
    while !condition().await {
        assert!(wait.pause().await, "not within {:.1?}: {what}", begun.elapsed());
    }
    begun.elapsed()
}

/// Starts a mail viewer that ends with the test. Returns the URLs of its mail server and its pages.
pub async fn start_mail_viewer() -> (String, String) {
    let listen = async || TcpListener::bind((own_address(), 0)).await.unwrap();
    let (smtp, http) = (listen().await, listen().await);
    let smtp_url = format!("smtp://{}", smtp.local_addr().unwrap());
    let pages_url = format!("http://{}", http.local_addr().unwrap());
    tokio::spawn(harness::mail_viewer::run(smtp, http, CancellationToken::new()));
    (smtp_url, pages_url)
}

/// Waits until every region has tickets of the concert and could sell without the arbiters.
pub async fn wait_until_stocked(test_cluster: &TestCluster, concert: &str) {
    let regions = test_cluster.regions.len();
    wait_until("every region has tickets", async || {
        let view = test_cluster.quota(concert).await.unwrap();
        view.tiers.iter().all(|tier| {
            tier.regions.values().filter(|row| !row.available.is_zero()).count() == regions
        })
    })
    .await;
}
