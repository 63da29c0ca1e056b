//! A JSON array of definitions. Times, zones, titles and currencies may be written as in a table.

use super::{FileMistake, ImportedFile};
use crate::concert::dates::check_sale_ends_first;
use anyhow::{Context as _, Result, ensure};
use region_api::body::{self, BodyError};
use region_api::wire::ConcertDefinition;
use region_api::{ConcertName, Currency, TitleText, TypedTime, VenueZone};
use serde_json::{Value, json};
use std::collections::HashSet;

const TIME_FIELDS: [&str; 5] =
    ["starts_at", "ends_at", "doors_open_at", "sale_opens_at", "sale_closes_at"];
const DRAW_TIME_FIELDS: [&str; 3] = ["entry_opens_at", "entry_closes_at", "draw_at"];

pub(super) fn read(text: &str) -> Result<ImportedFile, Vec<FileMistake>> {
    let concerts: Vec<Value> = serde_json::from_str(text).map_err(|error| {
        FileMistake::of_file(format!("must be a JSON array of concerts: {error}"))
    })?;
    let (mut file, mut mistakes, mut names) = (ImportedFile::default(), Vec::new(), HashSet::new());
    for (fields, number) in concerts.into_iter().zip(1..) {
        file.has_zones |= !fields["time_zone"].is_null();
        let has_draw_field = fields.get("draw").is_some();
        match read_concert(fields, &mut names) {
            Ok(definition) => {
                file.with_draw_field.extend(definition.concert.clone().filter(|_| has_draw_field));
                file.concerts.push(definition);
            }
            Err(error) => {
                mistakes.push(FileMistake::new(format!("concert {number}"), format!("{error:#}")))
            }
        }
    }
    if mistakes.is_empty() { Ok(file) } else { Err(mistakes) }
}

fn read_concert(mut fields: Value, names: &mut HashSet<ConcertName>) -> Result<ConcertDefinition> {
    resolve_times(&mut fields)?;
    let title = |text: &str| text.parse::<TitleText>().ok().map(String::from);
    respell(fields.get_mut("title"), title);
    respell(fields.get_mut("venue"), title);
    for tier in fields.get_mut("tiers").and_then(Value::as_array_mut).into_iter().flatten() {
        respell(tier.get_mut("title"), title);
        let code = |text: &str| Some(Currency::parse_typed(text).ok()?.to_string());
        respell(tier.pointer_mut("/price/currency"), code);
    }

    let definition: ConcertDefinition =
        body::parse(fields.to_string().as_bytes()).map_err(without_position)?;
    check_sale_ends_first(&definition)?;
    let name = definition.concert.as_ref().context("concert: is missing")?;
    ensure!(names.insert(name.clone()), "{name} is defined twice");
    Ok(definition)
}

/// Replaces a text by its normal spelling. The check of the body refuses one that has none.
fn respell(value: Option<&mut Value>, normal: impl Fn(&str) -> Option<String>) {
    if let Some(Value::String(text)) = value
        && let Some(normal) = normal(text)
    {
        *text = normal;
    }
}

/// Replaces typed times by instants. Without a zone, the concert keeps the offset of its start.
fn resolve_times(fields: &mut Value) -> Result<()> {
    let zone = fields["time_zone"].as_str().map(str::parse::<VenueZone>);
    let zone = zone.transpose().context("time_zone")?;
    if zone.is_some() {
        fields["time_zone"] = json!(zone);
    }
    for field in TIME_FIELDS {
        let Some(text) = fields[field].as_str() else { continue };
        let time = text.parse::<TypedTime>().context(field)?;
        fields[field] = json!(time.instant(zone.as_ref()).context(field)?);
        if field == "starts_at" && fields["time_zone"].is_null() {
            fields["time_zone"] = json!(time.offset_zone());
        }
    }
    for field in DRAW_TIME_FIELDS {
        let Some(text) = fields["draw"][field].as_str() else { continue };
        let place = || format!("draw.{field}");
        let time = text.parse::<TypedTime>().with_context(place)?;
        fields["draw"][field] = json!(time.instant(zone.as_ref()).with_context(place)?);
    }
    Ok(())
}

/// The parser's position refers to a text that the user has never seen.
fn without_position(error: BodyError) -> anyhow::Error {
    let message = error.to_string();
    let message = message.strip_prefix("body: ").unwrap_or(&message);
    anyhow::anyhow!("{}", message.rsplit_once(" at line ").map_or(message, |(start, _)| start))
}
