//! The time on this machine.

use region_api::Timestamp;
use time::OffsetDateTime;

/// The present time.
pub fn now() -> Timestamp {
    Timestamp::from_datetime(OffsetDateTime::now_utc())
}
