//! Invariants of a region's ledger: recomputes the place of every ticket from single movements.

use crate::concert_books::ConcertBooks;
use crate::problems::ProblemList;
use crate::product_pools::ProductPools;
use region_api::wire::QuotaCounters;
use region_api::wire::ledger::{LedgerKind, LedgerRow, ReservationRow, ReservationRowState};
use serde::Serialize;
use std::collections::{BTreeMap, HashMap, HashSet};

/// Tickets of one tier in one region, recomputed from its ledger.
#[derive(Debug, Clone, Copy, Default, Serialize)]
pub struct RegionTickets {
    /// Tickets ever granted.
    pub granted: i64,
    /// Tickets ever returned.
    pub returned: i64,
    /// Tickets on hold.
    pub held: i64,
    /// Tickets ever sold.
    pub sold: i64,
    /// Sold tickets that were refunded.
    pub refunded: i64,
    /// Tickets that buyers can get now.
    pub available: i64,
}

impl RegionTickets {
    /// Adds the tickets of another tier.
    pub fn add(&mut self, other: &Self) {
        self.granted += other.granted;
        self.returned += other.returned;
        self.held += other.held;
        self.sold += other.sold;
        self.refunded += other.refunded;
        self.available += other.available;
    }
}

/// Sums of ledger rows by kind, for one tier or one reservation.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
struct LedgerSums {
    grant: i64,
    returned: i64,
    hold: i64,
    release: i64,
    sell: i64,
    refund: i64,
}

impl LedgerSums {
    fn add(&mut self, row: &LedgerRow) {
        let tickets = i64::from(row.tickets);
        match row.kind {
            LedgerKind::Grant => self.grant += tickets,
            LedgerKind::Return => self.returned += tickets,
            LedgerKind::Hold => self.hold += tickets,
            LedgerKind::Release => self.release += tickets,
            LedgerKind::Sell => self.sell += tickets,
            LedgerKind::Refund => self.refund += tickets,
            LedgerKind::Unseat | LedgerKind::Reseat => {}
        }
    }
    fn held(&self) -> i64 {
        self.hold - self.release - self.sell
    }
    fn kept(&self) -> i64 {
        self.sell - self.refund
    }
}

/// The sums that the counters of each tier must have. An exchange of seats changes no counter: it
/// is a release that its transaction follows directly with a hold of other seats for that entry.
fn sum_by_tier(books: &ConcertBooks) -> BTreeMap<i16, LedgerSums> {
    let mut tiers: BTreeMap<i16, LedgerSums> = BTreeMap::new();
    let mut last_locked: Option<&LedgerRow> = None;
    for row in &books.ledger {
        let ends_exchange = last_locked.is_some_and(|last| {
            (last.kind, row.kind) == (LedgerKind::Release, LedgerKind::Hold)
                && (last.commit_seq, last.entry) == (row.commit_seq, row.entry)
                && last.seats != row.seats
        });
        let sums = tiers.entry(row.tier).or_default();
        if ends_exchange {
            sums.release -= i64::from(row.tickets);
        } else {
            sums.add(row);
        }
        if row.kind != LedgerKind::Sell {
            last_locked = Some(row);
        }
    }
    tiers
}

