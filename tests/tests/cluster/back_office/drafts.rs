//! A draft is previewed and published, and only a concert without orders is deleted.

use super::office::Office;
use crate::archive_support::OpsProgram;
use crate::support::{run_ops, run_ops_json, wait_until_stocked};
use serde_json::json;

/// Status and text of a public route in each region.
async fn ask_shops(office: &Office, path: &str) -> Vec<(u16, String)> {
    let mut answers = Vec::new();
    for region in office.cluster.cluster_file().regions {
        let request = office.cluster.http().get(format!("{}{path}", region.public));
        let answer = request.send().await.unwrap();
        answers.push((answer.status().as_u16(), answer.text().await.unwrap()));
    }
    answers
}

/// Without a continuous backup, the command itself saves the arbiters' new state.
async fn delete_with_daily_backups(office: &Office, concert: &str) {
    let cluster = office.cluster.cluster_file();
    let ops = OpsProgram::of(&cluster);
    let regions = Vec::from_iter(cluster.regions.iter().map(|it| it.region.as_str()));
    let plan = json!({"folder": ops.path("daily"), "keep_days": 1, "skip_regions": regions});
    std::fs::write(ops.path("backup.json"), plan.to_string()).unwrap();
    ops.run_script("mkdir -p secrets && age-keygen > secrets/backup.key").await;

    ops.json(&format!("concert delete {concert} --yes")).await;
    ops.run_script("age -d -i secrets/backup.key daily/*/arbiters.age > arbiters").await;
}

pub(super) async fn run(office: &mut Office) {
    let (cluster, console) = (&office.cluster, office.log_in("programme").await);
    let file = tempfile::NamedTempFile::new().unwrap();
    let rows = "concert,title,sale_opens_at,tier,total,price\n\
                hush,Surprise,2020-01-01 9:00Z,A,30,20.00EUR";
    std::fs::write(&file, rows).unwrap();
    let first =
        ["concert", "create", "hush", "--tier=B=9@5.00USD", "--tier=A=9@5.00USD", "--draft"];
    run_ops_json(cluster, &first).await;
    run_ops_json(cluster, &["concert", "import", file.path().to_str().unwrap(), "--yes"]).await;
    // Changes nothing more, and waits for the regions.
    let replaced = run_ops_json(cluster, &["concert", "change", "hush", "--draft"]).await;
    assert_eq!((&replaced["tiers"][0]["tier"], &replaced["tiers"][1]), (&json!("A"), &json!(null)));
    let link = console.get("/console/concerts/hush/shop").await.location;
    let preview = &link[link.find("/concerts/hush?preview=").unwrap()..];
    for (path, expected) in [
        ("/concerts/hush", (404, false)),
        ("/v1/concerts/hush", (404, false)),
        ("/v1/concerts", (200, false)),
        (preview, (200, true)),
    ] {
        for (status, text) in ask_shops(office, path).await {
            assert_eq!((status, text.contains("Surprise")), expected, "{path}");
        }
    }
    let of_finance = office.log_in("finance").await.get("/console/concerts/hush/shop").await;
    of_finance.assert_shows(403, "needs the role programme");

    console.get("/console/concerts/hush/overview").await.assert_shows(200, "This is a draft");
    console.get("/console/concerts/hush/publish").await.assert_shows(200, "It has no venue.");
    let published = console.post("/console/concerts/hush/publish", &[]).await.location;
    console.get(&published).await.assert_shows(200, "/concerts/hush\" readonly");
    // Changes nothing more, and waits for the regions.
    run_ops_json(cluster, &["concert", "publish", "hush"]).await;
    wait_until_stocked(cluster, "hush").await;
    console.get("/console/concerts/hush/share").await.assert_shows(200, "/concerts/hush/embed");
    assert!(!run_ops(cluster, &["concert", "change", "hush", "--draft"]).await.status.success());

    office.buy(1, "hush", "A", 1, "dora@drafts.example").await;
    console.post("/console/concerts/hush/delete", &[]).await.assert_shows(409, "it has orders");
    let list = run_ops_json(cluster, &["concert", "list", "hush"]).await;
    assert_eq!(list["concerts"][0]["state"], "open");

    let create = ["concert", "create", "mistake", "--tier=A=30@20.00EUR"];
    run_ops_json(cluster, &create).await;
    console.get("/console/concerts/mistake/delete").await.assert_shows(200, "cannot be undone");
    delete_with_daily_backups(office, "mistake").await;
    tests::wait_until("no shop has the deleted concert", async || {
        ask_shops(office, "/v1/concerts/mistake").await.iter().all(|(status, _)| *status == 404)
    })
    .await;
    assert_eq!(run_ops_json(cluster, &["concert", "list", "mistake"]).await["concerts"], json!([]));
    assert!(!run_ops(cluster, &create).await.status.success(), "the name stays taken");
}
