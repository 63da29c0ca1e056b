//! What data sets have since release 0.1.4, each with its recording and its check.
//!
//! The team: a member's session and passkey still sign in, and an open invitation still works.
//! The shop's settings are on the pages of both regions. Team and settings outlast a restore.
//!
//! An order of `cabaret` keeps its names, its changed seats and its refunded amount. The door
//! shows them, and its hall has its name. The codes of `finale` appear only at their time. The
//! second day of `fair` stays cancelled: its ticket is refunded, and the pass has its share back
//! and admits on the first day. The train `sleeper` keeps its times, and its ticket admits.

use super::features::{assert_contains, get, ticket};
use super::programme::{ask, buy_in_east, create, read_definitions, refusal_in_west};
use super::sale::{EAST, SavedOrder, WEST, text};
use super::stored_cluster::{StoredCluster, quoted, run_shell};
use super::upgrade::assert_admitted;
use crate::release::root;
use region_api::{OrderNumber, ReservationId};
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use tests::passkeys::{MemberBrowser, SoftwarePasskey};
use tests::wait_until;

const CONCERTS: [&str; 4] = ["cabaret", "finale", "fair", "sleeper"];

/// What staff and buyers have got from the release.
#[derive(Serialize, Deserialize)]
pub(super) struct SavedOffice {
    team: SavedTeam,
    /// The arbiter's copy of the settings.
    shop: Value,
    pub(super) cabaret: SavedCabaret,
    late: SeenOrder,
    /// The pass, and a ticket for the cancelled day.
    fair: [SeenOrder; 2],
    trip: SeenOrder,
    definitions: Value,
}

impl SavedOffice {
    pub(super) async fn record(cluster: &StoredCluster) -> Self {
        let (team, shop) = (SavedTeam::record(cluster).await, record_shop(cluster).await);
        let (cabaret, late, fair, trip) = tokio::join!(
            SavedCabaret::record(cluster),
            record_late_codes(cluster),
            record_cancelled_day(cluster),
            record_timetable(cluster),
        );
        let definitions = read_definitions(cluster, &CONCERTS).await;
        Self { team, shop, cabaret, late, fair, trip, definitions }
    }

    pub(super) async fn check(&self, cluster: &StoredCluster) {
        self.check_arbiter(cluster).await;
        tokio::join!(
            self.team.check_links(cluster),
            check_shop_pages(cluster),
            self.cabaret.check(cluster),
            check_late_codes(cluster, &self.late),
            check_cancelled_day(cluster, &self.fair),
            check_timetable(cluster, &self.trip),
        );
    }

    /// Checks what an arbiter has from its log, or from its backup.
    pub(super) async fn check_arbiter(&self, cluster: &StoredCluster) {
        let definitions = read_definitions(cluster, &CONCERTS).await;
        assert_contains(&definitions, &self.definitions, "definitions");
        assert_contains(&read_shop(cluster).await, &self.shop, "shop");
        self.team.check_passkey(cluster).await;
    }
}

/// `kim` has a passkey and a session, and `lee` an open invitation.
#[derive(Serialize, Deserialize)]
struct SavedTeam {
    passkey_pem: String,
    cookie: String,
    invitation: String,
}

fn open_console(cluster: &StoredCluster) -> MemberBrowser {
    let origin = cluster.servers.arbiters[0].console_url.as_ref().unwrap();
    MemberBrowser::at(cluster.servers.http().clone(), origin)
}

impl SavedTeam {
    async fn record(cluster: &StoredCluster) -> Self {
        let invited = cluster.ops("team invite kim --role finance --role box_office").await;
        let mut kim = open_console(cluster);
        assert_eq!(kim.accept(&text(&invited["link"])).await.0, 204);
        let invitation = text(&cluster.ops("team invite lee --role programme").await["link"]);
        Self { passkey_pem: kim.passkey.to_pem(), cookie: kim.cookie, invitation }
    }

    async fn check_passkey(&self, cluster: &StoredCluster) {
        let mut kim = open_console(cluster);
        kim.passkey = SoftwarePasskey::from_pem(&kim.origin, &self.passkey_pem);
        assert_eq!(kim.log_in().await.0, 204);
        let member = json!({"name": "kim", "roles": ["finance", "box_office"], "passkeys": 1});
        assert_contains(&cluster.ops("team list").await["members"][0], &member, "team");
    }

