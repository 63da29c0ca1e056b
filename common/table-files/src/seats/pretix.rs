//! Reads a seating plan of pretix, as its `seating-plan.schema.json` describes it.
//!
//! A seat is its zone, row and number: real plans repeat `seat_guid` and the names of rows. Unknown
//! fields are ignored.

use super::hall::{FilePoint, LabelledShape, ListedHall, ListedRow, ListedSeat, SeatPlace, bounds};
use super::labels::{HallLabel, LabelReader};
use super::limits::PARSER_MESSAGE_MAX_CHARS;
use super::numbers::{check_number, parse_plain};
use crate::FileMistake;
use region_api::limits::{SEAT_NAME_MAX_CHARS, SECTION_MAX_CHARS};
use serde::Deserialize;
use serde_json::Value;
use std::rc::Rc;

/// The end of the message about a file in another format.
pub(super) const FORMATS: &str = "The two formats are a pretix seating plan (JSON with `zones`), \
                                  and CSV with one line per seat";

#[derive(Deserialize)]
#[serde(expecting = "a seating plan")]
struct PretixSeatingPlan {
    zones: Option<Vec<PretixPlanZone>>,
    /// pretix's API has the plan in this field.
    layout: Option<Box<PretixSeatingPlan>>,
}

#[derive(Deserialize)]
#[serde(expecting = "a zone")]
struct PretixPlanZone {
    name: Option<Value>,
    position: Option<PretixPosition>,
    rows: Option<Vec<PretixPlanRow>>,
    /// Untyped, because a shape that cannot be read is no reason to refuse the seats.
    #[serde(default)]
    areas: Value,
}

#[derive(Deserialize)]
#[serde(expecting = "a row")]
struct PretixPlanRow {
    row_number: Option<Value>,
    position: Option<PretixPosition>,
    seats: Vec<PretixPlanSeat>,
}

#[derive(Deserialize)]
#[serde(expecting = "a seat")]
struct PretixPlanSeat {
    seat_number: Option<Value>,
    position: Option<PretixPosition>,
    category: Option<Value>,
}

/// Relative to the enclosing row or zone.
#[derive(Deserialize)]
#[serde(expecting = "a position")]
struct PretixPosition {
    x: Option<Value>,
    y: Option<Value>,
}

pub(super) fn read(text: &str) -> Result<ListedHall, FileMistake> {
    let other_format = || FileMistake::of_file(format!("is JSON of another kind. {FORMATS}"));
    if text.trim_start().starts_with('[') {
        return Err(other_format());
    }
    let plan: PretixSeatingPlan = serde_json::from_str(text).map_err(unreadable)?;
    let zones = plan.zones.or_else(|| plan.layout?.zones).ok_or_else(other_format)?;

    let [long_names, short_names] = [SECTION_MAX_CHARS, SEAT_NAME_MAX_CHARS].map(LabelReader::new);
    let mut reader =
        PretixPlanReader { long_names, short_names, rows: Vec::new(), shapes: Vec::new() };
    for (index, zone) in zones.iter().enumerate() {
        reader.read_zone(index, zone)?;
    }
    Ok(ListedHall {
        rows: reader.rows,
        shapes: reader.shapes,
        is_table: false,
        warnings: Vec::new(),
    })
}

fn unreadable(error: serde_json::Error) -> FileMistake {
    let (place, said) =
        (format!("line {}, column {}", error.line(), error.column()), error.to_string());
    let said = said.rsplit_once(" at line ").map_or(&*said, |(start, _)| start);
    let said: String = said.chars().take(PARSER_MESSAGE_MAX_CHARS).collect();
    FileMistake::new(place, format!("{said}. {FORMATS}"))
}

struct PretixPlanReader {
    long_names: LabelReader,
    short_names: LabelReader,
    rows: Vec<ListedRow>,
    shapes: Vec<LabelledShape>,
}

