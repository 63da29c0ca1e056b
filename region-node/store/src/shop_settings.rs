//! The region's copy of the shop's settings.

use region_api::shop::ShopSettings;
use tokio_postgres::types::Json;

use crate::db::{Db, DbError};

/// Empty until a node has received settings from the arbiters.
pub async fn load(db: &Db) -> Result<ShopSettings, DbError> {
    let row = db.query_opt("SELECT settings FROM shop_settings", &[]).await?;
    Ok(row.map(|row| row.get::<_, Json<ShopSettings>>(0).0).unwrap_or_default())
}

pub async fn store(db: &Db, settings: &ShopSettings) -> Result<(), DbError> {
    let upsert = "INSERT INTO shop_settings (settings) VALUES ($1)
                  ON CONFLICT (only_row) DO UPDATE SET settings = excluded.settings";
    db.execute(upsert, &[&Json(settings)]).await.map(drop)
}
