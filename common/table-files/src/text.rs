//! Text files: their encoding, and the cells of CSV.

use crate::FileMistake;
use crate::cells::CellTable;
use crate::limits::HEADING_WITHIN_ROWS;
use crate::table_kind::TableKind;
use chardetng::{EncodingDetector, Iso2022JpDetection, Utf8Detection};
use encoding_rs::{Encoding, UTF_8};
use std::io::Read as _;

/// Decodes UTF-8, or the encoding that a byte-order mark names. All lines then end with LF.
pub fn decode(bytes: &[u8]) -> Result<String, FileMistake> {
    decode_as(bytes, UTF_8).map(|(text, _)| text)
}

/// Like [`decode`], but detects an older encoding, and then returns its name. Only for texts that a
/// person checks in a preview.
pub(crate) fn decode_any(bytes: &[u8]) -> Result<(String, Option<&'static str>), FileMistake> {
    let mut detector = EncodingDetector::new(Iso2022JpDetection::Deny);
    detector.feed(bytes, true);
    let guessed = detector.guess(None, Utf8Detection::Allow);
    let (text, is_marked) = decode_as(bytes, guessed)?;
    Ok((text, (guessed != UTF_8 && !is_marked).then(|| guessed.name())))
}

/// Returns the text, and whether a byte-order mark has named another encoding.
fn decode_as(bytes: &[u8], encoding: &'static Encoding) -> Result<(String, bool), FileMistake> {
    let (text, used, is_damaged) = match bytes {
        [0xff, 0xfe, 0, 0, rest @ ..] => (decode_utf_32(rest, u32::from_le_bytes), None, false),
        [0, 0, 0xfe, 0xff, rest @ ..] => (decode_utf_32(rest, u32::from_be_bytes), None, false),
        _ => {
            let (text, used, is_damaged) = encoding.decode(bytes);
            (text.into_owned(), Some(used), is_damaged)
        }
    };
    // Old programs end a file with Ctrl-Z.
    let text = text.trim_end_matches('\u{1a}').replace("\r\n", "\n").replace('\r', "\n");

    // Without a mark, the same bytes are other letters in each country's encoding.
    match text.find(if is_damaged { char::REPLACEMENT_CHARACTER } else { '\0' }) {
        Some(at) => Err(FileMistake::in_line(
            text[..at].matches('\n').count() + 1,
            "is not UTF-8: save the file as \"CSV UTF-8\" or as .xlsx",
        )),
        None => Ok((text, used != Some(encoding))),
    }
}

/// Invalid characters become NUL.
fn decode_utf_32(bytes: &[u8], number: fn([u8; 4]) -> u32) -> String {
    let letter = |unit: &[u8]| char::from_u32(number(unit.try_into().ok()?));
    bytes.chunks(4).map(|unit| letter(unit).unwrap_or('\0')).collect()
}

/// The separator with which one of the first lines names the most columns. Excel's first line
/// `sep=;` can name an unusual one.
pub fn find_separator(text: &str, kind: &TableKind<'_>) -> Option<u8> {
    let named = text.trim_start_matches('"').strip_prefix("sep=");
    let named = named.and_then(|rest| rest.bytes().next()).filter(u8::is_ascii);
    let counts = b",;\t|".iter().copied().chain(named).filter_map(|separator| {
        let lines = text.lines().filter(|line| !line.is_empty()).take(HEADING_WITHIN_ROWS);
        let count =
            lines.filter_map(|line| kind.count_known(line.split(char::from(separator)))).max();
        Some((count?, separator))
    });
    counts.max().map(|(_, separator)| separator)
}

pub fn read_csv(text: &str, separator: u8) -> Result<CellTable, FileMistake> {
    let mut reader = csv::ReaderBuilder::new();
    reader.delimiter(separator).has_headers(false).flexible(true);
    let (mut table, mut line) = (CellTable::default(), 0);
    // The parser accepts a quote that is never closed. The added last line is then part of a cell.
    for record in reader.from_reader(text.as_bytes().chain(&b"\n\0"[..])).records() {
        let record = record.map_err(FileMistake::of_file)?;
        if record.as_slice() == "\0" {
            return Ok(table);
        }
        // A record's position is before the empty lines that precede it.
        line = record.position().map_or(0, |at| {
            let rest = text.get(at.byte() as usize..).unwrap_or_default();
            at.line() as usize + rest.len() - rest.trim_start_matches('\n').len()
        });
        for (position, cell) in record.iter().enumerate() {
            table.push(line, position, cell, false)?;
        }
    }
    Err(FileMistake::in_line(line, "a quotation mark is not closed"))
}
