//! The session of a request, its cookie, and the way to the login page and back.

use std::{sync::Arc, time::Instant};

use arbiter_api::{RoleSet, limits::MEMBER_SESSION_MS, team::TeamMember};
use arbiter_common::connection::{ClientConnection, ConsoleOrigin};
use arbiter_state::team::SecretDigest;
use axum::{extract::FromRequestParts, response::Redirect};
use http::{
    Extensions, HeaderMap, HeaderName, Method, Uri,
    header::{ACCEPT, COOKIE, HOST, ORIGIN, REFERER},
    request::Parts,
};
use url::form_urlencoded::byte_serialize;

use crate::{
    context::{ConsoleContext, wall_time},
    limits::CONSOLE_SESSION_TIME,
    session_store::TokenSession,
};

/// The person who is logged in. As an extractor, it sends others to the login page.
#[derive(Clone)]
pub(crate) struct ConsoleSession {
    pub(crate) name: String,
    pub(crate) roles: RoleSet,
    pub(crate) proof: SessionProof,
}

/// What a session shows to the nodes.
#[derive(Clone)]
pub(crate) enum SessionProof {
    Token(Arc<str>),
    Member(TeamMember),
}

/// Never waits for raft's thread, because strangers can cause it.
pub(crate) fn find_session(
    context: &ConsoleContext,
    headers: &HeaderMap,
    extensions: &Extensions,
) -> Option<ConsoleSession> {
    if let Some(origin) = extensions.get() {
        return context.member_session(headers, origin);
    }
    let session = context.sessions.find(session_secret(headers, None)?, Instant::now())?;
    let TokenSession { operator, token, .. } = session;
    let proof = SessionProof::Token(token);
    Some(ConsoleSession { name: operator.name, roles: operator.role.into(), proof })
}

impl ConsoleContext {
    /// Whether a request at the console's own address comes from a member.
    pub fn has_member_session(&self, headers: &HeaderMap, origin: &ConsoleOrigin) -> bool {
        self.member_session(headers, origin).is_some()
    }

    fn member_session(&self, headers: &HeaderMap, at: &ConsoleOrigin) -> Option<ConsoleSession> {
        let digest = SecretDigest::of(session_secret(headers, Some(at))?);
        let team = self.arbiter.team();
        let member = &team.session(&digest, wall_time())?.0.member;
        let proof = SessionProof::Member(member.clone());
        Some(ConsoleSession { name: member.name.clone(), roles: member.roles, proof })
    }
}

impl FromRequestParts<Arc<ConsoleContext>> for ConsoleSession {
    type Rejection = Redirect;

    /// Also protects the connection, because its client is known.
    async fn from_request_parts(
        parts: &mut Parts,
        context: &Arc<ConsoleContext>,
    ) -> Result<Self, Redirect> {
        let session = find_session(context, &parts.headers, &parts.extensions);
        let session = session.ok_or_else(|| Redirect::to(&login_path(parts)))?;
        if let Some(client) = parts.extensions.get::<ClientConnection>() {
            client.protect();
        }
        Ok(session)
    }
}

/// The name of the person who uses the console. Others are sent to the login page.
pub(crate) struct ConsoleOperator(pub(crate) String);

impl FromRequestParts<Arc<ConsoleContext>> for ConsoleOperator {
    type Rejection = Redirect;

    async fn from_request_parts(
        parts: &mut Parts,
        context: &Arc<ConsoleContext>,
    ) -> Result<Self, Redirect> {
        ConsoleSession::from_request_parts(parts, context).await.map(|session| Self(session.name))
    }
}

/// A browser returns to the page that it has asked for, or to the page of its form.
fn login_path(parts: &Parts) -> String {
    let is_browser = header(&parts.headers, ACCEPT).is_some_and(|it| it.starts_with("text/html"));
    let wanted = match parts.method {
        Method::GET => Some(parts.uri.clone()),
        _ => header(&parts.headers, REFERER).and_then(|page| page.parse::<Uri>().ok()),
    };
    let wanted = wanted.as_ref().and_then(Uri::path_and_query).map(|page| page.as_str());
    match wanted.filter(|page| is_browser && is_console_page(page)) {
        Some(page) => format!("/console/login?{}", next_query(page)),
        None => "/console/login".to_owned(),
    }
}

pub(super) fn next_query(page: &str) -> String {
    format!("next={}", String::from_iter(byte_serialize(page.as_bytes())))
}

/// Whether a redirect to this text stays on this origin.
pub(super) fn is_console_page(path: &str) -> bool {
    path.starts_with("/console/") && path.bytes().all(|byte| byte.is_ascii_graphic())
}

/// Whether the origin of a form is this port of this host. Browsers always name it.
pub(super) fn is_from_own_page(headers: &HeaderMap, extensions: &Extensions) -> bool {
    let Some(sender) = header(headers, ORIGIN) else { return false };
    match extensions.get::<ConsoleOrigin>() {
        Some(own) => sender == own.origin,
        None => sender.strip_prefix("https://").is_some_and(|it| Some(it) == header(headers, HOST)),
    }
}

