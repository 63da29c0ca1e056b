//! A region node of a test region or cluster.

use crate::cluster_plan::NodePlan;
use crate::managed_process::ManagedProcess;
use crate::node_tls::NodeTls;
use crate::server_start::{check_url, repeat_check};
use anyhow::{Context as _, Result};
use cluster::certificates::CertificateAuthority;
use std::net::SocketAddr;
use std::ops::{Deref, DerefMut};
use std::path::PathBuf;
use std::time::{Duration, Instant};

/// Time limit for a start, which includes database migrations and opening the queue.
const READY_WITHIN: Duration = Duration::from_mins(1);

/// A region node and its addresses.
pub struct RegionNodeProcess {
    /// Position among the region's nodes, from 0.
    pub number: usize,
    /// Address for buyers.
    pub public: SocketAddr,
    /// Address for operators.
    pub admin: SocketAddr,
    tls: Option<NodeTls>,
    process: ManagedProcess,
}

impl Deref for RegionNodeProcess {
    type Target = ManagedProcess;

    fn deref(&self) -> &ManagedProcess {
        &self.process
    }
}

impl DerefMut for RegionNodeProcess {
    fn deref_mut(&mut self) -> &mut ManagedProcess {
        &mut self.process
    }
}

impl RegionNodeProcess {
    /// Creates the node without starting it.
    pub(crate) fn new(
        number: usize,
        config: PathBuf,
        public: SocketAddr,
        admin: SocketAddr,
    ) -> Self {
        let process = ManagedProcess::new("region-node", "node", config);
        Self { number, public, admin, tls: None, process }
    }

    /// Adds `[public.tls]` with these further lines to the configuration, before the start.
    pub(crate) fn add_tls(&mut self, authority: &CertificateAuthority, keys: &str) -> Result<()> {
        self.tls = Some(NodeTls::add(self.config(), authority, keys)?);
        Ok(())
    }

    /// The port at which the node ends TLS.
    pub fn tls(&self) -> Result<&NodeTls> {
        self.tls.as_ref().context("the node was started without TLS")
    }

    /// Starts a node. `env` is added to the inherited environment.
    pub fn start(
        number: usize,
        config: PathBuf,
        public: SocketAddr,
        admin: SocketAddr,
        env: &[(&str, &str)],
    ) -> Result<RegionNodeProcess> {
        let mut node = Self::new(number, config, public, admin);
        node.start_again(env)?;
        Ok(node)
    }

    /// A plan with the folder and the addresses of this node.
    pub(crate) fn plan(&self, peer: Option<SocketAddr>) -> NodePlan {
        NodePlan::new(self.folder().to_owned(), self.public, self.admin, peer)
    }

    /// Returns whether the node was started and not stopped since.
    pub fn is_started(&self) -> bool {
        self.pid().is_some()
    }

    /// Waits until the node accepts reservations.
    pub async fn wait_until_ready(&mut self, http: &reqwest::Client) -> Result<()> {
        let url = format!("http://{}/readyz", self.public);
        self.wait_for(http, &url, READY_WITHIN).await
    }
}

/// Waits until the nodes with these public addresses show a concert to buyers.
pub(crate) async fn wait_until_shown(
    http: &reqwest::Client,
    nodes: Vec<SocketAddr>,
    concert: &str,
) -> Result<()> {
    let deadline = Instant::now() + Duration::from_secs(20);
    for node in nodes {
        let url = format!("http://{node}/v1/concerts/{concert}");
        let left = deadline.saturating_duration_since(Instant::now());
        repeat_check(left, Duration::from_millis(20), || check_url(http, &url), || false).await?;
    }
    Ok(())
}
