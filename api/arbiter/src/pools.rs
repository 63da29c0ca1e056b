//! The pools that follow from a definition, with their seats. The arbiters and `ops verify` both
//! apply these rules.

use std::collections::BTreeMap;

use quota_protocol::{
    ConcertId, Issuer, PoolId, QuotaCommand, Tickets,
    issuer::{Pool, PoolSeats},
    page_size::PageSize,
};
use region_api::{SeatSet, wire::ConcertDefinition};

use crate::concerts::tier_totals;

/// The seats of a pool's tier; `None` if it has none, or does not exist.
pub fn tier_seats<'a>(definition: &'a ConcertDefinition, pool: &PoolId) -> Option<&'a SeatSet> {
    definition.seat_map?;
    definition.tiers.iter().find(|tier| tier.tier.as_str() == pool.tier.as_str())?.seats.as_ref()
}

/// The pools of a definition's tiers with seats.
pub(crate) fn seats_by_pool(
    concert: ConcertId,
    definition: &ConcertDefinition,
) -> impl Iterator<Item = (PoolId, &SeatSet)> {
    tier_totals(concert, definition).filter_map(|(id, _)| Some((id, tier_seats(definition, &id)?)))
}

/// Adds a definition's seats to a page, and returns whether they fit. Those of the first one do.
pub fn page_admits(page: &mut PageSize, definition: &ConcertDefinition) -> bool {
    definition.tiers.iter().all(|tier| page.admits(tier.seats.as_ref()))
}

/// A pool that is not created yet: all of it is unallocated.
pub fn announced_pool(definition: &ConcertDefinition, id: &PoolId) -> Option<Pool> {
    let (_, total) = tier_totals(id.concert, definition).find(|(pool, _)| pool == id)?;
    let seats = tier_seats(definition, id).map(PoolSeats::new);
    Some(Pool { seats, ..Pool::new(total) })
}

/// The command that creates the pool of a tier.
pub fn create_command(
    definition: &ConcertDefinition,
    pool: PoolId,
    total: Tickets,
) -> QuotaCommand {
    QuotaCommand::CreatePool { pool, total, seats: tier_seats(definition, &pool).cloned() }
}

/// The command that gives the existing pools of a concert the seats of a definition, and with them
/// their totals. `None` if they have these seats.
pub(crate) fn set_seats_command(
    issuer: &Issuer,
    concert: ConcertId,
    definition: &ConcertDefinition,
) -> Option<QuotaCommand> {
    let changed = seats_by_pool(concert, definition).filter_map(|(id, seats)| {
        let present = issuer.pools().get(&id)?.seats.as_ref()?;
        (present.all != *seats).then(|| (id, seats.clone()))
    });
    let pools: BTreeMap<_, _> = changed.collect();
    (!pools.is_empty()).then_some(QuotaCommand::SetSeats { pools })
}

/// The commands for the existing pools of a concert that have seats, or get some, by a checked
/// definition. In this order, a seat leaves its pool before it enters another.
pub fn seat_commands(
    issuer: &Issuer,
    concert: ConcertId,
    definition: &ConcertDefinition,
) -> Vec<QuotaCommand> {
    let changing_to = |has_seats: bool| {
        tier_totals(concert, definition)
            .filter(move |(id, _)| tier_seats(definition, id).is_some() == has_seats)
            .filter(move |(id, _)| {
                issuer.pools().get(id).is_some_and(|pool| pool.seats.is_some() != has_seats)
            })
            .map(|(id, total)| create_command(definition, id, total))
    };
    let moved = set_seats_command(issuer, concert, definition);
    changing_to(false).chain(moved).chain(changing_to(true)).collect()
}

/// Whether [`seat_commands`] sets the total of an existing pool.
pub fn follows_seats(definition: &ConcertDefinition, id: &PoolId, pool: &Pool) -> bool {
    pool.seats.is_some() || tier_seats(definition, id).is_some()
}
