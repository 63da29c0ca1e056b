//! Reads and advances the stages of concerts, at the arbiters or in a standalone region.

use self::OpenSettlementStep::{Unreceived, Work};
use crate::CommandFailure;
use crate::clock::now;
use anyhow::{Result, anyhow, bail};
use arbiter_api::RegionsView;
use cluster::ClusterFile;
use cluster::arbiter_client::ArbiterClient;
use quota_protocol::issuer::RegionState;
use region_api::limits::SETTLEMENT_CONCERTS_MAX;
use region_api::wire::settlement::{
    SettlementAnswer, SettlementRequest, SettlementStage, SettlementStatus,
};
use region_api::{ConcertName, RegionName};
use std::collections::{BTreeMap, BTreeSet};
use std::time::{Duration, Instant};
use verify::{AuditEvidence, AuditSources, AuditVerdict};

use verify::StageSource;

/// Pause between two questions whether work has ended.
const POLL_INTERVAL: Duration = Duration::from_millis(250);
/// Lines of an error that lists problems or open work.
const LISTED_MAX: usize = 10;

/// The concerts that a command settles or archives.
#[derive(Debug, clap::Args)]
pub struct SettlementSelection {
    /// Names of the concerts
    #[arg(required = true, value_name = "NAME")]
    names: Vec<ConcertName>,
    /// Without arbiters, the region that sells them [default: the first]
    #[arg(long)]
    region: Option<RegionName>,
    /// How long to wait for regions, and for open holds, payments and refunds
    #[arg(long, default_value = "60s", value_parser = humantime::parse_duration)]
    wait: Duration,
    /// Do not ask the payment provider. Compare the account with its records by hand
    #[arg(long)]
    without_provider: bool,
}

/// A sentence about one server.
enum OpenSettlementStep {
    /// The server lacks a decision, or does not answer.
    Unreceived(String),
    /// The server has work to do before the next stage.
    Work(String),
}

impl OpenSettlementStep {
    fn is_unreceived(&self) -> bool {
        matches!(self, Unreceived(_))
    }
}

/// The servers that take part in a settlement: the arbiters, if there are any, and all regions that
/// are not written off.
pub struct SettlementCluster {
    /// Client for the regions.
    pub http: reqwest::Client,
    /// The servers, and what else an audit reads.
    pub sources: AuditSources,
    /// The selected concerts, sorted and each once.
    pub names: Vec<ConcertName>,
    wait: Duration,
}

impl SettlementCluster {
    /// Finds the servers.
    pub async fn open(cluster: &ClusterFile, selection: SettlementSelection) -> Result<Self> {
        let mut sources = AuditSources::of(cluster, None, Vec::new())?;
        if selection.without_provider {
            sources.provider = None;
        } else if sources.provider.is_none() {
            let why = "cluster.json names no payment provider: add `stripe` with `url` and \
                       `key_file` there, or add --without-provider and compare the account by hand";
            return Err(CommandFailure::Usage(why.to_owned()).into());
        }
        let taking_part = match &sources.arbiters {
            Some((arbiters, _)) => regions_with_books(cluster, arbiters).await?,
            None => vec![cluster.region(selection.region.as_ref())?.region.clone()],
        };
        sources.regions.retain(|access| taking_part.contains(&access.region));
        let names = BTreeSet::from_iter(selection.names).into_iter().collect();
        Ok(Self { http: cluster.http()?, sources, names, wait: selection.wait })
    }

