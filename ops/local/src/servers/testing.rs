//! Real servers for tests: one PostgreSQL for all processes of a test run, and private servers for
//! a single test.
//!
//! The first test that needs it starts the shared PostgreSQL. Each test gets its own database,
//! copied from a template. A keeper process stops the server a minute after its last user has
//! ended; `cargo ops test` stops it immediately ([`stop_shared`]). Every test gets its own Redis,
//! which starts quickly. Tests that kill or stop PostgreSQL use [`private_postgres`].
//!
//! The data of tests is in `/dev/shm` if that is large enough: a shared disk can stall for longer
//! than the servers wait for one another. Tests kill processes, never the machine, so the same
//! writes survive as on a disk. Benches and `cargo ops drill` use the disk, below `target/`.
//!
//! Servers end with the test's process, also after a panic or SIGKILL. The next test removes
//! folders that a killed test left behind.

use super::postgres::{DatabaseAddress, LocalPostgres, PostgresPurpose, PostgresSpec};
use super::process::ProcessRecord;
use super::redis::{LocalRedis, RedisSpec};
use super::server_folder::{TemporaryFolder, remove_server_folder};
use super::{LocalServerError, ProcessLifetime, free_port, own_address};
use cluster::secrets::new_password;
use nix::sys::signal::Signal;
use postgres_protocol::escape::escape_identifier;
use serde::{Deserialize, Serialize};
use std::fs::File;
use std::future::Future;
use std::hash::{BuildHasher as _, BuildHasherDefault, DefaultHasher};
use std::os::unix::fs::{DirBuilderExt as _, MetadataExt as _};
use std::path::{Path, PathBuf};
use std::sync::OnceLock;
use std::sync::atomic::{AtomicU32, Ordering};
use std::time::Duration;

/// Time after which the unused shared server is stopped.
const IDLE_S: u32 = 60;
/// Least size of `/dev/shm`. A full cluster has six PostgreSQL servers.
const MEMORY_SIZE_MIN_BYTES: u64 = 6 << 30;
/// Name of a region's database, and of the role that owns it and the tests' databases. The role has
/// no other rights.
pub(crate) const ROLE: &str = "boxoffice";

/// Address and passwords of the shared server, as stored in `server.json`.
#[derive(Debug, Clone, Serialize, Deserialize)]
struct SharedPostgres {
    host: std::net::Ipv4Addr,
    port: u16,
    superuser_password: String,
    role_password: String,
    keeper: ProcessRecord,
}

/// A database for one test. It is dropped with this value.
#[derive(Debug)]
pub struct TestDatabase {
    address: DatabaseAddress,
    superuser: DatabaseAddress,
}

impl TestDatabase {
    /// Access as the role that owns the database.
    pub fn address(&self) -> &DatabaseAddress {
        &self.address
    }

    /// Access as superuser.
    pub fn superuser(&self) -> &DatabaseAddress {
        &self.superuser
    }

    /// Opens a connection as the role that owns the database.
    pub async fn connect(&self) -> Result<tokio_postgres::Client, LocalServerError> {
        Ok(self.address.connect().await?)
    }
}

impl Drop for TestDatabase {
    fn drop(&mut self) {
        let mut admin = self.superuser.clone();
        let statement = format!(
            "DROP DATABASE IF EXISTS {} WITH (FORCE)",
            escape_identifier(&self.address.database)
        );
        admin.database = "postgres".to_owned();
        // A separate thread, because the runtime may be shutting down.
        let dropping = std::thread::spawn(move || {
            let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build();
            runtime.map(|runtime| {
                runtime.block_on(async {
                    admin
                        .connect()
                        .await?
                        .batch_execute(&statement)
                        .await
                        .map_err(LocalServerError::from)
                })
            })
        });
        if !matches!(dropping.join(), Ok(Ok(Ok(())))) {
            tracing::warn!(database = %self.address.database, "test_database.not_dropped");
        }
    }
}

