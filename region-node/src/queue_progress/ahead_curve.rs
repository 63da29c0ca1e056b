//! Reduces the positions of a whole queue to a few points, between which clients interpolate.
//!
//! Buyers arrive in bursts, so equal steps would fit badly. Each new point halves the buyers of the
//! segment with the largest relative error.

use crate::limits;

#[derive(Clone, Copy)]
struct AheadPoint {
    time_ms: u64,
    ahead: u64,
}

struct CurveSegment {
    from: AheadPoint,
    middle: AheadPoint,
    to: AheadPoint,
}

impl CurveSegment {
    /// `None` if no point fits between the two.
    fn between(from: AheadPoint, to: AheadPoint, ahead_at: &impl Fn(u64) -> u64) -> Option<Self> {
        if to.time_ms - from.time_ms < 2 || to.ahead - from.ahead < 2 {
            return None;
        }
        let half = from.ahead.midpoint(to.ahead);
        let middle = first_with(half, from.time_ms + 1, to.time_ms - 1, ahead_at);
        Some(Self { from, middle, to })
    }

    /// A part of the segment's size counts too, because its middle may fit by chance.
    fn relative_error(&self) -> f64 {
        let Self { from, middle, to } = self;
        let size = (to.ahead - from.ahead) as f64;
        let share = (middle.time_ms - from.time_ms) as f64 / (to.time_ms - from.time_ms) as f64;
        let error = (size * share - (middle.ahead - from.ahead) as f64).abs();
        (error + size / 32.0) / from.ahead.max(limits::FAR_BACK_AHEAD) as f64
    }
}

/// The earliest point in a period with at least `ahead` buyers, or else its last.
fn first_with(
    ahead: u64,
    mut from_ms: u64,
    mut to_ms: u64,
    ahead_at: &impl Fn(u64) -> u64,
) -> AheadPoint {
    while from_ms < to_ms {
        let middle_ms = from_ms.midpoint(to_ms);
        if ahead_at(middle_ms) < ahead {
            from_ms = middle_ms + 1;
        } else {
            to_ms = middle_ms;
        }
    }
    AheadPoint { time_ms: from_ms, ahead: ahead_at(from_ms) }
}

/// Ascending pairs of a time and the value of `ahead_at`, which must never fall.
pub(super) fn sample(ahead_at: impl Fn(u64) -> u64) -> Vec<[u64; 2]> {
    let last = first_with(ahead_at(u64::MAX), 0, u64::MAX, &ahead_at);
    if last.ahead == 0 {
        return Vec::new();
    }
    let time_ms = first_with(1, 0, last.time_ms, &ahead_at).time_ms.saturating_sub(1);
    let first = AheadPoint { time_ms, ahead: 0 };

    let mut points = vec![first, last];
    let mut segments = Vec::from_iter(CurveSegment::between(first, last, &ahead_at));
    while points.len() < limits::PROGRESS_POINTS_MAX
        && let Some(CurveSegment { from, middle, to }) = segments.pop()
    {
        points.push(middle);
        segments.extend(CurveSegment::between(from, middle, &ahead_at));
        segments.extend(CurveSegment::between(middle, to, &ahead_at));
        segments.sort_by(|one, other| one.relative_error().total_cmp(&other.relative_error()));
    }

    points.sort_by_key(|point| point.time_ms);
    points.iter().map(|point| [point.time_ms, point.ahead]).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    const OPENING_MS: u64 = 1_800_000_000_000;

    fn sample_of(arrivals_ms: &[u64]) -> Vec<[u64; 2]> {
        sample(|time_ms| arrivals_ms.partition_point(|&at| at < time_ms) as u64)
    }

    #[test]
    fn positions_far_back_err_by_a_few_percent_however_the_crowd_arrived() {
        let steady = |buyer: u64| buyer;
        let fading = |buyer: u64| (-4_000.0 * (1.0 - buyer as f64 / 1e5).ln()) as u64;
        let late_group = |buyer: u64| buyer / 10 + buyer / 95_000 * 3_600_000;
        let three_bursts = |buyer: u64| buyer / 10 + buyer / 33_334 * 600_000;
        for after_ms in [steady, fading, late_group, three_bursts] {
            let arrivals_ms: Vec<u64> = (0..100_000).map(|no| OPENING_MS + after_ms(no)).collect();
            let points = sample_of(&arrivals_ms);
            assert_eq!(points.len(), limits::PROGRESS_POINTS_MAX);

            for (buyer, &at) in arrivals_ms.iter().enumerate().skip(2_000).step_by(7) {
                let next = points.partition_point(|&[time_ms, _]| time_ms <= at);
                let ([from_ms, from], [to_ms, to]) = (points[next - 1], points[next]);
                let ahead = (from + (to - from) * (at - from_ms) / (to_ms - from_ms)) as usize;
                assert!(ahead.abs_diff(buyer) < buyer * 3 / 100, "{ahead} for {buyer}");
            }
        }
    }

    #[test]
    fn an_empty_queue_has_no_points_and_a_single_moment_two() {
        assert!(sample_of(&[]).is_empty());
        assert_eq!(sample_of(&[OPENING_MS; 9]), [[OPENING_MS, 0], [OPENING_MS + 1, 9]]);
    }
}
