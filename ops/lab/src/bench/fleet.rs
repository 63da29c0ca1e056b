//! `bench fleet`: what very many concerts cost, in three regions with three arbiters.
//!
//! Each concert has three tiers, and one in fifty is on sale. The others open next year. The
//! baseline of the hot sale is a second cluster without these concerts. It starts after the idle
//! cluster was measured, and shares the machine with the idle load of the first one.

use super::processor_time::{ProgramUsage, usage_of_descendants};
use super::report::{BenchLimit, BenchResult, median};
use super::{BenchOptions, FILL_TIME_MAX, print_round};
use anyhow::{Result, ensure};
use arbiter_api::CommandReply;
use bytes::Bytes;
use cluster::client;
use cluster::clock::now;
use cluster::output;
use http::header::AUTHORIZATION;
use http::{Request, StatusCode};
use http_body_util::Full;
use load::bench_requests::{BenchUsers, JoinRequests};
use load::generator::{GeneratorLimits, RequestSource, run_generator};
use local::{LinkQuality, StateWait, TestCluster, TestClusterSpec};
use operator::concert;
use quota_protocol::RegionId;
use region_api::Timestamp;
use region_api::wire::{Concert, ConcertDefinition, SessionAnswer, TierAvailability};
use serde_json::json;
use std::net::SocketAddr;
use std::sync::Arc;
use std::time::{Duration, Instant};

const BENCH: &str = "fleet";
/// One concert in this many is on sale.
pub(super) const ON_SALE_EVERY: u64 = 50;
const YEAR_MS: u64 = 365 * 24 * 3600 * 1000;
/// Pause between the import and the measurement of the idle cluster. New concerts count as active
/// for a minute, and PostgreSQL analyses the new rows.
const CALM_DOWN: Duration = Duration::from_secs(75);
/// Length of that measurement. Includes the tasks that run once a minute.
const IDLE_TIME: Duration = Duration::from_mins(1);
/// Repetitions of single operations.
const SAMPLES: usize = 9;
/// Reservations in each round of the hot sale.
const HOT_RESERVATIONS: u64 = 40_000;
/// Concerts that open in the same second, and the buyers of each.
const OPENINGS: u64 = 200;
const BUYERS_PER_OPENING: u64 = 20;
/// Time from their import to the opening. Regions prepare a sale in the minute before it.
const OPENING_AFTER: Duration = Duration::from_secs(30);
/// Time limit of every wait.
const WAIT_MAX: Duration = Duration::from_mins(5);

/// Runs the bench.
pub async fn run(options: &BenchOptions) -> Result<Vec<BenchResult>> {
    let mut cluster = TestCluster::start(TestClusterSpec::for_benches()).await?;
    let mut results = Vec::new();
    let mut add = |measured: Vec<BenchResult>| {
        for BenchResult { name, value, unit, .. } in &measured {
            output::note(format_args!("  {name}: {value:.1} {unit}"));
        }
        results.extend(measured);
    };
    add(measure_import(&cluster, options.concerts).await?);
    add(measure_idle().await?);
    add(vec![measure_restart(&mut cluster).await?]);
    add(measure_changes(&cluster).await?);
    for buyers in [OpeningBuyers::InOneRegion, OpeningBuyers::InAllRegions] {
        add(vec![measure_openings(&cluster, buyers, 0).await?]);
    }
    add(vec![measure_hot_sale(&cluster, options).await?]);
    Ok(results)
}

/// Runs `bench openings`. All rounds use one cluster, like the sales of one day.
pub(crate) async fn run_openings(options: &BenchOptions) -> Result<Vec<BenchResult>> {
    let cluster = TestCluster::start(TestClusterSpec::for_benches()).await?;
    for region in &cluster.regions {
        let quality = LinkQuality { delay: options.delay, ..LinkQuality::default() };
        cluster.partition_proxy.set_quality(region.region.as_str(), quality);
    }
    let mut rounds = Vec::new();
    for round in 0..options.rounds {
        let result = measure_openings(&cluster, OpeningBuyers::InAllRegions, round).await?;
        output::note(format_args!("  round {}: {:.2} s", round + 1, result.value));
        rounds.push(result);
    }
    let value = median(rounds.iter().map(|round| round.value));
    Ok(Vec::from_iter(rounds.pop().map(|last| BenchResult { bench: "openings", value, ..last })))
}

