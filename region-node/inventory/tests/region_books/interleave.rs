//! Random sequences of all transactions that change a reservation. After each one, the database
//! must have the states and counters of the model in `sale`, and the books must balance in the end.

mod payment_steps;
mod seats;

use super::sale_region::{SaleRegion, definition};
use inventory::allocator::allocate::QueuedRequest;
use inventory::fencing::generations;
use inventory::holds::cancel::{self, CancelReason};
use inventory::holds::reclaim::{ReclaimResult, reclaim};
use inventory::holds::{outbox, recycler, sales_rollup};
use orders::payments::sql::{self as payments, expire};
use proptest::prelude::*;
use proptest::test_runner::{RngSeed, TestCaseError, TestRunner};
use region_api::wire::QuotaCounters;
use region_api::wire::ledger::LedgerKind;
use region_api::{SeatRun, SeatSet};
use sale::allocate::{
    AllocationCandidate, AllocationDecision, TicketLimits, TicketsByTier, allocate_seats,
};
use sale::reservation_state::ReservationState;
use std::collections::BTreeSet;
use std::time::Duration;
use store::concerts::snapshot::load_snapshot;
use tests::model::ledger::counter_of;
use tests::model::lifecycle::{LifecycleEvent, transition};

const TOTALS: [u64; 2] = [6, 3];
const LIMITS: TicketLimits = TicketLimits { per_order: 4, per_person: 4, per_identity: None };
const PRICE: i64 = 1_000;
const HOLD_EXTENSION: Duration = Duration::from_mins(10);

/// `pick` selects one of the existing reservations.
#[derive(Debug, Clone)]
enum SaleOperation {
    Join { user: u64, quantity: u8, tiers: Vec<u8>, any_quantity: bool },
    Allocate,
    StartPayment { pick: usize },
    Paid { pick: usize, stray: bool },
    Refund { pick: usize },
    ExpireHold { pick: usize },
    Extend { pick: usize },
    Recycle { pick: usize },
    Cancel { pick: usize },
    Void { pick: usize },
    RollUpSales,
    LoseQueue,
    Reclaim { pick: usize },
}

fn op() -> impl Strategy<Value = SaleOperation> {
    let pick = || 0usize..1_000;
    let tiers = prop_oneof![Just(vec![0]), Just(vec![1]), Just(vec![0, 1]), Just(vec![1, 0])];
    prop_oneof![
        8 => (0u64..9, 1u8..=4, tiers, any::<bool>())
            .prop_map(|(user, quantity, tiers, any_quantity)| {
                SaleOperation::Join { user, quantity, tiers, any_quantity }
            }),
        5 => Just(SaleOperation::Allocate),
        5 => pick().prop_map(|pick| SaleOperation::StartPayment { pick }),
        6 => (pick(), prop::bool::weighted(0.2))
            .prop_map(|(pick, stray)| SaleOperation::Paid { pick, stray }),
        2 => pick().prop_map(|pick| SaleOperation::Refund { pick }),
        4 => pick().prop_map(|pick| SaleOperation::ExpireHold { pick }),
        2 => pick().prop_map(|pick| SaleOperation::Extend { pick }),
        3 => pick().prop_map(|pick| SaleOperation::Recycle { pick }),
        3 => pick().prop_map(|pick| SaleOperation::Cancel { pick }),
        1 => pick().prop_map(|pick| SaleOperation::Void { pick }),
        2 => Just(SaleOperation::RollUpSales),
        1 => Just(SaleOperation::LoseQueue),
        3 => pick().prop_map(|pick| SaleOperation::Reclaim { pick }),
    ]
}

/// Where an entry is in the queue.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum QueuePosition {
    /// In Redis, after the cursor.
    Queue,
    /// In the deferred queue.
    Waiting,
    /// In a lost generation of the queue.
    Lost,
    /// Before the cursor.
    Passed,
}

