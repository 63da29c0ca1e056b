//! A concert's texts in other languages.
//!
//! Short texts are translated by their wording. So one entry serves the same price in all tiers
//! and in sold orders, and a concert that moves never shows the translation of its former venue.

use super::catalogue::check_paragraphs;
use super::definition_checks::{check_line, clean_invalid_line};
use super::train::{parts_of_title, trip_title};
use super::{
    Concert, ConcertDefinition, OrderLine, PriceCategory, Reservation, Ticket, Train, TrainClass,
};
use crate::body::InvalidField;
use crate::limits::{LANGUAGE_TAG_MAX_BYTES, TRANSLATIONS_MAX};
use crate::title::clean_paragraphs;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use utoipa::ToSchema;

static UNTRANSLATED: Translation = Translation {
    title: String::new(),
    description: String::new(),
    conditions: String::new(),
    texts: BTreeMap::new(),
};

/// A concert's texts by the tag of their language, such as `de` or `zh-Hans`.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct Translations(pub BTreeMap<String, Translation>);

/// A concert's texts in one language. Buyers see the original of a text that is missing or empty.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct Translation {
    /// Title of the concert.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub title: String,
    /// Plain text of up to 2,000 bytes.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub description: String,
    /// The conditions of the concert.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub conditions: String,
    /// Venue, address, stops, proofs, and the titles of tiers, passes, classes and prices, each
    /// under its original wording.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub texts: BTreeMap<String, String>,
}

impl Translations {
    /// Whether there is no language.
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// The texts for a language, which may be none. `pt` and `pt-BR` stand in for each other.
    pub fn of(&self, language: &str) -> &Translation {
        let find = |fits: fn(&str, &str) -> bool| self.0.iter().find(|it| fits(it.0, language));
        let found = find(str::eq_ignore_ascii_case).or_else(|| find(begin_alike));
        found.map_or(&UNTRANSLATED, |(_, translation)| translation)
    }

    /// Refuses a text that does not have the form of a language tag.
    pub fn check_tag(tag: &str) -> Result<(), &'static str> {
        let is_subtag = |(index, part): (usize, &str)| match index {
            0 => (2..=3).contains(&part.len()) && part.bytes().all(|it| it.is_ascii_alphabetic()),
            _ => (1..=8).contains(&part.len()) && part.bytes().all(|it| it.is_ascii_alphanumeric()),
        };
        let is_tag =
            tag.len() <= LANGUAGE_TAG_MAX_BYTES && tag.split('-').enumerate().all(is_subtag);
        if is_tag { Ok(()) } else { Err("a language needs a tag such as de, pt-BR or zh-Hans") }
    }

    pub(super) fn check(&self) -> Result<(), InvalidField> {
        let invalid = |message: String| InvalidField::new("translations", message);
        if self.0.len() > TRANSLATIONS_MAX {
            return Err(invalid(format!("may have {TRANSLATIONS_MAX} languages")));
        }
        for (index, (tag, translation)) in self.0.iter().enumerate() {
            Self::check_tag(tag).map_err(|why| invalid(why.to_owned()))?;
            if self.0.keys().take(index).any(|other| other.eq_ignore_ascii_case(tag)) {
                return Err(invalid(format!("{tag} is defined twice")));
            }
            translation.check().map_err(|error| invalid(format!("{tag}, {error}")))?;
        }
        Ok(())
    }

    /// Cleans the texts that have control characters, as for the originals.
    pub(super) fn clean(&mut self) {
        for Translation { title, description, conditions, texts } in self.0.values_mut() {
            texts.values_mut().chain([title]).for_each(clean_invalid_line);
            for text in [description, conditions] {
                if check_paragraphs("text", text).is_err() {
                    *text = clean_paragraphs(text);
                }
            }
        }
    }
}

/// Whether one tag only adds subtags to the other.
fn begin_alike(one: &str, other: &str) -> bool {
    one.split('-').zip(other.split('-')).all(|(one, other)| one.eq_ignore_ascii_case(other))
}

fn or_original<'a>(translated: &'a str, original: &'a str) -> &'a str {
    if translated.trim().is_empty() { original } else { translated }
}

impl Translation {
    /// The title of the concert.
    pub fn title<'a>(&'a self, original: &'a str) -> &'a str {
        or_original(&self.title, original)
    }

    /// The conditions of the concert. A translation does not outlast its original.
    pub fn conditions<'a>(&'a self, original: &'a str) -> &'a str {
        if original.is_empty() { original } else { or_original(&self.conditions, original) }
    }

    /// A venue, an address, the title of a tier or a price, or a proof.
    pub fn text<'a>(&'a self, original: &'a str) -> &'a str {
        self.texts.get(original).map_or(original, |text| or_original(text, original))
    }

    /// The stored title of a tier, a pass or a trip. A trip is translated by its stops and class.
    pub fn product_title(&self, original: &str) -> String {
        let known =
            |parts: &[&str; 3]| parts.iter().filter(|it| self.texts.contains_key(**it)).count();
        match parts_of_title(original).max_by_key(known) {
            Some(parts) if !self.texts.contains_key(original) => {
                trip_title(parts.map(|part| self.text(part)))
            }
            _ => self.text(original).to_owned(),
        }
    }

    /// Translates title and proof, for display. Stored lines keep the originals.
    pub fn translate_line(&self, line: &mut OrderLine) {
        line.title.iter_mut().chain(&mut line.proof).for_each(|text| self.translate(text));
    }

