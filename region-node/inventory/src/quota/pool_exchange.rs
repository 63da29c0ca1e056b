//! The sync task's work on pools under one registration. Before a report, [`PoolExchange`] reads
//! the counters that changed. After an answer, it chooses the grants and returns to carry out.
//!
//! The sync task owns it. This file does the I/O; the tables in memory are in
//! [`super::pool_tables`].
//!
//! Invariants: only committed counters are reported, so a return is committed before the arbiters
//! learn of it. A late report cannot cause overselling.

use super::concert_feed::ConcertFeed;
use super::demand::DemandMeter;
use super::gate_returns::GateRequests;
use super::limits::{
    LEDGER_RECHECK_INTERVAL, MOVING_CONCERTS_MAX, SEAT_WISHES_EXPECTED_FOR, SWEPT_CONCERTS_MAX,
};
use super::pool_tables::{PendingSlices, ReportedPools};
use super::quota_mover::{PlannedQuotaMove, QuotaMover};
use super::{seat_wishes, staff_demand};
use crate::catalog::ConcertCatalog;
use crate::fencing::services::RegionServices;
use arbiter_api::{ChangeCursor, ChangeSpan, ConcertOrder};
use metrics::counter;
use quota_protocol::message::{QueueDemand, SliceGrant};
use quota_protocol::policy::{recalled_seats, returnable_tickets, seats_to_return};
use quota_protocol::{ConcertId, GrantUpdate, PoolId, RegionReport, Tickets};
use region_api::wire::GrantSource;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Instant;
use store::db::{Db, DbError};
use store::holder::{self, RegionHolderState};

/// Both directions of the exchange. Drop it if the database or its registration may have changed.
pub(super) struct PoolExchange {
    /// Reserved connections, so that a report never waits behind buyers.
    db: Db,
    mover: QuotaMover,
    ledger: LedgerWatch,
    demand_meter: DemandMeter,
    reported: ReportedPools,
    pending: PendingSlices,
    /// Concerts whose counters the next report reads. They stay here if that fails.
    unread: BTreeSet<ConcertId>,
    /// The grants and requests that are next in line.
    turn: Vec<SliceGrant>,
    /// Pools whose seats the arbiters ask for, and whose turn it is.
    asked_for_seats: BTreeSet<PoolId>,
    gates: GateRequests,
    /// The latest answer whose floors were checked.
    answered: Option<ChangeSpan>,
    /// Tickets have just moved, and more may be waiting for their turn.
    is_moving: bool,
    /// When a pool last changed whose buyers may be choosing seats.
    seats_changed_at: Option<Instant>,
    /// All counters were read after this time. `None` while there is demand.
    complete_at: Option<Instant>,
}

impl PoolExchange {
    /// Reads all counters.
    pub(super) async fn start(services: &Arc<RegionServices>) -> Result<Self, DbError> {
        let db = &services.db.reserved();
        let ledger = LedgerWatch::start(db).await?;
        let state = holder::read(db).await?;
        let mut reported = ReportedPools::new(rand::random(), &state.stored.rows);
        reported.store_returning(&state.returning);
        reported.store_taken(&BTreeSet::new(), &state.taken);
        Ok(Self {
            db: db.clone(),
            mover: QuotaMover::new(services.clone()),
            ledger,
            demand_meter: DemandMeter::default(),
            reported,
            pending: PendingSlices::default(),
            unread: BTreeSet::new(),
            turn: Vec::new(),
            asked_for_seats: BTreeSet::new(),
            gates: GateRequests::default(),
            answered: None,
            is_moving: false,
            seats_changed_at: None,
            complete_at: None,
        })
    }

    /// Reads the counters that may have changed, and measures the demand.
    pub(super) async fn read_changes(
        &mut self,
        services: &RegionServices,
        catalog: &ConcertCatalog,
    ) -> Result<RegionHolderState, DbError> {
        self.is_moving |= self.collect_moves().await;
        self.complete_at = None;
        self.unread.extend(self.ledger.concerts_to_read(&self.db, &self.reported).await?);
        let state = self.read_counters().await?;
        let mut demands = self.demand_meter.measure(services, catalog, &self.reported).await?;
        staff_demand::add_to(&self.db, &mut demands).await?;
        if self.reported.has_any_seats() {
            seat_wishes::add_to(&self.db, &mut demands).await?;
        }
        self.complete_at = self.ledger.full_sweep_at.filter(|_| demands.is_empty());
        self.reported.store_demands(demands);
        Ok(state)
    }