    async fn check_links(&self, cluster: &StoredCluster) {
        let kim = MemberBrowser { cookie: self.cookie.clone(), ..open_console(cluster) };
        assert!(kim.open("/console/session").await.status().is_success());
        assert_eq!(open_console(cluster).accept(&self.invitation).await.0, 204);
    }
}

const SHOP_NAME: &str = "Tide Box Office";
const TERMS_URL: &str = "https://tickets.example/terms";

async fn read_shop(cluster: &StoredCluster) -> Value {
    let shop: Value = cluster.servers.operator().unwrap().get("/v1/shop").await.unwrap();
    json!({"settings": shop["settings"], "revision": shop["revision"]})
}

async fn record_shop(cluster: &StoredCluster) -> Value {
    let logo = quoted(&root().join("region-node/documents/src/wallet/icon.png"));
    let settings = format!("--name '{SHOP_NAME}' --terms-url {TERMS_URL} --logo {logo}");
    cluster.ops(&format!("shop change {settings} --colour '#d6336c' --languages en,de")).await;
    check_shop_pages(cluster).await;
    read_shop(cluster).await
}

async fn check_shop_pages(cluster: &StoredCluster) {
    for region in [EAST, WEST] {
        wait_until("the page has the shop's settings", async || {
            let page = ask(cluster, region, "GET", "/concerts/spring").await.text();
            page.contains(SHOP_NAME) && page.contains(TERMS_URL)
        })
        .await;
    }
}

/// An order, and what its buyer saw of it last.
#[derive(Serialize, Deserialize)]
pub(super) struct SeenOrder {
    order: SavedOrder,
    seen: Value,
}

async fn look_at(cluster: &StoredCluster, order: &SavedOrder) -> Value {
    let buyer = order.buyer(cluster);
    let shown = get(&buyer, &format!("/v1/reservations/{}", order.reservation)).await;
    let tickets = [ticket(&buyer, order, 0).await, ticket(&buyer, order, 1).await];
    json!({"status": shown["status"], "lines": shown["lines"], "tickets": tickets})
}

impl SeenOrder {
    async fn of(cluster: &StoredCluster, order: SavedOrder) -> Self {
        Self { seen: look_at(cluster, &order).await, order }
    }

    async fn assert_unchanged(&self, cluster: &StoredCluster, what: &str) {
        assert_contains(&look_at(cluster, &self.order).await, &self.seen, what);
    }

    pub(super) fn id(&self) -> ReservationId {
        ReservationId::parse_unverified(&self.order.reservation).unwrap()
    }
}

/// Waits until this much of the first ticket's price has gone back.
async fn wait_for_refund(cluster: &StoredCluster, order: &SavedOrder, amount: u64) {
    let has_refund = |shown: &Value| shown["lines"][0]["refunds"][0]["amount"] == amount;
    order.buyer(cluster).poll_until(&order.reservation, "a refunded amount", has_refund).await;
}

/// An order with names, which has got other seats and a part of its price back.
#[derive(Serialize, Deserialize)]
pub(super) struct SavedCabaret {
    pub(super) hall: String,
    pub(super) sold: SeenOrder,
}

impl SavedCabaret {
    async fn record(cluster: &StoredCluster) -> Self {
        run_shell(&cluster.home, "(echo row,seat; seq -f A,%g 14) > cellar.csv").await;
        let hall = text(&cluster.ops("seats import cellar.csv --name Cellar").await["seat_map"]);
        let settings = format!("--seat-map {hall} --tier A=all@59.00EUR --named --vat-rate 19");
        create(cluster, "cabaret", &settings).await;

        let mut order = SavedOrder::join(cluster, EAST, "cabaret").await;
        let path = format!("/v1/reservations/{}/names", order.reservation);
        let names = json!({"names": ["First Guest", "Second Guest"]});
        assert!(order.buyer(cluster).call("PUT", &path, &names).await.status < 300);
        order.complete(cluster).await;

        let number = OrderNumber::of(&ReservationId::parse_unverified(&order.reservation).unwrap());
        cluster.ops(&format!("order reseat cabaret {number} --row A --seat 5-6")).await;
        let refund = "--ticket 1 --amount 12.50EUR --reason test --yes";
        cluster.ops(&format!("ticket refund cabaret {number} {refund}")).await;
        wait_for_refund(cluster, &order, 1250).await;
        Self { hall, sold: SeenOrder::of(cluster, order).await }
    }

