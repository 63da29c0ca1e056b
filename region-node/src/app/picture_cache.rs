//! The pictures that were read last. Reads use one database connection at a time, so that neither a
//! crowd nor invented addresses can take connections from the sale.

use bytes::Bytes;
use common::http::Refusal;
use parking_lot::RwLock;
use region_api::{PictureId, PictureSize};
use std::collections::{HashMap, VecDeque};
use store::db::Db;
use tokio::sync::{Mutex, Semaphore};

use crate::limits;

type PictureKey = (PictureId, PictureSize);

/// JPEG files in memory.
pub(crate) struct PictureCache {
    cached: RwLock<CachedPictures>,
    waiting: Semaphore,
    reading: Mutex<()>,
}

#[derive(Default)]
struct CachedPictures {
    files: HashMap<PictureKey, Bytes>,
    oldest_first: VecDeque<PictureKey>,
    size_bytes: usize,
}

impl Default for PictureCache {
    fn default() -> Self {
        let waiting = Semaphore::new(limits::PICTURE_READS_WAITING_MAX);
        Self { cached: RwLock::default(), waiting, reading: Mutex::new(()) }
    }
}

impl PictureCache {
    /// A file, from memory if possible.
    pub(crate) async fn get(&self, db: &Db, key: PictureKey) -> Result<Bytes, Refusal> {
        if let Some(file) = self.find(key) {
            return Ok(file);
        }
        let busy = || Refusal::overloaded("too many pictures are being read");
        let _place = self.waiting.try_acquire().map_err(|_| busy())?;
        let turn = tokio::time::timeout(limits::PICTURE_TIMEOUT, self.reading.lock());
        let _turn = turn.await.map_err(|_| busy())?;
        if let Some(file) = self.find(key) {
            return Ok(file);
        }

        let stored = inventory::pictures::load(db, key.0, key.1).await?;
        let file = Bytes::from(stored.ok_or_else(|| Refusal::not_found("picture"))?);
        self.cached.write().add(key, file.clone());
        Ok(file)
    }

    fn find(&self, key: PictureKey) -> Option<Bytes> {
        self.cached.read().files.get(&key).cloned()
    }
}

impl CachedPictures {
    fn add(&mut self, key: PictureKey, file: Bytes) {
        self.size_bytes += file.len();
        self.files.insert(key, file);
        self.oldest_first.push_back(key);
        while self.size_bytes > limits::CACHED_PICTURES_MAX_BYTES
            && let Some(oldest) = self.oldest_first.pop_front()
        {
            self.size_bytes -= self.files.remove(&oldest).map_or(0, |file| file.len());
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_oldest_file_leaves_a_full_cache() {
        let cache = PictureCache::default();
        let half = Bytes::from(vec![0_u8; limits::CACHED_PICTURES_MAX_BYTES / 2]);
        let keys = [1, 2, 3].map(|byte: u8| (PictureId::of(&[byte]), PictureSize::Full));
        for key in keys {
            cache.cached.write().add(key, half.clone());
        }
        assert_eq!(keys.map(|key| cache.find(key).is_some()), [false, true, true]);
    }
}
