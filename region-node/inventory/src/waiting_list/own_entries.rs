//! Turns this region's first entries into the wishes of a round.
//!
//! An entry waits for what its buyer may have now. For its other products it has a second, skipped
//! wish, with which the plan finds the moment at which it is passed.
//!
//! Each round puts an entry's products and codes to the check of a join again, in the entry's own
//! region, so no code reaches another one. With a limited discount, the wish has the pass of the
//! limit and then the plain product, so the plan falls back by itself. If the skipped wish fits the
//! free tickets, one statement drops its products or ends the entry, and stores the mail.

use super::entry_review::{EntryObstacle, EntryReview};
use crate::permits::{KeptCodes, PermitCheck};
use region_api::wire::WaitingListReason;
use region_api::{CodeTable, ProductNo, UserHash, pack_products};
use sale::waiting_list::{ListWish, WishStage};
use std::time::SystemTime;
use store::db::{DbError, ReadColumns as _};
use tokio_postgres::Row;

/// An entry that has to be told if it is passed.
pub(super) struct HinderedEntry {
    pub(super) user: UserHash,
    pub(super) reason: WaitingListReason,
    /// The products for which it goes on waiting.
    pub(super) kept: Vec<ProductNo>,
    /// Changes with each change of the entry.
    pub(super) waiting_since: Option<SystemTime>,
}

/// The first entries of a region.
#[derive(Default)]
pub(super) struct OwnEntries {
    pub(super) wishes: Vec<ListWish>,
    pub(super) hindered: Vec<HinderedEntry>,
}

pub(super) fn read_codes(row: &Row) -> KeptCodes {
    KeptCodes { shared: row.get("codes"), identity: row.identity(), tiers: row.tiers() }
}

impl OwnEntries {
    /// Adds a row of `FIRST_ENTRIES`.
    pub(super) fn add(
        &mut self,
        row: &Row,
        check: &PermitCheck<'_>,
        table: &CodeTable,
    ) -> Result<(), DbError> {
        let (kept, is_busy): (_, bool) = (read_codes(row), row.get("is_skipped"));
        let review = EntryReview::new(check, kept.valid(check.definition, table), &kept.tiers);
        let wish = ListWish {
            stage: if is_busy { WishStage::Skipped } else { WishStage::Waiting },
            place_ms: row.number("place_ms"),
            user: row.user().0,
            quantity: row.small("quantity"),
            any_quantity: row.get("any_quantity"),
            tiers: pack_products(review.open.iter().copied()),
            missed_supply: row.json_or_null("missed_supply")?.unwrap_or_default(),
            has_more: row.get("has_more"),
        };
        self.wishes.push(wish.clone());
        let obstacle = review.obstacle().filter(|_| !is_busy);
        let Some(EntryObstacle { reason, products }) = obstacle else { return Ok(()) };

        // An entry with a used-up code stays, so it must not keep tickets for those behind it. Its
        // second wish keeps their tiers due until the presale ends, or the limit is raised.
        let stays = reason == WaitingListReason::CodeUsedUp;
        let (tiers, has_more) = (pack_products(products.iter().copied()), wish.has_more && !stays);
        self.wishes.push(ListWish { stage: WishStage::Skipped, tiers, has_more, ..wish });
        if !stays || row.get::<_, Option<&str>>("reason") != Some(reason.as_str()) {
            let (user, waiting_since) = (row.user(), row.get("waiting_since"));
            self.hindered.push(HinderedEntry { user, reason, kept: review.kept, waiting_since });
        }
        Ok(())
    }
}
