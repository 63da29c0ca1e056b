//! Tests of names, queue entries, instants and amounts.

use proptest::prelude::*;
use region_api::*;

#[test]
fn golden_instants() {
    let at = |ms| Timestamp::from_ms(ms).to_string();
    assert_eq!(at(0), "1970-01-01T00:00:00.000Z");
    assert_eq!(at(1_700_000_000_001), "2023-11-14T22:13:20.001Z");
    assert_eq!(at(u64::MAX), "9999-12-31T23:59:59.999Z");
    assert_eq!(Timestamp::from_ms(u64::MAX), Timestamp::MAX);
    let read = |text: &str| text.parse::<Timestamp>().map(|at| at.to_string());
    assert_eq!(read("2023-11-14T23:13:20.0019+01:00"), Ok("2023-11-14T22:13:20.001Z".into()));
    assert_eq!(read("2023-11-14T22:13:20Z"), Ok("2023-11-14T22:13:20.000Z".into()));
    for wrong in [
        "",
        "2023-11-14",
        "2023-11-14T22:13:20",
        "1969-12-31T23:59:59.999Z",
        "2023-13-01T00:00:00Z",
    ] {
        assert!(read(wrong).is_err(), "{wrong}");
    }
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(5_000))]

    #[test]
    fn names_are_read_back_and_ordered_like_their_text(
        one in crate::common::any_concert(),
        other in crate::common::any_concert(),
    ) {
        let json = serde_json::to_string(&one).unwrap();
        prop_assert_eq!(&json, &format!("\"{one}\""));
        prop_assert_eq!(serde_json::from_str::<ConcertName>(&json).unwrap(), one.clone());
        prop_assert_eq!(one.cmp(&other), one.as_str().cmp(other.as_str()));
        let names = std::collections::HashSet::from([one.clone()]);
        prop_assert!(names.contains(one.as_str()), "a name hashes like its text");
    }

    #[test]
    fn a_name_is_valid_exactly_if_it_matches_its_pattern(text in "[a-zA-Z0-9_é -]{0,35}") {
        let matches = |max_bytes: usize, upper_case: bool, underscore: bool| {
            let is_valid = |(index, c): (usize, char)| {
                c.is_ascii_lowercase()
                    || c.is_ascii_digit()
                    || (upper_case && c.is_ascii_uppercase())
                    || (index > 0 && (c == '-' || (underscore && c == '_')))
            };
            !text.is_empty() && text.len() <= max_bytes && text.chars().enumerate().all(is_valid)
        };
        prop_assert_eq!(RegionName::new(&text).is_ok(), matches(16, false, false));
        prop_assert_eq!(ConcertName::new(&text).is_ok(), matches(32, false, false));
        prop_assert_eq!(TierName::new(&text).is_ok(), matches(16, true, true));
    }

    #[test]
    fn instants_are_read_back(ms in 0u64..=Timestamp::MAX.ms()) {
        let at = Timestamp::from_ms(ms);
        prop_assert_eq!(at.to_string().parse::<Timestamp>(), Ok(at));
        prop_assert_eq!(Timestamp::from_datetime(at.to_datetime()), at);
        prop_assert_eq!(at.to_string().len(), 24);
    }

    #[test]
    fn arbitrary_text_is_read_as_an_instant_without_a_panic(text in "\\PC{0,40}") {
        let _ = text.parse::<Timestamp>();
    }

    #[test]
    fn entries_are_read_back(entry in crate::common::any_entry()) {
        let same = Entry::new(entry.shard(), entry.generation(), entry.sequence());
        prop_assert_eq!(same, Some(entry));
        prop_assert_eq!(Entry::from_i64(entry.to_i64()), Some(entry));
        prop_assert!(entry.to_i64() >= 0);
    }

    #[test]
    fn the_price_of_several_tickets_never_overflows(amount: i64, quantity: u16) {
        let euros = |amount| Money { amount, currency: "EUR".parse().unwrap() };
        let product = i128::from(amount) * i128::from(quantity);
        let expected = i64::try_from(product).ok().map(euros);
        prop_assert_eq!(euros(amount).times(quantity), expected);
    }
}