    /// Whether [`Self::read_changes`] would find nothing, because the region is idle.
    pub(super) fn is_current(&self) -> bool {
        let has_work = self.has_backlog() || !self.unread.is_empty() || self.mover.running() > 0;
        !has_work && self.db.idle().is_idle_since(self.complete_at)
    }

    /// Returns whether tickets have moved since the last call.
    async fn collect_moves(&mut self) -> bool {
        let moved = self.mover.collect().await;
        self.unread.extend(&moved);
        !moved.is_empty()
    }

    async fn read_counters(&mut self) -> Result<RegionHolderState, DbError> {
        let state = holder::read_concerts(&self.db, &self.unread).await?;
        let granted = state.stored.rows.iter().map(|(pool, row)| {
            row.counters.granted.saturating_sub(self.reported.counters(pool).granted).get()
        });
        counter!("boxoffice_quota_granted_tickets_total").increment(granted.sum());
        let concerts = std::mem::take(&mut self.unread);
        self.reported.store_counters(&concerts, &state.stored.rows);
        self.reported.store_returning(&state.returning);
        self.reported.store_taken(&concerts, &state.taken);
        if self.reported.has_changed_quiet_seats() {
            self.seats_changed_at = Some(Instant::now());
        }
        Ok(state)
    }

    /// Reads changed concerts with seats for the next report: their seat choice may have begun or
    /// ended, which writes no ledger row.
    pub(super) fn note_changed_concerts(&mut self, orders: &[ConcertOrder]) {
        let seated = orders.iter().filter(|order| order.definition.seat_map.is_some());
        self.unread.extend(seated.map(|order| order.concert));
    }

    /// Whether buyers may be choosing seats. A pause between two reports would delay their wishes,
    /// and the recalls for them.
    pub(super) fn expects_wishes(&self) -> bool {
        self.seats_changed_at.is_some_and(|at| at.elapsed() < SEAT_WISHES_EXPECTED_FOR)
    }

    /// The next page of changes; `None` if the database is not registered.
    pub(super) fn next_report(
        &self,
        state: &RegionHolderState,
    ) -> Option<(RegionReport, ChangeSpan)> {
        let own = state.holder().own_registration()?;
        let (span, pools) = self.reported.next_page();
        let (region, incarnation, epoch) = (state.stored.region, own.incarnation, own.epoch);
        Some((RegionReport { region, incarnation, epoch, pools }, span))
    }

    /// Remembers which changes the leader has.
    pub(super) fn acknowledge(&mut self, cursor: Option<ChangeCursor>) {
        self.reported.acknowledged = cursor;
    }

    /// The changes that this region has from the leader.
    pub(super) fn answer_cursor(&self) -> Option<ChangeCursor> {
        self.answered.map(|span| span.end())
    }

    /// Forgets the cursor if another arbiter has answered. Call it before storing the answer's
    /// stock: that overwrites what the previous leader sent, which must then send all of it again.
    pub(super) fn note_answer_source(&mut self, span: ChangeSpan) {
        self.answered = self.answered.filter(|answered| answered.source == span.source);
    }

    /// Whether there is work for the next exchange even if the leader has no changes.
    pub(super) fn has_backlog(&self) -> bool {
        self.is_moving || self.answered.is_some_and(|span| !span.is_last)
    }

    /// Chooses the work for an answer to the current registration. Returns the current rows of the
    /// affected concerts, and an update with only the floors of the answer. `registration` was read
    /// after the answer had arrived. Grants that `feed` postpones stay pending.
    pub(super) async fn next_moves(
        &mut self,
        registration: RegionHolderState,
        mut update: GrantUpdate,
        feed: &ConcertFeed,
    ) -> Result<(RegionHolderState, GrantUpdate), DbError> {
        self.gates.store(&self.db, &update.slices).await?;
        self.pending.update(&update.slices, &self.reported);
        for slice in &mut update.slices {
            (slice.granted, slice.return_up_to) = (Tickets::ZERO, Tickets::ZERO);
            (slice.accepted, slice.seats) = (None, None);
        }
        let mut turn = self.pending.next_turn(&self.reported);
        turn.retain(|slice| !feed.postpones(slice, self.reported.counters(&slice.pool).granted));
        let asked = turn.iter().filter(|slice| self.is_request_for_seats(slice));
        self.asked_for_seats = asked.map(|slice| slice.pool).collect();
        // Also without a move of this node: another one may have stored the same grants first.
        self.unread.extend(turn.iter().map(|slice| slice.pool.concert));
        let concerts: BTreeSet<_> =
            update.slices.iter().chain(&turn).map(|slice| slice.pool.concert).collect();
        self.turn = turn;
        if concerts.is_empty() {
            return Ok((registration, update));
        }
        Ok((holder::read_concerts(&self.db, &concerts).await?, update))
    }

