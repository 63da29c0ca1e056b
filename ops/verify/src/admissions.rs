//! Counts the tickets that doors admit, whatever the counters and a write-off's count say.

use crate::arbiter_history::{ARBITERS, ReplayedHistory};
use crate::concert_books::ConcertBooks;
use crate::problems::ProblemList;
use crate::product_pools::ProductPools;
use crate::quota_lookup::{is_written_off, pool_id};
use quota_protocol::PoolId;
use region_api::Timestamp;
use region_api::wire::{Products, TicketStatus};
use std::collections::{BTreeMap, HashSet};
use uuid::Uuid;

/// The tickets of one pool that admit.
#[derive(Default)]
struct AdmittedTickets {
    own: usize,
    /// Several regions may have the same copy.
    inherited: HashSet<Uuid>,
    /// The total in the concert's definition.
    defined: u64,
}

/// Checks that no tier has more tickets that admit than places. The copies of written-off regions
/// count too.
pub fn invariant_admissions(
    all: &[ConcertBooks],
    history: &ReplayedHistory,
    problems: &mut ProblemList,
) {
    for (id, AdmittedTickets { own, inherited, defined }) in count_admitted(all, history) {
        // The total may have changed during the audit. A settled concert has no pools.
        let totals = [&history.before, &history.after].map(|it| Some(it.pool(&id)?.total.get()));
        let places = totals.into_iter().flatten().max().unwrap_or(defined);
        let admitted = (own + inherited.len()) as u64;
        if admitted > places {
            let detail = format!(
                "{id}: {admitted} tickets admit, but there are {places} places. Regions that were \
                 written off sold {} of these tickets. Refund {}, or raise the total",
                inherited.len(),
                admitted - places
            );
            problems.add("invariant_admissions", ARBITERS, detail);
        }
    }
}

fn count_admitted(
    all: &[ConcertBooks],
    history: &ReplayedHistory,
) -> BTreeMap<PoolId, AdmittedTickets> {
    // Regions are read one after the other, and a place may be returned and sold again meanwhile.
    // A ticket from before the first reading that admits at its own reading did so at the first.
    let first_read_at = all.iter().map(|books| books.state.as_of).min();
    let admits = |status: TicketStatus, issued_at: Timestamp| {
        status != TicketStatus::Void && Some(issued_at) <= first_read_at
    };
    // Doors do not ask a database that was written off.
    let in_service = all.iter().filter(|books| {
        let region = books.state.region.as_str().parse();
        !region.is_ok_and(|region| is_written_off(&history.after.issuer, &region))
    });

    let mut pools: BTreeMap<PoolId, AdmittedTickets> = BTreeMap::new();
    for books in in_service {
        let definition = &books.state.definition;
        let (products, product_pools) = (Products::new(definition), ProductPools::new(definition));
        let mut by_tier: BTreeMap<i16, AdmittedTickets> = BTreeMap::new();
        for ticket in books.tickets.iter().filter(|it| admits(it.status, it.issued_at)) {
            for &tier in product_pools.of(&ticket.tier) {
                by_tier.entry(tier).or_default().own += 1;
            }
        }
        for copy in books.written_off_tickets.iter().filter(|it| admits(it.status, it.issued_at)) {
            for &tier in products.named(&copy.tier).iter().flat_map(|it| it.pools.iter()) {
                by_tier.entry(tier.into()).or_default().inherited.insert(copy.ticket_id);
            }
        }

        for (number, tier) in (0_i16..).zip(&definition.tiers) {
            let found = pool_id(books, tier.tier.as_str()).zip(by_tier.remove(&number));
            let Some((id, found)) = found else { continue };
            let pool = pools.entry(id).or_default();
            pool.own += found.own;
            pool.inherited.extend(found.inherited);
            pool.defined = pool.defined.max(tier.total);
        }
    }
    pools
}
