//! `doctor` on a healthy cluster, and with mistakes in real servers and files.

use crate::support::{start_cluster, verify_books};
use harness::cluster::ClusterFile;
use harness::cluster::certificates::{CertificateAuthority, CertificateRequest};
use harness::cluster::home::ClusterHome;
use harness::cluster::secrets::RegionSecretFiles;
use harness::local::own_address;
use harness::{StateWait, TestCluster, TestClusterSpec, program};
use region_api::wire::{ConcertList, ConcertState};
use serde_json::Value;
use std::net::{IpAddr, SocketAddr};
use std::path::Path;
use std::process::Stdio;
use std::sync::Arc;
use std::time::Duration;
use tokio::io::{AsyncBufReadExt as _, AsyncReadExt as _, AsyncWriteExt as _, BufReader};
use tokio::net::{TcpListener, TcpSocket};

const READ_ONLY: &[&str] = &["--no-purchase"];

/// Runs the command. Returns each check as `result check subject: finding => fix`. Pays on the
/// sandbox's page if the command asks for that.
pub(crate) async fn doctor(profile: &ClusterFile, arguments: &[&str]) -> Vec<String> {
    let home = tempfile::tempdir().unwrap();
    profile.write(&ClusterHome::new(Some(home.path().to_owned())).unwrap()).unwrap();
    let mut command = tokio::process::Command::new(program("ops").unwrap());
    command.arg("--home").arg(home.path()).args(["--json", "doctor"]).args(arguments);
    let mut running = command.stdout(Stdio::piped()).stderr(Stdio::piped()).spawn().unwrap();
    let mut notes = BufReader::new(running.stderr.take().unwrap()).lines();
    let pay = async {
        while let Some(note) = notes.next_line().await.unwrap() {
            eprintln!("{note}");
            if note.starts_with(&format!("http://{}:", own_address())) {
                let form = harness::cluster::client::http().unwrap().post(note);
                form.form(&[("payment_method", "pm_card_visa")]).send().await.unwrap();
            }
        }
    };
    let output = tokio::join!(running.wait_with_output(), pay).0.unwrap();
    let report: Value =
        serde_json::from_slice(&output.stdout).unwrap_or_else(|_| panic!("{output:?}"));

    let line = |line: &Value| {
        let [result, check, subject, finding, fix] =
            ["result", "check", "subject", "finding", "fix"]
                .map(|field| line[field].as_str().unwrap_or_default());
        format!("{result} {check} {subject}: {finding} => {fix}")
    };
    let lines: Vec<String> = report["checks"].as_array().unwrap().iter().map(line).collect();
    assert_eq!(output.status.code(), Some(i32::from(has(&lines, "failed", ""))), "{lines:#?}");
    lines
}

pub(crate) fn has(lines: &[String], beginning: &str, fix: &str) -> bool {
    let mut found = lines.iter().filter(|line| line.starts_with(beginning));
    found.any(|line| line.rsplit_once(" => ").unwrap().1.contains(fix))
}

/// Repeats the command until it has lines with these beginnings and fixes, because servers notice
/// some changes only after seconds.
pub(crate) async fn expect(profile: &ClusterFile, arguments: &[&str], expected: &[(&str, &str)]) {
    let wait = StateWait::seconds(30).every_ms(300);
    loop {
        let lines = doctor(profile, arguments).await;
        let lacking = expected.iter().find(|(beginning, fix)| !has(&lines, beginning, fix));
        let Some(lacking) = lacking else { return };
        assert!(wait.pause().await, "no {lacking:?} in {lines:#?}");
    }
}

pub(crate) fn replace_in(file: &Path, old: &str, new: &str) {
    let text = std::fs::read_to_string(file).unwrap();
    assert!(text.contains(old), "no {old} in {text}");
    std::fs::write(file, text.replace(old, new)).unwrap();
}

