//! The doors of a festival: a pass admits once on each day. A day passes by moving the windows and
//! the admissions back, and erasing the record of that move.

use harness::TestRegion;
use harness::cluster::read_secret;
use region_api::Timestamp;
use serde_json::{Value, json};
use tests::buyer::{Buyer, reservation};
use tests::raw_http::{assert_refused, call};
use tests::wait_until;
use uuid::Uuid;

use super::copied_tickets::{assert_used, codes, decided};
use super::doors::{ask, door_steps, undo};
use super::fixtures::*;
use super::forwarding::east_and_west_with;
use super::other_regions::door_list;
use super::refunds::refund;

const HOUR_MS: u64 = 3_600_000;

fn hours_ago(hours: u64) -> Timestamp {
    Timestamp::from_ms(now_ms() - hours * HOUR_MS)
}

/// Two days of twelve hours.
fn festival(friday: Timestamp) -> Value {
    let price = json!({ "amount": 5000, "currency": "EUR" });
    let day = |name: &str, from: Timestamp| {
        json!({ "tier": name, "price": price, "total": 10, "admits_from": from,
            "admits_until": from.plus_ms(12 * HOUR_MS) })
    };
    json!({
        "tiers": [day("fri", friday), day("sat", friday.plus_ms(24 * HOUR_MS))],
        "passes": [{ "tier": "weekend", "price": price, "takes": ["fri", "sat"] }],
        "sale_opens_at": "2020-01-01T00:00:00Z", "starts_at": friday, "transferable": true,
        "refundable": true, "refundable_until": "2099-01-01T00:00:00Z",
    })
}

async fn begin_saturday(at: &TestRegion) {
    let friday = hours_ago(25);
    at.create_concert("demo", festival(friday)).await.unwrap();
    let is_moved = async || door_list(at).await.windows["fri"][0].from == friday;
    wait_until("the windows have moved", is_moved).await;
    let move_back = "UPDATE ticket SET used_at = used_at - interval '24 hours';
                     UPDATE tier SET former_windows = NULL;
                     UPDATE concert SET version = version + 1";
    at.sql().await.unwrap().batch_execute(move_back).await.unwrap();
    wait_until("no window was ever moved", async || door_list(at).await.days.is_empty()).await;
}

/// Gives Friday and Saturday windows of an hour, which begin so many minutes from now.
async fn move_days(at: &TestRegion, minutes: [i64; 2]) {
    let mut moved = festival(hours_ago(1));
    let starts = minutes.map(|it| Timestamp::from_ms(now_ms().saturating_add_signed(it * 60_000)));
    for (index, from) in starts.into_iter().enumerate() {
        moved["tiers"][index]["admits_from"] = json!(from);
        moved["tiers"][index]["admits_until"] = json!(from.plus_ms(HOUR_MS));
    }
    at.create_concert("demo", moved).await.unwrap();
    let is_moved = async || door_list(at).await.windows["fri"][0].from == starts[0];
    wait_until("the windows have moved", is_moved).await;
}

async fn buy(buyer: &Buyer, provider: &TestRegion, tier: &str, quantity: u32) -> Value {
    let id = reservation(&buyer.ask_for("demo", tier, Uuid::new_v4(), quantity).await);
    buyer.until(&id, &["held"]).await;
    buyer.confirm(provider, &buyer.payment(&id).await).await;
    buyer.until(&id, &["sold"]).await
}

