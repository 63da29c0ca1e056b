//! Tests of the key ring: its file, rotation, secrecy, and the hashes made with it.

use crate::common::{any_user, key_ring};
use base64::Engine as _;
use proptest::prelude::*;
use region_api::session::Subject;
use region_api::*;
use std::assert_matches;

fn secret(byte: u8) -> String {
    base64::engine::general_purpose::STANDARD.encode([byte; 32])
}

fn one_key(id: u8, secret: &str) -> String {
    format!(r#"{{"current":{id},"keys":{{"{id}":"{secret}"}}}}"#)
}

/// Reads a key ring file that is valid except for the given `reservation` keys.
fn read_ring(reservation: &str) -> Result<KeyRing, KeyRingError> {
    let [session, user, identity, ticket] = [2, 3, 4, 6].map(|byte| one_key(1, &secret(byte)));
    let json = format!(
        r#"{{"reservation":{reservation},"session":{session},"user":{user},
            "identity":{identity},"ticket":{ticket}}}"#
    );
    KeyRing::from_json(json.as_bytes())
}

#[test]
fn the_current_key_of_the_file_signs() {
    let keys = format!(r#"{{"current":7,"keys":{{"1":"{}","7":"{}"}}}}"#, secret(1), secret(9));
    assert_eq!(read_ring(&keys).unwrap().current(KeyPurpose::Reservation), 7);
}

#[test]
fn a_wrong_file_is_refused() {
    let purpose = KeyPurpose::Reservation;
    let no_current = format!(r#"{{"current":2,"keys":{{"1":"{}"}}}}"#, secret(1));
    for (keys, expected) in [
        (no_current.as_str(), KeyRingError::NoSuchKey { purpose, key: 2 }),
        (&one_key(0, &secret(1)), KeyRingError::NoSuchKey { purpose, key: 0 }),
        (r#"{"current":1,"keys":{}}"#, KeyRingError::NoSuchKey { purpose, key: 1 }),
        (&one_key(1, "AAAA"), KeyRingError::BadSecret { purpose, key: 1 }),
        (&one_key(1, "not base64"), KeyRingError::BadSecret { purpose, key: 1 }),
        (&one_key(1, &secret(3)), KeyRingError::Repeated { purpose: KeyPurpose::User, key: 1 }),
    ] {
        assert_eq!(read_ring(keys).unwrap_err(), expected, "{keys}");
    }
    let unknown_field = r#"{"current":1,"keys":{},"more":1}"#;
    for malformed in ["{}", "[]", unknown_field, r#"{"current":256,"keys":{}}"#, "{"] {
        let error = read_ring(malformed).unwrap_err();
        assert_matches!(error, KeyRingError::Malformed { .. }, "{malformed}: {error}");
    }
}

#[test]
fn errors_and_debug_output_show_no_secret() {
    assert_eq!(
        format!("{:?}", key_ring()),
        "{Reservation: current 1, keys [1], Session: current 1, keys [1], \
         User: current 1, keys [1], Identity: current 1, keys [1], Ticket: current 1, keys [1]}"
    );
    let half_right = one_key(1, &format!("{}!", secret(1)));
    let wrong_type = format!(r#"{{"current":"{}","keys":{{}}}}"#, secret(1));
    for keys in [half_right, wrong_type] {
        let error = read_ring(&keys).unwrap_err();
        assert!(!format!("{error} {error:?}").contains(&secret(1)[..8]), "{error}");
    }
    let signer = PrivateKey::from_seed(&[5; 32]);
    assert_eq!(format!("{signer:?}"), "PrivateKey(…)");
    let subject = UserId::Subject(Subject::new("somebody").unwrap());
    let guest = UserId::Guest([7; 16]);
    assert_eq!(format!("{subject:?} {guest:?}"), "UserId(subject) UserId(guest)");
}

#[test]
fn rotation_is_bounded_and_keeps_the_current_key() {
    let mut ring = key_ring();
    let purpose = KeyPurpose::User;
    assert_eq!(ring.retire(purpose, 1), Err(KeyRingError::Current { purpose, key: 1 }));
    assert_eq!(ring.retire(purpose, 2), Err(KeyRingError::NoSuchKey { purpose, key: 2 }));
    assert_eq!(ring.activate(purpose, 2), Err(KeyRingError::NoSuchKey { purpose, key: 2 }));
    let repeated = ring.rotate(purpose, &[3; 32], true);
    assert_eq!(repeated, Err(KeyRingError::Repeated { purpose, key: 2 }));
    assert_eq!(ring.current(purpose), 1, "a refused rotation changes nothing");
    for key in 2..=16 {
        assert_eq!(ring.rotate(purpose, &[key + 100; 32], true), Ok(key));
    }
    assert_eq!(ring.rotate(purpose, &[200; 32], true), Err(KeyRingError::Full { purpose }));
    ring.retire(purpose, 1).unwrap();
    assert_eq!(ring.rotate(purpose, &[200; 32], true), Ok(17), "retired numbers are not reused");
}

#[test]
fn a_user_matches_hashes_from_before_a_rotation() {
    let mut ring = key_ring();
    let user = UserId::Guest([7; 16]);
    let before = user_hash(&ring, &user);
    ring.rotate(KeyPurpose::User, &[77; 32], true).unwrap();
    let after = user_hash(&ring, &user);
    assert_ne!(before, after);
    assert!(user_matches_hash(&ring, &user, before) && user_matches_hash(&ring, &user, after));
    assert!(!user_matches_hash(&ring, &UserId::Guest([8; 16]), before));
    ring.retire(KeyPurpose::User, 1).unwrap();
    assert!(!user_matches_hash(&ring, &user, before));
}

#[test]
fn a_guest_and_a_subject_with_the_same_bytes_have_different_hashes() {
    let guest = UserId::Guest(*b"0123456789abcdef");
    let subject = UserId::Subject(Subject::new("0123456789abcdef").unwrap());
    assert_ne!(user_hash(&key_ring(), &guest), user_hash(&key_ring(), &subject));
}

#[test]
fn an_identity_has_a_different_hash_at_each_concert() {
    let ring = key_ring();
    let hash = |concert: &str, identity: &str| {
        ConcertHasher::new(&ring, 1)
            .unwrap()
            .identity(&concert.parse::<ConcertName>().unwrap(), identity)
    };
    assert_eq!(hash("demo", "x"), hash("demo", "x"));
    assert_ne!(hash("demo", "x"), hash("other", "x"));
    assert_ne!(hash("demo", "x"), hash("demo", "y"));
    assert_ne!(hash("ab", "c"), hash("a", "bc"));
}

#[test]
fn public_keys_are_read_back_from_pem() {
    let keys = [5, 6].map(|byte| PrivateKey::from_seed(&[byte; 32]).public_key());
    let pem: String = keys.iter().map(PublicKey::to_pem).collect();
    assert_eq!(PublicKey::all_from_pem(&pem).unwrap(), keys);
    for wrong in ["", &pem[..150], &pem.replace("PUBLIC", "PRIVATE")] {
        assert!(PublicKey::all_from_pem(wrong).is_err(), "{wrong}");
    }
}

proptest! {
    #[test]
    fn only_equal_users_have_equal_hashes(one in any_user(), other in any_user()) {
        let ring = key_ring();
        prop_assert_eq!(one == other, user_hash(&ring, &one) == user_hash(&ring, &other));
        prop_assert!(user_matches_hash(&ring, &one, user_hash(&ring, &one)));
    }
}