/// Gives a node its own copy of a secret, because the sandbox follows the original file.
pub(crate) fn replace_secret(config: &Path, file: &Path, secret: &str) {
    let copy = file.with_extension("replaced");
    harness::cluster::secrets::write_once(&copy, secret).unwrap();
    replace_in(config, file.to_str().unwrap(), copy.to_str().unwrap());
}

#[tokio::test(flavor = "multi_thread")]
async fn a_healthy_cluster_passes_and_each_mistake_is_named_with_its_fix() {
    let spec = TestClusterSpec { regions: vec!["east", "west"], ..TestClusterSpec::default() };
    let mut cluster = start_cluster(spec).await;
    let profile = cluster.cluster_file();
    expect(&profile, READ_ONLY, &[("ok node east", ""), ("ok node west", "")]).await;

    let lines = doctor(&profile, &[]).await;
    assert!(!has(&lines, "failed", "") && has(&lines, "skipped mail", ""), "{lines:#?}");
    for region in &profile.regions {
        for check in
            ["postgres", "redis", "peer", "endpoint", "checkout", "webhook", "purchase", "refund"]
        {
            assert!(has(&lines, &format!("ok {check} {}", region.region), ""), "{lines:#?}");
        }
        for check in ["checkout", "cache"] {
            assert!(has(&lines, &format!("ok {check} {}", region.public), ""), "{lines:#?}");
        }
        tests::wait_until("nothing is on sale", async || {
            let list = cluster.http().get(format!("{}/v1/concerts", region.public)).send().await;
            let list: ConcertList = list.unwrap().json().await.unwrap();
            list.concerts.iter().all(|concert| concert.state == ConcertState::Cancelled)
        })
        .await;
    }
    cluster.wait_until_settled(Duration::from_secs(30)).await.unwrap();
    verify_books(&cluster).await;

    find_mistakes_on_the_way_in(&profile).await;
    find_mistakes_in_running_servers(&mut cluster).await;
    find_why_a_node_does_not_start(&mut cluster).await;
}

/// Starts a web server that is not the shop, with a certificate that ends tomorrow.
async fn start_other_site(authority: &CertificateAuthority, certified: IpAddr) -> String {
    let mut request = CertificateRequest::new(None, &[certified]);
    request.not_after = time::OffsetDateTime::now_utc() + time::Duration::days(1);
    let files = authority.issue("site", &request).unwrap();
    let chain = common::tls::read_certificates("site", &files.certificate_file).unwrap();
    let key = common::tls::read_private_key("site", &files.key_file).unwrap();
    let config = common::tls::server_builder().with_no_client_auth().with_single_cert(chain, key);
    let acceptor = common::tls::TlsAcceptor::from(Arc::new(config.unwrap()));

    let listener = TcpListener::bind((own_address(), 0)).await.unwrap();
    let url = format!("https://{}", listener.local_addr().unwrap());
    tokio::spawn(async move {
        while let Ok((stream, _)) = listener.accept().await {
            let Ok(mut stream) = acceptor.accept(stream).await else { continue };
            if stream.read(&mut [0; 4096]).await.is_ok_and(|bytes| bytes > 0) {
                let _ = stream.write_all(b"HTTP/1.1 200 OK\r\ncontent-length: 0\r\n\r\n").await;
                let _ = stream.shutdown().await;
            }
        }
    });
    url
}

async fn find_mistakes_on_the_way_in(profile: &ClusterFile) {
    let (mut profile, folder) = (profile.clone(), tempfile::tempdir().unwrap());
    let [east, west] = &mut profile.regions[..] else { panic!("two regions") };
    std::mem::swap(&mut east.public, &mut west.public);
    expect(&profile, READ_ONLY, &[("warning shop", "the proxy of west")]).await;

    let authority = CertificateAuthority::ensure(folder.path()).unwrap();
    profile.regions[0].public = start_other_site(&authority, own_address().into()).await;
    profile.regions[1].public = start_other_site(&authority, [192, 0, 2, 1].into()).await;
    expect(&profile, READ_ONLY, &[("failed certificate https", "full chain")]).await;

    profile.regions[1].operator_token_file = profile.regions[0].operator_token_file.clone();
    let ca_file = authority.files("site").ca_file;
    let expected = [
        ("failed certificate https", "ACME client"),
        ("failed certificate https", "for this name"),
        ("failed shop", "the proxy"),
        ("failed node west", "operator_token_file"),
        ("skipped purchase all: a node is silent", ""),
    ];
    expect(&profile, &["--shop-ca-file", ca_file.to_str().unwrap()], &expected).await;
}