impl PretixPlanReader {
    fn read_zone(&mut self, index: usize, zone: &PretixPlanZone) -> Result<(), FileMistake> {
        let in_zone = |why: String| FileMistake::new(format!("zones[{index}]"), why);
        let section = label(&mut self.long_names, "name", &zone.name).map_err(in_zone)?;
        let corner = FilePoint { x: 0.0, y: 0.0 };
        let corner = moved(corner, &zone.position).map_err(in_zone)?.unwrap_or(corner);
        let areas = zone.areas.as_array().into_iter().flatten();
        self.shapes.extend(areas.filter_map(|area| read_shape(area, corner)));

        for (number, row) in zone.rows.iter().flatten().enumerate() {
            let in_row = |why| FileMistake::new(format!("zones[{index}].rows[{number}]"), why);
            let name =
                label(&mut self.short_names, "row_number", &row.row_number).map_err(in_row)?;
            let start = moved(corner, &row.position).map_err(in_row)?.unwrap_or(corner);

            let mut listed = ListedRow { section: Rc::clone(&section), name, seats: Vec::new() };
            for (position, seat) in row.seats.iter().enumerate() {
                let place = SeatPlace::InPlan { zone: index, row: number, seat: position };
                let seat = self.read_seat(seat, start, place);
                let seat = seat.map_err(|why| place.mistake(format!("{}: {why}", listed.title())));
                listed.seats.push(seat?);
            }
            self.rows.extend(Some(listed).filter(|row| !row.seats.is_empty()));
        }
        Ok(())
    }

    fn read_seat(
        &mut self,
        seat: &PretixPlanSeat,
        start: FilePoint,
        place: SeatPlace,
    ) -> Result<ListedSeat, String> {
        let name = label(&mut self.short_names, "seat_number", &seat.seat_number)?;
        if name.text.is_empty() {
            return Err("seat_number: is missing".to_owned());
        }
        let of_seat = |why: String| format!("seat {}: {why}", name.text);
        let category = label(&mut self.long_names, "category", &seat.category).map_err(of_seat)?;
        let point = moved(start, &seat.position).map_err(of_seat)?;
        let point = Some(point.ok_or_else(|| of_seat("position: is missing".to_owned()))?);
        Ok(ListedSeat { name, category, point, rank: None, order: self.rows.len(), place })
    }
}

/// The position of an area is the corner of a rectangle, the origin of a polygon's points, and the
/// centre of a round shape. The area is rotated around it.
fn read_shape(area: &Value, zone: FilePoint) -> Option<LabelledShape> {
    // The schema's first version has the text and the size in the area itself.
    let text = area["text"]["text"].as_str().or(area["text"].as_str())?.trim();
    let rectangle = area.get("rectangle").unwrap_or(area);
    let pair = |value: &Value, x: &str, y: &str| {
        Some(FilePoint { x: number(&value[x]).ok()?, y: number(&value[y]).ok()? })
    };
    let (position, origin) = (pair(&area["position"], "x", "y")?, FilePoint { x: 0.0, y: 0.0 });
    let FilePoint { x, y } = match area["shape"].as_str() {
        Some("rectangle") | None => origin.halfway_to(pair(rectangle, "width", "height")?),
        Some("polygon") => {
            let points = area["polygon"]["points"].as_array()?.iter();
            let [low, high] = bounds(points.filter_map(|point| pair(point, "x", "y")))?;
            low.halfway_to(high)
        }
        Some("text") => pair(&area["text"]["position"], "x", "y").unwrap_or(origin),
        Some("circle" | "ellipse") => origin,
        Some(_) => return None,
    };

    let (sin, cos) = number(&area["rotation"]).unwrap_or(0.0).to_radians().sin_cos();
    let centre = FilePoint {
        x: zone.x + position.x + x * cos - y * sin,
        y: zone.y + position.y + x * sin + y * cos,
    };
    let label = text.chars().take(SECTION_MAX_CHARS).collect();
    (!text.is_empty()).then_some(LabelledShape { label, centre })
}

fn number(value: &Value) -> Result<f64, &'static str> {
    match value {
        Value::String(text) => parse_plain(text),
        other => check_number(other.as_f64().unwrap_or(f64::NAN)),
    }
}

fn label(
    names: &mut LabelReader,
    field: &str,
    value: &Option<Value>,
) -> Result<Rc<HallLabel>, String> {
    let label = match value {
        None => names.read(""),
        Some(Value::String(text)) => names.read(text),
        Some(Value::Number(number)) => names.read(&number.to_string()),
        Some(_) => Err("must be a text".to_owned()),
    };
    label.map_err(|why| format!("{field}: {why}"))
}

fn moved(from: FilePoint, by: &Option<PretixPosition>) -> Result<Option<FilePoint>, String> {
    let Some(PretixPosition { x, y }) = by else { return Ok(None) };
    let number = |axis: &str, value: &Option<Value>| {
        number(value.as_ref().unwrap_or(&Value::Null))
            .map_err(|why| format!("position.{axis}: {why}"))
    };
    Ok(Some(FilePoint { x: from.x + number("x", x)?, y: from.y + number("y", y)? }))
}
