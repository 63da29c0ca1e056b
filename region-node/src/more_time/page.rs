//! The button for more time on the page of a hold.

use super::action;
use crate::app::AppState;
use crate::requests::handler_helpers::PathParam;
use crate::reservation::page::change;
use axum::extract::State;
use axum::response::Response;
use bytes::Bytes;
use common::http::Refusal;
use http::request::Parts;
use std::sync::Arc;

/// `POST /r/{reservation}/more-time`: extends the hold, once.
pub(crate) async fn more_time(
    State(app): State<Arc<AppState>>,
    PathParam(text): PathParam,
    parts: Parts,
    body: Bytes,
) -> Result<Response, Refusal> {
    change(&app, &parts, text, action::extend_owned, body).await
}
