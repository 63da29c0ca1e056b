//! Backups of the replicated state, and the first state of a cluster restored from one.
//!
//! A restored cluster does not know what was granted after the backup. It therefore begins a new
//! incarnation and grants nothing until every region has registered and reported its tickets.

use std::collections::BTreeMap;

use arbiter_api::ReplyMeta;
use arbiter_raft::{raft::StateMachine as _, store::StoredRaftState};
use arbiter_state::read_version;
use arbiter_state::{
    log_entry::{MemberAddress, UnreadableEntry},
    state::{ReplicatedState, RestoreRefused, SnapshotError},
};
use quota_protocol::{ChannelId, Incarnation, RegionId};
use raft::eraftpb::EntryType;
use region_api::Timestamp;
use rustls::{RootCertStore, sign::CertifiedKey};
use serde::{Deserialize, Serialize};
use sha2::{Digest, Sha256};
use thiserror::Error;

use crate::backup_signature::{BackupSignature, SignatureRefused};

/// Version of the file format. Version 1 had no signature.
const VERSION: u32 = 2;

/// A backup file.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct StateBackup {
    version: u32,
    /// The arbiter that made it; absent if it was made from a stopped arbiter's log.
    meta: Option<ReplyMeta>,
    /// SHA-256 of `snapshot` in hexadecimal.
    sha256: String,
    /// Covers all other fields.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    signature: Option<BackupSignature>,
    snapshot: String,
}

