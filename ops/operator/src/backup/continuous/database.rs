//! The installation's own PostgreSQL, and the path into which it archives its log.
//!
//! `archive_command` is the only record of that path. Invariants: a path has the log of one
//! identity of the database, without a gap. So a restored copy never writes into its original's
//! path, and a path whose log was given up is never continued.

use super::store::{OpenStore, POSTGRES, StoreListing, run};
use crate::backup::limits::{COPY_TIMEOUT, DATABASE_TIMEOUT, LOG_SWITCH_S, STORE_TIMEOUT};
use crate::failover::PairedServer as _;
use crate::failover::postgres_server::{PostgresServer, change_setting};
use anyhow::{Context as _, Result, ensure};
use cluster::RegionAccess;
use cluster::machine::user::ServerUser;
use std::path::{Path, PathBuf};
use std::process::Command;
use tokio::task::JoinSet;
use tokio_postgres::Client;

/// The `archive_command` that keeps nothing. `install.sh` gives it to a new or restored database.
const DISCARD: &str = "true";

const STATE: &str = "
SELECT translate(database_identity(), ':', '_') AS identity,
       coalesce(halted_identity = database_identity() OR halt_reason = '\"continuing\"', false)
           AS is_halted,
       current_setting('data_directory') AS data, current_setting('archive_command') AS command,
       current_setting('archive_mode') <> 'off' AS may_archive, waiting.*
FROM region, (
    SELECT count(*) * pg_size_bytes(current_setting('wal_segment_size')) AS waiting_bytes,
           coalesce(extract(epoch FROM now() - min(modification)), 0)::bigint AS waiting_s
    FROM pg_ls_archive_statusdir() WHERE name LIKE '%.ready') waiting";

pub(super) struct ArchivedDatabase {
    server: PostgresServer,
    client: Client,
}

pub(super) struct ArchiveState {
    identity: String,
    is_halted: bool,
    may_archive: bool,
    command: String,
    pub(super) data: PathBuf,
    /// The finished segments that are not archived yet, and the age of the oldest.
    pub(super) waiting_bytes: u64,
    pub(super) waiting_s: u64,
}

impl ArchiveState {
    /// The path, unless it is that of another identity.
    pub(super) fn path(&self) -> Option<&str> {
        let path = self.command.strip_suffix(" archive-push %p")?.rsplit('/').next()?;
        path.ends_with(&self.identity).then_some(path)
    }

    /// Whether the database is restored, and `region continue` has not ended.
    pub(super) fn awaits_continuation(&self) -> bool {
        self.is_halted && self.path().is_none()
    }

    /// Like [`Self::path`], if the store still has it.
    pub(super) fn path_in(&self, store: &OpenStore, listing: &StoreListing) -> Option<&str> {
        let is_listed = |path: &&str| listing.of(POSTGRES).contains(path);
        self.path().filter(is_listed).filter(|path| self.command == archive_command(store, path))
    }
}

impl ArchivedDatabase {
    pub(super) async fn connect(region: &RegionAccess) -> Result<Self> {
        let server = PostgresServer::all_of(region)?.pop().context("the region has no database")?;
        let client = tokio::time::timeout(DATABASE_TIMEOUT, server.connect()).await;
        Ok(Self { client: client.context("PostgreSQL does not answer")??, server })
    }

    pub(super) async fn state(&self) -> Result<ArchiveState> {
        let row = tokio::time::timeout(DATABASE_TIMEOUT, self.client.query_one(STATE, &[])).await;
        let row = row.context("PostgreSQL does not answer")?.context("asking PostgreSQL")?;
        let number = |name: &str| u64::try_from(row.get::<_, i64>(name)).unwrap_or(0);
        Ok(ArchiveState {
            identity: row.get("identity"),
            is_halted: row.get("is_halted"),
            may_archive: row.get("may_archive"),
            command: row.get("command"),
            data: row.get::<_, &str>("data").into(),
            waiting_bytes: number("waiting_bytes"),
            waiting_s: number("waiting_s"),
        })
    }

    /// Creates a path, and archives into it from now on. It is of no use without a full copy.
    pub(super) async fn begin_path(
        &self,
        state: &ArchiveState,
        store: &OpenStore,
        listing: &StoreListing,
    ) -> Result<String> {
        ensure!(state.may_archive, "PostgreSQL's archive_mode is off: run the bundle's install.sh");
        let path = format!("{}-{}", store.next_name(listing, POSTGRES), state.identity);
        if let Some(folder) = store.folder().map(|folder| folder.join(&path)) {
            std::fs::create_dir(&folder)
                .with_context(|| format!("creating {}", folder.display()))?;
            // Some network file systems have no owners. pgBackRest fails if it cannot write.
            let _ = ServerUser::pick().own(&folder, 0o750);
        }
        if let Err(error) =
            run(self.pgbackrest(store, &path, "stanza-create")?, STORE_TIMEOUT).await
        {
            store.remove_path(&path).await;
            return Err(error);
        }
        change_setting(&self.client, "archive_timeout", &format!("{LOG_SWITCH_S}s")).await?;
        change_setting(&self.client, "archive_command", &archive_command(store, &path)).await?;
        Ok(path)
    }

    /// Starts a full copy. pgBackRest then removes the oldest one with its log.
    pub(super) fn start_copy(&self, store: &OpenStore, path: &str) -> Result<JoinSet<Result<()>>> {
        let mut backup = self.pgbackrest(store, path, "backup")?;
        backup.arg("--type=full");
        let mut copy = JoinSet::new();
        copy.spawn(async { run(backup, COPY_TIMEOUT).await.map(drop) });
        Ok(copy)
    }

    /// Lets PostgreSQL remove the waiting log, and keep no more.
    pub(super) async fn give_up_log(&self) -> Result<()> {
        change_setting(&self.client, "archive_command", DISCARD).await
    }

    fn pgbackrest(&self, store: &OpenStore, path: &str, task: &str) -> Result<Command> {
        let mut command = self.server.command_at(Path::new("pgbackrest"));
        command.args(store.path_arguments(path)).arg(format!("--pg1-port={}", self.server.0.port));
        command.arg(task);
        store.as_postgres(command, path)
    }
}

fn archive_command(store: &OpenStore, path: &str) -> String {
    format!("pgbackrest {} archive-push %p", store.path_arguments(path).join(" "))
}
