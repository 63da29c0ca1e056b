//! Visitors of the pages: their session comes from a cookie, which every page may renew.
//!
//! Unlike the API, a page also renews the session when a link of another site leads to it: the
//! buyer comes back from the payment page. Other sites cannot read the answer.

use axum::response::Response;
use common::http::{Refusal, bearer_token};
use http::header::SET_COOKIE;
use http::request::Parts;
use http::{HeaderMap, HeaderValue};
use region_api::session::VerifiedSession;
use region_api::wire::ChallengeSolution;
use region_api::{Code, ReservationId, Session, SignedSession, UserId};
use store::clock;

use super::{action, api, authentication};
use crate::app::AppState;
use crate::requests::hold_link::hold_key_in;
use crate::requests::identity_provider::IdentityTokenError;

/// A visitor with a valid session.
pub(crate) struct PageVisitor {
    pub(crate) session: Session,
    /// The session token, for forwarding to another region. Empty with the key of a hold.
    pub(crate) token: String,
    /// Cookies of a renewed session: its token, the guest's recovery, and the guest links.
    new_cookies: [Option<HeaderValue>; 3],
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
                Some(Self { session, token, new_cookies: [None, None, None] })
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

    /// Like [`Self::known`], for the pages of a reservation. A visitor with the key of a hold is a
    /// guest who owns nothing and gets no cookie, so the browser's own session stays as it is.
    pub(crate) fn for_reservation(app: &AppState, parts: &Parts) -> Result<Self, Refusal> {
        if hold_key_in(&parts.uri).is_none() {
            return Self::known(app, &parts.headers);
        }
        let (user, home) = (UserId::Guest(rand::random()), app.config.region.clone());
        let session = Session::begin(user, false, home, clock::now_ms());
        Ok(Self { session, token: String::new(), new_cookies: [None, None, None] })
    }

    /// Like [`Self::of`], and `None` for a guest.
    pub(crate) fn signed_in(app: &AppState, headers: &HeaderMap) -> Option<Self> {
        Self::of(app, headers).filter(|visitor| !visitor.session.user.is_guest())
    }

    /// Begins the session of the user of an identity token, which must have this nonce. The guests
    /// of this browser become the user's.
    pub(crate) async fn sign_in(
        app: &AppState,
        headers: &HeaderMap,
        id_token: &str,
        nonce: &str,
    ) -> Result<Self, IdentityTokenError> {
        let unconfigured = || IdentityTokenError::Unavailable("[jwt] is missing".into());
        let jwks = app.jwks.as_ref().ok_or_else(unconfigured)?;
        let user = action::verify_identity_token(app, jwks, id_token, Some(nonce)).await?;

        let earlier = Self::of(app, headers).map(|visitor| visitor.session);
        let mut session = action::sign_in(app, user, earlier, clock::now_ms());
        let links = api::link_guests(app, headers, &mut session);
        let mut visitor = Self::begin(app, session);
        visitor.new_cookies[2] = links;
        Ok(visitor)
    }

    /// The same visitor with a solved challenge, if the solution is right and new.
    pub(crate) async fn with_solution(
        &self,
        app: &AppState,
        solution: &ChallengeSolution,
    ) -> Result<Self, Refusal> {
        let now_ms = clock::now_ms();
        action::check_challenge(app, solution, now_ms).await?;
        let next = self.session.renewed(now_ms);
        Ok(Self::begin(app, Session { challenge_solved: true, issued_at_ms: now_ms, ..next }))
    }

    /// The same visitor with a passed check for humans, if the provider confirms the token.
    pub(crate) async fn with_human_check(
        &self,
        app: &AppState,
        parts: &Parts,
        token: &str,
    ) -> Result<Self, Refusal> {
        action::check_human(app, parts, token).await?;
        let now_ms = clock::now_ms();
        let next = self.session.renewed(now_ms);
        Ok(Self::begin(app, Session { human_checked_at_ms: Some(now_ms), ..next }))
    }

    /// Begins the session of a new guest.
    pub(crate) fn new_guest(app: &AppState) -> Self {
        Self::with_cookies(app, action::begin_guest(app, clock::now_ms()))
    }

    fn begin(app: &AppState, session: Session) -> Self {
        Self::with_cookies(app, SignedSession::new(session, &app.keys.load()))
    }

    fn with_cookies(app: &AppState, signed: SignedSession) -> Self {
        let [session, recovery] = api::session_cookies(app, &signed);
        let new_cookies = [session, recovery, None];
        Self { session: signed.session, token: signed.token, new_cookies }
    }

    /// Renews the session before the buyer leaves for the payment page. Chromium keeps the
    /// reservation's page in memory, and shows it again to buyers who go back, unless a cookie has
    /// changed.
    #[must_use]
    pub(crate) fn renewed(self, app: &AppState) -> Self {
        if self.token.is_empty() {
            return self;
        }
        Self::begin(app, self.session.renewed(clock::now_ms()))
    }

    /// Whether the visitor has made this reservation, and not only entered its one-time code.
    pub(crate) fn is_buyer(&self, app: &AppState, id: &ReservationId) -> bool {
        self.session.owns(&app.keys.load(), id.user)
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
