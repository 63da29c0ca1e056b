//! `ops backup`: encrypted backups of all regions and of the arbiters, also during a sale.
//!
//! The servers' own programs make the copies, and `age` encrypts them for a public key. So the
//! machine that stores backups cannot read them, and they can be restored without this program.
//! A file or folder gets its final name only when it is complete.

mod archive_copies;
mod continuous;
mod daily;
mod findings;
mod key;
mod limits;
mod new_machine;
mod plan;
mod protection;
mod rehearsal;
mod wal_archive;
mod writer;

pub(crate) use archive_copies::{ArchiveStore, ArchiveToCopy};
pub use continuous::{
    BackupCondition, BackupStore, BucketLogin, ContinuousStatus, archive_into_folder,
};
pub use daily::{BackupSurvey, StoredBackup};
pub(crate) use findings::{of_continuous, of_daily};
pub use limits::BACKUP_AGE_MAX;
pub use plan::BackupPlan;
pub use protection::ProtectionGap;

use crate::{CommandContext, CommandFailure, living_regions, output};
use anyhow::{Context as _, Result, bail, ensure};
use arbiter_api::checks::OperatorCheck;
use cluster::ClusterFile;
use cluster::machine::postgres_programs;
use cluster::packages;
use common::files::sync_folder_of;
use region_api::RegionName;
use serde_json::json;
use std::fs::{DirBuilder, File};
use std::io::IsTerminal as _;
use std::os::unix::fs::DirBuilderExt as _;
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};
use writer::BackupWriter;

/// Endings of the files of a backup. Those of a region begin with its name.
const POSTGRES_FILE: &str = "-postgres.tar.age";
const REDIS_FILE: &str = "-redis.rdb.age";
const ARBITERS_FILE: &str = "arbiters.age";
const HOME_FILE: &str = "home.tar.age";

/// Arguments of `ops backup`.
#[derive(Debug, clap::Args)]
pub struct BackupArgs {
    #[command(subcommand)]
    command: BackupSubcommand,
}

#[derive(Debug, clap::Subcommand)]
enum BackupSubcommand {
    /// Copy PostgreSQL and Redis of each region, and the arbiters' state, into encrypted files
    Create {
        /// New folder for the files
        folder: PathBuf,
        /// File with the public keys that can decrypt them, as `age-keygen -y KEY` prints them
        #[arg(long, value_name = "FILE")]
        recipients: PathBuf,
        /// Copy only these regions and the arbiters, for instance while another region is away
        #[arg(long, value_delimiter = ',')]
        region: Vec<RegionName>,
    },
    /// Decrypt and check one file of a backup, as the data folder of a server. Needs no cluster
    Restore {
        /// The file, such as east-postgres.tar.age
        file: PathBuf,
        /// File with the private key, from `age-keygen`
        #[arg(long, value_name = "FILE")]
        key: PathBuf,
        /// New folder for the data
        #[arg(long, value_name = "FOLDER")]
        into: PathBuf,
        /// For PostgreSQL: the archive of its log. The server then replays what happened after the
        /// backup
        #[arg(long, value_name = "FOLDER")]
        wal: Option<PathBuf>,
    },
    /// Make the daily backup of an installation now, copy it away, and remove old ones
    Daily,
    /// Keep the store of [backup.continuous] current. A service of the installation runs this
    Continuous,
    /// Compare your copy of the recovery file or the backups' key, on standard input, and record
    /// that it exists
    ConfirmKey,
    /// Put a whole backup on a new machine, and start its servers. Replaces no data
    Install(new_machine::InstallArgs),
}