fn header(headers: &HeaderMap, name: HeaderName) -> Option<&str> {
    headers.get(name)?.to_str().ok()
}

/// Name and scope of the cookie. With the prefix, browsers accept it only over HTTPS and from this
/// host. Cookies ignore ports, so each kind of session has its own name.
fn cookie_kind(origin: Option<&ConsoleOrigin>) -> (&'static str, &'static str) {
    match origin {
        None => ("__Host-console", "Path=/; Secure"),
        // Safari drops a `Secure` cookie from http://localhost.
        Some(origin) if origin.is_local() => ("local-console", "Path=/console"),
        Some(_) => ("__Host-member", "Path=/; Secure"),
    }
}

/// The value of `Set-Cookie`. Without a secret, it deletes the cookie.
pub(super) fn session_cookie(origin: Option<&ConsoleOrigin>, secret: Option<&str>) -> String {
    let (name, scope) = cookie_kind(origin);
    let (secret, lifetime_s) = match (secret, origin) {
        (Some(secret), Some(_)) => (secret, MEMBER_SESSION_MS / 1_000),
        (Some(secret), None) => (secret, CONSOLE_SESSION_TIME.as_secs()),
        (None, _) => ("", 0),
    };
    format!("{name}={secret}; {scope}; Max-Age={lifetime_s}; HttpOnly; SameSite=Strict")
}

pub(super) fn session_secret<'a>(
    headers: &'a HeaderMap,
    origin: Option<&ConsoleOrigin>,
) -> Option<&'a str> {
    let cookies = headers.get_all(COOKIE).iter().filter_map(|value| value.to_str().ok());
    let mut cookies = cookies.flat_map(|value| value.split(';'));
    cookies.find_map(|cookie| cookie.trim().strip_prefix(cookie_kind(origin).0)?.strip_prefix('='))
}

#[cfg(test)]
mod tests {
    use http::Request;

    use super::*;

    fn origin(origin: &str) -> ConsoleOrigin {
        ConsoleOrigin { origin: origin.to_owned(), client: [127, 0, 0, 1].into() }
    }

    #[test]
    fn only_pages_of_the_same_port_may_send_forms() {
        let office = "https://office.example.org";
        for (own, sender, is_accepted) in [
            (None, "https://127.0.21.1:9080", true),
            (None, "https://127.0.21.1:8080", false),
            (None, "http://127.0.21.1:9080", false),
            (None, "https://evil.example", false),
            (None, "null", false),
            (Some(office), office, true),
            (Some(office), "https://127.0.21.1:9080", false),
            (Some("http://localhost:1"), "http://localhost:1", true),
            (Some("http://localhost:1"), "http://localhost:2", false),
        ] {
            let request = Request::builder().header(HOST, "127.0.21.1:9080").header(ORIGIN, sender);
            let (mut parts, ()) = request.body(()).unwrap().into_parts();
            if let Some(own) = own {
                parts.extensions.insert(origin(own));
            }
            assert_eq!(is_from_own_page(&parts.headers, &parts.extensions), is_accepted);
        }
        assert!(!is_from_own_page(&HeaderMap::new(), &Extensions::new()));
    }

    #[test]
    fn each_port_reads_only_its_own_cookie_and_only_a_local_one_is_not_secure() {
        let ports = [None, Some(origin("https://a.example")), Some(origin("http://localhost:1"))];
        for setter in &ports {
            let cookie = session_cookie(setter.as_ref(), Some("s"));
            assert_eq!(cookie.contains("; Secure;"), *setter != ports[2], "{cookie}");
            let sent = format!("a=b; {}", cookie.split(';').next().unwrap());
            let headers = HeaderMap::from_iter([(COOKIE, sent.parse().unwrap())]);
            for reader in &ports {
                let secret = session_secret(&headers, reader.as_ref());
                assert_eq!(secret, (reader == setter).then_some("s"));
            }
        }
    }

    #[test]
    fn a_login_returns_only_to_a_page_of_the_console() {
        for (method, uri, referer, next) in [
            ("GET", "/console/orders?a=b&c", "", "?next=%2Fconsole%2Forders%3Fa%3Db%26c"),
            ("GET", "/console", "", ""),
            ("POST", "/console/a", "https://a.example/console/b", "?next=%2Fconsole%2Fb"),
            ("POST", "/console/a", "https://a.example//evil.example", ""),
        ] {
            let request = Request::builder().method(method).uri(uri).header(REFERER, referer);
            let (parts, ()) = request.header(ACCEPT, "text/html").body(()).unwrap().into_parts();
            assert_eq!(login_path(&parts), format!("/console/login{next}"));
        }
        for foreign in ["//evil.example/console/", "https://evil.example", "/console/\r\na: b"] {
            assert!(!is_console_page(foreign), "{foreign}");
        }
    }
}
