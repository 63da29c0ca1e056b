//! `bench scale`: joins of new guests per second in a region of 1, 2 and 4 nodes, with as many
//! shards of a Redis Cluster.
//!
//! Every node and every Redis shard has the same small processor quota, and so stands in for a
//! machine. PostgreSQL and the load generator have none. Rounds alternate between the three
//! regions. After each, Redis must hold as many reservations as were accepted.

use super::BenchOptions;
use super::bench_region::count_queued_in;
use super::processor_quota::ProcessorQuota;
use super::processor_time::usage_of;
use super::report::{BenchLimit, BenchResult};
use anyhow::{Context as _, Result, ensure};
use cluster::node_config::ALL_ROLES;
use futures::future::try_join_all;
use load::opening::{Opening, run_opening};
use local::servers::PostgresPurpose;
use local::servers::redis_cluster::RedisCluster;
use local::{TestRegion, TestRegionSpec};
use serde_json::json;
use std::time::{Duration, Instant};

/// Nodes of the largest region, which gets all of `--connections`.
const NODES_MAX: usize = 4;
/// Nodes of each region. The first is the baseline.
const SIZES: [usize; 3] = [1, 2, NODES_MAX];
/// Quota of each node and Redis shard, of one processor. Eight quotas leave enough of two
/// processors for PostgreSQL and the load generator.
const QUOTA_PERCENT: u32 = 15;
/// Goal for the joins per second of the largest region ÷ the smallest.
const SPEEDUP_MIN: f64 = 3.4;
/// Few enough to be on hold after the warm-up. One node decides for the whole region, so more
/// decisions would slow the baseline most, and raise the ratio.
const TICKETS: u64 = 100;
/// Length of the round that is not counted.
const WARM_UP: Duration = Duration::from_secs(2);
/// More than a node accepts in a round.
const BUYERS_MAX: u64 = 1_000_000;
const CONCERT: &str = "bench";
const TIER: &str = "A";

/// Runs the bench.
pub async fn run(options: &BenchOptions) -> Result<Vec<BenchResult>> {
    let open_per_node = options.connections.div_ceil(NODES_MAX);
    let mut regions = Vec::new();
    for nodes in SIZES {
        let mut region = LimitedRegion::start(nodes).await?;
        region.measure(open_per_node, WARM_UP).await?;
        regions.push(region);
    }

    let mut rounds = SIZES.map(|_| Vec::new());
    for number in 1..=options.rounds {
        for (region, rounds) in regions.iter_mut().zip(&mut rounds) {
            let round = region.measure(open_per_node, options.time).await?;
            cluster::output::note(format_args!(
                "  round {number}, size {}: {:.0} joins/s",
                round.nodes,
                round.joins_per_s()
            ));
            rounds.push(round);
        }
    }

    let mut results = Vec::new();
    for (nodes, measured) in SIZES.into_iter().zip(&rounds).skip(1) {
        results.extend(compare(nodes, measured, &rounds[0]));
    }
    let accepted = regions.iter().map(|region| region.accepted).sum::<u64>() as f64;
    results.extend([
        BenchResult::without_baseline("scale", "quota, of a processor", QUOTA_PERCENT.into(), "%"),
        BenchResult::without_baseline("scale", "counted in Redis", accepted, "reservations"),
    ]);
    Ok(results)
}

/// Fails if this user may not create processor quotas.
pub(super) fn check_quotas_allowed() -> Result<()> {
    ProcessorQuota::create(QUOTA_PERCENT).map(drop)
}

/// The results of the region with `nodes` nodes.
fn compare(nodes: usize, rounds: &[ScaleRound], baseline: &[ScaleRound]) -> [BenchResult; 7] {
    let result = |name: &str, unit: &'static str, figure: fn(&ScaleRound) -> f64| {
        let pairs: Vec<_> = rounds.iter().map(figure).zip(baseline.iter().map(figure)).collect();
        BenchResult::with_baseline("scale", format!("{nodes} nodes: {name}"), unit, &pairs)
    };
    let limit = (nodes == NODES_MAX).then_some(BenchLimit::AtLeast(SPEEDUP_MIN));
    [
        BenchResult { limit, ..result("joins", "1/s", ScaleRound::joins_per_s) },
        result("quota used by nodes", "%", |round| round.percent_of_quota(round.used.nodes)),
        result("quota used by Redis", "%", |round| round.percent_of_quota(round.used.redis)),
        result("nodes per buyer", "µs", |round| round.per_buyer_us(round.used.nodes)),
        result("Redis per buyer", "µs", |round| round.per_buyer_us(round.used.redis)),
        result("PostgreSQL per buyer", "µs", |round| round.per_buyer_us(round.used.postgres)),
        result("share of the fullest Redis shard", "%", |round| round.fullest_shard_percent),
    ]
}

/// Processor time of all processes of each kind.
struct TimesByServer {
    nodes: Duration,
    redis: Duration,
    postgres: Duration,
}

impl TimesByServer {
    fn since(&self, before: &Self) -> Self {
        Self {
            nodes: self.nodes.saturating_sub(before.nodes),
            redis: self.redis.saturating_sub(before.redis),
            postgres: self.postgres.saturating_sub(before.postgres),
        }
    }
}

/// One round of one region.
struct ScaleRound {
    nodes: usize,
    joined: u64,
    elapsed: Duration,
    used: TimesByServer,
    /// Of all reservations so far.
    fullest_shard_percent: f64,
}

