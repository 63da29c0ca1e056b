//! The arguments and subcommands of `ops drill`. Runs each selected drill on a new cluster and
//! writes its report.

use super::catalogue::{self, Drill};
use super::drill_run::{DrillOptions, DrillRun};
use super::judge::{self, DrillReport};
use super::{books, report};
use crate::docker;
use crate::full_cluster::{FullCluster, RunMode};
use anyhow::{Context as _, Result, bail};
use clap::Subcommand;
use cluster::home::{ClusterHome, source_root};
use common::server::cancelled_by_signal;
use local::LinkQuality;
use operator::build_profile::continue_in_release_build;
use operator::up::build;
use operator::{CommandContext, CommandFailure, output, packages};
use serde_json::{Value, json};
use std::num::NonZeroU64;
use std::path::{Path, PathBuf};
use std::time::{Duration, SystemTime, UNIX_EPOCH};

/// Name that runs every drill.
const ALL: &str = "all";

/// Arguments of `ops drill`.
#[derive(Debug, clap::Args)]
pub struct DrillArgs {
    #[command(subcommand)]
    command: DrillSubcommand,
}

#[derive(Debug, Subcommand)]
enum DrillSubcommand {
    /// List all drills
    List,
    /// Run drills, each on a cluster of its own, and write reports below target/drills
    Run(DrillRunArgs),
    /// Judge a recorded run again
    Judge {
        /// Folder of the run, with its report.json
        folder: PathBuf,
    },
}

#[derive(Debug, clap::Args)]
struct DrillRunArgs {
    /// Names of the drills, or `all`. Each takes one to three minutes
    #[arg(required = true)]
    names: Vec<String>,
    /// Run the servers in containers instead of as processes
    #[arg(long)]
    docker: bool,
    /// Seed of the buyers' choices, and of the faults of `swizzle`
    #[arg(long, default_value_t = 1)]
    seed: u64,
    /// Least number of buyers. A fifth of them wait in the queue when the fault strikes
    #[arg(long, default_value_t = 5_000,
        value_parser = clap::value_parser!(u64).range(300..=100_000))]
    buyers: u64,
    /// Switch off the drill's safeguard to see it fail. If there is none, damage a region's data
    #[arg(long)]
    sabotage: bool,
    /// Folder with the region-node, quota-arbiter and edge from which `rolling-upgrade` upgrades
    /// [default: this build]
    #[arg(long, value_name = "FOLDER")]
    old_programs: Option<PathBuf>,
    /// One-way latency between regions and arbiters
    #[arg(long, default_value = "20ms", value_parser = humantime::parse_duration)]
    delay: Duration,
    /// Longest random addition to that time
    #[arg(long, default_value = "5ms", value_parser = humantime::parse_duration)]
    jitter: Duration,
    /// Share of packets that those links lose, from 0 to 1
    #[arg(long, default_value_t = 0.0, value_parser = load::parse_share)]
    loss: f64,
    /// Bytes per second of the link to each region and arbiter [default: no limit]
    #[arg(long, value_name = "BYTES")]
    bandwidth: Option<NonZeroU64>,
}

/// Runs the command. Exit code 1 if a drill failed or could not be finished.
pub async fn run(context: &CommandContext, args: DrillArgs) -> Result<()> {
    match args.command {
        DrillSubcommand::List => list(context),
        DrillSubcommand::Run(args) => run_selected(context, args).await,
        DrillSubcommand::Judge { folder } => {
            let report = judge_again(&folder)?;
            if !context.json {
                output::line(report::text(&report));
            }
            conclude(context, &[json!(report)])
        }
    }
}

fn list(context: &CommandContext) -> Result<()> {
    let claims: Vec<_> = Drill::all(1).into_iter().map(|drill| drill.claims).collect();
    if context.json {
        return output::json(&claims);
    }
    let mut table = output::table(&["drill", "fault"]);
    for drill in &claims {
        // After a colon come the faults that one seed selects.
        table.add_row([&drill.name, drill.broken.split(':').next().unwrap_or_default()]);
    }
    output::line(table);
    Ok(())
}

fn select(args: &DrillRunArgs) -> Result<Vec<Drill>> {
    if args.names == [ALL] {
        return Ok(Drill::all(args.seed));
    }
    let find = |name: &String| {
        let unknown = format!("there is no drill {name:?}; `cargo ops drill list` shows all");
        Ok(Drill::find(name, args.seed).ok_or(CommandFailure::Usage(unknown))?)
    };
    args.names.iter().map(find).collect()
}

