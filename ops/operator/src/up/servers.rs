//! Starts the servers of a region and the payment provider, and finds those that are running.

use crate::build_profile::BuildProfile;
use crate::output::ProgressStep;
use anyhow::{Context as _, Result, bail};
use arbiter_api::CertificateRole;
use cluster::certificates::CertificateAuthority;
use cluster::home::ClusterHome;
use cluster::layout::{MAIL_SMTP, REGION_CAPACITY, RegionLayout, SANDBOX};
use cluster::node_config::{ALL_ROLES, NodeConfig, PeerPortSection};
use cluster::secrets::{SecretFiles, server_password};
use cluster::{PostgresAccess, RedisAccess, RegionAccess, SandboxAccess};
use common::errors::root_cause;
use local::servers::process::{self, LaunchSpec, ProcessRecord};
use local::servers::{
    LocalPostgres, LocalRedis, PostgresPurpose, PostgresSpec, ProcessLifetime, RedisSpec,
};
use nix::sys::signal::Signal;
use std::ffi::OsString;
use std::net::{SocketAddr, TcpListener};
use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};

/// Time limit for a start, which includes database migrations and opening the queue.
const READY_WITHIN: Duration = Duration::from_secs(60);
/// Name of a region's database and of the role that owns it.
const ROLE: &str = "boxoffice";

/// Data that all steps of `up` need.
pub(super) struct ClusterSetup<'a> {
    pub home: &'a ClusterHome,
    pub secrets: &'a SecretFiles,
    pub regions: &'a [RegionLayout],
    pub http: reqwest::Client,
    /// Signs the certificates that regions show each other.
    pub authority: CertificateAuthority,
    /// `None` for standalone regions.
    pub arbiters: Option<super::arbiters::ArbiterSet>,
    /// Paths of the built programs.
    pub programs: super::ClusterPrograms,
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
    let node_folder = setup.home.subfolder(layout.region.as_str()).join("node");
    let node = start_node(setup, layout, &node_folder, &postgres, &redis);
    step(format!("node of {}", layout.region), layout.public(), node).await?;
    Ok(RegionAccess {
        region: layout.region.clone(),
        public: format!("http://{}", layout.public()),
        admin: format!("http://{}", layout.admin()),
        position: Some(layout.position),
        operator_token_file: setup.secrets.of(&layout.region).operator_token,
        door_token_file: setup.secrets.of(&layout.region).door_token,
        ticket_public_key_file: setup.secrets.ticket_public_keys.clone(),
        postgres,
        redis,
        node_folder,
        admin_ca_file: None,
    })
}

/// Starts the sandbox payment provider.
pub(super) async fn start_sandbox(setup: &ClusterSetup<'_>) -> Result<SandboxAccess> {
    step("sandbox payments".to_owned(), SANDBOX.into(), launch_sandbox(setup)).await?;
    Ok(SandboxAccess::of(format!("http://{SANDBOX}"), setup.secrets))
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
    let folder = setup.home.subfolder(layout.region.as_str()).join("postgres");
    let (superuser_file, password) =
        server_password(setup.home, &format!("{}-postgres-superuser", layout.region))?;
    let (password_file, role_password) =
        server_password(setup.home, &format!("{}-postgres", layout.region))?;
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
    server.ensure_database(ROLE, &role_password, ROLE).await?;
    server.leave_running();
    let (host, port) = (layout.address, layout.postgres().port());
    Ok((
        PostgresAccess {
            host,
            port,
            user: ROLE.into(),
            database: ROLE.into(),
            password_file,
            standby_host: None,
            superuser_password_file: Some(superuser_file),
            ca_file: None,
        },
        WasRunning(was_running),
    ))
}

async fn start_redis(
    setup: &ClusterSetup<'_>,
    layout: &RegionLayout,
) -> Result<(RedisAccess, WasRunning)> {
    let folder = setup.home.subfolder(layout.region.as_str()).join("redis");
    let (password_file, password) =
        server_password(setup.home, &format!("{}-redis", layout.region))?;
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
    Ok((
        RedisAccess { url, replica_url: None, password_file, ca_file: None },
        WasRunning(was_running),
    ))
}

