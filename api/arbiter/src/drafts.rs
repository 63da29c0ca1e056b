//! The changes that a draft allows, for the arbiters and for the replay of their log.

use quota_protocol::{ConcertId, Issuer};
use region_api::{InvalidField, Timestamp, wire::ConcertDefinition};

use crate::{channels::ChannelBooks, concerts::tier_totals};

/// Like [`ConcertDefinition::check_change`]. A draft may also replace its tiers, while no pool and
/// no channel names them.
///
/// # Errors
/// With the field.
pub fn check_replacement(
    issuer: &Issuer,
    channels: &ChannelBooks,
    concert: ConcertId,
    before: &ConcertDefinition,
    after: &ConcertDefinition,
) -> Result<(), InvalidField> {
    if before.draft
        && issuer.pools_of(concert).next().is_none()
        && tier_totals(concert, before).all(|(pool, _)| !channels.tiers.contains_key(&pool))
    {
        return after.check_change(&before.without_products());
    }
    after.check_change(before)
}

/// Whether a change makes a draft of a concert that may have buyers, which is refused.
pub fn is_late_draft(
    before: &ConcertDefinition,
    after: &ConcertDefinition,
    has_pools: bool,
    now: Timestamp,
) -> bool {
    after.draft && !before.draft && (has_pools || before.joins_open_at() <= now)
}
