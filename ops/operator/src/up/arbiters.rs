//! Starts the arbiters of a local cluster and registers its regions with them.

use super::servers::{self, ClusterSetup, WasRunning, step};
use anyhow::{Context as _, Result};
use arbiter_api::{CertificateRole, CommandReply, RegionsView};
use cluster::ArbiterAccess;
use cluster::arbiter_client::ArbiterClient;
use cluster::arbiter_config::ArbiterConfig;
use cluster::certificates::{CertificateAuthority, CertificateFiles};
use cluster::home::ClusterHome;
use cluster::layout::{ArbiterLayout, RegionLayout};
use cluster::node_config::ArbiterSection;
use region_api::RegionName;
use std::net::IpAddr;
use std::path::Path;
use std::time::Duration;

/// Name of the local operator in certificates and in the arbiters' audit.
const OPERATOR: &str = "local";

/// Addresses and certificates of the arbiters.
pub(super) struct ArbiterSet {
    pub members: Vec<ArbiterAccess>,
    /// Certificate of the operator.
    pub operator: CertificateFiles,
    authority: CertificateAuthority,
}

impl ArbiterSet {
    /// Issues the operator's certificate. All others are issued on request.
    pub(super) fn prepare(home: &ClusterHome) -> Result<Self> {
        let authority = CertificateAuthority::ensure(&home.secrets().join("tls"))?;
        let operator = authority.ensure_issued(
            "operator",
            &CertificateRole::Operator(OPERATOR.to_owned()),
            &[],
        )?;
        let member = |layout: &ArbiterLayout| ArbiterAccess {
            id: layout.id,
            peer_url: format!("https://{}", layout.peer_address()),
            operator_url: format!("https://{}", layout.operator_address()),
            data_dir: home.subfolder(&layout.name()).join("data"),
        };
        let members = ArbiterLayout::all().iter().map(member).collect();
        Ok(Self { members, operator, authority })
    }

    /// Returns a region's access to the arbiters.
    pub(super) fn access(&self, region: &RegionName) -> Result<ArbiterSection> {
        let role = CertificateRole::Region(region.as_str().parse()?);
        let urls = self.members.iter().map(|member| member.peer_url.clone()).collect();
        Ok(ArbiterSection {
            urls,
            tls: self.authority.ensure_issued(region.as_str(), &role, &[])?,
            autonomy_ms: None,
        })
    }
}

/// Starts all arbiters, waits for a leader, and registers the regions.
pub(super) async fn start(setup: &ClusterSetup<'_>, arbiter_set: &ArbiterSet) -> Result<()> {
    // An arbiter is ready only when a majority is running, so all are started before the first
    // wait.
    let mut running = Vec::new();
    for (layout, member) in ArbiterLayout::all().into_iter().zip(&arbiter_set.members) {
        let launched = launch(setup, arbiter_set, &layout, member)
            .with_context(|| format!("starting {}", layout.name()))?;
        running.push((layout, launched));
    }
    let http = arbiter_set.operator.client()?.timeout(Duration::from_secs(5)).build()?;
    for (layout, launched) in running {
        let ready = format!("https://{}/readyz", layout.operator_address());
        let was_running = WasRunning(launched.was_running);
        let waiting = async {
            servers::wait_until_ready(&http, &launched, &ready).await.map(|()| ((), was_running))
        };
        step(format!("arbiter {}", layout.id), layout.peer_address(), waiting).await?;
    }
    register_regions(
        &ArbiterClient::new(&arbiter_set.operator, &arbiter_set.members)?,
        setup.regions,
    )
    .await
}

fn launch(
    setup: &ClusterSetup<'_>,
    arbiter_set: &ArbiterSet,
    layout: &ArbiterLayout,
    member: &ArbiterAccess,
) -> Result<servers::RunningProgram> {
    let folder = setup.home.subfolder(&layout.name());
    std::fs::create_dir_all(&member.data_dir)
        .with_context(|| format!("creating {}", member.data_dir.display()))?;
    let address = [IpAddr::from(layout.address)];
    let tls = arbiter_set.authority.ensure_issued(
        &layout.name(),
        &CertificateRole::Arbiter(layout.id),
        &address,
    )?;
    let regions: Vec<RegionName> =
        setup.regions.iter().map(|layout| layout.region.clone()).collect();
    let text = ArbiterConfig {
        id: layout.id,
        data_dir: &member.data_dir,
        peer_listen: layout.peer_address(),
        operator_listen: layout.operator_address(),
        tls: &tls,
        operator_token_file: &setup.secrets.arbiter_token,
        reader_token_file: &setup.secrets.arbiter_reader_token,
        join: false,
        members: &arbiter_set.members,
        regions: &regions,
        heartbeat_ms: None,
    }
    .text()?;
    let config = folder.join("arbiter.toml");
    std::fs::write(&config, text).with_context(|| format!("writing {}", config.display()))?;
    let program = setup.programs.arbiter()?;
    let args = vec!["--config".into(), config.into()];
    servers::launch_program(
        &folder,
        "arbiter",
        program,
        args,
        &[layout.peer_address(), layout.operator_address()],
    )
}

/// Registers regions that were added after the first start of the arbiters.
async fn register_regions(arbiters: &ArbiterClient, regions: &[RegionLayout]) -> Result<()> {
    let known: RegionsView = arbiters.get("/v1/regions").await?;
    for layout in regions {
        if !known.regions.iter().any(|known| known.region.as_str() == layout.region.as_str()) {
            let _: CommandReply = arbiters
                .put(&format!("/v1/regions/{}", layout.region), &serde_json::json!({}))
                .await?;
        }
    }
    Ok(())
}

/// Returns whether the region in this folder was configured with arbiters. `None` if there is no
/// configuration yet.
pub(super) fn was_started_with_arbiters(home: &ClusterHome, region: &RegionLayout) -> Option<bool> {
    let config = home.subfolder(region.region.as_str()).join("node").join("node.toml");
    let text = std::fs::read_to_string(Path::new(&config)).ok()?;
    Some(text.parse::<toml::Table>().ok()?.contains_key("arbiter"))
}
