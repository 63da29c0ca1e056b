//! Personal codes in commands and console: the same file from both, revocations that reach every
//! region, and secrets that other roles do not get.

use super::office::Office;
use super::relay::run_as_ann;
use crate::support::{run_ops, run_ops_json, run_ops_text};
use harness::cluster::client::AdminClient;
use serde_json::{Value, json};
use tests::wait_until;

const CREATE: &str = "concert create fan-club --tier A=90@9.00EUR --opens 2020-01-01T10:00Z \
    --public-opens 2047-01-01T10:00Z --personal-codes fans=300,presale --waiting-list 12h";
const PAGE: &str = "/console/concerts/fan-club/codes";

fn words(line: &str) -> Vec<&str> {
    line.split(' ').collect()
}

pub(super) async fn run(office: &Office) {
    let cluster = &office.cluster;
    let shown = run_ops_text(cluster, &words(CREATE)).await;
    let file = run_ops_text(cluster, &words("codes export fan-club fans")).await;
    let lines = Vec::from_iter(file.lines());
    assert_eq!((lines[0], lines.len()), ("number,code", 301));
    let promoter = office.log_in("programme").await;
    let download = promoter.post("/console/concerts/fan-club/code-file", &[("series", "fans")]);
    assert_eq!(download.await.text, file);

    let code = lines[17].strip_prefix("17,").unwrap();
    let revoked = run_ops_json(cluster, &["codes", "revoke", "fan-club", code]).await;
    assert_eq!(revoked["revoked"], 1);
    run_ops_json(cluster, &words("codes revoke fan-club --series fans --numbers 200-299")).await;
    promoter.post(PAGE, &[("codes", "AAAAA-AAAAA-AAAA")]).await.assert_shows(400, "code 1 of 1");
    let fields = [("codes", lines[3]), ("series", "fans"), ("numbers", "5")];
    promoter.post(PAGE, &fields).await.assert_shows(303, "");
    run_ops_text(cluster, &words(CREATE)).await;
    for region in &cluster.cluster_file().regions {
        let node = AdminClient::of(region).unwrap();
        wait_until("the region has all revocations", async || {
            let stored = node.get::<Value>("/v1/concerts/fan-club/definition").await;
            stored.is_ok_and(|it| it["personal_codes"][0]["revoked"] == "3,5,17,200-299")
        })
        .await;
    }

    let remove = "concert change fan-club --public-opens none --personal-codes fans=none --yes";
    let said = String::from_utf8(run_ops(cluster, &words(remove)).await.stderr).unwrap();
    assert!(said.contains("the last series stays"), "{said}");

    let said = run_as_ann(office, "codes export fan-club fans").await;
    assert!(said.stdout.is_empty() && !said.status.success());
    assert!(String::from_utf8_lossy(&said.stderr).contains("the role programme"), "{said:?}");
    let order: Value = cluster.operator().unwrap().get("/v1/concerts/fan-club").await.unwrap();
    assert!(!shown.contains(order["definition"]["personal_codes"][0]["secret"].as_str().unwrap()));

    wait_until("all regions count their empty lists", async || {
        let output = run_ops(cluster, &words("--json concert waiting-list fan-club")).await;
        let counts: Value = serde_json::from_slice(&output.stdout).unwrap();
        output.status.success() && counts["tiers"]["A"] == json!({"entries": 0, "tickets": 0})
    })
    .await;
}
