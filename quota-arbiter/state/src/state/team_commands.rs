//! How commands change the team and the shop's settings. Each checks everything before it changes
//! anything.

use std::sync::Arc;

use arbiter_api::{
    OperatorRole, RoleSet,
    limits::{INVITATION_MS, MEMBER_SESSION_MS},
    team::{RolesRequest, TeamMember, check_member_name},
};
use region_api::{
    InvalidField, Timestamp,
    body::Checked as _,
    shop::{ShopChange, ShopDocument},
};

use super::{
    CommandEffect, ReplicatedState,
    operator_commands::{
        EffectResult,
        OperatorCommandRefused::{self, Conflict, NoSuchMember},
    },
};
use crate::{
    limits::{MEMBER_PASSKEYS_MAX, MEMBER_SESSIONS_MAX, PASSKEY_MAX_BYTES, TEAM_MEMBERS_MAX},
    team::{
        Invitation, LOCAL_ADMIN, MemberAccount, MemberSession, Passkey, SecretDigest, Team,
        TeamCommand,
    },
};

type Checked<T = ()> = Result<T, OperatorCommandRefused>;

impl ReplicatedState {
    /// Shared, so that sessions are looked up outside raft's thread.
    pub fn team(&self) -> &Arc<Team> {
        &self.team
    }

    /// The shop's settings.
    pub fn shop(&self) -> &Arc<ShopDocument> {
        &self.shop
    }

    pub(super) fn change_team(&mut self, command: &TeamCommand, now: Timestamp) -> EffectResult {
        Arc::make_mut(&mut self.team).apply(command, now)
    }

    pub(super) fn change_shop(&mut self, change: &ShopChange) -> EffectResult {
        let mut changed = ShopDocument::clone(&self.shop);
        changed.apply(change).map_err(|refused| Conflict(refused.to_string()))?;
        if changed.settings == self.shop.settings {
            return Ok(CommandEffect::unchanged("nothing to change"));
        }
        self.shop = Arc::new(changed);
        Ok(CommandEffect::changed("the shop's settings are changed"))
    }

    /// After a restore, because a session or an invitation may have ended since the backup.
    pub(super) fn end_sessions_and_invitations(&mut self) {
        for account in Arc::make_mut(&mut self.team).accounts.values_mut() {
            account.sessions.clear();
            account.invitation = None;
        }
    }
}

impl Team {
    /// Applies a command as a whole or not at all.
    pub fn apply(&mut self, command: &TeamCommand, now: Timestamp) -> EffectResult {
        match command {
            TeamCommand::Invite { name, roles, invitation, keeps_admin } => {
                // An admin who has not accepted yet loses nothing by another link.
                let is_in = self.account(name).is_some_and(|it| it.can_sign_in(now));
                let loses_admin = is_in || !roles.contains(OperatorRole::Admin);
                self.check_other_admin(name, *keeps_admin && loses_admin, now)?;
                self.invite(name, *roles, invitation, now)
            }
            TeamCommand::InviteLocalAdmin { invitation } => {
                let account = self.admit(LOCAL_ADMIN, OperatorRole::Admin.into(), now)?;
                account.invitation = Some(new_invitation(invitation, true, now));
                Ok(CommandEffect::changed(format!("the link signs in as {LOCAL_ADMIN}")))
            }
            TeamCommand::ChangeRoles { name, roles, keeps_admin } => {
                RolesRequest { roles: *roles }.check()?;
                let loses_admin = !roles.contains(OperatorRole::Admin);
                self.check_other_admin(name, *keeps_admin && loses_admin, now)?;
                let before = std::mem::replace(&mut self.account_mut(name)?.member.roles, *roles);
                if before == *roles {
                    return Ok(CommandEffect::unchanged("nothing to change"));
                }
                Ok(CommandEffect::changed(format!("{name} is now {roles}")))
            }
            TeamCommand::Remove { name, keeps_admin } => {
                self.check_other_admin(name, *keeps_admin, now)?;
                self.accounts.remove(name).ok_or_else(|| NoSuchMember(name.clone()))?;
                Ok(CommandEffect::changed(format!("{name} is removed from the team")))
            }
            TeamCommand::AcceptInvitation { invitation, passkey, session } => {
                self.accept_invitation(invitation, passkey.as_ref(), session, now)
            }
            TeamCommand::SignIn { passkey_id, counter, session } => {
                self.sign_in(passkey_id, *counter, session, now)
            }
            TeamCommand::SignOut { session } => {
                let ended = || Conflict("the session has ended before".to_owned());
                let name = self.session(session, now).ok_or_else(ended)?.0.member.name.clone();
                self.account_mut(&name)?.sessions.retain(|it| it.digest != *session);
                Ok(CommandEffect::changed(format!("{name} has signed out")))
            }
            TeamCommand::AddPasskey { name, passkey } => {
                self.add_passkey(name, passkey)?;
                Ok(CommandEffect::changed(format!("{name} has another passkey")))
            }
            TeamCommand::RemovePasskey { name, passkey_id } => {
                self.remove_passkey(name, passkey_id)
            }
        }
    }

