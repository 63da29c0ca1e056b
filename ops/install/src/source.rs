//! The text of the installation's file, the files that it names, and mistakes with their lines.

use anyhow::{Context as _, Result, ensure};
use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use cluster::CommandFailure;
use cluster::home::ClusterHome;
use cluster::secrets::write_if_changed;
use encoding_rs::UTF_8;
use serde::de::DeserializeOwned;
use std::cell::RefCell;
use std::collections::BTreeSet;
use std::fmt::Display;
use std::fs::DirBuilder;
use std::io::{Read as _, Write as _};
use std::os::unix::fs::DirBuilderExt as _;
use std::path::{Path, PathBuf};
use toml::Spanned;
use toml::de::{DeTable, DeValue};

/// Enough for thousands of sites, and for the certificates of all public authorities.
const FILE_SIZE_MAX_BYTES: u64 = 1 << 20;
/// The copy of the installation's file in the home.
const SAVED_FILE: &str = "installation.toml";
/// Has the copies of the files that it names, in the home.
const NAMED_FOLDER: &str = "secrets/named-files";

pub(crate) struct SourceText {
    path: PathBuf,
    /// The names of the files that were read.
    named: RefCell<BTreeSet<String>>,
    pub(crate) text: String,
}

impl SourceText {
    pub(crate) fn read(path: &Path) -> Result<Self> {
        let text = read_text(path).map_err(|error| CommandFailure::Usage(format!("{error:#}")))?;
        let source = Self { path: path.to_owned(), named: RefCell::default(), text };
        match source.text.find(is_undecodable) {
            Some(offset) => Err(source.mistake(offset, "save the file as UTF-8")),
            None => Ok(source),
        }
    }

    pub(crate) fn parse<T: DeserializeOwned>(&self) -> Result<T> {
        toml::from_str(&self.text).map_err(|error| {
            let offset = error.span().map_or(0, |span| span.start);
            self.mistake(offset, with_suggestion(error.message()))
        })
    }

    /// An error that names the line of the byte at `offset`.
    pub(crate) fn mistake(&self, offset: usize, problem: impl Display) -> anyhow::Error {
        let line = self.text.bytes().take(offset).filter(|byte| *byte == b'\n').count() + 1;
        CommandFailure::Usage(format!("{}:{line}: {problem}", self.path.display())).into()
    }

    /// The offset of the most complete of these paths, such as `region.0.node`. A missing key has
    /// the offset of its table.
    pub(crate) fn locate(&self, paths: &[String]) -> usize {
        let Ok(table) = DeTable::parse(&self.text) else { return 0 };
        let root = DeValue::Table(table.into_inner());
        let follow = |path: &String| {
            let (mut value, mut missing, mut offset) = (&root, path.split('.').count(), 0);
            for key in path.split('.') {
                let item = key.parse::<usize>().ok().and_then(|index| value.get(index));
                let Some(child) = item.or(value.get(key)) else { break };
                (value, missing, offset) = (child.get_ref(), missing - 1, child.span().start);
            }
            (missing, offset)
        };
        paths.iter().map(follow).min_by_key(|(missing, _)| *missing).map_or(0, |(_, offset)| offset)
    }

    /// Fails with the line of a value unless a rule holds.
    pub(crate) fn require<T>(&self, holds: bool, at: &Spanned<T>, rule: &str) -> Result<()> {
        if holds { Ok(()) } else { Err(self.mistake(at.span().start, rule)) }
    }

    /// Reads a file that a key names.
    pub(crate) fn named_file(&self, name: &Spanned<String>) -> Result<String> {
        self.read_beside(name.get_ref(), name.span().start)
    }

    /// Like [`Self::named_file`], for a server's settings, which have no positions.
    /// The logo is returned in Base64, because bundles hold only text.
    pub(crate) fn setting_file(&self, key: &str, name: &str) -> Result<String> {
        let found = ['"', '\''].iter().find_map(|it| self.text.find(&format!("{it}{name}{it}")));
        let offset = found.unwrap_or(0);
        if key.starts_with("seller-apple_wallet-")
            && let Ok(bytes) = read_bytes(&self.beside(name))
            && let Some(pem) = certificate_as_pem(&bytes)
        {
            return Ok(pem);
        }
        if !key.ends_with("logo_file") {
            return self.read_beside(name, offset);
        }
        let logo = read_bytes(&self.beside(name)).map(|bytes| STANDARD.encode(bytes));
        logo.map_err(|error| self.mistake(offset, format!("{error:#}")))
    }

