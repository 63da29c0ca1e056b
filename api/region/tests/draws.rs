//! The public file of a draw, as `docs/api/draw-file.md` describes it: its example, its beacon, and
//! the refusal of everything else.

mod definitions;
mod properties;
mod winners;

use region_api::Timestamp;
use region_api::draw::*;

const EXAMPLE: &str = "\
boxoffice-draw-1 demo 123 demo/A=2,demo/B=1
seal east 2 bac1f76460da7ffb19a293815df917f08858672f8440c234d9e3cfa75c5752ab
11111111111111111111111111111111 demo 7 2 2 1:A
22222222222222222222222222222222 demo 5 2 1 1:A,2:B
seal west 1 d245f7bf4e8f40984b412cb0c8891194daa498a5819fba5a8a51e6d47c4e83cf
33333333333333333333333333333333 demo 9 2 2 1:A
beacon b75c69d0b72a5d906e854e808ba7e2accb1542ac355ae486d591aa9d43765482\
e26cd02df835d3546d23c4b13e0dfc92
winners 2 2679c3446831febc89152a311d63ea2d9fd0b3945027a7a72a2e0ad089dabd80
";
/// From drand's announcement of quicknet.
const ROUND_42: &str = "95a9f9f5b231b7714de1553105d8ffdf3dcda24cfdb1e689319bccf79a9c8ce4\
                        30a91b811fbfaf763900bc998b5d686a";
/// From the tests of the crate drand-verify.
const ROUND_123: &str = "b75c69d0b72a5d906e854e808ba7e2accb1542ac355ae486d591aa9d43765482\
                         e26cd02df835d3546d23c4b13e0dfc92";

fn sealed(terms: &DrawTerms, region: &str, lines: &[impl AsRef<str>]) -> SealedList {
    let entries = lines.iter().map(|line| line.as_ref().parse().unwrap());
    SealedList::seal(terms, region.parse().unwrap(), entries).unwrap()
}

#[test]
fn the_example_is_written_byte_for_byte_and_is_in_the_manual() {
    let lines: Vec<&str> = EXAMPLE.lines().collect();
    let (terms, beacon): (DrawTerms, _) = (lines[0].parse().unwrap(), ROUND_123.parse().unwrap());
    let lists =
        vec![sealed(&terms, "west", &[lines[5]]), sealed(&terms, "east", &[lines[3], lines[2]])];
    let seed = DrawSeed::new(&terms.draw, &beacon);
    assert!(seed.0.to_string().starts_with("aba1fa43cf9c1387"));
    let numbers = [0x11, 0x22, 0x33].map(|byte| seed.number(PersonId([byte; 16])).to_string());
    assert_eq!(numbers.each_ref().map(|it| &it[..8]), ["69f63380", "c03e66b3", "b482c5ac"]);

    let DrawOutcome { winners, root } = DrawOrder::new(&terms, &lists, seed).outcome();
    let listed: Vec<String> = winners.iter().map(DrawWinner::to_string).collect();
    assert_eq!(listed, ["east demo 7 A 2", "east demo 5 B 1"]);
    let (missing, skipped) = Default::default();
    let file =
        DrawFile { terms, lists, missing, skipped, beacon, winner_count: 2, winners_root: root };
    assert_eq!(file.to_string(), EXAMPLE);

    let verified = verify_file(EXAMPLE, &BeaconKey::default()).unwrap();
    assert_eq!((verified.outcome.winners, verified.persons), (winners, 3));
    let manual = include_str!("../../../docs/api/draw-file.md");
    assert!(manual.contains(EXAMPLE) && manual.contains(&BeaconKey::default().to_string()));
}

#[test]
fn a_person_is_the_documented_hash_of_the_draw_and_the_key() {
    // Computed with Python's hashlib.
    let person = PersonId::new(&"demo".parse().unwrap(), &[7; 16]);
    assert_eq!(person.to_string(), "4ad1ff1e14d75f4adc4e1cf7d67423b0");
}

#[test]
fn quicknet_s_key_accepts_two_real_rounds_and_only_with_their_numbers() {
    let verify = |round, text: &str| BeaconKey::default().verify(round, &text.parse().unwrap());
    assert_eq!((verify(42, ROUND_42), verify(123, ROUND_123)), (Ok(()), Ok(())));
    assert_eq!(verify(43, ROUND_42), Err(BeaconError::Forged(43)));
    assert_eq!(verify(42, ROUND_123), Err(BeaconError::Forged(42)));
}

#[test]
fn a_round_has_no_second_signature() {
    let with_first_byte = |byte: &str| format!("{byte}{}", &ROUND_123[2..]);
    // The real signature plus the point (0, 2), whose order is 3.
    let outside_subgroup = "abdc8cd30a7bd70daabbfd20ac299a5760b6956a53758c1be66c2ab3a46c004f\
                            6deeaf695b98a962edab6e12956f0dbe";
    for (what, text, expected) in [
        ("negated", with_first_byte("97"), BeaconError::Forged(123)),
        ("not marked as compressed", with_first_byte("37"), BeaconError::InvalidSignature),
        ("marked as infinity", with_first_byte("f7"), BeaconError::InvalidSignature),
        ("above the field's modulus", with_first_byte("bf"), BeaconError::InvalidSignature),
        ("outside the subgroup", outside_subgroup.to_owned(), BeaconError::InvalidSignature),
        ("infinity", format!("c0{}", "0".repeat(94)), BeaconError::Forged(123)),
    ] {
        let verified = BeaconKey::default().verify(123, &text.parse().unwrap());
        assert_eq!(verified, Err(expected), "{what}");
    }
}

