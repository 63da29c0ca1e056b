//! Error responses in Stripe's format.

use super::objects::{CheckoutSession, PaymentIntent};
use super::stripe_form::Expansion;
use super::stripe_format;
use axum::Json;
use axum::http::StatusCode;
use axum::response::{IntoResponse, Response};
use serde_json::{Value, json};

/// An error response.
#[derive(Debug, Clone)]
pub(crate) struct ApiError {
    /// HTTP status.
    pub(crate) status: u16,
    /// Stripe's `type`.
    pub(crate) kind: &'static str,
    /// Stripe's `code`.
    pub(crate) code: Option<&'static str>,
    /// Explanation.
    pub(crate) message: String,
    /// Name of the wrong parameter.
    pub(crate) param: Option<&'static str>,
    /// The payment intent concerned, where Stripe includes it.
    pub(crate) intent: Option<Box<PaymentIntent>>,
}

impl ApiError {
    fn new(
        status: u16,
        kind: &'static str,
        code: Option<&'static str>,
        message: impl Into<String>,
    ) -> Self {
        Self { status, kind, code, message: message.into(), param: None, intent: None }
    }

    /// The object does not exist.
    pub(crate) fn missing(what: &str, id: &str) -> Self {
        let id: String = id.chars().take(60).collect();
        Self::new(
            404,
            "invalid_request_error",
            Some("resource_missing"),
            format!("No such {what}: '{id}'"),
        )
    }

    /// A parameter is invalid.
    pub(crate) fn invalid(param: &'static str, message: &str) -> Self {
        let code = Some("parameter_invalid");
        Self { param: Some(param), ..Self::new(400, "invalid_request_error", code, message) }
    }

    /// A parameter is unknown.
    pub(crate) fn unknown_parameter(name: &str) -> Self {
        let name: String = name.chars().take(60).collect();
        let message = format!("Received unknown parameter: {name}");
        Self::new(400, "invalid_request_error", Some("parameter_unknown"), message)
    }

    /// The payment's status does not allow the operation.
    pub(crate) fn unexpected_state(operation: &str, intent: &PaymentIntent) -> Self {
        let status = intent.status.as_str();
        let message = format!(
            "You cannot {operation} this PaymentIntent because it has a status of {status}."
        );
        let code = Some("payment_intent_unexpected_state");
        Self {
            intent: Some(Box::new(intent.clone())),
            ..Self::new(400, "invalid_request_error", code, message)
        }
    }

    /// The session's status does not allow the operation. The message is Stripe's, as quoted in
    /// <https://github.com/Sylius/PayumStripePlugin/issues/70>.
    pub(crate) fn not_open(session: &CheckoutSession, operation: &str) -> Self {
        let status = session.status.as_str();
        let message = format!(
            "Only Checkout Sessions with a status in [\"open\"] can be {operation}. This Checkout \
             Session has a status of `{status}`."
        );
        Self::new(400, "invalid_request_error", None, message)
    }

    /// The intent of a checkout session cannot be changed directly.
    pub(crate) fn belongs_to_session() -> Self {
        let message = "You cannot cancel or confirm the PaymentIntent of a Checkout Session. \
                       Expire the Checkout Session instead.";
        Self::new(400, "invalid_request_error", None, message)
    }

    /// The charge does not allow the operation.
    pub(crate) fn charge(code: &'static str, message: &str) -> Self {
        Self::new(400, "invalid_request_error", Some(code), message)
    }

    /// The idempotency key was used with other parameters.
    pub(crate) fn key_reused(key: &str) -> Self {
        let message = format!(
            "Keys for idempotent requests can only be used with the same parameters: '{key}'"
        );
        Self::new(400, "idempotency_error", None, message)
    }

    /// The card was declined.
    pub(crate) fn declined(intent: &PaymentIntent) -> Self {
        let [code, _, message] = intent.decline_reason();
        let error = Self::new(402, "card_error", Some(code), message);
        Self { intent: Some(Box::new(intent.clone())), ..error }
    }

    /// The API key is missing or wrong.
    pub(crate) fn unauthorized() -> Self {
        Self::new(401, "invalid_request_error", None, "Invalid API Key provided.")
    }

    /// Too many calls.
    pub(crate) fn rate_limited() -> Self {
        Self::new(429, "invalid_request_error", Some("rate_limit"), "Request rate limit exceeded.")
    }

    /// The limit of stored payments is reached.
    pub(crate) fn full() -> Self {
        Self::new(
            429,
            "invalid_request_error",
            Some("rate_limit"),
            "The sandbox cannot store more payments.",
        )
    }

    /// A simulated failure, or the record file cannot be written.
    pub(crate) fn internal(message: &str) -> Self {
        Self::new(500, "api_error", None, message)
    }

    fn body(&self) -> Value {
        let mut error = json!({"type": self.kind, "message": self.message});
        if let Some(code) = self.code {
            error["code"] = json!(code);
        }
        if let Some(intent) = self.intent.as_ref().filter(|_| self.kind == "card_error") {
            let [_, decline_code, _] = intent.decline_reason();
            error["decline_code"] = json!(decline_code);
        }
        if let Some(param) = self.param {
            error["param"] = json!(param);
        }
        if let Some(intent) = &self.intent {
            error["payment_intent"] = stripe_format::intent(intent, &Expansion::default());
        }
        json!({"error": error})
    }
}

impl IntoResponse for ApiError {
    fn into_response(self) -> Response {
        let status = StatusCode::from_u16(self.status).unwrap_or(StatusCode::INTERNAL_SERVER_ERROR);
        (status, Json(self.body())).into_response()
    }
}
