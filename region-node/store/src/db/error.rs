//! Why a database operation failed.

use common::http::Refusal;
use deadpool_postgres::{PoolError, TimeoutType};
use parking_lot::Mutex;
use std::sync::Arc;
use tokio_postgres::error::{Severity, SqlState};

/// Why a database operation failed.
#[derive(Debug, thiserror::Error)]
pub enum DbError {
    /// No pooled connection was available in time.
    #[error("no connection to the database: {0}")]
    Pool(#[from] deadpool_postgres::PoolError),
    /// The server refused the statement, or the connection broke. After a broken COMMIT the result
    /// is unknown: read the state before trying again.
    #[error("database: {}", error_with_cause(.0))]
    Postgres(#[source] tokio_postgres::Error),
    /// The connection pool could not be created.
    #[error("database pool: {0}")]
    Build(String),
    /// A migration failed.
    #[error("migrations: {0}")]
    Migration(String),
    /// A newer version of this program created the schema.
    #[error(
        "the database has schema version {database}, this program knows only up to {program}: \
         start the newer program that made it (a newer schema is never taken back)"
    )]
    NewerSchema {
        /// Schema version of the database.
        database: i64,
        /// Newest schema version that this program knows.
        program: i64,
    },
    /// An unreleased version created the schema.
    #[error(
        "the schema of this database was created by an unreleased version and cannot be upgraded: \
         use an empty database (`cargo ops down --wipe` removes a local cluster)"
    )]
    UnreleasedSchema,
    /// Release afaddab created the schema.
    #[error(
        "this database is from release afaddab and was not changed: stop all servers and convert \
         it with `cargo ops upgrade` (see docs/operations/conversion.md)"
    )]
    UnconvertedSchema,
    /// The database belongs to another region.
    #[error("the database belongs to region {found}, this node is configured for {expected}")]
    OtherRegion {
        /// Region in the database.
        found: String,
        /// Region in the configuration.
        expected: String,
    },
    /// The database and the configuration disagree about whether the region has arbiters.
    #[error("{0}")]
    OtherMode(&'static str),
    /// There is no such concert.
    #[error("no such concert")]
    NoConcert,
    /// The concert is halted: no tickets move until an operator resolves it.
    #[error("concert {concert_id} is halted: {why}")]
    Halted {
        concert_id: i32,
        /// Cause and remedy.
        why: String,
    },
    /// The database is an older copy: its commit sequence is below the one noted outside it. Halt
    /// the concert before anything else.
    #[error(
        "concert {concert_id}: the database is an older copy: it is at commit sequence {found}, \
         but {noted_seq} was noted outside it"
    )]
    DatabaseRolledBack {
        concert_id: i32,
        /// Commit sequence in the database.
        found: u64,
        /// Highest commit sequence noted outside the database.
        noted_seq: u64,
    },
    /// Under arbiters: this database is not registered, or not yet. It must not spend tickets.
    #[error(
        "this database is not registered with the arbiters: no tickets are held or sold until it is"
    )]
    Unregistered,
    /// Under arbiters: the database was registered again, and this node has not seen the new epoch
    /// yet.
    #[error("the database was registered again; this node still works under the previous epoch")]
    OtherEpoch,
    /// Under arbiters: they refused this database, or it is older than its own reports.
    #[error("the region is halted: {why}")]
    RegionHalted {
        /// Cause and remedy.
        why: String,
    },
    /// A setting of PostgreSQL or Redis could lose a sale. Nothing was stored.
    #[error(
        "nothing is sold while a setting of PostgreSQL or Redis is unsafe, or a clock is \
             wrong; see the status"
    )]
    UnsafeSetting,
    /// Another transaction changed the state that this one was based on. Nothing was stored.
    #[error("another transaction changed the same rows first; nothing was stored")]
    ConcurrentWrite,
    /// Error of a statement that several callers shared.
    #[error(transparent)]
    SharedFailure(Arc<DbError>),
    /// The database contains a value that this program cannot have written.
    #[error("unreadable row: {0}")]
    Corrupt(String),
    /// A fail point returned an error (tests only).
    #[error("fail point {0}")]
    FailPoint(&'static str),
}

impl From<tokio_postgres::Error> for DbError {
    fn from(error: tokio_postgres::Error) -> Self {
        if error.code() == Some(&SqlState::DISK_FULL) {
            *DISK_FULL_ERROR.lock() = Some(error_with_cause(&error));
        }
        Self::Postgres(error)
    }
}

/// The latest error with SQLSTATE 53100 of any statement in this process, until it is taken.
pub(super) static DISK_FULL_ERROR: Mutex<Option<String>> = Mutex::new(None);

impl DbError {
    /// The error of the batch for a [`Self::SharedFailure`], otherwise this one.
    pub fn unshared(&self) -> &Self {
        match self {
            Self::SharedFailure(error) => error.unshared(),
            error => error,
        }
    }

