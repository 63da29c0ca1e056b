//! The section of the form with the concert's texts in other languages: one row for each.

use region_api::{
    limits::TRANSLATIONS_MAX,
    title::clean_line,
    wire::{ConcertDefinition, Translation, Translations},
};
use sha2::{Digest as _, Sha256};

use super::{
    form::ConcertForm,
    layout::{FormLayout, group},
    parts::{
        FieldKind::{Line, Paragraphs, WideLine},
        FormPart, GroupKind,
    },
    reader::FormReader,
    sections::section,
    values::{FormRow, FormValues, RowList},
};

/// The field for the translation of a short text. Its name follows the wording, as the
/// translation does.
fn text_field(row: &FormRow, original: &str) -> String {
    let digest = Sha256::digest(clean_line(original));
    row.field(&u64::from_be_bytes(std::array::from_fn(|index| digest[index])).to_string())
}

impl FormValues {
    pub(super) fn show_languages(&mut self, translations: &Translations) {
        for (number, (tag, translation)) in translations.0.iter().take(TRANSLATIONS_MAX).enumerate()
        {
            let row = RowList::languages().row(number);
            self.set(&row.field("tag"), tag);
            self.set(&row.field("title"), &translation.title);
            self.set(&row.field("description"), &translation.description);
            self.set(&row.field("conditions"), &translation.conditions);
            for (original, text) in &translation.texts {
                self.set(&text_field(&row, original), text);
            }
        }
    }
}

impl ConcertForm {
    /// The typed texts that become [`ConcertDefinition::short_texts`].
    fn short_texts(&self) -> Vec<&str> {
        let values = &self.values;
        let mut texts = vec![values.text("venue"), values.text("address")];
        texts.extend(values.stops());
        for row in values.priced_rows() {
            texts.extend((!self.is_leg(&row)).then(|| values.title(&row)));
            for category in values.rows(&RowList::categories(&row)) {
                texts.extend([values.title(&category), values.text(&category.field("proof"))]);
            }
        }
        texts
    }

    /// The originals of the stored translations. Sold tickets may have one that the concert lacks.
    fn translated_texts(&self) -> impl Iterator<Item = &str> {
        self.base.translations.0.values().flat_map(|it| it.texts.keys().map(String::as_str))
    }
}

impl FormLayout<'_> {
    pub(super) fn languages(&self) -> FormPart {
        let (list, values) = (RowList::languages(), &self.form.values);
        let mut originals = Vec::new();
        let texts = self.form.short_texts().into_iter().chain(self.form.translated_texts());
        for original in texts.map(clean_line) {
            if !original.is_empty() && !originals.contains(&original) {
                originals.push(original);
            }
        }

        let mut parts = Vec::new();
        for (position, row) in (1..).zip(values.rows(&list)) {
            let hint = "de, en, es, fr, ja, pt, zh-Hans, or one that the shop has added.";
            let mut fields = vec![
                self.field(&row.field("tag"), Line, "Language tag", hint),
                self.remove_button(&row, "Remove this language"),
                self.field(&row.field("title"), WideLine, "Title", ""),
                self.field(&row.field("description"), Paragraphs, "Description", ""),
            ];
            let conditions = row.field("conditions");
            if !values.text("conditions").is_empty() || !values.text(&conditions).is_empty() {
                fields.push(self.field(&conditions, Paragraphs, "Conditions", ""));
            }
            for original in &originals {
                let label = format!("“{original}”");
                fields.push(self.field(&text_field(&row, original), Line, &label, ""));
            }
            parts.push(group(GroupKind::Row, &format!("Language {position}"), fields));
        }

        let mut buttons = self.add_button(&list, "Add a language");
        if !parts.is_empty() {
            buttons.push(self.button("update-languages".to_owned(), "List new texts from above"));
        }
        parts.push(group(GroupKind::Line, "", buttons));
        let note = "Buyers see the texts above wherever their language has no translation. A \
                    venue, tier or price with a new wording needs a new translation.";
        let tags =
            Vec::from_iter(values.rows(&list).iter().map(|it| values.text(&it.field("tag"))));
        section("Other languages", tags.join(", "), note, parts).into()
    }
}

