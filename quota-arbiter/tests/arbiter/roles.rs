//! The roles of tokens and members at an arbiter: every route with every role, in the API and in
//! the console.

use serde_json::{Value, json};
use tests::passkeys::MemberBrowser;

use super::{
    arbiter_cluster::{ArbiterCluster, sha256},
    member_browser::{join_team, new_browser},
};

const ROLES: [&str; 4] = ["admin", "programme", "finance", "box_office"];
const CODE: &str = "CREW-31";

/// The pages that need no session, besides the static files.
const OPEN_PAGES: [&str; 5] = ["login", "logout", "session", "invitation", "passkey-options"];

/// A person in the console. One with a token is named after its role.
struct TestOperator {
    /// Empty for a stranger or a removed member.
    roles: Vec<&'static str>,
    token: Option<String>,
    http: reqwest::Client,
    origin: String,
    cookie: String,
}

fn token(role: &str) -> String {
    format!("the-token-for-the-role-{role}")
}

impl TestOperator {
    async fn log_in(cluster: &ArbiterCluster, role: &'static str) -> Self {
        let (http, origin) =
            (cluster.authority.client(None), cluster.arbiters[&1].operator_url(""));
        let request = http.post(format!("{origin}/console/login")).header("origin", &origin);
        let answer = request.form(&[("token", token(role))]).send().await.unwrap();
        let cookie = answer.headers()["set-cookie"].to_str().unwrap().split(';').next().unwrap();
        Self {
            roles: vec![role],
            token: Some(token(role)),
            cookie: cookie.to_owned(),
            http,
            origin,
        }
    }

