//! The command `init`: its arguments, the order of its work, and its output.

use crate::credentials::Installation;
use crate::description::{InstallationFile, PortPurpose};
use crate::live_key::LiveKey;
use crate::record::InstallationRecord;
use crate::rehearsal::{self, ConfigChecker};
use crate::source::SourceText;
use crate::steps::InstallationStep;
use crate::{bundle, profile, rules, servers, steps};
use anyhow::{Context as _, Result, ensure};
use cluster::home::ClusterHome;
use cluster::secrets::write_if_changed;
use cluster::{CommandContext, output};
use operator::backup::BackupPlan;
use serde::Serialize;
use std::path::{Path, PathBuf};

pub(crate) const EXAMPLE: &str = include_str!("../templates/example.toml");

/// Keeps the steps of all runs, because each run prints only those of its own changes.
const STEPS_FILE: &str = "steps.txt";

/// Arguments of `init`.
#[derive(Debug, clap::Args)]
pub struct InitArgs {
    /// TOML file that describes the sites and regions
    #[arg(required_unless_present = "example")]
    file: Option<PathBuf>,
    /// Print such a file for one machine, and write nothing
    #[arg(long, conflicts_with = "file")]
    example: bool,
}

#[derive(Debug, Serialize)]
pub(crate) struct InstallationReport {
    pub(crate) steps: Vec<InstallationStep>,
    /// Come before the steps, for each site that is another machine.
    pub(crate) copy_commands: Vec<String>,
    pub(crate) consoles: Vec<String>,
    console_token_file: PathBuf,
    /// The address for the team, which needs no token.
    #[serde(skip_serializing_if = "Option::is_none")]
    console_url: Option<String>,
    pub(crate) webhook_urls: Vec<String>,
    /// The day on which the first certificate ends.
    certificates_end: String,
}

/// Runs the command. A mistake in the file ends it with exit code 2.
pub async fn run(
    context: &CommandContext,
    args: InitArgs,
    checker: Option<ConfigChecker>,
) -> Result<()> {
    let (Some(file), false) = (args.file, args.example) else {
        output::line(EXAMPLE.trim_end());
        return Ok(());
    };
    let report = initialize(&context.home, &file, checker)?;
    if context.json {
        return output::json(&report);
    }

    let home = context.home.path().display();
    output::line(format_args!("home: {home}"));
    let (what, name) = match context.home.secrets().join("recovery.key").exists() {
        true => ("recovery file", "recovery.key"),
        false => ("key of the daily backups", "backup.key"),
    };
    output::line(format_args!("{what}: {home}/secrets/{name} (keep a copy on another machine)"));
    if let Some(url) = &report.console_url {
        output::line(format_args!("console: {url}"));
    } else {
        let (urls, token) = (report.consoles.join(", "), report.console_token_file.display());
        output::line(format_args!("console: {urls} (set [console] for an ordinary address)"));
        output::line(format_args!("console's token: in {token}"));
    }
    output::line(format_args!("webhooks for Stripe: {}", report.webhook_urls.join(", ")));
    output::line(format_args!(
        "certificates: valid until {}. Run this command in the 60 days before, to renew them\n",
        report.certificates_end
    ));
    if !report.copy_commands.is_empty() {
        output::line("First copy each bundle whose site is another machine:");
        output::line(format_args!("  {}\n", report.copy_commands.join("\n  ")));
    }
    output::line(match report.steps.is_empty() {
        true => format!("No bundle has changed. Earlier steps are in {home}/{STEPS_FILE}"),
        false => "Next steps, in this order. Another machine needs a copy of its bundle:".into(),
    });
    for (index, step) in report.steps.iter().enumerate() {
        output::line(format_args!("{}. {step}", index + 1));
    }
    Ok(())
}

