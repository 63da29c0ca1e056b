//! Checks of the settings of PostgreSQL and Redis on which "never twice, never lost" depends.
//!
//! `postgres`, `standbys` and `redis` are the rules, without I/O. `watch` repeats those of
//! PostgreSQL, and the queue repeats those of Redis with each ping. While a finding stops sales,
//! the node accepts no join, makes no hold, opens no payment and issues no ticket.

mod postgres;
mod standbys;
mod watch;

pub use watch::{DatabaseChecker, DatabaseFindings, refuse_shared_sessions};
