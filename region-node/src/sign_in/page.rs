//! `/sign-in`, `/sign-in/done` and `/sign-out`.
//!
//! Pages lead to `/sign-in` by a link, never by a form: browsers apply the policy's `form-action`
//! to every redirect after a form, and a provider may redirect to any number of other hosts.
//!
//! A `return` that is not a page of the shop leads to `/me`. A guest who signs in keeps the places
//! and tickets of this browser.

use askama::Template;
use axum::extract::State;
use axum::response::Response;
use bytes::Bytes;
use common::http::Refusal;
use documents::texts::HtmlText;
use http::StatusCode;
use http::header::SET_COOKIE;
use http::request::Parts;
use region_api::Timestamp;
use std::sync::Arc;

use super::action::{self, ProviderAnswer, SignInError};
use super::return_path::is_own_page;
use crate::app::AppState;
use crate::pages::frame::{PageFrame, PageRequest, private_page, query_value, redirect, render};
use crate::requests::code_flow::{CodeFlowClient, REDIRECT_PATH};
use crate::sessions::api::end_session;
use crate::sessions::visitor::{PageVisitor, check_same_site};

/// A page that says why the visitor is not signed in, with a link that signs in.
#[derive(Template)]
#[template(path = "sign-in.html")]
struct SignInPage<'a> {
    page: PageFrame<'a>,
    why: HtmlText,
    address: String,
}

fn client(app: &AppState) -> Result<&CodeFlowClient, Refusal> {
    app.code_flow.as_ref().ok_or_else(|| Refusal::not_found("route"))
}

/// `GET /sign-in?return=PATH`
pub(crate) async fn begin_sign_in(
    State(app): State<Arc<AppState>>,
    parts: Parts,
) -> Result<Response, Refusal> {
    let (client, page) = (client(&app)?, PageRequest::of(&app, &parts));
    let return_path = query_value(&parts, "return").filter(|path| is_own_page(path));
    let return_path = return_path.unwrap_or_else(|| page.link("/me"));
    if let Some(visitor) = PageVisitor::signed_in(&app, &parts.headers) {
        return Ok(visitor.remember(redirect(&return_path)?));
    }

    let attempt = action::begin(&app, &parts.headers, &return_path)?;
    let mut answer = redirect(client.authorize_url(&attempt, &page.language().tag).as_str())?;
    let mut attempts = action::sent_attempts(&app, &parts.headers);
    attempts.insert(0, attempt);
    let cookie = action::attempts_cookie(&app, &attempts);
    answer.headers_mut().extend(cookie.map(|cookie| (SET_COOKIE, cookie)));
    Ok(answer)
}

/// `POST /sign-in/done`, for `response_mode=form_post`. Browsers send no `SameSite=Lax` cookie with
/// a form from another site, but do with the `GET` after this redirect.
pub(crate) async fn redirect_posted_answer(
    State(app): State<Arc<AppState>>,
    body: Bytes,
) -> Result<Response, Refusal> {
    client(&app)?;
    let answer: ProviderAnswer = serde_urlencoded::from_bytes(&body).unwrap_or_default();
    let query = serde_urlencoded::to_string(answer).map_err(Refusal::internal)?;
    redirect(&format!("{REDIRECT_PATH}?{query}"))
}

