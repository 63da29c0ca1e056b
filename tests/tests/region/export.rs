//! `ops concert export` in a standalone region: its sums against the provider and the invoices.

use harness::cluster::home::ClusterHome;
use harness::cluster::read_secret;
use harness::mail_server::MailServer;
use harness::{TestRegion, TestRegionSpec, program};
use serde_json::{Value, json};
use std::collections::BTreeMap;
use std::process::Output;
use tests::buyer::{Buyer, change_payment};
use tests::raw_http::call;
use tests::wait_until;
use uuid::Uuid;

use super::fixtures::*;
use super::mails::mail_config;

/// The cells of a line by their headings.
pub(super) type CsvLine = BTreeMap<String, String>;

const SELLER: &str = "\n[seller]\nname = \"Tide\"\naddress = \"Quay 1\"\n";

/// Runs `ops` with these words, and without `--json`.
pub(super) async fn try_command(region: &TestRegion, words: &str) -> Output {
    let home = ClusterHome::new(Some(region.folder().to_owned())).unwrap();
    region.cluster_file().write(&home).unwrap();
    let mut command = tokio::process::Command::new(program("ops").unwrap());
    command.arg("--home").arg(home.path()).args(words.split(' '));
    command.output().await.unwrap()
}

pub(super) async fn export(region: &TestRegion, words: &str) -> Vec<CsvLine> {
    read_csv(region, &format!("concert export {words}")).await
}

pub(super) async fn read_csv(region: &TestRegion, words: &str) -> Vec<CsvLine> {
    let output = try_command(region, words).await;
    assert!(output.status.success(), "{output:?}");
    let file = String::from_utf8(output.stdout).unwrap();
    let separator = if words.contains("--semicolon") { b';' } else { b',' };
    let file = file.strip_prefix('\u{feff}').unwrap().as_bytes();
    let reader = csv::ReaderBuilder::new().delimiter(separator).from_reader(file);
    reader.into_deserialize().map(Result::unwrap).collect()
}

async fn assert_refused(region: &TestRegion, words: &str, why: &str) {
    let output = try_command(region, &format!("concert export {words}")).await;
    let is_explained = String::from_utf8_lossy(&output.stderr).contains(why);
    assert!(!output.status.success() && output.stdout.is_empty() && is_explained, "{output:?}");
}

/// The sum of a column, in cents.
pub(super) fn sum(lines: &[CsvLine], column: &str) -> i64 {
    lines.iter().map(|line| line[column].replace(['.', ','], "").parse::<i64>().unwrap()).sum()
}

/// The line of the ticket with this index in an order.
fn line_of<'a>(lines: &'a [CsvLine], order: &Value, ticket: usize) -> &'a CsvLine {
    lines.iter().find(|line| order["tickets"][ticket] == line["ticket"]).unwrap()
}

pub(super) fn cells(line: &CsvLine, columns: &str) -> String {
    columns.split(' ').map(|column| line[column].as_str()).collect::<Vec<_>>().join("|")
}

/// Buys an adult's and a child's ticket, returns the child's if asked to, and lets the provider
/// change the payment.
async fn buy(region: &TestRegion, name: &str, returns: bool, changes: &[&str]) -> Value {
    let buyer = Buyer::new(region).await;
    let id = buyer.hold(2).await;
    let contact = json!({"name": name, "email": "ann@example.org"});
    for (part, body) in [("prices", json!({"prices": ["full", "child"]})), ("contact", contact)] {
        let answer = buyer.call("PUT", &format!("/v1/reservations/{id}/{part}"), &body).await;
        assert!(answer.status < 300, "{}", answer.text());
    }
    let payment = buyer.payment(&id).await;
    buyer.confirm(region, &payment).await;
    let sold = buyer.until(&id, &["sold"]).await;

    if returns {
        let (path, body) = (format!("/v1/reservations/{id}/refund"), &sold["tickets"][1]);
        assert_eq!(buyer.call("POST", &path, &json!({"tickets": [body]})).await.status, 202);
        let open = "SELECT count(*) FROM refund WHERE done_at IS NULL";
        wait_until("the money is back", async || query_number(region, open).await == 0).await;
    }
    for change in changes {
        let intent = payment["intent"].as_str().unwrap();
        change_payment(region.http(), &region.cluster_file(), intent, change).await;
    }
    sold
}

async fn kept_by_provider(region: &TestRegion) -> i64 {
    let sandbox = region.cluster_file().sandbox.unwrap();
    let request = region.http().get(format!("{}/control/payments", sandbox.url));
    let request = request.bearer_auth(read_secret(&sandbox.control_token_file).unwrap());
    let list: Value = request.send().await.unwrap().json().await.unwrap();
    list["payments"].as_array().unwrap().iter().map(|it| it["kept"].as_i64().unwrap()).sum()
}

async fn sell_for_cash(region: &TestRegion) {
    let (node, token) = (region.nodes[0].admin, region.admin().unwrap().token);
    let order = json!({
        "request_id": Uuid::new_v4(), "tier": "A", "quantity": 1, "paid_by": "cash",
        "reason": "door",
    });
    let issued = call(node, &token, "POST", "/v1/concerts/demo/issue", &order).await;
    assert!(issued.status < 300, "{}", issued.text());
}

