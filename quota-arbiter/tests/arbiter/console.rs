//! The operators' console of real arbiters, as a browser uses it.

use reqwest::{Method, Response};
use serde_json::json;

use super::arbiter_cluster::{ArbiterCluster, ArbiterProcess, OPERATORS, RegionClient};

/// A browser without scripts at the console of one arbiter.
struct ConsoleBrowser<'a> {
    http: reqwest::Client,
    arbiter: &'a ArbiterProcess,
    cookie: String,
}

impl ConsoleBrowser<'_> {
    async fn open(&self, path: &str) -> Response {
        let request = self.http.get(self.arbiter.operator_url(path));
        request.header("cookie", &self.cookie).send().await.unwrap()
    }

    /// Sends a form from a page of `origin`.
    async fn send(&self, origin: &str, path: &str, fields: &[(&str, &str)]) -> Response {
        let request = self.http.post(self.arbiter.operator_url(path)).header("origin", origin);
        request.header("cookie", &self.cookie).form(fields).send().await.unwrap()
    }
}

fn location(response: &Response) -> &str {
    response.headers()["location"].to_str().unwrap()
}

#[tokio::test(flavor = "multi_thread")]
async fn operators_log_in_to_see_the_regions_and_to_drain_one() {
    let cluster = ArbiterCluster::start_steady("").await;
    let leader = cluster.wait_for_leader().await;
    let definition = json!({"title": "The Night Ferries", "sale_opens_at": "2020-01-01T00:00:00Z",
        "tiers": [{"tier": "A", "price": {"amount": 100, "currency": "EUR"}, "total": 5000}]});
    let put = cluster.send_to_leader(Method::PUT, "/v1/concerts/demo", Some(&definition));
    assert_eq!(put.await.0, 200);
    let mut east = RegionClient::new(&cluster, "east");
    east.register(&cluster).await;
    let mut report = east.sync_body(json!([]));
    report["waiting_buyers"] = json!(41_200);
    assert_eq!(east.post(&cluster, "sync", &report).await.0, 200);

    let http = cluster.authority.client(None);
    let follower = cluster.arbiters.values().find(|arbiter| arbiter.id != leader).unwrap();
    let referred = http.get(follower.operator_url("/console")).send().await.unwrap();
    assert_eq!(referred.status(), 307);
    assert_eq!(location(&referred), cluster.arbiters[&leader].operator_url("/console"));

    let arbiter = &cluster.arbiters[&leader];
    let own_origin = arbiter.operator_url("");
    let mut browser = ConsoleBrowser { http, arbiter, cookie: String::new() };
    let refused = browser.open("/console").await;
    assert_eq!((refused.status().as_u16(), location(&refused)), (303, "/console/login"));
    let api = browser.open("/v1/concerts").await;
    assert_eq!(api.headers()["x-content-type-options"], "nosniff");
    let (name, token) = OPERATORS[0];
    let wrong = browser.send(&own_origin, "/console/login", &[("token", "wrong")]).await;
    assert_eq!(wrong.status(), 403);
    let foreign = browser.send("https://evil.example", "/console/login", &[("token", token)]).await;
    assert_eq!(foreign.status(), 403);
    let accepted = browser.send(&own_origin, "/console/login", &[("token", token)]).await;
    assert_eq!((accepted.status().as_u16(), location(&accepted)), (303, "/console"));
    let cookie = accepted.headers()["set-cookie"].to_str().unwrap();
    for attribute in ["Secure", "HttpOnly", "SameSite=Strict"] {
        assert!(cookie.contains(attribute), "{cookie}");
    }
    browser.cookie = cookie.split(';').next().unwrap().to_owned();

    let console = browser.open("/console").await;
    assert_eq!(console.status(), 200);
    let policy = console.headers()["content-security-policy"].to_str().unwrap();
    assert!(policy.starts_with("default-src 'none'"), "{policy}");
    let page = console.text().await.unwrap();
    for part in ["The Night Ferries", "5,000 tickets on sale", "41,200", "/console/regions/east"] {
        assert!(page.contains(part), "{part}\n{page}");
    }
    assert_eq!(browser.open("/console/console.css").await.status(), 200);
    let region = browser.open("/console/regions/east").await.text().await.unwrap();
    assert!(region.contains("cargo ops region drain east"), "{region}");

    assert_eq!(browser.send(&own_origin, "/console/concerts/demo/pause", &[]).await.status(), 200);
    assert_eq!(cluster.get("/v1/concerts").await["concerts"][0]["paused"], true);
    let concerts = browser.open("/console/concerts").await.text().await.unwrap();
    assert!(concerts.contains("cargo ops concert resume demo"), "{concerts}");

    let needs = json!({"nodes": 2, "node_processors": 4, "redis_shards": 1, "databases": 1});
    let plan = json!({"concert": "demo", "buyers": 9000, "regions": {"east": needs, "far": needs}});
    let sent = browser.http.post(arbiter.operator_url("/v1/plans")).bearer_auth(token).json(&plan);
    assert_eq!(sent.send().await.unwrap().status(), 200);
    assert_eq!(cluster.get("/v1/plans/demo").await["unknown_regions"], json!(["east"]));
    let list = browser.open("/console/concerts/demo/readiness").await.text().await.unwrap();
    assert!(list.contains("For 9,000 buyers, far is not an active region"), "{list}");

    let drain = "/console/regions/east/drain";
    assert_eq!(browser.send("https://evil.example", drain, &[]).await.status(), 403);
    assert_eq!(cluster.get("/v1/regions").await["regions"][0]["state"], "active");
    assert_eq!(browser.send(&own_origin, drain, &[]).await.status(), 200);
    assert_eq!(cluster.get("/v1/regions").await["regions"][0]["state"], "draining");
    let log = cluster.get("/v1/log?after=0").await;
    let entries = log["entries"].as_array().unwrap();
    assert_eq!(entries.iter().rfind(|entry| entry["who"].is_string()).unwrap()["who"], name);

    assert_eq!(browser.send(&own_origin, "/console/logout", &[]).await.status(), 303);
    assert_eq!(browser.open("/console").await.status(), 303, "the session has ended");
}
