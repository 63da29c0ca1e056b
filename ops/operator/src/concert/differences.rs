//! The settings in which two definitions of a concert differ, for people.

use super::catalogue_fields::{self, NONE, duration_text, or_none, value_text, yes_or_no};
use super::seat_fields;
use crate::output::state_text;
use region_api::Timestamp;
use region_api::wire::ConcertDefinition;
use region_api::wire::setting::CONCERT_SETTINGS;

/// One line for each setting that changes, such as `refundable: yes → no`. Tiers are never removed.
pub(super) fn differences(old: &ConcertDefinition, new: &ConcertDefinition) -> Vec<String> {
    // In one zone, equal instants have equal texts.
    let time = |at: Timestamp| {
        let text = new.time_text(at);
        match at.ms() % 60_000 {
            0 => text,
            ms => format!("{text} and {} s", ms as f64 / 1000.0),
        }
    };
    let (before, after) = (settings(old, time), settings(new, time));
    let changed = after.iter().filter_map(|(name, new)| {
        let old = before.iter().find(|(known, _)| known == name).map_or(NONE, |(_, old)| old);
        (old != new).then(|| format!("{name}: {old} → {new}"))
    });
    let removed = before.iter().filter(|(name, _)| after.iter().all(|(known, _)| known != name));
    let removed = removed.map(|(name, old)| format!("{name}: {old} → {NONE}"));
    changed.chain(removed).chain(seat_fields::differences(old, new)).collect()
}

/// Name and value of each setting.
fn settings(
    d: &ConcertDefinition,
    time: impl Fn(Timestamp) -> String + Copy,
) -> Vec<(String, String)> {
    let plain = CONCERT_SETTINGS.iter().filter(|it| !it.is_kept());
    let plain = plain.map(|it| (it.heading(), value_text(it, d, time)));
    let draw = d.draw.as_ref();
    let of_concert = [
        ("waitlist_factor", or_none(d.waitlist_factor)),
        ("shards", or_none(d.shards)),
        ("draw.name", or_none(draw.and_then(|draw| draw.name.as_ref()))),
        ("draw.entry_opens_at", or_none(draw.map(|draw| time(draw.entry_opens_at)))),
        ("draw.entry_closes_at", or_none(draw.and_then(|draw| draw.entry_closes_at).map(time))),
        ("draw.draw_at", or_none(draw.and_then(|draw| draw.draw_at).map(time))),
        ("draw.wait", or_none(draw.map(|draw| duration_text(draw.wait_ms)))),
        ("draw.per", or_none(draw.map(|draw| state_text(draw.per)))),
        ("draw.save_card", or_none(draw.map(|draw| yes_or_no(draw.save_card)))),
        ("gate.shop_url", or_none(d.gate.as_ref().map(|gate| &gate.shop_url))),
        ("gate.admit_per_min", or_none(d.gate.as_ref().map(|gate| gate.admit_per_min))),
        ("seat_map", or_none(d.seat_map)),
        ("weights", or_none(d.weights.as_ref().map(|weights| serde_json::json!(weights)))),
    ];
    let of_tiers = d.tiers.iter().flat_map(|tier| {
        let title = format!("\"{}\"", tier.title);
        [("title", title), ("total", tier.total.to_string()), ("price", tier.price.to_string())]
            .map(|(name, value)| (format!("{name} of tier {}", tier.tier), value))
    });
    let of_concert = plain.chain(of_concert).map(|(name, value)| (name.to_owned(), value));
    of_concert.chain(of_tiers).chain(catalogue_fields::settings(d, time)).collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::concert::import_file;

    #[test]
    fn each_changed_setting_has_its_old_and_its_new_value() {
        let new = &import_file::parse(include_bytes!("../../../concerts.example.csv")).unwrap()[0];
        let mut old = ConcertDefinition { refundable: true, max_per_person: 8, ..new.clone() };
        (old.time_zone, old.tiers[1].price.amount) = (None, 4_950);
        old.sale_opens_at = old.sale_opens_at.plus_ms(1_500);
        let expected = [
            "time_zone: none → Europe/Berlin",
            "sale_opens_at: 2031-03-07 10:00 CET and 1.5 s → 2031-03-07 10:00 CET",
            "max_per_person: 8 → 4",
            "refundable: yes → no",
            "price of tier B: €49.50 → €59.00",
        ];
        assert_eq!(differences(&old, new), expected);
    }
}
