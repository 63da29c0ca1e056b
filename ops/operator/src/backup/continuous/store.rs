//! The files of an installation in its store, through rclone and pgBackRest.
//!
//! A name is `INSTALLATION-PART-NUMBER`. The first follows from the key, so installations can share
//! a folder. Numbers only rise: nothing is overwritten, and no clock orders or removes anything.

use super::recovery_file::{self, BackupStore};
use crate::backup::limits::{COPY_TIMEOUT, STORE_TIMEOUT, UPLOADS_KEPT};
use crate::backup::{ARBITERS_FILE, HOME_FILE, decrypt_command};
use crate::output;
use anyhow::{Context as _, Result, bail, ensure};
use cluster::machine::user::ServerUser;
use cluster::secrets::write_if_changed;
use region_api::archive_file::sha256_hex;
use serde_json::Value;
use std::os::unix::fs::{MetadataExt as _, PermissionsExt as _};
use std::os::unix::process::CommandExt as _;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::time::Duration;

/// The part whose entries are paths: repositories of pgBackRest, each for one database.
pub(super) const POSTGRES: &str = "postgres";

/// A store, with the files that the programs need to reach it.
pub(in crate::backup) struct OpenStore {
    store: BackupStore,
    recovery_file: PathBuf,
    installation: String,
    /// Derived from the key. PostgreSQL's account reads it, and must not be able to open the home.
    passphrase: String,
    work: PathBuf,
}

/// The entries of one installation.
pub(in crate::backup) struct StoreListing(Vec<String>);

/// The contents of a path.
pub(super) struct PathContents {
    /// When each full copy of the database began, in seconds since 1970. The oldest is first.
    pub(super) copies: Vec<u64>,
    pub(super) last_segment: String,
    /// The size of the database in the newest copy, without compression.
    pub(super) database_bytes: u64,
}

impl StoreListing {
    /// The newest first.
    pub(super) fn of(&self, part: &str) -> Vec<&str> {
        let names = self.0.iter().rev().map(String::as_str);
        names.filter(|name| name.split('-').nth(1) == Some(part)).collect()
    }
}

impl OpenStore {
    /// Sends nothing yet. Creates the folder `work`, which PostgreSQL's account must reach.
    pub(in crate::backup) fn new(recovery_file: &Path, work: &Path) -> Result<Self> {
        let (store, key) = recovery_file::read(recovery_file)?;
        std::fs::create_dir_all(work).with_context(|| format!("creating {}", work.display()))?;
        std::fs::set_permissions(work, std::fs::Permissions::from_mode(0o711))?;
        let derive = |purpose: &str| sha256_hex(format!("boxoffice {purpose} {key}").as_bytes());
        let (installation, passphrase) = (derive("name")[..12].to_owned(), derive(POSTGRES));
        let (recovery_file, work) = (recovery_file.to_owned(), work.to_owned());
        let open = Self { store, recovery_file, installation, passphrase, work };
        if let BackupStore::Bucket(login) = &open.store
            && let Some(pem) = &login.authority
        {
            open.write_for_postgres(&open.authority_file(), pem)?;
        }
        Ok(open)
    }

    /// The store's folder, unless it is a bucket.
    pub(super) fn folder(&self) -> Option<&Path> {
        match &self.store {
            BackupStore::Folder(folder) => Some(Path::new(folder)),
            BackupStore::Bucket(_) => None,
        }
    }

    /// Fails for a folder that does not exist, such as one on a disk that is not mounted.
    pub(in crate::backup) async fn list(&self) -> Result<StoreListing> {
        let listed = run(self.rclone(&["lsf", &self.remote("")]), STORE_TIMEOUT).await;
        let listed = listed.context("listing the store")?;
        let names = listed.lines().map(|name| name.trim_end_matches('/').to_owned());
        let mut names: Vec<_> = names.filter(|it| it.starts_with(&self.installation)).collect();
        names.sort();
        Ok(StoreListing(names))
    }

    pub(super) fn next_name(&self, listing: &StoreListing, part: &str) -> String {
        let number = |name: &str| name.split('-').nth(2)?.parse::<u64>().ok();
        let last = listing.of(part).into_iter().find_map(number).unwrap_or(0);
        format!("{}-{part}-{:010}", self.installation, last + 1)
    }

    /// Uploads a file with one of the names in a daily backup, and removes old ones.
    pub(in crate::backup) async fn upload(
        &self,
        listing: &StoreListing,
        file: &Path,
    ) -> Result<()> {
        let part = &file.file_name().unwrap_or_default().to_string_lossy();
        let to = self.remote(&self.next_name(listing, part));
        let copied = run(self.rclone(&["copyto", &file.to_string_lossy(), &to]), STORE_TIMEOUT);
        copied.await.with_context(|| format!("uploading {part}"))?;
        for old in listing.of(part).into_iter().skip(UPLOADS_KEPT - 1) {
            if !self.clean_up("deletefile", old, STORE_TIMEOUT).await {
                break;
            }
        }
        Ok(())
    }

