//! Full, damaged and lost disks, and restoring a backup.

use std::{
    path::Path,
    process::Command,
    time::{Duration, Instant},
};

use serde_json::{Value, json};

use super::arbiter_cluster::{ArbiterCluster, RegionClient, sha256};

fn log_file(cluster: &ArbiterCluster, id: u64) -> std::path::PathBuf {
    cluster.arbiters[&id].data().join("raft.redb")
}

/// A concert whose definition takes about ten kilobytes in the log.
async fn large_concert(cluster: &ArbiterCluster, name: &str) {
    let title = "T".repeat(150);
    let tiers = (0..60).map(|tier| {
        json!({"tier": format!("T{tier}"), "title": title, "price": {"amount": 100,
            "currency": "EUR"}, "total": 10})
    });
    let definition = json!({"title": "A night", "sale_opens_at": "2030-01-01T00:00:00Z",
        "tiers": tiers.collect::<Vec<_>>()});
    let (status, body) = cluster
        .send_to_leader(reqwest::Method::PUT, &format!("/v1/concerts/{name}"), Some(&definition))
        .await;
    assert_eq!(status, 200, "{body}");
}

#[tokio::test(flavor = "multi_thread")]
async fn an_arbiter_with_a_full_disk_exits_with_instructions_and_loses_nothing() {
    let mut cluster = ArbiterCluster::start(3, "").await;
    let victim = cluster.wait_for_leader().await;
    let most = std::fs::metadata(log_file(&cluster, victim)).unwrap().len() + 50_000;
    let pid = cluster.arbiters[&victim].pid().to_string();
    // For the process, a limit on file sizes is like a full disk: a write fails.
    let limited =
        Command::new("prlimit").args(["--pid", &pid, &format!("--fsize={most}")]).status().unwrap();
    assert!(limited.success());
    let mut expected = Vec::new();
    let end = Instant::now() + Duration::from_mins(1);
    let status = loop {
        let name = format!("c{}", expected.len());
        large_concert(&cluster, &name).await;
        expected.push(name);
        if let Some(status) =
            cluster.arbiters.get_mut(&victim).unwrap().exit_status_within(Duration::ZERO).await
        {
            break status;
        }
        assert!(Instant::now() < end, "the disk is never full");
    };
    let log = cluster.arbiters[&victim].log();
    assert!(
        status.code() == Some(1) && log.contains("make room or repair the disk"),
        "{status}\n{log}"
    );
    let arbiter = cluster.arbiters.get_mut(&victim).unwrap();
    arbiter.kill();
    arbiter.start_with(&[]);
    cluster.wait_for_concert(victim, expected.last().unwrap()).await;
    let known = cluster.known_concerts(victim).await;
    assert!(expected.iter().all(|name| known.contains(name)), "{known:?}");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_damaged_log_is_refused_with_instructions_and_not_changed() {
    let mut cluster = ArbiterCluster::start(3, "").await;
    cluster.put_concert("demo", 10).await;
    let victim = cluster.wait_for_leader().await;
    cluster.wait_for_concert(victim, "demo").await;
    cluster.arbiters.get_mut(&victim).unwrap().kill();
    let path = log_file(&cluster, victim);
    let good = std::fs::read(&path).unwrap();
    // A decayed committed entry, and a truncated file.
    let decayed = {
        let mut bytes = good.clone();
        let places =
            good.windows(7).enumerate().filter(|(_, bytes)| *bytes == b"A night").map(|(at, _)| at);
        for at in places {
            bytes[at] ^= 1;
        }
        assert_ne!(bytes, good);
        bytes
    };
    let truncated = good[..good.len() / 2].to_vec();
    for bytes in [decayed, truncated] {
        std::fs::write(&path, &bytes).unwrap();
        let arbiter = cluster.arbiters.get_mut(&victim).unwrap();
        arbiter.start_with(&[]);
        let status = arbiter
            .exit_status_within(Duration::from_secs(20))
            .await
            .expect("it runs on a damaged log");
        assert_eq!(status.code(), Some(1), "{}", arbiter.log());
        assert!(
            arbiter.log().contains("Remove this node from the cluster, wipe its folder"),
            "{}",
            arbiter.log()
        );
        assert!(std::fs::metadata(&path).unwrap().len() >= bytes.len() as u64, "it was shortened");
        std::fs::remove_file(arbiter.folder.join("log")).unwrap();
        arbiter.kill();
    }
    // The other two continue.
    cluster.put_concert("more", 10).await;
}

fn run(config: &Path, arguments: &[&str]) -> std::process::Output {
    let program = harness::program("quota-arbiter").unwrap();
    Command::new(program).arg("--config").arg(config).args(arguments).output().unwrap()
}

#[tokio::test(flavor = "multi_thread")]
async fn a_cluster_restored_from_a_backup_waits_for_its_regions() {
    let mut cluster = ArbiterCluster::start(3, "").await;
    cluster.put_concert("demo", 100).await;
    invite_ben(&cluster).await;
    let mut east = RegionClient::new(&cluster, "east");
    east.register(&cluster).await;
    for id in [1, 2] {
        cluster.wait_for_concert(id, "demo").await;
    }
    let file = cluster.folder.path().join("backup.json");
    let name = file.to_str().unwrap();
    let made = run(&cluster.arbiters[&1].config(), &["backup", "--out", name]);
    assert!(made.status.success(), "{}", String::from_utf8_lossy(&made.stderr));
    for arbiter in cluster.arbiters.values_mut() {
        arbiter.kill();
    }
    // The log of a stopped arbiter can be backed up too.
    let copy = cluster.folder.path().join("copy.json");
    let made = run(&cluster.arbiters[&2].config(), &["backup", "--out", copy.to_str().unwrap()]);
    assert!(made.status.success(), "{}", String::from_utf8_lossy(&made.stderr));
    let restore = ["restore", "--from", name, "--regions", "east,west"];
    let refused = run(&cluster.arbiters[&1].config(), &restore);
    assert!(!refused.status.success(), "over a folder that has a log");
    std::fs::remove_dir_all(cluster.arbiters[&1].data()).unwrap();
    let forged = cluster.folder.path().join("forged.json");
    std::fs::write(&forged, forge_total(&file, 900)).unwrap();
    let from_forged = ["restore", "--from", forged.to_str().unwrap(), "--regions", "east,west"];
    let refused = run(&cluster.arbiters[&1].config(), &from_forged);
    let error = String::from_utf8_lossy(&refused.stderr);
    assert!(!refused.status.success() && error.contains("not signed by an arbiter"), "{error}");
    let done = run(&cluster.arbiters[&1].config(), &restore);
    assert!(done.status.success(), "{}", String::from_utf8_lossy(&done.stderr));
    assert!(String::from_utf8_lossy(&done.stdout).contains("ben: finance"), "{done:?}");
    // An arbiter from before the restore cannot take part.
    for id in [1, 2] {
        cluster.arbiters.get_mut(&id).unwrap().start_with(&[]);
    }
    assert_eq!(cluster.wait_for_leader().await, 1);
    let status = cluster.get("/v1/cluster").await;
    assert_eq!(&status["awaited"], &json!(["east", "west"]), "{status}");
    let incarnation = &status["incarnation"];
    assert!(incarnation.as_u64() > Some(0), "{status}");
    assert_eq!(status["members"].as_array().unwrap().len(), 1);
    let ben = &cluster.get("/v1/team").await["members"][0];
    assert_eq!((&ben["name"], &ben["invitation_expires_at"]), (&json!("ben"), &Value::Null));
    let order = json!({"from": "pool", "to": "east", "tickets": 10,
        "request_id": uuid::Uuid::new_v4().to_string()});
    let (status, body) =
        cluster.send_to_leader(reqwest::Method::POST, "/v1/quota/demo/A/move", Some(&order)).await;
    assert_eq!(status, 409, "frozen: {body}");
    // East registers and is no longer awaited.
    east.register_again(&cluster).await;
    assert_eq!(cluster.get("/v1/cluster").await["awaited"], json!(["west"]));
    assert_eq!(cluster.wait_for_leader().await, 1);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_restored_cluster_gets_new_members_and_survives_the_loss_of_its_first() {
    let mut cluster = ArbiterCluster::start(1, "").await;
    cluster.put_concert("demo", 100).await;
    let mut regions = ["east", "west"].map(|name| RegionClient::new(&cluster, name));
    for region in &mut regions {
        region.register(&cluster).await;
    }
    let file = cluster.folder.path().join("backup.json");
    let name = file.to_str().unwrap();
    let made = run(&cluster.arbiters[&1].config(), &["backup", "--out", name]);
    assert!(made.status.success(), "{}", String::from_utf8_lossy(&made.stderr));
    let arbiter = cluster.arbiters.get_mut(&1).unwrap();
    arbiter.kill();
    std::fs::remove_dir_all(arbiter.data()).unwrap();
    let restore = ["restore", "--from", name, "--regions", "east,west"];
    let done = run(&arbiter.config(), &restore);
    assert!(done.status.success(), "{}", String::from_utf8_lossy(&done.stderr));
    arbiter.start_with(&[]);
    for region in &mut regions {
        region.register_again(&cluster).await;
    }
    for id in [4, 5] {
        cluster.add_arbiter(id).await;
    }
    // Without the leader, the others elect nobody unless one has applied the last promotion.
    tests::wait_until("arbiter 4 counts arbiter 5 as a voter", async || {
        let url = cluster.arbiters[&4].url("/v1/cluster?stale=true");
        let view: Value = cluster.operator.get(url).send().await.unwrap().json().await.unwrap();
        let mut members = view["members"].as_array().unwrap().iter();
        members.any(|member| member["id"] == 5 && member["role"] != "learner")
    })
    .await;
    cluster.arbiters.get_mut(&1).unwrap().kill();
    let order = json!({"from": "pool", "to": "east", "tickets": 10,
        "request_id": uuid::Uuid::new_v4().to_string()});
    let (status, body) =
        cluster.send_to_leader(reqwest::Method::POST, "/v1/quota/demo/A/move", Some(&order)).await;
    assert_eq!((status, &body["changed"]), (200, &json!(true)), "{body}");
}

async fn invite_ben(cluster: &ArbiterCluster) {
    let (path, roles) = ("/v1/team/ben/invitation", json!({"roles": ["finance"]}));
    let (status, body) = cluster.send_to_leader(reqwest::Method::POST, path, Some(&roles)).await;
    assert_eq!(status, 200, "{body}");
}

/// A backup with a changed total and the matching digest.
fn forge_total(file: &Path, total: u64) -> Vec<u8> {
    let mut backup: Value = serde_json::from_slice(&std::fs::read(file).unwrap()).unwrap();
    let snapshot = backup["snapshot"].as_str().unwrap();
    let forged = snapshot.replace("\"total\":100", &format!("\"total\":{total}"));
    assert_ne!(forged, snapshot);
    backup["sha256"] = json!(sha256(&forged));
    backup["snapshot"] = json!(forged);
    backup.to_string().into()
}
