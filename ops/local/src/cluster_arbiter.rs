//! A quota arbiter of a test cluster.

use crate::managed_process::ManagedProcess;
use anyhow::Result;
use cluster::ArbiterAccess;
use std::ops::{Deref, DerefMut};
use std::path::PathBuf;
use std::time::Duration;

/// Time limit for a start, which includes opening the log and electing a leader.
const READY_WITHIN: Duration = Duration::from_secs(30);

/// A quota arbiter and its addresses.
pub struct ClusterArbiter {
    /// Its raft id and URLs, as in `cluster.json`.
    pub member: ArbiterAccess,
    /// Its console for members, `http://localhost:PORT`. Programs of another build have none.
    pub console_url: Option<String>,
    process: ManagedProcess,
}

impl Deref for ClusterArbiter {
    type Target = ManagedProcess;

    fn deref(&self) -> &ManagedProcess {
        &self.process
    }
}

impl DerefMut for ClusterArbiter {
    fn deref_mut(&mut self) -> &mut ManagedProcess {
        &mut self.process
    }
}

impl ClusterArbiter {
    /// Creates the arbiter without starting it.
    pub(crate) fn new(member: ArbiterAccess, config: PathBuf) -> Self {
        let process = ManagedProcess::new("quota-arbiter", "arbiter", config);
        Self { member, console_url: None, process }
    }

    /// Starts an arbiter. `env` is added to the inherited environment.
    pub fn start(member: ArbiterAccess, config: PathBuf, env: &[(&str, &str)]) -> Result<Self> {
        let mut arbiter = Self::new(member, config);
        arbiter.start_again(env)?;
        Ok(arbiter)
    }

    /// Waits until the arbiter knows a leader. `http` must trust the cluster's authority.
    pub async fn wait_until_ready(&mut self, http: &reqwest::Client) -> Result<()> {
        let url = format!("{}/readyz", self.member.operator_url);
        self.wait_for(http, &url, READY_WITHIN).await
    }
}
