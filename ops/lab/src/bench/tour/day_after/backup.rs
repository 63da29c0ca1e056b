//! Backs the cluster up, restores every file, and starts servers on the regions' copies.

use super::{DayAfter, require_equal};
use crate::bench::tour::command::run_ops;
use crate::bench::tour::report::TourReport;
use anyhow::{Context as _, Result, ensure};
use cluster::home::ClusterHome;
use cluster::packages;
use cluster::secrets::new_password;
use cluster::secrets::write_once;
use local::servers::user::ServerUser;
use local::servers::{
    LocalPostgres, LocalRedis, PostgresPurpose, PostgresSpec, ProcessLifetime, RedisSpec,
    create_server_folder, free_port, own_address, testing,
};
use nix::sys::signal::Signal;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::time::{Duration, Instant};

/// The numbers of rows that a sale has left, and a checksum of its tickets. Unsold seats may still
/// move after the backup, so their ledger rows do not count.
const BOOKS: &str = "
    SELECT format('%s tickets with checksum %s, %s payments, %s ledger rows', count(*),
        sum(hashtext(concat_ws(' ', ticket_id, seat, status))),
        (SELECT count(*) FROM payment),
        (SELECT count(*) FROM ledger WHERE kind IN ('sell', 'refund')))
    FROM ticket";

/// A backup of the cluster.
struct TourBackup<'a> {
    day: &'a DayAfter<'a>,
    folder: String,
    key_file: String,
}

pub(super) async fn run(day: &DayAfter<'_>, report: &mut TourReport) -> Result<()> {
    let temporary = testing::temporary_folder("backup")?;
    let [folder, key_file, recipients] = ["files", "key", "recipients"]
        .map(|name| temporary.path().join(name).display().to_string());
    generate_key(&key_file, &recipients)?;
    prepare_regions(day).await?;

    let args = ["backup", "create", folder.as_str(), "--recipients", recipients.as_str()];
    report.add_command("backup", &run_ops(day.home, &args).await?, day.sale.tickets);
    let mut size_bytes = 0_u64;
    for file in std::fs::read_dir(&folder)? {
        size_bytes += file?.metadata()?.len();
    }
    report.add("backup: size", size_bytes as f64 / 1e6, "MB");

    let (backup, began) = (TourBackup { day, folder, key_file }, Instant::now());
    backup.restore_file("arbiters.age", &temporary.path().join("arbiters")).await?;
    let mut time = began.elapsed();
    for (at, region) in day.cluster.regions.iter().enumerate() {
        time += backup.restore_region(at).await.context(region.region.to_string())?;
    }
    report.add("restore, until the databases answer", time.as_secs_f64(), "s");
    Ok(())
}

fn generate_key(key_file: &str, recipients: &str) -> Result<()> {
    packages::ensure(&[packages::AGE])?;
    for args in [vec!["-o", key_file], vec!["-y", "-o", recipients, key_file]] {
        let output =
            Command::new("age-keygen").args(args).output().context("running age-keygen")?;
        ensure!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
    }
    Ok(())
}

/// Adds the superusers to the profile, and lets Redis begin a copy without its usual five seconds
/// of waiting for further replicas.
async fn prepare_regions(day: &DayAfter<'_>) -> Result<()> {
    let home = ClusterHome::new(Some(day.home.to_owned()))?;
    let mut profile = day.cluster.cluster_file();
    for (access, region) in profile.regions.iter_mut().zip(&day.cluster.regions) {
        let file = home.secrets().join(format!("{}-superuser-password", region.region));
        write_once(&file, &region.postgres.superuser("postgres").password)?;
        access.postgres.superuser_password_file = Some(file);

        let mut connection = region.redis.connect().await?;
        let mut setting = redis::cmd("CONFIG");
        setting.arg("SET").arg("repl-diskless-sync-delay").arg("0");
        setting.query_async::<()>(&mut connection).await?;
    }
    profile.write(&home)?;
    Ok(())
}

impl TourBackup<'_> {
    async fn restore_file(&self, name: &str, into: &Path) -> Result<()> {
        let (file, into) = (format!("{}/{name}", self.folder), into.display().to_string());
        let args: [&str; 7] =
            ["backup", "restore", &file, "--key", &self.key_file, "--into", &into];
        run_ops(self.day.home, &args).await.map(drop)
    }

    /// Compares the copy's books with the region's. Returns the time until its servers answered.
    async fn restore_region(&self, at: usize) -> Result<Duration> {
        let (cluster, user) = (self.day.cluster, ServerUser::pick());
        let name = &cluster.regions[at].region;
        // The folder is created again, at a place that the servers' account can reach.
        let temporary = testing::temporary_folder("restored")?;
        std::fs::remove_dir(temporary.path())?;
        let folder = create_server_folder(temporary.path(), &user)?;

        let began = Instant::now();
        self.restore_file(&format!("{name}-postgres.tar.age"), &folder.join("data")).await?;
        self.restore_file(&format!("{name}-redis.rdb.age"), &folder.join("redis")).await?;
        change_owner(&folder, &user)?;
        let redis = start_redis(folder.join("redis")).await?;
        let postgres = start_postgres(folder, &cluster.regions[at].postgres).await?;
        let time = began.elapsed();

        let keys: u64 = redis::cmd("DBSIZE").query_async(&mut redis.connect().await?).await?;
        ensure!(keys > 0, "the restored Redis is empty");
        let copy = postgres.superuser(&cluster.cluster_file().regions[at].postgres.database);
        let restored: String = copy.connect().await?.query_one(BOOKS, &[]).await?.get(0);
        let original: String = cluster.sql(at).await?.query_one(BOOKS, &[]).await?.get(0);
        require_equal("restored books", restored, original)?;
        Ok(time)
    }
}

fn change_owner(path: &Path, user: &ServerUser) -> Result<()> {
    if !path.is_dir() {
        return Ok(user.own(path, 0o600)?);
    }
    for entry in std::fs::read_dir(path)? {
        change_owner(&entry?.path(), user)?;
    }
    Ok(user.own(path, 0o700)?)
}

async fn start_postgres(folder: PathBuf, original: &LocalPostgres) -> Result<LocalPostgres> {
    let spec = PostgresSpec {
        folder,
        address: own_address(),
        port: free_port(own_address())?,
        password: original.superuser("postgres").password,
        purpose: PostgresPurpose::Region,
        lifetime: ProcessLifetime::WithOwner(Signal::SIGQUIT),
    };
    Ok(LocalPostgres::start(spec).await?)
}

async fn start_redis(folder: PathBuf) -> Result<LocalRedis> {
    let spec = RedisSpec {
        folder,
        address: own_address(),
        port: free_port(own_address())?,
        password: new_password(),
        extra: Vec::new(),
        lifetime: ProcessLifetime::WithOwner(Signal::SIGKILL),
    };
    Ok(LocalRedis::start(spec).await?)
}