/// Checks that every quota counter equals the sum of its ledger rows, that none is negative, and
/// that no more tickets are held or sold than granted.
pub fn invariant_conservation(books: &ConcertBooks, problems: &mut ProblemList) {
    const INVARIANT: &str = "invariant_conservation";
    let place = books.label();
    let mut tiers = sum_by_tier(books);
    let rolled_up: HashSet<i64> = books.sales_rollup.iter().map(|sale| sale.ledger_id).collect();
    let mut sold: BTreeMap<i16, i64> = BTreeMap::new();
    for row in &books.ledger {
        if row.kind == LedgerKind::Sell && rolled_up.contains(&row.ledger_id) {
            *sold.entry(row.tier).or_default() += i64::from(row.tickets);
        }
    }
    for quota in &books.state.quota {
        let sums = tiers.remove(&quota.tier).unwrap_or_default();
        let from_ledger = QuotaCounters {
            granted: sums.grant,
            returned: sums.returned,
            held_in: sums.hold + quota.seeded,
            released: sums.release,
            sold: sold.get(&quota.tier).copied().unwrap_or(0) + quota.seeded,
            refunded: sums.refund,
        };
        if from_ledger != quota.columns {
            let detail = format!(
                "tier {}: the quota row has {:?}, the ledger gives {from_ledger:?}",
                quota.tier, quota.columns
            );
            problems.add(INVARIANT, &place, detail);
        }
        let promised = sums.held() + sums.kept() + quota.seeded;
        let slice = sums.grant - sums.returned;
        if promised > slice {
            problems.add(
                INVARIANT,
                &place,
                format!("tier {}: oversold: {promised} held or sold of {slice}", quota.tier),
            );
        }
        if sums.held() < 0 || sums.kept() < 0 {
            problems.add(INVARIANT, &place, format!("tier {}: negative: {sums:?}", quota.tier));
        }
    }
    for (tier, sums) in tiers {
        problems.add(
            INVARIANT,
            &place,
            format!("tier {tier} has ledger rows but no quota row: {sums:?}"),
        );
    }
}

/// Checks that no quota row starts with sales of an earlier database: that only happens after a
/// write-off, which needs arbiters.
pub(crate) fn invariant_nothing_seeded(books: &ConcertBooks, problems: &mut ProblemList) {
    for quota in books.state.quota.iter().filter(|quota| quota.seeded != 0) {
        let detail = format!(
            "tier {}: starts with {} sales of an earlier database, but was never written off",
            quota.tier, quota.seeded
        );
        problems.add("invariant_conservation", &books.label(), detail);
    }
}

/// Checks that the ledger rows of every reservation match its state and quantity, in each pool.
pub fn invariant_state_is_in_the_ledger(books: &ConcertBooks, problems: &mut ProblemList) {
    const INVARIANT: &str = "invariant_state_is_in_the_ledger";
    let place = books.label();
    let mut by_entry: HashMap<(i64, i16), LedgerSums> = HashMap::new();
    for row in books.ledger_without_former_holds() {
        if let Some(entry) = row.entry {
            by_entry.entry((entry, row.tier)).or_default().add(row);
        }
    }

    let pools = ProductPools::new(&books.state.definition);
    let tiers = (0_i16..).zip(&books.state.definition.tiers);
    let limits = Vec::from_iter(tiers.filter(|(_, tier)| tier.is_code_limit()).map(|(no, _)| no));
    for row in &books.reservations {
        let Some(product) = &row.tier else {
            check_order_in_pool(row, LedgerSums::default(), |it| {
                problems.add(INVARIANT, &place, it)
            });
            continue;
        };
        // Only the ledger shows whether the order has counted for the limits of its two codes.
        let counted = limits.iter().filter(|tier| by_entry.contains_key(&(row.entry, **tier)));
        let counted = Vec::from_iter(counted.take(2));
        for tier in pools.of(product).iter().chain(counted) {
            let sums = by_entry.remove(&(row.entry, *tier)).unwrap_or_default();
            check_order_in_pool(row, sums, |detail| {
                problems.add(INVARIANT, &place, format!("{detail} in tier {tier}"));
            });
        }
    }
    for ((entry, tier), sums) in by_entry {
        problems.add(
            INVARIANT,
            &place,
            format!("entry {entry} has ledger rows in tier {tier} but no reservation: {sums:?}"),
        );
    }
}

fn check_order_in_pool(row: &ReservationRow, sums: LedgerSums, mut report: impl FnMut(String)) {
    let (entry, state, quantity) = (row.entry, &row.state, i64::from(row.quantity));
    let expected = match state {
        ReservationRowState::Held | ReservationRowState::Expiring => (quantity, 0),
        ReservationRowState::Sold => (0, quantity - i64::from(row.refunded_tickets)),
        _ => (0, 0),
    };
    let (held, sold) = (sums.held(), sums.kept());
    if (held, sold) != expected {
        report(format!(
            "entry {entry} is {state:?} with {quantity} tickets, but its ledger rows leave {held} \
             held and {sold} sold"
        ));
    }

    if sums.hold > quantity {
        let held = sums.hold;
        report(format!("entry {entry} wants {quantity} tickets, but {held} were held for it"));
    }
}