    async fn check(&self, cluster: &StoredCluster) {
        let order = &self.sold.order;
        self.sold.assert_unchanged(cluster, "cabaret").await;
        wait_for_refund(cluster, order, 1250).await;
        let admitted = json!({"first_use": true, "name": "First Guest", "seat": {"seat": "5"}});
        assert_contains(&order.show_at_door(cluster).await, &admitted, "the door");
        assert!(cluster.ops("seats list").await.to_string().contains("Cellar"));
    }
}

async fn record_late_codes(cluster: &StoredCluster) -> SeenOrder {
    let settings = "--tier A=200@10.00EUR --starts 2025-01-10T18:00:00Z --codes-before 48h \
                    --conditions Adults";
    create(cluster, "finale", settings).await;
    SeenOrder::of(cluster, SavedOrder::buy(cluster, EAST, "finale").await).await
}

async fn check_late_codes(cluster: &StoredCluster, late: &SeenOrder) {
    late.assert_unchanged(cluster, "finale").await;
    let buyer = late.order.buyer(cluster);
    assert_eq!(ticket(&buyer, &late.order, 0).await["code"], "");

    cluster.ops("concert change finale --codes-before 240h --yes").await;
    let mut code = String::new();
    wait_until("the ticket has its code", async || {
        code = text(&ticket(&buyer, &late.order, 0).await["code"]);
        !code.is_empty()
    })
    .await;
    assert_eq!(late.order.show_code_at_door(cluster, &code).await["first_use"], true);
}

async fn record_cancelled_day(cluster: &StoredCluster) -> [SeenOrder; 2] {
    let settings = "--tier fri=200@60.00EUR --admits fri=2025-01-01T11:00:00Z/12h \
                    --tier sat=200@90.00EUR --admits sat=2025-01-02T11:00:00Z/12h \
                    --pass weekend=fri+sat@100.00EUR";
    create(cluster, "fair", settings).await;
    let pass = buy_in_east(cluster, "fair", json!({"tiers": ["weekend"]})).await;
    let day = buy_in_east(cluster, "fair", json!({"tiers": ["sat"]})).await;
    cluster.ops("concert cancel fair --tier sat --yes").await;
    wait_for_refund(cluster, &pass, 6000).await;
    day.buyer(cluster).until(&day.reservation, &["refunded"]).await;
    [SeenOrder::of(cluster, pass).await, SeenOrder::of(cluster, day).await]
}

async fn check_cancelled_day(cluster: &StoredCluster, [pass, day]: &[SeenOrder; 2]) {
    pass.assert_unchanged(cluster, "the pass").await;
    day.assert_unchanged(cluster, "the cancelled day").await;
    assert_admitted(cluster, &pass.order).await;
    assert_eq!(day.order.show_at_door(cluster).await["valid"], false);
    assert_eq!(refusal_in_west(cluster, "fair", json!({"tiers": ["sat"]})).await, "sale_closed");
}

async fn record_timetable(cluster: &StoredCluster) -> SeenOrder {
    let settings = "--time-zone Europe/Berlin --starts '2025-01-01 23:40' --class bed=20@12.00EUR \
                    --stops Berlin,Halle,Erfurt --stop-times 23:40,00:55,02:03";
    create(cluster, "sleeper", settings).await;
    SeenOrder::of(cluster, buy_in_east(cluster, "sleeper", json!({"tiers": ["bed-2-3"]})).await)
        .await
}

async fn check_timetable(cluster: &StoredCluster, trip: &SeenOrder) {
    trip.assert_unchanged(cluster, "sleeper").await;
    assert_admitted(cluster, &trip.order).await;
    for region in [EAST, WEST] {
        let shown = ask(cluster, region, "GET", "/v1/concerts/sleeper").await.json();
        assert!(text(&shown["stop_times"][1]).starts_with("2025-01-01T23:55:00"), "{shown}");
    }
}
