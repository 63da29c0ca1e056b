//! The files of each server of a site.
//!
//! A configuration comes from the writers of the crate `cluster`, like that of a local cluster, and
//! then gets TLS, DNS names and the seller's settings. A server's folder contains only the files
//! that its configuration names.

use crate::credentials::{Installation, STRIPE_URL};
use crate::description::{
    BundleTarget, InstallationFile, PortPurpose, RegionDescription, SiteDescription,
    ZoneDescription,
};
use crate::host::LOOPBACK;
use crate::settings::{file_keys, merge, to_toml, with_entries};
use anyhow::{Context as _, Result};
use arbiter_api::CertificateRole;
use cluster::arbiter_config::ArbiterConfig;
use cluster::certificates::CertificateFiles;
use cluster::edge_config::EdgeConfig;
use cluster::node_config::{ALL_ROLES, ArbiterSection, NodeConfig, PeerPortSection};
use cluster::read_secret;
use cluster::sandbox_beacon::SandboxBeacon;
use common::database_tls::{self, SYSTEM_AUTHORITY_FILE};
use ipnet::IpNet;
use serde_json::{Value, json};
use std::collections::{BTreeMap, BTreeSet};
use std::net::{IpAddr, SocketAddr};
use std::path::{Path, PathBuf};

/// The shop's certificate and key on a machine, as `boxoffice-deploy-certificate` writes them.
const SHOP_PEM: &str = "public.pem";
/// The same in a pod, from the chart's `proxy.certificateSecret`.
const POD_CERTIFICATE: &str = "/etc/boxoffice-public/tls.crt";
const POD_KEY: &str = "/etc/boxoffice-public/tls.key";
/// The console's certificate and key, from the same script.
const CONSOLE_PEM: &str = "console-public.pem";

/// Texts by file name.
pub(crate) type FolderTexts = BTreeMap<String, String>;
/// Folders by server: `node`, `proxy`, `arbiter`, `edge`, `postgres` or `redis`.
pub(crate) type ServerFolders = BTreeMap<&'static str, FolderTexts>;

/// Configures the servers of a site, and issues their certificates.
pub(crate) fn of_site(all: &Installation<'_>, site: &SiteDescription) -> Result<ServerFolders> {
    let (file, mut folders) = (all.file, ServerFolders::new());
    let writer = SiteConfigurator { all, file, site };
    let persons = all.persons()?;
    if let Some(region) = file.region_of(site) {
        let entries = persons.iter().map(|it| json!(it.node_entry(region.name()))).collect();
        let further = with_entries(json!(region.node), "admin", "operators", entries);
        folders.insert("node", writer.pack(writer.node(region)?, further)?);
        if !region.has_tls_in_node() {
            let further = json!({ "haproxy": region.haproxy });
            folders.insert("proxy", writer.pack(writer.proxy(region), further)?);
        }
        if region.postgres.is_none() {
            folders.insert("postgres", writer.postgres(region)?);
        }
        if region.redis.is_none() {
            folders.insert("redis", writer.redis(region)?);
        }
    }
    if let Some(member) = all.record.arbiters.get(site.name()) {
        let entries = persons.iter().map(|it| json!(it.arbiter_entry())).collect();
        let further = with_entries(json!(file.arbiters), "operators", "tokens", entries);
        folders.insert("arbiter", writer.pack(writer.arbiter(member.id)?, further)?);
    }
    if let (Some(address), Some(dns)) = (site.edge, &file.dns) {
        folders.insert("edge", writer.pack(writer.edge(address, dns)?, json!(dns.edge))?);
    }
    Ok(folders)
}

struct SiteConfigurator<'a> {
    all: &'a Installation<'a>,
    file: &'a InstallationFile,
    site: &'a SiteDescription,
}

