//! The part of a key ring that names its region and has the public keys of the other regions.
//!
//! Checking an Ed25519 signature costs as much as a whole join, so correct ones are remembered. All
//! threads share that set, and lock it only for one lookup or insertion.

use super::KeyId;
use super::seal_error::SealError;
use crate::key_pairs::PublicKey;
use crate::limits;
use crate::names::RegionName;
use serde::{Deserialize, Serialize};
use sha2::{Digest as _, Sha256};
use std::collections::{BTreeMap, HashSet};
use std::sync::{Arc, Mutex, PoisonError};

/// The public keys of one region, by their numbers.
#[derive(Clone, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct RegionPublicKeys {
    pub(crate) session: BTreeMap<KeyId, PublicKey>,
    pub(crate) ticket: BTreeMap<KeyId, PublicKey>,
}

/// The region of a key ring, and the regions whose signatures it accepts.
#[derive(Clone, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct RegionKeys {
    pub(crate) name: RegionName,
    /// See [`crate::MasterKeys::version`].
    #[serde(default, skip_serializing_if = "is_zero")]
    pub(crate) version: u32,
    pub(crate) others: BTreeMap<RegionName, RegionPublicKeys>,
    /// SHA-256 of key, signature and text of the signatures that were found correct.
    #[serde(skip)]
    verified: Arc<Mutex<HashSet<[u8; 32]>>>,
}

/// Programs from before the first version of a ring refuse the field.
fn is_zero(version: &u32) -> bool {
    *version == 0
}

impl RegionKeys {
    pub(crate) fn new(
        name: RegionName,
        version: u32,
        others: BTreeMap<RegionName, RegionPublicKeys>,
    ) -> Self {
        Self { name, version, others, verified: Arc::default() }
    }

    /// Checks that another region has signed `text` with its session key of this number.
    pub(crate) fn verify(
        &self,
        signer: &RegionName,
        key: KeyId,
        text: &[u8],
        signature: &[u8; 64],
    ) -> Result<(), SealError> {
        let key = self.others.get(signer).and_then(|keys| keys.session.get(&key));
        let key = key.ok_or(SealError::UnknownKey)?;
        let digest = Sha256::new().chain_update(key.as_bytes()).chain_update(signature);
        let digest: [u8; 32] = digest.chain_update(text).finalize().into();
        let lock = || self.verified.lock().unwrap_or_else(PoisonError::into_inner);
        if lock().contains(&digest) {
            return Ok(());
        }
        if !key.has_signed(text, signature) {
            return Err(SealError::Forged);
        }
        let mut verified = lock();
        if verified.len() >= limits::VERIFIED_SIGNATURES_MAX {
            verified.clear();
        }
        verified.insert(digest);
        Ok(())
    }
}
