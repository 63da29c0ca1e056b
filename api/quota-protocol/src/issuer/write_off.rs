//! Write-off: an operator gives up a region whose database can never commit again, and counts its
//! sales. Its other tickets go back to the pools.
//!
//! Silence never replaces fencing, and neither does a lease or a clock: a restart resets clocks,
//! and buyers may still pay for holds that were made earlier.

use std::collections::{BTreeMap, BTreeSet};

use common_api::SeatSet;
use serde::{Deserialize, Serialize};
use thiserror::Error;

use super::{
    Issuer, RegionState,
    apply::CommandResult,
    command::{CommandOutcome, CommandRefused, CountedSales},
};
use crate::{
    counters::{CounterColumn, SliceCounters},
    ids::{PoolId, RegionId},
    limits::FENCE_NOTE_SIZE_MAX_BYTES,
    tickets::Tickets,
};

/// Why a region cannot be written off with the given sales.
#[derive(Clone, Debug, Error, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum WriteOffRefused {
    /// The note on fencing is missing.
    #[error("state how the region's database was fenced; a silent database is not a fenced one")]
    NotFenced,
    /// The note on fencing is too long.
    #[error("the note on fencing is longer than {FENCE_NOTE_SIZE_MAX_BYTES} bytes")]
    NoteTooLong,
    /// The region was granted tickets of this pool, but its sales are not given.
    #[error("the sales of {0} are missing; count them after fencing the database")]
    SalesMissing(PoolId),
    /// The sales of this pool are given twice, or the region was never granted any of it.
    #[error("the sales of {0} are given twice, or the region never had tickets of it")]
    SalesUnexpected(PoolId),
    /// The region has reported more than was counted.
    #[error("{column} of {pool} is given as {given}, but {floor} was reported")]
    BelowFloor {
        pool: PoolId,
        /// `sold` or `refunded`.
        column: CounterColumn,
        /// The number that the operator gave.
        given: Tickets,
        /// The highest number ever reported.
        floor: Tickets,
    },
    /// More tickets are given as refunded than as sold.
    #[error("more tickets of {0} are refunded than sold")]
    MoreRefundedThanSold(PoolId),
    /// The region cannot have sold so many tickets.
    #[error("{sold} tickets of {pool} are given as sold, but the region had only {had}")]
    SoldTooMany {
        pool: PoolId,
        /// Tickets sold and not refunded.
        sold: Tickets,
        /// Tickets granted to the region and not returned.
        had: Tickets,
    },
    /// The list of seats does not match the numbers.
    #[error(
        "{sold} tickets of {pool} are sold and not refunded, but {named} seats are named; name \
         the seat of each of these tickets"
    )]
    SeatCount {
        pool: PoolId,
        /// Tickets sold and not refunded.
        sold: Tickets,
        /// Number of seats in the list.
        named: u64,
    },
    /// The region cannot have sold these seats.
    #[error(
        "the seats {seats} of {pool} are given as sold, but the region cannot have had them; count \
         again. If they came into this tier after the arbiters' backup, move them there first"
    )]
    SeatsNotOwned {
        pool: PoolId,
        /// The first of these seats.
        seats: SeatSet,
    },
}

pub(super) fn check_fence_note(fenced: &str) -> Result<(), WriteOffRefused> {
    if fenced.trim().is_empty() && !mutated!(WritesOffWithoutFencing) {
        return Err(WriteOffRefused::NotFenced);
    }
    if fenced.len() > FENCE_NOTE_SIZE_MAX_BYTES {
        return Err(WriteOffRefused::NoteTooLong);
    }
    Ok(())
}

