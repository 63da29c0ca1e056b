//! The arguments and subcommands of `ops drill`. Runs each selected drill on a new cluster and
//! writes its report.

use super::catalogue::{self, Drill};
use super::drill_run::{DrillOptions, DrillRun};
use super::judge::{self, DrillReport};
use super::machine::{MachineRecord, describe_processor};
use super::results::{self, DrillOutcome, DrillResult};
use super::{books, lone_buyer, lost_machine, report};
use crate::docker;
use crate::full_cluster::session_priority::SessionPriority;
use crate::full_cluster::{FullCluster, RunMode};
use anyhow::{Context as _, Result, bail};
use clap::Subcommand;
use cluster::home::{ClusterHome, source_root};
use cluster::{CommandContext, CommandFailure, output, packages};
use common::server::cancelled_by_signal;
use local::LinkQuality;
use serde_json::{Value, json};
use starter::build_profile::continue_in_release_build;
use starter::up::build;
use std::num::NonZeroU64;
use std::path::{Path, PathBuf};
use std::time::{Duration, Instant, SystemTime, UNIX_EPOCH};

/// Name that runs every drill.
const ALL: &str = "all";
/// File with the reason why a drill was not finished.
const ERROR_FILE: &str = "error.txt";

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
    /// The process of the lone buyer, which `region-lost` starts
    #[command(hide = true)]
    LoneBuyer,
}

#[derive(Debug, clap::Args)]
struct DrillRunArgs {
    /// Names of the drills, or `all`. Each takes one to five minutes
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

/// Runs the command. Exit code 1 if a drill failed or could not be finished, otherwise 4 if the
/// machine was too slow for one.
pub async fn run(context: &CommandContext, args: DrillArgs) -> Result<()> {
    match args.command {
        DrillSubcommand::List => list(context),
        DrillSubcommand::Run(args) => run_selected(context, args).await,
        DrillSubcommand::LoneBuyer => lone_buyer::run(&context.home).await,
        DrillSubcommand::Judge { folder } => {
            let report = judge_again(&folder)?;
            if !context.json {
                output::line(report::text(&report));
            }
            let (drill, judged) = (report.drill.clone(), Ok(DrillOutcome::from(report)));
            conclude(context, &[DrillResult { drill, judged, elapsed: Duration::ZERO }])
        }
    }
}

fn list(context: &CommandContext) -> Result<()> {
    let claims: Vec<_> = Drill::selectable(1).into_iter().map(|drill| drill.claims).collect();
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
        if docker::check_service().is_ok() {
            return Ok(Drill::selectable(args.seed));
        }
        output::note(format_args!("{} is left out, because it needs Docker", lost_machine::NAME));
        return Ok(Drill::all(args.seed));
    }
    let find = |name: &String| {
        let unknown = format!("there is no drill {name:?}; `cargo ops drill list` shows all");
        let found = Drill::selectable(args.seed).into_iter().find(|it| it.claims.name == *name);
        Ok(found.ok_or(CommandFailure::Usage(unknown))?)
    };
    args.names.iter().map(find).collect()
}

async fn run_selected(context: &CommandContext, args: DrillRunArgs) -> Result<()> {
    use packages::{AGE, HAPROXY, POSTGRESQL, PROTOC, REDIS};
    let (drills, reports) = (select(&args)?, source_root().join("target/drills"));
    packages::ensure(&[POSTGRESQL, REDIS, PROTOC, HAPROXY, AGE])?;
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
    let priority = SessionPriority::raise();
    if priority.is_some() {
        output::note("this session has a raised priority until the drills end");
    }
    run_each(context, &drills, &options, &reports).await
}

/// Goes on after a failure. Saves the table after each drill, so that an interruption leaves one.
async fn run_each(
    context: &CommandContext,
    drills: &[Drill],
    options: &DrillOptions,
    reports: &Path,
) -> Result<()> {
    let now_ms = || SystemTime::now().duration_since(UNIX_EPOCH).unwrap_or_default().as_millis();
    let (table_name, processor) = (format!("results-{}.md", now_ms()), describe_processor());
    let (interrupted, mut results) = (cancelled_by_signal()?, Vec::new());
    for drill in drills {
        // With a hanging service, each further drill would only wait for its time limits.
        if options.mode == RunMode::Containers {
            docker::check_service()?;
        }
        let catalogue::DrillClaims { name, broken, must_hold, .. } = &drill.claims;
        output::note(format_args!("== {name}: {broken}\nmust hold: {must_hold}"));
        let (folder, begun) = (reports.join(format!("{name}-{}", now_ms())), Instant::now());
        let run = async {
            match name.as_str() {
                lost_machine::NAME => lost_machine::run(options.has_sabotage, &folder),
                _ => run_drill(drill, options, &folder).await.map(DrillOutcome::from),
            }
        };
        let judged = tokio::select! {
            judged = run => judged,
            () = interrupted.cancelled() => bail!("interrupted; the drill's servers were removed"),
        };
        // A drill that cannot be finished must not hide the results of the others.
        match &judged {
            Ok(_) if context.json => {}
            Ok(outcome) => output::line(&outcome.text),
            Err(error) => output::note(report::unfinished_text(name, error, &[])),
        }
        output::note(format_args!("files of this run: {}\n", folder.display()));
        results.push(DrillResult { drill: name.clone(), judged, elapsed: begun.elapsed() });
        write(reports, &table_name, &results::markdown(&results, &processor))?;
    }

    if !context.json {
        output::line(results::markdown(&results, &processor));
    }
    output::note(format_args!("table of results: {}", reports.join(table_name).display()));
    conclude(context, &results)
}

