//! The commands `alerts watch` and `alerts test`.
//!
//! The watcher stores an alert before it sends it, and repeats it until its channel has accepted
//! it. If the disk is full, it goes on from memory.

use super::channels::{AlertChannel, AlertMessage, send_heartbeat};
use super::limits::{ROUNDS_PER_HEARTBEAT, WAITING_ALERTS_MAX};
use super::settings::AlertSettings;
use super::tracker::{AlertEvent, AlertTracker, RoundFindings};
use crate::status::ClusterSurvey;
use crate::{CommandContext, CommandFailure, alarms, output, readiness};
use anyhow::Result;
use arbiter_api::checks::{CheckReport, OperatorCheck};
use arbiter_api::{advice, findings};
use cluster::ClusterFile;
use cluster::home::ClusterHome;
use cluster::secrets::write_if_changed;
use common::program_name::in_command;
use futures::future::join_all;
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, VecDeque};
use std::time::Duration;

const STATE_FILE: &str = "alerts-state.json";

/// Arguments of `alerts`.
#[derive(Debug, clap::Args)]
pub struct AlertsArgs {
    #[command(subcommand)]
    command: AlertsSubcommand,
}

#[derive(Debug, clap::Subcommand)]
enum AlertsSubcommand {
    /// Look for findings until stopped, and send the urgent ones; an installation runs this
    Watch {
        /// Pause between two rounds
        #[arg(long, default_value = "10s", value_parser = parse_interval)]
        interval: Duration,
    },
    /// Send a test message through each channel, and one heartbeat
    Test,
}

fn parse_interval(text: &str) -> Result<Duration> {
    let interval = humantime::parse_duration(text)?;
    let allowed = Duration::from_millis(100)..=Duration::from_secs(30);
    anyhow::ensure!(allowed.contains(&interval), "must be between 100ms and 30s");
    Ok(interval)
}

/// Runs the subcommand.
pub async fn run(context: &CommandContext, args: AlertsArgs) -> Result<()> {
    let home = &context.home;
    let (cluster, settings) = (ClusterFile::read(home)?, AlertSettings::read(home)?);
    match args.command {
        AlertsSubcommand::Test => test(context, &cluster, &settings).await,
        AlertsSubcommand::Watch { interval } => {
            let state = WatchState::read(home);
            let mut watcher = AlertWatcher { home, cluster, settings, state, has_posted: true };
            loop {
                for round in 0..ROUNDS_PER_HEARTBEAT {
                    watcher.run_round(round == 0).await;
                    tokio::time::sleep(interval).await;
                }
            }
        }
    }
}

async fn test(context: &CommandContext, cluster: &ClusterFile, to: &AlertSettings) -> Result<()> {
    let finding = findings::urgent(
        "Alerts reach you".to_owned(),
        "An operator has sent this test.",
        "None. This shows the present findings:",
        in_command(advice::STATUS),
    );
    let alert = AlertMessage::new(AlertEvent::Test, vec![finding], shop_of(cluster));
    let mut results = BTreeMap::new();
    for channel in AlertChannel::all_in(to) {
        results.insert(channel.name(), channel.send(&alert).await);
    }
    if let Some(url) = &to.heartbeat_url {
        results.insert("heartbeat".to_owned(), send_heartbeat(url).await);
    }
    if results.is_empty() {
        let advice = "no alerts are set up: add [alerts] to the installation's file, and run \
                      `cargo ops init FILE`";
        return Err(CommandFailure::Usage(advice.to_owned()).into());
    }

    let text =
        |sent: &Result<()>| sent.as_ref().map_or_else(|it| format!("{it:#}"), |()| "sent".into());
    let texts = BTreeMap::from_iter(results.iter().map(|(name, sent)| (name, text(sent))));
    match context.json {
        true => output::json(&serde_json::json!({ "channels": texts }))?,
        false => texts.iter().for_each(|(name, text)| output::line(format_args!("{name}: {text}"))),
    }
    match results.values().filter(|sent| sent.is_err()).count() {
        0 => Ok(()),
        failed => Err(CommandFailure::Check(format!("{failed} of them failed")).into()),
    }
}

/// Whether alerts have receivers, and no watcher has ever run with this home.
pub fn lacks_watcher(home: &ClusterHome) -> bool {
    AlertSettings::read(home).is_ok_and(|it| it != AlertSettings::default())
        && !home.path().join(STATE_FILE).exists()
}

fn shop_of(cluster: &ClusterFile) -> &str {
    cluster.regions.first().map_or("", |region| &region.public)
}