async fn wait_for_count(at: &TestRegion, inside: u64, tickets: u64) {
    let door = read_secret(&at.own_secrets().door_token).unwrap();
    wait_until("the count has only the present day", async || {
        let path = "/v1/tickets/count?concert=demo";
        let count = call(at.public(), &door, "GET", path, &Value::Null).await.json();
        count["inside"] == inside && count["tickets"] == tickets
    })
    .await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_pass_admits_once_on_each_day_and_a_day_ticket_only_on_its_own() {
    let east = region_with_spec(Default::default(), 0, festival(hours_ago(1))).await;
    let mut day_codes = Vec::new();
    for day in ["fri", "sat"] {
        let buyer = Buyer::new(&east).await;
        day_codes.extend(codes(&buyer, &buy(&buyer, &east, day, 1).await).await);
    }
    let [friday, saturday] = <[_; 2]>::try_from(day_codes).unwrap();
    let buyer = Buyer::new(&east).await;
    let sold = buy(&buyer, &east, "weekend", 3).await;
    let [pass, absent, offline] = <[_; 3]>::try_from(codes(&buyer, &sold).await).unwrap();
    let path = format!("/v1/tickets/{}", sold["tickets"][0].as_str().unwrap());

    assert_eq!(decided(&east, &saturday).await["reason"], "other_day");
    for (code, is_first) in [(&friday, true), (&absent, true), (&pass, true), (&pass, false)] {
        assert_used(&decided(&east, code).await, is_first);
    }
    wait_for_count(&east, 3, 4).await;
    assert_eq!(buyer.call("GET", &path, &Value::Null).await.json()["status"], "valid");
    let link = buyer.call("POST", &format!("{path}/transfer"), &Value::Null).await;
    assert_refused(&link, 409, "conflict", "the pass has begun");

    begin_saturday(&east).await;
    wait_for_count(&east, 0, 4).await;
    assert!(door_list(&east).await.used.is_empty());
    assert_eq!(decided(&east, &friday).await["reason"], "other_day");
    assert_used(&decided(&east, &saturday).await, true);
    let checks = futures::future::join_all((0..8).map(|_| decided(&east, &pass))).await;
    assert_eq!(checks.iter().filter(|it| it["first_use"] == true).count(), 1, "{checks:?}");
    assert_eq!(door_list(&east).await.used.len(), 2);
    assert_eq!(buyer.call("GET", &path, &Value::Null).await.json()["status"], "used");

    assert_eq!(undo(&east, &absent, "mistake").await["undone"], false);
    let returned = refund(&buyer, &sold, &[&sold["tickets"][1]]).await;
    assert_refused(&returned, 409, "conflict", "the guest was inside on Friday");

    // A door reports its admissions of Friday only now.
    for (code, is_first) in [(&offline, true), (&pass, false)] {
        let route = format!("check?scan={}&admitted=true&at={}", Uuid::new_v4(), hours_ago(20));
        assert_used(&ask(&east, &route, json!({ "code": code })).await, is_first);
    }
    assert_used(&decided(&east, &offline).await, true);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn an_admission_stays_with_its_day_when_a_storm_moves_the_windows() {
    let east = region_with_spec(Default::default(), 0, festival(hours_ago(1))).await;
    let (guest, buyer) = (Buyer::new(&east).await, Buyer::new(&east).await);
    let friday = codes(&guest, &buy(&guest, &east, "fri", 1).await).await.remove(0);
    let passes = codes(&buyer, &buy(&buyer, &east, "weekend", 2).await).await;
    let [early, late] = <[_; 2]>::try_from(passes).unwrap();
    let first_scan = hours_ago(0);
    for code in [&friday, &early] {
        assert_used(&decided(&east, code).await, true);
    }

    // The gates close, and open again. A door without a connection keeps the list of the pause.
    move_days(&east, [30, 600]).await;
    assert_eq!(decided(&east, &friday).await["reason"], "other_day");
    assert_eq!(door_list(&east).await.used.len(), 2);
    move_days(&east, [0, 600]).await;
    for code in [&friday, &early] {
        assert_used(&decided(&east, code).await, false);
    }

    // Friday is broken off, Saturday takes place, and Friday is repeated after it.
    move_days(&east, [600, -30]).await;
    for code in [&early, &late] {
        assert_used(&decided(&east, code).await, true);
    }
    move_days(&east, [0, -90]).await;
    let list = door_list(&east).await;
    let since_first_scan = list.days["weekend"]
        .iter()
        .filter(|it| (first_scan..=list.as_of.plus_ms(60_000)).contains(&it.from));
    assert_eq!(Vec::from_iter(since_first_scan.map(|it| &it.tiers[..])), [[1], [0]]);
    assert_eq!(list.used.len(), 2, "Friday's guests");
    for (code, is_first) in [(&friday, false), (&early, false), (&late, true), (&late, false)] {
        assert_used(&decided(&east, code).await, is_first);
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_backup_region_admits_a_pass_on_its_second_day() {
    let (mut east, west) = east_and_west_with("", festival(hours_ago(1))).await;
    let buyer = Buyer::new(&east).await;
    let sold = buy(&buyer, &west, "weekend", 2).await;
    let passes = codes(&buyer, &sold).await;
    assert_used(&decided(&east, &passes[0]).await, true);
    for region in [&east, &west] {
        begin_saturday(region).await;
    }
    let copied = "SELECT count(*) FROM ticket_copy WHERE used_at < now() - interval '23 hours'";
    wait_until("Friday is copied", async || query_number(&west, copied).await == 1).await;

    east.nodes[0].kill();
    for (at, is_first) in [(0, true), (0, false), (1, true)] {
        assert_used(&decided(&west, &passes[at]).await, is_first);
    }
    let uncopied = "UPDATE ticket SET status = 'used', used_at = now() - interval '24 hours'
                    WHERE number = 2";
    east.sql().await.unwrap().batch_execute(uncopied).await.unwrap();

    east.nodes[0].start_again(&[]).unwrap();
    east.wait_until_ready().await.unwrap();
    let today = "SELECT count(*) FROM ticket WHERE used_at > now() - interval '1 hour'";
    wait_until("Saturday is reported", async || query_number(&east, today).await == 2).await;
    assert_used(&decided(&east, &passes[1]).await, false);
    let mut steps = door_steps(&east, &sold).await;
    steps.sort();
    assert_eq!(steps, ["exit", "exit", "used", "used", "used", "used"]);
}
