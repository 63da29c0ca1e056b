//! The operators' console of real arbiters, as a browser uses it.

use std::collections::BTreeMap;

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
    assert_eq!(api.headers()["cache-control"], "private, no-store");
    let (name, token) = OPERATORS[0];
    let wrong = browser.send(&own_origin, "/console/login", &[("token", "wrong")]).await;
    assert_eq!(wrong.status(), 403);
    let foreign = browser.send("https://evil.example", "/console/login", &[("token", token)]).await;
    assert_eq!(foreign.status(), 403);
    let accepted = browser.send(&own_origin, "/console/login", &[("token", token)]).await;
    assert_eq!((accepted.status().as_u16(), location(&accepted)), (303, "/console/concerts"));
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
    browser.check_unknown_addresses().await;
    let region = browser.open("/console/regions/east").await.text().await.unwrap();
    assert!(region.contains("cargo ops region drain east"), "{region}");

    assert_eq!(browser.send(&own_origin, "/console/concerts/demo/pause", &[]).await.status(), 200);
    assert_eq!(cluster.get("/v1/concerts").await["concerts"][0]["paused"], true);
    let concerts = browser.open("/console/concerts").await.text().await.unwrap();
    assert!(concerts.contains(">Paused<"), "{concerts}");

    assert!(browser.page("/console/concerts/demo/delete").await.contains("new backup"));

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

/// The fields of a page as a browser sends them, with some of them changed.
fn filled(html: &str, changes: &[(&str, &str)]) -> BTreeMap<String, String> {
    let mut fields = BTreeMap::new();
    for tag in html.split("<input").skip(1).map(|rest| rest.split_once('>').unwrap().0) {
        let attribute = |name: &str| {
            let value = tag.split_once(&format!("{name}=\""))?.1.split_once('"')?.0;
            Some(value.replace("&#34;", "\""))
        };
        if let Some(value) = attribute("value").or(tag.contains("checked").then(|| "on".into())) {
            fields.insert(attribute("name").unwrap(), value);
        }
    }
    fields.extend(changes.iter().map(|(name, text)| (name.to_string(), text.to_string())));
    fields
}

