//! A plan as text.

use super::front::{ShopFront, TlsEndpoint};
use super::helm_values::{helm_values, yaml_lines};
use super::limits::{SPARE_SERVERS, STRIPE_CALLS_PER_S};
use super::model::{OpeningPlan, RegionSizing, payments_per_s};
use crate::output;
use arbiter_api::plans::PlanComparison;
use std::time::Duration;

pub(super) fn describe_plan(plan: &OpeningPlan) -> String {
    let (assumed, time) = (&plan.assumptions, &plan.processor_time);
    let mut lines = vec![format!("{}\n", region_table(plan))];
    let servers = if assumed.front.tls == TlsEndpoint::Node { "node" } else { "node and proxy" };
    lines.push(describe_front(assumed.front));
    lines.push(format!(
        "Processors: {} per {servers}, {} per database, 1 per Redis shard, up to {:.0} % \
         busy.\nSpare: {SPARE_SERVERS} {servers} per region, {}.",
        assumed.processors,
        assumed.database_processors,
        assumed.utilisation * 100.0,
        match assumed.region_loss {
            true => "and room for the buyers of any one lost region",
            false => "no room for a lost region (--region-loss)",
        }
    ));
    if plan.regions.iter().any(|region| region.redis_shards > 1) {
        let shards = plan.queue_shards;
        lines.push(format!("Redis: run a cluster, and create the concert with --shards {shards}."));
    }
    for RegionSizing { region, databases, .. } in plan.regions.iter().filter(|it| it.databases > 1)
    {
        lines.push(format!(
            "A region has one database and one Redis Cluster: divide {region} into {databases} \
             regions in --spread."
        ));
    }

    lines.push(describe_payments(plan));
    lines.push(format!(
        "Processor time without margin: {:.1} s for the arrival (and {:.1} s in proxies),\n  \
         {:.1} s for the purchases, {:.1} s for each minute in which all buyers wait.",
        time.arrival_s, time.arrival_proxies_s, time.purchases_s, time.waiting_minute_s
    ));

    if let Some(largest) = plan.regions.iter().rev().max_by_key(|region| region.buyers) {
        let name = largest.region;
        lines.push(format!("\n# Helm values of {name}; --helm REGION prints one region's file"));
        lines.extend(yaml_lines(&helm_values(largest, assumed.processors)));
    }
    lines.join("\n")
}

fn describe_front(front: ShopFront) -> String {
    let server = if front.tls == TlsEndpoint::Node { "the nodes" } else { "HAProxy" };
    let mut text = format!("TLS: in {server} (--tls), with {} (--key)", front.key);
    if front.key_extra_ms() > 0.0 {
        text += &format!(", which costs {} ms more per buyer than P-256", front.key_extra_ms());
    }
    let (percent, cache) = (front.prepared * 100.0, if front.cache { "behind" } else { "without" });
    format!("{text}.\nBuyers: {percent:.0} % come early (--prepared), {cache} a cache (--cache).")
}

fn region_table(plan: &OpeningPlan) -> output::TextTable {
    let mut headings = vec!["at the peak"];
    headings.extend(plan.regions.iter().map(|region| region.region.as_str()));
    let mut table = output::table(&headings);
    let mut row = |name: &str, cell: fn(&RegionSizing) -> u64| {
        let mut cells = vec![name.to_owned()];
        cells.extend(plan.regions.iter().map(|region| cell(region).to_string()));
        table.add_row(cells);
    };
    row("buyers, open connections", |it| it.buyers);
    row("joins a second", |it| it.joins_per_s);
    row("polls a second", |it| it.polls_per_s);
    row("nodes", |it| it.nodes);
    row("proxies", |it| it.proxies);
    row("Redis shards", |it| it.redis_shards);
    row("Redis memory in all, MB", |it| it.redis_memory_bytes.div_ceil(1_000_000));
    row("databases", |it| it.databases);
    row("max_connections", |it| it.max_connections);
    row("intake.capacity_per_s", |it| it.capacity_per_s);
    row("intake.queue_max", |it| it.queue_max);
    table
}

fn describe_payments(plan: &OpeningPlan) -> String {
    let orders = plan.orders;
    if let Some((needs, time_s)) = plan.provider_needs.zip(plan.assumptions.within_s) {
        let time = humantime::format_duration(Duration::from_secs(time_s.ceil() as u64));
        return format!(
            "Provider: {orders} orders in {time} need at least {} calls a second, {} on one route.",
            needs.calls_per_s, needs.endpoint_calls_per_s
        );
    }

    let length = |per_s: f64| {
        let time = Duration::from_secs((orders as f64 / per_s).ceil() as u64);
        format!("{orders} orders take at least {}", humantime::format_duration(time))
    };
    match plan.assumptions.payments_per_s {
        Some(per_s) => format!("Provider: at {per_s} payments a second, {}.", length(per_s)),
        None => format!(
            "Provider: no limit given. With Stripe's --calls-per-s {STRIPE_CALLS_PER_S}, {}.",
            length(payments_per_s(STRIPE_CALLS_PER_S, None))
        ),
    }
}

pub(super) fn describe_comparison(comparison: &PlanComparison) -> String {
    let unmet = comparison.shortfalls.iter().map(|text| format!("✗ {text}"));
    let unknown = comparison.unknown_regions.iter();
    let unknown = unknown.map(|region| format!("? {region} does not report all its processors"));
    let mut lines: Vec<String> = unmet.chain(unknown).collect();
    if lines.is_empty() {
        lines.push("✓ the planned nodes and Redis shards run".to_owned());
    }
    let concert = comparison.plan.concert;
    format!("\nThe readiness list of {concert} has this plan:\n{}", lines.join("\n"))
}
