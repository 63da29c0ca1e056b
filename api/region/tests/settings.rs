//! The table of settings agrees with the schema, the formats and the public copy of a definition.

use crate::setting_changes::{SettingChange, setting_changes};
use region_api::body::{self, Checked as _};
use region_api::wire::setting::{CONCERT_SETTINGS, SettingKind};
use region_api::wire::{Concert, ConcertDefinition};
use serde_json::json;
use std::collections::BTreeSet;
use utoipa::PartialSchema as _;

/// The fields that have code of their own instead of a row.
const OTHER_FIELDS: [&str; 16] = [
    "concert",
    "waitlist_factor",
    "shards",
    "draw",
    "gate",
    "codes",
    "personal_codes",
    "seat_map",
    "tiers",
    "passes",
    "stops",
    "stop_times",
    "stops_corrected",
    "classes",
    "trip_prices",
    "weights",
];

#[test]
fn every_field_of_the_schema_has_one_row_with_a_place_in_the_form() {
    let schema = json!(ConcertDefinition::schema());
    let mut fields = Vec::from_iter(schema["properties"].as_object().unwrap().keys().cloned());
    let mut rows = Vec::from_iter(CONCERT_SETTINGS.iter().map(|it| it.name).chain(OTHER_FIELDS));
    fields.sort();
    rows.sort();
    assert_eq!(fields, rows);

    let mut places = BTreeSet::new();
    for setting in CONCERT_SETTINGS {
        let is_free = places.insert((setting.section, setting.position));
        assert!(is_free && !setting.label.is_empty(), "{}", setting.name);
    }
}

#[test]
fn a_number_has_the_bounds_that_the_schema_names() {
    let schema = json!(ConcertDefinition::schema());
    for SettingChange { setting, mut after, .. } in setting_changes() {
        let (least, most) = match setting.kind {
            SettingKind::Duration(least, most) => (least, most),
            SettingKind::Count(least, most) => (u64::from(least), u64::from(most)),
            _ => continue,
        };
        let field = &schema["properties"][setting.name];
        let named = [field["minimum"].as_f64(), field["maximum"].as_f64()];
        assert_eq!(named, [Some(least as f64), Some(most as f64)], "{}", setting.name);

        let checked = setting.set(&mut after, json!(most + 1)).and_then(|()| after.check());
        assert_eq!(checked.unwrap_err().field, setting.name);
    }
}

#[test]
fn only_a_definition_that_uses_a_setting_has_its_field_and_its_format() {
    for SettingChange { setting, before, after } in setting_changes() {
        let mut alone = ConcertDefinition::new(before.title, before.sale_opens_at, before.tiers);
        assert_eq!(alone.format_version(), ConcertDefinition::BASE_FORMAT);
        let is_written = json!(alone).get(setting.name).is_some();
        assert!(setting.format == 1 || !is_written, "older servers refuse {}", setting.name);

        setting.copy(&mut alone, &after);
        let format = setting.format.max(ConcertDefinition::BASE_FORMAT);
        assert_eq!(alone.format_version(), format, "{}", setting.name);
        assert!(setting.format <= ConcertDefinition::FORMAT_VERSION);
    }
}

#[test]
fn every_setting_passes_from_a_request_to_the_buyers() {
    for SettingChange { setting, after, .. } in setting_changes() {
        let read: ConcertDefinition = body::parse(json!(after).to_string().as_bytes()).unwrap();
        assert_eq!(read, after);

        let (name, region) = ("may".parse().unwrap(), "east".parse().unwrap());
        let shown = Concert::with_settings(name, &read, region, read.sale_opens_at);
        assert_eq!(json!(shown)[setting.name], setting.value(&after), "{}", setting.name);
    }
}

#[test]
fn late_codes_and_names_can_be_added_only_before_the_opening_and_removed_at_any_time() {
    let changes = setting_changes().filter(|it| it.setting.format == 14);
    for SettingChange { setting, before, after } in changes {
        let (early, late) = ("2031-02-01T09:00:00Z".parse().unwrap(), before.sale_opens_at);
        let allowed = [(&before, &after, early), (&before, &after, late), (&after, &before, late)]
            .map(|(old, new, now)| new.check_ticket_change(Some(old), now).is_ok());
        let is_free = !["codes_before_ms", "named"].contains(&setting.name);
        assert_eq!(allowed, [true, is_free, true], "{}", setting.name);
    }
}
