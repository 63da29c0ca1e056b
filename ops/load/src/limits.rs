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
/// Time between two groups of buyers who arrive at a rate. In a drill, a group has about two.
pub(crate) const RATE_READ_INTERVAL: Duration = Duration::from_millis(20);
/// How soon a dismissed buyer leaves during a pause, which lasts minutes after unpaid holds.
pub(crate) const DISMISSAL_READ_INTERVAL: Duration = Duration::from_secs(1);
/// Pause between two looks at the mailbox or at an entry of the waiting list: about a round.
pub(crate) const LIST_READ_INTERVAL: Duration = Duration::from_secs(1);
/// Wait for the mail that confirms an entry. The viewer may have dropped it for newer ones.
pub(crate) const LIST_MAIL_WAIT: Duration = Duration::from_mins(2);
/// Age at which a buyer renews the session. The other half of its 30 minutes covers the longest
/// time between two polls, and a payment.
pub(crate) const SESSION_RENEWED_AFTER: Duration = Duration::from_mins(15);
/// Orders that a crowd with touts reads at once at its end: one query of a node, and no overload.
pub(crate) const ORDER_READS_AT_ONCE: usize = 64;

/// Connections of an opening. HAProxy needs two files for each, which usual limits allow.
pub(crate) const OPEN_MAX: usize = 5_000;
/// Time limit for one visit, so that a server that hangs ends the run.
pub(crate) const VISIT_TIME_MAX: Duration = Duration::from_mins(5);
/// Attempts at one request. A server that refuses it for a minute or more is broken, not busy.
pub(crate) const ATTEMPTS_MAX: usize = 60;
/// Pause before another attempt, if the server names none.
pub(crate) const RETRY_PAUSE: Duration = Duration::from_secs(1);
/// More redirects in a row are a loop.
pub(crate) const REDIRECTS_MAX: usize = 5;

/// Active buyers of a tour for each arrival or poll in flight. More requests would only wait in the
/// generator's run queue, and delay the provider and the samples there.
pub(crate) const TOUR_BUYERS_PER_REQUEST: usize = 2;
/// Confirmations of list entries that a tour has in flight. They share the places of payments.
pub(crate) const TOUR_CONFIRMATIONS_AT_ONCE: usize = 64;
/// Shortest pause between polls of a tour. Below half of it, a node voids the reservation.
pub(crate) const TOUR_POLL_PAUSE_MIN: Duration = Duration::from_secs(1);
/// The people of a tour repeat their requests until the bench ends, so this is longer than any run.
pub(crate) const TOUR_TIME_MAX: Duration = Duration::from_hours(7 * 24);
/// Time for a buyer's own connection to open, as in Chromium. An overloaded node lets a handshake
/// wait for up to 25 s.
pub(crate) const HANDSHAKE_TIMEOUT: Duration = Duration::from_secs(30);
