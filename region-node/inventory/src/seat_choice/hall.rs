//! Reads the free seats of a concert: the region's own from its database, and all others from the
//! leader of the arbiters.
//!
//! Those of other regions are read at most once a second for each node. They can only refuse a
//! choice, and only if they were read after the request began. The rule on single seats uses them
//! too, so two simultaneous choices may break it.

use crate::catalog::concert_view::ConcertView;
use crate::limits::LEADER_SEATS_WAIT;
use crate::quota::arbiter_client::ArbiterClientConfig;
use crate::quota::{ArbiterClient, ArbiterClientError};
use arbiter_api::free_seats::{FreeSeats, FreeTierSeats};
use parking_lot::Mutex;
use quota_protocol::limits::{QUIET_HELD_SEATS_MAX, QUIET_WAIT_MAX_MS};
use region_api::{RegionName, SeatRun, SeatSet};
use std::collections::BTreeMap;
use std::sync::Arc;
use store::db::statements::statements;
use store::db::{Db, DbError, ReadColumns as _, to_i64};

statements! {
    /// A buyer who arrived before `$2` has waited long.
    OWN_SEATS finds ["waitlist_there(concert_id, tier, arrival_ms)"] = "
SELECT q.tier, packed_seats(q.owned_seats) AS owned_seats, packed_seats(q.free_seats) AS free_seats,
       (SELECT w.min_quantity FROM waitlist w
        WHERE w.concert_id = $1 AND w.tier = q.tier AND NOT w.is_away AND w.arrival_ms < $2
        ORDER BY w.min_quantity, w.arrival_ms LIMIT 1) AS least_awaited
FROM quota q WHERE q.concert_id = $1";

    OWN_HOLDS finds ["reservation_active(concert_id)"] = "
SELECT first_seat, quantity FROM reservation
WHERE concert_id = $1 AND state IN ('held', 'expiring') ORDER BY user_hash LIMIT $2";
}

/// Reads free seats without a cache.
pub struct HallReader {
    /// The client of the last request, which knows the leader. `None` in a standalone region.
    arbiters: Option<Arc<Mutex<ArbiterClient>>>,
}

impl HallReader {
    /// Connects at the first request.
    pub fn new(
        arbiters: Option<&ArbiterClientConfig>,
        region: &RegionName,
    ) -> Result<Self, ArbiterClientError> {
        let client = arbiters.map(|it| ArbiterClient::open(it.clone(), region.clone()));
        Ok(Self { arbiters: client.transpose()?.map(|client| Arc::new(Mutex::new(client))) })
    }

    /// All tiers with seats. Without an answer of the leader, the seats of others are unknown.
    pub async fn read(
        &self,
        db: &Db,
        view: &ConcertView,
        now_ms: u64,
    ) -> Result<FreeSeats, DbError> {
        // First, so that a seat which leaves the region meanwhile is free in one of the answers.
        let long_ago_ms = to_i64(now_ms.saturating_sub(QUIET_WAIT_MAX_MS));
        let rows = db.query(OWN_SEATS.sql, &[&view.concert_id(), &long_ago_ms]).await?;
        let mut of_leader = self.ask_leader(view).await.map(|it| it.tiers).unwrap_or_default();

        let mut tiers = BTreeMap::new();
        for row in rows {
            let defined = &view.parts().concert.definition.tiers;
            let Some(tier) = defined.get(usize::from(row.small("tier"))) else { continue };
            let Some(all) = &tier.seats else { continue };
            let is_own_view = !of_leader.contains_key(&tier.tier);
            let unknown = || FreeTierSeats { unknown: all.clone(), ..FreeTierSeats::default() };
            let mut seats = of_leader.remove(&tier.tier).unwrap_or_else(unknown);

            let owned = row.seats("owned_seats")?.unwrap_or_default();
            let free = row.seats("free_seats")?.unwrap_or_default();
            seats.free = seats.free.difference(&owned).union(&free);
            seats.unknown = seats.unknown.difference(&owned);
            if is_own_view {
                seats.has_long_wait = has_slow_queue(view);
                let least = row.get::<_, Option<i16>>("least_awaited");
                if let Some(least) = least.filter(|_| !seats.has_long_wait) {
                    seats.has_long_wait = true;
                    seats.awaited_run = Some(least.unsigned_abs().into());
                }
            }
            tiers.insert(tier.tier.clone(), seats);
        }

        let needs_holds = tiers.values().any(|it| it.awaited_run.is_some());
        if needs_holds && let Some(held) = read_held_seats(db, view).await? {
            tiers.values_mut().for_each(|tier| tier.judge_wait(&held));
        }
        Ok(FreeSeats { tiers })
    }

    async fn ask_leader(&self, view: &ConcertView) -> Option<FreeSeats> {
        let (shared, concert) = (self.arbiters.clone()?, view.parts().concert.concert.clone());
        let mut client = shared.lock().clone();
        // The task outlasts the wait, so that it finds a new leader behind silent arbiters.
        let asked = tokio::spawn(async move {
            client.refresh();
            let answer = client.free_seats(&concert).await;
            *shared.lock() = client;
            answer.inspect_err(|error| tracing::debug!(%error, "seat_choice.leader_silent")).ok()
        });
        tokio::time::timeout(LEADER_SEATS_WAIT, asked).await.ok()?.ok()?
    }
}

/// The seats that are on hold in this region; `None` in a rush.
async fn read_held_seats(db: &Db, view: &ConcertView) -> Result<Option<SeatSet>, DbError> {
    let rows =
        db.query(OWN_HOLDS.sql, &[&view.concert_id(), &to_i64(QUIET_HELD_SEATS_MAX + 1)]).await?;
    let runs = rows.iter().filter_map(|row| {
        Some(SeatRun::new(row.seat("first_seat")?, row.small("quantity").into()))
    });
    Ok((rows.len() as u64 <= QUIET_HELD_SEATS_MAX).then(|| runs.collect()))
}

/// Whether an undecided entry has waited long. Its tiers are unknown, so it counts for all.
fn has_slow_queue(view: &ConcertView) -> bool {
    let (parts, long_ago_ms) = (view.parts(), view.as_of().ms().saturating_sub(QUIET_WAIT_MAX_MS));
    view.waiting() > parts.snapshot.deferred_queue.count && parts.positions.before(long_ago_ms) > 0
}
