//! Reads the version of stored JSON before the rest, whose form depends on it.

use serde::Deserialize;

#[derive(Deserialize)]
struct VersionOnly {
    version: u32,
}

/// The `version` field of a JSON object.
pub fn read_version(json: &[u8]) -> Result<u32, serde_json::Error> {
    serde_json::from_slice::<VersionOnly>(json).map(|object| object.version)
}
