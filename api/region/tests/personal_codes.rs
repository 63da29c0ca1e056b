//! The format of personal codes, and how typed ones are recognised.

use proptest::prelude::*;
use proptest::test_runner::RngSeed;
use region_api::limits::CODES_PER_SERIES_MAX;
use region_api::wire::{CodeNumbers, CodeSeries};
use region_api::{CodeTable, IdentityHash, SeriesKey};

const COUNT: u32 = 1_500_000;

fn fans() -> CodeSeries {
    CodeSeries { presale: true, ..CodeSeries::new("fans", COUNT, [7; 32]) }
}

/// The values come from Python's `hmac`.
#[test]
fn codes_and_their_identities_never_change() {
    let key = SeriesKey::new(&fans());
    assert_eq!([key.code(1), key.code(COUNT)], ["00001-T7VV4-4CSJ", "1DRV0-MBGY5-QXH4"]);
    assert_eq!(hex::encode(key.identity(COUNT).0), "4b25889c27f018636f6465730016e360");
}

#[test]
fn all_codes_of_a_large_series_differ_and_it_takes_little_room() {
    let key = SeriesKey::new(&fans());
    let codes = (1..=test_size::small_or_full(50_000, COUNT)).map(|number| key.code(number));
    assert!(codes.is_sorted_by(|one, next| one < next));
    assert!(serde_json::to_string(&fans()).unwrap().len() < 200);
    assert!(!format!("{:?}", fans()).contains("0707"));
}

#[test]
fn spelling_and_similar_letters_do_not_matter() {
    let key = SeriesKey::new(&fans());
    for typed in [" 00001t7vv44csj\n", "OoOOl T7VV4 4CSJ", "００００I–Ｔ7VV4–4CSJ"] {
        assert_eq!(key.number_of(typed), Some(1), "{typed}");
    }
    for typed in ["", "0001-T7VV4-4CSJ", "000001-T7VV4-4CSJ", "00001-T7VV4-4CSJ票"] {
        assert_eq!(key.number_of(typed), None, "{typed}");
    }
    assert_eq!([0, COUNT + 1].map(|number| key.number_of(&key.code(number))), [None; 2]);
}

#[test]
fn no_code_with_one_changed_character_passes() {
    let key = SeriesKey::new(&fans());
    for code in [1, 77_777, COUNT].map(|number| key.code(number).replace('-', "")) {
        for at in 0..code.len() {
            for digit in "0123456789ABCDEFGHJKMNPQRSTVWXYZ".chars() {
                let typed = format!("{}{digit}{}", &code[..at], &code[at + 1..]);
                assert_eq!(key.number_of(&typed).is_some(), typed == code, "{typed}");
            }
        }
    }
}

#[test]
fn a_code_and_its_identity_lead_to_their_own_series() {
    let mut press = CodeSeries::new("press", 20, [8; 32]);
    press.revoked.insert(17);
    let all = [fans(), press];
    let table = CodeTable::default().with_series(&all);
    for (series, is_revoked) in all.iter().zip([false, true]) {
        let typed = table.find_personal(&SeriesKey::new(series).code(17)).unwrap();
        for code in [typed, table.find_identity(typed.identity).unwrap()] {
            assert_eq!((code.series, code.number), (series.name.as_str(), 17));
            assert_eq!((code.access.presale, code.is_revoked), (series.presale, is_revoked));
        }
    }
}

#[test]
fn revoked_numbers_are_sorted_and_joined() {
    let numbers: CodeNumbers = "250-299, 17,200-260".parse().unwrap();
    assert_eq!(serde_json::to_value(&numbers).unwrap(), "17,200-299");
    assert_eq!((numbers.count(), numbers.run_count(), numbers.highest()), (101, 2, Some(299)));
    for text in ["0", "5-3", "1,", "1-2-3", "33554432", "x"] {
        assert!(text.parse::<CodeNumbers>().is_err(), "{text}");
    }
}

proptest! {
    #![proptest_config(ProptestConfig { rng_seed: RngSeed::Fixed(1), ..Default::default() })]

    #[test]
    fn a_code_is_read_back(secret: [u8; 32], number in 1..=CODES_PER_SERIES_MAX) {
        let key = SeriesKey::new(&CodeSeries::new("all", CODES_PER_SERIES_MAX, secret));
        prop_assert_eq!(key.number_of(&key.code(number)), Some(number));
        prop_assert_eq!(key.identity(number).code_number(), Some(number));
    }

    #[test]
    fn other_texts_and_hashes_are_no_codes(text in "[0-9A-T]{12,64}|.{0,20}", hash: [u8; 16]) {
        prop_assert_eq!(SeriesKey::new(&fans()).number_of(&text), None);
        prop_assert_eq!(IdentityHash(hash).code_number(), None);
    }

    #[test]
    fn accepted_numbers_are_read_back(text in "[0-9,-]{0,14}") {
        if let Ok(numbers) = text.parse::<CodeNumbers>() {
            prop_assert_eq!(numbers.to_string().parse::<CodeNumbers>(), Ok(numbers));
        }
    }
}
