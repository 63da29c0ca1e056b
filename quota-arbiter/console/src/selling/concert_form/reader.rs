//! Turns a form into a definition, or finds its mistakes.
//!
//! A definition's `check` stops at the first error. To show all mistakes at once, each value is
//! first checked alone, in a definition that has nothing else.
//!
//! Invariant: a field whose text was not changed keeps the stored value, also where the text shows
//! less than that value, or where a parser would tidy it.

use std::{fmt::Display, ops::RangeInclusive};

use region_api::{
    ConcertName, Currency, InvalidField, Money, TierName, Timestamp, TitleText, TypedTime,
    VenueZone,
    body::Checked as _,
    search_text::fold,
    wire::{
        ConcertDefinition, SeatChoice, TierDefinition, VatRate,
        setting::{CONCERT_SETTINGS, ConcertSetting, SettingKind},
    },
};
use serde_json::json;

use super::{
    form::{ConcertForm, FormPurpose},
    mistakes::FormMistakes,
    passes::WINDOW_TIMES,
    values::{FormValues, duration_text, field_name, product_bodies, shown_time, time_settings},
};

const DAY_MS: u64 = 24 * 3_600_000;

/// Reads the fields of one form. A field with a mistake gives a harmless value.
pub(super) struct FormReader<'a> {
    pub(super) form: &'a ConcertForm,
    /// The texts of the definition from which the form began.
    shown: FormValues,
    pub(super) mistakes: FormMistakes,
}

impl<'a> FormReader<'a> {
    pub(super) fn new(form: &'a ConcertForm) -> Self {
        Self { form, shown: FormValues::of(&form.base), mistakes: FormMistakes::default() }
    }

    /// The definition. It is valid only if there are no mistakes afterwards.
    pub(super) fn read(&mut self, is_sale_over: bool) -> ConcertDefinition {
        if is_sale_over {
            self.refuse_changes_of_sale();
        }
        let mut definition = self.form.base.clone();
        self.require("title", "enter the title that buyers see");
        if !self.form.is_edit() {
            definition.concert = self.read_name();
        }
        for setting in CONCERT_SETTINGS {
            self.read_setting(setting, &mut definition);
        }
        let has_valid_times = self.read_dates(&mut definition);
        self.check_rules(&definition);
        definition.gate = self.read_gate();
        let is_new_gate = definition.gate.is_some() && self.form.base.gate.is_none();
        let currency = if is_new_gate { None } else { self.read_currency() };
        definition.tiers = match is_new_gate {
            true => vec![self.read_visits()],
            false => self.read_tiers(currency, definition.time_zone.as_ref()),
        };
        if has_valid_times {
            self.check_dates(&definition, is_sale_over);
        }
        definition.passes = self.read_passes(currency, &definition.tiers);
        definition.seat_map = self.read_hall(&definition.tiers);
        definition.personal_codes = self.read_series(&definition);
        definition.codes =
            self.read_codes(&product_bodies(&definition), &definition.personal_codes);
        self.read_train(currency, &mut definition);
        definition.translations = self.read_languages(&definition);

        if self.mistakes.is_empty() {
            let before = self.form.is_edit().then_some(&self.form.base);
            if let Err(error) = definition.check().and_then(|()| definition.check_prices(before)) {
                self.mistakes.add_invalid(&error, &self.form.values);
            }
        }
        definition
    }

    fn refuse_changes_of_sale(&mut self) {
        let values = &self.form.values;
        for field in values.fields().chain(self.shown.fields()) {
            if is_of_sale(field) && !self.is_untouched(field) {
                self.mistakes
                    .add(field, "cannot change, because the sale is over; reopen it first");
            }
        }
    }

    /// Leaves out the zone, the times and the translations, which depend on other fields.
    fn read_setting(&mut self, setting: &ConcertSetting, definition: &mut ConcertDefinition) {
        let field = setting.name;
        let value = match setting.kind {
            SettingKind::Zone | SettingKind::Time | SettingKind::Languages => return,
            SettingKind::Line | SettingKind::Text if self.is_untouched(field) => return,
            SettingKind::Line => {
                json!(self.parse(field, str::parse::<TitleText>).map(String::from))
            }
            SettingKind::Text | SettingKind::Url | SettingKind::Picture => {
                json!(self.parse(field, str::parse::<String>))
            }
            SettingKind::Duration(least, most) => {
                self.require_unless_optional(setting, "enter a time such as 10m");
                json!(self.parse(field, |text| parse_duration_ms(text, least, most)))
            }
            SettingKind::Count(least, most) => {
                self.require_unless_optional(setting, "enter a number");
                json!(self.number(field, least..=most))
            }
            SettingKind::Flag => json!(self.form.values.is_filled(field)),
            SettingKind::SeatMode => {
                json!(self.form.hall().and(self.parse(field, SeatChoice::parse_typed)))
            }
            SettingKind::Rate => json!(self.parse(field, VatRate::parse_typed)),
        };
        self.note(field, setting.set(definition, value).and_then(|()| setting.check(definition)));
    }

