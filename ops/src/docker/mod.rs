//! `ops docker …`: three regions in containers, each server in its own.
//!
//! `up` builds the images and each container's configuration, then Docker Compose starts
//! `docker/compose.yaml`. Only the ports for buyers are published, on loopback addresses. Operators
//! run `ops` in a container of the same network.

mod images;
mod probe;

pub use images::ensure_debian_image;

use crate::cli::{CommandContext, CommandFailure};
use crate::full_cluster::{configuration, layout::FullLayout};
use crate::output::{self, ProgressStep};
use crate::up::{build, packages};
use anyhow::{Context as _, Result, bail};
use harness::cluster::home::{ClusterHome, source_root};
use std::ffi::OsStr;
use std::io::Read;
use std::path::PathBuf;
use std::process::{Command, Stdio};
use std::thread::JoinHandle;
use std::time::{Duration, Instant};

/// Compose's name for all containers, networks and volumes of the cluster. `down` removes all that
/// have this name. Compose calls the projects of others in folders `boxoffice` like their folder.
const PROJECT: &str = "boxoffice-regions";
/// Our programs in the image `boxoffice`.
pub const PROGRAMS: [&str; 4] = ["edge", "ops", "quota-arbiter", "region-node"];
/// Container in which operators run `ops`.
const OPERATOR: &str = "boxoffice-operator";
/// Time limit for the start of all containers, on two processors.
const HEALTHY_WITHIN: Duration = Duration::from_secs(300);
/// Time limit for a simple question to Docker's service.
const ANSWER_WITHIN: Duration = Duration::from_secs(30);
/// Time limit for one step of a removal. Longer than every `stop_grace_period` in the Compose file.
const REMOVE_WITHIN: Duration = Duration::from_secs(120);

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
        DockerSubcommand::Probe(args) => probe::run(args).await,
    }
}

/// Fails if Docker is missing or hangs. A hanging service may still answer `docker version`.
pub fn check_service() -> Result<()> {
    run_within(&mut docker(["info"]), ANSWER_WITHIN).map(drop).map_err(|error| {
        let why = format!(
            "Docker does not answer: install it (Debian packages docker.io and docker-compose), \
             start or restart its service, and check with `docker info` that you may use it\n\
             {error:#}"
        );
        CommandFailure::Unreachable(why).into()
    })
}

/// Removes the containers and networks of a Compose project, and its volumes unless `keep_data`.
///
/// Compose would end the containers in parallel. Docker 20.10, which Debian 12 has, can deadlock
/// when two containers leave a network at the same time (github.com/moby/moby/issues/46661), and
/// then answers nothing until it is restarted. So they end one after the other, the newest first:
/// Compose creates a container after those that it depends on.
pub(crate) fn remove_cluster(home: &ClusterHome, project: &str, keep_data: bool) -> Result<()> {
    let containers = run_within(&mut list_containers(project, "{{.Names}}"), ANSWER_WITHIN)?;
    for container in containers.lines() {
        let run = |arguments: &[&str]| {
            run_within(docker(arguments).arg(container), REMOVE_WITHIN)
                .with_context(|| format!("removing {container}"))
        };
        if keep_data {
            run(&["stop"])?;
        }
        run(&["rm", "--force", "--volumes"])?;
    }
    let mut down = compose(home, project);
    down.arg("down").args((!keep_data).then_some("--volumes"));
    run_within(&mut down, REMOVE_WITHIN).map(drop)
}

/// Builds our programs and all images, in a subfolder of `home`.
pub(crate) fn build_images(home: &ClusterHome) -> Result<()> {
    check_service()?;
    packages::ensure(&[packages::PROTOC])?;
    build_images_with(home, &build(&PROGRAMS)?)
}

