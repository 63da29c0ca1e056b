//! The description of a cluster, from which its certificates, the configurations of its nodes and
//! arbiters, and `cluster.json` are derived.
//!
//! `up`, containers, drills, benches and tests choose addresses and folders, and get all of these
//! here. The same plan always gives the same text: `up` restarts a node whose text has changed.

use anyhow::{Context as _, Result};
use arbiter_api::{CertificateRole, OperatorRole};
use cluster::arbiter_config::ArbiterConfig;
use cluster::certificates::{CertificateAuthority, CertificateFiles};
use cluster::home::ClusterHome;
use cluster::node_config::{
    ALL_ROLES, ArbiterSection, NodeConfig, PeerPortSection, RegionCapacity,
};
use cluster::persons::{PersonToken, SHARED_CONSOLE_NAME};
use cluster::sandbox_beacon::SandboxBeacon;
use cluster::secrets::{SecretFiles, read_secret};
use cluster::{
    ArbiterAccess, ClusterFile, PostgresAccess, RedisAccess, RegionAccess, SandboxAccess,
};
use region_api::RegionName;
use std::net::{IpAddr, SocketAddr};
use std::path::{Path, PathBuf};

/// The parts of a cluster that several of its servers have to know.
#[derive(Debug, Clone)]
pub struct ClusterPlan {
    /// The state folder.
    pub home: ClusterHome,
    /// Keys, tokens and passwords.
    pub secrets: SecretFiles,
    /// Folder of the certificate authority, which is created with the first certificate.
    pub authority_folder: PathBuf,
    /// Regions that the arbiters register at their first start.
    pub regions: Vec<RegionName>,
    /// Addresses at which the regions reach each other.
    pub peers: Vec<(RegionName, SocketAddr)>,
    /// Empty for standalone regions.
    pub arbiters: Vec<ArbiterAccess>,
    /// The operator's certificate for the arbiters.
    pub operator: Option<CertificateFiles>,
    /// Base URL of the payment provider.
    pub sandbox_url: String,
    /// Settings that differ from the servers' defaults.
    pub settings: SharedServerSettings,
}

/// Settings of all nodes or all arbiters. `None` keeps the server's default.
#[derive(Debug, Clone, Default)]
pub struct SharedServerSettings {
    /// Threads of each node's runtime.
    pub worker_threads: Option<usize>,
    /// How long nodes wait for Redis.
    pub redis_timeout_ms: Option<u64>,
    /// Time that a region sells without contact to the arbiters.
    pub autonomy_ms: Option<u64>,
    /// Interval of the regions' reports.
    pub heartbeat_ms: Option<u64>,
    /// Server for mails to buyers.
    pub smtp: Option<SocketAddr>,
    /// Capacity that each region reports.
    pub capacity: Option<RegionCapacity>,
    /// Leave out `[beacon]` and `[gate]`, for programs of a build that may not know them.
    pub omits_new_sections: bool,
    /// Nodes accept the members of the team.
    pub accepts_members: bool,
    /// Further lines for the nodes' section `[payments]`, each with its line break.
    pub payment_keys: String,
    /// Further TOML sections for the nodes. A `[beacon]` or `[gate]` replaces the usual one.
    pub extra_config: String,
}

/// A region and the servers that its nodes share.
#[derive(Debug, Clone)]
pub struct RegionPlan {
    pub name: RegionName,
    /// Access to the database.
    pub postgres: PostgresAccess,
    /// Access to the queue.
    pub redis: RedisAccess,
}

/// Folders, addresses and roles of one node.
#[derive(Debug, Clone)]
pub struct NodePlan {
    /// Folder of the configuration and the log.
    pub folder: PathBuf,
    /// Folder of the rollback guard's record.
    pub state_dir: PathBuf,
    /// Address for buyers.
    pub public: SocketAddr,
    /// Address for operators.
    pub admin: SocketAddr,
    /// Address for other regions.
    pub peer: Option<SocketAddr>,
    /// Any of [`ALL_ROLES`].
    pub roles: Vec<&'static str>,
    /// Addresses that the region's certificate must contain.
    pub hosts: Vec<IpAddr>,
}

impl NodePlan {
    /// A node with all roles, whose state is below `folder`.
    pub fn new(
        folder: PathBuf,
        public: SocketAddr,
        admin: SocketAddr,
        peer: Option<SocketAddr>,
    ) -> Self {
        let (state_dir, roles) = (folder.join("state"), ALL_ROLES.to_vec());
        Self { folder, state_dir, public, admin, peer, roles, hosts: Vec::new() }
    }

    /// Path of the configuration.
    pub fn config_file(&self) -> PathBuf {
        self.folder.join("node.toml")
    }
}

