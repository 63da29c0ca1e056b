//! The position of an entry among those of all regions and tiers, for the buyer's own page.
//!
//! The positions in a long list are about 20 s old. A position needs a question to each other
//! region, so in a crowd the answer to a confirmation has none; the same link shows it later.

use axum::extract::State;
use axum::response::Response;
use bytes::Bytes;
use common::http::Refusal;
use http::request::Parts;
use http::{Request, StatusCode};
use inventory::catalog::concert_view::ConcertView;
use orders::waiting_list::stored::StoredListEntry;
use region_api::wire::WaitingListStatus;
use std::sync::Arc;
use store::db::to_i64;

use crate::app::AppState;
use crate::concerts::lookup::find_concert;
use crate::limits::LIST_POSITION_TIMEOUT;
use crate::pages::frame::query_value;
use crate::requests::handler_helpers::{PathParam, json_response};
use crate::requests::peer_regions::read_json;

/// `GET /v1/waiting-lists/{concert}?before_ms=…` on the peer port: the number of earlier entries.
pub(crate) async fn count_earlier_entries(
    State(app): State<Arc<AppState>>,
    PathParam(concert): PathParam,
    parts: Parts,
) -> Result<Response, Refusal> {
    let before_ms = query_value(&parts, "before_ms").and_then(|text| text.parse::<i64>().ok());
    let before_ms = before_ms.ok_or_else(|| Refusal::invalid("before_ms", "must be a number"))?;
    let concert_id = find_concert(&app, &concert).await?.concert_id();
    let entries = app.list_writer.sizes.count_before(&app.db, concert_id, before_ms).await?;
    Ok(json_response(StatusCode::OK, &entries))
}

/// The position, from 1. `None` unless the entry waits and all regions answer.
pub(super) async fn find_position(
    app: &AppState,
    view: &ConcertView,
    entry: &StoredListEntry,
) -> Option<u64> {
    if entry.status != WaitingListStatus::Waiting {
        return None;
    }
    let (concert, place_ms) = (&view.parts().concert.concert, to_i64(entry.place_ms));
    let (mut request, no_body) = Request::new(Bytes::new()).into_parts();
    request.uri = format!("/v1/waiting-lists/{concert}?before_ms={place_ms}").parse().ok()?;
    let asked = app.peers.forward_to_all(&request, None, &no_body);
    let answers = tokio::time::timeout(LIST_POSITION_TIMEOUT, asked).await.ok()?;

    let mut ahead =
        app.list_writer.sizes.count_before(&app.db, entry.concert_id, place_ms).await.ok()?;
    for (region, answer) in answers {
        if !app.backups.is_gone(&region) {
            ahead += read_json::<usize>(answer).await?;
        }
    }
    Some(ahead as u64 + 1)
}
