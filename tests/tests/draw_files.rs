//! Two verifiers on the files that regions write: `ops draw verify`, and a script that follows only
//! the manual.

use harness::SandboxBeacon;
use region_api::draw::{DrawFile, DrawOrder, DrawSeed, DrawTerms, PersonId, SealedList};
use serde_json::{Value, json};
use std::fs;
use std::path::Path;
use std::process::{Command, Output, Stdio};
use tempfile::TempDir;

const TERMS: &str = "boxoffice-draw-1 tour 77 june/B=90,june/A=7,may/A=301";
const REGIONS: [&str; 3] = ["east", "south", "west"];

fn beacon() -> SandboxBeacon {
    SandboxBeacon::new("a token of this test")
}

/// East has more entries than a block, south has none, and west has persons of east again.
fn entries() -> [Vec<String>; 3] {
    let wishes =
        ["june 1 1 3:A,4:B", "may 2 2 1:A", "june 4 1 1:B,1:A", "may 3 1 2:A", "may 4 4 5:A"];
    let line = |entry: usize| {
        let person = PersonId::new(&"tour".parse().unwrap(), &(entry as u128 % 700).to_be_bytes());
        let (concert, rest) = wishes[(entry + entry / 700) % 5].split_once(' ').unwrap();
        format!("{person} {concert} {entry} {rest}")
    };
    [(0..1_100).map(line).collect(), Vec::new(), (1_100..1_500).map(line).collect()]
}

/// A file that is right in itself, as also a cheating operator would write it.
fn file_of(terms: &str, entries: &[Vec<String>]) -> DrawFile {
    let terms: DrawTerms = terms.parse().unwrap();
    let seal = |(region, lines): (&str, &Vec<String>)| {
        let entries = lines.iter().map(|line| line.parse().unwrap());
        SealedList::seal(&terms, region.parse().unwrap(), entries).unwrap()
    };
    let lists: Vec<_> = REGIONS.into_iter().zip(entries).map(seal).collect();
    let missing = REGIONS[lists.len()..].iter().map(|name| name.parse().unwrap()).collect();
    let beacon = beacon().sign(terms.round);
    let outcome = DrawOrder::new(&terms, &lists, DrawSeed::new(&terms.draw, &beacon)).outcome();
    let (winner_count, winners_root) = (outcome.winners.len() as u64, outcome.root);
    DrawFile { terms, lists, missing, skipped: [].into(), beacon, winner_count, winners_root }
}

/// A folder with the honest draw as `file`, and its `seals`.
fn honest_draw() -> TempDir {
    let (folder, text) = (tempfile::tempdir().unwrap(), file_of(TERMS, &entries()).to_string());
    let is_saved = |line: &&str| line.starts_with("boxoffice") || line.starts_with("seal");
    let seals: String = text.split_inclusive('\n').filter(is_saved).collect();
    fs::write(folder.path().join("seals"), seals).unwrap();
    fs::write(folder.path().join("file"), text).unwrap();
    folder
}

fn script(folder: &Path, files: &[&str]) -> Output {
    let script = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/verify_draw.py");
    Command::new("python3").arg(script).args(files).current_dir(folder).output().unwrap()
}

/// Runs `ops draw verify` without a home, and with the folder's `file` as standard input.
fn verify_with_default_key(folder: &Path, arguments: &[&str]) -> Value {
    let mut command = Command::new(harness::program("ops").unwrap());
    command.args(["--home", "/nonexistent", "--json", "draw", "verify"]).args(arguments);
    let input = Stdio::from(fs::File::open(folder.join("file")).unwrap());
    let output = command.current_dir(folder).stdin(input).output().unwrap();
    let report: Value = serde_json::from_slice(&output.stdout).unwrap();
    assert_eq!(output.status.code(), Some((report["valid"] != true).into()), "{report}");
    report
}

fn verify(folder: &Path, arguments: &[&str]) -> Value {
    let key = beacon().public_key().to_string();
    verify_with_default_key(folder, &[arguments, &["--beacon-key", &key]].concat())
}

#[track_caller]
fn assert_refused(report: &Value, cause: &str) {
    assert!(report["reason"].as_str().is_some_and(|it| it.contains(cause)), "{cause}: {report}");
}

#[test]
fn both_verifiers_accept_a_file_and_name_the_same_winners() {
    let folder = honest_draw();
    let report = verify(folder.path(), &["file", "--seals", "seals", "--winners"]);
    assert_eq!((&report["persons"], &report["tickets"]), (&json!(700), &json!(398)), "{report}");
    let line = |winner: &Value| {
        let fields = ["region", "concert", "entry", "tier", "tickets"];
        fields.map(|field| winner[field].to_string().replace('"', "")).join(" ") + "\n"
    };
    let winners: String =
        report["winners"]["entries"].as_array().unwrap().iter().map(line).collect();

    let output = script(folder.path(), &["file", "seals"]);
    assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
    assert_eq!(String::from_utf8(output.stdout).unwrap(), winners);
}

