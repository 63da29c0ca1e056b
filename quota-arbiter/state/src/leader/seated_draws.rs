//! Holds the seats of a draw back until all regions know their winners. Otherwise the region that
//! draws first would get the best seats.

use std::collections::BTreeMap;

use arbiter_api::ConcertOrder;
use quota_protocol::{ConcertId, RegionId};
use region_api::Timestamp;

use super::QuotaLeader;
use crate::state::{ReplicatedState, draw_of};

/// How far the draw of a concert is.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum DrawPhase {
    /// The entry has not opened.
    Announced,
    /// A region has not reported its winners.
    Awaited,
    /// All regions have.
    Drawn,
    /// `wait_ms` has passed, or there is no draw. Later winners still get their `won_seats`.
    Over,
}

/// What the leader knows of running draws.
#[derive(Debug, Default)]
pub(super) struct DrawProgress {
    /// The time of day at the latest round; `None` before the first.
    pub(super) now: Option<Timestamp>,
    /// The draws that each region has drawn, with the time at which it first said so.
    drawn: BTreeMap<RegionId, BTreeMap<ConcertId, u64>>,
}

impl QuotaLeader {
    /// Remembers the names of the recent draws whose winners a region has computed.
    pub fn note_drawn(
        &mut self,
        state: &ReplicatedState,
        region: RegionId,
        draws: &[ConcertId],
        now_ms: u64,
    ) {
        let known = self.draws.drawn.entry(region).or_default();
        known.retain(|draw, _| draws.contains(draw));
        for draw in draws {
            if known.contains_key(draw) {
                continue;
            }
            known.insert(*draw, now_ms);
            let Ok(name) = draw.as_str().parse() else { continue };
            let seated = state.draw_concerts(&name).filter(|it| it.definition.seat_map.is_some());
            for (pool, _) in seated.flat_map(ConcertOrder::totals) {
                self.pool_changes.plan(pool, now_ms);
            }
        }
    }

    pub(super) fn draw_phase(
        &self,
        state: &ReplicatedState,
        concert: &ConcertId,
        now_ms: u64,
    ) -> DrawPhase {
        let Some(order) = state.concert(concert) else { return DrawPhase::Over };
        let Some(draw) = draw_of(order) else { return DrawPhase::Over };
        let mut awaited =
            state.drawing_regions().filter(|it| !order.skipped_regions.contains_key(it));
        // Draws and queues travel in different messages, so the winners may be a heartbeat behind.
        let has_reported_winners = |region: RegionId| {
            let name: ConcertId = draw.name.as_str().parse().ok()?;
            let drawn_ms = self.draws.drawn.get(&region)?.get(&name)?;
            Some(now_ms >= drawn_ms + self.policy.heartbeat_ms)
        };
        match self.draws.now {
            Some(now) if now >= draw.draw_at.plus_ms(draw.wait_ms) => DrawPhase::Over,
            Some(now) if now < draw.entry_opens_at => DrawPhase::Announced,
            _ if awaited.all(|it| has_reported_winners(it) == Some(true)) => DrawPhase::Drawn,
            _ => DrawPhase::Awaited,
        }
    }
}