/// Creates an empty database for one test.
pub async fn database() -> Result<TestDatabase, LocalServerError> {
    create_database("template1").await
}

/// Creates a database for one test as a copy of a template. `fill` fills the template once per test
/// run. `key` must change whenever the result of `fill` changes, for example a hash of the
/// migrations.
pub async fn database_from<F, FillFuture, E>(
    key: &str,
    fill: F,
) -> Result<TestDatabase, LocalServerError>
where
    F: FnOnce(DatabaseAddress) -> FillFuture,
    FillFuture: Future<Output = Result<(), E>>,
    E: std::fmt::Display,
{
    let template = format!("template_{key}");
    ensure_template(&template, fill).await?;
    create_database(&template).await
}

/// Starts a Redis for one test. It ends with this value.
pub async fn redis() -> Result<LocalRedis, LocalServerError> {
    redis_with(&[]).await
}

/// Like [`redis`], with further lines of `redis.conf`.
pub async fn redis_with(extra: &[&str]) -> Result<LocalRedis, LocalServerError> {
    let (folder, address) = (temporary_path("redis")?, own_address());
    let spec = RedisSpec {
        folder: folder.0.clone(),
        address,
        port: free_port(address)?,
        password: new_password(),
        extra: extra.iter().map(|line| (*line).to_owned()).collect(),
        lifetime: ProcessLifetime::WithOwner(Signal::SIGKILL),
    };
    LocalRedis::start_temporary(spec, folder).await
}

/// Starts a PostgreSQL for one test, which may kill, stop and restart it. It ends with this value.
pub async fn private_postgres() -> Result<LocalPostgres, LocalServerError> {
    private_postgres_for(PostgresPurpose::Tests).await
}

/// Like [`private_postgres`], with the settings for another purpose.
pub(crate) async fn private_postgres_for(
    purpose: PostgresPurpose,
) -> Result<LocalPostgres, LocalServerError> {
    let folder = temporary_path("postgres")?;
    LocalPostgres::start_temporary(private_spec(folder.path(), purpose)?, folder).await
}

pub(super) fn private_spec(
    folder: &Path,
    purpose: PostgresPurpose,
) -> Result<PostgresSpec, LocalServerError> {
    let address = own_address();
    Ok(PostgresSpec {
        folder: folder.to_owned(),
        address,
        port: free_port(address)?,
        password: new_password(),
        purpose,
        lifetime: ProcessLifetime::WithOwner(Signal::SIGQUIT),
    })
}

/// Creates a folder that is removed with this value, or by a later test if this
/// process is killed.
pub fn temporary_folder(what: &str) -> Result<TemporaryFolder, LocalServerError> {
    let folder = temporary_path(what)?;
    std::fs::create_dir(&folder.0)
        .map_err(LocalServerError::io(format!("creating {}", folder.0.display())))?;
    Ok(folder)
}

/// Like [`temporary_folder`], but the servers' account can reach it. The path may be a link.
pub fn temporary_server_folder(what: &str) -> Result<TemporaryFolder, LocalServerError> {
    let folder = temporary_path(what)?;
    super::create_server_folder(&folder.0, &super::user::ServerUser::pick())?;
    Ok(folder)
}

/// Like [`temporary_folder`], but does not create the folder, because servers create theirs
/// themselves.
pub(super) fn temporary_path(what: &str) -> Result<TemporaryFolder, LocalServerError> {
    static NEXT: AtomicU32 = AtomicU32::new(0);
    static ABANDONED_REMOVED: OnceLock<()> = OnceLock::new();
    let above = if is_test_run() { root_in_memory() } else { root() }.join("own");
    std::fs::create_dir_all(&above)
        .map_err(LocalServerError::io(format!("creating {}", above.display())))?;
    ABANDONED_REMOVED.get_or_init(|| remove_abandoned_folders(&above));
    let number = NEXT.fetch_add(1, Ordering::Relaxed);
    let folder = above.join(format!("{}-{number}-{what}", std::process::id()));
    // A killed process with the same pid may have left a folder of this name.
    remove_server_folder(&folder)?;
    Ok(TemporaryFolder(folder))
}

