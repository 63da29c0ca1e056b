//! The sync task: reports this region's counters and demand to the arbiters, stores their grants,
//! returns tickets on request, and registers the database.
//!
//! One node of the region syncs at a time: the coordinator of the allocators, protected by an
//! advisory lock. The lock only saves work. Two syncing nodes are harmless, because the messages
//! contain cumulative counters and every change is checked in its transaction. The other nodes read
//! the registration from the database.
//!
//! Reports and answers contain only the pools that changed, see [`arbiter_api::changes`]. A new
//! session or registration reads and reports all pools and gets all of them answered, so every
//! counter is compared with its floor.
//!
//! Invariants: only committed data is reported, and the state is read again before a reply is
//! applied.

mod registration;

use arbiter_api::limits::WAIT_MS_MAX;
use arbiter_api::{PoolStock, SyncBody, SyncReply};
use futures::FutureExt as _;
use metrics::{counter, gauge};
use quota_protocol::holder::{HaltReason, RegistrationStep};
use quota_protocol::message::CurrentRegistration;
use quota_protocol::wire::{SyncRequest, WireError};
use quota_protocol::{ActionEffect, GrantUpdate, PoolId, RegionReport};
use region_api::wire::GrantSource;
use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::{Duration, Instant};
use store::db::{Db, DbError, DedicatedConnection, db_fail_point};
use store::holder::arbiter_lease::ArbiterLinkStatus;
use store::holder::{self, ConcertsCursor, HolderError, RegionHolderState, WriteOffs};
use tokio_util::sync::CancellationToken;

use super::arbiter_client::{ArbiterClient, ArbiterClientConfig, ArbiterClientError};
use super::concert_feed::ConcertFeed;
use super::limits::{
    ABORTED_REPORTS_MAX, ASSIGNED_CALLS_HEARTBEATS, BACKOFF_MAX, BACKOFF_MIN,
    CONTACT_STORE_INTERVAL, HEARTBEAT_MAX, HEARTBEAT_MIN, IDLE_READ_INTERVAL,
    REPEAT_AFTER_HEARTBEATS, REPORT_GAP_MIN, REPORTS_PER_HEARTBEAT_MAX, REQUESTED_REPORT_GAP,
    STOCK_CONFIRM_INTERVAL,
};
use super::pool_exchange::PoolExchange;
use super::report_repeater::ReportRepeater;
use crate::allocator::AllocatorState;
use crate::catalog::ConcertCatalog;
use crate::fencing::services::{RegionServices, RegionServicesError};

/// Advisory lock of the syncing node. The number is arbitrary.
const SYNC_LOCK: i64 = 0x626f_786f_6666_0004;
/// Ends the session of an earlier coordinator. A node that hangs would keep the lock for ever.
const END_OTHER_SESSION: &str = "
SELECT pg_terminate_backend(pid, 1000) FROM pg_locks
WHERE locktype = 'advisory' AND objsubid = 1 AND (classid::bigint << 32) | objid::bigint = $1
    AND database = (SELECT oid FROM pg_database WHERE datname = current_database())";
/// A node that is no longer the coordinator gives up the lock after this many exchanges.
const IDLE_ROUNDS_MAX: u32 = 20;

