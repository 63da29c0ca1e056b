//! `POST /v1/tickets/undo-check`: door staff take a check-in back. `POST /v1/tickets/undone`: a
//! backup region reports those that it took back while the selling region was lost.

use crate::body::{Checked, InvalidField};
use crate::limits;
use crate::names::ConcertName;
use crate::units::Timestamp;
use crate::wire::ticket::{TicketRefusal, check_code};
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;
use uuid::Uuid;

/// Why a check-in is taken back.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub enum UndoCause {
    /// Nobody entered with the ticket.
    Mistake,
    /// The guest leaves and may enter again. The ticket cannot be returned.
    Exit,
}

impl UndoCause {
    /// The name in JSON and in the database.
    pub fn as_str(self) -> &'static str {
        match self {
            Self::Mistake => "mistake",
            Self::Exit => "exit",
        }
    }
}

/// Body of `POST /v1/tickets/undo-check`.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct UndoCheckRequest {
    /// Text of the QR code.
    pub code: String,
    /// Why the check-in is taken back.
    pub cause: UndoCause,
    /// The concert of this door. A ticket for another one does not change.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub concert: Option<ConcertName>,
}

impl Checked for UndoCheckRequest {
    fn check(&self) -> Result<(), InvalidField> {
        check_code(&self.code)
    }
}

/// Answer to `POST /v1/tickets/undo-check`.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct UndoCheckAnswer {
    /// Whether this request took a check-in back. False without a `reason` if there was none.
    pub undone: bool,
    /// Why the ticket is not valid.
    pub reason: Option<TicketRefusal>,
    /// With the reason `void`: the ticket was transferred, and has another code now. Missing
    /// otherwise.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub transferred: bool,
    /// Id of the ticket, if genuine.
    pub ticket: Option<Uuid>,
}

/// A check-in that a backup region took back.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct UndoneCheckIn {
    /// Id of the ticket.
    pub ticket: Uuid,
    /// Why it was taken back.
    pub cause: UndoCause,
    /// Time of the check-in. A later one stays in force.
    pub admitted_at: Timestamp,
    /// When it was taken back.
    pub undone_at: Timestamp,
}

/// Body of `POST /v1/tickets/undone`.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct UndoneCheckIns {
    /// Repetitions have no effect.
    pub undone: Vec<UndoneCheckIn>,
}

impl Checked for UndoneCheckIns {
    fn check(&self) -> Result<(), InvalidField> {
        let most = limits::UNDONE_CHECK_INS_PER_MESSAGE_MAX;
        if self.undone.len() > most {
            return Err(InvalidField::new("undone", format!("more than {most} check-ins")));
        }
        Ok(())
    }
}
