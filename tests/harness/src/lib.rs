//! Local servers, and test regions and clusters made of them.
//!
//! - [`local`] starts PostgreSQL, Redis and other programs, for tests and for `cargo ops up`.
//! - [`cluster`] writes the configuration files, certificates and secrets of a cluster.
//! - [`dns`] and [`edge_client`] ask an edge for a region, and for its reasons.
//! - [`sandbox`] is a payment provider that moves no money.
//! - [`mail_server`] keeps mails instead of delivering them, for tests.
//! - [`mail_viewer`] shows them in a browser, for `cargo ops up`.
//! - [`span_collector`] receives traces.
//! - [`webhook_receiver`] is a seller's own system, which gets webhooks.
//! - [`TestRegion`] is one standalone region, [`TestCluster`] several regions with arbiters,
//!   [`TestEdge`] an edge in front of them. A test can cut their networks and kill them.
//!
//! All servers are the real programs on free loopback ports. Those of tests end with the process
//! that started them.

pub mod cluster;
pub mod dns;
pub mod edge_client;
pub mod local;
pub mod mail_server;
pub mod mail_viewer;
pub mod sandbox;
pub mod span_collector;
pub mod webhook_receiver;

mod cluster_arbiter;
mod link_quality;
mod managed_process;
mod node_process;
mod partition_proxy;
mod region_servers;
mod replaced_servers;
mod test_cluster;
mod test_edge;
mod test_region;

pub use cluster_arbiter::ClusterArbiter;
pub use link_quality::LinkQuality;
pub use managed_process::{ManagedProcess, operator_shell, program};
pub use node_process::RegionNodeProcess;
pub use partition_proxy::PartitionProxy;
pub use region_servers::wait_until_settled;
pub use replaced_servers::ReplacedServers;
pub use test_cluster::{ClusterRegion, TestCluster, TestClusterSpec};
pub use test_edge::{TestEdge, TestEdgeSpec};
pub use test_region::{TestRegion, TestRegionSpec};
