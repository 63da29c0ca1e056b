//! The operator's drains, kept on disk so that a restart does not send buyers to a drained region.
//!
//! A change is durable before it is reported.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

use common::files::replace_durably;

/// The file of drains cannot be read or written.
#[derive(Debug, thiserror::Error)]
pub enum DrainFileError {
    /// Error of the file system.
    #[error("{path}: {source}")]
    Io {
        /// File or folder.
        path: PathBuf,
        /// Error of the system.
        source: std::io::Error,
    },
    /// The file is damaged.
    #[error("{path}: {source}")]
    Json {
        path: PathBuf,
        /// Error of the parser.
        source: serde_json::Error,
    },
}

/// Names of drained regions, or of other things that are taken out.
#[derive(Debug)]
pub struct Drains {
    path: PathBuf,
    regions: BTreeSet<String>,
}

impl Drains {
    /// Opens the file in a folder; without a file nothing is drained.
    ///
    /// # Errors
    /// [`DrainFileError`]. A damaged file is an error, since it may contain a drain.
    pub fn open(folder: &Path) -> Result<Self, DrainFileError> {
        Self::open_as(folder, "drained.json")
    }

    /// Like [`Drains::open`], with another file name.
    ///
    /// # Errors
    /// As [`Drains::open`].
    pub(crate) fn open_as(folder: &Path, file: &str) -> Result<Self, DrainFileError> {
        let path = folder.join(file);
        let io = |source| DrainFileError::Io { path: path.clone(), source };
        std::fs::create_dir_all(folder).map_err(io)?;
        let regions = match std::fs::read(&path) {
            Ok(bytes) => serde_json::from_slice(&bytes)
                .map_err(|source| DrainFileError::Json { path: path.clone(), source })?,
            Err(e) if e.kind() == std::io::ErrorKind::NotFound => BTreeSet::new(),
            Err(e) => return Err(io(e)),
        };
        Ok(Self { path, regions })
    }

    /// Whether the region is drained.
    pub fn contains(&self, region: &str) -> bool {
        self.regions.contains(region)
    }

    /// Drains a region, or ends its drain; durable when this returns.
    ///
    /// # Errors
    /// [`DrainFileError`]. Then nothing has changed.
    pub fn set(&mut self, region: &str, drained: bool) -> Result<(), DrainFileError> {
        let mut next = self.regions.clone();
        let changed = if drained { next.insert(region.to_owned()) } else { next.remove(region) };
        if !changed {
            return Ok(());
        }
        let json = serde_json::to_vec(&next).map_err(std::io::Error::from);
        json.and_then(|json| replace_durably(&self.path, &json))
            .map_err(|source| DrainFileError::Io { path: self.path.clone(), source })?;
        self.regions = next;
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_drain_survives_a_restart() {
        let folder = tempfile::tempdir().unwrap();
        let mut drains = Drains::open(folder.path()).unwrap();
        drains.set("east", true).unwrap();
        drains.set("west", true).unwrap();
        drains.set("west", false).unwrap();
        let again = Drains::open(folder.path()).unwrap();
        assert!(again.contains("east") && !again.contains("west"));
        std::fs::write(folder.path().join("drained.json"), b"[\"ea").unwrap();
        assert!(matches!(Drains::open(folder.path()), Err(DrainFileError::Json { .. })));
    }
}
