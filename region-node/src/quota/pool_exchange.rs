//! The sync task's work on pools under one registration: it reads what changed for the next report,
//! and chooses the grants and returns to carry out after an answer.

use crate::catalog::ConcertCatalog;
use crate::db::holder::{self, HolderError, RegionHolderState};
use crate::db::{Db, DbError};
use crate::fencing::services::RegionServices;
use arbiter_api::{ChangeCursor, ChangeSpan};
use metrics::counter;
use quota_protocol::message::{QueueDemand, SliceGrant};
use quota_protocol::{ActionRefused, ConcertId, GrantUpdate, RegionReport, Tickets};
use std::collections::BTreeSet;

use super::demand::{DemandMeter, returnable_tickets};
use super::ledger_watch::LedgerWatch;
use super::pending_slices::PendingSlices;
use super::reported_pools::ReportedPools;

/// Both directions of the exchange. Drop it if the database or its registration may have changed.
pub(super) struct PoolExchange {
    ledger: LedgerWatch,
    demand_meter: DemandMeter,
    reported: ReportedPools,
    pending: PendingSlices,
    /// Concerts that had their turn. Another node may have stored their grants unnoticed.
    last_turn: BTreeSet<ConcertId>,
    /// The latest answer whose floors were checked.
    answered: Option<ChangeSpan>,
    /// Tickets have just moved, and more may be waiting for their turn.
    is_moving: bool,
}

impl PoolExchange {
    /// Reads all counters.
    pub(super) async fn start(db: &Db) -> Result<Self, DbError> {
        let ledger = LedgerWatch::start(db).await?;
        Ok(Self {
            ledger,
            demand_meter: DemandMeter::default(),
            reported: ReportedPools::new(rand::random(), &holder::read(db).await?.stored.rows),
            pending: PendingSlices::default(),
            last_turn: BTreeSet::new(),
            answered: None,
            is_moving: false,
        })
    }

    /// Reads the counters that may have changed, and measures the demand.
    pub(super) async fn read_changes(
        &mut self,
        services: &RegionServices,
        catalog: &ConcertCatalog,
    ) -> Result<RegionHolderState, DbError> {
        let mut concerts = self.ledger.concerts_to_read(&services.db, &self.reported).await?;
        concerts.append(&mut self.last_turn);
        let state = holder::read_concerts(&services.db, &concerts).await?;
        let granted = state.stored.rows.iter().map(|(pool, row)| {
            row.counters.granted.saturating_sub(self.reported.counters(pool).granted).get()
        });
        counter!("boxoffice_quota_granted_tickets_total").increment(granted.sum());
        self.reported.store_counters(&concerts, &state.stored.rows);
        let demands = self.demand_meter.measure(services, catalog, &self.reported).await?;
        self.reported.store_demands(demands);
        Ok(state)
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

    /// Must precede storing an answer's stock. Other arbiters, even outdated ones, overwrite it, so
    /// the previous leader would have to send everything again.
    pub(super) fn note_answer_source(&mut self, span: ChangeSpan) {
        self.answered = self.answered.filter(|answered| answered.source == span.source);
    }

    /// Whether there is work for the next exchange even if the leader has no news.
    pub(super) fn has_backlog(&self) -> bool {
        self.is_moving || self.answered.is_some_and(|span| !span.is_last)
    }

    /// Takes an answer to the present registration. Returns an update with all its floors and with
    /// the grants and returns whose turn it is, and the present rows of their concerts.
    /// `registration` was read after the answer had arrived.
    pub(super) async fn next_moves(
        &mut self,
        db: &Db,
        registration: RegionHolderState,
        mut update: GrantUpdate,
    ) -> Result<(RegionHolderState, GrantUpdate), DbError> {
        self.pending.update(&update.slices, &self.reported);
        for slice in &mut update.slices {
            (slice.granted, slice.return_up_to) = (Tickets::ZERO, Tickets::ZERO);
        }
        let turn = self.pending.next_turn(&self.reported);
        self.last_turn = turn.iter().map(|slice| slice.pool.concert).collect();
        update.slices.extend(turn);
        if update.slices.is_empty() {
            return Ok((registration, update));
        }
        let concerts = update.slices.iter().map(|slice| slice.pool.concert).collect();
        Ok((holder::read_concerts(db, &concerts).await?, update))
    }

    /// Remembers that the floors of an answer are checked, and whether any ticket has moved.
    pub(super) fn finish_moves(&mut self, span: ChangeSpan, has_moved: bool) {
        self.answered = Some(span);
        self.is_moving = has_moved;
    }

    /// Returns the requested tickets that the region can spare, and whether there were any. A
    /// return is committed before it is reported.
    pub(super) async fn return_tickets(
        &self,
        services: &RegionServices,
        state: &RegionHolderState,
        update: &GrantUpdate,
    ) -> Result<bool, HolderError> {
        let mut has_returned = false;
        for slice in &update.slices {
            let tickets = self.spare_tickets(state, slice);
            if tickets.is_zero() {
                continue;
            }
            match holder::return_tickets(&services.db, &slice.pool, tickets, services).await {
                Ok(result) => {
                    for (concert_id, commit_seq) in result.commits {
                        services.note_commit_seq(concert_id, commit_seq);
                    }
                    counter!("boxoffice_quota_returned_tickets_total").increment(tickets.get());
                    has_returned = true;
                }
                // A buyer got the tickets first, or the concert is halted.
                Err(
                    HolderError::Refused(ActionRefused::TooFew(_))
                    | HolderError::Db(DbError::Halted { .. }),
                ) => {}
                Err(error) => return Err(error),
            }
        }
        Ok(has_returned)
    }

    fn spare_tickets(&self, state: &RegionHolderState, slice: &SliceGrant) -> Tickets {
        let Some(row) = state.stored.rows.get(&slice.pool) else { return Tickets::ZERO };
        // A draining region keeps the tickets for its queue, also while it cannot read that.
        if state.draining && self.demand_meter.is_incomplete(&slice.pool) {
            return Tickets::ZERO;
        }
        let nothing = QueueDemand::default();
        let demand = self.reported.demand(&slice.pool).unwrap_or(&nothing);
        let returnable = returnable_tickets(row.counters.available().get(), demand);
        let requested = slice.return_up_to.saturating_sub(row.counters.returned);
        requested.min(Tickets::new(returnable).unwrap_or_default())
    }
}
