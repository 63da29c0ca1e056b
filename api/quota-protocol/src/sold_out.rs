//! Decides when a pool is sold out. Buyers who are told so do not come back, so the decision must
//! never come too early.

use crate::{
    ids::RegionId,
    issuer::{Issuer, Pool, RegionState},
    tickets::Tickets,
};

/// Whether buyers may still get tickets of a pool.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum PoolAvailability {
    /// Some tickets may still be sold: they are unallocated, in a slice, on hold, or in a region
    /// that is silent.
    MayBecomeAvailable {
        /// Upper limit of the tickets that are not sold yet, by the latest reports.
        at_most: Tickets,
    },
    /// No tickets are left, except for refunds.
    SoldOut,
}

/// Availability of a pool, by the latest reports. The issuer need not have created it yet.
///
/// A pool is sold out if nothing is unallocated, and every region that is not written off has
/// reported after its last grant that it has nothing available and nothing on hold. Counters only
/// grow within an epoch, so the floor is the latest report, and `floor.granted == granted` shows
/// that it was made after the last grant.
pub fn availability_of(issuer: &Issuer, pool: &Pool) -> PoolAvailability {
    if issuer.recovering().is_some() {
        // The backup does not know how many tickets were returned since.
        return PoolAvailability::MayBecomeAvailable { at_most: pool.total };
    }
    let mut at_most = pool.unallocated;
    let mut sold_out = pool.unallocated.is_zero() && pool.forgotten.is_none();
    for (region, slice) in &pool.slices {
        if is_written_off(issuer, region) {
            continue;
        }
        at_most += (slice.granted - slice.accepted).saturating_sub(slice.floor.sold_net());
        sold_out &= slice.is_used_up();
    }
    if sold_out {
        return PoolAvailability::SoldOut;
    }
    PoolAvailability::MayBecomeAvailable { at_most }
}

/// Tickets on hold in all regions that are not written off, by the latest reports.
pub fn held_anywhere(issuer: &Issuer, pool: &Pool) -> Tickets {
    let slices = pool.slices.iter().filter(|(region, _)| !is_written_off(issuer, region));
    slices.map(|(_, slice)| slice.floor.held()).sum()
}

fn is_written_off(issuer: &Issuer, region: &RegionId) -> bool {
    issuer.regions().get(region).is_some_and(|record| record.state == RegionState::WrittenOff)
}

/// The most adjacent seats that a buyer can still get, except by refunds. `None` if the pool has no
/// seats, or while a region may have an unsold one: the arbiters do not know which seats of a slice
/// are sold, and a hold that ends may join two runs.
pub fn longest_run(issuer: &Issuer, pool: &Pool) -> Option<u32> {
    let seats = pool.seats.as_ref()?;
    let mut slices = pool.slices.iter();
    let all_in_pool = slices.all(|(id, slice)| slice.is_used_up() || is_written_off(issuer, id));
    let is_known = issuer.recovering().is_none() && pool.forgotten.is_none();
    (all_in_pool && is_known).then(|| seats.unallocated.longest_run())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{
        command::{CommandOutcome, QuotaCommand},
        ids::Incarnation,
    };

    #[test]
    fn no_pool_is_sold_out_during_a_recovery() {
        let (pool, region) = ("demo/A".parse().unwrap(), "east".parse().unwrap());
        let mut issuer = Issuer::default();
        issuer.apply(&QuotaCommand::CreatePool { pool, total: Tickets::ZERO, seats: None });
        issuer.apply(&QuotaCommand::AddRegion { region });
        assert_eq!(availability_of(&issuer, &issuer.pools()[&pool]), PoolAvailability::SoldOut);
        let total = Tickets::from_u32(7);
        issuer.apply(&QuotaCommand::SetTotal { pool, from: Tickets::ZERO, to: total });
        let incarnation = Incarnation::default().following(5);
        let begin = QuotaCommand::BeginRecovery { incarnation, regions: vec![region] };
        assert_eq!(issuer.apply(&begin), CommandOutcome::Done);
        let availability = PoolAvailability::MayBecomeAvailable { at_most: total };
        assert_eq!(availability_of(&issuer, &issuer.pools()[&pool]), availability);
    }
}
