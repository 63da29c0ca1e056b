//! Invariants across regions and arbiters: I1 to I4 of the quota protocol.
//!
//! The arbiters' log is read both before and after the regions' ledgers. Returns accepted *before*
//! must have left their region by then; tickets of a region must have been granted *after*. So
//! tickets in transit cause no false alarm.

use crate::arbiter_history::{ARBITERS, ArbiterEvidence, ReplayedHistory};
use crate::concert_books::ConcertBooks;
use crate::ledger;
use crate::problems::ProblemList;
use crate::product_pools::ProductPools;
use crate::quota_lookup::{is_written_off, pool_id};
use crate::replay::LogReplay;
use crate::seat_owners::seats_fit;
use arbiter_api::limits::CONTINUED_SLICE_KEPT_MS;
use quota_protocol::invariant::{
    invariant_agreement, invariant_growth, invariant_no_oversell, invariant_nothing_stranded,
    invariant_row,
};
use quota_protocol::issuer::{Issuer, RegionState, Slice};
use quota_protocol::{PoolId, RegionId, SliceCounters, Tickets};
use region_api::unpack_products;
use region_api::wire::QuotaCounters;
use std::collections::{BTreeMap, BTreeSet};

/// Checks I2 to I4 for every slice, recomputed from the ledger, and that the region uses the
/// current epoch.
pub fn invariant_regions(
    books: &[ConcertBooks],
    history: &ReplayedHistory,
    problems: &mut ProblemList,
) {
    for books in books {
        let place = books.label();
        let Ok(region) = books.state.region.as_str().parse::<RegionId>() else { continue };
        let concert = books.state.concert.as_str().parse();
        // The arbiters keep no counters of a settled concert.
        if concert.is_ok_and(|concert| history.after.issuer.is_removed(&concert)) {
            continue;
        }
        let registered = history.after.issuer.regions().get(&region);
        if registered.is_none() {
            problems.add(
                "invariant_agreement",
                &place,
                "the arbiters do not know this region".to_owned(),
            );
        }
        if registered.is_some_and(|registered| registered.state != RegionState::WrittenOff) {
            check_seeded_sales(books, &region, &history.after, problems);
        }
        let state = registered.map(|registered| registered.state);
        let current = registered.map(|registered| registered.epoch.get() as i64);
        for (tier, id, row) in slice_rows(books) {
            if let Err(broken) = invariant_row(&row) {
                problems.add("invariant_row", &place, format!("{id}: {broken}"));
            }
            if state == Some(RegionState::WrittenOff) {
                check_written_off_sales(
                    &place,
                    &id,
                    &row,
                    &history.after.issuer.slice(&region, &id),
                    problems,
                );
                continue;
            }
            let (before, after) = (
                history.before.issuer.slice(&region, &id),
                history.after.issuer.slice(&region, &id),
            );
            let slice = Slice { accepted: before.accepted, ..after };
            if let Err(broken) = invariant_agreement(&slice, &row) {
                problems.add("invariant_agreement", &place, format!("{id}: {broken}"));
            }
            if let Err(broken) = invariant_growth(&before.floor, &row) {
                problems.add(
                    "invariant_growth",
                    &place,
                    format!("{id}: below what was reported: {broken}"),
                );
            }
            let epoch = books.state.quota.iter().find(|row| row.tier == tier).map(|row| row.epoch);
            if current.is_some() && epoch.is_some_and(|epoch| epoch != 0 && Some(epoch) > current) {
                let detail = format!("{id}: of epoch {epoch:?}, the arbiters gave out {current:?}");
                problems.add("invariant_agreement", &place, detail);
            }
        }
        check_known_pools(books, &history.after, problems);
    }
}

