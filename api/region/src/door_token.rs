//! A token with which door staff check the tickets of one concert, in any region.
//!
//! Nothing is stored. The token is signed and revoked like a session: all tokens of a concert count
//! as sign-ins of one user. One that a member of the team has made also ends with that membership.

use crate::codec::Reader;
use crate::keys::KeyRing;
use crate::limits;
use crate::names::ConcertName;
use crate::seal::{self, HEAD_BYTES, SealKind, TAG_BYTES};
use crate::session::{TokenError, UserId};
use sha2::{Digest as _, Sha256};

/// Head, time, concert, member, tag.
const MAX_BYTES: usize = HEAD_BYTES + 6 + 1 + ConcertName::LEN_MAX + 6 + TAG_BYTES;

/// Contents of the token. The end is not among them, because a concert can be postponed.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct DoorToken {
    /// The only concert whose tickets it checks.
    pub concert: ConcertName,
    /// Milliseconds since 1970.
    pub issued_at_ms: u64,
    /// Id of the member who made it; 48 bits. `None` if an operator with a token did.
    pub member: Option<u64>,
}

impl DoorToken {
    /// The user in the revocations of a concert's tokens.
    pub fn staff_of(concert: &ConcertName) -> UserId {
        let hash: [u8; 32] = Sha256::digest(format!("door staff {concert}")).into();
        UserId::Guest(std::array::from_fn(|index| hash[index]))
    }

    /// Signs with the ring's current key.
    pub fn sign(&self, ring: &KeyRing) -> String {
        let mut writer = seal::begin::<MAX_BYTES>(SealKind::DoorToken, ring);
        writer.u48(self.issued_at_ms).short(self.concert.as_str());
        if let Some(member) = self.member {
            writer.u48(member);
        }
        seal::finish(SealKind::DoorToken, ring, writer)
    }

    /// Checks the signature. Refuses a token that a revocation could miss: one from the future, and
    /// one that is older than revocations become.
    pub fn verify(text: &str, ring: &KeyRing, now_ms: u64) -> Result<Self, TokenError> {
        let mut buffer = [0; MAX_BYTES];
        let body = seal::open(SealKind::DoorToken, text, ring, &mut buffer)?;
        let token = Self::read(body).ok_or(TokenError::Contents)?;

        let from_ms = token.issued_at_ms.saturating_sub(limits::CLOCK_AHEAD_MAX_MS);
        let is_valid = (from_ms..from_ms + limits::RECOVERY_MS).contains(&now_ms);
        if is_valid { Ok(token) } else { Err(TokenError::Expired) }
    }

    fn read(body: &[u8]) -> Option<Self> {
        let mut reader = Reader::new(body);
        let issued_at_ms = reader.u48()?;
        let concert = ConcertName::new(reader.short()?).ok()?;
        let member = reader.u48();
        reader.end()?;
        Some(Self { concert, issued_at_ms, member })
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{Revocation, SignIns};
    use proptest::prelude::*;
    use proptest::test_runner::RngSeed;

    const NOW_MS: u64 = 1_800_000_000_000;

    fn ring(first: u8) -> KeyRing {
        KeyRing::new(&std::array::from_fn(|index| [first + index as u8; 32])).unwrap()
    }

    fn token(concert: &str) -> DoorToken {
        DoorToken {
            concert: ConcertName::new(concert).unwrap(),
            issued_at_ms: NOW_MS,
            member: None,
        }
    }

    #[test]
    fn a_token_needs_its_key_and_ends_before_its_revocation_does() {
        let token = DoorToken { member: Some(NOW_MS), ..token(&"a".repeat(ConcertName::LEN_MAX)) };
        let text = token.sign(&ring(1));
        let staff = DoorToken::staff_of(&token.concert);
        let revoked = Revocation::new(&ring(1), &staff, SignIns::Until(NOW_MS), NOW_MS);

        assert_eq!(DoorToken::verify(&text, &ring(1), NOW_MS), Ok(token));
        assert!(DoorToken::verify(&text, &ring(11), NOW_MS).is_err());
        for now_ms in [NOW_MS - 3_600_000, revoked.expires_at_ms] {
            assert_eq!(DoorToken::verify(&text, &ring(1), now_ms), Err(TokenError::Expired));
        }
    }

    proptest! {
        #![proptest_config(ProptestConfig { rng_seed: RngSeed::Fixed(1), ..Default::default() })]

        #[test]
        fn a_changed_token_is_refused(at in 0..39_usize, other in "[ -~]{0,3}") {
            let ring = ring(1);
            let text = token("demo").sign(&ring);
            let mut changed = text.clone();
            changed.replace_range(at..=at, &other);
            prop_assert_eq!(DoorToken::verify(&changed, &ring, NOW_MS).is_ok(), changed == text);
        }
    }
}
