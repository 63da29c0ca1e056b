//! A hall with one dot per seat, and its numbers by section.

use std::collections::BTreeMap;

use arbiter_api::taken_seats::TakenSeats;
use quota_protocol::RegionId;
use region_api::{
    SeatMap, SeatRun, SeatSet,
    seat_map::{MapProjection, PictureArea, SeatBlock},
    wire::ConcertDefinition,
};

/// Distance between two seats of a hall without coordinates.
const GRID_STEP: u32 = 10;
/// Units in the picture of a hall with coordinates: several for each seat of a stadium.
const PICTURE_WIDTH: u32 = 4_000;

/// What the console knows of a seat.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum SeatState {
    Sold,
    Held,
    Free,
    /// Blocked for the house.
    Blocked,
    /// In a region that has not answered.
    NotKnown,
    NotForSale,
}

impl SeatState {
    pub(crate) const ALL: [Self; 6] =
        [Self::Sold, Self::Held, Self::Free, Self::Blocked, Self::NotKnown, Self::NotForSale];

    pub(crate) fn class(self) -> &'static str {
        ["sold", "held", "free", "blocked", "not-known", "not-for-sale"][self as usize]
    }

    pub(crate) fn words(self) -> &'static str {
        ["sold", "on hold", "free", "blocked", "not known", "not for sale"][self as usize]
    }

    pub(crate) fn count_in(self, counts: &[u64; 6]) -> String {
        super::layout::grouped(counts[self as usize])
    }
}

/// The seats in each [`SeatState`], in that order.
pub(crate) struct SeatStates([SeatSet; 6]);

/// What the arbiters' log says about a region's seats.
pub(crate) struct RegionSeats {
    pub(crate) seats: SeatSet,
    /// Then its seats are those that it has sold.
    pub(crate) is_written_off: bool,
}

impl SeatStates {
    pub(crate) fn new(
        definition: &ConcertDefinition,
        map: &SeatMap,
        slices: &BTreeMap<RegionId, RegionSeats>,
        answers: &BTreeMap<RegionId, TakenSeats>,
    ) -> Self {
        let (mut sold, mut held, mut unknown) = (SeatSet::EMPTY, SeatSet::EMPTY, SeatSet::EMPTY);
        for taken in answers.values() {
            (sold, held) = (sold.union(&taken.sold), held.union(&taken.held));
        }
        for (region, slice) in slices {
            if slice.is_written_off {
                sold = sold.union(&slice.seats);
            } else if !answers.contains_key(region) {
                unknown = unknown.union(&slice.seats);
            }
        }

        // Companion seats are in no tier, and have the state of their space.
        let (mut of_house, mut on_sale) = (SeatSet::EMPTY, SeatSet::EMPTY);
        for tier in &definition.tiers {
            let all =
                if definition.house_origin(tier).is_some() { &mut of_house } else { &mut on_sale };
            *all = all.union(tier.seats.as_ref().unwrap_or(&SeatSet::EMPTY));
        }
        let spaces = definition.spaces_on_sale();
        let mut rest = map.seats().clone();
        let [sold, held, unknown, blocked, free] =
            [sold, held, unknown, of_house, on_sale].map(|seats| {
                let companions = map.companions_of(&seats.intersection(&spaces));
                let seats = seats.union(&companions).intersection(&rest);
                rest = rest.difference(&seats);
                seats
            });
        Self([sold, held, free, blocked, unknown, rest])
    }

    pub(crate) fn unsold(&self) -> SeatSet {
        self.0[SeatState::Free as usize].union(&self.0[SeatState::Blocked as usize])
    }

    fn of(&self, seat: u32) -> SeatState {
        let found = SeatState::ALL.into_iter().find(|state| self.0[*state as usize].contains(seat));
        found.unwrap_or(SeatState::NotForSale)
    }
}

/// The drawing and the table. Arrays are in the order of [`SeatState::ALL`].
pub(crate) struct SeatChart {
    pub(crate) picture: HallPicture,
    pub(crate) counts: [u64; 6],
    /// The section with the best seat is the first.
    pub(crate) sections: Vec<(String, [u64; 6])>,
}

/// The parts of an SVG.
#[derive(Default)]
pub(crate) struct HallPicture {
    pub(crate) width: u32,
    pub(crate) height: u32,
    pub(crate) dot_width: u32,
    /// A path for each state.
    pub(crate) dots: [String; 6],
    pub(crate) stage: Option<PictureArea>,
    /// Names over the sections of a hall without coordinates.
    pub(crate) headings: Vec<(u32, u32, String)>,
}

type NumberedBlock<'a> = (SeatRun, &'a SeatBlock);

