//! Invariants of reservations: limits, duplicates and the order of decisions.

use crate::box_office::is_of_staff;
use crate::buyer_limits::LimitKind;
use crate::concert_books::{ConcertBooks, has_tickets};
use crate::problems::ProblemList;
use region_api::wire::ledger::{ReservationRow, ReservationRowState};
use region_api::{Entry, Timestamp};
use std::collections::{HashMap, HashSet};
use uuid::Uuid;

/// Checks the limits per order, per buyer and per identity.
pub fn invariant_limits(books: &ConcertBooks, problems: &mut ProblemList) {
    const INVARIANT: &str = "invariant_limits";
    let place = books.label();
    // The tickets of each buyer, and the time of the latest hold.
    let mut buyers: HashMap<(LimitKind, Uuid), (i64, Option<Timestamp>)> = HashMap::new();
    for row in books.reservations.iter().filter(|row| has_tickets(row) && !is_of_staff(row.entry)) {
        let quantity = i64::from(row.quantity - row.refunded_tickets);
        // A late payment sets `held_at` again, but the size of the order was decided before.
        let decided_at = row.held_at.filter(|_| !row.revived);
        let most = LimitKind::Order.highest_since(decided_at, &books.state);
        if quantity > most {
            let entry = row.entry;
            let detail =
                format!("entry {entry} has {quantity} tickets, the limit per order is {most}");
            problems.add(INVARIANT, &place, detail);
        }
        for buyer in LimitKind::buyers_of(row) {
            let (tickets, held_at) = buyers.entry(buyer).or_default();
            *tickets += quantity;
            *held_at = row.held_at.max(*held_at);
        }
    }
    for ((kind, buyer), (tickets, held_at)) in buyers {
        let most = kind.highest_since(held_at, &books.state);
        if tickets > most {
            let buyer = kind.describe(buyer);
            let detail = format!("{buyer} has {tickets} tickets, the limit is {most}");
            problems.add(INVARIANT, &place, detail);
        }
    }
}

/// Checks that a buyer has at most one active reservation, a request has one reservation, and an
/// alias points to a reservation of the same buyer.
pub fn invariant_one_place(books: &ConcertBooks, problems: &mut ProblemList) {
    const INVARIANT: &str = "invariant_one_place";
    let place = books.label();
    let rows: HashMap<i64, &ReservationRow> =
        books.reservations.iter().map(|row| (row.entry, row)).collect();
    let mut active: HashSet<Uuid> = HashSet::new();
    let mut requests: HashSet<(Uuid, Uuid)> = HashSet::new();
    for row in &books.reservations {
        if matches!(row.state, ReservationRowState::Held | ReservationRowState::Expiring)
            && !active.insert(row.user_hash)
        {
            problems.add(
                INVARIANT,
                &place,
                format!(
                    "buyer {} has two active reservations, one is {}",
                    row.user_hash, row.entry
                ),
            );
        }
        if let (Some(alias_of), ReservationRowState::Alias) = (row.alias_of, row.state) {
            match rows.get(&alias_of) {
                Some(real)
                    if real.user_hash == row.user_hash
                        && real.state != ReservationRowState::Alias => {}
                // Its hold gave way.
                None if books.holds().any(|(entry, _)| entry == alias_of) => {}
                _ => problems.add(
                    INVARIANT,
                    &place,
                    format!(
                        "entry {} is an alias of {alias_of}, which belongs to another buyer",
                        row.entry
                    ),
                ),
            }
            continue;
        }
        if row.request_id.is_some_and(|request| !requests.insert((row.user_hash, request))) {
            problems.add(
                INVARIANT,
                &place,
                format!("one request has two reservations, one is {}", row.entry),
            );
        }
    }
    let deferred_queue: HashSet<i64> = books.deferred_queue.iter().map(|row| row.entry).collect();
    // Leaving the queue takes no lock, so the allocator may put the entry in the deferred queue at
    // the same moment. It drops that row at the entry's turn.
    let has_left_queue = |row: &ReservationRow| {
        matches!(row.state, ReservationRowState::Cancelled | ReservationRowState::Voided)
            && row.held_at.is_none()
    };
    let is_decided = |entry: &i64| rows.get(entry).is_some_and(|row| !has_left_queue(row));
    for entry in deferred_queue.into_iter().filter(is_decided) {
        problems.add(
            INVARIANT,
            &place,
            format!("entry {entry} is decided but still in the deferred queue"),
        );
    }
}

