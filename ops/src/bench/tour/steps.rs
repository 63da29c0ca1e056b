//! The steps of `bench tour`, in their order.

use super::dates::TourCalendar;
use super::options::TourSize;
use super::report::TourReport;
use super::sale::SoldTour;
use super::{chart, checks, day_after, prediction, sale, servers};
use crate::bench::BenchOptions;
use crate::bench::report::BenchResult;
use anyhow::{Context as _, Result};
use clap::{Args as _, FromArgMatches as _};
use cluster::home::source_root;
use futures::future::LocalBoxFuture;
use load::tour::TourMailbox;
use local::{TestCluster, TestClusterSpec, free_address};
use operator::output;
use std::path::Path;
use std::time::Instant;

/// Runs the bench and prints its results.
pub(crate) async fn run(options: &BenchOptions, is_json: bool) -> Result<()> {
    measure(options, TestClusterSpec::for_benches(), TourReport::new(is_json)).await.map(drop)
}

/// Runs the bench in a test: with the present build, on all processors, and with nodes that wait
/// longer for Redis.
pub fn run_with_flags(flags: &str) -> LocalBoxFuture<'_, Result<Vec<BenchResult>>> {
    Box::pin(async move {
        let command = BenchOptions::augment_args(clap::Command::new("bench"));
        let words = ["bench", "tour"].into_iter().chain(flags.split_whitespace());
        let options = BenchOptions::from_arg_matches(&command.try_get_matches_from(words)?)?;
        measure(&options, TestClusterSpec::default(), TourReport::default()).await
    })
}

async fn measure(
    options: &BenchOptions,
    spec: TestClusterSpec,
    mut report: TourReport,
) -> Result<Vec<BenchResult>> {
    let size = TourSize::at(options.tour.scale, options.tour.dates)?;
    common::server::install_crypto_provider();
    common::open_files::raise_open_files_limit()?;
    let logs = options.tour.logs.clone().unwrap_or_else(|| source_root().join("target/tour"));
    std::fs::create_dir_all(&logs).with_context(|| format!("creating {}", logs.display()))?;
    let smtp = free_address()?;
    let mailbox = TourMailbox::start(smtp).await?;
    let mut cluster = Box::pin(servers::start(options, spec, smtp)).await?;
    output::note(format_args!("the cluster runs in {}", cluster.write_cluster_file()?.display()));

    let ended = Box::pin(run_steps(&mut cluster, mailbox, size, options, &logs, &mut report)).await;
    report.check("the tour", ended);
    report.check("saving the logs", servers::save_logs(&cluster, &logs));
    output::note(format_args!("the servers' logs are in {}", logs.display()));
    if options.tour.keep {
        output::note("Ctrl-C ends the cluster");
        tokio::signal::ctrl_c().await?;
    }
    report.finish()
}

async fn run_steps(
    cluster: &mut TestCluster,
    mailbox: TourMailbox,
    size: TourSize,
    options: &BenchOptions,
    logs: &Path,
    report: &mut TourReport,
) -> Result<()> {
    let begun = Instant::now();
    let mut calendar = TourCalendar::create(cluster, size, options.tour.hold).await?;
    report.add("stadiums and dates created", begun.elapsed().as_secs_f64(), "s");

    let record = Box::pin(sale::run(cluster, &mut calendar, &mailbox, options, report)).await?;
    let planned = prediction::compare(cluster.write_cluster_file()?, &record.figures).await;
    for result in report.check("plan", planned).unwrap_or_default() {
        report.push(result);
    }
    report.print();
    if let Some(file) = &options.tour.chart {
        let picture = chart::draw(&record.samples, &record.events, size.seats());
        let written = std::fs::write(file, picture);
        report.check("the chart", written.with_context(|| format!("writing {}", file.display())));
    }
    if options.tour.statements {
        report.check("the statements", servers::save_statements(cluster, logs, "sale").await);
    }

    let checked = checks::run(cluster, &calendar, &record, report).await;
    report.check("verify", checked);
    report.print();

    let sold = SoldTour { dates: calendar.dates, tickets: record.figures.tickets, mailbox };
    Box::pin(day_after::run(cluster, &sold, report)).await;
    if options.tour.statements {
        report.check("the statements", servers::save_statements(cluster, logs, "day-after").await);
    }
    report.print();
    Ok(())
}