    fn account_mut(&mut self, name: &str) -> Checked<&mut MemberAccount> {
        self.accounts.get_mut(name).ok_or_else(|| NoSuchMember(name.to_owned()))
    }

    /// If `is_needed` and this member is an admin, requires another one who can sign in.
    fn check_other_admin(&self, name: &str, is_needed: bool, now: Timestamp) -> Checked {
        let is_admin = |it: &MemberAccount| it.member.roles.contains(OperatorRole::Admin);
        let mut others = self.accounts().filter(|it| it.member.name != name);
        let is_last = self.account(name).is_some_and(is_admin)
            && !others.any(|it| is_admin(it) && it.can_sign_in(now));
        if is_needed && is_last {
            return Err(Conflict(format!(
                "{name} is the last admin: first invite another admin, and wait until that one has \
                 signed in"
            )));
        }
        Ok(())
    }

    /// Gives a member these roles, and adds one who is new.
    fn admit(&mut self, name: &str, roles: RoleSet, now: Timestamp) -> Checked<&mut MemberAccount> {
        check_member_name(name)?;
        RolesRequest { roles }.check()?;
        if self.account(name).is_none() {
            if let Some(twin) = self.accounts.keys().find(|it| it.eq_ignore_ascii_case(name)) {
                return Err(Conflict(format!("the team has {twin} already: choose another name")));
            }
            if self.accounts.len() >= TEAM_MEMBERS_MAX {
                let message = format!("the team has {TEAM_MEMBERS_MAX} members: remove one first");
                return Err(Conflict(message));
            }
            // By the time, so that restored arbiters give no id a second time.
            self.last_member_id = now.ms().max(self.last_member_id + 1);
            let account = MemberAccount {
                member: TeamMember { id: self.last_member_id, name: name.to_owned(), roles },
                passkeys: Vec::new(),
                invitation: None,
                last_sign_in_at: None,
                sessions: Vec::new(),
            };
            self.accounts.insert(name.to_owned(), account);
        }
        let account = self.account_mut(name)?;
        account.member.roles = roles;
        Ok(account)
    }

    fn invite(
        &mut self,
        name: &str,
        roles: RoleSet,
        digest: &SecretDigest,
        now: Timestamp,
    ) -> EffectResult {
        let is_known = self.account(name).is_some();
        let account = self.admit(name, roles, now)?;
        account.passkeys.clear();
        account.sessions.clear();
        account.invitation = Some(new_invitation(digest, false, now));
        let ended = if is_known { "; earlier passkeys, sessions and links have ended" } else { "" };
        Ok(CommandEffect::changed(format!("{name} is invited as {roles}{ended}")))
    }

