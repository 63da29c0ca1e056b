//! `ops backup`: encrypted backups of all regions and of the arbiters, also during a sale.
//!
//! The servers' own programs make the copies, and `age` encrypts them for a public key. So the
//! machine that stores backups cannot read them, and they can be restored without this program.
//! A file or folder gets its final name only when it is complete.

mod postgres_programs;
mod wal_archive;

use crate::failover::ServerPair;
use crate::failover::postgres_server::PostgresServer;
use crate::failover::redis_server::RedisServer;
use crate::output::{self, ProgressStep};
use crate::{CommandContext, CommandFailure, packages};
use anyhow::{Context as _, Result, bail, ensure};
use arbiter_api::checks::OperatorCheck;
use cluster::arbiter_client::ArbiterClient;
use cluster::{ClusterFile, RegionAccess};
use common::files::sync_folder_of;
use region_api::RegionName;
use serde_json::json;
use std::fs::{DirBuilder, File};
use std::io::Write as _;
use std::os::unix::fs::DirBuilderExt as _;
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};

/// Endings of the files of a backup. Those of a region begin with its name.
const POSTGRES_FILE: &str = "-postgres.tar.age";
const REDIS_FILE: &str = "-redis.rdb.age";
const ARBITERS_FILE: &str = "arbiters.age";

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
}

/// Runs the subcommand.
pub async fn run(context: &CommandContext, args: BackupArgs) -> Result<()> {
    if !common::program_name::is_installed() {
        install_missing_programs(&args.command)?;
    }
    let folder = match args.command {
        BackupSubcommand::Create { folder, recipients, region } => {
            let cluster = ClusterFile::read(&context.home)?;
            let is_complete = region.is_empty();
            let copy = async |partial: &Path| {
                BackupWriter { folder: partial, recipients: &recipients }
                    .write(&cluster, region)
                    .await
            };
            fill_new_folder(&folder, copy).await?;
            if is_complete {
                let summary = "Of all regions and the arbiters";
                crate::readiness::report(&cluster, OperatorCheck::Backup, true, summary).await;
            }
            folder
        }
        BackupSubcommand::Restore { file, key, into, wal } => {
            if wal.is_some() && !file.to_string_lossy().ends_with(POSTGRES_FILE) {
                bail!(CommandFailure::Usage(format!("--wal needs a file *{POSTGRES_FILE}")));
            }
            let fill = async |partial: &Path| {
                restore(&file, &key, partial)?;
                wal.map_or(Ok(()), |archive| wal_archive::restore(&archive, &key, partial))
            };
            fill_new_folder(&into, fill).await?;
            into
        }
    };
    if context.json {
        return output::json(&json!({ "folder": folder }));
    }
    output::line(format_args!("✓ {}", folder.display()));
    Ok(())
}

/// Scripts of `ops` rely on this on a new machine. One that has the clients gets no server.
fn install_missing_programs(command: &BackupSubcommand) -> Result<()> {
    let postgres_program = match command {
        BackupSubcommand::Create { .. } => "pg_basebackup",
        // `pg_verifybackup` runs it, and Debian's package of clients lacks it.
        BackupSubcommand::Restore { .. } => "pg_waldump",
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

/// Creates a private folder that is either complete and on disk, or missing.
async fn fill_new_folder(folder: &Path, fill: impl AsyncFnOnce(&Path) -> Result<()>) -> Result<()> {
    if folder.exists() {
        bail!(CommandFailure::Usage(format!("{} exists: name a new folder", folder.display())));
    }
    let folder = std::path::absolute(folder)?;
    let partial = folder.with_added_extension("partial");
    let created = DirBuilder::new().mode(0o700).create(&partial);
    created.with_context(|| format!("creating {}", partial.display()))?;
    if let Err(error) = fill(&partial).await {
        let _ = std::fs::remove_dir_all(&partial);
        return Err(error);
    }
    nix::unistd::syncfs(File::open(&partial)?)?;
    std::fs::rename(&partial, &folder)?;
    Ok(sync_folder_of(&folder)?)
}

struct BackupWriter<'a> {
    folder: &'a Path,
    recipients: &'a Path,
}

impl BackupWriter<'_> {
    async fn write(&self, cluster: &ClusterFile, mut names: Vec<RegionName>) -> Result<()> {
        if names.is_empty() {
            names.extend(cluster.regions.iter().map(|region| region.region.clone()));
        }
        for name in &names {
            let written = self.write_region(cluster.region(Some(name))?).await;
            written.with_context(|| format!("copying {name}; --region can leave it out"))?;
        }
        if cluster.arbiters.is_empty() {
            return Ok(());
        }
        let step = ProgressStep::begin("copying the arbiters");
        let state = ArbiterClient::of(cluster)?.download("/v1/backup").await?;
        let mut age = spawn(self.encrypt(ARBITERS_FILE).stdin(Stdio::piped()))?;
        let written = age.stdin.take().context("age has no input")?.write_all(&state);
        finish(age)?;
        written?;
        step.done("");
        Ok(())
    }

    /// Copies Redis first. It deletes an entry only after PostgreSQL has the decision, so each join
    /// from before the backup is in one of the copies.
    async fn write_region(&self, region: &RegionAccess) -> Result<()> {
        let name = &region.region;
        let step = ProgressStep::begin(format!("copying {name}"));
        let pair = ServerPair::<RedisServer>::read(region).await?;
        let mut copy = pair.primary()?.command();
        copy.args(["--rdb", "-"]);
        run_pipeline(copy, self.encrypt(&format!("{name}{REDIS_FILE}")))?;

        let pair = ServerPair::<PostgresServer>::read(region).await?;
        let primary = pair.primary()?;
        let version = primary.version().await?;
        let program = postgres_programs::find("pg_basebackup", version..=u32::MAX)?;
        let mut copy = primary.command_at(&program);
        copy.args(["--pgdata=-", "--format=tar", "--wal-method=fetch", "--checkpoint=fast"]);
        run_pipeline(copy, self.encrypt(&format!("{name}{POSTGRES_FILE}")))?;
        step.done("");
        Ok(())
    }

    fn encrypt(&self, file: &str) -> Command {
        let mut age = Command::new("age");
        age.arg("--recipients-file").arg(self.recipients);
        age.arg("--output").arg(self.folder.join(file));
        age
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
        let mut unpack = Command::new("tar");
        unpack.args(["--extract", "--ignore-zeros", "--no-same-owner", "--directory"]).arg(folder);
        run_pipeline(decrypt, unpack)?;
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
    } else {
        bail!(CommandFailure::Usage(format!(
            "the file's name must end with {POSTGRES_FILE}, {REDIS_FILE} or {ARBITERS_FILE}"
        )))
    }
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
