//! Tests of a running node under the small arbiter of the tests of `inventory`.

#[allow(dead_code, reason = "the tests of `inventory` use the rest")]
#[path = "../../inventory/tests/region_quota/arbiter.rs"]
mod arbiter;
#[path = "../../inventory/tests/region_quota/certificates.rs"]
mod certificates;
mod crash_points;
mod operators;
