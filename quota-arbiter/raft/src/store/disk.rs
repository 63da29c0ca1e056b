//! The log store on disk, in a redb database.
//!
//! Each record carries its own digest, because a page can decay long after it was written. The
//! first and the last index are recorded too, so that a log with a gap or a missing end is noticed.

use std::{panic::AssertUnwindSafe, path::Path, sync::Arc};

use common::files::sync_folder_of;
use prost::Message as _;
use raft::eraftpb::{Entry, HardState, Snapshot};
use redb::{
    Database, Durability, ReadableDatabase, ReadableTable as _, ReadableTableMetadata,
    StorageBackend, TableDefinition,
};
use sha2::{Digest, Sha256};

use super::{
    DiskId, LogStore, LogStoreError, StoredRaftState, WriteBatch,
    history::{HistoryExtent, LogHistory},
};
use crate::limits::{DISK_CACHE_SIZE_BYTES, HISTORY_SIZE_DEFAULT_BYTES};

pub(super) const ENTRIES: TableDefinition<'_, u64, &[u8]> = TableDefinition::new("entries");
pub(super) const RECORDS: TableDefinition<'_, &str, &[u8]> = TableDefinition::new("records");

const HARD_STATE: &str = "hard_state";
pub(super) const SNAPSHOT: &str = "snapshot";
/// Key of the state from which the history can be replayed, unless that is the last snapshot.
pub(super) const BASE: &str = "base";
/// Key of three numbers: index and term of the entry before the log, and the last index.
pub(super) const EXTENT: &str = "extent";
/// Key of the extent of the history, see [`HistoryExtent`].
pub(super) const HISTORY: &str = "history";
/// Key of the format version. It is written first, so a store without it is damaged.
pub(super) const FORMAT: &str = "format";
pub(super) const FORMAT_VERSION: &[u8] = b"2";
/// Key of the [`DiskId`], written together with the format version.
const DISK_ID: &str = "disk_id";
/// Records in a store without a log.
const FIRST_RECORDS: u64 = 2;
const DIGEST_SIZE_BYTES: usize = 8;

type Records<'a> = redb::Table<'a, &'static str, &'static [u8]>;

/// Closes the database without a panic. redb writes its list of free pages when it is closed, and
/// panics if it finds damage then.
#[derive(Debug)]
pub(super) struct DatabaseGuard(Option<Database>);

impl DatabaseGuard {
    pub(super) fn get(&self) -> Result<&Database, LogStoreError> {
        self.0.as_ref().ok_or_else(|| LogStoreError::Damaged("the database is closed".to_owned()))
    }
}

impl Drop for DatabaseGuard {
    fn drop(&mut self) {
        let database = self.0.take();
        if std::panic::catch_unwind(AssertUnwindSafe(move || drop(database))).is_err() {
            // Persisted data is not affected.
            tracing::error!("store.close_failed");
        }
    }
}

/// A redb database with a node's raft state.
pub struct DiskStore {
    database: Arc<DatabaseGuard>,
    extent: Option<[u64; 3]>,
    /// Written with the next batch that must be persisted at once.
    waiting: Option<HardState>,
    history_size_max_bytes: u64,
}

pub(super) fn disk(error: impl std::error::Error + Send + Sync + 'static) -> LogStoreError {
    LogStoreError::Disk(Box::new(error))
}

impl DiskStore {
    /// Opens the store in a file, or creates it.
    ///
    /// # Errors
    /// If the disk fails or the store is damaged.
    pub fn open(path: &Path) -> Result<Self, LogStoreError> {
        if !path.exists() {
            Self::create(path)?;
        }
        Self::guarded(|| Database::builder().set_cache_size(DISK_CACHE_SIZE_BYTES).open(path))
    }

    /// Creates an empty store under another name and renames it. A power failure in between must
    /// not leave a file that looks like a damaged log.
    fn create(path: &Path) -> Result<(), LogStoreError> {
        let unfinished = path.with_added_extension("unfinished");
        if unfinished.exists() {
            std::fs::remove_file(&unfinished).map_err(disk)?;
        }
        drop(Self::guarded(|| Database::create(&unfinished))?.begin()?);
        std::fs::rename(&unfinished, path).map_err(disk)?;
        sync_folder_of(path).map_err(disk)
    }

