//! The texts in the fields of the form, and those that show a definition.
//!
//! A field has the name of its setting in a definition, or the id of its row and a word:
//! `tier-0-category-1-price`. A row keeps its number while others are added and removed.

use std::{
    collections::{BTreeMap, BTreeSet},
    time::Duration,
};

use jiff::tz::TimeZone;
use region_api::{
    Money, Timestamp, TypedTime, VenueZone,
    limits::{
        CATEGORIES_PER_TIER_MAX, CLASSES_MAX, CODES_PER_CONCERT_MAX, PASSES_PER_CONCERT_MAX,
        SERIES_PER_CONCERT_MAX, STOPS_MAX, TIERS_PER_CONCERT_MAX, TRANSLATIONS_MAX,
    },
    title::clean_paragraphs,
    venue_zone::venue_time,
    wire::{
        AccessCode, ConcertDefinition, PassDefinition, TierDefinition, VatRate,
        setting::{CONCERT_SETTINGS, ConcertSetting, SettingKind},
    },
};
use serde::Deserialize as _;
use serde_json::Value;

/// The texts by the names of their fields. A box that is not ticked has no text.
#[derive(Clone, Debug, Default, PartialEq)]
pub(super) struct FormValues(BTreeMap<String, String>);

/// A list of rows that can grow and shrink.
#[derive(Clone, Debug, PartialEq)]
pub(super) struct RowList {
    pub(super) id: String,
    pub(super) rows_max: usize,
    /// The field that a new row begins with.
    pub(super) first_field: &'static str,
}

/// A tier, a pass, a class, a trip, a price category, a code, a series or a language.
#[derive(Clone, Debug, PartialEq)]
pub(super) struct FormRow {
    pub(super) id: String,
    /// Its position in the definition from which the form began, if it is in there.
    pub(super) number: usize,
}

impl RowList {
    pub(super) fn tiers() -> Self {
        Self { id: "tier".to_owned(), rows_max: TIERS_PER_CONCERT_MAX, first_field: "title" }
    }

    pub(super) fn passes() -> Self {
        Self { id: "pass".to_owned(), rows_max: PASSES_PER_CONCERT_MAX, first_field: "title" }
    }

    pub(super) fn classes() -> Self {
        Self { id: "class".to_owned(), rows_max: CLASSES_MAX, first_field: "title" }
    }

    pub(super) fn trips() -> Self {
        let rows_max = TIERS_PER_CONCERT_MAX * STOPS_MAX / 2;
        Self { id: "trip".to_owned(), rows_max, first_field: "from" }
    }

    pub(super) fn categories(tier: &FormRow) -> Self {
        let id = tier.field("category");
        Self { id, rows_max: CATEGORIES_PER_TIER_MAX, first_field: "title" }
    }

    pub(super) fn codes() -> Self {
        Self { id: "code".to_owned(), rows_max: CODES_PER_CONCERT_MAX, first_field: "text" }
    }

    pub(super) fn series() -> Self {
        Self { id: "series".to_owned(), rows_max: SERIES_PER_CONCERT_MAX, first_field: "name" }
    }

    pub(super) fn languages() -> Self {
        Self { id: "language".to_owned(), rows_max: TRANSLATIONS_MAX, first_field: "tag" }
    }

    /// The rows of a full list, from the first on.
    pub(super) fn all_rows(self) -> impl Iterator<Item = FormRow> {
        (0..self.rows_max).map(move |number| self.row(number))
    }

    pub(super) fn row(&self, number: usize) -> FormRow {
        FormRow { id: format!("{}-{number}", self.id), number }
    }
}

impl FormRow {
    pub(super) fn field(&self, word: &str) -> String {
        format!("{}-{word}", self.id)
    }

    /// The box with which a code opens a tier or a price category, or a pass takes a tier.
    pub(super) fn opens(&self, target: &Self) -> String {
        format!("{}-opens-{}", self.id, target.id)
    }
}

impl FormValues {
    pub(super) fn text(&self, field: &str) -> &str {
        self.0.get(field).map(String::as_str).unwrap_or_default()
    }

    pub(super) fn is_filled(&self, field: &str) -> bool {
        !self.text(field).is_empty()
    }

    pub(super) fn fields(&self) -> impl Iterator<Item = &str> {
        self.0.keys().map(String::as_str)
    }

    /// Browsers send line breaks as CR LF, and pasted texts often have spaces around them.
    pub(super) fn set(&mut self, field: &str, text: &str) {
        self.0.insert(field.to_owned(), clean_paragraphs(text));
    }

    pub(super) fn set_tick(&mut self, field: &str, is_ticked: bool) {
        self.set(field, if is_ticked { "on" } else { "" });
    }

