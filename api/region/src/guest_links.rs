//! Guest links: which guests of a browser have signed in as which users.
//!
//! The browser keeps them in a signed cookie, also after a sign-out. They grant nothing alone: only
//! a new sign-in of the same user gets the guest's reservations and tickets back.

use crate::codec::Reader;
use crate::keys::{KeyRing, user_hash, user_matches_hash};
use crate::limits::FORMER_GUESTS_MAX;
use crate::names::UserHash;
use crate::seal::{self, HEAD_BYTES, SealKind, TAG_BYTES};
use crate::session::{TokenError, UserId};

/// Head, pairs of user and guest, tag.
const MAX_BYTES: usize = HEAD_BYTES + FORMER_GUESTS_MAX * 2 * 16 + TAG_BYTES;

/// Pairs of user and guest, newest first.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct GuestLinks(Vec<(UserHash, [u8; 16])>);

impl GuestLinks {
    /// Links a guest to a user. Drops the oldest link beyond [`FORMER_GUESTS_MAX`].
    pub fn add(&mut self, ring: &KeyRing, user: &UserId, guest: [u8; 16]) {
        if !self.guests_of(ring, user).contains(&guest) {
            self.0.insert(0, (user_hash(ring, user), guest));
            self.0.truncate(FORMER_GUESTS_MAX);
        }
    }

    /// The guests that signed in as this user.
    pub fn guests_of(&self, ring: &KeyRing, user: &UserId) -> Vec<[u8; 16]> {
        let links = self.0.iter().filter(|(hash, _)| user_matches_hash(ring, user, *hash));
        links.map(|(_, guest)| *guest).collect()
    }

    /// Signs with the ring's current key.
    pub fn sign(&self, ring: &KeyRing) -> String {
        let mut writer = seal::begin::<MAX_BYTES>(SealKind::GuestLinks, ring);
        for (user, guest) in &self.0 {
            writer.put(&user.0).put(guest);
        }
        seal::finish(SealKind::GuestLinks, ring, writer)
    }

    /// Checks the signature, in constant time, then reads.
    pub fn verify(text: &str, ring: &KeyRing) -> Result<Self, TokenError> {
        let mut buffer = [0; MAX_BYTES];
        let mut reader = Reader::new(seal::open(SealKind::GuestLinks, text, ring, &mut buffer)?);
        let mut links = Vec::new();
        while let Some(user) = reader.array() {
            links.push((UserHash(user), reader.array().ok_or(TokenError::Contents)?));
        }
        reader.end().ok_or(TokenError::Contents)?;
        Ok(Self(links))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::limits::SUBJECT_MAX_BYTES;
    use crate::session::{Session, VerifiedSession};

    #[test]
    fn the_newest_links_are_kept_and_fit_into_a_session() {
        let ring = KeyRing::new(&[[1; 32], [2; 32], [3; 32], [4; 32], [6; 32]]).unwrap();
        let user: UserId = "a".repeat(SUBJECT_MAX_BYTES).parse().unwrap();
        let mut links = GuestLinks::default();
        for guest in (0..20).chain([19]) {
            links.add(&ring, &user, [guest; 16]);
        }
        let links = GuestLinks::verify(&links.sign(&ring), &ring).unwrap();
        let former_guests = links.guests_of(&ring, &user);
        assert_eq!(former_guests.len(), FORMER_GUESTS_MAX);
        assert_eq!(former_guests[..2], [[19; 16], [18; 16]]);
        let session = Session::begin(user, false, "east".parse().unwrap(), 0);
        let session = Session { former_guests, ..session };
        assert_eq!(
            Session::verify(&session.sign(&ring), &ring, 0),
            Ok(VerifiedSession::Fresh(session))
        );
    }
}