/// A new database may begin with sales of an earlier one only after a write-off, and with exactly
/// the number counted then. The number cannot be checked if no log reaches back that far, or if the
/// arbiters were restored.
fn check_seeded_sales(
    books: &ConcertBooks,
    region: &RegionId,
    replay: &LogReplay,
    problems: &mut ProblemList,
) {
    let fenced =
        replay.issuer.regions().get(region).is_some_and(|registered| registered.fenced.is_some());
    let never = !fenced && replay.issuer.incarnation().count() == 0;
    let counted = replay.written_off.get(region);
    for quota in &books.state.quota {
        let tier = usize::try_from(quota.tier)
            .ok()
            .and_then(|number| books.state.definition.tiers.get(number));
        let Some(id) = tier.and_then(|tier| pool_id(books, tier.tier.as_str())) else { continue };
        let expected = match counted {
            _ if never => 0,
            Some(counted) => counted.sold.get(&id).map_or(0, |sold| sold.get()),
            None => continue,
        };
        if quota.seeded.unsigned_abs() != expected {
            let detail = format!(
                "{id}: starts with {} earlier sales, the arbiters counted {expected}",
                quota.seeded
            );
            problems.add("invariant_agreement", &books.label(), detail);
        }
    }
}

/// Checks a written-off database that is readable: it must not have sold more than the operator
/// counted, because other regions sell the rest.
fn check_written_off_sales(
    place: &str,
    id: &PoolId,
    row: &SliceCounters,
    slice: &Slice,
    problems: &mut ProblemList,
) {
    let counted = slice.granted.saturating_sub(slice.accepted);
    if row.sold_net() > counted {
        let sold = row.sold_net();
        let detail = format!(
            "{id}: the written-off database sold {sold}, but {counted} were counted at the \
             write-off"
        );
        problems.add("invariant_no_oversell", place, detail);
    }
}

/// Checks that the arbiters know every pool that the region sells.
fn check_known_pools(books: &ConcertBooks, replay: &LogReplay, problems: &mut ProblemList) {
    for tier in &books.state.definition.tiers {
        let Some(id) = pool_id(books, tier.tier.as_str()) else { continue };
        if replay.pool(&id).is_none() {
            let detail = format!("{id} is on sale in this region but unknown to the arbiters");
            problems.add("invariant_agreement", &books.label(), detail);
        }
    }
}

/// Stranded tickets, and pools where they could not be determined.
#[derive(Debug, Default)]
pub struct CrossRegionResult {
    /// Number of stranded tickets by pool.
    pub stranded: BTreeMap<PoolId, u64>,
    /// Pools that could not be checked, each with the reason.
    pub undecided: BTreeMap<PoolId, &'static str>,
}

/// Checks over all regions that no more tickets are held or sold than exist. If nothing moves, also
/// checks that every ticket is accounted for, and that no buyer waits for an available one.
pub fn invariant_all_tickets(
    books: &[ConcertBooks],
    arbiter_evidence: &ArbiterEvidence,
    history: &ReplayedHistory,
    problems: &mut ProblemList,
) -> CrossRegionResult {
    let mut result = CrossRegionResult::default();
    if !arbiter_evidence.at_rest {
        return result;
    }
    let issuer = &history.after.issuer;
    let by_pool = slices_by_pool(books, issuer);
    let silent = any_region_silent(arbiter_evidence);
    let movable = |id: &PoolId| {
        let pool = issuer.pools().get(id).filter(|it| !it.frozen && it.forgotten.is_none())?;
        let in_regions: Tickets = by_pool.get(id)?.iter().map(|(_, row)| row.available()).sum();
        Some((pool.unallocated + in_regions).get())
    };
    for (&id, rows) in &by_pool {
        let Some(pool) = issuer.pools().get(&id) else { continue };
        // Sales of written-off regions, as counted at the write-off.
        let lost_sales: Tickets = pool
            .slices
            .iter()
            .filter(|(region, _)| is_written_off(issuer, region))
            .map(|(_, slice)| slice.granted.saturating_sub(slice.accepted))
            .sum();
        let promised =
            lost_sales + rows.iter().map(|(_, row)| row.held() + row.sold_net()).sum::<Tickets>();
        if let Err(broken) = invariant_no_oversell(promised, pool.total) {
            problems.add("invariant_no_oversell", ARBITERS, format!("{id}: {broken}"));
        }
        let settled = pool.slices.iter().filter(|(region, _)| !is_written_off(issuer, region)).all(
            |(region, slice)| {
                rows.iter().any(|(of, row)| {
                    of == region && (row.granted, row.returned) == (slice.granted, slice.accepted)
                })
            },
        );
        if !settled || issuer.recovering().is_some() {
            result
                .undecided
                .insert(id, "tickets are in transit, or the arbiters wait for a region");
            continue;
        }
        let all = rows.iter().map(|(_, row)| *row);
        if let Err(broken) =
            invariant_nothing_stranded(pool.unallocated + lost_sales, all, pool.total)
        {
            problems.add("invariant_nothing_stranded", ARBITERS, format!("{id}: {broken}"));
        }
        let free = pool.unallocated + rows.iter().map(|(_, row)| row.available()).sum::<Tickets>();
        let fits = |least| least <= free.get() && seats_fit(books, &history.after, &id, least);
        let is_wanted =
            |with_away| smallest_demand(books, &id, with_away, movable).is_some_and(fits);
        if !is_wanted(true) {
            continue;
        }
        // Tickets stay where they are while a region drains or is isolated, or while grants are
        // stopped.
        let draining =
            issuer.regions().values().any(|region| region.state == RegionState::Draining);
        let why = match () {
            () if draining => "a region is draining",
            () if is_keeping(books, &history.after) => {
                "a restored region keeps them for its buyers"
            }
            () if silent => "a region is silent",
            () if pool.frozen || pool.forgotten.is_some() => "grants are stopped",
            () if !is_wanted(false) => "only buyers who are away wait for them",
            () => {
                let detail = format!(
                    "{id}: {free} tickets are available while a buyer waits for as many or fewer"
                );
                problems.add("invariant_nothing_stranded", ARBITERS, detail);
                result.stranded.insert(id, free.get());
                continue;
            }
        };
        result.undecided.insert(id, why);
    }
    result
}

