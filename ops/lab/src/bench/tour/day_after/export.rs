//! Exports the tickets of every date and the invoices of one, and compares them with the revenue.

use super::{DayAfter, require_equal};
use crate::bench::tour::command::CommandRun;
use crate::bench::tour::report::TourReport;
use anyhow::{Context as _, Result};
use std::collections::BTreeSet;
use std::time::Duration;

pub(super) async fn run(day: &DayAfter<'_>, report: &mut TourReport) -> Result<()> {
    let (mut time, mut memory_bytes) = (Duration::ZERO, 0);
    for date in &day.sale.dates {
        let run = export_tickets(day, &date.concert).await.context(date.concert.clone())?;
        time += run.time;
        memory_bytes = run.memory_bytes.max(memory_bytes);
    }

    let invoices = day.run_on("export", day.last_date, &["--semicolon", "--invoices"]).await?;
    let invoiced = sum_column(&std::fs::read_to_string(&invoices.output)?, "total")?;
    report.add("export of a date's invoices", invoices.time.as_secs_f64(), "s");
    let all = CommandRun { time, memory_bytes, ..invoices };
    report.add_command("export of all tickets", &all, day.sale.tickets);

    let revenue = day.revenue_of(day.last_date);
    require_equal("sum of invoices and credit notes", invoiced, revenue.kept())
}

async fn export_tickets(day: &DayAfter<'_>, date: &str) -> Result<CommandRun> {
    let revenue = day.revenue_of(date);
    let run = day.run_on("export", date, &["--semicolon"]).await?;
    let file = std::fs::read_to_string(&run.output)?;

    let lines = read_column(&file, "state")?.into_iter().zip(read_column(&file, "seat")?);
    let seats: BTreeSet<_> = lines.filter(|(state, _)| *state == "valid").collect();
    require_equal("seats with a valid ticket", seats.len() as i64, revenue.kept_tickets())?;
    require_equal("money at the provider", sum_column(&file, "at_provider")?, revenue.at_provider)?;
    std::fs::remove_file(&run.output)?;
    Ok(run)
}

/// The cells below a heading. No text of the tour has a semicolon.
fn read_column<'a>(file: &'a str, heading: &str) -> Result<Vec<&'a str>> {
    let mut lines = file.lines();
    let at = lines.next().and_then(|line| line.split(';').position(|name| name == heading));
    let at = at.with_context(|| format!("the file has no column {heading}"))?;
    Ok(lines.map(|line| line.split(';').nth(at).unwrap_or_default().trim_matches('"')).collect())
}

/// In minor units.
fn sum_column(file: &str, heading: &str) -> Result<i64> {
    let mut sum = 0;
    for cell in read_column(file, heading)? {
        let amount = cell.replace(',', "").parse::<i64>();
        sum += amount.with_context(|| format!("{cell:?} in the column {heading}"))?;
    }
    Ok(sum)
}
