//! `legacy-keys.json`: the old secrets of ids and sessions, which only verify, and the reservations
//! that existed at the conversion.

use super::old_key_ring::{LegacyKeysError, OldKeyRing};
use crate::keys::{KeyPurpose, KeyRing, KeyRingError, PurposeKeys, PurposeKeysFile};
use crate::limits;
use crate::names::{ConcertName, RegionName, UserHash};
use crate::reservation_id::ReservationId;
use crate::seal::{self, SealKind};
use hmac::Mac as _;
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, HashSet};
use std::fmt;
use std::ops::RangeInclusive;
use uuid::Uuid;
use zeroize::Zeroizing;

/// Version of the file.
const FORMAT: u32 = 1;

/// The queue entries of one concert in one region at the conversion, numbered as in SQL.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ConvertedConcert {
    /// Region of the queue.
    pub region: RegionName,
    /// Concert of the queue.
    pub concert: ConcertName,
    /// Every entry with a reservation row, a deferred row or an undecided place, and its buyer.
    pub owners: Vec<(u64, UserHash)>,
    /// The entries that rejected ranges cover.
    pub rejected: Vec<RangeInclusive<u64>>,
}

/// The record of a reservation in the converted data. Quantity and tiers are not part of it, so
/// those in an old id are unproven.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ConvertedEntry {
    /// The entry belongs to the buyer in the id.
    Owned,
    /// The entry is in a rejected range, and its buyer is unknown.
    Rejected,
}

/// Verifies reservation ids and guests' tokens of release afaddab.
pub struct LegacyKeys {
    file: LegacyKeysFile,
    reservation: PurposeKeys,
    session: PurposeKeys,
    /// The owners of all entries.
    buyers: HashSet<Uuid>,
}

#[derive(Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
struct LegacyKeysFile {
    format: u32,
    converted_at_ms: u64,
    reservation: PurposeKeysFile,
    session: PurposeKeysFile,
    concerts: BTreeMap<ConcertName, BTreeMap<RegionName, ConvertedQueue>>,
}

#[derive(Deserialize)]
struct LegacyKeysFormat {
    format: u32,
}

#[derive(Default, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
struct ConvertedQueue {
    owners: BTreeMap<u64, Uuid>,
    rejected: Vec<RangeInclusive<u64>>,
}

impl LegacyKeys {
    /// Name of the file, beside the master keys.
    pub const FILE_NAME: &str = "legacy-keys.json";

    /// Takes the secrets of the old key ring. Accepts nothing until concerts are added.
    pub fn new(old_ring_json: &[u8], converted_at_ms: u64) -> Result<Self, LegacyKeysError> {
        let OldKeyRing { reservation, session, .. } = OldKeyRing::from_json(old_ring_json)?;
        let (format, concerts) = (FORMAT, BTreeMap::new());
        Self::from_file(LegacyKeysFile { format, converted_at_ms, reservation, session, concerts })
    }

    /// Reads the file.
    pub fn from_json(json: &[u8]) -> Result<Self, LegacyKeysError> {
        let mark: LegacyKeysFormat = serde_json::from_slice(json).map_err(KeyRingError::from)?;
        if mark.format != FORMAT {
            return Err(LegacyKeysError::UnknownFormat(mark.format));
        }
        Self::from_file(serde_json::from_slice(json).map_err(KeyRingError::from)?)
    }

    fn from_file(file: LegacyKeysFile) -> Result<Self, LegacyKeysError> {
        let reservation = PurposeKeys::from_file(KeyPurpose::Reservation, &file.reservation)?;
        let session = PurposeKeys::from_file(KeyPurpose::Session, &file.session)?;
        let queues = file.concerts.values().flat_map(BTreeMap::values);
        let buyers = queues.flat_map(|queue| queue.owners.values().copied()).collect();
        Ok(Self { file, reservation, session, buyers })
    }

    /// Writes the file, which must be readable by its owner only.
    pub fn to_json(&self) -> Zeroizing<String> {
        let json = serde_json::to_string(&self.file);
        Zeroizing::new(json.expect("maps of names and numbers are always JSON"))
    }

    /// Adds the entries of a concert in one region. Idempotent.
    pub fn add_concert(&mut self, concert: ConvertedConcert) {
        let ConvertedConcert { region, concert, owners, rejected } = concert;
        let queue = self.file.concerts.entry(concert).or_default().entry(region).or_default();
        queue.rejected = rejected;
        for (entry, owner) in owners {
            queue.owners.insert(entry, owner.to_uuid());
            self.buyers.insert(owner.to_uuid());
        }
    }

    /// Moves the time of the conversion forward, for a region that sold after the others stopped.
    pub fn extend_until(&mut self, converted_at_ms: u64) {
        self.file.converted_at_ms = self.file.converted_at_ms.max(converted_at_ms);
    }

    /// Whether any region had this concert at the conversion.
    pub fn has_concert(&self, concert: &ConcertName) -> bool {
        self.file.concerts.contains_key(concert)
    }

    /// Finds a reservation from before the conversion. `None` also for another buyer's entry.
    pub fn find_entry(&self, id: &ReservationId) -> Option<ConvertedEntry> {
        if !self.is_before_conversion(id.arrival_ms) {
            return None;
        }
        let queue = self.file.concerts.get(&id.concert)?.get(&id.region)?;
        let entry = u64::try_from(id.entry.to_i64()).ok()?;
        if let Some(owner) = queue.owners.get(&entry) {
            return (*owner == id.user.to_uuid()).then_some(ConvertedEntry::Owned);
        }
        let is_rejected = queue.rejected.iter().any(|range| range.contains(&entry));
        is_rejected.then_some(ConvertedEntry::Rejected)
    }

    pub(super) fn has_buyer(&self, buyer: UserHash) -> bool {
        self.buyers.contains(&buyer.to_uuid())
    }

    /// Allows for old servers whose clocks were ahead of the converting machine's.
    pub(super) fn is_before_conversion(&self, time_ms: u64) -> bool {
        time_ms <= self.file.converted_at_ms.saturating_add(limits::CLOCK_AHEAD_MAX_MS)
    }

    /// Returns the body of a text that an old key has sealed, unless `ring` has retired that key's
    /// number.
    pub(super) fn open<'a>(
        &self,
        kind: SealKind,
        text: &str,
        ring: &KeyRing,
        buffer: &'a mut [u8],
    ) -> Option<&'a [u8]> {
        let sealed = seal::decode(kind, text, buffer).ok()?;
        let (purpose, keys) = match kind {
            SealKind::Reservation => (KeyPurpose::Reservation, &self.reservation),
            _ => (KeyPurpose::Session, &self.session),
        };
        let hmac = keys.keyed_hmac(sealed.key)?.chain_update(sealed.message);
        hmac.verify_truncated_left(sealed.tag).ok()?;
        ring.key_ids(purpose).contains(&sealed.key).then_some(sealed.body)
    }
}

impl fmt::Debug for LegacyKeys {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("LegacyKeys").field("buyers", &self.buyers.len()).finish_non_exhaustive()
    }
}
