//! PostgreSQL and Redis on this machine: their programs, their account, and connections.

mod database_address;
pub mod postgres_programs;
mod programs;
pub mod user;

pub use database_address::DatabaseAddress;
pub use programs::{postgres_program, redis_program};

/// A program, an account or a database cannot be used.
#[derive(Debug, thiserror::Error)]
pub enum MachineError {
    /// The file with the authority of a server cannot be used.
    #[error(transparent)]
    Authority(#[from] common::config::ConfigError),
    /// A required program is not installed.
    #[error(
        "{program} is not installed: install it with `{install}`, or run `cargo ops up`, which \
         installs it"
    )]
    Missing {
        /// Name and version of the program.
        program: &'static str,
        /// Command that installs it on Debian.
        install: &'static str,
    },
    /// A file operation failed.
    #[error("{what}: {source}")]
    Io {
        /// Operation and its object.
        what: String,
        /// Error of the operating system.
        source: std::io::Error,
    },
    /// PostgreSQL refused a connection.
    #[error("PostgreSQL: {0}")]
    Sql(#[from] tokio_postgres::Error),
}

impl MachineError {
    /// Returns a function that adds a description to an I/O error.
    fn io(what: String) -> impl FnOnce(std::io::Error) -> Self {
        move |source| Self::Io { what, source }
    }
}
