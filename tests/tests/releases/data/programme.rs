//! The concerts that data sets have since release 0.1.3, each with its recording and its check.
//!
//! `reunion` has a waiting list, `club` personal codes and a limited one, `opera` chosen seats and
//! a message. `meadow` has a pass, `express` is a train, and `premiere` a draft with a poster.
//!
//! Their definitions must stay the same in the arbiter's log and backup. The mailed key of
//! `reunion` works, its offer can be paid, and a return goes to the entry in the other region.
//! `club` exports the same codes, refuses a used and a revoked one, sells to an unused one, and
//! sells only the rest of its limit. The seats of `opera` stay taken, and a new buyer can choose
//! the next ones; its message is listed and not sent again, and a new one reaches the buyer.
//!
//! The pass of `meadow` admits again only on its second day, and counts in that day's total. The
//! ticket of `express` admits, an overlapping trip is sold out, and the onward trip has its own
//! price. Only the old preview link shows `premiere`, both regions serve its poster, and it sells
//! once published.

use super::features::{assert_contains, get, invoices, ticket};
use super::sale::{EAST, SavedOrder, WEST, text};
use super::stored_cluster::{StoredCluster, quoted, run_shell};
use super::upgrade::assert_admitted;
use crate::release::root;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use tests::buyer::reservation;
use tests::raw_http::{self, RawAnswer, assert_refused};
use tests::wait_until;

const CONCERTS: [&str; 6] = ["reunion", "club", "opera", "meadow", "express", "premiere"];

/// What buyers and promoters have got from the release.
#[derive(Serialize, Deserialize)]
pub(super) struct SavedProgramme {
    list: SavedList,
    /// The first is used up, the second revoked, the third unused.
    personal_codes: Vec<String>,
    pub(super) opera: SavedOpera,
    /// Has been admitted on the first day.
    pass: SavedOrder,
    trip: SavedOrder,
    /// Path and key of the draft's preview.
    preview: String,
    definitions: Value,
}

impl SavedProgramme {
    /// Leaves one hold: the offer of the waiting list.
    pub(super) async fn record(cluster: &StoredCluster, seat_map: &str) -> Self {
        Self {
            list: SavedList::record(cluster).await,
            personal_codes: record_codes(cluster).await,
            opera: SavedOpera::record(cluster, seat_map).await,
            pass: record_pass(cluster).await,
            trip: record_trip(cluster).await,
            preview: record_draft(cluster).await,
            definitions: read_definitions(cluster, &CONCERTS).await,
        }
    }

    pub(super) async fn check(&mut self, cluster: &StoredCluster) {
        self.check_definitions(cluster).await;
        tokio::join!(
            self.list.check(cluster),
            check_codes(cluster, &self.personal_codes),
            self.opera.check(cluster),
            check_pass(cluster, &self.pass),
            check_trip(cluster, &self.trip),
            check_draft(cluster, &self.preview, &self.definitions["premiere"]),
        );
    }

    pub(super) async fn check_definitions(&self, cluster: &StoredCluster) {
        assert_contains(
            &read_definitions(cluster, &CONCERTS).await,
            &self.definitions,
            "definitions",
        );
    }
}

pub(super) async fn read_definitions(cluster: &StoredCluster, concerts: &[&str]) -> Value {
    let (arbiter, mut definitions) = (cluster.servers.operator().unwrap(), json!({}));
    for concert in concerts {
        let mut view: Value = arbiter.get(&format!("/v1/concerts/{concert}")).await.unwrap();
        definitions[*concert] = view["definition"].take();
    }
    definitions
}

pub(super) async fn create(cluster: &StoredCluster, concert: &str, settings: &str) {
    cluster.ops(&format!("concert create {concert} {settings} --hold 1h --shards 1")).await;
    wait_until_served(cluster, &format!("/v1/concerts/{concert}")).await;
}

/// Sends a request without a session.
pub(super) async fn ask(
    cluster: &StoredCluster,
    region: usize,
    method: &str,
    path: &str,
) -> RawAnswer {
    raw_http::ask(cluster.servers.regions[region].node.public, method, path, &[], b"").await
}

async fn wait_until_served(cluster: &StoredCluster, path: &str) {
    for region in [EAST, WEST] {
        wait_until(path, async || ask(cluster, region, "GET", path).await.status == 200).await;
    }
}

