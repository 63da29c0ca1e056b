//! Writes one folder for each server of a full cluster: the configuration, and copies of only those
//! secrets that the configuration names. A container sees it as `/etc/boxoffice`.
//!
//! Containers run under accounts that this machine does not know. They read the files as members of
//! our group ([`group`]), and other users cannot read them.

use super::layout::{FullLayout, FullRegion, NamedServer};
use super::server_folder::{DATA, ServerFolder};
use anyhow::{Context as _, Result, bail};
use cluster::certificates::{CertificateAuthority, CertificateFiles, CertificateRequest};
use cluster::edge_config::{DATABASE, EdgeConfig, EdgeRegion, read_database};
use cluster::home::ClusterHome;
use cluster::layout::{ArbiterLayout, EdgeLayout, REGION_CAPACITY};
use cluster::secrets::server_password;
use cluster::{
    ArbiterAccess, ClusterFile, EdgeAccess, PostgresAccess, RedisAccess, RegionAccess,
    SandboxAccess,
};
use common::tls::AdminTls;
use local::cluster_plan::{ArbiterPlan, ClusterPlan, NodePlan, RegionPlan};
use local::servers::{PostgresPurpose, PostgresSpec, ProcessLifetime, RedisSpec, postgres, redis};
use std::collections::BTreeMap;
use std::hash::{DefaultHasher, Hash as _, Hasher as _};
use std::net::{IpAddr, Ipv4Addr};
use std::path::{Path, PathBuf};
use std::process::Command;

/// Name of a region's database and of the role that owns it.
const ROLE: &str = "boxoffice";

/// Commits wait until the standby has them on disk. The log is kept for a standby that was away.
const REPLICATION_SETTINGS: &str = "synchronous_standby_names = '*'\nwal_keep_size = '1GB'\n";

/// Servers whose image stays the same when only their configuration changes.
const SERVERS: [&str; 4] = ["postgres", "redis", "haproxy", "prometheus"];

/// Scripts that start the servers.
const START_REDIS: &str = include_str!("../../../../docker/start-redis.sh");
const START_POSTGRES: &str = include_str!("../../../../docker/start-postgres.sh");

/// HAProxy is not started by root, and logs to standard output. Docker forwards all buyers of this
/// machine from one address of the wide-area network, which therefore has no limits; nor has
/// loopback. The nodes of other regions and the relays of drills are in these networks, too.
const HAPROXY_SETTINGS: &str = r#"
[haproxy]
user = ""
log = "stdout local0"
peer_port = 7400
peer_networks = ["172.30.0.0/24", "127.0.0.0/8"]
"#;

/// Returns the group that containers need to read their folders.
pub(crate) fn group() -> u32 {
    nix::unistd::getegid().as_raw()
}

/// Returns the folder that contains the servers' folders.
pub fn server_folders(home: &ClusterHome) -> PathBuf {
    home.subfolder("containers")
}

/// Returns the data folder of a server that runs without a container.
pub(super) fn data_folder(home: &ClusterHome, server: &str) -> PathBuf {
    home.subfolder("server-data").join(server)
}

/// Writes the folders of all servers, and `cluster.json` for commands on this machine.
pub fn write(home: &ClusterHome, layout: &FullLayout) -> Result<ClusterFile> {
    let regions = layout.regions();
    let names = regions.iter().map(|region| region.layout.region.clone());
    let mut plan = ClusterPlan::new(home, names.collect())?;
    plan.sandbox_url = layout.sandbox_url();
    plan.settings.capacity = Some(REGION_CAPACITY);
    // The sandbox has a webhook endpoint for each region.
    plan.settings.payment_keys = "webhooks_to_all_regions = true\n".to_owned();
    plan.add_operator("local")?;
    let add = |(it, id): (&ArbiterLayout, u64)| {
        plan.add_arbiter(id, layout.route_to_arbiter(it), it.peer_address(), it.operator_address())
    };
    let arbiters: Vec<_> = layout.arbiters().iter().zip(layout.arbiter_ids).map(add).collect();

    let cluster = ConfigurationWriter { layout, authority: plan.authority()?, plan, regions };
    for region in &cluster.regions {
        cluster.write_postgres(region)?;
        cluster.write_redis(region)?;
        cluster.write_nodes(region)?;
    }
    cluster.write_haproxies()?;
    for (addresses, arbiter) in layout.arbiters().iter().zip(arbiters) {
        cluster.write_arbiter(addresses, arbiter)?;
    }
    for edge in layout.edges() {
        cluster.write_edge(&edge)?;
    }
    cluster.write_sandbox()?;
    cluster.write_prometheus()?;
    let description = cluster.describe()?;
    cluster.write_operator(description.clone())?;
    description.write(home)?;
    Ok(description)
}

