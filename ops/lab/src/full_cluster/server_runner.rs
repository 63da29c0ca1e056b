//! Starts and ends single servers of a full cluster, as processes or in containers.
//!
//! This is the only place where the two modes of a drill differ. The kernel ends the processes with
//! this one. Containers are removed when the runner is dropped, or else by the next drill.

use super::configuration::{data_folder, server_folders};
use super::docker_cli::{compose, docker, remove_cluster};
use super::layout::FullLayout;
use super::session_priority::{self, StartingSession};
use anyhow::{Context as _, Result, ensure};
use cluster::home::ClusterHome;
use cluster::output;
use local::servers::process::{self, LaunchSpec, StartedProcess};
use local::servers::user::ServerUser;
use local::servers::{ProcessLifetime, postgres};
use nix::sys::signal::Signal;
use serde::{Deserialize, Serialize};
use serde_json::json;
use std::collections::BTreeMap;
use std::fs::File;
use std::os::unix::fs::MetadataExt as _;
use std::os::unix::process::CommandExt as _;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::time::Duration;
use tokio::task::block_in_place;

/// Compose's name for the cluster. Not that of `ops docker up`, whose data must stay.
const PROJECT: &str = "boxoffice-drill";
/// Time that a server has for a tidy shutdown.
const STOP_WITHIN: Duration = Duration::from_secs(40);
/// A script of this name in the folder of a process replaces its usual command.
pub(super) const START_SCRIPT: &str = "start.sh";
/// Exit code of a container after SIGKILL.
const KILLED_EXIT_CODE: &str = "137";
/// Runs a server with the variables in the files `environment` and `sabotage` of its folder. A
/// write beyond a limit on file sizes fails, as on a full disk, instead of killing the server.
const WITH_ENVIRONMENT: &str = "set -a; trap '' XFSZ; \
    [ ! -f \"$CONFIGURATION/sabotage\" ] || . \"$CONFIGURATION/sabotage\"; \
    [ ! -f \"$CONFIGURATION/environment\" ] || . \"$CONFIGURATION/environment\"; exec \"$@\"";

/// How the servers of a full cluster run.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum RunMode {
    /// As processes on loopback addresses.
    Processes,
    /// In the containers of `docker/compose.yaml`.
    Containers,
}

/// Owns the processes or containers of one cluster. Servers are named as in `docker/compose.yaml`.
pub(super) struct ServerRunner {
    home: ClusterHome,
    layout: FullLayout,
    processes: BTreeMap<String, StartedProcess>,
}

impl ServerRunner {
    /// Prepares these servers without starting them.
    pub(super) async fn new(
        home: ClusterHome,
        layout: FullLayout,
        servers: &[String],
    ) -> Result<Self> {
        let runner = Self { home, layout, processes: BTreeMap::new() };
        if !layout.has_containers() {
            for server in servers {
                std::fs::create_dir_all(data_folder(&runner.home, server))?;
            }
            return Ok(runner);
        }
        block_in_place(|| runner.remove_containers())?;
        let service = |server: &String| {
            let settings = json!({
                "restart": "no",
                "healthcheck": {"interval": "1h"},
                "entrypoint": ["sh", "-c", WITH_ENVIRONMENT.replace('$', "$$"), "start"],
                "environment": {"CONFIGURATION": "/etc/boxoffice"},
            });
            (server.clone(), settings)
        };
        let services: serde_json::Map<_, _> = servers.iter().map(service).collect();
        let changes = runner.home.subfolder("compose-changes.json");
        std::fs::write(&changes, json!({ "services": services }).to_string())?;
        let mut create = compose(&runner.home, PROJECT);
        create.arg("--file").arg(changes).args(["up", "--no-start"]).args(servers);
        let hint =
            "creating the containers; `cargo ops docker down` frees their names and networks";
        run_captured(create).await.context(hint)?;
        // Compose 1.29 connects a container to its second network only when it starts it. With
        // later versions these commands fail, because there is nothing to do.
        for region in layout.regions() {
            for node in region.nodes() {
                let mut connect = docker(["network", "connect", "--ip", &node.address.to_string()]);
                connect.arg(format!("{PROJECT}_wide-area")).arg(container(&node.name));
                let _ = run_captured(connect).await;
            }
        }
        Ok(runner)
    }

    /// Starts a server. Returns its process id, unless it is a container.
    pub(super) async fn start(&mut self, server: &str) -> Result<Option<i32>> {
        if self.layout.has_containers() {
            return run_captured(docker(["start", &container(server)])).await.map(|_| None);
        }
        let (folder, data) = (self.folder(server), data_folder(&self.home, server));
        // PostgreSQL refuses to run as root.
        let user = server.contains("postgres").then(ServerUser::pick);
        if let Some(user) = &user {
            user.own(&data, 0o700)?;
            user.own(&folder, 0o700)?;
            for file in std::fs::read_dir(&folder)? {
                user.own(&file?.path(), 0o600)?;
            }
        }
        let prefix = session_priority::command_prefix(server);
        let script = format!("set -- {prefix} {}; {WITH_ENVIRONMENT}", self.command_line(server));
        let started = process::launch(&LaunchSpec {
            program: Path::new("sh"),
            args: vec!["-c".into(), script.into()],
            env: self.variables(server)?.map(|(name, value)| (name.into(), value.into())).into(),
            cwd: &folder,
            log: &data.with_extension("log"),
            record: &data.with_extension("process"),
            user: user.as_ref(),
            lifetime: ProcessLifetime::WithOwner(Signal::SIGKILL),
        })?;
        let pid = started.record.pid();
        self.processes.insert(server.to_owned(), started);
        Ok(Some(pid))
    }

