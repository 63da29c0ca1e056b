//! An edge in front of test regions: the real program on free ports.

use anyhow::{Context as _, Result};
use cluster::EdgeAccess;
use cluster::edge_config::{DATABASE, EdgeConfig, EdgeRegion};
use cluster::home::source_root;
use cluster::secrets::SecretFiles;
use hickory_proto::rr::RecordType;
use local::server_start::{self, launch_in};
use local::servers::process::StartedProcess;
use local::servers::{ProcessLifetime, TemporaryFolder, free_port, own_address, testing};
use nix::sys::signal::Signal;
use std::net::SocketAddr;
use std::time::Duration;

/// Time limit for a start.
const READY_WITHIN: Duration = Duration::from_secs(20);

/// Configuration of the edge.
#[derive(Debug, Clone, Copy)]
pub struct TestEdgeSpec<'a> {
    pub name: &'a str,
    /// DNS zone.
    pub zone: &'a str,
    /// Regions that the edge sends buyers to.
    pub regions: &'a [EdgeRegion],
    /// Secrets that the edge shares with the regions.
    pub secrets: &'a SecretFiles,
    /// Interval of the health checks.
    pub check_every_ms: u64,
    /// Further TOML, appended to the configuration.
    pub extra_config: &'a str,
}

/// A running edge. Dropping it stops the process.
pub struct TestEdge {
    /// The edge as described in `cluster.json`.
    pub edge: EdgeAccess,
    started: StartedProcess,
    // Dropped last, because the process writes into it.
    _folder: TemporaryFolder,
}

impl TestEdge {
    /// Starts an edge and waits until it answers DNS queries.
    pub async fn start(spec: &TestEdgeSpec<'_>) -> Result<Self> {
        let folder = testing::temporary_folder("edge")?;
        let at = |port| SocketAddr::from((own_address(), port));
        let (dns, admin) = (at(free_port(own_address())?), at(free_port(own_address())?));
        let settings = EdgeConfig {
            zone: spec.zone,
            nameservers: &[dns.ip()],
            check_every_ms: Some(spec.check_every_ms),
            ..EdgeConfig::new(dns, admin, spec.secrets, spec.regions)
        };
        let (text, edge) = (settings.text()?, settings.access(spec.name, folder.path().to_owned()));
        let config = folder.path().join("edge.toml");
        std::fs::write(&config, format!("{text}{}", spec.extra_config))?;
        std::fs::copy(source_root().join("edge/data").join(DATABASE), folder.path().join(DATABASE))
            .context("copying the country database")?;

        let (program, args) = (local::program("edge")?, vec!["--config".into(), config.into()]);
        let lifetime = ProcessLifetime::WithOwner(Signal::SIGKILL);
        let started = launch_in(folder.path(), "edge", &program, args, &[], lifetime)?;
        let mut node = Self { edge, started, _folder: folder };
        let check =
            || async { Ok(cluster::dns::addresses(dns, spec.zone, RecordType::A, None).await?) };
        let has_ended = || node.started.ended().is_some();
        server_start::wait_until_ready(&node.edge.folder, READY_WITHIN, check, has_ended).await?;
        Ok(node)
    }
}

impl Drop for TestEdge {
    fn drop(&mut self) {
        self.started.stop(Signal::SIGTERM, Duration::from_secs(5));
    }
}