impl FormReader<'_> {
    pub(super) fn read_languages(&mut self, definition: &ConcertDefinition) -> Translations {
        let (form, mut translations) = (self.form, Translations::default());
        for row in form.values.rows(&RowList::languages()) {
            let field = row.field("tag");
            let tag = form.values.text(&field);
            if let Err(message) = Translations::check_tag(tag) {
                self.mistakes.add(&field, message);
            } else if translations.0.keys().any(|other| other.eq_ignore_ascii_case(tag)) {
                self.mistakes.add(&field, "another row has this language");
            }
            translations.0.insert(tag.to_owned(), self.read_language(&row, definition));
        }
        translations
    }

    fn read_language(&mut self, row: &FormRow, definition: &ConcertDefinition) -> Translation {
        let form = self.form;
        let stored = form.base.translations.0.values().nth(row.number);
        let mut translation = stored.cloned().unwrap_or_default();
        translation.title = self.line(&row.field("title"), &translation.title);

        for original in definition.short_texts().chain(form.translated_texts()) {
            let field = text_field(row, original);
            if !self.is_untouched(&field) {
                translation.texts.insert(original.to_owned(), self.line(&field, ""));
                translation.texts.retain(|_, text| !text.is_empty());
            }
        }

        let field = row.field("description");
        if !self.is_untouched(&field) {
            form.values.text(&field).clone_into(&mut translation.description);
            self.note(&field, translation.check());
        }
        let field = row.field("conditions");
        if !self.is_untouched(&field) {
            let conditions = form.values.text(&field).to_owned();
            let alone = Translation { conditions, ..Translation::default() };
            self.note(&field, alone.check());
            translation.conditions = alone.conditions;
        }
        translation
    }
}

#[cfg(test)]
mod tests {
    use askama::Template as _;
    use serde_json::json;

    use super::*;
    use crate::selling::concert_form::{
        layout::ConcertFormPage, mistakes::FormMistakes, reader::plain_definition,
    };

    fn german_form() -> ConcertForm {
        let base = ConcertDefinition { venue: "Old <Hall>".to_owned(), ..plain_definition() };
        let mut form = ConcertForm::edit(base);
        assert_eq!(form.press("add-language"), "language-0-tag");
        form.values.set("language-0-tag", "de");
        form.values.set("language-0-title", "Schlicht");
        form
    }

    #[test]
    fn a_typed_translation_is_saved_and_does_not_pass_to_another_venue() {
        let mut form = german_form();
        let field = text_field(&RowList::languages().row(0), "Old <Hall>");
        let page = ConcertFormPage::new(&form, &FormMistakes::default(), "").render().unwrap();
        assert!(page.contains(&field) && !page.contains("<Hall>"));

        form.values.set(&field, "Alte Halle");
        let saved = FormReader::new(&form).read(false);
        let expected = json!({"de": {"title": "Schlicht", "texts": {"Old <Hall>": "Alte Halle"}}});
        assert_eq!(json!(saved.translations), expected);

        for mut form in [ConcertForm::edit(saved.clone()), ConcertForm::copy(saved)] {
            form.values.set("venue", "Arena");
            assert_eq!(json!(FormReader::new(&form).read(false).translations), expected);
            form.press("remove-language-0");
            assert!(FormReader::new(&form).read(false).translations.is_empty());
        }
    }

    #[test]
    fn a_mistake_is_shown_at_its_field() {
        let long = "x".repeat(2_001);
        for (field, text, message) in [
            ("language-0-tag", "German", "A language needs a tag"),
            ("language-1-tag", "DE", "Another row"),
            ("language-0-title", long.as_str(), "Longer than"),
            ("language-0-description", long.as_str(), "Has 2001 bytes"),
            ("language-0-conditions", long.as_str(), "Has 2001 bytes"),
        ] {
            let mut form = german_form();
            form.values.set(field, text);
            let mut reader = FormReader::new(&form);
            reader.read(false);
            let found = reader.mistakes.at(field);
            assert!(found.is_some_and(|it| it.starts_with(message)), "{field}: {found:?}");
        }
    }
}
