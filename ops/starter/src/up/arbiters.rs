//! Starts the arbiters of a local cluster and registers its regions with them.

use super::servers::{self, ClusterSetup, step};
use crate::server_programs::ARBITER;
use anyhow::{Context as _, Result};
use arbiter_api::team::InvitationReply;
use arbiter_api::{CommandReply, RegionsView};
use cluster::ClusterFile;
use cluster::arbiter_client::ArbiterClient;
use cluster::certificates::CertificateFiles;
use cluster::home::ClusterHome;
use cluster::layout::{ArbiterLayout, RegionLayout};
use local::cluster_plan::{ArbiterPlan, ClusterPlan};
use std::path::Path;
use std::time::{Duration, Instant};

/// Name of the local operator in certificates and in the arbiters' audit.
const OPERATOR: &str = "local";

/// The first link waits until all regions have reported to the leader.
const LINK_WITHIN: Duration = Duration::from_secs(10);
const LINK_PAUSE: Duration = Duration::from_millis(500);

/// Adds the arbiters and their operator to the plan.
pub(super) fn add_to(plan: &mut ClusterPlan) -> Result<Vec<ArbiterPlan>> {
    plan.add_operator(OPERATOR)?;
    plan.settings.accepts_members = true;
    let add = |it: ArbiterLayout| ArbiterPlan {
        console_listen: Some(it.console_address()),
        ..plan.add_arbiter(it.id, it.peer_address(), it.peer_address(), it.operator_address())
    };
    Ok(ArbiterLayout::all().into_iter().map(add).collect())
}

/// Starts all arbiters, waits for a leader, and registers the regions.
pub(super) async fn start(setup: &ClusterSetup<'_>, operator: &CertificateFiles) -> Result<()> {
    // An arbiter is ready only when a majority is running, so all are started before the first
    // wait.
    let mut running = Vec::new();
    for arbiter in &setup.arbiters {
        running.push(launch(setup, arbiter).with_context(|| format!("starting {}", arbiter.name))?);
    }
    let http = operator.client()?.timeout(Duration::from_secs(5)).build()?;
    for (arbiter, launched) in setup.arbiters.iter().zip(running) {
        let ready = format!("{}/readyz", arbiter.member.operator_url);
        let waiting = servers::wait_until_ready(&http, &launched, &ready);
        step(format!("arbiter {}", arbiter.member.id), arbiter.peer_listen, waiting).await?;
    }
    register_regions(&ArbiterClient::new(operator, &setup.plan.arbiters)?, setup.regions).await
}

fn launch(setup: &ClusterSetup<'_>, arbiter: &ArbiterPlan) -> Result<servers::RunningProgram> {
    let folder = setup.plan.home.subfolder(&arbiter.name);
    let (program, args) = ARBITER.command(setup.plan.write_arbiter(arbiter)?)?;
    let mut addresses = vec![arbiter.peer_listen, arbiter.operator_listen];
    addresses.extend(arbiter.console_listen);
    servers::launch_program(&folder, "arbiter", &program, args, &addresses)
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

/// Returns a link that signs in to the console as an admin, once.
pub(super) async fn fetch_console_link(cluster: &ClusterFile) -> Result<String> {
    let (arbiters, began) = (ArbiterClient::of(cluster)?, Instant::now());
    loop {
        match arbiters.post::<InvitationReply>("/v1/local-link", &serde_json::json!({})).await {
            Err(_) if began.elapsed() < LINK_WITHIN => tokio::time::sleep(LINK_PAUSE).await,
            reply => return Ok(reply?.link),
        }
    }
}

/// Returns whether the region in this folder was configured with arbiters. `None` if there is no
/// configuration yet.
pub(super) fn was_started_with_arbiters(home: &ClusterHome, region: &RegionLayout) -> Option<bool> {
    let config = home.subfolder(region.region.as_str()).join("node").join("node.toml");
    let text = std::fs::read_to_string(Path::new(&config)).ok()?;
    Some(text.parse::<toml::Table>().ok()?.contains_key("arbiter"))
}
