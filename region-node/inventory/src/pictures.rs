//! The pictures in a region's database. A trigger adds a row without files for each picture that a
//! concert names and the region lacks.

use crate::limits::{PICTURE_RETRY_MAX_S, PICTURES_MAX_BYTES, UNUSED_PICTURE_DAYS};
use region_api::picture::StoredPicture;
use region_api::{PictureId, PictureSize};
use store::db::{Db, DbError};

/// Stores both sizes of a picture. Returns `false` if the region has no room. Idempotent.
pub async fn put(db: &Db, full: &[u8], small: &[u8]) -> Result<bool, DbError> {
    let insert = "
        INSERT INTO picture (picture, jpeg, small_jpeg) SELECT $1::text, $2::bytea, $3::bytea
        WHERE (SELECT coalesce(sum(length(jpeg) + length(small_jpeg)), 0)
               FROM picture WHERE picture <> $1) <= $4
        ON CONFLICT (picture) DO UPDATE SET jpeg = $2, small_jpeg = $3, used_at = now()";
    let id = PictureId::of(full).to_string();
    let others_max_bytes = PICTURES_MAX_BYTES - (full.len() + small.len()) as i64;
    Ok(db.execute(insert, &[&id, &full, &small, &others_max_bytes]).await? == 1)
}

/// Records an upload in the audit log.
pub async fn record_upload(db: &Db, stored: &StoredPicture, operator: &str) -> Result<(), DbError> {
    let insert = "INSERT INTO operator_action (operator, action, details)
                  VALUES ($1, 'upload picture', $2)";
    db.execute(insert, &[&operator, &serde_json::json!(stored)]).await.map(drop)
}

/// A JPEG file, if the region has it.
pub async fn load(db: &Db, id: PictureId, size: PictureSize) -> Result<Option<Vec<u8>>, DbError> {
    let select = match size {
        PictureSize::Full => "SELECT jpeg FROM picture WHERE picture = $1",
        PictureSize::Small => "SELECT small_jpeg FROM picture WHERE picture = $1",
    };
    Ok(db.query_opt(select, &[&id.to_string()]).await?.and_then(|row| row.get(0)))
}

/// A picture to fetch from another region, new ones first. Unless it is stored, it is due again
/// after a pause that grows with each attempt.
pub async fn claim_missing(db: &Db) -> Result<Option<PictureId>, DbError> {
    let claim = "
        UPDATE picture SET attempts = attempts + 1,
            fetch_at = now() + least(2 * attempts + 2, $1) * interval '1 second'
        WHERE picture = (SELECT picture FROM picture WHERE jpeg IS NULL AND fetch_at <= now()
                         ORDER BY attempts LIMIT 1 FOR UPDATE SKIP LOCKED)
        RETURNING picture";
    let row = db.query_opt(claim, &[&PICTURE_RETRY_MAX_S]).await?;
    Ok(row.and_then(|row| row.get::<_, &str>(0).parse().ok()))
}

/// Notes which pictures are in use, and deletes those that have long been unused.
pub async fn delete_unused(db: &Db) -> Result<u64, DbError> {
    let note_use = "
        UPDATE picture SET used_at = now() WHERE used_at < now() - interval '1 day'
        AND (SELECT count(*) > 0 FROM concert
             WHERE settings ->> 'picture' = picture.picture AND deleted_at IS NULL)";
    db.execute(note_use, &[]).await?;
    // The last use may be a day later than its note.
    let delete = "DELETE FROM picture WHERE used_at < now() - make_interval(days => $1 + 1)";
    db.execute(delete, &[&UNUSED_PICTURE_DAYS]).await
}
