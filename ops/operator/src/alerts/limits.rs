//! Limits of the alerts. Waits are counted in rounds, so that a wrong clock does not change them.

use std::time::Duration;

/// Rounds that must see a finding before its alert. A restart or an election is shorter.
pub(super) const ROUNDS_TO_BEGIN: u32 = 3;
/// Rounds in a row without a finding before its end. A fault that comes and goes has one alert.
pub(super) const ROUNDS_TO_END: u32 = 12;
/// Rounds between two heartbeats: a minute, the shortest period of most monitoring services.
pub(super) const ROUNDS_PER_HEARTBEAT: u64 = 6;
/// Undelivered alerts of one channel. Above this, the oldest are dropped.
pub(super) const WAITING_ALERTS_MAX: usize = 100;
/// Time for one delivery. A channel that hangs delays the next round by this.
pub(super) const DELIVERY_TIMEOUT: Duration = Duration::from_secs(10);
/// Refusals of an alert's content before only its subject is sent. One may be a passing fault.
pub(super) const REFUSALS_BEFORE_SUBJECT: u32 = 3;
/// Length of that subject, which names every finding of the alert.
pub(super) const SHORT_SUBJECT_MAX_BYTES: usize = 200;
/// Length of a text for ntfy, which turns more than 4,096 bytes into a file, and for Google Chat.
pub(super) const TEXT_MAX_BYTES: usize = 4_000;
/// Discord refuses more than 2,000 characters.
pub(super) const DISCORD_TEXT_MAX_BYTES: usize = 2_000;
