//! `POST /v1/tickets/changes`: gives the changed tickets of this region to its backup region, and
//! records which of them that one admitted while this region was lost.

use axum::extract::State;
use axum::response::Response;
use bytes::Bytes;
use common::http::Refusal;
use http::StatusCode;
use http::request::Parts;
use region_api::Code;
use region_api::wire::TicketChangesRequest;
use std::sync::Arc;

use super::{json_response, peer_port};
use crate::app::AppState;

/// Lists changed tickets for the backup region.
pub(super) async fn get_ticket_changes(
    State(app): State<Arc<AppState>>,
    parts: Parts,
    body: Bytes,
) -> Result<Response, Refusal> {
    let sender = peer_port::calling_region(&parts);
    if sender.is_none() || sender != app.backups.backup_of(&app.config.region) {
        return Err(Refusal::new(Code::Unauthenticated, "only the backup region may ask this"));
    }
    let asked: TicketChangesRequest = region_api::body::parse(&body)?;
    if !asked.used.is_empty() {
        app.tickets.record_uses(&asked.used).await?;
    }
    app.outage_watch.note_report(asked.more_used);
    let changes = app.tickets.changes(asked.copied.as_ref()).await?;
    Ok(json_response(StatusCode::OK, &changes))
}