    /// Puts the newest home and arbiters' state that the key opens into a folder.
    pub(in crate::backup) async fn download(&self, folder: &Path) -> Result<()> {
        let listing = self.list().await?;
        for part in [HOME_FILE, ARBITERS_FILE] {
            self.download_newest(&listing, &folder.join(part)).await?;
        }
        Ok(())
    }

    pub(super) async fn download_newest(&self, listing: &StoreListing, file: &Path) -> Result<()> {
        let (part, to) = (file.file_name().unwrap_or_default(), file.to_string_lossy());
        for name in listing.of(&part.to_string_lossy()) {
            let copy = self.rclone(&["copyto", "--ignore-times", &self.remote(name), &to]);
            run(copy, STORE_TIMEOUT).await.with_context(|| format!("downloading {name}"))?;
            let mut decrypt = decrypt_command(file, &self.recovery_file)?;
            let decrypted = decrypt.stdout(Stdio::null()).stderr(Stdio::null()).status();
            if decrypted.context("running age")?.success() {
                return Ok(());
            }
            output::note(format_args!("! {name} is incomplete or damaged: taking an earlier one"));
        }
        bail!(
            "the store has no {} of this installation. If it was deleted from a bucket with \
             versions, see \"Bring deleted files back\" in backups.md",
            part.display()
        )
    }

    pub(super) async fn remove_path(&self, path: &str) {
        // In a bucket, `purge` would delete the old versions too, and `delete` only adds markers.
        let task = if self.folder().is_some() { "purge" } else { "delete" };
        // Without the slash, rclone takes a folder of SeaweedFS for a file.
        self.clean_up(task, &format!("{path}/"), COPY_TIMEOUT).await;
    }

    /// Returns whether the entry is gone. One that stays costs only space, so the backup does not
    /// count as failing, which would hide a real fault.
    async fn clean_up(&self, task: &str, name: &str, limit: Duration) -> bool {
        let result = run(self.rclone(&[task, &self.remote(name)]), limit).await;
        if let Err(error) = &result {
            output::note(format_args!("backup.not_removed name={name} error={error:#}"));
        }
        result.is_ok()
    }

    /// Writes pgBackRest's configuration for the database in `data`.
    pub(super) fn configure(&self, data: &Path, copies_kept: u16) -> Result<()> {
        let locks = self.work.join("locks");
        std::fs::create_dir_all(&locks)?;
        ServerUser::pick().own(&locks, 0o700)?;
        let mut text = format!(
            "[global]\nrepo1-cipher-type=aes-256-cbc\nrepo1-cipher-pass={}\nrepo1-bundle=y\n\
             repo1-retention-full={copies_kept}\ncompress-type=zst\ncompress-level=1\n\
             start-fast=y\nio-timeout=20\nlock-path={}\nlog-level-file=off\n\
             log-level-console=off\nlog-level-stderr=warn\nlog-timestamp=n\n",
            self.passphrase,
            locks.display()
        );
        if let BackupStore::Bucket(login) = &self.store {
            text += &format!(
                "repo1-type=s3\nrepo1-s3-uri-style=path\nrepo1-s3-endpoint={}\n\
                 repo1-storage-port={}\nrepo1-s3-bucket={}\nrepo1-s3-region={}\n\
                 repo1-s3-key={}\nrepo1-s3-key-secret={}\n",
                login.host, login.port, login.bucket, login.region, login.key_id, login.secret
            );
            if login.authority.is_some() {
                text += &format!("repo1-storage-ca-file={}\n", self.authority_file().display());
            }
        }
        // A restore clears the spool, and only the account `postgres` may enter the usual one.
        text += &format!("[global:restore]\nspool-path={}\n", locks.display());
        text += &format!("[boxoffice]\npg1-path={}\n", data.display());
        self.write_for_postgres(&self.config_file(), &text)
    }

    /// The arguments with which pgBackRest works on a path.
    pub(super) fn path_arguments(&self, path: &str) -> [String; 3] {
        let folder = match &self.store {
            BackupStore::Folder(folder) => folder,
            BackupStore::Bucket(login) => &login.folder,
        };
        let config = format!("--config={}", self.config_file().display());
        [config, "--stanza=boxoffice".to_owned(), format!("--repo1-path={folder}/{path}")]
    }