/// Dependencies and settings of the sync task.
pub struct SyncContext {
    /// The region's database, queue and arbiter lease.
    pub services: Arc<RegionServices>,
    /// The concerts on sale, and the stock of other regions.
    pub catalog: Arc<ConcertCatalog>,
    /// Tells whether this node is the coordinator.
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

impl SyncError {
    fn is_busy(&self) -> bool {
        matches!(self, Self::Services(RegionServicesError::Db(error)) if error.is_busy())
    }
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
                Some(session) => {
                    session.repeater.clone().during(Box::pin(session.exchange())).await
                }
                None => {
                    let state = holder::read_registration(&context.services.db.reserved()).await?;
                    context.services.arbiter_lease.update(state);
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
                if failures > 1 || !error.is_busy() {
                    note_failure(&context, &error, failures);
                }
                if matches!(&error, SyncError::Services(_)) && !error.is_busy() {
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

/// When the next exchange is due.
enum NextExchange {
    /// There is more to report or to fetch.
    AtOnce,
    /// A requested report was answered without waiting for its grants.
    AfterGap,
    /// An answer was applied. Further changes reach the region only while it polls.
    Soon,
    /// The exchange has ended with a problem.
    AfterHeartbeat,
}

/// State of the node that syncs.
struct SyncSession<'a> {
    context: &'a SyncContext,
    services: &'a RegionServices,
    /// Reserved connections: after a failover nothing is sold until the database is registered.
    db: Db,
    /// The advisory lock lasts as long as this connection.
    lock: DedicatedConnection,
    client: ArbiterClient,
    repeater: Arc<ReportRepeater>,
    /// `None` until the first report after a check of the registration.
    pools: Option<PoolExchange>,
    concerts: ConcertFeed,
    /// The registration has seeds for concerts that have not arrived yet.
    lacks_seeded_concerts: bool,
    /// The latest answer had concerts, so more may follow.
    has_more_concerts: bool,
    /// Whether the region drains, as stored by this session.
    draining: Option<bool>,
    /// The registration must be checked before the next report.
    must_check_registration: bool,
    heartbeat: Duration,
    sent_at: Instant,
    contact_at: Option<Instant>,
    stock_confirmed_at: Option<Instant>,
    idle_rounds: u32,
    /// Reports since the last answer that a newer one has replaced.
    aborted_reports: u32,
    /// The state after the latest answer, if that left nothing to do in an idle region.
    idle_state: Option<RegionHolderState>,
}

impl<'a> SyncSession<'a> {
    /// Starts a session if this node is the coordinator.
    async fn try_start(context: &'a SyncContext) -> Result<Option<Self>, SyncError> {
        if !context.allocator.is_coordinator() {
            return Ok(None);
        }
        let lock = context.services.db.dedicated("region-node quota").await?;
        lock.client.execute(END_OTHER_SESSION, &[&SYNC_LOCK]).await.map_err(DbError::from)?;
        let locked = lock.client.query_one("SELECT pg_try_advisory_lock($1)", &[&SYNC_LOCK]).await;
        if !locked.map_err(DbError::from)?.get::<_, bool>(0) {
            return Ok(None);
        }
        let client = ArbiterClient::open(context.config.clone(), context.services.region.clone())?;
        Ok(Some(Self {
            context,
            services: &context.services,
            db: context.services.db.reserved(),
            lock,
            client,
            repeater: Arc::default(),
            pools: None,
            concerts: ConcertFeed::default(),
            lacks_seeded_concerts: false,
            has_more_concerts: false,
            draining: None,
            must_check_registration: true,
            heartbeat: Duration::from_secs(1),
            sent_at: Instant::now(),
            contact_at: None,
            stock_confirmed_at: None,
            idle_rounds: 0,
            aborted_reports: 0,
            idle_state: None,
        }))
    }

    fn has_ended(&self) -> bool {
        self.lock.client.is_closed() || self.idle_rounds > IDLE_ROUNDS_MAX
    }

    /// Exchanges one message. Returns the delay before the next one.
    async fn exchange(&mut self) -> Result<Duration, SyncError> {
        self.idle_rounds =
            if self.context.allocator.is_coordinator() { 0 } else { self.idle_rounds + 1 };
        self.client.refresh();
        let is_current = self.pools.as_ref().is_some_and(PoolExchange::is_current);
        let state = match self.idle_state.take() {
            Some(state) if is_current => state,
            _ => self.load_state().await?,
        };
        if state.holder().halted().is_some() {
            self.repeater.forget();
            if state.holder().is_continuing() {
                self.follow_continuation(&state).await?;
            }
            return Ok(IDLE_READ_INTERVAL);
        }
        self.sent_at = Instant::now();
        let next = if self.must_check_registration {
            self.pools = None;
            self.repeater.forget();
            self.check_registration(state).await?
        } else {
            let mut pools = match self.pools.take() {
                Some(pools) => pools,
                None => PoolExchange::start(&self.context.services).await?,
            };
            let next = self.report(&mut pools, state).await;
            self.pools = Some(pools);
            next?
        };
        let rest = self.heartbeat.saturating_sub(self.sent_at.elapsed());
        Ok(match next {
            NextExchange::AtOnce => REPORT_GAP_MIN,
            NextExchange::AfterGap => REQUESTED_REPORT_GAP.saturating_sub(self.sent_at.elapsed()),
            NextExchange::Soon => rest.min(self.heartbeat / REPORTS_PER_HEARTBEAT_MAX),
            NextExchange::AfterHeartbeat => rest,
        })
    }

    /// Reads the state without its rows, and passes it on to the node's other tasks.
    async fn load_state(&self) -> Result<RegionHolderState, SyncError> {
        let state = holder::read_registration(&self.db).await?;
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
        let concerts = self.concerts.cursor(state.concerts_cursor);
        SyncBody {
            sync,
            report_span: None,
            answer_cursor: None,
            concerts_incarnation: concerts.incarnation,
            concerts_version: concerts.version,
            wait_ms,
            provider_calls,
            waiting_buyers,
        }
    }

    /// Sends a heartbeat with a report. The arbiters answer when they have changes. Stops waiting
    /// if this region requests a new report.
    async fn report(
        &mut self,
        pools: &mut PoolExchange,
        mut state: RegionHolderState,
    ) -> Result<NextExchange, SyncError> {
        let is_idle = pools.is_current();
        if !is_idle {
            state = pools.read_changes(self.services, &self.context.catalog).await?;
        }
        pools.return_seats(&state).await?;
        let Some((report, span)) = pools.next_report(&state) else {
            self.must_check_registration = true;
            return Ok(NextExchange::AtOnce);
        };
        db_fail_point!("quota.before_report");
        // Many sales request reports faster than a far arbiter answers. If each request aborted a
        // report, no grant would arrive.
        let is_requested = self.services.arbiter_lease.report_requested().now_or_never().is_some();
        if is_requested {
            self.db.idle().note_activity();
        }
        let is_hurried = is_requested || self.aborted_reports >= ABORTED_REPORTS_MAX;
        let may_wait = span.is_last && !pools.has_backlog() && !is_hurried;
        let wait_ms =
            if may_wait { (self.heartbeat.as_millis() as u64).min(WAIT_MS_MAX) } else { 0 };
        let body = SyncBody {
            report_span: Some(span),
            answer_cursor: pools.answer_cursor(),
            ..self.request_body(&state, Some(report), wait_ms)
        };
        self.allow_repetitions(&body);
        let gap = REQUESTED_REPORT_GAP.saturating_sub(self.sent_at.elapsed());
        let services = self.services;
        let report_requested = async {
            let idle = services.db.idle();
            if !is_idle {
                tokio::time::sleep(gap).await;
            }
            tokio::select! {
                () = services.arbiter_lease.report_requested() => idle.note_activity(),
                () = idle.wait_for_activity(), if is_idle => {}
            }
        };
        let reply = tokio::select! {
            reply = self.client.sync(&body) => reply?,
            // A region that catches up is answered at once, and must not drop its page.
            () = report_requested, if may_wait && !self.has_more_concerts => {
                self.aborted_reports += 1;
                return Ok(NextExchange::AtOnce);
            }
        };
        counter!("boxoffice_quota_syncs_total").increment(1);
        self.aborted_reports = 0;
        pools.acknowledge(reply.report_cursor);
        let is_reported = span.is_last && reply.report_cursor == Some(span.end());
        let next = self.handle_reply(reply, &state, pools, is_reported).await?;
        Ok(match next {
            NextExchange::Soon if is_hurried => NextExchange::AfterGap,
            next => next,
        })
    }

    /// A reply to a repetition renews the calls that the leader keeps for this region. The rest is
    /// dropped: the next report is answered with the same changes.
    fn allow_repetitions(&self, body: &SyncBody) {
        let (client, body) = (self.client.clone(), SyncBody { wait_ms: 0, ..body.clone() });
        let (services, heartbeat) = (self.context.services.clone(), self.heartbeat);
        self.repeater.remember(heartbeat.mul_f64(REPEAT_AFTER_HEARTBEATS), move || {
            let (mut client, body, services) = (client.clone(), body.clone(), services.clone());
            let valid_until = Instant::now() + heartbeat * ASSIGNED_CALLS_HEARTBEATS;
            Box::pin(async move {
                if let Ok(reply) = client.sync(&body).await
                    && Instant::now() < valid_until
                {
                    services.payment_pace.assign(reply.provider_calls, valid_until);
                }
            })
        });
    }

    /// Applies a reply: concerts, then grants, then requests for returns.
    async fn handle_reply(
        &mut self,
        reply: SyncReply,
        sent: &RegionHolderState,
        pools: &mut PoolExchange,
        is_reported: bool,
    ) -> Result<NextExchange, SyncError> {
        let (span, meta) = (reply.answer_span, reply.meta);
        let source = GrantSource { arbiter: meta.node, term: meta.term, log_index: meta.index };
        pools.note_answer_source(span);
        pools.note_changed_concerts(reply.concerts.as_deref().unwrap_or_default());
        let (registration, answered) = self.store_copied_data(reply, sent).await?;
        let state = self.load_state().await?;
        match state.holder().next_registration_step(&registration) {
            RegistrationStep::Registered => {}
            RegistrationStep::Superseded(reason) => {
                self.halt(&reason).await?;
                return Ok(NextExchange::AfterHeartbeat);
            }
            RegistrationStep::Register => {
                self.must_check_registration = true;
                return Ok(NextExchange::AtOnce);
            }
            RegistrationStep::Outdated => return Ok(NextExchange::AfterHeartbeat),
            RegistrationStep::ArbitersBehind(behind) => {
                tracing::warn!(%behind, "quota.arbiters_behind");
                return Ok(NextExchange::AfterHeartbeat);
            }
        }
        if span.is_last {
            self.note_heartbeat().await?;
        } else {
            self.note_contact().await?;
        }
        let is_asked = pools.asks_for_seats(&answered);
        let (state, floors) = pools.next_moves(state, answered, &self.concerts).await?;
        let checked = holder::deliver(&self.db, &state, &floors, None, self.services).await?;
        if let ActionEffect::Halted(reason) = checked.effect {
            self.log_halt(&reason).await?;
            return Ok(NextExchange::AfterHeartbeat);
        }
        self.idle_state = pools.is_current().then(|| state.clone());
        let changed = pools.move_tickets(state, &floors, source, span).await;
        let has_more = changed || self.has_more_concerts || !is_reported || !span.is_last;
        let is_urgent = is_asked || pools.expects_wishes();
        Ok(if has_more || is_urgent { NextExchange::AtOnce } else { NextExchange::Soon })
    }

    /// Stores what a region only copies from the arbiters, such as concerts and write-offs. That is
    /// valid under any registration. Returns the rest: the registration and the grants.
    async fn store_copied_data(
        &mut self,
        reply: SyncReply,
        sent: &RegionHolderState,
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
        if reply.backup_regions != sent.backup_regions && !reply.backup_regions.is_empty() {
            holder::store_backup_regions(&self.db, &reply.backup_regions).await?;
        }
        gauge!("boxoffice_quota_connected").set(1.0);
        if self.draining != Some(reply.draining) {
            if holder::store_draining(&self.db, reply.draining).await? {
                tracing::info!(draining = reply.draining, "quota.region_drain_changed");
            }
            self.draining = Some(reply.draining);
        }
        let orders = reply.concerts.unwrap_or_default();
        self.has_more_concerts = !orders.is_empty() || !reply.operator_actions.is_empty();
        if self.has_more_concerts || !reply.answer_span.is_last {
            let (concerts, pools) = (orders.len(), reply.stock.len());
            tracing::info!(concerts, pools, "quota.page_received");
        }
        let version = self.concerts.store_page(self.context, &self.client, orders).await?;
        let version = version.unwrap_or(reply.concerts_version);
        holder::store_operator_actions(&self.db, &reply.operator_actions).await?;
        let step = sent.holder().next_registration_step(&registration);
        let is_heartbeat =
            matches!(step, RegistrationStep::Registered) && !self.must_check_registration;
        self.store_stock(&reply.stock, reply.answer_span.is_last && !is_heartbeat).await?;
        // The cursor is stored last: after that, neither concerts nor their stock are sent again.
        let cursor = ConcertsCursor { incarnation: registration.incarnation, version };
        self.concerts
            .advance(&self.db, sent.concerts_cursor, cursor, self.has_more_concerts)
            .await?;
        Ok((registration, grants))
    }

    /// The stock in the answer to a heartbeat is confirmed later, by [`Self::note_heartbeat`].
    async fn store_stock(
        &mut self,
        stock: &BTreeMap<PoolId, PoolStock>,
        may_confirm: bool,
    ) -> Result<(), SyncError> {
        if !stock.is_empty() {
            holder::store_global_stock(&self.db, stock).await?;
        }
        if may_confirm && self.is_confirmation_due() {
            holder::confirm_global_stock(&self.db).await?;
            self.stock_confirmed_at = Some(Instant::now());
        }
        Ok(())
    }

    /// Stores new write-offs. This precedes the concerts of a reply: once a concert exists, buyers
    /// can ask for reservations that were lost in this region's write-off.
    async fn note_write_offs(&self, write_offs: &WriteOffs) -> Result<(), SyncError> {
        let stored = self.services.arbiter_lease.write_offs();
        if write_offs.iter().any(|(region, new)| stored.get(region) != Some(new)) {
            holder::store_write_offs(&self.db, write_offs).await?;
            self.load_state().await?;
        }
        Ok(())
    }

    fn is_confirmation_due(&self) -> bool {
        self.stock_confirmed_at.is_none_or(|at| at.elapsed() >= STOCK_CONFIRM_INTERVAL)
    }

    fn is_contact_due(&self) -> bool {
        let autonomy = self.context.config.autonomy_ms.map(Duration::from_millis);
        let every =
            autonomy.map_or(CONTACT_STORE_INTERVAL, |most| CONTACT_STORE_INTERVAL.min(most / 4));
        self.contact_at.is_none_or(|at| at.elapsed() >= every)
    }

    /// Stores the contact and confirms the stock, in one transaction.
    async fn note_heartbeat(&mut self) -> Result<(), SyncError> {
        if self.is_contact_due() || self.is_confirmation_due() {
            self.services.arbiter_lease.update(holder::note_heartbeat(&self.db).await?);
            self.contact_at = Some(Instant::now());
            self.stock_confirmed_at = self.contact_at;
        }
        Ok(())
    }

    async fn note_contact(&mut self) -> Result<(), SyncError> {
        if self.is_contact_due() {
            self.services.arbiter_lease.update(holder::note_contact(&self.db).await?);
            self.contact_at = Some(Instant::now());
        }
        Ok(())
    }

    async fn halt(&mut self, reason: &HaltReason) -> Result<(), SyncError> {
        holder::halt(&self.db, reason).await?;
        self.log_halt(reason).await
    }

    /// Logs the halt. Nothing is sold until an operator acts; the status page shows the reason.
    async fn log_halt(&mut self, reason: &HaltReason) -> Result<(), SyncError> {
        tracing::error!(reason = %reason, "quota.region_halted");
        self.load_state().await?;
        Ok(())
    }
}
