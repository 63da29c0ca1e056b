//! Starts the edges of a local cluster. Running edges reload their configuration when regions were
//! added.

use super::servers::{ClusterSetup, WasRunning, start_program, step};
use crate::server_programs::EDGE;
use anyhow::{Context as _, Result, bail};
use cluster::edge_config::{DATABASE, EdgeConfig, EdgeRegion};
use cluster::layout::{EdgeLayout, RegionLayout, ZONE};
use cluster::{EdgeAccess, client, dns, read_secret};
use hickory_proto::rr::RecordType;
use local::servers::process::{self, ProcessRecord};
use std::path::Path;

/// Starts an edge and waits until it answers DNS queries.
pub(super) async fn start_edge(
    setup: &ClusterSetup<'_>,
    layout: &EdgeLayout,
) -> Result<EdgeAccess> {
    let regions: Vec<EdgeRegion> = setup.regions.iter().map(edge_region).collect();
    let config = EdgeConfig::new(layout.dns(), layout.admin(), &setup.plan.secrets, &regions);
    // The file of the country database exists only in a source tree.
    let text = config.text()?.replace(&format!("{DATABASE:?}"), r#""built-in""#);
    let edge = config.access(&layout.edge, setup.plan.home.subfolder(&layout.edge));
    step(layout.edge.clone(), layout.dns(), launch_edge(setup, layout, &edge, &text)).await?;
    Ok(edge)
}

async fn launch_edge(
    setup: &ClusterSetup<'_>,
    layout: &EdgeLayout,
    edge: &EdgeAccess,
    text: &str,
) -> Result<((), WasRunning)> {
    let folder = &edge.folder;
    std::fs::create_dir_all(folder).with_context(|| format!("creating {}", folder.display()))?;
    let config = folder.join("edge.toml");
    let changed = write_if_changed(&config, text.as_bytes())?;
    let running = ProcessRecord::read(&process::record_file(folder, "edge"))
        .is_some_and(|record| record.alive());
    if running && changed {
        let token = read_secret(&edge.operator_token_file)?;
        let reload = setup.http.post(format!("{}/v1/reload", edge.admin)).bearer_auth(token);
        client::fetch_json::<serde_json::Value>(reload)
            .await
            .context("reloading the edge's configuration")?;
    }
    let (program, args) = EDGE.command(config)?;
    let listens = [layout.dns(), layout.admin()];
    let ready = format!("{}/readyz", edge.admin);
    let was_running =
        start_program(setup, folder, "edge", &program, args, &listens, &ready).await?;
    // `/readyz` only proves that the program is running, so a DNS query checks the answers.
    let answer = dns::addresses(layout.dns(), ZONE, RecordType::A, None).await?;
    if answer.addresses.is_empty() {
        bail!(
            "{} returns no address for {ZONE}; see {}",
            layout.edge,
            folder.join("log").display()
        );
    }
    Ok(was_running)
}

fn edge_region(region: &RegionLayout) -> EdgeRegion {
    EdgeRegion {
        name: region.region.to_string(),
        addresses: vec![region.address.into()],
        position: region.position,
        public: region.public(),
        admin: region.admin(),
    }
}

/// Replaces a file atomically, because an edge may be reading it. Returns whether the content
/// changed.
fn write_if_changed(file: &Path, content: &[u8]) -> Result<bool> {
    if std::fs::read(file).is_ok_and(|before| before == content) {
        return Ok(false);
    }
    common::files::replace_durably(file, content)
        .with_context(|| format!("writing {}", file.display()))?;
    Ok(true)
}
