//! Numbered versions of one secret in one file, so that a new one can replace the old one while
//! servers run. Used for the payment provider's API keys and webhook secrets.
//!
//! Each line has a secret, a space and its number. A secret without a number has that of its line,
//! so a file with only a secret is valid. The first version is the active one: senders use it.
//! Receivers accept all versions.

use std::fmt::Display;
use std::path::Path;

use zeroize::Zeroizing;

use crate::config::ConfigError;
use crate::reloaded::Reloaded;
use crate::secrets::{Secret, read_secret};

/// Why a file or a change was refused. Never contains a secret.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub enum SecretVersionError {
    /// A line cannot be read.
    #[error("line {0} must be a secret of printable ASCII, optionally with a space and a number")]
    MalformedLine(usize),
    /// There is no line with a secret.
    #[error("there is no secret")]
    Empty,
    /// Two versions have the same number.
    #[error("there are two keys with the number {0}")]
    RepeatedNumber(u8),
    /// Two versions have the same secret.
    #[error("key {0} already has this secret")]
    RepeatedSecret(u8),
    /// No version has this number.
    #[error("there is no key {0}")]
    Unknown(u8),
    /// The active version cannot be retired.
    #[error("key {0} is active: activate another one first")]
    Active(u8),
}

/// The versions of a secret. There is at least one.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct SecretVersions(Vec<(u8, Secret)>);

impl SecretVersions {
    /// One version, with the number 1.
    pub fn single(secret: &str) -> Self {
        Self::numbered(1, Secret::new(secret.to_owned()))
    }

    /// One version with this number.
    pub fn numbered(number: u8, secret: Secret) -> Self {
        Self(vec![(number, secret)])
    }

    /// Parses the text of a file.
    pub fn parse(text: &str) -> Result<Self, SecretVersionError> {
        let mut versions = Self(Vec::new());
        for (line_number, line) in (1..).zip(text.lines()) {
            let (secret, number) = match line.split_ascii_whitespace().collect::<Vec<_>>()[..] {
                [] => continue,
                [secret] => (secret, u8::try_from(line_number).ok()),
                [secret, number] => (secret, number.parse().ok()),
                _ => return Err(SecretVersionError::MalformedLine(line_number)),
            };
            let number = number.filter(|_| secret.bytes().all(|byte| byte.is_ascii_graphic()));
            let number = number.ok_or(SecretVersionError::MalformedLine(line_number))?;
            versions.add(number, Secret::new(secret.to_owned()))?;
        }
        if versions.0.is_empty() { Err(SecretVersionError::Empty) } else { Ok(versions) }
    }

    /// Reads the file that the configuration key `key` names.
    pub fn read(key: &str, file: &Path) -> Result<Self, ConfigError> {
        let versions = Self::parse(read_secret(key, file)?.reveal());
        versions.map_err(|error| ConfigError::in_file(key, file, error))
    }

    /// Reads the file now and after each change.
    pub fn watch(key: &'static str, file: &Path) -> Result<Reloaded<Self>, ConfigError> {
        let path = file.to_owned();
        let read = move |_: Option<&Self>| Self::read(key, &path);
        let log = |result: Result<&Self, &dyn Display>| match result {
            Ok(versions) => tracing::info!(numbers = ?versions.numbers(), "secrets.reloaded"),
            Err(error) => tracing::error!(%error, "secrets.new_file_refused"),
        };
        Reloaded::watch(key, vec![file.to_owned()], read, log)
    }

    /// The text of the file.
    pub fn to_text(&self) -> Zeroizing<String> {
        let line = |(number, secret): &(u8, Secret)| format!("{} {number}\n", secret.reveal());
        Zeroizing::new(self.0.iter().map(line).collect())
    }

    /// The secret that senders use.
    pub fn active(&self) -> &Secret {
        &self.0[0].1
    }

    /// The secrets that receivers accept.
    pub fn accepted(&self) -> impl Iterator<Item = &Secret> {
        self.0.iter().map(|(_, secret)| secret)
    }

    /// The numbers of all versions, the active one first.
    pub fn numbers(&self) -> Vec<u8> {
        self.0.iter().map(|(number, _)| *number).collect()
    }

    /// Adds a version that is accepted but not active.
    pub fn add(&mut self, number: u8, secret: Secret) -> Result<(), SecretVersionError> {
        if self.position(number).is_ok() {
            return Err(SecretVersionError::RepeatedNumber(number));
        }
        // Otherwise a retired secret would stay valid under its other number.
        if let Some((other, _)) = self.0.iter().find(|(_, it)| *it == secret) {
            return Err(SecretVersionError::RepeatedSecret(*other));
        }
        self.0.push((number, secret));
        Ok(())
    }

    /// Makes a version the active one.
    pub fn activate(&mut self, number: u8) -> Result<(), SecretVersionError> {
        let position = self.position(number)?;
        self.0[..=position].rotate_right(1);
        Ok(())
    }

    /// Removes a version that is not active.
    pub fn retire(&mut self, number: u8) -> Result<(), SecretVersionError> {
        match self.position(number)? {
            0 => return Err(SecretVersionError::Active(number)),
            position => self.0.remove(position),
        };
        Ok(())
    }

    fn position(&self, number: u8) -> Result<usize, SecretVersionError> {
        self.0.iter().position(|(it, _)| *it == number).ok_or(SecretVersionError::Unknown(number))
    }
}

#[cfg(test)]
mod tests {
    use super::SecretVersionError::*;
    use super::*;
    use proptest::prelude::*;

    #[test]
    fn a_version_is_added_activated_and_retired() {
        let secret = |text: &str| Secret::new(text.to_owned());
        let mut versions = SecretVersions::parse("old\r\n").unwrap();
        assert_eq!(versions.add(2, secret("old")), Err(RepeatedSecret(1)));
        versions.add(2, secret("new")).unwrap();
        assert_eq!(*versions.to_text(), "old 1\nnew 2\n");
        assert_eq!((versions.retire(1), versions.activate(3)), (Err(Active(1)), Err(Unknown(3))));
        for _ in 0..2 {
            versions.activate(2).unwrap();
            assert_eq!((versions.active().reveal(), versions.numbers()), ("new", vec![2, 1]));
        }
        versions.retire(1).unwrap();
        assert_eq!(*versions.to_text(), "new 2\n");
    }

    #[test]
    fn a_damaged_file_is_refused() {
        for (text, error) in [
            (" \n", Empty),
            ("a\nb 256", MalformedLine(2)),
            ("a 1 2", MalformedLine(1)),
            ("ä", MalformedLine(1)),
            ("a 2\nb", RepeatedNumber(2)),
        ] {
            assert_eq!(SecretVersions::parse(text), Err(error), "{text:?}");
        }
        assert_eq!(SecretVersions::parse("a\n\nb\n").unwrap().numbers(), [1, 3]);
    }

    proptest! {
        #[test]
        fn an_accepted_text_is_written_without_loss(text in "[ab12 \r\n\tä]{0,12}") {
            if let Ok(versions) = SecretVersions::parse(&text) {
                prop_assert_eq!(SecretVersions::parse(&versions.to_text()), Ok(versions));
            }
        }
    }
}
