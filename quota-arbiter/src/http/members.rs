//! The routes for changes of the members. A new arbiter joins as a learner and votes once it has
//! caught up. Only an operator removes one.

use arbiter_api::{AddMemberRequest, CommandReply, TransferRequest};
use arbiter_raft::raft::{MembershipChange, MembershipRefused};
use arbiter_state::log_entry::{MemberAddress, OperatorCommand};
use axum::Json;
use region_api::Code;

use super::{
    Refusal,
    command_request::{CommandRequest, CommandResponse},
};
use crate::node::{ChangeMembersError, NodeView, ReadConsistency};

impl From<ChangeMembersError> for Refusal {
    fn from(error: ChangeMembersError) -> Self {
        match error {
            ChangeMembersError::Unavailable(error) => error.into(),
            // Ends by itself, such as a learner's promotion, so clients repeat the request.
            ChangeMembersError::Refused(reason @ MembershipRefused::AnotherUnderWay) => {
                Self::new(Code::Conflict, reason.to_string())
                    .retry(std::time::Duration::from_secs(1))
            }
            ChangeMembersError::Refused(reason) => Self::new(Code::Conflict, reason.to_string()),
        }
    }
}

fn is_member(view: &NodeView<'_>, id: u64) -> bool {
    let members = view.driver().members();
    members.voters.contains(&id) || members.learners.contains(&id)
}

/// `POST /v1/cluster/members`
pub(super) async fn add_member(mut request: CommandRequest) -> CommandResponse {
    let AddMemberRequest { id, address, operator_url } = request.body().await?;
    let node = request.context.node.clone();
    let known = node.read(ReadConsistency::Linearizable, move |view| is_member(view, id)).await?;
    // The address must be in the log first: the leader connects to the new member by it.
    let address = MemberAddress { peer_url: address, operator_url };
    let acted = request.execute_step(OperatorCommand::PutMember { id, address }).await?;
    if known {
        return Ok(Json(acted));
    }
    node.change_members(MembershipChange::AddLearner(id)).await?;
    let said = format!("arbiter {id} receives the log; it votes once it has caught up");
    Ok(Json(CommandReply { changed: true, said, ..acted }))
}

/// `DELETE /v1/cluster/members/{id}`
pub(super) async fn remove_member(mut request: CommandRequest) -> CommandResponse {
    let id: u64 = request.path.get(0, "member")?;
    let node = request.context.node.clone();
    let state = node.read(ReadConsistency::Linearizable, move |view| {
        (is_member(view, id), view.state().members().contains_key(&id))
    });
    let (member, has_address) = state.await?;
    if !member && !has_address {
        let detail = format!("arbiter {id} is no member");
        return Err(Refusal::new(Code::NotFound, detail));
    }
    if member {
        node.change_members(MembershipChange::Remove(id)).await?;
    }
    let acted = request.execute_step(OperatorCommand::ForgetMember { id }).await?;
    let said = format!("arbiter {id} is no member any more; its id is not used again");
    Ok(Json(CommandReply { changed: true, said, ..acted }))
}

/// `POST /v1/cluster/transfer`
pub(super) async fn transfer_leadership(mut request: CommandRequest) -> CommandResponse {
    let no_voter = || Refusal::new(Code::Conflict, "there is no such voter to take over");
    let TransferRequest { to } = request.body().await?;
    let node = request.context.node.clone();
    let state = node.read(ReadConsistency::Linearizable, move |view| {
        (view.meta(), to.is_none_or(|id| view.driver().members().voters.contains(&id)))
    });
    let (meta, votes) = state.await?;
    if !votes {
        return Err(no_voter());
    }
    if to == Some(meta.node) {
        let said = format!("arbiter {} leads already", meta.node);
        return Ok(Json(CommandReply { meta, changed: false, said }));
    }
    let CommandReply { meta, .. } = request.execute_step(OperatorCommand::Transfer { to }).await?;
    let target = node.transfer(to).await?.ok_or_else(no_voter)?;
    let said = format!("arbiter {target} takes over if it can; look at the cluster in a second");
    Ok(Json(CommandReply { meta, changed: true, said }))
}

#[cfg(test)]
mod tests {
    use super::*;
    use axum::response::IntoResponse as _;

    #[test]
    fn a_change_of_members_during_another_may_be_repeated() {
        for (reason, may_repeat) in
            [(MembershipRefused::AnotherUnderWay, true), (MembershipRefused::LastVoter, false)]
        {
            let refusal = Refusal::from(ChangeMembersError::Refused(reason));
            let response = refusal.into_response();
            assert_eq!(response.status().as_u16(), 409);
            assert_eq!(response.headers().contains_key("retry-after"), may_repeat);
        }
    }
}
