//! `POST /v1/concerts/{concert}/code`

use axum::extract::State;
use axum::response::Response;
use bytes::Bytes;
use common::http::Refusal;
use http::StatusCode;
use http::request::Parts;
use region_api::wire::{CodeAnswer, CodeRequest};
use std::sync::Arc;

use super::action::check_code;
use crate::app::AppState;
use crate::concerts::lookup::find_public_concert;
use crate::requests::handler_helpers::{PathParam, json_response};

/// Shows a concert with the hidden tiers and the price categories that a code opens.
///
/// The answer must not be cached. After too many wrong codes from the client's network, right ones
/// get `429` too, unless they are personal.
#[utoipa::path(
    post, path = "/v1/concerts/{concert}/code",
    request_body = CodeRequest,
    responses(
        (status = 200, description = "What the code opens", body = CodeAnswer),
        (status = 403, description = "code_required"),
        (status = 429, description = "rate_limited"),
    ),
)]
pub(crate) async fn try_code(
    State(app): State<Arc<AppState>>,
    PathParam(concert): PathParam,
    parts: Parts,
    body: Bytes,
) -> Result<Response, Refusal> {
    let request: CodeRequest = region_api::body::parse(&body)?;
    let view = find_public_concert(&app, &concert).await?;
    let access = check_code(&app, &parts, &view, &request.code)?;
    let concert = view.concert_for(access, app.catalog.now_ms());
    Ok(json_response(StatusCode::OK, &CodeAnswer { presale: access.presale, concert }))
}