    fn require_unless_optional(&mut self, setting: &ConcertSetting, message: &str) {
        if !setting.is_optional() {
            self.require(setting.name, message);
        }
    }

    fn read_name(&mut self) -> Option<ConcertName> {
        let values = &self.form.values;
        let name = match values.text("concert") {
            "" if !values.is_filled("title") => return None,
            "" => short_name(values.text("title"), ConcertName::LEN_MAX),
            typed => typed.to_ascii_lowercase(),
        };
        let message = "enter up to 32 letters from a to z, digits and hyphens, such as spring-2031";
        ConcertName::new(&name).map_err(|_| self.mistakes.add("concert", message)).ok()
    }

    /// Returns whether all times could be read.
    fn read_dates(&mut self, definition: &mut ConcertDefinition) -> bool {
        let (base, known_mistakes) = (&self.form.base, self.mistakes.0.len());
        if !self.form.is_edit() || base.time_zone.is_some() {
            self.require("time_zone", "enter the time zone of the venue, such as Europe/Berlin");
        }
        if !self.is_untouched("time_zone") {
            definition.time_zone = self.parse("time_zone", str::parse::<VenueZone>);
        }
        self.require("sale_opens_at", "enter when the sale opens");
        if self.form.purpose == FormPurpose::Copy && base.starts_at.is_some() {
            self.require("starts_at", "enter when this concert starts");
        }

        let zone = definition.time_zone.clone();
        let (mut presale, mut sale) = (None, None);
        for setting in time_settings() {
            let field = field_name(setting);
            let at = self.read_time(field, shown_time(setting, base), zone.as_ref());
            match field {
                "presale_opens_at" => presale = at,
                "sale_opens_at" => sale = at,
                _ => self.note(field, setting.set(definition, json!(at))),
            }
        }
        definition.sale_opens_at = presale.or(sale).unwrap_or(base.sale_opens_at);
        definition.public_opens_at = presale.and(sale);
        definition.draw = self.read_draw(definition.sale_opens_at, zone.as_ref());

        if presale.zip(sale).is_some_and(|(presale, sale)| presale >= sale) {
            self.mistakes.add("presale_opens_at", "must be before the sale opens");
        }
        self.mistakes.0.len() == known_mistakes
    }

    /// Also refuses new doubtful dates, unless the field to correct cannot change any more.
    fn check_dates(&mut self, definition: &ConcertDefinition, is_sale_over: bool) {
        let before = self.form.is_edit().then_some(&self.form.base);
        let is_fixed = |field: &str| {
            is_sale_over
                && !CONCERT_SETTINGS.iter().any(|it| it.name == field && it.changes_after_sale())
        };
        let mut doubtful = definition.doubtful_dates(before);
        doubtful.retain(|it| !is_fixed(&it.field));
        for error in definition.check_dates().err().map_or(doubtful, |error| vec![error]) {
            self.mistakes.add_invalid(&error, &self.form.values);
        }
    }

    /// Another zone moves a time, unless the concert had none and its times were shown in UTC.
    pub(super) fn read_time(
        &mut self,
        field: &str,
        stored: Option<Timestamp>,
        zone: Option<&VenueZone>,
    ) -> Option<Timestamp> {
        let stored_zone = self.form.base.time_zone.as_ref();
        let is_zone_kept = stored_zone.is_none() || stored_zone == zone;
        if self.form.is_edit() && is_zone_kept && self.is_untouched(field) {
            return stored;
        }
        let utc = VenueZone::from_stored("UTC".to_owned());
        self.parse(field, |text| text.parse::<TypedTime>()?.instant(zone.or(Some(&utc))))
    }

