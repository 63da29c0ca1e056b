//! Reads the files of a draw as browsers, editors and shells have saved them.

use super::limits::{HEAD_BYTES, QUOTED_MAX_CHARS};
use crate::CommandFailure;
use crate::concert::import_file::decode_text;
use std::fmt::Display;
use std::fs::File;
use std::io::Read;
use std::path::Path;

/// The path that stands for standard input.
pub(super) const STANDARD_INPUT: &str = "-";

/// A kind of file.
pub(super) struct TextFileKind {
    /// With its article, for messages.
    pub(super) name: &'static str,
    /// The possible beginnings, the usual one first.
    pub(super) beginnings: &'static [&'static str],
    pub(super) size_max_bytes: u64,
}

impl TextFileKind {
    /// Returns the text without a byte-order mark or surrounding empty lines. Each line ends with
    /// one line feed, and no space before it.
    pub(super) fn read(&self, path: &Path) -> Result<String, CommandFailure> {
        if path == Path::new(STANDARD_INPUT) {
            return self.read_from(std::io::stdin().lock(), path);
        }
        let file = File::open(path).map_err(|error| unreadable(path, error))?;
        self.check_size(file.metadata().map_or(0, |metadata| metadata.len()), path)?;
        self.read_from(file, path)
    }

    fn read_from(&self, mut input: impl Read, path: &Path) -> Result<String, CommandFailure> {
        let mut bytes = Vec::new();
        let mut read_up_to = |size_bytes: u64, bytes: &mut Vec<u8>| {
            let read = input.by_ref().take(size_bytes - bytes.len() as u64).read_to_end(bytes);
            read.map_err(|error| unreadable(path, error))
        };
        let head_bytes = read_up_to(HEAD_BYTES, &mut bytes)?;
        self.check_beginning(&bytes, path)?;
        // A terminal would wait for a second end of input. A pipe does not tell its size.
        if head_bytes as u64 == HEAD_BYTES {
            read_up_to(self.size_max_bytes + 1, &mut bytes)?;
        }
        self.check_size(bytes.len() as u64, path)?;

        let is_plain = !bytes.contains(&b'\r') && !bytes.contains(&0) && bytes.is_ascii();
        let text = if is_plain { String::from_utf8(bytes).ok() } else { decode_text(&bytes).ok() };
        let mut text = text.ok_or_else(|| {
            refused(path, "it is neither UTF-8, nor UTF-16 with a byte-order mark")
        })?;
        if text.contains(" \n") || text.contains("\t\n") {
            text = text.lines().flat_map(|line| [line.trim_end(), "\n"]).collect();
        }
        text.truncate(text.trim_end().len());
        text.drain(..text.len() - text.trim_start().len());
        text.push('\n');
        Ok(text)
    }

    fn check_size(&self, size_bytes: u64, path: &Path) -> Result<(), CommandFailure> {
        if size_bytes <= self.size_max_bytes {
            return Ok(());
        }
        let (most, name) = (self.size_max_bytes >> 20, self.name);
        Err(refused(path, format!("it is larger than {most} MiB, the limit for {name}")))
    }

    /// Compares only visible ASCII characters, which are the same in all accepted encodings.
    fn check_beginning(&self, head: &[u8], path: &Path) -> Result<(), CommandFailure> {
        let visible: Vec<u8> = head.iter().copied().filter(u8::is_ascii_graphic).collect();
        if self.beginnings.iter().any(|beginning| visible.starts_with(beginning.as_bytes())) {
            return Ok(());
        }
        let (name, usual) = (self.name, self.beginnings[0]);
        Err(match head.is_empty() {
            true => refused(path, "it is empty"),
            false => refused(path, format!("it is not {name}, which begins with `{usual}`")),
        })
    }
}

/// A file with this fault as the failure of a command.
pub(super) fn refused(path: &Path, cause: impl Display) -> CommandFailure {
    let name = match path == Path::new(STANDARD_INPUT) {
        true => "standard input".to_owned(),
        false => path.display().to_string(),
    };
    CommandFailure::Check(format!("{name}: {}", printable(cause)))
}

fn unreadable(path: &Path, error: std::io::Error) -> CommandFailure {
    CommandFailure::Usage(format!("reading {}: {error}", path.display()))
}

/// Shortens a text that a stranger has influenced, and escapes what a terminal would obey.
pub(super) fn printable(text: impl Display) -> String {
    let escape = |letter: char| match letter.is_control() {
        true => letter.escape_default().to_string(),
        false => letter.to_string(),
    };
    text.to_string().chars().take(QUOTED_MAX_CHARS).map(escape).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_endless_input_is_refused_at_its_beginning_or_at_the_limit() {
        let kind = TextFileKind { name: "a list", beginnings: &["aa"], size_max_bytes: 1 << 20 };
        let read = |byte| kind.read_from(std::io::repeat(byte), Path::new("-")).unwrap_err();
        assert_eq!(read(0).to_string(), "standard input: it is not a list, which begins with `aa`");
        assert!(read(b'a').to_string().ends_with("larger than 1 MiB, the limit for a list"));
    }

    #[test]
    fn a_quoted_text_cannot_control_the_terminal() {
        assert_eq!(printable("a\u{1b}[2J\nö"), "a\\u{1b}[2J\\nö");
        assert_eq!(printable("x".repeat(10_000)).len(), QUOTED_MAX_CHARS);
    }
}
