//! The arbiter's log on a disk that fails.

#![allow(clippy::unwrap_used, reason = "a test may panic")]

mod disk;
mod disk_driver;
mod disk_store;
