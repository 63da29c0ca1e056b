//! Name and e-mail address of a buyer.

use crate::body::{Checked, InvalidField};
use crate::{EmailAddress, limits};
use common_api::title::{clean_line, is_longer_than};
use serde::{Deserialize, Serialize};
use std::fmt;
use utoipa::ToSchema;

/// Body of `PUT /v1/reservations/{id}/contact`: where the buyer gets messages about a reservation.
///
/// The rules keep both fields from ending a line, and so from adding headers to a mail.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct Contact {
    /// The buyer's name.
    pub name: String,
    /// E-mail address. Spaces around it are ignored, and its domain may be in any script.
    pub email: String,
}

/// Shows neither name nor address, so that no log can contain them.
impl fmt::Debug for Contact {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("Contact(…)")
    }
}

impl Contact {
    /// Checks a name that may be empty.
    pub fn check_name(name: &str) -> Result<(), InvalidField> {
        let (name, most) = (name.trim(), limits::CONTACT_NAME_MAX_CHARS);
        if name.len() > limits::CONTACT_NAME_MAX_BYTES || is_longer_than(name, most) {
            return Err(InvalidField::new("name", format!("must have 1 to {most} characters")));
        }
        if name.chars().any(char::is_control) {
            return Err(InvalidField::new("name", "must be a single line"));
        }
        Ok(())
    }

    /// The address as it is stored and sent.
    pub fn address(&self) -> Result<EmailAddress, InvalidField> {
        let address = self.email.parse::<EmailAddress>();
        address.map_err(|error| InvalidField::new("email", error.to_string()))
    }
}

impl Checked for Contact {
    fn check(&self) -> Result<(), InvalidField> {
        if self.name.trim().is_empty() {
            return Err(InvalidField::new("name", "must not be empty"));
        }
        Self::check_name(&self.name)?;
        self.address().map(drop)
    }

    fn clean_texts(&mut self) {
        self.name = clean_line(&self.name);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn refused_field(name: &str, email: &str) -> Option<String> {
        let contact = Contact { name: name.to_owned(), email: email.to_owned() };
        contact.check().err().map(|error| error.field)
    }

    #[test]
    fn names_and_addresses_of_all_kinds_are_accepted() {
        for (name, email) in [
            ("Ann", "ann@example.org"),
            (&"กี้".repeat(100), "ann@example.org"),
            ("Kim\n", "kim@example.org "),
            ("王小明", "wang+tickets@mail.example.cn"),
            ("Zoë O'Neill-Łuk", "z.o'neill@xn--bcher-kva.example"),
        ] {
            assert_eq!(refused_field(name, email), None, "{name} {email}");
        }
    }

    #[test]
    fn texts_that_could_end_a_header_or_name_two_people_are_refused() {
        for name in ["", "   ", "Ann\r\nBcc: eve@example.org", "a\u{0}", &"x".repeat(101)] {
            assert_eq!(refused_field(name, "ann@example.org").as_deref(), Some("name"), "{name:?}");
        }
        let long = format!("ann@{}example.org", "a.".repeat(130));
        for email in [
            "",
            "ann",
            "ann@localhost",
            "ann@example.org\r\nBcc: eve@example.org",
            "ann@example.org,eve@example.org",
            "\"ann b\"@example.org",
            "a@b@example.org",
            ".ann@example.org",
            "ann@-example.org",
            "änn@example.org",
            long.as_str(),
        ] {
            assert_eq!(refused_field("Ann", email).as_deref(), Some("email"), "{email:?}");
        }
    }

    #[test]
    fn a_contact_is_not_printed() {
        let contact = Contact { name: "Ann".to_owned(), email: "ann@example.org".to_owned() };
        assert_eq!(format!("{contact:?}"), "Contact(…)");
    }
}
