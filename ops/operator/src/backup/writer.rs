//! Writes the files of a backup. A part that fails does not cost the others.

use super::{ARBITERS_FILE, HOME_FILE, POSTGRES_FILE, REDIS_FILE};
use super::{PartialFolder, finish, key, new_machine, plan, run_pipeline, spawn};
use crate::failover::ServerPair;
use crate::failover::postgres_server::PostgresServer;
use crate::failover::redis_server::RedisServer;
use crate::output::{self, ProgressStep};
use anyhow::{Context as _, Result};
use cluster::arbiter_client::ArbiterClient;
use cluster::home::ClusterHome;
use cluster::machine::postgres_programs;
use cluster::{ClusterFile, RegionAccess};
use std::collections::BTreeMap;
use std::io::Write as _;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::time::SystemTime;

/// The entries that `init` and the backups put into a home. Its folder may have others.
const HOME_ENTRIES: [&str; 9] = [
    "cluster.json",
    "installation.json",
    "installation.toml",
    "secrets",
    "sites",
    "steps.txt",
    new_machine::HOME_SITE_FILE,
    plan::PLAN_FILE,
    key::CONFIRMATION_FILE,
];

/// Path, size and time of each file that a backup of the home has.
#[derive(PartialEq)]
pub(super) struct HomeVersion(BTreeMap<PathBuf, (u64, SystemTime)>);

impl HomeVersion {
    pub(super) fn of(home: &ClusterHome) -> Result<Self> {
        let mut unread = Vec::from(HOME_ENTRIES.map(|name| home.path().join(name)));
        let mut files = BTreeMap::new();
        while let Some(path) = unread.pop() {
            if let Ok(entries) = std::fs::read_dir(&path) {
                unread.extend(entries.flatten().map(|entry| entry.path()));
            } else if let Ok(facts) = path.metadata() {
                files.insert(path, (facts.len(), facts.modified()?));
            }
        }
        Ok(Self(files))
    }
}

#[derive(Clone, Copy)]
pub(super) enum BackupWriter<'a> {
    /// Encrypts for the public keys in this file.
    ForRecipients(&'a Path),
    /// Encrypts for the key of an installation, and also saves its home.
    OfHome(&'a ClusterHome),
}

pub(super) struct WrittenBackup {
    pub(super) folder: PathBuf,
    first_failure: Option<anyhow::Error>,
}

impl WrittenBackup {
    pub(super) fn require_complete(self) -> Result<()> {
        let kept = format!("the backup is incomplete; {} has the rest", self.folder.display());
        self.first_failure.map_or(Ok(()), |error| Err(error.context(kept)))
    }
}

impl BackupWriter<'_> {
    /// Only a complete backup gets the name `folder`. Fails if no part was copied.
    pub(super) async fn write(
        self,
        folder: &Path,
        cluster: &ClusterFile,
        regions: &[&RegionAccess],
    ) -> Result<WrittenBackup> {
        let (partial, mut results) = (PartialFolder::begin(folder)?, Vec::new());
        for region in regions {
            let copy = self.write_region(&partial.0, region);
            results.push(show_step(region.region.as_str(), copy).await);
        }
        if !cluster.arbiters.is_empty() {
            results.push(show_step("the arbiters", self.write_arbiters(&partial.0, cluster)).await);
        }
        // Last, so that it has the keys of all tickets in the other files.
        if let Self::OfHome(home) = self {
            results.push(show_step("the home", async { self.write_home(&partial.0, home) }).await);
        }

        let has_any = results.iter().any(Result::is_ok);
        let mut failures = results.into_iter().filter_map(Result::err);
        let first_failure = failures.next();
        failures.for_each(|error| output::note(format_args!("error: {error:#}")));
        let folder = match first_failure {
            None => folder.to_owned(),
            Some(error) if !has_any => return Err(error),
            Some(_) => partial.0.with_extension(format!("incomplete-{}", crate::clock::now().ms())),
        };
        partial.finish(&folder)?;
        Ok(WrittenBackup { folder, first_failure })
    }

    /// Copies Redis first. It deletes an entry only after PostgreSQL has the decision, so each join
    /// from before the backup is in one of the copies.
    async fn write_region(self, folder: &Path, region: &RegionAccess) -> Result<()> {
        let mut postgres = postgres_client(region, "pg_basebackup").await?;
        postgres.args(["--pgdata=-", "--format=tar", "--wal-method=fetch", "--checkpoint=fast"]);
        let mut redis = redis_client(region).await?;
        redis.args(["--rdb", "-"]);

        let name = &region.region;
        self.save_output(redis, &folder.join(format!("{name}{REDIS_FILE}")))?;

        let session =
            ServerPair::<PostgresServer>::read(region).await?.primary()?.connect().await?;
        if let Err(error) = keep_log(&session).await {
            output::note(format_args!("{name}: only `wal_keep_size` keeps the log: {error:#}"));
        }
        self.save_output(postgres, &folder.join(format!("{name}{POSTGRES_FILE}")))
    }

    pub(super) async fn write_arbiters(self, folder: &Path, cluster: &ClusterFile) -> Result<()> {
        let state = ArbiterClient::of(cluster)?.download("/v1/backup").await?;
        self.write_bytes(&folder.join(ARBITERS_FILE), &state)
    }

    pub(super) fn write_bytes(self, file: &Path, bytes: &[u8]) -> Result<()> {
        let mut age = spawn(self.encrypt(file).stdin(Stdio::piped()))?;
        let written = age.stdin.take().context("age has no input")?.write_all(bytes);
        finish(age)?;
        Ok(written?)
    }

    pub(super) fn write_home(self, folder: &Path, home: &ClusterHome) -> Result<()> {
        let _lock = home.lock()?;
        let mut pack = Command::new("tar");
        pack.args(["--create", "--dereference", "--directory"]).arg(home.path());
        pack.args(HOME_ENTRIES.into_iter().filter(|name| home.path().join(name).exists()));
        self.save_output(pack, &folder.join(HOME_FILE))
    }

    /// `age` makes a valid file also of half a copy, so a failure removes the file.
    fn save_output(self, source: Command, file: &Path) -> Result<()> {
        run_pipeline(source, self.encrypt(file)).inspect_err(|_| {
            let _ = std::fs::remove_file(file);
        })
    }

    fn encrypt(self, file: &Path) -> Command {
        let mut age = Command::new("age");
        match self {
            Self::ForRecipients(recipients) => age.arg("--recipients-file").arg(recipients),
            Self::OfHome(home) => age.args(["--encrypt", "--identity"]).arg(key::file(home)),
        };
        age.arg("--output").arg(file);
        age
    }
}

