//! When the page of a hold offers more time.

/// Remaining time from which more time is offered, seconds.
pub const MORE_TIME_FROM_S: u64 = 120;

/// An offer that the script shows when little time is left.
pub struct MoreTimeOffer {
    /// Remaining time from which it is shown, seconds.
    pub from_s: u64,
    /// Whether it is shown already.
    pub is_due: bool,
}
