//! Limits of the sandbox, with their reasons.

use std::time::Duration;

/// Stored payment intents, checkout sessions and customers. Twice those of `bench tour` at full
/// size. Each takes about 900 bytes, with its idempotency key.
pub(crate) const PAYMENTS_MAX: usize = 2_000_000;
/// Undelivered events. Further events are dropped; regions find such payments by polling.
pub(crate) const EVENTS_MAX: u64 = 200_000;
/// Size of a request body: a form with a few fields.
pub(crate) const BODY_SIZE_MAX_BYTES: usize = 64 * 1024;
/// Metadata entries per payment; Stripe's limit.
pub(crate) const METADATA_MAX: usize = 50;
/// Characters of a metadata key; Stripe's limit.
pub(crate) const METADATA_KEY_MAX: usize = 40;
/// Characters of a metadata value; Stripe's limit.
pub(crate) const METADATA_VALUE_MAX: usize = 500;
/// Length of an idempotency key; Stripe's limit.
pub(crate) const IDEMPOTENCY_KEY_MAX: usize = 255;
/// Concurrent requests; further ones wait in the listener's backlog.
pub(crate) const IN_FLIGHT_MAX: usize = 1024;
/// Concurrent webhook deliveries to one URL. A region stores up to 256 webhooks in one transaction,
/// so fewer deliveries would make buyers wait at an opening.
pub(crate) const DELIVERIES_IN_FLIGHT_MAX: usize = 256;
/// Rows per page of `GET /control/payments`.
pub(crate) const PAGE_MAX: usize = 10_000;
/// Objects per page of a list, unless the request says otherwise; Stripe's default.
pub(crate) const LIST_DEFAULT: i64 = 10;
/// Largest number of objects per page of a list; Stripe's limit.
pub(crate) const LIST_MAX: usize = 100;
/// Line items of a checkout session; Stripe's limit.
pub(crate) const LINE_ITEMS_MAX: usize = 100;
/// Shortest and longest time that a checkout session can be open; Stripe's limits. The shortest one
/// is a minute less here, because the request takes time.
pub(crate) const SESSION_S: std::ops::RangeInclusive<i64> = 29 * 60..=24 * 3600;
/// Timeout of a webhook delivery.
pub(crate) const DELIVERY_TIMEOUT: Duration = Duration::from_secs(10);
/// Largest accepted number of copies of an event.
pub(crate) const COPIES_MAX: u32 = 20;
/// Largest accepted delay.
pub(crate) const DELAY_MAX_MS: u64 = 600_000;
/// Calls per second of an account; Stripe's limit.
pub(crate) const CALLS_PER_S: std::num::NonZeroU32 =
    std::num::NonZeroU32::new(100).expect("100 is not zero");
/// Calls per second to one endpoint; Stripe's limit.
pub(crate) const ENDPOINT_CALLS_PER_S: u32 = 25;
/// Amount of a card payment; Stripe's limit.
pub(crate) const AMOUNT_MAX: i64 = 999_999_999_999;
/// How long a token of the check for humans works, as at Turnstile.
pub(super) const HUMAN_CHECK_TOKEN_MS: u64 = 300_000;
/// Unused tokens that are kept, in about 10 MB. A further one replaces the oldest.
pub(super) const HUMAN_CHECK_TOKENS_MAX: usize = 100_000;
