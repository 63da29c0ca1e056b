//! Query and answer of `GET /v1/concerts/{concert}/export`.
//!
//! Lines contain personal data, so their `Debug` shows none of their fields. Amounts are in minor
//! units.

use crate::names::{ConcertName, RegionName};
use crate::wire::exported_state::ExportedState;
use crate::wire::{InvoiceKind, VatRate};
use crate::{Currency, Timestamp, VenueZone};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::fmt;
use uuid::Uuid;

/// The list that is exported.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum ExportKind {
    /// One line per ticket.
    #[default]
    Tickets,
    /// One line per invoice and credit note.
    Invoices,
    /// One line per confirmed entry of the waiting list.
    WaitingList,
}

impl ExportKind {
    /// Its name in queries, file names and the audit log.
    pub fn as_str(self) -> &'static str {
        match self {
            Self::Tickets => "tickets",
            Self::Invoices => "invoices",
            Self::WaitingList => "waiting_list",
        }
    }
}

/// The beginning of a page. Only the region that made it knows its meaning.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct ExportCursor(pub String);

/// Names one page.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ExportQuery {
    /// The list.
    #[serde(default)]
    pub kind: ExportKind,
    /// [`ExportPage::next`] of the page before.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub after: Option<ExportCursor>,
}

/// One page of a region's export. All tickets of an order are on the same page.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct ExportPage {
    /// The venue's zone, or the shop's for a concert without one.
    pub time_zone: VenueZone,
    /// The time of each region's latest write-off, as far as this region knows.
    pub write_offs: BTreeMap<String, Timestamp>,
    /// Whether a sale or a refund of the concert may still wait for its document.
    #[serde(default)]
    pub has_due_invoices: bool,
    /// Lines of [`ExportKind::Tickets`].
    pub tickets: Vec<ExportedTicket>,
    /// Lines of [`ExportKind::Invoices`].
    pub invoices: Vec<ExportedInvoice>,
    /// Lines of [`ExportKind::WaitingList`].
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub waiting_list: Vec<ExportedListEntry>,
    /// Null on the last page. An empty page need not be the last.
    pub next: Option<ExportCursor>,
}

/// One ticket's share of the money of its order.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct TicketMoney {
    /// What the buyer paid, with fee and tax.
    pub price: i64,
    /// The part of `price` that is a fee.
    pub fee: i64,
    /// Share of the invoice's tax.
    pub tax: i64,
    /// Is back with the buyer or on its way there, by a refund or a lost dispute.
    pub refunded: i64,
    /// Share of the tax in the order's credit notes.
    pub tax_refunded: i64,
    /// Has to go back, and is not on its way.
    pub owed: i64,
    /// Is with the buyer's bank until a dispute is decided.
    pub disputed: i64,
    /// Is left at the payment provider. Negative if a bank took money that was refunded already.
    pub at_provider: i64,
}

/// A line in the list of tickets.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct ExportedTicket {
    /// Order number, as on the receipt.
    pub order: Option<String>,
    /// Time of the sale.
    pub time: Timestamp,
    pub state: ExportedState,
    /// Name of the tier.
    pub tier: Option<String>,
    /// Section, row and seat as one text; missing in a tier without seats.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub seat: Option<String>,
    /// Name of the price category.
    pub category: Option<String>,
    /// Its amounts.
    #[serde(flatten)]
    pub money: TicketMoney,
    pub currency: Currency,
    /// Rate of the tax.
    pub vat_rate: Option<VatRate>,
    /// Number of the order's invoice; after a correction, of the new one.
    pub invoice: Option<String>,
    /// The name on the ticket, or else the buyer's.
    pub name: Option<String>,
    /// The buyer's e-mail address.
    pub email: Option<String>,
    /// When it admitted its holder.
    pub entry_time: Option<Timestamp>,
    /// Id of the ticket.
    pub ticket: Option<Uuid>,
    /// Whether the buyer has given it to somebody else.
    pub transferred: bool,
    /// The region that sold it.
    pub region: RegionName,
    /// `provider`, `free`, or at the box office `guest`, `cash` or `terminal`.
    pub paid_by: String,
    /// The provider's id of the payment.
    pub payment: Option<String>,
    /// The series of the personal code that the order needed.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub code_series: Option<String>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub code_number: Option<u32>,
}

/// A line in the list of invoices. The amounts of a credit note are negative.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct ExportedInvoice {
    /// Number of the document.
    pub number: String,
    pub kind: InvoiceKind,
    /// When it was issued.
    pub time: Timestamp,
    /// Order number, as on the receipt.
    pub order: String,
    /// Number of the order's invoice, in each later document.
    pub corrects: Option<String>,
    /// The amount with its tax.
    pub total: i64,
    pub tax: i64,
    /// Rate of the tax.
    pub vat_rate: VatRate,
    /// Currency of the amounts.
    pub currency: Currency,
    /// Name of the recipient.
    pub name: Option<String>,
    /// The recipient's billing address.
    pub address: Option<String>,
    /// The recipient's VAT id.
    pub vat_id: Option<String>,
    /// The region that issued it.
    pub region: RegionName,
    /// The zone of its date. Nodes of the release e20bb0e lack this field and the following ones.
    pub time_zone: Option<VenueZone>,
    pub concert: Option<ConcertName>,
    /// `provider`, `cash` or `terminal`; null if that is no longer known.
    pub paid_by: Option<String>,
    /// The recipient's country.
    pub country: Option<String>,
    /// The seller's VAT id, which may differ between concerts.
    pub seller_vat_id: Option<String>,
    /// Whether it is one of the two documents of a correction, which moves no money.
    #[serde(default)]
    pub is_correction: bool,
    /// Whether it also exists as XML by EN 16931.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub has_xml: bool,
}

/// A line in the export of a waiting list.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct ExportedListEntry {
    /// Its place among the entries of all regions.
    pub since: Timestamp,
    /// `waiting`, `offered`, `bought` or `ended`.
    pub state: String,
    /// Number of tickets asked for.
    pub quantity: u16,
    /// Whether the buyer also accepts fewer.
    pub any_quantity: bool,
    /// Names of the tiers, in order of preference.
    pub tiers: Vec<String>,
    /// The buyer's name; may be empty.
    pub name: String,
    /// The buyer's e-mail address.
    pub email: String,
    /// Tag of the language for mails.
    pub language: String,
    /// The region that stores it.
    pub region: RegionName,
}

impl fmt::Debug for ExportedListEntry {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("ExportedListEntry(…)")
    }
}

impl fmt::Debug for ExportedTicket {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("ExportedTicket(…)")
    }
}

impl fmt::Debug for ExportedInvoice {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("ExportedInvoice(…)")
    }
}