/// Runs the subcommand.
pub async fn run(context: &CommandContext, args: BackupArgs) -> Result<()> {
    if !common::program_name::is_installed() {
        install_missing_programs(&args.command)?;
    }
    let folder = match args.command {
        BackupSubcommand::Create { folder, recipients, region } => {
            create(&ClusterFile::read(&context.home)?, &folder, &recipients, &region).await?;
            folder
        }
        BackupSubcommand::Restore { file, key, into, wal } => {
            if wal.is_some() && !file.to_string_lossy().ends_with(POSTGRES_FILE) {
                bail!(CommandFailure::Usage(format!("--wal needs a file *{POSTGRES_FILE}")));
            }
            let partial = PartialFolder::begin(&into)?;
            restore(&file, &key, &partial.0)?;
            wal.map_or(Ok(()), |archive| wal_archive::restore(&archive, &key, &partial.0))?;
            partial.finish(&into)?;
            into
        }
        BackupSubcommand::Daily => daily::run(&context.home).await?,
        BackupSubcommand::Continuous => return continuous::run(&context.home).await,
        BackupSubcommand::ConfirmKey => {
            if std::io::stdin().is_terminal() {
                output::note("paste your copy of the key, then press Enter and Ctrl-D");
            }
            key::confirm(&context.home, &std::io::read_to_string(std::io::stdin())?)?;
            context.home.secrets()
        }
        BackupSubcommand::Install(args) => new_machine::install(&context.home, args).await?,
    };
    if context.json {
        return output::json(&json!({ "folder": folder }));
    }
    output::line(format_args!("✓ {}", folder.display()));
    Ok(())
}

async fn create(
    cluster: &ClusterFile,
    folder: &Path,
    recipients: &Path,
    names: &[RegionName],
) -> Result<()> {
    let regions = match names {
        [] => living_regions::fetch(cluster).await,
        _ => names.iter().map(|name| cluster.region(Some(name))).collect::<Result<Vec<_>>>()?,
    };
    let written = BackupWriter::ForRecipients(recipients).write(folder, cluster, &regions).await?;
    written.require_complete()?;
    if names.is_empty() {
        report_to_console(cluster, "Of all regions and the arbiters").await;
    }
    Ok(())
}

async fn report_to_console(cluster: &ClusterFile, summary: &str) {
    crate::readiness::report(cluster, OperatorCheck::Backup, true, summary).await;
}

/// Scripts of `ops` rely on this on a new machine. One that has the clients gets no server.
fn install_missing_programs(command: &BackupSubcommand) -> Result<()> {
    let postgres_program = match command {
        BackupSubcommand::Create { .. } | BackupSubcommand::Daily => "pg_basebackup",
        // `pg_verifybackup` runs it, and Debian's package of clients lacks it.
        BackupSubcommand::Restore { .. } | BackupSubcommand::Install(_) => "pg_waldump",
        BackupSubcommand::ConfirmKey | BackupSubcommand::Continuous => return Ok(()),
    };
    let mut needs = vec![packages::AGE];
    if postgres_programs::find(postgres_program, 0..=u32::MAX).is_err() {
        needs.push(packages::POSTGRESQL);
    }
    if !["redis-cli", "valkey-cli"].into_iter().any(packages::on_path) {
        needs.push(packages::REDIS);
    }
    packages::ensure(&needs)
}

/// A private folder that is removed unless it is finished.
struct PartialFolder(PathBuf);

impl PartialFolder {
    /// Creates it beside `folder`, which must not exist.
    fn begin(folder: &Path) -> Result<Self> {
        if folder.exists() {
            bail!(CommandFailure::Usage(format!("{} exists: name a new folder", folder.display())));
        }
        let partial = std::path::absolute(folder)?.with_added_extension("partial");
        let created = DirBuilder::new().mode(0o700).create(&partial);
        created.with_context(|| format!("creating {}", partial.display()))?;
        Ok(Self(partial))
    }

    /// Writes it to disk, and gives it its name.
    fn finish(self, folder: &Path) -> Result<()> {
        nix::unistd::syncfs(File::open(&self.0)?)?;
        std::fs::rename(&self.0, folder)?;
        Ok(sync_folder_of(&std::path::absolute(folder)?)?)
    }
}

impl Drop for PartialFolder {
    fn drop(&mut self) {
        let _ = std::fs::remove_dir_all(&self.0);
    }
}

/// Prepares `age` to write the content of a file to its output.
pub(crate) fn decrypt_command(file: &Path, key: &Path) -> Result<Command> {
    let mut decrypt = Command::new("age");
    let encrypted = File::open(file).with_context(|| format!("opening {}", file.display()))?;
    decrypt.args(["--decrypt", "--identity"]).arg(key).stdin(encrypted);
    Ok(decrypt)
}

