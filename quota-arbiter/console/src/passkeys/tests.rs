//! The checks of passkeys, with keys and signatures from another library.

use base64::{Engine as _, engine::general_purpose::STANDARD};
use proptest::{collection::vec, prelude::*, sample::Index, test_runner::RngSeed};
use sha2::{Digest as _, Sha256};

use super::{PasskeyAssertion, PasskeyRefused::*, verification::read_cbor, verify_creation};

const ORIGIN: &str = "https://office.example.org";

/// For ES256 and RS256: a key in COSE, and its signature of [`assertion`] by Python's cryptography.
const SAMPLES: [[&str; 2]; 2] = [
    [
        "pQECAyYgASFYIKO2RjOtzuM0oK5iJ+1j2UDboSVMZu2WjYx1yHDG8oHsIlgg2/nVs9Aw4cS8JutnO25S3gl7h96p\
         W081xQB+ut8EpvM=",
        "MEYCIQDlKpfpRG8htLrYQzRh1tEFz81O9s1o5KBEtAK6zc2WOgIhAJBoruttfZaleiWBghdIltbFfoAqSCS6krRM\
         s8ABQhkY",
    ],
    [
        "pAEDAzkBACBZAQCYrNRefpANnf1Foz40H82bKGGGBi0VRwLJOkri7fn1/zuReFtJCMwsMX2DEcPVMWUVif5+EsFU\
         FwwvV/vPlFA26kdehWqtI8II/WoQBCBHG9TgL1P0HVUyDG/ObqQiye9LSD6Y0M0taZVLEjzz6ZkCgh+MV8kL9B36\
         1XvxTqNsk6KhYrqH4TqndIzdyxSLpfmCm8Q8nxEaX7xd2IAWuIn1bMeHc3fwRnfNxx90cf6efl0hQgmQTNIvAVHJ\
         F3sPSfCQF18tOyI/egFFSFaW3Y4OlndBpRYcFH5l0OwJ9Do1KRGfdC2AywL50p2M1999phkCHrccaup25kA0b4U1\
         NnNVIUMBAAE=",
        "aBNFK92c0PXRoOKhDsqA5omhSOHkFPdtp4AemVE0qt+elA8pJOUMWPOUGAWNHh8BI1famIkZeQ2H2pMyM2ukJICW\
         0IP7ubhHl8kc/MeWUkfz0FgCeTklB6i/UzHrYQ2t/7qxasz/2qQIy6SEn2VLJJa9/XPZa3dtqTUe58ISIRRoVEKP\
         P+mZFZ/bddNPInlkjl1rCmntgM1/Is9XhZouyJcllzOrrJ2lo67c3NAAvFWqfpCIuikgWMvtuYMGhmnAsUYBoDPU\
         AhKqXkaMlGhJI+bedVeSBuSsTpL504qAAC7uzDsfOpOMfZxRryLGF+wH+LzUh5dGaE5iWC/3EVL8dw==",
    ],
];

