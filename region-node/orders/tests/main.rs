//! Payments on a real PostgreSQL. The schema and the plans of SQL statements are tested here too,
//! because this crate sees the statements of `store` and `inventory` as well.

#![allow(clippy::unwrap_used, reason = "a test may panic")]

extern crate region_node_orders as orders;

mod payments;
mod plans;
mod region_database;
