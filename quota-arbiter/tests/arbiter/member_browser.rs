//! Members of the team at the console of an [`ArbiterCluster`].

use reqwest::Method;
use serde_json::{Value, json};
use tests::passkeys::MemberBrowser;

use super::arbiter_cluster::ArbiterCluster;

/// Invites a member as the command does. Returns the link.
pub(super) async fn invite(cluster: &ArbiterCluster, name: &str, roles: &[&str]) -> String {
    let (path, body) = (format!("/v1/team/{name}/invitation"), json!({"roles": roles}));
    let mut reply = Value::Null;
    tests::wait_until("the leader makes a link", async || {
        reply = cluster.send_to_leader(Method::POST, &path, Some(&body)).await.1;
        reply["link"].is_string()
    })
    .await;
    reply["link"].as_str().unwrap().to_owned()
}

/// At the first arbiter, without a session.
pub(super) fn new_browser(cluster: &ArbiterCluster) -> MemberBrowser {
    MemberBrowser::at(cluster.authority.client(None), &cluster.console_url(1))
}

pub(super) async fn join_team(
    cluster: &ArbiterCluster,
    name: &str,
    roles: &[&str],
) -> MemberBrowser {
    let mut browser = new_browser(cluster);
    assert_eq!(browser.accept(&invite(cluster, name, roles).await).await.0, 204);
    browser
}
