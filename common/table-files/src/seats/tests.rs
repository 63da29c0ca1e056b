//! Halls as people and programs save them.

use super::columns::{ColumnChoice, parse_column};
use super::hall::FilePoint;
use super::import::{ImportRules, ImportedHall, add_spaces, list_hall, map_hall};
use super::seat_names::short_names;
use crate::FileMistake;
use proptest::prelude::*;
use proptest::test_runner::RngSeed;
use region_api::SeatMap;
use serde_json::{Value, json};

const EXAMPLE: &str = include_str!("../../../../ops/seats.example.csv");
const ACCESS: &str = include_str!("../../../../ops/access.example.csv");

pub(super) fn read_hall(
    bytes: &[u8],
    chosen: &[ColumnChoice],
    stage: Option<FilePoint>,
) -> Result<ImportedHall, Vec<FileMistake>> {
    map_hall(&list_hall(bytes, chosen)?, stage, ImportRules::Current)
}

pub(super) fn read(file: impl AsRef<[u8]>) -> Result<SeatMap, String> {
    let hall = read_hall(file.as_ref(), &[], None);
    hall.map(|hall| hall.map).map_err(|all| all[0].to_string())
}

fn with_access(file: &str) -> Result<SeatMap, String> {
    let map = add_spaces(&read(EXAMPLE).unwrap(), file.as_bytes(), &[], &mut Vec::new());
    map.map_err(|all| all[0].to_string())
}

/// The names of each block's seats, the best block first.
pub(super) fn blocks(map: &SeatMap) -> String {
    let names = map.plan().blocks.iter().map(|it| Vec::from_iter(it.seats.iter()).join(" "));
    Vec::from_iter(names).join(" | ")
}

pub(super) fn pretix_row(name: &str, y: i32, seats: &[(&str, i32)]) -> Value {
    let seat = |(number, x): &(&str, i32)| {
        let position = json!({"x": x, "y": 0});
        json!({"seat_guid": "same", "seat_number": number, "position": position, "category": "One"})
    };
    let seats = Vec::from_iter(seats.iter().map(seat));
    json!({"row_number": name, "position": {"x": 5, "y": y}, "seats": seats})
}

pub(super) fn pretix_plan(rows: &[Value]) -> String {
    let zone = json!({"name": "Floor", "position": {"x": 0, "y": 0}, "rows": rows, "areas": []});
    json!({"name": "Hall", "categories": [], "zones": [zone]}).to_string()
}

#[test]
fn the_example_has_its_blocks_categories_and_spaces() {
    let map = with_access(ACCESS).unwrap();
    assert_eq!(blocks(&map), "3 2 1 | 4 5 6 | 3 2 1 | 4 5 6 | 1 3 5 7");
    let categories = map.plan().categories.iter().map(|it| (&*it.name, it.seats.count()));
    assert_eq!(Vec::from_iter(categories), [("Stalls", 12), ("Balcony", 4)]);
    assert_eq!(map.plan().blocks[1].x, [32, 8, 8]);
    let spaces = map.plan().wheelchair_spaces.iter();
    let spaces = spaces.map(|it| (it.space, it.companions.to_string()));
    assert_eq!(Vec::from_iter(spaces), [(10, "8-9".to_owned()), (14, "13".to_owned())]);
}

#[test]
fn a_jump_in_the_numbers_of_a_row_is_an_aisle() {
    for (seats, expected) in [
        ("5 4 2 1", "1 2 | 4 5"),
        ("2 4 6 10", "2 4 6 | 10"),
        ("13 12a 9 12 10", "9 10 | 12 12a 13"),
        ("L1 L2 R3 R4", "L1 L2 | R3 R4"),
        ("A B D E", "A B | D E"),
        ("09 10.0 11", "09 10 11"),
    ] {
        let lines: String = seats.split(' ').map(|seat| format!("1,{seat}\n")).collect();
        assert_eq!(blocks(&read(format!("Row,Number\n{lines}")).unwrap()), expected);
    }
}

