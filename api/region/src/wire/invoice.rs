//! Invoices and credit notes, and the address that a buyer gives for them.
//!
//! A document has all that it shows, so later changes of seller or concert do not reach it. Amounts
//! are in minor units and include the tax.

use super::VatRate;
use super::definition_checks::check_line;
use crate::body::{Checked, InvalidField};
use crate::country::{check_country, country_code};
use crate::title::{clean_line, clean_lines};
use crate::{ConcertName, Currency, Money, Timestamp, VenueZone, limits};
use serde::{Deserialize, Serialize};
use std::fmt;
use utoipa::ToSchema;

/// Answer to `GET /v1/reservations/{id}/invoices`.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct InvoiceList {
    /// The documents of the order, the oldest first.
    pub invoices: Vec<Invoice>,
    /// Whether a sale or a refund still waits for its document.
    pub pending: bool,
}

/// Kind of a document.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub enum InvoiceKind {
    /// The seller has received the amount.
    Invoice,
    /// The amount goes back to the buyer.
    CreditNote,
}

impl InvoiceKind {
    /// An amount of such a document as it counts for the seller: negative in a credit note.
    pub fn signed(self, amount: i64) -> i64 {
        if self == Self::Invoice { amount } else { -amount }
    }
}

/// An invoice or a credit note. It never changes.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct Invoice {
    /// Series and position in it, such as `east-k7f3q2-000124`.
    pub number: String,
    /// Its kind.
    pub kind: InvoiceKind,
    /// In each later document, the number of the invoice that was valid for the order.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub corrects: Option<String>,
    /// Whether it is one half of a correction, which moves no money: a credit note that cancels an
    /// invoice, or the invoice that replaces it.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_correction: bool,
    /// Time of issue.
    pub issued_at: Timestamp,
    /// Number of the order, as on its receipt.
    pub order: String,
    /// When the order was paid.
    pub paid_at: Timestamp,
    /// Who sold the tickets.
    pub seller: InvoiceSeller,
    /// The buyer's billing address, if one was given.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub buyer: Option<BillingAddress>,
    /// What the tickets admit to.
    pub concert: InvoiceConcert,
    /// Currency of all amounts.
    pub currency: Currency,
    /// Rate of the tax, in percent.
    pub vat_rate: VatRate,
    /// The reason for a rate of 0, if the concert names one.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub vat_exemption: String,
    /// Its lines.
    pub lines: Vec<InvoiceLine>,
    /// Sum of the lines; not negative, also in a credit note.
    pub amount: i64,
    /// The tax in `amount`.
    pub tax: i64,
}

impl Invoice {
    /// The number of a document.
    pub fn number_of(series: &str, position: i32) -> String {
        format!("{series}-{position:06}")
    }

    /// The invoice that is valid for an order. `documents` are the order's, the oldest first.
    pub fn valid_among(documents: &[Self]) -> Option<&Self> {
        documents.iter().rfind(|document| document.is_correction).or(documents.first())
    }

    /// The zone in which the document is dated; `None` for that of the shop. Documents of release
    /// 0.1.2 lack the seller's zone, and keep the dates of the venue.
    pub fn date_zone(&self) -> Option<&VenueZone> {
        self.seller.time_zone.as_ref().or(self.concert.time_zone.as_ref())
    }

    /// An amount in the document's currency.
    pub fn money(&self, amount: i64) -> Money {
        Money { amount, currency: self.currency }
    }
}

/// The seller as a document names it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct InvoiceSeller {
    /// Name of the business.
    pub name: String,
    /// Postal address.
    pub address: String,
    /// VAT identification number.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub vat_id: Option<String>,
    /// Zone of the dates of issue and payment.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub time_zone: Option<VenueZone>,
    /// Code of its country in ISO 3166-1. Only a seller who issues electronic invoices names it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub country: Option<String>,
}

/// Concert and tier as they were when the order got its invoice.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct InvoiceConcert {
    /// Name of the concert.
    pub name: ConcertName,
    /// Its title.
    pub title: String,
    /// Where it takes place; may be empty.
    pub venue: String,
    /// When it begins.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub starts_at: Option<Timestamp>,
    /// Zone of the venue.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub time_zone: Option<VenueZone>,
    /// Title of the tier.
    pub tier: String,
    /// Whether the tickets are for a trip by train.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub train: bool,
    /// Whether `starts_at` and `venue` are the departure of that trip, and not of the whole train.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub own_departure: bool,
}

/// One ticket, or money that belongs to no ticket.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct InvoiceLine {
    /// Number of the ticket in its order, from 1. Missing for a refund without a ticket.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub ticket: Option<u16>,
    /// Title of the ticket's price category; missing for the tier's own price.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub category: Option<String>,
    /// With fee and tax. Negative if it deducts what an earlier credit note has.
    pub amount: i64,
    /// The part of `amount` that is a fee.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub fee: Option<i64>,
    /// This line's share of the document's tax.
    pub tax: i64,
}

