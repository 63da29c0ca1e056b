//! House seats: seats that the seller blocks, for a camera or for guests.
//!
//! Each tier's house seats are a hidden tier of their own, whose name follows from the tier's. So
//! a release knows where they belong, and a definition needs no further field.

use super::{ConcertDefinition, SeatMove, TierDefinition};
use crate::{InvalidField, SeatMap, SeatSet, TierName};
use common_api::limits::TITLE_MAX_CHARS;
use sha2::{Digest as _, Sha256};

const NAME_PREFIX: &str = "house-";
const TITLE_SUFFIX: &str = " (house)";

/// The direction of a [`HouseMove`].
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum HouseAction {
    Block,
    Release,
}

/// The commands that block or release seats.
#[derive(Debug)]
pub struct HouseMove {
    /// The definition with a new tier for them, which has no seats yet.
    pub with_new_tier: Option<ConcertDefinition>,
    pub moved: SeatMove,
}

/// `house-Stalls`. The end of a long name is replaced by a hash of it.
fn house_name(tier: &TierName) -> String {
    let name = format!("{NAME_PREFIX}{tier}");
    if name.len() <= TierName::LEN_MAX {
        return name;
    }
    let hash = Sha256::digest(&name);
    format!("{}-{:02x}{:02x}", &name[..TierName::LEN_MAX - 5], hash[0], hash[1])
}

impl ConcertDefinition {
    /// The tier whose house seats this one has.
    pub fn house_origin(&self, house: &TierDefinition) -> Option<&TierDefinition> {
        let name = house.tier.as_str();
        let may_be = house.hidden && house.seats.is_some() && name.starts_with(NAME_PREFIX);
        self.tiers.iter().find(|tier| may_be && house_name(&tier.tier) == name)
    }

    /// Whether the tier with this name has house seats.
    pub fn is_house_tier(&self, name: &str) -> bool {
        self.tiers.iter().any(|it| it.tier.as_str() == name && self.house_origin(it).is_some())
    }

    /// Whether this tier has house seats whose own tier is not cancelled.
    pub(super) fn has_open_house_seats(&self, tier: &TierName) -> bool {
        let open = self.tiers.iter().filter(|it| it.total > 0 && it.cancelled_at.is_none());
        open.filter_map(|it| self.house_origin(it)).any(|origin| origin.tier == *tier)
    }

    /// The tiers that have some of these seats, each with its part.
    pub(super) fn tiers_of(
        &self,
        seats: &SeatSet,
    ) -> impl Iterator<Item = (&TierDefinition, SeatSet)> {
        let parts =
            self.tiers.iter().filter_map(|it| Some((it, it.seats.as_ref()?.intersection(seats))));
        parts.filter(|(_, part)| !part.is_empty())
    }

    /// Plans to block or release seats of one tier. Leaves out seats that are in no tier, such as
    /// those of companions.
    pub fn plan_house_move(
        &self,
        action: HouseAction,
        chosen: &SeatSet,
        map: &SeatMap,
    ) -> Result<HouseMove, InvalidField> {
        let refuse = |message: String| InvalidField::new("seats", message);
        let (mut origin, mut seats) = (None, SeatSet::EMPTY);
        for (tier, part) in self.tiers_of(chosen) {
            let tier = self.house_origin(tier).unwrap_or(tier);
            if let Some(other) = origin.replace(tier).filter(|other| other.tier != tier.tier) {
                let (one, other) = (other.title(), tier.title());
                return Err(refuse(format!("are in {one} and in {other}; do one tier at a time")));
            }
            seats = seats.union(&part);
        }
        let origin =
            origin.ok_or_else(|| refuse(format!("{}: not for sale", map.describe(chosen))))?;
        if action == HouseAction::Release {
            let moved = SeatMove { seats, to: Some(origin.tier.clone()) };
            return Ok(HouseMove { with_new_tier: None, moved });
        }

        if origin.cancelled_at.is_some() {
            return Err(refuse(format!("are in {}, which is cancelled", origin.title())));
        }
        let name = house_name(&origin.tier);
        let tier = TierName::new(&name).map_err(|error| refuse(error.to_string()))?;
        let moved = SeatMove { seats, to: Some(tier.clone()) };
        if self.is_house_tier(&name) {
            return Ok(HouseMove { with_new_tier: None, moved });
        }
        if self.tiers.iter().any(|it| it.tier == tier) {
            return Err(refuse(format!("need the tier {name}, which must be hidden")));
        }

        let title = origin.title().chars().take(TITLE_MAX_CHARS - TITLE_SUFFIX.len());
        let title = title.chain(TITLE_SUFFIX.chars()).collect();
        let prices = origin.prices.iter().filter(|it| !it.needs_code).cloned().collect();
        let house = TierDefinition { tier, title, prices, hidden: true, ..origin.clone() };
        let mut with_new_tier = self.clone();
        with_new_tier.tiers.push(house.with_seats(SeatSet::EMPTY));
        Ok(HouseMove { with_new_tier: Some(with_new_tier), moved })
    }
}
