//! Changes to a running [`TestCluster`]: regions that lose their databases, and additional regions,
//! nodes and arbiters.

use crate::cluster_plan::{ArbiterPlan, ClusterPlan, NodePlan};
use crate::node_process::RegionNodeProcess;
use crate::program;
use crate::region_servers::{RegionServers, free_address};
use crate::servers::testing;
use crate::test_cluster::TestCluster;
use anyhow::{Context as _, Result, ensure};
use cluster::ArbiterAccess;
use cluster::secrets::SecretFiles;
use region_api::RegionName;
use std::process::Command;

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
        let postgres = testing::private_postgres();
        let servers = RegionServers::start(&self.plan.home, &region, names, postgres).await?;
        let previous = self.replace_servers(at, servers)?;
        self.write_node(&self.regions[at], "state-again")?;
        self.restart_node(at)?;
        Ok(previous)
    }

    /// Restarts a stopped node on its previous servers. Returns the ones that it used until now.
    pub fn restart_on_previous_servers(
        &mut self,
        at: usize,
        replaced: ReplacedServers,
    ) -> Result<ReplacedServers> {
        let previous = self.replace_servers(at, replaced.servers)?;
        let file = self.regions[at].node.config();
        std::fs::write(file, replaced.config)
            .with_context(|| format!("writing {}", file.display()))?;
        self.restart_node(at)?;
        Ok(previous)
    }

    fn replace_servers(
        &mut self,
        at: usize,
        mut servers: RegionServers,
    ) -> Result<ReplacedServers> {
        let region = &mut self.regions[at];
        let file = region.node.config();
        let config =
            std::fs::read_to_string(file).with_context(|| format!("reading {}", file.display()))?;
        std::mem::swap(&mut region.postgres, &mut servers.postgres);
        std::mem::swap(&mut region.redis, &mut servers.redis);
        std::mem::swap(&mut region.plan, &mut servers.plan);
        Ok(ReplacedServers { config, servers })
    }

    /// Creates the secrets of a region that will be added, and restarts the nodes of the others
    /// with its public keys.
    pub async fn add_keys_of(&mut self, name: &str) -> Result<()> {
        let region = RegionName::new(name)?;
        SecretFiles::ensure(&self.plan.home, [&region])?.share_payment_key(&region)?;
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
        let at = self.regions.len();
        let region = self.prepare_region(&RegionName::new(name)?, at).await?;
        self.plan.peers.push((region.region.clone(), region.peer));
        self.write_node(&region, "state")?;
        self.regions.push(region);
        self.restart_node(at)
    }

    /// Adds a second node to a region.
    pub fn add_second_node(&self, at: usize) -> Result<RegionNodeProcess> {
        let region = &self.regions[at];
        let (public, admin) = (free_address()?, free_address()?);
        let folder = self.plan.home.subfolder(region.region.as_str());
        let mut node = NodePlan::new(folder.join("second"), public, admin, Some(free_address()?));
        node.state_dir = folder.join("node/state-of-the-second");
        let file = self.current_plan().write_node(&region.plan, &node)?;
        let node = RegionNodeProcess::start(1, file, public, admin, &[])?;
        self.register_caller(node.pid(), &format!("{}-second", region.region));
        Ok(node)
    }

    /// Starts an additional arbiter with `join = true`. It waits until an operator adds it.
    pub async fn add_arbiter(&mut self) -> Result<ArbiterAccess> {
        let mut plan = ClusterPlan { regions: Vec::new(), ..self.current_plan() };
        let arbiter = ArbiterPlan { join: true, ..self.plan_arbiter(&mut plan).await? };
        self.start_arbiter(&plan, &arbiter)?;
        Ok(arbiter.member)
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
