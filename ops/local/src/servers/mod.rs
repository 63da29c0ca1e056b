//! Private PostgreSQL and Redis servers on loopback, for `cargo ops up` and for tests.
//!
//! Both use the same code, so tests run against the servers that operators use. Each server has its
//! own folder, port and password. System servers are never touched, and nothing listens outside
//! 127.0.0.0/8.
//!
//! - [`process`] starts programs that either outlive this process or end with it.
//! - [`postgres`] and [`redis`] configure the servers; [`user`] selects their account, because
//!   PostgreSQL refuses root.
//! - [`testing`] shares one PostgreSQL among all tests of a run and gives each test a database.

mod address;
pub mod postgres;
pub(crate) mod postgres_copies;
mod postgres_password;
pub mod process;
pub mod python_program;
pub mod redis;
pub mod redis_cluster;
mod server_folder;
pub mod test_logs;
pub mod testing;

pub use address::{free_port, own_address, own_addresses};
pub use cluster::machine::{postgres_programs, user};
pub use postgres::{LocalPostgres, PostgresPurpose, PostgresSpec};
pub use process::ProcessLifetime;
pub use redis::{LocalRedis, RedisSpec};
pub use server_folder::{TemporaryFolder, create_server_folder, remove_server_folder};

use std::path::PathBuf;
use std::time::{Duration, Instant};

/// Error while starting, finding or stopping a local server.
#[derive(Debug, thiserror::Error)]
pub enum LocalServerError {
    /// A program, an account or a database of this machine cannot be used.
    #[error(transparent)]
    Machine(#[from] cluster::machine::MachineError),
    /// The server that wrote a folder's data is no longer installed.
    #[error(
        "the data in {} need {package}, which is not installed: install that package, or add its \
         programs to PATH. To start without these data, `cargo ops down --wipe` REMOVES ALL DATA \
         of the cluster", .folder.display()
    )]
    MissingForData {
        /// Debian package of the server.
        package: String,
        folder: PathBuf,
    },
    /// A server exited or did not answer in time.
    #[error("{server} was not ready after {}s: {why}\nend of its log {}:\n\
             {log_tail}", .waited.as_secs(), .log.display())]
    NotReady {
        /// Name and address of the server.
        server: String,
        /// Time since its start.
        waited: Duration,
        /// The last error.
        why: String,
        log: PathBuf,
        /// Last lines of the log.
        log_tail: String,
    },
    /// A helper command failed.
    #[error("{command} failed ({status}): {output}")]
    Command {
        /// Path of the program.
        command: String,
        /// Exit status.
        status: String,
        /// Output of the command.
        output: String,
    },
    /// A package from the Python package index cannot be installed.
    #[error(
        "{package} {version} cannot be installed: {installer_output}\nIt needs Python 3.10 or \
         later with the venv module (apt-get install python3-venv), and a package index that pip \
         can reach"
    )]
    Python {
        /// Name of the package.
        package: &'static str,
        /// Required version.
        version: &'static str,
        installer_output: String,
    },
    /// A file or process operation failed.
    #[error("{what}: {source}")]
    Io {
        /// Operation and its object.
        what: String,
        /// Error of the operating system.
        source: std::io::Error,
    },
    /// PostgreSQL refused a statement or a connection.
    #[error("PostgreSQL: {0}")]
    Sql(#[from] tokio_postgres::Error),
    /// Redis refused a command or a connection.
    #[error("Redis: {0}")]
    Redis(#[from] ::redis::RedisError),
    /// Filling a template database failed, for example a migration.
    #[error("filling the template database {template}: {why}")]
    Template {
        /// Name of the template database.
        template: String,
        /// Error of the function that fills it.
        why: String,
    },
}

impl LocalServerError {
    /// Returns a function that adds a description to an I/O error.
    pub(crate) fn io(what: impl Into<String>) -> impl FnOnce(std::io::Error) -> Self {
        let what = what.into();
        move |source| Self::Io { what, source }
    }

    /// Describes a server that has not been ready since `begun`, with the end of its log.
    fn not_ready(server: String, begun: Instant, why: String, log: PathBuf) -> Self {
        let (waited, log_tail) = (begun.elapsed(), tail(&log));
        Self::NotReady { server, waited, why, log, log_tail }
    }
}

/// Returns the last lines of a log for an error message.
pub fn tail(log: &std::path::Path) -> String {
    const LINES: usize = 15;
    let text =
        std::fs::read_to_string(log).unwrap_or_else(|error| format!("(unreadable: {error})"));
    let lines: Vec<&str> = text.lines().collect();
    lines[lines.len().saturating_sub(LINES)..].join("\n")
}
