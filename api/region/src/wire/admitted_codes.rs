//! `POST /v1/tickets/admitted`: a backup region reports which codes it has admitted. Its copies may
//! lack a transfer, so only the selling region knows whether a code was replaced.

use crate::body::{Checked, InvalidField};
use crate::units::Timestamp;
use serde::{Deserialize, Serialize};
use uuid::Uuid;

/// The code of one admission.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct AdmittedCode {
    /// Id of the ticket.
    pub ticket: Uuid,
    pub holder: Uuid,
    /// Time of the admission.
    pub admitted_at: Timestamp,
}

/// Body of `POST /v1/tickets/admitted`.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct AdmittedCodes {
    /// Repetitions have no effect.
    pub codes: Vec<AdmittedCode>,
}

impl Checked for AdmittedCodes {
    fn check(&self) -> Result<(), InvalidField> {
        let most = crate::limits::ADMITTED_CODES_PER_MESSAGE_MAX;
        if self.codes.len() > most {
            return Err(InvalidField::new("codes", format!("more than {most} codes")));
        }
        Ok(())
    }
}
