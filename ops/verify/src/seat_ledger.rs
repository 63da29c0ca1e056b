//! Invariants of a region's seats: replays the ledger seat by seat, and compares the result with
//! the quota rows, the reservations and the tickets.

use crate::concert_books::ConcertBooks;
use crate::problems::ProblemList;
use region_api::wire::ledger::{LedgerKind, LedgerRow, QuotaRow, ReservationRow};
use region_api::{SeatRun, SeatSet};
use std::collections::{BTreeMap, HashMap, HashSet};
use std::fmt;

/// Seats of one tier in one region, recomputed from its ledger.
#[derive(Debug, Clone, Default)]
pub(crate) struct RegionSeats {
    pub(crate) free: SeatSet,
    pub(crate) held: SeatSet,
    /// Not refunded. Includes `seeded`.
    pub(crate) sold: SeatSet,
    /// Sold by earlier databases, before a write-off.
    pub(crate) seeded: SeatSet,
    pub(crate) last_return: SeatSet,
}

impl RegionSeats {
    pub(crate) fn owned(&self) -> SeatSet {
        self.free.union(&self.held).union(&self.sold)
    }
}

/// The state of a seat that a region owns. The numbers are queue entries.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum SeatState {
    Free,
    Held(i64),
    Sold(i64),
    Seeded,
}

/// A seat's tier and state; `None` if the region does not own it.
#[derive(Clone, Copy, PartialEq, Eq)]
struct SeatPlace(Option<(i16, SeatState)>);

impl fmt::Display for SeatPlace {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Some((tier, state)) = self.0 else { return f.write_str("not in the region") };
        match state {
            SeatState::Free => write!(f, "free"),
            SeatState::Held(entry) => write!(f, "held for entry {entry}"),
            SeatState::Sold(entry) => write!(f, "sold to entry {entry}"),
            SeatState::Seeded => write!(f, "sold before a write-off"),
        }?;
        write!(f, " in tier {tier}")
    }
}

/// The result of replaying a ledger.
#[derive(Default)]
pub(crate) struct SeatReplay {
    /// By number, for every tier with seats.
    pub(crate) tiers: BTreeMap<i16, RegionSeats>,
    places: BTreeMap<u32, (i16, SeatState)>,
    faults: Vec<String>,
}

impl SeatReplay {
    pub(crate) fn of(books: &ConcertBooks) -> Self {
        let numbered = (0..).zip(&books.state.definition.tiers);
        let seated = numbered.filter(|(_, tier)| tier.seats.is_some());
        let tiers = seated.map(|(number, _)| (number, RegionSeats::default())).collect();
        let mut replay = Self { tiers, ..Self::default() };

        let mut seed_rows = HashSet::new();
        for quota in &books.state.quota {
            if replay.tiers.contains_key(&quota.tier) {
                seed_rows.extend(replay.apply_seed(books, quota));
            }
        }
        let is_relevant = |row: &&LedgerRow| {
            (row.seats.is_some() || replay.tiers.contains_key(&row.tier))
                && !seed_rows.contains(&row.ledger_id)
        };
        for row in in_order_of_effect(books.ledger.iter().filter(is_relevant).collect()) {
            replay.apply(row);
        }

        for (seat, (tier, state)) in &replay.places {
            let seats = replay.tiers.entry(*tier).or_default();
            let set = match state {
                SeatState::Free => &mut seats.free,
                SeatState::Held(_) => &mut seats.held,
                SeatState::Sold(_) | SeatState::Seeded => &mut seats.sold,
            };
            set.insert(SeatRun::new(*seat, 1));
        }
        replay
    }

    /// After a write-off, a new database begins with a grant and a return that stand for all those
    /// of its predecessors. Only the seats that stay sold are known. Returns the ids of these rows.
    fn apply_seed(&mut self, books: &ConcertBooks, quota: &QuotaRow) -> Vec<i64> {
        let mut rows = books.ledger.iter().filter(|row| row.tier == quota.tier);
        let Some(grant) = rows.next().filter(|row| row.kind == LedgerKind::Grant) else {
            return Vec::new();
        };
        let returned = i64::from(grant.tickets) - quota.seeded;
        let rest = rows.next().filter(|row| {
            (row.kind, row.commit_seq, i64::from(row.tickets))
                == (LedgerKind::Return, grant.commit_seq, returned)
        });
        if returned != 0 && rest.is_none() {
            return Vec::new();
        }

        let [granted, given_back] = [Some(grant), rest]
            .map(|row| row.and_then(|row| row.seats.clone()).unwrap_or_default());
        let seeded = granted.difference(&given_back);
        self.places.extend(seeded.iter().map(|seat| (seat, (quota.tier, SeatState::Seeded))));
        let seats = self.tiers.entry(quota.tier).or_default();
        (seats.seeded, seats.last_return) = (seeded, given_back);
        [Some(grant), rest].into_iter().flatten().map(|row| row.ledger_id).collect()
    }

