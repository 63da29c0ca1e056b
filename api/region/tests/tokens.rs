//! Tests of ids, tokens, nonces and ticket codes: each is read back as it was signed, and
//! everything else is refused without a panic.

use crate::common::*;
use base64::Engine as _;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use proptest::prelude::*;
use region_api::challenge::{Challenge, ChallengeError, is_solution};
use region_api::session::Subject;
use region_api::*;
use uuid::Uuid;

const NOW_MS: u64 = 1_700_000_000_000;
const HALF_AN_HOUR_MS: u64 = 1_800_000;
const A_DAY_MS: u64 = 86_400_000;
/// Length of the truncated HMAC at the end of every token.
const TAG_BYTES: usize = 16;

fn session() -> Session {
    Session::begin(UserId::Guest([7; 16]), false, "east".parse().unwrap(), NOW_MS)
}

fn recovery() -> Recovery {
    Recovery::of(&session()).unwrap()
}

fn revocation() -> Revocation {
    Revocation::new(&key_ring(), &session().user, SignIns::At(NOW_MS), NOW_MS)
}

fn challenge(difficulty_bits: u8) -> Challenge {
    Challenge { random: [1; 16], difficulty_bits, expires_at_ms: NOW_MS + 1 }
}

fn signer() -> PrivateKey {
    PrivateKey::from_seed(&[5; 32])
}

/// Adds the HMAC that [`key_ring`] would compute, whatever the bytes contain.
fn sign_bytes(mut bytes: Vec<u8>) -> String {
    use hmac::{Hmac, KeyInit as _, Mac as _};
    const FIRST_BYTE_OF_RESERVATION_ID: u8 = 0x11;
    let is_reservation = bytes.first() == Some(&FIRST_BYTE_OF_RESERVATION_ID);
    let secret = if is_reservation { [1u8; 32] } else { [2u8; 32] };
    let hmac = Hmac::<sha2::Sha256>::new_from_slice(&secret).unwrap().chain_update(&bytes);
    bytes.extend(&hmac.finalize().into_bytes()[..TAG_BYTES]);
    URL_SAFE_NO_PAD.encode(bytes)
}

/// Changes every character, cuts at every position, and adds characters at both ends.
pub(crate) fn assert_mutations_are_refused(text: &str, is_refused: impl Fn(&str) -> bool) {
    const ALPHABET: &[u8] = b"ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_=+/ ";
    for index in 0..text.len() {
        for &other in ALPHABET.iter().filter(|&&other| other != text.as_bytes()[index]) {
            let mut changed = text.as_bytes().to_vec();
            changed[index] = other;
            let changed = String::from_utf8(changed).unwrap();
            assert!(is_refused(&changed), "accepted {changed} for {text}");
        }
        assert!(is_refused(&text[..index]), "accepted the first {index} characters of {text}");
        assert!(is_refused(&text[index + 1..]), "accepted {text} without its first {index} + 1");
    }
    for more in ALPHABET.iter().copied().map(char::from) {
        assert!(is_refused(&format!("{text}{more}")), "accepted {text} followed by {more}");
        assert!(is_refused(&format!("{more}{text}")), "accepted {text} after {more}");
    }
    assert!(is_refused(&text.repeat(2)) && is_refused(&text.repeat(40)), "accepted a repetition");
}

#[test]
fn every_mutation_of_a_signed_text_is_refused() {
    let ring = key_ring();
    assert_mutations_are_refused(&reservation_id().sign(&ring), |text| {
        ReservationId::parse(text, &ring).is_err()
    });
    assert_mutations_are_refused(&session().sign(&ring), |text| {
        Session::verify(text, &ring, NOW_MS).is_err()
    });
    assert_mutations_are_refused(&recovery().sign(&ring), |text| {
        Recovery::verify(text, &ring, NOW_MS).is_err()
    });
    assert_mutations_are_refused(&revocation().sign(&ring), |text| {
        Revocation::verify(text, &ring).is_err()
    });
    assert_mutations_are_refused(&challenge(0).sign(&ring), |text| {
        Challenge::check(text, "", &ring, NOW_MS).is_err()
    });
    let keys = [signer().public_key()];
    assert_mutations_are_refused(&ticket_code().sign(&signer()), |text| {
        TicketCode::verify(text, &keys).is_err()
    });
}

