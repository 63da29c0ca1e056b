//! Each rule for seats, as a short sequence of actions with the sets that they leave.

use super::{
    SeatedHolderUnderTest, adopt, database, hold, parsed, pool, refund, region, release, sell,
    tickets,
};
use crate::{
    counters::SliceCounters,
    holder::{ActionEffect, ActionRefused, HolderAction, SliceSeats},
    ids::{DatabaseIdentity, Epoch, Incarnation, OrderId, RegionId},
    invariant::invariant_slice_seats,
    message::{GrantUpdate, SliceGrant},
    tickets::Tickets,
};

/// Checks every rule for seats on a new database, which `new_holder` creates.
///
/// # Panics
/// At the first broken rule, with its name.
pub fn run_seat_rules<H: SeatedHolderUnderTest>(
    mut new_holder: impl FnMut(RegionId, DatabaseIdentity) -> H,
) {
    for (rule, check) in RULES {
        let mut holder = new_holder(region(), database(1));
        check(&mut SeatCheck { holder: &mut holder, rule, epoch: 1 });
    }
}

struct SeatCheck<'a> {
    holder: &'a mut dyn SeatedHolderUnderTest,
    rule: &'static str,
    epoch: u64,
}

impl SeatCheck<'_> {
    /// Runs an action, and compares the owned, the free and the returning seats after it.
    fn changes(&mut self, action: &HolderAction, expected: [&str; 3]) {
        let place = format!("{}: {action:?}", self.rule);
        let result = self.holder.apply(Epoch::new(self.epoch), action);
        assert_eq!(result, Ok(ActionEffect::Changed), "{place}");

        let [owned, free, returning] = expected.map(parsed);
        let seats = self.holder.seats_snapshot().slices.remove(&pool()).unwrap_or_default();
        assert_eq!(seats, SliceSeats { owned, free, returning }, "{place}");
        let row = self.holder.snapshot().rows.remove(&pool());
        let counters = row.map(|row| row.counters).unwrap_or_default();
        assert_eq!(invariant_slice_seats(&counters, &seats), Ok(()), "{place}");
    }

    fn keeps(&mut self, action: &HolderAction, expected: Result<ActionEffect, ActionRefused>) {
        let before = (self.holder.snapshot(), self.holder.seats_snapshot());
        let result = self.holder.apply(Epoch::new(self.epoch), action);
        assert_eq!(result, expected, "{}: {action:?}", self.rule);
        let after = (self.holder.snapshot(), self.holder.seats_snapshot());
        assert_eq!(after, before, "{}: {action:?} changed the database", self.rule);
    }

    fn ignores(&mut self, action: &HolderAction) {
        self.keeps(action, Ok(ActionEffect::Unchanged));
    }

    fn refuses(&mut self, action: &HolderAction, refused: ActionRefused) {
        self.keeps(action, Err(refused));
    }

    fn expect_first_seat(&mut self, order: u128, expected: u32) {
        let run = self.holder.seats_snapshot().orders.remove(&OrderId::new(order));
        assert_eq!(run.map(|run| run.first), Some(expected), "{}: order {order}", self.rule);
    }

    /// Registers the database and grants it five seats.
    fn grant_five(&mut self) {
        self.changes(&adopt(1, 1, None), ["", "", ""]);
        self.changes(&self.answer(5, 0, Some("0-2,10-11")), ["0-2,10-11", "0-2,10-11", ""]);
    }

    fn answer(&self, granted: u32, accepted: u32, seats: Option<&str>) -> HolderAction {
        let slices = vec![SliceGrant {
            pool: pool(),
            granted: tickets(granted),
            floor: SliceCounters::ZERO,
            return_up_to: Tickets::ZERO,
            accepted: Some(tickets(accepted)),
            seats: seats.map(parsed),
            recall: None,
        }];
        let (incarnation, epoch) = (Incarnation::new(1), Epoch::new(self.epoch));
        HolderAction::Deliver(GrantUpdate { incarnation, epoch, slices })
    }
}

fn give_back(seats: &str) -> HolderAction {
    HolderAction::ReturnSeats { pool: pool(), seats: parsed(seats) }
}

/// A registration after a write-off of nine granted tickets.
fn adopt_seed(epoch: u64, sold: &str) -> HolderAction {
    let sold = parsed(sold);
    let mut action =
        adopt(epoch, 1, Some(SliceCounters::seed(tickets(9), Tickets::of_seats(&sold))));
    if let HolderAction::Adopt(accepted) = &mut action {
        accepted.seed_seats.insert(pool(), sold);
    }
    action
}

