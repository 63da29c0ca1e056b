//! `GET /v1/gates/{concert}/check`: a proxy in front of the shop asks whether a request has a pass.
//!
//! Every request to the shop waits for this answer. So it needs only the secret and the clock,
//! takes no request slot, and works while PostgreSQL and Redis are down.

use axum::body::Body;
use axum::extract::State;
use axum::response::{IntoResponse, Response};
use common::http::{NO_STORE, Refusal};
use http::header::{CACHE_CONTROL, LOCATION, SET_COOKIE};
use http::request::Parts;
use http::{HeaderMap, HeaderName, HeaderValue, StatusCode};
use region_api::gate_pass::{pass_in, query_without_pass};
use region_api::limits::SHOP_URL_MAX_BYTES;
use region_api::{Code, ConcertName, Timestamp};
use std::borrow::Cow;
use std::sync::Arc;
use url::form_urlencoded;

use crate::app::AppState;
use crate::requests::handler_helpers::PathParam;
use crate::requests::headers::HEADERS_PER_ANSWER;
use crate::reservation::visit_pass::gate_key;

static FORWARDED_URI: HeaderName = HeaderName::from_static("x-forwarded-uri");
static FORWARDED_PROTO: HeaderName = HeaderName::from_static("x-forwarded-proto");
/// The name of the cookie ends with that of the gate.
const COOKIE_PREFIX: &str = "boxoffice_pass_";

/// Checks the pass in `X-Forwarded-Uri` or in the gate's cookie. With `?redirect=true`, refuses or
/// sets the cookie with `302`. With `?redirect=401`, sets it with `401` and `Location`.
// Only for `HEAD` and unusual spellings of the path: `PublicService` calls `handle_check` itself.
#[utoipa::path(
    get, path = "/v1/gates/{concert}/check",
    responses(
        (status = 204, description = "The request has a valid pass"),
        (status = 302, description = "With redirect=true: to the gate's page, or to the shop"),
        (status = 401, description = "unauthenticated; Location has the next page"),
    ),
)]
pub(crate) async fn handle_check_routed(
    State(app): State<Arc<AppState>>,
    PathParam(concert): PathParam,
    parts: Parts,
) -> Response {
    handle_check(&app, &concert, &parts)
}

/// The same, called without the router.
pub(crate) fn handle_check(app: &AppState, concert: &str, parts: &Parts) -> Response {
    check(app, concert, parts).unwrap_or_else(Refusal::into_response)
}

fn check(app: &AppState, concert: &str, parts: &Parts) -> Result<Response, Refusal> {
    let (key, now) = (gate_key(app)?, Timestamp::from_ms(app.catalog.now_ms()));
    let uri = parts.headers.get(&FORWARDED_URI).map(|uri| String::from_utf8_lossy(uri.as_bytes()));
    let uri = uri.as_deref().unwrap_or_default();

    // A shop may add a new pass behind one that is over.
    let new_pass = passes_in_address(uri).find_map(|pass| {
        let ends_at = key.verify_new(&pass, concert, now)?;
        Some((pass, ends_at))
    });
    if let Some((pass, ends_at)) = new_pass {
        let cookie = pass_cookie(concert, &pass, ends_at.ms() - now.ms(), &parts.headers);
        let has_redirects = has_option(parts, "redirect=true") || has_option(parts, "redirect=401");
        let mut response = match has_redirects.then(|| shop_page(app, concert, uri)).flatten() {
            Some(page) => redirect(parts, page, "the pass has to leave the address")?,
            None => admit(),
        };
        response.headers_mut().insert(SET_COOKIE, cookie.try_into().map_err(Refusal::internal)?);
        return Ok(response);
    }
    if passes_in_cookies(&parts.headers, concert).any(|it| key.verify(it, concert, now).is_some()) {
        return Ok(admit());
    }

    let concert = ConcertName::new(concert).map_err(|_| Refusal::not_found("gate"))?;
    redirect(parts, gate_page(&app.public_url, &concert, uri), "no valid pass")
}

fn has_option(parts: &Parts, option: &str) -> bool {
    parts.uri.query().is_some_and(|query| query.split('&').any(|pair| pair == option))
}

/// Some clients encode the tildes of a pass.
fn passes_in_address(uri: &str) -> impl Iterator<Item = Cow<'_, str>> {
    let query = uri.split_once('?').map_or("", |(_, query)| query);
    let passes = query.split('&').filter(|pair| pass_in(pair).is_some()).take(2);
    passes.flat_map(|pair| form_urlencoded::parse(pair.as_bytes())).map(|(_, pass)| pass)
}

