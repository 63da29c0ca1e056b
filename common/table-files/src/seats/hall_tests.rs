//! The neighbours, the stage and the order of sale that an import finds, and its warnings.

use super::hall::FilePoint;
use super::import::{ImportRules, ImportedHall, add_spaces, list_hall, map_hall};
use super::picture;
use super::selection::{in_blocks, in_rows};
use super::tests::{blocks, pretix_plan, pretix_row, read, read_hall};
use rand::rngs::SmallRng;
use rand::seq::SliceRandom as _;
use rand::{RngExt as _, SeedableRng as _};
use region_api::seat_map::MapPoint;
use serde_json::{Value, json};
use std::collections::HashMap;

/// Far above the left edge, so that rows are sold from the top and from the left.
const CORNER: Option<FilePoint> = Some(FilePoint { x: 0.0, y: -500.0 });

fn import(file: &str, stage: Option<FilePoint>) -> ImportedHall {
    read_hall(file.as_bytes(), &[], stage).unwrap()
}

/// A table of rows such as `1 2 _ 3 / 1 2`, in which `_` is a gap.
fn table(rows: &str, has_coordinates: bool) -> String {
    let mut file = String::from(if has_coordinates { "row,seat,x,y\n" } else { "row,seat\n" });
    for (y, (row, seats)) in ('A'..).zip(rows.split(" / ")).enumerate() {
        for (x, seat) in seats.split(' ').enumerate().filter(|(_, seat)| *seat != "_") {
            let point = if has_coordinates { format!(",{x},{y}") } else { String::new() };
            file += &format!("{row},{seat}{point}\n");
        }
    }
    file
}

/// The hall has one warning that begins with `warning`, or none if that is empty.
#[track_caller]
fn check(hall: &ImportedHall, expected: &str, warning: &str) {
    assert_eq!(blocks(&hall.map), expected);
    let said = &hall.warnings;
    assert_eq!(said.len(), usize::from(!warning.is_empty()), "{expected}: {said:?}");
    assert!(said.concat().starts_with(warning), "{expected}: {said:?}");
}

#[test]
fn coordinates_alone_tell_the_neighbours() {
    for (rows, expected, warning) in [
        ("5 3 1 _ 101 102 103 104 _ 2 4 6", "5 3 1 | 101 102 103 104 | 2 4 6", ""),
        ("11 12 14 15", "11 12 14 15", ""),
        ("G H J W1", "G H J W1", ""),
        ("1 2 3 4 / 1 _ _ 2", "1 2 3 4 | 1 | 2", "row B: seats are further apart"),
        ("1 2 3 4 5 / 1 _ 2 _ 3 _ 4", "1 2 3 4 5 | 1 | 2 | 3 | 4", "row B: seats are further"),
        ("1 2 21 22", "1 2 21 22", "row A: seats are assumed to be neighbours, although their n"),
    ] {
        check(&import(&table(rows, true), CORNER), expected, warning);
    }
}

#[test]
fn tables_boxes_and_odd_coordinates_are_followed_or_named() {
    let no_line = "row A: the seats are not in one line";
    for (lines, expected, warning) in [
        ("A,1,4,0 A,2,12,0 A,3,16,7 A,4,12,14 A,5,4,14 A,6,0,7", "1 2 3 4 5 6", ""),
        ("A,1,0,0 A,2,1,0 A,3,2,0 A,4,0,1 A,5,1,1 A,6,2,1", "1 2 3 | 4 5 6", no_line),
        ("A,1,0,0 A,2,0,0 A,7,0,0", "1 2 | 7", no_line),
        ("A,1,0,0 A,2,10,0 A,3,24,0 A,4,34,0", "1 2 3 4", "row A: seats are assumed to be"),
        ("A,1,0,0 A,2,1,0 B,3,0,0 B,4,1,0", "1 2 | 3 4", "row B: seats have the same position"),
    ] {
        let file = format!("row,seat,x,y\n{}", lines.replace(' ', "\n"));
        check(&import(&file, CORNER), expected, warning);
    }
    let parts = [[("1", 0), ("2", 30)], [("3", 60), ("4", 90)]].map(|it| pretix_row("A", 0, &it));
    check(&import(&pretix_plan(&parts), CORNER), "1 2 3 4", "");
}

#[test]
fn without_coordinates_a_row_is_judged_by_the_numbering_of_the_hall() {
    for (rows, expected, warning) in [
        ("1 3 5 7 / 1 3", "1 3 5 7 | 1 3", ""),
        ("1 2 3 4 / 1 3", "1 2 3 4 | 1 | 3", "row B: every second number is missing"),
        ("1 3 5 7 101 102 103 104", "1 3 5 7 | 101 102 103 104", ""),
        ("99 100 101", "99 100 101", ""),
        ("3 1 101 102 2 4", "1 2 3 4 | 101 102", "row A: odd and even numbers"),
        ("7 5 3 1 2", "1 2 3 | 5 | 7", "row A: odd and even numbers"),
    ] {
        check(&import(&table(rows, false), None), expected, warning);
    }
}

