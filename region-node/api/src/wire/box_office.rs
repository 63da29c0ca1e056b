//! The guest list and the box office: `POST /v1/concerts/{concert}/issue`, and the money that staff
//! have to pay back.

use super::admin::check_reason;
use super::{CategoryName, Contact};
use crate::body::{Checked, InvalidField};
use crate::limits;
use crate::names::TierName;
use crate::units::Money;
use serde::{Deserialize, Serialize};
use std::fmt;
use std::str::FromStr;
use utoipa::ToSchema;
use uuid::Uuid;

/// How an order of the box office was paid. The payment provider knows none of them.
#[derive(
    Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, ToSchema,
)]
#[serde(rename_all = "snake_case")]
pub enum PaidBy {
    /// Not at all: the tickets are free.
    Guest,
    /// In cash.
    Cash,
    /// At the seller's own card terminal.
    Terminal,
}

impl PaidBy {
    /// The spelling in JSON and in the database.
    pub fn as_str(self) -> &'static str {
        match self {
            Self::Guest => "guest",
            Self::Cash => "cash",
            Self::Terminal => "terminal",
        }
    }
}

impl fmt::Display for PaidBy {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.as_str())
    }
}

impl FromStr for PaidBy {
    type Err = UnknownPaidBy;
    fn from_str(text: &str) -> Result<Self, UnknownPaidBy> {
        let all = [Self::Guest, Self::Cash, Self::Terminal];
        all.into_iter().find(|it| it.as_str() == text).ok_or(UnknownPaidBy)
    }
}

/// A text that is no [`PaidBy`].
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
#[error("must be guest, cash or terminal")]
pub struct UnknownPaidBy;

/// Body of `POST /v1/concerts/{concert}/issue`. Not `Debug`: logs must not name the guest.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct IssueRequest {
    /// Idempotency key: a request that is repeated in the same region gets the same tickets.
    pub request_id: Uuid,
    /// Tier of the tickets, which may be a hidden one.
    pub tier: TierName,
    /// Number of tickets, within the concert's limits.
    pub quantity: u16,
    /// How they are paid.
    pub paid_by: PaidBy,
    /// Why they are issued. Stored for ever in the audit log.
    pub reason: String,
    /// A price category for each ticket; by default `full`. Not for guests.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub prices: Option<Vec<CategoryName>>,
    /// Name on the tickets. It is stored only together with `email`.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub name: String,
    /// Address to which the tickets are also sent, if the region sends mails.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub email: Option<String>,
    /// Language of tickets and mails, such as `zh-Hans`; English by default.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub language: Option<String>,
    /// The hash of an identity document, as in a join.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub identity: Option<String>,
    /// Instead of `identity`: the number of the document of `name`. Only its hash is stored.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub identity_number: Option<String>,
}

impl IssueRequest {
    /// Header of the answer: the order number.
    pub const ORDER_HEADER: &'static str = "x-boxoffice-order";
    /// Header of the answer: the price of all tickets in minor units.
    pub const AMOUNT_HEADER: &'static str = "x-boxoffice-amount";
    /// Header of the answer: the currency of that price.
    pub const CURRENCY_HEADER: &'static str = "x-boxoffice-currency";
    /// Header of the answer, only with seats: their names as one percent-encoded text.
    pub const SEATS_HEADER: &'static str = "x-boxoffice-seats";

    /// Name and address, if there is an address.
    pub fn contact(&self) -> Option<Contact> {
        Some(Contact { name: self.name.clone(), email: self.email.clone()? })
    }
}

impl Checked for IssueRequest {
    fn check(&self) -> Result<(), InvalidField> {
        let refuse = |field: &str, message: &str| Err(InvalidField::new(field, message.to_owned()));
        if !(1..=limits::QUANTITY_MAX).contains(&self.quantity) {
            return refuse("quantity", &format!("must be 1 to {}", limits::QUANTITY_MAX));
        }
        if self.prices.is_some() && self.paid_by == PaidBy::Guest {
            return refuse("prices", "a guest pays nothing: leave them out");
        }
        if self.prices.as_ref().is_some_and(|it| it.len() != usize::from(self.quantity)) {
            return refuse("prices", "must have one name for each ticket");
        }
        if self.identity.is_some() && self.identity_number.is_some() {
            return refuse("identity_number", "replaces identity: give only one of them");
        }
        // PostgreSQL stores no such character.
        if self.reason.contains('\0') {
            return refuse("reason", "must not contain the character NUL");
        }

        check_reason(&self.reason)?;
        Contact::check_name(&self.name)?;
        self.contact().map(|contact| contact.address()).transpose()?;
        super::reservation::check_identity(self.identity.as_deref())
    }
}

/// Tickets of a box office's order that a cancellation has voided. Staff pay their price back.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct HandRefund {
    /// Order number.
    pub order: String,
    /// How it was paid.
    pub paid_by: PaidBy,
    /// Price of these tickets.
    pub amount: Money,
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::{Value, json};

    #[test]
    fn a_request_that_contradicts_itself_is_refused_at_its_field() {
        let refusal = |more: &Value| {
            let mut body = json!({"request_id": Uuid::nil(), "tier": "A", "quantity": 2,
                "paid_by": "cash", "reason": "door"});
            body.as_object_mut().unwrap().extend(more.as_object().unwrap().clone());
            let parsed = crate::body::parse::<IssueRequest>(body.to_string().as_bytes());
            parsed.err().map(|error| error.to_string())
        };
        assert_eq!(refusal(&json!({"prices": ["full", "child"], "email": "a@b.example"})), None);
        for (more, field) in [
            (json!({"quantity": 0}), "quantity"),
            (json!({"paid_by": "cheque"}), "paid_by"),
            (json!({"prices": ["full"]}), "prices"),
            (json!({"paid_by": "guest", "prices": ["full", "full"]}), "prices"),
            (json!({"reason": " "}), "reason"),
            (json!({"reason": "a\u{0}"}), "reason"),
            (json!({"name": "a\nb"}), "name"),
            (json!({"email": "nobody"}), "email"),
            (json!({"identity": "a", "identity_number": "1"}), "identity_number"),
        ] {
            let refusal = refusal(&more).unwrap_or_default();
            assert!(refusal.starts_with(field), "{more}: {refusal}");
        }
    }
}