    /// The names of the files that were read so far.
    pub(crate) fn names_read(&self) -> BTreeSet<String> {
        self.named.borrow().clone()
    }

    /// Copies the text and these files into the home, and removes earlier copies.
    pub(crate) fn save_in(&self, home: &ClusterHome, names: &BTreeSet<String>) -> Result<()> {
        let folder = home.subfolder(NAMED_FOLDER);
        for name in names {
            let (copy, content) = (folder.join(copy_name(name)), read_bytes(&self.beside(name))?);
            if std::fs::read(&copy).ok().as_ref() != Some(&content) {
                DirBuilder::new().recursive(true).mode(0o700).create(&folder)?;
                let mut new = tempfile::NamedTempFile::new_in(&folder)?;
                new.write_all(&content)?;
                new.persist(&copy)?.sync_all()?;
            }
        }
        for copy in std::fs::read_dir(&folder).into_iter().flatten().flatten() {
            if names.iter().all(|name| copy.file_name() != *copy_name(name)) {
                std::fs::remove_file(copy.path())?;
            }
        }
        write_if_changed(&home.path().join(SAVED_FILE), &self.text).map(drop)
    }

    /// The file in a home takes its copy of a named file that is missing, as on a new machine.
    fn beside(&self, name: &str) -> PathBuf {
        self.named.borrow_mut().insert(name.to_owned());
        let folder = self.path.parent().unwrap_or(Path::new(""));
        let (file, copy) = (folder.join(name), folder.join(NAMED_FOLDER).join(copy_name(name)));
        if !file.exists() && copy.exists() { copy } else { file }
    }

    fn read_beside(&self, name: &str, offset: usize) -> Result<String> {
        let path = self.beside(name);
        let text = read_text(&path).map_err(|error| self.mistake(offset, format!("{error:#}")))?;
        if text.trim().is_empty() || text.contains(is_undecodable) {
            return Err(self.mistake(offset, format!("{} is empty or not text", path.display())));
        }
        Ok(text)
    }
}

/// One file name for any path.
fn copy_name(name: &str) -> String {
    name.replace('%', "%25").replace('/', "%2F")
}

/// Converts a certificate in DER, as Apple delivers it. `None` for other content.
fn certificate_as_pem(der: &[u8]) -> Option<String> {
    common::certificates::key_fingerprint(der)?;
    let config = pem::EncodeConfig::new().set_line_ending(pem::LineEnding::LF);
    Some(pem::encode_config(&pem::Pem::new("CERTIFICATE", der), config))
}

fn is_undecodable(letter: char) -> bool {
    matches!(letter, '\0' | char::REPLACEMENT_CHARACTER)
}

/// Reads UTF-8, or the encoding that a byte-order mark names. All lines then end with LF.
fn read_text(path: &Path) -> Result<String> {
    Ok(UTF_8.decode(&read_bytes(path)?).0.replace("\r\n", "\n"))
}

fn read_bytes(path: &Path) -> Result<Vec<u8>> {
    let mut bytes = Vec::new();
    std::fs::File::open(path)
        .and_then(|file| file.take(FILE_SIZE_MAX_BYTES + 1).read_to_end(&mut bytes))
        .with_context(|| format!("cannot read {}", path.display()))?;
    ensure!(bytes.len() as u64 <= FILE_SIZE_MAX_BYTES, "{} is larger than 1 MiB", path.display());
    Ok(bytes)
}

/// Shortens serde's list of expected words to the one that resembles the unknown word, if any.
fn with_suggestion(message: &str) -> String {
    let mut words = message.split('`').skip(1).step_by(2);
    let Some(unknown) = words.next().filter(|_| message.starts_with("unknown ")) else {
        return message.to_owned();
    };
    match words.map(|known| (strsim::osa_distance(known, unknown), known)).min() {
        Some((..=2, known)) => format!("`{unknown}` is unknown: did you mean `{known}`?"),
        _ => message.replace("unknown field", "unknown key"),
    }
}
