//! Tests of a draw in one region, from the entries to the reserves.

use futures::{StreamExt as _, stream};
use harness::{TestRegion, TestRegionSpec};
use region_api::Timestamp;
use region_api::draw::{self, DrawHash, VerifiedDraw, merkle};
use region_api::wire::{DrawReceipt, DrawResult, DrawState, DrawStatus};
use serde_json::{Value, json};
use std::collections::BTreeSet;
use std::time::Duration;
use tests::buyer::{Buyer, reservation};
use tests::crowd::{crowd_size, verify_books};
use tests::raw_http::{ask, assert_refused, call};
use tests::seats::{create_in_region, hall_with_rows, one_tier_definition};
use tests::{wait_until, wait_within};
use uuid::Uuid;

use super::fixtures::*;

const HOUR_MS: u64 = 3_600_000;

/// A concert in the draw `ballot`, whose entry opens and closes within hours of `now_ms`.
pub(super) fn ballot(now_ms: u64, totals: [u32; 2]) -> Value {
    let at = |hours| Timestamp::from_ms(now_ms + hours * HOUR_MS);
    let draw = json!({ "name": "ballot", "entry_opens_at": at(1), "entry_closes_at": at(2) });
    let more = json!({ "draw": draw, "sale_opens_at": at(2), "shards": 4 });
    let mut concert = definition(totals[0], more);
    concert["tiers"][1]["total"] = totals[1].into();
    concert
}

/// Sets times of the draw in the database, which operators cannot do once the entry is open.
async fn move_times(test_region: &TestRegion, set: &str, times: Value) {
    let update = format!("UPDATE concert SET draw = draw || $1, version = version + 1 {set}");
    test_region.sql().await.unwrap().execute(&update, &[&times]).await.unwrap();
}

pub(super) async fn open_entry(test_region: &TestRegion, concerts: &[&str]) {
    move_times(test_region, "", json!({ "entry_opens_at": Timestamp::from_ms(now_ms()) })).await;
    for concert in concerts {
        wait_until("the node shows the open entry", async || {
            test_region.public_concert(concert).await.unwrap().draw_state == Some(DrawState::Open)
        })
        .await;
    }
}

/// Closes the entry and opens the sale. The draw follows at once.
pub(super) async fn close_entry(test_region: &TestRegion, concert: &str) {
    let at = |later_ms| Timestamp::from_ms(now_ms() + later_ms);
    let times = json!({ "entry_closes_at": at(1), "draw_at": at(2) });
    move_times(test_region, ", sale_opens_at = now()", times).await;
    wait_within(Duration::from_mins(2), "the node shows the closed entry", async || {
        test_region.public_concert(concert).await.unwrap().draw_state > Some(DrawState::Open)
    })
    .await;
}

async fn get(test_region: &TestRegion, path: &str) -> String {
    let answer = ask(test_region.public(), "GET", path, &[], b"").await;
    assert_eq!(answer.status, 200, "{path}: {}", answer.text());
    answer.text()
}

pub(super) async fn until_state(test_region: &TestRegion, state: DrawState) -> DrawStatus {
    let status = async || -> DrawStatus {
        serde_json::from_str(&get(test_region, "/v1/draws/ballot").await).unwrap()
    };
    wait_within(Duration::from_mins(2), state.as_str(), async || status().await.state == state)
        .await;
    status().await
}

async fn verified_file(test_region: &TestRegion) -> VerifiedDraw {
    let file = get(test_region, "/v1/draws/ballot/file").await;
    draw::verify_file(&file, &test_region.beacon_key().unwrap()).unwrap()
}

/// A buyer with one join.
#[derive(Clone)]
pub(super) struct Entrant {
    pub(super) buyer: Buyer,
    pub(super) id: String,
}

impl Entrant {
    pub(super) async fn new(test_region: &TestRegion, quantity: u32) -> Self {
        Self::join(Buyer::new(test_region).await, "demo", quantity, &["A"]).await
    }

    pub(super) async fn join(buyer: Buyer, concert: &str, quantity: u32, tiers: &[&str]) -> Self {
        let body = json!({ "request_id": Uuid::new_v4(), "quantity": quantity, "tiers": tiers });
        let answer =
            buyer.call("POST", &format!("/v1/concerts/{concert}/reservations"), &body).await;
        assert_eq!(answer.status, 202, "{}", answer.text());
        Self { id: reservation(&answer), buyer }
    }

