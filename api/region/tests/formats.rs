//! Golden tests of all signed texts, hashes and key files. Buyers keep ids and tokens for months,
//! so these formats must not change.

use crate::common::{key_ring, reservation_id, ticket_code};
use expect_test::expect;
use region_api::challenge::Challenge;
use region_api::session::Subject;
use region_api::*;

const NOW_MS: u64 = 1_700_000_000_123;

fn longest_reservation_id() -> ReservationId {
    ReservationId {
        region: "r234567890123456".parse().unwrap(),
        concert: "c2345678901234567890123456789012".parse().unwrap(),
        entry: Entry::new(Entry::SHARD_MAX, Entry::GENERATION_MAX, Entry::SEQUENCE_MAX).unwrap(),
        arrival_ms: ReservationId::ARRIVAL_MS_MAX,
        user: UserHash([0xff; 16]),
        quantity: 100,
        tiers: (56..64).collect(),
        any_quantity: true,
        identity: Some(IdentityHash([0x77; 16])),
    }
}

#[test]
fn golden_reservation_id() {
    let text = reservation_id().sign(&key_ring());
    expect!["EQEIAgRlYXN0BGRlbW8AMAEAAAAAOQGLz-Voe6WlpaWlpaWlpaWlpaWlpaUAAeBZR0SP2A1w9W8JOi4-Vz4"]
        .assert_eq(&text);
    assert_eq!(ReservationId::parse(&text, &key_ring()), Ok(reservation_id()));
}

#[test]
fn golden_longest_reservation_id() {
    let text = longest_reservation_id().sign(&key_ring());
    let golden = concat!(
        "EQEjZBByMjM0NTY3ODkwMTIzNDU2IGMyMzQ1Njc4OTAxMjM0NTY3ODkwMTIzNDU2Nzg5MDEyf_______",
        "________________________________ODk6Ozw9Pj93d3d3d3d3d3d3d3d3d3d32XCFoyOwtu_65XjQ",
        "YNhtww",
    );
    assert_eq!(text, golden);
    assert!(text.len() <= ReservationId::TEXT_MAX, "{} > {}", text.len(), ReservationId::TEXT_MAX);
    assert_eq!(ReservationId::parse(&text, &key_ring()), Ok(longest_reservation_id()));
}

#[test]
fn golden_session_tokens() {
    let home = RegionName::new("west").unwrap();
    let guest = Session::begin(UserId::Guest([7; 16]), true, home.clone(), NOW_MS);
    expect!["EgEDAYvP5Wh7AYvP5Wh7AYvQAN-7BHdlc3QHBwcHBwcHBwcHBwcHBwcHrs8k6VNEjI3ilix6vVYM-g"]
        .assert_eq(&guest.sign(&key_ring()));
    let subject = UserId::Subject(Subject::new("auth0|5f7c8ec7c33c6c004bbafe82").unwrap());
    let signed_in = Session::begin(subject, false, home, NOW_MS);
    let golden = concat!(
        "EgEAAYvP5Wh7AYvP5Wh7AYvQAN-7BHdlc3QeYXV0aDB8NWY3YzhlYzdjMzNjNmMwMDRiYmFmZTgy5tnk",
        "Ml00gV4HJ3IBpUMMyQ",
    );
    assert_eq!(signed_in.sign(&key_ring()), golden);
    let recovery = Recovery::of(&guest).unwrap();
    expect!["EwEBi8_laHsBi8_laHsBk9vVKHsEd2VzdAcHBwcHBwcHBwcHBwcHBwflK7Zk7mNoT7nbNb2DvEEs"]
        .assert_eq(&recovery.sign(&key_ring()));
}

#[test]
fn golden_revocations() {
    let user = UserHash([0xa5; 16]);
    let one = Revocation { user, sign_ins: SignIns::At(NOW_MS), expires_at_ms: NOW_MS + 1 };
    expect!["FgEApaWlpaWlpaWlpaWlpaWlpQGLz-VoewGLz-VofF0Cz72KMpFOzRzIG4FIYDs"]
        .assert_eq(&one.sign(&key_ring()));
    let all = Revocation { sign_ins: SignIns::Until(NOW_MS), ..one };
    expect!["FgEBpaWlpaWlpaWlpaWlpaWlpQGLz-VoewGLz-VofHYGm3F5O3MYh8ErZZqCiSI"]
        .assert_eq(&all.sign(&key_ring()));
}