/// A new guest asks for two tickets. `wish` has the other fields of the join.
async fn join(
    cluster: &StoredCluster,
    region: usize,
    concert: &str,
    mut wish: Value,
) -> (SavedOrder, RawAnswer) {
    let order = SavedOrder::begin_session(cluster, region).await;
    wish["request_id"] = json!(order.request_id);
    wish["quantity"] = json!(2);
    let path = format!("/v1/concerts/{concert}/reservations");
    let answer = order.buyer(cluster).call("POST", &path, &wish).await;
    (order, answer)
}

pub(super) async fn buy_in_east(cluster: &StoredCluster, concert: &str, wish: Value) -> SavedOrder {
    let (mut order, answer) = join(cluster, EAST, concert, wish).await;
    order.reservation = reservation(&answer);
    order.complete(cluster).await;
    order
}

/// The reason why a join gets no tickets, at once or at its turn.
pub(super) async fn refusal_in_west(cluster: &StoredCluster, concert: &str, wish: Value) -> Value {
    let (order, answer) = join(cluster, WEST, concert, wish).await;
    if answer.status != 202 {
        return answer.json()["code"].take();
    }
    order.buyer(cluster).until(&reservation(&answer), &["rejected", "held"]).await["reason"].take()
}

const LIST: &str = "/v1/concerts/reunion/waiting-list";

/// Two entries for the only two tickets.
#[derive(Serialize, Deserialize)]
struct SavedList {
    offered: SavedOrder,
    /// Path and key in the mail of the offer.
    offer_link: String,
    waiting: SavedOrder,
}

impl SavedList {
    async fn record(cluster: &StoredCluster) -> Self {
        create(cluster, "reunion", "--tier A=2@10.00EUR --waiting-list 2h --refundable").await;
        let returned = SavedOrder::buy(cluster, EAST, "reunion").await;
        let offered = enter_list(cluster, EAST, "ann@example.org").await;
        let waiting = enter_list(cluster, WEST, "ben@example.org").await;
        returned.refund(cluster).await;
        let offer_link = mailed_link(cluster, "ann@example.org", "key=hold").await;
        Self { offered, offer_link, waiting }
    }

    async fn check(&mut self, cluster: &StoredCluster) {
        let Self { offered, offer_link, waiting } = self;
        assert_eq!(get(&waiting.buyer(cluster), LIST).await["status"], "waiting");
        let path = offer_link.replace("/r/", "/v1/reservations/");
        assert_eq!(ask(cluster, EAST, "GET", &path).await.json()["status"], "held");
        accept_offer(cluster, offered).await;

        offered.refund(cluster).await;
        mailed_link(cluster, "ben@example.org", "key=hold").await;
        accept_offer(cluster, waiting).await;
        assert_admitted(cluster, waiting).await;
    }
}

async fn enter_list(cluster: &StoredCluster, region: usize, email: &str) -> SavedOrder {
    let order = SavedOrder::begin_session(cluster, region).await;
    let entry = json!({"quantity": 2, "tiers": ["A"], "email": email});
    assert_eq!(order.buyer(cluster).call("PUT", LIST, &entry).await.status, 200);
    let link = mailed_link(cluster, email, "/confirm").await;
    assert_eq!(ask(cluster, region, "POST", &link).await.status, 200);
    order
}

async fn mailed_link(cluster: &StoredCluster, email: &str, part: &str) -> String {
    let links = || cluster.mail.linked_paths(email, part);
    wait_until(&format!("{email} gets a link with {part}"), async || !links().is_empty()).await;
    links().remove(0)
}

async fn accept_offer(cluster: &StoredCluster, order: &mut SavedOrder) {
    order.reservation = text(&get(&order.buyer(cluster), LIST).await["reservation"]);
    order.complete(cluster).await;
}

fn with_code(code: &str) -> Value {
    json!({"tiers": ["A"], "code": code})
}

async fn export_codes(cluster: &StoredCluster) -> Vec<String> {
    let export = run_shell(&cluster.home, "cargo ops codes export club fans").await;
    export.lines().skip(1).map(|line| line.split_once(',').unwrap().1.to_owned()).collect()
}

