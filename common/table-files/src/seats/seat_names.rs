//! Names sets of seats for operators.

use region_api::seat_map::SeatNamePart;
use region_api::{Seat, SeatMap, SeatRun, SeatSet};

/// Runs that a short text names: enough to recognise the seats, on one line.
const NAMED_RUNS_MAX: usize = 3;

/// All wheelchair spaces of a map.
pub fn spaces_of(map: &SeatMap) -> SeatSet {
    map.plan().wheelchair_spaces.iter().map(|it| it.space).collect()
}

/// `Stalls, row A, seat 1 to 4`.
fn run_name(map: &SeatMap, run: SeatRun) -> String {
    match (map.seat(run.first), map.seat(run.end() - 1)) {
        (Some(first), _) if run.length == 1 => first.to_string(),
        (Some(first), Some(Seat { seat: last, .. })) => {
            format!("{first} to {}", SeatNamePart::Seat.shorten(&last))
        }
        _ => format!("numbers {}", SeatSet::from(run)),
    }
}

/// The names of the best seats, and how many follow.
pub fn short_names(map: &SeatMap, seats: &SeatSet) -> String {
    shorten(seats, |run| run_name(map, run), "; ")
}

/// Like [`short_names`], with numbers.
pub fn short_numbers(seats: &SeatSet) -> String {
    shorten(seats, |run| SeatSet::from(run).to_string(), ",")
}

fn shorten(seats: &SeatSet, name: impl Fn(SeatRun) -> String, separator: &str) -> String {
    let (named, others) = seats.runs().split_at(seats.runs().len().min(NAMED_RUNS_MAX));
    let text = Vec::from_iter(named.iter().copied().map(name)).join(separator);
    match others.iter().map(|run| run.length).sum::<u32>() {
        0 => text,
        more => format!("{text} and {more} more"),
    }
}
