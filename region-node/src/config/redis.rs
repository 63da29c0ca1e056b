//! `[redis]` of the node configuration: the servers of the region's queue.

use common::config::check_rules;
use common::database_tls;
use common_api::{Checked, InvalidField};
use serde::Deserialize;
use std::path::PathBuf;

use crate::limits;

/// `[redis]`
#[derive(Debug, Clone, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct RedisConfig {
    /// `redis://host:port` of the server and its replicas, or of some nodes of a cluster.
    pub urls: Vec<String>,
    /// User name, if Redis uses ACLs.
    pub username: Option<String>,
    /// File with the password.
    pub password_file: Option<PathBuf>,
    /// Authority of the servers' certificates: a file, `"system"`, or `"off"` for no TLS. Default:
    /// `"system"` if a server is beyond loopback, else `"off"`.
    pub ca_file: Option<PathBuf>,
    /// Whether the servers form a Redis Cluster.
    #[serde(default)]
    pub cluster: bool,
    /// Replicas that must confirm a join before the response `202`.
    #[serde(default)]
    pub wait_replicas: u32,
    /// Longest wait for an answer of Redis, from 1000 (the default) to 60000. Joins fail after it.
    /// A longer wait tolerates a slow disk, but delays the change to a promoted replica.
    #[serde(default = "response_timeout_ms")]
    pub response_timeout_ms: u64,
}

impl RedisConfig {
    /// The file that `ca_file` stands for. `None` means no TLS.
    pub(crate) fn authority_file(&self) -> Option<PathBuf> {
        database_tls::authority_file(self.ca_file.as_deref(), &self.urls)
    }
}

fn response_timeout_ms() -> u64 {
    limits::REDIS_RESPONSE_TIMEOUT_MS
}

impl Checked for RedisConfig {
    fn check(&self) -> Result<(), InvalidField> {
        check_rules([
            (!self.urls.is_empty(), "redis.urls", "must name at least one server"),
            (
                !self.urls.iter().any(|url| url.starts_with("rediss:")),
                "redis.urls",
                "must begin with redis://; `redis.ca_file` decides about TLS",
            ),
            (
                (1_000..=60_000).contains(&self.response_timeout_ms),
                "redis.response_timeout_ms",
                "must be between 1000 and 60000",
            ),
        ])
    }
}
