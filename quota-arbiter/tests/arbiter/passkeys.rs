//! Invitations, logins with passkeys and the page of the team, at a real arbiter.

use tests::passkeys::{FormFields, MemberBrowser, SoftwarePasskey};
use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};

use super::{
    arbiter_cluster::{ArbiterCluster, TOKEN, sha256},
    member_browser::{invite, join_team, new_browser},
};

const NO_FIELDS: FormFields = Vec::new();

#[track_caller]
fn assert_answer((status, text): (u16, String), expected: u16, part: &str) {
    assert!(status == expected && text.contains(part), "{status} {text}");
}

/// The entries that a person has caused.
async fn commands(cluster: &ArbiterCluster) -> usize {
    let log = cluster.get("/v1/log?after=0").await;
    log["entries"].as_array().unwrap().iter().filter(|entry| entry["who"].is_string()).count()
}

async fn only_a_good_passkey_uses_a_link_up(cluster: &ArbiterCluster) -> MemberBrowser {
    let replaced = invite(cluster, "owner", &["admin"]).await;
    let link = invite(cluster, "owner", &["admin"]).await;
    let secret = [("secret", link.split_once('#').unwrap().1)];
    let mut owner = new_browser(cluster);
    assert_answer(owner.accept(&replaced).await, 404, "was used, has expired");
    assert_answer(owner.send("/console/passkey-options", &secret).await, 200, "\"owner\"");
    let without_passkey = [secret[0], ("label", "Phone")];
    assert_answer(owner.send("/console/invitation", &without_passkey).await, 403, "cannot be read");
    owner.passkey.verifies_user = false;
    assert_answer(owner.accept(&link).await, 403, "fingerprint");

    owner.passkey.verifies_user = true;
    assert_eq!(owner.accept(&link).await.0, 204);
    assert_answer(new_browser(cluster).accept(&link).await, 404, "was used");
    owner
}

/// Returns a login that was accepted.
async fn wrong_logins_change_nothing(
    cluster: &ArbiterCluster,
    owner: &mut MemberBrowser,
) -> FormFields {
    let challenge = owner.challenge().await;
    let login = owner.passkey.sign(&challenge);
    assert_eq!(owner.send("/console/login", &login).await.0, 204);

    let (before, mut stranger) = (commands(cluster).await, new_browser(cluster));
    assert_answer(stranger.send("/console/login", &login).await, 403, "sent twice");
    assert_answer(stranger.log_in().await, 403, "not known here");
    let mut forged = stranger.passkey.sign(&owner.challenge().await);
    forged[0].1 = owner.passkey.id();
    assert_answer(stranger.send("/console/login", &forged).await, 403, "not known here");
    for other_site in ["http://localhost:1", "https://office.example"] {
        owner.passkey.origin = other_site.to_owned();
        assert_answer(owner.log_in().await, 403, "another site");
    }
    (owner.passkey.origin, owner.passkey.verifies_user) = (owner.origin.clone(), false);
    assert_answer(owner.log_in().await, 403, "fingerprint");
    owner.passkey.verifies_user = true;

    // A challenge outlasts the wrong tries, and the member has the stranger's address.
    let challenge = owner.challenge().await;
    let is_limited = async || stranger.send("/console/login", &forged).await.0 == 429;
    tests::wait_until("wrong tries are limited", is_limited).await;
    assert_eq!((commands(cluster).await, stranger.cookie.as_str()), (before, ""));
    let login = owner.passkey.sign(&challenge);
    assert_eq!(owner.send("/console/login", &login).await.0, 204);
    login
}

async fn a_session_counts_only_at_its_own_port(cluster: &ArbiterCluster, owner: &MemberBrowser) {
    let secret = owner.cookie.split_once('=').unwrap().1;
    let mut operator = new_browser(cluster);
    operator.origin = cluster.arbiters[&1].operator_url("");
    operator.cookie = format!("__Host-console={secret}; {}", owner.cookie);
    assert_eq!(operator.open("/console/session").await.status(), 401);
    assert_eq!(operator.send("/console/login", &[("token", TOKEN)]).await.0, 303);
    let (_, page) = operator.send("/console/team", &[("name", "eve"), ("finance", "on")]).await;
    assert!(page.contains(&format!("{}/console/invitation#", owner.origin)), "{page}");

    // Nor does the digest in the log or a backup sign in.
    let backup = cluster.get("/v1/backup").await.to_string();
    assert!(!backup.contains(secret));
    for secret in [operator.cookie.split_once('=').unwrap().1, &sha256(secret)] {
        let cookie = format!("local-console={secret}; {}", operator.cookie);
        let stranger = MemberBrowser { cookie, ..new_browser(cluster) };
        assert_eq!(stranger.open("/console/session").await.status(), 401);
    }
}

