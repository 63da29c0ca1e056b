//! Buyers who choose seats, during faults and after them. All times are virtual.

use quota_simulator::SeatChoiceResults;

#[test]
fn wishes_survive_faults_and_are_served_within_a_second_after_them() {
    let results = SeatChoiceResults::measure(0..16);
    assert!(results.problems.is_empty(), "{:#?}", results.problems);
    assert!(results.wait_ms(95).unwrap() < 1_000, "{:?}", results.calm);

    let SeatChoiceResults { with_faults, calm, .. } = &results;
    assert!(with_faults.waits_ms.len() > 20 && with_faults.timed_out > 0, "{with_faults:?}");
    assert!(calm.waits_ms.len() > 200 && calm.lost > 0 && calm.local > 0, "{calm:?}");
}
