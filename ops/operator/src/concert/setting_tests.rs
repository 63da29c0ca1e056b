//! Each row of the table of settings in `create`, `change` and `import`, and in the wait for the
//! regions.

#[path = "../../../../api/region/tests/setting_changes.rs"]
mod setting_changes;

use super::catalogue_tests::{TestCommand, run_in_hall};
use super::differences::differences;
use super::import_file::{self, StoredDefinitions};
use super::save::matches_definition;
use clap::Parser as _;
use region_api::wire::setting::{CONCERT_SETTINGS, ConcertSetting, SettingKind};
use region_api::wire::{Concert, ConcertDefinition, ConcertState};
use serde_json::{Value, json};
use setting_changes::{SettingChange, setting_changes};

fn typed(setting: &ConcertSetting, definition: &ConcertDefinition) -> String {
    match (setting.kind, setting.value(definition)) {
        (SettingKind::Duration(..), ms) => format!("{ms}ms"),
        (_, Value::String(text)) => text,
        (_, value) => value.to_string(),
    }
}

fn flag(setting: &ConcertSetting, definition: &ConcertDefinition) -> String {
    match (setting.name, typed(setting, definition).as_str()) {
        ("guests", "false") => "--no-guests".to_owned(),
        ("translations", _) => format!("--translate=de:title={}", definition.title_in("de")),
        (_, "true") => setting.flag(),
        (_, text) => format!("{}={text}", setting.flag()),
    }
}

/// The results of `create`, a table and a JSON file. Each names the settings that `new` uses.
fn replace(stored: &ConcertDefinition, new: &ConcertDefinition) -> [ConcertDefinition; 3] {
    let mut line = "create|may|--tier=A=10@50.00EUR".to_owned();
    let mut names = "concert,tier,total,price,currency".to_owned();
    let mut cells = "may,A,10,50.00,EUR".to_owned();
    for setting in CONCERT_SETTINGS.iter().filter(|it| it.is_used(new)) {
        line += &format!("|{}", flag(setting, new));
        names += &format!(",{}", setting.column());
        cells += &format!(",\"{}\"", typed(setting, new).replace('"', "\"\""));
    }

    let import = |text: String| {
        let stored = StoredDefinitions::from([("may".parse().unwrap(), stored.clone())]);
        let mut file = import_file::read(text.as_bytes()).unwrap();
        file.keep_catalogue(&stored).unwrap();
        file.concerts.remove(0)
    };
    let created = run_in_hall(&line, Some(stored), None).unwrap();
    [created, import(format!("{names}\n{cells}\n")), import(json!([new]).to_string())]
}

#[test]
fn create_and_import_set_every_setting_and_keep_or_reset_an_absent_one() {
    for SettingChange { setting, mut before, after } in setting_changes() {
        for found in replace(&before, &after) {
            assert_eq!(found, after, "{}", setting.name);
        }

        if setting.is_kept() {
            setting.reset(&mut before);
        }
        let expected = if setting.is_kept() { &after } else { &before };
        for found in replace(&after, &before) {
            assert_eq!(found, *expected, "without {}", setting.name);
        }
    }
}

#[test]
fn change_sets_and_lists_every_setting_and_knows_whether_it_concerns_the_sale() {
    for SettingChange { setting, before, after } in setting_changes() {
        let listed = differences(&before, &after);
        assert!(listed.len() == 1 && listed[0].starts_with(setting.heading()), "{listed:?}");

        let flag = flag(setting, &after);
        assert_eq!(run_in_hall(&format!("change|may|{flag}"), Some(&before), None), Ok(after));
        let command = TestCommand::try_parse_from(["ops", "change", "may", flag.as_str()]);
        let Ok(TestCommand::Change(args)) = command else { panic!("{command:?}") };
        assert_eq!(args.concern_the_sale(), !setting.changes_after_sale(), "{flag}");
    }
}

#[test]
fn a_command_waits_for_a_region_that_lacks_any_setting_which_it_can_still_take() {
    let shown = |stored: &ConcertDefinition, state| {
        let (name, region) = ("may".parse().unwrap(), "east".parse().unwrap());
        Concert { state, ..Concert::with_settings(name, stored, region, stored.sale_opens_at) }
    };
    for SettingChange { setting, before, mut after } in setting_changes() {
        after.tiers.clear();
        let found = [
            matches_definition(&shown(&after, ConcertState::Open), &after),
            matches_definition(&shown(&before, ConcertState::Open), &after),
            matches_definition(&shown(&before, ConcertState::Closed), &after),
        ];
        assert_eq!(found, [true, false, !setting.changes_after_sale()], "{}", setting.name);
    }
}
