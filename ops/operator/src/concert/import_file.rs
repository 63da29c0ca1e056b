//! Reads concert definitions from CSV, `.xlsx` or JSON, for `ops concert import`.
//!
//! Pure. Nothing is guessed: a value that could mean two things, such as a local time of a concert
//! without a zone, is an error that names its line and column.

mod columns;
mod json;
mod table;

use super::catalogue_fields::{keep_fields, without_fields};
use super::pass_fields::keep_passes;
use super::seat_fields::keep_seats;
use columns::CONCERT_TABLE;
use region_api::body::Checked as _;
use region_api::wire::ConcertDefinition;
use region_api::{ConcertName, InvalidField, TierName, TitleText};
use std::collections::{HashMap, HashSet};
use table::ConcertLines;
pub use table_files::FileMistake;
use table_files::heading::TableHeading;
pub(crate) use table_files::text::decode as decode_text;
use table_files::{check_size, text, workbook};

/// Definitions that the arbiters have.
pub(super) type StoredDefinitions = HashMap<ConcertName, ConcertDefinition>;

/// The content of a file without mistakes.
#[derive(Debug, Default)]
pub(super) struct ImportedFile {
    /// Definitions, each with its name. [`Self::keep_catalogue`] completes their check.
    pub(super) concerts: Vec<ConcertDefinition>,
    /// Parts of the file that were left out.
    pub(super) warnings: Vec<String>,
    /// Whether it has the column or field `time_zone`. Otherwise its zones are offsets of starts.
    has_zones: bool,
    /// Concerts with the field `draw`, even if it is null. A table has no column for it.
    with_draw_field: HashSet<ConcertName>,
    /// The kept fields that each concert of a JSON file has, in the order of `concerts`.
    given_fields: Vec<json::GivenFields>,
    heading: TableHeading,
    /// In the order of `concerts`; empty for JSON.
    lines: Vec<ConcertLines>,
}

impl ImportedFile {
    /// Adds line and column to the reason for which the arbiters refuse `concerts[index]`.
    pub(super) fn locate(&self, index: usize, reason: &str) -> String {
        let Some(lines) = self.lines.get(index) else { return reason.to_owned() };
        let mistake = match reason.split_once(": ") {
            Some((field, why)) => lines.locate(&self.heading, &InvalidField::new(field, why)),
            None => FileMistake::in_line(lines.first(), reason),
        };
        mistake.to_string()
    }

    /// Takes over the stored draws that the file does not mention, and returns their number.
    pub(super) fn keep_draws(&mut self, stored: &StoredDefinitions) -> usize {
        let mut count = 0;
        for new in &mut self.concerts {
            let name = new.concert.as_ref().filter(|name| !self.with_draw_field.contains(*name));
            if let Some(draw) = name.and_then(|name| stored.get(name)?.draw.clone()) {
                new.draw = Some(draw);
                count += 1;
            }
        }
        count
    }

    /// Takes over the stored gates that the file leaves out, and returns their number. A gate
    /// cannot be removed. Its `waitlist_factor` stays too, because a table has no column for it.
    pub(super) fn keep_gates(&mut self, stored: &StoredDefinitions) -> usize {
        let mut count = 0;
        for new in self.concerts.iter_mut().filter(|new| new.gate.is_none()) {
            let old = new.concert.as_ref().and_then(|name| stored.get(name));
            if let Some(old) = old.filter(|old| old.gate.is_some()) {
                new.gate.clone_from(&old.gate);
                new.waitlist_factor = new.waitlist_factor.or(old.waitlist_factor);
                count += 1;
            }
        }
        count
    }

    /// Takes over the stored seats, and the kept fields, for which the file has no column or
    /// field. Only then can these be checked: the end of a presale may be in the file, and its code
    /// stored.
    pub(super) fn keep_catalogue(
        &mut self,
        stored: &StoredDefinitions,
    ) -> Result<(), Vec<FileMistake>> {
        let mut mistakes = Vec::new();
        for (index, new) in self.concerts.iter_mut().enumerate() {
            let is_given = |tier: Option<&TierName>, field: &str| match self.given_fields.get(index)
            {
                Some(given) => given.iter().any(|it| (it.0.as_ref(), it.1) == (tier, field)),
                None => self.heading.has(field.trim_end_matches("_ms")),
            };
            let checked_when_read = without_fields(new);
            if let Some(old) = new.concert.as_ref().and_then(|name| stored.get(name)) {
                keep_fields(new, old, is_given);
                keep_passes(new, old, is_given);
                keep_seats(new, old);
            }
            if *new != checked_when_read
                && let Err(error) = new.check()
            {
                mistakes.push(match self.lines.get(index) {
                    Some(lines) => lines.locate(&self.heading, &error),
                    None => FileMistake::new(format!("concert {}", index + 1), error),
                });
            }
        }
        if mistakes.is_empty() { Ok(()) } else { Err(mistakes) }
    }

    /// Takes over the stored definitions that release 76d8c98 made of the same file, and returns
    /// their number. That release dropped the offset of a start, and did not normalise titles.
    pub(super) fn keep_earlier_readings(&mut self, stored: &StoredDefinitions) -> usize {
        if self.has_zones {
            return 0;
        }
        let mut count = 0;
        for new in &mut self.concerts {
            let Some(old) = new.concert.as_ref().and_then(|name| stored.get(name)) else {
                continue;
            };
            let without_zone = ConcertDefinition { time_zone: None, ..new.clone() };
            if *old != *new && with_normal_titles(old.clone()) == without_zone {
                new.clone_from(old);
                count += 1;
            }
        }
        count
    }
}

fn with_normal_titles(mut definition: ConcertDefinition) -> ConcertDefinition {
    let of_tiers = definition.tiers.iter_mut().map(|tier| &mut tier.title);
    for text in of_tiers.chain([&mut definition.title, &mut definition.venue]) {
        if let Ok(normal) = text.parse::<TitleText>() {
            *text = normal.into();
        }
    }
    definition
}

/// Parses and checks a file. Returns all definitions, each with its name, or all mistakes.
pub fn parse(bytes: &[u8]) -> Result<Vec<ConcertDefinition>, Vec<FileMistake>> {
    let mut file = read(bytes)?;
    file.keep_catalogue(&StoredDefinitions::new())?;
    Ok(file.concerts)
}

/// Like [`parse`], with warnings and lines. The content decides the format, not the file's name.
pub(super) fn read(bytes: &[u8]) -> Result<ImportedFile, Vec<FileMistake>> {
    check_size(bytes.len() as u64)?;
    let file = if workbook::is_workbook(bytes) {
        table::read(workbook::read(bytes, &CONCERT_TABLE)?)?
    } else {
        let text = text::decode(bytes)?;
        // Fields such as `"venue":""` look like the names of columns.
        let is_array = text.chars().filter(|it| !it.is_whitespace()).take(2).eq(['[', '{']);
        match text::find_separator(&text, &CONCERT_TABLE).filter(|_| !is_array) {
            None if text.trim_start().starts_with(['[', '{']) => json::read(&text)?,
            separator => table::read(text::read_csv(&text, separator.unwrap_or(b','))?)?,
        }
    };
    if file.concerts.is_empty() {
        return Err(FileMistake::of_file("contains no concert").into());
    }
    Ok(file)
}

#[cfg(test)]
mod tests;
