//! Reads concert definitions from CSV or JSON, for `ops concert import`.
//!
//! Pure. Nothing is guessed: a value that could mean two things, such as a time without a zone or a
//! price with a decimal point, is an error that names its line.

use region_api::body::{self, BodyError};
use region_api::wire::ConcertDefinition;
use region_api::{ConcertName, Timestamp};
use serde_json::{Map, Value, json};
use std::collections::{HashMap, HashSet};

/// A mistake in a file.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("{place}: {message}")]
pub struct FileMistake {
    /// Line of a CSV file, or number of a concert in a JSON file.
    place: String,
    message: String,
}

impl FileMistake {
    fn new(place: impl Into<String>, message: impl ToString) -> Self {
        Self { place: place.into(), message: message.to_string() }
    }

    fn in_line(line: u64, message: impl ToString) -> Self {
        Self::new(format!("line {line}"), message)
    }
}

/// How the text of a cell is read.
#[derive(Debug, Clone, Copy)]
enum CellType {
    Text,
    Number,
    Time,
    Duration,
    YesOrNo,
}

/// Columns that describe the concert. Each has the name of its field in the HTTP interface, except
/// `hold`.
const CONCERT_COLUMNS: [(&str, CellType); 13] = [
    ("concert", CellType::Text),
    ("title", CellType::Text),
    ("venue", CellType::Text),
    ("starts_at", CellType::Time),
    ("sale_opens_at", CellType::Time),
    ("sale_closes_at", CellType::Time),
    ("hold", CellType::Duration),
    ("max_per_order", CellType::Number),
    ("max_per_person", CellType::Number),
    ("max_per_identity", CellType::Number),
    ("guests", CellType::YesOrNo),
    ("challenge", CellType::YesOrNo),
    ("refundable", CellType::YesOrNo),
];
/// Columns that describe the tier of a row.
const TIER_COLUMNS: [(&str, CellType); 5] = [
    ("tier", CellType::Text),
    ("tier_title", CellType::Text),
    ("total", CellType::Number),
    ("price_minor", CellType::Number),
    ("currency", CellType::Text),
];
/// Columns that every row must fill.
const REQUIRED_IN_ROWS: [&str; 5] = ["concert", "tier", "total", "price_minor", "currency"];
/// Columns that at least one row of each concert must fill.
const REQUIRED_IN_CONCERTS: [&str; 2] = ["title", "sale_opens_at"];

/// Fields of a concert that are not checked yet.
struct UncheckedConcert {
    place: String,
    fields: Value,
}

/// Parses and checks a file. Returns all definitions, each with its name, or all mistakes.
pub fn parse(bytes: &[u8]) -> Result<Vec<ConcertDefinition>, Vec<FileMistake>> {
    let text = std::str::from_utf8(bytes).map_err(|error| {
        let line = bytes[..error.valid_up_to()].iter().filter(|byte| **byte == b'\n').count() + 1;
        vec![FileMistake::in_line(line as u64, "is not UTF-8: save the file as \"CSV UTF-8\"")]
    })?;
    // The CSV parser miscounts lines that end with CR LF.
    let text = &text.trim_start_matches('\u{feff}').replace("\r\n", "\n");
    let is_json = text.trim_start().starts_with(['[', '{']);
    let concerts =
        if is_json { read_json(text).map_err(|one| vec![one])? } else { read_csv(text)? };
    let (mut definitions, mut mistakes, mut names) = (Vec::new(), Vec::new(), HashSet::new());
    for UncheckedConcert { place, fields } in concerts {
        match check(&fields, &mut names) {
            Ok(definition) => definitions.push(definition),
            Err(message) => mistakes.push(FileMistake::new(place, message)),
        }
    }
    if definitions.is_empty() && mistakes.is_empty() {
        mistakes.push(FileMistake::new("the file", "contains no concert"));
    }
    if mistakes.is_empty() { Ok(definitions) } else { Err(mistakes) }
}

fn check(fields: &Value, names: &mut HashSet<ConcertName>) -> Result<ConcertDefinition, String> {
    let definition: ConcertDefinition =
        body::parse(fields.to_string().as_bytes()).map_err(without_position)?;
    match &definition.concert {
        None => Err("concert: is missing".to_owned()),
        Some(name) if !names.insert(name.clone()) => Err(format!("{name} is defined twice")),
        Some(_) => Ok(definition),
    }
}

/// The parser's position refers to a text that the user has never seen.
fn without_position(error: BodyError) -> String {
    let message = error.to_string();
    let message = message.strip_prefix("body: ").unwrap_or(&message);
    message.rsplit_once(" at line ").map_or(message, |(start, _)| start).to_owned()
}

fn read_json(text: &str) -> Result<Vec<UncheckedConcert>, FileMistake> {
    let concerts: Vec<Value> = serde_json::from_str(text).map_err(|error| {
        FileMistake::new("the file", format!("must be a JSON array of concerts: {error}"))
    })?;
    let numbered = concerts.into_iter().zip(1..);
    let unchecked =
        |(fields, number)| UncheckedConcert { place: format!("concert {number}"), fields };
    Ok(numbered.map(unchecked).collect())
}

