//! A region's books and quota on a real PostgreSQL and Redis, without a node.

#![allow(clippy::unwrap_used, reason = "a test may panic")]

extern crate region_node_inventory as inventory;

mod allocator_steps;
mod idle_region;
mod region_books;
mod region_quota;
mod revocations;
