//! Generates the seat maps of the tour: three rings of sections around a stage.

use anyhow::Result;
use region_api::seat_map::{MapPoint, SeatBlock, SeatCategory, SeatPlan};
use region_api::{SeatMap, SeatSet};
use std::f64::consts::TAU;

/// Each ring's name, and the percentage of all seats in it and in the rings before it.
const RINGS: [(&str, u32); 3] = [("lower", 25), ("middle", 60), ("upper", 100)];
const SECTIONS_PER_RING: u32 = 40;
/// Width of a section with its aisle, in seats.
const SECTION_WIDTH: u32 = 32;

/// A map with one category for each ring. Rows have 14 to 30 seats, and differ with `number`.
pub(super) fn generate(number: u32, seats: u32) -> Result<SeatMap> {
    let mut plan = SeatPlan { stage: Some(MapPoint { x: 0, y: 0 }), ..SeatPlan::new(Vec::new()) };
    let mut placed = 0;
    for (ring, (name, percent)) in (1_u32..).zip(RINGS) {
        let (first_block, end) = (plan.blocks.len(), seats * percent / 100);
        while placed < end {
            let at = (plan.blocks.len() - first_block) as u32;
            let length = (14 + (at * 7 + number) % 17).min(end - placed);
            plan.blocks.push(generate_row(number, ring, at, length));
            placed += length;
        }
        let seats = plan.runs().skip(first_block).collect();
        plan.categories.push(SeatCategory { name: name.to_owned(), seats });
    }

    let all: SeatSet = plan.runs().collect();
    Ok(SeatMap::new(&plan.with_middle_first(&all))?)
}

/// `at` counts the rows of a ring: the first ones of all sections, then the second ones.
fn generate_row(stadium: u32, ring: u32, at: u32, length: u32) -> SeatBlock {
    let (row, section) = (at / SECTIONS_PER_RING + 1, at % SECTIONS_PER_RING);
    let radius = f64::from(8_000 + stadium * 50 + ring * 2_500 + row * 80);
    let point = |seat: u32| {
        let place = f64::from(section * SECTION_WIDTH + seat);
        let angle = TAU * place / f64::from(SECTIONS_PER_RING * SECTION_WIDTH);
        MapPoint { x: (1.2 * radius * angle.cos()) as i32, y: (radius * angle.sin()) as i32 }
    };
    let points: Vec<MapPoint> = (0..length).map(point).collect();
    let names = (1..=length).map(|seat| seat.to_string()).collect();
    SeatBlock::new((100 * ring + section + 1).to_string(), row.to_string(), names, &points)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_rings_have_all_seats_and_stadiums_differ() {
        for (seats, expected) in [(61, [15_u64, 21, 25]), (46_000, [11_500, 16_100, 18_400])] {
            let map = generate(19, seats).unwrap();
            assert!(map.plan().categories.iter().map(|ring| ring.seats.count()).eq(expected));
        }
        assert_ne!(generate(0, 61).unwrap().id(), generate(17, 61).unwrap().id());
    }
}
