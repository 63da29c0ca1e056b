//! Waiting lists whose entries are in three regions. Each case has a concert that east has sold
//! out, and all run at once.

use super::office::Office;
use crate::support::{run_ops_json, run_ops_text, verify_books};
use serde_json::{Value, json};
use std::cell::Cell;
use std::time::Duration;
use tests::buyer::{Buyer, reservation};
use tests::raw_http::ask;
use tests::wait_until;
use uuid::Uuid;

pub(super) async fn run(office: &Office) {
    tokio::join!(
        Box::pin(returns_go_to_the_longest_waiting(office)),
        Box::pin(expired_and_added_tickets_are_offered(office)),
        Box::pin(a_later_tier_goes_to_the_list_first(office)),
        Box::pin(a_return_needs_an_entry_that_fits(office)),
        Box::pin(staff_write_to_the_list_and_remove_entries(office)),
    );
}

async fn returns_go_to_the_longest_waiting(office: &Office) {
    let sale = SoldOutSale::start(office, "list-order", 6, false).await;
    let entrants = sale.enter_in_turn(0..9, 1).await;
    let counts = run_ops_json(&office.cluster, &["concert", "waiting-list", sale.concert]).await;
    assert_eq!(counts["entries"], 9, "{counts}");

    let is_over = Cell::new(false);
    let returns = async {
        for ticket in 0..6 {
            assert_eq!(sale.give_back(ticket).await, 202);
            assert_eq!(sale.wait_for_offers(ticket + 1).await, Vec::from_iter(0..=ticket));
        }
        is_over.set(true);
    };
    tokio::join!(returns, sale.try_to_overtake("A", &is_over));

    let offer = sale.read_entry(&entrants[1]).await;
    let id = offer["reservation"].as_str().unwrap();
    assert_eq!(entrants[1].poll(id).await.json()["status"], "held");
    let trace = run_ops_text(&office.cluster, &["trace", id]).await;
    assert!(trace.contains("called from the waiting list"), "{trace}");

    let forget = ["people", "forget", "--yes", "--email", &sale.address(8)];
    run_ops_text(&office.cluster, &forget).await;
    let export = ["concert", "export", sale.concert, "--waiting-list"];
    let file = run_ops_text(&office.cluster, &export).await;
    let lines = ["offered", "waiting"].map(|it| file.matches(&format!("\"{it}\",1,")).count());
    assert_eq!(lines, [6, 2], "{file}");
    sale.end(&entrants).await;
}

async fn expired_and_added_tickets_are_offered(office: &Office) {
    let sale = SoldOutSale::start(office, "list-growth", 1, false).await;
    let entrants = sale.enter_in_turn(0..6, 1).await;
    assert_eq!(sale.give_back(0).await, 202);
    assert_eq!(sale.wait_for_offers(1).await, [0]);

    let expire = "
        UPDATE reservation SET hold_expires_at = now()
        WHERE state = 'held' AND hold_expires_at > now() + interval '11 hours'
          AND concert_id = (SELECT concert_id FROM concert WHERE concert = $1)";
    let east = office.cluster.sql(0).await.unwrap();
    assert_eq!(east.execute(expire, &[&sale.concert]).await.unwrap(), 1);
    assert_eq!(sale.wait_for_offers(2).await, [0, 1]);

    let (path, growth) = ("/v1/quota/list-growth/A/total", json!({"from": 1, "to": 4}));
    let _: Value = office.cluster.operator().unwrap().put(path, &growth).await.unwrap();
    assert_eq!(sale.wait_for_offers(5).await, [0, 1, 2, 3, 4]);
    assert_eq!(sale.read_entry(&entrants[5]).await["status"], "waiting");
    sale.end(&entrants).await;
}

/// East has no entry, and must keep the tier too.
async fn a_later_tier_goes_to_the_list_first(office: &Office) {
    let sale = SoldOutSale::start(office, "list-later", 1, false).await;
    let entrants = sale.enter_in_turn(1..3, 1).await;
    let (operator, path) = (office.cluster.operator().unwrap(), "/v1/concerts/list-later");
    let mut stored: Value = operator.get(path).await.unwrap();
    let mut definition = stored["definition"].take();
    let added = json!({"tier": "B", "price": definition["tiers"][0]["price"], "total": 2});
    definition["tiers"].as_array_mut().unwrap().push(added);

    let is_over = Cell::new(false);
    let offers = async {
        let _: Value = operator.put(path, &definition).await.unwrap();
        assert_eq!(sale.wait_for_offers(2).await, [1, 2]);
        is_over.set(true);
    };
    tokio::join!(offers, sale.try_to_overtake("B", &is_over));
    sale.end(&entrants).await;
}

