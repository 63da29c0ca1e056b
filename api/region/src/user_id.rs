//! The id of a buyer: a guest, or the subject of a JWT.

use crate::limits;
use std::fmt;
use std::str::FromStr;
use uuid::Uuid;

/// Identity of a buyer.
#[derive(Clone, PartialEq, Eq, Hash)]
pub enum UserId {
    /// A guest: 16 random bytes.
    Guest([u8; 16]),
    /// The `sub` of a JWT.
    Subject(Subject),
}

/// The `sub` of a JWT: 1..=255 bytes, no control characters.
#[derive(Clone, PartialEq, Eq, Hash)]
pub struct Subject(pub(crate) Box<str>);

/// Why a subject was refused.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("a subject is 1 to 255 bytes without control characters")]
pub struct SubjectError;

impl Subject {
    /// Checks and takes a subject.
    pub fn new(subject: &str) -> Result<Self, SubjectError> {
        let fits = (1..=limits::SUBJECT_MAX_BYTES).contains(&subject.len());
        if fits && !subject.chars().any(char::is_control) {
            Ok(Self(subject.into()))
        } else {
            Err(SubjectError)
        }
    }
    /// As text.
    pub fn as_str(&self) -> &str {
        &self.0
    }
}

impl UserId {
    /// Whether this is a guest.
    pub fn is_guest(&self) -> bool {
        matches!(self, UserId::Guest(_))
    }
}

/// Before a guest's id in `user_id`.
const GUEST_PREFIX: &str = "guest:";

/// As `user_id` of the API: `guest:<uuid>`, or the subject itself.
impl fmt::Display for UserId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            UserId::Guest(id) => write!(f, "{GUEST_PREFIX}{}", Uuid::from_bytes(*id)),
            UserId::Subject(subject) => f.write_str(&subject.0),
        }
    }
}

/// Reads a `user_id` of the API.
impl FromStr for UserId {
    type Err = SubjectError;
    fn from_str(text: &str) -> Result<Self, SubjectError> {
        match text.strip_prefix(GUEST_PREFIX).and_then(|id| id.parse::<Uuid>().ok()) {
            Some(id) => Ok(UserId::Guest(id.into_bytes())),
            None => Subject::new(text).map(UserId::Subject),
        }
    }
}

/// Never the id itself: logs must not tell who bought.
impl fmt::Debug for UserId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(if self.is_guest() { "UserId(guest)" } else { "UserId(subject)" })
    }
}