    fn accept_invitation(
        &mut self,
        digest: &SecretDigest,
        passkey: Option<&Passkey>,
        session: &SecretDigest,
        now: Timestamp,
    ) -> EffectResult {
        let Some((account, invitation)) = self.invitation(digest, now) else {
            let message = "this link was used or has expired: ask an admin for a new one";
            return Err(Conflict(message.to_owned()));
        };
        let name = account.member.name.clone();
        match (passkey, invitation.without_passkey) {
            (Some(passkey), false) => self.add_passkey(&name, passkey)?,
            (None, true) => {}
            _ => return Err(InvalidField::new("passkey", "does not fit this link").into()),
        }

        let account = self.account_mut(&name)?;
        account.invitation = None;
        account.begin_session(session, passkey.map(|it| it.id.as_str()), now);
        Ok(CommandEffect::changed(format!("{name} has accepted the invitation")))
    }

    fn sign_in(
        &mut self,
        passkey_id: &str,
        counter: u32,
        session: &SecretDigest,
        now: Timestamp,
    ) -> EffectResult {
        let (account, passkey) = self.passkey(passkey_id).ok_or_else(unknown_passkey)?;
        if counter <= passkey.counter && passkey.counter > 0 {
            let message = "this sign-in was used before, or the passkey was copied";
            return Err(Conflict(message.to_owned()));
        }

        let name = account.member.name.clone();
        let account = self.account_mut(&name)?;
        let used = account.passkeys.iter_mut().filter(|passkey| passkey.id == passkey_id);
        used.for_each(|passkey| passkey.counter = counter);
        account.begin_session(session, Some(passkey_id), now);
        Ok(CommandEffect::changed(format!("{name} has signed in")))
    }

    fn add_passkey(&mut self, name: &str, passkey: &Passkey) -> Checked {
        if passkey.id.len() + passkey.public_key.len() + passkey.label.len() > PASSKEY_MAX_BYTES {
            return Err(InvalidField::new("passkey", "is too large").into());
        }
        if self.passkey(&passkey.id).is_some() {
            return Err(Conflict("this passkey is in use already".to_owned()));
        }
        let passkeys = &mut self.account_mut(name)?.passkeys;
        if passkeys.len() >= MEMBER_PASSKEYS_MAX {
            let message = format!("{name} has {MEMBER_PASSKEYS_MAX} passkeys: remove one first");
            return Err(Conflict(message));
        }
        passkeys.push(passkey.clone());
        Ok(())
    }

    fn remove_passkey(&mut self, name: &str, passkey_id: &str) -> EffectResult {
        let MemberAccount { passkeys, sessions, .. } = self.account_mut(name)?;
        let at = passkeys.iter().position(|it| it.id == passkey_id).ok_or_else(unknown_passkey)?;
        if passkeys.len() == 1 {
            return Err(Conflict("this is the last passkey: add another one first".to_owned()));
        }
        passkeys.remove(at);
        sessions.retain(|session| session.passkey_id.as_deref() != Some(passkey_id));
        Ok(CommandEffect::changed(format!("a passkey of {name} is removed")))
    }
}

impl MemberAccount {
    fn can_sign_in(&self, now: Timestamp) -> bool {
        !self.passkeys.is_empty() || self.sessions.iter().any(|session| now < session.ends_at)
    }

    fn begin_session(&mut self, digest: &SecretDigest, passkey_id: Option<&str>, now: Timestamp) {
        self.sessions.retain(|session| now < session.ends_at);
        if self.sessions.len() >= MEMBER_SESSIONS_MAX {
            self.sessions.remove(0);
        }
        self.sessions.push(MemberSession {
            digest: digest.clone(),
            passkey_id: passkey_id.map(str::to_owned),
            ends_at: now.plus_ms(MEMBER_SESSION_MS),
        });
        self.last_sign_in_at = Some(now);
    }
}

fn new_invitation(digest: &SecretDigest, without_passkey: bool, now: Timestamp) -> Invitation {
    Invitation { digest: digest.clone(), expires_at: now.plus_ms(INVITATION_MS), without_passkey }
}

fn unknown_passkey() -> OperatorCommandRefused {
    Conflict("this passkey is not known here: ask an admin for a new invitation".to_owned())
}
