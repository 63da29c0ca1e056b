//! The plan that `--rules 1` makes of a file. Scripts rely on a repeated import giving the id of
//! the map that is stored, so this result must never change.

use super::hall::{
    CoordinateScale, FilePoint, FoundBlock, ListedHall, ListedRow, ListedSeat, PlannedHall,
    is_within, lower_median, plan_of,
};
use super::limits::AISLE_FACTOR;
use crate::FileMistake;
use region_api::seat_map::SeatPlan;

pub(super) fn plan(
    hall: &ListedHall,
    stage: Option<FilePoint>,
) -> Result<PlannedHall, Vec<FileMistake>> {
    let mut rows = hall.checked_rows(stage, |label| &label.key)?;
    let steps = Vec::from_iter(rows.iter_mut().map(|row| hall.is_table.then(|| sort(row))?));
    let all_gaps = rows.iter().flat_map(|row| gaps(row, 1)).filter(|gap| *gap > 0.0);
    let scale = CoordinateScale::of(&rows, lower_median(all_gaps.collect()), stage);
    let front = scale.as_ref().map(|scale| {
        let [low, high] = scale.bounds;
        let top = FilePoint { y: low.y - scale.stage_distance(), ..low.halfway_to(high) };
        (scale, stage.unwrap_or(top))
    });

    let ranking = front.filter(|_| stage.is_some() || !hall.is_table);
    let rank = |block: &FoundBlock<'_>| {
        let distance = ranking.map_or(0, |(scale, at)| scale.distance_rank(&block.seats, at));
        block.rank().unwrap_or(distance as f64)
    };
    let mut blocks = Vec::from_iter(rows.iter().zip(steps).flat_map(|(row, it)| split(row, it)));
    blocks.sort_by_cached_key(FoundBlock::order);
    blocks.sort_by(|one, other| rank(one).total_cmp(&rank(other)));

    let stage = front.map(|(scale, at)| scale.point(at));
    let plan = SeatPlan { stage, ..plan_of(&blocks, scale.as_ref())? };
    Ok(PlannedHall { plan, assumed_stage: None, warnings: Vec::new() })
}

/// The distance from each seat to the one `step` places later.
fn gaps(row: &ListedRow, step: usize) -> Vec<f64> {
    row.seats.windows(step + 1).map(|seats| seats[0].gap(&seats[step])).collect()
}

/// Puts the seats of a table side by side. Returns the step of their numbers, or `None` if the
/// coordinates show that odd and even numbers are on two sides.
fn sort(row: &mut ListedRow) -> Option<u64> {
    row.seats.sort_by(|one, other| one.name.text_order.cmp(&other.name.text_order));
    let is_odd = |seat: &ListedSeat| seat.name.text_order.number.is_some_and(|it| it % 2 == 1);
    let odd_count = row.seats.iter().filter(|seat| is_odd(seat)).count();
    if odd_count == 0 || odd_count == row.seats.len() {
        return Some(2);
    }
    match (lower_median(gaps(row, 2)), lower_median(gaps(row, 1))) {
        (Some(to_second), Some(to_next)) if to_second < to_next => {
            row.seats.sort_by_key(|seat| !is_odd(seat));
            row.seats[..odd_count].reverse();
            None
        }
        _ => Some(1),
    }
}

/// With a `step`, a jump in the numbers is an aisle too.
fn split(row: &ListedRow, step: Option<u64>) -> impl Iterator<Item = FoundBlock<'_>> {
    let widest = lower_median(gaps(row, 1)).unwrap_or(0.0) * AISLE_FACTOR;
    let blocks = row.seats.chunk_by(move |seat, next| {
        let follows = |step| seat.name.text_order.is_followed_by(&next.name.text_order, step);
        is_within(seat.gap(next), widest) && step.is_none_or(follows)
    });
    blocks.map(move |seats| FoundBlock { row, seats: Vec::from_iter(seats) })
}
