//! The team and the shop's settings in the replicated state.

use arbiter_api::{
    OperatorRole::{self, Admin, Finance},
    limits::{INVITATION_MS, MEMBER_SESSION_MS},
};
use arbiter_raft::raft::StateMachine as _;
use quota_protocol::Incarnation;
use region_api::{Timestamp, shop::ShopChange};
use serde_json::{Value, json};

use super::{EntryOutcome, ReplicatedState};
use crate::{
    format_version::read_version,
    limits::MEMBER_SESSIONS_MAX,
    log_entry::{EntryPayload, LogEntry, OperatorCommand, OperatorRequest, OperatorRequestId},
    team::{Passkey, SecretDigest, TeamCommand},
};

#[derive(Default)]
struct TestLog {
    state: ReplicatedState,
    now_ms: u64,
    requests: u128,
}

impl TestLog {
    /// The reason if the command is refused, in which case it must have changed nothing.
    fn order(&mut self, order: OperatorCommand) -> Result<(), String> {
        self.requests += 1;
        let (id, who) = (OperatorRequestId(self.requests), "owner".to_owned());
        let work = EntryPayload::Request(OperatorRequest { id, who, order });
        let (entry, before) = (LogEntry::new(self.now_ms, work), self.state.clone());
        assert_eq!(entry.version, 14);
        let applied = self.state.apply(&entry.encode().unwrap()).unwrap();
        let EntryOutcome::Request(effect) = applied.outcome else { panic!("{applied:?}") };
        if effect.result().refused.is_none() {
            return Ok(());
        }
        assert_eq!((self.state.team(), self.state.shop()), (before.team(), before.shop()));
        Err(effect.result().message)
    }

    fn team(&mut self, command: TeamCommand) -> Result<(), String> {
        self.order(OperatorCommand::Team(command))
    }

    fn invite(&mut self, name: &str, role: OperatorRole, link: &str) -> Result<(), String> {
        let (name, invitation) = (name.to_owned(), SecretDigest::of(link));
        self.team(TeamCommand::Invite { name, roles: role.into(), invitation, keeps_admin: true })
    }

    /// The passkey and the session are named after the link.
    fn accept(&mut self, link: &str) -> Result<(), String> {
        let (invitation, session) = (SecretDigest::of(link), SecretDigest::of(link));
        let passkey = Some(passkey(link));
        self.team(TeamCommand::AcceptInvitation { invitation, passkey, session })
    }

    fn join(&mut self, name: &str, role: OperatorRole) {
        self.invite(name, role, name).unwrap();
        self.accept(name).unwrap();
    }

    fn sign_in(&mut self, passkey: &str, counter: u32, session: &str) -> Result<(), String> {
        let (passkey_id, session) = (passkey.to_owned(), SecretDigest::of(session));
        self.team(TeamCommand::SignIn { passkey_id, counter, session })
    }

    fn remove(&mut self, name: &str, keeps_admin: bool) -> Result<(), String> {
        self.team(TeamCommand::Remove { name: name.to_owned(), keeps_admin })
    }

    fn is_open(&self, session: &str) -> bool {
        let now = Timestamp::from_ms(self.now_ms);
        self.state.team().session(&SecretDigest::of(session), now).is_some()
    }

    fn last_action(&self) -> Value {
        let action = self.state.operator_actions().before(u64::MAX).next().unwrap();
        serde_json::from_str(&action.order).unwrap()
    }
}

fn passkey(id: &str) -> Passkey {
    let (public_key, label, created_at) = ("key".to_owned(), String::new(), Timestamp::from_ms(0));
    Passkey { id: id.to_owned(), public_key, counter: 0, label, created_at }
}

#[track_caller]
fn assert_refused(result: Result<(), String>, words: &str) {
    assert!(result.as_ref().is_err_and(|said| said.contains(words)), "{words}: {result:?}");
}

#[test]
fn an_invitation_works_once_for_three_days_and_only_with_a_passkey() {
    let mut log = TestLog::default();
    log.invite("ann", Finance, "early").unwrap();
    assert_eq!(log.last_action(), json!({"invite": {"name": "ann", "roles": ["finance"]}}));
    log.invite("bea", Finance, "late").unwrap();
    for (name, words) in [("operator", "shared token"), ("a b", "a to z"), ("Ann", "has ann")] {
        assert_refused(log.invite(name, Finance, "other"), words);
    }

    let (invitation, session) = (SecretDigest::of("early"), SecretDigest::of("session"));
    let without = TeamCommand::AcceptInvitation { invitation, passkey: None, session };
    assert_refused(log.team(without), "passkey");
    log.now_ms = INVITATION_MS - 1;
    log.accept("early").unwrap();
    assert_refused(log.accept("early"), "was used or has expired");
    log.now_ms = INVITATION_MS;
    assert_refused(log.accept("late"), "was used or has expired");
    assert_eq!((log.is_open("early"), log.is_open("late")), (true, false));
}

