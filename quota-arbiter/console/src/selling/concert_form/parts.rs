//! The parts of which the form's page consists: fields, buttons, and groups of them.

use std::fmt;

/// A part of the page. Displays as HTML, in which all texts are escaped.
pub(super) enum FormPart {
    Field(FormField),
    Button(FormButton),
    Group(FormGroup),
}

#[derive(Clone, Copy, PartialEq)]
pub(super) enum FieldKind {
    Line,
    /// A line as wide as the form.
    WideLine,
    Paragraphs,
    Number,
    Amount,
    Zone,
    Time,
    Tick,
    /// A list of options.
    Choice,
    /// An upload. The value is the id of the stored picture.
    Poster,
}

#[derive(askama::Template)]
#[template(path = "form_field.html")]
pub(super) struct FormField {
    pub(super) id: String,
    pub(super) kind: FieldKind,
    pub(super) label: String,
    pub(super) hint: String,
    pub(super) value: String,
    /// Values and labels of a choice.
    pub(super) options: Vec<(String, String)>,
    pub(super) mistake: Option<String>,
    /// Whether the editor has changed it.
    pub(super) is_changed: bool,
    /// Whether an empty form has another value.
    pub(super) is_unusual: bool,
    pub(super) is_fixed: bool,
    pub(super) has_focus: bool,
}

/// A button that shows the form again, and saves nothing.
#[derive(askama::Template)]
#[template(
    ext = "html",
    source = r#"<button id="{{ id }}" name="press" value="{{ id }}"
        {%+ if has_focus %}autofocus{% endif %}>{{ label }}</button>"#
)]
pub(super) struct FormButton {
    pub(super) id: String,
    pub(super) label: String,
    pub(super) has_focus: bool,
}

#[derive(Clone, Copy, PartialEq)]
pub(super) enum GroupKind {
    /// Fields that are always in view.
    Plain,
    /// A fold whose summary tells its content. Closed unless a field is changed, or has the focus
    /// or a mistake.
    Section,
    /// The same, but open.
    OpenSection,
    /// A fold with rare settings, which is also open if one has an unusual value.
    Fold,
    /// A tier, a price category or a code.
    Row,
    /// Parts that share a line.
    Line,
}

#[derive(askama::Template)]
#[template(path = "form_group.html")]
pub(super) struct FormGroup {
    pub(super) kind: GroupKind,
    pub(super) heading: String,
    /// Follows the heading of a fold.
    pub(super) summary: String,
    pub(super) note: &'static str,
    pub(super) parts: Vec<FormPart>,
}

/// A mistake in the summary above the form.
pub(super) struct ListedMistake {
    /// Empty if the page has no field for it.
    pub(super) field: String,
    pub(super) text: String,
}

impl FormField {
    fn poster(&self) -> String {
        match self.value.parse::<region_api::PictureId>() {
            Ok(id) => format!("/console/pictures/{id}-small.jpg"),
            Err(_) => "/console/cover.svg".to_owned(),
        }
    }

    /// A date field takes no offset and drops what it cannot show, so those need a text field.
    fn input_type(&self) -> &'static str {
        let has_picker_form = self.value.len() == "2031-06-12T20:00".len()
            && self.value.contains('T')
            && self.value.parse::<jiff::civil::DateTime>().is_ok();
        let needs_offset = self.mistake.as_ref().is_some_and(|it| it.starts_with("Occurs twice"));
        let fits_picker = self.value.is_empty() || has_picker_form && !needs_offset;
        if self.kind == FieldKind::Time && fits_picker { "datetime-local" } else { "text" }
    }
}

impl FormGroup {
    fn is_open(&self) -> bool {
        self.kind == GroupKind::OpenSection || self.needs_attention(self.kind == GroupKind::Fold)
    }

    fn needs_attention(&self, counts_unusual: bool) -> bool {
        self.parts.iter().any(|part| match part {
            FormPart::Field(field) => {
                let stands_out = field.is_changed || counts_unusual && field.is_unusual;
                stands_out || field.has_focus || field.mistake.is_some()
            }
            FormPart::Button(button) => button.has_focus,
            FormPart::Group(group) => group.needs_attention(counts_unusual),
        })
    }
}

impl FormPart {
    /// Adds the mistakes in this part to `list`. `place` names the rows around it.
    pub(super) fn list_mistakes(&self, place: &str, list: &mut Vec<ListedMistake>) {
        match self {
            Self::Field(FormField { id, label, mistake: Some(mistake), .. }) => {
                let text = format!("{place}{label}: {mistake}");
                list.push(ListedMistake { field: id.clone(), text });
            }
            Self::Field(_) | Self::Button(_) => {}
            Self::Group(FormGroup { kind, heading, parts, .. }) => {
                let place = match kind {
                    GroupKind::Row => format!("{place}{heading}, "),
                    _ => place.to_owned(),
                };
                parts.iter().for_each(|part| part.list_mistakes(&place, list));
            }
        }
    }
}

impl From<FormField> for FormPart {
    fn from(field: FormField) -> Self {
        Self::Field(field)
    }
}

impl From<FormGroup> for FormPart {
    fn from(group: FormGroup) -> Self {
        Self::Group(group)
    }
}

impl fmt::Display for FormPart {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Field(field) => fmt::Display::fmt(field, f),
            Self::Button(button) => fmt::Display::fmt(button, f),
            Self::Group(group) => fmt::Display::fmt(group, f),
        }
    }
}
