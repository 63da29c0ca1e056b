//! The drill `draw-region-kill`: east dies after it has sealed its list, and before the beacon
//! decides.
//!
//! The beacon is withheld until east is gone, so that the fault strikes in this step on any
//! machine. The times of a draw cannot change once its entry is open, so the drill creates it while
//! the cluster is still idle.
//!
//! West and south must draw with the list of east. When east returns, the three public files must
//! be identical and pass the verifier, and every winner gets a hold. Nobody else may get tickets
//! before the draw is done, and no entry may be lost.

use super::catalogue::{Drill, EAST, EAST_SERVERS};
use super::drill_run::{DrillRun, wait_for};
use super::sabotage::Sabotage;
use super::steps::DrillStep::{Call, Kill, RepairAll};
use anyhow::{Context as _, Result, ensure};
use cluster::client::fetch_json;
use cluster::read_secret;
use cluster::sandbox_beacon::SandboxBeacon;
use load::LoadOptions;
use region_api::Timestamp;
use region_api::draw::verify_file;
use region_api::wire::{DrawState, DrawStatus};
use serde_json::json;
use std::collections::BTreeSet;
use std::ops::Range;
use std::time::Duration;
use time::OffsetDateTime;
use verify::AuditSources;

/// Name of the concert and of its draw.
const DRAWN: &str = "drawn";
/// Time from the creation of the draw to its close, in which all its buyers enter.
const ENTRY_MS: u64 = 25_000;
/// Part of that time that must be left when all regions know the draw.
const ENTRY_LEFT_MIN_MS: u64 = 12_000;
/// Time from the close to the round of the beacon.
const SEAL_MS: u64 = 6_000;
/// A fifth of a winner's hold.
const POLL_INTERVAL: Duration = Duration::from_secs(5);
const ALL_REGIONS: Range<usize> = 0..3;
const WEST_AND_SOUTH: Range<usize> = 1..3;

pub(super) fn drills() -> Vec<Drill> {
    let drill = Drill::new("draw-region-kill", Sabotage::AsynchronousCommits)
        .breaks("all servers of east are killed between the seal of a draw and its beacon")
        .must_hold("west and south draw with the list of east, whose winners get tickets later")
        .preparation(&[Call("open a draw", |run| Box::pin(run.open_draw()))])
        .fault(&[
            Call("seal a draw", |run| Box::pin(run.seal_draw())),
            Kill(EAST_SERVERS),
            Call("publish the beacon", |run| Box::pin(run.withhold_beacon(false))),
        ])
        .probes(&[Call("the others draw", |run| Box::pin(run.prove_others_draw()))])
        .repair(&[RepairAll, Call("judge the draw", |run| Box::pin(run.judge_draw()))])
        .with_dns()
        .may_stop(EAST)
        .shows("east is silent");
    vec![drill]
}

