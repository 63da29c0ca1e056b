//! Description of a local cluster in `cluster.json`: all addresses, and the paths of the operator's
//! credentials.
//!
//! Only `up` writes the file, when all servers are ready. All other commands read it. It contains
//! no secrets.

use crate::certificates::CertificateFiles;
use crate::home::ClusterHome;
use crate::secrets::SecretFiles;
use anyhow::{Context as _, Result};
use region_api::RegionName;
use serde::{Deserialize, Serialize};
use std::net::{Ipv4Addr, SocketAddr};
use std::path::PathBuf;

/// Reason why a cluster cannot answer a request.
#[derive(Debug, thiserror::Error)]
pub enum ClusterError {
    /// No cluster is running, or it does not answer.
    #[error("{0}")]
    Unreachable(String),
    /// The cluster has no such server.
    #[error("{0}")]
    Missing(String),
}

/// Content of `cluster.json`.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub struct ClusterFile {
    /// Regions, in the order of their start.
    pub regions: Vec<RegionAccess>,
    /// Name servers that send buyers to regions.
    #[serde(default)]
    pub edges: Vec<EdgeAccess>,
    /// Arbiters. Empty for standalone regions.
    #[serde(default)]
    pub arbiters: Vec<ArbiterAccess>,
    /// Certificate of the operator, for the arbiters' port 7400.
    #[serde(default)]
    pub operator_certificate: Option<CertificateFiles>,
    /// File with the operators' bearer token for the arbiters' port 9080.
    #[serde(default, rename = "people_token_file")]
    pub arbiter_token_file: Option<PathBuf>,
    /// Sandbox payment provider.
    pub sandbox: Option<SandboxAccess>,
    /// The real payment provider. Audits ask it instead of the sandbox.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub stripe: Option<StripeAccess>,
    /// Base URL of the pages that show the mails to buyers.
    #[serde(default)]
    pub mail_viewer: Option<String>,
    /// File with the keys from which the regions' rings are derived. The alias lets `down` read an
    /// older cluster.
    #[serde(alias = "key_ring_file")]
    pub master_keys_file: PathBuf,
    /// Folder for the records of simulated buyers. `verify` compares the books with them.
    pub records_folder: PathBuf,
}

/// A region in `cluster.json`.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub struct RegionAccess {
    /// Name of the region.
    pub region: RegionName,
    /// Base URL for buyers.
    pub public: String,
    /// Base URL for operators.
    pub admin: String,
    /// Authority of the certificate at `admin`, if that is not a public one.
    pub admin_ca_file: Option<PathBuf>,
    /// Location for the choice by distance: latitude and longitude in degrees.
    #[serde(default)]
    pub position: Option<[f64; 2]>,
    /// File with the operators' bearer token.
    pub operator_token_file: PathBuf,
    /// File with the door staff's bearer token.
    pub door_token_file: PathBuf,
    /// File with the public keys that verify tickets offline (PEM).
    pub ticket_public_key_file: PathBuf,
    /// Access to the database.
    pub postgres: PostgresAccess,
    /// Access to the queue.
    pub redis: RedisAccess,
    /// Folder of the node's configuration, log and state.
    pub node_folder: PathBuf,
}

/// An edge in `cluster.json`.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct EdgeAccess {
    /// Name of the edge.
    pub edge: String,
    /// Address for DNS, over UDP and TCP.
    pub dns: SocketAddr,
    /// Base URL for operators.
    pub admin: String,
    /// Authority of the certificate at `admin`, if that is not a public one.
    pub admin_ca_file: Option<PathBuf>,
    /// DNS zone. Buyers resolve its own name.
    pub zone: String,
    /// File with the operators' bearer token.
    pub operator_token_file: PathBuf,
    /// Folder of the edge's configuration, log and state.
    pub folder: PathBuf,
}

