//! The key ring: secrets by purpose, one that signs and older ones that still verify; and the keyed
//! hashes that replace user ids and identity documents. Each region has a ring of its own, derived
//! from the [`MasterKeys`](crate::MasterKeys).
//!
//! `Debug` shows no secret, dropped secrets are wiped, and comparisons take constant time. Ticket
//! limits compare hashes, so a concert keeps the keys for `user` and `identity` that it was created
//! with: see [`ConcertHasher`].

pub(crate) mod region_keys;
pub(crate) mod seal_error;

use crate::key_pairs::{PrivateKey, PublicKey};
use crate::limits;
use crate::names::{ConcertName, IdentityHash, RegionName, UserHash};
use crate::user_id::UserId;
use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use hmac::{Hmac, KeyInit as _, Mac as _};
use region_keys::{RegionKeys, RegionPublicKeys};
use serde::{Deserialize, Serialize};
use sha2::Sha256;
use std::any::Any;
use std::collections::BTreeMap;
use std::fmt;
use std::panic::RefUnwindSafe;
use std::sync::Arc;
use subtle::ConstantTimeEq as _;
use zeroize::{Zeroize as _, Zeroizing};

/// Purpose of a key. Every key has exactly one.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub enum KeyPurpose {
    /// Signs reservation ids.
    Reservation,
    /// Signs session tokens, recovery tokens, challenges and revocations.
    Session,
    /// Hashes user ids.
    User,
    /// Hashes identity documents.
    Identity,
    /// Signs ticket codes and the lists for doors.
    Ticket,
}

impl KeyPurpose {
    /// All purposes, in the order of the key ring's file.
    pub const ALL: [KeyPurpose; 5] =
        [Self::Reservation, Self::Session, Self::User, Self::Identity, Self::Ticket];

    /// The spelling in the key ring's file.
    pub fn as_str(self) -> &'static str {
        match self {
            KeyPurpose::Reservation => "reservation",
            KeyPurpose::Session => "session",
            KeyPurpose::User => "user",
            KeyPurpose::Identity => "identity",
            KeyPurpose::Ticket => "ticket",
        }
    }
}

impl fmt::Display for KeyPurpose {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.as_str())
    }
}

/// Number of a key within its purpose, 1..=255. Part of every text that is signed with the key.
pub type KeyId = u8;

/// The key that a new ring has for each purpose.
pub const FIRST_KEY: KeyId = 1;

/// Why a key ring or a change to it was refused. Contains no secret.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum KeyRingError {
    /// The file is not JSON of the expected shape.
    #[error("the key file is not JSON of the expected shape (line {line}, column {column})")]
    Malformed {
        /// Line, from 1.
        line: usize,
        /// Column, from 1.
        column: usize,
    },
    /// A secret is not base64, too short or too long.
    #[error("key {key} of {purpose}: a secret is base64 of 32 to 64 random bytes")]
    BadSecret {
        purpose: KeyPurpose,
        /// Number of the key.
        key: KeyId,
    },
    /// The purpose has no key of this number, or the number is 0.
    #[error("{purpose} has no key {key}")]
    NoSuchKey {
        /// Purpose that was searched.
        purpose: KeyPurpose,
        /// Number that was searched for.
        key: KeyId,
    },
    /// Two keys have the same secret. Not allowed across purposes either: a signature for one
    /// purpose would be valid for the other.
    #[error("key {key} of {purpose} repeats another key's secret")]
    Repeated {
        /// Purpose of the second key.
        purpose: KeyPurpose,
        /// Number of the second key.
        key: KeyId,
    },
    /// The purpose has the highest possible number of keys, or no key number is left.
    #[error("{purpose} has as many keys as it may have; retire one first")]
    Full {
        /// Purpose that is full.
        purpose: KeyPurpose,
    },
    /// The key that signs cannot be retired.
    #[error("key {key} of {purpose} is the current one; activate another one first")]
    Current {
        purpose: KeyPurpose,
        /// Number of the key.
        key: KeyId,
    },
    /// The master keys have no region of this name.
    #[error("the master keys have no region {0}")]
    NoSuchRegion(RegionName),
}

/// Drops the parser's message, which may quote a secret.
impl From<serde_json::Error> for KeyRingError {
    fn from(error: serde_json::Error) -> Self {
        Self::Malformed { line: error.line(), column: error.column() }
    }
}

