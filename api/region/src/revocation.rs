//! Which sign-ins of a user were ended before their time, as one region tells the others.
//!
//! Signed like a session: a region that can revoke a session can also make one. A message that is
//! repeated changes nothing.

use crate::codec::{Reader, U48_MAX};
use crate::keys::{KeyRing, user_hash};
use crate::limits;
use crate::names::UserHash;
use crate::seal::{self, HEAD_BYTES, SealKind, TAG_BYTES};
use crate::session::{TokenError, UserId};

/// Sign-ins of one user, by time (milliseconds since 1970).
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub enum SignIns {
    /// The one of this time: the user signed out.
    At(u64),
    /// All until this time.
    Until(u64),
}

/// Ends all sessions and recovery tokens that go back to some sign-ins of a user.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Revocation {
    /// The user whose sessions end.
    pub user: UserHash,
    /// The sign-ins that are revoked.
    pub sign_ins: SignIns,
    /// When it may be forgotten, because nothing that it ends is valid any more; milliseconds
    /// since 1970.
    pub expires_at_ms: u64,
}

const ALL_UNTIL: u8 = 1;
/// Head, flags, user, two times, tag.
const MAX_BYTES: usize = HEAD_BYTES + 1 + 16 + 2 * 6 + TAG_BYTES;

impl Revocation {
    /// Ends these sign-ins of a user.
    pub fn new(ring: &KeyRing, user: &UserId, sign_ins: SignIns, now_ms: u64) -> Revocation {
        let life_ms = if user.is_guest() { limits::RECOVERY_MS } else { limits::REVOCATION_MS };
        Revocation {
            user: user_hash(ring, user),
            sign_ins,
            expires_at_ms: now_ms.saturating_add(life_ms),
        }
    }

    /// Limits the times to those that a region can have set until now, allowing for clocks that
    /// differ. Otherwise a stolen node could lock a user out for ever.
    pub fn limited_to(self, now_ms: u64) -> Revocation {
        let latest_ms = now_ms.saturating_add(limits::CLOCK_AHEAD_MAX_MS);
        let sign_ins = match self.sign_ins {
            SignIns::Until(until_ms) => SignIns::Until(until_ms.min(latest_ms)),
            one => one,
        };
        let expires_at_ms = self.expires_at_ms.min(latest_ms.saturating_add(limits::RECOVERY_MS));
        Revocation { sign_ins, expires_at_ms, ..self }
    }

    /// Signs with the ring's current key. Times past 48 bits are cut to it.
    pub fn sign(&self, ring: &KeyRing) -> String {
        let (flags, at_ms) = match self.sign_ins {
            SignIns::At(at_ms) => (0, at_ms),
            SignIns::Until(until_ms) => (ALL_UNTIL, until_ms),
        };
        let mut writer = seal::begin::<MAX_BYTES>(SealKind::Revocation, ring);
        writer
            .u8(flags)
            .put(&self.user.0)
            .u48(at_ms.min(U48_MAX))
            .u48(self.expires_at_ms.min(U48_MAX));
        seal::finish(SealKind::Revocation, ring, writer)
    }

    /// Checks the signature, in constant time, then reads.
    pub fn verify(text: &str, ring: &KeyRing) -> Result<Revocation, TokenError> {
        let mut buffer = [0; MAX_BYTES];
        let body = seal::open(SealKind::Revocation, text, ring, &mut buffer)?;
        Self::read(body).ok_or(TokenError::Contents)
    }

    fn read(body: &[u8]) -> Option<Revocation> {
        let mut reader = Reader::new(body);
        let flags = reader.u8()?;
        let user = UserHash(reader.array()?);
        let at_ms = reader.u48()?;
        let sign_ins = match flags {
            0 => SignIns::At(at_ms),
            ALL_UNTIL => SignIns::Until(at_ms),
            _ => return None,
        };
        let expires_at_ms = reader.u48()?;
        reader.end()?;
        Some(Revocation { user, sign_ins, expires_at_ms })
    }
}
