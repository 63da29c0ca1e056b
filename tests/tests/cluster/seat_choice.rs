//! Buyers in three regions choose seats of the pool and of other regions, also during a cut.

use crate::support::{join, run_ops};
use futures::future::join_all;
use harness::TestCluster;
use lab::test_sale::TestSale as _;
use region_api::{OrderNumber, ReservationId, SeatSet};
use serde_json::{Value, json};
use tests::raw_http::assert_refused;
use tests::seats::{
    SeatedHold, create_in_cluster, free_seats, hall_with_rows, one_tier_definition, seats,
};
use tests::wait_until;

const CONCERT: &str = "choice";
const EAST: usize = 0;
const WEST: usize = 1;

/// A part of the scenario of ticket moves.
pub(crate) async fn run(servers: &TestCluster) {
    // In rows of two, the rule on single seats refuses nothing.
    let map = hall_with_rows(&[2; 50]);
    let mut definition = one_tier_definition(&map);
    definition["seat_choice"] = json!("always");
    definition["hold_ms"] = json!(1_800_000);
    create_in_cluster(servers, CONCERT, &map, definition).await;
    wait_until_all_show(servers, map.seats()).await;

    Box::pin(staff_get_seats_of_other_regions_without_seat_choice(servers)).await;
    let first = a_buyer_gets_a_seat_of_the_pool_and_one_of_west(servers).await;
    let holds = join_all((0..30).map(|number| hold(servers, number % 3))).await;
    let mut held: SeatSet =
        join_all(holds.iter().map(SeatedHold::seat)).await.into_iter().collect();
    held = held.union(&SeatSet::from_iter([first]));
    let wanted = map.seats().difference(&held).iter().next_back().unwrap();
    wait_until_all_show(servers, &map.seats().difference(&held)).await;
    one_of_many_gets_the_seat(&holds, wanted).await;

    a_party_closes_a_quiet_tier_only_while_a_hold_could_serve_it(servers).await;

    let in_west = Vec::from_iter(holds.iter().skip(WEST).step_by(3));
    a_cut_off_region_offers_only_its_own_seats(servers, &in_west).await;
    let verdict = servers.verify().await.unwrap();
    assert!(verdict.ok, "{:#?}", verdict.problems);
}

async fn hold(servers: &TestCluster, at: usize) -> SeatedHold {
    let (buyer, id) = join(servers, at, CONCERT, "A", 1).await;
    SeatedHold::wait_for(buyer, id).await
}

async fn wait_until_all_show(servers: &TestCluster, free: &SeatSet) {
    let tiers = json!({"A": {"open": true, "free": free}});
    for region in &servers.regions {
        wait_until("every region shows all free seats", async || {
            let shown = free_seats(region.node.public, CONCERT).await;
            shown["complete"] == true && shown["tiers"] == tiers
        })
        .await;
    }
}

/// Waits for a seat in this part of the leader's view, and returns the worst.
async fn seat_in(servers: &TestCluster, concert: &str, pointer: &str) -> u32 {
    let (leader, mut found) = (servers.operator().unwrap(), None);
    wait_until(pointer, async || {
        let view: Value = leader.get(&format!("/v1/quota/{concert}")).await.unwrap();
        let set = view["tiers"][0]["seats"].pointer(pointer).and_then(Value::as_str);
        found = seats(set.unwrap_or_default()).iter().next_back();
        found.is_some()
    })
    .await;
    found.unwrap()
}

/// A seat of the pool, or of another region than west: after many holds, the reserves may have
/// emptied the pool. West must be silent.
async fn worst_seat_shown_in_east(servers: &TestCluster) -> u32 {
    let mut found = None;
    wait_until("east shows a free seat", async || {
        let shown = free_seats(servers.regions[EAST].node.public, CONCERT).await;
        found = seats(shown["tiers"]["A"]["free"].as_str().unwrap_or_default()).iter().next_back();
        shown["complete"] == false && found.is_some()
    })
    .await;
    found.unwrap()
}

/// Returns the buyer's last seat.
async fn a_buyer_gets_a_seat_of_the_pool_and_one_of_west(servers: &TestCluster) -> u32 {
    let buyer = hold(servers, EAST).await;
    for owner in ["/unallocated", "/slices/west"] {
        let seat = seat_in(servers, CONCERT, owner).await;
        let answer = buyer.choose_until_decided(seat).await;
        assert_eq!(answer.json()["first_seat"], seat, "{owner}: {}", answer.text());
    }
    buyer.seat().await
}