#[test]
fn both_verifiers_seat_the_same_winners_and_accept_one_spelling_of_runs() {
    let folder = tempfile::tempdir().unwrap();
    let terms = "boxoffice-draw-2 tour 77 june/B=90:7x11+1+12,june/A=7,may/A=90:@1";
    let text = file_of(terms, &entries()).to_string();
    assert!(text.starts_with(terms));
    fs::write(folder.path().join("file"), &text).unwrap();
    assert_eq!(verify(folder.path(), &["file"])["valid"], true);
    assert!(script(folder.path(), &["file"]).status.success());

    for (right, wrong) in [
        ("draw-2", "draw-1"),
        ("7x11", "7+7x10"),
        ("7x11", "7x99999"),
        ("+1+", "+1x1+"),
        ("+1+", "+0+"),
        ("@1", "7x11+1+12"),
        ("@1", "@2"),
        ("@1", "@3"),
        ("@1", ""),
    ] {
        fs::write(folder.path().join("file"), text.replacen(right, wrong, 1)).unwrap();
        assert_refused(&verify(folder.path(), &["file"]), "line 1:");
        let said = String::from_utf8(script(folder.path(), &["file"]).stderr).unwrap();
        assert!(said.starts_with("refused") && !said.contains("root"), "{wrong}: {said}");
    }
}

#[test]
fn only_saved_seals_show_a_changed_added_or_dropped_entry() {
    let folder = honest_draw();
    let with_west = |change: fn(&mut Vec<String>)| {
        let mut entries = entries();
        change(&mut entries[2]);
        file_of(TERMS, &entries)
    };
    let changed = "the list of west has changed";
    for (forged, cause) in [
        (with_west(|lines| lines[0] = lines[0].replace(" 1:A", " 9:A")), changed),
        (with_west(|lines| lines.push(format!("{:032} may 9 1 1 1:A", 5))), changed),
        (with_west(|lines| drop(lines.pop())), changed),
        (file_of(TERMS, &entries()[..2]), "the list of west is missing"),
        (file_of(&TERMS.replace(" 77 ", " 78 "), &entries()), "the terms differ"),
    ] {
        fs::write(folder.path().join("file"), forged.to_string()).unwrap();
        assert_eq!(verify(folder.path(), &["file"])["valid"], true, "{cause}");
        assert!(script(folder.path(), &["file"]).status.success(), "{cause}");

        assert_refused(&verify(folder.path(), &["file", "--seals", "seals"]), cause);
        let said = String::from_utf8(script(folder.path(), &["file", "seals"]).stderr).unwrap();
        assert!(said.contains("are not the saved ones"), "{cause}: {said}");
    }
}

#[test]
fn a_seal_that_was_not_saved_before_the_round_proves_nothing() {
    let folder = honest_draw();
    let seals = fs::read_to_string(folder.path().join("seals")).unwrap();
    fs::write(folder.path().join("seals"), seals.split("seal west").next().unwrap()).unwrap();
    let report = verify(folder.path(), &["file", "--seals", "seals"]);
    assert_refused(&report, "no seal of west was saved before the round");
}

#[test]
fn files_are_read_as_windows_saves_them_and_from_standard_input() {
    let folder = honest_draw();
    let expected = verify(folder.path(), &["-", "--seals", "seals"]);
    assert_eq!(expected["valid"], true);
    let texts = ["file", "seals"].map(|name| (name, fs::read_to_string(folder.path().join(name))));
    let savers: [fn(&str) -> Vec<u8>; 3] = [
        |text| text.replace('\n', " \n").trim_end().into(),
        |text| format!("\u{feff}{}\r\n", text.replace('\n', "\r\n")).into(),
        |text| {
            let text = format!("\u{feff}{}", text.replace('\n', "\r\n"));
            text.encode_utf16().flat_map(u16::to_le_bytes).collect()
        },
    ];
    for save in savers {
        for (name, text) in &texts {
            fs::write(folder.path().join(name), save(text.as_ref().unwrap())).unwrap();
        }
        assert_eq!(verify(folder.path(), &["file", "--seals", "seals"]), expected);
    }
}

#[test]
fn a_damaged_forged_or_huge_file_is_refused_with_its_cause() {
    let folder = honest_draw();
    let path = folder.path().join("file");
    assert_refused(
        &verify_with_default_key(folder.path(), &["file"]),
        "has not made this signature",
    );

    let text = fs::read_to_string(&path).unwrap();
    for (damaged, cause) in [
        (String::new(), "it is empty"),
        ("<html>Not found</html>".to_owned(), "it is not the public file of a draw"),
        (text[..text.len() / 2].to_owned(), "the file is cut off"),
        (text.replacen(" 1:A\n", " 2:A\n", 1), "the entries of east do not give the root"),
        (text.replace("winners ", "winners 1"), "the last line does not match"),
    ] {
        fs::write(&path, damaged).unwrap();
        assert_refused(&verify(folder.path(), &["file"]), cause);
        assert_eq!(script(folder.path(), &["file"]).status.code(), Some(1), "{cause}");
    }

    // A sparse file takes no room.
    fs::File::create(&path).unwrap().set_len(1 << 31).unwrap();
    assert_refused(&verify(folder.path(), &["file"]), "larger than 1024 MiB");
}