/// Returns a checksum of the written configuration for each kind of server, as environment
/// variables of `docker/compose.yaml`. They are labels there: Compose replaces a container whose
/// label has changed.
pub fn checksums(home: &ClusterHome) -> Result<Vec<(String, String)>> {
    let folder = server_folders(home);
    let variable = |server: &&str| -> Result<(String, String)> {
        let checksum = checksum(&folder, server)
            .with_context(|| format!("reading the configuration in {}", folder.display()))?;
        Ok((format!("BOXOFFICE_{}_CONFIGURATION", server.to_uppercase()), checksum))
    };
    SERVERS.iter().map(variable).collect()
}

/// Returns the checksum of all files of the containers with `server` in their names.
fn checksum(containers: &Path, server: &str) -> std::io::Result<String> {
    let mut files = BTreeMap::new();
    for container in std::fs::read_dir(containers)? {
        let container = container?;
        if !container.file_name().to_string_lossy().contains(server) {
            continue;
        }
        for file in std::fs::read_dir(container.path())? {
            let file = file?.path();
            let content = std::fs::read(&file)?;
            files.insert(file, content);
        }
    }
    // `DefaultHasher` has fixed keys, so the checksum is the same in the next process.
    let mut hasher = DefaultHasher::new();
    files.hash(&mut hasher);
    Ok(format!("{:016x}", hasher.finish()))
}

/// The setting for an operators' port.
fn admin_tls(files: &CertificateFiles) -> Result<toml::Value> {
    let CertificateFiles { certificate_file, key_file, .. } = files.clone();
    Ok(toml::Value::try_from(AdminTls::On { certificate_file, key_file })?)
}

/// The addresses in the certificate of these servers. Health checks connect to loopback.
fn certified_hosts(servers: &[impl Into<IpAddr> + Copy]) -> Vec<IpAddr> {
    servers.iter().copied().map(Into::into).chain([Ipv4Addr::LOCALHOST.into()]).collect()
}

/// Data that the configuration of several servers needs.
struct ConfigurationWriter<'a> {
    layout: &'a FullLayout,
    plan: ClusterPlan,
    authority: CertificateAuthority,
    regions: Vec<FullRegion>,
}

