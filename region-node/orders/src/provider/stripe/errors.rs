//! Stripe's error responses and codes: <https://docs.stripe.com/error-codes>.

use crate::provider::{ProviderError, ProviderRefusal};
use serde::Deserialize;

#[derive(Deserialize)]
struct ErrorResponse {
    error: ErrorBody,
}

#[derive(Deserialize)]
struct ErrorBody {
    code: Option<String>,
    #[serde(rename = "type")]
    kind: Option<String>,
    message: Option<String>,
}

impl ProviderError {
    /// Whether the provider refused for this reason.
    pub fn is_refusal(&self, reason: ProviderRefusal) -> bool {
        self.is(match reason {
            ProviderRefusal::NotFound => "resource_missing",
            ProviderRefusal::AlreadyRefunded => "charge_already_refunded",
            ProviderRefusal::Disputed => "charge_disputed",
        })
    }

    /// Whether the cause is this one request: its content, or a concurrent copy of it. A buyer can
    /// cause both.
    pub(crate) fn is_caused_by_request(&self) -> bool {
        match self {
            Self::Refused { .. } => true,
            Self::Unreachable(text) => text.starts_with("409 "),
            Self::Unknown(_) => false,
        }
    }

    /// Whether the provider refused with the error code `wanted`.
    pub fn is(&self, wanted: &str) -> bool {
        matches!(self, Self::Refused { code, .. } if code == wanted)
    }
}

/// Maps an error response to whether the request may have been processed.
pub(super) fn refusal(status: u16, body: &[u8]) -> ProviderError {
    let error = serde_json::from_slice::<ErrorResponse>(body).ok().map(|answer| answer.error);
    let (code, kind, message) = match error {
        Some(error) => (error.code, error.kind, error.message.unwrap_or_default()),
        None => (None, None, String::new()),
    };
    let code = code.or(kind).unwrap_or_else(|| status.to_string());
    let message: String = message.chars().take(300).collect();
    match status {
        // An API key that has ended, a concurrent request with the same idempotency key, or the
        // rate limit. The request was not processed, and the answer says nothing about the payment.
        401 | 409 | 429 => ProviderError::Unreachable(format!("{status} {code}: {message}")),
        400..=499 => ProviderError::Refused { code, message },
        _ => ProviderError::Unknown(format!("{status} {code}: {message}")),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::assert_matches;

    #[test]
    fn bad_input_and_a_double_click_are_no_faults_of_the_provider() {
        for (status, expected) in
            [(400, true), (409, true), (401, false), (429, false), (500, false)]
        {
            assert_eq!(refusal(status, b"").is_caused_by_request(), expected, "{status}");
        }
    }

    #[test]
    fn errors_tell_whether_the_request_may_have_been_processed() {
        let body = concat!(
            r#"{"error":{"type":"invalid_request_error","#,
            r#""code":"resource_missing","message":"No such"}}"#
        )
        .as_bytes();
        assert!(refusal(404, body).is("resource_missing"));
        assert!(refusal(400, b"<html>").is("400"));
        assert_matches!(refusal(401, body), ProviderError::Unreachable(_));
        assert_matches!(refusal(429, b""), ProviderError::Unreachable(_));
        assert_matches!(refusal(409, body), ProviderError::Unreachable(_));
        assert_matches!(refusal(500, body), ProviderError::Unknown(_));
        assert_matches!(refusal(302, b""), ProviderError::Unknown(_));
    }
}
