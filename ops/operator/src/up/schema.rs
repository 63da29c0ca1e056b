//! Recognises clusters whose databases cannot be upgraded.
//!
//! As long as nothing is released, the first migration may still change, and an existing database
//! cannot follow. `up` therefore keeps a copy of that migration beside each region's database, and
//! compares it before it starts or changes anything.

use crate::CommandFailure;
use anyhow::{Context as _, Result};
use cluster::home::ClusterHome;
use cluster::layout::RegionLayout;
use std::path::PathBuf;

const FIRST_MIGRATION: &str = include_str!("../../../../migrations/V1__region.sql");

fn copy_path(home: &ClusterHome, region: &RegionLayout) -> PathBuf {
    home.subfolder(region.region.as_str()).join("first-migration.sql")
}

/// Refuses a cluster that was created with another first migration.
pub(super) fn check(home: &ClusterHome, regions: &[RegionLayout]) -> Result<()> {
    for region in regions {
        let has_database = home.subfolder(region.region.as_str()).join("postgres").exists();
        let created_with = std::fs::read_to_string(copy_path(home, region)).ok();
        if has_database && created_with.as_deref() != Some(FIRST_MIGRATION) {
            let why = format!(
                "{} contains a cluster with an older database schema, which cannot be upgraded. \
                 `cargo ops down --wipe` REMOVES ITS DATA, then `cargo ops up` starts a new \
                 cluster",
                home.path().display()
            );
            return Err(CommandFailure::Usage(why).into());
        }
    }
    Ok(())
}

/// Stores the copy, before the region's database is created.
pub(super) fn record(home: &ClusterHome, region: &RegionLayout) -> Result<()> {
    let path = copy_path(home, region);
    std::fs::create_dir_all(home.subfolder(region.region.as_str()))
        .and_then(|()| std::fs::write(&path, FIRST_MIGRATION))
        .with_context(|| format!("writing {}", path.display()))
}
