//! Tests of the key rings of several regions: what each accepts of the others.

use crate::common::{reservation_id, ticket_code};
use crate::tokens::assert_mutations_are_refused;
use region_api::*;

const NOW_MS: u64 = 1_700_000_000_000;

fn name(region: &str) -> RegionName {
    region.parse().unwrap()
}

fn master() -> MasterKeys {
    let mut master = MasterKeys::new(&[1, 2, 3, 4, 6].map(|byte| [byte; 32])).unwrap();
    ["east", "west", "south"].map(name).iter().for_each(|region| master.add_region(region));
    master
}

/// The rings of east, west and south, read from their files.
fn rings(master: &MasterKeys) -> [KeyRing; 3] {
    let rings = MasterKeys::from_json(master.to_json().as_bytes()).unwrap().rings();
    let read = |region| KeyRing::from_json(rings[&name(region)].to_json().as_bytes()).unwrap();
    ["east", "west", "south"].map(read)
}

fn session() -> Session {
    Session::begin(UserId::Guest([7; 16]), false, name("east"), NOW_MS)
}

#[test]
fn regions_share_only_the_secrets_that_hash_people() {
    let [east, west, _] = rings(&master());
    let [east, west, master] = [east, west, master().keys]
        .map(|ring| serde_json::from_str::<serde_json::Value>(&ring.to_json()).unwrap());
    for purpose in KeyPurpose::ALL.map(KeyPurpose::as_str) {
        for other in [&west, &master] {
            let secret = other[purpose]["keys"]["1"].as_str().unwrap();
            let is_shared = matches!(purpose, "user" | "identity");
            assert_eq!(east.to_string().contains(secret), is_shared, "{purpose}");
        }
    }
}

#[test]
fn a_node_cannot_be_given_the_master_keys() {
    assert!(KeyRing::from_json(master().to_json().as_bytes()).is_err());
}

#[test]
fn a_session_is_valid_in_every_region_unless_it_was_changed() {
    let [east, west, _] = rings(&master());
    let text = session().sign(&east);
    for ring in [&east, &west, &west] {
        assert_eq!(Session::verify(&text, ring, NOW_MS), Ok(VerifiedSession::Fresh(session())));
    }
    let is_refused = |text: &str| Session::verify(text, &west, NOW_MS).is_err();
    assert_mutations_are_refused(&text, is_refused);
    assert!(is_refused(&text.replace(".east.", ".west.")));
    assert!(is_refused(&text.replace(".east.", ".south.")));
}

fn guests<const N: usize>() -> [Session; N] {
    std::array::from_fn(|n| Session { user: UserId::Guest([n as u8; 16]), ..session() })
}

#[test]
fn tokens_with_a_shared_signature_are_valid_in_every_region() {
    let rings = rings(&master());
    let mut signed = Vec::from(SignedSession::batch(guests::<16>(), &rings[0]));
    signed.extend(SignedSession::batch(guests::<5>(), &rings[0]));
    signed.extend(SignedSession::batch(guests::<1>(), &rings[0]));
    for SignedSession { session, token, recovery } in signed {
        let recovery = recovery.unwrap();
        for ring in &rings {
            let fresh = VerifiedSession::Fresh(session.clone());
            assert_eq!(Session::verify(&token, ring, NOW_MS), Ok(fresh));
            assert_eq!(Recovery::verify(&recovery, ring, NOW_MS).ok(), Recovery::of(&session));
            assert!(Session::verify(&recovery, ring, NOW_MS).is_err());
        }
    }
}

#[test]
fn a_shared_signature_covers_no_other_token_and_ends_with_a_revocation() {
    let mut master = master();
    let [east, west, south] = rings(&master);
    let is_refused = |text: &str| Session::verify(text, &west, NOW_MS).is_err();
    let [first, second] = SignedSession::batch(guests(), &east).map(|signed| signed.token);
    // From here on, west remembers the signature as correct.
    assert!(!is_refused(&first));

    assert_mutations_are_refused(&first, is_refused);
    let signature = first.split_once('.').unwrap().1;
    for other in [second, session().sign(&east), session().sign(&south)] {
        assert!(is_refused(&format!("{}.{signature}", other.split_once('.').unwrap().0)));
    }

    let [forged] = SignedSession::batch(guests(), &south);
    for ring in [&east, &west] {
        assert!(Session::verify(&forged.token.replace(".south.", ".east."), ring, NOW_MS).is_err());
    }

    master.revoke(&name("east")).unwrap();
    assert!(rings(&master).iter().all(|ring| Session::verify(&first, ring, NOW_MS).is_err()));
}

