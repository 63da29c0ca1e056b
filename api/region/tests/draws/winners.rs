//! The rules for winners and reserves, and the odds of an entrant.

use super::sealed;
use region_api::draw::*;
use test_size::small_or_full;

const SEED: DrawSeed = DrawSeed(DrawHash([1; 32]));

/// Seals entries such as `east 0 may 7 2 2 1:A`, whose second field is the person's place in the
/// draw.
fn lists_of(terms: &DrawTerms, entries: &[&str]) -> Vec<SealedList> {
    let mut persons: Vec<PersonId> = (0..10).map(|byte| PersonId([byte; 16])).collect();
    persons.sort_by_key(|person| SEED.number(*person));
    let list = |region: &str| {
        let own =
            entries.iter().filter_map(|entry| entry.strip_prefix(region)?.trim().split_once(' '));
        let line = |(place, rest): (&str, &str)| {
            format!("{} {rest}", persons[place.parse::<usize>().unwrap()])
        };
        sealed(terms, region, &own.map(line).collect::<Vec<_>>())
    };
    vec![list("west"), list("east")]
}

fn terms() -> DrawTerms {
    "boxoffice-draw-1 tour 5 june/A=2,may/A=3,may/B=2".parse().unwrap()
}

#[test]
fn each_person_wins_the_best_wish_that_still_fits() {
    let cases: [(&str, &[&str], &[&str]); 6] = [
        (
            "a group gets all or nothing, and later persons get the rest",
            &["east 0 may 1 2 2 1:A", "east 1 may 2 2 2 1:A", "west 2 may 3 1 1 1:A"],
            &["east may 1 A 2", "west may 3 A 1"],
        ),
        (
            "any quantity takes the rest of a better tier",
            &["east 0 may 1 2 2 1:A", "east 1 may 2 2 1 1:A,2:B"],
            &["east may 1 A 2", "east may 2 A 1"],
        ),
        (
            "ranks count across concerts, whatever their order in the file",
            &["east 0 june 1 2 2 3:A", "east 0 may 2 2 2 2:A,1:B"],
            &["east may 2 B 2"],
        ),
        (
            "a lower wish wins when the better one is gone",
            &["west 0 may 1 2 2 1:B", "east 1 may 2 2 2 1:B", "east 1 june 3 2 2 2:A"],
            &["west may 1 B 2", "east june 3 A 2"],
        ),
        (
            "entries in two regions win once, and the file orders equal ranks",
            &["west 0 june 1 1 1 1:A", "east 0 may 2 1 1 1:B,1:A"],
            &["east may 2 B 1"],
        ),
        ("a group that is larger than the tier loses", &["east 0 may 1 4 4 1:A"], &[]),
    ];
    for (rule, entries, expected) in cases {
        let terms = terms();
        let outcome = DrawOrder::new(&terms, &lists_of(&terms, entries), SEED).outcome();
        let winners: Vec<String> = outcome.winners.iter().map(DrawWinner::to_string).collect();
        assert_eq!(winners, expected, "{rule}");
    }
}

#[test]
fn reserves_are_the_next_persons_with_the_entry_of_their_first_wish() {
    let entries = [
        "east 0 may 1 3 3 1:A",
        "east 1 may 2 2 2 1:B",
        "west 2 june 3 2 2 1:A",
        "west 3 june 4 2 2 2:A",
        "west 3 may 5 2 2 1:A",
        "east 4 may 6 2 2 1:A",
        "east 5 may 7 1 1 1:A",
        "east 6 may 8 1 1 1:A,2:B",
        "west 7 june 9 1 1 1:A",
    ];
    let terms = terms();
    let lists = lists_of(&terms, &entries);
    let order = DrawOrder::new(&terms, &lists, SEED);
    let winners = order.outcome().winners;
    let reserves = |room: [u64; 3], most| -> Vec<u64> {
        order.reserves(&winners, &room, most).iter().map(|reserve| reserve.entry).collect()
    };
    assert_eq!(reserves([9, 9, 9], 100), [5, 6, 7, 8, 9]);
    assert_eq!(reserves([9, 9, 9], 2), [5, 6]);
    // Entry 6 fills may/A, so 7 is left out, and 8 waits because of its second tier.
    assert_eq!(reserves([9, 3, 9], 100), [5, 6, 8, 9]);
    // Without room for the first wish, a person waits with another entry.
    assert_eq!(reserves([9, 0, 0], 100), [4, 9]);
    assert_eq!(reserves([0, 0, 0], 100), [0; 0]);
}

