//! A member's own passkeys.

use std::sync::Arc;

use arbiter_common::connection::ConsoleOrigin;
use arbiter_state::team::{Passkey, TeamCommand};
use axum::{
    Extension,
    extract::State,
    response::{Redirect, Response},
};
use common::http::Refusal;
use http::StatusCode;
use region_api::VenueZone;

use crate::{
    contents::layout::{moment_text, page},
    context::ConsoleContext,
    limits::PASSKEY_LABEL_MAX_CHARS,
    sessions::{ConsoleForm, ConsoleOperator, ConsoleSession, SessionProof, read_new_passkey},
};

#[derive(askama::Template)]
#[template(path = "passkeys.html")]
struct PasskeysPage<'a> {
    /// `None` for the session of a token.
    passkeys: Option<&'a [Passkey]>,
    zone: Option<VenueZone>,
}

/// `GET /console/passkeys`
pub(crate) async fn show_passkeys(
    State(context): State<Arc<ConsoleContext>>,
    session: ConsoleSession,
) -> Response {
    let zone = context.shop_zone().await;
    let team = context.arbiter.team();
    let account = team.account(&session.name).filter(|_| is_member(&session));
    page(StatusCode::OK, &PasskeysPage { passkeys: account.map(|it| &it.passkeys[..]), zone })
}

/// `POST /console/passkeys`, from `session.js`.
pub(crate) async fn add_passkey(
    State(context): State<Arc<ConsoleContext>>,
    ConsoleOperator(name): ConsoleOperator,
    origin: Option<Extension<ConsoleOrigin>>,
    form: ConsoleForm,
) -> Result<StatusCode, Refusal> {
    let passkey = read_new_passkey(&context, origin.as_deref(), &form)?;
    context.change_team(&name, TeamCommand::AddPasskey { name: name.clone(), passkey }).await?;
    Ok(StatusCode::NO_CONTENT)
}

/// `POST /console/passkeys/remove`
pub(crate) async fn remove_passkey(
    State(context): State<Arc<ConsoleContext>>,
    session: ConsoleSession,
    form: ConsoleForm,
) -> Result<Redirect, Refusal> {
    if !is_member(&session) {
        return Err(Refusal::not_found("passkey"));
    }
    let (name, passkey_id) = (session.name.clone(), form.text("id").to_owned());
    context.change_team(&session.name, TeamCommand::RemovePasskey { name, passkey_id }).await?;
    Ok(Redirect::to("/console/passkeys"))
}

/// A token that was added later can have the name of a member.
fn is_member(session: &ConsoleSession) -> bool {
    matches!(session.proof, SessionProof::Member(_))
}
