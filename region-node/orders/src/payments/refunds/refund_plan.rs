//! Compares what the seller owes of one payment with the provider's refunds and disputes.
//!
//! A refund that a node began counts for its own debt. All other money that went back, by the
//! provider's dashboard or a lost dispute, counts for any debt that is left. So the result does not
//! depend on the order of events, and nodes never send more than was charged.
//!
//! Pure. Amounts are in minor units.

use region_api::wire::reversal::{OpenRefundStatus, PaymentReversal, ReversalStatus, ReversalSums};
use uuid::Uuid;

/// The part of a payment that a debt is about.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum DebtScope {
    /// The price of some tickets.
    Tickets,
    /// All that the debts for tickets leave of the payment.
    Rest,
    /// A failed refund that no node began. The buyer was to have `total` back with it.
    Promise { total: i64 },
}

/// Money that the seller has decided to pay back: a row of `refund`.
#[derive(Debug, Clone)]
pub(crate) struct RefundDebt {
    pub(crate) id: Uuid,
    pub(crate) amount: i64,
    pub(crate) scope: DebtScope,
    pub(crate) reason: String,
    pub(crate) paid_otherwise: i64,
    /// Why nothing more is sent until an operator decides.
    pub(crate) failure: Option<String>,
    pub(crate) stage: DebtStage,
}

/// State of a debt before the comparison.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum DebtStage {
    /// Follows from the tickets or the provider's state. Gets a row only if money is missing.
    Implied,
    /// Has a row that was never compared with the provider.
    New,
    Open,
    Done,
}

impl RefundDebt {
    pub(crate) fn implied(id: Uuid, amount: i64, scope: DebtScope, reason: &str) -> Self {
        let (reason, stage) = (reason.to_owned(), DebtStage::Implied);
        Self { id, amount, scope, reason, paid_otherwise: 0, failure: None, stage }
    }
}

/// The part of a debt that has not arrived.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(crate) struct DebtRemainder {
    /// On its way.
    pub(crate) pending: i64,
    /// Has to be sent.
    pub(crate) missing: i64,
}

/// One payment with its debts and reversals.
#[derive(Debug)]
pub(crate) struct PaymentBalance {
    pub(crate) charged: i64,
    /// The oldest first.
    pub(crate) debts: Vec<RefundDebt>,
    pub(crate) reversals: Vec<PaymentReversal>,
}

/// Takes at most `wanted` out of `pool`.
fn take(pool: &mut i64, wanted: i64) -> i64 {
    let taken = wanted.min(*pool).max(0);
    *pool -= taken;
    taken
}

impl PaymentBalance {
    pub(crate) fn sums(&self) -> ReversalSums {
        ReversalSums::of(&self.reversals)
    }

    /// The refunds that nodes began for a debt.
    pub(crate) fn attempts(&self, debt: Uuid) -> impl Iterator<Item = &PaymentReversal> {
        self.reversals.iter().filter(move |reversal| reversal.refund_id == Some(debt))
    }

    /// Whether all of the payment goes back.
    pub(crate) fn owes_rest(&self) -> bool {
        self.debts.iter().any(|debt| debt.scope == DebtScope::Rest)
    }

    /// The payment without the debts for tickets.
    pub(crate) fn rest(&self) -> i64 {
        let for_tickets = self.debts.iter().filter(|debt| debt.scope == DebtScope::Tickets);
        (self.charged - for_tickets.map(|debt| debt.amount).sum::<i64>()).max(0)
    }

    fn paid_otherwise(&self) -> i64 {
        self.debts.iter().map(|debt| debt.paid_otherwise).sum()
    }

    /// Adds a debt, unless there is one with its id.
    pub(crate) fn add(&mut self, debt: RefundDebt) {
        if self.debts.iter().all(|known| known.id != debt.id) {
            self.debts.push(debt);
        }
    }

    /// Whether the order loses its remaining tickets: all money has gone back, or a dispute took
    /// more than was owed. A buyer who could attend does not get the undisputed rest as well.
    pub(crate) fn ends_order(&self, could_attend: bool) -> bool {
        // All money is for tickets that were returned, so the remaining ones were free.
        if self.rest() == 0 && !self.owes_rest() {
            return false;
        }

        let sums = self.sums();
        let by_nodes = ReversalSums::of(self.reversals.iter().filter(|it| it.refund_id.is_some()));
        let without_refunds = sums.lost + self.paid_otherwise();
        let lost_ticket_money =
            sums.lost > 0 && without_refunds + by_nodes.sent() > self.charged - self.rest();
        self.owes_rest()
            || without_refunds + sums.sent() >= self.charged
            || lost_ticket_money && !could_attend
    }

