//! Files as people and spreadsheets save them.

use super::*;
use proptest::prelude::*;
use proptest::test_runner::RngSeed;
use serde_json::json;
use table_files::limits::FILE_MAX_BYTES;

const EXAMPLE: &str = include_str!("../../../../concerts.example.csv");
/// The example with a title row, cells for numbers and dates, and a sheet of notes before it.
const WORKBOOK: &[u8] = include_bytes!("../../../../concerts.example.xlsx");
const HEADING: &str = "concert,title,sale_opens_at,tier,total,price_minor,currency\n";
const ROW: &str = "a,Été,2031-01-01T00:00:00Z,A,5,100,EUR\n";

fn assert_refused(file: impl AsRef<[u8]>, expected: &str) {
    let found = parse(file.as_ref()).unwrap_err()[0].to_string();
    assert!(found.starts_with(expected) && !found.contains(" at line "), "{found}\n{expected}");
}

/// One concert with further columns.
fn with_columns(names: &str, cells: &str) -> String {
    format!("{},{names}\n{},{cells}\n", HEADING.trim(), ROW.trim())
}

/// The workbook after replacing a text in all its parts.
fn changed_workbook(old: &str, new: &str) -> Vec<u8> {
    use std::io::{Cursor, Write as _};
    let mut archive = zip::ZipArchive::new(Cursor::new(WORKBOOK)).unwrap();
    let (mut changed, mut is_found) = (zip::ZipWriter::new(Cursor::new(Vec::new())), false);
    for index in 0..archive.len() {
        let part = archive.by_index(index).unwrap();
        let name = String::from_utf8_lossy(part.name_raw()).into_owned();
        changed.start_file(name, zip::write::SimpleFileOptions::default()).unwrap();
        let xml = std::io::read_to_string(part).unwrap();
        is_found |= xml.contains(old);
        changed.write_all(xml.replace(old, new).as_bytes()).unwrap();
    }
    assert!(is_found, "{old}");
    changed.finish().unwrap().into_inner()
}

#[test]
fn rows_of_one_concert_become_its_tiers() {
    let concerts = parse(EXAMPLE.as_bytes()).unwrap();
    assert_eq!(concerts.len(), 3);
    let first = &concerts[0];
    assert_eq!((first.venue.as_str(), first.hold_ms), ("Tidal Hall, Hamburg", 300_000));
    assert_eq!(first.sale_opens_at, "2031-03-07T09:00:00Z".parse().unwrap());
    assert_eq!(first.starts_at, "2031-06-12T18:00:00Z".parse().ok());
    let tiers: Vec<_> =
        first.tiers.iter().map(|tier| (tier.title(), tier.total, tier.price.amount)).collect();
    assert_eq!(tiers, [("Stalls", 800, 8900), ("Balcony", 1200, 5900)]);
}

#[test]
fn files_of_spreadsheets_and_json_give_the_same_concerts() {
    let plain = format!("{HEADING}{ROW}");
    let expected = parse(plain.as_bytes()).unwrap();
    let saved = "\u{feff}sep=;\r\nConcert;Title;Sale opens at;TIER;Total;Price;Currency;\r\n\
                 ;;;;;;;\r\nA; E\u{301}té ;2031-01-01T01:00+01:00;A;5,00;1,00 €;eur;\r\n\r\n";
    let minimal = json!([{
        "concert": "a", "title": " Été", "sale_opens_at": "2031-01-01 01:00+01:00",
        "tiers": [{"tier": "A", "total": 5, "price": {"amount": 100, "currency": "eur"}}],
    }]);
    for text in [
        saved.to_owned(),
        format!("[Draft] Tour; summer\nVenue,Total\n\n{plain}{HEADING}"),
        format!(",{HEADING}0,{ROW}"),
        format!("sep=~\n{}", plain.replace(',', "~")),
        json!(expected).to_string(),
        minimal.to_string(),
        plain.replace(",5,", ",５,"),
    ] {
        assert_eq!(parse(text.as_bytes()).unwrap(), expected, "{text}");
    }
}

