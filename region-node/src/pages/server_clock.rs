//! `GET /clock`: the time for the countdown of a page that caches may keep.

use axum::extract::State;
use axum::response::{IntoResponse as _, Response};
use std::sync::Arc;

use crate::app::AppState;

/// Milliseconds since 1970, by the clock that opens the sales.
pub(crate) async fn get_clock(State(app): State<Arc<AppState>>) -> Response {
    app.catalog.now_ms().to_string().into_response()
}
