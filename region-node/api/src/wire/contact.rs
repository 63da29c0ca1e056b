//! Name and e-mail address of a buyer.

use crate::body::{Checked, InvalidField};
use crate::limits;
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
    /// E-mail address in ASCII, as browsers send it from an `email` field.
    pub email: String,
}

/// Shows neither name nor address, so that no log can contain them.
impl fmt::Debug for Contact {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("Contact(…)")
    }
}

impl Checked for Contact {
    fn check(&self) -> Result<(), InvalidField> {
        let name_length = self.name.trim().chars().count();
        if !(1..=limits::CONTACT_NAME_MAX_CHARS).contains(&name_length) {
            let message = format!("must have 1 to {} characters", limits::CONTACT_NAME_MAX_CHARS);
            return Err(InvalidField::new("name", message));
        }
        if self.name.chars().any(char::is_control) {
            return Err(InvalidField::new("name", "must be a single line"));
        }
        if !is_email_address(&self.email) {
            return Err(InvalidField::new("email", "must be an address such as ann@example.org"));
        }
        Ok(())
    }
}

/// Accepts what HTML calls a valid e-mail address, with a dot in the domain. Quoted names and
/// comments, which RFC 5322 also allows, are not in use.
fn is_email_address(text: &str) -> bool {
    let Some((user, domain)) = text.split_once('@') else { return false };
    let is_user = |c: char| c.is_ascii_alphanumeric() || ".!#$%&'*+/=?^_`{|}~-".contains(c);
    let is_label = |label: &str| {
        (1..=63).contains(&label.len())
            && label.chars().all(|c| c.is_ascii_alphanumeric() || c == '-')
            && !label.starts_with('-')
            && !label.ends_with('-')
    };
    text.len() <= limits::CONTACT_EMAIL_MAX_BYTES
        && (1..=64).contains(&user.len())
        && user.chars().all(is_user)
        && !user.starts_with('.')
        && !user.ends_with('.')
        && !user.contains("..")
        && domain.contains('.')
        && domain.split('.').all(is_label)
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
            "ann@example.org ",
            "\"ann b\"@example.org",
            "<ann@example.org>",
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