    fn check_rules(&mut self, definition: &ConcertDefinition) {
        let values = &self.form.values;
        for field in CONCERT_SETTINGS.iter().filter(|it| it.needs_returns).map(field_name) {
            if values.is_filled(field) && !definition.refundable {
                self.mistakes.add(field, "applies only if buyers may return tickets");
            }
        }
        if definition.transferable && definition.max_per_identity.is_some() {
            let message = "is not possible with a limit per identity document";
            self.mistakes.add("transferable", message);
        }
    }

    pub(super) fn is_untouched(&self, field: &str) -> bool {
        self.form.values.text(field) == self.shown.text(field)
    }

    pub(super) fn require(&mut self, field: &str, message: &str) {
        if !self.form.values.is_filled(field) {
            self.mistakes.add(field, message);
        }
    }

    /// The value of a field, unless it is empty or has a mistake.
    pub(super) fn parse<T, E: Display>(
        &mut self,
        field: &str,
        parse: impl FnOnce(&str) -> Result<T, E>,
    ) -> Option<T> {
        let values = &self.form.values;
        let parsed = parse(Some(values.text(field)).filter(|text| !text.is_empty())?);
        parsed.map_err(|error| self.mistakes.add_reworded(field, &error.to_string(), values)).ok()
    }

    pub(super) fn line(&mut self, field: &str, stored: &str) -> String {
        match self.is_untouched(field) {
            true => stored.to_owned(),
            false => self.parse(field, str::parse::<TitleText>).map(Into::into).unwrap_or_default(),
        }
    }

    pub(super) fn number<T>(&mut self, field: &str, range: RangeInclusive<T>) -> Option<T>
    where
        T: std::str::FromStr + PartialOrd + Display,
    {
        self.parse(field, |text| {
            let number = fold(text).replace(' ', "").parse::<T>().ok();
            number.filter(|number| range.contains(number)).ok_or_else(|| {
                format!("must be {} to {}, in digits only", range.start(), range.end())
            })
        })
    }

    /// Checks what `set` puts into a definition that is otherwise valid.
    pub(super) fn check_alone(&mut self, field: &str, set: impl FnOnce(&mut ConcertDefinition)) {
        let mut definition = plain_definition();
        set(&mut definition);
        self.note(field, definition.check());
    }

    pub(super) fn note(&mut self, field: &str, checked: Result<(), InvalidField>) {
        if let Err(error) = checked {
            self.mistakes.add_reworded(field, &error.message, &self.form.values);
        }
    }
}

/// A valid definition with one free tier.
pub(super) fn plain_definition() -> ConcertDefinition {
    let name = TierName::new("plain").expect("a valid name");
    let currency = Currency::new("EUR").expect("three capital letters");
    let tier = TierDefinition::new(name, Money { amount: 0, currency }, 0);
    ConcertDefinition::new("Plain".to_owned(), Timestamp::from_ms(0), vec![tier])
}

/// Whether regions no longer take this field once the sale is over.
fn is_of_sale(field: &str) -> bool {
    if WINDOW_TIMES.iter().any(|word| field.ends_with(word)) {
        return false;
    }
    ["tier-", "pass-", "class-", "trip-", "code-", "series-", "currency", "hall", "draw", "gate-"]
        .iter()
        .any(|it| field.starts_with(it))
        || field == "stops"
        || CONCERT_SETTINGS.iter().any(|it| field_name(it) == field && !it.changes_after_sale())
}

pub(super) fn parse_duration_ms(text: &str, least: u64, most: u64) -> Result<u64, String> {
    let duration = humantime::parse_duration(&fold(text)).ok();
    let ms = duration.and_then(|duration| u64::try_from(duration.as_millis()).ok());
    ms.filter(|ms| (least..=most).contains(ms)).ok_or_else(|| {
        let most = if most == DAY_MS { "a day".to_owned() } else { duration_text(most) };
        format!("must be a time of up to {most} with its unit, such as 10m or 1h 30m")
    })
}

/// The Latin letters and digits of a title, with hyphens between its words. May be empty.
pub(super) fn short_name(title: &str, size_max_bytes: usize) -> String {
    let folded = fold(title);
    let words = folded.split(|letter: char| !letter.is_ascii_alphanumeric());
    let mut name = words.filter(|word| !word.is_empty()).collect::<Vec<_>>().join("-");
    name.truncate(size_max_bytes);
    name.trim_end_matches('-').to_owned()
}