impl SiteConfigurator<'_> {
    fn port(&self, purpose: PortPurpose) -> u16 {
        self.file.port(self.site, purpose)
    }

    fn listen(&self, purpose: PortPurpose) -> SocketAddr {
        SocketAddr::new(self.file.listen_address(self.site), self.port(purpose))
    }

    fn data_folder(&self, server: &str) -> PathBuf {
        match self.file.target() {
            BundleTarget::Systemd => format!("/var/lib/boxoffice-{server}").into(),
            BundleTarget::Compose | BundleTarget::Helm => "/var/lib/boxoffice".into(),
        }
    }

    /// Adds the seller's settings, and collects the files that the result names.
    fn pack(&self, mut config: Value, further: Value) -> Result<FolderTexts> {
        merge(&mut config, further);
        let mut folder = FolderTexts::new();
        for (key, path) in file_keys(&mut config) {
            let arrives_later = key.starts_with("public-tls-")
                && matches!(path.as_str(), SHOP_PEM | POD_CERTIFICATE | POD_KEY)
                || key.starts_with("console-") && path == CONSOLE_PEM;
            let is_keyword = matches!(key.as_str(), "postgres-ca_file" | "redis-ca_file")
                && database_tls::is_keyword(Path::new(path.as_str()));
            if arrives_later || is_keyword || path.as_str() == SYSTEM_AUTHORITY_FILE {
                continue;
            }
            let in_home = Path::new(path.as_str()).strip_prefix(self.all.home.secrets());
            let name = in_home.ok().and_then(Path::file_name);
            // The lists from `upgrade` exceed the size limit of the seller's files.
            let text = match name.is_some() && key.starts_with("legacy") {
                true => read_secret(Path::new(path.as_str()))?,
                false => self.all.source.setting_file(&key, path)?,
            };
            let name = name.map_or(key, |name| name.to_string_lossy().into_owned());
            folder.insert(name.clone(), text);
            *path = name;
        }
        folder.insert("config.toml".to_owned(), to_toml(config)?);
        Ok(folder)
    }

    /// The node's port without TLS, if it can stay on loopback because no other machine calls it.
    fn private_node(&self, region: &RegionDescription) -> Option<SocketAddr> {
        let (file, port) = (self.file, self.port(PortPurpose::Node));
        let is_private = !file.is_helm() && file.dns.is_none() && file.sites_of(region).len() == 1;
        let own = Some(file.listen_address(self.site)).filter(IpAddr::is_loopback);
        is_private.then_some(SocketAddr::new(own.unwrap_or(LOOPBACK), port))
    }

    fn node(&self, region: &RegionDescription) -> Result<Value> {
        let (all, file, name) = (self.all, self.file, region.name());
        let hosts = file.sites_of(region).into_iter().map(|site| site.host.get_ref());
        let hosts: Vec<_> = hosts.chain(&region.host).collect();
        let role = CertificateRole::Region(name.as_str().parse()?);
        let tls = all.certificate(name.as_str(), Some(&role), &hosts)?;
        let arbiters = file.sites.iter().filter(|site| site.arbiter);
        let urls = arbiters.map(|site| file.url(site, PortPurpose::Arbiter)).collect();
        let listen = self.listen(PortPurpose::NodePeer);
        let sandbox = file.sandbox_url.as_ref().map(|url| url.get_ref().as_str());
        let beacon =
            sandbox.map(|url| SandboxBeacon::of(&all.secrets).map(|it| it.node_section(url)));

        let text = NodeConfig {
            region: name,
            state_dir: &self.data_folder("node"),
            roles: &ALL_ROLES,
            worker_threads: None,
            public: self.private_node(region).unwrap_or(self.listen(PortPurpose::Node)),
            admin: self.listen(PortPurpose::NodeAdmin),
            postgres: &all.postgres(region)?,
            redis: &all.redis(region)?,
            secrets: &all.secrets,
            sandbox_url: sandbox.unwrap_or_default(),
            beacon: beacon.transpose()?.as_ref(),
            gate_secret_file: Some(&all.secrets.gate_secret),
            smtp: None,
            peer_port: Some(&PeerPortSection { listen, tls: tls.clone() }),
            peers: &[],
            arbiter: Some(&ArbiterSection { urls, tls: tls.clone(), autonomy_ms: None }),
            capacity: None,
        }
        .text()?;

        // A webhook to an address that regions share reaches only one of them, which forwards it.
        let shops: BTreeSet<_> = file.regions.iter().map(RegionDescription::base_url).collect();
        let to_all = shops.len() == file.regions.len();
        let payments = match region.stripe {
            Some(_) => Some(json!({
                "provider": "stripe",
                "api_url": STRIPE_URL,
                "webhooks_to_all_regions": to_all,
            })),
            None => sandbox.map(|_| json!({ "webhooks_to_all_regions": to_all })),
        };
        let mail = file.mail.as_ref().map(|mail| {
            json!({
                "smtp_url": mail.smtp_url.get_ref(),
                "password_file": mail.password_file.as_ref().map(|name| name.get_ref()),
                "from": mail.from,
                "shop_url": file.dns.as_ref().map(|dns| format!("https://{}", dns.zone.get_ref())),
            })
        });
        let peer_nodes = Some(self.peer_nodes(region)).filter(|nodes| !nodes.is_empty());
        let public_tls = region.has_tls_in_node().then(|| self.public_tls());
        // A container sees only its own volume.
        let has_own_servers = region.postgres.is_none() || region.redis.is_none();
        let disks = (file.target() == BundleTarget::Systemd && has_own_servers)
            .then(|| json!({ "folders": ["/var/lib/postgresql", self.data_folder("redis")] }));
        let changes = json!({
            "disks": disks,
            "public": { "base_url": region.base_url(), "tls": public_tls },
            "admin": {
                "tls": server_tls(&tls),
                "accept_members": file.console.as_ref().map(|_| true),
            },
            "payments": payments,
            "seller": file.seller,
            "mail": mail,
            "human_check": self.human_check(),
            "peers": self.peers(region),
            "peer_nodes": peer_nodes,
        });
        changed(&text, changes)
    }

    /// `[human_check]` with all names of the shop, because a buyer may pass it at any of them.
    fn human_check(&self) -> Option<Value> {
        let mut section = json!(self.file.human_check.as_ref()?);
        let hosts = self.file.regions.iter().filter_map(|region| region.url.get_ref().host_str());
        let zone = self.file.dns.as_ref().map(|dns| dns.zone.get_ref().to_string());
        let names = hosts.map(str::to_owned).chain(zone).map(Value::from);
        match &mut section["hostnames"] {
            Value::Array(further) => further.extend(names),
            absent if absent.is_null() => *absent = names.collect(),
            _ => {}
        }
        Some(section)
    }

    /// `[public.tls]` of a node that takes the proxy's ports and certificate.
    fn public_tls(&self) -> Value {
        let listen = |purpose| SocketAddr::new(self.site.shop_address(), self.port(purpose));
        let acme_client = SocketAddr::new(LOOPBACK, self.port(PortPurpose::Acme));
        let (certificate, key, acme_client) = match self.file.is_helm() {
            true => (POD_CERTIFICATE, POD_KEY, None),
            false => (SHOP_PEM, SHOP_PEM, Some(acme_client)),
        };
        json!({
            "listen": listen(PortPurpose::Shop),
            "redirect_listen": listen(PortPurpose::Redirect),
            "certificate_file": certificate,
            "key_file": key,
            "acme_client": acme_client,
            "clients": { "trusted_proxies": self.file.trusted_proxies },
        })
    }

    fn peers(&self, own: &RegionDescription) -> BTreeMap<String, String> {
        let peer = |region: &RegionDescription| {
            let site = *self.file.sites_of(region).first()?;
            let host = region.host.as_ref().unwrap_or(site.host.get_ref());
            let url = host.https(self.file.port(site, PortPurpose::NodePeer));
            (region.name() != own.name()).then(|| (region.name().to_string(), url))
        };
        self.file.regions.iter().filter_map(peer).collect()
    }

    /// The sites after the first, of each other region that has no `host` for all its nodes.
    fn peer_nodes(&self, own: &RegionDescription) -> BTreeMap<String, Vec<String>> {
        let file = self.file;
        let url = |site: &SiteDescription| {
            site.host.get_ref().https(file.port(site, PortPurpose::NodePeer))
        };
        let further = |region: &RegionDescription| {
            let urls: Vec<_> = file.sites_of(region).into_iter().skip(1).map(url).collect();
            let is_needed = region.name() != own.name() && region.host.is_none();
            (is_needed && !urls.is_empty()).then(|| (region.name().to_string(), urls))
        };
        file.regions.iter().filter_map(further).collect()
    }

    fn arbiter(&self, id: u64) -> Result<Value> {
        let Installation { record, secrets, .. } = self.all;
        let (name, role) = (format!("arbiter-{id}"), CertificateRole::Arbiter(id));
        let join = record.first_arbiters.iter().all(|first| first.id != id);
        let present: Vec<_> = record.arbiters.values().cloned().collect();
        let text = ArbiterConfig {
            id,
            data_dir: &self.data_folder("arbiter"),
            peer_listen: self.listen(PortPurpose::Arbiter),
            operator_listen: self.listen(PortPurpose::Console),
            tls: &self.all.certificate(&name, Some(&role), &[self.site.arbiter_host()])?,
            operator_token_file: &secrets.arbiter_token,
            reader_token_file: &secrets.arbiter_reader_token,
            join,
            members: if join { &present } else { &record.first_arbiters },
            regions: &record.first_regions,
            heartbeat_ms: None,
        }
        .text()?;
        let console = self.file.console_of(self.site).map(|console| {
            let is_behind_proxy = self.file.is_console_behind_proxy(self.site);
            json!({
                "url": console.base_url(),
                "listen": self.console_listen(),
                "certificate_file": CONSOLE_PEM,
                "key_file": CONSOLE_PEM,
                "trusted_proxies": is_behind_proxy.then_some([IpNet::from(LOOPBACK)]),
            })
        });
        changed(&text, json!({ "console": console }))
    }

    fn console_listen(&self) -> SocketAddr {
        let is_behind_proxy = self.file.is_console_behind_proxy(self.site);
        let address = if is_behind_proxy { LOOPBACK } else { self.site.console_address() };
        SocketAddr::new(address, self.port(PortPurpose::ConsolePublic))
    }

    /// A `[[region]]` of an edge or a proxy, with the ports of all nodes.
    fn region_with_nodes(&self, region: &RegionDescription) -> Value {
        let file = self.file;
        let node = |site: &SiteDescription| {
            file.route(site.host.get_ref()).with_port(file.port(site, PortPurpose::Node))
        };
        let all = file.sites_of(region).into_iter().map(node);
        let (nodes, names): (Vec<_>, Vec<_>) = all.partition(|it| it.parse::<SocketAddr>().is_ok());
        json!({ "name": region.name(), "nodes": nodes, "node_names": names })
    }

    fn proxy(&self, region: &RegionDescription) -> Value {
        let mut served = self.region_with_nodes(region);
        served["addresses"] = json!([self.site.shop_address()]);
        if let Some(node) = self.private_node(region) {
            merge(&mut served, json!({ "nodes": [node], "node_names": null }));
        }

        let (port, trusted) = (self.port(PortPurpose::Shop), &self.file.trusted_proxies);
        let mut haproxy = json!({ "port": port, "trusted_proxies": trusted });
        if self.file.is_helm() {
            merge(&mut served, json!({ "nodes": null, "node_names": ["boxoffice-nodes:8080"] }));
            haproxy["certificate"] = json!(POD_CERTIFICATE);
            haproxy["certificate_key"] = json!(POD_KEY);
        } else if region.uses_https() {
            haproxy["certificate"] = json!(SHOP_PEM);
            haproxy["acme_client"] = json!(SocketAddr::new(LOOPBACK, self.port(PortPurpose::Acme)));
        }
        if region.uses_https() {
            haproxy["redirect_port"] = json!(self.port(PortPurpose::Redirect));
        }
        if let Some(console) = &self.file.console
            && self.file.is_console_behind_proxy(self.site)
        {
            let address = self.console_listen();
            haproxy["console"] = json!({ "name": console.name(), "address": address });
        }
        json!({ "state_folder": self.data_folder("proxy"), "haproxy": haproxy, "region": [served] })
    }

    fn edge(&self, address: IpAddr, dns: &ZoneDescription) -> Result<Value> {
        let (all, file) = (self.all, self.file);
        let name = format!("edge-{}-admin", self.site.name());
        let tls = all.certificate(&name, None, &[self.site.host.get_ref()])?;
        let mut listen = self.listen(PortPurpose::Dns);
        if !file.is_helm() {
            listen.set_ip(self.site.shop_listen.unwrap_or(address));
        }
        let nameservers: Vec<_> = file.sites.iter().filter_map(|site| site.edge).collect();
        let text = EdgeConfig {
            zone: &dns.zone.get_ref().to_string(),
            nameservers: &nameservers,
            ..EdgeConfig::new(listen, self.listen(PortPurpose::EdgeAdmin), &all.secrets, &[])
        }
        .text()?;

        let mut regions = Vec::new();
        for region in &file.regions {
            let location = region.dns.as_ref().context("a region has no `dns`")?;
            let status = |site| file.url(site, PortPurpose::NodeAdmin) + "/v1/status";
            let urls: Vec<_> = file.sites_of(region).into_iter().map(status).collect();
            let mut entry = self.region_with_nodes(region);
            entry["addresses"] = json!(location.addresses);
            entry["position"] = json!(location.position.get_ref());
            entry["check_nodes"] = json!(true);
            entry["status_urls"] = json!(urls);
            entry["status_token_file"] = json!(all.secrets.of(region.name()).reader_token);
            regions.push(entry);
        }
        let changes = json!({
            "state_folder": self.data_folder("edge"),
            "admin_tls": server_tls(&tls),
            "answers": { "rate": null },
            "geo": { "databases": ["built-in"] },
            // An edge refuses a node at its HAProxy's address, whose default port is the nodes'.
            "haproxy": { "port": 443 },
            "health": { "ca_file": tls.ca_file },
            "region": regions,
        });
        changed(&text, changes)
    }

    /// The passwords here and in [`Self::redis`] are generated ones, which need no quoting.
    fn postgres(&self, region: &RegionDescription) -> Result<FolderTexts> {
        let access = self.all.postgres(region)?;
        let superuser = access.superuser_password_file.as_ref().context("no superuser")?;
        let superuser = read_secret(superuser)?;
        let setup = include_str!("../templates/setup.psql")
            .replace("@PASSWORD@", &read_secret(&access.password_file)?)
            .replace("@SUPERUSER_PASSWORD@", &superuser);
        Ok(FolderTexts::from([
            ("setup.sql".to_owned(), setup),
            ("superuser-password".to_owned(), superuser),
            ("port".to_owned(), access.port.to_string()),
        ]))
    }

    fn redis(&self, region: &RegionDescription) -> Result<FolderTexts> {
        let text = format!(
            "bind {LOOPBACK}\nport {}\nrequirepass {}\ndir {}\nsave \"\"\n\
             appendonly yes\nappendfsync always\nmaxmemory-policy noeviction\n",
            self.port(PortPurpose::Redis),
            read_secret(&self.all.redis(region)?.password_file)?,
            self.data_folder("redis").display(),
        );
        Ok(FolderTexts::from([("redis.conf".to_owned(), text)]))
    }
}

fn server_tls(files: &CertificateFiles) -> Value {
    json!({ "certificate_file": files.certificate_file, "key_file": files.key_file })
}

fn changed(text: &str, changes: Value) -> Result<Value> {
    let mut config: Value = toml::from_str(text)?;
    merge(&mut config, changes);
    Ok(config)
}
