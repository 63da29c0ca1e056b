//! The command `team`, what nodes allow a member, and the end of a member's access.

use super::office::{ConsoleClient, Office};
use super::scripted_leader::ScriptedLeader;
use crate::support::{run_ops, run_ops_json};
use arbiter_api::OperatorRole::{Admin, BoxOffice, Finance, Programme};
use arbiter_api::team::{TeamCopy, TeamMember};
use arbiter_api::{OperatorRole, RoleSet};
use serde_json::{Value, json};
use std::time::Duration;
use tests::raw_http::call;
use tests::{wait_until, wait_within};

const EAST: usize = 0;
const WEST: usize = 1;
const DOOR: &str = "/console/concerts/crew/door";
const STATUS: (&str, &str) = ("GET", "/v1/status");

/// Beginnings of the routes that a role may use with a token, but not in the console.
const NOT_IN_CONSOLE: [&str; 5] =
    ["/metrics", "/v1/archived-payments", "/v1/draws", "/v1/ledger", "/v1/payments"];
/// The routes for `admin` only that the console may call.
const ADMIN_IN_CONSOLE: [&str; 5] = [
    "GET /v1/shop",
    "GET /v1/shop/preview",
    "POST /v1/shop/test-mail",
    "POST /v1/people/find",
    "POST /v1/people/forget",
];

pub(super) async fn run(office: &mut Office) {
    commands_manage_the_team(office).await;

    let tier = json!({ "tier": "A", "price": { "amount": 0, "currency": "EUR" }, "total": 90 });
    office.open_concert("crew", json!({ "tiers": [tier] })).await;
    let member = office.sign_in_member().await;
    let phones = [sign_in_phone(&member).await, sign_in_phone(&office.log_in("admin").await).await];
    let recorded = "SELECT count(*) FROM operator_action a
                    WHERE a::text LIKE '%local-admin%issue door token%'";
    let east = office.cluster.sql(EAST).await.unwrap();
    assert_eq!(east.query_one(recorded, &[]).await.unwrap().get::<_, i64>(0), 1);
    for at in 0..3 {
        assert_eq!(door_statuses(office, at, &phones).await, [200, 200]);
    }
    a_removal_ends_the_session_and_the_phone_of_the_member(office, &member, &phones).await;

    office.cluster.arbiters[0].kill();
    office.cluster.regions[WEST].node.kill();
    let file = office.cluster.regions[WEST].node.config().to_owned();
    let config = std::fs::read_to_string(&file).unwrap();
    std::fs::write(&file, config.replace("accept_members = true", "")).unwrap();
    office.cluster.restart_node(WEST).unwrap();
    std::fs::write(file.with_extension("next"), config).unwrap();
    wait_until("west has started without arbiters", async || {
        let asked = office.cluster.http().get(format!("http://{}/healthz", public(office, WEST)));
        asked.send().await.is_ok() && door_statuses(office, WEST, &phones).await[1] == 200
    })
    .await;
    assert_eq!(door_statuses(office, WEST, &phones).await, [401, 200]);
    nodes_decide_by_their_own_copy(office).await;

    std::fs::rename(file.with_extension("next"), file).unwrap();
    office.cluster.regions[WEST].node.kill();
    office.cluster.restart_arbiter(1).unwrap();
    office.cluster.restart_node(WEST).unwrap();
    office.cluster.wait_until_ready().await.unwrap();
}

async fn commands_manage_the_team(office: &Office) {
    let team = async |line: &str| {
        let arguments = Vec::from_iter(["team"].into_iter().chain(line.split(' ')));
        let output = run_ops(&office.cluster, &arguments).await;
        let text = String::from_utf8_lossy(&[output.stdout, output.stderr].concat()).into_owned();
        (output.status.success(), text)
    };
    for (line, is_done, words) in [
        ("invite ben --role finance --role box_office", true, "/console/invitation#"),
        ("list", true, "finance and box_office"),
        ("invite cem --role finance", true, "It works once"),
        ("change ben --role programme finance", true, "ben is now programme and finance"),
        ("remove cem", true, "cem is removed"),
        ("change cem --role admin", false, "the team has no member cem"),
        ("invite ann --role finance", false, "a token has the name ann"),
        ("invite ben --role boss", false, "a role is admin"),
    ] {
        let (has_succeeded, said) = team(line).await;
        assert!(has_succeeded == is_done && said.contains(words), "{line}: {said}");
    }
    let listed = run_ops_json(&office.cluster, &["team", "list"]).await;
    let ben = &listed["members"][0];
    assert_eq!((&ben["name"], &ben["roles"]), (&json!("ben"), &json!(["programme", "finance"])));
    assert!(ben["invitation_expires_at"].is_string() && ben["last_sign_in_at"].is_null(), "{ben}");
}

/// Returns the phone's token.
async fn sign_in_phone(person: &ConsoleClient) -> String {
    let link = person.post(DOOR, &[("task", "sign-in")]).await.field("link");
    link.split_once("token=").unwrap().1.to_owned()
}

