//! The page of a concert before its announcement, for visitors who have its key.

use arbiter_api::RoleSet;
use axum::Extension;
use axum::extract::State;
use axum::response::Response;
use common::http::Refusal;
use http::StatusCode;
use http::request::Parts;
use inventory::catalog::concert_view::ConcertView;
use region_api::Timestamp;
use region_api::preview::{ShopLinks, opens_preview, preview_key};
use region_api::wire::{ConcertSeats, ConcertState, TierAvailability, TierSeats};
use std::sync::Arc;

use super::concert_view::{JoinForm, JoinFormProblems, render_concert};
use super::lookup::find_concert;
use crate::app::AppState;
use crate::pages::frame::{PageRequest, private_page, query_value};
use crate::requests::handler_helpers::{PathParam, json_response};

/// Operators' `GET /v1/concerts/{concert}/preview`
pub(crate) async fn get_links(
    State(app): State<Arc<AppState>>,
    Extension(role): Extension<RoleSet>,
    PathParam(concert): PathParam,
) -> Result<Response, Refusal> {
    find_concert(&app, &concert).await?;
    let public_url = format!("{}/concerts/{concert}", app.public_url);
    let key = preview_key(&app.keys.load(), &concert).filter(|_| role.edits_concerts());
    let preview_url = key.map(|key| format!("{public_url}?preview={key}"));
    Ok(json_response(StatusCode::OK, &ShopLinks { public_url, preview_url }))
}

/// The key in a request's address. Without the right one, the concert does not exist.
fn find_key(app: &AppState, parts: &Parts, view: &ConcertView) -> Result<String, Refusal> {
    let concert = view.parts().concert.concert.as_str();
    let key = query_value(parts, "preview");
    key.filter(|key| opens_preview(&app.keys.load(), concert, key))
        .ok_or_else(|| Refusal::not_found("concert"))
}

/// The seats on the map of a preview: all are free, as when the sale opens.
pub(crate) fn free_seats(
    app: &AppState,
    parts: &Parts,
    view: &ConcertView,
) -> Result<ConcertSeats, Refusal> {
    find_key(app, parts, view)?;
    let definition = &view.parts().concert.definition;
    let seat_map = definition.seat_map.ok_or_else(|| Refusal::not_found("choice of seats"))?;
    let tiers = definition.tiers.iter().filter(|tier| !tier.hidden).filter_map(|tier| {
        Some((tier.tier.clone(), TierSeats { open: true, free: tier.seats.clone()? }))
    });
    let as_of = Timestamp::from_ms(app.catalog.now_ms());
    Ok(ConcertSeats { seat_map, as_of, complete: true, tiers: tiers.collect() })
}

/// The page as it would be after publishing.
pub(super) fn show_preview(
    app: &AppState,
    parts: &Parts,
    view: &ConcertView,
    form: &JoinForm,
) -> Result<Response, Refusal> {
    let key = find_key(app, parts, view)?;

    let now = Timestamp::from_ms(app.catalog.now_ms());
    let mut concert = view.concert(now.ms());
    if concert.state == ConcertState::Announced && concert.sale_opens_at <= now {
        concert.state = ConcertState::Open;
    }
    for tier in &mut concert.tiers {
        tier.availability = TierAvailability::Plenty;
    }

    let request = PageRequest::of(app, parts).for_preview(&key);
    let concert = concert.translated(&request.language().tag);
    let html = render_concert(&request, &concert, form, JoinFormProblems::default(), now)?;
    Ok(private_page(app, StatusCode::OK, html))
}
