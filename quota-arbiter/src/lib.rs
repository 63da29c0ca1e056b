//! The quota arbiter: the issuer of the quota protocol, replicated by raft on three or five
//! machines.
//!
//! Layers, each usable without the next:
//! - [`arbiter_state::state`]: the replicated state, and how a committed log entry changes it.
//! - [`arbiter_state::leader`]: what the leader derives from the regions' reports.
//! - [`arbiter_raft::raft`]: a pure driver around raft-rs, without disk, network or clock.
//! - [`arbiter_raft::store`]: the durable log.
//! - [`node`]: the thread that owns one of each.
//! - [`http`], [`https_port`], [`tls`] and [`transport`]: the network. It serves the console too.
//! - [`server`]: starts and stops all of it.

pub mod backup;
pub mod backup_signature;
pub mod channel_tokens;
pub mod cli;
pub mod config;
mod console_port;
pub mod failpoints;
pub mod http;
pub mod https_port;
mod legacy;
pub mod limits;
pub mod metrics;
pub mod node;
pub mod operator_tokens;
pub mod server;
pub mod tls;
pub mod transport;
