//! Finds the row of a table that names the columns, and what each of them means.

use super::FileMistake;
use region_api::wire::setting::{CONCERT_SETTINGS, ConcertSetting, SettingKind};
use table_files::cells::TableRow;
use table_files::heading::{TableHeading, letters};
use table_files::table_kind::TableKind;

/// The columns of a tier that every import sets.
const TIER_COLUMNS: [&str; 6] = ["tier", "tier_title", "total", "price", "price_minor", "currency"];
/// The columns without which a tier keeps its values.
const KEPT_TIER_COLUMNS: [&str; 2] = ["fee", "hidden"];
/// Words that may mean a column, although they are spelled differently.
const RELATED_WORDS: [(&str, &str); 4] =
    [("date", "starts_at"), ("zone", "time_zone"), ("tz", "time_zone"), ("location", "venue")];
pub(super) const REQUIRED: [&str; 5] = ["concert", "title", "sale_opens_at", "tier", "total"];
/// A title row may contain a word such as "Venue" too.
const KNOWN_NAMES_MIN: usize = 3;

pub(super) const CONCERT_TABLE: TableKind<'static> = TableKind {
    content: "concerts",
    column_of: &known_column,
    known_names_min: KNOWN_NAMES_MIN,
    no_heading,
};

/// The spellings of the columns that every import sets.
fn spellings() -> impl Iterator<Item = (String, &'static str)> {
    let settings = || CONCERT_SETTINGS.iter().filter(|it| !it.is_kept());
    let columns = ["concert"].into_iter().chain(settings().map(ConcertSetting::heading));
    columns.chain(TIER_COLUMNS).map(spelling).chain(settings().flat_map(other_spellings))
}

/// The spellings of the columns without which a concert keeps its values. Tables often have columns
/// of their own with similar names, such as `Feedback`, so a resemblance is only a warning.
fn kept_spellings() -> impl Iterator<Item = (String, &'static str)> {
    let of_concert = kept_settings().flat_map(|it| {
        [(it.column().replace('_', ""), it.heading())].into_iter().chain(other_spellings(it))
    });
    of_concert.chain(KEPT_TIER_COLUMNS.map(spelling))
}

/// The kept settings in the order of the help: long texts first.
pub(super) fn kept_settings() -> impl Iterator<Item = &'static ConcertSetting> {
    let texts = ConcertSetting::kept().filter(|it| it.kind == SettingKind::Text);
    texts.chain(ConcertSetting::kept().filter(|it| it.kind != SettingKind::Text))
}

/// A column's name as [`letters`] gives it, with the column.
fn spelling(column: &'static str) -> (String, &'static str) {
    (column.replace('_', ""), column)
}

fn other_spellings(setting: &ConcertSetting) -> impl Iterator<Item = (String, &'static str)> {
    setting.aliases.iter().map(move |alias| (alias.replace('_', ""), setting.heading()))
}

fn known_column(name: &str) -> Option<&'static str> {
    let name = letters(name);
    spellings()
        .chain(kept_spellings())
        .find(|(spelling, _)| *spelling == name)
        .map(|(_, column)| column)
}

pub(super) fn no_heading() -> FileMistake {
    let required = REQUIRED.join(", ");
    FileMistake::of_file(format!("has no line that names the columns {required}, price, currency"))
}

/// Reads the names, and adds a warning for each column that is left out.
pub(super) fn read_heading(
    row: TableRow,
    warnings: &mut Vec<String>,
) -> Result<TableHeading, FileMistake> {
    let mistake = |why: String| Err(FileMistake::in_line(row.line, why));
    let (mut heading, mut unknown) = (TableHeading::new(row.cells, Vec::new()), Vec::new());
    for (index, cell) in heading.cells.iter().enumerate() {
        match known_column(&cell.text) {
            Some(column) if heading.has(column) => {
                return mistake(format!("the column {} exists twice", cell.text));
            }
            Some(column) => heading.known.push((column, index)),
            None => unknown.push(cell),
        }
    }

    for cell in unknown {
        let name = cell.quoted();
        if let Some(column) = resembled_column(&heading, &cell.text) {
            return mistake(format!("the column {name} resembles {column}; rename it"));
        }
        let mut warning = format!("line {}: the unknown column {name} is left out", row.line);
        if let Some(column) = resembled_kept_column(&heading, &cell.text) {
            warning += &format!("; if you mean {column}, rename it");
        }
        warnings.push(warning);
    }

    let for_price = if heading.has("price_minor") { "currency" } else { "price" };
    match REQUIRED.into_iter().chain([for_price]).find(|column| !heading.has(column)) {
        Some(column) => mistake(format!("the column {column} is missing")),
        None => Ok(heading),
    }
}

/// The column that a name misspells, or a missing one that it may stand for.
fn resembled_column(heading: &TableHeading, name: &str) -> Option<&'static str> {
    let all = letters(name);
    let misspelt = spellings().find(|(known, _)| match known.len() {
        // `sold` is no misspelling of `hold`.
        ..=6 => strsim::osa_distance(known, &all) <= 1 && known.get(..1) == all.get(..1),
        _ => strsim::osa_distance(known, &all) <= 2,
    });

    let word = letters(name.split([' ', '_', '-']).next().unwrap_or_default());
    // Such as `Venue address` beside `Venue`.
    let is_addition = known_column(&word).is_some_and(|column| heading.has(column));
    let related = RELATED_WORDS.map(|(word, column)| (word.to_owned(), column));
    let missing = spellings().chain(related).find(|(known, column)| {
        let is_similar = all.starts_with(known) || (word.len() > 2 && known.starts_with(&word));
        is_similar && !is_addition && !heading.has(column)
    });
    misspelt.or(missing).map(|(_, column)| column)
}

/// A missing column of [`kept_spellings`] that a name may stand for.
fn resembled_kept_column(heading: &TableHeading, name: &str) -> Option<&'static str> {
    let name = letters(name);
    let found = kept_spellings().find(|(known, column)| {
        let is_part = name.len() > 2 && (name.contains(known) || known.starts_with(&name));
        let is_misspelt = strsim::osa_distance(known, &name) <= known.len() / 5;
        (is_part || is_misspelt) && !heading.has(column)
    });
    found.map(|(_, column)| column)
}
