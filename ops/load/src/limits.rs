//! Limits of the simulated buyers, each with its reason.

use std::time::Duration;

/// Largest response, with its head and chunk sizes. Far above every page, so it only keeps a faulty
/// server from filling the memory.
pub(crate) const RESPONSE_MAX_BYTES: usize = 4 << 20;
/// Most headers of a response. Several times as many as a node and a proxy send together.
pub(crate) const RESPONSE_HEADERS_MAX: usize = 100;
/// Least free space for a read. A response of the API then takes one system call.
pub(crate) const READ_MIN_BYTES: usize = 8 << 10;
/// Time for a buyer's request, including a new connection. Afterwards the buyer repeats it.
pub(crate) const BUYER_REQUEST_TIMEOUT: Duration = Duration::from_secs(20);
/// Time after which an idle connection is not used again: a firewall may have dropped it silently.
pub(crate) const POOL_IDLE_TIMEOUT: Duration = Duration::from_secs(20);