#[test]
fn golden_signed_json() {
    let signer = PrivateKey::from_seed(&[7; 32]);
    let text = sign_json(&["demo"], &signer).unwrap();
    let golden = concat!(
        "eyJhbGciOiJFZERTQSJ9.WyJkZW1vIl0.",
        "SiaBOrEtliA-Iw3nvKi4DlAZ4ZBb8emKjEkMEc5vreHJuORkNJ5EN4e894iGj8Q_oX4Ouxm8y6NIGAWhl0CuDg",
    );
    assert_eq!(text, golden);
    let read = |text: &str, seed| {
        let key = PrivateKey::from_seed(&[seed; 32]).public_key();
        verify_json::<Vec<String>>(text, &[key]).ok()
    };
    assert_eq!(read(&text, 7), Some(vec!["demo".to_owned()]));
    assert_eq!(read(&text, 8), None, "another key");
    assert_eq!(read(&text.replace("eyJ", "eyI"), 7), None, "another header");
    assert!(TicketCode::verify(&text, &[signer.public_key()]).is_err());
}

#[test]
fn golden_challenge_nonce() {
    let challenge = Challenge { random: [9; 16], difficulty_bits: 16, expires_at_ms: NOW_MS };
    expect!["FAEJCQkJCQkJCQkJCQkJCQkJEAGLz-VoeyvwvuL-H-8GKQhfE8mCtCE"]
        .assert_eq(&challenge.sign(&key_ring()));
}

#[test]
fn golden_ticket_code() {
    let signer = PrivateKey::from_seed(&[5; 32]);
    let golden = concat!(
        "GAGQAAAAAHAAgAAAAAAAAAGlpaWlpaWlpaWlpaWlpaWlBGRlbW8BQQRlYXN0QhFsxagttgxQw-n4F6vm",
        "L5EcA1bVeNAav3yzmOaS1IpEsrQhIcUZgKGpVT-DyuvklxaCtFlrKEwHXATyvLCEAw",
    );
    assert_eq!(ticket_code().sign(&signer), golden);
}

#[test]
fn golden_hashes() {
    let subject = UserId::Subject(Subject::new("somebody").unwrap());
    let demo = ConcertName::new("demo").unwrap();
    let all = [
        user_hash(&key_ring(), &UserId::Guest([7; 16])).to_uuid(),
        user_hash(&key_ring(), &subject).to_uuid(),
        ConcertHasher::new(&key_ring(), 1).unwrap().identity(&demo, "5e884898").to_uuid(),
    ];
    expect![[r#"
        [
            4766a324-8ffd-942f-4ff6-af1fd169cc70,
            7f50d721-8e56-1ca0-7d0e-d5ec440b93fa,
            010c072b-767d-6fb5-336e-23d848f6e4fd,
        ]
    "#]]
    .assert_debug_eq(&all);
}

#[test]
fn golden_key_ring_file() {
    let mut ring = key_ring();
    ring.rotate(KeyPurpose::Session, &[5; 32], true).unwrap();
    expect![[r#"
        {
          "reservation": {
            "current": 1,
            "keys": {
              "1": "AQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQE="
            }
          },
          "session": {
            "current": 2,
            "keys": {
              "1": "AgICAgICAgICAgICAgICAgICAgICAgICAgICAgICAgI=",
              "2": "BQUFBQUFBQUFBQUFBQUFBQUFBQUFBQUFBQUFBQUFBQU="
            }
          },
          "user": {
            "current": 1,
            "keys": {
              "1": "AwMDAwMDAwMDAwMDAwMDAwMDAwMDAwMDAwMDAwMDAwM="
            }
          },
          "identity": {
            "current": 1,
            "keys": {
              "1": "BAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQ="
            }
          },
          "ticket": {
            "current": 1,
            "keys": {
              "1": "BgYGBgYGBgYGBgYGBgYGBgYGBgYGBgYGBgYGBgYGBgY="
            }
          }
        }"#]]
    .assert_eq(&ring.to_json());
    let read = KeyRing::from_json(ring.to_json().as_bytes()).unwrap();
    assert_eq!(*read.to_json(), *ring.to_json());
}

#[test]
fn golden_ticket_keys() {
    let signer = PrivateKey::from_seed(&[5; 32]);
    expect![[r#"
        -----BEGIN PUBLIC KEY-----
        MCowBQYDK2VwAyEAbnoc3Smwt4/ROvTFWY/v9O8qlxZuPKby5Pv8zYBQW/E=
        -----END PUBLIC KEY-----
    "#]]
    .assert_eq(&signer.public_key().to_pem());
}
