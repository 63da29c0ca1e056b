//! Runs the uploader with a real PostgreSQL, pgBackRest and rclone, and a folder as the store.

mod bucket;

use super::service::{Uploader, watch_log};
use super::store::POSTGRES;
use super::*;
use crate::backup::limits::DELAY_TOLERATED;
use crate::backup::{BackupPlan, HOME_FILE};
use cluster::home::ClusterHome;
use local::StateWait;
use local::servers::postgres::{LocalPostgres, PostgresPurpose, PostgresSpec};
use local::servers::{ProcessLifetime, free_port, own_address, testing};
use nix::sys::signal::Signal;
use serde_json::json;
use std::os::unix::fs::PermissionsExt as _;
use std::path::{Path, PathBuf};
use std::time::{Duration, SystemTime};
use tokio_postgres::Client;

const PASSWORD: &str = "a-password";
const NOTE: &str = "a-note-in-the-database";

fn create_home(folder: &Path) -> ClusterHome {
    let store = folder.join("store");
    std::fs::create_dir(&store).unwrap();
    std::fs::set_permissions(&store, std::fs::Permissions::from_mode(0o755)).unwrap();
    create_home_with(folder, &BackupStore::Folder(store.to_str().unwrap().to_owned()))
}

fn create_home_with(folder: &Path, store: &BackupStore) -> ClusterHome {
    let home = ClusterHome::new(Some(folder.join("home"))).unwrap();
    home.create().unwrap();
    let plan = json!({
        "folder": folder.join("daily"), "keep_days": 1, "skip_regions": [],
        "archived_region": "east",
    });
    serde_json::from_value::<BackupPlan>(plan).unwrap().set_up(&home, Some(store)).unwrap();
    home
}

/// Starts the data in `folder` with the settings of `install.sh`, as the database of the home.
async fn start(home: &ClusterHome, folder: PathBuf) -> (LocalPostgres, Client) {
    let (address, password) = (own_address(), PASSWORD.to_owned());
    let (port, purpose) = (free_port(address).unwrap(), PostgresPurpose::Tests);
    let lifetime = ProcessLifetime::WithOwner(Signal::SIGQUIT);
    let spec = PostgresSpec { folder, address, port, password, purpose, lifetime };
    let mut server = LocalPostgres::start(spec).await.unwrap();
    let sql = server.superuser("postgres").connect().await.unwrap();
    let mode: String = sql.query_one("SHOW archive_mode", &[]).await.unwrap().get(0);
    assert_eq!(mode, "off");
    for setting in ["archive_mode = on", "archive_command = 'true'", "wal_level = replica"] {
        sql.batch_execute(&format!("ALTER SYSTEM SET {setting}")).await.unwrap();
    }
    server.stop();
    server.start_again().await.unwrap();

    let password_file = home.secrets().join("password");
    std::fs::write(&password_file, PASSWORD).unwrap();
    let postgres = json!({
        "host": address, "port": port, "database": "postgres",
        "superuser_password_file": password_file,
    });
    let east = json!({
        "region": "east", "public": "", "admin": "", "operator_token_file": "token",
        "postgres": postgres,
    });
    std::fs::write(home.cluster_file(), json!({ "regions": [east] }).to_string()).unwrap();
    let sql = server.superuser("postgres").connect().await.unwrap();
    (server, sql)
}

async fn create_tables(sql: &Client) {
    let schema = include_str!("../../../../../migrations/V1__region.sql");
    let rows = "INSERT INTO region (region, copy_id) VALUES ('east', gen_random_uuid());
                CREATE TABLE note (number integer, text text)";
    sql.batch_execute(&format!("{schema};{rows}")).await.unwrap();
}

async fn wait_until(what: &str, mut holds: impl AsyncFnMut() -> bool) {
    let wait = StateWait::at_most(Duration::from_mins(2)).every_ms(100);
    while !holds().await {
        assert!(wait.pause().await, "not in time: {what}");
    }
}

async fn complete(uploader: &mut Uploader<'_>) {
    wait_until("the store is complete", async || {
        uploader.round().await;
        assert_eq!(uploader.progress.error, None);
        uploader.progress.is_complete
    })
    .await;
}

/// Does at once what `archive_timeout` does.
async fn commit(sql: &Client, number: i32) {
    sql.execute("INSERT INTO note VALUES ($1, $2)", &[&number, &NOTE]).await.unwrap();
    sql.batch_execute("SELECT pg_switch_wal()").await.unwrap();
}

