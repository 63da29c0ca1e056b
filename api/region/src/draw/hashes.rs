//! The hashes of a draw: persons, the seed, and the numbers that order the persons.

use super::lines::{LineError, parse_hex};
use super::{BeaconSignature, DrawName, VERSION_MARK};
use sha2::{Digest as _, Sha256};
use std::fmt;
use std::str::FromStr;

/// A SHA-256 hash: a node of a Merkle tree, or a person's number. Written in hexadecimal.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct DrawHash(pub [u8; 32]);

/// The pseudonym of a user, an identity document or a card in one draw.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct PersonId(pub [u8; 16]);

/// The random value from which all numbers of a draw follow.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct DrawSeed(pub DrawHash);

impl DrawHash {
    pub(super) fn of(parts: &[&[u8]]) -> Self {
        let hash = parts.iter().fold(Sha256::new(), |hash, part| hash.chain_update(part));
        Self(hash.finalize().into())
    }
}

impl PersonId {
    /// `key` is the keyed hash of the user, the identity document or the card.
    pub fn new(draw: &DrawName, key: &[u8; 16]) -> Self {
        let hash = DrawHash::of(&[b"boxoffice-person-1 ", draw.as_str().as_bytes(), b"\n", key]);
        Self(std::array::from_fn(|index| hash.0[index]))
    }
}

impl DrawSeed {
    /// The seed of a draw whose round has this signature.
    pub fn new(draw: &DrawName, beacon: &BeaconSignature) -> Self {
        let name = draw.as_str().as_bytes();
        Self(DrawHash::of(&[VERSION_MARK.as_bytes(), b" ", name, b"\n", &beacon.0]))
    }

    /// A person's number. The lowest one chooses first.
    pub fn number(&self, person: PersonId) -> DrawHash {
        DrawHash::of(&[&self.0.0, &person.0])
    }
}

/// Implements `Display` and `FromStr` in lower-case hexadecimal.
macro_rules! hex_text {
    ($type:ident, $what:literal) => {
        impl fmt::Display for $type {
            fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                f.write_str(&hex::encode(self.0))
            }
        }
        impl FromStr for $type {
            type Err = LineError;
            fn from_str(text: &str) -> Result<Self, LineError> {
                parse_hex($what, text).map(Self)
            }
        }
    };
}
hex_text!(DrawHash, "the hash");
hex_text!(PersonId, "the person");
hex_text!(BeaconSignature, "the signature");
