//! Restores PostgreSQL from the store, and replays its log before any server can connect.
//!
//! The result has a new timeline, like a promoted standby, but lacks the last seconds. So
//! `install.sh` halts it before a node starts.

use super::store::{OpenStore, POSTGRES, run};
use crate::backup::limits::COPY_TIMEOUT;
use crate::backup::wal_archive;
use crate::output::{self, ProgressStep};
use anyhow::{Context as _, Result, bail};
use cluster::machine::postgres_programs;
use cluster::machine::user::ServerUser;
use std::io::{Seek as _, Write as _};
use std::path::Path;
use std::process::Command;

const REPORT: &str = "COPY (SELECT 'replayed', pg_walfile_name(pg_last_wal_replay_lsn()), \
                      date_trunc('second', pg_last_xact_replay_timestamp())) TO STDOUT\n";

/// Creates the data folder `data` with the latest state in the store. It archives nothing.
pub(in crate::backup) async fn restore_database(store: &OpenStore, data: &Path) -> Result<()> {
    std::fs::create_dir(data)?;
    ServerUser::pick().own(data, 0o700)?;
    store.configure(data, 1)?;
    for path in store.list().await?.of(POSTGRES) {
        let contents = store.contents(path).await?;
        if contents.copies.is_empty() {
            output::note(format_args!("! {path} has no full copy: taking an earlier path"));
            continue;
        }

        let step = ProgressStep::begin("restoring PostgreSQL, and replaying its log");
        let mut restore = Command::new("pgbackrest");
        restore.args(store.path_arguments(path)).args(["--type=none", "restore"]);
        run(store.as_postgres(restore, path)?, COPY_TIMEOUT).await?;
        wal_archive::turn_off(data)?;
        let report = replay(store, path, data).await.context("replaying the log")?;
        let fields = report.split_once("replayed\t").and_then(|(_, it)| it.lines().next());
        let (segment, time) = fields.and_then(|it| it.split_once('\t')).context(report.clone())?;
        step.done(format_args!("last commit: {}", time.replace("\\N", "before the full copy")));

        // The first eight digits are the timeline, which the replay has raised.
        if segment.get(8..) < contents.last_segment.get(8..) {
            output::note("! the store lacks a part of the log, so the rest of it is lost");
        }
        return Ok(());
    }
    bail!("the store has no full copy of PostgreSQL: install a daily backup")
}

/// A server in single-user mode opens no port, and ends after the replay.
async fn replay(store: &OpenStore, path: &str, data: &Path) -> Result<String> {
    let version: u32 = std::fs::read_to_string(data.join("PG_VERSION"))?.trim().parse()?;
    let mut postgres = Command::new(postgres_programs::find("postgres", version..=version)?);
    // PostgreSQL takes any status up to 125 for the end of the log, also that of a silent store.
    let fetch = format!(
        "restore_command=pgbackrest {} archive-get %f %p; s=$?; [ $s -le 1 ] || s=126; exit $s",
        store.path_arguments(path).join(" ")
    );
    postgres.args(["--single", "-D"]).arg(data);
    for setting in [
        "config_file=/dev/null",
        // A hot standby needs the limits of its primary, such as `max_connections`.
        "hot_standby=off",
        "recovery_target_timeline=current",
        "log_min_messages=fatal",
        "timezone=UTC",
        &fetch,
    ] {
        postgres.args(["-c", setting]);
    }

    let signal = data.join("recovery.signal");
    std::fs::write(&signal, "")?;
    ServerUser::pick().own(&signal, 0o600)?;
    let mut input = tempfile::tempfile()?;
    input.write_all(REPORT.as_bytes())?;
    input.rewind()?;
    postgres.arg("postgres").stdin(input);
    run(store.as_postgres(postgres, path)?, COPY_TIMEOUT).await
}
