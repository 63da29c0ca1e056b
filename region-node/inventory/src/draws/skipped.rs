//! Stores the regions for which a draw no longer waits. The decisions come from the arbiters, or
//! from another region that has them.

use region_api::Timestamp;
use region_api::draw::DrawName;
use serde::Serialize;
use std::collections::BTreeMap;
use store::db::{Db, DbError};

/// Stored decisions stay. A region that is already missing gets none, so that the file stays too.
const STORE: &str = "
INSERT INTO draw AS d (draw, skipped) VALUES ($1, $2)
ON CONFLICT (draw) DO UPDATE SET skipped = (excluded.skipped - d.missing) || d.skipped";

/// Idempotent.
pub(crate) async fn store(
    db: &Db,
    draw: &DrawName,
    skipped: &BTreeMap<impl Serialize + Sync, Timestamp>,
) -> Result<(), DbError> {
    if !skipped.is_empty() {
        db.execute(STORE, &[&draw.as_str(), &serde_json::json!(skipped)]).await?;
    }
    Ok(())
}
