//! Pages and redirects as HTTP responses.

use axum::body::Body;
use axum::response::Response;
use common::http::{NO_STORE, Refusal};
use http::header::{
    CACHE_CONTROL, CONTENT_SECURITY_POLICY, CONTENT_TYPE, LOCATION, REFERRER_POLICY,
};
use http::{HeaderMap, HeaderValue, StatusCode};

use crate::app::AppState;

/// Room for the headers of a page or redirect, with the cookies and those of every response.
const HEADERS_PER_PAGE: usize = 16;

/// Renders a template. Fails only if a template is wrong.
pub(crate) fn render(template: &impl askama::Template) -> Result<String, Refusal> {
    template.render().map_err(Refusal::internal)
}

/// Headers of every page.
pub(crate) fn page_headers(app: &AppState, caching: &'static str) -> HeaderMap {
    let mut headers = HeaderMap::with_capacity(HEADERS_PER_PAGE);
    headers.extend([
        (CONTENT_TYPE, HeaderValue::from_static("text/html; charset=utf-8")),
        (CACHE_CONTROL, HeaderValue::from_static(caching)),
        (CONTENT_SECURITY_POLICY, app.pages.policy()),
        // With `no-referrer`, browsers send forms with the origin `null`, which is refused.
        (REFERRER_POLICY, HeaderValue::from_static("same-origin")),
    ]);
    headers
}

/// Unlike `into_response`, uses the map of headers as it is instead of copying it into another.
pub(super) fn build_response(status: StatusCode, headers: HeaderMap, body: Body) -> Response {
    let mut response = Response::new(body);
    *response.status_mut() = status;
    *response.headers_mut() = headers;
    response
}

/// A page for one visitor. It is never stored, so that the back button shows the current state.
pub(crate) fn private_page(app: &AppState, status: StatusCode, html: String) -> Response {
    build_response(status, page_headers(app, NO_STORE), html.into())
}

/// Redirects with `303`: the browser gets the new address, whatever method this request has.
pub(crate) fn redirect(address: &str) -> Result<Response, Refusal> {
    redirect_with(StatusCode::SEE_OTHER, address)
}

/// Redirects with the given status.
pub(crate) fn redirect_with(status: StatusCode, address: &str) -> Result<Response, Refusal> {
    // The address may repeat a query in which a client has not escaped its letters.
    let location = HeaderValue::from_bytes(address.as_bytes()).map_err(Refusal::internal)?;
    let mut headers = HeaderMap::with_capacity(HEADERS_PER_PAGE);
    headers.insert(LOCATION, location);
    headers.insert(CACHE_CONTROL, HeaderValue::from_static(NO_STORE));
    Ok(build_response(status, headers, Body::empty()))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_redirect_repeats_unescaped_letters_but_no_line_break() {
        let response = redirect("/me?from=Köln").unwrap();
        assert_eq!(response.headers()[LOCATION].as_bytes(), "/me?from=Köln".as_bytes());
        assert!(redirect("/me\r\nset-cookie: a=b").is_err());
    }
}
