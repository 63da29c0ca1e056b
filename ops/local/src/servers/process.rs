//! Starts programs that either can be found again later (`up`) or end with this process (tests).
//!
//! A process is identified by boot id, pid and start time, so a reused pid is never mistaken for
//! it. The kernel sends the parent-death signal when the *thread* that spawned a child ends.
//! Runtime threads come and go, so one dedicated thread spawns all children.

use super::LocalServerError;
use super::user::ServerUser;
use crate::StateWait;
use nix::sys::signal::{Signal, kill};
use nix::unistd::Pid;
use std::ffi::OsString;
use std::fs::File;
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};
use std::sync::{OnceLock, mpsc};
use std::time::{Duration, Instant};

/// Lifetime of a started program.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ProcessLifetime {
    /// Runs in a session of its own until it is stopped, also after this process has ended.
    Detached,
    /// The kernel sends this signal when this process ends for any reason.
    WithOwner(Signal),
}

/// How to start a program.
#[derive(Debug)]
pub struct LaunchSpec<'a> {
    pub program: &'a Path,
    /// Arguments.
    pub args: Vec<OsString>,
    /// Additional environment variables.
    pub env: Vec<(OsString, OsString)>,
    /// Working folder.
    pub cwd: &'a Path,
    /// File that the output is appended to.
    pub log: &'a Path,
    /// File for the [`ProcessRecord`].
    pub record: &'a Path,
    /// Account to run under. Default: the current one, even if that is root.
    pub user: Option<&'a ServerUser>,
    /// Whether the program outlives this process.
    pub lifetime: ProcessLifetime,
}

/// Identity of a process, written by the process itself before it becomes the program.
#[derive(Debug, Clone, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
pub struct ProcessRecord {
    boot_id: String,
    pid: i32,
    start_ticks: u64,
}

/// A child process of this process.
#[derive(Debug)]
pub struct StartedProcess {
    /// Identity of the process.
    pub record: ProcessRecord,
    child: Child,
    log: PathBuf,
}

/// Starts a program and waits until its record is written.
pub fn launch(launch: &LaunchSpec<'_>) -> Result<StartedProcess, LocalServerError> {
    let name = launch.program.display();
    // A detached server is shared, and does not belong to the test that starts it.
    if launch.lifetime != ProcessLifetime::Detached {
        super::test_logs::keep(launch.log)
            .map_err(LocalServerError::io(format!("linking the log {}", launch.log.display())))?;
    }
    let log = File::options()
        .create(true)
        .append(true)
        .open(launch.log)
        .map_err(LocalServerError::io(format!("opening the log {}", launch.log.display())))?;
    let log_again =
        log.try_clone().map_err(LocalServerError::io("duplicating the log's file descriptor"))?;
    let _ = std::fs::remove_file(launch.record);
    let mut command =
        Command::new(if launch.lifetime == ProcessLifetime::Detached { "setsid" } else { "sh" });
    if launch.lifetime == ProcessLifetime::Detached {
        command.arg("sh");
    }
    command.arg("-c").arg(include_str!("launch.sh")).arg("launch").arg(launch.record);
    command.args(setpriv(launch.user, launch.lifetime)).arg(launch.program).args(&launch.args);
    command.envs(launch.env.iter().map(|(key, value)| (key, value)));
    command.current_dir(launch.cwd).stdin(Stdio::null()).stdout(log).stderr(log_again);
    let child = spawn(command).map_err(LocalServerError::io(format!("starting {name}")))?;
    let mut started = StartedProcess {
        record: ProcessRecord {
            boot_id: String::new(),
            pid: child.id().cast_signed(),
            start_ticks: 0,
        },
        child,
        log: launch.log.to_owned(),
    };
    let deadline = Instant::now() + Duration::from_secs(10);
    loop {
        if let Some(record) = ProcessRecord::read(launch.record) {
            started.record = record;
            return Ok(started);
        }
        if let Ok(Some(status)) = started.child.try_wait() {
            return Err(LocalServerError::Command {
                command: name.to_string(),
                status: status.to_string(),
                output: super::tail(launch.log),
            });
        }
        if Instant::now() > deadline {
            let _ = started.child.kill();
            return Err(LocalServerError::io(format!("starting {name}"))(
                std::io::ErrorKind::TimedOut.into(),
            ));
        }
        std::thread::sleep(Duration::from_millis(2));
    }
}

/// Runs a short command under the servers' account. Returns its output, on failure as part of the
/// error.
pub(super) fn run(
    user: &ServerUser,
    cwd: &Path,
    program: &Path,
    args: &[&str],
) -> Result<String, LocalServerError> {
    let mut words = setpriv(Some(user), ProcessLifetime::WithOwner(Signal::SIGKILL));
    words.push(program.into());
    let mut command = Command::new(words.remove(0));
    command.args(words).args(args).current_dir(cwd).stdin(Stdio::null());
    let output =
        command.output().map_err(LocalServerError::io(format!("running {}", program.display())))?;
    let text = String::from_utf8_lossy(&output.stdout).into_owned()
        + &String::from_utf8_lossy(&output.stderr);
    if output.status.success() {
        return Ok(text);
    }
    Err(LocalServerError::Command {
        command: program.display().to_string(),
        status: output.status.to_string(),
        output: text,
    })
}

