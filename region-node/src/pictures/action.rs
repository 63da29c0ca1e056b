//! Converts and stores a picture.

use bytes::Bytes;
use common::http::Refusal;
use documents::picture::{self, JpegFile, PictureError};
use region_api::picture::StoredPicture;
use region_api::{Code, PictureId, PictureSize};
use store::db::Db;
use tokio::sync::Mutex;

use crate::limits;

/// A conversion takes a whole processor, and the memory for all pixels.
static CONVERTING: Mutex<()> = Mutex::const_new(());

/// Stores an operator's file. The same file gives the same id again.
pub(super) async fn upload(db: &Db, file: Bytes, operator: &str) -> Result<StoredPicture, Refusal> {
    let JpegFile { bytes, width, height } = convert(file, PictureSize::Full).await?;
    let stored =
        StoredPicture { picture: PictureId::of(&bytes), width, height, bytes: bytes.len() as u64 };
    store_both_sizes(db, bytes.into()).await?;
    inventory::pictures::record_upload(db, &stored, operator).await?;
    Ok(stored)
}

/// Each region makes the small file itself, because the id vouches only for the full one.
pub(super) async fn store_both_sizes(db: &Db, full: Bytes) -> Result<(), Refusal> {
    let small = convert(full.clone(), PictureSize::Small).await?;
    if inventory::pictures::put(db, &full, &small.bytes).await? {
        return Ok(());
    }
    let detail = "the region has no room for more pictures. Archive past concerts, whose pictures \
                  are deleted a month later, or give the address of a picture";
    Err(Refusal::new(Code::Conflict, detail))
}

async fn convert(file: Bytes, size: PictureSize) -> Result<JpegFile, Refusal> {
    let turn = tokio::time::timeout(limits::CONVERSION_WAIT_MAX, CONVERTING.lock()).await;
    let turn = turn.map_err(|_| Refusal::overloaded("other pictures are being converted"))?;
    let converting = tokio::task::spawn_blocking(move || {
        // Held by the thread, which goes on if the client leaves.
        let _turn = turn;
        picture::convert(&file, size)
    });
    let panicked = |_| Err(PictureError::Damaged("the decoder failed".to_owned()));
    converting.await.unwrap_or_else(panicked).map_err(|error| Refusal::invalid("picture", error))
}
