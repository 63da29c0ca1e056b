//! The sync task: reports this region's counters and demand to the arbiters, stores their grants,
//! returns tickets on request, and registers the database.
//!
//! One node of the region syncs at a time: the one with the active allocator, protected by an
//! advisory lock. The lock only saves work. Two syncing nodes are harmless, because the messages
//! contain cumulative counters and every change is checked in its transaction. The other nodes read
//! the registration from the database.
//!
//! Invariants: only committed data is reported, and the state is read again before a reply is
//! applied.

use crate::allocator::AllocatorState;
use crate::catalog::ConcertCatalog;
use crate::config::ArbiterClientConfig;
use crate::db::holder::{self, ActionResult, HolderError, RegionHolderState, WriteOffs};
use crate::db::{DbError, DedicatedConnection, db_fail_point};
use crate::fencing::services::{RegionServices, RegionServicesError};
use arbiter_api::limits::WAIT_MS_MAX;
use arbiter_api::{PoolStock, SyncBody, SyncReply};
use metrics::{counter, gauge};
use quota_protocol::holder::{HaltReason, RegistrationStep};
use quota_protocol::message::{CurrentRegistration, PoolReport, QueueDemand};
use quota_protocol::wire::{RegisterRequest, RegisterResponse, SyncRequest, WireError};
use quota_protocol::{
    ActionEffect, ActionRefused, GrantUpdate, PoolId, RegionReport, SliceCounters,
};
use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::{Duration, Instant};
use tokio_util::sync::CancellationToken;

use super::arbiter_client::{ArbiterClient, ArbiterClientError};
use super::arbiter_lease::ArbiterLinkStatus;
use super::concerts::{self, AppliedOrders};
use super::demand::{DemandMeter, returnable_tickets};
use super::limits::{
    ASSIGNED_CALLS_HEARTBEATS, BACKOFF_MAX, BACKOFF_MIN, CONTACT_STORE_INTERVAL, HEARTBEAT_MAX,
    HEARTBEAT_MIN, IDLE_READ_INTERVAL, REPORT_GAP_MIN, REQUESTED_REPORT_GAP, STOCK_STORE_INTERVAL,
};

/// Advisory lock of the syncing node. The number is arbitrary.
const SYNC_LOCK: i64 = 0x626f_786f_6666_0004;
/// After this many exchanges without an active allocator, the node gives up the lock.
const IDLE_ROUNDS_MAX: u32 = 20;

/// Dependencies and settings of the sync task.
pub struct SyncContext {
    /// The region's database, queue and arbiter lease.
    pub services: Arc<RegionServices>,
    /// The concerts on sale, and the stock of other regions.
    pub catalog: Arc<ConcertCatalog>,
    /// Tells whether the allocator of this node is active.
    pub allocator: Arc<AllocatorState>,
    /// `[arbiter]`
    pub config: ArbiterClientConfig,
    /// Queue shards of concerts that do not define a number.
    pub shards: u16,
}

