//! The operator's profile, `cluster.json`: addresses, and the paths of credentials, but no secrets.
//!
//! `up`, `init` or a person writes it. An optional part that is absent has its default value, such
//! as an empty path. Commands get such a part through a method whose error names the key.

mod host_names;
#[cfg(test)]
mod tests;

pub use host_names::is_dns_name;

use crate::certificates::CertificateFiles;
use crate::home::ClusterHome;
use crate::secrets::SecretFiles;
use anyhow::{Context as _, Result, anyhow};
use common::database_tls;
use region_api::RegionName;
use serde::{Deserialize, Deserializer, Serialize, de::Error as _};
use serde_json::Value;
use std::net::{Ipv4Addr, SocketAddr};
use std::path::{Path, PathBuf};

/// Reason why a cluster cannot answer a request.
#[derive(Debug, thiserror::Error)]
pub enum ClusterError {
    /// No cluster is running, or it does not answer.
    #[error("{}", common::program_name::in_message(.0))]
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
    /// File with a bearer token for the arbiters' port 9080. Commands use it if there is no
    /// certificate, and then have its role.
    #[serde(default, rename = "people_token_file")]
    pub arbiter_token_file: Option<PathBuf>,
    /// Authority of the arbiters' certificates, for a profile without `operator_certificate`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub arbiter_ca_file: Option<PathBuf>,
    /// The console's own address, for the team.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub console_url: Option<String>,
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
    #[serde(default, alias = "key_ring_file")]
    pub master_keys_file: PathBuf,
    /// Folder for the records of simulated buyers. `verify` compares the books with them.
    #[serde(default)]
    pub records_folder: PathBuf,
}

/// A region in `cluster.json`.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub struct RegionAccess {
    pub region: RegionName,
    /// Base URL for buyers.
    #[serde(deserialize_with = "base_url")]
    pub public: String,
    /// Base URL for operators.
    #[serde(deserialize_with = "base_url")]
    pub admin: String,
    /// The same for each further node.
    #[serde(default, skip_serializing_if = "Vec::is_empty", deserialize_with = "base_urls")]
    pub admins: Vec<String>,
    /// Whether a provider, Patroni or Sentinel decides the failovers of PostgreSQL and Redis.
    #[serde(default, skip_serializing_if = "is_absent")]
    pub managed_elsewhere: bool,
    /// Authority of the certificate at `admin`, if that is not a public one.
    pub admin_ca_file: Option<PathBuf>,
    /// Location for the choice by distance: latitude and longitude in degrees.
    #[serde(default)]
    pub position: Option<[f64; 2]>,
    /// File with the operators' bearer token.
    pub operator_token_file: PathBuf,
    /// File with the door staff's bearer token.
    #[serde(default)]
    pub door_token_file: PathBuf,
    /// File with the public keys that verify tickets offline (PEM).
    #[serde(default)]
    pub ticket_public_key_file: PathBuf,
    /// Access to the database.
    #[serde(default, skip_serializing_if = "is_absent")]
    pub postgres: PostgresAccess,
    /// Access to the queue.
    #[serde(default, skip_serializing_if = "is_absent")]
    pub redis: RedisAccess,
    /// Folder of the node's configuration, log and state.
    #[serde(default)]
    pub node_folder: PathBuf,
}

/// An edge in `cluster.json`.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(from = "host_names::EdgeJson", into = "host_names::EdgeJson")]
pub struct EdgeAccess {
    /// Name of the edge.
    pub edge: String,
    /// Address for DNS, over UDP and TCP.
    pub dns: SocketAddr,
    /// `name:port`, which replaces `dns`.
    pub dns_name: Option<String>,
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
    #[serde(rename = "address", deserialize_with = "base_url")]
    pub peer_url: String,
    /// Base URL for operators with a token.
    #[serde(rename = "people", deserialize_with = "base_url")]
    pub operator_url: String,
    /// Folder of the log and snapshots.
    #[serde(default)]
    pub data_dir: PathBuf,
}

/// Connection data of a region's PostgreSQL, for the region's role.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(from = "host_names::PostgresJson", into = "host_names::PostgresJson")]
pub struct PostgresAccess {
    /// IP address.
    pub host: Ipv4Addr,
    /// DNS name or IPv6 address, which replaces `host`.
    pub host_name: Option<String>,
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
    /// DNS name or IPv6 address, which replaces `standby_host`.
    pub standby_host_name: Option<String>,
    /// Further servers, on the same port.
    pub other_hosts: Vec<String>,
    /// Role for failovers and backups, if it is not `postgres`.
    pub superuser: Option<String>,
    /// File with the password of that role.
    pub superuser_password_file: Option<PathBuf>,
    /// Authority of the servers' certificates. In a profile that was read, `None` means no TLS.
    pub ca_file: Option<PathBuf>,
}

/// Connection data of a region's Redis.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct RedisAccess {
    /// URL without the password.
    pub url: String,
    /// URL of the second server. After a failover it is the primary.
    pub replica_url: Option<String>,
    /// URLs of further servers.
    #[serde(default, skip_serializing_if = "is_absent")]
    pub other_urls: Vec<String>,
    /// Name of the user, unless it is the default one.
    #[serde(default, skip_serializing_if = "is_absent")]
    pub user: Option<String>,
    pub password_file: PathBuf,
    /// Authority of the servers' certificates. In a profile that was read, `None` means no TLS.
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