fn conclude(context: &CommandContext, results: &[DrillResult]) -> Result<()> {
    if context.json {
        output::json(&results.iter().map(DrillResult::json).collect::<Vec<_>>())?;
    }
    results::require_passed(results)
}

/// Runs one drill on a new cluster, judges it, and writes report and timeline to `folder`. If it
/// fails or cannot be finished, the servers' logs, the books and the buyers' records are kept too.
pub async fn run_drill(
    drill: &Drill,
    options: &DrillOptions,
    folder: &Path,
) -> Result<DrillReport> {
    std::fs::create_dir_all(folder).with_context(|| format!("creating {}", folder.display()))?;
    let options = &mut options.clone();
    if drill.needs_processes && options.mode == RunMode::Containers {
        output::note("this drill runs as processes, because the containers lack its programs");
        options.mode = RunMode::Processes;
    }
    output::note("starting a cluster");
    let mut files = ReportFiles::new(folder, &drill.claims.name, options.seed);
    let mut cluster = match FullCluster::new(options.mode).await {
        Ok(cluster) => cluster,
        Err(error) => return files.save(Err(error.context("preparing the cluster"))),
    };
    let recorded = async {
        let mut run = DrillRun::new(&mut cluster, drill, options)?;
        let recorded = run.record().await;
        files.events = run.timeline.events().iter().map(ToString::to_string).collect();
        files.machine = run.phases.record();
        recorded
    };
    let judged = recorded.await.map(judge::judge);

    // The report comes first, because a broken database may never finish its dump.
    let judged = files.save(judged);
    if !judged.as_ref().is_ok_and(|report| report.ok) {
        cluster.copy_logs(folder);
        if let Err(error) = books::keep(&cluster.description, folder).await {
            output::note(format_args!("the books were not kept: {error:#}"));
        }
    }
    judged
}

/// The folder of a run, and the facts that are known even if the run has no record.
struct ReportFiles<'a> {
    folder: &'a Path,
    drill: &'a str,
    seed: u64,
    events: Vec<String>,
    machine: MachineRecord,
}

impl<'a> ReportFiles<'a> {
    fn new(folder: &'a Path, drill: &'a str, seed: u64) -> Self {
        Self { folder, drill, seed, events: Vec::new(), machine: MachineRecord::default() }
    }

    /// Writes the timeline and the report in all its forms. Returns `judged`.
    fn save(self, judged: Result<DrillReport>) -> Result<DrillReport> {
        let Self { folder, drill, seed, events, machine } = self;
        write(folder, "timeline.txt", &format!("seed {seed}\n{}\n", events.join("\n")))?;
        let (html, text, json) = match &judged {
            Ok(report) => {
                // An earlier run may have used this folder.
                let _ = std::fs::remove_file(folder.join(ERROR_FILE));
                (report::html(report), report::text(report), json!(report))
            }
            Err(error) => {
                write(folder, ERROR_FILE, &format!("{error:#}\n"))?;
                let details = [machine.lines(), events].concat();
                let text = report::unfinished_text(drill, error, &details);
                (report::unfinished_html(&text), text, results::unfinished_json(drill, error))
            }
        };
        write(folder, "report.html", &html)?;
        write(folder, "report.txt", &text)?;
        write(folder, "report.json", &format!("{json:#}"))?;
        judged
    }
}

fn write(folder: &Path, name: &str, text: &str) -> Result<()> {
    let file = folder.join(name);
    std::fs::write(&file, text).with_context(|| format!("writing {}", file.display()))
}

/// Judges the record in the `report.json` of a folder, with the present limits.
pub fn judge_again(folder: &Path) -> Result<DrillReport> {
    let file = folder.join("report.json");
    let read = || -> Result<_> {
        let report: Value = serde_json::from_slice(&std::fs::read(&file)?)?;
        if let Some(error) = report["error"].as_str() {
            bail!("the drill was not finished: {error}");
        }
        Ok(serde_json::from_value(report["record"].clone())?)
    };
    Ok(judge::judge(read().with_context(|| format!("reading {}", file.display()))?))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::drill::sample_run;

    #[test]
    fn a_drill_that_was_not_finished_leaves_its_error_in_each_report() {
        let folder = tempfile::tempdir().unwrap();
        let error = anyhow::anyhow!("no free port").context("starting Redis");
        assert!(ReportFiles::new(folder.path(), "node-kill", 1).save(Err(error)).is_err());
        for name in [ERROR_FILE, "report.txt", "report.html", "report.json"] {
            let text = std::fs::read_to_string(folder.path().join(name)).unwrap();
            assert!(text.contains("starting Redis: no free port"), "{name}: {text}");
        }
        let again = format!("{:#}", judge_again(folder.path()).unwrap_err());
        assert!(again.contains("not finished: starting Redis"), "{again}");
    }

    #[test]
    fn a_record_without_phases_can_be_judged_again() {
        let folder = tempfile::tempdir().unwrap();
        let mut report = json!(judge::judge(sample_run::recorded_run()));
        report["record"].as_object_mut().unwrap().remove("machine").unwrap();
        write(folder.path(), "report.json", &report.to_string()).unwrap();
        assert!(judge_again(folder.path()).unwrap().ok);
    }
}
