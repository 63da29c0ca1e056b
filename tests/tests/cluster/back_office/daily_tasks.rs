//! Sums before the button and their record, failed refunds, the till, and an erased buyer.

use super::office::{ConsoleClient, Office};
use crate::support::run_ops_json;
use region_api::{OrderNumber, ReservationId};
use serde_json::{Value, json};
use tests::buyer::change_payment;
use tests::wait_until;

const PAGES: &str = "/console/concerts/daily";
const ADDRESS: &str = "yara@daily.example";

/// The address of an order's page, and its payment.
struct BoughtOrder {
    page: String,
    intent: String,
}

pub(super) async fn run(office: &mut Office) {
    let tier = json!({"tier": "A", "price": {"amount": 3000, "currency": "EUR"}, "total": 90});
    office.open_concert("daily", json!({"tiers": [tier], "vat_rate": 19})).await;
    let (first, second) = tokio::join!(buy(office, 0), buy(office, 1));
    let finance = office.log_in("finance").await;

    the_button_names_what_is_sent(office, &finance, &first).await;
    an_amount_goes_back_once(&finance, &second).await;
    a_failed_refund_is_sent_again_or_paid_otherwise(office, &finance, &second).await;
    a_seller_undoes_only_the_own_last_sale(office).await;
    an_admin_erases_a_buyer_in_all_regions(office, &finance, &first).await;
}

async fn buy(office: &Office, at: usize) -> BoughtOrder {
    let (_, sold) = office.buy(at, "daily", "A", 2, ADDRESS).await;
    let id = ReservationId::parse_unverified(sold["reservation"].as_str().unwrap()).unwrap();
    let number = OrderNumber::of(&id).to_string();
    let shown = run_ops_json(&office.cluster, &["order", "show", "daily", &number]).await;
    let intent = shown["payment"].as_str().unwrap().to_owned();
    BoughtOrder { page: format!("{PAGES}/orders/{number}"), intent }
}

async fn at_provider(Office { cluster, .. }: &Office, order: &BoughtOrder, action: &str) {
    change_payment(cluster.http(), &cluster.cluster_file(), &order.intent, action).await;
}

async fn wait_for(console: &ConsoleClient, page: &str, words: &str) {
    wait_until(words, async || console.get(page).await.text.contains(words)).await;
}

async fn the_button_names_what_is_sent(
    office: &Office,
    finance: &ConsoleClient,
    order: &BoughtOrder,
) {
    let form = format!("{}/refund", order.page);
    finance.get(&form).await.assert_shows(200, "Refund €60.00");
    at_provider(office, order, "refund?amount=1000").await;
    wait_for(finance, &form, "Refund €50.00").await;
    let of_one = finance.get(&format!("{form}?ticket=1")).await;
    of_one.assert_shows(200, "Refund €20.00");
    of_one.assert_shows(200, "€10.00 went back at the payment provider");
    finance.get(&format!("{}/void", order.page)).await.assert_shows(200, "keep €50.00");

    let fields = |sum| [("ticket-1", "yes"), ("reason", "ill"), ("shown_sum", sum)];
    finance.post(&form, &fields("5000")).await.assert_shows(409, "Refund €20.00");
    for expected in ["ill · Ticket 1 · €20.00", "Nothing was changed"] {
        let next = finance.post(&form, &fields("2000")).await.location;
        finance.get(&next).await.assert_shows(200, expected);
    }
    wait_for(finance, &order.page, "Refunded</dt><dd>€30.00").await;
    finance.get(&form).await.assert_shows(200, "Refund €30.00");
}

async fn an_amount_goes_back_once(finance: &ConsoleClient, order: &BoughtOrder) {
    let form = format!("{}/refund-amount", order.page);
    let id = finance.get(&form).await.field("request_id");
    let typing = finance.get(&format!("{form}?sum=&ticket-1=yes&amount=10%2C5")).await;
    typing.assert_shows(200, "Refund €10.50");
    typing.assert_shows(200, "in EUR, and at most €30.00");
    let send = async |amount: &str| {
        let fields = [("request_id", id.as_str()), ("ticket-1", "yes"), ("reason", "view")];
        finance.post(&form, &[&fields[..], &[("amount", amount)]].concat()).await
    };
    for (typed, status, why) in
        [("1.000", 400, "two meanings"), ("0", 400, "Amount: "), ("31", 409, "only €30.00")]
    {
        let refused = send(typed).await;
        refused.assert_shows(status, why);
        assert_eq!(refused.field("amount"), typed);
    }
    for (typed, expected) in [("10,- €", "view · €10.00"), ("10", "Nothing was changed")] {
        finance.get(&send(typed).await.location).await.assert_shows(200, expected);
    }
    let other = send("5").await;
    other.assert_shows(409, "was used for a refund of €10.00");
    assert_ne!(other.field("request_id"), id);

    let refund = finance.get(&format!("{}/refund", order.page)).await;
    refund.assert_shows(200, "€10.00 went back with earlier refunds");
    refund.assert_shows(200, "Refund €50.00");
}

