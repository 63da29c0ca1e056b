//! Turns the rows of a table into concerts. Each row is a tier; the columns of the concert itself
//! may be repeated or left empty.

use super::columns::{CONCERT_TABLE, REQUIRED, kept_settings, no_heading, read_heading};
use super::{FileMistake, ImportedFile};
use crate::concert::catalogue_fields::without_fields;
use crate::concert::dates::check_sale_ends_first;
use crate::concert::value_parsers::parse_duration_ms;
use region_api::body::Checked as _;
use region_api::title::clean_paragraphs;
use region_api::wire::setting::{CONCERT_SETTINGS, ConcertSetting, SettingKind};
use region_api::wire::{ConcertDefinition, SeatChoice, TierDefinition, VatRate};
use region_api::{
    ConcertName, Currency, InvalidField, Money, TierName, Timestamp, TitleText, TypedTime,
    VenueZone,
};
use serde_json::json;
use std::collections::HashMap;
use std::convert::Infallible;
use std::fmt::Display;
use table_files::cells::{CellTable, TableRow, parse_count, parse_minor_units, parse_yes_or_no};
use table_files::heading::TableHeading;

/// Reads all concerts. Reports the first mistake of each.
pub(super) fn read(table: CellTable) -> Result<ImportedFile, Vec<FileMistake>> {
    let CellTable { rows: mut above, mut warnings, .. } = table;
    let start = CONCERT_TABLE.find_heading(&above).ok_or_else(no_heading)?;
    let rows = above.split_off(start + 1);
    let heading = read_heading(above.remove(start), &mut warnings)?;

    // Sorting a sheet can move its heading down.
    let misplaced = above.iter().filter(|row| RowReader { heading: &heading, row }.tier().is_ok());
    let why = "is above the line that names the columns";
    let mut mistakes: Vec<_> = misplaced.map(|row| FileMistake::in_line(row.line, why)).collect();

    let (mut groups, mut indexes) = (Vec::new(), HashMap::new());
    for row in rows.into_iter().filter(|row| row.cells != heading.cells) {
        match (RowReader { heading: &heading, row: &row }).concert() {
            Ok(name) => {
                let index = *indexes.entry(name.clone()).or_insert(groups.len());
                if index == groups.len() {
                    groups.push((name, Vec::new()));
                }
                groups[index].1.push(row);
            }
            Err(mistake) => mistakes.push(mistake),
        }
    }
    // A concert that lacks a row would only show the consequences.
    if !mistakes.is_empty() {
        return Err(mistakes);
    }

    let has_zones = heading.has("time_zone");
    let mut file = ImportedFile { warnings, has_zones, heading, ..ImportedFile::default() };
    for (name, rows) in groups {
        let tiers = rows.iter().map(|row| row.line).collect();
        let lines = ConcertLines { tiers, later: Vec::new() };
        let mut reader = ConcertReader { heading: &file.heading, rows: &rows, lines };
        match reader.definition(name) {
            Ok(definition) => file.concerts.push(definition),
            Err(mistake) => mistakes.push(mistake),
        }
        file.lines.push(reader.lines);
    }
    if mistakes.is_empty() { Ok(file) } else { Err(mistakes) }
}

/// The lines from which the fields of a concert come.
#[derive(Debug)]
pub(super) struct ConcertLines {
    tiers: Vec<usize>,
    /// Columns of the concert that its first row leaves empty and another one fills.
    later: Vec<(&'static str, usize)>,
}

impl ConcertLines {
    pub(super) fn first(&self) -> usize {
        self.tiers[0]
    }

    /// Turns a field such as `tiers[3].price.currency` into its line and column.
    pub(super) fn locate(&self, heading: &TableHeading, error: &InvalidField) -> FileMistake {
        let of_tier = error.field.strip_prefix("tiers[").and_then(|rest| {
            let (index, field) = rest.split_once("].")?;
            Some((*self.tiers.get(index.parse::<usize>().ok()?)?, field))
        });
        let (line, column) = match of_tier {
            Some((line, "title")) => (line, "tier_title"),
            Some((line, "price.currency")) if heading.has("currency") => (line, "currency"),
            Some((line, "price.currency" | "price.amount")) => (line, price_column(heading)),
            Some(place) => place,
            None => {
                let column = error.field.trim_end_matches("_ms");
                let later = self.later.iter().find(|(filled, _)| *filled == column);
                (later.map_or(self.first(), |(_, line)| *line), column)
            }
        };
        heading.mistake(line, column, &error.message)
    }
}

fn price_column(heading: &TableHeading) -> &'static str {
    if heading.has("price") { "price" } else { "price_minor" }
}

