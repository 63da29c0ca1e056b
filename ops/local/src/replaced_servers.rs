//! Changes to a running [`TestCluster`]: regions that lose their databases, and additional regions,
//! nodes and arbiters.

use crate::cluster_arbiter::ClusterArbiter;
use crate::node_process::RegionNodeProcess;
use crate::program;
use crate::region_servers::{add_region_database, free_address, start_redis};
use crate::servers::{LocalPostgres, LocalRedis, own_address, testing};
use crate::test_cluster::{TestCluster, arbiter_name, prepare_region};
use anyhow::{Context as _, Result, ensure};
use arbiter_api::CertificateRole;
use cluster::arbiter_config::ArbiterConfig;
use cluster::secrets::SecretFiles;
use cluster::{ArbiterAccess, PostgresAccess, RedisAccess};
use region_api::RegionName;
use std::net::IpAddr;
use std::process::Command;

/// PostgreSQL and Redis of a region, and how its node connects to them.
type RegionServers = (LocalPostgres, PostgresAccess, LocalRedis, RedisAccess);

/// The servers and the node configuration that a region used before they were replaced.
pub struct ReplacedServers {
    config: String,
    servers: RegionServers,
}

impl TestCluster {
    /// Restarts a stopped node on an empty database, an empty queue and an empty state folder. The
    /// previous servers keep running and are returned.
    pub async fn restart_on_empty_servers(&mut self, at: usize) -> Result<ReplacedServers> {
        let region = self.regions[at].region.clone();
        let names = [format!("{region}-postgres-again"), format!("{region}-redis-again")];
        // No copy: another server has another system identifier.
        let server = testing::private_postgres().await?;
        let postgres = add_region_database(&self.home, &names[0], server);
        let ((postgres, postgres_access), (redis, redis_access)) =
            tokio::try_join!(postgres, start_redis(&self.home, &names[1]))?;
        let node = &self.regions[at].node;
        let (file, addresses) =
            (node.config().to_owned(), [node.public, node.admin, self.regions[at].peer]);
        let text =
            self.node_config(&region, "state-again", addresses, (&postgres_access, &redis_access))?;
        let config = std::fs::read_to_string(&file)
            .with_context(|| format!("reading {}", file.display()))?;
        std::fs::write(&file, text).with_context(|| format!("writing {}", file.display()))?;
        let servers = self.replace_servers(at, (postgres, postgres_access, redis, redis_access));
        self.restart_node(at)?;
        Ok(ReplacedServers { config, servers })
    }

    /// Restarts a stopped node on its previous servers. Returns the ones that it used until now.
    pub fn restart_on_previous_servers(
        &mut self,
        at: usize,
        replaced: ReplacedServers,
    ) -> Result<ReplacedServers> {
        let file = self.regions[at].node.config().to_owned();
        let config = std::fs::read_to_string(&file)
            .with_context(|| format!("reading {}", file.display()))?;
        std::fs::write(&file, replaced.config)
            .with_context(|| format!("writing {}", file.display()))?;
        let servers = self.replace_servers(at, replaced.servers);
        self.restart_node(at)?;
        Ok(ReplacedServers { config, servers })
    }

    fn replace_servers(
        &mut self,
        at: usize,
        (postgres, postgres_access, redis, redis_access): RegionServers,
    ) -> RegionServers {
        let region = &mut self.regions[at];
        (
            std::mem::replace(&mut region.postgres, postgres),
            std::mem::replace(&mut region.postgres_access, postgres_access),
            std::mem::replace(&mut region.redis, redis),
            std::mem::replace(&mut region.redis_access, redis_access),
        )
    }

    /// Creates the secrets of a region that will be added, and restarts the nodes of the others
    /// with its public keys.
    pub async fn add_keys_of(&mut self, name: &str) -> Result<()> {
        let region = RegionName::new(name)?;
        SecretFiles::ensure(&self.home, [&region])?.share_payment_key(&region)?;
        for at in 0..self.regions.len() {
            self.regions[at].node.stop();
            self.restart_node(at)?;
            self.wait_until_ready().await?;
        }
        Ok(())
    }

