//! The key ring of a running node, which follows its file, and what is computed from it.
//!
//! A new ring replaces all of [`NodeKeys`] at once, so nothing that was derived from a revoked key
//! outlives it. All threads share the passes, and lock them only for one lookup or insertion.

use common::config::ConfigError;
use common::reloaded::Reloaded;
use common::secrets::read_secret;
use parking_lot::Mutex;
use region_api::{KeyRing, PeerPass, PublicKey, RegionName, UserId, user_hash};
use std::collections::BTreeMap;
use std::fmt::{self, Display};
use std::ops::Deref;
use std::path::PathBuf;

use crate::config::Config;

const CONFIGURATION_KEY: &str = "keys.ring_file";

/// One version of a node's key ring.
pub struct NodeKeys {
    ring: KeyRing,
    /// Public keys of ticket codes and of lists for doors, by region.
    pub(crate) ticket_keys: BTreeMap<RegionName, Vec<PublicKey>>,
    /// The latest pass for each other region, and its signed text.
    passes: Mutex<BTreeMap<RegionName, (PeerPass, String)>>,
}

impl NodeKeys {
    /// The keys of a ring.
    pub fn new(ring: KeyRing) -> Self {
        Self { ticket_keys: ring.ticket_keys(), passes: Mutex::default(), ring }
    }

    /// Reads the node's ring, and again whenever its file changes.
    pub(crate) fn watch(config: &Config) -> Result<Reloaded<Self>, ConfigError> {
        let file = KeyRingFile {
            path: config.keys.ring_file.clone(),
            region: config.region.clone(),
            peers: config.peers.keys().cloned().collect(),
        };
        let paths = vec![file.path.clone()];
        let read = move |in_use: Option<&Self>| file.read(in_use).map(Self::new);
        let keys = Reloaded::watch(CONFIGURATION_KEY, paths, read, log_reload)?;
        keys.load().export_version();
        Ok(keys)
    }

    /// The signed pass for a request to another region. Passes stay equal for seconds, and a
    /// signature costs as much as a whole join.
    pub(crate) fn pass(&self, from: &RegionName, to: &RegionName, now_ms: u64) -> String {
        let pass = PeerPass::new(from.clone(), to.clone(), now_ms);
        if let Some((_, text)) = self.passes.lock().get(to).filter(|(signed, _)| *signed == pass) {
            return text.clone();
        }
        let text = pass.sign(&self.ring);
        self.passes.lock().insert(to.clone(), (pass, text.clone()));
        text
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

/// Leaves out the passes, which are secrets.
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

/// The file of the ring, and the regions that it must have keys of.
struct KeyRingFile {
    path: PathBuf,
    region: RegionName,
    peers: Vec<RegionName>,
}

impl KeyRingFile {
    fn read(&self, in_use: Option<&NodeKeys>) -> Result<KeyRing, ConfigError> {
        let text = read_secret(CONFIGURATION_KEY, &self.path)?;
        let ring = KeyRing::from_json(text.reveal().as_bytes()).map_err(|error| error.to_string());
        ring.and_then(|ring| self.check(ring, in_use)).map_err(|problem| {
            let problem = format!("{problem}; see `cargo ops keys --help`");
            ConfigError::in_file(CONFIGURATION_KEY, &self.path, problem)
        })
    }

    fn check(&self, ring: KeyRing, in_use: Option<&NodeKeys>) -> Result<KeyRing, String> {
        if ring.region() != Some(&self.region) {
            return Err(format!("is not the key ring of the region {}", self.region));
        }
        if let Some(peer) = self.peers.iter().find(|peer| !ring.has_other_region(peer)) {
            return Err(format!("has no public keys of the region {peer}"));
        }
        let Some(in_use) = in_use else { return Ok(ring) };
        // Ticket limits compare these hashes.
        let anybody = UserId::Guest([0; 16]);
        if user_hash(&ring, &anybody) != user_hash(in_use, &anybody) {
            return Err("was derived from other master keys than the ring in use".to_owned());
        }
        // An older ring would bring revoked keys back.
        if ring.version() < in_use.version() {
            let (found, in_use) = (ring.version(), in_use.version());
            return Err(format!("has version {found}, but version {in_use} is in use"));
        }
        Ok(ring)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use region_api::MasterKeys;
    use region_api::limits::PEER_PASS_STEP_MS;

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
        let file =
            KeyRingFile { path: PathBuf::new(), region: name("east"), peers: vec![name("west")] };
        let mut own = master(&["east", "west"]);
        let older = ring(&own, "east");
        own.version += 1;
        let in_use = NodeKeys::new(ring(&own, "east"));
        own.version += 1;
        file.check(ring(&own, "east"), Some(&in_use)).unwrap();
        for (ring, problem) in [
            (older, "has version 0, but version 1 is in use"),
            (ring(&own, "west"), "not the key ring of the region east"),
            (ring(&master(&["east"]), "east"), "no public keys of the region west"),
            (ring(&master(&["east", "west"]), "east"), "other master keys"),
        ] {
            let refused = file.check(ring, Some(&in_use)).unwrap_err();
            assert!(refused.contains(problem), "{refused}");
        }
    }

    #[test]
    fn a_remembered_pass_is_used_only_for_its_receiver_and_its_time() {
        let keys = NodeKeys::new(ring(&master(&["east", "west", "south"]), "east"));
        let later_ms = PEER_PASS_STEP_MS;
        for (to, now_ms) in [("west", 0), ("west", 1), ("south", 1), ("west", later_ms)] {
            let signed_now = PeerPass::new(name("east"), name(to), now_ms).sign(&keys);
            assert_eq!(keys.pass(&name("east"), &name(to), now_ms), signed_now);
        }
    }
}
