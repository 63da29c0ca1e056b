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
pub fn seats_by_pool(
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
pub fn set_seats_command(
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