async fn a_failed_refund_is_sent_again_or_paid_otherwise(
    office: &Office,
    finance: &ConsoleClient,
    order: &BoughtOrder,
) {
    for (task, done) in [("retry", "being sent again"), ("paid", "recorded as paid")] {
        wait_until("the refund has arrived", async || {
            let open = run_ops_json(&office.cluster, &["refund", "list"]).await["refunds"].take();
            !open.as_array().unwrap().iter().any(|it: &Value| it["intent"] == order.intent)
        })
        .await;
        at_provider(office, order, "refund-failed").await;
        wait_for(finance, "/console/refunds", "Send €10.00 again").await;

        let listed = finance.get("/console/refunds").await;
        let [region, refund] = ["region", "refund"].map(|name| listed.field(name));
        let fields =
            [("region", &*region), ("refund", &*refund), ("task", task), ("reason", "transfer")];
        for expected in [done, "resolved already"] {
            finance.post("/console/refunds", &fields).await.assert_shows(200, expected);
        }
    }
    let record = "Failed refund recorded as paid by finance: transfer · €10.00";
    finance.get(&order.page).await.assert_shows(200, record);
}

async fn a_seller_undoes_only_the_own_last_sale(office: &Office) {
    let (clerk, admin) = (office.log_in("box_office").await, office.log_in("admin").await);
    let (form, region) = (format!("{PAGES}/box-office"), office.cluster.regions[1].region.as_str());
    let sell = async |paid_by: &str, count: &str, sum: &str| {
        let id = clerk.get(&form).await.field("request_id");
        let fields = [("request_id", id.as_str()), ("region", region), ("paid_by", paid_by)];
        let tickets = [("count.A.full", count), ("shown_sum", sum)];
        clerk.post(&form, &[&fields[..], &tickets].concat()).await
    };
    let undo_of = |html: &str| {
        let link = html.split('"').find(|it| it.ends_with("/undo"));
        link.unwrap_or_else(|| panic!("nothing was issued: {html}")).to_owned()
    };

    let guest = sell("guest", "1", "").await;
    assert!(guest.text.contains("value=\"cash\" checked"), "{}", guest.text);
    sell("terminal", "3", "€30.00 at the terminal").await.assert_shows(200, "Nothing is issued");
    let earlier = undo_of(&sell("terminal", "3", "€90.00 at the terminal").await.text);
    let last = undo_of(&sell("cash", "4", "€120.00 in cash").await.text);

    clerk.post(&earlier, &[]).await.assert_shows(409, "only your own last sale");
    admin.post(&last, &[]).await.assert_shows(409, "only your own last sale");
    clerk.get(&last).await.assert_shows(200, "pay back €120.00");
    for expected in ["sale undone", "Nothing was changed"] {
        clerk.get(&clerk.post(&last, &[]).await.location).await.assert_shows(200, expected);
    }
    clerk.post(&earlier, &[]).await.assert_shows(409, "only your own last sale");

    // The steps at the door have taken €74.50 in cash.
    let till = clerk.get("/console/till").await.text;
    let amounts = Vec::from_iter(till.split(['<', '>']).filter(|text| text.starts_with('€')));
    assert_eq!(amounts[1..6], ["€120.00", "€74.50", "€90.00", "€0.00", "€90.00"], "{till}");
    let revenue = format!("{PAGES}/revenue?by=payment");
    wait_for(&admin, &revenue, "Card terminal</th><td>3</td><td>0</td><td>€90.00").await;
    wait_for(&admin, &format!("{PAGES}/overview"), "Guests</dt><dd><b>1<").await;
    let unreached = admin.get(&format!("{PAGES}/orders?only=no-address")).await.text;
    assert_eq!(unreached.matches("row-link").count(), 2, "{unreached}");

    // Finance refunds an amount, and the desk pays it out.
    let order = earlier.trim_end_matches("/undo");
    let id = uuid::Uuid::new_v4().to_string();
    let fields = [("amount", "5"), ("reason", "view"), ("ticket-1", "yes"), ("request_id", &id)];
    admin.post(&format!("{order}/refund-amount"), &fields).await;
    clerk.get(order).await.assert_shows(200, "Pay back €5.00");
    let pay_back = format!("{order}/pay-back");
    clerk.get(&pay_back).await.assert_shows(200, "Record €5.00 as paid back");
    clerk.post(&pay_back, &[("owed", "400")]).await.assert_shows(409, "is owed €5.00");
    let paid = clerk.post(&pay_back, &[("owed", "500")]).await;
    clerk.get(&paid.location).await.assert_shows(200, "Paid back by hand");
    clerk.get("/console/till").await.assert_shows(200, "€85.00");
}

async fn an_admin_erases_a_buyer_in_all_regions(
    office: &Office,
    finance: &ConsoleClient,
    order: &BoughtOrder,
) {
    let renamed = finance.post(&format!("{}/contact", order.page), &[("name", "Yara Moss")]).await;
    finance.get(&renamed.location).await.assert_shows(200, "From “yara” to “Yara Moss”");
    assert_eq!(finance.post("/console/erase", &[("email", ADDRESS)]).await.status, 403);

    let admin = office.log_in("admin").await;
    admin.post("/console/erase", &[("email", "yara")]).await.assert_shows(400, "E-mail address");
    let found = admin.post("/console/erase", &[("email", "Yara <YARA@daily.example>")]).await;
    found.assert_shows(200, "without a name</dt><dd>2<");
    finance.get(&order.page).await.assert_shows(200, ADDRESS);

    let users = found.field("users");
    let confirmed = [("email", ADDRESS), ("users", users.as_str()), ("confirmed", "yes")];
    admin.post("/console/erase", &confirmed).await.assert_shows(200, "erased in all regions");
    finance.post("/console/orders", &[("q", "yara")]).await.assert_shows(200, "No order was found");
    let page = finance.get(&order.page).await;
    page.assert_shows(200, "Name or address changed");
    assert!(!page.text.to_lowercase().contains("yara"), "{}", page.text);
}
