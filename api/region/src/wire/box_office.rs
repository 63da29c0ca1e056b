//! The guest list and the box office: `POST /v1/concerts/{concert}/issue`, and the money that staff
//! have to pay back.

use super::admin::check_reason;
use super::{BillingAddress, CategoryName, Contact};
use crate::UserId;
use crate::body::{Checked, InvalidField};
use crate::limits;
use crate::names::TierName;
use crate::title::clean_line;
use crate::units::Money;
use serde::{Deserialize, Serialize};
use sha2::{Digest as _, Sha256};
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
    /// Tier, pass or trip of the tickets, which may be a hidden one.
    pub tier: TierName,
    /// Number of tickets.
    pub quantity: u16,
    /// How they are paid.
    pub paid_by: PaidBy,
    /// Why they are issued. Stored for ever in the audit log.
    pub reason: String,
    /// A price category for each ticket; by default `full`. Not for guests.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub prices: Option<Vec<CategoryName>>,
    /// Name on the tickets and in the export. It is deleted like a buyer's contact.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub name: String,
    /// Address to which the tickets are also sent, if the region sends mails.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub email: Option<String>,
    /// Language of tickets and mails, such as `zh-Hans`; by default the shop's first.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub language: Option<String>,
    /// The hash of an identity document, as in a join.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub identity: Option<String>,
    /// Instead of `identity`: the number of the document of `name`. Only its hash is stored.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub identity_number: Option<String>,
    /// Whom the invoice names. Not for guests, and only if the concert has a tax rate.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub billing_address: Option<BillingAddress>,
    /// Passes the queue and the limits of buyers, from the concert's creation to its end.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub anytime: bool,
    /// Number of the first ticket's seat, if the concert has `seat_choice`; by default the best.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub first_seat: Option<u32>,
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
    /// Header of the answer, only with an invoice: its number, or [`Self::INVOICE_PENDING`].
    pub const INVOICE_HEADER: &'static str = "x-boxoffice-invoice";
    /// The order gets an invoice, which has no number yet.
    pub const INVOICE_PENDING: &'static str = "pending";

    /// The user who gets the tickets. Nobody has a session of this guest.
    pub fn guest(&self) -> UserId {
        let hash = Sha256::new().chain_update(b"box office").chain_update(self.request_id);
        let hash: [u8; 32] = hash.finalize().into();
        UserId::Guest(std::array::from_fn(|index| hash[index]))
    }

    /// Name and address, if there is an address.
    pub fn contact(&self) -> Option<Contact> {
        Some(Contact { name: self.name.clone(), email: self.email.clone()? })
    }
}

impl Checked for IssueRequest {
    fn clean_texts(&mut self) {
        (self.name, self.reason) = (clean_line(&self.name), clean_line(&self.reason));
        self.billing_address = self.billing_address.as_ref().map(BillingAddress::trimmed);
    }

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
        if let Some(address) = &self.billing_address {
            if self.paid_by == PaidBy::Guest {
                return refuse("billing_address", "a guest pays nothing, and gets no invoice");
            }
            if let Err(InvalidField { field, message }) = address.check() {
                return refuse(&format!("billing_address.{field}"), &message);
            }
        }

        check_reason(&self.reason)?;
        Contact::check_name(&self.name)?;
        self.contact().map(|contact| contact.address()).transpose()?;
        super::reservation::check_identity(self.identity.as_deref())
    }
}

/// Answer to `POST /v1/concerts/{concert}/issue?format=json`.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct IssueReceipt {
    /// Order number.
    pub order: String,
    /// Ids of the tickets.
    pub tickets: Vec<Uuid>,
    /// Price of all tickets.
    pub amount: Money,
    /// Names of their seats, in a tier with seats.
    pub seats: Option<String>,
}

/// Money of a box office's order that staff have to pay back.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct HandRefund {
    /// Order number.
    pub order: String,
    /// How it was paid.
    pub paid_by: PaidBy,
    /// What is still owed.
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
        let firm = json!({"name": "Tide", "address": "Quay\t1"});
        assert_eq!(refusal(&json!({"name": "Ann\tLee", "billing_address": firm})), None);
        for (more, field) in [
            (json!({"quantity": 0}), "quantity"),
            (json!({"paid_by": "cheque"}), "paid_by"),
            (json!({"prices": ["full"]}), "prices"),
            (json!({"paid_by": "guest", "prices": ["full", "full"]}), "prices"),
            (json!({"reason": " "}), "reason"),
            (json!({"reason": "\u{0}"}), "reason"),
            (
                json!({"billing_address": {"name": "Tide", "address": ""}}),
                "billing_address.address",
            ),
            (json!({"paid_by": "guest", "billing_address": firm}), "billing_address"),
            (json!({"email": "nobody"}), "email"),
            (json!({"identity": "a", "identity_number": "1"}), "identity_number"),
        ] {
            let refusal = refusal(&more).unwrap_or_default();
            assert!(refusal.starts_with(field), "{more}: {refusal}");
        }
    }
}