async fn wait_for_archiver(sql: &Client) {
    let waiting = "SELECT FROM pg_ls_archive_statusdir() WHERE name LIKE '%.ready'";
    wait_until("no log waits", async || sql.execute(waiting, &[]).await.unwrap() == 0).await;
}

/// Dates the segments that wait for the archiver.
fn let_wait_since(data: &Path, since: SystemTime) {
    for file in std::fs::read_dir(data.join("pg_wal/archive_status")).unwrap().flatten() {
        if file.path().extension().is_some_and(|it| it == "ready") {
            std::fs::File::open(file.path()).unwrap().set_modified(since).unwrap();
        }
    }
}

/// A new machine, which has only the recovery file.
async fn restore(home: &ClusterHome, folder: PathBuf) -> (LocalPostgres, Client, Vec<i32>) {
    let store = OpenStore::new(&recovery_file(home), &folder).unwrap();
    let bytes = store.database_bytes(&folder.join("data")).await.unwrap();
    assert!(bytes > 15 << 20, "three databases of PostgreSQL have more than {bytes} bytes");
    restore_database(&store, &folder.join("data")).await.unwrap();
    let (server, sql) = start(home, folder).await;
    let numbers = "SELECT array_agg(number ORDER BY number) FROM note";
    let numbers = sql.query_one(numbers, &[]).await.unwrap().get(0);
    (server, sql, numbers)
}

#[tokio::test(flavor = "multi_thread")]
async fn the_log_outlasts_an_outage_of_the_store_a_full_disk_and_two_lost_machines() {
    let folder = testing::temporary_server_folder("continuous").unwrap();
    let folder = folder.path().canonicalize().unwrap();
    let (home, work) = (create_home(&folder), folder.join("work"));
    let (mut first, sql) = start(&home, folder.join("first")).await;
    create_tables(&sql).await;
    let mut uploader = Uploader::new(&home, &work);
    complete(&mut uploader).await;
    commit(&sql, 1).await;
    wait_for_archiver(&sql).await;
    assert!(uploader.round().await);
    let status = watch_log(&home, &mut None, &uploader.progress, 100).await;
    assert_eq!(status.condition, BackupCondition::Current);

    // Commits go on without the store, and the finding has the cause.
    std::fs::rename(folder.join("store"), folder.join("away")).unwrap();
    commit(&sql, 2).await;
    std::fs::write(home.path().join("steps.txt"), "a change").unwrap();
    assert!(!uploader.round().await && !folder.join("store").exists());
    uploader.progress.succeeded_at -= 2 * DELAY_TOLERATED;
    watch_log(&home, &mut None, &uploader.progress, 0).await.write_in(&work).unwrap();
    let status = ContinuousStatus::read_in(&work).unwrap();
    let finding = status.finding().unwrap().meaning;
    assert!(status.waiting_bytes > 0 && finding.contains("directory not found"), "{finding}");

    // On a full disk only a log that waits long is given up. The store then gets a new path, which
    // replaces the old.
    let (data, now) = (folder.join("first/data"), SystemTime::now());
    for (since, is_kept) in [(now + 99 * DELAY_TOLERATED, true), (now - 2 * DELAY_TOLERATED, false)]
    {
        let_wait_since(&data, since);
        watch_log(&home, &mut None, &uploader.progress, 101).await;
        let settings = std::fs::read_to_string(data.join("postgresql.auto.conf")).unwrap();
        assert_eq!(settings.contains("archive-push"), is_kept);
    }
    commit(&sql, 3).await;
    wait_for_archiver(&sql).await;
    std::fs::rename(folder.join("away"), folder.join("store")).unwrap();
    complete(&mut uploader).await;
    let store = OpenStore::new(&recovery_file(&home), &work).unwrap();
    let paths = async || store.list().await.unwrap().of(POSTGRES).join(" ");
    let second_path = paths().await;
    assert!(second_path.contains("-0000000002-") && !second_path.contains(' '), "{second_path}");
    commit(&sql, 4).await;
    wait_for_archiver(&sql).await;
    first.kill();

    // A service that has never heard PostgreSQL may be on a restored machine.
    let homes = store.list().await.unwrap().of(HOME_FILE).len();
    assert!(!Uploader::new(&home, &work).round().await);
    assert_eq!(store.list().await.unwrap().of(HOME_FILE).len(), homes);

    let (mut second, sql, numbers) = restore(&home, folder.join("second")).await;
    assert_eq!(numbers, [1, 2, 3, 4]);
    let halt = "UPDATE region SET halt_reason = '\"continuing\"', halt_text = '',
                    halted_identity = database_identity()";
    sql.batch_execute(halt).await.unwrap();
    let mut uploader = Uploader::new(&home, &work);
    assert!(uploader.round().await);
    let status = watch_log(&home, &mut None, &uploader.progress, 0).await;
    assert_eq!(status.condition, BackupCondition::AwaitsContinuation);
    assert_eq!(store.list().await.unwrap().of(HOME_FILE).len(), homes);
    assert_eq!(paths().await, second_path);

    let resume = "UPDATE region SET halt_reason = NULL, halt_text = NULL, halted_identity = NULL";
    sql.batch_execute(resume).await.unwrap();
    complete(&mut uploader).await;
    commit(&sql, 5).await;
    wait_for_archiver(&sql).await;
    second.kill();
    assert_eq!(restore(&home, folder.join("third")).await.2, [1, 2, 3, 4, 5]);

    // Compression alone would hide the note too, so the repository's own files are looked at.
    let path = folder.join("store").join(paths().await);
    let index = std::fs::read(path.join("backup/boxoffice/backup.info")).unwrap();
    assert!(index.starts_with(b"Salted__"));

    // Root would read the closed folder, but newer versions of pgBackRest refuse root.
    let name = paths().await;
    let has_copy = async || store.contents(&name).await.is_ok_and(|it| !it.copies.is_empty());
    assert!(has_copy().await);
    std::fs::set_permissions(&path, std::fs::Permissions::from_mode(0o000)).unwrap();
    assert!(!has_copy().await);
    std::fs::set_permissions(&path, std::fs::Permissions::from_mode(0o750)).unwrap();
}

