//! An edge in front of test regions: the real program on free ports.

use anyhow::{Context as _, Result, bail};
use cluster::EdgeAccess;
use cluster::edge_config::{DATABASE, EdgeConfig, EdgeRegion};
use cluster::home::source_root;
use cluster::secrets::SecretFiles;
use hickory_proto::rr::RecordType;
use local::servers::process::{self, LaunchSpec, StartedProcess};
use local::servers::{self, ProcessLifetime, TemporaryFolder, free_port, own_address, testing};
use nix::sys::signal::Signal;
use std::net::SocketAddr;
use std::time::{Duration, Instant};

/// Time limit for a start.
const READY_WITHIN: Duration = Duration::from_secs(20);

/// Configuration of the edge.
#[derive(Debug, Clone, Copy)]
pub struct TestEdgeSpec<'a> {
    /// Name of the edge.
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
        let text = EdgeConfig {
            dns,
            admin,
            operator_token_file: &spec.secrets.edge_token,
            secrets: spec.secrets,
            cookies_file: &spec.secrets.edge_cookies,
            zone: spec.zone,
            nameservers: &[dns.ip()],
            regions: spec.regions,
            check_every_ms: Some(spec.check_every_ms),
        }
        .text()?;
        let config = folder.path().join("edge.toml");
        std::fs::write(&config, format!("{text}{}", spec.extra_config))?;
        std::fs::copy(source_root().join("edge/data").join(DATABASE), folder.path().join(DATABASE))
            .context("copying the country database")?;
        let started = process::launch(&LaunchSpec {
            program: &local::program("edge")?,
            args: vec!["--config".into(), config.into()],
            env: Vec::new(),
            cwd: folder.path(),
            log: &folder.path().join("log"),
            record: &process::record_file(folder.path(), "edge"),
            user: None,
            lifetime: ProcessLifetime::WithOwner(Signal::SIGKILL),
        })?;
        let edge = EdgeAccess {
            edge: spec.name.to_owned(),
            dns,
            admin: format!("http://{admin}"),
            zone: spec.zone.to_owned(),
            operator_token_file: spec.secrets.edge_token.clone(),
            folder: folder.path().to_owned(),
            admin_ca_file: None,
        };
        let mut node = Self { edge, started, _folder: folder };
        node.wait_until_ready().await?;
        Ok(node)
    }

    async fn wait_until_ready(&mut self) -> Result<()> {
        let begun = Instant::now();
        while let Err(error) =
            cluster::dns::addresses(self.edge.dns, &self.edge.zone, RecordType::A, None).await
        {
            if self.started.ended().is_some() || begun.elapsed() > READY_WITHIN {
                let log = servers::tail(&self.edge.folder.join("log"));
                bail!("{} does not answer: {error}\nend of its log:\n{log}", self.edge.edge);
            }
            tokio::time::sleep(Duration::from_millis(20)).await;
        }
        Ok(())
    }
}

impl Drop for TestEdge {
    fn drop(&mut self) {
        self.started.stop(Signal::SIGTERM, Duration::from_secs(5));
    }
}