    pub(super) fn set_optional(&mut self, field: &str, value: Option<impl ToString>) {
        self.set(field, &value.map(|value| value.to_string()).unwrap_or_default());
    }

    /// The fields below a list or a row: the rest of each name, and the text.
    fn below(&self, id: &str) -> impl Iterator<Item = (&str, &str)> {
        let prefix = format!("{id}-");
        let from_prefix = self.0.range(prefix.clone()..);
        from_prefix
            .map_while(move |(field, text)| Some((field.strip_prefix(&prefix)?, text.as_str())))
    }

    /// The rows of a list. One above its limit is enough for the checks to refuse it.
    pub(super) fn rows(&self, list: &RowList) -> Vec<FormRow> {
        let number = |rest: &str| rest.split_once('-')?.0.parse::<u16>().ok();
        let numbers: BTreeSet<_> = self.below(&list.id).filter_map(|it| number(it.0)).collect();
        numbers.into_iter().take(list.rows_max + 1).map(|it| list.row(it.into())).collect()
    }

    /// The rows of the tiers, then those of the passes.
    pub(super) fn product_rows(&self) -> Vec<FormRow> {
        [self.rows(&RowList::tiers()), self.rows(&RowList::passes())].concat()
    }

    /// The rows that can have price categories.
    pub(super) fn priced_rows(&self) -> Vec<FormRow> {
        [self.product_rows(), self.rows(&RowList::classes())].concat()
    }

    /// All lists, beginning with those of categories.
    pub(super) fn lists(&self) -> Vec<RowList> {
        let mut lists = Vec::from_iter(self.priced_rows().iter().map(RowList::categories));
        lists.extend([RowList::tiers(), RowList::passes(), RowList::classes(), RowList::trips()]);
        lists.extend([RowList::codes(), RowList::series(), RowList::languages()]);
        lists
    }

    /// The title of a row, or else its short name.
    pub(super) fn title(&self, row: &FormRow) -> &str {
        match self.text(&row.field("title")) {
            "" => self.text(&row.field("name")),
            title => title,
        }
    }

    /// The title as a part of a label.
    pub(super) fn quoted_title(&self, row: &FormRow) -> String {
        format!("“{}”", Some(self.title(row)).filter(|it| !it.is_empty()).unwrap_or("…"))
    }

    pub(super) fn is_blank(&self, row: &FormRow) -> bool {
        self.below(&row.id).all(|(_, text)| text.is_empty())
    }

    /// Removes a row with its own rows, and the boxes of codes that open them.
    pub(super) fn remove(&mut self, row: &FormRow) {
        let prefix = row.field("");
        self.0.retain(|field, _| {
            let target = field.split_once("-opens-").map_or("", |(_, target)| target);
            !(field.starts_with(&prefix) || target == row.id || target.starts_with(&prefix))
        });
    }

    /// The texts that show a definition.
    pub(super) fn of(definition: &ConcertDefinition) -> Self {
        let mut values = Self::default();
        values.set_optional("concert", definition.concert.as_ref());
        for setting in CONCERT_SETTINGS {
            values.show_setting(setting, definition);
        }
        values.set_optional("currency", definition.tiers.first().map(|it| it.price.currency));
        values.show_draw_and_gate(definition);
        values.show_series(definition);
        values.show_takes_and_windows(definition);
        values.show_train(definition);

        let products = shown_products(definition);
        for (row, product) in &products {
            values.show_tier(row, product);
        }
        for (row, tier) in RowList::tiers().all_rows().zip(&definition.tiers) {
            values.set(&row.field("total"), &tier.total.to_string());
        }
        for (number, code) in definition.codes.iter().take(CODES_PER_CONCERT_MAX).enumerate() {
            values.show_code(&RowList::codes().row(number), code, &products);
        }
        values
    }

    fn show_setting(&mut self, setting: &ConcertSetting, definition: &ConcertDefinition) {
        let (field, zone) = (field_name(setting), definition.time_zone.as_ref());
        match (setting.kind, setting.value(definition)) {
            (SettingKind::Languages, _) => self.show_languages(&definition.translations),
            (SettingKind::Time, _) => {
                let at = shown_time(setting, definition);
                self.set_optional(field, at.map(|at| time_text(zone, at)));
            }
            (SettingKind::Duration(..), ms) => {
                self.set_optional(field, ms.as_u64().map(duration_text))
            }
            // Without the sign, the form would refuse its own text.
            (SettingKind::Rate, rate)
                if VatRate::deserialize(&rate).is_ok_and(VatRate::may_be_fraction) =>
            {
                self.set(field, &format!("{rate} %"));
            }
            (_, Value::Null) => self.set(field, ""),
            (_, Value::Bool(is_ticked)) => self.set_tick(field, is_ticked),
            (_, Value::String(text)) => self.set(field, &text),
            (_, number) => self.set(field, &number.to_string()),
        }
    }

