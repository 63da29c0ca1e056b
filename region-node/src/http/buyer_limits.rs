//! `POST /v1/limits/tickets`: tells another region how many tickets buyers have here.

use axum::extract::State;
use axum::response::Response;
use bytes::Bytes;
use common::http::Refusal;
use http::StatusCode;
use http::request::Parts;
use region_api::Code;
use region_api::wire::BuyerTicketsRequest;
use std::sync::Arc;
use uuid::Uuid;

use super::{json_response, peer_port};
use crate::app::AppState;
use crate::db::buyer_limits;

/// Tells another region how many tickets buyers have here.
pub(super) async fn get_buyer_tickets(
    State(app): State<Arc<AppState>>,
    parts: Parts,
    body: Bytes,
) -> Result<Response, Refusal> {
    let Some(asked_by) = peer_port::calling_region(&parts) else {
        return Err(Refusal::new(Code::Unauthenticated, "only other regions may ask this"));
    };
    let asked: BuyerTicketsRequest = region_api::body::parse(&body)?;
    let all = asked.users.iter().chain(&asked.identities).copied();
    let registered: Vec<Uuid> = match app.services.buyer_limits.get() {
        Some(buyer_limits) => all.filter(|buyer| buyer_limits.is_registrar_of(*buyer)).collect(),
        None => Vec::new(),
    };
    let written_off_at = app.backups.written_off_at(&app.config.region);
    let mut answer =
        buyer_limits::answer(&app.db, &asked, asked_by, &registered, written_off_at).await?;
    let copied = buyer_limits::load_copied(&app.db, &asked, &app.backups.written_off()).await?;
    answer.buyers.extend(copied);
    Ok(json_response(StatusCode::OK, &answer))
}
