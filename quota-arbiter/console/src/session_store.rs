//! What this process knows of logins: the sessions of tokens, by the digests of their secrets, and
//! the challenges for passkeys. The sessions of members are in the replicated state.
//!
//! A token's session ends with the process, so that a token that was removed from the
//! configuration, or its former role, has no effect after the restart.

use std::{collections::BTreeMap, sync::Arc, time::Instant};

use arbiter_common::{commands::new_secret, route_roles::TokenOwner};
use arbiter_state::team::SecretDigest;
use parking_lot::Mutex;

use crate::{
    limits::{CONSOLE_SESSION_TIME, CONSOLE_SESSIONS_MAX},
    passkeys::{PasskeyChallenges, WrongTries},
};

/// The sessions of this arbiter. Clones share them.
#[derive(Clone, Default)]
pub struct ConsoleSessions {
    tokens: Arc<Mutex<BTreeMap<SecretDigest, TokenSession>>>,
    pub(crate) challenges: Arc<PasskeyChallenges>,
    pub(crate) wrong_tries: Arc<WrongTries>,
}

#[derive(Clone)]
pub(crate) struct TokenSession {
    pub(crate) operator: TokenOwner,
    /// The tokens for the regions are derived from it. An arbiter keeps it nowhere else.
    pub(crate) token: Arc<str>,
    ends_at: Instant,
}

impl ConsoleSessions {
    /// Begins a session and returns its secret, of which only the digest is kept.
    pub(crate) fn begin(&self, operator: TokenOwner, token: &str, now: Instant) -> String {
        let (secret, digest) = new_secret();
        let mut sessions = self.tokens.lock();
        sessions.retain(|_, session| session.ends_at > now);
        if sessions.len() >= CONSOLE_SESSIONS_MAX {
            let oldest = sessions.iter().min_by_key(|(_, session)| session.ends_at);
            if let Some(oldest) = oldest.map(|(digest, _)| digest.clone()) {
                sessions.remove(&oldest);
            }
        }
        let ends_at = now + CONSOLE_SESSION_TIME;
        sessions.insert(digest, TokenSession { operator, token: token.into(), ends_at });
        secret
    }

    pub(crate) fn find(&self, secret: &str, now: Instant) -> Option<TokenSession> {
        let digest = SecretDigest::of(secret);
        self.tokens.lock().get(&digest).filter(|session| session.ends_at > now).cloned()
    }

    pub(crate) fn end(&self, secret: &str) {
        self.tokens.lock().remove(&SecretDigest::of(secret));
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_session_lasts_until_its_end_and_belongs_to_one_operator() {
        let (sessions, now) = (ConsoleSessions::default(), Instant::now());
        let owner = |name: &str| TokenOwner { name: name.to_owned(), role: Default::default() };
        let operator = |secret: &str, at| sessions.find(secret, at).map(|it| it.operator);
        let ann = sessions.begin(owner("ann"), "a", now);
        let bea = sessions.begin(owner("bea"), "b", now);
        assert_eq!(operator(&ann, now), Some(owner("ann")));
        assert_eq!(operator(&ann, now + CONSOLE_SESSION_TIME), None);
        sessions.end(&ann);
        assert_eq!(operator(&ann, now), None);
        assert_eq!(operator(&bea, now), Some(owner("bea")));
        assert_eq!(["", "x"].map(|foreign| operator(foreign, now)), [None, None]);
    }
}
