//! Ends a page by the size of its seats. The other parts of a row are small, so a limit on the
//! number of rows is enough for them.

use std::collections::BTreeMap;

use common_api::SeatSet;

use crate::{counters::SliceCounters, ids::PoolId, limits::PAGE_SEATS_SIZE_MAX_BYTES};

/// Six digits and a separator.
const SEAT_NUMBER_BYTES: usize = 7;

/// Upper bound of the length of a set as text.
pub(crate) fn seats_size_bytes(seats: &SeatSet) -> usize {
    let numbers = seats.runs().iter().map(|run| if run.length == 1 { 1 } else { 2 });
    numbers.sum::<usize>() * SEAT_NUMBER_BYTES
}

/// Size of the seats in a page that is being filled.
#[derive(Clone, Copy, Debug, Default)]
pub struct PageSize {
    bytes: usize,
}

impl PageSize {
    /// Adds the seats of the next row, if they fit. The first row always fits.
    pub fn admits(&mut self, seats: Option<&SeatSet>) -> bool {
        self.admits_all(seats)
    }

    /// The same for a row with several sets.
    pub fn admits_all<'a>(&mut self, sets: impl IntoIterator<Item = &'a SeatSet>) -> bool {
        let bytes = self.bytes + sets.into_iter().map(seats_size_bytes).sum::<usize>();
        let fits = self.bytes == 0 || bytes <= PAGE_SEATS_SIZE_MAX_BYTES;
        if fits {
            self.bytes = bytes;
        }
        fits
    }
}

/// The first row that does not fit into a page of `rows_max` rows; `None` if all fit.
pub(crate) fn start_of_next_page(
    rows: &BTreeMap<PoolId, SliceCounters>,
    seats: &BTreeMap<PoolId, SeatSet>,
    rows_max: usize,
) -> Option<PoolId> {
    let mut size = PageSize::default();
    let mut pools = rows.keys().enumerate();
    let next =
        pools.find(|(before, pool)| *before >= rows_max.max(1) || !size.admits(seats.get(pool)));
    next.map(|(_, pool)| *pool)
}