impl DrillRun<'_> {
    /// Creates a draw with too few tickets, and sends its buyers.
    async fn open_draw(&mut self) -> Result<()> {
        self.withhold_beacon(true).await?;
        let (buyers, now) = (self.waiting_buyers(), OffsetDateTime::now_utc());
        let (now, total) = (Timestamp::from_datetime(now), buyers / 4);
        let (closes_at, draw_at) = (now.plus_ms(ENTRY_MS), now.plus_ms(ENTRY_MS + SEAL_MS));
        self.operate(&format!(
            "cargo ops concert create {DRAWN} --tier A={total}@10.00EUR --tier B={total}@10.00EUR \
             --hold 25s --opens {closes_at} --entry-opens {now} --entry-closes {closes_at} \
             --draw-at {draw_at} --draw-wait 5m"
        ))
        .await?;
        // A node that does not know the concert yet would refuse its buyers for good.
        wait_for("every node has opened the entry", async || {
            for url in self.nodes.iter().flatten().map(|node| &node.public_url) {
                let request = self.http.get(format!("{url}/v1/draws/{DRAWN}"));
                let state = fetch_json::<DrawStatus>(request).await?.state;
                ensure!(state >= DrawState::Open, "{url} has not");
            }
            Ok(Some(()))
        })
        .await?;
        let known_at = Timestamp::from_datetime(OffsetDateTime::now_utc());
        let left_ms = closes_at.ms().saturating_sub(known_at.ms());
        ensure!(
            left_ms >= ENTRY_LEFT_MIN_MS,
            "only {left_ms} of {ENTRY_MS} ms were left for entries when all regions knew the draw"
        );

        // With DNS, the buyers of east would give up their entries and queue elsewhere.
        let poll_every = Some(POLL_INTERVAL);
        self.send_crowd(LoadOptions { via: None, poll_every, ..self.crowd(DRAWN, buyers) });
        Ok(())
    }

    /// Waits until each region has all lists.
    async fn seal_draw(&mut self) -> Result<()> {
        let buyers = self.waiting_buyers();
        let is_sealed = |status: &DrawStatus| status.seals.len() == ALL_REGIONS.len();
        let sealed =
            self.wait_for_draw("each region has all lists", ALL_REGIONS, is_sealed).await?;
        let entries: u64 = sealed[0].seals.iter().map(|seal| seal.count).sum();
        self.timeline.act(format!("each region has all lists of the draw, {entries} entries"));
        self.count_violations("buyers who are in no list", buyers.saturating_sub(entries));
        Ok(())
    }

    async fn withhold_beacon(&self, is_withheld: bool) -> Result<()> {
        self.put_provider_faults(&json!({"beacon_withheld": is_withheld})).await
    }

    async fn prove_others_draw(&mut self) -> Result<()> {
        let has_drawn = |status: &DrawStatus| status.state >= DrawState::Drawn;
        let drawn = self.wait_for_draw("west and south draw", WEST_AND_SOUTH, has_drawn).await?;
        let incomplete = drawn.iter().filter(|status| !status.missing.is_empty()).count();
        self.count_violations("regions that drew without the list of east", incomplete as u64);
        Ok(())
    }

    /// Compares the public files, and looks for winners without a hold. The audit at the end of the
    /// drill checks that nobody else got tickets first.
    async fn judge_draw(&mut self) -> Result<()> {
        self.wait_for_draw("the draw is done", ALL_REGIONS, |it| it.state == DrawState::Done)
            .await?;
        let (cluster, mut files) = (&self.cluster.description, BTreeSet::new());
        for region in &cluster.regions {
            let url = format!("{}/v1/draws/{DRAWN}/file", region.public);
            let file = wait_for("the region sends its public file", async || {
                Ok(Some(self.http.get(&url).send().await?.error_for_status()?.text().await?))
            });
            files.insert(file.await?);
        }
        let sandbox = cluster.sandbox.as_ref().context("there is no sandbox")?;
        let key = SandboxBeacon::new(&read_secret(&sandbox.control_token_file)?).public_key();
        let refused = files.iter().filter(|file| verify_file(file, &key).is_err()).count();

        let sources = AuditSources::of(cluster, Some(DRAWN.parse()?), Vec::new())?;
        let sources = AuditSources { provider: None, records: Vec::new(), ..sources };
        let evidence = wait_for("all regions send the books of the draw", async || {
            Ok(Some(verify::gather_evidence(&self.http, &sources).await?))
        });
        let verdict = verify::audit(&evidence.await?);
        self.count_violations("public files that differ from the first", files.len() as u64 - 1);
        self.count_violations("public files that a verifier refuses", refused as u64);
        self.count_violations("winners without a hold", verdict.winners_without_hold.len() as u64);
        Ok(())
    }

    /// Waits until the draw fulfils a condition in each of these regions.
    async fn wait_for_draw(
        &self,
        what: &str,
        regions: Range<usize>,
        is_reached: impl Fn(&DrawStatus) -> bool,
    ) -> Result<Vec<DrawStatus>> {
        wait_for(what, async || {
            let mut all = Vec::new();
            for region in &self.cluster.description.regions[regions.clone()] {
                let url = format!("{}/v1/draws/{DRAWN}", region.public);
                all.push(fetch_json(self.http.get(url)).await?);
            }
            Ok(all.iter().all(&is_reached).then_some(all))
        })
        .await
    }
}
