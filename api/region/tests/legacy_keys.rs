//! Ids and tokens of release afaddab count only for the converted data. The fixed texts are from
//! the golden tests of that release.

use base64::Engine as _;
use base64::engine::general_purpose::{STANDARD, URL_SAFE_NO_PAD};
use hmac::{Hmac, KeyInit as _, Mac as _};
use proptest::prelude::*;
use proptest::test_runner::RngSeed;
use region_api::legacy::{
    ConvertedConcert, ConvertedData, LegacyKeys, LegacyKeysError, is_old_key_ring, master_keys,
};
use region_api::limits::{CLOCK_AHEAD_MAX_MS, RECOVERY_MS, SESSION_MS, SESSION_RENEW_MS};
use region_api::order_link::OrderKey;
use region_api::{
    ConcertHasher, Entry, KeyPurpose, KeyRing, MasterKeys, Recovery, RegionName, ReservationId,
    Session, UserHash, UserId, VerifiedSession, user_hash,
};
use serde_json::{Value, json};
use sha2::Sha256;
use std::sync::{Arc, LazyLock};

const NOW_MS: u64 = 1_700_000_000_123;
const TOO_LATE_MS: u64 = NOW_MS + CLOCK_AHEAD_MAX_MS + 1;
/// Entry 3.1.57 of `demo` in `east`.
const ID: &str =
    "EQEIAgRlYXN0BGRlbW8AMAEAAAAAOQGLz-Voe6WlpaWlpaWlpaWlpaWlpaUAAeBZR0SP2A1w9W8JOi4-Vz4";
/// The guest, at home in `west`, after a challenge.
const SESSION: &str = "EgEDAYvP5Wh7AYvQAN-7BHdlc3QHBwcHBwcHBwcHBwcHBwcHkpuhSViiDZpiKQ9pLQ04IA";
const RECOVERY: &str = "EwEBi8_laHsBk9vVKHsEd2VzdAcHBwcHBwcHBwcHBwcHBweeaqvyw1Hy-cGYGUj5n3D8";
const GUEST: UserId = UserId::Guest([7; 16]);
/// With its length, this name takes as many bytes in a token as a guest.
const ACCOUNT: &str = "fifteen-letters";
const NEW_SECRETS: [[u8; 32]; 5] = [[11; 32], [12; 32], [13; 32], [14; 32], [15; 32]];

static EAST: LazyLock<KeyRing> = LazyLock::new(|| ring_of(&converted(), "east"));

fn old_ring() -> Value {
    let keys = |byte: u8| json!({"current": 1, "keys": {"1": STANDARD.encode([byte; 32])}});
    json!({"reservation": keys(1), "session": keys(2), "user": keys(3), "identity": keys(4)})
}

fn bytes(json: &Value) -> Vec<u8> {
    json.to_string().into_bytes()
}

fn region(name: &str) -> RegionName {
    RegionName::new(name).unwrap()
}

fn entry(sequence: u64) -> Entry {
    Entry::new(3, 1, sequence).unwrap()
}

fn converted() -> MasterKeys {
    let mut master = master_keys(&bytes(&old_ring()), &NEW_SECRETS).unwrap();
    master.add_region(&region("east"));
    master.add_region(&region("west"));

    let number = |sequence: u64| u64::try_from(entry(sequence).to_i64()).unwrap();
    let mut keys = LegacyKeys::new(&bytes(&old_ring()), NOW_MS).unwrap();
    keys.add_concert(ConvertedConcert {
        region: region("east"),
        concert: "demo".parse().unwrap(),
        owners: vec![
            (number(57), UserHash([0xa5; 16])),
            (number(58), user_hash(&master.keys, &ACCOUNT.parse::<UserId>().unwrap())),
            (number(61), user_hash(&master.keys, &GUEST)),
        ],
        rejected: vec![number(60)..=number(62), number(70)..=number(79)],
    });
    let keys = LegacyKeys::from_json(keys.to_json().as_bytes()).unwrap();
    master.keys.set_converted_data(Arc::new(ConvertedData { tickets: None, keys: Some(keys) }));
    master
}

fn ring_of(master: &MasterKeys, name: &str) -> KeyRing {
    master.rings().remove(&region(name)).unwrap()
}

/// Seals a message with the old session key.
fn seal(message: &[u8]) -> String {
    let hmac = Hmac::<Sha256>::new_from_slice(&[2; 32]).unwrap().chain_update(message);
    let tag: [u8; 32] = hmac.finalize().into_bytes().into();
    URL_SAFE_NO_PAD.encode([message, &tag[..16]].concat())
}

