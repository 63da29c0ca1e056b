//! Properties of the parsers and of Merkle paths, with fixed seeds.

use super::{EXAMPLE, sealed};
use crate::common::{any_concert, any_tier};
use proptest::prelude::*;
use proptest::test_runner::RngSeed;
use region_api::draw::*;
use region_api::limits::DRAW_BLOCK_LINES;

fn any_list_entry() -> impl Strategy<Value = ListEntry> {
    let wish = (1..=99_u8, any_tier()).prop_map(|(rank, tier)| RankedTier { rank, tier });
    let wishes = prop::collection::vec(wish, 1..=8);
    (any::<([u8; 16], u64, bool)>(), any_concert(), 1..=100_u16, wishes).prop_map(
        |((person, entry, takes_fewer), concert, quantity, wishes)| {
            let (person, least) = (PersonId(person), if takes_fewer { 1 } else { quantity });
            ListEntry { person, concert, entry, quantity, least, wishes: wishes.into() }
        },
    )
}

/// A place, the number of bytes that are removed there, and the text that is inserted.
fn any_edit() -> impl Strategy<Value = (usize, usize, String)> {
    (any::<usize>(), 0..3_usize, "[0-9aAB ,:/=+\r\né-]{0,2}")
}

fn edited(ascii: &str, (at, removed, inserted): &(usize, usize, String)) -> String {
    let at = at % (ascii.len() + 1);
    format!("{}{inserted}{}", &ascii[..at], &ascii[ascii.len().min(at + removed)..])
}

proptest! {
    #![proptest_config(ProptestConfig { rng_seed: RngSeed::Fixed(1), ..Default::default() })]

    #[test]
    fn an_entry_has_exactly_one_spelling(entry in any_list_entry(), edit in any_edit()) {
        let line = edited(&entry.to_string(), &edit);
        prop_assert_eq!(entry.to_string().parse(), Ok(entry));
        if let Ok(other) = line.parse::<ListEntry>() {
            prop_assert_eq!(other.to_string(), line);
        }
    }

    #[test]
    fn terms_have_exactly_one_spelling(edit in any_edit()) {
        let line = edited("boxoffice-draw-1 d 10 a/B=0,a/A=20,b/A=3", &edit);
        if let Ok(terms) = line.parse::<DrawTerms>() {
            prop_assert_eq!(terms.to_string(), line);
        }
    }

    #[test]
    fn an_edited_file_is_refused(edit in any_edit()) {
        let text = edited(EXAMPLE, &edit);
        // Only saved seals cover the name of a region without winners.
        let (before, after) = EXAMPLE.split_once("west").unwrap();
        prop_assume!(!(text.starts_with(before) && text.ends_with(after)));
        prop_assert!(verify_file(&text, &BeaconKey::default()).is_err(), "{}", text);
    }

    #[test]
    fn a_path_proves_only_its_own_leaf_at_its_own_place(size in 1..70_usize, at in any::<usize>()) {
        let leaves: Vec<_> = (0..size).map(|index| merkle::leaf(&index.to_string())).collect();
        let (at, root) = (at % size, Some(merkle::root(&leaves)));
        let path = merkle::path(&leaves, at);
        prop_assert_eq!(merkle::root_from_path(leaves[at], at, size, &path), root);

        prop_assert_ne!(merkle::root_from_path(merkle::leaf("other"), at, size, &path), root);
        prop_assert_ne!(merkle::root_from_path(leaves[at], at + 1, size, &path), root);
        let longer = [&path[..], &leaves[..1]].concat();
        prop_assert_eq!(merkle::root_from_path(leaves[at], at, size, &longer), None);
    }
}

#[test]
fn a_path_within_a_block_and_one_among_the_blocks_are_the_path_in_the_whole_list() {
    let terms: DrawTerms = "boxoffice-draw-1 d 1 d/A=1".parse().unwrap();
    for size in [1, DRAW_BLOCK_LINES, DRAW_BLOCK_LINES + 1, 3 * DRAW_BLOCK_LINES + 5] {
        let lines: Vec<_> = (1..size).map(|index| format!("{index:032x} d 1 1 1 1:A")).collect();
        let list = sealed(&terms, "east", &lines);
        let all = std::iter::once(terms.to_string()).chain(lines);
        let leaves: Vec<_> = all.map(|line| merkle::leaf(&line)).collect();
        assert_eq!(list.root(), merkle::root(&leaves), "{size}");

        for at in [0, DRAW_BLOCK_LINES - 1, DRAW_BLOCK_LINES, size - 1].map(|at| at % size) {
            let number = at / DRAW_BLOCK_LINES;
            let block = leaves.chunks(DRAW_BLOCK_LINES).nth(number).unwrap();
            let mut path = merkle::path(block, at % DRAW_BLOCK_LINES);
            path.extend(merkle::path(list.block_roots(), number));
            assert_eq!(merkle::root_from_path(leaves[at], at, size, &path), Some(list.root()));
        }
    }
}
