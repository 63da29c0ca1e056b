//! `ops up`: starts a local cluster and creates a demo concert.
//!
//! Idempotent: running servers are kept, missing ones are started. Returns when all servers are
//! ready and leaves them running. The only printed secret is the link to the console, and nothing
//! listens outside 127.0.0.0/8.

mod arbiters;
mod edges;
mod hints;
mod mail_viewer;
mod servers;

use cluster::packages;

use crate::build_profile::BuildProfile;
use crate::{concert, local_schema, server_programs};
use anyhow::{Context as _, Result};
use cluster::home::ClusterHome;
use cluster::layout::{EdgeLayout, MAIL_SMTP, REGION_CAPACITY, RegionLayout, SANDBOX};
use cluster::{ClusterFile, client};
use cluster::{CommandContext, CommandFailure, output};
use local::cluster_plan::{ArbiterPlan, ClusterPlan};
use servers::ClusterSetup;
use std::path::PathBuf;

/// Arguments of `ops up`.
#[derive(Debug, clap::Args)]
pub struct UpArgs {
    /// Number of regions: east, west, south [default: 3, with --standalone 1]
    #[arg(long, value_parser = clap::value_parser!(u8).range(1..=3))]
    regions: Option<u8>,
    /// Start no arbiters. Each region owns the whole quota of its own concerts, and no ticket moves
    /// between regions. The data cannot be used with arbiters later
    #[arg(long)]
    standalone: bool,
    /// Do not create the demo concert
    #[arg(long)]
    no_demo: bool,
    /// Run the fully optimised build, which takes longer to compile. Restarts running servers of
    /// the everyday build. The cluster keeps this build until `down`
    #[arg(long)]
    release: bool,
}

/// Starts the servers that are not running and waits until all are ready.
pub async fn run(context: &CommandContext, args: UpArgs) -> Result<()> {
    let home = &context.home;
    crate::down::refuse_installation(home)?;
    let before = ClusterFile::read(home).ok();
    let regions = RegionLayout::first(region_count(&args, before.as_ref()));
    local_schema::check(home)?;
    check_mode(home, &regions, args.standalone)?;
    packages::ensure(&[packages::POSTGRESQL, packages::REDIS])?;
    packages::ensure_fonts();
    let running_build = BuildProfile::of_cluster(home);
    let release = args.release || running_build == Some(BuildProfile::Release);
    server_programs::build_servers(args.standalone, release)?;
    let _lock = home.lock()?;
    let mut plan = plan_regions(home, &regions)?;
    let arbiters = if args.standalone { Vec::new() } else { arbiters::add_to(&mut plan)? };
    let setup = ClusterSetup { plan, regions: &regions, arbiters, http: client::http()? };
    let cluster = start(&setup).await?;
    cluster.write(home)?;
    if !args.no_demo {
        concert::ensure_demo(&cluster).await?;
    }
    let was_running = before.is_some() && running_build.is_none_or(|it| it == BuildProfile::own());
    report(context, &cluster, args.no_demo, was_running).await
}

/// Returns the number of regions. Running regions are never stopped.
fn region_count(args: &UpArgs, before: Option<&ClusterFile>) -> usize {
    let running = before.map_or(0, |cluster| cluster.regions.len());
    let default = if running > 0 {
        running
    } else if args.standalone {
        1
    } else {
        3
    };
    args.regions.map_or(default, |asked| running.max(asked.into()))
}

/// Refuses to change between standalone regions and regions with arbiters: both would own the
/// unsold tickets.
fn check_mode(home: &ClusterHome, regions: &[RegionLayout], standalone: bool) -> Result<()> {
    let modes: Vec<bool> = regions
        .iter()
        .filter_map(|region| arbiters::was_started_with_arbiters(home, region))
        .collect();
    let folder = home.path().display();
    let why = match (standalone, modes.contains(&false), modes.contains(&true)) {
        (false, true, _) => format!(
            "{folder} contains a standalone region, which owns its whole quota and cannot be used \
             with arbiters. Choose one: `cargo ops up --standalone` continues with it. `cargo ops \
             down --wipe` REMOVES ITS DATA, then `cargo ops up` starts a new cluster. `cargo ops \
             down`, then `cargo ops --home OTHER-FOLDER up`, keeps both"
        ),
        (true, _, true) => format!(
            "{folder} contains regions that cannot sell without their arbiters: run `cargo ops \
             up` without --standalone, or remove all data first with `cargo ops down --wipe`"
        ),
        _ => return Ok(()),
    };
    Err(CommandFailure::Usage(why).into())
}