#[test]
fn golden_shared_signature() {
    let [east, ..] = rings(&master());
    let [first, _] = SignedSession::batch(guests(), &east);
    let lines: Vec<_> = first.token.as_bytes().chunks(80).map(String::from_utf8_lossy).collect();
    let expected = expect_test::expect![[r#"
        EgEBAYvP5WgAAYvP5WgAAYvQAN9ABGVhc3QAAAAAAAAAAAAAAAAAAAAAn5o531ELxeblMfHHUT-xiw.e
        ast.AtiGkHRLNQnqaF-bILqHJU7UL0U5jBZhku5W0bqOdoZwfh6nNEDQEuSkqTcegnuCcN1mglb4TFSt
        1HBu6EHybwnvwp45l3M7CuKsqSEFvdqeUXotbBiJ59D7AfxLehmD1WwL5vKgfuSE"#]];
    expected.assert_eq(&lines.join("\n"));
}

#[test]
fn other_regions_can_route_a_reservation_id_but_not_make_one() {
    let [east, west, _] = rings(&master());
    let (genuine, forged) = (reservation_id().sign(&east), reservation_id().sign(&west));
    assert_eq!(ReservationId::parse_for_routing(&genuine, &west), Ok(reservation_id()));
    assert!(ReservationId::parse(&genuine, &west).is_err());
    assert!(ReservationId::parse_for_routing(&forged, &east).is_err());
}

#[test]
fn a_revocation_ends_the_sessions_of_one_region_and_keeps_its_tickets() {
    let mut master = master();
    let [stolen, _, south] = rings(&master);
    master.revoke(&name("east")).unwrap();
    master.keys.rotate(KeyPurpose::Ticket, &[9; 32], true).unwrap();
    let [east, west, _] = rings(&master);
    let code = ticket_code().sign(stolen.private_key(KeyPurpose::Ticket));
    for ring in [&east, &west] {
        let accepts = |signer| Session::verify(&session().sign(signer), ring, NOW_MS).is_ok();
        assert_eq!([&stolen, &east, &south].map(accepts), [false, true, true]);
        assert!(TicketCode::verify(&code, &ring.ticket_keys()[&name("east")]).is_ok());
    }
    assert!(master.revoke(&name("north")).is_err());
}

#[test]
fn a_full_message_of_revocations_fits_into_a_body() {
    let (mut master, longest) = (master(), name(&"a".repeat(RegionName::LEN_MAX)));
    master.add_region(&longest);
    let ring = &master.rings()[&longest];
    let one = Revocation::new(ring, &session().user, SignIns::At(NOW_MS), NOW_MS).sign(ring);
    let revocations = vec![one; limits::REVOCATIONS_PER_MESSAGE_MAX];
    let body = serde_json::to_vec(&wire::RevocationMessage { revocations }).unwrap();
    assert!(body.len() <= limits::BODY_MAX_BYTES, "{}", body.len());
}

#[test]
fn another_region_cannot_revoke_future_sign_ins() {
    let until = |ms| Revocation::new(&master().keys, &session().user, SignIns::Until(ms), ms);
    assert_eq!(until(NOW_MS).limited_to(NOW_MS), until(NOW_MS));
    assert_eq!(until(2 * NOW_MS).limited_to(NOW_MS), until(NOW_MS + limits::CLOCK_AHEAD_MAX_MS));
}

/// Another derivation would make all sold tickets and all sessions invalid.
#[test]
fn golden_derived_keys() {
    let [east, ..] = rings(&master());
    let key = |purpose| String::from(east.private_key(purpose).public_key());
    assert_eq!(key(KeyPurpose::Ticket), "FW1tV7oyiMzLCl6V8Gf34fDAzEqPDSY8yZu/T5mw/NY=");
    assert_eq!(key(KeyPurpose::Session), "T7fB+Y7kBO9UivdSHHXC3qNyQhhjAQHQ36esAGxtxG4=");
    assert_eq!(key(KeyPurpose::Reservation), "kHSfEiosHLyFQsBcKE0rBe2japbsKVPj3otiM6nLsZs=");
}

#[test]
fn the_id_of_an_installation_is_the_same_in_all_regions_and_outlasts_its_keys() {
    let mut master = master();
    let id = master.keys.installation_id();
    // Payments at the provider contain it, so its derivation must never change.
    assert_eq!(id.as_deref(), Some("e889f6be4967da74328b2e405d71db2e"));

    for (purpose, byte) in KeyPurpose::ALL.into_iter().zip(20..) {
        master.keys.rotate(purpose, &[byte; 32], true).unwrap();
    }
    master.revoke(&name("east")).unwrap();
    for ring in rings(&master) {
        assert_eq!(ring.installation_id(), id);
    }

    let other = MasterKeys::new(&[11, 12, 13, 14, 15].map(|byte| [byte; 32])).unwrap();
    assert_ne!(other.keys.installation_id(), id);
}