    /// Rebuilds the debts of an archived order from its refunds. `history` has the oldest first.
    pub(crate) fn add_archived_debts(&mut self, history: &[PaymentReversal]) {
        // These amounts were subtracted when the refunds were sent, and must not count again.
        let sent_until = history.iter().rposition(|it| it.refund_id.is_some()).unwrap_or(0);
        let outside = history[..sent_until].iter().filter(|it| it.refund_id.is_none());
        let counted = ReversalSums::of(outside).refunded + self.sums().lost;
        let debt = |id, amount| RefundDebt::implied(id, amount, DebtScope::Tickets, "archived");
        self.debts.insert(0, debt(Uuid::nil(), counted));

        for refund in history {
            if let Some(id) = refund.refund_id {
                self.add(debt(id, refund.amount));
            }
        }
    }

    /// Leaves the debts of failed refunds to an operator, because a closed card would fail again.
    /// `history` has the oldest first, and `before` are the reversals that were known.
    pub(crate) fn note_failures(
        &mut self,
        history: &[PaymentReversal],
        before: &[PaymentReversal],
        mut new_id: impl FnMut() -> Uuid,
    ) {
        let failed = history.iter().enumerate().filter(|(_, it)| it.status.is_unpaid_refund());
        for (position, refund) in failed {
            let is_new = !before.iter().any(|it| it.id == refund.id && it.status == refund.status);
            let failure = Some(refund.failure.clone().unwrap_or_else(|| "unknown".to_owned()));
            if let Some(id) = refund.refund_id {
                // A lost database had another id for the rest of the payment.
                let own = self.debts.iter().position(|debt| debt.id == id);
                let rest = || self.debts.iter().position(|debt| debt.scope == DebtScope::Rest);
                let Some(index) = own.or_else(rest) else { continue };
                let debt = &mut self.debts[index];
                if is_new || matches!(debt.stage, DebtStage::Implied | DebtStage::New) {
                    debt.failure = failure;
                }
            } else if is_new && refund.status == ReversalStatus::Failed {
                let total = ReversalSums::of(&history[..position]).sent() + refund.amount;
                let scope = DebtScope::Promise { total };
                let debt = RefundDebt::implied(new_id(), refund.amount, scope, "outside");
                self.debts.push(RefundDebt { failure, ..debt });
            }
        }
    }

    /// The remainder of each debt, in the order of the debts.
    pub(crate) fn remainders(&self) -> Vec<DebtRemainder> {
        let sums = self.sums();
        let mut arrived = sums.refunded + sums.lost + self.paid_otherwise();
        let (mut pending, mut unassigned) = (sums.pending, self.charged);
        let mut planned = arrived + pending;

        let mut remainders = Vec::new();
        for debt in &self.debts {
            let mut missing = match debt.scope {
                DebtScope::Tickets => take(&mut unassigned, debt.amount),
                DebtScope::Rest => self.rest(),
                DebtScope::Promise { .. } => 0,
            };
            let own = ReversalSums::of(self.attempts(debt.id));
            arrived -= take(&mut missing, own.refunded + debt.paid_otherwise);
            let on_its_way = take(&mut missing, own.pending);
            pending -= on_its_way;
            remainders.push(DebtRemainder { pending: on_its_way, missing });
        }

        // Debts that were covered keep their share of the other money.
        let mut by_priority: Vec<_> = self.debts.iter().zip(&mut remainders).collect();
        by_priority.sort_by_key(|(debt, _)| {
            (matches!(debt.stage, DebtStage::New | DebtStage::Open), debt.failure.is_some())
        });
        for (_, left) in by_priority {
            left.missing -= take(&mut arrived, left.missing);
            let on_its_way = take(&mut pending, left.missing);
            left.missing -= on_its_way;
            left.pending += on_its_way;
            planned += left.missing;
        }

        for (debt, left) in self.debts.iter().zip(&mut remainders) {
            let DebtScope::Promise { total } = debt.scope else { continue };
            let own = ReversalSums::of(self.attempts(debt.id));
            let unsent = debt.amount - own.sent() - debt.paid_otherwise;
            left.pending = take(&mut pending, own.pending);
            left.missing = (total.min(self.charged) - planned).min(unsent).max(0);
            planned += left.missing;
        }
        remainders
    }

    /// The money that has to be sent for one debt.
    pub(crate) fn missing_of(&self, id: Uuid) -> i64 {
        let mut all = self.debts.iter().zip(self.remainders());
        all.find(|(debt, _)| debt.id == id).map_or(0, |(_, left)| left.missing)
    }

    /// State of a debt with this remainder; `None` if it is paid.
    pub(crate) fn status(
        &self,
        debt: &RefundDebt,
        left: DebtRemainder,
    ) -> Option<OpenRefundStatus> {
        match left {
            DebtRemainder { missing: 0, pending: 0 } => None,
            DebtRemainder { missing: 0, .. } => Some(OpenRefundStatus::Pending),
            _ if self.sums().disputed > 0 => Some(OpenRefundStatus::Disputed),
            _ if debt.failure.is_some() => Some(OpenRefundStatus::Failed),
            _ => Some(OpenRefundStatus::Unsent),
        }
    }
}
