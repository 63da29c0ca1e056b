//! The fields for name and e-mail address, which a hold's page sends with its payment.
//!
//! Text that cannot be stored is shown again in its field. It never becomes part of an address.

use super::billing_form::BillingDraft;
use super::name_fields::TypedNames;
use common::http::Refusal;
use region_api::wire::Contact;
use region_api::{EmailAddress, EmailAddressError};
use serde::Deserialize;

/// The content of the fields. As an extension of a request, it fills them on the page.
#[derive(Clone, Default, Deserialize)]
#[serde(default)]
pub(crate) struct ContactDraft {
    pub(crate) name: String,
    pub(crate) email: String,
    /// Id of the text that says what is wrong.
    #[serde(skip)]
    pub(crate) problem: Option<&'static str>,
    /// The billing address in the same form.
    #[serde(skip)]
    pub(crate) billing: Option<Box<BillingDraft>>,
    /// The names for the tickets in the same form.
    #[serde(skip)]
    pub(crate) names: TypedNames,
}

impl ContactDraft {
    pub(crate) fn read(form: &[u8]) -> Result<Self, Refusal> {
        let contact: Self =
            serde_urlencoded::from_bytes(form).map_err(|error| Refusal::invalid("body", error))?;
        let names = TypedNames::read(form);
        Ok(Self { billing: BillingDraft::read(form)?.map(Box::new), names, ..contact })
    }

    /// Whether the form has text that its page must show again, also a billing address or names.
    pub(crate) fn has_text(&self) -> bool {
        !self.is_empty()
            || self.names.has_text()
            || self.billing.as_ref().is_some_and(|it| it.address().is_some())
    }

    /// The same, with the request for the address that late codes need.
    pub(crate) fn asking_for_address(self) -> Self {
        Self { problem: Some("late-codes-address"), ..self }
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.name.trim().is_empty() && self.email.trim().is_empty()
    }

    /// The contact, or the draft with its problem. Mails need no name.
    pub(crate) fn check(self) -> Result<Contact, Self> {
        let name = region_api::title::clean_line(&self.name);
        let problem = match self.email.parse::<EmailAddress>() {
            Err(error) => address_problem(error),
            Ok(_) if Contact::check_name(&name).is_err() => "contact-name-wrong",
            Ok(_) => return Ok(Contact { name, email: self.email }),
        };
        Err(Self { problem: Some(problem), ..self })
    }
}

/// Id of the text that explains a wrong address.
pub(crate) fn address_problem(error: EmailAddressError) -> &'static str {
    match error {
        EmailAddressError::Malformed => "contact-wrong",
        EmailAddressError::UserNotAscii => "contact-accents",
    }
}