#[derive(Clone)]
struct SigningKey {
    id: KeyId,
    secret: Zeroizing<Vec<u8>>,
    /// HMAC state after the key was mixed in. A copy of it saves two hash blocks per signature.
    keyed_hmac: Hmac<Sha256>,
    /// Derived from the secret. Makes the signatures that doors and other regions check.
    private_key: PrivateKey,
}

#[derive(Clone)]
pub(crate) struct PurposeKeys {
    /// Number of the key that signs.
    current: KeyId,
    keys: Vec<SigningKey>,
}

/// The secrets that sign tokens and ids. All nodes of a region use the same file.
#[derive(Clone)]
pub struct KeyRing {
    /// Indexed by [`KeyPurpose`].
    purposes: [PurposeKeys; 5],
    /// `None` in the master keys.
    pub(crate) region: Option<RegionKeys>,
    pub(crate) earlier_release: Option<Arc<dyn EarlierRelease>>,
}

/// The data that [`crate::legacy`] attaches to a ring. A trait, because that module builds on this
/// one.
pub(crate) trait EarlierRelease: Any + Send + Sync + RefUnwindSafe {
    /// Whether the text is an old id of a converted reservation in the ring's region.
    fn has_issued_id(&self, text: &str, ring: &KeyRing) -> bool;
}

/// A secret as base64.
#[derive(Serialize, Deserialize)]
#[serde(transparent)]
pub(crate) struct SecretText(pub(crate) String);

impl Drop for SecretText {
    fn drop(&mut self) {
        self.0.zeroize();
    }
}

#[derive(Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct PurposeKeysFile {
    pub(crate) current: KeyId,
    pub(crate) keys: BTreeMap<KeyId, SecretText>,
}

#[derive(Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct KeyRingFile {
    pub(crate) reservation: PurposeKeysFile,
    pub(crate) session: PurposeKeysFile,
    pub(crate) user: PurposeKeysFile,
    pub(crate) identity: PurposeKeysFile,
    ticket: PurposeKeysFile,
    #[serde(skip_serializing_if = "Option::is_none")]
    region: Option<RegionKeys>,
}

impl KeyRing {
    /// Creates a ring with key 1 for every purpose. `secrets` must be random, in the order of
    /// [`KeyPurpose::ALL`].
    pub fn new(secrets: &[[u8; 32]; 5]) -> Result<KeyRing, KeyRingError> {
        let keys = |purpose: KeyPurpose| {
            let secret = Zeroizing::new(secrets[purpose as usize].to_vec());
            Ok::<_, KeyRingError>(PurposeKeys {
                current: FIRST_KEY,
                keys: vec![SigningKey::new(purpose, FIRST_KEY, secret)?],
            })
        };
        let [a, b, c, d, e] = KeyPurpose::ALL.map(keys);
        KeyRing { purposes: [a?, b?, c?, d?, e?], region: None, earlier_release: None }
            .check_distinct()
    }

    /// Reads the key ring's file.
    pub fn from_json(json: &[u8]) -> Result<KeyRing, KeyRingError> {
        Self::from_file(serde_json::from_slice(json)?)
    }

    pub(crate) fn from_file(file: KeyRingFile) -> Result<KeyRing, KeyRingError> {
        let purposes = [
            PurposeKeys::from_file(KeyPurpose::Reservation, &file.reservation)?,
            PurposeKeys::from_file(KeyPurpose::Session, &file.session)?,
            PurposeKeys::from_file(KeyPurpose::User, &file.user)?,
            PurposeKeys::from_file(KeyPurpose::Identity, &file.identity)?,
            PurposeKeys::from_file(KeyPurpose::Ticket, &file.ticket)?,
        ];
        KeyRing { purposes, region: file.region, earlier_release: None }.check_distinct()
    }

    /// Writes the key ring's file. It must be readable by its owner only.
    pub fn to_json(&self) -> Zeroizing<String> {
        let json = serde_json::to_string_pretty(&self.to_file());
        Zeroizing::new(json.expect("a map of texts is always JSON"))
    }

    pub(crate) fn to_file(&self) -> KeyRingFile {
        let file = |purpose: KeyPurpose| {
            let keys = &self.purposes[purpose as usize];
            let texts =
                keys.keys.iter().map(|key| (key.id, SecretText(STANDARD.encode(&*key.secret))));
            PurposeKeysFile { current: keys.current, keys: texts.collect() }
        };
        KeyRingFile {
            reservation: file(KeyPurpose::Reservation),
            session: file(KeyPurpose::Session),
            user: file(KeyPurpose::User),
            identity: file(KeyPurpose::Identity),
            ticket: file(KeyPurpose::Ticket),
            region: self.region.clone(),
        }
    }