    fn regions(&self) -> impl Iterator<Item = StageSource<'_>> {
        self.sources.regions.iter().map(|access| StageSource::Region(&self.http, access))
    }

    fn arbiters(&self) -> Option<StageSource<'_>> {
        self.sources.arbiters.as_ref().map(|(arbiters, _)| StageSource::Arbiters(arbiters))
    }

    /// The server that decides on stages.
    fn authority(&self) -> Result<StageSource<'_>> {
        self.arbiters().or(self.regions().next()).ok_or_else(|| anyhow!("there is no region"))
    }

    /// The status of the selected concerts. Fails unless all may get `stage`, or have it.
    pub(crate) async fn check_order(
        &self,
        stage: SettlementStage,
    ) -> Result<Vec<SettlementStatus>> {
        let all = self.authority()?.status(&self.names).await?;
        let known: BTreeSet<&ConcertName> = all.iter().map(|status| &status.concert).collect();
        if let Some(unknown) = self.names.iter().find(|name| !known.contains(name)) {
            bail!("there is no concert {unknown}");
        }
        for status in &all {
            status.check_order(stage, now()).map_err(|why| anyhow!(why))?;
        }
        Ok(all)
    }

    /// Brings concerts to a stage. `archives` has the SHA-256 of their archives, if they need any.
    pub async fn advance(
        &self,
        names: &[ConcertName],
        stage: SettlementStage,
        archives: &BTreeMap<ConcertName, String>,
    ) -> Result<()> {
        for names in names.chunks(SETTLEMENT_CONCERTS_MAX) {
            let request = request_for(names, stage, archives);
            let after = self.authority()?.post("/v1/settlement", &request).await?.concerts;
            if let Some(reopened) = names_before(&after, stage).first() {
                bail!("{reopened} was reopened meanwhile");
            }
        }
        Ok(())
    }

    /// A backup of the arbiters as they will be when these concerts are archived. `None` without
    /// arbiters. Takes at most [`SETTLEMENT_CONCERTS_MAX`] names.
    pub(super) async fn backup_after_archiving(
        &self,
        names: &[ConcertName],
        archives: &BTreeMap<ConcertName, String>,
    ) -> Result<Option<Vec<u8>>> {
        let Some((arbiters, _)) = &self.sources.arbiters else { return Ok(None) };
        let request = request_for(names, SettlementStage::Archived, archives);
        let backup: serde_json::Value = arbiters.post("/v1/settlement/backup", &request).await?;
        Ok(Some(serde_json::to_vec(&backup)?))
    }

    /// Waits until every server has these concerts at `stage` or later, and without open work.
    /// Regions must know all write-offs, because copied tickets are in their books only then.
    /// Returns what is still open at the end of the waiting time.
    pub async fn wait_for(&self, names: &[ConcertName], stage: SettlementStage) -> Vec<String> {
        self.wait_while(names, stage, |_| true).await
    }

    /// Like [`Self::wait_for`], but only reports the work that comes before the next stage.
    pub(super) async fn wait_until_received(
        &self,
        names: &[ConcertName],
        stage: SettlementStage,
    ) -> Vec<String> {
        self.wait_while(names, stage, OpenSettlementStep::is_unreceived).await
    }

    async fn wait_while(
        &self,
        names: &[ConcertName],
        stage: SettlementStage,
        is_awaited: fn(&OpenSettlementStep) -> bool,
    ) -> Vec<String> {
        let deadline = Instant::now() + self.wait;
        loop {
            let open = self.open_work(names, stage).await;
            if !open.iter().any(is_awaited) || Instant::now() >= deadline {
                return open.into_iter().map(|(Unreceived(text) | Work(text))| text).collect();
            }
            tokio::time::sleep(POLL_INTERVAL).await;
        }
    }

    async fn open_work(
        &self,
        names: &[ConcertName],
        stage: SettlementStage,
    ) -> Vec<OpenSettlementStep> {
        let servers: Vec<_> = self.regions().chain(self.arbiters()).collect();
        let answers = futures::future::join_all(servers.iter().map(|it| it.ask(names))).await;
        // The last server decides on stages: the arbiters, or the only region.
        let decided = answers.last().and_then(|answer| answer.as_ref().ok());
        let describe = |(server, answer): (&StageSource<'_>, &Result<_>)| match answer {
            Ok(known) => {
                describe_work(&server.name(), known, decided.unwrap_or(known), names, stage)
            }
            Err(error) => vec![Unreceived(format!("no answer from {}: {error:#}", server.name()))],
        };
        servers.iter().zip(&answers).flat_map(describe).collect()
    }

    /// Like [`Self::wait_for`], but open work is an error.
    pub async fn require(&self, names: &[ConcertName], stage: SettlementStage) -> Result<()> {
        let open = self.wait_for(names, stage).await;
        if open.is_empty() {
            return Ok(());
        }
        let advice = "Repeat the command when this has ended. Holds end by themselves. A region \
                      that is lost for good has to be written off (`ops region write-off`).";
        Err(CommandFailure::Check(format!("not yet:\n{}\n{advice}", list(&open))).into())
    }

    /// Audits these concerts like `ops verify`. Fails if there is a problem.
    pub async fn audit(&mut self, names: &[ConcertName]) -> Result<(AuditEvidence, AuditVerdict)> {
        self.sources.concerts = names.iter().cloned().collect();
        let evidence = verify::gather_evidence(&self.http, &self.sources).await?;
        let verdict = verify::audit(&evidence);
        if !verdict.ok {
            let problems = verdict.problems.iter().map(|problem| {
                format!("{} in {}: {}", problem.invariant, problem.place, problem.detail)
            });
            let advice = "If a webhook of the provider was lost, `ops refund sync PAYMENT` makes \
                          up for it. Refund there what bought no ticket. `ops verify --concert \
                          NAME --all` lists every problem. Then repeat the command; other \
                          concerts can go on without this one.";
            let problems = list(&problems.collect::<Vec<_>>());
            let why = format!("the books are wrong:\n{problems}\n{advice}");
            return Err(CommandFailure::Check(why).into());
        }
        if !verdict.looked_at.at_rest {
            bail!("the books changed while they were read: repeat the command");
        }
        require_nothing_owed(&evidence)?;
        Ok((evidence, verdict))
    }
}

