//! Begins and revokes sessions.

use crate::app::AppState;
use common::http::Refusal;
use region_api::challenge::Challenge;
use region_api::wire::ChallengeSolution;
use region_api::{Code, RegionName, UserId};
use std::time::Duration;

/// A new guest. This region is the guest's registrar, so no other region that is away can delay the
/// guest's tickets.
pub(super) fn new_guest(app: &AppState) -> UserId {
    match app.services.buyer_limits.get() {
        Some(buyer_limits) => buyer_limits.new_guest(),
        None => UserId::Guest(rand::random()),
    }
}

/// Returns the user of an identity token. Refuses tokens that were issued before all sessions of
/// this user were revoked.
pub(super) async fn verify_identity_token(app: &AppState, token: &str) -> Result<UserId, Refusal> {
    let jwks = app
        .jwks
        .as_ref()
        .ok_or_else(|| Refusal::invalid("id_token", "no identity provider is configured"))?;
    let identity = jwks.identity(token).await?;
    let user = UserId::Subject(identity.subject);
    match identity.issued_until_ms {
        Some(issued_ms) if app.catalog.revocations.contains(&app.keys.load(), &user, issued_ms) => {
            Err(Refusal::new(
                Code::Unauthenticated,
                "id_token: all sessions of this user were ended; sign in again",
            ))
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
        + Duration::from_secs(60);
    if app.queue.claim_once(&key, ttl).await? {
        Ok(())
    } else {
        Err(Refusal::invalid("challenge.nonce", "was used before; fetch another"))
    }
}

pub(super) fn other_regions(app: &AppState) -> Vec<&RegionName> {
    app.config.peers.keys().collect()
}
