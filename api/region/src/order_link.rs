//! Order links: `/r/{reservation}?key={key}` in mails shows one order without a session.
//!
//! The key is an HMAC of the reservation id and the buyer's address, so nothing is stored. It stops
//! working when the address is changed or deleted. Only the order's region can compute it, so the
//! copies of its tickets carry its digest.

use crate::keys::{KeyPurpose, KeyRing};
use crate::reservation_id::ReservationId;
use crate::seal::{self, SealKind, TAG_BYTES};
use sha2::{Digest as _, Sha256};
use subtle::ConstantTimeEq as _;
use uuid::Uuid;

/// The secret in an order link. Has no `Debug`, so that no log can contain it.
#[derive(Clone, Copy)]
pub struct OrderKey(pub(crate) [u8; TAG_BYTES]);

impl OrderKey {
    /// The key in mails to `email`. Uses the secret that signed the reservation id, so both last
    /// equally long. `None` if that was retired.
    pub fn new(ring: &KeyRing, signed_id: &str, email: &str) -> Option<Self> {
        Self::for_link("order", ring, signed_id, email)
    }

    /// The first half of the key's SHA-256. It recognises the key, but opens nothing.
    pub fn digest(self) -> Uuid {
        let hash = Sha256::digest(self.0);
        Uuid::from_bytes(std::array::from_fn(|index| hash[index]))
    }

    /// The key of one kind of link says nothing about that of another.
    pub(crate) fn for_link(
        kind: &str,
        ring: &KeyRing,
        signed_id: &str,
        email: &str,
    ) -> Option<Self> {
        let mut buffer = [0; ReservationId::TEXT_MAX];
        let secret = seal::decode(SealKind::Reservation, signed_id, &mut buffer).ok()?.key;
        // No sealed text begins with a letter.
        let message = format!("{kind} link 1 {signed_id} {}", email.to_ascii_lowercase());
        let tag = ring.tag(KeyPurpose::Reservation, secret, message.as_bytes())?;
        tag.first_chunk().copied().map(Self)
    }

    /// Reads the key in a decoded link. Ignores what mail programs add: spaces where they wrap a
    /// line, punctuation and parameters.
    pub fn find(link: &str) -> Option<Self> {
        let link: String = link.chars().filter(char::is_ascii_graphic).collect();
        link.split("key=").skip(1).find_map(|rest| {
            let number = u128::from_str_radix(rest.get(..2 * TAG_BYTES)?, 16).ok()?;
            Some(Self(number.to_be_bytes()))
        })
    }

    /// Compares in constant time.
    pub fn matches(self, other: Self) -> bool {
        self.0[..].ct_eq(&other.0[..]).into()
    }

    /// The parameter of a link. Hexadecimal, because mail programs cut a `-` or `_` off its end.
    pub fn to_parameter(self) -> String {
        format!("key={:032x}", u128::from_be_bytes(self.0))
    }
}

/// The reservation id in a decoded link or in its last part, without what was added to it.
pub fn find_reservation_id(link: &str) -> String {
    let rest = link.split_once("/r/").or(link.rsplit_once('/')).map_or(link, |(_, rest)| rest);
    let letters = rest.chars().filter(char::is_ascii_graphic);
    letters.take_while(|c| c.is_ascii_alphanumeric() || "-_".contains(*c)).collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;
    use proptest::test_runner::RngSeed;

    /// The head of a reservation id with key 1, and zeros.
    const ID: &str = "EQEAAAAAAAAAAAAAAAAAAAAAAAAA";

    #[test]
    fn a_key_belongs_to_one_order_and_address_and_outlasts_a_rotation() {
        let mut ring = KeyRing::new(&[[1; 32], [2; 32], [3; 32], [4; 32], [6; 32]]).unwrap();
        let key = OrderKey::new(&ring, ID, "ann@example.org").unwrap();
        assert_eq!(key.to_parameter(), "key=3bd5ff48a196517c092b92af45cf2085");
        assert_eq!(key.digest().simple().to_string(), "acbfc81ccecc5103dcfb9f666d8eb531");
        ring.rotate(KeyPurpose::Reservation, &[7; 32], true).unwrap();
        let opens = |id: &str, email| key.matches(OrderKey::new(&ring, id, email).unwrap());
        assert!(opens(ID, "Ann@example.org"));
        assert!(!opens(ID, "eve@example.org") && !opens(&format!("{ID}AAAA"), "ann@example.org"));
    }

    proptest! {
        #![proptest_config(ProptestConfig { rng_seed: RngSeed::Fixed(1), ..Default::default() })]

        #[test]
        fn a_link_survives_a_line_break_and_anything_after_it(
            key in any::<[u8; 16]>(),
            at in 3..68_usize,
            end in "\\PC{0,9}",
        ) {
            let mut link = format!("/r/{ID}?{}{end}", OrderKey(key).to_parameter());
            link.insert_str(at, "\r\n ");
            prop_assert_eq!(OrderKey::find(&link).map(|found| found.0), Some(key));
            prop_assert_eq!(find_reservation_id(&link), ID);
            prop_assert!(OrderKey::find(&["key=", &end].concat()).is_none());
        }
    }
}
