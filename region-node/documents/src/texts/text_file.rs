//! Reads and checks a seller's Fluent file.
//!
//! A mistake in the file itself is an error. A text that does not fit this release's texts is only
//! a warning, so that a node still starts after an upgrade.

use encoding_rs::UTF_8;
use fluent_syntax::parser::parse_runtime;
use std::fmt::Display;

use super::outline::{TextOutline, TextParts};

/// Open brackets within one text. The parser recurses for each.
const NESTING_MAX: usize = 30;
/// Texts that a translation does not need.
const OPTIONAL_TEXTS: [&str; 2] = ["month", "language-tag"];

/// A mistake in a Fluent file.
#[derive(Debug, thiserror::Error)]
#[error("line {line}: {problem}")]
pub struct TextFileMistake {
    line: usize,
    problem: String,
}

impl TextFileMistake {
    fn at(source: &str, offset: usize, problem: impl Display) -> Self {
        let line = source.bytes().take(offset).filter(|byte| *byte == b'\n').count() + 1;
        Self { line, problem: problem.to_string() }
    }
}

/// A Fluent file without mistakes.
#[derive(Debug, Default)]
pub struct TextFile {
    /// Names the file in warnings.
    label: String,
    pub(super) source: String,
    pub(super) outline: TextOutline,
}

impl TextFile {
    /// Reads UTF-8, or the encoding that a byte-order mark names.
    pub fn parse(label: &str, bytes: &[u8]) -> Result<Self, TextFileMistake> {
        // Joined files have a byte-order mark at the start of each part.
        let source = UTF_8.decode(bytes).0.replace("\r\n", "\n").replace('\r', "\n");
        let source = source.trim_end_matches('\u{1a}').replace('\u{feff}', "");
        check_characters(&source)?;
        if let Err((_, errors)) = parse_runtime(source.as_str())
            && let Some(error) = errors.first()
        {
            // After a missing bracket, the parser fails only in the next text.
            let start = error.slice.as_ref().unwrap_or(&error.pos).start;
            let problem = format!("this text is not valid Fluent, such as `name = Text`: {error}");
            return Err(TextFileMistake::at(&source, start, problem));
        }

        let mut outline = TextOutline::default();
        for (name, parts) in TextParts::list(&source) {
            let repeated = outline.has(&name).then(|| "is defined twice".to_owned());
            if let Some(problem) = repeated.or_else(|| find_html_problem(&parts.wording)) {
                let problem = format!("`{name}` {problem}");
                return Err(TextFileMistake::at(&source, parts.offset, problem));
            }
            outline.0.insert(name, parts);
        }
        Ok(Self { label: label.to_owned(), source, outline })
    }

    /// A warning for each text that is never shown. `whole` is the language with this file.
    pub(super) fn list_unusable(&self, whole: &TextOutline, english: &TextOutline) -> Vec<String> {
        let mut warnings = Vec::new();
        for (name, parts) in &self.outline.0 {
            if let Some(problem) = find_misfit(name, parts, whole, english) {
                let problem = format!("`{name}` is not used, because {problem}");
                let mistake = TextFileMistake::at(&self.source, parts.offset, problem);
                warnings.push(format!("{}, {mistake}", self.label));
            }
        }
        warnings
    }

    /// A warning if the file lacks texts of the English one.
    pub(super) fn describe_missing(&self, english: &str) -> Option<String> {
        let english = TextOutline::of(&[english]);
        let needed = english.names().filter(|name| !OPTIONAL_TEXTS.contains(name));
        let missing: Vec<&str> = needed.filter(|name| !self.outline.has(name)).collect();
        let (label, count, first) = (&self.label, missing.len(), missing.chunks(10).next()?);
        Some(format!(
            "{label} leaves {count} of the texts in English, such as {}",
            first.join(", ")
        ))
    }
}

/// Refuses other encodings, and the two inputs that crash fluent-syntax 0.12: deep nesting, and
/// an escape that ends within a character.
fn check_characters(source: &str) -> Result<(), TextFileMistake> {
    let mut depth = 0_usize;
    for (offset, letter) in source.char_indices() {
        let rest = &source[offset + letter.len_utf8()..];
        depth = match letter {
            '{' | '(' => depth + 1,
            '}' | ')' => depth.saturating_sub(1),
            '\n' if rest.starts_with(char::is_alphabetic) => 0,
            _ => depth,
        };
        let problem = match letter {
            '\0' | char::REPLACEMENT_CHARACTER => "save the file as UTF-8",
            '\\' if is_cut_escape(rest) => "\\u needs 4 hexadecimal digits, and \\U needs 6",
            _ if depth > NESTING_MAX => "too many brackets are open",
            _ => continue,
        };
        return Err(TextFileMistake::at(source, offset, problem));
    }
    Ok(())
}

fn is_cut_escape(escape: &str) -> bool {
    let length = match escape.chars().next() {
        Some('u') => 4,
        Some('U') => 6,
        _ => return false,
    };
    let end = escape.chars().skip(1).take(length).find(|digit| !digit.is_ascii_hexdigit());
    end.is_some_and(|letter| !letter.is_ascii())
}

