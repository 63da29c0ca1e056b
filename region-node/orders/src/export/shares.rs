//! Divides the money of an order among its tickets, so that each column adds up to the order's.
//!
//! The provider knows only payments. Money that went back counts first for refunded parts of
//! prices, then for the refunded tickets, and then for the others in their order.
//! Pure. Amounts are in minor units.

use region_api::export::{ExportedState, TicketMoney};
use region_api::wire::reversal::ReversalSums;
use sale::tax::spread_tax;

/// What the books say about one payment at the provider.
#[derive(Debug, Clone, Copy, Default)]
pub(super) struct PaymentRecords {
    pub(super) reversals: ReversalSums,
    /// Refunds that are decided, and not on their way.
    pub(super) unsent: i64,
    /// Refunds that the seller paid without the provider.
    pub(super) paid_otherwise: i64,
}

#[derive(Debug, Clone, Copy)]
pub(super) struct PricedTicket {
    pub(super) price: i64,
    pub(super) fee: i64,
    /// Parts of the price that went back while the ticket stayed valid.
    pub(super) parts: i64,
    pub(super) state: ExportedState,
}

impl PricedTicket {
    fn goes_back(&self) -> bool {
        matches!(self.state, ExportedState::Refunded | ExportedState::NoTicket)
    }

    /// The money that the seller has decided to pay back.
    fn due(&self) -> i64 {
        if self.goes_back() { self.price } else { self.parts }
    }
}

#[derive(Default)]
pub(super) struct ExportedOrder {
    pub(super) tickets: Vec<PricedTicket>,
    /// `None` if the money did not go through the provider.
    pub(super) payment: Option<PaymentRecords>,
    /// Money of the box office that staff have not paid back yet.
    pub(super) owed_by_hand: i64,
    /// In thousandths of a percent; 0 without tax.
    pub(super) vat_rate: u32,
    /// Its invoices minus its credit notes. `None` if this region has none of them.
    pub(super) documented: Option<i64>,
}

impl ExportedOrder {
    /// The share of each ticket.
    pub(super) fn shares(&self) -> Vec<TicketMoney> {
        let prices: Vec<i64> = self.tickets.iter().map(|ticket| ticket.price).collect();
        let total: i64 = prices.iter().sum();
        let due: i64 = self.tickets.iter().map(PricedTicket::due).sum();
        let PaymentRecords { reversals, unsent, paid_otherwise } = self.payment.unwrap_or_default();
        let unsent = unsent + self.owed_by_hand;

        // The books have no reversals of the box office, of a lost region or of release 76d8c98.
        let refunded = (reversals.sent() + reversals.lost + paid_otherwise).max(due - unsent);
        let owed = unsent.min(total - refunded).max(0);
        let is_disputed = self.tickets.iter().any(|it| it.state == ExportedState::Disputed);
        let disputed = match reversals.disputed {
            0 if is_disputed => (total - refunded).max(0),
            known => known,
        };
        let credited = self.documented.map_or(refunded + owed, |kept| total - kept).min(total);

        let otherwise = self.divide(0, paid_otherwise);
        let by_provider = self.divide(paid_otherwise, refunded - paid_otherwise);
        let (owed, disputed) = (self.divide(refunded, owed), self.divide(refunded, disputed));
        let tax = spread_tax(0, &prices, self.vat_rate);
        let tax_refunded = spread_tax(total - credited, &self.divide(0, credited), self.vat_rate);
        let share = |(at, ticket): (usize, &PricedTicket)| TicketMoney {
            price: ticket.price,
            fee: ticket.fee,
            tax: tax[at],
            refunded: by_provider[at] + otherwise[at],
            tax_refunded: tax_refunded[at],
            owed: owed[at],
            disputed: disputed[at],
            at_provider: self.payment.map_or(0, |_| ticket.price - by_provider[at] - disputed[at]),
        };
        self.tickets.iter().enumerate().map(share).collect()
    }

