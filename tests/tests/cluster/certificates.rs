//! Replaces the authority and all certificates of running servers during a sale.

use crate::support::{
    arbiter_rows, buyers, concert_definition, start_cluster, verify_books, wait_until_settled,
    wait_until_stocked,
};
use arbiter_api::CertificateRole;
use harness::cluster::certificates::CertificateAuthority;
use harness::{TestCluster, TestClusterSpec};
use lab::test_sale::TestSale as _;
use std::net::IpAddr;
use std::path::Path;
use std::time::Duration;
use tests::wait_until;
use tokio::sync::oneshot;
use tokio::task::JoinHandle;

/// How often each server has reloaded its certificates.
fn certificate_reloads(test_cluster: &TestCluster) -> Vec<usize> {
    let count = |log: &Path, words: &str| {
        std::fs::read_to_string(log).unwrap_or_default().matches(words).count()
    };
    let arbiters =
        test_cluster.arbiters.iter().map(|part| count(&part.log(), "tls.certificates_reloaded"));
    let regions = test_cluster
        .regions
        .iter()
        .map(|site| count(&site.node.log(), "quota.certificates_reloaded"));
    arbiters.chain(regions).collect()
}

async fn wait_for_reloads(test_cluster: &TestCluster, before: &[usize]) {
    wait_until("every server has taken up the new certificates", async || {
        certificate_reloads(test_cluster).iter().zip(before).all(|(now, before)| now > before)
    })
    .await;
}

/// Buyers arrive until the sender is dropped, for at most a minute.
fn start_sale(test_cluster: &TestCluster) -> (oneshot::Sender<()>, JoinHandle<load::LoadResult>) {
    let target = test_cluster.load_target();
    let options = buyers("sealed", 1_600, Duration::from_mins(1));
    let (arrivals, dropped) = oneshot::channel::<()>();
    let running_sale = tokio::spawn(async move {
        let arrivals_end = async { dropped.await.unwrap_or_default() };
        load::run_until(&target, &options, false, arrivals_end).await.unwrap()
    });
    (arrivals, running_sale)
}

#[tokio::test(flavor = "multi_thread")]
async fn an_authority_and_its_certificates_are_replaced_without_a_restart() {
    let spec = TestClusterSpec { regions: vec!["east", "west"], ..TestClusterSpec::default() };
    let test_cluster = &start_cluster(spec).await;
    test_cluster.create_concert("sealed", concert_definition(3_200)).await.unwrap();
    wait_until_stocked(test_cluster, "sealed").await;
    let (arrivals, running_sale) = start_sale(test_cluster);
    let before = test_cluster.operator().unwrap();
    assert!(before.get::<serde_json::Value>("/v1/cluster").await.is_ok());

    let files = test_cluster.operator_files().clone();
    let (ca_file, folder) = (files.ca_file.clone(), files.ca_file.parent().unwrap().to_owned());
    let old = std::fs::read_to_string(&ca_file).unwrap();
    let next = CertificateAuthority::ensure(&folder.join("next")).unwrap();
    let new = std::fs::read_to_string(folder.join("next/ca.pem")).unwrap();
    // Both authorities are trusted before any server uses a new certificate.
    let seen = certificate_reloads(test_cluster);
    std::fs::write(&ca_file, format!("{old}{new}")).unwrap();
    wait_for_reloads(test_cluster, &seen).await;
    let seen = certificate_reloads(test_cluster);
    let arbiters = test_cluster.arbiters.iter().map(|part| part.member.id);
    let arbiters = arbiters.map(|id| (format!("arbiter-{id}"), CertificateRole::Arbiter(id)));
    let regions = test_cluster.regions.iter().map(|site| site.region.to_string());
    let regions =
        regions.map(|name| (name.clone(), CertificateRole::Region(name.parse().unwrap())));
    let operator = ("operator".to_owned(), CertificateRole::Operator("test".to_owned()));
    let address = [IpAddr::from(harness::local::own_address())];
    for (name, role) in arbiters.chain(regions).chain([operator]) {
        let made = next.ensure_issued(&name, &role, &address).unwrap();
        std::fs::copy(&made.key_file, folder.join(format!("{name}-key.pem"))).unwrap();
        std::fs::copy(&made.certificate_file, folder.join(format!("{name}.pem"))).unwrap();
    }
    wait_for_reloads(test_cluster, &seen).await;
    let seen = certificate_reloads(test_cluster);
    std::fs::write(&ca_file, &new).unwrap();
    wait_for_reloads(test_cluster, &seen).await;

    wait_until("all three arbiters lead or follow", async || {
        let rows = arbiter_rows(test_cluster).await.into_iter();
        rows.filter(|row| row["role"] == "leader" || row["role"] == "follower").count() == 3
    })
    .await;
    // An open connection gets at most one more answer.
    let hasty = before.with_patience(Duration::ZERO);
    for _ in 0..2 * test_cluster.arbiters.len() {
        drop(hasty.get::<serde_json::Value>("/v1/cluster").await);
    }
    assert!(
        hasty.get::<serde_json::Value>("/v1/cluster").await.is_err(),
        "the old authority is still believed"
    );
    drop(arrivals);
    let done = running_sale.await.unwrap();
    wait_until_settled(test_cluster, &done).await;
    verify_books(test_cluster).await;
    let status = test_cluster.status(0).await.unwrap().arbiter.unwrap();
    assert!(status.connected && status.registered, "{status:?}");
}