/// The counters of the regions that are not written off.
fn slices_by_pool(
    books: &[ConcertBooks],
    issuer: &Issuer,
) -> BTreeMap<PoolId, Vec<(RegionId, SliceCounters)>> {
    let mut by_pool: BTreeMap<PoolId, Vec<(RegionId, SliceCounters)>> = BTreeMap::new();
    for books in books {
        let Ok(region) = books.state.region.as_str().parse::<RegionId>() else { continue };
        if is_written_off(issuer, &region) {
            continue;
        }
        for (_, id, row) in slice_rows(books) {
            by_pool.entry(id).or_default().push((region, row));
        }
    }
    by_pool
}

/// True while a continued region keeps the tickets of its former database.
fn is_keeping(books: &[ConcertBooks], replay: &LogReplay) -> bool {
    let ends_at = replay.continued_at.map(|at| at.plus_ms(CONTINUED_SLICE_KEPT_MS));
    books.iter().any(|books| Some(books.state.as_of) < ends_at)
}

/// True if the leader has had no report from some region for too long.
fn any_region_silent(arbiter_evidence: &ArbiterEvidence) -> bool {
    let tiers = arbiter_evidence.quota_views.iter().flat_map(|view| &view.tiers);
    tiers
        .flat_map(|tier| tier.regions.values())
        .any(|row| row.silent && row.state != RegionState::WrittenOff)
}

/// Smallest number of tickets of a pool that a waiting buyer would take, in the deferred queue or
/// queue of any region with an open sale. While a sale is paused, tickets and buyers wait on
/// purpose, and so do the queue until a draw is done, and visitors for the rate of a gate.
///
/// The buyer of a pass counts only if each of its other pools has enough `movable` tickets.
fn smallest_demand(
    books: &[ConcertBooks],
    id: &PoolId,
    with_away: bool,
    movable: impl Fn(&PoolId) -> Option<u64>,
) -> Option<u64> {
    let of_concert = books.iter().filter(|books| {
        books.state.concert.as_str() == id.concert.as_str()
            && books.state.closed_at.is_none()
            && books.state.halted.is_none()
            && !books.state.paused
            && books.state.definition.gate.is_none()
    });
    let demands = of_concert.filter_map(|books| {
        let (tiers, wishes) = (&books.state.definition.tiers, waiting_wishes(books, with_away));
        if wishes.is_empty() {
            return None;
        }
        let number = tiers.iter().position(|tier| tier.tier.as_str() == id.tier.as_str())? as i16;
        let left = |no: i16| movable(&pool_id(books, tiers.get(no as usize)?.tier.as_str())?);
        let pools = ProductPools::new(&books.state.definition);
        let takers = wishes.into_iter().filter(|(product, least)| {
            let pools = pools.of(product);
            pools.contains(&number)
                && pools.iter().all(|&no| no == number || left(no) >= Some(*least))
        });
        takers.map(|(_, least)| least).min()
    });
    demands.min()
}