impl ScaleRound {
    fn joins_per_s(&self) -> f64 {
        self.joined as f64 / self.elapsed.as_secs_f64()
    }

    fn per_buyer_us(&self, time: Duration) -> f64 {
        time.as_secs_f64() * 1e6 / self.joined as f64
    }

    fn percent_of_quota(&self, time: Duration) -> f64 {
        let allowed = self.elapsed * self.nodes as u32 * QUOTA_PERCENT / 100;
        100.0 * time.div_duration_f64(allowed)
    }
}

/// A region whose nodes and Redis shards have a quota each.
struct LimitedRegion {
    // Dropped first, because a cgroup cannot be removed while a process is ending in it.
    quotas: Vec<ProcessorQuota>,
    region: TestRegion,
    redis: RedisCluster,
    /// Joins of all rounds.
    accepted: u64,
}

impl LimitedRegion {
    async fn start(nodes: usize) -> Result<Self> {
        // First, so that no server starts where quotas are not allowed.
        let quotas = (0..2 * nodes).map(|_| ProcessorQuota::create(QUOTA_PERCENT));
        let quotas = quotas.collect::<Result<Vec<_>>>()?;

        let mut region = TestRegion::start(TestRegionSpec {
            nodes: vec![ALL_ROLES.to_vec(); nodes],
            worker_threads: Some(1),
            purpose: PostgresPurpose::Region,
            ..TestRegionSpec::default()
        })
        .await?;
        let redis = region.restart_on_redis_cluster(nodes).await?;
        let price = json!({"amount": 1000, "currency": "EUR"});
        let tier = json!({"tier": TIER, "price": price, "total": TICKETS});
        region.create_concert(CONCERT, json!({"hold_ms": 3_600_000, "tiers": [tier]})).await?;

        let started = Self { quotas, region, redis, accepted: 0 };
        let processes = started.node_pids().chain(started.redis_pids());
        for (quota, pid) in started.quotas.iter().zip(processes) {
            quota.apply_to(require_running(pid)?)?;
        }
        Ok(started)
    }

    /// Keeps the same number of buyers at every node, and checks that Redis has their joins.
    async fn measure(&mut self, open_per_node: usize, time: Duration) -> Result<ScaleRound> {
        let before = self.processor_times()?;
        let begun = Instant::now();
        let openings = self.region.nodes.iter().map(|node| {
            let mut opening = Opening::new(CONCERT, TIER, vec![(node.public, 1)], BUYERS_MAX);
            opening.open_max = open_per_node;
            opening.time_max = time;
            run_opening(opening)
        });
        let joined: u64 = try_join_all(openings).await?.iter().map(|result| result.joined).sum();
        let elapsed = begun.elapsed();
        let used = self.processor_times()?.since(&before);
        ensure!(joined > 0, "no join was accepted in {time:?}");

        self.accepted += joined;
        let by_shard = try_join_all(self.redis.connections.iter_mut().map(count_queued_in)).await?;
        let (accepted, stored) = (self.accepted, by_shard.iter().sum::<u64>());
        ensure!(stored == accepted, "{accepted} joins were accepted, but Redis holds {stored}");

        let fullest = by_shard.into_iter().max().unwrap_or(0);
        let fullest_shard_percent = 100.0 * fullest as f64 / stored as f64;
        let nodes = self.region.nodes.len();
        Ok(ScaleRound { nodes, joined, elapsed, used, fullest_shard_percent })
    }

    fn node_pids(&self) -> impl Iterator<Item = Option<i32>> {
        self.region.nodes.iter().map(|node| node.pid())
    }

    fn redis_pids(&self) -> impl Iterator<Item = Option<i32>> {
        self.redis.nodes.iter().map(|shard| shard.record().map(|process| process.pid()))
    }

    fn processor_times(&self) -> Result<TimesByServer> {
        let postgres = self.region.postgres.record().map(|process| process.pid());
        Ok(TimesByServer {
            nodes: time_of(self.node_pids())?,
            redis: time_of(self.redis_pids())?,
            postgres: time_of([postgres])?,
        })
    }
}

fn time_of(pids: impl IntoIterator<Item = Option<i32>>) -> Result<Duration> {
    let pids = pids.into_iter().map(require_running).collect::<Result<Vec<_>>>()?;
    Ok(usage_of(&pids)?.time)
}

fn require_running(pid: Option<i32>) -> Result<u32> {
    pid.map(i32::unsigned_abs).context("a server has ended")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_region_is_compared_with_one_node_and_with_the_sum_of_its_quotas() {
        let elapsed = Duration::from_secs(10);
        let round = |nodes: usize, joined: u64| {
            let all = elapsed * nodes as u32 * QUOTA_PERCENT / 100;
            let used = TimesByServer { nodes: all, redis: all / 2, postgres: elapsed / 10 };
            [ScaleRound { nodes, joined, elapsed, used, fullest_shard_percent: 25.0 }]
        };
        let [joins, nodes, redis, _, _, postgres, _] =
            compare(4, &round(4, 20_000), &round(1, 8_000));
        assert_eq!((joins.value, joins.ratio), (2_000.0, Some(2.5)));
        assert_eq!(joins.limit, Some(BenchLimit::AtLeast(SPEEDUP_MIN)));
        assert_eq!((nodes.value, redis.value), (100.0, 50.0));
        assert_eq!((postgres.value, postgres.baseline), (50.0, Some(125.0)));
    }
}
