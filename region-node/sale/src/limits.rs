//! Bounds of the sale's rules, each with its reason.

use std::time::Duration;

/// Polls of one reservation by its owner within [`POLL_WINDOW_MS`]. One more voids the reservation.
pub(crate) const POLLS_MAX: u32 = 20;
/// Period over which polls are counted: long enough for a page that is reloaded several times.
pub const POLL_WINDOW_MS: u64 = 10_000;

/// Pause between polls at the head of the queue: a hold is noticed within its first seconds.
pub const POLL_PAUSE_MIN_MS: u64 = 5_000;
/// Pause between polls far back: a million buyers then poll 33,000 times a second.
pub(crate) const POLL_PAUSE_MAX_MS: u64 = 30_000;
/// From this queue position on the pause is the longest: even at 5,000 decisions a second the
/// buyer's turn is 10 s away.
pub(crate) const POLL_FAR_POSITION: u64 = 50_000;

/// Wait for a turn from which overload is high: the goal for the latency of a join.
pub(crate) const OVERLOAD_HIGH_WAIT_MS: u64 = 250;
/// Wait for a turn from which overload is severe: buyers notice it at every page.
pub(crate) const OVERLOAD_SEVERE_WAIT_MS: u64 = 1_000;
/// Time after which the overload level falls by a step. A longer pause reduces the load only after
/// the normal one has passed, so this exceeds [`POLL_PAUSE_MIN_MS`].
pub(crate) const OVERLOAD_STEP_MS: u64 = 10_000;
/// Longest pause between polls during overload: that of a page in a hidden tab.
pub(crate) const OVERLOAD_POLL_PAUSE_MAX_MS: u64 = 60_000;

/// Half-life of the average rate of decisions: it bridges the pause between two batches and follows
/// a change of speed within seconds.
pub(crate) const DECISION_RATE_HALF_LIFE_MS: u64 = 10_000;
/// Longest wait that is estimated, a day: the rate of decisions does not stay the same for longer.
pub(crate) const ESTIMATED_WAIT_MAX_MS: u64 = 86_400_000;

/// Time without an answer after which tickets are held without asking a region: twice the time of a
/// restart.
pub const PEER_SKIPPED_AFTER: Duration = Duration::from_secs(10);
/// Interval of asking such a region again.
pub const SKIPPED_PEER_ASKED_EVERY: Duration = Duration::from_secs(1);
/// Longest pause between two failed questions that count as one silence: longer than the time for
/// an answer and the pause before a buyer is considered again.
pub const PEER_SILENCE_GAP_MAX: Duration = Duration::from_secs(6);
/// Time for a region to say what buyers have there. Nothing is held meanwhile.
pub const PEER_ANSWER_TIMEOUT: Duration = Duration::from_secs(3);
/// Longest pause before a buyer is considered again about whom another region was deciding.
pub const BUSY_BUYER_PAUSE_MAX: Duration = Duration::from_secs(2);
/// How long other regions wait for the decision about a buyer, if the announcement is not
/// withdrawn. A batch must begin its transaction in the first half; the second is as long as a
/// transaction may take.
pub const HOLD_INTENT_LIFE: Duration = Duration::from_mins(2);

/// Free seats of a tier up to which a waiting list calls one party at a time. More come from added
/// rows, which have runs for all, and each call takes some seconds.
pub(crate) const SCARCE_SEATS_MAX: u64 = 20;

/// Unused time of which a gate may still spend the rate. An allocator looks at a waiting queue once
/// a second; 3 s would be 5 % of a minute.
pub(crate) const ADMISSION_BURST_US: i64 = 2_000_000;

/// Time for which passes ask for all their pools at once: enough for one return and one grant.
pub(crate) const PASS_ASKS_FOR_ALL_MS: u64 = 1_500;
/// Time for which a pass keeps its other pools while one does not arrive. Far longer than a move
/// takes, or two regions would exchange their parts again and again.
pub(crate) const PASS_KEEPS_PARTS_MS: u64 = 10_000;
