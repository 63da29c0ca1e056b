//! Validated names: regions, concerts, tiers.
//!
//! A value of these types is valid: constructors and `Deserialize` apply the same check.

use serde::{Deserialize, Deserializer, Serialize, Serializer, de};
use std::borrow::Borrow;
use std::fmt;
use std::hash::{Hash, Hasher};
use std::str::FromStr;
use utoipa::openapi::RefOr;
use utoipa::openapi::schema::{ObjectBuilder, Schema, Type};

/// Why a name was refused.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("{what} must match {pattern}, got {got:?}")]
pub struct NameError {
    /// Which kind of name.
    pub what: &'static str,
    /// The pattern that it must match.
    pub pattern: &'static str,
    /// The refused text, cut at 40 characters.
    pub got: String,
}

macro_rules! name {
    (
        $(#[$doc:meta])* $type:ident, $what:literal, $pattern:literal, $longest:literal,
        $ok_first:expr, $ok_rest:expr $(, prefix $prefix:literal)?
    ) => {
        $(#[$doc])*
        // Inline, because names are part of every id and every request and must not cost an
        // allocation. The rest of `bytes` is zero, so equality and order of the array are those of
        // the text.
        #[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
        pub struct $type {
            bytes: [u8; $longest],
            len: u8,
        }

        impl $type {
            /// Longest name, in bytes (ASCII).
            pub const LEN_MAX: usize = $longest;

            /// Checks and takes a name.
            pub fn new(name: &str) -> Result<Self, NameError> {
                let mut rest = name.bytes();
                $(if let Some(after) = name.strip_prefix(concat!($prefix, ".")) {
                    rest = after.bytes();
                })?
                let first_ok = rest.next().is_some_and($ok_first);
                if first_ok && name.len() <= $longest && rest.all($ok_rest) {
                    let mut bytes = [0; $longest];
                    bytes[..name.len()].copy_from_slice(name.as_bytes());
                    return Ok(Self { bytes, len: name.len() as u8 });
                }
                let got = name.chars().take(40).collect();
                Err(NameError { what: $what, pattern: $pattern, got })
            }

            /// The name as text.
            pub fn as_str(&self) -> &str {
                std::str::from_utf8(&self.bytes[..usize::from(self.len)])
                    .expect("names are ASCII by construction")
            }
        }
        impl TryFrom<String> for $type {
            type Error = NameError;
            fn try_from(name: String) -> Result<Self, NameError> {
                Self::new(&name)
            }
        }
        impl From<$type> for String {
            fn from(name: $type) -> String {
                name.as_str().to_owned()
            }
        }
        impl FromStr for $type {
            type Err = NameError;
            fn from_str(name: &str) -> Result<Self, NameError> {
                Self::new(name)
            }
        }
        impl AsRef<str> for $type {
            fn as_ref(&self) -> &str {
                self.as_str()
            }
        }
        // With `Hash` of the text, maps by name can be asked with a `&str`.
        impl Borrow<str> for $type {
            fn borrow(&self) -> &str {
                self.as_str()
            }
        }
        impl Hash for $type {
            fn hash<H: Hasher>(&self, state: &mut H) {
                self.as_str().hash(state);
            }
        }
        impl fmt::Display for $type {
            fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                f.pad(self.as_str())
            }
        }
        impl fmt::Debug for $type {
            fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                f.write_str(self.as_str())
            }
        }
        impl Serialize for $type {
            fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
                serializer.serialize_str(self.as_str())
            }
        }
        impl<'de> Deserialize<'de> for $type {
            fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
                struct Text;
                impl de::Visitor<'_> for Text {
                    type Value = $type;
                    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                        f.write_str(concat!($what, "'s name"))
                    }
                    fn visit_str<E: de::Error>(self, name: &str) -> Result<$type, E> {
                        $type::new(name).map_err(E::custom)
                    }
                }
                deserializer.deserialize_str(Text)
            }
        }
        impl utoipa::PartialSchema for $type {
            fn schema() -> RefOr<Schema> {
                ObjectBuilder::new()
                    .schema_type(Type::String)
                    .pattern(Some(concat!("^", $("(", $prefix, "[.])?",)? $pattern, "$")))
                    .max_length(Some($longest))
                    .into()
            }
        }
        impl utoipa::ToSchema for $type {}
    };
}

name!(
    /// A region's name: `[a-z0-9][a-z0-9-]{0,15}`.
    RegionName,
    "a region",
    "[a-z0-9][a-z0-9-]{0,15}",
    16,
    |b| b.is_ascii_lowercase() || b.is_ascii_digit(),
    |b| b.is_ascii_lowercase() || b.is_ascii_digit() || b == b'-'
);
name!(
    /// A concert's name: `[a-z0-9][a-z0-9-]{0,31}`.
    ConcertName,
    "a concert",
    "[a-z0-9][a-z0-9-]{0,31}",
    32,
    |b| b.is_ascii_lowercase() || b.is_ascii_digit(),
    |b| b.is_ascii_lowercase() || b.is_ascii_digit() || b == b'-'
);
name!(
    /// A price category's name: `[A-Za-z0-9][A-Za-z0-9_-]{0,15}`.
    CategoryName,
    "a price category",
    "[A-Za-z0-9][A-Za-z0-9_-]{0,15}",
    16,
    |b| b.is_ascii_alphanumeric(),
    |b| b.is_ascii_alphanumeric() || b == b'-' || b == b'_'
);
name!(
    /// A tier's name: `[A-Za-z0-9][A-Za-z0-9_-]{0,15}`. The tiers that servers add for the limits
    /// of codes begin with `code-limit.`, whose dot no seller's tier has.
    TierName, "a tier", "[A-Za-z0-9][A-Za-z0-9_-]{0,15}", 16,
    |b| b.is_ascii_alphanumeric(),
    |b| b.is_ascii_alphanumeric() || b == b'-' || b == b'_',
    prefix "code-limit"
);
