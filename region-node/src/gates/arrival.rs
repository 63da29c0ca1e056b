//! The addresses to which a shop sends a visitor without a valid pass. Their shapes are those of
//! Queue-it's connectors (`user_in_queue_service.py` in
//! <https://github.com/queueit/KnownUser.V3.Python>):
//!
//! - `/?e=GATE&t=TARGET`: the visitor has no pass.
//! - `/error/REASON/?e=GATE&t=TARGET`: the shop has refused one.
//! - `/cancel/CUSTOMER/GATE/?r=TARGET`: the shop has ended its own session of the visitor.

use axum::extract::State;
use axum::response::Response;
use common::http::Refusal;
use http::request::Parts;
use region_api::{Code, ReservationId};
use std::sync::Arc;

use super::gate_cookie::GateCookie;
use crate::app::AppState;
use crate::concerts::page::list_concerts;
use crate::pages::frame::{PageRequest, query_value, redirect};
use crate::sessions::visitor::PageVisitor;

/// `GET /`: the list of concerts, unless the address names a gate.
pub(crate) async fn show_start(
    State(app): State<Arc<AppState>>,
    parts: Parts,
) -> Result<Response, Refusal> {
    match lead_to_gate(&app, &parts).await? {
        Some(answer) => Ok(answer),
        None => list_concerts(State(app), parts).await,
    }
}

/// `GET /error/…` and `GET /cancel/…`
pub(crate) async fn receive_visitor(
    State(app): State<Arc<AppState>>,
    parts: Parts,
) -> Result<Response, Refusal> {
    lead_to_gate(&app, &parts).await?.ok_or_else(|| Refusal::not_found("gate"))
}

/// Remembers the target, and redirects to the visitor's visit or else to the gate's page. A cancel
/// action leads back to the shop. `None` if the address names no gate.
async fn lead_to_gate(app: &AppState, parts: &Parts) -> Result<Option<Response>, Refusal> {
    let path = parts.uri.path();
    let in_path = || Some(path.strip_prefix("/cancel/")?.split('/').nth(1)?.to_owned());
    let Some(name) = query_value(parts, "e").or_else(in_path) else { return Ok(None) };
    // Connectors ignore the case of an event's name.
    let name = name.to_ascii_lowercase();
    let view = app.catalog.find(&name).await?;
    let Some(view) = view.filter(|it| it.is_public(app.catalog.now_ms())) else { return Ok(None) };
    let Some(gate) = &view.parts().concert.definition.gate else { return Ok(None) };

    let target = query_value(parts, "t").or_else(|| query_value(parts, "r"));
    // The target is usually the confirmation of an order, which the shop shows without a pass.
    if path.starts_with("/cancel/") {
        return gate.shop_page(target.as_deref()).map(|page| redirect(page.as_str())).transpose();
    }

    let page = PageRequest::of(app, parts);
    let gate_page = page.link(&format!("/concerts/{name}"));
    // The shop also redirects the pictures and scripts of a page that is still open.
    if parts.headers.get("sec-fetch-dest").is_some_and(|kind| kind != "document") {
        return redirect(&gate_page).map(Some);
    }
    // A browser discards a refused prefetch, and asks again when the visitor follows the link.
    if parts.headers.contains_key("sec-purpose") {
        return Err(Refusal::new(Code::Forbidden, "the way to a gate cannot be prefetched"));
    }

    let mut cookie = GateCookie::read(app, &parts.headers, &name);
    if let Some(target) = target {
        cookie.target = gate.shop_page(Some(&target)).map(String::from);
    }
    let now_ms = app.catalog.now_ms();
    let visit = cookie.recent_visit(view.hold_ms(), now_ms);
    let address = match visit.filter(|visit| is_own(app, parts, visit)) {
        Some(visit) if path.starts_with("/error/") || cookie.is_looping(now_ms) => {
            page.link_with(&format!("/r/{visit}"), "visit=refused")
        }
        Some(visit) => page.link_with(&format!("/r/{visit}/shop"), "by=shop"),
        None => gate_page,
    };
    Ok(Some(cookie.store(app, redirect(&address)?)))
}

/// Whether a text is the id of a reservation of this visitor, who may have signed out since.
fn is_own(app: &AppState, parts: &Parts, text: &str) -> bool {
    let keys = app.keys.load();
    let Ok(id) = ReservationId::parse_for_routing(text, &keys) else { return false };
    PageVisitor::of(app, &parts.headers).is_some_and(|it| it.session.owns(&keys, id.user))
}
