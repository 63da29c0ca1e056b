//! The arbiters' replicated log. Its entries are bytes: nothing here depends on tickets or regions.
//!
//! - [`mod@raft`]: a pure driver around raft-rs, without disk, network or clock.
//! - [`store`]: the durable log.

pub mod limits;
pub mod raft;
pub mod store;
