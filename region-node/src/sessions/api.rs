//! Sessions: creation, renewal, sign-out and revocation.
//!
//! A session lasts half an hour. A request with an older session or a guest's recovery cookie
//! continues as the same user with the same home region. A guest who signs in keeps reservations
//! and tickets. Only ending a session uses the database; the nonce of a solved challenge and the
//! token of a check for humans are marked as used in Redis.

use axum::extract::State;
use axum::response::{IntoResponse, Response};
use axum::{Extension, Json};
use bytes::Bytes;
use common::http::{NO_STORE, Refusal, bearer_token};
use http::header::{CACHE_CONTROL, SET_COOKIE};
use http::request::Parts;
use http::{HeaderMap, HeaderValue, StatusCode};
use region_api::challenge::Challenge;
use region_api::guest_links::GuestLinks;
use region_api::session::VerifiedSession;
use region_api::wire::session::ChallengeAlgorithm;
use region_api::wire::{
    ChallengeAnswer, RevocationMessage, RevokeSessions, SessionAnswer, SessionRequest,
    SessionsRevoked,
};
use region_api::{Recovery, Revocation, Session, SignedSession, Timestamp, UserId};
use std::sync::Arc;
use store::clock;

use super::action;
use super::authentication::{self, Cookies, SentSession};
use crate::app::AppState;
use crate::limits;
use crate::requests::credentials::OperatorName;
use crate::requests::handler_helpers::json_response;

/// Begins or renews a session.
///
/// A guest who signs in keeps reservations and tickets in this browser; other devices do not show
/// them. They return when the same user signs in again after a sign-out: the cookie
/// `boxoffice_guest_links` names the browser's last eight guests who signed in. Clients other than
/// browsers have to store it and send it with each sign-in.
///
/// An `id_token` in which the shop's `required_claim` is not true gets `403`. So does a
/// `human_check` that is wrong, used or from another host; a silent provider gives `503`. While a
/// buyer's home region is lost, a check that is older than an hour counts too, unless it had ended
/// before the sale opened.
#[utoipa::path(
    post, path = "/v1/session",
    request_body = Option<SessionRequest>,
    responses(
        (status = 201, description = "The session, also as cookie", body = SessionAnswer),
        (status = 401, description = "unauthenticated"),
        (status = 403, description = "forbidden"),
    ),
)]
pub(crate) async fn create_session(
    State(app): State<Arc<AppState>>,
    parts: Parts,
    body: Bytes,
) -> Result<Response, Refusal> {
    // The body is optional: guests may send none.
    let request: SessionRequest =
        if body.is_empty() { SessionRequest::default() } else { region_api::body::parse(&body)? };
    let now_ms = clock::now_ms();
    let headers = &parts.headers;
    let earlier = match renewable_session(&app, headers, now_ms)? {
        Some(session) => Some(session),
        None => remembered_guest(&app, headers, now_ms)?.map(|guest| guest.session(now_ms)),
    };
    if earlier.is_none() && request == SessionRequest::default() {
        return Ok(session_response(&app, action::begin_guest(&app, now_ms)));
    }

    let mut session =
        Box::pin(action::begin_or_renew(&app, &parts, &request, earlier, now_ms)).await?;
    let links = request.id_token.and_then(|_| link_guests(&app, headers, &mut session));
    let mut response = session_response(&app, SignedSession::new(session, &app.keys.load()));
    if let Some(cookie) = links {
        response.headers_mut().append(SET_COOKIE, cookie);
    }
    Ok(response)
}

