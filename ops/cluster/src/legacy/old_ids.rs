//! Reservation ids of release afaddab in the records of `ops load`.

use crate::secrets::{read_master_keys, read_secret};
use anyhow::{Context as _, Result};
use region_api::MasterKeys;
use region_api::legacy::{ConvertedData, LegacyKeys};
use std::path::Path;
use std::sync::Arc;

/// Reads the master keys, and the old keys beside them if the installation was converted.
pub fn read_all_keys(master_file: &Path) -> Result<MasterKeys> {
    let mut master = read_master_keys(master_file)?;
    let file = master_file.with_file_name(LegacyKeys::FILE_NAME);
    if file.exists() {
        let keys = LegacyKeys::from_json(read_secret(&file)?.as_bytes());
        let keys = keys.with_context(|| format!("reading {}", file.display()))?;
        master.keys.set_converted_data(Arc::new(ConvertedData { tickets: None, keys: Some(keys) }));
    }
    Ok(master)
}
