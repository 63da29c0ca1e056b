//! A server process that a test starts, kills, freezes and restarts.

use crate::server_start::{self, check_url, launch_in};
use crate::servers::ProcessLifetime;
use crate::servers::process::StartedProcess;
use anyhow::{Context as _, Result, bail};
use nix::sys::signal::Signal;
use std::path::{Path, PathBuf};
use std::process::{Command, ExitStatus, Stdio};
use std::time::Duration;

/// A program with its configuration file, running or not. It ends with this value.
pub struct ManagedProcess {
    program: &'static str,
    record: &'static str,
    config: PathBuf,
    started: Option<StartedProcess>,
    /// Folder of the program, if it is of another build.
    pub(crate) programs: Option<PathBuf>,
}

impl ManagedProcess {
    /// Creates the process without starting it. `record` names the file that identifies the
    /// process.
    pub(crate) fn new(program: &'static str, record: &'static str, config: PathBuf) -> Self {
        Self { program, record, config, started: None, programs: None }
    }

    /// Starts the program, again with the same addresses and files if it ran before. `env` is added
    /// to the inherited environment.
    pub fn start_again(&mut self, env: &[(&str, &str)]) -> Result<()> {
        if self.running() {
            bail!("{} in {} is still running", self.program, self.folder().display());
        }
        let args = vec!["--config".into(), self.config.clone().into()];
        let lifetime = ProcessLifetime::WithOwner(Signal::SIGKILL);
        let program = match &self.programs {
            Some(folder) => folder.join(self.program),
            None => program(self.program)?,
        };
        self.started = Some(launch_in(self.folder(), self.record, &program, args, env, lifetime)?);
        Ok(())
    }

    /// Waits until the program answers `url` with success.
    pub(crate) async fn wait_for(
        &mut self,
        http: &reqwest::Client,
        url: &str,
        within: Duration,
    ) -> Result<()> {
        let (folder, check) = (self.folder().to_owned(), || check_url(http, url));
        server_start::wait_until_ready(&folder, within, check, || self.ended()).await
    }

    /// See [`StartedProcess::wait_for_port`].
    pub async fn wait_for_port(&self, address: std::net::SocketAddr) -> Result<()> {
        let Some(started) = &self.started else { bail!("{} is not started", self.program) };
        started.wait_for_port(address).await
    }

    /// Folder of the configuration, the log and the state.
    pub fn folder(&self) -> &Path {
        self.config.parent().unwrap_or(Path::new("/"))
    }

    /// Log file.
    pub fn log(&self) -> PathBuf {
        self.folder().join("log")
    }

    /// Configuration file.
    pub fn config(&self) -> &Path {
        &self.config
    }

    /// Process id, unless the process was never started or was ended by [`Self::kill`] or
    /// [`Self::stop`].
    pub fn pid(&self) -> Option<i32> {
        self.started.as_ref().map(|started| started.record.pid())
    }

    /// Returns whether the process is running.
    pub fn running(&mut self) -> bool {
        self.started.as_mut().is_some_and(|started| started.ended().is_none())
    }

    /// Kills the process with SIGKILL and waits for its end.
    pub fn kill(&mut self) {
        self.end(Signal::SIGKILL, Duration::from_secs(10));
    }

    /// Stops the process with SIGTERM, after 30 s with SIGKILL.
    pub fn stop(&mut self) {
        self.end(Signal::SIGTERM, Duration::from_secs(30));
    }

    fn end(&mut self, signal: Signal, timeout: Duration) {
        if let Some(mut started) = self.started.take() {
            started.stop(signal, timeout);
        }
    }

    /// Sends a signal.
    pub fn signal(&self, signal: Signal) {
        if let Some(started) = &self.started {
            started.record.signal(signal);
        }
    }

    /// Returns whether the process exited by itself or is not started.
    pub fn ended(&mut self) -> bool {
        self.started.as_mut().is_none_or(|started| started.ended().is_some())
    }

    /// Waits until the process exits by itself. Returns false if it is still running after `most`.
    pub async fn ends_within(&mut self, most: Duration) -> bool {
        self.ended() || self.exits_within(most).await.is_some()
    }

    /// Waits until the process exits by itself and returns its status, or `None` if it is still
    /// running after `most`.
    pub async fn exits_within(&mut self, most: Duration) -> Option<ExitStatus> {
        self.started.as_mut()?.exits_within(most).await
    }
}

impl Drop for ManagedProcess {
    fn drop(&mut self) {
        self.kill();
    }
}

/// Returns a shell that runs `commands` in `home`, and stops at the first that fails. `cargo ops`
/// is the built `ops` there, with `home` as its state folder.
pub fn operator_shell(home: &Path, commands: &str) -> Result<Command> {
    let mut shell = Command::new("sh");
    let programs = r#"boxoffice() { "$OPS" "$@"; }; cargo() { shift; "$OPS" "$@"; }"#;
    shell.arg("-euc").arg(format!("{programs}\n{commands}"));
    shell.env("OPS", program("ops")?).env("BOXOFFICE_HOME", home);
    shell.current_dir(home).stdin(Stdio::null());
    Ok(shell)
}

/// Finds a program of this workspace: beside the running one, or beside `build` if that is a test
/// in Cargo's `build/PACKAGE/HASH/out`. While a release is recorded, `BOXOFFICE_RELEASE_PROGRAMS`
/// names the folder.
pub fn program(name: &str) -> Result<PathBuf> {
    if let Some(folder) = std::env::var_os("BOXOFFICE_RELEASE_PROGRAMS") {
        return Ok(Path::new(&folder).join(name));
    }
    let own = std::env::current_exe().context("finding the running program")?;
    let folders = [own.parent(), own.ancestors().nth(5)].into_iter().flatten();
    let found = folders.map(|folder| folder.join(name)).find(|path| path.is_file());
    found.with_context(|| {
        format!(
            "{name} is not built: `cargo build --workspace --bins` builds it beside {}",
            own.display()
        )
    })
}
