//! A full cluster: three regions, each with HAProxy, two nodes, and PostgreSQL and Redis with
//! standbys; three arbiters; two edges; the sandbox payment provider.
//!
//! `ops docker up` runs one in containers. Drills run one in containers or as processes, with the
//! same configuration.

pub mod configuration;
pub(crate) mod docker_cli;
mod failover_managers;
pub mod layout;
mod running;
mod server_folder;
mod server_runner;
pub(crate) mod session_priority;

pub use running::FullCluster;
pub use server_runner::RunMode;
