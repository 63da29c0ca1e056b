//! Finds the regions and tiers of a concert's books in the arbiters' state.

use crate::concert_books::ConcertBooks;
use quota_protocol::issuer::{Issuer, RegionState};
use quota_protocol::{PoolId, RegionId, TierId};

pub(crate) fn is_written_off(issuer: &Issuer, region: &RegionId) -> bool {
    issuer
        .regions()
        .get(region)
        .is_some_and(|registered| registered.state == RegionState::WrittenOff)
}

pub(crate) fn pool_id(books: &ConcertBooks, tier: &str) -> Option<PoolId> {
    Some(PoolId {
        concert: books.state.concert.as_str().parse().ok()?,
        tier: TierId::new(tier).ok()?,
    })
}