/// Checks that commit sequences never decrease along the ledger, that none is above the current
/// one, and that reservations and their holds have the same one.
pub fn invariant_commit_order(books: &ConcertBooks, problems: &mut ProblemList) {
    const INVARIANT: &str = "invariant_commit_order";
    let place = books.label();
    let mut last = 0;
    for row in &books.ledger {
        let Some(commit_seq) = row.commit_seq else { continue };
        if commit_seq < last {
            problems.add(
                INVARIANT,
                &place,
                format!(
                    "ledger row {} has commit sequence {commit_seq} after {last}",
                    row.ledger_id
                ),
            );
        }
        last = last.max(commit_seq);
    }
    let newest = books
        .sales_rollup
        .iter()
        .map(|sale| sale.commit_seq)
        .chain(books.rejected_ranges.iter().map(|range| range.commit_seq))
        .max();
    let newest = newest.unwrap_or(0).max(last);
    if newest > books.state.commit_seq {
        problems.add(
            INVARIANT,
            &place,
            format!(
                "rows have commit sequence {newest}, but the concert is at {}",
                books.state.commit_seq
            ),
        );
    }

    let holds = books.ledger_without_former_holds().filter(|row| row.kind == LedgerKind::Hold);
    let holds: HashMap<i64, i64> = holds.filter_map(|row| row.entry.zip(row.commit_seq)).collect();
    for row in &books.reservations {
        match (row.commit_seq, holds.get(&row.entry)) {
            (Some(held), Some(hold)) if held == *hold => {}
            (None, None) => {}
            (held, hold) => {
                problems.add(
                    INVARIANT,
                    &place,
                    format!(
                        "entry {}: held at commit sequence {held:?}, its ledger row has {hold:?}",
                        row.entry
                    ),
                );
            }
        }
    }
}

/// Checks that every sale is counted exactly once: in the quota row, or pending for the next
/// rollup.
pub fn invariant_sales_rollup(books: &ConcertBooks, problems: &mut ProblemList) {
    const INVARIANT: &str = "invariant_sales_rollup";
    let place = books.label();
    let sales: HashMap<i64, &LedgerRow> = books
        .ledger
        .iter()
        .filter(|row| row.kind == LedgerKind::Sell)
        .map(|row| (row.ledger_id, row))
        .collect();
    let mut seen: HashSet<i64> = HashSet::new();
    for id in books
        .sales_rollup
        .iter()
        .map(|sale| sale.ledger_id)
        .chain(books.sales_to_roll_up.iter().map(|row| row.ledger_id))
    {
        if !sales.contains_key(&id) {
            problems.add(
                INVARIANT,
                &place,
                format!("ledger row {id} is in the sales rollup, but is no sale"),
            );
        }
        if !seen.insert(id) {
            problems.add(INVARIANT, &place, format!("sale {id} counts twice"));
        }
    }
    for row in &books.sales_to_roll_up {
        if sales
            .get(&row.ledger_id)
            .is_some_and(|sale| (sale.tier, sale.tickets) != (row.tier, row.tickets))
        {
            problems.add(
                INVARIANT,
                &place,
                format!("sale {} is pending with another tier or quantity", row.ledger_id),
            );
        }
    }
    for id in sales.keys().filter(|id| !seen.contains(id)) {
        problems.add(INVARIANT, &place, format!("sale {id} is missing in the sales rollup"));
    }
}

