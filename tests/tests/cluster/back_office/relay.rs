//! The console's calls to the regions: whose token counts, a form that is sent twice, and a region
//! that is down.

use super::office::{ConsoleClient, Office};
use crate::long_holds::concert_with_long_holds;
use futures::future::join_all;
use harness::program;
use region_api::operator_token::region_token;
use region_api::{OrderNumber, ReservationId};
use serde_json::{Value, json};
use std::process::Output;
use tests::raw_http::call;
use tests::wait_until;

const EAST: usize = 0;
const WEST: usize = 1;
const LIST: &str = "/console/concerts/relayed/orders";
const REFUND_FORM: [(&str, &str); 2] = [("ticket-1", "yes"), ("reason", "cannot come")];

pub(super) async fn run(office: &mut Office) {
    office.open_concert("relayed", concert_with_long_holds(60)).await;
    let orders = join_all((0..3).map(|at| buy(office, at))).await;
    let ann = office.log_in("ann").await;
    wait_until_listed(&ann, &orders).await;

    a_node_accepts_only_the_token_for_its_region(office).await;
    only_a_known_person_of_finance_refunds_and_only_once(office, &ann, &orders[EAST]).await;

    office.cluster.regions[WEST].node.kill();
    lists_name_the_missing_region(office, &ann, &orders).await;
    exports_give_nothing(office, &ann).await;
    let refund = ann.post(&format!("{LIST}/{}/refund", orders[WEST]), &REFUND_FORM).await;
    refund.assert_shows(503, "west does not answer");
    assert_eq!(refund.field("reason"), "cannot come");
    let erase = [("email", "quirin@relayed.example"), ("confirmed", "yes")];
    let refused = office.log_in("admin").await.post("/console/erase", &erase).await;
    refused.assert_shows(503, "Nothing was deleted – west does not answer");

    office.cluster.restart_node(WEST).unwrap();
    office.cluster.wait_until_ready().await.unwrap();
    wait_until_listed(&ann, &orders).await;
    assert_eq!(count_refunds(office, WEST).await, 0);
    no_log_has_a_token_or_a_search(office);
}

/// Returns the order's number.
async fn buy(office: &Office, at: usize) -> String {
    let (_, sold) = office.buy(at, "relayed", "A", 2, "quirin@relayed.example").await;
    let id = ReservationId::parse_unverified(sold["reservation"].as_str().unwrap()).unwrap();
    OrderNumber::of(&id).to_string()
}

async fn wait_until_listed(ann: &ConsoleClient, orders: &[String]) {
    wait_until("a search finds the orders of all regions", async || {
        let found = ann.post(LIST, &[("q", "quirin")]).await;
        orders.iter().all(|order| found.text.contains(order))
    })
    .await;
}

/// Runs a command with the profile that `token add` wrote.
pub(super) async fn run_as_ann(office: &Office, line: &str) -> Output {
    let mut command = tokio::process::Command::new(program("ops").unwrap());
    command.arg("--home").arg(office.profile_of("ann")).args(line.split(' '));
    command.output().await.unwrap()
}

async fn count_refunds(office: &Office, at: usize) -> i64 {
    let count = "SELECT count(*) FROM refund JOIN concert c USING (concert_id)
                 WHERE c.concert = 'relayed'";
    office.cluster.sql(at).await.unwrap().query_one(count, &[]).await.unwrap().get(0)
}

async fn a_node_accepts_only_the_token_for_its_region(office: &Office) {
    let (regions, personal) =
        (&office.cluster.regions, office.cluster.person_token("ann").unwrap());
    let [east, west] = [EAST, WEST].map(|at| region_token(&regions[at].region, &personal));
    for (token, status) in [(east, 200), (west, 401), (personal, 401)] {
        let answer =
            call(regions[EAST].node.admin, &token, "GET", "/v1/status", &Value::Null).await;
        assert_eq!(answer.status, status);
    }
    let pause = run_as_ann(office, "concert pause relayed").await;
    assert!(String::from_utf8_lossy(&pause.stderr).contains("has the role finance"), "{pause:?}");
}

async fn only_a_known_person_of_finance_refunds_and_only_once(
    office: &Office,
    ann: &ConsoleClient,
    order: &str,
) {
    let path = format!("{LIST}/{order}/refund");
    for (person, reason) in
        [("programme", "needs the role finance"), ("stranger", "east does not know your token")]
    {
        office.log_in(person).await.post(&path, &REFUND_FORM).await.assert_shows(403, reason);
    }
    assert_eq!(count_refunds(office, EAST).await, 0);

    let twice = tokio::join!(ann.post(&path, &REFUND_FORM), ann.post(&path, &REFUND_FORM));
    twice.0.assert_shows(303, "");
    twice.1.assert_shows(303, "");
    assert_eq!(count_refunds(office, EAST).await, 1);
    ann.get(&twice.0.location).await.assert_shows(200, "by ann");
}

async fn lists_name_the_missing_region(office: &Office, ann: &ConsoleClient, orders: &[String]) {
    let (page, command) =
        tokio::join!(ann.get(LIST), run_as_ann(office, "--json order list relayed"));
    page.assert_shows(200, "west does not answer: its orders are missing");
    assert_eq!(command.status.code(), Some(3), "{command:?}");
    let printed: Value = serde_json::from_slice(&command.stdout).unwrap();
    assert_eq!(printed["missing_regions"], json!(["west"]));
    for text in [page.text, printed.to_string()] {
        let shown: Vec<_> = orders.iter().map(|order| text.contains(order)).collect();
        assert_eq!(shown, [true, false, true], "{text}");
    }
}

async fn exports_give_nothing(office: &Office, ann: &ConsoleClient) {
    let period = [("from", "2020-01-01"), ("to", "2999-12-31"), ("format", "csv")];
    let (page, command) = tokio::join!(
        ann.post("/console/invoices", &period),
        run_as_ann(office, "invoice export --from 2020-01-01 --to 2999-12-31"),
    );
    page.assert_shows(503, "west does not answer");
    assert_eq!((command.status.code(), command.stdout.len()), (Some(3), 0), "{command:?}");
}

fn no_log_has_a_token_or_a_search(office: &Office) {
    let (east, personal) = (&office.cluster.regions[EAST], office.cluster.person_token("ann"));
    let personal = personal.unwrap();
    let secrets = [region_token(&east.region, &personal), personal, "quirin".to_owned()];
    for file in [office.cluster.arbiters[0].log(), east.node.log()] {
        let log = std::fs::read_to_string(&file).unwrap();
        assert!(secrets.iter().all(|secret| !log.contains(secret)), "{}", file.display());
    }
}