fn old_token(head: &[u8], issued_ms: u64, life_ms: u64, home: &str, user: &[u8]) -> String {
    let mut message = head.to_vec();
    for time_ms in [issued_ms, issued_ms + life_ms] {
        message.extend_from_slice(&time_ms.to_be_bytes()[2..]);
    }
    message.push(home.len() as u8);
    message.extend_from_slice(home.as_bytes());
    message.extend_from_slice(user);
    seal(&message)
}

fn session(text: &str, now_ms: u64) -> Option<VerifiedSession> {
    EAST.legacy_keys().unwrap().verify_session(text, &EAST, now_ms)
}

fn recovery(text: &str, now_ms: u64) -> Option<Recovery> {
    EAST.legacy_keys().unwrap().verify_recovery(text, &EAST, now_ms)
}

#[test]
fn the_new_keys_hash_people_as_before_and_have_no_old_secret_that_signs() {
    let hasher = ConcertHasher::new(&EAST, 1).unwrap();
    assert_eq!(hasher.user(&GUEST).to_uuid().to_string(), "4766a324-8ffd-942f-4ff6-af1fd169cc70");
    let identity = hasher.identity(&"demo".parse().unwrap(), "5e884898");
    assert_eq!(identity.to_uuid().to_string(), "010c072b-767d-6fb5-336e-23d848f6e4fd");

    for secret in [[1_u8; 32], [2; 32]] {
        assert!(!converted().to_json().contains(&STANDARD.encode(secret)));
    }
    let without_data = KeyRing::from_json(EAST.to_json().as_bytes()).unwrap();
    assert!(ReservationId::parse(ID, &without_data).is_err());
    assert!(is_old_key_ring(&bytes(&old_ring())) && !is_old_key_ring(EAST.to_json().as_bytes()));
}

#[test]
fn a_rotated_old_ring_keeps_its_numbers_and_must_hash_with_the_first_key() {
    let mut old = old_ring();
    old["session"]["keys"]["4"] = json!(STANDARD.encode([5_u8; 32]));
    old["user"]["keys"]["2"] = json!(STANDARD.encode([6_u8; 32]));
    let keys = master_keys(&bytes(&old), &NEW_SECRETS).unwrap().keys;
    assert_eq!(keys.key_ids(KeyPurpose::Session), [1, 4, 5]);
    assert_eq!(keys.key_ids(KeyPurpose::User), [1, 2]);

    old["user"]["current"] = json!(2);
    let refused = master_keys(&bytes(&old), &NEW_SECRETS).unwrap_err();
    assert_eq!(refused, LegacyKeysError::RotatedHashKey(KeyPurpose::User));
}

#[test]
fn an_old_id_verifies_in_its_region_and_is_routed_by_the_others() {
    assert_eq!(ReservationId::parse(ID, &EAST).unwrap().entry, entry(57));
    assert!(OrderKey::new(&EAST, ID, "ann@example.org").is_some());

    let west = ring_of(&converted(), "west");
    assert!(ReservationId::parse(ID, &west).is_err());
    assert!(ReservationId::parse_for_routing(ID, &west).is_ok());
}

#[test]
fn the_old_key_makes_no_id_that_the_converted_data_lacks() {
    let old_key = KeyRing::new(&[[1; 32], [2; 32], [3; 32], [4; 32], [5; 32]]).unwrap();
    let id = || ReservationId::parse_unverified(ID).unwrap();
    assert_eq!(id().sign(&old_key), ID);
    for (case, changed, is_accepted) in [
        ("a rejected entry", ReservationId { entry: entry(62), ..id() }, true),
        ("an owned entry in a range", ReservationId { entry: entry(61), ..id() }, false),
        ("another buyer's entry", ReservationId { entry: entry(58), ..id() }, false),
        ("an unknown entry", ReservationId { entry: entry(63), ..id() }, false),
        ("another buyer", ReservationId { user: UserHash([1; 16]), ..id() }, false),
        ("a new concert", ReservationId { concert: "new".parse().unwrap(), ..id() }, false),
        ("another region", ReservationId { region: region("west"), ..id() }, false),
        ("a later arrival", ReservationId { arrival_ms: TOO_LATE_MS, ..id() }, false),
    ] {
        let ring = ring_of(&converted(), changed.region.as_str());
        let parsed = ReservationId::parse(&changed.sign(&old_key), &ring);
        assert_eq!(parsed.is_ok(), is_accepted, "{case}");
    }
}