/// Checks that every entry before its shard's cursor was decided, is in the deferred queue or in a
/// rejected range or a running draw, and that no later entry was decided. Entries that their owner
/// ended early are exempt.
pub fn invariant_cursors(books: &ConcertBooks, problems: &mut ProblemList) {
    const INVARIANT: &str = "invariant_cursors";
    let place = books.label();
    let mut answered: HashSet<i64> = books.deferred_queue.iter().map(|row| row.entry).collect();
    answered.extend(books.entries_in_draw().iter().map(|row| row.entry));
    let mut decided_after_cursor = Vec::new();
    let cursors: HashMap<(u16, u16), i64> = books
        .state
        .generations
        .iter()
        .map(|row| ((row.shard as u16, row.generation as u16), row.cursor_seq))
        .collect();
    for row in &books.reservations {
        answered.insert(row.entry);
        let Some(entry) = Entry::from_i64(row.entry) else { continue };
        let cursor = cursors.get(&(entry.shard(), entry.generation())).copied().unwrap_or(0);
        let early = matches!(
            row.state,
            ReservationRowState::Cancelled
                | ReservationRowState::Voided
                | ReservationRowState::Alias
        );
        if entry.sequence() as i64 > cursor && !early && !entry.is_of_staff() {
            decided_after_cursor.push(row.entry);
        }
    }
    for row in &books.state.generations {
        if row.cursor_seq > row.tail_seq && row.lost_at.is_none() {
            let (cursor, tail) = (row.cursor_seq, row.tail_seq);
            problems.add(
                INVARIANT,
                &place,
                format!("the cursor of shard {} is {cursor}, but its tail is {tail}", row.shard),
            );
        }
        for sequence in 1..=row.cursor_seq {
            let Some(entry) = Entry::new(row.shard as u16, row.generation as u16, sequence as u64)
            else {
                continue;
            };
            let in_range = || {
                books.rejected_ranges.iter().any(|range| {
                    (range.shard, range.generation) == (row.shard, row.generation)
                        && (range.from_seq..=range.to_seq).contains(&sequence)
                })
            };
            if !answered.contains(&entry.to_i64()) && !in_range() {
                problems.add(
                    INVARIANT,
                    &place,
                    format!("entry {entry:?} lies before its cursor but was never decided"),
                );
            }
        }
    }
    for entry in decided_after_cursor.into_iter().filter(|entry| !was_lost(books, *entry)) {
        let detail = format!("entry {entry} is decided although it lies after its cursor");
        problems.add(INVARIANT, &place, detail);
    }
}

/// Reservations reclaimed from a lost generation are decided from the deferred queue, beyond its
/// cursor.
fn was_lost(books: &ConcertBooks, entry: i64) -> bool {
    let Some(entry) = Entry::from_i64(entry) else { return false };
    books.state.generations.iter().any(|row| {
        row.lost_at.is_some()
            && (row.shard as u16, row.generation as u16) == (entry.shard(), entry.generation())
    })
}

/// Checks that a closed concert has no deferred queue.
pub(crate) fn invariant_closed(books: &ConcertBooks, problems: &mut ProblemList) {
    const INVARIANT: &str = "invariant_closed";
    if books.state.closed_at.is_some() && !books.deferred_queue.is_empty() {
        problems.add(
            INVARIANT,
            &books.label(),
            format!(
                "the concert is closed, but its deferred queue has {} rows",
                books.deferred_queue.len()
            ),
        );
    }
}