fn public(office: &Office, at: usize) -> std::net::SocketAddr {
    office.cluster.regions[at].node.public
}

async fn door_statuses(office: &Office, at: usize, phones: &[String; 2]) -> [u16; 2] {
    let path = "/v1/tickets/count?concert=crew";
    let ask = async |token| call(public(office, at), token, "GET", path, &Value::Null).await.status;
    [ask(&phones[0]).await, ask(&phones[1]).await]
}

async fn a_removal_ends_the_session_and_the_phone_of_the_member(
    office: &mut Office,
    member: &ConsoleClient,
    phones: &[String; 2],
) {
    office.cluster.regions[WEST].node.kill();
    run_ops_json(&office.cluster, &["team", "remove", "local-admin"]).await;
    assert!(member.get(DOOR).await.location.starts_with("/console/login"));
    wait_within(Duration::from_secs(5), "the running regions refuse the phone", async || {
        let statuses =
            [door_statuses(office, 0, phones).await, door_statuses(office, 2, phones).await];
        statuses == [[401, 200]; 2]
    })
    .await;

    office.cluster.restart_node(WEST).unwrap();
    office.cluster.wait_until_ready().await.unwrap();
    let is_refused = async || door_statuses(office, WEST, phones).await == [401, 200];
    wait_until("the region that was away refuses the phone", is_refused).await;
}

/// West accepts no members at this point.
async fn nodes_decide_by_their_own_copy(office: &Office) {
    // Later than all real members, as after an invitation.
    let first_id = store::clock::now_ms();
    let member = |number: u64, name: &str, roles: &[OperatorRole]| TeamMember {
        id: first_id + number,
        name: name.to_owned(),
        roles: RoleSet::from(roles.to_vec()),
    };
    let roles = [&[Admin][..], &[Programme], &[Finance], &[BoxOffice], &[Programme, BoxOffice]];
    let members =
        Vec::from_iter((0..).zip(roles).map(|(at, it)| member(at, &format!("m{at}"), it)));
    let (namesake, removed) = (member(5, "ann", &[Admin]), member(6, "gone", &[Admin]));
    let team = TeamCopy {
        digest: "scripted".to_owned(),
        members: [members.as_slice(), std::slice::from_ref(&namesake)].concat(),
        last_member_id: removed.id,
    };
    let leader = ScriptedLeader::start(&office.cluster, team).await;
    let is_known = async || leader.call("east", Some(&members[0]), STATUS).await.0 == 200;
    wait_until("east has the team", is_known).await;

    every_route_is_refused_unless_a_role_may_use_it(&leader, &members, &removed).await;
    let boastful = TeamMember { roles: Admin.into(), ..members[2].clone() };
    for (region, member, route, words) in [
        ("east", &boastful, ("GET", "/v1/shop"), "you have only finance"),
        ("east", &namesake, STATUS, "a token there has your name"),
        ("west", &members[0], STATUS, "admin.accept_members"),
    ] {
        let (status, text) = leader.call(region, Some(member), route).await;
        assert!(status == 403 && text.contains(words), "{words}: {status} {text}");
    }
    leader.stop().await;
}

/// Invalid names and missing bodies keep the allowed calls from changing anything.
async fn every_route_is_refused_unless_a_role_may_use_it(
    leader: &ScriptedLeader,
    members: &[TeamMember],
    removed: &TeamMember,
) {
    let table = include_str!("../../region/route_roles.txt").lines();
    let is_open =
        |line: &str| ["#", "GET /healthz", "GET /servingz"].iter().any(|it| line.starts_with(it));
    for line in table.filter(|line| !is_open(line)) {
        let words: Vec<&str> = line.split(' ').collect();
        let (path, allowed) = (words[1].replace("{}", "%21"), &words[2..]);
        let route = (words[0], path.as_str());
        let is_relayed = ADMIN_IN_CONSOLE.contains(&line)
            || !(allowed.is_empty() || NOT_IN_CONSOLE.iter().any(|it| path.starts_with(it)));

        for member in members {
            let (status, text) = leader.call("east", Some(member), route).await;
            let may = |role: OperatorRole| {
                role == Admin || allowed == ["all"] || allowed.contains(&role.to_string().as_str())
            };
            let is_expected = match (is_relayed, member.roles.iter().any(may)) {
                (true, true) => {
                    ![401, 403, 405].contains(&status) && !text.contains("no such route")
                }
                (true, false) => status == 403 && text.contains("needs the role"),
                (false, _) => status == 403 && text.contains("no such route for the console"),
            };
            assert!(is_expected, "{}: {line}: {status} {text}", member.roles);
        }
        assert_eq!(leader.call("east", Some(removed), route).await.0, 403, "removed: {line}");
        assert_eq!(leader.call("east", None, route).await.0, 401, "nobody: {line}");
    }
}
