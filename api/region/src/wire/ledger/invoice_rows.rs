//! Rows of the ledger pages about invoices. They have the figures of a document, but no name and
//! no address.

use crate::units::Timestamp;
use crate::wire::VatRate;
use crate::wire::invoice::{InvoiceKind, InvoiceLine};
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

/// An invoice or a credit note.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct InvoiceRow {
    /// Name of its series.
    pub series: String,
    /// Position in the series, from 1.
    pub position: i32,
    /// Position of the document before it, of whatever concert; 0 if there is none.
    pub position_before: i32,
    /// Position of the document after it, or else the one that the series would give next.
    pub position_after: i32,
    /// Queue entry of the order.
    pub entry: i64,
    /// Position among the documents of the order, from 1.
    pub ordinal: i32,
    /// Its kind.
    pub kind: InvoiceKind,
    /// Whether it is one of the two documents of a correction.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_correction: bool,
    /// ISO 4217 code.
    pub currency: String,
    /// Rate of the tax, in percent.
    pub vat_rate: VatRate,
    /// Its lines.
    pub lines: Vec<InvoiceLine>,
    /// Minor units, with tax.
    pub amount: i64,
    /// The tax in `amount`.
    pub tax: i64,
    /// Time of issue.
    pub issued_at: Timestamp,
}

/// A change of an order that may still lack its document.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct InvoiceDueRow {
    /// Number of the row.
    pub due_id: i64,
    /// Queue entry of the order.
    pub entry: i64,
    /// Time of the change.
    pub noted_at: Timestamp,
}