/// Why a backup cannot be made or used.
#[derive(Debug, Error)]
pub enum BackupError {
    /// The file is no backup.
    #[error("the file is no backup of arbiters: {0}")]
    Format(#[from] serde_json::Error),
    /// Written by a later version.
    #[error(
        "the backup has version {0}, but this program knows versions up to {VERSION}: use the \
         newer program"
    )]
    Version(u32),
    /// Truncated or changed.
    #[error("the backup does not match its digest: it was truncated or changed. Take another copy")]
    Damaged,
    /// Written by version 1.
    #[error(
        "the backup has no signature, so anybody who could write the file could change every \
         total. If you trust the file, restore it with --accept-unverified"
    )]
    Unsigned,
    /// Changed, or signed under another authority.
    #[error(
        "the backup is not signed by an arbiter of the configured authority: {0}. Take another \
         copy. If the authority was replaced since and you trust the file, restore it with \
         --accept-unverified"
    )]
    Signature(#[from] SignatureRefused),
    /// The arbiter's key cannot sign.
    #[error("the backup could not be signed: {0}")]
    NotSigned(#[from] rustls::Error),
    /// The state in the backup cannot be read.
    #[error(transparent)]
    Snapshot(#[from] SnapshotError),
    /// A log entry behind the snapshot cannot be read.
    #[error(transparent)]
    Entry(#[from] UnreadableEntry),
    /// The issuer refuses to begin a recovery.
    #[error(transparent)]
    NotRestored(#[from] RestoreRefused),
}

fn digest(text: impl AsRef<[u8]>) -> String {
    hex::encode(Sha256::digest(text))
}

impl StateBackup {
    /// A backup of a running arbiter's [`ReplicatedState::to_json`], not signed yet.
    pub fn of(meta: ReplyMeta, snapshot: &[u8]) -> Self {
        Self::new(Some(meta), snapshot)
    }

    fn new(meta: Option<ReplyMeta>, snapshot: &[u8]) -> Self {
        let snapshot = String::from_utf8_lossy(snapshot).into_owned();
        Self { version: VERSION, meta, sha256: digest(&snapshot), signature: None, snapshot }
    }

    /// Signs the backup with an arbiter's TLS key.
    ///
    /// # Errors
    /// If the key supports none of the usual signature schemes.
    pub fn signed(self, key: &CertifiedKey) -> Result<Self, BackupError> {
        let now = Timestamp::from_datetime(std::time::SystemTime::now().into());
        let signature = BackupSignature::new(key, now, &self.signed_digest())?;
        Ok(Self { signature: Some(signature), ..self })
    }

    /// Checks that an arbiter of this authority made the backup and that it is unchanged.
    ///
    /// # Errors
    /// [`BackupError::Unsigned`] or [`BackupError::Signature`]
    pub fn verify(&self, authority: &RootCertStore) -> Result<(), BackupError> {
        let signature = self.signature.as_ref().ok_or(BackupError::Unsigned)?;
        Ok(signature.verify(authority, &self.signed_digest())?)
    }

    fn signed_digest(&self) -> String {
        // Serialising plain data into memory cannot fail.
        let signed = (self.version, &self.meta, &self.sha256);
        digest(serde_json::to_vec(&signed).unwrap_or_default())
    }

    /// A backup of a stopped arbiter's committed log entries, not signed yet.
    ///
    /// # Errors
    /// If its log cannot be read.
    pub(crate) fn of_stored(stored: &StoredRaftState) -> Result<Self, BackupError> {
        let mut state = ReplicatedState::default();
        let taken = stored.snapshot.get_metadata().index;
        if taken > 0 {
            state.restore(&stored.snapshot.data)?;
        }
        let committed = stored.entries.iter().filter(|entry| {
            let normal = entry.get_entry_type() == EntryType::EntryNormal && !entry.data.is_empty();
            normal && entry.index > taken && entry.index <= stored.hard_state.commit
        });
        for entry in committed {
            state.apply(&entry.data)?;
        }
        Ok(Self::new(None, &state.to_json()))
    }

    /// Reads a backup file and checks its digest.
    ///
    /// # Errors
    /// If the file is damaged or no backup.
    pub fn read(bytes: &[u8]) -> Result<Self, BackupError> {
        let version = read_version(bytes)?;
        if version > VERSION {
            return Err(BackupError::Version(version));
        }
        let backup: Self = serde_json::from_slice(bytes)?;
        if digest(&backup.snapshot) == backup.sha256 {
            Ok(backup)
        } else {
            Err(BackupError::Damaged)
        }
    }

    /// The contents of the file.
    pub(crate) fn to_bytes(&self) -> Vec<u8> {
        // Serialising plain data into memory cannot fail.
        serde_json::to_vec(self).unwrap_or_default()
    }

    /// The first state of a restored cluster with this arbiter as its only member. `last` is the
    /// latest incarnation that the operator knows of, `chance` a random number: see
    /// [`ReplicatedState::restored`]. `channels` are the configured ones.
    ///
    /// # Errors
    /// If the state cannot be read or the recovery does not begin.
    pub fn restore(
        &self,
        (id, address): (u64, MemberAddress),
        (last, chance): (Incarnation, u32),
        regions: &[RegionId],
        channels: &[ChannelId],
    ) -> Result<StoredRaftState, BackupError> {
        let mut state =
            ReplicatedState::restored(self.snapshot.as_bytes(), last, chance, regions.to_vec())?;
        state.await_channels(channels.iter().copied());
        state.replace_members(BTreeMap::from([(id, address)]));
        Ok(StoredRaftState::first(vec![id], state.snapshot()))
    }
}

#[cfg(test)]
mod tests {
    use rcgen::{BasicConstraints, CertificateParams, IsCa, Issuer, KeyPair, SanType};

    use super::*;

    /// An authority, and a key that it certified for this role.
    fn signer(role: &str) -> (RootCertStore, CertifiedKey) {
        let mut params = CertificateParams::default();
        params.is_ca = IsCa::Ca(BasicConstraints::Unconstrained);
        let key = KeyPair::generate().unwrap();
        let mut authority = RootCertStore::empty();
        authority.add(params.self_signed(&key).unwrap().der().clone()).unwrap();
        let issuer = Issuer::new(params, key);
        let mut params = CertificateParams::default();
        params.subject_alt_names = vec![SanType::URI(role.try_into().unwrap())];
        let key = KeyPair::generate().unwrap();
        let certificate = params.signed_by(&key, &issuer).unwrap().der().clone();
        let der = rustls::pki_types::PrivatePkcs8KeyDer::from(key.serialize_der());
        let provider = common::server::crypto_provider();
        (authority, CertifiedKey::from_der(vec![certificate], der.into(), &provider).unwrap())
    }

    #[test]
    fn a_backup_is_accepted_only_as_an_arbiter_signed_it() {
        let (authority, key) = signer("boxoffice://arbiter/2");
        let unsigned = StateBackup::of(meta(), &ReplicatedState::default().snapshot());
        assert!(matches!(unsigned.verify(&authority), Err(BackupError::Unsigned)));
        let signed = unsigned.clone().signed(&key).unwrap();
        let read = StateBackup::read(&signed.to_bytes()).unwrap();
        read.verify(&authority).unwrap();
        fn refused(backup: &StateBackup, authority: &RootCertStore) {
            assert!(matches!(backup.verify(authority), Err(BackupError::Signature(_))));
        }
        refused(&read, &signer("boxoffice://arbiter/2").0);
        let snapshot = read.snapshot.replace("\"concerts_version\":0", "\"concerts_version\":1");
        refused(&StateBackup { sha256: digest(&snapshot), snapshot, ..read.clone() }, &authority);
        refused(&StateBackup { meta: None, ..read }, &authority);
        let (authority, region) = signer("boxoffice://region/east");
        refused(&unsigned.signed(&region).unwrap(), &authority);
    }

    fn meta() -> ReplyMeta {
        ReplyMeta { node: 1, term: 1, index: 1, as_of: Timestamp::from_ms(0) }
    }

    #[test]
    fn a_backup_is_restored_frozen_and_under_a_new_incarnation() {
        let bytes = StateBackup::of(meta(), &ReplicatedState::default().snapshot()).to_bytes();
        let backup = StateBackup::read(&bytes).unwrap();
        let address = MemberAddress {
            peer_url: "https://a".to_owned(),
            operator_url: "https://b".to_owned(),
        };
        let east: RegionId = "east".parse().unwrap();
        let stored =
            backup.restore((4, address), (Incarnation::default(), 7), &[east], &[]).unwrap();
        let mut state = ReplicatedState::default();
        state.restore(&stored.snapshot.data).unwrap();
        assert!(state.issuer().recovering().unwrap().contains(&east));
        assert_eq!(state.members().keys().copied().collect::<Vec<_>>(), [4]);
        assert!(state.issuer().incarnation() > Incarnation::default());
    }

    #[test]
    fn a_changed_backup_is_refused() {
        let text = String::from_utf8(
            StateBackup::of(meta(), &ReplicatedState::default().snapshot()).to_bytes(),
        )
        .unwrap();
        let changed = text.replace("concerts_version\\\":0", "concerts_version\\\":1");
        assert_ne!(text, changed);
        assert!(matches!(StateBackup::read(changed.as_bytes()), Err(BackupError::Damaged)));
        assert!(matches!(
            StateBackup::read(&text.as_bytes()[..text.len() / 2]),
            Err(BackupError::Format(_))
        ));
        assert!(matches!(StateBackup::read(br#"{"version":99}"#), Err(BackupError::Version(99))));
    }
}