async fn find_mistakes_in_running_servers(cluster: &mut TestCluster) {
    let profile = cluster.cluster_file();
    let (east, config) = (&profile.regions[0], cluster.regions[0].node.config().to_owned());
    let secrets = RegionSecretFiles::at(profile.master_keys_file.parent().unwrap(), &east.region);
    replace_secret(&config, &secrets.payment_key, "sk_test_mistyped");

    // Bound, so that no other test gets the port, but not listening.
    let closed = TcpSocket::new_v4().unwrap();
    closed.bind(SocketAddr::from((own_address(), 0))).unwrap();
    let mail = mail_section(&format!("smtp://{}", closed.local_addr().unwrap()));
    replace_in(&config, "[keys]", &format!("{mail}[keys]"));

    let folder = cluster.operator_files().ca_file.parent().unwrap();
    let authority = CertificateAuthority::open(folder).unwrap();
    let old = authority.certificates().unwrap().remove("east").unwrap();
    let not_after = time::OffsetDateTime::now_utc() + time::Duration::days(3);
    authority.renew("east", &CertificateRequest { not_after, ..old.renewal() }, &old).unwrap();
    cluster.regions[0].node.kill();
    cluster.restart_node(0).unwrap();
    cluster.wait_until_ready().await.unwrap();

    let mut redis = cluster.regions[0].redis.connect().await.unwrap();
    let mut evict = redis::cmd("CONFIG");
    evict.arg("SET").arg("maxmemory-policy").arg("allkeys-lru");
    evict.exec_async(&mut redis).await.unwrap();
    let change = format!("ALTER ROLE \"{}\" PASSWORD 'other'", profile.regions[1].postgres.user);
    cluster.sql_superuser(1).await.unwrap().batch_execute(&change).await.unwrap();
    cluster.regions[1].redis.kill();
    cluster.arbiters[2].kill();

    let expected = [
        ("failed provider east", "payments.secret_key_file"),
        ("failed mail east", "mail.smtp_url"),
        ("failed certificate east", "certificate renew"),
        ("failed settings east", "change maxmemory-policy"),
        ("failed postgres west", "postgres.password_file"),
        ("failed redis west", "redis.urls"),
        ("failed arbiter arbiter 3", "start the server"),
        ("failed arbiter east to", "arbiter.urls"),
    ];
    expect(&profile, &[], &expected).await;
}

/// The role of west has another password by now.
async fn find_why_a_node_does_not_start(cluster: &mut TestCluster) {
    let mut profile = cluster.cluster_file();
    cluster.regions[1].node.kill();
    cluster.restart_node(1).unwrap();
    assert!(cluster.regions[1].node.ends_within(Duration::from_secs(20)).await);
    let expected = [
        ("failed postgres west", "postgres.password_file"),
        ("failed peer east to west", "peers.west"),
        ("warning settings east: its ", "start the nodes of that region"),
    ];
    expect(&profile, &[], &expected).await;

    profile.regions[1].postgres = Default::default();
    expect(&profile, &[], &[("warning postgres west", "postgres.password_file")]).await;

    cluster.regions[1].postgres.kill();
    cluster.restart_node(1).unwrap();
    expect(&profile, &[], &[("failed postgres west: the node is waiting", "postgres.host")]).await;
}

pub(crate) fn mail_section(smtp_url: &str) -> String {
    format!("[mail]\nsmtp_url = \"{smtp_url}\"\nfrom = \"tickets@tickets.example\"\n")
}
