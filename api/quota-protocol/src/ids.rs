//! Names, numbers and database identities that the protocol uses as keys. Constructors and
//! `Deserialize` make the same checks, so every value is valid. All types are `Copy`.

use std::{borrow::Cow, fmt, str::FromStr};

use serde::{Deserialize, Deserializer, Serialize, Serializer, de};
use thiserror::Error;

use crate::limits::NAME_SIZE_MAX_BYTES;

/// Why a text is not a valid name, pool or database identity.
#[derive(Clone, Debug, Error, PartialEq, Eq)]
pub enum InvalidIdentifier {
    /// The name is empty or too long.
    #[error("a name must have 1 to {NAME_SIZE_MAX_BYTES} bytes; this one has {0}")]
    Length(usize),
    /// The name has a character that is not allowed there.
    #[error(
        "a name consists of letters, digits, '-', '_' and '.', and starts with a letter or digit; \
         {0:?} is not allowed"
    )]
    Character(char),
    /// The text is not `concert/tier`.
    #[error("a pool is written as concert/tier")]
    NotAPool,
    /// The text is not `system:timeline:copy`.
    #[error("a database identity is written as system:timeline:copy; copy has 32 hex digits")]
    NotAnIdentity,
}

/// A short ASCII text, stored inline.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
struct InlineName {
    length: u8,
    bytes: [u8; NAME_SIZE_MAX_BYTES],
}

impl InlineName {
    fn new(text: &str) -> Result<Self, InvalidIdentifier> {
        if text.is_empty() || text.len() > NAME_SIZE_MAX_BYTES {
            return Err(InvalidIdentifier::Length(text.len()));
        }
        for (index, character) in text.chars().enumerate() {
            let punctuation = matches!(character, '-' | '_' | '.') && index > 0;
            if !character.is_ascii_alphanumeric() && !punctuation {
                return Err(InvalidIdentifier::Character(character));
            }
        }
        let mut bytes = [0; NAME_SIZE_MAX_BYTES];
        bytes[..text.len()].copy_from_slice(text.as_bytes());
        Ok(Self { length: text.len() as u8, bytes })
    }

    fn as_bytes(&self) -> &[u8] {
        &self.bytes[..usize::from(self.length)]
    }

    fn as_str(&self) -> &str {
        // Cannot fail: `new` accepts only ASCII.
        std::str::from_utf8(self.as_bytes()).unwrap_or_default()
    }
}

/// Implements `Debug` and serde with the text form given by `Display` and `FromStr`.
macro_rules! use_text_form {
    ($name:ident) => {
        impl fmt::Debug for $name {
            fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                fmt::Display::fmt(self, f)
            }
        }

        impl Serialize for $name {
            fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
                serializer.collect_str(self)
            }
        }

        impl<'de> Deserialize<'de> for $name {
            fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
                <Cow<'_, str>>::deserialize(deserializer)?.parse().map_err(de::Error::custom)
            }
        }
    };
}

macro_rules! name_type {
    ($(#[$doc:meta])* $name:ident) => {
        $(#[$doc])*
        #[derive(Clone, Copy, PartialEq, Eq, Hash)]
        pub struct $name(InlineName);

        impl $name {
            /// Checks a name.
            ///
            /// # Errors
            /// If the text is empty, too long, or has a character that is not allowed.
            pub fn new(text: &str) -> Result<Self, InvalidIdentifier> {
                InlineName::new(text).map(Self)
            }

            /// The name as text.
            pub fn as_str(&self) -> &str {
                self.0.as_str()
            }
        }

        impl PartialOrd for $name {
            fn partial_cmp(&self, other: &Self) -> Option<std::cmp::Ordering> {
                Some(self.cmp(other))
            }
        }

        impl Ord for $name {
            fn cmp(&self, other: &Self) -> std::cmp::Ordering {
                self.0.as_bytes().cmp(other.0.as_bytes())
            }
        }

        impl FromStr for $name {
            type Err = InvalidIdentifier;

            fn from_str(text: &str) -> Result<Self, InvalidIdentifier> {
                Self::new(text)
            }
        }

        impl fmt::Display for $name {
            fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                f.write_str(self.as_str())
            }
        }

        use_text_form!($name);
    };
}

name_type!(
    /// Name of a region, as in its certificate.
    RegionId
);
name_type!(
    /// Name of a concert.
    ConcertId
);
name_type!(
    /// Name of a tier, unique within its concert.
    TierId
);
name_type!(
    /// Name of a channel: another system that sells tickets of a pool.
    ChannelId
);

/// One tier of one concert: the unit in which tickets are granted. Written as `concert/tier`.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct PoolId {
    /// The concert.
    pub concert: ConcertId,
    /// The tier.
    pub tier: TierId,
}

impl PoolId {
    /// Sorts before all pools of a concert, and after those of earlier concerts.
    pub(crate) fn before_all_of(concert: ConcertId) -> Self {
        let empty = InlineName { length: 0, bytes: [0; NAME_SIZE_MAX_BYTES] };
        Self { concert, tier: TierId(empty) }
    }
}

impl fmt::Display for PoolId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}/{}", self.concert, self.tier)
    }
}

impl FromStr for PoolId {
    type Err = InvalidIdentifier;

    fn from_str(text: &str) -> Result<Self, InvalidIdentifier> {
        let (concert, tier) = text.split_once('/').ok_or(InvalidIdentifier::NotAPool)?;
        Ok(Self { concert: concert.parse()?, tier: tier.parse()? })
    }
}

