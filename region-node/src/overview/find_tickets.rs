//! `/find`: every region mails the links to its orders of an address.
//!
//! No answer depends on whether the address is known, also none between regions.

use axum::extract::State;
use axum::response::{IntoResponse as _, Response};
use bytes::Bytes;
use common::http::Refusal;
use documents::texts::HtmlText;
use http::StatusCode;
use http::header::RETRY_AFTER;
use http::request::Parts;
use region_api::{EmailAddress, Timestamp};
use std::sync::Arc;
use std::time::Instant;

use super::link_mails::{ask_everywhere, ask_here};
use crate::app::AppState;
use crate::limits::FINDS_PER_CLIENT;
use crate::pages::contact_form::{ContactDraft, address_problem};
use crate::pages::frame::{PageFrame, PageRequest, private_page, query_value, redirect, render};
use crate::requests::caller;
use crate::sessions::visitor::check_same_site;

#[derive(askama::Template)]
#[template(path = "find.html")]
struct FindTicketsPage<'a> {
    page: PageFrame<'a>,
    why: HtmlText,
    has_form: bool,
    is_incomplete: bool,
}

/// `GET /find`
pub(crate) async fn show_form(
    State(app): State<Arc<AppState>>,
    parts: Parts,
) -> Result<Response, Refusal> {
    show(&app, &parts, StatusCode::OK)
}

fn show(app: &AppState, parts: &Parts, status: StatusCode) -> Result<Response, Refusal> {
    let (request, asked) = (PageRequest::of(app, parts), query_value(parts, "asked"));
    let (heading, why) = match asked {
        _ if app.mailer.is_none() => ("find", "find-no-mail"),
        Some(_) => ("find-sent", "find-sent-why"),
        None => ("find", "find-how"),
    };
    let (language, now) = (request.language(), Timestamp::from_ms(app.catalog.now_ms()));
    let html = render(&FindTicketsPage {
        page: PageFrame::new(&request, language.say(heading), request.brand().name(), "open", now),
        why: language.say(why),
        has_form: app.mailer.is_some(),
        is_incomplete: asked.as_deref() == Some("some"),
    })?;
    Ok(private_page(app, status, html))
}

/// `POST /find`
pub(crate) async fn send_links(
    State(app): State<Arc<AppState>>,
    mut parts: Parts,
    body: Bytes,
) -> Result<Response, Refusal> {
    let draft = ContactDraft::read(&body)?;
    let address = draft.email.parse::<EmailAddress>();
    if caller::is_from_peer(&parts) {
        ask_here(&app, &address.map_err(|error| Refusal::invalid("email", error))?).await?;
        return Ok(StatusCode::NO_CONTENT.into_response());
    }

    check_same_site(&app, &parts.headers)?;
    match address {
        Ok(address) if app.pages.find_limits.admit(&parts, Instant::now()) => {
            let is_complete = ask_everywhere(&app, &parts, &body, &address).await;
            let asked = if is_complete { "asked=all" } else { "asked=some" };
            redirect(&PageRequest::of(&app, &parts).link_with("/find", asked))
        }
        Ok(_) => {
            parts.extensions.insert(ContactDraft { problem: Some("find-too-often"), ..draft });
            let page = show(&app, &parts, StatusCode::TOO_MANY_REQUESTS)?;
            Ok(([(RETRY_AFTER, FINDS_PER_CLIENT.every.as_secs())], page).into_response())
        }
        Err(error) => {
            let problem = Some(address_problem(error));
            parts.extensions.insert(ContactDraft { problem, ..draft });
            show(&app, &parts, StatusCode::BAD_REQUEST)
        }
    }
}
