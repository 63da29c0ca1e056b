//! A region above its capacity, and one with a full queue: the real nodes report it, and a real
//! edge moves buyers to neighbours with room, step by step, and back again.

use harness::dns;
use hickory_proto::rr::RecordType;
use serde_json::json;
use std::net::{IpAddr, Ipv4Addr, SocketAddr};
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::{Duration, Instant};
use tests::{wait_within, watch_within};

use super::edge_setup::*;
use test_size::small_or_full;

/// Joins per second that each region can handle.
const CAPACITY: f64 = 40.0;
/// Maximum queue entries of each region.
const QUEUE_MAX: u64 = 150;
/// Maximum share that one step moves, and the time between two steps.
const STEP: (f64, Duration) = (0.1, Duration::from_secs(2));
/// Networks of a German provider, whose customers prefer `east`.
const NETWORKS: usize = 800;

fn network(at: usize) -> (IpAddr, u8) {
    (Ipv4Addr::new(84, 128 + (at / 256) as u8, (at % 256) as u8, 0).into(), 24)
}

/// Buyers who go where the edge sends their networks, at a rate that can be changed.
struct Buyers {
    per_s: Arc<AtomicU64>,
    failed: Arc<AtomicU64>,
    task: tokio::task::JoinHandle<()>,
}

impl Buyers {
    fn start(setup: &Arc<EdgeWithRegions>, per_s: u64) -> Self {
        let (per_s, failed) = (Arc::new(AtomicU64::new(per_s)), Arc::new(AtomicU64::new(0)));
        let (rate, lost, setup) = (per_s.clone(), failed.clone(), setup.clone());
        let task = tokio::spawn(async move {
            let (mut due, mut number) = (Instant::now(), 0);
            while let per_s @ 1.. = rate.load(Ordering::Relaxed) {
                // Late buyers come at once, so the rate is kept on a busy machine, too.
                due += Duration::from_secs(1) / per_s as u32;
                tokio::time::sleep_until(due.into()).await;
                number += 1;
                let (setup, lost) = (setup.clone(), lost.clone());
                tokio::spawn(async move {
                    // Consecutive buyers come from distant networks.
                    let at = setup.address_for(number * 37 % NETWORKS).await;
                    if setup.join((at, 8080).into(), "demo").await.is_err() {
                        lost.fetch_add(1, Ordering::Relaxed);
                    }
                });
            }
        });
        Self { per_s, failed, task }
    }

    fn set_rate(&self, per_s: u64) {
        self.per_s.store(per_s, Ordering::Relaxed);
    }
}

impl EdgeWithRegions {
    /// The region that the first edge chooses for a network.
    async fn address_for(&self, network_no: usize) -> IpAddr {
        let server = self.edges[0].edge.dns;
        let answer =
            dns::addresses(server, ZONE, RecordType::A, Some(network(network_no))).await.unwrap();
        answer.addresses[0]
    }

    /// Share of the networks that are not sent to `east`.
    async fn share_sent_elsewhere(&self) -> f64 {
        let mut away = 0;
        for number in 0..NETWORKS {
            away += usize::from(self.region_at(self.address_for(number).await) != Some("east"));
        }
        away as f64 / NETWORKS as f64
    }

    /// Share of the buyers of `east` that the first edge reports as moved.
    async fn reported_handover(&self) -> f64 {
        self.region_statuses(0).await[0].handover.iter().map(|(_, share)| share).sum()
    }

