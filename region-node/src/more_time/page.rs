//! The button for more time on the page of a hold.

use super::action;
use crate::app::AppState;
use crate::pages::price_form::PriceForm;
use crate::prices;
use crate::requests::handler_helpers::PathParam;
use crate::reservation::home::OwnedReservation;
use crate::reservation::page::change;
use axum::extract::State;
use axum::response::Response;
use bytes::Bytes;
use common::http::Refusal;
use http::request::Parts;
use std::sync::Arc;

/// `POST /r/{reservation}/more-time`: extends the hold, once, and keeps the chosen prices.
pub(crate) async fn more_time(
    State(app): State<Arc<AppState>>,
    PathParam(text): PathParam,
    parts: Parts,
    body: Bytes,
) -> Result<Response, Refusal> {
    let form = PriceForm::read(&body)?;
    let extend = async |app: &AppState, owned: &OwnedReservation, text| {
        // The next page shows the total.
        prices::page::apply_form(app, &parts, owned, &form).await?;
        action::extend_owned(app, owned, text).await
    };
    change(&app, &parts, text, extend, body).await
}
