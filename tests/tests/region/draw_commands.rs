//! `ops draw` and the flags of `ops concert create`, through a whole draw in one region.

use harness::{TestRegion, TestRegionSpec, program};
use region_api::Timestamp;
use region_api::draw::time_of_round;
use serde_json::{Value, json};
use std::process::Stdio;
use std::time::Duration;
use tests::buyer::Buyer;
use tests::wait_within;
use tokio::process::Command;
use uuid::Uuid;

use super::fixtures::*;

const PATIENCE: Duration = Duration::from_mins(2);

/// `ops draw …` as somebody runs it who has no cluster.
fn outsider(test_region: &TestRegion, line: &str) -> Command {
    let mut command = Command::new(program("ops").unwrap());
    command.args(["--home", "/nonexistent", "draw"]).args(line.split(' '));
    command.current_dir(test_region.folder()).stdout(Stdio::piped()).kill_on_drop(true);
    command
}

async fn status(test_region: &TestRegion) -> Value {
    run_ops(test_region, &["draw", "show", "gala"]).await["regions"][0].take()
}

async fn refusal(test_region: &TestRegion, arguments: &[&str]) -> String {
    let output = try_ops(test_region, arguments).await;
    assert!(!output.status.success(), "{arguments:?}");
    String::from_utf8(output.stderr).unwrap()
}

/// Creates the draw `gala` for one ticket, and enters two buyers.
async fn enter_two_buyers(test_region: &TestRegion) {
    let create = "concert create demo --tier A=1@9.00EUR --opens 2047-01-01T10:00Z --draw gala";
    let mut create: Vec<&str> = create.split(' ').collect();
    assert!(refusal(test_region, &create).await.contains("--entry-opens: is needed"));
    create.extend(["--entry-opens", "now", "--draw-wait", "5s", "--draw-per", "user"]);
    let draw = &run_ops(test_region, &create).await["draw"];
    assert_eq!((&draw["name"], &draw["wait_ms"]), (&json!("gala"), &json!(5_000)));

    for _ in 0..2 {
        let answer = Buyer::new(test_region).await.ask(Uuid::new_v4(), 1).await;
        assert_eq!(answer.status, 202, "{}", answer.text());
    }
    wait_within(PATIENCE, "the demand has both entries", async || {
        let demand = run_ops(test_region, &["draw", "demand", "gala"]).await;
        demand["tiers"][0]["ranks"][0]["regions"]["east"] == json!({"persons": 2, "tickets": 2})
    })
    .await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn an_outsider_watches_and_verifies_a_draw_whose_beacon_the_operator_supplies() {
    let test_region = &TestRegion::start(TestRegionSpec::default()).await.unwrap();
    test_region.withhold_beacon(true).await.unwrap();
    enter_two_buyers(test_region).await;
    assert!(refusal(test_region, &["draw", "beacon", "gala"]).await.contains("not published"));
    assert!(refusal(test_region, &["draw", "export", "gala"]).await.contains("/gala/file"));
    assert!(refusal(test_region, &["draw", "watch", "other"]).await.contains("404"));

    // Operators cannot move the times of an open draw.
    let at = |later_ms| Timestamp::from_ms(now_ms() + later_ms);
    let times = json!({ "entry_closes_at": at(1), "draw_at": at(7_000) });
    let close =
        "UPDATE concert SET draw = draw || $1, version = version + 1, sale_opens_at = now()";
    test_region.sql().await.unwrap().execute(close, &[&times]).await.unwrap();
    wait_within(PATIENCE, "sealed", async || status(test_region).await["state"] == "sealed").await;
    let shop = format!("--shop http://{}", test_region.public());
    let watching = outsider(test_region, &format!("watch gala --json {shop}")).spawn().unwrap();

    let round_at = time_of_round(status(test_region).await["round"].as_u64().unwrap());
    wait_within(PATIENCE, "the round is due", async || now_ms() >= round_at.ms()).await;
    let forged = harness::SandboxBeacon::new("another").sign(1).to_string();
    let said = refusal(test_region, &["draw", "beacon", "gala", "--signature", &forged]).await;
    assert!(said.contains("has not made this signature"), "{said}");
    assert_eq!(run_ops(test_region, &["draw", "beacon", "gala"]).await["regions"], json!(["east"]));
    let watched = watching.wait_with_output().await.unwrap();
    let watched: Value = serde_json::from_slice(&watched.stdout).unwrap();

    let file = outsider(test_region, &format!("export gala {shop}")).output().await.unwrap().stdout;
    let exported = run_ops(test_region, &["draw", "export", "gala"]).await;
    assert_eq!(exported["file"].as_str().unwrap().as_bytes(), file);
    std::fs::write(test_region.folder().join("gala.txt"), file).unwrap();
    let verify = async |more: &str| -> Value {
        let key = test_region.beacon_key().unwrap();
        let line = format!("verify gala.txt --json --beacon-key {key}{more}");
        serde_json::from_slice(&outsider(test_region, &line).output().await.unwrap().stdout)
            .unwrap()
    };
    let report = verify("").await;
    assert_eq!((&report["persons"], &report["winners"]["count"]), (&json!(2), &json!(1)));

    // On a slow machine the seal comes too late, and must then be no proof.
    let is_saved = watched["saved"].as_array().unwrap().len() == 1;
    assert_eq!(watched["unproven"], if is_saved { json!([]) } else { json!(["east"]) });
    assert_eq!(verify(" --seals gala.seals").await["valid"], is_saved);
}