    /// Fails with its output if the process of a server has exited. A container passes.
    pub(super) fn ensure_not_exited(&self, server: &str) -> Result<()> {
        self.processes.get(server).map_or(Ok(()), StartedProcess::ensure_running)
    }

    /// `None` for a container, and if priorities stay as they are.
    pub(super) fn starting_session(&self, server: &str) -> Option<StartingSession> {
        StartingSession::of(server, self.processes.get(server)?.record.pid())
    }

    /// The command that `docker/compose.yaml` has for a container. Runs in the server's folder.
    fn command_line(&self, server: &str) -> String {
        const COMMANDS: [(&str, &str); 6] = [
            ("postgres", "sh \"$CONFIGURATION/start-postgres.sh\""),
            ("redis", "sh start-redis.sh"),
            ("haproxy", "haproxy -db -f haproxy.cfg"),
            ("node", "region-node --config node.toml"),
            ("arbiter", "quota-arbiter --config arbiter.toml"),
            ("edge", "edge --config edge.toml"),
        ];
        if self.folder(server).join(START_SCRIPT).exists() {
            return format!("sh {START_SCRIPT}");
        }
        if let Some((_, command)) = COMMANDS.iter().find(|(kind, _)| server.contains(kind)) {
            return (*command).to_owned();
        }
        // No drill is about the pace of payments, so the sandbox has no rate limits.
        let mut command = format!(
            "ops sandbox --listen={} --secret-key-file=payment-key --record=\"$DATA/record\" \
             --control-token-file=sandbox-control-token --region-secrets-folder=.",
            self.layout.sandbox()
        );
        for region in self.layout.regions() {
            let (name, address) = (&region.layout.region, region.haproxy());
            command += &format!(" --region-webhook-url={name}=http://{address}/v1/webhooks/stripe");
        }
        command
    }

