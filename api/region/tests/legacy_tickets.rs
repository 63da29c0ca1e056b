//! Ticket codes of release afaddab. Code and key are those of its golden tests.

use proptest::prelude::*;
use proptest::test_runner::RngSeed;
use region_api::legacy::{LegacyCode, LegacyTickets, LegacyTicketsError, read_ticket_key};
use region_api::{PrivateKey, TicketCode};
use uuid::Uuid;

const CODE: &str = "FQGQAAAAAHAAgAAAAAAAAAGlpaWlpaWlpaWlpaWlpaWlBGRlbW8BQTUw-GfRGpA7A6ig4C1xUgY0\
                    -y2Xj9aDKZbC5p9Hz5Z-w0wjxvWE6GQ0TQnnbBZwNAMia_KsFMmYIb5zu7f5vw4";
const DIGEST: &str = "IS_oRSt-jA21jmPN7rVhJw";
const FILE: &str = r#"{"format":1,"concerts":{"demo":{"west":["IS_oRSt-jA21jmPN7rVhJw"]}}}"#;

fn old_key() -> PrivateKey {
    PrivateKey::from_seed(&[5; 32])
}

fn ticket() -> TicketCode {
    TicketCode {
        region: "west".parse().unwrap(),
        ticket: Uuid::from_u128(0x0190_0000_0000_7000_8000_0000_0000_0001),
        concert: "demo".parse().unwrap(),
        tier: "A".parse().unwrap(),
        holder: [0xa5; 16],
    }
}

fn listed() -> LegacyTickets {
    LegacyTickets::from_json(FILE.as_bytes()).unwrap()
}

#[test]
fn the_file_lists_an_issued_code_once() {
    let mut tickets = LegacyTickets::default();
    tickets.add(&ticket(), &old_key());
    tickets.add(&ticket(), &old_key());
    assert_eq!(LegacyCode::sign(&ticket(), &old_key()), CODE);
    assert_eq!(tickets.to_json(), FILE);
    assert_eq!(tickets.digests(&ticket().concert), [DIGEST]);
    assert!(tickets.digests(&"other".parse().unwrap()).is_empty());
}

#[test]
fn a_code_leads_to_its_region_also_if_regions_had_different_keys() {
    let of_east = TicketCode { region: "east".parse().unwrap(), ticket: Uuid::nil(), ..ticket() };
    let (mut tickets, east_key) = (listed(), PrivateKey::from_seed(&[6; 32]));
    tickets.add(&of_east, &east_key);
    assert_eq!(tickets.find(CODE), Some(ticket()));
    assert_eq!(tickets.find(&LegacyCode::sign(&of_east, &east_key)), Some(of_east));
    assert_eq!(tickets.digests(&ticket().concert).len(), 2);
}

#[test]
fn the_old_key_makes_no_further_ticket() {
    for forged in [
        TicketCode { ticket: Uuid::nil(), ..ticket() },
        TicketCode { tier: "t".repeat(16).parse().unwrap(), ..ticket() },
        TicketCode { holder: [0; 16], ..ticket() },
        TicketCode { concert: "c".repeat(32).parse().unwrap(), ..ticket() },
    ] {
        assert_eq!(listed().find(&LegacyCode::sign(&forged, &old_key())), None, "{forged:?}");
    }
    assert_eq!(listed().find(&ticket().sign(&old_key())), None);
}

#[test]
fn the_old_key_file_is_read() {
    let label = "PRIVATE KEY";
    let pem = format!(
        "-----BEGIN {label}-----\n\
         MFECAQEwBQYDK2VwBCIEIAUFBQUFBQUFBQUFBQUFBQUFBQUFBQUFBQUFBQUFBQUF\n\
         gSEAbnoc3Smwt4/ROvTFWY/v9O8qlxZuPKby5Pv8zYBQW/E=\n\
         -----END {label}-----\n"
    );
    let public = old_key().public_key();
    assert_eq!(read_ticket_key(&pem).unwrap().public_key(), public);
    assert_eq!(read_ticket_key(&public.to_pem()).unwrap_err(), LegacyTicketsError::Key);
}

#[test]
fn a_damaged_or_newer_file_is_refused() {
    let read = |json: &str| LegacyTickets::from_json(json.as_bytes());
    for length in 0..FILE.len() {
        assert_eq!(read(&FILE[..length]), Err(LegacyTicketsError::Malformed));
    }
    assert_eq!(read(&FILE.replace(DIGEST, "AAAA")), Err(LegacyTicketsError::Malformed));
    assert_eq!(read(r#"{"format":2}"#), Err(LegacyTicketsError::UnknownFormat(2)));
}

proptest! {
    #![proptest_config(ProptestConfig { rng_seed: RngSeed::Fixed(1), ..Default::default() })]

    #[test]
    fn a_changed_code_is_not_found(at in 0..CODE.len(), new in "[A-Za-z0-9_=é-]{0,2}") {
        let mut text = CODE.to_owned();
        text.replace_range(at..=at, &new);
        prop_assert_eq!(listed().find(&text).is_some(), text == CODE);
        prop_assert!(listed().find(&CODE[..at]).is_none());
    }
}