    async fn receipt(&self) -> DrawReceipt {
        let path = format!("/v1/reservations/{}/draw", self.id);
        serde_json::from_value(self.buyer.call("GET", &path, &Value::Null).await.json()).unwrap()
    }

    pub(super) async fn until(&self, status: &str) -> Value {
        self.buyer.until(&self.id, &[status]).await
    }
}

fn assert_path_leads_to_seal(receipt: &DrawReceipt, status: &DrawStatus) {
    let path: Vec<DrawHash> = receipt.path.iter().map(|hash| hash.parse().unwrap()).collect();
    let (leaf, seal) = (merkle::leaf(receipt.line.as_ref().unwrap()), &status.seals[0]);
    let (index, leaves) = (receipt.index.unwrap() as usize, seal.count as usize + 1);
    assert_eq!(merkle::root_from_path(leaf, index, leaves, &path).unwrap().to_string(), seal.root);
}

/// Tier A has two tickets, and B none.
async fn assert_entries_must_fit_a_tier(test_region: &TestRegion) {
    for (quantity, tiers, any_quantity, status) in [
        (3, &["A", "B"][..], false, 422),
        (1, &["B"], true, 422),
        (3, &["A"], true, 202),
        (2, &["B", "A"], false, 202),
    ] {
        let buyer = Buyer::new(test_region).await;
        let body = json!({ "request_id": Uuid::new_v4(), "quantity": quantity, "tiers": tiers,
                           "any_quantity": any_quantity });
        let answer = buyer.call("POST", "/v1/concerts/demo/reservations", &body).await;
        assert_eq!(answer.status, status, "{body}: {}", answer.text());
        if status == 202 {
            buyer.cancel(&reservation(&answer)).await;
        }
    }
}

