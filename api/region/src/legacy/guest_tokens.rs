//! Sessions and recovery tokens that release afaddab gave to guests.
//!
//! A guest's id is 16 random bytes of which servers store only a hash, so the old key alone cannot
//! name a guest of the converted data. Accounts have guessable names; their sessions are refused.

use super::LegacyKeys;
use crate::codec::Reader;
use crate::keys::{KeyRing, user_hashes};
use crate::limits;
use crate::names::RegionName;
use crate::seal::{HEAD_BYTES, SealKind, TAG_BYTES};
use crate::session::{Recovery, UserId, VerifiedSession};

const GUEST: u8 = 1;
const CHALLENGE_SOLVED: u8 = 1 << 1;
/// Head, flags, two times, home, user, tag.
const TOKEN_MAX_BYTES: usize =
    HEAD_BYTES + 1 + 2 * 6 + 1 + RegionName::LEN_MAX + 1 + limits::SUBJECT_MAX_BYTES + TAG_BYTES;
/// Old tokens have no time of sign-in. All get this one, so that a sign-out or a revocation ends
/// every old token of the guest. No sign-in may have the time 0.
const OLD_SIGN_IN_MS: u64 = 1;

impl LegacyKeys {
    /// Whether an old key has signed this session. This alone does not make it valid.
    pub fn has_signed_session(&self, text: &str, ring: &KeyRing) -> bool {
        self.open(SealKind::Session, text, ring, &mut [0; TOKEN_MAX_BYTES]).is_some()
    }

    /// Verifies the old session of a guest of the converted data. The session never counts as
    /// having solved a challenge.
    pub fn verify_session(
        &self,
        text: &str,
        ring: &KeyRing,
        now_ms: u64,
    ) -> Option<VerifiedSession> {
        let mut buffer = [0; TOKEN_MAX_BYTES];
        let (&flags, body) =
            self.open(SealKind::Session, text, ring, &mut buffer)?.split_first()?;
        if flags & !CHALLENGE_SOLVED != GUEST {
            return None;
        }
        let guest = self.read_guest(body, limits::SESSION_MS, ring)?;
        let issued_at_ms = guest.issued_at_ms;
        let session = guest.session(issued_at_ms);

        if now_ms < session.expires_at_ms {
            return Some(VerifiedSession::Fresh(session));
        }
        let is_renewable = now_ms - session.expires_at_ms <= limits::SESSION_RENEW_MS;
        is_renewable.then_some(VerifiedSession::Renewable(session))
    }

    /// Like [`Recovery::verify`], for the old token of a guest of the converted data.
    pub fn verify_recovery(&self, text: &str, ring: &KeyRing, now_ms: u64) -> Option<Recovery> {
        let mut buffer = [0; TOKEN_MAX_BYTES];
        let body = self.open(SealKind::Recovery, text, ring, &mut buffer)?;
        let guest = self.read_guest(body, limits::RECOVERY_MS, ring)?;
        (now_ms < guest.expires_at_ms).then_some(guest)
    }

    /// Reads and checks the fields that both tokens have.
    fn read_guest(&self, body: &[u8], lifetime_ms: u64, ring: &KeyRing) -> Option<Recovery> {
        let mut reader = Reader::new(body);
        let (issued_at_ms, expires_at_ms) = (reader.u48()?, reader.u48()?);
        let home = RegionName::new(reader.short()?).ok()?;
        let guest: [u8; 16] = reader.array()?;
        reader.end()?;

        let user = UserId::Guest(guest);
        let is_possible = self.is_before_conversion(issued_at_ms)
            && expires_at_ms == issued_at_ms + lifetime_ms
            && user_hashes(ring, &user).any(|hash| self.has_buyer(hash));
        if !is_possible {
            return None;
        }

        // New tokens repeat the home, so it has to be a region that exists.
        let home = if ring.has_other_region(&home) { home } else { ring.region()?.clone() };
        Some(Recovery { guest, home, signed_in_at_ms: OLD_SIGN_IN_MS, issued_at_ms, expires_at_ms })
    }
}