fn definition(name: &str, opens_at: Timestamp, total: u64) -> Result<ConcertDefinition> {
    let price = json!({"amount": 4500, "currency": "EUR"});
    let tier = |tier: &str| json!({"tier": tier, "price": price, "total": total});
    Ok(serde_json::from_value(json!({
        "concert": name,
        "title": format!("An evening with {name}"),
        "venue": "Loopback Hall",
        "sale_opens_at": opens_at,
        "starts_at": opens_at.plus_ms(YEAR_MS),
        "hold_ms": 3_600_000,
        "tiers": [tier("A"), tier("B"), tier("C")],
    }))?)
}

pub(super) fn concert_name(number: u64) -> String {
    format!("concert-{number:07}")
}

/// The concert with this number, with so many tickets in each tier.
pub(super) fn numbered_concert(number: u64, total: u64) -> Result<ConcertDefinition> {
    let opens_in_ms = if number.is_multiple_of(ON_SALE_EVERY) { 0 } else { YEAR_MS };
    definition(&concert_name(number), now().plus_ms(opens_in_ms), total)
}

pub(super) async fn wait_until(
    what: &str,
    mut condition: impl AsyncFnMut() -> Result<bool>,
) -> Result<()> {
    let wait = StateWait::at_most(WAIT_MAX).every_ms(20);
    while !condition().await? {
        ensure!(wait.pause().await, "not within {WAIT_MAX:?}: {what}");
    }
    Ok(())
}

/// Waits until the buyers of all regions see a concert as expected.
async fn wait_until_shown(
    cluster: &TestCluster,
    name: &str,
    is_expected: impl Fn(&Concert) -> bool,
) -> Result<()> {
    for region in &cluster.regions {
        let url = format!("http://{}/v1/concerts/{name}", region.node.public);
        wait_until(&format!("{url} shows the concert"), async || {
            let shown = client::fetch_json(cluster.http().get(&url)).await;
            Ok(shown.is_ok_and(|shown| is_expected(&shown)))
        })
        .await?;
    }
    Ok(())
}

fn has_tickets(concert: &Concert) -> bool {
    concert.tiers.iter().all(|tier| tier.availability != TierAvailability::NoneHere)
}

/// Measures until the import is saved, and until every region shows its last concert.
async fn measure_import(cluster: &TestCluster, count: u64) -> Result<Vec<BenchResult>> {
    let concerts = (0..count).map(|number| numbered_concert(number, 1_000));
    let concerts = concerts.collect::<Result<Vec<_>>>()?;
    let begun = Instant::now();
    concert::import::save(&cluster.operator()?, &concerts).await?;
    let rate = |until: &str| {
        let name = format!("import of {count} concerts, until {until}");
        BenchResult::without_baseline(
            BENCH,
            name,
            count as f64 / begun.elapsed().as_secs_f64(),
            "1/s",
        )
    };
    let saved = rate("the arbiters have saved them").with_limit(BenchLimit::AtLeast(2_000.0));
    wait_until_shown(cluster, &concert_name(count - 1), |_| true).await?;
    let shown = rate("all regions show them");
    let last_on_sale = (count - 1) / ON_SALE_EVERY * ON_SALE_EVERY;
    wait_until_shown(cluster, &concert_name(last_on_sale), has_tickets).await?;
    Ok(vec![saved, shown])
}

