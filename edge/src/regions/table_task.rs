//! The task that owns the region table.
//!
//! After each change the task publishes a new snapshot, before it takes the next message. A drain
//! is on disk before it is confirmed.

use std::sync::Arc;
use std::time::{Duration, Instant};

use reqwest::Client;
use tokio::sync::{mpsc, oneshot};
use tokio::task::JoinSet;
use tokio_util::sync::CancellationToken;

use super::region_check::{RegionCheck, http_client};
use super::region_table::CheckOutcome;
use super::{DrainFileError, Drains, LoadReport, RegionTable, RegionView};
use crate::config::EdgeSettings;
use crate::dns::ResponseRateLimiter;
use crate::dns::snapshot::AnswerSnapshot;
use crate::net::SharedDnsState;

/// Interval at which due steps of spillover are made.
const TICK: Duration = Duration::from_millis(100);

/// The region table cannot do what was asked.
#[derive(Debug, thiserror::Error)]
pub enum RegionTableError {
    /// No region has this name.
    #[error("there is no region {0:?}")]
    UnknownRegion(String),
    /// The drain cannot be written to disk.
    #[error(transparent)]
    Drain(#[from] DrainFileError),
    /// The edge is stopping.
    #[error("the edge is stopping")]
    Stopping,
    /// The client for health checks cannot be built.
    #[error("health checks: {0}")]
    Client(String),
}

type ReplySender<T> = oneshot::Sender<Result<T, RegionTableError>>;

/// Events and requests for the table.
pub(super) enum TableMessage {
    Checked {
        generation: u64,
        region: String,
        outcome: CheckOutcome,
    },
    /// A report derived from the region's status.
    Measured {
        generation: u64,
        region: String,
        report: LoadReport,
    },
    Report {
        region: String,
        report: LoadReport,
        done: ReplySender<()>,
    },
    Drain {
        region: String,
        drained: bool,
        done: ReplySender<RegionView>,
    },
    Views {
        done: ReplySender<Vec<RegionView>>,
    },
    Reload {
        config: Box<EdgeSettings>,
        snapshot: Box<AnswerSnapshot>,
        rate: Box<ResponseRateLimiter>,
        done: ReplySender<()>,
    },
}

/// Sends requests to the task that owns the table.
#[derive(Clone, Debug)]
pub struct RegionTableHandle(mpsc::Sender<TableMessage>);

impl RegionTableHandle {
    async fn ask<T>(
        &self,
        message: impl FnOnce(ReplySender<T>) -> TableMessage,
    ) -> Result<T, RegionTableError> {
        let (done, answer) = oneshot::channel();
        self.0.send(message(done)).await.map_err(|_| RegionTableError::Stopping)?;
        answer.await.map_err(|_| RegionTableError::Stopping)?
    }

    /// Stores a pushed load report.
    ///
    /// # Errors
    /// [`RegionTableError::UnknownRegion`] or [`RegionTableError::Stopping`].
    pub async fn report(&self, region: String, report: LoadReport) -> Result<(), RegionTableError> {
        self.ask(|done| TableMessage::Report { region, report, done }).await
    }

    /// Drains a region, or ends its drain; durable when this returns.
    ///
    /// # Errors
    /// [`RegionTableError`]. Then nothing has changed.
    pub(crate) async fn set_drained(
        &self,
        region: String,
        drained: bool,
    ) -> Result<RegionView, RegionTableError> {
        self.ask(|done| TableMessage::Drain { region, drained, done }).await
    }

    /// All regions as operators see them.
    ///
    /// # Errors
    /// [`RegionTableError::Stopping`].
    pub async fn views(&self) -> Result<Vec<RegionView>, RegionTableError> {
        self.ask(|done| TableMessage::Views { done }).await
    }

    /// Puts a new configuration in force as a whole. `snapshot` was built from it.
    ///
    /// # Errors
    /// [`RegionTableError`]. Then the old configuration stays in force.
    pub async fn reload(
        &self,
        config: EdgeSettings,
        snapshot: AnswerSnapshot,
        rate: ResponseRateLimiter,
    ) -> Result<(), RegionTableError> {
        let (config, snapshot, rate) = (Box::new(config), Box::new(snapshot), Box::new(rate));
        self.ask(|done| TableMessage::Reload { config, snapshot, rate, done }).await
    }
}

/// Starts the owner and the checks; all end with `stop`. `shared` was built with the states of
/// `table`.
///
/// # Errors
/// [`RegionTableError::Client`].
pub fn spawn_table_task(
    config: &EdgeSettings,
    table: RegionTable,
    drains: Drains,
    shared: Arc<SharedDnsState>,
    stop: CancellationToken,
) -> Result<(RegionTableHandle, tokio::task::JoinHandle<()>), RegionTableError> {
    let (sender, receiver) = mpsc::channel(256);
    let mut owner = RegionTableTask {
        names: config.regions.iter().map(|r| r.name.clone()).collect(),
        table,
        drains,
        shared,
        started: Instant::now(),
        checks: JoinSet::new(),
        generation: 0,
        sender: sender.downgrade(),
    };
    owner.start_checks(config, http_client(&config.health)?);
    let task = tokio::spawn(owner.run(receiver, stop));
    Ok((RegionTableHandle(sender), task))
}

struct RegionTableTask {
    names: Vec<String>,
    table: RegionTable,
    drains: Drains,
    shared: Arc<SharedDnsState>,
    started: Instant,
    checks: JoinSet<()>,
    generation: u64,
    sender: mpsc::WeakSender<TableMessage>,
}

impl RegionTableTask {
    async fn run(mut self, mut receiver: mpsc::Receiver<TableMessage>, stop: CancellationToken) {
        let mut tick = tokio::time::interval(TICK);
        tick.set_missed_tick_behavior(tokio::time::MissedTickBehavior::Delay);
        self.publish();
        loop {
            let message = tokio::select! {
                () = stop.cancelled() => return,
                _ = tick.tick() => None,
                message = receiver.recv() => match message {
                    Some(message) => Some(message),
                    None => return,
                },
            };
            let changed = message.is_some_and(|message| self.handle(message));
            if self.table.advance(self.now_ms()) || changed {
                self.publish();
            }
        }
    }

