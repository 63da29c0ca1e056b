//! The developers' laboratory: benches, drills, the simulation, containers and packages.
//!
//! Depends on the pure crates and on the servers' public interfaces, never on a server's
//! internals, so that what it measures and verifies is seen from outside.

pub mod bench;
pub mod docker;
pub mod drill;
pub mod full_cluster;
pub mod package;
pub mod simulate;
pub mod test_sale;
