//! The recovery file: the backups' key, and the address and login of their store.
//!
//! For `age` it is a key file with comments, so it also opens the daily backups.

use crate::CommandFailure;
use crate::backup::key;
use anyhow::{Context as _, Result};
use cluster::home::ClusterHome;
use cluster::read_secret;
use cluster::secrets::write_if_changed;
use serde::{Deserialize, Serialize};
use std::path::{Path, PathBuf};

const STORE_LINE: &str = "# store: ";

/// The place of a continuous backup. Paths need no quoting in a shell.
#[derive(Clone, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum BackupStore {
    /// The absolute path of a mounted folder.
    Folder(String),
    Bucket(BucketLogin),
}

/// A folder in a bucket of an S3-compatible store, which is reached over TLS.
#[derive(Clone, Serialize, Deserialize)]
pub struct BucketLogin {
    pub host: String,
    pub port: u16,
    pub bucket: String,
    /// Empty, or with a slash only at its beginning.
    pub folder: String,
    pub region: String,
    pub key_id: String,
    pub secret: String,
    /// As PEM. Default: the system's authorities.
    pub authority: Option<String>,
}

pub(in crate::backup) fn file(home: &ClusterHome) -> PathBuf {
    home.secrets().join("recovery.key")
}

/// Writes the file, or removes it if there is no store. A changed one needs a new copy.
pub(in crate::backup) fn write(home: &ClusterHome, store: Option<&BackupStore>) -> Result<()> {
    let Some(store) = store else {
        if file(home).exists() {
            std::fs::remove_file(file(home))?;
        }
        return Ok(());
    };
    let text = format!(
        "# Recovery file of Boxoffice, for `boxoffice backup install`. It opens all backups.\n\
         {STORE_LINE}{}\n{}\n",
        serde_json::to_string(store)?,
        read_secret(&key::file(home))?
    );
    if write_if_changed(&file(home), &text)? {
        key::forget_confirmation(home)?;
    }
    Ok(())
}

/// Returns the store and the key.
pub(super) fn read(file: &Path) -> Result<(BackupStore, String)> {
    let text = std::fs::read(file).with_context(|| format!("reading {}", file.display()))?;
    let text = String::from_utf8_lossy(&text);
    let store = text.lines().find_map(|line| line.strip_prefix(STORE_LINE));
    let store = store.and_then(|json| serde_json::from_str(json).ok());
    let key = text.lines().find(|line| line.starts_with("AGE-SECRET-KEY-"));
    let problem = format!(
        "{} is no recovery file: name a copy of secrets/recovery.key, or a backup's folder",
        file.display()
    );
    Ok(store.zip(key.map(|key| key.trim().to_owned())).ok_or(CommandFailure::Usage(problem))?)
}
