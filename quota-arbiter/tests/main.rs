//! Arbiters as real processes, and the time that a snapshot takes.

#![allow(clippy::unwrap_used, reason = "a test may panic")]

mod arbiter;
mod snapshot_pause;