async fn measure_idle() -> Result<Vec<BenchResult>> {
    tokio::time::sleep(CALM_DOWN).await;
    let before = usage_of_descendants()?;
    tokio::time::sleep(IDLE_TIME).await;
    let (mut processors, mut memory) = (Vec::new(), Vec::new());
    for (program, ProgramUsage { time, memory_bytes }) in usage_of_descendants()? {
        let used = time.saturating_sub(before.get(&program).map_or(time, |before| before.time));
        processors.push((program.clone(), 100.0 * used.div_duration_f64(IDLE_TIME)));
        memory.push((program, memory_bytes as f64 / f64::from(1 << 20)));
    }
    let mut results = Vec::new();
    let figures =
        [("processor", processors, "% of a core", 10.0), ("memory", memory, "MiB", 1024.0)];
    for (what, parts, unit, limit) in figures {
        let sum = parts.iter().map(|(_, value)| value).sum();
        let all = BenchResult::without_baseline(BENCH, format!("idle {what}"), sum, unit);
        results.push(all.with_limit(BenchLimit::AtMost(limit)));
        results.extend(parts.into_iter().map(|(program, value)| {
            BenchResult::without_baseline(BENCH, format!("idle {what} of {program}"), value, unit)
        }));
    }
    Ok(results)
}

/// Measures from a node's start until it is ready and shows tickets.
async fn measure_restart(cluster: &mut TestCluster) -> Result<BenchResult> {
    cluster.regions[0].node.kill();
    let begun = Instant::now();
    cluster.restart_node(0)?;
    cluster.wait_until_ready().await?;
    wait_until_shown(cluster, &concert_name(0), has_tickets).await?;
    let took_s = begun.elapsed().as_secs_f64();
    Ok(BenchResult::without_baseline(BENCH, "restart of a node", took_s, "s")
        .with_limit(BenchLimit::AtMost(5.0)))
}

async fn measure_changes(cluster: &TestCluster) -> Result<Vec<BenchResult>> {
    let arbiters = cluster.operator()?;
    let (mut created_ms, mut changed_ms) = (Vec::new(), Vec::new());
    for sample in 0..SAMPLES {
        let name = format!("single-{sample}");
        let (path, mut concert) =
            (format!("/v1/concerts/{name}"), definition(&name, now(), 1_000)?);
        let begun = Instant::now();
        let _: CommandReply = arbiters.put(&path, &concert).await?;
        created_ms.push(begun.elapsed().as_secs_f64() * 1e3);
        wait_until_shown(cluster, &name, has_tickets).await?;
        concert.title = "Changed".to_owned();
        let begun = Instant::now();
        let _: CommandReply = arbiters.put(&path, &concert).await?;
        wait_until_shown(cluster, &name, |shown| shown.title == concert.title).await?;
        changed_ms.push(begun.elapsed().as_secs_f64() * 1e3);
    }
    let result = |name: &str, samples: Vec<f64>, limit| {
        let slowest = samples.into_iter().fold(0.0, f64::max);
        BenchResult::without_baseline(BENCH, format!("{name}, slowest of {SAMPLES}"), slowest, "ms")
            .with_limit(BenchLimit::AtMost(limit))
    };
    Ok(vec![
        result("creation of a concert", created_ms, 100.0),
        result("a change reaches all regions", changed_ms, 1_000.0),
    ])
}

/// Joins of different buyers in one region, for several concerts in turn. Their sessions are signed
/// in advance, because buyers have theirs before a sale opens.
struct PreparedJoins {
    address: SocketAddr,
    concerts: Vec<JoinRequests>,
    requests: Vec<Request<Full<Bytes>>>,
}

impl PreparedJoins {
    fn new(cluster: &TestCluster, at: usize, names: &[String], count: u64) -> Result<Self> {
        let (region, address) = (&cluster.regions[at].region, cluster.regions[at].node.public);
        let users = BenchUsers::new(cluster.ring(region)?, region.clone(), at as u64 * (1 << 32));
        let joins = |name: &String| JoinRequests::new(users.clone(), name, address.to_string());
        let concerts: Vec<_> = names.iter().map(joins).collect();
        let in_turn = (0..count).zip(concerts.iter().cycle());
        let requests = in_turn.map(|(number, joins)| joins.create_request(number)).collect();
        Ok(Self { address, concerts, requests })
    }

