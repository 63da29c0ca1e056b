//! Previews: `/concerts/{concert}?preview={key}` shows a concert before its announcement.
//!
//! The key is an HMAC of the concert's name, so no definition, log or backup contains it. All
//! regions share its secret, which is never retired.

use crate::keys::{FIRST_KEY, KeyPurpose, KeyRing};
use serde::{Deserialize, Serialize};
use subtle::ConstantTimeEq as _;

/// Answer to operators' `GET /v1/concerts/{concert}/preview`.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct ShopLinks {
    /// The concert's page for buyers.
    pub public_url: String,
    /// The same with the key. Only roles that edit concerts get it.
    pub preview_url: Option<String>,
}

/// The key of a concert's preview; `None` if the ring lacks the secret.
pub fn preview_key(ring: &KeyRing, concert: &str) -> Option<String> {
    // The hashes of users, which have the same secret, begin with a byte that is no letter.
    let tag = ring.tag(KeyPurpose::User, FIRST_KEY, format!("preview {concert}").as_bytes())?;
    Some(hex::encode(&tag[..16]))
}

/// Compares with [`preview_key`] in constant time.
pub fn opens_preview(ring: &KeyRing, concert: &str, key: &str) -> bool {
    preview_key(ring, concert).is_some_and(|own| own.as_bytes().ct_eq(key.as_bytes()).into())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_key_opens_one_concert_and_outlasts_a_rotation() {
        let mut ring = KeyRing::new(&[[1; 32], [2; 32], [3; 32], [4; 32], [6; 32]]).unwrap();
        let key = preview_key(&ring, "may").unwrap();
        ring.rotate(KeyPurpose::User, &[7; 32], true).unwrap();
        assert!(opens_preview(&ring, "may", &key));
        for (concert, key) in [("june", key.as_str()), ("may", &key[..31]), ("may", "")] {
            assert!(!opens_preview(&ring, concert, key), "{concert} {key}");
        }
    }
}
