//! Tests of the overload level and of its pauses between polls.

use sale::overload::OverloadHistory;
use sale::overload::OverloadLevel::{High, Normal, Severe};

#[test]
fn the_level_rises_at_once_and_falls_in_steps() {
    let mut history = OverloadHistory::default();
    for (now_ms, waited_ms, level) in [
        (0, 249, Normal),
        (1_000, 250, High),
        (2_000, 999, High),
        (3_000, 1_000, Severe),
        (12_999, 250, Severe),
        (13_000, 0, High),
        (22_999, 0, High),
        (23_000, 0, Normal),
        (90_000, 60_000, Severe),
        (110_000, 0, Normal),
    ] {
        history.record(now_ms, waited_ms);
        assert_eq!(history.level(now_ms), level, "at {now_ms}");
    }
}

#[test]
fn overload_extends_the_pause_up_to_a_minute_or_a_third_of_the_hold() {
    for (position, hold_ms, expected_ms) in [
        (Some(0), 600_000, [5_000, 10_000, 20_000]),
        (Some(10_000), 600_000, [10_000, 20_000, 40_000]),
        (None, u64::MAX, [30_000, 60_000, 60_000]),
        (None, 120_000, [30_000, 40_000, 40_000]),
        (Some(0), 30_000, [5_000, 10_000, 10_000]),
        (None, 1_000, [5_000, 5_000, 5_000]),
    ] {
        let pauses_ms = [Normal, High, Severe].map(|level| level.poll_after_ms(position, hold_ms));
        assert_eq!(pauses_ms, expected_ms, "{position:?}, hold of {hold_ms}");
    }
}

#[test]
fn overload_doubles_the_pause_of_a_hold_only_once_its_payment_is_begun() {
    for (is_paying, hold_ms, expected_ms) in [
        (false, 600_000, [5_000, 5_000, 5_000]),
        (true, 600_000, [5_000, 10_000, 10_000]),
        (true, 18_000, [5_000, 6_000, 6_000]),
    ] {
        let pauses = [Normal, High, Severe].map(|it| it.hold_poll_after_ms(is_paying, hold_ms));
        assert_eq!(pauses, expected_ms, "{is_paying}, hold of {hold_ms}");
    }
}