async fn staff_get_seats_of_other_regions_without_seat_choice(servers: &TestCluster) {
    let map = hall_with_rows(&[2; 50]);
    create_in_cluster(servers, "staff", &map, one_tier_definition(&map)).await;
    let mut holds = Vec::new();
    for region in [EAST, WEST] {
        let (buyer, id) = join(servers, region, "staff", "A", 1).await;
        holds.push(SeatedHold::wait_for(buyer, id).await);
    }
    let (SeatedHold { buyer, id }, held) = (&holds[EAST], holds[WEST].seat().await);
    tests::buyer::pay(servers.http(), &servers.sandbox_url, &buyer.payment(id).await).await;
    buyer.until(id, &["sold"]).await;
    let run = async |line: String| {
        let output = run_ops(servers, &Vec::from_iter(line.split(' '))).await;
        (output.status.success(), String::from_utf8(output.stderr).unwrap())
    };
    let succeeds = async |line: String| {
        wait_until(&line, async || run(line.clone()).await.0).await;
    };
    let number = OrderNumber::of(&ReservationId::parse_unverified(id).unwrap());

    let mut seats = vec![held];
    for (is_blocked, is_closed) in [(false, false), (true, false), (false, true)] {
        let seat = seat_in(servers, "staff", "/slices/west").await;
        if is_blocked {
            let (_, said) = run(format!("seats block staff --numbers {held},{}", seats[1])).await;
            assert!(said.contains(". Sold: row") && said.contains(". On hold: row"), "{said}");
            succeeds(format!("seats block staff --numbers {seat}")).await;
        }
        if is_closed {
            succeeds("concert close staff".to_owned()).await;
        }
        succeeds(format!("order reseat staff {number} --numbers {seat}")).await;
        assert_eq!(buyer.until(id, &["sold"]).await["first_seat"], seat);
        seats.push(seat);
    }
}

async fn one_of_many_gets_the_seat(holds: &[SeatedHold], wanted: u32) {
    let attempts = holds.iter().map(async |hold| {
        let (before, answer) = (hold.seat().await, hold.choose_until_decided(wanted).await);
        let has_won = answer.status == 200;
        if !has_won {
            assert_refused(&answer, 409, "seat_taken", "another buyer was faster");
        }
        assert_eq!(hold.seat().await, if has_won { wanted } else { before });
        usize::from(has_won)
    });
    assert_eq!(join_all(attempts).await.into_iter().sum::<usize>(), 1);
}

async fn a_party_closes_a_quiet_tier_only_while_a_hold_could_serve_it(servers: &TestCluster) {
    let map = hall_with_rows(&[4, 3, 3]);
    let mut definition = one_tier_definition(&map);
    (definition["seat_choice"], definition["hold_ms"]) = (json!("quiet"), json!(1_800_000));
    create_in_cluster(servers, "quiet", &map, definition).await;
    let mut holds = Vec::new();
    for quantity in [4, 2] {
        let (buyer, id) = join(servers, EAST, "quiet", "A", quantity).await;
        holds.push(SeatedHold::wait_for(buyer, id).await);
    }
    let (party, place) = join(servers, WEST, "quiet", "A", 4).await;
    let shown = async || free_seats(servers.regions[EAST].node.public, "quiet").await;
    wait_until("the tier closes", async || shown().await["tiers"]["A"]["open"] == false).await;

    let payment = holds[0].buyer.payment(&holds[0].id).await;
    tests::buyer::pay(servers.http(), &servers.sandbox_url, &payment).await;
    wait_until("the tier opens", async || holds[1].choose(9).await.status == 200).await;
    assert_eq!(party.cancel(&place).await.status, 200, "the party still waits");
}

async fn a_cut_off_region_offers_only_its_own_seats(servers: &TestCluster, holds: &[&SeatedHold]) {
    servers.cut_region(WEST);
    for at in [WEST, EAST] {
        wait_until("the map is incomplete", async || {
            free_seats(servers.regions[at].node.public, CONCERT).await["complete"] == false
        })
        .await;
    }

    let (leaving, staying) = (holds[0], holds[1]);
    let own = leaving.seat().await;
    assert_eq!(leaving.buyer.cancel(&leaving.id).await.status, 200);
    assert_eq!(staying.choose_until_decided(own).await.status, 200);
    let elsewhere = worst_seat_shown_in_east(servers).await;
    assert_refused(&staying.choose(elsewhere).await, 503, "unavailable", "a seat outside west");
    assert_eq!(staying.seat().await, own);

    let used_up = "UPDATE reservation SET wishes = 30 WHERE wishes > 0";
    servers.sql(WEST).await.unwrap().batch_execute(used_up).await.unwrap();
    let refused = staying.choose_until_decided(elsewhere).await;
    assert_refused(&refused, 429, "rate_limited", "the 31st wish");

    servers.partition_proxy.heal();
    wait_until("the map is complete again", async || {
        free_seats(servers.regions[WEST].node.public, CONCERT).await["complete"] == true
    })
    .await;
}
