//! Converts a store of release afaddab (format 1), which has the same tables but no disk id.
//!
//! Invariant: the store's path always names a whole store. The new one is written beside it and
//! replaces it in one rename, after the old one has got a second name.

use std::{
    fs, io,
    os::unix::fs::{MetadataExt as _, chown},
    path::{Path, PathBuf},
};

use common::files::sync_folder_of;
use prost::Message as _;
use raft::eraftpb::{Entry, EntryType, Snapshot};
use redb::{
    Database, DatabaseError, ReadTransaction, ReadableDatabase, ReadableTable as _,
    WriteTransaction,
};
use thiserror::Error;

use super::{
    DiskStore, LogStore as _, LogStoreError,
    disk::{
        BASE, ENTRIES, EXTENT, FORMAT, FORMAT_VERSION, HISTORY, RECORDS, SNAPSHOT, decoded, disk,
        no_panic, opened, put, reading, sealed,
    },
    history::HistoryExtent,
};
use crate::limits::DISK_CACHE_SIZE_BYTES;

const OLD_FORMAT: &str = "1";

/// Converts the state machine's bytes. A result may depend on nothing but its input, because each
/// member is converted alone.
#[derive(Clone, Copy)]
pub struct ContentConverters {
    /// Converts the data of a log entry.
    pub entry: fn(&[u8]) -> Result<Vec<u8>, String>,
    /// Converts the data of a snapshot.
    pub snapshot: fn(&[u8]) -> Result<Vec<u8>, String>,
}

/// Why a step of the conversion was not done.
#[derive(Debug, Error)]
pub enum LogConversionError {
    /// The file does not exist.
    #[error(
        "there is no such log. Check `data_dir`: a relative path starts at the configuration's \
         folder. An arbiter that never ran needs no conversion"
    )]
    Missing,
    /// Another process has opened the file.
    #[error("the log is in use; stop the arbiter first")]
    InUse,
    /// The old file is still the only one.
    #[error("the log is not converted yet; run `ops upgrade` without --finish first")]
    NotConverted,
    /// The file is damaged.
    #[error(
        "the log cannot be converted: {0}. Its entries were not changed. Keep the folder, and \
         replace this member with the programs of release afaddab before the upgrade"
    )]
    Unreadable(String),
    /// The disk failed.
    #[error("{0}. Nothing is lost; check free space and permissions, then repeat the command")]
    Disk(String),
    /// A later release wrote the file.
    #[error("the log has format version {0}; use the release that wrote it")]
    UnknownFormat(String),
}

impl From<LogStoreError> for LogConversionError {
    fn from(error: LogStoreError) -> Self {
        match error {
            LogStoreError::Disk(cause) => match cause.downcast_ref::<redb::Error>() {
                Some(redb::Error::DatabaseAlreadyOpen) => Self::InUse,
                _ => Self::Disk(cause.to_string()),
            },
            LogStoreError::Damaged(problem) => Self::Unreadable(problem),
            LogStoreError::OtherVersion { found, .. } => Self::UnknownFormat(found),
        }
    }
}

/// The next step for an operator whose store has another format.
pub(super) fn format_advice(found: &str) -> &'static str {
    match found {
        OLD_FORMAT => {
            "stop all arbiters, and convert these data of release afaddab with `ops upgrade`, or \
             on each arbiter's machine with `quota-arbiter --config FILE upgrade`"
        }
        _ => "and start that release here",
    }
}

/// The name under which the old store is kept.
pub fn kept_file(path: &Path) -> PathBuf {
    path.with_added_extension("afaddab")
}

/// Converts a store, and returns whether it had the old format. A dry run discards the new store.
///
/// # Errors
/// [`LogConversionError`]; the call can be repeated.
pub fn convert_store(
    path: &Path,
    converters: ContentConverters,
    dry_run: bool,
) -> Result<bool, LogConversionError> {
    require_file(path)?;
    let was_old = no_panic(|| {
        // Its lock keeps arbiters and other conversions away until the files are switched.
        let database = open_database(path, dry_run).map_err(reading)?;
        let old = database.begin_read().map_err(reading)?;
        if !has_old_format(&old)? {
            return Ok(false);
        }

        let new = path.with_added_extension("converting");
        remove_if_present(&new).map_err(disk)?;
        let mut result = write_store(&old, &new, converters);
        if result.is_ok() && !dry_run {
            result = switch_files(path, &new).map_err(disk);
        }
        result.and(remove_if_present(&new).map_err(disk)).map(|_| true)
    })?;
    Ok(was_old)
}

/// Removes the old store, also while the arbiter runs. Returns whether there was one.
///
/// # Errors
/// [`LogConversionError`]; the call can be repeated.
pub fn remove_kept_file(path: &Path) -> Result<bool, LogConversionError> {
    require_file(path)?;
    let is_old = no_panic(|| {
        let database = open_database(path, true).map_err(reading)?;
        let store = database.begin_read().map_err(reading)?;
        has_old_format(&store)
    });
    match is_old.map_err(LogConversionError::from) {
        Ok(true) => Err(LogConversionError::NotConverted),
        Ok(false) | Err(LogConversionError::InUse) => {
            remove_if_present(&kept_file(path)).map_err(|error| disk(error).into())
        }
        Err(error) => Err(error),
    }
}

