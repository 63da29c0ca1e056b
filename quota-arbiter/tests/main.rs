//! The time that a snapshot takes.

#![allow(clippy::unwrap_used, reason = "a test may panic")]

mod snapshot_pause;
