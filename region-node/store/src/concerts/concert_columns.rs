//! The rows of `concert` and `tier` that a definition leads to, for `jsonb_populate_record`.

use super::concert_list::search_text;
use region_api::keys::KeyId;
use region_api::wire::{ConcertDefinition, TierDefinition};
use serde_json::{Value, json};

/// Columns that never change.
pub(crate) const FIXED_COLUMNS: &str = "concert, shards, hash_key";
/// Columns that still change after the sale.
pub(crate) const DETAIL_COLUMNS: &str = "title, venue, time_zone, starts_at, ends_at, \
     doors_open_at, refundable, address, description, picture_url, refundable_until, \
     refundable_if_wanted, transferable";
/// Columns that change until the sale is over.
pub(crate) const SALE_COLUMNS: &str = "sale_opens_at, sale_closes_at, hold_ms, max_per_order, \
     max_per_person, max_per_identity, guests, challenge, waitlist_factor, draw, draw_name, \
     draw_totals, gate, gate_capacity, public_opens_at, vat_rate, codes, seat_map";
/// Columns of the table `tier` that can change.
pub(crate) const TIER_COLUMNS: &str =
    "title, price_amount, price_currency, fee, prices, hidden, seats, wheelchair";

/// A list of columns, each with the name of its table.
pub(super) fn of_table(table: &str, columns: &str) -> String {
    format!("{table}.{}", columns.replace(", ", &format!(", {table}.")))
}

/// Values of the columns that can change. They are named like the fields of a definition.
pub(super) fn changing_values(definition: &ConcertDefinition) -> Value {
    let mut values = json!(definition);
    values["sale_closes_at"] = json!(definition.sale_ends_at());
    values["refundable"] = json!(definition.refundable);
    values["search_text"] = json!(search_text(&definition.title, &definition.venue));
    values["tiers"] = Value::Null;
    values
}

/// Values of a new row. `shards` applies if the definition contains no number.
pub(crate) fn new_values(
    concert: &str,
    definition: &ConcertDefinition,
    shards: u16,
    hash_key: KeyId,
) -> Value {
    let mut values = changing_values(definition);
    values["concert"] = json!(concert);
    values["shards"] = json!(definition.shards.unwrap_or(shards));
    values["hash_key"] = json!(hash_key);
    values["gate_capacity"] = json!(definition.gate_capacity());
    if let Some(draw) = &definition.draw {
        values["draw_name"] = json!(draw.name.as_ref().map_or(concert, |name| name.as_str()));
        values["draw_totals"] = definition.tiers.iter().map(|tier| tier.total).collect();
    }
    values
}

/// Values of the row of a tier, without its concert.
pub(crate) fn tier_values(number: i16, tier: &TierDefinition) -> Value {
    let mut values = json!(tier);
    values["tier"] = json!(number);
    values["name"] = json!(tier.tier);
    values["title"] = json!(tier.title());
    values["price_amount"] = json!(tier.price.amount);
    values["price_currency"] = json!(tier.price.currency);
    values
}
