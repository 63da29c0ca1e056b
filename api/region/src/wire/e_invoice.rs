//! Decides whether a document also exists as XML by EN 16931. Only its stored content counts, so
//! the answer never changes. Also warns of concerts whose documents will lack something.
//!
//! `BR-…` are the standard's rules.

use super::{ConcertDefinition, Invoice};
use crate::Currency;
use crate::body::InvalidField;
use crate::country::{NEEDS_PREFIX, prefixed_vat_id};
use crate::shop::ShopKey;

/// Why a document has no XML.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub enum NoInvoiceXml {
    #[error("it has no billing address with a country; a correction can add one")]
    BuyerCountry,
    #[error("e-invoices were off when its invoice was issued; a correction gives the order one")]
    TurnedOff,
    #[error("it lacks the seller's VAT id with its country's letters; mend that, and correct it")]
    SellerVatId,
    #[error("it lacks the reason for 0 % VAT; give the concert one, and correct it")]
    Exemption,
    #[error("EN 16931 has no way to write its amounts in this currency")]
    Currency,
}

/// Amounts may have two decimals (BR-DEC-09 and others).
fn fits_xml(currency: Currency) -> bool {
    currency.is_known() && currency.decimals() <= 2
}

impl Invoice {
    /// Whether it names the buyer's country, which XML needs (BR-11).
    pub fn has_buyer_country(&self) -> bool {
        self.buyer.as_ref().is_some_and(|buyer| !buyer.country.is_empty())
    }

    /// Checks that the standard's rules accept its XML.
    pub fn check_xml(&self) -> Result<(), NoInvoiceXml> {
        if !self.has_buyer_country() {
            Err(NoInvoiceXml::BuyerCountry)
        } else if self.seller.country.is_none() {
            Err(NoInvoiceXml::TurnedOff)
        } else if self.seller.vat_id.as_deref().and_then(prefixed_vat_id).is_none() {
            Err(NoInvoiceXml::SellerVatId)
        } else if self.vat_rate.thousandths() == 0 && self.vat_exemption.is_empty() {
            Err(NoInvoiceXml::Exemption)
        } else if !fits_xml(self.currency) || !self.is_tax_near_its_rate() {
            Err(NoInvoiceXml::Currency)
        } else {
            Ok(())
        }
    }

    /// The tax must be less than 1 from net times rate, rounded to hundredths (BR-CO-17). Only a
    /// credit note in a currency without decimals can miss that, as it balances earlier rounding.
    fn is_tax_near_its_rate(&self) -> bool {
        let (net, tax) = (i128::from(self.amount - self.tax), i128::from(self.tax));
        let hundredths = (net * i128::from(self.vat_rate.thousandths()) + 500) / 1_000;
        self.currency.decimals() > 0 || (hundredths - tax * 100).abs() < 100
    }
}

impl ConcertDefinition {
    /// Why the invoices of this concert get no XML, although the shop has all for it.
    pub fn e_invoice_gap(&self) -> Option<InvalidField> {
        if !self.vat_id.is_empty() && prefixed_vat_id(&self.vat_id).is_none() {
            return Some(InvalidField::new("vat_id", NEEDS_PREFIX));
        }
        let currency = self.tiers.iter().map(|it| it.price.currency).find(|it| !fits_xml(*it))?;
        let problem = format!("gives no electronic invoices in {}", currency.as_str());
        Some(InvalidField::new("vat_rate", problem))
    }

    /// Whether saving this sets a tax rate, or changes what its invoices need.
    pub fn changes_invoices(&self, before: Option<&Self>) -> bool {
        self.vat_rate.is_some()
            && before.is_none_or(|it| it.vat_rate != self.vat_rate || it.vat_id != self.vat_id)
    }

    /// What the invoices will lack in a shop that has values for these keys.
    pub fn invoice_warning(&self, has_key: impl Fn(ShopKey) -> bool) -> Option<InvalidField> {
        if self.vat_id.is_empty() && !has_key(ShopKey::VAT_ID) {
            let problem = "gives invoices without your VAT id, which they must name. Enter it in \
                           the shop's settings, or give the concert one";
            return Some(InvalidField::new("vat_rate", problem));
        }
        self.e_invoice_gap().filter(|_| has_key(ShopKey::E_INVOICES))
    }
}