impl ConfigurationWriter<'_> {
    fn folder(&self, server: &str) -> Result<ServerFolder> {
        ServerFolder::create(&self.plan.home, self.layout, server)
    }

    /// Returns the certificate that these servers share.
    fn certificate(&self, name: &str, servers: &[Ipv4Addr]) -> Result<CertificateFiles> {
        let request = CertificateRequest::new(None, &certified_hosts(servers));
        self.authority.ensure_requested(name, &request)
    }

    fn ca_file(&self) -> PathBuf {
        self.authority.files("ca").ca_file
    }

    /// Writes the folders of PostgreSQL and its standby.
    fn write_postgres(&self, region: &FullRegion) -> Result<()> {
        let name = format!("{}-postgres", region.layout.region);
        let (superuser_file, password) =
            server_password(&self.plan.home, &format!("{name}-superuser"))?;
        let (standby_file, standby_password) =
            server_password(&self.plan.home, &format!("{name}-standby"))?;
        let (_, role_password) = server_password(&self.plan.home, &name)?;
        let primary = self.folder(&name)?;
        primary.write("superuser-password", std::fs::read(&superuser_file)?)?;
        // Passwords consist of letters, digits, dashes and underscores.
        let database = format!(
            "CREATE ROLE standby LOGIN REPLICATION PASSWORD '{standby_password}'\n\
             CREATE ROLE {ROLE} LOGIN PASSWORD '{role_password}'\n\
             CREATE DATABASE {ROLE} OWNER {ROLE}\n"
        );
        primary.write("database.sql", database)?;
        let private_network = region.private_network();
        let rules = postgres::access_rules(&["127.0.0.0/8", private_network.as_str()]);
        let rules = rules.replace("host ", "hostssl ");
        let [first, second] = region.postgres();
        let certificate = self.certificate(&name, &[first.address, second.address])?;
        for (server, partner) in [(&first, &second), (&second, &first)] {
            let folder = self.folder(&server.name)?;
            let settings = postgres::settings(&PostgresSpec {
                folder: folder.path.clone(),
                address: self.layout.listen_address(server.address),
                port: region.layout.postgres().port(),
                password: password.clone(),
                purpose: PostgresPurpose::Region,
                lifetime: ProcessLifetime::Detached,
            });
            folder.write("postgresql.conf", settings + REPLICATION_SETTINGS)?;
            folder.copy_certificate(&certificate)?;
            folder.write("pg_hba.conf", &rules)?;
            folder.write("partner", partner.address.to_string())?;
            folder.write("standby-password", std::fs::read(&standby_file)?)?;
            folder.write("start-postgres.sh", START_POSTGRES)?;
        }
        Ok(())
    }

    /// Writes the folders of Redis and its replica.
    fn write_redis(&self, region: &FullRegion) -> Result<()> {
        let ([primary, replica], port) = (region.redis(), region.layout.redis().port());
        let (password_file, password) = server_password(&self.plan.home, &primary.name)?;
        let tls = self.certificate(&primary.name, &[primary.address, replica.address])?;
        let replica_of = format!("replicaof {} {port}", primary.address);
        let servers = [
            (primary.clone(), replica.address, String::new()),
            (replica, primary.address, replica_of),
        ];
        for (NamedServer { name, address }, partner, role) in servers {
            let folder = self.folder(&name)?;
            folder.write("password", std::fs::read(&password_file)?)?;
            // Joins wait for the replica, so its first copy begins at once.
            let no_delay = "repl-diskless-sync-delay 0".to_owned();
            let inside = folder.copy_certificate(&tls)?.display();
            let only_tls = format!(
                "port 0\ntls-port {port}\ntls-replication yes\ntls-auth-clients no\n\
                 tls-ca-cert-file {inside}/ca.pem\ntls-cert-file {inside}/server.pem\n\
                 tls-key-file {inside}/server-key.pem"
            );
            let spec = RedisSpec {
                folder: folder.path.clone(),
                address: self.layout.listen_address(address),
                port,
                password: password.clone(),
                extra: vec![no_delay, only_tls, format!("replica-announce-ip {address}"), role],
                lifetime: ProcessLifetime::Detached,
            };
            let data = if self.layout.has_containers() {
                Path::new("/var/lib/redis")
            } else {
                &folder.data
            };
            folder.write("redis.conf", redis::settings(&spec, data))?;
            folder.write("partner", partner.to_string())?;
            folder.write("start-redis.sh", START_REDIS)?;
        }
        Ok(())
    }

    /// Returns the access to the region's databases.
    fn databases(&self, region: &FullRegion) -> Result<RegionPlan> {
        let name = &region.layout.region;
        let [primary, standby] = region.postgres();
        let (superuser_file, _) =
            server_password(&self.plan.home, &format!("{name}-postgres-superuser"))?;
        let postgres = PostgresAccess {
            host: primary.address,
            standby_host: Some(standby.address),
            superuser_password_file: Some(superuser_file),
            port: region.layout.postgres().port(),
            user: ROLE.to_owned(),
            database: ROLE.to_owned(),
            password_file: server_password(&self.plan.home, &format!("{name}-postgres"))?.0,
            ca_file: Some(self.ca_file()),
            ..PostgresAccess::default()
        };
        let port = region.layout.redis().port();
        let [url, replica_url] =
            region.redis().map(|server| format!("redis://{}:{port}", server.address));
        let redis = RedisAccess {
            url,
            replica_url: Some(replica_url),
            other_urls: Vec::new(),
            user: None,
            password_file: server_password(&self.plan.home, &format!("{name}-redis"))?.0,
            ca_file: Some(self.ca_file()),
        };
        Ok(RegionPlan { name: name.clone(), postgres, redis })
    }

    fn write_nodes(&self, region: &FullRegion) -> Result<()> {
        let databases = self.databases(region)?;
        let route =
            |to: &FullRegion| (to.layout.region.clone(), self.layout.route_to_region(region, to));
        let plan =
            ClusterPlan { peers: self.regions.iter().map(route).collect(), ..self.plan.clone() };
        let hosts = certified_hosts(&region.nodes().map(|it| it.address));
        let tls = plan.region_certificate(&databases.name, &hosts)?;

        for node in region.nodes() {
            let (folder, address) =
                (self.folder(&node.name)?, self.layout.listen_address(node.address));
            let (public, admin) = (region.public_port(address), region.admin_port(address));
            let peer = Some((address, region.layout.peer().port()).into());
            let mut node = NodePlan::new(folder.path.clone(), public, admin, peer);
            (node.state_dir, node.hosts) = (folder.data.clone(), hosts.clone());
            let text = plan.node_config(&databases, &node)?;
            let mut settings: toml::Table = text.parse()?;
            settings["public"]["base_url"] = format!("http://{}", region.shop()).into();
            let admin = settings["admin"].as_table_mut().context("`admin` is a table")?;
            admin.insert("tls".to_owned(), admin_tls(&tls)?);
            folder.write_with_secrets("node.toml", &toml::to_string(&settings)?)?;
        }
        Ok(())
    }

    fn write_arbiter(&self, layout: &ArbiterLayout, mut arbiter: ArbiterPlan) -> Result<()> {
        // An arbiter that is replaced gets a new id and keeps its name.
        (arbiter.name, arbiter.join) = (layout.name(), arbiter.member.id != layout.id);
        let route = self.layout.route_to_arbiter(layout);
        arbiter.hosts = certified_hosts(&[layout.address.into(), route.ip()]);
        for listen in [&mut arbiter.peer_listen, &mut arbiter.operator_listen] {
            listen.set_ip(self.layout.listen_address(layout.address).into());
        }

        let folder = self.folder(&arbiter.name)?;
        arbiter.member.data_dir.clone_from(&folder.data);
        folder.write_with_secrets("arbiter.toml", &self.plan.arbiter_config(&arbiter)?)
    }

    /// Returns an edge's configuration. Buyers get the `address` of their region.
    fn edge_config(
        &self,
        layout: &EdgeLayout,
        address: impl Fn(&FullRegion) -> IpAddr,
    ) -> Result<String> {
        let region = |region: &FullRegion| EdgeRegion {
            name: region.layout.region.to_string(),
            addresses: vec![address(region)],
            position: region.layout.position,
            public: region.haproxy(),
            admin: region.admin(),
        };
        let regions: Vec<EdgeRegion> = self.regions.iter().map(region).collect();
        let admin = (self.layout.listen_address(layout.address), layout.admin().port()).into();
        let text = EdgeConfig::new(layout.dns(), admin, &self.plan.secrets, &regions).text()?;
        let mut settings: toml::Table = text.parse()?;
        let certificate = self.certificate(&layout.edge, &[layout.address])?;
        settings.insert("admin_tls".to_owned(), admin_tls(&certificate)?);
        let health = BTreeMap::from([("ca_file", certificate.ca_file)]);
        settings.insert("health".to_owned(), toml::Value::try_from(health)?);
        Ok(toml::to_string(&settings)?.replace("status_url = \"http:", "status_url = \"https:"))
    }

    fn write_edge(&self, layout: &EdgeLayout) -> Result<()> {
        let folder = self.folder(&layout.edge)?;
        folder.write(DATABASE, read_database()?)?;
        let text = self.edge_config(layout, |region| region.shop().ip())?;
        folder.write_with_secrets("edge.toml", &text)
    }

    /// Writes the configuration of every region's HAProxy with the program `edge`, whose own
    /// configuration for this purpose stays on this machine.
    fn write_haproxies(&self) -> Result<()> {
        let layout = self.layout.edges().into_iter().next().context("there are no edges")?;
        let text = self.edge_config(&layout, |region| region.haproxy().ip())?;
        let mut settings: toml::Table = format!("{text}{HAPROXY_SETTINGS}").parse()?;
        settings.remove("geo");
        let sections = settings.get_mut("region").and_then(toml::Value::as_array_mut);
        for (section, region) in sections.into_iter().flatten().zip(&self.regions) {
            let section = section.as_table_mut().context("a region is a table")?;
            let nodes = region.nodes().map(|node| region.public_port(node.address));
            section.insert("nodes".to_owned(), toml::Value::try_from(nodes)?);
        }
        let file = self.plan.home.subfolder("haproxy.toml");
        std::fs::write(&file, toml::to_string(&settings)?)
            .with_context(|| format!("writing {}", file.display()))?;
        for region in &self.regions {
            let name = region.layout.region.as_str();
            let mut command = Command::new(local::program("edge")?);
            let written = command.arg("--config").arg(&file).args(["haproxy", name]).output();
            let written = written.context("running edge")?;
            if !written.status.success() {
                let error = String::from_utf8_lossy(&written.stderr);
                bail!("writing the HAProxy configuration of {name}: {error}");
            }
            self.folder(&format!("{name}-haproxy"))?.write("haproxy.cfg", written.stdout)?;
        }
        Ok(())
    }

    fn write_sandbox(&self) -> Result<()> {
        let folder = self.folder("sandbox")?;
        folder.copy_secret(&self.plan.secrets.payment_key)?;
        folder.copy_secret(&self.plan.secrets.sandbox_control_token)?;
        for region in &self.regions {
            let own = self.plan.secrets.of(&region.layout.region);
            folder.copy_secret(&own.webhook_secret)?;
            folder.copy_secret(&own.payment_key)?;
        }
        Ok(())
    }

    fn write_prometheus(&self) -> Result<()> {
        let folder = self.folder("prometheus")?;
        folder.copy_secret(&self.plan.secrets.arbiter_reader_token)?;
        for region in &self.regions {
            folder.copy_secret(&self.plan.secrets.of(&region.layout.region).reader_token)?;
        }
        folder.copy_secret(&self.ca_file())?;
        folder.write("alarms.yaml", include_str!("../../../../monitoring/alarms.yaml"))?;
        folder.write("prometheus.yaml", include_str!("../../../../docker/prometheus.yaml"))
    }

    /// Writes the `cluster.json` of the container in which operators run `ops`. It cannot reach the
    /// regions' databases, and gets no passwords for them.
    fn write_operator(&self, mut cluster: ClusterFile) -> Result<()> {
        cluster.records_folder = DATA.into();
        for RegionAccess { postgres, redis, .. } in &mut cluster.regions {
            (postgres.password_file, redis.password_file) = (PathBuf::new(), PathBuf::new());
            postgres.superuser_password_file = None;
        }
        let text = serde_json::to_string_pretty(&cluster)?;
        self.folder("operator")?.write_with_secrets("cluster.json", &text)
    }

    fn describe(&self) -> Result<ClusterFile> {
        let secrets = &self.plan.secrets;
        let region = |region: &FullRegion| -> Result<RegionAccess> {
            let node = NodePlan::new(PathBuf::new(), region.haproxy(), region.admin(), None);
            Ok(RegionAccess {
                admin: format!("https://{}", region.admin()),
                admin_ca_file: Some(self.ca_file()),
                position: Some(region.layout.position),
                ..self.plan.region_access(&self.databases(region)?, &node)
            })
        };
        let edge = |it: EdgeLayout| EdgeAccess {
            admin: format!("https://{}", it.admin()),
            admin_ca_file: Some(self.ca_file()),
            ..EdgeConfig::new(it.dns(), it.admin(), secrets, &[]).access(&it.edge, PathBuf::new())
        };
        let arbiter = |it: &ArbiterAccess| ArbiterAccess { data_dir: PathBuf::new(), ..it.clone() };
        Ok(ClusterFile {
            edges: self.layout.edges().into_iter().map(edge).collect(),
            arbiters: self.plan.arbiters.iter().map(arbiter).collect(),
            sandbox: Some(SandboxAccess::of(format!("http://{}", self.layout.sandbox()), secrets)),
            ..self.plan.cluster_file(self.regions.iter().map(region).collect::<Result<_>>()?)
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const COMPOSE: &str = include_str!("../../../../docker/compose.yaml");

    #[test]
    fn a_changed_file_changes_only_the_label_of_its_kind_of_server() {
        let folder = tempfile::tempdir().unwrap();
        let home = ClusterHome::new(Some(folder.path().to_owned())).unwrap();
        let redis = server_folders(&home).join("east-redis");
        std::fs::create_dir_all(&redis).unwrap();
        let write = |text: &str| {
            std::fs::write(redis.join("redis.conf"), text).unwrap();
            checksums(&home).unwrap()
        };
        let (before, same, after) = (write("port 1"), write("port 1"), write("port 2"));
        assert_eq!(before, same);
        for ((variable, old), (_, new)) in before.iter().zip(&after) {
            assert_eq!(old != new, variable == "BOXOFFICE_REDIS_CONFIGURATION", "{variable}");
            let label = format!("labels: {{ boxoffice.configuration: \"${{{variable}:-}}\" }}");
            assert!(COMPOSE.contains(&label), "{label}");
        }
    }
}
