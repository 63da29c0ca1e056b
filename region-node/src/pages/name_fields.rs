//! The fields for the names on tickets: `name-fields.html`. Pure.

use documents::texts::{HtmlText, PageLanguage};
use region_api::wire::TicketNames;

/// The content of the fields in a form that was sent.
#[derive(Clone, Default)]
pub(crate) struct TypedNames {
    typed: Vec<String>,
    /// Whether they were to be stored. Other buttons of a form accept empty fields.
    is_checked: bool,
}

impl TypedNames {
    pub(crate) fn read(form: &[u8]) -> Self {
        let fields = url::form_urlencoded::parse(form).filter(|(name, _)| name == "ticket_name");
        Self { typed: fields.map(|(_, value)| value.into_owned()).collect(), is_checked: false }
    }

    /// Whether the form had no such field.
    pub(crate) fn is_empty(&self) -> bool {
        self.typed.is_empty()
    }

    pub(crate) fn has_text(&self) -> bool {
        self.typed.iter().any(|name| !name.trim().is_empty())
    }

    /// The names as they are stored, unless one is wrong. The page then marks it.
    pub(crate) fn check(&mut self) -> Option<Vec<String>> {
        self.is_checked = true;
        self.typed.iter().map(|name| TicketNames::read_name(name).ok()).collect()
    }
}

/// One field for each ticket.
pub(crate) struct NameFields {
    pub(crate) fields: Vec<NameField>,
    /// Whether a name is stored for each ticket.
    pub(crate) is_complete: bool,
    /// Whether the fields show these names.
    pub(crate) shows_stored: bool,
    /// Whether they belong to the form for the address, so that neither button loses any text.
    pub(crate) shares_form: bool,
}

pub(crate) struct NameField {
    pub(crate) label: HtmlText,
    pub(crate) value: String,
    pub(crate) is_wrong: bool,
    /// The first wrong field has it.
    pub(crate) has_focus: bool,
}

impl NameFields {
    /// Shows what was typed, or else what is stored.
    pub(crate) fn new(
        language: &PageLanguage,
        quantity: u16,
        stored: &[String],
        typed: &TypedNames,
    ) -> Self {
        let values = if typed.is_empty() { stored } else { typed.typed.as_slice() };
        let mut fields = Vec::from_iter((1..=quantity).map(|number| {
            let value = values.get(usize::from(number) - 1).cloned().unwrap_or_default();
            NameField {
                label: language.fill("names-label", [("number", number.into())]),
                is_wrong: typed.is_checked && TicketNames::read_name(&value).is_err(),
                has_focus: false,
                value,
            }
        }));
        if let Some(first) = fields.iter_mut().find(|field| field.is_wrong) {
            first.has_focus = true;
        }
        let is_complete = stored.len() >= fields.len();
        let shows_stored = is_complete && typed.is_empty();
        Self { fields, is_complete, shows_stored, shares_form: false }
    }

    /// The field of a person who accepts a ticket.
    pub(crate) fn for_new_owner(language: &PageLanguage, typed: &TypedNames) -> Self {
        let mut names = Self::new(language, 1, &[], typed);
        names.fields[0].label = language.say("accept-name");
        names
    }
}
