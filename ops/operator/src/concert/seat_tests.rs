//! Numbered seats in `create`, `change` and `import`, in the hall of the demo.

use super::catalogue_tests::run_in_hall;
use super::differences::differences;
use super::import_file::{self, StoredDefinitions};
use super::seat_fields;
use crate::seat_maps::seats_out_of_sale;
use region_api::SeatMap;
use region_api::body::Checked as _;
use region_api::wire::{ConcertDefinition, SeatChoice, SeatMove};
use serde_json::json;
use starter::concert::demo_hall;

const CREATE: &str = "create|may|--opens=2031-03-01 10:00Z";
const TIERS: &str = "--tier=rest=all@9.00EUR|--tier=balcony@5.00EUR|--tier=W=Wheelchair@1.00EUR|\
    --tier=standing=30@2.00EUR";

fn create(map: &SeatMap, tiers: &str) -> Result<ConcertDefinition, String> {
    run_in_hall(&format!("{CREATE}|--seat-map={}|{tiers}", map.id()), None, Some(map))
}

/// A concert whose four best seats were taken out of sale.
fn after_a_move(map: &SeatMap) -> ConcertDefinition {
    let moved = SeatMove { seats: map.seats().lowest(4), to: None };
    create(map, TIERS).unwrap().with_seats_moved(map, &moved).unwrap()
}

fn totals(definition: &ConcertDefinition) -> Vec<(&str, u64, bool)> {
    definition.tiers.iter().map(|it| (it.title(), it.total, it.seats.is_some())).collect()
}

#[test]
fn the_demo_sells_every_seat_of_its_hall() {
    let map = demo_hall::map().unwrap();
    let tiers = demo_hall::tiers(&map).unwrap();
    assert_eq!(Vec::from_iter(tiers.iter().map(|it| it.total)), [110, 146, 80, 4]);
    assert!(seats_out_of_sale(&tiers, &map).is_empty());
    assert_eq!(map.seat(0).unwrap().to_string(), "Stalls, row A, seat 6");
}

#[test]
fn tiers_take_categories_spaces_the_rest_or_no_seats() {
    let map = demo_hall::map().unwrap();
    let concert = create(&map, TIERS).unwrap();
    let seated = [("rest", 256, true), ("Balcony", 80, true), ("Wheelchair space", 4, true)];
    assert_eq!(totals(&concert), [&seated[..], &[("standing", 30, false)]].concat());
    assert_eq!((concert.check(), concert.check_seats_in(&map)), (Ok(()), Ok(())));
    assert!(concert.tiers[2].wheelchair && seat_fields::remarks(&concert, None, &map).is_empty());

    let stalls = create(&map, "--tier=A=front stalls + Rear stalls@9.00EUR").unwrap();
    assert_eq!(stalls.tiers[0].seats, concert.tiers[0].seats);
    assert!(seat_fields::remarks(&stalls, None, &map)[0].contains("88 seats (Stalls, row F"));
}

#[test]
fn seat_choice_needs_a_hall_and_stays_until_it_is_removed() {
    let map = demo_hall::map().unwrap();
    let stored = create(&map, &format!("{TIERS}|--seat-choice=box-office")).unwrap();
    assert_eq!(json!(stored.seat_choice), json!("box_office"));

    let run = |line: &str| run_in_hall(line, Some(&stored), Some(&map)).map(|it| it.seat_choice);
    assert_eq!(run(&format!("{CREATE}|{TIERS}")), Ok(Some(SeatChoice::BoxOffice)));
    assert_eq!(run("change|may|--seat-choice=Quiet"), Ok(Some(SeatChoice::Quiet)));
    assert_eq!(run("change|may|--seat-choice=none"), Ok(None));
    assert!(run("change|may|--seat-choice=yes").unwrap_err().contains("must be quiet, always"));

    let standing = run_in_hall("create|may|--tier=A=9@0EUR|--seat-choice=always", None, None);
    assert!(standing.unwrap_err().contains("--seat-choice: needs a hall"));
}

#[test]
fn a_number_is_a_category_if_the_map_has_one_of_that_name() {
    let mut plan = demo_hall::map().unwrap().plan().clone();
    plan.categories[2].name = "3".to_owned();
    let concert =
        create(&SeatMap::new(&plan).unwrap(), "--tier=A=3@5.00EUR|--tier=B=4@5.00EUR").unwrap();
    assert_eq!(totals(&concert), [("3", 80, true), ("B", 4, false)]);
}

#[test]
fn a_wrong_tier_is_explained() {
    let map = demo_hall::map().unwrap();
    let listed = r#"one of: "Front stalls", "Rear stalls", "Balcony", wheelchair, all"#;
    for (tiers, expected) in [
        ("--tier=A=Circle@5.00EUR", listed),
        ("--tier=A@5.00EUR", "--tier A: the map has no category \"A\""),
        ("--tier=A=100@5.00EUR", "no tier has seats"),
        ("--tier=Balcony=80@5.00EUR", "Write Balcony@PRICE"),
        (
            "--tier=A=Balcony@5.00EUR|--tier=B=Balcony@5.00EUR",
            "--tier B: tier A has Balcony, row A",
        ),
        ("--tier=A=all@5.00EUR|--tier=B=all@5.00EUR", "--tier B: no seat is left"),
    ] {
        let said = create(&map, tiers).unwrap_err();
        assert!(said.contains(expected), "{tiers}: {said}");
    }
}

#[test]
fn a_repeated_create_and_a_change_keep_moved_seats() {
    let map = demo_hall::map().unwrap();
    let stored = after_a_move(&map);
    let run = |line: &str| run_in_hall(line, Some(&stored), Some(&map));
    assert_eq!(run(&format!("{CREATE}|{TIERS}")), Ok(stored.clone()));
    for tier in ["rest@7.00EUR", "rest=252@7.00EUR"] {
        let changed = run(&format!("change|may|--tier={tier}")).unwrap();
        assert_eq!(differences(&stored, &changed), ["price of tier rest: €9.00 → €7.00"]);
    }
    assert!(run("change|may|--tier=rest=256@7.00EUR").unwrap_err().contains("seats move"));

    let changed = run("change|may|--tier=house=all@0EUR").unwrap();
    assert_eq!(differences(&stored, &changed).last().unwrap(), "tier house gets the seats 0-3");
}

#[test]
fn an_import_keeps_the_seats_and_refuses_another_total() {
    let stored = after_a_move(&demo_hall::map().unwrap());
    let import = |text: &str| {
        let all = StoredDefinitions::from([("may".parse().unwrap(), stored.clone())]);
        let mut file = import_file::read(text.as_bytes()).unwrap();
        file.keep_catalogue(&all).map_err(|all| all[0].to_string())?;
        Ok::<_, String>(file.concerts.remove(0))
    };
    let table = "concert,title,sale_opens_at,tier,tier_title,total,price,currency\n\
        may,may,2031-03-01T10:00Z,rest,,252,9,EUR\nmay,,,balcony,Balcony,80,5,EUR\n\
        may,,,W,Wheelchair space,4,1,EUR\nmay,,,standing,,30,2,EUR\n";
    assert_eq!(import(table), Ok(stored.clone()));
    let said = import(&table.replace(",80,", ",90,")).unwrap_err();
    assert_eq!(said, "line 3: total: must be 80, as many as its seats");

    let mut file = json!([stored]);
    assert_eq!(import(&file.to_string()), Ok(stored.clone()));
    file[0]["tiers"][0]["seats"] = json!(null);
    assert_eq!(import(&file.to_string()), Ok(stored.clone()));
}