fn request_for(
    names: &[ConcertName],
    stage: SettlementStage,
    archives: &BTreeMap<ConcertName, String>,
) -> SettlementRequest {
    let archive = |name: &ConcertName| Some((name.clone(), archives.get(name)?.clone()));
    let archives = names.iter().filter_map(archive).collect();
    SettlementRequest { stage, concerts: names.to_vec(), archives }
}

/// Regions wait only for their own refunds. The provider's list also has those of its dashboard.
fn require_nothing_owed(evidence: &AuditEvidence) -> Result<()> {
    let provider = evidence.provider.as_deref().unwrap_or_default();
    let orders = verify::order_money::by_payment(&evidence.books, provider);
    let owing = orders.iter().filter(|(_, order)| order.owed() > 0);
    let open: Vec<String> =
        owing.map(|(intent, _)| format!("a refund of {intent} has not arrived")).collect();
    if open.is_empty() {
        return Ok(());
    }
    let why = format!("not yet:\n{}\nRepeat the command when the money has arrived.", list(&open));
    Err(CommandFailure::Check(why).into())
}

/// The regions that are not written off and have had a database. All must be in `cluster`.
pub(crate) async fn regions_with_books(
    cluster: &ClusterFile,
    arbiters: &ArbiterClient,
) -> Result<Vec<RegionName>> {
    let view: RegionsView = arbiters.get("/v1/regions").await?;
    let mut names = Vec::new();
    for region in view.regions {
        if region.state != RegionState::WrittenOff && (region.identity.is_some() || region.awaited)
        {
            let name = RegionName::new(region.region.as_str())?;
            cluster.region(Some(&name)).map_err(|error| anyhow!("region {name}: {error}"))?;
            names.push(name);
        }
    }
    Ok(names)
}

/// The open work of one server, and the decisions that it has not received.
fn describe_work(
    place: &str,
    known: &SettlementAnswer,
    decided: &SettlementAnswer,
    names: &[ConcertName],
    stage: SettlementStage,
) -> Vec<OpenSettlementStep> {
    let missed =
        decided.write_offs.iter().filter(|(of, at)| known.write_offs.get(*of) != Some(*at));
    let missed = missed.map(|(of, _)| format!("{place} has not received the write-off of {of}"));
    let cancelled = decided.concerts.iter().filter(|status| status.cancelled);
    let cancelled: BTreeSet<_> = cancelled.map(|status| &status.concert).collect();
    // The stage `Settling` may be from before a reopening and a cancellation.
    let is_current = |status: &SettlementStatus| {
        let misses_cancellation = !status.cancelled && cancelled.contains(&status.concert);
        status.stage >= stage && !(status.stage == SettlementStage::Settling && misses_cancellation)
    };
    let all: BTreeMap<_, _> = known.concerts.iter().map(|it| (&it.concert, it)).collect();
    let describe = |name: &ConcertName| match all.get(name) {
        Some(status) if is_current(status) => (!status.waits_for.is_empty())
            .then(|| format!("{name} in {place} waits for {}", status.waits_for.join(", ")))
            .map(Work),
        _ => Some(Unreceived(format!("{place} has not received the latest change of {name}"))),
    };
    missed.map(Unreceived).chain(names.iter().filter_map(describe)).collect()
}

/// The first of these lines, indented.
pub(super) fn list(lines: &[String]) -> String {
    let mut listed: Vec<String> =
        lines.iter().take(LISTED_MAX).map(|line| format!("  {line}")).collect();
    if let Some(more @ 1..) = lines.len().checked_sub(LISTED_MAX) {
        listed.push(format!("  and {more} more"));
    }
    listed.join("\n")
}

/// The concerts that have not reached `stage`.
pub(super) fn names_before(all: &[SettlementStatus], stage: SettlementStage) -> Vec<ConcertName> {
    let before = all.iter().filter(|status| status.stage < stage);
    before.map(|status| status.concert.clone()).collect()
}

/// The word that confirms a command: the name of a single concert, otherwise their number.
pub(super) fn confirmation_word(names: &[ConcertName]) -> String {
    match names {
        [name] => name.to_string(),
        _ => names.len().to_string(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use SettlementStage::{Settled, Settling};
    use serde_json::json;

    #[test]
    fn a_region_with_unsent_mails_has_received_its_stage() {
        for (stage, is_unreceived) in [(Settling, true), (Settled, false)] {
            let answer = json!({"concerts": [
                {"concert": "may", "stage": stage, "cancelled": false, "waits_for": ["3 mails"]},
            ]});
            let known: SettlementAnswer = serde_json::from_value(answer).unwrap();
            let names = [ConcertName::new("may").unwrap()];
            let open = describe_work("east", &known, &known, &names, Settled);
            assert_eq!(open[0].is_unreceived(), is_unreceived);
        }
    }
}
