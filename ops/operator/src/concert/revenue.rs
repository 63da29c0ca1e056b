//! `ops concert revenue`: what buyers have paid and got back, in all regions.

use super::save::fetch_stored_definition;
use crate::all_regions::{self, RegionAnswers};
use crate::{CommandContext, output};
use anyhow::{Result, bail};
use cluster::ClusterFile;
use region_api::ConcertName;
use region_api::revenue::{RevenueGrouping, RevenueReport, RevenueRow};
use serde_json::json;

/// Arguments of `ops concert revenue`.
#[derive(Debug, clap::Args)]
pub(super) struct RevenueArgs {
    /// Name of the concert, which may be archived
    name: ConcertName,
    /// One row for each tier, category, code, day or payment
    #[arg(long, value_name = "KEY", default_value = "tier")]
    by: RevenueGrouping,
}

/// Runs the command.
pub(super) async fn run(
    context: &CommandContext,
    cluster: &ClusterFile,
    RevenueArgs { name, by }: RevenueArgs,
) -> Result<()> {
    let RegionAnswers { answers, missing_regions } =
        all_regions::get::<RevenueReport>(cluster, &by.path(&[name.as_str()])).await?;
    let report = RevenueReport::merge(answers.into_iter().map(|(_, report)| report).collect());
    if report.rows.is_empty()
        && matches!(fetch_stored_definition(cluster, None, &name).await, Ok(None))
    {
        bail!("no such concert: {name}");
    }

    let totals = report.totals(name.as_str());
    if context.json {
        output::json(&json!({
            "concert": name, "by": by, "rows": report.rows, "totals": totals,
            "is_behind": report.is_behind, "missing_regions": missing_regions,
        }))?;
    } else if totals.is_empty() {
        output::line(format_args!("no sales of {name} are recorded"));
    } else {
        print_rows(by, &report.rows, &totals);
    }
    if report.is_behind {
        output::note("note: some sales or refunds may not be counted yet");
    }
    all_regions::fail_if_missing(&missing_regions, "orders")
}

fn print_rows(by: RevenueGrouping, rows: &[RevenueRow], totals: &[RevenueRow]) {
    let mut table = output::table(&[
        by.as_str(),
        "tickets",
        "returned",
        "paid",
        "fees in it",
        "refunds",
        "revenue",
        "tax in it",
    ]);
    for row in rows.iter().chain(totals) {
        let (key, sums) = (if row.key.is_empty() { "(none)" } else { row.key.as_str() }, row.sums);
        let mut cells = vec![key.to_owned()];
        cells.extend([sums.tickets, sums.refunded_tickets].map(|count| count.to_string()));
        let amounts = [sums.paid, sums.fees, sums.going_back(), sums.kept(), sums.kept_tax()];
        cells.extend(amounts.map(|amount| row.money(amount).to_string()));
        table.add_row(cells);
    }
    output::line(table);

    for total in totals {
        output::line(format_args!(
            "at the payment provider: {}; refunds still to send: {}; in disputes: {}",
            total.money(total.sums.at_provider),
            total.money(total.sums.owed),
            total.money(total.sums.disputed)
        ));
    }
}