fn parse_title(text: &str) -> Result<String, region_api::title::TitleError> {
    text.parse::<TitleText>().map(String::from)
}

#[derive(Clone, Copy)]
struct RowReader<'a> {
    heading: &'a TableHeading,
    row: &'a TableRow,
}

impl RowReader<'_> {
    fn mistake(self, column: &str, why: &str) -> FileMistake {
        self.heading.mistake(self.row.line, column, why)
    }

    fn optional<T, E: Display>(
        self,
        column: &str,
        parse: impl Fn(&str) -> Result<T, E>,
    ) -> Result<Option<T>, FileMistake> {
        let Some(cell) = self.heading.cell(self.row, column) else { return Ok(None) };
        let why = match parse(&cell.text) {
            _ if cell.is_formula_error() => "is the error of a formula".to_owned(),
            Ok(value) => return Ok(Some(value)),
            Err(error) => error.to_string(),
        };
        let quoted = cell.quoted();
        let why = if why.contains(&quoted) { why } else { format!("{quoted}: {why}") };
        Err(self.mistake(column, &why))
    }

    fn required<T, E: Display>(
        self,
        column: &str,
        parse: impl Fn(&str) -> Result<T, E>,
    ) -> Result<T, FileMistake> {
        self.optional(column, parse)?.ok_or_else(|| self.mistake(column, "is empty"))
    }

    /// The concert of the row.
    fn concert(self) -> Result<ConcertName, FileMistake> {
        self.heading.check_cells(self.row)?;
        if self.heading.cell(self.row, "tier").is_none()
            && self.heading.cell(self.row, "title").is_none()
        {
            return Err(self.mistake("tier", "is empty; remove rows that hold sums or notes"));
        }
        self.required("concert", |name| ConcertName::new(&name.to_ascii_lowercase()))
    }

    fn tier(self) -> Result<TierDefinition, FileMistake> {
        let tier = TierDefinition {
            tier: self.required("tier", TierName::new)?,
            title: self.optional("tier_title", parse_title)?.unwrap_or_default(),
            total: self.required("total", parse_count)?,
            price: self.price()?,
            fee: None,
            prices: Vec::new(),
            hidden: self.optional("hidden", parse_yes_or_no)?.unwrap_or(false),
            seats: None,
            wheelchair: false,
            admits_from: None,
            admits_until: None,
            cancelled_at: None,
        };
        Ok(TierDefinition { fee: self.fee(tier.price.currency)?, ..tier })
    }

    fn fee(self, currency: Currency) -> Result<Option<i64>, FileMistake> {
        let is_number = self.heading.cell(self.row, "fee").is_some_and(|cell| cell.is_number);
        let may_be_minor = !self.heading.has("price") && currency.decimals() > 0;
        self.optional("fee", |text| {
            if may_be_minor && parse_minor_units(text).is_ok_and(|amount| amount > 0) {
                return Err("is not in minor units like price_minor: write it like 2.50".to_owned());
            }
            let fee = match is_number {
                true => Money::parse_decimal(text, currency),
                false => Money::parse_price(text, Some(currency)),
            };
            fee.map(|fee| fee.amount).map_err(|error| error.to_string())
        })
    }

    fn price(self) -> Result<Money, FileMistake> {
        // The arbiters refuse an unknown code, unless the concert already has it.
        let code = |text: &str| Currency::new(text).or_else(|_| Currency::parse_typed(text));
        let currency = self.optional("currency", code)?;
        let is_number = self.heading.cell(self.row, "price").is_some_and(|cell| cell.is_number);
        let price = self.optional("price", |text| match currency {
            Some(currency) if is_number => Money::parse_decimal(text, currency),
            _ => Money::parse_price(text, currency),
        })?;

        match (price, self.optional("price_minor", parse_minor_units)?) {
            (Some(price), Some(amount)) if price.amount != amount => {
                Err(self.mistake("price_minor", &format!("differs from the price, {price}")))
            }
            (Some(price), _) => Ok(price),
            (None, Some(amount)) => {
                Ok(Money { amount, currency: self.required("currency", code)? })
            }
            (None, None) => Err(self.mistake(price_column(self.heading), "is empty")),
        }
    }
}

struct ConcertReader<'a> {
    heading: &'a TableHeading,
    rows: &'a [TableRow],
    lines: ConcertLines,
}

