//! The roles of operators' tokens at a node: every route with every role, and their commands.

use harness::cluster::home::ClusterHome;
use harness::{TestRegion, TestRegionSpec, program};
use region_api::{OrderNumber, ReservationId};
use serde_json::{Value, json};
use sha2::{Digest as _, Sha256};
use tests::buyer::Buyer;
use tests::raw_http::call;

use super::fixtures::*;

const ROLES: [&str; 4] = ["admin", "programme", "finance", "box_office"];
const CODE: &str = "CREW-31";

fn token(role: &str) -> String {
    format!("the-token-for-the-role-{role}")
}

/// One operator for each role. That of `admin` has no key `role`.
fn operators() -> String {
    let operator = |role: &str| {
        let digest = hex::encode(Sha256::digest(token(role)));
        let key = if role == "admin" { String::new() } else { format!("role = \"{role}\"\n") };
        format!("\n[[admin.operators]]\nname = \"{role}\"\ntoken_sha256 = \"{digest}\"\n{key}")
    };
    ROLES.map(operator).concat()
}

/// Runs `ops` with a profile that has only the token of a role. Returns its success and output.
async fn ops_as(test_region: &TestRegion, role: &str, line: &str) -> (bool, String) {
    let folder = tempfile::tempdir().unwrap();
    let region = test_region.cluster_file().regions.remove(0);
    let profile = json!({"regions": [{"region": region.region, "public": region.public,
        "admin": region.admin, "operator_token_file": "token"}]});
    let home = ClusterHome::new(Some(folder.path().to_owned())).unwrap();
    std::fs::write(home.cluster_file(), profile.to_string()).unwrap();
    std::fs::write(folder.path().join("token"), token(role)).unwrap();

    let mut command = tokio::process::Command::new(program("ops").unwrap());
    command.current_dir(folder.path()).arg("--home").arg(home.path());
    let command = command.args(line.split_whitespace()).stdin(std::process::Stdio::null());
    let output = command.output().await.unwrap();
    let text = String::from_utf8_lossy(&[output.stdout, output.stderr].concat()).into_owned();
    (output.status.success(), text)
}

/// Invalid names and missing bodies keep the allowed requests from changing anything.
async fn every_route_is_refused_unless_the_role_may_use_it(test_region: &TestRegion) {
    for line in include_str!("route_roles.txt").lines().filter(|line| !line.starts_with('#')) {
        let words: Vec<&str> = line.split(' ').collect();
        let (method, path, allowed) = (words[0], words[1].replace("{}", "%21"), &words[2..]);
        for role in ROLES {
            let node = test_region.nodes[0].admin;
            let answer = call(node, &token(role), method, &path, &Value::Null).await;
            let (status, text) = (answer.status, answer.text());
            if role == "admin" || allowed == ["all"] || allowed.contains(&role) {
                let is_routed = status != 405 && !text.contains("no such route");
                assert!(is_routed && ![401, 403].contains(&status), "{role}: {line}: {text}");
            } else {
                let needed = [allowed, &["admin"]].concat().join(" or ");
                let is_named = text.contains(&format!("needs the role {needed},"));
                assert!(status == 403 && is_named, "{role}: {line}: {status} {text}");
            }
        }
    }
}

async fn programme_creates_a_concert_and_repeating_that_keeps_its_codes(test_region: &TestRegion) {
    let create = "concert create may --tier A=30@50.00EUR --tier guests=5@0EUR";
    let line = format!("{create} --hidden guests --code {CODE}=tier:guests --vat-rate 19 --yes");
    for (line, expected) in [
        (line.as_str(), "code CREW-31: tier guests"),
        (create, "code CREW-31: tier guests"),
        ("concert change may --venue Hall", "code CREW-31: tier guests"),
        ("concert show may", "hidden\n"),
        ("concert pause may", "paused"),
        ("concert end-queue may --yes", "the queue of may has ended"),
        ("concert resume may", "open"),
        ("concert notice may Welcome", "Welcome"),
    ] {
        let (is_done, said) = ops_as(test_region, "programme", line).await;
        assert!(is_done && said.contains(expected), "{line}: {said}");
    }
    let (is_done, said) = ops_as(test_region, "programme", "concert cancel may --yes").await;
    assert!(!is_done && said.contains("needs the role admin"), "{said}");
}

async fn only_those_who_edit_concerts_read_codes(test_region: &TestRegion) {
    for role in ROLES {
        let reads_codes = ["admin", "programme"].contains(&role);
        let (is_done, said) = ops_as(test_region, role, "concert show may").await;
        assert!(is_done && said.contains("vat_rate: 19 %"), "{role}: {said}");
        assert_eq!(said.contains(CODE), reads_codes, "{role}: {said}");
    }
    for path in ["/v1/ledger?concert=may", "/v1/ledger?concert=may&snapshot=true"] {
        for role in ["admin", "finance"] {
            let page =
                call(test_region.nodes[0].admin, &token(role), "GET", path, &Value::Null).await;
            assert_eq!((page.status, page.text().contains(CODE)), (200, role == "admin"), "{path}");
        }
    }
    let in_audit = format!("SELECT count(*) FROM operator_action a WHERE a::text LIKE '%{CODE}%'");
    assert_eq!(query_number(test_region, &in_audit).await, 0);
    assert!(!std::fs::read_to_string(test_region.nodes[0].log()).unwrap().contains(CODE));
}

async fn the_other_roles_run_their_commands(test_region: &TestRegion) {
    let sold = Buyer::new(test_region).await.buy(test_region, 1).await;
    let id = sold["reservation"].as_str().unwrap();
    let number = OrderNumber::of(&ReservationId::parse_unverified(id).unwrap());
    let refund = format!("ticket refund demo {number} --reason ill --yes");
    let (is_done, said) = ops_as(test_region, "box_office", &refund).await;
    assert!(!is_done && said.contains("needs the role finance or admin"), "{said}");

    for (role, line) in [
        ("box_office", "status"),
        ("box_office", "concert list"),
        ("box_office", "ticket issue may --tier guests --reason press"),
        ("box_office", &format!("trace {id}")),
        ("finance", &refund),
        ("finance", "refund list"),
        ("finance", "concert excess demo"),
        ("finance", "concert review demo"),
        ("finance", "concert export demo"),
    ] {
        let (is_done, said) = ops_as(test_region, role, line).await;
        assert!(is_done && !said.contains("needs the role"), "{role}: {line}: {said}");
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_token_allows_the_routes_and_commands_of_its_role() {
    let spec = TestRegionSpec { extra_config: operators(), ..TestRegionSpec::default() };
    let mut test_region = region_with_spec(spec, 10, json!({})).await;
    programme_creates_a_concert_and_repeating_that_keeps_its_codes(&test_region).await;
    only_those_who_edit_concerts_read_codes(&test_region).await;
    the_other_roles_run_their_commands(&test_region).await;
    every_route_is_refused_unless_the_role_may_use_it(&test_region).await;
    assert_healthy(&mut test_region).await;
}
