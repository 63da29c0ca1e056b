//! A valid change of each row of the table of settings. The tests of flags, import, form, log and
//! database include this file, so that they cover a new row by themselves.

use region_api::body::Checked as _;
use region_api::wire::ConcertDefinition;
use region_api::wire::setting::{CONCERT_SETTINGS, ConcertSetting, SettingKind};
use serde_json::{Value, json};

/// Two definitions of the concert `may` that differ only in this setting.
pub(crate) struct SettingChange {
    pub(crate) setting: &'static ConcertSetting,
    pub(crate) before: ConcertDefinition,
    pub(crate) after: ConcertDefinition,
}

/// Leaves out `seat_choice`, which needs a stored map and is tested with the seats.
pub(crate) fn setting_changes() -> impl Iterator<Item = SettingChange> {
    CONCERT_SETTINGS.iter().filter(|it| it.kind != SettingKind::SeatMode).map(|setting| {
        let before = definition_for(setting);
        let after = values_of(setting.kind).into_iter().find_map(|value| {
            let mut after = before.clone();
            setting.set(&mut after, value).expect("the kind fits the type of the field");
            let is_sound = after.check().is_ok() && after.likely_mistakes(None).is_empty();
            (after != before && is_sound).then_some(after)
        });
        let after = after.unwrap_or_else(|| panic!("add here what {} needs", setting.name));
        SettingChange { setting, before, after }
    })
}

fn definition_for(setting: &ConcertSetting) -> ConcertDefinition {
    let mut fields = json!({
        "concert": "may", "title": "May", "time_zone": "Europe/Berlin",
        "sale_opens_at": "2031-03-01T09:00:00Z", "sale_closes_at": "2031-05-01T09:00:00Z",
        "starts_at": "2031-06-12T18:00:00Z", "refundable": setting.needs_returns,
        "tiers": [{"tier": "A", "price": {"amount": 5000, "currency": "EUR"}, "total": 10}],
    });
    if setting.name == "public_opens_at" {
        fields["public_opens_at"] = json!("2031-03-03T09:00:00Z");
        fields["codes"] = json!([{"code": "FANS-31", "presale": true}]);
    }
    if setting.name == "max_per_code" {
        fields["public_opens_at"] = json!("2031-03-03T09:00:00Z");
        fields["personal_codes"] =
            json!([{"name": "fans", "secret": "5e".repeat(32), "count": 100, "presale": true}]);
    }
    serde_json::from_value(fields).expect("a definition")
}

fn values_of(kind: SettingKind) -> Vec<Value> {
    match kind {
        SettingKind::Line => vec![json!("Quay 1, Köln")],
        SettingKind::Text => vec![json!("One.\n\n二")],
        SettingKind::Url => vec![json!("https://pictures.example/a.jpg")],
        SettingKind::Picture => vec![json!("5e".repeat(32))],
        // With the clocks of Berlin, so that no local time changes.
        SettingKind::Zone => vec![json!("Europe/Paris")],
        SettingKind::Time => vec![
            json!("2031-07-01T10:00:00Z"),
            json!("2031-04-01T10:00:00Z"),
            json!("2031-06-12T17:00:00Z"),
            json!("2031-02-01T10:00:00Z"),
        ],
        SettingKind::Duration(least, most) => vec![json!(most), json!(least)],
        SettingKind::Count(least, most) => vec![json!(most), json!(least)],
        SettingKind::Flag => vec![json!(true), json!(false)],
        SettingKind::SeatMode => vec![json!("quiet")],
        SettingKind::Rate => vec![json!(7.5)],
        SettingKind::Languages => vec![json!({"de": {"title": "Mai"}})],
    }
}
