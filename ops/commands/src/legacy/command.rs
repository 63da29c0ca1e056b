//! `ops upgrade`: converts a stopped installation of release afaddab.
//!
//! The order makes every run repeatable: find all obstacles, write keys and lists, convert the
//! regions, convert the arbiters, and last mark a local cluster as usable.

use super::arbiter_logs::upgrade_log;
use super::key_conversion::{ConvertedKeys, OldNodeKeys, require_converted_keys};
use super::local_cluster::{OldLocalCluster, TOKEN_NOTICE};
use super::region_data::{ConversionStage, RegionData};
use anyhow::{Context as _, Result, ensure};
use cluster::ClusterFile;
use cluster::home::ClusterHome;
use cluster::{CommandContext, CommandFailure, output};
use operator::confirmation::Confirmation;
use operator::verify_command::audit_cluster;
use region_api::RegionName;
use serde::Serialize;
use starter::server_programs::build_arbiter;
use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

/// Tables whose sizes are printed. `--json` has all.
const PRINTED_TABLES: [&str; 5] = ["concert", "reservation", "payment", "ticket", "ledger"];

/// Arguments of `ops upgrade`.
#[derive(Debug, clap::Args)]
pub struct UpgradeArgs {
    /// Only show what would be done and what prevents it
    #[arg(long)]
    dry_run: bool,
    /// Verify the running new cluster, and then remove the old data
    #[arg(long)]
    finish: bool,
    /// Old configuration of one node of a region whose databases run; repeat it for each region.
    /// The new keys are written into the home [default: the local cluster]
    #[arg(long, value_name = "FILE")]
    node_config: Vec<PathBuf>,
    /// Configuration of an arbiter whose folder is on this machine; may be repeated
    #[arg(long, value_name = "FILE")]
    arbiter_config: Vec<PathBuf>,
    #[command(flatten)]
    confirmation: Confirmation,
}

#[derive(Clone, Copy, Default, PartialEq, Eq, Serialize)]
#[serde(rename_all = "snake_case")]
enum UpgradeOutcome {
    #[default]
    NotNeeded,
    Blocked,
    /// A dry run found no obstacle.
    Possible,
    Converted,
    Finished,
}

/// Output of `ops upgrade --json`.
#[derive(Default, Serialize)]
struct UpgradeReport {
    outcome: UpgradeOutcome,
    /// Rows by region and table.
    regions: BTreeMap<RegionName, BTreeMap<String, u64>>,
    /// One line of each arbiter.
    arbiters: Vec<String>,
    obstacles: Vec<String>,
    /// Effects on buyers and scripts, or statements that `verify` could not prove.
    notices: Vec<String>,
}

impl UpgradeReport {
    /// Records an error as an obstacle, so that the search for others continues.
    fn check<T>(&mut self, result: Result<T>) -> Option<T> {
        result.map_err(|error| self.obstacles.push(format!("{error:#}"))).ok()
    }

    fn add_notices(&mut self, notices: Vec<String>) {
        for notice in notices {
            output::note(format_args!("! {notice}"));
            self.notices.push(notice);
        }
    }
}

/// Runs the command. Exit code 1 if there is an obstacle.
pub async fn run(context: &CommandContext, mut args: UpgradeArgs) -> Result<()> {
    let home = &context.home;
    let is_local = args.node_config.is_empty() && args.arbiter_config.is_empty();
    let local = is_local.then(|| OldLocalCluster::find(home));
    let configs = tempfile::tempdir().context("creating a temporary folder")?;
    if let Some(local) = &local {
        let has_work = local.needs_conversion() || (args.finish && local.has_old_data());
        if !has_work {
            return print(context, &UpgradeReport::default(), Some(local));
        }
        args.node_config = local.write_node_configs(configs.path())?;
        args.arbiter_config = local.write_arbiter_configs(configs.path())?;
    }
    if !args.arbiter_config.is_empty() {
        build_arbiter()?;
    }

    // Locking creates the home.
    let uses_home = is_local || !(args.dry_run || args.node_config.is_empty());
    let _lock = uses_home.then(|| home.lock()).transpose()?;
    let report = UpgradeReport::default();
    let mut upgrade = UpgradeRun { home, args: &args, local: local.as_ref(), report };
    let outcome = if args.finish { upgrade.finish().await? } else { upgrade.convert().await? };
    print(context, &UpgradeReport { outcome, ..upgrade.report }, local.as_ref())
}

struct UnconvertedRegion {
    data: RegionData,
    keys: OldNodeKeys,
}

