//! The region's queue on a real Redis.

#![allow(clippy::unwrap_used, reason = "a test may panic")]

extern crate region_node_queue as queue;

mod queue_cluster;
mod queue_faults;
mod queue_outcomes;
mod queue_support;