async fn record_codes(cluster: &StoredCluster) -> Vec<String> {
    let settings = "--tier A=200@10.00EUR --public-opens 2025-03-01T09:00:00Z \
                    --personal-codes fans=3,presale --max-per-code 2 --code RADIO=presale,limit:4";
    create(cluster, "club", settings).await;
    let codes = export_codes(cluster).await;
    cluster.ops(&format!("codes revoke club {}", codes[1])).await;
    buy_in_east(cluster, "club", with_code(&codes[0])).await;
    buy_in_east(cluster, "club", with_code("RADIO")).await;
    codes
}

async fn check_codes(cluster: &StoredCluster, codes: &[String]) {
    assert_eq!(export_codes(cluster).await, codes);
    assert_eq!(refusal_in_west(cluster, "club", with_code(&codes[0])).await, "limit");
    assert_eq!(refusal_in_west(cluster, "club", with_code(&codes[1])).await, "code_required");
    buy_in_east(cluster, "club", with_code(&codes[2])).await;

    buy_in_east(cluster, "club", with_code("RADIO")).await;
    assert_eq!(refusal_in_west(cluster, "club", with_code("RADIO")).await, "sold_out");
}

/// The first of a row that no hold gets by itself.
const CHOSEN_SEAT: u32 = 70;

/// An order with chosen seats, whose buyer has got a message.
#[derive(Serialize, Deserialize)]
pub(super) struct SavedOpera {
    pub(super) order: SavedOrder,
    ticket: Value,
    pub(super) invoice: Value,
    message: Value,
}

impl SavedOpera {
    async fn record(cluster: &StoredCluster, seat_map: &str) -> Self {
        let settings = "--tier A=all@59.00EUR --seat-choice always --door-search --vat-rate 19";
        create(cluster, "opera", &format!("--seat-map {seat_map} {settings}")).await;
        let mut order = SavedOrder::join(cluster, EAST, "opera").await;
        buy_seats(cluster, &mut order, CHOSEN_SEAT).await;
        Self {
            ticket: ticket(&order.buyer(cluster), &order, 0).await,
            invoice: invoices(cluster, &order, 1).await[0].take(),
            message: send_message(cluster, "Rain").await[0].take(),
            order,
        }
    }

    async fn check(&self, cluster: &StoredCluster) {
        assert_contains(&send_message(cluster, "Sun").await[1], &self.message, "message");
        let mails = cluster.mail.mails_to("buyer@example.org");
        let count = |subject| mails.iter().filter(|it| it.header("Subject") == subject).count();
        assert_eq!(["Rain", "Sun"].map(count), [0, 1], "only the new message is sent");

        let old = ticket(&self.order.buyer(cluster), &self.order, 0).await;
        assert_contains(&old, &self.ticket, "chosen seat");
        let mut new = SavedOrder::join(cluster, EAST, "opera").await;
        assert_refused(&choose(cluster, &new, CHOSEN_SEAT).await, 409, "seat_taken", "a sold seat");
        buy_seats(cluster, &mut new, CHOSEN_SEAT + 2).await;
    }
}

async fn choose(cluster: &StoredCluster, order: &SavedOrder, seat: u32) -> RawAnswer {
    let buyer = order.buyer(cluster);
    assert_ne!(buyer.until(&order.reservation, &["held"]).await["first_seat"], seat);
    wait_until("both regions have reported their free seats", async || {
        get(&buyer, "/v1/concerts/opera/seats").await["complete"] == true
    })
    .await;
    let path = format!("/v1/reservations/{}/seats", order.reservation);
    buyer.call("PUT", &path, &json!({"first_seat": seat})).await
}

async fn buy_seats(cluster: &StoredCluster, order: &mut SavedOrder, seat: u32) {
    let hold = choose(cluster, order, seat).await.json();
    assert_eq!(hold["first_seat"], seat, "{hold}");
    order.complete(cluster).await;
}

/// Returns all messages, the newest first.
async fn send_message(cluster: &StoredCluster, subject: &str) -> Value {
    cluster.ops(&format!("concert message opera --subject {subject} --text Hello --yes")).await;
    let mut all = Value::Null;
    wait_until("the message is sent", async || {
        all = cluster.ops("concert messages opera").await["messages"].take();
        all[0]["subject"] == subject && all[0]["sent"] == 1 && all[0]["done"] == true
    })
    .await;
    all
}