/// Checks that sold reservations have exactly their numbered tickets, owned by the buyer
/// unless they were transferred, and others have no valid tickets. Refunded and voided tickets and
/// those of a disputed payment are void.
pub fn invariant_tickets(books: &ConcertBooks, problems: &mut ProblemList) {
    use region_api::wire::TicketStatus;
    const INVARIANT: &str = "invariant_tickets";
    let place = books.label();
    let reservations: HashMap<i64, &ReservationRow> =
        books.reservations.iter().map(|row| (row.entry, row)).collect();
    let mut good: HashMap<i64, Vec<i16>> = HashMap::new();
    let mut refunded: HashMap<i64, Vec<i16>> = HashMap::new();
    let disputed = books.payments.iter().filter(|payment| payment.disputed);
    let disputed: HashSet<&String> = disputed.map(|payment| &payment.intent).collect();
    let voided = books.tickets.iter().filter(|ticket| ticket.voided_at.is_some());
    let voided: HashSet<(i64, i16)> = voided.map(|ticket| (ticket.entry, ticket.number)).collect();
    for ticket in &books.tickets {
        let Some(row) = reservations.get(&ticket.entry) else {
            let detail = format!("ticket {} has no reservation", ticket.ticket_id);
            problems.add(INVARIANT, &place, detail);
            continue;
        };
        if ticket.status != TicketStatus::Void {
            good.entry(ticket.entry).or_default().push(ticket.number);
        }
        if ticket.refund_id.is_some() {
            refunded.entry(ticket.entry).or_default().push(ticket.number);
        }
        let holder = row.identity_hash.unwrap_or(row.user_hash);
        let has_document =
            row.identity_hash.is_some() && books.state.definition.code_limit().is_none();
        // A transferred ticket with the buyer's hash would still admit with the buyer's code.
        let is_holder_right = match ticket.owner_hash {
            Some(_) => ticket.holder_hash != holder && !has_document,
            None => ticket.holder_hash == holder,
        };
        if !is_holder_right || Some(ticket.tier) != row.tier {
            problems.add(
                INVARIANT,
                &place,
                format!(
                    "ticket {} differs from its reservation in holder or tier",
                    ticket.ticket_id
                ),
            );
        }
    }
    for row in &books.reservations {
        let mut numbers = good.remove(&row.entry).unwrap_or_default();
        numbers.sort_unstable();
        let refunded = refunded.remove(&row.entry).unwrap_or_default();
        let is_disputed = row.intent.as_ref().is_some_and(|intent| disputed.contains(intent));
        let admits = row.state == ReservationRowState::Sold && !is_disputed;
        let has_ended = |it: i16| refunded.contains(&it) || voided.contains(&(row.entry, it));
        let expected: Vec<i16> =
            (1..=row.quantity).filter(|number| admits && !has_ended(*number)).collect();
        if numbers != expected || refunded.len() != row.refunded_tickets as usize {
            let ReservationRow { entry, state, quantity, refunded_tickets, .. } = row;
            let detail = format!(
                "entry {entry} is {state:?} with {quantity} tickets, {refunded_tickets} of them \
                 refunded; its valid tickets are {numbers:?}, its refunded ones {refunded:?}"
            );
            problems.add(INVARIANT, &place, detail);
        }
    }
}

/// Quota counters of each tier, computed from the ledger and from the sales that a new database
/// started with. Includes sales that are pending for the rollup.
pub(crate) fn tier_counters(books: &ConcertBooks) -> BTreeMap<i16, QuotaCounters> {
    let tiers = sum_by_tier(books);
    let seeded = |tier: i16| {
        books.state.quota.iter().find(|row| row.tier == tier).map_or(0, |row| row.seeded)
    };
    let columns = |tier: i16, sums: LedgerSums| QuotaCounters {
        granted: sums.grant,
        returned: sums.returned,
        held_in: sums.hold + seeded(tier),
        released: sums.release,
        sold: sums.sell + seeded(tier),
        refunded: sums.refund,
    };
    tiers.into_iter().map(|(tier, sums)| (tier, columns(tier, sums))).collect()
}

/// Where the tickets of each tier are, computed from the ledger.
pub(crate) fn tier_tickets(books: &ConcertBooks) -> BTreeMap<i16, RegionTickets> {
    let tier = |columns: QuotaCounters| RegionTickets {
        granted: columns.granted,
        returned: columns.returned,
        held: columns.held(),
        sold: columns.sold,
        refunded: columns.refunded,
        available: columns.available(),
    };
    tier_counters(books).into_iter().map(|(number, columns)| (number, tier(columns))).collect()
}
