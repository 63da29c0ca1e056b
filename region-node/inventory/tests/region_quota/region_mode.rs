//! Tests that a database cannot change between a standalone region and one under arbiters.

use region_api::{ConcertName, RegionName};
use store::concerts::concert_lock::NoFencing;
use store::db::DbError;
use store::{concerts, holder};
use tests::region::{connect, migrated_database};

use super::sql::{RegionDatabase, definition};

#[tokio::test]
async fn a_database_stays_standalone_or_under_arbiters() {
    let under = RegionDatabase::new("east").await;
    under.put(&[0]).await;
    assert!(matches!(
        holder::check_region_mode(&under.db, false).await,
        Err(DbError::OtherMode(_))
    ));
    holder::check_region_mode(&under.db, true).await.unwrap();
    let alone = migrated_database().await;
    let db = connect(alone.address()).await;
    db.migrate(&RegionName::new("east").unwrap()).await.unwrap();
    holder::check_region_mode(&db, false).await.unwrap();
    let name = ConcertName::new("demo").unwrap();
    concerts::put(&db, &name, &definition(&[5]), 2, 1, "operator", &NoFencing).await.unwrap();
    assert!(matches!(holder::check_region_mode(&db, true).await, Err(DbError::OtherMode(_))));
    holder::check_region_mode(&db, false).await.unwrap();
}
