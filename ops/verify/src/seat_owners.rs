//! Invariants of seats over all regions, and the account of where each seat is.
//!
//! The arbiters' log shows that each seat is unallocated or in exactly one slice (I5). So no seat
//! is held or sold twice if every region keeps within its slice.

use crate::arbiter_history::ReplayedHistory;
use crate::concert_books::ConcertBooks;
use crate::evidence::AuditEvidence;
use crate::ledger::tier_counters;
use crate::problems::ProblemList;
use crate::quota_lookup::{is_written_off, pool_id};
use crate::replay::LogReplay;
use crate::seat_ledger::{RegionSeats, SeatReplay, quote};
use quota_protocol::{PoolId, RegionId};
use region_api::wire::TierDefinition;
use region_api::wire::ledger::{LedgerKind, WrittenOffTicketRow};
use region_api::{SeatMap, SeatSet};
use serde::Serialize;
use std::collections::{BTreeMap, BTreeSet, HashSet};
use uuid::Uuid;

const INVARIANT_SLICES: &str = "invariant_seat_slices";

/// Where the seats of one tier are. Each seat is in exactly one of the sets.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize)]
pub struct TierSeats {
    /// Sold and not refunded, also by regions that were written off.
    pub sold: SeatSet,
    /// On hold.
    pub held: SeatSet,
    /// On sale in a region.
    pub free: SeatSet,
    /// In the arbiters' pool.
    pub unallocated: SeatSet,
    /// On their way between the pool and a region, or in a region that was not read.
    pub in_transit: SeatSet,
}

/// What the checks of seats add to a verdict.
#[derive(Default)]
pub(crate) struct SeatAudit {
    pub(crate) tiers: BTreeMap<PoolId, TierSeats>,
    pub(crate) proven: Option<String>,
    pub(crate) not_proven: Vec<String>,
}

/// Runs the checks of this module.
pub(crate) fn audit_seats(
    evidence: &AuditEvidence,
    history: Option<&ReplayedHistory>,
    problems: &mut ProblemList,
) -> SeatAudit {
    let all = &evidence.books;
    if all.iter().all(|books| books.state.definition.seat_map.is_none()) {
        return SeatAudit::default();
    }
    for books in all {
        let map = books.state.definition.seat_map.and_then(|id| evidence.seat_maps.get(&id));
        invariant_seat_map(books, map, problems);
        if evidence.arbiter_evidence.is_none() && books.state.quota.iter().all(|it| it.epoch == 0) {
            invariant_standalone_seats(books, problems);
        }
    }
    invariant_seat_sold_once(all, problems);
    let moving = history.map(|history| invariant_seat_slices(all, history, problems));

    let describe = |pool| {
        format!("that all seats of {pool} on sale are in their slices: some were in transit")
    };
    SeatAudit {
        tiers: account_for_seats(all, history.map(|history| &history.after)),
        proven: Some("no seat is sold twice, and every order was sold adjacent seats".to_owned()),
        not_proven: moving.into_iter().flatten().map(describe).collect(),
    }
}

/// Checks that no seat has two tickets that are not refunded, over all regions and all copies of
/// lost ones.
pub fn invariant_seat_sold_once(books: &[ConcertBooks], problems: &mut ProblemList) {
    let (refunded, mut sold) = (refunded_tickets(books), BTreeMap::new());
    for books in books {
        let own = books.tickets.iter().map(|it| (it.seat, it.ticket_id, &books.state.region));
        let copied = books.written_off_tickets.iter().map(|it| (it.seat, it.ticket_id, &it.region));
        for (seat, ticket, region) in own.chain(copied) {
            let Some(seat) = seat.filter(|_| !refunded.contains(&ticket)) else { continue };
            // Standalone regions may have different concerts of the same name.
            let key = (&books.state.concert, books.state.definition.seat_map, seat);
            let (first, first_region) = *sold.entry(key).or_insert((ticket, region));
            if first != ticket {
                let detail = format!(
                    "seat {seat} has ticket {first} of {first_region} and {ticket} of {region}"
                );
                problems.add("invariant_seat_sold_once", books.state.concert.as_str(), detail);
            }
        }
    }
}

/// A ticket may be in several books, and a copy may be out of date. A refund is final.
fn refunded_tickets(books: &[ConcertBooks]) -> HashSet<Uuid> {
    let own = books.iter().flat_map(|books| &books.tickets).filter(|it| it.refund_id.is_some());
    let copied = books.iter().flat_map(|books| &books.written_off_tickets).filter(|it| it.refunded);
    own.map(|it| it.ticket_id).chain(copied.map(|it| it.ticket_id)).collect()
}