async fn a_return_needs_an_entry_that_fits(office: &Office) {
    let sale = SoldOutSale::start(office, "list-demand", 2, true).await;
    assert_eq!(sale.give_back(0).await, 409, "nobody waits");
    let mut entrants = sale.enter_in_turn(0..1, 2).await;
    assert_eq!(sale.give_back(0).await, 409, "only a pair waits");

    entrants.extend(sale.enter_in_turn(1..2, 1).await);
    wait_until("the buyer in west is demand", async || sale.give_back(0).await == 202).await;
    assert_eq!(sale.wait_for_offers(1).await, [1]);
    assert_eq!(sale.read_entry(&entrants[0]).await["status"], "waiting");
    sale.end(&entrants).await;
}

async fn staff_write_to_the_list_and_remove_entries(office: &Office) {
    let sale = SoldOutSale::start(office, "list-staff", 1, false).await;
    let entrants = sale.enter_in_turn(0..3, 1).await;
    let twin = "UPDATE list_entry SET email = 'Fan1@list-staff.example' WHERE email = $1";
    office.cluster.sql(2).await.unwrap().execute(twin, &[&sale.address(2)]).await.unwrap();
    assert_eq!(sale.give_back(0).await, 202);
    assert_eq!(sale.wait_for_offers(1).await, [0]);

    let message = "concert message list-staff --waiting-list --subject More --text Soon --yes";
    run_ops_text(&office.cluster, &Vec::from_iter(message.split(' '))).await;
    let list = async || run_ops_json(&office.cluster, &["concert", "messages", sale.concert]).await;
    wait_until("it is sent", async || list().await["messages"][0]["done"] == true).await;
    assert_eq!(list().await["messages"][0]["sent"], 2, "one address is in two regions");

    let (staff, page) =
        (office.log_in("box_office").await, "/console/concerts/list-staff/waiting-list");
    let found = staff.post(page, &[("q", "FAN0@")]).await;
    assert!(found.text.contains("Has an offer") && !found.text.contains("fan1@"), "{found:?}");
    let removed = staff.post(page, &[("remove", &found.field("remove"))]).await;
    removed.assert_shows(200, "The entry is removed");
    assert_eq!(sale.wait_for_offers(2).await, [0, 1]);

    let remove = ["concert", "waiting-list", sale.concert, "--yes", "--remove", &sale.address(1)];
    let removed = run_ops_json(&office.cluster, &remove).await;
    assert_eq!(removed["removed"].as_array().unwrap().len(), 2, "{removed}");
    staff.get(page).await.assert_shows(200, "No entry was found");
    sale.end(&entrants).await;
}

/// Needs a cluster of its own, which loses west. Entrants 1 and 4 are there.
pub(super) async fn survive_a_cut_and_a_write_off(mut office: Office) {
    const WEST: usize = 1;
    let sale = SoldOutSale::start(&office, "list-faults", 3, false).await;
    sale.enter_in_turn(1..6, 1).await;
    for other in [0, 2] {
        office.cluster.cut_one_way(other, WEST);
        office.cluster.cut_one_way(WEST, other);
    }
    office.cluster.cut_region(WEST);
    assert_eq!(sale.give_back(0).await, 202);
    assert_eq!(sale.wait_for_offers(1).await, [2], "the others go on without west");

    office.cluster.partition_proxy.heal();
    let SoldOutSale { concert, owner, order, .. } = sale;
    office.cluster.wait_until_ready().await.unwrap();
    wait_for_a_new_round_in_east(&office).await;
    let sale = SoldOutSale { office: &office, concert, owner, order };
    assert_eq!(sale.give_back(1).await, 202);
    assert_eq!(sale.wait_for_offers(2).await, [1, 2], "west has kept its places");

    let SoldOutSale { owner, order, .. } = sale;
    office.cluster.regions[WEST].node.kill();
    let write_off = "region write-off west --yes --fenced wiped --sold list-faults/A=0";
    run_ops_text(&office.cluster, &Vec::from_iter(write_off.split(' '))).await;
    let sale = SoldOutSale { office: &office, concert, owner, order };
    assert_eq!(sale.wait_for_offers(3).await, [1, 2, 3], "the lost offer's ticket is free");
    assert_eq!(sale.give_back(2).await, 202);
    assert_eq!(sale.wait_for_offers(4).await, [1, 2, 3, 5]);
    verify_books(&office.cluster).await;
}

/// A round whose question the cut has swallowed still plans without west. Only a later round reads
/// the cleared column, and fills it again.
async fn wait_for_a_new_round_in_east(office: &Office) {
    let east = office.cluster.sql(0).await.unwrap();
    east.execute("UPDATE list_due SET open_tickets = NULL", &[]).await.unwrap();
    let cleared = "SELECT FROM list_due WHERE open_tickets IS NULL";
    wait_until("east has asked again", async || east.query(cleared, &[]).await.unwrap().is_empty())
        .await;
}

