//! Today's answers contain those of release afaddab. `afaddab_answers.json` is from a node of that
//! release, with at most one row of each table.

use region_api::legacy::fields::{LedgerTableNames, status_json};
use region_api::limits::LEGACY_STATUS_POOLS_MAX;
use region_api::wire::ledger::LedgerTableCount;
use region_api::wire::{LedgerPage, LedgerTable, NodeStatus};
use serde::de::DeserializeOwned;
use serde_json::{Value, json};

fn recorded(part: &str) -> Value {
    let answers: Value = serde_json::from_str(include_str!("afaddab_answers.json")).unwrap();
    answers[part].clone()
}

/// An old answer as today's type.
fn renamed<T: DeserializeOwned>(answer: &Value) -> T {
    let mut text = answer.to_string();
    for (old, new) in [
        ("\"book", "\"commit_seq"),
        ("\"need", "\"min_quantity"),
        ("\"waiting", "\"waitlist"),
        ("\"fold", "\"sales_rollup"),
        ("\"unfolded\":", "\"sales_to_roll_up\":"),
        ("\"unfolded", "\"sale_to_roll_up"),
    ] {
        text = text.replace(old, new);
    }
    serde_json::from_str(&text).unwrap()
}

/// Each old page, and the page that a node loads today.
fn pages() -> Vec<(Value, LedgerPage)> {
    let pair = |mut old: Value| {
        old["state"] = recorded("state");
        let mut page: LedgerPage = renamed(&old);
        page.state.counts.push(LedgerTableCount { kind: LedgerTable::WrittenOffTicket, rows: 0 });
        page.next = page.rows.next(usize::MAX);
        (old, page)
    };
    let all: Vec<Value> = serde_json::from_value(recorded("pages")).unwrap();
    all.into_iter().map(pair).collect()
}

/// Equality, except that the objects in `answer` may have more fields.
fn assert_contains(answer: &Value, part: &Value) {
    match (answer, part) {
        (Value::Object(all), Value::Object(fields)) => {
            for (name, value) in fields {
                assert!(all.contains_key(name), "{name} is missing in {answer}");
                assert_contains(&all[name], value);
            }
        }
        (Value::Array(all), Value::Array(items)) if all.len() == items.len() => {
            all.iter().zip(items).for_each(|(one, item)| assert_contains(one, item));
        }
        _ => assert_eq!(answer, part),
    }
}

#[test]
fn a_status_serves_old_and_new_readers() {
    let status: NodeStatus = renamed(&recorded("status"));
    let text = serde_json::to_string(&status_json(status.clone())).unwrap();
    let answer: Value = serde_json::from_str(&text).unwrap();
    assert_contains(&answer, &recorded("status"));
    assert_eq!(serde_json::from_str::<NodeStatus>(&text).unwrap(), status);
}

#[test]
fn the_pools_of_a_very_large_status_do_not_grow() {
    let mut status: NodeStatus = renamed(&recorded("status"));
    let pool = status.concerts[0].pools[0].clone();
    status.concerts[0].pools = vec![pool.clone(); LEGACY_STATUS_POOLS_MAX + 1];
    assert_eq!(json!(status_json(status))["concerts"][0]["pools"][0], json!(pool));
}

#[test]
fn pages_with_the_old_kinds_contain_the_old_pages() {
    for (old, page) in pages() {
        assert_contains(&json!(LedgerTableNames::Afaddab.page_json(&page)), &old);
    }
}

#[test]
fn ordinary_pages_have_the_old_fields_and_readers_do_not_store_them() {
    for (old, page) in pages() {
        let text = serde_json::to_string(&LedgerTableNames::Current.page_json(&page)).unwrap();
        let answer: Value = serde_json::from_str(&text).unwrap();
        assert_contains(&answer, &json!(page));
        assert_contains(&answer["rows"]["rows"], &old["rows"]["rows"]);

        let read: LedgerPage = serde_json::from_str(&text).unwrap();
        assert_eq!(read, page);
        let stored = serde_json::to_string(&read).unwrap();
        for field in ["\"book\"", "\"need\"", "\"registered_as\""] {
            assert!(!stored.contains(field), "{stored}");
        }
    }
}

#[test]
fn only_an_old_cursor_warns_and_selects_the_old_kinds() {
    for (text, expected) in [
        ("fold:8", "sales_rollup:8"),
        ("unfolded:", "sale_to_roll_up:"),
        ("waiting:5.0", "waitlist:5.0"),
        ("waitlist:5.0", "waitlist:5.0"),
        ("payment:fold:", "payment:fold:"),
    ] {
        let (mut names, mut warned) = (LedgerTableNames::Current, false);
        let cursor = names.parse_cursor(text, |_, _| warned = true).unwrap();
        assert_eq!(cursor.to_string(), expected);
        assert_eq!([warned, names == LedgerTableNames::Afaddab], [text != expected; 2], "{text}");
    }
    for wrong in ["", "fold", "folds:1", "fold:\n"] {
        assert!(LedgerTableNames::default().parse_cursor(wrong, |_, _| {}).is_err(), "{wrong}");
    }
}
