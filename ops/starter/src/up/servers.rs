//! Starts the servers of a region and the payment provider, and finds those that are running.

use crate::build_profile::BuildProfile;
use crate::server_programs::NODE;
use anyhow::{Context as _, Result};
use cluster::layout::{RegionLayout, SANDBOX};
use cluster::output::ProgressStep;
use cluster::sandbox_beacon::SandboxBeacon;
use cluster::secrets::server_password;
use cluster::{PostgresAccess, RedisAccess, RegionAccess};
use local::cluster_plan::{ArbiterPlan, ClusterPlan, NodePlan, RegionPlan};
use local::server_start::{self, check_url, ensure_address_free, launch_in};
use local::servers::process::{self, ProcessRecord};
use local::servers::{
    LocalPostgres, LocalRedis, PostgresPurpose, PostgresSpec, ProcessLifetime, RedisSpec,
};
use nix::sys::signal::Signal;
use std::ffi::OsString;
use std::net::SocketAddr;
use std::path::{Path, PathBuf};
use std::time::Duration;

/// Time limit for a start, which includes database migrations and opening the queue.
const READY_WITHIN: Duration = Duration::from_mins(1);

/// Data that all steps of `up` need.
pub(super) struct ClusterSetup<'a> {
    pub plan: ClusterPlan,
    pub regions: &'a [RegionLayout],
    pub http: reqwest::Client,
    /// Empty for standalone regions.
    pub arbiters: Vec<ArbiterPlan>,
}

/// Starts PostgreSQL, Redis and node of a region.
pub(super) async fn start_region(
    setup: &ClusterSetup<'_>,
    layout: &RegionLayout,
) -> Result<RegionAccess> {
    let postgres = step(
        format!("PostgreSQL of {}", layout.region),
        layout.postgres(),
        start_postgres(setup, layout),
    )
    .await?;
    let redis =
        step(format!("Redis of {}", layout.region), layout.redis(), start_redis(setup, layout))
            .await?;
    let region = RegionPlan { name: layout.region.clone(), postgres, redis };
    let folder = setup.plan.home.subfolder(layout.region.as_str()).join("node");
    let node = NodePlan::new(folder, layout.public(), layout.admin(), Some(layout.peer()));
    step(format!("node of {}", layout.region), node.public, start_node(setup, &region, &node))
        .await?;
    Ok(RegionAccess { position: Some(layout.position), ..setup.plan.region_access(&region, &node) })
}

/// Starts the sandbox payment provider, and writes the key of its beacon for verifiers.
pub(super) async fn start_sandbox(setup: &ClusterSetup<'_>) -> Result<()> {
    let key = SandboxBeacon::of(&setup.plan.secrets)?.public_key();
    let file = setup.plan.home.beacon_public_key();
    std::fs::write(&file, format!("{key}\n"))
        .with_context(|| format!("writing {}", file.display()))?;
    step("sandbox payments".to_owned(), SANDBOX.into(), launch_sandbox(setup)).await
}

/// Whether a server was already running.
pub(super) struct WasRunning(pub(super) bool);

/// Shows the progress of one server's start.
pub(super) async fn step<T>(
    what: String,
    at: SocketAddr,
    work: impl Future<Output = Result<(T, WasRunning)>>,
) -> Result<T> {
    let step = ProgressStep::begin(format!("{what} at {at}"));
    match work.await {
        Ok((value, WasRunning(was_running))) => {
            step.done(if was_running { "(was running)" } else { "" });
            Ok(value)
        }
        Err(error) => {
            step.failed();
            Err(error.context(format!("starting {what}")))
        }
    }
}

async fn start_postgres(
    setup: &ClusterSetup<'_>,
    layout: &RegionLayout,
) -> Result<(PostgresAccess, WasRunning)> {
    let folder = setup.plan.home.subfolder(layout.region.as_str()).join("postgres");
    let (superuser_file, password) =
        server_password(&setup.plan.home, &format!("{}-postgres-superuser", layout.region))?;
    ensure_address_free(layout.postgres(), &folder, "postgres")?;
    let spec = PostgresSpec {
        folder,
        address: layout.address,
        port: layout.postgres().port(),
        password,
        purpose: PostgresPurpose::Region,
        lifetime: ProcessLifetime::Detached,
    };
    let (server, was_running) = LocalPostgres::find_or_start(spec).await?;
    let name = format!("{}-postgres", layout.region);
    let mut access = local::add_region_database(&setup.plan.home, &name, &server).await?;
    access.superuser_password_file = Some(superuser_file);
    server.leave_running();
    Ok((access, WasRunning(was_running)))
}

async fn start_redis(
    setup: &ClusterSetup<'_>,
    layout: &RegionLayout,
) -> Result<(RedisAccess, WasRunning)> {
    let folder = setup.plan.home.subfolder(layout.region.as_str()).join("redis");
    let (password_file, password) =
        server_password(&setup.plan.home, &format!("{}-redis", layout.region))?;
    ensure_address_free(layout.redis(), &folder, "redis")?;
    let spec = RedisSpec {
        folder,
        address: layout.address,
        port: layout.redis().port(),
        password,
        extra: Vec::new(),
        lifetime: ProcessLifetime::Detached,
    };
    let (server, was_running) = LocalRedis::find_or_start(spec).await?;
    let url = server.url();
    server.leave_running();
    Ok((RedisAccess { url, password_file, ..RedisAccess::default() }, WasRunning(was_running)))
}

