//! Builds the progress document and a buyer's link to it, from the view of a concert.

use inventory::catalog::concert_view::{ConcertView, ShardProgress};
use region_api::wire::{ConcertState, ProgressLink, QueueProgress, TierProgress, UndecidedEntries};
use region_api::{FIRST_TRIP, ReservationId, Timestamp, unpack_products};
use sale::early_rejection::min_quantity;
use sale::overload::OverloadLevel;
use std::hash::{DefaultHasher, Hash, Hasher};
use store::concerts::snapshot::RejectedRange;
use uuid::Uuid;

use super::ahead_curve;
use crate::limits;
use crate::pages::prepared_parts::PreparedParts;

thread_local! {
    /// By the id of the concert, each with the time of its view.
    static EPOCHS: PreparedParts<i32, (Timestamp, u32)> = PreparedParts::new();
}

/// `salt` keeps the numbers of holds from the public. All nodes of a region must have the same.
pub(super) fn build(view: &ConcertView, salt: Uuid, overload: OverloadLevel) -> QueueProgress {
    let parts = view.parts();
    let tiers = view.products().listed().filter(|it| !it.body.hidden).filter_map(|product| {
        let no = product.number;
        let (stock, shown) = (view.product_stock(no), view.concert_tier(no)?);
        Some(TierProgress {
            tier: product.body.tier.clone(),
            availability: shown.availability,
            on_hold_until: shown.on_hold_until,
            last_served_arrival_ms: stock.last_served_arrival_ms,
            holds: fingerprint((salt, view.concert_id(), no, stock.held_in)),
            fronts: view.deferred_queue_fronts(no),
        })
    });
    let (shards, ranges) = ((0_u16..).zip(&parts.shards), &parts.snapshot.rejected_ranges);
    // From the estimated wait, which also knows pauses and the pace of a gate.
    let wait_ms = view.wait_ms(limits::FAR_BACK_AHEAD).map(|ms| ms.max(1));
    let decided_per_1000_s = wait_ms.map_or(0, |ms| limits::FAR_BACK_AHEAD * 1_000_000 / ms);

    QueueProgress {
        epoch: epoch(view),
        ahead: ahead_curve::sample(|time_ms| view.entries_before(time_ms)),
        decided_per_s: decided_per_1000_s as f64 / 1_000.0,
        tiers: tiers.collect(),
        undecided: shards.map(|(no, shard)| undecided(no, shard, ranges)).collect(),
        poll_after_ms: limits::PROGRESS_PAUSE_MS * u64::from(overload.pause_factor()),
        as_of: view.as_of(),
    }
}

/// The link for a queued reservation, if the document shows all that can happen to it.
/// `deferred_ms`: the time by which the deferred queue orders the reservation, if it is there.
pub(crate) fn link(
    view: &ConcertView,
    id: &ReservationId,
    deferred_ms: Option<u64>,
) -> Option<ProgressLink> {
    let (parts, entry, as_of) = (view.parts(), id.entry, view.as_of());
    let has_own_place = match deferred_ms {
        // A repeated join has the place and the tiers of the first.
        Some(place_ms) => place_ms == id.arrival_ms,
        None => parts.shards.get(usize::from(entry.shard()))?.generation == entry.generation(),
    };
    let is_listed =
        |no| no < FIRST_TRIP && view.products().get(no).is_some_and(|it| !it.body.hidden);
    let is_shown =
        has_own_place && parts.concert.draw.is_none() && unpack_products(&id.tiers).all(is_listed);
    // The deferred queue is rejected row by row, some time after the epoch has changed.
    let need = min_quantity(u16::from(id.quantity), id.any_quantity);
    let awaits_rejection = view.state(as_of.ms()) != ConcertState::Open
        || view.is_sold_out_for(&id.tiers, need.into());
    if !is_shown || awaits_rejection {
        return None;
    }

    let current = EPOCHS.with(|epochs| {
        epochs.get_current(view.concert_id(), |(at, _)| *at == as_of, || (as_of, epoch(view)))
    });
    Some(ProgressLink {
        url: ["/v1/queues/", id.region.as_str(), "/", id.concert.as_str()].concat(),
        epoch: current.1,
        arrival_ms: id.arrival_ms,
        shard: entry.shard(),
        sequence: deferred_ms.is_none().then_some(entry.sequence()),
    })
}

/// Every change costs a poll of each buyer, so joins, holds and most sales must not change it.
fn epoch(view: &ConcertView) -> u32 {
    let (concert, snapshot) = (&view.parts().concert, &view.parts().snapshot);
    let state = view.state(view.as_of().ms());
    let sale = (concert.version, state, concert.sale_paused, &concert.notice);
    let generations: Vec<_> = view.parts().shards.iter().map(|shard| shard.generation).collect();

    let order_max = u64::from(concert.definition.max_per_order);
    let largest_orders: Vec<_> = (snapshot.stock.iter())
        .map(|stock| stock.largest_future_order().map_or(order_max, |most| most.min(order_max)))
        .collect();
    // Ranges that reject all their entries are in `undecided`.
    let partly_rejected: Vec<_> = (snapshot.rejected_ranges.iter())
        .filter_map(|range| Some((range.from_seq, range.to_seq, range.unsold.as_ref()?)))
        .collect();
    fingerprint((sale, generations, largest_orders, partly_rejected))
}

/// Nodes of different releases may disagree, which only causes polls.
fn fingerprint(value: impl Hash) -> u32 {
    let mut hasher = DefaultHasher::new();
    value.hash(&mut hasher);
    hasher.finish() as u32
}

/// The entries between a shard's cursor and the next range that is rejected as a whole.
fn undecided(no: u16, shard: &ShardProgress, ranges: &[RejectedRange]) -> UndecidedEntries {
    let rejected = ranges.iter().filter(|range| {
        (range.shard, range.generation) == (no, shard.generation)
            && range.unsold.is_none()
            && range.to_seq > shard.cursor_seq
    });
    let to = rejected.map(|range| range.from_seq.saturating_sub(1)).min();
    UndecidedEntries { from: shard.cursor_seq + 1, to }
}

#[cfg(test)]
pub(crate) mod tests;