/// Checks that a region without arbiters owns exactly the seats of its definition.
pub fn invariant_standalone_seats(books: &ConcertBooks, problems: &mut ProblemList) {
    for (tier, seats) in seats_by_tier(books) {
        let (defined, owned) = (tier.seats.clone().unwrap_or_default(), seats.owned());
        if owned != defined {
            let detail = format!(
                "tier {}: the region has the seats {} and lacks {}, unlike its definition",
                tier.tier,
                quote(&owned.difference(&defined)),
                quote(&defined.difference(&owned))
            );
            problems.add(INVARIANT_SLICES, &books.label(), detail);
        }
    }
}

/// Checks that a region has only seats of the map, so that consecutive numbers are neighbours.
pub fn invariant_seat_map(books: &ConcertBooks, map: Option<&SeatMap>, problems: &mut ProblemList) {
    let Some(id) = books.state.definition.seat_map else { return };
    let mut report = |detail| problems.add("invariant_seat_map", &books.label(), detail);
    let Some(map) = map.filter(|map| map.id() == id) else {
        return report(format!("the seat map {id} is missing"));
    };
    if let Err(invalid) = books.state.definition.check_seats_in(map) {
        report(invalid.to_string());
    }
    let holds = books.ledger.iter().filter(|row| row.kind == LedgerKind::Hold);
    let held: SeatSet = holds.flat_map(|row| &row.seats).flat_map(SeatSet::runs).copied().collect();
    let unknown = held.difference(map.seats());
    if !unknown.is_empty() {
        report(format!("orders have the seats {}, which the map lacks", quote(&unknown)));
    }
}

/// Checks that the seats of every region, and those of the copies of lost ones, are in their slice.
/// Returns the pools of which a region returned seats during the audit, and so was not compared.
pub fn invariant_seat_slices(
    books: &[ConcertBooks],
    history: &ReplayedHistory,
    problems: &mut ProblemList,
) -> BTreeSet<PoolId> {
    let (replay, refunded, mut moving) = (&history.after, refunded_tickets(books), BTreeSet::new());
    for books in books {
        let Ok(region) = books.state.region.as_str().parse::<RegionId>() else { continue };
        let counters = tier_counters(books);
        for (number, seats) in SeatReplay::of(books).tiers {
            let Some(id) = pool_of(books, number).filter(|id| is_known(replay, &region, id)) else {
                continue;
            };
            let returned = counters.get(&number).map_or(0, |row| row.returned.unsigned_abs());
            let is_lost = is_written_off(&replay.issuer, &region);
            if !is_lost && replay.issuer.slice(&region, &id).accepted.get() > returned {
                moving.insert(id);
                continue;
            }
            for fault in compare_with_slice(replay, &region, &id, &seats, returned) {
                problems.add(INVARIANT_SLICES, &books.label(), format!("{id}: {fault}"));
            }
        }
        let copies =
            books.written_off_tickets.iter().filter(|it| !refunded.contains(&it.ticket_id));
        for fault in copies.filter_map(|copy| compare_copy(replay, books, copy)) {
            problems.add(INVARIANT_SLICES, &books.label(), fault);
        }
    }
    moving
}

/// The arbiters keep no seats of a settled concert, and after a restore none that they can trust.
fn is_known(replay: &LogReplay, region: &RegionId, id: &PoolId) -> bool {
    let is_awaited = replay.issuer.recovering().is_some_and(|awaited| awaited.contains(region));
    !is_awaited && !replay.issuer.is_removed(&id.concert)
}

fn slice_seats<'a>(replay: &'a LogReplay, region: &RegionId, id: &PoolId) -> &'a SeatSet {
    static NONE: SeatSet = SeatSet::EMPTY;
    let seats = replay.issuer.pools().get(id).and_then(|pool| pool.seats.as_ref());
    seats.and_then(|seats| seats.slices.get(region)).unwrap_or(&NONE)
}

/// The arbiters must not have accepted a return that is later than the region's books. The slice
/// may have more seats than the region: its counters tell how many are in transit.
fn compare_with_slice(
    replay: &LogReplay,
    region: &RegionId,
    id: &PoolId,
    seats: &RegionSeats,
    returned: u64,
) -> Vec<String> {
    let is_lost = is_written_off(&replay.issuer, region);
    let claimed = match replay.issuer.slice(region, id).accepted.get() {
        _ if is_lost => seats.sold.clone(),
        accepted if accepted < returned => seats.owned().union(&seats.last_return),
        _ => seats.owned(),
    };
    let (outside, mut faults) = (claimed.difference(slice_seats(replay, region, id)), Vec::new());
    if !outside.is_empty() {
        faults.push(format!("the seats {} are not in the region's slice", quote(&outside)));
    }

    let counted = replay.written_off.get(region).filter(|_| !is_lost);
    if let Some(counted) = counted.and_then(|counted| counted.seats.get(id))
        && *counted != seats.seeded
    {
        let (seeded, counted) = (quote(&seats.seeded), quote(counted));
        faults.push(format!("starts with the sold seats {seeded}, the arbiters counted {counted}"));
    }
    faults
}

