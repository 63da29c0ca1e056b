//! A local cluster: its folders, configurations, secrets and certificates, and clients for its
//! servers. [`ClusterFile`] describes a running one.

pub mod arbiter_client;
pub mod arbiter_config;
pub mod certificate_facts;
pub mod certificates;
pub mod chart;
pub mod client;
mod cluster_file;
pub mod dns;
pub mod edge_client;
pub mod edge_config;
pub mod home;
pub mod layout;
pub mod legacy;
pub mod node_config;
pub mod persons;
pub mod secrets;
pub mod shop_key;

pub use cluster_file::{
    ArbiterAccess, ClusterError, ClusterFile, EdgeAccess, PostgresAccess, RedisAccess,
    RegionAccess, SandboxAccess, StripeAccess, is_dns_name,
};
pub use secrets::read_secret;