/// Reads bytes, because the shop's own cookies need not be ASCII.
fn passes_in_cookies<'a>(headers: &'a HeaderMap, gate: &'a str) -> impl Iterator<Item = &'a str> {
    let lines = headers.get_all(http::header::COOKIE).into_iter().map(HeaderValue::as_bytes);
    let pairs = lines.flat_map(|line| line.split(|byte| *byte == b';'));
    let passes = pairs.filter_map(move |pair| {
        let named = pair.trim_ascii().strip_prefix(COOKIE_PREFIX.as_bytes())?;
        str::from_utf8(named.strip_prefix(gate.as_bytes())?.strip_prefix(b"=")?).ok()
    });
    passes.take(2)
}

fn pass_cookie(concert: &str, pass: &str, valid_ms: u64, headers: &HeaderMap) -> String {
    let is_https = headers.get(&FORWARDED_PROTO).is_some_and(|scheme| scheme == "https");
    let (age_s, secure) = (valid_ms.div_ceil(1_000), if is_https { "; Secure" } else { "" });
    format!(
        "{COOKIE_PREFIX}{concert}={pass}; Path=/; Max-Age={age_s}; HttpOnly; SameSite=Lax{secure}"
    )
}

fn without_pass(uri: &str) -> String {
    let (path, query) = uri.split_once('?').unwrap_or((uri, ""));
    query_without_pass(query).map_or_else(|| path.to_owned(), |query| format!("{path}?{query}"))
}

/// The requested page without its pass. `None` if the gate is not in this node's memory.
fn shop_page(app: &AppState, concert: &str, uri: &str) -> Option<String> {
    let view = app.catalog.view(concert)?;
    Some(view.parts().concert.definition.gate.as_ref()?.shop_page(Some(&without_pass(uri)))?.into())
}

/// Leaves out a target that would not fit into the buffers of a proxy.
fn gate_page(public_url: &str, concert: &ConcertName, uri: &str) -> String {
    let target: String = form_urlencoded::byte_serialize(without_pass(uri).as_bytes()).collect();
    match (1..=SHOP_URL_MAX_BYTES).contains(&target.len()) {
        true => format!("{public_url}/?e={concert}&t={target}"),
        false => format!("{public_url}/?e={concert}"),
    }
}

fn admit() -> Response {
    let mut response = Response::new(Body::empty());
    *response.status_mut() = StatusCode::NO_CONTENT;
    *response.headers_mut() = HeaderMap::with_capacity(HEADERS_PER_ANSWER);
    response.headers_mut().insert(CACHE_CONTROL, HeaderValue::from_static(NO_STORE));
    response
}

/// Answers `401` unless the proxy has asked for `302`, which nginx would take for a failure.
fn redirect(parts: &Parts, location: String, why: &'static str) -> Result<Response, Refusal> {
    let mut response = match has_option(parts, "redirect=true") {
        true => (StatusCode::FOUND, admit()).into_response(),
        false => Refusal::new(Code::Unauthenticated, why).into_response(),
    };
    response.headers_mut().insert(LOCATION, location.try_into().map_err(Refusal::internal)?);
    Ok(response)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_gates_page_gets_the_target_without_a_pass_unless_it_is_too_long() {
        let long = format!("/{}", "ü".repeat(400));
        for (uri, target) in [
            ("", ""),
            ("/cart?a=1&queueittoken=old&b=%20", "&t=%2Fcart%3Fa%3D1%26b%3D%2520"),
            ("/cart?queueittoken=old", "&t=%2Fcart"),
            (long.as_str(), ""),
        ] {
            let page = gate_page("https://queue.example", &"shop".parse().unwrap(), uri);
            assert_eq!(page, format!("https://queue.example/?e=shop{target}"));
        }
    }

    #[test]
    fn passes_are_found_among_other_parameters_and_cookies() {
        let uri = "/?xqueueittoken=no&queueittoken=a%7Eb&c=d&queueittoken=e~f";
        assert_eq!(Vec::from_iter(passes_in_address(uri)), ["a~b", "e~f"]);

        let line = "name=Zo\u{eb}; boxoffice_pass_shop-2=no;boxoffice_pass_shop=a~b; c=d";
        let value = HeaderValue::from_bytes(line.as_bytes()).unwrap();
        let headers = HeaderMap::from_iter([(http::header::COOKIE, value)]);
        assert_eq!(Vec::from_iter(passes_in_cookies(&headers, "shop")), ["a~b"]);
    }
}
