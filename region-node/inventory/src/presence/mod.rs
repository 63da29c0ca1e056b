//! Tickets go to buyers who are there. `docs/design/presence.md` has the rules, and
//! [`sale::presence`] their times.
//!
//! Requests store [`signs`] of life in the deferred queue. The coordinator's [`round`] marks silent
//! buyers as away, and everything that serves or counts the deferred queue leaves those out.
//!
//! Invariants: an answer never asks for a longer pause than the stored time covers. A hold gives
//! way only while its row in `unseen_hold` exists, and that is deleted before anything shows the
//! hold. Neither happens to a buyer during the region's own silence: see [`poll_clock`].

pub(crate) mod away_buyers;
pub mod poll_clock;
pub(crate) mod round;
pub mod signs;

pub use round::{PresenceRounds, run};
