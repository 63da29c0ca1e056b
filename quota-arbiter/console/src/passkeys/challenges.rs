//! The challenges that passkeys sign. A challenge carries its expiry and a MAC, so nothing is
//! stored until a passkey has answered it: strangers can neither exhaust nor evict challenges.
//!
//! The key exists only in this process. So no other arbiter, and no later process, accepts an
//! answer that this one has seen.

use std::{collections::BTreeSet, time::Instant};

use base64::{Engine as _, engine::general_purpose::URL_SAFE_NO_PAD};
use parking_lot::Mutex;
use ring::{hmac, rand::SystemRandom};
use uuid::Uuid;

use super::PasskeyRefused;
use crate::limits::PASSKEY_CHALLENGE_TIME;

/// The expiry in seconds since `started`, big-endian so that it sorts, and 16 random bytes.
type ChallengeContent = [u8; 24];

pub(crate) struct PasskeyChallenges {
    key: hmac::Key,
    started: Instant,
    used: Mutex<BTreeSet<ChallengeContent>>,
}

impl Default for PasskeyChallenges {
    fn default() -> Self {
        let key = hmac::Key::generate(hmac::HMAC_SHA256, &SystemRandom::new());
        let key = key.expect("the system has random numbers");
        Self { key, started: Instant::now(), used: Mutex::default() }
    }
}

impl PasskeyChallenges {
    /// A new challenge in base64url.
    pub(crate) fn issue(&self, now: Instant) -> String {
        let expiry = self.seconds(now + PASSKEY_CHALLENGE_TIME);
        let content = [&expiry[..], Uuid::new_v4().as_bytes()].concat();
        URL_SAFE_NO_PAD.encode([&content, hmac::sign(&self.key, &content).as_ref()].concat())
    }

    /// Accepts a challenge once. Call it after all other checks.
    pub(crate) fn redeem(&self, challenge: &str, now: Instant) -> Result<(), PasskeyRefused> {
        let bytes = URL_SAFE_NO_PAD.decode(challenge).unwrap_or_default();
        let (content, mac): (&ChallengeContent, _) =
            bytes.split_first_chunk().ok_or(PasskeyRefused::Challenge)?;
        hmac::verify(&self.key, content, mac).map_err(|_| PasskeyRefused::Challenge)?;

        // A request that has waited for the lock may have an older `now` than the last one.
        let forgotten = self.seconds(now.checked_sub(PASSKEY_CHALLENGE_TIME).unwrap_or(now));
        let mut used = self.used.lock();
        used.retain(|old| old[..8] > forgotten[..]);
        let is_fresh = content[..8] > self.seconds(now)[..] && used.insert(*content);
        if is_fresh { Ok(()) } else { Err(PasskeyRefused::Challenge) }
    }

    fn seconds(&self, at: Instant) -> [u8; 8] {
        at.duration_since(self.started).as_secs().to_be_bytes()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_challenge_works_once_in_time_and_only_in_its_process() {
        let (challenges, now) = (PasskeyChallenges::default(), Instant::now());
        let (first, second) = (challenges.issue(now), challenges.issue(now));
        assert!(PasskeyChallenges::default().redeem(&first, now).is_err());
        assert!(challenges.redeem(&first, now).is_ok());
        assert!(challenges.redeem(&first, now).is_err());
        assert!(challenges.redeem(&second, now + PASSKEY_CHALLENGE_TIME).is_err());
        assert!(challenges.redeem("", now).is_err());

        let later = now + 3 * PASSKEY_CHALLENGE_TIME;
        assert!(challenges.redeem(&challenges.issue(later), later).is_ok());
        assert_eq!(challenges.used.lock().len(), 1);
    }
}
