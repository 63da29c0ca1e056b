//! A private Redis or Valkey with its own folder, port and password.
//!
//! The append-only file is synced before every answer, and keys are never evicted.

pub use cluster::machine::redis_program as program;

use super::postgres::write_private;
use super::process::{self, LaunchSpec, ProcessLifetime, ProcessRecord, StartedProcess};
use super::user::ServerUser;
use super::{LocalServerError, TemporaryFolder, create_server_folder};
use crate::StateWait;
use nix::sys::signal::Signal;
use std::fmt::Write as _;
use std::net::Ipv4Addr;
use std::path::PathBuf;
use std::time::{Duration, Instant};

/// Time limit for a start, which may include replaying a long append-only file.
const READY_WITHIN: Duration = Duration::from_mins(1);
/// Time limit for a connection and for an answer. The crate's own limits are one second and half a
/// second, which a busy machine exceeds.
const ANSWER_WITHIN: Duration = Duration::from_secs(20);
/// File beside the data with the name of the program that wrote them.
const PROGRAM_FILE: &str = "program";

/// Configuration of a server.
#[derive(Debug, Clone)]
pub struct RedisSpec {
    /// Folder of the server. Created if missing; existing data is kept.
    pub folder: PathBuf,
    /// Loopback address to listen on.
    pub address: Ipv4Addr,
    /// Port to listen on.
    pub port: u16,
    /// Password of the default user and of replicas.
    pub password: String,
    /// Further lines of `redis.conf`, such as `cluster-enabled yes`.
    pub extra: Vec<String>,
    /// Whether the server outlives this process.
    pub lifetime: ProcessLifetime,
}

/// A private Redis server.
#[derive(Debug)]
pub struct LocalRedis {
    spec: RedisSpec,
    user: ServerUser,
    folder: PathBuf,
    started: Option<StartedProcess>,
    /// Removed when this value is dropped.
    temporary: Option<TemporaryFolder>,
}

impl LocalRedis {
    /// Starts a server and waits until it answers. Existing data is replayed.
    pub async fn start(spec: RedisSpec) -> Result<Self, LocalServerError> {
        let mut server = Self::prepare(spec)?;
        server.start_again().await?;
        Ok(server)
    }

    /// Starts the server of this folder unless it is running. Returns true if it was running.
    pub async fn find_or_start(spec: RedisSpec) -> Result<(Self, bool), LocalServerError> {
        let mut server = Self::prepare(spec)?;
        let was_running = ProcessRecord::read(&process::record_file(&server.folder, "redis"))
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
        spec: RedisSpec,
        folder: TemporaryFolder,
    ) -> Result<Self, LocalServerError> {
        let mut server = Self::prepare(spec)?;
        server.temporary = Some(folder);
        server.start_again().await?;
        Ok(server)
    }

    fn prepare(spec: RedisSpec) -> Result<Self, LocalServerError> {
        let user = ServerUser::pick();
        let folder = create_server_folder(&spec.folder, &user)?;
        Ok(Self { spec, user, folder, started: None, temporary: None })
    }

    /// Starts a stopped or killed server on the same address and data, and waits until it answers.
    pub async fn start_again(&mut self) -> Result<(), LocalServerError> {
        let (program, file) = (self.own_program()?, self.folder.join("redis.conf"));
        write_private(&file, &settings(&self.spec, &self.folder), &self.user)?;
        self.started = Some(process::launch(&LaunchSpec {
            program: &program,
            args: vec![file.into()],
            env: Vec::new(),
            cwd: &self.folder,
            log: &self.log(),
            record: &process::record_file(&self.folder, "redis"),
            user: Some(&self.user),
            lifetime: self.spec.lifetime,
        })?);
        self.wait_ready().await?;

        let name = program.file_name().unwrap_or_default().to_string_lossy();
        write_private(&self.folder.join(PROGRAM_FILE), &name, &self.user)
    }

    /// Finds the program that first ran in this folder. Valkey cannot read the files of Redis 7.4
    /// and later, and Redis cannot read those of Valkey 9.
    fn own_program(&self) -> Result<PathBuf, LocalServerError> {
        let name = std::fs::read_to_string(self.folder.join(PROGRAM_FILE)).unwrap_or_default();
        if name.is_empty() {
            return Ok(program()?);
        }
        let folder = self.folder.clone();
        common::programs::find_program(&name, &[])
            .ok_or(LocalServerError::MissingForData { package: name, folder })
    }

    /// Loopback address.
    pub fn host(&self) -> Ipv4Addr {
        self.spec.address
    }

