//! What an entry would get if its turn came now, so that its buyer knows before.

use inventory::catalog::concert_view::ConcertView;
use inventory::waiting_list::EntryReview;
use orders::waiting_list::stored::StoredListEntry;
use region_api::wire::{WaitingListReason, WaitingListStatus};
use region_api::{ProductNo, TierNo};
use sale::early_rejection::min_quantity;

use crate::app::AppState;
use crate::codes::join_terms::permit_check;

pub(super) struct EntryOutlook {
    pub(super) has_tickets_to_wait_for: bool,
    pub(super) reason: Option<WaitingListReason>,
}

impl EntryOutlook {
    pub(super) fn of(app: &AppState, view: &ConcertView, entry: &StoredListEntry) -> Self {
        if matches!(entry.status, WaitingListStatus::Offered | WaitingListStatus::Ended) {
            return Self { has_tickets_to_wait_for: false, reason: entry.reason };
        }
        let (definition, kept) = (&view.parts().concert.definition, entry.codes());
        let codes = kept.valid(definition, view.codes());
        let review = EntryReview::new(&permit_check(app, view), codes, &entry.tiers);

        let need = min_quantity(entry.quantity, entry.any_quantity).into();
        let is_empty_limit = |pool: &TierNo| {
            definition.tiers[usize::from(*pool)].is_code_limit()
                && view.is_sold_out_for(&[*pool], need)
        };
        let is_used_up = |no: &ProductNo| {
            view.products().get(*no).is_some_and(|it| it.pools.iter().any(is_empty_limit))
        };
        let is_used_up = review.kept.iter().any(is_used_up);
        let reason = match review.obstacle().map(|obstacle| obstacle.reason) {
            Some(WaitingListReason::CodeUsedUp) if !is_used_up => None,
            None if is_used_up => Some(WaitingListReason::DiscountGone),
            reason => reason,
        };
        Self { has_tickets_to_wait_for: !review.open.is_empty(), reason }
    }
}