/// Whether this process is a test, and not a bench or a drill.
pub(crate) fn is_test_run() -> bool {
    std::env::var_os("NEXTEST").is_some()
}

/// Like [`stop_shared`], unless a test of another run is using the server.
pub fn stop_shared_if_unused() {
    if let Ok(users) = open_lock(&users_file())
        && users.try_lock().is_ok()
    {
        stop_shared();
    }
}

/// Stops the shared server if it is running. Tests that still use it fail.
pub(crate) fn stop_shared() {
    if let Some(shared) = read_shared() {
        shared.keeper.stop(Signal::SIGTERM, Duration::from_secs(20));
    }
    let _ = remove_server_folder(&shared_folder());
    let _ = remove_server_folder(&super::postgres_copies::original_folder());
}

async fn create_database(template: &str) -> Result<TestDatabase, LocalServerError> {
    static NEXT: AtomicU32 = AtomicU32::new(0);
    let shared = shared().await?;
    let name = format!("test_{}_{}", std::process::id(), NEXT.fetch_add(1, Ordering::Relaxed));
    let admin = shared.superuser("postgres").connect().await?;
    admin.batch_execute(&format!("DROP DATABASE IF EXISTS {name} WITH (FORCE)")).await?;
    let copy =
        format!("CREATE DATABASE {name} TEMPLATE {} OWNER {ROLE}", escape_identifier(template));
    admin.batch_execute(&copy).await?;
    let address = DatabaseAddress {
        host: shared.host,
        port: shared.port,
        user: ROLE.to_owned(),
        password: shared.role_password.clone(),
        database: name.clone(),
        ca_file: None,
    };
    Ok(TestDatabase { address, superuser: shared.superuser(&name) })
}

async fn ensure_template<F, FillFuture, E>(template: &str, fill: F) -> Result<(), LocalServerError>
where
    F: FnOnce(DatabaseAddress) -> FillFuture,
    FillFuture: Future<Output = Result<(), E>>,
    E: std::fmt::Display,
{
    let shared = shared().await?;
    let admin = shared.superuser("postgres").connect().await?;
    let known = "SELECT 1 FROM pg_database WHERE datname = $1 AND NOT datallowconn";
    if !admin.query(known, &[&template]).await?.is_empty() {
        return Ok(());
    }
    let _lock = lock_start().await?;
    if !admin.query(known, &[&template]).await?.is_empty() {
        return Ok(());
    }
    let name = escape_identifier(template);
    admin.batch_execute(&format!("DROP DATABASE IF EXISTS {name} WITH (FORCE)")).await?;
    admin.batch_execute(&format!("CREATE DATABASE {name} OWNER {ROLE}")).await?;
    let address = DatabaseAddress {
        host: shared.host,
        port: shared.port,
        user: ROLE.to_owned(),
        password: shared.role_password.clone(),
        database: template.to_owned(),
        ca_file: None,
    };
    fill(address).await.map_err(|error| LocalServerError::Template {
        template: template.to_owned(),
        why: error.to_string(),
    })?;
    // A template can only be copied while nobody is connected to it.
    admin.batch_execute(&format!("ALTER DATABASE {name} ALLOW_CONNECTIONS false")).await?;
    admin
        .query(
            "SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE datname = $1",
            &[&template],
        )
        .await?;
    Ok(())
}

impl SharedPostgres {
    fn superuser(&self, database: &str) -> DatabaseAddress {
        DatabaseAddress {
            host: self.host,
            port: self.port,
            user: "postgres".to_owned(),
            password: self.superuser_password.clone(),
            database: database.to_owned(),
            ca_file: None,
        }
    }
}