    /// Replaces the sessions by guests' sessions from the region, as the shop's visitors have them.
    /// A guest's id determines its registrar.
    async fn of_guests(mut self, http: &reqwest::Client) -> Result<Self> {
        let url = format!("http://{}/v1/session", self.address);
        for request in &mut self.requests {
            let SessionAnswer { session, .. } =
                client::fetch_json(http.post(&url).json(&json!({}))).await?;
            request.headers_mut().insert(AUTHORIZATION, format!("Bearer {session}").parse()?);
        }
        Ok(self)
    }

    async fn send(self) -> Result<()> {
        let (address, requests_max) = (self.address, self.requests.len() as u64);
        let limits =
            GeneratorLimits { address, connections: 256, requests_max, time_max: FILL_TIME_MAX };
        run_generator(limits, Arc::new(self)).await.map(drop)
    }
}

impl RequestSource for PreparedJoins {
    fn create_request(&self, number: u64) -> Request<Full<Bytes>> {
        self.requests[number as usize].clone()
    }

    fn check_answer(&self, number: u64, status: StatusCode, body: &Bytes) -> Result<()> {
        self.concerts[number as usize % self.concerts.len()].check_answer(number, status, body)
    }
}

/// Where the buyers of each opening concert are.
#[derive(Clone, Copy)]
enum OpeningBuyers {
    /// As for local events: each region has the buyers of a third of the concerts.
    InOneRegion,
    /// Each region decides a few buyers of every concert, in three times as many transactions.
    InAllRegions,
}

/// Measures from the opening until 99 % of the buyers have a hold.
async fn measure_openings(
    cluster: &TestCluster,
    place: OpeningBuyers,
    round: u32,
) -> Result<BenchResult> {
    let (prefix, described) = match place {
        OpeningBuyers::InOneRegion => ("local", "one region"),
        OpeningBuyers::InAllRegions => ("spread", "all regions"),
    };
    let opens_at = now().plus_ms(OPENING_AFTER.as_millis() as u64);
    let names: Vec<_> = (0..OPENINGS).map(|number| format!("{prefix}-{round}-{number}")).collect();
    let concerts = names.iter().map(|name| definition(name, opens_at, 1_000));
    concert::import::save(&cluster.operator()?, &concerts.collect::<Result<Vec<_>>>()?).await?;
    let regions = cluster.regions.len();
    let crowd = |at: usize| {
        let (names, each): (Vec<_>, _) = match place {
            OpeningBuyers::InOneRegion => {
                (names.iter().skip(at).step_by(regions).cloned().collect(), BUYERS_PER_OPENING)
            }
            OpeningBuyers::InAllRegions => {
                (names.clone(), (0..BUYERS_PER_OPENING).skip(at).step_by(regions).count() as u64)
            }
        };
        (names.len() as u64 * each, names)
    };
    let crowds: Vec<_> = (0..regions).map(crowd).collect();
    let mut joins = Vec::new();
    for (at, (buyers, names)) in crowds.iter().enumerate() {
        joins.push(
            PreparedJoins::new(cluster, at, names, *buyers)?.of_guests(cluster.http()).await?,
        );
    }
    tokio::time::sleep(Duration::from_millis(opens_at.ms().saturating_sub(now().ms()) + 1)).await;
    futures::future::try_join_all(joins.into_iter().map(PreparedJoins::send)).await?;
    // Queries would take processor time from the allocators.
    tokio::time::sleep(Duration::from_secs(3)).await;
    let mut held_after_s = Vec::new();
    for (at, (buyers, names)) in crowds.iter().enumerate() {
        const HOLDS: &str = "SELECT extract(epoch FROM held_at)::float8 \
             FROM reservation JOIN concert USING (concert_id) \
             WHERE concert = ANY ($1) AND state = 'held'";
        let (sql, mut holds) = (cluster.sql(at).await?, Vec::new());
        wait_until("all buyers have a hold", async || {
            holds = sql.query(HOLDS, &[names]).await?;
            Ok(holds.len() as u64 >= *buyers)
        })
        .await?;
        let opening_s = opens_at.ms() as f64 / 1e3;
        held_after_s.extend(holds.iter().map(|row| row.get::<_, f64>(0) - opening_s));
    }
    held_after_s.sort_by(f64::total_cmp);
    let name = format!("{OPENINGS} openings, the buyers of each in {described}: 99 % have a hold");
    Ok(BenchResult::without_baseline(BENCH, name, held_after_s[held_after_s.len() * 99 / 100], "s")
        .with_limit(BenchLimit::AtMost(2.0)))
}

