//! `installation.json`: what earlier runs have decided and a later one must keep.

use crate::description::{BundleTarget, InstallationFile, PortPurpose, SiteDescription};
use anyhow::{Context as _, Result, bail};
use cluster::ArbiterAccess;
use cluster::CommandFailure;
use cluster::home::ClusterHome;
use region_api::RegionName;
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};
use std::path::PathBuf;

pub(crate) const RELEASE: &str = env!("CARGO_PKG_VERSION");

#[derive(Debug, Clone, Default, Serialize, Deserialize)]
pub(crate) struct InstallationRecord {
    /// `None` until the first run has ended.
    pub(crate) target: Option<BundleTarget>,
    /// A run has begun and not ended, so it may have changed bundles without printing their steps.
    pub(crate) is_interrupted: bool,
    pub(crate) is_loopback_only: bool,
    pub(crate) sites: BTreeSet<String>,
    pub(crate) regions: Vec<RegionName>,
    /// The URL that each site's proxy serves.
    pub(crate) shops: BTreeMap<String, String>,
    /// The name that the edges answer.
    pub(crate) zone: Option<String>,
    /// The console's host name, to which passkeys belong.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) console: Option<String>,
    /// The present arbiters by site.
    pub(crate) arbiters: BTreeMap<String, ArbiterAccess>,
    /// The members and regions with which the arbiters' log begins.
    pub(crate) first_arbiters: Vec<ArbiterAccess>,
    pub(crate) first_regions: Vec<RegionName>,
    /// The id of a removed arbiter is never used again.
    pub(crate) last_arbiter_id: u64,
    /// The release whose `init` wrote the bundles. `None` up to 0.1.3.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) release: Option<String>,
}

impl InstallationRecord {
    pub(crate) fn path(home: &ClusterHome) -> PathBuf {
        home.path().join("installation.json")
    }

    /// Reads the record, which is empty in a new home.
    pub(crate) fn read(home: &ClusterHome) -> Result<Self> {
        let path = Self::path(home);
        if path.exists() {
            let read = || -> Result<Self> { Ok(serde_json::from_slice(&std::fs::read(&path)?)?) };
            return read().with_context(|| format!("reading {}", path.display()));
        }
        let has_other_keys = home.secrets().join("master-keys.json").exists()
            && !cluster::legacy::has_only_converted_keys(home);
        if home.cluster_file().exists() || has_other_keys {
            bail!(CommandFailure::Usage(format!(
                "{} belongs to a local trial or another cluster: name a new folder with --home",
                home.path().display()
            )));
        }
        Ok(Self::default())
    }

    pub(crate) fn is_new(&self) -> bool {
        self.target.is_none()
    }

    /// Whether the servers were installed with another release than this program's.
    pub(crate) fn is_of_other_release(&self) -> bool {
        !self.is_new() && self.release.as_deref() != Some(RELEASE)
    }

    /// Whether the bundles are from a release in which a database without `ca_file` had no TLS.
    pub(crate) fn had_no_tls_by_default(&self) -> bool {
        self.release.as_deref().is_none_or(|release| release == "0.1.4")
    }

    /// The record after a run with this file.
    pub(crate) fn after(&self, file: &InstallationFile) -> Self {
        let shop = |site: &SiteDescription| {
            Some((site.name().to_owned(), file.region_of(site)?.base_url().to_owned()))
        };
        let mut next = Self {
            target: Some(file.target()),
            is_interrupted: false,
            is_loopback_only: file.is_loopback_only(),
            sites: file.sites.iter().map(|site| site.name().to_owned()).collect(),
            regions: file.regions.iter().map(|region| region.name().clone()).collect(),
            shops: file.sites.iter().filter_map(shop).collect(),
            zone: file.dns.as_ref().map(|dns| dns.zone.get_ref().to_string()),
            console: file.console.as_ref().map(|console| console.name().to_owned()),
            arbiters: BTreeMap::new(),
            release: Some(RELEASE.to_owned()),
            ..self.clone()
        };
        for site in file.sites.iter().filter(|site| site.arbiter) {
            let id = self.arbiters.get(site.name()).map_or(next.last_arbiter_id + 1, |it| it.id);
            next.last_arbiter_id = next.last_arbiter_id.max(id);
            next.arbiters.insert(site.name().to_owned(), member(file, site, id));
        }
        if self.is_new() {
            next.first_arbiters = next.arbiters.values().cloned().collect();
            next.first_regions.clone_from(&next.regions);
        }
        next
    }
}

/// A site's arbiter as the arbiters' log records it.
pub(crate) fn member(file: &InstallationFile, site: &SiteDescription, id: u64) -> ArbiterAccess {
    let url = |purpose| site.arbiter_host().https(file.port(site, purpose));
    ArbiterAccess {
        id,
        peer_url: url(PortPurpose::Arbiter),
        operator_url: url(PortPurpose::Console),
        data_dir: PathBuf::new(),
    }
}