#[test]
fn a_concert_without_a_named_zone_keeps_the_offset_of_its_start() {
    let start = "2031-06-12T20:00:00-07:00";
    let concerts = parse(with_columns("starts_at", start).as_bytes()).unwrap();
    let shown = concerts[0].time_text(concerts[0].starts_at.unwrap());
    assert_eq!(shown, "2031-06-12 20:00 UTC-07:00");

    let mut fields = json!(concerts);
    (fields[0]["starts_at"], fields[0]["time_zone"]) = (json!(start), json!(null));
    assert_eq!(parse(fields.to_string().as_bytes()).unwrap(), concerts);
}

#[test]
fn a_line_of_json_with_empty_texts_is_no_table() {
    let concerts = parse(format!("{HEADING}{ROW}a,,,B,5,100,EUR").as_bytes()).unwrap();
    assert_eq!(parse(json!(concerts).to_string().as_bytes()).unwrap(), concerts);
}

#[test]
fn a_file_that_the_first_release_has_imported_changes_nothing() {
    let (start, title) = ("2031-06-12T20:00:00-07:00", "Cafe\u{301}  Nights");
    let same = with_columns("starts_at", start).replace("Été", title);
    let new = parse(same.as_bytes()).unwrap().remove(0);
    let old = ConcertDefinition { time_zone: None, title: title.to_owned(), ..new.clone() };
    let stored = StoredDefinitions::from([(ConcertName::new("a").unwrap(), old.clone())]);
    let with_zone = with_columns("starts_at,time_zone", &format!("{start},-07:00"));
    let mut fields = json!([old]);
    fields[0]["starts_at"] = json!(start);

    for (text, is_kept) in [
        (same.replace(",5,", ",6,"), false),
        (with_zone.replace("Été", title), false),
        (json!([new]).to_string(), false),
        (fields.to_string(), true),
        (same, true),
    ] {
        let mut file = read(text.as_bytes()).unwrap();
        assert_eq!(file.keep_earlier_readings(&stored), usize::from(is_kept), "{text}");
        assert_eq!(file.concerts[0] == old, is_kept, "{text}");
    }
}

#[test]
fn mistakes_are_named_with_their_lines_and_columns() {
    for (rows, expected) in [
        (ROW.replace("100", "59.00"), "line 2: price_minor: \"59.00\": must be a whole number"),
        (ROW.replace(",5,", ",\"3,200\","), "line 2: total: \"3,200\": must be a whole number"),
        (ROW.replace('Z', ""), "line 2: sale_opens_at: \"2031-01-01T00:00:00\": must be a time"),
        (ROW.replace("EUR", "EUR,x"), "line 2: \"x\" is in no column"),
        (ROW.replace(",5,", ",,"), "line 2: total: is empty"),
        (ROW.replace("Été", ""), "line 2: title: is empty"),
        (ROW.replace("Été", "#REF!"), "line 2: title: \"#REF!\": is the error of a formula"),
        (ROW.repeat(2), "line 3: tier: A is defined twice"),
        (format!("{ROW}a,U,,B,5,100,EUR\n"), "line 3: title: differs from line 2"),
        (format!("{ROW}\n\na,,,B,5,100,Euro\n"), "line 5: currency: \"Euro\" is not a currency"),
        (ROW.replace("Été", "\"Two\nlines\"") + ",,,B", "line 4: concert: is empty"),
        (format!("{ROW}Total,,,,5"), "line 3: tier: is empty; remove rows that hold sums"),
        (String::new(), "the file: contains no concert"),
    ] {
        for line_end in ["\n", "\r\n", "\r"] {
            assert_refused(format!("{HEADING}{rows}").replace('\n', line_end), expected);
        }
    }

    let repeated = with_columns("Time zone,Starts", "Europe/Berlin,2031-10-26 02:30");
    assert_refused(repeated, "line 2: Starts: \"2031-10-26 02:30\": occurs twice");
    let later = with_columns("Max per order", "") + "a,,,B,5,100,EUR,0";
    assert_refused(later, "line 3: Max per order: must be 1 to 100");
    assert_refused(with_columns("price", "100"), "line 2: price_minor: differs from the price");
    assert_refused(with_columns("notes", "\"open") + ROW, "line 2: a quotation mark is not closed");
    assert_refused(format!("{ROW}{HEADING}{ROW}"), "line 1: is above the line that names");
    assert_refused("concert,title,price\n", "line 1: the column sale_opens_at is missing");
    assert_refused(ROW, "the file: has no line that names the columns");
    assert_refused(b"concert\n\xe9", "line 2: is not UTF-8");
    assert_refused("[{\"title\":1}]", "concert 1: title: invalid type");
}

