//! The keys of the installation's file, and the addresses that follow from them.
//!
//! `docs/operations/installation-file.md` explains each key.

use crate::host::{LOOPBACK, NetworkHost};
use common::database_tls;
use ipnet::IpNet;
use operator::backup::BackupPlan;
use region_api::RegionName;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::net::{IpAddr, Ipv4Addr};
use std::num::NonZeroU16;
use toml::{Spanned, Table};
use url::Url;

const ALL_ADDRESSES: IpAddr = IpAddr::V4(Ipv4Addr::UNSPECIFIED);

const BACKUP_FOLDER: &str = "/var/backups/boxoffice";
/// A week. Each backup has the full size of the databases.
const BACKUP_KEEP_DAYS: NonZeroU16 = NonZeroU16::new(7).expect("not zero");

#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct InstallationFile {
    pub(crate) target: Spanned<BundleTarget>,
    #[serde(default)]
    pub(crate) trusted_proxies: Vec<IpNet>,
    pub(crate) sandbox_url: Option<Spanned<Url>>,
    #[serde(rename = "site")]
    pub(crate) sites: Vec<SiteDescription>,
    #[serde(rename = "region")]
    pub(crate) regions: Vec<RegionDescription>,
    /// `[seller]` of all nodes.
    pub(crate) seller: Option<Table>,
    /// `[human_check]` of all nodes.
    pub(crate) human_check: Option<Table>,
    pub(crate) console: Option<ConsoleDescription>,
    pub(crate) mail: Option<MailDescription>,
    pub(crate) dns: Option<ZoneDescription>,
    #[serde(default)]
    pub(crate) arbiters: Table,
    #[serde(default)]
    pub(crate) alerts: AlertsDescription,
    #[serde(default)]
    pub(crate) backup: BackupDescription,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub(crate) enum BundleTarget {
    Systemd,
    Compose,
    Helm,
}

/// A machine, or a region's Kubernetes cluster.
#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct SiteDescription {
    pub(crate) name: Spanned<String>,
    pub(crate) host: Spanned<NetworkHost>,
    pub(crate) listen: Option<IpAddr>,
    pub(crate) shop_listen: Option<IpAddr>,
    pub(crate) console_listen: Option<IpAddr>,
    pub(crate) region: Option<Spanned<RegionName>>,
    #[serde(default)]
    pub(crate) arbiter: bool,
    pub(crate) arbiter_host: Option<NetworkHost>,
    pub(crate) edge: Option<IpAddr>,
    #[serde(default)]
    pub(crate) ports: BTreeMap<PortPurpose, Spanned<NonZeroU16>>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(crate) enum PortPurpose {
    Shop,
    Redirect,
    Acme,
    Node,
    NodeAdmin,
    NodePeer,
    Arbiter,
    /// The arbiter's port for operators with a token.
    Console,
    /// Its port for `[console]`.
    ConsolePublic,
    Dns,
    EdgeAdmin,
    Postgres,
    Redis,
}

#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct RegionDescription {
    pub(crate) name: Spanned<RegionName>,
    pub(crate) url: Spanned<Url>,
    pub(crate) tls: Option<Spanned<ShopServer>>,
    pub(crate) host: Option<NetworkHost>,
    pub(crate) postgres: Option<DatabaseDescription>,
    pub(crate) redis: Option<DatabaseDescription>,
    #[serde(default)]
    pub(crate) managed_elsewhere: bool,
    pub(crate) stripe: Option<StripeDescription>,
    pub(crate) dns: Option<RegionLocation>,
    #[serde(default)]
    pub(crate) node: Table,
    #[serde(default)]
    pub(crate) haproxy: Table,
}

/// The server that ends the buyers' TLS.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "lowercase")]
pub(crate) enum ShopServer {
    Haproxy,
    Node,
}

#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct ConsoleDescription {
    pub(crate) url: Spanned<Url>,
}

/// The seller's PostgreSQL or Redis.
#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct DatabaseDescription {
    pub(crate) hosts: Spanned<Vec<NetworkHost>>,
    pub(crate) port: Option<NonZeroU16>,
    pub(crate) user: Option<String>,
    pub(crate) database: Option<String>,
    pub(crate) password_file: Spanned<String>,
    pub(crate) ca_file: Option<Spanned<String>>,
    pub(crate) superuser: Option<String>,
    pub(crate) superuser_password_file: Option<Spanned<String>>,
}

#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct StripeDescription {
    pub(crate) key_file: Spanned<String>,
    pub(crate) webhook_secret_file: Spanned<String>,
}

