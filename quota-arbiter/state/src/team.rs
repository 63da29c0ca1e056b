//! The team in the replicated state: members, their passkeys, invitations and sessions.
//!
//! Invariant: it has only public keys and digests, so a copy of it signs nobody in.

use std::collections::BTreeMap;

use arbiter_api::{
    RoleSet,
    team::{MemberView, TeamCopy, TeamMember},
};
use region_api::Timestamp;
use serde::{Deserialize, Serialize};
use sha2::{Digest as _, Sha256};

/// The member as whom the link of a local cluster signs in.
pub(crate) const LOCAL_ADMIN: &str = "local-admin";

/// SHA-256 of the secret of an invitation or a session, in hexadecimal.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct SecretDigest(String);

impl SecretDigest {
    pub fn of(secret: &str) -> Self {
        Self(hex_digest(secret.as_bytes()))
    }
}

fn hex_digest(bytes: &[u8]) -> String {
    hex::encode(Sha256::digest(bytes))
}

/// The public half of a passkey.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Passkey {
    /// The credential's id, in base64url.
    pub id: String,
    /// The COSE key with its algorithm, in base64url.
    pub public_key: String,
    /// Signatures so far. Always 0 for a passkey that several devices share.
    pub counter: u32,
    /// Tells a member's passkeys apart.
    pub label: String,
    pub created_at: Timestamp,
}

/// A link that works once.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Invitation {
    pub digest: SecretDigest,
    pub expires_at: Timestamp,
    /// Whether it is the link of a local cluster.
    pub without_passkey: bool,
}

/// A member with the means to sign in.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct MemberAccount {
    pub member: TeamMember,
    pub passkeys: Vec<Passkey>,
    /// May have expired.
    pub invitation: Option<Invitation>,
    pub last_sign_in_at: Option<Timestamp>,
    /// Oldest first. Those that have ended are removed at the member's next sign-in.
    pub(crate) sessions: Vec<MemberSession>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct MemberSession {
    pub(crate) digest: SecretDigest,
    /// The session ends if this passkey is removed.
    pub(crate) passkey_id: Option<String>,
    pub(crate) ends_at: Timestamp,
}

impl MemberAccount {
    /// The invitation, unless it has expired.
    pub(crate) fn open_invitation(&self, now: Timestamp) -> Option<&Invitation> {
        self.invitation.as_ref().filter(|invitation| now < invitation.expires_at)
    }

    /// The member's row in a list.
    pub fn view(&self, now: Timestamp) -> MemberView {
        MemberView {
            name: self.member.name.clone(),
            roles: self.member.roles,
            passkeys: self.passkeys.len(),
            last_sign_in_at: self.last_sign_in_at,
            invitation_expires_at: self.open_invitation(now).map(|it| it.expires_at),
        }
    }
}

/// All members.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Team {
    pub(crate) accounts: BTreeMap<String, MemberAccount>,
    pub(crate) last_member_id: u64,
}

impl Team {
    /// What nodes get. A sign-in does not change it.
    pub fn copy(&self) -> TeamCopy {
        let members = Vec::from_iter(self.accounts().map(|account| account.member.clone()));
        // Serialising plain data into memory cannot fail.
        let json = serde_json::to_vec(&(&members, self.last_member_id)).unwrap_or_default();
        TeamCopy { digest: hex_digest(&json), members, last_member_id: self.last_member_id }
    }

    /// By name.
    pub fn accounts(&self) -> impl Iterator<Item = &MemberAccount> {
        self.accounts.values()
    }

    pub fn account(&self, name: &str) -> Option<&MemberAccount> {
        self.accounts.get(name)
    }

    /// The owner of an open session, and its end.
    pub fn session(
        &self,
        digest: &SecretDigest,
        now: Timestamp,
    ) -> Option<(&MemberAccount, Timestamp)> {
        self.accounts().find_map(|account| {
            let ends_at = account.sessions.iter().find(|it| it.digest == *digest)?.ends_at;
            (now < ends_at).then_some((account, ends_at))
        })
    }

    /// An invitation that is neither used nor expired, with its member.
    pub fn invitation(
        &self,
        digest: &SecretDigest,
        now: Timestamp,
    ) -> Option<(&MemberAccount, &Invitation)> {
        let mut open = self.accounts().filter_map(|it| Some((it, it.open_invitation(now)?)));
        open.find(|(_, invitation)| invitation.digest == *digest)
    }

    /// A passkey with its owner.
    pub fn passkey(&self, id: &str) -> Option<(&MemberAccount, &Passkey)> {
        self.accounts().find_map(|it| Some((it, it.passkeys.iter().find(|key| key.id == id)?)))
    }
}

/// A change of the team. With `keeps_admin`, which the console sets, it is refused if it leaves no
/// admin who can sign in.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case", deny_unknown_fields)]
pub enum TeamCommand {
    /// Adds a member. An existing one loses passkeys, sessions and an earlier invitation.
    Invite {
        name: String,
        roles: RoleSet,
        invitation: SecretDigest,
        keeps_admin: bool,
    },
    /// Invites [`LOCAL_ADMIN`], who needs no passkey. Its sessions stay.
    InviteLocalAdmin {
        invitation: SecretDigest,
    },
    /// Also applies to open sessions.
    ChangeRoles {
        name: String,
        roles: RoleSet,
        keeps_admin: bool,
    },
    Remove {
        name: String,
        keeps_admin: bool,
    },
    /// Uses an invitation up, and begins a session.
    AcceptInvitation {
        invitation: SecretDigest,
        passkey: Option<Passkey>,
        session: SecretDigest,
    },
    /// Begins a session. The leader has verified the signature of the passkey with this id.
    SignIn {
        passkey_id: String,
        counter: u32,
        session: SecretDigest,
    },
    SignOut {
        session: SecretDigest,
    },
    AddPasskey {
        name: String,
        passkey: Passkey,
    },
    /// Ends the sessions that began with it. Refused for a member's last one.
    RemovePasskey {
        name: String,
        passkey_id: String,
    },
}
