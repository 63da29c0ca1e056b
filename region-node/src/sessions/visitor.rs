//! Visitors of the pages: their session comes from a cookie, which every page may renew.
//!
//! Unlike the API, a page also renews the session when a link of another site leads to it: the
//! buyer comes back from the payment page. Other sites cannot read the answer.

use axum::response::Response;
use common::http::{Refusal, bearer_token};
use http::header::SET_COOKIE;
use http::{HeaderMap, HeaderValue};
use region_api::session::VerifiedSession;
use region_api::{Code, Session, SignedSession};
use store::clock;

use super::{action, api, authentication};
use crate::app::AppState;

/// A visitor with a valid session.
pub(crate) struct PageVisitor {
    pub(crate) session: Session,
    /// The session token, for forwarding to another region.
    pub(crate) token: String,
    /// Cookies of a renewed session.
    new_cookies: [Option<HeaderValue>; 2],
}

impl PageVisitor {
    /// Finds the session of a request; renews an old one. `None` for somebody new.
    pub(crate) fn of(app: &AppState, headers: &HeaderMap) -> Option<Self> {
        let now_ms = clock::now_ms();
        let sent = authentication::sent_session(app, headers, now_ms);
        let token = sent.as_ref().map(|sent| sent.token);
        let session = sent.and_then(|sent| sent.verified).filter(|session| {
            let (VerifiedSession::Fresh(session) | VerifiedSession::Renewable(session)) = session;
            !authentication::is_revoked(app, session)
        });
        match (session, token) {
            (Some(VerifiedSession::Fresh(session)), Some(token)) => {
                let token = token.to_owned();
                Some(Self { session, token, new_cookies: [None, None] })
            }
            (Some(VerifiedSession::Renewable(session)), _) => {
                Some(Self::begin(app, session.renewed(now_ms)))
            }
            _ => {
                let recovery = authentication::sent_recovery(app, headers, now_ms)?;
                let session = recovery.session(now_ms);
                (!authentication::is_revoked(app, &session)).then(|| Self::begin(app, session))
            }
        }
    }

    /// Like [`Self::of`], for pages that only a known visitor can see.
    pub(crate) fn known(app: &AppState, headers: &HeaderMap) -> Result<Self, Refusal> {
        let unknown = || Refusal::new(Code::Unauthenticated, "this page needs a session");
        Self::of(app, headers).ok_or_else(unknown)
    }

    /// Begins the session of a new guest.
    pub(crate) fn new_guest(app: &AppState) -> Self {
        Self::with_cookies(app, action::begin_guest(app, clock::now_ms()))
    }

    fn begin(app: &AppState, session: Session) -> Self {
        Self::with_cookies(app, SignedSession::new(session, &app.keys.load()))
    }

    fn with_cookies(app: &AppState, signed: SignedSession) -> Self {
        let new_cookies = api::session_cookies(app, &signed);
        Self { session: signed.session, token: signed.token, new_cookies }
    }

    /// Renews the session before the buyer leaves for the payment page. Chromium keeps the
    /// reservation's page in memory, and shows it again to buyers who go back, unless a cookie has
    /// changed.
    #[must_use]
    pub(crate) fn renewed(self, app: &AppState) -> Self {
        Self::begin(app, self.session.renewed(clock::now_ms()))
    }

    /// Sets the cookies of a renewed session.
    pub(crate) fn remember(&self, mut response: Response) -> Response {
        for cookie in self.new_cookies.iter().flatten() {
            response.headers_mut().append(SET_COOKIE, cookie.clone());
        }
        response
    }
}

/// Refuses forms that pages of other sites have sent. Forms that another region forwards have a
/// bearer token, which other sites cannot know.
pub(crate) fn check_same_site(app: &AppState, headers: &HeaderMap) -> Result<(), Refusal> {
    let is_ours = bearer_token(headers).is_some()
        || authentication::is_same_origin(headers, &app.config.public.base_url);
    if is_ours {
        return Ok(());
    }
    Err(Refusal::new(Code::Forbidden, "this form does not come from this site"))
}