fn require_file(path: &Path) -> Result<(), LogConversionError> {
    path.try_exists().map_err(disk)?.then_some(()).ok_or(LogConversionError::Missing)
}

fn open_database(path: &Path, read_only: bool) -> Result<Box<dyn ReadableDatabase>, DatabaseError> {
    let mut builder = Database::builder();
    builder.set_cache_size(DISK_CACHE_SIZE_BYTES);
    if read_only {
        match builder.open_read_only(path) {
            // The arbiter was killed, and only a writer can rebuild redb's list of free pages.
            Err(DatabaseError::RepairAborted) => {}
            other => return Ok(Box::new(other?)),
        }
    }
    Ok(Box::new(builder.open(path)?))
}

fn has_old_format(store: &ReadTransaction) -> Result<bool, LogStoreError> {
    let records = store.open_table(RECORDS).map_err(reading)?;
    let record = records.get(FORMAT).map_err(reading)?;
    let record =
        record.ok_or_else(|| LogStoreError::Damaged("the format is missing".to_owned()))?;
    let found = String::from_utf8_lossy(opened(record.value(), FORMAT)?).into_owned();
    let supported = String::from_utf8_lossy(FORMAT_VERSION).into_owned();
    if found != OLD_FORMAT && found != supported {
        return Err(LogStoreError::OtherVersion { found, supported });
    }
    Ok(found == OLD_FORMAT)
}

/// Creates a store with a new disk id, fills it, and checks it as a starting arbiter does.
fn write_store(
    old: &ReadTransaction,
    path: &Path,
    converters: ContentConverters,
) -> Result<(), LogStoreError> {
    drop(DiskStore::open(path)?);

    let database = Database::builder().set_cache_size(DISK_CACHE_SIZE_BYTES).open(path);
    let database = database.map_err(disk)?;
    let new = database.begin_write().map_err(disk)?;
    copy_entries(old, &new, converters)?;
    copy_records(old, &new, converters)?;
    measure_history(&new)?;
    new.commit().map_err(disk)?;
    drop(database);

    DiskStore::open(path)?.load().map(|_| ())
}

fn copy_entries(
    old: &ReadTransaction,
    new: &WriteTransaction,
    converters: ContentConverters,
) -> Result<(), LogStoreError> {
    let old_entries = old.open_table(ENTRIES).map_err(reading)?;
    let mut entries = new.open_table(ENTRIES).map_err(disk)?;
    for item in old_entries.iter().map_err(reading)? {
        let (index, record) = item.map_err(reading)?;
        let name = format!("entry {}", index.value());
        let mut entry = decoded::<Entry>(record.value(), &name)?;
        if entry.get_entry_type() == EntryType::EntryNormal && !entry.data.is_empty() {
            entry.data = (converters.entry)(&entry.data)
                .map_err(|problem| LogStoreError::Damaged(format!("{name}: {problem}")))?;
        }
        entries.insert(index.value(), sealed(&entry.encode_to_vec()).as_slice()).map_err(disk)?;
    }
    Ok(())
}

fn copy_records(
    old: &ReadTransaction,
    new: &WriteTransaction,
    converters: ContentConverters,
) -> Result<(), LogStoreError> {
    let old_records = old.open_table(RECORDS).map_err(reading)?;
    let mut records = new.open_table(RECORDS).map_err(disk)?;
    for item in old_records.iter().map_err(reading)? {
        let (key, record) = item.map_err(reading)?;
        let key = key.value();
        if key == SNAPSHOT || key == BASE {
            let mut snapshot = decoded::<Snapshot>(record.value(), key)?;
            snapshot.data =
                (converters.snapshot)(&snapshot.data).map_err(LogStoreError::Damaged)?;
            put(&mut records, key, &snapshot.encode_to_vec())?;
        } else if key != FORMAT {
            put(&mut records, key, opened(record.value(), key)?)?;
        }
    }
    Ok(())
}

/// Converted entries have other sizes.
fn measure_history(new: &WriteTransaction) -> Result<(), LogStoreError> {
    let entries = new.open_table(ENTRIES).map_err(disk)?;
    let mut records = new.open_table(RECORDS).map_err(disk)?;
    let extent = records.get(EXTENT).map_err(disk)?.map(|record| record.value().to_vec());
    // A new member may not have received anything yet.
    let Some(extent) = extent else { return Ok(()) };
    let last = opened(&extent, EXTENT)?.first_chunk::<8>().copied().map_or(0, u64::from_be_bytes);

    let mut history = HistoryExtent { bytes: 0, ..HistoryExtent::read(&records)? };
    history.add(&entries, 0..=last)?;
    put(&mut records, HISTORY, &history.to_bytes())
}

fn switch_files(path: &Path, new: &Path) -> io::Result<()> {
    // An administrator may convert the store of a service's user.
    let old = fs::metadata(path)?;
    if fs::metadata(new)?.uid() != old.uid() {
        chown(new, Some(old.uid()), Some(old.gid()))?;
    }
    fs::set_permissions(new, old.permissions())?;
    fs::File::open(new)?.sync_all()?;

    let kept = kept_file(path);
    remove_if_present(&kept)?;
    fs::hard_link(path, &kept)?;
    sync_folder_of(path)?;

    fs::rename(new, path)?;
    sync_folder_of(path)
}

fn remove_if_present(path: &Path) -> io::Result<bool> {
    match fs::remove_file(path) {
        Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(false),
        other => other.map(|()| true),
    }
}
