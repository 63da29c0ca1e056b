//! One list of the orders of three regions, each kind of search, and the forms of an order.

use super::office::{ConsoleClient, Office};
use crate::support::{concert_definition, run_ops, run_ops_json, run_ops_text};
use futures::future::join_all;
use harness::cluster::client::AdminClient;
use region_api::{OrderNumber, ReservationId};
use serde_json::{Value, json};
use std::collections::BTreeSet;
use tests::buyer::Buyer;
use tests::wait_until;
use uuid::Uuid;

const LIST: &str = "/console/concerts/listed/orders";
const ADDRESS: &str = "zora.quill@exmaple.org";

pub(super) async fn run(office: &mut Office) {
    let office = &*office;
    let mut definition = concert_definition(900);
    (definition["vat_rate"], definition["hold_ms"]) = (json!(19), json!(600_000));
    office.open_concert("listed", definition).await;
    let (buyer, sold) = office.buy(1, "listed", "A", 2, ADDRESS).await;
    let id = ReservationId::parse_unverified(text(&sold["reservation"])).unwrap();
    let number = OrderNumber::of(&id).to_string();
    join_all([(0, 40), (1, 39), (2, 40)].map(|(at, orders)| issue(office, at, orders))).await;

    let finance = office.log_in("finance").await;
    three_pages_have_each_order_once(office, &finance).await;
    each_kind_of_search_finds_its_order(office, &finance, &buyer, &sold, &number).await;
    forms_keep_their_input_and_act_once(office, &finance, &number).await;
    a_guest_without_an_address_gets_another_name(&finance).await;
    filters_keep_one_kind_of_order(office, &finance, &number).await;
    one_ticket_gets_another_name(office).await;
}

fn text(value: &Value) -> &str {
    value.as_str().unwrap_or_else(|| panic!("no text: {value}"))
}

async fn issue(office: &Office, at: usize, orders: usize) {
    let region = AdminClient::of(&office.cluster.cluster_file().regions[at]).unwrap();
    for _ in 0..orders {
        let body = json!({"request_id": Uuid::new_v4(), "tier": "B", "quantity": 1,
            "paid_by": "guest", "name": "Zora Zorn", "reason": "list", "anytime": true});
        region.post::<Value>("/v1/concerts/listed/issue?format=json", &body).await.unwrap();
    }
}

/// The order numbers on a page of the console.
fn linked_orders(html: &str) -> Vec<String> {
    let link = format!("{LIST}/");
    html.split(link.as_str()).skip(1).map(|it| it.split('"').next().unwrap().to_owned()).collect()
}

async fn three_pages_have_each_order_once(office: &Office, console: &ConsoleClient) {
    let (cluster, mut all) = (&office.cluster, Vec::new());
    wait_until("all orders are listed", async || {
        let list = run_ops_json(cluster, &["order", "list", "listed", "--limit", "200"]).await;
        all = list["orders"].as_array().unwrap().clone();
        all.len() == 120
    })
    .await;
    let numbers: Vec<&str> = all.iter().map(|order| text(&order["order"])).collect();
    assert_eq!(BTreeSet::from_iter(&numbers).len(), 120);
    assert!(all.iter().rev().map(|order| text(&order["sold_at"])).is_sorted());

    // Both words of a guest's name begin with these letters.
    for search in ["", "zor"] {
        let mut after = String::new();
        for expected in numbers.chunks(50) {
            let page = console.post(LIST, &[("q", search), ("after", after.as_str())]).await;
            assert_eq!(linked_orders(&page.text), expected, "{search}: {}", page.text);
            match expected.len() {
                50 => after = page.field("after"),
                _ => assert!(!page.text.contains("Older orders")),
            }
        }
    }
    let line = ["order", "list", "listed", "--after", text(&all[99]["cursor"])];
    let last = run_ops_json(cluster, &line).await;
    assert!(last["orders"] == json!(all[100..]) && last["next"].is_null(), "{last}");
    assert!(!run_ops(cluster, &["order", "list", "lsited"]).await.status.success());
}

async fn each_kind_of_search_finds_its_order(
    office: &Office,
    console: &ConsoleClient,
    buyer: &Buyer,
    sold: &Value,
    number: &str,
) {
    let mut order = Value::Null;
    wait_until("the order has its invoice", async || {
        order = run_ops_json(&office.cluster, &["order", "show", "listed", number]).await;
        order["invoices"] != json!([])
    })
    .await;
    let id = text(&sold["tickets"][1]);
    let ticket = buyer.call("GET", &format!("/v1/tickets/{id}"), &Value::Null).await.json();
    let link = format!("https://shop.example/r/{}?key=1", text(&sold["reservation"]));
    let pasted = format!("Order #{}.", number.replace('-', "–"));
    let (lower_case, without_letters) = (number.to_lowercase(), &number[..number.len() - 5]);

    for search in [
        lower_case.as_str(),
        without_letters,
        text(&order["invoices"][0]["number"]),
        text(&order["payment"]),
        "Zora.Quill@exmaple.org",
        id,
        text(&ticket["code"]),
        link.as_str(),
        "QUI, zó",
        pasted.as_str(),
        "zora.quill@example.org",
    ] {
        let page = console.post("/console/orders", &[("q", search)]).await;
        assert_eq!(linked_orders(&page.text), [number], "{search}: {}", page.text);
    }
    for search in ["uill", "quill zorn", "%", "nora@exmaple.org"] {
        console.post(LIST, &[("q", search)]).await.assert_shows(200, "No order was found");
    }
    console.post(LIST, &[("q", "x".repeat(1_001).as_str())]).await.assert_shows(400, "at most");
    assert!(run_ops_text(&office.cluster, &["trace", number]).await.contains("tickets.issued"));
}

