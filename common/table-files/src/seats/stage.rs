//! Finds the stage among the shapes of a plan, or assumes one in front of the first rows.

use super::doubts::short_list;
use super::hall::{CoordinateScale, FilePoint, FoundBlock, LabelledShape, ListedRow, bounds};
use region_api::search_text::fold;

const STAGE_WORDS: &str = "stage mainstage bühne buehne hauptbühne scène scena scen escenario \
                           palcoscenico podium toneel jeviště színpad näyttämö sahne сцена σκηνή \
                           panggung 舞台 舞臺 ステージ 무대";

/// Accepts `S T A G E` and `Bühne / Stage`, but neither `Stage door` nor `Backstage`.
fn is_stage(label: &str, known: &str) -> bool {
    let is_known = |word: &str| known.split(' ').any(|known| known == word);
    let label = fold(label);
    let words = label.split(|letter: char| !letter.is_alphabetic());
    let words = Vec::from_iter(words.filter(|word| !["", "the"].contains(word)));
    is_known(&words.concat()) || !words.is_empty() && words.into_iter().all(is_known)
}

/// The centre of the shape that is labelled as the stage. `None` if there are several.
pub(super) fn labelled(shapes: &[LabelledShape]) -> Option<FilePoint> {
    let known = fold(STAGE_WORDS);
    let mut stages = shapes.iter().filter(|shape| is_stage(&shape.label, &known));
    let first = stages.next()?.centre;
    stages.all(|other| other.centre == first).then_some(first)
}

/// The centre of an arena, or the side from which the rows are counted. Adds a warning.
pub(super) fn assume(
    blocks: &[FoundBlock<'_>],
    scale: &CoordinateScale,
    shapes: &[LabelledShape],
    warnings: &mut Vec<String>,
) -> FilePoint {
    let extents = blocks.iter().filter_map(|it| bounds(it.seats.iter().filter_map(|it| it.point)));
    let (across, down) = extents.fold((0.0, 0.0), |(across, down), [low, high]| {
        (across + (high.x - low.x), down + (high.y - low.y))
    });
    let ([low, high], margin) = (scale.bounds, scale.stage_distance());
    let middle = low.halfway_to(high);

    // An arena has many rows in both directions, and no seat in its middle third.
    let is_central = |it: FilePoint| {
        6.0 * (it.x - middle.x).abs() < high.x - low.x
            && 6.0 * (it.y - middle.y).abs() < high.y - low.y
    };
    let mut points = blocks.iter().flat_map(|block| &block.seats).filter_map(|seat| seat.point);
    let is_arena = 3.0 * across > down && 3.0 * down > across && !points.any(is_central);
    let (side, point) = match across >= down {
        _ if is_arena => ("centre", middle),
        true if rows_rise(blocks, |it| it.y) => ("top", FilePoint { y: low.y - margin, ..middle }),
        true => ("bottom", FilePoint { y: high.y + margin, ..middle }),
        false if rows_rise(blocks, |it| it.x) => {
            ("left", FilePoint { x: low.x - margin, ..middle })
        }
        false => ("right", FilePoint { x: high.x + margin, ..middle }),
    };

    let mut warning = format!(
        "the stage is assumed at the {side}, and buyers see none; confirm it with --stage \
         {point}, or give its real position"
    );
    if !shapes.is_empty() {
        let places = shapes.iter().map(|it| format!("{:?} at {}", it.label, it.centre));
        warning += &format!(". The plan has {}", short_list(places.collect()));
    }
    warnings.push(warning);
    point
}

/// Whether a coordinate mostly grows from one row of a section to the row with the next name.
fn rows_rise(blocks: &[FoundBlock<'_>], coordinate: fn(FilePoint) -> f64) -> bool {
    let mut rows = Vec::from_iter(blocks.iter().map(|block| block.row));
    rows.dedup_by_key(|row| row.identity());
    rows.sort_by_key(|row| (&row.section.identity, &row.name.order));
    let place = |row: &ListedRow| {
        let corners = bounds(row.seats.iter().filter_map(|seat| seat.point));
        corners.map_or(0.0, |[low, high]| coordinate(low.halfway_to(high)))
    };
    let pairs =
        rows.array_windows().filter(|[row, next]| row.section.identity == next.section.identity);
    pairs.map(|&[row, next]| place(next).total_cmp(&place(row)) as i32).sum::<i32>() >= 0
}
