//! Real arbiters accept a channel's token for its own counters and for nothing else.

use reqwest::Method;
use serde_json::{Value, json};

use super::arbiter_cluster::{ArbiterCluster, sha256};

const TOKEN: &str = "the-token-of-the-shop";
const OWN: &str = "/v1/quota/demo/A/channels/shop";

/// The sources of all routes, so that a new one is tested too.
const ROUTERS: [&str; 2] =
    [include_str!("../../src/http/router.rs"), include_str!("../../console/src/routes.rs")];

/// The status and the text of the answer to a client with only a token. It follows redirects to
/// the leader, and begins at another arbiter.
async fn send(
    cluster: &ArbiterCluster,
    token: &str,
    method: Method,
    path: &str,
    body: &Value,
) -> String {
    let leader = cluster.wait_for_leader().await;
    let mut url = cluster.arbiters[&(leader % 3 + 1)].operator_url(path);
    let client = cluster.authority.client(None);
    loop {
        let request = client.request(method.clone(), &url).bearer_auth(token).json(body);
        let answer = request.send().await.unwrap();
        let status = answer.status().as_u16();
        if status != 307 {
            return format!("{status} {}", answer.text().await.unwrap());
        }
        url = answer.headers()["location"].to_str().unwrap().to_owned();
    }
}

async fn order(cluster: &ArbiterCluster, method: Method, path: &str, body: Value) {
    let (status, answer) = cluster.send_to_leader(method, path, Some(&body)).await;
    assert_eq!(status, 200, "{path}: {answer}");
}

async fn expect(cluster: &ArbiterCluster, path: &str, body: Value, status: &str, words: &str) {
    let answer = send(cluster, TOKEN, Method::PUT, path, &body).await;
    assert!(answer.starts_with(status) && answer.contains(words), "{path} {body}: {answer}");
}

/// Every other route answers as it does to a wrong token.
async fn assert_token_opens_no_other_route(cluster: &ArbiterCluster) {
    let texts = ROUTERS.iter().flat_map(|source| source.split('"'));
    let paths: std::collections::BTreeSet<_> =
        texts.filter(|text| text.starts_with('/') && !text.contains(' ')).collect();
    assert!(paths.len() > 50, "{paths:?}");

    let leader = &cluster.arbiters[&cluster.wait_for_leader().await];
    let client = cluster.authority.client(None);
    for path in paths.into_iter().filter(|path| !path.ends_with("/channels/{channel}")) {
        let path = path.replace("{concert}", "demo").replace("{tier}", "A");
        let path = path.replace("{channel}", "shop").replace(['{', '}'], "");
        for method in [Method::GET, Method::PUT, Method::POST, Method::DELETE] {
            let status = async |token: &str| {
                let request = client.request(method.clone(), leader.operator_url(&path));
                let form = ("content-type", "application/x-www-form-urlencoded");
                let request =
                    request.header(form.0, form.1).header("origin", leader.operator_url(""));
                let request = request.bearer_auth(token).body(format!("token={token}"));
                request.send().await.unwrap().status()
            };
            let with_token = status(TOKEN).await;
            assert_eq!(with_token, status("wrong").await, "{method} {path}");
            assert!(with_token == 401 || !path.starts_with("/v1/"), "{method} {path}");
        }
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_channel_changes_only_its_own_counters_and_only_while_the_sale_allows_it() {
    let entry = |name: &str, token: &str| {
        format!("{{ name = \"{name}\", token_sha256 = \"{}\" }}", sha256(token))
    };
    let tokens = format!("channels.tokens = [{}, {}]", entry("shop", TOKEN), entry("agency", "b"));
    let cluster = &ArbiterCluster::start_steady(&tokens).await;
    cluster.put_concert("demo", 100).await;
    let other = "/v1/quota/demo/A/channels/agency";

    expect(cluster, OWN, json!({"given": 1}), "404", "an operator must set one").await;
    for path in [OWN, other] {
        order(cluster, Method::PUT, path, json!({"limit": 200})).await;
    }
    for (path, body, status, words) in [
        (OWN, json!({"given": 30}), "200", r#""given":30,"returned":0"#),
        (OWN, json!({"given": 30, "returned": 10}), "200", r#""given":30,"returned":10"#),
        (OWN, json!({"given": 20, "returned": 0}), "200", r#""given":30,"returned":10"#),
        (OWN, json!({"given": 111}), "409", "only 80 can be spared"),
        (OWN, json!({"given": 211}), "409", "its limit is 200"),
        (OWN, json!({"given": -1}), "400", "given"),
        (OWN, json!({"given": 1_000_000_000_001_u64}), "400", "given"),
        (OWN, json!({"limit": 999}), "403", "only operators"),
        (other, json!({"given": 1}), "403", "the channel itself"),
        ("/v1/quota/none/A/channels/shop", json!({"given": 1}), "404", "has no limit"),
    ] {
        expect(cluster, path, body, status, words).await;
    }
    for (token, path, status) in [(TOKEN, OWN, "200"), (TOKEN, other, "403"), ("wrong", OWN, "401")]
    {
        let answer = send(cluster, token, Method::GET, path, &json!({})).await;
        assert!(answer.starts_with(status), "{path}: {answer}");
    }
    assert_token_opens_no_other_route(cluster).await;

    // The entry of this draw is open.
    let mut definition = cluster.get("/v1/concerts/demo").await["definition"].take();
    assert_eq!(definition["tiers"][0]["total"], 80);
    definition["concert"] = json!("drawn");
    definition["sale_opens_at"] = json!("2999-01-01T00:00:00Z");
    definition["draw"] = json!({"entry_opens_at": "2020-01-01T00:00:00Z"});
    order(cluster, Method::PUT, "/v1/concerts/drawn", definition).await;
    let drawn = "/v1/quota/drawn/A/channels/shop";
    order(cluster, Method::PUT, drawn, json!({"limit": 5})).await;
    expect(cluster, drawn, json!({"given": 1}), "409", "has a draw").await;
    expect(cluster, drawn, json!({"given": 1, "returned": 1}), "409", "has a draw").await;

    order(cluster, Method::POST, "/v1/concerts/demo/close", json!({})).await;
    expect(cluster, OWN, json!({"given": 31}), "409", "no longer on sale").await;
    expect(cluster, OWN, json!({"given": 31, "returned": 15}), "409", "no longer on sale").await;
    let returned = json!({"given": 30, "returned": 15});
    expect(cluster, OWN, returned, "200", r#""given":30,"returned":15"#).await;

    for arbiter in cluster.arbiters.values() {
        let text = std::fs::read_to_string(arbiter.config()).unwrap();
        std::fs::write(arbiter.config(), text.replace(&sha256(TOKEN), &sha256("new"))).unwrap();
    }
    tests::wait_until("the former token is refused without a restart", async || {
        send(cluster, TOKEN, Method::GET, OWN, &json!({})).await.starts_with("401")
    })
    .await;
}
