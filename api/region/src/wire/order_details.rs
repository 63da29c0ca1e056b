//! The routes below `/v1/concerts/{concert}/orders/{number}`: one paid order as staff see it, and
//! their changes to it.
//!
//! Types with a buyer's name or address have no `Debug`, so that no log can contain them.

use super::admin::check_reason;
use super::exported_state::ExportedState;
use super::{Contact, Invoice, OrderHistory, PaidBy, PaidOrderState};
use crate::body::{Checked, InvalidField};
use crate::title::{clean_line, clean_paragraphs};
use crate::{ConcertName, EmailAddress, Money, RegionName, TicketSeat, Timestamp, VenueZone};
use serde::{Deserialize, Serialize};
use uuid::Uuid;

/// Answer to `GET …/details`. Has no code and no link that opens the order.
#[derive(Clone, Serialize, Deserialize)]
pub struct OrderDetails {
    /// Its number, as on the receipt.
    pub order: String,
    /// The region that sold it.
    pub region: RegionName,
    /// Its queue entry, for `refund-order`.
    pub entry: i64,
    /// Whether its region was written off. The heir has only the tickets, and can refund them.
    pub inherited: bool,
    pub concert: ConcertName,
    pub concert_title: String,
    pub time_zone: Option<VenueZone>,
    pub tier_title: String,
    /// Name of its tier. Nodes up to release 0.1.3 leave it out.
    #[serde(default)]
    pub tier: Option<crate::TierName>,
    /// Time of the sale.
    pub sold_at: Timestamp,
    pub state: PaidOrderState,
    /// The buyer's name.
    pub name: Option<String>,
    /// The buyer's e-mail address.
    pub email: Option<String>,
    /// Whether the region can send mails about it.
    pub can_mail: bool,
    /// Price of all tickets.
    pub total: Money,
    /// Money that is back with the buyer or on its way there.
    pub refunded: Money,
    /// Money that has to go back, and is not on its way.
    pub owed: Money,
    /// How it was paid, if the box office has sold it.
    pub paid_by: Option<PaidBy>,
    /// The provider's id of the payment.
    pub payment: Option<String>,
    /// Its tickets, by their numbers.
    pub tickets: Vec<OrderedTicket>,
    /// Its invoices and credit notes, the oldest first.
    pub invoices: Vec<Invoice>,
    /// The mails to its buyer, the oldest first.
    pub mails: Vec<OrderMail>,
    /// Its entries in the audit log, the oldest first.
    pub actions: Vec<StaffAction>,
    /// All its steps. Null for an inherited order.
    pub history: Option<OrderHistory>,
    /// Hash of the buyer's user id, for `people/forget`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub user_hash: Option<Uuid>,
    /// Whether the operator who asks may `undo` it.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub may_undo: bool,
    /// Whether its tickets have names.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub named: bool,
}

/// A ticket in [`OrderDetails`].
#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct OrderedTicket {
    /// Its id.
    pub ticket: Uuid,
    /// Its position in the order, from 1.
    pub number: u16,
    pub state: ExportedState,
    /// Whether the buyer has given it to somebody else.
    pub transferred: bool,
    /// When it admitted its holder.
    pub used_at: Option<Timestamp>,
    pub seat: Option<TicketSeat>,
    /// Title of its price category; null for the tier's own price.
    pub category: Option<String>,
    pub price: Money,
    /// The part of it that went back while the ticket stayed valid; missing if there is none.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub refunded_parts: Option<Money>,
    /// The name on it, if it has one.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub name: Option<String>,
}

/// A mail about an order.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct OrderMail {
    /// When it was stored.
    pub at: Timestamp,
    /// Its cause, such as `order.paid`.
    pub event: String,
    /// `waiting`, `delivered` or `failed`.
    pub state: String,
}

/// An operator's action on an order.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct StaffAction {
    /// Its time.
    pub at: Timestamp,
    /// Name of the operator.
    pub operator: String,
    /// Its name in the audit log, such as `void tickets`.
    pub action: String,
    /// The reason that the operator gave.
    pub reason: Option<String>,
    /// The money that it took or gave back.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub amount: Option<Money>,
    /// Positions of the tickets that it refunded or voided.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub ticket_numbers: Vec<u16>,
    /// What it changed.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub change: Option<RecordedChange>,
}

