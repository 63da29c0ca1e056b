//! Changes to a server's configuration, as a tree of values.

use anyhow::Result;
use serde_json::{Value, json};

/// Applies a JSON merge patch (RFC 7396): tables are merged, and `null` removes a key.
pub(crate) fn merge(settings: &mut Value, patch: Value) {
    let Value::Object(changes) = patch else {
        *settings = patch;
        return;
    };
    if !settings.is_object() {
        *settings = json!({});
    }
    for (key, change) in changes {
        if !change.is_null() {
            merge(&mut settings[key], change);
        } else if let Some(table) = settings.as_object_mut() {
            table.remove(&key);
        }
    }
}

/// Appends to the list `table.key` the entries whose `name` it lacks. A value of another type
/// stays, so that the server's check names it.
pub(crate) fn with_entries(
    mut settings: Value,
    table: &str,
    key: &str,
    mut entries: Vec<Value>,
) -> Value {
    let table = &mut settings[table];
    if table.is_null() || table.is_object() {
        match &mut table[key] {
            Value::Array(list) => {
                entries.retain(|entry| list.iter().all(|known| known["name"] != entry["name"]));
                list.extend(entries);
            }
            absent if absent.is_null() => *absent = Value::Array(entries),
            _ => {}
        }
    }
    settings
}

/// The values of all keys that end with `_file`, with names such as `mail-password_file`.
pub(crate) fn file_keys(settings: &mut Value) -> Vec<(String, &mut String)> {
    let children: Vec<(String, &mut Value)> = match settings {
        Value::Object(table) => table.iter_mut().map(|(key, it)| (key.clone(), it)).collect(),
        Value::Array(list) => (1_u32..).map(|number| number.to_string()).zip(list).collect(),
        _ => Vec::new(),
    };
    let mut found = Vec::new();
    for (key, value) in children {
        let key = key.replace(|letter: char| !letter.is_ascii_alphanumeric(), "_");
        match value {
            Value::String(path) => found.extend(key.ends_with("_file").then_some((key, path))),
            other => {
                let inner = file_keys(other).into_iter();
                found.extend(inner.map(|(name, path)| (format!("{key}-{name}"), path)));
            }
        }
    }
    found
}

/// The text of a configuration file.
pub(crate) fn to_toml(settings: Value) -> Result<String> {
    let table: toml::Table = serde_json::from_value(settings)?;
    let text = toml::to_string(&table)?;
    Ok(format!("# Written by `boxoffice init`; changes are overwritten.\n{text}"))
}
