//! The master keys, from which the key ring of every region is derived. Only operators have them.
//!
//! A region's ring has its own secrets for sessions, reservation ids and tickets, the public keys
//! of the other regions, and the keys that hash people, which are the same everywhere. The secrets
//! of one region reveal neither those of another one nor the master keys.

use crate::key_pairs::{PrivateKey, PublicKey};
use crate::keys::region_keys::RegionKeys;
use crate::keys::{KeyId, KeyPurpose, KeyRing, KeyRingError, KeyRingFile};
use crate::names::RegionName;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use zeroize::Zeroizing;

/// The master keys and the regions that get a key ring.
#[derive(Debug, Clone)]
pub struct MasterKeys {
    /// A key that is added, activated or retired here changes in every region's ring.
    pub keys: KeyRing,
    /// Number of changes by operators. Nodes show which version they use, and refuse older ones.
    pub version: u32,
    regions: BTreeMap<RegionName, RegionDerivation>,
}

/// Input to the derivation of one region's keys, besides its name.
#[derive(Debug, Clone, Copy, Default, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
struct RegionDerivation {
    /// How often its session keys were revoked.
    revocations: u32,
}

#[derive(Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
struct MasterKeysFile {
    master: KeyRingFile,
    #[serde(default)]
    version: u32,
    regions: BTreeMap<RegionName, RegionDerivation>,
}

impl MasterKeys {
    /// Master keys without regions. See [`KeyRing::new`].
    pub fn new(secrets: &[[u8; 32]; 5]) -> Result<Self, KeyRingError> {
        Ok(Self { keys: KeyRing::new(secrets)?, version: 0, regions: BTreeMap::new() })
    }

    /// Reads the file. Its shape differs from that of a key ring, so that a node refuses it.
    pub fn from_json(json: &[u8]) -> Result<Self, KeyRingError> {
        let file: MasterKeysFile = serde_json::from_slice(json)?;
        Ok(Self {
            keys: KeyRing::from_file(file.master)?,
            version: file.version,
            regions: file.regions,
        })
    }

    /// Writes the file, which must be readable by its owner only.
    pub fn to_json(&self) -> Zeroizing<String> {
        let file = MasterKeysFile {
            master: self.keys.to_file(),
            version: self.version,
            regions: self.regions.clone(),
        };
        let json = serde_json::to_string_pretty(&file);
        Zeroizing::new(json.expect("a map of texts is always JSON"))
    }

    /// Adds a region, unless it is known.
    pub fn add_region(&mut self, region: &RegionName) {
        self.regions.entry(region.clone()).or_default();
    }

    /// Replaces all session keys of a region. Nodes with new rings refuse the sessions and the
    /// revocations that were signed with the earlier ones.
    pub fn revoke(&mut self, region: &RegionName) -> Result<(), KeyRingError> {
        let unknown = || KeyRingError::NoSuchRegion(region.clone());
        self.regions.get_mut(region).ok_or_else(unknown)?.revocations += 1;
        Ok(())
    }

    /// The key that signs archives. It changes with the master key for tickets, and no region can
    /// derive it.
    pub fn archive_key(&self) -> PrivateKey {
        self.archive_key_of(self.keys.current(KeyPurpose::Ticket)).expect("the current key exists")
    }

    /// The keys that check archives: one for each ticket key that is not retired.
    pub fn archive_public_keys(&self) -> Vec<PublicKey> {
        let ids = self.keys.key_ids(KeyPurpose::Ticket).into_iter();
        ids.filter_map(|id| Some(self.archive_key_of(id)?.public_key())).collect()
    }

    fn archive_key_of(&self, ticket_key: KeyId) -> Option<PrivateKey> {
        self.keys.derived_key(KeyPurpose::Ticket, ticket_key, "archives")
    }

    /// Derives the key rings of all regions.
    pub fn rings(&self) -> BTreeMap<RegionName, KeyRing> {
        let (mut rings, mut public_keys) = (BTreeMap::new(), BTreeMap::new());
        for (region, derivation) in &self.regions {
            let ring = self.keys.derive(region, derivation.revocations);
            public_keys.insert(region.clone(), ring.public_keys());
            rings.insert(region.clone(), ring);
        }
        for (region, ring) in &mut rings {
            let mut others = public_keys.clone();
            others.remove(region);
            ring.region = Some(RegionKeys::new(region.clone(), self.version, others));
        }
        rings
    }
}
