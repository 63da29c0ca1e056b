//! The pictures that a region fetches, and how long it keeps them.

use super::connect;
use harness::local::testing;
use inventory::pictures::{claim_missing, delete_unused, load, put};
use region_api::{PictureId, PictureSize};
use tests::region::east;

const CONCERT: &str = "
INSERT INTO concert (concert, title, venue, sale_opens_at, hold_ms, max_per_order, max_per_person,
    guests, challenge, shards, settings)
VALUES ('may', 'May', '', now(), 60000, 4, 4, true, false, 1,
    jsonb_build_object('picture', $1::text))";

#[tokio::test]
async fn a_named_picture_is_fetched_and_only_an_unused_one_is_deleted() {
    let database = testing::database().await.unwrap();
    let db = connect(&database).await;
    db.migrate(&east()).await.unwrap();
    let id = PictureId::of(b"poster");
    db.execute(CONCERT, &[&id.to_string()]).await.unwrap();
    assert_eq!(claim_missing(&db).await.unwrap(), Some(id));
    assert_eq!(load(&db, id, PictureSize::Full).await.unwrap(), None);

    assert!(put(&db, b"poster", b"small").await.unwrap());
    assert!(put(&db, b"unused", b"other").await.unwrap());
    let let_days_pass = "UPDATE picture SET used_at = used_at - interval '20 days',
                                            fetch_at = fetch_at - interval '20 days'";
    for deleted in [0, 1] {
        db.execute(let_days_pass, &[]).await.unwrap();
        assert_eq!(delete_unused(&db).await.unwrap(), deleted);
    }
    assert_eq!(claim_missing(&db).await.unwrap(), None);
    assert_eq!(load(&db, id, PictureSize::Small).await.unwrap().unwrap(), b"small");
}