async fn start_node(
    setup: &ClusterSetup<'_>,
    layout: &RegionLayout,
    folder: &Path,
    postgres: &PostgresAccess,
    redis: &RedisAccess,
) -> Result<((), WasRunning)> {
    let (state_dir, config) = (folder.join("state"), folder.join("node.toml"));
    std::fs::create_dir_all(&state_dir)
        .with_context(|| format!("creating {}", state_dir.display()))?;
    let others = setup.regions.iter().filter(|other| other.region != layout.region);
    let peers: Vec<_> = others.map(|other| (other.region.clone(), other.peer())).collect();
    let role = CertificateRole::Region(layout.region.as_str().parse()?);
    let tls = setup.authority.ensure_issued(layout.region.as_str(), &role, &[])?;
    let access =
        setup.arbiters.as_ref().map(|arbiters| arbiters.access(&layout.region)).transpose()?;
    let text = NodeConfig {
        region: &layout.region,
        state_dir: &state_dir,
        roles: &ALL_ROLES,
        worker_threads: None,
        public: layout.public(),
        admin: layout.admin(),
        postgres,
        redis,
        secrets: setup.secrets,
        sandbox_url: &format!("http://{SANDBOX}"),
        smtp: Some(MAIL_SMTP.into()),
        peer_port: Some(&PeerPortSection { listen: layout.peer(), tls }),
        peers: &peers,
        arbiter: access.as_ref(),
        capacity: Some(REGION_CAPACITY),
    }
    .text()?
    .replace("[payments]\n", "[payments]\nwebhooks_to_all_regions = true\n");
    let changed = std::fs::read_to_string(&config).ok().as_deref() != Some(&text);
    let running =
        ProcessRecord::read(&process::record_file(folder, "node")).filter(ProcessRecord::alive);
    if let Some(record) = running.as_ref().filter(|_| changed) {
        // Restarts the node, because it reads the list of regions at its start. Clients retry.
        record.stop(Signal::SIGTERM, Duration::from_secs(30));
    }
    std::fs::write(&config, text).with_context(|| format!("writing {}", config.display()))?;
    let args = vec!["--config".into(), config.into()];
    let program = setup.programs.node.clone();
    let ready = format!("http://{}/readyz", layout.public());
    let addresses = [layout.public(), layout.admin(), layout.peer()];
    start_program(setup, folder, "node", &program, args, &addresses, &ready).await
}

async fn launch_sandbox(setup: &ClusterSetup<'_>) -> Result<((), WasRunning)> {
    let folder = setup.home.subfolder("sandbox");
    std::fs::create_dir_all(&folder).with_context(|| format!("creating {}", folder.display()))?;
    let program = std::env::current_exe().context("finding the running program")?;
    let mut args: Vec<OsString> =
        vec!["sandbox".into(), "--listen".into(), SANDBOX.to_string().into()];
    let files = [
        ("--secret-key-file", setup.secrets.payment_key.clone()),
        ("--control-token-file", setup.secrets.sandbox_control_token.clone()),
        ("--region-secrets-folder", setup.secrets.folder.clone()),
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
    if let Some(record) =
        ProcessRecord::read(&process::record_file(&folder, "sandbox")).filter(|_| changed)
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

/// A program started by this or an earlier `up`.
pub(super) struct RunningProgram {
    /// The program was already running.
    pub was_running: bool,
    record: ProcessRecord,
    log: PathBuf,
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
    wait_until_ready(&setup.http, &launched, ready).await?;
    Ok(((), WasRunning(launched.was_running)))
}

/// Starts a program unless it is running. Replaces a program of the other build.
pub(super) fn launch_program(
    folder: &Path,
    name: &str,
    program: &Path,
    args: Vec<OsString>,
    listen_addresses: &[SocketAddr],
) -> Result<RunningProgram> {
    let (record_file, log) = (process::record_file(folder, name), folder.join("log"));
    if let Some(record) = ProcessRecord::read(&record_file).filter(ProcessRecord::alive) {
        if BuildProfile::of_process(&record).is_none_or(|build| build == BuildProfile::own()) {
            return Ok(RunningProgram { was_running: true, record, log });
        }
        record.stop(Signal::SIGTERM, Duration::from_secs(40));
    }
    for address in listen_addresses {
        ensure_address_free(*address, folder, name)?;
    }
    let (env, lifetime) = (Vec::new(), ProcessLifetime::Detached);
    let launch = LaunchSpec {
        program,
        args,
        env,
        cwd: folder,
        log: &log,
        record: &record_file,
        user: None,
        lifetime,
    };
    let record = process::launch(&launch)?.record;
    Ok(RunningProgram { was_running: false, record, log })
}

/// Waits until the URL `ready` answers with 200.
pub(super) async fn wait_until_ready(
    http: &reqwest::Client,
    launched: &RunningProgram,
    ready: &str,
) -> Result<()> {
    let RunningProgram { record, log, .. } = launched;
    let begun = Instant::now();
    loop {
        let why = match http.get(ready).send().await {
            Ok(response) if response.status().is_success() => return Ok(()),
            Ok(response) => {
                format!(
                    "{ready} answers {}: {}",
                    response.status(),
                    response.text().await.unwrap_or_default()
                )
            }
            Err(error) => format!("{ready} does not answer: {}", root_cause(&error)),
        };
        let alive = record.alive();
        if !alive || begun.elapsed() > READY_WITHIN {
            let why = if alive { why } else { "it ended".to_owned() };
            bail!(
                "not ready: {why}\nend of its log {}:\n{}",
                log.display(),
                local::servers::tail(log)
            );
        }
        tokio::time::sleep(Duration::from_millis(50)).await;
    }
}

/// Returns an error if another program uses the address.
fn ensure_address_free(address: SocketAddr, folder: &Path, name: &str) -> Result<()> {
    if ProcessRecord::read(&process::record_file(folder, name)).is_some_and(|record| record.alive())
    {
        return Ok(());
    }
    match TcpListener::bind(address) {
        Ok(_) => Ok(()),
        Err(error) if error.kind() == std::io::ErrorKind::AddrInUse => bail!(
            "another program listens on {address}: find it with `ss -ltnp` and stop it. A cluster \
             of another source tree is stopped by `cargo ops down` there"
        ),
        Err(error) => Err(error).with_context(|| format!("binding {address}")),
    }
}