/// Texts go into pages and attributes as they are, and into PDF files without their tags.
fn find_html_problem(wording: &str) -> Option<String> {
    for (name, _) in wording.split('&').skip(1).filter_map(|rest| rest.split_once(';')) {
        let is_entity = name.bytes().all(|byte| byte.is_ascii_alphanumeric() || byte == b'#');
        if is_entity && !["", "lt", "gt", "quot", "amp", "#39"].contains(&name) {
            return Some(format!("has &{name};: write the character itself"));
        }
    }

    let (mut open, mut rest) = (Vec::new(), wording);
    while let Some(start) = rest.find(['<', '>', '"']) {
        let tag = rest[start..].strip_prefix('<').and_then(|tag| tag.split_once('>'));
        let (tag, after) = tag.unwrap_or_default();
        let name = tag.trim_matches('/').split([' ', '\n']).next().unwrap_or_default();
        if name.is_empty() || !name.bytes().all(|byte| byte.is_ascii_alphabetic()) {
            return Some("has <, > or \" outside a tag: write &lt;, &gt; or &quot;".to_owned());
        }
        if tag.starts_with('/') {
            if open.pop() != Some(name) {
                return Some(format!("has </{name}> in the wrong place"));
            }
        } else if !["br", "wbr"].contains(&name) {
            open.push(name);
        }
        rest = after;
    }
    open.pop().map(|name| format!("lacks </{name}>"))
}

fn find_misfit(
    name: &str,
    parts: &TextParts,
    whole: &TextOutline,
    english: &TextOutline,
) -> Option<String> {
    if let Some(unknown) = parts.references.iter().find(|other| !whole.has(other)) {
        return Some(format!("`{unknown}` does not exist"));
    }
    if !english.has(name) {
        return (!whole.refers_to(name)).then(|| "the shop has no text of this name".to_owned());
    }
    if whole.is_circular(name) {
        return Some("it includes itself".to_owned());
    }
    let given = english.given(name);
    let unknown = whole.used(name).into_iter().find(|variable| !given.contains(variable))?;
    Some(format!("the English text has no ${unknown}"))
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;
    use proptest::test_runner::RngSeed;

    #[test]
    fn the_encodings_and_line_ends_of_all_editors_give_the_same_texts() {
        let text = "# Größe\nfree = 無料\n";
        let marked = format!("\u{feff}{}", text.replace('\n', "\r\n"));
        let files: [Vec<u8>; 4] = [
            marked.encode_utf16().flat_map(u16::to_le_bytes).collect(),
            marked.encode_utf16().flat_map(u16::to_be_bytes).collect(),
            marked.into_bytes(),
            text.replace('\n', "\r").into_bytes(),
        ];
        for bytes in files {
            assert_eq!(TextFile::parse("", &bytes).unwrap().source, text);
        }
    }

    #[test]
    fn a_mistake_is_named_with_its_line() {
        let deep = format!("a = {}", "{".repeat(100_000));
        let cases: [(&[u8], &str); 12] = [
            (b"a = Gr\xf6\xdfe", "save the file as UTF-8"),
            (b"a\0 \0=\0", "save the file as UTF-8"),
            (b"a: b", "this text is not valid Fluent"),
            (b"a = { $price", "this text is not valid Fluent"),
            (b"first = b", "`first` is defined twice"),
            (b"a = <b>Sold", "`a` lacks </b>"),
            (b"a = Sold</b>", "`a` has </b> in the wrong place"),
            (b"a = 5&euro;", "`a` has &euro;"),
            (b"a = We <3 you", "`a` has <, > or \" outside a tag"),
            (b"a = \"Sold\"", "`a` has <, > or \" outside a tag"),
            ("a = { \"\\u0ä\" }".as_bytes(), "\\u needs 4"),
            (deep.as_bytes(), "too many brackets"),
        ];
        for (line, expected) in cases {
            let file = [b"first = a\n\n".as_slice(), line, b"\nlast = z\n".as_slice()].concat();
            let said = TextFile::parse("", &file).unwrap_err().to_string();
            assert!(said.starts_with(&format!("line 3: {expected}")), "{said}");
        }
    }

    proptest! {
        #![proptest_config(ProptestConfig { rng_seed: RngSeed::Fixed(1), ..Default::default() })]

        #[test]
        fn a_file_is_valid_fluent_or_refused_at_one_of_its_lines(
            text in r#"a = (\n|\nb = |\{|\}|\{ a \}|\$n|->|\*\[x\]|"|\\u|ä|<b>|</b>| ){0,12}"#,
        ) {
            match TextFile::parse("", text.as_bytes()) {
                Ok(file) => {
                    prop_assert!(file.outline.has("a"));
                    prop_assert!(fluent_bundle::FluentResource::try_new(file.source).is_ok());
                }
                Err(mistake) => prop_assert!(mistake.line <= text.lines().count()),
            }
        }
    }
}
