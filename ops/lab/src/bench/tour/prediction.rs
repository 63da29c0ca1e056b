//! Compares the sale with the prediction of `plan`, and gives the figures that `plan --tour` reads.
//!
//! `plan` gets only the size of the sale. Its costs are built in, and so are those of other runs.

use super::command::run_ops;
use super::figures::SaleFigures;
use crate::bench::report::{BenchLimit, BenchResult};
use anyhow::{Context as _, Result, ensure};
use cluster::layout::REGIONS;
use serde_json::Value;
use std::path::Path;

const BENCH: &str = "tour";
/// Largest error of a useful plan. Its servers are half busy, so they still have room then.
const ERROR_MAX_PERCENT: f64 = 25.0;

/// Runs `plan`, which needs no running server.
pub(super) async fn compare(home: &Path, sale: &SaleFigures) -> Result<Vec<BenchResult>> {
    ensure!(sale.orders > 0, "nothing was sold");
    let orders = sale.orders as f64;
    let arguments = format!(
        "plan --json --tour --tls node --key p256 --over 10m --within 10m --dates {} --buyers {} \
         --tickets {} --tickets-per-order {}",
        sale.dates,
        sale.people,
        sale.seats,
        sale.tickets as f64 / orders
    );
    let arguments: Vec<&str> = arguments.split(' ').collect();
    let plan: Value = run_ops(home, &arguments).await?.json()?;
    let planned = |path: &str| {
        plan.pointer(path).and_then(Value::as_f64).with_context(|| format!("the plan lacks {path}"))
    };

    let result = |name: &str, value: f64, unit: &'static str| {
        BenchResult::without_baseline(BENCH, name, value, unit)
    };
    let mut results = vec![result("people per order", sale.people as f64 / orders, "count")];
    let mut measured_s = 0.0;
    for usage in sale.usage.iter().filter(|usage| usage.kind != "generator") {
        let time_s = usage.time.as_secs_f64();
        results.push(result(&format!("{} per order", usage.kind), 1e6 * time_s / orders, "µs"));
        measured_s += time_s;
    }

    let per_node = orders / REGIONS.len() as f64 / sale.sold_out_s;
    results.push(result("servers per order", 1e6 * measured_s / orders, "µs"));
    results.push(result("orders of a node", per_node, "1/s"));

    let planned_s = planned("/processor_time/arrival_s")? + planned("/processor_time/purchases_s")?;
    let error = 100.0 * (planned_s / measured_s - 1.0).abs();
    let calls = planned("/provider_needs/calls_per_s")?;
    results.extend([
        BenchResult::with_baseline(BENCH, "plan: time of servers", "s", &[(planned_s, measured_s)]),
        result("plan: error", error, "%").with_limit(BenchLimit::AtMost(ERROR_MAX_PERCENT)),
        result("plan: provider's limit for ten minutes", calls, "1/s"),
    ]);
    Ok(results)
}
