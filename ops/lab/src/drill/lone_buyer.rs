//! The lone buyer of `region-lost`, who shares no process, resolver or connection with the crowd.
//!
//! The buyer has a session of east. The resolver gets east's address just before the loss, and the
//! buyer joins just after it, with the time limits of the shop's page. A lost site is silent, and
//! so is its name server. Killed processes refuse at once, so the buyer adds these waits.
//!
//! The process prints a line when it is ready, joins when its input ends, and prints its time.

use super::catalogue::EAST_SERVERS;
use super::drill_run::DrillRun;
use super::probes::{PROBE_TIME_MAX, one_ticket, wait_for_session};
use super::steps::EAST;
use anyhow::{Context as _, Result, ensure};
use cluster::ClusterFile;
use cluster::home::ClusterHome;
use cluster::output;
use load::buyer_client::{BuyerClient, CallError, RequestPlaces};
use load::dns_routing::{DnsRouting, DnsTargets};
use std::process::Stdio;
use std::time::Duration;
use tokio::io::{AsyncBufReadExt as _, AsyncReadExt as _, BufReader, Lines};
use tokio::process::{Child, ChildStdout, Command};
use tokio::time::{Instant, sleep_until, timeout};

/// Time for an answer, as in `join.js`.
const FIRST_PATIENCE: Duration = Duration::from_secs(15);
/// The same after a request without an answer.
const PATIENCE: Duration = Duration::from_secs(30);
/// The page's longest pause after that.
const UNANSWERED_PAUSE: Duration = Duration::from_secs(2);
/// The page's longest pause after a refusal.
const REFUSAL_PAUSE: Duration = Duration::from_secs(10);
/// Time after which a resolver asks the next name server.
const NAME_SERVER_TIMEOUT: Duration = Duration::from_secs(1);
/// The first of the sample networks, in Germany.
const NETWORK: u64 = 0;

/// The buyer's process, which ends when this is dropped.
pub(super) struct LoneBuyer {
    _process: Child,
    lines: Lines<BufReader<ChildStdout>>,
    /// Time from the loss of east to the accepted join.
    pub(super) joined_after_ms: Option<i64>,
}

impl DrillRun<'_> {
    /// Kills all servers of east at the worst moment for the lone buyer.
    pub(super) async fn kill_east_before_lone_buyer(&mut self) -> Result<()> {
        let mut command = Command::new(local::program("ops")?);
        command.args(["drill", "lone-buyer"]).env("BOXOFFICE_HOME", self.cluster.operator_folder());
        command.stdin(Stdio::piped()).stdout(Stdio::piped()).kill_on_drop(true);
        let mut process = command.spawn().context("starting the lone buyer")?;
        let mut lines = BufReader::new(process.stdout.take().context("no output")?).lines();
        lines.next_line().await?.context("the lone buyer has ended before the fault")?;

        self.kill(EAST_SERVERS).await?;
        drop(process.stdin.take());
        self.lone_buyer = Some(LoneBuyer { _process: process, lines, joined_after_ms: None });
        Ok(())
    }

    /// Reads the buyer's time while east is still away.
    pub(super) async fn wait_for_lone_buyer(&mut self) -> Result<()> {
        let buyer = self.lone_buyer.as_mut().context("there is no lone buyer")?;
        if let Ok(Ok(Some(line))) = timeout(PROBE_TIME_MAX, buyer.lines.next_line()).await {
            buyer.joined_after_ms = Some(line.parse()?);
        }
        let is_missing = buyer.joined_after_ms.is_none();
        self.count_violations("lone buyers who could not join elsewhere", u64::from(is_missing));
        Ok(())
    }
}

/// The program of the buyer's process.
pub(super) async fn run(home: &ClusterHome) -> Result<()> {
    let cluster = ClusterFile::read(home)?;
    let http = cluster.http()?;
    let resolver = DnsRouting::new(DnsTargets::of(&cluster).context("there is no edge")?)?;
    let client = |region: usize| {
        let url = cluster.regions[region].public.clone();
        BuyerClient::new(http.clone(), RequestPlaces::new(2), url, None)
    };

    let session = wait_for_session(&client(EAST)).await?;
    ensure!(resolver.current_region(NETWORK).await? == EAST, "the edges do not name east");
    output::line("ready");
    tokio::io::stdin().read_to_end(&mut Vec::new()).await?;

    let (lost_at, join, mut patience) = (Instant::now(), one_ticket(), FIRST_PATIENCE);
    loop {
        let region = client(resolver.current_region(NETWORK).await?);
        let sent_at = Instant::now();
        let repeat_at = match timeout(patience, region.join(&session, &join)).await {
            Ok(Ok(_)) => break,
            Ok(Err(CallError::NoAnswer(_))) | Err(_) => {
                sent_at + std::mem::replace(&mut patience, PATIENCE) + UNANSWERED_PAUSE
            }
            Ok(Err(error)) if error.retryable() => Instant::now() + REFUSAL_PAUSE,
            Ok(Err(error)) => return Err(error.into()),
        };
        sleep_until(repeat_at + NAME_SERVER_TIMEOUT).await;
    }
    output::line(lost_at.elapsed().as_millis());
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_lone_buyer_waits_as_long_as_the_page() {
        let [first, later] = [FIRST_PATIENCE, PATIENCE].map(|time| time.as_millis());
        let line = format!("const FIRST_PATIENCE_MS = {first}, PATIENCE_MS = {later};");
        assert!(include_str!("../../../../region-node/web/join.js").contains(&line), "{line}");
    }
}
