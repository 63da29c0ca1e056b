//! Recognises databases that the nodes cannot migrate, without starting them.
//!
//! A copy of the first migration lies beside each region's database. Release afaddab had another
//! first migration and wrote no copy; `upgrade` writes the copies as its last step.

use anyhow::{Context as _, Result};
use cluster::CommandFailure;
use cluster::home::ClusterHome;
use cluster::layout::{REGIONS, RegionLayout};
use common::files::replace_durably;
use std::path::PathBuf;

const FIRST_MIGRATION: &str = include_str!("../../../migrations/V1__region.sql");

fn copy_path(home: &ClusterHome, region: &RegionLayout) -> PathBuf {
    home.subfolder(region.region.as_str()).join("first-migration.sql")
}

/// Whether the region has a copy of the current first migration.
pub fn is_recorded(home: &ClusterHome, region: &RegionLayout) -> bool {
    std::fs::read_to_string(copy_path(home, region)).is_ok_and(|copy| copy == FIRST_MIGRATION)
}

/// Refuses a cluster in which any region was created with another first migration.
pub fn check(home: &ClusterHome) -> Result<()> {
    for region in RegionLayout::first(REGIONS.len()) {
        let has_database = home.subfolder(region.region.as_str()).join("postgres").exists();
        if !has_database || is_recorded(home, &region) {
            continue;
        }
        let content = if copy_path(home, &region).exists() {
            "a cluster of an unreleased version: start it with that version, or name another \
             folder with --home"
        } else {
            "data of release afaddab that is not converted, or only in part: run `cargo ops \
             upgrade` first"
        };
        let why = format!("{} contains {content}. Nothing was changed", home.path().display());
        return Err(CommandFailure::Usage(why).into());
    }
    Ok(())
}

/// Stores the copy, before the region's database is created or after it was converted.
pub fn record(home: &ClusterHome, region: &RegionLayout) -> Result<()> {
    let path = copy_path(home, region);
    std::fs::create_dir_all(home.subfolder(region.region.as_str()))
        .and_then(|()| replace_durably(&path, FIRST_MIGRATION.as_bytes()))
        .with_context(|| format!("writing {}", path.display()))
}