    /// Derives the secrets of a region from master keys. Keys that hash people stay the same.
    pub(crate) fn derive(&self, region: &RegionName, revocations: u32) -> KeyRing {
        let mut derived = self.clone();
        for (purpose, label) in [
            (KeyPurpose::Reservation, format!("region {region}")),
            (KeyPurpose::Session, format!("region {region} {revocations}")),
            (KeyPurpose::Ticket, format!("region {region}")),
        ] {
            for key in &mut derived.purposes[purpose as usize].keys {
                let secret = Zeroizing::new(derive_secret(&key.keyed_hmac, &label).to_vec());
                *key = SigningKey::new(purpose, key.id, secret).expect("32 bytes are a secret");
            }
        }
        derived
    }

    pub(crate) fn public_keys(&self) -> RegionPublicKeys {
        let of = |purpose: KeyPurpose| {
            let keys = self.purposes[purpose as usize].keys.iter();
            keys.map(|key| (key.id, key.private_key.public_key())).collect()
        };
        RegionPublicKeys { session: of(KeyPurpose::Session), ticket: of(KeyPurpose::Ticket) }
    }

    /// The id of the installation, which is no secret. It is derived from the first key for people,
    /// which all regions share and which is never retired. `None` if the ring lacks that key.
    pub fn installation_id(&self) -> Option<String> {
        let key = self.purposes[KeyPurpose::User as usize].find(FIRST_KEY)?;
        let id = first_half(key.keyed_hmac.clone().chain_update("installation id"));
        Some(format!("{:032x}", u128::from_be_bytes(id)))
    }

    /// The region that this ring was derived for.
    pub fn region(&self) -> Option<&RegionName> {
        self.region.as_ref().map(|region| &region.name)
    }

    /// The version of the master keys that this ring was derived from.
    pub fn version(&self) -> u32 {
        self.region.as_ref().map_or(0, |region| region.version)
    }

    /// Whether this is another region, whose public keys are in the ring.
    pub fn has_other_region(&self, other: &RegionName) -> bool {
        self.region.as_ref().is_some_and(|region| region.others.contains_key(other))
    }

    /// The Ed25519 key that signs now.
    pub fn private_key(&self, purpose: KeyPurpose) -> &PrivateKey {
        let keys = &self.purposes[purpose as usize];
        &keys.find(keys.current).expect("the current key exists").private_key
    }

    /// An Ed25519 key for another use, derived from a key of the ring; `None` if that does not
    /// exist.
    pub(crate) fn derived_key(
        &self,
        purpose: KeyPurpose,
        key: KeyId,
        label: &str,
    ) -> Option<PrivateKey> {
        Some(PrivateKey::from_seed(&derive_secret(&self.keyed_hmac(purpose, key)?, label)))
    }

    /// The public keys of ticket codes, by region.
    pub fn ticket_keys(&self) -> BTreeMap<RegionName, Vec<PublicKey>> {
        let Some(region) = &self.region else { return BTreeMap::new() };
        let own = (region.name.clone(), self.public_keys());
        let all = region.others.clone().into_iter().chain([own]);
        all.map(|(name, keys)| (name, keys.ticket.into_values().collect())).collect()
    }

    /// Adds a key and returns its number. With `activate` it signs from now on; the older keys
    /// still verify.
    ///
    /// Every region must know a key before the first region signs with it: add it everywhere
    /// without `activate`, then call [`KeyRing::activate`].
    pub fn rotate(
        &mut self,
        purpose: KeyPurpose,
        secret: &[u8; 32],
        activate: bool,
    ) -> Result<KeyId, KeyRingError> {
        let keys = &self.purposes[purpose as usize];
        let highest = keys.keys.iter().map(|key| key.id).max().unwrap_or(0);
        let id = highest.checked_add(1).ok_or(KeyRingError::Full { purpose })?;
        if keys.keys.len() >= limits::KEYS_PER_PURPOSE_MAX {
            return Err(KeyRingError::Full { purpose });
        }
        let key = SigningKey::new(purpose, id, Zeroizing::new(secret.to_vec()))?;
        let mut changed = self.clone();
        changed.purposes[purpose as usize].keys.push(key);
        if activate {
            changed.purposes[purpose as usize].current = id;
        }
        *self = changed.check_distinct()?;
        Ok(id)
    }

    /// Signs with this key from now on.
    pub fn activate(&mut self, purpose: KeyPurpose, key: KeyId) -> Result<(), KeyRingError> {
        let keys = &mut self.purposes[purpose as usize];
        keys.find(key).ok_or(KeyRingError::NoSuchKey { purpose, key })?;
        keys.current = key;
        Ok(())
    }