    /// Adds a region with its own servers. The nodes of other regions do not know it as a peer, and
    /// an operator has to register it with the arbiters.
    pub async fn add_region(&mut self, name: &'static str) -> Result<()> {
        let prepared = prepare_region(&self.home, &RegionName::new(name)?).await?;
        self.peers.push((prepared.region.clone(), prepared.peer));
        let region = self.configure_region(prepared)?;
        self.regions.push(region);
        self.restart_node(self.regions.len() - 1)
    }

    /// Adds a second node to a region.
    pub fn add_second_node(&self, at: usize) -> Result<RegionNodeProcess> {
        let region = &self.regions[at];
        let (public, admin) = (free_address()?, free_address()?);
        let servers = (&region.postgres_access, &region.redis_access);
        let text = self.node_config(
            &region.region,
            "state-of-the-second",
            [public, admin, free_address()?],
            servers,
        )?;
        let folder = self.home.subfolder(&format!("{}/second", region.region));
        std::fs::create_dir_all(&folder)
            .with_context(|| format!("creating {}", folder.display()))?;
        let file = folder.join("node.toml");
        std::fs::write(&file, text).with_context(|| format!("writing {}", file.display()))?;
        let node = RegionNodeProcess::start(1, file, public, admin, &[])?;
        self.register_caller(node.pid(), &format!("{}-second", region.region));
        Ok(node)
    }

    /// Starts an additional arbiter with `join = true`. It waits until an operator adds it.
    pub async fn add_arbiter(&mut self) -> Result<ArbiterAccess> {
        let id = self.arbiters.len() as u64 + 1;
        let (peer_listen, operator_listen) = (free_address()?, free_address()?);
        let proxy_listener = tokio::net::TcpListener::bind(free_address()?)
            .await
            .context("binding the proxy's port of an arbiter")?;
        let name = arbiter_name(id);
        let data_dir = self.home.subfolder(&name).join("data");
        std::fs::create_dir_all(&data_dir)
            .with_context(|| format!("creating {}", data_dir.display()))?;
        let peer_url = format!("https://{}", proxy_listener.local_addr()?);
        let member = ArbiterAccess {
            id,
            peer_url,
            operator_url: format!("https://{operator_listen}"),
            data_dir,
        };
        self.partition_proxy.open(&name, proxy_listener, peer_listen);
        let mut members = self.members();
        members.push(member.clone());
        let tls = self.authority.ensure_issued(
            &name,
            &CertificateRole::Arbiter(id),
            &[IpAddr::from(own_address())],
        )?;
        let config = ArbiterConfig {
            id,
            data_dir: &member.data_dir,
            peer_listen,
            operator_listen,
            tls: &tls,
            operator_token_file: &self.secrets.arbiter_token,
            reader_token_file: &self.secrets.arbiter_reader_token,
            join: true,
            members: &members,
            regions: &[],
            heartbeat_ms: self.spec.heartbeat_ms,
        };
        let file = self.home.subfolder(&name).join("arbiter.toml");
        std::fs::write(&file, config.text()?)
            .with_context(|| format!("writing {}", file.display()))?;
        let arbiter = ClusterArbiter::start(member.clone(), file, self.spec.arbiter_env)?;
        self.register_caller(arbiter.pid(), &name);
        self.arbiters.push(arbiter);
        Ok(member)
    }

    /// Restores the stopped arbiters from a backup: starts the first one with an empty folder and
    /// an incarnation above `above`.
    pub fn restore_arbiters(&mut self, backup: &std::path::Path, above: u64) -> Result<()> {
        let regions: Vec<&str> = self.regions.iter().map(|region| region.region.as_str()).collect();
        let first = &self.arbiters[0];
        std::fs::remove_dir_all(&first.member.data_dir)
            .context("removing the first arbiter's folder")?;
        let mut restore = Command::new(program("quota-arbiter")?);
        restore.arg("--config").arg(first.config()).args(["restore", "--from"]).arg(backup);
        let done = restore
            .args(["--regions", &regions.join(","), "--above", &above.to_string()])
            .output()
            .context("running quota-arbiter")?;
        ensure!(done.status.success(), "{}", String::from_utf8_lossy(&done.stderr));
        self.restart_arbiter(1)
    }
}
