//! The identity of an arbiter's disk.

use std::{fmt, str::FromStr};

use serde::{Deserialize, Serialize};
use uuid::Uuid;

/// A random id that a store gets when it is created. It tells an arbiter with its log from one
/// whose folder was wiped and that could vote a second time in the same term.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(transparent)]
pub struct DiskId(Uuid);

impl DiskId {
    /// The id of a new store.
    pub fn random() -> Self {
        Self(Uuid::new_v4())
    }

    pub(super) fn to_bytes(self) -> [u8; 16] {
        self.0.into_bytes()
    }

    pub(super) fn from_bytes(bytes: &[u8]) -> Option<Self> {
        Uuid::from_slice(bytes).ok().map(Self)
    }
}

impl fmt::Display for DiskId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.fmt(f)
    }
}

impl FromStr for DiskId {
    type Err = uuid::Error;

    fn from_str(text: &str) -> Result<Self, uuid::Error> {
        text.parse().map(Self)
    }
}