fn is_absent<T: Default + PartialEq>(part: &T) -> bool {
    *part == T::default()
}

/// Returns an optional part, or an error that names its key.
fn required<'a, T: Default + PartialEq>(part: &'a T, key: &str) -> Result<&'a T> {
    if is_absent(part) { Err(ClusterError::missing_key(key).into()) } else { Ok(part) }
}

fn base_url<'de, D: Deserializer<'de>>(input: D) -> Result<String, D::Error> {
    let text = String::deserialize(input)?;
    let is_http = |url: reqwest::Url| matches!(url.scheme(), "http" | "https");
    // An address that an operator does not use may be empty.
    if text.is_empty() || reqwest::Url::parse(&text).is_ok_and(is_http) {
        return Ok(text.trim_end_matches('/').to_owned());
    }
    Err(D::Error::custom("expected a URL that begins with https:// or http://"))
}

fn base_urls<'de, D: Deserializer<'de>>(input: D) -> Result<Vec<String>, D::Error> {
    #[derive(Deserialize)]
    struct BaseUrl(#[serde(deserialize_with = "base_url")] String);
    Ok(Vec::<BaseUrl>::deserialize(input)?.into_iter().map(|url| url.0).collect())
}

impl ClusterError {
    /// The error of a command that needs an absent part of the profile.
    pub fn missing_key(key: &str) -> Self {
        Self::Missing(format!(
            "this command needs {key}: add it to the installation's file (boxoffice.toml) and run \
             `cargo ops init FILE`, or to cluster.json if you wrote that yourself"
        ))
    }
}

impl RegionAccess {
    /// Base URLs of the operators' ports of all nodes.
    pub fn admin_urls(&self) -> Vec<String> {
        std::iter::once(&self.admin).chain(&self.admins).cloned().collect()
    }

    /// Access to the database, for a command that needs it.
    pub fn required_postgres(&self) -> Result<&PostgresAccess> {
        required(&self.postgres, &format!("`postgres` of the region {}", self.region))
    }

    /// Access to the queue, for a command that needs it.
    pub fn required_redis(&self) -> Result<&RedisAccess> {
        required(&self.redis, &format!("`redis` of the region {}", self.region))
    }
}

impl EdgeAccess {
    /// `host:port` for DNS, as the profile has it.
    pub fn dns_server(&self) -> String {
        self.dns_name.clone().unwrap_or_else(|| self.dns.to_string())
    }

    /// Resolves [`Self::dns_server`]. Prefers IPv4, which every operator's machine has.
    pub async fn dns_address(&self) -> Result<SocketAddr> {
        let Some(name) = &self.dns_name else { return Ok(self.dns) };
        let found = tokio::net::lookup_host(name.as_str()).await;
        let found = found.with_context(|| format!("resolving {name}"))?;
        found.min_by_key(SocketAddr::is_ipv6).with_context(|| format!("{name} has no address"))
    }

    /// The file with the operators' token, for a command that needs it.
    pub fn required_token_file(&self) -> Result<&PathBuf> {
        required(&self.operator_token_file, &format!("`operator_token_file` of {}", self.edge))
    }
}

/// No access.
impl Default for PostgresAccess {
    fn default() -> Self {
        Self {
            host: Ipv4Addr::UNSPECIFIED,
            host_name: None,
            port: host_names::POSTGRES_PORT,
            user: String::new(),
            database: String::new(),
            password_file: PathBuf::new(),
            standby_host: None,
            standby_host_name: None,
            other_hosts: Vec::new(),
            superuser: None,
            superuser_password_file: None,
            ca_file: None,
        }
    }
}

impl PostgresAccess {
    /// Names or addresses of all servers. Empty if the profile has no access.
    pub fn hosts(&self) -> Vec<String> {
        let first = (!is_absent(self)).then(|| self.first_host());
        first.into_iter().chain(self.second_host()).chain(self.other_hosts.clone()).collect()
    }

    fn first_host(&self) -> String {
        self.host_name.clone().unwrap_or_else(|| self.host.to_string())
    }

    fn second_host(&self) -> Option<String> {
        self.standby_host_name.clone().or_else(|| self.standby_host.map(|host| host.to_string()))
    }
}

impl RedisAccess {
    /// URLs of all servers. Empty if the profile has no access.
    pub fn urls(&self) -> Vec<String> {
        let first = (!is_absent(self)).then_some(&self.url);
        first.into_iter().chain(&self.replica_url).chain(&self.other_urls).cloned().collect()
    }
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
    /// Reads the profile. Relative paths in it count from its folder.
    pub fn read(home: &ClusterHome) -> Result<Self> {
        let file = home.cluster_file();
        let text = match std::fs::read_to_string(&file) {
            Ok(text) => text,
            Err(error) if error.kind() == std::io::ErrorKind::NotFound => {
                let why = format!(
                    "no cluster is running ({} does not exist): start one with `cargo ops up`, \
                     or name the folder of your profile with --home",
                    file.display()
                );
                return Err(ClusterError::Unreachable(why).into());
            }
            Err(error) => return Err(error).with_context(|| format!("reading {}", file.display())),
        };
        // Some editors begin a file with a byte order mark.
        let text = text.trim_start_matches('\u{feff}');
        let mut profile =
            Self::parse(text).map_err(|error| anyhow!("{}: {error}", file.display()))?;
        for unknown in profile.unknown_keys(text)? {
            eprintln!("warning: {}: ignoring the unknown key {unknown}", file.display());
        }
        profile.resolve_authorities();
        profile.resolve_paths(home.path(), &std::env::current_dir().unwrap_or_default());
        Ok(profile)
    }

    fn parse(text: &str) -> Result<Self> {
        let mut json = serde_json::Deserializer::from_str(text);
        let profile = serde_path_to_error::deserialize(&mut json)?;
        json.end()?;
        Ok(profile)
    }

    /// The keys in `text` that had no effect. They are no error: another release may know them.
    fn unknown_keys(&self, text: &str) -> Result<Vec<String>> {
        let (written, known) = (serde_json::from_str::<Value>(text)?, serde_json::to_value(self)?);
        let omitted = [Value::Null, Value::Bool(false), Value::Array(Vec::new())];
        let (mut pending, mut unknown) = (vec![(String::new(), &written, &known)], Vec::new());
        while let Some((path, written, known)) = pending.pop() {
            for (at, item) in written.as_array().into_iter().flatten().enumerate() {
                pending.push((format!("{path}[{at}]"), item, &known[at]));
            }
            for (key, value) in written.as_object().into_iter().flatten() {
                let path = if path.is_empty() { key.clone() } else { format!("{path}.{key}") };
                match known.get(key) {
                    Some(known) => pending.push((path, value, known)),
                    None if omitted.contains(value) || key == "key_ring_file" => {}
                    None => unknown.push(path),
                }
            }
        }
        Ok(unknown)
    }

    /// Replaces the words and the default of each database's `ca_file`.
    fn resolve_authorities(&mut self) {
        for RegionAccess { postgres, redis, .. } in &mut self.regions {
            postgres.ca_file =
                database_tls::authority_file(postgres.ca_file.as_deref(), &postgres.hosts());
            redis.ca_file = database_tls::authority_file(redis.ca_file.as_deref(), &redis.urls());
        }
    }

    /// Earlier releases counted from the working folder. One choice holds for all paths, so that a
    /// single missing file is never replaced by that of another cluster.
    fn resolve_paths(&mut self, folder: &Path, working_folder: &Path) {
        let mut paths = vec![&mut self.master_keys_file, &mut self.records_folder];
        paths.extend(&mut self.arbiter_token_file);
        paths.extend(&mut self.arbiter_ca_file);
        paths.extend(self.arbiters.iter_mut().map(|arbiter| &mut arbiter.data_dir));
        paths.extend(self.stripe.as_mut().map(|stripe| &mut stripe.key_file));
        if let Some(files) = &mut self.operator_certificate {
            paths.extend([&mut files.ca_file, &mut files.certificate_file, &mut files.key_file]);
        }
        if let Some(sandbox) = &mut self.sandbox {
            paths.extend([&mut sandbox.secret_key_file, &mut sandbox.control_token_file]);
        }
        for edge in &mut self.edges {
            paths.extend([&mut edge.operator_token_file, &mut edge.folder]);
            paths.extend(&mut edge.admin_ca_file);
        }
        for region in &mut self.regions {
            paths.extend([&mut region.operator_token_file, &mut region.door_token_file]);
            paths.extend([&mut region.ticket_public_key_file, &mut region.node_folder]);
            paths.extend([&mut region.postgres.password_file, &mut region.redis.password_file]);
            paths.extend(&mut region.admin_ca_file);
            paths.extend(&mut region.postgres.superuser_password_file);
            paths.extend(&mut region.postgres.ca_file);
            paths.extend(&mut region.redis.ca_file);
        }

        paths.retain(|path| path.is_relative() && !path.as_os_str().is_empty());
        let has_any = |base: &Path| paths.iter().any(|path| base.join(path.as_path()).exists());
        let base =
            if !has_any(folder) && has_any(working_folder) { working_folder } else { folder };
        for path in paths {
            *path = base.join(path.as_path());
        }
    }

    /// Whether `up` runs this cluster. Only then may an error advise that command.
    pub fn is_local(&self) -> bool {
        self.sandbox.is_some() && self.regions.iter().any(|region| region.node_folder.is_dir())
    }

    /// What an error advises if servers do not answer.
    pub fn start_advice(&self) -> &'static str {
        match self.is_local() {
            true => "see the servers' logs, or run `cargo ops up`",
            false => "see the servers' logs, and their addresses in cluster.json",
        }
    }

    /// The file with the master keys, for a command that needs it.
    pub fn required_master_keys_file(&self) -> Result<&PathBuf> {
        required(&self.master_keys_file, "`master_keys_file`")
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
