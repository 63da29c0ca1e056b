//! The seats of the random test. In half of its sequences, the first tier has some.

use super::{DatabaseAndModel, ModelReservation, SaleOperation};
use region_api::wire::ConcertDefinition;
use region_api::wire::ledger::LedgerKind;
use region_api::{SeatMap, SeatRun, SeatSet};

/// Returns the map.
pub(super) fn add_to_first_tier(definition: &mut ConcertDefinition) -> SeatMap {
    let map = tests::seats::hall_with_rows(&[4, 2]);
    definition.seat_map = Some(map.id());
    definition.tiers[0].seats = Some(map.seats().clone());
    map
}

pub(super) fn apply(free: &mut Option<SeatSet>, seats: Option<SeatRun>, movement: LedgerKind) {
    let (Some(free), Some(seats)) = (free, seats) else { return };
    match movement {
        LedgerKind::Hold => free.remove(seats),
        LedgerKind::Release | LedgerKind::Refund => free.insert(seats),
        _ => {}
    }
}

impl DatabaseAndModel {
    pub(super) fn largest_order(&self, tier: u8) -> i64 {
        let free = self.free_seats[usize::from(tier)].as_ref();
        free.map_or(self.available(tier), |free| free.longest_run().into())
    }

    pub(super) fn largest_future_order(&self, tier: u8) -> i64 {
        let has_holds = self.unsold(tier) > self.available(tier);
        if has_holds { self.unsold(tier) } else { self.largest_order(tier) }
    }

    pub(super) fn has_free_seats(&self, row: &ModelReservation) -> bool {
        let free = self.free_seats[usize::from(row.tier)].as_ref();
        free.zip(row.seats).is_none_or(|(free, seats)| free.contains_all(&seats.into()))
    }

    pub(super) async fn compare_seats(&self, op: &SaleOperation) {
        let Some(free) = &self.free_seats[0] else { return };
        let stored = self.region.seats("SELECT free_seats AS seats FROM quota WHERE tier = 0");
        assert_eq!(stored.await, Some(free.to_string()), "after {op:?}");
    }
}