/// Folders and addresses of one arbiter.
#[derive(Debug, Clone)]
pub struct ArbiterPlan {
    /// Name of its folder and certificate.
    pub name: String,
    /// Its raft id, URLs and data folder.
    pub member: ArbiterAccess,
    /// Port for regions, other arbiters and operators with a certificate.
    pub peer_listen: SocketAddr,
    /// Port for operators with a token.
    pub operator_listen: SocketAddr,
    /// Addresses that its certificate must contain.
    pub hosts: Vec<IpAddr>,
    /// Start empty and wait until an operator adds this arbiter.
    pub join: bool,
    /// Port of the console with plain HTTP, on 127.0.0.1.
    pub console_listen: Option<SocketAddr>,
}

impl ArbiterPlan {
    /// The console's address in a browser.
    pub fn console_url(&self) -> Option<String> {
        self.console_listen.map(|listen| format!("http://localhost:{}", listen.port()))
    }
}

impl ClusterPlan {
    /// A cluster without any servers yet. Generates the missing secrets of these regions.
    pub fn new(home: &ClusterHome, regions: Vec<RegionName>) -> Result<Self> {
        home.create()?;
        Ok(Self {
            home: home.clone(),
            secrets: SecretFiles::ensure(home, &regions)?,
            authority_folder: home.secrets().join("tls"),
            regions,
            peers: Vec::new(),
            arbiters: Vec::new(),
            operator: None,
            sandbox_url: String::new(),
            settings: SharedServerSettings::default(),
        })
    }

    /// Opens or creates the certificate authority.
    pub fn authority(&self) -> Result<CertificateAuthority> {
        CertificateAuthority::ensure(&self.authority_folder)
    }

    /// A region's certificate, valid at least for these addresses.
    pub fn region_certificate(
        &self,
        region: &RegionName,
        hosts: &[IpAddr],
    ) -> Result<CertificateFiles> {
        let role = CertificateRole::Region(region.as_str().parse()?);
        self.authority()?.ensure_issued(region.as_str(), &role, hosts)
    }

    /// Issues the operator's certificate. The arbiters' audit shows `name`.
    pub fn add_operator(&mut self, name: &str) -> Result<CertificateFiles> {
        let role = CertificateRole::Operator(name.to_owned());
        let files = self.authority()?.ensure_issued("operator", &role, &[])?;
        Ok(self.operator.insert(files).clone())
    }

    /// Adds an arbiter. Other servers reach `peer_listen` at `route`, which may be a proxy.
    pub fn add_arbiter(
        &mut self,
        id: u64,
        route: SocketAddr,
        peer_listen: SocketAddr,
        operator_listen: SocketAddr,
    ) -> ArbiterPlan {
        let name = arbiter_name(id);
        let member = ArbiterAccess {
            id,
            peer_url: format!("https://{route}"),
            operator_url: format!("https://{operator_listen}"),
            data_dir: self.home.subfolder(&name).join("data"),
        };
        self.arbiters.push(member.clone());
        let hosts = vec![peer_listen.ip()];
        let (join, console_listen) = (false, None);
        ArbiterPlan { name, member, peer_listen, operator_listen, hosts, join, console_listen }
    }

    /// Returns an arbiter's configuration, and issues the certificate that it names.
    pub fn arbiter_config(&self, arbiter: &ArbiterPlan) -> Result<String> {
        let role = CertificateRole::Arbiter(arbiter.member.id);
        let file = self.home.channel_tokens();
        let channels = if file.exists() { std::fs::read_to_string(file)? } else { String::new() };
        let mut access = String::new();
        for person in PersonToken::read_all(&self.home)? {
            access += &person.arbiter_entry().to_toml("operators.tokens")?;
        }
        if let Some((url, listen)) = arbiter.console_url().zip(arbiter.console_listen) {
            access += &format!("[console]\nurl = \"{url}\"\nlisten = \"{listen}\"\n\n");
        }
        ArbiterConfig {
            id: arbiter.member.id,
            data_dir: &arbiter.member.data_dir,
            peer_listen: arbiter.peer_listen,
            operator_listen: arbiter.operator_listen,
            tls: &self.authority()?.ensure_issued(&arbiter.name, &role, &arbiter.hosts)?,
            operator_token_file: &self.secrets.arbiter_token,
            reader_token_file: &self.secrets.arbiter_reader_token,
            join: arbiter.join,
            members: &self.arbiters,
            regions: &self.regions,
            heartbeat_ms: self.settings.heartbeat_ms,
        }
        .text()
        .map(|text| text.replace("[cluster]\n", &(access + "[cluster]\n")) + &channels)
    }

