//! The two files that `ops upgrade` writes beside the master keys. They list the tickets and orders
//! of release afaddab.

pub mod old_ids;

use crate::home::ClusterHome;
use region_api::legacy::{LegacyKeys, LegacyTickets};
use serde::Serialize;
use std::path::{Path, PathBuf};

/// Paths of the files, and the section `[legacy]` of a node's configuration.
#[derive(Debug, Serialize)]
pub struct LegacyFiles {
    /// Digests of the issued ticket codes.
    #[serde(skip_serializing_if = "is_missing")]
    pub tickets_file: PathBuf,
    /// Old secrets, and the reservations for which they count.
    #[serde(skip_serializing_if = "is_missing")]
    pub keys_file: PathBuf,
}

impl LegacyFiles {
    /// The paths in a folder of secrets.
    pub fn at(folder: &Path) -> Self {
        Self {
            tickets_file: folder.join(LegacyTickets::FILE_NAME),
            keys_file: folder.join(LegacyKeys::FILE_NAME),
        }
    }

    /// Like [`Self::at`], if at least one of the files exists.
    pub fn find(folder: &Path) -> Option<Self> {
        Some(Self::at(folder)).filter(|it| it.tickets_file.exists() || it.keys_file.exists())
    }
}

fn is_missing(file: &Path) -> bool {
    !file.exists()
}

/// Whether the home has the converted keys of a seller's own servers, and neither `up` nor `init`
/// has added its secrets.
pub fn has_only_converted_keys(home: &ClusterHome) -> bool {
    let secrets = home.secrets();
    LegacyFiles::find(&secrets).is_some() && !secrets.join("sandbox-control-token").exists()
}
