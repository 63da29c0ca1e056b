//! A private PostgreSQL with its own folder, port and password, without a Unix socket.
//!
//! `fsync` is always on, also in tests, so that crash tests hold for real clusters. Only this
//! module uses the superuser. A region's role has rights in its own database only.

pub use cluster::machine::{DatabaseAddress, postgres_program as program};

use super::postgres_password::cheap_verifier;
use super::process::{self, LaunchSpec, ProcessLifetime, ProcessRecord, StartedProcess};
use super::testing::is_test_run;
use super::user::ServerUser;
use super::{LocalServerError, TemporaryFolder, create_server_folder, postgres_programs};
use crate::StateWait;
use nix::sys::signal::Signal;
use postgres_protocol::escape::{escape_identifier, escape_literal};
use std::ffi::OsString;
use std::net::Ipv4Addr;
use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};

/// Time limit for a start, which may include crash recovery.
const READY_WITHIN: Duration = Duration::from_mins(1);

/// Purpose of a server. Selects its memory and the number of connections.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum PostgresPurpose {
    /// One region of a running cluster.
    Region,
    /// Short tests with many databases.
    Tests,
}

/// Configuration of a server.
#[derive(Debug, Clone)]
pub struct PostgresSpec {
    /// Folder of the server. Created if missing; existing data is kept.
    pub folder: PathBuf,
    /// Loopback address to listen on.
    pub address: Ipv4Addr,
    /// Port to listen on.
    pub port: u16,
    /// Password of the superuser. Only used when the data folder is created.
    pub password: String,
    /// Selects memory and connections.
    pub purpose: PostgresPurpose,
    /// Whether the server outlives this process.
    pub lifetime: ProcessLifetime,
}

/// A private PostgreSQL server.
#[derive(Debug)]
pub struct LocalPostgres {
    spec: PostgresSpec,
    user: ServerUser,
    folder: PathBuf,
    started: Option<StartedProcess>,
    /// Removed when this value is dropped.
    temporary: Option<TemporaryFolder>,
}

/// Removes the lock file of a server that has ended. PostgreSQL would take a zombie for a running
/// server, and the first process of a container may leave zombies for a long time.
fn remove_stale_lock(data: &Path) -> Result<(), LocalServerError> {
    let lock = data.join("postmaster.pid");
    let text = std::fs::read_to_string(&lock).unwrap_or_default();
    let pid = text.lines().next().and_then(|line| line.parse().ok());
    if pid.is_some_and(|pid| ProcessRecord::of_pid(pid).is_none()) {
        std::fs::remove_file(&lock)
            .map_err(LocalServerError::io(format!("removing {}", lock.display())))?;
    }
    Ok(())
}

impl LocalPostgres {
    /// Starts a server and waits until it accepts connections. Existing data is kept.
    pub async fn start(spec: PostgresSpec) -> Result<Self, LocalServerError> {
        let mut server = Self::prepare(spec)?;
        server.start_again().await?;
        Ok(server)
    }

    /// Starts the server of this folder unless it is running. Returns true if it was running.
    pub async fn find_or_start(spec: PostgresSpec) -> Result<(Self, bool), LocalServerError> {
        let mut server = Self::prepare(spec)?;
        let was_running = ProcessRecord::read(&process::record_file(&server.folder, "postgres"))
            .is_some_and(|record| record.alive());
        if was_running {
            server.wait_ready().await?;
        } else {
            server.start_again().await?;
        }
        Ok((server, was_running))
    }

    /// Like [`Self::start`], but removes the folder when this value is dropped.
    pub(super) async fn start_temporary(
        spec: PostgresSpec,
        folder: TemporaryFolder,
    ) -> Result<Self, LocalServerError> {
        let mut server = Self::prepare(spec)?;
        server.temporary = Some(folder);
        server.start_again().await?;
        Ok(server)
    }

