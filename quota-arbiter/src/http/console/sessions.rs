//! Operators' sessions in the console. An operator gives a token once; after that, the browser
//! sends a random secret in a cookie.
//!
//! The cookie is `SameSite=Strict`, and forms must also come from a page of this very origin: other
//! programs on this machine belong to the same site. Sessions end with the process, so that a token
//! that was removed from the configuration, or its former role, has no effect after the restart.

use std::{collections::BTreeMap, sync::Arc, time::Instant};

use arbiter_api::limits::OPERATOR_BODY_MAX_BYTES;
use axum::{
    extract::{FromRequest, FromRequestParts, Request, State},
    response::{IntoResponse as _, Redirect, Response},
};
use http::{
    HeaderMap, HeaderName, StatusCode, Uri,
    header::{COOKIE, HOST, ORIGIN, SET_COOKIE},
    request::Parts,
};
use parking_lot::Mutex;
use region_api::Code;
use sha2::{Digest as _, Sha256};
use uuid::Uuid;

use super::contents::layout::page;
use crate::{
    http::{ApiContext, Refusal, body, connection::ClientConnection},
    limits::{CONSOLE_FORM_MAX_BYTES, CONSOLE_SESSION_TIME, CONSOLE_SESSIONS_MAX},
    operator_tokens::TokenOwner,
};

/// The prefix makes browsers accept the cookie only over HTTPS and from this host.
const COOKIE_NAME: &str = "__Host-console";

/// The sessions of this arbiter.
#[derive(Default)]
pub struct ConsoleSessions(Mutex<BTreeMap<[u8; 32], ConsoleSession>>);

struct ConsoleSession {
    operator: TokenOwner,
    ends_at: Instant,
}

impl ConsoleSessions {
    /// Begins a session and returns its secret, of which only the digest is kept.
    fn begin(&self, operator: TokenOwner, now: Instant) -> String {
        let secret = Uuid::new_v4().simple().to_string();
        let mut sessions = self.0.lock();
        sessions.retain(|_, session| session.ends_at > now);
        if sessions.len() >= CONSOLE_SESSIONS_MAX {
            let oldest = sessions.iter().min_by_key(|(_, session)| session.ends_at);
            if let Some(oldest) = oldest.map(|(digest, _)| *digest) {
                sessions.remove(&oldest);
            }
        }
        let ends_at = now + CONSOLE_SESSION_TIME;
        sessions.insert(digest(&secret), ConsoleSession { operator, ends_at });
        secret
    }

    /// The operator whose session a request belongs to.
    pub(super) fn operator(&self, headers: &HeaderMap, now: Instant) -> Option<TokenOwner> {
        let digest = digest(session_secret(headers)?);
        let sessions = self.0.lock();
        let session = sessions.get(&digest).filter(|session| session.ends_at > now)?;
        Some(session.operator.clone())
    }

    fn end(&self, headers: &HeaderMap) {
        if let Some(secret) = session_secret(headers) {
            self.0.lock().remove(&digest(secret));
        }
    }
}

fn digest(secret: &str) -> [u8; 32] {
    Sha256::digest(secret.as_bytes()).into()
}

fn session_secret(headers: &HeaderMap) -> Option<&str> {
    let cookies = headers.get_all(COOKIE).iter().filter_map(|value| value.to_str().ok());
    let mut cookies = cookies.flat_map(|value| value.split(';'));
    cookies.find_map(|cookie| cookie.trim().strip_prefix(COOKIE_NAME)?.strip_prefix('='))
}

/// The owner of a request's session, or else the way to the login page.
pub(super) fn session_owner(parts: &Parts, context: &ApiContext) -> Result<TokenOwner, Redirect> {
    let owner = context.console_sessions.operator(&parts.headers, Instant::now());
    owner.ok_or_else(|| Redirect::to("/console/login"))
}

/// The operator who uses the console. Others are sent to the login page.
pub(super) struct ConsoleOperator(pub(super) String);

impl FromRequestParts<Arc<ApiContext>> for ConsoleOperator {
    type Rejection = Redirect;

    async fn from_request_parts(
        parts: &mut Parts,
        context: &Arc<ApiContext>,
    ) -> Result<Self, Redirect> {
        let operator = session_owner(parts, context)?;
        if let Some(client) = parts.extensions.get::<ClientConnection>() {
            client.protect();
        }
        Ok(Self(operator.name))
    }
}

/// A form that was sent by a page of the console.
pub(super) struct ConsoleForm(BTreeMap<String, String>);

impl ConsoleForm {
    /// The text in a field; empty if there is no such field.
    pub(super) fn text(&self, name: &str) -> &str {
        self.0.get(name).map(|text| text.trim()).unwrap_or_default()
    }

    #[cfg(test)]
    pub(super) fn of(fields: &[(&str, &str)]) -> Self {
        let fields = fields.iter().map(|(name, text)| ((*name).to_owned(), (*text).to_owned()));
        Self(fields.collect())
    }

    /// Names of all fields.
    pub(super) fn names(&self) -> impl Iterator<Item = &str> {
        self.0.keys().map(String::as_str)
    }
}

impl FromRequest<Arc<ApiContext>> for ConsoleForm {
    type Rejection = Refusal;

