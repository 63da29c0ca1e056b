//! Errors as all interfaces write them: RFC 9457 problems with a closed set of codes.
//!
//! Each server maps its errors to a [`Code`] in one place. Statuses, names and titles are here
//! only.

use serde::{Deserialize, Serialize};
use std::borrow::Cow;
use std::fmt;

macro_rules! codes {
    ($($(#[$doc:meta])* $code:ident: $status:literal $name:literal $title:literal,)*) => {
        /// The kind of error, for programs.
        #[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, Serialize, Deserialize, utoipa::ToSchema)]
        #[serde(rename_all = "snake_case")]
        pub enum Code {
            $($(#[$doc])* $code,)*
        }

        impl Code {
            /// All codes, in the order of the API description.
            pub const ALL: [Code; [$($status),*].len()] = [$(Code::$code),*];

            /// HTTP status.
            pub fn status(self) -> u16 {
                match self {
                    $(Code::$code => $status,)*
                }
            }

            /// Its name in JSON.
            pub fn as_str(self) -> &'static str {
                match self {
                    $(Code::$code => $name,)*
                }
            }

            /// The same for every problem of this code.
            pub fn title(self) -> &'static str {
                match self {
                    $(Code::$code => $title,)*
                }
            }

            /// `type` of the problem: a name, not an address.
            pub fn type_uri(self) -> &'static str {
                match self {
                    $(Code::$code => concat!("urn:boxoffice:problem:", $name),)*
                }
            }
        }
    };
}

codes! {
    /// Malformed JSON, wrong type, unknown field, out of bounds.
    InvalidRequest: 400 "invalid_request" "The request is malformed or out of bounds",
    /// No, broken, expired or foreign session token; wrong admin credentials.
    Unauthenticated: 401 "unauthenticated" "A valid session or credential is needed",
    /// The concert asks for a solved challenge first.
    ChallengeRequired: 401 "challenge_required" "A solved challenge is needed first",
    /// A valid session that is not the owner; an admin role that may not.
    Forbidden: 403 "forbidden" "This is not yours to do",
    /// A presale, a hidden tier or a discount without its code; a wrong code.
    CodeRequired: 403 "code_required" "A valid code is needed",
    /// No such concert, reservation, ticket or route.
    NotFound: 404 "not_found" "There is no such thing here",
    /// With `Allow`.
    MethodNotAllowed: 405 "method_not_allowed" "This method is not allowed here",
    /// The state does not allow it; same `request_id`, different content.
    Conflict: 409 "conflict" "The present state does not allow this",
    /// Before the sale.
    SaleNotOpen: 409 "sale_not_open" "The sale has not opened yet",
    /// After the sale.
    SaleClosed: 409 "sale_closed" "The sale is over",
    /// Nothing left anywhere.
    SoldOut: 409 "sold_out" "Sold out",
    /// Over the per-order or per-person limit.
    LimitExceeded: 422 "limit_exceeded" "Over the limit of tickets",
    /// Body too big.
    TooLarge: 413 "too_large" "The body is too big",
    /// Too many polls or joins.
    RateLimited: 429 "rate_limited" "Too many requests",
    /// Past a bound; nothing stored.
    Overloaded: 503 "overloaded" "Too busy at the moment",
    /// A server this needs is down.
    Unavailable: 503 "unavailable" "A server that this needs is away",
    /// A defect; logged with the request's id.
    Internal: 500 "internal" "A defect on our side",
    /// A chosen seat is held or sold.
    SeatTaken: 409 "seat_taken" "A seat is taken",
    /// The chosen seats would leave one free seat alone.
    SingleSeat: 422 "single_seat" "This would leave a single seat",
}

impl fmt::Display for Code {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.as_str())
    }
}

/// Whether the refused request may have stored something.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, utoipa::ToSchema)]
#[serde(rename_all = "snake_case")]
pub enum SideEffects {
    /// Nothing was stored: try again freely.
    None,
    /// Ask before you try again.
    Unknown,
}

/// An error's body, `application/problem+json`.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, utoipa::ToSchema)]
pub struct Problem {
    /// A name for the kind of problem.
    #[serde(rename = "type")]
    pub type_uri: Cow<'static, str>,
    /// The same for every problem of this code.
    pub title: Cow<'static, str>,
    /// HTTP status.
    pub status: u16,
    /// This occurrence of the error in words, for people.
    pub detail: String,
    /// The kind of error, for programs.
    pub code: Code,
    /// Whether something may have been stored.
    pub side_effects: SideEffects,
    /// When to try again, if waiting helps; also in the `Retry-After` header, rounded up to
    /// seconds.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub retry_after_ms: Option<u64>,
}

impl Problem {
    /// Media type of the body.
    pub const CONTENT_TYPE: &'static str = "application/problem+json";

    /// A problem without side effects; for `internal` they are unknown.
    pub fn new(code: Code, detail: impl Into<String>) -> Problem {
        let side_effects =
            if code == Code::Internal { SideEffects::Unknown } else { SideEffects::None };
        Problem {
            type_uri: Cow::Borrowed(code.type_uri()),
            title: Cow::Borrowed(code.title()),
            status: code.status(),
            detail: detail.into(),
            code,
            side_effects,
            retry_after_ms: None,
        }
    }
    /// Something may have been stored.
    pub fn unknown_side_effects(mut self) -> Problem {
        self.side_effects = SideEffects::Unknown;
        self
    }
    /// The client should try again after this time.
    pub fn retry_after_ms(mut self, ms: u64) -> Problem {
        self.retry_after_ms = Some(ms);
        self
    }
    /// Value of the `Retry-After` header: whole seconds, rounded up, at least one.
    pub fn retry_after_seconds(&self) -> Option<u64> {
        self.retry_after_ms.map(|ms| ms.div_ceil(1_000).max(1))
    }
}

impl From<crate::body::BodyError> for Problem {
    fn from(error: crate::body::BodyError) -> Problem {
        Problem::new(Code::InvalidRequest, error.to_string())
    }
}

impl From<crate::body::InvalidField> for Problem {
    fn from(error: crate::body::InvalidField) -> Problem {
        Problem::new(Code::InvalidRequest, error.to_string())
    }
}