    fn now_ms(&self) -> u64 {
        self.started.elapsed().as_millis() as u64
    }

    fn publish(&self) {
        let current = self.shared.snapshot.load_full();
        let next = current.with_availability(self.table.availability(), self.table.step_ms());
        for (at, (before, now)) in current.availability.iter().zip(&next.availability).enumerate() {
            let (region, health) = (self.names[at].as_str(), now.state.as_str());
            if before.healthy && !now.healthy {
                let error = self.table.views(self.now_ms()).swap_remove(at).last_error;
                tracing::warn!(region, health, error, "region.taken_out");
            } else if now.healthy && !before.healthy {
                tracing::info!(region, health, "region.returned");
            }
        }
        self.shared.snapshot.store(Arc::new(next));
    }

    fn find(&self, region: &str) -> Result<crate::routing::RegionIndex, RegionTableError> {
        let at = self.names.iter().position(|name| name == region);
        at.map(|at| crate::routing::RegionIndex(at as u8))
            .ok_or_else(|| RegionTableError::UnknownRegion(region.to_owned()))
    }

    /// Handles one message. Returns whether answers may have changed. A sender that has gone is no
    /// error.
    fn handle(&mut self, message: TableMessage) -> bool {
        let now_ms = self.now_ms();
        match message {
            // Checks of an older generation may have used an address of an older configuration.
            TableMessage::Checked { generation, .. }
            | TableMessage::Measured { generation, .. }
                if generation != self.generation =>
            {
                false
            }
            TableMessage::Checked { region, outcome, .. } => {
                let Ok(at) = self.find(&region) else { return false };
                self.table.record_outcome(at, outcome, now_ms);
                true
            }
            TableMessage::Measured { region, report, .. } => {
                let Ok(at) = self.find(&region) else { return false };
                self.table.record_derived_report(at, report, now_ms);
                true
            }
            TableMessage::Report { region, report, done } => {
                let found =
                    self.find(&region).map(|at| self.table.record_report(at, report, now_ms));
                let _ = done.send(found);
                false
            }
            TableMessage::Drain { region, drained, done } => {
                let result = self.drain(&region, drained, now_ms);
                let changed = result.is_ok();
                if changed {
                    // Answers change before the operator gets the confirmation.
                    self.table.advance(now_ms);
                    self.publish();
                }
                let _ = done.send(result);
                false
            }
            TableMessage::Views { done } => {
                let _ = done.send(Ok(self.table.views(now_ms)));
                false
            }
            TableMessage::Reload { config, snapshot, rate, done } => {
                let _ = done.send(self.reload(&config, *snapshot, *rate, now_ms));
                false
            }
        }
    }

    fn drain(
        &mut self,
        region: &str,
        drained: bool,
        now_ms: u64,
    ) -> Result<RegionView, RegionTableError> {
        let at = self.find(region)?;
        self.drains.set(region, drained)?;
        tracing::info!(region, drained, "region.drain_set");
        self.table.set_drained(at, drained, now_ms);
        self.table
            .views(now_ms)
            .into_iter()
            .nth(at.index())
            .ok_or_else(|| RegionTableError::UnknownRegion(region.to_owned()))
    }

    fn reload(
        &mut self,
        config: &EdgeSettings,
        snapshot: AnswerSnapshot,
        rate: ResponseRateLimiter,
        now_ms: u64,
    ) -> Result<(), RegionTableError> {
        let client = http_client(&config.health)?;
        let mut table = RegionTable::new(config, &snapshot.policy, Some(&self.table), now_ms);
        for (at, region) in config.regions.iter().enumerate() {
            table.set_drained(
                crate::routing::RegionIndex(at as u8),
                self.drains.contains(&region.name),
                now_ms,
            );
        }
        table.advance(now_ms);
        self.names = config.regions.iter().map(|r| r.name.clone()).collect();
        self.table = table;
        self.shared.rate.store(Arc::new(rate));
        self.shared.snapshot.store(Arc::new(
            snapshot.with_availability(self.table.availability(), self.table.step_ms()),
        ));
        self.start_checks(config, client);
        Ok(())
    }

    fn start_checks(&mut self, config: &EdgeSettings, client: Client) {
        self.checks.abort_all();
        self.checks = JoinSet::new();
        self.generation += 1;
        for region in &config.regions {
            if region.ready_urls().is_empty() && region.all_status_urls().is_empty() {
                continue;
            }
            let check = RegionCheck {
                client: client.clone(),
                region: region.clone(),
                interval: config.health.interval(),
                timeout: config.health.timeout(),
                window_ms: config.spill.step_ms.max(100) * 2,
                generation: self.generation,
                sender: self.sender.clone(),
            };
            self.checks.spawn(check.clone().watch_readiness());
            self.checks.spawn(check.watch_load());
        }
    }
}