/// The products that buyers in deferred queue and queue accept, each with their smallest order.
fn waiting_wishes(books: &ConcertBooks, with_away: bool) -> BTreeSet<(i16, u64)> {
    let deferred_queue = books.deferred_queue.iter().filter(|row| with_away || !row.is_away);
    let deferred_queue = deferred_queue.map(|row| (row.tier, row.min_quantity as u64));
    let queue = books.queue_demand.iter().filter(|_| !books.awaits_draw());
    let queue = queue.flat_map(|queue| &queue.by_tiers).flat_map(|demand| {
        unpack_products(&demand.tiers).map(move |product| (product.cast_signed(), demand.least))
    });
    deferred_queue.chain(queue).collect()
}

/// For every pool of a region: tier number, pool, and counters recomputed from the ledger.
fn slice_rows(books: &ConcertBooks) -> Vec<(i16, PoolId, SliceCounters)> {
    let sums = ledger::tier_counters(books);
    let tiers = books.state.definition.tiers.iter().enumerate();
    tiers
        .filter_map(|(number, tier)| {
            let (number, id) = (number as i16, pool_id(books, tier.tier.as_str())?);
            let ledger = sums.get(&number).copied().unwrap_or_default();
            Some((number, id, slice_counters(ledger)?))
        })
        .collect()
}

/// `None` if a counter is negative, which the checks of single regions report.
fn slice_counters(columns: QuotaCounters) -> Option<SliceCounters> {
    let tickets =
        |number: i64| u64::try_from(number).ok().and_then(|number| Tickets::new(number).ok());
    Some(SliceCounters {
        granted: tickets(columns.granted)?,
        returned: tickets(columns.returned)?,
        held_in: tickets(columns.held_in)?,
        released: tickets(columns.released)?,
        sold: tickets(columns.sold)?,
        refunded: tickets(columns.refunded)?,
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    #[test]
    fn a_waiting_pass_strands_no_ticket_while_another_of_its_pools_is_short() {
        let (at, nobody) = ("2020-01-01T00:00:00Z", uuid::Uuid::nil());
        let price = json!({"amount": 100, "currency": "EUR"});
        let tiers = ["fri", "sat"].map(|day| json!({"tier": day, "price": price, "total": 5}));
        let definition = json!({"title": "demo", "sale_opens_at": at, "tiers": tiers,
            "passes": [{"tier": "weekend", "price": price, "takes": ["fri", "sat"]}]});
        let state = json!({"concert": "demo", "concert_id": 1, "region": "east", "identity": nobody,
            "version": 1, "commit_seq": 9, "quota": [], "counts": [], "generations": [],
            "definition": definition, "as_of": at});
        let waiting = json!({"entry": 9, "tier": 64, "tiers": [64], "min_quantity": 2,
            "quantity": 2, "any_quantity": false, "arrival_ms": 1, "user_hash": nobody});
        let books = json!([{"state": state, "waitlist": [waiting], "reservations": [], "ledger": [],
            "rejected_ranges": [], "sales_rollup": [], "sales_to_roll_up": [], "payments": [],
            "refunds": [], "tickets": []}]);
        let books: Vec<ConcertBooks> = serde_json::from_value(books).unwrap();

        let friday: PoolId = "demo/fri".parse().unwrap();
        for (saturday, expected) in [(None, None), (Some(1), None), (Some(2), Some(2))] {
            let least = smallest_demand(&books, &friday, false, |_| saturday);
            assert_eq!(least, expected, "{saturday:?}");
        }
    }
}
