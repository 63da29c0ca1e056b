//! Begins and revokes sessions.

use crate::app::AppState;
use crate::limits;
use crate::requests::code_sender::sender_address;
use crate::requests::identity_provider::{IdentityProviderKeys, IdentityTokenError};
use common::http::Refusal;
use http::request::Parts;
use inventory::catalog::revocations;
use region_api::challenge::Challenge;
use region_api::wire::{ChallengeSolution, SessionRequest};
use region_api::{
    Code, Recovery, RegionName, Revocation, Session, SignIns, SignedSession, Timestamp, UserId,
};
use sha2::{Digest as _, Sha256};
use std::time::Duration;
use store::clock;

/// A new guest. This region is the guest's registrar, so no other region that is away can delay the
/// guest's tickets.
fn new_guest(app: &AppState) -> UserId {
    match app.services.buyer_limits.get() {
        Some(buyer_limits) => buyer_limits.new_guest(),
        None => UserId::Guest(rand::random()),
    }
}

/// Begins the session of a new guest who has solved no challenge.
pub(super) fn begin_guest(app: &AppState, now_ms: u64) -> SignedSession {
    let begin = || Session::begin(new_guest(app), false, app.config.region.clone(), now_ms);
    app.guest_stock.take(&app.keys.load(), now_ms, begin)
}

/// Returns the user of an identity token. Refuses tokens that were issued before all sessions of
/// this user were revoked. `nonce` is that of a sign-in on the pages.
pub(super) async fn verify_identity_token(
    app: &AppState,
    jwks: &IdentityProviderKeys,
    token: &str,
    nonce: Option<&str>,
) -> Result<UserId, IdentityTokenError> {
    let invalid = |problem: &str| Err(IdentityTokenError::Invalid(problem.into()));
    let identity = jwks.identity(token).await?;
    if nonce.is_some() && identity.nonce.as_deref() != nonce {
        return invalid(match identity.nonce {
            Some(_) => "has the nonce of another sign-in",
            None => "has no nonce, which the provider must copy from the request",
        });
    }
    let user = UserId::Subject(identity.subject);
    match identity.issued_until_ms {
        Some(issued_ms) if app.catalog.revocations.contains(&app.keys.load(), &user, issued_ms) => {
            invalid("all sessions of this user were ended; sign in again")
        }
        _ => Ok(user),
    }
}

pub(super) async fn check_challenge(
    app: &AppState,
    solution: &ChallengeSolution,
    now_ms: u64,
) -> Result<(), Refusal> {
    let challenge =
        Challenge::check(&solution.nonce, &solution.solution, &app.keys.load(), now_ms)?;
    // The nonce is random and signed, so its random part identifies it.
    let key = format!("challenge:{}", uuid::Uuid::from_bytes(challenge.random).simple());
    let ttl = Duration::from_millis(challenge.expires_at_ms.saturating_sub(now_ms))
        + Duration::from_mins(1);
    if app.queue.claim_once(&key, ttl).await? {
        Ok(())
    } else {
        Err(Refusal::invalid("challenge.nonce", "was used before; fetch another"))
    }
}

/// Spends the token of a check for humans, which came with this request.
pub(super) async fn check_human(app: &AppState, parts: &Parts, token: &str) -> Result<(), Refusal> {
    let unconfigured = || Refusal::invalid("human_check", "no provider of checks is configured");
    let client = app.human_check.as_ref().ok_or_else(unconfigured)?;
    client.verify(token, sender_address(parts)).await?;

    // Turnstile may pass a token again until all its servers know of the first use.
    let digest = Sha256::digest(token);
    let digest = u128::from_be_bytes(std::array::from_fn(|index| digest[index]));
    let key = format!("human-check:{digest:032x}");
    if app.queue.claim_once(&key, limits::HUMAN_CHECK_TOKEN_LIFE).await? {
        Ok(())
    } else {
        Err(Refusal::new(Code::Forbidden, "human_check: was used before"))
    }
}

fn other_regions(app: &AppState) -> Vec<&RegionName> {
    app.config.peers.keys().collect()
}

/// Renews the `earlier` session, or begins one for the user who signs in or for a new guest.
pub(super) async fn begin_or_renew(
    app: &AppState,
    parts: &Parts,
    request: &SessionRequest,
    earlier: Option<Session>,
    now_ms: u64,
) -> Result<Session, Refusal> {
    let user = match (&request.id_token, &app.jwks) {
        (Some(token), Some(jwks)) => Some(verify_identity_token(app, jwks, token, None).await?),
        (Some(_), None) => {
            return Err(Refusal::invalid("id_token", "no identity provider is configured"));
        }
        (None, _) => None,
    };
    let mut session = match (user, earlier) {
        (Some(user), earlier) => sign_in(app, user, earlier, now_ms),
        (None, Some(earlier)) => earlier.renewed(now_ms),
        (None, None) => Session::begin(new_guest(app), false, app.config.region.clone(), now_ms),
    };
    if let Some(solution) = &request.challenge {
        check_challenge(app, solution, now_ms).await?;
        (session.challenge_solved, session.issued_at_ms) = (true, now_ms);
    }
    if let Some(token) = &request.human_check {
        check_human(app, parts, token).await?;
        session.human_checked_at_ms = Some(now_ms);
    }
    Ok(session)
}

/// The session of a user who signs in with a client that has the session `earlier`.
pub(super) fn sign_in(
    app: &AppState,
    user: UserId,
    earlier: Option<Session>,
    now_ms: u64,
) -> Session {
    match earlier {
        Some(earlier) if user == earlier.user => earlier.renewed(now_ms),
        earlier => Session::sign_in(user, earlier.as_ref(), app.config.region.clone(), now_ms),
    }
}

/// Revokes the sign-ins of a session and of a remembered guest.
pub(super) async fn sign_out(
    app: &AppState,
    session: Option<Session>,
    guest: Option<Recovery>,
    now_ms: u64,
) -> Result<(), Refusal> {
    let session = session.map(|session| (session.user, session.signed_in_at_ms));
    let guest = guest.map(|recovery| (UserId::Guest(recovery.guest), recovery.signed_in_at_ms));
    let revoke =
        |(user, at_ms)| Revocation::new(&app.keys.load(), &user, SignIns::At(at_ms), now_ms);
    let ended: Vec<Revocation> = session.into_iter().chain(guest).map(revoke).collect();
    if !ended.is_empty() {
        revocations::sql::store(&app.db, &ended, &other_regions(app)).await?;
        app.catalog.revocations.note(&ended);
    }
    Ok(())
}

/// Stores revocations of another region, without sending them on.
pub(super) async fn store_from_peer(app: &AppState, ended: &[Revocation]) -> Result<(), Refusal> {
    revocations::sql::store(&app.db, ended, &[]).await?;
    app.catalog.revocations.note(ended);
    Ok(())
}

/// Revokes all sign-ins of a user until now, and returns that time.
pub(super) async fn revoke_user(
    app: &AppState,
    user: &UserId,
    operator: &str,
) -> Result<Timestamp, Refusal> {
    let now_ms = clock::now_ms();
    let revocation = Revocation::new(&app.keys.load(), user, SignIns::Until(now_ms), now_ms);
    revocations::sql::store_by_operator(&app.db, revocation, &other_regions(app), operator).await?;
    app.catalog.revocations.note(&[revocation]);
    Ok(Timestamp::from_ms(now_ms))
}
