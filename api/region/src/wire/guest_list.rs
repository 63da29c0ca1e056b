//! Bodies of `POST /v1/concerts/{concert}/issue-preview`, which tells what the issuing of a guest
//! list would do.

use super::{IssueRequest, PaidBy};
use crate::TierName;
use crate::body::{Checked, InvalidField};
use crate::limits::GUESTS_PER_QUESTION_MAX;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use uuid::Uuid;

/// The request.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct GuestQuestion {
    /// The guests, without names.
    pub guests: Vec<GuestTickets>,
}

impl Checked for GuestQuestion {
    fn check(&self) -> Result<(), InvalidField> {
        if self.guests.len() > GUESTS_PER_QUESTION_MAX {
            return Err(InvalidField::new("guests", format!("at most {GUESTS_PER_QUESTION_MAX}")));
        }
        self.guests.iter().try_for_each(|guest| guest.to_request(guest.id).check())
    }
}

#[derive(Debug, Clone, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct GuestTickets {
    /// The `request_id` of the first attempt. Each further one has the next number.
    pub id: Uuid,
    /// Tier, pass or trip.
    pub tier: TierName,
    /// Number of tickets.
    pub quantity: u16,
}

impl GuestTickets {
    /// The request of one attempt, without name and address.
    pub fn to_request(&self, request_id: Uuid) -> IssueRequest {
        IssueRequest {
            request_id,
            tier: self.tier.clone(),
            quantity: self.quantity,
            paid_by: PaidBy::Guest,
            reason: "guest list".to_owned(),
            prices: None,
            name: String::new(),
            email: None,
            language: None,
            identity: None,
            identity_number: None,
            billing_address: None,
            anytime: true,
            first_seat: None,
        }
    }
}

/// What a region knows of a guest.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum GuestState {
    /// A request with this id would issue the tickets.
    New(Uuid),
    /// An earlier request has issued tickets, of which so many were not taken back.
    Known(u16),
    /// The reason why no request can issue them now.
    Refused(String),
}

#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct GuestAnswer {
    /// By the id in the question.
    pub guests: BTreeMap<Uuid, GuestState>,
    /// For each tier, the most tickets that are left in all regions.
    pub unsold_at_most: BTreeMap<TierName, u64>,
    /// False if the region has no mail server.
    pub sends_mails: bool,
}