async fn measure_hot_sale(fleet: &TestCluster, options: &BenchOptions) -> Result<BenchResult> {
    let empty = TestCluster::start(TestClusterSpec::for_benches()).await?;
    let mut rounds = Vec::new();
    for round in 0..options.rounds {
        let name = format!("hot-{round}");
        let among_many = decisions_per_second(fleet, &name).await?;
        let alone = decisions_per_second(&empty, &name).await?;
        print_round(round, among_many, alone, HOT_RESERVATIONS as f64);
        rounds.push((among_many, alone));
    }
    let name = "decisions of a hot sale, beside the same sale alone";
    Ok(BenchResult::with_baseline(BENCH, name, "1/s", &rounds).with_limit(BenchLimit::AtLeast(0.9)))
}

/// Fills the queue of a paused sale and resumes it. Measures from the first batch to the last.
async fn decisions_per_second(cluster: &TestCluster, name: &str) -> Result<f64> {
    let (arbiters, path) = (cluster.operator()?, format!("/v1/concerts/{name}"));
    let _: CommandReply =
        arbiters.put(&path, &definition(name, now(), 10 * HOT_RESERVATIONS)?).await?;
    let _: CommandReply = arbiters.post(&format!("{path}/pause"), &json!({})).await?;
    wait_until_shown(cluster, name, |shown| shown.paused && has_tickets(shown)).await?;
    PreparedJoins::new(cluster, 0, &[name.to_owned()], HOT_RESERVATIONS)?.send().await?;
    // The policy would grant the last tickets only during the sale.
    let (to, request_id) = (&cluster.regions[0].region, uuid::Uuid::new_v4());
    let order =
        json!({"from": "pool", "to": to, "tickets": HOT_RESERVATIONS, "request_id": request_id});
    let _: CommandReply = arbiters.post(&format!("/v1/quota/{name}/A/move"), &order).await?;
    wait_until("the region has tickets for its queue", async || {
        let quota = cluster.quota(name).await?;
        let region: RegionId = cluster.regions[0].region.as_str().parse()?;
        let first_tier = quota.tiers.first().and_then(|tier| tier.regions.get(&region));
        Ok(first_tier.is_some_and(|slice| slice.available.get() >= HOT_RESERVATIONS))
    })
    .await?;
    let _: CommandReply = arbiters.post(&format!("{path}/resume"), &json!({})).await?;
    const DECIDED: &str = "SELECT coalesce(sum(cursor_seq), 0)::bigint \
         FROM queue_generation JOIN concert USING (concert_id) WHERE concert = $1";
    let (sql, mut first_batch, mut decided) = (cluster.sql(0).await?, None, 0);
    wait_until("all reservations are decided", async || {
        decided = sql.query_one(DECIDED, &[&name]).await?.get::<_, i64>(0) as u64;
        if decided > 0 {
            first_batch.get_or_insert((Instant::now(), decided));
        }
        Ok(decided >= HOT_RESERVATIONS)
    })
    .await?;
    let (since, before) = first_batch.unwrap_or((Instant::now(), 0));
    Ok((decided - before) as f64 / since.elapsed().as_secs_f64())
}