    /// Opens or creates a store in any storage. For tests, whose storage fails on purpose.
    ///
    /// # Errors
    /// As [`DiskStore::open`].
    pub fn open_backend(backend: impl StorageBackend) -> Result<Self, LogStoreError> {
        let new = backend.len().map_err(disk)? == 0;
        let store = Self::guarded(|| Database::builder().create_with_backend(backend))?;
        if new { store.begin() } else { Ok(store) }
    }

    /// Creates the tables, so that a store without tables is known to be damaged.
    fn begin(self) -> Result<Self, LogStoreError> {
        let transaction = self.database.get()?.begin_write().map_err(disk)?;
        {
            transaction.open_table(ENTRIES).map_err(disk)?;
            let mut records = transaction.open_table(RECORDS).map_err(disk)?;
            put(&mut records, FORMAT, FORMAT_VERSION)?;
            put(&mut records, DISK_ID, &DiskId::random().to_bytes())?;
        }
        transaction.commit().map_err(disk)?;
        Ok(self)
    }

    /// Sets the size of the history: the committed entries kept behind the last snapshot.
    #[must_use]
    pub fn with_history_size(mut self, history_size_max_bytes: u64) -> Self {
        self.history_size_max_bytes = history_size_max_bytes;
        self
    }

    /// Read access to the committed entries, from any thread.
    pub fn history(&self) -> LogHistory {
        LogHistory::new(self.database.clone())
    }

    fn guarded(
        open: impl FnOnce() -> Result<Database, redb::DatabaseError>,
    ) -> Result<Self, LogStoreError> {
        let database = no_panic(|| open().map_err(reading))?;
        let (database, history_size_max_bytes) =
            (Arc::new(DatabaseGuard(Some(database))), HISTORY_SIZE_DEFAULT_BYTES);
        Ok(Self { database, extent: None, waiting: None, history_size_max_bytes })
    }

    fn write(&self, batch: &WriteBatch, extent: [u64; 3]) -> Result<(), LogStoreError> {
        let mut transaction = self.database.get()?.begin_write().map_err(disk)?;
        transaction.set_durability(Durability::Immediate).map_err(disk)?;
        // Never leaves both copies of redb's root uncertain, at the price of a second sync.
        transaction.set_two_phase_commit(true);
        {
            let mut entries = transaction.open_table(ENTRIES).map_err(disk)?;
            let mut records = transaction.open_table(RECORDS).map_err(disk)?;
            let mut history = HistoryExtent::read(&records)?;
            let before = self.extent.unwrap_or_default()[0];
            if let Some(snapshot) = &batch.install {
                // The entries between the old log and the snapshot are missing here, so the history
                // begins anew.
                entries.retain(|_, _| false).map_err(disk)?;
                put(&mut records, SNAPSHOT, &snapshot.encode_to_vec())?;
                records.remove(BASE).map_err(disk)?;
                history = HistoryExtent { first: extent[0] + 1, bytes: 0, base: 0 };
            }
            if let Some(first) = batch.entries.first() {
                entries.retain_in(first.index.., |_, _| false).map_err(disk)?;
            }
            for entry in &batch.entries {
                entries
                    .insert(entry.index, sealed(&entry.encode_to_vec()).as_slice())
                    .map_err(disk)?;
            }
            if let Some((snapshot, _)) = &batch.compact {
                if history.base == 0 {
                    history.base = keep_as_base(&mut records)?;
                }
                put(&mut records, SNAPSHOT, &snapshot.encode_to_vec())?;
                // The compacted entries stay in place and become history.
                history.add(&entries, before + 1..=extent[0])?;
                history.trim(&mut entries, self.history_size_max_bytes)?;
                if history.first > history.base + 1 {
                    records.remove(BASE).map_err(disk)?;
                    history.base = 0;
                }
            }
            put(&mut records, HISTORY, &history.to_bytes())?;
            put(&mut records, HARD_STATE, &batch.hard_state.encode_to_vec())?;
            put(&mut records, EXTENT, &extent.map(u64::to_be_bytes).concat())?;
        }
        transaction.commit().map_err(disk)
    }

    /// Extent of the log after this batch.
    fn extent_after(&self, batch: &WriteBatch) -> Result<[u64; 3], LogStoreError> {
        let [mut before, mut term, mut last] = self.extent.unwrap_or_default();
        if let Some(snapshot) = &batch.install {
            (before, term, last) = (
                snapshot.get_metadata().index,
                snapshot.get_metadata().term,
                snapshot.get_metadata().index,
            );
        }
        if let Some(entry) = batch.entries.last() {
            last = entry.index;
        }
        if let Some((_, keep_from)) = batch.compact
            && keep_from > before + 1
        {
            before = (keep_from - 1).min(last);
            term = self.term_at(before, batch)?;
        }
        Ok([before, term, last])
    }

