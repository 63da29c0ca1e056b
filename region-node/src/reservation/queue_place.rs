//! What a queued buyer is told about the place: position, wait, chance, and when to ask again.
//!
//! Before a draw has ordered its entrants, nobody has a position. Afterwards the deferred queue has
//! the places of winners and reserves, whenever they joined.

use inventory::catalog::concert_view::ConcertView;
use region_api::ReservationId;
use region_api::wire::Chance;
use sale::overload::OverloadLevel;

use crate::limits;

/// The place of a queued reservation.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct QueuePlace {
    /// Entries in front; `None` until the draw has decided.
    ahead: Option<u64>,
    pub(crate) poll_after_ms: u64,
}

impl QueuePlace {
    /// `deferred_ms`: the time by which the deferred queue orders the reservation, if it is there.
    pub(crate) fn of(
        view: &ConcertView,
        id: &ReservationId,
        deferred_ms: Option<u64>,
        overload: OverloadLevel,
    ) -> Self {
        let (parts, hold_ms) = (view.parts(), view.hold_ms());
        let ahead = match (&parts.concert.draw, deferred_ms) {
            (Some(_), Some(place_ms)) => parts.snapshot.deferred_queue.before(place_ms),
            (Some(draw), None) if parts.concert.awaits_draw() => {
                // All entrants wait for the same moment, so a large crowd has to pause longer.
                let crowd = parts.shards.iter().map(|shard| shard.tail_seq).sum();
                let left_ms = draw.settings.draw_at.ms().saturating_sub(view.as_of().ms());
                let shortest_ms = overload.poll_after_ms(Some(crowd), hold_ms);
                return Self {
                    ahead: None,
                    poll_after_ms: pause_before_draw(left_ms, shortest_ms),
                };
            }
            _ => view.entries_ahead(id),
        };
        let paced = |level: OverloadLevel| Self {
            ahead: Some(ahead),
            poll_after_ms: level.poll_after_ms(Some(ahead), hold_ms),
        };
        let place = paced(overload);
        // The chance assumes that all want the same tier, so it says little in a fast queue.
        let pauses_longer = ahead >= limits::FAR_BACK_AHEAD
            && overload == OverloadLevel::Normal
            && place.wait_ms(view, id).is_none_or(|wait_ms| wait_ms > limits::LONG_WAIT_MS)
            && place.chance(view, id) == Some(Chance::Slight);
        if pauses_longer { paced(OverloadLevel::High) } else { place }
    }

    pub(crate) fn position(self) -> Option<u64> {
        self.ahead.map(|ahead| ahead + 1)
    }

    pub(crate) fn wait_ms(self, view: &ConcertView, id: &ReservationId) -> Option<u64> {
        view.wait_ms_of(id, self.ahead?)
    }

    /// `None` until the draw is done: the estimate does not apply to winners. A gate has a place
    /// for everybody who waits long enough.
    pub(crate) fn chance(self, view: &ConcertView, id: &ReservationId) -> Option<Chance> {
        let ahead =
            self.ahead.filter(|_| !view.parts().concert.awaits_draw() && !view.is_gate())?;
        Some(view.chance(id, ahead))
    }
}

/// A third of the time until the draw, so that a page also sees the seals before it.
fn pause_before_draw(left_ms: u64, shortest_ms: u64) -> u64 {
    (left_ms / 3).min(limits::DRAW_POLL_MAX_MS).max(shortest_ms)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::queue_progress::document::tests::{ViewChange, buyer, sell_fast, view};

    #[test]
    fn a_slight_chance_doubles_the_pause_far_back_in_a_slow_queue() {
        let cases: [(&str, ViewChange, u64, u64); 5] = [
            ("far back", |_| (), 55_000, 60_000),
            ("near the head", |_| (), 1_001, 5_500),
            ("fast queue", sell_fast, 55_000, 30_000),
            ("enough tickets", |it| it.snapshot.stock[0].granted = 200_000, 55_000, 30_000),
            ("short hold", |it| it.concert.definition.hold_ms = 120_000, 55_000, 40_000),
        ];
        for (case, change, sequence, pause_ms) in cases {
            let place =
                QueuePlace::of(&view(change), &buyer(sequence), None, OverloadLevel::Normal);
            assert_eq!(place.poll_after_ms, pause_ms, "{case}");
        }
    }

    #[test]
    fn the_idle_timeout_is_derived_from_the_longest_pause_with_its_jitter() {
        let longest_ms = OverloadLevel::Severe.poll_after_ms(None, u64::MAX);
        assert_eq!(longest_ms * 13 / 10, common_api::limits::POLL_GAP_MAX_S * 1_000);
    }

    #[test]
    fn entrants_ask_rarely_while_the_draw_is_far_and_often_around_it() {
        let pauses = [7 * 86_400_000, 120_000, 6_000, 0].map(|left| pause_before_draw(left, 5_000));
        assert_eq!(pauses, [limits::DRAW_POLL_MAX_MS, 40_000, 5_000, 5_000]);
    }
}
