//! Checks regions: their readiness, and their status for load and stock.

use std::time::Duration;

use common::errors::root_cause;
use common::secrets::read_secret;
use futures::StreamExt as _;
use futures::stream::FuturesUnordered;
use region_api::wire::ReadinessAnswer;
use reqwest::Client;
use tokio::sync::mpsc;
use tokio::time::{Instant, MissedTickBehavior, interval_at, sleep_until};

use super::region_table::{CheckOutcome, RegionPresence};
use super::table_task::TableMessage;
use super::{RegionTableError, StatusMeter};
use crate::config::{HealthCheckConfig, RegionConfig};
use crate::limits::{CHECK_CONNECT_TIMEOUT, CHECK_LATE_MAX, STATUS_MAX_BYTES};

/// HTTP client for checks, with the configured CA certificates. Requests have their own timeouts.
pub(crate) fn http_client(config: &HealthCheckConfig) -> Result<Client, RegionTableError> {
    let wrong = |e: &dyn std::fmt::Display| RegionTableError::Client(e.to_string());
    let certificates = match &config.ca_file {
        None => Vec::new(),
        Some(path) => {
            let pem = std::fs::read(path)
                .map_err(|e| RegionTableError::Client(format!("{}: {e}", path.display())))?;
            reqwest::Certificate::from_pem_bundle(&pem).map_err(|e| wrong(&e))?
        }
    };
    common::http_client::builder()
        .connect_timeout(CHECK_CONNECT_TIMEOUT)
        .no_proxy()
        .tls_certs_only(certificates)
        .build()
        .map_err(|e| wrong(&e))
}

/// Checks one region periodically.
#[derive(Clone)]
pub(super) struct RegionCheck {
    pub(super) client: Client,
    pub(super) region: RegionConfig,
    pub(super) interval: Duration,
    /// Time after which an answer is late.
    pub(super) timeout: Duration,
    /// Time over which joins are counted, in milliseconds.
    pub(super) window_ms: u64,
    pub(super) generation: u64,
    pub(super) sender: mpsc::WeakSender<TableMessage>,
}

impl RegionCheck {
    /// Checks the region's readiness.
    pub(super) async fn watch_readiness(self) {
        let (mut tick, urls) = (self.ticks(), self.region.ready_urls());
        loop {
            tick.tick().await;
            let outcome = self.check_any(&urls).await;
            if !self.send_outcome(outcome).await {
                return;
            }
        }
    }

    /// Reads the region's status for load and stock. A region that does not answer is still checked
    /// for readiness.
    pub(super) async fn watch_load(self) {
        let mut urls = self.region.all_status_urls();
        if urls.is_empty() {
            return;
        }
        let (mut tick, started) = (self.ticks(), Instant::now());
        let mut meter = StatusMeter::new(self.window_ms);
        loop {
            tick.tick().await;
            let Some(body) = self.status(&urls[0]).await else {
                if urls.len() > 1 {
                    urls.rotate_left(1);
                    // Each node has its own count of refusals.
                    meter = StatusMeter::new(self.window_ms);
                }
                continue;
            };
            let report = match meter.read(&body, started.elapsed().as_millis() as u64) {
                Ok(Some(report)) => report,
                Ok(None) => continue,
                Err(error) => {
                    tracing::debug!(region = self.region.name, %error, "region.status_malformed");
                    continue;
                }
            };
            let (generation, region) = (self.generation, self.region.name.clone());
            if !self.send(TableMessage::Measured { generation, region, report }).await {
                return;
            }
        }
    }

    fn ticks(&self) -> tokio::time::Interval {
        let mut tick = tokio::time::interval(self.interval);
        // A late check does not delay the following ones.
        tick.set_missed_tick_behavior(MissedTickBehavior::Skip);
        tick
    }

    async fn send_outcome(&self, outcome: CheckOutcome) -> bool {
        let (generation, region) = (self.generation, self.region.name.clone());
        self.send(TableMessage::Checked { generation, region, outcome }).await
    }

    /// Returns false if the table has gone.
    async fn send(&self, message: TableMessage) -> bool {
        match self.sender.upgrade() {
            Some(sender) => sender.send(message).await.is_ok(),
            None => false,
        }
    }