#[test]
fn a_new_invitation_ends_the_passkeys_sessions_and_links_of_only_that_member() {
    let mut log = TestLog::default();
    log.join("ann", Finance);
    log.join("bea", Finance);
    let copy = log.state.team().copy();
    log.invite("ann", Finance, "first").unwrap();
    log.invite("ann", Finance, "second").unwrap();

    assert_eq!((log.is_open("ann"), log.is_open("bea")), (false, true));
    assert_refused(log.sign_in("ann", 1, "stolen"), "not known");
    assert_refused(log.accept("first"), "was used");
    log.accept("second").unwrap();
    assert_eq!(log.state.team().copy(), copy, "nodes need nothing new");
}

#[test]
fn a_session_ends_with_its_time_its_passkey_a_sign_out_or_too_many_later_ones() {
    let mut log = TestLog::default();
    log.join("ann", Finance);
    log.join("bea", Finance);
    let remove =
        |id: &str| TeamCommand::RemovePasskey { name: "ann".into(), passkey_id: id.into() };
    let add = |id: &str| TeamCommand::AddPasskey { name: "ann".into(), passkey: passkey(id) };
    assert_refused(log.team(remove("ann")), "last passkey");
    assert_refused(log.team(add("bea")), "in use");
    log.team(add("spare")).unwrap();
    log.sign_in("spare", 0, "oldest").unwrap();
    log.team(remove("ann")).unwrap();
    assert_eq!((log.is_open("ann"), log.is_open("oldest")), (false, true));

    for number in 0..MEMBER_SESSIONS_MAX {
        log.sign_in("spare", 0, &number.to_string()).unwrap();
    }
    log.team(TeamCommand::SignOut { session: SecretDigest::of("0") }).unwrap();
    assert_eq!(["oldest", "0", "1", "bea"].map(|it| log.is_open(it)), [false, false, true, true]);
    log.now_ms = MEMBER_SESSION_MS;
    assert!(!log.is_open("bea"));
}

#[test]
fn a_passkey_that_counts_must_count_upwards() {
    let mut log = TestLog::default();
    log.join("ann", Finance);
    for (counter, is_accepted) in [(0, true), (5, true), (5, false), (0, false), (6, true)] {
        assert_eq!(log.sign_in("ann", counter, "session").is_ok(), is_accepted, "{counter}");
    }
    assert_eq!(log.last_action(), json!({"accept_invitation": {}}), "sign-ins are no actions");
}

#[test]
fn the_console_keeps_an_admin_who_can_sign_in_and_a_command_need_not() {
    let mut log = TestLog::default();
    log.join("ann", Admin);
    log.invite("bea", Admin, "lost").unwrap();
    log.invite("bea", Admin, "bea").unwrap();
    let (name, roles) = ("ann".to_owned(), Finance.into());
    let demote = TeamCommand::ChangeRoles { name, roles, keeps_admin: true };
    assert_refused(log.remove("ann", true), "last admin");
    assert_refused(log.team(demote.clone()), "last admin");
    assert_refused(log.invite("ann", Admin, "again"), "last admin");

    log.accept("bea").unwrap();
    log.team(demote).unwrap();
    assert_refused(log.remove("bea", true), "last admin");
    log.remove("bea", false).unwrap();
    assert_refused(log.remove("bea", false), "no member bea");
    assert!(!log.is_open("bea"));
}

#[test]
fn a_removed_member_stays_removed_for_nodes_when_the_name_returns() {
    let mut log = TestLog::default();
    log.join("ann", Finance);
    let before = log.state.team().copy();
    log.remove("ann", true).unwrap();
    log.join("ann", Finance);

    let after = log.state.team().copy();
    assert!(after.has_removed(before.members[0].id) && after.digest != before.digest);
    assert!(!before.has_removed(after.members[0].id), "an old copy refuses no later member");
}

#[test]
fn a_snapshot_keeps_sessions_and_invitations_and_a_restore_ends_them() {
    let mut log = TestLog::default();
    log.join("ann", Finance);
    log.invite("bea", Finance, "link").unwrap();
    let (snapshot, mut follower) = (log.state.snapshot(), ReplicatedState::default());
    follower.restore(&snapshot).unwrap();
    assert_eq!((&follower, read_version(&snapshot).unwrap()), (&log.state, 14));

    log.state = ReplicatedState::restored(&snapshot, Incarnation::default(), 7, vec![]).unwrap();
    assert!(!log.is_open("ann"));
    assert_refused(log.accept("link"), "was used");
    log.sign_in("ann", 1, "again").unwrap();
}

#[test]
fn a_change_of_the_shop_is_refused_after_another_one_that_its_sender_has_not_seen() {
    let mut log = TestLog::default();
    let change = |name: &str| {
        let settings = [("name".to_owned(), Some(name.to_owned()))].into();
        OperatorCommand::ChangeShop(ShopChange { settings, if_revision: Some(0) })
    };
    log.order(change("Hall Ltd")).unwrap();
    assert_eq!(log.last_action(), json!({"change_shop": {"name": "Hall Ltd"}}));
    assert_refused(log.order(change("Other Ltd")), "somebody else");
    assert_eq!(read_version(&log.state.snapshot()).unwrap(), 14);
}