#[derive(Debug, thiserror::Error)]
enum SyncError {
    #[error(transparent)]
    ArbiterClient(#[from] ArbiterClientError),
    #[error("invalid reply of an arbiter: {0}")]
    Wire(#[from] WireError),
    #[error(transparent)]
    Services(#[from] RegionServicesError),
    #[error(transparent)]
    Holder(#[from] HolderError),
}

impl From<DbError> for SyncError {
    fn from(error: DbError) -> Self {
        Self::Services(error.into())
    }
}

/// Runs until shutdown. Reads the registration, and syncs if no other node does.
pub async fn run(context: SyncContext, shutdown: CancellationToken) {
    let mut session: Option<SyncSession<'_>> = None;
    let mut failures = 0;
    while !shutdown.is_cancelled() {
        let round = async {
            match &mut session {
                Some(session) => session.exchange().await,
                None => {
                    let services = &context.services;
                    services.arbiter_lease.update(holder::read(&services.db).await?);
                    session = SyncSession::try_start(&context).await?;
                    Ok(if session.is_some() { Duration::ZERO } else { IDLE_READ_INTERVAL })
                }
            }
        };
        let done = tokio::select! {
            done = round => done,
            () = shutdown.cancelled() => return,
        };
        let pause = match done {
            Ok(pause) => {
                failures = 0;
                pause
            }
            Err(error) => {
                failures += 1;
                counter!("boxoffice_quota_sync_failures_total").increment(1);
                note_failure(&context, &error, failures);
                if matches!(&error, SyncError::Services(_)) {
                    // A database error. The advisory lock may be lost too.
                    session = None;
                }
                let backoff = (BACKOFF_MIN * 2u32.pow(failures.min(6))).min(BACKOFF_MAX);
                backoff.mul_f64(0.5 + rand::random::<f64>())
            }
        };
        if session.as_ref().is_some_and(|session| session.has_ended()) {
            session = None;
        }
        tokio::select! {
            () = tokio::time::sleep(pause) => {}
            () = shutdown.cancelled() => return,
        }
    }
}

fn note_failure(context: &SyncContext, error: &SyncError, failures: u32) {
    let arbiter_lease = &context.services.arbiter_lease;
    let lost = arbiter_lease.set_link_status(ArbiterLinkStatus {
        connected: false,
        leader_url: arbiter_lease.link_status().leader_url,
    });
    gauge!("boxoffice_quota_connected").set(0.0);
    match error {
        // Only the first failure is a warning; a log line per retry would flood the log.
        _ if lost || failures == 1 => {
            tracing::warn!(%error, "quota.sync_lost")
        }
        _ => tracing::debug!(%error, failures, "quota.sync_failed"),
    }
}

/// State of the node that syncs.
struct SyncSession<'a> {
    context: &'a SyncContext,
    services: &'a RegionServices,
    /// The advisory lock lasts as long as this connection.
    lock: DedicatedConnection,
    client: ArbiterClient,
    demand_meter: DemandMeter,
    /// Version of the applied concert definitions.
    concerts_version: u64,
    applied_orders: AppliedOrders,
    /// Whether the region drains, as stored by this session.
    draining: Option<bool>,
    /// The registration must be checked before the next report.
    must_check_registration: bool,
    heartbeat: Duration,
    sent_at: Instant,
    contact_at: Option<Instant>,
    stock: (BTreeMap<PoolId, PoolStock>, Option<Instant>),
    idle_rounds: u32,
}

impl<'a> SyncSession<'a> {
    /// Starts a session if the allocator of this node is active and no other node syncs.
    async fn try_start(context: &'a SyncContext) -> Result<Option<Self>, SyncError> {
        if !context.allocator.is_active() {
            return Ok(None);
        }
        let lock = context.services.db.dedicated("region-node quota").await?;
        let locked = lock.client.query_one("SELECT pg_try_advisory_lock($1)", &[&SYNC_LOCK]).await;
        if !locked.map_err(DbError::from)?.get::<_, bool>(0) {
            return Ok(None);
        }
        let client = ArbiterClient::open(context.config.clone(), context.services.region.clone())?;
        Ok(Some(Self {
            context,
            services: &context.services,
            lock,
            client,
            demand_meter: DemandMeter::default(),
            concerts_version: 0,
            applied_orders: AppliedOrders::default(),
            draining: None,
            must_check_registration: true,
            heartbeat: Duration::from_secs(1),
            sent_at: Instant::now(),
            contact_at: None,
            stock: (BTreeMap::new(), None),
            idle_rounds: 0,
        }))
    }

    fn has_ended(&self) -> bool {
        self.lock.client.is_closed() || self.idle_rounds > IDLE_ROUNDS_MAX
    }

    /// Exchanges one message. Returns the delay before the next one.
    async fn exchange(&mut self) -> Result<Duration, SyncError> {
        self.idle_rounds =
            if self.context.allocator.is_active() { 0 } else { self.idle_rounds + 1 };
        self.client.refresh();
        let state = self.load_state().await?;
        if state.holder().halted().is_some() {
            return Ok(IDLE_READ_INTERVAL);
        }
        self.sent_at = Instant::now();
        let changed = if self.must_check_registration {
            self.check_registration(state).await?
        } else {
            self.report(state).await?
        };
        let passed = self.sent_at.elapsed();
        let pause = if changed { REPORT_GAP_MIN } else { self.heartbeat };
        Ok(pause.saturating_sub(passed).max(if changed { REPORT_GAP_MIN } else { Duration::ZERO }))
    }

    async fn load_state(&self) -> Result<RegionHolderState, SyncError> {
        let state = holder::read(&self.services.db).await?;
        let arbiter_lease = &self.services.arbiter_lease;
        arbiter_lease.update(state.clone());
        gauge!("boxoffice_quota_halted")
            .set(f64::from(u8::from(state.holder().halted().is_some())));
        gauge!("boxoffice_quota_epoch")
            .set(state.holder().epoch().map_or(0, |epoch| epoch.get()) as f64);
        if let Some(left_ms) = arbiter_lease.autonomy_left_ms() {
            gauge!("boxoffice_quota_autonomy_seconds").set(left_ms as f64 / 1_000.0);
        }
        Ok(state)
    }

    fn request_body(
        &self,
        state: &RegionHolderState,
        report: Option<RegionReport>,
        wait_ms: u64,
    ) -> SyncBody {
        let stored = &state.stored;
        // A report belongs to the incarnation that registered the database, even if a newer one is
        // known.
        let incarnation = report.as_ref().map_or(stored.incarnation, |report| report.incarnation);
        let sync = SyncRequest::new(stored.region, stored.identity, incarnation, report);
        let provider_calls = self.services.payment_pace.waiting_calls();
        let waiting_buyers = Some(self.context.catalog.waiting());
        SyncBody {
            sync,
            concerts_version: self.concerts_version,
            wait_ms,
            provider_calls,
            waiting_buyers,
        }
    }

    /// Sends a heartbeat with a report. The arbiters answer when they have changes. Stops waiting
    /// if this region requests a new report.
    async fn report(&mut self, state: RegionHolderState) -> Result<bool, SyncError> {
        let demands =
            self.demand_meter.measure(self.services, &self.context.catalog, &state).await?;
        let Some(mut report) =
            state.holder().report(|pool| demands.get(pool).cloned().unwrap_or_default())
        else {
            self.must_check_registration = true;
            return Ok(true);
        };
        // Pools without a grant have no row, but may have a queue.
        for (pool, demand) in &demands {
            if !state.stored.rows.contains_key(pool) && *demand != QueueDemand::default() {
                report.pools.push(PoolReport {
                    pool: *pool,
                    counters: SliceCounters::ZERO,
                    demand: demand.clone(),
                });
            }
        }
        db_fail_point!("quota.before_report");
        let wait_ms = (self.heartbeat.as_millis() as u64).min(WAIT_MS_MAX);
        let body = self.request_body(&state, Some(report), wait_ms);
        let gap = REQUESTED_REPORT_GAP.saturating_sub(self.sent_at.elapsed());
        let services = self.services;
        let report_requested = async {
            tokio::time::sleep(gap).await;
            services.arbiter_lease.report_requested().await;
        };
        let reply = tokio::select! {
            reply = self.client.sync(&body) => reply?,
            () = report_requested => return Ok(true),
        };
        counter!("boxoffice_quota_syncs_total").increment(1);
        self.handle_reply(reply, &demands).await
    }

    /// Applies a reply: concerts, then grants, then requests for returns. Returns whether to report
    /// again at once.
    async fn handle_reply(
        &mut self,
        reply: SyncReply,
        demands: &BTreeMap<PoolId, QueueDemand>,
    ) -> Result<bool, SyncError> {
        let (registration, grants) = self.apply_general_part(reply).await?;
        let state = self.load_state().await?;
        match state.holder().next_registration_step(&registration) {
            RegistrationStep::Registered => {}
            RegistrationStep::Superseded(reason) => {
                self.halt(&reason).await?;
                return Ok(false);
            }
            RegistrationStep::Register => {
                self.must_check_registration = true;
                return Ok(true);
            }
            RegistrationStep::Outdated => return Ok(false),
            RegistrationStep::ArbitersBehind(behind) => {
                tracing::warn!(%behind, "quota.arbiters_behind");
                return Ok(false);
            }
        }
        self.note_contact().await?;
        let result = match holder::deliver(&self.services.db, &state, &grants, self.services).await
        {
            Ok(ActionResult { effect: ActionEffect::Halted(reason), .. }) => {
                self.log_halt(&reason).await?;
                return Ok(false);
            }
            other => other?,
        };
        let mut changed = result.effect == ActionEffect::Changed;
        if changed {
            self.note_commits(&result);
            self.services.stock_returned.notify_one();
            let granted = |state: &RegionHolderState| -> u64 {
                state.stored.rows.values().map(|row| row.counters.granted.get()).sum()
            };
            let new = granted(&self.load_state().await?).saturating_sub(granted(&state));
            counter!("boxoffice_quota_granted_tickets_total").increment(new);
        }
        changed |= self.return_tickets(&grants, demands).await?;
        Ok(changed)
    }

    /// Applies the parts of a reply that do not depend on the registration. Returns the
    /// registration and the grants.
    async fn apply_general_part(
        &mut self,
        reply: SyncReply,
    ) -> Result<(CurrentRegistration, GrantUpdate), SyncError> {
        let (registration, grants) = reply.sync.into_parts()?;
        self.heartbeat =
            Duration::from_millis(reply.heartbeat_ms).clamp(HEARTBEAT_MIN, HEARTBEAT_MAX);
        let valid_until = self.sent_at + self.heartbeat * ASSIGNED_CALLS_HEARTBEATS;
        self.services.payment_pace.assign(reply.provider_calls, valid_until);
        let leader_url = self.client.leader().map(ToString::to_string);
        let status = ArbiterLinkStatus { connected: true, leader_url };
        if self.services.arbiter_lease.set_link_status(status) {
            let (arbiter, term) = (reply.meta.node, reply.meta.term);
            tracing::info!(arbiter, term, "quota.sync_established");
        }
        self.note_write_offs(&reply.write_offs).await?;
        gauge!("boxoffice_quota_connected").set(1.0);
        if self.draining != Some(reply.draining) {
            if holder::store_draining(&self.services.db, reply.draining).await? {
                tracing::info!(draining = reply.draining, "quota.region_drain_changed");
            }
            self.draining = Some(reply.draining);
        }
        if let Some(orders) = &reply.concerts {
            let applied = &mut self.applied_orders;
            concerts::apply_orders(self.services, self.context.shards, orders, applied).await?;
        }
        self.concerts_version = reply.concerts_version;
        let fresh = self.stock.1.is_some_and(|at| at.elapsed() < STOCK_STORE_INTERVAL);
        if !fresh || self.stock.0 != reply.stock {
            holder::store_global_stock(&self.services.db, &reply.stock).await?;
            self.stock = (reply.stock, Some(Instant::now()));
        }
        Ok((registration, grants))
    }

    /// Stores new write-offs. Before the concerts of a reply: a region that starts again must know
    /// that it was written off when buyers ask for what they had.
    async fn note_write_offs(&self, write_offs: &WriteOffs) -> Result<(), SyncError> {
        let stored = self.services.arbiter_lease.write_offs();
        if write_offs.iter().any(|(region, new)| stored.get(region) != Some(new)) {
            holder::store_write_offs(&self.services.db, write_offs).await?;
            self.load_state().await?;
        }
        Ok(())
    }

    async fn note_contact(&mut self) -> Result<(), SyncError> {
        let autonomy = self.context.config.autonomy_ms.map(Duration::from_millis);
        let every =
            autonomy.map_or(CONTACT_STORE_INTERVAL, |most| CONTACT_STORE_INTERVAL.min(most / 4));
        if self.contact_at.is_none_or(|at| at.elapsed() >= every) {
            self.services.arbiter_lease.update(holder::note_contact(&self.services.db).await?);
            self.contact_at = Some(Instant::now());
        }
        Ok(())
    }

    /// Returns the requested tickets that the region can spare. The return is committed before it
    /// is reported.
    async fn return_tickets(
        &mut self,
        grants: &GrantUpdate,
        demands: &BTreeMap<PoolId, QueueDemand>,
    ) -> Result<bool, SyncError> {
        let mut changed = false;
        let state = holder::read(&self.services.db).await?;
        for slice in &grants.slices {
            let Some(row) = state.stored.rows.get(&slice.pool) else { continue };
            let requested = slice.return_up_to.saturating_sub(row.counters.returned).get();
            if requested == 0 {
                continue;
            }
            // A draining region keeps the tickets for its queue, also while it cannot read that.
            if self.draining == Some(true) && self.demand_meter.is_incomplete(&slice.pool) {
                continue;
            }
            let nothing = QueueDemand::default();
            let demand = demands.get(&slice.pool).unwrap_or(&nothing);
            let returnable = returnable_tickets(row.counters.available().get(), demand);
            let Ok(tickets) = quota_protocol::Tickets::new(requested.min(returnable)) else {
                continue;
            };
            if tickets.is_zero() {
                continue;
            }
            match holder::return_tickets(&self.services.db, &slice.pool, tickets, self.services)
                .await
            {
                Ok(result) => {
                    self.note_commits(&result);
                    counter!("boxoffice_quota_returned_tickets_total").increment(tickets.get());
                    changed = true;
                }
                // A buyer got the tickets first, or the concert is halted.
                Err(
                    HolderError::Refused(ActionRefused::TooFew(_))
                    | HolderError::Db(DbError::Halted { .. }),
                ) => {}
                Err(error) => return Err(error.into()),
            }
        }
        Ok(changed)
    }

    fn note_commits(&self, result: &ActionResult) {
        for (concert_id, commit_seq) in &result.commits {
            self.services.note_commit_seq(*concert_id, *commit_seq);
        }
    }

    /// Reads the registration at the arbiters. Registers this database if necessary.
    async fn check_registration(&mut self, state: RegionHolderState) -> Result<bool, SyncError> {
        let reply = self.client.sync(&self.request_body(&state, None, 0)).await?;
        let (registration, _) = self.apply_general_part(reply).await?;
        let mut state = self.load_state().await?;
        match state.holder().next_registration_step(&registration) {
            RegistrationStep::Registered => {
                self.must_check_registration = false;
                self.note_contact().await?;
                return Ok(true);
            }
            RegistrationStep::Superseded(reason) => {
                self.halt(&reason).await?;
                return Ok(false);
            }
            RegistrationStep::ArbitersBehind(behind) => {
                tracing::warn!(%behind, "quota.arbiters_behind");
                return Ok(false);
            }
            RegistrationStep::Outdated => return Ok(false),
            RegistrationStep::Register => {
                if state.stored.incarnation < registration.incarnation {
                    holder::observe(&self.services.db, registration.incarnation).await?;
                    state = self.load_state().await?;
                }
            }
        }
        db_fail_point!("quota.before_register");
        let register = RegisterRequest::new(state.holder().registration_request(&registration));
        match self.client.register(&register).await?.answer {
            RegisterResponse::Registered(registered) => {
                let result = match holder::adopt(&self.services.db, &registered).await {
                    // Its concert is missing here. Version 0 requests all concerts with the next
                    // exchange.
                    Err(HolderError::UnknownPool(pool)) => {
                        tracing::warn!(%pool, "quota.seeded_pool_unknown");
                        self.concerts_version = 0;
                        self.applied_orders.clear();
                        return Ok(false);
                    }
                    other => other?,
                };
                self.note_commits(&result);
                if result.effect == ActionEffect::Changed {
                    let (epoch, identity) = (registered.epoch, registered.identity);
                    tracing::info!(%epoch, %identity, "quota.registered");
                }
                self.contact_at = None;
                self.must_check_registration = false;
                self.load_state().await?;
                self.services.stock_returned.notify_one();
                Ok(true)
            }
            RegisterResponse::ReadAgain => Ok(true),
            RegisterResponse::Refused(reason) => {
                self.halt(&reason).await?;
                Ok(false)
            }
        }
    }

    async fn halt(&mut self, reason: &HaltReason) -> Result<(), SyncError> {
        holder::halt(&self.services.db, reason).await?;
        self.log_halt(reason).await
    }

    /// Logs the halt. Nothing is sold until an operator acts; the status page shows the reason.
    async fn log_halt(&mut self, reason: &HaltReason) -> Result<(), SyncError> {
        tracing::error!(reason = %reason, "quota.region_halted");
        self.load_state().await?;
        Ok(())
    }
}