#[test]
fn old_tokens_name_the_same_guest_and_sign_in_without_a_challenge() {
    let recovered = recovery(RECOVERY, NOW_MS).unwrap().session(NOW_MS);
    assert_eq!((&recovered.user, recovered.home.as_str()), (&GUEST, "west"));
    assert!(!recovered.challenge_solved);

    let earlier = old_token(&[0x13, 1], NOW_MS - 9, RECOVERY_MS, "gone", &[7; 16]);
    let earlier = recovery(&earlier, NOW_MS).unwrap();
    assert_eq!(earlier.signed_in_at_ms, recovered.signed_in_at_ms, "one sign-out ends both");
    assert_eq!(earlier.home, region("east"));
    assert_eq!(session(SESSION, NOW_MS), Some(VerifiedSession::Fresh(recovered)));
    assert!(Session::verify(SESSION, &EAST, NOW_MS).is_err(), "a join needs a new session");
}

#[test]
fn old_tokens_end_at_their_time() {
    let end_ms = NOW_MS + SESSION_MS;
    assert!(matches!(session(SESSION, end_ms), Some(VerifiedSession::Renewable(_))));
    assert_eq!(session(SESSION, end_ms + SESSION_RENEW_MS + 1), None);
    assert!(recovery(RECOVERY, NOW_MS + RECOVERY_MS - 1).is_some());
    assert_eq!(recovery(RECOVERY, NOW_MS + RECOVERY_MS), None);
}

#[test]
fn the_old_key_makes_no_token_for_another_guest_a_later_time_or_an_account() {
    assert_eq!(old_token(&[0x12, 1, 3], NOW_MS, SESSION_MS, "west", &[7; 16]), SESSION);
    assert_eq!(old_token(&[0x13, 1], NOW_MS, RECOVERY_MS, "west", &[7; 16]), RECOVERY);
    for (issued_ms, extra_ms, guest) in [(NOW_MS, 0, 8_u8), (TOO_LATE_MS, 0, 7), (NOW_MS, 1, 7)] {
        let text = old_token(&[0x12, 1, 1], issued_ms, SESSION_MS + extra_ms, "west", &[guest; 16]);
        assert_eq!(session(&text, issued_ms), None);
        let text = old_token(&[0x13, 1], issued_ms, RECOVERY_MS + extra_ms, "west", &[guest; 16]);
        assert_eq!(recovery(&text, issued_ms), None);
    }

    let account = format!("\x0f{ACCOUNT}");
    for flags in 0..4_u8 {
        let text = old_token(&[0x12, 1, flags], NOW_MS, SESSION_MS, "west", account.as_bytes());
        assert_eq!(session(&text, NOW_MS), None);
    }
}

#[test]
fn retiring_an_old_number_ends_the_old_texts_and_no_new_ones() {
    let new = recovery(RECOVERY, NOW_MS).unwrap().sign(&EAST);
    let accepted = |master: &MasterKeys| {
        let ring = ring_of(master, "east");
        let old = ring.legacy_keys().unwrap();
        [
            old.verify_session(SESSION, &ring, NOW_MS).is_some(),
            old.verify_recovery(RECOVERY, &ring, NOW_MS).is_some(),
            ReservationId::parse(ID, &ring).is_ok(),
            Recovery::verify(&new, &ring, NOW_MS).is_ok(),
        ]
    };
    let mut master = converted();
    master.revoke(&region("west")).unwrap();
    assert_eq!(accepted(&master), [true; 4]);
    master.keys.retire(KeyPurpose::Session, 1).unwrap();
    assert_eq!(accepted(&master), [false, false, true, true]);
    master.keys.retire(KeyPurpose::Reservation, 1).unwrap();
    assert_eq!(accepted(&master), [false, false, false, true]);
}

proptest! {
    #![proptest_config(ProptestConfig { rng_seed: RngSeed::Fixed(1), ..Default::default() })]

    #[test]
    fn an_old_text_with_a_changed_bit_is_refused(at in any::<usize>(), bit in 0..8_u8) {
        let change = |text: &str| {
            let mut decoded = URL_SAFE_NO_PAD.decode(text).unwrap();
            let at = at % decoded.len();
            decoded[at] ^= 1_u8 << bit;
            URL_SAFE_NO_PAD.encode(decoded)
        };
        prop_assert!(ReservationId::parse(&change(ID), &EAST).is_err());
        prop_assert!(session(&change(SESSION), NOW_MS).is_none());
        prop_assert!(recovery(&change(RECOVERY), NOW_MS).is_none());
    }

    #[test]
    fn random_bytes_are_no_token_and_no_file(body in prop::collection::vec(any::<u8>(), 0..80)) {
        let sealed = |head: &[u8]| seal(&[head, body.as_slice()].concat());
        prop_assert!(session(&sealed(&[0x12, 1, 1]), NOW_MS).is_none());
        prop_assert!(recovery(&sealed(&[0x13, 1]), NOW_MS).is_none());
        prop_assert!(LegacyKeys::from_json(&body).is_err());
    }
}