/// Body of `PUT /v1/reservations/{id}/billing-address`: whom the invoice names as the buyer.
#[derive(Clone, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct BillingAddress {
    /// Name of the person or the business.
    pub name: String,
    /// Postal address; may have several lines.
    pub address: String,
    /// VAT identification number. It is printed as given, and does not change the tax.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub vat_id: String,
    /// Code of the country in ISO 3166-1, such as `DE`.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub country: String,
}

/// Shows none of the fields, so that no log can contain them.
impl fmt::Debug for BillingAddress {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("BillingAddress(…)")
    }
}

impl BillingAddress {
    /// As it is stored: cleaned, and without empty lines.
    pub fn trimmed(&self) -> Self {
        Self {
            name: clean_line(&self.name),
            address: clean_lines(&self.address),
            vat_id: clean_line(&self.vat_id),
            country: country_code(&self.country),
        }
    }

    /// The fields that are refused, in their order.
    pub fn mistakes(&self) -> Vec<InvalidField> {
        let Self { name, address, vat_id, country } = self.trimmed();
        let name = check_filled("name", &name).and_then(|()| check_line("name", &name));
        let checks =
            [name, check_address(&address), check_country(&country), check_vat_id(&vat_id)];
        checks.into_iter().filter_map(Result::err).collect()
    }
}

impl Checked for BillingAddress {
    fn check(&self) -> Result<(), InvalidField> {
        self.mistakes().into_iter().next().map_or(Ok(()), Err)
    }
}

pub(super) fn check_filled(field: &str, text: &str) -> Result<(), InvalidField> {
    if text.is_empty() { Err(InvalidField::new(field, "must not be empty")) } else { Ok(()) }
}

fn check_address(address: &str) -> Result<(), InvalidField> {
    check_filled("address", address)?;
    let (lines, bytes) = (limits::BILLING_ADDRESS_LINES_MAX, limits::BILLING_ADDRESS_MAX_BYTES);
    if address.lines().count() > lines || address.len() > bytes {
        let message = format!("may have at most {lines} lines and {bytes} bytes");
        return Err(InvalidField::new("address", message));
    }
    address.lines().try_for_each(|line| check_line("address", line))
}

fn check_vat_id(vat_id: &str) -> Result<(), InvalidField> {
    let most = limits::VAT_ID_MAX_CHARS;
    if vat_id.chars().count() > most {
        return Err(InvalidField::new("vat_id", format!("may have at most {most} characters")));
    }
    check_line("vat_id", vat_id)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn billing(name: &str, address: &str, vat_id: &str) -> BillingAddress {
        BillingAddress {
            name: name.into(),
            address: address.into(),
            vat_id: vat_id.into(),
            country: String::new(),
        }
    }

    #[test]
    fn a_country_is_a_known_code_in_any_case() {
        for (typed, stored) in [
            (" de\t", Some("DE")),
            ("", Some("")),
            ("UK", Some("GB")),
            ("el", Some("GR")),
            ("XX", None),
            ("Germany", None),
            ("ß", None),
        ] {
            let given = BillingAddress { country: typed.into(), ..billing("Tide", "Quay 1", "") };
            let accepted = given.check().ok().map(|()| given.trimmed().country);
            assert_eq!(accepted.as_deref(), stored, "{typed}");
        }
    }

    #[test]
    fn a_billing_address_needs_a_name_and_a_few_lines_of_text() {
        let (long, many_lines) = ("9".repeat(2_000), "a\n".repeat(7));
        for (given, refused) in [
            (billing("潮汐有限公司", "上海市\r\n\r\n黄浦区 1 号 ", ""), &[][..]),
            (billing("<Tide> & Co", "Quay 1", "NL 0012.34.567.B01"), &[]),
            (billing(" ", "\n", ""), &["name", "address"]),
            (billing("a\nb", "Quay\u{0}", "a\u{1b}b"), &[]),
            (billing(&long, &long, &long), &["name", "address", "vat_id"]),
            (billing("Tide", &many_lines, ""), &["address"]),
        ] {
            let fields: Vec<String> = given.mistakes().into_iter().map(|it| it.field).collect();
            assert_eq!(fields, refused, "{}", given.name);
        }
    }

    #[test]
    fn a_billing_address_is_stored_without_blanks_and_never_printed() {
        let given = billing(" Tide ", " Quay\t1 \r\n\r\nPort\n", " ");
        assert!(given.trimmed() == billing("Tide", "Quay 1\nPort", ""));
        assert_eq!(format!("{given:?}"), "BillingAddress(…)");
    }
}
