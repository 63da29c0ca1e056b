//! The fields for a billing address: on a hold's page, and for an issued invoice.

use common::http::Refusal;
use region_api::wire::BillingAddress;
use serde::Deserialize;

/// The content of the fields.
#[derive(Clone, Default)]
pub(crate) struct BillingDraft {
    pub(crate) typed: BillingAddress,
    /// Names of the refused fields. Empty until the buyer sends the form.
    refused: Vec<String>,
}

#[derive(Default, Deserialize)]
#[serde(default)]
struct BillingFields {
    billing_name: Option<String>,
    billing_address: String,
    billing_vat_id: String,
    billing_country: String,
}

impl BillingDraft {
    pub(crate) fn new(typed: BillingAddress) -> Self {
        Self { typed, refused: Vec::new() }
    }

    /// `None` if the form lacks the fields.
    pub(crate) fn read(form: &[u8]) -> Result<Option<Self>, Refusal> {
        let fields: BillingFields =
            serde_urlencoded::from_bytes(form).map_err(|error| Refusal::invalid("body", error))?;
        let (address, vat_id) = (fields.billing_address, fields.billing_vat_id);
        let country = fields.billing_country;
        let typed =
            fields.billing_name.map(|name| BillingAddress { name, address, vat_id, country });
        Ok(typed.map(Self::new))
    }

    /// The address, unless all fields are empty.
    pub(crate) fn address(&self) -> Option<&BillingAddress> {
        Some(&self.typed).filter(|typed| typed.trimmed() != BillingAddress::default())
    }

    /// Notes the mistakes for the page. Returns whether there are none.
    pub(crate) fn check(&mut self, needs_country: bool) -> bool {
        let mistakes = self.address().map(BillingAddress::mistakes).unwrap_or_default();
        self.refused = mistakes.into_iter().map(|mistake| mistake.field).collect();
        if needs_country && self.address().is_some_and(|it| it.trimmed().country.is_empty()) {
            let place = self.refused.iter().take_while(|field| *field != "vat_id").count();
            self.refused.insert(place, "country".to_owned());
        }
        self.refused.is_empty()
    }

    pub(crate) fn is_refused(&self, field: &str) -> bool {
        self.refused.iter().any(|refused| refused == field)
    }

    /// Whether the cursor is to be in this field.
    pub(crate) fn is_first_refused(&self, field: &str) -> bool {
        self.refused.first().is_some_and(|refused| refused == field)
    }
}