#[test]
fn a_token_of_one_kind_is_refused_as_any_other() {
    let ring = key_ring();
    let wrong_kind = SealError::UnknownVersion;
    let session = session().sign(&ring);
    assert_eq!(Recovery::verify(&session, &ring, NOW_MS), Err(TokenError::Seal(wrong_kind)));
    let refused = ReservationId::parse(&session, &ring);
    assert_eq!(refused, Err(ReservationIdError::Seal(wrong_kind)));
    for text in [recovery().sign(&ring), challenge(0).sign(&ring)] {
        assert_eq!(Session::verify(&text, &ring, NOW_MS), Err(TokenError::Seal(wrong_kind)));
    }
    // A recovery token is longer than any nonce, so it is refused before its kind is read.
    let refused = Challenge::check(&recovery().sign(&ring), "", &ring, NOW_MS);
    assert_eq!(refused, Err(ChallengeError::Seal(SealError::Malformed)));
}

#[test]
fn texts_signed_with_other_keys_are_refused() {
    let other_ring = KeyRing::new(&[[11; 32], [12; 32], [13; 32], [14; 32], [15; 32]]).unwrap();
    let refused = Session::verify(&session().sign(&key_ring()), &other_ring, NOW_MS);
    assert_eq!(refused, Err(TokenError::Seal(SealError::Forged)));
    let other_key = PrivateKey::from_seed(&[6; 32]).public_key();
    let text = ticket_code().sign(&signer());
    let forged = Err(TicketCodeError::Forged);
    assert_eq!(TicketCode::verify(&text, std::slice::from_ref(&other_key)), forged);
    assert_eq!(TicketCode::verify(&text, &[]), forged);
    assert_eq!(TicketCode::verify(&text, &[other_key, signer().public_key()]), Ok(ticket_code()));
}

#[test]
fn tokens_stay_valid_after_a_rotation_until_their_key_is_retired() {
    let mut ring = key_ring();
    let old = session().sign(&ring);
    assert_eq!(ring.rotate(KeyPurpose::Session, &[9; 32], true), Ok(2));
    let new = session().sign(&ring);
    assert_ne!(old, new);
    for text in [&old, &new] {
        assert_eq!(Session::verify(text, &ring, NOW_MS), Ok(VerifiedSession::Fresh(session())));
    }
    ring.retire(KeyPurpose::Session, 1).unwrap();
    let refused = Session::verify(&old, &ring, NOW_MS);
    assert_eq!(refused, Err(TokenError::Seal(SealError::UnknownKey)));
    assert_eq!(Session::verify(&new, &ring, NOW_MS), Ok(VerifiedSession::Fresh(session())));
}

#[test]
fn a_region_verifies_with_an_added_key_before_it_signs_with_it() {
    let (mut first, mut second) = (key_ring(), key_ring());
    second.rotate(KeyPurpose::Session, &[9; 32], false).unwrap();
    first.rotate(KeyPurpose::Session, &[9; 32], true).unwrap();
    assert_eq!(second.current(KeyPurpose::Session), 1);
    assert!(Session::verify(&session().sign(&first), &second, NOW_MS).is_ok());
    second.activate(KeyPurpose::Session, 2).unwrap();
    assert_eq!(session().sign(&first), session().sign(&second));
}

#[test]
fn a_session_is_valid_for_half_an_hour_and_renewable_for_a_day() {
    let ring = key_ring();
    let text = session().sign(&ring);
    let after = |ms| Session::verify(&text, &ring, NOW_MS + ms);
    assert_eq!(after(0), Ok(VerifiedSession::Fresh(session())));
    assert_eq!(after(HALF_AN_HOUR_MS - 1), Ok(VerifiedSession::Fresh(session())));
    assert_eq!(after(HALF_AN_HOUR_MS), Ok(VerifiedSession::Renewable(session())));
    assert_eq!(after(HALF_AN_HOUR_MS + A_DAY_MS), Ok(VerifiedSession::Renewable(session())));
    assert_eq!(after(HALF_AN_HOUR_MS + A_DAY_MS + 1), Err(TokenError::Expired));
    let clock_set_back = Session::verify(&text, &ring, 0);
    assert_eq!(clock_set_back, Ok(VerifiedSession::Fresh(session())));
    let renewed = session().renewed(NOW_MS + A_DAY_MS);
    assert_eq!((&renewed.user, &renewed.home), (&session().user, &session().home));
    assert_eq!(renewed.expires_at_ms, NOW_MS + A_DAY_MS + HALF_AN_HOUR_MS);
}

