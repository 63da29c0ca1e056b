//! The key ring of a running node, which follows its file, and what is computed from it.
//!
//! A new ring replaces all of [`NodeKeys`] at once, so nothing that was derived from a revoked key
//! outlives it.
//!
//! A file in the state folder identifies the last ring in use, so that a node also refuses an older
//! or foreign ring after a restart.

use common::config::ConfigError;
use common::files::replace_durably;
use common::program_name::in_message;
use common::reloaded::Reloaded;
use common::secrets::read_secret;
use region_api::keys::FIRST_KEY;
use region_api::legacy::refuse_old_key_ring;
use region_api::{ConcertHasher, KeyRing, PublicKey, RegionName, UserId};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::fmt::{self, Display};
use std::io;
use std::ops::Deref;
use std::path::{Path, PathBuf};
use uuid::Uuid;

const CONFIGURATION_KEY: &str = "keys.ring_file";
/// File in the state folder with the [`RingIdentity`] of the last ring in use.
const LAST_RING_FILE: &str = "last-key-ring.json";

/// One version of a node's key ring.
pub struct NodeKeys {
    ring: KeyRing,
    /// Public keys of ticket codes and of lists for doors, by region.
    pub ticket_keys: BTreeMap<RegionName, Vec<PublicKey>>,
}

impl NodeKeys {
    /// The keys of a ring.
    pub fn new(ring: KeyRing) -> Self {
        Self { ticket_keys: ring.ticket_keys(), ring }
    }

    /// Reads the node's ring, and again whenever its file changes.
    pub fn watch(file: KeyRingFile) -> Result<Reloaded<Self>, ConfigError> {
        Self::watch_with(file, |_| {})
    }

    /// Like [`Self::watch`]. Calls `prepare` for every version of the ring, before its first use.
    pub fn watch_with(
        file: KeyRingFile,
        prepare: impl Fn(&mut KeyRing) + Send + 'static,
    ) -> Result<Reloaded<Self>, ConfigError> {
        let paths = vec![file.path.clone()];
        let read = move |in_use: Option<&Self>| file.read(in_use, &prepare);
        let keys = Reloaded::watch(CONFIGURATION_KEY, paths, read, log_reload)?;
        keys.load().export_version();
        Ok(keys)
    }

    /// Stores that the node uses this ring. A failure is only logged: a full disk must not keep a
    /// revocation from taking effect.
    pub fn record_use(&self, state_dir: &Path) {
        if let Err(error) = RingIdentity::of(&self.ring).write(state_dir) {
            tracing::error!(%error, folder = %state_dir.display(), "keys.ring_not_recorded");
        }
    }

    fn export_version(&self) {
        metrics::gauge!("boxoffice_key_ring_version").set(self.ring.version());
    }
}

impl Deref for NodeKeys {
    type Target = KeyRing;

    fn deref(&self) -> &KeyRing {
        &self.ring
    }
}

impl fmt::Debug for NodeKeys {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.ring.fmt(f)
    }
}

fn log_reload(result: Result<&NodeKeys, &dyn Display>) {
    match result {
        Ok(keys) => {
            keys.export_version();
            tracing::info!(version = keys.version(), "keys.ring_reloaded");
        }
        Err(error) => tracing::error!(%error, "keys.new_ring_refused"),
    }
}

/// The master keys and the version of a ring. Contains no secret.
#[derive(Serialize, Deserialize)]
struct RingIdentity {
    /// A hash under the first key for people, which is never retired.
    master_keys: Option<Uuid>,
    version: u32,
}

impl RingIdentity {
    fn of(ring: &KeyRing) -> Self {
        let hasher = ConcertHasher::new(ring, FIRST_KEY).ok();
        let master_keys = hasher.map(|hasher| hasher.user(&UserId::Guest([0; 16])).to_uuid());
        Self { master_keys, version: ring.version() }
    }

    /// `None` before the first start.
    fn read(state_dir: &Path) -> io::Result<Option<Self>> {
        match std::fs::read(state_dir.join(LAST_RING_FILE)) {
            Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(None),
            content => Ok(Some(serde_json::from_slice(&content?)?)),
        }
    }

    fn write(&self, state_dir: &Path) -> io::Result<()> {
        std::fs::create_dir_all(state_dir)?;
        replace_durably(&state_dir.join(LAST_RING_FILE), &serde_json::to_vec(self)?)
    }

