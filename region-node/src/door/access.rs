//! Access to the routes of doors, and the operators' routes that sign phones in and out.

use arbiter_api::team::TeamMember;
use axum::Extension;
use axum::extract::State;
use axum::response::Response;
use common::http::{Refusal, bearer_token};
use http::StatusCode;
use http::request::Parts;
use inventory::catalog::concert_view::ConcertView;
use inventory::catalog::revocations;
use region_api::door_token::DoorToken;
use region_api::limits::ADMISSION_AFTER_START_MS;
use region_api::wire::door::DoorSignIn;
use region_api::{Code, ConcertName, Revocation, SignIns, Timestamp};
use serde_json::json;
use std::sync::Arc;
use store::clock;
use store::concerts::concert_lock::record_operator_action;
use store::db::DbError;

use crate::app::AppState;
use crate::concerts::lookup::find_concert;
use crate::requests::caller;
use crate::requests::credentials::{OperatorName, TokenRole};
use crate::requests::handler_helpers::{PathParam, json_response};

/// The concerts whose tickets a caller may check.
pub(super) enum DoorAccess {
    AllConcerts,
    OneConcert(ConcertName),
}

impl DoorAccess {
    /// Refuses everybody but door staff, other regions, and operators whom their port has admitted.
    pub(super) async fn of(app: &AppState, parts: &Parts) -> Result<Self, Refusal> {
        if caller::is_from_peer(parts)
            || parts.extensions.get::<OperatorName>().is_some()
            || app.credentials.token_role(&parts.headers) == Some(&TokenRole::Door)
        {
            return Ok(Self::AllConcerts);
        }
        if let Some(concert) = read_token(app, parts)
            && !is_over(app, &concert).await
        {
            return Ok(Self::OneConcert(concert));
        }
        Err(app.credentials.refuse(parts).await)
    }

    pub(super) fn allows(&self, concert: &str) -> bool {
        match self {
            Self::AllConcerts => true,
            Self::OneConcert(own) => own.as_str() == concert,
        }
    }

    /// Finds a concert that the caller may ask about.
    pub(super) async fn find_concert(
        &self,
        app: &AppState,
        concert: &str,
    ) -> Result<Arc<ConcertView>, Refusal> {
        if !self.allows(concert) {
            return Err(Refusal::new(Code::Forbidden, "this token is for another concert"));
        }
        find_concert(app, concert).await
    }
}

/// The concert of a signed token that is not revoked, and whose member was not removed.
fn read_token(app: &AppState, parts: &Parts) -> Option<ConcertName> {
    let keys = app.keys.load();
    let token = DoorToken::verify(bearer_token(&parts.headers)?, &keys, clock::now_ms()).ok()?;
    let staff = DoorToken::staff_of(&token.concert);
    let is_revoked = app.catalog.revocations.contains(&keys, &staff, token.issued_at_ms);
    let is_removed = token.member.is_some_and(|member| app.team.has_removed(member));
    (!is_revoked && !is_removed).then_some(token.concert)
}

/// A concert that cannot be read is not over: other regions check tickets during the outage.
async fn is_over(app: &AppState, concert: &ConcertName) -> bool {
    if app.outage_watch.is_database_lost() {
        return false;
    }
    let found = app.catalog.find(concert.as_str()).await;
    found.is_ok_and(|view| view.is_none_or(|view| has_ended(app, &view)))
}

fn admits_until(view: &ConcertView) -> Option<Timestamp> {
    let definition = &view.parts().concert.definition;
    let end = Some(definition.ends_at.or(definition.starts_at)?).max(definition.last_window_end());
    end.map(|at| at.plus_ms(ADMISSION_AFTER_START_MS))
}

fn has_ended(app: &AppState, view: &ConcertView) -> bool {
    admits_until(view).is_some_and(|until| until.ms() <= app.catalog.now_ms())
}

/// Operators' `POST /v1/concerts/{concert}/door-tokens`
pub(crate) async fn issue_door_token(
    State(app): State<Arc<AppState>>,
    member: Option<Extension<TeamMember>>,
    Extension(OperatorName(operator)): Extension<OperatorName>,
    PathParam(concert): PathParam,
) -> Result<Response, Refusal> {
    let view = find_concert(&app, &concert).await?;
    if view.is_gate() {
        return Err(Refusal::new(Code::Conflict, "a gate has no tickets"));
    }
    if has_ended(&app, &view) {
        let detail = "the concert is over; if it lasts several days, give it an end";
        return Err(Refusal::new(Code::Conflict, detail));
    }
    record(&app, &operator, "issue door token", &concert).await?;

    let name = view.parts().concert.concert.clone();
    let (issued_at_ms, member) = (clock::now_ms(), member.map(|member| member.id));
    let token = DoorToken { concert: name, issued_at_ms, member }.sign(&app.keys.load());
    // Browsers do not send a fragment, so the token is in no log.
    let link = format!("{}/door#concert={concert}&token={token}", app.public_url);
    let sign_in = DoorSignIn { token, link, valid_until: admits_until(&view) };
    Ok(json_response(StatusCode::CREATED, &sign_in))
}

/// Operators' `POST /v1/concerts/{concert}/door-tokens/revoke`: ends the concert's tokens in all
/// regions.
pub(crate) async fn revoke_door_tokens(
    State(app): State<Arc<AppState>>,
    Extension(OperatorName(operator)): Extension<OperatorName>,
    PathParam(concert): PathParam,
) -> Result<Response, Refusal> {
    let view = find_concert(&app, &concert).await?;
    let (staff, now_ms) = (DoorToken::staff_of(&view.parts().concert.concert), clock::now_ms());
    let revoked = [Revocation::new(&app.keys.load(), &staff, SignIns::Until(now_ms), now_ms)];
    let others: Vec<_> = app.config.peers.keys().collect();

    record(&app, &operator, "revoke door tokens", &concert).await?;
    revocations::sql::store(&app.db, &revoked, &others).await?;
    app.catalog.revocations.note(&revoked);
    Ok(json_response(StatusCode::OK, &json!({ "issued_until": Timestamp::from_ms(now_ms) })))
}

/// Writes to the audit log.
async fn record(
    app: &AppState,
    operator: &str,
    action: &str,
    concert: &str,
) -> Result<(), DbError> {
    let mut client = app.db.client().await?;
    let tx = client.transaction().await?;
    record_operator_action(&tx, operator, action, &json!({ "concert": concert })).await?;
    Ok(tx.commit().await?)
}
