//! Limits of the shared server code, each with its reason. Those of connections are in
//! `connections`.

use std::time::Duration;

/// Longest `x-request-id` accepted from a client: a UUID has 36 bytes, a trace id 32.
pub(crate) const REQUEST_ID_SIZE_MAX_BYTES: usize = 64;
/// When a client should try again after `overloaded` or `unavailable`: a restart of most servers
/// takes this long.
pub const RETRY_AFTER: Duration = Duration::from_secs(2);
/// Between two clean-ups of the metrics recorder, which buffers every histogram sample until then.
pub(crate) const METRICS_UPKEEP_INTERVAL: Duration = Duration::from_secs(5);
/// Certificates in a file that all count: an old and a new chain of four each.
pub(crate) const CERTIFICATE_CHAIN_MAX: usize = 8;
/// Between two looks at the certificates. They last for months.
pub const CERTIFICATE_CHECK_INTERVAL: Duration = Duration::from_mins(1);
/// Certificates that expire sooner cause warnings. A month is enough to renew them by hand.
pub(crate) const CERTIFICATE_WARNING_S: i64 = 30 * 86_400;
/// Between two of these warnings.
pub(crate) const CERTIFICATE_WARNING_INTERVAL: Duration = Duration::from_hours(24);
/// How long a connection waits for its client: for the next request, and until a response was read.
pub(crate) const IDLE_TIMEOUT: Duration = Duration::from_secs(15);
/// Request line and headers, bytes: four times two cookies, a bearer token and the usual browser
/// headers.
pub const HEADER_MAX_BYTES: usize = 16 * 1024;
/// Pause after a failure to accept a connection, so that the loop does not take a whole processor.
pub(crate) const ACCEPT_RETRY: Duration = Duration::from_millis(50);
/// Time for requests in progress at shutdown.
pub const DRAIN_TIMEOUT: Duration = Duration::from_secs(20);
/// Connections to the operators' port: a few operators and a metrics scraper.
pub(crate) const ADMIN_CONNECTIONS_MAX: usize = 256;
/// Between two looks at the files of certificates and key rings. They have a few kilobytes, and
/// revoked keys must be refused soon.
pub const FILE_RELOAD_INTERVAL: Duration = Duration::from_secs(2);

/// Interval of the metric of free space: a usual interval of Prometheus.
pub(crate) const DISK_CHECK_INTERVAL: Duration = Duration::from_secs(15);

/// A larger disk counts as this size, so that 90 GB free of 2 TB is no finding: a sale writes no
/// more to a large disk than to a small one.
pub(crate) const DISK_COUNTED_BYTES: f64 = (100_u64 << 30) as f64;

/// Longest header of the PROXY protocol, bytes. Balancers of clouds send about a hundred.
pub(crate) const PROXY_HEADER_MAX_BYTES: usize = 4_096;