    /// Lets a program run under PostgreSQL's account, with access to a path. On a new machine, that
    /// account may have other numbers than the owner of a mounted folder.
    pub(super) fn as_postgres(&self, mut command: Command, path: &str) -> Result<Command> {
        let own = self.config_file().metadata()?;
        if ServerUser::pick().changes() {
            let of_path = self.folder().and_then(|folder| folder.join(path).metadata().ok());
            command.uid(own.uid()).gid(of_path.map_or(own.gid(), |it| it.gid()));
        }
        command.current_dir("/");
        Ok(command)
    }

    /// The size of the database that a restore would take. Zero without a full copy.
    pub(in crate::backup) async fn database_bytes(&self, data: &Path) -> Result<u64> {
        self.configure(data, 1)?;
        for path in self.list().await?.of(POSTGRES) {
            let contents = self.contents(path).await?;
            if !contents.copies.is_empty() {
                return Ok(contents.database_bytes);
            }
        }
        Ok(0)
    }

    pub(super) async fn contents(&self, path: &str) -> Result<PathContents> {
        let mut info = Command::new("pgbackrest");
        info.args(self.path_arguments(path)).args(["--output=json", "info"]);
        // Since 2.59, pgBackRest refuses root.
        let info = run(self.as_postgres(info, path)?, STORE_TIMEOUT).await?;
        let info: Value = serde_json::from_str(&info)?;
        let (info, status) = (&info[0], &info[0]["repo"][0]["status"]);
        // The command succeeds although it cannot reach the store.
        ensure!(status["code"] != 99, "reading {path}: {}", status["message"]);
        let copies = info["backup"].as_array().into_iter().flatten();
        let size = copies.clone().filter_map(|copy| copy["info"]["size"].as_u64()).next_back();
        Ok(PathContents {
            database_bytes: size.unwrap_or(0),
            copies: copies.filter_map(|copy| copy["timestamp"]["start"].as_u64()).collect(),
            last_segment: info["archive"][0]["max"].as_str().unwrap_or_default().to_owned(),
        })
    }

    fn config_file(&self) -> PathBuf {
        self.work.join("pgbackrest.conf")
    }

    fn authority_file(&self) -> PathBuf {
        self.work.join("authority.pem")
    }

    fn write_for_postgres(&self, file: &Path, text: &str) -> Result<()> {
        write_if_changed(file, text)?;
        Ok(ServerUser::pick().own(file, 0o600)?)
    }

    fn remote(&self, name: &str) -> String {
        match &self.store {
            BackupStore::Folder(folder) => format!("{folder}/{name}"),
            BackupStore::Bucket(login) => format!(":s3:{}{}/{name}", login.bucket, login.folder),
        }
    }

    /// No setting of this machine applies, because a new machine would lack it.
    fn rclone(&self, arguments: &[&str]) -> Command {
        let mut rclone = Command::new("rclone");
        rclone.env_clear().envs(std::env::var_os("PATH").map(|path| ("PATH", path)));
        rclone.env("HOME", &self.work).args(arguments);
        rclone.args(["--config=/dev/null", "--quiet", "--retries=1", "--low-level-retries=1"]);
        rclone.args(["--contimeout=5s", "--timeout=20s"]);
        if let BackupStore::Bucket(login) = &self.store {
            // After an upload, rclone 1.60 would ask for the new version. That needs a further
            // right at AWS, and fails at Cloudflare R2.
            rclone.arg("--s3-no-head");
            rclone.args(["--s3-provider=Other", "--s3-no-check-bucket", "--s3-region"]);
            rclone.arg(&login.region);
            rclone.arg(format!("--s3-endpoint=https://{}:{}", login.host, login.port));
            rclone.env("RCLONE_S3_ACCESS_KEY_ID", &login.key_id);
            rclone.env("RCLONE_S3_SECRET_ACCESS_KEY", &login.secret);
            if login.authority.is_some() {
                rclone.arg("--ca-cert").arg(self.authority_file());
            }
        }
        rclone
    }
}

/// Returns a program's output. The program is killed after the time limit, and with this future.
pub(super) async fn run(command: Command, limit: Duration) -> Result<String> {
    let program = command.get_program().display().to_string();
    let mut command = tokio::process::Command::from(command);
    let output = tokio::time::timeout(limit, command.kill_on_drop(true).output()).await;
    let output = match output.with_context(|| format!("{program} got no answer"))? {
        Err(error) if error.kind() == std::io::ErrorKind::NotFound => {
            bail!("{program} is missing: install the package of that name")
        }
        output => output.with_context(|| format!("running {program}"))?,
    };
    let errors = String::from_utf8_lossy(&output.stderr);
    let errors = errors.split_whitespace().collect::<Vec<_>>().join(" ");
    // rclone ends with a summary that repeats its log.
    let cause = &errors[errors.rfind("Failed to ").unwrap_or(0)..];
    ensure!(output.status.success(), "{program}: {cause}");
    Ok(String::from_utf8_lossy(&output.stdout).into_owned())
}