    fn term_at(&self, index: u64, batch: &WriteBatch) -> Result<u64, LogStoreError> {
        if let Some(entry) = batch.entries.iter().find(|entry| entry.index == index) {
            return Ok(entry.term);
        }
        let transaction = self.database.get()?.begin_read().map_err(disk)?;
        let entries = transaction.open_table(ENTRIES).map_err(disk)?;
        let sealed = entries.get(index).map_err(disk)?;
        let sealed =
            sealed.ok_or_else(|| LogStoreError::Damaged(format!("entry {index} is missing")))?;
        Ok(decoded::<Entry>(sealed.value(), &format!("entry {index}"))?.term)
    }
}

pub(super) fn put(records: &mut Records<'_>, key: &str, value: &[u8]) -> Result<(), LogStoreError> {
    records.insert(key, sealed(value).as_slice()).map(|_| ()).map_err(disk)
}

/// Keeps the last snapshot, which is about to be replaced, as the beginning of the history. Returns
/// the index of its last entry.
fn keep_as_base(records: &mut Records<'_>) -> Result<u64, LogStoreError> {
    let Some(sealed) = records.get(SNAPSHOT).map_err(disk)?.map(|sealed| sealed.value().to_vec())
    else {
        return Ok(0);
    };
    let snapshot = decoded::<Snapshot>(&sealed, SNAPSHOT)?;
    records.insert(BASE, sealed.as_slice()).map_err(disk)?;
    Ok(snapshot.get_metadata().index)
}

impl LogStore for DiskStore {
    fn disk_id(&self) -> Result<DiskId, LogStoreError> {
        let transaction = self.database.get()?.begin_read().map_err(reading)?;
        let records = transaction.open_table(RECORDS).map_err(reading)?;
        let sealed = records.get(DISK_ID).map_err(reading)?;
        let id = sealed.map(|sealed| opened(sealed.value(), DISK_ID).map(DiskId::from_bytes));
        let id = id.transpose()?.flatten();
        id.ok_or_else(|| LogStoreError::Damaged(format!("the {DISK_ID} is missing")))
    }

    fn load(&mut self) -> Result<Option<StoredRaftState>, LogStoreError> {
        no_panic(|| self.read_all())
    }

    fn persist(&mut self, batch: &WriteBatch) -> Result<(), LogStoreError> {
        // Only the commit index changed. Raft can learn it again, so it need not be persisted at
        // once.
        if !batch.sync
            && batch.entries.is_empty()
            && batch.install.is_none()
            && batch.compact.is_none()
        {
            self.waiting = Some(batch.hard_state.clone());
            return Ok(());
        }
        let extent = self.extent_after(batch)?;
        self.write(batch, extent)?;
        self.extent = Some(extent);
        self.waiting = None;
        Ok(())
    }
}

