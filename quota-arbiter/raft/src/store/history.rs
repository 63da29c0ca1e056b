//! The history: committed entries before the beginning of the log. Compaction leaves them in place;
//! the oldest are removed when the history exceeds its size.

use std::{ops::RangeInclusive, sync::Arc};

use raft::eraftpb::{Entry, Snapshot};
use redb::{ReadableDatabase as _, ReadableTable, Table};

use super::{
    LogStoreError,
    disk::{BASE, DatabaseGuard, ENTRIES, HISTORY, RECORDS, SNAPSHOT, decoded, disk, opened},
};
use crate::limits::HISTORY_PAGE_MAX_BYTES;

/// The extent of the history.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct HistoryExtent {
    pub(super) first: u64,
    pub(super) bytes: u64,
    /// Last entry in the state that is kept for replaying; 0 if that is the last snapshot.
    pub(super) base: u64,
}

impl HistoryExtent {
    pub(super) fn read(
        records: &impl ReadableTable<&'static str, &'static [u8]>,
    ) -> Result<Self, LogStoreError> {
        let Some(sealed) = records.get(HISTORY).map_err(disk)? else {
            return Ok(Self { first: 1, bytes: 0, base: 0 });
        };
        match opened(sealed.value(), HISTORY)?.as_chunks::<8>() {
            // Written by a version that kept no such state.
            ([first, bytes], []) => Ok(Self {
                first: u64::from_be_bytes(*first),
                bytes: u64::from_be_bytes(*bytes),
                base: 0,
            }),
            ([first, bytes, base], []) => {
                let [first, bytes, base] =
                    [first, bytes, base].map(|number| u64::from_be_bytes(*number));
                Ok(Self { first, bytes, base })
            }
            _ => {
                Err(LogStoreError::Damaged("the history's extent is not three numbers".to_owned()))
            }
        }
    }

    pub(super) fn to_bytes(self) -> Vec<u8> {
        [self.first, self.bytes, self.base].map(u64::to_be_bytes).concat()
    }

    /// Adds compacted entries.
    pub(super) fn add(
        &mut self,
        entries: &Table<'_, u64, &'static [u8]>,
        indexes: RangeInclusive<u64>,
    ) -> Result<(), LogStoreError> {
        if indexes.is_empty() {
            return Ok(());
        }
        for item in entries.range(indexes).map_err(disk)? {
            self.bytes += item.map_err(disk)?.1.value().len() as u64;
        }
        Ok(())
    }

    /// Removes the oldest entries until the rest fits.
    pub(super) fn trim(
        &mut self,
        entries: &mut Table<'_, u64, &'static [u8]>,
        max: u64,
    ) -> Result<(), LogStoreError> {
        while self.bytes > max {
            let Some((index, length)) = oldest(entries)? else { break };
            entries.remove(index).map_err(disk)?;
            self.first = index + 1;
            self.bytes = self.bytes.saturating_sub(length);
        }
        Ok(())
    }
}

fn oldest(entries: &Table<'_, u64, &'static [u8]>) -> Result<Option<(u64, u64)>, LogStoreError> {
    let first = entries.first().map_err(disk)?;
    Ok(first.map(|(index, sealed)| (index.value(), sealed.value().len() as u64)))
}

/// Read access to the committed entries.
#[derive(Clone, Debug)]
pub struct LogHistory {
    database: Arc<DatabaseGuard>,
}

#[derive(Clone, Debug, PartialEq)]
pub struct HistoryPage {
    /// The first index that is still available.
    pub first_index: u64,
    /// Entries, in order.
    pub entries: Vec<Entry>,
    /// Continue after this index; `None` at the end.
    pub next_after: Option<u64>,
}

impl LogHistory {
    pub(super) fn new(database: Arc<DatabaseGuard>) -> Self {
        Self { database }
    }

    /// The oldest state from which the entries can be replayed, with the index of its last entry;
    /// `None` if the store is empty.
    ///
    /// # Errors
    /// If the disk fails or the store is damaged.
    pub fn base(&self) -> Result<Option<(u64, Vec<u8>)>, LogStoreError> {
        let transaction = self.database.get()?.begin_read().map_err(disk)?;
        let records = transaction.open_table(RECORDS).map_err(disk)?;
        let key = if HistoryExtent::read(&records)?.base > 0 { BASE } else { SNAPSHOT };
        let Some(sealed) = records.get(key).map_err(disk)? else { return Ok(None) };
        let snapshot = decoded::<Snapshot>(sealed.value(), key)?;
        Ok(Some((snapshot.get_metadata().index, snapshot.data)))
    }

    /// At most `most` entries after index `after`, up to `applied`. Large entries end the page
    /// earlier.
    ///
    /// # Errors
    /// If the disk fails or the store is damaged.
    pub fn page(
        &self,
        after: u64,
        applied: u64,
        most: usize,
    ) -> Result<HistoryPage, LogStoreError> {
        let transaction = self.database.get()?.begin_read().map_err(disk)?;
        let records = transaction.open_table(RECORDS).map_err(disk)?;
        let entries = transaction.open_table(ENTRIES).map_err(disk)?;
        let first_index = HistoryExtent::read(&records)?.first;
        let mut page = HistoryPage { first_index, entries: Vec::new(), next_after: None };
        let mut size_bytes = 0;
        for item in entries
            .range(after.saturating_add(1)..=applied.max(after.saturating_add(1)))
            .map_err(disk)?
        {
            let (index, sealed) = item.map_err(disk)?;
            if index.value() > applied {
                break;
            }
            if page.entries.len() >= most || size_bytes >= HISTORY_PAGE_MAX_BYTES {
                page.next_after = page.entries.last().map(|entry: &Entry| entry.index);
                break;
            }
            size_bytes += sealed.value().len();
            page.entries.push(decoded(sealed.value(), &format!("entry {}", index.value()))?);
        }
        Ok(page)
    }
}