    fn apply(&mut self, row: &LedgerRow) {
        let LedgerRow { ledger_id, kind, tier, tickets, .. } = *row;
        let Some(of_tier) = self.tiers.get_mut(&tier) else {
            return self.faults.push(format!("ledger row {ledger_id} has seats, its tier none"));
        };
        let seats = row.seats.clone().unwrap_or_default();
        if seats.count() != u64::from(tickets.unsigned_abs()) {
            let count = seats.count();
            self.faults.push(format!("ledger row {ledger_id} has {count} seats for {tickets}"));
        }

        let entry = row.entry.unwrap_or_default();
        let [free, held, sold] =
            [SeatState::Free, SeatState::Held(entry), SeatState::Sold(entry)].map(Some);
        let states = match kind {
            LedgerKind::Grant => [None, free],
            LedgerKind::Return => [free, None],
            LedgerKind::Hold => [free, held],
            LedgerKind::Release => [held, free],
            LedgerKind::Sell => [held, sold],
            LedgerKind::Refund | LedgerKind::Unseat => [sold, free],
            LedgerKind::Reseat => [free, sold],
        };
        let [from, to] = states.map(|state| SeatPlace(state.map(|state| (tier, state))));
        let mut first_wrong = None;
        for seat in seats.iter() {
            let found = SeatPlace(match to.0 {
                Some(place) => self.places.insert(seat, place),
                None => self.places.remove(&seat),
            });
            first_wrong = first_wrong.or((found != from).then_some((seat, found)));
        }
        self.faults.extend(first_wrong.map(|(seat, found)| {
            format!("ledger row {ledger_id} ({kind:?}) needs seat {seat} {from}, but it is {found}")
        }));
        if kind == LedgerKind::Return {
            of_tier.last_return = seats;
        }
    }
}

/// A late payment holds and sells in one statement, whose rows get their ids in any order.
fn in_order_of_effect(mut rows: Vec<&LedgerRow>) -> Vec<&LedgerRow> {
    let holds = rows.iter().filter(|row| row.kind == LedgerKind::Hold);
    let last_hold: HashMap<_, _> = holds.map(|row| (row.entry, row.ledger_id)).collect();
    rows.sort_by_key(|row| match (row.kind, last_hold.get(&row.entry)) {
        (LedgerKind::Sell, Some(hold)) => (row.ledger_id.max(*hold), true),
        _ => (row.ledger_id, false),
    });
    rows
}

/// Checks that each ledger row moves as many seats as tickets, from the state that its kind needs,
/// and that the sets of the quota rows are the result.
pub fn invariant_seat_ledger(books: &ConcertBooks, problems: &mut ProblemList) {
    const INVARIANT: &str = "invariant_seat_ledger";
    let (place, replay) = (books.label(), SeatReplay::of(books));
    for fault in replay.faults {
        problems.add(INVARIANT, &place, fault);
    }

    for quota in &books.state.quota {
        let mut report = |fault: String| {
            problems.add(INVARIANT, &place, format!("tier {}: {fault}", quota.tier));
        };
        let Some(seats) = replay.tiers.get(&quota.tier) else {
            if quota.owned_seats.is_some() {
                report("the quota row has seats, the definition none".to_owned());
            }
            continue;
        };
        let [owned, free, returning] =
            [&quota.owned_seats, &quota.free_seats, &quota.returning_seats]
                .map(|stored| stored.clone().unwrap_or_default());
        let returned =
            if returning.is_empty() { SeatSet::EMPTY } else { seats.last_return.clone() };
        for (name, stored, replayed) in [
            ("owned", owned, seats.owned()),
            ("free", free, seats.free.clone()),
            ("returning", returning, returned),
        ] {
            if stored != replayed {
                let (more, fewer) = (stored.difference(&replayed), replayed.difference(&stored));
                report(format!(
                    "the {name} seats of the quota row include {} and lack {}, unlike the ledger",
                    quote(&more),
                    quote(&fewer)
                ));
            }
        }
        if seats.seeded.count() != quota.seeded.unsigned_abs() {
            let count = seats.seeded.count();
            report(format!("starts with {} earlier sales, but {count} seats", quota.seeded));
        }
    }
}

