//! The routes that list and change the team.

use std::sync::Arc;

use arbiter_api::{
    limits::INVITATION_MS,
    team::{InvitationReply, RolesRequest, TeamView},
};
use arbiter_common::commands::{invitation_link, new_secret};
use arbiter_state::log_entry::OperatorCommand;
use arbiter_state::team::{SecretDigest, TeamCommand};
use axum::{Json, extract::State};
use region_api::Code;

use super::{
    ApiContext, Refusal,
    command_request::{CommandRequest, CommandResponse},
    views::{ReadQueryResult, consistency},
};

/// `GET /v1/team`
pub(super) async fn list(
    State(context): State<Arc<ApiContext>>,
    query: ReadQueryResult,
) -> Result<Json<TeamView>, Refusal> {
    let read = context.node.read(consistency(query)?, |view| {
        let (meta, accounts) = (view.meta(), view.state().team().accounts());
        TeamView { meta, members: accounts.map(|account| account.view(meta.as_of)).collect() }
    });
    Ok(Json(read.await?))
}

/// `POST /v1/team/{name}/invitation`
pub(super) async fn invite(mut request: CommandRequest) -> Result<Json<InvitationReply>, Refusal> {
    let name = request.path.get(0, "name")?;
    let RolesRequest { roles } = request.body().await?;
    let command = |invitation| TeamCommand::Invite { name, roles, invitation, keeps_admin: false };
    make_link(request, command).await
}

/// `POST /v1/local-link`
pub(super) async fn invite_local_admin(
    request: CommandRequest,
) -> Result<Json<InvitationReply>, Refusal> {
    make_link(request, |invitation| TeamCommand::InviteLocalAdmin { invitation }).await
}

/// The secret is kept nowhere, so a repeated request makes a new link, which ends the first one.
async fn make_link(
    mut request: CommandRequest,
    command: impl FnOnce(SecretDigest) -> TeamCommand,
) -> Result<Json<InvitationReply>, Refusal> {
    let Some(origin) = request.context.console_origin.clone() else {
        let detail = "the console has no address at which a member could sign in: add `[console]` \
                      with its `url` to the installation's file, and run `boxoffice init` again";
        return Err(Refusal::new(Code::Conflict, detail));
    };
    let (secret, digest) = new_secret();
    let reply = request.execute_step(OperatorCommand::Team(command(digest))).await?;
    let expires_at = reply.meta.as_of.plus_ms(INVITATION_MS);
    Ok(Json(InvitationReply { reply, link: invitation_link(&origin, &secret), expires_at }))
}

/// `PUT /v1/team/{name}/roles`
pub(super) async fn change_roles(mut request: CommandRequest) -> CommandResponse {
    let name = request.path.get(0, "name")?;
    let RolesRequest { roles } = request.body().await?;
    let command = TeamCommand::ChangeRoles { name, roles, keeps_admin: false };
    request.execute(OperatorCommand::Team(command)).await
}

/// `DELETE /v1/team/{name}`
pub(super) async fn remove(request: CommandRequest) -> CommandResponse {
    let command = TeamCommand::Remove { name: request.path.get(0, "name")?, keeps_admin: false };
    request.execute(OperatorCommand::Team(command)).await
}