/// Builds all images with these files of [`PROGRAMS`], in a subfolder of `home`.
pub fn build_images_with(home: &ClusterHome, programs: &[PathBuf]) -> Result<()> {
    images::ensure_servers()?;
    images::build_programs(home, programs)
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

/// Returns a command that lists all containers of a Compose project, also those that do not run.
/// `format` is a template of Docker.
fn list_containers(project: &str, format: &str) -> Command {
    let filter = format!("label=com.docker.compose.project={project}");
    docker(["ps", "--all", "--filter", &filter, "--format", format])
}

/// Returns a command of Docker Compose, which is a plugin of Docker or the older program
/// `docker-compose`.
pub(crate) fn compose(home: &ClusterHome, project: &str) -> Command {
    let plugin = docker(["compose", "version"]).output();
    let mut command = match plugin.is_ok_and(|plugin| plugin.status.success()) {
        true => docker(["compose"]),
        false => Command::new("docker-compose"),
    };
    command
        .args(["--project-name", project, "--file"])
        .arg(source_root().join("docker/compose.yaml"))
        .env("BOXOFFICE_CONTAINERS", configuration::server_folders(home))
        .env("BOXOFFICE_GID", configuration::group().to_string());
    command
}

pub(crate) fn docker(arguments: impl IntoIterator<Item = impl AsRef<OsStr>>) -> Command {
    let mut command = Command::new("docker");
    command.args(arguments);
    command
}

/// Runs a command and returns its output, or kills it after `limit`. Docker's own commands wait for
/// ever when its service hangs.
fn run_within(command: &mut Command, limit: Duration) -> Result<String> {
    let name = command.get_program().to_string_lossy().into_owned();
    command.stdin(Stdio::null()).stdout(Stdio::piped()).stderr(Stdio::piped());
    let mut child = command.spawn().with_context(|| format!("running {name}"))?;
    let text = read_in_background(child.stdout.take());
    let errors = read_in_background(child.stderr.take());
    let begun = Instant::now();
    while begun.elapsed() < limit {
        match child.try_wait()? {
            Some(status) if status.success() => return Ok(text.join().unwrap_or_default()),
            Some(_) => bail!("{name} failed: {}", errors.join().unwrap_or_default().trim()),
            None => std::thread::sleep(Duration::from_millis(50)),
        }
    }
    child.kill()?;
    child.wait()?;
    bail!("{name} did not end within {} s", limit.as_secs())
}

/// Reads a pipe while its command runs, because a full pipe would stop the command.
fn read_in_background(pipe: Option<impl Read + Send + 'static>) -> JoinHandle<String> {
    std::thread::spawn(|| {
        pipe.and_then(|pipe| std::io::read_to_string(pipe).ok()).unwrap_or_default()
    })
}

/// Runs a command whose output the user sees.
fn run_visibly(command: &mut Command) -> Result<()> {
    let name = command.get_program().to_string_lossy().into_owned();
    let status = command.status().with_context(|| format!("running {name}"))?;
    if !status.success() {
        bail!("{name} failed ({status}); see above");
    }
    Ok(())
}

/// Runs a command whose output the user sees only if it fails.
fn run_step(what: &str, command: &mut Command) -> Result<()> {
    let step = ProgressStep::begin(what);
    let finished = command.output().with_context(|| format!("building the {what}"))?;
    if finished.status.success() {
        step.done("");
        return Ok(());
    }
    step.failed();
    output::note(String::from_utf8_lossy(&[finished.stdout, finished.stderr].concat()).trim_end());
    bail!("building the {what} failed ({}); see above", finished.status)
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

    #[test]
    fn a_command_that_fails_or_hangs_is_reported() {
        let run = |script: &str, limit_s| {
            let limit = Duration::from_secs(limit_s);
            run_within(Command::new("sh").args(["-c", script]), limit).map_err(|it| it.to_string())
        };
        assert_eq!(run("head -c 200000 /dev/zero >&2; echo done", 60), Ok("done\n".to_owned()));
        assert_eq!(run("echo refused >&2; exit 1", 60), Err("sh failed: refused".to_owned()));
        assert_eq!(run("exec sleep 600", 1), Err("sh did not end within 1 s".to_owned()));
    }
}