/// Returns `setpriv` with options that change the account and then request the parent-death signal,
/// which a change of account would clear. Empty if neither is needed.
pub(super) fn setpriv(user: Option<&ServerUser>, lifetime: ProcessLifetime) -> Vec<OsString> {
    let mut options: Vec<String> = user.map(ServerUser::setpriv_options).unwrap_or_default();
    if let ProcessLifetime::WithOwner(signal) = lifetime {
        options.push("--pdeathsig".to_owned());
        options.push(signal.as_str().trim_start_matches("SIG").to_owned());
    }
    if options.is_empty() {
        return Vec::new();
    }
    ["setpriv".to_owned()]
        .into_iter()
        .chain(options)
        .chain(["--".to_owned()])
        .map(Into::into)
        .collect()
}

/// Spawns the command on a thread that lives as long as this process.
fn spawn(command: Command) -> std::io::Result<Child> {
    type Job = (Command, mpsc::SyncSender<std::io::Result<Child>>);
    static SPAWNER: OnceLock<mpsc::Sender<Job>> = OnceLock::new();
    let spawner = SPAWNER.get_or_init(|| {
        let (jobs, queue) = mpsc::channel::<Job>();
        std::thread::spawn(move || {
            for (mut command, answer) in queue {
                let _ = answer.send(command.spawn());
            }
        });
        jobs
    });
    let gone = || std::io::Error::other("the spawning thread has ended");
    let (answer, result) = mpsc::sync_channel(1);
    spawner.send((command, answer)).map_err(|_| gone())?;
    result.recv().map_err(|_| gone())?
}

impl ProcessRecord {
    /// Reads a record. Returns `None` if the file is missing or incomplete.
    pub fn read(path: &Path) -> Option<Self> {
        let text = std::fs::read_to_string(path).ok()?;
        let (boot_id, stat) = text.split_once('\n')?;
        let (pid, start_ticks, _) = parse_stat(stat)?;
        Some(Self { boot_id: boot_id.to_owned(), pid, start_ticks })
    }

    /// Returns the identity of the process that has this pid now.
    pub fn of_pid(pid: i32) -> Option<Self> {
        let stat = std::fs::read_to_string(format!("/proc/{pid}/stat")).ok()?;
        let (pid, start_ticks, state) = parse_stat(&stat)?;
        (state != 'Z').then(|| Self { boot_id: boot_id(), pid, start_ticks })
    }

    /// Process id.
    pub fn pid(&self) -> i32 {
        self.pid
    }

    /// Returns whether this process is still running. A zombie is not.
    pub fn alive(&self) -> bool {
        Self::of_pid(self.pid).is_some_and(|now| now == *self)
    }

    /// Sends a signal if this process is still running. Returns whether it was sent.
    pub fn signal(&self, signal: Signal) -> bool {
        self.alive() && kill(Pid::from_raw(self.pid), signal).is_ok()
    }

    /// Waits until the process has ended. Returns false if it is still running after `most`.
    pub fn wait_gone(&self, most: Duration) -> bool {
        let deadline = Instant::now() + most;
        while self.alive() {
            if Instant::now() > deadline {
                return false;
            }
            std::thread::sleep(Duration::from_millis(5));
        }
        true
    }

    /// Sends the signal `ask`, waits up to `patience`, then sends SIGKILL.
    pub fn stop(&self, ask: Signal, patience: Duration) {
        if self.signal(ask) && !self.wait_gone(patience) {
            self.signal(Signal::SIGKILL);
            self.wait_gone(Duration::from_secs(5));
        }
    }
}

impl StartedProcess {
    /// Returns the exit status if the process has ended.
    pub fn ended(&mut self) -> Option<std::process::ExitStatus> {
        self.child.try_wait().ok().flatten()
    }

    /// Fails with the end of the log if the process has exited.
    pub fn ensure_running(&self) -> anyhow::Result<()> {
        let log = &self.log;
        anyhow::ensure!(self.record.alive(), "exited; {}:\n{}", log.display(), super::tail(log));
        Ok(())
    }

    /// Waits until a condition holds. Fails at once if the process exits before.
    pub async fn wait_until<F: Future<Output = bool>>(
        &self,
        what: &str,
        most: Duration,
        mut holds: impl FnMut() -> F,
    ) -> anyhow::Result<()> {
        let wait = StateWait::at_most(most).every_ms(20);
        while !holds().await {
            self.ensure_running()?;
            if !wait.pause().await {
                anyhow::bail!("not within {most:?}: {what}\n{}", super::tail(&self.log));
            }
        }
        Ok(())
    }

    /// Like [`Self::wait_until`], until the address accepts connections.
    pub async fn wait_for_port(&self, address: std::net::SocketAddr) -> anyhow::Result<()> {
        let listens = || async { tokio::net::TcpStream::connect(address).await.is_ok() };
        self.wait_until(&format!("{address} listens"), Duration::from_secs(20), listens).await
    }