impl Issuer {
    pub(super) fn write_off(
        &mut self,
        region: &RegionId,
        fenced: &str,
        sales: &[CountedSales],
    ) -> CommandResult {
        if self.region_mut(region)?.state == RegionState::WrittenOff {
            return Err(CommandRefused::WrittenOff);
        }
        let sold_by_pool = self.check_write_off(region, fenced, sales)?;
        let recovering = self.recovery.is_some();
        let grants_unknown = self.waits_for(region);
        let mut regained_sum = Tickets::ZERO;
        for (id, sold) in sold_by_pool {
            let Some(pool) = self.pools.get_mut(&id) else { continue };
            let slice = pool.slices.entry(*region).or_default();
            if grants_unknown {
                slice.granted = slice.granted.max(slice.accepted + sold);
            }
            let regained = slice.granted - slice.accepted - sold;
            slice.accepted = slice.granted - sold;
            slice.floor = SliceCounters::seed(slice.granted, sold);
            // `finish_recovery` computes the unallocated tickets anew.
            if !recovering {
                pool.unallocated += regained;
            }
            regained_sum += regained;
        }
        self.keep_sold_seats(region, sales);
        let record = self.region_mut(region)?;
        record.start_epoch(record.epoch.next());
        // The region's next database starts empty, in the epoch after this one. So this refuses
        // every database that exists now.
        record.oldest_epoch = record.epoch.next();
        record.state = RegionState::WrittenOff;
        record.seeded = false;
        record.fenced = Some(fenced.to_owned());
        self.staged.remove(region);
        self.accepted_losses.remove(region);
        if let Some(waiting) = &mut self.recovery {
            waiting.remove(region);
        }
        Ok(CommandOutcome::WrittenOff(regained_sum))
    }

    /// Regions whose latest write-off may lose sold tickets, as an operator has accepted.
    pub fn accepted_losses(&self) -> &BTreeSet<RegionId> {
        &self.accepted_losses
    }

    pub(super) fn accept_loss(&mut self, region: &RegionId) -> CommandResult {
        if self.region_mut(region)?.fenced.is_none() {
            return Err(CommandRefused::NeverWrittenOff);
        }
        let is_new = self.accepted_losses.insert(*region);
        Ok(if is_new { CommandOutcome::Done } else { CommandOutcome::Unchanged })
    }

    /// Checks an operator's numbers and returns the tickets of each pool that stay sold.
    fn check_write_off(
        &self,
        region: &RegionId,
        fenced: &str,
        sales: &[CountedSales],
    ) -> Result<BTreeMap<PoolId, Tickets>, WriteOffRefused> {
        check_fence_note(fenced)?;
        let grants_unknown = self.waits_for(region);
        let needs_sales =
            |pool: &PoolId| grants_unknown || !self.slice(region, pool).granted.is_zero();
        let mut sold_by_pool = BTreeMap::new();
        for CountedSales { pool, sold, refunded, seats } in sales {
            if self.is_removed(&pool.concert) {
                continue;
            }
            let expected = self.pools.contains_key(pool) && needs_sales(pool);
            if !expected || sold_by_pool.contains_key(pool) {
                return Err(WriteOffRefused::SalesUnexpected(*pool));
            }
            let slice = self.slice(region, pool);
            // Each counter has its own floor: a refund after the last report lowers the difference
            // of the two, but neither counter.
            for (column, given, floor) in [
                (CounterColumn::Sold, *sold, slice.floor.sold),
                (CounterColumn::Refunded, *refunded, slice.floor.refunded),
            ] {
                if given < floor {
                    return Err(WriteOffRefused::BelowFloor { pool: *pool, column, given, floor });
                }
            }
            let net = sold.checked_sub(*refunded);
            let mut net = net.ok_or(WriteOffRefused::MoreRefundedThanSold(*pool))?;
            if mutated!(IgnoresRefundsInWriteOff) {
                net = *sold;
            }
            let had = slice.granted.saturating_sub(slice.accepted);
            if net > had && !grants_unknown {
                return Err(WriteOffRefused::SoldTooMany { pool: *pool, sold: net, had });
            }
            self.check_sold_seats(region, *pool, net, seats.as_ref())?;
            sold_by_pool.insert(*pool, net);
        }
        let given = |pool: &PoolId| sold_by_pool.contains_key(pool);
        match self.pools.keys().find(|pool| needs_sales(pool) && !given(pool)) {
            Some(missing) => Err(WriteOffRefused::SalesMissing(*missing)),
            None => Ok(sold_by_pool),
        }
    }
}
