//! `bench exchange`: the time until a buyer has the chosen seat, in three regions with three
//! arbiters. Buyers take turns, and choose a seat of the pool or a free one of another region.

use super::BenchOptions;
use super::fleet::wait_until;
use super::report::{BenchResult, median};
use anyhow::{Context as _, Result};
use cluster::client::fetch_json;
use local::{LinkQuality, TestCluster, TestClusterSpec};
use region_api::seat_map::{SeatBlock, SeatPlan};
use region_api::wire::{JoinAnswer, Reservation, ReservationStatus, SessionAnswer};
use region_api::{SeatMap, SeatSet};
use serde_json::{Value, json};
use std::time::{Duration, Instant};
use uuid::Uuid;

/// Rows of two seats, in which the rule on single seats refuses nothing.
const ROWS: u32 = 1_000;
const BUYERS_PER_ROUND: usize = 15;
/// Time that a buyer looks at the map. It is no multiple of a heartbeat.
const PAUSE: Duration = Duration::from_millis(630);

/// Runs the bench.
pub(super) async fn run(options: &BenchOptions) -> Result<Vec<BenchResult>> {
    let cluster = TestCluster::start(TestClusterSpec::for_benches()).await?;
    let regions = cluster.regions.iter().map(|region| region.region.to_string());
    let arbiters = cluster.arbiters.iter().map(|it| format!("arbiter-{}", it.member.id));
    for server in regions.chain(arbiters) {
        let quality = LinkQuality { delay: options.delay, ..LinkQuality::default() };
        cluster.partition_proxy.set_quality(&server, quality);
    }
    create_concert(&cluster).await?;

    let (mut of_pool, mut of_region) = (Vec::new(), Vec::new());
    for number in 0..BUYERS_PER_ROUND * options.rounds as usize {
        let [home, other] = [number, number + 1].map(|at| at % cluster.regions.len());
        let buyer = ChoosingBuyer::hold(&cluster, home).await?;
        of_pool.push(buyer.time_choice_ms("/unallocated").await?);
        let slice = format!("/slices/{}", cluster.regions[other].region);
        of_region.push(buyer.time_choice_ms(&slice).await?);
    }

    let mut results = Vec::new();
    for (owner, mut times_ms) in [("the pool", of_pool), ("another region", of_region)] {
        times_ms.sort_by(f64::total_cmp);
        let p95 = times_ms[(times_ms.len() * 95).div_ceil(100) - 1];
        for (kind, value) in [("median", median(times_ms.into_iter())), ("p95", p95)] {
            let name = format!("a seat of {owner}, {kind}");
            results.push(BenchResult::without_baseline("exchange", name, value, "ms"));
        }
    }
    Ok(results)
}

async fn create_concert(cluster: &TestCluster) -> Result<()> {
    let row = |number: u32| {
        let names = (1..=2).map(|name: u32| name.to_string()).collect();
        SeatBlock::new(String::new(), number.to_string(), names, &[])
    };
    let map = SeatMap::new(&SeatPlan::new((1..=ROWS).map(row).collect()))?;
    cluster.operator()?.put_seat_map(&map).await?;
    let tier = json!({"tier": "A", "price": {"amount": 4500, "currency": "EUR"},
        "total": map.seats().count(), "seats": map.seats()});
    let definition = json!({"seat_map": map.id(), "seat_choice": "always", "hold_ms": 3_600_000,
        "tiers": [tier]});
    cluster.create_concert("hall", definition).await
}

/// A buyer with one seat on hold.
struct ChoosingBuyer<'a> {
    cluster: &'a TestCluster,
    session: String,
    seats_url: String,
}

impl<'a> ChoosingBuyer<'a> {
    async fn hold(cluster: &'a TestCluster, at: usize) -> Result<Self> {
        let (http, api) =
            (cluster.http(), format!("http://{}/v1", cluster.regions[at].node.public));
        let SessionAnswer { session, .. } =
            fetch_json(http.post(format!("{api}/session")).json(&json!({}))).await?;
        let body = json!({"request_id": Uuid::new_v4(), "quantity": 1, "tiers": ["A"]});
        let join = http.post(format!("{api}/concerts/hall/reservations")).json(&body);
        let joined: JoinAnswer = fetch_json(join.bearer_auth(&session)).await?;

        let url = format!("{api}/reservations/{}", joined.reservation);
        wait_until("the buyer has a hold", async || {
            tokio::time::sleep(PAUSE).await;
            let shown: Reservation = fetch_json(http.get(&url).bearer_auth(&session)).await?;
            Ok(shown.status == ReservationStatus::Held)
        })
        .await?;
        Ok(Self { cluster, session, seats_url: format!("{url}/seats") })
    }

    /// Chooses a free seat in this part of the leader's view of the tier.
    async fn time_choice_ms(&self, owner: &str) -> Result<f64> {
        let (http, mut seat) = (self.cluster.http(), None);
        wait_until(&format!("{owner} has a free seat"), async || {
            tokio::time::sleep(PAUSE).await;
            let view: Value = self.cluster.operator()?.get("/v1/quota/hall").await?;
            let shown: Value =
                fetch_json(http.get(&self.seats_url).bearer_auth(&self.session)).await?;
            let owned = read_seats(&view["tiers"][0]["seats"], owner)?;
            seat = owned.intersection(&read_seats(&shown, "/tiers/A/free")?).iter().next_back();
            Ok(seat.is_some())
        })
        .await?;

        let choice = http.put(&self.seats_url).json(&json!({ "first_seat": seat }));
        let begun = Instant::now();
        let _: Reservation = fetch_json(choice.bearer_auth(&self.session)).await?;
        Ok(begun.elapsed().as_secs_f64() * 1e3)
    }
}

fn read_seats(json: &Value, pointer: &str) -> Result<SeatSet> {
    let text = json.pointer(pointer).and_then(Value::as_str).unwrap_or_default();
    text.parse::<SeatSet>().context("a set of seats")
}
