//! Limits a join to the stock that is not sold out or kept for the waiting list.
//!
//! The allocator knows no list. So a join that accepts several tiers or fewer tickets is narrowed
//! here, and its retry may differ from the stored entry.

use common::http::Refusal;
use inventory::catalog::concert_view::ConcertView;
use queue::{AcceptedJoin, JoinError, Queue, QueueItem};
use region_api::{Code, ProductNo, TierPreferences, pack_products, unpack_products};
use uuid::Uuid;

/// Removes the list's tickets from a join. `sold_out` if no others can serve it.
pub(super) fn narrow(view: &ConcertView, item: &mut QueueItem) -> Result<(), Refusal> {
    let need = if item.any_quantity { 1 } else { u64::from(item.quantity) };
    if !view.parts().concert.awaits_draw() && view.is_sold_out_for(&item.tiers, need) {
        return Err(Refusal::new(Code::SoldOut, "all requested tiers are sold out in all regions"));
    }
    if view.is_kept_for_list(&item.tiers, need) {
        let detail = "the remaining tickets of the requested tiers are kept for the waiting list";
        return Err(Refusal::new(Code::SoldOut, detail));
    }

    if may_narrow(view, item) {
        let only = |no: &ProductNo| pack_products::<TierPreferences>([*no]);
        let is_open = |no: &ProductNo| !view.is_kept_for_list(&only(no), need);
        item.tiers = pack_products(unpack_products(&item.tiers).filter(is_open));
        let first = unpack_products(&item.tiers).find(|no| !view.is_sold_out_for(&only(no), need));
        if let Some(open) = first.and_then(|tier| view.open_tickets(tier)) {
            item.quantity = item.quantity.min(u8::try_from(open).unwrap_or(u8::MAX));
        }
    }
    Ok(())
}

/// Whether two attempts of this join may be narrowed in different ways.
pub(super) fn may_narrow(view: &ConcertView, item: &QueueItem) -> bool {
    let definition = &view.parts().concert.definition;
    let has_own_end = |no| view.products().get(no).is_some_and(|it| it.sale_ends_at.is_some());
    (unpack_products(&item.tiers).count() > 1 || item.any_quantity)
        && (definition.waiting_list_hold_ms.is_some()
            || unpack_products(&item.tiers).any(has_own_end))
}

/// Finds the undecided or held entry of a request whose id Redis has with other content. `Conflict`
/// unless that content is a part of `whole`.
pub(super) async fn find_narrowed(
    queue: &Queue,
    view: &ConcertView,
    whole: QueueItem,
) -> Result<Option<AcceptedJoin>, JoinError> {
    let any_request = QueueItem { request_id: Uuid::new_v4(), ..whole.clone() };
    let found = queue.find_entry(view.queue(), any_request).await?;
    let is_retry = found.as_ref().is_none_or(|joined| is_part_of(view, &joined.item, &whole));
    if is_retry { Ok(found) } else { Err(JoinError::Conflict) }
}

fn is_part_of(view: &ConcertView, part: &QueueItem, whole: &QueueItem) -> bool {
    let fewest = if whole.any_quantity { 1 } else { whole.quantity };
    let kept =
        || unpack_products(&part.tiers).map(|no| view.parts().concert.definition.sold_as(no));
    part.any_quantity == whole.any_quantity
        && (fewest..=whole.quantity).contains(&part.quantity)
        && unpack_products(&whole.tiers).filter(|no| kept().any(|it| it == *no)).eq(kept())
}