#[test]
fn sessions_and_recovery_tokens_keep_the_time_of_the_sign_in() {
    let renewed = session().renewed(NOW_MS + 1_000);
    let recovered = Recovery::of(&renewed).unwrap().session(NOW_MS + 2_000);
    for follower in [&renewed, &recovered] {
        assert_eq!((follower.signed_in_at_ms, &follower.user), (NOW_MS, &session().user));
    }
    assert_eq!((renewed.issued_at_ms, recovered.issued_at_ms), (NOW_MS + 1_000, NOW_MS + 2_000));
    let subject = UserId::Subject(Subject::new("somebody").unwrap());
    assert_eq!(Recovery::of(&Session { user: subject, ..session() }), None);
}

#[test]
fn a_guest_who_signs_in_keeps_reservations_and_their_home() {
    let (ring, guest) = (key_ring(), session());
    let ann = UserId::Subject(Subject::new("ann").unwrap());
    let west: RegionName = "west".parse().unwrap();
    let signed_in = Session::sign_in(ann.clone(), Some(&guest), west.clone(), NOW_MS);
    assert_eq!((&signed_in.user, &signed_in.home), (&ann, &guest.home));
    let renewed = signed_in.renewed(NOW_MS + 1_000);
    let text = renewed.sign(&ring);
    assert_eq!(Session::verify(&text, &ring, NOW_MS), Ok(VerifiedSession::Fresh(renewed.clone())));
    for user in [&ann, &guest.user] {
        assert!(renewed.owns(&ring, user_hash(&ring, user)), "{user}");
    }
    assert!(!renewed.owns(&ring, user_hash(&ring, &UserId::Guest([8; 16]))));
    let bea = UserId::Subject(Subject::new("bea").unwrap());
    let other = Session::sign_in(bea, Some(&renewed), west.clone(), NOW_MS);
    assert_eq!((other.former_guests, &other.home), (vec![], &west), "another user in this browser");
}

#[test]
fn a_challenge_and_a_check_count_for_one_user_and_one_hour() {
    let proofs = |it: &Session, at_ms| (it.has_solved_challenge(at_ms), it.has_human_check(at_ms));
    let guest = Session { challenge_solved: true, human_checked_at_ms: Some(NOW_MS), ..session() };
    let ann = UserId::Subject(Subject::new("ann").unwrap());
    let signed_in = Session::sign_in(ann, Some(&guest), guest.home.clone(), NOW_MS);
    assert_eq!(proofs(&signed_in, NOW_MS), (false, false));

    let end_ms = NOW_MS + 2 * HALF_AN_HOUR_MS;
    let renewed = guest.renewed(NOW_MS + HALF_AN_HOUR_MS).renewed(end_ms - 1);
    let read = Session::verify(&renewed.sign(&key_ring()), &key_ring(), end_ms);
    assert_eq!(read, Ok(VerifiedSession::Fresh(renewed.clone())));
    assert_eq!(proofs(&renewed, end_ms - 1), (true, true));
    assert_eq!(proofs(&renewed, end_ms), (false, false));
    assert_eq!(proofs(&renewed.renewed(end_ms), end_ms), (false, false));
}

#[test]
fn user_ids_are_read_back() {
    for text in ["guest:07070707-0707-0707-0707-070707070707", "auth0|5f7c8ec7", "guest:nobody"] {
        assert_eq!(text.parse::<UserId>().unwrap().to_string(), text);
    }
    assert_eq!("guest:07070707-0707-0707-0707-070707070707".parse(), Ok(UserId::Guest([7; 16])));
    assert!("".parse::<UserId>().is_err());
}

#[test]
fn a_recovery_token_expires() {
    let ring = key_ring();
    let text = recovery().sign(&ring);
    let expires_at_ms = recovery().expires_at_ms;
    assert_eq!(Recovery::verify(&text, &ring, expires_at_ms - 1), Ok(recovery()));
    assert_eq!(Recovery::verify(&text, &ring, expires_at_ms), Err(TokenError::Expired));
}