/// The part of the watcher that outlasts a restart.
#[derive(Default, Serialize, Deserialize)]
struct WatchState {
    tracker: AlertTracker,
    /// Undelivered alerts by channel, the oldest first.
    waiting: BTreeMap<String, VecDeque<AlertMessage>>,
}

impl WatchState {
    /// A damaged file counts as none: a repeated alert is better than no watcher.
    fn read(home: &ClusterHome) -> Self {
        let text = std::fs::read(home.path().join(STATE_FILE)).unwrap_or_default();
        serde_json::from_slice(&text).unwrap_or_default()
    }

    fn store(&self, home: &ClusterHome) {
        let text = serde_json::json!(self).to_string();
        if let Err(error) = write_if_changed(&home.path().join(STATE_FILE), &text) {
            output::note(format_args!("a restart may repeat alerts: {error:#}"));
        }
    }
}

struct AlertWatcher<'a> {
    home: &'a ClusterHome,
    cluster: ClusterFile,
    settings: AlertSettings,
    state: WatchState,
    /// Whether the console may have findings of this watcher.
    has_posted: bool,
}

impl AlertWatcher<'_> {
    async fn run_round(&mut self, is_heartbeat_due: bool) {
        match ClusterFile::read(self.home).and_then(|it| Ok((it, AlertSettings::read(self.home)?)))
        {
            Ok(read) => (self.cluster, self.settings) = read,
            Err(error) => output::note(format_args!("the former settings stay: {error:#}")),
        }
        let survey = ClusterSurvey::take(self.home, &self.cluster, None).await;
        self.queue_alerts(&survey);
        self.state.store(self.home);
        let reaches_somebody = self.deliver().await;
        self.state.store(self.home);

        // Without a heartbeat, the outside service reports what no channel could.
        if let Some(url) = self.settings.heartbeat_url.as_ref()
            && is_heartbeat_due
            && reaches_somebody
            && let Err(error) = send_heartbeat(url).await
        {
            output::note(format_args!("heartbeat: {error:#}"));
        }

        let findings = survey.unknown_to_leader;
        let passed = findings.is_empty();
        if std::mem::replace(&mut self.has_posted, !passed) || !passed {
            let (check, summary) = (OperatorCheck::Watch, String::new());
            readiness::send(&self.cluster, &CheckReport { check, passed, summary, findings }).await;
        }
    }

    fn queue_alerts(&mut self, survey: &ClusterSurvey) {
        let channels = AlertChannel::all_in(&self.settings);
        let WatchState { tracker, waiting } = &mut self.state;
        waiting.retain(|name, _| channels.iter().any(|channel| channel.name() == *name));
        if channels.is_empty() {
            // The first channel then gets the findings that began before it.
            *tracker = AlertTracker::default();
            return;
        }

        let round = RoundFindings {
            findings: &survey.findings,
            only_of_leader: &survey.only_of_leader,
            is_leader_silent: survey.only_of_leader.contains(alarms::NO_LEADER),
            silent_regions: &survey.silent_regions(),
        };
        for (event, findings) in tracker.note(&round) {
            let alert = AlertMessage::new(event, findings, shop_of(&self.cluster));
            output::line(&alert.subject);
            for channel in &channels {
                let queue = waiting.entry(channel.name()).or_default();
                queue.push_back(alert.clone());
                queue.drain(..queue.len().saturating_sub(WAITING_ALERTS_MAX));
            }
        }
    }

    /// Sends the waiting alerts of each channel in their order. False if all channels fail.
    async fn deliver(&mut self) -> bool {
        let channels = AlertChannel::all_in(&self.settings);
        let deliveries = self.state.waiting.iter_mut().map(async |(name, queue)| {
            if let Some(channel) = channels.iter().find(|channel| channel.name() == *name) {
                channel.send_waiting(queue).await;
            }
        });
        join_all(deliveries).await;
        self.state.waiting.retain(|_, queue| !queue.is_empty());
        channels.is_empty() || self.state.waiting.len() < channels.len()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn receivers_lack_a_watcher_until_its_first_round() {
        let folder = tempfile::tempdir().unwrap();
        let home = ClusterHome::new(Some(folder.path().join("home"))).unwrap();
        home.create().unwrap();
        assert!(!lacks_watcher(&home));
        let webhook_url = "https://hooks.example.org".parse().ok();
        AlertSettings { webhook_url, ..AlertSettings::default() }.write(&home).unwrap();
        assert!(lacks_watcher(&home));
        WatchState::default().store(&home);
        assert!(!lacks_watcher(&home));
    }
}
