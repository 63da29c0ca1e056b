//! The routes with which staff find and remove the entries of this region.

use axum::Extension;
use axum::extract::State;
use axum::response::Response;
use bytes::Bytes;
use common::http::Refusal;
use http::StatusCode;
use orders::export::find_list_entries;
use region_api::UserHash;
use region_api::export::waiting_list::ListEntryRemoval;
use serde_json::json;
use std::sync::Arc;
use store::concerts::concert_lock::record_action_alone;

use super::action;
use crate::app::AppState;
use crate::concerts::lookup::find_concert;
use crate::requests::credentials::OperatorName;
use crate::requests::handler_helpers::{PathParam, json_response};

/// `POST /v1/concerts/{concert}/waiting-list/search`
pub(crate) async fn search_list(
    State(app): State<Arc<AppState>>,
    PathParam(concert): PathParam,
    body: Bytes,
) -> Result<Response, Refusal> {
    let (asked, view) = (region_api::body::parse(&body)?, find_concert(&app, &concert).await?);
    let page = find_list_entries(&app.db, &app.config.region, view.concert_id(), &asked).await?;
    Ok(json_response(StatusCode::OK, &page))
}

/// `POST /v1/concerts/{concert}/waiting-list/remove`: as if the buyer had left.
pub(crate) async fn remove_from_list(
    State(app): State<Arc<AppState>>,
    Extension(OperatorName(operator)): Extension<OperatorName>,
    PathParam(concert): PathParam,
    body: Bytes,
) -> Result<Response, Refusal> {
    let ListEntryRemoval { id } = region_api::body::parse(&body)?;
    let view = find_concert(&app, &concert).await?;
    let entry = action::find_of_user(&app, &view, UserHash::from_uuid(id)).await?;
    if let Some(entry) = &entry {
        action::leave(&app, &view, entry).await?;
        let details = json!({ "concert": concert, "place_ms": entry.place_ms });
        record_action_alone(&app.db, &operator, "remove list entry", &details).await?;
    }
    Ok(json_response(StatusCode::OK, &json!({ "changed": entry.is_some() })))
}