impl SeatChart {
    pub(crate) fn new(map: &SeatMap, states: &SeatStates) -> Self {
        let sections = group(map.blocks(), |(_, block)| &block.section);
        let picture = match MapProjection::new(map, PICTURE_WIDTH) {
            Some(projection) => HallPicture {
                width: projection.width,
                height: projection.height,
                dot_width: projection.seat_width,
                dots: states.0.each_ref().map(|seats| projection.dots(map, seats)),
                stage: projection.stage,
                headings: Vec::new(),
            },
            None => HallPicture::on_grid(&sections, states),
        };

        let count = |(name, blocks): &(&str, Vec<NumberedBlock<'_>>)| {
            let seats: SeatSet = blocks.iter().map(|(run, _)| *run).collect();
            ((*name).to_owned(), states.0.each_ref().map(|it| it.intersection(&seats).count()))
        };
        let counts = states.0.each_ref().map(SeatSet::count);
        Self { picture, counts, sections: sections.iter().map(count).collect() }
    }
}

impl HallPicture {
    pub(crate) fn dots_of(&self, state: &SeatState) -> &str {
        &self.dots[*state as usize]
    }

    /// Places sections like words on a wide page, with one line per row.
    fn on_grid(sections: &[(&str, Vec<NumberedBlock<'_>>)], states: &SeatStates) -> Self {
        let width_of =
            |row: &[NumberedBlock<'_>]| row.iter().map(|it| it.0.length + 1).sum::<u32>();
        let all: u32 = sections.iter().map(|(_, blocks)| width_of(blocks)).sum();
        let mut picture = Self { dot_width: GRID_STEP * 4 / 5, ..Self::default() };
        let (mut left, mut top) = (1, 1);
        for (name, blocks) in sections {
            let rows = group(blocks.iter().copied(), |(_, block)| &block.row);
            let widths = rows.iter().map(|(_, row)| width_of(row));
            let width = widths.fold(name.chars().count() as u32 * 3 / 2, u32::max);
            if left > 1 && left + width > (8 * all).isqrt() {
                (left, top) = (1, picture.height / GRID_STEP + 2);
            }

            picture.headings.push((left * GRID_STEP, top * GRID_STEP, (*name).to_owned()));
            for (line, (_, row)) in (top + 2..).zip(&rows) {
                picture.add_row(row, left, line, states);
            }
            left += width + 2;
            picture.width = picture.width.max(left * GRID_STEP);
        }
        picture
    }

    fn add_row(&mut self, row: &[NumberedBlock<'_>], left: u32, line: u32, states: &SeatStates) {
        let (mut x, y) = (left * GRID_STEP, line * GRID_STEP);
        for (run, _) in row {
            for seat in run.first..run.end() {
                self.dots[states.of(seat) as usize] += &format!("M{x} {y}h0");
                x += GRID_STEP;
            }
            x += GRID_STEP;
        }
        self.height = self.height.max(y + GRID_STEP);
    }
}

/// Groups in the order of their first items.
fn group<'a, Item>(
    items: impl IntoIterator<Item = Item>,
    name_of: impl Fn(&Item) -> &'a String,
) -> Vec<(&'a str, Vec<Item>)> {
    let (mut groups, mut positions) = (Vec::new(), BTreeMap::new());
    for item in items {
        let name = name_of(&item).as_str();
        let position = *positions.entry(name).or_insert_with(|| {
            groups.push((name, Vec::new()));
            groups.len() - 1
        });
        groups[position].1.push(item);
    }
    groups
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn each_seat_has_one_state_and_one_dot() {
        let plan = json!({
            "version": 1,
            "blocks": [
                { "section": "Stalls", "row": "A", "seats": [1, 1, 6] },
                { "section": "Box", "row": "A", "seats": [1, 1, 3] },
                { "section": "Stalls", "row": "B", "seats": [1, 1, 4] },
            ],
            "wheelchair_spaces": [{ "space": 7, "companions": "8" }],
        });
        let map = SeatMap::from_json(plan.to_string().as_bytes()).unwrap();
        let price = json!({ "amount": 100, "currency": "EUR" });
        let definition = json!({
            "title": "Play", "sale_opens_at": "2030-01-01T00:00:00Z", "seat_map": map.id(),
            "tiers": [
                { "tier": "A", "price": price, "total": 10, "seats": "0-5,11-14" },
                { "tier": "W", "price": price, "total": 1, "seats": "7", "wheelchair": true },
            ],
        });
        let set = |text: &str| text.parse::<SeatSet>().unwrap();
        let slice = |name: &str, seats, is_written_off| {
            (name.parse().unwrap(), RegionSeats { seats: set(seats), is_written_off })
        };
        let slices = [
            slice("east", "0-3,7", false),
            slice("lost", "4", true),
            slice("west", "11-12", false),
        ];
        let east = ("east".parse().unwrap(), TakenSeats { sold: set("0,7"), held: set("1-2") });

        let definition = serde_json::from_value(definition).unwrap();
        let states = SeatStates::new(&definition, &map, &slices.into(), &[east].into());
        assert_eq!(states.0, ["0,4,7-8", "1-2", "3,5,13-14", "", "11-12", "9"].map(set));
        let chart = SeatChart::new(&map, &states);
        let dots = chart.picture.dots.map(|path| path.matches("h0").count() as u64);
        assert_eq!(dots, chart.counts);
        let sections = [("Stalls".into(), [2, 2, 4, 0, 2, 0]), ("Box".into(), [2, 0, 0, 0, 0, 1])];
        assert_eq!(chart.sections, sections);
    }
}
