//! A region node of a test region or cluster.

use crate::managed_process::ManagedProcess;
use crate::servers;
use anyhow::{Result, bail};
use std::net::SocketAddr;
use std::ops::{Deref, DerefMut};
use std::path::PathBuf;
use std::time::{Duration, Instant};

/// Time limit for a start, which includes database migrations and opening the queue.
const READY_WITHIN: Duration = Duration::from_secs(60);

/// A region node and its addresses.
pub struct RegionNodeProcess {
    /// Position among the region's nodes, from 0.
    pub number: usize,
    /// Address for buyers.
    pub public: SocketAddr,
    /// Address for operators.
    pub admin: SocketAddr,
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
        Self { number, public, admin, process: ManagedProcess::new("region-node", "node", config) }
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

    /// Returns whether the node was started and not stopped since.
    pub fn is_started(&self) -> bool {
        self.pid().is_some()
    }

    /// Waits until the node accepts reservations.
    pub async fn wait_until_ready(&mut self, http: &reqwest::Client) -> Result<()> {
        let url = format!("http://{}/readyz", self.public);
        let begun = Instant::now();
        loop {
            let why = match http.get(&url).send().await {
                Ok(answer) if answer.status().is_success() => return Ok(()),
                Ok(answer) => answer.text().await.unwrap_or_default(),
                Err(_) => "no answer".to_owned(),
            };
            if self.ended() || begun.elapsed() > READY_WITHIN {
                let log = servers::tail(&self.log());
                bail!("node {} is not ready: {why}\nend of its log:\n{log}", self.number);
            }
            tokio::time::sleep(Duration::from_millis(20)).await;
        }
    }
}
