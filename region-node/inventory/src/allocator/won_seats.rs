//! The seats that a draw has given to the winners in the deferred queue. Until the draw is done,
//! the region asks the arbiters for these seats, and the allocator holds no others for a winner.

use foldhash::HashMap;
use region_api::{Entry, SeatRun, SeatSet};
use store::concerts::ConcertRow;
use store::db::statements::statements;
use store::db::{DbError, ReadColumns as _};
use tokio_postgres::Client;

statements! {
    OF_WAITING finds [
        "waitlist_arrival(concert_id)", "draw_place_entry(concert_id, region, entry)",
    ] = "
SELECT w.entry, w.quantity, p.won_seat
FROM (
    SELECT entry, quantity FROM waitlist WHERE concert_id = $1 AND tier = tiers[1]
    ORDER BY arrival_ms
) w
CROSS JOIN LATERAL (
    SELECT won_seat FROM draw_place p
    WHERE p.concert_id = $1 AND p.region = (SELECT region FROM region) AND p.entry = w.entry LIMIT 1
) p";
}

/// The seats of each waiting winner of a concert.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(crate) struct WonSeats(HashMap<Entry, SeatRun>);

impl WonSeats {
    /// Whether the concert can have any.
    pub(crate) fn apply_to(concert: &ConcertRow) -> bool {
        concert.awaits_draw() && concert.definition.seat_map.is_some()
    }

    pub(crate) async fn load(client: &Client, concert_id: i32) -> Result<Self, DbError> {
        let mut won = Self::default();
        for row in client.query(OF_WAITING.sql, &[&concert_id]).await? {
            if let Some(first) = row.seat("won_seat") {
                won.0.insert(row.entry()?, SeatRun::new(first, row.small("quantity").into()));
            }
        }
        Ok(won)
    }

    pub(super) fn of(&self, entry: Entry) -> Option<SeatRun> {
        self.0.get(&entry).copied()
    }

    /// Those of all tiers.
    pub(crate) fn all(&self) -> SeatSet {
        self.0.values().copied().collect()
    }
}
