//! Draws the blocks of a map in their order of sale, as an SVG file in the map's units. Pure.

use super::labels::LabelOrder;
use super::limits::{NAMED_SEATS_MAX, SEAT_DISTANCE};
use super::seat_names::{short_names, spaces_of};
use region_api::SeatMap;
use region_api::seat_map::{MapPoint, SeatBlock};
use std::collections::{BTreeMap, HashMap};

const STEP: i32 = SEAT_DISTANCE as i32;
/// Free space around the seats, which has room for the stage.
const MARGIN: i32 = 3 * STEP;
const STYLE: &str = "text{font-family:sans-serif;font-size:2px;text-anchor:middle}\
                     polyline{fill:none;stroke-width:6;stroke-linecap:round;stroke-linejoin:round}\
                     circle{fill:#fff;fill-opacity:.6}.first{fill:#222;fill-opacity:1}\
                     .space{fill:none;stroke:#00e;stroke-width:.7}\
                     .order{fill:#fff;font-size:2.6px;font-weight:bold}\
                     .stage{font-size:2.8px}.section{font-size:7px;text-anchor:start}";
const LEGEND: [&str; 2] = [
    "A band is a block. Red is sold first, blue last. A ring is a wheelchair space.",
    "A block is sold from its black seat, which shows its place in the order of sale.",
];

pub fn draw(map: &SeatMap, assumed_stage: Option<MapPoint>) -> String {
    let (plan, mut body) = (map.plan(), String::new());
    let places = match plan.has_coordinates() {
        true => plan.blocks.iter().map(|block| block.points().collect()).collect(),
        false => place_on_grid(&plan.blocks, &mut body),
    };
    let stage = plan.stage.or(assumed_stage);
    if let Some(MapPoint { x, y }) = stage {
        let name = if plan.stage.is_some() { "Stage" } else { "Stage (assumed)" };
        body += &format!(
            "<g transform='translate({x} {y})'><rect x='-12' y='-4' width='24' height='8' \
             fill='#ddd'/><text class='stage' y='1'>{name}</text></g>\n"
        );
    }
    draw_blocks(map, &places, &mut body);

    let span = |coordinate: fn(&MapPoint) -> i32| {
        let all = places.iter().flatten().chain(&stage).map(coordinate);
        let low = all.clone().min().unwrap_or(0);
        (low - MARGIN, all.max().unwrap_or(0) - low + 2 * MARGIN)
    };
    let ((left, width), (top, height)) = (span(|it| it.x), span(|it| it.y));
    let (font, middle) = (f64::from(width) / 55.0, left + width / 2);
    let mut height = f64::from(height);
    for line in LEGEND {
        let y = f64::from(top) + height + font;
        body += &format!("<text x='{middle}' y='{y:.1}' style='font-size:{font:.1}px'>{line}");
        body += "</text>\n";
        height += 1.6 * font;
    }
    format!(
        "<svg xmlns=\"http://www.w3.org/2000/svg\" viewBox='{left} {top} {width} {height:.1}'>\n\
         <style>{STYLE}</style>\n\
         <rect x='{left}' y='{top}' width='100%' height='100%' fill='#fff'/>\n{body}</svg>\n"
    )
}

fn draw_blocks(map: &SeatMap, places: &[Vec<MapPoint>], body: &mut String) {
    let (spaces, has_names) = (spaces_of(map), map.seats().count() <= NAMED_SEATS_MAX);
    for (index, ((run, block), points)) in map.blocks().zip(places).enumerate() {
        let (order, hue) = (index + 1, 240 * index / (places.len() - 1).max(1));
        let (title, row) = (escape(&short_names(map, &run.into())), escape(&block.row));
        let line = String::from_iter(points.iter().map(|it| format!(" {},{}", it.x, it.y)));
        *body += &format!(
            "<g><title>{order}: {title}</title>\
             <polyline stroke='hsl({hue},75%,65%)' points='{line}'/>"
        );

        for ((number, name), MapPoint { x, y }) in (run.first..).zip(block.seats.iter()).zip(points)
        {
            let mut seat = String::new();
            if number == run.first {
                seat += "<circle class='first' r='3'/>";
                seat += &format!("<text class='order' y='.9'>{order}</text>");
            } else if has_names {
                seat += "<circle r='2.7'/>";
                seat +=
                    &format!("<text y='-.4'>{row}</text><text y='1.7'>{}</text>", escape(&name));
            }
            if spaces.contains(number) {
                seat += "<circle class='space' r='3.4'/>";
            }
            if !seat.is_empty() {
                *body += &format!("<g transform='translate({x} {y})'>{seat}</g>");
            }
        }
        *body += "</g>\n";
    }
}

/// Places sections like words on a page, with their rows sorted by name. Adds their headings.
fn place_on_grid(blocks: &[SeatBlock], body: &mut String) -> Vec<Vec<MapPoint>> {
    let mut sections: HashMap<&str, BTreeMap<LabelOrder, Vec<usize>>> = HashMap::new();
    for (index, block) in blocks.iter().enumerate() {
        let rows = sections.entry(&block.section).or_default();
        rows.entry(LabelOrder::of(&block.row)).or_default().push(index);
    }
    let seats: u32 = blocks.iter().map(|block| block.seats.count()).sum();
    let page_width = (3 * seats).isqrt() as i32 * STEP;

    let mut places = vec![Vec::new(); blocks.len()];
    let (mut left, mut top, mut bottom) = (0, 0, 0);
    for (name, rows) in blocks.iter().filter_map(|block| sections.remove_entry(&*block.section)) {
        if left > page_width {
            (left, top) = (0, bottom + MARGIN);
        }
        *body += &format!("<text class='section' x='{left}' y='{top}'>{}</text>\n", escape(name));
        let mut right = left + name.chars().count() as i32 * STEP / 2;
        for (line, row) in (1..).zip(rows.into_values()) {
            let (mut x, y) = (left, top + line * STEP);
            for index in row {
                let count = blocks[index].seats.count() as i32;
                places[index].extend((0..count).map(|seat| MapPoint { x: x + seat * STEP, y }));
                x += (count + 1) * STEP;
            }
            (right, bottom) = (right.max(x), bottom.max(y));
        }
        left = right + STEP;
    }
    places
}

fn escape(text: &str) -> String {
    let Ok(escaped) = askama::filters::escape(text, askama::filters::Html);
    escaped.to_string()
}