    async fn from_request(request: Request, context: &Arc<ApiContext>) -> Result<Self, Refusal> {
        if !is_from_own_page(request.headers()) {
            let detail = "the form was not sent by a page of this console: open /console again";
            return Err(Refusal::new(Code::Forbidden, detail));
        }
        let size_max_bytes =
            match context.console_sessions.operator(request.headers(), Instant::now()) {
                Some(_) => CONSOLE_FORM_MAX_BYTES,
                None => OPERATOR_BODY_MAX_BYTES,
            };
        let body = body::read(request.into_body(), size_max_bytes).await?;
        Ok(Self(url::form_urlencoded::parse(&body).into_owned().collect()))
    }
}

/// Whether the origin of a form is this port of this host. Browsers always name it.
fn is_from_own_page(headers: &HeaderMap) -> bool {
    let text = |name: HeaderName| headers.get(name).and_then(|value| value.to_str().ok());
    let origin = text(ORIGIN).and_then(|origin| origin.strip_prefix("https://"));
    origin.is_some() && origin == text(HOST)
}

#[derive(askama::Template)]
#[template(path = "login.html")]
struct LoginPage {
    is_refused: bool,
    /// Whether the browser should ask again from this page.
    must_retry: bool,
}

/// `GET /console/login`
pub(super) async fn show_login(
    State(context): State<Arc<ApiContext>>,
    uri: Uri,
    headers: HeaderMap,
) -> Response {
    if context.console_sessions.operator(&headers, Instant::now()).is_some() {
        return Redirect::to("/console").into_response();
    }
    // Browsers keep the cookie back when another arbiter has sent them here. They send it when this
    // page asks again. The query prevents an endless loop.
    let site = headers.get("sec-fetch-site").and_then(|site| site.to_str().ok());
    let must_retry = site == Some("cross-site") && uri.query().is_none();
    page(StatusCode::OK, &LoginPage { is_refused: false, must_retry })
}

/// `POST /console/login`
pub(super) async fn log_in(State(context): State<Arc<ApiContext>>, form: ConsoleForm) -> Response {
    let Some(operator) = context.operator_tokens.operator(form.text("token").as_bytes()) else {
        tracing::warn!("console.login_refused");
        let refused = LoginPage { is_refused: true, must_retry: false };
        return page(StatusCode::FORBIDDEN, &refused);
    };
    tracing::info!(operator = operator.name, role = %operator.role, "console.login_accepted");
    let secret = context.console_sessions.begin(operator.clone(), Instant::now());
    let lifetime_s = CONSOLE_SESSION_TIME.as_secs();
    let cookie = session_cookie(&secret, lifetime_s);
    ([(SET_COOKIE, cookie)], Redirect::to("/console")).into_response()
}

/// `POST /console/logout`
pub(super) async fn log_out(
    State(context): State<Arc<ApiContext>>,
    headers: HeaderMap,
    _: ConsoleForm,
) -> Response {
    context.console_sessions.end(&headers);
    ([(SET_COOKIE, session_cookie("", 0))], Redirect::to("/console/login")).into_response()
}

fn session_cookie(secret: &str, lifetime_s: u64) -> String {
    format!(
        "{COOKIE_NAME}={secret}; Path=/; Max-Age={lifetime_s}; Secure; HttpOnly; SameSite=Strict"
    )
}

#[cfg(test)]
mod tests {
    use super::*;

    fn headers(name: &'static str, value: &str) -> HeaderMap {
        let mut headers = HeaderMap::new();
        headers.insert(name, value.parse().unwrap());
        headers
    }

    #[test]
    fn a_session_lasts_until_its_end_and_belongs_to_one_operator() {
        let (sessions, now) = (ConsoleSessions::default(), Instant::now());
        let owner = |name: &str| TokenOwner { name: name.to_owned(), role: Default::default() };
        let ann = sessions.begin(owner("ann"), now);
        let bea = sessions.begin(owner("bea"), now);
        let cookie = |secret: &str| headers("cookie", &format!("a=b; {COOKIE_NAME}={secret}"));
        assert_eq!(sessions.operator(&cookie(&ann), now), Some(owner("ann")));
        assert_eq!(sessions.operator(&cookie(&ann), now + CONSOLE_SESSION_TIME), None);
        sessions.end(&cookie(&ann));
        assert_eq!(sessions.operator(&cookie(&ann), now), None);
        assert_eq!(sessions.operator(&cookie(&bea), now), Some(owner("bea")));
        for foreign in ["", "x"] {
            assert_eq!(sessions.operator(&cookie(foreign), now), None, "{foreign:?}");
        }
    }

    #[test]
    fn only_pages_of_the_same_port_may_send_forms() {
        let is_accepted = |origin: &str| {
            let mut headers = headers("origin", origin);
            headers.insert(HOST, "127.0.21.1:9080".parse().unwrap());
            is_from_own_page(&headers)
        };
        assert!(is_accepted("https://127.0.21.1:9080"));
        for foreign in
            ["https://127.0.21.1:8080", "http://127.0.21.1:9080", "https://evil.example", "null"]
        {
            assert!(!is_accepted(foreign), "{foreign}");
        }
        assert!(!is_from_own_page(&HeaderMap::new()));
    }
}
