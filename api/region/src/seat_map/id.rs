//! The id of a seat map.

use serde::{Deserialize, Serialize};
use sha2::{Digest as _, Sha256};
use std::fmt;
use std::str::FromStr;
use utoipa::ToSchema;

/// The SHA-256 of a map's JSON, in 64 hexadecimal digits.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, ToSchema)]
#[serde(try_from = "String", into = "String")]
#[schema(value_type = String, pattern = "^[0-9a-f]{64}$")]
pub struct SeatMapId([u8; 32]);

/// A text is no id of a seat map.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
#[error("a seat map is named by the 64 hexadecimal digits that `ops seats import` prints")]
pub struct SeatMapIdError;

impl SeatMapId {
    /// The id of a map with this JSON.
    pub fn of(json: &[u8]) -> Self {
        Self(Sha256::digest(json).into())
    }
}

impl FromStr for SeatMapId {
    type Err = SeatMapIdError;

    fn from_str(text: &str) -> Result<Self, SeatMapIdError> {
        let mut bytes = [0; 32];
        hex::decode_to_slice(text, &mut bytes).or(Err(SeatMapIdError))?;
        Ok(Self(bytes))
    }
}

impl TryFrom<String> for SeatMapId {
    type Error = SeatMapIdError;

    fn try_from(text: String) -> Result<Self, SeatMapIdError> {
        text.parse()
    }
}

impl From<SeatMapId> for String {
    fn from(id: SeatMapId) -> Self {
        hex::encode(id.0)
    }
}

impl fmt::Display for SeatMapId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&hex::encode(self.0))
    }
}

impl fmt::Debug for SeatMapId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Display::fmt(self, f)
    }
}
