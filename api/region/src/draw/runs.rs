//! The runs of adjacent seats in the terms: `7x4+12` for four runs of 7 seats and one of 12, or
//! `@1` for those of the first tier. The nights of a tour thus name their hall once.

use super::lines::{LineError, TermsPool, parse_number};
use crate::limits::{SEAT_RUNS_PER_CONCERT_MAX, SEATS_PER_MAP_MAX};

/// The only spelling of `runs` after the `earlier` tiers.
pub(super) fn spell_runs(runs: &[u32], earlier: &[TermsPool]) -> String {
    if let Some(index) = earlier.iter().position(|pool| pool.runs == runs) {
        return format!("@{}", index + 1);
    }
    let groups = runs.chunk_by(|one, next| one == next).map(|group| match group.len() {
        1 => group[0].to_string(),
        count => format!("{}x{count}", group[0]),
    });
    Vec::from_iter(groups).join("+")
}

pub(super) fn parse_runs(text: &str, earlier: &[TermsPool]) -> Result<Vec<u32>, LineError> {
    let mut runs: Vec<u32> = Vec::new();
    if let Some(number) = text.strip_prefix('@') {
        runs.extend(&earlier[parse_number("an earlier tier", number, 1, earlier.len())? - 1].runs);
    } else {
        for group in text.split('+') {
            let (length, count) = group.split_once('x').unwrap_or((group, "1"));
            let length = parse_number("the length of a run", length, 1, SEATS_PER_MAP_MAX)?;
            let most = SEAT_RUNS_PER_CONCERT_MAX - runs.len();
            let count = parse_number("the count of further runs", count, 1, most)?;
            runs.extend(std::iter::repeat_n(length, count));
        }
    }
    if runs.is_empty() || spell_runs(&runs, earlier) != text {
        return Err(LineError("the runs of a tier are not spelled as the format demands".into()));
    }
    Ok(runs)
}
