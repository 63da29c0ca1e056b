//! The rows of `concert` and `tier` that a definition leads to, for `jsonb_populate_record`.
//!
//! Invariant: a node neither reads nor changes the keys of `concert.settings` that it does not
//! know. A later release may have written them.

use super::concert_list::search_text;
use region_api::InvalidField;
use region_api::keys::KeyId;
use region_api::wire::setting::{CONCERT_SETTINGS, ConcertSetting};
use region_api::wire::{ConcertDefinition, Product, Products};
use serde::de::DeserializeOwned;
use serde_json::{Map, Value, json};

/// Columns that never change.
pub(crate) const FIXED_COLUMNS: &str = "concert, shards, hash_key";
/// Columns that change until the sale is over, and have no row in the table of settings.
const OTHER_SALE_COLUMNS: &str =
    "waitlist_factor, draw, draw_name, draw_totals, gate, gate_capacity, codes, seat_map";
/// A key of `settings` that has no row in that table. It changes until the sale is over.
const SERIES_KEY: &str = "personal_codes";
/// The other such keys.
pub(super) const PASS_KEYS: [&str; 6] =
    ["passes", "stops", "stop_times", "stops_corrected", "classes", "trip_prices"];
/// Columns of the table `tier` besides its numbers and its name.
pub(crate) const TIER_COLUMNS: &str = "title, price_amount, price_currency, fee, prices, hidden, \
                                       seats, wheelchair, admits_from, admits_until, takes, \
                                       cancelled_at, own_times, starts_at";

/// The columns of `concert` that a definition sets.
pub(crate) struct ChangingColumns {
    /// All but `settings`.
    own: String,
    /// The keys of `settings`.
    keys: String,
}

impl ChangingColumns {
    pub(crate) fn during_sale() -> Self {
        let Self { own, keys } = Self::of(|_| true);
        let keys = format!("{keys}, {SERIES_KEY}, {}", PASS_KEYS.join(", "));
        Self { own: format!("{own}, {OTHER_SALE_COLUMNS}"), keys }
    }

    pub(super) fn after_sale() -> Self {
        Self::of(ConcertSetting::changes_after_sale)
    }

    fn of(changes: fn(&ConcertSetting) -> bool) -> Self {
        let names = |is_key: bool| {
            let found = CONCERT_SETTINGS.iter().filter(|it| changes(it) && it.is_newer() == is_key);
            Vec::from_iter(found.map(|it| it.name)).join(", ")
        };
        Self { own: names(false), keys: names(true) }
    }

    pub(crate) fn names(&self) -> String {
        format!("{}, settings", self.own)
    }

    /// Their values when the row `old` takes them from the row `new`.
    pub(super) fn updated(&self, old: &str, new: &str) -> String {
        let (own, keys) = (of_table(new, &self.own), &self.keys);
        let others = format!("coalesce({old}.settings, '{{}}') - '{{{keys}}}'::text[]");
        format!("{own}, nullif(({others}) || coalesce({new}.settings, '{{}}'), '{{}}')")
    }
}

/// A list of columns, each with the name of its table.
pub(super) fn of_table(table: &str, columns: &str) -> String {
    format!("{table}.{}", columns.replace(", ", &format!(", {table}.")))
}

/// Values of the columns that can change. They are named like the fields of a definition.
pub(super) fn changing_values(
    definition: &ConcertDefinition,
    changes: fn(&ConcertSetting) -> bool,
) -> Value {
    let used = ConcertSetting::newer().filter(|it| changes(it) && it.is_used(definition));
    let settings: Map<_, _> = used.map(|it| (it.name.to_owned(), it.value(definition))).collect();

    let mut values = json!(definition);
    values["sale_closes_at"] = json!(definition.sale_ends_at());
    values["ends_at"] = json!(definition.end_of_all_days());
    values["refundable"] = json!(definition.refundable);
    values["search_text"] = json!(search_text_in_all_languages(definition));
    values["tiers"] = Value::Null;
    values["settings"] = if settings.is_empty() { Value::Null } else { settings.into() };
    values
}

