//! Whether there is demand for the tickets that a buyer wants to return: their tier is sold out in
//! all regions, or somebody in this region waits for them. With a waiting list, only a waiting
//! buyer of any region counts whom the return would serve.
//!
//! One entry of the queue or the deferred queue that accepts the tier allows a return of any size.
//! A tier is sold out if no region has a ticket that is free or on hold; tickets of channels do not
//! count. If only single seats are left, it is sold out for a return that frees a pair. A region
//! without contact to the arbiters counts only waiting buyers. A returned ticket ends the sold-out
//! state, but simultaneous returns may all be accepted.

use common::http::Refusal;
use inventory::catalog::concert_view::ConcertView;
use inventory::waiting_list;
use orders::payments::refunds::sql::waiting_buyers;
use queue::QueueEntry;
use region_api::wire::{ConcertState, Product, Reservation};
use region_api::{ProductNo, TierNo, unpack_products};
use sale::early_rejection::min_quantity;
use uuid::Uuid;

use crate::app::AppState;
use crate::concerts::lookup;
use crate::limits::RETURN_DEMAND_ENTRIES_MAX;

/// Whether the concert takes these tickets of an order back as far as demand is concerned: always,
/// unless it is `refundable_if_wanted`. Seats are wanted only by a buyer to whom they give a run.
pub(super) async fn is_wanted(
    app: &AppState,
    order: &Reservation,
    tickets: &[Uuid],
) -> Result<bool, Refusal> {
    let view = lookup::find_concert(app, order.concert.as_str()).await?;
    if !view.parts().concert.definition.refundable_if_wanted {
        return Ok(true);
    }
    let is_over =
        matches!(view.state(app.catalog.now_ms()), ConcertState::Closed | ConcertState::Cancelled);
    let product = order.tier.as_ref().and_then(|name| view.products().named(name.as_str()));
    let Some(product) = product.filter(|_| !is_over) else { return Ok(false) };

    // No tier of a pass has seats.
    let (concert_id, tier) = (view.concert_id(), product.pools[0]);
    let has_seats = view.stock(tier).longest_free_run.is_some();
    let longest = match has_seats {
        true => waiting_buyers::load_run_after_return(&app.db, concert_id, tier, tickets).await?,
        false => u32::MAX,
    };
    let concert = &view.parts().concert;
    if concert.definition.waiting_list_hold_ms.is_some() {
        let mut peers: Vec<_> = app.peers.clients().cloned().collect();
        peers.retain(|peer| !app.backups.is_gone(&peer.region));
        let survey = Box::pin(waiting_list::survey(&app.services, &peers, concert)).await?;
        let is_returned = |it: &&Uuid| tickets.contains(it) && !order.refunded_tickets.contains(it);
        let returned = order.tickets.iter().filter(is_returned).count() as u64;
        return Ok(survey.wants_return(product.number, returned, longest.into()));
    }
    let fits = |need: u16| u32::from(need) <= longest;

    // Nobody can wait for a sold-out tier. A full hall often keeps some single seats unsold.
    let frees_pair = has_seats && fits(2);
    let freed = if frees_pair { 2 } else { 1 };
    if product.pools.iter().any(|&pool| view.is_sold_out_for(&[pool], freed)) {
        return Ok(true);
    }

    let helped = helped_products(&view, product);
    // Entries move from the queue to the deferred queue, so in this order none is missed.
    let heads = waiting_buyers::load_queue_heads(&app.db, concert_id).await?;
    let queued = app.queue.read_shards(view.queue(), &heads, RETURN_DEMAND_ENTRIES_MAX).await?;
    // Rejected and cancelled entries stay in the queue until the cursor passes them.
    let waits = |QueueEntry { entry, item, .. }: &QueueEntry| {
        let need = min_quantity(item.quantity.into(), item.any_quantity);
        unpack_products(&item.tiers).any(|wish| helped.contains(&wish))
            && fits(need)
            && view.range_rejection_for(*entry, need, &item.tiers).is_none()
            && !view.parts().cancelled.contains(entry)
            && !app.catalog.is_cancelled(concert_id, *entry)
    };
    if queued.iter().flatten().any(waits) {
        return Ok(true);
    }
    let smallest = waiting_buyers::load_smallest_order_of_any(&app.db, concert_id, &helped).await?;
    Ok(smallest.is_some_and(fits))
}

/// The returned product, and those that share with it a tier in which an order may not fit.
fn helped_products(view: &ConcertView, returned: &Product) -> Vec<ProductNo> {
    let largest_order = u64::from(view.parts().concert.definition.max_per_order);
    let is_freed = |pool: &TierNo| {
        returned.pools.contains(pool) && view.stock(*pool).available() < largest_order
    };
    let is_helped = |it: &&Product| it.number == returned.number || it.pools.iter().any(is_freed);
    view.products().iter().filter(is_helped).map(|it| it.number).collect()
}