    fn check_follows(&self, last: &Self) -> Result<(), String> {
        // Ticket limits compare hashes under these keys.
        if self.master_keys != last.master_keys {
            return Err("was derived from other master keys than the node's last ring".to_owned());
        }
        // An older ring would bring revoked keys back.
        if self.version < last.version {
            let (found, last) = (self.version, last.version);
            return Err(format!("has version {found}, but the node has used version {last}"));
        }
        Ok(())
    }
}

/// The file of the ring, and the regions that it must have keys of.
pub struct KeyRingFile {
    /// `keys.ring_file`
    pub path: PathBuf,
    /// Folder with the record of the last ring.
    pub state_dir: PathBuf,
    pub region: RegionName,
    /// The other regions.
    pub peers: Vec<RegionName>,
}

impl KeyRingFile {
    /// Records only a replacement: the first ring is also read by `--check`.
    fn read(
        &self,
        in_use: Option<&NodeKeys>,
        prepare: &impl Fn(&mut KeyRing),
    ) -> Result<NodeKeys, ConfigError> {
        let text = read_secret(CONFIGURATION_KEY, &self.path)?;
        refuse_old_key_ring(text.reveal().as_bytes())
            .map_err(|old| ConfigError::in_file(CONFIGURATION_KEY, &self.path, in_message(old)))?;
        let ring = KeyRing::from_json(text.reveal().as_bytes()).map_err(|error| error.to_string());
        let mut ring = ring.and_then(|ring| self.check(ring, in_use)).map_err(|problem| {
            let problem = format!("{problem}; see `{} keys --help`", common::program_name::name());
            ConfigError::in_file(CONFIGURATION_KEY, &self.path, problem)
        })?;
        prepare(&mut ring);
        let keys = NodeKeys::new(ring);
        if in_use.is_some() {
            keys.record_use(&self.state_dir);
        }
        Ok(keys)
    }

    fn check(&self, ring: KeyRing, in_use: Option<&NodeKeys>) -> Result<KeyRing, String> {
        if ring.region() != Some(&self.region) {
            return Err(format!("is not the key ring of the region {}", self.region));
        }
        if let Some(peer) = self.peers.iter().find(|peer| !ring.has_other_region(peer)) {
            return Err(format!("has no public keys of the region {peer}"));
        }
        let record = self.state_dir.join(LAST_RING_FILE);
        let record = record.display();
        let last = match in_use {
            Some(in_use) => Some(RingIdentity::of(in_use)),
            None => RingIdentity::read(&self.state_dir)
                .map_err(|error| format!("cannot be compared with {record}: {error}"))?,
        };
        if let Some(last) = last {
            RingIdentity::of(&ring).check_follows(&last).map_err(|problem| {
                format!(
                    "{problem}. Install the latest ring of this region. To use this one on \
                     purpose, stop the node and delete {record}"
                )
            })?;
        }
        Ok(ring)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use region_api::MasterKeys;

    fn name(text: &str) -> RegionName {
        text.parse().unwrap()
    }

    fn master(regions: &[&str]) -> MasterKeys {
        let mut master = MasterKeys::new(&rand::random()).unwrap();
        regions.iter().for_each(|region| master.add_region(&name(region)));
        master
    }

    fn ring(master: &MasterKeys, region: &str) -> KeyRing {
        master.rings().remove(&name(region)).unwrap()
    }

    #[test]
    fn only_a_later_ring_of_the_same_region_and_master_keys_replaces_the_one_in_use() {
        let folder = tempfile::tempdir().unwrap();
        let file = KeyRingFile {
            path: PathBuf::new(),
            state_dir: folder.path().join("state"),
            region: name("east"),
            peers: vec![name("west")],
        };
        let mut own = master(&["east", "west"]);
        let older = ring(&own, "east");
        own.version += 1;
        let in_use = NodeKeys::new(ring(&own, "east"));
        file.check(older.clone(), None).unwrap();
        in_use.record_use(&file.state_dir);
        own.version += 1;
        own.keys.rotate(region_api::KeyPurpose::User, &rand::random(), true).unwrap();
        // `None` is a restart.
        let nodes = [Some(&in_use), None];
        for in_use in nodes {
            file.check(ring(&own, "east"), in_use).unwrap();
        }
        for (ring, problem) in [
            (older, "has version 0, but the node has used version 1"),
            (ring(&own, "west"), "not the key ring of the region east"),
            (ring(&master(&["east"]), "east"), "no public keys of the region west"),
            (ring(&master(&["east", "west"]), "east"), "other master keys"),
        ] {
            for in_use in nodes {
                let refused = file.check(ring.clone(), in_use).unwrap_err();
                assert!(refused.contains(problem), "{refused}");
            }
        }
    }
}
