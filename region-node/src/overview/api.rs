//! The route `GET /v1/me`.

use super::action::{read_everywhere, read_here};
use crate::app::AppState;
use crate::requests::caller;
use crate::requests::handler_helpers::json_response;
use crate::sessions::authentication;
use axum::extract::State;
use axum::response::Response;
use common::http::Refusal;
use http::StatusCode;
use http::request::Parts;
use region_api::wire::BuyerOverview;
use std::sync::Arc;

/// Lists the buyer's reservations and tickets in all regions.
///
/// Of the `unreachable` regions, the answer has only what was bought there. A region whose Redis is
/// down is also listed, and the answer lacks only its undecided reservations.
#[utoipa::path(
    get, path = "/v1/me",
    security(("session" = []), ("cookie" = [])),
    responses((status = 200, description = "The overview", body = BuyerOverview)),
)]
pub(crate) async fn get_buyer_overview(
    State(app): State<Arc<AppState>>,
    parts: Parts,
) -> Result<Response, Refusal> {
    let caller = authentication::authenticate(&app, &parts.headers)?;
    let overview = if caller::is_from_peer(&parts) {
        read_here(&app, &caller.session).await?
    } else {
        read_everywhere(&app, &caller.session, caller.token, &parts.headers).await?
    };
    Ok(json_response(StatusCode::OK, &overview))
}