#[derive(Debug)]
struct ModelReservation {
    user: u64,
    request: QueuedRequest,
    state: ReservationState,
    at: QueuePosition,
    tier: u8,
    held_quantity: u16,
    seats: Option<SeatRun>,
    extended: bool,
    revived: bool,
    intent: Option<String>,
    bought_by: Option<String>,
    /// The sale is not yet added to `sold`.
    awaits_rollup: bool,
}

struct DatabaseAndModel {
    region: SaleRegion,
    rows: Vec<ModelReservation>,
    columns: [QuotaCounters; 2],
    free_seats: Vec<Option<SeatSet>>,
    /// Intents whose success or refund was reported.
    reported_intents: BTreeSet<String>,
    refunds: i64,
    strays: u32,
    covered: BTreeSet<&'static str>,
}

impl DatabaseAndModel {
    async fn new(has_seats: bool) -> Self {
        let mut definition = definition(&TOTALS);
        // With one shard, sequence numbers give the order of arrival even within a millisecond.
        definition.shards = Some(1);
        let map = has_seats.then(|| seats::add_to_first_tier(&mut definition));
        Self {
            region: SaleRegion::in_hall(map.as_ref(), &definition).await,
            free_seats: definition.tiers.iter().map(|tier| tier.seats.clone()).collect(),
            rows: Vec::new(),
            columns: TOTALS
                .map(|total| QuotaCounters { granted: total as i64, ..QuotaCounters::default() }),
            reported_intents: BTreeSet::new(),
            refunds: 0,
            strays: 0,
            covered: BTreeSet::new(),
        }
    }

    /// Applies an event to the model. Returns whether the model allows it.
    fn apply(&mut self, n: usize, event: LifecycleEvent) -> bool {
        let row = &mut self.rows[n];
        let Some(transition) = transition(row.state, event) else { return false };
        row.state = transition.state;
        let (columns, held_quantity) =
            (&mut self.columns[usize::from(row.tier)], i64::from(row.held_quantity));
        for &movement in transition.movements {
            seats::apply(&mut self.free_seats[usize::from(row.tier)], row.seats, movement);
            match movement {
                // `sold` is increased by the next sales rollup, or before a refund.
                LedgerKind::Sell => row.awaits_rollup = true,
                LedgerKind::Refund => {
                    columns.sold += if row.awaits_rollup { held_quantity } else { 0 };
                    columns.refunded += held_quantity;
                    row.awaits_rollup = false;
                }
                movement => *counter_of(columns, movement) += held_quantity,
            }
        }
        true
    }

    fn available(&self, tier: u8) -> i64 {
        self.columns[usize::from(tier)].available()
    }

    fn unsold(&self, tier: u8) -> i64 {
        let columns = &self.columns[usize::from(tier)];
        let awaits_rollup = self.rows.iter().filter(|row| row.awaits_rollup && row.tier == tier);
        columns.granted - columns.sold + columns.refunded
            - awaits_rollup.map(|row| i64::from(row.held_quantity)).sum::<i64>()
    }

    /// Selects a reservation that fulfils the condition, or any one if none does.
    fn choose(&self, pick: usize, may: impl Fn(&ModelReservation) -> bool) -> usize {
        let able: Vec<usize> = (0..self.rows.len()).filter(|&n| may(&self.rows[n])).collect();
        able.get(pick % able.len().max(1)).copied().unwrap_or(pick % self.rows.len())
    }