#[test]
fn a_guessed_order_is_a_warning_and_shows_buyers_no_stage() {
    for (file, expected, warning) in [
        (
            "row,seat,x,y 1,1,0,1 10,10,0,10 2,2,0,2",
            "1 | 2 | 10",
            "the stage is assumed at the top",
        ),
        (
            "row,seat,x,y A,1,0,9 A,2,1,9 B,3,0,8",
            "1 2 | 3",
            "the stage is assumed at the bottom, and buyers see none; confirm it with --stage \
             0.5,11,",
        ),
        ("row,seat,x,y B,3,0,0 A,1,1,0 A,2,1,1", "1 2 | 3", "the stage is assumed at the right"),
        (
            "row,seat,x,y A,1,0,0 A,2,0,1 B,3,4,6 B,4,5,6 C,5,9,0",
            "3 4 | 2 1 | 5",
            "the stage is assumed at the centre",
        ),
        ("row,seat 1,1 10,10 2,2", "1 | 10 | 2", "row 2: rows are sold in the order of the lines"),
        ("row,seat Y,1 Z,2 AA,3", "1 | 2 | 3", ""),
        ("section,row,seat Balcony,A,1 Stalls,A,2", "1 | 2", "sections are sold in the order"),
        ("section,row,seat,category Balcony,A,1,B Stalls,A,2,A", "1 | 2", ""),
        ("row,seat,rank B,3,3 A,1,2 A,2,1", "2 1 | 3", ""),
    ] {
        let hall = import(&file.replace(' ', "\n"), None);
        check(&hall, expected, warning);
        assert_eq!(hall.map.plan().stage, None);
    }
}

fn with_areas(rows: &[Value], areas: Value) -> String {
    json!({"zones": [{"position": {"x": 100, "y": 200}, "rows": rows, "areas": areas}]}).to_string()
}

fn circle(label: &str, x: f64, y: f64) -> Value {
    json!({"shape": "circle", "position": {"x": x, "y": y}, "text": {"text": label}})
}