/// Nodes issue invoices only in the name of a seller.
const EXAMPLE_SELLER: &str =
    "\n[seller]\nname = 'Boxoffice'\naddress = 'Example Street 1'\nvat_id = 'XX000000000'\n";

/// Describes a cluster of these regions, without arbiters.
fn plan_regions(home: &ClusterHome, regions: &[RegionLayout]) -> Result<ClusterPlan> {
    let mut plan = ClusterPlan::new(home, regions.iter().map(|it| it.region.clone()).collect())?;
    plan.peers = regions.iter().map(|it| (it.region.clone(), it.peer())).collect();
    plan.sandbox_url = format!("http://{SANDBOX}");
    plan.settings.smtp = Some(MAIL_SMTP.into());
    plan.settings.capacity = Some(REGION_CAPACITY);
    plan.settings.payment_keys = "webhooks_to_all_regions = true\n".to_owned();
    let provider = std::env::var("BOXOFFICE_NODE_PAYMENTS__PROVIDER").ok();
    plan.settings.extra_config = further_node_config(provider.as_deref());
    Ok(plan)
}

/// A node refuses the sandbox's check for bots if a variable gives it another payment provider.
fn further_node_config(payment_provider: Option<&str>) -> String {
    match payment_provider {
        None | Some("sandbox") => {
            format!("{EXAMPLE_SELLER}\n[human_check]\nprovider = 'sandbox'\n")
        }
        Some(_) => EXAMPLE_SELLER.to_owned(),
    }
}

/// Starts all servers in the order of their dependencies.
async fn start(setup: &ClusterSetup<'_>) -> Result<ClusterFile> {
    output::note(format_args!("starting a cluster in {}", setup.plan.home.path().display()));
    servers::start_sandbox(setup).await?;
    let mail_viewer = mail_viewer::start(setup).await?;
    if let Some(operator) = &setup.plan.operator {
        arbiters::start(setup, operator).await?;
    }
    let mut regions = Vec::new();
    for layout in setup.regions {
        local_schema::record(&setup.plan.home, layout)?;
        regions.push(servers::start_region(setup, layout).await?);
    }
    let mut edges = Vec::new();
    for layout in EdgeLayout::all() {
        edges.push(edges::start_edge(setup, &layout).await?);
    }
    let cluster = setup.plan.cluster_file(regions);
    std::fs::create_dir_all(&cluster.records_folder)
        .with_context(|| format!("creating {}", cluster.records_folder.display()))?;
    let console_url = setup.arbiters.first().and_then(ArbiterPlan::console_url);
    Ok(ClusterFile { edges, console_url, mail_viewer: Some(mail_viewer), ..cluster })
}

async fn report(
    context: &CommandContext,
    cluster: &ClusterFile,
    no_demo: bool,
    was_running: bool,
) -> Result<()> {
    if !common::program_name::is_installed() {
        output::note(format_args!("the servers run the {}", BuildProfile::own()));
    }
    if context.json {
        return output::json(cluster);
    }
    output::note(if was_running {
        "the cluster was already running; missing parts were started"
    } else {
        "the cluster is running"
    });
    hints::print_addresses(cluster);
    if cluster.console_url.is_some() {
        hints::print_console_link(arbiters::fetch_console_link(cluster).await);
    }
    let open_draw = concert::fetch_open_demo_draw(cluster).await;
    hints::print_next_steps(&context.home, !no_demo, open_draw.as_ref());
    Ok(())
}

/// Builds fully optimised programs of this workspace.
pub fn build(names: &[&str]) -> Result<Vec<PathBuf>> {
    BuildProfile::Release.build(names)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_sandbox_checks_for_bots_only_if_it_takes_the_payments() {
        for (provider, checks) in [(None, true), (Some("sandbox"), true), (Some("stripe"), false)] {
            let config = further_node_config(provider);
            assert_eq!(config.contains("[human_check]"), checks, "{provider:?}");
            assert!(config.contains("[seller]"), "{config}");
        }
    }
}