async fn record_pass(cluster: &StoredCluster) -> SavedOrder {
    let settings = "--tier fri=200@80.00EUR --admits fri=2025-01-01T11:00:00Z/12h \
                    --tier sat=4@90.00EUR --admits sat=2025-01-02T11:00:00Z/12h \
                    --pass weekend=fri+sat@150.00EUR";
    create(cluster, "meadow", settings).await;
    let pass = buy_in_east(cluster, "meadow", json!({"tiers": ["weekend"]})).await;
    assert_admitted(cluster, &pass).await;
    pass
}

async fn check_pass(cluster: &StoredCluster, pass: &SavedOrder) {
    buy_in_east(cluster, "meadow", json!({"tiers": ["weekend"]})).await;
    assert_eq!(refusal_in_west(cluster, "meadow", json!({"tiers": ["sat"]})).await, "sold_out");

    let used = json!({"valid": true, "first_use": false});
    assert_contains(&pass.show_at_door(cluster).await, &used, "first day");
    cluster.ops("concert change meadow --admits sat=now/12h --yes").await;
    let admits = async || pass.show_at_door(cluster).await["first_use"] == true;
    wait_until("the pass admits on the second day", admits).await;
}

async fn record_trip(cluster: &StoredCluster) -> SavedOrder {
    let settings = "--stops Berlin,Halle,Erfurt,Bamberg,München --class cabin=2@12.00EUR \
                    --trip-price cabin-3-5=20.00EUR";
    create(cluster, "express", settings).await;
    buy_in_east(cluster, "express", json!({"tiers": ["cabin-1-3"]})).await
}

async fn check_trip(cluster: &StoredCluster, trip: &SavedOrder) {
    assert_admitted(cluster, trip).await;
    let overlapping = json!({"tiers": ["cabin-2-4"]});
    assert_eq!(refusal_in_west(cluster, "express", overlapping).await, "sold_out");
    let onward = buy_in_east(cluster, "express", json!({"tiers": ["cabin-3-5"]})).await;
    let sold = onward.buyer(cluster).poll(&onward.reservation).await.json();
    assert_eq!(sold["amount"]["amount"], 4000);
}

fn poster_path(definition: &Value) -> String {
    format!("/pictures/{}.jpg", text(&definition["picture"]))
}

/// The draft also has the settings of 0.1.3 that no other concert has.
async fn record_draft(cluster: &StoredCluster) -> String {
    let poster = quoted(&root().join("region-node/documents/src/wallet/icon.png"));
    let create = format!(
        "concert create premiere --tier A=200@10.00EUR --shards 1 --draft --picture {poster} \
         --announce-at 2025-01-01T11:00:00Z --unlisted --translate de:title=Auftakt \
         --starts 2025-06-12T18:00:00Z --remind-before 24h \
         --vat-rate 0 --vat-id XX456 --vat-exemption Culture"
    );
    cluster.ops(&create).await;
    let path = poster_path(&read_definitions(cluster, &CONCERTS).await["premiere"]);
    wait_until_served(cluster, &path).await;
    let poster = ask(cluster, EAST, "GET", &path).await.body;
    std::fs::write(cluster.home.join("poster.jpg"), poster).unwrap();

    let url = text(&cluster.ops("concert preview premiere").await["url"]);
    url[url.find("/concerts/").unwrap()..].to_owned()
}

async fn check_draft(cluster: &StoredCluster, preview: &str, definition: &Value) {
    let poster = std::fs::read(cluster.home.join("poster.jpg")).unwrap();
    for region in [EAST, WEST] {
        assert_eq!(ask(cluster, region, "GET", "/concerts/premiere").await.status, 404);
        let page = ask(cluster, region, "GET", preview).await.text();
        assert!(page.contains(&text(&definition["picture"])), "{page}");
        assert_eq!(ask(cluster, region, "GET", &poster_path(definition)).await.body, poster);
    }

    cluster.ops("concert publish premiere").await;
    wait_until_served(cluster, "/concerts/premiere").await;
    SavedOrder::buy(cluster, EAST, "premiere").await;
}
