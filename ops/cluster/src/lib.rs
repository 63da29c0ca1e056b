//! What all commands stand on.
//!
//! - A cluster's folders, configurations, secrets and certificates, and clients for its servers.
//!   [`ClusterFile`] describes a running one.
//! - A command's [`CommandContext`], its [`output`] and its [`CommandFailure`].
//! - The [`packages`] and the databases of this [`machine`].

pub mod arbiter_client;
pub mod arbiter_config;
pub mod certificate_facts;
pub mod certificates;
pub mod chart;
pub mod client;
pub mod clock;
mod cluster_file;
pub mod command_run;
pub mod concert;
mod context;
pub mod crowd_journal;
pub mod dns;
pub mod edge_client;
pub mod edge_config;
mod failure;
pub mod home;
pub mod layout;
pub mod legacy;
pub mod living_regions;
pub mod machine;
pub mod node_config;
pub mod output;
pub mod packages;
pub mod persons;
pub mod sandbox_beacon;
pub mod seat_maps;
pub mod secrets;
pub mod shop_key;

pub use cluster_file::{
    ArbiterAccess, ClusterError, ClusterFile, EdgeAccess, PostgresAccess, RedisAccess,
    RegionAccess, SandboxAccess, StripeAccess, is_dns_name,
};
pub use context::CommandContext;
pub use failure::CommandFailure;
pub use secrets::read_secret;
