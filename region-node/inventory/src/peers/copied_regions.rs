//! The regions whose tickets this one has copied.

use region_api::RegionName;
use store::db::{Db, DbError};
use tokio_postgres::Row;

/// The regions whose tickets are copied here, or were at some time; also from an heir.
pub async fn copied_regions(db: &Db) -> Result<Vec<RegionName>, DbError> {
    let select = "SELECT region FROM copied_region UNION SELECT region FROM inherited_region";
    let rows = db.query(select, &[]).await?;
    let read = |row: &Row| {
        RegionName::new(row.get("region")).map_err(|error| DbError::Corrupt(error.to_string()))
    };
    rows.iter().map(read).collect()
}

/// Marks the copied regions that have another backup region now, and unmarks the others. Their
/// copies stay, but are not part of this region's books after a write-off. A region that was
/// written off before is not marked: no other region has copies of its sales.
pub async fn mark_replaced(
    db: &Db,
    is_backup_of: impl Fn(&RegionName) -> bool,
) -> Result<(), DbError> {
    let mark = "UPDATE copied_region SET is_replaced = $2 WHERE region = $1 AND is_replaced <> $2
        AND region NOT IN (
            SELECT region FROM copied_write_off WHERE copied_since <= written_off_at)";
    for region in copied_regions(db).await? {
        let is_replaced = !is_backup_of(&region);
        db.execute(mark, &[&region.as_str(), &is_replaced]).await?;
    }
    Ok(())
}
