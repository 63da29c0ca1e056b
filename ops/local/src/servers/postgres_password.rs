//! Cheap logins to the PostgreSQL servers of tests, which open thousands of connections.
//!
//! By default a client hashes its password 4,096 times for each login. The setting for that number
//! needs PostgreSQL 16, but all versions accept a finished verifier in place of a password.

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use hmac::{Hmac, KeyInit as _, Mac as _};
use sha2::{Digest as _, Sha256};

/// The SCRAM verifier (RFC 5802) of an ASCII password, with one iteration.
pub(super) fn cheap_verifier(password: &str) -> String {
    let salt: [u8; 16] = rand::random();
    let salted = sign(password.as_bytes(), &[&salt[..], &1_u32.to_be_bytes()].concat());
    let stored_key = STANDARD.encode(Sha256::digest(sign(&salted, b"Client Key")));
    let server_key = STANDARD.encode(sign(&salted, b"Server Key"));
    format!("SCRAM-SHA-256$1:{}${stored_key}:{server_key}", STANDARD.encode(salt))
}

fn sign(key: &[u8], message: &[u8]) -> [u8; 32] {
    let mac = Hmac::<Sha256>::new_from_slice(key).expect("HMAC takes a key of any length");
    mac.chain_update(message).finalize().into_bytes().into()
}

#[cfg(test)]
mod tests {
    #[tokio::test]
    async fn only_the_right_password_is_accepted() {
        let database = crate::servers::testing::database().await.unwrap();
        for mut address in [database.address().clone(), database.superuser().clone()] {
            address.connect().await.unwrap();
            address.password.push('x');
            assert!(address.connect().await.is_err());
        }
    }
}