use_text_form!(PoolId);

/// Identity of one physical database. A restored copy and a promoted standby have the same rows as
/// the original, but another identity. Written as `system:timeline:copy`.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct DatabaseIdentity {
    /// PostgreSQL's system identifier.
    pub system: u64,
    /// PostgreSQL's timeline, which each promotion raises.
    pub timeline: u32,
    /// Random number that an operator's tools renew with every restore and promotion.
    pub copy: u128,
}

impl fmt::Display for DatabaseIdentity {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}:{}:{:032x}", self.system, self.timeline, self.copy)
    }
}

impl FromStr for DatabaseIdentity {
    type Err = InvalidIdentifier;

    fn from_str(text: &str) -> Result<Self, InvalidIdentifier> {
        let invalid = InvalidIdentifier::NotAnIdentity;
        let parts = text.split(':').collect::<Vec<_>>();
        let [system, timeline, copy] = parts[..] else { return Err(invalid) };
        match (system.parse(), timeline.parse(), u128::from_str_radix(copy, 16)) {
            (Ok(system), Ok(timeline), Ok(copy_number)) if copy.len() == 32 => {
                Ok(Self { system, timeline, copy: copy_number })
            }
            _ => Err(invalid),
        }
    }
}

use_text_form!(DatabaseIdentity);

macro_rules! number_type {
    ($(#[$doc:meta])* $name:ident($number:ty)) => {
        $(#[$doc])*
        #[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
        #[derive(Serialize, Deserialize)]
        #[serde(transparent)]
        pub struct $name($number);

        impl $name {
            /// Wraps a plain number.
            pub const fn new(number: $number) -> Self {
                Self(number)
            }

            /// The plain number.
            pub const fn get(self) -> $number {
                self.0
            }
        }

        impl fmt::Display for $name {
            fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                fmt::Display::fmt(&self.0, f)
            }
        }
    };
}

number_type!(
    /// Number of a region's registration. Every registration and every write-off raises it.
    /// Messages of another epoch have no effect.
    Epoch(u64)
);

impl Epoch {
    /// The following epoch.
    #[must_use]
    pub const fn next(self) -> Self {
        Self(self.0 + 1)
    }

    /// The epoch before this one.
    #[must_use]
    pub const fn previous(self) -> Self {
        Self(self.0.saturating_sub(1))
    }
}

number_type!(
    /// Number of the arbiters' life: every restore from a backup begins a new one.
    ///
    /// The lower 32 bits are random, the upper bits count. A plain count would repeat if an
    /// operator restored the same backup twice, and regions would then accept messages of the other
    /// life. With random bits two incarnations always differ, and regions follow the higher one.
    /// Create them with [`Incarnation::following`].
    Incarnation(u64)
);

impl Incarnation {
    const RANDOM_BITS: u32 = 32;

    /// How many incarnations came before, as far as their operator knew.
    pub const fn count(self) -> u64 {
        self.0 >> Self::RANDOM_BITS
    }

    /// A new incarnation, higher than this one. Pass a new random number each time.
    #[must_use]
    pub fn following(self, random: u32) -> Self {
        let random = if mutated!(RepeatsIncarnation) { 0 } else { random };
        Self((self.count() + 1) << Self::RANDOM_BITS | u64::from(random))
    }
}

number_type!(
    /// Number of one buyer's order in a region, for instance a UUID. The tickets of an order are
    /// held, released, sold and refunded together.
    OrderId(u128)
);

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    #[test]
    fn pools_are_written_as_concert_slash_tier() {
        let parse = |text: &str| match text.parse::<PoolId>() {
            Ok(pool) => format!("{} of {}", pool.tier, pool.concert),
            Err(error) => error.to_string(),
        };
        assert_eq!(parse("demo/A"), "A of demo");
        assert_eq!(parse("demo"), "a pool is written as concert/tier");
        assert_eq!(parse("/A"), "a name must have 1 to 40 bytes; this one has 0");
        assert!(parse("demo/A/B").ends_with("'/' is not allowed"));
        assert!(parse("-x/A").ends_with("'-' is not allowed"));
    }

    #[test]
    fn invalid_identifiers_are_rejected_when_a_message_is_read() {
        assert!(serde_json::from_str::<RegionId>("\"east\"").is_ok());
        assert!(serde_json::from_str::<RegionId>("\"ea st\"").is_err());
        assert!(serde_json::from_str::<RegionId>("\"\"").is_err());
        assert!(serde_json::from_str::<DatabaseIdentity>("\"1:2:3\"").is_err());
    }

    proptest! {
        #[test]
        fn identities_are_read_as_they_were_written(system: u64, timeline: u32, copy: u128) {
            let identity = DatabaseIdentity { system, timeline, copy };
            prop_assert_eq!(identity.to_string().parse::<DatabaseIdentity>(), Ok(identity));
        }

        #[test]
        fn names_sort_like_their_text(
            a in "[a-zA-Z0-9][a-zA-Z0-9._-]{0,8}",
            b in "[a-zA-Z0-9][a-zA-Z0-9._-]{0,8}",
        ) {
            let (left, right) = (RegionId::new(&a).unwrap(), RegionId::new(&b).unwrap());
            prop_assert_eq!(left.cmp(&right), a.cmp(&b));
        }
    }
}