#[test]
fn coordinates_show_odd_and_even_numbers_on_two_sides() {
    let lines = [5, 3, 1, 2, 4, 6].iter().zip(0..).map(|(seat, x)| format!("A,{seat},{x},0\n"));
    let map = read(format!("row,seat,x,y\n{}", String::from_iter(lines))).unwrap();
    assert_eq!(blocks(&map), "5 3 1 2 4 6");
}

#[test]
fn rank_comes_before_the_distance_from_the_stage() {
    let order = |file: &str, stage| blocks(&read_hall(file.as_bytes(), &[], stage).unwrap().map);
    let file = "row,seat,x,y,rank\nA,1,0,0,2\nB,2,0,10,1\nC,3,0,20,3\n";
    let (without_rank, below) = (file.replace("rank", "note"), Some(FilePoint { x: 0.0, y: 30.0 }));
    assert_eq!(order(file, below), "2 | 1 | 3");
    assert_eq!(order(&without_rank, below), "3 | 2 | 1");
    assert_eq!(order(&without_rank, None), "1 | 2 | 3");
}

#[test]
fn the_same_hall_has_one_id_however_it_was_saved() {
    let german = EXAMPLE.replace(',', ";").replace('.', ",");
    let titled =
        format!("Hall plan,2031\n\n{}\n,,,\n", EXAMPLE.replace("section,row", "SECTOR, Row "));
    let wide = EXAMPLE.encode_utf16().flat_map(u16::to_le_bytes);
    for file in [
        format!("\u{feff}sep=;\r\n{}", german.replace('\n', "\r\n")).into_bytes(),
        titled.into_bytes(),
        EXAMPLE.replace(',', "\t").replace("Stalls\tB\t3", " stalls\tb\t3.0").into_bytes(),
        [0xff, 0xfe].into_iter().chain(wide).collect(),
    ] {
        assert_eq!(read(&file), read(EXAMPLE), "{}", String::from_utf8_lossy(&file));
    }
    let named = |name| read(EXAMPLE.replace("Balcony", name)).unwrap();
    assert_eq!(named("Cafe\u{301}\u{a0} left"), named("Café left"));
    let thousands = read("row;seat;x;y\nA;1;999,5;0\nA;2;1.000;0\nA;3;1.000,5;0\nA;4;1 002;0\n");
    assert_eq!(blocks(&thousands.unwrap()), "3 2 1 | 4");
}

#[test]
fn a_section_with_a_stray_point_gets_a_warning() {
    let hall = read_hall(b"section,row,seat\nSt Ann,A,1\nSt. Ann,A,2\n", &[], None).unwrap();
    assert!(hall.warnings.concat().contains("count as two sections"), "{:?}", hall.warnings);
}

#[test]
fn other_names_of_columns_are_given_with_a_flag() {
    let file = EXAMPLE.replace("row,seat", "Reihe,#").replace("section", "Zone");
    assert!(read(&file).unwrap_err().contains("--column row=NAME"));
    let with = |flags: &[&str]| {
        let chosen = Vec::from_iter(flags.iter().map(|flag| parse_column(flag).unwrap()));
        read_hall(file.as_bytes(), &chosen, None).map_err(|all| all[0].to_string())
    };
    let hall = with(&["row=reihe", "seat=#", "section=Zone"]).unwrap();
    let example = read_hall(EXAMPLE.as_bytes(), &[], None).unwrap();
    assert_eq!((hall.map, hall.warnings), (example.map, example.warnings));
    assert!(
        with(&["row=reihe", "seat=#", "rank=Rang"]).unwrap_err().contains("no column \"Rang\"")
    );
}

