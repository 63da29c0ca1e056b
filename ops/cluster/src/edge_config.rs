//! Writes the configuration file of an edge.

use crate::EdgeAccess;
use crate::home::source_root;
use crate::layout::{EDGES, ZONE};
use crate::secrets::SecretFiles;
use anyhow::{Context as _, Result};
use serde::Serialize;
use std::net::{IpAddr, SocketAddr};
use std::path::{Path, PathBuf};

const NAMESERVERS: [IpAddr; EDGES.len()] = [IpAddr::V4(EDGES[0]), IpAddr::V4(EDGES[1])];

/// A region in an edge's configuration.
#[derive(Debug, Clone, PartialEq)]
pub struct EdgeRegion {
    /// Name of the region.
    pub name: String,
    /// IP addresses that buyers receive.
    pub addresses: Vec<IpAddr>,
    /// Location for the choice by distance: latitude and longitude in degrees.
    pub position: [f64; 2],
    /// Address for buyers.
    pub public: SocketAddr,
    /// Address for operators.
    pub admin: SocketAddr,
}

/// Settings of an edge. Settings not listed here keep the edge's default.
#[derive(Debug, Clone, Copy)]
pub struct EdgeConfig<'a> {
    /// Address for DNS queries, over UDP and TCP.
    pub dns: SocketAddr,
    /// Address for operators.
    pub admin: SocketAddr,
    /// File with the operators' bearer token.
    pub operator_token_file: &'a Path,
    /// The cluster's secrets, of which an edge gets the regions' reader tokens.
    pub secrets: &'a SecretFiles,
    /// File with the secret for DNS cookies.
    pub cookies_file: &'a Path,
    /// DNS zone. Buyers resolve its own name.
    pub zone: &'a str,
    /// IP addresses of all name servers of the zone.
    pub nameservers: &'a [IpAddr],
    /// Regions that buyers are sent to.
    pub regions: &'a [EdgeRegion],
    /// Interval of the health checks. Default: the edge's.
    pub check_every_ms: Option<u64>,
}

#[derive(Serialize)]
struct EdgeConfigFile<'a> {
    listen: [SocketAddr; 1],
    admin: SocketAddr,
    admin_token_file: &'a Path,
    state_folder: &'a str,
    zone: ZoneSection<'a>,
    answers: AnswersSection<'a>,
    geo: GeoSection,
    #[serde(skip_serializing_if = "Option::is_none")]
    health: Option<HealthSection>,
    region: Vec<RegionSection<'a>>,
}

#[derive(Serialize)]
struct ZoneSection<'a> {
    name: &'a str,
    contact: String,
    nameservers: Vec<NameserverSection>,
}

#[derive(Serialize)]
struct NameserverSection {
    name: String,
    addresses: [IpAddr; 1],
}

#[derive(Serialize)]
struct AnswersSection<'a> {
    cookie_secret_file: &'a Path,
    rate: RateSection,
}

#[derive(Serialize)]
struct RateSection {
    exempt: [&'static str; 1],
}

#[derive(Serialize)]
struct GeoSection {
    databases: [&'static str; 1],
}

#[derive(Serialize)]
struct HealthSection {
    interval_ms: u64,
}

#[derive(Serialize)]
struct RegionSection<'a> {
    name: &'a str,
    addresses: &'a [IpAddr],
    position: [f64; 2],
    ready_url: String,
    status_url: String,
    status_token_file: PathBuf,
}

/// File name of the country database. It is expected beside the configuration file.
pub const DATABASE: &str = "country.mmdb";

/// Reads the country database from the source tree.
pub fn read_database() -> Result<Vec<u8>> {
    let file = source_root().join("edge/data").join(DATABASE);
    std::fs::read(&file).with_context(|| format!("reading {}", file.display()))
}

impl<'s> EdgeConfig<'s> {
    /// An edge with the zone and the name servers of a local cluster.
    pub fn new(
        dns: SocketAddr,
        admin: SocketAddr,
        secrets: &'s SecretFiles,
        regions: &'s [EdgeRegion],
    ) -> Self {
        Self {
            dns,
            admin,
            operator_token_file: &secrets.edge_token,
            secrets,
            cookies_file: &secrets.edge_cookies,
            zone: ZONE,
            nameservers: &NAMESERVERS,
            regions,
            check_every_ms: None,
        }
    }

    /// Describes the edge as in `cluster.json`.
    pub fn access(&self, name: &str, folder: PathBuf) -> EdgeAccess {
        EdgeAccess {
            edge: name.to_owned(),
            dns: self.dns,
            dns_name: None,
            admin: format!("http://{}", self.admin),
            zone: self.zone.to_owned(),
            operator_token_file: self.operator_token_file.to_owned(),
            folder,
            admin_ca_file: None,
        }
    }

    /// Returns the file's text, which contains paths of secrets but no secrets.
    pub fn text(&self) -> Result<String> {
        let nameserver = |(address, number): (&IpAddr, usize)| NameserverSection {
            name: format!("ns{number}.{}", self.zone),
            addresses: [*address],
        };
        let file = EdgeConfigFile {
            listen: [self.dns],
            admin: self.admin,
            admin_token_file: self.operator_token_file,
            state_folder: "state",
            zone: ZoneSection {
                name: self.zone,
                contact: format!("hostmaster.{}", self.zone),
                nameservers: self.nameservers.iter().zip(1..).map(nameserver).collect(),
            },
            // Simulated buyers of many networks send their queries from loopback, so it has no rate
            // limit.
            answers: AnswersSection {
                cookie_secret_file: self.cookies_file,
                rate: RateSection { exempt: ["127.0.0.0/8"] },
            },
            geo: GeoSection { databases: [DATABASE] },
            health: self.check_every_ms.map(|interval_ms| HealthSection { interval_ms }),
            region: self.regions.iter().map(|region| self.region(region)).collect::<Result<_>>()?,
        };
        Ok(format!(
            "# Written by `cargo ops`; changes are overwritten.\n{}",
            toml::to_string(&file)?
        ))
    }

    fn region<'a>(&'a self, region: &'a EdgeRegion) -> Result<RegionSection<'a>> {
        Ok(RegionSection {
            name: &region.name,
            addresses: &region.addresses,
            position: region.position,
            ready_url: format!("http://{}/readyz", region.public),
            // Reports load and stock.
            status_url: format!("http://{}/v1/status", region.admin),
            status_token_file: self.secrets.of(&region.name.parse()?).reader_token,
        })
    }
}
