//! Puts the archives of concerts into an installation's backups, with the arbiters' state.
//!
//! Invariant: no backup ever removes an archive, because it is the only copy of the books.

use super::continuous::{OpenStore, recovery_file};
use super::writer::BackupWriter;
use super::{ARBITERS_FILE, BackupPlan, PartialFolder, daily};
use crate::output;
use anyhow::{Context as _, Result};
use cluster::home::ClusterHome;
use region_api::ConcertName;
use std::path::{Path, PathBuf};

/// Digits of its SHA-256 in the name of a copy. A repeated command writes another archive.
const NAME_DIGITS: usize = 12;

/// The file with the books of a concert.
pub(crate) struct ArchiveToCopy<'a> {
    pub(crate) concert: &'a ConcertName,
    pub(crate) sha256: &'a str,
    pub(crate) file: PathBuf,
}

impl ArchiveToCopy<'_> {
    /// Without hyphens, which separate the parts of a name in the store. The store removes old
    /// uploads of the same name only.
    fn copy_name(&self) -> String {
        let concert = self.concert.as_str().replace('-', "_");
        format!("{concert}.{}.archive.age", &self.sha256[..NAME_DIGITS])
    }
}

/// The store of the continuous backup, or else the folder of the daily ones.
pub(crate) struct ArchiveStore<'a> {
    home: &'a ClusterHome,
    plan: BackupPlan,
}

impl<'a> ArchiveStore<'a> {
    /// `None` unless `init` has set up backups in this home.
    pub(crate) fn of(home: &'a ClusterHome) -> Result<Option<Self>> {
        Ok(BackupPlan::read(home)?.map(|plan| Self { home, plan }))
    }

    fn is_continuous(&self) -> bool {
        recovery_file(self.home).exists()
    }

    /// Returns the place, for people. `arbiters` is the state in which the concerts are archived,
    /// so it comes after their files.
    pub(crate) async fn put(
        &self,
        archives: &[ArchiveToCopy<'_>],
        arbiters: Option<&[u8]>,
    ) -> Result<String> {
        if self.is_continuous() {
            let work = tempfile::tempdir()?;
            let store = OpenStore::new(&recovery_file(self.home), work.path())?;
            let mut listing = store.list().await?;
            for file in self.encrypt(work.path(), archives, arbiters)? {
                // The service may have taken the next number meanwhile.
                if file.ends_with(ARBITERS_FILE) {
                    listing = store.list().await?;
                }
                store.upload(&listing, &file).await?;
            }
            return Ok("the store of the continuous backup".to_owned());
        }

        let folder = self.plan.folder.join(format!("archives-{}", crate::clock::now().ms()));
        std::fs::create_dir_all(&self.plan.folder)?;
        let partial = PartialFolder::begin(&folder)?;
        self.encrypt(&partial.0, archives, arbiters)?;
        partial.finish(&folder)?;
        let Some(command) = &self.plan.copy_command else {
            return Ok(format!("{}, which no command copies away", folder.display()));
        };
        daily::copy(command, &folder)?;
        Ok(format!("{} and its copy", folder.display()))
    }

    fn encrypt(
        &self,
        folder: &Path,
        archives: &[ArchiveToCopy<'_>],
        arbiters: Option<&[u8]>,
    ) -> Result<Vec<PathBuf>> {
        let write = |name: &str, bytes: &[u8]| {
            let file = folder.join(name);
            BackupWriter::OfHome(self.home).write_bytes(&file, bytes).map(|()| file)
        };
        let of_archives = archives.iter().map(|archive| {
            let bytes = std::fs::read(&archive.file);
            write(&archive.copy_name(), &bytes.with_context(|| archive.file.display().to_string())?)
        });
        of_archives.chain(arbiters.into_iter().map(|state| write(ARBITERS_FILE, state))).collect()
    }

    /// Without a store, `backup install` takes the arbiters of the newest daily backup, so this
    /// makes one. Its failure becomes a finding.
    pub(crate) async fn renew_daily_backup(&self) {
        if !self.is_continuous()
            && let Err(error) = daily::run(self.home).await
        {
            output::note(format_args!("! repeat `cargo ops backup daily`: {error:#}"));
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::backup::{BackupStore, decrypt_command, key};
    use serde_json::json;

    /// The decrypted files in and below a folder, sorted.
    fn contents(home: &ClusterHome, folder: &Path) -> Vec<String> {
        let mut all = Vec::new();
        for path in std::fs::read_dir(folder).unwrap().map(|entry| entry.unwrap().path()) {
            if path.is_dir() {
                all.extend(contents(home, &path));
                continue;
            }
            let plain = decrypt_command(&path, &key::file(home)).unwrap().output().unwrap();
            all.push(String::from_utf8(plain.stdout).unwrap());
        }
        all.sort();
        all
    }

    #[tokio::test]
    async fn archives_and_arbiters_leave_the_machine_encrypted_or_the_command_fails() {
        for is_continuous in [true, false] {
            let folder = tempfile::tempdir().unwrap();
            let [vault, file] = ["vault", "books"].map(|name| folder.path().join(name));
            let home = ClusterHome::new(Some(folder.path().join("home"))).unwrap();
            home.create().unwrap();
            let plan = json!({"folder": folder.path().join("daily"), "keep_days": 1,
                "skip_regions": [], "copy_command": format!("cp -rt {} $BACKUP", vault.display())});
            let store = is_continuous.then(|| BackupStore::Folder(vault.display().to_string()));
            let plan = serde_json::from_value::<BackupPlan>(plan).unwrap();
            plan.set_up(&home, store.as_ref()).unwrap();

            std::fs::write(&file, "books").unwrap();
            let concert = &"may-day".parse().unwrap();
            let digests = ["a", "b"].map(|digit| digit.repeat(64));
            let archives =
                digests.iter().map(|sha256| ArchiveToCopy { concert, sha256, file: file.clone() });
            let (archives, store) =
                (Vec::from_iter(archives), ArchiveStore::of(&home).unwrap().unwrap());
            assert!(store.put(&archives[..1], None).await.is_err(), "the vault is not mounted");

            std::fs::create_dir(&vault).unwrap();
            store.put(&archives, Some(b"state".as_slice())).await.unwrap();
            assert_eq!(contents(&home, &vault), ["books", "books", "state"]);
        }
    }
}
