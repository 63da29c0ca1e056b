//! The map on which staff choose seats: the shop's script, and the plan that it reads.

use std::sync::Arc;

use arbiter_common::{body::PathSegments, seat_reads::read_map};
use axum::{
    extract::State,
    response::{IntoResponse as _, Response},
};
use common::http::Refusal;
use http::header::{CACHE_CONTROL, CONTENT_TYPE};

use crate::{context::ConsoleContext, sessions::ConsoleOperator};

const MODULES: &str = concat!(
    include_str!("../../../../common/web/seat-hall.js"),
    include_str!("../../../../common/web/seat-camera.js"),
    include_str!("../../../../common/web/seat-drawing.js"),
    include_str!("../../../../common/web/seat-picker.js"),
);

/// `GET /console/seat-picker.js`: all modules as one.
pub(crate) async fn get_script() -> Response {
    let headers =
        [(CONTENT_TYPE, "text/javascript; charset=utf-8"), (CACHE_CONTROL, "private, max-age=300")];
    let lines = MODULES.split_inclusive('\n').filter(|line| !line.starts_with("import "));
    (headers, lines.collect::<String>()).into_response()
}

/// `GET /console/seat-picker.css`
pub(crate) async fn get_style() -> Response {
    let headers =
        [(CONTENT_TYPE, "text/css; charset=utf-8"), (CACHE_CONTROL, "private, max-age=300")];
    (headers, include_str!("../../../../common/web/seat-picker.css")).into_response()
}

/// `GET /console/halls/{map}/plan`
pub(crate) async fn get_plan(
    State(context): State<Arc<ConsoleContext>>,
    _: ConsoleOperator,
    path: PathSegments,
) -> Result<Response, Refusal> {
    let map = read_map(&*context.arbiter, path.get(0, "seat map")?).await?;
    let headers = [(CONTENT_TYPE, "application/json"), (CACHE_CONTROL, "private, max-age=86400")];
    Ok((headers, map.json().to_owned()).into_response())
}