/// Returns the shared server and starts it if it is not running. Evaluated once per process.
async fn shared() -> Result<SharedPostgres, LocalServerError> {
    static SHARED: tokio::sync::OnceCell<SharedPostgres> = tokio::sync::OnceCell::const_new();
    SHARED.get_or_try_init(join_or_start).await.cloned()
}

async fn join_or_start() -> Result<SharedPostgres, LocalServerError> {
    let _start = lock_start().await?;
    register_as_user().await?;
    if let Some(shared) = read_shared().filter(|shared| shared.keeper.alive()) {
        if shared.superuser("postgres").connect().await.is_ok() {
            return Ok(shared);
        }
        shared.keeper.stop(Signal::SIGTERM, Duration::from_secs(10));
    }
    remove_server_folder(&shared_folder())?;
    let address = own_address();
    let spec = PostgresSpec {
        folder: shared_folder(),
        address,
        port: free_port(address)?,
        password: new_password(),
        purpose: PostgresPurpose::Tests,
        lifetime: ProcessLifetime::Detached,
    };
    let (host, port, superuser_password) = (spec.address, spec.port, spec.password.clone());
    let keeper = vec![
        include_str!("keeper.sh").into(),
        "keeper".into(),
        shared_folder().into(),
        users_file().into(),
        IDLE_S.to_string().into(),
    ];
    let server = LocalPostgres::start_kept(spec, keeper).await?;
    let role_password = new_password();
    server.ensure_database(ROLE, &role_password, ROLE).await?;
    let Some(keeper) = server.record().cloned() else {
        return Err(LocalServerError::io("finding the keeper process")(
            std::io::ErrorKind::NotFound.into(),
        ));
    };
    let shared = SharedPostgres { host, port, superuser_password, role_password, keeper };
    let text = serde_json::to_string(&shared)
        .map_err(|error| LocalServerError::io("writing")(error.into()))?;
    super::postgres::write_private(&shared_file(), &text, &super::user::ServerUser::pick())?;
    server.leave_running();
    Ok(shared)
}

/// Taken while the server is started or a template is filled.
pub(super) async fn lock_start() -> Result<File, LocalServerError> {
    let path = root().join("start.lock");
    blocking(move || {
        let file = open_lock(&path)?;
        file.lock().map_err(LocalServerError::io(format!("locking {}", path.display())))?;
        Ok(file)
    })
    .await
}

/// Every process that uses the server holds this lock until its end. The keeper checks it.
pub(super) async fn register_as_user() -> Result<(), LocalServerError> {
    static HELD: OnceLock<File> = OnceLock::new();
    let file = blocking(|| {
        let file = open_lock(&users_file())?;
        file.lock_shared().map_err(LocalServerError::io("locking the list of users"))?;
        Ok(file)
    })
    .await?;
    let _ = HELD.set(file);
    Ok(())
}

async fn blocking<T: Send + 'static>(
    work: impl FnOnce() -> Result<T, LocalServerError> + Send + 'static,
) -> Result<T, LocalServerError> {
    tokio::task::spawn_blocking(work)
        .await
        .map_err(|error| LocalServerError::io("waiting for a lock")(error.into()))?
}

fn open_lock(path: &Path) -> Result<File, LocalServerError> {
    std::fs::create_dir_all(root())
        .map_err(LocalServerError::io(format!("creating {}", root().display())))?;
    let mut options = File::options();
    options.create(true).append(true);
    options.open(path).map_err(LocalServerError::io(format!("opening {}", path.display())))
}

fn read_shared() -> Option<SharedPostgres> {
    serde_json::from_slice(&std::fs::read(shared_file()).ok()?).ok()
}

fn users_file() -> PathBuf {
    root().join("users.lock")
}

fn shared_folder() -> PathBuf {
    root_in_memory().join("shared")
}

fn shared_file() -> PathBuf {
    shared_folder().join("server.json")
}

