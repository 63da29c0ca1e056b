//! Other seats for sold tickets: the bodies of `PUT …/orders/{number}/seats`, and which seats an
//! order may get.
//!
//! A ticket keeps its id, code, tier and price. So a seat of another tier moves to the ticket's
//! tier first.

use super::{ConcertDefinition, SeatMove, TierDefinition};
use crate::body::{Checked, InvalidField};
use crate::limits::QUANTITY_MAX;
use crate::{SeatMap, SeatSet, Timestamp};
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;
use uuid::Uuid;

/// A seat that a ticket had before staff gave it another.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct FormerSeat {
    /// Its number in the concert's map.
    pub seat: u32,
    /// Time of the change.
    pub until: Timestamp,
}

/// Body of `PUT …/seats`.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ReseatRequest {
    /// Positions of the tickets in the order, from 1. By default all that are not void.
    #[serde(default)]
    pub ticket_numbers: Vec<u16>,
    /// One seat for each of them. A ticket that has one of these keeps it.
    pub seats: SeatSet,
    /// A request with the id of an earlier one changes nothing, and is refused for other seats.
    pub request_id: Option<Uuid>,
    /// Makes the checks, but changes nothing.
    #[serde(default)]
    pub dry_run: bool,
}

impl Checked for ReseatRequest {
    fn check(&self) -> Result<(), InvalidField> {
        if !(1..=u64::from(QUANTITY_MAX)).contains(&self.seats.count()) {
            return Err(InvalidField::new("seats", "must be one for each ticket"));
        }
        Ok(())
    }
}

/// Answer to a [`ReseatRequest`].
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct ReseatAnswer {
    /// False for a dry run, a repetition, and tickets that had these seats.
    pub changed: bool,
    /// Whether the owners of all changed tickets get a mail.
    pub mailed: bool,
    /// For each ticket that changes: from which seat to which.
    pub changes: Vec<String>,
    /// Only in a dry run: the move that must bring seats of another tier to that of the order.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub seat_move: Option<SeatMove>,
}

impl ConcertDefinition {
    /// Whether tickets of `own` may get seats of `other`. House seats count as those of the tier
    /// that they were blocked in.
    pub fn may_reseat(&self, own: &TierDefinition, other: &TierDefinition) -> bool {
        let [own, other] = [own, other].map(|tier| self.house_origin(tier).unwrap_or(tier));
        let terms = |it: &TierDefinition| (it.price, it.wheelchair, it.window(), it.cancelled_at);
        own.tier == other.tier || !other.hidden && terms(own) == terms(other)
    }

    /// Refuses seats that tickets of `own` may not get. Returns the move of those in other tiers.
    pub fn seat_move_for(
        &self,
        own: &TierDefinition,
        seats: &SeatSet,
        map: &SeatMap,
    ) -> Result<Option<SeatMove>, InvalidField> {
        let refuse = |seats: &SeatSet, why: &str| {
            Err(InvalidField::new("seats", format!("{}: {why}", map.describe(seats))))
        };
        let mut unlisted = seats.clone();
        for (tier, found) in self.tiers_of(seats) {
            if !self.may_reseat(own, tier) {
                let (title, price) = (tier.title(), tier.price);
                let why = match price == own.price {
                    true => format!("in {title}, whose tickets are of another kind"),
                    false => format!("in {title}, at another price ({price})"),
                };
                return refuse(&found, &format!("{why}; refund the tickets and issue new ones"));
            }
            unlisted = unlisted.difference(&found);
        }
        if !unlisted.is_empty() {
            return refuse(&unlisted, "not for sale");
        }

        let seats = seats.difference(own.seats.as_ref().unwrap_or(&SeatSet::EMPTY));
        Ok((!seats.is_empty()).then(|| SeatMove { seats, to: Some(own.tier.clone()) }))
    }
}
