//! All servers of a region are killed while a crowd waits there, or its network is cut, in
//! one direction and in both. Each time its buyers continue in other regions with the sessions that
//! they have, and everybody gets a final answer when the region is back.
//!
//! With `BOXOFFICE_TEST_BUYERS=5000`, the cuts have as many buyers as the kill.

use crate::long_holds::{concert_with_long_holds, start_buyers_with_long_holds};
use crate::support::{
    buyers, concert_definition, crowd_size, is_queue_late, start_cluster, verify_books,
    wait_until_settled, wait_until_stocked,
};
use futures::StreamExt as _;
use futures::stream;
use harness::{StateWait, TestCluster, TestClusterSpec};
use serde_json::{Value, json};
use std::assert_matches;
use std::time::{Duration, Instant};
use test_size::small_or_full;
use tests::wait_until;
use uuid::Uuid;

const EAST: usize = 0;
/// Requests of the crowd at the same time.
const AT_ONCE: usize = 48;

/// A buyer whose session began in east.
struct WaitingBuyer {
    concert: &'static str,
    session: String,
    /// Ids of the reservations in all regions.
    reservations: Vec<String>,
}

fn url(test_cluster: &TestCluster, at: usize, path: &str) -> String {
    format!("http://{}{path}", test_cluster.regions[at].node.public)
}

/// Joins once. Returns the status and the body.
async fn join(
    test_cluster: &TestCluster,
    at: usize,
    buyer: &WaitingBuyer,
    request_id: Uuid,
) -> (u16, Value) {
    let body = json!({"request_id": request_id, "quantity": 1, "tiers": ["A"]});
    let path = format!("/v1/concerts/{}/reservations", buyer.concert);
    let request = test_cluster.http().post(url(test_cluster, at, &path));
    match request.bearer_auth(&buyer.session).json(&body).send().await {
        Ok(answer) => (answer.status().as_u16(), answer.json().await.unwrap_or(Value::Null)),
        Err(error) => (0, json!(format!("{error:?}"))),
    }
}

async fn arrive(test_cluster: &TestCluster, concert: &'static str) -> WaitingBuyer {
    let begun = test_cluster.http().post(url(test_cluster, EAST, "/v1/session")).json(&json!({}));
    let begun: Value = begun.send().await.unwrap().json().await.unwrap();
    let session = begun["session"].as_str().unwrap().to_owned();
    let mut buyer = WaitingBuyer { concert, session, reservations: Vec::new() };
    let (request_id, deadline) = (Uuid::new_v4(), Instant::now() + Duration::from_secs(20));
    let (mut status, mut joined) = join(test_cluster, EAST, &buyer, request_id).await;
    assert!(status == 202 || is_queue_late(&joined), "{status} {joined}");
    while is_queue_late(&joined) && Instant::now() < deadline {
        tokio::time::sleep(Duration::from_millis(200)).await;
        (status, joined) = join(test_cluster, EAST, &buyer, request_id).await;
    }
    assert_matches!(status, 200 | 202, "{status} {joined}");
    buyer.reservations.push(joined["reservation"].as_str().unwrap().to_owned());
    buyer
}

/// Creates a concert with few tickets, and joins it in east with this number of buyers.
async fn crowd_in_east(
    test_cluster: &TestCluster,
    concert: &'static str,
    size: usize,
) -> Vec<WaitingBuyer> {
    let mut few = concert_definition(30);
    few["hold_ms"] = json!(600_000);
    test_cluster.create_concert(concert, few).await.unwrap();
    let arriving = (0..size).map(|_| arrive(test_cluster, concert));
    stream::iter(arriving).buffer_unordered(AT_ONCE).collect().await
}

/// All buyers ask again in the other regions. Within 20 s, 99 % of them must have a place there.
async fn all_move_on(test_cluster: &TestCluster, crowd: &mut [WaitingBuyer]) {
    let (size, deadline) = (crowd.len(), Instant::now() + Duration::from_secs(20));
    let moving = crowd.iter_mut().enumerate();
    let refused: Vec<String> = stream::iter(moving)
        .map(|(n, buyer)| move_on(test_cluster, 1 + n % 2, buyer, deadline))
        .buffer_unordered(size)
        .filter_map(std::future::ready)
        .collect()
        .await;
    assert!(
        refused.len() * 100 <= size,
        "{} of {size} buyers have no place elsewhere: {:?}",
        refused.len(),
        refused.iter().take(5).collect::<Vec<_>>()
    );
}

/// Asks again in another region until `deadline`. Returns the last answer if the buyer got no
/// place.
async fn move_on(
    test_cluster: &TestCluster,
    at: usize,
    buyer: &mut WaitingBuyer,
    deadline: Instant,
) -> Option<String> {
    let mut last = String::new();
    while Instant::now() < deadline {
        let (status, answer) = join(test_cluster, at, buyer, Uuid::new_v4()).await;
        // An earlier join may have been stored although it was not confirmed.
        if status == 202 || (status == 200 && !last.is_empty()) {
            assert_ne!(answer["region"], "east", "{answer}");
            buyer.reservations.push(answer["reservation"].as_str().unwrap().to_owned());
            return None;
        }
        assert_matches!(status, 0 | 503, "{status} {answer}");
        let pause = answer["retry_after_ms"].as_u64().unwrap_or(500);
        last = format!("{status} {answer}");
        tokio::time::sleep(Duration::from_millis(pause)).await;
    }
    Some(last)
}

