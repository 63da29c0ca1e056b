//! The login page, the login with a token, and the end of a session.

use std::{sync::Arc, time::Instant};

use arbiter_common::{connection::ConsoleOrigin, route_roles::TokenOwner};
use arbiter_state::team::{SecretDigest, TeamCommand};
use axum::{
    Extension,
    extract::{Request, State},
    response::{IntoResponse as _, Redirect, Response},
};
use common::http::Refusal;
use http::{HeaderMap, StatusCode, header::SET_COOKIE};

use super::{
    ConsoleForm, find_session,
    passkey_routes::log_in_with_passkey,
    session::{is_console_page, next_query, session_cookie, session_secret},
};
use crate::{
    contents::layout::page,
    context::{ConsoleContext, wall_time},
};

#[derive(askama::Template)]
#[template(path = "login.html")]
struct LoginPage<'a> {
    takes_passkeys: bool,
    is_refused: bool,
    /// The page after the login.
    next: &'a str,
    /// The query with which the browser should ask again from this page.
    retry: Option<String>,
}

fn next_page(wanted: &str) -> &str {
    if is_console_page(wanted) { wanted } else { "/console/concerts" }
}

/// `GET /console/login`
pub(crate) async fn show_login(
    State(context): State<Arc<ConsoleContext>>,
    request: Request,
) -> Response {
    let query = url::form_urlencoded::parse(request.uri().query().unwrap_or_default().as_bytes());
    let value = |name: &str| query.clone().find(|(key, _)| key == name).map(|(_, value)| value);
    let wanted = value("next").unwrap_or_default();
    let next = next_page(&wanted);
    if find_session(&context, request.headers(), request.extensions()).is_some() {
        return Redirect::to(next).into_response();
    }

    // Browsers keep the cookie back after a link in a mail, or a redirect from another arbiter.
    // They send it when this page asks again. `again` prevents an endless loop.
    let is_foreign = request.headers().get("sec-fetch-site").is_some_and(|it| it == "cross-site");
    let retry = (is_foreign && value("again").is_none()).then(|| next_query(next));
    let takes_passkeys = request.extensions().get::<ConsoleOrigin>().is_some();
    page(StatusCode::OK, &LoginPage { takes_passkeys, is_refused: false, next, retry })
}

/// `POST /console/login`
pub(crate) async fn log_in(
    State(context): State<Arc<ConsoleContext>>,
    origin: Option<Extension<ConsoleOrigin>>,
    form: ConsoleForm,
) -> Response {
    if let Some(Extension(origin)) = origin {
        return log_in_with_passkey(&context, &origin, &form).await.into_response();
    }

    let (token, next) = (form.text("token"), next_page(form.text("next")));
    let Some(operator) = context.arbiter.token_owner(token) else {
        tracing::warn!("console.login_refused");
        let refused = LoginPage { takes_passkeys: false, is_refused: true, next, retry: None };
        return page(StatusCode::FORBIDDEN, &refused);
    };
    let TokenOwner { name, role } = operator;
    tracing::info!(operator = name, %role, "console.login_accepted");
    let secret = context.sessions.begin(operator.clone(), token, Instant::now());
    ([(SET_COOKIE, session_cookie(None, Some(&secret)))], Redirect::to(next)).into_response()
}

/// `GET /console/session`. A page asks before it sends a form, so that it can keep the form.
pub(crate) async fn check_session(
    State(context): State<Arc<ConsoleContext>>,
    request: Request,
) -> StatusCode {
    match find_session(&context, request.headers(), request.extensions()) {
        Some(_) => StatusCode::NO_CONTENT,
        None => StatusCode::UNAUTHORIZED,
    }
}

/// `POST /console/logout`
pub(crate) async fn log_out(
    State(context): State<Arc<ConsoleContext>>,
    origin: Option<Extension<ConsoleOrigin>>,
    headers: HeaderMap,
    _from_this_site: ConsoleForm,
) -> Result<Response, Refusal> {
    let origin = origin.as_deref();
    let secret = session_secret(&headers, origin).unwrap_or_default();
    let (team, session) = (context.arbiter.team(), SecretDigest::of(secret));
    if origin.is_none() {
        context.sessions.end(secret);
    } else if let Some((account, _)) = team.session(&session, wall_time()) {
        context.change_team(&account.member.name, TeamCommand::SignOut { session }).await?;
    }
    let cookie = session_cookie(origin, None);
    Ok(([(SET_COOKIE, cookie)], Redirect::to("/console/login")).into_response())
}