impl ConcertReader<'_> {
    /// The value on which all rows agree that fill this column.
    fn value<T: PartialEq, E: Display>(
        &mut self,
        column: &'static str,
        parse: impl Fn(&str) -> Result<T, E>,
    ) -> Result<Option<T>, FileMistake> {
        let mut first: Option<(T, usize)> = None;
        for row in self.rows {
            let reader = RowReader { heading: self.heading, row };
            match (&first, reader.optional(column, &parse)?) {
                (Some((earlier, line)), Some(value)) if *earlier != value => {
                    let why = format!("differs from line {line}, which has the same concert");
                    return Err(reader.mistake(column, &why));
                }
                (None, Some(value)) => first = Some((value, row.line)),
                _ => {}
            }
        }
        let Some((value, line)) = first else { return Ok(None) };
        if line != self.lines.first() {
            self.lines.later.push((column, line));
        }
        Ok(Some(value))
    }

    fn definition(&mut self, name: ConcertName) -> Result<ConcertDefinition, FileMistake> {
        let (heading, rows) = (self.heading, self.rows);
        let mut definition =
            ConcertDefinition::new(String::new(), Timestamp::from_ms(0), Vec::new());
        definition.concert = Some(name);

        // The times need the zone. Otherwise the order only decides which mistake is reported.
        let replaced = CONCERT_SETTINGS.iter().filter(|it| !it.is_kept());
        let (mut first, last): (Vec<_>, Vec<_>) = replaced
            .chain(kept_settings())
            .partition(|it| !it.is_kept() || it.kind == SettingKind::Time);
        first.sort_by_key(|it| match it.kind {
            SettingKind::Zone => 0,
            SettingKind::Line | SettingKind::Time => 1,
            _ => 2,
        });
        first.into_iter().try_for_each(|it| self.read_setting(it, &mut definition))?;
        let tiers = rows.iter().map(|row| RowReader { heading, row }.tier());
        definition.tiers = tiers.collect::<Result<_, _>>()?;
        last.into_iter().try_for_each(|it| self.read_setting(it, &mut definition))?;

        let offset =
            |row| heading.cell(row, "starts_at")?.text.parse::<TypedTime>().ok()?.offset_zone();
        definition.time_zone = definition.time_zone.or_else(|| rows.iter().find_map(offset));
        let checked = without_fields(&definition).check();
        let checked = checked.and_then(|()| check_sale_ends_first(&definition));
        checked.map_err(|error| self.lines.locate(heading, &error))?;
        Ok(definition)
    }

    fn read_setting(
        &mut self,
        setting: &ConcertSetting,
        definition: &mut ConcertDefinition,
    ) -> Result<(), FileMistake> {
        let (column, zone) = (setting.heading(), definition.time_zone.as_ref());
        let paragraphs = |text: &str| Ok::<_, Infallible>(clean_paragraphs(text));
        let time = |text: &str| text.parse::<TypedTime>()?.instant(zone);
        let duration = |text: &str| {
            parse_duration_ms(&text.to_lowercase()).map_err(|_| "must be a duration, such as 10m")
        };
        let translations = |text: &str| {
            serde_json::from_str::<region_api::wire::Translations>(text)
                .map_err(|_| r#"must be JSON such as {"de": {"title": "Frühling"}}"#)
        };

        let value = match setting.kind {
            SettingKind::Line => json!(self.value(column, parse_title)?),
            SettingKind::Text => json!(self.value(column, paragraphs)?),
            SettingKind::Url | SettingKind::Picture => {
                json!(self.value(column, str::parse::<String>)?)
            }
            SettingKind::Zone => json!(self.value(column, str::parse::<VenueZone>)?),
            SettingKind::Time => json!(self.value(column, time)?),
            SettingKind::Duration(..) => json!(self.value(column, or_none(setting, duration))?),
            SettingKind::Count(..) => {
                json!(self.value(column, or_none(setting, parse_count::<u16>))?)
            }
            SettingKind::Flag => json!(self.value(column, parse_yes_or_no)?),
            SettingKind::Rate => json!(self.value(column, VatRate::parse_typed)?),
            SettingKind::SeatMode => json!(self.value(column, SeatChoice::parse_typed)?),
            SettingKind::Languages => json!(self.value(column, translations)?),
        };
        if value.is_null() && REQUIRED.contains(&column) {
            return Err(self.heading.mistake(self.lines.first(), column, "is empty"));
        }
        setting.set(definition, value).map_err(|error| self.lines.locate(self.heading, &error))
    }
}

/// Lets the word `none` remove an optional setting, as in its flag.
fn or_none<T, E>(
    setting: &ConcertSetting,
    parse: impl Fn(&str) -> Result<T, E>,
) -> impl Fn(&str) -> Result<Option<T>, E> {
    move |text: &str| match setting.is_optional() && text.eq_ignore_ascii_case("none") {
        true => Ok(None),
        false => parse(text).map(Some),
    }
}
