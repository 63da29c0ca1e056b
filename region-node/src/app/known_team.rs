//! The node's copy of the team, by which it decides what a member may do.

use arbiter_api::team::{TeamCopy, TeamMember};
use common::http::Refusal;
use region_api::Code;
use store::db::{Db, DbError};
use store::team_copy;
use tokio::sync::watch;
use tokio::time::timeout;

use crate::limits::TEAM_COPY_WAIT;

/// The latest copy that the arbiters have sent.
#[derive(Default)]
pub(crate) struct KnownTeam(watch::Sender<TeamCopy>);

impl KnownTeam {
    /// Begins with the copy that the region has stored.
    pub(crate) async fn load(db: &Db) -> Result<Self, DbError> {
        Ok(Self(watch::Sender::new(team_copy::load(db).await?)))
    }

    /// The copy applies at once, also if it cannot be stored.
    pub(crate) async fn replace(&self, db: &Db, team: &TeamCopy) -> Result<(), DbError> {
        // Restored arbiters do not know the members who came after their backup.
        let last_member_id = team.last_member_id.max(self.0.borrow().last_member_id);
        let team = TeamCopy { last_member_id, ..team.clone() };
        self.0.send_replace(team.clone());
        team_copy::store(db, &team).await
    }

    pub(crate) fn has_removed(&self, member_id: u64) -> bool {
        self.0.borrow().has_removed(member_id)
    }

    /// The member whom a call names, with the roles in this copy. If the leader knows other ones,
    /// it first waits a moment for a newer copy.
    pub(crate) async fn find(&self, named: &TeamMember) -> Result<TeamMember, Refusal> {
        let mut copies = self.0.subscribe();
        let is_settled =
            |team: &TeamCopy| team.member(named.id) == Some(named) || team.has_removed(named.id);
        drop(timeout(TEAM_COPY_WAIT, copies.wait_for(is_settled)).await);

        let team = self.0.borrow();
        match team.member(named.id) {
            Some(member) => Ok(member.clone()),
            None if team.has_removed(named.id) => {
                Err(Refusal::new(Code::Forbidden, "you are no longer a member of the team"))
            }
            None => Err(Refusal::new(Code::Unavailable, "it does not know you yet: try again")),
        }
    }
}

#[cfg(test)]
mod tests {
    use arbiter_api::OperatorRole::{Admin, Finance};
    use futures::poll;

    use super::*;

    #[tokio::test]
    async fn a_call_waits_for_a_copy_that_lags_and_never_gets_more_than_the_copy_grants() {
        let team = KnownTeam::default();
        let ann = TeamMember { id: 7, name: "ann".to_owned(), roles: Finance.into() };

        let mut early = Box::pin(team.find(&ann));
        assert!(poll!(&mut early).is_pending());
        let copy = TeamCopy { members: vec![ann.clone()], last_member_id: 7, ..Default::default() };
        team.0.send_replace(copy);
        assert_eq!(early.await.unwrap(), ann);

        let claimed = TeamMember { roles: Admin.into(), ..ann.clone() };
        let later = TeamMember { id: 8, ..ann.clone() };
        let (claimed, later) = tokio::join!(team.find(&claimed), team.find(&later));
        assert_eq!((claimed.unwrap(), later.unwrap_err().code()), (ann, Code::Unavailable));
        assert_eq!([6, 7, 8].map(|id| team.has_removed(id)), [true, false, false]);
    }
}
