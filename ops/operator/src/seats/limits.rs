//! Limits of `ops seats`, each with its reason. Those of a map are in `region_api::limits`.

use std::time::Duration;

/// A file. pretix's editor writes about 400 bytes per seat, so 100,000 seats fit.
pub(super) const FILE_MAX_BYTES: u64 = 45 << 20;
/// Time for which a dry run looks for a stored map. The cluster need not run.
pub(super) const DRY_RUN_LOOKUP: Duration = Duration::from_secs(3);