    /// Waits until the moved share is as wanted. Meanwhile it never jumps, and no neighbour gets
    /// more than it has room for.
    async fn wait_for_handover(&self, what: &str, most: Duration, wanted: impl Fn(f64) -> bool) {
        // Bounds of the time between two looks.
        let (begun, mut before) =
            (Instant::now(), (Instant::now(), self.reported_handover().await));
        loop {
            let asked = Instant::now();
            let seen = self.region_statuses(0).await;
            let now =
                (Instant::now(), seen[0].handover.iter().map(|(_, share)| share).sum::<f64>());
            let steps = 1.0 + ((now.0 - before.0).as_secs_f64() / STEP.1.as_secs_f64()).floor();
            let moved = (now.1 - before.1).abs();
            assert!(
                moved <= STEP.0 * steps + 1e-6,
                "{what}: from {} to {} in {steps} steps",
                before.1,
                now.1
            );
            for other in &seen[1..] {
                let arrivals = other.report.as_ref().map_or(0.0, |load| load.arrivals_per_s);
                assert!(arrivals <= CAPACITY, "{what}: {} is overloaded: {arrivals}", other.region);
                assert!(
                    other.handover.is_empty(),
                    "{what}: {} hands buyers over itself",
                    other.region
                );
            }
            if wanted(now.1) {
                return;
            }
            assert!(
                begun.elapsed() < most,
                "not within {most:?}: {what}; {} is handed over: {:#?}",
                now.1,
                seen[0]
            );
            before = (asked, now.1);
            tokio::time::sleep(Duration::from_millis(100)).await;
        }
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn buyers_of_a_full_region_go_to_neighbours_with_room_and_later_return() {
    let setup = EdgeWithRegions::with(ExtraSettings {
        nodes: "[intake]\ncapacity_per_s = 40.0\nqueue_max = 150\n",
        edges: "[spill]\nstep_ms = 2000\n",
        tickets: 20_000,
    });
    let setup = Arc::new(setup.await);
    assert_eq!(setup.share_sent_elsewhere().await, 0.0, "these networks are east's");
    more_buyers_than_capacity(&setup).await;
    a_full_queue(&setup).await;
}

async fn more_buyers_than_capacity(setup: &Arc<EdgeWithRegions>) {
    let crowd = Buyers::start(setup, 52);
    // `east` keeps 36 of 52 joins per second: three tenths go elsewhere.
    setup
        .wait_for_handover("a quarter is handed over", Duration::from_secs(40), |away| away >= 0.25)
        .await;
    let before = setup.reported_handover().await;
    let found = setup.share_sent_elsewhere().await;
    let after = setup.reported_handover().await;
    let (least, most) = (before.min(after), before.max(after));
    // A step may happen while eight hundred networks are looked up.
    let slack = 0.06 + if before == after { 0.0 } else { STEP.0 };
    assert!(
        found >= least - slack && found <= most + slack,
        "{found} of the answers, {least} to {most} of the buyers"
    );
    let settled = |away: f64| (0.1..0.7).contains(&away);
    for _ in 0..small_or_full(2, 8) {
        tokio::time::sleep(STEP.1).await;
        setup.wait_for_handover("it stays about there", Duration::from_secs(10), settled).await;
    }
    // Buyers who were held up by a stall arrive together, and distort the rates for two steps.
    wait_within(STEP.1 * 5, "fewer come to east, and the others have them", async || {
        let seen = setup.region_statuses(0).await;
        let load = |at: usize| seen[at].report.as_ref().unwrap().arrivals_per_s;
        load(0) < 46.0 && load(1) + load(2) > 5.0
    })
    .await;
    crowd.set_rate(5);
    setup
        .wait_for_handover("all buyers are back in east", Duration::from_mins(1), |away| {
            away == 0.0
        })
        .await;
    assert_eq!(setup.share_sent_elsewhere().await, 0.0);
    assert_eq!(crowd.failed.load(Ordering::Relaxed), 0, "every join succeeded");
    crowd.set_rate(0);
    crowd.task.await.unwrap();
}

async fn a_full_queue(setup: &Arc<EdgeWithRegions>) {
    let crowd = Buyers::start(setup, 10);
    let east: SocketAddr = setup.regions[0].public();
    let tier = json!({"tier": "A", "price": {"amount": 4500, "currency": "EUR"}, "total": 1});
    setup.regions[0]
        .create_concert("one", json!({"hold_ms": 600_000, "tiers": [tier]}))
        .await
        .unwrap();
    // The only ticket is held, so the others wait. A refusal proves nothing: buyers of the other
    // concert also fill the queue for a moment.
    let mut accepted = 0;
    watch_within(Duration::from_secs(40), "this concert alone fills the queue", async || {
        accepted += u64::from(setup.join(east, "one").await.is_ok());
        accepted >= QUEUE_MAX
    })
    .await;
    let intake = || async { setup.regions[0].status().await.unwrap().intake };
    let full = || async { intake().await.queue >= QUEUE_MAX - 1 };
    wait_within(Duration::from_secs(10), "the queue is full", full).await;
    setup.join(east, "one").await.ok();
    let refused =
        || async { setup.join(east, "demo").await.is_err_and(|why| why.contains("queue is full")) };
    wait_within(Duration::from_secs(10), "newcomers are refused", refused).await;
    let intake = intake().await;
    assert!(
        intake.refused > 0
            && intake.queue_max == QUEUE_MAX
            && intake.capacity_per_s == Some(CAPACITY),
        "{intake:?}"
    );
    setup
        .wait_for_handover("most are handed over", Duration::from_secs(40), |away| away >= 0.85)
        .await;
    let found = setup.share_sent_elsewhere().await;
    assert!(found > 0.75, "{found}");
    let access = setup.regions[0].admin().unwrap();
    let close = setup.regions[0]
        .http()
        .post(format!("{}/v1/concerts/one/close", access.url))
        .bearer_auth(access.token);
    close.send().await.unwrap().error_for_status().unwrap();
    // All waiting buyers get an answer, and there is room again.
    setup
        .wait_for_handover("all buyers are back in east", Duration::from_mins(1), |away| {
            away == 0.0
        })
        .await;
    assert_eq!(setup.share_sent_elsewhere().await, 0.0);
    setup.join(east, "demo").await.unwrap();
    crowd.set_rate(0);
    crowd.task.await.unwrap();
}