    async fn step(&mut self, op: &SaleOperation) {
        let (len, id) = (self.rows.len(), self.region.id());
        match *op {
            SaleOperation::Join { user, quantity, ref tiers, any_quantity } => {
                self.join(user, quantity, tiers, any_quantity).await;
            }
            SaleOperation::Allocate => self.allocate().await,
            SaleOperation::RollUpSales => {
                sales_rollup::round(&self.region.services).await.unwrap();
                for row in self.rows.iter_mut().filter(|row| row.awaits_rollup) {
                    row.awaits_rollup = false;
                    self.columns[usize::from(row.tier)].sold += i64::from(row.held_quantity);
                }
            }
            SaleOperation::LoseQueue => self.lose_queue().await,
            _ if len == 0 => {}
            SaleOperation::StartPayment { pick } => {
                self.start_payment(self.choose(pick, |row| row.state == ReservationState::Held))
                    .await
            }
            SaleOperation::Paid { pick, stray } => {
                self.receive_payment(self.choose(pick, |row| row.held_quantity > 0), stray).await
            }
            SaleOperation::Refund { pick } => {
                self.refund(self.choose(pick, |row| row.state == ReservationState::Sold)).await
            }
            SaleOperation::ExpireHold { pick } => {
                self.expire_hold(self.choose(pick, |row| row.state == ReservationState::Held)).await
            }
            SaleOperation::Extend { pick } => {
                let n = self.choose(pick, |row| row.state == ReservationState::Expiring);
                let row = &self.rows[n];
                let may = row.state == ReservationState::Expiring && !row.extended;
                let entry = row.request.entry.to_i64();
                let extended = expire::extend(
                    &self.region.services.db,
                    id,
                    entry,
                    HOLD_EXTENSION,
                    HOLD_EXTENSION,
                )
                .await
                .unwrap();
                assert_eq!(extended, may, "{row:?}");
                if may {
                    assert!(self.apply(n, LifecycleEvent::Extend));
                    self.rows[n].extended = true;
                    self.covered.insert("extended");
                }
            }
            SaleOperation::Recycle { pick } => {
                let n = self.choose(pick, |row| row.state == ReservationState::Expiring);
                let entry = self.rows[n].request.entry.to_i64();
                let services = &self.region.services;
                let batch =
                    expire::expire(&services.db, id, &[entry], Some(HOLD_EXTENSION), &**services)
                        .await
                        .unwrap();
                let expected = self.rows[n].state == ReservationState::Expiring
                    && self.apply(n, LifecycleEvent::FinishExpiry);
                assert_eq!(batch.rows == 1, expected, "{:?}", self.rows[n]);
                if expected {
                    self.covered.insert("recycled");
                }
            }
            SaleOperation::Cancel { pick } => {
                self.end_reservation(pick % len, CancelReason::BuyerRequest, LifecycleEvent::Cancel)
                    .await
            }
            SaleOperation::Void { pick } => {
                self.end_reservation(pick % len, CancelReason::TooManyPolls, LifecycleEvent::Void)
                    .await
            }
            SaleOperation::Reclaim { pick } => {
                let n = self.choose(pick, |row| {
                    row.state == ReservationState::Queued && row.at == QueuePosition::Lost
                });
                let row = &mut self.rows[n];
                let back = row.state == ReservationState::Queued && row.at == QueuePosition::Lost;
                let services = &self.region.services;
                let done = reclaim(&services.db, id, &row.request, &**services).await.unwrap();
                assert_eq!(done == ReclaimResult::Requeued, back, "{row:?}");
                if back {
                    row.at = QueuePosition::Waiting;
                    self.covered.insert("reclaimed");
                }
            }
        }
        self.compare(op).await;
        self.compare_seats(op).await;
    }

    async fn join(&mut self, user: u64, quantity: u8, tiers: &[u8], any_quantity: bool) {
        // The queue would refuse a user with an active reservation, or with a cool-down after an
        // expired or voided one.
        let barred = |row: &ModelReservation| {
            row.user == user
                && (!row.state.is_final()
                    || matches!(row.state, ReservationState::Expired | ReservationState::Voided))
        };
        if self.rows.iter().any(barred) {
            return;
        }
        while outbox::round(&self.region.services).await.unwrap() > 0 {}
        let request = self.region.join(user, quantity, tiers, any_quantity).await;
        if self.rows.iter().any(|row| row.request.entry == request.entry) {
            // The entry was rejected by a range and is still in the queue, so the join returned it.
            return;
        }
        self.rows.push(ModelReservation {
            user,
            request,
            state: ReservationState::Queued,
            at: QueuePosition::Queue,
            tier: 0,
            held_quantity: 0,
            seats: None,
            extended: false,
            revived: false,
            intent: None,
            bought_by: None,
            awaits_rollup: false,
        });
    }

