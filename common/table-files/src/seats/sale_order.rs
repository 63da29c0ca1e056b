//! Turns the rows of a file into the plan of a map, with the best block first, and each block
//! beginning at its better end.
//!
//! A block has the rank of its best seat. Its better end has the lower rank, and else is nearer to
//! the stage or has the lowest number. A block of eight or more seats is filled from its middle,
//! unless an end is better. The last tenth of these blocks in each category is filled from the
//! better end, so that large parties find seats late in a sale.
//!
//! The same hall must always give the same plan, because its hash is the map's id.

use super::doubts::{RowDoubt, RowDoubts, short_list};
use super::hall::{
    CoordinateScale, FilePoint, FoundBlock, ListedHall, ListedRow, ListedSeat, PlannedHall, plan_of,
};
use super::labels::has_range;
use super::spacing::HallSpacing;
use super::{numbering, stage};
use crate::FileMistake;
use region_api::limits::SEATS_PER_BLOCK_MAX;
use region_api::seat_map::SeatPlan;
use std::collections::HashMap;

pub(super) fn plan(
    hall: &ListedHall,
    stage: Option<FilePoint>,
) -> Result<PlannedHall, Vec<FileMistake>> {
    let rows = whole_rows(&hall.checked_rows(stage, |label| &label.identity)?);
    let (mut doubts, mut warnings) = (RowDoubts::default(), Vec::new());
    doubt_ranges(&rows, &mut doubts);

    let stage = stage.or_else(|| stage::labelled(&hall.shapes));
    let spacing = hall.has_coordinates().then(|| HallSpacing::of(&rows));
    let scale = spacing.as_ref().and_then(|it| CoordinateScale::of(&rows, it.usual, stage));
    let mut blocks = match spacing {
        Some(spacing) => spacing.blocks(&mut doubts),
        None => numbering::blocks(&rows, &mut doubts),
    };

    let (mut front, mut view) = (None, None);
    if let Some(scale) = &scale {
        let at =
            stage.unwrap_or_else(|| stage::assume(&blocks, scale, &hall.shapes, &mut warnings));
        sort_by_distance(&mut blocks, scale, at);
        (front, view) = (Some(scale.point(at)), Some((scale, at)));
    } else {
        blocks.sort_by_cached_key(FoundBlock::order);
    }
    if blocks[0].rank().is_some() {
        sort_by_rank(&mut blocks);
    } else if scale.is_none() {
        doubt_order_of_rows(&rows, &mut doubts);
        warnings.extend(warn_of_sections(&blocks));
    }

    warnings.extend(doubts.into_warnings());
    let (stage, assumed_stage) = if stage.is_some() { (front, None) } else { (None, front) };
    let plan = SeatPlan { stage, ..plan_of(&blocks, scale.as_ref())? };
    let central = plan.runs().zip(&blocks).filter(|(_, block)| is_best_in_middle(block, view));
    let central = central.map(|(run, _)| run).collect();
    Ok(PlannedHall { plan: plan.with_middle_first(&central), assumed_stage, warnings })
}

/// Not if the first seat has a better rank than the middle, or if the block lies to one side: its
/// first seat is then nearer to the stage by over a hundredth, which no rounding explains.
fn is_best_in_middle(block: &FoundBlock<'_>, view: Option<(&CoordinateScale, FilePoint)>) -> bool {
    let (first, middle) = (block.seats[0], block.seats[block.seats.len() / 2]);
    if first.rank != middle.rank {
        return middle.rank < first.rank;
    }
    view.is_none_or(|(scale, stage)| {
        let squared = scale.distance_rank(&block.seats, stage);
        scale.distance_rank(&[first], stage) >= squared - squared / 50
    })
}

/// Joins the parts of a row that a plan lists apart or a table spells differently, and sorts their
/// seats by name.
fn whole_rows(parts: &[ListedRow]) -> Vec<ListedRow> {
    let (mut rows, mut indexes) = (Vec::<ListedRow>::new(), HashMap::new());
    for part in parts {
        let index = *indexes.entry(part.identity()).or_insert(rows.len());
        let room = SEATS_PER_BLOCK_MAX as usize - part.seats.len();
        match rows.get_mut(index) {
            Some(row) if !row.name.text.is_empty() && row.seats.len() <= room => {
                row.seats.extend_from_slice(&part.seats);
            }
            _ => rows.push(part.clone()),
        }
    }
    for row in &mut rows {
        row.seats.sort_by(|one, other| one.name.order.cmp(&other.name.order));
    }
    rows
}

/// Names decide between equal distances, so the order of the lines does not matter.
fn sort_by_distance(blocks: &mut [FoundBlock<'_>], scale: &CoordinateScale, stage: FilePoint) {
    for FoundBlock { seats, .. } in blocks.iter_mut() {
        let [first, last] = [seats[0], seats[seats.len() - 1]]
            .map(|seat| (scale.distance_rank(&[seat], stage), &seat.name.order));
        if last < first {
            seats.reverse();
        }
    }
    blocks.sort_by_cached_key(|block| {
        let (row, first) = (block.row, block.seats[0]);
        let names = [&row.section.order, &row.name.order, &first.name.order];
        (scale.distance_rank(&block.seats, stage), names)
    });
}

/// Equal ranks keep their order.
fn sort_by_rank(blocks: &mut [FoundBlock<'_>]) {
    for FoundBlock { seats, .. } in blocks.iter_mut() {
        if seats[seats.len() - 1].rank < seats[0].rank {
            seats.reverse();
        }
    }
    blocks.sort_by(|one, other| one.rank().unwrap_or(0.0).total_cmp(&other.rank().unwrap_or(0.0)));
}

fn doubt_ranges(rows: &[ListedRow], doubts: &mut RowDoubts) {
    let has_range_of_rows = has_range(rows.iter().map(|row| &*row.name));
    for row in rows {
        if has_range(row.seats.iter().map(|seat| &*seat.name))
            || has_range_of_rows && has_range([&*row.name])
        {
            doubts.add(RowDoubt::SeveralInOneName, row);
        }
    }
}

fn doubt_order_of_rows(rows: &[ListedRow], doubts: &mut RowDoubts) {
    let mut latest = HashMap::new();
    for row in rows {
        if latest.insert(&row.section.identity, &row.name.order) > Some(&row.name.order) {
            doubts.add(RowDoubt::OutOfOrder, row);
        }
    }
}

/// The order of sections is a guess that matters if a category is in several of them.
fn warn_of_sections(blocks: &[FoundBlock<'_>]) -> Option<String> {
    let mut first_sections = HashMap::new();
    let shared = blocks.iter().find_map(|block| {
        let section = &block.row.section.identity;
        let mut categories = block.seats.iter().map(|seat| &seat.category.key);
        categories.find(|category| *first_sections.entry(*category).or_insert(section) != section)
    })?;

    let is_shared = |seat: &&ListedSeat| seat.category.key == *shared;
    let sharing = blocks.iter().filter(|block| block.seats.iter().any(is_shared));
    Some(format!(
        "sections are sold in the order of the lines ({}); to sell all their front rows first, \
         add the column rank, or x and y",
        short_list(sharing.map(|block| block.row.section.text.clone()).collect())
    ))
}