/// Adds the guests of the user's earlier sign-ins in this browser to a session. Returns the cookie
/// that keeps them for the next sign-in, if there are any.
pub(super) fn link_guests(
    app: &AppState,
    headers: &HeaderMap,
    session: &mut Session,
) -> Option<HeaderValue> {
    let cookies = Cookies::of(app.config.uses_https());
    let mut links = authentication::cookie(headers, cookies.guest_links)
        .and_then(|cookie| GuestLinks::verify(cookie, &app.keys.load()).ok())
        .unwrap_or_default();
    for guest in session.former_guests.iter().rev() {
        links.add(&app.keys.load(), &session.user, *guest);
    }
    session.former_guests = links.guests_of(&app.keys.load(), &session.user);
    // No sign-in has the time 0, so only an operator's revocation matches, and no sign-out.
    let revocations = &app.catalog.revocations;
    session
        .former_guests
        .retain(|guest| !revocations.contains(&app.keys.load(), &UserId::Guest(*guest), 0));
    if session.former_guests.is_empty() {
        return None;
    }
    cookies.set(
        cookies.guest_links,
        &links.sign(&app.keys.load()),
        region_api::limits::RECOVERY_MS / 1000,
    )
}

/// The session of a request, if it can still be renewed. An invalid bearer token is an error; an
/// invalid cookie is ignored, because browsers keep sending old ones.
fn renewable_session(
    app: &AppState,
    headers: &HeaderMap,
    now_ms: u64,
) -> Result<Option<Session>, Refusal> {
    let Some(SentSession { token, by_cookie, verified }) =
        authentication::sent_session(app, headers, now_ms)
    else {
        return Ok(None);
    };
    match verified {
        // Pages of other origins may neither renew, end nor read a session.
        Some(_)
            if by_cookie
                && !authentication::is_same_origin(headers, &app.config.public.base_url) =>
        {
            Err(authentication::foreign_page())
        }
        Some(VerifiedSession::Fresh(session) | VerifiedSession::Renewable(session))
            if !authentication::is_revoked(app, &session) =>
        {
            Ok(Some(session))
        }
        _ if by_cookie => Ok(None),
        Some(_) => Err(authentication::session_ended()),
        None => {
            let detail = "the session is not valid or expired long ago";
            Err(authentication::invalid_session(app, token, detail))
        }
    }
}

/// The guest of the recovery cookie, if any.
fn remembered_guest(
    app: &AppState,
    headers: &HeaderMap,
    now_ms: u64,
) -> Result<Option<Recovery>, Refusal> {
    let recovery = authentication::sent_recovery(app, headers, now_ms);
    let ended = |recovery: &Recovery| {
        let (revocations, guest) = (&app.catalog.revocations, UserId::Guest(recovery.guest));
        revocations.contains(&app.keys.load(), &guest, recovery.signed_in_at_ms)
    };
    let recovery = recovery.filter(|recovery| !ended(recovery));
    if recovery.is_some() && !authentication::is_same_origin(headers, &app.config.public.base_url) {
        return Err(authentication::foreign_page());
    }
    Ok(recovery)
}

/// Signs out.
///
/// Revokes all sessions that stem from the same sign-in, and the guest of the recovery cookie. The
/// guest links stay in the browser.
#[utoipa::path(
    delete, path = "/v1/session",
    security(("session" = []), ("cookie" = [])),
    responses(
        (status = 204, description = "Signed out; other regions follow"),
        (status = 403, description = "forbidden"),
    ),
)]
pub(crate) async fn delete_session(
    State(app): State<Arc<AppState>>,
    headers: HeaderMap,
) -> Result<Response, Refusal> {
    let deleted = end_session(&app, &headers).await?;
    let mut response = StatusCode::NO_CONTENT.into_response();
    response.headers_mut().insert(CACHE_CONTROL, HeaderValue::from_static(NO_STORE));
    for cookie in deleted {
        response.headers_mut().append(SET_COOKIE, cookie);
    }
    Ok(response)
}

/// Revokes the session and the guest of a request. Returns the headers that delete their cookies.
pub(crate) async fn end_session(
    app: &AppState,
    headers: &HeaderMap,
) -> Result<Vec<HeaderValue>, Refusal> {
    let now_ms = clock::now_ms();
    let session = renewable_session(app, headers, now_ms)?;
    let guest = match remembered_guest(app, headers, now_ms) {
        // A request with a bearer token may come from any origin; its cookies are then ignored.
        Err(_) if bearer_token(headers).is_some() => None,
        guest => guest?,
    };
    action::sign_out(app, session, guest, now_ms).await?;
    let cookies = Cookies::of(app.config.uses_https());
    let names = [cookies.session, cookies.recovery];
    Ok(names.into_iter().filter_map(|name| cookies.set(name, "", 0)).collect())
}

