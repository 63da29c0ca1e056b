//! Seats as people name them.

use super::moves::SeatMoveArgs;
use crate::seat_maps::short_names;
use clap::Parser;
use region_api::wire::{ConcertDefinition, TierDefinition};
use region_api::{Money, SeatMap, Timestamp};
use table_files::seats::{ImportRules, list_hall, map_hall};

#[derive(Debug, Parser)]
struct MoveCommandLine {
    #[command(flatten)]
    args: SeatMoveArgs,
}

/// The tiers after a move in the example, all of whose seats are in tier A.
fn moved(flags: &str) -> Result<(SeatMap, Vec<TierDefinition>), String> {
    let hall = list_hall(include_bytes!("../../../seats.example.csv"), &[]).unwrap();
    let map = map_hall(&hall, None, ImportRules::Current).unwrap().map;
    let price = Money::parse_tier_price("5.00EUR").unwrap();
    let tier = TierDefinition::new("A".parse().unwrap(), price, 0).with_seats(map.seats().clone());
    let before = ConcertDefinition::new("May".to_owned(), Timestamp::from_ms(0), vec![tier]);
    let before = ConcertDefinition { seat_map: Some(map.id()), ..before };
    let line = MoveCommandLine::try_parse_from(["move", "may"].into_iter().chain(flags.split(' ')));
    let tiers = line.map_err(|error| error.to_string())?.args.plan(&before, &map)?.after.tiers;
    Ok((map, tiers))
}

#[test]
fn a_move_names_seats_as_people_do() {
    for (flags, expected) in [
        ("--row b --seat 2-3,6", "Stalls, row B, seat 3 to 2; Stalls, row B, seat 6"),
        ("--section stalls --row A-B --seat 1", "Stalls, row A, seat 1; Stalls, row B, seat 1"),
        ("--category Balcony --from A", "Balcony, row A, seat 1 to 7"),
        ("--numbers 4-5", "Stalls, row A, seat 4 to 5"),
    ] {
        let (map, tiers) = moved(&format!("{flags} --to house --price 0EUR --hidden")).unwrap();
        assert_eq!(short_names(&map, tiers[1].seats.as_ref().unwrap()), expected);
        assert!(tiers[1].hidden && tiers[0].total + tiers[1].total == 16);
    }
    for (flags, expected) in [
        ("--out-of-sale", "required"),
        ("--row A --out-of-sale", "name the section"),
        ("--row B,Z --out-of-sale", "there is no row \"Z\"; there are: A, B"),
        ("--section Stalls-Left --out-of-sale", "there is no section"),
        ("--numbers 3 --out-of-sale", "no seat with the number 3"),
        ("--row B --to house", "there is no tier house, only A; --price creates it"),
        ("--row B --to A --price 0EUR", "exists with other settings"),
        ("--row B --to W --price 0EUR --wheelchair", "not a wheelchair space"),
    ] {
        let said = moved(flags).unwrap_err();
        assert!(said.contains(expected), "{flags}: {said}");
    }
}