    /// The tickets with translated prices.
    pub fn tickets(&self, mut tickets: Vec<Ticket>) -> Vec<Ticket> {
        tickets.iter_mut().filter_map(|it| it.line.as_mut()).for_each(|it| self.translate_line(it));
        tickets
    }

    /// The reservation with translated prices, both chosen and offered.
    pub fn reservation(&self, mut reservation: Reservation) -> Reservation {
        reservation.lines.iter_mut().for_each(|it| self.translate_line(it));
        reservation.prices.iter_mut().for_each(|it| self.translate_category(it));
        reservation
    }

    fn translate_category(&self, category: &mut PriceCategory) {
        if self.texts.contains_key(category.title()) {
            category.title = self.text(category.title()).to_owned();
        }
        self.translate(&mut category.proof);
    }

    fn translate(&self, text: &mut String) {
        if let Some(translated) = self.texts.get(text.as_str()).filter(|it| !it.trim().is_empty()) {
            text.clone_from(translated);
        }
    }

    /// Refuses texts that their originals could not be either.
    pub fn check(&self) -> Result<(), InvalidField> {
        check_line("title", &self.title)?;
        check_paragraphs("description", &self.description)?;
        check_paragraphs("conditions", &self.conditions)?;
        for (original, text) in &self.texts {
            if original.is_empty() {
                return Err(InvalidField::new("texts", "an original must not be empty"));
            }
            check_line("texts", original)?;
            check_line(&format!("{original:?}"), text)?;
        }
        Ok(())
    }
}

fn texts_of_tier<'a>(title: &'a str, prices: &'a [PriceCategory]) -> impl Iterator<Item = &'a str> {
    std::iter::once(title).chain(prices.iter().flat_map(|it| [it.title(), it.proof.as_str()]))
}

fn texts_of_train(train: Train<'_>) -> impl Iterator<Item = &str> {
    train.stops.iter().map(String::as_str).chain(train.classes.iter().map(TrainClass::title))
}

impl ConcertDefinition {
    /// The texts that [`Translation::texts`] can translate. One may occur several times.
    pub fn short_texts(&self) -> impl Iterator<Item = &str> {
        let legs = self.train().legs().count();
        let of_tiers = self.tiers.iter().enumerate().flat_map(move |(index, tier)| {
            texts_of_tier(if index < legs { "" } else { tier.title() }, &tier.prices)
        });
        let of_passes = self.passes.iter().flat_map(|it| texts_of_tier(it.title(), &it.prices));
        let of_products = texts_of_train(self.train()).chain(of_tiers).chain(of_passes);
        let place = [self.venue.as_str(), self.address.as_str()];
        place.into_iter().chain(of_products).filter(|text| !text.is_empty())
    }

    /// The translations that a change leaves behind, and new ones that match no text.
    pub fn doubtful_translations(&self, before: Option<&Self>) -> Vec<InvalidField> {
        let mut doubts = Vec::new();
        for (tag, new) in &self.translations.0 {
            let mut doubt = |text: String| doubts.push(InvalidField::new("translations", text));
            let old = before.and_then(|it| it.translations.0.get(tag)).unwrap_or(&UNTRANSLATED);
            let before = before.unwrap_or(self);
            for (name, has_changed, text, old_text) in [
                ("title", self.title != before.title, &new.title, &old.title),
                (
                    "description",
                    self.description != before.description,
                    &new.description,
                    &old.description,
                ),
                (
                    "conditions",
                    self.conditions != before.conditions,
                    &new.conditions,
                    &old.conditions,
                ),
            ] {
                if has_changed && !text.is_empty() && text == old_text {
                    doubt(format!("still have the former {name} in {tag}"));
                }
            }
            for original in new.texts.keys() {
                let is_in = |concert: &Self| concert.short_texts().any(|it| it == original);
                if !is_in(self) && (is_in(before) || !old.texts.contains_key(original)) {
                    doubt(format!("have {original:?} in {tag}, but the concert does not"));
                }
            }
        }
        doubts
    }

    /// The title for the readers of a language.
    pub fn title_in(&self, language: &str) -> &str {
        self.translations.of(language).title(&self.title)
    }
}

impl Concert {
    /// The concert with the texts of a language in place of the originals.
    #[must_use]
    pub fn translated(mut self, language: &str) -> Self {
        if self.translations.is_empty() {
            return self;
        }
        let translation = self.translations.of(language);
        self.title = translation.title(&self.title).to_owned();
        self.description = or_original(&translation.description, &self.description).to_owned();
        self.conditions = translation.conditions(&self.conditions).to_owned();
        translation.translate(&mut self.venue);
        translation.translate(&mut self.address);
        self.stops.iter_mut().for_each(|stop| translation.translate(stop));
        for class in &mut self.classes {
            class.title = translation.text(class.title()).to_owned();
        }
        for tier in &mut self.tiers {
            tier.title = translation.product_title(&tier.title);
            tier.prices.iter_mut().for_each(|it| translation.translate_category(it));
        }
        self
    }

    /// Removes the translations of texts that it does not show. They would reveal hidden tiers.
    pub fn drop_unused_translations(&mut self) {
        let train =
            Train { stops: &self.stops, classes: &self.classes, trip_prices: &self.trip_prices };
        for translation in self.translations.0.values_mut() {
            translation.texts.retain(|original, _| {
                let of_tiers =
                    self.tiers.iter().flat_map(|it| texts_of_tier(&it.title, &it.prices));
                let mut shown = of_tiers.chain(texts_of_train(train));
                [&self.venue, &self.address].contains(&original) || shown.any(|it| it == original)
            });
        }
    }
}