/// The values of a row by column, without empty cells.
type RowValues = Map<String, Value>;

/// The rows of one concert, as far as they were read.
struct ConcertRows {
    first_line: u64,
    fields: RowValues,
    tiers: Vec<Value>,
}

fn read_csv(text: &str) -> Result<Vec<UncheckedConcert>, Vec<FileMistake>> {
    // Spreadsheets use a semicolon where the decimal mark is a comma.
    let heading = text.trim_start().lines().next().unwrap_or_default();
    let delimiter = heading.bytes().find(|byte| b",;\t".contains(byte)).unwrap_or(b',');
    let mut reader = csv::ReaderBuilder::new();
    reader.delimiter(delimiter).has_headers(false).flexible(true).trim(csv::Trim::All);
    let mut columns = None;
    let (mut concerts, mut positions, mut mistakes) = (Vec::new(), HashMap::new(), Vec::new());
    for record in reader.from_reader(text.as_bytes()).records() {
        let record = record.map_err(|error| vec![FileMistake::new("the file", error)])?;
        let line = record.position().map_or(0, csv::Position::line);
        if record.iter().all(str::is_empty) {
            continue;
        }
        let Some(columns) = &columns else {
            let heading = read_heading(&record);
            columns = Some(heading.map_err(|why| vec![FileMistake::in_line(line, why)])?);
            continue;
        };
        let added = read_row(columns, &record).and_then(|row| {
            let position = *positions.entry(row["concert"].to_string()).or_insert_with(|| {
                concerts.push(ConcertRows { first_line: line, fields: Map::new(), tiers: vec![] });
                concerts.len() - 1
            });
            concerts[position].add(row)
        });
        mistakes.extend(added.err().map(|why| FileMistake::in_line(line, why)));
    }
    if !mistakes.is_empty() {
        return Err(mistakes);
    }
    Ok(concerts.into_iter().map(ConcertRows::finish).collect())
}

/// A column of the file; `None` if it has no heading.
type FileColumn = Option<(&'static str, CellType)>;

fn read_heading(record: &csv::StringRecord) -> Result<Vec<FileColumn>, String> {
    let known = || CONCERT_COLUMNS.into_iter().chain(TIER_COLUMNS);
    let (mut columns, mut names) = (Vec::new(), HashSet::new());
    for heading in record {
        let name = heading.to_lowercase().replace([' ', '-'], "_");
        let column = known().find(|(known, _)| *known == name);
        if column.is_none() && !name.is_empty() {
            let all = known().map(|(name, _)| name).collect::<Vec<_>>().join(", ");
            return Err(format!("{heading:?} is no column; the first line names some of: {all}"));
        }
        if column.is_some() && !names.insert(name) {
            return Err(format!("the column {heading} exists twice"));
        }
        columns.push(column);
    }
    match REQUIRED_IN_ROWS.iter().chain(&REQUIRED_IN_CONCERTS).find(|name| !names.contains(**name))
    {
        Some(name) => Err(format!("the column {name} is missing")),
        None => Ok(columns),
    }
}

fn read_row(columns: &[FileColumn], record: &csv::StringRecord) -> Result<RowValues, String> {
    let mut row = Map::new();
    for (index, cell) in record.iter().enumerate().filter(|(_, cell)| !cell.is_empty()) {
        let Some((name, cell_type)) = columns.get(index).copied().flatten() else {
            return Err(format!("{cell:?} is in no column; put texts with a separator in quotes"));
        };
        let value =
            read_cell(cell_type, cell).map_err(|rule| format!("{name}: {cell:?} {rule}"))?;
        row.insert(name.to_owned(), value);
    }
    match REQUIRED_IN_ROWS.iter().find(|name| !row.contains_key(**name)) {
        Some(name) => Err(format!("{name}: is empty")),
        None => Ok(row),
    }
}

fn read_cell(cell_type: CellType, cell: &str) -> Result<Value, &'static str> {
    match cell_type {
        CellType::Text => Ok(json!(cell)),
        CellType::Number => cell.parse::<u64>().map(Value::from).map_err(
            |_| "must be a whole number without separators; a price of 120.00 is written 12000",
        ),
        CellType::Time => cell
            .parse::<Timestamp>()
            .map(|time| json!(time))
            .map_err(|_| "must be a time with its zone, such as 2030-01-31T18:00:00+01:00"),
        CellType::Duration => super::value_parsers::parse_duration_ms(cell)
            .map(Value::from)
            .map_err(|_| "must be a duration, such as 10m"),
        CellType::YesOrNo => match cell.to_lowercase().as_str() {
            "yes" | "true" => Ok(json!(true)),
            "no" | "false" => Ok(json!(false)),
            _ => Err("must be yes or no"),
        },
    }
}