/// Stores sign-ins that were revoked in another region.
pub(crate) async fn store_peer_revocations(
    State(app): State<Arc<AppState>>,
    body: Bytes,
) -> Result<StatusCode, Refusal> {
    let message: RevocationMessage = region_api::body::parse(&body)?;
    let verify = |(index, text): (usize, &String)| {
        Revocation::verify(text, &app.keys.load())
            .map(|revocation| revocation.limited_to(clock::now_ms()))
            .map_err(|error| Refusal::invalid(&format!("revocations[{index}]"), error))
    };
    let ended: Vec<Revocation> =
        message.revocations.iter().enumerate().map(verify).collect::<Result<_, _>>()?;
    action::store_from_peer(&app, &ended).await?;
    Ok(StatusCode::NO_CONTENT)
}

/// Operators' `POST /v1/sessions/revoke`: ends all sessions of a user.
pub(crate) async fn revoke_user_sessions(
    State(app): State<Arc<AppState>>,
    Extension(OperatorName(operator)): Extension<OperatorName>,
    body: Bytes,
) -> Result<Response, Refusal> {
    let request: RevokeSessions = region_api::body::parse(&body)?;
    let user: UserId =
        request.user_id.parse().map_err(|error| Refusal::invalid("user_id", error))?;
    let signed_in_until = action::revoke_user(&app, &user, &operator).await?;
    Ok(json_response(
        StatusCode::OK,
        &SessionsRevoked { user_id: user.to_string(), signed_in_until },
    ))
}

/// `Set-Cookie` headers for a session and, if it is a guest's, for its recovery.
pub(super) fn session_cookies(app: &AppState, signed: &SignedSession) -> [Option<HeaderValue>; 2] {
    use region_api::limits::{RECOVERY_MS, SESSION_MS, SESSION_RENEW_MS};
    let cookies = Cookies::of(app.config.uses_https());
    let recovery = signed.recovery.as_ref();
    [
        // The cookie remains valid for as long as the session can be renewed.
        cookies.set(cookies.session, &signed.token, (SESSION_MS + SESSION_RENEW_MS) / 1000),
        recovery.and_then(|token| cookies.set(cookies.recovery, token, RECOVERY_MS / 1000)),
    ]
}

fn session_response(app: &AppState, signed: SignedSession) -> Response {
    let cookies = session_cookies(app, &signed);
    let SignedSession { session, token, .. } = signed;
    let answer = SessionAnswer {
        session: token,
        user_id: session.user.to_string(),
        expires_at: Timestamp::from_ms(session.expires_at_ms),
        home_region: session.home,
    };
    let mut response = json_response(StatusCode::CREATED, &answer);
    for cookie in cookies.into_iter().flatten() {
        response.headers_mut().append(SET_COOKIE, cookie);
    }
    response
}

/// Issues a challenge to solve.
#[utoipa::path(
    get, path = "/v1/challenge",
    responses((status = 200, description = "The challenge", body = ChallengeAnswer)),
)]
pub(crate) async fn issue_challenge(State(app): State<Arc<AppState>>) -> Response {
    Json(new_challenge(&app)).into_response()
}

/// Signs a new challenge.
pub(crate) fn new_challenge(app: &AppState) -> ChallengeAnswer {
    let expires_at_ms = clock::now_ms() + limits::CHALLENGE_LIFE.as_millis() as u64;
    let challenge = Challenge {
        random: rand::random(),
        difficulty_bits: limits::CHALLENGE_BITS,
        expires_at_ms,
    };
    ChallengeAnswer {
        nonce: challenge.sign(&app.keys.load()),
        difficulty_bits: challenge.difficulty_bits,
        algorithm: ChallengeAlgorithm::Sha256,
        expires_at: Timestamp::from_ms(expires_at_ms),
    }
}
