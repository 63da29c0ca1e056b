//! A simulated disk that loses unsynced writes, tears pages and fills up. A seed determines all
//! faults.

use std::{io, sync::Arc};

use arbiter_raft::store::{DiskStore, LogStoreError};
use parking_lot::Mutex;
use redb::{BackendError, StorageBackend};

/// SplitMix64: the same faults for the same seed.
#[derive(Debug)]
pub(crate) struct Dice(pub(crate) u64);

impl Dice {
    pub(crate) fn roll(&mut self) -> u64 {
        self.0 = self.0.wrapping_add(0x9E37_79B9_7F4A_7C15);
        let mut mixed = self.0;
        mixed = (mixed ^ (mixed >> 30)).wrapping_mul(0xBF58_476D_1CE4_E5B9);
        mixed = (mixed ^ (mixed >> 27)).wrapping_mul(0x94D0_49BB_1331_11EB);
        mixed ^ (mixed >> 31)
    }

    pub(crate) fn below(&mut self, bound: u64) -> u64 {
        self.roll() % bound
    }
}

/// A disk with faults.
#[derive(Debug, Default)]
pub(crate) struct Disk {
    /// The contents after a power failure.
    pub(crate) synced: Vec<u8>,
    /// The contents that the process sees.
    pub(crate) seen: Vec<u8>,
    /// Writes since the last sync, in order.
    writes: Vec<Write>,
    /// Number of writes and syncs until the power fails.
    pub(crate) power_fails_in: Option<u64>,
    /// Number of writes until the disk is full.
    pub(crate) full_in: Option<u64>,
    pub(crate) size_max_bytes: Option<u64>,
}

#[derive(Debug)]
pub(crate) enum Write {
    Bytes(u64, Vec<u8>),
    Length(u64),
}

impl Disk {
    fn event(&mut self) -> io::Result<()> {
        match &mut self.power_fails_in {
            Some(0) => Err(io::Error::other("the power is gone")),
            Some(left) => {
                *left -= 1;
                Ok(())
            }
            None => Ok(()),
        }
    }

    /// Simulates a power failure: any part of the unsynced writes may be on disk, in any order, and
    /// pages may be torn.
    pub(crate) fn cut(&mut self, dice: &mut Dice) {
        let mut left = std::mem::take(&mut self.synced);
        for write in self.writes.drain(..) {
            match (write, dice.below(3)) {
                (_, 0) => {}
                (Write::Length(length), _) => resize(&mut left, length as usize),
                (Write::Bytes(at, bytes), torn) => {
                    let reached = if torn == 1 {
                        bytes.len()
                    } else {
                        dice.below(bytes.len() as u64 + 1) as usize
                    };
                    put(&mut left, at, &bytes[..reached]);
                }
            }
        }
        self.seen = left.clone();
        self.synced = left;
        self.power_fails_in = None;
    }
}

/// Like `Vec::resize`, which writes byte by byte in unoptimised code.
fn resize(bytes: &mut Vec<u8>, length: usize) {
    bytes.truncate(length);
    bytes.extend_from_slice(&vec![0; length - bytes.len()]);
}

fn put(to: &mut Vec<u8>, at: u64, bytes: &[u8]) {
    let (from, end) = (at as usize, at as usize + bytes.len());
    if to.len() < end {
        resize(to, end);
    }
    to[from..end].copy_from_slice(bytes);
}

#[derive(Clone, Debug, Default)]
pub(crate) struct Backend(pub(crate) Arc<Mutex<Disk>>);

impl StorageBackend for Backend {
    fn len(&self) -> Result<u64, BackendError> {
        Ok(self.0.lock().seen.len() as u64)
    }

    fn read(&self, offset: u64, out: &mut [u8]) -> Result<(), BackendError> {
        let disk = self.0.lock();
        let bytes = disk.seen.get(offset as usize..offset as usize + out.len());
        out.copy_from_slice(bytes.ok_or_else(|| io::Error::from(io::ErrorKind::UnexpectedEof))?);
        Ok(())
    }

    fn set_len(&self, len: u64) -> Result<(), BackendError> {
        let mut disk = self.0.lock();
        disk.event()?;
        if disk.size_max_bytes.is_some_and(|most| len > most) {
            return Err(BackendError::Io(io::ErrorKind::StorageFull.into()));
        }
        resize(&mut disk.seen, len as usize);
        disk.writes.push(Write::Length(len));
        Ok(())
    }

    fn sync_data(&self) -> Result<(), BackendError> {
        let mut disk = self.0.lock();
        disk.event()?;
        disk.synced = disk.seen.clone();
        disk.writes.clear();
        Ok(())
    }

    fn write(&self, offset: u64, data: &[u8]) -> Result<(), BackendError> {
        let mut disk = self.0.lock();
        disk.event()?;
        match &mut disk.full_in {
            Some(0) => return Err(BackendError::Io(io::ErrorKind::StorageFull.into())),
            Some(left) => *left -= 1,
            None => {}
        }
        put(&mut disk.seen, offset, data);
        disk.writes.push(Write::Bytes(offset, data.to_vec()));
        Ok(())
    }
}

pub(crate) fn open(backend: &Backend) -> Result<DiskStore, LogStoreError> {
    DiskStore::open_backend(backend.clone())
}
