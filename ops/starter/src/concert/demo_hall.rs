//! The invented hall of the demo's theatre: stalls with two aisles, and a balcony with one.

use anyhow::Result;
use region_api::seat_map::{MapPoint, SeatBlock, SeatCategory, SeatPlan, WheelchairSpace};
use region_api::wire::TierDefinition;
use region_api::{Currency, Money, SeatMap, SeatRun, TierName};
use table_files::seats::seat_names::spaces_of;

const STALLS: [i32; 3] = [5, 12, 5];
/// Section, category, one letter per row, and the seats in each block of a row.
const AREAS: [(&str, &str, &str, &[i32]); 3] = [
    ("Stalls", "Front stalls", "ABCDE", &STALLS),
    ("Stalls", "Rear stalls", "FGHJKLM", &STALLS),
    ("Balcony", "Balcony", "ABCD", &[10, 10]),
];
/// Each end of the middle block of these rows is a wheelchair space with one companion seat.
const ACCESSIBLE_ROWS: [&str; 2] = ["F", "M"];
/// Name and price in cents: of each area, and last of the wheelchair spaces.
const TIERS: [(&str, i64); 4] = [("A", 6_800), ("B", 4_900), ("C", 3_200), ("W", 3_200)];
/// Distance between two seats, which is also the width of an aisle.
const SEAT_WIDTH: i32 = 8;
const ROW_DEPTH: i32 = 11;
const STAGE: MapPoint = MapPoint { x: 0, y: 0 };

pub fn map() -> Result<SeatMap> {
    let (mut blocks, mut y) = (Vec::<(SeatBlock, &str)>::new(), 2 * ROW_DEPTH);
    for (section, category, rows, lengths) in AREAS {
        for row in rows.chars() {
            y += ROW_DEPTH;
            blocks.extend(blocks_of_row(section, row, lengths, y).map(|block| (block, category)));
        }
        y += ROW_DEPTH;
    }
    blocks.sort_by_key(|(block, _)| block.points().map(|it| it.x.pow(2) + it.y.pow(2)).max());

    let (blocks, categories): (Vec<_>, Vec<_>) = blocks.into_iter().unzip();
    let mut plan = SeatPlan { stage: Some(STAGE), ..SeatPlan::new(blocks) };
    let runs = Vec::from_iter(plan.runs());
    for (_, name, ..) in AREAS {
        let own = runs.iter().zip(&categories).filter(|(_, category)| **category == name);
        let seats = own.map(|(run, _)| *run).collect();
        plan.categories.push(SeatCategory { name: name.to_owned(), seats });
    }
    for (run, block) in runs.iter().zip(&plan.blocks) {
        if ACCESSIBLE_ROWS.contains(&block.row.as_str()) && run.length as i32 == STALLS[1] {
            for (space, companion) in [(run.first, run.first + 1), (run.end() - 1, run.end() - 2)] {
                let companions = SeatRun::new(companion, 1).into();
                plan.wheelchair_spaces.push(WheelchairSpace { space, companions });
            }
        }
    }
    Ok(SeatMap::new(&plan)?)
}

/// The row is centred in front of the stage, and its seats are numbered from the left.
fn blocks_of_row(
    section: &str,
    row: char,
    lengths: &[i32],
    y: i32,
) -> impl Iterator<Item = SeatBlock> {
    let places = lengths.iter().sum::<i32>() + lengths.len() as i32 - 1;
    let (left, mut next) = (-(places + 1) * SEAT_WIDTH / 2, 1_i32);
    (0..).zip(lengths).map(move |(aisles, length): (i32, &i32)| {
        let numbers = next..next + length;
        next = numbers.end;
        let point = |number: i32| MapPoint { x: left + (number + aisles) * SEAT_WIDTH, y };
        let points = Vec::from_iter(numbers.clone().map(point));
        let names = numbers.map(|number| number.to_string()).collect();
        SeatBlock::new(section.to_owned(), row.to_string(), names, &points)
    })
}

pub fn tiers(map: &SeatMap) -> Result<Vec<TierDefinition>> {
    let spaces = spaces_of(map);
    let reserved = spaces.union(&map.companions_of(&spaces));
    let areas = map.plan().categories.iter();
    let areas = areas.map(|area| (area.name.as_str(), area.seats.difference(&reserved), false));
    let stocks = areas.chain([("Wheelchair space", spaces, true)]);

    let mut tiers = Vec::new();
    for ((name, amount), (title, seats, wheelchair)) in TIERS.into_iter().zip(stocks) {
        let price = Money { amount, currency: Currency::new("EUR")? };
        let tier = TierDefinition::new(TierName::new(name)?, price, 0).with_seats(seats);
        tiers.push(TierDefinition { title: title.to_owned(), wheelchair, ..tier });
    }
    Ok(tiers)
}
