//! The JSON form of the parts in which one key takes an IP address or a DNS name. The public types
//! have a field for each.

use super::{EdgeAccess, PostgresAccess, is_absent};
use serde::{Deserialize, Deserializer, Serialize, de::Error as _};
use std::net::{IpAddr, Ipv4Addr, SocketAddr};
use std::path::PathBuf;

pub(super) const POSTGRES_PORT: u16 = 5432;

/// Whether the text is a DNS name. The last label is no number, so a mistyped address is none.
pub fn is_dns_name(text: &str) -> bool {
    let is_label = |label: &str| {
        (1..=63).contains(&label.len())
            && label.bytes().all(|byte| byte.is_ascii_alphanumeric() || b"-_".contains(&byte))
            && !label.starts_with('-')
            && !label.ends_with('-')
    };
    let text = text.strip_suffix('.').unwrap_or(text);
    let last = text.rsplit('.').next().unwrap_or_default();
    text.len() <= 253 && text.split('.').all(is_label) && last.parse::<u64>().is_err()
}

#[derive(Serialize, Deserialize)]
struct Host(#[serde(deserialize_with = "host")] String);

fn host<'de, D: Deserializer<'de>>(input: D) -> Result<String, D::Error> {
    let text = String::deserialize(input)?;
    if is_dns_name(&text) || text.parse::<IpAddr>().is_ok() {
        return Ok(text);
    }
    Err(D::Error::custom("expected an IP address or a DNS name, without a port"))
}

fn host_and_port<'de, D: Deserializer<'de>>(input: D) -> Result<String, D::Error> {
    let text = String::deserialize(input)?;
    let is_named = |(name, port): (&str, &str)| is_dns_name(name) && port.parse::<u16>().is_ok();
    if text.parse::<SocketAddr>().is_ok() || text.split_once(':').is_some_and(is_named) {
        return Ok(text);
    }
    Err(D::Error::custom("expected a host and a port, such as ns1.example.com:53"))
}

#[derive(Serialize, Deserialize)]
pub(super) struct PostgresJson {
    host: Host,
    port: Option<u16>,
    #[serde(default)]
    user: String,
    database: String,
    #[serde(default)]
    password_file: PathBuf,
    standby_host: Option<Host>,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    other_hosts: Vec<Host>,
    #[serde(skip_serializing_if = "is_absent")]
    superuser: Option<String>,
    superuser_password_file: Option<PathBuf>,
    ca_file: Option<PathBuf>,
}

impl From<PostgresJson> for PostgresAccess {
    fn from(json: PostgresJson) -> Self {
        let split = |Host(text)| match text.parse::<Ipv4Addr>() {
            Ok(address) => (Some(address), None),
            Err(_) => (None, Some(text)),
        };
        let (host, host_name) = split(json.host);
        let (standby_host, standby_host_name) = json.standby_host.map(split).unwrap_or_default();
        Self {
            host: host.unwrap_or(Ipv4Addr::UNSPECIFIED),
            host_name,
            port: json.port.unwrap_or(POSTGRES_PORT),
            user: json.user,
            database: json.database,
            password_file: json.password_file,
            standby_host,
            standby_host_name,
            other_hosts: json.other_hosts.into_iter().map(|host| host.0).collect(),
            superuser: json.superuser,
            superuser_password_file: json.superuser_password_file,
            ca_file: json.ca_file,
        }
    }
}

impl From<PostgresAccess> for PostgresJson {
    fn from(access: PostgresAccess) -> Self {
        Self {
            host: Host(access.first_host()),
            standby_host: access.second_host().map(Host),
            port: Some(access.port),
            user: access.user,
            database: access.database,
            password_file: access.password_file,
            other_hosts: access.other_hosts.into_iter().map(Host).collect(),
            superuser: access.superuser,
            superuser_password_file: access.superuser_password_file,
            ca_file: access.ca_file,
        }
    }
}

#[derive(Serialize, Deserialize)]
pub(super) struct EdgeJson {
    edge: String,
    #[serde(deserialize_with = "host_and_port")]
    dns: String,
    #[serde(deserialize_with = "super::base_url")]
    admin: String,
    admin_ca_file: Option<PathBuf>,
    zone: String,
    #[serde(default)]
    operator_token_file: PathBuf,
    #[serde(default)]
    folder: PathBuf,
}

impl From<EdgeJson> for EdgeAccess {
    fn from(json: EdgeJson) -> Self {
        let EdgeJson { edge, dns, admin, admin_ca_file, zone, operator_token_file, folder } = json;
        let (dns, dns_name) = match dns.parse::<SocketAddr>() {
            Ok(address) => (address, None),
            Err(_) => (SocketAddr::from((Ipv4Addr::UNSPECIFIED, 0)), Some(dns)),
        };
        Self { edge, dns, dns_name, admin, admin_ca_file, zone, operator_token_file, folder }
    }
}

impl From<EdgeAccess> for EdgeJson {
    fn from(access: EdgeAccess) -> Self {
        let dns = access.dns_server();
        let EdgeAccess { edge, admin, admin_ca_file, zone, operator_token_file, folder, .. } =
            access;
        Self { edge, dns, admin, admin_ca_file, zone, operator_token_file, folder }
    }
}