    /// Returns a node's configuration, and issues the certificate that it names.
    pub fn node_config(&self, region: &RegionPlan, node: &NodePlan) -> Result<String> {
        let settings = &self.settings;
        let tls = || self.region_certificate(&region.name, &node.hosts);
        let peer_port = node.peer.map(|listen| tls().map(|tls| PeerPortSection { listen, tls }));
        let urls: Vec<_> = self.arbiters.iter().map(|member| member.peer_url.clone()).collect();
        let arbiter = match urls.is_empty() {
            true => None,
            false => Some(ArbiterSection { urls, tls: tls()?, autonomy_ms: settings.autonomy_ms }),
        };
        let others = self.peers.iter().filter(|(other, _)| *other != region.name);
        let omits =
            |section| settings.omits_new_sections || settings.extra_config.contains(section);
        let beacon = match omits("[beacon]") {
            true => None,
            false => Some(SandboxBeacon::of(&self.secrets)?.node_section(&self.sandbox_url)),
        };

        let text = NodeConfig {
            region: &region.name,
            state_dir: &node.state_dir,
            roles: &node.roles,
            worker_threads: settings.worker_threads,
            public: node.public,
            admin: node.admin,
            postgres: &region.postgres,
            redis: &region.redis,
            secrets: &self.secrets,
            sandbox_url: &self.sandbox_url,
            beacon: beacon.as_ref(),
            gate_secret_file: (!omits("[gate]")).then_some(&self.secrets.gate_secret),
            smtp: settings.smtp,
            peer_port: peer_port.transpose()?.as_ref(),
            peers: &others.cloned().collect::<Vec<_>>(),
            arbiter: arbiter.as_ref(),
            capacity: settings.capacity,
        }
        .text_with_redis_timeout(settings.redis_timeout_ms)?;
        let text = match settings.accepts_members {
            true => text.replace("[admin]\n", "[admin]\naccept_members = true\n"),
            false => text,
        };
        let text = text.replace("[postgres]\n", &(self.operators(&region.name)? + "[postgres]\n"));
        let payments = format!("[payments]\n{}", settings.payment_keys);
        Ok(text.replace("[payments]\n", &payments) + &settings.extra_config)
    }

    /// `[[admin.operators]]` of a region. Unlike in an installation, the arbiters' shared token is
    /// among them, so that a trial needs no further one.
    fn operators(&self, region: &RegionName) -> Result<String> {
        let mut persons = PersonToken::read_all(&self.home)?;
        if !self.arbiters.is_empty() && !self.settings.omits_new_sections {
            let (name, role) = (SHARED_CONSOLE_NAME.to_owned(), OperatorRole::Admin);
            let token = read_secret(&self.secrets.arbiter_token)?;
            persons.push(PersonToken { name, role, token });
        }
        persons.iter().map(|it| it.node_entry(region).to_toml("admin.operators")).collect()
    }

    /// Creates an arbiter's folders and its configuration file, whose path it returns.
    pub fn write_arbiter(&self, arbiter: &ArbiterPlan) -> Result<PathBuf> {
        let file = self.home.subfolder(&arbiter.name).join("arbiter.toml");
        write_config(file, &self.arbiter_config(arbiter)?, &arbiter.member.data_dir)
    }

    /// Creates a node's folders and its configuration file, whose path it returns.
    pub fn write_node(&self, region: &RegionPlan, node: &NodePlan) -> Result<PathBuf> {
        write_config(node.config_file(), &self.node_config(region, node)?, &node.state_dir)
    }

    /// Describes a region as in `cluster.json`, with the addresses of this node.
    pub fn region_access(&self, region: &RegionPlan, node: &NodePlan) -> RegionAccess {
        let own = self.secrets.of(&region.name);
        RegionAccess {
            region: region.name.clone(),
            public: format!("http://{}", node.public),
            admin: format!("http://{}", node.admin),
            admins: Vec::new(),
            managed_elsewhere: false,
            position: None,
            operator_token_file: own.operator_token,
            door_token_file: own.door_token,
            ticket_public_key_file: self.secrets.ticket_public_keys.clone(),
            postgres: region.postgres.clone(),
            redis: region.redis.clone(),
            node_folder: node.folder.clone(),
            admin_ca_file: None,
        }
    }

    /// The content of `cluster.json`, without edges and mail viewer.
    pub fn cluster_file(&self, regions: Vec<RegionAccess>) -> ClusterFile {
        ClusterFile {
            regions,
            edges: Vec::new(),
            arbiters: self.arbiters.clone(),
            operator_certificate: self.operator.clone(),
            arbiter_token_file: self.operator.as_ref().map(|_| self.secrets.arbiter_token.clone()),
            arbiter_ca_file: None,
            console_url: None,
            sandbox: Some(SandboxAccess::of(self.sandbox_url.clone(), &self.secrets)),
            stripe: None,
            mail_viewer: None,
            master_keys_file: self.secrets.master_keys.clone(),
            records_folder: self.home.subfolder("records"),
        }
    }
}

/// Name of an arbiter in the partition proxy, and of its folder.
pub(crate) fn arbiter_name(id: u64) -> String {
    format!("arbiter-{id}")
}

fn write_config(file: PathBuf, text: &str, data: &Path) -> Result<PathBuf> {
    for folder in file.parent().into_iter().chain([data]) {
        std::fs::create_dir_all(folder)
            .with_context(|| format!("creating {}", folder.display()))?;
    }
    std::fs::write(&file, text).with_context(|| format!("writing {}", file.display()))?;
    Ok(file)
}
