//! `POST /gate-fragment`: adds the part behind `#` to the page that a visitor wanted.
//!
//! Browsers send a fragment to no server, but keep it through redirects. So it arrives in the
//! address of the gate's page, whose script `gate.js` reports it.

use axum::extract::State;
use axum::response::{IntoResponse as _, Response};
use bytes::Bytes;
use common::http::Refusal;
use http::StatusCode;
use http::request::Parts;
use region_api::ReservationId;
use region_api::limits::SHOP_URL_MAX_BYTES;
use std::sync::Arc;

use super::gate_cookie::GateCookie;
use crate::app::AppState;
use crate::concerts::lookup::find_public_concert;
use crate::sessions::visitor::check_same_site;

#[derive(serde::Deserialize)]
struct FragmentForm {
    /// The path of the gate's page, or of a visit's.
    path: String,
    /// Without the `#`.
    fragment: String,
}

/// Stores the fragment in the gate's cookie.
pub(crate) async fn keep_fragment(
    State(app): State<Arc<AppState>>,
    parts: Parts,
    body: Bytes,
) -> Result<Response, Refusal> {
    check_same_site(&app, &parts.headers)?;
    let form: FragmentForm =
        serde_urlencoded::from_bytes(&body).map_err(|error| Refusal::invalid("body", error))?;
    let name = match form.path.strip_prefix("/r/") {
        Some(visit) => ReservationId::parse_unverified(visit)?.concert.to_string(),
        None => form.path.trim_start_matches("/concerts/").to_owned(),
    };
    let view = find_public_concert(&app, &name).await?;

    let mut cookie = GateCookie::read(&app, &parts.headers, &name);
    let gate = view.parts().concert.definition.gate.as_ref();
    let page = gate.and_then(|gate| gate.shop_page(cookie.target.as_deref()));
    let mut page = page.ok_or_else(|| Refusal::not_found("gate"))?;
    page.set_fragment(Some(&form.fragment));
    if page.as_str().len() > SHOP_URL_MAX_BYTES {
        return Err(Refusal::invalid("fragment", "makes the address of the page too long"));
    }

    cookie.target = Some(page.into());
    Ok(cookie.store(&app, StatusCode::NO_CONTENT.into_response()))
}
