//! Checks regions: their readiness, and their status for load and stock.

use std::time::Duration;

use common::errors::root_cause;
use common::secrets::read_secret;
use common::server::install_crypto_provider;
use futures::future::select_ok;
use reqwest::{Client, StatusCode};
use tokio::sync::mpsc;
use tokio::time::{Instant, MissedTickBehavior, interval_at};

use super::table_task::TableMessage;
use super::{RegionTableError, StatusMeter};
use crate::config::{HealthCheckConfig, RegionConfig};
use crate::limits::{CHECK_CONNECT_TIMEOUT, STATUS_MAX_BYTES};

/// HTTP client for checks, with the configured CA certificates. Requests have their own timeouts.
pub(crate) fn http_client(config: &HealthCheckConfig) -> Result<Client, RegionTableError> {
    let wrong = |e: &dyn std::fmt::Display| RegionTableError::Client(e.to_string());
    install_crypto_provider();
    let certificates = match &config.ca_file {
        None => Vec::new(),
        Some(path) => {
            let pem = std::fs::read(path)
                .map_err(|e| RegionTableError::Client(format!("{}: {e}", path.display())))?;
            reqwest::Certificate::from_pem_bundle(&pem).map_err(|e| wrong(&e))?
        }
    };
    Client::builder()
        .connect_timeout(CHECK_CONNECT_TIMEOUT)
        .redirect(reqwest::redirect::Policy::none())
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
    /// Timeout of an answer, once the connection is open.
    pub(super) timeout: Duration,
    /// Time over which joins are counted, in milliseconds.
    pub(super) window_ms: u64,
    pub(super) generation: u64,
    pub(super) sender: mpsc::WeakSender<TableMessage>,
}

impl RegionCheck {
    /// Checks the region's readiness. Each interval without an answer is a failed check, also while
    /// a connection opens.
    pub(super) async fn watch_readiness(self) {
        let (mut tick, urls) = (self.ticks(), self.region.ready_urls());
        let mut connected = vec![false; urls.len()];
        let patience = self.interval.max(self.timeout);
        loop {
            tick.tick().await;
            let mut late = interval_at(Instant::now() + patience, patience);
            let mut check = std::pin::pin!(self.check_any(&urls, &mut connected));
            let result = loop {
                tokio::select! {
                    biased;
                    result = &mut check => break result,
                    _ = late.tick() => {
                        if !self.send_result(Err("no answer yet".to_owned())).await {
                            return;
                        }
                    }
                }
            };
            if !self.send_result(result).await {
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

    async fn send_result(&self, result: Result<(), String>) -> bool {
        let (generation, region) = (self.generation, self.region.name.clone());
        self.send(TableMessage::Checked { generation, region, result }).await
    }

    /// Returns false if the table has gone.
    async fn send(&self, message: TableMessage) -> bool {
        match self.sender.upgrade() {
            Some(sender) => sender.send(message).await.is_ok(),
            None => false,
        }
    }

    /// Succeeds with the first URL that does, so that a hanging node delays nothing.
    async fn check_any(&self, urls: &[String], connected: &mut [bool]) -> Result<(), String> {
        if urls.is_empty() {
            return Ok(());
        }
        let mut checks = Vec::new();
        for (url, is_connected) in urls.iter().zip(connected) {
            checks.push(Box::pin(self.check(url, is_connected)));
        }
        select_ok(checks).await.map(drop)
    }

    async fn check(&self, url: &str, is_connected: &mut bool) -> Result<(), String> {
        // A check that is cancelled loses its connection.
        let was_connected = std::mem::take(is_connected);
        let opening = if was_connected { Duration::ZERO } else { CHECK_CONNECT_TIMEOUT };
        let asked_at = Instant::now();
        let mut status = self.get(url, opening + self.timeout).await;
        if status.is_ok() && asked_at.elapsed() > self.timeout {
            // Opening the connection took long. Only the next answer shows how fast the region is.
            status = self.get(url, self.timeout).await;
        }
        *is_connected = status.is_ok();
        match status? {
            status if status.is_success() => Ok(()),
            status => Err(format!("{url} answers {status}")),
        }
    }

    /// Reads the whole answer, so that the connection can be used again.
    async fn get(&self, url: &str, timeout: Duration) -> Result<StatusCode, String> {
        let answer = self.client.get(url).timeout(timeout).send().await;
        let answer = answer.map_err(|error| root_cause(&error))?;
        let status = answer.status();
        read_bounded(answer).await?;
        Ok(status)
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