/// Checks that each order has adjacent seats: all its ledger rows and tickets have the seats that
/// follow its first one, and a refund frees the seats of the refunded tickets.
/// Its former holds may have had other seats.
/// Once staff have changed seats, an order's tickets have those that the ledger has left to it.
pub fn invariant_seats_of_orders(books: &ConcertBooks, problems: &mut ProblemList) {
    const INVARIANT: &str = "invariant_seats_of_orders";
    let place = books.label();
    let orders: HashMap<i64, &ReservationRow> =
        books.reservations.iter().map(|order| (order.entry, order)).collect();
    // By entry: the seats that the ledger has refunded, and those of the refunded tickets.
    let mut refunded: BTreeMap<i64, [SeatSet; 2]> = BTreeMap::new();

    let reseated = check_reseated_orders(books, |detail| problems.add(INVARIANT, &place, detail));
    for row in books.ledger_without_former_holds() {
        let Some(order) = row.entry.and_then(|entry| orders.get(&entry)) else { continue };
        let (moved, ordered) = (row.seats.clone().unwrap_or_default(), seats_of(order));
        if row.kind == LedgerKind::Refund {
            let [in_ledger, _] = refunded.entry(order.entry).or_default();
            *in_ledger = in_ledger.union(&moved);
        } else if moved != ordered && !is_change_of_seats(row) {
            let (id, entry) = (row.ledger_id, order.entry);
            let detail = format!(
                "ledger row {id} has the seats {}, but its entry {entry} has {}",
                quote(&moved),
                quote(&ordered)
            );
            problems.add(INVARIANT, &place, detail);
        }
    }

    for ticket in &books.tickets {
        let Some(order) = orders.get(&ticket.entry) else { continue };
        let position = usize::from(ticket.number.unsigned_abs()).saturating_sub(1);
        let expected = seats_of(order).iter().nth(position);
        let seat = SeatSet::from_iter(ticket.seat);
        if ticket.seat != expected && !reseated.contains(&order.entry) {
            let (id, number, entry) = (ticket.ticket_id, ticket.number, order.entry);
            let detail = format!(
                "ticket {id} has the seat {}, but number {number} of entry {entry} has {}",
                quote(&seat),
                quote(&SeatSet::from_iter(expected))
            );
            problems.add(INVARIANT, &place, detail);
        }
        if ticket.refund_id.is_some() {
            let [_, of_tickets] = refunded.entry(order.entry).or_default();
            *of_tickets = of_tickets.union(&seat);
        }
    }

    for (entry, [in_ledger, of_tickets]) in refunded.iter().filter(|(_, [one, other])| one != other)
    {
        let detail = format!(
            "the refunds of entry {entry} free the seats {}, but its refunded tickets have {}",
            quote(in_ledger),
            quote(of_tickets)
        );
        problems.add(INVARIANT, &place, detail);
    }
}

fn is_change_of_seats(row: &LedgerRow) -> bool {
    matches!(row.kind, LedgerKind::Unseat | LedgerKind::Reseat)
}

/// Returns the entries of the orders whose seats were changed after the sale.
fn check_reseated_orders(books: &ConcertBooks, mut report: impl FnMut(String)) -> HashSet<i64> {
    let changes = books.ledger.iter().filter(|row| is_change_of_seats(row));
    let mut orders: BTreeMap<i64, (SeatSet, Vec<u32>)> =
        changes.filter_map(|row| Some((row.entry?, Default::default()))).collect();
    for row in &books.ledger {
        let order = row.entry.and_then(|entry| orders.get_mut(&entry));
        let Some(((sold, _), seats)) = order.zip(row.seats.as_ref()) else { continue };
        match row.kind {
            LedgerKind::Sell | LedgerKind::Reseat => *sold = sold.union(seats),
            LedgerKind::Refund | LedgerKind::Unseat => *sold = sold.difference(seats),
            _ => {}
        }
    }
    for ticket in books.tickets.iter().filter(|ticket| ticket.refund_id.is_none()) {
        orders.entry(ticket.entry).and_modify(|(_, seats)| seats.extend(ticket.seat));
    }

    for (entry, (sold, of_tickets)) in &mut orders {
        of_tickets.sort_unstable();
        if !sold.iter().eq(of_tickets.iter().copied()) {
            let sold = quote(sold);
            report(format!("entry {entry} has the seats {sold}, but its tickets {of_tickets:?}"));
        }
    }
    orders.into_keys().collect()
}

fn seats_of(order: &ReservationRow) -> SeatSet {
    let quantity = u32::from(order.quantity.unsigned_abs());
    order.first_seat.map(|first| SeatRun::new(first, quantity).into()).unwrap_or_default()
}

/// Runs of seats that a problem names. A stadium has thousands.
const QUOTED_RUNS_MAX: usize = 8;

/// Seats for the text of a problem.
pub(crate) fn quote(seats: &SeatSet) -> String {
    let first: SeatSet = seats.runs().iter().take(QUOTED_RUNS_MAX).copied().collect();
    match seats.count() - first.count() {
        _ if seats.is_empty() => "none".to_owned(),
        0 => first.to_string(),
        more => format!("{first} and {more} more"),
    }
}
