//! The steps of `bench tour`, in their order.

use super::dates::TourCalendar;
use super::options::TourSize;
use super::report::TourReport;
use super::sale::SoldTour;
use super::{chart, checks, costs, day_after, prediction, sale, servers};
use crate::bench::report::{BenchResult, table};
use crate::bench::{BenchOptions, print_json};
use anyhow::{Context as _, Result};
use clap::{Args as _, FromArgMatches as _};
use cluster::home::source_root;
use cluster::output;
use futures::future::LocalBoxFuture;
use load::tour::TourMailbox;
use local::{TestCluster, TestClusterSpec, free_address};
use std::path::Path;
use std::time::Instant;

/// Runs the bench and prints its results.
pub(crate) async fn run(options: &BenchOptions, is_json: bool) -> Result<()> {
    let run_once = |programs, report| {
        Box::pin(measure(options, TestClusterSpec::for_benches(), programs, report))
    };
    let Some(other) = options.programs.as_deref() else {
        return run_once(None, TourReport::new(is_json)).await.map(drop);
    };

    let (mut ours, mut theirs) = (Vec::new(), Vec::new());
    for round in 0..options.rounds {
        // The builds take turns at being first.
        for is_ours in [round % 2 == 1, round % 2 == 0] {
            if is_ours {
                ours.push(run_once(None, TourReport::new(is_json)).await?);
            } else {
                output::note(format_args!("the programs in {}:", other.display()));
                // A file of figures must get none of the other build.
                let measured = run_once(Some(other), TourReport::as_notes());
                theirs.push(measured.await.context("the other build")?);
            }
        }
    }
    let compared = compare(&ours, &theirs);
    if is_json {
        return print_json(&compared);
    }
    output::line(table(&compared));
    Ok(())
}

/// The costs of both builds, from the results of each round.
fn compare(ours: &[Vec<BenchResult>], theirs: &[Vec<BenchResult>]) -> Vec<BenchResult> {
    let is_cost = |it: &&BenchResult| it.bench == costs::BENCH || it.name.ends_with(" per order");
    let compare_one = |BenchResult { bench, name, unit, .. }: &BenchResult| {
        let find = |round: &Vec<BenchResult>| Some(round.iter().find(|it| it.name == *name)?.value);
        let rounds = ours.iter().zip(theirs).filter_map(|(a, b)| find(a).zip(find(b)));
        let name = format!("{name} ÷ other build");
        let compared = BenchResult::with_baseline(bench, name, "", &Vec::from_iter(rounds));
        BenchResult { unit: unit.clone(), ..compared }
    };
    ours.iter().take(1).flatten().filter(is_cost).map(compare_one).collect()
}

/// Runs the bench in a test: with the present build, on all processors, and with nodes that wait
/// longer for Redis.
pub fn run_with_flags(flags: &str) -> LocalBoxFuture<'_, Result<Vec<BenchResult>>> {
    Box::pin(async move {
        let command = BenchOptions::augment_args(clap::Command::new("bench"));
        let words = ["bench", "tour"].into_iter().chain(flags.split_whitespace());
        let options = BenchOptions::from_arg_matches(&command.try_get_matches_from(words)?)?;
        measure(&options, TestClusterSpec::default(), None, TourReport::default()).await
    })
}

async fn measure(
    options: &BenchOptions,
    mut spec: TestClusterSpec,
    programs: Option<&Path>,
    mut report: TourReport,
) -> Result<Vec<BenchResult>> {
    let size = TourSize::at(options.tour.scale, options.tour.dates)?;
    common::server::install_crypto_provider();
    common::open_files::raise_open_files_limit()?;
    let logs = options.tour.logs.clone().unwrap_or_else(|| source_root().join("target/tour"));
    let logs = if programs.is_some() { logs.join("other") } else { logs };
    if options.tour.costs {
        spec.arbiter_env = costs::PROVIDER_LIMIT;
    }
    std::fs::create_dir_all(&logs).with_context(|| format!("creating {}", logs.display()))?;
    let smtp = free_address()?;
    let mailbox = TourMailbox::start(smtp).await?;
    let mut cluster = Box::pin(servers::start(options, spec, smtp, programs)).await?;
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
    if options.tour.costs {
        costs::measure(cluster, &mailbox, report).await?;
        report.print();
        return Ok(());
    }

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

    // A comparison is about the sale.
    if options.programs.is_some() {
        return Ok(());
    }
    let sold = SoldTour { dates: calendar.dates, tickets: record.figures.tickets, mailbox };
    Box::pin(day_after::run(cluster, &sold, report)).await;
    if options.tour.statements {
        report.check("the statements", servers::save_statements(cluster, logs, "day-after").await);
    }
    report.print();
    Ok(())
}
