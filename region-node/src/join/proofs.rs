//! The solved challenge and the check for humans that a concert may demand for a new place.
//!
//! Invariant: a join only compares times in its session, and never waits for the provider.

use common::http::Refusal;
use region_api::wire::ConcertDefinition;
use region_api::{Code, Session};
use store::clock;

use crate::app::AppState;
use crate::limits::TAKEOVER_AFTER;

pub(super) fn lacks_challenge(definition: &ConcertDefinition, session: &Session) -> bool {
    definition.challenge && !session.has_solved_challenge(clock::now_ms())
}

pub(super) fn lacks_human_check(
    app: &AppState,
    definition: &ConcertDefinition,
    session: &Session,
) -> bool {
    // Only its own region can confirm a place. So while the buyer's home is lost, every check
    // counts with which the buyer could have taken a place there.
    let may_have_lost_place = || {
        let lost_at = app.peer_watch.lost_since(&session.home, TAKEOVER_AFTER);
        session.has_human_check(definition.joins_open_at().ms())
            && lost_at.is_some_and(|at| session.human_checked_at_ms <= Some(at.ms()))
    };
    definition.human_check && !session.has_human_check(clock::now_ms()) && !may_have_lost_place()
}

/// Refuses a session that lacks one of the two.
pub(super) fn check_proofs(
    app: &AppState,
    definition: &ConcertDefinition,
    session: &Session,
) -> Result<(), Refusal> {
    if lacks_challenge(definition, session) {
        let detail = "solve a challenge first: GET /v1/challenge";
        return Err(Refusal::new(Code::ChallengeRequired, detail));
    }
    if lacks_human_check(app, definition, session) {
        let detail = "pass the check for humans first, and send human_check to POST /v1/session";
        return Err(Refusal::new(Code::Forbidden, detail));
    }
    Ok(())
}
