//! The pictures of concerts. Only regions store them, so the console passes them on.

use arbiter_common::body::PathSegments;
use axum::response::{IntoResponse as _, Response};
use bytes::Bytes;
use common::http::Refusal;
use http::header::{CACHE_CONTROL, CONTENT_TYPE, X_CONTENT_TYPE_OPTIONS};
use region_api::{PictureId, limits::PICTURE_UPLOAD_MAX_BYTES, picture::StoredPicture};

use crate::relay::{RegionCall, Relay};

/// `GET /console/pictures/{file}`
pub(crate) async fn show_picture(relay: Relay, path: PathSegments) -> Result<Response, Refusal> {
    let name = PictureId::parse_file_name(path.text(0));
    let (id, size) = name.ok_or_else(|| Refusal::not_found("picture"))?;
    let call = RegionCall::get(format!("/v1{}", id.path(size)));
    let jpeg = relay.ask_any_bytes(&call).await?;
    let headers = [
        (CONTENT_TYPE, "image/jpeg"),
        (CACHE_CONTROL, "private, max-age=31536000, immutable"),
        (X_CONTENT_TYPE_OPTIONS, "nosniff"),
    ];
    Ok((headers, jpeg).into_response())
}

/// Stores a file in any region. The error is a text for the field of a form.
pub(crate) async fn upload(relay: &Relay, file: Bytes) -> Result<PictureId, String> {
    if file.len() > PICTURE_UPLOAD_MAX_BYTES {
        let most = PICTURE_UPLOAD_MAX_BYTES >> 20;
        return Err(format!("the file is larger than {most} MiB; save it as JPEG at 100 dpi"));
    }
    let call = RegionCall::upload("/v1/pictures", file).slow();
    match relay.ask_any::<StoredPicture>(&call).await {
        Ok(stored) => Ok(stored.picture),
        Err(refusal) => Err(refusal.detail().replacen("picture: ", "the file ", 1)),
    }
}
