//! Tests of a node with TLS to PostgreSQL and Redis, and at its operators' port.

use harness::TestRegion;
use harness::cluster::certificates::{CertificateAuthority, CertificateFiles};
use harness::local::user::ServerUser;
use harness::local::{free_port, own_address, testing};
use queue::{Queue, QueueConfig};
use std::path::Path;
use store::db::{Db, DbConfig};
use tests::buyer::Buyer;
use tests::region::{db_config, queue_config};
use tests::wait_until;

use super::fixtures::*;

/// A certificate for this test's address from a new authority, readable by the servers' account.
fn certificate(folder: &Path) -> CertificateFiles {
    let authority = CertificateAuthority::ensure(folder).unwrap();
    let role = "boxoffice://region/east".parse().unwrap();
    let files = authority.ensure_issued("server", &role, &[own_address().into()]).unwrap();
    let user = ServerUser::pick();
    user.own(folder, 0o700).unwrap();
    user.own(&files.certificate_file, 0o600).unwrap();
    user.own(&files.key_file, 0o600).unwrap();
    files
}

async fn postgres_accepts(test_region: &TestRegion, ca_file: &Path) -> bool {
    let authority = Some(common::tls::read_authority("ca_file", ca_file).unwrap());
    let config = DbConfig { authority, ..db_config(&test_region.postgres.superuser("postgres")) };
    Db::connect(&config).await.is_ok()
}

/// Turns TLS on in both servers. Returns the URL of Redis's TLS port.
async fn enable_tls(test_region: &TestRegion, files: &CertificateFiles) -> String {
    let [certificate, key] = [&files.certificate_file, &files.key_file]
        .map(|file| file.canonicalize().unwrap().display().to_string());
    let sql = test_region.sql_superuser().await.unwrap();
    for (name, value) in [("ssl_cert_file", &*certificate), ("ssl_key_file", &key), ("ssl", "on")] {
        sql.batch_execute(&format!("ALTER SYSTEM SET {name} = '{value}'")).await.unwrap();
    }
    sql.batch_execute("SELECT pg_reload_conf()").await.unwrap();
    let has_tls = async || postgres_accepts(test_region, &files.ca_file).await;
    wait_until("PostgreSQL offers TLS", has_tls).await;
    let port = free_port(own_address()).unwrap().to_string();
    let mut set = redis::cmd("CONFIG");
    set.arg(&["SET", "tls-cert-file", &certificate, "tls-key-file", &key]);
    set.arg(&["tls-auth-clients", "no", "tls-port", &port]);
    set.exec_async(&mut test_region.redis.connect().await.unwrap()).await.unwrap();
    format!("redis://{}:{port}", own_address())
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_node_sells_over_tls_and_trusts_only_its_authority() {
    let mut test_region = region(10).await;
    let folder = testing::temporary_server_folder("tls").unwrap();
    let [own, other] = ["own", "other"].map(|name| certificate(&folder.path().join(name)));
    assert!(!postgres_accepts(&test_region, &own.ca_file).await, "a server without TLS");
    let url = enable_tls(&test_region, &own).await;
    assert!(!postgres_accepts(&test_region, &other.ca_file).await, "another authority");
    let (urls, ca_file) = (vec![url.clone()], Some(other.ca_file.clone()));
    let queue =
        Queue::start(&QueueConfig { urls, ca_file, ..queue_config(&test_region.redis) }).await;
    assert!(!queue.is_ok_and(|queue| queue.health().ready), "another authority");

    let node = &mut test_region.nodes[0];
    node.stop();
    let CertificateFiles { ca_file, certificate_file, key_file } = &own;
    let tls =
        format!("tls = {{ certificate_file = {certificate_file:?}, key_file = {key_file:?} }}");
    let file = node.folder().join("node.toml");
    let config = std::fs::read_to_string(&file)
        .unwrap()
        .replace(&test_region.redis.url(), &url)
        .replace("[admin]", &format!("[admin]\n{tls}"))
        .replace("[postgres]", &format!("[postgres]\nca_file = {ca_file:?}"))
        .replace("[redis]", &format!("[redis]\nca_file = {ca_file:?}"));
    std::fs::write(&file, config).unwrap();
    node.start_again(&[]).unwrap();
    let (admin, token) = (node.admin, test_region.admin().unwrap().token);
    let is_ready = async |trusted: &CertificateFiles| {
        let client = trusted.client().unwrap().build().unwrap();
        let answer = client.get(format!("https://{admin}/readyz")).bearer_auth(&token).send().await;
        answer.is_ok_and(|answer| answer.status().is_success())
    };
    wait_until("the operators' port answers over TLS", async || is_ready(&own).await).await;
    assert!(test_region.http().get(format!("http://{admin}/healthz")).send().await.is_err());
    Buyer::new(&test_region).await.buy(&test_region, 1).await;
    let encrypted = "SELECT bool_and(ssl)::int::bigint FROM pg_stat_ssl
        JOIN pg_stat_activity USING (pid) WHERE application_name LIKE 'region-node%'";
    assert_eq!(query_number(&test_region, encrypted).await, 1);

    wait_until("the node watches the certificates of both servers", async || {
        let client = own.client().unwrap().build().unwrap();
        let answer = client.get(format!("https://{admin}/metrics")).bearer_auth(&token).send();
        let metrics = answer.await.unwrap().text().await.unwrap();
        let days_left = |name: &str| {
            let line = metrics.lines().find(|line| line.contains(&format!("file=\"{name}")))?;
            Some(line.rsplit_once(' ')?.1.parse::<f64>().ok()? / 86_400.0)
        };
        let lasts_a_year = |days: f64| (360.0..370.0).contains(&days);
        ["postgres://", &url].into_iter().all(|name| days_left(name).is_some_and(lasts_a_year))
    })
    .await;

    assert!(!is_ready(&other).await);
    std::fs::copy(&other.certificate_file, certificate_file).unwrap();
    std::fs::copy(&other.key_file, key_file).unwrap();
    wait_until("the renewed certificate is in use", async || is_ready(&other).await).await;
}