impl DiskStore {
    fn read_all(&mut self) -> Result<Option<StoredRaftState>, LogStoreError> {
        let transaction = self.database.get()?.begin_read().map_err(reading)?;
        let records = transaction.open_table(RECORDS).map_err(reading)?;
        let record = |key: &str| -> Result<Vec<u8>, LogStoreError> {
            let sealed = records.get(key).map_err(reading)?;
            let sealed =
                sealed.ok_or_else(|| LogStoreError::Damaged(format!("the {key} is missing")))?;
            Ok(opened(sealed.value(), key)?.to_vec())
        };
        let format = record(FORMAT)?;
        if format != FORMAT_VERSION {
            let text = |version| String::from_utf8_lossy(version).into_owned();
            let (found, supported) = (text(&format), text(FORMAT_VERSION));
            return Err(LogStoreError::OtherVersion { found, supported });
        }
        let entries = transaction.open_table(ENTRIES).map_err(reading)?;
        if records.len().map_err(reading)? == FIRST_RECORDS
            && entries.is_empty().map_err(reading)?
        {
            return Ok(None);
        }
        let extent = record(EXTENT)?;
        let (numbers, rest) = extent.as_chunks::<8>();
        let [before, term, last] = match numbers {
            [before, term, last] if rest.is_empty() => {
                [before, term, last].map(|number| u64::from_be_bytes(*number))
            }
            _ => return Err(LogStoreError::Damaged("the extent is not three numbers".to_owned())),
        };
        let hard_state = decode::<HardState>(&record(HARD_STATE)?, HARD_STATE)?;
        let snapshot = if before > 0 || records.get(SNAPSHOT).map_err(reading)?.is_some() {
            decode::<Snapshot>(&record(SNAPSHOT)?, SNAPSHOT)?
        } else {
            Snapshot::default()
        };
        let mut log = Vec::new();
        for item in entries.range(before + 1..).map_err(reading)? {
            let (index, sealed) = item.map_err(reading)?;
            let name = format!("entry {}", index.value());
            let entry = decoded::<Entry>(sealed.value(), &name)?;
            let expected = before + 1 + log.len() as u64;
            if entry.index != expected || index.value() != expected {
                return Err(LogStoreError::Damaged(format!(
                    "entry {expected} is missing, {} follows",
                    index.value()
                )));
            }
            log.push(entry);
        }
        let reached = before + log.len() as u64;
        if reached != last {
            return Err(LogStoreError::Damaged(format!(
                "the log ends at {reached} and should reach {last}"
            )));
        }
        if hard_state.commit > last.max(snapshot.get_metadata().index) {
            return Err(LogStoreError::Damaged(format!(
                "{} are committed, the log ends at {last}",
                hard_state.commit
            )));
        }
        self.extent = Some([before, term, last]);
        Ok(Some(StoredRaftState { hard_state, snapshot, before: (before, term), entries: log }))
    }
}

impl Drop for DiskStore {
    /// Writes the last commit index, so that the next start need not learn it again.
    fn drop(&mut self) {
        if let (Some(hard_state), Some(extent)) = (self.waiting.take(), self.extent)
            && let Err(error) =
                self.write(&WriteBatch { hard_state, ..WriteBatch::default() }, extent)
        {
            tracing::debug!(%error, "store.last_commit_not_written");
        }
    }
}

/// Turns panics of redb about damaged pages into errors that tell the operator what to do.
pub(super) fn no_panic<T>(
    work: impl FnOnce() -> Result<T, LogStoreError>,
) -> Result<T, LogStoreError> {
    std::panic::catch_unwind(AssertUnwindSafe(work)).unwrap_or_else(|_| {
        Err(LogStoreError::Damaged(
            "the database's own pages are damaged (see the message before this one)".to_owned(),
        ))
    })
}

/// Prepends a digest.
pub(super) fn sealed(value: &[u8]) -> Vec<u8> {
    let digest = Sha256::digest(value);
    [&digest[..DIGEST_SIZE_BYTES], value].concat()
}

pub(super) fn opened<'a>(sealed: &'a [u8], name: &str) -> Result<&'a [u8], LogStoreError> {
    let (digest, value) = sealed
        .split_at_checked(DIGEST_SIZE_BYTES)
        .ok_or_else(|| LogStoreError::Damaged(format!("the record of {name} is cut short")))?;
    if Sha256::digest(value)[..DIGEST_SIZE_BYTES] != *digest {
        return Err(LogStoreError::Damaged(format!(
            "the record of {name} does not match its digest"
        )));
    }
    Ok(value)
}

fn decode<T: prost::Message + Default>(value: &[u8], name: &str) -> Result<T, LogStoreError> {
    T::decode(value)
        .map_err(|error| LogStoreError::Damaged(format!("the record of {name}: {error}")))
}

pub(super) fn decoded<T: prost::Message + Default>(
    sealed: &[u8],
    name: &str,
) -> Result<T, LogStoreError> {
    decode(opened(sealed, name)?, name)
}

/// Distinguishes a failing disk from damaged data.
pub(super) fn reading(error: impl Into<redb::Error>) -> LogStoreError {
    match error.into() {
        // Not a database, or a truncated one.
        redb::Error::Io(error)
            if matches!(
                error.kind(),
                std::io::ErrorKind::InvalidData | std::io::ErrorKind::UnexpectedEof
            ) =>
        {
            LogStoreError::Damaged(error.to_string())
        }
        error @ (redb::Error::Io(_)
        | redb::Error::PreviousIo
        | redb::Error::DatabaseAlreadyOpen) => disk(error),
        damage => LogStoreError::Damaged(damage.to_string()),
    }
}