impl ConcertRows {
    /// Adds a tier. The concert's own columns may be repeated or left empty.
    fn add(&mut self, mut row: RowValues) -> Result<(), String> {
        let [tier, title, total, amount, currency] = TIER_COLUMNS.map(|(name, _)| row.remove(name));
        self.tiers.push(json!({
            "tier": tier,
            "title": title.unwrap_or(json!("")),
            "total": total,
            "price": {"amount": amount, "currency": currency},
        }));
        for (name, value) in row {
            match self.fields.insert(name.clone(), value.clone()) {
                Some(before) if before != value => {
                    return Err(format!("{name}: an earlier row of this concert has {before}"));
                }
                _ => {}
            }
        }
        Ok(())
    }

    fn finish(mut self) -> UncheckedConcert {
        if let Some(hold_ms) = self.fields.remove("hold") {
            self.fields.insert("hold_ms".to_owned(), hold_ms);
        }
        self.fields.insert("tiers".to_owned(), self.tiers.into());
        UncheckedConcert { place: format!("line {}", self.first_line), fields: self.fields.into() }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;

    const EXAMPLE: &str = include_str!("../../concerts.example.csv");
    const HEADING: &str = "concert,title,sale_opens_at,tier,total,price_minor,currency\n";

    #[test]
    fn rows_of_one_concert_become_its_tiers() {
        let concerts = parse(EXAMPLE.as_bytes()).unwrap();
        assert_eq!(concerts.len(), 3);
        let first = &concerts[0];
        assert_eq!((first.venue.as_str(), first.hold_ms), ("Tidal Hall, Hamburg", 300_000));
        assert_eq!(first.sale_opens_at, "2031-03-07T09:00:00Z".parse().unwrap());
        let tiers: Vec<_> =
            first.tiers.iter().map(|tier| (tier.title(), tier.total, tier.price.amount)).collect();
        assert_eq!(tiers, [("Stalls", 800, 8900), ("Balcony", 1200, 5900)]);
    }

    #[test]
    fn files_of_spreadsheets_and_json_give_the_same_concerts() {
        let plain = format!("{HEADING}a,Été,2031-01-01T00:00:00Z,A,5,100,EUR\n");
        let expected = parse(plain.as_bytes()).unwrap();
        let saved = "\u{feff}Concert;Title;Sale opens at;Tier;Total;Price minor;Currency;\r\n\
                     ;;;;;;;\r\na; Été ;2031-01-01T01:00:00+01:00;A;5;100;EUR;\r\n\r\n";
        for text in [saved, &plain.replace(',', "\t"), &json!(expected).to_string()] {
            assert_eq!(parse(text.as_bytes()).unwrap(), expected, "{text}");
        }
    }

    #[test]
    fn mistakes_are_named_with_their_lines() {
        let row = "a,T,2031-01-01T00:00:00Z,A,5,100,EUR\n";
        for (rows, expected) in [
            (row.replace("100", "1.00"), "line 2: price_minor: \"1.00\" must be a whole number"),
            (row.replace('Z', ""), "line 2: sale_opens_at: \"2031-01-01T00:00:00\" must be a time"),
            (row.replace("EUR", "EUR,x"), "line 2: \"x\" is in no column"),
            (row.replace(",5,", ",,"), "line 2: total: is empty"),
            (row.replace(",T,", ",,"), "line 2: missing field `title`"),
            (row.repeat(2), "line 2: tiers[1].tier: A is defined twice"),
            (format!("{row}a,U,,B,5,100,EUR\n"), "line 3: title: an earlier row"),
            (String::new(), "the file: contains no concert"),
        ] {
            let found = parse(format!("{HEADING}{rows}").as_bytes()).unwrap_err()[0].to_string();
            assert!(found.starts_with(expected) && !found.contains(" at line "), "{found}");
        }
        for (bytes, expected) in [
            (&b"concert,price\n"[..], "line 1: \"price\" is no column"),
            (HEADING.replace('\n', "\r\n,,,,,,EUR\r\n").as_bytes(), "line 2: concert: is empty"),
            (b"concert\n\xe9", "line 2: is not UTF-8"),
            (b"[{\"title\":1}]", "concert 1: title: invalid type"),
        ] {
            let found = parse(bytes).unwrap_err()[0].to_string();
            assert!(found.starts_with(expected), "{found}");
        }
    }

    proptest! {
        #[test]
        fn a_damaged_file_gives_named_concerts_or_mistakes(
            at in 0..EXAMPLE.len(),
            bytes in prop::collection::vec(any::<u8>(), 0..4),
        ) {
            let mut file = EXAMPLE.as_bytes().to_vec();
            file.splice(at..=at, bytes);
            match parse(&file) {
                Ok(concerts) => prop_assert!(concerts.iter().all(|one| one.concert.is_some())),
                Err(mistakes) => prop_assert!(!mistakes.is_empty()),
            }
        }
    }
}