async fn run_selected(context: &CommandContext, args: DrillRunArgs) -> Result<()> {
    use packages::{AGE, FAKETIME, HAPROXY, POSTGRESQL, PROTOC, REDIS};
    let (drills, reports) = (select(&args)?, source_root().join("target/drills"));
    packages::ensure(&[POSTGRESQL, REDIS, PROTOC, HAPROXY, AGE, FAKETIME])?;
    let servers = ["region-node", "quota-arbiter", "edge"];
    continue_in_release_build(&servers)?;
    if args.docker {
        docker::build_images(&ClusterHome::new(Some(reports.clone()))?)?;
    } else {
        build(&servers)?;
    }
    let options = DrillOptions {
        mode: if args.docker { RunMode::Containers } else { RunMode::Processes },
        buyers: args.buyers,
        seed: args.seed,
        links: LinkQuality {
            delay: args.delay,
            jitter: args.jitter,
            loss: args.loss,
            bytes_per_s: args.bandwidth,
        },
        has_sabotage: args.sabotage,
        old_programs: args.old_programs,
    };
    let (interrupted, mut results) = (cancelled_by_signal()?, Vec::new());
    for drill in &drills {
        // With a hanging service, each further drill would only wait for its time limits.
        if args.docker {
            docker::check_service()?;
        }
        let catalogue::DrillClaims { name, broken, must_hold, .. } = &drill.claims;
        output::note(format_args!("== {name}: {broken}\nmust hold: {must_hold}"));
        let since = SystemTime::now().duration_since(UNIX_EPOCH)?.as_millis();
        let folder = reports.join(format!("{name}-{since}"));
        let judged = tokio::select! {
            judged = run_drill(drill, &options, &folder) => judged,
            () = interrupted.cancelled() => bail!("interrupted; the drill's servers were removed"),
        };
        // A drill that cannot be finished must not hide the results of the others.
        match &judged {
            Ok(_) if context.json => {}
            Ok(report) => output::line(report::text(report)),
            Err(error) => output::note(format_args!("{name}: not finished: {error:#}")),
        }
        output::note(format_args!("files of this run: {}\n", folder.display()));
        results.push(result_json(name, &judged));
    }
    conclude(context, &results)
}

fn conclude(context: &CommandContext, results: &[Value]) -> Result<()> {
    if context.json {
        output::json(&results)?;
    }
    let failed = results.iter().filter(|result| result["ok"] != true);
    let failed: Vec<&str> = failed.filter_map(|result| result["drill"].as_str()).collect();
    if failed.is_empty() {
        return Ok(());
    }
    Err(CommandFailure::Check(format!("failed drills: {}", failed.join(", "))).into())
}

/// Returns a drill's report, or the error because of which there is none.
fn result_json(drill: &str, judged: &Result<DrillReport>) -> Value {
    match judged {
        Ok(report) => json!(report),
        Err(error) => json!({"drill": drill, "ok": false, "error": format!("{error:#}")}),
    }
}

/// Runs one drill on a new cluster, judges it, and writes report and timeline to `folder`. If it
/// fails or cannot be finished, the servers' logs, the books and the buyers' records are kept too.
pub async fn run_drill(
    drill: &Drill,
    options: &DrillOptions,
    folder: &Path,
) -> Result<DrillReport> {
    std::fs::create_dir_all(folder).with_context(|| format!("creating {}", folder.display()))?;
    let write = |name: &str, text: String| {
        let file = folder.join(name);
        std::fs::write(&file, text).with_context(|| format!("writing {}", file.display()))
    };
    let options = &mut options.clone();
    if drill.needs_processes && options.mode == RunMode::Containers {
        output::note("this drill runs as processes, because the containers lack its programs");
        options.mode = RunMode::Processes;
    }
    output::note("starting a cluster");
    let mut cluster = FullCluster::new(options.mode).await?;
    let mut run = DrillRun::new(&mut cluster, drill, options)?;
    let judged = run.record().await.map(judge::judge);
    let events: Vec<String> = run.timeline.events().iter().map(ToString::to_string).collect();
    write("timeline.txt", format!("seed {}\n{}\n", options.seed, events.join("\n")))?;
    drop(run);
    if !judged.as_ref().is_ok_and(|report| report.ok) {
        cluster.copy_logs(folder);
        if let Err(error) = books::keep(&cluster.description, folder).await {
            output::note(format_args!("the books were not kept: {error:#}"));
        }
    }
    let report = judged?;
    write("report.html", report::html(&report))?;
    write("report.txt", report::text(&report))?;
    write("report.json", serde_json::to_string_pretty(&report)?)?;
    Ok(report)
}

/// Judges the record in the `report.json` of a folder, with the present limits.
pub fn judge_again(folder: &Path) -> Result<DrillReport> {
    let file = folder.join("report.json");
    let read = || -> Result<_> {
        let report: Value = serde_json::from_slice(&std::fs::read(&file)?)?;
        Ok(serde_json::from_value(report["record"].clone())?)
    };
    Ok(judge::judge(read().with_context(|| format!("reading {}", file.display()))?))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::drill::sample_run;

    #[test]
    fn json_results_include_drills_that_were_not_finished() {
        let finished = result_json("redis-kill", &Ok(judge::judge(sample_run::recorded_run())));
        assert_eq!((&finished["drill"], &finished["ok"]), (&json!("redis-kill"), &json!(true)));
        let error = anyhow::anyhow!("no free port").context("starting Redis");
        let expected =
            json!({"drill": "node-kill", "ok": false, "error": "starting Redis: no free port"});
        assert_eq!(result_json("node-kill", &Err(error)), expected);
    }
}
