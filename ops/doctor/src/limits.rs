//! Time limits and thresholds.

use std::time::Duration;

/// Time for a name lookup, or for a connection with its handshake.
pub(crate) const CONNECT_TIMEOUT: Duration = Duration::from_secs(5);
/// Time for a request. A node's diagnosis takes up to eight seconds.
pub(crate) const REQUEST_TIMEOUT: Duration = Duration::from_secs(15);
/// Time for a step of the test purchase, which may need several heartbeats.
pub(crate) const STEP_TIMEOUT: Duration = Duration::from_secs(30);
/// Pause between two attempts at a step. Nodes end a reservation that is polled much more often.
pub(crate) const STEP_PAUSE: Duration = Duration::from_secs(1);
/// The test sale closes after this time, also if the command is interrupted.
pub(crate) const TEST_SALE_MS: u64 = 5 * 60_000;
/// The same for the money path, and the time of its holds: longer than its longest steps.
pub(crate) const MONEY_PATH_SALE_MS: u64 = 15 * 60_000;
/// Time for a person to pay on the provider's page.
pub(crate) const PAYER_TIMEOUT: Duration = Duration::from_mins(5);
/// Time for a test card's dispute or failed refund. Stripe takes about two minutes for the latter.
pub(crate) const BANK_TIMEOUT: Duration = Duration::from_mins(5);
/// Time for a node's trial, which makes up to ten calls.
pub(crate) const TRIAL_TIMEOUT: Duration = Duration::from_mins(1);
/// Pages of the list of concerts that are searched for currencies.
pub(crate) const CONCERT_PAGES_MAX: usize = 20;
/// Minor units on a payment page in a currency that is not on sale: between Stripe's minimum and
/// the methods' maximum in most currencies.
pub(crate) const GUESSED_PRICE: i64 = 100_000;
/// Terms of an SPF record, with all that it includes, that may ask the DNS (RFC 7208, 4.6.4).
pub(crate) const SPF_LOOKUPS_MAX: usize = 10;
/// Requests for one page. A cache keeps it for a second, so it answers one of them itself.
pub(crate) const CACHE_REQUESTS: usize = 4;
/// Longest time for which nodes let a browser keep a page or document that changes during a sale.
pub(crate) const BROWSER_CACHE_MAX_S: u64 = 1;
/// Tickets of the test concert for each region: enough that each gets some in advance.
pub(crate) const TEST_TICKETS: usize = 100;
/// Price of a test ticket: above Stripe's minimum in every currency of an account.
pub(crate) const TEST_PRICE_CENTS: i64 = 500;
/// Largest difference between the clocks of servers, as in the console's readiness list.
pub(crate) const CLOCK_OFFSET_MAX_MS: u64 = 100;
/// The same for the operator's machine, whose clock only dates certificates and new concerts.
pub(crate) const OWN_CLOCK_OFFSET_MAX_MS: u64 = 10_000;
/// Days before its end at which an internal certificate fails, as in the readiness list.
pub(crate) const INTERNAL_FAILURE_DAYS: u64 = 7;
/// Days before its end at which it gets a warning, as in the servers' logs.
pub(crate) const INTERNAL_WARNING_DAYS: u64 = 30;
/// The same for the shop. Public certificates may last only days.
pub(crate) const PUBLIC_FAILURE_DAYS: u64 = 2;
/// ACME clients renew a certificate of 45 days or more earlier than this.
pub(crate) const PUBLIC_WARNING_DAYS: u64 = 14;