type Rule = (&'static str, fn(&mut SeatCheck<'_>));

const RULES: &[Rule] = &[
    ("an order gets adjacent seats, which a release or a refund frees", |check| {
        check.grant_five();
        check.refuses(&hold(1, 4), ActionRefused::NoRun);
        check.changes(&hold(1, 2), ["0-2,10-11", "0-2", ""]);
        check.expect_first_seat(1, 10);
        check.changes(&hold(2, 2), ["0-2,10-11", "2", ""]);
        check.expect_first_seat(2, 0);
        check.changes(&release(1), ["0-2,10-11", "2,10-11", ""]);
        check.changes(&sell(2), ["0-2,10-11", "2,10-11", ""]);
        check.changes(&refund(2), ["0-2,10-11", "0-2,10-11", ""]);
    }),
    ("only free seats are returned, one return at a time", |check| {
        check.grant_five();
        check.changes(&hold(1, 2), ["0-2,10-11", "0-2", ""]);
        check.refuses(&give_back("2,10"), ActionRefused::SeatsNotFree);
        check.refuses(&give_back("3"), ActionRefused::SeatsNotFree);
        check.refuses(&give_back(""), ActionRefused::NothingAsked);
        check.changes(&give_back("2"), ["0-1,10-11", "0-1", "2"]);
        check.ignores(&check.answer(5, 0, None));
        check.refuses(&give_back("1"), ActionRefused::ReturnOpen);
        check.changes(&check.answer(5, 1, None), ["0-1,10-11", "0-1", ""]);
        check.changes(&give_back("1"), ["0,10-11", "0", "1"]);
        check.ignores(&check.answer(5, 1, None));
    }),
    ("a grant that crosses a return waits until the return is accepted", |check| {
        check.grant_five();
        check.changes(&give_back("2"), ["0-1,10-11", "0-1,10-11", "2"]);
        check.ignores(&check.answer(6, 0, Some("0-2,10-12")));
        check.changes(&check.answer(7, 1, Some("0-1,10-13")), ["0-1,10-13", "0-1,10-13", ""]);
        check.ignores(&check.answer(6, 0, Some("0-2,10-12")));
        check.changes(&hold(1, 4), ["0-1,10-13", "0-1", ""]);
        check.changes(&check.answer(8, 1, Some("0-2,10-13")), ["0-2,10-13", "0-2", ""]);
        check.ignores(&check.answer(8, 1, Some("0-2,10-13")));
    }),
    ("a grant whose seats do not match the slice has no effect", |check| {
        check.changes(&adopt(1, 1, None), ["", "", ""]);
        check.ignores(&check.answer(0, 0, None));
        check.ignores(&check.answer(2, 0, None));
        check.changes(&check.answer(2, 0, Some("0-1")), ["0-1", "0-1", ""]);
        for seats in [None, Some("0-1"), Some("0-3"), Some("1-2"), Some("1-3")] {
            check.ignores(&check.answer(3, 0, seats));
        }
    }),
    ("a promoted standby continues the open return", |check| {
        check.grant_five();
        check.changes(&give_back("10-11"), ["0-2", "0-2", "10-11"]);
        check.holder.move_to(database(2));
        check.refuses(&give_back("2"), ActionRefused::NotRegistered);
        check.changes(&adopt(2, 2, None), ["0-2", "0-2", "10-11"]);
        check.ignores(&check.answer(5, 2, None));
        check.epoch = 2;
        check.changes(&check.answer(5, 2, None), ["0-2", "0-2", ""]);
    }),
    ("the seats of a seed are owned and not free, and replace no others", |check| {
        check.changes(&adopt_seed(1, "1-2"), ["1-2", "", ""]);
        check.changes(&check.answer(11, 7, Some("0-3")), ["0-3", "0,3", ""]);
        check.refuses(&hold(1, 2), ActionRefused::NoRun);
        check.changes(&adopt_seed(2, "5"), ["0-3", "0,3", ""]);
    }),
    ("a seed without sales takes seats", |check| {
        check.changes(&adopt_seed(1, ""), ["", "", ""]);
        check.changes(&check.answer(11, 9, Some("4-5")), ["4-5", "4-5", ""]);
    }),
];

#[cfg(test)]
mod tests {
    #[test]
    fn the_holder_in_memory_follows_the_rules_for_seats() {
        super::run_seat_rules(crate::Holder::new);
    }
}
