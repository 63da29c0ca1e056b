//! The leader's checks of a change of the team. They need its configuration, so the replicated
//! state cannot make them.

use arbiter_common::view::wall_ms;
use arbiter_state::log_entry::{OperatorCommand, OperatorRequest};
use arbiter_state::team::{Team, TeamCommand};
use region_api::{Code, Timestamp};

use super::{ApiContext, Refusal};
use crate::node::ReadConsistency;

/// Also refuses what the state would refuse, so that no failed sign-in enters the log.
pub(super) async fn check_request(
    context: &ApiContext,
    request: &OperatorRequest,
) -> Result<(), Refusal> {
    let OperatorCommand::Team(command) = &request.order else { return Ok(()) };
    let (id, now) = (request.id, Timestamp::from_ms(wall_ms()));
    let read = context.node.read(ReadConsistency::Linearizable, move |view| {
        view.state().answered(&id).is_none().then(|| view.state().team().clone())
    });
    // The state answers a repeated request.
    let Some(team) = read.await? else { return Ok(()) };

    let needs_no_passkey = matches!(
        command,
        TeamCommand::InviteLocalAdmin { .. } | TeamCommand::AcceptInvitation { passkey: None, .. }
    );
    let origin = context.console_origin.as_deref().unwrap_or_default();
    if needs_no_passkey && !origin.starts_with("http://") {
        let detail = "only a local cluster has a link without a passkey";
        return Err(Refusal::new(Code::Forbidden, detail));
    }

    let admitted = match command {
        TeamCommand::Invite { name, .. } => Some(name),
        TeamCommand::SignIn { passkey_id, .. } => {
            team.passkey(passkey_id).map(|it| &it.0.member.name)
        }
        TeamCommand::AcceptInvitation { invitation, .. } => {
            team.invitation(invitation, now).map(|it| &it.0.member.name)
        }
        _ => None,
    };
    // The token may have been configured after the invitation.
    if let Some(name) = admitted.filter(|name| context.operator_tokens.has_name(name)) {
        let detail = format!(
            "a token has the name {name}, and the audit could not tell it from the member: use \
             another name for one of them"
        );
        return Err(Refusal::new(Code::Conflict, detail));
    }

    let tried = Team::clone(&team).apply(command, now);
    tried.map(drop).map_err(|refused| Refusal::new(refused.code(), refused.to_string()))
}
