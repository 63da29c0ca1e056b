//! The key in the mail about an offer of the waiting list: it pays that hold on any device.
//!
//! Like the key of an order link, it depends on reservation and address, and is not stored. Its
//! form differs, so that a page knows without a database whether its links need the key.

use subtle::ConstantTimeEq as _;

use crate::keys::KeyRing;
use crate::order_link::OrderKey;
use crate::seal::TAG_BYTES;

const PREFIX: &str = "hold";

/// The letters and digits of a key, right or wrong. Has no `Debug`, so that no log can contain it.
#[derive(Clone, Copy)]
pub struct HoldKey([u8; PREFIX.len() + 2 * TAG_BYTES]);

impl HoldKey {
    /// The key in the mail to `email`. `None` if the secret that signed the id was retired.
    pub fn new(ring: &KeyRing, signed_id: &str, email: &str) -> Option<Self> {
        let OrderKey(tag) = OrderKey::for_link(PREFIX, ring, signed_id, email)?;
        let text = format!("{PREFIX}{:032x}", u128::from_be_bytes(tag));
        text.as_bytes().first_chunk().copied().map(Self)
    }

    /// Reads the key in a decoded query, and ignores what mail programs add. `None` for the key of
    /// an order link.
    pub fn find(query: &str) -> Option<Self> {
        let query: String = query.chars().filter(char::is_ascii_graphic).collect();
        let key = Self(*query.split_once("key=")?.1.as_bytes().first_chunk()?);
        let is_plain = key.0.iter().all(u8::is_ascii_alphanumeric);
        (is_plain && OrderKey::find(&query).is_none()).then_some(key)
    }

    /// Compares in constant time.
    pub fn matches(self, other: Self) -> bool {
        self.0[..].ct_eq(&other.0[..]).into()
    }

    /// The value of the parameter `key`.
    pub fn to_text(self) -> String {
        self.0.into_iter().map(char::from).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;
    use proptest::test_runner::RngSeed;

    /// The head of a reservation id with key 1, and zeros.
    const ID: &str = "EQEAAAAAAAAAAAAAAAAAAAAAAAAA";

    #[test]
    fn a_key_belongs_to_one_hold_and_address_and_does_not_follow_from_the_order_link() {
        let ring = KeyRing::new(&[[1; 32], [2; 32], [3; 32], [4; 32], [6; 32]]).unwrap();
        let key = HoldKey::new(&ring, ID, "ann@example.org").unwrap();
        let opens = |id: &str, email| key.matches(HoldKey::new(&ring, id, email).unwrap());
        assert!(opens(ID, "Ann@example.org"));
        assert!(!opens(ID, "eve@example.org") && !opens(&format!("{ID}AAAA"), "ann@example.org"));

        let of_order = OrderKey::new(&ring, ID, "ann@example.org").unwrap().to_parameter();
        assert!(HoldKey::find(&format!("{of_order} Thanks")).is_none());
        assert!(!key.matches(HoldKey::find(&of_order.replace('=', "=hold")).unwrap()));
    }

    proptest! {
        #![proptest_config(ProptestConfig { rng_seed: RngSeed::Fixed(1), ..Default::default() })]

        #[test]
        fn a_key_survives_a_line_break_and_anything_after_it(
            key in "hold[0-9a-f]{32}",
            at in 0..40_usize,
            end in "\\PC{0,9}",
        ) {
            let mut query = ["key=", &key, &end].concat();
            query.insert_str(at, "\r\n ");
            prop_assert_eq!(HoldKey::find(&query).map(HoldKey::to_text), Some(key));
            prop_assert!(HoldKey::find(&["key=", &end].concat()).is_none());
        }
    }
}
