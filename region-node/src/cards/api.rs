//! `POST /v1/reservations/{id}/card`

use super::action::{self, CardPageOptions};
use super::page::own_return_urls;
use crate::app::AppState;
use crate::payment::api::check_return_url;
use crate::requests::handler_helpers::{PathParam, json_response};
use crate::reservation::home::change_owned;
use axum::extract::State;
use axum::response::Response;
use bytes::Bytes;
use common::http::Refusal;
use http::StatusCode;
use http::request::Parts;
use region_api::wire::{CardAnswer, CardRequest};
use std::sync::Arc;

/// Agrees to the charge of a win, and opens the page on which the buyer saves a card for the draw.
///
/// One card serves all entries of the buyer in that draw and region. Call it again after a further
/// entry, so that the consent covers it.
///
/// `highest_charge` is the price of the buyer's dearest wish in this currency. A win that costs
/// more than the consent is not charged, and the buyer pays it as usual. After the close, for a
/// withdrawn entry, and in concerts that save no cards, the answer is `409`. With `per: card`, a
/// card without a fingerprint does not count: `has_card` stays false, and the request opens a new
/// page.
#[utoipa::path(
    post, path = "/v1/reservations/{id}/card",
    request_body = Option<CardRequest>,
    security(("session" = []), ("cookie" = [])),
    responses(
        (status = 200, description = "The page and the highest charge", body = CardAnswer),
        (status = 409, description = "conflict"),
    ),
)]
pub(crate) async fn save_card(
    State(app): State<Arc<AppState>>,
    PathParam(text): PathParam,
    parts: Parts,
    body: Bytes,
) -> Result<Response, Refusal> {
    change_owned(&app, &text, &parts, body.clone(), async |owned| {
        let request: CardRequest = match body.is_empty() {
            true => CardRequest { return_url: None },
            false => region_api::body::parse(&body)?,
        };
        let return_urls = match request.return_url {
            Some(url) => check_return_url(&url)?,
            None => own_return_urls(&app, &parts, &text)?,
        };
        let options = CardPageOptions { return_urls, language: None, shown_amount: None };
        Ok(json_response(StatusCode::OK, &action::save_card(&app, &owned, options).await?))
    })
    .await
}