fn compare_copy(
    replay: &LogReplay,
    books: &ConcertBooks,
    copy: &WrittenOffTicketRow,
) -> Option<String> {
    let (seat, id) = (copy.seat?, pool_id(books, &copy.tier)?);
    let region = copy.region.as_str().parse().ok().filter(|it| is_known(replay, it, &id))?;
    (!slice_seats(replay, &region, &id).contains(seat)).then(|| {
        let ticket = copy.ticket_id;
        format!("{id}: the write-off of {region} has freed seat {seat} of its ticket {ticket}")
    })
}

fn pool_of(books: &ConcertBooks, tier: i16) -> Option<PoolId> {
    let tier = books.state.definition.tiers.get(usize::try_from(tier).ok()?)?;
    pool_id(books, tier.tier.as_str())
}

fn seats_by_tier(books: &ConcertBooks) -> impl Iterator<Item = (&TierDefinition, RegionSeats)> {
    let seated = books.state.definition.tiers.iter().filter(|tier| tier.seats.is_some());
    seated.zip(SeatReplay::of(books).tiers.into_values())
}

/// Where the seats of each seated tier are. During a sale the books are of different moments, and
/// a seat that is in several counts by the first set of [`TierSeats`] that has it.
pub fn account_for_seats(
    books: &[ConcertBooks],
    replay: Option<&LogReplay>,
) -> BTreeMap<PoolId, TierSeats> {
    // Until the end, `in_transit` has all seats of the tier.
    let mut tiers: BTreeMap<PoolId, TierSeats> = BTreeMap::new();
    for books in books {
        let region = books.state.region.as_str().parse::<RegionId>().ok();
        let is_lost = replay.zip(region).is_some_and(|(it, of)| is_written_off(&it.issuer, &of));
        for (tier, seats) in seats_by_tier(books) {
            let Some(id) = pool_id(books, tier.tier.as_str()) else { continue };
            let sum = tiers.entry(id).or_default();
            sum.in_transit = sum.in_transit.union(&tier.seats.clone().unwrap_or_default());
            if !is_lost {
                sum.sold = sum.sold.union(&seats.sold);
                sum.held = sum.held.union(&seats.held);
                sum.free = sum.free.union(&seats.free);
            }
        }
    }

    for (id, sum) in &mut tiers {
        if let Some(replay) = replay {
            add_pool(sum, id, replay);
        }
        let TierSeats { sold, held, free, unallocated, in_transit: rest } = sum;
        for seats in [sold, held, free, unallocated] {
            *seats = seats.intersection(rest);
            *rest = rest.difference(seats);
        }
    }
    tiers
}

/// Whether a pool and its regions together have so many adjacent seats. True without seats.
pub(crate) fn seats_fit(
    books: &[ConcertBooks],
    replay: &LogReplay,
    id: &PoolId,
    size: u64,
) -> bool {
    let Some(pool) = replay.issuer.pools().get(id).and_then(|pool| pool.seats.as_ref()) else {
        return true;
    };
    let mut available = pool.unallocated.clone();
    for books in books.iter().filter(|books| books.state.concert.as_str() == id.concert.as_str()) {
        let quota = books.state.quota.iter().find(|row| pool_of(books, row.tier) == Some(*id));
        let region = books.state.region.as_str().parse::<RegionId>().ok();
        // A written-off database has free seats that are no longer in its slice.
        if let Some((free, region)) = quota.and_then(|row| row.free_seats.as_ref()).zip(region) {
            available = available.union(&free.intersection(pool.slice(&region)));
        }
    }
    u64::from(available.longest_run()) >= size
}

fn add_pool(sum: &mut TierSeats, id: &PoolId, replay: &LogReplay) {
    let Some(seats) = replay.pool(id).and_then(|pool| pool.seats.clone()) else { return };
    for (_, sold) in seats.slices.iter().filter(|(of, _)| is_written_off(&replay.issuer, of)) {
        sum.sold = sum.sold.union(sold);
    }
    (sum.unallocated, sum.in_transit) = (seats.unallocated, seats.all);
}