    /// Removes an older key. Texts that were signed with it are refused from now on.
    pub fn retire(&mut self, purpose: KeyPurpose, key: KeyId) -> Result<(), KeyRingError> {
        let keys = &mut self.purposes[purpose as usize];
        keys.find(key).ok_or(KeyRingError::NoSuchKey { purpose, key })?;
        if keys.current == key {
            return Err(KeyRingError::Current { purpose, key });
        }
        keys.keys.retain(|kept| kept.id != key);
        Ok(())
    }

    /// Number of the key that signs.
    pub fn current(&self, purpose: KeyPurpose) -> KeyId {
        self.purposes[purpose as usize].current
    }

    /// Numbers of all keys of a purpose.
    pub fn key_ids(&self, purpose: KeyPurpose) -> Vec<KeyId> {
        self.purposes[purpose as usize].keys.iter().map(|key| key.id).collect()
    }

    /// Computes the HMAC of `message`; `None` if the key does not exist.
    pub(crate) fn tag(&self, purpose: KeyPurpose, key: KeyId, message: &[u8]) -> Option<[u8; 32]> {
        let hmac = self.keyed_hmac(purpose, key)?.chain_update(message);
        Some(hmac.finalize().into_bytes().into())
    }

    /// Whether `tag` is the first half of the HMAC of `message`; `None` if the key does not exist.
    pub(crate) fn verify(
        &self,
        purpose: KeyPurpose,
        key: KeyId,
        message: &[u8],
        tag: &[u8; 16],
    ) -> Option<bool> {
        let hmac = self.keyed_hmac(purpose, key)?.chain_update(message);
        Some(hmac.verify_truncated_left(tag).is_ok())
    }

    fn keyed_hmac(&self, purpose: KeyPurpose, key: KeyId) -> Option<Hmac<Sha256>> {
        self.purposes[purpose as usize].keyed_hmac(key)
    }

    /// Refuses a ring in which two keys have the same secret.
    fn check_distinct(self) -> Result<KeyRing, KeyRingError> {
        let mut earlier: Vec<&SigningKey> = Vec::new();
        for purpose in KeyPurpose::ALL {
            for key in &self.purposes[purpose as usize].keys {
                if earlier.iter().any(|other| bool::from(other.secret.ct_eq(&key.secret))) {
                    return Err(KeyRingError::Repeated { purpose, key: key.id });
                }
                earlier.push(key);
            }
        }
        Ok(self)
    }
}

impl fmt::Debug for KeyRing {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let mut map = f.debug_map();
        for purpose in KeyPurpose::ALL {
            let (current, ids) = (self.current(purpose), self.key_ids(purpose));
            map.entry(&purpose, &format_args!("current {current}, keys {ids:?}"));
        }
        map.finish()
    }
}

impl PurposeKeys {
    pub(crate) fn from_file(
        purpose: KeyPurpose,
        file: &PurposeKeysFile,
    ) -> Result<Self, KeyRingError> {
        let key = |(&id, text): (&KeyId, &SecretText)| {
            let secret = STANDARD.decode(&text.0);
            let secret = secret.map_err(|_| KeyRingError::BadSecret { purpose, key: id })?;
            SigningKey::new(purpose, id, Zeroizing::new(secret))
        };
        let keys = file.keys.iter().map(key).collect::<Result<Vec<_>, _>>()?;
        let keys = PurposeKeys { current: file.current, keys };
        if keys.find(keys.current).is_none() {
            return Err(KeyRingError::NoSuchKey { purpose, key: keys.current });
        }
        if keys.keys.len() > limits::KEYS_PER_PURPOSE_MAX {
            return Err(KeyRingError::Full { purpose });
        }
        Ok(keys)
    }

    pub(crate) fn keyed_hmac(&self, id: KeyId) -> Option<Hmac<Sha256>> {
        self.find(id).map(|key| key.keyed_hmac.clone())
    }

    fn find(&self, id: KeyId) -> Option<&SigningKey> {
        self.keys.iter().find(|key| key.id == id)
    }
}