    /// Succeeds with the first URL that does, so that a hanging node delays nothing. Reports each
    /// interval without a result as overdue, also while a connection opens.
    async fn check_any(&self, urls: &[String]) -> CheckOutcome {
        if urls.is_empty() {
            return CheckOutcome::Ready;
        }
        let patience = self.interval.max(self.timeout);
        let mut overdue = interval_at(Instant::now() + patience, patience);
        // A stall of the edge itself counts once.
        overdue.set_missed_tick_behavior(MissedTickBehavior::Skip);
        let deadline = Instant::now() + self.timeout + CHECK_LATE_MAX;

        let ask = |at: usize| async move { (at, self.check(&urls[at]).await) };
        let mut pending: FuturesUnordered<_> = (0..urls.len()).map(ask).collect();
        let mut failed = Vec::new();
        let (mut best, mut reason) = (RegionPresence::Silent, "no answer in time".to_owned());
        while !pending.is_empty() {
            tokio::select! {
                biased;
                Some((at, outcome)) = pending.next() => {
                    let CheckOutcome::Failed(presence, error) = outcome else { return outcome };
                    failed.push(at);
                    if presence >= best {
                        (best, reason) = (presence, error);
                    }
                }
                () = sleep_until(deadline) => break,
                _ = overdue.tick() => {
                    self.send_outcome(CheckOutcome::Overdue).await;
                    // A hanging node must not hide that another one has recovered.
                    pending.extend(failed.drain(..).map(ask));
                }
            }
        }
        CheckOutcome::Failed(best, reason)
    }

    /// Reads the whole answer, so that the connection can be used again.
    async fn check(&self, url: &str) -> CheckOutcome {
        let answer = match self.client.get(url).send().await {
            Ok(answer) => answer,
            Err(error) => return CheckOutcome::Failed(RegionPresence::Silent, root_cause(&error)),
        };
        let status = answer.status();
        match read_bounded(answer).await {
            Ok(_) if status.is_success() => CheckOutcome::Ready,
            Ok(body) => CheckOutcome::Failed(presence_in(&body), format!("{url} answers {status}")),
            Err(error) => CheckOutcome::Failed(RegionPresence::Silent, error),
        }
    }

    async fn status(&self, url: &str) -> Option<Vec<u8>> {
        let timeout = CHECK_CONNECT_TIMEOUT + self.timeout;
        let mut request = self.client.get(url).timeout(timeout);
        if let Some(file) = &self.region.status_token_file {
            // Read for each request, so that the file can be replaced.
            match read_secret("region.status_token_file", file) {
                Ok(token) => request = request.bearer_auth(token.reveal()),
                Err(error) => tracing::debug!(region = self.region.name, %error, "region.no_token"),
            }
        }
        let answer = request.send().await.and_then(reqwest::Response::error_for_status);
        let read = match answer {
            Ok(answer) => read_bounded(answer).await,
            Err(error) => Err(root_cause(&error)),
        };
        read.inspect_err(|error| {
            tracing::debug!(region = self.region.name, error, "region.status_unavailable")
        })
        .ok()
    }
}

/// Reads a refusal. One that no node has written comes from a proxy in front of dead nodes.
fn presence_in(body: &[u8]) -> RegionPresence {
    let leaves = |why: &String| why.contains("draining") || why.contains("stopping");
    match serde_json::from_slice::<ReadinessAnswer>(body) {
        Ok(answer) if answer.missing.iter().any(leaves) => RegionPresence::Leaving,
        Ok(_) => RegionPresence::Answering,
        Err(_) => RegionPresence::Silent,
    }
}

/// Reads a body up to the limit for a status.
pub(crate) async fn read_bounded(mut answer: reqwest::Response) -> Result<Vec<u8>, String> {
    let mut body = Vec::new();
    while let Some(chunk) = answer.chunk().await.map_err(|e| root_cause(&e))? {
        body.extend_from_slice(&chunk);
        if body.len() > STATUS_MAX_BYTES {
            return Err("the status is too long".to_owned());
        }
    }
    Ok(body)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_refusal_of_a_node_shows_that_a_region_answers() {
        for (body, expected) in [
            (r#"{"ready":false,"missing":["redis"]}"#, RegionPresence::Answering),
            (r#"{"ready":false,"missing":["the region is draining"]}"#, RegionPresence::Leaving),
            (r#"{"status":503,"detail":"no node is free"}"#, RegionPresence::Silent),
        ] {
            assert_eq!(presence_in(body.as_bytes()), expected, "{body}");
        }
    }
}
