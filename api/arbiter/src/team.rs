//! The team, and the way in which it and the shop's settings reach the nodes.
//!
//! Members sign in to the console with passkeys. They have no token, so the routes here need that
//! of an admin.

use quota_protocol::{RegionId, limits::NAME_SIZE_MAX_BYTES};
use region_api::{InvalidField, Timestamp, body::Checked, shop::ShopSettings};
use serde::{Deserialize, Serialize};

use crate::{CommandReply, ReplyMeta, RoleSet};

/// The name that every node gives to its shared token.
const SHARED_TOKEN_NAME: &str = "operator";

/// Refuses a name that the audit could not show, or not tell from the shared token.
pub fn check_member_name(name: &str) -> Result<(), InvalidField> {
    if name.eq_ignore_ascii_case(SHARED_TOKEN_NAME) {
        return Err(InvalidField::new("name", "belongs to the shared token: choose another"));
    }
    // The same rule as for tokens and certificates.
    RegionId::new(name).map(drop).map_err(|_| {
        let rule = format!(
            "use 1 to {NAME_SIZE_MAX_BYTES} letters from a to z, digits, '-', '_' and '.', and \
             begin with a letter or digit"
        );
        InvalidField::new("name", rule)
    })
}

/// A member, as nodes know one.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct TeamMember {
    /// Higher than that of all earlier members, also of a removed one with the same name.
    pub id: u64,
    /// The name in the audit.
    pub name: String,
    pub roles: RoleSet,
}

/// Body of `POST /v1/team/{name}/invitation` and `PUT /v1/team/{name}/roles`.
#[derive(Clone, Debug, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct RolesRequest {
    pub roles: RoleSet,
}

impl Checked for RolesRequest {
    fn check(&self) -> Result<(), InvalidField> {
        if self.roles.is_empty() {
            return Err(InvalidField::new("roles", "choose at least one"));
        }
        Ok(())
    }
}

/// Answer to `POST /v1/team/{name}/invitation` and `POST /v1/local-link`. No `Debug`, because the
/// link is a secret.
#[derive(Clone, Serialize, Deserialize)]
pub struct InvitationReply {
    #[serde(flatten)]
    pub reply: CommandReply,
    /// Works once.
    pub link: String,
    pub expires_at: Timestamp,
}

/// Answer to `GET /v1/team`.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct TeamView {
    #[serde(flatten)]
    pub meta: ReplyMeta,
    /// By name.
    pub members: Vec<MemberView>,
}

/// A member in a list.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct MemberView {
    pub name: String,
    pub roles: RoleSet,
    /// Number of passkeys.
    pub passkeys: usize,
    pub last_sign_in_at: Option<Timestamp>,
    /// `None` without an open invitation.
    pub invitation_expires_at: Option<Timestamp>,
}

/// What a node knows of the team.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct TeamCopy {
    /// Of the other fields. Unlike a version, it cannot mean something else after a restore.
    pub digest: String,
    pub members: Vec<TeamMember>,
    /// The highest id that a member has ever had.
    pub last_member_id: u64,
}

impl TeamCopy {
    /// The member with this id.
    pub fn member(&self, id: u64) -> Option<&TeamMember> {
        self.members.iter().find(|member| member.id == id)
    }

    /// Whether a member was removed. One who joined after this copy was made is not.
    pub fn has_removed(&self, id: u64) -> bool {
        id <= self.last_member_id && self.member(id).is_none()
    }
}

/// Body of `POST /v1/regions/{region}/office`: the digests of a node's copies.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct OfficeDigests {
    pub team: String,
    pub shop: String,
}

impl Checked for OfficeDigests {
    fn check(&self) -> Result<(), InvalidField> {
        Ok(())
    }
}

/// The answer, with each part that differs from the node's. Empty after [`OFFICE_WAIT_MS`].
///
/// [`OFFICE_WAIT_MS`]: crate::limits::OFFICE_WAIT_MS
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub struct OfficeChanges {
    pub team: Option<TeamCopy>,
    pub shop: Option<ShopSettings>,
}