async fn show_step(part: &str, copy: impl Future<Output = Result<()>>) -> Result<()> {
    let step = ProgressStep::begin(format!("copying {part}"));
    let result = copy.await;
    match result {
        Ok(()) => step.done(""),
        Err(_) => step.failed(),
    }
    result.with_context(|| format!("copying {part}"))
}

/// Keeps PostgreSQL's log until the session ends. A copy into a pipe fetches the log last, and a
/// large sale writes more than `wal_keep_size` meanwhile.
async fn keep_log(session: &tokio_postgres::Client) -> Result<()> {
    const TEMPORARY_SLOT: &str = "SELECT pg_create_physical_replication_slot(\
        'boxoffice_backup_' || pg_backend_pid(), immediately_reserve => true, temporary => true)";
    Ok(session.batch_execute(TEMPORARY_SLOT).await?)
}

async fn postgres_client(region: &RegionAccess, name: &str) -> Result<Command> {
    let pair = ServerPair::<PostgresServer>::read(region).await?;
    let primary = pair.primary()?;
    let program = postgres_programs::find(name, primary.version().await?..=u32::MAX)?;
    Ok(primary.command_at(&program))
}

async fn redis_client(region: &RegionAccess) -> Result<Command> {
    Ok(ServerPair::<RedisServer>::read(region).await?.primary()?.command())
}

/// Tries the programs and the logins of a copy. Replication has its own lines in `pg_hba.conf`.
pub(super) async fn probe_region(region: &RegionAccess) -> Result<()> {
    postgres_client(region, "pg_basebackup").await?;
    let mut psql = postgres_client(region, "psql").await?;
    psql.args(["-Xw", "--dbname=replication=true connect_timeout=5", "--command=IDENTIFY_SYSTEM"]);
    finish(spawn(&mut psql)?)?;
    finish(spawn(redis_client(region).await?.arg("PING"))?)
}

pub(super) fn probe_key(key: &Path) -> Result<()> {
    let mut age = Command::new("age");
    finish(spawn(age.args(["--encrypt", "--identity"]).arg(key).stdin(Stdio::null()))?)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn checkpoints_during_a_copy_remove_none_of_its_log() {
        let server = local::servers::testing::private_postgres().await.unwrap();
        let session = server.superuser("postgres").connect().await.unwrap();
        keep_log(&session).await.unwrap();
        let current = "SELECT pg_walfile_name(pg_current_wal_lsn())";
        let first_file: String = session.query_one(current, &[]).await.unwrap().get(0);

        for statement in ["SELECT pg_switch_wal()", "CHECKPOINT"].repeat(2) {
            session.batch_execute(statement).await.unwrap();
        }

        let kept = "SELECT FROM pg_ls_waldir() WHERE name = $1";
        assert_eq!(session.query(kept, &[&first_file]).await.unwrap().len(), 1);
        // Nodes would take an inactive slot for an absent standby.
        let slots = "SELECT FROM pg_replication_slots WHERE active AND temporary";
        assert_eq!(session.query(slots, &[]).await.unwrap().len(), 1);
    }
}