fn restore(file: &Path, key: &Path, folder: &Path) -> Result<()> {
    let mut decrypt = decrypt_command(file, key)?;
    let name = file.to_string_lossy();
    if name.ends_with(POSTGRES_FILE) {
        unpack(decrypt, folder)?;
        let version = std::fs::read_to_string(folder.join("PG_VERSION"));
        let version: u32 = version.context("the copy has no PG_VERSION")?.trim().parse()?;
        // Only the same version can read the copy's log.
        let program = postgres_programs::find("pg_verifybackup", version..=version)?;
        finish(spawn(Command::new(program).arg(folder))?)?;
        wal_archive::turn_off(folder)
    } else if name.ends_with(REDIS_FILE) {
        // With `appendonly yes`, Redis ignores dump.rdb and would start empty. So the copy becomes
        // the beginning of the append-only log.
        const BASE: &str = "appendonly.aof.1.base.rdb";
        let log = folder.join("appendonlydir");
        std::fs::create_dir(&log)?;
        std::fs::write(log.join("appendonly.aof.manifest"), format!("file {BASE} seq 1 type b\n"))?;
        finish(spawn(decrypt.arg("--output").arg(log.join(BASE)))?)?;
        remove_transfer_mark(&log.join(BASE))
    } else if name.ends_with(ARBITERS_FILE) {
        finish(spawn(decrypt.arg("--output").arg(folder.join("arbiters")))?)
    } else if name.ends_with(HOME_FILE) {
        unpack(decrypt, folder)
    } else {
        bail!(CommandFailure::Usage(format!(
            "the file's name must end with {POSTGRES_FILE}, {REDIS_FILE}, {ARBITERS_FILE} or \
             {HOME_FILE}"
        )))
    }
}

fn unpack(decrypt: Command, folder: &Path) -> Result<()> {
    let mut tar = Command::new("tar");
    tar.args(["--extract", "--ignore-zeros", "--no-same-owner", "--directory"]).arg(folder);
    run_pipeline(decrypt, tar)
}

/// Redis may end a transfer with 40 hexadecimal digits, which `redis-cli` cannot remove from a
/// pipe. The copy itself has the byte 0xff among its last nine.
fn remove_transfer_mark(copy: &Path) -> Result<()> {
    use std::os::unix::fs::FileExt as _;
    let file = File::options().read(true).write(true).open(copy)?;
    let mut mark = [0; 40];
    let length = file.metadata()?.len().saturating_sub(mark.len() as u64);
    file.read_exact_at(&mut mark, length).context("the copy of Redis is incomplete")?;
    if mark.iter().all(u8::is_ascii_hexdigit) {
        file.set_len(length)?;
    }
    Ok(())
}

/// Runs `first | second`. Both must succeed.
pub(crate) fn run_pipeline(mut first: Command, mut second: Command) -> Result<()> {
    let mut writer = spawn(&mut first)?;
    let reader = spawn(second.stdin(writer.stdout.take().context("a program has no output")?));
    // Closes our end of the pipe, so that the writer notices if the reader fails.
    drop(second);
    match (finish(writer), reader.and_then(finish)) {
        (Err(writing), Err(reading)) => bail!("{writing}\n{reading}"),
        (written, read) => written.and(read),
    }
}

fn spawn(command: &mut Command) -> Result<Child> {
    let child = command.stdout(Stdio::piped()).stderr(Stdio::piped()).spawn();
    let program = command.get_program().display();
    if child.as_ref().is_err_and(|error| error.kind() == std::io::ErrorKind::NotFound) {
        bail!("{program} is missing: install it, or add its folder to PATH");
    }
    child.with_context(|| format!("running {program}"))
}

fn finish(child: Child) -> Result<()> {
    let output = child.wait_with_output()?;
    let errors = String::from_utf8_lossy(&output.stderr);
    ensure!(output.status.success(), "{} ({})", errors.trim(), output.status);
    Ok(())
}
