//! Joins an editor's changes with those that somebody else has saved meanwhile.

use region_api::wire::ConcertDefinition;
use serde_json::{Value, json};

use super::{form::ConcertForm, mistakes::FormMistakes, values::FormValues};

/// The editor's changes on top of the saved definition.
pub(super) struct MergedForm {
    pub(super) definition: ConcertDefinition,
    pub(super) form: ConcertForm,
    /// The fields that both have changed, in different ways.
    pub(super) clashes: FormMistakes,
}

/// The side whose value counts where both have changed one.
#[derive(Clone, Copy)]
enum Winner {
    Typed,
    Saved,
}

/// `typed` and `saved` both began as `base`.
pub(super) fn merge(
    base: &ConcertDefinition,
    typed: &ConcertDefinition,
    saved: &ConcertDefinition,
) -> serde_json::Result<MergedForm> {
    let merged = |winner| {
        let value = merge_values(&json!(base), &json!(typed), &json!(saved), winner);
        serde_json::from_value::<ConcertDefinition>(value)
    };
    let definition = merged(Winner::Typed)?;

    // Both results have the same rows, so their fields can be compared by name.
    let (values, others) = (FormValues::of(&definition), FormValues::of(&merged(Winner::Saved)?));
    let mut clashes = FormMistakes::default();
    for field in values.fields().filter(|field| values.text(field) != others.text(field)) {
        let change = match others.text(field) {
            "" => "cleared this".to_owned(),
            text => format!("saved “{text}” here"),
        };
        clashes.add(field, &format!("somebody else has {change}. Saving again replaces that"));
    }
    let form = ConcertForm { values, ..ConcertForm::edit(saved.clone()) };
    Ok(MergedForm { definition, form, clashes })
}

/// Null stands for a missing field or row.
fn merge_values(base: &Value, typed: &Value, saved: &Value, winner: Winner) -> Value {
    match (typed, saved, winner) {
        _ if typed == base || typed == saved => saved.clone(),
        _ if saved == base => typed.clone(),
        (Value::Object(one), Value::Object(other), _) => {
            let fields = one.keys().chain(other.keys()).map(|name| {
                (name.clone(), merge_values(&base[name], &typed[name], &saved[name], winner))
            });
            Value::Object(fields.filter(|(_, value)| !value.is_null()).collect())
        }
        // A row that one side has removed stays if the other has changed it.
        (Value::Object(_), ..) => typed.clone(),
        (_, Value::Object(_), _) => saved.clone(),
        (Value::Array(_), ..) | (_, Value::Array(_), _) => merge_rows(base, typed, saved, winner),
        (.., Winner::Typed) => typed.clone(),
        (.., Winner::Saved) => saved.clone(),
    }
}

/// The saved rows come first, because tiers keep their positions.
fn merge_rows(base: &Value, typed: &Value, saved: &Value, winner: Winner) -> Value {
    let added = rows(typed).filter(|row| same_row(saved, row).is_null());
    let merged = rows(saved).chain(added).map(|row| {
        merge_values(same_row(base, row), same_row(typed, row), same_row(saved, row), winner)
    });
    merged.filter(|row| !row.is_null()).collect()
}

fn rows(list: &Value) -> impl Iterator<Item = &Value> {
    list.as_array().into_iter().flatten()
}

fn same_row<'a>(list: &'a Value, row: &Value) -> &'a Value {
    rows(list).find(|other| row_name(other) == row_name(row)).unwrap_or(&Value::Null)
}

/// The name of a tier, class or category, or the text of a code. Other lists hold only names.
fn row_name(row: &Value) -> &Value {
    ["tier", "class", "name", "code"].into_iter().find_map(|field| row.get(field)).unwrap_or(row)
}
