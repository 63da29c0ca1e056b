//! Servers on this machine, and temporary regions and clusters made of them.
//!
//! - [`servers`] starts PostgreSQL, Redis and other programs, for tests and for `cargo ops up`.
//! - [`cluster_plan`] describes a cluster and writes its files; [`server_start`] runs its programs.
//! - [`TestRegion`] is one standalone region, [`TestCluster`] several regions with arbiters. A test
//!   or a bench can cut their networks and kill them.
//! - [`span_collector`] receives traces.
//!
//! All servers are the real programs on loopback addresses. Those of tests end with the process
//! that started them.

pub mod cluster_plan;
pub mod server_start;
pub mod servers;
pub mod shifted_clock;
pub mod span_collector;

mod cluster_arbiter;
mod link_quality;
mod managed_process;
mod node_process;
mod node_tls;
mod partition_proxy;
mod region_servers;
mod replaced_servers;
mod sandbox_beacon;
mod state_wait;
mod test_cluster;
mod test_region;

pub use cluster_arbiter::ClusterArbiter;
pub use link_quality::LinkQuality;
pub use managed_process::{ManagedProcess, operator_shell, program};
pub use node_process::RegionNodeProcess;
pub use node_tls::NodeTls;
pub use partition_proxy::PartitionProxy;
pub use region_servers::count_pending_work;
pub use region_servers::{add_region_database, free_address, wait_until_settled};
pub use replaced_servers::ReplacedServers;
pub use state_wait::StateWait;
pub use test_cluster::{ClusterRegion, TestCluster, TestClusterSpec};
pub use test_region::{TestRegion, TestRegionSpec};
