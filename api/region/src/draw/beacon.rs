//! The public random value of a draw: a round of drand's chain `quicknet`, whose scheme is
//! `bls-unchained-g1-rfc9380`. Constants from drand's announcement of 2023-10-16.
//!
//! A round has exactly one valid signature, because other encodings and points outside the subgroup
//! are refused. Otherwise an operator could choose among several seeds.

use super::lines::{LineError, parse_hex};
use crate::Timestamp;
use drand_verify::{G2PubkeyRfc, Pubkey as _};
use std::fmt;
use std::str::FromStr;

/// drand's own relay for quicknet. A round is at `/public/ROUND` below it.
pub const QUICKNET_URL: &str =
    "https://api.drand.sh/52db9ba70e0cc0f6eaf7803dd07447a1f5477735fd3f661792ba94600c84e971";

const QUICKNET_KEY: &str = "\
    83cf0f2896adee7eb8b5f01fcad3912212c437e0073e911fb90022d3e760183c\
    8c4b450b6a0a6c3ac6a5776a2d1064510d1fec758c921cc22b0e17e63aaf4bcb\
    5ed66304de9cf809bd274ca73bab4af5a6e9c76a4bc09e76eae8991ef5ece45a";
const GENESIS_MS: u64 = 1_692_803_367_000;
const PERIOD_MS: u64 = 3_000;
/// The flag of the point at infinity in the first byte. As a key, it accepts any round.
const INFINITY_FLAG: u8 = 0x40;

/// The first round that is published at or after `at`.
pub fn round_at(at: Timestamp) -> u64 {
    at.ms().saturating_sub(GENESIS_MS).div_ceil(PERIOD_MS) + 1
}

/// When a round is published.
pub fn time_of_round(round: u64) -> Timestamp {
    Timestamp::from_ms(GENESIS_MS).plus_ms(round.saturating_sub(1).saturating_mul(PERIOD_MS))
}

/// The signature of a round: a compressed point of BLS12-381 G1.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct BeaconSignature(pub [u8; 48]);

/// The public key of a beacon: a compressed point of G2. By default that of quicknet.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct BeaconKey([u8; 96]);

/// Why a beacon's key or signature was refused.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum BeaconError {
    /// The text has the wrong length or other characters.
    #[error(transparent)]
    Text(#[from] LineError),
    /// The bytes are no key.
    #[error("the beacon's key is no valid point of BLS12-381 G2")]
    InvalidKey,
    /// The bytes are no signature.
    #[error("the beacon's signature is no valid point of BLS12-381 G1")]
    InvalidSignature,
    /// A signature of another round or another beacon.
    #[error("the beacon's key has not made this signature for round {0}")]
    Forged(u64),
}

impl BeaconKey {
    /// Checks that `signature` is the one of `round`. Takes some milliseconds.
    pub fn verify(&self, round: u64, signature: &BeaconSignature) -> Result<(), BeaconError> {
        match self.point()?.verify(round, b"", &signature.0) {
            Ok(true) => Ok(()),
            Ok(false) => Err(BeaconError::Forged(round)),
            Err(_) => Err(BeaconError::InvalidSignature),
        }
    }

    /// Whether this is the key of drand's quicknet.
    pub fn is_quicknet(&self) -> bool {
        *self == Self::default()
    }

    fn point(&self) -> Result<G2PubkeyRfc, BeaconError> {
        let point = G2PubkeyRfc::from_fixed(self.0).ok();
        point.filter(|_| self.0[0] & INFINITY_FLAG == 0).ok_or(BeaconError::InvalidKey)
    }
}

impl Default for BeaconKey {
    fn default() -> Self {
        Self(parse_hex("the key", QUICKNET_KEY).expect("the constant has 192 digits"))
    }
}

/// Accepts capitals and surrounding white space, because people paste keys.
impl FromStr for BeaconKey {
    type Err = BeaconError;
    fn from_str(text: &str) -> Result<Self, BeaconError> {
        let key = Self(parse_hex("the beacon's key", &text.trim().to_ascii_lowercase())?);
        key.point().map(|_| key)
    }
}

impl fmt::Display for BeaconKey {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&hex::encode(self.0))
    }
}
