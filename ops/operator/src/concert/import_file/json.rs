//! A JSON array of definitions. Times, zones, titles and currencies may be written as in a table.

use super::{FileMistake, ImportedFile};
use crate::concert::catalogue_fields::without_fields;
use crate::concert::dates::check_sale_ends_first;
use anyhow::{Context as _, Result, ensure};
use region_api::body::{self, BodyError, Checked};
use region_api::clock_times;
use region_api::title::clean_paragraphs;
use region_api::wire::ConcertDefinition;
use region_api::wire::setting::{CONCERT_SETTINGS, ConcertSetting, SettingKind};
use region_api::{ConcertName, Currency, InvalidField, TierName, TitleText, TypedTime, VenueZone};
use serde::Deserialize;
use serde_json::{Value, json};
use std::collections::HashSet;

const DRAW_TIME_FIELDS: [&str; 3] = ["entry_opens_at", "entry_closes_at", "draw_at"];
/// Fields of a tier that keep their stored values if they are missing. Null removes one.
const KEPT_TIER_FIELDS: [&str; 4] = ["fee", "prices", "hidden", "admits_from"];

/// The kept fields that a concert has, each with its tier if it is a tier's.
pub(super) type GivenFields = Vec<(Option<TierName>, &'static str)>;

/// A definition that may still lack fields that are kept.
#[derive(Deserialize)]
#[serde(transparent)]
struct PartialDefinition(ConcertDefinition);

impl Checked for PartialDefinition {
    fn check(&self) -> Result<(), InvalidField> {
        without_fields(&self.0).check()
    }

    fn clean_texts(&mut self) {
        self.0.clean_texts();
    }
}

pub(super) fn read(text: &str) -> Result<ImportedFile, Vec<FileMistake>> {
    let concerts: Vec<Value> = serde_json::from_str(text).map_err(|error| {
        FileMistake::of_file(format!("must be a JSON array of concerts: {error}"))
    })?;
    let (mut file, mut mistakes, mut names) = (ImportedFile::default(), Vec::new(), HashSet::new());
    for (mut fields, number) in concerts.into_iter().zip(1..) {
        file.has_zones |= !fields["time_zone"].is_null();
        let has_draw_field = fields.get("draw").is_some();
        file.given_fields.push(take_given_fields(&mut fields));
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

/// Finds the fields that would be kept, and removes those that are null.
fn take_given_fields(fields: &mut Value) -> GivenFields {
    let take = |object: &mut Value, field: &str| {
        let Some(object) = object.as_object_mut() else { return false };
        match object.get(field) {
            Some(Value::Null) => object.remove(field).is_some(),
            value => value.is_some(),
        }
    };
    let lists = ["codes", "personal_codes", "passes", "stop_times", "trip_prices"];
    let kept = ConcertSetting::kept().map(|it| it.name).chain(lists);
    let of_concert = kept.filter(|field| take(fields, field));
    let mut given: GivenFields = of_concert.map(|field| (None, field)).collect();
    for tier in products(fields) {
        let Some(Ok(name)) = tier["tier"].as_str().map(TierName::new) else { continue };
        let of_tier = KEPT_TIER_FIELDS.into_iter().filter(|field| take(tier, field));
        given.extend(of_tier.map(|field| (Some(name.clone()), field)));
    }
    given
}

fn read_concert(mut fields: Value, names: &mut HashSet<ConcertName>) -> Result<ConcertDefinition> {
    resolve_times(&mut fields)?;
    let title = |text: &str| text.parse::<TitleText>().ok().map(String::from);
    for field in fields_of(SettingKind::Line) {
        respell(fields.get_mut(field), title);
    }
    for field in fields_of(SettingKind::Text) {
        respell(fields.get_mut(field), |text| Some(clean_paragraphs(text)));
    }
    for tier in products(&mut fields) {
        respell(tier.get_mut("title"), title);
        let code = |text: &str| Some(Currency::parse_typed(text).ok()?.to_string());
        respell(tier.pointer_mut("/price/currency"), code);
    }

    let PartialDefinition(definition) =
        body::parse(fields.to_string().as_bytes()).map_err(without_position)?;
    check_sale_ends_first(&definition)?;
    let name = definition.concert.as_ref().context("concert: is missing")?;
    ensure!(names.insert(name.clone()), "{name} is defined twice");
    Ok(definition)
}

/// The tiers, passes and classes of a concert.
fn products(fields: &mut Value) -> impl Iterator<Item = &mut Value> {
    let all = fields.as_object_mut().into_iter().flatten();
    let lists = all.filter(|(name, _)| matches!(name.as_str(), "tiers" | "passes" | "classes"));
    lists.filter_map(|(_, list)| list.as_array_mut()).flatten()
}

fn fields_of(kind: SettingKind) -> impl Iterator<Item = &'static str> {
    CONCERT_SETTINGS.iter().filter(move |it| it.kind == kind).map(|it| it.name)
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
    for field in fields_of(SettingKind::Time) {
        let Some(text) = fields[field].as_str() else { continue };
        let time = text.parse::<TypedTime>().context(field)?;
        fields[field] = json!(time.instant(zone.as_ref()).context(field)?);
        if field == "starts_at" && fields["time_zone"].is_null() {
            fields["time_zone"] = json!(time.offset_zone());
        }
    }
    resolve_stop_times(fields).context("stop_times")?;
    for field in DRAW_TIME_FIELDS {
        let Some(text) = fields["draw"][field].as_str() else { continue };
        let place = || format!("draw.{field}");
        let time = text.parse::<TypedTime>().with_context(place)?;
        fields["draw"][field] = json!(time.instant(zone.as_ref()).with_context(place)?);
    }
    for tier in products(fields) {
        for field in ["admits_from", "admits_until"] {
            let Some(text) = tier[field].as_str() else { continue };
            let time = text.parse::<TypedTime>().context(field)?;
            tier[field] = json!(time.instant(zone.as_ref()).context(field)?);
        }
    }
    Ok(())
}

/// Replaces times of day, which count from the start, or whole times by their instants.
fn resolve_stop_times(fields: &mut Value) -> Result<()> {
    let Ok(texts) = Vec::<String>::deserialize(&fields["stop_times"]) else { return Ok(()) };
    let zone = Option::<VenueZone>::deserialize(&fields["time_zone"])?;
    let whole: Result<Vec<TypedTime>, _> = texts.iter().map(|text| text.parse()).collect();
    let times = match whole {
        Ok(times) => times.iter().map(|it| it.instant(zone.as_ref())).collect::<Result<_, _>>()?,
        Err(_) => {
            let start = Option::deserialize(&fields["starts_at"])?.zip(zone);
            let (start, zone) = start.context("times of day need starts_at and time_zone")?;
            clock_times::read(&texts.join(","), start, &zone)?
        }
    };
    fields["stop_times"] = json!(times);
    Ok(())
}

/// The parser's position refers to a text that the user has never seen.
fn without_position(error: BodyError) -> anyhow::Error {
    let message = error.to_string();
    let message = message.strip_prefix("body: ").unwrap_or(&message);
    anyhow::anyhow!("{}", message.rsplit_once(" at line ").map_or(message, |(start, _)| start))
}
