//! The arguments and subcommands of `ops docker`. `up` returns when all containers are healthy.

use super::images::{build_images, build_own_image};
use super::probe;
use crate::full_cluster::configuration;
use crate::full_cluster::docker_cli::{
    ANSWER_WITHIN, compose, docker, list_containers, remove_cluster, run_visibly, run_within,
};
use crate::full_cluster::layout::FullLayout;
use anyhow::{Context as _, Result, bail};
use cluster::CommandContext;
use cluster::home::ClusterHome;
use cluster::output::{self, ProgressStep};
use std::path::PathBuf;
use std::time::{Duration, Instant};

/// Compose's name for all containers, networks and volumes of the cluster. `down` removes all that
/// have this name. Compose calls the projects of others in folders `boxoffice` like their folder.
const PROJECT: &str = "boxoffice-regions";

/// Container in which operators run `ops`.
const OPERATOR: &str = "boxoffice-operator";
/// Time limit for the start of all containers, on two processors.
const HEALTHY_WITHIN: Duration = Duration::from_mins(5);

/// Arguments of `ops docker`.
#[derive(Debug, clap::Args)]
pub struct DockerArgs {
    #[command(subcommand)]
    command: DockerSubcommand,
}

#[derive(Debug, clap::Subcommand)]
enum DockerSubcommand {
    /// Build the images, start all containers, and create a demo concert
    Up {
        /// Do not create the demo concert
        #[arg(long)]
        no_demo: bool,
    },
    /// Stop and remove all containers with their networks and data
    Down {
        /// Keep the data for the next `up`
        #[arg(long)]
        keep_data: bool,
    },
    /// Show all containers, then the regions, arbiters and edges
    Status,
    /// Print the containers' logs
    Logs {
        /// Services of `docker/compose.yaml`, such as east-node-1 [default: all]
        services: Vec<String>,
        /// Continue to print new lines
        #[arg(long, short)]
        follow: bool,
        /// Lines of each container to begin with
        #[arg(long, default_value_t = 100)]
        tail: u32,
    },
    /// Build only the image `boxoffice`, for installations with Compose or Helm
    Image {
        /// Use the programs in this folder instead of building them
        #[arg(long, value_name = "FOLDER")]
        programs: Option<PathBuf>,
    },
    /// Check that a URL is answered with 200. This is the health check inside the containers
    Probe(probe::ProbeArgs),
}

/// Runs the subcommand.
pub async fn run(context: &CommandContext, args: DockerArgs) -> Result<()> {
    let home = ClusterHome::new(Some(context.home.subfolder("docker")))?;
    match args.command {
        DockerSubcommand::Up { no_demo } => up(&home, no_demo).await,
        DockerSubcommand::Down { keep_data } => {
            let _lock = home.lock()?;
            let step = ProgressStep::begin("removing the containers");
            match remove_cluster(&home, PROJECT, keep_data) {
                Ok(()) => step.done(""),
                Err(error) => {
                    step.failed();
                    return Err(error);
                }
            }
            Ok(())
        }
        DockerSubcommand::Status => status(context),
        DockerSubcommand::Logs { services, follow, tail } => {
            let mut logs = compose(&home, PROJECT);
            logs.args(["logs", "--tail", &tail.to_string()]);
            if follow {
                logs.arg("--follow");
            }
            run_visibly(logs.args(services))
        }
        DockerSubcommand::Image { programs } => {
            let _lock = home.lock()?;
            build_own_image(&home, programs.as_deref())
        }
        DockerSubcommand::Probe(args) => probe::run(args).await,
    }
}

async fn up(home: &ClusterHome, no_demo: bool) -> Result<()> {
    let _lock = home.lock()?;
    build_images(home)?;
    configuration::write(home, &FullLayout::CONTAINERS)?;
    let (begun, mut start) = (Instant::now(), compose(home, PROJECT));
    start.envs(configuration::checksums(home)?).args(["up", "--detach", "--remove-orphans"]);
    run_visibly(&mut start)
        .context("not all containers have started: `cargo ops docker logs` shows why")?;
    wait_until_healthy(begun).await?;
    if !no_demo {
        run_visibly(&mut docker(["exec", OPERATOR, "ops", "concert", "demo"]))?;
    }
    output::note(format_args!("the cluster has started in {} s", begun.elapsed().as_secs()));
    print_addresses();
    Ok(())
}

/// Waits until the health checks of all containers succeed. `begun` is when they were started.
async fn wait_until_healthy(begun: Instant) -> Result<()> {
    let step = ProgressStep::begin("waiting until all containers are healthy");
    loop {
        let waiting = unhealthy_containers()?;
        if waiting.is_empty() {
            step.done("");
            return Ok(());
        }
        if begun.elapsed() > HEALTHY_WITHIN {
            step.failed();
            let containers = waiting.join("\n");
            bail!("not healthy; `cargo ops docker logs SERVICE` shows why:\n{containers}");
        }
        tokio::time::sleep(Duration::from_secs(1)).await;
    }
}

/// Returns the containers that do not run or are not healthy, each with its state.
fn unhealthy_containers() -> Result<Vec<String>> {
    let mut list = list_containers(PROJECT, "{{.Names}}: {{.Status}}");
    let listed = run_within(&mut list, ANSWER_WITHIN)?;
    if listed.trim().is_empty() {
        bail!("all containers were removed while they started");
    }
    Ok(listed.lines().filter(|line| !is_healthy(line)).map(str::to_owned).collect())
}

/// Returns whether a line such as `boxoffice-operator: Up 2 minutes` shows a running container
/// whose health check, if it has one, succeeds.
fn is_healthy(line: &str) -> bool {
    let state = line.split_once(": ").map_or("", |(_, state)| state);
    state.starts_with("Up ") && (!state.contains('(') || state.ends_with("(healthy)"))
}

fn status(context: &CommandContext) -> Result<()> {
    if !context.json {
        run_visibly(&mut list_containers(PROJECT, "table {{.Names}}\t{{.Status}}\t{{.Ports}}"))?;
        output::line("");
    }
    let mut status = docker(["exec", OPERATOR, "ops"]);
    if context.json {
        status.arg("--json");
    }
    run_visibly(status.arg("status"))
}

fn print_addresses() {
    for region in FullLayout::CONTAINERS.regions() {
        output::line(format_args!(
            "Shop of {}: http://{}",
            region.layout.region,
            region.layout.public()
        ));
    }
    output::line(format_args!(
        "\nState:    cargo ops docker status\n\
         Buyers:   docker exec {OPERATOR} ops load --concert demo --users 1000\n\
         Failure:  docker kill boxoffice-east-node-1\n\
         Stop:     cargo ops docker down"
    ));
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_running_containers_with_a_successful_check_are_healthy() {
        for (state, healthy) in [
            ("Up 2 minutes", true),
            ("Up 2 minutes (healthy)", true),
            ("Up 3 seconds (health: starting)", false),
            ("Up 2 minutes (unhealthy)", false),
            ("Restarting (1) 3 seconds ago", false),
            ("Exited (0) 3 seconds ago", false),
            ("Created", false),
        ] {
            assert_eq!(is_healthy(&format!("boxoffice-east-redis: {state}")), healthy, "{state}");
        }
    }
}