/// Returns `target/boxoffice-tests`. Cargo marks its target folder with a tag file, and the test
/// program is below it.
pub(crate) fn root() -> PathBuf {
    let program = std::env::current_exe().unwrap_or_default();
    let target = program
        .ancestors()
        .find(|folder| folder.join("CACHEDIR.TAG").exists())
        .map(Path::to_path_buf);
    let fallback = || std::env::temp_dir().join(format!("boxoffice-{}", nix::unistd::geteuid()));
    target.unwrap_or_else(fallback).join("boxoffice-tests")
}

/// Returns a folder in `/dev/shm` for this checkout, or [`root`] if there can be none.
pub(super) fn root_in_memory() -> PathBuf {
    let memory = Path::new("/dev/shm");
    let is_large = nix::sys::statvfs::statvfs(memory)
        .is_ok_and(|system| system.blocks() * system.fragment_size() >= MEMORY_SIZE_MIN_BYTES);
    let checkout = BuildHasherDefault::<DefaultHasher>::new().hash_one(root());
    let folder = memory.join(format!("boxoffice-{:08x}", checkout as u32));
    // Another user may have created a folder or a link of this name.
    let is_own = |found: std::fs::Metadata| found.uid() == nix::unistd::geteuid().as_raw();
    let is_usable = is_large
        && std::fs::DirBuilder::new().recursive(true).mode(0o755).create(&folder).is_ok()
        && folder.symlink_metadata().is_ok_and(is_own);
    if is_usable { folder } else { root() }
}

/// Removes the folders of processes that have ended.
fn remove_abandoned_folders(above: &Path) {
    let Ok(entries) = std::fs::read_dir(above) else { return };
    for entry in entries.flatten() {
        let name = entry.file_name();
        let pid =
            name.to_str().and_then(|name| name.split('-').next()).and_then(|pid| pid.parse().ok());
        if pid.is_some_and(|pid| ProcessRecord::of_pid(pid).is_none()) {
            let _ = remove_server_folder(&entry.path());
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::servers::process::{LaunchSpec, launch, record_file};

    /// Starts the keeper with `sleep` in place of the server.
    fn keeper(folder: &Path, patience: &str) -> crate::servers::process::StartedProcess {
        let users = folder.join("users.lock");
        let script = include_str!("keeper.sh");
        let arguments = ["-c", script, "keeper"].map(Into::into).into_iter();
        let server = [folder.into(), users.into(), patience.into(), "sleep".into(), "100".into()];
        launch(&LaunchSpec {
            program: Path::new("sh"),
            args: arguments.chain(server).collect(),
            env: Vec::new(),
            cwd: folder,
            log: &folder.join("log"),
            record: &record_file(folder, "keeper"),
            user: None,
            lifetime: ProcessLifetime::WithOwner(Signal::SIGTERM),
        })
        .unwrap()
    }

    #[test]
    fn the_keeper_stops_the_server_after_its_last_user_has_ended() {
        let folder = tempfile::tempdir().unwrap();
        std::fs::write(folder.path().join("server.json"), "{}").unwrap();
        let user = open_file(folder.path());
        user.lock_shared().unwrap();
        let mut started = keeper(folder.path(), "2");
        std::thread::sleep(Duration::from_secs(5));
        assert!(
            started.record.alive() && started.ended().is_none(),
            "the keeper stopped the server while it was in use"
        );
        drop(user);
        let deadline = std::time::Instant::now() + Duration::from_secs(20);
        while started.ended().is_none() {
            assert!(std::time::Instant::now() < deadline, "the keeper does not stop the server");
            std::thread::sleep(Duration::from_millis(50));
        }
        assert!(!folder.path().join("server.json").exists());
        let left = crate::servers::process::processes_in(&folder.path().canonicalize().unwrap());
        assert_eq!(left, Vec::new());
    }

    fn open_file(folder: &Path) -> File {
        File::options().create(true).append(true).open(folder.join("users.lock")).unwrap()
    }
}