    /// Starts a server as a child of `keeper`, a shell script with its arguments, which stops it
    /// later.
    pub(super) async fn start_kept(
        spec: PostgresSpec,
        keeper: Vec<OsString>,
    ) -> Result<Self, LocalServerError> {
        let mut server = Self::prepare(spec)?;
        server.write_settings()?;
        let mut args: Vec<OsString> = ["-c".into()].into_iter().chain(keeper).collect();
        args.extend(process::setpriv(
            Some(&server.user),
            ProcessLifetime::WithOwner(Signal::SIGQUIT),
        ));
        args.extend([server.own_program()?.into(), "-D".into(), server.data().into()]);
        server.started = Some(process::launch(&LaunchSpec {
            program: Path::new("sh"),
            args,
            env: Vec::new(),
            cwd: &server.folder,
            log: &server.log(),
            record: &process::record_file(&server.folder, "keeper"),
            user: None,
            lifetime: ProcessLifetime::Detached,
        })?);
        server.wait_ready().await?;
        Ok(server)
    }

    pub(super) fn prepare(spec: PostgresSpec) -> Result<Self, LocalServerError> {
        let user = ServerUser::pick();
        let folder = create_server_folder(&spec.folder, &user)?;
        let server = Self { spec, user, folder, started: None, temporary: None };
        server.initialise()?;
        Ok(server)
    }

    /// Starts a stopped or killed server on the same address and data, and waits until it accepts
    /// connections.
    pub async fn start_again(&mut self) -> Result<(), LocalServerError> {
        self.start_with(Vec::new()).await
    }

    /// Like [`Self::start_again`], with further environment variables.
    pub async fn start_with(
        &mut self,
        env: Vec<(OsString, OsString)>,
    ) -> Result<(), LocalServerError> {
        self.write_settings()?;
        let data = self.data();
        // Backends of a killed server hold its shared memory for a moment, and a new server would
        // refuse to start.
        for left in process::processes_in(&data) {
            left.stop(Signal::SIGKILL, Duration::ZERO);
        }
        remove_stale_lock(&data)?;
        let lifetime = self.spec.lifetime;
        self.started = Some(process::launch(&LaunchSpec {
            program: &self.own_program()?,
            args: vec!["-D".into(), data.clone().into()],
            env,
            cwd: &data,
            log: &self.log(),
            record: &process::record_file(&self.folder, "postgres"),
            user: Some(&self.user),
            lifetime,
        })?);
        self.wait_ready().await
    }

    /// Returns the superuser's access to a database.
    pub fn superuser(&self, database: &str) -> DatabaseAddress {
        DatabaseAddress {
            host: self.spec.address,
            port: self.spec.port,
            user: "postgres".to_owned(),
            password: self.spec.password.clone(),
            database: database.to_owned(),
            ca_file: None,
        }
    }

    /// Creates a role and its database if they do not exist. Always sets the role's password.
    pub async fn ensure_database(
        &self,
        role: &str,
        password: &str,
        name: &str,
    ) -> Result<DatabaseAddress, LocalServerError> {
        let client = self.superuser("postgres").connect().await?;
        let role_there =
            !client.query("SELECT 1 FROM pg_roles WHERE rolname = $1", &[&role]).await?.is_empty();
        let verb = if role_there { "ALTER" } else { "CREATE" };
        client
            .batch_execute(&format!(
                "{verb} ROLE {} LOGIN PASSWORD {}",
                escape_identifier(role),
                escape_literal(&self.password_to_store(password))
            ))
            .await?;
        if client.query("SELECT 1 FROM pg_database WHERE datname = $1", &[&name]).await?.is_empty()
        {
            client
                .batch_execute(&format!(
                    "CREATE DATABASE {} OWNER {}",
                    escape_identifier(name),
                    escape_identifier(role)
                ))
                .await?;
        }
        let (user, password, database) = (role.to_owned(), password.to_owned(), name.to_owned());
        Ok(DatabaseAddress {
            host: self.spec.address,
            port: self.spec.port,
            user,
            password,
            database,
            ca_file: None,
        })
    }