#[test]
fn a_challenge_needs_a_solution_before_it_expires() {
    let ring = key_ring();
    let nonce = challenge(10).sign(&ring);
    let attempt = |is_right: bool| {
        let mut attempts = (0u32..).map(|number| number.to_string());
        attempts.find(|attempt| is_solution(&nonce, attempt, 10) == is_right).unwrap()
    };
    let check = |solution: &str, now_ms| Challenge::check(&nonce, solution, &ring, now_ms);
    assert_eq!(check(&attempt(true), NOW_MS), Ok(challenge(10)));
    assert_eq!(check(&attempt(true), NOW_MS + 1), Err(ChallengeError::Expired));
    assert_eq!(check(&attempt(false), NOW_MS), Err(ChallengeError::Wrong));
    assert_eq!(check(&"1".repeat(65), NOW_MS), Err(ChallengeError::TooLong));
}

#[test]
fn leading_zero_bits_are_counted_across_bytes() {
    use sha2::{Digest as _, Sha256};
    for solution in 0..5_000 {
        let solution = solution.to_string();
        let hash = Sha256::digest(format!("nonce:{solution}"));
        let bits: String = hash.iter().map(|byte| format!("{byte:08b}")).collect();
        let zero_bits = bits.find('1').unwrap() as u8;
        assert!(is_solution("nonce", &solution, zero_bits), "{solution}");
        assert!(!is_solution("nonce", &solution, zero_bits + 1), "{solution}");
    }
}

#[test]
#[should_panic(expected = "out of bounds")]
fn an_id_that_could_not_be_read_back_is_not_signed() {
    let repeated_tier = [3, 3].into_iter().collect();
    let _ = ReservationId { tiers: repeated_tier, ..reservation_id() }.sign(&key_ring());
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(2_000))]

    #[test]
    fn reservation_ids_are_read_back(id in any_reservation_id()) {
        let text = id.sign(&key_ring());
        prop_assert!(text.len() <= ReservationId::TEXT_MAX);
        let needs_no_escape = |byte: u8| byte.is_ascii_alphanumeric() || b"-_".contains(&byte);
        prop_assert!(text.bytes().all(needs_no_escape), "ids are part of URLs");
        prop_assert_eq!(ReservationId::parse(&text, &key_ring()), Ok(id));
    }

    #[test]
    fn sessions_are_read_back(
        user in any_user(),
        home in any_region(),
        challenge_solved: bool,
        human_checked_at_ms in proptest::option::of(0u64..1 << 46),
        now_ms in 0u64..1 << 46,
    ) {
        let session = Session::begin(user, challenge_solved, home, now_ms);
        let session = Session { human_checked_at_ms, ..session };
        let text = session.sign(&key_ring());
        let verified = Session::verify(&text, &key_ring(), now_ms);
        prop_assert_eq!(verified, Ok(VerifiedSession::Fresh(session)));
    }

    #[test]
    fn revocations_are_read_back(user in any_user(), at_ms in 0u64..1 << 46, all: bool) {
        let sign_ins = if all { SignIns::Until(at_ms) } else { SignIns::At(at_ms) };
        let revocation = Revocation::new(&key_ring(), &user, sign_ins, at_ms);
        let text = revocation.sign(&key_ring());
        prop_assert_eq!(Revocation::verify(&text, &key_ring()), Ok(revocation));
    }

    #[test]
    fn recovery_tokens_are_read_back(
        guest: [u8; 16],
        home in any_region(),
        now_ms in 0u64..1 << 46,
    ) {
        let session = Session::begin(UserId::Guest(guest), false, home, now_ms);
        let recovery = Recovery::of(&session).unwrap();
        let text = recovery.sign(&key_ring());
        prop_assert_eq!(Recovery::verify(&text, &key_ring(), now_ms), Ok(recovery));
    }

    #[test]
    fn ticket_codes_are_read_back(
        ticket: u128,
        concert in any_concert(),
        tier in any_tier(),
        holder: [u8; 16],
        region in any_region(),
    ) {
        let code = TicketCode { region, ticket: Uuid::from_u128(ticket), concert, tier, holder };
        let text = code.sign(&signer());
        prop_assert!(text.len() <= TicketCode::TEXT_MAX);
        prop_assert_eq!(TicketCode::verify(&text, &[signer().public_key()]), Ok(code));
    }

    #[test]
    fn a_flipped_bit_is_refused(
        id in any_reservation_id(),
        index: prop::sample::Index,
        bit in 0u8..8,
    ) {
        let mut bytes = URL_SAFE_NO_PAD.decode(id.sign(&key_ring())).unwrap();
        let index = index.index(bytes.len());
        bytes[index] ^= 1 << bit;
        prop_assert!(ReservationId::parse(&URL_SAFE_NO_PAD.encode(bytes), &key_ring()).is_err());
    }

    #[test]
    fn subjects_have_1_to_255_bytes(text in "\\PC{0,300}") {
        prop_assert_eq!(Subject::new(&text).is_ok(), (1..=255).contains(&text.len()));
    }
}