#[test]
fn a_wish_wins_only_if_a_run_fits_and_gets_the_first_such_run() {
    let terms: DrawTerms = "boxoffice-draw-2 d 5 d/A=26:7x2+12,d/B=9".parse().unwrap();
    let entries = [
        "east 0 d 1 4 4 1:A",
        "west 1 d 2 10 10 1:A",
        "east 2 d 3 4 4 1:A",
        "east 3 d 4 4 4 1:A",
        "west 4 d 5 4 4 1:A,2:B",
        "west 5 d 6 6 1 1:A",
        "east 6 d 7 2 2 1:A",
    ];
    let awards = DrawOrder::new(&terms, &lists_of(&terms, &entries), SEED).awards(&[]);
    let seated = awards.winners.iter().map(|DrawAward { winner, position }| {
        (winner.entry, winner.tickets, position.map(|it| (it.run, it.offset)))
    });
    let expected = [
        (1, 4, Some((0, 0))),
        (2, 10, Some((2, 0))),
        (3, 4, Some((1, 0))),
        (5, 4, None),
        (6, 3, Some((0, 4))),
        (7, 2, Some((1, 4))),
    ];
    assert_eq!(Vec::from_iter(seated), expected);
}

#[test]
fn entrants_of_an_ended_concert_keep_their_other_wishes() {
    let entries = [
        "east 0 june 1 1 1 1:A",
        "east 0 may 2 2 2 2:A,3:B",
        "west 1 june 3 1 1 1:A",
        "west 1 may 4 2 2 2:B",
        "east 2 may 5 3 3 1:A",
        "east 3 june 6 1 1 1:A",
        "east 3 may 7 1 1 2:A",
        "east 4 june 8 1 1 1:A",
    ];
    let (terms, ended) = (terms(), ["june".parse().unwrap()]);
    let lists = lists_of(&terms, &entries);
    let order = DrawOrder::new(&terms, &lists, SEED);
    let DrawAwards { winners, root, substitutes } = order.awards(&ended);
    assert_eq!(root, order.outcome().root);
    let lines = Vec::from_iter(substitutes.iter().map(|award| award.winner.to_string()));
    assert_eq!(lines, ["east may 2 B 2"]);

    let served = winners.iter().chain(&substitutes).map(|award| &award.winner);
    let reserves = order.reserves_without(&ended, served, &[9; 3], 100);
    assert_eq!(Vec::from_iter(reserves.iter().map(|reserve| reserve.entry)), [4, 7]);
}

#[test]
fn odds_are_equal_in_all_regions_and_at_all_times_of_entry() {
    const ENTRANTS: usize = 100_000;
    // The number of an entry is its order of arrival. Regions get 90, 5 and 5 of 100 entrants.
    let region_of = |entry: usize| (entry % 20).saturating_sub(17);
    let tenth_of = |entry: usize| entry / (ENTRANTS / 10);
    let terms: DrawTerms = "boxoffice-draw-1 d 1 d/A=2000,d/B=3000,d/C=4000".parse().unwrap();
    let wishes = ["1 1 1:A", "2 2 1:A,2:B,3:C", "4 1 1:C,2:B", "2 2 1:B", "1 1 1:C,2:A"];
    let mut lines = [const { Vec::new() }; 3];
    for entry in 0..ENTRANTS {
        let person = PersonId::new(&terms.draw, &(entry as u128).to_be_bytes());
        lines[region_of(entry)].push(format!("{person} d {entry} {}", wishes[entry / 20 % 5]));
    }
    let lists = [0, 1, 2].map(|at| sealed(&terms, ["east", "south", "west"][at], &lines[at]));

    let (mut by_region, mut by_tenth) = ([0_u32; 3], [0_u32; 10]);
    // Both tolerances are 4.5 standard errors of a small region.
    let (draws, fair) = small_or_full((22, 0.94..=1.06), (200, 0.98..=1.02));
    for draw in 0..draws {
        let seed = DrawSeed::new(&terms.draw, &BeaconSignature([draw; 48]));
        let winners = DrawOrder::new(&terms, &lists, seed).outcome().winners;
        assert_eq!(winners.iter().map(|winner| winner.tickets).sum::<u16>(), 9_000);
        for winner in winners {
            by_region[region_of(winner.entry as usize)] += 1;
            by_tenth[tenth_of(winner.entry as usize)] += 1;
        }
    }

    let mean = f64::from(by_region.iter().sum::<u32>()) / ENTRANTS as f64;
    let regions = by_region.into_iter().zip(lists.map(|list| list.count() as usize));
    for (wins, entrants) in regions.chain(by_tenth.map(|wins| (wins, ENTRANTS / 10))) {
        let relative = f64::from(wins) / entrants as f64 / mean;
        assert!(fair.contains(&relative), "{relative}: {by_region:?} {by_tenth:?}");
    }
}