fn client_data(ceremony: &str, origin: &str) -> Vec<u8> {
    format!(r#"{{"type":"webauthn.{ceremony}","challenge":"abc","origin":"{origin}"}}"#).into()
}

fn authenticator_data(host: &str, flags: u8) -> Vec<u8> {
    [&Sha256::digest(host)[..], &[flags, 0, 0, 0, 7]].concat()
}

fn assertion(sample: usize) -> (Vec<u8>, PasskeyAssertion) {
    let [key, signature] = SAMPLES[sample].map(|text| STANDARD.decode(text).unwrap());
    let authenticator_data = authenticator_data("office.example.org", 5);
    let client_data = client_data("get", ORIGIN);
    (key, PasskeyAssertion { client_data, authenticator_data, signature })
}

/// With a statement and an extension, as security keys write them.
fn attestation(host: &str, flags: u8, key: &[u8]) -> Vec<u8> {
    let start = authenticator_data(host, flags);
    let data = [&start[..], &[0; 16], b"\0\x02id", key, b"\xa1\x6bcredProtect\x02"].concat();
    let head = b"\xa3\x63fmt\x66packed\x67attStmt\xa1\x63x5c\x81\x41x\x68authData\x59";
    [&head[..], &(data.len() as u16).to_be_bytes(), &data].concat()
}

#[test]
fn both_algorithms_register_and_sign_in_while_the_counter_rises() {
    for (key, assertion) in [0, 1].map(assertion) {
        let attestation = attestation("office.example.org", 0xc5, &key);
        let made = verify_creation(ORIGIN, &client_data("create", ORIGIN), &attestation).unwrap();
        assert_eq!((&made.id[..], &made.public_key[..]), (&b"id"[..], &key[..]));

        let answer = assertion.verify(ORIGIN, &key, 6).unwrap();
        assert_eq!((answer.challenge.as_str(), answer.counter), ("abc", 7));
        assert_eq!(assertion.verify(ORIGIN, &key, 7), Err(Counter));
        assert_eq!(assertion.verify("https://office.example.org:8443", &key, 0), Err(OtherSite));
    }
}

#[test]
fn a_new_passkey_needs_this_site_a_verified_user_and_a_known_algorithm() {
    let (key, ed25519) = (assertion(0).0, b"\xa3\x01\x01\x03\x27\x20\x06".to_vec());
    let own = "office.example.org";
    for (ceremony, origin, host, flags, key, refused) in [
        ("get", ORIGIN, own, 0xc5, &key, Unreadable),
        ("create", "https://shop.example.org", own, 0xc5, &key, OtherSite),
        ("create", ORIGIN, "example.org", 0xc5, &key, OtherSite),
        ("create", ORIGIN, own, 0xc1, &key, UserNotVerified),
        ("create", ORIGIN, own, 0xc4, &key, UserNotVerified),
        ("create", ORIGIN, own, 0x85, &key, Unreadable),
        ("create", ORIGIN, own, 0xc5, &ed25519, Algorithm),
    ] {
        let attestation = attestation(host, flags, key);
        let made = verify_creation(ORIGIN, &client_data(ceremony, origin), &attestation);
        assert_eq!(made.err(), Some(refused), "{ceremony} {origin} {host} {flags:x}");
    }
}

#[test]
fn deep_and_endless_items_are_refused() {
    let endless = |head: u8| [&[head][..], &[0xff; 8], &[0; 9]].concat();
    for input in [vec![0x81; 100_000], endless(0x5b), endless(0x9b), endless(0xbb)] {
        assert_eq!(read_cbor(&mut &input[..]), None);
    }
}

proptest! {
    #![proptest_config(ProptestConfig { rng_seed: RngSeed::Fixed(1), ..Default::default() })]

    #[test]
    fn a_sign_in_with_a_changed_byte_is_refused(
        sample in 0..2_usize, part in 0..3_usize, at: Index, change in 1..=u8::MAX,
    ) {
        let (key, mut sent) = assertion(sample);
        let parts = [&mut sent.client_data, &mut sent.authenticator_data, &mut sent.signature];
        *at.get_mut(parts[part]) ^= change;
        prop_assert!(sent.verify(ORIGIN, &key, 0).is_err());
    }

    #[test]
    fn a_damaged_attestation_never_panics_and_a_cut_one_is_refused(
        sample in 0..2_usize, end: Index, changes in vec(any::<(Index, u8)>(), 1..6),
    ) {
        let mut sent = attestation("office.example.org", 0xc5, &assertion(sample).0);
        let client = client_data("create", ORIGIN);
        prop_assert!(verify_creation(ORIGIN, &client, &sent[..end.index(sent.len())]).is_err());
        for (at, byte) in changes {
            *at.get_mut(&mut sent) = byte;
        }
        if let Ok(made) = verify_creation(ORIGIN, &client, &sent) {
            prop_assert!(read_cbor(&mut &made.public_key[..]).is_some());
        }
    }
}
