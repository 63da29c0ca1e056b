//! The routes that `session.js` calls to accept an invitation and to log in with a passkey.
//!
//! Invariant: strangers can call them, so nothing reaches raft before all checks have passed.

use std::{sync::Arc, time::Instant};

use arbiter_common::{commands::new_secret, connection::ConsoleOrigin};
use arbiter_state::team::{MemberAccount, Passkey, SecretDigest, Team, TeamCommand};
use axum::{
    Extension, Json,
    extract::State,
    response::{IntoResponse as _, Response},
};
use base64::{Engine as _, engine::general_purpose::URL_SAFE_NO_PAD};
use common::http::Refusal;
use http::{StatusCode, header::SET_COOKIE, request::Parts};
use region_api::Code;
use serde::Serialize;

use super::{ConsoleForm, find_session, session::session_cookie};
use crate::{
    contents::layout::{page, role_text},
    context::{ConsoleContext, wall_time},
    limits::{PASSKEY_LABEL_MAX_CHARS, WRONG_TRIES_PERIOD},
    passkeys::{PasskeyAssertion, PasskeyRefused, verify_creation},
};

impl From<PasskeyRefused> for Refusal {
    fn from(refused: PasskeyRefused) -> Self {
        Self::new(Code::Forbidden, refused.to_string())
    }
}

/// What a browser needs to use a passkey, and to make one for a known member.
#[derive(Serialize)]
pub(crate) struct PasskeyOptions {
    challenge: String,
    needs_passkey: bool,
    #[serde(flatten)]
    owner: Option<PasskeyOwner>,
}

#[derive(Serialize)]
struct PasskeyOwner {
    name: String,
    roles: String,
    /// A device replaces its passkey with the same `user`, as it should after a new invitation.
    user: String,
    /// The ids of the member's passkeys.
    known: Vec<String>,
}

impl PasskeyOwner {
    fn of(MemberAccount { member, passkeys, .. }: &MemberAccount) -> Self {
        Self {
            name: member.name.clone(),
            roles: role_text(&member.roles),
            user: URL_SAFE_NO_PAD.encode(member.id.to_be_bytes()),
            known: passkeys.iter().map(|passkey| passkey.id.clone()).collect(),
        }
    }
}

/// `POST /console/passkey-options`. It changes nothing, also with an invitation's secret.
pub(crate) async fn give_passkey_options(
    State(context): State<Arc<ConsoleContext>>,
    parts: Parts,
    form: ConsoleForm,
) -> Result<Json<PasskeyOptions>, Refusal> {
    let origin = parts.extensions.get().ok_or_else(wrong_port)?;
    let team = context.arbiter.team();
    let (account, needs_passkey) = if form.names().any(|name| name == "secret") {
        let found = find_invitation(&team, origin, &form);
        let (account, needs_passkey) = found.map_err(|it| count_refusal(&context, origin, it))?;
        (Some(account), needs_passkey)
    } else {
        let session = find_session(&context, &parts.headers, &parts.extensions);
        (session.and_then(|session| team.account(&session.name)), true)
    };
    let challenge = context.sessions.challenges.issue(Instant::now());
    Ok(Json(PasskeyOptions { challenge, needs_passkey, owner: account.map(PasskeyOwner::of) }))
}

#[derive(askama::Template)]
#[template(path = "invitation.html")]
struct InvitationPage;

/// `GET /console/invitation`. The secret is in the fragment, which browsers do not send.
pub(crate) async fn show_invitation() -> Response {
    page(StatusCode::OK, &InvitationPage)
}

/// `POST /console/invitation`
pub(crate) async fn accept_invitation(
    State(context): State<Arc<ConsoleContext>>,
    origin: Option<Extension<ConsoleOrigin>>,
    form: ConsoleForm,
) -> Result<Response, Refusal> {
    let Extension(origin) = origin.ok_or_else(wrong_port)?;
    let team = context.arbiter.team();
    let checked = find_invitation(&team, &origin, &form).and_then(|(account, needs_passkey)| {
        let passkey = needs_passkey.then(|| read_new_passkey(&context, Some(&origin), &form));
        Ok((account, passkey.transpose()?))
    });
    let (account, passkey) = checked.map_err(|it| count_refusal(&context, &origin, it))?;

    let invitation = SecretDigest::of(form.text("secret"));
    let command = |session| TeamCommand::AcceptInvitation { invitation, passkey, session };
    begin_session(&context, &origin, account, command).await
}

