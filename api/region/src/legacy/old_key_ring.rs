//! The key ring of release afaddab, and the master keys that replace it.

use crate::keys::{FIRST_KEY, KeyPurpose, KeyRing, KeyRingError, PurposeKeysFile, SecretText};
use crate::master_keys::MasterKeys;
use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use serde::Deserialize;

/// Why the old key ring or `legacy-keys.json` was refused. Contains no secret.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum LegacyKeysError {
    /// The file or one of its keys is damaged.
    #[error(transparent)]
    Damaged(#[from] KeyRingError),
    /// A node was given the old key ring.
    #[error(
        "is a key ring of release afaddab; keep it, convert the installation with \
         `cargo ops upgrade`, and name this region's new ring here"
    )]
    Unconverted,
    /// A later release wrote the file.
    #[error("the file has format {0}, which needs a later release")]
    UnknownFormat(u32),
    /// The keys that hash people were rotated by hand. Concerts of release afaddab name no key, and
    /// so use the first one.
    #[error(
        "the current key of `{0}` must have the number 1: exchange the numbers in the old key ring \
         and set `current` to 1, which changes no hash"
    )]
    RotatedHashKey(KeyPurpose),
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct OldKeyRing {
    pub(super) reservation: PurposeKeysFile,
    pub(super) session: PurposeKeysFile,
    user: PurposeKeysFile,
    identity: PurposeKeysFile,
}

impl OldKeyRing {
    pub(super) fn from_json(json: &[u8]) -> Result<Self, KeyRingError> {
        Ok(serde_json::from_slice(json)?)
    }
}

/// Whether the file has the shape of a key ring of release afaddab.
pub fn is_old_key_ring(json: &[u8]) -> bool {
    OldKeyRing::from_json(json).is_ok()
}

/// Fails for a key ring of release afaddab, with advice for the node's operator.
pub fn refuse_old_key_ring(json: &[u8]) -> Result<(), LegacyKeysError> {
    if is_old_key_ring(json) { Err(LegacyKeysError::Unconverted) } else { Ok(()) }
}

/// Master keys, without regions, that hash people as the old ring did. All keys that sign come from
/// `new_secrets`; see [`KeyRing::new`].
///
/// The numbers of the old keys for ids and sessions stay, with new secrets, and the next number
/// signs. Retiring an old number thus ends the old texts and no others.
pub fn master_keys(
    old_ring_json: &[u8],
    new_secrets: &[[u8; 32]; 5],
) -> Result<MasterKeys, LegacyKeysError> {
    let old = OldKeyRing::from_json(old_ring_json)?;
    for (purpose, keys) in [(KeyPurpose::User, &old.user), (KeyPurpose::Identity, &old.identity)] {
        if keys.current != FIRST_KEY {
            return Err(LegacyKeysError::RotatedHashKey(purpose));
        }
    }

    let mut master = MasterKeys::new(new_secrets)?;
    let mut file = master.keys.to_file();
    file.reservation = replace_secrets(&old.reservation, &master.keys, KeyPurpose::Reservation)?;
    file.session = replace_secrets(&old.session, &master.keys, KeyPurpose::Session)?;
    file.user = old.user;
    file.identity = old.identity;
    master.keys = KeyRing::from_file(file)?;
    Ok(master)
}

/// Derives a secret from `seed` for each old number, and for the next one.
fn replace_secrets(
    old: &PurposeKeysFile,
    seed: &KeyRing,
    purpose: KeyPurpose,
) -> Result<PurposeKeysFile, KeyRingError> {
    let highest = old.keys.keys().copied().max().unwrap_or(FIRST_KEY);
    let current = highest.checked_add(1).ok_or(KeyRingError::Full { purpose })?;
    let keys = old.keys.keys().copied().chain([current]).map(|id| {
        let secret = seed.tag(purpose, FIRST_KEY, format!("key {id}").as_bytes());
        (id, SecretText(STANDARD.encode(secret.expect("a new ring has the first key"))))
    });
    Ok(PurposeKeysFile { current, keys: keys.collect() })
}