/// One run of the command.
struct UpgradeRun<'a> {
    home: &'a ClusterHome,
    args: &'a UpgradeArgs,
    /// `None` for a seller's own servers.
    local: Option<&'a OldLocalCluster<'a>>,
    report: UpgradeReport,
}

impl UpgradeRun<'_> {
    async fn convert(&mut self) -> Result<UpgradeOutcome> {
        let (args, secrets) = (self.args, self.home.secrets());
        let _databases = match self.local {
            Some(local) => local.start_databases().await?,
            None => Vec::new(),
        };
        let regions = self.find_obstacles().await;
        let mut keys = self.report.check(open_keys(&secrets, &regions)).flatten();
        if !self.report.obstacles.is_empty() {
            return Ok(UpgradeOutcome::Blocked);
        }
        if regions.is_empty() && args.arbiter_config.is_empty() && self.local.is_none() {
            return Ok(UpgradeOutcome::NotNeeded);
        }
        if self.local.is_some() {
            self.report.add_notices(vec![TOKEN_NOTICE.to_owned()]);
        }
        if !args.dry_run {
            let consequences = "The programs of release afaddab cannot use the data afterwards. To \
                                go back, you need a backup from before this command.";
            args.confirmation.ask(consequences, "upgrade")?;
        }

        if let Some(keys) = &mut keys {
            for UnconvertedRegion { data, keys: old } in &regions {
                keys.add_region(&data.region, old, &data.tickets().await?, data.concerts().await?);
            }
        }
        if args.dry_run {
            return Ok(UpgradeOutcome::Possible);
        }

        if let Some(keys) = &keys {
            keys.write(&secrets)?;
            for UnconvertedRegion { data, .. } in &regions {
                output::note(format_args!("converting region {}", data.region));
                data.convert(&keys.master).await?;
                self.report.regions.insert(data.region.clone(), data.row_counts().await?);
            }
        }
        self.upgrade_arbiters(&[])?;
        if let Some(local) = self.local {
            local.complete()?;
        }
        Ok(UpgradeOutcome::Converted)
    }

    /// Inspects all servers and changes no data. Returns the regions that need the conversion.
    async fn find_obstacles(&mut self) -> Vec<UnconvertedRegion> {
        let (args, mut regions) = (self.args, Vec::new());
        if self.local.is_some_and(OldLocalCluster::is_running) {
            let obstacle = "the cluster is running; stop it with `cargo ops down`";
            self.report.obstacles.push(obstacle.to_owned());
        }
        for config in &args.node_config {
            let region = self.inspect_region(config).await;
            regions.extend(self.report.check(region).flatten());
        }
        for config in &args.arbiter_config {
            let line = self.report.check(upgrade_log(config, &["--dry-run"]));
            self.report.arbiters.extend(line);
        }
        regions
    }

    async fn inspect_region(&mut self, config: &Path) -> Result<Option<UnconvertedRegion>> {
        let (data, stage) = self.open_region(config).await?;
        if stage != ConversionStage::Old {
            return Ok(None);
        }
        let obstacles = self.report.check(data.obstacles().await);
        self.report.obstacles.extend(obstacles.unwrap_or_default());
        self.report.add_notices(data.notices().await?);
        let keys = OldNodeKeys::read(config).with_context(|| format!("region {}", data.region))?;
        Ok(Some(UnconvertedRegion { data, keys }))
    }

    async fn open_region(&mut self, config: &Path) -> Result<(RegionData, ConversionStage)> {
        let data = RegionData::open(config)?;
        let (stage, rows) = (data.stage().await?, data.row_counts().await?);
        let is_first = self.report.regions.insert(data.region.clone(), rows).is_none();
        ensure!(is_first, "region {} is named twice; name only one of its nodes", data.region);
        if stage == ConversionStage::Converted {
            require_converted_keys(&self.home.secrets(), &data.region)?;
        }
        Ok((data, stage))
    }

    fn upgrade_arbiters(&mut self, flags: &[&str]) -> Result<()> {
        let lines = self.args.arbiter_config.iter().map(|config| upgrade_log(config, flags));
        self.report.arbiters = lines.collect::<Result<_>>()?;
        Ok(())
    }

    async fn finish(&mut self) -> Result<UpgradeOutcome> {
        let (args, mut regions) = (self.args, Vec::new());
        let advice = "is not converted; run `cargo ops upgrade` without --finish first";
        ensure!(!self.local.is_some_and(OldLocalCluster::needs_conversion), "the cluster {advice}");
        let cluster = ClusterFile::read(self.home)?;
        for config in &args.node_config {
            let (data, stage) = self.open_region(config).await?;
            ensure!(stage != ConversionStage::Old, "region {} {advice}", data.region);
            let unchecked = || format!("`verify` would not check region {}", data.region);
            cluster.region(Some(&data.region)).with_context(unchecked)?;
            regions.push(data);
        }
        ensure!(
            args.arbiter_config.is_empty() || !cluster.arbiters.is_empty(),
            "`verify` would not check the arbiters: add them to cluster.json"
        );

        let verdict = audit_cluster(&cluster, None, Vec::new()).await?;
        if !verdict.ok {
            let obstacle = "the books are wrong, so the old data stays; see `cargo ops verify`";
            self.report.obstacles.push(obstacle.to_owned());
            return Ok(UpgradeOutcome::Blocked);
        }
        let open = verdict.not_proven.iter().map(|sentence| format!("not proven: {sentence}"));
        self.report.add_notices(open.collect());
        if args.dry_run {
            return Ok(UpgradeOutcome::Possible);
        }
        let consequences = "`verify` has passed. The tables and logs of release afaddab will be \
                            removed. Its tickets and orders stay valid.";
        args.confirmation.ask(consequences, "finish")?;

        for data in &regions {
            data.remove_old_data().await?;
        }
        self.upgrade_arbiters(&["--finish"])?;
        if let Some(local) = self.local {
            local.remove_old_keys()?;
        }
        Ok(UpgradeOutcome::Finished)
    }
}

