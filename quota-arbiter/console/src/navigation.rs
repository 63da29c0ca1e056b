//! The navigation of all pages. A middleware adds it, so that no page needs to know the session,
//! and error pages have it too.

use std::sync::Arc;

use axum::{
    body::{Body, to_bytes},
    extract::{Request, State},
    middleware::Next,
    response::Response,
};
use common::http::Refusal;
use common_api::Problem;
use http::{
    HeaderMap, HeaderName, StatusCode,
    header::{ACCEPT, CONTENT_LENGTH, CONTENT_TYPE},
};

use crate::{
    contents::layout::{MessagePage, page, role_text},
    context::ConsoleContext,
    roles::ConsoleRole,
    sessions::{SessionProof, find_session},
};

/// The place of the navigation in `base.html`. Users' texts are escaped and cannot contain it.
const PLACEHOLDER: &str = "<!--navigation-->";

/// Path, icon and name of each section.
const SECTIONS: [(&str, &str, &str); 8] = [
    ("/console/concerts", "music", "Concerts"),
    ("/console/orders", "stub", "Orders"),
    ("/console/box-office", "booth", "Box office"),
    ("/console/invoices", "bars", "Invoices"),
    ("/console/halls", "chair", "Halls"),
    ("/console", "pulse", "Live"),
    ("/console/team", "people", "Team"),
    ("/console/shop", "sliders", "Shop"),
];

#[derive(askama::Template)]
#[template(path = "navigation.html")]
struct MainNavigation {
    operator: String,
    role: ConsoleRole,
    takes_passkeys: bool,
    section: &'static str,
}

impl MainNavigation {
    fn links(&self) -> Vec<(&'static str, &'static str, &'static str)> {
        SECTIONS.into_iter().filter(|(path, ..)| self.role.may(&format!("GET {path}"))).collect()
    }

    fn is_current(&self, path: &str) -> bool {
        self.section == path
    }
}

/// The path of the section to which a page belongs.
fn section_of(path: &str) -> &'static str {
    match path.split('/').skip(2).collect::<Vec<_>>().as_slice() {
        [] | ["regions", ..] => "/console",
        ["order" | "orders", ..] | ["concerts", _, "orders", _, ..] => "/console/orders",
        ["refunds" | "erase"] => "/console/orders",
        ["box-office" | "till"] | ["concerts", _, "box-office"] => "/console/box-office",
        ["invoices", ..] => "/console/invoices",
        ["halls", ..] => "/console/halls",
        ["team" | "passkeys", ..] => "/console/team",
        ["shop", ..] => "/console/shop",
        _ => "/console/concerts",
    }
}

/// Shows a refusal to a browser as a page, and adds the navigation to each page of a session.
pub(crate) async fn complete_page(
    State(context): State<Arc<ConsoleContext>>,
    request: Request,
    next: Next,
) -> Result<Response, Refusal> {
    let session = find_session(&context, request.headers(), request.extensions());
    let section = section_of(request.uri().path());
    let is_browser = has_type(request.headers(), ACCEPT, "text/html");

    let mut response = next.run(request).await;
    if is_browser && has_type(response.headers(), CONTENT_TYPE, Problem::CONTENT_TYPE) {
        response = refusal_page(response).await?;
    }
    let is_page = has_type(response.headers(), CONTENT_TYPE, "text/html");
    let Some(session) = session.filter(|_| is_page) else { return Ok(response) };

    let (operator, role) = (session.name, ConsoleRole(session.roles));
    let takes_passkeys = matches!(session.proof, SessionProof::Member(_));
    let navigation = MainNavigation { operator, role, takes_passkeys, section }.to_string();
    let (mut parts, body) = response.into_parts();
    let html = to_bytes(body, usize::MAX).await.map_err(Refusal::internal)?;
    let html = String::from_utf8_lossy(&html).replacen(PLACEHOLDER, &navigation, 1);
    parts.headers.remove(CONTENT_LENGTH);
    Ok(Response::from_parts(parts, Body::from(html)))
}

fn has_type(headers: &HeaderMap, name: HeaderName, media_type: &str) -> bool {
    headers.get(name).is_some_and(|value| value.as_bytes().starts_with(media_type.as_bytes()))
}

/// Keeps the refusal's extensions, from which a redirect to the leader is made.
pub async fn refusal_page(refusal: Response) -> Result<Response, Refusal> {
    let (parts, body) = refusal.into_parts();
    let json = to_bytes(body, usize::MAX).await.map_err(Refusal::internal)?;
    let problem: Problem = serde_json::from_slice(&json).map_err(Refusal::internal)?;
    let refusal = Refusal::from(problem);
    let heading = match parts.status {
        _ if refusal.has_unknown_side_effects() => "It is not known whether this was done",
        StatusCode::NOT_FOUND => "This was not found",
        status if status.is_server_error() => "This is not possible at the moment",
        _ => "This was not done",
    };
    let (heading, text) = (heading.to_owned(), refusal.detail().to_owned());
    let mut response = page(parts.status, &MessagePage { heading, text, reload_s: None });
    *response.extensions_mut() = parts.extensions;
    Ok(response)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_page_belongs_to_one_section() {
        for (path, ..) in SECTIONS {
            assert_eq!(section_of(path), path);
        }
        for (path, section) in [
            ("/console/regions/east", "/console"),
            ("/console/new-concert", "/console/concerts"),
            ("/console/concerts/halls/orders", "/console/concerts"),
            ("/console/concerts/demo/orders/EAST-1", "/console/orders"),
        ] {
            assert_eq!(section_of(path), section, "{path}");
        }
    }
}