/// The invited member, and whether the link needs a passkey.
fn find_invitation<'a>(
    team: &'a Team,
    origin: &ConsoleOrigin,
    form: &ConsoleForm,
) -> Result<(&'a MemberAccount, bool), Refusal> {
    let found = team.invitation(&SecretDigest::of(form.text("secret")), wall_time());
    let found = found.filter(|(_, invitation)| !invitation.without_passkey || origin.is_local());
    found.map(|(account, invitation)| (account, !invitation.without_passkey)).ok_or_else(|| {
        let detail = "This link was used, has expired or is incomplete. A link works once, for \
                      three days. If you have no passkey yet, ask an admin for a new one.";
        Refusal::new(Code::NotFound, detail)
    })
}

/// Checks the passkey that the browser has made for a form.
pub(crate) fn read_new_passkey(
    context: &ConsoleContext,
    origin: Option<&ConsoleOrigin>,
    form: &ConsoleForm,
) -> Result<Passkey, Refusal> {
    let origin = &origin.ok_or_else(wrong_port)?.origin;
    let label = form.text("label");
    if !(1..=PASSKEY_LABEL_MAX_CHARS).contains(&label.chars().count()) {
        return Err(Refusal::invalid(
            "label",
            format!("1 to {PASSKEY_LABEL_MAX_CHARS} characters"),
        ));
    }

    let attestation = decode(form.text("attestationObject"))?;
    let made = verify_creation(origin, &decode(form.text("clientDataJSON"))?, &attestation)?;
    context.sessions.challenges.redeem(&made.answer.challenge, Instant::now())?;
    Ok(Passkey {
        id: URL_SAFE_NO_PAD.encode(made.id),
        public_key: URL_SAFE_NO_PAD.encode(made.public_key),
        counter: made.answer.counter,
        label: label.to_owned(),
        created_at: wall_time(),
    })
}

pub(super) async fn log_in_with_passkey(
    context: &ConsoleContext,
    origin: &ConsoleOrigin,
    form: &ConsoleForm,
) -> Result<Response, Refusal> {
    let (team, passkey_id) = (context.arbiter.team(), form.text("id").to_owned());
    let verify = || {
        let (account, passkey) = team.passkey(&passkey_id).ok_or(PasskeyRefused::Unknown)?;
        let assertion = PasskeyAssertion {
            client_data: decode(form.text("clientDataJSON"))?,
            authenticator_data: decode(form.text("authenticatorData"))?,
            signature: decode(form.text("signature"))?,
        };
        let key = decode(&passkey.public_key)?;
        let answer = assertion.verify(&origin.origin, &key, passkey.counter)?;
        context.sessions.challenges.redeem(&answer.challenge, Instant::now())?;
        Ok((account, answer.counter))
    };
    let (account, counter) = verify().map_err(|it| count_refusal(context, origin, it))?;

    let command = |session| TeamCommand::SignIn { passkey_id, counter, session };
    begin_session(context, origin, account, command).await
}

async fn begin_session(
    context: &ConsoleContext,
    origin: &ConsoleOrigin,
    account: &MemberAccount,
    command: impl FnOnce(SecretDigest) -> TeamCommand,
) -> Result<Response, Refusal> {
    let (name, (secret, digest)) = (&account.member.name, new_secret());
    context.change_team(name, command(digest)).await?;
    let (role, client) = (account.member.roles, origin.client);
    tracing::info!(operator = name, %role, %client, "console.login_accepted");
    let cookie = session_cookie(Some(origin), Some(&secret));
    Ok((StatusCode::NO_CONTENT, [(SET_COOKIE, cookie)]).into_response())
}

/// Above the limit, a wrong try gets no reason and no line in the log.
fn count_refusal(context: &ConsoleContext, origin: &ConsoleOrigin, refusal: Refusal) -> Refusal {
    if !context.sessions.wrong_tries.admit(origin.client, Instant::now()) {
        let detail = "This did not work, like too many tries before it. Try again in a minute.";
        return Refusal::new(Code::RateLimited, detail).retry(WRONG_TRIES_PERIOD);
    }
    let (client, reason) = (origin.client, refusal.detail());
    tracing::warn!(%client, reason, "console.login_refused");
    refusal
}

fn decode(text: &str) -> Result<Vec<u8>, PasskeyRefused> {
    URL_SAFE_NO_PAD.decode(text).map_err(|_| PasskeyRefused::Unreadable)
}

fn wrong_port() -> Refusal {
    Refusal::new(Code::Conflict, "Passkeys work only at the console's own address.")
}