async fn forms_keep_their_input_and_act_once(
    office: &Office,
    finance: &ConsoleClient,
    number: &str,
) {
    let path = format!("{LIST}/{number}");
    let mistyped = [("email", "zora.example.org"), ("name", "Zora Feather")];
    let refused = finance.post(&format!("{path}/contact"), &mistyped).await;
    refused.assert_shows(400, "E-mail address: ");
    assert_eq!([refused.field("email"), refused.field("name")], mistyped.map(|(_, typed)| typed));
    let refused = finance.post(&format!("{path}/void"), &[("reason", "stolen")]).await;
    refused.assert_shows(400, "at least one ticket");

    for (action, fields, done) in [
        ("resend", vec![], "being sent again"),
        ("contact", vec![("email", "zora@example.org"), ("name", "<i>Zora")], "address is changed"),
        ("void", vec![("ticket-1", "yes")], "Void, not refunded"),
        (
            "correct-invoice",
            vec![("name", "Quill Ltd"), ("address", "Pier 1")],
            "Corrected invoice",
        ),
        ("refund", vec![("ticket-2", "yes")], "Partly refunded"),
    ] {
        let form = format!("{path}/{action}");
        let request_id = finance.get(&form).await.field("request_id");
        let fields =
            [fields, vec![("request_id", request_id.as_str()), ("reason", "call")]].concat();
        for expected in [done, "Nothing was changed"] {
            let answer = finance.post(&form, &fields).await;
            assert_eq!(answer.status, 303, "{action}: {}", answer.text);
            finance.get(&answer.location).await.assert_shows(200, expected);
        }
    }

    let page = office.log_in("box_office").await.get(&path).await;
    page.assert_shows(200, "Tickets voided by finance: call");
    let shown = ["/contact", "/refund", "<i>Zora"].map(|part| page.text.contains(part));
    assert_eq!(shown, [true, false, false], "{}", page.text);
    finance.get(&format!("{path}/pdf")).await.assert_shows(409, "no ticket left");
}

async fn a_guest_without_an_address_gets_another_name(console: &ConsoleClient) {
    let guest = linked_orders(&console.get(LIST).await.text).remove(0);
    let fields = [("email", ""), ("name", "Nora Thorn")];
    let saved = console.post(&format!("{LIST}/{guest}/contact"), &fields).await;
    console.get(&saved.location).await.assert_shows(200, "No mail was sent");
    wait_until("the new name finds the order", async || {
        linked_orders(&console.post(LIST, &[("q", "thorn")]).await.text) == [guest.as_str()]
    })
    .await;
    assert!(console.get(&format!("{LIST}/{guest}/pdf")).await.bytes.starts_with(b"%PDF"));
}

async fn one_ticket_gets_another_name(office: &Office) {
    let mut definition = concert_definition(900);
    definition["named"] = true.into();
    office.open_concert("named", definition).await;
    let region = AdminClient::of(&office.cluster.cluster_file().regions[1]).unwrap();
    let body = json!({"request_id": Uuid::new_v4(), "tier": "B", "quantity": 2,
        "paid_by": "guest", "name": "Ida Lamp", "reason": "list", "anytime": true});
    let issued: Value = region.post("/v1/concerts/named/issue?format=json", &body).await.unwrap();

    let console = office.log_in("box_office").await;
    let path = format!("/console/concerts/named/orders/{}", text(&issued["order"]));
    console.get(&path).await.assert_shows(200, "/rename?ticket=2");
    let (form, name) = (format!("{path}/rename"), ("name", "Ole Wick"));
    console.get(&format!("{form}?ticket=2")).await.assert_shows(200, "Ida Lamp");
    let refused = console.post(&form, &[("ticket-1", "yes"), ("ticket-2", "yes"), name]).await;
    refused.assert_shows(400, "only one ticket");
    assert_eq!(refused.field("name"), name.1);
    let saved = console.post(&form, &[("ticket-2", "yes"), name]).await;
    console
        .get(&saved.location)
        .await
        .assert_shows(200, "Ticket 2 · From “Ida Lamp” to “Ole Wick”");
}

async fn filters_keep_one_kind_of_order(office: &Office, console: &ConsoleClient, refunded: &str) {
    wait_until("the refunded order is listed", async || {
        linked_orders(&console.get(&format!("{LIST}?only=refunded")).await.text) == [refunded]
    })
    .await;
    assert_eq!(console.get(&format!("{LIST}?only=guests")).await.field("only"), "guests");
    console.get(&format!("{LIST}?only=box-office")).await.assert_shows(200, "No order was found");
    console.get(&format!("{LIST}?only=late")).await.assert_shows(400, "must be one of");

    let line = ["order", "list", "listed", "--only", "guests", "--limit", "200"];
    assert_eq!(run_ops_json(&office.cluster, &line).await["orders"].as_array().unwrap().len(), 119);
}