    async fn allocate(&mut self) {
        self.region.allocate(4).await.unwrap();
        // The allocator first rejects all entries that can no longer be served.
        let unservable: Vec<usize> = (0..self.rows.len())
            .filter(|&n| {
                let row = &self.rows[n];
                let need = i64::from(row.request.min_quantity());
                row.state == ReservationState::Queued
                    && row.request.tiers.iter().all(|&tier| self.largest_future_order(tier) < need)
            })
            .collect();
        for n in unservable {
            assert!(self.apply(n, LifecycleEvent::Reject));
            self.covered.insert("rejected");
            if self.rows[n].at == QueuePosition::Waiting {
                self.rows[n].at = QueuePosition::Passed;
            }
        }
        if (0..2).all(|tier| self.unsold(tier) == 0) {
            self.pass(usize::MAX);
        }
        if (0..2).all(|tier| self.available(tier) == 0) {
            return;
        }
        let queued = |at: QueuePosition| {
            move |n: &usize, rows: &[ModelReservation]| {
                rows[*n].state == ReservationState::Queued && rows[*n].at == at
            }
        };
        let of = |at: QueuePosition| {
            (0..self.rows.len()).filter(|n| queued(at)(n, &self.rows)).collect::<Vec<_>>()
        };
        let (mut waiting, queue) = (of(QueuePosition::Waiting), of(QueuePosition::Queue));
        let fitting = |n: usize| {
            let request = &self.rows[n].request;
            request
                .tiers
                .iter()
                .any(|&tier| i64::from(request.min_quantity()) <= self.largest_order(tier))
        };
        // The allocator reads only those deferred entries that the available tickets can serve.
        waiting.retain(|&n| fitting(n));
        waiting.sort_by_key(|&n| (self.rows[n].request.arrival_ms, self.rows[n].request.entry));
        let all: Vec<usize> = waiting.iter().chain(&queue).copied().collect();
        let candidates: Vec<AllocationCandidate<'_>> =
            all.iter().map(|&n| self.candidate(n)).collect();
        let stock = |of: &dyn Fn(u8) -> i64| TicketsByTier::new((0..2).map(|tier| of(tier) as u64));
        let (available, unsold) =
            (stock(&|tier| self.available(tier)), stock(&|tier| self.largest_future_order(tier)));
        let seated =
            allocate_seats(&LIMITS, &available, &self.free_seats, Some(&unsold), &candidates);
        let allocation = seated.allocation;
        for ((&n, decision), seat) in all.iter().zip(&allocation.decisions).zip(seated.first_seats)
        {
            match *decision {
                AllocationDecision::Hold { tier, quantity } => {
                    (self.rows[n].tier, self.rows[n].held_quantity) = (tier, quantity);
                    self.rows[n].seats = seat.map(|first| SeatRun::new(first, quantity.into()));
                    assert!(self.apply(n, LifecycleEvent::Hold));
                    self.rows[n].at = QueuePosition::Passed;
                    self.covered.insert("held");
                }
                AllocationDecision::HoldPass { .. } => unreachable!("the stock has no passes"),
                AllocationDecision::Wait => {
                    self.rows[n].at = QueuePosition::Waiting;
                    self.covered.insert("waitlisted");
                }
                AllocationDecision::RejectLimit | AllocationDecision::RejectSoldOut => {
                    assert!(self.apply(n, LifecycleEvent::Reject));
                    self.rows[n].at = QueuePosition::Passed;
                }
            }
        }
        // The cursor stops at the first undecided entry, and does not move at all if that entry is
        // in the deferred queue.
        let left = &all[allocation.decisions.len()..];
        if left.iter().any(|&n| self.rows[n].at == QueuePosition::Waiting) {
            return;
        }
        let first_left = left.iter().find(|&&n| self.rows[n].at == QueuePosition::Queue);
        self.pass(first_left.copied().unwrap_or(usize::MAX));
    }

