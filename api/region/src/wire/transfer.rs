//! Transfers of tickets: `/v1/tickets/{ticket}/transfer` and `POST /v1/tickets/{ticket}/accept`.

use crate::body::{Checked, InvalidField};
use crate::transfer_key::TransferKey;
use serde::{Deserialize, Serialize};
use std::fmt;
use utoipa::ToSchema;
use uuid::Uuid;

/// What transfers have made of a ticket, for the user who sees it.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub enum TicketTransfer {
    /// The user bought it, and somebody else has it now. It is `void` and has an empty `code`.
    Given,
    /// The user has accepted it. Its `reservation` is empty, unless the user is its buyer.
    Received,
}

/// The open link of a ticket. Both fields are null if there is none.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct TransferOffer {
    /// The secret with which anybody can accept the ticket.
    pub key: Option<String>,
    /// The page that accepts it, with the key.
    pub url: Option<String>,
}

/// Body of `POST /v1/tickets/{ticket}/accept`.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct AcceptTransferRequest {
    /// The `key` of the owner's link.
    #[schema(pattern = "^[0-9a-fA-F]{32}$")]
    pub key: String,
    /// Gets the ticket by mail, in the language of the header `Accept-Language`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub email: Option<String>,
    /// The new name on the ticket. Required if the concert is `named`, and ignored otherwise.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub name: Option<String>,
}

impl Checked for AcceptTransferRequest {
    fn check(&self) -> Result<(), InvalidField> {
        match TransferKey::parse(&self.key) {
            Some(_) => Ok(()),
            None => Err(InvalidField::new("key", "must be 32 hexadecimal digits")),
        }
    }
}

/// Hides the key: whoever has it can take the ticket.
impl fmt::Debug for TransferOffer {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("TransferOffer(…)")
    }
}

/// Hides the key: whoever has it can take the ticket.
impl fmt::Debug for AcceptTransferRequest {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("AcceptTransferRequest(…)")
    }
}

/// A transferred ticket in the list for doors.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct CurrentHolder {
    /// The holder in the only code that admits: its bytes 17 to 32, counted from 0.
    pub holder: Uuid,
    /// How often the ticket was transferred. Of two lists, the one with more is newer.
    pub transfers: u32,
}
