//! Tests of order numbers.

use crate::common::reservation_id;
use proptest::prelude::*;
use proptest::test_runner::RngSeed;
use region_api::{Entry, OrderNumber, ReservationId};

fn order(concert: &str, arrival_ms: u64) -> ReservationId {
    ReservationId {
        region: "south-east".parse().unwrap(),
        concert: concert.parse().unwrap(),
        entry: Entry::new(3, 1, 57).unwrap(),
        arrival_ms,
        ..reservation_id()
    }
}

#[test]
fn a_number_fits_no_other_concert_and_no_later_join() {
    // Receipts are printed, so the letters must never change.
    assert_eq!(OrderNumber::of(&order("spring", 1_000)).to_string(), "SOUTH-EAST-3-1-57-QRKD");
    let typed: OrderNumber = " south-east-3-1-57-qrkd ".parse().unwrap();
    assert!(typed.fits(&order("spring", 1_000)));
    assert!(!typed.fits(&order("summer", 1_000)) && !typed.fits(&order("spring", 1_001)));
}

#[test]
fn a_number_without_check_letters_is_read_and_an_incomplete_one_is_not() {
    let fits = |text: &str| text.parse::<OrderNumber>().unwrap().fits(&order("spring", 1_000));
    assert!(fits("SOUTH-EAST-3-1-57") && !fits("EAST-3-1-57") && !fits("SOUTH-EAST-3-1-58"));
    for wrong in ["", "3-1-57", "EAST-3-1", "EAST-3-1-x", "EAST-3-1-KQXM", "EAST-3-1-57-KQX"] {
        assert!(wrong.parse::<OrderNumber>().is_err(), "{wrong}");
    }
}

proptest! {
    #![proptest_config(ProptestConfig { rng_seed: RngSeed::Fixed(1), ..Default::default() })]

    #[test]
    fn a_text_is_refused_or_read_as_it_is_written_again(
        text in "[a-z1-]{1,8}(-[0-9]{1,4}){3}(-[a-zA-Zé]{3,4})?|.{0,20}",
    ) {
        if let Ok(number) = text.parse::<OrderNumber>() {
            prop_assert_eq!(number.to_string().parse::<OrderNumber>(), Ok(number));
        }
    }
}