/// Checks the file, then brings the home up to date.
pub(crate) fn initialize(
    home: &ClusterHome,
    path: &Path,
    checker: Option<ConfigChecker>,
) -> Result<InstallationReport> {
    ensure!(home.path().to_str().is_some(), "the path of the home must be UTF-8");
    let source = SourceText::read(path)?;
    let file: InstallationFile = source.parse()?;
    rules::check(&source, &file, &InstallationRecord::read(home)?)?;
    let alerts = crate::alerts::settings(&source, &file)?;
    // The rules read each file of the seller. Later steps also read generated ones.
    let named_files = source.names_read();
    match checker {
        Some(checker) => rehearsal::check(&source, &file, checker)?,
        None => output::note("only the program `boxoffice` also checks the servers' own keys"),
    }

    let store = crate::continuous_backup::store(&source, &file)?;
    let live_key = LiveKey::find(home, &source, &file, store.as_ref())?;
    if let Some(key) = &live_key {
        key.admit(home, &source, &file, store.as_ref())?;
    }

    // Another run may have held the lock.
    let _lock = home.lock()?;
    let before = InstallationRecord::read(home)?;
    rules::check(&source, &file, &before)?;
    let save = |record: &InstallationRecord| -> Result<bool> {
        write_if_changed(&InstallationRecord::path(home), &serde_json::to_string_pretty(record)?)
    };
    // Without a record, the home of an interrupted first run would look like that of a trial.
    save(&InstallationRecord { is_interrupted: true, ..before.clone() })?;
    let installation = Installation::open(home, &source, &file, &before)?;

    let (sites, mut changed) = (home.subfolder("sites"), Vec::new());
    for site in &file.sites {
        let region = file.region_of(site).map_or("", |region| region.name().as_str());
        let servers = servers::of_site(&installation, site)?;
        let mut files = bundle::files(file.target(), region, &servers);
        files.extend(file.backup.continuous.as_ref().map(|_| bundle::continuous_backup_unit()));
        let has_changed = bundle::write(&sites.join(site.name()), &files)?;
        let is_stale = before.is_interrupted || before.is_of_other_release();
        if has_changed || is_stale || !before.sites.contains(site.name()) {
            changed.push(site);
        }
    }
    let removed = before.sites.difference(&installation.record.sites).map(|it| sites.join(it));
    for folder in removed.filter(|folder| folder.exists()) {
        std::fs::remove_dir_all(&folder)
            .with_context(|| format!("removing {}", folder.display()))?;
    }
    write_profile(home, &profile::text(&installation)?)?;
    let plan = BackupPlan { live_gaps: live_key.map(|key| key.gaps), ..file.backup_plan() };
    plan.set_up(home, store.as_ref())?;
    if let Some(alarm) = plan.protection_finding(home) {
        let (finding, next_step) = operator::alarms::texts(&alarm);
        output::note(format_args!("! {finding}. {next_step}"));
    }
    alerts.write(home)?;
    // For the backups, because a new machine needs these files for its next change.
    source.save_in(home, &named_files)?;

    let steps = steps::plan(&installation, &before, &changed);
    let log = home.path().join(STEPS_FILE);
    let mut text = std::fs::read_to_string(&log).unwrap_or_default();
    text.extend(steps.iter().enumerate().map(|(index, step)| format!("{}. {step}\n", index + 1)));
    write_if_changed(&log, &text)?;
    save(&installation.record)?;
    report(&installation, steps)
}

/// Keeps the former profile, which an operator may have edited.
fn write_profile(home: &ClusterHome, text: &str) -> Result<()> {
    let file = home.cluster_file();
    if let Some(former) = std::fs::read_to_string(&file).ok().filter(|former| former != text) {
        write_if_changed(&file.with_added_extension("old"), &former)?;
        output::note("cluster.json is written anew; edits of yours are only in cluster.json.old");
    }
    write_if_changed(&file, text).map(drop)
}

fn report(all: &Installation<'_>, steps: Vec<InstallationStep>) -> Result<InstallationReport> {
    let file = all.file;
    if let Err(error) = all.authority.check_own_end() {
        output::note(error);
    }
    if file.sites.iter().any(|site| site.host.get_ref().is_loopback()) {
        output::note("`host` is on loopback, so no other machine can ever join this installation");
    }
    let skipped = file.backup_plan().skip_regions;
    for region in file.regions.iter().filter(|region| !skipped.contains(region.name())) {
        if region.postgres.as_ref().is_some_and(|it| it.superuser_password_file.is_none()) {
            output::note(format_args!(
                "backups of {} will fail: set its postgres.superuser_password_file, or add it to \
                 backup.skip_regions",
                region.name()
            ));
        }
    }
    let end = all.authority.certificates()?.into_values().map(|facts| facts.not_after).min();
    let arbiters = file.sites.iter().filter(|site| site.arbiter);
    let shops = file.regions.iter().map(|region| region.base_url());
    Ok(InstallationReport {
        copy_commands: steps::copy_commands(all, &steps),
        steps,
        consoles: arbiters.map(|site| file.url(site, PortPurpose::Console) + "/console").collect(),
        console_token_file: all.owner()?.file(all.home),
        console_url: file.console.as_ref().map(|console| console.base_url().to_owned()),
        webhook_urls: shops.map(|shop| format!("{shop}/v1/webhooks/stripe")).collect(),
        certificates_end: end.context("the authority has no certificate")?.date().to_string(),
    })
}
