//! The state of the form for name and address, as a request shows it.

use http::request::Parts;

use super::contact_form::ContactDraft;
use super::frame::query_value;
use crate::app::AppState;

/// The form for name and e-mail address on a reservation's page.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum ContactForm {
    /// The buyer can fill it in.
    Open,
    /// It contains text that was sent, but not stored.
    Draft,
    /// The buyer has sent it, and can change the address.
    Given,
    /// This region sends no mails.
    NoMail,
}

impl ContactForm {
    pub(crate) fn is_given(self) -> bool {
        self == Self::Given
    }

    /// `None` on other pages than a reservation's. The result of the last answer is in the address:
    /// pages of the queue are shown without a query.
    pub(super) fn of(app: &AppState, parts: &Parts) -> Option<Self> {
        parts.uri.path().starts_with("/r/").then(|| {
            let draft = parts.extensions.get::<ContactDraft>();
            match query_value(parts, "contact").as_deref() {
                _ if app.mailer.is_none() => Self::NoMail,
                _ if draft.is_some_and(|it| !it.is_empty() || it.problem.is_some()) => Self::Draft,
                Some("given") => Self::Given,
                _ => Self::Open,
            }
        })
    }
}
