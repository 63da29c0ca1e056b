//! `POST /v1/concerts/{concert}/orders/{order}/correct-invoice`: replaces the invoice of an order.

use super::definition_checks::check_line;
use super::invoice::check_filled;
use super::{BillingAddress, Invoice, VatRate};
use crate::body::{Checked, InvalidField};
use crate::title::clean_line;
use serde::{Deserialize, Serialize};
use std::fmt;
use utoipa::ToSchema;

/// The changes to an invoice. A missing field keeps its value.
#[derive(Clone, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct InvoiceCorrection {
    /// The buyer's name.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub name: Option<String>,
    /// The buyer's postal address.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub address: Option<String>,
    /// The buyer's VAT number; empty to remove it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub vat_id: Option<String>,
    /// The buyer's country, such as `DE`; empty to remove it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub country: Option<String>,
    /// Rate of the tax that the prices include, in percent.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub vat_rate: Option<VatRate>,
    /// One line for the audit log. No document shows it.
    pub reason: String,
}

/// Shows none of the fields, so that no log can contain an address.
impl fmt::Debug for InvoiceCorrection {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("InvoiceCorrection(…)")
    }
}

impl InvoiceCorrection {
    /// The billing address with these changes; `None` if all its fields are empty.
    pub fn corrected_buyer(
        &self,
        former: Option<&BillingAddress>,
    ) -> Result<Option<BillingAddress>, InvalidField> {
        let former = former.cloned().unwrap_or_default();
        let buyer = BillingAddress {
            name: self.name.clone().unwrap_or(former.name),
            address: self.address.clone().unwrap_or(former.address),
            vat_id: self.vat_id.clone().unwrap_or(former.vat_id),
            country: self.country.clone().unwrap_or(former.country),
        };
        let buyer = Some(buyer.trimmed()).filter(|buyer| *buyer != BillingAddress::default());
        buyer.iter().try_for_each(Checked::check)?;
        Ok(buyer)
    }
}

impl Checked for InvoiceCorrection {
    /// The address is checked later, together with the fields that it keeps.
    fn check(&self) -> Result<(), InvalidField> {
        check_filled("reason", &self.reason)?;
        check_line("reason", &self.reason)
    }

    fn clean_texts(&mut self) {
        self.reason = clean_line(&self.reason);
    }
}

/// The result of a correction.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct CorrectedInvoice {
    /// Number of the invoice that is now valid for the order.
    pub invoice: String,
    /// The new documents, the oldest first. Empty if the invoice was as requested.
    pub issued: Vec<Invoice>,
}
