//! The open sessions, by the digests of their secrets.

use std::{collections::BTreeMap, sync::Arc, time::Instant};

use arbiter_common::route_roles::TokenOwner;
use http::{HeaderMap, header::COOKIE};
use parking_lot::Mutex;
use sha2::{Digest as _, Sha256};
use uuid::Uuid;

use crate::limits::{CONSOLE_SESSION_TIME, CONSOLE_SESSIONS_MAX};

/// The prefix makes browsers accept the cookie only over HTTPS and from this host.
pub(crate) const COOKIE_NAME: &str = "__Host-console";

/// The sessions of this arbiter. Clones share them.
#[derive(Clone, Default)]
pub struct ConsoleSessions(Arc<Mutex<BTreeMap<[u8; 32], ConsoleSession>>>);

#[derive(Clone)]
pub(crate) struct ConsoleSession {
    pub(crate) operator: TokenOwner,
    /// The tokens for the regions are derived from it. An arbiter keeps it nowhere else.
    pub(crate) token: Arc<str>,
    ends_at: Instant,
}

impl ConsoleSessions {
    /// Begins a session and returns its secret, of which only the digest is kept.
    pub(crate) fn begin(&self, operator: TokenOwner, token: &str, now: Instant) -> String {
        let secret = Uuid::new_v4().simple().to_string();
        let mut sessions = self.0.lock();
        sessions.retain(|_, session| session.ends_at > now);
        if sessions.len() >= CONSOLE_SESSIONS_MAX {
            let oldest = sessions.iter().min_by_key(|(_, session)| session.ends_at);
            if let Some(oldest) = oldest.map(|(digest, _)| *digest) {
                sessions.remove(&oldest);
            }
        }
        let ends_at = now + CONSOLE_SESSION_TIME;
        sessions.insert(digest(&secret), ConsoleSession { operator, token: token.into(), ends_at });
        secret
    }

    /// The operator whose session a request belongs to.
    pub(crate) fn operator(&self, headers: &HeaderMap, now: Instant) -> Option<TokenOwner> {
        self.find(headers, now).map(|session| session.operator)
    }

    pub(crate) fn find(&self, headers: &HeaderMap, now: Instant) -> Option<ConsoleSession> {
        let digest = digest(session_secret(headers)?);
        self.0.lock().get(&digest).filter(|session| session.ends_at > now).cloned()
    }

    pub(crate) fn end(&self, headers: &HeaderMap) {
        if let Some(secret) = session_secret(headers) {
            self.0.lock().remove(&digest(secret));
        }
    }
}

fn digest(secret: &str) -> [u8; 32] {
    Sha256::digest(secret.as_bytes()).into()
}

fn session_secret(headers: &HeaderMap) -> Option<&str> {
    let cookies = headers.get_all(COOKIE).iter().filter_map(|value| value.to_str().ok());
    let mut cookies = cookies.flat_map(|value| value.split(';'));
    cookies.find_map(|cookie| cookie.trim().strip_prefix(COOKIE_NAME)?.strip_prefix('='))
}
