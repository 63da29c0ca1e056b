//! Operators' sessions in the console. An operator gives a token once; after that, the browser
//! sends a random secret in a cookie.
//!
//! The cookie is `SameSite=Strict`, and forms must also come from a page of this very origin: other
//! programs on this machine belong to the same site. Sessions end with the process, so that a token
//! that was removed from the configuration, or its former role, has no effect after the restart.

use std::{collections::BTreeMap, sync::Arc, time::Instant};

use arbiter_api::{OperatorRole, limits::OPERATOR_BODY_MAX_BYTES};
use arbiter_common::{body, connection::ClientConnection, route_roles::TokenOwner};
use axum::{
    extract::{
        DefaultBodyLimit, FromRequest, FromRequestParts, Multipart, Request, State,
        multipart::MultipartError,
    },
    response::{IntoResponse as _, Redirect, Response},
};
use bytes::Bytes;
use common::http::Refusal;
use http::{
    HeaderMap, HeaderName, StatusCode, Uri,
    header::{CONTENT_TYPE, HOST, ORIGIN, SET_COOKIE},
    request::Parts,
};
use region_api::Code;
use tokio::time::timeout;

use crate::{
    contents::layout::page,
    context::ConsoleContext,
    limits::{
        CONSOLE_FORM_MAX_BYTES, CONSOLE_SESSION_TIME, CONSOLE_UPLOAD_MAX_BYTES,
        CONSOLE_UPLOAD_TIMEOUT,
    },
    session_store::{COOKIE_NAME, ConsoleSession},
};

/// The released name, which a `log.filter` may contain.
const LOG_TARGET: &str = "quota_arbiter::http::console::sessions";

/// The owner of a request's session, or else the way to the login page.
pub(crate) fn session_owner(
    parts: &Parts,
    context: &ConsoleContext,
) -> Result<TokenOwner, Redirect> {
    use_session(parts, context).map(|session| session.operator)
}

/// The token that began a request's session, or else the way to the login page.
pub(crate) fn session_token(parts: &Parts, context: &ConsoleContext) -> Result<Arc<str>, Redirect> {
    use_session(parts, context).map(|session| session.token)
}

/// Also protects the connection, because its client is known.
fn use_session(parts: &Parts, context: &ConsoleContext) -> Result<ConsoleSession, Redirect> {
    let session = context.sessions.find(&parts.headers, Instant::now());
    let session = session.ok_or_else(|| Redirect::to("/console/login"))?;
    if let Some(client) = parts.extensions.get::<ClientConnection>() {
        client.protect();
    }
    Ok(session)
}

/// The operator who uses the console. Others are sent to the login page.
pub(crate) struct ConsoleOperator(pub(crate) String);

impl FromRequestParts<Arc<ConsoleContext>> for ConsoleOperator {
    type Rejection = Redirect;

    async fn from_request_parts(
        parts: &mut Parts,
        context: &Arc<ConsoleContext>,
    ) -> Result<Self, Redirect> {
        session_owner(parts, context).map(|operator| Self(operator.name))
    }
}

/// A form that was sent by a page of the console.
#[derive(Default)]
pub(crate) struct ConsoleForm {
    fields: BTreeMap<String, String>,
    files: BTreeMap<String, UploadedFile>,
}

/// A file in a form.
pub(crate) struct UploadedFile {
    /// Its name on the operator's machine.
    pub(crate) name: String,
    pub(crate) bytes: Bytes,
}

impl ConsoleForm {
    /// The text in a field; empty if there is no such field.
    pub(crate) fn text(&self, name: &str) -> &str {
        self.fields.get(name).map(|text| text.trim()).unwrap_or_default()
    }

    #[cfg(test)]
    pub(crate) fn of(fields: &[(&str, &str)]) -> Self {
        let fields = fields.iter().map(|(name, text)| ((*name).to_owned(), (*text).to_owned()));
        Self { fields: fields.collect(), ..Self::default() }
    }

    /// Names of all fields.
    pub(crate) fn names(&self) -> impl Iterator<Item = &str> {
        self.fields.keys().map(String::as_str)
    }

    /// The file in a field, if the operator has chosen one.
    pub(crate) fn file(&self, name: &str) -> Option<&UploadedFile> {
        self.files.get(name)
    }

    async fn read_multipart(mut request: Request) -> Result<Self, Refusal> {
        let refusal = |error: MultipartError| match error.status() {
            StatusCode::PAYLOAD_TOO_LARGE => {
                Refusal::new(Code::TooLarge, "the file is too large: go back and choose another")
            }
            _ => body::cut_off(),
        };
        DefaultBodyLimit::max(CONSOLE_UPLOAD_MAX_BYTES).apply(&mut request);
        let mut parts = Multipart::from_request(request, &()).await.map_err(|_| body::cut_off())?;

        let mut form = Self::default();
        while let Some(part) = parts.next_field().await.map_err(refusal)? {
            let field = part.name().unwrap_or_default().to_owned();
            let file_name = part.file_name().map(str::to_owned);
            let bytes = part.bytes().await.map_err(refusal)?;
            match file_name {
                // Browsers send a field in which no file was chosen without a file name.
                Some(name) if name.is_empty() => {}
                Some(name) => drop(form.files.insert(field, UploadedFile { name, bytes })),
                None => drop(form.fields.insert(field, String::from_utf8_lossy(&bytes).into())),
            }
        }
        Ok(form)
    }
}