async fn start_node(
    setup: &ClusterSetup<'_>,
    region: &RegionPlan,
    node: &NodePlan,
) -> Result<((), WasRunning)> {
    let (folder, text) = (&node.folder, setup.plan.node_config(region, node)?);
    let changed = std::fs::read_to_string(node.config_file()).ok().as_deref() != Some(&text);
    let running =
        ProcessRecord::read(&process::record_file(folder, "node")).filter(ProcessRecord::alive);
    if let Some(record) = running.as_ref().filter(|_| changed) {
        // Restarts the node, because it reads the list of regions at its start. Clients retry.
        record.stop(Signal::SIGTERM, Duration::from_secs(30));
    }
    let (program, args) = NODE.command(setup.plan.write_node(region, node)?)?;
    let ready = format!("http://{}/readyz", node.public);
    let addresses: Vec<_> = [node.public, node.admin].into_iter().chain(node.peer).collect();
    start_program(setup, folder, "node", &program, args, &addresses, &ready).await
}

async fn launch_sandbox(setup: &ClusterSetup<'_>) -> Result<((), WasRunning)> {
    let folder = setup.plan.home.subfolder("sandbox");
    std::fs::create_dir_all(&folder).with_context(|| format!("creating {}", folder.display()))?;
    let program = std::env::current_exe().context("finding the running program")?;
    let mut args: Vec<OsString> =
        vec!["sandbox".into(), "--listen".into(), SANDBOX.to_string().into()];
    let files = [
        ("--secret-key-file", setup.plan.secrets.payment_key.clone()),
        ("--control-token-file", setup.plan.secrets.sandbox_control_token.clone()),
        ("--region-secrets-folder", setup.plan.secrets.folder.clone()),
        ("--record", folder.join("record")),
    ];
    args.extend(files.into_iter().flat_map(|(flag, file)| [flag.into(), file.into_os_string()]));
    for layout in setup.regions {
        args.extend([
            "--region-webhook-url".into(),
            format!("{}=http://{}/v1/webhooks/stripe", layout.region, layout.public()).into(),
        ]);
    }
    let arguments_file = folder.join("arguments");
    let text = args.iter().map(|arg| arg.to_string_lossy()).collect::<Vec<_>>().join("\n");
    let changed = std::fs::read_to_string(&arguments_file).ok().as_deref() != Some(&text);
    if let Some(record) = ProcessRecord::read(&process::record_file(&folder, "sandbox"))
        && (changed || lacks_beacon(&setup.http).await)
    {
        // Restarts the provider, because webhooks must also reach new regions. Its payments are on
        // disk.
        record.stop(Signal::SIGTERM, Duration::from_secs(10));
    }
    std::fs::write(&arguments_file, text)
        .with_context(|| format!("writing {}", arguments_file.display()))?;
    let ready = format!("http://{SANDBOX}/healthz");
    start_program(setup, &folder, "sandbox", &program, args, &[SANDBOX.into()], &ready).await
}

/// Whether the running provider is of a release without draws.
async fn lacks_beacon(http: &reqwest::Client) -> bool {
    let answer = http.get(format!("http://{SANDBOX}/beacon/info")).send().await;
    answer.is_ok_and(|answer| answer.status().is_client_error())
}

/// A program started by this or an earlier `up`.
pub(super) struct RunningProgram {
    /// The program was already running.
    was_running: bool,
    record: ProcessRecord,
    folder: PathBuf,
}

/// Starts a program unless it is running, and waits until the URL `ready` answers with 200.
pub(super) async fn start_program(
    setup: &ClusterSetup<'_>,
    folder: &Path,
    name: &str,
    program: &Path,
    args: Vec<OsString>,
    listen_addresses: &[SocketAddr],
    ready: &str,
) -> Result<((), WasRunning)> {
    let launched = launch_program(folder, name, program, args, listen_addresses)?;
    wait_until_ready(&setup.http, &launched, ready).await
}

/// Starts a program unless it is running. Replaces a program of the other build.
pub(super) fn launch_program(
    folder: &Path,
    name: &str,
    program: &Path,
    args: Vec<OsString>,
    listen_addresses: &[SocketAddr],
) -> Result<RunningProgram> {
    let record_file = process::record_file(folder, name);
    if let Some(record) = ProcessRecord::read(&record_file).filter(ProcessRecord::alive) {
        if BuildProfile::of_process(&record).is_none_or(|build| build == BuildProfile::own()) {
            return Ok(RunningProgram { was_running: true, record, folder: folder.to_owned() });
        }
        record.stop(Signal::SIGTERM, Duration::from_secs(40));
    }
    for address in listen_addresses {
        ensure_address_free(*address, folder, name)?;
    }
    let record = launch_in(folder, name, program, args, &[], ProcessLifetime::Detached)?.record;
    Ok(RunningProgram { was_running: false, record, folder: folder.to_owned() })
}

/// Waits until the URL `ready` answers with 200.
pub(super) async fn wait_until_ready(
    http: &reqwest::Client,
    launched: &RunningProgram,
    ready: &str,
) -> Result<((), WasRunning)> {
    let (check, has_ended) = (|| check_url(http, ready), || !launched.record.alive());
    server_start::wait_until_ready(&launched.folder, READY_WITHIN, check, has_ended).await?;
    Ok(((), WasRunning(launched.was_running)))
}