#[test]
fn a_shape_that_is_labelled_as_the_stage_gives_its_position() {
    let rows = [pretix_row("A", 0, &[("1", 0), ("2", 8)]), pretix_row("B", 8, &[("3", 8)])];
    let (text, at) = (json!({"text": "Stage"}), |x: i32, y: i32| json!({"x": x, "y": y}));
    let size = json!({"width": 20, "height": 10});
    let polygon = json!({"points": [at(0, 0), at(20, 0), at(5, 10)]});
    let labels = ["S T A G E", "Bühne / Stage", "The main stage", "SCENE", "舞台"];
    for area in labels.map(|label| circle(label, 25.0, 50.0)).into_iter().chain([
        json!({"shape": "rectangle", "position": at(15, 45), "rectangle": size, "text": text}),
        json!({"position": at(30, 40), "rotation": 90, "rectangle": size, "text": text}),
        json!({"shape": "polygon", "position": at(15, 45), "polygon": polygon, "text": text}),
        json!({"position": at(15, 45), "width": 20, "height": 10, "text": "Stage"}),
    ]) {
        let plan = with_areas(&rows, json!([null, circle("Stage door", 0.0, 0.0), area]));
        let hall = import(&plan, None);
        check(&hall, "3 | 2 1", "");
        assert_eq!(hall.map.plan().stage, Some(MapPoint { x: 20, y: 50 }), "{area}");
        check(&import(&plan, CORNER), "1 2 | 3", "");
    }

    let two = json!([circle("Stage", 0.0, 50.0), circle("Stage", 9.0, 90.0)]);
    let hall = import(&with_areas(&rows, two), None);
    check(&hall, "1 2 | 3", "the stage is assumed");
    assert!(hall.warnings[0].ends_with(r#"has "Stage" at 100,250; "Stage" at 109,290"#));
}

#[test]
fn a_seat_has_one_name_however_it_is_written() {
    let seats = ["07", "7.000", "7.", "７", "٧", "#7", "'07", "Seat 7", "7号"];
    let others = ["B1,01,7", "B1,Row 1,7", "b 01,1,7", "B-1.,1,7"].map(str::to_owned);
    for line in seats.map(|seat| format!("B1,1,{seat}")).into_iter().chain(others) {
        let said = read(format!("section,row,seat\nB1,1,7\n{line}")).unwrap_err();
        assert!(said.ends_with("exists twice; see line 2"), "{said}");
    }
    let different = read("row,seat\nA,7\nÅ,7\nA,70\nA,107\nA,17\nA,1-7\nA,7a\nA,-7\nA,7'");
    assert_eq!(different.unwrap().seats().count(), 9);
    assert_eq!(read("section,row,seat\nRang 1,A,7\n1,A,7").unwrap().seats().count(), 2);

    let map = read("row,seat\nRow 1,Seat 1\n01,02\n1,Seat 3").unwrap();
    assert_eq!(blocks(&map), "Seat 1 02 Seat 3");
    let row = in_rows(map.blocks().collect(), &[], &["1".to_owned()]).unwrap();
    assert_eq!(in_blocks(&row, &["2-3".to_owned()]).unwrap().to_string(), "1-2");
}

#[test]
fn a_name_that_looks_like_several_seats_is_a_warning() {
    for name in ["1-20", "1 – 20", "1 to 20", "1..20", "A1-A20", "A-F", "1, 2, 3", "1+2", "1 2"] {
        check(&import(&format!("row;seat\n1;{name}"), None), name, "row 1: a name looks like");
    }
    check(&import("row,seat\nA-C,1", None), "1", "row A-C: a name looks like");
    check(&import("row,seat\n1,1-13\n1,1-14\n2,B-1\n3,2 bis", None), "1-13 1-14 | B-1 | 2 bis", "");
}

#[test]
fn the_picture_numbers_the_blocks_and_marks_an_assumed_stage() {
    for has_coordinates in [true, false] {
        let hall = import(&table("1 2 3 / <&>", has_coordinates), None);
        let svg = picture::draw(&hall.map, hall.assumed_stage);
        assert!(svg.contains("<title>1: row A, seat 1 to 3</title>"), "{svg}");
        assert!(svg.contains("<title>2: row B, seat &#60;&#38;&#62;</title>"), "{svg}");
        assert_eq!(svg.matches("<circle").count(), 4);
        assert_eq!(svg.contains("Stage (assumed)"), has_coordinates);
    }
}

#[test]
fn long_blocks_in_front_of_the_stage_are_filled_from_the_middle_except_the_last() {
    let from_middle = |file: &str, stage| import(file, stage).map.plan().from_middle.to_string();
    let rows = "1 2 3 4 5 6 7 8 / 1 2 3 4 5 6 7 / 1 2 3 4 5 6 7 8 / 1 2 3 4 5 6 7 8";
    assert_eq!(from_middle(&table(rows, false), None), "0-7,17-24");
    for (x, expected) in [(3.5, "0-7,17-24"), (-5.0, "")] {
        assert_eq!(from_middle(&table(rows, true), Some(FilePoint { x, y: -3.0 })), expected);
    }

    let ranked = (0..24).map(|seat| format!("{},{},{seat}\n", seat / 8 + 1, seat % 8 + 1));
    assert_eq!(from_middle(&format!("row,seat,rank\n{}", String::from_iter(ranked)), None), "");
}

/// The id is in the data of release 0.1.2.
#[test]
fn the_first_rules_give_the_maps_of_their_release() {
    let first = |file: &str| {
        map_hall(&list_hall(file.as_bytes(), &[]).unwrap(), None, ImportRules::First).unwrap().map
    };
    let row = |y| (1..=10).map(move |x| format!("Stalls,{y},{x},Stalls,{x},{y}\n"));
    let lines = String::from_iter((1..=10).flat_map(row));
    let map = first(&format!("section,row,seat,category,x,y\n{lines}"));
    let map = add_spaces(&map, b"row,seat,companions\n10,1,2", &[], &mut Vec::new()).unwrap();
    let id = "3d6994b9a8ab5e81355aaa38ac8a303e566241dad3fb450d9d4fc7f3d325231c";
    assert_eq!(map.id().to_string(), id);

    let rows = table("5 3 1 2 4 6 / 1 _ _ 2 / 7 07 8 10", true);
    assert_eq!(blocks(&first(&rows)), "5 3 1 2 4 6 | 1 2 | 7 07 8 | 10");
    let rows = [pretix_row("A", 90, &[("1", 0)]), pretix_row("B", 0, &[("3", 0), ("2", 30)])];
    assert_eq!(blocks(&first(&pretix_plan(&rows))), "3 2 | 1");
}

/// A seat of a generated hall, whose stage is at 0,0.
#[derive(Clone)]
struct KnownSeat {
    row: usize,
    name: String,
    x: f64,
    y: f64,
}

/// The name of the seat at `place` from the left, in a row with two sides and a centre.
fn seat_name(numbering: u64, place: usize, [left, centre, right]: [usize; 3]) -> String {
    let count = left + centre + right;
    let number = match numbering {
        0 => place + 1,
        1 => count - place,
        // Odd and even numbers, from the middle and from the walls.
        2 if place < count / 2 => 2 * (count / 2 - place) - 1,
        2 => 2 * (place - count / 2 + 1),
        3 if place < count.div_ceil(2) => 2 * place + 1,
        3 => 2 * (count - place),
        // American theatres.
        4 if place < left => 2 * (left - place) - 1,
        4 if place < left + centre => 101 + place - left,
        4 => 2 * (place - left - centre + 1),
        // No seat 13.
        5 => place + 1 + usize::from(place >= 12),
        _ => return format!("S{:02}", place + 1),
    };
    number.to_string()
}

/// The blocks of a hall with straight or curved rows, at any angle, and drawn a little unevenly.
fn generate_hall(numbering: u64, unit: f64, random: &mut SmallRng) -> Vec<Vec<KnownSeat>> {
    let (sin, cos) = random.random_range(0.0..std::f64::consts::TAU).sin_cos();
    let (is_curved, aisle) = (random.random_bool(0.5), random.random_range(0.8..3.0_f64));
    let mut blocks = Vec::new();
    for row in 1..=random.random_range(4..=12_usize) {
        let lengths = [1..9_usize, 5..15, 1..9].map(|range| random.random_range(range));
        // Row 3 has only a seat at each wall.
        let lengths = if row == 3 { [1, 0, 1] } else { lengths };
        let (depth, half) = (7.0 + 1.4 * row as f64, lengths.iter().sum::<usize>() as f64 / 2.0);
        let mut places = 0..;
        for (side, length) in [-aisle, 0.0, aisle].into_iter().zip(lengths) {
            blocks.push(Vec::from_iter(places.by_ref().take(length).map(|place: usize| {
                let along = place as f64 - half + side + random.random_range(-0.04..0.04_f64);
                let (across, away) = (along / depth).sin_cos();
                let (x, y) =
                    if is_curved { (depth * across, depth * away) } else { (along, depth) };
                let name = seat_name(numbering, place, lengths);
                KnownSeat {
                    row,
                    name,
                    x: unit * (x * cos - y * sin),
                    y: unit * (x * sin + y * cos),
                }
            })));
        }
    }
    blocks.retain(|block| !block.is_empty());
    blocks
}

/// The hall as a table and as a plan, each in another order.
fn import_shuffled(mut seats: Vec<KnownSeat>, random: &mut SmallRng) -> [ImportedHall; 2] {
    seats.shuffle(random);
    let lines = seats.iter().map(|it| format!("{},{},{},{}\n", it.row, it.name, it.x, it.y));
    let table = format!("row,seat,x,y\n{}", String::from_iter(lines));

    seats.shuffle(random);
    let seat = |it: &KnownSeat| json!({"seat_number": it.name, "position": {"x": it.x, "y": it.y}});
    let rows = seats.chunk_by(|one, other| one.row == other.row).map(
        |part| json!({"row_number": part[0].row, "seats": Vec::from_iter(part.iter().map(seat))}),
    );
    let plan = with_areas(&Vec::from_iter(rows), json!([circle("Stage", 0.0, 0.0)]));
    [import(&table, Some(FilePoint { x: 0.0, y: 0.0 })), import(&plan, None)]
}

#[test]
fn a_generated_hall_has_its_known_blocks_in_any_order_of_the_lines() {
    for seed in 0..70 {
        let random = &mut SmallRng::seed_from_u64(seed);
        let unit = random.random_range(0.4..600.0_f64);
        let known = generate_hall(seed % 7, unit, random);
        let [table, plan] = import_shuffled(known.concat(), random);
        assert_eq!(table.map.plan(), plan.map.plan(), "seed {seed}");
        assert_eq!(table.map.plan().blocks.len(), known.len(), "seed {seed}");
        assert!(table.warnings.iter().all(|it| it.starts_with("row 3: ")), "seed {seed}");

        let mut by_names = HashMap::new();
        for block in &known {
            for seats in [Vec::from_iter(block), block.iter().rev().collect()] {
                let names = Vec::from_iter(seats.iter().map(|seat| seat.name.clone()));
                by_names.insert((block[0].row.to_string(), names), seats);
            }
        }
        // A map rounds the seats and the stage to an eighth of a seat.
        let (mut reached, rounding) = (0.0_f64, 0.36 * unit);
        for block in &table.map.plan().blocks {
            let seats = by_names.get(&(block.row.clone(), block.seats.iter().collect()));
            let seats = seats.unwrap_or_else(|| panic!("seed {seed}: {block:?}"));
            let [first, last] = [0, seats.len() - 1].map(|at| seats[at].x.hypot(seats[at].y));
            let (one, other) = (seats[(seats.len() - 1) / 2], seats[seats.len() / 2]);
            let middle = (one.x + other.x).hypot(one.y + other.y) / 2.0;
            assert!(first < last + rounding && reached < middle + rounding, "seed {seed}");
            reached = reached.max(middle);
        }
    }
}