impl FromRequest<Arc<ConsoleContext>> for ConsoleForm {
    type Rejection = Refusal;

    async fn from_request(
        request: Request,
        context: &Arc<ConsoleContext>,
    ) -> Result<Self, Refusal> {
        if !is_from_own_page(request.headers()) {
            let detail = "the form was not sent by a page of this console: open /console again";
            return Err(Refusal::new(Code::Forbidden, detail));
        }
        let operator = context.sessions.operator(request.headers(), Instant::now());
        let size_max_bytes = match operator.map(|operator| operator.role) {
            Some(OperatorRole::Admin | OperatorRole::Programme) if has_files(request.headers()) => {
                let form = timeout(CONSOLE_UPLOAD_TIMEOUT, Self::read_multipart(request)).await;
                return form.map_err(|_| body::too_slow())?;
            }
            Some(_) => CONSOLE_FORM_MAX_BYTES,
            None => OPERATOR_BODY_MAX_BYTES,
        };
        let body = body::read(request.into_body(), size_max_bytes).await?;
        let fields = url::form_urlencoded::parse(&body).into_owned().collect();
        Ok(Self { fields, ..Self::default() })
    }
}

fn has_files(headers: &HeaderMap) -> bool {
    headers.get(CONTENT_TYPE).is_some_and(|it| it.as_bytes().starts_with(b"multipart/form-data"))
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
pub(crate) async fn show_login(
    State(context): State<Arc<ConsoleContext>>,
    uri: Uri,
    headers: HeaderMap,
) -> Response {
    if context.sessions.operator(&headers, Instant::now()).is_some() {
        return Redirect::to("/console/concerts").into_response();
    }
    // Browsers keep the cookie back when another arbiter has sent them here. They send it when this
    // page asks again. The query prevents an endless loop.
    let site = headers.get("sec-fetch-site").and_then(|site| site.to_str().ok());
    let must_retry = site == Some("cross-site") && uri.query().is_none();
    page(StatusCode::OK, &LoginPage { is_refused: false, must_retry })
}

/// `POST /console/login`
pub(crate) async fn log_in(
    State(context): State<Arc<ConsoleContext>>,
    form: ConsoleForm,
) -> Response {
    let token = form.text("token");
    let Some(operator) = context.arbiter.token_owner(token) else {
        tracing::warn!(target: LOG_TARGET, "console.login_refused");
        let refused = LoginPage { is_refused: true, must_retry: false };
        return page(StatusCode::FORBIDDEN, &refused);
    };
    let TokenOwner { name, role } = operator;
    tracing::info!(target: LOG_TARGET, operator = name, %role, "console.login_accepted");
    let secret = context.sessions.begin(operator.clone(), token, Instant::now());
    let lifetime_s = CONSOLE_SESSION_TIME.as_secs();
    let cookie = session_cookie(&secret, lifetime_s);
    ([(SET_COOKIE, cookie)], Redirect::to("/console/concerts")).into_response()
}

/// `POST /console/logout`
pub(crate) async fn log_out(
    State(context): State<Arc<ConsoleContext>>,
    headers: HeaderMap,
    _: ConsoleForm,
) -> Response {
    context.sessions.end(&headers);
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
    use crate::session_store::ConsoleSessions;

    fn headers(name: &'static str, value: &str) -> HeaderMap {
        let mut headers = HeaderMap::new();
        headers.insert(name, value.parse().unwrap());
        headers
    }

    #[test]
    fn a_session_lasts_until_its_end_and_belongs_to_one_operator() {
        let (sessions, now) = (ConsoleSessions::default(), Instant::now());
        let owner = |name: &str| TokenOwner { name: name.to_owned(), role: Default::default() };
        let ann = sessions.begin(owner("ann"), "a", now);
        let bea = sessions.begin(owner("bea"), "b", now);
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

    #[tokio::test]
    async fn a_form_with_files_is_read_whole_or_refused() {
        let read = |file: &str, end: &str| {
            let part = "--b\r\nContent-Disposition: form-data; name=";
            let body = format!(
                "{part}\"title\"\r\n\r\nFête\r\n{part}\"hall\"; filename=\"\"\r\n\r\n\r\n\
                 {part}\"picture\"; filename=\"a.png\"\r\n\r\n{file}\r\n{end}"
            );
            let mut request = Request::new(axum::body::Body::from(body));
            *request.headers_mut() = headers("content-type", "multipart/form-data; boundary=b");
            ConsoleForm::read_multipart(request)
        };
        let form = read("PNG", "--b--").await.unwrap();
        let UploadedFile { name, bytes } = form.file("picture").unwrap();
        assert_eq!((form.text("title"), name.as_str(), bytes.len()), ("Fête", "a.png", 3));
        assert!(form.file("hall").is_none());

        assert_eq!(read("PNG", "").await.err().map(|it| it.code()), Some(Code::InvalidRequest));
        let huge = read(&"x".repeat(CONSOLE_UPLOAD_MAX_BYTES), "--b--").await;
        assert_eq!(huge.err().map(|it| it.code()), Some(Code::TooLarge));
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