#[test]
fn a_pretix_plan_has_aisles_at_wide_gaps_and_its_best_block_at_the_stage() {
    let plan = pretix_plan(&[
        pretix_row("B", 300, &[("9", 60), ("8", 90), ("7", 135), ("6", 165)]),
        pretix_row("A", 0, &[("1", 0), ("2", 30), ("3", 90), ("4", 120)]),
        pretix_row("A", 0, &[("5", 210)]),
    ]);
    let hall = read_hall(plan.as_bytes(), &[], None).unwrap();
    assert_eq!((blocks(&hall.map).as_str(), hall.rows), ("3 4 | 2 1 | 5 | 9 8 7 6", 3));
    assert_eq!(read(format!("\u{feff}{{\"id\": 1, \"layout\": {plan}}}")), Ok(hall.map));

    let turned = read_hall(plan.as_bytes(), &[], Some(FilePoint { x: 200.0, y: 400.0 })).unwrap();
    assert_eq!(blocks(&turned.map), "6 7 8 9 | 5 | 4 3 | 2 1");
}

#[test]
fn a_mistake_is_refused_with_its_place() {
    let plan = pretix_plan(&[pretix_row("A", 0, &[("1", 0), ("2", 31)])]);
    let long: String = (1..=5_000).map(|seat| format!("A,{seat}\n")).collect();
    let formats = "The two formats are a pretix seating plan (JSON with `zones`), and CSV";
    for (file, expected) in [
        ("row,seat\nA,1\nB,1\na,1\n".to_owned(), "line 4: row A, seat 1 exists twice; see line 2"),
        (format!("row,seat\n{long}"), "line 2: row A has 5000 seats"),
        ("row,seat,x,y\nA,1,NaN,0\n".to_owned(), "line 2: x: \"NaN\": is no number"),
        ("row,seat,x,y\nA,1,1,0\nA,2,1.2.3,0\n".to_owned(), "line 3: x: \"1.2.3\": is no number"),
        ("row,seat,x,y\nA,1,1,0\nA,2,,\n".to_owned(), "line 3: x: is empty"),
        ("row;seat;x;y\nA;1;1,234;0\n".to_owned(), "may be thousands or decimals"),
        ("row,seat\nA,1\n,1\n".to_owned(), "line 3: row: is empty"),
        ("row,seat\nA,1,2\n".to_owned(), "line 2: \"2\" is in no column"),
        ("A,1\nrow,seat\nA,2\n".to_owned(), "line 1: is above"),
        ("row,seat\nA,\u{1b}[2J\n".to_owned(), "line 2: seat: \" [2J\": must not contain control"),
        (plan.replace("Floor", "\\u001b"), "zones[0]: name: must not contain control"),
        ("row,seat\n".to_owned(), "has 0 seats"),
        (
            plan.replace("\"2\"", "1"),
            "zones[0].rows[0].seats[1]: Floor, row A, seat 1 exists twice",
        ),
        (plan.replace("31", "\"far\""), "seats[1]: Floor, row A: seat 2: position.x: is no number"),
        (plan[..40].to_owned(), "line 1, column 40: EOF"),
        (json!({"categories": {"list": []}, "subChart": {"rows": []}}).to_string(), formats),
        (String::new(), formats),
    ] {
        let said = read(&file).unwrap_err();
        assert!(said.contains(expected) && !said.contains(char::is_control), "{expected}: {said}");
    }
    let marked = read("section,row,seat\n<b>Box</b>,A,1\n").unwrap();
    assert_eq!(marked.seat(0).unwrap().section, "<b>Box</b>");
}

#[test]
fn companions_are_written_in_several_ways_and_checked() {
    for file in [
        "Row;Space;Companion seats\nb;6;5.0\nB;1;2, 3\n",
        "section,row,seat,companion 1,companion 2\nstalls,B,1,3,2\nStalls,B,6,5,\n",
        "row,seat,companions\nB,1,2-3\nB,6,5\n",
    ] {
        assert_eq!(with_access(file), with_access(ACCESS), "{file}");
    }
    for (lines, expected) in [
        ("B,9,", "line 2: there is no seat \"9\"; there are: 1, 2, 3, 4, 5, 6"),
        ("A,1,", "line 2: name the section; these have such seats: Stalls, Balcony"),
        ("B,1,2-5", "line 2: a space has at most 3 companion seats"),
        ("B,1,2\nB,3,2", "line 3: Stalls, row B, seat 2 is listed twice; see line 2"),
    ] {
        assert_eq!(with_access(&format!("row,seat,companions\n{lines}")), Err(expected.to_owned()));
    }
    assert!(with_access("row,seat,compnion\nB,1,2").unwrap_err().contains("no column companions"));
}