async fn a_second_passkey_replaces_the_first(owner: &mut MemberBrowser) {
    let (first, second) = ([("id", owner.passkey.id())], SoftwarePasskey::new(&owner.origin));
    assert_answer(owner.send("/console/passkeys/remove", &first).await, 409, "last passkey");
    let added = second.create(&owner.challenge().await);
    assert_eq!(owner.send("/console/passkeys", &added).await.0, 204);
    assert_eq!(owner.send("/console/passkeys/remove", &first).await.0, 303);
    assert_ne!(owner.log_in().await.0, 204);
    owner.passkey = second;
    assert_eq!(owner.log_in().await.0, 204);
}

async fn the_owner_manages_the_team(cluster: &ArbiterCluster, owner: &mut MemberBrowser) {
    let finance = [("finance", "on")];
    for path in ["", "/remove", "/invitation"].map(|it| format!("/console/team/owner{it}")) {
        assert_answer(owner.send(&path, &finance).await, 409, "last admin");
    }
    for (name, role, status) in [("owner", "admin", 409), ("Zoë", "admin", 400), ("x", "no", 400)]
    {
        let refused = owner.send("/console/team", &[("name", name), (role, "on")]).await;
        assert_answer(refused, status, &format!("value=\"{name}\""));
    }

    let mut kim = join_team(cluster, "kim", &["programme"]).await;
    assert_eq!(kim.open("/console/new-concert").await.status(), 200);
    assert_eq!(owner.send("/console/team/kim", &finance).await.0, 303);
    assert_eq!(kim.open("/console/new-concert").await.status(), 403);

    // A thief's form is still on its way when the owner ends the session.
    let (origin, cookie) = (&kim.origin, &kim.cookie);
    let host = origin.trim_start_matches("http://");
    let head = format!(
        "POST /console/passkeys HTTP/1.1\r\nhost: {host}\r\norigin: {origin}\r\n\
         cookie: {cookie}\r\ncontent-length: 2\r\nconnection: close\r\n\r\na"
    );
    let (mut thief, mut answer) = (tokio::net::TcpStream::connect(host).await.unwrap(), Vec::new());
    thief.write_all(head.as_bytes()).await.unwrap();
    assert_eq!(owner.send("/console/team/kim/invitation", &NO_FIELDS).await.0, 200);
    thief.write_all(b"=").await.unwrap();
    thief.read_to_end(&mut answer).await.unwrap();
    assert!(answer.starts_with(b"HTTP/1.1 303"), "{}", String::from_utf8_lossy(&answer));
    assert_eq!(kim.open("/console/concerts").await.status(), 303);
    assert_ne!(kim.log_in().await.0, 204);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_passkey_logs_in_once_for_each_challenge_and_its_session_outlasts_a_restart() {
    let mut cluster = ArbiterCluster::start(1, "").await;
    let mut owner = only_a_good_passkey_uses_a_link_up(&cluster).await;
    let login = wrong_logins_change_nothing(&cluster, &mut owner).await;

    let arbiter = cluster.arbiters.get_mut(&1).unwrap();
    arbiter.kill();
    arbiter.start_with(&[]);
    cluster.wait_for_leader().await;
    assert_eq!(owner.open("/console/team").await.status(), 200);
    assert_answer(owner.send("/console/login", &login).await, 403, "sent twice");

    a_session_counts_only_at_its_own_port(&cluster, &owner).await;
    a_second_passkey_replaces_the_first(&mut owner).await;
    the_owner_manages_the_team(&cluster, &mut owner).await;

    let copied = MemberBrowser { cookie: owner.cookie.clone(), ..new_browser(&cluster) };
    assert_eq!(owner.send("/console/logout", &NO_FIELDS).await.0, 303);
    assert_eq!(copied.open("/console/session").await.status(), 401);
}
