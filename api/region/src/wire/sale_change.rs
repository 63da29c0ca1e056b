//! `POST /v1/concerts/{concert}/reopen` and `PUT /v1/concerts/{concert}/notice` of operators, at
//! the arbiters or at a standalone region, and `…/end-queue` at any region.

use crate::body::{BodyError, Checked, InvalidField};
use crate::limits;
use crate::units::Timestamp;
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;
use uuid::Uuid;

/// Body of `POST /v1/concerts/{concert}/reopen`.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct ReopenRequest {
    /// When the sale closes again. Required if its closing time has passed.
    #[serde(default)]
    pub sale_closes_at: Option<Timestamp>,
}

impl ReopenRequest {
    /// Parses the body, which may be empty.
    pub fn parse(body: &[u8]) -> Result<Self, BodyError> {
        if body.is_empty() { Ok(Self::default()) } else { crate::body::parse(body) }
    }

    /// Refuses a sale that would close at `closes_at`, if it could not be open until then.
    pub fn check_closing_time(
        closes_at: Option<Timestamp>,
        opens_at: Timestamp,
        now: Timestamp,
    ) -> Result<(), InvalidField> {
        let message = match closes_at {
            Some(at) if at <= now => format!("{at} has passed; give a later closing time"),
            Some(at) if at <= opens_at => "must be after sale_opens_at".to_owned(),
            _ => return Ok(()),
        };
        Err(InvalidField::new("sale_closes_at", message))
    }
}

impl Checked for ReopenRequest {
    fn check(&self) -> Result<(), InvalidField> {
        Ok(())
    }
}

/// Answer of `GET /v1/concerts/{concert}/end-queue`.
#[derive(Debug, Clone, Copy, Serialize, Deserialize)]
pub struct WaitingBuyers {
    /// Buyers in this region's queue, there or away.
    pub waiting: u64,
}

/// Body of `POST /v1/concerts/{concert}/end-queue`.
#[derive(Debug, Clone, Copy, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct EndQueueRequest {
    /// Chosen by the caller. A repeat with the same id rejects nobody who has joined since.
    pub request_id: Uuid,
}

impl Checked for EndQueueRequest {
    fn check(&self) -> Result<(), InvalidField> {
        Ok(())
    }
}

/// Body of `PUT /v1/concerts/{concert}/notice`.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct NoticeRequest {
    /// Message to everybody who waits: plain text of up to 300 characters. Null removes it.
    pub notice: Option<String>,
}

impl Checked for NoticeRequest {
    fn check(&self) -> Result<(), InvalidField> {
        let Some(notice) = &self.notice else { return Ok(()) };
        let most = limits::NOTICE_MAX_CHARS;
        let message = if notice.trim().is_empty() {
            "must not be empty; null removes it".to_owned()
        } else if crate::title::is_longer_than(notice, most)
            || notice.len() > most * limits::CHARACTER_MAX_BYTES
        {
            format!("longer than {most} characters")
        } else if notice.chars().any(char::is_control) {
            "must be one line without control characters".to_owned()
        } else {
            return Ok(());
        };
        Err(InvalidField::new("notice", message))
    }

    fn clean_texts(&mut self) {
        if let Some(notice) = &mut self.notice {
            super::definition_checks::clean_invalid_line(notice);
        }
    }
}
