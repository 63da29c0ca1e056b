//! The write-offs of regions, as the arbiters report them. Every node of the region reads them with
//! the registration.

use crate::db::{Db, DbError};
use arbiter_api::sync::RegionWriteOff;
use quota_protocol::RegionId;
use std::collections::BTreeMap;
use tokio_postgres::Row;

/// The latest write-off of each region that had one.
pub type WriteOffs = BTreeMap<RegionId, RegionWriteOff>;

/// Stores write-offs. Keeps those that the arbiters have forgotten because they were restored from
/// a backup.
pub async fn store_write_offs(db: &Db, write_offs: &WriteOffs) -> Result<(), DbError> {
    let write_offs =
        serde_json::to_string(write_offs).map_err(|error| DbError::Corrupt(error.to_string()))?;
    let store = "UPDATE region SET write_offs = write_offs || $1::text::jsonb";
    db.execute(store, &[&write_offs]).await?;
    Ok(())
}

/// Reads the column `write_offs`, as text.
pub(super) fn read_write_offs(region: &Row) -> Result<WriteOffs, DbError> {
    serde_json::from_str(region.get("write_offs"))
        .map_err(|error| DbError::Corrupt(format!("region.write_offs: {error}")))
}