#[tokio::test]
async fn the_newest_whole_home_is_restored_and_only_own_old_uploads_are_removed() {
    let folder = tempfile::tempdir().unwrap();
    let (folder, home) = (folder.path(), create_home(folder.path()));
    let mut plan = BackupPlan::read(&home).unwrap().unwrap();
    plan.archived_region = None;
    std::fs::write(home.path().join("backup.json"), json!(plan).to_string()).unwrap();
    std::fs::write(home.cluster_file(), r#"{"regions": []}"#).unwrap();
    let never_started = crate::backup::of_continuous(&home, None).unwrap();
    assert_eq!(never_started.heading, "The continuous backup has stopped");
    let foreign = folder.join("store/0123456789ab-home.tar.age-0000000001");
    std::fs::write(&foreign, "of another installation").unwrap();

    let mut uploader = Uploader::new(&home, &folder.join("work"));
    for length in 1..=12 {
        std::fs::write(home.path().join("steps.txt"), "x".repeat(length)).unwrap();
        assert!(uploader.round().await && uploader.round().await);
    }
    let store = OpenStore::new(&recovery_file(&home), &folder.join("work")).unwrap();
    let listing = store.list().await.unwrap();
    let names = listing.of(HOME_FILE);
    assert!(names.len() == 10 && names[0].ends_with("012") && foreign.exists(), "{names:?}");

    let newest = std::fs::File::options().write(true).open(folder.join("store").join(names[0]));
    newest.unwrap().set_len(300).unwrap();
    store.download_newest(&listing, &folder.join(HOME_FILE)).await.unwrap();
    crate::backup::restore(&folder.join(HOME_FILE), &recovery_file(&home), folder).unwrap();
    assert_eq!(std::fs::read_to_string(folder.join("steps.txt")).unwrap().len(), 11);

    // An old upload that cannot be removed is no failure of the backup.
    let oldest = folder.join("store").join(names[9]);
    std::fs::remove_file(&oldest).unwrap();
    std::fs::create_dir_all(oldest.join("obstacle")).unwrap();
    std::fs::write(home.path().join("steps.txt"), "a change").unwrap();
    assert!(uploader.round().await);
    assert_eq!(store.list().await.unwrap().of(HOME_FILE).len(), 11);

    let refused = OpenStore::new(&home.secrets().join("backup.key"), folder).err().unwrap();
    assert!(refused.to_string().contains("is no recovery file"));
}