    /// Moves the cursor past all entries before index `end`.
    fn pass(&mut self, end: usize) {
        for row in self.rows.iter_mut().take(end).filter(|row| row.at == QueuePosition::Queue) {
            row.at = QueuePosition::Passed;
        }
    }

    fn candidate(&self, n: usize) -> AllocationCandidate<'_> {
        let row = &self.rows[n];
        let sold = self
            .rows
            .iter()
            .filter(|other| other.user == row.user && other.state == ReservationState::Sold);
        AllocationCandidate {
            user: row.request.user.0,
            identity: None,
            quantity: row.request.quantity,
            tiers: &row.request.tiers,
            any_quantity: row.request.any_quantity,
            owned_by_user: sold.map(|other| other.held_quantity).sum(),
            owned_by_identity: 0,
        }
    }

    async fn expire_hold(&mut self, n: usize) {
        let row = &self.rows[n];
        if row.state != ReservationState::Held {
            return;
        }
        let entry = row.request.entry.to_i64();
        self.region
            .exec(&format!(
                "UPDATE reservation SET hold_expires_at = now() - interval '1 s' \
                 WHERE entry = {entry}"
            ))
            .await;
        let event =
            if row.intent.is_some() { LifecycleEvent::BeginExpiry } else { LifecycleEvent::Expire };
        let recycled = recycler::round(&self.region.services).await.unwrap();
        let marked =
            payments::mark_due(&self.region.services.db, 100, Duration::ZERO).await.unwrap();
        assert_eq!(
            (recycled, marked),
            if event == LifecycleEvent::Expire { (1, 0) } else { (0, 1) }
        );
        assert!(self.apply(n, event));
        self.covered.insert("hold ended");
    }

    async fn end_reservation(&mut self, n: usize, ending: CancelReason, event: LifecycleEvent) {
        // An entry that was rejected by a range has no row. The HTTP handlers check that first.
        if self.rows[n].state == ReservationState::Rejected {
            return;
        }
        let services = &self.region.services;
        cancel::cancel_reservation(
            &services.db,
            self.region.concert.concert_id,
            &self.rows[n].request,
            ending,
            &**services,
        )
        .await
        .unwrap();
        if self.apply(n, event) {
            if self.rows[n].at != QueuePosition::Queue {
                self.rows[n].at = QueuePosition::Passed;
            }
            self.covered.insert(if event == LifecycleEvent::Void { "voided" } else { "cancelled" });
        }
    }

    /// Empties Redis. Before that, the highest sequence numbers are stored, as the node does
    /// regularly.
    async fn lose_queue(&mut self) {
        let services = &self.region.services;
        for state in services.queue.shards(self.region.concert.queue()).await.unwrap() {
            let (generation, tail) = (state.generation, state.tail_seq);
            let note = format!(
                "UPDATE queue_generation SET tail_seq = greatest(tail_seq, {tail}) \
                 WHERE generation = {generation}"
            );
            self.region.exec(&note).await;
        }
        let mut redis = self.region.redis.connect().await.unwrap();
        let () = redis::cmd("FLUSHALL").arg("SYNC").query_async(&mut redis).await.unwrap();
        generations::ensure(services, &self.region.concert).await.unwrap();
        for row in self.rows.iter_mut().filter(|row| row.at == QueuePosition::Queue) {
            row.at = if row.state == ReservationState::Queued {
                QueuePosition::Lost
            } else {
                QueuePosition::Passed
            };
        }
    }

    async fn compare(&self, op: &SaleOperation) {
        let db = &self.region.services.db;
        let now = load_snapshot(db, self.region.id()).await.unwrap();
        for (tier, (stock, columns)) in now.stock.iter().zip(&self.columns).enumerate() {
            let row = QuotaCounters {
                granted: stock.granted as i64,
                returned: stock.returned as i64,
                held_in: stock.held_in as i64,
                released: stock.released as i64,
                sold: stock.sold as i64,
                refunded: stock.refunded as i64,
            };
            assert_eq!(row, *columns, "tier {tier} after {op:?}");
        }
        for (n, row) in self.rows.iter().enumerate() {
            let request = &row.request;
            let said = match self.region.state(request).await.as_str() {
                "none"
                    if now.rejected_ranges.iter().any(|range| {
                        range.rejects(request.entry, request.min_quantity(), &request.tiers)
                    }) =>
                {
                    "rejected".to_owned()
                }
                "none" => "queued".to_owned(),
                other => other.to_owned(),
            };
            assert_eq!(said, row.state.as_str(), "number {n} after {op:?}: {row:?}");
        }
        assert_eq!(
            self.region.count("SELECT count(*) FROM refund").await,
            self.refunds,
            "after {op:?}"
        );
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_waiting_buyer_who_reaches_the_limit_is_rejected_when_tickets_become_available() {
    use SaleOperation::{Allocate, Cancel, Join, Paid};
    let join =
        |user, quantity, tier| Join { user, quantity, tiers: vec![tier], any_quantity: false };
    let mut model = DatabaseAndModel::new(false).await;
    let cancelled_hold = [join(0, 1, 1), Allocate, Cancel { pick: 0 }];
    let waits_again = [join(1, 4, 0), join(0, 4, 0), Allocate];
    let late_payment = [Paid { pick: 0, stray: false }, Allocate];
    for op in cancelled_hold.iter().chain(&waits_again).chain(&late_payment) {
        model.step(op).await;
    }
    assert_eq!(model.rows[2].state, ReservationState::Queued);
    model.step(&Cancel { pick: 1 }).await;
    model.step(&Allocate).await;
    assert_eq!(model.rows[2].state, ReservationState::Rejected);
}

#[test]
fn transactions_in_any_order_agree_with_the_model() {
    let runtime = tokio::runtime::Runtime::new().unwrap();
    // Twelve random sequences may miss one of the events below. `PROPTEST_RNG_SEED` tries others.
    let rng_seed = match ProptestConfig::default().rng_seed {
        RngSeed::Random => RngSeed::Fixed(1),
        chosen => chosen,
    };
    let config = ProptestConfig {
        rng_seed,
        cases: 12,
        max_shrink_iters: 40,
        failure_persistence: None,
        ..ProptestConfig::default()
    };
    let covered = std::cell::RefCell::new(BTreeSet::new());
    let ran = TestRunner::new(config).run(&prop::collection::vec(op(), 40..120), |ops| {
        runtime.block_on(async {
            let mut model = DatabaseAndModel::new(ops.len() % 2 == 1).await;
            for op in &ops {
                model.step(op).await;
            }
            let joined: Vec<QueuedRequest> = model
                .rows
                .iter()
                .filter(|row| row.at != QueuePosition::Lost)
                .map(|row| row.request.clone())
                .collect();
            model.region.audit_with_revivals(&joined).await;
            covered.borrow_mut().extend(model.covered);
            Ok::<(), TestCaseError>(())
        })
    });
    ran.unwrap();
    let covered = covered.into_inner();
    for wanted in [
        "held",
        "waitlisted",
        "rejected",
        "sold",
        "revived",
        "payment refunded",
        "sale refunded",
        "hold ended",
        "extended",
        "recycled",
        "cancelled",
        "voided",
        "reclaimed",
    ] {
        assert!(covered.contains(wanted), "never happened: {wanted}; {covered:?}");
    }
}
