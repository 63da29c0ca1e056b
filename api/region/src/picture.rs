//! Uploaded pictures of concerts. A picture never changes, so its id and its address follow from
//! its content.

use serde::{Deserialize, Serialize};
use sha2::{Digest as _, Sha256};
use std::fmt;
use std::str::FromStr;
use utoipa::ToSchema;

/// The SHA-256 of a stored picture, in 64 hexadecimal digits.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, Serialize, Deserialize, ToSchema)]
#[serde(try_from = "String", into = "String")]
#[schema(value_type = String, pattern = "^[0-9a-f]{64}$")]
pub struct PictureId([u8; 32]);

/// A text is no id of a picture.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
#[error("must be the 64 hexadecimal digits of an uploaded picture")]
pub struct PictureIdError;

/// The sizes in which a picture is stored.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub enum PictureSize {
    /// For previews of links, and for calendars.
    Full,
    /// For pages.
    Small,
}

/// Answer to `POST /v1/pictures`.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct StoredPicture {
    /// The value for `picture` in a concert's definition.
    pub picture: PictureId,
    /// Width in pixels.
    pub width: u32,
    /// Height in pixels.
    pub height: u32,
    /// Size of the JPEG file.
    pub bytes: u64,
}

impl PictureId {
    /// The id of a picture with this file in full size.
    pub fn of(jpeg: &[u8]) -> Self {
        Self(Sha256::digest(jpeg).into())
    }

    /// The path at a node's public port. Operators find it below `/v1`, or below `/console`.
    pub fn path(&self, size: PictureSize) -> String {
        match size {
            PictureSize::Full => format!("/pictures/{self}.jpg"),
            PictureSize::Small => format!("/pictures/{self}-small.jpg"),
        }
    }

    /// Reads the last segment of [`Self::path`].
    pub fn parse_file_name(name: &str) -> Option<(Self, PictureSize)> {
        let stem = name.strip_suffix(".jpg")?;
        Some(match stem.strip_suffix("-small") {
            Some(id) => (id.parse().ok()?, PictureSize::Small),
            None => (stem.parse().ok()?, PictureSize::Full),
        })
    }
}

impl FromStr for PictureId {
    type Err = PictureIdError;

    fn from_str(text: &str) -> Result<Self, PictureIdError> {
        let mut bytes = [0; 32];
        hex::decode_to_slice(text, &mut bytes).or(Err(PictureIdError))?;
        Ok(Self(bytes))
    }
}

impl TryFrom<String> for PictureId {
    type Error = PictureIdError;

    fn try_from(text: String) -> Result<Self, PictureIdError> {
        text.parse()
    }
}

impl From<PictureId> for String {
    fn from(id: PictureId) -> Self {
        hex::encode(id.0)
    }
}

impl fmt::Display for PictureId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&hex::encode(self.0))
    }
}