/// Each grouping of the revenue of `demo` must have the sums of its export.
pub(super) async fn assert_revenue_equals(region: &TestRegion, tickets: &[CsvLine]) {
    let due = "SELECT count(*) FROM summary_due";
    wait_until("all orders are summed up", async || query_number(region, due).await == 0).await;
    let same = ["refunded", "tax", "tax_refunded", "owed", "disputed", "at_provider"];
    for by in ["tier", "category", "code", "day"] {
        let report = run_ops(region, &["concert", "revenue", "demo", "--by", by]).await;
        assert_eq!(report["totals"][0]["tickets"], tickets.len(), "{report}");
        for row in report["rows"].as_array().unwrap() {
            let (key, mut lines) = (row["key"].as_str().unwrap(), tickets.to_vec());
            lines.retain(|line| match by {
                "code" => key.is_empty(),
                "day" => line["time"].starts_with(key),
                _ => line[by] == key,
            });
            let renamed = [("paid", "price"), ("fees", "fee")];
            for (field, column) in renamed.into_iter().chain(same.map(|name| (name, name))) {
                assert_eq!(row[field], sum(&lines, column), "{field} of {row}");
            }
        }
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_export_adds_up_to_the_provider_and_to_the_invoices() {
    let mail_server = MailServer::start().await.unwrap();
    let extra_config = mail_config(&mail_server.url()) + SELLER;
    let tier = json!({
        "tier": "A", "price": {"amount": 5999, "currency": "EUR"}, "fee": 250, "total": 20,
        "prices": [{"name": "child", "amount": 1999}],
    });
    let concert =
        json!({"tiers": [tier], "vat_rate": 7.7, "refundable": true, "time_zone": "Asia/Seoul"});
    let spec = TestRegionSpec { extra_config, ..TestRegionSpec::default() };
    let region = &mut region_with_spec(spec, 20, concert).await;

    let plain = buy(region, "Jürgen \"J\" Groß, 王小明", false, &[]).await;
    let returned = buy(region, "=1+1", true, &["refund?amount=500"]).await;
    let disputed = buy(region, "＠SUM(A1)", true, &["dispute"]).await;
    let lost = buy(region, "Ann", false, &["dispute", "dispute-lost"]).await;
    sell_for_cash(region).await;
    let books = "SELECT count(*) - 9 * (SELECT count(*) FROM invoice_due) FROM reversal
                 WHERE status IN ('succeeded', 'dispute_lost') OR status = 'disputed'
                    AND intent IN (SELECT intent FROM refund WHERE NOT is_last)";
    wait_until("the books have all", async || query_number(region, books).await == 5).await;

    let tickets = export(region, "demo").await;
    let money = "state category price fee refunded disputed at_provider";
    for (order, ticket, columns, expected) in [
        (&plain, 0, "name", "Jürgen \"J\" Groß, 王小明"),
        (&plain, 0, "email paid_by", "ann@example.org|provider"),
        (&plain, 1, money, "valid|child|19.99|2.50|0.00|0.00|19.99"),
        (&returned, 0, "name vat_rate time_zone", "'=1+1|7.7|Asia/Seoul"),
        (&returned, 0, money, "valid|full|59.99|2.50|5.00|0.00|54.99"),
        (&returned, 1, money, "refunded|child|19.99|2.50|19.99|0.00|0.00"),
        (&disputed, 0, "state name", "disputed|'＠SUM(A1)"),
        (&lost, 0, money, "refunded|full|59.99|2.50|59.99|0.00|0.00"),
    ] {
        assert_eq!(cells(line_of(&tickets, order, ticket), columns), expected);
    }
    let cash = tickets.iter().find(|line| line["paid_by"] == "cash").unwrap();
    assert_eq!(
        (tickets.len(), cells(cash, "price at_provider payment").as_str()),
        (9, "59.99|0.00|")
    );
    assert_eq!(sum(&tickets, "at_provider"), kept_by_provider(region).await);
    assert_revenue_equals(region, &tickets).await;

    let documents = export(region, "demo --invoices --semicolon").await;
    assert_eq!(sum(&documents, "total"), sum(&tickets, "price") - sum(&tickets, "refunded"));
    assert_eq!(sum(&documents, "tax"), sum(&tickets, "tax") - sum(&tickets, "tax_refunded"));
    let first = line_of(&tickets, &plain, 0);
    let invoice = documents.iter().find(|line| line["number"] == first["invoice"]).unwrap();
    assert_eq!(cells(invoice, "order total tax"), format!("{}|79,98|5,72", first["order"]));

    assert_refused(region, "other", "no such concert").await;
    assert_refused(region, "demo --json", "leave out --json").await;
    let (node, token) = (region.nodes[0].admin, region.admin().unwrap().token);
    for query in ["kind=seats", "after=x", "after=invoices.1", "after=payments.%00", "page=2"] {
        let path = format!("/v1/concerts/demo/export?{query}");
        assert_eq!(call(node, &token, "GET", &path, &Value::Null).await.status, 400, "{query}");
    }
    region.nodes[0].kill();
    assert_refused(region, "demo", "nothing was exported: region east").await;
}