/// A value before and after an action, for people.
#[derive(Clone, Serialize, Deserialize)]
pub struct RecordedChange {
    /// Empty if there was none.
    pub from: String,
    /// The new value.
    pub to: String,
}

/// Leaves the values out, because they may be a buyer's.
impl std::fmt::Debug for RecordedChange {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str("RecordedChange(…)")
    }
}

/// Body of `POST …/refund-preview`.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct RefundPreviewRequest {
    /// Positions of the tickets in the order, from 1. By default all that are left.
    pub ticket_numbers: Option<Vec<u16>>,
}

impl Checked for RefundPreviewRequest {
    fn check(&self) -> Result<(), InvalidField> {
        Ok(())
    }
}

/// Answer to `POST …/refund-preview`: the money of a refund of tickets, if it were made now.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct RefundPreview {
    /// What the buyer paid for those of the tickets that are not refunded.
    pub price: Money,
    /// The part of it that refunds of an amount or of a cancelled day have given back.
    pub refunded_parts: Money,
    /// The part that went back in the provider's dashboard, or by a lost dispute.
    pub returned_at_provider: Money,
    /// The rest, which the refund gives back.
    pub amount: Money,
    /// Whether nothing is sent until a dispute has ended.
    pub is_disputed: bool,
}

impl RefundPreview {
    /// Sentences that say why the amount is not the price, or why it has to wait.
    pub fn explain(&self) -> Vec<String> {
        let Self { price, refunded_parts: parts, returned_at_provider: outside, .. } = self;
        let sentences = [
            (self.amount != *price).then(|| format!("The buyer paid {price} for these tickets.")),
            (parts.amount > 0).then(|| format!("{parts} went back with earlier refunds.")),
            (outside.amount > 0).then(|| {
                format!("{outside} went back at the payment provider, by a refund or a dispute.")
            }),
            self.is_disputed
                .then(|| "The payment is disputed, so no money is sent until that ends.".into()),
        ];
        sentences.into_iter().flatten().collect()
    }
}

/// Body of `POST …/resend`.
#[derive(Debug, Clone, Copy, Default, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ResendRequest {
    /// Requests with the same id send one mail.
    pub request_id: Option<Uuid>,
}

impl Checked for ResendRequest {
    fn check(&self) -> Result<(), InvalidField> {
        Ok(())
    }
}

/// Body of `PUT …/contact`.
#[derive(Clone, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct AddressChange {
    /// The address that gets the tickets and all later mails. It stays if this is missing.
    pub email: Option<String>,
    /// The buyer's name. It stays if this is missing.
    pub name: Option<String>,
    /// A repeated request does not take back a later change.
    pub request_id: Option<Uuid>,
}

impl AddressChange {
    /// The address as it is stored.
    pub fn address(&self) -> Result<Option<EmailAddress>, InvalidField> {
        self.email.clone().map(|email| Contact { name: String::new(), email }.address()).transpose()
    }
}

impl Checked for AddressChange {
    fn check(&self) -> Result<(), InvalidField> {
        if self.address()?.is_none() && self.name.is_none() {
            return Err(InvalidField::new("email", "is missing"));
        }
        self.name.as_deref().map_or(Ok(()), Contact::check_name)
    }

    fn clean_texts(&mut self) {
        self.name = self.name.as_deref().map(clean_line);
    }
}

/// Body of `POST …/void`.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct VoidRequest {
    /// Positions of the tickets in the order, from 1. By default all.
    pub ticket_numbers: Option<Vec<u16>>,
    /// Stored in the audit log.
    pub reason: String,
}

impl Checked for VoidRequest {
    fn check(&self) -> Result<(), InvalidField> {
        if self.ticket_numbers.as_ref().is_some_and(Vec::is_empty) {
            let message = "must not be empty; leave it out to void all tickets";
            return Err(InvalidField::new("ticket_numbers", message));
        }
        check_reason(&self.reason)
    }

    fn clean_texts(&mut self) {
        self.reason = clean_paragraphs(&self.reason);
    }
}

/// Answer to `resend`, `contact`, `name` and `void`.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct OrderChanged {
    /// False if the request was repeated, or the order was as requested.
    pub changed: bool,
    /// Whether a mail with the tickets was stored.
    pub mailed: bool,
    /// How many tickets were voided, or got a new code.
    pub tickets: u64,
}
