//! The state of a ticket in the export, and in the details of an order.

use serde::{Deserialize, Serialize};

/// The state of a line in the list of tickets.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum ExportedState {
    /// Admits its holder.
    Valid,
    /// Has admitted its holder.
    Used,
    /// Void until a dispute about its payment is decided.
    Disputed,
    /// Void for good.
    Refunded,
    /// A payment that bought no ticket, and whose balance at the provider is not 0.
    NoTicket,
    /// Voided by staff, and still paid.
    Void,
}

impl ExportedState {
    /// Its name in JSON and in the file.
    pub fn as_str(self) -> &'static str {
        match self {
            Self::Valid => "valid",
            Self::Used => "used",
            Self::Disputed => "disputed",
            Self::Refunded => "refunded",
            Self::NoTicket => "no_ticket",
            Self::Void => "void",
        }
    }
}