    /// Begins the grants and the returns without seats that [`Self::next_moves`] chose. Call it
    /// after the check of `floors`. Returns whether any ticket has moved already.
    pub(super) async fn move_tickets(
        &mut self,
        state: RegionHolderState,
        floors: &GrantUpdate,
        source: GrantSource,
        span: ChangeSpan,
    ) -> bool {
        let (state, turn) = (Arc::new(state), std::mem::take(&mut self.turn));
        for slices in turn.chunk_by(|one, next| one.pool.concert == next.pool.concert) {
            let is_quiet = slices.iter().all(|slice| self.reported.demand(&slice.pool).is_none());
            if is_quiet && self.mover.running() >= MOVING_CONCERTS_MAX {
                continue;
            }
            let mut moves = Vec::new();
            if slices.iter().any(|slice| needs_delivery(&state, slice)) {
                let update = GrantUpdate { slices: slices.to_vec(), ..*floors };
                moves.push(PlannedQuotaMove::Grant { state: state.clone(), update, source });
            }
            for slice in slices {
                let tickets = self.spare_tickets(&state, slice);
                if !tickets.is_zero() {
                    moves.push(PlannedQuotaMove::ReturnTickets(slice.pool, tickets));
                }
            }
            self.mover.start(slices[0].pool.concert, moves);
        }

        self.answered = Some(span);
        self.is_moving = self.collect_moves().await;
        self.is_moving
    }

    /// Whether an answer asks for seats. They are returned before the next report.
    pub(super) fn asks_for_seats(&self, update: &GrantUpdate) -> bool {
        update.slices.iter().any(|slice| slice.recall.is_some() || self.is_request_for_seats(slice))
    }

    fn is_request_for_seats(&self, slice: &SliceGrant) -> bool {
        slice.accepted.is_some()
            && slice.return_up_to > self.reported.counters(&slice.pool).returned
    }

    /// Returns spare seats: those that the arbiters ask for, and those that are of no use to the
    /// buyers who wait here. Call it between [`Self::read_changes`] and the report, so that the
    /// demand is fresh and the return is reported at once.
    pub(super) async fn return_seats(&mut self, state: &RegionHolderState) -> Result<(), DbError> {
        let mut pools = std::mem::take(&mut self.asked_for_seats);
        pools.extend(self.reported.pools_with_queue());
        pools.extend(self.pending.pools_with_recall());
        pools.retain(|pool| self.may_return_seats(state, pool));

        let mut returns: BTreeMap<ConcertId, Vec<PlannedQuotaMove>> = BTreeMap::new();
        let nothing = QueueDemand::default();
        for pool in &pools {
            let up_to = self.pending.get(pool).map(|slice| slice.return_up_to).unwrap_or_default();
            let requested = up_to.saturating_sub(self.reported.counters(pool).returned);
            let free = holder::free_seats(&self.db, pool).await?;
            let demand = self.reported.demand(pool).unwrap_or(&nothing);
            let mut seats = seats_to_return(&free, requested, demand);
            if let Some(recall) = self.pending.get(pool).and_then(|slice| slice.recall.as_ref()) {
                seats = seats.union(&recalled_seats(&free, recall, demand));
            }
            if !seats.is_empty() {
                let planned = PlannedQuotaMove::ReturnSeats(*pool, seats);
                returns.entry(pool.concert).or_default().push(planned);
            }
        }

        for (concert, moves) in returns {
            self.mover.start(concert, moves);
        }
        if self.collect_moves().await {
            self.read_counters().await?;
        }
        Ok(())
    }