#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct MailDescription {
    pub(crate) smtp_url: Spanned<Url>,
    pub(crate) password_file: Option<Spanned<String>>,
    pub(crate) from: String,
}

#[derive(Debug, Default, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub(crate) struct AlertsDescription {
    pub(crate) webhook_url: Option<Spanned<Url>>,
    pub(crate) webhook_format: Option<operator::alerts::WebhookFormat>,
    pub(crate) heartbeat_url: Option<Spanned<Url>>,
    pub(crate) mail_to: Vec<Spanned<String>>,
    /// Takes the place of `[mail]` for alerts.
    pub(crate) mail: Option<MailDescription>,
}

#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct ZoneDescription {
    pub(crate) zone: Spanned<NetworkHost>,
    #[serde(default)]
    pub(crate) edge: Table,
}

#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct RegionLocation {
    pub(crate) addresses: Vec<IpAddr>,
    pub(crate) position: Spanned<[f64; 2]>,
}

#[derive(Debug, Default, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub(crate) struct BackupDescription {
    pub(crate) folder: Option<Spanned<String>>,
    pub(crate) keep_days: Option<NonZeroU16>,
    pub(crate) copy_command: Option<Spanned<String>>,
    pub(crate) skip_regions: Vec<Spanned<RegionName>>,
    pub(crate) continuous: Option<ContinuousDescription>,
}

#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct ContinuousDescription {
    pub(crate) store: Spanned<String>,
    pub(crate) region: Option<Spanned<String>>,
    pub(crate) key_id: Option<Spanned<String>>,
    pub(crate) secret_file: Option<Spanned<String>>,
    pub(crate) ca_file: Option<Spanned<String>>,
}

impl SiteDescription {
    pub(crate) fn name(&self) -> &str {
        self.name.get_ref()
    }

    pub(crate) fn arbiter_host(&self) -> &NetworkHost {
        self.arbiter_host.as_ref().unwrap_or(self.host.get_ref())
    }

    /// The address of the buyers' ports.
    pub(crate) fn shop_address(&self) -> IpAddr {
        let loopback = self.host.get_ref().address().filter(IpAddr::is_loopback);
        self.shop_listen.or(loopback).unwrap_or(ALL_ADDRESSES)
    }

    /// The address at which browsers reach the console.
    pub(crate) fn console_address(&self) -> IpAddr {
        self.console_listen.unwrap_or(self.shop_address())
    }

    pub(crate) fn serves(&self, region: &RegionDescription) -> bool {
        self.region.as_ref().is_some_and(|name| name.get_ref() == region.name())
    }
}

impl DatabaseDescription {
    /// `ca_file`, if it names a file of the seller.
    pub(crate) fn own_authority(&self) -> Option<&Spanned<String>> {
        self.ca_file.as_ref().filter(|it| !database_tls::is_keyword(it.get_ref().as_ref()))
    }

    pub(crate) fn host_names(&self) -> Vec<String> {
        self.hosts.get_ref().iter().map(ToString::to_string).collect()
    }
}

impl ConsoleDescription {
    pub(crate) fn base_url(&self) -> &str {
        self.url.get_ref().as_str().trim_end_matches('/')
    }

    pub(crate) fn name(&self) -> &str {
        self.url.get_ref().host_str().unwrap_or_default()
    }

    pub(crate) fn port(&self) -> u16 {
        self.url.get_ref().port().unwrap_or(443)
    }
}

impl RegionDescription {
    pub(crate) fn name(&self) -> &RegionName {
        self.name.get_ref()
    }

    pub(crate) fn base_url(&self) -> &str {
        self.url.get_ref().as_str().trim_end_matches('/')
    }

    pub(crate) fn has_tls_in_node(&self) -> bool {
        self.tls.as_ref().is_some_and(|server| *server.get_ref() == ShopServer::Node)
    }

    pub(crate) fn uses_https(&self) -> bool {
        self.url.get_ref().scheme() == "https"
    }
}

impl InstallationFile {
    pub(crate) fn target(&self) -> BundleTarget {
        *self.target.get_ref()
    }

