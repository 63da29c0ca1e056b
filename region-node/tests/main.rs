//! The region's queue on a real Redis, and the plans of its SQL statements.

#![allow(clippy::unwrap_used, reason = "a test may panic")]

mod node_values;
mod plans;
mod queue_cluster;
mod queue_faults;
mod queue_outcomes;
mod queue_support;