    fn may_return_seats(&self, state: &RegionHolderState, pool: &PoolId) -> bool {
        let own = self.reported.counters(pool);
        // A grant is taken first: after a new return it would fail the test of `accepted`.
        let awaits_grant = self.pending.get(pool).is_some_and(|slice| slice.granted > own.granted);
        let keeps_all = state.draining && self.demand_meter.is_incomplete(pool);
        self.reported.has_seats(pool)
            && self.reported.open_return(pool).is_none()
            && !own.available().is_zero()
            && !awaits_grant
            && !keeps_all
            && state.stored.registration.is_some_and(|it| it.registered_as == state.stored.identity)
    }

    fn spare_tickets(&self, state: &RegionHolderState, slice: &SliceGrant) -> Tickets {
        let Some(row) = state.stored.rows.get(&slice.pool) else { return Tickets::ZERO };
        if state.returning.contains_key(&slice.pool) {
            return Tickets::ZERO;
        }
        let requested = slice.return_up_to.saturating_sub(row.counters.returned);
        // The arbiters have considered the queue of a gate.
        if self.gates.is_gate(&slice.pool.concert) {
            return requested.min(row.counters.available());
        }
        // A draining region keeps the tickets for its queue, also while it cannot read that.
        if state.draining && self.demand_meter.is_incomplete(&slice.pool) {
            return Tickets::ZERO;
        }
        let nothing = QueueDemand::default();
        let demand = self.reported.demand(&slice.pool).unwrap_or(&nothing);
        let returnable = returnable_tickets(row.counters.available().get(), demand);
        requested.min(Tickets::new(returnable).unwrap_or_default())
    }
}

/// Whether a slice brings a grant, or may end an open return of seats.
fn needs_delivery(state: &RegionHolderState, slice: &SliceGrant) -> bool {
    let own = state.stored.rows.get(&slice.pool).map(|row| row.counters).unwrap_or_default();
    slice.granted > own.granted
        || state.returning.get(&slice.pool).is_some_and(|seats| !seats.is_empty())
}

/// Finds the concerts whose counters may have changed, without reading all counters and without any
/// cost for the transactions of a sale: every change of a counter writes a ledger row.
///
/// Ledger ids are assigned before the commit, so a row may appear behind rows that were read
/// already. The rows of the last second or two are therefore read again. A sweep over all concerts
/// with tickets finds transactions that took even longer.
struct LedgerWatch {
    /// The highest id that was read.
    latest: u64,
    /// `latest` at the last two rechecks, the older one first.
    earlier: [u64; 2],
    rechecked_at: Instant,
    /// The concert after which the sweep continues.
    swept: Option<ConcertId>,
    sweep_began_at: Instant,
    /// When the latest sweep began that has reached the last concert.
    full_sweep_at: Option<Instant>,
}

impl LedgerWatch {
    /// Begins at the end of the ledger. Read all counters afterwards.
    async fn start(db: &Db) -> Result<Self, DbError> {
        let latest = holder::last_ledger_id(db).await?;
        Ok(Self {
            latest,
            earlier: [latest; 2],
            rechecked_at: Instant::now(),
            swept: None,
            sweep_began_at: Instant::now(),
            full_sweep_at: None,
        })
    }

    /// The concerts whose counters have to be read for the next report.
    async fn concerts_to_read(
        &mut self,
        db: &Db,
        reported: &ReportedPools,
    ) -> Result<BTreeSet<ConcertId>, DbError> {
        let rechecks = self.rechecked_at.elapsed() >= LEDGER_RECHECK_INTERVAL;
        let after = if rechecks { self.earlier[0] } else { self.latest };
        let moved = holder::moved_concerts(db, after).await?;
        self.latest = moved.values().copied().fold(self.latest, u64::max);
        let mut concerts: BTreeSet<_> = moved.into_keys().collect();
        if rechecks {
            (self.earlier, self.rechecked_at) = ([self.earlier[1], self.latest], Instant::now());
            if self.swept.is_none() {
                self.sweep_began_at = self.rechecked_at;
            }
            let swept = reported.concerts_after(self.swept, SWEPT_CONCERTS_MAX);
            self.swept = swept.last().copied().filter(|_| swept.len() == SWEPT_CONCERTS_MAX);
            if self.swept.is_none() {
                self.full_sweep_at = Some(self.sweep_began_at);
            }
            concerts.extend(swept);
        }
        Ok(concerts)
    }
}