/// More entrants than one block of a list has.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn winners_then_reserves_then_later_buyers_get_tickets_and_every_entrant_has_a_proof() {
    let test_region =
        &region_with_spec(TestRegionSpec::default(), 0, ballot(now_ms(), [2, 0])).await;
    let early = Buyer::new(test_region).await.ask(Uuid::new_v4(), 1).await;
    assert_refused(&early, 409, "sale_not_open", "a join before the entry opens");
    open_entry(test_region, &["demo"]).await;
    assert_entries_must_fit_a_tier(test_region).await;
    let entering = stream::iter(0..crowd_size(1_100)).map(|_| Entrant::new(test_region, 1));
    let entrants: Vec<Entrant> = entering.buffer_unordered(50).collect().await;
    let withdrawn = Entrant::new(test_region, 1).await;
    withdrawn.buyer.cancel(&withdrawn.id).await;
    let changed = test_region.create_concert("demo", ballot(now_ms(), [2, 0])).await;
    assert!(changed.unwrap_err().to_string().contains("cannot change once its entry has opened"));

    test_region.withhold_beacon(true).await.unwrap();
    close_entry(test_region, "demo").await;
    let late = Entrant::new(test_region, 1).await;
    let sealed = until_state(test_region, DrawState::Sealed).await;
    assert_eq!(sealed.seals[0].count, entrants.len() as u64);
    assert_eq!(
        query_number(test_region, "SELECT count(*) FROM ledger WHERE kind = 'hold'").await,
        0
    );
    test_region.withhold_beacon(false).await.unwrap();
    let status = until_state(test_region, DrawState::Done).await;

    let receipts = stream::iter(&entrants).map(async |it| (it.receipt().await, it.clone()));
    let mut by_number: Vec<_> = receipts.buffer_unordered(8).collect().await;
    by_number.sort_by_key(|(receipt, _)| receipt.number.clone());
    for (place, (receipt, _)) in (1_u64..).zip(&by_number) {
        assert_path_leads_to_seal(receipt, &status);
        assert!(receipt.place.unwrap().abs_diff(place) <= entrants.len() as u64 / 1_000, "{place}");
        let expected = match place {
            1..=2 => DrawResult::Won,
            3..=8 => DrawResult::Reserve,
            _ => DrawResult::Lost,
        };
        assert_eq!(receipt.result, expected, "{place}");
    }
    assert_eq!(verified_file(test_region).await.outcome.winners.len(), 2);
    assert_eq!(withdrawn.receipt().await.result, DrawResult::Withdrawn);
    assert_eq!(late.receipt().await.result, DrawResult::TooLate);
    assert_eq!(by_number[8].1.until("rejected").await["reason"], "sold_out");

    // The first winner keeps the ticket. The other one passes through all reserves.
    for (_, entrant) in &by_number[1..8] {
        entrant.until("held").await;
        assert_eq!(late.buyer.poll(&late.id).await.json()["status"], "queued");
        entrant.buyer.cancel(&entrant.id).await;
    }
    late.until("held").await;
    by_number[0].1.until("held").await;
    verify_books(test_region).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_person_wins_once_by_ranked_wishes_and_a_group_wins_whole_or_not_at_all() {
    let (test_region, now_ms) =
        (&TestRegion::start(TestRegionSpec::default()).await.unwrap(), now_ms());
    test_region.create_concert("friday", ballot(now_ms, [1, 1])).await.unwrap();
    test_region.create_concert("saturday", ballot(now_ms, [3, 1])).await.unwrap();
    open_entry(test_region, &["friday", "saturday"]).await;

    let fan = Buyer::new(test_region).await;
    let replaced = Entrant::join(fan.clone(), "friday", 1, &["A"]).await;
    fan.cancel(&replaced.id).await;
    let friday = Entrant::join(fan.clone(), "friday", 1, &["A", "B"]).await;
    let saturday = Entrant::join(fan.clone(), "saturday", 1, &["A", "B"]).await;
    let order = [(&saturday, "B"), (&friday, "A"), (&friday, "B"), (&saturday, "A")];
    let wishes = order.map(|(entrant, tier)| json!({ "reservation": entrant.id, "tier": tier }));
    let rank =
        async || fan.call("PUT", "/v1/draws/ballot/wishes", &json!({ "wishes": wishes })).await;
    assert_eq!(rank().await.status / 100, 2);
    let mut groups = Vec::new();
    for _ in 0..2 {
        groups.push(Entrant::join(Buyer::new(test_region).await, "saturday", 2, &["A"]).await);
    }

    close_entry(test_region, "saturday").await;
    until_state(test_region, DrawState::Done).await;
    assert_eq!(rank().await.status, 409, "wishes after the close");
    assert_eq!(saturday.until("held").await["tier"], "B");
    friday.until("rejected").await;
    let (won, other) = (saturday.receipt().await, friday.receipt().await);
    assert_eq!((won.result, other.result), (DrawResult::Won, DrawResult::OtherEntry));
    assert_eq!(won.number, other.number);
    assert_eq!(verified_file(test_region).await.persons, 3);
    let results = [groups[0].receipt().await.result, groups[1].receipt().await.result];
    assert!(results.contains(&DrawResult::Won) && results.contains(&DrawResult::Reserve));
    let held = "SELECT sum(quantity) FROM reservation WHERE state = 'held'";
    assert_eq!(query_number(test_region, held).await, 3, "one ticket of the three in A is left");

    let (admin, token) = (test_region.nodes[0].admin, test_region.admin().unwrap().token);
    let demand = call(admin, &token, "GET", "/v1/draws/ballot/demand", &Value::Null).await.json();
    let of_groups =
        json!({ "concert": "saturday", "tier": "A", "rank": 1, "persons": 2, "tickets": 4 });
    assert!(demand["wishes"].as_array().unwrap().contains(&of_groups), "{demand}");
    verify_books(test_region).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn entries_that_redis_loses_return_to_the_draw_or_later_behind_its_reserves() {
    let spec = TestRegionSpec {
        nodes: vec![vec!["intake"], vec!["intake", "allocator", "recycler"]],
        ..Default::default()
    };
    let mut test_region = region_with_spec(spec, 0, ballot(now_ms(), [1, 0])).await;
    open_entry(&test_region, &["demo"]).await;
    let mut entrants = vec![Entrant::new(&test_region, 1).await];
    let stored = async |test_region: &TestRegion, count| {
        query_number(test_region, "SELECT count(*) FROM draw_entry").await == count
    };
    wait_until("the first entry is copied", async || stored(&test_region, 1).await).await;

    // Without a coordinator, further entries are only in Redis.
    test_region.nodes[1].kill();
    for _ in 0..5 {
        entrants.push(Entrant::new(&test_region, 1).await);
    }
    let absent = Entrant::new(&test_region, 1).await;
    test_region.redis.kill();
    std::fs::remove_dir_all(test_region.redis.folder().join("appendonlydir")).unwrap();
    test_region.redis.start_again().await.unwrap();
    test_region.nodes[1].start_again(&[]).unwrap();
    test_region.wait_until_ready().await.unwrap();
    let mut polls = tokio::time::interval(Duration::from_millis(600));
    wait_until("the polled entries are back", async || {
        polls.tick().await;
        for Entrant { buyer, id } in &entrants {
            assert_eq!(buyer.poll(id).await.json()["status"], "queued");
        }
        stored(&test_region, 6).await
    })
    .await;

    close_entry(&test_region, "demo").await;
    until_state(&test_region, DrawState::Done).await;
    let mut by_number = Vec::new();
    for entrant in &entrants {
        by_number.push((entrant.receipt().await.number.unwrap(), entrant));
    }
    by_number.sort_by_key(|(number, _)| number.clone());
    assert_eq!(BTreeSet::from_iter(by_number.iter().map(|(number, _)| number)).len(), 6);
    for (_, loser) in &by_number[4..] {
        loser.until("rejected").await;
    }
    let waiting = "SELECT count(*) FROM waitlist";
    wait_until("the last entry is behind the three reserves", async || {
        polls.tick().await;
        absent.until("queued").await;
        query_number(&test_region, waiting).await == 4
    })
    .await;
    for (_, entrant) in &by_number[..4] {
        entrant.until("held").await;
        entrant.buyer.cancel(&entrant.id).await;
    }
    absent.until("held").await;
    verify_books(&test_region).await;
}

/// Each night has four rows of seven seats, and seven parties of four want either.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn all_winners_are_seated_and_those_of_a_cancelled_night_get_what_is_left_of_the_other() {
    let east = &TestRegion::start(TestRegionSpec::default()).await.unwrap();
    east.withhold_beacon(true).await.unwrap();
    let (mut concert, map) = (ballot(now_ms(), [0, 0]), hall_with_rows(&[7; 4]));
    for field in ["seat_map", "tiers"] {
        concert[field] = one_tier_definition(&map)[field].clone();
    }
    for night in ["friday", "saturday"] {
        create_in_region(east, night, &map, concert.clone()).await;
    }
    open_entry(east, &["friday", "saturday"]).await;
    let mut fans = Vec::new();
    for _ in 0..7 {
        let fan = Buyer::new(east).await;
        let friday = Entrant::join(fan.clone(), "friday", 4, &["A"]).await;
        fans.push((friday, Entrant::join(fan, "saturday", 4, &["A"]).await));
    }
    close_entry(east, "saturday").await;
    until_state(east, DrawState::Sealed).await;
    Entrant::join(Buyer::new(east).await, "saturday", 4, &["A"]).await;
    operate(east, "/v1/concerts/friday/cancel").await;
    east.withhold_beacon(false).await.unwrap();

    let status = until_state(east, DrawState::Done).await;
    assert!(status.terms.ends_with(" friday/A=28:7x4,saturday/A=28:@1"), "{}", status.terms);
    assert_eq!(verified_file(east).await.outcome.winners.len(), 7);
    let mut by_number = Vec::new();
    for (friday, saturday) in &fans {
        by_number.push((saturday.receipt().await, friday.receipt().await.result, saturday));
    }
    by_number.sort_by_key(|(receipt, ..)| receipt.number.clone());
    for (place, (receipt, of_friday, saturday)) in by_number.iter().enumerate() {
        let (results, status) = match place {
            0 => ((DrawResult::Won, DrawResult::Reserve), "held"),
            1..4 => ((DrawResult::Won, DrawResult::Reserve), "queued"),
            _ => ((DrawResult::OtherEntry, DrawResult::Won), "held"),
        };
        assert_eq!((*of_friday, receipt.result), results, "place {place}");
        saturday.until(status).await;
    }

    // The next winner of Friday comes before the buyer who joined after the close.
    let (_, _, leaving) = &by_number[6];
    leaving.buyer.cancel(&leaving.id).await;
    by_number[1].2.until("held").await;
    verify_books(east).await;
}
