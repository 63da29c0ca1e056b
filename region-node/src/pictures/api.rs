//! The routes of pictures.

use axum::extract::{DefaultBodyLimit, State};
use axum::response::{IntoResponse as _, Response};
use axum::{Extension, Router};
use bytes::Bytes;
use common::http::Refusal;
use common::routing::{get, post};
use http::StatusCode;
use http::header::{CACHE_CONTROL, CONTENT_TYPE};
use http::request::Parts;
use region_api::PictureId;
use region_api::limits::PICTURE_UPLOAD_MAX_BYTES;
use sale::overload::OverloadLevel;
use std::sync::Arc;

use super::action;
use crate::app::AppState;
use crate::requests::caller::is_from_peer;
use crate::requests::credentials::OperatorName;
use crate::requests::handler_helpers::{PathParam, json_response};

/// The routes to be put behind the operators' authorization.
pub(crate) fn routes() -> Router<Arc<AppState>> {
    Router::new()
        .route("/v1/pictures", post(upload_picture))
        .route("/v1/pictures/{file}", get(get_picture))
        .layer(DefaultBodyLimit::max(PICTURE_UPLOAD_MAX_BYTES))
}

async fn upload_picture(
    State(app): State<Arc<AppState>>,
    Extension(OperatorName(operator)): Extension<OperatorName>,
    body: Bytes,
) -> Result<Response, Refusal> {
    let stored = action::upload(&app.db, body, &operator).await?;
    Ok(json_response(StatusCode::OK, &stored))
}

/// `GET /pictures/{file}`. A picture has more bytes than the rest of a buyer's visit, so it is the
/// first thing to be refused.
pub(crate) async fn get_public_picture(
    State(app): State<Arc<AppState>>,
    file: PathParam,
    parts: Parts,
) -> Result<Response, Refusal> {
    if app.admission.overload_level() != OverloadLevel::Normal && !is_from_peer(&parts) {
        return Err(Refusal::overloaded("pictures are left out while the node is overloaded"));
    }
    get_picture(State(app), file).await
}

async fn get_picture(
    State(app): State<Arc<AppState>>,
    PathParam(file): PathParam,
) -> Result<Response, Refusal> {
    let key = PictureId::parse_file_name(&file).ok_or_else(|| Refusal::not_found("picture"))?;
    let jpeg = app.pictures.get(&app.db, key).await?;
    let headers =
        [(CONTENT_TYPE, "image/jpeg"), (CACHE_CONTROL, "public, max-age=31536000, immutable")];
    Ok((headers, jpeg).into_response())
}
