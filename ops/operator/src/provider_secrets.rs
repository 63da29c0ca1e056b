//! The part of `ops keys` for secrets that a region shares with the payment provider.
//!
//! They are not derived from the master keys, because the provider issues them. Each region's
//! versions are in a file beside the master keys, which its nodes and the sandbox provider follow.

use anyhow::{Context as _, Result, bail, ensure};
use cluster::secrets::{ProviderSecret, write_once};
use common::secret_versions::{SecretVersionError, SecretVersions};
use region_api::RegionName;
use std::path::{Path, PathBuf};

/// One kind of secret in some regions. Changes stay in memory until [`Self::write`], so a refused
/// change alters no file.
pub(crate) struct ProviderSecretFiles {
    kind: ProviderSecret,
    files: Vec<RegionFile>,
}

struct RegionFile {
    region: RegionName,
    path: PathBuf,
    /// `None` until the first secret is added.
    versions: Option<SecretVersions>,
}

impl ProviderSecretFiles {
    /// Reads the files of these regions in `folder`.
    pub(crate) fn read(
        folder: &Path,
        kind: ProviderSecret,
        regions: &[RegionName],
    ) -> Result<Self> {
        let read = |region: &RegionName| {
            let path = kind.file(folder, region);
            let versions = path.exists().then(|| SecretVersions::read(kind.purpose(), &path));
            Ok(RegionFile { region: region.clone(), versions: versions.transpose()?, path })
        };
        Ok(Self { kind, files: regions.iter().map(read).collect::<Result<_>>()? })
    }

    /// The regions that have the secret, with the numbers of its versions, the active one first.
    pub(crate) fn numbers(&self) -> impl Iterator<Item = (&RegionName, Vec<u8>)> {
        self.files.iter().filter_map(|it| Some((&it.region, it.versions.as_ref()?.numbers())))
    }

    /// Adds the secret in the file `issued`, or else new ones for the sandbox provider. They get
    /// the same number, so that one command activates them in all these regions.
    pub(crate) fn add(&mut self, issued: Option<&Path>) -> Result<()> {
        let highest = self.numbers().flat_map(|(_, numbers)| numbers).max().unwrap_or_default();
        let number = highest.checked_add(1).context("key 255 exists: renumber it in its file")?;
        for file in &mut self.files {
            let new = match issued {
                Some(issued) => SecretVersions::read("--secret-file", issued)?,
                None => SecretVersions::single(&self.kind.generate()),
            };
            ensure!(new.numbers().len() == 1, "--secret-file must contain only one secret");
            let secret = new.active().clone();
            match &mut file.versions {
                Some(versions) => versions.add(number, secret).context(file.region.clone())?,
                None => file.versions = Some(SecretVersions::numbered(number, secret)),
            }
        }
        Ok(())
    }

    /// Changes the versions of each region.
    pub(crate) fn change(
        &mut self,
        change: impl Fn(&mut SecretVersions) -> Result<(), SecretVersionError>,
    ) -> Result<()> {
        for RegionFile { region, versions, .. } in &mut self.files {
            let Some(versions) = versions else {
                bail!("{region} has no key `{}`: add one first", self.kind.purpose());
            };
            change(versions).context(region.clone())?;
        }
        Ok(())
    }

    /// Writes the files and says what to do with them.
    pub(crate) fn write(&self) -> Result<()> {
        for RegionFile { region, path, versions } in &self.files {
            let Some(versions) = versions else { continue };
            write_once(path, &versions.to_text())?;
            crate::output::note(format_args!(
                "wrote {}: copy it to the nodes of {region}. They need no restart",
                path.display()
            ));
        }
        Ok(())
    }
}