/// A concert whose tickets one buyer has. Its entrants have numbers below ten.
struct SoldOutSale<'a> {
    office: &'a Office,
    concert: &'static str,
    owner: Buyer,
    order: Value,
}

impl<'a> SoldOutSale<'a> {
    async fn start(office: &'a Office, concert: &'static str, total: u32, if_wanted: bool) -> Self {
        let price = json!({"amount": 900, "currency": "EUR"});
        let definition = json!({"tiers": [{"tier": "A", "price": price, "total": total}],
            "max_per_order": 6, "max_per_person": 6, "waiting_list_hold_ms": 43_200_000,
            "refundable": true, "refundable_if_wanted": if_wanted});
        office.cluster.create_concert(concert, definition).await.unwrap();
        let (owner, order) = office.buy(0, concert, "A", total, "owner@lists.example").await;

        let path = format!("/v1/concerts/{concert}");
        for region in &office.cluster.regions {
            wait_until("the concert is sold out", async || {
                let shown = ask(region.node.public, "GET", &path, &[], b"").await.json();
                shown["tiers"][0]["availability"] == "sold_out"
            })
            .await;
        }
        Self { office, concert, owner, order }
    }

    fn address(&self, entrant: usize) -> String {
        format!("fan{entrant}@{}.example", self.concert)
    }

    fn list_path(&self) -> String {
        format!("/v1/concerts/{}/waiting-list", self.concert)
    }

    /// Each enters in the next region. They confirm in reverse order, which must not matter.
    async fn enter_in_turn(&self, numbers: std::ops::Range<usize>, quantity: u32) -> Vec<Buyer> {
        let node = |number: usize| self.office.cluster.regions[number % 3].node.public;
        let mut entrants = Vec::new();
        for number in numbers.clone() {
            let buyer = Buyer::at(node(number)).await;
            let body = json!({"quantity": quantity, "tiers": ["A"], "later_tiers": true,
                "email": self.address(number)});
            let entered = buyer.call("PUT", &self.list_path(), &body).await;
            assert_eq!(entered.status, 200, "{}", entered.text());
            entrants.push(buyer);
        }

        for number in numbers.rev() {
            let link = || self.office.mail.linked_paths(&self.address(number), "/confirm?").pop();
            wait_until("the first mail arrives", async || link().is_some()).await;
            let confirmed = ask(node(number), "POST", &link().unwrap(), &[], b"").await;
            assert!(confirmed.status < 400, "{}", confirmed.text());
        }
        entrants
    }

    async fn read_entry(&self, entrant: &Buyer) -> Value {
        entrant.call("GET", &self.list_path(), &Value::Null).await.json()
    }

    /// Returns the status of the answer.
    async fn give_back(&self, ticket: usize) -> u16 {
        let id = self.order["reservation"].as_str().unwrap();
        let body = json!({"tickets": [self.order["tickets"][ticket]]});
        self.owner.call("POST", &format!("/v1/reservations/{id}/refund"), &body).await.status
    }

    /// Waits for this many mails with offers. Returns the entrant of each.
    async fn wait_for_offers(&self, count: usize) -> Vec<usize> {
        let links = |number| self.office.mail.linked_paths(&self.address(number), "key=hold");
        let offers = || Vec::from_iter((0..10).flat_map(|it| vec![it; links(it).len()]));
        let what = format!("{} has made {count} offers", self.concert);
        wait_until(&what, async || offers().len() >= count).await;
        offers()
    }

    /// Joins in all regions in turn. No join may get a hold.
    async fn try_to_overtake(&self, tier: &str, is_over: &Cell<bool>) {
        let regions = self.office.cluster.regions.iter();
        let rivals = futures::future::join_all(regions.map(|it| Buyer::at(it.node.public))).await;
        for rival in rivals.iter().cycle().take_while(|_| !is_over.get()) {
            let answer = rival.ask_for(self.concert, tier, Uuid::new_v4(), 1).await;
            if answer.status < 300 {
                let decided = rival.until(&reservation(&answer), &["held", "rejected"]).await;
                assert_eq!(decided["status"], "rejected", "a join has passed the list");
            }
            tokio::time::sleep(Duration::from_millis(50)).await;
        }
    }

    /// Gives up the offers, so that the cluster can come to rest. Nobody may wait for them then.
    async fn end(&self, entrants: &[Buyer]) {
        let mut offers = Vec::new();
        for entrant in entrants {
            if let Some(id) = self.read_entry(entrant).await["reservation"].as_str() {
                offers.push((entrant, id.to_owned()));
            } else {
                entrant.call("DELETE", &self.list_path(), &Value::Null).await;
            }
        }
        for (entrant, id) in offers {
            entrant.cancel(&id).await;
        }
    }
}
