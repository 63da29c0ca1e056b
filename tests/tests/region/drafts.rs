//! Drafts, announcements, unlisted concerts and the deletion in a standalone region.

use harness::TestRegion;
use region_api::Timestamp;
use serde_json::{Value, json};
use tests::buyer::Buyer;
use tests::raw_http::{self, RawAnswer, assert_refused};
use tests::wait_until;
use uuid::Uuid;

use super::fixtures::*;

async fn get(test_region: &TestRegion, path: &str) -> RawAnswer {
    raw_http::ask(test_region.public(), "GET", path, &[], b"").await
}

fn in_days(days: u64) -> Timestamp {
    Timestamp::from_ms(now_ms() + days * 86_400_000)
}

async fn only_the_preview_shows(test_region: &TestRegion, buyer: &Buyer, concert: &str) {
    let paths = [
        "/concerts/{}",
        "/concerts/{}?preview=",
        "/concerts/{}?preview=00000000000000000000000000000000",
        "/concerts/{}/calendar.ics",
        "/concerts/{}/embed",
        "/draws/{}",
        "/v1/concerts/{}",
        "/v1/concerts/{}/seats?preview=00000000000000000000000000000000",
        "/v1/draws/{}",
        "/v1/queues/east/{}",
    ];
    for path in paths.map(|path| path.replace("{}", concert)) {
        let answer = get(test_region, &path).await;
        assert_eq!((answer.status, answer.text().contains("Surprise")), (404, false), "{path}");
    }
    let joined = buyer.ask_for(concert, "A", Uuid::new_v4(), 1).await;
    assert_refused(&joined, 404, "not_found", concert);
    let (path, code) = (format!("/v1/concerts/{concert}/code"), json!({"code": "FANS-31"}));
    assert_refused(&buyer.call("POST", &path, &code).await, 404, "not_found", concert);

    let link = run_ops(test_region, &["concert", "preview", concert]).await;
    let (_, rest) = link["url"].as_str().unwrap().split_once("/concerts/").unwrap();
    let preview = get(test_region, &format!("/concerts/{rest}")).await;
    let html = preview.text();
    assert!(html.contains("Surprise") && html.contains("This is a preview"), "{html}");
    assert!(!preview.header("cache-control").unwrap().contains("public"));
}

async fn assert_fails(test_region: &TestRegion, line: &str, reason: &str) {
    let output = try_ops(test_region, &Vec::from_iter(line.split(' '))).await;
    let said = String::from_utf8_lossy(&[output.stdout, output.stderr].concat()).into_owned();
    assert!(!output.status.success() && said.contains(reason), "{line}: {said}");
}

async fn names_for_operators(test_region: &TestRegion) -> Value {
    let list = run_ops(test_region, &["concert", "list"]).await;
    list["concerts"].as_array().unwrap().iter().map(|it| it["concert"].clone()).collect()
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_concert_is_hidden_until_it_is_announced_and_can_be_deleted_until_it_has_buyers() {
    let mut test_region = region(10).await;
    let past = "2020-01-01T00:00:00Z";
    let later = json!({"announce_at": in_days(1), "sale_opens_at": in_days(3),
        "draw": {"entry_opens_at": in_days(2)}});
    let (node, token) = (test_region.nodes[0].admin, test_region.admin().unwrap().token);
    for (concert, mut more) in [
        ("draft", json!({"draft": true, "sale_opens_at": past})),
        ("later", later),
        ("quiet", json!({"unlisted": true, "sale_opens_at": past})),
    ] {
        (more["title"], more["starts_at"]) = (json!("Surprise"), json!(in_days(9)));
        let (path, body) = (format!("/v1/concerts/{concert}"), definition(10, more));
        let saved = raw_http::call(node, &token, "PUT", &path, &body).await;
        assert_eq!(saved.status, 200, "{}", saved.text());
    }

    let buyer = Buyer::new(&test_region).await;
    for concert in ["draft", "later"] {
        only_the_preview_shows(&test_region, &buyer, concert).await;
    }
    for path in ["/", "/?search=surpr", "/door", "/v1/concerts", "/v1/concerts?state=announced"] {
        let list = get(&test_region, path).await;
        assert_eq!((list.status, list.text().contains("Surprise")), (200, false), "{path}");
    }
    assert_eq!(names_for_operators(&test_region).await, json!(["demo", "draft", "later", "quiet"]));
    assert_eq!(buyer.ask_for("quiet", "A", Uuid::new_v4(), 1).await.status, 202);
    assert_fails(&test_region, "ticket issue draft --tier A --reason press", "is a draft").await;

    assert_eq!(run_ops(&test_region, &["concert", "publish", "draft"]).await["state"], "open");
    wait_until("the list has the published concert", async || {
        get(&test_region, "/v1/concerts").await.text().contains("Surprise")
    })
    .await;

    buyer.hold(1).await;
    assert_fails(&test_region, "concert delete demo --yes", "tickets on hold").await;
    assert_fails(&test_region, "concert change demo --draft", "a draft").await;
    assert_eq!(get(&test_region, "/v1/concerts/demo").await.json()["state"], "open");
    run_ops(&test_region, &["concert", "delete", "later", "--yes"]).await;
    wait_until("the list lacks the deleted concert", async || {
        names_for_operators(&test_region).await == json!(["demo", "draft", "quiet"])
    })
    .await;
    assert_fails(&test_region, "concert create later --tier A=1@1.00EUR", "name stays taken").await;
    assert_healthy(&mut test_region).await;
}