fn assert_every_parser_refuses(text: &str) -> Result<(), TestCaseError> {
    let ring = key_ring();
    prop_assert!(ReservationId::parse(text, &ring).is_err());
    prop_assert!(Session::verify(text, &ring, NOW_MS).is_err());
    prop_assert!(Recovery::verify(text, &ring, NOW_MS).is_err());
    prop_assert!(Revocation::verify(text, &ring).is_err());
    prop_assert!(Challenge::check(text, "1", &ring, NOW_MS).is_err());
    prop_assert!(TicketCode::verify(text, &[signer().public_key()]).is_err());
    Ok(())
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(test_size::small_or_full(2_000, 20_000)))]

    #[test]
    fn arbitrary_text_is_refused(text in "\\PC{0,400}") {
        assert_every_parser_refuses(&text)?;
    }

    /// The right first bytes make the parsers read further than arbitrary text does.
    #[test]
    fn arbitrary_bytes_after_a_valid_head_are_refused(
        first_byte in 0x10u8..0x18,
        rest in prop::collection::vec(any::<u8>(), 0..320),
    ) {
        let bytes = [vec![first_byte, 1], rest].concat();
        assert_every_parser_refuses(&URL_SAFE_NO_PAD.encode(bytes))?;
    }

    #[test]
    fn correctly_signed_arbitrary_bytes_cause_no_panic(
        first_byte in 0x11u8..0x17,
        rest in prop::collection::vec(any::<u8>(), 0..200),
    ) {
        let (text, ring) = (sign_bytes([vec![first_byte, 1], rest].concat()), key_ring());
        let _ = ReservationId::parse(&text, &ring);
        let _ = Session::verify(&text, &ring, NOW_MS);
        let _ = Recovery::verify(&text, &ring, NOW_MS);
        let _ = Revocation::verify(&text, &ring);
        let _ = Challenge::check(&text, "1", &ring, NOW_MS);
    }

    /// Changes one byte of a valid token, cuts it a little, and signs it again.
    #[test]
    fn a_correctly_signed_token_has_only_one_text(
        id in any_reservation_id(),
        user in any_user(),
        home in any_region(),
        index: prop::sample::Index,
        new_byte: u8,
        cut in 0usize..3,
    ) {
        let change = |text: &str| {
            let mut bytes = URL_SAFE_NO_PAD.decode(text).unwrap();
            bytes.truncate(bytes.len() - TAG_BYTES - cut);
            let index = index.index(bytes.len());
            bytes[index] = new_byte;
            sign_bytes(bytes)
        };
        let ring = key_ring();
        let text = change(&id.sign(&ring));
        if let Ok(accepted) = ReservationId::parse(&text, &ring) {
            prop_assert_eq!(accepted.sign(&ring), text);
        }
        let text = change(&Session::begin(user, false, home, NOW_MS).sign(&ring));
        let accepted = Session::verify(&text, &ring, NOW_MS);
        if let Ok(VerifiedSession::Fresh(read) | VerifiedSession::Renewable(read)) = accepted {
            prop_assert_eq!(read.sign(&ring), text);
        }
    }

    #[test]
    fn arbitrary_key_files_are_refused(
        json in prop::collection::vec(any::<u8>(), 0..200),
        pem in "\\PC{0,200}",
    ) {
        prop_assert!(KeyRing::from_json(&json).is_err());
        prop_assert!(MasterKeys::from_json(&json).is_err());
        prop_assert!(PublicKey::all_from_pem(&pem).is_err());
    }
}