#[test]
fn an_unknown_column_causes_a_warning_unless_it_resembles_a_known_one() {
    for name in ["Notes", "Sold", "Tier colour", "备注"] {
        let file = read(with_columns(name, "x").as_bytes()).unwrap();
        assert_eq!(file.warnings, [format!("line 1: the unknown column \"{name}\" is left out")]);
    }
    for (name, known) in [
        ("veneu", "venue"),
        ("refundible", "refundable"),
        ("Start time", "starts_at"),
        ("Date", "starts_at"),
        ("hold_ms", "hold"),
    ] {
        let expected = format!("line 1: the column \"{name}\" resembles {known};");
        assert_refused(with_columns(name, "x"), &expected);
    }
}

#[test]
fn a_workbook_gives_the_same_concerts_as_its_csv() {
    let file = read(WORKBOOK).unwrap();
    assert_eq!(file.concerts, parse(EXAMPLE.as_bytes()).unwrap());
    assert_eq!(file.warnings, ["the sheet \"Notes\" does not name the columns and is left out"]);

    let computed = parse(&changed_workbook("<v>59</v>", "<v>64.900000000000020</v>")).unwrap();
    assert_eq!(computed[0].tiers[1].price.amount, 6490);
}

#[test]
fn cells_of_a_workbook_are_judged_as_their_author_sees_them() {
    let minor = changed_workbook(">price<", ">price_minor<");
    assert_refused(minor, "line 4: price_minor: \"89.00\": must be a whole number");
    assert_refused(changed_workbook(" hh:mm", ""), "line 7: sale_opens_at: \"2026-01-01\": must");
    assert_refused(changed_workbook("<v>59</v>", "<v>3.125</v>"), "line 5: price: \"3.125\": EUR");
}

#[test]
fn a_file_or_workbook_above_the_limit_is_refused_unread() {
    let (too_large, said) = (FILE_MAX_BYTES as u32 + 1, "the file: contains more than 128 MiB");
    assert_refused(vec![0_u8; too_large as usize], said);

    // The unpacked size of a part is at byte 24 of its entry in the ZIP directory.
    let size_at = WORKBOOK.windows(4).position(|bytes| bytes == b"PK\x01\x02").unwrap() + 24;
    for (stated, expected) in [(too_large, said), (10, "the file: cannot be read")] {
        let mut workbook = WORKBOOK.to_vec();
        workbook[size_at..][..4].copy_from_slice(&stated.to_le_bytes());
        assert_refused(workbook, expected);
    }
}