    fn member(
        MemberBrowser { http, origin, cookie, .. }: MemberBrowser,
        roles: &[&'static str],
    ) -> Self {
        Self { roles: roles.to_vec(), token: None, http, origin, cookie }
    }

    fn has_any(&self, allowed: &[&str]) -> bool {
        self.roles.iter().any(|role| *role == "admin" || allowed.contains(role))
    }

    /// Status and text, or the target of a redirect, for a request without a body.
    async fn call(&self, method: &str, path: &str) -> (u16, String) {
        let request = self.http.request(method.parse().unwrap(), format!("{}{path}", self.origin));
        let request = match path.starts_with("/console") {
            true => request.header("origin", &self.origin).header("cookie", &self.cookie),
            false => request.bearer_auth(self.token.as_ref().unwrap()),
        };
        let answer = request.send().await.unwrap();
        let target = answer.headers().get("location").map(|it| it.to_str().unwrap().to_owned());
        (answer.status().as_u16(), target.unwrap_or(answer.text().await.unwrap()))
    }
}

/// Invalid names and missing bodies keep the allowed requests from changing anything.
async fn every_route_is_refused_unless_the_role_may_use_it(operator: &TestOperator) {
    let roles = &operator.roles;
    for line in include_str!("route_roles.txt").lines().filter(|line| !line.starts_with('#')) {
        let words: Vec<&str> = line.split(' ').collect();
        let (method, path, allowed) = (words[0], words[1].replace("{}", "%21"), &words[2..]);
        if operator.token.is_none() && !path.starts_with("/console") {
            continue;
        }
        let (status, text) = operator.call(method, &path).await;
        let is_open =
            path.contains('.') || OPEN_PAGES.iter().any(|it| path == format!("/console/{it}"));
        let is_right = if line.starts_with("POST /console/login") {
            status == 403 && text.contains("is not known here")
        } else if roles.is_empty() && path == "/console/session" {
            status == 401
        } else if roles.is_empty() && !is_open {
            status == 303 && text == "/console/login"
        } else if allowed == ["all"] || operator.has_any(allowed) {
            let is_unknown = text.contains("no such route") || text.contains("has no page");
            !is_unknown && ![401, 403, 405].contains(&status)
        } else {
            let needed = [allowed, &["admin"]].concat().join(" or ");
            status == 403 && text.contains(&format!("needs the role {needed},"))
        };
        assert!(is_right, "{roles:?} at {}: {line}: {status} {text}", operator.origin);
    }
}

/// A member with each role, one with two roles, a removed admin, and nobody at either port.
async fn members_and_strangers(cluster: &ArbiterCluster) -> Vec<TestOperator> {
    let mut people = Vec::new();
    for roles in ROLES.chunks(1).chain([&ROLES[2..], &ROLES[1..3]]) {
        let name = format!("member-{}", people.len());
        let member = TestOperator::member(join_team(cluster, &name, roles).await, roles);
        pages_offer_only_what_the_role_may_use(&member).await;
        people.push(member);
    }
    let removed = join_team(cluster, "removed", &["admin"]).await;
    let removal = cluster.send_to_leader(reqwest::Method::DELETE, "/v1/team/removed", None);
    assert_eq!(removal.await.0, 200);
    let origin = cluster.arbiters[&1].operator_url("");
    let at_operators_port = MemberBrowser { origin, ..new_browser(cluster) };
    let strangers = [removed, new_browser(cluster), at_operators_port];
    people.extend(strangers.map(|browser| TestOperator::member(browser, &[])));
    people
}

async fn pages_offer_only_what_the_role_may_use(operator: &TestOperator) {
    for (page, offer, allowed) in [
        ("/console", "/console/order", &["finance", "box_office"][..]),
        ("/console/concerts", "/console/team", &[]),
        ("/console/concerts", "/console/new-concert", &["programme"]),
        ("/console/concerts/demo/overview", "/console/concerts/demo/pause", &["programme"]),
        ("/console/concerts/demo", "/console/concerts/demo/pause", &["programme"]),
        ("/console/concerts/demo", "/console/concerts/demo/notice", &["programme"]),
        ("/console/concerts/demo", "/console/concerts/demo/close", &["programme"]),
        ("/console/concerts/demo/overview", "/console/concerts/demo/edit", &["programme"]),
        ("/console/concerts/demo/overview", "/console/concerts/demo/copy", &["programme"]),
        ("/console/concerts/demo/overview", "/console/concerts/demo/codes", &["programme"]),
        ("/console/concerts/demo/overview", "/console/concerts/demo/export", &["finance"]),
        ("/console/concerts/demo", "/console/concerts/demo/cancel", &[]),
        ("/console/regions/east", "/console/regions/east/drain", &[]),
        ("/console/regions/east", "region write-off east", &[]),
    ] {
        let (roles, (status, html)) = (&operator.roles, operator.call("GET", page).await);
        let may = operator.has_any(allowed);
        assert_eq!((status, html.contains(offer)), (200, may), "{roles:?}: {offer} on {page}");
    }
}

async fn only_those_who_edit_concerts_read_codes(operator: &TestOperator) {
    let role = operator.roles[0];
    for path in ["/v1/concerts", "/v1/concerts/demo"] {
        let (status, text) = operator.call("GET", path).await;
        let reads_codes = ["admin", "programme"].contains(&role);
        assert_eq!((status, text.contains(CODE)), (200, reads_codes), "{role}: {path}");
    }
    let pages = ["", "/readiness", "/report"].map(|page| format!("/console/concerts/demo{page}"));
    let others = ["/v1/operator-actions", "/v1/overview", "/metrics"].map(str::to_owned);
    for path in pages.iter().chain(&others) {
        assert!(!operator.call("GET", path).await.1.contains(CODE), "{role}: {path}");
    }
}

/// The secret contains the code, so that one search finds both.
fn definition() -> Value {
    let tier = |name: &str, is_hidden: bool| {
        json!({"tier": name, "price": {"amount": 0, "currency": "EUR"}, "total": 50,
            "hidden": is_hidden})
    };
    json!({"title": "T", "sale_opens_at": "2020-01-01T00:00:00Z",
        "tiers": [tier("A", false), tier("guests", true)],
        "codes": [{"code": CODE, "tiers": ["guests"]}],
        "personal_codes": [
            {"name": "crew", "secret": CODE.repeat(5), "count": 9, "tiers": ["guests"]}]})
}

#[tokio::test(flavor = "multi_thread")]
async fn tokens_and_members_may_use_the_routes_of_their_roles() {
    let mut cluster = ArbiterCluster::prepare(1, "");
    let arbiter = cluster.arbiters.get_mut(&1).unwrap();
    let (file, mut config) = (arbiter.config(), std::fs::read_to_string(arbiter.config()).unwrap());
    for role in ROLES {
        let sha256 = sha256(&token(role));
        config += &format!("[[operators.tokens]]\nname = '{role}'\ntoken_sha256 = '{sha256}'\n");
        config.extend((role != "admin").then(|| format!("role = '{role}'\n")));
    }
    std::fs::write(&file, &config).unwrap();
    arbiter.start_with(&[]);
    tests::wait_until("the leader takes a definition with codes", async || {
        let definition = definition();
        let put =
            cluster.send_to_leader(reqwest::Method::PUT, "/v1/concerts/demo", Some(&definition));
        put.await.0 == 200
    })
    .await;

    let mut operators = members_and_strangers(&cluster).await;
    for role in ROLES {
        let operator = TestOperator::log_in(&cluster, role).await;
        pages_offer_only_what_the_role_may_use(&operator).await;
        only_those_who_edit_concerts_read_codes(&operator).await;
        operators.push(operator);
    }
    futures::future::join_all(
        operators.iter().map(every_route_is_refused_unless_the_role_may_use_it),
    )
    .await;
    assert!(!cluster.arbiters[&1].log().contains(CODE));

    // Another role takes effect with a restart, which no session outlasts.
    let before = TestOperator::log_in(&cluster, "programme").await;
    assert_eq!(before.call("POST", "/console/concerts/demo/pause").await.0, 200);
    std::fs::write(&file, config.replace("role = 'programme'", "role = 'finance'")).unwrap();
    let arbiter = cluster.arbiters.get_mut(&1).unwrap();
    arbiter.kill();
    arbiter.start_with(&[]);
    cluster.wait_for_leader().await;
    assert_eq!(before.call("POST", "/console/concerts/demo/resume").await.0, 303);
    assert_eq!(before.call("POST", "/v1/concerts/demo/resume").await.0, 403);
    let after = TestOperator::log_in(&cluster, "programme").await;
    assert_eq!(after.call("POST", "/console/concerts/demo/resume").await.0, 403);
    assert_eq!(cluster.get("/v1/concerts/demo").await["paused"], true);
}