    /// Process of the server. `None` while it is stopped.
    pub fn record(&self) -> Option<&ProcessRecord> {
        self.started.as_ref().map(|started| &started.record)
    }

    /// Path of the log.
    pub fn log(&self) -> PathBuf {
        self.folder.join("log")
    }

    /// Kills the server and all its backends with SIGKILL, like a power failure.
    pub fn kill(&mut self) {
        let all = process::processes_in(&self.data());
        if let Some(mut started) = self.started.take() {
            started.stop(Signal::SIGKILL, Duration::from_secs(5));
        }
        for left in all {
            left.stop(Signal::SIGKILL, Duration::ZERO);
        }
    }

    /// Freezes the server with SIGSTOP: it keeps its connections but does not answer.
    pub fn pause(&self) {
        self.signal_all(Signal::SIGSTOP);
    }

    /// Resumes the server after [`Self::pause`].
    pub fn resume(&self) {
        self.signal_all(Signal::SIGCONT);
    }

    /// Stops the server with a checkpoint. Open transactions are rolled back.
    pub fn stop(&mut self) {
        if let Some(mut started) = self.started.take() {
            started.stop(Signal::SIGINT, Duration::from_secs(20));
        }
    }

    /// Drops this value without stopping a detached server.
    pub fn leave_running(mut self) {
        self.started = None;
    }

    fn password_to_store(&self, password: &str) -> String {
        let is_for_test = self.spec.purpose == PostgresPurpose::Tests && is_test_run();
        if is_for_test && password.is_ascii() {
            cheap_verifier(password)
        } else {
            password.to_owned()
        }
    }

    fn signal_all(&self, signal: Signal) {
        for process in process::processes_in(&self.data()) {
            process.signal(signal);
        }
    }

    fn data(&self) -> PathBuf {
        self.folder.join("data")
    }

    /// Finds the server of the major version that created the data. No other one opens them.
    fn own_program(&self) -> Result<PathBuf, LocalServerError> {
        let file = self.data().join("PG_VERSION");
        let version = std::fs::read_to_string(&file)
            .and_then(|text| text.trim().parse::<u32>().map_err(std::io::Error::other))
            .map_err(LocalServerError::io(format!("reading {}", file.display())))?;
        postgres_programs::find("postgres", version..=version).map_err(|_| {
            let package = format!("postgresql-{version}");
            LocalServerError::MissingForData { package, folder: self.folder.clone() }
        })
    }

    /// Creates the data folder atomically. The result of an interrupted initdb is removed.
    fn initialise(&self) -> Result<(), LocalServerError> {
        if self.data().exists() {
            return Ok(());
        }
        let new = self.folder.join("data.new");
        match std::fs::remove_dir_all(&new) {
            Err(error) if error.kind() != std::io::ErrorKind::NotFound => {
                return Err(LocalServerError::io(format!("removing {}", new.display()))(error));
            }
            _ => {}
        }
        let password_file = self.folder.join("password.new");
        write_private(&password_file, &self.password_to_store(&self.spec.password), &self.user)?;
        let (new_text, file_text) =
            (new.display().to_string(), password_file.display().to_string());
        let mut args = vec!["-D", &new_text, "--username=postgres", "--pwfile", &file_text];
        args.extend([
            "--auth=scram-sha-256",
            "--encoding=UTF8",
            "--locale=C.UTF-8",
            "--data-checksums",
        ]);
        if self.spec.purpose == PostgresPurpose::Tests {
            args.push("--no-sync");
        }
        let made = process::run(&self.user, &self.folder, &program("initdb")?, &args);
        let _ = std::fs::remove_file(&password_file);
        made?;
        std::fs::rename(&new, self.data())
            .map_err(LocalServerError::io("renaming the new data folder"))
    }

    fn write_settings(&self) -> Result<(), LocalServerError> {
        let data = self.data();
        write_private(&data.join("postgresql.conf"), &settings(&self.spec), &self.user)?;
        write_private(&data.join("pg_hba.conf"), &access_rules(&["127.0.0.0/8"]), &self.user)
    }

