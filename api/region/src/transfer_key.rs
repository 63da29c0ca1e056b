//! The secret in the link by which a ticket is transferred: `/tickets/{ticket}/accept?key={key}`.

use crate::order_link::OrderKey;
use subtle::ConstantTimeEq as _;
use uuid::Uuid;

/// 16 random bytes. Has no `Debug`, so that no log can contain it.
#[derive(Clone, Copy)]
pub struct TransferKey(Uuid);

impl TransferKey {
    /// The key that is stored as this UUID.
    pub fn from_uuid(key: Uuid) -> Self {
        Self(key)
    }

    /// The stored form.
    pub fn to_uuid(self) -> Uuid {
        self.0
    }

    /// Reads 32 hexadecimal digits.
    pub fn parse(text: &str) -> Option<Self> {
        Uuid::try_parse(text).ok().filter(|_| text.len() == 32).map(Self)
    }

    /// Hexadecimal, because mail programs cut a `-` or `_` off the end of a link.
    pub fn to_text(self) -> String {
        self.0.simple().to_string()
    }

    /// Compares in constant time.
    pub fn matches(self, other: Self) -> bool {
        self.0.as_bytes()[..].ct_eq(&other.0.as_bytes()[..]).into()
    }
}

/// Both keys have the same form in a link, and are damaged by the same programs.
impl From<OrderKey> for TransferKey {
    fn from(key: OrderKey) -> Self {
        Self(Uuid::from_bytes(key.0))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;
    use proptest::test_runner::RngSeed;

    proptest! {
        #![proptest_config(ProptestConfig { rng_seed: RngSeed::Fixed(1), ..Default::default() })]

        #[test]
        fn a_key_is_read_from_its_text_and_its_link(bytes in any::<u128>(), end in "\\PC{1,9}") {
            let key = TransferKey::from_uuid(Uuid::from_u128(bytes));
            let text = key.to_text();
            prop_assert!(TransferKey::parse(&text).unwrap().matches(key));
            let in_link = OrderKey::find(&["/accept?key=", &text, &end].concat()).unwrap();
            prop_assert!(TransferKey::from(in_link).matches(key));
            prop_assert!(TransferKey::parse(&[text, end].concat()).is_none());
            prop_assert!(!key.matches(TransferKey::from_uuid(Uuid::from_u128(bytes ^ 1))));
        }
    }
}
