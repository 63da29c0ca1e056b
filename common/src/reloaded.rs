//! Values that follow their files while a server runs: certificates, key rings and payment secrets.
//!
//! One thread for each value looks at the files, and ends after the last handle was dropped.
//! Readers take no lock. If changed files cannot be used, for instance between the arrival of a
//! certificate and that of its key, the previous value stays.

use std::fmt::Display;
use std::os::unix::fs::MetadataExt as _;
use std::path::PathBuf;
use std::sync::Arc;

use arc_swap::{ArcSwap, Guard};
use sha2::{Digest as _, Sha256};
use zeroize::Zeroizing;

use crate::config::ConfigError;
use crate::limits::FILE_RELOAD_INTERVAL;

/// Logs that changed files are in use, or why they are not. Called once for each change.
pub type ReloadLog<T> = fn(Result<&T, &dyn Display>);

/// Handle of a value that is replaced when its files change. Cheap to clone.
#[derive(Debug)]
pub struct Reloaded<T>(Arc<ArcSwap<T>>);

impl<T> Clone for Reloaded<T> {
    fn clone(&self) -> Self {
        Self(self.0.clone())
    }
}

impl<T: Send + Sync + 'static> Reloaded<T> {
    /// Calls `read` now, and after each change of `files` with the value in use. `key` is the
    /// configuration key of the files.
    pub fn watch<E: Display + From<ConfigError>>(
        key: &str,
        files: Vec<PathBuf>,
        read: impl Fn(Option<&T>) -> Result<T, E> + Send + 'static,
        log: ReloadLog<T>,
    ) -> Result<Self, E> {
        let first_file = files.first().cloned().unwrap_or_default();
        let mut watched = WatchedFiles::new(files);
        let value = Self::fixed(read(None)?);
        let handle = Arc::downgrade(&value.0);
        let follow = move || {
            loop {
                std::thread::sleep(FILE_RELOAD_INTERVAL);
                let Some(value) = handle.upgrade() else { return };
                watched.reload(&value, &read, log);
            }
        };
        let started = std::thread::Builder::new().name("reload".to_owned()).spawn(follow);
        started.map_err(|error| ConfigError::in_file(key, &first_file, error))?;
        Ok(value)
    }

    /// A value without files.
    pub fn fixed(value: T) -> Self {
        Self(Arc::new(ArcSwap::from_pointee(value)))
    }

    /// Replaces a value without files, for all its handles.
    pub fn replace(&self, value: T) {
        self.0.store(Arc::new(value));
    }

    /// The present value, for a short use. Writes no memory that processors share.
    pub fn load(&self) -> Guard<Arc<T>> {
        self.0.load()
    }

    /// The present value, to keep.
    pub fn load_full(&self) -> Arc<T> {
        self.0.load_full()
    }
}

/// The files of one value, and the digests of their versions.
struct WatchedFiles {
    files: Vec<PathBuf>,
    in_use: [u8; 32],
    refused: Option<[u8; 32]>,
}

impl WatchedFiles {
    fn new(files: Vec<PathBuf>) -> Self {
        Self { in_use: digest(&files), files, refused: None }
    }

    /// Refused files are read again each time, because the cause may be a lack of file descriptors.
    fn reload<T, E: Display>(
        &mut self,
        value: &ArcSwap<T>,
        read: impl Fn(Option<&T>) -> Result<T, E>,
        log: impl Fn(Result<&T, &dyn Display>),
    ) {
        // Before `read`, so that a change in between is found the next time.
        let found = digest(&self.files);
        if found == self.in_use {
            self.refused = None;
            return;
        }
        match read(Some(&value.load())) {
            Ok(new) => {
                value.store(Arc::new(new));
                (self.in_use, self.refused) = (found, None);
                log(Ok(&value.load()));
            }
            Err(error) if self.refused.replace(found) != Some(found) => log(Err(&error)),
            Err(_) => {}
        }
    }
}

/// Digest of contents and modes: a secret that other users can read is refused.
fn digest(files: &[PathBuf]) -> [u8; 32] {
    let mut digest = Sha256::new();
    for file in files {
        let content = Zeroizing::new(std::fs::read(file).unwrap_or_default());
        digest.update(file.metadata().map_or(0, |metadata| metadata.mode()).to_be_bytes());
        digest.update(Sha256::digest(&content));
    }
    digest.finalize().into()
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::cell::RefCell;

    #[test]
    fn each_change_is_logged_once_and_a_damaged_file_keeps_the_value() {
        let folder = tempfile::tempdir().unwrap();
        let file = folder.path().join("number");
        std::fs::write(&file, "1").unwrap();
        let (mut watched, value) =
            (WatchedFiles::new(vec![file.clone()]), ArcSwap::from_pointee(1));
        let logged = RefCell::new(Vec::new());
        let read = |_: Option<&u8>| std::fs::read_to_string(&file).unwrap().parse::<u8>();
        for (content, expected) in [("1", 1), ("2", 2), ("2", 2), ("x", 2), ("x", 2), ("3", 3)] {
            std::fs::write(&file, content).unwrap();
            watched.reload(&value, read, |result| logged.borrow_mut().push(result.ok().copied()));
            assert_eq!(**value.load(), expected, "after {content}");
        }
        assert_eq!(logged.into_inner(), [Some(2), None, Some(3)]);
    }
}