    async fn wait_ready(&mut self) -> Result<(), LocalServerError> {
        let (begun, wait) = (Instant::now(), StateWait::at_most(READY_WITHIN).every_ms(20));
        let address = self.superuser("postgres");
        loop {
            let why = match address.connect().await {
                Ok(_) => return Ok(()),
                Err(error) => error.to_string(),
            };
            let ended = self.started.as_mut().and_then(StartedProcess::ended);
            if ended.is_some() || !wait.pause().await {
                let why = ended.map_or(why, |status| format!("it exited ({status})"));
                let server = format!("PostgreSQL at {}:{}", self.spec.address, self.spec.port);
                return Err(LocalServerError::not_ready(server, begun, why, self.log()));
            }
        }
    }
}

impl Drop for LocalPostgres {
    fn drop(&mut self) {
        if let (Some(mut started), ProcessLifetime::WithOwner(_)) =
            (self.started.take(), self.spec.lifetime)
        {
            started.stop(Signal::SIGQUIT, Duration::from_secs(5));
        }
    }
}

/// Writes a file that only the servers' account can read.
pub(super) fn write_private(
    path: &Path,
    text: &str,
    user: &ServerUser,
) -> Result<(), LocalServerError> {
    use std::io::Write as _;
    use std::os::unix::fs::OpenOptionsExt as _;
    let mut options = std::fs::OpenOptions::new();
    options.write(true).create(true).truncate(true).mode(0o600);
    let write = || options.open(path)?.write_all(text.as_bytes());
    write().map_err(LocalServerError::io(format!("writing {}", path.display())))?;
    Ok(user.own(path, 0o600)?)
}

/// Returns the text of `pg_hba.conf`: only connections from these networks, with a password.
pub fn access_rules(networks: &[&str]) -> String {
    let rules = |network: &&str| {
        format!(
            "host all all {network} scram-sha-256\nhost replication all {network} scram-sha-256\n"
        )
    };
    networks.iter().map(rules).collect()
}

/// Returns the text of `postgresql.conf`.
pub fn settings(spec: &PostgresSpec) -> String {
    let (shared_buffers, connections, min_wal_size, max_wal_size) = match spec.purpose {
        PostgresPurpose::Region => ("256MB", 100, "1GB", "2GB"),
        PostgresPurpose::Tests => ("64MB", 400, "80MB", "1GB"),
    };
    // `DROP DATABASE` waits for all logins in progress. A test cannot finish its own meanwhile.
    let login_s = if spec.purpose == PostgresPurpose::Tests { 10 } else { 60 };
    format!(
        "listen_addresses = '{address}'\nport = {port}\nunix_socket_directories = ''\n\
         password_encryption = 'scram-sha-256'\nmax_connections = {connections}\n\
         shared_buffers = '{shared_buffers}'\nauthentication_timeout = {login_s}\n\
         # Requests are acknowledged only when they are on disk.\n\
         fsync = on\nsynchronous_commit = on\nfull_page_writes = on\n\
         # Keeps log segments for reuse: creating one takes as long as three batches.\n\
         min_wal_size = '{min_wal_size}'\nmax_wal_size = '{max_wal_size}'\n\
         checkpoint_timeout = '15min'\nwal_level = replica\n\
         # Statements are short: compiling or parallelising them costs more than it saves.\n\
         jit = off\nmax_parallel_workers_per_gather = 0\nrandom_page_cost = 1.1\n\
         timezone = 'UTC'\nlog_timezone = 'UTC'\nlc_messages = 'C.UTF-8'\n\
         logging_collector = off\nlog_line_prefix = '%m [%p] %a '\n\
         log_min_duration_statement = '1s'\nlog_checkpoints = off\n\
         log_parameter_max_length = 0\nlog_parameter_max_length_on_error = 0\n",
        address = spec.address,
        port = spec.port,
    )
}
