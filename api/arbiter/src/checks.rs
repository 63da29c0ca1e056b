//! `POST /v1/checks`: results that only `ops` knows, for the console's readiness list.
//!
//! `ops` sends them to every arbiter. They are not in the log: an arbiter that restarts knows none.

use region_api::{InvalidField, body::Checked};
use serde::{Deserialize, Serialize};

use crate::limits::TEXT_MAX_CHARS;

/// The result of a command.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct CheckReport {
    /// The subject.
    pub check: OperatorCheck,
    /// Whether all was well.
    pub passed: bool,
    /// The result in a few words.
    pub summary: String,
    /// With [`OperatorCheck::Watch`]: the findings that the leader cannot make itself.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub findings: Vec<crate::overview::ConsoleAlarm>,
}

/// A check that a command of `ops` makes.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum OperatorCheck {
    /// `ops status`
    Edges,
    /// `ops backup create`
    Backup,
    /// `ops load`
    LoadTest,
    /// `ops verify`
    Books,
    /// `ops alerts watch`
    Watch,
}

impl Checked for CheckReport {
    fn check(&self) -> Result<(), InvalidField> {
        if self.summary.chars().count() > TEXT_MAX_CHARS {
            let message = format!("must be at most {TEXT_MAX_CHARS} characters");
            return Err(InvalidField::new("summary", message));
        }
        Ok(())
    }
}
