//! The local servers and the sandbox payment provider, as tests use them.

#![allow(clippy::unwrap_used, reason = "helpers of tests")]

mod local_servers;
mod sandbox;