    /// Divides an amount among the prices that `taken` has left. A bank may take more than is left;
    /// the last ticket gets that.
    fn divide(&self, mut taken: i64, mut amount: i64) -> Vec<i64> {
        let mut order: Vec<usize> = (0..self.tickets.len()).collect();
        order.sort_by_key(|&at| !self.tickets[at].goes_back());

        let parts = self.tickets.iter().map(|it| it.parts).enumerate();
        let rests = order.iter().map(|&at| (at, self.tickets[at].price - self.tickets[at].parts));

        let mut shares = vec![0; order.len()];
        for (at, room) in parts.chain(rests) {
            let share = amount.min((room - taken).max(0));
            shares[at] += share;
            (taken, amount) = ((taken - room).max(0), amount - share);
        }
        if let Some(&last) = order.last() {
            shares[last] += amount;
        }
        shares
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use ExportedState::{Disputed, Refunded, Valid};
    use proptest::prelude::*;
    use proptest::test_runner::RngSeed;
    use sale::tax::included_tax;

    fn order(tickets: &[(i64, ExportedState)], payment: Option<PaymentRecords>) -> ExportedOrder {
        let tickets =
            tickets.iter().map(|&(price, state)| PricedTicket { price, fee: 0, parts: 0, state });
        ExportedOrder {
            tickets: tickets.collect(),
            payment,
            vat_rate: 19_000,
            ..Default::default()
        }
    }

    fn paid(refunded: i64, disputed: i64, unsent: i64, otherwise: i64) -> Option<PaymentRecords> {
        let reversals = ReversalSums { refunded, disputed, ..ReversalSums::default() };
        Some(PaymentRecords { reversals, unsent, paid_otherwise: otherwise })
    }

    #[test]
    fn money_that_went_back_counts_for_the_refunded_tickets_first() {
        // Refunded, owed, disputed and at the provider, for tickets of 60 and 30.
        for (case, states, payment, expected) in [
            ("sold", [Valid, Valid], paid(0, 0, 0, 0), [[0, 0, 0, 60], [0, 0, 0, 30]]),
            ("goodwill", [Valid, Valid], paid(10, 0, 0, 0), [[10, 0, 0, 50], [0, 0, 0, 30]]),
            ("returned", [Valid, Refunded], paid(30, 0, 0, 0), [[0, 0, 0, 60], [30, 0, 0, 0]]),
            ("both", [Valid, Refunded], paid(40, 0, 0, 0), [[10, 0, 0, 50], [30, 0, 0, 0]]),
            ("unsent", [Valid, Refunded], paid(0, 0, 30, 0), [[0, 0, 0, 60], [0, 30, 0, 30]]),
            ("by transfer", [Valid, Refunded], paid(0, 0, 0, 30), [[0, 0, 0, 60], [30, 0, 0, 30]]),
            ("no reversal", [Valid, Refunded], paid(0, 0, 0, 0), [[0, 0, 0, 60], [30, 0, 0, 0]]),
            ("cash", [Valid, Refunded], None, [[0, 0, 0, 0], [30, 0, 0, 0]]),
            ("twice", [Disputed, Refunded], paid(30, 90, 0, 0), [[0, 0, 90, -30], [30, 0, 0, 0]]),
            ("no amount", [Disputed, Disputed], paid(0, 0, 0, 0), [[0, 0, 60, 0], [0, 0, 30, 0]]),
        ] {
            let shares = order(&[(60, states[0]), (30, states[1])], payment).shares();
            let found = shares.iter().map(|it| [it.refunded, it.owed, it.disputed, it.at_provider]);
            assert_eq!(found.collect::<Vec<_>>(), expected, "{case}");
        }
    }

    #[test]
    fn cash_is_owed_until_staff_have_paid_it_back() {
        for (owed_by_hand, expected) in [(90, [0, 90]), (60, [30, 60]), (0, [90, 0])] {
            let refunded = order(&[(30, Refunded), (60, Refunded)], None);
            let shares = ExportedOrder { owed_by_hand, ..refunded }.shares();
            let sum = |of: fn(&TicketMoney) -> i64| shares.iter().map(of).sum::<i64>();
            assert_eq!([sum(|it| it.refunded), sum(|it| it.owed)], expected);
        }
    }

    #[test]
    fn a_refunded_part_counts_for_its_own_ticket() {
        // Refunded and owed, for tickets of 60 and 30 with parts of 6 and 3.
        for (case, second, payment, expected) in [
            ("sent", Valid, paid(9, 0, 0, 0), [[6, 0], [3, 0]]),
            ("unsent", Valid, paid(0, 0, 9, 0), [[0, 6], [0, 3]]),
            ("cash", Valid, None, [[6, 0], [3, 0]]),
            ("returned later", Refunded, paid(9, 0, 27, 0), [[6, 0], [3, 27]]),
        ] {
            let mut order = order(&[(60, Valid), (30, second)], payment);
            order.tickets.iter_mut().for_each(|ticket| ticket.parts = ticket.price / 10);
            let found = order.shares().into_iter().map(|it| [it.refunded, it.owed]);
            assert_eq!(found.collect::<Vec<_>>(), expected, "{case}");
        }
    }

    proptest! {
        #![proptest_config(ProptestConfig { rng_seed: RngSeed::Fixed(1), ..Default::default() })]

        #[test]
        fn the_shares_add_up_to_the_payment_and_to_the_documents(
            tickets in prop::collection::vec((0..9_000_i64, any::<bool>()), 1..6),
            goodwill in 0..3_000_i64,
            disputed in 0..9_000_i64,
            has_documents: bool,
        ) {
            let state = |is_back| if is_back { Refunded } else { Valid };
            let total: i64 = tickets.iter().map(|it| it.0).sum();
            let due: i64 = tickets.iter().filter(|it| it.1).map(|it| it.0).sum();
            let kept = (total - due - goodwill).max(0);
            let tickets: Vec<_> = tickets.iter().map(|it| (it.0, state(it.1))).collect();
            let mut sold = order(&tickets, paid(total - kept, disputed, 0, 0));
            sold.documented = has_documents.then_some(kept);

            let shares = sold.shares();
            let sum = |of: fn(&TicketMoney) -> i64| shares.iter().map(of).sum::<i64>();
            prop_assert_eq!(sum(|it| it.at_provider), kept - disputed);
            prop_assert_eq!(sum(|it| it.tax), included_tax(total, 19_000));
            prop_assert_eq!(sum(|it| it.tax - it.tax_refunded), included_tax(kept, 19_000));
            prop_assert!(shares.iter().all(|it| (0..=it.price).contains(&it.refunded)));
        }
    }
}
