//! The arbiter's log on a disk that fails, and the time that a snapshot takes.

#![allow(clippy::unwrap_used, reason = "a test may panic")]

mod disk;
mod disk_driver;
mod disk_store;
mod snapshot_pause;
