//! `--translate`, which sets or removes a concert's texts in another language.

use region_api::InvalidField;
use region_api::title::{clean_line, clean_paragraphs};
use region_api::wire::{ConcertDefinition, Translation, Translations};

/// One value of the flag.
#[derive(Debug, Clone)]
pub(super) struct TypedTranslation {
    language: String,
    /// The name or the wording of a text. `None` removes the language.
    original: Option<String>,
    text: String,
}

pub(super) fn parse_translation(typed: &str) -> Result<TypedTranslation, &'static str> {
    let expected = "expected LANGUAGE:TEXT=TRANSLATION, such as de:Child=Kind, or LANGUAGE=none";
    let (key, text) = typed.split_once('=').ok_or(expected)?;
    let (language, original) = match key.split_once(':') {
        Some((language, original)) => (language.trim(), Some(clean_line(original))),
        None if text == "none" => (key.trim(), None),
        None => return Err(expected),
    };
    Translations::check_tag(language)?;
    Ok(TypedTranslation { language: language.to_owned(), original, text: text.to_owned() })
}

impl TypedTranslation {
    pub(super) fn apply(self, definition: &mut ConcertDefinition) -> Result<(), InvalidField> {
        let lacks = |what| InvalidField::new("--translate", format!("the concert has no {what}"));
        let languages = &mut definition.translations.0;
        let known = languages.keys().find(|tag| tag.eq_ignore_ascii_case(&self.language)).cloned();
        let language = known.unwrap_or(self.language);
        let stored = languages.remove(&language);
        let Some(original) = self.original else {
            return stored.map(drop).ok_or_else(|| lacks(format!("texts in {language}")));
        };

        let (mut translation, line) = (stored.unwrap_or_default(), clean_line(&self.text));
        match original.as_str() {
            "title" => translation.title = line,
            "description" => translation.description = clean_paragraphs(&self.text),
            "conditions" => translation.conditions = clean_paragraphs(&self.text),
            typed => {
                let wording = find_wording(definition, &translation, typed).ok_or_else(|| {
                    lacks(format!(
                        "text {typed:?}; name title, description, conditions, venue, address, or \
                         the wording of a tier's title, a price's title or a proof"
                    ))
                })?;
                translation.texts.insert(wording, line);
                translation.texts.retain(|_, text| !text.is_empty());
            }
        }
        if translation != Translation::default() {
            definition.translations.0.insert(language, translation);
        }
        Ok(())
    }
}

/// The stored spelling of a short text, which the concert has now or had when it was translated.
fn find_wording(
    definition: &ConcertDefinition,
    known: &Translation,
    typed: &str,
) -> Option<String> {
    let wanted = clean_line(match typed {
        "venue" => definition.venue.as_str(),
        "address" => definition.address.as_str(),
        _ => typed,
    });
    let mut wordings = definition.short_texts().chain(known.texts.keys().map(String::as_str));
    wordings.find(|wording| clean_line(wording) == wanted).map(str::to_owned)
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::{Value, json};

    fn translate(flags: &[&str]) -> Result<Value, String> {
        let fields = json!({
            "title": "Spring", "venue": "Old  Hall", "sale_opens_at": "2031-03-01T09:00:00Z",
            "tiers": [{"tier": "A", "title": "Stalls: front", "total": 10,
                       "price": {"amount": 5000, "currency": "EUR"}}],
        });
        let mut definition: ConcertDefinition = serde_json::from_value(fields).unwrap();
        for flag in flags {
            parse_translation(flag)?.apply(&mut definition).map_err(|error| error.to_string())?;
        }
        Ok(json!(definition.translations))
    }

    #[test]
    fn flags_set_and_remove_single_texts_and_whole_languages() {
        let found = translate(&[
            "de:title=E=mc²",
            "DE:venue=Alte Halle",
            "de:Stalls: front=Parkett",
            "de:conditions=Ab 18",
            "fr:description=Un",
            "fr=none",
            "es:venue=Sala",
            "es:venue=",
        ]);
        let texts = json!({"Old  Hall": "Alte Halle", "Stalls: front": "Parkett"});
        let german = json!({"title": "E=mc²", "conditions": "Ab 18", "texts": texts});
        assert_eq!(found, Ok(json!({"de": german})));
    }

    #[test]
    fn a_typing_mistake_is_refused() {
        for (flag, message) in [
            ("de=Frühling", "expected LANGUAGE:TEXT"),
            ("German:title=Frühling", "a tag such as de"),
            ("de:Stals=Parkett", "has no text \"Stals\""),
            ("de:address=Kai 1", "has no text \"address\""),
            ("de=none", "has no texts in de"),
        ] {
            let error = translate(&[flag]).unwrap_err();
            assert!(error.contains(message), "{error}");
        }
    }
}
