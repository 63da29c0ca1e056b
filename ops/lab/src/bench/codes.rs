//! `bench codes` and `bench human-check`: processor time of a join with a personal code, or after a
//! check for humans, compared with a plain one.
//!
//! As in `bench telemetry`, two regions take the same number of joins at the same time, and
//! exchange their parts after each round. The load generator does not count.

use super::bench_region::{BenchRegion, RegionProcessorTimes};
use super::report::{BenchLimit, BenchResult};
use super::{BenchName, BenchOptions, FILL_TIME_MAX, print_round};
use anyhow::{Result, ensure};
use load::bench_requests::{BenchUsers, JoinRequests};
use load::generator::{GeneratorLimits, run_generator};
use region_api::SeriesKey;
use region_api::limits::CODES_PER_SERIES_MAX;
use region_api::wire::CodeSeries;
use serde_json::json;
use std::sync::Arc;
use std::time::Duration;

const PRESALE: &str = "codes";
const CHECKED_SALE: &str = "check";
const PUBLIC_SALE: &str = "plain";
/// Goal for the ratio.
const COST_MAX: f64 = 1.1;

pub(super) async fn run(name: BenchName, options: &BenchOptions) -> Result<Vec<BenchResult>> {
    let (bench, concert) = match name {
        BenchName::HumanCheck => ("human-check", CHECKED_SALE),
        _ => ("codes", PRESALE),
    };
    let mut series = CodeSeries::new("fans", CODES_PER_SERIES_MAX, [7; 32]);
    series.presale = true;
    let mut with = start_region(&series, options).await?;
    let mut without = start_region(&series, options).await?;

    let (mut of_node, mut of_all) = (Vec::new(), Vec::new());
    let per_join = |time: Duration| time.as_secs_f64() * 1e6 / (options.requests / 4) as f64;
    for round in 0..options.rounds {
        let (costly, plain) = tokio::try_join!(
            measure_joins(&with, concert, &series, round, options),
            measure_joins(&without, PUBLIC_SALE, &series, round, options),
        )?;
        print_round(round, per_join(costly.node), per_join(plain.node), per_join(costly.all));
        of_node.push((per_join(costly.node), per_join(plain.node)));
        of_all.push((per_join(costly.all), per_join(plain.all)));
        std::mem::swap(&mut with, &mut without);
    }

    let results = [("the node", of_node), ("node, Redis and PostgreSQL", of_all)];
    Ok(Vec::from(results.map(|(servers, rounds)| {
        BenchResult::with_baseline(bench, format!("{servers}, per join"), "µs", &rounds)
            .with_limit(BenchLimit::AtMost(COST_MAX))
    })))
}

async fn start_region(series: &CodeSeries, options: &BenchOptions) -> Result<BenchRegion> {
    let region = BenchRegion::start(&["intake"], options).await?;
    let price = json!({"amount": 1000, "currency": "EUR"});
    let tiers = ["A", "B"].map(|tier| json!({"tier": tier, "price": price, "total": 1_000_000}));
    region.define_concert(PUBLIC_SALE, json!({"tiers": tiers})).await?;
    region.define_concert(CHECKED_SALE, json!({"tiers": tiers, "human_check": true})).await?;

    let opens_at = "2099-01-01T00:00:00Z";
    let presale = json!({"tiers": tiers, "public_opens_at": opens_at, "personal_codes": [series]});
    region.define_concert(PRESALE, presale).await?;
    Ok(region)
}

async fn measure_joins(
    region: &BenchRegion,
    concert: &str,
    series: &CodeSeries,
    round: u32,
    options: &BenchOptions,
) -> Result<RegionProcessorTimes> {
    let users = BenchUsers::new(region.ring()?, region.name(), u64::from(round) << 32);
    let (address, joins) = (region.public(), options.requests / 4);
    let join = |users| JoinRequests::new(users, concert, address.to_string());
    let requests = match concert {
        PRESALE => join(users).with_codes(SeriesKey::new(series)),
        CHECKED_SALE => join(users.with_human_check()),
        _ => join(users),
    };
    let limits = GeneratorLimits {
        address,
        connections: options.connections,
        requests_max: joins,
        time_max: FILL_TIME_MAX,
    };

    let before = region.processor_times()?;
    let answered = run_generator(limits, Arc::new(requests)).await?.answered;
    ensure!(answered == joins, "only {answered} of {joins} joins were answered in time");
    region.wait_for_queue_read().await;
    let now = region.processor_times()?;
    Ok(RegionProcessorTimes { node: now.node - before.node, all: now.all - before.all })
}
