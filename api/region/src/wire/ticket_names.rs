//! The names on the tickets of a concert that is `named`.
//!
//! The types have no `Debug`, so that no log can contain a name.

use super::contact::Contact;
use crate::body::{Checked, InvalidField};
use common_api::title::clean_line;
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;
use uuid::Uuid;

/// Body of `PUT /v1/reservations/{id}/names`.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct TicketNames {
    /// One name for each ticket, in any script. A hold with fewer tickets keeps the first names.
    pub names: Vec<String>,
}

impl TicketNames {
    /// A typed name as it is stored.
    pub fn read_name(typed: &str) -> Result<String, InvalidField> {
        let name = clean_line(typed);
        if name.is_empty() {
            return Err(InvalidField::new("name", "is needed, because the tickets have names"));
        }
        Contact::check_name(&name).map(|()| name)
    }
}

impl Checked for TicketNames {
    fn check(&self) -> Result<(), InvalidField> {
        for (index, name) in self.names.iter().enumerate() {
            if let Err(InvalidField { message, .. }) = Self::read_name(name) {
                return Err(InvalidField::new(format!("names[{index}]"), message));
            }
        }
        Ok(())
    }

    fn clean_texts(&mut self) {
        self.names.iter_mut().for_each(|name| *name = clean_line(name));
    }
}

/// Body of `PUT /v1/concerts/{concert}/orders/{number}/name`.
#[derive(Clone, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct NameChange {
    /// Position of the ticket in the order, from 1.
    pub ticket_number: u16,
    /// Its new name.
    pub name: String,
    /// A repeated request does not take back a later change.
    pub request_id: Option<Uuid>,
}

impl Checked for NameChange {
    fn check(&self) -> Result<(), InvalidField> {
        TicketNames::read_name(&self.name).map(drop)
    }

    fn clean_texts(&mut self) {
        self.name = clean_line(&self.name);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_name_in_any_script_is_kept_on_one_line_and_an_empty_one_is_refused() {
        for (typed, stored) in [
            (" Zoë\r\nO'Neill ", Some("Zoë O'Neill")),
            ("王", Some("王")),
            ("<b>مريم</b>", Some("<b>مريم</b>")),
            ("", None),
            (" \u{0}\u{200b}\n", None),
            (&"x".repeat(101), None),
        ] {
            assert_eq!(TicketNames::read_name(typed).ok().as_deref(), stored, "{typed:?}");
        }
        let names = TicketNames { names: vec!["Ann".into(), " ".into()] };
        assert_eq!(names.check().unwrap_err().field, "names[1]");
    }
}