impl SigningKey {
    fn new(
        purpose: KeyPurpose,
        id: KeyId,
        secret: Zeroizing<Vec<u8>>,
    ) -> Result<SigningKey, KeyRingError> {
        if id == 0 {
            return Err(KeyRingError::NoSuchKey { purpose, key: id });
        }
        let bad_secret = || KeyRingError::BadSecret { purpose, key: id };
        if !(limits::SECRET_MIN_BYTES..=limits::SECRET_MAX_BYTES).contains(&secret.len()) {
            return Err(bad_secret());
        }
        let keyed_hmac = Hmac::new_from_slice(&secret).map_err(|_| bad_secret())?;
        let private_key = PrivateKey::from_seed(&derive_secret(&keyed_hmac, "private key"));
        Ok(SigningKey { id, secret, keyed_hmac, private_key })
    }
}

/// No published HMAC reveals the result: labels begin with a letter, and sealed texts never do.
fn derive_secret(key: &Hmac<Sha256>, label: &str) -> Zeroizing<[u8; 32]> {
    Zeroizing::new(key.clone().chain_update(label).finalize().into_bytes().into())
}

/// Hashes the buyers of one concert, with the keys `user` and `identity` of the same number.
pub struct ConcertHasher<'a> {
    user: &'a SigningKey,
    identity: &'a SigningKey,
}

impl<'a> ConcertHasher<'a> {
    /// Fails if the ring lacks the concert's keys.
    pub fn new(ring: &'a KeyRing, key: KeyId) -> Result<Self, KeyRingError> {
        let find = |purpose: KeyPurpose| {
            let found = ring.purposes[purpose as usize].find(key);
            found.ok_or(KeyRingError::NoSuchKey { purpose, key })
        };
        Ok(Self { user: find(KeyPurpose::User)?, identity: find(KeyPurpose::Identity)? })
    }

    /// The hash that replaces a user id in reservation ids, queues and databases.
    pub fn user(&self, user: &UserId) -> UserHash {
        hash_user(self.user, user)
    }

    /// The hash that replaces an identity document.
    ///
    /// `identity` is the client's hash of the document. The server hashes it again, so that a
    /// leaked database reveals no documents, and neither does a comparison of two concerts.
    pub fn identity(&self, concert: &ConcertName, identity: &str) -> IdentityHash {
        hash_identity(self.identity, concert, identity)
    }
}

/// The hash of a user with the active key, for data that belongs to no concert. The user id cannot
/// be computed from it without the key.
pub fn user_hash(ring: &KeyRing, user: &UserId) -> UserHash {
    let keys = &ring.purposes[KeyPurpose::User as usize];
    hash_user(keys.find(keys.current).expect("the current key exists"), user)
}

/// The hashes of a user with every key of the ring. Rows from before a key rotation contain an
/// older hash.
pub fn user_hashes(ring: &KeyRing, user: &UserId) -> impl Iterator<Item = UserHash> {
    ring.purposes[KeyPurpose::User as usize].keys.iter().map(|key| hash_user(key, user))
}

/// Whether `hash` is the hash of `user` with any key of the ring, so that buyers keep the
/// reservations that they made before a rotation.
pub fn user_matches_hash(ring: &KeyRing, user: &UserId, hash: UserHash) -> bool {
    user_hashes(ring, user).any(|other| bool::from(other.0.ct_eq(&hash.0)))
}

fn hash_user(key: &SigningKey, user: &UserId) -> UserHash {
    // The first byte keeps a guest and a subject of the same 16 bytes apart.
    let (kind, id): (u8, &[u8]) = match user {
        UserId::Guest(id) => (0, id),
        UserId::Subject(subject) => (1, subject.as_str().as_bytes()),
    };
    UserHash(first_half(key.keyed_hmac.clone().chain_update([kind]).chain_update(id)))
}

/// Whether `hash` is the hash of `identity` with any key of the ring: a ticket may have been bought
/// before a rotation.
pub fn identity_matches_hash(
    ring: &KeyRing,
    concert: &ConcertName,
    identity: &str,
    hash: IdentityHash,
) -> bool {
    let mut keys = ring.purposes[KeyPurpose::Identity as usize].keys.iter();
    keys.any(|key| bool::from(hash_identity(key, concert, identity).0.ct_eq(&hash.0)))
}

fn hash_identity(key: &SigningKey, concert: &ConcertName, identity: &str) -> IdentityHash {
    // The zero byte ends the name: "ab" + "c" and "a" + "bc" must differ.
    let hmac = key.keyed_hmac.clone().chain_update(concert.as_str()).chain_update([0]);
    IdentityHash(first_half(hmac.chain_update(identity)))
}

fn first_half(hmac: Hmac<Sha256>) -> [u8; 16] {
    let tag: [u8; 32] = hmac.finalize().into_bytes().into();
    std::array::from_fn(|index| tag[index])
}