/// `None` if no region needs the conversion.
fn open_keys(folder: &Path, regions: &[UnconvertedRegion]) -> Result<Option<ConvertedKeys>> {
    let Some((first, others)) = regions.split_first() else { return Ok(None) };
    for other in others {
        ensure!(
            first.keys.has_same_ring(&other.keys),
            "regions {} and {} have different key rings; give both the newest one, or convert \
             separate shops with a --home each",
            first.data.region,
            other.data.region
        );
    }
    let names: Vec<&RegionName> = regions.iter().map(|region| &region.data.region).collect();
    ConvertedKeys::open(folder, &first.keys, &names).map(Some)
}

fn print(
    context: &CommandContext,
    report: &UpgradeReport,
    local: Option<&OldLocalCluster<'_>>,
) -> Result<()> {
    if context.json {
        output::json(report)?;
    } else {
        let mut table = output::table(&[&["region"][..], &PRINTED_TABLES].concat());
        for (region, rows) in &report.regions {
            let counts = PRINTED_TABLES.map(|name| rows.get(name).unwrap_or(&0).to_string());
            table.add_row(std::iter::once(region.to_string()).chain(counts));
        }
        if !table.is_empty() {
            output::line(table);
        }
        report.arbiters.iter().for_each(output::line);
    }

    let summary = summarize(&context.home, report, local);
    if report.outcome == UpgradeOutcome::Blocked {
        return Err(CommandFailure::Check(summary).into());
    }
    output::note(summary);
    Ok(())
}

/// The result and the next step.
fn summarize(
    home: &ClusterHome,
    report: &UpgradeReport,
    local: Option<&OldLocalCluster<'_>>,
) -> String {
    let finish = "`cargo ops upgrade --finish` verifies the new cluster and removes the old data";
    match (report.outcome, local) {
        (UpgradeOutcome::NotNeeded, Some(local)) if local.has_old_data() => {
            let start = local.start_command();
            format!("the cluster is converted and needs no upgrade. `{start}` starts it. {finish}")
        }
        (UpgradeOutcome::NotNeeded, Some(_)) => format!(
            "{} needs no upgrade: it has no local cluster of release afaddab. For your own \
             servers, use --node-config",
            home.path().display()
        ),
        (UpgradeOutcome::NotNeeded, None) => "these regions need no upgrade".to_owned(),
        (UpgradeOutcome::Blocked, _) => {
            format!("nothing was changed:\n✗ {}", report.obstacles.join("\n✗ "))
        }
        (UpgradeOutcome::Possible, _) => "no obstacle was found; nothing was changed".to_owned(),
        (UpgradeOutcome::Converted, Some(local)) => {
            format!("converted. Start the cluster with `{}`. Then {finish}", local.start_command())
        }
        (UpgradeOutcome::Converted, None) if report.regions.is_empty() => "converted".to_owned(),
        (UpgradeOutcome::Converted, None) => format!(
            "converted. Keep a copy of {}, and give each node its REGION-key-ring.json and both \
             legacy-*.json from there; see docs/operations/conversion.md. With the same options, \
             {finish}",
            home.secrets().display()
        ),
        (UpgradeOutcome::Finished, _) => "the old data is removed".to_owned(),
    }
}