/// `GET /sign-in/done`, from the provider's page. A failure keeps the cookie, so that a link with
/// a wrong answer cannot end a sign-in in another tab.
pub(crate) async fn finish_sign_in(
    State(app): State<Arc<AppState>>,
    mut parts: Parts,
) -> Result<Response, Refusal> {
    let client = client(&app)?;
    let query = parts.uri.query().unwrap_or_default();
    let answer: ProviderAnswer = serde_urlencoded::from_str(query).unwrap_or_default();
    let mut attempts = action::sent_attempts(&app, &parts.headers);
    let attempt = answer.take_attempt(&mut attempts);
    let finished = action::finish(&app, client, &parts.headers, attempt.as_ref(), &answer).await;
    let return_path = match &attempt {
        Some(attempt) => attempt.return_path().to_owned(),
        None => PageRequest::of(&app, &parts).link("/me"),
    };

    let error = match finished {
        Ok(visitor) => {
            let mut answer = redirect(&return_path)?;
            let others = action::attempts_cookie(&app, &attempts);
            answer.headers_mut().extend(others.map(|cookie| (SET_COOKIE, cookie)));
            return Ok(visitor.remember(answer));
        }
        // The back button.
        Err(SignInError::Expired | SignInError::InvalidCode(_))
            if PageVisitor::signed_in(&app, &parts.headers).is_some() =>
        {
            return redirect(&return_path);
        }
        Err(error) => error,
    };
    // The chosen language is in the address to return to.
    if query_value(&parts, "lang").is_none()
        && let Ok(uri) = return_path.parse()
    {
        parts.uri = uri;
    }
    explain_failure(&app, &PageRequest::of(&app, &parts), &error, &return_path)
}

fn explain_failure(
    app: &AppState,
    request: &PageRequest<'_>,
    error: &SignInError,
    return_path: &str,
) -> Result<Response, Refusal> {
    let (status, why) = match error {
        SignInError::Declined => (StatusCode::FORBIDDEN, "sign-in-declined"),
        SignInError::Expired | SignInError::InvalidCode(_) => {
            (StatusCode::BAD_REQUEST, "sign-in-expired")
        }
        SignInError::Unverified(_) => (StatusCode::FORBIDDEN, "sign-in-unverified"),
        SignInError::Busy => (StatusCode::SERVICE_UNAVAILABLE, "sign-in-busy"),
        SignInError::InvalidToken(_) => (StatusCode::FORBIDDEN, "sign-in-invalid"),
        SignInError::Provider(_) => (StatusCode::SERVICE_UNAVAILABLE, "sign-in-unavailable"),
    };
    if !matches!(error, SignInError::Declined | SignInError::Expired | SignInError::Busy)
        && client(app)?.may_log_failure()
    {
        tracing::warn!(%error, "sign_in.failed");
    }
    offer_sign_in(app, request, status, ["not-signed-in", why], return_path)
}

/// A page with a heading, an explanation, and a link that signs in and leads to `return_path`.
pub(crate) fn offer_sign_in(
    app: &AppState,
    request: &PageRequest<'_>,
    status: StatusCode,
    [heading, why]: [&str; 2],
    return_path: &str,
) -> Result<Response, Refusal> {
    let request = &request.clone().about_link(app, return_path);
    let (language, now) = (request.language(), Timestamp::from_ms(app.catalog.now_ms()));
    let html = render(&SignInPage {
        page: PageFrame::new(request, language.say(heading), request.brand().name(), "ended", now),
        why: language.say(why),
        address: request.sign_in_link(return_path),
    })?;
    Ok(private_page(app, status, html))
}

/// `POST /sign-out`. A guest stays as it is: without its session, it would lose its tickets.
pub(crate) async fn sign_out(
    State(app): State<Arc<AppState>>,
    parts: Parts,
) -> Result<Response, Refusal> {
    check_same_site(&app, &parts.headers)?;
    let mut answer = redirect(&PageRequest::of(&app, &parts).own_link())?;
    if PageVisitor::signed_in(&app, &parts.headers).is_some() {
        for cookie in end_session(&app, &parts.headers).await? {
            answer.headers_mut().append(SET_COOKIE, cookie);
        }
    }
    Ok(answer)
}

/// `GET /sign-out`, after the form.
pub(crate) async fn show_signed_out(
    State(app): State<Arc<AppState>>,
    parts: Parts,
) -> Result<Response, Refusal> {
    let page = PageRequest::of(&app, &parts);
    let mine = page.link("/me");
    if !page.can_sign_in() || PageVisitor::signed_in(&app, &parts.headers).is_some() {
        return redirect(&mine);
    }
    offer_sign_in(&app, &page, StatusCode::OK, ["signed-out", "signed-out-why"], &mine)
}