    fn show_tier(&mut self, row: &FormRow, tier: &TierDefinition) {
        let amount_text = |amount| Money { amount, ..tier.price }.number_text("", ".");
        self.set(&row.field("name"), tier.tier.as_str());
        self.set(&row.field("title"), &tier.title);
        self.set(&row.field("price"), &amount_text(tier.price.amount));
        self.set_optional(&row.field("fee"), tier.fee.map(amount_text));
        self.set_tick(&row.field("hidden"), tier.hidden);

        for (number, category) in tier.prices.iter().enumerate() {
            let row = RowList::categories(row).row(number);
            self.set(&row.field("name"), category.name.as_str());
            self.set(&row.field("title"), &category.title);
            self.set(&row.field("price"), &amount_text(category.amount));
            self.set_optional(&row.field("fee"), category.fee.map(amount_text));
            self.set(&row.field("proof"), &category.proof);
            self.set_tick(&row.field("needs_full_price"), category.needs_full_price);
            self.set_tick(&row.field("needs_code"), category.needs_code);
        }
    }

    fn show_code(
        &mut self,
        row: &FormRow,
        code: &AccessCode,
        products: &[(FormRow, TierDefinition)],
    ) {
        self.set(&row.field("text"), &code.code);
        self.set_optional(&row.field("limit"), code.limit);
        self.set_tick(&row.field("presale"), code.presale);
        for (tier_row, tier) in products {
            if code.tiers.contains(&tier.tier) {
                self.set_tick(&row.opens(tier_row), true);
            }
            for (number, category) in tier.prices.iter().enumerate() {
                if category.needs_code && code.prices.contains(&category.name) {
                    self.set_tick(&row.opens(&RowList::categories(tier_row).row(number)), true);
                }
            }
        }
    }
}

/// The tiers, then the passes in the form of tiers.
pub(super) fn product_bodies(definition: &ConcertDefinition) -> Vec<TierDefinition> {
    let passes = definition.passes.iter().map(PassDefinition::body);
    definition.tiers.iter().cloned().chain(passes).collect()
}

/// The same, each with the row that shows it.
pub(super) fn shown_products(definition: &ConcertDefinition) -> Vec<(FormRow, TierDefinition)> {
    let tiers = RowList::tiers().all_rows().take(definition.tiers.len());
    tiers.chain(RowList::passes().all_rows()).zip(product_bodies(definition)).collect()
}

/// The plain settings in the order of the page.
pub(super) fn form_settings() -> impl Iterator<Item = &'static ConcertSetting> {
    let mut settings = Vec::from_iter(CONCERT_SETTINGS);
    settings.sort_by_key(|it| (it.section, it.position));
    settings.into_iter()
}

pub(super) fn time_settings() -> impl Iterator<Item = &'static ConcertSetting> {
    form_settings().filter(|it| it.kind == SettingKind::Time)
}

pub(super) fn field_name(setting: &ConcertSetting) -> &'static str {
    if setting.name == "public_opens_at" { "presale_opens_at" } else { setting.name }
}

/// The time in the field of a setting. In the form, the sale opens after the presale. In a
/// definition, the presale is the first part of the sale.
pub(super) fn shown_time(
    setting: &ConcertSetting,
    definition: &ConcertDefinition,
) -> Option<Timestamp> {
    let (first_opening, public_opening) = (definition.sale_opens_at, definition.public_opens_at);
    match field_name(setting) {
        "presale_opens_at" => public_opening.map(|_| first_opening),
        "sale_opens_at" => public_opening.or(Some(first_opening)),
        _ => setting.time(definition),
    }
}

pub(super) fn duration_text(ms: u64) -> String {
    humantime::format_duration(Duration::from_millis(ms)).to_string()
}

/// A time as a browser's date field has it. One that occurs twice also gets its offset.
pub(super) fn time_text(zone: Option<&VenueZone>, at: Timestamp) -> String {
    let local = venue_time(zone, &TimeZone::UTC, at);
    let text = local.strftime("%Y-%m-%dT%H:%M").to_string();
    let instant = text.parse::<TypedTime>().and_then(|time| time.instant(zone));
    match zone.is_some() && instant.is_err() {
        true => local.strftime("%Y-%m-%d %H:%M%:z").to_string(),
        false => text,
    }
}