/// Polls until a reservation is final. Tickets on hold are given back.
async fn final_status(test_cluster: &TestCluster, session: &str, reservation: &str) -> String {
    let path = url(test_cluster, 1, &format!("/v1/reservations/{reservation}"));
    let wait = StateWait::seconds(60).every_ms(800);
    loop {
        let answer = test_cluster.http().get(&path).bearer_auth(session).send().await.unwrap();
        let (status, seen) = (answer.status(), answer.json::<Value>().await.unwrap());
        match seen["status"].as_str() {
            Some("held") => {
                let given_back = test_cluster.http().delete(&path).bearer_auth(session);
                given_back.send().await.unwrap();
            }
            Some("queued") | None => {}
            Some(done) => return done.to_owned(),
        }
        assert!(wait.pause().await, "{status} {seen}");
    }
}

/// Closes the sale, and waits for the final answer to every accepted join.
async fn all_get_final_answers(test_cluster: &TestCluster, crowd: &[WaitingBuyer]) {
    let path = format!("/v1/concerts/{}", crowd[0].concert);
    let close = test_cluster.operator().unwrap();
    let _: Value = close.post(&format!("{path}/close"), &json!({})).await.unwrap();
    wait_until("the sale is closed everywhere", async || {
        let shown = (0..3).map(|at| test_cluster.http().get(url(test_cluster, at, &path)).send());
        let mut closed = true;
        for shown in futures::future::join_all(shown).await {
            closed &= shown.unwrap().json::<Value>().await.unwrap()["state"] == "closed";
        }
        closed
    })
    .await;
    let all = crowd.iter().flat_map(|buyer| {
        buyer.reservations.iter().map(|reservation| (buyer.session.as_str(), reservation.as_str()))
    });
    let ends: Vec<String> = stream::iter(all)
        .map(|(session, reservation)| final_status(test_cluster, session, reservation))
        .buffer_unordered(AT_ONCE)
        .collect()
        .await;
    let expected = ["rejected", "cancelled"];
    let other = ends.iter().find(|end| !expected.contains(&end.as_str()));
    assert_eq!(other, None, "nobody has paid");
}

/// Ways in which east is lost.
#[derive(Clone, Copy)]
enum RegionFault {
    Killed,
    /// East reaches the other regions, but they do not reach it.
    CutOneWay,
    /// East has no connection to other regions or arbiters.
    CutBothWays,
}

impl RegionFault {
    fn begin(self, test_cluster: &mut TestCluster) {
        match self {
            Self::Killed => {
                let east = &mut test_cluster.regions[EAST];
                east.node.kill();
                east.redis.kill();
                east.postgres.kill();
            }
            Self::CutOneWay => test_cluster.partition_proxy.cut_all_callers("east"),
            Self::CutBothWays => {
                Self::CutOneWay.begin(test_cluster);
                (1..3).for_each(|other| test_cluster.cut_one_way(EAST, other));
                test_cluster.cut_region(EAST);
            }
        }
    }

    async fn end(self, test_cluster: &mut TestCluster) {
        match self {
            Self::Killed => {
                let east = &mut test_cluster.regions[EAST];
                east.postgres.start_again().await.unwrap();
                east.redis.start_again().await.unwrap();
                test_cluster.restart_node(EAST).unwrap();
            }
            Self::CutOneWay | Self::CutBothWays => test_cluster.partition_proxy.heal(),
        }
        test_cluster.wait_until_ready().await.unwrap();
    }
}

/// Loses east while a fifth of the buyers wait there. The others buy in the other regions.
async fn check_takeover(fault: RegionFault, buyer_count: usize) {
    let test_cluster = &mut start_cluster(TestClusterSpec::default()).await;
    test_cluster.create_concert("near", concert_with_long_holds(300)).await.unwrap();
    wait_until_stocked(test_cluster, "near").await;
    let waiting = buyer_count / 5;
    let mut crowd = crowd_in_east(test_cluster, "far", waiting).await;
    let others = (buyer_count - waiting) as u64;
    let arriving_for = Duration::from_millis(others * 8).min(Duration::from_secs(30));
    let others = load::LoadOptions {
        spread: Some("west=1,south=1".to_owned()),
        ..buyers("near", others, arriving_for)
    };
    let others = start_buyers_with_long_holds(test_cluster, &others).await;

    fault.begin(test_cluster);
    all_move_on(test_cluster, &mut crowd).await;
    fault.end(test_cluster).await;
    let others = others.await.unwrap();
    all_get_final_answers(test_cluster, &crowd).await;
    wait_until_settled(test_cluster, &others).await;
    verify_books(test_cluster).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn buyers_of_a_lost_region_wait_elsewhere_and_everybody_gets_a_final_answer() {
    check_takeover(RegionFault::Killed, crowd_size(small_or_full(500, 5_000))).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn buyers_wait_elsewhere_while_their_region_is_cut_off_in_one_direction() {
    check_takeover(RegionFault::CutOneWay, crowd_size(small_or_full(500, 1_000))).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn buyers_wait_elsewhere_while_their_region_is_cut_off_in_both_directions() {
    check_takeover(RegionFault::CutBothWays, crowd_size(small_or_full(500, 1_000))).await;
}
