//! The servers that only tests need, and one import for those that they share with `cargo ops`.
//!
//! - [`mail_server`] keeps mails instead of delivering them.
//! - [`webhook_receiver`] is a seller's own system, which gets webhooks.
//! - [`TestEdge`] is an edge in front of test regions.
//!
//! Everything else comes from `ops/cluster`, `ops/local` and `ops/sandbox`.

pub mod mail_server;
mod test_edge;
pub mod webhook_receiver;

pub use ::cluster::sandbox_beacon::SandboxBeacon;
pub use ::cluster::{self, dns, edge_client};
pub use ::local::{
    ClusterArbiter, ClusterRegion, LinkQuality, ManagedProcess, NodeTls, PartitionProxy,
    RegionNodeProcess, ReplacedServers, StateWait, TestCluster, TestClusterSpec, TestRegion,
    TestRegionSpec, operator_shell, program, servers as local, shifted_clock, span_collector,
    wait_until_settled,
};
pub use ::sandbox::{mail_viewer, payment_provider as sandbox};
pub use test_edge::{TestEdge, TestEdgeSpec};
