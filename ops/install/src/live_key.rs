//! What a live key of Stripe demands: backups away from the machine, and a receiver of alerts.
//!
//! Only the first live key is refused without them. `init` also replaces leaked keys and follows a
//! restore, so an installation that already takes money gets a finding instead.

use crate::description::{BundleTarget, InstallationFile, RegionDescription};
use crate::host::NetworkHost;
use crate::source::SourceText;
use anyhow::Result;
use cluster::home::ClusterHome;
use cluster::read_secret;
use cluster::secrets::ProviderSecret;
use common::secret_versions::SecretVersions;
use operator::backup::{BackupPlan, BackupStore, ProtectionGap};
use std::os::unix::fs::MetadataExt as _;
use std::path::{Path, PathBuf};

/// The servers of a machine keep their data below this folder.
pub(crate) const DATA_FOLDER: &str = "/var/lib";

/// A live key that this run gives to the nodes.
pub(crate) struct LiveKey {
    /// The position of its `key_file` in the installation's file.
    offset: usize,
    is_first: bool,
    pub(crate) gaps: Vec<ProtectionGap>,
}

impl LiveKey {
    /// Looks at the seller's files, and at the keys that the command `keys` has activated.
    pub(crate) fn find(
        home: &ClusterHome,
        source: &SourceText,
        file: &InstallationFile,
        store: Option<&BackupStore>,
    ) -> Result<Option<Self>> {
        // Earlier runs have left these copies of the keys that they used.
        let was_live = file.regions.iter().any(|region| {
            let copies =
                ["issued", "active"].map(|it| versions_file(home, region).with_extension(it));
            copies.iter().any(|copy| read_secret(copy).is_ok_and(|key| is_live(&key)))
        });
        for region in &file.regions {
            let Some(stripe) = &region.stripe else { continue };
            let given = source.named_file(&stripe.key_file)?;
            let versions = versions_file(home, region);
            let last_given = read_secret(&versions.with_extension("issued"));
            // A changed file replaces the versions.
            let is_rotated_to_live = last_given.is_ok_and(|last| last == given.trim())
                && is_live(SecretVersions::read("stripe", &versions)?.active().reveal());
            if is_live(&given) || is_rotated_to_live {
                let offset = stripe.key_file.span().start;
                return Ok(Some(Self { offset, is_first: !was_live, gaps: gaps(file, store) }));
            }
        }
        Ok(None)
    }

    /// Refuses a first live key while something is missing. If that is only the copy of the
    /// backups' key, writes the file that the operator must copy.
    pub(crate) fn admit(
        &self,
        home: &ClusterHome,
        source: &SourceText,
        file: &InstallationFile,
        store: Option<&BackupStore>,
    ) -> Result<()> {
        if !self.is_first {
            return Ok(());
        }
        let refusal = |steps: String| {
            let problem = "with a live key, a lost disk or a fault must not cost paid orders";
            source.mistake(self.offset, format!("{problem}: {steps}. Then repeat this command"))
        };
        if !self.gaps.is_empty() {
            return Err(refusal(ProtectionGap::steps(&self.gaps)));
        }
        let _lock = home.lock()?;
        file.backup_plan().set_up(home, store)?;
        BackupPlan::key_step(home).map_or(Ok(()), |step| Err(refusal(step)))
    }
}

fn versions_file(home: &ClusterHome, region: &RegionDescription) -> PathBuf {
    ProviderSecret::Payment.file(&home.secrets(), region.name())
}

/// Stripe's keys name their mode, as in `sk_live_…` and `rk_live_…`.
fn is_live(key: &str) -> bool {
    key.contains("_live_")
}

fn gaps(file: &InstallationFile, store: Option<&BackupStore>) -> Vec<ProtectionGap> {
    let (plan, mut gaps) = (file.backup_plan(), Vec::new());
    let (has_store, has_copy) = (store.is_some_and(is_away), plan.copy_command.is_some());
    let is_archivable = |region: &&RegionDescription| {
        region.postgres.is_none() && file.target() == BundleTarget::Systemd
    };
    if !has_store && (store.is_some() || file.regions.iter().any(|it| is_archivable(&it))) {
        gaps.push(ProtectionGap::Store);
    } else if !has_store && !has_copy {
        gaps.push(ProtectionGap::HomeCopy);
    }

    for region in file.regions.iter().filter(|region| !is_archivable(region)) {
        let is_saved = match &region.postgres {
            Some(_) if plan.skip_regions.contains(region.name()) => true,
            Some(server) => has_copy && server.superuser_password_file.is_some(),
            None => has_copy && !plan.skip_regions.contains(region.name()),
        };
        gaps.extend((!is_saved).then(|| ProtectionGap::DatabaseCopy(region.name().clone())));
    }
    if file.alerts.webhook_url.is_none() && file.alerts.mail_to.is_empty() {
        gaps.push(ProtectionGap::AlertReceiver);
    }
    gaps
}

/// False for a folder that is not mounted, or on the disk of the databases.
fn is_away(store: &BackupStore) -> bool {
    let disk = |folder: &str| Path::new(folder).metadata().ok().map(|it| it.dev());
    match store {
        BackupStore::Folder(folder) => disk(folder).is_some_and(|it| Some(it) != disk(DATA_FOLDER)),
        BackupStore::Bucket(login) => {
            let host = login.host.trim_matches(['[', ']']).to_owned();
            !NetworkHost::try_from(host).is_ok_and(|host| host.is_loopback())
        }
    }
}