fn search_text_in_all_languages(definition: &ConcertDefinition) -> String {
    let ConcertDefinition { title, venue, translations, .. } = definition;
    let mut texts = vec![search_text(title, venue)];
    texts.extend(translations.0.values().map(|it| search_text(&it.title, it.text(venue))));
    texts.extend(definition.stops.iter().map(|stop| search_text(stop, "")));
    // A trigger drops a text that stays the same with a new title, as after a change of case.
    texts.extend((texts.len() > 1).then(|| format!("{title} {venue}")));
    texts.join(" ")
}

/// Completes a definition with the content of the column `settings`.
pub(super) fn read_settings(
    definition: &mut ConcertDefinition,
    stored: Option<Value>,
) -> Result<(), InvalidField> {
    let Some(stored) = stored else { return Ok(()) };
    definition.personal_codes = read_key(&stored, SERIES_KEY)?;
    definition.passes = read_key(&stored, "passes")?;
    definition.stops = read_key(&stored, "stops")?;
    definition.stop_times = read_key(&stored, "stop_times")?;
    definition.stops_corrected = read_key(&stored, "stops_corrected")?;
    definition.classes = read_key(&stored, "classes")?;
    definition.trip_prices = read_key(&stored, "trip_prices")?;
    ConcertSetting::newer().try_for_each(|it| it.set(definition, stored[it.name].clone()))
}

fn read_key<T: DeserializeOwned + Default>(stored: &Value, key: &str) -> Result<T, InvalidField> {
    let Some(value) = stored.get(key) else { return Ok(T::default()) };
    serde_json::from_value(value.clone()).map_err(|error| InvalidField::new(key, error.to_string()))
}

/// Those of the fields that an object has.
pub(super) fn fields_of(object: &Value, keys: &[&str]) -> Map<String, Value> {
    keys.iter().filter_map(|&key| Some((key.to_owned(), object.get(key)?.clone()))).collect()
}

/// Values of a new row. `shards` applies if the definition contains no number.
pub(crate) fn new_values(
    concert: &str,
    definition: &ConcertDefinition,
    shards: u16,
    hash_key: KeyId,
) -> Value {
    let mut values = changing_values(definition, |_| true);
    values["concert"] = json!(concert);
    values["shards"] = json!(definition.shards.unwrap_or(shards));
    values["hash_key"] = json!(hash_key);
    values["gate_capacity"] = json!(definition.gate_capacity());
    if !definition.personal_codes.is_empty() {
        values["settings"][SERIES_KEY] = json!(definition.personal_codes);
    }
    for (key, value) in fields_of(&values, &PASS_KEYS) {
        values["settings"][key] = value;
    }
    if let Some(draw) = &definition.draw {
        values["draw_name"] = json!(draw.name.as_ref().map_or(concert, |name| name.as_str()));
        values["draw_totals"] = definition.tiers.iter().map(|tier| tier.total).collect();
    }
    values
}

/// Values of the rows of all passes and trips, without their concert.
pub(crate) fn pass_values(definition: &ConcertDefinition) -> Vec<Value> {
    let products = Products::new(definition);
    products.iter().filter(|it| !it.is_tier()).map(|it| product_values(definition, it)).collect()
}

/// Values of the row of the tier with this number, without its concert.
pub(crate) fn tier_values(definition: &ConcertDefinition, number: i16) -> Value {
    let product = definition.product(number.unsigned_abs());
    product.map_or(Value::Null, |it| product_values(definition, &it))
}

/// Values of the row of a tier, pass or trip, without its concert.
pub(super) fn product_values(definition: &ConcertDefinition, product: &Product) -> Value {
    let (tier, own_times) = (&product.body, definition.own_times(product));
    let mut values = json!(tier);
    values["tier"] = json!(product.number);
    values["takes"] = json!((!product.is_tier()).then_some(&product.pools));
    values["starts_at"] = json!(own_times.as_ref().and_then(|it| it.span()).map(|it| it.from));
    values["own_times"] = json!(own_times);
    values["name"] = json!(tier.tier);
    values["title"] = json!(tier.title());
    values["price_amount"] = json!(tier.price.amount);
    values["price_currency"] = json!(tier.price.currency);
    values
}
