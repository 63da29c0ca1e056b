//! Buyers who exchange the seats of their holds for others, which may be in any region.

use quota_protocol::{
    OrderId, PoolId, SeatRun, SeatSet, holder::OrderState, limits::SEAT_WISHES_MAX,
};

use super::{Event, Simulation, region::SimulatedRegion};

/// Wishes of each buyer, one after another.
const WISHES_PER_HOLD: u8 = 3;
/// Buyers choose only at multiples of this time, so that their wishes meet.
const CHOICE_INTERVAL_MS: u64 = 1_000;
/// As long as a node waits for wished seats.
const WISH_MAX_MS: u64 = 8_000;

/// A hold that waits for other seats.
#[derive(Clone, Debug)]
pub(crate) struct OpenWish {
    order: OrderId,
    pool: PoolId,
    seats: SeatRun,
    since_ms: u64,
    /// Wishes that the buyer makes after this one.
    later: u8,
}

/// How the wishes of a run have ended.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct WishOutcomes {
    /// Time of each exchange whose seats had to move.
    pub waits_ms: Vec<u64>,
    /// Exchanges for seats of the buyer's own region.
    pub local: u64,
    /// Wishes of which another buyer got a seat.
    pub lost: u64,
    /// Wishes whose seats stayed free and did not arrive.
    pub timed_out: u64,
}

impl SimulatedRegion {
    /// The wishes for a report.
    pub(super) fn wished_seats(&self, pool: &PoolId) -> Vec<SeatSet> {
        let wishes = self.wishes.iter().filter(|wish| wish.pool == *pool);
        wishes.map(|wish| wish.seats.into()).take(SEAT_WISHES_MAX).collect()
    }

    /// The seats of an order, while it is held.
    fn held_seats(&self, id: OrderId) -> Option<SeatRun> {
        let database = self.database.as_ref()?;
        let is_held = database.orders().get(&id)?.state == OrderState::Held;
        database.order_seats().get(&id).copied().filter(|_| is_held)
    }

    /// Returns whether the hold has the wished seats now.
    fn try_exchange(&mut self, wish: &OpenWish) -> bool {
        let (Some(database), Some(_)) = (&mut self.database, &self.node) else { return false };
        let Some(epoch) = database.epoch() else { return false };
        database.exchange_seats(epoch, wish.order, wish.seats.first).is_ok()
    }
}

impl Simulation {
    /// Lets all later buyers of seats choose others.
    pub(crate) fn allow_seat_choice(&mut self) {
        for region in &mut self.regions {
            region.has_seat_choice = true;
        }
    }

    /// Lets the buyer of a new hold choose, if the run has seat choice.
    pub(super) fn offer_seat_choice(&mut self, region: usize, order: OrderId) {
        if self.regions[region].has_seat_choice {
            self.schedule_wish(region, order, WISHES_PER_HOLD);
        }
    }

    fn schedule_wish(&mut self, region: usize, order: OrderId, wishes_left: u8) {
        if let Some(later) = wishes_left.checked_sub(1) {
            let delay_ms = CHOICE_INTERVAL_MS - self.now_ms % CHOICE_INTERVAL_MS;
            self.schedule(delay_ms, Event::Wish { region, order, later });
        }
    }

    /// A buyer chooses free seats: half of the time among the best, else anywhere.
    pub(super) fn make_wish(&mut self, region: usize, order: OrderId, later: u8) {
        let held = self.regions[region].held_seats(order);
        let Some((pool, held)) = self.seated_pool().zip(held) else { return };
        let free = self.unsold_seats(&pool).unwrap_or_default();
        let fitting = free.runs().iter().filter(|run| run.length >= held.length);
        let firsts = fitting.flat_map(|run| run.first..=run.end() - held.length);
        let choices = if self.random.per_mille(500) { 3 } else { usize::MAX };
        let firsts: Vec<u32> = firsts.take(choices).collect();
        let Some(first) = self.random.pick(&firsts) else { return };

        let seats = SeatRun::new(first, held.length);
        let wish = OpenWish { order, pool, seats, since_ms: self.now_ms, later };
        self.trace(|| format!("{} has {wish:?}", self.regions[region].id));
        self.follow_wish(region, wish);
        self.send_heartbeat(region);
    }

    /// Ends the wishes of a region whose seats have arrived, are taken, or are late.
    pub(super) fn follow_wishes(&mut self, region: usize) {
        let wishes = std::mem::take(&mut self.regions[region].wishes);
        let before = wishes.len();
        for wish in wishes {
            self.follow_wish(region, wish);
        }
        if self.regions[region].wishes.len() < before {
            self.send_heartbeat(region);
        }
    }

    fn follow_wish(&mut self, region: usize, wish: OpenWish) {
        if self.regions[region].held_seats(wish.order).is_none() {
            return;
        }
        let waited_ms = self.now_ms - wish.since_ms;
        if self.regions[region].try_exchange(&wish) {
            match waited_ms {
                0 => self.wish_outcomes.local += 1,
                _ => self.wish_outcomes.waits_ms.push(waited_ms),
            }
        } else if self.is_taken(&wish) {
            self.wish_outcomes.lost += 1;
        } else if waited_ms >= WISH_MAX_MS {
            self.wish_outcomes.timed_out += 1;
        } else {
            self.regions[region].wishes.push(wish);
            return;
        }
        self.schedule_wish(region, wish.order, wish.later);
    }

    fn is_taken(&self, wish: &OpenWish) -> bool {
        let databases = self.regions.iter().filter_map(|region| region.database.as_ref());
        let mut slices = databases.filter_map(|database| database.seats(&wish.pool));
        slices.any(|seats| !seats.taken().is_disjoint(&wish.seats.into()))
    }
}
