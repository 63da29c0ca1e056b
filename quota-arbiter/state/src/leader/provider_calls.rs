//! Divides the calls that the payment provider accepts between the regions.
//!
//! Each region gets its part with the answer to a heartbeat. A small part is reserved for it, so
//! that it can continue without contact. The regions in contact get the rest by the calls that wait
//! there. When buyers come to another region, or another arbiter leads, the sum may exceed the
//! limit until all regions have a new answer, which takes one or two heartbeats.

use std::collections::BTreeMap;

use arbiter_api::ProviderCalls;
use quota_protocol::RegionId;

/// Part of the calls that is reserved for all regions, in equal parts.
const RESERVED_PERCENT: u64 = 20;

/// The part of `region`. `regions` is the number of all regions; `waiting` has the calls that wait
/// in those in contact.
pub(super) fn divide(
    calls_per_s: u32,
    regions: usize,
    waiting: &BTreeMap<RegionId, u64>,
    region: &RegionId,
) -> ProviderCalls {
    let (total, regions) = (u64::from(calls_per_s) * 60, regions.max(1) as u64);
    let reserved = total * RESERVED_PERCENT / 100 / regions;
    let divided = total - reserved * regions;
    let all_waiting: u64 = waiting.values().sum();
    let by_demand = match waiting.get(region) {
        None => 0,
        Some(_) if all_waiting == 0 => divided / waiting.len() as u64,
        Some(calls) => divided * calls / all_waiting,
    };
    let to_u32 = |calls| u32::try_from(calls).unwrap_or(u32::MAX);
    ProviderCalls {
        per_min: to_u32(reserved + by_demand),
        reserved_per_min: to_u32(reserved),
        endpoint_permille: None,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_calls_go_to_the_regions_where_calls_wait() {
        let names = ["east", "west", "south"].map(|name| name.parse::<RegionId>().unwrap());
        let check = |waiting: &[u64], expected: [u32; 3]| {
            let waiting: BTreeMap<_, _> =
                names.iter().copied().zip(waiting.iter().copied()).collect();
            let parts = names.map(|name| divide(50, 3, &waiting, &name));
            assert!(parts.iter().all(|part| part.reserved_per_min == 200), "{parts:?}");
            assert_eq!(parts.map(|part| part.per_min), expected);
            assert!(expected.iter().sum::<u32>() <= 50 * 60);
        };
        check(&[0, 0, 0], [1_000, 1_000, 1_000]);
        check(&[900, 0, 0], [2_600, 200, 200]);
        check(&[900, 300, 0], [2_000, 800, 200]);
        // South has no contact: its reserved part stays free.
        check(&[0, 0], [1_400, 1_400, 200]);
    }
}