#[test]
fn a_key_may_be_pasted_but_must_be_a_point_other_than_infinity() {
    let pasted = format!(" {}\r\n", BeaconKey::default().to_string().to_uppercase());
    assert!(pasted.parse::<BeaconKey>().unwrap().is_quicknet());
    for text in [format!("c0{}", "0".repeat(190)), "0".repeat(192), "f".repeat(192)] {
        assert_eq!(text.parse::<BeaconKey>(), Err(BeaconError::InvalidKey));
    }
    assert!(ROUND_42.parse::<BeaconKey>().unwrap_err().to_string().contains("192"));
}

#[test]
fn the_round_of_a_draw_is_the_first_at_or_after_its_time() {
    let genesis_ms = 1_692_803_367_000;
    for (after_ms, round) in [(0, 1), (1, 2), (3_000, 2), (3_001, 3), (366_000, 123)] {
        assert_eq!(round_at(Timestamp::from_ms(genesis_ms + after_ms)), round, "{after_ms}");
    }
    assert_eq!(time_of_round(123).ms(), genesis_ms + 366_000);
    assert!(time_of_round(u64::MAX) > time_of_round(1 << 32));
}

#[test]
fn a_damaged_file_is_refused_with_its_line_and_cause() {
    for (old, new, expected) in [
        ("draw-1", "draw-2", "line 1: expected `boxoffice-draw-1 NAME"),
        (" 123 ", " 0123 ", "line 1: the round must be a number"),
        ("demo/B=1", "demo/A=1", "line 1: demo/A is named twice"),
        ("demo/A=2,", "e/A=1,demo/A=2,", "line 1: the concert demo is out of order"),
        ("A=2", "A=3", "the terms and the entries of east do not give the root"),
        ("demo 9 2 2", "demo 9 1 1", "the terms and the entries of west do not give the root"),
        ("east 2", "east 3", "line 5: expected `PERSON CONCERT"),
        ("east 2", "east 18446744073709551615", "line 9: the file is cut off"),
        ("seal west", "seal east", "line 5: the region east is out of order"),
        ("bac1", "BAC1", "line 2: the hash must be 64 lower-case"),
        ("\n1111", "\n4111", "line 4: the entries are not in strictly ascending order"),
        ("demo 7 2 2", "demo  7 2 2", "line 3: expected `PERSON CONCERT"),
        ("demo 7 2 2", "demo +7 2 2", "line 3: the entry must be a number"),
        ("demo 7 2 2", "demo 7 3 2", "line 3: the least quantity must be 1 or 3"),
        ("2:B", "100:B", "line 4: a rank must be a number from 1 to 99"),
        ("2:B", "2:C", "line 4: the terms have no tier demo/C"),
        (ROUND_123, ROUND_42, "the beacon's key has not made this signature for round 123"),
        ("winners 2", "winners 3", "the last line does not match the 2 winners"),
        ("bd80\n", "bd81\n", "the last line does not match the 2 winners"),
        ("bd80\n", "bd80", "line 8: the file is cut off"),
        ("bd80\n", "bd80\n\n", "line 9: the file goes on after its winners"),
    ] {
        let refused = verify_file(&EXAMPLE.replacen(old, new, 1), &BeaconKey::default());
        let said = refused.map(drop).unwrap_err().to_string();
        assert!(said.starts_with(expected), "{new}: {said}");
    }
}

#[test]
fn concerts_and_regions_are_ordered_by_their_bytes() {
    let terms: DrawTerms = "boxoffice-draw-1 t 123 a/A=1,a-b/A=1,aa/A=1,b/A=1".parse().unwrap();
    let root = merkle::leaf(&terms.to_string());
    let missing = ["b", "aa", "a-b", "a"].map(|name| name.parse().unwrap()).to_vec();
    let beacon = ROUND_123.parse().unwrap();
    let file = DrawFile {
        terms,
        lists: vec![],
        missing,
        skipped: [].into(),
        beacon,
        winner_count: 0,
        winners_root: root,
    };
    assert!(file.to_string().contains("\nmissing a\nmissing a-b\nmissing aa\nmissing b\nbeacon"));
    assert_eq!(verify_file(&file.to_string(), &BeaconKey::default()).unwrap().persons, 0);
}

#[test]
fn only_a_file_of_version_three_names_a_skipped_region_with_one_spelling_of_its_time() {
    let line = "skipped south 2023-08-23T15:20:00.000Z";
    let skipped = EXAMPLE.replace("seal west", &format!("{line}\nseal west"));
    let text = format!("boxoffice-draw-3\n{skipped}");
    let file = verify_file(&text, &BeaconKey::default()).unwrap().file;
    assert_eq!((file.missing[0].as_str(), file.skipped.len()), ("south", 1));
    assert_eq!(file.to_string(), text);
    assert_eq!(DrawFile::terms_in(&text), EXAMPLE.lines().next());
    assert!(include_str!("../../../docs/api/draw-file.md").contains(line));

    for (wrong, cause) in [
        (skipped, "version 3 if, and only if"),
        (format!("boxoffice-draw-3\n{EXAMPLE}"), "version 3 if, and only if"),
        (text.replace(".000Z", "Z"), "line 6: expected `skipped REGION"),
    ] {
        let error = verify_file(&wrong, &BeaconKey::default()).unwrap_err().to_string();
        assert!(error.contains(cause), "{error}");
    }
}
