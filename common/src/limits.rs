//! Limits of the shared server code, each with its reason. Those of connections are in
//! `connections`.

use std::time::Duration;

/// Longest `x-request-id` accepted from a client: a UUID has 36 bytes, a trace id 32.
pub const REQUEST_ID_SIZE_MAX_BYTES: usize = 64;
/// When a client should try again after `overloaded` or `unavailable`: a restart of most servers
/// takes this long.
pub const RETRY_AFTER: Duration = Duration::from_secs(2);
/// Between two clean-ups of the metrics recorder, which buffers every histogram sample until then.
pub const METRICS_UPKEEP_INTERVAL: Duration = Duration::from_secs(5);
/// Between two looks at the certificates. They last for months.
pub const CERTIFICATE_CHECK_INTERVAL: Duration = Duration::from_secs(60);
/// Certificates that expire sooner cause warnings. A month is enough to renew them by hand.
pub const CERTIFICATE_WARNING_S: i64 = 30 * 86_400;
/// Between two of these warnings.
pub const CERTIFICATE_WARNING_INTERVAL: Duration = Duration::from_secs(86_400);