/// An arbiter in `cluster.json`.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct ArbiterAccess {
    /// Raft id.
    pub id: u64,
    /// Base URL for regions, other arbiters and operators with a certificate.
    #[serde(rename = "address")]
    pub peer_url: String,
    /// Base URL for operators with a token.
    #[serde(rename = "people")]
    pub operator_url: String,
    /// Folder of the log and snapshots.
    pub data_dir: PathBuf,
}

/// Connection data of a region's PostgreSQL, for the region's role.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct PostgresAccess {
    /// IP address.
    pub host: Ipv4Addr,
    /// Port number.
    pub port: u16,
    /// Role name.
    pub user: String,
    /// Database name.
    pub database: String,
    /// File with the role's password.
    pub password_file: PathBuf,
    /// Address of the second server, on the same port. After a failover it is the primary.
    pub standby_host: Option<Ipv4Addr>,
    /// File with the password of the role `postgres`, for failovers and backups.
    pub superuser_password_file: Option<PathBuf>,
    /// Authority of the servers' certificates. With it, all connections use TLS.
    pub ca_file: Option<PathBuf>,
}

/// Connection data of a region's Redis.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct RedisAccess {
    /// URL without the password.
    pub url: String,
    /// URL of the second server. After a failover it is the primary.
    pub replica_url: Option<String>,
    /// File with the password.
    pub password_file: PathBuf,
    /// Authority of the servers' certificates. With it, all connections use TLS.
    pub ca_file: Option<PathBuf>,
}

/// Stripe in `cluster.json`.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct StripeAccess {
    /// Base URL: `https://api.stripe.com`.
    pub url: String,
    /// File with an API key that may read payment intents, charges and disputes.
    pub key_file: PathBuf,
}

/// The sandbox payment provider in `cluster.json`.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct SandboxAccess {
    /// Base URL.
    pub url: String,
    /// File with the seller's API key.
    pub secret_key_file: PathBuf,
    /// File with the bearer token of the control interface.
    pub control_token_file: PathBuf,
}

impl SandboxAccess {
    /// Describes the provider at `url`, which uses these secrets.
    pub fn of(url: String, secrets: &SecretFiles) -> Self {
        Self {
            url,
            secret_key_file: secrets.payment_key.clone(),
            control_token_file: secrets.sandbox_control_token.clone(),
        }
    }
}

impl ClusterFile {
    /// Reads the description of the running cluster.
    pub fn read(home: &ClusterHome) -> Result<Self> {
        let file = home.cluster_file();
        let text = match std::fs::read_to_string(&file) {
            Ok(text) => text,
            Err(error) if error.kind() == std::io::ErrorKind::NotFound => {
                let why = format!(
                    "no cluster is running ({} does not exist): start one with `cargo ops up`",
                    file.display()
                );
                return Err(ClusterError::Unreachable(why).into());
            }
            Err(error) => return Err(error).with_context(|| format!("reading {}", file.display())),
        };
        serde_json::from_str(&text)
            .with_context(|| format!("{} was not written by `cargo ops up`", file.display()))
    }

    /// Replaces the file atomically.
    pub fn write(&self, home: &ClusterHome) -> Result<()> {
        let (file, text) = (home.cluster_file(), serde_json::to_string_pretty(self)? + "\n");
        common::files::replace_durably(&file, text.as_bytes())
            .with_context(|| format!("writing {}", file.display()))
    }

    /// Returns a region by name, or the first one.
    pub fn region(&self, name: Option<&RegionName>) -> Result<&RegionAccess> {
        let found = match name {
            Some(name) => self.regions.iter().find(|region| region.region == *name),
            None => self.regions.first(),
        };
        let names: Vec<&str> = self.regions.iter().map(|region| region.region.as_str()).collect();
        found.ok_or_else(|| {
            ClusterError::Missing(format!(
                "no such region in this cluster; it has: {}",
                names.join(", ")
            ))
            .into()
        })
    }
}
