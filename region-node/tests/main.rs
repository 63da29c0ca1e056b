//! Tests that need the node's program or constants beside its libraries.
//!
//! Cargo builds the node for a run of all tests only because this test program exists.

#![allow(clippy::unwrap_used, reason = "a test may panic")]

mod node_values;
mod region_quota;