proptest! {
    #![proptest_config(ProptestConfig {
        cases: 96, rng_seed: RngSeed::Fixed(1), ..Default::default()
    })]

    #[test]
    fn separator_line_end_and_encoding_do_not_change_a_title(
        title in "[a-z봄é🎉,;|\"]{1,20}",
        separator in "[,;\t|]",
        line_end in "\n|\r|\r\n",
        encoding in 0..4,
    ) {
        let text = format!("\u{feff}Tour\n\n{HEADING}{ROW}").replace(',', &separator);
        let cell = format!("\"{}\"", title.replace('"', "\"\""));
        let text = text.replace('\n', &line_end).replace("Été", &cell);
        let bytes: Vec<u8> = match encoding {
            0 => text.encode_utf16().flat_map(u16::to_le_bytes).collect(),
            1 => text.encode_utf16().flat_map(u16::to_be_bytes).collect(),
            2 => text.chars().map(u32::from).flat_map(u32::to_le_bytes).collect(),
            _ => text.into_bytes(),
        };
        prop_assert_eq!(parse(&bytes).unwrap().remove(0).title, title);
    }

    #[test]
    fn a_damaged_file_gives_named_concerts_or_mistakes(
        at in any::<prop::sample::Index>(),
        bytes in prop::collection::vec(any::<u8>(), 0..4),
    ) {
        for mut file in [EXAMPLE.as_bytes().to_vec(), WORKBOOK.to_vec()] {
            let at = at.index(file.len());
            file.splice(at..=at, bytes.clone());
            match parse(&file) {
                Ok(concerts) => prop_assert!(concerts.iter().all(|one| one.concert.is_some())),
                Err(mistakes) => prop_assert!(!mistakes.is_empty()),
            }
        }
    }
}

#[test]
fn a_stored_draw_stays_unless_the_file_has_the_field() {
    let with = |field: &str| {
        let text = format!(
            r#"[{{"concert": "may", "title": "May", "time_zone": "Asia/Seoul", {field}
            "sale_opens_at": "2031-03-07 10:00", "tiers": [{{"tier": "A", "title": "", "total": 5,
            "price": {{"amount": 900, "currency": "EUR"}}}}]}}]"#
        );
        read(text.as_bytes()).unwrap()
    };
    let old = with(r#""draw": {"entry_opens_at": "2031-03-01 09:00"},"#).concerts.remove(0);
    let opens_at = old.draw.as_ref().unwrap().entry_opens_at;
    assert_eq!(opens_at, "2031-03-01T00:00:00Z".parse().unwrap());
    let stored = StoredDefinitions::from([("may".parse().unwrap(), old.clone())]);

    let table = "concert,title,sale_opens_at,tier,total,currency,price\n\
                 may,May,2031-03-07T10:00+09:00,A,5,EUR,9.00";
    let files = [read(table.as_bytes()).unwrap(), with(""), with(r#""draw": null,"#)];
    let draws = files.map(|mut file| (file.keep_draws(&stored), file.concerts.remove(0).draw));
    assert_eq!(draws, [(1, old.draw.clone()), (1, old.draw), (0, None)]);
}

#[test]
fn a_stored_gate_stays_unless_the_file_has_another() {
    let with_rate = |rate: u32| {
        let text = format!(
            r#"[{{"concert": "may", "title": "May", "sale_opens_at": "2031-03-07T10:00Z",
            "gate": {{"shop_url": "https://shop.example/", "admit_per_min": {rate}}},
            "tiers": [{{"tier": "visit", "title": "", "total": 5,
            "price": {{"amount": 0, "currency": "EUR"}}}}]}}]"#
        );
        read(text.as_bytes()).unwrap()
    };
    let old = with_rate(60).concerts.remove(0);
    let stored = StoredDefinitions::from([("may".parse().unwrap(), old)]);

    let table = "concert,title,sale_opens_at,tier,total,currency,price\n\
                 may,May,2031-03-07T10:00+00:00,visit,5,EUR,0.00";
    let rates = [read(table.as_bytes()).unwrap(), with_rate(90)].map(|mut file| {
        (file.keep_gates(&stored), file.concerts.remove(0).gate.unwrap().admit_per_min)
    });
    assert_eq!(rates, [(1, 60), (0, 90)]);
}