impl ConsoleBrowser<'_> {
    async fn check_unknown_addresses(&self) {
        for (method, path, status) in [
            (Method::GET, "/console/nothing", 404),
            (Method::GET, "/console/concerts/demo/nothing", 404),
            (Method::GET, "/console/concerts/demo/orders/a/b/c", 404),
            (Method::POST, "/console/concerts", 405),
        ] {
            let request = self.http.request(method, self.arbiter.operator_url(path));
            let request = request.header("cookie", &self.cookie).header("accept", "text/html");
            let answer = request.send().await.unwrap();
            assert_eq!(answer.status(), status, "{path}");
            assert!(answer.text().await.unwrap().contains("/console/logout"), "{path}");
        }
        assert_eq!(location(&self.open("/console/").await), "/console");
    }

    async fn page(&self, path: &str) -> String {
        self.open(path).await.text().await.unwrap()
    }

    /// Sends the form on a page. Returns the status and the next page.
    async fn save(&self, path: &str, html: &str, changes: &[(&str, &str)]) -> (u16, String) {
        let fields = filled(html, changes);
        let fields: Vec<_> = fields.iter().map(|(name, text)| (&**name, &**text)).collect();
        let answer = self.send(&self.arbiter.operator_url(""), path, &fields).await;
        (answer.status().as_u16(), answer.text().await.unwrap())
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn the_form_replaces_no_concert_and_no_change_of_another_editor() {
    let cluster = ArbiterCluster::start(1, "").await;
    let arbiter = &cluster.arbiters[&cluster.wait_for_leader().await];
    let http = cluster.authority.client(None);
    let mut browser = ConsoleBrowser { http, arbiter, cookie: String::new() };
    let (new, edit) = ("/console/new-concert", "/console/concerts/demo/edit");
    assert_eq!(location(&browser.open(new).await), "/console/login");
    let (operator, token) = OPERATORS[0];
    let login =
        browser.send(&arbiter.operator_url(""), "/console/login", &[("token", token)]).await;
    let cookie = login.headers()["set-cookie"].to_str().unwrap();
    browser.cookie = cookie.split(';').next().unwrap().to_owned();
    assert_eq!(browser.send("https://other.example", new, &[]).await.status(), 403);
    assert_eq!(browser.save(new, "", &[("base", "{")]).await.0, 400);

    let texts = [
        ("title", "Demo"),
        ("do", "publish"),
        ("time_zone", "Asia/Seoul"),
        ("sale_opens_at", "2047-01-12T10:00"),
        ("currency", "KRW"),
        ("tier-0-title", "Hall"),
        ("tier-0-price", "50,000"),
        ("tier-0-total", "100"),
        ("starts_at", "2047-03-20T20:00"),
        ("picture", &"0".repeat(64)),
        ("venue", "Hall"),
    ];
    let empty = browser.page(new).await;
    let (status, asked) = browser.save(new, &empty, &texts[..texts.len() - 1]).await;
    assert!(status == 200 && asked.contains("It has no venue."), "{asked}");
    let as_draft = [("do", "draft"), ("concert", "later")];
    assert_eq!(browser.save(new, &asked, &as_draft).await.0, 303);
    assert_eq!(cluster.get("/v1/concerts/later").await["definition"]["draft"], true);

    let (one, other) =
        tokio::join!(browser.save(new, &empty, &texts), browser.save(new, &empty, &texts));
    assert_eq!((one.0, other.0), (303, 303), "a double click: {}{}", one.1, other.1);
    let (status, taken) =
        browser.save(new, &empty, &[&texts[..], &[("venue", "X")]].concat()).await;
    assert!(status == 400 && taken.contains("There is a concert demo already."), "{taken}");
    let found = browser.page("/console/concerts?name=DEM").await;
    assert!(found.contains("/console/concerts/demo/overview"), "{found}");

    assert!(empty.contains(&format!("action=\"{new}\"")), "{empty}");
    let named_new = [&texts[..], &[("concert", "new")]].concat();
    assert_eq!(browser.save(new, &empty, &named_new).await.0, 303);
    assert!(browser.page("/console/concerts/new").await.contains("/console/concerts/new/pause"));

    let (read, created) = (browser.page(edit).await, cluster.get("/v1/concerts/demo").await);
    assert_eq!(browser.save(edit, &read, &[]).await.0, 303);
    assert_eq!(cluster.get("/v1/concerts/demo").await, created);
    let venue = [("venue", "Dome")];
    let (one, other) =
        tokio::join!(browser.save(edit, &read, &venue), browser.save(edit, &read, &venue));
    assert_eq!((one.0, other.0), (303, 303), "a double click: {}{}", one.1, other.1);

    let (status, joined) = browser.save(edit, &read, &[("tier-0-total", "120")]).await;
    assert!(status == 409 && joined.contains("Somebody else has changed"), "{joined}");
    let saved = async || {
        let definition = &cluster.get("/v1/concerts/demo").await["definition"];
        json!([definition["venue"], definition["tiers"][0]["total"]])
    };
    assert_eq!(saved().await, json!(["Dome", 100]));
    assert_eq!(browser.save(edit, &joined, &[]).await.0, 303);
    assert_eq!(saved().await, json!(["Dome", 120]));

    let (status, refused) =
        browser.save(edit, &browser.page(edit).await, &[("currency", "JPY")]).await;
    assert!(status == 400 && refused.contains("Currency: Must stay KRW."), "{refused}");
    let log = cluster.get("/v1/log?after=0").await;
    let entries = log["entries"].as_array().unwrap();
    assert_eq!(entries.iter().rfind(|entry| entry["who"].is_string()).unwrap()["who"], operator);

    let long = "x".repeat(5_000);
    let (status, kept) =
        browser.save("/console/concerts/demo/notice", "", &[("notice", &long)]).await;
    assert!(status == 400 && kept.contains(&format!("name=\"notice\" value=\"{long}\"")), "{kept}");
}