    /// Port number.
    pub fn port(&self) -> u16 {
        self.spec.port
    }

    /// Password of the default user.
    pub fn password(&self) -> &str {
        &self.spec.password
    }

    /// URL without the password.
    pub fn url(&self) -> String {
        format!("redis://{}:{}", self.spec.address, self.spec.port)
    }

    /// URL with the password.
    pub(crate) fn url_with_password(&self) -> String {
        format!("redis://:{}@{}:{}", self.spec.password, self.spec.address, self.spec.port)
    }

    /// Opens a connection that is independent of the tested program's pool.
    pub async fn connect(&self) -> Result<::redis::aio::MultiplexedConnection, LocalServerError> {
        let client = ::redis::Client::open(self.url_with_password())?;
        let config = ::redis::AsyncConnectionConfig::new()
            .set_connection_timeout(Some(ANSWER_WITHIN))
            .set_response_timeout(Some(ANSWER_WITHIN));
        Ok(client.get_multiplexed_async_connection_with_config(&config).await?)
    }

    /// Process of the server. `None` while it is stopped.
    pub fn record(&self) -> Option<&ProcessRecord> {
        self.started.as_ref().map(|started| &started.record)
    }

    /// Folder of the server. The append-only file is in its subfolder `appendonlydir`.
    pub fn folder(&self) -> &std::path::Path {
        &self.folder
    }

    /// Path of the log.
    pub fn log(&self) -> PathBuf {
        self.folder.join("log")
    }

    /// Kills the server with SIGKILL.
    pub fn kill(&mut self) {
        if let Some(mut started) = self.started.take() {
            started.stop(Signal::SIGKILL, Duration::from_secs(5));
        }
    }

    /// Freezes the server with SIGSTOP: it keeps its connections but does not answer.
    pub fn pause(&self) {
        if let Some(record) = self.record() {
            record.signal(Signal::SIGSTOP);
        }
    }

    /// Resumes the server after [`Self::pause`].
    pub fn resume(&self) {
        if let Some(record) = self.record() {
            record.signal(Signal::SIGCONT);
        }
    }

    /// Stops the server with SIGTERM.
    pub fn stop(&mut self) {
        if let Some(mut started) = self.started.take() {
            started.stop(Signal::SIGTERM, Duration::from_secs(20));
        }
    }

    /// Drops this value without stopping a detached server.
    pub fn leave_running(mut self) {
        self.started = None;
    }

    async fn wait_ready(&mut self) -> Result<(), LocalServerError> {
        let (begun, wait) = (Instant::now(), StateWait::at_most(READY_WITHIN).every_ms(5));
        loop {
            // Redis answers LOADING to every command while it replays its log.
            let answer: Result<String, LocalServerError> = async {
                let mut connection = self.connect().await?;
                Ok(::redis::cmd("PING").query_async(&mut connection).await?)
            }
            .await;
            let why = match answer {
                Ok(_) => return Ok(()),
                Err(error) => error.to_string(),
            };
            let ended = self.started.as_mut().and_then(StartedProcess::ended);
            if ended.is_some() || !wait.pause().await {
                let why = ended.map_or(why, |status| format!("it exited ({status})"));
                let server = format!("Redis at {}:{}", self.spec.address, self.spec.port);
                return Err(LocalServerError::not_ready(server, begun, why, self.log()));
            }
        }
    }
}

impl Drop for LocalRedis {
    fn drop(&mut self) {
        if let (Some(mut started), ProcessLifetime::WithOwner(_)) =
            (self.started.take(), self.spec.lifetime)
        {
            started.stop(Signal::SIGKILL, Duration::from_secs(5));
        }
    }
}

/// Returns the text of `redis.conf` for a server with its data in `folder`.
pub fn settings(spec: &RedisSpec, folder: &std::path::Path) -> String {
    let (address, port, password) = (spec.address, spec.port, &spec.password);
    let mut text = format!(
        "bind {address}\nport {port}\nprotected-mode yes\nrequirepass {password}\n\
         masterauth {password}\n\
         dir {folder}\ndaemonize no\nlogfile \"\"\nloglevel notice\n\
         # Requests are acknowledged only when they are on disk, and never evicted.\n\
         appendonly yes\nappendfsync always\nno-appendfsync-on-rewrite no\nsave \"\"\n\
         maxmemory-policy noeviction\ntcp-backlog 511\n",
        folder = folder.display(),
    );
    for line in &spec.extra {
        let _ = writeln!(text, "{line}");
    }
    text
}