    pub(crate) fn backup_plan(&self) -> BackupPlan {
        let BackupDescription { folder, keep_days, copy_command, skip_regions, continuous } =
            &self.backup;
        let own = self.regions.iter().find(|region| region.postgres.is_none());
        BackupPlan {
            folder: folder.as_ref().map_or(BACKUP_FOLDER, |it| it.get_ref().as_str()).into(),
            keep_days: keep_days.unwrap_or(BACKUP_KEEP_DAYS),
            copy_command: copy_command.clone().map(Spanned::into_inner),
            skip_regions: skip_regions.iter().map(|it| it.get_ref().clone()).collect(),
            archived_region: continuous.as_ref().and(own).map(|region| region.name().clone()),
            live_gaps: None,
        }
    }

    pub(crate) fn is_helm(&self) -> bool {
        self.target() == BundleTarget::Helm
    }

    pub(crate) fn region_of(&self, site: &SiteDescription) -> Option<&RegionDescription> {
        self.regions.iter().find(|region| site.serves(region))
    }

    pub(crate) fn sites_of(&self, region: &RegionDescription) -> Vec<&SiteDescription> {
        self.sites.iter().filter(|site| site.serves(region)).collect()
    }

    /// `[console]`, if this site serves it.
    pub(crate) fn console_of(&self, site: &SiteDescription) -> Option<&ConsoleDescription> {
        self.console.as_ref().filter(|_| site.arbiter)
    }

    /// Whether the URLs of shop and console lead to one port of this site, at any address.
    pub(crate) fn has_one_public_port(&self, site: &SiteDescription) -> bool {
        let shop = self.region_of(site).and_then(|it| it.url.get_ref().port_or_known_default());
        self.console_of(site).is_some_and(|console| shop == Some(console.port()))
    }

    /// Whether HAProxy passes the console's connections on, because they arrive with the buyers'.
    pub(crate) fn is_console_behind_proxy(&self, site: &SiteDescription) -> bool {
        self.has_one_public_port(site) && site.console_address() == site.shop_address()
    }

    /// Whether there is one machine, whose servers reach each other on loopback. Its arbiter still
    /// records the machine's name, which later machines need.
    pub(crate) fn is_loopback_only(&self) -> bool {
        let [site] = self.sites.as_slice() else { return false };
        !self.is_helm() && site.listen.is_none() && !site.host.get_ref().is_loopback()
    }

    /// The host that servers and operators connect to in order to reach `host`.
    pub(crate) fn route(&self, host: &NetworkHost) -> NetworkHost {
        if self.is_loopback_only() { NetworkHost::Address(LOOPBACK) } else { host.clone() }
    }

    /// The address of the ports that are not for buyers.
    pub(crate) fn listen_address(&self, site: &SiteDescription) -> IpAddr {
        let own = site.listen.or(self.route(site.host.get_ref()).address());
        own.filter(|_| !self.is_helm()).unwrap_or(ALL_ADDRESSES)
    }

    /// The URL of a port with TLS.
    pub(crate) fn url(&self, site: &SiteDescription, purpose: PortPurpose) -> String {
        let host = match purpose {
            PortPurpose::Arbiter | PortPurpose::Console => site.arbiter_host(),
            _ => site.host.get_ref(),
        };
        self.route(host).https(self.port(site, purpose))
    }

    pub(crate) fn port(&self, site: &SiteDescription, purpose: PortPurpose) -> u16 {
        let shop = self.region_of(site).and_then(|it| it.url.get_ref().port_or_known_default());
        let has_tls_in_node = self.region_of(site).is_some_and(RegionDescription::has_tls_in_node);
        let (on_machine, in_pod) = match purpose {
            PortPurpose::Shop => (shop.unwrap_or(443), 8443),
            PortPurpose::Redirect if has_tls_in_node => (80, 8081),
            PortPurpose::Redirect => (80, 8080),
            PortPurpose::Acme => (8402, 8402),
            PortPurpose::Node => (8080, 8080),
            PortPurpose::NodeAdmin => (9080, 9080),
            PortPurpose::NodePeer => (7400, 7400),
            PortPurpose::Arbiter => (7401, 7400),
            PortPurpose::Console => (9081, 9080),
            PortPurpose::ConsolePublic if self.is_console_behind_proxy(site) => (8403, 8403),
            PortPurpose::ConsolePublic => (self.console.as_ref().map_or(443, |it| it.port()), 8443),
            PortPurpose::Dns => (53, 5353),
            PortPurpose::EdgeAdmin => (9082, 9080),
            // Debian's packages start servers of their own on the usual ports.
            PortPurpose::Postgres => (5442, 5442),
            PortPurpose::Redis => (6389, 6389),
        };
        let default = if self.is_helm() { in_pod } else { on_machine };
        site.ports.get(&purpose).map_or(default, |port| port.get_ref().get())
    }
}