    /// Like [`Self::ended`], and waits for at most this time.
    pub async fn exits_within(&mut self, most: Duration) -> Option<std::process::ExitStatus> {
        let status = || std::future::ready(self.ended().ok_or(()));
        StateWait::at_most(most).every_ms(20).until_ok(status).await.ok()
    }

    /// Sends the signal `ask`, waits up to `patience`, then sends SIGKILL. Leaves no zombie.
    pub fn stop(&mut self, ask: Signal, patience: Duration) {
        let deadline = Instant::now() + patience;
        if self.ended().is_none() && kill(Pid::from_raw(self.record.pid), ask).is_ok() {
            while self.ended().is_none() && Instant::now() < deadline {
                std::thread::sleep(Duration::from_millis(2));
            }
        }
        if self.ended().is_none() {
            let _ = self.child.kill();
            let _ = self.child.wait();
        }
    }
}

/// Returns all processes whose working folder is `folder`: a server and its children.
pub fn processes_in(folder: &Path) -> Vec<ProcessRecord> {
    let Ok(entries) = std::fs::read_dir("/proc") else { return Vec::new() };
    let pids =
        entries.flatten().filter_map(|entry| entry.file_name().to_str()?.parse::<i32>().ok());
    pids.filter(|pid| std::fs::read_link(format!("/proc/{pid}/cwd")).is_ok_and(|cwd| cwd == folder))
        .filter_map(ProcessRecord::of_pid)
        .collect()
}

/// Path of a server's process record.
pub fn record_file(folder: &Path, name: &str) -> PathBuf {
    folder.join(format!("{name}.process"))
}

fn boot_id() -> String {
    std::fs::read_to_string("/proc/sys/kernel/random/boot_id")
        .unwrap_or_default()
        .trim_end()
        .to_owned()
}

/// Parses pid, start time in clock ticks since boot, and state from `/proc/…/stat`. The second
/// field is the program's name in parentheses and may contain any character, so fields are counted
/// from the last parenthesis.
fn parse_stat(line: &str) -> Option<(i32, u64, char)> {
    let pid = line.split(' ').next()?.parse().ok()?;
    let (_, rest) = line.rsplit_once(") ")?;
    let mut fields = rest.split(' ');
    let state = fields.next()?.chars().next()?;
    let start_ticks = fields.nth(18)?.trim_end().parse().ok()?;
    Some((pid, start_ticks, state))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn start_sleep(folder: &Path, lifetime: ProcessLifetime) -> StartedProcess {
        launch(&LaunchSpec {
            program: Path::new("sleep"),
            args: vec!["60".into()],
            env: Vec::new(),
            cwd: folder,
            log: &folder.join("log"),
            record: &record_file(folder, "sleep"),
            user: None,
            lifetime,
        })
        .unwrap()
    }

    #[test]
    fn a_process_is_found_by_its_record_and_by_its_folder() {
        for lifetime in [ProcessLifetime::Detached, ProcessLifetime::WithOwner(Signal::SIGKILL)] {
            let folder = tempfile::tempdir().unwrap();
            let mut started = start_sleep(folder.path(), lifetime);
            let record = ProcessRecord::read(&record_file(folder.path(), "sleep")).unwrap();
            assert_eq!(record, started.record);
            assert!(record.alive());
            // Helper processes of the launch script may run for a moment longer.
            let (here, deadline) =
                (folder.path().canonicalize().unwrap(), Instant::now() + Duration::from_secs(5));
            while processes_in(&here) != vec![record.clone()] && Instant::now() < deadline {
                std::thread::sleep(Duration::from_millis(5));
            }
            assert_eq!(processes_in(&here), vec![record.clone()]);
            started.stop(Signal::SIGTERM, Duration::from_secs(5));
            assert!(!record.alive());
        }
    }

    #[test]
    fn a_reused_pid_is_not_the_same_process() {
        let us = ProcessRecord::of_pid(std::process::id().cast_signed()).unwrap();
        assert!(us.alive());
        let impostor = ProcessRecord { start_ticks: us.start_ticks + 1, ..us.clone() };
        assert!(!impostor.alive() && !impostor.signal(Signal::SIGKILL));
        let before_reboot = ProcessRecord { boot_id: "another".to_owned(), ..us };
        assert!(!before_reboot.alive());
    }

    #[test]
    fn a_program_name_may_contain_parentheses() {
        let line = format!("77 (a) b) (c) S {} 4242 0", vec!["0"; 18].join(" "));
        assert_eq!(parse_stat(&line), Some((77, 4242, 'S')));
    }

    #[tokio::test]
    async fn a_wait_for_a_server_that_has_exited_ends_with_its_output() {
        let folder = tempfile::tempdir().unwrap();
        let started = start_sleep(folder.path(), ProcessLifetime::WithOwner(Signal::SIGKILL));
        std::fs::write(&started.log, "the port is in use").unwrap();
        started.record.signal(Signal::SIGKILL);
        let waited = started.wait_until("it serves", Duration::MAX, || async { false }).await;
        assert!(waited.unwrap_err().to_string().ends_with("the port is in use"));
    }
}
