//! `ops seats` and `ops concert create --seat-map` in a standalone region.

use harness::cluster::home::source_root;
use harness::{TestRegion, TestRegionSpec};
use serde_json::{Value, json};
use tests::buyer::Buyer;

use super::fixtures::*;

async fn run(test_region: &TestRegion, line: &str) -> Value {
    run_ops(test_region, &Vec::from_iter(line.split(' '))).await
}

async fn refusal(test_region: &TestRegion, line: &str) -> String {
    let output = try_ops(test_region, &Vec::from_iter(line.split(' '))).await;
    assert!(!output.status.success(), "{line}");
    String::from_utf8(output.stderr).unwrap()
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn an_imported_hall_is_sold_without_the_seats_that_were_moved() {
    let region = &TestRegion::start(TestRegionSpec::default()).await.unwrap();
    let [hall, access] = ["seats", "access"]
        .map(|name| source_root().join(format!("ops/{name}.example.csv")).display().to_string());
    let import = ["seats", "import", &hall, "--access", &access, "--dry-run"];
    let checked = run_ops(region, &import).await;
    assert_eq!([&checked["seats"], &checked["rows"], &checked["blocks"]], [16, 3, 5]);

    let create = format!(
        "concert create demo --seat-map {} --tier A=Stalls@59.00EUR --tier Balcony@35.00EUR \
         --tier W=wheelchair@35.00EUR",
        checked["seat_map"].as_str().unwrap()
    );
    assert!(refusal(region, &create).await.contains("seats import FILE"));
    let unconfirmed = refusal(region, &import[..5].join(" ")).await;
    assert!(unconfirmed.contains("the stage is assumed"), "{unconfirmed}");
    assert_eq!(run(region, "seats list").await["seat_maps"], json!([]));
    assert_eq!(run_ops(region, &[&import[..5], &["--yes"]].concat()).await, checked);
    run(region, &create).await;
    let listed = json!({"seat_map": checked["seat_map"], "seats": 16, "concerts": 1, "venue": "",
        "sections": ["Stalls", "Balcony"]});
    assert_eq!(run(region, "seats list").await["seat_maps"], json!([listed]));
    assert_eq!(run_ops(region, &[&import[..5], &["--name", " Town Hall"]].concat()).await, checked);
    assert_eq!(run(region, "seats list").await["seat_maps"][0]["name"], "Town Hall");
    let unknown = format!("seats name {} Dome", "0".repeat(64));
    assert!(refusal(region, &unknown).await.contains("seat map"));

    let best = "seats move demo --section stalls --row A --seat 1-3";
    run(region, &format!("{best} --to house --price 0EUR --hidden")).await;
    run(region, "seats move demo --category Balcony --seat 5-7 --out-of-sale").await;
    run(region, "seats move demo --row B --seat 1 --to A").await;
    run(region, &format!("{create} --tier house@0EUR")).await;
    let tiers = [("A", 7), ("Balcony", 2), ("W", 1), ("house", 3)];
    let tiers = tiers.into_iter().chain([("(companions)", 1), ("(out of sale)", 2)]);
    let tiers = Vec::from_iter(tiers.map(|(name, seats)| json!({"name": name, "seats": seats})));
    assert_eq!(run(region, "seats show demo").await["tiers"], json!(tiers));

    let buyer = Buyer::new(region).await;
    let held = buyer.until(&buyer.join(3).await, &["held"]).await;
    assert_eq!([&held["seats"][0]["row"], &held["seats"][0]["seat"]], ["A", "4"]);
    let said = refusal(region, "seats move demo --section Stalls --row A --to house").await;
    assert!(said.contains("Stalls, row A, seat 4"), "{said}");
    check_repeated_import(region, &hall).await;
}

/// A script imports a hall again whose map an earlier release has stored.
async fn check_repeated_import(region: &TestRegion, hall: &str) {
    let first = run_ops(region, &["seats", "import", hall, "--rules", "1", "--yes"]).await;
    let again = run_ops(region, &["seats", "import", hall]).await;
    assert_eq!(again["seat_map"], first["seat_map"]);
    assert!(again["warnings"][0].as_str().unwrap().contains("--rules 2"), "{again}");

    let folder = tempfile::tempdir().unwrap();
    let file = folder.path().join("hall.svg").display().to_string();
    let anew = ["seats", "import", hall, "--rules", "2", "--picture", &file, "--yes"];
    let new = run_ops(region, &anew).await;
    assert_eq!(first["order_of_sale"][0]["seats"], json!(["1", "2", "3"]));
    assert_eq!(new["order_of_sale"][0]["seats"], json!(["3", "2", "1"]));
    assert!(std::fs::read_to_string(file).unwrap().contains("1: Stalls, row A, seat 3 to 1"));
}