    fn variables(&self, server: &str) -> Result<[(&'static str, PathBuf); 3]> {
        let programs = [local::program("region-node")?, postgres::program("postgres")?];
        let inherited = std::env::var_os("PATH").unwrap_or_default();
        let folders = programs.iter().filter_map(|program| Some(program.parent()?.to_owned()));
        let folders = folders.chain(std::env::split_paths(&inherited)).chain(["/usr/sbin".into()]);
        Ok([
            ("PATH", std::env::join_paths(folders)?.into()),
            ("CONFIGURATION", self.folder(server)),
            ("DATA", data_folder(&self.home, server)),
        ])
    }

    /// Folder of a server's configuration.
    pub(super) fn folder(&self, server: &str) -> PathBuf {
        server_folders(&self.home).join(server)
    }

    pub(super) async fn is_running(&mut self, server: &str) -> Result<bool> {
        if self.layout.has_containers() {
            let inspect = docker(["inspect", "--format={{.State.Running}}", &container(server)]);
            return Ok(run_captured(inspect).await?.trim() == "true");
        }
        Ok(self.processes.get_mut(server).is_some_and(|process| process.ended().is_none()))
    }

    /// Ends these running servers with SIGKILL or SIGTERM, and waits until they are gone.
    pub(super) async fn end(&mut self, servers: &[&str], signal: Signal) -> Result<()> {
        if self.layout.has_containers() {
            return end_containers(servers, signal).await;
        }
        block_in_place(|| self.end_processes(servers, signal));
        Ok(())
    }

    /// Ends the processes that a crashed server has left. A container leaves none.
    pub(super) fn end_remains(&mut self, server: &str) {
        if !self.layout.has_containers() {
            block_in_place(|| self.end_processes(&[server], Signal::SIGKILL));
        }
    }

    fn end_processes(&mut self, servers: &[&str], signal: Signal) {
        let mut ending: Vec<_> =
            servers.iter().filter_map(|server| self.processes.remove(*server)).collect();
        for process in &ending {
            process.record.signal(signal);
        }
        for process in &mut ending {
            process.record.wait_gone(STOP_WITHIN);
            process.stop(Signal::SIGKILL, STOP_WITHIN);
        }
        // Each connection of PostgreSQL is a process of its own.
        for server in servers.iter().filter(|server| server.contains("postgres")) {
            for child in process::processes_in(&data_folder(&self.home, server).join("data")) {
                child.stop(Signal::SIGKILL, STOP_WITHIN);
            }
        }
    }

    /// Runs a script under the account of a running server, whose process is `$PID`.
    pub(super) async fn run_beside(&self, server: &str, script: &str) -> Result<String> {
        let mut shell = Command::new("sh");
        match self.processes.get(server) {
            Some(process) => {
                let owner = std::fs::metadata(data_folder(&self.home, server))?;
                shell.uid(owner.uid()).gid(owner.gid());
                shell.env("PID", process.record.pid().to_string());
            }
            None => shell = docker(["exec", "--env=PID=1", &container(server), "sh"]),
        }
        shell.args(["-euc", script]);
        run_captured(shell).await
    }

    /// Runs a script in the data folder of a stopped server. `$CONFIGURATION` is its other folder.
    pub(super) async fn run_on_data(
        &self,
        server: &str,
        script: &str,
        input: Stdio,
    ) -> Result<String> {
        let mut shell = Command::new("sh");
        if self.layout.has_containers() {
            let (image, user, data) = match server {
                _ if server.contains("postgres") => ("boxoffice-servers", "postgres", "postgresql"),
                _ if server.contains("redis") => ("boxoffice-servers", "redis", "redis"),
                _ => ("boxoffice", "10001:10001", "boxoffice"),
            };
            shell = docker(["run", "--rm", "--interactive", "--network=none", "--user", user]);
            shell.arg(format!("--group-add={}", super::configuration::group()));
            shell.args([
                "--volumes-from",
                &container(server),
                "--workdir",
                &format!("/var/lib/{data}"),
            ]);
            shell.args(["--env=CONFIGURATION=/etc/boxoffice", image, "sh"]);
        } else {
            shell.envs(self.variables(server)?).current_dir(data_folder(&self.home, server));
        }
        shell.args(["-c", WITH_ENVIRONMENT, "script", "sh", "-euc", script]).stdin(input);
        run_captured(shell).await
    }

    /// Copies a server's log to a file.
    pub(super) fn copy_log(&self, server: &str, to: &Path) -> Result<()> {
        if self.layout.has_containers() {
            let file = File::create(to)?;
            docker(["logs", &container(server)]).stdout(file.try_clone()?).stderr(file).status()?;
        } else {
            std::fs::copy(data_folder(&self.home, server).with_extension("log"), to)?;
        }
        Ok(())
    }

    fn remove_containers(&self) -> Result<()> {
        let keep_data = false;
        remove_cluster(&self.home, PROJECT, keep_data)
    }
}

impl Drop for ServerRunner {
    fn drop(&mut self) {
        if self.layout.has_containers()
            && let Err(error) = self.remove_containers()
        {
            output::note(format_args!("the containers of {PROJECT} remain: {error:#}"));
        }
        // PostgreSQL frees its shared memory after SIGQUIT, and not after SIGKILL.
        for (server, process) in &mut std::mem::take(&mut self.processes) {
            let signal =
                if server.contains("postgres") { Signal::SIGQUIT } else { Signal::SIGKILL };
            // Patroni ignores SIGQUIT if a shell has started the drill in the background.
            let is_managed = self.folder(server).join(START_SCRIPT).exists();
            process.stop(if is_managed { Signal::SIGKILL } else { signal }, STOP_WITHIN);
            // The PostgreSQL of a Patroni outlives it.
            for child in process::processes_in(&data_folder(&self.home, server).join("data")) {
                child.stop(signal, STOP_WITHIN);
            }
        }
    }
}

fn container(server: &str) -> String {
    format!("boxoffice-{server}")
}

/// Containers must end one after the other: see [`remove_cluster`]. Several that are killed still
/// fail together, because their main processes get SIGSTOP first. `docker pause` sometimes fails on
/// a busy machine.
///
/// Does not use `docker stop --signal`: services before Docker 23 ignore that option and stop the
/// server in order.
async fn end_containers(servers: &[&str], signal: Signal) -> Result<()> {
    let is_kill = signal == Signal::SIGKILL;
    if is_kill && servers.len() > 1 {
        let mut freeze = docker(["kill", "--signal", Signal::SIGSTOP.as_str()]);
        freeze.args(servers.iter().map(|server| container(server)));
        run_captured(freeze).await?;
    }
    for server in servers {
        run_captured(docker(["kill", "--signal", signal.as_str(), &container(server)])).await?;
        let wait = run_captured(docker(["wait", &container(server)]));
        let ended = tokio::time::timeout(STOP_WITHIN, wait).await;
        let code = ended.with_context(|| format!("{server} still runs after {signal}"))??;
        let code = code.trim();
        ensure!(!is_kill || code == KILLED_EXIT_CODE, "{server} ended with code {code}");
    }
    Ok(())
}

/// Runs a command and returns its output. If it fails, the error contains its messages.
pub(super) async fn run_captured(command: Command) -> Result<String> {
    let program = command.get_program().display().to_string();
    let output = tokio::process::Command::from(command).kill_on_drop(true).output().await;
    let output = output.with_context(|| format!("running {program}"))?;
    let [text, errors] =
        [&output.stdout, &output.stderr].map(|bytes| String::from_utf8_lossy(bytes));
    ensure!(output.status.success(), "{program} failed: {}", (errors + text).trim());
    Ok(text.into_owned())
}