/// Row and number of each seat, in any order.
fn shuffled_seats() -> impl Strategy<Value = Vec<(u32, u32)>> {
    prop::collection::btree_set((1..4_u32, 1..12_u32), 1..20)
        .prop_map(Vec::from_iter)
        .prop_shuffle()
}

proptest! {
    #![proptest_config(ProptestConfig {
        cases: 64,
        rng_seed: RngSeed::Fixed(1),
        ..Default::default()
    })]

    #[test]
    fn a_ranked_table_gives_the_same_neighbours_in_any_order(seats in shuffled_seats()) {
        // Row 4 shows that the hall counts by one.
        let seats = Vec::from_iter(seats.into_iter().chain((1..=20).map(|seat| (4, seat))));
        let table = |seats: &[(u32, u32)]| {
            let lines = seats.iter().map(|(row, seat)| format!("{row},{seat},{row}{seat:02}\n"));
            read(format!("row,seat,rank\n{}", String::from_iter(lines))).unwrap()
        };
        let mut sorted = seats.clone();
        sorted.sort();
        let map = table(&seats);
        prop_assert_eq!(&map, &table(&sorted));

        let name = |number| map.seat(number).map(|it| format!("{},{}", it.row, it.seat));
        let listed = sorted.iter().map(|(row, seat)| Some(format!("{row},{seat}")));
        prop_assert!(map.seats().iter().map(name).eq(listed));
        for (pair, numbers) in sorted.windows(2).zip(Vec::from_iter(map.seats().iter()).windows(2))
        {
            let ((row, seat), next) = (pair[0], pair[1]);
            prop_assert_eq!(numbers[0] + 1 == numbers[1], next == (row, seat + 1));
        }
    }

    #[test]
    fn a_plan_has_the_same_blocks_at_any_scale_and_place(
        lengths in prop::collection::vec(3..7_i32, 1..4),
        (scale, shift) in (1..500_i32, -9_000..9_000_i32),
    ) {
        let plan = |scale: i32, shift: i32| {
            let aisles = (0..).zip(&lengths);
            let places = aisles.flat_map(|(aisles, length)| (0..*length).map(move |_| aisles));
            let seat = |(it, aisles): (i32, i32)| (it.to_string(), it + aisles);
            let seats = Vec::from_iter((0..).zip(places).map(seat));
            let seats = seats.iter().map(|(name, x)| (name.as_str(), x * scale + shift));
            read(pretix_plan(&[pretix_row("A", shift, &Vec::from_iter(seats))])).unwrap()
        };
        let map = plan(scale, shift);
        prop_assert_eq!(&map, &plan(1, 0));
        let mut found = Vec::from_iter(map.seats().runs().iter().map(|run| run.length as i32));
        let mut expected = lengths.clone();
        found.sort();
        expected.sort();
        prop_assert_eq!(found, expected);
    }

    #[test]
    fn a_damaged_file_is_read_or_refused_in_plain_text(
        at in any::<prop::sample::Index>(),
        damage in "[-\",;.0-9e{}é\u{1b}\n]{0,6}",
        removed in 0..4_usize,
    ) {
        let plan = pretix_plan(&[pretix_row("A", 0, &[("1", 0), ("2", 30)])]);
        for (file, is_hall) in [(EXAMPLE, true), (plan.as_str(), true), (ACCESS, false)] {
            let at = at.index(file.len() - removed);
            let file = format!("{}{damage}{}", &file[..at], &file[at + removed..]);
            let result = if is_hall { read(&file) } else { with_access(&file) };
            let text = result.map_or_else(|said| said, |map| short_names(&map, map.seats()));
            prop_assert!(!text.contains(char::is_control), "{}", text);
        }
    }
}