    /// Whether a turn, a free connection or a lock was not granted in time, or the server ended a
    /// statement at its time limit. That is no sign of a lost server.
    pub fn is_busy(&self) -> bool {
        match self.unshared() {
            Self::Pool(PoolError::Timeout(TimeoutType::Wait)) => true,
            Self::Postgres(error) => error.code().is_some_and(|code| {
                [SqlState::LOCK_NOT_AVAILABLE, SqlState::QUERY_CANCELED].contains(code)
            }),
            _ => false,
        }
    }

    /// Whether the server does not run, or is still starting. False for a wrong password or
    /// database name.
    pub fn is_server_unreachable(&self) -> bool {
        use std::error::Error as _;
        match self {
            Self::Pool(PoolError::Timeout(_)) => true,
            Self::SharedFailure(error) => error.is_server_unreachable(),
            Self::Pool(PoolError::Backend(error)) | Self::Postgres(error) => {
                error.code() == Some(&SqlState::CANNOT_CONNECT_NOW)
                    || error.is_closed()
                    || error.source().is_some_and(|cause| cause.is::<std::io::Error>())
            }
            _ => false,
        }
    }

    /// Whether a pooler refuses the settings with which the node opens its connections.
    pub fn is_refused_by_pooler(&self) -> bool {
        let Self::Pool(PoolError::Backend(error)) = self else { return false };
        error.as_db_error().is_some_and(|it| it.message().contains("unsupported startup parameter"))
    }

    /// Whether the server refuses all writes, as the former primary does during a switchover.
    pub fn is_read_only(&self) -> bool {
        match self {
            Self::Postgres(error) => error.code() == Some(&SqlState::READ_ONLY_SQL_TRANSACTION),
            Self::SharedFailure(error) => error.is_read_only(),
            _ => false,
        }
    }

    /// Whether the cause is the connection or the server's state, so that a later attempt may
    /// succeed.
    pub fn is_transient(&self) -> bool {
        match self {
            Self::Pool(_)
            | Self::ConcurrentWrite
            | Self::FailPoint(_)
            | Self::Unregistered
            | Self::UnsafeSetting
            | Self::OtherEpoch => true,
            Self::SharedFailure(error) => error.is_transient(),
            Self::Postgres(error) if is_server_panic(error) => true,
            Self::Postgres(error) => match error.code() {
                None => true,
                // During a switchover, the fenced primary refuses writes.
                Some(code) if *code == SqlState::READ_ONLY_SQL_TRANSACTION => true,
                Some(code) => {
                    let class = &code.code()[..2];
                    matches!(class, "08" | "40" | "53" | "55" | "57" | "58")
                }
            },
            _ => false,
        }
    }
}

/// Whether the server stops with this error. Its code may then be that of an internal error, for
/// instance after a failed write to the log.
fn is_server_panic(error: &tokio_postgres::Error) -> bool {
    error.as_db_error().is_some_and(|error| error.parsed_severity() == Some(Severity::Panic))
}

/// Formats an error with its cause for logs. Omits the server's detail text, which may quote a
/// whole row with a buyer's data.
fn error_with_cause(error: &tokio_postgres::Error) -> String {
    use std::error::Error as _;
    match (error.as_db_error(), error.source()) {
        (Some(server_error), _) => {
            let (severity, code) = (server_error.severity(), server_error.code().code());
            format!("{severity}: {} ({code})", server_error.message())
        }
        (None, Some(source)) => format!("{error}: {source}"),
        (None, None) => error.to_string(),
    }
}

/// Returns an error if a test activated the fail point with this name.
#[macro_export]
macro_rules! db_fail_point {
    ($name:literal) => {
        fail::fail_point!($name, |_| Err($crate::db::DbError::FailPoint($name).into()))
    };
}
pub use db_fail_point;

/// Right for reads, and for writes that did not begin. After a write has begun, callers use
/// [`write_error`].
impl From<DbError> for Refusal {
    fn from(error: DbError) -> Self {
        match error.unshared() {
            DbError::NoConcert => Self::not_found("concert"),
            DbError::Halted { .. }
            | DbError::RegionHalted { .. }
            | DbError::DatabaseRolledBack { .. } => Self::unavailable(
                "the books of this concert are halted until an operator resolves it",
                error,
            ),
            _ if error.is_transient() => Self::unavailable("the database is unavailable", error),
            _ => Self::internal(error),
        }
    }
}

/// Maps a failed write. After a lost connection it is unknown whether the write was committed.
pub fn write_error(error: DbError) -> Refusal {
    let unknown = matches!(error.unshared(), DbError::Postgres(_)) && error.is_transient();
    let refusal = Refusal::from(error);
    if unknown { refusal.unknown() } else { refusal }
}
