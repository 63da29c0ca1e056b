//! What all arbiters compute alike, and what their leader proposes. It has no network, disk or
//! clock, so the server and the simulator run the same code.
//!
//! - [`log_entry`]: the contents of the log.
//! - [`state`]: the replicated state, and how a committed log entry changes it.
//! - [`team`]: the part of it with the people who use the console.
//! - [`leader`]: what the leader derives from the regions' reports.

mod format_version;
pub mod leader;
pub mod limits;
pub mod log_entry;
mod log_feature;
pub mod state;
pub mod team;

pub use format_version::read_version;
